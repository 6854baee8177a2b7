//! Attempts obligations: lowers those that decomposition left open, and discharges them with the solver.
//!
//! Invariant: an attempt says "proved" only if decomposition closed the obligation or the solver's outcome
//! for its verification condition was a proof.
//!
//! A *stage* is one solver call on a verification condition, with its own hypotheses and budget. Hypotheses
//! are ranked in *tiers*, the most relevant in tier 0, and a stage asserts those up to some tier. A *branch*
//! is one case of the next-state action.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;
use std::time::Duration;

use anyhow::{Context, Result};
use budget::Work;
use eval::samples::Samples;
use project::files;
use resources::event::{Event, Phase};
use resources::usage::timed;
use solver::backend::{SolverError, UnknownReason};
use solver::discharge::{CHEAP_BUDGET, Discharged, Job, NotProved, Outcome, POSTPONED, Round};
use vcgen::decompose::Decomposition;
use vcgen::obligation::{
    Closed, ClosingMethod, Effort, Hypothesis, Obligation, ObligationIdx, ObligationKind, ProofTree, Source,
};
use vcgen::program::Program;
use vcgen::vc::{Stage, Vc};
use verdict::times::StageTimes;

use crate::solving::Solving;
use crate::vacuity::witness;

/// The total size, in expression nodes, of the obligations that are lowered at once. Their verification
/// conditions take a few hundred megabytes.
const MAX_PARTS_AT_A_TIME: u64 = 2_000_000;

/// The budget of the vacuity check of a branch. Usually there is no contradiction, and the whole budget is
/// spent; real ones are found early.
const BRANCH_CHECK_BUDGET: u32 = 50_000;

/// The result and cost of attempting an obligation.
#[derive(Clone, Debug)]
pub struct Attempt {
    /// Whether it is proved.
    pub finding: Finding,
    /// Resource units of all stages.
    pub rlimit: u64,
    /// Wall time of all stages.
    pub time: Duration,
    /// How many stages ran; the last of them settled it.
    pub n_stages: usize,
    /// The highest tier of hypotheses in that last stage.
    pub tier: Option<u8>,
}

impl Attempt {
    /// The attempt for an obligation that decomposition closed without the solver.
    pub fn closed(closed: &Closed) -> Self {
        let finding = Finding::proved_from(closed.means, closed.used.clone());
        Self { finding, rlimit: 0, time: Duration::ZERO, n_stages: 0, tier: None }
    }

    /// The attempt for a vacuity check whose hypotheses are satisfied by a state of a finite instance.
    pub(crate) fn satisfied() -> Self {
        let model = "a state of a finite instance in which the action is enabled".to_owned();
        let finding = Finding::PossibleCounterexample { model };
        Self { finding, rlimit: 0, time: Duration::ZERO, n_stages: 0, tier: None }
    }

    /// Whether the obligation has yet to get its whole budget.
    pub fn is_postponed(&self) -> bool {
        matches!(&self.finding, Finding::Unknown(UnknownReason::Incomplete(why)) if why == POSTPONED)
    }

    /// Whether the obligation follows from its hypotheses.
    pub fn is_proved(&self) -> bool {
        matches!(self.finding, Finding::Proved { .. })
    }

    /// Whether the run was canceled before the solver had answered.
    pub(crate) fn is_interrupted(&self) -> bool {
        matches!(self.finding, Finding::Unknown(UnknownReason::Interrupted))
    }

    /// The attempt for an obligation that a canceled run has left out.
    pub(crate) fn interrupted() -> Self {
        let finding = Finding::Unknown(UnknownReason::Interrupted);
        Self { finding, rlimit: 0, time: Duration::ZERO, n_stages: 0, tier: None }
    }

    /// The attempt for an obligation that was skipped for the given reason.
    pub(crate) fn skipped(why: String) -> Self {
        let finding = Finding::Unknown(UnknownReason::Incomplete(why));
        Self { finding, rlimit: 0, time: Duration::ZERO, n_stages: 0, tier: None }
    }
}

