//! Baselines: large cost increases and removed obligations are reported, and routine edits are not.

use std::collections::BTreeMap;
use std::path::Path;

use audit::run::{Run, search_status};
use budget::stop::Stop;
use cache::{Cache, Mode};
use engine::driver;
use problem::select::Selection;
use resources::Resources;
use resources::solvers::Backends;
use solver::backend::{Backend, Check, Limits, SolverError};
use solver::discharge::Job;
use sorted_prover::solving::Solving;
use studies::baseline::compare::{
    Comparison, Finding, Kind, Level, Thresholds, compare, ids_needing_medians,
};
use studies::baseline::{Baseline, add_medians, file, observe};
use tests::edits::{KINDS, Kind as Edit, apply_random_edit};
use tests::{fresh_z3, local_solving, read, read_file, render_run, root, specs, z3};
use vcgen::vc::{Stage, Vc};
use verdict::exit::ExitStatus;

/// Solver settings with the given backends and an optional cache.
fn solving<'a>(cache: Option<&'a Cache>, backends: &'a dyn Backends, stop: &'a Stop) -> Solving<'a> {
    let local = local_solving(stop);
    Solving { resources: Resources { cache, backends, ..local.resources }, ..local }
}

fn observe_module(name: &str, text: &str, solving: &Solving<'_>) -> (Run, Baseline, BTreeMap<String, Job>) {
    let problem = read(&format!("{name}.pax"), text, &[root().join("specs")]);
    let run = driver::prove(problem, &Selection::default(), solving).expect("no I/O errors");
    let (baseline, jobs) = observe(&run, solving).unwrap_or_else(|| panic!("{name}: {}", render_run(&run)));
    (run, baseline, jobs)
}

/// Records the baseline of a module, which must be proved.
fn record_baseline(name: &str, text: &str, solving: &Solving<'_>) -> Baseline {
    let (run, mut baseline, jobs) = observe_module(name, text, solving);
    assert_eq!(search_status(&run), ExitStatus::Proved, "{name}: {}", render_run(&run));
    let all: Vec<String> = jobs.keys().cloned().collect();
    assert!(add_medians(&mut baseline, &all, &jobs, solving), "the run is not interrupted");
    baseline
}

/// Compares a module with a baseline and returns the exit status and the comparison.
fn check_against(old: &Baseline, name: &str, text: &str, solving: &Solving<'_>) -> (ExitStatus, Comparison) {
    let (run, mut new, jobs) = observe_module(name, text, solving);
    let wanted = ids_needing_medians(old, &new);
    assert!(add_medians(&mut new, &wanted, &jobs, solving), "the run is not interrupted");
    let comparison = compare(old, &new, &Thresholds::default());
    (search_status(&run).and(comparison.exit()), comparison)
}

/// Returns the subjects of the errors of one kind.
fn errors(comparison: &Comparison, kind: Kind) -> Vec<&str> {
    let findings = comparison.findings.iter();
    let is_it = |finding: &&Finding| (finding.level, finding.kind) == (Level::Error, kind);
    findings.filter(is_it).map(|finding| finding.subject.as_str()).collect()
}

#[track_caller]
fn assert_only_statements_fail(comparison: &Comparison) {
    let is_other_error = |it: &Finding| it.level == Level::Error && it.kind != Kind::Statement;
    assert!(!comparison.findings.iter().any(is_other_error), "{comparison:?}");
}

/// Applies textual replacements to a module and compares the result with the original's baseline.
fn check_after_changes(name: &str, source: &str, changes: &[(&str, &str)]) -> (ExitStatus, Comparison) {
    let stop = Stop::default();
    let solving = solving(None, &|_: usize| z3(), &stop);
    let mut after = source.to_owned();
    for (from, to) in changes {
        let other = after.replacen(from, to, 1);
        assert_ne!(other, after, "{from} occurs");
        after = other;
    }
    check_against(&record_baseline(name, source, &solving), name, &after, &solving)
}

/// A backend that inflates the cost of each query by more than it varies between processors.
struct Costlier(Box<dyn Backend + Send>);

impl Backend for Costlier {
    fn check(&mut self, vc: &Vc, stage: &Stage, limits: Limits) -> Result<Check, SolverError> {
        let check = self.0.check(vc, stage, limits)?;
        Ok(Check { rlimit: check.rlimit + check.rlimit / 50 + 1, ..check })
    }
}

