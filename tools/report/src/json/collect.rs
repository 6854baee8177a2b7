//! Converts a run to the structs of the JSON report.

use engine::attempt::Finding;
use engine::driver::needed;
use engine::driver::{Proof, Run};
use engine::evidence;
use engine::resources::StageTimes;
use engine::verdict::{ObligationVerdict, TheoremStatus, VacuityVerdict};
use engine::wording::kind_name;
use lang::diag::Diagnostic;
use solver::backend::UnknownReason;
use studies::vacuity::contradictions::subject_text;
use vcgen::decompose::Decomposition;
use vcgen::obligation::{ClosingMethod, ObligationIdx, ObligationKind, VacuityCheck};
use vcgen::print;

use super::{
    Counterexample, Module, ModuleHead, ModuleRest, Obligation, Other, Reach, Recheck, Rechecked, Simulates,
    Theorem, Vacuity, Wall, message, millis, status_name,
};
use crate::assumptions::{assumed_sorts, withheld_assumptions};
use crate::findings::{obligation_counterexample, run_level_problems};
use crate::text::{liveness_argument, simulated_steps};
use crate::{Request, describe_verdict, exit_status};

/// Collects the results for one file.
pub(super) fn module<'a>(run: &'a Run, found: &'a [Diagnostic], request: &Request) -> Module<'a> {
    let sources = &run.front.sources;
    let proof = run.proof.as_ref();
    Module {
        head: ModuleHead {
            file: run.front.file.display().to_string(),
            name: &run.front.ast.name.text,
            complete: proof.is_some_and(|proof| proof.verdicts.is_complete()),
            verified: engine::driver::is_verified(run),
            exit_code: exit_status(run, request).code(),
            remarks: proof.map_or_default(run_level_problems),
        },
        diagnostics: run
            .front
            .diagnostics
            .iter()
            .chain(found)
            .map(|diagnostic| message(sources, diagnostic))
            .collect(),
        theorems: proof.map_or_default(|proof| theorems(run, proof)),
        obligations: proof.map_or_default(|proof| obligations(run, proof)),
        vacuity: proof.map_or_default(|proof| vacuity(run, proof)),
        rest: ModuleRest {
            model: run.model.as_ref().map(Into::into),
            checks: crate::json::checks::collect(run),
            assumed_sorts: assumed_sorts(run),
            missing_assumptions: withheld_assumptions(run),
            others: proof.map_or_else(Vec::new, others),
            recheck: proof.and_then(|proof| rechecked(run, proof.recheck.as_ref()?)),
            kernel: proof.and_then(|proof| proof.kernel.as_ref()).map(Into::into),
            steps: crate::steps::json(run),
            wall_ms: wall(&run.front.times),
        },
    }
}

fn others(proof: &Proof) -> Vec<Other<'_>> {
    let all = proof.imports.iter().map(|(module, other)| Other {
        module,
        proved: other.proved.iter().map(String::as_str).collect(),
        obligations: other.n_obligations,
        rlimit: other.rlimit,
    });
    all.collect()
}

