//! Supervises a running command: its progress display, interrupts, and time and memory limits.
//!
//! Invariant: an interrupt gets a response within half a second. Usually that is the command's own report of
//! its results so far. If the report takes longer, a message says so, and a second interrupt exits at once.
//! If the command does not stop, it is abandoned: the last progress status is printed, and the report that it has left
//! for that case.

use std::io::{self, Write as _};
use std::panic::resume_unwind;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use anyhow::{Context, Result};
use budget::clock::Stopwatch;
use budget::stop::{Reason, Stop};
use engine::options::Options;
use platform::memory::resident_kb;
use verdict::exit::ExitStatus;

use crate::args::Global;
use crate::commands::{Output, print_output};
use crate::progress::{ProgressForm, ProgressState};

/// The part of the time limit that a search leaves to the kernel, if it has proofs to confirm.
const CLOSING_PERCENT: u32 = 20;
/// The interval at which interrupts and limits are polled.
const TICK: Duration = Duration::from_millis(50);
/// How long a command may keep running after a stop request before a message asks the user to wait.
const GRACE: Duration = Duration::from_millis(350);
/// How long a command may keep running after a stop request before it is abandoned. After a limit, this is
/// processor time, so that a busy machine does not cost a run its report.
const ABANDON_AFTER: Duration = Duration::from_secs(3);
/// The same in wall-clock time, for a command that is waiting for input.
const ABANDON_IDLE_AFTER: Duration = Duration::from_secs(20);

/// The supervisor of a command, which connects it to the terminal and enforces its limits.
#[derive(Clone, Debug)]
pub struct Supervisor {
    /// The progress display.
    pub form: ProgressForm,
    /// Set on the first interrupt.
    pub stop: Stop,
    /// Set on the second interrupt.
    interrupted_twice: Arc<AtomicBool>,
    /// When `--time-limit` ends the run.
    deadline: Option<Instant>,
    /// The start of the last part of the time limit.
    closing: Option<Instant>,
    at: Arc<Mutex<CurrentWork>>,
}

/// The work in progress.
#[derive(Debug, Default)]
struct CurrentWork {
    /// Stops the current file without affecting the following ones.
    stop: Option<Stop>,
    /// Whether the work on an earlier file was stopped.
    has_stopped_file: bool,
    /// Whether the work saves its state when it is stopped, which may take long.
    saves_on_stop: bool,
    progress: Option<Arc<ProgressState>>,
    limits: Option<Limits>,
    last_report: Option<LastReport>,
    is_abandoned: bool,
}

/// Writes the report of a command that is abandoned, from the results that it has so far.
struct LastReport(Box<dyn FnOnce(Reason) -> Result<Output> + Send>);

impl std::fmt::Debug for LastReport {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        out.write_str("LastReport")
    }
}

/// The limits on paxprove itself, excluding its solver processes.
#[derive(Clone, Copy, Debug)]
struct Limits {
    time: Duration,
    memory_kb: u64,
}

impl Supervisor {
    /// Creates a supervisor for the global options.
    pub fn new(global: &Global) -> Self {
        let limit = global.time_limit.map(|seconds| Duration::from_secs(seconds.into()));
        let deadline = limit.map(|limit| Instant::now() + limit);
        Self {
            form: ProgressForm::of(global),
            stop: Stop::default(),
            interrupted_twice: Arc::default(),
            deadline,
            closing: limit.map(|limit| Instant::now() + limit * (100 - CLOSING_PERCENT) / 100),
            at: Arc::default(),
        }
    }

    /// Installs a Ctrl-C handler that stops the work instead of the process, so that partial results are
    /// reported.
    pub fn handle_interrupts(&self) -> Result<()> {
        let (stop, at_once) = (self.stop.clone(), Arc::clone(&self.interrupted_twice));
        let handle = move || {
            at_once.fetch_or(stop.is_set(), Ordering::Relaxed);
            stop.set(Reason::Asked);
        };
        platform::terminal::on_interrupt(handle).context("cannot install the interrupt handler")
    }

    /// Applies the solver's time and memory limits to paxprove itself.
    pub fn set_limits(&self, options: &Options) {
        let time = Duration::from_secs(options.timeout.into());
        self.at().limits = Some(Limits { time, memory_kb: u64::from(options.memory) * 1024 });
    }

    /// Lets stopped work take the time to save its state, until a second interrupt.
    pub fn wait_for_saving(&self) {
        self.at().saves_on_stop = true;
    }

    /// Returns the stop flag for the next file. An interrupt or an exceeded limit sets it; a limit affects
    /// only that file.
    pub fn next_file_stop(&self) -> Stop {
        let stop = Stop::closing_at(self.closing);
        if let Some(reason) = self.stop.reason() {
            stop.set(reason);
        }
        let mut at = self.at();
        at.has_stopped_file |= at.stop.replace(stop.clone()).is_some_and(|previous| previous.has_cut_work());
        stop
    }

    /// Whether an interrupt or a limit has stopped any work.
    pub fn has_stopped(&self) -> bool {
        let at = self.at();
        self.stop.is_set() || at.has_stopped_file || at.stop.as_ref().is_some_and(Stop::has_cut_work)
    }

