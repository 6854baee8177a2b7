//! Stands in for `java`, so that scripts and editors need no change. A class that is not ours goes to the real Java.

use std::env;
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context as _, Result};
use platform::process::hand_over_to;

use super::jvm_options::{JvmOptions, takes_value};
use super::{FAILURE, TOOLS};

/// The copies of this program that have passed a command on, so that two of them do not call each other.
const STAND_INS: &str = "PAXPROVE_JAVA_STAND_INS";

/// Runs a command line of Java, and returns its exit code.
pub(super) fn run(words: &[String]) -> Result<u8> {
    if words == ["-version"] || words == ["--version"] {
        writeln!(io::stderr(), "paxprove {}, in place of Java version \"17\"", env!("CARGO_PKG_VERSION"))?;
        return Ok(0);
    }

    let Some((position, class)) = main_class(words) else { return pass_on(words) };
    let (of_java, of_tool) = words.split_at(position + 1);
    match TOOLS.iter().find(|it| it.1 == class) {
        Some((.., tool)) if !of_tool.iter().any(|it| it == "-debugger") => {
            let n_others = JvmOptions::extract(of_java)?.1.len();
            let (options, others) = JvmOptions::extract(words)?;
            tool(&options, &others[n_others..])
        }
        Some(_) | None => pass_on(words),
    }
}

/// The class that a command line runs, with the position of the word that names it or its archive.
fn main_class(words: &[String]) -> Option<(usize, &str)> {
    let mut words = words.iter().enumerate();
    loop {
        let (position, word) = words.next()?;
        if word == "-jar" {
            let (position, archive) = words.next()?;
            return Path::new(archive)
                .file_name()?
                .to_str()?
                .contains("tla2tools")
                .then_some((position, "tlc2.TLC"));
        } else if takes_value(word) {
            words.next();
        } else if !word.starts_with('-') {
            return Some((position, word));
        }
    }
}

/// Runs the first `java` on the `PATH` that is not this program.
fn pass_on(words: &[String]) -> Result<u8> {
    let paths = |name| env::var_os(name).iter().flat_map(env::split_paths).collect::<Vec<PathBuf>>();
    let mut stand_ins = paths(STAND_INS);
    stand_ins.push(super::link::own_program()?);

    let mut programs =
        paths("PATH").into_iter().map(|it| it.join("java").with_extension(env::consts::EXE_EXTENSION));
    let java =
        programs.find(|path| path.is_file() && path.canonicalize().is_ok_and(|it| !stand_ins.contains(&it)));
    let java = java.context(
        "Only TLC, SANY and the PlusCal translator run without Java, and there is none on the PATH.",
    )?;

    let status = hand_over_to(Command::new(&java).args(words).env(STAND_INS, env::join_paths(stand_ins)?))
        .with_context(|| format!("cannot run `{}`", java.display()))?;
    Ok(status.code().and_then(|code| u8::try_from(code).ok()).unwrap_or(FAILURE))
}
