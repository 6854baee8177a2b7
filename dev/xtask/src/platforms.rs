//! Checks the other platforms from Linux on x86-64: tries the packages for Windows under Wine, and type-checks the
//! program for the targets that it cannot run.

use std::path::{Path, PathBuf};
use std::process::Command;

use crate::package::{Build, DIST, PYTHON};
use crate::{Problem, cargo};

const WINDOWS: &str = "x86_64-pc-windows-gnu";
/// The targets that are type-checked, each with a crate. The C code of `cli`'s dependencies needs Microsoft's tools.
const TYPE_CHECKED: [(&str, &str); 3] = [
    ("aarch64-apple-darwin", "cli"),
    ("aarch64-unknown-linux-gnu", "cli"),
    ("x86_64-pc-windows-msvc", "platform"),
];
/// The programs that are needed, with their packages in Debian.
const TOOLS: [(&str, &str); 3] = [
    ("wine", "wine wine64"),
    ("x86_64-w64-mingw32-gcc", "gcc-mingw-w64-x86-64-win32"),
    (PYTHON, "python3-venv"),
];

/// Runs all checks, or lists all that is missing for them.
pub(crate) fn platforms() -> Result<(), Problem> {
    let components = components_folder()?;
    let missing = [missing_tools(&TOOLS), missing_targets(&components)].concat();
    if !missing.is_empty() {
        return Err(missing.join("\n"));
    }

    for (target, package) in TYPE_CHECKED {
        type_check(target, package)?;
    }

    let mut options = [&DIST[..], &["-p", "cli", "--target", WINDOWS]].concat();
    let mut environment = Vec::new();
    if !components.join(WINDOWS).is_dir() {
        options.push("-Zbuild-std=std,panic_unwind");
        environment.push(("RUSTC_BOOTSTRAP", "1"));
    }

    let build = Build::run(&options, &environment)?;
    build.try_out("windows-packages", &["specs/multipaxos.pax", "--wine", "--thorough"])
}

/// Nothing is linked, so `true` stands in for the target's C tools.
fn type_check(target: &str, package: &str) -> Result<(), Problem> {
    let [compiler, archiver] = ["CC", "AR"].map(|tool| format!("{tool}_{}", target.replace('-', "_")));
    let environment = [("PAXPROVE_CHECK_ONLY", "1"), (&compiler, "true"), (&archiver, "true")];
    cargo(
        &[&["clippy", "-p", package], &DIST[..], &["--target", target, "--", "-D", "warnings"]].concat(),
        &environment,
    )
}

/// The folder with the toolchain's standard library for each target, and its source.
fn components_folder() -> Result<PathBuf, Problem> {
    let output = Command::new("rustc").args(["--print", "sysroot"]).output();
    let output = output.map_err(|error| format!("cannot run rustc: {error}"))?;
    Ok(Path::new(String::from_utf8_lossy(&output.stdout).trim()).join("lib/rustlib"))
}

fn missing_tools(tools: &[(&str, &str)]) -> Vec<Problem> {
    let missing = tools.iter().filter(|(tool, _)| Command::new(tool).arg("--version").output().is_err());
    missing
        .map(|(tool, packages)| format!("`{tool}` is missing: on Debian, run `apt-get install {packages}`"))
        .collect()
}

/// The standard library for Windows can also be built from its source.
fn missing_targets(components: &Path) -> Vec<Problem> {
    let windows = (!components.join("src").is_dir()).then_some(WINDOWS);
    let targets = TYPE_CHECKED.into_iter().map(|(target, _)| target).chain(windows);
    let missing = targets.filter(|target| !components.join(target).is_dir());
    missing.map(|target| format!("a standard library is missing: run `rustup target add {target}`")).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn all_that_is_missing_is_named() {
        let tools = missing_tools(&[(env!("CARGO"), "cargo"), ("no-such-tool", "tools")]);
        assert_eq!(tools, ["`no-such-tool` is missing: on Debian, run `apt-get install tools`"]);

        let targets = missing_targets(Path::new("no-such-folder"));
        assert_eq!(targets.len(), TYPE_CHECKED.len() + 1);
        assert!(targets[0].ends_with("`rustup target add aarch64-apple-darwin`"));
    }
}
