//! The JUnit XML report, for CI servers: a suite per module, and a test case for each obligation, each
//! vacuity check and each other error.
//!
//! Invariant: the report has a failure or an error if and only if the exit code is not 0.

use std::time::Duration;

use anyhow::{Context, Result};
use lang::diag::{Diagnostic, Severity};
use quick_junit::{NonSuccessKind, TestCase, TestCaseStatus, TestSuite};
use verdict::Verdict;
use verdict::exit::ExitStatus;
use verdict::finding::Finding;
use verdict::obligation::{Outcome, VacuityVerdict};
use verdict::record::Proof;

use crate::location::{Columns, source_range};

/// Renders the report of all modules.
pub fn render(verdicts: &[Verdict], show_all: bool) -> Result<String> {
    let mut report = quick_junit::Report::new("paxprove");
    report.add_test_suites(verdicts.iter().map(|verdict| suite(verdict, show_all)));
    let text = report.to_string().context("cannot write the results as XML")?;
    // The schema that CI servers use allows `skipped` on each suite, but not on the root element.
    Ok(text.replacen(&format!(" skipped=\"{}\"", n_skipped(&report)), "", 1))
}

fn n_skipped(report: &quick_junit::Report) -> usize {
    let cases = report.test_suites.iter().flat_map(|suite| &suite.test_cases);
    cases.filter(|case| matches!(case.status, TestCaseStatus::Skipped { .. })).count()
}

fn suite(verdict: &Verdict, show_all: bool) -> TestSuite {
    let mut suite = TestSuite::new(verdict.name.as_str());
    suite.add_property(("file", verdict.file.display().to_string().as_str()));
    if let Some(model) = &verdict.model {
        suite.add_property(("configuration", model.configuration.as_str()));
        suite.add_property(("model", model.summary.as_str()));
        suite.add_property(("family", verdict.family.text().as_str()));
    }
    if !verdict.policy().is_check {
        suite.add_property(("verdict", verdict.line().as_str()));
    }
    for added in &verdict.added {
        suite.add_property(("added-assumption", added.declaration.as_str()));
    }
    for mark in crate::kernel::marks(verdict) {
        suite.add_property((if mark.confirmed { "confirmed" } else { "not-confirmed" }, mark.theorem));
    }
    let findings = verdict.all_findings(show_all);
    if let Some(proof) = &verdict.proof {
        suite.add_test_cases(obligations(verdict, proof, &findings));
        suite.add_test_cases(vacuity(verdict, proof, &findings));
    }
    suite.add_test_cases(remaining_cases(verdict, &findings));
    let is_bad = |case: &TestCase| matches!(case.status, TestCaseStatus::NonSuccess { .. });
    let status = verdict.status();
    if status != ExitStatus::Proved && !suite.test_cases.iter().any(is_bad) {
        let text = verdict.line();
        suite.add_test_case(case(
            "run",
            "verdict",
            non_success(NonSuccessKind::Error, "verdict", &text),
            Duration::ZERO,
        ));
    }
    suite.set_time(verdict.times.total());
    suite
}

/// A test case for each obligation that was attempted.
fn obligations(verdict: &Verdict, proof: &Proof, findings: &[Finding]) -> Vec<TestCase> {
    let mut cases = Vec::new();
    for (number, obligation) in &proof.obligations {
        let word = obligation.outcome.name();
        let status = match obligation.outcome {
            Outcome::Proved => TestCaseStatus::success(),
            // An unproved obligation of another proof rule or an unused helper lemma does not affect the
            // theorem.
            _ if !obligation.is_needed => {
                let mut skipped = TestCaseStatus::skipped();
                skipped.set_message(format!("{word}, and not needed"));
                skipped
            }
            Outcome::Refuted { .. } => non_success(NonSuccessKind::Failure, word, word),
            Outcome::Blocked | Outcome::PossibleCounterexample | Outcome::Undecided(_) | Outcome::Failed => {
                non_success(NonSuccessKind::Error, word, obligation.detail.as_deref().unwrap_or_default())
            }
        };
        let status = attach_finding(verdict, status, finding_for(findings, *number));
        cases.push(case(theorem_of(proof, *number), &obligation.id, status, obligation.cost.time));
    }
    cases
}

