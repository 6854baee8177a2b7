//! Reads a trace that is one JSON document, in ITF or as TLC writes it. Only one state at a time becomes a
//! tree.

use std::ops::Range;

use serde::de::{DeserializeOwned, IgnoredAny};
use serde_json::{Map, Value as Json};

use crate::entry::{Problem, object};
use crate::layout::Layout;

/// A trace on a single line begins with one of these keys.
const FIRST_KEYS: [&str; 6] = ["#meta", "params", "vars", "states", "loop", "counterexample"];
/// Early versions of TLC wrote the fields of `counterexample` at the top. Each is an array of arrays.
const TLC_KEYS: [&str; 2] = ["action", "state"];

/// The text of a trace, with the position of its next state.
pub(crate) struct Document {
    /// It is valid JSON.
    text: Vec<u8>,
    /// The end of the last state that was read, or of the bracket before the first.
    offset: usize,
    /// Whether each state is paired with its number, counted from 1, as TLC does.
    is_numbered: bool,
    /// The constants, which ITF lists among the variables.
    params: Vec<String>,
    pub(crate) n_read: u64,
}

impl Document {
    /// Whether the first line of a log is the beginning of a trace.
    pub(crate) fn begins(line: &[u8], layout: &Layout) -> bool {
        let mut bytes = line.iter().copied().filter(|byte| !byte.is_ascii_whitespace());
        if bytes.next() != Some(b'{') {
            return false;
        }

        let start: Vec<u8> = bytes.take(32).collect();
        let has_key = |key: &str, rest: &str| start.starts_with(format!("\"{key}\"{rest}").as_bytes());
        start.is_empty()
            || FIRST_KEYS.iter().any(|key| has_key(key, "") && !layout.has_key(key))
            || TLC_KEYS.iter().any(|key| has_key(key, ":[["))
    }

    /// Finds the states in a text of valid JSON; `None` if it is not a trace. No part of more than
    /// `max_bytes` is parsed.
    pub(crate) fn new(text: Vec<u8>, max_bytes: usize) -> Option<Self> {
        let top = skip_space(&text, 0);
        let tlc = member(&text, top, "counterexample").map_or(top, |found| found.start);
        let (states, is_numbered) = match member(&text, top, "states") {
            Some(states) => (states, false),
            None => (member(&text, tlc, "state")?, true),
        };

        let params = member(&text, top, "params").filter(|params| params.len() <= max_bytes);
        let params = params.and_then(|params| serde_json::from_slice(&text[params]).ok()).unwrap_or_default();
        (text[states.start] == b'[').then(|| Self {
            text,
            offset: states.start + 1,
            is_numbered,
            params,
            n_read: 0,
        })
    }

    /// The text of the next state.
    pub(crate) fn next_text(&mut self) -> Option<&[u8]> {
        let (IgnoredAny, range) = next_value(&self.text, self.offset)?;
        (self.offset, self.n_read) = (range.end, self.n_read + 1);
        Some(&self.text[range])
    }

    /// The variables of the last state that was read.
    pub(crate) fn variables(&self, mut state: Json) -> Result<Map<String, Json>, Problem> {
        if self.is_numbered {
            state = match state.as_array_mut().map(Vec::as_mut_slice) {
                Some([number, values]) if *number == self.n_read => values.take(),
                _ => return Err(format!("expected the state as `[{}, {{...}}]`", self.n_read).into()),
            };
        }

        // Quint records its choices in variables `mbt::...`.
        let mut values = object(state, "a state")?;
        values.retain(|name, _| name != "#meta" && !name.starts_with("mbt::") && !self.params.contains(name));
        Ok(values)
    }
}

/// The place of the value of a key, if an object begins at `start` and has it.
fn member(text: &[u8], start: usize, key: &str) -> Option<Range<usize>> {
    let mut offset = (text[start] == b'{').then_some(start + 1)?;
    loop {
        let (name, of_name) = next_value::<String>(text, offset)?;
        let (IgnoredAny, of_value) = next_value(text, of_name.end)?;
        if name == key {
            return Some(of_value);
        }
        offset = of_value.end;
    }
}

/// The value or key after an offset and a separator, with its place; `None` at the end of an array or an
/// object.
fn next_value<T: DeserializeOwned>(text: &[u8], offset: usize) -> Option<(T, Range<usize>)> {
    let mut start = skip_space(text, offset);
    if matches!(text.get(start)?, b',' | b':') {
        start = skip_space(text, start + 1);
    }

    let mut values = serde_json::Deserializer::from_slice(&text[start..]).into_iter();
    let value = values.next()?.ok()?;
    Some((value, start..start + values.byte_offset()))
}

fn skip_space(text: &[u8], offset: usize) -> usize {
    text.len() - text[offset..].trim_ascii_start().len()
}
