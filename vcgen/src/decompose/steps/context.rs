//! What a step of a structured proof sees: names, assumptions, and the steps before it.
//!
//! Invariant: each name stands for one that occurs nowhere else, and of which only what is listed here is known.

use std::collections::BTreeMap;

use lang::steps::Cited;
use lang::typed::{Binder, Expr, ExprKind, LocalId, Quantifier};

use crate::decompose::goal::{conjunct_keys, leaves};
use crate::decompose::step::tier;
use crate::expr;
use crate::obligation::{Hypothesis, ObligationIdx, Source};
use crate::program::Program;

/// What a step sees.
#[derive(Clone)]
pub(super) struct Context<'p> {
    program: &'p Program,
    names: BTreeMap<LocalId, Expr>,
    known: Vec<Known>,
    /// What all steps cite from here on.
    standing: Cited,
}

/// An assumption or a step.
#[derive(Clone)]
struct Known {
    /// The name by which it has to be cited, if it has one.
    name: Option<String>,
    written: Expr,
    /// Its leaves, rewritten.
    formula: Expr,
    /// The obligations that prove it; none for an assumption.
    sources: Vec<Source>,
}

impl<'p> Context<'p> {
    pub(super) fn new(program: &'p Program) -> Self {
        Self { program, names: BTreeMap::new(), known: Vec::new(), standing: Cited::default() }
    }

    /// What a formula of a step says here; nothing if one of its names was bound by a step that is left out.
    pub(super) fn read(&self, written: &Expr) -> Option<Expr> {
        let is_known = expr::free_locals(written).iter().all(|name| self.names.contains_key(name));
        is_known.then(|| self.said(written))
    }

    fn said(&self, written: &Expr) -> Expr {
        expr::substitute(self.program, written, &self.names)
    }

    /// Assumes so many quantifiers and premises of a formula, and gives what is left to prove.
    pub(super) fn open(&mut self, written: &Expr, n_assumed: usize, name: Option<&str>) -> Option<Expr> {
        let mut rest = written;
        for _ in 0..n_assumed {
            let (assumed, inner) = match &rest.kind {
                ExprKind::Quantifier(Quantifier::Forall, binders, body) => ((None, self.bind(binders)), body),
                ExprKind::Implies(premise, conclusion) => ((name, self.said(premise)), conclusion),
                _ => return None,
            };
            self.assume(assumed.0, &assumed.1);
            rest = inner;
        }
        Some(self.said(rest))
    }

    /// Gives new names to what these obligations prove to exist. Where they lie need not be cited.
    pub(super) fn pick(&mut self, name: Option<&str>, written: &Expr, proof: &[ObligationIdx]) {
        if let ExprKind::Quantifier(Quantifier::Exists, binders, body) = &written.kind {
            let placed = self.bind(binders);
            self.know(None, &placed, proof);
            self.know(name, &self.said(body), proof);
        }
    }

    /// Assumes the premise of a goal, and gives its conclusion.
    pub(super) fn have(&mut self, goal: &Expr) -> Expr {
        let goal = unfolded(self.program, goal);
        let ExprKind::Implies(premise, conclusion) = &goal.kind else { return goal };
        self.assume(None, premise);
        conclusion.clone()
    }

    /// Lets the names of a `TAKE` stand for those that a goal binds, and gives what is claimed of them.
    pub(super) fn take(&mut self, written: &Expr, goal: &Expr) -> Expr {
        let mut goal = goal.clone();
        for binder in written.binders() {
            let name = self.program.rigid(binder.local);
            let Some((placed, rest)) = instance(self.program, &goal, Quantifier::Forall, &name) else {
                break;
            };
            self.names.insert(binder.local, name);
            self.assume(None, &placed);
            goal = rest;
        }
        goal
    }

    /// Gives new names to those of a quantifier, and tells that they are in their sets.
    fn bind(&mut self, binders: &[Binder]) -> Expr {
        let mut placed = Vec::new();
        for binder in binders {
            let name = self.program.rigid(binder.local);
            placed.extend(binder.domain.iter().map(|set| expr::is_in(&name, &self.said(set))));
            self.names.insert(binder.local, name);
        }
        expr::and(placed, self.program.local(binders[0].local).span)
    }

    pub(super) fn assume(&mut self, name: Option<&str>, formula: &Expr) {
        self.add(name, formula, Vec::new());
    }

    /// Adds what these obligations prove.
    pub(super) fn know(&mut self, name: Option<&str>, formula: &Expr, proof: &[ObligationIdx]) {
        self.add(name, formula, proof.iter().copied().map(Source::Obligation).collect());
    }

    /// Adds what rests on these.
    pub(super) fn add(&mut self, name: Option<&str>, written: &Expr, sources: Vec<Source>) {
        let formula = rewritten(self.program, written);
        self.known.push(Known { name: name.map(str::to_owned), written: written.clone(), formula, sources });
    }

