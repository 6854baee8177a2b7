//! The fingerprint of an orbit under all permutations of some sets, without enumerating them.
//!
//! The model values of those sets are the *members*. The *signature* of a member is the hash of the state with
//! that member marked and the others made alike. It is a sum of the terms of [`super::paths`], so a step updates
//! it cheaply. The sorted signatures determine all terms with at most one member, up to a permutation.
//!
//! A term with several members, such as a message from one to another, is a *link*. The links are hashed with each
//! member replaced by the rank of its signature. Members of equal rank need no order if exchanging them leaves the
//! links as they are. Otherwise their links are used to tell them apart, and only the remaining ties are permuted.
//! That hash is cached by the ranks and by one more sum, that of the links as they stand.

use std::ops::Range;

use super::paths::{Pairs, Role};
use super::{Arena, Heap, Id, Kind, mix, mix_pair};
use crate::stack::with_stack;

/// A set of members is a mask of this many bits.
const MAX_MEMBERS: usize = u64::BITS as usize;
/// The cache of the hashes of links has this many slots.
const N_SLOTS: usize = 1 << 16;

/// Disjoint sets of model values. The members are numbered set by set.
#[derive(Debug)]
pub(crate) struct Members {
    sets: Vec<Range<usize>>,
    values: Vec<Id>,
    /// The number of each model value that is a member.
    numbers: Vec<Option<usize>>,
}

impl Members {
    /// `None` unless the sets are disjoint, have only model values, and are not too large.
    pub(crate) fn new(n_model_values: usize, sets: &[&[Id]]) -> Option<Self> {
        let mut members = Self { sets: Vec::new(), values: Vec::new(), numbers: vec![None; n_model_values] };
        for set in sets.iter().filter(|it| it.len() > 1) {
            let first = members.values.len();
            for value in *set {
                if members.numbers[value.as_model_value()?].replace(members.values.len()).is_some() {
                    return None;
                }
                members.values.push(*value);
            }
            members.sets.push(first..members.values.len());
        }
        (members.values.len() <= MAX_MEMBERS).then_some(members)
    }

    pub(crate) fn n_permutations(&self) -> usize {
        self.sets.iter().flat_map(|set| 1..=set.len()).fold(1, usize::saturating_mul)
    }

    /// The maps for the sums: one that marks each member, one that marks none, and the identity. The first value
    /// of a set stands for its marked member, and the second for the others.
    pub(super) fn maps(&self) -> Vec<Vec<Id>> {
        let identity: Vec<Id> = (0..self.numbers.len()).map(Id::model_value).collect();
        let marking = |marked: usize| {
            let image = |(value, number): (&Id, &Option<usize>)| {
                let set = number.and_then(|number| self.sets.iter().find(|set| set.contains(&number)));
                set.map_or(*value, |set| self.values[set.start + usize::from(*number != Some(marked))])
            };
            identity.iter().zip(&self.numbers).map(image).collect()
        };
        (0..=self.values.len()).map(marking).chain([identity.clone()]).collect()
    }

    /// Takes the hashes of a term under the maps, and clears the last unless the term is a link.
    #[inline]
    pub(super) fn keep_only_links(hashes: &mut [u64]) {
        if let [marked @ .., unmarked, link] = hashes
            && marked.iter().filter(|it| *it != unmarked).count() < 2
        {
            *link = 0;
        }
    }

    #[inline]
    fn number(&self, value: Id) -> Option<usize> {
        self.numbers[value.as_model_value()?]
    }

    /// The members that occur in a value.
    fn within(&self, arena: &Arena, value: Id) -> u64 {
        match arena.entry(value) {
            None => self.number(value).map_or(0, |number| 1 << number),
            Some(_) if !arena.has_model_values(value) => 0,
            Some((_, words)) => with_stack(|| words.iter().fold(0, |all, it| all | self.within(arena, *it))),
        }
    }

    /// The fingerprint of a value in which each member is replaced by its color.
    #[inline]
    fn colored(&self, arena: &Arena, value: Id, colors: &[u64]) -> u64 {
        if value.is_in_arena() && arena.has_model_values(value) {
            return self.colored_entry(arena, value, colors);
        }
        self.number(value).map_or_else(|| arena.fingerprint(value), |number| colors[number])
    }

