//! Checks the written proofs of a module, and gives each leaf an answer.
//!
//! The module is read as it is written, without the replacements of a configuration. The kernel goes first (the crate `steps`).
//! The sorted prover then finds counterexamples, and proves some of the remaining leaves, which are not confirmed.

mod messages;
pub mod one_file;
mod replacements;
mod sorted;
mod theorems;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, OnceLock, PoisonError};
use std::time::{Duration, Instant};

use anyhow::Result;
use budget::{Budget, Work};
use kernel::Solver as _;
use lang::ast::{self, ProofKind, UnitKind};
use lang::diag::{Checked, Diagnostic};
use lang::ids::Id;
use lang::resolve::{Options, Purpose, UnparsedNames, resolve_with};
use lang::resolved::proofs::{Citations, ClaimId, Leaf, LeafId, LeafKind, Place};
use lang::resolved::{Expr, ExprKind, Level, Module};
use lang::source::Span;
use solver::backend::{Limits, UnknownReason};
use solver::discharge::{self, NotProved};
use steps::{LeafResult, Outcome, Request};
use untyped::pool::Pool;

pub use self::messages::FAILURE_CODES;
pub(crate) use self::replacements::Replaced;
pub(crate) use self::theorems::TheoremProof;
use crate::attempt::Solving;
use crate::cache::Cache;
use crate::driver::Front;
use crate::event::{Event, QueryDone};
use crate::select::Selection;

/// The processor time of one query. A matching loop is slow to use up resource units.
const CALL_TIME: Duration = Duration::from_secs(5);
/// How often the results of a running check are written to the cache.
const STORING_INTERVAL: Duration = Duration::from_secs(10);
/// The reason of a leaf that the run has not reached.
const NOT_TRIED: &str = "it was not tried, because the run reached a limit first";

/// How written proofs are checked.
#[derive(Clone, Copy, Debug, Default)]
pub struct StepOptions {
    /// Whether a theorem with a written proof gets no other.
    pub is_required: bool,
    /// Whether no cached result is trusted.
    pub is_uncached: bool,
}

/// The results for the written proofs of a module.
#[derive(Debug, Default)]
pub struct CheckedProofs {
    /// The leaves that the user has written, in order.
    pub leaves: Vec<CheckedLeaf>,
    pub(crate) warnings: Vec<Diagnostic>,
    /// None if the module has errors.
    results: Option<ClaimResults>,
    /// See [`StepOptions::is_required`].
    is_required: bool,
    /// The error that the module's assumptions contradict each other.
    pub(crate) contradiction: Option<Diagnostic>,
}

/// The results in terms of the module as it is written, which is the same for all families.
#[derive(Debug)]
struct ClaimResults {
    module: Module,
    outcome: Outcome,
    answers: BTreeMap<LeafId, CheckedLeaf>,
}

/// The written proof of each theorem, by its position among the facts of one typed module. It is filled on demand.
#[derive(Debug, Default)]
pub struct WrittenTheorems(OnceLock<BTreeMap<usize, TheoremProof>>);

/// A leaf of a written proof.
#[derive(Clone, Debug)]
pub struct CheckedLeaf {
    /// The name of its theorem.
    pub theorem: String,
    /// The names of the steps around it, as in `<1>2.<2>QED`; empty for a theorem without steps.
    pub path: String,
    /// Its statement.
    pub span: Span,
    /// Whether it is a formula after `BY`, `USE`, `HAVE`, `TAKE` or `WITNESS`.
    pub is_condition: bool,
    /// The result.
    pub answer: LeafAnswer,
    /// The resource units of the kernel's attempts.
    pub rlimit: u64,
}

/// The result for a leaf. It may use steps that are not proved.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LeafAnswer {
    /// The kernel has proved it.
    Proved,
    /// The kernel has proved it with these further citations, as they would follow `BY`.
    LacksCitation(String),
    /// Only the sorted prover has proved it.
    Unconfirmed,
    /// These values satisfy all assumptions around it, but not the goal.
    False(Vec<String>),
    /// Neither a proof nor a counterexample was found, perhaps for this reason.
    Undecided(Option<String>),
    /// Its proof is `OMITTED`.
    Omitted,
}

