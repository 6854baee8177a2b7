//! A seeded pseudorandom number generator (splitmix64).

use std::cell::RefCell;

use rand_xoshiro::SplitMix64;
use rand_xoshiro::rand_core::{Rng, SeedableRng};

/// The state of the generator.
#[derive(Debug)]
pub struct Dice(RefCell<SplitMix64>);

impl Dice {
    /// A generator whose sequence is determined by the seed.
    pub fn new(seed: u64) -> Self {
        Self(RefCell::new(SplitMix64::seed_from_u64(seed)))
    }

    /// The next number.
    pub fn roll(&self) -> u64 {
        self.0.borrow_mut().next_u64()
    }

    /// A number below `n`, or 0 if there is none.
    pub fn below(&self, n: usize) -> usize {
        if n == 0 { 0 } else { usize::try_from(self.roll() % n as u64).unwrap_or(0) }
    }

    /// One of the items, if there are any.
    pub fn pick<'i, T>(&self, items: &'i [T]) -> Option<&'i T> {
        items.get(self.below(items.len()))
    }

    /// Puts some items in a random order.
    pub fn shuffle<T>(&self, items: &mut [T]) {
        for last in (1..items.len()).rev() {
            items.swap(last, self.below(last + 1));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A seed must give the same traces after an update of `rand_xoshiro`.
    #[test]
    fn the_sequence_is_that_of_splitmix64() {
        let dice = Dice::new(0);
        assert_eq!([dice.roll(), dice.roll()], [0xe220_a839_7b1d_cdaf, 0x6e78_9e6a_a1b9_65f4]);
    }
}
