//! The fingerprints on disk: a few sorted files, the *runs*, behind a Bloom filter in memory.
//!
//! The filter answers for most new states, and most duplicates are recent and still in memory. So few lookups
//! read a file. A run has a *piece* for each range of fingerprints, and threads sort and merge those
//! independently.

use std::sync::Arc;

use prefetch_index::prefetch_index;

use super::disk::{Disk, Extent, ScratchFile};
use super::table::range_of;
use crate::threads::Threads;

pub(super) const N_PIECES: usize = 1024;
/// A lookup reads this many fingerprints.
const PAGE_LEN: usize = 128;
/// The bits that a fingerprint sets in its word of the filter.
const FILTER_BITS: u32 = 4;

pub(super) struct Runs {
    filter: Vec<u64>,
    /// From the oldest and longest to the newest.
    runs: Vec<Run>,
}

struct Run {
    len: usize,
    pieces: Vec<Piece>,
}

struct Piece {
    extent: Extent,
    /// The first fingerprint of each page.
    firsts: Vec<u64>,
}

#[inline]
fn signature(fingerprint: u64) -> u64 {
    (0..FILTER_BITS).fold(0, |bits, it| bits | 1 << (fingerprint >> (6 * it) & 63))
}

impl Runs {
    pub(super) fn new(n_filter_bytes: usize) -> Self {
        Self { filter: vec![0; (n_filter_bytes / 8 + 1).next_multiple_of(N_PIECES)], runs: Vec::new() }
    }

    /// The memory besides the filter, with room for a merge.
    pub(super) fn n_index_bytes(&self) -> usize {
        2 * 8 * self.runs.iter().map(|run| run.len).sum::<usize>() / PAGE_LEN
    }

    #[inline]
    pub(super) fn prefetch(&self, fingerprint: u64) {
        prefetch_index(&self.filter[..], range_of(fingerprint, self.filter.len()));
    }

    #[inline]
    pub(super) fn contains(&self, fingerprint: u64) -> bool {
        let bits = signature(fingerprint);
        self.filter[range_of(fingerprint, self.filter.len())] & bits == bits
            && self
                .runs
                .iter()
                .rev()
                .any(|run| run.pieces[range_of(fingerprint, N_PIECES)].contains(fingerprint))
    }

    /// Adds `len` new fingerprints, given by pieces. They are merged with the runs that are not much longer,
    /// so that there are logarithmically many runs.
    pub(super) fn add(
        &mut self,
        new: impl Fn(usize) -> Vec<u64> + Sync,
        mut len: usize,
        disk: &Disk<'_>,
        threads: &Threads,
    ) {
        let mut older = Vec::new();
        while let Some(run) = self.runs.pop_if(|run| run.len < len + len / 2) {
            len += run.len;
            older.push(run);
        }

        let (file, n_words) = (disk.create(), self.filter.len() / N_PIECES);
        let pieces = threads.map(self.filter.chunks_mut(n_words).enumerate(), |(piece, filter)| {
            let mut fingerprints = sorted_into_filter(new(piece), filter);
            for run in &older {
                fingerprints.extend(run.pieces[piece].read());
            }
            #[expect(clippy::stable_sort_primitive, reason = "this sort merges the parts that are in order")]
            fingerprints.sort();
            Piece::write(&fingerprints, &file)
        });
        self.runs.push(Run { len, pieces });
    }

    /// Adds a run whose pieces come one after the other.
    pub(super) fn add_in_order(&mut self, new: impl Iterator<Item = Vec<u64>>, len: usize, disk: &Disk<'_>) {
        let (file, n_words) = (disk.create(), self.filter.len() / N_PIECES);
        let pieces = self.filter.chunks_mut(n_words).zip(new);
        let pieces =
            pieces.map(|(filter, new)| Piece::write(&sorted_into_filter(new, filter), &file)).collect();
        self.runs.push(Run { len, pieces });
    }

    /// Appends the encoded fingerprints of one piece of each run.
    pub(super) fn copy_piece(&self, piece: usize, bytes: &mut Vec<u8>) {
        for run in &self.runs {
            bytes.extend(run.pieces[piece].extent.read().unwrap_or_default());
        }
    }
}

/// Sorts the fingerprints of a piece, and adds them to its part of the filter.
fn sorted_into_filter(mut fingerprints: Vec<u64>, filter: &mut [u64]) -> Vec<u64> {
    fingerprints.sort_unstable();
    for fingerprint in &fingerprints {
        filter[range_of(fingerprint << N_PIECES.ilog2(), filter.len())] |= signature(*fingerprint);
    }
    fingerprints
}

impl Piece {
    fn write(sorted: &[u64], file: &Arc<ScratchFile>) -> Self {
        Self {
            extent: file.append(&encode(sorted)),
            firsts: sorted.iter().step_by(PAGE_LEN).copied().collect(),
        }
    }

    fn read(&self) -> Vec<u64> {
        decode(&self.extent.read().unwrap_or_default())
    }

    #[inline(never)]
    fn contains(&self, fingerprint: u64) -> bool {
        let Some(page) = self.firsts.partition_point(|first| *first <= fingerprint).checked_sub(1) else {
            return false;
        };
        let mut buffer = [0; 8 * PAGE_LEN];
        self.extent
            .read_part(page * buffer.len(), &mut buffer)
            .as_chunks()
            .0
            .contains(&fingerprint.to_le_bytes())
    }
}

pub(super) fn encode(fingerprints: &[u64]) -> Vec<u8> {
    fingerprints.iter().map(|it| it.to_le_bytes()).collect::<Vec<_>>().into_flattened()
}

pub(super) fn decode(bytes: &[u8]) -> Vec<u64> {
    bytes.as_chunks().0.iter().map(|it| u64::from_le_bytes(*it)).collect()
}
