//! Puts a translation into the text of its file.
//!
//! Invariant: only the lines between the markers and the digits of the checksums change, or else lines are
//! added after the comment of the algorithm. New lines end as the line before them does.

use std::ops::Range;

use super::checksum;
use super::errors::{Fallible, SYNTAX};
use super::lexer::span_of;
use super::source::Source;
use super::translation::Translation;
use crate::diag::Diagnostic;

const ADD_MARKERS: &str =
    "put the lines `\\* BEGIN TRANSLATION` and `\\* END TRANSLATION` where the translation belongs";

/// The new text of a file. `original` is the text of `source` with its original line ends.
pub(super) fn splice(original: &str, source: &Source<'_>, translation: &Translation) -> Fallible<String> {
    let text = &translation.generated.text;
    let pcal = checksum::of_algorithm(source).unwrap_or_default();
    let tla = checksum::of_translation(text);

    let mut edits: Vec<(Range<usize>, String)> = Vec::new();
    if let Some(header) = &source.header {
        edits.push((replaced_range(source, header, translation)?, text.clone()));
        for (subjects, value) in [(checksum::PCAL, pcal), (checksum::TLA, tla)] {
            edits.extend(source.recorded_checksum(subjects).map(|digits| (digits, format!("{value:x}"))));
        }
    } else {
        let at = insertion_offset(source)?;
        let header = format!("BEGIN TRANSLATION (chksum(pcal) = \"{pcal:x}\" /\\ chksum(tla) = \"{tla:x}\")");
        edits.push((at..at, format!("\\* {header}\n{text}\\* END TRANSLATION\n")));
    }

    let mut result = original.to_owned();
    edits.sort_by_key(|(range, _)| range.start);
    for (range, new) in edits.into_iter().rev() {
        let [start, end] = [range.start, range.end].map(|offset| original_offset(original, offset));
        let line_end = ["\r\n", "\r"].into_iter().find(|line_end| original[..start].ends_with(line_end));
        result.replace_range(start..end, &new.replace('\n', line_end.unwrap_or("\n")));
    }
    Ok(result)
}

/// The lines of the old translation.
fn replaced_range(
    source: &Source<'_>,
    header: &Range<usize>,
    translation: &Translation,
) -> Fallible<Range<usize>> {
    let line = source.text[header.clone()].trim_end();
    let at = span_of(source.file, header.start..header.start + line.len());
    let (message, help) = match source.written.clone() {
        None => {
            ("no `END TRANSLATION` line follows this line", "add `\\* END TRANSLATION` after the translation")
        }
        Some(old)
            if (source.keyword.start as usize) < old.end && old.start < translation.span.end as usize =>
        {
            ("the translation would replace a part of the algorithm", "move this line below the algorithm")
        }
        Some(old) => return Ok(old),
    };
    Err(Diagnostic::error(SYNTAX, message, at, "").help(help).into())
}

/// The start of the line after the comment of the algorithm.
fn insertion_offset(source: &Source<'_>) -> Fallible<usize> {
    let error = |message: &str, at, help| Box::new(Diagnostic::error(SYNTAX, message, at, "").help(help));
    let Some(end) = source.comment_end() else {
        return Err(error(
            "the algorithm is not inside a comment",
            source.keyword,
            "put it between `(*` and `*)`",
        ));
    };
    let modules = crate::parse::parse_all(source.file, source.text).value;
    if !modules.iter().any(|module| (module.span.start..module.span.end).contains(&source.keyword.start)) {
        return Err(error("the algorithm is not inside a module", source.keyword, ADD_MARKERS));
    }

    let line = source.text[end..].split_inclusive('\n').next().unwrap_or_default();
    let rest = line.trim();
    if !line.ends_with('\n') || !rest.is_empty() && !rest.starts_with("\\*") {
        let at = span_of(source.file, end - "*)".len()..end);
        return Err(error(
            "the comment of the algorithm does not end its line",
            at,
            "break the line after `*)`",
        ));
    }
    Ok(end + line.len())
}

/// The offset in `original` that corresponds to an offset in the text in which each `\r\n` is one `\n`.
fn original_offset(original: &str, offset: usize) -> usize {
    let pairs = original.match_indices("\r\n").enumerate();
    offset + pairs.take_while(|(n_earlier, (at, _))| at - n_earlier < offset).count()
}
