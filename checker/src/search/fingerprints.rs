//! Sets of 64-bit fingerprints: hash tables with linear probing. Zero marks a free slot and is no fingerprint.

use std::sync::Arc;
use std::sync::atomic::AtomicU64;
use std::sync::atomic::Ordering::Relaxed;

use super::disk::Disk;
use super::runs::{Keys, Runs, merged};

/// The lowest bits of a fingerprint select its shard, the next ones its table, and the highest its slot.
const SHARD_BITS: u32 = 6;
const N_SHARDS: usize = 1 << SHARD_BITS;
/// The first size of a table, and the largest in [`Seen`], which with its header fits into 16 KiB.
const MIN_SLOTS: usize = 64;
const MAX_SLOTS: usize = 2046;
/// The memory for one table in each shard.
const LAYER_BYTES: usize = N_SHARDS * 8 * (MAX_SLOTS + 2);

/// The fingerprints of all states. One thread at a time adds to it, while all read it through a [`SeenView`].
///
/// It consists of *shards* that grow separately, each a list of tables. A shard doubles by moving half of each
/// table into a new one. So no memory is freed, which the allocator would keep. When a shard may not double any
/// more, all tables are *spilled*: their fingerprints move to the [`Runs`] on disk.
pub(super) struct Seen {
    view: SeenView,
    /// The number of fingerprints in each table of each shard, and in all tables.
    lens: [Vec<usize>; N_SHARDS],
    len: usize,
    /// The most tables of a shard, and the size of the filter of the runs.
    max_tables: usize,
    n_filter_bytes: usize,
    is_full: bool,
}

/// Read access to [`Seen`] without a lock. Once the set changes, a view may miss some fingerprints, which
/// only makes a worker report a known state as possibly new.
#[derive(Clone)]
pub(super) struct SeenView {
    shards: Arc<[Arc<[Table]>; N_SHARDS]>,
    runs: Option<Arc<Runs>>,
    /// A view misses nothing on disk as long as the set has this many spills.
    pub(super) n_spills: usize,
}

impl SeenView {
    /// The shard for a fingerprint, and the table in it.
    #[inline]
    fn locate(&self, fingerprint: u64) -> (usize, usize) {
        let shard = fingerprint as usize % N_SHARDS;
        (shard, (fingerprint >> SHARD_BITS) as usize & (self.shards[shard].len() - 1))
    }

    #[inline]
    pub(super) fn contains(&self, fingerprint: u64) -> bool {
        let (shard, table) = self.locate(fingerprint);
        self.shards[shard][table].find(fingerprint).is_ok() || self.is_on_disk(fingerprint)
    }

    /// Brings the memory that lookups will read into the cache. No branch depends on these loads, so they overlap.
    #[inline]
    pub(super) fn prefetch(&self, fingerprints: &[u64]) {
        let mut sum = 0;
        for fingerprint in fingerprints {
            let (shard, table) = self.locate(*fingerprint);
            let table = &self.shards[shard][table];
            sum ^= table.0[table.first_slot(*fingerprint)].load(Relaxed);
            sum ^= self
                .runs
                .as_ref()
                .map_or(0, |runs| runs.signature(fingerprint.reverse_bits()).0.load(Relaxed));
        }
        std::hint::black_box(sum);
    }

    #[inline]
    fn is_on_disk(&self, fingerprint: u64) -> bool {
        self.runs.as_ref().is_some_and(|runs| runs.contains(fingerprint.reverse_bits()))
    }
}

impl Seen {
    /// An empty set. If it is given the memory of the search, the tables take up to a third of that, and the
    /// filter a quarter. Otherwise it is never full.
    pub(super) fn new(memory: Option<usize>) -> Self {
        let shards = Arc::new(std::array::from_fn(|_| Arc::from([Table::new(MIN_SLOTS)])));
        Self {
            view: SeenView { shards, runs: None, n_spills: 0 },
            lens: std::array::from_fn(|_| vec![0]),
            len: 0,
            max_tables: memory.map_or(usize::MAX, |it| 1 << (it / 3 / LAYER_BYTES).max(1).ilog2()),
            n_filter_bytes: memory.unwrap_or(0) / 4,
            is_full: false,
        }
    }

    pub(super) fn view(&self) -> SeenView {
        self.view.clone()
    }

