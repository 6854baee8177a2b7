//! The proof search: a counterexample ends the work on its obligation, and a violated invariant is distinguished
//! from one that is merely not inductive.

use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use audit::run::{Run, search_status};
use solver::backend::{Backend, Check, Limits, SolverError};
use tests::{Setup, prove, read, read_file, render_run, root, z3};
use vcgen::lower::budget;
use vcgen::vc::{Stage, Vc};
use verdict::exit::ExitStatus;
use verdict::theorem::TheoremStatus;

/// A time limit so long that only the deterministic limits, on SAT conflicts and on states, end a search.
const SEARCH: Option<Duration> = Some(Duration::from_secs(600));

/// Z3, recording the largest budget that it is given.
struct Recording(Box<dyn Backend + Send>, Arc<AtomicU32>);

impl Backend for Recording {
    fn check(&mut self, vc: &Vc, stage: &Stage, limits: Limits) -> Result<Check, SolverError> {
        self.1.fetch_max(stage.rlimit, Ordering::Relaxed);
        self.0.check(vc, stage, limits)
    }
}

#[test]
fn a_false_obligation_and_the_theorems_it_blocks_never_get_the_full_budget() {
    let largest = Arc::new(AtomicU32::new(0));
    let make_backend =
        |_: usize| -> Box<dyn Backend + Send> { Box::new(Recording(z3(), Arc::clone(&largest))) };
    let text = read_file(&root().join("specs/broken/paxos_lowest_vote.pax"));
    let setup = Setup { make_backend: &make_backend, search: SEARCH, ..Setup::default() };
    let run = prove(read("paxos_lowest_vote.pax", &text, &[]), &setup);
    let theorems = &run.proof.as_ref().expect("the module has no errors").verdicts.theorems;
    let statuses: Vec<&TheoremStatus> = theorems.iter().map(|it| &it.status).collect();
    assert!(
        matches!(
            statuses[..],
            [TheoremStatus::Proved, TheoremStatus::Proved, _, TheoremStatus::Blocked { .. }]
        ),
        "{}",
        render_run(&run)
    );
    assert_ne!(search_status(&run), ExitStatus::Proved);
    // The blocked theorem may have a proof of its own, and gets the moderate round for that.
    assert_eq!(largest.load(Ordering::Relaxed), budget::USUAL);
}

/// Proves a module with two counters that start at 0.
fn prove_counters(next: &str, invariant: &str) -> Run {
    let text = format!(
        "---- MODULE Counters ----\nEXTENDS Integers\nVARIABLES x, y\nStep == x' = x + 1 /\\ y' = y + x\n\
         Next == {next}\nTHEOREM T == x = 0 /\\ y = 0 /\\ [][Next]_<<x, y>> => []({invariant})\n====\n"
    );
    prove(read("Counters.tla", &text, &[]), &Setup { search: SEARCH, ..Setup::default() })
}

#[test]
fn a_bug_is_reported_with_its_trace() {
    let run = prove_counters("Step", "x \\in Nat /\\ y \\in Nat /\\ y < 1");
    let report = render_run(&run);
    assert_eq!(search_status(&run), ExitStatus::Refuted, "{report}");
    assert!(report.starts_with("error[violated]: invariant "), "{report}");
    assert!(report.contains("is violated after 2 steps") && report.contains("y: 0 \u{2192} 1"), "{report}");
}

#[test]
fn a_weak_invariant_is_reported_with_a_counterexample_to_induction() {
    let run = prove_counters("x < 3 /\\ Step", "x \\in Nat /\\ y \\in Nat /\\ y # 2");
    let report = render_run(&run);
    assert_eq!(search_status(&run), ExitStatus::Undecided, "{report}");
    assert!(report.starts_with("error[not-inductive]"), "{report}");
    assert!(report.contains("counterexample to induction") && !report.contains("violated"), "{report}");
}

#[test]
fn only_a_stuttering_disjunct_may_be_dead() {
    let invariant = "x \\in Nat /\\ y \\in Nat";
    let stuttering = prove_counters("Step \\/ (x < 0 /\\ UNCHANGED <<x, y>>)", invariant);
    assert_eq!(search_status(&stuttering), ExitStatus::Proved, "{}", render_run(&stuttering));
    let changing = prove_counters("Step \\/ (x < 0 /\\ x' = 0 /\\ UNCHANGED y)", invariant);
    assert_eq!(search_status(&changing), ExitStatus::Vacuous, "{}", render_run(&changing));
}

