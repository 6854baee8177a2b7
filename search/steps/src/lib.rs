//! `steps`: has the kernel check the leaves of written proofs.
//!
//! ```text
//! leaf ─citations→ claims, definitions ─schemas→ obligation ─portfolio, kernel→ result
//! ```
//!
//! Only `search`'s copying of the kernel's results is trusted. The rest chooses hypotheses, instances and solver settings.
#![allow(clippy::wildcard_enum_match_arm, reason = "few operators matter for the choices")]

mod atoms;
mod citations;
mod portfolio;
mod recursion;
mod relevance;
mod schemas;
mod search;
mod selections;

use std::collections::{BTreeMap, BTreeSet};

use lang::resolved::proofs::{ClaimId, LeafId};
use lang::resolved::{DefId, Module};
use untyped::pool::Pool;

pub use self::atoms::ConnectedFirst;

/// What a search is to check.
pub struct Request<'a> {
    /// The module, resolved for [`lang::resolve::Purpose::Steps`].
    pub module: &'a Module,
    /// The leaves. Those of the theorems that they use are checked too, if the request `is_transitive`.
    pub leaves: &'a [LeafId],
    /// See `leaves`.
    pub is_transitive: bool,
    /// Leaves that are expected to fail, and get one brief attempt with all definitions.
    pub probes: &'a [LeafId],
    /// Whether a leaf that resists the first attempts has a counterexample, so that it needs no others.
    pub is_false: &'a (dyn Fn(LeafId) -> bool + Sync),
    /// Receives each of `leaves` once, when it is closed or the search ends, with whether it is closed and its cost.
    pub on_result: &'a (dyn Fn(LeafId, bool, u64) + Sync),
}

/// The result of a search.
#[derive(Debug, Default)]
pub struct Outcome {
    /// The leaves that it has attempted.
    pub leaves: BTreeMap<LeafId, LeafResult>,
    /// The claims that the kernel has proved, with all that they use.
    pub proved: BTreeSet<ClaimId>,
}

/// The result for one leaf.
#[derive(Clone, Debug, Default)]
pub struct LeafResult {
    /// If the kernel has closed it, the claims that it uses.
    pub used: Option<BTreeSet<ClaimId>>,
    /// The claims that it uses without citing them.
    pub missing_claims: BTreeSet<ClaimId>,
    /// The same for definitions.
    pub missing_defs: BTreeSet<DefId>,
    /// If it is open and has several parts, the branch and the conjunct of the first few that are not proved.
    pub open_parts: BTreeSet<[String; 2]>,
    /// What may have kept it open.
    pub obstacle: Option<String>,
    /// The resource units of all its attempts.
    pub rlimit: u64,
}

/// Checks leaves, on a thread whose end frees the kernel's terms. An error means that it cannot be started.
pub fn check(request: &Request<'_>, pool: &Pool) -> std::io::Result<Outcome> {
    std::thread::scope(|scope| {
        let thread = budget::threads::builder().spawn_scoped(scope, || search::run(request, pool))?;
        Ok(thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)))
    })
}
