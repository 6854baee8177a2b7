//! A solver and an advisor with which tests run the kernel. An *advisor* is the untrusted code that proposes
//! the hypotheses and settings of each solver query.

use kernel::certificate::{Attempt, Triggers};
use kernel::{Advisor, GoalView, Query, Role, Solver};
use solver::backend::Answer;
use solver::script::Script;

/// Z3 in this process.
#[derive(Debug)]
pub struct InProcess;

impl Solver for InProcess {
    fn are_unsat(&self, queries: &[Query]) -> Vec<bool> {
        let is_unsat = |Query { script, rlimit, mbqi, depth }: &Query| {
            let check = Script { text: script.clone(), rlimit: *rlimit, mbqi: *mbqi, depth: *depth }
                .check(crate::local_limits());
            matches!(
                check.unwrap_or_else(|error| panic!("{error} in\n{script}")).answer,
                Answer::Unsat { .. }
            )
        };
        queries.iter().map(is_unsat).collect()
    }
}

/// An advisor that selects every hypothesis, first without and then with the axioms.
#[derive(Debug)]
pub struct Everything;

impl Advisor for Everything {
    fn attempts(&self, goal: &GoalView<'_>) -> Vec<Attempt> {
        let attempt = |(has_axioms, triggers)| {
            let offered = goal
                .hypotheses
                .iter()
                .filter(|it| it.role != Role::Axiom || (has_axioms && it.name != "axiom PigeonholeOutside"));
            let using = offered.map(|it| it.name.clone()).collect();
            Attempt {
                using,
                triggers,
                laws: has_axioms,
                finiteness: has_axioms,
                depth: [8, 30],
                rlimit: if has_axioms { 150_000 } else { 60_000 },
                ..Attempt::default()
            }
        };
        [(false, Triggers::Bounds), (true, Triggers::Selective)].map(attempt).into()
    }
}
