//! Turns the moves of a trail into readable derivation steps: a rule, with the formulas before and after.

use std::collections::BTreeMap;

use serde::Serialize;
use vcgen::alpha::{Key, key};
use vcgen::decompose::Decomposition;
use vcgen::expr;
use vcgen::obligation::Obligation;
use vcgen::spelling::Spelling;
use vcgen::trail::{Move, Rule, Trail};

/// One step of a derivation.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Step {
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
    pub since: Vec<Step>,
}

/// The steps of a trail, without repeated rewrites or steps that change nothing.
pub(super) fn steps(
    decomposition: &Decomposition,
    obligation: &Obligation,
    trail: &Trail,
    spelling: &mut Spelling,
) -> Vec<Step> {
    let mut teller = Teller { decomposition, obligation, labels: super::labels(obligation), spelling };
    let mut told: Vec<Step> = Vec::new();
    for own in &trail.moves {
        let step = teller.step(own);
        let is_told = step.is_equation && told.iter().any(|known| same(known, &step));
        if !is_told && step.before != step.after {
            told.push(step);
        }
    }
    told
}

fn same(left: &Step, right: &Step) -> bool {
    left.rule == right.rule && left.before == right.before && left.after == right.after
}

struct Teller<'a> {
    decomposition: &'a Decomposition,
    obligation: &'a Obligation,
    labels: BTreeMap<Key, String>,
    spelling: &'a mut Spelling,
}

impl Teller<'_> {
    fn step(&mut self, own: &Move) -> Step {
        let words = own.words(&self.decomposition.program);
        let rule = match own.rule {
            Rule::Known => match self.known(own) {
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
            | Rule::Sifted => words,
        };
        Step {
            rule,
            before: self.spelling.text(&own.before),
            after: self.spelling.text(&own.after),
            is_equation: own.rule.is_equation(),
            is_trivial: own.is_trivial(),
            since: own.since.iter().map(|since| self.step(since)).collect(),
        }
    }

    /// The label of the hypothesis that justifies replacing a formula with its truth value.
    fn known(&self, own: &Move) -> Option<&String> {
        let said = if expr::is_bool(&own.after, false) { expr::not(&own.before) } else { own.before.clone() };
        self.labels.get(&key(&said))
    }
}
