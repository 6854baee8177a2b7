//! Runs cvc5, a solver that shares no code with Z3, as a subprocess on SMT-LIB text.
//!
//! Invariants: the result is unsat only if the process printed exactly `unsat` and exited successfully by
//! itself; unexpected output, or no output in time, counts as giving up. No process outlives its query.

use std::io::{Read, Write};
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;
use std::time::{Duration, Instant};

use thiserror::Error;

/// How much longer than its own limit the program may take before it is killed.
const GRACE: Duration = Duration::from_millis(500);
/// How often a running process is polled.
const POLL: Duration = Duration::from_millis(3);
/// Maximum number of characters of unexpected output to show.
const MAX_SHOWN: usize = 120;

/// The cvc5 executable and its options.
#[derive(Clone, Debug)]
pub struct Cvc5 {
    /// The path of the executable.
    pub program: PathBuf,
    /// The wall-time limit of one query.
    pub timeout: Duration,
    /// Command-line options other than the limits.
    pub options: Vec<String>,
}

/// The result of running cvc5 on a verification condition.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Reply {
    /// The hypotheses contradict the negated goal: the verification condition is valid.
    Unsat,
    /// The hypotheses and the negated goal are satisfiable.
    Sat,
    /// No result, for the given reason.
    GaveUp(String),
    /// The run was stopped.
    Stopped,
}

/// The program could not be run.
#[derive(Debug, Error)]
#[error("cannot run `{program}`: {problem}")]
pub struct CannotRun {
    program: String,
    problem: std::io::Error,
}

impl Cvc5 {
    /// Configures cvc5 for verification conditions: it uses the given triggers first, and falls back to
    /// enumerative instantiation when they yield no more instances.
    pub fn new(program: PathBuf, timeout: Duration) -> Self {
        Self { program, timeout, options: vec!["--full-saturate-quant".to_owned()] }
    }

    /// The first line of the output of `--version`.
    pub fn version(&self) -> Result<String, CannotRun> {
        let output =
            Command::new(&self.program).arg("--version").output().map_err(|error| self.cannot_run(error))?;
        let text = String::from_utf8_lossy(&output.stdout).into_owned();
        let line = text.lines().next().unwrap_or_default().trim();
        Ok(line.trim_prefix("This is ").to_owned())
    }

    fn cannot_run(&self, problem: std::io::Error) -> CannotRun {
        CannotRun { program: self.program.display().to_string(), problem }
    }

    /// Runs cvc5 on SMT-LIB text. The process is killed once `stop` is set.
    pub fn check(&self, text: &str, stop: &AtomicBool) -> Result<Reply, CannotRun> {
        let start = Instant::now();
        let mut child = Command::new(&self.program)
            .args(["--lang=smt2.6", "--no-interactive"])
            .arg(format!("--tlimit={}", self.timeout.as_millis()))
            .args(&self.options)
            .arg("-")
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .map_err(|error| self.cannot_run(error))?;
        let (stdin, stdout, stderr) = (child.stdin.take(), child.stdout.take(), child.stderr.take());
        thread::scope(|scope| {
            scope.spawn(move || {
                // A write error can be ignored: a process that did not read all input does not print `unsat`.
                let _ = stdin.map(|mut stdin| stdin.write_all(text.as_bytes()));
            });
            let output_text = scope.spawn(move || read_all(stdout));
            let error_text = scope.spawn(move || read_all(stderr));
            let end = wait(&mut child, start + self.timeout + GRACE, stop);
            let output_text = output_text.join().unwrap_or_default();
            let error_text = error_text.join().unwrap_or_default();
            Ok(match end {
                Termination::Stopped => Reply::Stopped,
                Termination::TimedOut => Reply::GaveUp("time limit".to_owned()),
                Termination::Lost(error) => Reply::GaveUp(format!("cannot wait for the process: {error}")),
                Termination::Ended { is_success } => parse_reply(&output_text, &error_text, is_success),
            })
        })
    }
}

/// How a process terminated.
enum Termination {
    Ended { is_success: bool },
    TimedOut,
    Stopped,
    Lost(std::io::Error),
}

fn wait(child: &mut Child, deadline: Instant, stop: &AtomicBool) -> Termination {
    let end = loop {
        match child.try_wait() {
            Ok(Some(status)) => return Termination::Ended { is_success: status.success() },
            Ok(None) if stop.load(Ordering::Relaxed) => break Termination::Stopped,
            Ok(None) if Instant::now() >= deadline => break Termination::TimedOut,
            Ok(None) => thread::sleep(POLL),
            Err(error) => break Termination::Lost(error),
        }
    };
    // `kill` may fail if the process has exited in the meantime.
    let _ = child.kill();
    let _ = child.wait();
    end
}

fn read_all(from: Option<impl Read>) -> String {
    let mut bytes = Vec::new();
    if let Some(mut from) = from {
        // After a read error, the partial output is interpreted like any other.
        let _ = from.read_to_end(&mut bytes);
    }
    String::from_utf8_lossy(&bytes).into_owned()
}

fn parse_reply(output_text: &str, error_text: &str, is_success: bool) -> Reply {
    let everything = || {
        let text: Vec<&str> = output_text.split_whitespace().chain(error_text.split_whitespace()).collect();
        text.join(" ").chars().take(MAX_SHOWN).collect::<String>()
    };
    if error_text.contains("interrupted by timeout") || output_text.contains("interrupted by timeout") {
        return Reply::GaveUp("time limit".to_owned());
    }
    match (output_text.trim(), is_success) {
        ("unsat", true) => Reply::Unsat,
        ("sat", true) => Reply::Sat,
        ("unknown", true) => Reply::GaveUp("incomplete".to_owned()),
        ("timeout", _) => Reply::GaveUp("time limit".to_owned()),
        (_, true) => Reply::GaveUp(format!("unexpected output: {}", everything())),
        (_, false) => Reply::GaveUp(format!("the process failed: {}", everything())),
    }
}
