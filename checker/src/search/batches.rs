//! Expands a job with the learned diagram, batch by batch. It has the findings of the closures, or else it
//! retreats.

use std::ops::Range;
use std::sync::Arc;

use lang::resolved::Level;

use super::expansion::Discovery;
use super::learning::Plan;
use super::memory::DIAGRAM_DIVISOR;
use super::queue::{Form, Job};
use super::seen::{Seen, retain_by};
use super::worker::{Event, Worker};
use crate::heap::Id;
use crate::ir::NodeId;
use crate::learned::{
    Batch, Codec, Diagram, Effect, Lanes, Layout, Learned, N_LANES, Retreat, Rows, Selection, Successors,
};
use crate::liveness::{AtomKind, Liveness};
use crate::model::{Deadlock, Formulas};
use crate::options::Learning;

/// What is known about the successors of one batch. Lists of successors have their positions.
#[derive(Default)]
pub(super) struct BatchResult {
    pub(super) successors: Successors,
    pub(super) fingerprints: Vec<u64>,
    /// Those that violate a constraint.
    pub(super) outside: Vec<u32>,
    /// The discoveries, in the order of the search.
    pub(super) new: Vec<u32>,
    /// The discoveries of the whole job.
    rows: Rows,
}

/// The expansion of one job.
pub(super) struct BatchExpander<'e, 'a> {
    pub(super) worker: &'e mut Worker<'a>,
    diagram: &'e mut Diagram,
    codec: usize,
    pub(super) parents: &'e Rows,
    /// The number of the job's first state, and the positions of the current batch among its states.
    pub(super) first_number: usize,
    pub(super) positions: Range<usize>,
}

impl Worker<'_> {
    /// The position of its codec for a layout, which is up to date.
    pub(super) fn codec(&mut self, layout: &Arc<Layout>) -> usize {
        let position = self.codecs.iter().position(|it| it.is_for(layout)).unwrap_or_else(|| {
            let sums = self.fingerprinter.sums.as_ref().expect("a search with rows has sums");
            self.codecs.push(Codec::new(layout, &mut self.m.heap, sums));
            self.codecs.len() - 1
        });
        self.codecs[position].update(&mut self.m.heap);
        position
    }

    /// The rows of a job's discoveries, or the failure of an audit.
    pub(super) fn expand_learned(
        &mut self,
        job: &Job,
        plan: &Plan,
        seen: &Seen,
    ) -> Learned<Result<Rows, Event>> {
        let codec = self.codec(&plan.layout);
        let parents = self.rows_of(job, codec)?;
        let mut result = std::mem::take(&mut self.batch_result);
        let first_number = job.numbers.start;
        let rows = self.with_diagram(codec, &parents, |expander| {
            expander.first_number = first_number;
            expander.expand_all(&mut result, seen)
        });
        self.batch_result = result;
        rows
    }

    /// Evaluates the steps from some rows with the diagram for a codec.
    pub(super) fn with_diagram<T>(
        &mut self,
        codec: usize,
        parents: &Rows,
        evaluate: impl FnOnce(&mut BatchExpander<'_, '_>) -> T,
    ) -> T {
        let level = self.m.effects.counters.level;
        let known = self.diagram.take().filter(|it| it.is_for(&self.codecs[codec]));
        let mut diagram = known.unwrap_or_else(|| Diagram::new(&self.model.source, &self.codecs[codec]));
        if let Learning::Corrupted(corruption) = self.options.learning {
            diagram.corrupt(corruption);
        }

        diagram.max_bytes = self.m.budget.bytes / DIAGRAM_DIVISOR;
        diagram.log.clear();
        let result = evaluate(&mut BatchExpander {
            worker: self,
            diagram: &mut diagram,
            codec,
            parents,
            first_number: 0,
            positions: 0..0,
        });

        self.m.discard_partial_results();
        (self.diagram, self.m.effects.counters.level) = (Some(diagram), level);
        result
    }

    fn rows_of(&mut self, job: &Job, codec: usize) -> Learned<Rows> {
        if matches!(job.form(), Form::Rows(layout) if self.codecs[codec].is_for(layout)) {
            return job.rows().ok_or(Retreat::Undecided);
        }
        let (states, mut rows) = (self.values_of(job).ok_or(Retreat::Undecided)?, Rows::default());
        let sums = self.fingerprinter.sums.as_mut().expect("a search with rows has sums");
        self.codecs[codec].encode(&mut self.m.heap, sums, &states, &mut rows)?;
        Ok(rows)
    }
}

