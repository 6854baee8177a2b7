//! States as rows of words: first the sums for their fingerprints, then the bits that a codec has assigned.
//!
//! A codec assigns more bits as it meets more values. A row that was built before has zeros there, or ends
//! early.

#[derive(Clone, Debug)]
pub(crate) struct Rows {
    /// The words of a row; at least one.
    pub(crate) width: usize,
    pub(crate) words: Vec<u64>,
}

impl Default for Rows {
    fn default() -> Self {
        Self { width: 1, words: Vec::new() }
    }
}

impl Rows {
    pub(crate) fn len(&self) -> usize {
        self.words.len() / self.width
    }

    #[inline]
    pub(crate) fn row(&self, position: usize) -> &[u64] {
        &self.words[position * self.width..][..self.width]
    }

    /// Adds rows of some width.
    #[inline]
    pub(crate) fn extend(&mut self, words: &[u64], width: usize) {
        self.widen(width);
        if width == self.width {
            return self.words.extend_from_slice(words);
        }
        for row in words.chunks_exact(width) {
            self.words.extend_from_slice(row);
            self.words.resize(self.words.len() + self.width - width, 0);
        }
    }

    /// Adds some rows of another list. Short ones are copied without a call.
    pub(crate) fn gather(&mut self, from: &Self, positions: &[u32]) {
        fn copy<const WIDTH: usize>(words: &mut Vec<u64>, from: &[u64], positions: &[u32]) {
            let (start, rows) = (words.len(), from.as_chunks::<WIDTH>().0);
            words.resize(start + WIDTH * positions.len(), 0);
            for (row, position) in words[start..].as_chunks_mut().0.iter_mut().zip(positions) {
                *row = rows[*position as usize];
            }
        }

        self.widen(from.width);
        let copies = [copy::<1>, copy::<2>, copy::<3>, copy::<4>, copy::<5>, copy::<6>, copy::<7>, copy::<8>];
        match copies.get(self.width - 1) {
            _ if self.width > from.width => {
                for it in positions {
                    self.extend(from.row(*it as usize), from.width);
                }
            }
            Some(copy) => copy(&mut self.words, &from.words, positions),
            None => positions.iter().for_each(|it| self.words.extend_from_slice(from.row(*it as usize))),
        }
    }

    /// Pads the rows to at least this width.
    #[inline]
    pub(crate) fn widen(&mut self, width: usize) {
        if width > self.width {
            self.pad(width);
        }
    }

    #[cold]
    fn pad(&mut self, width: usize) {
        let old = std::mem::replace(self, Self { width, words: Vec::with_capacity(self.len() * width) });
        self.extend(&old.words, old.width);
    }

    /// The width, and then the words.
    pub(crate) fn to_bytes(&self) -> Vec<u8> {
        let words = [self.width as u64].into_iter().chain(self.words.iter().copied());
        words.map(u64::to_le_bytes).collect::<Vec<_>>().into_flattened()
    }

    pub(crate) fn from_bytes(bytes: &[u8]) -> Self {
        let mut words = bytes.as_chunks().0.iter().map(|it| u64::from_le_bytes(*it));
        Self { width: words.next().unwrap_or(1) as usize, words: words.collect() }
    }
}

/// Rows of which each has only the words that differ from those of the one before, after a mask for every 64 words.
/// Neighbors in the queue are mostly successors of one state, so they differ little.
pub(crate) struct PackedRows {
    width: usize,
    len: usize,
    pub(crate) words: Vec<u64>,
}

impl PackedRows {
    pub(crate) fn new(rows: &Rows) -> Self {
        let mut words = vec![0; rows.words.len() + rows.len() * rows.width.div_ceil(64) + 1];
        let mut n_words = 0;
        let mut last = &vec![0; rows.width][..];
        for row in rows.words.chunks_exact(rows.width) {
            for (new, old) in row.chunks(64).zip(last.chunks(64)) {
                let position = n_words;
                let mut mask = 0;
                n_words += 1;
                for (bit, (new, old)) in new.iter().zip(old).enumerate() {
                    words[n_words] = *new;
                    n_words += usize::from(new != old);
                    mask |= u64::from(new != old) << bit;
                }
                words[position] = mask;
            }
            last = row;
        }
        Self { width: rows.width, len: rows.len(), words: words[..n_words].to_vec() }
    }

    pub(crate) fn unpack(&self) -> Rows {
        let mut words = Vec::with_capacity(self.len * self.width);
        let mut row = vec![0; self.width];
        let mut packed = self.words.iter().copied();
        for _ in 0..self.len {
            for part in row.chunks_mut(64) {
                let mut mask = packed.next().unwrap_or(0);
                while mask != 0 {
                    part[mask.trailing_zeros() as usize] = packed.next().unwrap_or(0);
                    mask &= mask - 1;
                }
            }
            words.extend_from_slice(&row);
        }
        Rows { width: self.width, words }
    }
}
