//! The facts without quantifiers that a table may assume, whether or not a counterexample asks for them: finiteness, membership
//! and order. None fixes a size or a value, and a proof keeps only those that it cannot do without.

use instances::ConfiguredModel;
use lang::typed::build::{self, is_in, not};
use lang::typed::{Comparison, ExprKind, Module};

use super::{CandidateGenerator, Strength, add_true_candidates, generalized_constants};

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
            }
        }
        for formula in formulas {
            generator.propose(strength, left, formula);
        }
    }
    let proposed = generator.candidates;
    add_true_candidates(module, model, proposed, strength)
}
