//! Runs the diagram of an action on a batch. Each successor is a copy of its parent's row, in which the bits
//! and the sums of the changed places are replaced.

use super::batch::Batch;
use super::codec::{Column, Field};
use super::diagram::{Diagram, Group};
use super::layout::{Collection, Shape};
use super::specialize::Specializer;
use super::steps::{Branch, DISABLED, Step, StepId, StepLearner};
use super::terms::{Edit, Instance, Operation, Term, TermId};
use super::{Lanes, Learned, N_LANES, Retreat, Rows};
use crate::compile::{InstanceFormula, Target};
use crate::fingerprint::exchange;
use crate::heap::Id;
use crate::ir::Op;
use crate::stack::with_stack;

/// The successors of a batch. Those of one state are in TLC's order, but not next to each other.
#[derive(Default)]
pub(crate) struct Successors {
    pub(crate) rows: Rows,
    /// The lane of each one's parent, and its action.
    pub(crate) origins: Vec<(u32, u32)>,
    /// The lanes of the leaf that is being written, its first successor, the successor in each lane, and
    /// the parents of those.
    lanes: Lanes,
    first: usize,
    positions: Vec<u32>,
    parents: Vec<u32>,
}

impl Successors {
    /// Prepares for the successors of some rows.
    pub(crate) fn clear(&mut self, parents: &Rows) {
        self.rows.words.clear();
        self.rows.width = parents.width;
        self.origins.clear();
        self.positions.resize(N_LANES, 0);
        self.parents.resize(N_LANES, 0);
    }

    /// Writes a code to a slot with one field and this many sums.
    #[inline(never)]
    fn write_field<const N_MAPS: usize>(&mut self, column: &Column, field: Field, code: usize, lanes: Lanes) {
        let hashes = column.hashes.as_chunks::<N_MAPS>().0;
        let first_sum = column.sums.start;
        let (mask, shift, new) = (field.mask(), field.shift % 64, hashes[code]);
        self.for_each_row(lanes, move |row| {
            let old = row[field.word] >> shift & mask;
            row[field.word] ^= (old ^ code as u64) << shift;
            let old = hashes[old as usize];
            exchange(&mut row[first_sum..][..N_MAPS], &old, &new);
        });
    }

    /// Visits the rows that the current leaf has for some of its lanes.
    #[inline]
    fn for_each_row(&mut self, lanes: Lanes, mut visit: impl FnMut(&mut [u64])) {
        let (width, words, positions) =
            (self.rows.width, &mut self.rows.words[..], &self.positions[..N_LANES]);
        if (self.lanes - lanes).is_empty() {
            let mut rest = &mut words[self.first * width..];
            while let Some(row) = rest.split_off_mut(..width) {
                visit(row);
            }
        } else {
            lanes.for_each(|lane| {
                visit(&mut words[(positions[lane] as usize).wrapping_mul(width)..][..width]);
            });
        }
    }
}