/// Whether an obligation follows from its hypotheses, whether or not these are proved.
#[derive(Clone, Debug)]
pub enum Finding {
    /// It does.
    Proved {
        /// The method that proved it.
        means: ClosingMethod,
        /// The unsat core, as labels of the verification condition.
        core: Vec<String>,
        /// The labels of the obligation's hypotheses that these come from.
        used: Vec<String>,
    },
    /// The solver has a model of the hypotheses in which the goal is false; it has not been replayed.
    PossibleCounterexample {
        /// The model, as text.
        model: String,
    },
    /// Neither was found.
    Unknown(UnknownReason),
    /// The query could not be submitted.
    Failed(SolverError),
}

impl Finding {
    /// A proof from the hypotheses of the obligation with these labels.
    pub(crate) fn proved_from(means: ClosingMethod, used: Vec<String>) -> Self {
        Self::Proved { means, core: used.clone(), used }
    }
}

/// Given the ids of the obligations that are open after a solver round, returns the positions of those to
/// drop.
pub type Triage<'a> = dyn Fn(Option<Round>, &[&str]) -> Vec<usize> + 'a;

/// The settings and optional services for attempting obligations.
#[derive(Clone, Copy)]
pub struct AttemptContext<'a> {
    /// The solver settings.
    pub solving: &'a Solving<'a>,
    /// Decides which open queries get no larger budget.
    pub triage: Option<&'a Triage<'a>>,
    /// The module's samples, which may settle vacuity checks.
    pub samples: Option<&'a Samples>,
}

impl<'a> AttemptContext<'a> {
    /// A context without triage or samples.
    pub fn plain(solving: &'a Solving<'a>) -> Self {
        Self { solving, triage: None, samples: None }
    }
}

/// The helper lemmas (obligations that the prover conjectures) that may no longer be used as hypotheses.
#[derive(Clone, Debug, Default)]
pub struct Withdrawn {
    /// Obligations that are not proved. Hypotheses that depend on them are omitted.
    pub obligations: BTreeSet<ObligationIdx>,
    /// Obligations whose proof depends on a recursion that is not proved to terminate, with that proof. They
    /// are retried without the recursive definition, and are blocked if that fails. Others may still use it.
    pub waiting: BTreeMap<ObligationIdx, Attempt>,
    /// Facts of the module, by index. Hypotheses that depend on them are omitted too.
    pub facts: BTreeSet<usize>,
    /// For some obligations, the labels of the only hypotheses that are offered besides those of the goal itself.
    pub cores: BTreeMap<ObligationIdx, BTreeSet<String>>,
}

/// Attempts the obligations in `wanted` that have no attempt yet, without the hypotheses that depend on
/// `withdrawn` obligations. An error means that a query could not be written to a file.
pub fn attempt(
    decomposition: &Decomposition,
    wanted: &BTreeSet<ObligationIdx>,
    withdrawn: &Withdrawn,
    context: AttemptContext<'_>,
    attempts: &mut BTreeMap<ObligationIdx, Attempt>,
    times: &mut StageTimes,
) -> Result<()> {
    let solving = context.solving;
    let mut open: Vec<ObligationIdx> = Vec::new();
    for obligation_idx in wanted {
        if attempts.contains_key(obligation_idx) {
            continue;
        }
        let obligation = &decomposition.tree.obligations[*obligation_idx];
        if let Some(closed) = &obligation.closed {
            attempts.insert(*obligation_idx, Attempt::closed(closed));
        } else if let Some(why) = decomposition.tree.too_large.get(obligation_idx) {
            attempts.insert(*obligation_idx, Attempt::skipped(why.describe(&decomposition.program)));
        } else {
            open.push(*obligation_idx);
        }
    }
    let tree = &decomposition.tree;
    if solving.dump_smt.is_none() {
        let met = witness::witnessed_checks(
            decomposition,
            &open,
            context.samples.unwrap_or(&Samples::default()),
            solving.stop,
        );
        open.retain(|idx| !met.contains(idx));
        attempts.extend(met.into_iter().map(|idx| (idx, Attempt::satisfied())));
    }
    if batch_size(tree, &open) < open.len() {
        // Easy obligations in later batches should not wait for hard ones in earlier batches.
        open = attempt_in_batches(decomposition, &open, withdrawn, context, Pass::First, attempts, times)?;
    }
    attempt_in_batches(decomposition, &open, withdrawn, context, Pass::Last, attempts, times)?;
    Ok(())
}

