//! Turns a trail, the recorded sequence of transformations (moves) from a formula to an obligation, into
//! readable derivation steps: a rule, with the formulas before and after.

use std::collections::BTreeMap;

use lang::typed::alpha::{Key, key};
use serde::Serialize;
use vcgen::decompose::Decomposition;
use vcgen::expr;
use vcgen::obligation::Obligation;
use vcgen::spelling::Spelling;
use vcgen::trail::{Move, Rule, Trail};

/// One step of a derivation.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct DerivationStep {
    /// A description of the rule.
    pub rule: String,
    /// The formula before the step: the whole goal, or the subterm that changes.
    pub before: String,
    /// The formula after the step.
    pub after: String,
    /// Whether the step rewrites a subterm to an equal one, rather than replacing the goal.
    pub is_equation: bool,
    /// Whether the step is too obvious to show by default.
    pub is_trivial: bool,
    /// The rewrites that justify this step.
    pub since: Vec<DerivationStep>,
}

/// The steps of a trail, without repeated rewrites or steps that change nothing.
pub(super) fn derivation_steps(
    decomposition: &Decomposition,
    obligation: &Obligation,
    trail: &Trail,
    spelling: &mut Spelling,
) -> Vec<DerivationStep> {
    let mut builder = DerivationBuilder {
        decomposition,
        obligation,
        labels: super::labels_by_conjunct(obligation),
        spelling,
    };
    let mut derivation: Vec<DerivationStep> = Vec::new();
    for trail_move in &trail.moves {
        let step = builder.step(trail_move);
        let is_repeated = step.is_equation && derivation.iter().any(|known| is_same_step(known, &step));
        if !is_repeated && step.before != step.after {
            derivation.push(step);
        }
    }
    derivation
}

fn is_same_step(left: &DerivationStep, right: &DerivationStep) -> bool {
    left.rule == right.rule && left.before == right.before && left.after == right.after
}

struct DerivationBuilder<'a> {
    decomposition: &'a Decomposition,
    obligation: &'a Obligation,
    labels: BTreeMap<Key, String>,
    spelling: &'a mut Spelling,
}

impl DerivationBuilder<'_> {
    fn step(&mut self, trail_move: &Move) -> DerivationStep {
        let words = trail_move.describe(&self.decomposition.program);
        let rule = match trail_move.rule {
            Rule::Known => match self.justifying_label(trail_move) {
                Some(label) => format!("{words}: `{label}`"),
                None => format!("{words} from the context"),
            },
            Rule::Hypothesis | Rule::Cases => {
                let used = self.obligation.closed.as_ref().and_then(|closed| closed.used.last());
                used.map_or(words.clone(), |label| format!("{words}: `{label}`"))
            }
            Rule::Primed
            | Rule::Step
            | Rule::Frame
            | Rule::Continuity
            | Rule::Let
            | Rule::Assume
            | Rule::Conjunct(_)
            | Rule::Old
            | Rule::New
            | Rule::Part(_)
            | Rule::Then
            | Rule::Else
            | Rule::Contradiction
            | Rule::Value(_)
            | Rule::Template(_)
            | Rule::Form
            | Rule::Definition(_)
            | Rule::Unchanged
            | Rule::Condition
            | Rule::Same
            | Rule::Negation
            | Rule::OnePoint
            | Rule::Unused
            | Rule::AtMostOne
            | Rule::Filtered => words,
        };
        DerivationStep {
            rule,
            before: self.spelling.text(&trail_move.before),
            after: self.spelling.text(&trail_move.after),
            is_equation: trail_move.rule.is_equation(),
            is_trivial: trail_move.is_trivial(),
            since: trail_move.justification.iter().map(|since| self.step(since)).collect(),
        }
    }

    /// The label of the hypothesis that justifies replacing a formula with its truth value.
    fn justifying_label(&self, trail_move: &Move) -> Option<&String> {
        let asserted = if expr::is_bool(&trail_move.after, false) {
            expr::not(&trail_move.before)
        } else {
            trail_move.before.clone()
        };
        self.labels.get(&key(&asserted))
    }
}
