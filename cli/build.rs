//! Build script: sets the library search path for Z3 and the size of the stack, and records the commit that is built.

use std::env;
use std::process::Command;

// See NOTE(one build) in `Cargo.toml`.
use syn as _;

#[path = "../engine/build/find_z3.rs"]
mod find_z3;

/// The main thread's stack on Linux and macOS. The default of Windows is an eighth of it.
const STACK_BYTES: usize = 8 << 20;

#[allow(clippy::print_stdout, reason = "this is how a build script talks to Cargo")]
fn main() {
    find_z3::main();
    if env::var_os("CARGO_CFG_WINDOWS").is_some() {
        let is_msvc = env::var("CARGO_CFG_TARGET_ENV").is_ok_and(|it| it == "msvc");
        let option = if is_msvc { "/STACK:" } else { "-Wl,--stack," };
        println!("cargo::rustc-link-arg-bins={option}{STACK_BYTES}");
    }

    // Outside a git checkout, the commit is empty.
    let commit = git(&["rev-parse", "--short=9", "HEAD"]).unwrap_or_default();
    println!("cargo::rustc-env=PAXPROVE_COMMIT={commit}");
    if let Some(log) = git(&["rev-parse", "--git-path", "logs/HEAD"]) {
        println!("cargo::rerun-if-changed={log}");
    }
}

/// Runs git and returns its output.
fn git(args: &[&str]) -> Option<String> {
    let output = Command::new("git").args(args).output().ok()?;
    let answer = String::from_utf8(output.stdout).ok()?;
    output.status.success().then(|| answer.trim().to_owned())
}
