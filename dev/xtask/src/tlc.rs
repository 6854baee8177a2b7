//! Benchmarks `paxprove model-check` against TLC, and checks that both find the same number of distinct
//! states.
//!
//! Each figure is from one run of a whole process, so it includes parsing and the start of the JVM.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Instant;

use nix::sys::resource::{UsageWho, getrusage};
use nix::sys::time::TimeValLike as _;

use crate::{Problem, build_release, print_message};

const MODELS: &str = "checker/benches/models";
const HEADER: &str = "\
| model | distinct states | TLC, CPU s | paxprove, CPU s | CPU time ratio | bytes per state | without start-up | speed-up on 2 threads |
| --- | ---: | ---: | ---: | ---: | ---: | ---: | ---: |";

/// A finished process.
struct Run {
    stdout: String,
    stderr: String,
    cpu_seconds: f64,
    wall_seconds: f64,
}

/// The measurements of one model.
struct Row {
    name: String,
    n_states: u64,
    tlc_seconds: f64,
    paxprove_seconds: f64,
    /// Peak resident memory: all of it, and the part above that of a run that stops at the first state.
    bytes_per_state: [Option<f64>; 2],
    speed_up: f64,
}

/// Measures the models of this repository and those of the `further` configurations, and prints a Markdown
/// table. `Foo.cfg` belongs to the `Foo.tla` in the same folder.
#[expect(clippy::print_stdout, reason = "the table is this task's output")]
pub(crate) fn compare(root: &Path, class_path: &str, further: &[&str]) -> Result<(), Problem> {
    let program = match std::env::var_os("PAXPROVE_PROGRAM") {
        Some(program) => PathBuf::from(program),
        None => build_release()?.0,
    };
    let entries = fs::read_dir(root.join(MODELS)).map_err(|error| format!("{MODELS}: {error}"))?;
    let mut configs: Vec<PathBuf> = entries.flatten().map(|entry| entry.path()).collect();
    configs.retain(|path| path.extension().is_some_and(|extension| extension == "cfg"));
    configs.sort();
    configs.extend(further.iter().map(PathBuf::from));
    let (mut rows, mut problems) = (Vec::new(), Vec::new());
    for config in configs {
        print_message(&config.to_string_lossy());
        match measure(&program, class_path, &config) {
            Ok(row) => rows.push(row),
            Err(problem) => problems.push(format!("{}: {problem}", config.display())),
        }
    }
    if !rows.is_empty() {
        println!("{}", render_table(&rows));
    }
    if problems.is_empty() { Ok(()) } else { Err(problems.join("\n")) }
}

#[expect(clippy::cast_precision_loss, reason = "state counts are far below 2^52")]
fn measure(program: &Path, class_path: &str, config: &Path) -> Result<Row, Problem> {
    let (n_states, tlc) = run_tlc(class_path, config)?;
    let model_check = |options: &[&str]| {
        let mut command = Command::new(program);
        command.arg("model-check").arg(config.with_extension("tla")).arg("--config").arg(config);
        let run = time(command.args(["--format", "json"]).args(options))?;
        let report: serde_json::Value = serde_json::from_str(&run.stdout).unwrap_or_default();
        Ok::<_, Problem>((run, report))
    };
    let run_paxprove = |threads: &str| {
        let (run, report) = model_check(&["-j", threads])?;
        if report["exit_code"] != 0 {
            return Err(format!("paxprove -j {threads} did not succeed:\n{}{}", run.stdout, run.stderr));
        }
        if report["states"] != n_states {
            return Err(format!("TLC finds {n_states} states, paxprove -j {threads} {}", report["states"]));
        }
        Ok((run, report["peak_memory_kb"].as_f64()))
    };
    let ((single, peak_kb), (double, _)) = (run_paxprove("1")?, run_paxprove("2")?);
    let start_kb = model_check(&["-j", "1", "--max-states", "1"])?.1["peak_memory_kb"].as_f64();
    let growth_kb = peak_kb.zip(start_kb).map(|(peak, start)| peak - start);
    Ok(Row {
        name: config.file_stem().unwrap_or_default().to_string_lossy().into_owned(),
        n_states,
        tlc_seconds: tlc.cpu_seconds,
        paxprove_seconds: single.cpu_seconds,
        bytes_per_state: [peak_kb, growth_kb].map(|kb| Some(kb? * 1024.0 / n_states as f64)),
        speed_up: single.wall_seconds / double.wall_seconds,
    })
}

