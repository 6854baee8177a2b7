//! The guided search: it drops no state, and finds violations that are too deep for the other searches.

use checker::{Confirmation, Limit, Limits, Model, Options, Outcome, Report, Settings, Traversal, check};

use crate::effects::grid;
use crate::learning::random_model;
use crate::{check_both, compile, result_of};

/// The noise hides the last stage from a breadth-first search, and the restarts hide it from random walks.
fn noisy(config: &str) -> Model {
    let body = r#"EXTENDS Integers, TLC
VARIABLES stage, noise
Init == stage = 0 /\ noise = {}
Advance == stage < 25 /\ stage' = stage + 1 /\ UNCHANGED noise
Restart == stage' = 0 /\ UNCHANGED noise
Next == (\E n \in 1..30 : noise' = noise \cup {n} /\ UNCHANGED stage) \/ Advance \/ Restart
Unfinished == stage < 25
Steady == [][stage' < 25]_stage
Shallow == TLCGet("level") < 20"#;
    compile(body, &format!("INIT Init NEXT Next {config}"), &[], Settings::default())
}

fn searching(traversal: Traversal, states: usize) -> Options<'static> {
    Options { traversal, limits: Limits { states, ..Limits::default() }, ..Options::default() }
}

fn assert_found(report: &Report) {
    let Outcome::Violation(violation) = &report.outcome else { panic!("{:?}", report.outcome) };
    assert_eq!((&violation.confirmation, violation.trace.length()), (&Confirmation::Confirmed, 25));
    assert!(report.is_trace_guided);
}

#[test]
fn a_deep_violation_is_found() {
    for config in ["INVARIANT Unfinished", "PROPERTY Steady"] {
        let model = noisy(config);
        assert_found(&check(&model, &searching(Traversal::Guided, 20_000)));
        assert_found(&check_both(
            &model,
            &Options { threads: 2, ..searching(Traversal::Mixed, 600_000) },
            config,
        ));
    }
    let report = check(&noisy("INVARIANT Unfinished"), &searching(Traversal::BreadthFirst, 600_000));
    assert!(matches!(report.outcome, Outcome::Stopped(Limit::States)));
}

#[test]
fn a_guide_changes_no_result_without_a_deep_violation() {
    let deep = Limits { depth: 4, ..Limits::default() };
    let rows = [
        (grid(45, r"Next == \E i \in 1..3 : Step(i)  Inv == x[1] < 45", "INVARIANT Inv"), Limits::default()),
        (noisy("INVARIANT Unfinished"), deep),
        // The guide would reach that level, but its levels are not those of a breadth-first search.
        (noisy("INVARIANT Shallow"), Limits { states: 300_000, ..Limits::default() }),
    ];
    for (model, limits) in rows {
        let [mixed, plain] = [Traversal::Mixed, Traversal::BreadthFirst]
            .map(|traversal| check(&model, &Options { traversal, limits, ..Options::default() }));
        assert_eq!(result_of(&mixed), result_of(&plain));
    }
}

#[test]
fn random_systems_keep_their_verdicts_and_counts() {
    let mut n_compared = 0;
    for seed in 0..110 {
        let (model, text) = random_model(seed);
        // Under a view the states depend on the order, and a guided search checks no liveness.
        if model.task().view.is_some() || !model.task().liveness.is_empty() {
            continue;
        }
        let [guided, plain] =
            [Traversal::Guided, Traversal::BreadthFirst].map(|it| check(&model, &searching(it, 3000)));
        if let Outcome::Violation(violation) = &guided.outcome {
            assert!(!matches!(violation.confirmation, Confirmation::Denied(_)), "{text}");
        }
        if [&guided, &plain].iter().any(|it| matches!(it.outcome, Outcome::Complete))
            && model.task().symmetry.is_none()
        {
            assert_eq!(
                (guided.n_states, guided.n_transitions),
                (plain.n_states, plain.n_transitions),
                "{text}"
            );
        }
        n_compared += 1;
    }
    assert!(n_compared > 30);

    let report =
        check(&grid(12, r"Next == \E i \in 1..3 : Step(i)", ""), &searching(Traversal::Guided, usize::MAX));
    assert!(matches!(report.outcome, Outcome::Complete) && report.n_states == 1728);
}

#[test]
fn a_constraint_on_the_level_hides_no_violation() {
    let body = r#"EXTENDS Integers, TLC
VARIABLE x
Init == x = 0
Next == (x = 0 /\ x' \in {1, 2}) \/ (x = 1 /\ x' = 4) \/ (x \in 2..8 /\ x' = x + 1)
Shallow == TLCGet("level") <= 4
Avoids == x # 6"#;
    let config = "INIT Init NEXT Next INVARIANT Avoids CONSTRAINT Shallow CHECK_DEADLOCK FALSE";
    let model = compile(body, config, &[], Settings::default());
    let report = check(&model, &searching(Traversal::Guided, 1000));
    assert!(matches!(report.outcome, Outcome::Violation(_)), "{report:?}");
}
