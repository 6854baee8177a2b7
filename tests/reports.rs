//! Consistency of text reports: only false theorems are called refuted, and the most useful finding comes
//! first.

use std::time::Duration;

use audit::run::search_status;
use report::text::{Printed, Style, render};
use tests::{Setup, prove, read, verdict_of};
use verdict::exit::ExitStatus;

/// Proves a module and returns its text report and exit status.
fn report(module: &str) -> (String, ExitStatus) {
    let text = format!("---- MODULE Example ----\nEXTENDS Integers\n{module}====\n");
    let setup = Setup { search: Some(Duration::from_secs(60)), rlimit: Some(100_000), ..Setup::default() };
    let run = prove(read("Example.pax", &text, &[]), &setup);
    (
        render(&verdict_of(&run), &Printed::default(), Style { is_colored: false, detail: 1 }),
        search_status(&run),
    )
}

/// Asserts that the fragments occur in `text` in the given order.
fn assert_in_order(text: &str, wanted: &[&str]) {
    let mut from = 0;
    for word in wanted {
        let found = text[from..].find(word);
        from += found.unwrap_or_else(|| panic!("`{word}` is missing or out of order in\n{text}"));
    }
}

const COUNTERS: &str = r"
VARIABLES low, high
Init == low = 0 /\ high = 0
Up == high' = high + 1 /\ UNCHANGED low
Follow == low < high /\ low' = low + 1 /\ UNCHANGED high
Spec == Init /\ [][Up \/ Follow]_<<low, high>>
";

#[test]
fn a_counterexample_to_induction_does_not_refute_the_theorem() {
    // True but not inductive: it depends on `low =< high`, which is not stated.
    let (text, status) = report(&format!("{COUNTERS}THEOREM Never == Spec => [](low # 2 \\/ high # 1)\n"));
    assert_eq!(status, ExitStatus::Undecided, "{text}");
    assert!(!text.to_lowercase().contains("refuted"), "{text}");
    assert_in_order(
        &text,
        &[
            "`Up` does not preserve it",
            "confirmed by the evaluator",
            "strengthen the invariant",
            "NOT PROVED",
        ],
    );
}

#[test]
fn the_action_that_violates_an_invariant_is_named() {
    let leap = COUNTERS.replace("Spec ==", "Leap == low' = high + 1 /\\ UNCHANGED high\nSpec ==");
    let leap = leap.replace("Up \\/", "Leap \\/ Up \\/");
    let theorems = "THEOREM Typed == Spec => [](low \\in Nat /\\ high \\in Nat)\n\
                    THEOREM Ordered == Spec => [](low =< high)\n";
    let (text, status) = report(&format!("{leap}{theorems}"));
    assert_eq!(status, ExitStatus::Refuted, "{text}");
    assert_in_order(&text, &["is violated after 1 step", "after this action", "1. Leap", "REFUTED"]);
    assert!(!text.contains("strengthen the invariant"), "{text}");
}

#[test]
fn false_initial_and_constant_properties_are_refuted() {
    let (text, status) = report(&format!("{COUNTERS}THEOREM Started == Spec => [](high > 0)\n"));
    assert_eq!(status, ExitStatus::Refuted, "{text}");
    let (text, status) = report("CONSTANT n\nASSUME n \\in Nat\nTHEOREM n > 3\n");
    assert_eq!(status, ExitStatus::Refuted, "{text}");
}

#[test]
fn a_counterexample_that_cannot_be_evaluated_is_not_confirmed() {
    let (text, status) = report("Liar[n \\in Nat] == ~Liar[n]\nTHEOREM Paradox == Liar[0] = ~Liar[0]\n");
    assert_eq!(status, ExitStatus::Undecided, "{text}");
    assert!(!text.contains("confirmed by the evaluator"), "{text}");
}

/// Three actions that do not preserve the same conjunct, and a theorem that depends on that conjunct.
const SEVERAL: &str = r"
VARIABLE x
A == x' = x - 1
B == x' = x - 2
C == x' = x - 3
Spec == x = 9 /\ [][A \/ B \/ C]_x
THEOREM Positive == Spec => [](x > 0)
THEOREM Follows == Spec => [](x * x >= x)
";

#[test]
fn one_cause_is_shown_in_full() {
    let (text, status) = report(SEVERAL);
    assert_eq!(status, ExitStatus::Refuted, "{text}");
    assert_eq!(text.matches("error[").count(), 1, "{text}");
    assert_in_order(
        &text,
        &["error[violated]", "refuted: `Positive`", "next: fix the specification", "REFUTED"],
    );
}

#[test]
fn a_forgotten_variable_is_explained_once() {
    let forgotten = COUNTERS.replace(" /\\ UNCHANGED low", "");
    let theorems = "THEOREM First == Spec => [](low >= 0)\nTHEOREM Second == Spec => [](high >= low)\n";
    let (text, status) = report(&format!("{forgotten}{theorems}"));
    assert_ne!(status, ExitStatus::Proved, "{text}");
    assert_eq!(text.matches("error[no-next-value]").count(), 1, "{text}");
    assert_in_order(
        &text,
        &["error[no-next-value]: `First`", "`-v` shows 1 more finding", "not proved: `First`, `Second`"],
    );
}
