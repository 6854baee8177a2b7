//! `paxprove tlc`: `model-check` with the command line, the defaults, the output and the exit codes of TLC.

mod arguments;
mod messages;
mod properties;
mod results;
mod setup;
mod trace_files;

use std::io::Write as _;
use std::sync::atomic::{AtomicU8, Ordering};
use std::sync::{Arc, Mutex, Once, OnceLock, PoisonError};
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result};
use checker::Progress;
use lang::diag::Severity;
use project::files::{OutputFile, WriteMode, write_failure};
use report::diagnostics::render_diagnostics;
use report::text::Style;
use verdict::exit::ExitStatus;
use verdict::wording::counted;

use self::arguments::Invocation;
use self::messages::{Console, code, now};
use super::{Listeners, SetupErrors, search};
use crate::java_tools::jvm_options::JvmOptions;
use crate::supervisor::Supervisor;

/// The time between two progress lines.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(10);
const PLAIN: Style = Style { is_colored: false, detail: 1 };

/// The exit codes of TLC.
mod exit {
    pub(super) const SUCCESS: u8 = 0;
    pub(super) const ASSUMPTION: u8 = 10;
    pub(super) const DEADLOCK: u8 = 11;
    pub(super) const SAFETY: u8 = 12;
    pub(super) const LIVENESS: u8 = 13;
    pub(super) const ASSERTION: u8 = 14;
    pub(super) const EVALUATION: u8 = 75;
    pub(super) const INVARIANT_EVALUATION: u8 = 76;
    pub(super) const MODULE: u8 = 150;
    pub(super) const CONFIGURATION: u8 = 151;
    pub(super) const TOO_LARGE: u8 = 152;
    pub(super) const OTHER: u8 = 255;
}

/// Runs TLC's command line, and returns its exit code.
pub(crate) fn run(options: &JvmOptions, words: &[String]) -> Result<u8> {
    let Some(invocation) = Invocation::parse(options, words)? else {
        Console::default().line(arguments::USAGE);
        return Ok(exit::SUCCESS);
    };
    let supervisor = Supervisor::new(&invocation.global);
    let (waiting, exit_code) = (supervisor.clone(), Arc::new(AtomicU8::new(exit::OTHER)));

    let result = Arc::clone(&exit_code);
    waiting.supervise(move || {
        let console = &invocation.console;
        let started = Instant::now();
        let checked = check(&invocation, &supervisor);
        result.store(
            checked.unwrap_or_else(|error| {
                console.error(code::GENERAL, &format!("{error:#}"));
                exit::OTHER
            }),
            Ordering::SeqCst,
        );
        console.finished(started.elapsed());
        ExitStatus::Proved
    });
    Ok(exit_code.load(Ordering::SeqCst))
}

fn check(invocation: &Invocation, supervisor: &Supervisor) -> Result<u8> {
    let Invocation { args, console, .. } = invocation;
    console.opening(args);
    invocation.warnings.iter().for_each(|text| console.warning(code::GENERAL, text));

    let loaded = setup::load(invocation)?;
    let configuration = loaded.configuration.as_ref().map(|it| it.span.file);
    if configuration.is_none() && loaded.diagnostics.iter().all(|it| it.severity != Severity::Error) {
        console.error(code::GENERAL, "The module has no configuration; name one with -config.");
        return Ok(exit::CONFIGURATION);
    }

    let user_file = invocation.user_file.as_ref();
    let user_file =
        user_file.map(|path| OutputFile::open(path, WriteMode::Stream).with_context(|| write_failure(path)));
    let user_file = Mutex::new(user_file.transpose()?);
    let write_error = OnceLock::new();
    let print = |line: &str| {
        let mut file = user_file.lock().unwrap_or_else(PoisonError::into_inner);
        // A line that cannot be written to the file goes to the console.
        let has_failed =
            |file: &mut OutputFile<'_>| writeln!(file, "{line}").map_err(|it| write_error.set(it)).is_err();
        if file.as_mut().is_none_or(has_failed) {
            console.line(line);
        }
    };
    let (first, last_update) = (Once::new(), Mutex::new(Instant::now()));
    let progress = |progress: Progress| {
        if args.walks.is_none() && !args.resume {
            first.call_once(|| initial_states(console, progress.n_states));
        }
        if let Some(mut last) = last_update.lock().ok().filter(|last| last.elapsed() > PROGRESS_INTERVAL) {
            *last = Instant::now();
            console.progress(progress);
        }
    };

    console.message(code::STARTING, &format!("Starting... ({})", now()));
    console.message(code::COMPUTING_INITIAL, "Computing initial states...");
    let saved = || args.state_dir.iter().for_each(|folder| console.checkpoint(folder));
    let checked =
        search(loaded, args, supervisor, Listeners { print: &print, progress: &progress, saved: &saved });
    // The folder of this run is only removed if it is empty.
    let _ = args.state_dir.as_ref().map(std::fs::remove_dir);

    let user_file = user_file.into_inner().unwrap_or_else(PoisonError::into_inner);
    if let Some((file, path)) = user_file.zip(invocation.user_file.as_ref()) {
        write_error.into_inner().map_or_else(|| file.finish(), Err).with_context(|| write_failure(path))?;
    }

    match checked? {
        Ok(checked) => results::report(&checked, invocation),
        Err(SetupErrors { sources, errors }) => {
            let mut fatal = errors.iter().filter(|it| it.severity == Severity::Error);
            let is_of_configuration = fatal.all(|it| {
                Some(it.primary.span.file) == configuration || it.code.0 == "invalid-configuration"
            });
            let text = render_diagnostics(&sources, &errors, PLAIN);
            if is_of_configuration {
                console.error(code::GENERAL, &format!("The configuration does not fit the module.\n{text}"));
                return Ok(exit::CONFIGURATION);
            }
            console.error(code::PARSING_FAILED, &format!("Parsing or semantic analysis failed.\n{text}"));
            Ok(exit::MODULE)
        }
    }
}

fn initial_states(console: &Console, n_states: usize) {
    let states = counted(n_states, "distinct state").replace(',', "");
    console.message(
        code::INITIAL_COMPUTED,
        &format!("Finished computing initial states: {states} generated at {}.", now()),
    );
}