impl<'m> Batch<'_, 'm> {
    /// Replaces the successors by those of this batch, and returns the lanes that have any.
    pub(crate) fn successors(&mut self, successors: &mut Successors) -> Learned<Lanes> {
        successors.clear(self.states[0].rows);
        let next = self.root(self.source.next.ok_or(Retreat::Undecided)?, &[]);
        let (Diagram { roots, steps, .. }, n) = (&mut *self.diagram, self.source.graph.n_variables);
        let root =
            *roots.entry(next).or_insert_with(|| steps.add(Branch::new(next, Target::Next, n, Some(0))));
        self.add_successors(root, self.all, successors)
    }

    /// The first step of the instance of the next-state action with this number.
    pub(crate) fn root_of_instance(
        &mut self,
        number: usize,
        formula: impl FnOnce() -> InstanceFormula,
    ) -> StepId {
        if let Some(Some(known)) = self.diagram.instances.get(number) {
            return *known;
        }
        let InstanceFormula { node, bound, action } = formula();
        let instance = self.root(node, &bound);
        let n = self.source.graph.n_variables;
        let Diagram { instances, steps, .. } = &mut *self.diagram;
        instances.resize(instances.len().max(number + 1), None);
        *instances[number].insert(steps.add(Branch::new(instance, Target::Next, n, Some(action))))
    }

    /// Those of some lanes that pass the first guards of a step. The others have no successors by it.
    pub(crate) fn passing_guards(&mut self, mut step: StepId, mut lanes: Lanes) -> Learned<Lanes> {
        while let &Step::If(guard, then, DISABLED) = &self.diagram.steps.nodes[step] {
            (step, lanes) = (then, self.test(guard, lanes)?);
        }
        Ok(if matches!(self.diagram.steps.nodes[step], Step::Disabled) { Lanes::NONE } else { lanes })
    }

    /// Adds the successors of some lanes by a step, and returns the lanes that have any.
    pub(crate) fn add_successors(
        &mut self,
        root: StepId,
        lanes: Lanes,
        successors: &mut Successors,
    ) -> Learned<Lanes> {
        let mut enabled = Lanes::NONE;
        self.run(root, lanes, &mut |this, action, writes, lanes| {
            enabled |= lanes;
            this.copy_parents(action, lanes, successors)?;
            writes.into_iter().try_for_each(|position| {
                let (place, value) = this.diagram.steps.writes[position];
                this.write(place, value, lanes, successors)
            })
        })?;
        Ok(enabled)
    }

    /// The lanes in which an `ENABLED` is true.
    pub(super) fn enabled(&mut self, instance: Instance, lanes: Lanes) -> Learned<Lanes> {
        let (graph, node) = (&self.source.graph, &self.source.graph[instance.node]);
        if let (Op::Enabled(registers), false) = (&node.op, self.diagram.roots.contains_key(&instance)) {
            let action = self.specialize(|specializer| {
                specializer.load(instance);
                specializer.instance(node.args[0])
            })?;
            let root = self.diagram.steps.add(Branch::new(
                action,
                Target::of(graph, registers),
                registers.len(),
                None,
            ));
            self.diagram.roots.insert(instance, root);
        }

        let mut enabled = Lanes::NONE;
        self.run(self.diagram.roots[&instance], lanes, &mut |_, _, _, lanes| {
            enabled |= lanes;
            Ok(())
        })?;
        Ok(enabled)
    }

    /// Extends the diagram, if there is time and memory left.
    pub(super) fn learn<T>(&mut self, work: impl FnOnce(&mut StepLearner<'_, 'm>) -> T) -> Learned<T> {
        self.m.tick()?;
        if self.m.is_overdue() || self.diagram.n_bytes() > self.diagram.max_bytes {
            return Err(Retreat::Undecided);
        }

        let (Diagram { terms, steps, env, places, .. }, has_fallback) =
            (&mut *self.diagram, self.has_fallback);
        let specializer = Specializer {
            source: self.source,
            m: self.m,
            terms,
            env,
            required: Vec::new(),
            n_nodes: 1,
            n_calls: 0,
            has_fallback,
        };
        Ok(work(&mut StepLearner { specializer, steps, codec: self.codec, places }))
    }

    /// Visits the leaves that some lanes reach from a step, with their actions and writes.
    fn run(&mut self, mut step: StepId, mut lanes: Lanes, leaf: Leaf<'_, Self>) -> Learned<()> {
        while !lanes.is_empty() {
            match &self.diagram.steps.nodes[step] {
                Step::Disabled => break,
                Step::Unknown(branch) => {
                    let branch = Branch::clone(branch);
                    self.diagram.steps.nodes[step] = self.learn(|it| it.learn(branch))?;
                }
                &Step::If(guard, then, DISABLED) => (step, lanes) = (then, self.test(guard, lanes)?),
                &Step::If(condition, then, otherwise) => {
                    let holds = self.test(condition, lanes)?;
                    with_stack(|| self.run(then, holds, leaf))?;
                    (step, lanes) = (otherwise, lanes - holds);
                }
                &Step::Require(term, then) => {
                    self.require(term, lanes)?;
                    step = then;
                }
                Step::Fork(steps) => {
                    let mut steps = steps.clone();
                    return with_stack(|| steps.try_for_each(|it| self.run(it, lanes, leaf)));
                }
                &Step::Each(set, _) => {
                    return self.for_each_entry(set, Collection::Set, lanes, |this, it| {
                        this.run_choice(step, it.key, it.lanes, leaf)
                    });
                }
                &Step::Switch(term, _) => {
                    return self.for_each_value(term, lanes, |this, value, lanes| {
                        this.run_choice(step, value, lanes, leaf)
                    });
                }
                Step::Yield(action, writes) => return leaf(self, *action, writes.clone(), lanes),
            }
        }
        Ok(())
    }

    #[inline]
    fn run_choice(&mut self, step: StepId, value: Id, lanes: Lanes, leaf: Leaf<'_, Self>) -> Learned<()> {
        let known = self.diagram.steps.choices(step).steps.get(&value).copied();
        match known.map_or_else(|| self.learn_choice(step, value), Ok)? {
            DISABLED => Ok(()),
            next => self.tick().and_then(|()| with_stack(|| self.run(next, lanes, leaf))),
        }
    }

    #[cold]
    fn learn_choice(&mut self, step: StepId, value: Id) -> Learned<StepId> {
        let branch = self.diagram.steps.choices(step).branch.clone();
        let next = match self.learn(|it| it.choose(branch, value))? {
            Step::Disabled => DISABLED,
            learned => {
                self.diagram.steps.nodes.push(learned);
                self.diagram.steps.nodes.len() - 1
            }
        };

        self.diagram.steps.choices(step).steps.insert(value, next);
        self.diagram.terms.n_learned_bytes += 48;
        Ok(next)
    }

    /// Begins the successors of a leaf.
    fn copy_parents(&mut self, action: u32, lanes: Lanes, successors: &mut Successors) -> Learned<()> {
        (successors.lanes, successors.first) = (lanes, successors.origins.len());
        let (Successors { rows, origins, positions, parents, .. }, mut n) = (successors, 0_usize);
        let (first, positions, parents) = (origins.len(), &mut positions[..N_LANES], &mut parents[..N_LANES]);
        lanes.for_each(|lane| {
            (positions[lane], parents[n % N_LANES]) = (first.wrapping_add(n) as u32, lane as u32);
            n = n.wrapping_add(1);
        });

        origins.extend(parents[..n].iter().map(|lane| (*lane, action)));
        for parent in &mut parents[..n] {
            *parent = self.states[0].positions[*parent as usize];
        }
        rows.gather(self.states[0].rows, &parents[..n]);

        let n_bytes = size_of_val(&rows.words[..]) + 32 * origins.len();
        if 2 * n_bytes > self.diagram.max_bytes { Err(Retreat::Undecided) } else { Ok(()) }
    }

    /// Gives a place of the current leaf's successors a value that has been required.
    fn write(
        &mut self,
        place: usize,
        value: TermId,
        lanes: Lanes,
        successors: &mut Successors,
    ) -> Learned<()> {
        let info = &self.diagram.terms[value];
        match (&self.codec.places[place].shape, info.term) {
            _ if value == self.diagram.places[place] => Ok(()),
            (_, term) if term.has_arms() && self.table_slot(value).is_none() => {
                self.for_each_arm(value, lanes, &mut |this, arm, lanes| {
                    this.write(place, arm, lanes, successors)
                })
            }
            (Shape::Split(_, children), Term::Apply(Operation::Function(domain), items))
                if domain == self.codec.domain(place) =>
            {
                let mut parts = children.clone().zip(items.positions());
                parts.try_for_each(|(child, item)| {
                    self.write(child, self.diagram.terms.items[item], lanes, successors)
                })
            }
            (&Shape::Facts(kind), Term::Edit(edit, same, base, changes))
                if kind == same && edit != Edit::Retain =>
            {
                self.write(place, base, lanes, successors)?;
                self.for_each_entry(changes, kind, lanes, |this, entry| {
                    this.write_edit(place, edit, base, entry, successors)
                })
            }
            (&Shape::Facts(kind), _) => {
                if info.collection != Some(kind) {
                    self.values(value, lanes)?;
                    self.require_kind(value, kind, lanes).map_err(|_| self.codec.misfit(place))?;
                }
                self.write_entries(place, kind, value, lanes, successors)
            }
            _ => self.for_each_value(value, lanes, |this, value, lanes| {
                this.write_value(place, value, lanes, successors)
            }),
        }
    }

    fn write_value(
        &mut self,
        place: usize,
        value: Id,
        lanes: Lanes,
        successors: &mut Successors,
    ) -> Learned<()> {
        let arena = &self.m.heap.arena;
        match &self.codec.places[place].shape {
            Shape::Split(..) if !arena.has_domain(value, self.codec.domain(place)) => {
                Err(self.codec.misfit(place))
            }
            Shape::Split(_, children) => {
                let mut parts = children.clone().zip(arena.item_positions(value));
                parts.try_for_each(|(child, item)| {
                    self.write_value(child, self.m.heap.arena.word(item), lanes, successors)
                })
            }
            Shape::Facts(_) => {
                let value = self.diagram.terms.add(Term::Const(value));
                self.write(place, value, lanes, successors)
            }
            Shape::Slot { .. } => {
                let code = self.codec.number(&mut self.m.heap, place, value, Id::TRUE)?;
                let changing = lanes - self.lanes_with_code(place, code);
                if !changing.is_empty() {
                    self.write_code(place, code, changing, successors);
                }
                Ok(())
            }
        }
    }

    fn lanes_with_code(&mut self, place: usize, mut code: usize) -> Lanes {
        let mut lanes = self.all;
        for position in 0..self.codec.columns[place].fields.len() {
            let field = self.codec.columns[place].fields[position];
            for bit in field.shift..field.shift + field.n_bits {
                match (self.plane(false, field.word, bit), code % 2) {
                    (None, 0) => {}
                    (None, _) => return Lanes::NONE,
                    (Some(ones), 0) => lanes -= ones,
                    (Some(ones), _) => lanes &= ones,
                }
                code /= 2;
            }
        }
        lanes
    }

    fn write_code(&self, place: usize, code: usize, lanes: Lanes, successors: &mut Successors) {
        successors.rows.widen(self.codec.width());
        let column = &self.codec.columns[place];
        let hashes = &column.hashes[..];
        let n_maps = column.sums.len();

        // Most slots have one field, and most models few permutations.
        match (&column.fields[..], n_maps) {
            (&[field], 1) => successors.write_field::<1>(column, field, code, lanes),
            (&[field], 2) => successors.write_field::<2>(column, field, code, lanes),
            (&[field], 6) => successors.write_field::<6>(column, field, code, lanes),
            _ => successors.for_each_row(lanes, |row| {
                let old = column.code(row);
                column.set_code(row, code);
                exchange(&mut row[column.sums.clone()], &hashes[old * n_maps..], &hashes[code * n_maps..]);
            }),
        }
    }

    /// Applies one entry of an edit to a place that has the value of its base.
    fn write_edit(
        &mut self,
        place: usize,
        edit: Edit,
        base: TermId,
        entry: Group,
        successors: &mut Successors,
    ) -> Learned<()> {
        let mark = self.diagram.pending.len();
        let present = self.push_lookup(base, entry.key, entry.lanes)?;
        for position in (mark..self.diagram.pending.len()).filter(|_| edit != Edit::Add) {
            let Group { key: value, lanes, .. } = self.diagram.pending[position];
            self.flip(place, Group { value, lanes, ..entry }, successors)?;
        }
        self.diagram.pending.truncate(mark);

        match edit {
            Edit::Add => self.flip(place, Group { lanes: entry.lanes - present, ..entry }, successors),
            Edit::Override => self.flip(place, entry, successors),
            Edit::Remove | Edit::Retain => Ok(()),
        }
    }

    /// Flips the facts in which a new collection differs from the old one.
    fn write_entries(
        &mut self,
        place: usize,
        kind: Collection,
        value: TermId,
        lanes: Lanes,
        successors: &mut Successors,
    ) -> Learned<()> {
        let (old, new) =
            (self.entries(self.diagram.places[place], kind, lanes)?, self.entries(value, kind, lanes)?);
        let mark = self.diagram.pending.len();
        for entries in [old, new] {
            self.for_each_group(entries, lanes, |this, entry| {
                this.diagram.pending.push(entry);
                Ok(())
            })?;
        }

        let differences = self.diagram.merge_pending(mark, |a, b| a ^ b);
        differences.clone().try_for_each(|it| self.flip(place, self.diagram.groups[it], successors))?;
        self.diagram.groups.truncate(differences.start);
        Ok(())
    }

    /// Adds a fact to the rows that lack it, and removes it from the others.
    fn flip(
        &mut self,
        place: usize,
        Group { key, value, lanes }: Group,
        successors: &mut Successors,
    ) -> Learned<()> {
        if lanes.is_empty() {
            return Ok(());
        }
        let fact = self.codec.number(&mut self.m.heap, place, key, value)?;
        successors.rows.widen(self.codec.width());

        let column = &self.codec.columns[place];
        let (word, bit) = (column.facts[fact].bit.word, 1 << column.facts[fact].bit.shift);
        let hashes = &column.hashes[fact * column.sums.len()..];
        successors.for_each_row(lanes, |row| {
            // All ones negate the hashes.
            let sign = u64::from(row[word] & bit != 0).wrapping_neg();
            row[word] ^= bit;
            for (sum, hash) in row[column.sums.clone()].iter_mut().zip(hashes) {
                *sum = sum.wrapping_add((hash ^ sign).wrapping_sub(sign));
            }
        });
        Ok(())
    }
}

/// Takes the action, the writes and the lanes of a leaf.
type Leaf<'l, B> = &'l mut dyn FnMut(&mut B, u32, std::ops::Range<usize>, Lanes) -> Learned<()>;