/// Runs TLC with one worker, and returns its number of distinct states.
fn run_tlc(class_path: &str, config: &Path) -> Result<(u64, Run), Problem> {
    let config = std::path::absolute(config).map_err(|error| error.to_string())?;
    let metadir = std::env::temp_dir().join(format!("xtask-tlc-{}", std::process::id()));
    let mut command = Command::new("java");
    command.args(["-XX:+UseParallelGC", "-cp", class_path, "tlc2.TLC", "-workers", "1", "-metadir"]);
    let run = time(command.arg(&metadir).arg("-config").arg(&config).arg(config.with_extension("tla")));
    // TLC may have failed before it created the folder.
    fs::remove_dir_all(&metadir).ok();
    let run = run?;
    let n_states = distinct_states(&run.stdout)
        .ok_or_else(|| format!("TLC did not succeed:\n{}{}", run.stdout, run.stderr))?;
    Ok((n_states, run))
}

/// The number of distinct states in the output of a successful run of TLC.
fn distinct_states(output: &str) -> Option<u64> {
    let (_, summary) = output.split_once("No error has been found")?;
    let (before, _) = summary.rsplit_once(" distinct states found")?;
    before.rsplit(' ').next()?.replace(',', "").parse().ok()
}

fn time(command: &mut Command) -> Result<Run, Problem> {
    let (cpu_before, started) = (cpu_seconds_of_children()?, Instant::now());
    let output = command
        .output()
        .map_err(|error| format!("cannot run {}: {error}", command.get_program().display()))?;
    Ok(Run {
        wall_seconds: started.elapsed().as_secs_f64(),
        cpu_seconds: cpu_seconds_of_children()? - cpu_before,
        stdout: String::from_utf8_lossy(&output.stdout).into_owned(),
        stderr: String::from_utf8_lossy(&output.stderr).into_owned(),
    })
}

/// The user and system time of all child processes that have ended.
#[expect(clippy::cast_precision_loss, reason = "2^52 microseconds are over a century")]
fn cpu_seconds_of_children() -> Result<f64, Problem> {
    let usage = getrusage(UsageWho::RUSAGE_CHILDREN).map_err(|error| format!("getrusage: {error}"))?;
    Ok((usage.user_time() + usage.system_time()).num_microseconds() as f64 / 1e6)
}

fn render_table(rows: &[Row]) -> String {
    let ratio = |row: &Row| row.tlc_seconds / row.paxprove_seconds;
    let bytes = |bytes: Option<f64>| bytes.map_or_else(String::new, |bytes| format!("{bytes:.0}"));
    let mut lines = vec![HEADER.to_owned()];
    lines.extend(rows.iter().map(|row| {
        let Row { name, n_states, tlc_seconds, paxprove_seconds, bytes_per_state, speed_up } = row;
        let (ratio, bytes) = (ratio(row), bytes_per_state.map(bytes).join(" | "));
        format!(
            "| {name} | {n_states} | {tlc_seconds:.1} | {paxprove_seconds:.2} | {ratio:.1} | {bytes} | {speed_up:.2} |"
        )
    }));
    lines.push(format!(
        "| geometric mean | | | | {:.1} | {} | {:.2} |",
        geometric_mean(rows.iter().map(ratio)).unwrap_or_default(),
        [0, 1]
            .map(|column| bytes(geometric_mean(rows.iter().filter_map(|row| row.bytes_per_state[column]))))
            .join(" | "),
        geometric_mean(rows.iter().map(|row| row.speed_up)).unwrap_or_default(),
    ));
    lines.join("\n")
}

fn geometric_mean(values: impl Iterator<Item = f64>) -> Option<f64> {
    let (sum, count) = values.fold((0.0, 0.0), |(sum, count), value| (sum + value.ln(), count + 1.0));
    (count > 0.0).then(|| f64::exp(sum / count))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_successful_run_has_a_state_count() {
        let progress =
            "Progress(3): 1,200 states generated, 1,100 distinct states found, 9 states left on queue.\n";
        let summary = "5000 states generated, 4000 distinct states found, 0 states left on queue.\n";
        let success = "Model checking completed. No error has been found.\n";
        assert_eq!(distinct_states(&[progress, success, summary].concat()), Some(4000));
        assert_eq!(distinct_states(&[progress, "Error: Deadlock reached.\n", summary].concat()), None);
    }

    #[test]
    fn the_last_row_has_geometric_means() {
        let row = |tlc_seconds, speed_up| Row {
            name: "Model".to_owned(),
            n_states: 1,
            tlc_seconds,
            paxprove_seconds: 0.5,
            bytes_per_state: [Some(90.0), None],
            speed_up,
        };
        let table = render_table(&[row(1.0, 1.0), row(4.0, 2.25)]);
        assert!(table.ends_with("| geometric mean | | | | 4.0 | 90 |  | 1.50 |"), "{table}");
    }
}
