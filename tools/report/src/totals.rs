//! Summary statistics of a module's proofs: obligation counts by proof method, and total cost.
//!
//! A theorem needs all of its attempted obligations except unused helper lemmas, which the prover generates.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use engine::driver::Proof;
use engine::driver::needed;
use engine::verdict::ObligationVerdict;
use lang::ids::Id;
use vcgen::obligation::{ClosingMethod, ObligationIdx};
use vcgen::print;

/// Summary statistics of a module's proofs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Totals {
    /// The obligations that the module's theorems need.
    pub needed: BTreeSet<ObligationIdx>,
    /// The number of needed obligations proved by each method.
    pub by_means: BTreeMap<ClosingMethod, usize>,
    /// Resource units spent on the needed obligations.
    pub rlimit: u64,
}

impl Totals {
    /// Computes the statistics of a proof.
    pub fn of(proof: &Proof) -> Self {
        let needed = needed(proof);
        let mut by_means: BTreeMap<ClosingMethod, usize> = BTreeMap::new();
        let mut rlimit = 0;
        for obligation_idx in &needed {
            if let Some(ObligationVerdict::Proved(means)) = proof.verdicts.obligations.get(obligation_idx) {
                *by_means.entry(*means).or_default() += 1;
            }
            rlimit += proof.attempts.get(obligation_idx).map_or(0, |attempt| attempt.rlimit);
        }
        Self { needed, by_means, rlimit }
    }

    /// The number of needed obligations that are proved.
    pub fn n_proved(&self) -> usize {
        self.by_means.values().sum()
    }

    /// Formats the count for each proof method.
    pub fn format_methods(&self) -> String {
        format_method_counts(&self.by_means)
    }

    /// The needed obligations that used the solver, most expensive first.
    pub fn costliest(&self, proof: &Proof) -> Vec<ObligationIdx> {
        let is_counted = |idx: &ObligationIdx| proof.attempts.get(idx).is_some_and(|it| it.rlimit > 0);
        let mut costliest: Vec<ObligationIdx> = self.needed.iter().copied().filter(is_counted).collect();
        costliest.sort_by_key(|idx| (Reverse(proof.attempts[idx].rlimit), idx.index()));
        costliest
    }
}

/// Formats the count for each proof method: `3 frame, 2 Z3`.
pub fn format_method_counts(by_means: &BTreeMap<ClosingMethod, usize>) -> String {
    if by_means.is_empty() {
        return "none".to_owned();
    }
    by_means.iter().map(|(means, n)| format!("{n} {}", print::means(*means))).collect::<Vec<_>>().join(", ")
}