#[test]
fn unchanged_source_has_unchanged_cost() {
    let source = read_file(&root().join("tests/mutants/Lock.pax"));
    let stop = Stop::default();
    let old = record_baseline("Lock", &source, &solving(None, &|_: usize| z3(), &stop));
    let (status, same) = check_against(&old, "Lock", &source, &solving(None, &|_: usize| fresh_z3(), &stop));
    assert_eq!((status, same.findings, same.n_changed), (ExitStatus::Proved, Vec::new(), 0));
    assert!(same.n_same > 0);
    let costlier = |_: usize| -> Box<dyn Backend + Send> { Box::new(Costlier(z3())) };
    let (status, other) = check_against(&old, "Lock", &source, &solving(None, &costlier, &stop));
    assert_eq!(status, ExitStatus::Regressed);
    assert_eq!(errors(&other, Kind::Inconsistent).len(), same.n_same, "{:?}", other.findings);
}

/// Builds a module with a chain of links long enough that extra assumptions measurably raise the cost.
fn chain(facts: &str) -> String {
    let names: Vec<String> = (0..30).map(|number| format!("a{number}")).collect();
    let links: Vec<String> = names.windows(2).map(|pair| format!("Link({}, {})", pair[0], pair[1])).collect();
    format!(
        "---- MODULE Chain ----\nCONSTANTS Node, Leads\nLink(x, y) == <<x, y>> \\in Leads\n\
         ASSUME Transitive == \\A x, y, z \\in Node : Link(x, y) /\\ Link(y, z) => Link(x, z)\n{facts}\
         LEMMA Short == \\A x, y \\in Node : Link(x, y) /\\ Link(y, x) => Link(x, x)\n\
         LEMMA Long == \\A {} \\in Node : {} => Link(a0, a29)\n====\n",
        names.join(", "),
        links.join(" /\\ ")
    )
}

#[test]
fn facts_that_swamp_a_proof_are_a_regression() {
    let more =
        "ASSUME Dense == \\A x, y \\in Node : Link(x, y) => \\E z \\in Node : Link(x, z) /\\ Link(z, y)
ASSUME Four == \\A w, x, y, z \\in Node : Link(w, x) /\\ Link(x, y) /\\ Link(y, z) => Link(w, z)
ASSUME Six == \\A u, v, w, x, y, z \\in Node :
  Link(u, v) /\\ Link(v, w) /\\ Link(w, x) /\\ Link(x, y) /\\ Link(y, z) => Link(u, z)
";
    let stop = Stop::default();
    let solving = solving(None, &|_: usize| z3(), &stop);
    let old = record_baseline("Chain", &chain(""), &solving);
    let (status, comparison) = check_against(&old, "Chain", &chain(more), &solving);
    assert_eq!(status, ExitStatus::Regressed, "{comparison:?}");
    assert_eq!(errors(&comparison, Kind::Costlier), ["Long.Link"], "{comparison:?}");
    assert_eq!(errors(&comparison, Kind::Total), [""], "{comparison:?}");
    assert_eq!(comparison.changes[0].subject, "Long.Link");
    assert!(comparison.changes[0].ratio > 5.0, "{comparison:?}");
    // A decrease in cost is reported but is not a regression.
    let (_, comparison) =
        check_against(&record_baseline("Chain", &chain(more), &solving), "Chain", &chain(""), &solving);
    assert_only_statements_fail(&comparison);
    assert!(comparison.changes.iter().all(|change| change.ratio < 1.0), "{comparison:?}");
}

#[test]
fn removed_obligations_are_reported() {
    let lock = read_file(&root().join("tests/mutants/Lock.pax"));
    // Removing the first conjunct renumbers the others.
    let (status, comparison) =
        check_after_changes("Lock", &lock, &[("  /\\ owner \\in Clients \\cup {Nobody}\n", "")]);
    assert_eq!(status, ExitStatus::Regressed, "{comparison:?}");
    let gone =
        ["init", "step.Give", "step.Take", "step.stutter"].map(|path| format!("Invariance.{path}.Inv.1"));
    assert_eq!(errors(&comparison, Kind::Gone), gone, "{comparison:?}");
    // Removing an action.
    let (status, comparison) = check_after_changes("Lock", &lock, &[("Take(c) \\/ Give(c)", "Take(c)")]);
    assert_eq!(status, ExitStatus::Regressed, "{comparison:?}");
    assert!(errors(&comparison, Kind::Gone).contains(&"Invariance.step.Give"), "{comparison:?}");
    // Removing a theorem.
    let different = &lock[lock.find("THEOREM Different").unwrap()..lock.find("====").unwrap()];
    let (status, comparison) = check_after_changes("Lock", &lock, &[(different, "")]);
    assert_eq!(status, ExitStatus::Regressed, "{comparison:?}");
    assert_eq!(errors(&comparison, Kind::Gone), ["Different"], "{comparison:?}");
}

