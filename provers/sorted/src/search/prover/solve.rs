//! Creates derivations, and has the solver work on them: each alternative in turn, with the helper lemmas that its
//! proofs use.
//!
//! A *round* is a pass of the solver over open queries, with a larger budget than the last. Between rounds, a
//! counterexample search of similar cost may show that a larger budget would be in vain.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use anyhow::Result;
use lang::ids::Id;
use problem::select::Selection;
use resources::event::{Event, Phase};
use resources::usage::timed;
use solver::backend::{Limits, UnknownReason};
use solver::discharge::Round;
use vcgen::decompose::{DerivationId, Premises};
use vcgen::lower::budget as rlimits;
use vcgen::obligation::{Effort as Worth, Hypothesis, ObligationIdx, ObligationKind, STUTTERS, Source};

use crate::attempt::{Attempt, AttemptContext, Finding, Withdrawn, attempt};
use crate::evidence::search::SearchEffort;
use crate::imported;
use crate::search::alternatives::Alternatives;
use crate::search::pool::{GoalId, Progress, Status};
use crate::search::prover::Prover;
use crate::search::prover::counterexamples::Triage;
use crate::solving::Solving;
use crate::vacuity::witness::taken_in_model;

/// The number of obligations in the first batch, if a derivation is given up at its first failure.
const FIRST_BATCH: usize = 8;
/// The most obligations that are then lowered and solved before the budget is consulted again.
const MAX_BATCH: usize = 128;
/// The same in each round, if all obligations are attempted.
const BATCH_SIZES: [(Round, usize); 3] = [(Round::Cheap, MAX_BATCH), (Round::Moderate, 16), (Round::Full, 4)];

/// About the work of an obligation that the cheap round does not prove. A batch of these should fit the budget.
const CHEAP_FAILURE: Duration = Duration::from_millis(150);

/// How hard the solver tries.
#[derive(Clone, Copy, Debug)]
pub struct Effort {
    /// The last round.
    pub round: Round,
    /// Whether an alternative is given up at its first unproved obligation.
    pub stops_at_failure: bool,
}

impl Effort {
    /// The rounds up to this one, as long as no obligation fails.
    pub fn until_failure(round: Round) -> Self {
        Self { round, stops_at_failure: true }
    }
}

/// Other solver settings, for obligations that all rounds have left undecided.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Tactic {
    /// Leaves out the module's lemmas. They were written for the steps of a proof, and may cause matching loops.
    WithoutLemmas,
    /// Limits the depth of quantifier instantiation, against matching loops.
    BreadthFirst,
    /// Doubles the budget.
    DoubleBudget,
}

impl Tactic {
    /// The budget of the last solver call, and the most undecided obligations that a derivation may have.
    fn limits(self) -> (u32, usize) {
        match self {
            Self::WithoutLemmas => (rlimits::TENTATIVE, usize::MAX),
            Self::BreadthFirst => (4_000_000, 4),
            Self::DoubleBudget => (8_000_000, 2),
        }
    }
}

