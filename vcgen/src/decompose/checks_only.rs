//! The vacuity checks of a theorem that another prover has proved. Nothing is proved here.

use super::facts::FactLibrary;
use super::goal::Leaf;
use super::subject::specification_at;
use super::tree_builder::TreeBuilder;
use super::{theorem, vacuity};
use crate::obligation::{Hypothesis, SpecificationPart, TheoremPlan};
use crate::program::Program;

/// How the actions of a specification are shown not to be dead.
#[derive(Debug)]
pub enum ActionChecks {
    /// By vacuity checks, which may assume these invariants.
    Under(Vec<Leaf>),
    /// A model check has taken a step of each.
    Taken,
    /// By the checks of another theorem.
    Elsewhere,
}

/// A plan without alternatives, with the checks of the theorem's specifications.
pub(super) fn plan(
    program: &Program,
    out: &mut TreeBuilder,
    library: &FactLibrary,
    fact: usize,
    actions: &ActionChecks,
) -> TheoremPlan {
    let plan = theorem::empty_plan(program, out, fact);
    let specifications: Vec<_> =
        (0..).map_while(|position| specification_at(program, (fact, position))).collect();

    for specification in &specifications {
        vacuity::check_initial_predicate(program, out, library, fact, plan.node, specification);
        match actions {
            ActionChecks::Under(invariants) => {
                // They do not say which specification they are invariants of.
                let known = invariants.iter().filter(|_| specifications.len() == 1);
                let known: Vec<_> =
                    known.map(|it| Hypothesis::local(it.name.clone(), it.formula.clone())).collect();
                vacuity::check_actions(program, out, library, fact, plan.node, specification, &known);
            }
            ActionChecks::Taken => out.record_check(specification, SpecificationPart::Actions),
            ActionChecks::Elsewhere => {}
        }
    }
    plan
}
