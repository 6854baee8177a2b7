//! Evaluates sets and functions by their *entries*: each element, or key with its value, has the lanes in
//! which it occurs. A batch has far fewer distinct entries than distinct collections.

use std::ops::Range;

use super::batch::Batch;
use super::codec::Fact;
use super::diagram::{Group, Question};
use super::layout::Collection;
use super::terms::{Edit, Operation, Part, Term, TermId};
use super::{Lanes, Learned, N_LANES, Retreat};
use crate::heap::Id;
use crate::ir::Binder;

/// A bag with more copies of an element is left to the closures.
const MAX_COPIES: i64 = 1 << 10;

impl Batch<'_, '_> {
    /// The entries of a term, in TLC's order of their keys. It fails if a value is of another kind.
    pub(super) fn entries(&mut self, id: TermId, kind: Collection, lanes: Lanes) -> Learned<Range<usize>> {
        let question = if kind == Collection::Set { Question::Elements } else { Question::Pairs };
        self.grouped(id, question, lanes, |this, missing| {
            let info = &this.diagram.terms[id];
            if info.is_total && (info.collection.is_some() || matches!(info.term, Term::Const(_))) {
                *missing = this.all;
            }
            this.compute_entries(id, kind, *missing)
        })
    }

    #[inline]
    pub(super) fn for_each_entry(
        &mut self,
        id: TermId,
        kind: Collection,
        lanes: Lanes,
        visit: impl FnMut(&mut Self, Group) -> Learned<()>,
    ) -> Learned<()> {
        let entries = self.entries(id, kind, lanes)?;
        self.for_each_group(entries, lanes, visit)
    }

    fn push_entries(&mut self, id: TermId, kind: Collection, lanes: Lanes) -> Learned<()> {
        self.for_each_entry(id, kind, lanes, |this, entry| {
            this.diagram.pending.push(entry);
            Ok(())
        })
    }

    fn compute_entries(&mut self, id: TermId, kind: Collection, lanes: Lanes) -> Learned<()> {
        let term = self.diagram.terms[id].term;
        match term {
            _ if self.table_slot(id).is_some() => self.push_entries_of_values(id, kind, lanes),
            _ if term.has_arms() => {
                self.for_each_arm(id, lanes, &mut |this, arm, lanes| this.push_entries(arm, kind, lanes))
            }
            Term::Either(term, instance) => {
                self.either(term, instance, lanes, |this, it, lanes| this.push_entries(it, kind, lanes))
            }
            _ if term.entry_kind() != Some(kind) => self.push_entries_of_values(id, kind, lanes),
            Term::Facts(part, _) => {
                for position in 0..self.codec.columns[part.place].facts.len() {
                    let column = &self.codec.columns[part.place];
                    let Fact { key, value, bit } = column.facts[column.sorted_facts[position]];
                    if let Some(lanes) = self.plane(part.is_primed, bit.word, bit.shift) {
                        self.diagram.pending.push(Group { key, value, lanes });
                    }
                }
                Ok(())
            }
            Term::Keys(function) => {
                self.for_each_entry(function, Collection::Function, lanes, |this, entry| {
                    this.push(entry.key, entry.lanes);
                    Ok(())
                })
            }
            Term::Shift(sequence, offset) => self.push_shifted(sequence, offset, lanes),
            Term::Prefix(sequence, last) => self.push_prefix(sequence, last, lanes),
            Term::Bind(Binder::Select, sequence, _) => self.push_selected(id, sequence, lanes),
            Term::Edit(edit, _, base, changes) => {
                self.require(id, lanes)?;
                let (first, second) = if edit == Edit::Add { (base, changes) } else { (changes, base) };
                if let Edit::Add | Edit::Override = edit {
                    self.push_entries(first, kind, lanes)?;
                }
                self.for_each_entry(second, kind, lanes, |this, Group { key, value, lanes }| {
                    let both = this.has_key(first, key, lanes)?;
                    this.push_entry(key, value, if edit == Edit::Retain { both } else { lanes - both });
                    Ok(())
                })
            }
            Term::Bind(binder, domain, _) => {
                self.for_each_entry(domain, Collection::Set, lanes, |this, Group { key, lanes, .. }| {
                    match (binder, this.branch(id, key)?) {
                        (Binder::Filter, TermId::FALSE) => Ok(()),
                        (Binder::Filter, body) => this.test(body, lanes).map(|holds| this.push(key, holds)),
                        (Binder::Map, body) => this.push_values(body, lanes),
                        (_, body) => this.for_each_value(body, lanes, |this, value, lanes| {
                            this.push_entry(key, value, lanes);
                            Ok(())
                        }),
                    }
                })
            }
            _ => unreachable!("other terms have no kind of entry"),
        }
    }

