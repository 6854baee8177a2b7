//! Passes the proposals of inference to the prover, and tells inference where they fail.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::Result;
use infer::{Formula, Gaps, Judge, Proposal, ProverCounterexample};
use lang::typed::alpha::{Key, key};
use solver::discharge::Round;
use vcgen::decompose::{DerivationId, Leaf};
use vcgen::obligation::{ObligationIdx, ObligationKind};

use super::{Invariants, import, unseen_conditions, with_stated_name};
use crate::evidence::search::SearchEffort;
use crate::search::pool::{CONDITION, Status};
use crate::search::prover::Prover;
use crate::search::prover::inductive::{Target, Trial};
use crate::search::prover::solve::Effort;

/// The number of failed obligations of a proposal for which counterexamples are sought.
const MAX_SUSPECTS: usize = 2;

/// Proves the proposals of a session as groups of the pool, and then the goal with them.
pub(super) struct PoolJudge<'j, 'a, 's> {
    invariants: &'j mut Invariants<'s>,
    prover: &'j mut Prover<'a>,
    target: &'j Target,
    /// The keys of the conjuncts that were proved when the search began.
    proved: Option<BTreeSet<Key>>,
    /// The last group that has failed.
    trial: Option<Trial>,
    /// The last derivation that has failed.
    last: Option<DerivationId>,
    /// Whether the caller adds the conditions that the theorem lacks to the session.
    takes_conditions: bool,
}

/// The formulas of a proposal that a conjunct is part of.
#[derive(Default)]
struct Owners {
    /// The text of the learned one.
    text: Option<String>,
    claims: BTreeSet<usize>,
    conjuncts: BTreeSet<usize>,
}

impl Judge for PoolJudge<'_, '_, '_> {
    fn is_proved(&mut self, formula: &Formula) -> bool {
        let Self { prover, target, proved, .. } = self;
        let proved = proved.get_or_insert_with(|| prover.proved_conjuncts(target).into_keys().collect());
        !proved.is_empty()
            && import(prover, formula)
                .is_some_and(|all| all.iter().all(|it| proved.contains(&key(&it.formula))))
    }

    fn prove(&mut self, proposal: &Proposal<'_>, effort: infer::Effort) -> Result<Option<Gaps>> {
        let round = match effort {
            infer::Effort::Brief => Round::Cheap,
            infer::Effort::Full => Round::Moderate,
            infer::Effort::Unreduced => Round::Full,
        };
        let (conjuncts, owners) = match self.import_all(proposal) {
            Ok(imported) => imported,
            Err(gaps) => return Ok(Some(gaps)),
        };

        // The theorem's own induction proves its own conjuncts.
        let own: BTreeSet<Key> = self.target.subject.conjuncts.iter().map(|it| key(&it.formula)).collect();
        let is_own = |leaf: &Leaf| own.contains(&key(&leaf.formula));
        let needs_group = !conjuncts.iter().all(is_own);
        if needs_group && let Some(gaps) = self.prove_group(&conjuncts, &owners, round)? {
            return Ok(Some(gaps));
        }

        let round = if needs_group { round.max(Round::Moderate) } else { round };
        let Some(gaps) = self.prove_theorem(round)? else { return Ok(None) };

        // No conjunct of this session would be meant for a new condition.
        let lacks_conditions = self.takes_conditions
            && !unseen_conditions(self.prover, self.invariants, self.target)?.is_empty();
        let is_hopeless = gaps.is_hopeless || lacks_conditions;
        Ok(Some(Gaps { is_invariant_proved: needs_group || conjuncts.is_empty(), is_hopeless, ..gaps }))
    }

    fn counterexamples(&mut self) -> Vec<ProverCounterexample> {
        let Some(id) = self.last else { return Vec::new() };
        let mut found: Vec<ProverCounterexample> = Vec::new();
        for idx in self.prover.failed_obligations(id).into_iter().take(MAX_SUSPECTS) {
            let is_initial =
                self.prover.pool.decomposition.tree.obligations[idx].kind == ObligationKind::Initiation;
            let states = self.prover.counterexample(id, idx, SearchEffort::Brief);
            let new = states.filter(|states| found.iter().all(|it| it.states != *states));
            found.extend(new.map(|states| ProverCounterexample { states, is_initial }));
        }
        found
    }
}

impl<'j, 'a, 's> PoolJudge<'j, 'a, 's> {
    pub(super) fn new(
        invariants: &'j mut Invariants<'s>,
        prover: &'j mut Prover<'a>,
        target: &'j Target,
        takes_conditions: bool,
    ) -> Self {
        Self { invariants, prover, target, proved: None, trial: None, last: None, takes_conditions }
    }

