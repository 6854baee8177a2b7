//! `paxprove try`: judges conjuncts together with the properties of a module, and with `--write` saves them.

use std::path::Path;

use anyhow::{Context as _, Result};
use engine::configuration::module_path;
use engine::conjuncts::judge;
use engine::event::Event;
use engine::files::{self, InputKind};
use engine::load::load_configured;
use engine::options::Options;
use report::Request;
use report::conjuncts::{render_json, render_text};
use report::text::Style;

use super::Output;
use crate::args::{AnswerFormat, Try};
use crate::emit;
use crate::progress::ProgressWatcher;
use crate::prover::session;
use crate::supervisor::Supervisor;

/// Judges the conjuncts, and reports the answers.
pub fn run(args: &Try, style: Style, supervisor: &Supervisor) -> Result<Output> {
    let mut conjuncts = args.conjuncts.clone();
    if let Some(file) = &args.from {
        conjuncts.extend(read_conjuncts(file)?);
    }
    let loaded = load_configured(&args.file, &args.include, args.config.as_deref())?;
    super::note_ignored_modules(&args.file, &loaded.sources, &loaded.root)?;
    super::warn_of_ignored_code(&loaded.diagnostics)?;

    // An action that is never enabled does not bear on the conjuncts; `prove` reports it.
    let options =
        Options { jobs: args.jobs, rlimit: args.rlimit, allows_dead_actions: true, ..Options::default() };
    let session = session(supervisor, options, args.caching.open()?)?;
    let mut watcher = ProgressWatcher::new(supervisor);
    let on_event = |event: Event<'_>| watcher.on_event(event);

    let file = module_path(&args.file);
    let judgment = judge(&file, &loaded, &conjuncts, &session.solving(&supervisor.stop, &on_event))?;
    watcher.finish();
    if let Some(cache) = session.cache() {
        cache.finish_run();
    }

    let edited = annotate::conjuncts::with_new_conjuncts(&judgment).filter(|_| args.write);
    let (backup, saved) = emit::save_module(&judgment.run.front, edited.as_deref());

    let request =
        Request { include: args.include.clone(), config: args.config.clone(), ..Request::default() };
    let text = match args.format {
        AnswerFormat::Human => render_text(&judgment, &request, backup.as_deref(), style),
        AnswerFormat::Json => render_json(&judgment, backup.as_deref())?,
    };
    Ok(Output { text, status: judgment.exit().and(saved) })
}

/// The conjuncts of a file. Each starts at the left margin, perhaps after `/\`; lines that are only a comment are
/// skipped.
fn read_conjuncts(file: &Path) -> Result<Vec<String>> {
    let text = files::open(file, InputKind::Source)
        .and_then(std::io::read_to_string)
        .with_context(|| format!("cannot read `{}`", file.display()))?;
    let lines = text.trim_start_matches('\u{feff}').lines();

    let mut conjuncts: Vec<String> = Vec::new();
    for line in lines.filter(|line| !line.trim().is_empty() && !line.trim_start().starts_with("\\*")) {
        match conjuncts.last_mut().filter(|_| line.starts_with(char::is_whitespace)) {
            Some(last) => last.extend(["\n", line]),
            None => conjuncts.push(line.to_owned()),
        }
    }

    // A bullet is kept where later lines may be aligned with the text after it.
    let without_bullet = |text: String| match text.strip_prefix("/\\") {
        Some(rest) if !rest.contains('\n') => rest.to_owned(),
        _ => text,
    };
    Ok(conjuncts.into_iter().map(without_bullet).collect())
}
