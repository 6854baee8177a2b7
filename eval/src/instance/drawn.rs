//! Instances at random. A mistake shows on some instances only: with four nodes, with one value, where `CHOOSE` takes
//! another element. And it shows soonest on the smallest of these.

use lang::sort::{Sort, SortId};
use lang::typed::{Expr, ExprKind, Module};

use super::enumerate::all_expressions;
use super::{Instance, Sizes, instances_until};
use crate::dice::Dice;

/// How many members constant sets have.
const MEMBERS: [u32; 6] = [1, 2, 2, 3, 3, 4];
/// The greatest integer.
const HIGHEST: [i64; 5] = [1, 2, 2, 3, 4];
/// Among how many of the most natural instances one is taken.
const AMONG: [usize; 4] = [1, 1, 6, 60];

/// How many names steps may use up.
pub const SUPPLY: u32 = 11;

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

/// An instance with enough names for long behaviours and `size` elements of all else, if steps seem to use up names.
pub fn roomy(module: &Module, size: u32, is_over: &dyn Fn() -> bool) -> Option<Instance> {
    let mut sizes = Sizes::all(module, size, 0..=i64::from(size.max(3)) - 1);
    let supplies: Vec<SortId> =
        module.sorts.uninterpreted.ids().filter(|sort| is_supply(module, *sort)).collect();
    supplies.first()?;
    for sort in supplies {
        sizes.members[sort] = SUPPLY;
    }
    Some(instances_until(module, &sizes, is_over).find(|found| found.unsettled.is_empty())?.instance)
}

/// Whether elements of a sort are wanted that a variable does not hold yet, and nothing ranges over sets of them, as over
/// quorums.
fn is_supply(module: &Module, sort: SortId) -> bool {
    let set = Sort::Set(Sort::Uninterpreted(sort).into());
    let is_used = |e: &Expr| e.sort == set && matches!(e.kind, ExprKind::Variable(..));
    let is_fresh = |e: &Expr| {
        matches!(&e.kind, ExprKind::Minus(_, used) if is_used(used))
            || matches!(&e.kind, ExprKind::Not(inner) if matches!(&inner.kind, ExprKind::In(_, used) if is_used(used)))
    };
    let mut names = all_expressions(module).flat_map(Expr::binders);
    all_expressions(module).any(is_fresh) && !names.any(|name| module.locals[name.local].sort == set)
}
