//! The terms and steps that one thread has learned, with their answers in the current batch.

use std::ops::Range;
use std::sync::Arc;

use super::effects::EffectLog;
use super::fallback::Timings;
use super::layout::Place;
use super::specialize::part_term;
use super::steps::{Step, StepId, Steps};
use super::terms::{Instance, Part, Term, TermId, Terms};
use super::{Codec, Lanes, Map, Source};
use crate::heap::{Arena, GOLDEN, Id, hash_step};
use crate::ir::{Binder, NodeId};
use crate::options::Corruption;

/// Up to this many groups are searched one by one.
pub(super) const FEW_GROUPS: usize = 12;

/// What one thread has learned for a layout, with the buffers of its batches.
pub(crate) struct Diagram {
    layout: Arc<[Place]>,
    /// Evaluation retreats when it needs more memory.
    pub(crate) max_bytes: usize,
    pub(super) terms: Terms,
    pub(super) steps: Steps,
    /// The first step of the next-state action and of each `ENABLED`.
    pub(super) roots: Map<Instance, StepId>,
    /// The first step of each instance of the next-state action that a walk has tried.
    pub(super) instances: Vec<Option<StepId>>,
    pub(crate) log: EffectLog,
    pub(super) timings: Map<NodeId, Timings>,
    /// The term of each place of the current state, and of each variable of the next.
    pub(super) places: Vec<TermId>,
    pub(super) primed: Vec<TermId>,
    pub(super) env: Vec<TermId>,
    pub(super) formulas: Map<Instance, TermId>,

    pub(super) answers: Vec<Answer>,
    /// The groups of all answers, and those of the answers under construction.
    pub(super) groups: Vec<Group>,
    pub(super) pending: Vec<Group>,
    /// For the current and the next state: each word of the rows, transposed.
    pub(super) words: [Vec<Word>; 2],
    /// Stacks for the operands of operations, and a table for merging groups.
    pub(super) operands: Vec<Range<usize>>,
    pub(super) arguments: Vec<Id>,
    pub(super) positions: Vec<u32>,
}

/// The lanes in which a term has a value, or in which a collection has an entry.
#[derive(Clone, Copy)]
pub(super) struct Group {
    /// The value of the term, or the key of the entry.
    pub(super) key: Id,
    /// The value of the entry; for a slot, the code.
    pub(super) value: Id,
    pub(super) lanes: Lanes,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Question {
    Truth,
    Value,
    IsDefined,
    Elements,
    Pairs,
}

pub(super) struct Answer {
    subject: (TermId, Question),
    pub(super) known: Lanes,
    pub(super) truth: Lanes,
    pub(super) groups: Range<usize>,
}

#[derive(Clone)]
pub(super) struct Word {
    /// The bits that are set in some lane, once the planes are computed.
    pub(super) any: Option<u64>,
    pub(super) planes: [Lanes; 64],
}

impl Diagram {
    pub(crate) fn new(source: &Source, codec: &Codec) -> Self {
        let mut terms = Terms::new();
        let [places, primed] =
            [(codec.columns.len(), false), (source.graph.n_variables, true)].map(|(n, is_primed)| {
                (0..n).map(|place| part_term(&mut terms, codec, Part { place, is_primed })).collect()
            });
        Self {
            layout: Arc::clone(&codec.places),
            max_bytes: 0,
            terms,
            steps: Steps::new(),
            roots: Map::default(),
            instances: Vec::new(),
            log: EffectLog::default(),
            timings: Map::default(),
            places,
            primed,
            env: vec![TermId::UNSET; source.graph.register_names.len()],
            formulas: Map::default(),
            answers: Vec::new(),
            groups: Vec::new(),
            pending: Vec::new(),
            words: Default::default(),
            operands: Vec::new(),
            arguments: Vec::new(),
            positions: Vec::new(),
        }
    }

    pub(crate) fn is_for(&self, codec: &Codec) -> bool {
        Arc::ptr_eq(&self.layout, &codec.places)
    }

    /// Its memory. Vectors double, so each byte counts twice.
    pub(crate) fn n_bytes(&self) -> usize {
        let n_groups = self.groups.len() + self.pending.len();
        2 * (self.terms.n_bytes()
            + self.steps.n_bytes()
            + self.log.n_bytes()
            + size_of_val(&self.answers[..])
            + n_groups * size_of::<Group>())
    }

