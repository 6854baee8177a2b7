//! Checks the pages of the error codes of the parser and the PlusCal translator: the first example has that
//! code. `tests/examples/error_pages.rs` checks its repair.

use lang::ids::Id;
use lang::source::FileId;

const CODES: &[&str] = &[
    "bad-module-header",
    "bracket-left-of-list",
    "misplaced-step",
    "missing-module-end",
    "module-not-found",
    "nesting-too-deep",
    "number-too-long",
    "pluscal-assignment",
    "pluscal-call",
    "pluscal-label",
    "pluscal-name",
    "pluscal-option",
    "pluscal-syntax",
    "precedence-conflict",
    "stale-translation",
    "unclosed-bracket",
    "unexpected-end",
    "unexpected-token",
    "unfinished-proof",
    "unknown-character",
    "unknown-escape",
    "unknown-operator",
    "unopened-bracket",
    "unterminated-comment",
    "unterminated-string",
];

fn codes(text: &str) -> Vec<&'static str> {
    lang::pluscal::parse_modules(FileId::from_index(0), text)
        .diagnostics
        .iter()
        .map(|found| found.code.0)
        .collect()
}

#[test]
fn examples_have_their_codes() {
    for code in CODES {
        let path = format!("{}/../docs/errors/{code}.md", env!("CARGO_MANIFEST_DIR"));
        let page = std::fs::read_to_string(&path).unwrap();
        let examples: Vec<&str> =
            page.split("```pax\n").skip(1).filter_map(|rest| rest.split("```\n").next()).collect();
        assert!(codes(examples[0]).contains(code), "{code}: {:?}", codes(examples[0]));
    }
}
