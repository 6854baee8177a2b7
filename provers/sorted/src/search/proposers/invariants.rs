//! Proposes invariants that the crate `infer` learns from samples.
//!
//! A *session* is the state of inference for one specification under one set of assumptions. All goals about that
//! specification share its samples, and what it has learned.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use eval::samples::Samples;
use eval::specification::invariance_claim;
use infer::result::{PartialResult, Violation};
use infer::{Demand, Formula, Problem, Protocol, Session, Storage};
use lang::typed::alpha::{Key, key};
use lang::typed::{Expr, ExprKind, Module, mentions_variables};
use resources::event::{Event, Phase};
use vcgen::expr::any_reachable;

use super::candidates::Tried;
use super::definedness::truths_in_samples;
use crate::search::pool::{Assumptions, Goal};
use crate::search::prover::Prover;
use crate::search::prover::inductive::Target;

/// The proposer of invariants.
pub(in crate::search) struct Invariants<'s> {
    storage: &'s Storage<'s>,
    /// The sessions, by specification and assumptions.
    slots: BTreeMap<(Key, Assumptions, Option<usize>), Slot<'s>>,
    /// The theorems that take too long to evaluate. Each has its own session, so that it slows no other.
    costly: BTreeSet<usize>,
    pub(in crate::search) tried: Tried,
    /// The larger store of samples, once the sessions have begun again with it.
    thorough: Option<Arc<Samples>>,
    /// How far inference has come for the first goal that it has given up.
    pub(in crate::search) partial: Option<PartialResult>,
}

/// A session, with what is needed to begin it again.
#[derive(Default)]
pub(in crate::search) struct Slot<'s> {
    /// The theorems that are violated under these assumptions, or are costly.
    left_out: BTreeSet<usize>,
    /// The session that leaves them out; `None` if there is none yet, or no states can be generated.
    pub(in crate::search) session: Option<Session<'s>>,
    pub(in crate::search) has_failed: bool,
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

    pub(in crate::search) fn slot(&mut self, prover: &Prover<'_>, target: &Target) -> &mut Slot<'s> {
        let key = self.key(prover, target);
        let left_out = self.costly.iter().copied().filter(|fact| key.2 != Some(*fact)).collect();
        self.slots.entry(key).or_insert(Slot { left_out, ..Slot::default() })
    }

    pub(in crate::search) fn get(&self, prover: &Prover<'_>, target: &Target) -> Option<&Session<'s>> {
        self.slots.get(&self.key(prover, target))?.session.as_ref()
    }

    fn new_session(
        &self,
        prover: &Prover<'_>,
        target: &Target,
        module: Module,
        protocol: Protocol,
    ) -> Option<Session<'s>> {
        (prover.settings.on_event)(Event::Phase(Phase::Strengthen));
        let model = prover.problem.model.as_ref();
        let problem = Problem {
            configured: model.and_then(|model| model.similar_instance(&module)),
            module,
            protocol,
            types: prover.pool.types.get(&target.subject.key).cloned().unwrap_or_default(),
            samples: self.thorough.as_ref().map_or(&prover.problem.samples, |it| it).clone(),
            instance_names: prover.problem.instance_names(),
        };

        let asked = prover.plan.sampling?;
        let options =
            if self.thorough.is_some() { asked } else { infer::Options { time: prover.plan.unit, ..asked } };
        let session = Session::new(self.storage, problem, &prover.problem.sources, options, &prover.stop);
        session.inspect_err(|error| tracing::debug!("no samples: {error:#}")).ok()
    }

    /// Begins a session for the theorems of a target's specification and their conditions, from some proved `lemmas`.
    pub(in crate::search) fn sample(&mut self, prover: &Prover<'_>, target: &Target, lemmas: Vec<Expr>) {
        let Slot { left_out, conditions, .. } = self.slot(prover, target);
        let module = prover.module_with_locals(&target.assumptions);

        let mut protocol = Protocol::of_theorem(&module, target.subject.position.0, left_out);
        if let Some(protocol) = &mut protocol {
            for lemma in lemmas {
                protocol.add_lemma(lemma, &BTreeSet::new());
            }
            for (condition, theorems) in conditions.values() {
                protocol.add_lemma(condition.clone(), &(theorems - left_out));
            }
        }

        let session = protocol.and_then(|it| self.new_session(prover, target, module, it));
        let slot = self.slot(prover, target);
        (slot.has_failed, slot.session) = (session.is_none(), session);
    }

    /// A session for the premises of liveness proofs.
    pub(in crate::search) fn session_for(
        &self,
        prover: &Prover<'_>,
        target: &Target,
        demand: &Demand,
    ) -> Option<Session<'s>> {
        prover.plan.sampling?;
        let module = prover.module_with_locals(&target.assumptions);
        let protocol = Protocol::of_demand(&module, demand)?;
        self.new_session(prover, target, module, protocol)
    }

    /// Ends the search for the first target that it has failed for, and returns the candidates that it has selected.
    pub(in crate::search) fn give_up(
        &mut self,
        prover: &Prover<'_>,
        target: &Target,
    ) -> Option<Vec<Formula>> {
        let is_first = self.partial.is_none();
        let session = self.slot(prover, target).session.as_mut();
        let session = session.filter(|it| is_first && it.covers(target.subject.position.0))?;

        let selected = session.selected();
        self.partial = Some(session.partial_result());
        Some(selected)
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
}

