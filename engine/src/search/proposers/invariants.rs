//! Proposes invariants that the crate `infer` learns from samples, and proves its proposals in the pool.
//!
//! A *session* is the state of inference for one specification under one set of assumptions. All goals about that
//! specification share its samples, and what it has learned.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use anyhow::Result;
use budget::Budget;
use eval::specification::invariance_claim;
use infer::{
    Demand, Formula, Gaps, Judge, Problem, Proposal, Protocol, ProverCounterexample, Request, SearchEnd,
    Session, Storage,
};
use lang::typed::{Expr, ExprKind, Module, mentions_variables};
use solver::discharge::Round;
use vcgen::alpha::{Key, key};
use vcgen::decompose::{DerivationId, Leaf};
use vcgen::expr::any_reachable;
use vcgen::obligation::{ObligationIdx, ObligationKind};

use crate::event::{Event, Phase};
use crate::evidence::ViolatingTrace;
use crate::evidence::search::SearchEffort;
use crate::search::Search;
use crate::search::inductive::{Target, Trial};
use crate::search::pool::{Assumptions, GoalId, Inference, Origin, Status};
use crate::search::solve::Effort;

/// The scale of the work that sampling may do, in percent of `--search`.
const SAMPLING_PERCENT: u32 = 100;
/// The number of failed obligations of a proposal for which counterexamples are sought.
const MAX_SUSPECTS: usize = 2;

/// The sessions, by specification and assumptions.
pub(in crate::search) struct Sessions<'s> {
    storage: &'s Storage<'s>,
    slots: BTreeMap<(Key, Assumptions, Option<usize>), Slot<'s>>,
    /// The theorems that take too long to evaluate. Each has its own session, so that it slows no other.
    costly: BTreeSet<usize>,
    /// Assumptions that are true of all samples, and so need no session of their own.
    pub(in crate::search) finiteness: Assumptions,
}

#[derive(Default)]
struct Slot<'s> {
    /// The theorems that are violated under these assumptions, or are costly.
    left_out: BTreeSet<usize>,
    /// The session that leaves them out; `None` if there is none yet, or no states can be generated.
    session: Option<Session<'s>>,
    has_failed: bool,
    /// The well-definedness conditions that are claims of the session, with the theorems that need each.
    conditions: BTreeMap<Key, (Expr, BTreeSet<usize>)>,
    /// The conditions that have been considered for each theorem.
    seen: BTreeSet<(usize, Key)>,
}

impl<'s> Sessions<'s> {
    pub(in crate::search) fn new(storage: &'s Storage<'s>, module: &Module) -> Self {
        let costly =
            (0..module.facts.len()).filter(|fact| enumerates_parts_of_state(module, *fact)).collect();
        Self { storage, slots: BTreeMap::new(), costly, finiteness: Assumptions::new() }
    }

    fn key(&self, target: &Target) -> (Key, Assumptions, Option<usize>) {
        (
            target.subject.key.clone(),
            &target.assumptions - &self.finiteness,
            self.costly.get(&target.subject.position.0).copied(),
        )
    }

    fn slot(&mut self, target: &Target) -> &mut Slot<'s> {
        let key = self.key(target);
        let left_out = self.costly.iter().copied().filter(|fact| key.2 != Some(*fact)).collect();
        self.slots.entry(key).or_insert(Slot { left_out, ..Slot::default() })
    }

    pub(in crate::search) fn get(&self, target: &Target) -> Option<&Session<'s>> {
        self.slots.get(&self.key(target))?.session.as_ref()
    }
}

/// Whether an invariant quantifies over the subsets of a set that depends on the state.
fn enumerates_parts_of_state(module: &Module, fact: usize) -> bool {
    let is_exponential =
        |set: &Expr| matches!(&set.kind, ExprKind::Powerset(of) if mentions_variables(module, of));
    let has_such_binder = |node: &Expr| node.binders().iter().flat_map(|it| &it.domain).any(is_exponential);
    invariance_claim(module, &module.facts[fact])
        .is_some_and(|it| any_reachable(module, &it.invariants, has_such_binder))
}

