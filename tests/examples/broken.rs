//! The protocols with deliberate bugs in `specs/broken`. Each must be refuted, by a replayed counterexample,
//! at the obligations that its header names, unless the header gives another verdict. The correct specs are
//! checked against their baselines, in `cli/tests/examples/baselines.rs`.

use std::path::Path;
use std::time::Duration;

use audit::run::{Proof, Run, search_status};
use audit::statuses::ObligationVerdict;
use harness::examples::Example;
use tests::{Setup, files, prove, read, read_file, render_run, root};
use vcgen::decompose::Decomposition;
use verdict::exit::ExitStatus;
use verdict::obligation::VacuityVerdict;
use verdict::theorem::TheoremStatus;

/// A small budget: more would not prove false obligations and would slow down the hard ones.
const BROKEN_RLIMIT: u32 = 400_000;

pub(crate) fn all() -> Vec<Example> {
    let mut all = Vec::new();
    for (name, path) in files(&root().join("specs/broken"), "pax") {
        let source = read_file(&path);
        // `cli/tests/examples/broken.rs` has the model checker refute such a spec.
        let has_run = !header(&source, "run: ").is_empty();
        if has_run && header(&source, "fails: ").is_empty() {
            continue;
        }
        // The variants that are derived from a spec directly in `specs` get both checks at once.
        let is_of_other_spec = header(&source, "from: ").iter().all(|spec| spec.contains('/'));
        let example = Example::new(format!("broken::{name}"), move || check(&path));
        all.push(example.ignore_if(has_run && is_of_other_spec, "ci: `broken::run` refutes it too"));
    }
    all
}

/// The values of the header lines with this key.
fn header<'s>(source: &'s str, key: &str) -> Vec<&'s str> {
    source.lines().filter_map(|line| line.strip_prefix("\\* ")?.strip_prefix(key)).map(str::trim).collect()
}

fn check(path: &Path) {
    let source = read_file(path);
    let expected = header(&source, "fails: ");
    assert!(!expected.is_empty(), "the header names no failure");

    let verdict = header(&source, "verdict: ").first().copied().unwrap_or("refuted");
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
    let run = run(path, &only, rlimit);
    assert!(run.proof.is_some(), "no proof was attempted:\n{}", render_run(&run));

    let status = search_status(&run);
    let wanted = match verdict {
        // A counterexample to induction does not by itself refute the theorem.
        "refuted" if status == ExitStatus::Undecided => ExitStatus::Undecided,
        "refuted" | "violated" => ExitStatus::Refuted,
        "undecided" | "refused" => ExitStatus::Undecided,
        "vacuous" => ExitStatus::Vacuous,
        other => panic!("`{other}` is not a verdict"),
    };
    assert_eq!(status, wanted);
    for id in expected {
        assert!(is_not_proved(&run, id, verdict == "refuted"), "`{id}` is not {verdict}");
    }
}

fn run(path: &Path, only: &[&str], rlimit: Option<u32>) -> Run {
    // Imported modules are in the spec's folder or in `specs`.
    let folder = path.parent().expect("a folder").to_owned();
    let problem = read(&path.display().to_string(), &read_file(path), &[folder, root().join("specs")]);
    // A generous limit, so that the search ends only by finding a counterexample or exhausting all sizes.
    let search = rlimit.map(|_| Duration::from_secs(120));
    prove(problem, &Setup { only, rlimit, search, ..Setup::default() })
}

fn parts(run: &Run) -> (&Proof, &Decomposition) {
    let proof = run.proof.as_ref().expect("a proof attempt");
    (proof, run.decomposition.as_ref().expect("a decomposition"))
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