impl Prover<'_> {
    /// The derivation of a goal from the theorems before it. It is created if there is none.
    pub(in crate::search) fn derive_written(&mut self, goal: GoalId) -> Option<DerivationId> {
        if self.pool.goals[goal].written.is_none() {
            let premises = self.pool.written_premises(goal, self.assumptions.initial().clone());
            self.pool.goals[goal].written = self.derive(goal, premises);
        }
        self.pool.goals[goal].written
    }

    /// Adds a derivation of a goal. Returns `None` if the search is canceled.
    pub(in crate::search) fn derive(&mut self, goal: GoalId, premises: Premises) -> Option<DerivationId> {
        if self.is_over() {
            return None;
        }
        let (fact, approach) = (self.pool.goals[goal].fact, self.pool.goals[goal].approach.clone());
        let decomposition = &mut self.pool.decomposition;
        decomposition.program.module.may_disable_actions =
            self.assumptions.may_disable_actions(&premises.assumptions);
        let id = timed(&mut self.times.decompose, || {
            decomposition.within(self.limit, |it| it.derive_theorem(fact, premises.clone(), &approach))
        })?;
        if !self.may_restate(&self.pool.derivation(id).plan.restated.clone()) {
            self.pool.goals[goal].approach.checks_inherited_steps = true;
            return self.derive(goal, premises);
        }

        self.settle_taken_actions(goal, id);
        self.pool.goals[goal].derivations.push(id);
        self.pool.progress.insert(id, Progress { approach, ..Progress::default() });
        Some(id)
    }

    /// Passes the vacuity checks of the actions that the model check has taken, unless it had overrides that the
    /// proof does without.
    pub(super) fn settle_taken_actions(&mut self, goal: GoalId, id: DerivationId) {
        if let Some(model) = &self.problem.model
            && model.is_configured(self.pool.name(goal))
            && !model.family().is_unbounded()
        {
            let checks =
                &self.pool.decomposition.tree.vacuity[self.pool.derivation(id).extent.vacuity.clone()];
            let enabled = taken_in_model(checks, &model.check(&self.settings).actions.taken);
            self.pool.attempts.extend(enabled.into_iter().map(|idx| (idx, Attempt::satisfied())));
        }
    }

    /// Assigns the obligations of the written derivations to shards.
    pub(in crate::search) fn assign_shards(&mut self) {
        if self.selection.is_sharded() {
            let plans = self.pool.goals.iter().filter_map(|goal| goal.written);
            self.pool.decomposition.tree.theorems =
                plans.map(|id| self.pool.derivation(id).plan.clone()).collect();
            self.consistency_check(&self.assumptions.initial().clone());
            self.selection = crate::shards::assign(&self.selection, &self.pool.decomposition.tree);
        }
    }

    /// The obligations of a derivation that are to be attempted. Auxiliary invariants and liveness proofs are
    /// conjectures, so all of theirs are.
    fn selection_for(&self, id: DerivationId) -> &Selection {
        let is_conjecture =
            !self.pool.derivation(id).is_theorem || !self.pool.progress[&id].approach.liveness.is_empty();
        if is_conjecture { Selection::everything() } else { &self.selection }
    }

    pub(in crate::search) fn alternatives(&self, id: DerivationId) -> Alternatives<'_> {
        let (tree, plan) = (&self.pool.decomposition.tree, &self.pool.derivation(id).plan);
        Alternatives { tree, plan, selection: self.selection_for(id), attempts: &self.pool.attempts }
    }

    /// The selected obligations of the chosen alternative, without the helper lemmas that it only offers.
    pub(in crate::search) fn required_obligations(&self, id: DerivationId) -> BTreeSet<ObligationIdx> {
        let Alternatives { tree, plan, selection, .. } = self.alternatives(id);
        crate::selected::required_obligations(tree, selection, plan, &self.pool.progress[&id].choice)
    }

    /// The attempted obligations of the chosen alternative that are not proved.
    pub(in crate::search) fn failed_obligations(&self, id: DerivationId) -> Vec<ObligationIdx> {
        if self.pool.progress[&id].round.is_none() {
            return Vec::new();
        }
        let has_failed = |idx: &ObligationIdx| {
            self.pool.attempts.get(idx).is_some_and(|it| !it.is_proved() && !it.is_interrupted())
        };
        self.required_obligations(id).into_iter().filter(has_failed).collect()
    }

    /// Whether a derivation cannot show that a term is well defined.
    pub(in crate::search) fn has_undefined_term(&self, id: DerivationId) -> bool {
        let all = &self.pool.decomposition.tree.obligations;
        self.failed_obligations(id).iter().any(|idx| all[*idx].undefined.is_some())
    }

    /// Solves derivations of theorems, as one batch.
    pub(in crate::search) fn solve(&mut self, ids: &[DerivationId], effort: Effort) -> Result<()> {
        let mut active = Vec::new();
        for id in ids.iter().copied() {
            let choice = self.alternatives(id).first();
            let is_selected = !self.alternatives(id).obligations(&choice).is_empty();
            let progress = self.pool.progress.entry(id).or_default();
            progress.choice = choice;
            progress.is_fully_attempted |= !effort.stops_at_failure;
            progress.round = progress.round.max(is_selected.then_some(effort.round));
            active.push(id);
        }

        self.pool.searches.forget_fruitless();
        while !active.is_empty() {
            self.attempt_choices(&active, effort)?;
            let mut advanced = Vec::new();
            for id in active {
                if self.judge(id, effort.round)? {
                    self.prefer_stuttering(id, effort.round)?;
                } else if self.advance(id) {
                    advanced.push(id);
                }
            }
            active = advanced;
        }

        let is_over = self.is_over();
        for id in ids {
            let progress = self.pool.progress.entry(*id).or_default();
            progress.is_cut_off = is_over && progress.status < Status::Complete;
        }
        Ok(())
    }

    /// Changes the proof that a branch simulates an abstract action into one that it stutters, where the cheap round finds
    /// one. The first kind assumes that the abstract state changes, so it holds of such a branch for any action and
    /// arguments.
    fn prefer_stuttering(&mut self, id: DerivationId, round: Round) -> Result<()> {
        let choice = self.pool.progress[&id].choice.clone();
        let Alternatives { plan, selection, .. } = self.alternatives(id);
        if !selection.selects_theorem(&plan.name) {
            return Ok(());
        }

        let parts = plan.alternatives[choice.alternative].parts.clone();
        for (position, (part, chosen)) in parts.iter().zip(choice.candidates).enumerate() {
            let stutters = part.candidates.iter().position(|it| it.name == STUTTERS);
            let Some(stutters) = stutters.filter(|it| *it > chosen && !self.is_over()) else { continue };
            let obligations: BTreeSet<_> = part.candidates[stutters].obligations.iter().copied().collect();
            self.attempt(&obligations, Round::Cheap, AttemptOptions::HURRIED)?;

            self.pool.progress.entry(id).or_default().choice.candidates[position] = stutters;
            if !self.judge(id, round)? {
                self.pool.progress.entry(id).or_default().choice.candidates[position] = chosen;
                self.pool.attempts.retain(|idx, _| !obligations.contains(idx));
                self.judge(id, round)?;
            }
        }
        Ok(())
    }

    /// Attempts the chosen alternatives of some derivations.
    fn attempt_choices(&mut self, ids: &[DerivationId], effort: Effort) -> Result<()> {
        if effort.stops_at_failure {
            for id in ids.iter().copied() {
                let required = self.required_obligations(id);
                self.attempt_until_failure(id, &required, effort.round, &|_| 0)?;
            }
            return Ok(());
        }

        let mut wanted = BTreeSet::new();
        for id in ids {
            wanted.extend(self.alternatives(*id).obligations(&self.pool.progress[id].choice));
            wanted.extend(self.vacuity_checks(*id));
        }
        // These go first, so that a canceled run proves something.
        wanted.extend(self.pool.terminations(&wanted));
        self.attempt_in_batches(&wanted, effort.round, |it, batch, round| {
            it.attempt_with_triage(ids, batch, round)
        })?;

        let selection = self.selection_for(ids[0]).clone();
        self.attempt_dependencies(&wanted, effort.round, &selection)
    }

    /// Within a budget, gives all obligations one round before any gets the next, and consults it after each batch.
    fn attempt_in_batches(
        &mut self,
        wanted: &BTreeSet<ObligationIdx>,
        last_round: Round,
        attempt: impl Fn(&mut Self, &BTreeSet<ObligationIdx>, Round) -> Result<()>,
    ) -> Result<()> {
        if !self.budget.is_limited() {
            return attempt(self, wanted, last_round);
        }
        for (round, batch_size) in BATCH_SIZES.into_iter().filter(|(round, _)| *round <= last_round) {
            let mut due = self.take_due(wanted, round).into_iter().peekable();
            while due.peek().is_some() && !self.is_over() {
                let n_affordable = self.budget.left().as_millis() / CHEAP_FAILURE.as_millis();
                let n_affordable = usize::try_from(n_affordable).unwrap_or(usize::MAX).max(FIRST_BATCH);
                attempt(self, &due.by_ref().take(batch_size.min(n_affordable)).collect(), round)?;
            }
        }
        Ok(())
    }

    /// Attempts what the proofs of some obligations use, and repeats the proofs that use a failed helper lemma.
    pub(in crate::search) fn attempt_dependencies(
        &mut self,
        roots: &BTreeSet<ObligationIdx>,
        round: Round,
        selection: &Selection,
    ) -> Result<()> {
        while !self.is_over() {
            let used = self.pool.dependencies(roots.iter().copied()).obligations;
            let is_due = |idx: &ObligationIdx| self.is_due(*idx, round) && self.is_selected(*idx, selection);
            let due: BTreeSet<ObligationIdx> = used.iter().copied().filter(is_due).collect();
            if !due.is_empty() {
                self.attempt_in_batches(&due, round, |it, batch, round| {
                    it.attempt(batch, round, AttemptOptions::default())
                })?;
            } else if !self.pool.withdraw_failed(&used) {
                break;
            }
        }
        Ok(())
    }

    /// Whether an obligation that a proof uses may be attempted.
    fn is_selected(&self, idx: ObligationIdx, selection: &Selection) -> bool {
        if selection.is_everything() {
            return true;
        }
        let owner = self.pool.decomposition.derivations().iter().find(|it| it.extent.contains(idx));
        let tree = &self.pool.decomposition.tree;
        crate::selected::is_selected_in(tree, selection, owner.map(|it| &it.plan), idx)
    }

    /// Whether an obligation has yet to get a round.
    pub(in crate::search) fn is_due(&self, idx: ObligationIdx, round: Round) -> bool {
        !self.pool.attempts.contains_key(&idx)
            || self.pool.postponed.get(&idx).is_some_and(|last| *last < round)
    }

    /// Attempts obligations in batches of doubling size. Only one that the cheap round leaves open gets the later
    /// rounds. Once that fails too, no other obligation of the same `unit` is attempted. Returns these units.
    pub(in crate::search) fn attempt_until_failure(
        &mut self,
        id: DerivationId,
        required: &BTreeSet<ObligationIdx>,
        last_round: Round,
        unit: &dyn Fn(ObligationIdx) -> usize,
    ) -> Result<BTreeSet<usize>> {
        let all = &self.pool.decomposition.tree.obligations;
        let first_index = required.first().map_or(0, |idx| idx.index());
        let mut open: Vec<ObligationIdx> =
            required.iter().copied().filter(|idx| !self.pool.is_proved(*idx)).collect();
        if !self.pool.derivation(id).is_theorem {
            // Failures cluster in one action or one conjunct. In this order, the first small batches sample all.
            open.sort_by_key(|idx| (idx.index() - first_index).reverse_bits());
        }
        // An obligation that has failed before is the most likely to fail again.
        open.sort_by_cached_key(|idx| {
            let (is_new, obligation) = (!self.pool.attempts.contains_key(idx), &all[*idx]);
            let is_likely = self.earlier_proofs.predicts_proof(obligation);
            (is_new, obligation.closed.is_none(), is_likely, obligation.undefined.is_some())
        });
        let n_known = open
            .iter()
            .filter(|idx| self.pool.attempts.contains_key(idx) || all[**idx].closed.is_some())
            .count();

        // A budget that the user or the caller gives is small, or is meant for each obligation.
        let first_round = if self.settings.rlimit.is_some() { last_round } else { Round::Cheap };
        let (mut failed, mut batch_size, mut n_next) = (BTreeSet::new(), FIRST_BATCH, n_known.max(1));
        while !open.is_empty() && !self.is_over() {
            let batch: BTreeSet<ObligationIdx> = open.drain(..n_next.min(open.len())).collect();
            self.attempt(&batch, first_round, AttemptOptions::HURRIED)?;

            let n_failed = failed.len();
            for idx in batch {
                if !failed.contains(&unit(idx)) && !self.escalate(id, idx, last_round)? {
                    failed.insert(unit(idx));
                }
            }
            open.retain(|idx| !failed.contains(&unit(*idx)));
            n_next = if failed.len() > n_failed { FIRST_BATCH } else { batch_size };
            batch_size = MAX_BATCH.min(2 * n_next);
        }

        if failed.is_empty() {
            let selection = self.selection_for(id).clone();
            self.attempt_dependencies(required, last_round, &selection)?;
            failed.extend(required.iter().filter(|idx| !self.pool.is_proved(**idx)).map(|idx| unit(*idx)));
        }
        Ok(failed)
    }

    /// Gives an obligation one round after another, with a search for a counterexample after each. Returns whether
    /// it is proved.
    pub(in crate::search) fn escalate(
        &mut self,
        id: DerivationId,
        idx: ObligationIdx,
        last_round: Round,
    ) -> Result<bool> {
        for (effort, round) in [(SearchEffort::Brief, Round::Moderate), (SearchEffort::Moderate, Round::Full)]
        {
            let is_wanted = round <= last_round && self.is_due(idx, round);
            // The counterexample of a theorem explains its failure, even if no round follows.
            let is_explained = effort == SearchEffort::Brief && self.pool.derivation(id).is_theorem;
            if self.pool.is_proved(idx)
                || self.is_over()
                || ((is_wanted || is_explained) && self.is_refuted(id, idx, effort))
            {
                break;
            }
            if is_wanted {
                self.attempt(&[idx].into(), round, AttemptOptions::HURRIED)?;
            }
        }
        Ok(self.pool.is_proved(idx))
    }

    /// Attempts obligations of some derivations, and searches for counterexamples between the rounds.
    fn attempt_with_triage(
        &mut self,
        ids: &[DerivationId],
        wanted: &BTreeSet<ObligationIdx>,
        round: Round,
    ) -> Result<()> {
        let module = self.assumptions.module(&self.pool.derivation(ids[0]).premises.assumptions);
        let (stop, due) = (self.stop.clone(), self.take_due(wanted, round));
        let solving = Solving { last_round: round, ..self.solving(&stop) };
        let searches = RefCell::new(std::mem::take(&mut self.pool.searches));
        let (mut times, mut attempts) = (self.times, BTreeMap::new());

        let triage = Triage::new(self.refuter(&module, ids), &searches, &due);
        let drop_jobs = |round: Option<Round>, open: &[&str]| triage.jobs_to_drop(round, open);
        let context = AttemptContext {
            solving: &solving,
            triage: Some(&drop_jobs),
            samples: Some(&self.problem.samples),
        };
        let result =
            attempt(&self.pool.decomposition, &due, &self.pool.withdrawn, context, &mut attempts, &mut times);

        times.solve = times.solve.saturating_sub(triage.time());
        times.search += triage.time();
        drop(triage);
        (self.times, self.pool.searches) = (times, searches.into_inner());
        self.record(attempts, round);
        result
    }

    /// Gives those of some obligations a round that have not had it.
    pub(in crate::search) fn attempt(
        &mut self,
        wanted: &BTreeSet<ObligationIdx>,
        round: Round,
        options: AttemptOptions,
    ) -> Result<()> {
        let (stop, due) = (self.stop.clone(), self.take_due(wanted, round));
        let mut solving = Solving { last_round: round, ..self.solving(&stop) };
        if let Some(times) = self.plan.call_times.filter(|_| options.is_hurried) {
            solving.resources.limits =
                Limits { timeout: solving.limits.timeout.min(times[round as usize]), ..solving.limits };
        }

        let (pool, mut attempts) = (&self.pool, BTreeMap::new());
        let context =
            AttemptContext { solving: &solving, triage: None, samples: Some(&self.problem.samples) };
        if let Some(steps) = &mut self.steps {
            attempts = steps.recall(pool, &due, context, &mut self.times)?;
        }
        let result =
            attempt(&pool.decomposition, &due, &pool.withdrawn, context, &mut attempts, &mut self.times);
        if let Some(steps) = &mut self.steps {
            steps.record(pool, &attempts, round);
        }

        self.record(attempts, round);
        result
    }

    fn take_due(&self, wanted: &BTreeSet<ObligationIdx>, round: Round) -> BTreeSet<ObligationIdx> {
        wanted.iter().copied().filter(|idx| self.is_due(*idx, round)).collect()
    }

    fn record(&mut self, attempts: BTreeMap<ObligationIdx, Attempt>, round: Round) {
        for (idx, attempt) in attempts {
            // An interrupted round leaves the result of the last one.
            if attempt.is_interrupted() && self.pool.attempts.contains_key(&idx) {
                continue;
            }
            if attempt.is_postponed() {
                self.pool.postponed.insert(idx, round);
            } else {
                self.pool.postponed.remove(&idx);
            }

            self.earlier_proofs.record(&self.pool.decomposition.tree.obligations[idx], &attempt.finding);
            self.pool.attempts.insert(idx, attempt);
        }
    }

    /// Attempts vacuity checks. A contradiction that needs a recursion counts only if that terminates.
    pub(in crate::search) fn attempt_checks(&mut self, checks: &BTreeSet<ObligationIdx>) -> Result<()> {
        self.attempt(checks, Round::Full, AttemptOptions::default())?;
        self.attempt_dependencies(checks, Round::Full, &self.selection.clone())
    }

    /// The selected vacuity checks of a derivation.
    pub(in crate::search) fn vacuity_checks(&self, id: DerivationId) -> Vec<ObligationIdx> {
        let tree = &self.pool.decomposition.tree;
        let is_taken = !self.selection.is_sharded()
            && (self.alternatives(id).all().next().is_some() || self.has_selected_kernel_proof(id));
        let checks =
            tree.vacuity[self.pool.derivation(id).extent.vacuity.clone()].iter().map(|it| it.obligation);
        checks.filter(|idx| is_taken || self.selection.selects(&tree.obligations[*idx].id, None)).collect()
    }

    /// Updates the status of a derivation. Returns whether it needs no other alternative.
    pub(in crate::search) fn judge(&mut self, id: DerivationId, round: Round) -> Result<bool> {
        let required = self.required_obligations(id);
        let derivation = self.pool.derivation(id);
        let has_rule = !derivation.plan.alternatives.is_empty() && !derivation.plan.omitted;
        if !has_rule || required.iter().any(|idx| !self.pool.is_proved(*idx)) {
            return Ok(false);
        }

        let mut used = self.pool.dependencies(required.iter().copied());
        let selection = self.selection_for(id);
        let is_met = |idx: &ObligationIdx| {
            self.pool.is_proved(*idx) || (self.is_due(*idx, round) && !self.is_selected(*idx, selection))
        };
        let is_complete = used.obligations.iter().all(is_met) && self.are_inherited(&used.inherited)?;
        if is_complete && self.drop_unneeded_assumptions(&used)? {
            used = self.pool.dependencies(required);
        }

        // A derivation without a proof of its liveness properties is no proof, but needs no other alternative.
        let is_rejected = self.pool.derivation(id).plan.rejection.is_some();
        let progress = self.pool.progress.entry(id).or_default();
        progress.uses = used.facts;
        progress.status = if is_complete && !is_rejected { Status::Complete } else { Status::Blocked };
        Ok(is_complete)
    }

    /// Whether these theorems of instantiated modules are proved there.
    fn are_inherited(&mut self, positions: &BTreeSet<usize>) -> Result<bool> {
        if positions.is_empty() {
            return Ok(true);
        }
        let stop = self.stop.clone();
        let (solving, problem) = (self.solving(&stop), self.problem);
        let (module, imports) = (&self.pool.decomposition.program.module, &mut self.pool.imports);
        timed(&mut self.times.imported, || {
            imported::prove_imported_modules(problem, module, positions, &solving, self.prove_import, imports)
        })?;
        Ok(imported::unproved_theorems(module, imports).is_disjoint(positions))
    }

    /// Whether these theorems of instantiated modules are proved there, under no implicit assumption that the instance
    /// may violate.
    fn may_restate(&mut self, positions: &BTreeSet<usize>) -> bool {
        // Only their proofs show what they assume. An error of those recurs when the derivation is judged.
        self.are_inherited(positions).unwrap_or(false)
            && positions.iter().all(|position| {
                let theorem = &self.pool.decomposition.program.module.inherited[*position];
                self.pool.imports[&theorem.module].are_assumptions_evident(theorem)
            })
    }

    /// Moves a derivation that has failed to its next choice, or else to its best. Returns whether there is a next.
    fn advance(&mut self, id: DerivationId) -> bool {
        let (alternatives, progress) = (self.alternatives(id), &self.pool.progress[&id]);
        let next = alternatives.next(&progress.choice).filter(|_| !self.is_over());
        let has_next = next.is_some();
        let choice = next.unwrap_or_else(|| alternatives.best(&progress.choice));

        self.pool.progress.entry(id).or_default().choice = choice;
        let is_blocked = self.required_obligations(id).iter().all(|idx| self.pool.is_proved(*idx));
        let status = if is_blocked && !has_next { Status::Blocked } else { Status::Open };
        self.pool.progress.entry(id).or_default().status = status;
        has_next
    }

    /// Retries the undecided obligations of a goal's last derivation, one alternative after another.
    pub(in crate::search) fn retry(&mut self, goal: GoalId, tactic: Tactic) -> Result<()> {
        let is_allowed = self.plan.retries.contains(&tactic);
        let Some(id) = self.pool.latest(goal).filter(|id| is_allowed && !self.is_violated(*id)) else {
            return Ok(());
        };

        while self.pool.progress[&id].round == Some(Round::Full) && self.pool.status(id) < Status::Complete {
            let lemmas =
                if tactic == Tactic::WithoutLemmas { self.lemmas_for(goal) } else { BTreeSet::new() };
            let undecided = self.undecided(id, tactic, &lemmas);
            if undecided.is_empty() || self.is_over() {
                break;
            }
            if self.attempt_with(tactic, &undecided, lemmas)? {
                self.solve(&[id], Effort { round: Round::Full, ..self.plan.first_effort })?;
            }
        }
        Ok(())
    }

    /// The theorems without temporal operators, if a goal is not one of them.
    fn lemmas_for(&self, goal: GoalId) -> BTreeSet<usize> {
        let facts = self.pool.goals.iter().map(|it| it.fact);
        let lemmas: BTreeSet<usize> =
            facts.filter(|fact| !self.pool.decomposition.is_temporal(*fact)).collect();
        if lemmas.contains(&self.pool.goals[goal].fact) { BTreeSet::new() } else { lemmas }
    }

    /// The obligations that a tactic may help, of the alternative that has the fewest and no counterexample.
    fn undecided(
        &self,
        id: DerivationId,
        tactic: Tactic,
        lemmas: &BTreeSet<usize>,
    ) -> BTreeSet<ObligationIdx> {
        let all = &self.pool.decomposition.tree.obligations;
        let is_lemma = |it: &Hypothesis| {
            it.sources.iter().any(|it| matches!(it, Source::Fact(fact) if lemmas.contains(fact)))
        };
        let may_help = |idx: &ObligationIdx| match &self.pool.attempts[idx].finding {
            _ if self.pool.searches.is_refuted(&all[*idx]) || self.pool.retried.contains(&(*idx, tactic)) => {
                false
            }
            Finding::Unknown(_) if tactic == Tactic::WithoutLemmas => {
                all[*idx].hypotheses.iter().any(is_lemma)
            }
            Finding::Unknown(UnknownReason::ResourceLimit) => true,
            Finding::Unknown(_)
            | Finding::Proved { .. }
            | Finding::PossibleCounterexample { .. }
            | Finding::Failed(_) => false,
        };

        let alternatives = self.alternatives(id);
        let choices = alternatives.all().chain([self.pool.progress[&id].choice.clone()]);
        let failed = choices.map(|chosen| {
            let mut failed = alternatives.obligations(&chosen);
            failed.retain(|idx| {
                !matches!(all[*idx].kind, ObligationKind::Continuity { .. })
                    && self.pool.attempts.get(idx).is_some_and(|it| !it.is_proved())
                    && !self.pool.postponed.contains_key(idx)
            });
            failed
        });
        let fitting =
            failed.filter(|it| (1..=tactic.limits().1).contains(&it.len()) && it.iter().all(may_help));
        fitting
            .min_by_key(|it| (it.iter().any(|idx| all[*idx].effort < Worth::Likely), it.len()))
            .unwrap_or_default()
    }

    /// Attempts obligations with a tactic and without the `withheld` facts, and records the proofs. Returns
    /// whether there are any.
    fn attempt_with(
        &mut self,
        tactic: Tactic,
        open: &BTreeSet<ObligationIdx>,
        withheld: BTreeSet<usize>,
    ) -> Result<bool> {
        (self.settings.on_event)(Event::Phase(Phase::Retry));
        let stop = self.stop.clone();
        let rlimit = self.settings.rlimit.or(Some(tactic.limits().0));
        let solving =
            Solving { rlimit, is_breadth_first: tactic == Tactic::BreadthFirst, ..self.solving(&stop) };
        let withdrawn = Withdrawn { facts: withheld, ..self.pool.withdrawn.clone() };

        let (context, mut proofs) = (AttemptContext::plain(&solving), BTreeMap::new());
        attempt(&self.pool.decomposition, open, &withdrawn, context, &mut proofs, &mut self.times)?;
        proofs.retain(|_, attempt| attempt.is_proved());

        let has_proofs = !proofs.is_empty();
        self.pool.retried.extend(open.iter().map(|idx| (*idx, tactic)));
        self.pool.withdrawn.obligations.retain(|idx| !proofs.contains_key(idx));
        self.pool.attempts.extend(proofs);
        Ok(has_proofs)
    }
}

/// Optional settings of [`Prover::attempt`].
#[derive(Clone, Copy, Default)]
pub(in crate::search) struct AttemptOptions {
    /// Whether a slow solver call is ended early, if the run has a time limit.
    is_hurried: bool,
}

impl AttemptOptions {
    pub(in crate::search) const HURRIED: Self = Self { is_hurried: true };
}
