//! Selects the hypotheses for a goal that a step keeps one conjunct of an invariant.

use kernel::proofs::Subgoal;
use kernel::term::{Level, Op, Term};
use kernel::{Hypothesis, Role};
use untyped::symbols::variables;

/// The most distinct terms of a hypothesis that is added on the chance that it helps.
const MAX_TERMS: usize = 120;

/// Whether a hypothesis that the leaf does not cite is small, or concludes the goal. An expanded lemma about a whole action
/// would fill the query.
pub(crate) fn may_help(hypothesis: &Hypothesis, goal: &Subgoal) -> bool {
    fn concludes(formula: &Term, goal: &Term) -> bool {
        formula == goal
            || match formula.op {
                Op::And => formula.args.iter().any(|it| concludes(it, goal)),
                Op::Or => formula.args.last().is_some_and(|it| concludes(it, goal)),
                _ => false,
            }
    }
    concludes(&hypothesis.formula, &goal.formula) || hypothesis.formula.subterms().len() <= MAX_TERMS
}

/// The guards, the conjunct itself, the types, and the facts about constants or without a quantifier.
pub(crate) fn is_basic(hypothesis: &Hypothesis, goal: &Subgoal) -> bool {
    let formula = &hypothesis.formula;
    hypothesis.role == Role::Premise
        || hypothesis.name == goal.unprimed
        || formula.level == Level::Constant
        || is_type(formula)
        || !formula.subterms().iter().any(|it| matches!(it.op, Op::Forall | Op::Exists))
}

/// Those, the lemmas about steps, and the hypotheses that cannot start a chain of witnesses.
pub(crate) fn is_universal(hypothesis: &Hypothesis, goal: &Subgoal) -> bool {
    is_basic(hypothesis, goal)
        || hypothesis.role == Role::ConditionalLemma
        || !has_witness(&hypothesis.formula, true)
}

/// The basic hypotheses, and those that read no other variables than the goal.
pub(crate) fn is_local(hypothesis: &Hypothesis, goal: &Subgoal) -> bool {
    is_basic(hypothesis, goal) || variables(&hypothesis.formula).is_subset(&variables(&goal.formula))
}

fn is_type(formula: &Term) -> bool {
    match (&formula.op, &formula.args[..]) {
        (Op::In | Op::Subset, [_, set]) => set.level == Level::Constant,
        (Op::Forall | Op::Bind(_) | Op::Or, [.., conclusion]) => is_type(conclusion),
        _ => false,
    }
}

fn has_witness(formula: &Term, is_positive: bool) -> bool {
    match formula.op {
        Op::Exists if is_positive => true,
        Op::Forall if !is_positive => true,
        Op::Not => has_witness(&formula.args[0], !is_positive),
        Op::And | Op::Or | Op::Forall | Op::Exists | Op::Bind(_) | Op::Label(_) => {
            formula.args.iter().any(|it| has_witness(it, is_positive))
        }
        _ => false,
    }
}
