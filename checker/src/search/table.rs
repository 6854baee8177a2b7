//! The fingerprints in memory: a hash table in which a lookup usually reads one cache line.
//!
//! The highest bits of a fingerprint select its *segment*, and the lowest its bucket. A *shard* is a range of
//! segments, which one thread at a time changes. The table doubles by moving half of each segment into a new
//! one, so no memory is freed, which the allocator would keep.

use prefetch_index::prefetch_index;

use crate::threads::Threads;

const N_BUCKETS: usize = 1024;
const BUCKET_SLOTS: usize = 7;
pub(super) const SEGMENT_BYTES: usize = size_of::<[Bucket; N_BUCKETS]>();
/// With more fingerprints for each segment on average, the table should grow; and with more than these, it
/// must. A segment overflows only 13 standard deviations later.
pub(super) const SEGMENT_LOAD: usize = 5 * N_BUCKETS;
const MAX_SEGMENT_LOAD: usize = 6 * N_BUCKETS;
/// A bucket is requested from memory this many lookups before it is read.
pub(super) const PREFETCH_DISTANCE: usize = 16;

/// The fingerprints, and then their number.
#[derive(Clone, Copy, Default)]
#[repr(align(64))]
struct Bucket([u64; BUCKET_SLOTS + 1]);

struct Segment(Box<[Bucket; N_BUCKETS]>);

pub(super) struct Table {
    /// A power of two.
    segments: Vec<Segment>,
    pub(super) len: usize,
}

pub(super) struct Shard<'t> {
    segments: &'t mut [Segment],
    n_table_segments: usize,
}

/// Which of `n` equal ranges a fingerprint lies in.
#[inline]
pub(super) fn range_of(fingerprint: u64, n: usize) -> usize {
    ((u128::from(fingerprint) * n as u128) >> 64) as usize
}

impl Bucket {
    #[inline]
    fn len(&self) -> usize {
        self.0[BUCKET_SLOTS] as usize % (BUCKET_SLOTS + 1)
    }

    /// How often it has a fingerprint. That takes no branch, since the processor could not predict one.
    #[inline]
    fn count(&self, fingerprint: u64) -> usize {
        self.0[..BUCKET_SLOTS].iter().filter(|it| **it == fingerprint).count()
    }
}

impl Segment {
    fn new() -> Self {
        Self(vec![Bucket::default(); N_BUCKETS].try_into().ok().expect("it has that length"))
    }

    /// The bucket that has a fingerprint or room for it, and whether it has it.
    #[inline]
    fn find(&self, fingerprint: u64) -> (usize, bool) {
        for probe in 0..N_BUCKETS {
            let position = (fingerprint as usize ^ probe) % N_BUCKETS;
            let count = self.0[position].count(fingerprint);
            if self.0[position].len() < BUCKET_SLOTS + count {
                return (position, count > 0);
            }
        }
        unreachable!("a segment is never full")
    }

    /// Returns whether the fingerprint is new.
    #[inline]
    fn insert(&mut self, fingerprint: u64) -> bool {
        let (position, is_there) = self.find(fingerprint);
        if !is_there {
            self.push(position, fingerprint);
        }
        !is_there
    }

    #[inline]
    fn push(&mut self, position: usize, fingerprint: u64) {
        let (len, bucket) = (self.0[position].len(), &mut self.0[position].0);
        (bucket[len], bucket[BUCKET_SLOTS]) = (fingerprint, len as u64 + 1);
    }

    #[inline]
    fn prefetch(&self, fingerprint: u64) {
        prefetch_index(&self.0[..], fingerprint as usize % N_BUCKETS);
    }

    fn copy_to(&self, fingerprints: &mut Vec<u64>) {
        for bucket in &self.0 {
            let len = fingerprints.len() + bucket.len();
            fingerprints.extend(bucket.0);
            fingerprints.truncate(len);
        }
    }

    /// Its two halves in a table with this many segments.
    fn split(mut self, n_segments: usize) -> [Self; 2] {
        let mut fingerprints = Vec::with_capacity(N_BUCKETS * (BUCKET_SLOTS + 1));
        self.copy_to(&mut fingerprints);
        self.0.fill(Bucket::default());

        let mut halves = [self, Self::new()];
        for fingerprint in fingerprints {
            let (half, position) =
                (&mut halves[range_of(fingerprint, n_segments) % 2], fingerprint as usize % N_BUCKETS);
            if half.0[position].len() < BUCKET_SLOTS {
                half.push(position, fingerprint);
            } else {
                half.insert(fingerprint);
            }
        }
        halves
    }
}

impl Table {
    pub(super) fn new() -> Self {
        Self { segments: vec![Segment::new()], len: 0 }
    }

    pub(super) fn n_segments(&self) -> usize {
        self.segments.len()
    }

    #[inline]
    pub(super) fn contains(&self, fingerprint: u64) -> bool {
        self.segments[range_of(fingerprint, self.segments.len())].find(fingerprint).1
    }

    #[inline]
    pub(super) fn prefetch(&self, fingerprint: u64) {
        self.segments[range_of(fingerprint, self.segments.len())].prefetch(fingerprint);
    }

