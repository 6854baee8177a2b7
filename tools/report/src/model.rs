//! The result of checking the model in a TLC configuration, in the form that all output formats share.
//!
//! The proofs cover a family of models, which generalizes the configured one: a generalized constant ranges
//! over sets of any size, or over numbers.

use std::fmt::Write as _;

use engine::driver::Run;
use engine::driver::families::WiderProof;
use engine::model::CheckEnd;
use engine::model::outcome::ModelOutcome;
use engine::scope::{Scope, ScopeKind, Scopes};
use engine::wording::{counted, listed};
use lang::diag::{Code, Diagnostic, Severity};
use schemars::JsonSchema;
use serde::Serialize;

use crate::caveats::Caveat;
use crate::conclusion::{Clause, Conclusion, width};

/// The most names in a list of a last line that cannot have its whole scope.
const MAX_NAMES: usize = 12;

/// The model of the TLC configuration, and the family of models that the proofs cover.
#[derive(Serialize, JsonSchema)]
pub struct Model<'a> {
    /// The path of the configuration file.
    configuration: &'a str,
    /// How the model check ended.
    #[schemars(extend("enum" = [
        "complete", "stopped", "violated", "evaluation-error", "not-checked", "internal-error"
    ]))]
    check: &'static str,
    /// The result of the model check, as a sentence.
    summary: String,
    /// The number of distinct states found.
    states: u64,
    /// The configured values of the generalized constants.
    values: &'a [String],
    /// The constants that proved theorems leave free.
    generalized: &'a [String],
    /// The constant bindings that keep their configured values in the proofs.
    kept: &'a [String],
    /// The assumptions that proved theorems depend on, as TLA+; each is true of the configured model.
    assumptions: &'a [String],
    /// The assumptions and derived invariants that could not be evaluated on the configured model.
    #[schemars(default)]
    untested: &'a [String],
    /// The actions of which the model check has taken no step.
    #[schemars(default)]
    never_taken: &'a [String],
    /// The properties that were only model checked, not proved.
    not_proved: &'a [String],
    /// The trace of a violation, in the ITF format.
    itf: Option<&'a serde_json::Value>,
}

impl<'a> From<&'a ModelOutcome> for Model<'a> {
    fn from(outcome: &'a ModelOutcome) -> Self {
        Self {
            configuration: &outcome.configuration,
            check: match outcome.check.end {
                CheckEnd::Complete => "complete",
                CheckEnd::Stopped => "stopped",
                CheckEnd::Violated(_) => "violated",
                CheckEnd::EvaluationError(_) => "evaluation-error",
                CheckEnd::AssumptionsHold | CheckEnd::NotChecked(_) => "not-checked",
                CheckEnd::InternalError(_) => "internal-error",
            },
            summary: outcome.check.summary(),
            states: outcome.check.n_states,
            values: &outcome.values,
            generalized: &outcome.generalized,
            kept: &outcome.kept,
            assumptions: &outcome.assumptions,
            untested: &outcome.untested,
            never_taken: &outcome.check.actions.never_taken,
            not_proved: &outcome.model_only,
            itf: outcome.check.itf.as_ref(),
        }
    }
}

/// The models that the proofs of a run cover, in words.
#[derive(Clone, Debug, Default)]
pub(crate) struct Family {
    scope: Option<Scope>,
    /// What is said instead of a scope.
    remark: Option<&'static str>,
    /// The clauses ``with `Room = 2` `` and ``without `Nat <- Few` ``.
    conditions: Vec<String>,
    /// The formulas of the first clause, and the overrides of the second.
    assumed: Vec<String>,
    dropped: Vec<String>,
    /// A clause for the theorems of each wider family.
    wider: Vec<String>,
    /// Whether some of those have no proof for this one.
    has_exceptions: bool,
}

impl Family {
    pub(crate) fn of(run: &Run) -> Self {
        let mut family = Self::without_wider(run);
        for WiderProof { theorems, only_here, run } in run.wider() {
            let text = Self::without_wider(run).own_text(Scope::partial_text);
            family.has_exceptions |= !only_here.is_empty();
            for (names, word) in [(theorems - only_here, "also"), (only_here.clone(), "instead")] {
                if !names.is_empty() {
                    family.wider.push(format!("{} {word} {text}", listed(&Vec::from_iter(names))));
                }
            }
        }
        family
    }

