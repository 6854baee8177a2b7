//! The context of a step in a structured proof: the declared variables, the assumptions, and the earlier
//! steps.
//!
//! Each declared variable is mapped to a fresh constant, which only the formulas in the context constrain.
//!
//! The *leaves* of a formula are its conjuncts, each with its enclosing universal quantifiers and premises.

use std::collections::BTreeMap;

use lang::steps::Cited;
use lang::typed::{Binder, Expr, ExprKind, LocalId, Quantifier};

use crate::decompose::goal::{conjunct_keys, split_into_leaves};
use crate::decompose::step_context::tier;
use crate::expr;
use crate::obligation::{Hypothesis, ObligationIdx, Source};
use crate::program::Program;

/// The variables, assumptions and earlier steps that are in scope at a proof step.
#[derive(Clone)]
pub(super) struct ProofContext<'p> {
    program: &'p Program,
    names: BTreeMap<LocalId, Expr>,
    known: Vec<ContextEntry>,
    /// The facts and definitions that `USE` makes available to all later steps.
    always_cited: Cited,
}

/// An assumption or an earlier step.
#[derive(Clone)]
struct ContextEntry {
    /// The name by which it must be cited, if it has one.
    name: Option<String>,
    written: Expr,
    /// The conjunction of its rewritten leaves.
    formula: Expr,
    /// The obligations that prove it; empty for an assumption.
    sources: Vec<Source>,
}

impl<'p> ProofContext<'p> {
    pub(super) fn new(program: &'p Program) -> Self {
        Self { program, names: BTreeMap::new(), known: Vec::new(), always_cited: Cited::default() }
    }

    /// Substitutes the fresh constants into the formula of a step; `None` if a skipped step declares one of
    /// its variables.
    pub(super) fn try_substitute(&self, written: &Expr) -> Option<Expr> {
        let is_known = expr::free_locals(written).iter().all(|name| self.names.contains_key(name));
        is_known.then(|| self.substitute(written))
    }

    fn substitute(&self, written: &Expr) -> Expr {
        expr::substitute(self.program, written, &self.names)
    }

    /// Assumes the first `n_assumed` quantifiers and premises of a formula, and returns the remaining goal.
    pub(super) fn introduce(&mut self, written: &Expr, n_assumed: usize, name: Option<&str>) -> Option<Expr> {
        let mut rest = written;
        for _ in 0..n_assumed {
            let (assumed, inner) = match &rest.kind {
                ExprKind::Quantifier(Quantifier::Forall, binders, body) => ((None, self.bind(binders)), body),
                ExprKind::Implies(premise, conclusion) => ((name, self.substitute(premise)), conclusion),
                _ => return None,
            };
            self.assume(assumed.0, &assumed.1);
            rest = inner;
        }
        Some(self.substitute(rest))
    }

    /// Applies `PICK`: Skolemizes an existential formula that `proof` establishes. The domains of its
    /// variables are available without being cited.
    pub(super) fn pick(&mut self, name: Option<&str>, written: &Expr, proof: &[ObligationIdx]) {
        if let ExprKind::Quantifier(Quantifier::Exists, binders, body) = &written.kind {
            let membership = self.bind(binders);
            self.add_proved(None, &membership, proof);
            self.add_proved(name, &self.substitute(body), proof);
        }
    }

    /// Applies `HAVE`: assumes the premise of a goal, and returns its conclusion.
    pub(super) fn have(&mut self, goal: &Expr) -> Expr {
        let goal = unfold_head(self.program, goal);
        let ExprKind::Implies(premise, conclusion) = &goal.kind else { return goal };
        self.assume(None, premise);
        conclusion.clone()
    }

    /// Applies `TAKE`: instantiates the universal quantifiers of a goal with fresh constants, and returns its
    /// body.
    pub(super) fn take(&mut self, written: &Expr, goal: &Expr) -> Expr {
        let mut goal = goal.clone();
        for binder in written.binders() {
            let name = self.program.fresh_constant(binder.local);
            let Some((membership, rest)) = instantiate_first(self.program, &goal, Quantifier::Forall, &name)
            else {
                break;
            };
            self.names.insert(binder.local, name);
            self.assume(None, &membership);
            goal = rest;
        }
        goal
    }

    /// Maps the variables of a quantifier to fresh constants, and returns the formula that these are in their
    /// domains.
    fn bind(&mut self, binders: &[Binder]) -> Expr {
        let mut membership = Vec::new();
        for binder in binders {
            let name = self.program.fresh_constant(binder.local);
            membership.extend(binder.domain.iter().map(|set| expr::is_in(&name, &self.substitute(set))));
            self.names.insert(binder.local, name);
        }
        expr::and(membership, self.program.local(binders[0].local).span)
    }

    pub(super) fn assume(&mut self, name: Option<&str>, formula: &Expr) {
        self.add(name, formula, Vec::new());
    }

    /// Adds a formula that the given obligations prove.
    pub(super) fn add_proved(&mut self, name: Option<&str>, formula: &Expr, proof: &[ObligationIdx]) {
        self.add(name, formula, proof.iter().copied().map(Source::Obligation).collect());
    }

    /// Adds a formula with the given dependencies.
    pub(super) fn add(&mut self, name: Option<&str>, written: &Expr, sources: Vec<Source>) {
        let formula = rewrite_leaves(self.program, written);
        self.known.push(ContextEntry {
            name: name.map(str::to_owned),
            written: written.clone(),
            formula,
            sources,
        });
    }

    pub(super) fn always_cite(&mut self, cited: &Cited) {
        self.always_cited = self.with_always_cited(cited);
    }

