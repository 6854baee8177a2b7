//! Replays a candidate counterexample against the theorem that it is supposed to refute.
//!
//! Soundness: the formulas are taken from the typed module, not from the search that found the states. The
//! candidate is confirmed only if the evaluator, in strict mode (with `Nat` infinite and no guessed values),
//! finds that all assumptions and hypotheses are true, that the step satisfies the specification, and that
//! the theorem's conclusion is false.

use lang::print_typed;
use lang::typed::{Expr, ExprKind, Fact, FactKind, Module};

use crate::evaluate::temporal::TemporalPart;
use crate::evaluate::{Bounds, Evaluator, Moment, Stuck};
use crate::instance::Instance;
use crate::specification::{self, SafetySpec};
use crate::value::State;

/// A candidate counterexample: an instance with up to two states.
#[derive(Clone, Debug, PartialEq)]
pub struct Counterexample {
    /// The interpretation of the sorts and constants.
    pub instance: Instance,
    /// The state before the step, or the only state; `None` if the theorem is about constants only.
    pub before: Option<State>,
    /// The state after the step, if there is one.
    pub after: Option<State>,
}

/// The part of a theorem's proof that a counterexample refutes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Subject {
    /// `Init => P`.
    Initiation,
    /// `[Next]_vars` implies the theorem's step property, assuming earlier invariants of the same
    /// specification.
    Simulation,
    /// `P /\ [Next]_vars => P'`, assuming earlier invariants of the same specification.
    Consecution,
    /// The formula itself or, for `Spec => []P`, that earlier invariants of the same specification imply `P`.
    Implication,
}

/// The role of a formula in a counterexample.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FormulaRole {
    /// An assumption or axiom, which must be true.
    Assumption,
    /// A hypothesis about the first state, which must be true.
    Before,
    /// The next-state relation, which must be true.
    Step,
    /// The conclusion, which must be false.
    Claim,
}

/// The result of a replay.
#[derive(Clone, Debug)]
pub enum Replay {
    /// The candidate is a counterexample.
    Confirmed {
        /// The false conclusions. Those about the state after the step are given without primes.
        falsified: Vec<Expr>,
    },
    /// The candidate is rejected: a formula does not have the required truth value.
    Rejected {
        /// The role of that formula.
        part: FormulaRole,
        /// The first such formula.
        formula: Expr,
    },
    /// No formula rejects the candidate, but some could not be evaluated.
    Undecided {
        /// The role of each such formula, and why it could not be evaluated.
        stuck: Vec<(FormulaRole, Stuck)>,
    },
}

/// Replays a counterexample to the `subject` part of the theorem with index `fact`.
pub fn replay(module: &Module, fact: usize, subject: Subject, counterexample: &Counterexample) -> Replay {
    let evaluator = Evaluator::new(module, &counterexample.instance, Bounds::Strict);
    let now = Moment { now: counterexample.before.as_ref(), next: None };
    let step = Moment { now: counterexample.before.as_ref(), next: counterexample.after.as_ref() };
    let after = Moment { now: counterexample.after.as_ref(), next: None };
    let theorem = &module.facts[fact];
    let claim = specification::invariance_claim(module, theorem);
    let mut replayer = Replayer { evaluator, stuck: Vec::new(), rejected: None };
    for assumption in module.facts.iter().filter(|other| is_assumed(other)) {
        replayer.require_true(FormulaRole::Assumption, &assumption.statement, Moment::default());
    }
    if let Some(refinement) = specification::refinement(module, theorem).filter(|_| claim.is_none()) {
        let view =
            if subject == Subject::Initiation { TemporalPart::InitialState } else { TemporalPart::Step };
        match view {
            TemporalPart::InitialState => {
                for formula in &refinement.spec.init {
                    replayer.require_true(FormulaRole::Before, formula, now);
                }
            }
            TemporalPart::Step => {
                for formula in &earlier_invariants(module, fact, &refinement.spec) {
                    replayer.require_true(FormulaRole::Before, formula, now);
                }
                replayer.require_step(&refinement.spec, step);
            }
        }
        let conclusion = refinement.conclusion;
        let found = replayer.evaluator.temporal_part(&conclusion, view, step);
        return replayer.conclude(vec![(conclusion, found)]);
    }
    let (claimed, at) = match (claim, subject) {
        (Some(claim), Subject::Initiation) => {
            for formula in &claim.spec.init {
                replayer.require_true(FormulaRole::Before, formula, now);
            }
            (claim.invariants, now)
        }
        (Some(claim), Subject::Consecution) => {
            let earlier = earlier_invariants(module, fact, &claim.spec);
            for formula in claim.invariants.iter().chain(&earlier) {
                replayer.require_true(FormulaRole::Before, formula, now);
            }
            replayer.require_step(&claim.spec, step);
            (claim.invariants, after)
        }
        (Some(claim), Subject::Simulation | Subject::Implication) => {
            for formula in &earlier_invariants(module, fact, &claim.spec) {
                replayer.require_true(FormulaRole::Before, formula, now);
            }
            (claim.invariants, now)
        }
        (None, _) => (vec![theorem.statement.clone()], step),
    };
    let found = claimed
        .into_iter()
        .map(|formula| {
            let truth = replayer.evaluator.formula(&formula, at);
            (formula, truth)
        })
        .collect();
    replayer.conclude(found)
}

