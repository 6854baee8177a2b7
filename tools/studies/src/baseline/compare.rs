//! Compares a run with a baseline, by two criteria, so that noise is not reported.
//!
//! A verification condition with an unchanged cache key, which covers its text and the solver build, must not
//! cost more. A small tolerance allows for differences between processors, because the solver uses
//! floating-point arithmetic in places. If the text changed, a single cost means little, so medians over
//! several seeds are compared with a margin. If the solver or the encoding differs, costs are not compared at
//! all, individually or in total.
//!
//! Invariant: a comparison depends only on the two baselines and the thresholds, and its order is
//! deterministic.
//!
//! A *cost* is a number of Z3 resource units. The *encoding* identifies the source code that translates
//! verification conditions for the solver.

use std::collections::{BTreeMap, BTreeSet};

use serde::Serialize;
use verdict::exit::ExitStatus;

use super::matching::{Matching, Resplit, match_baselines};
use super::{Baseline, Entry, ProofMethod, Theorem};

/// Two costs count as equal if they differ by at most one part in `TOLERANCE_DIVISOR`. Differences of 3 in
/// 10,000 have been measured between processors.
const TOLERANCE_DIVISOR: u64 = 100;

/// The thresholds above which cost increases are reported.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Thresholds {
    /// A median above this multiple of the recorded one is a warning.
    pub warn_ratio: f64,
    /// A median above this multiple of the recorded one is a regression.
    pub max_ratio: f64,
    /// The sum of the medians may be at most this multiple of the recorded sum.
    pub max_total: f64,
    /// A median below this is never a regression, and neither is a sum that grew by less than this.
    pub floor: u64,
}

impl Default for Thresholds {
    fn default() -> Self {
        Self { warn_ratio: 3.0, max_ratio: 5.0, max_total: 1.5, floor: 50_000 }
    }
}

/// The severity of a finding.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Level {
    /// The check fails.
    Error,
    /// The user should review it.
    Warning,
    /// For information only.
    Note,
}

/// The kind of a finding.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Kind {
    /// An unchanged verification condition has a different cost.
    Inconsistent,
    /// A recorded theorem, action or conjunct no longer has any obligation.
    Gone,
    /// A theorem, the assumptions or a constant definition say something else.
    Statement,
    /// A theorem has another scope.
    Scope,
    /// The kernel no longer confirms a theorem.
    Unconfirmed,
    /// The number of obligations or the cost of all of them increased.
    Growth,
    /// The baseline lacks what a required comparison needs.
    NotRecorded,
    /// A verification condition costs more.
    #[serde(rename = "dearer")]
    Costlier,
    /// The total cost of the recorded obligations increased.
    Total,
    /// Too many trials timed out to compute a median.
    NoMedian,
    /// The solver or the encoding differs.
    Solver,
    /// A theorem is proved by a different rule.
    Rule,
    /// The formula of a conjunct changed.
    Edited,
    /// A conjunct is split into different cases.
    Resplit,
    /// An obligation is discharged by a different method.
    Closed,
    /// An obligation is not in the baseline.
    Added,
    /// An obligation is no longer needed, and no formula is lost with it.
    Dropped,
}

/// A difference between a run and its baseline.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Finding {
    /// The severity.
    pub level: Level,
    /// The kind of difference.
    pub kind: Kind,
    /// An obligation id or a prefix of ids; empty for the whole module.
    pub subject: String,
    /// The message.
    pub detail: String,
}

/// A changed cost, of one verification condition or of all new cases of a conjunct.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Change {
    /// The id of the obligation or conjunct.
    pub subject: String,
    /// The recorded median.
    pub before: u64,
    /// The current median.
    pub after: u64,
    /// The current median divided by the recorded one.
    pub ratio: f64,
}

