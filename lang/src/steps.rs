//! The steps of a written proof, as far as they have a meaning: formulas that somebody found worth saying on the way.
//!
//! Invariant: nothing here is believed. A step is a proposal, so that one may be left out, or misread, at the price of a
//! proof and no more. Names that a step binds are free in the steps that see them.

use crate::source::Span;

/// The proof of a theorem, with expressions of one of the stages. A `BY` is its only step.
#[derive(Clone, Debug)]
pub struct Steps<E> {
    /// How many quantifiers and premises of the theorem's formula were written as its `ASSUME`.
    pub n_assumed: usize,
    /// Those of the first level; none unless somebody asked for them.
    pub outermost: Vec<Step<E>>,
}

/// One step, with its own proof.
#[derive(Clone, Debug)]
pub struct Step<E> {
    /// `<1>2`; or `<1>`, which nobody can cite.
    pub name: String,
    /// What it does.
    pub kind: StepKind,
    /// What it says.
    pub formula: E,
    /// What its `BY` names.
    pub cited: Cited,
    /// The steps of its proof.
    pub steps: Vec<Self>,
    /// Where.
    pub span: Span,
}

/// What a step does with its formula.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StepKind {
    /// It claims it; so many of its quantifiers and premises were written as `ASSUME`.
    Assert(usize),
    /// It makes it the goal; the number is as above.
    Suffices(usize),
    /// It claims the goal where the formula holds.
    Case,
    /// It assumes it, of a goal that is an implication.
    Have,
    /// The formula is `\A x \in S : TRUE`: these are names for what the goal binds.
    Take,
    /// The formula is `e \in S`: this is what the goal seeks.
    Witness,
    /// The formula is `\E x \in S : P`: these are names for what exists.
    Pick,
    /// There is no formula: later steps cite what this one does.
    Use,
    /// There is no formula: it claims the goal.
    Qed,
}

/// The names after `BY` or `USE`, as they are written.
#[derive(Clone, Debug, Default)]
pub struct Cited {
    /// Of steps and facts.
    pub facts: Vec<String>,
    /// Of definitions.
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

    /// The same proof with other formulas, in the order of the text. A step that gets none is left out with its own proof.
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
    /// Whether later steps have to cite it: what has no name is used anyway.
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
