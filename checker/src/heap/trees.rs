//! Large sets, sequences and functions as persistent trees, so that a small change to one does not copy it.
//!
//! Only a heap made by [`Heap::with_trees`] has them. There, every value with more than [`MAX_FLAT`] items is
//! a [`Tree`], whose parts are values too. A set is a treap, with the fingerprints of the elements as
//! priorities.
//!
//! Invariant: the form of a tree depends on its value alone, so equal values still have equal ids.

use std::cmp::Ordering;
use std::ops::Range;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::sync::{Arc, OnceLock};

use super::{Arena, Heap, Id, Kind, Symbols};

/// The most items of a flat entry in a heap with trees. It is a power of two.
const MAX_FLAT: usize = 64;
/// A position for [`Arena::word`] has the number of a tree above this many bits, and that of an item below.
const ITEM_BITS: usize = 32;

/// The root of a tree. Its entry has the number of the variant, the number of items, and then these fields.
#[derive(Clone, Copy)]
pub(crate) enum Tree {
    /// The pivot is the element with the highest priority.
    Set { less: Id, pivot: Id, greater: Id },
    /// The length of the front is the greatest power of two below that of the sequence.
    Sequence { front: Id, back: Id },
    /// The values are a sequence, in the order of the domain.
    Function { domain: Id, values: Id },
}

/// The items of the trees as slices, for the operations that read them all. Each is computed on first use.
#[derive(Debug, Default)]
pub(super) struct Flattened {
    /// A cell for each tree, by ascending id.
    cells: Vec<(Id, OnceLock<Box<[Id]>>)>,
    n_items: AtomicUsize,
}

impl Flattened {
    /// Adds the cell of a tree, unless it has one. New trees have ascending ids.
    pub(super) fn register(&mut self, tree: Id) {
        if self.cells.last().is_none_or(|last| last.0 < tree) {
            self.cells.push((tree, OnceLock::new()));
        }
    }

    pub(super) fn n_bytes(&self) -> usize {
        size_of_val(&self.cells[..]) + 4 * self.n_items.load(Relaxed)
    }

    fn cell_idx(&self, tree: Id) -> usize {
        self.cells.partition_point(|cell| cell.0 < tree)
    }
}

impl Clone for Flattened {
    fn clone(&self) -> Self {
        Self { cells: self.cells.clone(), n_items: self.n_items.load(Relaxed).into() }
    }
}

impl Arena {
    pub(crate) fn tree(&self, id: Id) -> Option<Tree> {
        match *self.words_of(id, Kind::Tree)? {
            [_, _, less, pivot, greater] => Some(Tree::Set { less, pivot, greater }),
            [variant, _, front, back] if variant == Id::count(1) => Some(Tree::Sequence { front, back }),
            [_, _, domain, values] => Some(Tree::Function { domain, values }),
            _ => None,
        }
    }

    /// The kind that a tree would have as a flat entry.
    #[cold]
    pub(super) fn kind_of_tree(&self, id: Id) -> Option<Kind> {
        self.tree(id).map(|tree| match tree {
            Tree::Set { .. } => Kind::Set,
            Tree::Sequence { .. } => Kind::Sequence,
            Tree::Function { .. } => Kind::Function,
        })
    }

    /// The number of items of a set or a sequence.
    #[inline]
    pub(crate) fn size(&self, id: Id) -> usize {
        match self.entry(id) {
            Some((Kind::Tree, words)) => (words[1].0 - Id::count(0).0) as usize,
            Some((_, items)) => items.len(),
            None => 0,
        }
    }

    /// The items of a tree that is a set or a sequence, as `kind` says.
    #[cold]
    pub(super) fn flattened_items(&self, id: Id, kind: Kind) -> Option<&[Id]> {
        (self.kind_of_tree(id)? == kind).then(|| self.cell_items(self.flattened.cell_idx(id)))
    }

    fn cell_items(&self, cell_idx: usize) -> &[Id] {
        let (tree, cell) = &self.flattened.cells[cell_idx];
        cell.get_or_init(|| {
            let mut items = Vec::with_capacity(self.size(*tree));
            self.push_items(*tree, &mut items);
            self.flattened.n_items.fetch_add(items.len(), Relaxed);
            items.into()
        })
    }

    fn push_items(&self, id: Id, items: &mut Vec<Id>) {
        match self.tree(id) {
            Some(Tree::Set { less, pivot, greater }) => {
                self.push_items(less, items);
                items.push(pivot);
                self.push_items(greater, items);
            }
            Some(Tree::Sequence { front, back }) => {
                self.push_items(front, items);
                self.push_items(back, items);
            }
            Some(Tree::Function { values, .. }) => self.push_items(values, items),
            None => items.extend_from_slice(self.entry(id).map_or(&[], |entry| entry.1)),
        }
    }

