//! One thread's copy of a layout's dictionary, with which it converts between values and rows.
//!
//! Invariant: every codec of a layout assigns the same bits, because it registers the same entries in the
//! same order.

use std::sync::{Arc, Weak};

use super::layout::{Collection, Dictionary, Layout, Place, Shape};
use super::{Learned, Retreat, Rows, Set};
use crate::fingerprint::Sums;
use crate::heap::{Class, Heap, Id, Kind, PathHasher};

/// With more facts, copying rows costs more than the facts save.
const MAX_FACTS: usize = 4096;

pub(crate) struct Codec {
    /// The plan and the queued rows keep it alive.
    layout: Weak<Layout>,
    pub(super) places: Arc<[Place]>,
    /// One for each place.
    pub(super) columns: Vec<Column>,
    hasher: PathHasher,
    /// The entries of the dictionary that are registered, and how many of them are facts.
    n_entries: usize,
    n_facts: usize,
    n_bits: usize,
}

/// The encoding of one place.
#[derive(Default)]
pub(super) struct Column {
    /// The values of a slot by their *codes*, the keys of the facts, or the domain of a split place.
    pub(super) keys: Set<Id>,
    /// The fields that hold a code, from its lowest bits. A slot that runs out of codes gets another.
    pub(super) fields: Vec<Field>,
    pub(super) facts: Vec<Fact>,
    pub(super) facts_of_key: Vec<Vec<usize>>,
    /// The facts in TLC's order of their keys.
    pub(super) sorted_facts: Vec<usize>,
    /// The sums of a row to which the place adds, and the terms of each code or fact.
    pub(super) sums: std::ops::Range<usize>,
    pub(super) hashes: Vec<u64>,
}

/// Consecutive bits within one word of a row.
#[derive(Clone, Copy)]
pub(super) struct Field {
    pub(super) word: usize,
    pub(super) shift: u32,
    pub(super) n_bits: u32,
}

#[derive(Clone, Copy)]
pub(super) struct Fact {
    pub(super) key: Id,
    pub(super) value: Id,
    pub(super) bit: Field,
}

impl Field {
    #[inline]
    pub(super) fn mask(self) -> u64 {
        (1 << self.n_bits) - 1
    }

    #[inline]
    fn read(self, row: &[u64]) -> usize {
        row.get(self.word).map_or(0, |word| word >> self.shift & self.mask()) as usize
    }

    #[inline]
    fn write(self, row: &mut [u64], bits: usize) {
        row[self.word] =
            row[self.word] & !(self.mask() << self.shift) | (bits as u64 & self.mask()) << self.shift;
    }
}

impl Column {
    #[inline]
    pub(super) fn code(&self, row: &[u64]) -> usize {
        self.fields.iter().rev().fold(0, |code, field| code << field.n_bits | field.read(row))
    }

    #[inline]
    pub(super) fn set_code(&self, row: &mut [u64], mut code: usize) {
        for field in &self.fields {
            field.write(row, code);
            code >>= field.n_bits;
        }
    }

    /// The code of a slot's value, or the number of a fact.
    #[inline]
    fn find(&self, key: Id, value: Id) -> Option<usize> {
        let code = self.keys.get_index_of(&key)?;
        self.facts_of_key
            .get(code)
            .map_or(Some(code), |all| all.iter().copied().find(|it| self.facts[*it].value == value))
    }
}

impl Codec {
    pub(crate) fn new(layout: &Arc<Layout>, heap: &mut Heap, sums: &Sums) -> Self {
        let (hasher, n_bits) = (sums.hasher.clone(), 64 * sums.len());
        let mut codec = Self {
            layout: Arc::downgrade(layout),
            places: Arc::clone(&layout.places),
            columns: Vec::new(),
            hasher,
            n_entries: 0,
            n_facts: 0,
            n_bits,
        };

        for place in layout.places.iter() {
            let sums = sums.offsets[place.variable].map_or(0..0, |first| first..first + sums.hasher.n_maps);
            let mut column = Column { sums, ..Column::default() };
            match place.shape {
                Shape::Split(mut domain, _) => {
                    heap.adopt(&layout.dictionary().heap.arena, [&mut domain]);
                    column.keys.insert(domain);
                }
                Shape::Slot { n_bits } => column.fields.push(codec.new_field(n_bits)),
                Shape::Facts(_) => {}
            }
            codec.columns.push(column);
        }
        codec
    }

    pub(crate) fn is_for(&self, layout: &Layout) -> bool {
        Arc::ptr_eq(&self.places, &layout.places)
    }

    pub(crate) fn is_needed(&self) -> bool {
        self.layout.strong_count() > 0
    }

    fn layout(&self) -> Arc<Layout> {
        self.layout.upgrade().expect("the layout is in use")
    }

    /// The words that a row needs.
    #[inline]
    pub(crate) fn width(&self) -> usize {
        self.n_bits.div_ceil(64).max(1)
    }

    /// Its memory outside the heap.
    pub(crate) fn n_bytes(&self) -> usize {
        2 * self.n_entries * (24 + 8 * self.hasher.n_maps)
    }

