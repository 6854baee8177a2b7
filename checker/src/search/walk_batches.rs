//! Takes hundreds of random walks in step with each other on a learned diagram, each in one lane.
//!
//! They make the choices of `walk_steps`. Where the diagram retreats, the closures complete each walk from its last
//! state, so no result depends on learning. Each thread has its own layout, and its own `time_account`.

use std::collections::BTreeSet;
use std::ops::Range;
use std::sync::Arc;
use std::time::{Duration, Instant};

use super::audit::difference_on;
use super::batches::{BatchExpander, by_parent, remove_sorted};
use super::learning::{DICTIONARY_DIVISOR, LearningCounts};
use super::replay::Waypoint;
use super::time_account::TimeAccount;
use super::walk_steps::{Instances, Tour, pick};
use super::walks::Walk;
use super::worker::{Finding, Worker};
use crate::compile::Alternative;
use crate::fingerprint::Fingerprinter;
use crate::heap::Id;
use crate::learned::{
    Batch, Lanes, Layout, Learned, Misfit, N_LANES, Retreat, Rows, Selection, StepId, Successors,
};
use crate::options::Stepping;

/// A batch begins with at least this many walks. With more instances, it would learn a branch for every few steps.
const MIN_WALKS: u64 = 64;
const MAX_INSTANCES: usize = 4096;
/// A layout is made from this many states.
const N_SAMPLES: usize = 1024;
/// The closures repeat one of about this many steps.
const AUDIT_INTERVAL: usize = 4096;

/// How one thread uses diagrams for its walks.
#[derive(Default)]
pub(super) struct WalkLearning {
    layout: Option<Arc<Layout>>,
    misfits: BTreeSet<Misfit>,
    /// The variables of some states for the next layout.
    pub(super) samples: Vec<Id>,
    account: TimeAccount,
    n_closure_steps: usize,
    pub(super) counts: LearningCounts,
}

impl WalkLearning {
    pub(super) fn n_steps(&self) -> usize {
        self.n_closure_steps + self.counts.learned_states
    }

    pub(super) fn offer_sample(&mut self, state: &[Id]) {
        if self.samples.len() < N_SAMPLES * state.len() {
            self.samples.extend_from_slice(state);
        }
    }

    pub(super) fn record_closures(&mut self, time: Duration, n_steps: usize) {
        self.account.record_closures(time, n_steps, n_steps);
        self.n_closure_steps += n_steps;
    }

    fn record_diagram(&mut self, time: Duration, n_steps: usize) {
        self.account.record_learning(time, n_steps);
        self.counts.learned_states += n_steps;
    }
}

/// The step of one lane.
struct Attempt {
    random: u64,
    tour: Tour,
    /// The instance that was tried last, and the successors by all that were.
    instance: usize,
    n_generated: u64,
    /// The position of the chosen successor among those by the instance, and its action.
    chosen: Option<(usize, u32)>,
}

