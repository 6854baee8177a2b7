//! Draws the states of a trace into the file of `--picture`, if that is given.

use std::path::Path;

use anyhow::{Context as _, Result, anyhow};
use checker::{Model, Trace};
use describe::graph::panels::{self, Part};
use describe::graph::state::{DrawError, StateDrawer};
use describe::graph::svg;
use eval::compiled::Converter;
use eval::instance::Instance;
use eval::show::Names;
use problem::Problem;
use project::files;

use crate::args::ModelCheck;

/// Draws the trace of a configured model: with sorts if it fits them, and otherwise the variables or the fields of the
/// configuration's alias.
pub(super) fn draw(
    model: &Model,
    sorted: Option<(&Problem, Instance, Names<'_>)>,
    trace: Option<&Trace>,
    args: &ModelCheck,
) -> Result<()> {
    let Some(file) = &args.picture else { return Ok(()) };
    if let Some((problem, instance, names)) = sorted {
        let converter = Converter::new(names);
        if args.draw.is_some() || trace.is_some_and(|it| converter.typed_states(it).is_some()) {
            return draw_typed(problem, &instance, &converter, trace, args);
        }
    }

    let trace = required(trace, file)?;
    let fields = trace.steps.iter().map(|step| step.fields(model).into_iter());
    let states: Vec<Vec<Part>> =
        fields.map(|it| it.map(|(name, value)| (name.to_owned(), value.output())).collect()).collect();
    write(file, trace, &states)
}

/// Draws the variables of a typed module, or the operator of `--draw`.
pub(super) fn draw_typed(
    problem: &Problem,
    instance: &Instance,
    converter: &Converter<'_>,
    trace: Option<&Trace>,
    args: &ModelCheck,
) -> Result<()> {
    let Some(file) = &args.picture else { return Ok(()) };
    let drawer =
        StateDrawer::new(converter.names().module(), instance, converter.names(), args.draw.as_deref())?;
    let trace = required(trace, file)?;

    let states = converter
        .typed_states(trace)
        .context("the trace cannot be drawn: a value does not have the sort of its variable")?;
    let located = |error: DrawError| match &error {
        DrawError::EvaluationFailed(_, _, span) => {
            let (line, column) = problem.sources.line_col(*span);
            anyhow!("line {line}, column {column}: {error}")
        }
        DrawError::UnknownOperator(_) => error.into(),
    };
    write(
        file,
        trace,
        &states.iter().map(|it| drawer.parts(it).map_err(located)).collect::<Result<Vec<_>>>()?,
    )
}

fn required<'t>(trace: Option<&'t Trace>, file: &Path) -> Result<&'t Trace> {
    trace.with_context(|| {
        format!(
            "there is no trace to draw into `{}`, since nothing is violated; `--check NAME` finds a trace \
             to a state where that predicate is false",
            file.display()
        )
    })
}

fn write(file: &Path, trace: &Trace, states: &[Vec<Part>]) -> Result<()> {
    let (mut drawings, mut before): (_, &[Part]) = (Vec::new(), &[]);
    for ((number, step), state) in trace.steps.iter().enumerate().zip(states) {
        let pairs = step.label.args.iter().chain(&step.label.witnesses);
        let arguments: Vec<String> = pairs.map(|(name, value)| format!("{name} = {value}")).collect();

        drawings.push(panels::draw(
            &format!("{number}. {}", step.label.action),
            &arguments.join(", "),
            state,
            before,
        ));
        before = state;
    }
    files::write(file, svg(&drawings))
}
