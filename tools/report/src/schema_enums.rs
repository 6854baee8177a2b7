//! The enumerated values of the machine-readable reports, as their JSON schemas list them.
//!
//! Invariant: reports contain only listed values; tests validate reports against the schema.

use serde_json::{Value, json};

/// Severities of a diagnostic.
pub const SEVERITIES: &[&str] = &["error", "warning", "note"];
/// Statuses of a theorem.
pub const THEOREM_STATUSES: &[&str] = &[
    "proved",
    "unconfirmed",
    "partial",
    "refuted",
    "failed",
    "no-proof",
    "blocked",
    "assumed",
    "vacuous",
    "not-selected",
];
/// Kinds of obligation. `continuity` is a generated lemma that a step keeps a predicate true, or keeps it
/// false.
pub const KINDS: &[&str] = &[
    "initiation",
    "consecution",
    "simulation",
    "continuity",
    "implication",
    "induction",
    "termination",
    "vacuity",
];
/// Verdicts of an obligation.
pub const VERDICTS: &[&str] =
    &["proved", "blocked", "refuted", "possible-counterexample", "undecided", "failed"];
/// Reasons why an obligation is undecided.
pub const REASONS: &[&str] =
    &["resource-limit", "timeout", "memory", "gave-up", "interrupted", "solver-died"];
/// Methods by which an obligation is proved. `frame` means that the action changes nothing that the goal
/// reads, and `increment` that the goal is about the existing elements of a growing set.
pub const PROOF_METHODS: &[&str] = &["frame", "increment", "rewriting", "Z3"];
/// Verdicts of a vacuity check.
pub const VACUITY: &[&str] = &["no-contradiction-found", "contradictory", "not-checked", "not-selected"];
/// Results of rechecking obligations that were proved without the solver. `confirmed-of-old` covers only the
/// existing elements of a set that the step extends.
pub const RECHECK_RESULTS: &[&str] =
    &["confirmed", "confirmed-of-old", "not-confirmed", "disagreement", "failed"];
/// Results of the reachability search for a counterexample. `never` means that its state is unreachable in the
/// finite instance, and `not-met` that the search ran out of budget.
pub const REACHABILITY_RESULTS: &[&str] = &["violated", "reached", "never", "not-met", "unknown"];

/// Results of a check of `paxprove vacuity`. The first three find no vacuity: by a witness, by a proof, or within
/// the budget. `found` means vacuous, `found-already` the same for a cause that is reported elsewhere, and
/// `not-settled` inconclusive.
pub const VACUITY_RESULTS: &[&str] =
    &["witnessed", "fine", "none-found", "found", "found-already", "not-settled"];
/// Results of a cross-check with a second solver.
pub const CROSS_CHECK_RESULTS: &[&str] = &["agreed", "gave-up", "disagreed", "stopped"];
/// Ways in which a state-space search ends. `walked` means that all random walks were completed.
pub const SEARCH_ENDS: &[&str] = &["exhausted", "walked", "limited", "violated", "failed"];
/// Limits that can stop a state-space search early.
pub const LIMITS: &[&str] = &["states", "depth", "time", "memory", "interrupted"];

/// The given values and `null`, as the `enum` list of a schema.
pub fn nullable_enum(words: &[&str]) -> Value {
    words.iter().map(|word| json!(word)).chain([Value::Null]).collect()
}