fn theorems<'a>(run: &'a Run, proof: &'a Proof) -> Vec<Theorem<'a>> {
    let plans = run.front.decomposition.iter().flat_map(|decomposition| &decomposition.tree.theorems);
    let scopes = engine::scope::Scopes::of(run);
    plans
        .zip(&proof.verdicts.theorems)
        .map(|(plan, verdict)| Theorem {
            name: &plan.name,
            verdict: status_name(&verdict.status),
            scope: scopes.as_ref().and_then(|it| it.of_theorem(plan.fact)).map(|scope| scope.kind().name()),
            model: run
                .wider()
                .iter()
                .find(|it| it.theorems.contains(&plan.name))
                .and_then(|it| it.run.model.as_ref())
                .map(Into::into),
            confirmed: crate::kernel::is_confirmed(run, &plan.name),
            by: verdict.alternative.map(|idx| plan.alternatives[idx].name.as_str()),
            simulates: simulated_steps(proof, plan, verdict)
                .into_iter()
                .map(|(branch, step)| Simulates { branch, step })
                .collect(),
            argument: run.front.decomposition.iter().flat_map(|it| liveness_argument(it, plan)).collect(),
            obligations: verdict.needed.len(),
            blocked_on: match &verdict.status {
                TheoremStatus::Blocked { on } => on,
                TheoremStatus::Proved
                | TheoremStatus::Partial
                | TheoremStatus::Refuted(_)
                | TheoremStatus::NotProved(_)
                | TheoremStatus::NoProof
                | TheoremStatus::Assumed
                | TheoremStatus::Vacuous
                | TheoremStatus::NotSelected => &[],
            },
            uses: verdict.uses.iter().map(String::as_str).collect(),
            hints: plan.hints,
            line: run.front.sources.line_col(plan.span).0,
        })
        .collect()
}

fn obligations<'a>(run: &'a Run, proof: &'a Proof) -> Vec<Obligation<'a>> {
    let Some(decomposition) = &run.front.decomposition else {
        return Vec::new();
    };
    let needed = needed(proof);
    let mut obligations = Vec::new();
    for (obligation_idx, attempt) in &proof.attempts {
        let obligation = &decomposition.tree.obligations[*obligation_idx];
        if matches!(obligation.kind, ObligationKind::Vacuity) {
            continue;
        }
        let verdict = &proof.verdicts.obligations[obligation_idx];
        let (word, detail) = describe_verdict(verdict);
        obligations.push(Obligation {
            id: &obligation.id,
            kind: kind_name(&obligation.kind),
            verdict: word,
            reason: reason_word(verdict),
            detail,
            means: match &attempt.finding {
                // Schema 1 has no word for a model check or the kernel. The theorem's method names them.
                Finding::Proved { means, .. } => {
                    (!matches!(means, ClosingMethod::ModelCheck | ClosingMethod::Kernel))
                        .then(|| print::means(*means))
                }
                Finding::PossibleCounterexample { .. } | Finding::Unknown(_) | Finding::Failed(_) => None,
            },
            needed: needed.contains(obligation_idx),
            rlimit: attempt.rlimit,
            time_ms: millis(attempt.time),
            stage: attempt.n_stages,
            core: core(&attempt.finding),
            counterexample: counterexample_of(run, decomposition, *obligation_idx, verdict),
        });
    }
    obligations
}

fn counterexample_of(
    run: &Run,
    decomposition: &Decomposition,
    obligation_idx: ObligationIdx,
    verdict: &ObligationVerdict,
) -> Option<Counterexample> {
    let explained = obligation_counterexample(run, decomposition, obligation_idx, verdict)?;
    let reach = match verdict {
        ObligationVerdict::Refuted(refutation) => refutation.reach.as_ref(),
        ObligationVerdict::PossibleCounterexample(_)
        | ObligationVerdict::Proved(_)
        | ObligationVerdict::Blocked { .. }
        | ObligationVerdict::Undecided(_)
        | ObligationVerdict::Failed(_) => None,
    };
    let reach = reach.map(|reach| {
        let (verdict, states, steps) = match reach {
            evidence::Reachability::Violated(violation) => {
                ("violated", None, Some(violation.trace.labels.len()))
            }
            evidence::Reachability::Reached { n_steps, .. } => ("reached", None, Some(*n_steps)),
            evidence::Reachability::Unreachable { n_states } => ("never", Some(*n_states), None),
            evidence::Reachability::BudgetExhausted { n_states, depth } => {
                ("not-met", Some(*n_states), Some(*depth))
            }
            evidence::Reachability::Unknown(_) => ("unknown", None, None),
        };
        Reach {
            verdict,
            steps,
            states,
            text: explained.reachability.clone(),
            behaviour: explained.trace.clone(),
        }
    });
    Some(Counterexample {
        confirmed: matches!(verdict, ObligationVerdict::Refuted(_)),
        refutes_theorem: matches!(verdict, ObligationVerdict::Refuted(found) if found.refutes_theorem),
        constants: explained.instance,
        action: explained.action,
        before: explained.before.into_iter().map(|reading| (reading.variable, reading.value)).collect(),
        changed: explained.changed,
        image: explained.image,
        why: explained.evaluation,
        known: explained.hypotheses,
        reach,
        itf: explained.itf,
    })
}