/// The result of comparing a run with a baseline.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Comparison {
    /// The number of unchanged verification conditions.
    pub n_same: usize,
    /// The number of changed verification conditions.
    pub n_changed: usize,
    /// The recorded and current sums of the medians, over the obligations that both have. `None` if the
    /// solver differs.
    pub total: Option<(u64, u64)>,
    /// The recorded and current numbers of obligations.
    pub n_obligations: (usize, usize),
    /// The recorded and current costs of all obligations, new ones and the kernel's included. `None` if the solver
    /// differs.
    pub cost: Option<(u64, u64)>,
    /// The changed costs, largest ratio first.
    pub changes: Vec<Change>,
    /// The findings, most severe first.
    pub findings: Vec<Finding>,
}

impl Comparison {
    /// The exit status that the comparison contributes to a check.
    pub fn exit(&self) -> ExitStatus {
        let of_one = |finding: &Finding| match (finding.level, finding.kind) {
            (Level::Error, Kind::NoMedian | Kind::NotRecorded) => ExitStatus::Undecided,
            (Level::Error, _) => ExitStatus::Regressed,
            (Level::Warning | Level::Note, _) => ExitStatus::Proved,
        };
        self.findings.iter().map(of_one).fold(ExitStatus::Proved, ExitStatus::and)
    }
}

/// The ids of the verification conditions whose medians must be measured: those that are new or changed.
pub fn ids_needing_medians(old: &Baseline, new: &Baseline) -> Vec<String> {
    if !old.has_same_solver(new) {
        return Vec::new();
    }
    let matching = match_baselines(old, new);
    let same: BTreeSet<&str> = matching
        .pairs
        .iter()
        .filter(|(old, new)| old.has_same_key(new))
        .map(|(_, new)| new.id.as_str())
        .collect();
    let conditions = new.entries().filter(|entry| entry.method.cost().is_some());
    conditions.map(|entry| entry.id.clone()).filter(|id| !same.contains(id.as_str())).collect()
}

/// Compares a run with the recorded baseline. The medians of [`ids_needing_medians`] must have been
/// measured, where possible.
pub fn compare(old: &Baseline, new: &Baseline, thresholds: &Thresholds) -> Comparison {
    let matching = match_baselines(old, new);
    let mut comparer = BaselineComparer {
        has_costs: old.has_same_solver(new),
        thresholds,
        total: (0, 0),
        out: Comparison {
            n_same: 0,
            n_changed: 0,
            total: None,
            n_obligations: (old.entries().count(), new.entries().count()),
            cost: old.has_same_solver(new).then(|| costs_of_all(old, new, &matching)),
            changes: Vec::new(),
            findings: Vec::new(),
        },
    };
    if !comparer.has_costs {
        let detail = format!(
            "the baseline was recorded with {}, encoding {}, but this run uses {}, encoding {}: costs are \
             not compared",
            old.solver, old.encoding, new.solver, new.encoding
        );
        comparer.report(Level::Note, Kind::Solver, "", detail);
    }
    comparer.compare_structure(&matching);
    comparer.compare_statements(old, new);
    comparer.compare_scopes(old, new);
    comparer.compare_kernel_costs(old, new);
    for (old, new) in &matching.pairs {
        comparer.compare_pair(old, new);
    }
    for resplit in &matching.resplit {
        comparer.compare_resplit(resplit);
    }
    let mut out = comparer.finish();
    out.changes.sort_by(|one, other| {
        other.ratio.total_cmp(&one.ratio).then_with(|| one.subject.cmp(&other.subject))
    });
    out.findings.sort_by_key(|finding| (finding.level, finding.kind));
    out
}

