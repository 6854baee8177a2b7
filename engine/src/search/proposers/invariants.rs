//! Proposes invariants that the crate `infer` learns from samples, and proves its proposals in the pool.
//!
//! A *session* is the state of inference for one specification under one set of assumptions. All goals about that
//! specification share its samples, and what it has learned.

mod judge;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use anyhow::Result;
use budget::Budget;
use eval::samples::Samples;
use eval::specification::invariance_claim;
use infer::result::PartialResult;
use infer::{Demand, Formula, Problem, Protocol, Request, SearchEnd, Session, Storage};
use lang::typed::{Expr, ExprKind, Module, mentions_variables};
use solver::discharge::Round;
use vcgen::alpha::{Key, key};
use vcgen::decompose::Leaf;
use vcgen::expr::any_reachable;

use self::judge::PoolJudge;
use super::candidates::Tried;
use super::definedness::{lacking_conditions, truths_in_samples};
use crate::event::{Event, Phase};
use crate::evidence::ViolatingTrace;
use crate::model::assumptions::Strength;
use crate::search::pool::{Assumptions, GoalId, Inference, Origin, Status};
use crate::search::prover::Prover;
use crate::search::prover::inductive::Target;
use crate::search::prover::solve::Effort;

/// The proposer of invariants.
pub(in crate::search) struct Invariants<'s> {
    storage: &'s Storage<'s>,
    /// The sessions, by specification and assumptions.
    slots: BTreeMap<(Key, Assumptions, Option<usize>), Slot<'s>>,
    /// The theorems that take too long to evaluate. Each has its own session, so that it slows no other.
    costly: BTreeSet<usize>,
    pub(super) tried: Tried,
    /// The larger store of samples, once the sessions have begun again with it.
    thorough: Option<Arc<Samples>>,
    /// How far inference has come for the first goal that it has given up.
    pub(in crate::search) partial: Option<PartialResult>,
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

impl<'s> Invariants<'s> {
    pub(in crate::search) fn new(storage: &'s Storage<'s>, module: &Module) -> Self {
        let costly =
            (0..module.facts.len()).filter(|fact| enumerates_parts_of_state(module, *fact)).collect();
        Self {
            storage,
            slots: BTreeMap::new(),
            costly,
            tried: Tried::default(),
            thorough: None,
            partial: None,
        }
    }

    fn key(&self, prover: &Prover<'_>, target: &Target) -> (Key, Assumptions, Option<usize>) {
        (
            target.subject.key.clone(),
            // All samples are finite, so these need no session of their own.
            &target.assumptions - prover.assumptions.finiteness(),
            self.costly.get(&target.subject.position.0).copied(),
        )
    }

