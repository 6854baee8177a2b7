//! The search for the proofs of one family: runs the [schedule](crate::schedule), and collects what has been found.

use std::collections::BTreeSet;
use std::sync::OnceLock;
use std::time::Duration;

use anyhow::Result;
use audit::Found;
use instances::continued_check::ContinuedCheck;
use kernel::certificate::ModuleProof;
use lang::diag::{Code, Diagnostic};
use problem::Problem;
use problem::ledger::{Finding, KernelProofs, Ledger};
use problem::select::Selection;
use project::files;
use resources::query_file_name;
use sorted_prover::search::stored::StoredProof;
use sorted_prover::search::strategy::Strategy;
use sorted_prover::search::{self as sorted, Assignment, Storage};
use sorted_prover::solving::{Solving, Techniques};
use sorted_prover::unused_predicates::with_synthetic_uses;
use untyped_prover::induction::Inductions;
use untyped_prover::written::CheckedProofs;

use crate::account::Account;
use crate::cached_proof;
use crate::driver::{Purpose, Request, prove_import};
use crate::kept::{self, ProofFile};
use crate::methods::Methods;
use crate::schedule::{Replay, Schedule};
use crate::settings;
use crate::turns::{Charges, Turns};

/// The terms on which one family is searched.
#[derive(Clone, Copy)]
pub(crate) struct Terms<'a> {
    pub(crate) selection: &'a Selection,
    /// The only theorems that are attempted or assumed, if another search has reported on all.
    pub(crate) goals: Option<&'a BTreeSet<String>>,
    /// Formulas that may be invariants, such as those of a narrower family.
    pub(crate) conjectures: &'a [String],
    /// The tables of that family.
    pub(crate) narrower_tables: &'a [ModuleProof],
    pub(crate) proof_file: &'a ProofFile,
    pub(crate) account: &'a Account,
    /// The work that it leaves in the account for other searches.
    pub(crate) kept: Duration,
    /// Whether the account limits the obligations that the author has written, even without a TLC model.
    pub(crate) is_all_charged: bool,
    /// The results for the written proofs, once some family has checked them.
    pub(crate) written: &'a OnceLock<CheckedProofs>,
}

impl Terms<'_> {
    /// Whether the selection has no single obligations.
    pub(crate) fn has_whole_theorems(&self, problem: &Problem) -> bool {
        let names: Vec<&str> =
            problem.theorems().map(|theorem| problem.facts()[theorem].name.as_str()).collect();
        self.selection.names_only(&names)
    }

    /// Whether the user has selected obligations or set their budget, and so wants each to get all of it.
    pub(crate) fn is_exact(&self, problem: &Problem, solving: &Solving<'_>) -> bool {
        !self.has_whole_theorems(problem) || solving.rlimit.is_some()
    }

    /// Whether the theorems may get any derivations and budgets.
    pub(crate) fn is_searched(&self, problem: &Problem, solving: &Solving<'_>) -> bool {
        !self.is_exact(problem, solving) && solving.has(Techniques::DERIVATIONS)
    }
}

