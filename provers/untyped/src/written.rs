//! Checks the written proofs of a module, and gives each leaf an answer.
//!
//! The module is read as it is written, without the replacements of a configuration. The kernel goes first (the crate `steps`).
//! A [second opinion](SecondOpinion) then finds counterexamples, and proves some of the remaining leaves, which are not confirmed.

mod messages;
mod method;
pub mod one_file;
mod replacements;
mod theorems;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use anyhow::Result;
use budget::{Budget, Work};
use kernel::Solver as _;
use lang::diag::{Checked, Diagnostic};
use lang::ids::Id;
use lang::resolve::{Options, Purpose, UnparsedNames, resolve_with};
use lang::resolved::proofs::{Citations, ClaimId, Leaf, LeafId, LeafKind, Place};
use lang::resolved::{Expr, ExprKind, Level, Module};
use problem::written::{CheckedLeaf, LeafAnswer, StepOptions, WrittenProofs, has_complete_proofs};
use resources::Resources;
use solver::backend::{Limits, UnknownReason};
use solver::discharge::{self, NotProved};
use steps::{LeafResult, Outcome, Request};
use untyped::pool::Pool;

use self::replacements::Replaced;

pub use self::messages::FAILURE_CODES;
pub use self::method::WrittenSteps;
use cache::Cache;
use problem::Problem;
use problem::select::Selection;
use resources::event::{Event, QueryDone};

/// The processor time of one query. A matching loop is slow to use up resource units.
const CALL_TIME: Duration = Duration::from_secs(5);
/// How often the results of a running check are written to the cache.
const STORING_INTERVAL: Duration = Duration::from_secs(10);
/// The reason of a leaf that the run has not reached.
const NOT_TRIED: &str = "it was not tried, because the run reached a limit first";

/// The settings with which written proofs are checked.
#[derive(Clone, Copy)]
pub struct Checking<'a> {
    /// The solvers and the cache.
    pub resources: Resources<'a>,
    /// The user's options.
    pub steps: StepOptions,
    /// Is asked about the leaves that the kernel does not prove.
    pub second_opinion: &'a dyn SecondOpinion,
}

/// Another prover's answer for a leaf. The kernel does not confirm it.
pub trait SecondOpinion: Sync {
    /// Values that satisfy all assumptions around a leaf, but not its goal.
    fn refute(
        &self,
        problem: &Problem,
        module: &Module,
        leaf: LeafId,
        resources: Resources<'_>,
    ) -> Option<Vec<String>>;

    /// The claims from which it proves a leaf.
    fn prove(
        &self,
        problem: &Problem,
        module: &Module,
        leaf: LeafId,
        resources: Resources<'_>,
    ) -> Option<BTreeSet<ClaimId>>;
}

/// The results for the written proofs of a module. They are the same for all its families.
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

/// Checks the proofs of the theorems at some positions among the facts, and of those that they use.
pub fn check(
    problem: &Problem,
    wanted: &BTreeSet<usize>,
    selection: &Selection,
    checking: &Checking<'_>,
) -> Result<CheckedProofs> {
    check_within(problem, wanted, selection, Budget::UNLIMITED, checking)
}