/// A counter whose invariant has two conjuncts.
const COUNTER: &str = "---- MODULE Counter ----
EXTENDS Integers
VARIABLES up, down
Init == up = 0 /\\ down = 0
Raise == up' = up + 1 /\\ UNCHANGED down
Lower == down < up /\\ down' = down + 1 /\\ UNCHANGED up
Next == Raise \\/ Lower
Spec == Init /\\ [][Next]_<<up, down>>
Inv ==
  /\\ up >= 0
  /\\ down =< up
THEOREM Invariance == Spec => []Inv
====
";

#[test]
fn removing_one_of_two_conjuncts_is_reported_despite_renumbering() {
    for (gone, conjunct) in [("  /\\ up >= 0\n", "Inv.1"), ("  /\\ down =< up\n", "Inv.2")] {
        let (status, comparison) = check_after_changes("Counter", COUNTER, &[(gone, "")]);
        assert_eq!(status, ExitStatus::Regressed, "{comparison:?}");
        let paths = ["init", "step.Lower", "step.Raise", "step.stutter"];
        let expected: Vec<String> =
            paths.iter().map(|path| format!("Invariance.{path}.{conjunct}")).collect();
        assert_eq!(errors(&comparison, Kind::Gone), expected, "{comparison:?}");
    }
}

#[test]
fn added_or_regrouped_obligations_are_not_regressions() {
    let cases: [&[(&str, &str)]; 7] = [
        // The conjuncts in another order.
        &[("  /\\ up >= 0\n", ""), ("  /\\ down =< up\n", "  /\\ down =< up\n  /\\ up >= 0\n")],
        // Reordered, and one conjunct edited.
        &[("  /\\ up >= 0\n", ""), ("  /\\ down =< up\n", "  /\\ ~ (down > up)\n  /\\ up >= 0\n")],
        // One more conjunct, one more theorem.
        &[
            ("  /\\ up >= 0\n", "  /\\ up >= 0\n  /\\ up > -1\n"),
            ("====", "THEOREM Spec => [](up > -2)\n===="),
        ],
        // A conjunct split in two, and a conjunct edited.
        &[("/\\ up >= 0", "/\\ up >= 0 /\\ up >= -1")],
        &[("down =< up\n", "~ (down > up)\n")],
        // A conjunct extracted into a definition.
        &[("Inv ==\n  /\\ up >= 0", "Natural == up >= 0\nInv ==\n  /\\ Natural")],
        // Another action.
        &[("Next == Raise", "Rest == UNCHANGED <<up, down>>\nNext == Rest \\/ Raise")],
    ];
    for changes in cases {
        let (_, comparison) = check_after_changes("Counter", COUNTER, changes);
        assert_only_statements_fail(&comparison);
    }
}

#[test]
fn not_proved_takes_precedence_over_a_regression() {
    let (status, _) =
        check_after_changes("Counter", COUNTER, &[("down < up /\\ ", ""), ("  /\\ up >= 0\n", "")]);
    assert_eq!(status, ExitStatus::Undecided);
}

#[test]
fn costs_of_another_solver_are_not_compared() {
    let stop = Stop::default();
    let solving = solving(None, &|_: usize| z3(), &stop);
    let baseline = record_baseline("Chain", &chain(""), &solving);
    let other = Baseline { solver: "Z3 0.0 (own)".to_owned(), ..baseline };
    let (status, comparison) = check_against(&other, "Chain", &chain(""), &solving);
    assert_eq!((status, comparison.total), (ExitStatus::Proved, None), "{comparison:?}");
    assert_eq!(comparison.changes, []);
    let kinds: Vec<Kind> = comparison.findings.iter().map(|finding| finding.kind).collect();
    assert_eq!(kinds, [Kind::Solver]);
    // Removed obligations are reported regardless of the solver.
    let less = chain("").replace("LEMMA Short", "Short").replace("Short == ", "Short == TRUE \\/ ");
    let (status, comparison) = check_against(&other, "Chain", &less, &solving);
    assert_eq!(status, ExitStatus::Regressed, "{comparison:?}");
    assert_eq!(errors(&comparison, Kind::Gone), ["Short"]);
}