impl Worker<'_> {
    /// Whether a walk depends on nothing but its states, and needs nothing but their rows.
    pub(super) fn may_batch_walks(&self) -> bool {
        self.may_learn()
            && self.options.stepping == Stepping::Instance
            && !self.model.source.side_effects.reads_statistics
            && self.model.liveness().is_none()
            && self.model.code.possible.is_empty()
            && self.instances.as_ref().is_none_or(|it| it.choices.len() <= MAX_INSTANCES)
    }

    /// The first of some walks, up to one with a finding, unless the closures should take the next one.
    pub(super) fn take_batch(&mut self, numbers: Range<u64>, seed: u64) -> Option<Vec<Walk>> {
        let account = &mut self.walk_learning.account;
        let n_walks = numbers.end - numbers.start;
        account.update_allowance((n_walks as usize).saturating_mul(self.options.limits.depth));
        if self.options.learning.is_forced() {
            account.lift_limit();
        }
        let is_worthwhile = n_walks >= MIN_WALKS && account.may_begin();
        let is_prepared = self.instances.is_some() && !self.parents.is_empty();
        if !(is_prepared && (is_worthwhile || self.options.learning.is_forced()) && self.may_batch_walks()) {
            return None;
        }

        let started = Instant::now();
        let mut walks = Vec::new();
        let mut states = Vec::new();
        for number in numbers.take(N_LANES) {
            let mut walk = Walk::new(seed, number);
            self.start(number, &mut walk).ok()?;
            states.extend_from_slice(&self.current);
            walks.push(walk);
        }
        let layout = self.layout_for_walks(&states);
        let codec = self.codec(&layout);
        let mut rows = Rows::default();
        let sums = self.fingerprinter.sums.as_mut().expect("a search with rows has sums");
        let encoded = self.codecs[codec].encode(&mut self.m.heap, sums, &states, &mut rows);
        self.walk_learning.record_diagram(started.elapsed(), 0);
        encoded.inspect_err(|retreat| self.note_retreat(*retreat)).ok()?;

        let mut open: Vec<usize> = (0..walks.len()).collect();
        while open.first().is_some_and(|first| walks[*first].path.len() <= self.options.limits.depth) {
            let started = Instant::now();
            let n_open = open.len();
            let result = self.advance_all(codec, &mut rows, &mut open, &mut walks);
            self.walk_learning.record_diagram(started.elapsed(), if result.is_ok() { n_open } else { 0 });
            if !result.inspect_err(|retreat| self.note_retreat(*retreat)).unwrap_or(false)
                || self.walk_learning.account.credit() <= 0.0
            {
                break;
            }
        }
        self.complete_all(codec, &rows, &open, &mut walks);
        Some(walks)
    }

    fn note_retreat(&mut self, retreat: Retreat) {
        if let Retreat::Misfit(misfit) = retreat {
            self.walk_learning.misfits.insert(misfit);
            self.walk_learning.layout = None;
        }
    }

    fn layout_for_walks(&mut self, initial: &[Id]) -> Arc<Layout> {
        let max_bytes = self.options.limits.memory / DICTIONARY_DIVISOR / self.options.threads.max(1) / 2;
        let learning = &mut self.walk_learning;
        if let Some(layout) = learning.layout.as_ref().filter(|it| it.n_bytes() <= max_bytes) {
            return Arc::clone(layout);
        }

        (self.diagram, self.codecs, self.fingerprinter) =
            (None, Vec::new(), Fingerprinter::without_sums(self.model));
        let first = &initial[..self.m.n_variables];
        let hasher = &mut self.fingerprinter.sums.as_mut().expect("it has no terms").hasher;
        hasher.measure(&self.m.heap, first);
        let states = [first, &std::mem::take(&mut learning.samples)].concat();
        let layout = Layout::new(&mut self.m.heap, &states, &hasher.depths, &learning.misfits);
        learning.counts.layouts += 1;
        Arc::clone(learning.layout.insert(Arc::new(layout)))
    }

    /// Takes a step in each of the open walks, whose states are the rows, or else changes none of them. Returns whether
    /// the audit has found no difference.
    fn advance_all(
        &mut self,
        codec: usize,
        rows: &mut Rows,
        open: &mut Vec<usize>,
        walks: &mut [Walk],
    ) -> Learned<bool> {
        self.allow_garbage(usize::MAX);
        self.collect_garbage();
        let instances = self.instances.take().expect("they have been listed");
        let mut attempts: Vec<Attempt> = (open.iter().map(|it| walks[*it].random()))
            .map(|random| Attempt {
                random,
                tour: instances.tour(random),
                instance: 0,
                n_generated: 0,
                chosen: None,
            })
            .collect();

        // A draw at random differs from lane to lane, so the diagram must retreat at it.
        (self.m.effects.counters.level, self.m.effects.walk) = (walks[open[0]].path.len(), 1);
        let account = &self.walk_learning.account;
        let allowed = Duration::from_secs_f64(account.credit() + account.closure_time(open.len()));
        self.m.deadline = Some(Instant::now() + allowed);
        let chosen =
            self.with_diagram(codec, rows, |expander| expander.choose_successors(&instances, &mut attempts));
        (self.m.deadline, self.instances) = (None, Some(instances));
        let (next, lanes) = chosen?;

        let LearningCounts { learned_states, audited_states, .. } = self.walk_learning.counts;
        let is_audited =
            self.options.learning.is_forced() || learned_states / AUDIT_INTERVAL >= audited_states;
        let audited = is_audited.then(|| {
            let lane = attempts[0].random as usize % open.len();
            (lane, walks[open[lane]].clone())
        });
        for (walk, attempt) in open.iter().zip(&attempts) {
            attempt.record(&mut walks[*walk]);
        }
        if let Some((lane, before)) = audited {
            let after = lanes.iter().position(|it| *it == lane).map(|position| next.row(position));
            self.audit_step(codec, [Some(rows.row(lane)), after], before, &mut walks[open[lane]]);
        }

        let has_passed = open.iter().all(|it| walks[*it].finding.is_none());
        (*rows, *open) = (next, lanes.into_iter().map(|lane| open[lane]).collect());
        Ok(has_passed)
    }

    /// Repeats a step on the closures, and gives the walk a finding if they differ. It has the rows before and after
    /// the step, and the walk as it was before.
    fn audit_step(&mut self, codec: usize, rows: [Option<&[u64]>; 2], mut expected: Walk, walk: &mut Walk) {
        let [before, after] =
            rows.map(|it| it.map(|row| self.codecs[codec].decode_state(&mut self.m.heap, row)));
        let n_before = expected.path.len();
        self.current = before.expect("a step has a first state");
        self.walk_learning.counts.audited_states += 1;

        let subject = match self.advance(&mut expected) {
            Err(Finding::Limit(_)) => return,
            Err(_) => "a violation or an error",
            Ok(_) if expected.n_other_states != walk.n_other_states => "the number of successors",
            Ok(has_moved)
                if after.as_ref() != has_moved.then_some(&self.current) || expected.path != walk.path =>
            {
                "a successor"
            }
            Ok(_) => return,
        };
        walk.path.truncate(n_before);
        walk.finding = Some(difference_on(self.model, subject));
    }

    /// Ends the walks in their order, up to the first with a finding. The open ones go on from the rows.
    fn complete_all(&mut self, codec: usize, rows: &Rows, open: &[usize], walks: &mut Vec<Walk>) {
        for position in 0..walks.len() {
            let walk = &mut walks[position];
            let lane = open.iter().position(|it| *it == position);
            match lane.filter(|_| walk.path.len() <= self.options.limits.depth) {
                _ if walk.finding.is_some() => {}
                Some(lane) => {
                    self.current = self.codecs[codec].decode_state(&mut self.m.heap, rows.row(lane));
                    self.complete(walk);
                }
                None => walk.finding = self.check_end(walk).err(),
            }
            if walk.finding.is_some() {
                return walks.truncate(position + 1);
            }
        }
    }
}

