//! Computes the permutations of elements that map behaviors to behaviors, for symmetry reduction.
//!
//! Only the constants and `CHOOSE` can distinguish the elements of an uninterpreted sort. A permutation that
//! fixes every constant therefore preserves behaviors and the truth of every predicate, unless it affects a
//! `CHOOSE`. The result of a `CHOOSE` depends only on its candidate set, so it is unaffected if its sort
//! contains no permuted sort. Sorts that occur in the sort of a `CHOOSE` are thus not permuted.
//!
//! Invariant: the permutations form a group, and the first is the identity.

use std::collections::BTreeSet;
use std::sync::Arc;

use lang::ids::{Id, IdVec};
use lang::sort::{Sort, SortId};
use lang::typed::walk::visit_reachable;
use lang::typed::{Expr, ExprKind, Module};

use crate::instance::{Constant, Instance};
use crate::value::Value;

/// The maximum group size; a larger group costs more than it saves.
const MAX_PERMUTATIONS: usize = 5040;

/// A permutation of the elements of each sort.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Permutation {
    images: IdVec<SortId, Vec<u32>>,
}

impl Permutation {
    /// The image of an element.
    pub(crate) fn apply(&self, sort: SortId, element: u32) -> u32 {
        let images = if sort.index() < self.images.len() { self.images[sort].as_slice() } else { &[] };
        images.get(element as usize).copied().unwrap_or(element)
    }

    /// Applies the permutation to a value.
    pub fn permute(&self, value: &Value) -> Value {
        let all = |items: &Arc<[Value]>| items.iter().map(|item| self.permute(item)).collect();
        match value {
            Value::Bool(_) | Value::Int(_) | Value::Str(_) | Value::Infinite(_) => value.clone(),
            Value::Families(set) => Value::of_families(
                set.others().iter().map(|item| self.permute(item)),
                set.families().iter().map(|family| family.map(|pattern| self.permute(pattern))),
            ),
            Value::Element(sort, element) => Value::Element(*sort, self.apply(*sort, *element)),
            Value::Set(items) => Value::set(items.iter().map(|item| self.permute(item))),
            Value::Sparse(function) => function.map(|value| self.permute(value)).into(),
            Value::Function(entries) => Value::function(
                entries.iter().map(|(argument, value)| (self.permute(argument), self.permute(value))),
            ),
            Value::Tuple(items) => Value::Tuple(all(items)),
            Value::Record(sort, shape, items) => Value::Record(*sort, *shape, all(items)),
        }
    }

    fn fixes(&self, constant: &Constant) -> bool {
        match constant {
            Constant::Value(value) => self.permute(value) == *value,
            Constant::Operator { entries, otherwise } => {
                let moved = entries.iter().map(|(args, value)| {
                    (args.iter().map(|arg| self.permute(arg)).collect::<Vec<Value>>(), self.permute(value))
                });
                self.permute(otherwise) == *otherwise
                    && moved.collect::<std::collections::BTreeMap<_, _>>() == *entries
            }
        }
    }
}

/// A group of permutations.
#[derive(Clone, Debug)]
pub struct Symmetry {
    permutations: Vec<Permutation>,
    /// The sorts whose elements are permuted.
    pub permuted: Vec<SortId>,
    /// The sorts that are not permuted because of a `CHOOSE`.
    pub chosen: Vec<SortId>,
}

impl Symmetry {
    /// The trivial group.
    pub fn none() -> Self {
        Self { permutations: vec![Permutation::default()], permuted: Vec::new(), chosen: Vec::new() }
    }