impl Slot<'_> {
    /// Leaves out the theorems that are violated under the assumptions of a target.
    pub(in crate::search) fn leave_out_violated(&mut self, prover: &Prover<'_>, target: &Target) {
        let is_violated = |it: &&Goal| {
            it.violated.as_ref().is_some_and(|(_, satisfied)| target.assumptions.is_subset(satisfied))
        };
        for goal in prover.pool.goals.iter().filter(is_violated) {
            self.session.take_if(|it| it.covers(goal.fact));
            self.left_out.insert(goal.fact);
        }
    }

    /// Ends the session if its samples have a violation, and returns that.
    pub(in crate::search) fn take_violation(&mut self) -> Option<Violation> {
        let violation = self.session.as_ref()?.violation()?.clone();

        // A violation of no theorem is one of a condition, if there are any.
        self.has_failed = violation.theorems.is_empty() && std::mem::take(&mut self.conditions).is_empty();
        self.session = None;
        self.left_out.extend(&violation.theorems);
        Some(violation)
    }

    pub(in crate::search) fn has_conditions(&self) -> bool {
        !self.conditions.is_empty()
    }

    pub(in crate::search) fn is_condition(&self, formula: &Expr) -> bool {
        self.conditions.contains_key(&key(formula))
    }

    /// Those of some conditions that have not been considered for a target, each once.
    pub(in crate::search) fn unseen(&self, target: &Target, mut conditions: Vec<Expr>) -> Vec<Expr> {
        let (fact, mut keys) = (target.subject.position.0, BTreeSet::new());
        conditions.retain(|it| !self.seen.contains(&(fact, key(it))) && keys.insert(key(it)));
        conditions
    }

    /// Makes conditions claims of the next session, if they are true in the samples.
    pub(in crate::search) fn add_conditions(
        &mut self,
        prover: &Prover<'_>,
        target: &Target,
        conditions: Vec<Expr>,
    ) {
        let (fact, program) = (target.subject.position.0, &prover.pool.decomposition.program);
        let truths = truths_in_samples(prover, target.goal, &target.subject, &conditions);

        for (condition, truth) in conditions.into_iter().zip(truths) {
            tracing::debug!(?truth, "condition: {}", vcgen::print::formula(program, &condition));
            self.seen.insert((fact, key(&condition)));
            if truth == Some(true) {
                self.conditions.entry(key(&condition)).or_insert((condition, BTreeSet::new())).1.insert(fact);
                self.session = None;
            }
        }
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
