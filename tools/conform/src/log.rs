//! Reads logs line by line, and merges them by their clocks.

use std::io::BufRead;

use serde_json::Value as Json;

use crate::entry::{Entry, Line, Position, Vocabulary, excerpt, object};

const BYTE_ORDER_MARK: &[u8] = b"\xef\xbb\xbf";
/// An ITF trace on a single line begins with one of these keys.
const ITF_KEYS: [&str; 5] = ["\"#meta\"", "\"params\"", "\"vars\"", "\"states\"", "\"loop\""];

/// The contents of a log, in NDJSON or ITF.
pub type Log<'a> = Box<dyn BufRead + 'a>;

/// A line that cannot be read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InvalidLog {
    /// The line; its text is empty if that is not available.
    pub line: Line,
    /// The problem.
    pub message: String,
}

/// The entries of several logs in one order: by clock, then by log. Each log keeps its own order.
pub(crate) struct Merged<'a> {
    readers: Vec<Reader<'a>>,
}

impl<'a> Merged<'a> {
    pub(crate) fn new(logs: Vec<Log<'a>>, vocabulary: Vocabulary<'a>) -> Self {
        let is_alone = logs.len() == 1;
        let reader = |(log, input)| Reader {
            log,
            input,
            vocabulary,
            is_alone,
            buffer: Vec::new(),
            n_lines: 0,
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
                initial.updates.extend(entry.updates);
            }
        }
        Ok(initial)
    }

    /// Whether all logs are read to their ends.
    pub(crate) fn is_exhausted(&self) -> bool {
        self.readers.iter().all(|reader| reader.head.is_none() && matches!(reader.stage, Stage::End))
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
    buffer: Vec<u8>,
    n_lines: u64,
    /// The last clock in the log so far.
    clock: u64,
    stage: Stage,
    head: Option<Entry<'a>>,
}

enum Stage {
    Start,
    /// After lines about the initial state only.
    Initial,
    Steps,
    /// In an ITF trace, whose `params` are not variables.
    Itf {
        states: std::vec::IntoIter<Json>,
        n_read: u64,
        params: Vec<Json>,
    },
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
        match self.stage {
            Stage::End => return Ok(None),
            Stage::Itf { .. } => return self.read_state(),
            Stage::Start | Stage::Initial | Stage::Steps => {}
        }
        if !self.read_line()? {
            return Ok(None);
        }
        let Ok(text) = std::str::from_utf8(self.buffer.trim_ascii_end()) else {
            return Err(self.invalid(self.n_lines, "the line is not UTF-8 text".to_owned()));
        };
        if matches!(self.stage, Stage::Start) && begins_itf(text) {
            self.read_itf()?;
            return self.read_state();
        }
        let line = Line { log: self.log, position: Position::Line(self.n_lines), text: excerpt(text) };
        let parsed = serde_json::from_str(text).map_err(|error| describe(&error, "line"));
        match parsed.and_then(|json| self.vocabulary.entry(json)) {
            Err(message) => Err(InvalidLog { line, message }),
            Ok(entry) if entry.is_initial && matches!(self.stage, Stage::Steps) => {
                Err(InvalidLog { line, message: "a line with `init` must come before all steps".to_owned() })
            }
            Ok(entry) => {
                self.stage = if entry.is_initial { Stage::Initial } else { Stage::Steps };
                Ok(Some(Entry { line: Some(line), n_bytes: text.len(), ..entry }))
            }
        }
    }

    /// Reads the next line that is not blank into the buffer; returns whether there is one.
    fn read_line(&mut self) -> Result<bool, InvalidLog> {
        loop {
            self.buffer.clear();
            self.n_lines += 1;
            let read = self.input.read_until(b'\n', &mut self.buffer);
            if read.map_err(|error| self.invalid(self.n_lines, format!("cannot read the log: {error}")))? == 0
            {
                return Ok(false);
            }
            if self.n_lines == 1 && self.buffer.starts_with(BYTE_ORDER_MARK) {
                self.buffer.drain(..BYTE_ORDER_MARK.len());
            }
            if !self.buffer.trim_ascii().is_empty() {
                return Ok(true);
            }
        }
    }

    /// Parses the rest of the log, from the line in the buffer on, as an ITF trace.
    fn read_itf(&mut self) -> Result<(), InvalidLog> {
        let (first, mut text) = (self.n_lines, std::mem::take(&mut self.buffer));
        if !self.is_alone {
            return Err(self.invalid(first, "an ITF trace cannot be merged with other logs".to_owned()));
        }
        let read = self.input.read_to_end(&mut text);
        read.map_err(|error| self.invalid(first, format!("cannot read the log: {error}")))?;
        let mut trace: Json = serde_json::from_slice(text.trim_ascii_end()).map_err(|error| {
            self.invalid(first + error.line().max(1) as u64 - 1, describe(&error, "trace"))
        })?;
        let mut array = |key: &str| trace.get_mut(key).and_then(Json::as_array_mut).map(std::mem::take);
        let Some(states) = array("states") else {
            let message = "expected one JSON object on each line, or an ITF trace with an array `states`";
            return Err(self.invalid(first, message.to_owned()));
        };
        self.stage =
            Stage::Itf { states: states.into_iter(), n_read: 0, params: array("params").unwrap_or_default() };
        Ok(())
    }

    fn read_state(&mut self) -> Result<Option<Entry<'a>>, InvalidLog> {
        let Stage::Itf { states, n_read, params } = &mut self.stage else { return Ok(None) };
        let Some(state) = states.next() else { return Ok(None) };
        let (text, is_initial) = (state.to_string(), *n_read == 0);
        let line = Line { log: self.log, position: Position::State(*n_read), text: excerpt(&text) };
        *n_read += 1;
        let updates = object(state, "a state").and_then(|mut values| {
            // Quint records its choices in variables `mbt::...`.
            values.retain(|name, _| {
                name != "#meta" && !name.starts_with("mbt::") && !params.iter().any(|param| param == name)
            });
            self.vocabulary.state(values)
        });
        match updates {
            Ok(updates) => Ok(Some(Entry {
                line: Some(line),
                n_bytes: text.len(),
                is_initial,
                updates,
                ..Entry::default()
            })),
            Err(message) => Err(InvalidLog { line, message }),
        }
    }

    fn invalid(&self, line: u64, message: String) -> InvalidLog {
        InvalidLog {
            line: Line { log: self.log, position: Position::Line(line), text: String::new() },
            message,
        }
    }
}

/// Whether the first line of a log is the beginning of an ITF trace.
fn begins_itf(line: &str) -> bool {
    let rest = line.trim_start().strip_prefix('{').map(str::trim_start);
    rest.is_some_and(|rest| rest.is_empty() || ITF_KEYS.iter().any(|key| rest.starts_with(key)))
}

/// The message for a syntax error in a line or a trace.
fn describe(error: &serde_json::Error, subject: &str) -> String {
    if error.is_eof() {
        return format!("the {subject} is truncated: it ends inside a JSON value");
    }
    let text = error.to_string();
    let problem = text.rsplit_once(" at line ").map_or(text.as_str(), |parts| parts.0);
    format!("invalid JSON at column {}: {problem}", error.column())
}
