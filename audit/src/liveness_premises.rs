//! Withdraws the refutation of a safety property by a finite trace, if a premise may exclude that trace.
//!
//! A trace refutes a theorem only if it begins a behavior that satisfies all premises. Fairness of the specification's
//! own actions allows every trace to go on, but a premise such as `<>P` may not.

use lang::diag::{Code, Diagnostic};
use verdict::theorem::TheoremStatus;

use crate::run::Run;
use crate::statuses::checks::{CheckKind, Failure, SideCheck};

/// Makes each such theorem undecided, with a warning. A configured property is checked as TLC checks it.
pub(super) fn record(run: &mut Run) {
    let (Some(proof), Some(decomposition)) = (&mut run.proof, &run.decomposition) else { return };
    let (mut checks, mut warnings) = (Vec::new(), Vec::new());
    for (plan, verdict) in decomposition.tree.theorems.iter().zip(&proof.verdicts.theorems) {
        let is_configured = run.problem.model.as_ref().is_some_and(|model| model.is_configured(&plan.name));
        if let Some(premise) = run.problem.excluding_premise(&plan.name)
            && matches!(verdict.status, TheoremStatus::Refuted(_))
            && !is_configured
        {
            let message = format!("a trace violates `{}`, unless a liveness premise excludes it", plan.name);
            let warning =
                Diagnostic::error(Code("liveness-premise"), message, premise, "no proof of safety uses this");
            warnings.push(
                warning
                    .warning()
                    .help("fix the specification, or state the premise as a guard of its actions"),
            );
            checks.push(SideCheck::new(CheckKind::Counterexample, [plan.fact], Failure::Unconfirmed));
        }
    }
    proof.verdicts.record(&decomposition.tree, checks);
    run.problem.add_diagnostics(warnings);
}
