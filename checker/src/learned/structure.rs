//! The rules that keep split functions and collections in parts, so that a term reads only the places that
//! matter.

use super::layout::{Collection, MAX_KEYS};
use super::specialize::Specializer;
use super::terms::{Edit, Operation, Term, TermId};
use crate::heap::{Class, Id};
use crate::ir::{Node, Op, Primitive as P};

impl Specializer<'_, '_> {
    /// The domain and the values of a function whose domain is known.
    pub(super) fn parts(&mut self, term: TermId) -> Option<(Id, Vec<TermId>)> {
        match self.terms[term].term {
            Term::Apply(Operation::Function(domain), items) => Some((domain, self.terms[items].to_vec())),
            Term::Const(value) if self.m.heap.arena.size(value) <= MAX_KEYS + 1 => {
                let (domain, arena) = (self.m.heap.domain(value)?, &self.m.heap.arena);
                Some((
                    domain,
                    arena
                        .item_positions(value)
                        .map(|it| self.terms.add(Term::Const(arena.word(it))))
                        .collect(),
                ))
            }
            _ => None,
        }
    }

    /// The domain of a function that has a term for each value.
    fn split_domain(&self, term: TermId) -> Option<Id> {
        if let Term::Apply(Operation::Function(domain), _) = self.terms[term].term {
            Some(domain)
        } else {
            None
        }
    }

    /// An operation that evaluates all its operands.
    pub(super) fn operation(&mut self, op: &Op, operands: &[TermId]) -> TermId {
        let by_parts = match *op {
            Op::Index => Some(self.index(operands[0], operands[1])),
            Op::In { is_strict } if self.is(Collection::Set, operands[1]) => {
                Some(self.terms.add(Term::Contains { set: operands[1], item: operands[0], is_strict }))
            }
            Op::Primitive(it) => {
                self.on_functions(it, operands).or_else(|| self.on_collections(it, operands))
            }
            _ => None,
        };
        by_parts.unwrap_or_else(|| self.compiled(op, operands))
    }

    fn on_functions(&mut self, primitive: P, operands: &[TermId]) -> Option<TermId> {
        match primitive {
            P::Record(domain) => return Some(self.apply(Operation::Function(domain), operands)),
            P::Tuple => {
                let domain = self.m.heap.set_of((1..=operands.len()).map(Id::count));
                return Some(self.apply(Operation::Function(domain), operands));
            }
            P::Merge => return self.merge(operands[0], operands[1]),
            _ => {}
        }

        let (domain, arena) = (self.split_domain(operands[0])?, &self.m.heap.arena);
        let result = match primitive {
            P::Domain => domain,
            P::HasDomain => {
                Id::bool(self.terms.constant(operands[1]).filter(|it| arena.is_set(*it))? == domain)
            }
            P::IsSequence => Id::bool(arena.is_index_set(domain)),
            P::IsSet | P::IsInt | P::IsString => Id::FALSE,
            P::Len if arena.is_index_set(domain) => Id::count(arena.size(domain)),
            _ => return None,
        };
        self.require(operands[0]);
        Some(self.constant(result))
    }

    /// `left @@ right`, if both domains are known.
    fn merge(&mut self, left: TermId, right: TermId) -> Option<TermId> {
        let sides = [self.parts(left)?, self.parts(right)?];
        let (domain, arena) = (self.m.heap.union(sides[0].0, sides[1].0)?, &self.m.heap.arena);
        let value = |key: &Id| sides.iter().find_map(|(keys, values)| Some(values[arena.rank(*keys, *key)?]));
        let values: Vec<TermId> = arena.set(domain)?.iter().filter_map(value).collect();

        self.require(right);
        Some(self.apply(Operation::Function(domain), &values))
    }

    fn on_collections(&mut self, primitive: P, operands: &[TermId]) -> Option<TermId> {
        use Collection::{Function, Set};
        let has_set = operands.iter().any(|it| self.is(Set, *it));
        let term = match (primitive, operands) {
            (P::Union, &[left, right]) if self.is(Set, left) => Term::Edit(Edit::Add, Set, left, right),
            (P::Union, &[left, right]) if has_set => Term::Edit(Edit::Add, Set, right, left),
            (P::Minus, &[left, right]) if has_set => Term::Edit(Edit::Remove, Set, left, right),
            (P::Intersect, &[left, right]) if self.is(Set, left) => {
                Term::Edit(Edit::Retain, Set, left, right)
            }
            (P::Intersect, &[left, right]) if has_set => Term::Edit(Edit::Retain, Set, right, left),
            (P::SubsetEq, &[left, right]) if has_set => Term::Subset(left, right),
            (P::Cardinality, &[set]) if has_set => Term::Cardinality(Set, set),
            (P::BagCardinality, &[bag]) if self.is(Function, bag) => Term::Cardinality(Function, bag),
            (P::Merge, &[left, right]) if self.is(Function, left) => {
                Term::Edit(Edit::Add, Function, left, right)
            }
            (P::Merge, &[left, right]) if self.is(Function, right) => {
                Term::Edit(Edit::Override, Function, right, left)
            }
            (P::Domain, &[function]) if self.is(Function, function) => Term::Keys(function),
            (P::HasDomain, &[function, domain]) if self.is(Function, function) => {
                let keys = self.terms.add(Term::Keys(function));
                Term::SameEntries { kind: Set, sides: [keys, domain], is_strict: false }
            }
            (
                P::IsSequence | P::Len | P::Append | P::Head | P::Tail | P::SubSeq | P::Concat,
                &[function, ..],
            ) if self.is(Function, function) => {
                return Some(self.on_sequence(primitive, operands));
            }
            (P::IsSet, &[set]) if has_set => {
                self.require(set);
                Term::Const(Id::TRUE)
            }
            _ => return None,
        };
        Some(self.terms.add(term))
    }

