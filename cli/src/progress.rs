//! Progress on standard error: a bar on a terminal, periodic lines, or JSON events. Also prints the status
//! when `SIGUSR1` arrives.
//!
//! Invariant: progress output never affects the run, and errors in writing it are ignored.

pub mod board;
pub(crate) mod events;

use std::io::{self, IsTerminal, Write};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{self, RecvTimeoutError, Sender};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};

use budget::clock::Stopwatch;
use indicatif::{ProgressBar, ProgressStyle};
use resources::event::{Event, Phase};

use crate::args::{Global, ProgressMode};
use crate::commands::is_dumb_terminal;
use crate::supervisor::Supervisor;
use board::StatusBoard;
use events::Event as Line;

/// The interval at which the bar is redrawn and the signal flag is polled.
const TICK: Duration = Duration::from_millis(100);

/// The delay before a counterexample is announced, so that a run that ends at once prints no notice.
const NOTICE_DELAY: Duration = Duration::from_millis(200);

/// The time before which no proved theorem is announced: the report of a short run follows at once.
const PROOF_DELAY: Duration = Duration::from_secs(2);

/// The progress display, after `--progress auto` is resolved.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ProgressForm {
    /// A progress bar.
    Bar,
    /// Periodic status lines.
    Lines,
    /// Events as JSON.
    Json,
    /// No output.
    None,
}

impl ProgressForm {
    /// Returns the display that the user chose, or the one that suits standard error.
    pub fn of(global: &Global) -> Self {
        match global.progress {
            ProgressMode::Auto if global.quiet => Self::None,
            ProgressMode::Auto if io::stderr().is_terminal() && !is_dumb_terminal() => Self::Bar,
            ProgressMode::Auto | ProgressMode::Lines => Self::Lines,
            ProgressMode::Bar => Self::Bar,
            ProgressMode::Json => Self::Json,
            ProgressMode::None => Self::None,
        }
    }
}

/// Receives the engine's events and displays the progress of the verification conditions.
#[derive(Debug)]
pub struct ProgressWatcher {
    state: Arc<ProgressState>,
    ticker: Option<Ticker>,
}

/// A thread that runs a callback every [`TICK`] until it is dropped.
#[derive(Debug)]
struct Ticker {
    stop: Option<Sender<()>>,
    thread: Option<JoinHandle<()>>,
}

impl Ticker {
    /// Starts the thread. If that fails, the callback never runs, which is not an error.
    fn new(mut tick: impl FnMut() + Send + 'static) -> Self {
        let (stop, is_stopped) = mpsc::channel();
        let work = move || {
            while is_stopped.recv_timeout(TICK) == Err(RecvTimeoutError::Timeout) {
                tick();
            }
        };
        let thread = thread::Builder::new().name("progress".to_owned()).spawn(work);
        Self { stop: Some(stop), thread: thread.ok() }
    }
}

impl Drop for Ticker {
    fn drop(&mut self) {
        self.stop = None;
        if let Some(thread) = self.thread.take() {
            let _ = thread.join();
        }
    }
}

/// The progress state shared by the watcher, its ticker and the supervising thread.
#[derive(Debug)]
pub(crate) struct ProgressState {
    board: Mutex<StatusBoard>,
    /// Whether proving is finished and only the report remains.
    is_finished: AtomicBool,
    /// The start of the current stretch of work in paxprove itself, as opposed to a solver or a search.
    busy_since: Mutex<Option<Stopwatch>>,
    /// A line to print, if the run is still going at that time.
    notice: Mutex<Option<(Instant, String)>>,
    /// The lines about proved theorems that have not been printed.
    proofs: Mutex<String>,
    form: ProgressForm,
    bar: ProgressBar,
}

impl ProgressWatcher {
    /// Starts displaying progress.
    pub fn new(supervisor: &Supervisor) -> Self {
        let bar = bar(supervisor.form, 0);
        let board = Mutex::new(StatusBoard::new(Instant::now()));
        let shown = Arc::new(ProgressState {
            board,
            is_finished: AtomicBool::new(false),
            busy_since: Mutex::default(),
            notice: Mutex::default(),
            proofs: Mutex::default(),
            form: supervisor.form,
            bar,
        });
        supervisor.set_progress(&shown);
        let status_requested = platform::terminal::status_request_flag();
        let ticking = Arc::clone(&shown);
        let mut pace = LineSchedule::default();
        let ticker = Ticker::new(move || ticking.tick(&status_requested, &mut pace));
        Self { state: shown, ticker: Some(ticker) }
    }

    /// Clears the display and stops updating it.
    pub fn finish(&mut self) {
        self.state.is_finished.store(true, Ordering::Relaxed);
        self.ticker = None;
        self.state.bar.finish_and_clear();
    }
}

impl Drop for ProgressWatcher {
    fn drop(&mut self) {
        self.finish();
    }
}