    pub(super) fn n_spills(&self) -> usize {
        self.view.n_spills
    }

    /// Whether it must be spilled before the next insertion.
    pub(super) fn is_full(&self) -> bool {
        self.is_full
    }

    /// Adds a fingerprint that a view with `n_spills` did not contain; returns whether it is new.
    #[inline]
    pub(super) fn insert(&mut self, fingerprint: u64, n_spills: usize) -> bool {
        if n_spills != self.view.n_spills && self.view.is_on_disk(fingerprint) {
            return false;
        }

        let (shard, position) = self.view.locate(fingerprint);
        let (table, len) = (&self.view.shards[shard][position], &mut self.lens[shard][position]);
        let is_new = table.insert(fingerprint);
        *len += usize::from(is_new);
        self.len += usize::from(is_new);
        if *len * 5 > table.0.len() * 4 {
            self.grow(shard);
        }
        is_new
    }

    /// Moves the fingerprints of all tables to disk.
    #[cold]
    pub(super) fn spill(&mut self, disk: &Disk<'_>) {
        self.add_run(self.keys_in_memory(), self.len, disk);
        self.view.shards.iter().flat_map(|tables| tables.iter()).for_each(Table::clear);
        self.lens.iter_mut().for_each(|lens| lens.fill(0));
        (self.len, self.is_full) = (0, false);
    }

    fn add_run(&mut self, keys: Keys<'_>, n_keys: usize, disk: &Disk<'_>) {
        let runs = self.view.runs.get_or_insert_with(|| Arc::new(Runs::new(self.n_filter_bytes)));
        Arc::make_mut(runs).add(keys, n_keys, disk);
        self.view.n_spills += 1;
    }

    /// The tables in the order of their reversed positions hold increasing ranges of keys.
    fn keys_in_memory(&self) -> Keys<'static> {
        let reversed = |n: usize| (0..n).map(move |it| it.reverse_bits().rotate_left(n.ilog2()));
        let shards = reversed(N_SHARDS).map(|shard| &self.view.shards[shard]);
        let tables: Vec<Table> =
            shards.flat_map(|tables| reversed(tables.len()).map(|it| tables[it].clone())).collect();

        Box::new(tables.into_iter().flat_map(|table| {
            let mut keys: Vec<u64> = table.entries().map(u64::reverse_bits).collect();
            keys.sort_unstable();
            keys
        }))
    }

    /// The keys of all fingerprints, in increasing order.
    pub(super) fn keys(&self) -> impl Iterator<Item = u64> {
        merged(self.view.runs.iter().flat_map(|runs| runs.keys()).chain([self.keys_in_memory()]))
    }

    /// Fills an empty set with the result of [`Self::keys`].
    pub(super) fn restore(&mut self, keys: Keys<'_>, n_keys: usize, disk: &Disk<'_>) {
        let n_tables = (n_keys * 3 / 2).div_ceil(N_SHARDS * MAX_SLOTS).next_power_of_two();
        if n_tables >= self.max_tables {
            return self.add_run(keys, n_keys, disk);
        }

        // Sorted keys would fill one table after the other, and each would double its shard.
        for shard in 0..N_SHARDS {
            while self.lens[shard].len() < n_tables || self.view.shards[shard][0].0.len() < MAX_SLOTS {
                self.grow(shard);
            }
        }
        for key in keys {
            self.insert(key.reverse_bits(), 0);
        }
    }

    #[cold]
    fn grow(&mut self, shard: usize) {
        let (mut tables, lens) = (self.view.shards[shard].to_vec(), &mut self.lens[shard]);
        let n_tables = tables.len();
        if tables[0].0.len() < MAX_SLOTS {
            tables[0] = tables[0].resized(MAX_SLOTS.min(4 * tables[0].0.len()));
        } else if n_tables == self.max_tables {
            self.is_full = true;
        } else {
            tables.resize_with(2 * n_tables, || Table::new(MAX_SLOTS));
            *lens = vec![0; 2 * n_tables];
            for table in &tables[..n_tables] {
                let fingerprints: Vec<u64> = table.entries().collect();
                table.clear();
                for fingerprint in fingerprints {
                    let position = (fingerprint >> SHARD_BITS) as usize & (2 * n_tables - 1);
                    tables[position].insert(fingerprint);
                    lens[position] += 1;
                }
            }
        }
        Arc::make_mut(&mut self.view.shards)[shard] = tables.into();
    }

    /// The memory to set aside. Tables are more than a third full. The share of the filter grows with them, so
    /// that the workers have made room by the first spill.
    pub(super) fn n_peak_bytes(&self) -> usize {
        let n_final_bytes = self.max_tables.saturating_mul(LAYER_BYTES).saturating_add(self.n_filter_bytes);
        match &self.view.runs {
            Some(runs) => n_final_bytes + runs.n_index_bytes(),
            None => n_final_bytes.min(3 * 8 * self.len + self.n_filter_bytes.min(3 * 8 * self.len)),
        }
    }
}