    /// An operation on a function with entries, which should be a sequence.
    fn on_sequence(&mut self, primitive: P, operands: &[TermId]) -> TermId {
        let function = operands[0];
        if primitive == P::IsSequence {
            return self.is_sequence(function);
        }
        self.require_sequence(function);
        let keys = self.terms.add(Term::Keys(function));
        let length = self.terms.add(Term::Cardinality(Collection::Set, keys));

        let head = Term::Lookup { function, key: self.constant(Id::count(1)) };
        let term = match primitive {
            P::Len => return length,
            P::Head => head,
            P::Tail => {
                let head = self.terms.add(head);
                self.require(head);
                let offset = self.m.heap.int(-1);
                Term::Shift(function, self.constant(offset))
            }
            P::SubSeq => {
                let offset = self.apply(Operation::Offset, &[length, operands[1], operands[2]]);
                let prefix = self.terms.add(Term::Prefix(function, operands[2]));
                Term::Shift(prefix, offset)
            }
            P::Concat => {
                self.require_sequence(operands[1]);
                let shifted = self.terms.add(Term::Shift(operands[1], length));
                Term::Edit(Edit::Add, Collection::Function, function, shifted)
            }
            _ => {
                let key = self.apply(Operation::Successor, &[length]);
                Term::Edit(
                    Edit::Add,
                    Collection::Function,
                    function,
                    self.apply(Operation::Pair, &[key, operands[1]]),
                )
            }
        };
        self.terms.add(term)
    }

    fn is_sequence(&mut self, term: TermId) -> TermId {
        if !self.is(Collection::Function, term) {
            return self.apply(Operation::IsSequence, &[term]);
        }
        let keys = self.terms.add(Term::Keys(term));
        self.terms.add(Term::IsIndexSet(keys))
    }

    pub(super) fn require_sequence(&mut self, term: TermId) {
        let is_sequence = self.is_sequence(term);
        let checked = self.terms.add(Term::If(is_sequence, TermId::TRUE, TermId::RETREAT));
        self.require(checked);
    }

    fn index(&mut self, function: TermId, key: TermId) -> TermId {
        if self.is(Collection::Function, function) {
            return self.terms.add(Term::Lookup { function, key });
        }
        let Term::Apply(Operation::Function(domain), items) = self.terms[function].term else {
            return self.compiled(&Op::Index, &[function, key]);
        };

        self.require(function);
        if let Some(key) = self.terms.constant(key) {
            return self.m.heap.arena.rank(domain, key).map_or(TermId::RETREAT, |it| self.terms[items][it]);
        }
        let arms = self.terms[items].to_vec();
        self.by_arms(&arms, &|this, arms| Term::Select(key, domain, this.terms.list(arms)))
    }

    /// `IF`, whose arms `build` gives for each truth value.
    pub(super) fn conditional(
        &mut self,
        condition: TermId,
        mut build: impl FnMut(&mut Self, bool) -> TermId,
    ) -> TermId {
        if let TermId::TRUE | TermId::FALSE = condition {
            let arm = build(self, condition == TermId::TRUE);
            return self.opened(arm);
        }
        let arms = [true, false].map(|holds| self.enclosed(|this| build(this, holds)));
        self.by_arms(&arms, &|_, arms| Term::If(condition, arms[0], arms[1]))
    }

    /// A choice among terms. If they are split functions with one domain, it is made for each key.
    fn by_arms(&mut self, arms: &[TermId], choose: &dyn Fn(&mut Self, &[TermId]) -> Term) -> TermId {
        let whole = choose(self, arms);
        let whole = self.terms.add(whole);
        let arms: Vec<TermId> = arms.iter().map(|it| self.terms.without_requirements(*it)).collect();

        let by_keys = self.by_keys(&arms, choose);
        if by_keys.is_some() {
            self.require(whole);
        }
        by_keys.unwrap_or(whole)
    }