impl<'a> BatchExpander<'_, 'a> {
    fn expand_all(&mut self, result: &mut BatchResult, seen: &Seen) -> Learned<Result<Rows, Event>> {
        let mut audited = Ok(());
        result.rows.words.clear();
        result.rows.width = 1;
        for first in (0..self.parents.len()).step_by(N_LANES) {
            self.positions = first..self.parents.len().min(first + N_LANES);
            self.expand_batch(result, seen)?;
            audited = self.audit(result)?;
            if audited.is_err() {
                self.worker.m.deadline = None;
                break;
            }
        }

        // A violation that the audit has met is a difference only if the diagram misses it.
        if !self.have_invariants_effects() {
            self.require_invariants(&result.rows, &(0..result.rows.len() as u32).collect::<Vec<_>>())?;
        }
        if audited.is_ok() {
            self.diagram.log.execute(&self.worker.model.source, &mut self.worker.m)?;
        }
        Ok(audited.map(|()| result.rows.clone()))
    }

    /// Whether the diagram has recorded a statement.
    pub(super) fn has_effects(&self) -> bool {
        !self.diagram.log.effects.is_empty()
    }

    /// If they have, they are checked in each batch, where the order of their effects is known.
    fn have_invariants_effects(&self) -> bool {
        let source = &self.worker.model.source;
        source.formulas.invariants.iter().any(|it| source.graph[*it].has_effect)
    }

    pub(super) fn batch<'b>(&'b mut self, states: [Selection<'b>; 2]) -> Batch<'b, 'a> {
        let Worker { model, m, codecs, .. } = &mut *self.worker;
        Batch::new(&model.source, m, &mut codecs[self.codec], self.diagram, states)
    }

    pub(super) fn decode(&mut self, row: &[u64]) -> Vec<Id> {
        let Worker { m, codecs, .. } = &mut *self.worker;
        codecs[self.codec].decode_state(&mut m.heap, row)
    }

    fn expand_batch(&mut self, result: &mut BatchResult, seen: &Seen) -> Learned<()> {
        let (model, first_number) = (self.worker.model, self.first_number + self.positions.start);
        let positions = (self.positions.start as u32..self.positions.end as u32).collect::<Vec<_>>();
        let first_effect = self.diagram.log.effects.len();
        let mut batch = self.batch([Selection { rows: self.parents, positions: &positions }; 2]);
        let stuck = batch.all - batch.successors(&mut result.successors)?;
        let labels = model.liveness().map(|it| state_labels(&mut batch, it)).transpose()?;

        let found = &mut self.worker.found;
        let first_of_successors = self.diagram.log.effects.len();
        match (model.task.deadlock, stuck.first()) {
            (Deadlock::Forbid(_), Some(_)) => return Err(Retreat::Undecided),
            (Deadlock::Warn, Some(lane)) => found.deadlock = found.deadlock.or(Some(first_number + lane)),
            _ => {}
        }
        for steps in result.successors.origins.chunk_by(|a, b| a.1 == b.1) {
            found.transitions[steps[0].1 as usize] += steps.len() as u64;
        }

        self.compute_fingerprints(result)?;
        self.select_new(result, seen)?;
        let BatchResult { successors, fingerprints, outside, new, rows } = result;
        self.worker.found.discovered.extend(new.iter().map(|position| {
            let (lane, action) = successors.origins[*position as usize];
            Discovery {
                fingerprint: fingerprints[*position as usize],
                parent: first_number + lane as usize,
                action,
            }
        }));
        rows.gather(&successors.rows, new);

        self.require_invariants(&successors.rows, outside)?;
        if self.have_invariants_effects() {
            self.require_invariants(&successors.rows, new)?;
        }
        self.check_steps(successors)?;
        self.order_effects(first_effect, first_of_successors, successors);
        model
            .liveness()
            .zip(labels)
            .map_or(Ok(()), |(liveness, labels)| self.record_edges(liveness, &labels, result))
    }

    /// Checks the action properties in the steps to all successors, and counts what is possible.
    pub(super) fn check_steps(&mut self, successors: &Successors) -> Learned<()> {
        let model = self.worker.model;
        let Formulas { action_properties, possible, .. } = &model.source.formulas;
        if action_properties.is_empty() && possible.is_empty() {
            return Ok(());
        }

        let all: Vec<u32> = (0..successors.origins.len() as u32).collect();
        if !self.violating_steps(action_properties, successors, &all)?.is_empty() {
            return Err(Retreat::Undecided);
        }
        for (position, (formula, named)) in possible.iter().zip(&model.task.possible).enumerate() {
            let violating = if named.formula.level < Level::Action {
                self.violating_states(&[*formula], &successors.rows, &all)?
            } else {
                self.violating_steps(&[*formula], successors, &all)?
            };
            self.worker.found.witnessed[position] += (all.len() - violating.len()) as u64;
        }
        Ok(())
    }

    /// Sorts the effects of this batch as the closures would meet them: state by state, first those of its actions,
    /// and then those of each successor.
    fn order_effects(&mut self, first: usize, first_of_successors: usize, successors: &Successors) {
        let effects = &mut self.diagram.log.effects[first..];
        let key = |(position, effect): (usize, &Effect)| {
            if first + position < first_of_successors {
                (effect.row - self.positions.start as u32, 0, position)
            } else {
                (successors.origins[effect.row as usize].0, effect.row + 1, position)
            }
        };
        let mut keys: Vec<_> = effects.iter().enumerate().map(key).collect();
        keys.sort_unstable();
        let ordered: Vec<Effect> = keys.into_iter().map(|(.., position)| effects[position]).collect();
        effects.copy_from_slice(&ordered);
    }

    #[inline(never)]
    fn compute_fingerprints(
        &mut self,
        BatchResult { successors, fingerprints, .. }: &mut BatchResult,
    ) -> Learned<()> {
        let sums = self.worker.fingerprinter.sums.as_ref().expect("a search with rows has sums");
        let n_sums = sums.len();
        let rows = &successors.rows;
        fingerprints.clear();
        fingerprints.reserve(rows.len());
        for row in rows.words.chunks_exact(rows.width) {
            let known = self.worker.fingerprinter.of_sums(&row[..n_sums]);
            fingerprints.push(known.map_or_else(|| self.fingerprint_of_values(row), Ok)?);
        }
        Ok(())
    }

    /// The fingerprint of a row whose sums have just not sufficed.
    #[inline(never)]
    fn fingerprint_of_values(&mut self, row: &[u64]) -> Learned<u64> {
        let state = self.decode(row);
        let of_links = self.worker.fingerprinter.of_links(&self.worker.m.heap, &state);
        of_links.map_or_else(|| self.worker.fingerprint(&state).map_err(|_| Retreat::Undecided), Ok)
    }

    /// Finds the successors outside the constraints, and the new ones inside.
    #[inline(never)]
    fn select_new(&mut self, result: &mut BatchResult, seen: &Seen) -> Learned<()> {
        let (BatchResult { successors, fingerprints, outside, new, .. }, source) =
            (result, &self.worker.model.source);
        let formulas = &source.formulas;
        new.clear();
        new.extend(0..fingerprints.len() as u32);

        // A known fingerprint shows that a state satisfies the constraints, unless it stands for other states
        // too.
        let are_known_inside = formulas.view.is_none()
            && self.worker.fingerprinter.symmetry.is_none()
            && formulas.action_constraints.is_empty()
            && !formulas.constraints.iter().any(|it| source.graph[*it].is_volatile);
        if are_known_inside {
            seen.drop_known_in_memory(fingerprints, new);
        }
        *outside = self.violating_states(&formulas.constraints, &successors.rows, new)?;
        remove_sorted(new, outside);
        let by_steps = self.violating_steps(&formulas.action_constraints, successors, new)?;
        remove_sorted(new, &by_steps);
        outside.extend(by_steps);
        if !are_known_inside {
            seen.drop_known_in_memory(fingerprints, new);
        }
        self.worker.found.edges.is_constrained |= !outside.is_empty();

        *new = by_parent(new, successors);
        let recent = &mut self.worker.recent;
        retain_by(fingerprints, new, |it, later| {
            recent.prefetch(later);
            recent.insert(it)
        });
        seen.drop_known_on_disk(fingerprints, new);
        Ok(())
    }

    pub(super) fn require_invariants(&mut self, rows: &Rows, positions: &[u32]) -> Learned<()> {
        let violating =
            self.violating_states(&self.worker.model.source.formulas.invariants, rows, positions)?;
        if violating.is_empty() { Ok(()) } else { Err(Retreat::Undecided) }
    }

    /// Those of some successors in which one of the formulas is false.
    pub(super) fn violating_states(
        &mut self,
        formulas: &[NodeId],
        rows: &Rows,
        positions: &[u32],
    ) -> Learned<Vec<u32>> {
        let mut violating = Vec::new();
        self.worker.m.effects.counters.level += 1;
        for positions in positions.chunks(N_LANES).filter(|_| !formulas.is_empty()) {
            violating_lanes(&mut self.batch([Selection { rows, positions }; 2]), formulas)?
                .for_each(|lane| violating.push(positions[lane]));
        }
        self.worker.m.effects.counters.level -= 1;
        Ok(violating)
    }

    /// Those of some successors in whose steps one of the formulas is false.
    pub(super) fn violating_steps(
        &mut self,
        formulas: &[NodeId],
        successors: &Successors,
        positions: &[u32],
    ) -> Learned<Vec<u32>> {
        let mut violating = Vec::new();
        for positions in positions.chunks(N_LANES).filter(|_| !formulas.is_empty()) {
            let lanes = self.in_steps(successors, positions, |batch| violating_lanes(batch, formulas))?;
            lanes.for_each(|lane| violating.push(positions[lane]));
        }
        Ok(violating)
    }

    /// Evaluates a batch of the steps to some successors.
    fn in_steps<T>(
        &mut self,
        successors: &Successors,
        positions: &[u32],
        evaluate: impl FnOnce(&mut Batch<'_, 'a>) -> T,
    ) -> T {
        let parents = positions
            .iter()
            .map(|it| self.positions.start as u32 + successors.origins[*it as usize].0)
            .collect::<Vec<_>>();
        evaluate(&mut self.batch([
            Selection { rows: self.parents, positions: &parents },
            Selection { rows: &successors.rows, positions },
        ]))
    }

    /// Records the edges of the batch's states, given the labels of their stuttering steps.
    #[inline(never)]
    fn record_edges(
        &mut self,
        liveness: &Liveness,
        of_states: &[u32],
        result: &mut BatchResult,
    ) -> Learned<()> {
        let (BatchResult { successors, fingerprints, outside, .. }, width) =
            (result, liveness.atoms.len().div_ceil(32));
        let is_move = |position: &u32| {
            let parent =
                self.parents.row(self.positions.start + successors.origins[*position as usize].0 as usize);
            let mut words = successors.rows.row(*position as usize).iter().enumerate();
            words.any(|(word, bits)| *bits != parent.get(word).copied().unwrap_or(0))
        };
        let mut moves = (0..fingerprints.len() as u32).collect::<Vec<_>>();
        outside.sort_unstable();
        remove_sorted(&mut moves, outside);
        moves.retain(is_move);

        let mut labels = Vec::with_capacity(fingerprints.len() * width);
        for (lane, _) in &successors.origins {
            labels.extend((0..width).map(|word| of_states[*lane as usize * width + word]));
        }
        for positions in moves.chunks(N_LANES) {
            self.in_steps(successors, positions, |batch| {
                label_steps(batch, liveness, positions, &mut labels)
            })?;
        }

        let (edges, mut moves) =
            (&mut self.worker.found.edges, by_parent(&moves, successors).into_iter().peekable());
        for lane in 0..self.positions.len() {
            edges.push(0, &of_states[lane * width..][..width]);
            while let Some(position) = moves.next_if(|it| successors.origins[*it as usize].0 as usize == lane)
            {
                edges.push(fingerprints[position as usize], &labels[position as usize * width..][..width]);
            }
            edges.ends.push(edges.targets.len());
        }
        Ok(())
    }
}

