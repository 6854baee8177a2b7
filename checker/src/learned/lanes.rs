//! Sets of the states in a batch, as bit masks.

use std::ops::{BitAnd, BitAndAssign, BitOr, BitOrAssign, BitXor, BitXorAssign, Sub, SubAssign};

const N_WORDS: usize = 8;
/// The most states in a batch.
pub(crate) const N_LANES: usize = 64 * N_WORDS;

#[derive(Clone, Copy, Debug, Default)]
#[repr(align(16))]
pub(crate) struct Lanes([u64; N_WORDS]);

impl Lanes {
    pub(crate) const NONE: Self = Self([0; N_WORDS]);

    /// The lanes `0..n`.
    pub(crate) fn below(n: usize) -> Self {
        Self(std::array::from_fn(|word| !u64::MAX.unbounded_shl(n.saturating_sub(64 * word) as u32)))
    }

    pub(crate) fn only(lane: usize) -> Self {
        let mut lanes = Self::NONE;
        lanes.insert(lane);
        lanes
    }

    #[inline]
    pub(crate) fn insert(&mut self, lane: usize) {
        self.0[lane / 64 % N_WORDS] |= 1 << (lane % 64);
    }

    #[inline]
    pub(crate) fn is_empty(&self) -> bool {
        self.0.iter().fold(0, |all, word| all | word) == 0
    }

    #[inline]
    pub(crate) fn len(&self) -> usize {
        self.0.iter().fold(0, |n: u32, word| n.wrapping_add(word.count_ones())) as usize
    }

    #[inline]
    pub(crate) fn contains(&self, lane: usize) -> bool {
        self.0[lane / 64 % N_WORDS] >> (lane % 64) & 1 == 1
    }

    #[inline]
    pub(crate) fn first(&self) -> Option<usize> {
        let word = self.0.iter().position(|it| *it != 0)?;
        Some(64 * word + self.0[word].trailing_zeros() as usize)
    }

    /// Visits the lanes in increasing order. The loop has no branch at the end of a word.
    #[inline]
    pub(crate) fn for_each(mut self, mut visit: impl FnMut(usize)) {
        let mut words = self.0.iter().rev().fold(0_u32, |mask, word| mask << 1 | u32::from(*word != 0));
        while words != 0 {
            let word = words.trailing_zeros() as usize % N_WORDS;
            let bits = self.0[word];
            self.0[word] = bits & bits.wrapping_sub(1);
            words &= words.wrapping_sub(u32::from(self.0[word] == 0));
            visit(64 * word + bits.trailing_zeros() as usize % 64);
        }
    }

    /// Takes a word for each lane, and gives each of its bits a *plane*: the lanes in which that bit is set.
    /// Returns the bits that are set in some lane.
    pub(crate) fn transpose(words: impl Iterator<Item = u64>, planes: &mut [Self; 64]) -> u64 {
        let mut any = 0;
        planes.fill(Self::NONE);
        for (lane, word) in (0..N_LANES).zip(words) {
            planes[lane % 64].0[lane / 64] = word;
            any |= word;
        }

        if any != 0 {
            swap_blocks::<32>(planes);
            swap_blocks::<16>(planes);
            swap_blocks::<8>(planes);
            swap_blocks::<4>(planes);
            swap_blocks::<2>(planes);
            swap_blocks::<1>(planes);
        }
        any
    }
}

/// One stage of transposing square bit matrices: exchanges the blocks of this size across the diagonal.
#[inline]
fn swap_blocks<const SIZE: usize>(rows: &mut [Lanes; 64]) {
    let mask = u64::MAX / ((1 << SIZE) + 1);
    for pair in rows.chunks_exact_mut(2 * SIZE) {
        let (upper, lower) = pair.split_at_mut(SIZE);
        for (upper, lower) in upper.iter_mut().zip(lower) {
            let moved = Lanes(std::array::from_fn(|it| (upper.0[it] >> SIZE ^ lower.0[it]) & mask));
            *upper ^= Lanes(moved.0.map(|it| it << SIZE));
            *lower ^= moved;
        }
    }
}

macro_rules! operator {
    ($name:ident $method:ident, $assigning:ident $assign:ident, $combine:expr) => {
        impl $name for Lanes {
            type Output = Self;

            #[inline]
            fn $method(self, other: Self) -> Self {
                let combine: fn(u64, u64) -> u64 = $combine;
                Self(std::array::from_fn(|word| combine(self.0[word], other.0[word])))
            }
        }

        impl $assigning for Lanes {
            #[inline]
            fn $assign(&mut self, other: Self) {
                *self = self.$method(other);
            }
        }
    };
}

operator!(BitAnd bitand, BitAndAssign bitand_assign, |a, b| a & b);
operator!(BitOr bitor, BitOrAssign bitor_assign, |a, b| a | b);
operator!(BitXor bitxor, BitXorAssign bitxor_assign, |a, b| a ^ b);
operator!(Sub sub, SubAssign sub_assign, |a, b| a & !b);