impl ProgressState {
    fn board(&self) -> MutexGuard<'_, StatusBoard> {
        self.board.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn notice(&self) -> MutexGuard<'_, Option<(Instant, String)>> {
        self.notice.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn elapsed(&self, now: Instant) -> Duration {
        self.board().elapsed(now)
    }

    /// Whether proving is finished and only the report remains.
    pub(crate) fn is_finished(&self) -> bool {
        self.is_finished.load(Ordering::Relaxed)
    }

    /// The processor time of the current stretch of work in paxprove itself.
    pub(crate) fn busy_for(&self) -> Option<Duration> {
        let since = *self.busy_since.lock().unwrap_or_else(PoisonError::into_inner);
        since.map(|since| since.elapsed())
    }

    fn set_busy(&self, is_busy: bool) {
        *self.busy_since.lock().unwrap_or_else(PoisonError::into_inner) = is_busy.then(Stopwatch::start);
    }

    /// Clears the display and returns a full status report.
    pub(crate) fn final_status(&self) -> String {
        self.bar.finish_and_clear();
        self.board().status_report(Instant::now())
    }

    /// Answers a pending signal, and prints periodic output if it is due.
    fn tick(&self, status_requested: &AtomicBool, pace: &mut LineSchedule) {
        let now = Instant::now();
        if status_requested.swap(false, Ordering::Relaxed) {
            let dump = self.board().status_report(now);
            self.bar.suspend(|| write_stderr(&dump));
        }
        if self.elapsed(now) >= PROOF_DELAY {
            let lines = std::mem::take(&mut *self.proofs.lock().unwrap_or_else(PoisonError::into_inner));
            if !lines.is_empty() {
                self.bar.suspend(|| write_stderr(&lines));
            }
        }
        let notice = self.notice().take_if(|(due, _)| *due <= now);
        if let Some((_, line)) = notice {
            self.bar.suspend(|| write_stderr(&line));
        }
        match self.form {
            ProgressForm::Bar => self.draw(&self.board()),
            // Release the lock before writing, so that a slow reader does not block the workers.
            ProgressForm::Lines if pace.is_due(self.elapsed(now)) => {
                let line = self.board().status_line(now);
                write_stderr(&(line + "\n"));
            }
            ProgressForm::Json if pace.is_due(self.elapsed(now)) => {
                // Hold the lock while writing, to keep these events ordered with `start` and `done`.
                let board = self.board();
                let running = board.running(now).into_iter();
                write_stderr(
                    &running.map(|(name, time)| Line::running(name, time).line()).collect::<String>(),
                );
            }
            ProgressForm::Lines | ProgressForm::Json | ProgressForm::None => {}
        }
    }

    fn draw(&self, board: &StatusBoard) {
        let (n_done, n_expected) = board.counts();
        self.bar.set_length(n_expected as u64);
        self.bar.set_position(n_done as u64);
        self.bar.set_message(board.bar_message(Instant::now()));
    }

    /// Updates the status board and displays the event under one lock, which keeps the events in order.
    fn publish(&self, change: impl FnOnce(&mut StatusBoard), line: &Line<'_>) {
        let mut board = self.board();
        change(&mut board);
        match self.form {
            ProgressForm::Bar => self.draw(&board),
            ProgressForm::Json => write_stderr(&line.line()),
            ProgressForm::Lines | ProgressForm::None => {}
        }
    }
}

impl ProgressWatcher {
    /// Handles an event from the engine.
    pub fn on_event(&self, event: Event<'_>) {
        match event {
            Event::Phase(Phase::Retry) => {
                self.start_phase("retrying obligations that hit the resource limit");
            }
            Event::Phase(Phase::Strengthen) => self.start_phase("inferring invariants"),
            Event::Phase(Phase::Lower) => {
                self.state.is_finished.store(false, Ordering::Relaxed);
                self.state.set_busy(true);
            }
            Event::Phase(Phase::Search) => {
                self.start_phase("searching for counterexamples");
                self.state.set_busy(false);
            }
            Event::Phase(Phase::Judge) => self.state.is_finished.store(true, Ordering::Relaxed),
            Event::Expected(names) => {
                self.state.is_finished.store(false, Ordering::Relaxed);
                self.state.set_busy(false);
                let line = Line::Expect { conditions: names.len() };
                self.state.publish(|board| board.expect(names), &line);
            }
            Event::Started(obligation) => {
                let start = |board: &mut StatusBoard| board.started(obligation, Instant::now());
                self.state.publish(start, &Line::Start { obligation });
            }
            Event::Done(obligation, done) => {
                let change = |board: &mut StatusBoard| board.done(obligation, done.time, done.is_cached);
                self.state.publish(change, &Line::done(obligation, &done));
            }
            Event::Asked(obligation) => {
                // The final report shows the time of a cross-check.
                let change = |board: &mut StatusBoard| board.done(obligation, Duration::ZERO, false);
                self.state.publish(change, &Line::Asked { obligation });
            }
        }
    }

    /// Runs `print` while the bar is hidden.
    pub fn suspend(&self, print: impl FnOnce()) {
        self.state.bar.suspend(print);
    }

