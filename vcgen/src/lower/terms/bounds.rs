//! Shows that a greatest element exists from an upper bound that the obligation mentions.
//!
//! A nonempty set has a greatest element unless it is unbounded, and an unbounded set exceeds every number.
//! The predicate `bound!` only serves as a trigger, which selects the numbers to try: those that a quantified
//! hypothesis or the goal puts on the right of `=<`. A model interprets it as `TRUE`, and `unbounded!n` by its
//! meaning.

use lang::ids::Id;
use lang::sort::Sort;
use lang::typed::alpha::is_alpha_equivalent;
use lang::typed::{Binder, Expr, ExprKind, Form, LocalId};

use super::{Lowering, Polarity, implies, not};
use crate::expr;
use crate::extremes::extreme;
use crate::lower::clauses::Labeled;
use crate::obligation::Obligation;
use crate::rewrite::rewrite_closed;
use crate::vc::{Term, VcSort};

const BOUND: &str = "bound!";

/// The maximum number of bounds that are tried.
const MAX_BOUNDS: usize = 8;

impl Lowering<'_> {
    /// For the choice `name` of a greatest element: the formula that its set is bounded, and the axiom for
    /// the opposite case.
    pub(super) fn boundedness(&mut self, name: &Term, binder: &Binder, body: &Expr) -> Option<[Term; 2]> {
        let Term::App(symbol, args) = name else { return None };
        let extreme = extreme(self.program, binder, body).filter(|it| !it.is_least)?;
        let bound = self.program.fresh("bound", Sort::Int, body.span);
        let exceeds = rewrite_closed(self.program, &extreme.exceeds(&self.program.local_expr(bound)));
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

    /// A sufficient condition for an existential that is to be proved. Many compare their witness with other values
    /// without asking for an extreme, so a guess is only tried in the goal, and if the rivals are selected.
    pub(super) fn has_witness(&mut self, binder: &Binder, body: &Expr) -> Option<Term> {
        let Some(extreme) = extreme(self.program, binder, body).filter(|it| !it.is_exact()) else {
            return self.has_extreme(binder, body, None);
        };
        if !self.is_in_goal || !self.bound.is_empty() || !extreme.has_selected_rivals {
            return None;
        }

        let bound = self.program.fresh("bound", Sort::Int, body.span);
        let is_bounded = extreme.is_bounded_by(&self.program.local_expr(bound));
        let (vars, is_bounded) = self.binding(&[bound], |this| {
            let bound = this.local(bound);
            Term::And(vec![
                this.predicate(BOUND, &[Sort::Int], bound),
                this.formula(&is_bounded, Polarity::Refuted),
            ])
        });
        self.has_extreme(binder, body, Some(Self::quant(false, vars, is_bounded)))
    }

    /// Asserts `bound!` of the upper bounds in an obligation, if it needs a greatest element.
    pub(in crate::lower) fn state_bounds(&mut self, obligation: &Obligation, into: &mut Vec<Labeled>) {
        if !self.symbols.has(BOUND) {
            return;
        }
        let mut formulas: Vec<_> = obligation.hypotheses.iter().map(|it| (&it.formula, it.tier)).collect();
        formulas.sort_by_key(|(_, tier)| *tier);
        formulas.push((&obligation.goal, 0));

        let mut bounds = Vec::new();
        for (formula, tier) in formulas {
            let n_stated = bounds.len();
            collect_bounds(formula, &mut Vec::new(), &mut bounds);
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
            self.flush(tier, into);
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
