//! Applies a certificate's hint for a refinement step: strengthens the goal `[A]_v` to "this disjunct of `A`
//! holds, with these witnesses for its existential variables, or `v` is unchanged".

use indexmap::IndexMap;

use super::Goal;
use super::branches::{Branch, branches};
use crate::Result;
use crate::binding::{name_of, open_fresh, substitute};
use crate::certificate::Witness;
use crate::logic::{and, forall, implies, member, not, or};
use crate::term::{Level, Op, Term};
use crate::translate::STUTTER;

/// A formula that implies the goal's formula for all values of its fresh constants. `formula` translates the
/// text of a witness in a scope of variables.
pub(crate) fn with_witness(
    goal: &Goal,
    witness: &Witness,
    formula: &mut dyn FnMut(&str, &[Term]) -> Result<Term>,
) -> Result<Term> {
    let mut action = goal.claim.clone().ok_or("the goal is not a step of a refinement")?;
    let (mut scope, mut bounds) = (goal.variables.clone(), Vec::new());
    while action.op == Op::Forall {
        let (variable, body) = open_fresh(&action.args[1]);
        bounds.push(member(&variable, &action.args[0]));
        scope.push(variable);
        action = body;
    }
    let is_called = |branch: &Branch, name: &str| branch.name.split('.').any(|component| component == name);
    let mut chosen = Vec::new();
    for branch in branches(&action, Level::Action) {
        if branch.name == STUTTER || is_called(&branch, &witness.action) {
            let (mut values, mut open) = (IndexMap::new(), Vec::new());
            for variable in &branch.variables {
                match witness.values.get(name_of(variable)) {
                    Some(text) => values.extend([(variable.clone(), formula(text, &scope)?)]),
                    None => open.push(variable.clone()),
                }
            }
            chosen.push(not(&forall(&open, not(&substitute(&and(branch.conjuncts), &values)))));
        }
    }
    Ok(substitute(&implies(&and(bounds), or(chosen)), &goal.values))
}
