//! Infers sorts for the steps of structured proofs, and drops the steps that are ill sorted.
//!
//! Invariant: a step never determines a sort that the assumptions and theorems leave unknown. Otherwise a
//! theorem about arbitrary values could be proved for numbers only, because a step used one as a number. Such
//! a step is dropped too.

use std::collections::{BTreeMap, BTreeSet};

use indexmap::IndexSet;

use super::infer::{Infer, InstanceId};
use super::unify::{Node, SortVar};
use super::{define_all, mark_dependencies, mark_mentioned};
use crate::resolved::{Expr, Level};
use crate::steps::{Step, Steps};

/// The inferred sorts of each well-sorted step, by [`step_key`].
pub(super) type StepInstances = BTreeMap<usize, InstanceId>;

/// The identity of a step's formula: the address of its node. Generated steps may share a span.
pub(super) fn step_key(step: &Step<Expr>) -> usize {
    std::ptr::from_ref(&*step.formula).addr()
}

/// Infers the sorts of the steps of these proofs. All other constraints must already be solved.
pub(super) fn add_steps<'a>(
    infer: Infer<'a>,
    proofs: &[&Steps<Expr>],
    reached: Vec<bool>,
) -> (Infer<'a>, StepInstances) {
    let mut sorted = StepInference { infer, reached, step_instances: StepInstances::new() };
    if proofs.iter().any(|proof| !proof.is_empty()) {
        let open = open_sorts(&sorted.infer);
        for proof in proofs {
            let mut steps = proof.all();
            steps.retain(|step| step.formula.level < Level::Temporal);
            sorted.add(&steps, &open);
        }
    }
    (sorted.infer, sorted.step_instances)
}

#[derive(Clone)]
struct StepInference<'a> {
    infer: Infer<'a>,
    /// For each definition, whether a fact or an accepted step depends on it.
    reached: Vec<bool>,
    step_instances: StepInstances,
}

impl StepInference<'_> {
    /// Adds all steps at once, so that later steps determine the sorts of earlier names. On failure, bisects.
    fn add(&mut self, steps: &[&Step<Expr>], open: &BTreeSet<SortVar>) {
        if let Some(more) = self.try_add(steps, open) {
            *self = more;
        } else if steps.len() > 1 {
            let (first, second) = steps.split_at(steps.len() / 2);
            self.add(first, open);
            self.add(second, open);
        }
    }

    fn try_add(&self, steps: &[&Step<Expr>], open: &BTreeSet<SortVar>) -> Option<Self> {
        let Self { mut infer, mut reached, mut step_instances } = self.clone();
        for step in steps {
            mark_mentioned(&step.formula, &mut reached);
        }
        mark_dependencies(infer.module, &mut reached);
        define_all(&mut infer, &reached);
        step_instances.extend(steps.iter().map(|step| (step_key(step), infer.fact(&step.formula))));
        infer.solve_constraints();
        let determines_unknown_sort = open.iter().any(|sort| *infer.store.node(*sort) != Node::Free);
        (!infer.has_errors() && !determines_unknown_sort).then_some(Self { infer, reached, step_instances })
    }
}

/// The sort variables that are still unknown.
fn open_sorts(infer: &Infer<'_>) -> BTreeSet<SortVar> {
    let of_constants = infer.constants.iter().flat_map(|(args, result)| args.iter().chain([result]));
    let of_bodies = infer.instances.iter().flat_map(|instance| &instance.sorts);
    let all = of_constants.chain(&infer.variables).chain(of_bodies);
    let roots: BTreeSet<SortVar> = all.map(|sort| infer.store.root(*sort)).collect();
    let mut leaves = IndexSet::new();
    for root in roots {
        infer.store.leaves(root, &mut leaves);
    }
    leaves.into_iter().filter(|leaf| *infer.store.node(*leaf) == Node::Free).collect()
}
