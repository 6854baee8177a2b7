//! Converts a verdict to the structs of the JSON report.

use lang::diag::Diagnostic;
use verdict::Verdict;
use verdict::obligation::{self, Means, Outcome, VacuityCheck, VacuityVerdict};
use verdict::record::{self, ImplicitAssumption, Import, Proof};
use verdict::theorem::{self, TheoremStatus};
use verdict::times::StageTimes;

use super::{
    AssumedSort, Counterexample, Module, ModuleHead, ModuleRest, Obligation, Other, Reach, Recheck,
    Rechecked, Simulates, Theorem, Vacuity, Wall, message, millis, steps,
};

/// Collects the results for one file. `found` has the diagnostics of its findings.
pub(super) fn module<'a>(verdict: &'a Verdict, found: &'a [Diagnostic]) -> Module<'a> {
    let proof: Option<&Proof> = verdict.proof.as_ref();
    Module {
        head: ModuleHead {
            file: verdict.file.display().to_string(),
            name: &verdict.name,
            complete: verdict.is_complete(),
            verified: verdict.is_verified(),
            exit_code: verdict.status().code(),
            remarks: verdict.problems().to_vec(),
        },
        diagnostics: verdict
            .diagnostics
            .iter()
            .chain(found)
            .map(|it| message(&verdict.sources, it))
            .collect(),
        theorems: verdict.theorems().iter().map(|it| theorem(verdict, it)).collect(),
        obligations: proof.map_or_default(|it| it.obligations.values().map(obligation).collect()),
        vacuity: proof.map_or_default(|it| it.vacuity.iter().map(vacuity).collect()),
        rest: ModuleRest {
            model: verdict.model.as_ref().map(Into::into),
            checks: proof.map_or_default(|it| it.checks.iter().map(Into::into).collect()),
            assumed_sorts: proof.map_or_default(|it| it.implicit.iter().map(Into::into).collect()),
            missing_assumptions: proof.map_or_default(|it| it.withheld.iter().map(Into::into).collect()),
            others: proof.map_or_default(|it| it.imports.iter().map(other).collect()),
            recheck: proof.and_then(|it| it.recheck.as_ref()).map(rechecked),
            kernel: verdict.kernel().map(Into::into),
            steps: steps::collect(verdict),
            wall_ms: wall(&verdict.times),
        },
    }
}

fn borrowed<'a>(names: impl IntoIterator<Item = &'a String>) -> Vec<&'a str> {
    names.into_iter().map(String::as_str).collect()
}

impl<'a> From<&'a ImplicitAssumption> for AssumedSort<'a> {
    fn from(ImplicitAssumption { name, statement, theorems }: &'a ImplicitAssumption) -> Self {
        Self { name, statement, theorems: borrowed(theorems) }
    }
}

fn other(Import { module, proved, n_obligations, rlimit, .. }: &Import) -> Other<'_> {
    Other { module, proved: borrowed(proved), obligations: *n_obligations, rlimit: *rlimit }
}

fn theorem<'a>(verdict: &Verdict, theorem: &'a theorem::Theorem) -> Theorem<'a> {
    Theorem {
        name: &theorem.name,
        verdict: verdict.name_of(theorem),
        scope: theorem.scope.as_ref().map(|scope| scope.kind().name()),
        model: theorem.wider.as_ref().map(Into::into),
        confirmed: verdict.is_confirmed(theorem),
        by: theorem.method.as_deref(),
        simulates: theorem.simulates.iter().map(|(branch, step)| Simulates { branch, step }).collect(),
        argument: borrowed(&theorem.argument),
        obligations: theorem.needed.len(),
        blocked_on: if let TheoremStatus::Blocked { on } = &theorem.status { on } else { &[] },
        uses: borrowed(&theorem.uses),
        hints: theorem.n_hints,
        line: verdict.sources.line_col(theorem.span).0,
    }
}

fn obligation(obligation: &obligation::Obligation) -> Obligation<'_> {
    Obligation {
        id: &obligation.id,
        kind: obligation.kind,
        verdict: obligation.outcome.name(),
        reason: if let Outcome::Undecided(reason) = obligation.outcome { Some(reason) } else { None },
        detail: obligation.detail.clone(),
        // Schema 1 has no word for a model check or the kernel. The theorem's method names them.
        means: obligation
            .means
            .filter(|it| !matches!(it, Means::ModelCheck | Means::Kernel))
            .map(Means::name),
        needed: obligation.is_needed,
        rlimit: obligation.cost.rlimit,
        time_ms: millis(obligation.cost.time),
        stage: obligation.cost.n_stages,
        core: &obligation.core,
        counterexample: counterexample(obligation),
    }
}

fn counterexample(obligation: &obligation::Obligation) -> Option<Counterexample> {
    let explained = obligation.counterexample.clone()?;
    let reach = obligation.reach.map(|reach| Reach {
        verdict: reach.name,
        steps: reach.n_steps,
        states: reach.n_states,
        text: explained.reachability,
        behaviour: explained.trace,
    });
    Some(Counterexample {
        confirmed: matches!(obligation.outcome, Outcome::Refuted { .. }),
        refutes_theorem: obligation.outcome == Outcome::Refuted { refutes_theorem: true },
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

fn vacuity(check: &VacuityCheck) -> Vacuity<'_> {
    let (verdict, core): (_, &[String]) = match &check.verdict {
        VacuityVerdict::NoneFound => ("no-contradiction-found", &[]),
        VacuityVerdict::Contradictory { core } => ("contradictory", core),
        VacuityVerdict::NotChecked(_) => ("not-checked", &[]),
        VacuityVerdict::NotSelected => ("not-selected", &[]),
    };
    let (id, subject) = (&check.id, check.subject.clone());
    Vacuity { id, subject, verdict, core, rlimit: check.cost.rlimit, time_ms: millis(check.cost.time) }
}

fn rechecked(rechecked: &record::Recheck) -> Recheck<'_> {
    let conjuncts = rechecked.formulas.iter().map(|whole| Rechecked {
        id: &whole.id,
        opinion: whole.opinion,
        detail: whole.detail.clone(),
        closed: borrowed(&whole.closed),
        rlimit: whole.rlimit,
        time_ms: millis(whole.time),
    });
    Recheck {
        closed: rechecked.n_closed,
        confirmed: rechecked.n_confirmed,
        rlimit: rechecked.rlimit(),
        time_ms: millis(rechecked.time),
        conjuncts: conjuncts.collect(),
    }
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
