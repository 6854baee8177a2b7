//! The sets of goals that the methods work on.

use super::pool::{GoalId, Status};
use super::prover::Prover;

/// A set of goals. It is evaluated when a goal's turn comes, since the earlier turns may have settled that.
///
/// A goal that is violated with other constants is only among those that are `Failed` or `Violated`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Goals {
    /// Those that neither prover has proved, whether or not they have sorts.
    Unproved,
    /// The unproved properties of the configuration.
    Properties,
    /// Those whose derivation as written has been attempted, and has not proved them.
    Failed,
    /// The unproved ones among those, if they have no counterexample, or no sorts.
    Undecided,
    /// The unproved goals that the sorted prover has a rule for.
    Open,
    /// Those, and while some goal is unproved, the kernel's theorems. Only a sorted proof makes one a hypothesis.
    OpenOrAssumed,
    /// The open goals that may lack an invariant.
    Safety,
    /// Those that only the kernel has proved.
    ProvedByKernel,
    /// The unproved goals whose assumptions exclude the constants with which they are violated.
    Violated,
}

impl Goals {
    /// The set with the theorems that a derivation of its members would like to assume.
    pub(super) fn with_assumed(self) -> Self {
        if self == Self::Open { Self::OpenOrAssumed } else { self }
    }
}

impl Prover<'_> {
    /// Whether a goal has no proof in either encoding, and may have one.
    pub(super) fn lacks_any_proof(&self, goal: GoalId) -> bool {
        let known = &self.pool.goals[goal];
        let is_settled =
            known.proof.is_some() || known.checks.is_some() || known.is_false || known.is_skipped;
        !is_settled && self.ledger.lacks_proof(known.fact)
    }

    /// Whether a goal has a proof that only lacks well-definedness.
    pub(super) fn has_kernel_proof(&self, goal: GoalId) -> bool {
        self.ledger.has_kernel_proof(self.pool.goals[goal].fact)
    }

    /// Whether the kernel's search has found that proof.
    pub(super) fn has_found_proof(&self, goal: GoalId) -> bool {
        self.ledger.proof(self.pool.goals[goal].fact).is_some()
    }

    pub(super) fn lacks_sorts(&self, goal: GoalId) -> bool {
        self.pool.decomposition.program.module.facts[self.pool.goals[goal].fact].rejection.is_some()
    }

    pub(super) fn is_among(&self, goals: Goals, goal: GoalId) -> bool {
        let pool = &self.pool;
        let is_violated = pool.goals[goal].violated.is_some();
        match goals {
            Goals::Unproved => self.lacks_any_proof(goal) && !is_violated,
            Goals::Properties => {
                let is_configured =
                    self.problem.model.as_ref().is_some_and(|it| it.is_configured(pool.name(goal)));
                is_configured && self.is_among(Goals::Unproved, goal)
            }
            Goals::Failed => {
                pool.is_open(goal)
                    && pool.goals[goal].written.is_some_and(|id| pool.progress[&id].round.is_some())
            }
            Goals::Undecided => {
                let is_undecided = |id| {
                    pool.status(id) == Status::Open && !self.has_counterexample(id) && !self.is_violated(id)
                };
                self.is_among(Goals::Unproved, goal)
                    && pool.goals[goal].written.is_some()
                    && pool.latest(goal).is_some_and(is_undecided)
            }
            Goals::Open => pool.is_open(goal) && !self.has_kernel_proof(goal) && !is_violated,
            Goals::OpenOrAssumed => {
                self.is_among(Goals::Open, goal)
                    || (self.is_among(Goals::ProvedByKernel, goal)
                        && pool.goals.ids().any(|other| self.is_among(Goals::Open, other)))
            }
            Goals::Safety => self.is_among(Goals::Open, goal) && self.may_lack_invariant(goal),
            Goals::ProvedByKernel => pool.is_open(goal) && self.has_kernel_proof(goal),
            Goals::Violated => {
                is_violated
                    && (pool.is_open(goal) || self.lacks_any_proof(goal))
                    && !self.has_kernel_proof(goal)
            }
        }
    }

    pub(super) fn members(&self, goals: Goals) -> Vec<GoalId> {
        self.pool.goals.ids().filter(|goal| self.is_among(goals, *goal)).collect()
    }

    /// Whether the search may look for invariants of a goal: it is selected as a whole, and more than a liveness
    /// property is open.
    pub(super) fn may_lack_invariant(&self, goal: GoalId) -> bool {
        self.plan.varies_derivations
            && self.selection.selects_theorem(self.pool.name(goal))
            && !self.pool.awaits_liveness(goal)
    }
}