struct Replayer<'m> {
    evaluator: Evaluator<'m>,
    stuck: Vec<(FormulaRole, Stuck)>,
    rejected: Option<(FormulaRole, Expr)>,
}

impl Replayer<'_> {
    fn require_true(&mut self, part: FormulaRole, formula: &Expr, moment: Moment<'_>) {
        match self.evaluator.formula(formula, moment) {
            Ok(true) => {}
            Ok(false) => {
                self.rejected.get_or_insert_with(|| (part, formula.clone()));
            }
            Err(stuck) => self.stuck.push((part, stuck)),
        }
    }

    fn require_step(&mut self, spec: &SafetySpec, step: Moment<'_>) {
        for (action, subscript) in &spec.next {
            let boxed = ExprKind::ActionBox(action.clone(), subscript.clone());
            self.require_true(FormulaRole::Step, &Expr::new(boxed, action.sort.clone(), action.span), step);
        }
    }

    /// Computes the result from the truth value of each conclusion.
    fn conclude(mut self, claimed: Vec<(Expr, Result<bool, Stuck>)>) -> Replay {
        if let Some((part, formula)) = self.rejected {
            return Replay::Rejected { part, formula };
        }
        let mut falsified = Vec::new();
        let mut stuck = Vec::new();
        let first = claimed.first().map(|(formula, _)| formula.clone());
        for (formula, truth) in claimed {
            match truth {
                Ok(true) => {}
                Ok(false) => falsified.push(formula),
                Err(why) => stuck.push((FormulaRole::Claim, why)),
            }
        }
        // One false conjunct suffices, even if others are stuck.
        if falsified.is_empty() {
            self.stuck.append(&mut stuck);
        }
        match (self.stuck.is_empty(), falsified.is_empty(), first) {
            (false, _, _) => Replay::Undecided { stuck: self.stuck },
            (true, true, Some(formula)) => Replay::Rejected { part: FormulaRole::Claim, formula },
            (true, _, _) => Replay::Confirmed { falsified },
        }
    }
}

/// Whether a fact is assumed without proof.
fn is_assumed(fact: &Fact) -> bool {
    match fact.kind {
        FactKind::Assumption | FactKind::Axiom => true,
        FactKind::Theorem => false,
    }
}

/// The invariants that earlier theorems state for the same specification. Those with `ENABLED` are omitted,
/// since it may be too costly to evaluate; so a counterexample to induction may violate one of those.
pub fn earlier_invariants(module: &Module, fact: usize, of: &SafetySpec) -> Vec<Expr> {
    let wanted = spec_text(module, of);
    let earlier = module.facts[..fact].iter().filter(|earlier| !is_assumed(earlier));
    let claims = earlier.filter_map(|earlier| specification::invariance_claim(module, earlier));
    claims
        .filter(|claim| spec_text(module, &claim.spec) == wanted)
        .flat_map(|claim| claim.invariants)
        .filter(|invariant| !specification::mentions_enabled(module, invariant))
        .collect()
}

fn spec_text(module: &Module, of: &SafetySpec) -> (Vec<String>, Vec<(String, String)>) {
    let print = |expr: &Expr| print_typed::expr(module, expr);
    let steps = of.next.iter().map(|(action, subscript)| (print(action), print(subscript)));
    (of.init.iter().map(print).collect(), steps.collect())
}
