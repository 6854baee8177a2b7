//! Turns one attempt at a goal into a query: selects the hypotheses, and focuses and simplifies the goal.
//!
//! Each stage keeps or weakens the hypotheses, and keeps or strengthens the goal. An attempt only chooses
//! among these stages, so it needs no trust.

use std::collections::BTreeSet;

use super::{Discharger, Query};
use crate::Result;
use crate::binding::substitute;
use crate::certificate::Attempt;
use crate::logic::truth;
use crate::rules::{Hypothesis, Role};
use crate::simplify::{Simplifier, relevant_parts};
use crate::smt::{Assertion, Encoder, Encoding, script};
use crate::term::{Op, SetOp, Term};
use crate::translate::STUTTER;

/// The size from which [`Attempt::focus`] leaves out a guard, or the definition of a filter.
const LARGE_GUARD: u32 = 150;

/// A formula to prove, with the name of its conjunct and the hypotheses to choose from.
pub(crate) struct Claim<'a> {
    /// The hypotheses. Those whose role is [`Role::Premise`] are its *guards*, which need not be selected.
    pub(crate) hypotheses: Vec<&'a Hypothesis>,
    /// The name of the conjunct that it is a part of. It only guides simplification.
    pub(crate) conjunct: &'a str,
    /// The formula, which has no temporal operator.
    pub(crate) formula: &'a Term,
}

impl Claim<'_> {
    /// Whether a hypothesis has the name of the conjunct, apart from the suffix `#n` that numbers its parts.
    /// Such a hypothesis is likely to resemble the formula. A wrong answer can only lose a proof.
    fn is_named_like(&self, hypothesis: &Hypothesis) -> bool {
        self.conjunct.split('#').next() == Some(&hypothesis.name)
    }
}

/// A formula that implies a [`Claim`], given its guards and the `used` ones of the selected hypotheses.
pub(crate) struct Reduced<'a> {
    /// Formulas that follow from the guards and the `used` hypotheses.
    pub(crate) guards: Vec<Term>,
    /// The other hypotheses that the attempt names.
    selected: Vec<&'a Hypothesis>,
    /// What remains to be proved.
    pub(crate) claim: Term,
    /// The names of the hypotheses that simplification has used.
    used: BTreeSet<String>,
}

/// An attempt before the solver has seen it.
pub(super) struct Prepared {
    /// `None` if simplification has proved the goal.
    pub(super) query: Option<Query>,
    /// The name of the hypothesis that each assumption of the query enables.
    pub(super) assumed: Vec<String>,
    /// The names of the hypotheses that simplification has used.
    pub(super) used: BTreeSet<String>,
}

impl Discharger<'_> {
    /// Selects the hypotheses of an attempt, and focuses and simplifies the claim if it says so.
    ///
    /// - Premises: the guards of the claim, the hypotheses in [`Reduced::used`], and [`Reduced::claim`].
    /// - Side conditions: none.
    /// - Conclusion: the claim.
    /// - Soundness: leaving out a hypothesis or a guard assumes less, and `A` implies `[A]_v`. For
    ///   simplification, see [`Reduced::simplify`].
    pub(crate) fn reduce<'c>(&self, claimed: &Claim<'c>, attempt: &Attempt) -> Reduced<'c> {
        let using: BTreeSet<&String> = attempt.using.iter().collect();
        let mut guards = Vec::new();
        let mut selected = Vec::new();
        for &hypothesis in &claimed.hypotheses {
            if hypothesis.role == Role::Premise {
                guards.push(hypothesis.formula.clone());
            } else if using.contains(&hypothesis.name) {
                selected.push(hypothesis);
            }
        }

        let mut reduced = Reduced { guards, selected, claim: claimed.formula.clone(), used: BTreeSet::new() };
        if attempt.focus {
            reduced.guards.retain(|guard| guard.size < Some(LARGE_GUARD));
            reduced.claim = without_stuttering(&reduced.claim);
        }
        if attempt.simplify {
            let n_steps = reduced.simplify(claimed, Simplifier::new(attempt.fold));
            self.solver.count_steps(n_steps);
        }
        reduced
    }

    /// Builds the query of an attempt. If it `wants_core`, each selected hypothesis has an assumption in the
    /// query.
    ///
    /// - Premises: the query is unsatisfiable, or there is none.
    /// - Side conditions:
    ///   1. There is no query only if the claim is reduced to `TRUE`.
    ///   2. If a core is wanted, each selected hypothesis is asserted only under its own assumption.
    /// - Conclusion: the claim follows from its guards, the axioms and the selected hypotheses. If a core is
    ///   wanted, the hypotheses in the core and in [`Prepared::used`] suffice.
    /// - Soundness: the query asserts consequences of those formulas, and the negation of a formula that
    ///   implies the claim; see [`Self::reduce`], [`with_arbitrary_filters`], [`relevant_parts`] and
    ///   [`script`].
    pub(super) fn prepare(
        &mut self,
        claimed: &Claim<'_>,
        attempt: &Attempt,
        wants_core: bool,
    ) -> Result<Prepared> {
        let Reduced { guards, mut selected, mut claim, used } = self.reduce(claimed, attempt);
        if attempt.focus {
            claim = with_arbitrary_filters(&claim);
        }
        // Side condition 1 is the only way to succeed without the solver.
        if attempt.simplify && claim == truth(true) {
            return Ok(Prepared { query: None, assumed: Vec::new(), used });
        }

        selected.extend(self.axioms.iter().filter(|axiom| attempt.using.contains(&axiom.name)));
        let formulas: Vec<&Term> = selected.iter().map(|hypothesis| &hypothesis.formula).collect();
        let formulas = if attempt.simplify {
            relevant_parts(&formulas, &[&guards, std::slice::from_ref(&claim)].concat())
        } else {
            formulas.into_iter().cloned().collect()
        };

        let mut assertions: Vec<Assertion<'_>> =
            guards.iter().map(|formula| Assertion { formula, assumption: None }).collect();
        let mut assumed = Vec::new();
        for (formula, hypothesis) in formulas.iter().zip(&selected) {
            if attempt.simplify && *formula == truth(true) {
                continue;
            }
            // Side condition 2 numbers each assumption by the position of its name.
            assertions.push(Assertion { formula, assumption: wants_core.then_some(assumed.len()) });
            if wants_core {
                assumed.push(hypothesis.name.clone());
            }
        }

        let encoding = Encoding::of(attempt);
        let encoder = self.encoders.entry(encoding).or_insert_with(|| Encoder::new(encoding));
        let script = script(encoder, &assertions, &claim, attempt, self.policy)?;
        let query = Query {
            rlimit: budget(attempt, &script),
            script,
            mbqi: attempt.mbqi,
            is_guided: attempt.guided,
            is_shallow: attempt.shallow,
            depth: attempt.depth,
            n_assumptions: assumed.len(),
        };
        Ok(Prepared { query: Some(query), assumed, used })
    }
}

