//! Proposes a proof from the hints alone, for a specification that cannot be sampled.
//!
//! The proof settles the hinted ranks in their written order, and then shows that no fair action stays
//! enabled. The solver takes the place of the samples: a rule whose premise fails is *banned*, so that the
//! next proposal has the rank in its other direction, or lacks the rule.

use std::collections::BTreeSet;

use lang::sort::Sort;
use lang::typed::Expr;
use vcgen::decompose::liveness::{Argument, ConditionArgument, Goal, Order, Rank, Rule};
use vcgen::{expr, print};

use crate::bounds;
use crate::mining::HINT_COST;
use crate::proposal::{Proposal, proof_of};
use crate::table::{Memo, Table};
use crate::vocabulary::{Term, UNSCOPED, Usage, Vocabulary};

/// The proposal, if the theorem has hints, and there are no samples or they are too costly to evaluate.
pub(crate) fn propose(
    table: &Table<'_>,
    goal: &Goal,
    vocabulary: &Vocabulary,
    banned: &BTreeSet<String>,
) -> Option<Proposal> {
    let hints = || vocabulary.terms.iter().filter(|term| term.cost == HINT_COST && term.scope == UNSCOPED);
    let is_too_costly = |memo: &Memo, scope: usize| {
        table.column(memo, &vocabulary.scopes[scope]);
        memo.is_abandoned()
    };
    hints().next()?;
    if !table.graph.nodes.is_empty()
        && !hints().any(|hint| is_too_costly(&hint.memo, hint.scope))
        && !vocabulary.usages.iter().any(|usage| is_too_costly(&usage.enabled, usage.scope))
    {
        return None;
    }
    let suffixes = &goal.violation.suffixes;
    let mut order: Vec<usize> = (1..suffixes.len()).collect();
    order.sort_by_key(|suffix| suffixes[*suffix].start.is_none());
    let mut steps: Vec<(Rule, Option<String>)> =
        order.into_iter().map(|it| (Rule::Enter(it), None)).collect();
    let unless_banned = |rule: Rule, text: String| (!banned.contains(&text)).then_some((rule, Some(text)));
    for Term { memo, .. } in hints() {
        let text = print::formula(table.program, memo.term());
        let mut ranks = directions(table, goal, memo.term()).into_iter().enumerate();
        steps.extend(ranks.find_map(|(position, (term, order))| {
            let rank = Rank { binders: Vec::new(), term, order, precedence: None };
            unless_banned(Rule::Settle(rank), format!("hint {position} {text}"))
        }));
    }
    for (position, Usage { arguments, .. }) in vocabulary.usages.iter().enumerate() {
        if arguments.arguments.iter().all(|it| matches!(it, ConditionArgument::Every(_))) {
            // The rule for strong conditions does not need them to stay enabled.
            let is_strong = goal.violation.conditions[arguments.condition].kind.is_strong();
            let strong = unless_banned(Rule::Strong(arguments.clone()), format!("strong {position}"));
            let trap = unless_banned(Rule::Trap(arguments.clone(), None), format!("trap {position}"));
            steps.extend(strong.filter(|_| is_strong).or(trap));
        }
    }
    let (rules, mut terms): (Vec<_>, Vec<_>) = steps.into_iter().unzip();
    // The contradiction has no term.
    terms.push(None);
    let proof = proof_of(table.program, goal, Argument { rules, cases: None });
    Some(Proposal { proof, is_sampled: false, guesses_invariant: false, needs_invariant: false, terms })
}

/// The ways in which a term may be a rank. Growth comes first, since most protocols only add to their state.
fn directions(table: &Table<'_>, goal: &Goal, term: &Expr) -> Vec<(Expr, Order)> {
    match &term.sort {
        Sort::Bool => vec![(expr::not(term), Order::Truth), (term.clone(), Order::Truth)],
        Sort::Int => vec![(term.clone(), Order::Natural)],
        Sort::Set(_) => {
            let growing = bounds::stated(table.program, &goal.invariants, term).map(Order::Growing);
            growing.into_iter().chain([Order::Shrinking]).map(|order| (term.clone(), order)).collect()
        }
        Sort::Str | Sort::Uninterpreted(_) | Sort::Tuple(_) | Sort::Function(..) | Sort::Record(_) => {
            Vec::new()
        }
    }
}
