//! The status board, which tracks the progress of a run: its waiting, running and finished verification
//! conditions (solver queries), and the slowest one.
//!
//! Invariant: the caller supplies the current time, so the output is deterministic.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::time::{Duration, Instant};

use verdict::wording::counted;

/// The maximum number of waiting conditions that a status report lists.
const MAX_LISTED: usize = 10;

/// The status of a run.
#[derive(Clone, Debug)]
pub struct StatusBoard {
    start: Instant,
    /// A description of the current phase.
    phase: String,
    /// The conditions not yet started, with a count for each name.
    waiting: BTreeMap<String, usize>,
    /// The running conditions with their start times, oldest first.
    running: Vec<(String, Instant)>,
    n_expected: usize,
    n_done: usize,
    n_cached: usize,
    slowest: Option<(String, Duration)>,
}

impl StatusBoard {
    /// Creates an empty board.
    pub fn new(start: Instant) -> Self {
        Self {
            start,
            phase: String::new(),
            waiting: BTreeMap::new(),
            running: Vec::new(),
            n_expected: 0,
            n_done: 0,
            n_cached: 0,
            slowest: None,
        }
    }

    /// Adds conditions to the queue.
    pub fn expect(&mut self, names: &[&str]) {
        self.n_expected += names.len();
        for name in names {
            *self.waiting.entry((*name).to_owned()).or_default() += 1;
        }
    }

    /// Starts a new phase.
    pub fn start_phase(&mut self, phase: &str) {
        phase.clone_into(&mut self.phase);
        // Conditions that were canceled never report that they are done.
        self.running.clear();
    }

    /// Records that a condition has started.
    pub fn started(&mut self, name: &str, now: Instant) {
        self.dequeue(name);
        self.running.push((name.to_owned(), now));
    }

    /// Records that a condition was solved in `time`, or found in the cache.
    pub fn done(&mut self, name: &str, time: Duration, is_cached: bool) {
        match self.running.iter().position(|(running, _)| running == name) {
            Some(position) => drop(self.running.remove(position)),
            None => self.dequeue(name),
        }
        self.n_done += 1;
        self.n_cached += usize::from(is_cached);
        if !is_cached && self.slowest.as_ref().is_none_or(|(_, slowest)| *slowest < time) {
            self.slowest = Some((name.to_owned(), time));
        }
    }

    fn dequeue(&mut self, name: &str) {
        if let Some(n) = self.waiting.get_mut(name) {
            *n -= 1;
            if *n == 0 {
                self.waiting.remove(name);
            }
        }
    }

    /// Returns the numbers of finished and of expected conditions.
    pub fn counts(&self) -> (usize, usize) {
        (self.n_done, self.n_expected)
    }

    /// Returns the running conditions with their elapsed times, longest first.
    pub fn running(&self, now: Instant) -> Vec<(&str, Duration)> {
        let since = |start: Instant| now.saturating_duration_since(start);
        self.running.iter().map(|(name, start)| (name.as_str(), since(*start))).collect()
    }

    /// How long the run has taken so far.
    pub fn elapsed(&self, now: Instant) -> Duration {
        now.saturating_duration_since(self.start)
    }

    /// Renders the status as one line.
    pub fn status_line(&self, now: Instant) -> String {
        let mut line = format!("{} after {}", self.render_counts(), seconds(self.elapsed(now)));
        match self.running(now).as_slice() {
            [] if self.phase.is_empty() => {}
            [] => drop(write!(line, "; {}", self.phase)),
            [(name, time), others @ ..] => {
                let _ = write!(line, "; {name} running for {}", seconds(*time));
                if !others.is_empty() {
                    let _ = write!(line, ", and {} more", others.len());
                }
            }
        }
        line
    }