#[test]
fn every_spec_has_a_baseline_that_round_trips() {
    for (name, path) in specs() {
        let written = read_file(&file::default_path(&path));
        let read = file::parse(&written).unwrap_or_else(|problem| panic!("{name}: {problem}"));
        assert_eq!(file::print(&read), written, "{name}");
    }
}

/// Statistics of the comparisons after meaning-preserving edits.
#[derive(Default)]
struct EditStats {
    n_edits: usize,
    n_same: usize,
    n_changed: usize,
    n_warnings: usize,
    worst: f64,
    worst_total: f64,
    alarms: Vec<String>,
}

/// Checks `n_edits` meaning-preserving edits of these specs, cycling through the kinds of edit.
fn check_harmless_edits(specs: &[&str], n_edits: usize) -> EditStats {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("baseline-files");
    let cache = Cache::new(Mode::Rw, &folder).without_hints();
    let stop = Stop::default();
    let solving = solving(Some(&cache), &|_: usize| z3(), &stop);
    let texts: Vec<String> =
        specs.iter().map(|name| read_file(&root().join(format!("specs/{name}.pax")))).collect();
    let mut baselines: Vec<Option<Baseline>> = vec![None; specs.len()];
    let mut tally = EditStats::default();
    let mut number = 0;
    while tally.n_edits < n_edits {
        // Covers every pair of spec and kind, even if the two counts share a factor.
        let (spec, kind) = (number % specs.len(), KINDS[number / specs.len() % KINDS.len()]);
        let (name, source) = (specs[spec], &texts[spec]);
        let changed = apply_random_edit(source, kind, number as u64);
        number += 1;
        let Some(changed) = changed else { continue };
        let baseline = baselines[spec].get_or_insert_with(|| record_baseline(name, source, &solving));
        let (status, comparison) = check_against(baseline, name, &changed, &solving);
        tally.n_edits += 1;
        tally.n_same += comparison.n_same;
        tally.n_changed += comparison.n_changed;
        let warnings = comparison.findings.iter().filter(|finding| finding.level == Level::Warning);
        tally.n_warnings += warnings.count();
        tally.worst = comparison.changes.iter().map(|change| change.ratio).fold(tally.worst, f64::max);
        if let Some((before, after)) = comparison.total {
            #[expect(clippy::cast_precision_loss, reason = "the ratio is only displayed")]
            let ratio = after as f64 / before as f64;
            tally.worst_total = tally.worst_total.max(ratio);
        }
        let is_only_layout = !matches!(kind, Edit::Conjuncts);
        if status != ExitStatus::Proved || (is_only_layout && comparison.n_changed > 0) {
            let details: Vec<String> = comparison
                .findings
                .iter()
                .filter(|finding| finding.level != Level::Note)
                .map(|finding| format!("{} {}", finding.subject, finding.detail))
                .collect();
            tally.alarms.push(format!(
                "{name}, {kind:?}, number {}: {status:?}, {} changed: {}",
                number - 1,
                comparison.n_changed,
                details.join("; ")
            ));
        }
    }
    cache.finish_run();
    tally
}

#[test]
#[ignore = "ci: random edits, beyond the written ones"]
fn edits_that_change_nothing_raise_no_alarm() {
    let wanted = std::env::var("PAXPROVE_EDITS").ok().map(|n| n.parse::<usize>().expect("a number"));
    let all = ["paxos", "multipaxos", "multipaxos_preemption", "voting", "lamport_paxos", "consensus"];
    let (specs, n_edits) = wanted.map_or((&["paxos", "voting"][..], 20), |n_edits| (&all[..], n_edits));
    let tally = check_harmless_edits(specs, n_edits);
    println!(
        "{} edits: {} queries unchanged, {} changed; {} warnings; worst ratio {:.2}, of totals {:.2}",
        tally.n_edits, tally.n_same, tally.n_changed, tally.n_warnings, tally.worst, tally.worst_total
    );
    assert!(tally.alarms.is_empty(), "{}", tally.alarms.join("\n"));
}