    /// [`Self::item_positions`] of a tree. They lie beyond the arena.
    #[cold]
    pub(super) fn positions_in_tree(&self, id: Id) -> Range<usize> {
        let start = (self.flattened.cell_idx(id) + 1) << ITEM_BITS;
        start..start + self.size(id)
    }

    /// [`Self::word`] at a position in a tree.
    #[cold]
    pub(super) fn word_in_tree(&self, position: usize) -> Id {
        self.cell_items((position >> ITEM_BITS) - 1)[position % (1 << ITEM_BITS)]
    }

    /// The position of a value among the elements of a set.
    pub(crate) fn rank(&self, mut set: Id, item: Id) -> Option<usize> {
        let mut n_less = 0;
        while let Some(Tree::Set { less, pivot, greater }) = self.tree(set) {
            match self.compare(item, pivot) {
                Ordering::Less => set = less,
                Ordering::Equal => return Some(n_less + self.size(less)),
                Ordering::Greater => (set, n_less) = (greater, n_less + self.size(less) + 1),
            }
        }
        Some(n_less + self.position(self.flat_set(set)?, item)?)
    }

    /// The item of a sequence at a position, counted from 0.
    pub(crate) fn item_at(&self, mut sequence: Id, mut position: usize) -> Option<Id> {
        while let Some(Tree::Sequence { front, back }) = self.tree(sequence) {
            match position.checked_sub(self.size(front)) {
                None => sequence = front,
                Some(rest) => (sequence, position) = (back, rest),
            }
        }
        self.words_of(sequence, Kind::Sequence)?.get(position).copied()
    }

    /// [`Self::lookup`] in a tree.
    #[cold]
    pub(super) fn lookup_in_tree(&self, function: Id, key: Id) -> Option<(usize, Id)> {
        let (values, position) = match self.tree(function)? {
            Tree::Sequence { .. } => (function, key.0.wrapping_sub(Id::count(1).0) as usize),
            Tree::Function { domain, values } => (values, self.rank(domain, key)?),
            Tree::Set { .. } => return None,
        };
        Some((position, self.item_at(values, position)?))
    }

    /// The order of the elements in a treap; the greatest is its pivot.
    fn compare_priorities(&self, a: Id, b: Id) -> Ordering {
        self.fingerprint(a).cmp(&self.fingerprint(b)).then_with(|| self.compare(a, b))
    }

    /// The element of a set with the highest priority.
    pub(crate) fn pivot(&self, set: Id) -> Option<Id> {
        if let Some(Tree::Set { pivot, .. }) = self.tree(set) {
            return Some(pivot);
        }
        self.flat_set(set)?.iter().copied().max_by(|a, b| self.compare_priorities(*a, *b))
    }
}

impl Heap {
    /// A heap that stores large values as trees. It cannot apply a symmetry, or be adopted by another heap.
    pub(crate) fn with_trees(symbols: Arc<Symbols>) -> Self {
        Self { max_flat: MAX_FLAT, ..Self::new(symbols) }
    }

    pub(crate) fn has_trees(&self) -> bool {
        self.max_flat == MAX_FLAT
    }

    /// The tree for the words on the stack from `mark` on, if they are too many items for a flat entry.
    #[cold]
    pub(super) fn pack(&mut self, kind: Kind, mark: usize) -> Option<Id> {
        let n_items = self.stack.len() - mark - usize::from(kind == Kind::Function);
        if !kind.is_flat_container() || n_items <= MAX_FLAT {
            return None;
        }

        let words = self.stack.split_off(mark);
        let tree = if kind == Kind::Set {
            let by_priority = |a: &usize, b: &usize| self.arena.compare_priorities(words[*a], words[*b]);
            let position = (0..n_items).max_by(by_priority)?;
            let less = self.intern_slice(Kind::Set, &words[..position]);
            let greater = self.intern_slice(Kind::Set, &words[position + 1..]);
            Tree::Set { less, pivot: words[position], greater }
        } else if kind == Kind::Sequence {
            let (front, back) = words.split_at(n_items.next_power_of_two() / 2);
            Tree::Sequence { front: self.intern_slice(kind, front), back: self.intern_slice(kind, back) }
        } else {
            Tree::Function { domain: words[0], values: self.intern_slice(Kind::Sequence, &words[1..]) }
        };
        Some(self.intern_tree(tree, n_items))
    }

    fn intern_slice(&mut self, kind: Kind, words: &[Id]) -> Id {
        self.intern(kind, words.iter().copied())
    }

