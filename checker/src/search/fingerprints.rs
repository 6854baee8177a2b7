//! Sets of 64-bit fingerprints, by open addressing. Zero marks a free slot and is no fingerprint.

const N_SHARDS: usize = 64;

/// The fingerprints of all states. Threads fill its shards in parallel, and each shard grows by itself, so
/// the table is never in memory twice.
#[derive(Debug)]
pub(super) struct Seen {
    shards: [FingerprintSet; N_SHARDS],
}

impl Default for Seen {
    fn default() -> Self {
        Self { shards: std::array::from_fn(|_| FingerprintSet::default()) }
    }
}

impl Seen {
    #[inline]
    pub(super) fn contains(&self, fingerprint: u64) -> bool {
        self.shards[fingerprint as usize % N_SHARDS].contains(fingerprint)
    }

    /// Adds fingerprints in order, on this many threads. Returns for each whether it is new.
    pub(super) fn insert_all(&mut self, fingerprints: &[u64], n_threads: usize) -> Vec<bool> {
        let width = N_SHARDS.div_ceil(n_threads);
        let mut parts: Vec<_> =
            self.shards.chunks_mut(width).enumerate().map(|part| (part, Vec::new())).collect();
        super::in_parallel(&mut parts, |((part, shards), repeated)| {
            let shard = |fingerprint: u64| (fingerprint as usize % N_SHARDS).wrapping_sub(*part * width);
            // Selecting without a branch first lets the cache misses of the insertions overlap.
            let (mut selected, mut n_selected) = (vec![0; fingerprints.len()], 0);
            for (position, fingerprint) in fingerprints.iter().enumerate() {
                selected[n_selected] = position;
                n_selected += usize::from(shard(*fingerprint) < shards.len());
            }
            selected.truncate(n_selected);
            selected
                .retain(|position| !shards[shard(fingerprints[*position])].insert(fingerprints[*position]));
            *repeated = selected;
        });
        let mut is_new = vec![true; fingerprints.len()];
        parts.iter().flat_map(|part| &part.1).for_each(|position| is_new[*position] = false);
        is_new
    }

    /// The memory that the set needs soon: the shards double at about the same time.
    pub(super) fn n_peak_bytes(&self) -> usize {
        let peak = |shard: &FingerprintSet| {
            8 * shard.slots.len() * if shard.len * 2 > shard.slots.len() { 2 } else { 1 }
        };
        self.shards.iter().map(peak).sum()
    }
}

#[derive(Debug)]
pub(super) struct FingerprintSet {
    slots: Vec<u64>,
    len: usize,
}

impl Default for FingerprintSet {
    fn default() -> Self {
        Self { slots: vec![0; 256], len: 0 }
    }
}

impl FingerprintSet {
    /// The slot that holds the fingerprint, or the free one where it belongs.
    #[inline]
    fn slot(&self, fingerprint: u64) -> usize {
        let mask = self.slots.len() - 1;
        // The high bits keep the order of the entries when the table doubles, so growing it writes
        // sequentially.
        let mut slot = (fingerprint >> mask.leading_zeros()) as usize & mask;
        while self.slots[slot] != 0 && self.slots[slot] != fingerprint {
            slot = (slot + 1) & mask;
        }
        slot
    }

    #[inline]
    fn contains(&self, fingerprint: u64) -> bool {
        self.slots[self.slot(fingerprint)] != 0
    }

    /// Adds a fingerprint; returns whether it is new.
    #[inline]
    pub(super) fn insert(&mut self, fingerprint: u64) -> bool {
        if self.len * 8 >= self.slots.len() * 5 {
            self.grow();
        }
        let slot = self.slot(fingerprint);
        let is_new = std::mem::replace(&mut self.slots[slot], fingerprint) == 0;
        self.len += usize::from(is_new);
        is_new
    }

    #[cold]
    fn grow(&mut self) {
        let doubled = vec![0; self.slots.len() * 2];
        for fingerprint in std::mem::replace(&mut self.slots, doubled).into_iter().filter(|entry| *entry != 0)
        {
            let slot = self.slot(fingerprint);
            self.slots[slot] = fingerprint;
        }
    }

    /// Empties the set, and shrinks it if it was nearly empty.
    pub(super) fn clear(&mut self) {
        if self.len * 16 < self.slots.len() {
            self.slots.truncate((self.slots.len() / 2).max(256));
        }
        self.slots.fill(0);
        self.len = 0;
    }
}

#[cfg(test)]
mod tests {
    use super::Seen;
    use crate::heap::mix;

    #[test]
    fn the_first_occurrence_is_new_on_any_number_of_threads() {
        let fingerprints: Vec<u64> = (0..50_000).map(|n| mix(1 + n % 30_000)).collect();
        for n_threads in [1, 2, 3, 7, 100] {
            let mut seen = Seen::default();
            let is_new = seen.insert_all(&fingerprints, n_threads);
            assert!(is_new.into_iter().eq((0..50_000).map(|n| n < 30_000)));
            assert!(fingerprints.iter().all(|it| seen.contains(*it)) && !seen.contains(mix(30_001)));
        }
    }
}