impl LeafAnswer {
    /// The name in reports.
    pub fn name(&self) -> &'static str {
        match self {
            Self::Proved => "proved",
            Self::LacksCitation(_) => "lacks-citation",
            Self::Unconfirmed => "unconfirmed",
            Self::False(_) => "false",
            Self::Undecided(_) => "undecided",
            Self::Omitted => "omitted",
        }
    }

    /// Whether the leaf follows from the steps before it.
    pub fn holds(&self) -> bool {
        matches!(self, Self::Proved | Self::LacksCitation(_) | Self::Unconfirmed)
    }
}

/// The user's modules.
fn own_modules<'a>(
    root: &'a ast::Module,
    library: &'a [ast::Module],
) -> impl Iterator<Item = &'a ast::Module> {
    [root].into_iter().chain(library.iter().filter(|it| !it.standard))
}

fn proofs_of(module: &ast::Module) -> impl Iterator<Item = &ProofKind> {
    module.units.iter().filter_map(|it| {
        if let UnitKind::Theorem(theorem) = &it.kind { Some(&theorem.proof.kind) } else { None }
    })
}

/// Whether the user has written a proof of any form.
pub fn has_proofs(root: &ast::Module, library: &[ast::Module]) -> bool {
    // A formula after `USE` is a goal too.
    let is_use = |unit: &ast::Unit| matches!(&unit.kind, UnitKind::Use(used) if !used.hide && !used.citations.facts.is_empty());
    own_modules(root, library).any(|module| {
        module.units.iter().any(is_use)
            || proofs_of(module).any(|proof| !matches!(proof, ProofKind::None | ProofKind::Omitted))
    })
}

/// Whether the proofs are meant to be complete. Without steps or the module `TLAPS`, a `BY` may be only a hint.
pub fn has_complete_proofs(Front { ast, library, .. }: &Front) -> bool {
    own_modules(ast, library).any(|module| {
        proofs_of(module).any(|it| matches!(it, ProofKind::Structured(_)))
            || (module.extends.iter().any(|it| it.text == "TLAPS") && has_proofs(module, &[]))
    })
}

/// Checks the proofs of the theorems at some positions among the facts, and of those that they use.
pub fn check(
    front: &Front,
    wanted: &BTreeSet<usize>,
    selection: &Selection,
    solving: &Solving<'_>,
) -> Result<CheckedProofs> {
    check_within(front, wanted, selection, Budget::UNLIMITED, solving)
}

/// [`check`] within a budget. Cached results cost nothing, so a later run goes on where this one has stopped.
pub(crate) fn check_within(
    front: &Front,
    wanted: &BTreeSet<usize>,
    selection: &Selection,
    budget: Budget,
    solving: &Solving<'_>,
) -> Result<CheckedProofs> {
    let resolved = resolve_steps(front);
    if resolved.has_errors() {
        return Ok(CheckedProofs {
            warnings: resolved.diagnostics.iter().map(messages::invalid).collect(),
            ..CheckedProofs::default()
        });
    }

    let module = resolved.value;
    let facts = theorems::facts_of_claims(front, &module);
    let is_wanted = |leaf: &Leaf| {
        let theorem = &module.proofs.claims[leaf.theorem];
        match facts.get(&leaf.theorem) {
            Some(fact) => wanted.contains(fact),
            None if !selection.globs().is_empty() || !theorems::is_users(front, theorem) => false,
            // Otherwise the proofs of an instantiated module are checked only as far as others use them.
            None if theorem.place == Place::Instance => solving.steps.is_required && leaf.is_written(),
            None => true,
        }
    };
    let leaves = module
        .proofs
        .leaves
        .iter_enumerated()
        .filter(|(id, it)| is_wanted(it) && selection.has_in_shard(id.index()));
    let leaves: Vec<LeafId> = leaves.map(|(id, _)| id).collect();
    let (results, contradiction) =
        check_leaves(front, module, &leaves, !selection.is_sharded(), budget, solving)?;

    // A theorem without a proof has a verdict of its own, and a hint need not be a proof.
    let mut answers = results.answers.clone();
    answers.retain(|id, it| {
        let leaf = &results.module.proofs.leaves[*id];
        leaf.is_written() || !(it.answer.holds() || facts.contains_key(&leaf.theorem))
    });
    if !solving.steps.is_required && !has_complete_proofs(front) {
        answers.clear();
    }

    Ok(CheckedProofs {
        warnings: messages::warnings(&results.module, &answers),
        contradiction,
        leaves: answers.into_values().collect(),
        results: Some(results),
        is_required: solving.steps.is_required,
    })
}

