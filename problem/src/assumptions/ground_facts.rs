//! The facts without quantifiers that a table may assume, whether or not a counterexample asks for them: finiteness, membership,
//! order and majority. None fixes a size or a value, and a proof keeps only those that it cannot do without.

use instances::ConfiguredModel;
use lang::sort::Sort;
use lang::typed::alpha::is_alpha_equivalent;
use lang::typed::build::{self, is_in, not};
use lang::typed::walk::visit_reachable;
use lang::typed::{Arithmetic, Comparison, Expr, ExprKind, Module};

use super::{CandidateGenerator, Strength, add_true_candidates, generalized_constants};
use crate::sizes::statements;

/// Adds to a module the ground facts that are true of the model and that it does not have yet. Returns the texts of those, and of
/// the ones that it has.
pub fn add_ground_facts(module: &mut Module, model: &ConfiguredModel) -> Vec<String> {
    let constants = generalized_constants(module, model);
    let strength = Strength::Relations;
    let mut generator = CandidateGenerator { module, span: model.span(), strength, candidates: Vec::new() };
    for left in &constants {
        let mut formulas = Vec::new();
        if left.element_sort().is_some() {
            formulas.push(build::formula(ExprKind::IsFinite(left.expr.clone()), generator.span));
        }
        for right in constants.iter().filter(|it| it.name != left.name) {
            if right.element_sort() == Some(&left.expr.sort) {
                let member = is_in(&left.expr, &right.expr);
                formulas.extend([not(&member), member]);
            } else if left.number().is_some() && right.number().is_some() {
                formulas.push(generator.compare(Comparison::LessEqual, &left.expr, &right.expr));
            } else if left.number().is_some() && is_threshold(generator.module, &left.expr, &right.expr.sort)
            {
                formulas.push(generator.majority(&left.expr, &right.expr));
            }
        }
        for formula in formulas {
            generator.propose(strength, left, formula);
        }
    }
    let proposed = generator.candidates;
    add_true_candidates(module, model, proposed, strength)
}

/// Whether a module compares a number with the size of a set of some sort.
fn is_threshold(module: &Module, number: &Expr, sort: &Sort) -> bool {
    let is_size = |side: &Expr| matches!(&side.kind, ExprKind::Cardinality(set) if set.sort == *sort);
    let mut is_compared = false;
    visit_reachable(module, statements(module), |expr| {
        if let ExprKind::Compare(_, left, right) | ExprKind::Equal(left, right) = &expr.kind {
            let mut orders = [(left, right), (right, left)].into_iter();
            is_compared |= orders.any(|(one, other)| is_size(one) && is_alpha_equivalent(other, number));
        }
    });
    is_compared
}

impl CandidateGenerator<'_> {
    /// The formula that a number is more than half of the size of a set.
    fn majority(&self, number: &Expr, set: &Expr) -> Expr {
        let size = self.make(ExprKind::Cardinality(set.clone()), Sort::Int);
        let twice =
            self.make(ExprKind::Arithmetic(Arithmetic::Multiply, self.int(2), number.clone()), Sort::Int);
        self.if_finite(set, self.compare(Comparison::Less, &size, &twice))
    }
}
