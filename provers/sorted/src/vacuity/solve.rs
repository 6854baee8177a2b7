//! Single solver queries: whether hypotheses imply a goal, and which of them are needed (unsat core
//! minimization).

use std::collections::BTreeSet;

use lang::ids::Id as _;
use lang::typed::Expr;
use resources::Resources;
use resources::event::unwatched;
use solver::discharge::{Job, NotProved, Outcome};
use vcgen::decompose::{Decomposition, add_definitions};
use vcgen::obligation::{Effort, Hypothesis, NodeId, Obligation, ObligationKind};
use vcgen::program::Program;
use vcgen::rewrite::rewrite_closed;

use crate::attempt::verification_condition;
use crate::solving::Solving;

/// The maximum number of queries that try to drop a hypothesis.
const MAX_TRIES: usize = 60;

/// A set of hypotheses that implies the goal.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MinimizedCore {
    /// Indices into the hypotheses, ascending.
    pub positions: Vec<usize>,
    /// Whether the solver needs each of them. False if minimization stopped at its limit of queries.
    pub is_minimal: bool,
}

/// Minimizes the hypotheses of an obligation by deletion, from the last to the first. Hypotheses that are not
/// `removable` are always assumed. Returns `None` if the goal is not proved even with all hypotheses.
pub fn minimize_hypotheses(
    program: &Program,
    obligation: &Obligation,
    removable: &[bool],
    solving: &Solving<'_>,
) -> Option<MinimizedCore> {
    let all: Vec<usize> = (0..obligation.hypotheses.len()).collect();
    let mut kept = core_of_subset(program, obligation, &all, removable, solving)?;
    let mut is_minimal = true;
    let mut end = kept.len();
    let mut n_tries = 0;
    while end > 0 {
        end -= 1;
        if !removable[kept[end]] {
            continue;
        }
        if n_tries == MAX_TRIES {
            is_minimal = false;
            break;
        }
        n_tries += 1;
        let tried = kept[end];
        let without: Vec<usize> = kept.iter().copied().filter(|position| *position != tried).collect();
        if let Some(fewer) = core_of_subset(program, obligation, &without, removable, solving) {
            // The later hypotheses were found to be needed, and remain so.
            end = fewer.iter().filter(|position| **position < tried).count();
            kept = fewer;
        }
    }
    kept.retain(|position| removable[*position]);
    Some(MinimizedCore { positions: kept, is_minimal })
}

/// If these hypotheses prove the goal, returns those that are in the unsat core or not removable.
fn core_of_subset(
    program: &Program,
    obligation: &Obligation,
    positions: &[usize],
    removable: &[bool],
    solving: &Solving<'_>,
) -> Option<Vec<usize>> {
    let hypotheses = positions.iter().map(|position| obligation.hypotheses[*position].clone()).collect();
    let core = solve_for_core(program, &Obligation { hypotheses, ..obligation.clone() }, solving)?;
    let core: BTreeSet<&str> = core.iter().map(|label| vcgen::lower::hypothesis_of(label)).collect();
    let is_kept = |position: &usize| {
        !removable[*position] || core.contains(obligation.hypotheses[*position].label.as_str())
    };
    Some(positions.iter().copied().filter(is_kept).collect())
}

/// Whether the solver proves the obligation.
pub fn is_provable(program: &Program, obligation: &Obligation, solving: &Solving<'_>) -> bool {
    solve_for_core(program, obligation, solving).is_some()
}

/// Like [`is_provable`], but through the cache, which also stores negative results. Verdicts may depend on
/// the result, so saved runs record it.
pub(crate) fn is_provable_cached(program: &Program, obligation: &Obligation, solving: &Solving<'_>) -> bool {
    validity(program, obligation, solving) == Some(true)
}

/// Whether an obligation is valid; `None` if the solver has neither a proof nor a model.
fn validity(program: &Program, obligation: &Obligation, solving: &Solving<'_>) -> Option<bool> {
    match cached_outcome(program, obligation, solving)? {
        Outcome::Proved { .. } => Some(true),
        Outcome::NotProved(NotProved::Satisfiable(_)) => Some(false),
        Outcome::NotProved(NotProved::Unknown(_) | NotProved::Failed(_)) => None,
    }
}