/// The recorded and current costs of all obligations. An unchanged query has its recorded median.
fn costs_of_all(old: &Baseline, new: &Baseline, matching: &Matching<'_>) -> (u64, u64) {
    let unchanged = matching.pairs.iter().filter(|(old, new)| old.has_same_key(new));
    let recorded: BTreeMap<&str, &Entry> = unchanged.map(|(old, new)| (new.id.as_str(), *old)).collect();
    let cost = |entry: &Entry| match &entry.method {
        ProofMethod::Z3(cost) => cost.median.unwrap_or(cost.default_seed_cost),
        ProofMethod::Kernel(cost) => *cost,
        ProofMethod::Frame
        | ProofMethod::Increment
        | ProofMethod::Rewriting
        | ProofMethod::ModelCheck
        | ProofMethod::NotProved => 0,
    };

    let current = new.entries().map(|entry| recorded.get(entry.id.as_str()).copied().unwrap_or(entry));
    (old.entries().map(cost).fold(0, u64::saturating_add), current.map(cost).fold(0, u64::saturating_add))
}

struct BaselineComparer<'a> {
    /// Whether costs can be compared.
    has_costs: bool,
    thresholds: &'a Thresholds,
    total: (u64, u64),
    out: Comparison,
}

impl BaselineComparer<'_> {
    fn report(&mut self, level: Level, kind: Kind, subject: &str, detail: String) {
        self.out.findings.push(Finding { level, kind, subject: subject.to_owned(), detail });
    }

    /// Reports structural differences, ignoring costs.
    fn compare_structure(&mut self, matching: &Matching<'_>) {
        for (path, n_obligations) in &matching.gone {
            let detail =
                format!("no longer part of the proof; the baseline has {n_obligations} obligations for it");
            self.report(Level::Error, Kind::Gone, path, detail);
        }
        for (theorem, before, now) in &matching.rules {
            self.report(
                Level::Note,
                Kind::Rule,
                theorem,
                format!("the proof rule changed from {before} to {now}"),
            );
        }
        for name in &matching.edited {
            self.report(Level::Note, Kind::Edited, name, "the formula changed".to_owned());
        }
        for entry in &matching.added {
            self.report(Level::Note, Kind::Added, &entry.id, describe_method(entry));
        }
        for entry in &matching.dropped {
            self.report(Level::Note, Kind::Dropped, &entry.id, "no longer needed".to_owned());
        }
    }

    /// No tool can tell whether a changed statement still says what the user wants, so each change is an error.
    fn compare_statements(&mut self, old: &Baseline, new: &Baseline) {
        let Some((before, now)) = old.context.as_ref().zip(new.context.as_ref()) else { return };
        let mut report =
            |subject: &str, detail: String| self.report(Level::Error, Kind::Statement, subject, detail);
        if before.assumptions != now.assumptions {
            report("", "the assumptions of the module have changed".to_owned());
        }
        for (name, digest) in &before.definitions {
            if now.definitions.get(name).is_some_and(|it| it != digest) {
                report(name, "this constant definition, or one that it uses, has changed".to_owned());
            }
        }

        for recorded in &old.theorems {
            let Some(current) = new.theorems.iter().find(|it| it.name == recorded.name) else { continue };
            if recorded.statement != current.statement {
                report(&recorded.name, "its statement, or a definition in it, has changed".to_owned());
            }
            for assumption in current.added_assumptions.difference(&recorded.added_assumptions) {
                report(&recorded.name, format!("its proof now assumes `{assumption}`"));
            }
        }
    }

    /// A narrower scope is a regression.
    fn compare_scopes(&mut self, old: &Baseline, new: &Baseline) {
        for recorded in &old.theorems {
            let current = new.theorems.iter().find(|it| it.name == recorded.name);
            let (Some(before), Some(now)) = (&recorded.scope, current.and_then(|it| it.scope.as_ref()))
            else {
                continue;
            };
            if before != now {
                let level = if now.is_narrower_than(before) { Level::Error } else { Level::Note };
                let detail = format!("proved {} before; now {}", before.text(), now.text());
                self.report(level, Kind::Scope, &recorded.name, detail);
            }
        }
    }

    /// The kernel's costs have no medians, so only their sum for a theorem is steady enough to compare.
    fn compare_kernel_costs(&mut self, old: &Baseline, new: &Baseline) {
        for recorded in &old.theorems {
            let Some(current) = new.theorems.iter().find(|it| it.name == recorded.name) else { continue };
            let (before, after) = (kernel_cost(recorded), kernel_cost(current));
            if after > 0 && before.abs_diff(after).saturating_mul(TOLERANCE_DIVISOR) > before {
                self.compare_costs(&recorded.name, before, Some(after));
            }
        }
    }

    fn compare_pair(&mut self, old: &Entry, new: &Entry) {
        let (Some(before), Some(after)) = (old.method.cost(), new.method.cost()) else {
            if old.method.keyword() != new.method.keyword() {
                let detail =
                    format!("closed by {} before; {} now", old.method.keyword(), describe_method(new));
                let level = if new.method == ProofMethod::NotProved { Level::Error } else { Level::Note };
                self.report(level, Kind::Closed, &new.id, detail);
            }
            self.add_to_total(median(old).unwrap_or(0), median(new));
            return;
        };
        if old.has_same_key(new) {
            self.out.n_same += 1;
            self.add_to_total(before.median.unwrap_or(0), before.median);
            if before.default_seed_cost.abs_diff(after.default_seed_cost).saturating_mul(TOLERANCE_DIVISOR)
                > before.default_seed_cost
            {
                // A newer scheduler may find a cheaper proof of the same query, which is no regression.
                let (level, remark) = if after.default_seed_cost < before.default_seed_cost {
                    (Level::Note, "`paxprove baseline write` records the lower cost")
                } else {
                    (Level::Error, "costs should be deterministic")
                };
                let detail = format!(
                    "the query and the solver are unchanged, but the cost is {} and the baseline has {}: {remark}",
                    after.default_seed_cost, before.default_seed_cost
                );
                self.report(level, Kind::Inconsistent, &new.id, detail);
            }
            return;
        }
        self.out.n_changed += 1;
        self.add_to_total(before.median.unwrap_or(0), after.median);
        self.compare_costs(&new.id, before.median.unwrap_or(0), after.median);
    }

    fn compare_resplit(&mut self, resplit: &Resplit<'_>) {
        let Resplit { name, before, after } = resplit;
        let ids = |entries: &[&Entry]| match entries {
            [] => "nothing".to_owned(),
            _ => entries.iter().map(|entry| format!("`{}`", entry.id)).collect::<Vec<_>>().join(", "),
        };
        let detail = format!("split into different cases: {} instead of {}", ids(after), ids(before));
        self.report(Level::Note, Kind::Resplit, name, detail);
        let before: u64 = before.iter().filter_map(|entry| median(entry)).sum();
        let after = after.iter().map(|entry| entry.method.cost().map_or(Some(0), |cost| cost.median)).sum();
        self.add_to_total(before, after);
        self.compare_costs(name, before, after);
    }

    fn add_to_total(&mut self, before: u64, after: Option<u64>) {
        self.total.0 = self.total.0.saturating_add(before);
        self.total.1 = self.total.1.saturating_add(after.unwrap_or(0));
    }

    /// Compares the recorded and current medians of a changed verification condition or conjunct.
    fn compare_costs(&mut self, subject: &str, before: u64, after: Option<u64>) {
        if !self.has_costs {
            return;
        }
        let Some(after) = after else {
            let detail = "most trials with other seeds timed out: try a higher `--timeout`";
            return self.report(Level::Error, Kind::NoMedian, subject, detail.to_owned());
        };
        if before == 0 {
            // The solver was not needed here before. The change is reported elsewhere, and its cost counts in
            // the total.
            return;
        }
        let ratio = ratio(before, after);
        let Thresholds { warn_ratio, max_ratio, floor, .. } = *self.thresholds;
        let level = match after > floor {
            true if ratio > max_ratio => Some((Level::Error, max_ratio)),
            _ if ratio > warn_ratio => Some((Level::Warning, warn_ratio)),
            _ => None,
        };
        if let Some((level, limit)) = level {
            let detail =
                format!("costs {ratio:.1} times as much: {before} before, {after} now (limit {limit})");
            self.report(level, Kind::Costlier, subject, detail);
        }
        self.out.changes.push(Change { subject: subject.to_owned(), before, after, ratio: rounded(ratio) });
    }

    fn finish(mut self) -> Comparison {
        if self.has_costs {
            let (before, after) = self.total;
            let Thresholds { max_total, floor, .. } = *self.thresholds;
            let ratio = ratio(before, after);
            if ratio > max_total && after.saturating_sub(before) > floor {
                let detail = format!(
                    "cost of the recorded obligations: {before} before, {after} now, {ratio:.2} times as much (limit {max_total})"
                );
                self.report(Level::Error, Kind::Total, "", detail);
            }
            self.out.total = Some((before, after));
        }
        self.out
    }
}

