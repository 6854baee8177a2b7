//! Symmetry reduction. The *orbit* of a state is the set of its images under a group of permutations of model
//! values. The search keeps one state of each orbit, and identifies the orbit by hashing that state under some
//! *maps* of the model values: each permutation of a small group, or the few that [`super::canonical`] needs.
//!
//! No permuted state is built for this. For each value, a *row* of [`Heap::permuted`] caches its fingerprint
//! under each map, and is computed from the rows of its children.

use indexmap::IndexSet;
use serde::{Deserialize, Serialize};

use super::canonical::Members;
use super::{Arena, Heap, Id, Kind, mix, mix_pair};
use crate::stack::with_stack;

/// The last header word is 0 for a value without model values, 1 before its fingerprints are cached, and
/// afterwards this plus their row in the cache.
const FIRST_ROW: u32 = 2;

/// How the fingerprint of an orbit is computed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum OrbitHash {
    /// From the least hash under any permutation, as in the checkpoints up to release 0.3.0. With `G`
    /// permutations, that collides `G / 2` times as often as a uniform hash.
    Least,
    /// From the least and the greatest hash, which together have more than 64 bits of entropy.
    Extremes,
    /// By sorting the model values.
    Sorted,
}

/// A group of permutations of the model values.
#[derive(Debug)]
pub(crate) struct Symmetry {
    /// For each map, the images of all model values.
    maps: Vec<Vec<Id>>,
    pub(crate) hash: OrbitHash,
    /// The order of the group, which saturates.
    pub(crate) n_permutations: usize,
    /// Present for [`OrbitHash::Sorted`].
    pub(crate) members: Option<Members>,
}

impl Symmetry {
    /// The group that these permutations generate, each given as the images of all model values; `None` if it
    /// has more than `max_order` elements. Its maps are its permutations, the identity first.
    pub(crate) fn generate(
        n_model_values: usize,
        generators: &[Vec<Id>],
        max_order: usize,
        hash: OrbitHash,
    ) -> Option<Self> {
        let mut group = IndexSet::from([(0..n_model_values).map(Id::model_value).collect::<Vec<Id>>()]);
        let mut needed: Vec<&Vec<Id>> = Vec::new();
        for generator in generators {
            if group.contains(generator) {
                continue;
            }
            needed.push(generator);
            let mut next = 0;
            while let Some(known) = group.get_index(next).cloned() {
                group.extend(
                    needed.iter().map(|step| known.iter().map(|id| image(step, *id)).collect::<Vec<Id>>()),
                );
                if group.len() > max_order {
                    return None;
                }
                next += 1;
            }
        }
        Some(Self { n_permutations: group.len(), maps: group.into_iter().collect(), hash, members: None })
    }

    /// The group of all permutations within each of some sets, which is not enumerated.
    pub(crate) fn sorted(members: Members) -> Self {
        let maps = members.maps();
        let n_permutations = members.n_permutations();
        Self { maps, hash: OrbitHash::Sorted, n_permutations, members: Some(members) }
    }

    pub(crate) fn n_maps(&self) -> usize {
        self.maps.len()
    }

    /// Combines the hashes of a state under all permutations, in a way that does not depend on their order.
    #[inline]
    pub(crate) fn combine(&self, hashes: &[u64]) -> u64 {
        let (least, greatest) =
            hashes.iter().fold((u64::MAX, 0), |(least, greatest), it| (least.min(*it), greatest.max(*it)));
        if self.hash == OrbitHash::Least { least } else { least ^ mix(greatest) }
    }
}

fn image(permutation: &[Id], id: Id) -> Id {
    id.as_model_value().map_or(id, |index| permutation[index])
}

impl Arena {
    pub(super) fn has_model_values(&self, id: Id) -> bool {
        if id.is_in_arena() { self.words[id.offset() + 3].0 != 0 } else { id.as_model_value().is_some() }
    }

    fn row(&self, id: Id) -> Option<usize> {
        id.is_in_arena()
            .then(|| self.words[id.offset() + 3].0.checked_sub(FIRST_ROW))
            .flatten()
            .map(|row| row as usize)
    }
}

impl Heap {
    /// The fingerprint of a state: never 0.
    #[inline]
    pub(crate) fn state_fingerprint(&self, state: &[Id]) -> u64 {
        let terms = (1..).zip(state).map(|(position, id)| mix_pair(position, self.arena.fingerprint(*id)));
        terms.fold(0, u64::wrapping_add).max(1)
    }

    /// The fingerprint of the orbit of a state under an enumerated group: never 0. `sums` is scratch space.
    pub(crate) fn orbit_fingerprint(
        &mut self,
        state: &[Id],
        symmetry: &Symmetry,
        sums: &mut Vec<u64>,
    ) -> u64 {
        let n_maps = symmetry.n_maps();
        sums.clear();
        sums.resize(n_maps, 0);
        let mut fixed: u64 = 0;
        for (position, id) in (1..).zip(state) {
            self.cache_permuted(*id, symmetry);
            if let Some(row) = self.arena.row(*id) {
                for (sum, permuted) in sums.iter_mut().zip(&self.permuted[row * n_maps..][..n_maps]) {
                    *sum = sum.wrapping_add(mix_pair(position, *permuted));
                }
            } else if id.as_model_value().is_some() {
                for (sum, permutation) in sums.iter_mut().zip(&symmetry.maps) {
                    *sum =
                        sum.wrapping_add(mix_pair(position, self.arena.fingerprint(image(permutation, *id))));
                }
            } else {
                fixed = fixed.wrapping_add(mix_pair(position, self.arena.fingerprint(*id)));
            }
        }
        mix_pair(fixed, symmetry.combine(sums)).max(1)
    }