impl Reduced<'_> {
    /// Simplifies the guards and the claim. Returns the number of steps that this took.
    ///
    /// - Premises: the selected hypotheses and the guards.
    /// - Side conditions:
    ///   1. Each hypothesis that the simplifier has read is recorded as used.
    /// - Conclusion: the new guards are equivalent to the old ones, and the new claim implies the old one.
    /// - Soundness: each guard is rewritten to an equivalent formula, given the hypotheses and the guards
    ///   before it.
    fn simplify(&mut self, claimed: &Claim<'_>, mut simplifier: Simplifier) -> usize {
        for hypothesis in &self.selected {
            simplifier.assume(&hypothesis.formula);
        }
        for guard in &mut self.guards {
            // A guard is assumed only afterwards, since it would simplify itself to `TRUE`.
            *guard = simplifier.simplified(guard);
            simplifier.assume(guard);
        }

        let similar = self.selected.iter().find(|hypothesis| claimed.is_named_like(hypothesis));
        self.claim = simplifier.remainder(&self.claim, similar.map(|hypothesis| &hypothesis.formula));
        for hypothesis in &self.selected {
            // Side condition 1 is needed because the solver's core cannot show these hypotheses.
            if simplifier.used.contains(&hypothesis.formula) {
                self.used.insert(hypothesis.name.clone());
            }
        }
        simplifier.n_steps
    }
}

/// `A`, if the formula is `[A]_v`; otherwise the formula.
fn without_stuttering(formula: &Term) -> Term {
    match (&formula.op, &formula.args[..]) {
        (Op::Or, [action, stutter]) if stutter.op == Op::Label(STUTTER.into()) => action.clone(),
        _ => formula.clone(),
    }
}

/// Generalizes a goal by replacing its large filters with arbitrary sets.
///
/// - Premises: `P(S)`.
/// - Side conditions:
///   1. The filter mentions no variable that is bound around it.
///   2. `S` is a fresh constant, and differs for each filter.
/// - Conclusion: `P({x \in T : Q(x)})`.
/// - Soundness: no hypothesis mentions `S`, so the premise holds for all its values, and the filter is one.
fn with_arbitrary_filters(goal: &Term) -> Term {
    let subterms = goal.subterms().into_iter();
    let large = subterms.filter(|term| term.op == Op::Set(SetOp::Filter) && term.size >= Some(LARGE_GUARD));
    // Side condition 1 ensures that the filter has one value.
    let closed = large.filter(|filter| filter.n_loose == 0);
    // Side condition 2 holds by construction.
    substitute(goal, &closed.map(|filter| (filter, Term::fresh("S"))).collect())
}

/// The resource units for the query of an attempt.
fn budget(attempt: &Attempt, script: &str) -> u32 {
    if !attempt.simplify {
        return attempt.rlimit;
    }
    // Reading a query takes about one resource unit for each byte, and the first instances of its axioms two
    // more.
    attempt.rlimit.saturating_add((3 * script.len()).try_into().unwrap_or(0))
}
