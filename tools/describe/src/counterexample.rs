//! Describes a counterexample: the finite instance, the state, the action and its changes, the formula that
//! is false and why, and whether the state is reachable.

pub(crate) mod brief;

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use eval::evaluate::{Bounds, Evaluator, Moment};
use eval::explain::{Explainer, Reason, Role};
use eval::image::{ActionMismatch, Bindings, Component, abstract_image};
use eval::replay::{Counterexample, earlier_invariants};
use eval::search::conjuncts;
use eval::show::Names;
use eval::specification;
use eval::successors::{SpecPlan, Stepper, Transition};
use eval::value::{State, Value};
use lang::print_typed;
use lang::source::Span;
use lang::typed::{Expr, Fact, FactKind, LocalId, Module, Time, VariableId};
use sorted_prover::evidence::{Reachability, ViolatingTrace};
use vcgen::expr;
use vcgen::obligation::Obligation;
use vcgen::program::Program;
use verdict::counterexample::{CounterexampleText, UNNAMED_STEP, VariableValue, Violation, push_block};
use verdict::wording::{counted, cut};

use crate::itf;
use crate::states::{diff_values, format_action, format_constants, state_changes};

/// Formulas with more characters than this are truncated.
const MAX_TEXT: usize = 120;
/// The same for the value of a term.
const MAX_VALUE: usize = 1000;

/// Describes a counterexample to an obligation of the theorem at index `fact` in the module's facts (its
/// assumptions and theorems).
pub fn describe_counterexample(
    module: &Module,
    program: &Program,
    obligation: &Obligation,
    fact: usize,
    counterexample: &Counterexample,
    reach: Option<&Reachability>,
) -> CounterexampleText {
    let Counterexample { instance, before, after } = counterexample;
    let names = Names::new(module, instance);
    let mut description = CounterexampleText {
        instance: format_constants(module, instance, &names),
        ..CounterexampleText::default()
    };
    let relevant = relevant_variables(program, obligation);
    if let Some(before) = before {
        let variables = module.variables.iter_enumerated().zip(before.iter());
        let reading = |((id, symbol), value): ((VariableId, &lang::typed::Symbol), _)| VariableValue {
            variable: symbol.name.clone(),
            value: names.value(value),
            is_relevant: relevant.contains(&id) || after.as_ref().is_some_and(|after| after[id] != *value),
        };
        description.before = variables.map(reading).collect();
    }
    if let (Some(before), Some(after)) = (before, after) {
        description.changed = state_changes(module, &names, before, after);
        description.action = Some(
            find_action(module, &names, fact, counterexample).unwrap_or_else(|| UNNAMED_STEP.to_owned()),
        );
    }
    match refinement_image(module, &names, fact, counterexample) {
        // The theorem is true or undefined there.
        _ if obligation.undefined.is_some() => {}
        Some((image, why)) => (description.image, description.evaluation) = (image, why),
        None => {
            description.evaluation = explain_falsity(module, &names, obligation.span, fact, counterexample)
                .map_or_default(|it| it.lines);
        }
    }
    description.hypotheses = known_hypotheses(module, obligation, fact, counterexample);
    description.reachability =
        reach.map(|reach| describe_reachability(reach, &instance.integers, !description.image.is_empty()));
    if let Some(Reachability::Violated(violating_trace)) = reach {
        description.violation = violation(module, obligation.span, fact, violating_trace);
        let names = Names::new(module, &violating_trace.instance);
        if violating_trace.is_other_instance {
            let on = format_constants(module, &violating_trace.instance, &names).join(", ");
            description.trace.push(format!("0. with {on}"));
        }
        let steps = violating_trace.trace.labels.iter().enumerate();
        description.trace.extend(
            steps.map(|(position, label)| format!("{}. {}", position + 1, format_action(&names, label))),
        );
    }
    let states: Vec<State> = before.iter().chain(after).cloned().collect();
    let labels: Vec<String> = std::iter::once(String::new()).chain(description.action.clone()).collect();
    description.itf = itf::trace(module, &names, &states, &labels);
    description
}

