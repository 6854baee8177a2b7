//! Builds the release packages, a wheel and a tarball that each contain the program and its Z3, and tests
//! both.
//!
//! Invariant: a package is tested outside the checkout, without anything from the build environment.

use std::path::{Path, PathBuf};
use std::process::Command;

use crate::{Problem, build_program, cargo, root, target};

/// Builds the release program and writes its packages to `folder`.
pub(crate) fn package(folder: &str) -> Result<(), Problem> {
    cargo(&["build", "--release"], &[])?;
    pack("release", &std::path::absolute(folder).map_err(|error| format!("`{folder}`: {error}"))?)
}

/// Packages the build used by the tests, and installs it as a user would.
pub(crate) fn trial() -> Result<(), Problem> {
    build_program()?;
    let folder = target()?.join("package-trial");
    if folder.is_dir() {
        std::fs::remove_dir_all(&folder).map_err(|error| format!("`{}`: {error}", folder.display()))?;
    }
    pack("debug", &folder)?;
    python(&[&root().join("dev/packaging/trial.py"), &folder, &root().join("specs/voting.pax")])
}

/// Installs the latest commit with Cargo, as a user with a Rust toolchain would.
pub(crate) fn install() -> Result<(), Problem> {
    python(&[
        &root().join("dev/packaging/trial.py"),
        Path::new("--git"),
        &root(),
        &root().join("specs/multipaxos.pax"),
    ])
}

fn pack(profile: &str, folder: &Path) -> Result<(), Problem> {
    let program = target()?.join(profile).join("paxprove");
    let library = linked(&program)?;
    python(&[&root().join("dev/packaging/package.py"), &program, &library, folder])
}

/// The path of the Z3 library that the dynamic loader resolves for `program`.
fn linked(program: &Path) -> Result<PathBuf, Problem> {
    let library = if cfg!(target_os = "macos") {
        let commands = inspect("otool", &["-l"], program)?;
        run_paths(&commands).map(|folder| folder.join("libz3.dylib")).find(|path| path.is_file())
    } else {
        resolved_z3(&inspect("ldd", &[], program)?)
    };
    library.ok_or_else(|| {
        format!("`{}` finds no shared Z3: run it to see the loader's message", program.display())
    })
}

/// The output of a tool that inspects `program`.
fn inspect(tool: &str, options: &[&str], program: &Path) -> Result<String, Problem> {
    let output = Command::new(tool).args(options).arg(program).output();
    let output = output.map_err(|error| format!("cannot run `{tool}`, which packaging needs: {error}"))?;
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}

/// The folders of the `LC_RPATH` commands in the output of `otool -l`.
fn run_paths(commands: &str) -> impl Iterator<Item = &Path> {
    commands.lines().filter_map(|line| {
        let (folder, _) = line.trim_start().strip_prefix("path ")?.rsplit_once(" (offset ")?;
        Some(Path::new(folder))
    })
}

/// The path of Z3 in the output of `ldd`.
fn resolved_z3(libraries: &str) -> Option<PathBuf> {
    let line = libraries.lines().find(|line| line.contains("libz3"))?;
    let (path, _) = line.split_once("=> ")?.1.rsplit_once(" (0x")?;
    Some(PathBuf::from(path))
}

fn python(arguments: &[&Path]) -> Result<(), Problem> {
    let status = Command::new("python3").args(arguments).status();
    let status = status.map_err(|error| format!("cannot run python3: {error}"))?;
    if status.success() { Ok(()) } else { Err(format!("`{}` failed", arguments[0].display())) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn z3_is_found_in_the_output_of_ldd() {
        let found = "\tlibm.so.6 => /lib/libm.so.6 (0x01)\n\tlibz3.so.4.16 => /a b/libz3.so.4.16 (0x02)\n";
        assert_eq!(resolved_z3(found), Some(PathBuf::from("/a b/libz3.so.4.16")));
        assert_eq!(resolved_z3("\tlibz3.so.4.16 => not found\n"), None);
    }

    #[test]
    fn run_paths_are_found_in_the_output_of_otool() {
        let commands = "   cmd LC_LOAD_DYLIB\n  name @rpath/libz3.dylib (offset 24)\n   \
                        cmd LC_RPATH\n  path /a b/z3 (offset 12)\n";
        assert_eq!(run_paths(commands).collect::<Vec<_>>(), [Path::new("/a b/z3")]);
    }
}
