//! Mutation testing: the generated mutants, their outcomes, and the lists of survivors in `docs/soundness/survivors.md`.

use std::path::{Path, PathBuf};
use std::sync::Mutex;

use budget::stop::{Reason, Stop};
use describe::mutate::{MutationResults, render_text};
use project::load::{LoadedModule, load, load_text};
use resources::Resources;
use solver::backend::{Backend, Limits};
use sorted_prover::solving::Solving;
use studies::mutate::run::{
    Fate, MutantResult, MutationOptions, MutationTarget, prepare_target, run_mutants,
};
use studies::mutate::{Mutant, Role};
use tests::{local_solving, read_file, root, z3};

/// Settings under which the outcome of a mutant depends only on the budget, not on time.
fn judging(n_workers: usize, stop: &Stop) -> MutationOptions<'_> {
    let mut solving = Solving { rlimit: Some(1_000_000), ..local_solving(stop) };
    solving.resources.n_workers = n_workers;
    MutationOptions { solving, is_exhaustive: false }
}

fn load_module(name: &str, text: &str) -> LoadedModule {
    load_text(name, text.to_owned(), &[root().join("specs")]).expect("readable files")
}

fn lock() -> LoadedModule {
    load_module("Lock.pax", &read_file(&root().join("tests/mutants/Lock.pax")))
}

/// Proves a module and generates its mutants.
fn prove_subject(loaded: LoadedModule, judging: &MutationOptions<'_>) -> MutationTarget {
    let subject = prepare_target(Path::new("Lock.pax"), loaded, judging).expect("no I/O errors");
    assert!(subject.is_proved(), "{:?}", subject.run.problem.diagnostics);
    subject
}

fn all(subject: &MutationTarget) -> Vec<&Mutant> {
    subject.mutants.iter().collect()
}

/// Returns the outcomes of all mutants, one per line.
fn mutant_outcomes(subject: &MutationTarget, judging: &MutationOptions<'_>) -> String {
    let mutants = all(subject);
    let judged = run_mutants(subject, &mutants, judging, &|_, _| {});
    let line = |(mutant, judged): (&&Mutant, &Option<MutantResult>)| {
        let MutantResult { fate: outcome, because } = judged.as_ref().expect("no interrupt");
        let counts = if mutant.is_implied() { " (implied)" } else { "" };
        format!(
            "{} [{}{counts}] {}: {} {because}",
            mutant.name,
            mutant.role.word(),
            mutant.describe_change(),
            outcome.word()
        )
        .trim_end()
        .to_owned()
    };
    mutants.iter().zip(&judged).map(line).collect::<Vec<_>>().join("\n")
}

#[test]
fn outcomes_do_not_depend_on_the_number_of_workers() {
    let stop = Stop::default();
    let subject = prove_subject(lock(), &judging(2, &stop));
    let [together, alone] = [2, 1].map(|n_workers| mutant_outcomes(&subject, &judging(n_workers, &stop)));
    assert_eq!(together, alone);
    insta::with_settings!({ snapshot_path => "mutants", prepend_module_to_snapshot => false, omit_expression => true }, {
        insta::assert_snapshot!("Lock", together);
    });
}

