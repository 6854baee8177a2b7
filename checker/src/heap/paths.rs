//! Hashes of states that are sums over their parts, so that a change to one part changes one term.
//!
//! A *path* is a variable followed by keys, as in `log[s][2]`. A function adds the hashes of its values at
//! the longer paths, a set adds one term for each element, and any other value adds one term. Each term mixes
//! in its path, so two different states differ by a sum of independent terms (Zobrist hashing). There is one
//! sum for each map of the symmetry.
//!
//! Only the paths that a layout may need are followed: those of the first initial state, and one more key.

use std::sync::Arc;

use super::{GOLDEN, Heap, Id, Kind, Members, Symmetry, mix, mix_pair};

/// No path has more keys.
const MAX_DEPTH: usize = 6;

/// The factors of a term that is added, and of one that is subtracted.
const PLUS: u64 = 1;
const MINUS: u64 = u64::MAX;

/// What a term says about its path.
#[derive(Clone, Copy)]
pub(super) enum Role {
    Value = 1,
    Element,
    Function,
}

/// Adds the hashes of values at a current path to sums.
#[derive(Clone)]
pub(crate) struct PathHasher {
    symmetry: Option<Arc<Symmetry>>,
    /// The number of sums.
    pub(crate) n_maps: usize,
    /// For each variable, the number of keys after which a value is a single term. Its first value decides
    /// that.
    pub(crate) depths: Vec<usize>,
    depth: usize,
    /// For each prefix of the path, its hash under each map.
    prefixes: Vec<u64>,
    n_keys: usize,
    images: Vec<u64>,
}

impl PathHasher {
    pub(crate) fn new(symmetry: Option<Arc<Symmetry>>, depths: Vec<usize>) -> Self {
        let n_maps = symmetry.as_ref().map_or(1, |it| it.n_maps());
        Self {
            symmetry,
            n_maps,
            depths,
            depth: 0,
            prefixes: vec![0; (MAX_DEPTH + 1) * n_maps],
            n_keys: 0,
            images: vec![0; n_maps],
        }
    }

    /// Sets the depths from a state, unless they are set.
    #[inline]
    pub(crate) fn measure(&mut self, heap: &Heap, state: &[Id]) {
        fn depth(heap: &Heap, value: Id, most: usize) -> usize {
            let values = if most > 1 { heap.arena.pairs(value) } else { Vec::new() };
            1 + values.into_iter().map(|(_, it)| depth(heap, it, most - 1)).max().unwrap_or(0)
        }

        if self.depths.is_empty() {
            self.depths = state.iter().map(|it| depth(heap, *it, MAX_DEPTH)).collect();
        }
    }

    /// Makes a variable the current path.
    #[inline]
    pub(crate) fn start(&mut self, variable: usize) {
        self.prefixes[..self.n_maps].fill(mix(GOLDEN ^ variable as u64));
        (self.n_keys, self.depth) = (0, self.depths[variable]);
    }

    /// Appends a key to the current path.
    #[inline]
    pub(crate) fn descend(&mut self, heap: &mut Heap, key: Id) {
        self.n_keys += 1;
        let Some(symmetry) = &self.symmetry else {
            self.prefixes[self.n_keys] =
                mix_pair(self.prefixes[self.n_keys - 1], heap.arena.fingerprint(key));
            return;
        };

        heap.permuted_fingerprints(key, symmetry, &mut self.images);
        let (outer, inner) = self.prefixes[(self.n_keys - 1) * self.n_maps..].split_at_mut(self.n_maps);
        for ((path, prefix), key) in inner.iter_mut().zip(outer).zip(&self.images) {
            *path = mix_pair(*prefix, *key);
        }
    }

    /// Adds an element of the set at the current path.
    pub(crate) fn add_element(&mut self, heap: &mut Heap, element: Id, sums: &mut [u64]) {
        self.add_term(heap, Role::Element, element, PLUS, sums);
    }

