//! Reads logs line by line, and merges them by their clocks.

use std::io::{BufRead, Read as _};

use serde::de::IgnoredAny;

use crate::document::Document;
use crate::entry::{Entry, Line, Position, Problem, Vocabulary, excerpt};

const BYTE_ORDER_MARK: &[u8] = b"\xef\xbb\xbf";
/// A line, or a state of a trace, has at most this fraction of the memory. As a tree it can be 200 times as
/// large.
pub(crate) const LINE_SHARE: usize = 512;
/// The text of a trace has at most this fraction of the memory.
const TRACE_SHARE: usize = 16;

/// The contents of a log: NDJSON, or a trace in ITF or from TLC.
pub type Log<'a> = Box<dyn BufRead + 'a>;

/// A line that cannot be read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InvalidLog {
    /// The line; its text is empty if that is not available.
    pub line: Line,
    /// The problem.
    pub problem: Problem,
}

/// The entries of several logs in one order: by clock, then by log. Each log keeps its own order.
pub(crate) struct Merged<'a> {
    readers: Vec<Reader<'a>>,
}

impl<'a> Merged<'a> {
    pub(crate) fn new(logs: Vec<Log<'a>>, vocabulary: Vocabulary<'a>, memory: usize) -> Self {
        let is_alone = logs.len() == 1;
        let reader = |(log, input)| Reader {
            log,
            input,
            vocabulary,
            is_alone,
            memory,
            buffer: Vec::new(),
            n_lines: 0,
            n_skipped: 0,
            clock: 0,
            stage: Stage::Start,
            head: None,
        };
        Self { readers: logs.into_iter().enumerate().map(reader).collect() }
    }

    /// The lines about the initial state of all logs, as one entry.
    pub(crate) fn initial(&mut self) -> Result<Entry<'a>, InvalidLog> {
        let mut initial = Entry { is_initial: true, ..Entry::default() };
        for reader in &mut self.readers {
            while let Some(entry) = reader.peek()?.take_if(|entry| entry.is_initial) {
                initial.line = initial.line.or(entry.line);
                initial.ambiguous = initial.ambiguous.or(entry.ambiguous);
                initial.updates.extend(entry.updates);
            }
        }
        Ok(initial)
    }

    /// Whether all logs are read to their ends.
    pub(crate) fn is_exhausted(&self) -> bool {
        self.readers.iter().all(|reader| reader.head.is_none() && matches!(reader.stage, Stage::End))
    }

    /// The number of lines that were skipped so far.
    pub(crate) fn n_skipped(&self) -> u64 {
        self.readers.iter().map(|reader| reader.n_skipped).sum()
    }

    /// The next step.
    pub(crate) fn next_step(&mut self) -> Result<Option<Entry<'a>>, InvalidLog> {
        for reader in &mut self.readers {
            reader.peek()?;
        }
        let waiting = self.readers.iter_mut().filter(|reader| reader.head.is_some());
        Ok(waiting.min_by_key(|reader| reader.clock).and_then(|reader| reader.head.take()))
    }
}

/// One log, with a lookahead of one entry.
struct Reader<'a> {
    log: usize,
    input: Log<'a>,
    vocabulary: Vocabulary<'a>,
    is_alone: bool,
    /// The bytes of memory, which bound the size of a line and of a trace.
    memory: usize,
    buffer: Vec<u8>,
    n_lines: u64,
    n_skipped: u64,
    /// The last clock in the log so far.
    clock: i128,
    stage: Stage,
    head: Option<Entry<'a>>,
}

enum Stage {
    Start,
    /// After lines about the initial state only.
    Initial,
    Steps,
    Trace(Document),
    End,
}

