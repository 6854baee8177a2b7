//! `paxprove translate`: writes the translation of each PlusCal algorithm into its file, or checks it.

use std::fs;
use std::path::Path;

use anyhow::{Context as _, Result, ensure};
use lang::diag::{Code, Diagnostic};
use lang::pluscal::{self, Options};
use lang::source::{FileId, SourceMap};
use project::configuration::module_path;
use project::files::SourceEdit;
use report::diagnostics::render_diagnostics;
use report::text::Style;
use verdict::exit::ExitStatus;

use super::Output;
use crate::args::Translate;
use crate::emit;

/// Handles each file, whatever happens to the others.
pub fn run(args: &Translate, style: Style) -> Output {
    let mut all = Output { text: String::new(), status: ExitStatus::Proved };
    for file in &args.files {
        match translate_file(&module_path(file), &args.options(), args.check, style) {
            Ok(Output { text, status }) => {
                all = Output { text: all.text + &text, status: all.status.and(status) }
            }
            Err(error) => all.status = all.status.and(emit::report_error(Err(error))),
        }
    }
    all
}

/// Translates one file. It is replaced atomically, and only if its translation changes.
fn translate_file(file: &Path, options: &Options, only_checks: bool, style: Style) -> Result<Output> {
    let name = file.display().to_string();
    let mut sources = SourceMap::default();
    let id = read_text(&mut sources, file)?;
    let old = &*sources.files[id].text;

    let (diagnostics, result, status) = if only_checks {
        let checked = pluscal::is_current(id, old, options);
        let is_stale = |it: &Diagnostic| it.code == Code("stale-translation");
        let (result, status) = match (checked.value, checked.diagnostics.iter().any(is_stale)) {
            (true, _) => ("the translation is current", ExitStatus::Proved),
            (false, true) => ("the translation is not current", ExitStatus::Refuted),
            (false, false) => ("not checked", ExitStatus::Usage),
        };
        (checked.diagnostics, result, status)
    } else {
        let mut translated = pluscal::translate(id, old, options);
        let (result, status) = match translated.value {
            Some(new) if new == old => ("the translation is current", ExitStatus::Proved),
            Some(new) => {
                translated.diagnostics.extend(save(SourceEdit { path: file, old, new: &new }, id, false)?);
                ("translated", ExitStatus::Proved)
            }
            None => ("not changed", ExitStatus::Usage),
        };
        (translated.diagnostics, result, status)
    };
    Ok(Output {
        text: format!("{}{name}: {result}\n", render_diagnostics(&sources, &diagnostics, style)),
        status,
    })
}

pub(crate) fn read_text(sources: &mut SourceMap, file: &Path) -> Result<FileId> {
    let name = file.display().to_string();
    let bytes = fs::read(file).with_context(|| format!("cannot read `{name}`"))?;
    let read = lang::read::read(sources, &name, &bytes);
    ensure!(!read.has_errors(), "`{name}` is not a text file");
    Ok(read.value)
}

/// Saves a new translation. If the old one may have been edited, the module is first copied to a new file, and the
/// result is a warning. Otherwise it is copied to `.old` if that is wanted.
pub(crate) fn save(edit: SourceEdit<'_>, file: FileId, wants_copy: bool) -> Result<Option<Diagnostic>> {
    let (copy, warning) = (edit.path.with_extension("old"), pluscal::replacement_warning(file, edit.old));
    if !wants_copy && warning.is_none() {
        return edit.save().map(|()| None);
    }

    ensure!(copy != edit.path, "`{}` has the name of its own backup; rename it", copy.display());
    // The Toolbox and other scripts of `pcal.trans` expect this one name.
    let copy =
        if wants_copy { edit.save_with_copy(&copy).map(|()| copy) } else { edit.save_with_new_copy(&copy) }?;
    Ok(warning.map(|it| it.help(format!("it is replaced; the edits are in `{}`", copy.display()))))
}
