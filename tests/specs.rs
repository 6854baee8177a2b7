//! The protocols with deliberate bugs in `specs/broken`. Each must be refuted, by a replayed counterexample,
//! at the obligations that its header names, unless the header gives another verdict. `cargo xtask ci` checks
//! the correct specs against their baselines.

use std::path::Path;
use std::time::Duration;

use engine::driver::exit;
use engine::driver::{Proof, Run};
use engine::exit::ExitStatus;
use engine::verdict::{ObligationVerdict, TheoremStatus, VacuityVerdict};
use tests::{Setup, files, prove, read, read_file, render_run, root, shared_cache};
use vcgen::decompose::Decomposition;

/// A small budget: more would not prove false obligations and would slow down the hard ones.
const BROKEN_RLIMIT: u32 = 400_000;

#[test]
fn each_broken_spec_has_the_verdict_in_its_header() {
    let mut problems = Vec::new();
    for (name, path) in files(&root().join("specs/broken"), "pax") {
        let source = read_file(&path);
        let header = |key: &str| {
            let lines = source.lines().filter_map(|line| line.strip_prefix("\\* ")?.strip_prefix(key));
            lines.map(str::trim).collect::<Vec<&str>>()
        };
        let expected = header("fails: ");
        if expected.is_empty() && !header("run: ").is_empty() {
            // Only the model checker refutes this spec, in `cli/tests/broken.rs`.
            continue;
        }

        let verdict = header("verdict: ").first().copied().unwrap_or("refuted");
        // Select only the obligations named in the header: this budget is too small for some true ones. A
        // refused theorem has no obligations.
        let expected: Vec<&str> = match verdict {
            "refused" => expected.iter().filter_map(|id| id.split('.').next()).collect(),
            _ => expected,
        };
        let parts = expected.iter().flat_map(|id| [(*id).to_owned(), format!("{id}.*")]);
        let only: Vec<String> = if verdict == "vacuous" { Vec::new() } else { parts.collect() };
        let only: Vec<&str> = only.iter().map(String::as_str).collect();
        let rlimit = (verdict != "vacuous").then_some(BROKEN_RLIMIT);
        let run = run(&path, &only, rlimit);
        if expected.is_empty() {
            problems.push(format!("{name}: the header names no failure"));
        }
        if run.proof.is_none() {
            problems.push(format!("{name}: no proof was attempted:\n{}", render_run(&run)));
            continue;
        }
        let status = exit(&run);
        let wanted = match verdict {
            // A counterexample to induction does not by itself refute the theorem.
            "refuted" if status == ExitStatus::Undecided => ExitStatus::Undecided,
            "refuted" | "violated" => ExitStatus::Refuted,
            "undecided" | "refused" => ExitStatus::Undecided,
            "vacuous" => ExitStatus::Vacuous,
            other => panic!("{name}: `{other}` is not a verdict"),
        };
        if status != wanted {
            problems.push(format!("{name}: exits with {status:?}"));
        }
        for id in expected {
            if !is_not_proved(&run, id, verdict == "refuted") {
                problems.push(format!("{name}: `{id}` is not {verdict}"));
            }
        }
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

fn run(path: &Path, only: &[&str], rlimit: Option<u32>) -> Run {
    // Imported modules are in the spec's folder or in `specs`.
    let folder = path.parent().expect("a folder").to_owned();
    let front = read(&path.display().to_string(), &read_file(path), &[folder, root().join("specs")]);
    // A generous limit, so that the search ends only by finding a counterexample or exhausting all sizes.
    let search = rlimit.map(|_| Duration::from_secs(120));
    prove(front, &Setup { only, rlimit, search, cache: Some(shared_cache()), ..Setup::default() })
}

fn parts(run: &Run) -> (&Proof, &Decomposition) {
    let proof = run.proof.as_ref().expect("a proof attempt");
    (proof, run.front.decomposition.as_ref().expect("a decomposition"))
}

/// Whether the named obligation (or a part of it) or theorem is not proved, or the named vacuity check finds
/// a contradiction. With `is_refuted`, an obligation must also have a confirmed counterexample.
fn is_not_proved(run: &Run, name: &str, is_refuted: bool) -> bool {
    let (proof, decomposition) = parts(run);
    let tree = &decomposition.tree;
    if let Some(fact) = name.strip_suffix(".vacuity") {
        return proof.verdicts.vacuity.iter().any(|verdict| match verdict {
            VacuityVerdict::Contradictory { core } => core.iter().any(|label| label.starts_with(fact)),
            VacuityVerdict::NoneFound | VacuityVerdict::NotChecked(_) | VacuityVerdict::NotSelected => false,
        });
    }
    let mut theorems = tree.theorems.iter().zip(&proof.verdicts.theorems);
    let Some((plan, verdict)) = theorems.find(|(plan, _)| name.split('.').next() == Some(plan.name.as_str()))
    else {
        return false;
    };
    if !matches!(
        verdict.status,
        TheoremStatus::NotProved(_) | TheoremStatus::Refuted(_) | TheoremStatus::NoProof
    ) {
        return false;
    }
    plan.name == name && !is_refuted
        || verdict.needed.iter().any(|idx| {
            let id = &tree.obligations[*idx].id;
            let is_meant = id.strip_prefix(name).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'));
            let verdict = &proof.verdicts.obligations[idx];
            let is_as_meant = if is_refuted {
                matches!(verdict, ObligationVerdict::Refuted(_))
            } else {
                !matches!(verdict, ObligationVerdict::Proved(_))
            };
            is_meant && is_as_meant
        })
}
