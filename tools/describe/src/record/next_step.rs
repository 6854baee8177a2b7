//! The command that helps most with a finding.

use audit::run::Run;
use lang::ids::Id;
use sorted_prover::search::INFERENCE;
use vcgen::obligation::{ObligationIdx, ObligationKind};
use verdict::finding::{Finding, Priority};

use crate::Request;

/// That command, with the reason for it.
pub(super) fn of(run: &Run, request: &Request, finding: &Finding) -> Option<String> {
    match finding.obligation {
        Some(number) => of_obligation(run, request, ObligationIdx::from_index(number), finding.priority),
        None if finding.diagnostic.code.0 == "not-inductive" => conjuncts_step(run, request),
        None => None,
    }
}

fn of_obligation(run: &Run, request: &Request, idx: ObligationIdx, priority: Priority) -> Option<String> {
    let tree = &run.decomposition.as_ref()?.tree;
    let obligation = &tree.obligations[idx];
    let is_induction = matches!(obligation.kind, ObligationKind::Consecution { .. });
    let has_inferred = run.model.is_some() && tree.notes.iter().any(|note| note.starts_with(INFERENCE));
    // A further conjunct cannot help to prove that the others hold initially.
    let may_lack_conjuncts = obligation.kind != ObligationKind::Initiation;
    let has_apalache_options = !request.apalache.arguments().is_empty();
    let command = |prefix: &str| request.command(prefix, &run.problem.file);

    Some(match priority {
        Priority::Refutation => format!("fix the specification or the property, then `{}`", command("")),
        Priority::OutsideModel if run.model.as_ref().is_some_and(|it| !it.is_wider) => return None,
        Priority::OutsideModel => {
            format!("exclude the trace with an `ASSUME`, or weaken the property, then `{}`", command(""))
        }
        Priority::Counterexample | Priority::Undecided
            if may_lack_conjuncts
                && (has_apalache_options || (has_inferred && request.invariants.is_empty())) =>
        {
            conjuncts_step(run, request)?
        }
        Priority::Counterexample if is_induction => {
            format!("`{}` searches for the missing conjuncts", command("infer "))
        }
        // `explain` has neither `--invariant` nor the options of Apalache.
        Priority::Counterexample | Priority::Undecided
            if request.invariants.is_empty() && !has_apalache_options =>
        {
            let explain = format!("explain {} ", crate::shell_quote(&obligation.id));
            format!("`{}` shows the goal and its hypotheses", command(&explain))
        }
        Priority::Counterexample | Priority::Undecided | Priority::Other | Priority::Consequence => {
            return None;
        }
    })
}

/// The command with which the user can supply the conjuncts that an invariant lacks.
fn conjuncts_step(run: &Run, request: &Request) -> Option<String> {
    let command = |prefix: &str| request.command(prefix, &run.problem.file);
    // `try` has neither these options nor `--invariant`.
    if !request.apalache.arguments().is_empty() {
        return Some(format!("add the missing conjuncts to the invariant, then `{}`", command("")));
    }
    let text = format!("`{} 'CONJUNCT'...` judges conjuncts of your own within seconds", command("try "));
    request.invariants.is_empty().then_some(text)
}