    /// The position of the answer to a question, and those of the lanes that it does not cover yet.
    #[inline]
    pub(super) fn answer(&mut self, term: TermId, question: Question, lanes: Lanes) -> (usize, Lanes) {
        let Self { terms, answers, .. } = self;
        let position = &mut terms[term].answers[question as usize];
        if let Some(answer) = answers.get(*position as usize).filter(|it| it.subject == (term, question)) {
            return (*position as usize, lanes - answer.known);
        }
        *position = answers.len() as u32;
        answers.push(Answer {
            subject: (term, question),
            known: Lanes::NONE,
            truth: Lanes::NONE,
            groups: 0..0,
        });
        (answers.len() - 1, lanes)
    }

    /// Merges the pending groups from `mark` on into an answer.
    pub(super) fn commit(&mut self, arena: &Arena, answer: usize, mark: usize) {
        let Self { answers, groups, pending, positions, terms, .. } = self;
        let (answer, first) = (&mut answers[answer], groups.len());
        if pending.len() == mark {
            return;
        }

        let (term, has_entries) = (terms[answer.subject.0].term, answer.subject.1 != Question::Value);
        let is_in_order = match term {
            Term::Const(_) | Term::Facts(..) => true,
            Term::Slot(_) => !has_entries,
            Term::Bind(Binder::Filter, ..) => has_entries && terms[answer.subject.0].collection.is_some(),
            _ => false,
        };
        if is_in_order && answer.groups.is_empty() {
            groups.extend_from_slice(&pending[mark..]);
        } else {
            pending.extend_from_slice(&groups[answer.groups.clone()]);
            merge(&pending[mark..], groups, positions, |a, b| a | b);
            if has_entries {
                groups[first..].sort_by(|a, b| arena.compare(a.key, b.key));
            }
        }
        pending.truncate(mark);
        answer.groups = first..groups.len();
    }

    /// Moves the pending groups from `mark` on to the groups, and combines those with the same key and value.
    pub(super) fn merge_pending(
        &mut self,
        mark: usize,
        combine: impl Fn(Lanes, Lanes) -> Lanes,
    ) -> Range<usize> {
        let first = self.groups.len();
        merge(&self.pending[mark..], &mut self.groups, &mut self.positions, combine);
        self.pending.truncate(mark);
        first..self.groups.len()
    }

    /// Makes the diagram wrong.
    pub(crate) fn corrupt(&mut self, corruption: Corruption) {
        match corruption {
            Corruption::LostSuccessor => {
                if let Some(leaf) = self.steps.nodes.iter_mut().rfind(|it| matches!(it, Step::Yield(..))) {
                    *leaf = Step::Disabled;
                }
            }
            Corruption::TrueFormulas => self.formulas.values_mut().for_each(|it| *it = TermId::TRUE),
        }
    }
}

/// Appends groups, and combines those with the same key and value. `table` is scratch space.
fn merge(
    new: &[Group],
    groups: &mut Vec<Group>,
    table: &mut Vec<u32>,
    combine: impl Fn(Lanes, Lanes) -> Lanes,
) {
    let (first, is_same) = (groups.len(), |a: &Group, b: &Group| (a.key, a.value) == (b.key, b.value));
    if new.len() <= FEW_GROUPS {
        for group in new {
            match groups[first..].iter_mut().find(|it| is_same(it, group)) {
                Some(known) => known.lanes = combine(known.lanes, group.lanes),
                None => groups.push(*group),
            }
        }
        return;
    }

    let last_slot = (2 * new.len()).next_power_of_two() - 1;
    table.resize(table.len().max(last_slot + 1), 0);
    table[..=last_slot].fill(u32::MAX);
    for group in new {
        let mut slot = (hash_step(hash_step(GOLDEN, group.value), group.key) >> 32) as usize & last_slot;
        while groups.get(table[slot] as usize).is_some_and(|it| !is_same(it, group)) {
            slot = (slot + 1) & last_slot;
        }
        if let Some(known) = groups.get_mut(table[slot] as usize) {
            known.lanes = combine(known.lanes, group.lanes);
        } else {
            table[slot] = groups.len() as u32;
            groups.push(*group);
        }
    }
}