fn median(entry: &Entry) -> Option<u64> {
    match entry.method.cost() {
        Some(cost) => cost.median,
        None => Some(0),
    }
}

fn kernel_cost(theorem: &Theorem) -> u64 {
    let cost = |entry: &Entry| if let ProofMethod::Kernel(cost) = entry.method { cost } else { 0 };
    theorem.entries.iter().map(cost).fold(0, u64::saturating_add)
}

fn describe_method(entry: &Entry) -> String {
    match &entry.method {
        ProofMethod::Z3(cost) => {
            format!("closed by z3 at cost {}", cost.median.unwrap_or(cost.default_seed_cost))
        }
        ProofMethod::NotProved => "not proved".to_owned(),
        ProofMethod::Frame
        | ProofMethod::Increment
        | ProofMethod::Rewriting
        | ProofMethod::ModelCheck
        | ProofMethod::Kernel(_) => {
            format!("closed by {}", entry.method.keyword())
        }
    }
}

pub(super) fn ratio(before: u64, after: u64) -> f64 {
    #[expect(clippy::cast_precision_loss, reason = "an approximate ratio suffices")]
    let ratio = after as f64 / before.max(1) as f64;
    ratio
}

fn rounded(ratio: f64) -> f64 {
    (ratio * 100.0).round() / 100.0
}