    /// Replaces the value at the current path, which may be [`Id::UNSET`], by another. Only the parts that
    /// differ are visited.
    pub(crate) fn replace(&mut self, heap: &mut Heap, old: Id, new: Id, sums: &mut [u64]) {
        if old != Id::UNSET && !old.is_in_arena() && !new.is_in_arena() {
            self.add_term(heap, Role::Value, old, MINUS, sums);
            return self.add_term(heap, Role::Value, new, PLUS, sums);
        }

        let arena = &heap.arena;
        match (arena.entry(old), arena.entry(new)) {
            _ if self.n_keys == self.depth => {}
            (Some((Kind::Sequence, a)), Some((Kind::Sequence, b))) if a.len() == b.len() => {
                return self.replace_values(heap, old, new, sums);
            }
            (Some((Kind::Function, a)), Some((Kind::Function, b))) if a[0] == b[0] => {
                return self.replace_values(heap, old, new, sums);
            }
            (Some((Kind::Set, _)), Some((Kind::Set, _))) => return self.replace_set(heap, old, new, sums),
            (Some((Kind::Sequence | Kind::Function, _)), Some((Kind::Sequence | Kind::Function, _))) => {
                return self.replace_function(heap, old, new, sums);
            }
            _ => {}
        }

        if old != Id::UNSET {
            self.add(heap, old, MINUS, sums);
        }
        self.add(heap, new, PLUS, sums);
    }

    fn replace_set(&mut self, heap: &mut Heap, old: Id, new: Id, sums: &mut [u64]) {
        let (mut old, mut new) = (heap.arena.item_positions(old), heap.arena.item_positions(new));
        loop {
            let (left, right) = (&heap.arena.words[old.clone()], &heap.arena.words[new.clone()]);
            let n_same = left.iter().zip(right).take_while(|(a, b)| a == b).count();
            (old.start, new.start) = (old.start + n_same, new.start + n_same);

            let is_removed = match (&left[n_same..], &right[n_same..]) {
                ([], []) => return,
                ([first, ..], right) => heap.arena.position(right, *first).is_none(),
                ([], _) => false,
            };
            let (list, sign) = if is_removed { (&mut old, MINUS) } else { (&mut new, PLUS) };
            self.add_term(heap, Role::Element, heap.arena.words[list.start], sign, sums);
            list.start += 1;
        }
    }

    /// [`Self::replace_function`] for the usual case of equal domains.
    #[inline]
    fn replace_values(&mut self, heap: &mut Heap, old: Id, new: Id, sums: &mut [u64]) {
        let mut pairs = Pairs::of(heap, new);
        let first_old = pairs.values.start - new.offset() + old.offset();
        loop {
            let (before, after) = (&heap.arena.words[first_old..], &heap.arena.words[pairs.values.clone()]);
            pairs.next +=
                before[pairs.next..].iter().zip(&after[pairs.next..]).take_while(|(a, b)| a == b).count();
            let Some((key, after)) = pairs.first(heap) else { return };

            let before = before[pairs.next];
            self.descend(heap, key);
            self.replace(heap, before, after, sums);
            self.n_keys -= 1;
            pairs.next += 1;
        }
    }

    fn replace_function(&mut self, heap: &mut Heap, old: Id, new: Id, sums: &mut [u64]) {
        let (mut old, mut new) = (Pairs::of(heap, old), Pairs::of(heap, new));
        loop {
            let (pairs, (key, value), sign) = match (old.first(heap), new.first(heap)) {
                (None, None) => return,
                (Some((key, before)), Some((same, after))) if key == same => {
                    if before != after {
                        self.descend(heap, key);
                        self.replace(heap, before, after, sums);
                        self.n_keys -= 1;
                    }
                    (old.next, new.next) = (old.next + 1, new.next + 1);
                    continue;
                }
                (Some(left), Some(right)) if heap.arena.compare(left.0, right.0).is_gt() => {
                    (&mut new, right, PLUS)
                }
                (Some(left), _) => (&mut old, left, MINUS),
                (None, Some(right)) => (&mut new, right, PLUS),
            };

            pairs.next += 1;
            self.add_at(heap, key, value, sign, sums);
        }
    }

    fn add_at(&mut self, heap: &mut Heap, key: Id, value: Id, sign: u64, sums: &mut [u64]) {
        self.descend(heap, key);
        self.add(heap, value, sign, sums);
        self.n_keys -= 1;
    }

