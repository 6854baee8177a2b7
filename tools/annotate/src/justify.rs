//! Justifies each learned conjunct with a counterexample to induction that only this conjunct excludes.

use std::collections::BTreeSet;
use std::time::Duration;

use audit::run::Run;
use budget::stop::Stop;
use eval::evaluate::{Bounds, Evaluator, Moment};
use eval::replay::Counterexample;
use eval::successors::{SpecPlan, Stepper};
use infer::Protocol;
use infer::result::{Conjunct, Falsified, InductionFailure};
use lang::typed::{Expr, ExprKind, FactKind, Module};
use refute::{CounterexampleQuery, SearchBudget, SearchOutcome, refute, replay};
use sorted_prover::search::auxiliary::{AuxiliaryInvariant, ConjunctKind};
use vcgen::expr::{and, prime};

/// The work for one conjunct.
const WORK: Duration = Duration::from_millis(400);

/// A state predicate or a step property that every step must leave true.
struct Requirement {
    name: Falsified,
    /// What is assumed of it before a step, and what must then hold of the step.
    before: Option<Expr>,
    step: Expr,
}

/// The learned conjuncts of some invariants, which a run has proved as these theorems.
pub(crate) fn conjuncts(
    run: &Run,
    invariants: &[&AuxiliaryInvariant],
    theorems: &[String],
    stop: &Stop,
) -> Vec<Conjunct> {
    let mut learned: Vec<Conjunct> = Vec::new();
    for (text, kind) in invariants.iter().flat_map(|it| &it.conjuncts) {
        let is_new = *kind == ConjunctKind::Learned && learned.iter().all(|it| it.text != *text);
        learned.extend(is_new.then(|| Conjunct { text: text.clone(), justification: None }));
    }

    for (invariant, theorem) in invariants.iter().zip(theorems) {
        justify(run, invariant, theorem, theorems, &mut learned, stop);
    }
    learned
}

fn justify(
    run: &Run,
    invariant: &AuxiliaryInvariant,
    theorem: &str,
    added: &[String],
    learned: &mut [Conjunct],
    stop: &Stop,
) -> Option<()> {
    let (program, fact) = (&run.decomposition.as_ref()?.program, run.fact_of(theorem)?);
    let added: BTreeSet<usize> = added.iter().filter_map(|name| run.fact_of(name)).collect();
    let protocol = Protocol::of_theorem(&program.module, fact, &added)?;

    let of_state = |name, formula: &Expr| Requirement {
        name,
        before: Some(formula.clone()),
        step: prime(program, formula),
    };
    let print = |formula| Falsified::Claim(lang::print_typed::expr(&program.module, formula));
    let mut all: Vec<Requirement> = protocol.written.iter().map(|it| of_state(print(it), it)).collect();
    let steps = protocol.step_claims.iter().cloned();
    all.extend(steps.map(|(name, step)| Requirement { name: Falsified::Claim(name), before: None, step }));

    let formulas =
        written_conjuncts(&program.module, fact).filter(|it| it.len() == invariant.conjuncts.len())?;
    for ((text, _), formula) in invariant.conjuncts.iter().zip(&formulas) {
        let position = learned.iter().position(|it| it.text == *text);
        all.push(of_state(
            position.map_or_else(|| Falsified::Claim(text.clone()), Falsified::Conjunct),
            formula,
        ));
    }

    let module = program.module_with_locals();
    for own in &all {
        if let Falsified::Conjunct(position) = own.name
            && learned[position].justification.is_none()
        {
            let others: Vec<&Requirement> = all.iter().filter(|it| it.name != own.name).collect();
            learned[position].justification = induction_failure(&module, &protocol, &others, own, stop);
        }
    }
    Some(())
}

/// The list of conjuncts in the definition that a theorem states as an invariant.
fn written_conjuncts(module: &Module, fact: usize) -> Option<Vec<Expr>> {
    let claim = eval::specification::invariance_claim(module, &module.facts[fact])?;
    let ExprKind::Apply(operator, ..) = claim.invariants.first()?.kind else { return None };
    let body = &module.operators[operator].body;
    Some(if let ExprKind::And(items) = &body.kind { items.clone() } else { vec![body.clone()] })
}

/// A step that falsifies one of the `others`, from a state that satisfies them but not the `excluded` one.
fn induction_failure(
    module: &Module,
    protocol: &Protocol,
    others: &[&Requirement],
    excluded: &Requirement,
    stop: &Stop,
) -> Option<InductionFailure> {
    let assumed = module.facts.iter().filter(|fact| fact.kind != FactKind::Theorem);
    let query = CounterexampleQuery {
        module,
        assumptions: assumed.map(|fact| fact.statement.clone()).collect(),
        before: others
            .iter()
            .filter_map(|it| it.before.clone())
            .chain(excluded.before.iter().map(vcgen::expr::not))
            .collect(),
        step: Some(protocol.next.clone()),
        goal: and(others.iter().map(|it| it.step.clone()), protocol.next.span),
    };
    let outcome = refute(&query, &SearchBudget::new(WORK, stop.flag()), &mut |it| replay(&query, it));
    let SearchOutcome::Found { counterexample, .. } = outcome else { return None };
    let Counterexample { instance, before: Some(before), after: Some(after) } = *counterexample else {
        return None;
    };

    let moment = Moment { now: Some(&before), next: Some(&after) };
    let is_false =
        |formula| Evaluator::new(module, &instance, Bounds::Bounded).formula(formula, moment) == Ok(false);
    let falsified = others.iter().find(|it| is_false(&it.step))?.name.clone();

    let steps = SpecPlan::new(module, &protocol.safety_spec);
    let label = Some(steps.label(&Stepper::new(&steps, &instance).step_to(&before, &after)?));
    Some(InductionFailure { falsified, label, instance, before, after, variables: None })
}