    /// The fingerprint of a value under each map.
    pub(super) fn permuted_fingerprints(&mut self, id: Id, symmetry: &Symmetry, fingerprints: &mut [u64]) {
        self.cache_permuted(id, symmetry);
        if let Some(row) = self.arena.row(id) {
            fingerprints.copy_from_slice(&self.permuted[row * symmetry.n_maps()..][..symmetry.n_maps()]);
        } else if id.as_model_value().is_some() {
            for (fingerprint, permutation) in fingerprints.iter_mut().zip(&symmetry.maps) {
                *fingerprint = self.arena.fingerprint(image(permutation, id));
            }
        } else {
            fingerprints.fill(self.arena.fingerprint(id));
        }
    }

    #[inline]
    fn cache_permuted(&mut self, id: Id, symmetry: &Symmetry) {
        if id.is_in_arena() && self.arena.words[id.offset() + 3].0 == 1 {
            with_stack(|| self.compute_permuted(id, symmetry));
        }
    }

    fn compute_permuted(&mut self, id: Id, symmetry: &Symmetry) {
        let Some((kind, words)) = self.arena.entry(id) else { return };
        let first = id.offset() + super::HEADER;
        for position in first..first + words.len() {
            self.cache_permuted(self.arena.word(position), symmetry);
        }
        let Self { arena, permuted, .. } = self;
        let n_maps = symmetry.n_maps();
        let words = arena.entry(id).map_or(&[][..], |entry| entry.1);
        let row = permuted.len() / n_maps;
        permuted.resize((row + 1) * n_maps, 0);
        let (cached, new) = permuted.split_at_mut(row * n_maps);
        let under = |column: usize, child: Id| match arena.row(child) {
            Some(row) => cached[row * n_maps + column],
            None => arena.fingerprint(image(&symmetry.maps[column], child)),
        };
        if kind == Kind::Set {
            // Sets are large and often new, so their sums are taken row by row.
            for child in words {
                if let Some(row) = arena.row(*child) {
                    new.iter_mut()
                        .zip(&cached[row * n_maps..])
                        .for_each(|(sum, term)| *sum = sum.wrapping_add(*term));
                } else {
                    new.iter_mut()
                        .enumerate()
                        .for_each(|(column, sum)| *sum = sum.wrapping_add(under(column, *child)));
                }
            }
            for sum in new {
                *sum = kind.seal(*sum);
            }
        } else {
            for (column, fingerprint) in new.iter_mut().enumerate() {
                *fingerprint = arena.combine(kind, words, |child| under(column, child));
            }
        }
        arena.words[id.offset() + 3] = Id(FIRST_ROW + row as u32);
    }

    /// The least state of an orbit in TLC's order. TLC applies a `VIEW` to this state.
    ///
    /// Each variable in turn leaves the permutations that make it least.
    pub(crate) fn least_of_orbit(&mut self, state: &[Id], symmetry: &Symmetry) -> Vec<Id> {
        let mut columns: Vec<usize> = (0..symmetry.n_maps()).collect();
        let mut least = Vec::with_capacity(state.len());
        for id in state {
            if !self.arena.has_model_values(*id) {
                least.push(*id);
                continue;
            }

            self.cache_permuted(*id, symmetry);
            let images: Vec<Id> = columns.iter().map(|column| self.permute(*id, symmetry, *column)).collect();
            let best = images.iter().copied().min_by(|a, b| self.arena.compare(*a, *b)).unwrap_or(*id);
            let mut remaining = images.into_iter();
            columns.retain(|_| remaining.next() == Some(best));
            least.push(best);
        }
        least
    }

    /// The image of a value that has a row under one permutation.
    fn permute(&mut self, id: Id, symmetry: &Symmetry, column: usize) -> Id {
        let Some(row) = self.arena.row(id) else { return image(&symmetry.maps[column], id) };
        let slot = row * symmetry.n_maps() + column;
        if self.images.len() <= slot {
            self.images.resize(self.permuted.len(), Id::UNSET);
        }
        if self.images[slot] == Id::UNSET {
            self.images[slot] = with_stack(|| self.permute_children(id, symmetry, column));
        }
        self.images[slot]
    }

    fn permute_children(&mut self, id: Id, symmetry: &Symmetry, column: usize) -> Id {
        let Some((kind, words)) = self.arena.entry(id) else { return id };
        let domain = (kind == Kind::Function).then(|| words[0]);
        if domain.is_some_and(|domain| self.arena.has_model_values(domain)) {
            let mut pairs = self.arena.pairs(id);
            for (key, value) in &mut pairs {
                (*key, *value) =
                    (self.permute(*key, symmetry, column), self.permute(*value, symmetry, column));
            }
            return self.function_of(pairs);
        }

        let mark = self.stack.len();
        self.stack.extend(domain);
        for position in self.arena.item_positions(id) {
            let item = self.permute(self.arena.word(position), symmetry, column);
            self.stack.push(item);
        }
        if kind == Kind::Set { self.finish_set(mark) } else { self.finish(kind, mark) }
    }
}
