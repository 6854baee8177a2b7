//! Looks for a behavior that violates an unproved liveness theorem, in a module without a configuration.
//!
//! Sound: the model checker confirms that the constants satisfy the assumptions, and that the behavior satisfies
//! the premise of the theorem and violates its conclusion.

use eval::instance::Instance;
use eval::specification::SafetySpec;
use instances::{backend, theorems};
use lang::diag::Diagnostic;
use lang::typed::{Fact, Module};
use problem::Problem;
use sorted_prover::solving::Solving;
use vcgen::decompose::Decomposition;
use verdict::theorem::TheoremStatus;

use crate::model::small_instances::InstanceModel;
use crate::statuses::Verdicts;
use crate::statuses::checks::{CheckKind, Failure, SideCheck};

/// A failed check for each liveness theorem that a small instance violates, with the behavior.
pub(crate) fn refute_on_small_instances(
    problem: &Problem,
    decomposition: &Decomposition,
    verdicts: &Verdicts,
    solving: &Solving<'_>,
) -> Vec<SideCheck> {
    let mut checks = Vec::new();
    let Decomposition { program, tree, .. } = decomposition;
    let is_wanted = problem.model.is_none() && solving.search.is_some();
    for (plan, verdict) in tree.theorems.iter().zip(&verdicts.theorems).filter(|_| is_wanted) {
        // A run that was stopped must get to its report.
        let is_open = !solving.stop.is_set()
            && matches!(verdict.status, TheoremStatus::NoProof | TheoremStatus::NotProved(_));
        let Some(goal) = tree.liveness.iter().find(|goal| is_open && goal.id.0 == plan.fact) else {
            continue;
        };
        let (module, fact) = (&program.module, &program.module.facts[plan.fact]);
        let specification = SafetySpec { init: goal.init.clone(), next: goal.next.clone() };
        let instances =
            liveness::small_instances(program, &specification, &problem.samples, &|| solving.stop.is_set());
        if let Some(violation) =
            instances.iter().find_map(|it| find_violation(problem, module, fact, it, solving))
        {
            let failure = Failure::Violated(Box::new(violation));
            checks.push(SideCheck::new(CheckKind::Counterexample, [plan.fact], failure));
        }
    }
    checks
}

fn find_violation(
    problem: &Problem,
    module: &Module,
    fact: &Fact,
    instance: &Instance,
    solving: &Solving<'_>,
) -> Option<Diagnostic> {
    let InstanceModel { spec, config: base, bindings } =
        crate::model::small_instances::as_model(problem, module, instance)?;
    let (spec, config) = theorems::as_model(spec, &base, fact)?;
    let found = backend::refute_behavior(&spec, &config, solving)?.into_iter().next()?;
    let with = if bindings.is_empty() {
        String::new()
    } else {
        format!(" with {}", verdict::wording::listed(&bindings))
    };
    // The locations of the model checker's diagnostic are in its own copy of the sources.
    let error = Diagnostic::error(
        found.code,
        format!("theorem `{}` is violated{with}", fact.name),
        fact.span,
        "violated",
    );
    Some(found.notes.into_iter().fold(error, Diagnostic::note))
}
