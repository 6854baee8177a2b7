//! How each state was discovered, in 34 bits: enough to rebuild a shortest trace to it.

use super::NO_PARENT;

/// The checks are kept in blocks of this many, so that adding one never frees memory.
const BLOCK: usize = 4096;

#[derive(Default)]
pub(super) struct Origins {
    /// The *check* of each state: the low half of its fingerprint, which identifies it among the successors
    /// of another state.
    checks: Vec<Vec<u32>>,
    len: usize,
    /// The parents, which never decrease, in unary. Each state has a set bit, and the number of clear bits
    /// before it is 0 for an initial state, and otherwise one more than the number of its parent.
    parents: Vec<u64>,
    n_bits: usize,
}

impl Origins {
    /// The number of states.
    pub(super) fn len(&self) -> usize {
        self.len
    }

    pub(super) fn n_bytes(&self) -> usize {
        4 * self.len + 2 * 8 * self.parents.len()
    }

    /// Adds the state with the next number.
    #[inline]
    pub(super) fn push(&mut self, parent: u32, fingerprint: u64) {
        if self.len.is_multiple_of(BLOCK) {
            self.checks.push(Vec::with_capacity(BLOCK));
        }
        self.checks[self.len / BLOCK].push(fingerprint as u32);
        let bit = self.len + if parent == NO_PARENT { 0 } else { parent as usize + 1 };
        self.parents.resize(bit / 64 + 1, 0);
        self.parents[bit / 64] |= 1 << (bit % 64);
        (self.len, self.n_bits) = (self.len + 1, bit + 1);
    }

    pub(super) fn check(&self, state: u32) -> u32 {
        self.checks[state as usize / BLOCK][state as usize % BLOCK]
    }

    /// The states from an initial one to this one; none for [`NO_PARENT`].
    pub(super) fn path_to(&self, state: u32) -> Vec<u32> {
        let (mut path, mut wanted) = (Vec::new(), state);
        let set_bits = (0..self.n_bits).rev().filter(|bit| self.parents[bit / 64] >> (bit % 64) & 1 == 1);
        for (number, bit) in (0..self.len).rev().zip(set_bits) {
            if wanted == NO_PARENT {
                break;
            }
            if number == wanted as usize {
                path.push(wanted);
                wanted = ((bit - number) as u32).checked_sub(1).unwrap_or(NO_PARENT);
            }
        }
        path.reverse();
        path
    }
}
