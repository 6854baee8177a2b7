//! Searches for counterexamples to the obligations of derivations, and for traces that violate goals.

use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use anyhow::Result;
use eval::evaluate::{Bounds, Evaluator, Moment};
use eval::replay::Counterexample;
use lang::typed::Module;
use resources::event::{Event, Phase};
use resources::usage::timed;
use solver::discharge::Round;
use vcgen::decompose::{DerivationId, Premises};
use vcgen::obligation::{Alternative, Effort as Worth, ObligationIdx, ObligationKind};

use crate::attempt::theorem_name;
use crate::evidence::search::{Refuter, SearchEffort, SearchLimits, Searches};
use crate::evidence::{Reachability, Refutation, ViolatingTrace};
use crate::search::pool::{GoalId, Status};
use crate::search::prover::Prover;
use crate::search::prover::assumptions::Constants;
use crate::search::prover::solve::Effort;

/// The number of well-definedness obligations for which one search looks for counterexamples.
const MAX_UNDEFINED: usize = 4;

impl Prover<'_> {
    pub(in crate::search) fn search_limits(&self, time: Option<Duration>) -> Option<SearchLimits<'_>> {
        Some(SearchLimits { time: time?, n_workers: self.settings.n_workers, stop: self.stop.flag() })
    }

    /// The counterexample search for some derivations, unless it is disabled.
    pub(in crate::search) fn refuter<'r>(
        &'r self,
        module: &'r Module,
        ids: &[DerivationId],
    ) -> Option<Refuter<'r>> {
        self.refuter_within(module, ids, self.settings.search)
    }

    fn refuter_within<'r>(
        &'r self,
        module: &'r Module,
        ids: &[DerivationId],
        time: Option<Duration>,
    ) -> Option<Refuter<'r>> {
        Some(Refuter {
            module,
            decomposition: &self.pool.decomposition,
            plans: ids.iter().map(|id| &self.pool.derivation(*id).plan).collect(),
            limits: self.search_limits(time)?,
            // A user who selects obligations wants an answer for each.
            is_exhaustive: !self.selection.is_everything(),

            problem: self.problem,
            on_counterexample: self.settings.on_counterexample,
        })
    }

    /// Runs a search for derivations with the same assumptions, if `time` enables it.
    fn with_refuter(
        &mut self,
        ids: &[DerivationId],
        time: Option<Duration>,
        run: impl FnOnce(&Refuter<'_>, &mut Searches),
    ) {
        let module = self.assumptions.module(&self.pool.derivation(ids[0]).premises.assumptions);
        let (mut searches, mut spent) = (std::mem::take(&mut self.pool.searches), self.times.search);
        if let Some(refuter) = self.refuter_within(&module, ids, time) {
            timed(&mut spent, || run(&refuter, &mut searches));
        }
        (self.pool.searches, self.times.search) = (searches, spent);
    }

    /// Whether a search finds a counterexample to an obligation of a derivation.
    pub(in crate::search) fn is_refuted(
        &mut self,
        id: DerivationId,
        idx: ObligationIdx,
        effort: SearchEffort,
    ) -> bool {
        let is_stated = self.pool.decomposition.tree.obligations[idx].conjecture.is_none();
        if is_stated
            && self.pool.derivation(id).is_theorem
            && self.pool.progress[&id].approach.liveness.is_empty()
        {
            self.pool.searches.forget_fruitless();
            self.with_refuter(&[id], self.settings.search, |refuter, searches| {
                refuter.refute_suspects(searches, &[idx], effort);
            });
            return self.pool.searches.is_refuted(&self.pool.decomposition.tree.obligations[idx]);
        }
        self.counterexample(id, idx, effort).is_some()
    }

    /// A state or a step that falsifies an obligation under its own hypotheses.
    pub(in crate::search) fn counterexample(
        &mut self,
        id: DerivationId,
        idx: ObligationIdx,
        effort: SearchEffort,
    ) -> Option<Counterexample> {
        if self.steps.as_mut().is_some_and(|steps| steps.was_searched(&self.pool, idx, effort)) {
            return None;
        }

        // The search for a liveness proof learns from them, and is never turned off.
        let of_liveness = (!self.pool.progress[&id].approach.liveness.is_empty()).then(|| self.share(100));
        let (time, mut found) = (self.settings.search.or(self.settings.learning).or(of_liveness), None);
        self.with_refuter(&[id], time, |refuter, searches| {
            found = refuter.counterexample(searches, idx, effort);
        });

        if let Some(steps) = self.steps.as_mut().filter(|_| found.is_none() && !self.stop.is_set()) {
            steps.record_search(&self.pool, idx, effort);
        }
        found
    }

    /// The confirmed counterexamples to the failed obligations of a derivation.
    fn refutations(&self, id: DerivationId) -> Vec<(ObligationIdx, &Refutation)> {
        let all = &self.pool.decomposition.tree.obligations;
        let refutation =
            |idx: ObligationIdx| Some((idx, self.pool.searches.refutation(all[idx].original.as_ref()?)?));
        self.failed_obligations(id).into_iter().filter_map(refutation).collect()
    }

    /// Whether the last alternative of a derivation has a counterexample, so that no effort can complete it.
    pub(in crate::search) fn has_counterexample(&self, id: DerivationId) -> bool {
        let all = &self.pool.decomposition.tree.obligations;
        self.refutations(id).iter().any(|(idx, _)| all[*idx].effort == Worth::Decisive)
    }

    /// Whether some alternative of a derivation has a counterexample that shows its theorem to be false.
    pub(in crate::search) fn is_violated(&self, id: DerivationId) -> bool {
        let alternatives = &self.pool.derivation(id).plan.alternatives;
        alternatives.iter().flat_map(Alternative::all_obligations).any(|idx| self.shows_violation(idx))
    }

    fn shows_violation(&self, idx: ObligationIdx) -> bool {
        let claim = self.pool.decomposition.tree.obligations[idx].original.as_ref();
        claim.and_then(|it| self.pool.searches.refutation(it)).is_some_and(|it| it.refutes_theorem)
    }

    /// Whether a derivation of a goal from new premises might succeed where its last one has not. A
    /// counterexample to induction that satisfies them remains one.
    pub(in crate::search) fn may_gain(
        &mut self,
        goal: GoalId,
        last: DerivationId,
        premises: &Premises,
    ) -> bool {
        let has_other_approach = self.pool.progress[&last].approach.assumes_abstract_invariants
            != self.pool.goals[goal].approach.assumes_abstract_invariants;
        if has_other_approach || self.pool.progress[&last].round.is_none() {
            return true;
        }

        let mut old = self.pool.derivation(last).premises.clone();
        if self.pool.status(last) != Status::Open {
            // A blocked derivation may use the well-definedness obligations of a failed one.
            return *premises != old;
        }
        if self.pool.has_same_hypotheses(premises, &old) {
            return false;
        }

        old.statements.clear();
        let mut new = Vec::new();
        for subject in self.pool.subjects(goal) {
            let known = self.pool.known_conjuncts(&old, &subject.key);
            let all = self.pool.known_conjuncts(premises, &subject.key).into_iter();
            new.extend(all.filter(|(key, _)| !known.contains_key(key)).map(|(_, leaf)| leaf.raw));
        }

        let (module, all) =
            (self.pool.decomposition.program.module_with_locals(), &self.pool.decomposition.tree.obligations);
        !self.refutations(last).into_iter().any(|(idx, Refutation { counterexample, .. })| {
            let evaluator = Evaluator::new(&module, &counterexample.instance, Bounds::Strict);
            let before = Moment { now: counterexample.before.as_ref(), next: None };
            let holds = |formula| {
                all[idx].kind == ObligationKind::Initiation || evaluator.formula(formula, before) == Ok(true)
            };
            all[idx].effort == Worth::Decisive
                && !self
                    .assumptions
                    .excludes(&premises.assumptions, Constants::Sorted(&counterexample.instance))
                && new.iter().all(holds)
        })
    }

    /// Searches for counterexamples to the last derivation of a goal, and for traces that violate it.
    pub(in crate::search) fn refute_goal(&mut self, goal: GoalId, effort: SearchEffort) {
        let latest = Vec::from_iter(self.pool.latest(goal));
        self.refute_derivations(&latest, SearchEffort::Brief, Duration::MAX);
        self.refute_derivations(&latest, effort, Duration::MAX);
    }

    /// Searches for counterexamples to the failed obligations of derivations, and for traces.
    pub(in crate::search) fn refute_derivations(
        &mut self,
        ids: &[DerivationId],
        effort: SearchEffort,
        max_work: Duration,
    ) {
        let mut by_assumptions: BTreeMap<_, Vec<DerivationId>> = BTreeMap::new();
        for id in ids {
            by_assumptions
                .entry(self.pool.derivation(*id).premises.assumptions.clone())
                .or_default()
                .push(*id);
        }

        for ids in by_assumptions.into_values() {
            let failed: BTreeSet<ObligationIdx> =
                ids.iter().flat_map(|id| self.failed_obligations(*id)).collect();
            if !failed.is_empty() && self.settings.search.is_some() {
                (self.settings.on_event)(Event::Phase(Phase::Search));
                self.with_refuter(
                    &ids,
                    self.settings.search.map(|it| it.min(max_work)),
                    |refuter, searches| {
                        refuter.refute_theorems(searches, &failed, effort);
                        let all = &refuter.decomposition.tree.obligations;
                        let undefined = failed.iter().filter(|idx| all[**idx].undefined.is_some());
                        for idx in undefined.take(MAX_UNDEFINED).filter(|_| effort == SearchEffort::Brief) {
                            refuter.counterexample(searches, *idx, effort);
                        }
                    },
                );
            }
        }
    }

    /// Replaces the counterexamples to a derivation of a goal whose first state violates a saved conjunct or a proved
    /// theorem. The derivation may lack those as hypotheses, but such a state would mislead the user.
    pub(in crate::search) fn replace_unreachable_states(&mut self, goal: GoalId, id: DerivationId) {
        let [subject] = &self.pool.subjects(goal)[..] else { return };
        let saved = self.pool.saved_conjuncts.get(&subject.key).into_iter().flatten();
        let saved: Vec<_> = saved.map(|leaf| leaf.raw.clone()).collect();
        let mut proved = Vec::new();
        for other in self.pool.goals.ids() {
            if self.pool.goals[other].proof.is_some() || self.has_kernel_proof(other) {
                let subjects = self.pool.subjects(other).into_iter().filter(|it| it.key == subject.key);
                proved.extend(subjects.flat_map(|it| it.conjuncts).map(|leaf| leaf.raw));
            }
        }

        if !(saved.is_empty() && proved.is_empty()) {
            self.with_refuter(&[id], self.settings.search, |refuter, searches| {
                refuter.replace_excluded(searches, &saved, &proved);
            });
        }
    }

    /// Records a trace that violates an open goal as the counterexample to its last derivation.
    pub(in crate::search) fn record_violation(
        &mut self,
        goal: GoalId,
        violation: &ViolatingTrace,
    ) -> Result<()> {
        self.pool.goals[goal].trace = Some(violation.clone());
        let is_tried = |id: &DerivationId| self.pool.progress[id].round.is_some();
        let Some(id) = self.pool.latest(goal).filter(is_tried).or_else(|| self.derive_written(goal)) else {
            return Ok(());
        };
        self.with_refuter(&[id], self.settings.search, |refuter, searches| {
            refuter.record_violation(searches, violation);
        });
        if self.pool.progress[&id].round.is_none() {
            self.solve(&[id], Effort::until_failure(Round::Cheap))?;
        }

        self.attempt_violated(id)?;
        self.exclude_violation(goal, id, Constants::Sorted(&violation.instance))
    }

    /// Attempts the obligations that a trace violates, with their helper lemmas, since a trace is only reported at an
    /// obligation that has failed. So far, they may have been skipped, or proved from a false helper lemma.
    fn attempt_violated(&mut self, id: DerivationId) -> Result<()> {
        if self.failed_obligations(id).into_iter().any(|idx| self.shows_violation(idx)) {
            return Ok(());
        }

        let mut violated = self.required_obligations(id);
        violated.retain(|idx| self.shows_violation(*idx));
        self.attempt_dependencies(&violated, Round::Cheap, &self.selection.clone())
    }

    /// Acts on a counterexample that shows a goal to be false.
    pub(in crate::search) fn heed_violation(&mut self, goal: GoalId) -> Result<()> {
        // A counterexample may violate an assumption that was ignored.
        let is_faithful = self.pool.decomposition.program.module.left_out.is_empty();
        let Some(id) = self.pool.latest(goal).filter(|_| is_faithful && self.pool.is_open(goal)) else {
            return Ok(());
        };

        let refutation = self.refutations(id).into_iter().map(|(_, it)| it).find(|it| it.refutes_theorem);
        let Some(Refutation { counterexample, reach, .. }) = refutation else { return Ok(()) };
        let violation = if let Some(Reachability::Violated(run) | Reachability::Reached { run, .. }) = reach {
            ViolatingTrace::clone(run)
        } else {
            ViolatingTrace::of_initial_state(counterexample)
        };

        self.exclude_violation(goal, id, Constants::Sorted(&violation.instance))?;
        self.pool.goals[goal].trace = Some(violation);
        Ok(())
    }
}

