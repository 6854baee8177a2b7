//! Derives the variants in `specs/broken` from the specs that they change, so that they cannot go stale.
//!
//! The header of such a variant ends with `\* from: SPEC` and its edits. An edit is a run of lines `\* - OLD`,
//! which must occur exactly once in the spec, and the lines `\* + NEW` that replace them. A bare `\*` separates
//! two edits. The rest of the file is generated: `cargo xtask bless` writes it.

use std::path::Path;

use harness::examples::Example;
use tests::{assert_up_to_date, files, read_file, root};

pub(crate) fn all() -> Vec<Example> {
    let mut all = vec![Example::new(
        "variants::an_edit_must_match_whole_lines_once",
        an_edit_must_match_whole_lines_once,
    )];
    for (name, path) in files(&root().join("specs/broken"), "pax") {
        let is_derived = read_file(&path).contains("\n\\* from: ");
        assert!(is_derived || !name.starts_with("multipaxos"), "{name} is not derived from its spec");
        if is_derived {
            all.push(Example::new(format!("variants::{name}"), move || {
                is_its_spec_with_the_stated_edits(&path);
            }));
        }
    }
    all
}

/// Splits a module before its `EXTENDS`. The second part begins with a line break.
fn split_header(module: &str) -> (&str, &str) {
    module.split_at(module.find("\nEXTENDS ").expect("a module with `EXTENDS`"))
}

/// The lines of an edit that have this sign, without it, and with a line break before and after each.
fn signed_lines(edit: &str, sign: &str) -> String {
    let mut text = "\n".to_owned();
    for line in edit.lines().filter_map(|line| line.strip_prefix("\\* ")?.strip_prefix(sign)) {
        text.push_str(line.trim_prefix(' '));
        text.push('\n');
    }
    text
}

fn apply_edits(body: &str, edits: &str) -> Result<String, String> {
    let mut body = body.to_owned();
    for edit in edits.split("\n\\*\n") {
        let old = signed_lines(edit, "-");
        let n_matches = body.matches(&old).count();
        if n_matches != 1 {
            return Err(format!("these lines occur {n_matches} times in the spec:{old}"));
        }
        body = body.replace(&old, &signed_lines(edit, "+"));
    }
    Ok(body)
}

fn is_its_spec_with_the_stated_edits(path: &Path) {
    let variant = read_file(path);
    let (header, _) = split_header(&variant);
    let (_, derivation) = header.split_once("\n\\* from: ").expect("`from` in the header");
    let (spec, edits) = derivation.split_once('\n').expect("an edit");
    let spec = read_file(&root().join(format!("specs/{spec}.pax")));
    let body = apply_edits(split_header(&spec).1, edits).unwrap_or_else(|error| panic!("{error}"));
    assert_up_to_date(path, &format!("{header}{body}"));
}

fn an_edit_must_match_whole_lines_once() {
    let body = "\na\nab\nc\nc\n";
    assert_eq!(apply_edits(body, "\\* - a\n\\* + x\n\\*\n\\* - ab").as_deref(), Ok("\nx\nc\nc\n"));
    assert!(apply_edits(body, "\\* - b").is_err());
    assert!(apply_edits("\nc\nd\nc\n", "\\* - c").is_err());
}