impl Attempt {
    fn record(&self, walk: &mut Walk) {
        walk.n_other_states += self.n_generated - u64::from(self.chosen.is_some());
        walk.is_stuck = self.n_generated == 0;
        if let Some((position, action)) = self.chosen {
            let instance = self.instance as u32;
            let position = position as u32;
            walk.path.push(Waypoint::ByInstance { instance, position, random: self.random });
            walk.actions.push(action);
        }
    }
}

impl BatchExpander<'_, '_> {
    /// Completes the attempt of each lane. Returns the chosen successors, and the lane of each.
    fn choose_successors(
        &mut self,
        instances: &Instances,
        attempts: &mut [Attempt],
    ) -> Learned<(Rows, Vec<usize>)> {
        let model = self.worker.model;
        let alternatives = self.worker.alternatives();
        let formulas = &model.source.formulas;
        let positions = (0..attempts.len() as u32).collect::<Vec<_>>();
        let mut next = Rows::default();
        let mut lanes = Vec::new();
        let mut successors = Successors::default();
        let mut finder = Finder {
            alternatives,
            instances,
            candidates: vec![None; instances.choices.len()],
            trying: vec![Lanes::NONE; instances.choices.len()],
        };

        // A lane tries again if all successors by its instance lie outside the constraints.
        let mut waiting = Lanes::below(attempts.len());
        while !waiting.is_empty() {
            successors.clear(self.parents);
            let mut batch = self.batch([Selection { rows: self.parents, positions: &positions }; 2]);
            waiting = finder.add_successors(&mut batch, waiting, attempts, &mut successors)?;

            let all: Vec<u32> = (0..successors.origins.len() as u32).collect();
            self.require_invariants(&successors.rows, &all)?;
            self.check_steps(&successors)?;
            let mut inside = all.clone();
            let outside = self.violating_states(&formulas.constraints, &successors.rows, &inside)?;
            remove_sorted(&mut inside, &outside);
            let outside = self.violating_steps(&formulas.action_constraints, &successors, &inside)?;
            remove_sorted(&mut inside, &outside);

            let lane_of = |it: &u32| successors.origins[*it as usize].0 as usize;
            let mut ranks = vec![0; all.len()];
            for own in by_parent(&all, &successors).chunk_by(|a, b| lane_of(a) == lane_of(b)) {
                attempts[lane_of(&own[0])].n_generated += own.len() as u64;
                own.iter().enumerate().for_each(|(rank, it)| ranks[*it as usize] = rank);
            }
            let mut chosen = Vec::new();
            for own in by_parent(&inside, &successors).chunk_by(|a, b| lane_of(a) == lane_of(b)) {
                let lane = lane_of(&own[0]);
                let successor = pick(own, attempts[lane].random).expect("a chunk is not empty");
                attempts[lane].chosen =
                    Some((ranks[successor as usize], successors.origins[successor as usize].1));
                waiting -= Lanes::only(lane);
                chosen.push(successor);
                lanes.push(lane);
            }
            next.gather(&successors.rows, &chosen);
        }

        // The effects of one walk come before those of the next, so they are left to the closures.
        if self.has_effects() { Err(Retreat::Undecided) } else { Ok((next, lanes)) }
    }
}