    #[inline]
    fn add(&mut self, heap: &mut Heap, value: Id, sign: u64, sums: &mut [u64]) {
        match heap.arena.entry(value).filter(|_| self.n_keys < self.depth) {
            Some((Kind::Set, _)) => {
                self.add_term(heap, Role::Value, Id::EMPTY_SET, sign, sums);
                for position in heap.arena.item_positions(value) {
                    self.add_term(heap, Role::Element, heap.arena.words[position], sign, sums);
                }
            }
            Some((Kind::Sequence | Kind::Function, _)) => {
                self.add_term(heap, Role::Function, Id::TRUE, sign, sums);
                let mut pairs = Pairs::of(heap, value);
                while let Some((key, value)) = pairs.first(heap) {
                    self.add_at(heap, key, value, sign, sums);
                    pairs.next += 1;
                }
            }
            _ => self.add_term(heap, Role::Value, value, sign, sums),
        }
    }

    #[inline]
    fn add_term(&mut self, heap: &mut Heap, role: Role, value: Id, sign: u64, sums: &mut [u64]) {
        let term = |path: u64, value: u64| mix_pair(path ^ role as u64, value).wrapping_mul(sign);
        let Some(symmetry) = &self.symmetry else {
            sums[0] = sums[0].wrapping_add(term(self.prefixes[self.n_keys], heap.arena.fingerprint(value)));
            return;
        };

        heap.permuted_fingerprints(value, symmetry, &mut self.images);
        for (image, path) in self.images.iter_mut().zip(&self.prefixes[self.n_keys * self.n_maps..]) {
            *image = term(*path, *image);
        }
        if symmetry.members.is_some() {
            Members::keep_only_links(&mut self.images);
        }
        for (sum, term) in sums.iter_mut().zip(&self.images) {
            *sum = sum.wrapping_add(*term);
        }
    }
}

/// A position among the keys and values of a function, which does not borrow the heap.
pub(super) struct Pairs {
    /// Absent for a sequence.
    first_key: Option<usize>,
    values: std::ops::Range<usize>,
    pub(super) next: usize,
}

impl Pairs {
    #[inline]
    pub(super) fn of(heap: &Heap, function: Id) -> Self {
        let domain = heap.arena.words_of(function, Kind::Function).map(|words| words[0]);
        let first_key = domain.map(|it| it.offset() + super::HEADER);
        Self { first_key, values: heap.arena.item_positions(function), next: 0 }
    }

    #[inline]
    pub(super) fn first(&self, heap: &Heap) -> Option<(Id, Id)> {
        let (words, position) = (&heap.arena.words, self.values.start + self.next);
        let key = || self.first_key.map_or(Id::count(self.next + 1), |first| words[first + self.next]);
        (position < self.values.end).then(|| (key(), words[position]))
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;
    use crate::value::Value;

    fn random_value(seed: u64, depth: u32) -> Value {
        let items = (0..seed >> 8 & 3).map(|it| random_value(mix(seed ^ it), depth - 1));
        match if depth == 0 { 0 } else { seed % 5 } {
            0 => Value::Int((seed >> 4 & 1).cast_signed()),
            1 => Value::Set(items.collect()),
            2 => Value::Function(((seed >> 16 & 3).cast_signed()..).map(Value::Int).zip(items).collect()),
            _ => Value::sequence(items),
        }
    }

    #[test]
    fn a_sum_depends_on_the_value_alone_and_identifies_it() {
        let (mut heap, mut hasher) = (Heap::new(Arc::default()), PathHasher::new(None, vec![4]));
        let (mut last, mut updated, mut known) = (Id::UNSET, [0], BTreeMap::new());
        hasher.start(0);

        for seed in 0..20_000 {
            let (value, mut fresh) = (heap.import(&random_value(mix(seed), 6)), [0]);
            hasher.replace(&mut heap, Id::UNSET, value, &mut fresh);
            hasher.replace(&mut heap, last, value, &mut updated);
            last = value;

            assert_eq!(updated, fresh);
            assert_eq!(*known.entry(fresh).or_insert(value), value);
        }
        assert!(known.len() > 5000);
    }
}
