//! Builds the release packages, a wheel and an archive that each contain the program and its Z3, and tests
//! both.
//!
//! Invariant: a package is tested outside the checkout, without anything from the build environment.

use std::path::{Path, PathBuf};

use serde_json::Value;

use crate::{PROGRAM, Problem, cargo_messages, run, target};

pub(crate) const PYTHON: &str = if cfg!(windows) { "python" } else { "python3" };
/// Selects the build for packages.
pub(crate) const DIST: [&str; 3] = ["--locked", "--profile", "dist"];

/// Builds the fully optimized program and writes its packages to `folder`.
pub(crate) fn package(folder: &str) -> Result<(), Problem> {
    let folder = std::path::absolute(folder).map_err(|error| format!("`{folder}`: {error}"))?;
    Build::run(&[&DIST[..], &["-p", "cli"]].concat(), &[])?.pack(&folder)
}

/// Packages the release build, and installs it as a user would.
pub(crate) fn trial() -> Result<(), Problem> {
    Build::run(&PROGRAM, &[])?.try_out("package-trial", &["specs/voting.pax"])
}

/// Installs the latest commit with Cargo, as a user with a Rust toolchain would.
pub(crate) fn install() -> Result<(), Problem> {
    python(&["dev/packaging/trial.py", "--git", ".", "specs/multipaxos.pax"])
}

/// A program that Cargo has built.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Build {
    program: PathBuf,
    /// The folders in which the linker has looked for libraries.
    library_folders: Vec<PathBuf>,
}

impl Build {
    /// Runs `cargo build` with these options.
    pub(crate) fn run(options: &[&str], environment: &[(&str, &str)]) -> Result<Self, Problem> {
        let messages = cargo_messages(&[&["build"], options].concat(), environment)?;
        Self::from_messages(&messages)
            .ok_or_else(|| format!("`cargo build {}` built no program", options.join(" ")))
    }

    fn from_messages(messages: &[Value]) -> Option<Self> {
        let program =
            messages.iter().find(|it| it["target"]["name"] == "paxprove")?["executable"].as_str()?;

        let folders = messages.iter().filter_map(|it| it["linked_paths"].as_array()).flatten();
        let folders = folders.filter_map(|it| it.as_str()?.strip_prefix("native="));
        Some(Self { program: program.into(), library_folders: folders.map(PathBuf::from).collect() })
    }

    /// Writes the packages to a new subfolder of the target folder, and passes them to `trial.py` with `args`.
    pub(crate) fn try_out(&self, subfolder: &str, args: &[&str]) -> Result<(), Problem> {
        let folder = target()?.join(subfolder);
        if folder.is_dir() {
            std::fs::remove_dir_all(&folder).map_err(|error| format!("`{}`: {error}", folder.display()))?;
        }

        self.pack(&folder)?;
        python(&[&["dev/packaging/trial.py", &folder.to_string_lossy()], args].concat())
    }

    fn pack(&self, folder: &Path) -> Result<(), Problem> {
        let names = ["libz3.so", "libz3.dylib", "libz3.dll"];
        let mut libraries = self.library_folders.iter().flat_map(|it| names.map(|name| it.join(name)));
        let library = libraries.find(|path| path.is_file()).ok_or("the build has linked no shared Z3")?;

        let [program, library, folder] = [&*self.program, &library, folder].map(Path::to_string_lossy);
        python(&["dev/packaging/package.py", &program, &library, &folder])
    }
}

fn python(args: &[&str]) -> Result<(), Problem> {
    run(Path::new(PYTHON), args, &[])
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::json_lines;

    #[test]
    fn the_program_and_its_libraries_are_found_in_the_messages_of_cargo() {
        let libraries = r#"{"reason": "build-script-executed", "linked_paths": ["native=/a b/z3"]}
                           {"target": {"name": "embedding"}, "executable": "/a b/embedding"}"#;
        let program = r#"{"target": {"name": "paxprove"}, "executable": "/a b/paxprove"}"#;
        let expected = Build { program: "/a b/paxprove".into(), library_folders: vec!["/a b/z3".into()] };

        assert_eq!(Build::from_messages(&json_lines(&format!("{libraries}\n{program}"))), Some(expected));
        assert_eq!(Build::from_messages(&json_lines(libraries)), None);
    }
}
