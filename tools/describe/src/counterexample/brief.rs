//! Counterexamples in a few lines, with only the variables that matter.
#![allow(clippy::wildcard_enum_match_arm, reason = "few forms of an action assign a variable")]

use std::collections::BTreeSet;

use eval::evaluate::{Bounds, Evaluator, Moment};
use eval::replay::Counterexample;
use eval::search::conjuncts;
use eval::show::Names;
use eval::specification::{invariance_claim, specification};
use eval::successors::{Label, SpecPlan, Stepper};
use lang::typed::{ExprKind as K, Module, Time, VariableId};
use sorted_prover::evidence::ViolatingTrace;
use vcgen::expr::visit_reachable;
use verdict::counterexample::{CounterexampleText, UNNAMED_STEP, VariableValue};

use super::{explain_falsity, refinement_image, violation};
use crate::states::{diff_values, format_action, format_constants};

/// The most lines that explain why a formula is false.
const MAX_EVALUATION: usize = 6;

/// A trace that violates the theorem at index `fact`.
pub(crate) fn trace_lines(module: &Module, fact: usize, run: &ViolatingTrace) -> Vec<String> {
    let names = Names::new(module, &run.instance);
    let end = Counterexample {
        instance: run.instance.clone(),
        before: run.trace.states.last().cloned(),
        after: None,
    };

    let text = CounterexampleText {
        instance: format_constants(module, &run.instance, &names),
        violation: violation(module, module.facts[fact].span, fact, run),
        evaluation: evaluation(module, &names, fact, &end),
        ..CounterexampleText::default()
    };
    text.to_brief_lines(MAX_EVALUATION)
}

/// A step that falsifies the theorem at index `fact`: the name of its action, if that is known, and its lines.
pub(crate) fn step_lines(
    module: &Module,
    fact: usize,
    step: &Counterexample,
) -> (Option<String>, Vec<String>) {
    let (Some(before), Some(after)) = (&step.before, &step.after) else { return (None, Vec::new()) };
    let names = Names::new(module, &step.instance);
    let label = specification(module, &module.facts[fact]).and_then(|spec| {
        let plan = SpecPlan::new(module, &spec);
        Some(plan.label(&Stepper::new(&plan, &step.instance).step_to(before, after)?))
    });

    let tested = tested_variables(module, fact, step);
    let relevant =
        label.as_ref().and_then(|it| read_by_action(module, it, &tested)).map(|read| &read | &tested);
    let mut text = CounterexampleText {
        instance: format_constants(module, &step.instance, &names),
        action: Some(label.as_ref().map_or_else(|| UNNAMED_STEP.to_owned(), |it| format_action(&names, it))),
        evaluation: evaluation(module, &names, fact, step),
        ..CounterexampleText::default()
    };
    for (id, symbol) in module.variables.iter_enumerated() {
        let is_relevant = relevant.as_ref().is_none_or(|it| it.contains(&id));
        text.before.push(VariableValue {
            variable: symbol.name.clone(),
            value: names.value(&before[id]),
            is_relevant,
        });
        if tested.contains(&id) {
            diff_values(&names, &symbol.name, &before[id], &after[id], &mut text.changed);
        }
    }
    (label.map(|it| it.action), text.to_brief_lines(MAX_EVALUATION))
}

fn evaluation(module: &Module, names: &Names<'_>, fact: usize, end: &Counterexample) -> Vec<String> {
    let of_invariant = || Some(explain_falsity(module, names, module.facts[fact].span, fact, end)?.lines);
    refinement_image(module, names, fact, end).map(|(_, why)| why).or_else(of_invariant).unwrap_or_default()
}

/// The variables of the first conjunct of an invariant that a step falsifies; otherwise, all variables.
fn tested_variables(module: &Module, fact: usize, step: &Counterexample) -> BTreeSet<VariableId> {
    let evaluator = Evaluator::new(module, &step.instance, Bounds::Strict);
    let after = Moment { now: step.after.as_ref(), next: None };
    let invariants = invariance_claim(module, &module.facts[fact]).map_or_default(|it| it.invariants);
    let mut parts = invariants.iter().flat_map(|it| conjuncts(module, "", it));
    let Some(part) = parts.find(|it| evaluator.formula(&it.formula, after) == Ok(false)) else {
        return module.variables.ids().collect();
    };

    let mut found = BTreeSet::new();
    visit_reachable(module, [&part.formula], |e| {
        if let K::Variable(id, Time::Now) = e.kind {
            found.insert(id);
        }
    });
    found
}

/// The variables that an action reads in its guards, or to compute the next values of `tested` ones.
fn read_by_action(
    module: &Module,
    label: &Label,
    tested: &BTreeSet<VariableId>,
) -> Option<BTreeSet<VariableId>> {
    let action = module.operators.iter().find(|it| it.span == label.span)?;
    let (mut read, mut seen, mut pending) = (BTreeSet::new(), BTreeSet::new(), vec![&action.body]);
    while let Some(e) = pending.pop() {
        match &e.kind {
            K::Unchanged(_) => {}
            K::Equal(left, _) | K::In(left, _) if matches!(left.kind, K::Variable(id, Time::Next) if !tested.contains(&id)) =>
                {}
            K::Variable(id, Time::Now) => drop(read.insert(*id)),
            K::Apply(operator, args, _) => {
                pending.extend(args);
                pending.extend(seen.insert(*operator).then(|| &module.operators[*operator].body));
            }
            _ => e.for_each_child(&mut |child| pending.push(child)),
        }
    }
    Some(read)
}