impl<'s> Search<'_, 's> {
    /// The target of inference for a goal, under the weak assumptions if it has no stronger ones.
    fn inference_target(&mut self, goal: GoalId) -> Option<Target> {
        let target = self.targets(goal, Origin::Inferred).into_iter().next()?;
        Some(Target { assumptions: &target.assumptions | self.assumptions.granted(), ..target })
    }

    /// Whether there are samples for a goal.
    pub(in crate::search) fn has_session(&mut self, goal: GoalId) -> bool {
        self.inference_target(goal).is_some_and(|target| self.sessions.get(&target).is_some())
    }

    fn new_session(&mut self, module: Module, mut protocol: Protocol) -> Option<Session<'s>> {
        (self.settings.on_event)(Event::Phase(Phase::Strengthen));
        let model = self.front.model.as_ref();
        crate::model::assumptions::drop_false_distinctness(&mut protocol, &module, model);
        let problem = Problem {
            configured: model.and_then(|model| model.similar_instance(&module)),
            module,
            protocol,
            samples: std::sync::Arc::clone(&self.front.samples),
            instance_names: self.front.instance_names(),
            phrases: Vec::new(),
            predicates_before: None,
        };

        let options = infer::Options { time: self.share(SAMPLING_PERCENT), ..infer::Options::default() };
        let (storage, sources) = (self.sessions.storage, &self.front.sources);
        let session = crate::resources::timed(&mut self.times.search, || {
            Session::new(storage, problem, sources, options, &self.stop)
        });
        session.inspect_err(|error| tracing::debug!("no samples: {error:#}")).ok()
    }

    /// A session for the theorems of a target's specification, and for their conditions. One that replaces an
    /// earlier session starts from what is proved.
    fn session_with_conditions(&mut self, target: &Target) -> Option<Session<'s>> {
        let Slot { left_out, conditions, .. } = self.sessions.slot(target);
        let (left_out, conditions) = (left_out.clone(), conditions.clone());
        if conditions.is_empty() {
            let module = self.assumptions.module(&target.assumptions);
            let protocol = Protocol::of_theorem(&module, target.subject.position.0, &left_out)?;
            return self.new_session(Module::clone(&module), protocol);
        }

        let module = self.module_with_locals(&target.assumptions);
        let mut protocol = Protocol::of_theorem(&module, target.subject.position.0, &left_out)?;
        let stated = self.theorem_conjuncts();
        for (_, known) in self.proved_conjuncts(target).into_iter().filter(|(key, _)| !stated.contains(key)) {
            protocol.add_lemma(known.raw, &BTreeSet::new());
        }
        for (condition, theorems) in conditions.into_values() {
            protocol.add_lemma(condition, &(&theorems - &left_out));
        }
        self.new_session(module, protocol)
    }

    /// The conditions that the last derivation of a target's goal lacks, and that have not been considered.
    fn unseen_conditions(&mut self, target: &Target) -> Result<Vec<Expr>> {
        let Some(id) = self.pool.latest(target.goal).filter(|id| self.pool.status(*id) == Status::Open)
        else {
            return Ok(Vec::new());
        };
        let (mut conditions, mut keys) = (self.lacking_conditions(id)?, BTreeSet::new());
        let (fact, seen) = (target.subject.position.0, &self.sessions.slot(target).seen);
        conditions.retain(|it| !seen.contains(&(fact, key(it))) && keys.insert(key(it)));
        Ok(conditions)
    }

    /// Makes the unseen conditions of a target claims of its session, if they are true in the samples.
    fn add_conditions(&mut self, target: &Target) -> Result<()> {
        let (conditions, fact) = (self.unseen_conditions(target)?, target.subject.position.0);
        let truths = self.truths_in_samples(target.goal, &conditions);
        let slot = self.sessions.slot(target);
        for (condition, truth) in conditions.into_iter().zip(truths) {
            tracing::debug!(
                ?truth,
                "condition: {}",
                vcgen::print::formula(&self.pool.decomposition.program, &condition)
            );
            slot.seen.insert((fact, key(&condition)));
            if truth == Some(true) {
                slot.conditions.entry(key(&condition)).or_insert((condition, BTreeSet::new())).1.insert(fact);
                slot.session = None;
            }
        }
        Ok(())
    }

    /// Makes sure that a target has a session without a violation, unless that is impossible.
    pub(in crate::search) fn open_session(&mut self, target: &Target) -> Result<()> {
        while self.settings.learning.is_some() && self.settings.may_infer && !self.stop.is_set() {
            let is_violated = |it: &&crate::search::pool::Goal| {
                it.violated.as_ref().is_some_and(|(_, satisfied)| target.assumptions.is_subset(satisfied))
            };
            let violated: BTreeSet<usize> =
                self.pool.goals.iter().filter(is_violated).map(|it| it.fact).collect();
            let slot = self.sessions.slot(target);
            if slot.session.as_ref().is_some_and(|session| violated.iter().any(|fact| session.covers(*fact)))
            {
                slot.session = None;
            }
            slot.left_out.extend(violated);

            if slot.session.is_none() && !slot.has_failed {
                let session = self.session_with_conditions(target);
                let slot = self.sessions.slot(target);
                (slot.has_failed, slot.session) = (session.is_none(), session);
            }

            let slot = self.sessions.slot(target);
            let Some(violation) = slot.session.as_ref().and_then(Session::violation).cloned() else { break };
            // A violation of no theorem is one of a condition, if there are any.
            let has_lost_conditions =
                violation.theorems.is_empty() && !std::mem::take(&mut slot.conditions).is_empty();
            (slot.session, slot.has_failed) = (None, violation.theorems.is_empty() && !has_lost_conditions);
            slot.left_out.extend(&violation.theorems);

            let trace = ViolatingTrace {
                instance: violation.instance,
                is_other_instance: false,
                trace: violation.trace,
            };
            for goal in
                violation.theorems.iter().filter_map(|fact| self.pool.goal_of_fact(*fact)).collect::<Vec<_>>()
            {
                if self.is_open(goal) {
                    self.record_violation(goal, &trace)?;
                }
            }
            if !self.is_open(target.goal) {
                break;
            }
        }
        Ok(())
    }

    /// The conjuncts of a formula of inference.
    fn import(&mut self, formula: &Formula) -> Option<Vec<Leaf>> {
        let imported =
            self.pool.decomposition.import(&formula.module, |importer| importer.formula(&formula.expr))?;
        let conjuncts = self.pool.decomposition.conjuncts(&imported);
        for leaf in conjuncts.iter().filter(|_| formula.is_source()) {
            self.pool.readable.entry(key(&leaf.formula)).or_insert_with(|| formula.text.clone());
        }
        Some(conjuncts)
    }

    /// The types that the properties state or that fit the samples; none without samples.
    pub(in crate::search) fn sampled_types(&mut self, target: &Target) -> Result<Vec<Leaf>> {
        self.open_session(target)?;
        let types = self.sessions.get(target).map(Session::types).unwrap_or_default();
        let conjuncts: Vec<Leaf> =
            types.iter().filter_map(|formula| self.import(formula)).flatten().collect();
        Ok(conjuncts.into_iter().map(|leaf| self.with_stated_name(target, leaf)).collect())
    }

    /// Gives a conjunct the name that it has in a theorem, if one states it.
    fn with_stated_name(&mut self, target: &Target, conjunct: Leaf) -> Leaf {
        let (wanted, mut goals) = (key(&conjunct.formula), self.pool.goals.ids());
        let stated = goals.find_map(|goal| {
            let subject = self.pool.subjects(goal).into_iter().find(|it| it.key == target.subject.key)?;
            subject.conjuncts.into_iter().find(|leaf| key(&leaf.formula) == wanted)
        });
        stated.unwrap_or(conjunct)
    }

    /// Searches for an invariant with which a goal is proved. If it `needs_counterexample`, a goal whose
    /// properties seem to be inductive is left to the solver.
    pub(in crate::search) fn infer(
        &mut self,
        goal: GoalId,
        allowance: Duration,
        needs_counterexample: bool,
    ) -> Result<()> {
        let Some(target) = self.inference_target(goal) else { return Ok(()) };
        let (fact, budget) = (self.pool.goals[goal].fact, Budget::new(allowance));
        loop {
            if !allowance.is_zero() {
                self.add_conditions(&target)?;
            }
            let allowance = budget.left();
            self.open_session(&target)?;
            let Some(mut session) = self.sessions.slot(&target).session.take_if(|it| it.covers(fact)) else {
                if self.sessions.slot(&target).has_failed {
                    self.pool.goals[goal].inference = Some(Inference::WithoutSamples);
                }
                return Ok(());
            };

            let request = Request {
                theorem: Some(fact),
                slice: &target.subject.slice,
                allowance,
                needs_counterexample,
            };
            let (end, n_candidates) =
                (self.run_session(&mut session, &target, request), session.n_candidates());
            self.sessions.slot(&target).session = Some(session);

            let end = end?;
            tracing::debug!(?end, "inference has ended");
            if !allowance.is_zero() {
                // A later session, for a narrower family, may have had little budget.
                let known = &mut self.pool.goals[goal].inference;
                let earlier = if let Some(Inference::Searched { n_candidates, .. }) = *known {
                    n_candidates
                } else {
                    0
                };
                *known = Some(Inference::Searched { end, n_candidates: n_candidates.max(earlier) });
            }
            if needs_counterexample {
                self.pool.goals[goal].is_not_inductive = end != SearchEnd::Inductive;
            }
            if end == SearchEnd::Proved
                || budget.is_exhausted()
                || self.unseen_conditions(&target)?.is_empty()
            {
                return self.open_session(&target);
            }
        }
    }

    /// Searches for an invariant from which the premises of liveness proofs follow. Returns whether one is proved.
    pub(in crate::search) fn infer_for_premises(
        &mut self,
        target: &Target,
        demand: &Demand,
        allowance: Duration,
    ) -> Result<bool> {
        if self.settings.learning.is_none() || !self.settings.may_infer {
            return Ok(false);
        }
        let module = self.module_with_locals(&target.assumptions);
        let protocol = Protocol::of_demand(&module, demand);
        let Some(mut session) = protocol.and_then(|protocol| self.new_session(module, protocol)) else {
            return Ok(false);
        };

        let n_groups = self.pool.groups.len();
        let slice = self.pool.decomposition.program.module.variables.ids().collect();
        self.run_session(
            &mut session,
            target,
            Request { theorem: None, slice: &slice, allowance, needs_counterexample: false },
        )?;
        Ok(self.pool.groups.len() > n_groups)
    }

    fn run_session(
        &mut self,
        session: &mut Session<'_>,
        target: &Target,
        request: Request<'_>,
    ) -> Result<SearchEnd> {
        let (before, start) = (self.times, std::time::Instant::now());
        let mut judge = PoolJudge {
            search: self,
            target,
            proved: None,
            trial: None,
            last: None,
            used: BTreeSet::new(),
            takes_conditions: request.theorem.is_some(),
        };
        let end = session.search(request, &mut judge);

        // The time of the judge is counted under its own stages.
        self.times.search +=
            start.elapsed().saturating_sub(self.times.total().saturating_sub(before.total()));
        end
    }
}

