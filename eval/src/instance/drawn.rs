//! Instances at random. A mistake shows on some instances only: with four nodes, with one value, where `CHOOSE` takes
//! another element. And it shows soonest on the smallest of these.

use lang::typed::Module;

use super::{Instance, Sizes, instances_until};
use crate::dice::Dice;

/// How many members constant sets have.
const MEMBERS: [u32; 6] = [1, 2, 2, 3, 3, 4];
/// The greatest integer.
const HIGHEST: [i64; 5] = [1, 2, 2, 3, 4];
/// Among how many of the most natural instances one is taken.
const AMONG: [usize; 4] = [1, 1, 6, 60];

/// An instance that satisfies the module's assumptions, unless it `is_over` first; the same one for the same seed.
pub fn drawn(module: &Module, seed: u64, is_over: &dyn Fn() -> bool) -> Option<Instance> {
    let dice = Dice::new(seed);
    let most = *dice.pick(&MEMBERS)?;
    let mut sizes = Sizes::usual(module, -1..=*dice.pick(&HIGHEST)?);
    for sort in module.sorts.uninterpreted.ids() {
        let has_quorums = sizes.members[sort] > 2;
        sizes.members[sort] = if has_quorums { most } else { *dice.pick(&[1, 2, 2, most, most])? };
    }
    let settled = instances_until(module, &sizes, is_over).filter(|found| found.unsettled.is_empty());
    let mut instance = settled.take(1 + dice.below(*dice.pick(&AMONG)?)).last()?.instance;
    instance.choices.seed = dice.roll();
    Some(instance)
}
