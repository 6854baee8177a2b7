//! `paxprove explain ID FILE`: explanations for each kind of obligation and each proof method, and for
//! obligations that are not proved.

use std::path::Path;
use std::time::Duration;

use budget::stop::Stop;
use cli::args::ExplanationFormat;
use cli::commands::Output;
use describe::explanation::find::{LookupError, find_obligation};
use project::load::load_text;
use report::text::Style;
use sorted_prover::decomposed::{PLAIN, TRAILS, decompose};
use sorted_prover::solving::Solving;
use tests::{local_solving, read_file, request, root};
use vcgen::print;
use vcgen::trail::Rule;

/// Returns the explanation of the obligation that `id` selects, with times removed.
fn explain_obligation(file: &str, id: &str, format: ExplanationFormat, detail: u8) -> Output {
    let loaded =
        load_text(file, read_file(&root().join(file)), &[root().join("specs")]).expect("readable files");
    let decomposed = decompose(problem::pose(Path::new(file), loaded), TRAILS);
    assert!(!decomposed.problem.has_errors(), "{file}: {:?}", decomposed.problem.diagnostics);
    let tree = &decomposed.decomposition.as_ref().expect("a decomposition").tree;
    let obligation_idx =
        find_obligation(tree, id).unwrap_or_else(|decomposed| panic!("{file}: {id}: {decomposed:?}"));
    let stop = Stop::default();
    let solving = Solving { search: Some(Duration::from_secs(60)), ..local_solving(&stop) };
    let style = Style { is_colored: false, detail };
    let Output { text, status } = cli::commands::explain::explain_obligation(
        decomposed,
        obligation_idx,
        &solving,
        &request(),
        format,
        style,
    )
    .expect("no I/O errors");
    let timeless = |line: &str| match line.rsplit_once(", ") {
        Some((cost, time)) if line.starts_with("  cost: ") && time.ends_with(" s") => cost.to_owned(),
        _ => line.to_owned(),
    };
    let text = text.lines().map(timeless).collect::<Vec<_>>().join("\n");
    Output { text: text.replace(&format!("{}/", root().display()), ""), status }
}

const SMALL: &str = "tests/explanations/Small.pax";

/// One example per obligation kind and proof method: snapshot name, file, id and exit code.
const EXAMPLES: [(&str, &str, &str, u8); 14] = [
    ("initiation", SMALL, "Types.init.TypeOK.1", 0),
    ("frame", SMALL, "Types.step.Rise.TypeOK.1", 0),
    ("nothing_new", SMALL, "Types.step.Forget.TypeOK.1", 0),
    ("increment", SMALL, "Bound.step.Send.Bounded.old", 0),
    ("rewriting", SMALL, "Bound.step.Send.Bounded.new", 0),
    ("known_before", SMALL, "Bound.step.Rise.Bounded", 0),
    ("z3", SMALL, "Types.step.Send.TypeOK.1.new", 0),
    ("induction", SMALL, "Grows.induction.step.1", 0),
    ("termination", SMALL, "Sum.terminates.1.1", 0),
    ("refuted", SMALL, "Wrong.step.Send.Low.new", 1),
    ("vacuity", SMALL, "Bound.vacuity.Send", 0),
    ("implication", "specs/paxos.pax", "VotedInv.1", 0),
    ("simulation", "specs/lamport_paxos.pax", "Refinement.step.Phase2b.V!VoteFor.5", 0),
    ("continuity", "specs/lamport_paxos.pax", "Invariance.step.Phase2b.continuity.V!VotedFor", 0),
];

#[test]
fn each_obligation_kind_and_proof_method_is_explained() {
    for (name, file, id, code) in EXAMPLES {
        let Output { text, status } = explain_obligation(file, id, ExplanationFormat::Human, 1);
        insta::with_settings!({ snapshot_path => "explanations", prepend_module_to_snapshot => false, omit_expression => true }, {
            insta::assert_snapshot!(name, text);
        });
        assert_eq!(status.code(), code, "{name}");
    }
}

#[test]
fn verbose_output_is_not_truncated() {
    let Output { text, .. } =
        explain_obligation(SMALL, "Types.step.Send.TypeOK.1.new", ExplanationFormat::Human, 2);
    assert!(!text.contains("...") && !text.contains("`-v`"), "{text}");
    let Output { text: less, .. } =
        explain_obligation(SMALL, "Types.step.Send.TypeOK.1.new", ExplanationFormat::Human, 1);
    assert!(text.lines().count() > less.lines().count());
}

#[test]
fn json_output_contains_the_explanation() {
    let Output { text, .. } =
        explain_obligation(SMALL, "Bound.step.Send.Bounded.old", ExplanationFormat::Json, 1);
    let json: serde_json::Value = serde_json::from_str(&text).expect("JSON");
    assert_eq!(json["schema_version"], 1);
    assert_eq!(json["id"], "Bound.step.Send.Bounded.old");
    assert_eq!(json["verdict"], "proved");
    assert_eq!(json["closing"]["means"], "increment");
    assert_eq!(json["without"][0]["label"], "Bounded");
    assert_eq!(json["without"][0]["found"], "fails");
    let steps = json["came_about"]["steps"].as_array().expect("steps");
    assert!(steps.iter().any(|step| step["rule"] == "case old: an element of the set before the step"));
    assert_eq!(steps.last().expect("a step")["after"], "TRUE");
}

#[test]
fn a_trail_ends_in_the_goal() {
    for file in [SMALL, "specs/paxos.pax", "specs/voting.pax", "specs/lamport_paxos.pax"] {
        let loaded =
            load_text(file, read_file(&root().join(file)), &[root().join("specs")]).expect("readable files");
        let decomposed = decompose(problem::pose(Path::new(file), loaded), TRAILS);
        let decomposition = decomposed.decomposition.expect("a decomposition");
        let mut n_ended = 0;
        for (idx, trail) in &decomposition.tree.trails {
            let obligation = &decomposition.tree.obligations[*idx];
            let mut goals = trail.moves.iter().filter(|trail_move| !trail_move.rule.is_equation());
            let Some(last) = goals.next_back() else { continue };
            let goal = print::formula(&decomposition.program, &obligation.goal);
            let is_last = |rules: &[Rule]| rules.contains(&last.rule);
            let end = if is_last(&[Rule::Frame]) {
                &last.after
            } else if is_last(&[Rule::Hypothesis, Rule::Cases, Rule::Contradiction]) {
                &last.before
            } else {
                // The remaining transformations only rewrite subformulas of the goal.
                continue;
            };
            let ends = print::formula(&decomposition.program, end);
            assert_eq!(ends, goal, "{}", obligation.id);
            n_ended += 1;
        }
        assert!(n_ended > 0, "{file}");
    }
}

#[test]
fn ambiguous_and_unknown_ids_are_reported() {
    let loaded = load_text(SMALL, read_file(&root().join(SMALL)), &[]).expect("readable files");
    let decomposed = decompose(problem::pose(Path::new(SMALL), loaded), PLAIN);
    let tree = decomposed.decomposition.expect("a decomposition").tree;
    assert!(matches!(find_obligation(&tree, "Bound.step.Send"), Err(LookupError::Ambiguous(_, 2..))));
    let Err(LookupError::NoMatch(near)) = find_obligation(&tree, "Bound.step.Sent.Bounded") else {
        panic!("none")
    };
    assert!(!near.is_empty() && near.iter().all(|id| id.starts_with("Bound.step.Sen")), "{near:?}");
}
