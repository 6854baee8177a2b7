//! Interned (hash-consed) values: each value is stored once and known by a 32-bit [`Id`], so two values are
//! equal exactly if their ids are.
//!
//! Booleans, small integers, model values and the module's strings are encoded in the id itself. Any other
//! value is an *entry* of the [`Arena`], one vector of 32-bit *words*, and its id holds the entry's offset.
//! An entry is a header followed by the ids of its *children*: `{1, <<2>>}` has the children `1` and `<<2>>`.
//! To build a value, push its children onto [`Heap::stack`] and call [`Heap::finish`], which returns the
//! existing entry if there is one.
//!
//! Each search thread has a heap of its own, so an id means nothing to another thread. A *fingerprint*, a
//! 64-bit hash of a value, is the same in all heaps.
//!
//! Invariant: sets and domains are sorted in TLC's order without duplicates, and a function on `1..n` is a
//! sequence.

mod canonical;
mod collect;
mod convert;
mod functions;
mod paths;
mod sets;
mod symmetry;
mod trees;

use std::cmp::Ordering;
use std::sync::Arc;

use indexmap::IndexSet;

pub(crate) use self::canonical::{Members, Sorter};
pub(crate) use self::paths::PathHasher;
pub(crate) use self::symmetry::{OrbitHash, Symmetry};
use self::trees::Flattened;
pub(crate) use self::trees::Tree;

/// The number of words from which building a value counts as work of its own, and how many of them take as long as a
/// step. Otherwise a search whose values grow with its depth would run far beyond its budget.
const LARGE_VALUE: usize = 64;
const WORDS_PER_STEP: usize = 8;

/// A value in some [`Heap`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Id(pub(crate) u32);

// The first id of each kind of value. Outside the arena, ids are in the same order as their values.
const MODEL_VALUES: u32 = 1;
const STRINGS: u32 = 0x1000_0000;
const BOOLEANS: u32 = 0x2000_0000;
const INTEGERS: u32 = 0x4000_0000;
const ZERO: i64 = 0x6000_0000;
const ARENA: u32 = 0x8000_0000;

/// The words of an entry before its children: one for the kind and the length, two for the fingerprint, and
/// one that [`symmetry`] and [`collect`] use.
const HEADER: usize = 4;
/// The most words of an arena, so that lengths fit into headers. Offsets may be twice as large, which leaves
/// room for the growth between two checks. A search moves its queue to disk before it gets there.
pub(crate) const MAX_WORDS: usize = 1 << 29;
/// The first size of the interning table.
const MIN_SLOTS: usize = 1024;

impl Id {
    /// No value: a variable that is not assigned yet.
    pub(crate) const UNSET: Self = Self(0);
    pub(crate) const FALSE: Self = Self(BOOLEANS);
    pub(crate) const TRUE: Self = Self(BOOLEANS + 1);
    /// Every heap interns this first.
    pub(crate) const EMPTY_SET: Self = Self(ARENA);

    #[inline]
    pub(crate) fn bool(truth: bool) -> Self {
        Self(BOOLEANS + u32::from(truth))
    }

    /// A position or a length.
    #[inline]
    pub(crate) fn count(n: usize) -> Self {
        Self(ZERO as u32 + n as u32)
    }

    pub(crate) fn model_value(index: usize) -> Self {
        Self(MODEL_VALUES + index as u32)
    }

    #[inline]
    pub(crate) fn as_model_value(self) -> Option<usize> {
        (MODEL_VALUES..STRINGS).contains(&self.0).then(|| (self.0 - MODEL_VALUES) as usize)
    }

    #[inline]
    pub(crate) fn as_small_int(self) -> Option<i64> {
        (self.0 >> 30 == 1).then(|| i64::from(self.0) - ZERO)
    }

    #[inline]
    pub(crate) fn is_in_arena(self) -> bool {
        self.0 >= ARENA
    }

    #[inline]
    fn offset(self) -> usize {
        (self.0 - ARENA) as usize
    }
}

