//! A set of 64-bit fingerprints, by open addressing. Zero marks a free slot and is no fingerprint.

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
        // The high bits keep the order of the entries when the table doubles, so growing it writes sequentially.
        let mut slot = (fingerprint >> mask.leading_zeros()) as usize & mask;
        while self.slots[slot] != 0 && self.slots[slot] != fingerprint {
            slot = (slot + 1) & mask;
        }
        slot
    }

    #[inline]
    pub(super) fn contains(&self, fingerprint: u64) -> bool {
        self.slots[self.slot(fingerprint)] != 0
    }

    /// Adds a fingerprint; returns whether it is new.
    #[inline]
    pub(super) fn insert(&mut self, fingerprint: u64) -> bool {
        self.reserve(1);
        let slot = self.slot(fingerprint);
        let is_new = std::mem::replace(&mut self.slots[slot], fingerprint) == 0;
        self.len += usize::from(is_new);
        is_new
    }

    #[inline]
    pub(super) fn reserve(&mut self, more: usize) {
        while (self.len + more) * 8 > self.slots.len() * 5 {
            self.grow();
        }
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

    /// The memory that the set needs soon: while it grows, the old table and the new one coexist.
    pub(super) fn n_peak_bytes(&self) -> usize {
        size_of_val(self.slots.as_slice()) * if self.len * 2 > self.slots.len() { 3 } else { 1 }
    }
}
