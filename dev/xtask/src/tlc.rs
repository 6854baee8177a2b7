//! Benchmarks `paxprove model-check` against TLC after its warm-up, on one thread each.
//!
//! TLC's *warm time* is what it would have taken for its states at the rate of the second half of its run.
//! Our times are those of whole processes that find as many states. If TLC finishes, the two numbers of
//! states must be equal.

use std::fmt::Write as _;
use std::fs;
use std::io::{BufRead as _, BufReader};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::Instant;

use crate::{Problem, build_program, print_message, target};

const MODELS: &str = "checker/benches/models";
/// TLC is stopped at its first report after this many seconds.
const TLC_SECONDS: f64 = 50.0;
/// Each of our times is the median of this many runs.
const N_RUNS: usize = 3;
const HEADER: &str = "\
| model | distinct states | TLC, warm, s | closures alone, s | paxprove, s | ratio to TLC |
| --- | ---: | ---: | ---: | ---: | ---: |";

/// One of TLC's reports of its progress.
#[derive(Clone, Copy, Debug, PartialEq)]
struct Progress {
    seconds: f64,
    n_generated: f64,
    n_states: u64,
}

/// The measurements of one model, in elapsed seconds.
struct Row {
    name: String,
    n_states: u64,
    tlc: f64,
    closures: f64,
    paxprove: f64,
}

/// Measures the given models, or else those of this repository. Prints a Markdown table, and writes a plot. A
/// model is `Foo.cfg`, which belongs to `Foo.tla`, or `Foo.cfg=Bar.tla` for another module in the same
/// folder.
#[expect(clippy::print_stdout, reason = "the table is this task's output")]
pub(crate) fn compare(root: &Path, class_path: &str, given: &[&str]) -> Result<(), Problem> {
    let program = match std::env::var_os("PAXPROVE_PROGRAM") {
        Some(program) => PathBuf::from(program),
        None => build_program()?,
    };
    let mut models: Vec<String> = given.iter().map(|it| (*it).to_owned()).collect();
    if models.is_empty() {
        let entries = fs::read_dir(root.join(MODELS)).map_err(|error| format!("{MODELS}: {error}"))?;
        let configs =
            entries.flatten().map(|it| it.path()).filter(|it| it.extension().is_some_and(|it| it == "cfg"));
        models = configs.map(|it| it.display().to_string()).collect();
        models.sort();
    }

    let (mut rows, mut problems) = (Vec::new(), Vec::new());
    for model in models {
        print_message(&model);
        match measure(&program, class_path, &model) {
            Ok(row) => rows.push(row),
            Err(problem) => problems.push(format!("{model}: {problem}")),
        }
    }

    if !rows.is_empty() {
        let plot = target()?.join("tlc.svg");
        fs::write(&plot, render_plot(&rows)).map_err(|error| format!("`{}`: {error}", plot.display()))?;
        println!("{}\n\nThe plot is in `{}`.", render_table(&rows), plot.display());
    }
    if problems.is_empty() { Ok(()) } else { Err(problems.join("\n")) }
}

fn measure(program: &Path, class_path: &str, model: &str) -> Result<Row, Problem> {
    let (config, module) =
        model.split_once('=').map_or((model, None), |(config, module)| (config, Some(module)));
    let config = std::path::absolute(config).map_err(|error| error.to_string())?;
    let module = module.map_or(config.with_extension("tla"), |it| config.with_file_name(it));

    let (reports, is_complete) = run_tlc(class_path, &config, &module)?;
    let (tlc, n_states) = warm_time(&reports).ok_or("TLC ends too soon to have a rate")?;
    let run = |learning: &str| {
        let mut command = Command::new(program);
        command
            .arg("model-check")
            .arg(&module)
            .arg("--config")
            .arg(&config)
            .env("PAXPROVE_LEARNING", learning);
        command.args(["--format", "json", "-j", "1", "--max-states", &n_states.to_string()]);

        let started = Instant::now();
        let output =
            command.output().map_err(|error| format!("cannot run {}: {error}", program.display()))?;
        let report: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap_or_default();
        if report["states"] != n_states || (is_complete && !output.status.success()) {
            return Err(format!("TLC finds {n_states} states, but paxprove reports {report:#}"));
        }
        Ok(started.elapsed().as_secs_f64())
    };
    let median = |learning: &str| {
        let mut times = (0..N_RUNS).map(|_| run(learning)).collect::<Result<Vec<f64>, Problem>>()?;
        times.sort_by(f64::total_cmp);
        Ok::<_, Problem>(times[N_RUNS / 2])
    };

    let name = config.file_stem().unwrap_or_default().to_string_lossy().into_owned();
    Ok(Row { name, n_states, tlc, paxprove: median("adaptive")?, closures: median("never")? })
}

