//! The budget of the kernel when it runs by default: a share of `--search`, and twice the cost of the proof.
//!
//! It is counted in resource units, so that the same theorems are confirmed on every machine.

use audit::run::Run;
use budget::Work;
use sorted_prover::solving::Solving;
use untyped::pool::QUERY_COST;

/// The share, as a percentage. It lets a few hard goals have all attempts of the portfolio.
const SHARE: u32 = 70;
/// The kernel may spend this multiple of the proof's cost.
const FACTOR: u64 = 2;
/// The resource units that take as long as generating one obligation, and as inferring one conjunct.
const OBLIGATION_COST: u64 = 2_000;
const CONJUNCT_COST: u64 = 400_000;
/// A resource unit of the prover takes as long as this many of the kernel, whose queries use fewer theories.
const UNIT_COST: u64 = 2;

/// The budget for confirming a run, in resource units. It is not taken from the account of the search, since a proof
/// that is not confirmed does not count.
pub(super) fn default_budget(run: &Run, solving: &Solving<'_>) -> u64 {
    let least = Work::KernelUnit.units_in(crate::schedule::unit(solving) * SHARE / 100);
    let (Some(proof), Some(decomposition)) = (&run.proof, &run.decomposition) else { return least };
    let attempts = proof.attempts.values();
    let of_queries: u64 =
        attempts.map(|it| UNIT_COST * it.rlimit + QUERY_COST * it.n_stages as u64 + OBLIGATION_COST).sum();
    let of_goals: u64 =
        proof.verdicts.kernel.goals.iter().map(|it| UNIT_COST * it.goal.rlimit + OBLIGATION_COST).sum();
    let of_imports: u64 =
        proof.imports.values().map(|it| UNIT_COST * it.rlimit + QUERY_COST * it.n_obligations as u64).sum();
    let n_inferred: usize = decomposition.tree.generated_invariants.iter().map(|it| it.conjuncts.len()).sum();

    least + FACTOR * (of_queries + of_goals + of_imports + CONJUNCT_COST * n_inferred as u64)
}
