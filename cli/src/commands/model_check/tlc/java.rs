//! Stands in for `java`, so that an editor's extension needs no change: TLC and the PlusCal translator run here, and
//! every other class goes to the real Java.

use std::io::{self, Write as _};
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context as _, Result, bail};
use engine::configuration::module_path;
use engine::exit::ExitStatus;
use lang::pluscal::{Fairness, Options};

use super::messages::Console;
use super::{PLAIN, exit};
use crate::commands::translate::translate_file;

/// The options of Java that the next word belongs to.
const WITH_VALUE: [&str; 3] = ["-cp", "-classpath", "--class-path"];

/// Runs a command line of Java, and returns its exit code.
pub(super) fn run(words: &[String]) -> Result<u8> {
    if words == ["-version"] {
        writeln!(io::stderr(), "paxprove {}, in place of Java version \"17\"", env!("CARGO_PKG_VERSION"))?;
        return Ok(exit::SUCCESS);
    }

    let is_class = |position: &usize| {
        !words[*position].starts_with('-')
            && position.checked_sub(1).is_none_or(|it| !WITH_VALUE.contains(&&*words[it]))
    };
    let Some(position) = (0..words.len()).find(is_class) else { return pass_on(words) };
    match words[position].as_str() {
        "tlc2.TLC" if !words.iter().any(|it| it == "-debugger") => super::run(words),
        "pcal.trans" => translate(&words[position + 1..]),
        _ => pass_on(words),
    }
}

fn translate(words: &[String]) -> Result<u8> {
    let (mut options, mut file, mut words) = (Options::default(), None, words.iter());
    while let Some(word) = words.next() {
        match word.as_str() {
            "-wf" => options.fairness = Some(Fairness::Weak),
            "-sf" => options.fairness = Some(Fairness::Strong),
            "-wfNext" => options.fairness = Some(Fairness::WeakNext),
            "-nof" => options.fairness = Some(Fairness::Unfair),
            "-termination" => options.termination = true,
            "-label" => options.label = true,
            "-noDoneDisjunct" => options.no_done_disjunct = true,
            "-labelRoot" => options.label_root = words.next().cloned(),
            "-lineWidth" => {
                options.line_width =
                    Some(words.next().and_then(|it| it.parse().ok()).context("-lineWidth needs a number.")?);
            }
            "-nocfg" | "-unixEOL" => {}
            _ if word.starts_with('-') => bail!("The option {word} is not supported."),
            _ => file = Some(module_path(Path::new(word))),
        }
    }

    // The extension runs the translator on every module, and expects this message for one without an algorithm.
    let file = file.context("Missing input TLA+ module.")?;
    let bytes = std::fs::read(&file).with_context(|| format!("cannot read `{}`", file.display()))?;
    let text = lang::decode::decode(&bytes).map(|it| it.text).unwrap_or_default();
    if !lang::pluscal::has_algorithm(lang::source::SourceMap::default().add("", ""), &text) {
        Console::default()
            .line("Unrecoverable error:\n -- Beginning of algorithm string --algorithm not found..");
        return Ok(exit::OTHER);
    }

    let output = translate_file(&file, &options, false, PLAIN)?;
    Console::default().line(output.text.trim_end());
    Ok(if output.status == ExitStatus::Proved { exit::SUCCESS } else { exit::OTHER })
}

/// Runs the first `java` on the `PATH` that is not this program.
fn pass_on(words: &[String]) -> Result<u8> {
    let own = std::env::current_exe()
        .and_then(std::fs::canonicalize)
        .context("cannot locate the paxprove executable")?;
    let is_other = |path: &PathBuf| path.canonicalize().is_ok_and(|it| it != own);
    let folders = std::env::var_os("PATH").unwrap_or_default();
    let java = std::env::split_paths(&folders).map(|it| it.join("java")).find(is_other);

    let java =
        java.context("Only TLC and the PlusCal translator run without Java, and there is none on the PATH.")?;
    let status = Command::new(&java)
        .args(words)
        .status()
        .with_context(|| format!("cannot run `{}`", java.display()))?;
    Ok(status.code().and_then(|code| u8::try_from(code).ok()).unwrap_or(exit::OTHER))
}
