//! Finds the implicit assumptions about the sorts of constants that arise from the facts that the root
//! module's theorems use: assumptions, and theorems of extended modules.
//!
//! With `ASSUME N \in Int => P`, the prover takes `N` for an integer and so proves `P` outright. That needs
//! `N \in Int`, although `P` does not mention `N`.

use super::{
    Infer, StatedTypes, Symbols, add_typed_by_premises, assumed_sort_formula, constant_sort_formula,
    infer_in_isolation, is_theorem, remove_implied,
};
use crate::ids::Id;
use crate::typed::{ConstantId, ImplicitAssumption, ImplicitAssumptionKind};

/// Adds these facts to the sort assumptions in `found`, or adds new ones.
pub(super) fn add_sort_assumptions(
    infer: &Infer<'_>,
    kept: &[usize],
    stated: &StatedTypes,
    found: &mut Vec<ImplicitAssumption>,
) {
    let module = infer.module;
    let StatedTypes { typed, conditional, .. } = stated;
    let sort_assumption = |id: ConstantId| {
        let (args, result) = &infer.constants[id.index()];
        constant_sort_formula(infer, &module.constants[id].name.text, args.len(), *result)
    };
    for (index, position) in kept.iter().enumerate() {
        let fact = &module.facts[*position];
        if fact.root && is_theorem(fact) {
            continue;
        }
        let mut known = typed.clone();
        if is_theorem(fact) {
            add_typed_by_premises(module, &fact.statement, &mut known);
        }
        // `NEW F(_)` is bound by the fact itself.
        let is_bound = |id: &ConstantId| {
            let declared = module.constants[*id].name.span;
            is_theorem(fact) && fact.span.to(fact.statement.span).encloses(declared)
        };
        let mut untyped: Vec<ConstantId> =
            Symbols::of(module, [&fact.statement]).constants.into_iter().collect();
        untyped.retain(|id| !known.constants.contains(id) && !conditional.contains(id));
        untyped.retain(|id| !is_bound(id) && sort_assumption(*id).is_some());
        remove_implied(infer, &known, &mut untyped);
        if untyped.is_empty() {
            continue;
        }
        let by_itself = infer_in_isolation(infer, kept, *position);
        for id in untyped {
            let Some(statement) =
                assumed_sort_formula(infer, by_itself.as_ref().unwrap_or(infer), stated, id)
            else {
                continue;
            };
            let name = module.constants[id].name.text.clone();
            match found.iter_mut().find(|known| known.name == name && known.statement == statement) {
                Some(known) if known.theorems.contains(&index) => {}
                Some(known) => known.theorems.push(index),
                None => found.push(ImplicitAssumption {
                    name,
                    about: ImplicitAssumptionKind::Constant,
                    statement,
                    theorems: vec![index],
                }),
            }
        }
    }
}