/// The representation of an arena entry. Each variant names the words after the header.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    /// The elements.
    Set,
    /// The values.
    Sequence,
    /// The domain, then the values.
    Function,
    /// The two halves of an `i64`.
    BigInt,
    /// The characters of a string that was computed.
    Text,
    /// The characters of a [`crate::Value::Symbolic`].
    Symbolic,
    /// The root of a [`Tree`].
    Tree,
}

impl Kind {
    #[inline]
    fn of_header(header: Id) -> Self {
        match header.0 & 7 {
            0 => Self::Set,
            1 => Self::Sequence,
            2 => Self::Function,
            3 => Self::BigInt,
            4 => Self::Text,
            5 => Self::Symbolic,
            _ => Self::Tree,
        }
    }

    /// The fingerprint of an entry from the combination of its words.
    #[inline]
    fn seal(self, combined: u64) -> u64 {
        mix_pair(mix(self as u64 + 1), combined)
    }

    /// Whether the words of the entry are ids.
    fn has_children(self) -> bool {
        self.is_flat_container() || self == Self::Tree
    }

    /// Whether the words of the entry are its items, after a domain if it has one.
    fn is_flat_container(self) -> bool {
        matches!(self, Self::Set | Self::Sequence | Self::Function)
    }
}

/// The kinds of value that TLC distinguishes, in the order in which they are sorted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Class {
    ModelValue,
    String,
    Bool,
    Int,
    Function,
    Set,
    Symbolic,
}

/// The names of the model values and the strings of a module, in TLC's order.
#[derive(Debug, Default)]
pub(crate) struct Symbols {
    pub(crate) model_values: IndexSet<String>,
    pub(crate) strings: IndexSet<String>,
    /// The value of `IOEnv`.
    pub(crate) environment: Vec<(String, String)>,
    /// See [`crate::Settings::compares_parts`].
    pub(crate) compares_parts: bool,
}

impl Symbols {
    /// The `a` of a model value `a_1`, if such prefixes are types.
    pub(crate) fn type_prefix(&self, id: Id) -> Option<u8> {
        let [prefix, b'_', _, ..] = self.model_values[id.as_model_value()?].as_bytes() else { return None };
        self.compares_parts.then_some(*prefix)
    }
}

/// The entries of a heap, for reading.
#[derive(Clone, Debug, Default)]
pub(crate) struct Arena {
    pub(crate) words: Vec<Id>,
    flattened: Flattened,
    /// Selects one of many independent functions for the fingerprints.
    pub(crate) seed: u64,
}

/// An arena with its interning table.
#[derive(Clone, Debug)]
pub(crate) struct Heap {
    pub(crate) arena: Arena,
    /// The interning table, with linear probing. A slot has a hash in its upper half and an id in the lower.
    table: Vec<u64>,
    n_entries: usize,
    /// A value with more items is stored as a [`Tree`].
    max_flat: usize,
    /// The items of the values under construction, innermost last.
    pub(crate) stack: Vec<Id>,
    /// Fingerprints of values under each permutation; see [`Symmetry`].
    permuted: Vec<u64>,
    /// The permuted values themselves, as far as a `VIEW` has needed them.
    images: Vec<Id>,
    pub(crate) symbols: Arc<Symbols>,
}