    pub(super) fn always_cite(&mut self, cited: &Cited) {
        self.standing = self.with_standing(cited);
    }

    /// What a step cites, and what all do.
    pub(super) fn with_standing(&self, cited: &Cited) -> Cited {
        let Cited { facts, defs } = &self.standing;
        Cited { facts: [&facts[..], &cited.facts].concat(), defs: [&defs[..], &cited.defs].concat() }
    }

    fn is_cited(&self, known: &Known, cited: &Cited) -> bool {
        known
            .name
            .as_ref()
            .is_none_or(|name| cited.facts.contains(name) || self.standing.facts.contains(name))
    }

    /// What is cited and no more, read in another way. Rewriting knows none of it, so that a term stays the same wherever
    /// it stands.
    pub(super) fn as_read(&self, cited: &Cited, read: &dyn Fn(&Expr) -> Expr) -> Vec<Hypothesis> {
        let known = self.known.iter().enumerate().filter(|(_, known)| self.is_cited(known, cited));
        let as_read = |(position, known): (usize, &Known)| Hypothesis {
            formula: rewritten(self.program, &read(&known.written)),
            ..known.hypothesis(position, true)
        };
        known.map(as_read).filter(|known| !expr::is_bool(&known.formula, true)).collect()
    }

    /// What is cited, the last first.
    pub(super) fn cited(&self, cited: &Cited) -> Vec<Expr> {
        let known = self.known.iter().rev().filter(|known| self.is_cited(known, cited));
        known.map(|known| known.written.clone()).collect()
    }

    /// The conjuncts of all that is assumed.
    pub(super) fn assumed(&self) -> Vec<Expr> {
        let assumed = self.known.iter().filter(|known| known.sources.is_empty());
        assumed.flat_map(|known| expr::conjuncts(&known.written)).collect()
    }

    /// Adds what is known of any state for the next one, too. All of it has to hold in each state that is reached.
    pub(super) fn know_after(&mut self) {
        for known in self.known.clone() {
            if !expr::mentions_next(self.program, &known.written) {
                self.add(known.name.as_deref(), &expr::prime(self.program, &known.written), known.sources);
            }
        }
    }

    /// A goal below the assumptions that are cited, so that rewriting knows them, and all else as hypotheses. A goal that
    /// only repeats what is known stays as it is, which shows that.
    pub(super) fn sequent(&self, goal: &Expr, cited: &Cited) -> (Expr, Vec<Hypothesis>) {
        let said: Vec<_> = self.known.iter().flat_map(|known| conjunct_keys(&known.formula)).collect();
        let mut wanted = leaves(self.program, goal).into_iter().flat_map(|leaf| conjunct_keys(&leaf.formula));
        let is_repeated = wanted.all(|key| said.contains(&key));
        let (mut premises, mut hypotheses) = (Vec::new(), Vec::new());
        // What rewriting makes true says nothing, unless it is read with masks.
        for (position, known) in
            self.known.iter().enumerate().filter(|(_, own)| !expr::is_bool(&own.formula, true))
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

impl Known {
    fn hypothesis(&self, position: usize, is_cited: bool) -> Hypothesis {
        let (kind, tier) = if is_cited { ("premise", tier::NEAR) } else { ("step", tier::FACTS) };
        let label = format!("{kind}.{}.{}", self.name.as_deref().unwrap_or("unnamed"), position + 1);
        Hypothesis { sources: self.sources.clone(), tier, ..Hypothesis::near(label, self.formula.clone()) }
    }
}

/// A formula by its leaves, so that a goal which repeats one is seen to.
fn rewritten(program: &Program, formula: &Expr) -> Expr {
    expr::and(leaves(program, formula).into_iter().map(|leaf| leaf.formula), formula.span)
}

/// Of a formula that begins with such a quantifier: that a value is in the set of its first name, and what is said of it.
pub(super) fn instance(
    program: &Program,
    formula: &Expr,
    wanted: Quantifier,
    value: &Expr,
) -> Option<(Expr, Expr)> {
    let formula = unfolded(program, formula);
    let ExprKind::Quantifier(quantifier, binders, body) = &formula.kind else { return None };
    let (first, others) = binders.split_first()?;
    if *quantifier != wanted || program.sort_of(first.local) != value.sort {
        return None;
    }
    let placed = expr::and(first.domain.iter().map(|set| expr::is_in(value, set)), value.span);
    let rest = expr::quantifier(wanted, others.to_vec(), body.clone());
    Some((placed, expr::substitute_one(program, &rest, first.local, value)))
}

/// A formula with the operators at its head unfolded.
fn unfolded(program: &Program, formula: &Expr) -> Expr {
    match &formula.kind {
        ExprKind::Apply(operator, args, time) if !program.is_recursive(*operator) => {
            unfolded(program, &program.unfold(*operator, args, *time))
        }
        _ => formula.clone(),
    }
}
