//! The two CRC-32 checksums in the `BEGIN TRANSLATION` line, as `pcal.trans` writes and TLC verifies them.
//!
//! `chksum(tla)` covers the text of the translation. `chksum(pcal)` covers the syntax tree of `pcal.trans`,
//! which the submodules rebuild. Invariant: only the options in the file count, since TLC knows no others.

use super::expr::Layout;
use super::options::{Options, Settings};
use super::source::Source;
use super::tree::{AfterCall, Kind, visit_mut};
use super::{labels, parser, rename};

mod lower;
mod render;

/// The names that the checksum of the algorithm may have in the header.
pub(super) const PCAL: &[&str] = &["pcal", "pluscal"];

/// The names that the checksum of the translation may have in the header.
pub(super) const TLA: &[&str] = &["tla", "tla+"];

/// The value of `chksum(tla)`.
pub(super) fn of_translation(translation: &str) -> u32 {
    crc32fast::hash(translation.lines().collect::<String>().as_bytes())
}

/// The value of `chksum(pcal)`, if the algorithm can be parsed.
pub(super) fn of_algorithm(source: &Source<'_>) -> Option<u32> {
    let settings = Settings::new(source, &Options::default()).value;
    let mut algorithm = parser::parse(source, &settings, Layout::Checksum).ok()?;
    if source.is_fair {
        // For every `--fair algorithm`, `pcal.trans` records the checksum of this word.
        return Some(crc32fast::hash(b"fair"));
    }

    labels::add_labels(&mut algorithm, &settings);
    rename::resolve_names(&mut algorithm);
    // `pcal.trans` does not rename the label in `call p(); goto l`.
    for routine in algorithm.procedures.iter_mut().chain(&mut algorithm.processes) {
        visit_mut(&mut routine.body, &mut |statement| {
            if let Kind::Call(_, AfterCall::Goto(label)) = &mut statement.kind {
                let written = &source.text[label.span.start as usize..label.span.end as usize];
                written.trim_matches('"').clone_into(&mut label.text);
            }
        });
    }

    lower::lower(&mut algorithm);
    Some(crc32fast::hash(render::render_algorithm(&algorithm, &settings).as_bytes()))
}
