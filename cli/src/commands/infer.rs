//! `paxprove infer`: finds the conjuncts that make a claim inductive, and puts them into the module if that is wanted.
//!
//! Invariant: a module is written only after the prover proved what is written, and never without a copy of what was
//! there.

use std::fs;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context as _, Result, bail};
use engine::driver::{self, Run, Until, exit};
use engine::event::{Event, unwatched};
use engine::exit::ExitStatus;
use engine::model::assumptions::Strength;
use engine::options::{Options, Wanted};
use engine::session::Session;
use engine::stop::Stop;
use engine::verdict::{ObligationVerdict, Standing, TheoremVerdict};
use engine::words::listed;
use infer::answer::Found;
use report::infer::{Told, human, json, short, status};
use report::text::{Style, diagnostics};

use super::Output;
use crate::args::{Format, Infer};
use crate::emit;
use crate::progress::Watcher;
use crate::prover::worker;
use crate::user::User;

/// Seconds that a search may need to come to an end.
const GRACE: u32 = 2;
/// Megabytes that the program itself may take.
const MEMORY: u32 = 4096;

/// Searches, and reports.
pub fn run(args: &Infer, style: Style, user: &User) -> Result<Output> {
    let (include, invariants, config) = (args.include.clone(), args.invariants.clone(), args.config.clone());
    let wanted = Wanted { include, invariants, config, ..Wanted::default() };
    let mut front = driver::read_main(&args.file, &wanted, Until::Typed)?;
    driver::assume_configured(&mut front, Strength::Relations);
    super::tell_of_others(&args.file, &front.sources, &front.ast)?;
    if front.has_errors() && front.model.is_none() {
        let text = diagnostics(&front.sources, &front.diagnostics, style);
        return Ok(Output { text, status: ExitStatus::Usage });
    }
    user.may_interrupt()?;
    let options = Options { jobs: args.jobs, search: 0, ..Options::default() };
    // The search itself watches the time; what does not heed it is left alone soon after.
    user.limit(&Options { timeout: args.seconds.saturating_add(GRACE), memory: MEMORY, ..options.clone() });
    let session = Session::new(options, worker()?, None);
    let mut watcher = Watcher::new(user);
    let tell = |event: Event<'_>| match event {
        // The search says by itself what it is at.
        Event::Phase(_) => {}
        Event::Expected(_) | Event::Started(_) | Event::Done(..) | Event::Asked(_) => watcher.see(event),
    };
    let search = infer::Options {
        time: Duration::from_secs(args.seconds.into()),
        size: args.size,
        n_names: args.names.into(),
        n_literals: args.literals.into(),
        seed: args.seed,
        is_tried: false,
    };
    let solving = session.solving(&user.stop, &tell);
    let checked = driver::check_model(front, &solving);
    if checked.front.typed.is_none()
        || checked.model.as_ref().is_some_and(|it| it.is_violated() || it.status == ExitStatus::Internal)
    {
        watcher.finish();
        return report_model(args, &checked, style);
    }
    let mut front = checked.front;
    let mut answer = infer::infer(&front, &solving, search, &|what| watcher.turn_to(what))?;
    // Other constants may violate what the configured ones satisfy: then a narrower family is tried.
    for strength in [Strength::Bounds, Strength::Values] {
        if matches!(answer.found, Found::Violation(_)) && driver::assume_configured(&mut front, strength) {
            let narrower = infer::infer(&front, &solving, search, &|what| watcher.turn_to(what));
            answer = narrower.ok().filter(|it| !matches!(it.found, Found::Partial(_))).unwrap_or(answer);
        }
    }
    watcher.finish();
    let copy = match &answer.found {
        Found::Invariant(found) if args.write => {
            let text = &front.sources.files[front.ast.span.file].text;
            Some(replace(&front.file, &found.change.applied(text))?)
        }
        Found::Invariant(_) | Found::Nothing(_) | Found::Violation(_) | Found::Partial(_) => None,
    };
    let file = front.file.display().to_string();
    let copy = copy.map(|copy| copy.display().to_string());
    let told = Told { file: &file, answer: &answer, written: copy.as_deref() };
    let text = match args.format {
        Format::Human => human(told, style),
        Format::Short => short(told),
        Format::Json => json(told)?,
    };
    Ok(Output { text, status: status(&answer) })
}