    fn push_entries_of_values(&mut self, id: TermId, kind: Collection, lanes: Lanes) -> Learned<()> {
        self.for_each_value(id, lanes, |this, value, lanes| {
            let heap = &this.m.heap;
            let n_bytes = (this.diagram.pending.len() + heap.arena.size(value)) * size_of::<Group>();
            if !kind.has(heap, value) || 4 * n_bytes > this.diagram.max_bytes {
                return Err(Retreat::Undecided);
            }

            match heap.arena.flat_set(value) {
                Some(keys) => this.diagram.pending.extend(keys.iter().map(|key| Group {
                    key: *key,
                    value: Id::TRUE,
                    lanes,
                })),
                None => this.diagram.pending.extend(
                    heap.arena.pairs(value).into_iter().map(|(key, value)| Group { key, value, lanes }),
                ),
            }
            Ok(())
        })
    }

    /// Fails unless a term is a collection of this kind.
    pub(super) fn require_kind(&mut self, id: TermId, kind: Collection, lanes: Lanes) -> Learned<()> {
        if self.diagram.terms[id].collection == Some(kind) {
            return self.require(id, lanes);
        }
        self.for_each_value(id, lanes, |this, value, _| {
            if kind.has(&this.m.heap, value) { Ok(()) } else { Err(Retreat::Undecided) }
        })
    }

    /// Those of the lanes in which a collection has a key.
    pub(super) fn has_key(&mut self, id: TermId, key: Id, lanes: Lanes) -> Learned<Lanes> {
        let mark = self.diagram.pending.len();
        let found = self.push_lookup(id, key, lanes)?;
        self.diagram.pending.truncate(mark);
        Ok(found)
    }

    /// Adds a pending group for each value that a collection has for a key, and returns their lanes. The
    /// collection must have been required.
    pub(super) fn push_lookup(&mut self, id: TermId, key: Id, lanes: Lanes) -> Learned<Lanes> {
        let (info, mut found) = (&self.diagram.terms[id], Lanes::NONE);
        match (info.term, info.collection) {
            _ if lanes.is_empty() => {}
            (Term::Facts(part, _), _) => return Ok(self.push_facts_of_key(part, key, lanes)),
            (Term::Keys(function), _) => {
                found = self.has_key(function, key, lanes)?;
                self.push(Id::TRUE, found);
            }
            (Term::Edit(edit @ (Edit::Add | Edit::Override), _, base, changes), _) => {
                let (first, second) = if edit == Edit::Add { (base, changes) } else { (changes, base) };
                found = self.push_lookup(first, key, lanes)?;
                found |= self.push_lookup(second, key, lanes - found)?;
            }
            (Term::Edit(edit, _, base, changes), _) => {
                let listed = self.has_key(changes, key, lanes)?;
                return self.push_lookup(
                    base,
                    key,
                    if edit == Edit::Retain { listed } else { lanes - listed },
                );
            }
            (term, Some(_)) if term.has_arms() => {
                self.for_each_arm(id, lanes, &mut |this, arm, lanes| {
                    this.push_lookup(arm, key, lanes).map(|it| found |= it)
                })?;
            }
            (_, Some(kind)) => {
                for position in self.entries(id, kind, lanes)? {
                    let entry = &self.diagram.groups[position];
                    if entry.key == key {
                        found |= entry.lanes & lanes;
                        self.push(entry.value, entry.lanes & lanes);
                    }
                }
            }
            (_, None) => self.for_each_value(id, lanes, |this, whole, lanes| {
                let arena = &this.m.heap.arena;
                if let Some(value) =
                    arena.rank(whole, key).map(|_| Id::TRUE).or_else(|| Some(arena.lookup(whole, key)?.1))
                {
                    this.push(value, lanes);
                    found |= lanes;
                }
                Ok(())
            })?,
        }
        Ok(found)
    }

    fn push_facts_of_key(&mut self, Part { place, is_primed }: Part, key: Id, lanes: Lanes) -> Lanes {
        let mut found = Lanes::NONE;
        let Some(code) = self.codec.columns[place].keys.get_index_of(&key) else { return found };
        for position in 0..self.codec.columns[place].facts_of_key[code].len() {
            let column = &self.codec.columns[place];
            let Fact { value, bit, .. } = column.facts[column.facts_of_key[code][position]];
            if let Some(plane) = self.plane(is_primed, bit.word, bit.shift) {
                self.push(value, plane & lanes);
                found |= plane & lanes;
            }
        }
        found
    }