#[test]
fn a_definition_that_is_used_under_further_conditions_is_checked_only_once() {
    let n_conditions = |first: &str| {
        let text = format!(
            "---- MODULE M ----\nEXTENDS Integers\nVARIABLES f, i, x, y\n\
             Init == f = [k \\in 1..3 |-> 0] /\\ i \\in Nat /\\ x = 0 /\\ y = 0\n\
             Next == LET v == f[i] + 1 IN x' = {first} /\\ y' = (IF y > 0 THEN v ELSE 0) /\\ UNCHANGED <<f, i>>\n\
             THEOREM T == Init /\\ [][Next]_<<f, i, x, y>> => [](x + y \\in Int)\n====\n"
        );
        let decomposition = read("M.tla", &text, &[]).decomposition.expect("the module has no errors");
        decomposition.tree.obligations.iter().filter(|it| it.undefined.is_some()).count()
    };
    assert_eq!(n_conditions("v"), 1);
    assert_eq!(n_conditions("(IF x > 0 THEN v ELSE 0)"), 2);
}

#[test]
fn hypotheses_about_unrelated_variables_are_left_out() {
    let names: Vec<String> = (0..45).map(|number| format!("v{number}")).collect();
    let each = |form: &dyn Fn(&String) -> String| names.iter().map(form).collect::<Vec<_>>().join(" /\\ ");
    // `x` stays positive only because `z` does, which the goal reaches through `y`.
    let module = |bound: &str| {
        format!(
            "---- MODULE Many ----\nEXTENDS Integers\nVARIABLES x, y, z, {all}\n\
             Init == x = 1 /\\ y = 1 /\\ z = 1 /\\ {init}\nNext == x' = x + y /\\ UNCHANGED <<y, z, {all}>>\n\
             Inv == x > 0 /\\ y >= z /\\ z {bound} /\\ {others}\n\
             THEOREM Init /\\ [][Next]_<<x, y, z, {all}>> => []Inv\n====\n",
            all = names.join(", "),
            init = each(&|name| format!("{name} = 0")),
            others = each(&|name| format!("{name} >= 0")),
        )
    };
    let run = prove(read("Many.tla", &module("> 0"), &[]), &Setup::default());
    assert_eq!(search_status(&run), ExitStatus::Proved, "{}", render_run(&run));
    let decomposition = run.decomposition.as_ref().expect("the module has no errors");
    let mut obligations = decomposition.tree.obligations.iter();
    let step = obligations.find(|it| it.id.contains(".step.") && it.closed.is_none()).expect("a query");
    let n_lowered = vcgen::lower::lower(&decomposition.program, step).hypotheses.len();
    assert!(step.hypotheses.len() > names.len() && n_lowered < 6, "{n_lowered}");
    let weak = Setup { may_redecompose: false, ..Setup::default() };
    assert_ne!(search_status(&prove(read("Many.tla", &module("< 2"), &[]), &weak)), ExitStatus::Proved);
}

#[test]
fn nested_definitions_do_not_multiply_their_well_definedness_conditions() {
    let n_conditions = |depth: usize| {
        let steps = (1..=depth).map(|n| format!("a{n} == IF x > {n} THEN a{m} ELSE a{m} + 1", m = n - 1));
        let text = format!(
            "---- MODULE M ----\nEXTENDS Integers\nVARIABLES f, x\nInit == f = [k \\in 1..3 |-> 0] /\\ x = 1\n\
             Next == LET a0 == f[x] {} IN x' = a0 + a{depth} /\\ f' = f\n\
             THEOREM T == Init /\\ [][Next]_<<f, x>> => [](x \\in Int)\n====\n",
            steps.collect::<Vec<_>>().join(" ")
        );
        let decomposition = read("M.tla", &text, &[]).decomposition.expect("the module has no errors");
        decomposition.tree.obligations.iter().filter(|it| it.undefined.is_some()).count()
    };
    assert_eq!((n_conditions(1), n_conditions(12)), (1, 1));
}

#[test]
fn an_invariant_does_not_wait_for_a_lemma_that_it_can_do_without() {
    let status = |invariant: &str| {
        let text = format!(
            "---- MODULE M ----\nEXTENDS Integers\nCONSTANT P(_)\nVARIABLE x\nEven(n) == \\E m \\in Nat : n = 2 * m\n\
             LEMMA Unproved == \\A n \\in Int : P(n) /\\ (Even(n) => Even(n + 2))\n\
             THEOREM T == x = 0 /\\ [][x' = x + 2]_x => []({invariant})\n====\n"
        );
        let run = prove(read("M.tla", &text, &[]), &Setup::default());
        run.proof.expect("the module has no errors").verdicts.theorems[1].status.clone()
    };
    assert_eq!(status("Even(x)"), TheoremStatus::Proved);
    assert_ne!(status("Even(x) /\\ P(x)"), TheoremStatus::Proved);
}
