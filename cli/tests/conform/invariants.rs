//! The invariants of a configuration: a violation is reported only if no behavior that fits the log avoids
//! it.

use serde_json::Value;

use super::{assert_accepted, assert_fails, validate};

const SEATS: &str = r"---- MODULE Example ----
EXTENDS Integers, FiniteSets
CONSTANTS Nodes, Words
VARIABLES seated, paid
Init == seated = {} /\ paid = {}
Pay(g) == paid' = paid \cup {g} /\ UNCHANGED seated
Seat(g) == seated' = seated \cup {g} /\ UNCHANGED paid
Leave(g) == g \in seated /\ seated' = seated \ {g} /\ UNCHANGED paid
Next == \E g \in Nodes : Pay(g) \/ Seat(g) \/ Leave(g)
Paid == seated \subseteq paid
Roomy == Cardinality(seated) < 2
Endless == \A k \in Nat : k >= 0
====
---- CONFIG Example ----
INIT Init NEXT Next INVARIANTS Paid Roomy
====
";

/// Validates a log of steps such as `Seat a`, in which the argument may be left out.
fn check(module: &str, steps: &[&str], options: &[&str]) -> Value {
    let line = |step: &&str| match step.split_once(' ') {
        Some((action, guest)) => format!("{{'action': '{action}', 'args': ['{guest}']}}\n"),
        None => format!("{{'action': '{step}'}}\n"),
    };
    validate(module, &[&steps.iter().map(line).collect::<String>()], options)
}

/// Asserts the exit code, and the violated invariants with their lines.
#[track_caller]
fn assert_violates(report: &Value, code: u8, expected: &[(&str, u64)]) {
    let violated = report["violated_invariants"].as_array().into_iter().flatten();
    let actual: Vec<_> = violated
        .map(|it| (it["name"].as_str().unwrap_or(""), it["at"]["line"].as_u64().unwrap_or(0)))
        .collect();
    assert!(report["exit_code"] == code && actual == expected, "{report:#}");
}

#[test]
fn each_violated_invariant_is_named() {
    assert_accepted(&check(SEATS, &["Pay a", "Seat a"], &[]));
    assert_violates(&check(SEATS, &["Pay a", "Seat b", "Leave b"], &[]), 1, &[("Paid", 2)]);
    assert_violates(&check(SEATS, &["Seat a", "Pay b", "Seat b"], &[]), 1, &[("Paid", 1), ("Roomy", 3)]);
    assert_violates(&check(SEATS, &["Seat a", "Leave b"], &[]), 1, &[("Paid", 1)]);
    assert_accepted(&check(SEATS, &["Seat a", "Seat b"], &["--no-invariants"]));

    let occupied = SEATS.replace("Init == seated = {}", "Init == seated = Nodes");
    assert_violates(&check(&occupied, &["Leave a"], &[]), 1, &[("Paid", 0), ("Roomy", 0)]);
}

#[test]
fn a_behavior_without_a_violation_is_preferred() {
    for guest in ["a", "b"] {
        assert_accepted(&check(SEATS, &["Pay", &format!("Seat {guest}")], &[]));
        assert_accepted(&check(SEATS, &[&format!("Pay {guest}"), "Seat"], &[]));
    }
    assert_accepted(&check(SEATS, &["Seat a"], &["--unlogged", "Pay"]));
}

#[test]
fn a_later_line_can_show_an_earlier_violation() {
    assert_violates(&check(SEATS, &["Pay a", "Seat", "Pay b", "Leave b"], &[]), 1, &[("Paid", 2)]);

    let report = check(SEATS, &["Leave a"], &["--unlogged", "Seat"]);
    assert_eq!(report["violated_invariants"][0]["is_unlogged"], true, "{report:#}");
}

#[test]
fn a_violation_that_does_not_fit_the_log_is_not_reported() {
    let report = check(SEATS, &["Pay a", "Seat", "Leave", "Leave"], &[]);
    assert_violates(&report, 1, &[]);
    assert_fails(&report, 1, 4, "g \\in seated");
}

#[test]
fn a_violation_after_an_incomplete_search_is_undecided() {
    let unbounded = SEATS.replace("\\E g \\in Nodes", "\\E g \\in Nat");
    let log = "{'action': 'Pay', 'meta': 1, 'updates': [{'var': 'paid', 'op': 'add', 'value': 1}]}\n\
               {'action': 'Seat', 'args': [2]?}";
    assert_violates(&validate(&unbounded, &[&log.replace('?', "")], &[]), 3, &[("Paid", 2)]);

    let complete = log.replace('?', ", 'state': {'seated': [2], 'paid': [1]}");
    assert_violates(&validate(&unbounded, &[&complete], &[]), 1, &[("Paid", 2)]);
}

#[test]
fn an_invariant_without_a_value_is_undecided() {
    let report = check(&SEATS.replace("INVARIANTS", "INVARIANTS Endless"), &["Pay a"], &[]);
    assert_eq!((&report["verdict"], &report["exit_code"]), (&"undecided".into(), &3.into()));
    assert_eq!(report["unsettled_invariants"], serde_json::json!(["Endless"]));
}

/// In a large set, only the new elements are tested, unless the step can falsify the formula for an old one.
#[test]
fn a_step_that_falsifies_an_old_element_is_found() {
    let rows = [
        (r"g \in paid", "Seat", 500),
        (r"g \in paid", "Refund", 7),
        (r"g + 493 \notin paid", "Pay", 500),
        (r"g + 493 \in paid => FALSE", "Pay", 500),
        (r"IF g + 493 \in paid THEN FALSE ELSE g > 0", "Pay", 500),
        (r"\A other \in paid : other < g + 200", "Pay", 500),
        (r"Cardinality({other \in paid : other >= g}) <= 80", "Pay", 500),
        (r"paid \subseteq 1..g + 200", "Pay", 500),
        (r"(g + 493 \in paid) = FALSE", "Pay", 500),
    ];
    let line = |action: &str, guest: u32| format!("{{'action': '{action}', 'args': [{guest}]}}\n");
    let start: String = (1..=80).flat_map(|guest| [line("Pay", guest), line("Seat", guest)]).collect();

    for (formula, action, guest) in rows {
        let next =
            "Refund(g) == paid' = paid \\ {g} /\\ UNCHANGED seated\nNext == \\E g \\in Nat : Refund(g) \\/";
        let module = SEATS.replace(r"Next == \E g \in Nodes :", next).replace("Paid Roomy", "Paid");
        let module = module.replace(r"seated \subseteq paid", &format!(r"\A g \in seated : {formula}"));
        assert_violates(
            &validate(&module, &[&(start.clone() + &line(action, guest))], &[]),
            1,
            &[("Paid", 161)],
        );
    }
}
