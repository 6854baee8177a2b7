//! Tests that people see unnamed assumptions and theorems by their lines, and programs by their stable names.

use std::path::{Path, PathBuf};

use crate::program::{project, run_in};

const BASE: &str = r"---- MODULE Base ----
EXTENDS Integers
CONSTANT K
ASSUME K \in Nat
====";

const MAIN: &str = r"---- MODULE M ----
EXTENDS Base
CONSTANT N
ASSUME N \in Nat /\ N > 1
VARIABLE x
Init == x = 0
Next == x < N /\ x' = x + 1
Spec == Init /\ [][Next]_x
LEMMA N > 0
THEOREM Spec => [](x \in 0..N /\ x < N + 2)
====";

fn modules(name: &str, main: &str) -> PathBuf {
    project(name, &[("Base.tla", BASE), ("M.tla", main)])
}

fn output(folder: &Path, line: &str) -> String {
    run_in(folder, &line.split(' ').collect::<Vec<_>>()).1
}

/// Asserts that a command prints a text, and internal names only in obligation ids and in the anchors of a page.
fn assert_shows(folder: &Path, line: &str, expected: &str) {
    let text = output(folder, line);
    assert!(text.contains(expected), "{line}:\n{text}");

    for (at, name) in
        ["ASSUME@1", "ASSUME@2", "LEMMA@1", "THEOREM@1"].iter().flat_map(|it| text.match_indices(it))
    {
        let is_anchor = text[..at].ends_with('#') || text[..at].ends_with("id=\"");
        assert!(is_anchor || text[at + name.len()..].starts_with('.'), "{line} shows {name}:\n{text}");
    }
}

#[test]
fn reports_of_a_proof_give_lines() {
    let folder = modules("proved", MAIN);

    for (line, expected) in [
        (
            "M.tla -v --certificate proof",
            "assumptions: the `ASSUME` at line 4 of Base.tla, the `ASSUME` at line 4\n",
        ),
        ("confirm M.tla --certificate proof", "LEMMA at line 9: confirmed"),
        ("vacuity M.tla -v", "conjunct 2 of the `THEOREM` at line 10 follows from conjunct 1 of"),
        ("vacuity M.tla --format short", ": the `LEMMA` at line 9 is not used"),
        ("explain LEMMA@1.1 M.tla", "hypotheses used: the `ASSUME` at line 4\n"),
        ("try M.tla TRUE", "THEOREM at line 10: proved"),
        ("graph M.tla", ">ASSUME at line 4<"),
        ("graph M.tla --of matrix --format dot", "THEOREM at line 10"),
        ("M.tla --format html", "<a href=\"#LEMMA@1\">LEMMA at line 9</a>"),
    ] {
        assert_shows(&folder, line, expected);
    }
}

#[test]
fn reports_of_a_violation_give_lines() {
    let folder = modules("violated", &MAIN.replace(r"x \in 0..N /\ x < N + 2", "x < 1"));

    assert_shows(&folder, "M.tla", "--only THEOREM@1.step.next.1");
    for format in ["human", "short", "github-summary", "html"] {
        assert_shows(&folder, &format!("M.tla --format {format}"), " at line 10 is violated");
    }
}

#[test]
fn json_reports_keep_the_names() {
    let folder = modules("json", MAIN);

    for line in ["M.tla --format json", "graph M.tla --format json", "explain LEMMA@1.1 M.tla --format json"]
    {
        let text = output(&folder, line);
        assert!(text.contains("\"ASSUME@2\"") && !text.contains(" at line 4"), "{line}:\n{text}");
    }
}
