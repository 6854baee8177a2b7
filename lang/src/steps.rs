//! The steps of a user-written proof, reduced to the intermediate formulas that they state.
//!
//! Invariant: nothing here is trusted. A step is only a hint, so omitting or misreading one can make a proof
//! fail but cannot make it unsound. The variables that a step introduces are free in the steps within their
//! scope.

use crate::source::Span;

/// The proof of a theorem, generic over the expression type of a stage. A `BY` proof is a single step.
#[derive(Clone, Debug)]
pub struct Steps<E> {
    /// The number of leading quantifiers and premises of the theorem's formula that come from its `ASSUME`.
    pub n_assumed: usize,
    /// The top-level steps; empty unless they were requested.
    pub outermost: Vec<Step<E>>,
}

/// One step, with its own proof.
#[derive(Clone, Debug)]
pub struct Step<E> {
    /// `<1>2`; or `<1>`, which cannot be cited.
    pub name: String,
    /// The role of the formula.
    pub kind: StepKind,
    /// The step's formula.
    pub formula: E,
    /// The names that its `BY` cites.
    pub cited: Cited,
    /// The steps of its proof.
    pub steps: Vec<Self>,
    /// Source location.
    pub span: Span,
}

/// The role of a step's formula.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StepKind {
    /// Asserts the formula; the number counts its leading quantifiers and premises that come from `ASSUME`.
    Assert(usize),
    /// Makes the formula the new goal; the number is as for `Assert`.
    Suffices(usize),
    /// Asserts the current goal under the assumption of the formula.
    Case,
    /// Assumes the formula, when the goal is an implication.
    Have,
    /// The formula is `\A x \in S : TRUE`; its variables name those of the universally quantified goal.
    Take,
    /// The formula is `e \in S`; `e` is the witness for the existentially quantified goal.
    Witness,
    /// The formula is `\E x \in S : P`; its variables name the witnesses.
    Pick,
    /// No formula: its citations apply to later steps too.
    Use,
    /// No formula: asserts the current goal.
    Qed,
}

/// The names after `BY` or `USE`, as they are written.
#[derive(Clone, Debug, Default)]
pub struct Cited {
    /// The cited steps and facts.
    pub facts: Vec<String>,
    /// The cited definitions.
    pub defs: Vec<String>,
}

impl<E> Default for Steps<E> {
    fn default() -> Self {
        Self { n_assumed: 0, outermost: Vec::new() }
    }
}

impl<E> Steps<E> {
    /// Whether there are none.
    pub fn is_empty(&self) -> bool {
        self.outermost.is_empty()
    }

    /// Maps the formulas in source order. A step for which `map` returns `None` is dropped, with its
    /// substeps.
    pub fn filter_map<F>(&self, map: &mut dyn FnMut(&Step<E>) -> Option<F>) -> Steps<F> {
        Steps { n_assumed: self.n_assumed, outermost: filter_map(&self.outermost, map) }
    }

    /// All steps of all levels, in the order of the text.
    pub fn all(&self) -> Vec<&Step<E>> {
        let (mut all, mut waiting) = (Vec::new(), self.outermost.iter().rev().collect::<Vec<_>>());
        while let Some(step) = waiting.pop() {
            all.push(step);
            waiting.extend(step.steps.iter().rev());
        }
        all
    }
}

impl<E> Step<E> {
    /// Whether the step has a name. Later steps must cite a named step, but use an unnamed one implicitly.
    pub fn is_named(&self) -> bool {
        !self.name.ends_with('>')
    }
}

fn filter_map<E, F>(steps: &[Step<E>], map: &mut dyn FnMut(&Step<E>) -> Option<F>) -> Vec<Step<F>> {
    let mapped = |step: &Step<E>| {
        let formula = map(step)?;
        let Step { name, kind, cited, span, .. } = step;
        let steps = filter_map(&step.steps, map);
        Some(Step { name: name.clone(), kind: *kind, formula, cited: cited.clone(), steps, span: *span })
    };
    steps.iter().filter_map(mapped).collect()
}