    /// Renders the text next to and below the progress bar.
    pub fn bar_message(&self, now: Instant) -> String {
        let mut message = format!("{} {}", seconds(self.elapsed(now)), self.phase);
        for (name, time) in self.running(now) {
            let _ = write!(message, "\n{:>9}  {name}", seconds(time));
        }
        if let Some((name, time)) = &self.slowest {
            let _ = write!(message, "\n{:>9}  {name} (slowest)", seconds(*time));
        }
        message
    }

    /// Renders the full status report, in several lines.
    pub fn status_report(&self, now: Instant) -> String {
        let n_waiting: usize = self.waiting.values().sum();
        let mut out = format!("paxprove: {} after {}", self.render_counts(), seconds(self.elapsed(now)));
        if !self.phase.is_empty() {
            let _ = write!(out, "; {}", self.phase);
        }
        out.push('\n');
        for (name, time) in self.running(now) {
            let _ = writeln!(out, "  running   {:>8}  {name}", seconds(time));
        }
        if let Some((name, time)) = &self.slowest {
            let _ = writeln!(out, "  took      {:>8}  {name} (slowest so far)", seconds(*time));
        }
        let _ = writeln!(out, "  {} waiting", counted(n_waiting, "condition"));
        for name in self.waiting.keys().take(MAX_LISTED) {
            let _ = writeln!(out, "    {name}");
        }
        if self.waiting.len() > MAX_LISTED {
            let _ = writeln!(out, "    and {} more", self.waiting.len() - MAX_LISTED);
        }
        out
    }

    fn render_counts(&self) -> String {
        if self.n_expected == 0 {
            return "running".to_owned();
        }
        let cached = if self.n_cached == 0 { String::new() } else { format!(" ({} cached)", self.n_cached) };
        format!("{} of {} done{cached}", self.n_done, counted(self.n_expected, "condition"))
    }
}

fn seconds(time: Duration) -> String {
    format!("{:.1} s", time.as_secs_f64())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn running_conditions_are_shown_with_their_times() {
        let start = Instant::now();
        let at = |tenths: u64| start + Duration::from_millis(100 * tenths);
        let mut board = StatusBoard::new(start);
        board.start_phase("proving a.pax");
        assert_eq!(board.status_line(at(3)), "running after 0.3 s; proving a.pax");
        board.expect(&["A", "B", "C", "D", "E"]);
        board.started("A", at(10));
        board.started("B", at(12));
        board.done("A", Duration::from_millis(900), false);
        board.started("C", at(20));
        board.done("D", Duration::from_secs(9), true);
        assert_eq!(
            board.status_line(at(42)),
            "2 of 5 conditions done (1 cached) after 4.2 s; B running for 3.0 s, and 1 more"
        );
        let expected = "paxprove: 2 of 5 conditions done (1 cached) after 4.2 s; proving a.pax\n\
                        \x20 running      3.0 s  B\n\
                        \x20 running      2.2 s  C\n\
                        \x20 took         0.9 s  A (slowest so far)\n\
                        \x20 1 condition waiting\n\
                        \x20   E\n";
        assert_eq!(board.status_report(at(42)), expected);
        let shown = "4.2 s proving a.pax\n    3.0 s  B\n    2.2 s  C\n    0.9 s  A (slowest)";
        assert_eq!(board.bar_message(at(42)), shown);
    }

    #[test]
    fn the_list_of_waiting_conditions_is_truncated() {
        let now = Instant::now();
        let mut board = StatusBoard::new(now);
        let names: Vec<String> = (10..25).map(|number| format!("T.{number}")).collect();
        board.expect(&names.iter().map(String::as_str).collect::<Vec<_>>());
        // The same name is queued again when a proof is retried with another strategy.
        board.expect(&["T.10"]);
        board.started("T.10", now);
        let dump = board.status_report(now);
        assert!(dump.contains("15 conditions waiting\n    T.10\n"), "{dump}");
        assert!(dump.ends_with("    T.19\n    and 5 more\n"), "{dump}");
    }
}