/// Reports a module whose model check failed, or that has no sorts, as `prove` does.
fn report_model(args: &Infer, run: &Run, style: Style) -> Result<Output> {
    let render = |form| report::render(form, std::slice::from_ref(run), &report::Request::default(), style);
    let text = match args.format {
        Format::Human => render(report::Form::Human)?,
        Format::Short => render(report::Form::Short)?,
        Format::Json => report::infer::json_of_model(&run.front.file.display().to_string(), run)?,
    };
    Ok(Output { text, status: exit(run) })
}

/// More conjuncts than these are a page of their own.
const MAX_SHOWN: usize = 4;

/// What `prove` has to offer where a claim fails only because an induction needs more: a sentence with the conjuncts that it
/// needs, if a short search finds some.
pub fn offer(run: &Run, session: &Session, stop: &Stop, seconds: u32) -> Option<String> {
    let (proof, decomposition) = (run.proof.as_ref()?, run.front.decomposition.as_ref()?);
    let is_open = |verdict: &TheoremVerdict| matches!(verdict.standing, Standing::Failed(_));
    let is_inductive = |verdict: &ObligationVerdict| matches!(verdict, ObligationVerdict::Refuted(_));
    if exit(run) != ExitStatus::Undecided
        || !proof.verdicts.theorems.iter().any(is_open)
        || !proof.verdicts.obligations.values().any(is_inductive)
    {
        return None;
    }
    let time = Duration::from_secs(seconds.into());
    let search = infer::Options { time, is_tried: true, ..infer::Options::default() };
    let answer = infer::infer(&run.front, &session.solving(stop, &unwatched), search, &|_| {}).ok()?;
    let Found::Invariant(found) = &answer.found else { return None };
    let theorems = decomposition.tree.theorems.iter().zip(&proof.verdicts.theorems);
    let mut own = theorems.filter(|(plan, _)| found.change.theorems.contains(&plan.name)).peekable();
    // The search is about one specification, and what failed may be about another.
    if own.peek().is_some() && !own.any(|(_, verdict)| is_open(verdict)) {
        return None;
    }
    let conjuncts: Vec<String> = found.conjuncts.iter().map(|conjunct| conjunct.text.clone()).collect();
    let assumed =
        found.change.assumed.as_ref().map(|said| format!(", given `ASSUME {said}`")).unwrap_or_default();
    if conjuncts.is_empty() {
        return Some(format!(
            "what is claimed is proved once the module says where its variables lie{assumed}; `paxprove infer --write` \
             puts that into it"
        ));
    }
    let (these, it) =
        if conjuncts.len() == 1 { ("this conjunct", "it") } else { ("these conjuncts", "them") };
    let shown = if conjuncts.len() > MAX_SHOWN {
        format!("{} more conjuncts it is proved, which `paxprove infer` shows", conjuncts.len())
    } else {
        format!("{these} it is proved: {}", listed(&conjuncts))
    };
    Some(format!(
        "what is claimed is not inductive by itself; with {shown}{assumed}; `paxprove infer --write` puts {it} into the module"
    ))
}

/// Writes a module anew, with the line ends that it had, and gives the copy of what was there.
fn replace(file: &Path, text: &str) -> Result<PathBuf> {
    if file == Path::new("-") {
        bail!("standard input cannot be written: give `--write` a file");
    }
    let old = fs::read(file).with_context(|| format!("cannot read `{}`", file.display()))?;
    let copy = copy(file, &old)?;
    let has_returns = old.windows(2).any(|pair| pair == b"\r\n");
    let text = if has_returns { text.replace('\n', "\r\n") } else { text.to_owned() };
    emit::write(file, &text)?;
    Ok(copy)
}

/// A copy beside the file, under the first name that nobody has.
fn copy(file: &Path, old: &[u8]) -> Result<PathBuf> {
    let names = std::iter::once(String::new()).chain((2..).map(|number: u32| number.to_string()));
    for number in names {
        let path = PathBuf::from(format!("{}.orig{number}", file.display()));
        match fs::File::options().write(true).create_new(true).open(&path) {
            Ok(mut new) => {
                std::io::Write::write_all(&mut new, old)
                    .with_context(|| format!("cannot write `{}`", path.display()))?;
                return Ok(path);
            }
            Err(error) if error.kind() == ErrorKind::AlreadyExists => {}
            Err(error) => return Err(error).with_context(|| format!("cannot write `{}`", path.display())),
        }
    }
    bail!("there is no name left for a copy of `{}`", file.display())
}