/// Describes a trace that violates the theorem at index `fact`, preferably at its conjunct `at`.
fn violation(module: &Module, at: Span, fact: usize, run: &ViolatingTrace) -> Option<Violation> {
    let ViolatingTrace { instance, trace, .. } = run;
    let names = Names::new(module, instance);
    let (before, after) = match trace.states.as_slice() {
        [] => return None,
        [only] => (only, None),
        [.., before, after] => (before, Some(after.clone())),
    };
    let end = Counterexample { instance: instance.clone(), before: Some(before.clone()), after };
    let mut lines = vec!["trace, confirmed by the evaluator".to_owned()];
    push_block(&mut lines, "with", &format_constants(module, instance, &names));
    let steps = crate::states::trace_steps(module, &names, trace);
    push_block(&mut lines, "initial state", &steps[0].1);
    for (number, (action, changes)) in steps.iter().enumerate().skip(1) {
        lines.push(format!("  {number}. {action}"));
        lines.extend(changes.iter().map(|it| format!("    {it}")));
    }
    let (property, span) = if let Some((image, why)) = refinement_image(module, &names, fact, &end) {
        push_block(&mut lines, "abstract image of the last step", &image);
        push_block(&mut lines, "evaluation", &why);
        (format!("refinement `{}`", module.facts[fact].name), at)
    } else {
        let why = explain_falsity(module, &names, at, fact, &end)?;
        push_block(&mut lines, "evaluation", &why.lines);
        (format!("invariant `{}`", why.name), why.span)
    };
    let message = match trace.labels.len() {
        0 => format!("{property} is violated in an initial state"),
        n_steps => format!("{property} is violated after {}", counted(n_steps, "step")),
    };
    Some(Violation {
        message,
        span,
        last_action: trace.labels.last().map(|it| it.action.clone()),
        lines,
        steps,
    })
}

/// A false conjunct of a theorem, with the explanation of its value.
struct FalseConjunct {
    name: String,
    span: Span,
    lines: Vec<String>,
}

/// The variables that the obligation's goal or action reads.
fn relevant_variables(program: &Program, obligation: &Obligation) -> BTreeSet<VariableId> {
    let mut read = BTreeSet::new();
    if let Some(claim) = obligation.original.as_ref().or(obligation.conjecture.as_ref()) {
        expr::reads(program, claim.goal.as_written(), Time::Now, &mut read);
        if let Some(branch) = &claim.branch {
            let changes = branch.next.iter().filter(|(variable, _)| !branch.keeps(**variable));
            for part in branch.guards.iter().chain(changes.map(|(_, value)| value)) {
                expr::reads(program, part, Time::Now, &mut read);
            }
        }
    }
    read
}

/// Finds the action that takes the counterexample's step, with its arguments.
fn find_action(
    module: &Module,
    names: &Names<'_>,
    fact: usize,
    counterexample: &Counterexample,
) -> Option<String> {
    let spec = specification::specification(module, &module.facts[fact])?;
    let steps = SpecPlan::new(module, &spec);
    let stepper = Stepper::new(&steps, &counterexample.instance);
    let (before, after) = (counterexample.before.as_ref()?, counterexample.after.as_ref()?);
    let mut found = None;
    let mut visit = |transition: Transition| {
        if found.is_none() && transition.state == *after {
            found = Some(steps.label(&transition));
        }
    };
    // If the successors cannot be enumerated, the obligation's id still names the action.
    stepper.transitions(before, &mut visit).ok()?;
    found.map(|label| format_action(names, &label))
}

/// Explains why a conjunct of the theorem is false: the conjunct `at` if that is false, otherwise the first false one.
fn explain_falsity(
    module: &Module,
    names: &Names<'_>,
    at: Span,
    fact: usize,
    counterexample: &Counterexample,
) -> Option<FalseConjunct> {
    let Counterexample { instance, before, after } = counterexample;
    let theorem = &module.facts[fact];
    let evaluator = Evaluator::new(module, instance, Bounds::Strict);
    let claim = specification::invariance_claim(module, theorem);
    let (claimed, moment) = match &claim {
        Some(claim) => {
            let last = after.as_ref().or(before.as_ref());
            (claim.invariants.clone(), Moment { now: last, next: None })
        }
        None => (vec![theorem.statement.clone()], Moment { now: before.as_ref(), next: after.as_ref() }),
    };
    let explainer = Explainer::new(module, &evaluator, names);
    let explainer = if claim.is_some() && after.is_some() {
        explainer.compared_with(Moment { now: before.as_ref(), next: None })
    } else {
        explainer
    };
    let parts = claimed.iter().flat_map(|formula| conjuncts(module, &theorem.name, formula));
    let reasons: Vec<(String, Reason)> = parts
        .filter(|part| evaluator.formula(&part.formula, moment) == Ok(false))
        .map(|part| (part.name, explainer.explain(&part.formula, moment)))
        .collect();
    let is_about = |reason: &Reason| covers(reason, at);
    let (name, reason) = reasons.iter().find(|(_, reason)| is_about(reason)).or(reasons.first())?;
    let mut lines = Vec::new();
    write_reason(reason, Some(name), 0, &mut lines);
    let span = if is_about(reason) { at } else { reason.span };
    Some(FalseConjunct { name: name.clone(), span, lines })
}

