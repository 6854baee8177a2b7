//! What is proved is true in TLA+ as it is defined, without sorts: examples, the chapters of `soundness/`, and random
//! claims and systems.
//!
//! `PAXPROVE_UNTYPED=N` puts N random claims and N / 10 random systems to the prover, from the seed `PAXPROVE_SEED` on,
//! and prints figures.

use std::collections::BTreeMap;
use std::path::PathBuf;

use engine::verdict::Standing;
use tests::claims::{claims, module};
use tests::untyped::Untyped;
use tests::untyped::claims::{Claim, claim, instance, system};
use tests::untyped::leaks::leak;
use tests::{Setup, examples, files, prove, read, rendered, root, text};

/// Claims and systems of a usual run.
const N_CLAIMS: usize = 50;
const N_SYSTEMS: usize = 20;
const N_INSTANCES: usize = 10;
/// Two for each route.
const N_LEAKS: usize = 32;
const RLIMIT: u32 = 30_000;
/// How many states a behaviour has, after which nothing changes.
const N_STATES: usize = 4;

/// A module, with the sorts that reports list as assumed.
fn untyped(text: &str, folders: &[PathBuf]) -> Untyped {
    let front = read("Example.pax", text, folders);
    match &front.typed {
        Some(typed) => Untyped::with_sorts(text, typed, folders),
        None => Untyped::new(&front.ast, &front.library),
    }
}

/// The names after a mark in an example's comments.
fn named<'b>(block: &'b str, mark: &str) -> Vec<&'b str> {
    let lines = block.lines().filter_map(|line| line.strip_prefix("\\* ")?.strip_prefix(mark));
    lines.flat_map(|names| names.split(", ")).collect()
}

/// The evaluator knows what is true and what is false.
#[test]
fn examples_are_what_they_say() {
    let mut report = Vec::new();
    for block in examples(&text(&root().join("tests/untyped/examples.md"))) {
        // Nothing is assumed here beside what the module says.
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

/// What the chapters call proved is not false.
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
    assert!(open.len() * 4 < n_looked, "{} of {n_looked} have no answer:\n{}", open.len(), open.join("\n"));
}

/// What came of random modules.
#[derive(Default)]
struct Tally {
    /// How many came to which end.
    ends: BTreeMap<&'static str, usize>,
    /// Theorems that are not proved and false.
    n_refuted: usize,
    /// Theorems that are proved and of which the evaluator has an answer.
    n_told: usize,
    /// Theorems that are proved and false.
    failures: Vec<String>,
}

impl Tally {
    fn asked(&self) -> usize {
        ["proved", "not proved"].iter().filter_map(|end| self.ends.get(end)).sum()
    }

    /// Puts a module to the prover, unless no reading of it can be true, and what is proved to the evaluator.
    fn add(&mut self, claim: &Claim, seed: u64) {
        let end = self.end(claim, seed);
        *self.ends.entry(end).or_default() += 1;
    }

    fn end(&mut self, claim: &Claim, seed: u64) -> &'static str {
        // One in four is put to the prover though it is false, whatever the sorts are.
        let sorted = untyped(&claim.sorted, &[]).look("Goal", 30, N_STATES, seed);
        if sorted.refutation.is_some() && !seed.is_multiple_of(4) {
            return "false";
        }
        let setup = Setup { rlimit: Some(RLIMIT), n_workers: 1, ..Setup::default() };
        // What it instantiates lies in a folder beside it.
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

/// Puts random modules to the prover until it was asked about so many; gives figures.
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
        "seeds {first} to {}: {ends:?}; of what is proved, {n_told} have an answer, and {} are false; \
         {n_refuted} that are not proved are false",
        seed - 1,
        failures.len()
    );
    assert!(failures.is_empty(), "{}", failures.join("\n"));
    // Less would mean that nothing much is tried.
    let n_proved = ends.get("proved").copied().unwrap_or_default();
    assert!(n_proved * 6 > tally.asked(), "too little is proved: {ends:?}");
    assert!(n_told * 2 > n_proved, "{n_told} of {n_proved} have an answer");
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
