//! Evaluates terms in all states, or steps, of a batch at once.
//!
//! A term is evaluated only in the lanes that reach it, since it may be undefined in the others. Its answer
//! is kept until the next batch, so an answer may cover more lanes than were asked for.

use std::ops::Range;

use super::diagram::{Diagram, FEW_GROUPS, Group, Question, Word};
use super::layout::Collection;
use super::specialize::Specializer;
use super::terms::{Instance, List, Operation, Part, Term, TermId};
use super::{Codec, Lanes, Learned, N_LANES, Retreat, Rows, Source};
use crate::compile::salt_of;
use crate::heap::Id;
use crate::ir::{NodeId, Op};
use crate::machine::{Machine, Reg};
use crate::stack::with_stack;

/// The row of each lane.
#[derive(Clone, Copy)]
pub(crate) struct Selection<'r> {
    pub(crate) rows: &'r Rows,
    pub(crate) positions: &'r [u32],
}

pub(crate) struct Batch<'b, 'm> {
    pub(super) source: &'b Source,
    pub(super) m: &'b mut Machine<'m>,
    pub(super) codec: &'b mut Codec,
    pub(super) diagram: &'b mut Diagram,
    /// The current and the next states.
    pub(super) states: [Selection<'b>; 2],
    pub(crate) all: Lanes,
    /// Whether the table of an enclosing term is being filled, so that those of its operands are not needed.
    pub(super) is_tabulating: bool,
    /// Whether an enclosing term can fall back on its closure.
    pub(super) has_fallback: bool,
}

impl<'b, 'm> Batch<'b, 'm> {
    pub(crate) fn new(
        source: &'b Source,
        m: &'b mut Machine<'m>,
        codec: &'b mut Codec,
        diagram: &'b mut Diagram,
        states: [Selection<'b>; 2],
    ) -> Self {
        diagram.answers.clear();
        diagram.groups.clear();
        diagram.pending.clear();
        diagram.operands.clear();
        diagram.words.iter_mut().flatten().for_each(|word| word.any = None);

        let all = Lanes::below(states[0].positions.len());
        Self { source, m, codec, diagram, states, all, is_tabulating: false, has_fallback: false }
    }

    /// Those of some lanes in which a formula is true, with these values for the variables that are bound
    /// around it.
    pub(crate) fn satisfying(
        &mut self,
        formula: NodeId,
        bound: &[(Reg, Id)],
        lanes: Lanes,
    ) -> Learned<Lanes> {
        let instance = self.root(formula, bound);
        let term = if let Some(known) = self.diagram.formulas.get(&instance) {
            *known
        } else {
            let term = self.specialize(|it| it.term(formula))?;
            *self.diagram.formulas.entry(instance).or_insert(term)
        };
        self.test(term, lanes)
    }

    /// Sets the registers for a formula of the model, and returns its instance.
    pub(super) fn root(&mut self, node: NodeId, bound: &[(Reg, Id)]) -> Instance {
        let Diagram { terms, env, places, primed, .. } = &mut *self.diagram;
        let n = primed.len();
        env[..n].copy_from_slice(&places[..n]);
        env[n..2 * n].copy_from_slice(primed);
        for (register, value) in bound {
            env[*register] = terms.add(Term::Const(*value));
        }

        let inputs: Vec<TermId> = self.source.graph[node].inputs.iter().map(|it| env[*it]).collect();
        Instance { node, inputs: terms.list(&inputs) }
    }

    pub(super) fn specialize<T>(&mut self, work: impl FnOnce(&mut Specializer<'_, 'm>) -> T) -> Learned<T> {
        self.learn(|learner| work(&mut learner.specializer))
    }

    /// Counts one step of the budget.
    #[inline]
    pub(super) fn tick(&mut self) -> Learned<()> {
        self.m.tick()?;
        if self.m.n_recent_steps().is_multiple_of(32) && self.diagram.n_bytes() > self.diagram.max_bytes {
            return Err(Retreat::Undecided);
        }
        Ok(())
    }

    /// The lanes in which a bit of the rows is set, unless there are none.
    #[inline]
    pub(super) fn plane(&mut self, is_primed: bool, word: usize, bit: u32) -> Option<Lanes> {
        let time = usize::from(is_primed);
        let any = self.diagram.words[time]
            .get(word)
            .and_then(|it| it.any)
            .unwrap_or_else(|| self.transpose(time, word));
        (any >> bit & 1 == 1).then(|| self.diagram.words[time][word].planes[bit as usize % 64])
    }

    #[inline(never)]
    fn transpose(&mut self, time: usize, word: usize) -> u64 {
        let (words, Selection { rows, positions }) = (&mut self.diagram.words[time], self.states[time]);
        if words.len() <= word {
            words.resize(word + 1, Word { any: None, planes: [Lanes::NONE; 64] });
        }
        let column =
            positions.iter().map(|it| rows.words[(*it as usize).wrapping_mul(rows.width).wrapping_add(word)]);
        let any = if word < rows.width { Lanes::transpose(column, &mut words[word].planes) } else { 0 };
        *words[word].any.insert(any)
    }

    /// Those of the lanes in which a term is true.
    pub(super) fn test(&mut self, term: TermId, lanes: Lanes) -> Learned<Lanes> {
        if self.diagram.terms[term].has_effect && !lanes.is_empty() {
            self.tick()?;
            return with_stack(|| self.compute_truth(term, lanes));
        }
        let (position, mut missing) = self.diagram.answer(term, Question::Truth, lanes);
        if !missing.is_empty() {
            self.tick()?;
            let truth = match self.table_slot(term) {
                Some(slot) => self.tabulated_truth(term, slot, &mut missing)?,
                None => with_stack(|| self.compute_truth(term, missing))?,
            };
            let answer = &mut self.diagram.answers[position];
            answer.known |= missing;
            answer.truth |= truth;
        }
        Ok(self.diagram.answers[position].truth & lanes)
    }

    fn compute_truth(&mut self, id: TermId, lanes: Lanes) -> Learned<Lanes> {
        let mut truth = Lanes::NONE;
        match self.diagram.terms[id].term {
            Term::Not(operand) => return Ok(lanes - self.test(operand, lanes)?),
            Term::Junction(decisive, operands) => {
                let mut open = lanes;
                for position in operands.positions() {
                    let holds = self.test(self.diagram.terms.items[position], open)?;
                    open = if decisive { open - holds } else { holds };
                    if open.is_empty() {
                        break;
                    }
                }
                return Ok(if decisive { lanes - open } else { open });
            }
            Term::Effect(instance) => return self.record(instance, lanes).map(|()| lanes),
            Term::Unchanged(place) => return Ok(lanes - self.changed(place)),
            Term::Enabled(instance) => return self.enabled(instance, lanes),
            Term::Either(term, instance) => return self.either(term, instance, lanes, Self::test),
            Term::Apply(operation, operands) => {
                self.apply(operation, operands, lanes, |_, value, lanes| {
                    add_truth(&mut truth, value, lanes)
                })?;
            }
            term if term.is_test() => return self.test_entries(id, lanes),
            term if term.has_arms() => self.for_each_arm(id, lanes, &mut |this, arm, lanes| {
                this.test(arm, lanes).map(|it| truth |= it)
            })?,
            _ => self.for_each_value(id, lanes, |_, value, lanes| add_truth(&mut truth, value, lanes))?,
        }
        Ok(truth)
    }

    /// The lanes whose steps change a place.
    fn changed(&mut self, place: usize) -> Lanes {
        let mut changed = Lanes::NONE;
        let column = &self.codec.columns[place];
        for position in 0..column.fields.len() + column.facts.len() {
            let column = &self.codec.columns[place];
            let field = column.fields.get(position).copied().unwrap_or_else(|| column.facts[position].bit);
            for bit in field.shift..field.shift + field.n_bits {
                match (self.plane(false, field.word, bit), self.plane(true, field.word, bit)) {
                    (None, None) => {}
                    (old, new) => changed |= old.unwrap_or_default() ^ new.unwrap_or_default(),
                }
            }
        }
        changed
    }

    /// The groups that answer a question. `compute` adds pending ones for the missing lanes, and may add to
    /// those lanes.
    #[inline]
    pub(super) fn grouped(
        &mut self,
        term: TermId,
        question: Question,
        lanes: Lanes,
        compute: impl FnOnce(&mut Self, &mut Lanes) -> Learned<()>,
    ) -> Learned<Range<usize>> {
        let (position, mut missing) = self.diagram.answer(term, question, lanes);
        if !missing.is_empty() {
            if self.diagram.terms[term].has_effect {
                return Err(Retreat::Undecided);
            }
            self.tick()?;
            let mark = self.diagram.pending.len();
            with_stack(|| compute(self, &mut missing))?;
            self.diagram.answers[position].known |= missing;
            self.diagram.commit(&self.m.heap.arena, position, mark);
        }
        Ok(self.diagram.answers[position].groups.clone())
    }

    /// Adds a pending group for a value.
    #[inline]
    pub(super) fn push(&mut self, key: Id, lanes: Lanes) {
        self.push_entry(key, Id::TRUE, lanes);
    }

    #[inline]
    pub(super) fn push_entry(&mut self, key: Id, value: Id, lanes: Lanes) {
        if !lanes.is_empty() {
            self.diagram.pending.push(Group { key, value, lanes });
        }
    }

    /// Visits the parts of some groups that lie in these lanes.
    #[inline]
    pub(super) fn for_each_group(
        &mut self,
        groups: Range<usize>,
        lanes: Lanes,
        mut visit: impl FnMut(&mut Self, Group) -> Learned<()>,
    ) -> Learned<()> {
        for position in groups {
            let group = &self.diagram.groups[position];
            let lanes = group.lanes & lanes;
            if !lanes.is_empty() {
                visit(self, Group { lanes, ..*group })?;
            }
        }
        Ok(())
    }

    /// Visits each value of a term with its lanes.
    #[inline]
    pub(super) fn for_each_value(
        &mut self,
        term: TermId,
        lanes: Lanes,
        mut visit: impl FnMut(&mut Self, Id, Lanes) -> Learned<()>,
    ) -> Learned<()> {
        if let Some(value) = self.diagram.terms.constant(term) {
            return visit(self, value, lanes);
        }
        let groups = self.values(term, lanes)?;
        self.for_each_group(groups, lanes, |this, group| visit(this, group.key, group.lanes))
    }

    pub(super) fn values(&mut self, term: TermId, lanes: Lanes) -> Learned<Range<usize>> {
        self.grouped(term, Question::Value, lanes, |this, missing| match this.table_slot(term) {
            Some(slot) => this.tabulated_values(term, slot, *missing),
            None => this.compute_values(term, missing),
        })
    }

    /// Adds the values of a term to the pending groups.
    pub(super) fn push_values(&mut self, term: TermId, lanes: Lanes) -> Learned<()> {
        self.for_each_value(term, lanes, |this, value, lanes| {
            this.push(value, lanes);
            Ok(())
        })
    }

    fn compute_values(&mut self, id: TermId, missing: &mut Lanes) -> Learned<()> {
        let lanes = *missing;
        match self.diagram.terms[id].term {
            Term::Retreat => return Err(Retreat::Undecided),
            Term::Const(value) => {
                *missing = self.all;
                self.push(value, self.all);
            }
            Term::Slot(part) => {
                *missing = self.all;
                self.push_codes(part);
            }
            Term::Level { is_primed } => {
                self.push(Id::count(self.m.effects.counters.level + usize::from(is_primed)), lanes);
            }
            // In a random walk, it differs from step to step.
            Term::Salt if self.m.effects.walk != 0 => return Err(Retreat::Undecided),
            Term::Salt => lanes.for_each(|lane| {
                let Selection { rows, positions } = self.states[0];
                let state = self.codec.decode_state(&mut self.m.heap, rows.row(positions[lane] as usize));
                self.push(salt_of(self.m, &state), Lanes::only(lane));
            }),
            Term::Apply(operation, operands) => {
                self.apply(operation, operands, lanes, |this, value, lanes| {
                    this.push(value, lanes);
                    Ok(())
                })?;
            }
            Term::Either(term, instance) => self.either(term, instance, lanes, Self::push_values)?,
            term if term.is_test() => {
                let truth = self.test(id, lanes)?;
                self.push(Id::TRUE, truth);
                self.push(Id::FALSE, lanes - truth);
            }
            term if term.has_arms() => self.for_each_arm(id, lanes, &mut Self::push_values)?,
            _ => self.push_from_entries(id, lanes)?,
        }
        Ok(())
    }

    /// Adds a pending group for each code of a slot.
    fn push_codes(&mut self, Part { place, is_primed }: Part) {
        let (mark, mut weight) = (self.diagram.pending.len(), 1_u32);
        self.push_entry(Id::UNSET, Id(0), self.all);
        for position in 0..self.codec.columns[place].fields.len() {
            let field = self.codec.columns[place].fields[position];
            for bit in field.shift..field.shift + field.n_bits {
                if let Some(plane) = self.plane(is_primed, field.word, bit) {
                    self.split_pending(mark, plane, weight);
                }
                weight <<= 1;
            }
        }

        for group in &mut self.diagram.pending[mark..] {
            group.key = self.codec.columns[place].keys[group.value.0 as usize];
        }
    }

    /// Splits the pending groups from `mark` on by a plane, and adds a weight to the values of those inside
    /// it.
    pub(super) fn split_pending(&mut self, mark: usize, plane: Lanes, weight: u32) {
        let pending = &mut self.diagram.pending;
        for position in mark..pending.len() {
            let group = &mut pending[position];
            let (inside, outside, value) =
                (group.lanes & plane, group.lanes - plane, Id(group.value.0 + weight));
            if outside.is_empty() {
                group.value = value;
            } else if !inside.is_empty() {
                group.lanes = outside;
                pending.push(Group { key: Id::UNSET, value, lanes: inside });
            }
        }
    }

    /// Applies an operation once for each combination of values that occurs.
    fn apply(
        &mut self,
        operation: Operation,
        operands: List,
        mut lanes: Lanes,
        mut visit: impl FnMut(&mut Self, Id, Lanes) -> Learned<()>,
    ) -> Learned<()> {
        let mark = self.diagram.operands.len();
        for (n_before, position) in operands.positions().enumerate() {
            let groups = self.values(self.diagram.terms.items[position], lanes)?;
            self.diagram.operands.truncate(mark + n_before);
            self.diagram.operands.push(groups);
        }

        // An operand with many groups gets an index by lane.
        let Diagram { operands, groups, positions, .. } = &mut *self.diagram;
        for (operand, own) in operands[mark..].iter().enumerate().filter(|it| it.1.len() > FEW_GROUPS) {
            positions.resize(positions.len().max((operand + 1) * N_LANES), 0);
            for group in own.clone() {
                let lanes = groups[group].lanes & lanes;
                if !lanes.is_empty() {
                    lanes.for_each(|lane| positions[operand * N_LANES + lane] = group as u32);
                }
            }
        }

        while let Some(lane) = lanes.first() {
            let (Diagram { operands, groups, positions, arguments, .. }, mut same) =
                (&mut *self.diagram, lanes);
            arguments.clear();
            for (operand, own) in operands[mark..].iter().enumerate() {
                let group = if own.len() > FEW_GROUPS {
                    &groups[positions[operand * N_LANES + lane] as usize]
                } else {
                    groups[own.clone()]
                        .iter()
                        .find(|it| it.lanes.contains(lane))
                        .expect("each lane has a value")
                };
                same &= group.lanes;
                arguments.push(group.key);
            }

            self.m.tick()?;
            let value = operation.apply(self.source, self.m, arguments)?;
            visit(self, value, same)?;
            lanes -= same;
        }
        self.diagram.operands.truncate(mark);
        Ok(())
    }

    /// Visits the arms of a term, each with the lanes that take it.
    pub(super) fn for_each_arm(
        &mut self,
        id: TermId,
        lanes: Lanes,
        visit: &mut dyn FnMut(&mut Self, TermId, Lanes) -> Learned<()>,
    ) -> Learned<()> {
        match self.diagram.terms[id].term {
            Term::If(condition, then, otherwise) => {
                let holds = self.test(condition, lanes)?;
                if !holds.is_empty() {
                    visit(self, then, holds)?;
                }
                if (lanes - holds).is_empty() { Ok(()) } else { visit(self, otherwise, lanes - holds) }
            }
            Term::Select(key, domain, items) => self.for_each_value(key, lanes, |this, key, lanes| {
                let position = this.m.heap.arena.rank(domain, key).ok_or(Retreat::Undecided)?;
                visit(this, this.diagram.terms[items][position], lanes)
            }),
            Term::After(required, term) => {
                self.require_all(required, lanes)?;
                visit(self, term, lanes)
            }
            _ => {
                let term = self.branch(id, Id::UNSET)?;
                visit(self, term, lanes)
            }
        }
    }

    /// The body of a binder for a value, or the result of a deferred term.
    #[inline]
    pub(super) fn branch(&mut self, id: TermId, value: Id) -> Learned<TermId> {
        let known = self.diagram.terms[id].branches.as_ref().and_then(|it| it.get(&value).copied());
        known.map_or_else(|| self.learn_branch(id, value), Ok)
    }

    #[cold]
    fn learn_branch(&mut self, id: TermId, value: Id) -> Learned<TermId> {
        let (Term::Bind(.., instance) | Term::Deferred(instance)) = self.diagram.terms[id].term else {
            unreachable!("other terms have no branches")
        };
        let node = &self.source.graph[instance.node];
        let term = self.specialize(|specializer| {
            specializer.load(instance);
            let (Op::Bind(_, register), true) = (&node.op, value != Id::UNSET) else {
                specializer.terms.specialized.swap_remove(&instance);
                return specializer.term(instance.node);
            };
            let value = specializer.constant(value);
            specializer.with(*register, value, |it| it.term(node.args[1]))
        })?;

        self.diagram.terms[id].branches.get_or_insert_default().insert(value, term);
        self.diagram.terms.n_learned_bytes += 48;
        Ok(term)
    }

    fn require_all(&mut self, terms: List, lanes: Lanes) -> Learned<()> {
        terms.positions().try_for_each(|position| self.require(self.diagram.terms.items[position], lanes))
    }

    /// Fails unless a term has a value in these lanes. A split function or a collection is not built for
    /// that.
    #[inline]
    pub(super) fn require(&mut self, id: TermId, lanes: Lanes) -> Learned<()> {
        if self.diagram.terms[id].is_total { Ok(()) } else { self.require_partial(id, lanes) }
    }

    fn require_partial(&mut self, id: TermId, lanes: Lanes) -> Learned<()> {
        let info = &self.diagram.terms[id];
        let (term, collection) = (info.term, info.collection);
        let is_split = matches!(term, Term::Apply(Operation::Function(_), _));
        if !is_split && (self.table_slot(id).is_some() || (collection.is_none() && !term.has_arms())) {
            return self.values(id, lanes).map(drop);
        }

        let compute = |this: &mut Self, missing: &mut Lanes| match term {
            Term::Apply(_, items) => this.require_all(items, *missing),
            Term::Keys(function) => this.require(function, *missing),
            Term::Edit(_, kind, base, changes) => {
                this.require_kind(base, kind, *missing)?;
                this.require_kind(changes, kind, *missing)
            }
            _ if term.has_arms() => this.for_each_arm(id, *missing, &mut Self::require),
            _ => this.entries(id, collection.unwrap_or(Collection::Set), *missing).map(drop),
        };
        self.grouped(id, Question::IsDefined, lanes, compute).map(drop)
    }
}

#[inline]
fn add_truth(truth: &mut Lanes, value: Id, lanes: Lanes) -> Learned<()> {
    match value {
        Id::TRUE => *truth |= lanes,
        Id::FALSE => {}
        _ => return Err(Retreat::Undecided),
    }
    Ok(())
}