    /// Says that the first proof of a theorem has failed, unless the run ends at once or progress is hidden.
    pub fn show_obstacle(&self, theorem: &str) {
        if matches!(self.state.form, ProgressForm::Bar | ProgressForm::Lines) {
            let line = format!("`{theorem}` is not proved yet; searching for what its proof lacks\n");
            *self.state.notice() = Some((Instant::now() + NOTICE_DELAY, line));
        }
    }

    /// Says that a theorem has a proof, unless the run ends soon or progress is hidden.
    pub fn show_proof(&self, theorem: &str) {
        if matches!(self.state.form, ProgressForm::Bar | ProgressForm::Lines) {
            let mut lines = self.state.proofs.lock().unwrap_or_else(PoisonError::into_inner);
            lines.extend(["found a proof of `", theorem, "`\n"]);
        }
    }

    /// Starts a phase that may take a long time.
    pub fn start_phase(&self, phase: &str) {
        self.state.is_finished.store(false, Ordering::Relaxed);
        self.state.set_busy(true);
        self.state.publish(|board| board.start_phase(phase), &Line::Phase { what: phase });
    }
}

/// The schedule of status lines: none for a short run, then one every few seconds, at growing intervals.
#[derive(Clone, Copy, Debug, Default)]
struct LineSchedule {
    last: Option<Duration>,
}

impl LineSchedule {
    /// The delay before the first line.
    const FIRST: Duration = Duration::from_secs(2);
    /// The shortest and the longest time between two lines.
    const BETWEEN: (Duration, Duration) = (Duration::from_secs(5), Duration::from_secs(60));

    /// Returns whether a line is due after `elapsed`, and if so schedules the next one.
    fn is_due(&mut self, elapsed: Duration) -> bool {
        let (shortest, longest) = Self::BETWEEN;
        let next = self.last.map_or(Self::FIRST, |last| last + (last / 10).clamp(shortest, longest));
        let is_due = elapsed >= next;
        if is_due {
            self.last = Some(elapsed);
        }
        is_due
    }
}

/// Creates the progress bar, which is hidden unless `form` asks for a bar.
fn bar(form: ProgressForm, length: usize) -> ProgressBar {
    let bar = match form {
        ProgressForm::Bar => ProgressBar::new(length as u64),
        ProgressForm::Lines | ProgressForm::Json | ProgressForm::None => ProgressBar::hidden(),
    };
    if let Ok(style) = ProgressStyle::with_template("{bar:30} {pos}/{len} {msg}") {
        bar.set_style(style);
    }
    bar.set_length(length as u64);
    bar
}

fn write_stderr(text: &str) {
    let _ = io::stderr().lock().write_all(text.as_bytes());
}

/// A progress counter for a known number of items other than verification conditions, such as mutants.
#[derive(Debug)]
pub struct ProgressCounter {
    bar: ProgressBar,
    form: ProgressForm,
    _ticker: Ticker,
}

impl ProgressCounter {
    /// The number of items between two status lines.
    const LINE_EVERY: u64 = 25;

    /// Creates a counter for `n_all` items.
    pub fn new(form: ProgressForm, n_all: usize) -> Self {
        let bar = bar(form, n_all);
        let status_requested = platform::terminal::status_request_flag();
        let (shown, start) = (bar.clone(), Instant::now());
        let ticker = Ticker::new(move || {
            if status_requested.swap(false, Ordering::Relaxed) {
                let seconds = start.elapsed().as_secs_f64();
                let line = format!("paxprove: {} of {n_all} done after {seconds:.1} s\n", shown.position());
                shown.suspend(|| write_stderr(&line));
            }
        });
        Self { bar, form, _ticker: ticker }
    }

    /// Counts one finished item.
    pub fn done(&self, message: &str) {
        self.bar.set_message(message.to_owned());
        self.bar.inc(1);
        let (done, all) = (self.bar.position(), self.bar.length().unwrap_or(0));
        match self.form {
            ProgressForm::Lines if done % Self::LINE_EVERY == 0 || done == all => {
                write_stderr(&format!("{done}/{all} {message}\n"));
            }
            ProgressForm::Json => write_stderr(&Line::Count { done, all, what: message }.line()),
            ProgressForm::Bar | ProgressForm::Lines | ProgressForm::None => {}
        }
    }

    /// Removes the bar.
    pub fn finish(&self) {
        self.bar.finish_and_clear();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn line_intervals_grow() {
        let mut pace = LineSchedule::default();
        let due: Vec<u64> = (0..20_000)
            .filter(|tenths| pace.is_due(Duration::from_millis(100 * tenths)))
            .map(|tenths| tenths / 10)
            .collect();
        assert_eq!(due[..5], [2, 7, 12, 17, 22]);
        assert!(due.windows(2).all(|pair| (5..=60).contains(&(pair[1] - pair[0]))), "{due:?}");
        assert_eq!(due[due.len() - 1] - due[due.len() - 2], 60, "{due:?}");
    }
}
