//! The results for the obligations of a run.

use std::collections::BTreeMap;

use audit::recheck::RecheckResults;
use audit::run::{Proof, Run, needed};
use audit::statuses::{ObligationVerdict, UnconfirmedCounterexample};
use lang::ids::Id;
use problem::ledger::{GoalId, ReportedGoal};
use problem::proof::GoalKind;
use solver::backend::UnknownReason;
use sorted_prover::attempt::{Attempt, Finding};
use sorted_prover::evidence::Reachability;
use sorted_prover::wording::{kind_name, reason_text};
use studies::vacuity::contradictions::subject_text;
use vcgen::decompose::Decomposition;
use vcgen::obligation::{ClosingMethod, ObligationKind, ProofTree};
use verdict::obligation::{Cost, Means, Obligation, Outcome, Reach, VacuityCheck};
use verdict::record::{Recheck, RecheckedFormula};
use verdict::wording::listed;

use crate::findings::obligation_counterexample;

/// The attempted obligations other than vacuity checks, and then the goals of the kernel, by their numbers.
pub(super) fn attempted(
    run: &Run,
    proof: &Proof,
    decomposition: &Decomposition,
) -> BTreeMap<usize, Obligation> {
    let needed = needed(proof);
    let mut all = BTreeMap::new();
    for (idx, attempt) in &proof.attempts {
        let obligation = &decomposition.tree.obligations[*idx];
        if obligation.kind == ObligationKind::Vacuity {
            continue;
        }
        let verdict = &proof.verdicts.obligations[idx];
        let (outcome, detail) = outcome(verdict);
        let (means, core) = match &attempt.finding {
            Finding::Proved { means: method, core, .. } => (Some(means(*method)), core.clone()),
            Finding::PossibleCounterexample { .. } | Finding::Unknown(_) | Finding::Failed(_) => {
                (None, Vec::new())
            }
        };
        let described = Obligation {
            id: obligation.id.clone(),
            kind: kind_name(&obligation.kind),
            heading: group_heading(&obligation.kind),
            span: obligation.span,
            action: obligation.action,
            outcome,
            detail,
            means,
            is_needed: needed.contains(idx),
            core,
            cost: cost(attempt),
            counterexample: obligation_counterexample(run, decomposition, *idx, verdict),
            reach: if let ObligationVerdict::Refuted(found) = verdict {
                found.reach.as_ref().map(reach)
            } else {
                None
            },
        };
        all.insert(idx.index(), described);
    }
    let goals = proof.verdicts.kernel_goals();
    all.extend(goals.map(|(id, goal)| (goal_number(&decomposition.tree, id), kernel_goal(proof, goal))));
    all
}

/// The number of a goal of the kernel among the obligations of a record.
pub(super) fn goal_number(tree: &ProofTree, goal: GoalId) -> usize {
    tree.obligations.len() + goal.index()
}

fn kernel_goal(proof: &Proof, reported: &ReportedGoal) -> Obligation {
    let (goal, kind) = (&reported.goal, kind_of(&reported.goal.kind));
    let (outcome, detail) = outcome(&proof.verdicts.of_goal(reported));
    Obligation {
        id: reported.id.clone(),
        kind: kind_name(&kind),
        heading: group_heading(&kind),
        span: goal.span,
        action: None,
        outcome,
        detail,
        means: Some(Means::Kernel),
        is_needed: true,
        core: goal.core.clone(),
        cost: Cost { rlimit: goal.rlimit, ..Cost::default() },
        counterexample: None,
        reach: None,
    }
}

/// The kind of obligation whose words reports use for a goal of the kernel.
pub fn kind_of(kind: &GoalKind) -> ObligationKind {
    match kind {
        GoalKind::Initial => ObligationKind::Initiation,
        GoalKind::Step(branch) => ObligationKind::Consecution { branch: branch.clone() },
        GoalKind::Consequence | GoalKind::Whole => ObligationKind::Implication,
    }
}