    fn colored_entry(&self, arena: &Arena, value: Id, colors: &[u64]) -> u64 {
        let (kind, words) = arena.entry(value).expect("the value is in the arena");
        with_stack(|| arena.combine(kind, words, |child| self.colored(arena, child, colors)))
    }
}

/// Computes the fingerprints of orbits for one thread.
#[derive(Default)]
pub(crate) struct Sorter {
    /// For the last sums: the rank of each member, the hash of the sorted signatures, and the key of the cache.
    ranks: Vec<u64>,
    signatures: u64,
    key: u64,
    /// A direct-mapped cache of keys with the hashes of their links.
    cache: Vec<(u64, u64)>,
    links: Links,
}

impl Sorter {
    /// The fingerprint of a state with these sums, unless its links must be read by [`Self::of_state`].
    #[inline]
    pub(crate) fn of_sums(&mut self, members: &Members, sums: &[u64]) -> Option<u64> {
        let link_sum = sums[members.values.len() + 1];
        self.ranks.clear();
        (self.signatures, self.key) = (0, link_sum);
        for set in &members.sets {
            let signatures = &sums[set.clone()];
            for (position, own) in signatures.iter().enumerate() {
                let rank = (set.start + signatures.iter().filter(|it| *it < own).count()) as u64;
                let n_tied = signatures[..position].iter().filter(|it| *it == own).count() as u64;
                self.signatures = self.signatures.wrapping_add(mix_pair(rank + n_tied, *own));
                self.key = self.key.wrapping_add(mix_pair((set.start + position + 1) as u64, rank));
                self.ranks.push(rank);
            }
        }

        if link_sum == 0 {
            return Some(self.fingerprint(0));
        }
        let (key, links) = self.cache.get(self.key as usize % N_SLOTS)?;
        (*key == self.key).then(|| self.fingerprint(*links))
    }

    /// The fingerprint of the state whose sums were given last. Each of its variables comes with its position and
    /// with the depth of its paths.
    pub(crate) fn of_state(
        &mut self,
        members: &Members,
        heap: &Heap,
        variables: impl Iterator<Item = (usize, Id, usize)>,
    ) -> u64 {
        self.links.all.clear();
        self.links.keys.clear();
        for (variable, value, depth) in variables {
            self.links.variable = variable as u64;
            self.links.add_value(members, heap, value, 0, depth);
        }

        let colors: Vec<u64> = self.ranks.iter().map(|rank| mix(!*rank)).collect();
        let mut labeling = Labeling { members, arena: &heap.arena, links: &self.links, twins: Vec::new() };
        labeling.find_twins(&colors);
        let links = labeling.hash(colors);

        self.cache.resize(N_SLOTS, (0, 0));
        self.cache[self.key as usize % N_SLOTS] = (self.key, links);
        self.fingerprint(links)
    }

    fn fingerprint(&self, links: u64) -> u64 {
        mix_pair(links, self.signatures).max(1)
    }
}

/// A term with several members.
struct Link {
    /// A hash of its variable and its role.
    kind: u64,
    /// The keys of its path, and then its value, in [`Links::keys`].
    keys: Range<usize>,
    members: u64,
}

/// The links of a state.
#[derive(Default)]
struct Links {
    all: Vec<Link>,
    keys: Vec<Id>,
    /// The path of the value that is being added.
    variable: u64,
    path: Vec<Id>,
}

impl Links {
    /// Adds the links of a value, whose path has these members. It divides the value into the same terms as
    /// [`super::PathHasher`] does.
    fn add_value(&mut self, members: &Members, heap: &Heap, value: Id, of_path: u64, depth: usize) {
        let arena = &heap.arena;
        if of_path.count_ones() < 2 && !arena.has_model_values(value) {
            return;
        }
        match arena.entry(value).filter(|_| self.path.len() < depth) {
            Some((Kind::Set, elements)) => {
                self.add_term(Role::Value, Id::EMPTY_SET, of_path);
                for element in elements {
                    self.add_term(Role::Element, *element, of_path | members.within(arena, *element));
                }
            }
            Some((Kind::Sequence | Kind::Function, _)) => {
                self.add_term(Role::Function, Id::TRUE, of_path);
                let mut pairs = Pairs::of(heap, value);
                while let Some((key, value)) = pairs.first(heap) {
                    self.path.push(key);
                    self.add_value(members, heap, value, of_path | members.within(arena, key), depth);
                    self.path.pop();
                    pairs.next += 1;
                }
            }
            _ => self.add_term(Role::Value, value, of_path | members.within(arena, value)),
        }
    }

