//! Checks that proved theorems are true in untyped TLA+: examples, the chapters of `soundness/`, and random
//! theorems and systems.
//!
//! `PAXPROVE_UNTYPED=N` runs the prover on N random theorems and N / 10 random systems, starting at the seed
//! `PAXPROVE_SEED`, and prints statistics.

use std::collections::BTreeMap;
use std::path::PathBuf;

use engine::verdict::Standing;
use tests::claims::{claims, module};
use tests::untyped::Untyped;
use tests::untyped::claims::{Claim, claim, instance, system};
use tests::untyped::leaks::leak;
use tests::{Setup, examples, files, prove, read, rendered, root, text};

/// Default numbers of random modules.
const N_CLAIMS: usize = 50;
const N_SYSTEMS: usize = 20;
const N_INSTANCES: usize = 10;
/// Two for each route.
const N_LEAKS: usize = 32;
const RLIMIT: u32 = 30_000;
/// Number of states in a behavior; the last one stutters forever.
const N_STATES: usize = 4;

/// Loads a module for untyped evaluation, with the sort assumptions that its report lists.
fn untyped(text: &str, folders: &[PathBuf]) -> Untyped {
    let front = read("Example.pax", text, folders);
    match &front.typed {
        Some(typed) => Untyped::with_sorts(text, typed, folders),
        None => Untyped::new(&front.ast, &front.library),
    }
}

/// Returns the names that follow `mark` in an example's comments.
fn named<'b>(block: &'b str, mark: &str) -> Vec<&'b str> {
    let lines = block.lines().filter_map(|line| line.strip_prefix("\\* ")?.strip_prefix(mark));
    lines.flat_map(|names| names.split(", ")).collect()
}

/// The untyped evaluator classifies the true and false examples correctly.
#[test]
fn examples_are_what_they_say() {
    let mut report = Vec::new();
    for block in examples(&text(&root().join("tests/untyped/examples.md"))) {
        // No implicit sort assumptions are added here.
        let front = read("Example.pax", &module(&block), &[]);
        let untyped = Untyped::new(&front.ast, &front.library);
        for (mark, is_false) in [("false: ", true), ("true: ", false)] {
            for theorem in named(&block, mark) {
                let look = untyped.look(theorem, 300, N_STATES, 1);
                if look.refutation.is_some() != is_false || look.n_told == 0 {
                    report.push(format!("{theorem} is {mark}{look:?}"));
                }
            }
        }
    }
    assert!(report.is_empty(), "{}", report.join("\n"));
}

/// No theorem that the soundness suite marks as proved has an untyped counterexample.
#[test]
fn chapters_prove_nothing_false() {
    let (mut n_looked, mut open, mut report) = (0, Vec::new(), Vec::new());
    for (chapter, path) in files(&root().join("tests/soundness"), "md") {
        for block in examples(&text(&path)) {
            let untyped = untyped(&module(&block), &[root().join("tests/soundness/modules")]);
            for theorem in claims(&block).proved {
                let look = untyped.look(&theorem, 8, N_STATES, 1);
                n_looked += 1;
                if look.n_told == 0 {
                    open.push(format!("{chapter}.{theorem}: {} models, {:?}", look.n_worlds, look.open));
                }
                if let Some(world) = look.refutation {
                    report.push(format!("{chapter}: {theorem} is false\n{block}\n{world}"));
                }
            }
        }
    }
    assert!(report.is_empty(), "{}", report.join("\n"));
    assert!(open.len() * 4 < n_looked, "{} of {n_looked} were not decided:\n{}", open.len(), open.join("\n"));
}

/// Statistics for random modules.
#[derive(Default)]
struct Tally {
    /// Number of modules with each outcome.
    ends: BTreeMap<&'static str, usize>,
    /// Theorems that are not proved and false.
    n_refuted: usize,
    /// Proved theorems that the evaluator decided in some model.
    n_told: usize,
    /// Theorems that are proved and false.
    failures: Vec<String>,
}

