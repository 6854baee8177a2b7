//! Checks that proved theorems are true in untyped TLA+: random theorems and systems.
//!
//! `PAXPROVE_UNTYPED=N` runs the prover on N random theorems and N / 10 random systems, starting at the seed
//! `PAXPROVE_SEED`, and prints statistics.

use std::collections::BTreeMap;

use tests::untyped::claims::{RandomModule, constant_theorem, instance, system, with_unions};
use tests::untyped::leaks::leak;
use tests::{Setup, load_untyped, prove, read, render_run};
use verdict::theorem::TheoremStatus;

/// Default numbers of random modules.
const N_THEOREMS: usize = 50;
const N_SYSTEMS: usize = 20;
const N_INSTANCES: usize = 10;
const N_WITH_UNIONS: usize = 30;
/// The number of random modules with undefined terms: two for each entry of `ROUTES` in `leaks.rs`.
const N_UNDEFINED_TERMS: usize = 32;
const RLIMIT: u32 = 30_000;
/// Number of states in a behavior; the last one stutters forever.
const N_STATES: usize = 4;

/// Statistics for random modules.
#[derive(Default)]
struct RandomStats {
    /// Number of modules with each outcome.
    outcomes: BTreeMap<&'static str, usize>,
    /// Theorems that are not proved and false.
    n_refuted: usize,
    /// Proved theorems that the evaluator decided in some model.
    n_decided: usize,
    /// Theorems that are proved and false.
    failures: Vec<String>,
}

impl RandomStats {
    fn n_attempted(&self) -> usize {
        ["proved", "not proved"].iter().filter_map(|end| self.outcomes.get(end)).sum()
    }

    /// Runs the prover on a module, unless it is false even with all sorts assumed, and checks the results
    /// with the evaluator.
    fn add(&mut self, claim: &RandomModule, seed: u64) {
        let end = self.check_module(claim, seed);
        *self.outcomes.entry(end).or_default() += 1;
    }

    fn check_module(&mut self, claim: &RandomModule, seed: u64) -> &'static str {
        // One in four such false modules is given to the prover anyway.
        let sorted = load_untyped(&claim.sorted, &[]).find_counterexample("Goal", 30, N_STATES, seed);
        if sorted.refutation.is_some() && !seed.is_multiple_of(4) {
            return "false";
        }
        let setup = Setup { rlimit: Some(RLIMIT), n_workers: 1, ..Setup::default() };
        // Write the instantiated module to a folder on the search path.
        let library_folder = tempfile::tempdir().expect("a folder");
        if let Some(inner) = &claim.inner {
            std::fs::write(library_folder.path().join("Inner.tla"), inner).expect("a file");
        }
        let folders = [library_folder.path().to_owned()];
        let run = prove(read("Example.pax", &claim.text, &folders), &setup);
        let (Some(proof), Some(decomposition)) = (&run.proof, &run.decomposition) else {
            return "without sorts";
        };
        assert!(proof.verdicts.internal.is_empty(), "seed {seed}\n{}\n{}", claim.text, render_run(&run));
        let untyped = load_untyped(&claim.text, &folders);
        let mut is_proved = false;
        for (plan, verdict) in decomposition.tree.theorems.iter().zip(&proof.verdicts.theorems) {
            is_proved = verdict.status == TheoremStatus::Proved;
            let n_models = if is_proved { 150 } else { 20 };
            let search = untyped.find_counterexample(&plan.name, n_models, N_STATES, seed);
            self.n_decided += usize::from(is_proved && search.n_decided > 0);
            let Some(model) = search.refutation else { continue };
            if is_proved {
                let inner = claim.inner.as_deref().unwrap_or_default();
                let text = format!("{inner}{}{model}", claim.text);
                self.failures
                    .push(format!("seed {seed}: `{}` is proved, and false in TLA+\n{text}", plan.name));
            } else {
                self.n_refuted += 1;
            }
        }
        if is_proved { "proved" } else { "not proved" }
    }
}

/// Checks random modules until the prover has run on the requested number, and returns statistics.
fn check(make: fn(u64) -> RandomModule, n_usual: usize, share: usize) -> String {
    let number = |name: &str| std::env::var(name).ok().and_then(|n| n.parse::<u64>().ok());
    let wanted = number("PAXPROVE_UNTYPED").and_then(|wanted| usize::try_from(wanted).ok());
    let wanted = wanted.map_or(n_usual, |wanted| wanted / share);
    let first = number("PAXPROVE_SEED").unwrap_or(1);
    let mut tally = RandomStats::default();
    let mut seed = first;
    while tally.n_attempted() < wanted {
        tally.add(&make(seed), seed);
        seed += 1;
    }
    let RandomStats { outcomes: ends, n_refuted, n_decided: n_told, failures } = &tally;
    let statistics = format!(
        "seeds {first} to {}: {ends:?}; of the proved theorems, {n_told} were decided and {} are false; \
         {n_refuted} that are not proved are false",
        seed - 1,
        failures.len()
    );
    assert!(failures.is_empty(), "{}", failures.join("\n"));
    // Lower rates would mean that the test exercises too little.
    let n_proved = ends.get("proved").copied().unwrap_or_default();
    assert!(n_proved * 6 > tally.n_attempted(), "too little is proved: {ends:?}");
    assert!(n_told * 2 > n_proved, "{n_told} of {n_proved} were decided");
    assert!(n_refuted * 8 > tally.n_attempted() - n_proved, "too little is refuted: {n_refuted}, {ends:?}");
    statistics
}

#[test]
fn theorems_about_constants() {
    println!("{}", check(constant_theorem, N_THEOREMS, 1));
}

#[test]
fn systems() {
    println!("{}", check(system, N_SYSTEMS, 10));
}

#[test]
#[ignore = "ci: more random cases of the kind that the other tests here have"]
fn instances() {
    println!("{}", check(instance, N_INSTANCES, 20));
}

#[test]
#[ignore = "ci: more random cases of the kind that the other tests here have"]
fn unions() {
    println!("{}", check(with_unions, N_WITH_UNIONS, 1));
}

#[test]
fn undefined_terms() {
    println!("{}", check(leak, N_UNDEFINED_TERMS, 5));
}
