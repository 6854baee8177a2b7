//! Strips a margin that was copied along with a module: line numbers, the `>` of a quotation, or the `+` of a
//! patch.
//!
//! Invariant: the relative columns of the lines are preserved, because bulleted lists depend on alignment.

use std::ops::Range;

/// A text without its margin.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct StrippedText {
    /// The text.
    pub(super) text: String,
    /// The byte range of the margin on the module's first line.
    pub(super) first: Range<usize>,
    /// The number of lines that had a margin.
    pub(super) n_lines: usize,
}

/// Minimum number of lines for a margin; fewer lines could share a prefix by chance.
const MIN_LINES: usize = 3;

/// Replaces the margin of the first module in `text` by spaces, if every non-blank line of it has one.
pub(super) fn without_margin(text: &str) -> Option<StrippedText> {
    let lines: Vec<&str> = text.split_inclusive('\n').collect();
    let first = lines.iter().position(|line| {
        let is_dashes = |word: &str| word.trim_start_matches(['>', '+']).starts_with("----");
        let mut words = line.split_whitespace().skip_while(|word| !is_dashes(word));
        words.next().is_some() && words.next() == Some("MODULE")
    })?;
    let mut before = LinePrefix::of(lines[first])?;
    let mut lengths = vec![before.length];
    for line in &lines[first + 1..] {
        if line.trim().is_empty() {
            lengths.push(0);
            continue;
        }
        let mark = LinePrefix::of(line).filter(|mark| mark.follows(&before))?;
        lengths.push(mark.length);
        before = mark;
        if line[mark.length..].trim_start().starts_with("====") {
            break;
        }
    }
    let n_lines = lengths.iter().filter(|length| **length > 0).count();
    if n_lines < MIN_LINES {
        return None;
    }
    let width = lengths.iter().copied().max().unwrap_or_default();
    let start = lines[..first].iter().map(|line| line.len()).sum();
    let mut bare = StrippedText { text: text[..start].to_owned(), first: start..start + width, n_lines };
    for (line, length) in lines[first..].iter().zip(&lengths) {
        if *length > 0 {
            bare.text.extend(std::iter::repeat_n(' ', width));
        }
        bare.text.push_str(&line[*length..]);
    }
    bare.text.extend(lines[first + lengths.len()..].iter().copied());
    Some(bare)
}

/// The margin of one line: a sign or a line number.
#[derive(Clone, Copy)]
struct LinePrefix {
    sign: Option<char>,
    number: u32,
    length: usize,
}

impl LinePrefix {
    fn of(line: &str) -> Option<Self> {
        let inside = line.trim_start_matches(' ');
        let n_spaces = line.len() - inside.len();
        if let Some(sign) = inside.chars().next().filter(|first| matches!(first, '>' | '+')) {
            return Some(Self { sign: Some(sign), number: 0, length: n_spaces + 1 });
        }
        let n_digits = inside.len() - inside.trim_start_matches(|digit: char| digit.is_ascii_digit()).len();
        let number = inside[..n_digits].parse().ok()?;
        let has_sign = inside[n_digits..].starts_with([':', '.', '|']);
        Some(Self { sign: None, number, length: n_spaces + n_digits + usize::from(has_sign) })
    }

    fn follows(&self, before: &Self) -> bool {
        let is_next = before.number.checked_add(1) == Some(self.number);
        self.sign == before.sign && (self.sign.is_some() || is_next)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn margins_are_stripped() {
        let module = "---- MODULE M ----\nA ==\n  /\\ 1 = 1\n  /\\ 2 = 2\n====\n";
        let with = |margin: &dyn Fn(usize) -> String| -> String {
            let lines = module.lines().enumerate();
            lines.flat_map(|(at, line)| [margin(at), line.to_owned(), "\n".to_owned()]).collect()
        };
        for (text, width) in [
            (with(&|at| format!("{} ", at + 1)), 1),
            (with(&|at| format!("{:>3} ", at + 8)), 3),
            (with(&|at| format!("{}: ", at + 1)), 2),
            (with(&|_| "> ".to_owned()), 1),
            (with(&|_| "+".to_owned()), 1),
        ] {
            let found = without_margin(&text).expect(&text);
            assert_eq!(found.n_lines, 5, "{text}");
            assert_eq!(found.first, 0..width, "{text}");
            let inside: Vec<&str> = found.text.lines().map(str::trim_start).collect();
            assert_eq!(inside, module.lines().map(str::trim_start).collect::<Vec<_>>(), "{text}");
        }
        // Alignment is preserved when the line numbers gain a digit.
        let found = without_margin(&with(&|at| format!("{} ", at + 7))).unwrap();
        let bullets: Vec<usize> = found.text.lines().filter_map(|line| line.find("/\\")).collect();
        assert_eq!(bullets, [5, 4 + 1]);
        assert_eq!(without_margin(module), None);
        assert_eq!(without_margin("1 ---- MODULE M ----\nA == 1\n3 ====\n"), None);
        assert_eq!(without_margin(&with(&|_| format!("{} ", u32::MAX))), None);
    }
}