    fn intern_tree(&mut self, tree: Tree, n_items: usize) -> Id {
        let (size, variant) = (Id::count(n_items), Id::count);
        let id = match tree {
            Tree::Set { less, pivot, greater } => {
                self.intern(Kind::Tree, [variant(0), size, less, pivot, greater])
            }
            Tree::Sequence { front, back } => self.intern(Kind::Tree, [variant(1), size, front, back]),
            Tree::Function { domain, values } => self.intern(Kind::Tree, [variant(2), size, domain, values]),
        };
        self.arena.flattened.register(id);
        id
    }

    /// The set of a pivot and the elements on its sides, which have lower priorities.
    fn join(&mut self, less: Id, pivot: Id, greater: Id) -> Id {
        let n_items = self.arena.size(less) + 1 + self.arena.size(greater);
        if n_items > MAX_FLAT {
            return self.intern_tree(Tree::Set { less, pivot, greater }, n_items);
        }

        let mark = self.stack.len();
        self.arena.push_items(less, &mut self.stack);
        self.stack.push(pivot);
        self.arena.push_items(greater, &mut self.stack);
        self.finish(Kind::Set, mark)
    }

    /// The elements of a set that are less than a value, and those that are greater.
    fn split(&mut self, set: Id, item: Id) -> (Id, Id) {
        if let Some(Tree::Set { less, pivot, greater }) = self.arena.tree(set) {
            return match self.arena.compare(item, pivot) {
                Ordering::Equal => (less, greater),
                Ordering::Less => {
                    let (below, above) = self.split(less, item);
                    (below, self.join(above, pivot, greater))
                }
                Ordering::Greater => {
                    let (below, above) = self.split(greater, item);
                    (self.join(less, pivot, below), above)
                }
            };
        }

        let items = self.arena.flat_set(set).unwrap_or_default();
        let (below, above) = match items.binary_search_by(|known| self.arena.compare(*known, item)) {
            Ok(position) => (&items[..position], &items[position + 1..]),
            Err(0) => return (Id::EMPTY_SET, set),
            Err(position) if position == items.len() => return (set, Id::EMPTY_SET),
            Err(position) => items.split_at(position),
        };
        let (below, above) = (below.to_vec(), above.to_vec());
        (self.intern(Kind::Set, below), self.intern(Kind::Set, above))
    }

    /// [`Self::union`], if an operand is not a flat set.
    #[cold]
    pub(super) fn union_of_trees(&mut self, a: Id, b: Id) -> Option<Id> {
        if !self.arena.is_set(a) || !self.arena.is_set(b) {
            return None;
        }
        if a == b || b == Id::EMPTY_SET {
            return Some(a);
        }
        if a == Id::EMPTY_SET {
            return Some(b);
        }

        let by_priority = |a: &Id, b: &Id| self.arena.compare_priorities(*a, *b);
        let pivot = std::cmp::max_by(self.arena.pivot(a)?, self.arena.pivot(b)?, by_priority);
        let (of_a, of_b) = (self.split(a, pivot), self.split(b, pivot));
        let (less, greater) = (self.union(of_a.0, of_b.0)?, self.union(of_a.1, of_b.1)?);
        Some(self.join(less, pivot, greater))
    }

    /// [`Self::select`], if an operand is not a flat set.
    #[cold]
    pub(super) fn select_in_trees(&mut self, a: Id, b: Id, is_kept: bool) -> Option<Id> {
        if !self.arena.is_set(a) || !self.arena.is_set(b) {
            return None;
        }
        if a == b || b == Id::EMPTY_SET {
            return Some(if (a == b) == is_kept { a } else { Id::EMPTY_SET });
        }

        let is_selected = |arena: &Arena, item: Id| arena.rank(b, item).is_some() == is_kept;
        let Some(Tree::Set { less, pivot, greater }) = self.arena.tree(a) else {
            let mark = self.stack.len();
            self.stack.extend(self.arena.flat_set(a)?.iter().filter(|item| is_selected(&self.arena, **item)));
            return Some(self.finish(Kind::Set, mark));
        };

        let of_b = self.split(b, pivot);
        let (less, greater) = (self.select(less, of_b.0, is_kept)?, self.select(greater, of_b.1, is_kept)?);
        if is_selected(&self.arena, pivot) {
            Some(self.join(less, pivot, greater))
        } else {
            self.union(less, greater)
        }
    }

    /// `Append(sequence, item)`; `None` unless it is a sequence.
    #[inline]
    pub(crate) fn append(&mut self, sequence: Id, item: Id) -> Option<Id> {
        let Some(items) = self.arena.words_of(sequence, Kind::Sequence) else {
            return self.append_to_tree(sequence, item);
        };
        let mark = self.stack.len();
        self.stack.extend_from_slice(items);
        self.stack.push(item);
        Some(self.finish(Kind::Sequence, mark))
    }

