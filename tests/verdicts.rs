//! Situations that could be mistaken for success, and the exit code that each must produce.

use std::fs;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use audit::run::search_status;
use solver::backend::{Answer, Backend, SolverError, UnknownReason};
use solver::model::Model;
use solver::scripted::Scripted;
use solver::worker::{Subprocess, WorkerCommand};
use tests::{Setup, prove, read, render_run, root};
use verdict::theorem::TheoremStatus;

/// Two theorems, neither of which rewriting alone proves.
const MODULE: &str = "---- MODULE Example ----
EXTENDS Integers
CONSTANT N
ASSUME Large == N > 10
LEMMA Positive == N > 0
LEMMA Apart == N + 1 > 5
====
";

/// Checks the exit code with a backend that returns `answer` for every query except vacuity checks.
fn check_answer(answer: &Result<Answer, SolverError>, code: u8) {
    let make = |_| -> Box<dyn Backend + Send> {
        Box::new(Scripted::default().when(|_, stage| stage.tier != u8::MAX, answer.clone()))
    };
    let run = prove(read("Example.pax", MODULE, &[]), &Setup { make_backend: &make, ..Setup::default() });
    assert_eq!(search_status(&run).code(), code, "{answer:?}:\n{}", render_run(&run));
    let verdicts = run.proof.expect("a proof attempt").verdicts;
    assert_eq!(verdicts.is_verified(), code == 0);
}

/// Checks the exit code and the status of each theorem, using Z3.
fn check(text: &str, only: &[&str], code: u8, statuses: &[TheoremStatus]) {
    let run = prove(read("Example.pax", text, &[]), &Setup { only, ..Setup::default() });
    assert_eq!(search_status(&run).code(), code, "{text}\n{}", render_run(&run));
    let verdicts = run.proof.map(|proof| proof.verdicts);
    let found = verdicts.iter().flat_map(|verdicts| &verdicts.theorems).map(|verdict| verdict.status.clone());
    assert_eq!(found.collect::<Vec<_>>(), statuses, "{text}");
    let is_verified = verdicts.is_some_and(|verdicts| verdicts.is_verified());
    assert_eq!(is_verified, code == 0 && only.is_empty(), "{text}");
}

fn module(body: &str) -> String {
    format!("---- MODULE Example ----\nEXTENDS Integers\nCONSTANT N\n{body}\n====\n")
}

fn blocked(on: &str) -> TheoremStatus {
    TheoremStatus::Blocked { on: vec![on.to_owned()] }
}

#[test]
fn unsat_is_the_only_answer_that_proves() {
    check_answer(&Ok(Answer::Unsat { core: vec!["goal".to_owned()] }), 0);
    check_answer(&Ok(Answer::Sat(Model::default())), 3);
    for reason in [
        UnknownReason::ResourceLimit,
        UnknownReason::Timeout,
        UnknownReason::Memory,
        UnknownReason::Incomplete("(incomplete quantifiers)".to_owned()),
        UnknownReason::Interrupted,
        UnknownReason::SolverDied("signal: 9".to_owned()),
    ] {
        check_answer(&Ok(Answer::Unknown(reason)), 3);
    }
}

#[test]
fn a_solver_error_proves_nothing() {
    let spawn = SolverError::Spawn { program: "x".to_owned(), problem: "not found".to_owned() };
    check_answer(&Err(spawn), 3);
    check_answer(&Err(SolverError::IllFormed("x".to_owned())), 70);
    check_answer(&Err(SolverError::Internal("x".to_owned())), 70);
}

#[test]
fn unknown_labels_in_a_core_are_an_internal_error() {
    check_answer(&Ok(Answer::Unsat { core: vec!["stranger".to_owned()] }), 70);
}

#[test]
fn a_worker_that_dies_proves_nothing() {
    for program in ["false", "true", "cat", "/nonexistent"] {
        let command = WorkerCommand { program: program.into(), args: Vec::new() };
        let make = |_| -> Box<dyn Backend + Send> {
            Box::new(Subprocess::new(command.clone(), Arc::new(AtomicBool::new(false))))
        };
        let run = prove(read("Example.pax", MODULE, &[]), &Setup { make_backend: &make, ..Setup::default() });
        assert_eq!(search_status(&run).code(), 3, "{program}:\n{}", render_run(&run));
    }
}