/// A pass over obligations that are too large to be lowered at once.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Pass {
    /// The cheap stages only; obligations that they do not prove stay open.
    First,
    /// All stages.
    Last,
}

/// Attempts obligations in batches that fit in memory. Returns those that stay open.
fn attempt_in_batches(
    decomposition: &Decomposition,
    mut open: &[ObligationIdx],
    withdrawn: &Withdrawn,
    context: AttemptContext<'_>,
    pass: Pass,
    attempts: &mut BTreeMap<ObligationIdx, Attempt>,
    times: &mut StageTimes,
) -> Result<Vec<ObligationIdx>> {
    let mut left = Vec::new();
    while !open.is_empty() {
        let (batch, later) = open.split_at(batch_size(&decomposition.tree, open));
        open = later;
        left.extend(attempt_batch(decomposition, batch, withdrawn, context, pass, attempts, times)?);
    }
    Ok(left)
}

/// The size of the next batch: as many obligations as fit in memory, and at least one.
fn batch_size(tree: &ProofTree, open: &[ObligationIdx]) -> usize {
    let mut n_left = MAX_PARTS_AT_A_TIME;
    let fits = |idx: &&ObligationIdx| {
        let n_parts = tree.obligations[**idx].n_nodes();
        let fits = n_parts <= n_left;
        n_left = n_left.saturating_sub(n_parts);
        fits
    };
    open.iter().take_while(fits).count().max(1)
}

/// Lowers and discharges one batch. Returns the obligations that stay open.
fn attempt_batch(
    decomposition: &Decomposition,
    open: &[ObligationIdx],
    withdrawn: &Withdrawn,
    context: AttemptContext<'_>,
    pass: Pass,
    attempts: &mut BTreeMap<ObligationIdx, Attempt>,
    times: &mut StageTimes,
) -> Result<Vec<ObligationIdx>> {
    let AttemptContext { solving, triage, .. } = context;
    let tree = &decomposition.tree;
    let offered = |idx: &ObligationIdx| without_withdrawn(tree, *idx, withdrawn);
    (solving.on_event)(Event::Phase(Phase::Lower));
    let lowered = timed(&mut times.lower, || {
        let open: Vec<_> = open.iter().map(offered).collect();
        lower_all(&decomposition.program, &open, solving)
    });
    let Some(mut jobs) = lowered else {
        attempts.extend(open.iter().map(|idx| (*idx, Attempt::interrupted())));
        return Ok(Vec::new());
    };
    let formulas = jobs.iter().flat_map(|job| &job.vc.hypotheses).map(|it| &it.formula);
    Work::Lowering.charge(formulas.map(vcgen::lower::n_terms).sum::<usize>() as u64);

    if let Some(folder) = solving.dump_smt {
        dump_queries(folder, "", &jobs)?;
    }
    for (job, idx) in jobs.iter_mut().zip(open) {
        let is_needed = !is_failure_final(&tree.obligations[*idx]);
        job.theorem = is_needed.then(|| theorem_name(tree, *idx).to_owned());
    }
    let is_shortened: Vec<bool> =
        jobs.iter_mut().map(|job| pass == Pass::First && keep_cheap_stages(&mut job.vc)).collect();
    let results = timed(&mut times.solve, || {
        let is_failure_final = |job_idx: usize| is_failure_final(&tree.obligations[open[job_idx]]);
        solving.resolve_jobs(&decomposition.program.module.name, &mut jobs, &is_failure_final, triage)
    });
    let mut left = Vec::new();
    for (((&obligation_idx, job), result), is_shortened) in
        open.iter().zip(&jobs).zip(results).zip(is_shortened)
    {
        let is_proved = |done: &Discharged| matches!(done.outcome, Outcome::Proved { .. });
        if is_shortened && result.discharged.as_ref().is_some_and(|done| !is_proved(done)) {
            left.push(obligation_idx);
            continue;
        }
        let found = attempt_from_result(&job.vc, result.discharged);
        attempts.insert(obligation_idx, or_waiting(tree, obligation_idx, withdrawn, found));
    }
    Ok(left)
}

