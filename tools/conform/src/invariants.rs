//! Evaluates the configured invariants in the states of a search, and explains their violations.

use checker::{ErrorKind, Evaluator, Handle, Limit, Program, Stuck};
use indexmap::IndexSet;
use lang::source::SourceMap;

use crate::entry::Line;
use crate::mismatch::{Cause, Explainer, Mismatch};

/// The evaluation steps for one invariant in one state.
const MAX_STEPS: u64 = 20_000_000;

/// A state of a behavior in which an invariant is false.
#[derive(Clone, Debug)]
pub struct Violation {
    /// The name of the invariant.
    pub name: String,
    /// The line that leads to the state; none for an initial state that the log does not mention.
    pub line: Option<Line>,
    /// Whether it is not the line, but an unlogged step before it, that leads to the state.
    pub is_unlogged: bool,
    /// The false conjunct.
    pub conjunct: Mismatch,
}

/// The invariants that are still checked, and the findings about the others.
pub(crate) struct Monitor<'a> {
    program: &'a Program,
    sources: &'a SourceMap,
    /// The names and terms of the invariants that are neither violated nor beyond evaluation.
    active: Vec<&'a (String, usize)>,
    pub(crate) violations: Vec<Violation>,
    /// The names of the invariants that had no value in some state.
    pub(crate) unevaluated: IndexSet<String>,
}

impl<'a> Monitor<'a> {
    pub(crate) fn new(program: &'a Program, sources: &'a SourceMap) -> Self {
        let active = program.invariants.iter().collect();
        Self { program, sources, active, violations: Vec::new(), unevaluated: IndexSet::new() }
    }

    /// Whether something is violated, and no invariant is left to check.
    pub(crate) fn is_done(&self) -> bool {
        self.active.is_empty() && !self.violations.is_empty()
    }

    /// The active invariants that are false in a state.
    pub(crate) fn violated(
        &mut self,
        evaluator: &mut Evaluator<'_>,
        state: &[Handle],
    ) -> Result<Vec<&'a (String, usize)>, Limit> {
        for register in 0..2 * self.program.n_variables {
            evaluator.replace_register(register, state.get(register).copied());
        }

        let mut violated = Vec::new();
        for invariant in self.active.clone() {
            evaluator.allow_steps(MAX_STEPS);
            match evaluator.test(invariant.1) {
                Ok(holds) => violated.extend((!holds).then_some(invariant)),
                Err(Stuck::Error(error)) if error.kind == ErrorKind::Undefined => {
                    self.unevaluated.insert(invariant.0.clone());
                }
                // It would fail as slowly in each later state.
                Err(Stuck::Error(_) | Stuck::Limit(Limit::Steps | Limit::Memory)) => {
                    self.unevaluated.insert(invariant.0.clone());
                    self.active.retain(|other| other.1 != invariant.1);
                }
                Err(Stuck::Limit(limit)) => return Err(limit),
            }
        }
        Ok(violated)
    }

    /// Records the violations in a state, and stops checking those invariants.
    pub(crate) fn record(
        &mut self,
        evaluator: &mut Evaluator<'_>,
        state: &[Handle],
        line: Option<&Line>,
        is_unlogged: bool,
    ) -> Result<(), Limit> {
        for (name, term) in self.violated(evaluator, state)? {
            if !self.active.iter().any(|invariant| invariant.0 == *name) {
                continue;
            }
            self.active.retain(|invariant| invariant.0 != *name);

            evaluator.allow_steps(MAX_STEPS);
            let conjunct = Explainer::new(self.program, self.sources).explain(evaluator, Cause::False(*term));
            self.violations.push(Violation {
                name: name.clone(),
                line: line.cloned(),
                is_unlogged,
                conjunct,
            });
        }
        Ok(())
    }
}
