//! Random instances. A bug may appear only in some instances, for example with four nodes, a single value, or
//! a different `CHOOSE`, and it is found fastest in the smallest of them.

use lang::sort::{Sort, SortId};
use lang::typed::{Expr, ExprKind, Module};

use super::enumerate::all_expressions;
use super::{Instance, Sizes, instances_until};
use sampling::Dice;

/// The distribution of the sizes of constant sets.
const SET_SIZES: [u32; 6] = [1, 2, 2, 3, 3, 4];
/// The distribution of the largest integer.
const MAX_INTEGERS: [i64; 5] = [1, 2, 2, 3, 4];
/// The distribution of N: the instance is picked among the first N that are enumerated.
const POOL_SIZES: [usize; 4] = [1, 1, 6, 60];

/// The number of elements of a sort that supplies fresh identifiers.
pub const N_FRESH_IDS: u32 = 11;

/// Picks a random instance that satisfies the module's assumptions, unless `is_over` ends the search first.
/// The result is determined by the seed.
pub fn random_instance(module: &Module, seed: u64, is_over: &dyn Fn() -> bool) -> Option<Instance> {
    let dice = Dice::new(seed);
    let most = *dice.pick(&SET_SIZES)?;
    let mut sizes = Sizes::usual(module, -1..=*dice.pick(&MAX_INTEGERS)?);
    for sort in module.sorts.uninterpreted.ids() {
        let has_quorums = sizes.members[sort] > 2;
        sizes.members[sort] = if has_quorums { most } else { *dice.pick(&[1, 2, 2, most, most])? };
    }
    let settled = instances_until(module, &sizes, is_over).filter(|found| found.undecided.is_empty());
    let mut instance = settled.take(1 + dice.below(*dice.pick(&POOL_SIZES)?)).last()?.instance;
    instance.choices.seed = dice.roll();
    Some(instance)
}

/// Builds an instance with enough fresh identifiers for long traces, and `size` elements of every other sort.
/// Returns `None` if steps do not appear to consume identifiers.
pub fn instance_with_fresh_ids(module: &Module, size: u32, is_over: &dyn Fn() -> bool) -> Option<Instance> {
    let mut sizes = Sizes::all(module, size, 0..=i64::from(size.max(3)) - 1);
    let supplies: Vec<SortId> =
        module.sorts.uninterpreted.ids().filter(|sort| supplies_fresh_ids(module, *sort)).collect();
    supplies.first()?;
    for sort in supplies {
        sizes.members[sort] = N_FRESH_IDS;
    }
    Some(instances_until(module, &sizes, is_over).find(|found| found.undecided.is_empty())?.instance)
}

/// Whether a sort appears to supply fresh identifiers: the module asks for an element outside a set variable,
/// and never binds a variable to a set of this sort, as it would for quorums.
fn supplies_fresh_ids(module: &Module, sort: SortId) -> bool {
    let set = Sort::Set(Sort::Uninterpreted(sort).into());
    let is_used = |e: &Expr| e.sort == set && matches!(e.kind, ExprKind::Variable(..));
    let is_fresh = |e: &Expr| {
        matches!(&e.kind, ExprKind::Minus(_, used) if is_used(used))
            || matches!(&e.kind, ExprKind::Not(inner) if matches!(&inner.kind, ExprKind::In(_, used) if is_used(used)))
    };
    let mut names = all_expressions(module).flat_map(Expr::binders);
    all_expressions(module).any(is_fresh) && !names.any(|name| module.locals[name.local].sort == set)
}
