//! `untyped`: searches for inductive proofs in the kernel's untyped encoding, which needs neither sorts nor
//! well-definedness.
//!
//! ```text
//! source ─types, clauses→ formulas ─samples→ candidates ─search or table, kernel→ proofs, or open cells
//! ```
//!
//! Only [`pool`], which passes queries to the solver, and `outcome`, which copies the kernel's results, are trusted.
//! The rest proposes conjuncts and attempts.
#![allow(clippy::wildcard_enum_match_arm, reason = "a term without a rule has an unknown type and no text")]

mod assumptions;
mod candidates;
pub mod citations;
mod clauses;
pub mod inductive_subset;
mod laws;
mod names;
mod outcome;
pub mod pool;
mod preconditions;
mod proposals;
pub mod recursion;
mod samples;
mod search;
mod selection;
mod supports;
pub mod symbols;
pub mod table;
mod text;
mod thresholds;
pub mod triggers;
mod types;

use std::collections::BTreeSet;

use kernel::Source;
use kernel::check::{Checker, Kernel};

pub use self::outcome::{Failure, Lemma, Outcome, Proof, ProvedGoal};
use self::pool::Pool;
pub use self::proposals::{TypeFormulas, proposed_types, well_defined_types};
pub use self::samples::Samples;
pub use self::selection::Effort;
pub use self::supports::{Answerer, Support, SupportQuestion, Supports};
use self::table::{Filling, Reach};
use self::triggers::Selective;

/// What a search is to prove, and from what.
pub struct Request<'a> {
    /// The module.
    pub source: &'a Source,
    /// The names of the theorems. Those with the premises of the first are proved together; the others are ignored.
    pub theorems: &'a [String],
    /// The theorems whose conjuncts are candidates, in their order.
    pub related: &'a [String],
    /// The names of the module's assumptions that a proof may use.
    pub facts: &'a BTreeSet<String>,
    /// Further assumptions about constants, the weakest first.
    pub assumptions: &'a [String],
    /// The names of the conjuncts that the author has given. They are attempted like theorems, but get no result.
    pub stated: &'a [String],
    /// State predicates that may be invariants.
    pub conjectures: &'a [String],
    /// The conjuncts of earlier proofs. The goals of each get the hypotheses that they have used.
    pub lemmas: &'a [Lemma],
    /// Whether the search proposes invariants itself.
    pub may_propose: bool,
    /// Reachable states of some instances, the most typical first. Without any, only types are proposed.
    pub samples: &'a [&'a dyn Samples],
    /// The last pass.
    pub effort: Effort,
    /// If the stated conjuncts are meant to be inductive, how far their [table] is filled. That takes the place of the passes.
    pub table: Option<Filling<'a>>,
    /// Says which of them a hard goal needs.
    pub supports: Option<&'a dyn Supports>,
    /// Is called with the name of each theorem as soon as it is proved.
    pub on_proof: &'a (dyn Fn(&str) + Sync),
}

/// Proves as many of the theorems as the pool's budget allows. An error says why the kernel cannot read the module.
pub fn prove(request: &Request<'_>, pool: &Pool) -> Result<Outcome, String> {
    let (mut proposals, laws) = match request.table {
        Some(filling) if filling.reach == Reach::Kept => (Vec::new(), filling.kept_laws()),
        Some(_) | None => proposals::propose(request, pool)?,
    };
    proposals.extend(request.table.iter().flat_map(Filling::kept_conjuncts));
    let mut formulas: Vec<String> = proposals.iter().map(|it| it.text.clone()).collect();
    formulas.extend_from_slice(request.stated);
    formulas.extend(laws.iter().flat_map(|it| it.formulas.clone()));
    if !request.samples.is_empty() || request.supports.is_some() || request.table.is_some() {
        formulas.extend(names::declared(request.source));
    }

    with_checker(request.source, request.assumptions.to_vec(), formulas, pool, &|checker| {
        search::run(checker, request, &proposals, &laws, pool)
    })
}

/// Runs the kernel on the module with some assumptions and formulas, except those that have errors.
fn with_checker<T: Send>(
    source: &Source,
    mut assumptions: Vec<String>,
    mut formulas: Vec<String>,
    pool: &Pool,
    run: &(dyn Fn(&mut Checker<'_>) -> Result<T, String> + Sync),
) -> Result<T, String> {
    let module = &source.root.name.text;
    loop {
        let mut result = None;
        let mut kernel =
            Kernel::new(source, [(module.clone(), assumptions.clone())].into(), pool, &Selective);
        match kernel.module(module, &formulas, &mut |checker| result = Some(run(checker))) {
            Ok(_) => return result.expect("a module that is loaded is checked"),
            Err(error) if error.formulas.is_empty() => return Err(error.message),
            Err(error) => {
                tracing::debug!("left out: {}", error.message);
                assumptions.retain(|it| !error.formulas.contains(it));
                formulas.retain(|it| !error.formulas.contains(it));
            }
        }
    }
}
