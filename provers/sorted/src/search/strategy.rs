//! The settings in which two searches of the sorted prover differ.

use std::time::Duration;

use problem::assumptions::Strength;
use vcgen::decompose::Extras;

pub use super::prover::solve::{Effort, Tactic};
use crate::answers::Judging;

/// The settings of one search. The command, the kind of module and the options choose them once.
#[derive(Clone, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "the settings are independent")]
pub struct Strategy {
    /// The theorems that are derived as written, in one batch with the full budget.
    pub first_pass: FirstPass,
    /// The effort for a new derivation that is expected to succeed.
    pub first_effort: Effort,
    /// The processor time of one solver call in each round, for a derivation that is likely to fail. A matching loop is
    /// slow to use up resource units.
    pub call_times: Option<[Duration; 3]>,
    /// The tactics with which an obligation may be retried, in their order.
    pub retries: Vec<Tactic>,
    /// What gets a counterexample at the end.
    pub explanation: Option<Explanation>,
    /// The optional outputs of decomposition.
    pub extras: Extras,
    /// The work that `--search` stands for.
    pub unit: Duration,
    /// The work for the sorted proofs of what the kernel has proved, while conjuncts are judged.
    pub definedness_work: Duration,
    /// The work of a model check that is repeated as a proof.
    pub model_check_work: Duration,
    /// The strongest implicit assumptions that a violation may lead to.
    pub strongest: Strength,
    /// Whether a theorem may be derived from its proof steps, or without an unproved theorem before it.
    pub varies_derivations: bool,
    /// Whether auxiliary invariants are proved.
    pub adds_invariants: bool,
    /// The options with which states are sampled for them.
    pub sampling: Option<infer::Options>,
    /// Whether the kernel's proofs count.
    pub may_prove_untyped: bool,
    /// Whether proofs of liveness are searched for.
    pub searches_liveness: bool,
    /// Whether a complete search of a model without parameters counts as a proof.
    pub proves_by_model_check: bool,
    /// Whether each theorem gets an [answer](crate::answers::Answer), and the result of each step is kept for the next run.
    pub gives_answers: bool,
    /// The options of that.
    pub judging: Judging,
    /// The names of the conjuncts that the module has saved. If they are judged, they are theorems instead.
    pub saved_conjuncts: Vec<String>,
}

/// Some theorems.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FirstPass {
    /// All of them.
    All,
    /// Those with a written proof, and those that are not selected and so have nothing to solve.
    WithProofs,
}

/// What gets a counterexample.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Explanation {
    /// Each obligation that is not proved.
    EachObligation,
    /// Each such theorem, within the share that the schedule keeps for that.
    EachTheorem,
}