    /// Combines the citations of a step with those of earlier `USE` steps.
    pub(super) fn with_always_cited(&self, cited: &Cited) -> Cited {
        let Cited { facts, defs } = &self.always_cited;
        Cited { facts: [&facts[..], &cited.facts].concat(), defs: [&defs[..], &cited.defs].concat() }
    }

    fn is_cited(&self, known: &ContextEntry, cited: &Cited) -> bool {
        known
            .name
            .as_ref()
            .is_none_or(|name| cited.facts.contains(name) || self.always_cited.facts.contains(name))
    }

    /// Returns only the cited formulas as hypotheses, each transformed by `read`. None of them is assumed
    /// during rewriting, so a term has the same form wherever it occurs.
    pub(super) fn cited_hypotheses(&self, cited: &Cited, read: &dyn Fn(&Expr) -> Expr) -> Vec<Hypothesis> {
        let known = self.known.iter().enumerate().filter(|(_, known)| self.is_cited(known, cited));
        let as_read = |(position, known): (usize, &ContextEntry)| Hypothesis {
            formula: rewrite_leaves(self.program, &read(&known.written)),
            ..known.hypothesis(position, true)
        };
        known.map(as_read).filter(|known| !expr::is_bool(&known.formula, true)).collect()
    }

    /// Returns the cited formulas, most recent first.
    pub(super) fn cited(&self, cited: &Cited) -> Vec<Expr> {
        let known = self.known.iter().rev().filter(|known| self.is_cited(known, cited));
        known.map(|known| known.written.clone()).collect()
    }

    /// Returns the conjuncts of all assumptions.
    pub(super) fn assumed(&self) -> Vec<Expr> {
        let assumed = self.known.iter().filter(|known| known.sources.is_empty());
        assumed.flat_map(|known| expr::conjuncts(&known.written)).collect()
    }

    /// Adds the primed form of each state predicate in the context. The caller must ensure that all of them
    /// are invariants.
    pub(super) fn add_primed(&mut self) {
        for known in self.known.clone() {
            if !expr::mentions_next(self.program, &known.written) {
                self.add(known.name.as_deref(), &expr::prime(self.program, &known.written), known.sources);
            }
        }
    }

    /// Returns the goal with the cited assumptions as its premises, so that rewriting can use them, and the
    /// other formulas as hypotheses. A goal that repeats known formulas gets no premises, so that it is
    /// recognized.
    pub(super) fn sequent(&self, goal: &Expr, cited: &Cited) -> (Expr, Vec<Hypothesis>) {
        let known_keys: Vec<_> = self.known.iter().flat_map(|known| conjunct_keys(&known.formula)).collect();
        let mut wanted =
            split_into_leaves(self.program, goal).into_iter().flat_map(|leaf| conjunct_keys(&leaf.formula));
        let is_repeated = wanted.all(|key| known_keys.contains(&key));
        let (mut premises, mut hypotheses) = (Vec::new(), Vec::new());
        // A formula that rewrites to `TRUE` is useful only when its definitions are hidden (see `masks.rs`).
        for (position, known) in
            self.known.iter().enumerate().filter(|(_, entry)| !expr::is_bool(&entry.formula, true))
        {
            let is_cited = self.is_cited(known, cited);
            if is_cited && known.sources.is_empty() && !is_repeated {
                premises.push(known.written.clone());
            } else {
                hypotheses.push(known.hypothesis(position, is_cited));
            }
        }
        (expr::implies(&expr::and(premises, goal.span), goal), hypotheses)
    }
}

impl ContextEntry {
    fn hypothesis(&self, position: usize, is_cited: bool) -> Hypothesis {
        let (kind, tier) = if is_cited { ("premise", tier::NEAR) } else { ("step", tier::FACTS) };
        let label = format!("{kind}.{}.{}", self.name.as_deref().unwrap_or("unnamed"), position + 1);
        Hypothesis { sources: self.sources.clone(), tier, ..Hypothesis::local(label, self.formula.clone()) }
    }
}

/// Returns the conjunction of the rewritten leaves of a formula, so that a goal that repeats one is
/// recognized.
fn rewrite_leaves(program: &Program, formula: &Expr) -> Expr {
    expr::and(split_into_leaves(program, formula).into_iter().map(|leaf| leaf.formula), formula.span)
}

/// Instantiates the first variable of a formula `\A x \in S : P(x)` or `\E x \in S : P(x)` with a value `e`,
/// and returns `e \in S` and `P(e)`; `None` if the quantifier or the sort does not match.
pub(super) fn instantiate_first(
    program: &Program,
    formula: &Expr,
    wanted: Quantifier,
    value: &Expr,
) -> Option<(Expr, Expr)> {
    let formula = unfold_head(program, formula);
    let ExprKind::Quantifier(quantifier, binders, body) = &formula.kind else { return None };
    let (first, others) = binders.split_first()?;
    if *quantifier != wanted || program.sort_of(first.local) != value.sort {
        return None;
    }
    let membership = expr::and(first.domain.iter().map(|set| expr::is_in(value, set)), value.span);
    let rest = expr::quantifier(wanted, others.to_vec(), body.clone());
    Some((membership, expr::substitute_one(program, &rest, first.local, value)))
}

/// Unfolds the operators at the head of a formula.
fn unfold_head(program: &Program, formula: &Expr) -> Expr {
    match &formula.kind {
        ExprKind::Apply(operator, args, time) if !program.is_recursive(*operator) => {
            unfold_head(program, &program.unfold(*operator, args, *time))
        }
        _ => formula.clone(),
    }
}
