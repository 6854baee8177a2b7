//! Tests of the open steps of `paxprove try`, and of the skeleton that it writes for them.

use std::fs;
use std::path::{Path, PathBuf};

use serde_json::Value;

use crate::program::{project, run_in};

const OPEN: &str = include_str!("../../docs/tutorial/steps/Squares.tla");
const FINISHED: &str = include_str!("../../docs/tutorial/steps/SquaresProof.tla");
/// The sorted prover gives up soon.
const TRY: [&str; 4] = ["try", "Squares.tla", "--rlimit", "100000"];

/// The written steps that the tutorial adds to the lemma.
fn written_steps() -> &'static str {
    let start = FINISHED.find("<1>1.").expect("a first step");
    &FINISHED[start..FINISHED.find("<1> QED").expect("a last step")]
}

fn squares(name: &str, module: &str) -> PathBuf {
    project(name, &[("Squares.tla", module)])
}

/// Writes the skeleton, and returns the module with it.
fn with_skeleton(folder: &Path, conjuncts: &[&str]) -> String {
    let (code, text) = run_in(folder, &[&TRY[..], &["--skeleton"], conjuncts].concat());
    assert!(code == 3 && text.contains("its backup is"), "{text}");
    fs::read_to_string(folder.join("Squares.tla")).expect("the module")
}

#[test]
fn the_tutorial_finishes_the_skeleton() {
    let folder = squares("skeleton", OPEN);
    let finished = with_skeleton(&folder, &[]).replace("<1> QED", &format!("{}<1> QED", written_steps()));
    let body = |text: &str| text.split_once("EXTENDS").map(|(_, body)| body.to_owned());
    assert_eq!(body(&finished), body(FINISHED));
    assert_eq!(fs::read_to_string(folder.join("Squares.tla.orig")).expect("a backup"), OPEN);
}

#[test]
fn a_lemma_names_the_action_as_the_next_state_action_does() {
    let nested = r"Act(q, g) == Scale(q, g + 1) \/ \E r \in Tile \ {q} : Copy(q, r)
Next == \E p \in Tile, f \in Nat : Act(p, 2 * f)";
    let next = OPEN.lines().find(|line| line.starts_with("Next")).expect("an action");
    let folder = squares("nested", &OPEN.replace(next, nested));

    let module = with_skeleton(&folder, &["IsFiniteSet({area})"]);
    assert!(module.contains("NEW f \\in Nat,\n         Scale(p, (2 * f) + 1)"), "{module}");
    assert!(
        module.contains("Conjunct1 == IsFiniteSet({area})") && module.contains("/\\ Conjunct1"),
        "{module}"
    );
    assert_eq!(run_in(&folder, &["check", "Squares.tla"]).0, 0);
}

#[test]
fn a_theorem_moves_without_its_neighbors() {
    let crowded = OPEN.replace("THEOREM", "(* A block\n\\* ends *)\n\\* Its own.\nTHEOREM");
    let crowded = crowded.replace("AllSquare)\n", "AllSquare) Three == 1\n  + 2\n");
    let module = with_skeleton(&squares("crowded", &crowded), &[]);

    let order = ["ends *)", "Three == 1\n  + 2", "LEMMA", "\\* Its own.\nTHEOREM"].map(|it| module.find(it));
    assert!(order[0].is_some() && order.is_sorted(), "{module}");
}

#[test]
fn a_lemma_names_the_action_of_an_instance() {
    let base = OPEN.replace("Squares", "Base").replace("THEOREM Safe", "Safe");
    let module = "---- MODULE Squares ----\nEXTENDS Integers\nCONSTANT Tile\nVARIABLE area\nB == INSTANCE Base\n\
                  THEOREM Safe == B!Spec => [](B!TypeOK /\\ B!AllSquare)\n====\n";
    let module = with_skeleton(&project("instance", &[("Base.tla", &base), ("Squares.tla", module)]), &[]);
    assert!(module.contains("B!Next\n  PROVE"), "{module}");
}

#[test]
fn an_unfinished_lemma_proves_nothing() {
    let folder = squares("unfinished", OPEN);
    let module = with_skeleton(&folder, &[]).replace("<1> QED", "<1> QED OMITTED");
    fs::write(folder.join("Squares.tla"), module).expect("the module");
    let (code, text) = run_in(&folder, &TRY);
    assert!(code != 0 && !text.contains("Safe: proved"), "{text}");
}