/// A backend that counts its queries.
struct Counting(&'static Mutex<usize>, Box<dyn Backend + Send>);
impl Backend for Counting {
    fn check(
        &mut self,
        vc: &vcgen::vc::Vc,
        stage: &vcgen::vc::Stage,
        limits: Limits,
    ) -> Result<solver::backend::Check, solver::backend::SolverError> {
        *self.0.lock().expect("no panic") += 1;
        self.1.check(vc, stage, limits)
    }
}

#[test]
fn mutants_reuse_solver_results() {
    let stop = Stop::default();
    let asked: &'static Mutex<usize> = Box::leak(Box::default());
    let make_backend = |_: usize| -> Box<dyn Backend + Send> { Box::new(Counting(asked, z3())) };
    let usual = judging(1, &stop);
    let judging = MutationOptions {
        solving: Solving {
            resources: Resources { backends: &make_backend, ..usual.solving.resources },
            ..usual.solving
        },
        ..usual
    };
    let subject = prove_subject(lock(), &judging);
    let n_for_spec = std::mem::take(&mut *asked.lock().expect("no panic"));
    assert!(n_for_spec > 0);
    // Most of the invariant reads no variable that `Give` changes.
    let mutants: Vec<&Mutant> =
        subject.mutants.iter().filter(|mutant| mutant.name == "Give.2.drop").collect();
    let judged = run_mutants(&subject, &mutants, &judging, &|_, _| {});
    assert_eq!(judged[0].as_ref().map(|judged| judged.fate), Some(Fate::Survives));
    let n_for_mutant = *asked.lock().expect("no panic");
    assert!(n_for_mutant * 4 < n_for_spec, "{n_for_mutant} of {n_for_spec}");
}

#[test]
fn early_exit_gives_the_same_outcomes_as_an_exhaustive_run() {
    let stop = Stop::default();
    let quick = judging(2, &stop);
    let exhaustive = MutationOptions { is_exhaustive: true, ..quick };
    let subject = prove_subject(lock(), &quick);
    let mutants = all(&subject);
    let [quick, exhaustive] = [quick, exhaustive].map(|judging| {
        let judged = run_mutants(&subject, &mutants, &judging, &|_, _| {});
        judged.into_iter().map(|judged| judged.expect("no interrupt").fate).collect::<Vec<Fate>>()
    });
    for ((mutant, quick), exhaustive) in mutants.iter().zip(quick).zip(exhaustive) {
        assert_eq!(quick, exhaustive, "{}", mutant.name);
    }
}

#[test]
fn an_interrupt_leaves_the_remaining_mutants_without_outcome() {
    let stop = Stop::default();
    let judging = judging(1, &stop);
    let subject = prove_subject(lock(), &judging);
    let mutants = all(&subject);
    let judged = run_mutants(&subject, &mutants, &judging, &|index, _| {
        if index == 1 {
            stop.set(Reason::Asked);
        }
    });
    assert_eq!(judged.iter().filter(|judged| judged.is_some()).count(), 2);
    let outcome = MutationResults { subject: &subject, mutants: mutants.into_iter().zip(judged).collect() };
    assert!(render_text(&outcome, 1).contains(" not run"));
}

/// Builds a module with one variable.
fn module(definitions: &str, theorem: &str) -> String {
    format!(
        "---- MODULE Example ----\nEXTENDS Integers\nCONSTANT N\nVARIABLE x\n{definitions}\n\
         Spec == Init /\\ [][Next]_x\n{theorem}\n====\n"
    )
}

fn outcome_of(text: &str, name: &str) -> Fate {
    let stop = Stop::default();
    let judging = judging(1, &stop);
    let subject = prove_subject(load_module("Example.pax", text), &judging);
    let Some(mutant) = subject.mutants.iter().find(|mutant| mutant.name == name) else {
        let names: Vec<&str> = subject.mutants.iter().map(|mutant| mutant.name.as_str()).collect();
        panic!("no `{name}` among {names:?}");
    };
    run_mutants(&subject, &[mutant], &judging, &|_, _| {}).remove(0).expect("no interrupt").fate
}

#[test]
fn a_needed_guard_is_killed_and_another_survives() {
    let text = module(
        "Init == x = 0\nNext == x < 10 /\\ x # 5 /\\ x' = x + 1",
        "THEOREM Inv == Spec => [](x \\in 0 .. 10)",
    );
    assert_eq!(outcome_of(&text, "Next.1.drop"), Fate::Undecided);
    assert_eq!(outcome_of(&text, "Next.2.drop"), Fate::Survives);
}

#[test]
fn a_mutant_that_disables_an_action_is_vacuous() {
    let text = module(
        "Init == x = 0\nNext == x >= 0 /\\ x' = x + 1",
        "THEOREM Inv == Spec => [](x \\in Int /\\ x >= 0)",
    );
    assert_eq!(outcome_of(&text, "Next.1.less"), Fate::Vacuous);
}

#[test]
fn stronger_actions_and_weaker_properties_are_implied_mutants() {
    let stop = Stop::default();
    let judging = judging(2, &stop);
    let subject = prove_subject(lock(), &judging);
    let is_implied = |name: &str| {
        let found = subject.mutants.iter().find(|mutant| mutant.name == name);
        found.unwrap_or_else(|| panic!("no `{name}`")).is_implied()
    };
    assert!(is_implied("Give.2.greater"));
    assert!(is_implied("Next.2.drop"));
    assert!(!is_implied("Give.2.drop"));
    assert!(!is_implied("Numbered.at-most"));
    let roles: Vec<Role> =
        Role::ALL.into_iter().filter(|role| subject.mutants.iter().any(|it| it.role == *role)).collect();
    let expected =
        [Role::Assumption, Role::Initial, Role::Action, Role::Invariant, Role::Lemma, Role::Property];
    assert_eq!(roles, expected);
}

#[test]
fn a_spec_that_is_not_proved_has_no_score() {
    let stop = Stop::default();
    let judging = judging(2, &stop);
    let text = module("Init == x = 0\nNext == x' = x + 1", "THEOREM Inv == Spec => [](x < 3)");
    let subject = prepare_target(Path::new("Example.pax"), load_module("Example.pax", &text), &judging)
        .expect("no files");
    assert!(!subject.is_proved());
}

#[test]
fn definitions_of_extended_modules_are_mutated_and_those_of_standard_ones_are_not() {
    let folder = PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join("mutants");
    std::fs::create_dir_all(&folder).expect("a folder for tests");
    std::fs::write(
        folder.join("Steps.pax"),
        "---- MODULE Steps ----\nEXTENDS Integers\nNear(a) == a + 1\nFar(a) == a + 2\n====\n",
    )
    .expect("a module");
    let text = "---- MODULE Example ----\nEXTENDS Steps, Sequences\nLEMMA Up == \\A n \\in Nat : Near(n) > n\n\
                LEMMA Also == \\A n \\in Nat : Near(n) > n /\\ Len(<<n>>) = 1\n====\n";
    let file = folder.join("Example.pax");
    std::fs::write(&file, text).expect("a module");
    let stop = Stop::default();
    let judging = judging(1, &stop);
    let subject = prepare_target(&file, load(&file, &[]).expect("files"), &judging).expect("no I/O errors");
    let definitions: Vec<&str> = subject.mutants.iter().map(|mutant| mutant.definition.as_str()).collect();
    assert!(definitions.contains(&"Near"), "{definitions:?}");
    assert!(definitions.iter().all(|name| ["Near", "Up", "Also"].contains(name)), "{definitions:?}");
}

/// Returns the name and change of each survivor that `docs/soundness/survivors.md` lists for a spec.
fn documented_survivors(spec: &str) -> Vec<(String, String)> {
    let page = read_file(&root().join("docs/soundness/survivors.md"));
    let names_spec = |heading: &str| heading.split(", ").any(|name| name == spec);
    let sections: Vec<&str> =
        page.split("\n## ").filter(|section| section.lines().next().is_some_and(names_spec)).collect();
    assert!(!sections.is_empty(), "no section on {spec}");

    let rows = sections.into_iter().flat_map(str::lines).filter(|line| line.starts_with("| `"));
    rows.map(|row| {
        let row = row.replace("\\|", "\u{1}");
        let cells: Vec<String> =
            row.trim_matches('|').split('|').map(|cell| cell.trim().replace('\u{1}', "|")).collect();
        let [name, change, why] = cells.as_slice() else {
            panic!("{spec}: expected a name, a change and a reason: {row}");
        };
        assert!(why.ends_with('.'), "{spec}: the reason must be a sentence: {row}");
        (name.trim_matches('`').to_owned(), change.clone())
    })
    .collect()
}

fn spec(name: &str, judging: &MutationOptions<'_>) -> MutationTarget {
    let file = root().join(format!("specs/{name}.pax"));
    prepare_target(&file, load(&file, &[]).expect("files"), judging).expect("no I/O errors")
}

#[test]
#[ignore = "long: repeats on larger specs what the other tests check"]
fn documented_survivors_exist() {
    let stop = Stop::default();
    let judging = judging(2, &stop);
    for name in ["paxos", "multipaxos", "multipaxos_preemption"] {
        let subject = spec(name, &judging);
        assert!(subject.is_proved(), "{name}");
        let describe = |mutant: &Mutant| (mutant.name.clone(), mutant.describe_change());
        let known: Vec<_> =
            subject.mutants.iter().filter(|mutant| !mutant.is_implied()).map(describe).collect();
        for row in documented_survivors(name) {
            assert!(known.contains(&row), "{name}: {row:?}");
        }
    }
}

/// Covers one action; `cargo xtask survivors` checks all mutants, using the executable.
#[test]
fn the_survivors_of_one_action_match_the_documentation() {
    let stop = Stop::default();
    let judging = judging(2, &stop);
    let subject = spec("paxos", &judging);
    let is_wanted = |definition: &str| definition == "Phase1b";
    let mutants: Vec<&Mutant> = subject
        .mutants
        .iter()
        .filter(|mutant| is_wanted(&mutant.definition) && !mutant.is_implied())
        .collect();
    let judged = run_mutants(&subject, &mutants, &judging, &|_, _| {});
    let survive: Vec<&str> = mutants
        .iter()
        .zip(&judged)
        .filter(|(_, judged)| judged.as_ref().is_some_and(|judged| judged.fate == Fate::Survives))
        .map(|(mutant, _)| mutant.name.as_str())
        .collect();
    let rows = documented_survivors("paxos");
    let listed: Vec<&str> =
        rows.iter().map(|(name, ..)| name.as_str()).filter(|name| name.starts_with("Phase1b.")).collect();
    assert_eq!(survive, listed);
}