    /// Runs `work`. If the command is abandoned meanwhile, `report` gives its output instead.
    pub(crate) fn with_last_report<T>(
        &self,
        report: impl FnOnce(Reason) -> Result<Output> + Send + 'static,
        work: impl FnOnce() -> T,
    ) -> T {
        self.at().last_report = Some(LastReport(Box::new(report)));
        let result = work();
        self.at().last_report = None;

        // The process ends once that report is written, and there must not be a second.
        while self.at().is_abandoned {
            std::thread::park();
        }
        result
    }

    /// Ends a command that does not stop.
    fn abandon(&self, reason: Reason) -> ExitStatus {
        let mut at = self.at();
        at.is_abandoned = true;
        let _ = io::stderr().write_all(at.final_message(reason).as_bytes());
        let Some(LastReport(report)) = at.last_report.take() else { return ExitStatus::Undecided };
        drop(at);
        print_output(report(reason)).and(ExitStatus::Undecided)
    }

    /// Registers the current progress display.
    pub(crate) fn set_progress(&self, shown: &Arc<ProgressState>) {
        self.at().progress = Some(Arc::clone(shown));
    }

    fn at(&self) -> MutexGuard<'_, CurrentWork> {
        self.at.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Runs `work` on its own thread and waits for it. If it ignores a stop request, abandons it and prints
    /// the last progress status.
    pub fn supervise(&self, work: impl FnOnce() -> ExitStatus + Send + 'static) -> ExitStatus {
        let (done, ended) = mpsc::channel();
        let thread = budget::threads::builder().name("work".to_owned());
        let thread = match thread.spawn(move || done.send(work())) {
            Ok(thread) => thread,
            Err(error) => {
                let _ = writeln!(io::stderr(), "error: cannot start a thread: {error}");
                return ExitStatus::Usage;
            }
        };
        let mut stop_requested_at: Option<(Instant, Stopwatch)> = None;
        let mut is_acknowledged = false;
        loop {
            match ended.recv_timeout(TICK) {
                Ok(status) => return status,
                Err(RecvTimeoutError::Disconnected) => match thread.join() {
                    Ok(_) => return ExitStatus::Internal,
                    Err(panic) => resume_unwind(panic),
                },
                Err(RecvTimeoutError::Timeout) => {}
            }
            if self.deadline.is_some_and(|deadline| Instant::now() >= deadline) {
                self.stop.set(Reason::Deadline);
            }
            let Some(reason) = self.at().poll_stop_reason(&self.stop) else {
                stop_requested_at = None;
                continue;
            };
            let (since, stopwatch) =
                stop_requested_at.get_or_insert_with(|| (Instant::now(), Stopwatch::start()));
            let waited = since.elapsed();
            if waited <= GRACE {
                continue;
            }
            let is_urgent =
                self.at().is_far_beyond_memory() || self.interrupted_twice.load(Ordering::Relaxed);
            let patience = if reason == Reason::Asked { ABANDON_AFTER } else { ABANDON_IDLE_AFTER };
            let is_late = waited > patience || stopwatch.has_reached(ABANDON_AFTER);
            if is_urgent || is_late && !self.at().saves_on_stop {
                return self.abandon(reason);
            }
            if !std::mem::replace(&mut is_acknowledged, true) && reason == Reason::Asked {
                let _ = writeln!(
                    io::stderr(),
                    "interrupted; collecting the results so far (press Ctrl-C again to exit immediately)"
                );
            }
        }
    }
}

impl CurrentWork {
    /// Forwards an interrupt or exceeded limit to the current work, and returns the reason for stopping
    /// unless that work has already finished.
    fn poll_stop_reason(&self, interrupt: &Stop) -> Option<Reason> {
        let stop = self.stop.as_ref().unwrap_or(interrupt).clone();
        let reason = interrupt.reason().or_else(|| self.exceeded_limit(&stop));
        if let Some(reason) = reason {
            stop.set(reason);
        }
        stop.reason().filter(|_| !self.progress.as_ref().is_some_and(|shown| shown.is_finished()))
    }

    /// Returns the limit that paxprove itself has exceeded, if any. Too much memory first ends only the current task.
    fn exceeded_limit(&self, stop: &Stop) -> Option<Reason> {
        let Limits { time, memory_kb: most } = self.limits?;
        let busy = self.progress.as_ref().and_then(|shown| shown.busy_for()).unwrap_or_default();
        if busy > time {
            return Some(Reason::Time);
        }
        let Some(now) = resident_kb().filter(|now| *now > most - most / 8) else {
            stop.end_shortage();
            return None;
        };

        // A task goes on allocating until it sees the shortage, so that is reported early and has some room.
        stop.report_shortage();
        (now > most + most / 8).then_some(Reason::Memory)
    }

    /// Whether paxprove takes a quarter more memory than it may. Until then, it has time to report its results.
    fn is_far_beyond_memory(&self) -> bool {
        self.limits
            .zip(resident_kb())
            .is_some_and(|(limits, now)| now > limits.memory_kb + limits.memory_kb / 4)
    }

    /// Renders the final message for an abandoned command.
    fn final_message(&self, reason: Reason) -> String {
        let why = match reason {
            Reason::Asked => "interrupted",
            Reason::Time => "out of time (try a larger `--timeout`)",
            Reason::Deadline => "out of time (try a larger `--time-limit`)",
            Reason::Memory => "out of memory (try a larger `--memory`)",
        };
        let board = self.progress.as_ref().map(|shown| shown.final_status());
        format!("{why}; stopping\n{}", board.unwrap_or_default())
    }
}