    /// The lanes in which a test on entries is true.
    pub(super) fn test_entries(&mut self, id: TermId, lanes: Lanes) -> Learned<Lanes> {
        let mut truth = lanes;
        match self.diagram.terms[id].term {
            Term::Bind(Binder::Exists, domain, _) => {
                truth -= self.search(id, domain, Binder::Exists, lanes)?;
            }
            Term::Bind(binder, domain, _) => truth = self.search(id, domain, binder, lanes)?,
            Term::Contains { set, item, is_strict } => {
                self.require(set, lanes)?;
                self.for_each_value(item, lanes, |this, item, lanes| {
                    let absent = lanes - this.has_key(set, item, lanes)?;
                    truth -= absent;
                    if is_strict { this.require_comparable(set, item, absent) } else { Ok(()) }
                })?;
            }
            Term::IsIndexSet(set) => {
                let (mut n_keys, mut longer) = (0, lanes);
                self.for_each_entry(set, Collection::Set, lanes, |_, entry| {
                    if entry.key == Id::count(n_keys + 1) {
                        truth -= entry.lanes - longer;
                        (n_keys, longer) = (n_keys + 1, entry.lanes);
                    } else {
                        truth -= entry.lanes;
                    }
                    Ok(())
                })?;
            }
            Term::Subset(left, right) => {
                self.require_kind(right, Collection::Set, lanes)?;
                self.for_each_entry(left, Collection::Set, lanes, |this, entry| {
                    this.has_key(right, entry.key, entry.lanes).map(|found| truth -= entry.lanes - found)
                })?;
            }
            Term::SameEntries { kind, sides, is_strict } => {
                return self.same_entries(kind, sides, is_strict, lanes);
            }
            _ => unreachable!("other tests need no entries"),
        }
        Ok(truth)
    }

    /// Tries the values of a quantifier or of `CHOOSE` until one decides it, and returns the lanes in which
    /// none does. The chosen values become pending groups.
    fn search(&mut self, id: TermId, domain: TermId, binder: Binder, mut open: Lanes) -> Learned<Lanes> {
        let (decisive, is_of_values) =
            (matches!(binder, Binder::Exists | Binder::Choose), binder == Binder::ForallValues);
        for position in
            self.entries(domain, if is_of_values { Collection::Function } else { Collection::Set }, open)?
        {
            let entry = &self.diagram.groups[position];
            let (value, lanes) = (if is_of_values { entry.value } else { entry.key }, entry.lanes & open);
            if lanes.is_empty() {
                continue;
            }
            let body = self.branch(id, value)?;
            if body == TermId::bool(!decisive) {
                continue;
            }

            let holds = self.test(body, lanes)?;
            if binder == Binder::Choose {
                self.push(value, holds);
            }
            open -= if decisive { holds } else { lanes - holds };
            if open.is_empty() {
                break;
            }
        }
        Ok(open)
    }

    /// Fails if a set has elements, but none that can be compared with an item.
    fn require_comparable(&mut self, set: TermId, item: Id, mut open: Lanes) -> Learned<()> {
        let (entries, mut nonempty) = (self.entries(set, Collection::Set, open)?, Lanes::NONE);
        for entry in &self.diagram.groups[entries] {
            if (entry.lanes & open).is_empty() {
                continue;
            }
            nonempty |= entry.lanes;
            if self.m.are_comparable(entry.key, item) {
                open -= entry.lanes;
            }
            if open.is_empty() {
                break;
            }
        }
        if (open & nonempty).is_empty() { Ok(()) } else { Err(Retreat::Undecided) }
    }