/// The name of the theorem that an obligation belongs to, or of another root of the tree.
pub(crate) fn theorem_name(tree: &ProofTree, obligation_idx: ObligationIdx) -> &str {
    &tree.nodes[crate::selected::root_node(tree, tree.obligations[obligation_idx].node)].path
}

/// Removes the stages after the cheap ones. Returns whether there were any.
fn keep_cheap_stages(vc: &mut Vc) -> bool {
    let n_cheap = vc.stages.iter().take_while(|stage| stage.rlimit <= CHEAP_BUDGET).count();
    let is_shortened = n_cheap < vc.stages.len();
    vc.stages.truncate(n_cheap.max(1));
    is_shortened
}

/// The new attempt, or, if that is no proof, an earlier proof that is blocked by a termination obligation.
fn or_waiting(
    tree: &ProofTree,
    obligation_idx: ObligationIdx,
    withdrawn: &Withdrawn,
    found: Attempt,
) -> Attempt {
    let waiting = withdrawn.waiting.get(&obligation_idx).filter(|_| {
        let is_check = tree.obligations[obligation_idx].kind == ObligationKind::Vacuity;
        !is_check && !found.is_proved()
    });
    waiting.cloned().unwrap_or(found)
}

/// Whether the obligation is allowed to fail: it belongs to a speculative proof that has a fallback, or is a
/// vacuity check.
fn is_failure_final(obligation: &Obligation) -> bool {
    match obligation.effort {
        Effort::Guess | Effort::Tentative | Effort::Likely => true,
        Effort::Decisive => obligation.kind == ObligationKind::Vacuity,
    }
}

/// Lowers obligations in parallel, keeping their order. Returns `None` if the run was canceled.
pub fn lower_all(
    program: &Program,
    obligations: &[Cow<'_, Obligation>],
    solving: &Solving<'_>,
) -> Option<Vec<Job>> {
    let n_threads = solving.n_workers.clamp(1, obligations.len().max(1));
    let chunks = obligations.chunks(obligations.len().div_ceil(n_threads).max(1));

    let jobs =
        budget::threads::map(n_threads, chunks.map(|it| (program.clone(), it)), |_, (program, chunk)| {
            let job = |obligation: &Cow<'_, Obligation>| {
                let is_wanted = !solving.stop.is_set();
                is_wanted
                    .then(|| solver_job(&program, obligation, solving))
                    .filter(|_| !solving.stop.is_set())
            };
            chunk.iter().map(job).collect::<Option<Vec<Job>>>()
        });
    Some(jobs.into_iter().collect::<Option<Vec<_>>>()?.into_iter().flatten().collect())
}

/// The obligation without the hypotheses that depend on `withdrawn` obligations.
pub fn without_withdrawn<'a>(
    tree: &'a ProofTree,
    obligation_idx: ObligationIdx,
    withdrawn: &Withdrawn,
) -> Cow<'a, Obligation> {
    let obligation = &tree.obligations[obligation_idx];
    let may_go = |used: &ObligationIdx| {
        withdrawn.waiting.contains_key(&obligation_idx)
            || !matches!(tree.obligations[*used].kind, ObligationKind::Termination { .. })
    };
    let rests_on_withdrawn = |hypothesis: &Hypothesis| {
        let is_unused =
            withdrawn.cores.get(&obligation_idx).is_some_and(|core| !core.contains(&hypothesis.label));
        (is_unused && !hypothesis.belongs_to_goal())
            || hypothesis.sources.iter().any(|source| match source {
                Source::Obligation(used) => withdrawn.obligations.contains(used) && may_go(used),
                Source::Fact(fact) => withdrawn.facts.contains(fact),
                Source::Inherited(_) | Source::Definition(_) => false,
            })
    };
    if !obligation.hypotheses.iter().any(rests_on_withdrawn) {
        return Cow::Borrowed(obligation);
    }
    let mut less = obligation.clone();
    less.hypotheses.retain(|hypothesis| !rests_on_withdrawn(hypothesis));
    Cow::Owned(less)
}

