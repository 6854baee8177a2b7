//! Evaluates the configured invariants and other safety properties in the steps of a search, and explains their violations.

use checker::{ErrorKind, Evaluator, Handle, Limit, Program, Stuck, ViolationKind};
use indexmap::IndexSet;
use lang::source::SourceMap;

use crate::entry::Line;
use crate::mismatch::{Cause, Explainer, Mismatch};

/// The evaluation steps for one invariant in one state.
const MAX_STEPS: u64 = 20_000_000;

/// A state or a step of a behavior of which an invariant or a property is false.
#[derive(Clone, Debug)]
pub struct Violation {
    /// The name of the invariant or property.
    pub name: String,
    /// Which of them it is.
    pub kind: ViolationKind,
    /// The line that leads to the state; none for an initial state that the log does not mention.
    pub line: Option<Line>,
    /// Whether it is not the line, but an unlogged step before it, that leads to the state.
    pub is_unlogged: bool,
    /// The false conjunct.
    pub conjunct: Mismatch,
}

/// A formula with its name and its term.
type Formula<'a> = &'a (String, usize);

/// The formulas that are still checked, and the findings about the others.
pub(crate) struct Monitor<'a> {
    program: &'a Program,
    sources: &'a SourceMap,
    /// The formulas that are neither violated nor beyond evaluation.
    active: Vec<(Formula<'a>, ViolationKind)>,
    pub(crate) violations: Vec<Violation>,
    /// The names of the formulas that had no value in some state.
    pub(crate) unevaluated: IndexSet<String>,
}

impl<'a> Monitor<'a> {
    pub(crate) fn new(program: &'a Program, sources: &'a SourceMap) -> Self {
        let lists = [
            (&program.invariants, ViolationKind::Invariant),
            (&program.initial_properties, ViolationKind::InitialProperty),
            (&program.action_properties, ViolationKind::ActionProperty),
        ];
        let active =
            lists.into_iter().flat_map(|(list, kind)| list.iter().map(move |it| (it, kind))).collect();
        Self { program, sources, active, violations: Vec::new(), unevaluated: IndexSet::new() }
    }

    pub(crate) fn is_idle(&self) -> bool {
        self.active.is_empty()
    }

    /// Whether something is violated, and nothing is left to check.
    pub(crate) fn is_done(&self) -> bool {
        self.is_idle() && !self.violations.is_empty()
    }

    /// The active formulas that are false of a step, or of the state after it. An initial state has nothing `before`.
    pub(crate) fn violated(
        &mut self,
        evaluator: &mut Evaluator<'_>,
        step: [&[Handle]; 2],
    ) -> Result<Vec<(Formula<'a>, ViolationKind)>, Limit> {
        let skipped =
            if step[0].is_empty() { ViolationKind::ActionProperty } else { ViolationKind::InitialProperty };
        let mut violated = Vec::new();
        for (formula, kind) in self.active.clone().into_iter().filter(|it| it.1 != skipped) {
            self.load(evaluator, step, kind);
            match evaluator.test(formula.1) {
                Ok(holds) => violated.extend((!holds).then_some((formula, kind))),
                Err(Stuck::Error(error)) if error.kind == ErrorKind::Undefined => {
                    self.unevaluated.insert(formula.0.clone());
                }
                // It would fail as slowly in each later state.
                Err(Stuck::Error(_) | Stuck::Limit(Limit::Steps | Limit::Memory)) => {
                    self.unevaluated.insert(formula.0.clone());
                    self.active.retain(|(other, _)| other.1 != formula.1);
                }
                Err(Stuck::Limit(limit)) => return Err(limit),
            }
        }
        Ok(violated)
    }

    /// Prepares the evaluation of a formula of some kind.
    fn load(&self, evaluator: &mut Evaluator<'_>, [before, after]: [&[Handle]; 2], kind: ViolationKind) {
        let before = if kind == ViolationKind::ActionProperty { before } else { &[] };
        let mut values = before.iter().chain(after).copied();
        for register in 0..2 * self.program.n_variables {
            evaluator.replace_register(register, values.next());
        }
        evaluator.allow_steps(MAX_STEPS);
    }

    /// Records the violations in a step, and stops checking those formulas.
    pub(crate) fn record(
        &mut self,
        evaluator: &mut Evaluator<'_>,
        step: [&[Handle]; 2],
        line: Option<&Line>,
        is_unlogged: bool,
    ) -> Result<(), Limit> {
        for ((name, term), kind) in self.violated(evaluator, step)? {
            if !self.active.iter().any(|(formula, _)| formula.0 == *name) {
                continue;
            }
            self.active.retain(|(formula, _)| formula.0 != *name);

            self.load(evaluator, step, kind);
            let conjunct = Explainer::new(self.program, self.sources).explain(evaluator, Cause::False(*term));
            self.violations.push(Violation {
                name: name.clone(),
                kind,
                line: line.cloned(),
                is_unlogged,
                conjunct,
            });
        }
        Ok(())
    }
}
