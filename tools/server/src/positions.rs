//! Converts between byte offsets and LSP positions: zero-based lines, and zero-based UTF-16 code units within
//! a line.

use gen_lsp_types::{Position, Range};
use lang::source::{SourceMap, Span};

/// The position of a byte offset.
pub(crate) fn position(text: &str, offset: usize) -> Position {
    let before = text.get(..offset).unwrap_or(text);
    let line_start = before.rfind('\n').map_or(0, |newline| newline + 1);
    Position {
        line: count(before.matches('\n').count()),
        character: count(before[line_start..].encode_utf16().count()),
    }
}

/// The byte offset of a position, clamped to the end of its line.
pub(crate) fn offset(text: &str, at: Position) -> usize {
    let n_lines = usize::try_from(at.line).unwrap_or(usize::MAX);
    let Some(start) = line_start(text, n_lines) else { return text.len() };
    let line = text[start..].split('\n').next().unwrap_or_default();
    let mut units = 0;
    for (position, character) in line.char_indices() {
        if units >= at.character {
            return start + position;
        }
        units += count(character.len_utf16());
    }
    start + line.len()
}

fn line_start(text: &str, line: usize) -> Option<usize> {
    if line == 0 {
        return Some(0);
    }
    text.match_indices('\n').nth(line - 1).map(|(position, _)| position + 1)
}

/// The range of a span in its file.
pub(crate) fn range(sources: &SourceMap, span: Span) -> Range {
    range_in(&sources.files[span.file].text, span)
}

/// The range of a span in the given source.
pub(crate) fn range_in(text: &str, span: Span) -> Range {
    Range { start: position(text, span.start as usize), end: position(text, span.end as usize) }
}

fn count(n: usize) -> u32 {
    u32::try_from(n).unwrap_or(u32::MAX)
}

/// A line diff between two versions of a document, reduced to their common prefix and suffix.
#[derive(Clone, Copy, Debug)]
pub(crate) struct RangeShift {
    /// The number of unchanged lines at the start.
    n_first: u32,
    /// The first line of the unchanged suffix in the old version.
    old_rest: u32,
    /// The first line of that suffix in the new version.
    new_rest: u32,
}

impl RangeShift {
    /// Compares two versions of a document line by line.
    pub(crate) fn between(old: &str, new: &str) -> Self {
        let (old, new): (Vec<&str>, Vec<&str>) = (old.lines().collect(), new.lines().collect());
        let n_first = old.iter().zip(&new).take_while(|(a, b)| a == b).count();
        let left = old.len().min(new.len()) - n_first;
        let n_last = old.iter().rev().zip(new.iter().rev()).take(left).take_while(|(a, b)| a == b).count();
        let [n_first, old_rest, new_rest] = [n_first, old.len() - n_last, new.len() - n_last].map(count);
        Self { n_first, old_rest, new_rest }
    }

    /// Maps a range to the new version. Returns `None` if its text has changed.
    pub(crate) fn apply(self, range: Range) -> Option<Range> {
        if range.end.line < self.n_first {
            return Some(range);
        }
        let later = |at: Position| Position { line: at.line - self.old_rest + self.new_rest, ..at };
        (range.start.line >= self.old_rest)
            .then(|| Range { start: later(range.start), end: later(range.end) })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(line: u32, character: u32) -> Position {
        Position { line, character }
    }

    #[test]
    fn positions_and_offsets_agree() {
        let text = "a == 1\nb == \"é𝄞x\"\n\nend";
        for (offset_of, expected) in [
            (0, at(0, 0)),
            (7, at(1, 0)),
            (text.find('x').unwrap(), at(1, 9)),
            (text.find("end").unwrap(), at(3, 0)),
            (text.len(), at(3, 3)),
        ] {
            assert_eq!(position(text, offset_of), expected);
            assert_eq!(offset(text, expected), offset_of);
        }
        assert_eq!(offset(text, at(2, 9)), text.find("\nend").unwrap());
        assert_eq!(offset(text, at(9, 0)), text.len());
    }

    #[test]
    fn unchanged_ranges_follow_an_edit() {
        let moved = RangeShift::between("a\nb\nc\nd", "a\nx\ny\nc\nd");
        let line = |line| Range { start: at(line, 0), end: at(line, 1) };
        assert_eq!(moved.apply(line(0)), Some(line(0)));
        assert_eq!(moved.apply(line(1)), None);
        assert_eq!(moved.apply(line(2)), Some(line(3)));
        assert_eq!(moved.apply(line(3)), Some(line(4)));
        let all = Range { start: at(0, 0), end: at(3, 0) };
        assert_eq!(moved.apply(all), None);
    }

    #[test]
    fn duplicated_or_removed_lines_map_at_most_once() {
        let moved = RangeShift::between("a\na\na", "a\na");
        let line = |line| Range { start: at(line, 0), end: at(line, 1) };
        assert_eq!([0, 1, 2].map(|number| moved.apply(line(number)).is_some()), [true, true, false]);
    }
}