    fn by_keys(&mut self, arms: &[TermId], choose: &dyn Fn(&mut Self, &[TermId]) -> Term) -> Option<TermId> {
        if arms.iter().all(|it| *it == arms[0]) {
            return arms.first().copied();
        }
        let domain = arms.iter().find_map(|it| self.split_domain(*it))?;
        let mut rows = Vec::new();
        for arm in arms.iter().map(|it| if *it == TermId::RETREAT { arms[0] } else { *it }) {
            rows.push(self.parts(arm).filter(|it| it.0 == domain)?.1);
        }

        let mut values = Vec::new();
        for key in 0..rows[0].len() {
            let arms: Vec<TermId> = rows.iter().map(|row| row[key]).collect();
            values.push(self.by_keys(&arms, choose).unwrap_or_else(|| {
                let term = choose(self, &arms);
                self.terms.add(term)
            }));
        }
        Some(self.apply(Operation::Function(domain), &values))
    }

    /// Applies the key and the new value of an `EXCEPT` to a function.
    pub(super) fn except(&mut self, function: TermId, node: &Node) -> TermId {
        let key = self.operand(node.args[1]);
        if let Some((domain, mut values)) = self.parts(function) {
            self.require(function);
            self.require(key);
            for (value, position) in values.iter_mut().zip(self.m.heap.arena.item_positions(domain)) {
                let (old, known) = (*value, self.constant(self.m.heap.arena.word(position)));
                let is_it = self.equal(key, known, false);
                *value = self.conditional(
                    is_it,
                    |this, is_it| if is_it { this.new_value(node, |_| old) } else { old },
                );
            }
            return self.apply(Operation::Function(domain), &values);
        }

        let has_entries = self.is(Collection::Function, function);
        let has_key = if has_entries {
            let set = self.terms.add(Term::Keys(function));
            self.terms.add(Term::Contains { set, item: key, is_strict: false })
        } else {
            self.apply(Operation::HasKey, &[function, key])
        };
        self.conditional(has_key, |this, has_key| {
            if !has_key {
                return function;
            }
            let value = this.new_value(node, |this| this.index(function, key));
            if !has_entries {
                return this.compiled(&Op::Except, &[function, key, value]);
            }
            let pair = this.apply(Operation::Pair, &[key, value]);
            this.terms.add(Term::Edit(Edit::Override, Collection::Function, function, pair))
        })
    }

    /// The value that an `EXCEPT` puts in the place of an old one.
    fn new_value(&mut self, node: &Node, old: impl FnOnce(&mut Self) -> TermId) -> TermId {
        let Some(inner) = self.source.graph.inner_update(node) else { return self.operand(node.args[2]) };
        let old = old(self);
        self.except(old, inner)
    }

    /// `left = right`. If strict, it fails where the closures cannot compare them.
    pub(super) fn equal(&mut self, left: TermId, right: TermId, is_strict: bool) -> TermId {
        let whole = |this: &mut Self| this.apply(Operation::Equal { is_strict }, &[left, right]);
        if left == right {
            self.require(left);
            return TermId::TRUE;
        }
        if let Some(term) = self.equal_functions(left, right, is_strict) {
            self.require(left);
            self.require(right);
            return term;
        }

        let fits = |kind: Collection, it| {
            self.is(kind, it) || self.terms.constant(it).is_some_and(|it| kind.has(&self.m.heap, it))
        };
        let kind = self.terms[left]
            .collection
            .or(self.terms[right].collection)
            .filter(|it| fits(*it, left) && fits(*it, right));
        let compared = match kind {
            Some(kind) => self.terms.add(Term::SameEntries { kind, sides: [left, right], is_strict }),
            None => whole(self),
        };
        match (self.terms[left].term, self.terms[right].term) {
            (Term::Slot(a) | Term::Facts(a, _), Term::Slot(b) | Term::Facts(b, _)) if a.place == b.place => {
                let unchanged = self.terms.add(Term::Unchanged(a.place));
                if is_strict { self.junction(true, &[unchanged, compared], |_, it| it) } else { unchanged }
            }
            _ => compared,
        }
    }

    /// Compares a split function with another, or with a constant. Only the first parts that differ must be
    /// comparable.
    fn equal_functions(&mut self, left: TermId, right: TermId, is_strict: bool) -> Option<TermId> {
        let other = self.split_domain(left).map(|_| right).or(self.split_domain(right).map(|_| left))?;
        if self.terms.constant(other).is_some_and(|it| self.m.heap.arena.class(it) != Class::Function) {
            let any_function = self.apply(Operation::Function(Id::EMPTY_SET), &[]);
            return Some(self.apply(Operation::Equal { is_strict }, &[any_function, other]));
        }

        let (left, right) = (self.parts(left)?, self.parts(right)?);
        if left.0 != right.0 {
            return Some(TermId::FALSE);
        }
        let (pairs, is_strict) = (
            left.1.into_iter().zip(right.1).collect::<Vec<_>>(),
            is_strict && self.m.heap.symbols.compares_parts,
        );
        Some(self.junction(
            false,
            &pairs,
            |this, (a, b)| if a == b { TermId::TRUE } else { this.equal(a, b, is_strict) },
        ))
    }
}