/// [`check`] within a budget. Cached results cost nothing, so a later run goes on where this one has stopped.
pub(crate) fn check_within(
    problem: &Problem,
    wanted: &BTreeSet<usize>,
    selection: &Selection,
    budget: Budget,
    checking: &Checking<'_>,
) -> Result<CheckedProofs> {
    let resolved = resolve_steps(problem);
    if resolved.has_errors() {
        return Ok(CheckedProofs {
            warnings: resolved.diagnostics.iter().map(messages::invalid).collect(),
            ..CheckedProofs::default()
        });
    }

    let module = resolved.value;
    let facts = theorems::facts_of_claims(problem, &module);
    let is_wanted = |leaf: &Leaf| {
        let theorem = &module.proofs.claims[leaf.theorem];
        match facts.get(&leaf.theorem) {
            Some(fact) => wanted.contains(fact),
            None if !selection.globs().is_empty() || !theorems::is_users(problem, theorem) => false,
            // Otherwise the proofs of an instantiated module are checked only as far as others use them.
            None if theorem.place == Place::Instance => checking.steps.is_required && leaf.is_written(),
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
        check_leaves(problem, module, &leaves, !selection.is_sharded(), budget, checking)?;

    // A theorem without a proof has a verdict of its own, and a hint need not be a proof.
    let mut answers = results.answers.clone();
    answers.retain(|id, it| {
        let leaf = &results.module.proofs.leaves[*id];
        leaf.is_written() || !(it.answer.holds() || facts.contains_key(&leaf.theorem))
    });
    if !checking.steps.is_required && !has_complete_proofs(problem) {
        answers.clear();
    }

    Ok(CheckedProofs {
        warnings: messages::warnings(&results.module, &answers),
        contradiction,
        leaves: answers.into_values().collect(),
        results: Some(results),
        is_required: checking.steps.is_required,
    })
}

fn resolve_steps(problem: &Problem) -> Checked<Module> {
    let options = Options { purpose: Purpose::Steps, ..Options::default() };
    resolve_with(&problem.ast, &problem.library, UnparsedNames::default(), &options)
}

/// Gives each of some leaves an answer, and if `is_transitive` also those of the theorems that they use. Also returns the
/// error that the assumptions are contradictory.
fn check_leaves(
    problem: &Problem,
    mut module: Module,
    leaves: &[LeafId],
    is_transitive: bool,
    budget: Budget,
    checking: &Checking<'_>,
) -> Result<(ClaimResults, Option<Diagnostic>)> {
    let facts = theorems::facts_of_claims(problem, &module);
    let probe = add_contradiction(&mut module);

    // The kernel has a thread of its own.
    let refuter = Mutex::new((problem.afresh(), BTreeMap::new()));
    let is_false = |id: LeafId| {
        let (problem, found) = &mut *refuter.lock().unwrap_or_else(PoisonError::into_inner);
        let values = module.proofs.leaves[id]
            .is_written()
            .then(|| checking.second_opinion.refute(problem, &module, id, checking.resources))
            .flatten();
        values.map(|it| found.insert(id, it)).is_some()
    };
    let names: BTreeMap<LeafId, String> = leaves
        .iter()
        .map(|id| {
            let leaf = checked_leaf(problem, &module, &facts, *id, LeafAnswer::Undecided(None), 0);
            (*id, format!("{}.steps.{}", leaf.theorem, leaf.path))
        })
        .collect();
    (checking.resources.on_event)(Event::Expected(&names.values().map(String::as_str).collect::<Vec<_>>()));

    let request = Request {
        module: &module,
        leaves,
        is_transitive,
        probes: probe.as_slice(),
        is_false: &is_false,
        on_result: &|id, is_closed, rlimit| {
            report_progress(&names[&id], is_closed, rlimit, &checking.resources);
        },
    };
    let mut outcome = search(problem, &request, budget, checking)?;

    let core = probe.and_then(|id| outcome.leaves.remove(&id)?.used);
    let (_, mut found) = refuter.into_inner().unwrap_or_else(PoisonError::into_inner);
    let mut answers = BTreeMap::new();
    for id in leaves.iter().copied().chain(outcome.leaves.keys().copied()).collect::<BTreeSet<_>>() {
        let result = outcome.leaves.entry(id).or_default();
        let is_over = budget.is_exhausted() || checking.resources.stop.is_set();
        let answer = found
            .remove(&id)
            .map_or_else(|| answer(problem, &module, id, result, is_over, checking), LeafAnswer::False);
        answers.insert(id, checked_leaf(problem, &module, &facts, id, answer, result.rlimit));
    }

    let contradiction = core.and_then(|core| messages::contradiction(&module, &core));
    Ok((ClaimResults { module, outcome, answers }, contradiction))
}

/// Tells the observer that the kernel has an answer for a step or a cell.
pub(crate) fn report_progress(name: &str, is_closed: bool, rlimit: u64, resources: &Resources<'_>) {
    let outcome = &if is_closed {
        discharge::Outcome::Proved { core: Vec::new() }
    } else {
        discharge::Outcome::NotProved(NotProved::Unknown(UnknownReason::ResourceLimit))
    };
    (resources.on_event)(Event::Done(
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
fn search(
    problem: &Problem,
    request: &Request<'_>,
    budget: Budget,
    checking: &Checking<'_>,
) -> Result<Outcome> {
    let cache = checking.resources.cache.filter(|_| !checking.steps.is_uncached);
    let entry = format!("steps {} {}", checking.resources.limits.seed, problem.identity(false));
    let n_workers =
        if cache.is_some_and(Cache::is_enforced) { 0 } else { checking.resources.n_workers.max(1) };

    let workers = (0..n_workers).map(|it| checking.resources.backends.backend(it, checking.resources.stop));
    let limits =
        Limits { timeout: checking.resources.limits.timeout.min(CALL_TIME), ..checking.resources.limits };
    let pool = Pool::new(workers, limits, checking.resources.stop)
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
    problem: &Problem,
    module: &Module,
    id: LeafId,
    result: &mut LeafResult,
    is_over: bool,
    checking: &Checking<'_>,
) -> LeafAnswer {
    if module.proofs.leaves[id].kind == LeafKind::Omitted {
        return LeafAnswer::Omitted;
    }
    if result.used.is_some() {
        return messages::missing_citations(problem, module, result)
            .map_or(LeafAnswer::Proved, LeafAnswer::LacksCitation);
    }

    if is_over && result.rlimit == 0 && result.obstacle.is_none() {
        return LeafAnswer::Undecided(Some(NOT_TRIED.to_owned()));
    }

    let is_due = module.proofs.leaves[id].is_written() && !is_over;
    result.used =
        is_due.then(|| checking.second_opinion.prove(problem, module, id, checking.resources)).flatten();
    if result.used.is_some() {
        LeafAnswer::Unconfirmed
    } else {
        LeafAnswer::Undecided(result.obstacle.clone().or_else(|| messages::open_parts(result)))
    }
}

fn checked_leaf(
    problem: &Problem,
    module: &Module,
    facts: &BTreeMap<ClaimId, usize>,
    id: LeafId,
    answer: LeafAnswer,
    rlimit: u64,
) -> CheckedLeaf {
    let leaf = &module.proofs.leaves[id];
    let fact = facts.get(&leaf.theorem).zip(problem.typed.as_ref()).map(|(at, typed)| &typed.facts[*at].name);
    CheckedLeaf {
        theorem: fact.unwrap_or(&module.proofs.claims[leaf.theorem].name).clone(),
        path: leaf.path.join("."),
        span: leaf.span,
        is_condition: leaf.kind == LeafKind::Condition,
        answer,
        rlimit,
    }
}

impl CheckedProofs {
    /// The results in terms of the facts of one family.
    pub fn for_problem(&self, problem: &Problem) -> WrittenProofs {
        let mut written = WrittenProofs {
            leaves: self.leaves.clone(),
            warnings: self.warnings.clone(),
            contradiction: self.contradiction.clone(),
            ..WrittenProofs::default()
        };
        if let Some(results) = &self.results {
            let replaced = Replaced::of(problem, &results.module);
            written.has_replaced_definitions = replaced != Replaced::Constants;
            written.theorems = theorems::proofs(problem, results);
            for (theorem, proof) in &mut written.theorems {
                proof.is_admitted = replaced.admits(problem, *theorem, self.is_required);
            }
        }
        written
    }
}