/// For a refinement, returns the step as seen through the refinement mapping, and for each abstract action
/// the first conjunct that is not true.
fn refinement_image(
    module: &Module,
    names: &Names<'_>,
    fact: usize,
    counterexample: &Counterexample,
) -> Option<(Vec<String>, Vec<String>)> {
    let Counterexample { instance, before, after } = counterexample;
    let theorem = &module.facts[fact];
    let refinement = specification::refinement(module, theorem)
        .filter(|_| specification::invariance_claim(module, theorem).is_none())?;
    let step = Moment { now: Some(before.as_ref()?), next: Some(after.as_ref()?) };
    let evaluator = Evaluator::new(module, instance, Bounds::Strict);
    let found = abstract_image(module, &evaluator, &refinement.conclusion, step)?;
    let bound = |bound: &Bindings| -> Vec<String> {
        let pair =
            |(local, value): &(LocalId, Value)| format!("{} = {}", names.local(*local), names.value(value));
        bound.iter().map(pair).collect()
    };
    let mut seen = bound(&found.parameters);
    for Component { expr, before, after } in &found.components {
        let text = truncate(&print_typed::expr(module, expr));
        match (before, after) {
            (Some(before), Some(after)) if before == after => {
                seen.push(format!("{text} stays {}", names.value(before)));
            }
            (Some(before), Some(after)) => diff_values(names, &text, before, after, &mut seen),
            (_, _) => seen.push(format!("{text} could not be evaluated")),
        }
    }
    let explainer = Explainer::new(module, &evaluator, names);
    let mut why = Vec::new();
    for ActionMismatch { action, arguments, number, conjunct, names: bound_names } in &found.mismatches {
        let arguments = bound(arguments);
        let arguments =
            if arguments.is_empty() { String::new() } else { format!("({})", arguments.join(", ")) };
        why.push(format!("the step is not `{action}{arguments}`: conjunct {number} does not hold"));
        write_reason(&explainer.explain_with(conjunct, bound_names, step), None, 1, &mut why);
    }
    Some((seen, why))
}

/// Whether an explanation includes a subformula within a span.
fn covers(reason: &Reason, inner: Span) -> bool {
    let outer = reason.span;
    (outer.file == inner.file && inner.start <= outer.start && outer.end <= inner.end)
        || reason.parts.iter().any(|part| covers(part, inner))
}

/// Renders an explanation as indented lines. Pass-through nodes, such as the body of a quantifier, get no
/// line of their own.
fn write_reason(reason: &Reason, name: Option<&str>, indent: usize, lines: &mut Vec<String>) {
    let role = match &reason.role {
        Role::Conjunct(number) => format!("conjunct {number}: "),
        Role::Disjunct(number) => format!("disjunct {number}: "),
        Role::Premise => "premise: ".to_owned(),
        Role::Conclusion => "conclusion: ".to_owned(),
        Role::Side => "operand: ".to_owned(),
        Role::Negated => "negated: ".to_owned(),
        Role::Condition => "condition: ".to_owned(),
        Role::Claim | Role::Branch | Role::Instance => String::new(),
        Role::Definition(_) => "by definition: ".to_owned(),
    };
    let is_pass_through = matches!(reason.role, Role::Branch | Role::Instance | Role::Definition(_))
        && !reason.parts.is_empty()
        && reason.bound.is_empty();
    let mut below = indent;
    if !is_pass_through {
        let truth = match &reason.truth {
            Ok(true) => "true".to_owned(),
            Ok(false) => "false".to_owned(),
            Err(why) => format!("unknown ({why})"),
        };
        let bound: Vec<String> =
            reason.bound.iter().map(|(name, value)| format!("{name} = {value}")).collect();
        let bound = if bound.is_empty() { String::new() } else { format!(" for {}", bound.join(", ")) };
        let text = name.map_or_else(|| format!("`{}`", truncate(&reason.text)), |name| format!("`{name}`"));
        lines.push(format!("{}{role}{text} is {truth}{bound}", "  ".repeat(indent)));
        // A true subformula is shown only as context for a false one, so its values are omitted.
        let readings = reason.term_values.iter().filter(|_| reason.truth != Ok(true));
        for reading in readings.filter(|reading| reading.value.as_deref() != Some(&reading.text)) {
            let value = cut(reading.value.as_deref().unwrap_or("unknown"), MAX_VALUE);
            let before =
                reading.before.as_ref().map(|before| format!(" (before: {})", cut(before, MAX_VALUE)));
            let before = before.unwrap_or_default();
            lines.push(format!("{}{} = {value}{before}", "  ".repeat(indent + 1), truncate(&reading.text)));
        }
        below += 1;
    }
    for part in &reason.parts {
        write_reason(part, None, below, lines);
    }
}

