//! One call of a tool: a command of this executable in a child process, with its progress and its result.

use std::io::{BufReader, Read};
use std::process::{Child, Command, Stdio};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result};
use serde_json::Value;
use verdict::exit::ExitStatus;

use super::details::{self, Details};
use super::lines::{Excerpt, bounded_lines};
use super::result;
use crate::args::ignored::is_ignored;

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
        let progress = (!is_ignored(&words[0], "progress")).then_some("--progress=json");
        command.arg(&words[0]).args(progress).args(&words[1..]).env(details::VARIABLE, "1");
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
        let mut details = Details::default();
        thread::scope(|scope| {
            scope.spawn(|| (messages, details) = errors.map_or_default(|it| follow(it, on_progress)));
            // A report that is cut short has no verdict, and an exit status that says so.
            for line in out.into_iter().map(BufReader::new).flat_map(bounded_lines) {
                report.push(&line);
            }
        });

        let code = self.child().wait().ok().and_then(|status| status.code());
        let status = ExitStatus::ALL.into_iter().find(|it| code == Some(it.code().into()));
        result::render(&(messages + &report.into_text()), status.unwrap_or(ExitStatus::Internal), details)
    }
}

/// Passes on the progress events of a command. Returns its other messages except for statistics of the cache, and
/// its details.
fn follow(errors: impl Read, on_progress: &dyn Fn(usize, &str)) -> (String, Details) {
    let (mut messages, mut details, mut last) = (Excerpt::new(MAX_MESSAGE_BYTES), Details::default(), None);
    for (position, line) in bounded_lines(BufReader::new(errors)).enumerate() {
        let Some(event) = serde_json::from_slice::<Value>(&line).ok().filter(Value::is_object) else {
            if let Some(sent) = Details::parse(&line) {
                details = sent;
            } else if !line.starts_with(b"cache") {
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
    (messages.into_text(), details)
}
