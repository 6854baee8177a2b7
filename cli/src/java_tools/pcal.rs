//! `paxprove pcal`: `translate` with the command line, the output and the files of `pcal.trans`.

use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, bail, ensure};
use lang::config;
use lang::pluscal::{self, Fairness, Options};
use lang::source::SourceMap;
use project::configuration::module_path;
use project::files::{self, SourceEdit};

use super::jvm_options::JvmOptions;
use super::sany::{is_error, one_line};
use super::{FAILURE, asks_for_help, print};
use crate::commands::translate::{read_text, save};

const USAGE: &str = "\
Translate PlusCal with the command line and the output of pcal.trans

Usage: paxprove pcal [OPTIONS] MODULE

  -wf, -sf, -wfNext, -nof   The fairness of the processes that have none of their own
  -termination              -wf, and PROPERTY Termination in the configuration
  -label, -reportLabels     Add missing labels
  -labelRoot NAME           The prefix of added labels; default: Lbl_
  -noDoneDisjunct           Omit Terminating from Next
  -lineWidth N              Wrap generated lists at this column; default: 78
  -nocfg                    Do not create or complete MODULE.cfg
  -noold                    Do not copy the module to MODULE.old, unless its translation may be edited";

/// The extension of VS Code runs the translator on every module, and ignores this error.
const NO_ALGORITHM: &str = "Beginning of algorithm string --algorithm not found.";

pub(super) fn run(_: &JvmOptions, words: &[String]) -> Result<u8> {
    if asks_for_help(words) {
        print(USAGE);
        return Ok(0);
    }

    print(&format!("paxprove {}, in place of pcal.trans", env!("CARGO_PKG_VERSION")));
    translate(words).or_else(|error| {
        print_error(&format!("{error:#}"));
        Ok(FAILURE)
    })
}

/// An error in the form from which editors take their marks.
fn print_error(text: &str) {
    print(&format!("\nUnrecoverable error:\n -- {text}.\n"));
}

fn parse(words: &[String]) -> Result<(PathBuf, Options)> {
    let (mut options, mut file, mut words) = (Options::default(), None, words.iter());
    while let Some(word) = words.next() {
        match word.as_str() {
            "-wf" => options.fairness = Some(Fairness::Weak),
            "-sf" => options.fairness = Some(Fairness::Strong),
            "-wfNext" => options.fairness = Some(Fairness::WeakNext),
            "-nof" => options.fairness = Some(Fairness::Unfair),
            "-termination" => options.termination = true,
            "-label" | "-reportLabels" => options.label = true,
            "-noDoneDisjunct" => options.no_done_disjunct = true,
            "-labelRoot" => options.label_root = words.next().cloned(),
            "-lineWidth" => {
                options.line_width =
                    Some(words.next().and_then(|it| it.parse().ok()).context("-lineWidth needs a number")?);
            }
            "-nocfg" | "-noold" | "-unixEOL" => {}
            _ if word.starts_with('-') => bail!("The option {word} is not supported"),
            _ => {
                ensure!(
                    file.replace(module_path(Path::new(word))).is_none(),
                    "More than one module is given"
                );
            }
        }
    }
    Ok((file.context("Missing input TLA+ module")?, options))
}

fn translate(words: &[String]) -> Result<u8> {
    let (path, options) = parse(words)?;
    let mut sources = SourceMap::default();
    let file = read_text(&mut sources, &path)?;
    let old = &*sources.files[file].text;
    ensure!(pluscal::has_algorithm(file, old), NO_ALGORITHM);

    let translated = pluscal::translate(file, old, &options);
    for diagnostic in &translated.diagnostics {
        let (line, column) = sources.line_col(diagnostic.primary.span);
        let text = format!("{} at line {line}, column {column}", one_line(diagnostic));
        if is_error(diagnostic) { print_error(&text) } else { print(&format!("Warning: {text}.")) }
    }
    let Some(new) = translated.value else { return Ok(FAILURE) };
    print("Parsing completed.\nTranslation completed.");

    let has = |option: &str| {
        words.iter().any(|it| it.strip_prefix('-') == Some(option)) || pluscal::has_option(old, option)
    };
    if new != old {
        if let Some(warning) = save(SourceEdit { path: &path, old, new: &new }, file, !has("noold"))? {
            print(&format!("Warning: {}.", one_line(&warning)));
        }
        print(&format!("New file {} written.", path.display()));
    }
    if !has("nocfg") {
        complete_configuration(&path.with_extension("cfg"), &new, has("termination"))?;
    }
    Ok(0)
}

/// Adds the statements that the translation needs. Unlike `pcal.trans`, it removes no line.
fn complete_configuration(path: &Path, module: &str, checks_termination: bool) -> Result<()> {
    let (mut sources, exists) = (SourceMap::default(), path.exists());
    let file = if exists {
        read_text(&mut sources, path)?
    } else {
        sources.add("", "\\* Add statements after this line.\n")
    };
    let old = &*sources.files[file].text;
    let mentions = |word: &str| config::words(file, old).any(|it| it == word);

    let lines = [
        ("SPECIFICATION Spec\n", !mentions("SPECIFICATION") && !mentions("INIT")),
        ("PROPERTY Termination\n", checks_termination && !mentions("Termination")),
        (
            "CONSTANT defaultInitValue = defaultInitValue\n",
            module.contains("CONSTANT defaultInitValue") && !mentions("defaultInitValue"),
        ),
    ];
    let new: String = lines.into_iter().filter(|it| it.1).map(|it| it.0).chain([old]).collect();
    if new == old {
        return Ok(());
    }

    if exists {
        SourceEdit { path, old, new: &new }.save()?;
    } else {
        files::write(path, new)?;
    }
    print(&format!("New file {} written.", path.display()));
    Ok(())
}