fn cached_outcome(program: &Program, obligation: &Obligation, solving: &Solving<'_>) -> Option<Outcome> {
    let mut jobs = [Job::new(&obligation.id, verification_condition(program, obligation, solving.rlimit))];
    let solving = alone(solving);
    let result = solving.resolve_jobs(&program.module.name, &mut jobs, &|_| true, None).pop()?;
    Some(result.discharged?.outcome)
}

/// Whether a formula follows from some others; `None` if a small budget does not tell. No proof depends on the answer.
pub fn implies(
    decomposition: &Decomposition,
    premises: &[Expr],
    goal: &Expr,
    solving: &Solving<'_>,
) -> Option<bool> {
    validity(&decomposition.program, &implication(&decomposition.program, premises, goal), solving)
}

/// The solver's answer to whether a formula follows from some others, with a model if it does not. The cache keeps no
/// models, so it is not asked.
pub(crate) fn answer_with_model(
    program: &Program,
    premises: &[Expr],
    goal: &Expr,
    solving: &Solving<'_>,
) -> Option<Outcome> {
    // Only this effort includes the search for a model of quantified formulas.
    outcome(program, &Obligation { effort: Effort::Likely, ..implication(program, premises, goal) }, solving)
}

/// The obligation, with a small budget, that a formula follows from some others.
fn implication(program: &Program, premises: &[Expr], goal: &Expr) -> Obligation {
    let assume = |(position, formula)| {
        Hypothesis::local(format!("premise.{position}"), rewrite_closed(program, formula))
    };
    let negated = vcgen::expr::not(goal);
    let mut hypotheses: Vec<Hypothesis> = premises.iter().chain([&negated]).enumerate().map(assume).collect();
    add_definitions(program, &mut hypotheses, goal.span);

    Obligation {
        id: "implied".to_owned(),
        // It belongs to no proof tree.
        node: NodeId::from_index(0),
        kind: ObligationKind::Implication,
        hypotheses: hypotheses.into_iter().map(|it| Hypothesis { tier: 0, ..it }).collect(),
        goal: vcgen::expr::bool(false, goal.span),
        dependencies: Vec::new(),
        closed: None,
        effort: Effort::Guess,
        span: goal.span,
        action: None,
        original: None,
        conjecture: None,
        undefined: None,
    }
}

fn outcome(program: &Program, obligation: &Obligation, solving: &Solving<'_>) -> Option<Outcome> {
    let job = Job::new(&obligation.id, verification_condition(program, obligation, solving.rlimit));
    let results = alone(solving).discharge(&[job]);
    Some(results.into_iter().flatten().next()?.outcome)
}

/// The labels of an unsat core, if the solver proves the obligation.
fn solve_for_core(program: &Program, obligation: &Obligation, solving: &Solving<'_>) -> Option<Vec<String>> {
    match outcome(program, obligation, solving)? {
        Outcome::Proved { core } => Some(core),
        Outcome::NotProved(_) => None,
    }
}

/// Splits a hypothesis into its conjuncts, labeled `label/1`, `label/2` and so on.
pub fn split_hypothesis(hypothesis: &Hypothesis) -> Vec<Hypothesis> {
    let conjuncts = vcgen::expr::conjuncts(&hypothesis.formula);
    if conjuncts.len() < 2 {
        return vec![hypothesis.clone()];
    }
    let numbered = conjuncts.into_iter().enumerate();
    numbered
        .map(|(position, formula)| Hypothesis {
            label: format!("{}/{}", hypothesis.label, position + 1),
            formula,
            ..hypothesis.clone()
        })
        .collect()
}

/// The settings for a single query, which the user does not see.
fn alone<'a>(solving: &Solving<'a>) -> Solving<'a> {
    Solving { resources: Resources { n_workers: 1, on_event: &unwatched, ..solving.resources }, ..*solving }
}
