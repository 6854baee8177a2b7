//! The row of each theorem or property in the text report: whether it is proved and for what, holds in the model, is
//! false for other constants, is violated, or is open.

use std::fmt::Write as _;

use engine::driver::{Run, exit_of_proof};
use engine::exit::ExitStatus;
use engine::model::CheckEnd;
use engine::scope::Scopes;
use engine::verdict::{TheoremStatus, TheoremVerdict};
use engine::wording::{counted, listed, listed_up_to};
use indexmap::IndexMap;
use lang::diag::{Code, Diagnostic};
use vcgen::obligation::TheoremPlan;

use crate::text::status_label;

/// The most rows that a short report keeps apart. More would push the obstacle and the next step off the screen.
const MAX_ROWS: usize = 10;
/// The most names in a shared row of the module's own theorems. The configured properties are all named.
const MAX_THEOREM_NAMES: usize = 3;

/// The theorems that a report shows and counts: all but the proved ones of a library that the user has not written.
pub(crate) fn own_theorems(run: &Run) -> Vec<(&TheoremPlan, &TheoremVerdict)> {
    let (Some(proof), Some(decomposition)) = (&run.proof, &run.front.decomposition) else {
        return Vec::new();
    };
    let is_of_library =
        |plan: &TheoremPlan| !plan.root && engine::load::is_standard_file(&run.front.library, plan.span.file);
    let all = || decomposition.tree.theorems.iter().zip(&proof.verdicts.theorems);

    let own: Vec<_> = all()
        .filter(|(plan, verdict)| !is_of_library(plan) || verdict.status.exit() != ExitStatus::Proved)
        .collect();
    // A module that only extends a library asks about that.
    if own.is_empty() { all().collect() } else { own }
}

/// Renders the rows of one run.
pub(crate) struct Rows<'r> {
    run: &'r Run,
    /// Present if the last line does not give the scope, since something is not proved.
    scopes: Option<Scopes<'r>>,
}

impl<'r> Rows<'r> {
    pub(crate) fn new(run: &'r Run) -> Self {
        let needs_scopes = run.model.is_some() && exit_of_proof(run) != ExitStatus::Proved;
        Self { run, scopes: needs_scopes.then(|| Scopes::of(run)).flatten() }
    }

    pub(crate) fn write(&self, out: &mut String, plan: &TheoremPlan, verdict: &TheoremVerdict) {
        if verdict.status == TheoremStatus::NotSelected {
            return;
        }
        let _ = write!(out, "{}: {}", plan.name, status_label(&verdict.status));

        // To the author of a TLC model, the size of a failed proof says nothing.
        let is_proved = verdict.status == TheoremStatus::Proved;
        if is_proved || (self.run.model.is_none() && !verdict.needed.is_empty()) {
            let method =
                verdict.alternative.map_or_default(|idx| format!(", {}", plan.alternatives[idx].name));
            let _ = write!(out, " ({}{method})", counted(verdict.needed.len(), "obligation"));
        }
        let _ = writeln!(out, "{}", self.qualifications(plan, &verdict.status));
    }

    /// Writes the rows of a short report. If there are many, the theorems with the same result share one.
    pub(crate) fn write_short(&self, out: &mut String) {
        let mut theorems = own_theorems(self.run);
        theorems.retain(|(_, verdict)| verdict.status != TheoremStatus::NotSelected);
        if theorems.len() <= MAX_ROWS {
            for (plan, verdict) in theorems {
                self.write(out, plan, verdict);
            }
            return;
        }

        let mut properties = IndexMap::new();
        let mut others = IndexMap::new();
        for (plan, verdict) in theorems {
            let is_configured = self.run.front.model.as_ref().is_some_and(|it| it.is_configured(&plan.name));
            let rows: &mut IndexMap<String, Vec<String>> =
                if is_configured { &mut properties } else { &mut others };
            let result =
                format!("{}{}", status_label(&verdict.status), self.qualifications(plan, &verdict.status));
            rows.entry(result).or_default().push(plan.name.clone());
        }
        for (result, names) in properties {
            let _ = writeln!(out, "{}: {result}", listed(&names));
        }
        for (result, names) in others {
            let _ = writeln!(out, "{}: {result}", listed_up_to(&names, MAX_THEOREM_NAMES));
        }
    }

    /// The end of a row: the scope of a proof, or else the result of the model check.
    fn qualifications(&self, plan: &TheoremPlan, status: &TheoremStatus) -> String {
        if *status == TheoremStatus::Proved {
            let scope = self.scopes.as_ref().and_then(|scopes| scopes.of_theorem(plan.fact));
            scope.map_or_default(|scope| format!(", {}", scope.partial_text()))
        } else {
            self.result_in_model(plan, status).map_or_default(|result| format!("; {result}"))
        }
    }

    /// What the model check has shown of a property without a proof.
    fn result_in_model(&self, plan: &TheoremPlan, status: &TheoremStatus) -> Option<&'static str> {
        let is_open = matches!(
            status,
            TheoremStatus::NotProved(_) | TheoremStatus::NoProof | TheoremStatus::Blocked { .. }
        );
        let outcome = self.run.model.as_ref().filter(|_| is_open)?;
        let holds = outcome.check.end == CheckEnd::Complete
            && self.run.front.model.as_ref()?.is_configured(&plan.name);
        let is_false =
            |found: &Diagnostic| found.code == Code("outside-model") && found.primary.span == plan.span;

        Some(match (holds, outcome.diagnostics.iter().any(is_false)) {
            _ if outcome.check.violated.as_ref() == Some(&plan.name) => "violated in the model",
            (true, true) => "holds in the model, but is false for other constants or beyond its constraints",
            (true, false) => "holds in the model",
            (false, true) => "false for other constants or beyond the model's constraints",
            (false, false) => "open",
        })
    }
}

/// The rows of a run that has ended with its model check.
pub(crate) fn of_model_check(run: &Run) -> String {
    let (Some(model), Some(outcome)) = (&run.front.model, &run.model) else { return String::new() };
    let config = &model.configuration().config;

    let mut out = String::new();
    for name in config.invariants.iter().chain(&config.properties).map(|name| &name.text) {
        let result = match outcome.check.end {
            _ if outcome.check.violated.as_ref() == Some(name) => "violated",
            CheckEnd::Complete => "not proved; holds in the model",
            CheckEnd::Stopped
            | CheckEnd::Violated(_)
            | CheckEnd::EvaluationError(_)
            | CheckEnd::AssumptionsHold
            | CheckEnd::NotChecked(_)
            | CheckEnd::InternalError(_) => "open",
        };
        let _ = writeln!(out, "{name}: {result}");
    }
    out
}