#[test]
fn an_interrupted_run_proves_nothing() {
    let run = prove(read("Example.pax", MODULE, &[]), &Setup { is_stopped: true, ..Setup::default() });
    assert_eq!(search_status(&run).code(), 3, "{}", render_run(&run));
}

#[test]
fn an_empty_selection_is_not_a_success() {
    check(MODULE, &["Nothing"], 4, &[TheoremStatus::NotSelected, TheoremStatus::NotSelected]);
}

#[test]
fn a_module_without_theorems_is_not_a_success() {
    check(&module("ASSUME N > 3"), &[], 4, &[]);
}

#[test]
fn a_partial_selection_does_not_verify_the_module() {
    check(MODULE, &["Positive"], 0, &[TheoremStatus::Proved, TheoremStatus::NotSelected]);
    check(MODULE, &["Positive*"], 0, &[TheoremStatus::Proved, TheoremStatus::NotSelected]);
}

#[test]
fn depending_on_an_unselected_lemma_is_partial() {
    let text = module("ASSUME A == N > 10\nLEMMA First == N > 8\nLEMMA Second == N > 6\n  BY ONLY First");
    check(&text, &["Second"], 0, &[TheoremStatus::NotSelected, TheoremStatus::Partial]);
}

/// A step can make `Chosen(v)` true. The prover tries the false lemma that it stays false, and must not rely
/// on that lemma when only one obligation is selected.
#[test]
fn a_selected_obligation_cannot_use_a_false_generated_lemma() {
    let text = r"---- MODULE Example ----
CONSTANTS Node, Value, Quorum, None
ASSUME (\A Q \in Quorum : Q \subseteq Node /\ Q # {}) /\ None \notin Value
VARIABLE vote
Chosen(v) == \E Q \in Quorum : \A n \in Q : vote[n] = v
Next == \E n \in Node, v \in Value : vote[n] = None /\ vote' = [vote EXCEPT ![n] = v]
Spec == vote = [n \in Node |-> None] /\ [][Next]_vote
THEOREM Never == Spec => [](vote \in [Node -> Value \cup {None}] /\ \A v \in Value : ~ Chosen(v))
====
";
    let run =
        prove(read("Example.pax", text, &[]), &Setup { only: &["Never.step.next.2"], ..Setup::default() });
    assert_eq!(search_status(&run).code(), 3, "{}", render_run(&run));
}

#[test]
fn an_omitted_proof_is_an_assumption() {
    check(&module("LEMMA First == N > 8\n  PROOF OMITTED"), &[], 3, &[TheoremStatus::Assumed]);
}

#[test]
fn depending_on_an_omitted_proof_is_blocked() {
    let text = module(
        "LEMMA First == N > 8\n  PROOF OMITTED\nLEMMA Second == N > 6\nLEMMA Third == N > 4\n  BY ONLY Second",
    );
    check(&text, &[], 3, &[TheoremStatus::Assumed, blocked("First"), blocked("Second")]);
}

#[test]
fn depending_on_an_unproved_lemma_is_blocked() {
    let text = module("LEMMA First == N > 8\nLEMMA Second == N > 6");
    check(&text, &[], 3, &[TheoremStatus::NotProved(1), blocked("First")]);
}

#[test]
fn an_unproved_lemma_blocks_only_its_users() {
    let text = module("ASSUME A == N > 10\nLEMMA First == N > 12\nLEMMA Second == N > 6\n  BY ONLY A");
    check(&text, &[], 3, &[TheoremStatus::NotProved(1), TheoremStatus::Proved]);
}

#[test]
fn a_tuple_length_inferred_from_another_theorem_is_listed() {
    let length = "LEMMA Length == <<N[1]>> \\in {N} \\/ TRUE\nLEMMA First == N[1] \\in Int";
    let run = prove(read("Example.pax", &module(length), &[]), &Setup::default());
    assert_eq!(search_status(&run).code(), 0);
    let assumed = &run.problem.typed.as_ref().expect("no errors").implicit_assumptions;
    let of_first = assumed
        .iter()
        .filter(|assumption| assumption.theorems.contains(&1))
        .map(|assumption| assumption.statement.as_str());
    assert_eq!(of_first.collect::<Vec<_>>(), ["N = <<N[1]>> /\\ N[1] \\in Int"]);
}

#[test]
fn finiteness_is_not_assumed_if_it_is_a_goal_or_contradicted() {
    let counts = "---- MODULE Example ----\nEXTENDS Integers, FiniteSets\nCONSTANT S\nVARIABLE x\n\
                  Spec == x = {} /\\ [][\\E s \\in S : x' = x \\cup {s}]_x\n\
                  THEOREM Few == Spec => [](Cardinality(x) <= Cardinality(S))\n";
    check(&format!("{counts}====\n"), &[], 0, &[TheoremStatus::Proved]);
    let claimed = "THEOREM Finite == IsFiniteSet(S)\n";
    // These assumptions force `S` to be infinite.
    let contradicted = "CONSTANT Less(_, _)\nASSUME S # {} /\\ \\A a \\in S : ~Less(a, a) /\\ \\E b \\in S : Less(a, b)\n\
                        ASSUME \\A a, b, c \\in S : Less(a, b) /\\ Less(b, c) => Less(a, c)\n";
    for more in [claimed, contradicted] {
        let end = read("Example.pax", &format!("{counts}{more}====\n"), &[]);
        let run = prove(end, &Setup::default());
        assert_eq!(search_status(&run).code(), 3, "{}", render_run(&run));
        let verdicts = run.proof.expect("a proof attempt").verdicts;
        assert!(verdicts.theorems.iter().all(|verdict| verdict.status != TheoremStatus::Proved));
    }
}

#[test]
fn a_constant_may_be_in_a_set_unless_assumed_otherwise() {
    let lock = |more: &str| {
        format!(
            "---- MODULE Example ----\nCONSTANTS Node, Nil\nVARIABLE holder\n{more}\
             Take(n) == holder = Nil /\\ holder' = n\n\
             Spec == holder = Nil /\\ [][\\E n \\in Node : Take(n) \\/ (holder = n /\\ holder' = Nil)]_holder\n\
             Own == holder = Nil => \\A n \\in Node : holder # n\n\
             THEOREM Holds == Spec => [](holder \\in Node \\cup {{Nil}} /\\ Own)\n====\n"
        )
    };
    check(&lock("ASSUME Nil \\notin Node\n"), &[], 0, &[TheoremStatus::Proved]);
    check(&lock(""), &[], 3, &[TheoremStatus::NotProved(2)]);
}

#[test]
fn contradictory_assumptions_prove_nothing() {
    let text = module("ASSUME A == N > 10\nASSUME B == N < 5\nLEMMA First == N = 7");
    check(&text, &[], 7, &[TheoremStatus::Vacuous]);
}

#[test]
fn a_cycle_of_lemmas_is_refused() {
    check(&module("LEMMA First == N > 8\n  BY First"), &[], 2, &[]);
}

#[test]
fn a_syntax_error_is_refused() {
    check("---- MODULE Example ----\nLEMMA First == 1 +\n====\n", &[], 2, &[]);
}

#[test]
fn an_error_in_an_extended_module_is_refused() {
    let folder = root().join("tests/verdicts");
    let extended = |name: &str| {
        let text =
            format!("---- MODULE Example ----\nEXTENDS Integers, {name}\nLEMMA First == 1 + 1 = 2\n====\n");
        let run = prove(read("Example.pax", &text, std::slice::from_ref(&folder)), &Setup::default());
        search_status(&run).code()
    };
    assert_eq!(extended("Sound"), 0);
    // Its lemma adds a set to a number, and is not proved.
    assert_eq!(extended("IllSorted"), 3);
    assert_eq!(extended("Unreadable"), 2);
    assert_eq!(extended("Missing"), 2);
}

#[test]
fn a_theorem_of_an_extended_module_counts() {
    let folder = root().join("tests/verdicts");
    let text = "---- MODULE Example ----\nEXTENDS Integers, Wrong\nLEMMA First == 1 + 1 = 2\n====\n";
    let run = prove(read("Example.pax", text, &[folder]), &Setup::default());
    assert_eq!(search_status(&run).code(), 3, "{}", render_run(&run));
}

#[test]
fn depending_on_unproved_termination_is_blocked() {
    let ends = "f[n \\in Nat] == IF n = 0 THEN 0 ELSE f[n - 1] + 1\n";
    let does_not_end = "f[n \\in Nat] == IF n = 0 THEN 0 ELSE f[n \\div 1] + 1\n";
    let lemmas = "ASSUME Natural == N \\in Nat\nASSUME Large == f[N] > 3\nLEMMA Two == f[2] = 2\nLEMMA Apart == N + 1 > 0";
    check(&module(&format!("{ends}{lemmas}")), &[], 0, &[TheoremStatus::Proved, TheoremStatus::Proved]);
    // The defining equation is contradictory. This must neither make the assumptions vacuous nor prove
    // anything.
    let waits = blocked("f.terminates.1.3");
    check(&module(&format!("{does_not_end}{lemmas}")), &[], 3, &[waits, TheoremStatus::Proved]);
    // An operator without a termination measure has no defining equation. `Same` is true without one, but
    // `f[n]` cannot be shown to be well defined.
    let any = "f[n \\in Nat] == f[n] + 1\nLEMMA Same == \\A n \\in Nat : n = N => f[n] = f[N]\nLEMMA Absurd == FALSE";
    check(&module(any), &[], 3, &[TheoremStatus::NotProved(1), TheoremStatus::NotProved(1)]);
}

#[test]
fn an_assumption_about_a_recursive_function_cannot_prove_its_termination() {
    // Using the assumption would prove termination and make the assumptions appear contradictory.
    let body = "f[n \\in Nat] == IF n > 0 /\\ f[n - 1] = 0 THEN f[n \\div 1] + 1 ELSE 0\n\
        ASSUME One == \\A n \\in Nat : f[n] = 1\nLEMMA Zero == f[0] = 0";
    check(&module(body), &[], 3, &[blocked("f.terminates.2.3")]);
}

#[test]
fn selecting_a_theorem_selects_its_termination_obligations() {
    let body =
        "f[n \\in Nat] == IF n = 0 THEN 0 ELSE f[n \\div 1] + 1\nLEMMA Two == f[2] = 2\nLEMMA Other == N = N";
    let waits = blocked("f.terminates.1.3");
    check(&module(body), &["Two"], 3, &[waits, TheoremStatus::NotSelected]);
}

/// An induction step assumes the formula for a smaller number, so it can be proved although the formula is
/// false.
#[test]
fn a_proved_induction_step_does_not_disagree_with_a_refuted_lemma() {
    let text = "---- MODULE Step ----\nEXTENDS Integers\nCONSTANT Q\n\
                LEMMA About == \\A x \\in Nat, y \\in Q : 0 # x\n====\n";
    let setup = Setup { search: Some(Duration::from_secs(60)), ..Setup::default() };
    let run = prove(read("Step.pax", text, &[]), &setup);
    let verdicts = run.proof.expect("a proof attempt").verdicts;
    assert_eq!(verdicts.internal, Vec::<String>::new());
    assert!(matches!(verdicts.theorems[0].status, TheoremStatus::Refuted(_)), "{:?}", verdicts.theorems);
}

/// An unsound solver proves one false lemma. The counterexample to the other lemma also refutes that one.
#[test]
fn a_proved_obligation_with_a_counterexample_is_an_internal_error() {
    let text = MODULE.replace("N > 0", "N > 20").replace("N + 1 > 5", "N + 1 > 30");
    let is_about_30 = |vc: &vcgen::vc::Vc, _: &vcgen::vc::Stage| format!("{vc:?}").contains("Int(30)");
    let make = |_| -> Box<dyn Backend + Send> {
        Box::new(Scripted::default().when(is_about_30, Ok(Answer::Unsat { core: Vec::new() })))
    };
    let search = Some(Duration::from_secs(60));
    let setup = Setup { make_backend: &make, search, ..Setup::default() };
    let run = prove(read("Example.pax", &text, &[]), &setup);
    assert_eq!(search_status(&run).code(), 70, "{}", render_run(&run));
    let parent = PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join("bundle");
    let folder = cli::bundle::write_bundle(&parent, &run, None, "{}").expect("a writable folder");
    let problem = fs::read_to_string(folder.join("problem.txt")).expect("a description");
    assert!(
        problem.contains("`Apart.1`: proved, but the evaluator found a state that falsifies it"),
        "{problem}"
    );
    let source = fs::read_to_string(folder.join("sources/0-Example.pax")).expect("the module");
    assert_eq!(source, text);
    assert!(folder.join("conditions/Positive.1.smt2").exists());
}
