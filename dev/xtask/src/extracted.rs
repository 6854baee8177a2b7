//! Builds and runs extracted crates outside any workspace, as their users do, and validates their traces.

use std::fs;
use std::path::Path;
use std::process::{Command, Output};

use crate::{Problem, program, root, run, target};

/// A specification that removes messages; the book shows its simulation.
const LOCK: &str = "examples/LockService.tla";

/// The test by which a node ignores a duplicate of a message that it has removed.
const DUPLICATE_TEST: &str = "*time < copy.time";

/// Checks the simulations of a configured model with the runtime, and of a module without a configuration.
pub(crate) fn check() -> Result<(), Problem> {
    let folder = std::env::temp_dir().join(format!("paxprove-extracted-{}", std::process::id()));
    let (lock, commit) = (folder.join("lock"), folder.join("commit"));

    extract(&["specs/classics/two_phase_commit.pax"], &commit)?;
    require(simulate(&commit, &[])?.contains("Central: Decide"), "two-phase commit does not decide")?;

    extract(&[LOCK, "--with-runtime"], &lock)?;
    let chapter = read(&root().join("docs/running-code.md"))?;
    require(chapter.contains(&simulate(&lock, &["--steps", "6"])?), "the book shows another simulation")?;
    require(n_accepted(&lock)? == SEEDS.len(), "a simulation is no behavior of its specification")?;

    let support = lock.join("src/support.rs");
    fs::write(&support, read(&support)?.replace(DUPLICATE_TEST, "*time > 0")).map_err(|it| it.to_string())?;
    require(n_accepted(&lock)? == 0, "nodes that accept duplicates were not noticed")?;

    fs::remove_dir_all(&folder).map_err(|error| format!("`{}`: {error}", folder.display()))
}

const SEEDS: [&str; 3] = ["1", "2", "3"];

/// The number of long simulations of the lock that `conform` accepts.
fn n_accepted(folder: &Path) -> Result<usize, Problem> {
    let trace = folder.join("trace.ndjson");
    let mut n_accepted = 0;
    for seed in SEEDS {
        let text =
            simulate(folder, &["--steps", "300", "--seed", seed, "--trace", &trace.to_string_lossy()])?;
        require(text.contains(" 300  "), "a simulation has stalled")?;

        let verdict = output(Command::new(program()?).args(["conform", LOCK]).arg(&trace))?;
        require(matches!(verdict.status.code(), Some(0 | 1)), &String::from_utf8_lossy(&verdict.stdout))?;
        n_accepted += usize::from(verdict.status.success());
    }
    Ok(n_accepted)
}

fn extract(args: &[&str], folder: &Path) -> Result<(), Problem> {
    run(&program()?, &[&["extract", "--out", &folder.to_string_lossy()], args].concat(), &[])
}

/// The output of `cargo run`, which must compile without a warning.
fn simulate(folder: &Path, args: &[&str]) -> Result<String, Problem> {
    let mut command = Command::new(env!("CARGO"));
    command.args(["run", "--quiet", "--manifest-path"]).arg(folder.join("Cargo.toml"));
    let result = output(command.arg("--target-dir").arg(target()?).arg("--").args(args))?;

    let errors = String::from_utf8_lossy(&result.stderr);
    require(result.status.success() && !errors.contains("--> "), &errors)?;
    Ok(String::from_utf8_lossy(&result.stdout).into_owned())
}

fn output(command: &mut Command) -> Result<Output, Problem> {
    command.current_dir(root()).output().map_err(|error| format!("{command:?}: {error}"))
}

fn read(path: &Path) -> Result<String, Problem> {
    fs::read_to_string(path).map_err(|error| format!("`{}`: {error}", path.display()))
}

fn require(holds: bool, problem: &str) -> Result<(), Problem> {
    if holds { Ok(()) } else { Err(problem.to_owned()) }
}
