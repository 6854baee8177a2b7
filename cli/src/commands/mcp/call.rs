//! One call of a tool: a command of this executable in a child process, with its progress and its result.

use std::io::{BufReader, Read};
use std::process::{Child, Command, Stdio};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result};
use engine::exit::ExitStatus;
use serde_json::{Value, json};

use super::lines::{Excerpt, bounded_lines};

/// The least time between two progress notifications.
const PROGRESS_INTERVAL: Duration = Duration::from_millis(500);
/// The sizes of the report and of the other messages in a result, which must fit into an agent's context.
const MAX_REPORT_BYTES: usize = 24_000;
const MAX_MESSAGE_BYTES: usize = 6_000;

/// A running command.
pub(super) struct Call(Mutex<Child>);

impl Call {
    /// Starts a subcommand with its arguments.
    pub(super) fn start(words: &[String]) -> Result<Self> {
        let mut command =
            Command::new(std::env::current_exe().context("cannot locate the paxprove executable")?);
        command.args(&words[..1]).args(["--progress", "json", "--color", "never"]).args(&words[1..]);
        command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
        Ok(Self(Mutex::new(command.spawn().context("cannot start a process")?)))
    }

    fn child(&self) -> MutexGuard<'_, Child> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Ends the command. Its solver processes end with their input.
    pub(super) fn cancel(&self) {
        // It may have ended already.
        let _ = self.child().kill();
    }

    /// Waits for the result. `on_progress` receives the number of events so far, and what is being done.
    pub(super) fn finish(&self, on_progress: &(dyn Fn(usize, &str) + Sync)) -> Value {
        let (out, errors) = {
            let mut child = self.child();
            (child.stdout.take(), child.stderr.take())
        };
        let (mut report, mut messages) = (Excerpt::new(MAX_REPORT_BYTES), String::new());
        thread::scope(|scope| {
            scope.spawn(|| messages = errors.map(|it| follow(it, on_progress)).unwrap_or_default());
            // A report that is cut short has no verdict, and an exit status that says so.
            for line in out.into_iter().map(BufReader::new).flat_map(bounded_lines) {
                report.push(&line);
            }
        });

        let code = self.child().wait().ok().and_then(|status| status.code());
        let has_verdict = |status: ExitStatus| !matches!(status, ExitStatus::Usage | ExitStatus::Internal);
        let is_result =
            ExitStatus::ALL.into_iter().any(|it| has_verdict(it) && code == Some(it.code().into()));
        result(&(messages + &report.into_text()), !is_result)
    }
}

/// The result of a tool.
pub(super) fn result(text: &str, is_error: bool) -> Value {
    json!({ "content": [{ "type": "text", "text": text }], "isError": is_error })
}

/// Passes on the progress events of a command, and returns its other messages except for statistics of the cache.
fn follow(errors: impl Read, on_progress: &dyn Fn(usize, &str)) -> String {
    let (mut messages, mut last) = (Excerpt::new(MAX_MESSAGE_BYTES), None);
    for (position, line) in bounded_lines(BufReader::new(errors)).enumerate() {
        let Some(event) = serde_json::from_slice::<Value>(&line).ok().filter(Value::is_object) else {
            if !line.starts_with(b"cache") {
                messages.push(&line);
            }
            continue;
        };
        let what = event["what"].as_str().or(event["obligation"].as_str());
        if let Some(what) =
            what.filter(|_| last.is_none_or(|last: Instant| last.elapsed() >= PROGRESS_INTERVAL))
        {
            last = Some(Instant::now());
            on_progress(position + 1, what);
        }
    }
    messages.into_text()
}
