//! Applies a certificate's hint for a refinement step: strengthens the goal `[A]_v` to "this disjunct of `A`
//! holds, with these witnesses for its existential variables, or `v` is unchanged".

use indexmap::IndexMap;

use super::branches::{Branch, branches};
use super::{Goal, cases};
use crate::Result;
use crate::binding::{name_of, open_fresh, substitute};
use crate::certificate::Witness;
use crate::logic::{and, forall, implies, member, not, or};
use crate::term::{Level, Op, Term};
use crate::translate::STUTTER;

/// Strengthens a goal `\A x \in S : [A]_v`, which may have any number of quantifiers. `formula` translates the
/// text of a witness in a scope of variables.
///
/// # Premises
///
/// The result follows from the hypotheses of the goal. It says that if `x \in S`, then `v` is unchanged, or one
/// of the branches of `A` that the hint names is true with the hint's values for its variables.
///
/// # Side conditions
///
/// 1. Each universal variable becomes a fresh constant.
/// 2. Each disjunct of the result is a whole branch of `[A]_v`, including the bounds of its variables.
///
/// # Conclusion
///
/// The formula of the goal follows from its hypotheses.
///
/// # Soundness
///
/// `P(e)` implies `\E y : P(y)` for any value `e`, of any level, since `P` has no temporal operators. Each
/// branch implies `[A]_v`, so the hint may choose any of them. The goal's own values are substituted last, as
/// they are in its hypotheses, because a witness may mention primed variables.
pub(crate) fn with_witness(
    goal: &Goal,
    witness: &Witness,
    formula: &mut dyn FnMut(&str, &[Term]) -> Result<Term>,
) -> Result<Term> {
    let (bounds, chosen) = chosen_branches(goal, witness, formula)?;
    Ok(substitute(&implies(&bounds, or(chosen.into_iter().map(as_formula))), &goal.values))
}

/// Like [`with_witness`], but splits the named branches into conjuncts, each of which must hold unless `v` is
/// unchanged. If the hint names no branch, it splits the formula that `v` is unchanged.
///
/// # Premises
///
/// Each formula of the result follows from the hypotheses of the goal.
///
/// # Side conditions
///
/// 1. A conjunct is taken out of the branches only if it is in all of them, and mentions none of their existential
///    variables.
/// 2. The disjunction of what remains of the branches is a part of the result.
///
/// # Conclusion
///
/// The formula of the goal follows from its hypotheses.
///
/// # Soundness
///
/// If `x \in S` and `v` changes, the formulas together imply one of the branches. The rest is as for [`with_witness`].
pub(crate) fn split_by_witness(
    goal: &Goal,
    witness: &Witness,
    formula: &mut dyn FnMut(&str, &[Term]) -> Result<Term>,
) -> Result<Vec<Term>> {
    let (bounds, mut chosen) = chosen_branches(goal, witness, formula)?;
    let is_named = chosen.iter().any(|branch| branch.name != STUTTER);
    let stutters = or(chosen.extract_if(.., |branch| is_named && branch.name == STUTTER).map(as_formula));

    // Side condition 1.
    let is_free_conjunct = |conjunct: &Term, branch: &Branch| {
        branch.conjuncts.contains(conjunct)
            && !conjunct.subterms().iter().any(|term| branch.variables.contains(term))
    };
    let mut parts = chosen.first().map_or_default(|branch| branch.conjuncts.clone());
    parts.retain(|conjunct| chosen.iter().all(|branch| is_free_conjunct(conjunct, branch)));
    for branch in &mut chosen {
        branch.conjuncts.retain(|conjunct| !parts.contains(conjunct));
    }
    // Side condition 2.
    parts.push(or(chosen.into_iter().map(as_formula)));

    let in_goal = |part| substitute(&implies(&bounds, or([part, stutters.clone()])), &goal.values);
    Ok(parts.iter().flat_map(cases).map(in_goal).collect())
}

/// The bounds `x \in S` of the goal's universal variables, and the branches that the hint names or that stutter.
fn chosen_branches(
    goal: &Goal,
    witness: &Witness,
    formula: &mut dyn FnMut(&str, &[Term]) -> Result<Term>,
) -> Result<(Term, Vec<Branch>)> {
    let mut action = goal.claim.clone().ok_or("the goal is not a step of a refinement")?;
    let mut scope = goal.variables.clone();
    let mut bounds = Vec::new();
    while action.op == Op::Forall {
        // Side condition 1: the constant is fresh.
        let (variable, body) = open_fresh(&action.args[1]);
        bounds.push(member(&variable, &action.args[0]));
        scope.push(variable);
        action = body;
    }

    let mut chosen = Vec::new();
    for branch in branches(&action, Level::Action) {
        let is_named = branch.name.split('.').any(|component| component == witness.action);
        if branch.name == STUTTER || is_named {
            chosen.push(instantiate(branch, witness, &mut |text| formula(text, &scope))?);
        }
    }
    Ok((and(bounds), chosen))
}

/// A branch with the hint's values for its variables. Those without a value stay existentially quantified.
fn instantiate(
    branch: Branch,
    witness: &Witness,
    translate: &mut dyn FnMut(&str) -> Result<Term>,
) -> Result<Branch> {
    let mut values = IndexMap::new();
    let mut remaining = Vec::new();
    for variable in branch.variables {
        if let Some(text) = witness.values.get(name_of(&variable)) {
            let value = translate(text)?;
            if value.level == Level::Temporal {
                return Err("a witness must not be temporal".into());
            }
            values.insert(variable, value);
        } else {
            remaining.push(variable);
        }
    }
    // Side condition 2: all conjuncts stay.
    let conjuncts = branch.conjuncts.iter().map(|conjunct| substitute(conjunct, &values)).collect();
    Ok(Branch { name: branch.name, variables: remaining, conjuncts })
}

/// `\E variables : conjuncts`
fn as_formula(branch: Branch) -> Term {
    not(&forall(&branch.variables, not(&and(branch.conjuncts))))
}