fn core(finding: &Finding) -> &[String] {
    match finding {
        Finding::Proved { core, .. } => core,
        Finding::PossibleCounterexample { .. } | Finding::Unknown(_) | Finding::Failed(_) => &[],
    }
}

fn reason_word(verdict: &ObligationVerdict) -> Option<&'static str> {
    match verdict {
        ObligationVerdict::Proved(_)
        | ObligationVerdict::Blocked { .. }
        | ObligationVerdict::Refuted(_)
        | ObligationVerdict::PossibleCounterexample(_)
        | ObligationVerdict::Failed(_) => None,
        ObligationVerdict::Undecided(reason) => Some(match reason {
            UnknownReason::ResourceLimit => "resource-limit",
            UnknownReason::Timeout => "timeout",
            UnknownReason::Memory => "memory",
            UnknownReason::Incomplete(_) => "gave-up",
            UnknownReason::Interrupted => "interrupted",
            UnknownReason::SolverDied(_) => "solver-died",
        }),
    }
}

fn vacuity<'a>(run: &'a Run, proof: &'a Proof) -> Vec<Vacuity<'a>> {
    let Some(decomposition) = &run.front.decomposition else {
        return Vec::new();
    };
    let one = |(check, verdict): (&'a VacuityCheck, &'a VacuityVerdict)| {
        let attempt = proof.attempts.get(&check.obligation);
        let (verdict, core): (_, &[String]) = match verdict {
            VacuityVerdict::NoneFound => ("no-contradiction-found", &[]),
            VacuityVerdict::Contradictory { core } => ("contradictory", core),
            VacuityVerdict::NotChecked(_) => ("not-checked", &[]),
            VacuityVerdict::NotSelected => ("not-selected", &[]),
        };
        Vacuity {
            id: &decomposition.tree.obligations[check.obligation].id,
            subject: subject_text(&check.subject),
            verdict,
            core,
            rlimit: attempt.map_or(0, |attempt| attempt.rlimit),
            time_ms: attempt.map_or(0.0, |attempt| millis(attempt.time)),
        }
    };
    decomposition.tree.vacuity.iter().zip(&proof.verdicts.vacuity).map(one).collect()
}

fn rechecked<'a>(run: &'a Run, rechecked: &'a engine::recheck::RecheckResults) -> Option<Recheck<'a>> {
    let tree = &run.front.decomposition.as_ref()?.tree;
    let (confirmed, closed) = rechecked.closed_counts();
    let one = |whole: &'a engine::recheck::RecheckedFormula| {
        let (outcome, detail) = whole.outcome.keyword_and_detail();
        Rechecked {
            id: &whole.id,
            opinion: outcome,
            detail,
            closed: whole.closed.iter().map(|idx| tree.obligations[*idx].id.as_str()).collect(),
            rlimit: whole.rlimit,
            time_ms: millis(whole.time),
        }
    };
    Some(Recheck {
        closed,
        confirmed,
        rlimit: rechecked.rlimit(),
        time_ms: millis(rechecked.time),
        conjuncts: rechecked.formulas.iter().map(one).collect(),
    })
}

fn wall(times: &StageTimes) -> Wall {
    Wall {
        parse: millis(times.parse),
        resolve: millis(times.resolve),
        check: millis(times.check),
        decompose: millis(times.decompose),
        lower: millis(times.lower),
        solve: millis(times.solve),
        search: millis(times.search),
        others: millis(times.imported),
        total: millis(times.total()),
    }
}