fn resolve_steps(front: &Front) -> Checked<Module> {
    let options = Options { purpose: Purpose::Steps, ..Options::default() };
    resolve_with(&front.ast, &front.library, UnparsedNames::default(), &options)
}

/// Gives each of some leaves an answer, and if `is_transitive` also those of the theorems that they use. Also returns the
/// error that the assumptions are contradictory.
fn check_leaves(
    front: &Front,
    mut module: Module,
    leaves: &[LeafId],
    is_transitive: bool,
    budget: Budget,
    solving: &Solving<'_>,
) -> Result<(ClaimResults, Option<Diagnostic>)> {
    let facts = theorems::facts_of_claims(front, &module);
    let probe = add_contradiction(&mut module);

    // The kernel has a thread of its own.
    let refuter = Mutex::new((front.without_obligations(), BTreeMap::new()));
    let is_false = |id: LeafId| {
        let (front, found) = &mut *refuter.lock().unwrap_or_else(PoisonError::into_inner);
        let values = module.proofs.leaves[id]
            .is_written()
            .then(|| sorted::refute(front, &module, id, solving))
            .flatten();
        values.map(|it| found.insert(id, it)).is_some()
    };
    let names: BTreeMap<LeafId, String> = leaves
        .iter()
        .map(|id| {
            let leaf = checked_leaf(front, &module, &facts, *id, LeafAnswer::Undecided(None), 0);
            (*id, format!("{}.steps.{}", leaf.theorem, leaf.path))
        })
        .collect();
    (solving.on_event)(Event::Expected(&names.values().map(String::as_str).collect::<Vec<_>>()));

    let request = Request {
        module: &module,
        leaves,
        is_transitive,
        probes: probe.as_slice(),
        is_false: &is_false,
        on_result: &|id, is_closed, rlimit| report_progress(&names[&id], is_closed, rlimit, solving),
    };
    let mut outcome = search(front, &request, budget, solving)?;

    let core = probe.and_then(|id| outcome.leaves.remove(&id)?.used);
    let (_, mut found) = refuter.into_inner().unwrap_or_else(PoisonError::into_inner);
    let mut answers = BTreeMap::new();
    for id in leaves.iter().copied().chain(outcome.leaves.keys().copied()).collect::<BTreeSet<_>>() {
        let result = outcome.leaves.entry(id).or_default();
        let is_over = budget.is_exhausted() || solving.stop.is_set();
        let answer = found
            .remove(&id)
            .map_or_else(|| answer(front, &module, id, result, is_over, solving), LeafAnswer::False);
        answers.insert(id, checked_leaf(front, &module, &facts, id, answer, result.rlimit));
    }

    let contradiction = core.and_then(|core| messages::contradiction(&module, &core));
    Ok((ClaimResults { module, outcome, answers }, contradiction))
}

fn report_progress(name: &str, is_closed: bool, rlimit: u64, solving: &Solving<'_>) {
    let outcome = &if is_closed {
        discharge::Outcome::Proved { core: Vec::new() }
    } else {
        discharge::Outcome::NotProved(NotProved::Unknown(UnknownReason::ResourceLimit))
    };
    (solving.on_event)(Event::Done(
        name,
        QueryDone { outcome, rlimit, time: Duration::ZERO, is_cached: false },
    ));
}

/// Adds the goal `FALSE` after all assumptions, if there are any.
fn add_contradiction(module: &mut Module) -> Option<LeafId> {
    let (theorem, last) =
        module.proofs.claims.iter_enumerated().rfind(|(_, it)| it.is_global() && it.is_assumption())?;
    Some(module.proofs.leaves.push(Leaf {
        path: Vec::new(),
        span: last.span,
        proof_span: last.span,
        theorem,
        kind: LeafKind::Bare,
        goal: Expr::new(ExprKind::Bool(false), Level::Constant, last.span),
        context: None,
        required: Vec::new(),
        citations: Citations { claims: [theorem].into(), ..Citations::default() },
    }))
}