#[cfg(test)]
mod tests {
    use super::super::{Cost, FormulaKey};
    use super::*;

    /// A baseline of one theorem, from the name, key and cost of each condition. The cost is also the median.
    fn baseline(conditions: &[(&str, &str, u64)]) -> Baseline {
        let entries = conditions.iter().map(|(id, key, cost)| Entry {
            id: format!("T.{id}"),
            formula_key: Some(FormulaKey { action: String::new(), formula: (*id).to_owned() }),
            method: ProofMethod::Z3(Cost {
                key: (*key).to_owned(),
                default_seed_cost: *cost,
                median: Some(*cost),
            }),
        });
        let (name, by) = ("T".to_owned(), "direct".to_owned());
        let theorem = Theorem { name, rule: by, entries: entries.collect(), ..Theorem::default() };
        let (solver, encoding) = ("Z3".to_owned(), "e".to_owned());
        Baseline {
            solver,
            encoding,
            rlimit: None,
            configuration: None,
            context: None,
            proof: sorted_prover::search::stored::StoredProof::default(),
            theorems: vec![theorem],
        }
    }

    /// The findings for a change, and the exit code of the check.
    fn findings_for(old: &[(&str, &str, u64)], new: &[(&str, &str, u64)]) -> (Vec<(Level, Kind)>, u8) {
        let comparison = compare(&baseline(old), &baseline(new), &Thresholds::default());
        let findings = comparison.findings.iter().map(|finding| (finding.level, finding.kind)).collect();
        (findings, comparison.exit().code())
    }

