//! Runs the examples in `tests/constructs` and checks the table in `specs/CONSTRUCTS.md`, which is
//! generated from them.
//!
//! A page has a `## ` heading for each group of constructs and a `### ` heading for each construct, which
//! becomes a row. The example below the heading states its expected verdicts (see [`tests::expectations`]),
//! and running it gives the status of the construct. With `INSTA_UPDATE=always`, which `cargo xtask bless`
//! sets, the table is regenerated.

use std::fmt::Write as _;

use harness::examples::Example;
use tests::expectations::{parse_expectations, run_true_theorems};
use tests::{Setup, assert_up_to_date, blocks, examples, files, read_file, root};
use verdict::theorem::TheoremStatus;

use crate::soundness::tests_of;

const BEGIN: &str = "<!-- constructs: written by `cargo xtask bless` from tests/constructs -->\n";
const END: &str = "<!-- end of constructs -->\n";

pub(crate) fn all() -> Vec<Example> {
    let pages = files(&root().join("tests/constructs"), "md");
    let blocks = pages.iter().flat_map(|(_, path)| blocks(path));
    let mut all: Vec<Example> = blocks.flat_map(|block| tests_of("constructs", block)).collect();
    all.push(Example::new("constructs::the_table_is_up_to_date", the_table_is_up_to_date));
    all
}

/// A construct of the language.
struct Construct {
    group: String,
    title: String,
    /// The prose before the example, joined into one line.
    remark: String,
    example: String,
}

/// Reads the constructs of all pages, in order.
fn constructs() -> Vec<Construct> {
    let mut constructs = Vec::new();
    for (_, path) in files(&root().join("tests/constructs"), "md") {
        let page = read_file(&path);
        for group in page.split("\n## ").skip(1) {
            let (heading, sections) = group.split_once("\n### ").expect("constructs below a group");
            let group = heading.lines().next().unwrap_or_default();
            for section in sections.split("\n### ") {
                let (title, rest) = section.split_once('\n').expect("an example below a construct");
                let remark = rest.split("```pax").next().unwrap_or_default();
                let blocks = examples(rest);
                let [example] = blocks.as_slice() else {
                    panic!("{}: `{title}` has {} examples", path.display(), blocks.len())
                };
                constructs.push(Construct {
                    group: group.to_owned(),
                    title: title.to_owned(),
                    remark: remark.split_whitespace().collect::<Vec<_>>().join(" "),
                    example: example.clone(),
                });
            }
        }
    }
    constructs
}

/// The status of a construct: the error codes that reject its example, or the last phase that accepts it.
fn support_status(construct: &Construct) -> String {
    let refused = parse_expectations(&construct.example).refused;
    if !refused.is_empty() {
        let codes: Vec<String> = refused.iter().map(|code| format!("`{code}`")).collect();
        return codes.join(", ");
    }
    let run = run_true_theorems(&construct.example, &Setup::default());
    let theorems = run.proof.iter().flat_map(|proof| &proof.verdicts.theorems);
    if theorems.into_iter().any(|verdict| verdict.status == TheoremStatus::Proved) {
        return "supported".to_owned();
    }
    let has_facts = run.problem.typed.is_some_and(|typed| !typed.facts.is_empty());
    if has_facts { "sort-checked".to_owned() } else { "parsed".to_owned() }
}

/// Renders a Markdown table for each group.
fn render_tables(constructs: &[Construct]) -> String {
    let mut table = String::new();
    let mut group = "";
    for construct in constructs {
        if construct.group != group {
            group = &construct.group;
            let _ = writeln!(table, "\n| {group} | Status | Notes |\n| --- | --- | --- |");
        }
        let cell = |text: &str| text.replace('|', "\\|");
        let (title, remark) = (cell(&construct.title), cell(&construct.remark));
        let _ = writeln!(table, "| {title} | {} | {remark} |", support_status(construct));
    }
    table.push('\n');
    table
}

fn the_table_is_up_to_date() {
    let path = root().join("specs/CONSTRUCTS.md");
    let page = read_file(&path);
    let (before, rest) = page.split_once(BEGIN).expect("the start marker");
    let (_, after) = rest.split_once(END).expect("the end marker");
    let table = render_tables(&constructs());
    assert_up_to_date(&path, &format!("{before}{BEGIN}{table}{END}{after}"));
}