    #[cold]
    fn append_to_tree(&mut self, sequence: Id, item: Id) -> Option<Id> {
        let Tree::Sequence { front, back } = self.arena.tree(sequence)? else { return None };
        let length = self.arena.size(sequence);
        let tree = if length.is_power_of_two() {
            Tree::Sequence { front: sequence, back: self.intern(Kind::Sequence, [item]) }
        } else {
            Tree::Sequence { front, back: self.append(back, item)? }
        };
        Some(self.intern_tree(tree, length + 1))
    }

    /// `a \o b`, if `a` is a tree and `b` a flat sequence.
    pub(crate) fn extend_tree(&mut self, a: Id, b: Id) -> Option<Id> {
        let Tree::Sequence { .. } = self.arena.tree(a)? else { return None };
        let items = self.arena.words_of(b, Kind::Sequence)?.to_vec();
        items.into_iter().try_fold(a, |sequence, item| self.append(sequence, item))
    }

    /// [`Self::replace`] in a tree.
    #[cold]
    pub(super) fn replace_in_tree(&mut self, function: Id, position: usize, value: Id) -> Id {
        let tree = match self.arena.tree(function) {
            Some(Tree::Sequence { front, back }) => match position.checked_sub(self.arena.size(front)) {
                None => Tree::Sequence { front: self.replace(front, position, value), back },
                Some(rest) => Tree::Sequence { front, back: self.replace(back, rest, value) },
            },
            Some(Tree::Function { domain, values }) => {
                Tree::Function { domain, values: self.replace(values, position, value) }
            }
            Some(Tree::Set { .. }) | None => return function,
        };
        self.intern_tree(tree, self.arena.size(function))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::heap::mix;
    use crate::value::Value;

    /// Applies the same random operations in a heap with trees and in one without.
    #[test]
    fn trees_agree_with_flat_values() {
        let mut heaps = [Heap::new(Arc::default()), Heap::with_trees(Arc::default())];
        let initial = heaps.clone();
        let function = Value::Function((0..150).map(|key| (Value::Int(2 * key), Value::Int(0))).collect());
        let values = [Value::Set(Vec::new()), Value::Set(Vec::new()), Value::sequence([]), function];
        let mut roots = heaps.each_mut().map(|heap| values.each_ref().map(|value| heap.import(value)));

        for round in 0..1500 {
            for (side, (heap, roots)) in heaps.iter_mut().zip(&mut roots).enumerate() {
                change(heap, roots, mix(round + 1));
                if round % 100 == 0 {
                    heap.collect_garbage(&initial[side], &mut [roots]);
                }
            }

            let [flat, trees] = &mut heaps;
            for (position, (plain, tree)) in roots[0].into_iter().zip(roots[1]).enumerate() {
                let value = flat.export(plain);
                assert_eq!(trees.export(tree), value, "round {round}");
                assert_eq!(trees.import(&value), tree, "round {round}");

                let other = (position + 1) % values.len();
                let order = flat.arena.compare(plain, roots[0][other]);
                assert_eq!(trees.arena.compare(tree, roots[1][other]), order, "round {round}");
            }
        }
        assert!(roots[1][2..].iter().all(|root| heaps[1].arena.tree(*root).is_some()));
    }

    #[test]
    fn an_insertion_does_not_copy_a_large_set() {
        let mut heap = Heap::with_trees(Arc::default());
        let set = heap.set_of((0..50_000).map(|number| Id::count(2 * number)));
        let (one, n_words) = (heap.set_of([Id::count(777)]), heap.n_words());

        let larger = heap.union(set, one).unwrap();
        assert_eq!(heap.select(larger, one, false), Some(set));
        assert!(heap.n_words() - n_words < 1000);
    }

    /// Changes one of two sets, a sequence and a function.
    fn change(heap: &mut Heap, roots: &mut [Id; 4], random: u64) {
        let number = |salt: u64| Id::count((mix(random ^ salt) % 300) as usize);
        let n_items = if (random >> 8).is_multiple_of(4) { 200 } else { 2 };
        let some = heap.set_of((0..n_items).map(number));
        let (side, [a, b, sequence, _]) = ((random >> 16 & 1) as usize, *roots);

        match random % 8 {
            0 | 1 => roots[side] = heap.union(roots[side], some).unwrap(),
            2 => roots[side] = heap.select(roots[side], some, false).unwrap(),
            3 => roots[side] = heap.select(a, b, (random >> 24).is_multiple_of(2)).unwrap(),
            4 => roots[side] = heap.union(a, b).unwrap(),
            5 => roots[2] = heap.append(sequence, number(0)).unwrap(),
            _ => {
                if let Some((position, _)) = heap.arena.lookup(roots[2 + side], number(0)) {
                    roots[2 + side] = heap.replace(roots[2 + side], position, number(1));
                }
            }
        }
    }
}
