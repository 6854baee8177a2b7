//! Checks the traces of a stopped cluster with `paxprove conform`, under the models in `models/`.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result, ensure};
use paxprove_runtime::write_trace;
use serde_json::Value;

use crate::cluster::{Description, System};

const ROOT: &str = env!("CARGO_MANIFEST_DIR");

/// The file for the steps of a client, if it takes any.
pub const CLIENT_TRACE: &str = "client.ndjson";

/// A line of a trace.
pub struct Line {
    /// The file and the line number, as `paxprove` prints them.
    pub location: String,
    pub step: Value,
}

/// Writes the trace of each node, and returns the paths of all traces.
fn trace_files(description: &Description) -> Result<Vec<PathBuf>> {
    let nodes =
        (0..description.addresses.len()).map(|index| write_trace(&description.config(index).directory));
    let client = description.folder.join(CLIENT_TRACE);
    nodes.chain(client.exists().then_some(Ok(client))).collect()
}

/// The lines of all traces, in the order in which `conform` merges them.
pub fn merged_trace(description: &Description) -> Result<Vec<Line>> {
    let mut lines = Vec::new();
    for path in trace_files(description)? {
        let text = fs::read_to_string(&path).with_context(|| format!("cannot read `{}`", path.display()))?;
        for (text, number) in text.lines().zip(1..) {
            let location = format!("{}:{number}", path.display());
            let step = serde_json::from_str(text)?;
            lines.push(Line { location, step });
        }
    }
    lines.sort_by_key(|line| line.step["clock"].as_u64());
    Ok(lines)
}

/// Runs `paxprove conform`, prints its report, and returns its exit code and the report.
pub fn conform(description: &Description) -> Result<(Option<i32>, String)> {
    let (model, specs) = match description.system {
        System::Disel => ("Disel", "disel"),
        System::Multipaxos | System::Planted => ("MultiPaxos", "large"),
        System::Chain => ("Chain", "chain/large"),
        System::Raft => ("Raft", "adore/large"),
        System::Genjolteon => ("GenJolteon", "adob/large"),
    };
    let mut command = conform_command(model);
    command.args(trace_files(description)?);
    // As for a specification itself, the parent directory is searched too.
    let specs = Path::new(ROOT).join("../../specs").join(specs);
    command.arg("-I").arg(&specs).arg("-I").arg(specs.join(".."));
    if model == "MultiPaxos" {
        // Every variable must have a finite value, so the model has only the slots that were used.
        let slots =
            merged_trace(description)?.into_iter().filter_map(|line| line.step["args"]["m"]["slot"].as_u64());
        command.args(["--constant", &format!("LastSlot={}", slots.max().unwrap_or_default() + 8)]);
    }
    report(&mut command)
}

/// The command `paxprove conform` for a model, without the traces.
pub fn conform_command(model: &str) -> Command {
    let mut command = Command::new(env!("PAXPROVE"));
    command.arg("conform").arg(Path::new(ROOT).join(format!("models/{model}.tla")));
    command
}

/// Runs a command, prints its output, and returns its exit code and that output.
pub fn report(command: &mut Command) -> Result<(Option<i32>, String)> {
    let output = command.output().context("cannot run paxprove")?;
    let report = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
    print!("{report}");
    Ok((output.status.code(), report))
}

pub fn expect_accepted(description: &Description) -> Result<()> {
    ensure!(
        conform(description)?.0 == Some(0),
        "the traces in `{}` are not accepted",
        description.folder.display()
    );
    Ok(())
}