    fn slot(&mut self, prover: &Prover<'_>, target: &Target) -> &mut Slot<'s> {
        let key = self.key(prover, target);
        let left_out = self.costly.iter().copied().filter(|fact| key.2 != Some(*fact)).collect();
        self.slots.entry(key).or_insert(Slot { left_out, ..Slot::default() })
    }

    pub(in crate::search) fn get(&self, prover: &Prover<'_>, target: &Target) -> Option<&Session<'s>> {
        self.slots.get(&self.key(prover, target))?.session.as_ref()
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

impl<'s> Invariants<'s> {
    /// Whether there are samples for a goal.
    pub(in crate::search) fn has_session(&mut self, prover: &mut Prover<'_>, goal: GoalId) -> bool {
        inference_target(prover, goal).is_some_and(|target| self.get(prover, &target).is_some())
    }

    fn new_session(
        &mut self,
        prover: &mut Prover<'_>,
        module: Module,
        protocol: Protocol,
    ) -> Option<Session<'s>> {
        (prover.settings.on_event)(Event::Phase(Phase::Strengthen));
        let model = prover.front.model.as_ref();
        let problem = Problem {
            configured: model.and_then(|model| model.similar_instance(&module)),
            module,
            protocol,
            samples: self.thorough.as_ref().map_or(&prover.front.samples, |it| it).clone(),
            instance_names: prover.front.instance_names(),
        };

        let asked = prover.plan.sampling?;
        let options =
            if self.thorough.is_some() { asked } else { infer::Options { time: prover.plan.unit, ..asked } };
        let (storage, sources) = (self.storage, &prover.front.sources);
        let session = crate::resources::timed(&mut prover.times.search, || {
            Session::new(storage, problem, sources, options, &prover.stop)
        });
        session.inspect_err(|error| tracing::debug!("no samples: {error:#}")).ok()
    }

    /// A session for the theorems of a target's specification, and for their conditions. One that replaces an
    /// earlier session starts from what is proved.
    fn session_with_conditions(&mut self, prover: &mut Prover<'_>, target: &Target) -> Option<Session<'s>> {
        let Slot { left_out, conditions, .. } = self.slot(prover, target);
        let (left_out, conditions) = (left_out.clone(), conditions.clone());
        if conditions.is_empty() {
            let module = prover.assumptions.module(&target.assumptions);
            let protocol = Protocol::of_theorem(&module, target.subject.position.0, &left_out)?;
            return self.new_session(prover, Module::clone(&module), protocol);
        }

        let module = prover.module_with_locals(&target.assumptions);
        let mut protocol = Protocol::of_theorem(&module, target.subject.position.0, &left_out)?;
        let stated = prover.pool.theorem_conjuncts();
        for (_, known) in prover.proved_conjuncts(target).into_iter().filter(|(key, _)| !stated.contains(key))
        {
            protocol.add_lemma(known.raw, &BTreeSet::new());
        }
        for (condition, theorems) in conditions.into_values() {
            protocol.add_lemma(condition, &(&theorems - &left_out));
        }
        self.new_session(prover, module, protocol)
    }

    /// The conditions that the last derivation of a target's goal lacks, and that have not been considered.
    fn unseen_conditions(&mut self, prover: &mut Prover<'_>, target: &Target) -> Result<Vec<Expr>> {
        let Some(id) = prover.pool.latest(target.goal).filter(|id| prover.pool.status(*id) == Status::Open)
        else {
            return Ok(Vec::new());
        };
        let (mut conditions, mut keys) = (lacking_conditions(prover, id)?, BTreeSet::new());
        let (fact, seen) = (target.subject.position.0, &self.slot(prover, target).seen);
        conditions.retain(|it| !seen.contains(&(fact, key(it))) && keys.insert(key(it)));
        Ok(conditions)
    }

    /// Makes the unseen conditions of a target claims of its session, if they are true in the samples.
    fn add_conditions(&mut self, prover: &mut Prover<'_>, target: &Target) -> Result<()> {
        let (conditions, fact) = (self.unseen_conditions(prover, target)?, target.subject.position.0);
        let truths = truths_in_samples(prover, target.goal, &conditions);
        let slot = self.slot(prover, target);
        for (condition, truth) in conditions.into_iter().zip(truths) {
            tracing::debug!(
                ?truth,
                "condition: {}",
                vcgen::print::formula(&prover.pool.decomposition.program, &condition)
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
    pub(in crate::search) fn open_session(&mut self, prover: &mut Prover<'_>, target: &Target) -> Result<()> {
        while prover.plan.sampling.is_some() && !prover.stop.is_set() {
            let is_violated = |it: &&crate::search::pool::Goal| {
                it.violated.as_ref().is_some_and(|(_, satisfied)| target.assumptions.is_subset(satisfied))
            };
            let violated: BTreeSet<usize> =
                prover.pool.goals.iter().filter(is_violated).map(|it| it.fact).collect();
            let slot = self.slot(prover, target);
            if slot.session.as_ref().is_some_and(|session| violated.iter().any(|fact| session.covers(*fact)))
            {
                slot.session = None;
            }
            slot.left_out.extend(violated);

            if slot.session.is_none() && !slot.has_failed {
                let session = self.session_with_conditions(prover, target);
                let slot = self.slot(prover, target);
                (slot.has_failed, slot.session) = (session.is_none(), session);
            }

            let slot = self.slot(prover, target);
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
            for goal in violation
                .theorems
                .iter()
                .filter_map(|fact| prover.pool.goal_of_fact(*fact))
                .collect::<Vec<_>>()
            {
                if prover.pool.is_open(goal) {
                    prover.record_violation(goal, &trace)?;
                }
            }
            if !prover.pool.is_open(target.goal) {
                break;
            }
        }
        Ok(())
    }

    /// The types that the properties state or that fit the samples; none without samples.
    pub(in crate::search) fn sampled_types(
        &mut self,
        prover: &mut Prover<'_>,
        target: &Target,
    ) -> Result<Vec<Leaf>> {
        self.open_session(prover, target)?;
        let types = self.get(prover, target).map(Session::types).unwrap_or_default();
        let conjuncts: Vec<Leaf> =
            types.iter().filter_map(|formula| import(prover, formula)).flatten().collect();
        Ok(conjuncts.into_iter().map(|leaf| with_stated_name(prover, target, leaf)).collect())
    }

    /// Searches for an invariant with which a goal is proved. If it `needs_counterexample`, a goal whose
    /// properties seem to be inductive is left to the solver.
    pub(in crate::search) fn infer(
        &mut self,
        prover: &mut Prover<'_>,
        goal: GoalId,
        allowance: Duration,
        needs_counterexample: bool,
    ) -> Result<()> {
        let Some(target) = inference_target(prover, goal) else { return Ok(()) };
        let (fact, budget) = (prover.pool.goals[goal].fact, Budget::new(allowance));
        loop {
            if !allowance.is_zero() {
                self.add_conditions(prover, &target)?;
            }
            let allowance = budget.left();
            self.open_session(prover, &target)?;
            let Some(mut session) = self.slot(prover, &target).session.take_if(|it| it.covers(fact)) else {
                if self.slot(prover, &target).has_failed {
                    prover.pool.goals[goal].inference = Some(Inference::WithoutSamples);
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
                (self.run_session(prover, &mut session, &target, request), session.n_candidates());
            self.slot(prover, &target).session = Some(session);

            let end = end?;
            tracing::debug!(?end, "inference has ended");
            if !allowance.is_zero() {
                // A later session, for a narrower family, may have had little budget.
                let known = &mut prover.pool.goals[goal].inference;
                let earlier = if let Some(Inference::Searched { n_candidates, .. }) = *known {
                    n_candidates
                } else {
                    0
                };
                *known = Some(Inference::Searched { end, n_candidates: n_candidates.max(earlier) });
            }
            if needs_counterexample {
                prover.pool.goals[goal].is_not_inductive = end != SearchEnd::Inductive;
            }
            if end == SearchEnd::Proved
                || budget.is_exhausted()
                || self.unseen_conditions(prover, &target)?.is_empty()
            {
                return self.open_session(prover, &target);
            }
        }
    }

    /// Derives a goal with all assumptions that are true of the configured model. They exclude degenerate
    /// instances and make arithmetic linear, which leaves easy queries. Inference may do `allowance` more work.
    pub(in crate::search) fn prove_for_narrowest_family(
        &mut self,
        prover: &mut Prover<'_>,
        goal: GoalId,
        allowance: Duration,
    ) -> Result<()> {
        let (own, mut all) = (prover.pool.goals[goal].assumptions.clone(), prover.offer(Strength::Values)?);
        let module = &prover.pool.decomposition.program.module;
        let is_finiteness = |it: &Expr| matches!(it.kind, ExprKind::IsFinite(_));
        if prover.front.model.is_some()
            && any_reachable(module, [&module.facts[prover.pool.goals[goal].fact].statement], is_finiteness)
        {
            let sets = module
                .constants
                .iter_enumerated()
                .filter(|(_, it)| matches!(it.sort, lang::sort::Sort::Set(_)));
            all.extend(prover.offer_finiteness(&sets.map(|(id, _)| id).collect::<Vec<_>>()));
        }
        if all.is_subset(&own) {
            return Ok(());
        }

        let all = &own | &all;
        prover.pool.goals[goal].assumptions.clone_from(&all);
        let premises = prover.pool.premises(goal, &all, true);
        let is_new = prover.pool.latest(goal).is_none_or(|id| prover.may_gain(goal, id, &premises));
        if let Some(id) = is_new.then(|| prover.derive(goal, premises)).flatten() {
            prover.solve(&[id], Effort::until_failure(Round::Moderate))?;
        }

        prover.settle()?;
        if prover.pool.is_open(goal) && !allowance.is_zero() {
            self.infer(prover, goal, allowance, false)?;
            prover.settle()?;
        }
        if prover.pool.goals[goal].proof.is_none() {
            prover.pool.goals[goal].assumptions = own;
        }
        Ok(())
    }

    /// Searches for an invariant from which the premises of liveness proofs follow. Returns whether one is proved.
    pub(in crate::search) fn infer_for_premises(
        &mut self,
        prover: &mut Prover<'_>,
        target: &Target,
        demand: &Demand,
        allowance: Duration,
    ) -> Result<bool> {
        if prover.plan.sampling.is_none() {
            return Ok(false);
        }
        let module = prover.module_with_locals(&target.assumptions);
        let protocol = Protocol::of_demand(&module, demand);
        let Some(mut session) = protocol.and_then(|protocol| self.new_session(prover, module, protocol))
        else {
            return Ok(false);
        };

        let n_groups = prover.pool.groups.len();
        let slice = prover.pool.decomposition.program.module.variables.ids().collect();
        self.run_session(
            prover,
            &mut session,
            target,
            Request { theorem: None, slice: &slice, allowance, needs_counterexample: false },
        )?;
        Ok(prover.pool.groups.len() > n_groups)
    }

    /// The texts of the auxiliary invariants that are proved, and perhaps of those that inference has only selected.
    pub(in crate::search) fn conjectures(&self, prover: &Prover<'_>, with_selected: bool) -> Vec<String> {
        let (groups, program) = (prover.pool.groups.iter(), &prover.pool.decomposition.program);
        let known =
            groups.flat_map(|it| &it.conjuncts).map(|it| vcgen::print::source_formula(program, &it.raw));
        let selected = self.slots.values().flat_map(|it| &it.session).flat_map(Session::selected);
        known
            .chain(selected.filter(|it| with_selected && it.is_source()).map(|it| it.text))
            .map(|it| it.replace('\n', " "))
            .collect()
    }

    /// Discards the sessions, once. The next ones sample in proportion to the time that the user has allowed.
    pub(in crate::search) fn sample_thoroughly(&mut self, prover: &Prover<'_>) {
        if self.thorough.is_none() {
            self.thorough = prover.plan.sampling.map(|options| options.samples().into());
            self.slots.values_mut().for_each(|slot| (slot.session, slot.has_failed) = (None, false));
        }
    }

    /// Proves the inductive part of the candidates for a goal, so that the work of a failed search is not lost.
    pub(in crate::search) fn prove_lemmas(&mut self, prover: &mut Prover<'_>, goal: GoalId) -> Result<()> {
        let Some(target) = inference_target(prover, goal).filter(|_| self.partial.is_none()) else {
            return Ok(());
        };
        let session = self.slot(prover, &target).session.as_mut();
        let Some(session) = session.filter(|it| it.covers(target.subject.position.0)) else { return Ok(()) };

        let selected = session.selected();
        self.partial = Some(session.partial_result());

        let mut candidates: Vec<Leaf> =
            selected.iter().filter_map(|it| import(prover, it)).flatten().collect();
        candidates.extend(target.subject.conjuncts.clone());
        prover.retain_new(&target, &mut candidates);
        self.prove_candidates(prover, &target, candidates, &BTreeSet::new(), Round::Cheap).map(drop)
    }

    fn run_session(
        &mut self,
        prover: &mut Prover<'_>,
        session: &mut Session<'_>,
        target: &Target,
        request: Request<'_>,
    ) -> Result<SearchEnd> {
        let (before, start) = (prover.times, std::time::Instant::now());
        let mut judge = PoolJudge::new(self, prover, target, request.theorem.is_some());
        let end = session.search(request, &mut judge);

        // The time of the judge is counted under its own stages.
        prover.times.search +=
            start.elapsed().saturating_sub(prover.times.total().saturating_sub(before.total()));
        end
    }
}

/// The target of inference for a goal, under the weak assumptions if it has no stronger ones.
fn inference_target(prover: &mut Prover<'_>, goal: GoalId) -> Option<Target> {
    let target = prover.targets(goal, Origin::Inferred).into_iter().next()?;
    Some(Target { assumptions: &target.assumptions | prover.assumptions.granted(), ..target })
}

/// The conjuncts of a formula of inference.
fn import(prover: &mut Prover<'_>, formula: &Formula) -> Option<Vec<Leaf>> {
    let imported =
        prover.pool.decomposition.import(&formula.module, |importer| importer.formula(&formula.expr))?;
    let conjuncts = prover.pool.decomposition.conjuncts(&imported);
    if let ([leaf], true) = (&conjuncts[..], formula.is_source()) {
        prover.pool.readable.entry(key(&leaf.formula)).or_insert_with(|| formula.text.clone());
    }
    Some(conjuncts)
}

/// Gives a conjunct the name that it has in a theorem, if one states it.
fn with_stated_name(prover: &mut Prover<'_>, target: &Target, conjunct: Leaf) -> Leaf {
    let (wanted, mut goals) = (key(&conjunct.formula), prover.pool.goals.ids());
    let stated = goals.find_map(|goal| {
        let subject = prover.pool.subjects(goal).into_iter().find(|it| it.key == target.subject.key)?;
        subject.conjuncts.into_iter().find(|leaf| key(&leaf.formula) == wanted)
    });
    stated.unwrap_or(conjunct)
}