/// The verification condition of an obligation, with the budgets of this run.
pub fn verification_condition(program: &Program, obligation: &Obligation, rlimit: Option<u32>) -> Vc {
    let mut vc = vcgen::lower::lower(program, obligation);
    let largest = vc.stages.iter().map(|stage| stage.rlimit).max().unwrap_or(1).max(1);
    let cap = match (&obligation.kind, rlimit) {
        // Real contradictions are found early, and usually there is none, so these budgets stay small. But a check
        // that cannot find one must not pass.
        (ObligationKind::Vacuity, Some(rlimit)) => Some(rlimit.max(BRANCH_CHECK_BUDGET).min(largest)),
        (_, rlimit) => rlimit,
    };
    if let Some(cap) = cap {
        for stage in &mut vc.stages {
            let scaled = u64::from(stage.rlimit) * u64::from(cap) / u64::from(largest);
            stage.rlimit = u32::try_from(scaled).unwrap_or(u32::MAX).max(1);
        }
    }
    vc
}

/// The solver job of an obligation.
fn solver_job(program: &Program, obligation: &Obligation, solving: &Solving<'_>) -> Job {
    let mut vc = verification_condition(program, obligation, solving.rlimit);
    if let Some(widest) = vc.widest_stage().filter(|_| solving.is_breadth_first) {
        // Iterative deepening: some proofs need an eager witness, such as a member of two majorities.
        let shallow = widest.breadth_first(widest.rlimit);
        let deeper = Stage { depth: Some(1), ..shallow };
        vc.stages = vec![shallow, deeper];
    }
    // Unlike the check of the assumptions, that of a branch has hypotheses of its own.
    let is_branch_check = obligation.kind == ObligationKind::Vacuity
        && obligation.hypotheses.iter().any(|hypothesis| hypothesis.sources.is_empty());
    let max_budget = if solving.rlimit.is_some() {
        u32::MAX
    } else if is_branch_check {
        BRANCH_CHECK_BUDGET
    } else if matches!(
        obligation.kind,
        ObligationKind::Continuity { .. } | ObligationKind::Postcondition { .. }
    ) {
        // These are conjectures, and those that are true are nearly always easy.
        CHEAP_BUDGET
    } else {
        u32::MAX
    };
    Job {
        max_budget,
        is_deferred: is_branch_check || obligation.undefined.is_some(),
        ..Job::new(&obligation.id, vc)
    }
}

/// Converts a solver result to an attempt.
pub fn attempt_from_result(vc: &Vc, result: Option<Discharged>) -> Attempt {
    let Some(discharged) = result else { return Attempt::interrupted() };
    let finding = match discharged.outcome {
        Outcome::Proved { core } => {
            Finding::Proved { means: ClosingMethod::Z3, used: vc.used_hypotheses(&core), core }
        }
        Outcome::NotProved(NotProved::Satisfiable(model)) => {
            Finding::PossibleCounterexample { model: model.display(vc).to_string() }
        }
        Outcome::NotProved(NotProved::Unknown(reason)) => Finding::Unknown(reason),
        Outcome::NotProved(NotProved::Failed(error)) => Finding::Failed(error),
    };
    Attempt {
        finding,
        rlimit: discharged.rlimit_total,
        time: discharged.time_total,
        n_stages: discharged.stages.len(),
        tier: discharged.stages.last().map(|stage| stage.tier),
    }
}

/// Writes each query to a file that is named by `prefix` and the obligation id.
pub fn dump_queries(folder: &Path, prefix: &str, jobs: &[Job]) -> Result<()> {
    fs::create_dir_all(folder).with_context(|| format!("cannot create `{}`", folder.display()))?;
    for job in jobs {
        let Some(stage) = job.vc.stages.last() else {
            continue;
        };
        let path = folder.join(resources::query_file_name(&format!("{prefix}{}", job.id)));
        let text = solver::smtlib::print(&job.vc, stage);
        files::write(&path, text)?;
    }
    Ok(())
}