impl Tally {
    fn asked(&self) -> usize {
        ["proved", "not proved"].iter().filter_map(|end| self.ends.get(end)).sum()
    }

    /// Runs the prover on a module, unless it is false even with all sorts assumed, and checks the results
    /// with the evaluator.
    fn add(&mut self, claim: &Claim, seed: u64) {
        let end = self.end(claim, seed);
        *self.ends.entry(end).or_default() += 1;
    }

    fn end(&mut self, claim: &Claim, seed: u64) -> &'static str {
        // One in four such false modules is given to the prover anyway.
        let sorted = untyped(&claim.sorted, &[]).look("Goal", 30, N_STATES, seed);
        if sorted.refutation.is_some() && !seed.is_multiple_of(4) {
            return "false";
        }
        let setup = Setup { rlimit: Some(RLIMIT), n_workers: 1, ..Setup::default() };
        // Write the instantiated module to a folder on the search path.
        let beside = tempfile::tempdir().expect("a folder");
        if let Some(inner) = &claim.inner {
            std::fs::write(beside.path().join("Inner.tla"), inner).expect("a file");
        }
        let folders = [beside.path().to_owned()];
        let run = prove(read("Example.pax", &claim.text, &folders), &setup);
        let (Some(proof), Some(decomposition)) = (&run.proof, &run.front.decomposition) else {
            return "without sorts";
        };
        assert!(proof.verdicts.internal.is_empty(), "seed {seed}\n{}\n{}", claim.text, rendered(&run));
        let untyped = untyped(&claim.text, &folders);
        let mut is_proved = false;
        for (plan, verdict) in decomposition.tree.theorems.iter().zip(&proof.verdicts.theorems) {
            is_proved = verdict.standing == Standing::Proved;
            let n_worlds = if is_proved { 150 } else { 20 };
            let look = untyped.look(&plan.name, n_worlds, N_STATES, seed);
            self.n_told += usize::from(is_proved && look.n_told > 0);
            let Some(world) = look.refutation else { continue };
            if is_proved {
                let inner = claim.inner.as_deref().unwrap_or_default();
                let text = format!("{inner}{}{world}", claim.text);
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
fn check(make: fn(u64) -> Claim, n_usual: usize, share: usize) -> String {
    let number = |name: &str| std::env::var(name).ok().and_then(|n| n.parse::<u64>().ok());
    let wanted = number("PAXPROVE_UNTYPED").and_then(|wanted| usize::try_from(wanted).ok());
    let wanted = wanted.map_or(n_usual, |wanted| wanted / share);
    let first = number("PAXPROVE_SEED").unwrap_or(1);
    let mut tally = Tally::default();
    let mut seed = first;
    while tally.asked() < wanted {
        tally.add(&make(seed), seed);
        seed += 1;
    }
    let Tally { ends, n_refuted, n_told, failures } = &tally;
    let figures = format!(
        "seeds {first} to {}: {ends:?}; of the proved theorems, {n_told} were decided and {} are false; \
         {n_refuted} that are not proved are false",
        seed - 1,
        failures.len()
    );
    assert!(failures.is_empty(), "{}", failures.join("\n"));
    // Lower rates would mean that the test exercises too little.
    let n_proved = ends.get("proved").copied().unwrap_or_default();
    assert!(n_proved * 6 > tally.asked(), "too little is proved: {ends:?}");
    assert!(n_told * 2 > n_proved, "{n_told} of {n_proved} were decided");
    assert!(n_refuted * 8 > tally.asked() - n_proved, "too little is refuted: {n_refuted}, {ends:?}");
    figures
}

#[test]
fn claims_about_constants() {
    println!("{}", check(claim, N_CLAIMS, 1));
}

#[test]
fn systems() {
    println!("{}", check(system, N_SYSTEMS, 10));
}

#[test]
fn instances() {
    println!("{}", check(instance, N_INSTANCES, 20));
}

#[test]
fn undefined_terms() {
    println!("{}", check(leak, N_LEAKS, 5));
}
