//! Proposes proofs of liveness theorems, and remembers why a search has failed.
//!
//! A *case* is one kind of behavior that would violate a theorem, and a *proposal* is a list of proof rules that excludes
//! it on the *samples*, which are steps of small instances.

pub(in crate::search) mod rules;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use lang::typed::alpha::is_alpha_equivalent;
use liveness::Impasse;
use vcgen::decompose::DerivationId;
use vcgen::decompose::liveness::Proof;
use verdict::wording::listed;

use crate::search::pool::{GoalId, Pool};
use crate::search::prover::Prover;

/// The proposer of liveness proofs, with the last failure of each liveness theorem.
#[derive(Default)]
pub(in crate::search) struct Liveness(BTreeMap<GoalId, LastSearch>);

struct LastSearch {
    failure: Failure,
    allowance: Duration,
    /// The number of proofs in the pool at its end.
    n_proofs: usize,
    /// The derivation with the best proposal.
    derivation: Option<DerivationId>,
}

/// What is known about a theorem for which no proof was found.
#[derive(Clone, Default)]
pub(in crate::search) struct Failure {
    /// Proofs that fit the reachable states, if all cases have one: for each, the last that lacks nothing but an
    /// invariant, or else the first.
    pub(in crate::search) best_proposal: BTreeMap<usize, Arc<Proof>>,
    /// Otherwise, where the search got stuck.
    pub(in crate::search) impasse: Option<Impasse>,
    /// Or the definition that only the configuration makes finite, although the proof needs that.
    pub(in crate::search) overridden: Option<String>,
    /// Whether the budget ran out before the search had ended.
    pub(in crate::search) is_cut_short: bool,
    /// Whether it is the failure of another theorem with the same statement.
    pub(in crate::search) is_transferred: bool,
}

impl Failure {
    pub(in crate::search) fn cut_short() -> Self {
        Self { is_cut_short: true, ..Self::default() }
    }
}

impl Liveness {
    pub(in crate::search) fn has_searched(&self, goal: GoalId) -> bool {
        self.0.contains_key(&goal)
    }

    /// Whether the last search for a goal has run out of budget.
    pub(in crate::search) fn is_cut_short(&self, goal: GoalId) -> bool {
        self.0.get(&goal).is_some_and(|last| last.failure.is_cut_short)
    }

    /// Whether a search would have more proofs or more budget to go on than the last.
    pub(in crate::search) fn may_gain(&self, pool: &Pool, goal: GoalId, allowance: Duration) -> bool {
        self.0.get(&goal).is_none_or(|last| {
            last.n_proofs < pool.proofs.len() || (last.failure.is_cut_short && last.allowance < allowance)
        })
    }

    pub(in crate::search) fn record(
        &mut self,
        pool: &Pool,
        goal: GoalId,
        failure: Failure,
        allowance: Duration,
        derivation: Option<DerivationId>,
    ) {
        self.0.insert(goal, LastSearch { failure, allowance, n_proofs: pool.proofs.len(), derivation });
    }

    /// The derivation that shows the premises at which the best proposal fails.
    pub(in crate::search) fn derivation(&self, goal: GoalId) -> Option<DerivationId> {
        self.0.get(&goal)?.derivation
    }

    /// An account of the search for a goal that has no proof.
    pub(in crate::search) fn notes(&self, goal: GoalId) -> Vec<String> {
        let unsearched = Failure::cut_short();
        let failure = self.0.get(&goal).map_or(&unsearched, |last| &last.failure);
        let mut notes: Vec<String> = failure.impasse.iter().flat_map(describe).collect();
        if failure.is_cut_short {
            notes.push(
                "the search ran out of budget; `--only` with a larger `--search` goes further".to_owned(),
            );
        }
        notes.extend(failure.overridden.iter().map(|name| {
            format!("a proof would need `{name}` to be finite, but the configuration replaces its definition")
        }));
        notes
    }

    /// The failure of an earlier theorem with the same statement and no hints. A configuration often repeats a
    /// theorem of its module.
    pub(in crate::search) fn failure_of_twin(
        &self,
        prover: &Prover<'_>,
        goal: GoalId,
        allowance: Duration,
    ) -> Option<Failure> {
        let fact =
            |goal: GoalId| &prover.pool.decomposition.program.module.facts[prover.pool.goals[goal].fact];
        let is_twin = |(other, last): &(&GoalId, &LastSearch)| {
            **other != goal
                && last.n_proofs == prover.pool.proofs.len()
                && (!last.failure.is_cut_short || last.allowance >= allowance)
                && !matches!(fact(goal).proof, lang::typed::Proof::By(_))
                && is_alpha_equivalent(&fact(**other).statement, &fact(goal).statement)
        };
        self.0.iter().find(is_twin).map(|(_, last)| Failure { is_transferred: true, ..last.failure.clone() })
    }
}

/// Notes on where the search for a proof got stuck.
fn describe(impasse: &Impasse) -> Vec<String> {
    let Impasse { lines, actions, state } = impasse;
    let rest = if actions.is_empty() {
        "nothing then keeps the behavior from stuttering forever".to_owned()
    } else {
        format!("from there, a behavior may repeat {} forever", listed(actions))
    };
    vec![
        format!("judging by small instances, the argument gets this far:\n{}", lines.join("\n")),
        format!("{rest}, for example from this state:\n{}", state.join("\n")),
    ]
}
