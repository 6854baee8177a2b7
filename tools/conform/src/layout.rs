//! The layout of a program's log: its keys for the parts of a step, and what is skipped.

use chrono::{DateTime, NaiveDateTime};
use regex_lite::Regex;
use serde_json::{Map, Value as Json};

/// As the key of the arguments or of the state, this means the object of the line itself.
pub(crate) const WHOLE_LINE: &str = ".";
const NANOSECONDS: i128 = 1_000_000_000;

/// How the lines of the logs are laid out. A key may be a path into nested objects, such as `fields.event`.
#[derive(Clone, Debug)]
pub struct Layout {
    /// The key of the action.
    pub action_key: String,
    /// The key of the arguments; with `.`, they are the keys of the line that have no other meaning.
    pub args_key: String,
    /// The key of the whole values of variables; with `.`, they are the keys of the line that name variables.
    pub state_key: String,
    /// The key of the clock.
    pub clock_key: String,
    /// The keys that are not read.
    pub skipped_keys: Vec<String>,
    /// A line that matches one of these is not read.
    pub skipped_lines: Vec<Regex>,
    /// If there are any, only the lines that match one of these are read.
    pub only_lines: Vec<Regex>,
    /// The text that is not read at the start of a line.
    pub skipped_prefix: Option<Regex>,
    /// The names of actions in the log, each with that in the specification.
    pub action_names: Vec<(String, String)>,
    /// The value that is read in place of `null`.
    pub null: Option<Json>,
}

impl Layout {
    pub(crate) fn skips_line(&self, line: &str) -> bool {
        let matches = |patterns: &[Regex]| patterns.iter().any(|pattern| pattern.is_match(line));
        matches(&self.skipped_lines) || !(self.only_lines.is_empty() || matches(&self.only_lines))
    }

    pub(crate) fn without_prefix<'l>(&self, line: &'l str) -> &'l str {
        let prefix = self.skipped_prefix.as_ref().and_then(|pattern| pattern.find(line));
        prefix.filter(|prefix| prefix.start() == 0).map_or(line, |prefix| &line[prefix.end()..])
    }

    pub(crate) fn remove_skipped_keys(&self, fields: &mut Map<String, Json>) {
        for key in &self.skipped_keys {
            take(fields, key);
        }
    }

    /// Whether it gives a meaning to a key at the top of a line.
    pub(crate) fn has_key(&self, key: &str) -> bool {
        let keys = [&self.action_key, &self.args_key, &self.state_key, &self.clock_key];
        keys.into_iter().chain(&self.skipped_keys).any(|path| path.split('.').next() == Some(key))
    }

    /// The name that an action of the log has in the specification.
    pub(crate) fn action_name(&self, logged: String) -> String {
        self.action_names.iter().find(|names| names.0 == logged).map_or(logged, |names| names.1.clone())
    }
}

/// Removes the value at a key or a path, and the objects that this leaves empty.
pub(crate) fn take(fields: &mut Map<String, Json>, path: &str) -> Option<Json> {
    if let Some(value) = fields.remove(path) {
        return Some(value);
    }

    let (first, rest) = path.split_once('.')?;
    let inner = fields.get_mut(first)?.as_object_mut()?;
    let value = take(inner, rest)?;
    if inner.is_empty() {
        fields.remove(first);
    }
    Some(value)
}

/// A clock in billionths: of a number, or of the seconds from 1970 to a timestamp.
pub(crate) fn clock(json: &Json) -> Option<i128> {
    let json = json.get("#bigint").unwrap_or(json);
    if let Some(count) = json.as_u64().or_else(|| json.as_str()?.parse().ok()) {
        return Some(i128::from(count) * NANOSECONDS);
    }
    if let Some(number) = json.as_f64() {
        #[expect(clippy::cast_possible_truncation, reason = "the cast saturates, which keeps the order")]
        return (number >= 0.0).then_some((number * 1e9) as i128);
    }

    // Python's `logging` writes a space before the time, and a comma before the fraction.
    let text = json.as_str()?.replacen(' ', "T", 1).replacen(',', ".", 1);
    let with_offset = DateTime::parse_from_rfc3339(&text).or_else(|_| text.parse());
    let time = with_offset
        .map(|time| time.to_utc())
        .or_else(|_| text.parse().map(|time: NaiveDateTime| time.and_utc()))
        .ok()?;
    Some(i128::from(time.timestamp()) * NANOSECONDS + i128::from(time.timestamp_subsec_nanos()))
}