fn truncate(text: &str) -> String {
    cut(text, MAX_TEXT)
}

/// The hypotheses about the state before the step: formulas as written, and assumptions by name.
///
/// Invariants of earlier theorems are omitted if they are false in that state, since a trace that violates
/// this invariant may have violated them first.
fn known_hypotheses(
    module: &Module,
    obligation: &Obligation,
    fact: usize,
    counterexample: &Counterexample,
) -> Vec<String> {
    use vcgen::obligation::ObligationKind as Kind;
    let evaluator = Evaluator::new(module, &counterexample.instance, Bounds::Strict);
    let before = Moment { now: counterexample.before.as_ref(), next: None };
    let earlier = |spec: &specification::SafetySpec| {
        let mut earlier = earlier_invariants(module, fact, spec);
        earlier.retain(|formula| evaluator.formula(formula, before) != Ok(false));
        earlier
    };
    let print = |formula: &Expr| truncate(&print_typed::expr(module, formula));
    let claim = specification::invariance_claim(module, &module.facts[fact]);
    let mut known = Vec::new();
    match (&obligation.kind, claim) {
        (Kind::Initiation, Some(claim)) => known.extend(claim.spec.init.iter().map(print)),
        (Kind::Consecution { .. }, Some(claim)) => {
            known.extend(claim.invariants.iter().map(print));
            known.extend(earlier(&claim.spec).iter().map(print));
        }
        (Kind::Simulation { .. }, None) => {
            let refinement = specification::refinement(module, &module.facts[fact]);
            known.extend(refinement.iter().flat_map(|found| earlier(&found.spec)).map(|it| print(&it)));
        }
        (Kind::Implication, Some(claim)) => {
            known.extend(earlier(&claim.spec).iter().map(print));
        }
        (_, _) => {}
    }
    let assumed = module.facts.iter().filter(|fact| match fact.kind {
        FactKind::Assumption | FactKind::Axiom => true,
        FactKind::Theorem => false,
    });
    // The implicit assumptions of other theorems need not hold here, and the unused ones are `TRUE`.
    let is_made = |fact: &&Fact| {
        !expr::is_bool(&fact.statement, true) && evaluator.formula(&fact.statement, before) != Ok(false)
    };
    known.extend(assumed.filter(is_made).map(|fact| fact.name.clone()));
    known
}

fn describe_reachability(reach: &Reachability, integers: &RangeInclusive<i64>, is_mapped: bool) -> String {
    let property = if is_mapped { "refinement" } else { "invariant" };
    let range = format!("integers restricted to {}..{}", integers.start(), integers.end());
    match reach {
        Reachability::Violated(behaviour) => {
            let steps = counted(behaviour.trace.labels.len(), "step");
            format!(
                "the {property} is violated after {steps} from an initial state{}",
                if behaviour.is_other_instance { ", in a different finite instance" } else { "" }
            )
        }
        Reachability::Reached { n_steps, .. } => format!(
            "the counterexample is reachable: the state before this step is {} from an initial state",
            counted(*n_steps, "step")
        ),
        Reachability::Unreachable { n_states } => format!(
            "no violation is reachable in this finite instance ({}, {range}): strengthen the invariant to \
             exclude the state before the step, or try larger instances with `paxprove model-check`",
            counted(*n_states, "state")
        ),
        Reachability::BudgetExhausted { n_states, depth } => format!(
            "no violation was found in {} within {} of an initial state ({range}): a longer trace may have \
             one; otherwise, strengthen the invariant",
            counted(*n_states, "state"),
            counted(*depth, "step")
        ),
        Reachability::Unknown(why) => {
            format!("could not determine whether a violation is reachable: {why}")
        }
    }
}