    fn without_wider(run: &Run) -> Self {
        // The scope and the conditions are those of the configured module, in which such a theorem may be false.
        if crate::steps::is_as_written(run) {
            let model = run.front.model.as_ref();
            let assumed = Vec::from_iter(model.and_then(|model| model.configuration().assumed.clone()));
            return Self {
                remark: Some("for the module that their proofs are about"),
                conditions: assumed.iter().map(|predicate| format!("with `{predicate}`")).collect(),
                assumed,
                ..Self::default()
            };
        }
        let scope = Scopes::of(run).and_then(|scopes| scopes.of_module());
        let Some(outcome) = &run.model else { return Self { scope, ..Self::default() } };
        Self {
            scope,
            conditions: outcome.conditions().collect(),
            assumed: [&outcome.kept[..], &outcome.assumptions].concat(),
            dropped: outcome.dropped.clone(),
            ..Self::default()
        }
    }

    fn own_text(&self, of_scope: fn(&Scope) -> String) -> String {
        let scope = self.scope.as_ref().map(of_scope).or(self.remark.map(str::to_owned));
        scope.into_iter().chain(self.conditions.clone()).collect::<Vec<_>>().join(", ")
    }

    /// The end of a sentence: ``for all sizes of `Node`, with `Room = 2` ``. The theorems that are proved for a wider
    /// family follow with that.
    pub(crate) fn text(&self) -> String {
        [&[self.own_text(Scope::text)], &self.wider[..]].concat().join("; ")
    }

    /// The same on several lines.
    pub(crate) fn lines(&self) -> String {
        let mut out = String::new();
        for scope in self.scope.iter().map(Scope::text).chain(self.wider.clone()) {
            let _ = writeln!(out, "scope: {scope}");
        }
        for (heading, formulas) in [("assuming", &self.assumed), ("without", &self.dropped)] {
            if !formulas.is_empty() {
                let _ = writeln!(out, "{heading}: {}", listed(formulas));
            }
        }
        out
    }

    /// The scope and the number of conditions, with as many names as fit into some characters.
    pub(crate) fn within(&self, room: usize) -> String {
        let mut conditions = String::new();
        if !self.assumed.is_empty() {
            let _ = write!(conditions, ", with {}", counted(self.assumed.len(), "assumption"));
        }
        if !self.dropped.is_empty() {
            let _ = write!(conditions, ", without {}", counted(self.dropped.len(), "override"));
        }
        if self.has_exceptions {
            conditions.push_str(", some for other models");
        }

        let Some(scope) = &self.scope else {
            return self.remark.unwrap_or("for the models above").to_owned() + &conditions;
        };
        let text = |n_names: usize| scope.abridged_text(n_names) + &conditions;
        let without_names = match scope.kind() {
            ScopeKind::AllSizes => "for all sizes of the constants above",
            ScopeKind::Bounded => "only within the bounds above",
            ScopeKind::Model => "for this model",
        };
        let fitting = (1..=MAX_NAMES).rev().map(text).find(|text| width(text) <= room);
        fitting.unwrap_or_else(|| format!("{without_names}{conditions}"))
    }
}

/// The models that the proofs cover, as the end of a sentence.
pub fn family_text(run: &Run) -> String {
    Family::of(run).text()
}

/// A verdict that holds for the models that the proofs cover, with the checks that they do not cover.
pub(crate) fn proved_conclusion(verdict: String, run: &Run) -> Conclusion {
    let model_only = run.model.as_ref().and_then(ModelOutcome::model_only_text);
    Conclusion::new(verdict)
        .for_family(Family::of(run))
        .and(model_only.map(|text| Clause::Caveat(Caveat::new(text))))
}

/// The text after `PROVED: 2 theorems`: the models covered, and the properties that were only model checked.
pub fn proved_suffix(run: &Run) -> String {
    proved_conclusion(String::new(), run).sentence()
}

/// The line that names the facts that could not be evaluated on the model, if there are any.
pub fn untested_line(names: &[String]) -> Option<String> {
    engine::model::facts::untested_text(names).map(|text| format!("note: {text}\n"))
}

/// A note that names the family of models that the proofs cover, for formats that consist of diagnostics.
pub fn family_note(run: &Run) -> Option<Diagnostic> {
    let caveats = crate::caveats::notes(run);
    let proof = run.proof.as_ref().filter(|_| run.model.is_some() || !caveats.is_empty())?;
    let has_proved =
        proof.verdicts.theorems.iter().any(|it| it.status == engine::verdict::TheoremStatus::Proved);
    let suffix = Some(proved_suffix(run)).filter(|suffix| has_proved && !suffix.is_empty())?;
    let note = Diagnostic::error(
        Code("model-family"),
        format!("proved theorems hold{suffix}"),
        run.front.ast.name.span,
        "",
    );
    let summary = run.model.iter().map(|outcome| outcome.check.summary());
    let note = summary.chain(caveats).fold(note, Diagnostic::note);
    Some(Diagnostic { severity: Severity::Note, ..note })
}