    fn add_term(&mut self, role: Role, value: Id, members: u64) {
        if members.count_ones() > 1 {
            let first = self.keys.len();
            self.keys.extend_from_slice(&self.path);
            self.keys.push(value);
            let kind = mix_pair(self.variable, role as u64);
            self.all.push(Link { kind, keys: first..self.keys.len(), members });
        }
    }
}

/// The search for a hash of the links that does not depend on the names of the members.
struct Labeling<'a> {
    members: &'a Members,
    arena: &'a Arena,
    links: &'a Links,
    /// For each member, the first with which it can be exchanged.
    twins: Vec<usize>,
}

impl Labeling<'_> {
    /// The hash of the links that have one of these members.
    fn sum(&self, members: u64, colors: &[u64]) -> u64 {
        let hash = |link: &Link| {
            let keys = self.links.keys[link.keys.clone()].iter();
            keys.fold(link.kind, |hash, key| mix_pair(hash, self.members.colored(self.arena, *key, colors)))
        };
        self.links.all.iter().filter(|it| it.members & members != 0).map(hash).fold(0, u64::wrapping_add)
    }

    fn find_twins(&mut self, colors: &[u64]) {
        let mut names: Vec<u64> = self.members.values.iter().map(|it| self.arena.fingerprint(*it)).collect();
        for member in 0..colors.len() {
            let is_twin = |other: &usize| {
                if self.twins[*other] != *other || colors[*other] != colors[member] {
                    return false;
                }
                let both = 1 << member | 1 << *other;
                let before = self.sum(both, &names);
                names.swap(member, *other);
                let after = self.sum(both, &names);
                names.swap(member, *other);
                before == after
            };
            let twin = (0..member).find(is_twin).unwrap_or(member);
            self.twins.push(twin);
        }
    }

    /// The members that share their color with one for which they cannot be exchanged.
    fn tied(&self, colors: &[u64]) -> Vec<usize> {
        let are_tied = |a: usize, b: usize| colors[a] == colors[b] && self.twins[a] != self.twins[b];
        (0..colors.len()).filter(|a| (0..colors.len()).any(|b| are_tied(*a, b))).collect()
    }

    fn hash(&self, mut colors: Vec<u64>) -> u64 {
        loop {
            let tied = self.tied(&colors);
            if tied.is_empty() {
                // Members of one color are twins, so any order of them gives the same hash.
                let n_earlier =
                    |member: usize| colors[..member].iter().filter(|it| **it == colors[member]).count();
                let distinct = (0..colors.len()).map(|it| mix_pair(colors[it], n_earlier(it) as u64));
                return self.sum(u64::MAX, &distinct.collect::<Vec<_>>());
            }
            if !self.refine(&tied, &mut colors) {
                return self.break_tie(&tied, &colors);
            }
        }
    }

    /// Mixes the links of each tied member into its color. Returns whether that has told any apart.
    fn refine(&self, tied: &[usize], colors: &mut [u64]) -> bool {
        let mut old = colors.to_vec();
        for member in tied.iter().copied() {
            old[member] = !old[member];
            colors[member] = mix_pair(old[member], self.sum(1 << member, &old));
            old[member] = !old[member];
        }
        tied.iter().any(|a| tied.iter().any(|b| old[*a] == old[*b] && colors[*a] != colors[*b]))
    }

    /// Singles out each tied member of the least color in turn, but only one of any twins.
    fn break_tie(&self, tied: &[usize], colors: &[u64]) -> u64 {
        let color = tied.iter().map(|it| colors[*it]).min();
        let mut done = 0_u64;
        let mut least = u64::MAX;
        let mut greatest = 0;
        for member in tied.iter().copied().filter(|it| Some(colors[*it]) == color) {
            if done >> self.twins[member] & 1 == 0 {
                done |= 1 << self.twins[member];
                let mut colors = colors.to_vec();
                colors[member] = mix(!colors[member]);
                let hash = self.hash(colors);
                (least, greatest) = (least.min(hash), greatest.max(hash));
            }
        }
        least ^ mix(greatest)
    }
}