/// Proves the proposals of a session as groups of the pool, and then the goal with them.
struct PoolJudge<'j, 'a, 's> {
    search: &'j mut Search<'a, 's>,
    target: &'j Target,
    /// The keys of the conjuncts that were proved when the search began.
    proved: Option<BTreeSet<Key>>,
    /// The last group that has failed.
    trial: Option<Trial>,
    /// The last derivation that has failed.
    last: Option<DerivationId>,
    used: BTreeSet<usize>,
    /// Whether the caller adds the conditions that the theorem lacks to the session.
    takes_conditions: bool,
}

/// The formulas of a proposal that a conjunct is part of.
#[derive(Default)]
struct Owners {
    claims: BTreeSet<usize>,
    conjuncts: BTreeSet<usize>,
}

impl Judge for PoolJudge<'_, '_, '_> {
    fn is_proved(&mut self, formula: &Formula) -> bool {
        let Self { search, target, proved, .. } = self;
        let proved = proved.get_or_insert_with(|| search.proved_conjuncts(target).into_keys().collect());
        !proved.is_empty()
            && search
                .import(formula)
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
        let lacks_conditions =
            self.takes_conditions && !self.search.unseen_conditions(self.target)?.is_empty();
        let is_hopeless = gaps.is_hopeless || lacks_conditions;
        Ok(Some(Gaps { is_invariant_proved: needs_group || conjuncts.is_empty(), is_hopeless, ..gaps }))
    }

    fn counterexamples(&mut self) -> Vec<ProverCounterexample> {
        let Some(id) = self.last else { return Vec::new() };
        let mut found: Vec<ProverCounterexample> = Vec::new();
        for idx in self.search.failed_obligations(id).into_iter().take(MAX_SUSPECTS) {
            let is_initial =
                self.search.pool.decomposition.tree.obligations[idx].kind == ObligationKind::Initiation;
            let states = self.search.counterexample(id, idx, SearchEffort::Brief);
            let new = states.filter(|states| found.iter().all(|it| it.states != *states));
            found.extend(new.map(|states| ProverCounterexample { states, is_initial }));
        }
        found
    }

    fn used_conjuncts(&self) -> BTreeSet<usize> {
        self.used.clone()
    }
}

