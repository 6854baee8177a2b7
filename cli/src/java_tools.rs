//! Takes the place of the Java tools: as `paxprove tlc`, `pcal` or `sany`, or under those names and `java`. It
//! recognizes the name `tlapm` too.

mod java;
pub(crate) mod jvm_options;
mod link;
pub(crate) mod module_search;
mod pcal;
pub(crate) mod sany;

use std::ffi::OsString;
use std::path::Path;

use anyhow::{Context as _, Result};

use self::jvm_options::JvmOptions;
use crate::commands::model_check::tlc;
use crate::commands::{has_lost_output, tlapm, write_stdout};

/// The exit code of each tool for an error that has no other.
const FAILURE: u8 = 255;

/// Runs a tool on its own arguments, and returns its exit code.
type Tool = fn(&JvmOptions, &[String]) -> Result<u8>;

/// The command and the Java class of each tool.
const TOOLS: [(&str, &str, Tool); 3] =
    [("tlc", "tlc2.TLC", tlc::run), ("pcal", "pcal.trans", pcal::run), ("sany", "tla2sany.SANY", sany::run)];

/// If the name of this process or its first argument is that of a tool, runs it and returns its exit code.
pub fn run_if_asked() -> Option<u8> {
    let words: Vec<OsString> = std::env::args_os().collect();
    let program = Path::new(words.first()?).file_stem()?.to_string_lossy().to_lowercase();
    let (name, arguments) = match words.get(1).and_then(|it| it.to_str()) {
        _ if program == link::TLAPM => return Some(tlapm::run(&words[1..])),
        _ if link::NAMES.contains(&program.as_str()) => (program.as_str(), &words[1..]),
        Some(link::TLAPM) => return Some(tlapm::run(&words[2..])),
        Some("link") => return Some(link::run(&words[1..])),
        Some(command) if TOOLS.iter().any(|it| it.0 == command) => (command, &words[2..]),
        _ => return None,
    };

    project::grants::grant_everything();
    let exit_code = run(name, arguments).unwrap_or_else(|error| {
        print(&format!("Error: {error:#}"));
        FAILURE
    });
    Some(if exit_code == 0 && has_lost_output() { FAILURE } else { exit_code })
}

fn run(name: &str, arguments: &[OsString]) -> Result<u8> {
    let words: Option<Vec<String>> = arguments.iter().map(|it| it.to_str().map(str::to_owned)).collect();
    let words = words.context("an argument is not valid UTF-8")?;
    let Some((_, class, tool)) = TOOLS.iter().find(|it| it.0 == name) else { return java::run(&words) };

    let (options, mut words) = JvmOptions::extract(&words)?;
    words.retain(|it| !it.eq_ignore_ascii_case(class));
    tool(&options, &words)
}

pub(crate) fn asks_for_help(words: &[String]) -> bool {
    words.is_empty() || words.iter().any(|it| ["-h", "-help", "--help"].contains(&it.as_str()))
}

/// Writes a line. A failure shows in the exit code.
fn print(line: &str) {
    let _ = write_stdout(&format!("{line}\n"));
}
