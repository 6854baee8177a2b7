//! Random walks by instances of actions, on the closures and in batches.

use checker::{
    Confirmation, Corruption, ErrorKind, Learning, Limits, Options, Outcome, Settings, Stepping,
    ViolationKind, Walks, check,
};

use crate::effects::grid;
use crate::learning::random_model;
use crate::{check_both, compile};

fn walking(count: u64, depth: usize) -> Options<'static> {
    let walks = Some(Walks { count, seed: 1 });
    let limits = Limits { depth, ..Limits::default() };
    Options { walks, limits, stepping: Stepping::Instance, ..Options::default() }
}

#[test]
fn random_systems_agree() {
    let mut n_learned = 0;
    let mut n_findings = 0;
    for seed in 0..110 {
        let (model, text) = random_model(seed);
        let report = check_both(&model, &Options { threads: 1 + seed % 2, ..walking(70, 12) }, &text);
        n_learned += usize::from(2 * report.effort.n_learned > report.n_states);
        n_findings += usize::from(report.trace().is_some());
    }
    assert!(n_learned > 40 && n_findings > 5, "{n_learned} learned, {n_findings} with findings");
}

#[test]
fn a_step_generates_the_successors_by_one_instance() {
    let definitions =
        r"Next == \E i \in 1..3, j \in 1..50 : x' \in {[x EXCEPT ![i] = j], [x EXCEPT ![i] = -j]}";
    let report = check_both(&grid(0, definitions, ""), &walking(200, 10), definitions);
    assert_eq!((report.n_transitions, report.progress.n_generated), (2000, 4001));
}

/// With a choice among the actions, `Rare` would have half of the steps.
#[test]
fn each_instance_is_equally_likely() {
    let definitions =
        r"Rare == x' = x  Common(j) == x' = [x EXCEPT ![1] = j]  Next == Rare \/ \E j \in 1..9 : Common(j)";
    let report = check(&grid(0, definitions, ""), &walking(1000, 10));
    let rare = report.coverage.iter().find(|it| it.action == "Rare").unwrap();
    assert!((900..1100).contains(&rare.n_transitions), "{rare:?}");
}

#[test]
fn a_step_tries_every_instance_before_a_walk_ends() {
    let body = r"EXTENDS Integers
VARIABLE x
Init == x = 0
Go(j) == x < 30 /\ x' = (IF j = x THEN x + 1 ELSE -1)
Next == \E j \in 0..59 : j % 2 = x % 2 /\ Go(j)
Inside == x >= 0";
    let model =
        compile(body, "INIT Init NEXT Next CONSTRAINT Inside CHECK_DEADLOCK TRUE", &[], Settings::default());
    let Outcome::Violation(violation) = check_both(&model, &walking(5, 100), body).outcome else {
        panic!("no deadlock")
    };
    assert_eq!(
        (violation.kind, &violation.confirmation),
        (ViolationKind::Deadlock, &Confirmation::Confirmed)
    );
    assert_eq!(violation.trace.steps[30].label.to_string(), "Next, j = 29");
}

#[test]
fn the_first_walk_with_a_violation_is_reported() {
    let definitions = r"Next == \E i \in 1..3 : Step(i)  Even == x[1] < x[2] + x[3] + 9";
    for threads in 1..4 {
        let report = check_both(
            &grid(30, definitions, "INVARIANT Even"),
            &Options { threads, ..walking(5000, 30) },
            definitions,
        );
        assert!(
            matches!(report.outcome, Outcome::Violation(_)) && report.progress.n_walks > 100,
            "{report:?}"
        );
    }
}

#[test]
fn the_audit_finds_a_wrong_diagram() {
    let definitions = r"Next == \E i \in 1..3 : Step(i)  Low == x[1] + x[2] + x[3] < 10";
    for corruption in [Corruption::LostSuccessor, Corruption::TrueFormulas] {
        let options = Options { learning: Learning::Corrupted(corruption), ..walking(100, 20) };
        let outcome = check(&grid(30, definitions, "CONSTRAINT Low"), &options).outcome;
        assert!(
            matches!(&outcome, Outcome::EvaluationError(error, _) if error.kind == ErrorKind::Internal),
            "{outcome:?}"
        );
    }
}
