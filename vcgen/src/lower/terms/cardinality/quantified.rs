//! Axioms for measured sets that depend on bound variables, and so have no place in a Venn diagram.

use lang::sort::Sort;
use lang::typed::alpha::key_with;
use lang::typed::{Binder, Expr, ExprKind};

use crate::expr;
use crate::lower::terms::laws::Law;
use crate::lower::terms::{Lowering, Polarity, implies};
use crate::vc::{Term, VarId, VcSort};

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

    /// The laws about all sets of a sort, for VCs that measure sets with bound variables. Some compare them with
    /// `bounds`.
    pub(super) fn all_sets(&mut self, sort: &Sort, bounds: &[Expr]) -> Term {
        let Sort::Set(inner) = sort else { return Term::Bool(true) };
        let (is_counting, has_open_filter) = (self.measured.is_counting, self.measured.has_open_filter);

        let mut laws = self.laws(Law::Emptiness, &[inner], &[]);
        if is_counting && has_open_filter {
            laws.extend(self.laws(Law::Plurality, &[inner], &[]));
        }
        let groups = [
            (Law::Subsets, true),
            (Law::Supersets, is_counting && has_open_filter),
            (Law::Pigeonhole, is_counting),
        ];
        for bound in bounds {
            for (group, _) in groups.iter().filter(|(_, is_needed)| *is_needed) {
                laws.extend(self.laws(*group, &[inner], &[bound]));
            }
        }
        Term::And(laws)
    }

    pub(super) fn set_variable(&mut self, sort: &Sort) -> (Vec<(VarId, VcSort)>, Term) {
        let vars = self.fresh_vars(sort);
        let set_term = vars.first().map_or(Term::Bool(true), |(id, _)| Term::Var(*id));
        (vars, set_term)
    }
}
