//! The SARIF 2.1.0 report, for code scanning services and editors: one result per finding (an error, warning
//! or note). Each diagnostic code is a rule, whose help text is the code's page in `docs/errors/`.
//!
//! Invariants: columns count UTF-16 code units, as the log declares. A fingerprint consists of the module,
//! the code and the finding's subject (such as an obligation id), so it is stable when lines move.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::path::Path;

use lang::diag::{Diagnostic, Label};
use lang::source::{SourceMap, Span};
use project::stdlib;
use sha2::{Digest as _, Sha256};
use verdict::counterexample::CounterexampleText;
use verdict::exit::ExitStatus;
use verdict::finding::Finding;
use verdict::wording::severity_name;
use verdict::{Verdict, combined_status};

use self::log::{
    ArtifactLocation, CodeFlow, Driver, Help, Invocation, Location, Log, Message, Notification,
    PhysicalLocation, Region, Rule, Run, RunProperties, SarifResult, ThreadFlow, ThreadFlowLocation, Tool,
};
use crate::location::{Columns, source_range};

mod log;

/// The URL of the SARIF schema.
const SCHEMA: &str = "https://json.schemastore.org/sarif-2.1.0.json";
/// The key of our fingerprint. Its version must change whenever the fingerprint is computed differently.
const FINGERPRINT: &str = "paxproveFinding/v1";
/// The key of the fingerprint that GitHub code scanning uses. Without it, GitHub derives one from the rule
/// and line, and shows only one of several findings at the same conjunct.
const LINE_HASH: &str = "primaryLocationLineHash";

/// Renders the log of all modules.
pub fn render(verdicts: &[Verdict], version: &'static str, show_all: bool) -> serde_json::Result<String> {
    let findings: Vec<Vec<Finding>> = verdicts.iter().map(|it| it.all_findings(show_all)).collect();
    let rules = rules();
    let mut seen = BTreeMap::new();
    let mut results = Vec::new();
    for (verdict, found) in verdicts.iter().zip(&findings) {
        for finding in found {
            results.push(result(verdict, finding, &rules, &mut seen));
        }
    }
    let log = Log {
        schema: SCHEMA,
        version: "2.1.0",
        runs: vec![Run {
            tool: Tool { driver: Driver { name: "paxprove", version, rules } },
            invocations: vec![invocation(verdicts)],
            results,
            column_kind: "utf16CodeUnits",
            properties: RunProperties { theorems: verdicts.iter().flat_map(crate::kernel::marks).collect() },
        }],
    };
    Ok(serde_json::to_string_pretty(&log)? + "\n")
}

/// A rule for each diagnostic code, in order.
fn rules() -> Vec<Rule<'static>> {
    let rule = |id: &'static str| {
        let page = stdlib::error_page(id)?;
        // A page begins with its title; the next paragraph describes the code.
        let mut paragraphs = page.split("\n\n").map(str::trim).filter(|paragraph| !paragraph.is_empty());
        let lines = paragraphs.nth(1).unwrap_or(id);
        // Each line is a sentence.
        let first = lines.lines().next().unwrap_or(id).to_owned();
        Some(Rule {
            id,
            short_description: first.into(),
            full_description: lines.replace('\n', " ").into(),
            help: Help { text: page, markdown: page },
        })
    };
    stdlib::error_codes().into_iter().filter_map(rule).collect()
}

fn invocation(verdicts: &[Verdict]) -> Invocation {
    let status = combined_status(verdicts);
    let notes = verdicts
        .iter()
        .flat_map(|it| it.problems().iter().map(|problem| format!("{}: {problem}", it.file.display())));
    let execution_successful = match status {
        ExitStatus::Proved
        | ExitStatus::NothingSelected
        | ExitStatus::Regressed
        | ExitStatus::Vacuous
        | ExitStatus::Undecided
        | ExitStatus::Refuted => true,
        // No proof was attempted, or the results are unreliable.
        ExitStatus::Usage | ExitStatus::Internal => false,
    };
    Invocation {
        execution_successful,
        exit_code: status.code(),
        tool_execution_notifications: notes
            .map(|note| Notification { level: "error", message: note.into() })
            .collect(),
    }
}

