//! The panels of a plot, as SVG.

use std::ops::Range;

use anyhow::Result;
use plotters::coord::Shift;
use plotters::element::DashedPathElement;
use plotters::prelude::*;

type Panel<'a> = DrawingArea<SVGBackend<'a>, Shift>;

/// Colors that differ also for readers who confuse red and green.
const COLORS: [RGBColor; 3] = [RGBColor(0, 114, 178), RGBColor(0, 158, 115), RGBColor(213, 94, 0)];
const GRID: RGBColor = RGBColor(221, 221, 221);
const FONT: (&str, u32) = ("sans-serif", 16);
const DASH: u32 = 6;

pub struct Labels<'a> {
    pub title: &'a str,
    pub x: &'a str,
    pub y: &'a str,
}

pub struct Line {
    pub name: String,
    pub color_idx: usize,
    pub is_dashed: bool,
    pub points: Vec<(f64, f64)>,
}

impl Line {
    fn style(&self) -> ShapeStyle {
        COLORS[self.color_idx].stroke_width(2)
    }
}

fn frame<'a, 'b>(panel: &'a Panel<'b>, labels: &Labels) -> ChartBuilder<'a, 'a, SVGBackend<'b>> {
    let mut frame = ChartBuilder::on(panel);
    frame.caption(labels.title, ("sans-serif", 20)).margin(18).x_label_area_size(44).y_label_area_size(70);
    frame
}

/// The least and the greatest of some numbers.
fn bounds(values: impl Iterator<Item = f64>) -> (f64, f64) {
    values.fold((f64::MAX, f64::MIN), |(low, high), value| (low.min(value), high.max(value)))
}

/// The powers of ten around some positive numbers.
fn decades(values: impl Iterator<Item = f64>) -> Range<f64> {
    let (low, high) = bounds(values);
    10_f64.powf(low.log10().floor())..10_f64.powf(high.log10().ceil())
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "the library passes a reference")]
fn number(value: &f64) -> String {
    ((value * 1000.0).round() / 1000.0).to_string()
}

/// Positive values by their position, on a logarithmic axis.
pub fn sequence(panel: &Panel, labels: &Labels, values: &[f64]) -> Result<()> {
    let y = decades(values.iter().copied()).log_scale();
    let mut chart = frame(panel, labels).build_cartesian_2d(0..values.len(), y)?;

    let mut mesh = chart.configure_mesh();
    mesh.x_desc(labels.x).y_desc(labels.y).x_labels(6).y_label_formatter(&number);
    mesh.label_style(FONT).bold_line_style(GRID).light_line_style(TRANSPARENT).max_light_lines(1).draw()?;

    chart.draw_series(LineSeries::new(values.iter().copied().enumerate(), COLORS[0]))?;
    Ok(())
}

/// Lines through positive points. Both axes are logarithmic.
pub fn lines(panel: &Panel, labels: &Labels, lines: &[Line]) -> Result<()> {
    let points = || lines.iter().flat_map(|line| &line.points);
    let (x, y) = (bounds(points().map(|it| it.0)), decades(points().map(|it| it.1)));
    let mut chart =
        frame(panel, labels).build_cartesian_2d((x.0..x.1).log_scale().base(2.0), y.log_scale())?;

    let mut mesh = chart.configure_mesh();
    mesh.x_desc(labels.x).y_desc(labels.y).x_label_formatter(&number).y_label_formatter(&number);
    mesh.label_style(FONT).bold_line_style(GRID).light_line_style(TRANSPARENT).max_light_lines(1).draw()?;

    for line in lines {
        let points = line.points.clone();
        if line.is_dashed {
            chart.draw_series(DashedLineSeries::new(points, DASH, DASH, line.style()))?;
        } else {
            chart.draw_series(LineSeries::new(points, line.style()))?;
        }
    }
    Ok(())
}

/// The names of lines, in a panel of their own.
pub fn legend(panel: &Panel, lines: &[Line]) -> Result<()> {
    for (line, y) in lines.iter().zip((40..).step_by(28)) {
        let sample = [(84, y), (132, y)];
        if line.is_dashed {
            panel.draw(&DashedPathElement::new(sample, DASH, DASH, line.style()))?;
        } else {
            panel.draw(&PathElement::new(sample, line.style()))?;
        }
        panel.draw(&Text::new(line.name.as_str(), (144, y - 6), FONT))?;
    }
    Ok(())
}

/// A bar for each name, on a linear axis from zero.
pub fn bars(panel: &Panel, labels: &Labels, names: &[&str], values: &[f64]) -> Result<()> {
    let top = 1.1 * bounds(values.iter().copied()).1;
    let mut chart =
        frame(panel, labels).build_cartesian_2d((0..names.len() - 1).into_segmented(), 0.0..top)?;

    let name = |position: &SegmentValue<usize>| match position {
        SegmentValue::CenterOf(index) => names[*index].to_owned(),
        SegmentValue::Exact(_) | SegmentValue::Last => String::new(),
    };
    let mut mesh = chart.configure_mesh();
    mesh.x_desc(labels.x).y_desc(labels.y).x_label_formatter(&name).y_labels(6).disable_x_mesh();
    mesh.label_style(FONT).bold_line_style(GRID).light_line_style(TRANSPARENT).max_light_lines(1).draw()?;

    let bars = Histogram::vertical(&chart).style(RGBColor(110, 110, 110).filled()).margin(24);
    chart.draw_series(bars.data(values.iter().copied().enumerate()))?;
    Ok(())
}
