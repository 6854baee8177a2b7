//! Shows that a greatest element exists from an upper bound that the obligation mentions.
//!
//! A nonempty set has a greatest element unless it is unbounded, and an unbounded set exceeds every number.
//! The predicate `bound!` only serves as a trigger, which selects the numbers to try: those that a quantified
//! hypothesis puts on the right of `=<`. A model interprets it as `TRUE`, and `unbounded!n` by its meaning.

use lang::ids::Id;
use lang::sort::Sort;
use lang::typed::{Binder, Expr, ExprKind, Form, LocalId};

use super::{Lowering, Polarity, implies, not};
use crate::alpha::is_alpha_equivalent;
use crate::extremes::ClassMaximum;
use crate::lower::clauses::Labeled;
use crate::obligation::Obligation;
use crate::rewrite::rewrite_closed;
use crate::vc::{Term, VcSort};
use crate::{expr, extremes};

const BOUND: &str = "bound!";

/// The maximum number of bounds that are tried.
const MAX_BOUNDS: usize = 8;

impl Lowering<'_> {
    /// For the choice `name` of a greatest element: the formula that its set is bounded, and the axiom for
    /// the opposite case.
    pub(super) fn boundedness(&mut self, name: &Term, binder: &Binder, body: &Expr) -> Option<[Term; 2]> {
        let Term::App(symbol, args) = name else { return None };
        let (bound, exceeds) = extremes::exceeds_bound(self.program, binder, body)?;
        let exceeds = rewrite_closed(self.program, &exceeds);
        let sorts = self.vc.symbols[*symbol].args.clone();
        let predicate = self.symbol(format!("unbounded!{}", symbol.index()), sorts, VcSort::Bool);
        let unbounded = Term::App(predicate, args.clone());
        let (vars, axiom) = self.binding(&[bound], |this| {
            let bound = this.local(bound);
            let is_tried = this.predicate(BOUND, &[Sort::Int], bound);
            implies(Term::And(vec![unbounded.clone(), is_tried]), this.formula(&exceeds, Polarity::Asserted))
        });
        Some([not(unbounded), Self::quant(true, vars, axiom)])
    }

    /// A sufficient condition for an existential in the goal that asks for the greatest element of a class,
    /// such as the latest vote for a slot.
    pub(super) fn has_class_maximum(&mut self, binder: &Binder, body: &Expr) -> Option<Term> {
        if !self.is_in_goal || !self.bound.is_empty() {
            return None;
        }
        let ClassMaximum { is_closed, is_finite, bound, is_bounded } =
            ClassMaximum::of(self.program, binder, body)?;
        let [is_closed, is_finite] = [is_closed, rewrite_closed(self.program, &is_finite)]
            .map(|part| self.formula(&part, Polarity::Refuted));
        let (vars, is_bounded) = self.binding(&[bound], |this| {
            let bound = this.local(bound);
            Term::And(vec![
                this.predicate(BOUND, &[Sort::Int], bound),
                this.formula(&is_bounded, Polarity::Refuted),
            ])
        });
        Some(Term::And(vec![is_closed, Term::Or(vec![is_finite, Self::quant(false, vars, is_bounded)])]))
    }

    /// Asserts `bound!` of the upper bounds in an obligation, if it needs a greatest element.
    pub(in crate::lower) fn state_bounds(&mut self, obligation: &Obligation, into: &mut Vec<Labeled>) {
        if !self.symbols.has(BOUND) {
            return;
        }
        let mut hypotheses: Vec<_> = obligation.hypotheses.iter().collect();
        hypotheses.sort_by_key(|hypothesis| hypothesis.tier);
        let mut bounds = Vec::new();
        for hypothesis in hypotheses {
            let n_stated = bounds.len();
            collect_bounds(&hypothesis.formula, &mut Vec::new(), &mut bounds);
            for bound in &bounds[n_stated..] {
                let (vars, value) = match &bound.sort {
                    Sort::Function(from, to) => {
                        let vars = self.fresh_vars(from);
                        let argument: Vec<Term> = vars.iter().map(|(id, _)| Term::Var(*id)).collect();
                        (vars, self.apply_function(from, to, &argument, bound))
                    }
                    _ => (Vec::new(), self.term(bound)),
                };
                let is_tried = self.predicate(BOUND, &[Sort::Int], value.clone());
                self.add_constructor_axiom(BOUND, vars, value, is_tried);
            }
            self.flush(hypothesis.tier, into);
        }
    }
}

/// Collects the terms without bound variables that a term with one is at most. A variable that is a function
/// stands for all of its values.
fn collect_bounds(e: &Expr, variables: &mut Vec<LocalId>, bounds: &mut Vec<Expr>) {
    if variables.is_empty() && !e.has(Form::Binder) {
        return;
    }
    let varies = |term: &Expr| variables.iter().any(|local| expr::mentions_free(term, *local));
    let high = match &e.kind {
        ExprKind::Compare(_, low, high) if varies(low) => Some(high),
        ExprKind::In(low, set) if varies(low) => match &set.kind {
            ExprKind::Range(_, high) => Some(high),
            _ => None,
        },
        _ => None,
    };
    let bound = high.and_then(|high| match &high.kind {
        _ if !varies(high) => Some(high),
        ExprKind::Index(function, _) => {
            matches!(function.kind, ExprKind::Variable(..) | ExprKind::Constant(_)).then_some(function)
        }
        _ => None,
    });
    if let Some(bound) = bound
        && bounds.len() < MAX_BOUNDS
        && !expr::any(bound, &mut |part| matches!(part.kind, ExprKind::Apply(..) | ExprKind::Choose(..)))
        && !bounds.iter().any(|known| is_alpha_equivalent(known, bound))
    {
        bounds.push(bound.clone());
    }
    let depth = variables.len();
    variables.extend(e.binders().iter().map(|binder| binder.local));
    e.for_each_child(&mut |child| collect_bounds(child, variables, bounds));
    variables.truncate(depth);
}
