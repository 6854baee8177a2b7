//! Liveness proofs: each rule with a false twin under the same proof, and random systems against the model
//! checker. `tests/soundness/liveness.md` has examples that go through the search.

mod random;
mod rules;

use audit::run::Run;
use kernel::certificate::{Rule, Step, Tactic};
use kernel::check::Kernel;
use sorted_prover::decomposed::Decomposed;
use tests::confirmation::{Everything, TestSolver};
use tests::{Setup, prove};
use vcgen::decompose::{Approach, decompose_within};
use vcgen::step_limit::StepLimit;
use verdict::theorem::TheoremStatus;

/// Proves a module with the liveness proofs of an approach and no others.
fn prove_with(mut decomposed: Decomposed, approach: &Approach) -> Run {
    let typed = decomposed.problem.typed.as_ref().expect("a module without errors");
    decomposed.decomposition =
        Some(decompose_within(typed, StepLimit::default(), decomposed.extras, &|_| approach.clone()).value);
    prove(
        decomposed,
        &Setup { may_redecompose: false, may_retry: false, rlimit: Some(200_000), ..Setup::default() },
    )
}

/// The status of the theorem with this name.
fn status(run: &Run, name: &str) -> TheoremStatus {
    let (Some(decomposition), Some(proof)) = (&run.decomposition, &run.proof) else {
        panic!("{}", tests::render_run(run));
    };
    let mut theorems = decomposition.tree.theorems.iter().zip(&proof.verdicts.theorems);
    theorems.find(|(plan, _)| plan.name == name).expect("the theorem").1.status.clone()
}

/// Whether the kernel confirms a theorem with the liveness proofs that a run was given, even if they are wrong.
fn is_confirmed(run: &Run, name: &str) -> bool {
    let decomposition = run.decomposition.as_ref().expect("a module without errors");
    let plan = decomposition.tree.theorems.iter().find(|plan| plan.name == name).expect("the theorem");
    let liveness = sorted_prover::outline::tactics::tactics(decomposition, plan.fact);
    // The kernel has no sorts, so it needs the type invariants that the prover takes for granted.
    let types = sorted_prover::outline::type_invariants::type_invariants(&decomposition.program.module);
    let formulas: Vec<String> = liveness.iter().flat_map(Tactic::formulas).chain(&types).cloned().collect();
    let step = |rule, formulas| Step {
        assumptions: None,
        subject: name.to_owned(),
        rule,
        formulas,
        liveness: Vec::new(),
        conjuncts: Vec::new(),
        hints: [].into(),
    };
    let steps =
        [step(Rule::AuxiliaryInduction, types), Step { liveness, ..step(Rule::Induction, Vec::new()) }];
    let source = run.kernel_source();
    let mut kernel = Kernel::new(&source, [].into(), &TestSolver, &untyped::triggers::Selective);
    let report = kernel.module(&run.problem.ast.name.text, &formulas, &mut |checker| {
        for step in &steps {
            // The report has the outcome.
            let _ = checker.step(step, &Everything);
        }
    });
    report.is_ok_and(|report| report.theorems.iter().any(|it| it.name == name && it.outcome.is_ok()))
}
