//! `cargo xtask systems`: builds and runs the workspace `systems/`, whose code `paxprove` extracts.

use crate::{Problem, build_program, cargo, program};

const MANIFEST: [&str; 2] = ["--manifest-path", "systems/Cargo.toml"];

/// The options of the optimized build with all systems.
const FULL: [&str; 3] = ["--release", "--features", "full"];

/// The short check of `cargo xtask ci`: the unit tests, and Multi-Paxos in a debug build.
pub(crate) fn check_briefly() -> Result<(), Problem> {
    cargo(&[&["fmt", "--all", "--check"], &MANIFEST[..]].concat(), &[])?;
    in_workspace("test", &["--workspace"])?;
    [&["constructs"][..], &["faults", "multipaxos"], &["planted"], &["upgrade"]]
        .iter()
        .try_for_each(|args| run(&[], args))
}

/// Extracts and compiles all systems, for `cargo xtask long`.
pub(crate) fn build_all() -> Result<(), Problem> {
    build_program()?;
    in_workspace("build", &["--features", "full"])
}

/// Runs one command of the program `systems`; without one, lints the workspace and tests all systems.
pub(crate) fn systems(args: &[&str]) -> Result<(), Problem> {
    build_program()?;
    if !args.is_empty() {
        return run(&FULL, args);
    }
    in_workspace("clippy", &["--workspace", "--all-targets", "--features", "full", "--", "-D", "warnings"])?;
    for system in ["disel", "multipaxos", "chain", "raft", "genjolteon"] {
        run(&FULL, &["faults", system])?;
    }
    for system in ["multipaxos", "raft"] {
        run(&FULL, &["lag", system, "100"])?;
    }
    ["constructs", "planted", "upgrade", "reconfigure", "applications"]
        .iter()
        .try_for_each(|command| run(&FULL, &[command]))
}

fn run(options: &[&str], args: &[&str]) -> Result<(), Problem> {
    in_workspace("run", &[options, &["--quiet", "--"], args].concat())
}

/// Runs cargo on the workspace, whose build script runs [`program`].
fn in_workspace(subcommand: &str, args: &[&str]) -> Result<(), Problem> {
    cargo(&[&[subcommand], &MANIFEST[..], args].concat(), &[("PAXPROVE", &program()?.to_string_lossy())])
}