    fn new_field(&mut self, n_bits: u32) -> Field {
        if self.n_bits % 64 + n_bits as usize > 64 {
            self.n_bits = self.n_bits.next_multiple_of(64);
        }
        let field = Field { word: self.n_bits / 64, shift: (self.n_bits % 64) as u32, n_bits };
        self.n_bits += n_bits as usize;
        field
    }

    /// Registers the entries that other threads have added, so that their rows can be read.
    pub(crate) fn update(&mut self, heap: &mut Heap) {
        let entries = self.new_entries(&self.layout().dictionary(), heap);
        for (place, key, value) in entries {
            self.register(heap, place, key, value);
        }
    }

    fn new_entries(&self, dictionary: &Dictionary, heap: &mut Heap) -> Vec<(usize, Id, Id)> {
        let mut entries: Vec<_> = dictionary.entries[self.n_entries..].iter().copied().collect();
        heap.adopt(&dictionary.heap.arena, entries.iter_mut().flat_map(|(_, key, value)| [key, value]));
        entries
    }

    /// The code of a slot's value, given as a key with the value `TRUE`, or the number of a fact.
    #[inline]
    pub(super) fn number(&mut self, heap: &mut Heap, place: usize, key: Id, value: Id) -> Learned<usize> {
        self.columns[place].find(key, value).map_or_else(|| self.add_entry(heap, place, key, value), Ok)
    }

    #[cold]
    fn add_entry(&mut self, heap: &mut Heap, place: usize, key: Id, value: Id) -> Learned<usize> {
        if self.n_facts > MAX_FACTS {
            let largest = (0..self.columns.len()).max_by_key(|it| self.columns[*it].facts.len());
            return Err(self.misfit(largest.unwrap_or(place)));
        }

        let layout = self.layout();
        let (mut dictionary, mut shared) = (layout.dictionary(), [key, value]);
        let mut entries = self.new_entries(&dictionary, heap);
        dictionary.heap.adopt(&heap.arena, &mut shared);
        if dictionary.entries.insert((place, shared[0], shared[1])) {
            entries.push((place, key, value));
        }
        drop(dictionary);

        for (place, key, value) in entries {
            self.register(heap, place, key, value);
        }
        Ok(self.columns[place].find(key, value).expect("the entry is registered"))
    }

    fn register(&mut self, heap: &mut Heap, place: usize, key: Id, value: Id) {
        self.n_entries += 1;
        self.add_hashes(heap, place, key, value);
        let code = self.columns[place].keys.insert_full(key).0;

        if let Shape::Slot { .. } = self.places[place].shape {
            let n_bits: u32 = self.columns[place].fields.iter().map(|it| it.n_bits).sum();
            if code >> n_bits != 0 {
                let field = self.new_field(n_bits.clamp(3, 8));
                self.columns[place].fields.push(field);
            }
            return;
        }

        let bit = self.new_field(1);
        let Column { keys, facts, facts_of_key, sorted_facts, .. } = &mut self.columns[place];
        let rank = sorted_facts.partition_point(|it| heap.arena.compare(facts[*it].key, key).is_le());
        sorted_facts.insert(rank, facts.len());
        facts_of_key.resize(keys.len(), Vec::new());
        facts_of_key[code].push(facts.len());
        facts.push(Fact { key, value, bit });
        self.n_facts += 1;
    }

    fn add_hashes(&mut self, heap: &mut Heap, place: usize, key: Id, value: Id) {
        if self.columns[place].sums.is_empty() {
            return;
        }
        self.go_to(heap, place);
        let Column { hashes, keys, .. } = &mut self.columns[place];
        let start = hashes.len();
        hashes.resize(start + self.hasher.n_maps, 0);

        let (earlier, sums) = hashes.split_at_mut(start);
        match self.places[place].shape {
            Shape::Facts(Collection::Set) => self.hasher.add_element(heap, key, sums),
            Shape::Facts(Collection::Function) => {
                self.hasher.descend(heap, key);
                self.hasher.replace(heap, Id::UNSET, value, sums);
            }
            _ => {
                // The last value is likely to be similar.
                if start > 0 {
                    sums.copy_from_slice(&earlier[start - sums.len()..]);
                }
                self.hasher.replace(heap, keys.last().copied().unwrap_or(Id::UNSET), key, sums);
            }
        }
    }

    /// Makes a place the hasher's current path.
    fn go_to(&mut self, heap: &mut Heap, place: usize) {
        let Some((parent, position)) = self.places[place].parent else { return self.hasher.start(place) };
        self.go_to(heap, parent);
        let key = heap.arena.set(self.domain(parent)).unwrap_or_default()[position];
        self.hasher.descend(heap, key);
    }

    /// The domain of a split place.
    pub(super) fn domain(&self, place: usize) -> Id {
        self.columns[place].keys[0]
    }

    pub(super) fn misfit(&self, place: usize) -> Retreat {
        Retreat::Misfit(self.places[place].misfit)
    }