    fn same_entries(
        &mut self,
        kind: Collection,
        sides: [TermId; 2],
        is_strict: bool,
        lanes: Lanes,
    ) -> Learned<Lanes> {
        let [left, right] = [self.entries(sides[0], kind, lanes)?, self.entries(sides[1], kind, lanes)?];
        let mut lists = [&self.diagram.groups[left], &self.diagram.groups[right]];
        let (mut same, mut doubtful) = (lanes, Lanes::NONE);
        // For each side, the least elements that only the other has. The closures compare those with its next
        // element.
        let mut unmatched: [Vec<(Id, Lanes)>; 2] = Default::default();

        while let Some(key) = lists
            .iter()
            .filter_map(|it| Some(it.first()?.key))
            .min_by(|a, b| self.m.heap.arena.compare(*a, *b))
        {
            let [left, right] = lists.map(|list| &list[..list.iter().take_while(|it| it.key == key).count()]);
            let present = [left, right].map(|list| list.iter().fold(Lanes::NONE, |all, it| all | it.lanes));
            lists = [&lists[0][left.len()..], &lists[1][right.len()..]];

            for side in (0..2).filter(|_| is_strict && kind == Collection::Set) {
                unmatched[side].retain_mut(|(least, lanes)| {
                    if !(*lanes & present[side]).is_empty() && !self.m.are_comparable(*least, key) {
                        doubtful |= *lanes;
                    }
                    *lanes -= present[side];
                    !lanes.is_empty()
                });
                let lacking = (same & present[1 - side]) - present[side];
                if !lacking.is_empty() && !lists[side].is_empty() {
                    unmatched[side].push((key, lacking));
                }
            }
            same -= present[0] ^ present[1];

            for (a, b) in left
                .iter()
                .flat_map(|a| right.iter().map(move |b| (a, b)))
                .filter(|(a, b)| a.value != b.value)
            {
                if is_strict && !self.m.are_comparable(a.value, b.value) {
                    doubtful |= a.lanes & b.lanes & same;
                }
                same -= a.lanes & b.lanes;
            }
        }

        if !doubtful.is_empty() {
            let whole = self.specialize(|it| it.apply(Operation::Equal { is_strict }, &sides))?;
            self.test(whole, doubtful)?;
        }
        Ok(same)
    }

    /// Adds the values of a term that is computed from entries to the pending groups.
    pub(super) fn push_from_entries(&mut self, id: TermId, lanes: Lanes) -> Learned<()> {
        let mut undefined = Lanes::NONE;
        match self.diagram.terms[id].term {
            Term::Bind(Binder::Choose, domain, _) => {
                undefined = self.search(id, domain, Binder::Choose, lanes)?;
            }
            Term::Lookup { function, key } => {
                self.require(function, lanes)?;
                self.for_each_value(key, lanes, |this, key, lanes| {
                    this.push_lookup(function, key, lanes).map(|found| undefined |= lanes - found)
                })?;
            }
            Term::Cardinality(kind, set) => self.push_sizes(kind, set, lanes)?,
            term => {
                self.push_collections(id, term.entry_kind().expect("other terms need no entries"), lanes)?;
            }
        }
        if undefined.is_empty() { Ok(()) } else { Err(Retreat::Undecided) }
    }

    /// Counts in all lanes at once, with a plane for each binary digit.
    fn push_sizes(&mut self, kind: Collection, term: TermId, lanes: Lanes) -> Learned<()> {
        let entries = self.entries(term, kind, lanes)?;
        let mut digits = Vec::<Lanes>::new();
        for entry in &self.diagram.groups[entries] {
            let n_copies = if kind == Collection::Set { Some(1) } else { self.m.heap.arena.int(entry.value) };
            let n_copies = match n_copies {
                Some(few @ 0..=MAX_COPIES) => few,
                _ if (entry.lanes & lanes).is_empty() => continue,
                _ => return Err(Retreat::Undecided),
            };
            for _ in 0..n_copies {
                let mut carry = entry.lanes & lanes;
                for digit in &mut digits {
                    (*digit, carry) = (*digit ^ carry, *digit & carry);
                }
                if !carry.is_empty() {
                    digits.push(carry);
                }
            }
        }

        let mark = self.diagram.pending.len();
        self.push_entry(Id::UNSET, Id(0), lanes);
        for (position, digit) in digits.into_iter().enumerate() {
            self.split_pending(mark, digit, 1 << position);
        }
        for group in &mut self.diagram.pending[mark..] {
            (group.key, group.value) = (Id::count(group.value.0 as usize), Id::TRUE);
        }
        Ok(())
    }

    /// Builds each distinct collection once, by splitting the lanes at each entry that only some of them
    /// have.
    fn push_collections(&mut self, id: TermId, kind: Collection, lanes: Lanes) -> Learned<()> {
        let entries = self.entries(id, kind, lanes)?;
        let (mut waiting, mut chosen) =
            (Vec::with_capacity(entries.len().min(N_LANES) + 1), Vec::with_capacity(entries.len()));
        waiting.push((lanes, entries.start, 0));

        while let Some((mut lanes, next, n_chosen)) = waiting.pop() {
            chosen.truncate(n_chosen);
            for (entry, after) in self.diagram.groups[next..entries.end].iter().zip(next + 1..) {
                let (with, without) = (lanes & entry.lanes, lanes - entry.lanes);
                if !with.is_empty() {
                    if !without.is_empty() {
                        waiting.push((without, after, chosen.len()));
                    }
                    chosen.push((entry.key, entry.value));
                    lanes = with;
                }
            }

            self.m.tick()?;
            let value = kind.build(&mut self.m.heap, &chosen);
            self.push(value, lanes);
        }
        Ok(())
    }
}