/// A set of fingerprints that belongs to one thread.
pub(super) struct FingerprintSet {
    table: Table,
    len: usize,
}

impl Default for FingerprintSet {
    fn default() -> Self {
        Self { table: Table::new(MIN_SLOTS), len: 0 }
    }
}

impl FingerprintSet {
    pub(super) fn len(&self) -> usize {
        self.len
    }

    /// Adds a fingerprint; returns whether it is new.
    #[inline]
    pub(super) fn insert(&mut self, fingerprint: u64) -> bool {
        let is_new = self.table.insert(fingerprint);
        self.len += usize::from(is_new);
        if 2 * self.len > self.table.0.len() {
            self.table = self.table.resized(4 * self.table.0.len());
        }
        is_new
    }

    /// Empties the set, and shrinks it if it was nearly empty.
    pub(super) fn clear(&mut self) {
        if self.table.0.len() > MIN_SLOTS.max(64 * self.len) {
            self.table = Table::new(self.table.0.len() / 4);
        } else if self.len > 0 {
            self.table.clear();
        }
        self.len = 0;
    }
}

/// Some of its slots are always free. Only one thread at a time may change it.
#[derive(Clone)]
struct Table(Arc<[AtomicU64]>);

impl Table {
    fn new(n_slots: usize) -> Self {
        Self((0..n_slots).map(|_| AtomicU64::new(0)).collect())
    }

    #[inline]
    fn first_slot(&self, fingerprint: u64) -> usize {
        ((u128::from(fingerprint) * self.0.len() as u128) >> 64) as usize
    }

    /// `Ok` if the table has the fingerprint, or else the free slot where it belongs.
    #[inline]
    fn find(&self, fingerprint: u64) -> Result<(), &AtomicU64> {
        let mut slot = self.first_slot(fingerprint);
        loop {
            match self.0[slot].load(Relaxed) {
                0 => return Err(&self.0[slot]),
                entry if entry == fingerprint => return Ok(()),
                _ => slot = if slot + 1 < self.0.len() { slot + 1 } else { 0 },
            }
        }
    }

    /// Adds a fingerprint; returns whether it is new.
    #[inline]
    fn insert(&self, fingerprint: u64) -> bool {
        self.find(fingerprint).map_err(|slot| slot.store(fingerprint, Relaxed)).is_err()
    }

    fn entries(&self) -> impl Iterator<Item = u64> {
        self.0.iter().map(|slot| slot.load(Relaxed)).filter(|entry| *entry != 0)
    }

    fn clear(&self) {
        self.0.iter().for_each(|slot| slot.store(0, Relaxed));
    }

    #[cold]
    fn resized(&self, n_slots: usize) -> Self {
        let resized = Self::new(n_slots);
        for entry in self.entries() {
            resized.insert(entry);
        }
        resized
    }
}

#[cfg(test)]
mod tests {
    use super::Seen;
    use crate::heap::mix;

    #[test]
    fn only_the_first_occurrence_is_new_and_no_view_invents_a_member() {
        let mut seen = Seen::new(None);
        assert!((1..=100_000).all(|n| seen.insert(mix(n), 0)));
        let old = seen.view();
        assert!((1..=250_000).all(|n| seen.insert(mix(n), 0) == (n > 100_000)));
        let new = seen.view();
        assert!((1..=250_000).all(|n| new.contains(mix(n))));
        assert!((250_001..260_000).all(|n| !old.contains(mix(n)) && !new.contains(mix(n))));
    }
}
