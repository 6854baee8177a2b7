//! The rewriting context: the formulas that are known to hold where an expression is rewritten.

use std::collections::BTreeMap;

use indexmap::IndexMap;
use lang::typed::alpha::AlphaEquivalent;
use lang::typed::{Expr, ExprKind, VariableId};

use super::integers::{self, Bound};
use super::patterns::{self, Pattern};
use crate::expr;

/// Formulas whose truth value is known.
#[derive(Clone, Debug, Default)]
pub struct Known {
    values: IndexMap<AlphaEquivalent, bool>,
    domains: BTreeMap<(VariableId, bool), Expr>,
    bounds: Vec<Bound>,
    patterns: Vec<Pattern>,
    /// Known non-memberships, as pairs of an element and a set.
    absent: Vec<(Expr, Expr)>,
    /// The conjuncts of the assumed formulas, which recorded derivations report.
    formulas: Vec<Expr>,
}

/// A checkpoint to which the context can be rolled back.
#[derive(Clone, Copy)]
pub(super) struct Mark {
    values: usize,
    bounds: usize,
    patterns: usize,
    absent: usize,
    formulas: usize,
}

impl Known {
    /// Assumes a rewritten formula, decomposing conjunctions and negations.
    pub fn assume(&mut self, formula: &Expr) {
        for part in expr::conjuncts(formula) {
            if let ExprKind::Equal(left, right) = &part.kind
                && let ExprKind::Domain(function) = &left.kind
                && let ExprKind::Variable(id, at) = &function.kind
            {
                self.domains.insert((*id, *at == lang::typed::Time::Next), right.clone());
            }
        }
        self.assume_value(formula);
    }

    /// Like `assume`, but without recording the domains of variables. It only appends entries, so that a
    /// caller can roll them back.
    fn assume_value(&mut self, formula: &Expr) {
        self.assume_above(None, formula);
    }

    /// Like `assume_value`, as a layer over `base`; truth values that `base` already has are not repeated.
    fn assume_above(&mut self, base: Option<&Self>, formula: &Expr) {
        match &formula.kind {
            ExprKind::And(items) => items.iter().for_each(|item| self.assume_above(base, item)),
            ExprKind::Not(inner) => {
                self.formulas.push(formula.clone());
                self.enter(base, inner, false);
                if let ExprKind::In(element, set) = &inner.kind {
                    self.absent.push((element.clone(), set.clone()));
                }
                integers::bounds(inner, false, &mut self.bounds);
            }
            _ => {
                self.formulas.push(formula.clone());
                self.enter(base, formula, true);
                integers::bounds(formula, true, &mut self.bounds);
                patterns::collect(formula, &[], &mut self.patterns);
            }
        }
    }

    /// Records the truth value of a formula, unless it already has one.
    fn enter(&mut self, base: Option<&Self>, formula: &Expr, value: bool) {
        let formula = AlphaEquivalent(formula.clone());
        if base.is_none_or(|base| !base.values.contains_key(&formula)) {
            self.values.entry(formula).or_insert(value);
        }
    }

    fn mark(&self) -> Mark {
        Mark {
            values: self.values.len(),
            bounds: self.bounds.len(),
            patterns: self.patterns.len(),
            absent: self.absent.len(),
            formulas: self.formulas.len(),
        }
    }

    /// Rolls back to a checkpoint.
    fn forget(&mut self, since: Mark) {
        self.values.truncate(since.values);
        self.bounds.truncate(since.bounds);
        self.patterns.truncate(since.patterns);
        self.absent.truncate(since.absent);
        self.formulas.truncate(since.formulas);
    }

    /// The conjuncts of the assumed formulas.
    pub(crate) fn formulas(&self) -> &[Expr] {
        &self.formulas
    }

    /// Whether `FALSE` is known: the premises contradict each other.
    pub fn contradictory(&self) -> bool {
        self.values.get(&AlphaEquivalent(expr::bool(false, placeholder()))) == Some(&true)
    }
}

/// The context at a subexpression: the caller's assumptions, and those collected on the way down.
pub(super) struct Layers<'k> {
    base: &'k Known,
    local: Known,
}

impl<'k> Layers<'k> {
    pub(super) fn on(base: &'k Known) -> Self {
        Self { base, local: Known::default() }
    }

    /// Assumes a rewritten formula in the local layer.
    pub(super) fn assume(&mut self, formula: &Expr) {
        self.local.assume_above(Some(self.base), formula);
    }

    pub(super) fn mark(&self) -> Mark {
        self.local.mark()
    }

    /// Rolls the local layer back to a checkpoint.
    pub(super) fn forget(&mut self, since: Mark) {
        self.local.forget(since);
    }

    /// The truth value of a rewritten formula, if known.
    pub(super) fn value(&self, formula: &Expr) -> Option<bool> {
        match &formula.kind {
            ExprKind::Bool(value) => Some(*value),
            ExprKind::Not(inner) => self.value(inner).map(|value| !value),
            _ if self.base.values.is_empty() && self.local.values.is_empty() => None,
            _ => {
                let formula = AlphaEquivalent(formula.clone());
                self.base.values.get(&formula).or_else(|| self.local.values.get(&formula)).copied()
            }
        }
    }

    /// The known domain of a state variable.
    pub(super) fn domain(&self, variable: VariableId, next: bool) -> Option<&'k Expr> {
        self.base.domains.get(&(variable, next))
    }

    /// The conjuncts of the assumed formulas.
    pub(super) fn formulas(&self) -> impl Iterator<Item = &Expr> {
        self.base.formulas.iter().chain(&self.local.formulas)
    }

    /// Elements, and sets that they are known not to be in.
    pub(super) fn absent(&self) -> impl Iterator<Item = &(Expr, Expr)> {
        self.base.absent.iter().chain(&self.local.absent)
    }

    pub(super) fn bounds(&self) -> impl Iterator<Item = &Bound> {
        self.base.bounds.iter().chain(&self.local.bounds)
    }

    pub(super) fn patterns(&self) -> impl Iterator<Item = &Pattern> {
        self.base.patterns.iter().chain(&self.local.patterns)
    }
}

fn placeholder() -> lang::source::Span {
    lang::source::Span { file: lang::ids::Id::from_index(0), start: 0, end: 0 }
}