    pub(super) fn double(&mut self, threads: &Threads) {
        let n_segments = 2 * self.segments.len();
        self.segments = threads.map(self.segments.drain(..), |it| it.split(n_segments)).into_flattened();
    }

    /// Makes room for this many more fingerprints.
    pub(super) fn reserve(&mut self, n_more: usize, threads: &Threads) {
        while self.len + n_more > MAX_SEGMENT_LOAD * self.segments.len() {
            self.double(threads);
        }
    }

    /// Divides it into a power of two of shards. The caller updates [`Self::len`].
    pub(super) fn shards(&mut self, n_shards: usize) -> impl ExactSizeIterator<Item = Shard<'_>> {
        let n_table_segments = self.segments.len();
        self.segments
            .chunks_mut(n_table_segments / n_shards)
            .map(move |segments| Shard { segments, n_table_segments })
    }

    /// The fingerprints in one of a power of two of equal ranges.
    pub(super) fn range(&self, range: usize, n_ranges: usize) -> Vec<u64> {
        let (n, mut fingerprints) = (self.segments.len(), Vec::new());
        for segment in &self.segments[range * n / n_ranges..((range + 1) * n).div_ceil(n_ranges)] {
            segment.copy_to(&mut fingerprints);
        }
        fingerprints.retain(|it| range_of(*it, n_ranges) == range);
        fingerprints
    }

    pub(super) fn clear(&mut self, threads: &Threads) {
        threads.map(self.segments.iter_mut(), |it| it.0.fill(Bucket::default()));
        self.len = 0;
    }
}

impl Shard<'_> {
    /// Adds fingerprints of its range, each with a tag. Returns the tags of those that it has already.
    pub(super) fn insert_all(&mut self, tagged: &[(u64, u32)]) -> Vec<u32> {
        let (last, n_segments, mut known) = (self.segments.len() - 1, self.n_table_segments, Vec::new());
        let segment = |fingerprint: u64| range_of(fingerprint, n_segments) & last;
        for (position, (fingerprint, tag)) in tagged.iter().enumerate() {
            if let Some((later, _)) = tagged.get(position + PREFETCH_DISTANCE) {
                self.segments[segment(*later)].prefetch(*later);
            }
            if !self.segments[segment(*fingerprint)].insert(*fingerprint) {
                known.push(*tag);
            }
        }
        known
    }
}

/// The fingerprints that one thread has met in a round: a small table with linear probing, in which 0 is a
/// free slot.
pub(super) struct Recent {
    slots: Vec<u64>,
    len: usize,
}

impl Recent {
    const MIN_SLOTS: usize = 64;

    pub(super) fn new() -> Self {
        Self { slots: vec![0; Self::MIN_SLOTS], len: 0 }
    }

    /// Adds a fingerprint; returns whether it is new.
    #[inline]
    pub(super) fn insert(&mut self, fingerprint: u64) -> bool {
        if 2 * self.len > self.slots.len() {
            self.grow();
        }
        let last_slot = self.slots.len() - 1;
        let mut slot = fingerprint as usize & last_slot;
        while self.slots[slot].min(self.slots[slot] ^ fingerprint) != 0 {
            slot = (slot + 1) & last_slot;
        }

        let is_new = std::mem::replace(&mut self.slots[slot], fingerprint) == 0;
        self.len += usize::from(is_new);
        is_new
    }

    #[inline]
    pub(super) fn prefetch(&self, fingerprint: u64) {
        prefetch_index(&self.slots[..], fingerprint as usize & (self.slots.len() - 1));
    }

    #[cold]
    fn grow(&mut self) {
        let old = std::mem::replace(self, Self { slots: vec![0; 4 * self.slots.len()], len: 0 });
        for fingerprint in old.slots.into_iter().filter(|it| *it != 0) {
            self.insert(fingerprint);
        }
    }

    /// Empties it, and shrinks it if it was nearly empty.
    pub(super) fn clear(&mut self) {
        if self.slots.len() > Self::MIN_SLOTS.max(64 * self.len) {
            self.slots = vec![0; self.slots.len() / 2];
        } else if self.len > 0 {
            self.slots.fill(0);
        }
        self.len = 0;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::heap::mix;

    #[test]
    fn only_the_first_occurrence_is_new_after_any_growth() {
        let (mut table, threads) = (Table::new(), Threads::new(2));
        for (last, n_known) in [(100_000, 0), (250_000, 100_000)] {
            table.reserve(last as usize, &threads);
            let mut known = Vec::new();
            for (position, mut shard) in table.shards(4).enumerate() {
                let own = (1..=last).map(|n| (mix(n.into()), n)).filter(|it| range_of(it.0, 4) == position);
                known.extend(shard.insert_all(&own.collect::<Vec<_>>()));
            }
            table.len = last as usize;

            known.sort_unstable();
            assert!(known.into_iter().eq(1..=n_known));
        }

        assert!((1..260_000).all(|n| table.contains(mix(n)) == (n <= 250_000)));
        assert_eq!((0..1024).map(|it| table.range(it, 1024).len()).sum::<usize>(), 250_000);
    }
}
