//! The kernel, the independent proof checker: random theorems, its axioms, and certificates of real proofs, both
//! intact and tampered with. `examples/kernel.rs` has its rules on true theorems and false twins.
//!
//! `PAXPROVE_KERNEL=N` tries N random modules in place of a sample.

mod axioms;
mod certificates;
mod clauses;
mod handover;
mod search;
mod steps;
mod typing;

use tests::kernel::{confirmed, example, proved, usual_pool};
use tests::untyped::{Untyped, claims as random};

/// The number of random modules, if `PAXPROVE_KERNEL` requests the long run.
fn long_run() -> Option<u64> {
    std::env::var("PAXPROVE_KERNEL").ok().map(|n| n.parse().expect("a number"))
}

#[test]
fn random_theorems_that_are_confirmed_have_no_counterexample() {
    let n_modules = long_run().unwrap_or(60);
    let mut n_confirmed = 0;
    for seed in 0..n_modules {
        let claim = if seed % 3 == 0 { random::system(seed) } else { random::constant_theorem(seed) };
        let decomposed = example(&claim.text);
        if confirmed(&decomposed.problem, "").contains("Goal")
            || proved(&decomposed.problem, &usual_pool()).contains("Goal")
        {
            n_confirmed += 1;
            let look = Untyped::new(&decomposed.problem.ast, &decomposed.problem.library)
                .find_counterexample("Goal", 200, 4, seed);
            assert_eq!(look.refutation, None, "{}", claim.text);
        }
    }
    assert!(n_confirmed > n_modules / 12, "only {n_confirmed} of {n_modules} are confirmed");
}
