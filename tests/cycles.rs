//! False twins for circular proofs. Source order does not prevent these: a derivation may assume any theorem.

use audit::run::Run;
use tests::{Setup, prove, read, render_run};
use vcgen::decompose::{Approach, Decomposition, Extras, Premises};
use vcgen::step_limit::StepLimit;
use verdict::theorem::TheoremStatus;

fn module(body: &str) -> String {
    format!("---- MODULE M ----\nEXTENDS Integers, Sequences\n{body}\n====\n")
}

fn proved(run: &Run) -> Vec<bool> {
    let proof = run.proof.as_ref().unwrap_or_else(|| panic!("{}", render_run(run)));
    assert!(proof.verdicts.internal.is_empty(), "{}", render_run(run));
    proof.verdicts.theorems.iter().map(|it| it.status == TheoremStatus::Proved).collect()
}

/// Which of a module's two theorems are proved if the first assumes the second and, in a cycle, the second assumes
/// the first. The module has no other facts.
fn proved_backward(body: &str, is_cycle: bool) -> Vec<bool> {
    let mut decomposed = read("M.tla", &module(body), &[]);
    let typed = decomposed.problem.typed.as_ref().expect("the module has no errors");
    let mut decomposition = Decomposition::new(typed, StepLimit::default(), Extras::default()).value;
    for (fact, statements) in [(0, vec![1]), (1, Vec::from_iter(is_cycle.then_some(0)))] {
        let premises = Premises { statements, ..Premises::default() };
        decomposition.derive_theorem(fact, premises, &Approach::default()).expect("it is not canceled");
    }

    decomposed.decomposition = Some(decomposition);
    proved(&prove(decomposed, &Setup { may_redecompose: false, may_retry: false, ..Setup::default() }))
}

fn proved_by_search(body: &str) -> Vec<bool> {
    proved(&prove(read("M.tla", &module(body), &[]), &Setup::default()))
}

const COUNTER: &str = r"VARIABLES x, y
Spec == x = 0 /\ y = 0 /\ [][x' = x + STEP /\ y' = x]_<<x, y>>
THEOREM First == Spec => [](y \in Int /\ y >= 0)
THEOREM Second == Spec => [](x \in Int /\ x >= 0)";

#[test]
fn a_theorem_may_use_a_later_one() {
    let body = COUNTER.replace("STEP", "1");
    assert_eq!(proved_backward(&body, false), [true, true]);
    assert_eq!(proved_by_search(&body), [true, true]);

    let twin = COUNTER.replace("STEP", "(0 - 1)");
    assert_eq!(proved_backward(&twin, false), [false, false]);
    assert_eq!(proved_by_search(&twin), [false, false]);
}

#[test]
fn two_theorems_do_not_prove_each_other() {
    let invariants = r"VARIABLE x
Spec == x = 0 /\ [][x' = x + 1]_x
THEOREM First == Spec => [](x < 5)
THEOREM Second == Spec => [](x =< 4)";
    let lemmas = r"CONSTANT n
THEOREM First == n + 0 < 5
THEOREM Second == n + 0 =< 4";

    for body in [invariants, lemmas] {
        assert_eq!(proved_backward(body, true), [false, false], "{body}");
        assert_eq!(proved_by_search(body), [false, false], "{body}");
    }
}

/// Each theorem holds if `Head` is defined, which only the other one shows.
#[test]
fn well_definedness_does_not_close_a_cycle() {
    let body = r"VARIABLES queue, last
Spec == queue = <<1>> /\ last = 1 /\ [][queue' = NEXT /\ last' = Head(queue)]_<<queue, last>>
THEOREM First == Spec => [](last \in Int /\ queue # <<>>)
THEOREM Second == Spec => [](queue \in Seq(Int) /\ Len(queue) > 0)";
    assert_eq!(proved_by_search(&body.replace("NEXT", "Append(Tail(queue), last)")), [true, true]);

    let twin = body.replace("NEXT", "Tail(queue)");
    assert_eq!(proved_backward(&twin, true), [false, false]);
    assert_eq!(proved_by_search(&twin), [false, false]);
}

/// The equation of a recursion that does not end is contradictory, and so proves that it ends.
#[test]
fn termination_does_not_close_a_cycle() {
    let body = r"RECURSIVE Down(_)
Down(n) == IF n =< 0 THEN 0 ELSE 1 + Down(ARGUMENT)
THEOREM First == Down(1) = 1
THEOREM Second == Down(1) + 1 = 2";
    assert_eq!(proved_by_search(&body.replace("ARGUMENT", "n - 1")), [true, true]);

    let twin = body.replace("ARGUMENT", "IF n > 1 THEN n - 1 ELSE n");
    assert_eq!(proved_backward(&twin, true), [false, false]);
    assert_eq!(proved_by_search(&twin), [false, false]);
}
