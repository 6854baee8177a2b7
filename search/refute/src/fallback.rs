//! A fallback for goals about constants: tries arbitrary instances that satisfy the assumptions.
//!
//! The SAT search represents only finite sets, but the evaluator can decide more: for example, that a
//! property of all sets of numbers fails for `Nat`. So if the search finds nothing, a few instances that
//! satisfy the assumptions are submitted as candidates without regard to the goal, with simple values for
//! each `CHOOSE` that has no witness.

use std::collections::BTreeSet;

use budget::Budget;
use eval::instance::Arbitrary;
use eval::replay::Counterexample;
use lang::sort::Sort;
use lang::typed::ExprKind;
use lang::typed::walk::visit_reachable;

use crate::builder::{Builder, Literals};
use crate::evaluate::Polarity;
use crate::query::{CounterexampleQuery, SearchBudget};
use crate::sat::{Sat, SatResult, StopCondition};

/// Submits a few instances as candidates, and returns the first that is confirmed.
pub(crate) fn try_default_instances(
    question: &CounterexampleQuery<'_>,
    budget: &SearchBudget<'_>,
    literals: &Literals,
    allowance: Budget,
    confirm: &mut dyn FnMut(&Counterexample) -> bool,
) -> Option<(Counterexample, crate::InstanceSize)> {
    let watch = StopCondition::new(budget.stop, allowance);
    let is_over = || watch.is_over();
    let sorts = choose_sorts(question);
    for size in budget.sizes.iter().take(2) {
        let mut builder = Builder::new(question.module, size.clone(), literals, &is_over);
        let mut sat = Sat::new(StopCondition::new(budget.stop, allowance));
        let mut required = vec![builder.make_unknowns(&question.assumptions, &[])];
        for formula in &question.assumptions {
            required.push(builder.formula(formula, Polarity::YES).yes);
        }
        for lit in required {
            sat.require(&builder.circuit, &[lit]);
        }
        if sat.solve(&builder.circuit, &[], budget.conflicts) != SatResult::Satisfiable {
            continue;
        }
        let model = sat.model(&builder.circuit);
        let Some(plain) = builder.decode_all(&model, false, false) else { continue };
        for arbitrary in [Arbitrary::Second, Arbitrary::First] {
            let mut candidate = plain.clone();
            for sort in &sorts {
                if let Some(value) = arbitrary.value(question.module, &plain.instance, sort) {
                    candidate.instance.choices.without_witness.entry(sort.clone()).or_insert(value);
                }
            }
            if !is_over() && confirm(&candidate) {
                return Some((candidate, size.clone()));
            }
        }
    }
    None
}

/// The sorts of the `CHOOSE` expressions in the query, including those in the operators that it uses.
fn choose_sorts(question: &CounterexampleQuery<'_>) -> BTreeSet<Sort> {
    let mut sorts = BTreeSet::new();
    visit_reachable(question.module, question.assumptions.iter().chain([&question.goal]), |node| {
        if let ExprKind::Choose(..) = node.kind {
            sorts.insert(node.sort.clone());
        }
    });
    sorts
}
