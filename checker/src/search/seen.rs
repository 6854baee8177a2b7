//! The fingerprints of all states: the recent ones in a table, and those that exceed its memory in runs on
//! disk.
//!
//! Threads read it while they expand states, and it changes only in between.

use super::disk::Disk;
use super::runs::{N_PIECES, Runs, encode};
use super::table::{PREFETCH_DISTANCE, SEGMENT_BYTES, SEGMENT_LOAD, Table};
use crate::threads::Threads;

pub(super) struct Seen {
    pub(super) table: Table,
    runs: Option<Runs>,
    max_segments: usize,
    n_filter_bytes: usize,
}

impl Seen {
    /// An empty set. If it is given the memory of the search, the table takes up to a third of that, and the
    /// filter of the runs a quarter. Otherwise nothing goes to disk.
    pub(super) fn new(memory: Option<usize>) -> Self {
        let max_segments = memory.map_or(usize::MAX, |it| 1 << (it / 3 / SEGMENT_BYTES).max(1).ilog2());
        Self { table: Table::new(), runs: None, max_segments, n_filter_bytes: memory.unwrap_or(0) / 4 }
    }

    pub(super) fn is_on_disk(&self) -> bool {
        self.runs.is_some()
    }

    #[inline]
    pub(super) fn contains(&self, fingerprint: u64) -> bool {
        self.table.contains(fingerprint) || self.runs.as_ref().is_some_and(|runs| runs.contains(fingerprint))
    }

    /// Requests the memory that a lookup will read.
    #[inline]
    pub(super) fn prefetch(&self, fingerprint: u64) {
        self.table.prefetch(fingerprint);
        if let Some(runs) = &self.runs {
            runs.prefetch(fingerprint);
        }
    }

    /// Keeps the positions of the fingerprints that the table lacks.
    pub(super) fn drop_known_in_memory(&self, fingerprints: &[u64], positions: &mut Vec<u32>) {
        retain_by(fingerprints, positions, |it, later| {
            self.table.prefetch(later);
            !self.table.contains(it)
        });
    }

    /// Keeps the positions of the fingerprints that the runs lack.
    pub(super) fn drop_known_on_disk(&self, fingerprints: &[u64], positions: &mut Vec<u32>) {
        let Some(runs) = &self.runs else { return };
        retain_by(fingerprints, positions, |it, later| {
            runs.prefetch(later);
            !runs.contains(it)
        });
    }

    /// Lets a crowded table grow, or else moves it to disk. Returns whether it did the latter.
    pub(super) fn make_room(&mut self, disk: &Disk<'_>, threads: &Threads) -> bool {
        if self.table.len <= SEGMENT_LOAD * self.table.n_segments() {
            return false;
        }
        if self.table.n_segments() < self.max_segments {
            self.table.double(threads);
            return false;
        }

        let runs = self.runs.get_or_insert_with(|| Runs::new(self.n_filter_bytes));
        runs.add(|piece| self.table.range(piece, N_PIECES), self.table.len, disk, threads);
        self.table.clear(threads);
        true
    }

    /// Adds fingerprints that are known to be new. Unless there is room for all that follow, they must be
    /// spread evenly.
    pub(super) fn add(&mut self, fingerprints: &[u64], threads: &Threads) {
        self.table.reserve(fingerprints.len(), threads);
        for mut whole in self.table.shards(1) {
            whole.insert_all(&fingerprints.iter().map(|it| (*it, 0)).collect::<Vec<_>>());
        }
        self.table.len += fingerprints.len();
    }

    /// The encoded fingerprints in one of [`N_PIECES`] ranges.
    pub(super) fn piece(&self, piece: usize) -> Vec<u8> {
        let mut bytes = encode(&self.table.range(piece, N_PIECES));
        if let Some(runs) = &self.runs {
            runs.copy_piece(piece, &mut bytes);
        }
        bytes
    }

    /// Fills an empty set with all pieces of another, which had this length.
    pub(super) fn restore(
        &mut self,
        pieces: impl Iterator<Item = Vec<u64>>,
        len: usize,
        disk: &Disk<'_>,
        threads: &Threads,
    ) {
        if len.div_ceil(SEGMENT_LOAD) > self.max_segments {
            return self.runs.insert(Runs::new(self.n_filter_bytes)).add_in_order(pieces, len, disk);
        }
        self.table.reserve(len, threads);
        pieces.for_each(|piece| self.add(&piece, threads));
    }

    /// The memory to set aside, for a table that has just doubled. The share of the filter grows with it, so
    /// that the workers have made room when that is needed.
    pub(super) fn n_peak_bytes(&self) -> usize {
        let n_final_bytes =
            self.max_segments.saturating_mul(SEGMENT_BYTES).saturating_add(self.n_filter_bytes);
        let n_table_bytes = 2 * SEGMENT_BYTES * self.table.len / SEGMENT_LOAD;
        match &self.runs {
            Some(runs) => n_final_bytes + runs.n_index_bytes(),
            None => n_final_bytes.min(n_table_bytes + self.n_filter_bytes.min(n_table_bytes)),
        }
    }
}

/// Keeps some positions of fingerprints, without a branch. The test also gets a later fingerprint, to
/// prefetch.
#[inline]
pub(super) fn retain_by(
    fingerprints: &[u64],
    positions: &mut Vec<u32>,
    mut is_kept: impl FnMut(u64, u64) -> bool,
) {
    let (mut n_kept, list) = (0_usize, &mut positions[..]);
    for index in 0..list.len() {
        let position = list[index];
        let later = list.get(index + PREFETCH_DISTANCE).copied().unwrap_or(position);
        list[n_kept] = position;
        n_kept += usize::from(is_kept(fingerprints[position as usize], fingerprints[later as usize]));
    }
    positions.truncate(n_kept);
}