/// The finalizer of `SplitMix64`: a bijection with full avalanche.
#[inline]
pub(crate) fn mix(mut x: u64) -> u64 {
    x = (x ^ (x >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    x = (x ^ (x >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    x ^ (x >> 31)
}

pub(crate) const GOLDEN: u64 = 0x9e37_79b9_7f4a_7c15;

/// Hashes an ordered pair of fingerprints.
#[inline]
pub(crate) fn mix_pair(first: u64, second: u64) -> u64 {
    mix(first.wrapping_mul(GOLDEN).wrapping_add(second))
}

/// One step of a fast hash for table positions; its upper half is the good one.
#[inline]
pub(crate) fn hash_step(hash: u64, word: Id) -> u64 {
    (hash.rotate_left(23) ^ u64::from(word.0)).wrapping_mul(GOLDEN)
}

/// The 32-bit hash under which an entry is interned.
#[inline]
fn hash_words(kind: Kind, words: &[Id]) -> u64 {
    words.iter().fold(GOLDEN + kind as u64, |hash, word| hash_step(hash, *word)) >> 32
}

impl Arena {
    /// The arena that has these words, and no trees.
    pub(crate) fn of_words(words: Vec<Id>) -> Self {
        Self { words, ..Self::default() }
    }

    /// The kind and the words of an arena entry.
    #[inline]
    pub(crate) fn entry(&self, id: Id) -> Option<(Kind, &[Id])> {
        let offset = id.0.checked_sub(ARENA)? as usize;
        let header = self.words[offset];
        Some((Kind::of_header(header), &self.words[offset + HEADER..][..(header.0 >> 3) as usize]))
    }

    #[expect(clippy::inline_always, reason = "it is part of every access to a value")]
    #[inline(always)]
    fn words_of(&self, id: Id, kind: Kind) -> Option<&[Id]> {
        let offset = id.0.checked_sub(ARENA)? as usize;
        let header = self.words[offset].0;
        (header & 7 == kind as u32).then(|| &self.words[offset + HEADER..][..(header >> 3) as usize])
    }

    #[expect(clippy::inline_always, reason = "it is part of every application of a function")]
    #[inline(always)]
    pub(crate) fn flat_set(&self, id: Id) -> Option<&[Id]> {
        self.words_of(id, Kind::Set)
    }

    /// The elements of a set. For a tree, the first call takes linear time.
    #[inline]
    pub(crate) fn set(&self, id: Id) -> Option<&[Id]> {
        self.flat_set(id).or_else(|| self.flattened_items(id, Kind::Set))
    }

    #[inline]
    pub(crate) fn is_set(&self, id: Id) -> bool {
        self.flat_set(id).is_some() || self.kind_of_tree(id) == Some(Kind::Set)
    }

    #[inline]
    pub(crate) fn is_sequence(&self, id: Id) -> bool {
        self.words_of(id, Kind::Sequence).is_some() || self.kind_of_tree(id) == Some(Kind::Sequence)
    }

    /// The items of a sequence. For a tree, the first call takes linear time.
    #[inline]
    pub(crate) fn sequence(&self, id: Id) -> Option<&[Id]> {
        self.words_of(id, Kind::Sequence).or_else(|| self.flattened_items(id, Kind::Sequence))
    }

    /// [`Self::item_positions`] of a set that is not a tree.
    #[inline]
    pub(crate) fn flat_set_positions(&self, id: Id) -> Option<std::ops::Range<usize>> {
        let n_items = self.flat_set(id)?.len();
        Some(id.offset() + HEADER..id.offset() + HEADER + n_items)
    }

    /// The positions of the elements of a set, or the values of a function, for [`Arena::word`].
    #[inline]
    pub(crate) fn item_positions(&self, id: Id) -> std::ops::Range<usize> {
        let Some((kind, words)) = self.entry(id) else { return 0..0 };
        if kind == Kind::Tree {
            return self.positions_in_tree(id);
        }
        let start = id.offset() + HEADER;
        start + usize::from(kind == Kind::Function)..start + words.len()
    }

    #[inline]
    pub(crate) fn word(&self, position: usize) -> Id {
        self.words.get(position).copied().unwrap_or_else(|| self.word_in_tree(position))
    }

    #[inline]
    pub(crate) fn int(&self, id: Id) -> Option<i64> {
        id.as_small_int().or_else(|| self.big_int(id))
    }

    #[cold]
    fn big_int(&self, id: Id) -> Option<i64> {
        let halves = self.words_of(id, Kind::BigInt)?;
        Some((u64::from(halves[0].0) << 32 | u64::from(halves[1].0)).cast_signed())
    }

    #[inline]
    pub(crate) fn class(&self, id: Id) -> Class {
        match id.0 >> 28 {
            0 => Class::ModelValue,
            1 => Class::String,
            2 | 3 => Class::Bool,
            4..8 => Class::Int,
            _ => match Kind::of_header(self.words[id.offset()]) {
                Kind::Set => Class::Set,
                Kind::Tree if self.is_set(id) => Class::Set,
                Kind::Sequence | Kind::Function | Kind::Tree => Class::Function,
                Kind::BigInt => Class::Int,
                Kind::Text => Class::String,
                Kind::Symbolic => Class::Symbolic,
            },
        }
    }

    /// A 64-bit hash of the value that does not depend on the heap.
    #[inline]
    pub(crate) fn fingerprint(&self, id: Id) -> u64 {
        if id.is_in_arena() {
            let words = &self.words[id.offset()..][..3];
            u64::from(words[1].0) << 32 | u64::from(words[2].0)
        } else {
            mix(u64::from(id.0).wrapping_add(GOLDEN) ^ self.seed)
        }
    }

    /// Combines the fingerprints of the children of an entry. Sets and functions sum over their items, so
    /// that the fingerprint of a permuted value can be computed without sorting it.
    fn combine(&self, kind: Kind, words: &[Id], of: impl Fn(Id) -> u64) -> u64 {
        let sum = match kind {
            Kind::Set => words.iter().fold(0, |sum: u64, item| sum.wrapping_add(of(*item))),
            Kind::Sequence | Kind::Tree => words.iter().fold(0, |hash, item| mix_pair(hash, of(*item))),
            Kind::Function => {
                let pairs = self.flat_set(words[0]).unwrap_or_default().iter().zip(&words[1..]);
                pairs.fold(0, |sum: u64, (key, value)| sum.wrapping_add(mix_pair(of(*key), of(*value))))
            }
            Kind::BigInt | Kind::Text | Kind::Symbolic => {
                words.iter().fold(1, |hash, word| mix_pair(hash, u64::from(word.0)))
            }
        };
        kind.seal(sum)
    }

    /// TLC's order: sets and functions by size first, then domains, then items.
    #[inline]
    pub(crate) fn compare(&self, a: Id, b: Id) -> Ordering {
        if a == b || !(a.is_in_arena() || b.is_in_arena()) { a.cmp(&b) } else { self.compare_entries(a, b) }
    }

    fn compare_entries(&self, mut a: Id, mut b: Id) -> Ordering {
        // Equal children have equal ids, so only the first differing pair is visited.
        while a.is_in_arena() || b.is_in_arena() {
            let (left, right) = match (self.entry(a), self.entry(b)) {
                (Some((kind, left)), Some((other, right))) if kind == other && kind.is_flat_container() => {
                    (left, right)
                }
                _ => return self.compare_mixed(a, b),
            };
            match left.iter().zip(right).find(|(x, y)| x != y) {
                Some((x, y)) if left.len() == right.len() => (a, b) = (*x, *y),
                _ => return left.len().cmp(&right.len()),
            }
        }
        a.cmp(&b)
    }

    /// The innermost parts at which two different values first differ, as long as their sizes and domains
    /// agree.
    pub(crate) fn first_difference(&self, mut a: Id, mut b: Id) -> (Id, Id) {
        while let (Some((kind, left)), Some((other, right))) = (self.entry(a), self.entry(b))
            && kind == other
            && kind.is_flat_container()
            && left.len() == right.len()
            && (kind != Kind::Function || left[0] == right[0])
            && let Some((x, y)) = left.iter().zip(right).find(|(x, y)| x != y)
        {
            (a, b) = (*x, *y);
        }
        (a, b)
    }

    #[cold]
    fn compare_mixed(&self, a: Id, b: Id) -> Ordering {
        let class = self.class(a);
        class.cmp(&self.class(b)).then_with(|| match class {
            Class::Int => self.int(a).cmp(&self.int(b)),
            Class::Function => {
                let (left, right) = (self.pairs(a), self.pairs(b));
                let keys = left.iter().zip(&right).map(|(x, y)| self.compare(x.0, y.0));
                let values = left.iter().zip(&right).map(|(x, y)| self.compare(x.1, y.1));
                left.len().cmp(&right.len()).then_with(|| first_unequal(keys.chain(values)))
            }
            Class::Set => self.size(a).cmp(&self.size(b)).then_with(|| {
                let [left, right] = [a, b].map(|set| self.set(set).unwrap_or_default());
                first_unequal(left.iter().zip(right).map(|(x, y)| self.compare(*x, *y)))
            }),
            Class::ModelValue | Class::String | Class::Bool | Class::Symbolic => {
                self.entry(a).map(|entry| entry.1).cmp(&self.entry(b).map(|entry| entry.1))
            }
        })
    }

    /// The position of a value among sorted items.
    #[expect(clippy::inline_always, reason = "a call costs more than the search of a record's fields")]
    #[inline(always)]
    pub(crate) fn position(&self, items: &[Id], item: Id) -> Option<usize> {
        if items.len() <= if item.is_in_arena() { 96 } else { 12 } {
            items.iter().position(|known| *known == item)
        } else {
            self.search(items, item)
        }
    }

    #[inline(never)]
    fn search(&self, items: &[Id], item: Id) -> Option<usize> {
        items.binary_search_by(|known| self.compare(*known, item)).ok()
    }
}

impl Heap {
    pub(crate) fn new(symbols: Arc<Symbols>) -> Self {
        let (arena, stack, permuted, images) = Default::default();
        let (table, max_flat) = (vec![0; MIN_SLOTS], usize::MAX);
        let mut heap = Self { arena, table, n_entries: 0, max_flat, stack, permuted, images, symbols };
        heap.finish(Kind::Set, 0);
        heap
    }

    pub(crate) fn n_words(&self) -> usize {
        self.arena.words.len() + self.stack.len()
    }

    pub(crate) fn n_bytes(&self) -> usize {
        self.n_value_bytes() + 8 * self.table.len()
    }

    /// The memory that its entries account for. Unlike [`Self::n_bytes`], it shrinks in a collection.
    pub(crate) fn n_used_bytes(&self) -> usize {
        self.n_value_bytes() + 16 * self.n_entries
    }

    fn n_value_bytes(&self) -> usize {
        4 * (self.n_words() + self.images.len()) + 8 * self.permuted.len() + self.arena.flattened.n_bytes()
    }

    /// Computes all fingerprints anew, with another seed. None may be cached under a symmetry yet.
    pub(crate) fn reseed(&mut self, seed: u64) {
        let arena = &mut self.arena;
        let mut offset = 0;
        if std::mem::replace(&mut arena.seed, seed) == seed {
            return;
        }
        while offset < arena.words.len() {
            let (kind, words) = arena.entry(Id(ARENA + offset as u32)).expect("an offset is in the arena");
            let fingerprint = arena.combine(kind, words, |child| arena.fingerprint(child));
            let end = offset + HEADER + words.len();
            arena.words[offset + 1] = Id((fingerprint >> 32) as u32);
            arena.words[offset + 2] = Id(fingerprint as u32);
            offset = end;
        }
    }

    /// Adds an entry of the interning table that is not there yet.
    fn add_to_table(&mut self, entry: u64) {
        let last_slot = self.table.len() - 1;
        let mut slot = (entry >> 32) as usize & last_slot;
        while self.table[slot] != 0 {
            slot = (slot + 1) & last_slot;
        }
        self.table[slot] = entry;
    }

    fn resize_table(&mut self, n_slots: usize) {
        let old = std::mem::replace(&mut self.table, vec![0; n_slots]);
        old.into_iter().filter(|entry| *entry != 0).for_each(|entry| self.add_to_table(entry));
    }

    /// Interns the words that were pushed since the stack had the length `mark`, and pops them.
    #[inline]
    pub(crate) fn finish(&mut self, kind: Kind, mark: usize) -> Id {
        let words = &self.stack[mark..];
        if words.len() >= LARGE_VALUE {
            budget::Work::CompiledStep.charge((words.len() / WORDS_PER_STEP) as u64);
        }
        let hash = hash_words(kind, words);
        let last_slot = self.table.len() - 1;
        let mut slot = hash as usize & last_slot;
        let id = loop {
            let entry = self.table[slot];
            if entry == 0 {
                break self.insert(kind, mark, hash, slot);
            }
            let id = Id(entry as u32);
            let is_same =
                |known: &[Id]| known.len() == words.len() && known.iter().zip(words).all(|(a, b)| a == b);
            if entry >> 32 == hash && self.arena.words_of(id, kind).is_some_and(is_same) {
                break id;
            }
            slot = (slot + 1) & last_slot;
        };
        self.stack.truncate(mark);
        id
    }

    #[inline(never)]
    fn insert(&mut self, kind: Kind, mark: usize, hash: u64, slot: usize) -> Id {
        if self.stack.len() - mark > self.max_flat
            && let Some(tree) = self.pack(kind, mark)
        {
            return tree;
        }

        let (words, arena) = (&self.stack[mark..], &mut self.arena);
        let fingerprint = arena.combine(kind, words, |child| arena.fingerprint(child));
        let is_movable = kind.has_children() && words.iter().any(|child| arena.has_model_values(*child));
        let id = Id(ARENA + arena.words.len() as u32);
        let header = (words.len() as u32) << 3 | kind as u32;
        arena
            .words
            .extend([header, (fingerprint >> 32) as u32, fingerprint as u32, u32::from(is_movable)].map(Id));
        arena.words.extend_from_slice(words);
        self.table[slot] = hash << 32 | u64::from(id.0);
        self.n_entries += 1;
        if self.n_entries * 3 > self.table.len() * 2 {
            self.resize_table(2 * self.table.len());
        }
        id
    }

    /// Interns an entry with these words.
    pub(crate) fn intern(&mut self, kind: Kind, words: impl IntoIterator<Item = Id>) -> Id {
        let mark = self.stack.len();
        self.stack.extend(words);
        self.finish(kind, mark)
    }

    #[inline]
    pub(crate) fn int(&mut self, number: i64) -> Id {
        if (i64::from(INTEGERS) - ZERO..i64::from(ARENA) - ZERO).contains(&number) {
            Id((number + ZERO) as u32)
        } else {
            self.big_int(number)
        }
    }

    #[cold]
    fn big_int(&mut self, number: i64) -> Id {
        self.intern(Kind::BigInt, [Id((number >> 32) as u32), Id(number as u32)])
    }

    pub(crate) fn string(&mut self, text: &str) -> Id {
        match self.symbols.strings.get_index_of(text) {
            Some(index) => Id(STRINGS + index as u32),
            None => self.intern(Kind::Text, text.chars().map(|c| Id(c.into()))),
        }
    }

    /// The strings that were computed, in that order.
    pub(crate) fn computed_strings(&self) -> Vec<String> {
        let (mut found, mut offset) = (Vec::new(), 0);
        while offset < self.arena.words.len() {
            let id = Id(ARENA + offset as u32);
            found.extend(self.arena.words_of(id, Kind::Text).map(characters));
            offset += HEADER + self.arena.entry(id).map_or(0, |(_, words)| words.len());
        }
        found
    }

    /// The text of a string.
    pub(crate) fn text(&self, id: Id) -> Option<String> {
        if (STRINGS..BOOLEANS).contains(&id.0) {
            return self.symbols.strings.get_index((id.0 - STRINGS) as usize).cloned();
        }
        self.arena.words_of(id, Kind::Text).map(characters)
    }
}

fn first_unequal(mut orders: impl Iterator<Item = Ordering>) -> Ordering {
    orders.find(|order| order.is_ne()).unwrap_or(Ordering::Equal)
}

fn characters(words: &[Id]) -> String {
    words.iter().filter_map(|word| char::from_u32(word.0)).collect()
}
