//! Random specs: nothing may be proved that the evaluator finds false in some small state or step.
//!
//! `PAXPROVE_DIFFERENTIAL=N` generates specs until N obligations have been attempted, and prints statistics.

use std::fmt::Write as _;

use audit::run::Run;
use audit::statuses::ObligationVerdict;
use tests::cross_check::{CrossCheckStats, SampleSizes, cross_check, never_false};
use tests::random_specs::spec;
use tests::{Setup, prove, read};
use vcgen::obligation::ClosingMethod;

/// Default number of specs.
const N_SPECS: u64 = 8;
const RLIMIT: u32 = 40_000;
const EFFORT: SampleSizes = SampleSizes { instances: 3, states: 150, reached: 40 };

/// Generates the spec of a seed and runs the prover on it.
fn prove_spec(seed: u64) -> (String, Run) {
    let spec = spec(seed);
    // Drop the conjuncts that are false in a reachable state, keeping one only occasionally: an unsatisfiable
    // invariant would make every step obligation vacuously true.
    let (probe, names) = spec.operators();
    let decomposed = read("Example.pax", &probe, &[]);
    let module =
        decomposed.problem.typed.as_ref().unwrap_or_else(|| panic!("seed {seed}: no sorts\n{probe}"));
    let true_ones = never_false(module, &names, seed, EFFORT);
    let is_kept = |position: usize| {
        true_ones.contains(&names[position])
            || (seed.is_multiple_of(3) && u64::try_from(position) == Ok(seed % 7))
    };
    let conjuncts = spec.conjuncts.iter().enumerate().filter(|(position, _)| is_kept(*position));
    let kept: Vec<String> = conjuncts.map(|(_, conjunct)| conjunct.clone()).take(4).collect();
    let text = spec.text(&kept);
    let run = prove(
        read("Example.pax", &text, &[]),
        &Setup { rlimit: Some(RLIMIT), n_workers: 1, ..Setup::default() },
    );
    assert!(!run.problem.has_errors(), "seed {seed}\n{text}\n{}", tests::render_run(&run));
    (text, run)
}

/// Cross-checks the prover's results for one spec with the evaluator.
fn cross_check_spec(seed: u64) -> CrossCheckStats {
    let (text, run) = prove_spec(seed);
    let mut tally = cross_check(&run, seed, EFFORT);
    for failure in &mut tally.failures {
        let _ = write!(failure, "\nseed {seed}\n{text}");
    }
    tally
}

#[test]
fn proved_claims_of_random_specs_hold_in_small_states() {
    let wanted = std::env::var("PAXPROVE_DIFFERENTIAL").ok().and_then(|n| n.parse::<usize>().ok());
    let first = std::env::var("PAXPROVE_SEED").ok().and_then(|n| n.parse::<u64>().ok()).unwrap_or(1);
    let mut all = CrossCheckStats::default();
    let mut n_specs = 0;
    for seed in first.. {
        let is_done = match wanted {
            Some(wanted) => all.obligations() >= wanted,
            None => n_specs >= N_SPECS,
        };
        if is_done {
            break;
        }
        n_specs += 1;
        all.add(cross_check_spec(seed));
        if wanted.is_some() && n_specs % 10 == 0 {
            println!("{}", format_statistics(n_specs, &all));
        }
    }
    println!("{}", format_statistics(n_specs, &all));
    assert!(all.failures.is_empty(), "{}", all.failures.join("\n\n"));
    // Lower rates would mean that the test exercises too little.
    let n_proved: usize = all.proved.values().sum();
    assert!(n_proved * 4 > all.obligations(), "too little is proved: {all:?}");
    assert!(all.open_claims[1] * 8 > all.open_claims[0], "too little is refuted: {all:?}");
}

/// The cross-check detects a prover that reports every obligation as proved.
#[test]
fn an_unsound_prover_is_detected() {
    let mut n_found = 0;
    for seed in 1..=N_SPECS {
        let (_, mut run) = prove_spec(seed);
        let proof = run.proof.as_mut().expect("a proof attempt");
        for verdict in proof.verdicts.obligations.values_mut() {
            *verdict = ObligationVerdict::Proved(ClosingMethod::Z3);
        }
        n_found += usize::from(!cross_check(&run, seed, EFFORT).failures.is_empty());
    }
    assert!(n_found * 4 > usize::try_from(N_SPECS).expect("small"), "{n_found} of {N_SPECS}");
}

fn format_statistics(n_specs: u64, tally: &CrossCheckStats) -> String {
    let means: Vec<String> = tally.proved.iter().map(|(means, n)| format!("{n} by {means}")).collect();
    format!(
        "{n_specs} specs, {} obligations: {} proved ({}), {} not; {} theorems proved, {} not\n\
         {} claims with {} obligations proved, {} never exercised; {} checks in {} states and {} steps\n\
         {} claims not proved, {} of them refuted; {} failures",
        tally.obligations(),
        tally.proved.values().sum::<usize>(),
        means.join(", "),
        tally.not_proved,
        tally.theorems[0],
        tally.theorems[1],
        tally.claims,
        tally.checked,
        tally.never_exercised,
        tally.n_exercised,
        tally.states,
        tally.steps,
        tally.open_claims[0],
        tally.open_claims[1],
        tally.failures.len(),
    )
}
