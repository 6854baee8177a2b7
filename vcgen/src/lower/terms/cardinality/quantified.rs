//! Axioms for measured sets that depend on bound variables, and so have no place in a Venn diagram.

use lang::sort::Sort;
use lang::typed::{Binder, Expr, ExprKind};

use super::{arith, at_least, at_most};
use crate::alpha::key_with;
use crate::expr;
use crate::lower::terms::{Lowering, Polarity, implies, not};
use crate::vc::{ArithOp, Term, VarId, VcSort};

impl Lowering<'_> {
    /// States that a filter of a range, or of the domain of a sequence, is finite for all values of the bound
    /// variables in it.
    pub(super) fn state_finite_if_bounded(&mut self, set: &Expr) {
        let ExprKind::SetFilter(Binder { domain: Some(base), .. }, _) = &set.kind else { return };
        let is_bounded = match &base.kind {
            ExprKind::Range(..) => expr::bool(true, set.span),
            ExprKind::Domain(function) if base.sort == Sort::Set(Sort::Int.into()) => {
                expr::formula(ExprKind::IsSequence(function.clone()), set.span)
            }
            _ => return,
        };
        let parameters = self.parameters(set);
        if self.measured.bounded.insert(key_with(set, &parameters)) {
            // The axiom quantifies over the parameters itself, so the outer bindings do not apply.
            let saved = std::mem::take(&mut self.bound);
            let (vars, is_finite) = self.binding(&parameters, |this| {
                let element = this.one(set);
                implies(this.formula(&is_bounded, Polarity::Refuted), this.is_finite_set(&set.sort, element))
            });
            self.bound = saved;
            let label = format!("definition:{}", self.cardinality_symbol(&set.sort));
            self.axioms.push((label, Self::quant(true, vars, is_finite)));
        }
    }

    /// Axioms about all sets of a sort, for VCs that measure sets with bound variables. They create no new
    /// set terms, so they cause no matching loop.
    pub(super) fn all_sets(&mut self, sort: &Sort, bounds: &[Expr]) -> Term {
        let Sort::Set(inner) = sort else { return Term::Bool(true) };
        let mut out = Vec::new();
        // A finite set is non-empty if and only if its size is not 0.
        let (vars, set_term) = self.set_variable(sort);
        let (element_vars, element) = self.element_variable(inner);
        let (finite, size) =
            (self.is_finite_set(sort, set_term.clone()), self.cardinality_of(sort, set_term.clone()));
        let is_member = self.member(inner, &element, set_term.clone());
        let has_some = at_least(&size, 1);
        let some = Self::quant(false, element_vars, is_member);
        let known = Term::And(vec![at_least(&size, 0), implies(has_some.clone(), some)]);
        out.push(Self::quant(true, vars, implies(finite, known)));
        let (mut vars, set_term) = self.set_variable(sort);
        let (element_vars, element) = self.element_variable(inner);
        let (finite, size) =
            (self.is_finite_set(sort, set_term.clone()), self.cardinality_of(sort, set_term.clone()));
        let is_member = self.member(inner, &element, set_term);
        vars.extend(element_vars);
        out.push(Self::quant(true, vars, implies(Term::And(vec![finite, is_member]), at_least(&size, 1))));
        if self.measured.has_open_filter && self.measured.is_counting {
            // One with two members has at least that size.
            let (mut vars, set_term) = self.set_variable(sort);
            let [(left_vars, left), (right_vars, right)] = [(); 2].map(|()| self.element_variable(inner));
            vars.extend(left_vars.into_iter().chain(right_vars));
            let mut premises = vec![self.is_finite_set(sort, set_term.clone())];
            premises.extend([&left, &right].map(|element| self.member(inner, element, set_term.clone())));
            let are_equal = self.components_equal(inner, &left, &right, Polarity::Asserted);
            let is_large = at_least(&self.cardinality_of(sort, set_term), 2);
            out.push(Self::quant(
                true,
                vars,
                implies(Term::And(premises), Term::Or(vec![are_equal, is_large])),
            ));
        }
        for bound in bounds {
            let whole = self.one(bound);
            let whole_finite = self.is_finite_set(sort, whole.clone());
            let whole_size = self.cardinality_of(sort, whole);
            // A subset of a finite set is finite and no larger.
            let (vars, set_term) = self.set_variable(sort);
            let size = self.cardinality_of(sort, set_term.clone());
            let finite = self.is_finite_set(sort, set_term.clone());
            let included = self.included_in(inner, &set_term, bound);
            let premise = Term::And(vec![whole_finite.clone(), included]);
            let less = Term::And(vec![finite, at_least(&size, 0), at_most(&size, &whole_size)]);
            out.push(Self::quant(true, vars, implies(premise, less)));
            if !self.measured.is_counting {
                continue;
            }
            if self.measured.has_open_filter {
                out.push(self.superset_axiom(sort, inner, bound, &whole_size));
            }
            // A smaller one lacks an element.
            let (vars, set_term) = self.set_variable(sort);
            let is_smaller =
                Term::Lt(self.cardinality_of(sort, set_term.clone()).into(), whole_size.clone().into());
            let premise =
                Term::And(vec![whole_finite.clone(), self.included_in(inner, &set_term, bound), is_smaller]);
            let (element_vars, element) = self.element_variable(inner);
            let is_missing = Term::And(vec![
                self.in_atom(inner, &element, bound),
                not(self.member(inner, &element, set_term)),
            ]);
            out.push(Self::quant(true, vars, implies(premise, Self::quant(false, element_vars, is_missing))));
            // Two subsets whose sizes add up to more than that of the whole set intersect.
            let (mut vars, left) = self.set_variable(sort);
            let (more, right) = self.set_variable(sort);
            vars.extend(more);
            let (left_size, right_size) =
                (self.cardinality_of(sort, left.clone()), self.cardinality_of(sort, right.clone()));
            let together = arith(ArithOp::Add, left_size, right_size);
            let premise = Term::And(vec![
                whole_finite,
                self.included_in(inner, &left, bound),
                self.included_in(inner, &right, bound),
                Term::Lt(Box::new(whole_size), Box::new(together)),
            ]);
            let (element_vars, element) = self.element_variable(inner);
            let both =
                Term::And(vec![self.member(inner, &element, left), self.member(inner, &element, right)]);
            let common = Self::quant(false, element_vars, both);
            out.push(Self::quant(true, vars, implies(premise, common)));
        }
        Term::And(out)
    }

    /// A finite superset of `part` is at least as large, and larger if it has another element.
    fn superset_axiom(&mut self, sort: &Sort, inner: &Sort, part: &Expr, part_size: &Term) -> Term {
        let (vars, set_term) = self.set_variable(sort);
        let size = self.cardinality_of(sort, set_term.clone());
        let [is_superset, is_within] = [true, false].map(|is_forward| {
            let (vars, element) = self.element_variable(inner);
            let sides = (self.in_atom(inner, &element, part), self.member(inner, &element, set_term.clone()));
            Self::quant(
                true,
                vars,
                if is_forward { implies(sides.0, sides.1) } else { implies(sides.1, sides.0) },
            )
        });
        let is_larger = Term::Lt(part_size.clone().into(), size.clone().into());
        let conclusion = Term::And(vec![at_most(part_size, &size), Term::Or(vec![is_larger, is_within])]);
        Self::quant(
            true,
            vars,
            implies(Term::And(vec![self.is_finite_set(sort, set_term), is_superset]), conclusion),
        )
    }

    pub(super) fn set_variable(&mut self, sort: &Sort) -> (Vec<(VarId, VcSort)>, Term) {
        let vars = self.fresh_vars(sort);
        let set_term = vars.first().map_or(Term::Bool(true), |(id, _)| Term::Var(*id));
        (vars, set_term)
    }
}
