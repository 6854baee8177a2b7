//! The fingerprints on disk: a few sorted files, the *runs*, behind a Bloom filter in memory.
//!
//! A run is sorted by *keys*, fingerprints with their bits reversed, since the tables in memory are selected by
//! the lowest bits. The filter answers for most new states, and most duplicates are recent and still in the
//! tables. So few lookups read a file.

use std::iter::Peekable;
use std::sync::Arc;
use std::sync::atomic::AtomicU64;
use std::sync::atomic::Ordering::Relaxed;

use super::disk::{Disk, ScratchFile};

/// A lookup reads this many keys.
const PAGE_KEYS: usize = 128;
/// Files are written and scanned in pieces of this many keys.
pub(super) const BATCH_KEYS: usize = 1 << 14;
/// The bits that a key sets in its word of the filter.
const FILTER_BITS: u32 = 4;

/// Keys in increasing order.
pub(super) type Keys<'k> = Box<dyn Iterator<Item = u64> + 'k>;

/// The runs at one time. A clone misses the keys that are added later.
#[derive(Clone)]
pub(super) struct Runs {
    filter: Arc<[AtomicU64]>,
    /// From the oldest and longest to the newest.
    runs: Vec<Arc<Run>>,
}

struct Run {
    file: Arc<ScratchFile>,
    len: usize,
    /// The first key of each page.
    firsts: Vec<u64>,
}

impl Runs {
    pub(super) fn new(n_filter_bytes: usize) -> Self {
        Self { filter: (0..=n_filter_bytes / 8).map(|_| AtomicU64::new(0)).collect(), runs: Vec::new() }
    }

    pub(super) fn len(&self) -> usize {
        self.runs.iter().map(|run| run.len).sum()
    }

    /// The memory besides the filter, with room for a merge.
    pub(super) fn n_index_bytes(&self) -> usize {
        2 * 8 * self.len() / PAGE_KEYS
    }

    /// The word of the filter for a key, and its bits there.
    #[inline]
    pub(super) fn signature(&self, key: u64) -> (&AtomicU64, u64) {
        let word = (u128::from(key) * self.filter.len() as u128) >> 64;
        (&self.filter[word as usize], (0..FILTER_BITS).fold(0, |bits, it| bits | 1 << (key >> (6 * it) & 63)))
    }

    #[inline]
    pub(super) fn contains(&self, key: u64) -> bool {
        let (word, bits) = self.signature(key);
        word.load(Relaxed) & bits == bits && self.runs.iter().rev().any(|run| run.contains(key))
    }

    /// Adds `n_keys` new keys. They are merged with the runs that are not much longer, so that there are
    /// logarithmically many runs.
    pub(super) fn add(&mut self, keys: Keys<'_>, n_keys: usize, disk: &Disk<'_>) {
        let (mut n_merged, mut older) = (n_keys, Vec::new());
        while let Some(run) = self.runs.pop_if(|run| run.len < n_merged + n_merged / 2) {
            n_merged += run.len;
            older.push(run);
        }

        let filtered = keys.inspect(|key| {
            let (word, bits) = self.signature(*key);
            word.store(word.load(Relaxed) | bits, Relaxed);
        });
        let sources = older.iter().map(|run| run.keys()).chain([Box::new(filtered) as Keys<'_>]);
        let run = Run::write(merged(sources), n_merged, disk);
        self.runs.push(Arc::new(run));
    }

    pub(super) fn keys(&self) -> impl Iterator<Item = Keys<'_>> {
        self.runs.iter().map(|run| run.keys())
    }
}

impl Run {
    fn write(keys: impl Iterator<Item = u64>, n_keys: usize, disk: &Disk<'_>) -> Self {
        let mut run =
            Self { file: disk.create(), len: 0, firsts: Vec::with_capacity(n_keys / PAGE_KEYS + 1) };
        let mut batch = Vec::with_capacity(8 * BATCH_KEYS);
        for key in keys {
            run.firsts.extend(run.len.is_multiple_of(PAGE_KEYS).then_some(key));
            run.len += 1;
            batch.extend(key.to_le_bytes());
            if batch.len() == 8 * BATCH_KEYS {
                run.file.append(&batch);
                batch.clear();
            }
        }

        run.file.append(&batch);
        run
    }

    #[inline(never)]
    fn contains(&self, key: u64) -> bool {
        let Some(page) = self.firsts.partition_point(|first| *first <= key).checked_sub(1) else {
            return false;
        };
        let (start, mut buffer) = (page * PAGE_KEYS, [0; 8 * PAGE_KEYS]);
        let bytes = &mut buffer[..8 * PAGE_KEYS.min(self.len - start)];
        self.file.read(8 * start as u64, bytes) && bytes.as_chunks().0.contains(&key.to_le_bytes())
    }

    fn keys(&self) -> Keys<'_> {
        Box::new((0..self.len).step_by(BATCH_KEYS).flat_map(|start| {
            let mut bytes = vec![0; 8 * BATCH_KEYS.min(self.len - start)];
            if self.file.read(8 * start as u64, &mut bytes) { decode(&bytes) } else { Vec::new() }
        }))
    }
}

pub(super) fn decode(bytes: &[u8]) -> Vec<u64> {
    bytes.as_chunks().0.iter().map(|it| u64::from_le_bytes(*it)).collect()
}

/// The keys of disjoint sources, in increasing order.
pub(super) fn merged<'k>(sources: impl Iterator<Item = Keys<'k>>) -> impl Iterator<Item = u64> + 'k {
    let mut sources: Vec<Peekable<Keys<'k>>> = sources.map(Iterator::peekable).collect();
    std::iter::from_fn(move || {
        let heads = sources.iter_mut().zip(0..).filter_map(|(keys, index)| Some((*keys.peek()?, index)));
        let (_, least): (u64, usize) = heads.min()?;
        sources[least].next()
    })
}