fn result<'a>(
    verdict: &Verdict,
    finding: &'a Finding,
    rules: &[Rule<'_>],
    seen: &mut BTreeMap<String, usize>,
) -> SarifResult<'a> {
    let Diagnostic { severity, code, message: _, primary, secondary, notes: _, help: _ } =
        &finding.diagnostic;
    let sources = &verdict.sources;
    let related = |(position, label): (usize, &Label)| {
        let message = (!label.message.is_empty()).then(|| label.message.clone().into());
        Location { id: Some(position + 1), message, ..location(sources, label.span) }
    };
    let fingerprint = fingerprint(verdict, finding, seen);
    let hash = Sha256::digest(&fingerprint)
        .iter()
        .take(8)
        .fold(String::new(), |text, byte| format!("{text}{byte:02x}"));
    SarifResult {
        rule_id: code.0,
        rule_index: rules.iter().position(|rule| rule.id == code.0),
        level: severity_name(*severity),
        message: text(&finding.diagnostic).into(),
        locations: vec![location(sources, primary.span)],
        related_locations: secondary.iter().enumerate().map(related).collect(),
        partial_fingerprints: BTreeMap::from([(FINGERPRINT, fingerprint), (LINE_HASH, format!("{hash}:1"))]),
        code_flows: code_flow(verdict, finding).into_iter().collect(),
    }
}

/// Joins a diagnostic's message, label, notes and help into one text.
fn text(diagnostic: &Diagnostic) -> String {
    let label = (!diagnostic.primary.message.is_empty()).then(|| diagnostic.primary.message.clone());
    let parts = std::iter::once(diagnostic.message.clone()).chain(label);
    let parts = parts.chain(diagnostic.notes.iter().cloned());
    parts.chain(diagnostic.help.iter().map(|help| format!("help: {help}"))).collect::<Vec<_>>().join("\n")
}

/// An identifier for a finding that is stable when lines move. Duplicates are numbered.
fn fingerprint(verdict: &Verdict, finding: &Finding, seen: &mut BTreeMap<String, usize>) -> String {
    let module = &verdict.name;
    let mut fingerprint = format!("{module}/{}/{}", finding.diagnostic.code.0, finding.subject);
    let n_before = seen.entry(fingerprint.clone()).or_default();
    *n_before += 1;
    if *n_before > 1 {
        let _ = write!(fingerprint, "#{n_before}");
    }
    fingerprint
}

fn location(sources: &SourceMap, span: Span) -> Location {
    let range = source_range(sources, span, Columns::Utf16);
    let region = Region {
        start_line: range.start.0,
        start_column: range.start.1,
        end_line: range.end.0,
        end_column: range.end.1,
    };
    let artifact_location = ArtifactLocation { uri: platform::uri::from_path(Path::new(range.file)) };
    Location { id: None, physical_location: PhysicalLocation { artifact_location, region }, message: None }
}

/// Converts a counterexample to a code flow: the state, the step with its changes, and the false formula.
fn code_flow(verdict: &Verdict, finding: &Finding) -> Option<CodeFlow> {
    let obligation = verdict.proof.as_ref()?.obligations.get(&finding.obligation?)?;
    let description = obligation.counterexample.clone()?;
    let conjunct = finding.diagnostic.primary.span;
    let at = |span: Span, message: String, state: BTreeMap<String, Message>| ThreadFlowLocation {
        location: Location { message: Some(message.into()), ..location(&verdict.sources, span) },
        state,
    };
    let CounterexampleText { instance, before, action, changed, evaluation: why, .. } = description;
    let state = before.into_iter().map(|reading| (reading.variable, reading.value.into())).collect();
    let mut locations = Vec::new();
    let step = obligation.action.unwrap_or(conjunct);
    let with = if instance.is_empty() { String::new() } else { format!(" with {}", instance.join(", ")) };
    match action {
        Some(action) => {
            locations.push(at(step, format!("before{with}"), state));
            let changed = if changed.is_empty() { "nothing changes".to_owned() } else { changed.join("\n") };
            locations.push(at(step, format!("step {action}\n{changed}"), BTreeMap::new()));
        }
        None => locations.push(at(conjunct, format!("state{with}"), state)),
    }
    let why = if why.is_empty() { "this is false".to_owned() } else { why.join("\n") };
    locations.push(at(conjunct, why, BTreeMap::new()));
    let message = finding.diagnostic.message.clone().into();
    Some(CodeFlow { message, thread_flows: vec![ThreadFlow { locations }] })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_of_a_module_is_no_link() {
        assert_eq!(Message::from("[here](x) and f[i]".to_owned()).text, "[here] (x) and f[i]");
    }

    #[test]
    fn every_code_has_a_rule_with_a_description() {
        let rules = rules();
        assert_eq!(rules.len(), stdlib::error_codes().len());
        for rule in rules {
            assert_ne!(rule.short_description.text, rule.id);
            let first = &rule.short_description.text;
            assert!(!first.starts_with('#') && !first.starts_with("```"), "{}", rule.id);
        }
    }
}