#[test]
fn explain_has_an_open_step_from_the_cache() {
    let folder = squares("explained", OPEN);
    let cache = ["--cache", "rw", "--cache-dir", "cache"];
    let (_, text) = run_in(&folder, &[&TRY[..], &cache, &["--format", "json"]].concat());
    let report: Value = serde_json::from_str(&text).expect("JSON");
    assert_eq!(report["open_steps"].as_array().map(Vec::len), Some(1), "{text}");

    let id = report["open_steps"][0]["id"].as_str().expect("an id");
    let explain = |id| run_in(&folder, &[&["explain", id, "Squares.tla"], &cache[..]].concat());
    let (code, text) = explain(id);
    assert!(code == 3 && text.contains("PROVE  AllSquare'"), "{text}");
    assert!(explain("open.Copy.AllSquare").1.contains("is not open"));
}

#[test]
fn there_is_no_skeleton_for_a_step_with_a_counterexample() {
    let broken = OPEN.replace("@ * f * f", "@ * f * f - 1");
    let folder = squares("false", &broken);
    let (code, text) = run_in(&folder, &[&TRY[..], &["--skeleton"]].concat());
    assert!(code != 0 && !text.contains("open."), "{text}");
    assert_eq!(fs::read_to_string(folder.join("Squares.tla")).expect("the module"), broken);
}

#[test]
fn an_initial_predicate_without_branches_gets_a_lemma() {
    let module = r"---- MODULE Squares ----
EXTENDS Integers
VARIABLES a, b
Start == a \in Nat /\ b \in Nat /\ a * a = 2 * b * b
THEOREM Zero == Start /\ [][UNCHANGED <<a, b>>]_<<a, b>> => [](a = 0)
====
";
    let module = with_skeleton(&squares("initial", module), &[]);
    assert!(module.contains("ASSUME Start\n  PROVE  a = 0"), "{module}");
}

#[test]
fn a_finished_lemma_may_assume_a_conjunct_about_constants() {
    let folder = squares("constant", OPEN);
    let conjunct = r"\A S \in SUBSET Tile : IsFiniteSet(Tile) => Cardinality(S) <= Cardinality(Tile)";
    let finished =
        with_skeleton(&folder, &[conjunct]).replace("<1> QED", &format!("{}<1> QED", written_steps()));
    fs::write(folder.join("Squares.tla"), finished).expect("a writable folder");

    let (code, text) = run_in(&folder, &["try", "Squares.tla"]);
    assert_eq!(code, 0, "{text}");
}

#[test]
fn a_lemma_assumes_the_configured_mode() {
    let module = r"---- MODULE Squares ----
EXTENDS Integers
CONSTANT Exact
VARIABLE a
Init == a = 0
Next == \E b, c \in Nat : b * b = 2 * c * c /\ a' = IF Exact THEN b ELSE 1
Zero == a = 0
Few == 0..3
====
";
    let config = "INIT Init NEXT Next INVARIANT Zero CONSTANT Exact = TRUE Nat <- Few";
    let module = with_skeleton(&project("mode", &[("Squares.tla", module), ("Squares.cfg", config)]), &[]);
    assert!(module.contains("Hypotheses ==\n  /\\ Exact = TRUE\n"), "{module}");
}

#[test]
fn an_open_step_has_its_place_and_its_own_attempts() {
    let folder = squares("named", OPEN);
    let (_, text) = run_in(&folder, &[&TRY[..], &["--format", "json"]].concat());
    let report: Value = serde_json::from_str(&text).expect("JSON");
    let line = OPEN.lines().position(|line| line.starts_with("Scale(")).expect("the action") + 1;
    assert_eq!(report["open_steps"][0]["place"], format!("Squares.tla:{line}"), "{text}");
    let cells = report["table"].as_array().expect("rows").iter().filter_map(|row| row["cells"].as_array());
    let open: Vec<&Value> = cells.flatten().filter(|cell| cell["status"] != "proved").collect();
    assert!(matches!(open[..], [cell] if cell["branch"] == "Scale" && cell["status"] == "open"), "{text}");

    let id = report["open_steps"][0]["id"].as_str().expect("an id");
    let (code, text) = run_in(&folder, &[&TRY[..], &["--only", id]].concat());
    assert!(code == 3 && text.contains(&format!("  {id} at Squares.tla:{line}\n")), "{text}");
    assert!(!text.contains("no open obligation matches"), "{text}");
}

#[test]
fn a_saved_conjunct_stays_where_it_is() {
    let saved = r"Conjunct1 == \A p \in Tile : \E k \in Nat : area[p] = k * k * 1";
    let folder = squares("saved", &OPEN.replace("THEOREM", &format!("{saved}\nTHEOREM")));
    assert!(with_skeleton(&folder, &[]).contains(saved));
    assert_eq!(run_in(&folder, &["check", "Squares.tla"]).0, 0);
}