fn violating_lanes(batch: &mut Batch<'_, '_>, formulas: &[NodeId]) -> Learned<Lanes> {
    Ok(batch.all - formulas.iter().try_fold(batch.all, |lanes, it| batch.satisfying(*it, &[], lanes))?)
}

/// The labels of a batch of stuttering steps.
fn state_labels(batch: &mut Batch<'_, '_>, liveness: &Liveness) -> Learned<Vec<u32>> {
    let width = liveness.atoms.len().div_ceil(32);
    let mut labels = vec![0; N_LANES * width];
    for (position, atom) in
        liveness.atoms.iter().enumerate().filter(|it| !matches!(it.1.kind, AtomKind::Fair(_)))
    {
        batch
            .satisfying(atom.node, &atom.bound, batch.all)?
            .for_each(|lane| labels[lane * width + position / 32] |= 1 << (position % 32));
    }
    Ok(labels)
}

/// Updates the labels at some positions, which are those of the stuttering steps, for a batch of steps.
fn label_steps(
    batch: &mut Batch<'_, '_>,
    liveness: &Liveness,
    positions: &[u32],
    labels: &mut [u32],
) -> Learned<()> {
    let width = liveness.atoms.len().div_ceil(32);
    let mut planes = vec![[Lanes::NONE; 64]; width];
    for (word, planes) in planes.iter_mut().enumerate() {
        Lanes::transpose(positions.iter().map(|it| labels[*it as usize * width + word].into()), planes);
    }

    for (position, atom) in liveness.atoms.iter().enumerate() {
        let lanes = match atom.kind {
            AtomKind::State => continue,
            AtomKind::Action => batch.all,
            AtomKind::Fair(enabled) => planes[enabled.atom / 32][enabled.atom % 32],
        };
        if !lanes.is_empty() {
            let changed =
                batch.satisfying(atom.node, &atom.bound, lanes)? ^ planes[position / 32][position % 32];
            changed.for_each(|lane| {
                labels[positions[lane] as usize * width + position / 32] ^= 1 << (position % 32);
            });
        }
    }
    Ok(())
}

/// Removes a sorted sublist from a sorted list.
pub(super) fn remove_sorted(list: &mut Vec<u32>, removed: &[u32]) {
    if !removed.is_empty() {
        let mut removed = removed.iter().peekable();
        list.retain(|it| removed.next_if_eq(&it).is_none());
    }
}

/// Sorts successors by their parents, with a stable counting sort.
pub(super) fn by_parent(positions: &[u32], successors: &Successors) -> Vec<u32> {
    let lane = |position: &u32| successors.origins[*position as usize].0 as usize % N_LANES;
    let mut starts = [0_u32; N_LANES];
    for position in positions {
        starts[lane(position)] += 1;
    }
    starts.iter_mut().fold(0, |total, count| total + std::mem::replace(count, total));

    let mut sorted = vec![0; positions.len()];
    for position in positions {
        sorted[starts[lane(position)] as usize] = *position;
        starts[lane(position)] += 1;
    }
    sorted
}