    #[test]
    fn the_same_condition_costs_the_same() {
        assert_eq!(findings_for(&[("a", "k", 7)], &[("a", "k", 7)]), (vec![], 0));
        assert_eq!(
            findings_for(&[("a", "k", 7)], &[("a", "k", 8)]),
            (vec![(Level::Error, Kind::Inconsistent)], 6)
        );
        assert_eq!(findings_for(&[("a", "k", 10_000)], &[("a", "k", 9_900)]), (vec![], 0));
        let inconsistent = (vec![(Level::Error, Kind::Inconsistent)], 6);
        assert_eq!(findings_for(&[("a", "k", 10_000)], &[("a", "k", 10_101)]), inconsistent);
        let cheaper = (vec![(Level::Note, Kind::Inconsistent)], 0);
        assert_eq!(findings_for(&[("a", "k", 10_000)], &[("a", "k", 5_000)]), cheaper);
    }

    #[test]
    fn a_changed_condition_may_cost_more_up_to_a_limit() {
        let steady = ("b", "s", 1_000_000);
        for (before, after, expected) in [
            (20_000, 60_000, None),
            (20_000, 60_001, Some(Level::Warning)),
            (20_000, 100_000, Some(Level::Warning)),
            (20_000, 100_001, Some(Level::Error)),
            // Below the floor nothing fails.
            (1_000, 50_000, Some(Level::Warning)),
            (1_000, 50_001, Some(Level::Error)),
            (60_000, 1, None),
        ] {
            let expected: Vec<(Level, Kind)> =
                expected.map(|level| (level, Kind::Costlier)).into_iter().collect();
            let (found, code) = findings_for(&[("a", "k", before), steady], &[("a", "l", after), steady]);
            assert_eq!(found, expected, "{before} {after}");
            assert_eq!(
                code == 6,
                expected.iter().any(|(level, _)| *level == Level::Error),
                "{before} {after}"
            );
        }
    }

    #[test]
    fn small_increases_add_up_and_new_obligations_do_not_count() {
        let old: Vec<(&str, &str, u64)> = vec![("a", "k", 50_000), ("b", "l", 50_000)];
        let (found, code) = findings_for(&old, &[("a", "m", 80_000), ("b", "n", 80_000)]);
        assert_eq!((found, code), (vec![(Level::Error, Kind::Total)], 6));
        let (found, code) = findings_for(&old, &[old[0], old[1], ("c", "o", 900_000)]);
        assert_eq!((found, code), (vec![(Level::Note, Kind::Added)], 0));
        // A removed obligation does not offset increases elsewhere.
        let (found, code) = findings_for(&[("a", "k", 900_000), ("b", "l", 50_000)], &[("b", "m", 140_000)]);
        assert_eq!((found.len(), code), (2, 6), "{found:?}");
        assert!(found.contains(&(Level::Error, Kind::Total)), "{found:?}");
    }

    #[test]
    fn the_costs_of_the_kernel_are_compared_for_each_theorem() {
        let of_kernel = |costs: [u64; 2]| {
            let mut recorded = baseline(&[("a", "k", 0), ("b", "l", 0)]);
            for (entry, cost) in recorded.theorems[0].entries.iter_mut().zip(costs) {
                entry.method = ProofMethod::Kernel(cost);
            }
            recorded
        };
        let exit = |old, new| compare(&of_kernel(old), &of_kernel(new), &Thresholds::default()).exit();

        assert_eq!(exit([1_000, 90_000], [90_000, 1_000]), ExitStatus::Proved);
        assert_eq!(exit([0, 0], [900_000, 1_000]), ExitStatus::Proved);
        assert_eq!(exit([1_000, 90_000], [900_000, 1_000]), ExitStatus::Regressed);
    }

    #[test]
    fn an_unknown_cost_is_not_success() {
        let mut new = baseline(&[("a", "l", 7)]);
        if let ProofMethod::Z3(cost) = &mut new.theorems[0].entries[0].method {
            cost.median = None;
        }
        let comparison = compare(&baseline(&[("a", "k", 7)]), &new, &Thresholds::default());
        assert_eq!(comparison.exit(), ExitStatus::Undecided, "{comparison:?}");
    }
}