    /// Computes the symmetry group of an instance with respect to these formulas.
    pub fn of(module: &Module, instance: &Instance, formulas: &[&Expr]) -> Self {
        let chosen = chosen_sorts(module, instance, formulas);
        let mut permuted: Vec<SortId> =
            instance.sizes.ids().filter(|sort| instance.sizes[*sort] > 1 && !chosen.contains(sort)).collect();
        // If the group is too large, drop the largest sorts first.
        permuted.sort_by_key(|sort| instance.sizes[*sort]);
        while group_size(instance, &permuted) > MAX_PERMUTATIONS {
            permuted.pop();
        }
        let identity: IdVec<SortId, Vec<u32>> =
            instance.sizes.iter().fold(IdVec::new(), |mut images, size| {
                images.push((0..*size).collect());
                images
            });
        let mut permutations = vec![Permutation { images: identity }];
        for sort in &permuted {
            let orders = all_permutations(instance.sizes[*sort]);
            permutations = permutations
                .iter()
                .flat_map(|permutation| {
                    orders.iter().map(|order| {
                        let mut permutation = permutation.clone();
                        permutation.images[*sort].clone_from(order);
                        permutation
                    })
                })
                .collect();
        }
        // The permutations that fix the constants form a subgroup.
        permutations
            .retain(|permutation| instance.constants.iter().all(|constant| permutation.fixes(constant)));
        let moves = |sort: &SortId| {
            let order = permutations.iter().map(|permutation| &permutation.images[*sort]);
            order.into_iter().any(|images| !images.iter().copied().eq(0..instance.sizes[*sort]))
        };
        permuted.retain(moves);
        permuted.sort_unstable();
        Self { permutations, permuted, chosen: chosen.into_iter().collect() }
    }

    /// The permutations.
    pub fn permutations(&self) -> &[Permutation] {
        &self.permutations
    }
}

/// Partitions the elements of each sort into classes such that any permutation within the classes preserves
/// these formulas. Unlike a [`Symmetry`], this has no size limit.
pub fn interchangeable_classes(
    module: &Module,
    instance: &Instance,
    formulas: &[&Expr],
) -> Vec<(SortId, Vec<Vec<u32>>)> {
    let chosen = chosen_sorts(module, instance, formulas);
    let identity = |sort: &SortId| (0..instance.sizes[*sort]).collect::<Vec<u32>>();
    let sorts: Vec<SortId> = instance.sizes.ids().filter(|sort| !chosen.contains(sort)).collect();
    let mut found = Vec::new();
    for sort in sorts {
        let is_swapped = |left: u32, right: u32| {
            let mut images: IdVec<SortId, Vec<u32>> =
                instance.sizes.ids().map(|sort| identity(&sort)).collect();
            images[sort].swap(left as usize, right as usize);
            let swap = Permutation { images };
            instance.constants.iter().all(|constant| swap.fixes(constant))
        };
        let mut groups: Vec<Vec<u32>> = Vec::new();
        for element in identity(&sort) {
            match groups.iter_mut().find(|group| is_swapped(group[0], element)) {
                Some(group) => group.push(element),
                None => groups.push(vec![element]),
            }
        }
        found.push((sort, groups));
    }
    found
}

fn group_size(instance: &Instance, sorts: &[SortId]) -> usize {
    let factorial = |n: u32| (1..=n as usize).fold(1_usize, usize::saturating_mul);
    sorts.iter().fold(1, |size, sort| size.saturating_mul(factorial(instance.sizes[*sort])))
}

/// All permutations of `0..n`, starting with the identity.
fn all_permutations(n: u32) -> Vec<Vec<u32>> {
    let mut orders: Vec<Vec<u32>> = vec![Vec::new()];
    for _ in 0..n {
        let longer = |order: &Vec<u32>| {
            let order = order.clone();
            let free = (0..n).filter(move |next| !order.contains(next));
            free.collect::<Vec<u32>>()
        };
        orders = orders
            .iter()
            .flat_map(|order| {
                longer(order).into_iter().map(|next| order.iter().copied().chain([next]).collect())
            })
            .collect();
    }
    orders
}

/// The uninterpreted sorts that occur in the sort of a `CHOOSE` in these formulas or the operators that they
/// use. A `CHOOSE` with the body `FALSE`, which encodes a missing `CASE` arm, counts only if the instance
/// gives it a value.
fn chosen_sorts(module: &Module, instance: &Instance, formulas: &[&Expr]) -> BTreeSet<SortId> {
    let mut found = BTreeSet::new();
    visit_reachable(module, formulas.iter().copied(), |expr| {
        if let ExprKind::Choose(binder, body) = &expr.kind
            && (!matches!(body.kind, ExprKind::Bool(false))
                || instance.choices.without_witness.contains_key(&expr.sort))
        {
            collect_uninterpreted_sorts(module, &module.locals[binder.local].sort, &mut found);
        }
    });
    found
}

fn collect_uninterpreted_sorts(module: &Module, sort: &Sort, into: &mut BTreeSet<SortId>) {
    module.sorts.visit(sort, &mut |part| {
        if let Sort::Uninterpreted(sort) = part {
            into.insert(*sort);
        }
    });
}