/// Runs the kernel's search with the cached results of its queries.
fn search(front: &Front, request: &Request<'_>, budget: Budget, solving: &Solving<'_>) -> Result<Outcome> {
    let cache = solving.cache.filter(|_| !solving.steps.is_uncached);
    let entry = format!("steps {} {}", solving.limits.seed, front.identity(false));
    let n_workers = if cache.is_some_and(Cache::is_enforced) { 0 } else { solving.n_workers.max(1) };

    let workers = (0..n_workers).map(|it| solving.backends.backend(it, solving.stop));
    let limits = Limits { timeout: solving.limits.timeout.min(CALL_TIME), ..solving.limits };
    let pool = Pool::new(workers, limits, solving.stop)
        .with_results(&cache.map_or_default(|it| it.step_results(&entry)))
        .with_free_results()
        .with_budget(Work::KernelUnit.units_in(budget.left()));

    // The results are stored as they come, so that even a run that is killed has not been in vain.
    let store = || cache.inspect(|it| it.store_step_results(&entry, &pool.export_with_unused()));
    let last_stored = Mutex::new(Instant::now());
    let on_result = |id, is_closed, rlimit| {
        (request.on_result)(id, is_closed, rlimit);
        let mut last_stored = last_stored.lock().unwrap_or_else(PoisonError::into_inner);
        if last_stored.elapsed() >= STORING_INTERVAL {
            store();
            *last_stored = Instant::now();
        }
    };
    let outcome = steps::check(&Request { on_result: &on_result, ..*request }, &pool)?;
    Work::KernelUnit.charge(pool.spent());

    if pool.is_exhausted() {
        store();
    } else {
        cache.inspect(|it| it.store_step_results(&entry, &pool.export()));
    }
    pool.take_error().inspect(|error| tracing::warn!("a query for a step has failed: {error}"));
    Ok(outcome)
}

/// The answer for a leaf without a counterexample. Records what the sorted prover uses, if that proves it.
fn answer(
    front: &Front,
    module: &Module,
    id: LeafId,
    result: &mut LeafResult,
    is_over: bool,
    solving: &Solving<'_>,
) -> LeafAnswer {
    if module.proofs.leaves[id].kind == LeafKind::Omitted {
        return LeafAnswer::Omitted;
    }
    if result.used.is_some() {
        return messages::missing_citations(front, module, result)
            .map_or(LeafAnswer::Proved, LeafAnswer::LacksCitation);
    }

    if is_over && result.rlimit == 0 && result.obstacle.is_none() {
        return LeafAnswer::Undecided(Some(NOT_TRIED.to_owned()));
    }

    let is_due = module.proofs.leaves[id].is_written() && !is_over;
    result.used = is_due.then(|| sorted::prove(front, module, id, solving)).flatten();
    if result.used.is_some() {
        LeafAnswer::Unconfirmed
    } else {
        LeafAnswer::Undecided(result.obstacle.clone().or_else(|| messages::open_parts(result)))
    }
}

fn checked_leaf(
    front: &Front,
    module: &Module,
    facts: &BTreeMap<ClaimId, usize>,
    id: LeafId,
    answer: LeafAnswer,
    rlimit: u64,
) -> CheckedLeaf {
    let leaf = &module.proofs.leaves[id];
    let fact = facts.get(&leaf.theorem).zip(front.typed.as_ref()).map(|(at, typed)| &typed.facts[*at].name);
    CheckedLeaf {
        theorem: fact.unwrap_or(&module.proofs.claims[leaf.theorem].name).clone(),
        path: leaf.path.join("."),
        span: leaf.span,
        is_condition: leaf.kind == LeafKind::Condition,
        answer,
        rlimit,
    }
}

impl Front {
    /// The leaves of the written proofs that a run has checked.
    pub fn checked_leaves(&self) -> &[CheckedLeaf] {
        self.written.get().map_or(&[], |it| &it.leaves)
    }

    /// The written proof of the theorem at this position among the facts, if it has been checked.
    pub(crate) fn written_proof(&self, fact: usize) -> Option<&TheoremProof> {
        self.written_proofs()?.get(&fact)
    }

    fn written_proofs(&self) -> Option<&BTreeMap<usize, TheoremProof>> {
        let results = self.written.get()?.results.as_ref()?;
        Some(self.written_theorems.0.get_or_init(|| theorems::proofs(self, results)))
    }

    /// The name and the span of each theorem whose written proof the kernel has confirmed, with all that it uses.
    pub fn confirmed_by_steps(&self) -> Vec<(String, Span)> {
        let theorems = self.written_proofs().into_iter().flat_map(BTreeMap::values);
        let replaced = Replaced::of(self);
        theorems
            .filter(|it| it.is_confirmed && replaced.admits(self, it))
            .map(|it| (it.name.clone(), it.span))
            .collect()
    }
}