    /// The conjuncts of a proposal that are not proved, with the formulas that each is part of. Types come first,
    /// since a step may assume the earlier conjuncts after it.
    fn import_all(&mut self, proposal: &Proposal<'_>) -> Result<(Vec<Leaf>, BTreeMap<Key, Owners>), Gaps> {
        let (mut conjuncts, mut owners) = (Vec::new(), BTreeMap::<Key, Owners>::new());
        for (position, formula) in proposal.claims.iter().chain(proposal.conjuncts).enumerate() {
            let mut owner = Owners::default();
            match position.checked_sub(proposal.claims.len()) {
                Some(position) => owner.conjuncts.insert(position),
                None => owner.claims.insert(position),
            };
            let Some(leaves) = import(self.prover, formula) else {
                let open = vec![format!("`{}` cannot be proved", formula.text)];
                return Err(Gaps {
                    claims: owner.claims,
                    conjuncts: owner.conjuncts,
                    open,
                    ..Gaps::default()
                });
            };

            let is_condition = self.invariants.slot(self.prover, self.target).is_condition(&formula.expr);
            for leaf in leaves {
                let leaf = if is_condition { leaf.named(CONDITION) } else { leaf };
                let known = owners.entry(key(&leaf.formula)).or_default();
                known.text = (owner.claims.is_empty() && formula.is_source()).then(|| formula.text.clone());
                known.claims.extend(&owner.claims);
                known.conjuncts.extend(&owner.conjuncts);
                conjuncts.push(with_stated_name(self.prover, self.target, leaf));
            }
        }
        self.prover.retain_new(self.target, &mut conjuncts);
        Ok((conjuncts, owners))
    }

    fn prove_group(
        &mut self,
        conjuncts: &[Leaf],
        owners: &BTreeMap<Key, Owners>,
        round: Round,
    ) -> Result<Option<Gaps>> {
        let keys = |conjuncts: &[Leaf]| conjuncts.iter().map(|it| key(&it.formula)).collect::<Vec<_>>();
        let same = self.trial.take().filter(|trial| keys(&trial.conjuncts) == keys(conjuncts));
        let Some(trial) = same.or_else(|| self.prover.derive_group(self.target, conjuncts)) else {
            return Ok(Some(Gaps { is_hopeless: true, ..Gaps::default() }));
        };
        let Some(failed) = self.prover.solve_group(self.target, &trial, round, false)? else {
            let texts = owners.iter().filter_map(|(key, it)| Some((key.clone(), it.text.clone()?)));
            self.prover.pool.readable.extend(texts);
            return Ok(None);
        };

        let mut gaps = self.gaps_of(trial.derivation, round);
        for owner in failed.iter().map(|position| &owners[&key(&conjuncts[*position].formula)]) {
            gaps.claims.extend(&owner.claims);
            gaps.conjuncts.extend(&owner.conjuncts);
        }

        // If the theorem fails in an initial state, its own derivation has the counterexample.
        let own = keys(&self.target.subject.conjuncts);
        let is_own = failed.iter().any(|position| own.contains(&key(&conjuncts[*position].formula)));
        gaps.is_hopeless = is_own
            && self.has_failed_initiation(trial.derivation)
            && self.prove_theorem(round)?.is_some_and(|it| it.is_hopeless);
        (self.last, self.trial) = (Some(trial.derivation), Some(trial));
        Ok(Some(gaps))
    }

    /// Derives the goal from everything that is proved.
    fn prove_theorem(&mut self, round: Round) -> Result<Option<Gaps>> {
        let (prover, goal) = (&mut *self.prover, self.target.goal);
        let assumptions = &self.target.assumptions | prover.assumptions.finiteness();
        prover.pool.goals[goal].assumptions.extend(&assumptions);
        let premises = prover.pool.premises(goal, &assumptions, true);
        let is_same = |id: &DerivationId| {
            let old = &prover.pool.derivation(*id).premises;
            old.statements.is_empty()
                && prover.pool.status(*id) == Status::Open
                && prover.pool.has_same_hypotheses(&premises, old)
        };
        let Some(id) = prover.pool.latest(goal).filter(is_same).or_else(|| prover.derive(goal, premises))
        else {
            return Ok(Some(Gaps { is_hopeless: true, ..Gaps::default() }));
        };

        prover.solve(&[id], Effort::until_failure(round))?;
        Ok((prover.pool.status(id) == Status::Open).then(|| self.gaps_of(id, round)))
    }

    fn has_failed_initiation(&self, id: DerivationId) -> bool {
        let all = &self.prover.pool.decomposition.tree.obligations;
        self.prover.failed_obligations(id).iter().any(|idx| all[*idx].kind == ObligationKind::Initiation)
    }

    fn gaps_of(&mut self, id: DerivationId, round: Round) -> Gaps {
        self.last = Some(id);
        let (pool, failed) = (&self.prover.pool, self.prover.failed_obligations(id));
        let is_skipped = |idx: &&ObligationIdx| !pool.is_proved(**idx) && !failed.contains(idx);
        Gaps {
            n_skipped: self.prover.required_obligations(id).iter().filter(is_skipped).count(),
            open: failed.iter().map(|idx| pool.decomposition.tree.obligations[*idx].id.clone()).collect(),
            is_hopeless: self.prover.is_violated(id)
                || (round > Round::Cheap && self.has_failed_initiation(id)),
            ..Gaps::default()
        }
    }
}
