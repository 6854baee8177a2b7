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
use sha2::{Digest as _, Sha256};

use super::counterexample::CounterexampleText;
use super::findings::{self, Finding, obligation_counterexample, run_level_problems, severity_name};
use super::location::{Columns, source_range};
use super::{Request, combined_exit_status};

mod log;

use engine::driver;
use engine::exit::ExitStatus;
use engine::{identity, stdlib};
use log::{
    ArtifactLocation, CodeFlow, Driver, Help, Invocation, Location, Log, Message, Notification,
    PhysicalLocation, Region, Rule, Run, RunProperties, SarifResult, ThreadFlow, ThreadFlowLocation, Tool,
};

/// The URL of the SARIF schema.
const SCHEMA: &str = "https://json.schemastore.org/sarif-2.1.0.json";
/// The key of our fingerprint. Its version must change whenever the fingerprint is computed differently.
const FINGERPRINT: &str = "paxproveFinding/v1";
/// The key of the fingerprint that GitHub code scanning uses. Without it, GitHub derives one from the rule
/// and line, and shows only one of several findings at the same conjunct.
const LINE_HASH: &str = "primaryLocationLineHash";

/// Renders the log of all runs.
pub fn render(runs: &[driver::Run], request: &Request) -> serde_json::Result<String> {
    let mut findings: Vec<Vec<Finding>> =
        runs.iter().map(|run| findings::all_findings(run, request)).collect();
    // Each result becomes an alert, so the kernel's default run only marks the theorems.
    for (run, found) in runs.iter().zip(&mut findings) {
        if crate::kernel::of(run).is_some_and(|it| !it.is_required) {
            found.retain(|finding| finding.diagnostic.code.0 != "not-confirmed");
        }
    }

    let rules = rules();
    let mut seen = BTreeMap::new();
    let mut results = Vec::new();
    for (run, found) in runs.iter().zip(&findings) {
        for finding in found {
            results.push(result(run, finding, &rules, &mut seen));
        }
    }
    let log = Log {
        schema: SCHEMA,
        version: "2.1.0",
        runs: vec![Run {
            tool: Tool { driver: Driver { name: "paxprove", version: identity::VERSION, rules } },
            invocations: vec![invocation(runs, request)],
            results,
            column_kind: "utf16CodeUnits",
            properties: RunProperties { theorems: runs.iter().flat_map(crate::kernel::marks).collect() },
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

fn invocation(runs: &[driver::Run], request: &Request) -> Invocation {
    let status = combined_exit_status(runs, request);
    let notes = runs.iter().flat_map(|run| {
        let file = run.front.file.display();
        run.proof.iter().flat_map(run_level_problems).map(move |remark| format!("{file}: {remark}"))
    });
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
    run: &driver::Run,
    finding: &'a Finding,
    rules: &[Rule<'_>],
    seen: &mut BTreeMap<String, usize>,
) -> SarifResult<'a> {
    let Diagnostic { severity, code, message: _, primary, secondary, notes: _, help: _ } =
        &finding.diagnostic;
    let sources = &run.front.sources;
    let related = |(position, label): (usize, &Label)| {
        let message = (!label.message.is_empty()).then(|| label.message.clone().into());
        Location { id: Some(position + 1), message, ..location(sources, label.span) }
    };
    let fingerprint = fingerprint(run, finding, seen);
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
        code_flows: code_flow(run, finding).into_iter().collect(),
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
fn fingerprint(run: &driver::Run, finding: &Finding, seen: &mut BTreeMap<String, usize>) -> String {
    let module = &run.front.ast.name.text;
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
fn code_flow(run: &driver::Run, finding: &Finding) -> Option<CodeFlow> {
    let (proof, decomposition) = (run.proof.as_ref()?, run.front.decomposition.as_ref()?);
    let obligation_idx = finding.obligation?;
    let verdict = proof.verdicts.obligations.get(&obligation_idx)?;
    let description = obligation_counterexample(run, decomposition, obligation_idx, verdict)?;
    let obligation = &decomposition.tree.obligations[obligation_idx];
    let conjunct = finding.diagnostic.primary.span;
    let at = |span: Span, message: String, state: BTreeMap<String, Message>| ThreadFlowLocation {
        location: Location { message: Some(message.into()), ..location(&run.front.sources, span) },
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