/// Finds the next enabled instance of each lane in one step.
struct Finder<'f> {
    alternatives: &'f Alternative,
    instances: &'f Instances,
    /// For each instance, the lanes in which it may be enabled, once that is known, and those that try it next.
    candidates: Vec<Option<Lanes>>,
    trying: Vec<Lanes>,
}

impl Finder<'_> {
    /// Adds the successors of each lane by the next instance that has any. Returns the lanes that have found one.
    fn add_successors(
        &mut self,
        batch: &mut Batch<'_, '_>,
        mut seeking: Lanes,
        attempts: &mut [Attempt],
        successors: &mut Successors,
    ) -> Learned<Lanes> {
        let mut found = Lanes::NONE;
        while !seeking.is_empty() {
            let mut tried = Vec::new();
            for (lane, attempt) in attempts.iter_mut().enumerate().filter(|it| seeking.contains(it.0)) {
                if let Some(instance) = self.next_candidate(batch, lane, &mut attempt.tour)? {
                    if self.trying[instance].is_empty() {
                        tried.push(instance);
                    }
                    self.trying[instance].insert(lane);
                    attempt.instance = instance;
                }
            }

            seeking = Lanes::NONE;
            for instance in tried {
                let root = self.root(batch, instance);
                let lanes = std::mem::take(&mut self.trying[instance]);
                let enabled = batch.add_successors(root, lanes, successors)?;
                found |= enabled;
                seeking |= lanes - enabled;
            }
        }
        Ok(found)
    }

    fn next_candidate(
        &mut self,
        batch: &mut Batch<'_, '_>,
        lane: usize,
        tour: &mut Tour,
    ) -> Learned<Option<usize>> {
        for instance in tour {
            if self.candidates[instance].is_none() {
                let root = self.root(batch, instance);
                self.candidates[instance] = Some(batch.passing_guards(root, batch.all)?);
            }
            if self.candidates[instance].as_ref().is_some_and(|it| it.contains(lane)) {
                return Ok(Some(instance));
            }
        }
        Ok(None)
    }

    fn root(&self, batch: &mut Batch<'_, '_>, instance: usize) -> StepId {
        batch.root_of_instance(instance, || self.alternatives.formula(&self.instances.choices[instance]))
    }
}