impl<'a> Reader<'a> {
    fn peek(&mut self) -> Result<&mut Option<Entry<'a>>, InvalidLog> {
        if self.head.is_none() {
            self.head = self.read()?;
            self.clock = self.head.as_ref().and_then(|entry| entry.clock).unwrap_or(self.clock);
            if self.head.is_none() {
                self.stage = Stage::End;
            }
        }
        Ok(&mut self.head)
    }

    fn read(&mut self) -> Result<Option<Entry<'a>>, InvalidLog> {
        let layout = self.vocabulary.layout;
        loop {
            match self.stage {
                Stage::End => return Ok(None),
                Stage::Trace(_) => return self.read_state(),
                Stage::Start | Stage::Initial | Stage::Steps => {}
            }
            if !self.read_line()? {
                return Ok(None);
            }

            if matches!(self.stage, Stage::Start) && Document::begins(&self.buffer, layout) {
                self.read_trace()?;
            } else if self.buffer.len() > self.memory / LINE_SHARE {
                return Err(self.invalid(self.n_lines, too_long("line", self.memory, LINE_SHARE)));
            } else if let line @ [_, ..] = self.buffer.trim_ascii_end() {
                if !layout.skips_line(&String::from_utf8_lossy(line)) {
                    return self.parse_line().map(Some);
                }
                self.n_skipped += 1;
            }
        }
    }

    /// Reads the next line into the buffer, or as much as shows that it is too long; returns whether there is
    /// one.
    fn read_line(&mut self) -> Result<bool, InvalidLog> {
        self.buffer.clear();
        self.n_lines += 1;
        let limit = self.memory / LINE_SHARE + BYTE_ORDER_MARK.len() + 1;
        let read = self.input.by_ref().take(limit as u64).read_until(b'\n', &mut self.buffer);
        let n_bytes = read.map_err(|error| self.unreadable(&error))?;

        if self.n_lines == 1 && self.buffer.starts_with(BYTE_ORDER_MARK) {
            self.buffer.drain(..BYTE_ORDER_MARK.len());
        }
        Ok(n_bytes > 0)
    }

    /// The entry of the line in the buffer.
    fn parse_line(&mut self) -> Result<Entry<'a>, InvalidLog> {
        let Ok(text) = std::str::from_utf8(self.buffer.trim_ascii_end()) else {
            return Err(self.invalid(self.n_lines, "the line is not UTF-8 text".into()));
        };
        let line = Line { log: self.log, position: Position::Line(self.n_lines), text: excerpt(text) };
        let json = self.vocabulary.layout.without_prefix(text);
        let parsed = serde_json::from_str(json).map_err(|error| not_json(&error, json));

        match parsed.and_then(|json| self.vocabulary.entry(json)) {
            Err(problem) => Err(InvalidLog { line, problem }),
            Ok(entry) if entry.is_initial && matches!(self.stage, Stage::Steps) => {
                Err(InvalidLog { line, problem: "a line with `init` must come before all steps".into() })
            }
            Ok(entry) => {
                self.stage = if entry.is_initial { Stage::Initial } else { Stage::Steps };
                Ok(Entry { line: Some(line), n_bytes: text.len(), ..entry })
            }
        }
    }

    /// Reads the rest of the log, from the line in the buffer on, as a trace.
    fn read_trace(&mut self) -> Result<(), InvalidLog> {
        let (first, mut text) = (self.n_lines, std::mem::take(&mut self.buffer));
        if !self.is_alone {
            return Err(
                self.invalid(first, "a trace in ITF or from TLC cannot be merged with other logs".into())
            );
        }

        let limit = self.memory / TRACE_SHARE;
        let read = self.input.by_ref().take(limit as u64).read_to_end(&mut text);
        read.map_err(|error| self.unreadable(&error))?;
        if text.len() > limit {
            return Err(self.invalid(first, too_long("trace", self.memory, TRACE_SHARE)));
        }

        serde_json::from_slice::<IgnoredAny>(text.trim_ascii_end()).map_err(|error| {
            self.invalid(first + error.line().max(1) as u64 - 1, describe(&error, "trace"))
        })?;
        let message =
            "expected one JSON object on each line, an ITF trace with an array `states`, or a trace from TLC";
        let document = Document::new(text, self.memory / LINE_SHARE);
        self.stage = Stage::Trace(document.ok_or_else(|| self.invalid(first, message.into()))?);
        Ok(())
    }

    fn read_state(&mut self) -> Result<Option<Entry<'a>>, InvalidLog> {
        let Stage::Trace(document) = &mut self.stage else { return Ok(None) };
        let state_idx = document.n_read;
        let Some(text) = document.next_text() else { return Ok(None) };
        let mut line = Line { log: self.log, position: Position::State(state_idx), text: String::new() };

        let n_bytes = text.len();
        let parsed = if n_bytes > self.memory / LINE_SHARE {
            Err(too_long("state", self.memory, LINE_SHARE))
        } else {
            serde_json::from_slice(text).map_err(|error| describe(&error, "state"))
        };
        let entry = parsed.and_then(|state: serde_json::Value| {
            line.text = excerpt(&state.to_string());
            self.vocabulary.state(document.variables(state)?)
        });
        match entry {
            Ok(entry) => Ok(Some(Entry { line: Some(line), n_bytes, is_initial: state_idx == 0, ..entry })),
            Err(problem) => Err(InvalidLog { line, problem }),
        }
    }

    fn unreadable(&self, error: &std::io::Error) -> InvalidLog {
        self.invalid(self.n_lines, format!("cannot read the log: {error}").into())
    }

    fn invalid(&self, line: u64, problem: Problem) -> InvalidLog {
        InvalidLog {
            line: Line { log: self.log, position: Position::Line(line), text: String::new() },
            problem,
        }
    }
}

fn too_long(subject: &str, memory: usize, share: usize) -> Problem {
    let limit = memory / share;
    let size = if limit.is_multiple_of(1 << 20) {
        format!("{} MB", limit >> 20)
    } else {
        format!("{} KB", limit >> 10)
    };
    Problem::from(format!("the {subject} is longer than {size}"))
        .help(format!("raise `--memory`; a {subject} may have 1/{share} of it"))
}

/// The error for a line that is not JSON, with the option that skips the other text.
fn not_json(error: &serde_json::Error, line: &str) -> Problem {
    let problem = describe(error, "line");
    match line.trim_start().find('{') {
        Some(0) => problem,
        Some(_) => problem.help("to skip the text before the object, pass `--skip-prefix '[^{]*'`"),
        None => problem.help("to skip the lines without an object, pass `--only-lines '[{]'`"),
    }
}

/// The message for a syntax error in a line or a trace.
fn describe(error: &serde_json::Error, subject: &str) -> Problem {
    if error.is_eof() {
        return format!("the {subject} is truncated: it ends inside a JSON value").into();
    }
    let text = error.to_string();
    let problem = text.rsplit_once(" at line ").map_or(text.as_str(), |parts| parts.0);
    format!("invalid JSON at column {}: {problem}", error.column()).into()
}