    /// Adds a row for each state. Each is derived from the one before.
    pub(crate) fn encode(
        &mut self,
        heap: &mut Heap,
        sums: &mut Sums,
        states: &[Id],
        rows: &mut Rows,
    ) -> Learned<()> {
        let unset = vec![Id::UNSET; sums.offsets.len()];
        let (mut last, mut row) = (&unset[..], vec![0; self.width()]);
        for state in states.chunks_exact(unset.len()) {
            for (variable, (old, new)) in last.iter().zip(state).enumerate() {
                self.replace(heap, variable, *old, *new, &mut row)?;
            }

            let total = sums.rebase(heap, state);
            row[..total.len()].copy_from_slice(total);
            rows.extend(&row, row.len());
            last = state;
        }
        Ok(())
    }

    fn replace(
        &mut self,
        heap: &mut Heap,
        place: usize,
        old: Id,
        new: Id,
        row: &mut Vec<u64>,
    ) -> Learned<()> {
        match &self.places[place].shape {
            _ if old == new => {}
            Shape::Split(..) if !heap.arena.has_domain(new, self.domain(place)) => {
                return Err(self.misfit(place));
            }
            Shape::Split(_, children) => {
                let mut before = heap.arena.item_positions(old);
                for (child, position) in children.clone().zip(heap.arena.item_positions(new)) {
                    let old = before.next().map_or(Id::UNSET, |it| heap.arena.word(it));
                    self.replace(heap, child, old, heap.arena.word(position), row)?;
                }
            }
            Shape::Slot { .. } => {
                let code = self.number(heap, place, new, Id::TRUE)?;
                row.resize(self.width(), 0);
                self.columns[place].set_code(row, code);
            }
            Shape::Facts(kind) => {
                let (old, new) = (
                    kind.entries(heap, old).unwrap_or_default(),
                    kind.entries(heap, new).ok_or(self.misfit(place))?,
                );
                let n_same = old.iter().zip(&new).take_while(|(a, b)| a == b).count();
                for (entries, bit) in [(old, 0), (new, 1)] {
                    for (key, value) in &entries[n_same..] {
                        let fact = self.number(heap, place, *key, *value)?;
                        row.resize(self.width(), 0);
                        self.columns[place].facts[fact].bit.write(row, bit);
                    }
                }
            }
        }
        Ok(())
    }

    /// The variables of a row.
    pub(crate) fn decode_state(&self, heap: &mut Heap, row: &[u64]) -> Vec<Id> {
        (0..self.hasher.depths.len()).map(|variable| self.decode(heap, variable, row)).collect()
    }

    /// The value of a place in a row.
    pub(crate) fn decode(&self, heap: &mut Heap, place: usize, row: &[u64]) -> Id {
        let column = &self.columns[place];
        match &self.places[place].shape {
            Shape::Slot { .. } => column.keys[column.code(row)],
            Shape::Split(_, children) => {
                let (kind, mark) = heap.begin_function(self.domain(place));
                for child in children.clone() {
                    let value = self.decode(heap, child, row);
                    heap.stack.push(value);
                }
                heap.finish(kind, mark)
            }
            Shape::Facts(kind) => {
                let facts = column
                    .sorted_facts
                    .iter()
                    .map(|it| &column.facts[*it])
                    .filter(|it| it.bit.read(row) == 1);
                kind.build(heap, &facts.map(|it| (it.key, it.value)).collect::<Vec<_>>())
            }
        }
    }

    /// Its ids, which a garbage collection must keep.
    pub(crate) fn roots(&self) -> Vec<Id> {
        let mut roots = Vec::new();
        for column in &self.columns {
            roots.extend(&column.keys);
            roots.extend(column.facts.iter().flat_map(|it| [it.key, it.value]));
        }
        roots
    }

    /// Takes back its [`Self::roots`] after the collection.
    pub(crate) fn move_roots(&mut self, mut roots: &[Id]) {
        for column in &mut self.columns {
            let (keys, rest) = roots.split_at(column.keys.len());
            column.keys = keys.iter().copied().collect();
            for (fact, [key, value]) in column.facts.iter_mut().zip(rest.as_chunks().0) {
                (fact.key, fact.value) = (*key, *value);
            }
            roots = &rest[2 * column.facts.len()..];
        }
    }
}

impl Collection {
    /// Whether a value is of this kind.
    pub(super) fn has(self, heap: &Heap, value: Id) -> bool {
        heap.arena.class(value) == if self == Self::Set { Class::Set } else { Class::Function }
    }

    /// The entries of a value of this kind.
    pub(super) fn entries(self, heap: &Heap, value: Id) -> Option<Vec<(Id, Id)>> {
        match self {
            Self::Set => Some(heap.arena.set(value)?.iter().map(|it| (*it, Id::TRUE)).collect()),
            Self::Function => self.has(heap, value).then(|| heap.arena.pairs(value)),
        }
    }

    /// The value with these sorted entries.
    pub(super) fn build(self, heap: &mut Heap, entries: &[(Id, Id)]) -> Id {
        let keys = heap.intern(Kind::Set, entries.iter().map(|it| it.0));
        if self == Self::Set { keys } else { heap.function_on(keys, entries.iter().map(|it| it.1)) }
    }
}
