//! Sets of 64-bit fingerprints: hash tables with linear probing. Zero marks a free slot and is no fingerprint.

use std::sync::Arc;
use std::sync::atomic::AtomicU64;
use std::sync::atomic::Ordering::Relaxed;

/// The lowest bits of a fingerprint select its shard, the next ones its table, and the highest its slot.
const SHARD_BITS: u32 = 6;
const N_SHARDS: usize = 1 << SHARD_BITS;
/// The first size of a table, and the largest in [`Seen`], which with its header fits into 16 KiB.
const MIN_SLOTS: usize = 64;
const MAX_SLOTS: usize = 2046;

/// The fingerprints of all states. One thread at a time adds to it, while all read it through a [`SeenView`].
///
/// It consists of *shards* that grow separately, each a list of tables. A shard doubles by moving half of each
/// table into a new one. So no memory is freed, which the allocator would keep.
pub(super) struct Seen {
    view: SeenView,
    /// The number of fingerprints in each table of each shard.
    lens: [Vec<usize>; N_SHARDS],
    len: usize,
}

/// Read access to [`Seen`] without a lock. Once the set changes, a view may miss some fingerprints, which
/// only makes a worker report a known state as possibly new.
#[derive(Clone)]
pub(super) struct SeenView(Arc<[Arc<[Table]>; N_SHARDS]>);

impl SeenView {
    /// The shard for a fingerprint, and the table in it.
    #[inline]
    fn locate(&self, fingerprint: u64) -> (usize, usize) {
        let shard = fingerprint as usize % N_SHARDS;
        (shard, (fingerprint >> SHARD_BITS) as usize & (self.0[shard].len() - 1))
    }

    #[inline]
    pub(super) fn contains(&self, fingerprint: u64) -> bool {
        let (shard, table) = self.locate(fingerprint);
        self.0[shard][table].find(fingerprint).is_ok()
    }
}

impl Default for Seen {
    fn default() -> Self {
        let view = SeenView(Arc::new(std::array::from_fn(|_| Arc::from([Table::new(MIN_SLOTS)]))));
        Self { view, lens: std::array::from_fn(|_| vec![0]), len: 0 }
    }
}

impl Seen {
    pub(super) fn view(&self) -> SeenView {
        self.view.clone()
    }

    /// Adds a fingerprint; returns whether it is new.
    #[inline]
    pub(super) fn insert(&mut self, fingerprint: u64) -> bool {
        let (shard, position) = self.view.locate(fingerprint);
        let (table, len) = (&self.view.0[shard][position], &mut self.lens[shard][position]);
        let is_new = table.insert(fingerprint);
        *len += usize::from(is_new);
        self.len += usize::from(is_new);
        if *len * 5 > table.0.len() * 4 {
            self.grow(shard);
        }
        is_new
    }

    #[cold]
    fn grow(&mut self, shard: usize) {
        let (mut tables, lens) = (self.view.0[shard].to_vec(), &mut self.lens[shard]);
        let n_tables = tables.len();
        if tables[0].0.len() < MAX_SLOTS {
            tables[0] = tables[0].resized(MAX_SLOTS.min(4 * tables[0].0.len()));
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
        Arc::make_mut(&mut self.view.0)[shard] = tables.into();
    }

    /// The most memory that a set of this size takes: its tables are more than a third full.
    pub(super) fn n_peak_bytes(&self) -> usize {
        3 * 8 * self.len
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

    /// `Ok` if the table has the fingerprint, or else the free slot where it belongs.
    #[inline]
    fn find(&self, fingerprint: u64) -> Result<(), &AtomicU64> {
        let mut slot = ((u128::from(fingerprint) * self.0.len() as u128) >> 64) as usize;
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
        let mut seen = Seen::default();
        assert!((1..=100_000).all(|n| seen.insert(mix(n))));
        let old = seen.view();
        assert!((1..=250_000).all(|n| seen.insert(mix(n)) == (n > 100_000)));
        let new = seen.view();
        assert!((1..=250_000).all(|n| new.contains(mix(n))));
        assert!((250_001..260_000).all(|n| !old.contains(mix(n)) && !new.contains(mix(n))));
    }
}
