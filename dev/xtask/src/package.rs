//! Builds the release packages, a wheel and an archive that each contain the program and its Z3, and tests
//! both.
//!
//! Invariant: a package is tested outside the checkout, without anything from the build environment.
//! On Linux, auditwheel derives its platform tag from the binaries.

use std::env::consts::ARCH;
use std::path::{Path, PathBuf};

use serde_json::Value;

use crate::{PROGRAM, Problem, cargo_messages, run, target};

pub(crate) const PYTHON: &str = if cfg!(windows) { "python" } else { "python3" };
/// Selects the build for packages.
pub(crate) const DIST: [&str; 3] = ["--locked", "--profile", "dist"];

/// The Python packages that compile C and link against an older glibc than the machine's.
const ZIG: [&str; 2] = ["cargo-zigbuild==0.25.1", "ziglang==0.17.1"];
const AUDITWHEEL: &str = "auditwheel==6.8.2";
/// For each architecture, the glibc that the prebuilt Z3 needs. The packages for Linux need no newer one.
const OLDEST_GLIBC: [(&str, &str); 2] = [("x86_64", "2.27"), ("aarch64", "2.38")];

/// Builds the fully optimized program and writes its packages to `folder`.
pub(crate) fn package(folder: &str) -> Result<(), Problem> {
    let folder = std::path::absolute(folder).map_err(|error| format!("`{folder}`: {error}"))?;
    let options = [&DIST[..], &["-p", "cli"]].concat();
    if !cfg!(target_os = "linux") {
        return Build::run(&options, &[])?.pack(&folder, &[]);
    }

    let known = OLDEST_GLIBC.into_iter().find(|(arch, _)| *arch == ARCH);
    let (_, glibc) = known.ok_or_else(|| format!("there is no prebuilt Z3 for Linux on {ARCH}"))?;
    Build::for_glibc(glibc, &options)?.pack(&folder, &["--glibc", glibc])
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
        Self::from_command(&[&["build"], options].concat(), environment)
    }

    /// Builds with Zig as the C compiler and the linker, which has the symbol versions of each release of glibc.
    fn for_glibc(glibc: &str, options: &[&str]) -> Result<Self, Problem> {
        let tools = install_tools(&ZIG)?;
        let path = format!("{}:{}", tools.display(), std::env::var("PATH").unwrap_or_default());
        let triple = format!("{ARCH}-unknown-linux-gnu.{glibc}");
        Self::from_command(&[&["zigbuild", "--target", &triple], options].concat(), &[("PATH", &path)])
    }

    fn from_command(args: &[&str], environment: &[(&str, &str)]) -> Result<Self, Problem> {
        let messages = cargo_messages(args, environment)?;
        Self::from_messages(&messages).ok_or_else(|| format!("`cargo {}` built no program", args.join(" ")))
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

        self.pack(&folder, &[])?;
        python(&[&["dev/packaging/trial.py", &folder.to_string_lossy()], args].concat())
    }

    /// Runs `package.py` with these further options.
    fn pack(&self, folder: &Path, options: &[&str]) -> Result<(), Problem> {
        let names = ["libz3.so", "libz3.dylib", "libz3.dll"];
        let mut libraries = self.library_folders.iter().flat_map(|it| names.map(|name| it.join(name)));
        let library = libraries.find(|path| path.is_file()).ok_or("the build has linked no shared Z3")?;

        let is_for_linux = library.ends_with("libz3.so");
        let [program, library, folder] = [&*self.program, &library, folder].map(Path::to_string_lossy);
        let args = [&["dev/packaging/package.py", &program, &library, &folder], options].concat();
        if !is_for_linux {
            return python(&args);
        }

        let auditwheel = install_tools(&[AUDITWHEEL])?.join("auditwheel");
        python(&[&args[..], &["--auditwheel", &auditwheel.to_string_lossy()]].concat())
    }
}

/// Installs Python packages in a virtual environment under the target folder, unless it has them already.
/// Returns the folder of their programs.
fn install_tools(requirements: &[&str]) -> Result<PathBuf, Problem> {
    let environment = target()?.join("packaging-tools");
    let programs = environment.join("bin");
    if !programs.join("pip").is_file() || !programs.join("python").is_file() {
        python(&["-m", "venv", "--clear", &environment.to_string_lossy()])?;
    }

    let install = ["-m", "pip", "install", "--quiet", "--disable-pip-version-check", "--only-binary=:all:"];
    run(&programs.join("python"), &[&install, requirements].concat(), &[])?;
    Ok(programs)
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
                           {"target": {"name": "other"}, "executable": "/a b/other"}"#;
        let program = r#"{"target": {"name": "paxprove"}, "executable": "/a b/paxprove"}"#;
        let expected = Build { program: "/a b/paxprove".into(), library_folders: vec!["/a b/z3".into()] };

        assert_eq!(Build::from_messages(&json_lines(&format!("{libraries}\n{program}"))), Some(expected));
        assert_eq!(Build::from_messages(&json_lines(libraries)), None);
    }

    #[test]
    fn the_oldest_glibc_is_that_of_the_prebuilt_z3() {
        let script = include_str!("../../../solver/fetch_z3.py");
        for (arch, glibc) in OLDEST_GLIBC {
            let tag = format!("manylinux_{}_{arch}", glibc.replace('.', "_"));
            assert!(script.contains(&tag), "{tag}");
        }
    }
}