/// Decides between solver rounds which queries get no larger budget: those with a counterexample, and the others
/// of a theorem that has no alternative left.
pub(in crate::search) struct Triage<'a> {
    refuter: Option<Refuter<'a>>,
    by_id: BTreeMap<&'a str, ObligationIdx>,
    searches: &'a RefCell<Searches>,
    time: Cell<Duration>,
}

impl<'a> Triage<'a> {
    pub(in crate::search) fn new(
        refuter: Option<Refuter<'a>>,
        searches: &'a RefCell<Searches>,
        attempted: &BTreeSet<ObligationIdx>,
    ) -> Self {
        let all = refuter.as_ref().map(|it| &it.decomposition.tree.obligations);
        let by_id = all.iter().flat_map(|all| attempted.iter().map(|idx| (&*all[*idx].id, *idx))).collect();
        Self { refuter, by_id, searches, time: Cell::default() }
    }

    /// The time that the searches have taken.
    pub(in crate::search) fn time(&self) -> Duration {
        self.time.get()
    }

    /// Searches for counterexamples to open queries. Returns the positions of the queries to drop.
    pub(in crate::search) fn jobs_to_drop(&self, round: Option<Round>, ids: &[&str]) -> Vec<usize> {
        let Some(refuter) = &self.refuter else { return Vec::new() };
        let (searches, tree) = (&mut *self.searches.borrow_mut(), &refuter.decomposition.tree);
        let open: Vec<ObligationIdx> = ids.iter().map(|id| self.by_id[id]).collect();

        if let Some(round) = round {
            let effort = if round == Round::Cheap { SearchEffort::Brief } else { SearchEffort::Moderate };
            let hopeless = hopeless_theorems(refuter, searches);
            let mut suspects = open.clone();
            suspects.retain(|idx| !hopeless.contains(theorem_name(tree, *idx)));

            let mut time = self.time.get();
            timed(&mut time, || refuter.refute_suspects(searches, &suspects, effort));
            self.time.set(time);
        }

        let (hopeless, mut dropped) = (hopeless_theorems(refuter, searches), Vec::new());
        for (position, idx) in open.into_iter().enumerate() {
            if searches.is_refuted(&tree.obligations[idx]) || hopeless.contains(theorem_name(tree, idx)) {
                tracing::debug!(obligation = tree.obligations[idx].id, "dropped after a counterexample");
                searches.skipped.insert(idx);
                dropped.push(position);
            }
        }
        dropped
    }
}

/// The theorems whose last alternative has a refuted obligation that no other can replace.
fn hopeless_theorems<'a>(refuter: &Refuter<'a>, searches: &Searches) -> BTreeSet<&'a str> {
    let all = &refuter.decomposition.tree.obligations;
    let is_decisive =
        |idx: ObligationIdx| all[idx].effort == Worth::Decisive && searches.is_refuted(&all[idx]);
    let plans = refuter.plans.iter().filter(|_| !refuter.is_exhaustive && !searches.is_empty());
    let hopeless =
        plans.filter(|plan| plan.alternatives.last().is_some_and(|it| it.all_obligations().any(is_decisive)));
    hopeless.map(|plan| plan.name.as_str()).collect()
}