impl PoolJudge<'_, '_, '_> {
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
            let Some(leaves) = self.search.import(formula) else {
                let open = vec![format!("`{}` cannot be proved", formula.text)];
                return Err(Gaps {
                    claims: owner.claims,
                    conjuncts: owner.conjuncts,
                    open,
                    ..Gaps::default()
                });
            };

            for leaf in leaves {
                let known = owners.entry(key(&leaf.formula)).or_default();
                known.claims.extend(&owner.claims);
                known.conjuncts.extend(&owner.conjuncts);
                conjuncts.push(self.search.with_stated_name(self.target, leaf));
            }
        }
        self.search.retain_new(self.target, &mut conjuncts);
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
        let Some(trial) = same.or_else(|| self.search.derive_group(self.target, conjuncts)) else {
            return Ok(Some(Gaps { is_hopeless: true, ..Gaps::default() }));
        };
        let Some(failed) = self.search.solve_group(self.target, &trial, round, false)? else {
            self.used = owners.values().flat_map(|it| &it.conjuncts).copied().collect();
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
        let (search, goal) = (&mut *self.search, self.target.goal);
        let assumptions = &self.target.assumptions | search.assumptions.finiteness();
        search.pool.goals[goal].assumptions.extend(&assumptions);
        let premises = search.pool.premises(goal, &assumptions, true);
        let is_same = |id: &DerivationId| {
            let old = &search.pool.derivation(*id).premises;
            old.statements.is_empty()
                && search.pool.status(*id) == Status::Open
                && search.pool.has_same_hypotheses(&premises, old)
        };
        let Some(id) =
            search.pool.latest(goal).filter(is_same).or_else(|| search.derive(goal, premises, true))
        else {
            return Ok(Some(Gaps { is_hopeless: true, ..Gaps::default() }));
        };

        search.solve(&[id], Effort::until_failure(round))?;
        Ok((search.pool.status(id) == Status::Open).then(|| self.gaps_of(id, round)))
    }

    fn has_failed_initiation(&self, id: DerivationId) -> bool {
        let all = &self.search.pool.decomposition.tree.obligations;
        self.search.failed_obligations(id).iter().any(|idx| all[*idx].kind == ObligationKind::Initiation)
    }

    fn gaps_of(&mut self, id: DerivationId, round: Round) -> Gaps {
        self.last = Some(id);
        let (pool, failed) = (&self.search.pool, self.search.failed_obligations(id));
        let is_skipped = |idx: &&ObligationIdx| !pool.is_proved(**idx) && !failed.contains(idx);
        Gaps {
            n_skipped: self.search.required_obligations(id).iter().filter(is_skipped).count(),
            open: failed.iter().map(|idx| pool.decomposition.tree.obligations[*idx].id.clone()).collect(),
            is_hopeless: self.search.is_violated(id)
                || (round > Round::Cheap && self.has_failed_initiation(id)),
            ..Gaps::default()
        }
    }
}
