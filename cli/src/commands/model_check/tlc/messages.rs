//! Writes messages as TLC does: plainly, or with `-tool` between two lines that give their code.

use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, SystemTime};

use checker::Progress;

use crate::args::ModelCheck;
use crate::commands::write_stdout;

/// TLC's codes of messages.
#[expect(unreachable_pub, reason = "the module limits them")]
pub(super) mod code {
    pub const GENERAL: u16 = 1000;
    pub const ASSUMPTION_FALSE: u16 = 2104;
    pub const INVARIANT_INITIAL: u16 = 2107;
    pub const PROPERTY_INITIAL: u16 = 2108;
    pub const INVARIANT: u16 = 2110;
    pub const ACTION_PROPERTY: u16 = 2112;
    pub const DEADLOCK: u16 = 2114;
    pub const TEMPORAL_PROPERTY: u16 = 2116;
    pub const BEHAVIOR: u16 = 2121;
    pub const BACK_TO_STATE: u16 = 2122;
    pub const ASSERTION: u16 = 2132;
    pub const STARTING: u16 = 2185;
    pub const FINISHED: u16 = 2186;
    pub const MODE_SEARCH: u16 = 2187;
    pub const MODE_SIMULATION: u16 = 2188;
    pub const COMPUTING_INITIAL: u16 = 2189;
    pub const INITIAL_COMPUTED: u16 = 2190;
    pub const SUCCESS: u16 = 2193;
    pub const DEPTH: u16 = 2194;
    pub const CHECKPOINT_STARTS: u16 = 2195;
    pub const CHECKPOINT_ENDS: u16 = 2196;
    pub const STATISTICS: u16 = 2199;
    pub const PROGRESS: u16 = 2200;
    pub const COVERAGE_STARTS: u16 = 2201;
    pub const COVERAGE_ENDS: u16 = 2202;
    pub const SIMULATION_PROGRESS: u16 = 2209;
    pub const SIMULATION_STATISTICS: u16 = 2210;
    pub const STATE: u16 = 2217;
    pub const STUTTERING: u16 = 2218;
    pub const PARSING_ENDS: u16 = 2219;
    pub const PARSING_STARTS: u16 = 2220;
    pub const VERSION: u16 = 2262;
    pub const COUNTEREXAMPLE: u16 = 2264;
    pub const POSTCONDITION_FALSE: u16 = 2404;
    pub const COVERAGE_OF_ACTION: u16 = 2772;
    pub const COVERAGE_OF_INIT: u16 = 2773;
    pub const PARSING_FAILED: u16 = 3002;
}

/// TLC's kinds of message, by their numbers.
#[derive(Clone, Copy)]
enum Kind {
    Plain = 0,
    Error = 1,
    Warning = 3,
    State = 4,
}

/// Standard output.
#[derive(Default)]
pub(super) struct Console {
    pub(super) is_tool: bool,
    pub(super) hides_warnings: bool,
    pub(super) suppressed_codes: Vec<u16>,
    /// A warning with one of these codes is an error.
    pub(super) fatal_codes: Vec<u16>,
    pub(super) has_fatal_warning: AtomicBool,
}

impl Console {
    /// Writes a line that is no message. A failure shows in the exit code.
    #[expect(clippy::unused_self, reason = "all output goes through the console")]
    pub(super) fn line(&self, text: &str) {
        let _ = write_stdout(&format!("{text}\n"));
    }

    fn write(&self, kind: Kind, code: u16, text: &str) {
        if self.suppressed_codes.contains(&code) {
            return;
        }
        self.line(&match kind {
            _ if self.is_tool => {
                format!("@!@!@STARTMSG {code}:{} @!@!@\n{text}\n@!@!@ENDMSG {code} @!@!@", kind as u8)
            }
            Kind::Plain | Kind::State => text.to_owned(),
            Kind::Error => format!("Error: {text}"),
            Kind::Warning => format!("Warning: {text}"),
        });
    }

    pub(super) fn message(&self, code: u16, text: &str) {
        self.write(Kind::Plain, code, text);
    }

    pub(super) fn tool_only(&self, code: u16, text: &str) {
        if self.is_tool {
            self.message(code, text);
        }
    }

    pub(super) fn error(&self, code: u16, text: &str) {
        self.write(Kind::Error, code, text);
    }

    pub(super) fn warning(&self, code: u16, text: &str) {
        if self.fatal_codes.contains(&code) {
            self.has_fatal_warning.store(true, Ordering::SeqCst);
            self.error(code, text);
        } else if !self.hides_warnings {
            self.write(Kind::Warning, code, text);
        }
    }

    /// A state of a trace, by its number from 1.
    pub(super) fn state(&self, code: u16, number: usize, text: &str) {
        let prefix = if self.is_tool { "" } else { "State " };
        self.write(Kind::State, code, &format!("{prefix}{number}: {text}"));
    }

    /// The step that closes a loop.
    pub(super) fn back_to_state(&self, number: usize, action: &str) {
        let text = if self.is_tool {
            format!("{number}: Back to state: {action}\n")
        } else {
            format!("Back to state {number}: {action}\n")
        };
        self.write(Kind::State, code::BACK_TO_STATE, &text);
    }

    pub(super) fn opening(&self, args: &ModelCheck) {
        self.message(code::VERSION, &format!("paxprove {}, in place of TLC", env!("CARGO_PKG_VERSION")));
        let workers = args
            .jobs
            .map_or_else(|| "all cores".to_owned(), |n| verdict::wording::counted(n.into(), "worker"));
        let (code, mode) = match args.walks {
            Some(_) => (code::MODE_SIMULATION, "Random Simulation"),
            None if args.depth_first => (code::MODE_SEARCH, "depth-first search Model-Checking"),
            None => (code::MODE_SEARCH, "breadth-first search Model-Checking"),
        };
        self.message(code, &format!("Running {mode} with seed {} with {workers}.", args.seed.cast_signed()));
    }

    pub(super) fn progress(
        &self,
        Progress { n_states, n_generated, n_walks, n_queued, depth, .. }: Progress,
    ) {
        if n_walks > 0 {
            let text = format!("Progress: {n_generated} states checked, {n_walks} traces generated");
            return self.message(code::SIMULATION_PROGRESS, &text);
        }
        let figures = format!(
            "{n_generated} states generated, {n_states} distinct states found, {n_queued} states left on queue."
        );
        self.message(code::PROGRESS, &format!("Progress({}) at {}: {figures}", depth + 1, now()));
    }

    pub(super) fn checkpoint(&self, folder: &Path) {
        self.message(code::CHECKPOINT_STARTS, &format!("Checkpointing of run {}", folder.display()));
        self.message(code::CHECKPOINT_ENDS, &format!("Checkpointing completed at ({})", now()));
    }

    pub(super) fn finished(&self, time: Duration) {
        let length = match time.as_secs() {
            _ if self.is_tool => format!("{}ms", time.as_millis()),
            seconds @ ..60 => format!("{seconds:02}s"),
            seconds @ 60..3600 => format!("{:02}min {:02}s", seconds / 60, seconds % 60),
            seconds => format!("{:02}h {:02}min", seconds / 3600, seconds / 60 % 60),
        };
        self.message(code::FINISHED, &format!("Finished in {length} at ({})", now()));
    }
}

/// The time in UTC, in TLC's form.
pub(super) fn now() -> String {
    humantime::format_rfc3339_seconds(SystemTime::now()).to_string().replace('T', " ").replace('Z', "")
}