/// Runs TLC with one worker. Returns its reports, and whether it has finished.
fn run_tlc(class_path: &str, config: &Path, module: &Path) -> Result<(Vec<Progress>, bool), Problem> {
    let metadir = std::env::temp_dir().join(format!("xtask-tlc-{}", std::process::id()));
    let mut command = Command::new("java");
    command.args(["-XX:+UseParallelGC", "-Dtlc2.TLC.progressInterval=2", "-cp", class_path, "tlc2.TLC"]);
    command.args(["-workers", "1", "-metadir"]).arg(&metadir).arg("-config").arg(config).arg(module);
    let mut tlc =
        command.stdout(Stdio::piped()).spawn().map_err(|error| format!("cannot run java: {error}"))?;

    let (started, mut reports, mut output) = (Instant::now(), Vec::new(), String::new());
    let is_over = |reports: &[Progress]| reports.last().is_some_and(|it| it.seconds > TLC_SECONDS);
    for line in BufReader::new(tlc.stdout.take().expect("the output is piped")).lines().map_while(Result::ok)
    {
        reports.extend(parse_progress(&line, started.elapsed().as_secs_f64()));
        output += &(line + "\n");
        if is_over(&reports) {
            break;
        }
    }
    // TLC may have ended, even before it created the folder.
    let _ = (tlc.kill(), tlc.wait(), fs::remove_dir_all(&metadir));

    let is_complete = output.contains("No error has been found");
    if is_complete || is_over(&reports) {
        Ok((reports, is_complete))
    } else {
        Err(format!("TLC did not succeed:\n{output}"))
    }
}

fn parse_progress(line: &str, seconds: f64) -> Option<Progress> {
    let number_before = |words: &str| Some(line.split_once(words)?.0.rsplit(' ').next()?.replace(',', ""));
    let n_generated = number_before(" states generated")?.parse().ok()?;
    Some(Progress { seconds, n_generated, n_states: number_before(" distinct states found")?.parse().ok()? })
}

/// TLC's warm time, with its number of states.
fn warm_time(reports: &[Progress]) -> Option<(f64, u64)> {
    let last = reports.last()?;
    let middle = reports.iter().rfind(|it| it.seconds <= last.seconds / 2.0)?;
    let rate = (last.n_generated - middle.n_generated) / (last.seconds - middle.seconds);
    Some((last.n_generated / rate, last.n_states))
}

fn render_table(rows: &[Row]) -> String {
    let (mut table, mut sum, mut count) = (HEADER.to_owned(), 0.0, 0.0);
    for Row { name, n_states, tlc, closures, paxprove } in rows {
        let ratio = tlc / paxprove;
        let _ = write!(
            table,
            "\n| {name} | {n_states} | {tlc:.1} | {closures:.2} | {paxprove:.2} | {ratio:.0} |"
        );
        (sum, count) = (sum + ratio.ln(), count + 1.0);
    }
    format!("{table}\n| geometric mean | | | | | {:.0} |", f64::exp(sum / count))
}

/// A pair of bars for each model.
fn render_plot(rows: &[Row]) -> String {
    let scale = 380.0 / rows.iter().map(|it| it.tlc / it.paxprove.min(it.closures)).fold(1.0, f64::max);
    let mut svg = format!(
        r##"<svg xmlns="http://www.w3.org/2000/svg" width="640" height="{}" font-family="sans-serif" font-size="12">
<rect width="100%" height="100%" fill="white"/>
<text x="10" y="20">Times as fast as TLC after its warm-up: <tspan fill="#1f5fa8">paxprove</tspan> and <tspan fill="#777">its closures alone</tspan></text>
"##,
        40 + 34 * rows.len()
    );
    for (row, top) in rows.iter().zip((36..).step_by(34)) {
        let _ = writeln!(svg, r#"<text x="200" y="{}" text-anchor="end">{}</text>"#, top + 17, row.name);
        for (time, color, y) in [(row.paxprove, "#1f5fa8", top), (row.closures, "#777", top + 14)] {
            let (ratio, width) = (row.tlc / time, scale * row.tlc / time);
            let _ = writeln!(svg, r#"<rect x="208" y="{y}" width="{width:.0}" height="12" fill="{color}"/>"#);
            let _ = writeln!(svg, r#"<text x="{:.0}" y="{}">{ratio:.0}</text>"#, width + 213.0, y + 10);
        }
    }
    svg + "</svg>\n"
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_warm_time_leaves_out_the_first_half() {
        let lines = [
            ("Computing initial states...", 1.0),
            (
                "Progress(3): 1,000 states generated (9 s/min), 900 distinct states found, 9 states left on queue.",
                8.0,
            ),
            ("5000 states generated, 4000 distinct states found, 0 states left on queue.", 16.0),
        ];
        let reports: Vec<Progress> =
            lines.iter().filter_map(|(line, time)| parse_progress(line, *time)).collect();

        assert_eq!(warm_time(&reports), Some((10.0, 4000)));
        assert_eq!(warm_time(&reports[1..]), None);
    }

    #[test]
    fn the_last_row_has_the_geometric_mean() {
        let row = |tlc| Row { name: "Model".to_owned(), n_states: 1, tlc, closures: 1.0, paxprove: 0.5 };
        let table = render_table(&[row(1.0), row(4.0)]);
        assert!(table.ends_with("| geometric mean | | | | | 4 |"), "{table}");
    }
}
