//! Replaces parts of a module, and moves the lines that were aligned with what follows them.
//!
//! The columns of `/\` and `\/` decide where the items of a list end, so a longer or shorter name before a bullet
//! would change the meaning. A line moves with the token above that it is aligned with, or else with the last bullet
//! before its column. This is a guess from the text; the caller compares the syntax trees.

use std::ops::Range;

use lang::pluscal::editing::token_spans;
use lang::source::FileId;

const TAB_COLUMNS: usize = 8;
const BULLETS: [&str; 4] = ["/\\", "\\/", "∧", "∨"];

/// A new text for some bytes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Edit {
    pub(crate) range: Range<usize>,
    pub(crate) text: String,
}

/// The columns of a token before and after the edits.
#[derive(Clone, Copy)]
struct Moved {
    old: usize,
    new: usize,
    is_bullet: bool,
}

/// The text after some edits, which are in order and do not overlap.
pub(crate) fn apply(text: &str, edits: &[Edit]) -> String {
    let mut result = String::new();
    let mut n_copied = 0;
    for Edit { range, text: new } in edits {
        result.extend([&text[n_copied..range.start], new]);
        n_copied = range.end;
    }
    result + &text[n_copied..]
}

/// Adds the changes of indentation that some edits need. Each edit lies within a line.
pub(crate) fn realigned(file: FileId, text: &str, edits: &[Edit]) -> Vec<Edit> {
    let starts: Vec<usize> = token_spans(file, text).iter().map(|it| it.start as usize).collect();
    // The lines that a later one may be aligned with, by increasing indentation.
    let mut open: Vec<Vec<Moved>> = Vec::new();
    let mut result = Vec::new();
    let mut line_start = 0;
    for line in text.split_inclusive('\n') {
        let range = line_start..line_start + line.len();
        line_start = range.end;
        let tokens = &starts
            [starts.partition_point(|it| *it < range.start)..starts.partition_point(|it| *it < range.end)];
        let mut own: Vec<Edit> = edits.iter().filter(|it| range.contains(&it.range.start)).cloned().collect();

        if let Some(&first) = tokens.first() {
            let column = width(&text[range.start..first]);
            open.retain(|above| above[0].old <= column);
            let wanted = open.last().map_or(column, |above| moved_column(above, column));
            if wanted != column {
                let n_kept = text[range.start..first].trim_end_matches([' ', '\t']).len();
                let spaces = " ".repeat(wanted.saturating_sub(width(&line[..n_kept])));
                own.insert(0, Edit { range: range.start + n_kept..first, text: spaces });
            }
            open.pop_if(|above| above[0].old == column);
            open.push(tokens.iter().map(|token| moved(text, range.start..*token, &own)).collect());
        }
        result.extend(own);
    }
    result
}

/// The new column of a line that began at a column, below another line.
fn moved_column(above: &[Moved], column: usize) -> usize {
    let is_anchor = |it: &&Moved| it.old == column || (it.is_bullet && it.old < column);
    let anchor = above.iter().rfind(is_anchor).unwrap_or(&above[0]);
    anchor.new + (column - anchor.old)
}

/// The move of the token that follows the beginning of its line.
fn moved(text: &str, before: Range<usize>, edits: &[Edit]) -> Moved {
    let shifted = |it: &Edit| Edit {
        range: it.range.start - before.start..it.range.end - before.start,
        text: it.text.clone(),
    };
    let earlier: Vec<Edit> = edits.iter().filter(|it| it.range.end <= before.end).map(shifted).collect();
    Moved {
        old: width(&text[before.clone()]),
        new: width(&apply(&text[before.clone()], &earlier)),
        is_bullet: BULLETS.iter().any(|it| text[before.end..].starts_with(it)),
    }
}

fn width(text: &str) -> usize {
    text.chars().fold(
        0,
        |column, it| if it == '\t' { (column + 1).next_multiple_of(TAB_COLUMNS) } else { column + 1 },
    )
}

#[cfg(test)]
mod tests {
    use lang::source::SourceMap;

    use super::*;

    fn renamed(body: &str, old: &str, new: &str) -> String {
        let text = format!("---- MODULE M ----\n{body}\n====");
        let edit = |(start, _)| Edit { range: start..start + old.len(), text: new.to_owned() };
        let edits: Vec<Edit> = text.match_indices(old).map(edit).collect();
        let result = apply(&text, &realigned(SourceMap::default().add("M", ""), &text, &edits));
        result["---- MODULE M ----\n".len()..result.len() - "\n====".len()].to_owned()
    }

    #[test]
    fn aligned_lines_move_and_others_stay() {
        let short = "Op == /\\ \\/ a\n         \\/ Op\n\\* note\n      /\\ IF Op THEN b\n               ELSE c\nNext ==\n    Op";
        let long = "Long == /\\ \\/ a\n           \\/ Long\n\\* note\n        /\\ IF Long THEN b\n                   ELSE c\nNext ==\n    Long";
        assert_eq!(renamed(short, "Op", "Long"), long);
        assert_eq!(renamed(long, "Long", "Op"), short);
    }

    #[test]
    fn a_tab_absorbs_a_small_change() {
        assert_eq!(renamed("Op ==\t/\\ a\n\t/\\ b", "Op", "Opt"), "Opt ==\t/\\ a\n\t/\\ b");
        assert_eq!(
            renamed("Op ==\t/\\ a\n\t/\\ b", "Op", "Option"),
            format!("Option ==\t/\\ a\n{}/\\ b", " ".repeat(16))
        );
    }
}
