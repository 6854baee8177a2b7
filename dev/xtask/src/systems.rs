//! `cargo xtask systems`: builds and runs the workspace `systems/`, whose code `paxprove` extracts.

use crate::{Problem, build_program, cargo, program};

const MANIFEST: [&str; 2] = ["--manifest-path", "systems/Cargo.toml"];

/// The options of the optimized build with all systems.
const FULL: [&str; 3] = ["--release", "--features", "full"];

/// The short check of `cargo xtask ci`: the runtime's tests, and Multi-Paxos in a debug build.
pub(crate) fn check_briefly() -> Result<(), Problem> {
    cargo(&[&["fmt", "--all", "--check"], &MANIFEST[..]].concat(), &[])?;
    in_workspace("test", &["--workspace", "--lib"])?;
    [&["constructs"][..], &["faults", "multipaxos"], &["planted"], &["upgrade"]]
        .iter()
        .try_for_each(|args| run(&[], args))
}

/// Runs one command of the program `systems`; without one, lints the workspace and tests all systems.
pub(crate) fn systems(args: &[&str]) -> Result<(), Problem> {
    build_program()?;
    if !args.is_empty() {
        return run(&FULL, args);
    }
    in_workspace("clippy", &["--workspace", "--all-targets", "--features", "full", "--", "-D", "warnings"])?;
    check_standalone_crate()?;
    for system in ["disel", "multipaxos", "chain", "raft", "genjolteon"] {
        run(&FULL, &["faults", system])?;
    }
    ["constructs", "planted", "upgrade", "reconfigure"].iter().try_for_each(|command| run(&FULL, &[command]))
}

/// Compiles a crate that does not use the runtime, outside any workspace.
fn check_standalone_crate() -> Result<(), Problem> {
    let folder = std::env::temp_dir().join(format!("paxprove-extracted-{}", std::process::id()));
    let (out, manifest) = (folder.to_string_lossy(), folder.join("Cargo.toml"));
    crate::run(&program()?, &["extract", "specs/classics/two_phase_commit.pax", "--out", &out], &[])?;
    let manifest = manifest.to_string_lossy();
    cargo(&["rustc", "--manifest-path", &manifest, "--", "-D", "warnings"], &[])?;
    std::fs::remove_dir_all(&folder).map_err(|error| format!("`{out}`: {error}"))
}

fn run(options: &[&str], args: &[&str]) -> Result<(), Problem> {
    in_workspace("run", &[options, &["--quiet", "--"], args].concat())
}

/// Runs cargo on the workspace, whose build script runs [`program`].
fn in_workspace(subcommand: &str, args: &[&str]) -> Result<(), Problem> {
    cargo(&[&[subcommand], &MANIFEST[..], args].concat(), &[("PAXPROVE", &program()?.to_string_lossy())])
}