/// The result for an obligation, with its reason in words.
pub fn outcome(verdict: &ObligationVerdict) -> (Outcome, Option<String>) {
    match verdict {
        ObligationVerdict::Proved(_) => (Outcome::Proved, None),
        ObligationVerdict::Blocked { on } => (Outcome::Blocked, Some(format!("depends on {}", listed(on)))),
        ObligationVerdict::Refuted(found) => {
            (Outcome::Refuted { refutes_theorem: found.refutes_theorem }, None)
        }
        ObligationVerdict::PossibleCounterexample(found) => {
            let detail = match found {
                UnconfirmedCounterexample::Model(_) => "reported by the solver, not confirmed",
                UnconfirmedCounterexample::States(..) => "could not be fully evaluated",
            };
            (Outcome::PossibleCounterexample, Some(detail.to_owned()))
        }
        ObligationVerdict::Undecided(reason) => {
            (Outcome::Undecided(reason_name(reason)), Some(reason_text(reason)))
        }
        ObligationVerdict::Failed(error) => (Outcome::Failed, Some(error.to_string())),
    }
}

fn reason_name(reason: &UnknownReason) -> &'static str {
    match reason {
        UnknownReason::ResourceLimit => "resource-limit",
        UnknownReason::Timeout => "timeout",
        UnknownReason::Memory => "memory",
        UnknownReason::Incomplete(_) => "gave-up",
        UnknownReason::Interrupted => "interrupted",
        UnknownReason::SolverDied(_) => "solver-died",
    }
}

/// What has closed an obligation.
pub fn means(method: ClosingMethod) -> Means {
    match method {
        ClosingMethod::Frame => Means::Frame,
        ClosingMethod::Increment => Means::Increment,
        ClosingMethod::Rewriting => Means::Rewriting,
        ClosingMethod::Z3 => Means::Z3,
        ClosingMethod::ModelCheck => Means::ModelCheck,
        ClosingMethod::Kernel => Means::Kernel,
    }
}

fn cost(attempt: &Attempt) -> Cost {
    Cost { rlimit: attempt.rlimit, time: attempt.time, n_stages: attempt.n_stages }
}

fn reach(reach: &Reachability) -> Reach {
    let (name, n_states, n_steps) = match reach {
        Reachability::Violated(violation) => ("violated", None, Some(violation.trace.labels.len())),
        Reachability::Reached { n_steps, .. } => ("reached", None, Some(*n_steps)),
        Reachability::Unreachable { n_states } => ("never", Some(*n_states), None),
        Reachability::BudgetExhausted { n_states, depth } => ("not-met", Some(*n_states), Some(*depth)),
        Reachability::Unknown(_) => ("unknown", None, None),
    };
    Reach { name, n_states, n_steps }
}

/// The heading that groups obligations of this kind: usually the name of the action.
pub fn group_heading(kind: &ObligationKind) -> String {
    match kind {
        ObligationKind::Initiation => "initial states".to_owned(),
        ObligationKind::Consecution { branch }
        | ObligationKind::Simulation { branch }
        | ObligationKind::Continuity { branch, .. } => branch.clone(),
        ObligationKind::Implication => "implication".to_owned(),
        ObligationKind::Induction => "induction".to_owned(),
        ObligationKind::Termination { operator } => format!("termination of {operator}"),
        ObligationKind::Postcondition { operator } => format!("postconditions of {operator}"),
        ObligationKind::Vacuity => "vacuity".to_owned(),
    }
}

/// The vacuity checks.
pub(super) fn vacuity(proof: &Proof, tree: &ProofTree) -> Vec<VacuityCheck> {
    let checks = tree.vacuity.iter().zip(&proof.verdicts.vacuity).enumerate();
    let described = checks.map(|(position, (check, verdict))| VacuityCheck {
        number: check.obligation.index(),
        id: tree.obligations[check.obligation].id.clone(),
        subject: subject_text(&check.subject),
        verdict: verdict.clone(),
        is_allowed: proof.verdicts.allowed_checks.contains(&position),
        cost: proof.attempts.get(&check.obligation).map_or_default(cost),
    });
    described.collect()
}

/// The result of `--recheck`.
pub(super) fn recheck(results: &RecheckResults, tree: &ProofTree) -> Recheck {
    let formulas = results.formulas.iter().map(|whole| {
        let (opinion, detail) = whole.outcome.keyword_and_detail();
        let closed = whole.closed.iter().map(|idx| tree.obligations[*idx].id.clone()).collect();
        RecheckedFormula {
            id: whole.id.clone(),
            opinion,
            detail,
            closed,
            rlimit: whole.rlimit,
            time: whole.time,
        }
    });
    let (n_confirmed, n_closed) = results.closed_counts();
    Recheck { n_closed, n_confirmed, formulas: formulas.collect(), time: results.time }
}
