//! Builds the release packages, a wheel and a tarball that each contain the program and its Z3, and tests
//! both.
//!
//! Invariant: a package is tested outside the checkout, without anything from the build environment.

use std::path::{Path, PathBuf};
use std::process::Command;

use crate::{Problem, build_for_tests, cargo, root};

/// Builds the release program and writes its packages to `folder`.
pub(crate) fn package(folder: &str) -> Result<(), Problem> {
    cargo(&["build", "--release"], &[])?;
    pack("release", &std::path::absolute(folder).map_err(|error| format!("`{folder}`: {error}"))?)
}

/// Packages the debug build used by the tests, and installs it as a user would.
pub(crate) fn trial() -> Result<(), Problem> {
    build_for_tests()?;
    let folder = target()?.join("package-trial");
    if folder.is_dir() {
        std::fs::remove_dir_all(&folder).map_err(|error| format!("`{}`: {error}", folder.display()))?;
    }
    pack("debug", &folder)?;
    python(&[&root().join("packaging/trial.py"), &folder, &root().join("specs/voting.pax")])
}

/// Installs the latest commit with Cargo, as a user with a Rust toolchain would.
pub(crate) fn install() -> Result<(), Problem> {
    python(&[
        &root().join("packaging/trial.py"),
        Path::new("--git"),
        &root(),
        &root().join("specs/multipaxos.pax"),
    ])
}

fn pack(profile: &str, folder: &Path) -> Result<(), Problem> {
    let program = target()?.join(profile).join("paxprove");
    let library = linked(&program)?;
    python(&[&root().join("packaging/package.py"), &program, &library, folder])
}

/// The path of the Z3 library that the dynamic loader resolves for `program`.
fn linked(program: &Path) -> Result<PathBuf, Problem> {
    let output = Command::new("ldd").arg(program).output().map_err(|error| format!("`ldd`: {error}"))?;
    let text = String::from_utf8_lossy(&output.stdout);
    let line = text.lines().find(|line| line.contains("libz3"));
    let path = line.and_then(|line| line.split("=> ").nth(1)?.split_whitespace().next());
    path.map(PathBuf::from).ok_or_else(|| format!("`{}` finds no shared Z3", program.display()))
}

/// Cargo's target folder, derived from the path of this executable.
fn target() -> Result<PathBuf, Problem> {
    let own = std::env::current_exe().map_err(|error| format!("this program has no path: {error}"))?;
    own.ancestors().nth(2).map(Path::to_owned).ok_or_else(|| format!("`{}` is in no folder", own.display()))
}

fn python(arguments: &[&Path]) -> Result<(), Problem> {
    let status = Command::new("python3").args(arguments).status();
    let status = status.map_err(|error| format!("cannot run python3: {error}"))?;
    if status.success() { Ok(()) } else { Err(format!("`{}` failed", arguments[0].display())) }
}