/// Searches for proofs, unless the module has errors or the run is canceled. The request gives up its decomposition.
pub(crate) fn search(
    request: &mut Request,
    terms: Terms<'_>,
    solving: &Solving<'_>,
) -> Result<Option<Found>> {
    if let (Purpose::Infer(_), Some(typed)) = (&request.purpose, &request.problem().typed) {
        request.decomposed.problem.typed = Some(with_synthetic_uses(request.problem(), typed));
        request.decomposed.decomposition = None;
    }
    request.decomposed.prepare_search(solving.stop);
    let strategy = &settings::sorted(request, terms, solving);
    let methods = Methods::of(request, terms, strategy, solving);
    let decomposition = request.decomposed.decomposition.take();
    let problem = request.problem();
    let Some((decomposition, module)) = decomposition.zip(problem.typed.as_ref()) else { return Ok(None) };

    let storage = Storage::default();
    let assignment = Assignment { problem, module, selection: terms.selection, strategy, prove_import };
    let model = problem.model.as_ref().filter(|_| methods.contains(Methods::MODEL_CHECK));
    let charges = Charges::of(request, terms, strategy, solving);
    let mut schedule = Schedule {
        methods,
        strategy,
        has_recorded_proof: request.stored.is_some(),
        terms,
        solving,
        turns: Turns::new(problem, open_ledger(problem, strategy, terms), charges, terms, solving.resources),
        sorted: sorted::Search::new(assignment, decomposition, &storage, solving),
        inductions: Inductions::new(
            settings::untyped(problem, strategy, terms.selection, solving),
            kept_tables(problem, methods, terms, solving),
        ),
        model_check: model.and_then(|model| ContinuedCheck::new(model, strategy.model_check_work, solving)),
    };

    let opening = terms.account.clone();
    if schedule.run(&request.purpose, &cached_proof::starting_point(request, terms.selection, solving))?
        == Replay::Fails
    {
        // A stored proof that does not fit leaves nothing behind, not even its cost.
        terms.account.restore(&opening);
        schedule.turns.ledger = open_ledger(problem, strategy, terms);
        schedule.sorted.restart(&mut schedule.turns.times);
        schedule.inductions.restart();
        schedule.run(&request.purpose, &StoredProof::default())?;
    }

    let Schedule { turns, sorted, model_check, .. } = schedule;
    drop(model_check);
    kept::cache_tables(problem, &turns.ledger, solving);
    let kernel = turns.ledger.kernel_proofs(problem);
    dump_queries(&kernel, solving)?;
    let mut sorted = sorted.conclude(&turns.ledger, &kernel, turns.times, turns.is_out_of_time())?;
    if turns.has_met_watchdog() && sorted.has_open_goal {
        sorted.warnings.push(watchdog_warning(terms.account.time_allowed(), problem.ast.name.span));
    }
    cached_proof::store(request, terms.selection, solving, &sorted.stored, &mut sorted.findings);
    let limit = turns.limit(sorted.has_open_goal);
    Ok(Some(Found {
        ledger: turns.ledger,
        kernel,
        sorted,
        limit,
        judging: request.purpose.judging().cloned(),
    }))
}

/// The tables that a search starts from. Those in the cache are of no use without the conjuncts that they were filled for.
fn kept_tables(
    problem: &Problem,
    methods: Methods,
    terms: Terms<'_>,
    solving: &Solving<'_>,
) -> Vec<ModuleProof> {
    let mut tables = Vec::from_iter(terms.proof_file.table(problem).cloned());
    if methods.contains(Methods::CONJUNCTS) {
        tables.extend(kept::cached_tables(problem, solving));
        tables.extend_from_slice(terms.narrower_tables);
    }
    tables
}

/// A ledger with what other families have settled.
fn open_ledger(problem: &Problem, strategy: &Strategy, terms: Terms<'_>) -> Ledger {
    let mut ledger = Ledger::new(problem, terms.selection, strategy.may_prove_untyped);
    let is_left_out =
        |theorem: &usize| terms.goals.is_some_and(|goals| !goals.contains(&problem.facts()[*theorem].name));
    let closed = problem.theorems().filter(is_left_out).map(Finding::Closed);
    for finding in
        closed.chain(terms.written.get().map(|checked| Finding::Written(checked.for_problem(problem))))
    {
        ledger.add(problem, finding);
    }
    ledger
}

/// Writes the queries of the kernel's proofs, if the user has asked for all queries.
fn dump_queries(kernel: &KernelProofs, solving: &Solving<'_>) -> Result<()> {
    for reported in &kernel.goals {
        if let Some((folder, query)) = solving.dump_smt.zip(reported.goal.query.as_ref()) {
            files::write(
                &folder.join(query_file_name(&reported.id)),
                untyped::pool::to_smtlib(query, solving.limits),
            )?;
        }
    }
    Ok(())
}

fn watchdog_warning(allowed: Duration, at: lang::source::Span) -> Diagnostic {
    let message =
        format!("the watchdog has ended the search after {} seconds of processor time", allowed.as_secs());
    let error = Diagnostic::error(Code("out-of-time"), message, at, "a faster machine may prove more");
    error.help("raise `--search`, or choose one property with `--invariant`").warning()
}
