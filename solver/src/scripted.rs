//! A mock backend with canned results, for testing the code around a solver.
//!
//! Invariant: it proves nothing by itself; a query that the script does not cover is unknown.

use std::collections::VecDeque;
use std::time::Duration;

use vcgen::vc::{Stage, Term, Vc};

use crate::backend::{Answer, Backend, Check, Limits, SolverError, UnknownReason};

/// A predicate that selects the queries to which a rule applies.
type Guard = Box<dyn Fn(&Vc, &Stage) -> bool + Send>;

/// Canned results: rules for particular queries take priority over the sequential results.
#[derive(Default)]
pub struct Scripted {
    rules: Vec<(Guard, Result<Answer, SolverError>)>,
    in_order: VecDeque<Result<Answer, SolverError>>,
}

impl Scripted {
    /// A script that returns `answers` one after the other.
    pub fn in_order(answers: impl IntoIterator<Item = Result<Answer, SolverError>>) -> Self {
        Self { rules: Vec::new(), in_order: answers.into_iter().collect() }
    }

    /// Adds a result for all queries that `guard` accepts.
    #[must_use]
    pub fn when(
        mut self,
        guard: impl Fn(&Vc, &Stage) -> bool + Send + 'static,
        answer: Result<Answer, SolverError>,
    ) -> Self {
        self.rules.push((Box::new(guard), answer));
        self
    }

    /// Adds a result for all queries whose stage (solver call) asserts a hypothesis labeled `label`.
    #[must_use]
    pub fn when_labelled(self, label: &str, answer: Answer) -> Self {
        let label = label.to_owned();
        let sees = move |vc: &Vc, stage: &Stage| {
            vc.hypotheses.iter().any(|hypothesis| hypothesis.label == label && stage.asserts(hypothesis))
        };
        self.when(sees, Ok(answer))
    }

    /// Adds a result for all queries with the goal `goal`.
    #[must_use]
    pub fn when_goal(self, goal: Term, answer: Answer) -> Self {
        self.when(move |vc, _| vc.goal.as_ref() == Some(&goal), Ok(answer))
    }
}

impl Backend for Scripted {
    fn check(&mut self, vc: &Vc, stage: &Stage, _limits: Limits) -> Result<Check, SolverError> {
        let by_rule = self.rules.iter().find(|(guard, _)| guard(vc, stage)).map(|(_, answer)| answer.clone());
        let unscripted = || Ok(Answer::Unknown(UnknownReason::Incomplete("not in the script".to_owned())));
        let answer = by_rule.or_else(|| self.in_order.pop_front()).unwrap_or_else(unscripted)?;
        Ok(Check { answer, rlimit: 1, time: Duration::ZERO })
    }
}
