//! Introduces first-order terms (*names*) for set-valued and function-valued variables and constants.
//!
//! They are encoded as predicates and function symbols, so a quantifier over all sets cannot be instantiated
//! with them. If a hypothesis quantifies over all values of such a sort, or the goal needs a witness of it,
//! those that the goal and its premises mention also get names. This is sound because the axiom of a name
//! only defines it.

use lang::sort::Sort;
use lang::typed::alpha::is_alpha_equivalent;
use lang::typed::{Binder, Expr, ExprKind, Quantifier};

use super::{Lowering, Polarity};

/// Whether a domain consists of all sets or functions of some kind, as opposed to explicitly given ones.
fn is_wide(domain: Option<&Expr>) -> bool {
    use ExprKind as K;
    match domain.map(|domain| &domain.kind) {
        None | Some(K::Powerset(_) | K::FunctionSet(..) | K::SequenceSet(_)) => true,
        Some(K::SetFilter(binder, _)) => is_wide(binder.domain.as_ref()),
        Some(K::Minus(of, _) | K::Intersect(of, _)) => is_wide(Some(of)),
        Some(_) => false,
    }
}

/// Collects the set-valued and function-valued variables and constants in an expression.
pub(in super::super) fn declared(of: &Expr, into: &mut Vec<Expr>) {
    let is_composite = matches!(of.sort, Sort::Set(_) | Sort::Function(..));
    if matches!(of.kind, ExprKind::Variable(..) | ExprKind::Constant(_)) {
        if is_composite && !into.iter().any(|collected| is_alpha_equivalent(collected, of)) {
            into.push(of.clone());
        }
        return;
    }
    of.for_each_child(&mut |child| declared(child, into));
}

impl Lowering<'_> {
    /// Records the set and function sorts over which a quantifier is universal, after accounting for
    /// polarity.
    pub(super) fn note_sorts(&mut self, quantifier: Quantifier, binders: &[Binder], polarity: Polarity) {
        let exception = match quantifier {
            Quantifier::Forall => Polarity::Refuted,
            Quantifier::Exists => Polarity::Asserted,
        };
        if polarity == exception {
            return;
        }
        for binder in binders {
            let sort = self.program.sort_of(binder.local);
            if matches!(sort, Sort::Set(_) | Sort::Function(..)) && is_wide(binder.domain.as_ref()) {
                self.symbols.cancel_recording();
                self.quantified_sorts.insert(sort);
            }
        }
    }

    /// Names those of the `declared` sets and functions whose sorts were recorded.
    pub(in super::super) fn name_declared(&mut self, declared: &[Expr]) {
        let quantified_sorts = std::mem::take(&mut self.quantified_sorts);
        for declared_value in
            declared.iter().filter(|declared_value| quantified_sorts.contains(&declared_value.sort))
        {
            self.term(declared_value);
        }
    }
}
