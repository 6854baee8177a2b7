//! Reads lines in bounded memory, and abridges a long text to its first and last lines.

use std::collections::VecDeque;
use std::io::{BufRead, Read as _};

/// The size of the longest line that is read whole. As a JSON tree, it takes up to 100 times as much.
pub(super) const MAX_LINE_BYTES: usize = 256 << 10;
/// The most bytes of one line in an [`Excerpt`].
const MAX_SHOWN_BYTES: usize = 2000;
/// The most lines at each end of an [`Excerpt`].
const MAX_END_LINES: usize = 100;

/// The lines of a stream, up to its end or an error. One that is too long is cut to [`MAX_LINE_BYTES`] + 1 bytes.
pub(super) fn bounded_lines(mut input: impl BufRead) -> impl Iterator<Item = Vec<u8>> {
    std::iter::from_fn(move || {
        let mut line = Vec::new();
        let n_read = input.by_ref().take(MAX_LINE_BYTES as u64 + 1).read_until(b'\n', &mut line).ok()?;

        line.pop_if(|last| *last == b'\n');
        if line.len() > MAX_LINE_BYTES {
            input.skip_until(b'\n').ok()?;
        }
        (n_read > 0).then_some(line)
    })
}

/// The first and the last lines of a text. The verdict of a report is at its end.
#[derive(Default)]
pub(super) struct Excerpt {
    max_end_bytes: usize,
    first: VecDeque<String>,
    n_left_out: usize,
    last: VecDeque<String>,
}

impl Excerpt {
    pub(super) fn new(max_bytes: usize) -> Self {
        Self { max_end_bytes: max_bytes / 2, ..Self::default() }
    }

    pub(super) fn push(&mut self, line: &[u8]) {
        let shown = String::from_utf8_lossy(&line[..line.len().min(MAX_SHOWN_BYTES)]);
        let end = if line.len() > MAX_SHOWN_BYTES { " (the rest of the line is left out)\n" } else { "\n" };
        let line = shown.into_owned() + end;

        if self.last.is_empty() && self.has_room(&self.first, &line) {
            self.first.push_back(line);
            return;
        }
        while !self.has_room(&self.last, &line) && self.last.pop_front().is_some() {
            self.n_left_out += 1;
        }
        self.last.push_back(line);
    }

    fn has_room(&self, lines: &VecDeque<String>, line: &str) -> bool {
        let n_bytes: usize = lines.iter().map(String::len).sum();
        lines.len() < MAX_END_LINES && n_bytes + line.len() <= self.max_end_bytes
    }

    pub(super) fn into_text(self) -> String {
        let gap = (self.n_left_out > 0).then(|| format!("({} lines are left out)\n", self.n_left_out));
        self.first.into_iter().chain(gap).chain(self.last).collect()
    }
}