/// A test case for each selected vacuity check.
fn vacuity(verdict: &Verdict, proof: &Proof, findings: &[Finding]) -> Vec<TestCase> {
    let mut cases = Vec::new();
    for check in &proof.vacuity {
        let status = match &check.verdict {
            VacuityVerdict::NotSelected => continue,
            VacuityVerdict::Contradictory { .. } if check.is_allowed => TestCaseStatus::success(),
            VacuityVerdict::NoneFound => TestCaseStatus::success(),
            VacuityVerdict::Contradictory { core } => {
                non_success(NonSuccessKind::Failure, "contradictory", &core.join(", "))
            }
            VacuityVerdict::NotChecked(why) => non_success(NonSuccessKind::Error, "not-checked", why),
        };
        let status = attach_finding(verdict, status, finding_for(findings, check.number));
        cases.push(case("vacuity", &check.id, status, check.cost.time));
    }
    cases
}

/// A test case for each remaining error, and a passing one if the module parses and type checks.
fn remaining_cases(verdict: &Verdict, findings: &[Finding]) -> Vec<TestCase> {
    let mut cases = Vec::new();
    let is_error = |finding: &&Finding| finding.diagnostic.severity == Severity::Error;
    if verdict.n_errors() == 0 {
        cases.push(case("module", "syntax, names and sorts", TestCaseStatus::success(), Duration::ZERO));
    }
    let is_assumed = |finding: &&Finding| finding.diagnostic.code.0 == "assumed";
    let others = findings.iter().filter(|finding| finding.obligation.is_none());
    for finding in others.filter(|finding| is_error(finding) || is_assumed(finding)) {
        let code = finding.diagnostic.code.0;
        let status = non_success(NonSuccessKind::Error, code, &finding.diagnostic.message);
        let group = if verdict.n_errors() > 0 { "module" } else { "theorem" };
        cases.push(case(
            group,
            &finding.subject,
            attach_finding(verdict, status, Some(finding)),
            Duration::ZERO,
        ));
    }
    for remark in verdict.problems() {
        cases.push(case("run", remark, non_success(NonSuccessKind::Error, "remark", remark), Duration::ZERO));
    }
    cases
}

fn case(group: &str, name: &str, status: TestCaseStatus, time: Duration) -> TestCase {
    let mut case = TestCase::new(name, status);
    case.set_classname(group).set_time(time);
    case
}

fn non_success(kind: NonSuccessKind, word: &str, message: &str) -> TestCaseStatus {
    let mut status = TestCaseStatus::non_success(kind);
    status.set_type(word).set_message(message);
    status
}

/// Adds a finding's message, notes and help to an unsuccessful status.
fn attach_finding(
    verdict: &Verdict,
    mut status: TestCaseStatus,
    finding: Option<&Finding>,
) -> TestCaseStatus {
    let Some(Finding { diagnostic, .. }) = finding else { return status };
    let Diagnostic { severity: _, code, message, primary, secondary: _, notes, help } = diagnostic;
    let range = source_range(&verdict.sources, primary.span, Columns::Characters);
    let mut lines =
        vec![format!("{}:{}:{}: {}: {message}", range.file, range.start.0, range.start.1, code.0)];
    lines.extend(notes.iter().cloned());
    lines.extend(help.iter().map(|help| format!("help: {help}")));
    if matches!(status, TestCaseStatus::NonSuccess { .. }) {
        status.set_message(message.as_str()).set_description(lines.join("\n"));
    }
    status
}

fn finding_for(findings: &[Finding], number: usize) -> Option<&Finding> {
    findings.iter().find(|finding| finding.obligation == Some(number))
}

/// The theorem that an obligation belongs to: the one whose name prefixes its id, or else one that uses it.
fn theorem_of(proof: &Proof, number: usize) -> &str {
    let id = &proof.obligations[&number].id;
    let is_below = |name: &str| id.strip_prefix(name).is_some_and(|rest| rest.starts_with('.'));
    let below = proof.theorems.iter().filter(|it| is_below(&it.name));
    let user = || proof.theorems.iter().find(|it| it.tried.contains(&number));
    below.max_by_key(|it| it.name.len()).or_else(user).map_or("helper", |it| it.name.as_str())
}
