//! The plans of the search: which tasks each open goal gets, in which order and with which limits.
//!
//! The command, the kind of module and the options choose a plan once. No task asks for them again.

use std::time::Duration;

use lang::typed::FactKind;
use solver::discharge::Round::{self, Cheap, Full, Moderate};
use untyped::Effort::{Stated, Strengthened, Thorough};
use vcgen::decompose::has_written_proof;
use vcgen::program::Program;

use self::Condition::{Always, LacksInvariant, Lemma, Ready, Safety, Temporal, Undecided};
use super::prover::solve::{Effort, Tactic};
use super::stored::StoredProof;
use crate::attempt::Solving;
use crate::cache::Cache;
use crate::conjuncts::Judging;
use crate::driver::{Front, Purpose};
use crate::model::assumptions::Strength;
use crate::options::DEFAULT_SEARCH;
use crate::select::Selection;
use crate::written;

/// Everything in which two searches differ.
#[expect(clippy::struct_excessive_bools, reason = "the settings are independent")]
pub(super) struct Plan {
    pub(super) first_pass: FirstPass,
    /// The row of the kernel that the first pass runs after the moderate round. In a small module, an obligation that
    /// needs more is seldom proved at all.
    pub(super) before_full_round: Option<Row>,
    pub(super) written_proofs: WrittenProofs,
    /// The tasks, by level.
    pub(super) rows: Vec<Row>,
    /// The effort for a new derivation that is expected to succeed.
    pub(super) first_effort: Effort,
    /// The processor time of one solver call in each round, for a derivation that is likely to fail. A matching loop is
    /// slow to use up resource units.
    pub(super) call_times: Option<[Duration; 3]>,
    pub(super) explanation: Option<Explanation>,
    pub(super) limits: Limits,
    /// The work that a share of 100% stands for: `--search`, but at least its default.
    pub(super) unit: Duration,
    /// The strongest implicit assumptions that a violation may lead to.
    pub(super) strongest: Strength,
    /// Whether a theorem may be derived from its proof steps, or without an unproved theorem before it.
    pub(super) varies_derivations: bool,
    /// Whether auxiliary invariants are proved, and with which options states are sampled for them.
    pub(super) adds_invariants: bool,
    pub(super) sampling: Option<infer::Options>,
    /// Whether the kernel may prove goals, and whether its search proposes more than types.
    pub(super) may_prove_untyped: bool,
    pub(super) proposes_clauses: bool,
    /// Whether the kernel goes first, because even one derivation of the module is costly.
    pub(super) is_costly: bool,
    /// The most time by which the kernel's searches extend the time limit, so that they do not take the sorted prover's.
    pub(super) extension: Duration,
    /// The work for sorted proofs, which also show that terms are well defined, once the kernel has proved all goals.
    pub(super) optional_work: Duration,
    /// The options of the tasks that judge.
    pub(super) judging: Judging,
}

/// The theorems that are derived as written, in one batch with the full budget, before any task.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum FirstPass {
    All,
    /// Those with a written proof, and those that are not selected and so have nothing to solve.
    WithProofs,
}

/// When the written proofs are checked.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum WrittenProofs {
    First,
    /// For the goals that the first pass leaves open.
    Second,
    Never,
}

/// What gets a counterexample at the end.
#[derive(Clone, Copy)]
pub(super) enum Explanation {
    EachObligation,
    /// Within this share of the work.
    EachTheorem(u32),
}

/// What the budget and the time limit apply to.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Limits {
    Everything,
    /// The obligations that the author has written may take any time. The tasks may take as long again, beyond their limit.
    Tasks,
    /// A user who selects obligations or sets their budget wants each to get all of it.
    Nothing,
}

/// A task at its place in a plan.
#[derive(Clone, Copy)]
pub(super) struct Row {
    pub(super) level: u8,
    pub(super) task: Task,
    pub(super) condition: Condition,
    /// The work of its proposer, in percent.
    pub(super) share: u32,
    /// Whether it runs however much work has been wasted.
    pub(super) is_guaranteed: bool,
    /// For the properties of a model, the work in percent after which it runs ahead of its turn.
    pub(super) due_after: Option<u32>,
}

/// A way to make progress on a goal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Task {
    /// Derives it from the theorems before it.
    Written,
    /// Derives it from everything that has been proved since its last derivation.
    Derive,
    /// Gives its last derivation the solver's rounds up to this one.
    Solve(Round),
    /// Retries the few obligations that these rounds have left undecided.
    Retry(Tactic),
    /// Searches for counterexamples to its obligations, and for a trace that violates it.
    Refute,
    /// Searches enlargements of the configured model for a violation.
    LargeInstances,
    /// Walks in a neighbor of the configured model, for violations of all its open properties.
    Walks,
    /// Searches many instances for a violation that takes many steps.
    DeepViolation,
    /// Proves the inductive type invariants of its slice.
    Types(Round),
    /// Proves the inductive conjuncts of the module's predicates.
    Predicates(Round),
    /// Has the kernel prove it, with all goals about its specification.
    Untyped(untyped::Effort),
    /// Infers an invariant.
    Infer,
    /// The same, unless the goal seems to be inductive.
    InferIfRefuted,
    /// The same, from more samples.
    InferThoroughly,
    /// Proves the inductive part of what inference has selected for it.
    Lemmas,
    /// Searches for a liveness proof.
    Liveness,
    /// Derives it with all assumptions that are true of the configured model, and infers again.
    NarrowestFamily,
    /// Takes the complete search of a model without parameters as the proof.
    ModelCheck,
    /// Judges its conjuncts with those of all theorems about its specification.
    JudgeTogether,
    /// Derives it from what is proved, and finds its obstacle.
    JudgeAlone,
}

/// The goals that get a task.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Condition {
    Always,
    /// It is about no specification, or about some.
    Lemma,
    Temporal,
    /// Its last derivation has an open obligation but no counterexample, and it follows from no false theorem.
    Undecided,
    /// It is selected as a whole, and more than a liveness property is open.
    Safety,
    /// Moreover it has a counterexample, or follows no goal that the solver may yet prove.
    Ready,
    /// Moreover there is evidence that it needs another invariant.
    LacksInvariant,
}

const fn guaranteed(level: u8, task: Task, condition: Condition, share: u32) -> Row {
    Row { level, task, condition, share, is_guaranteed: true, due_after: None }
}

const fn budgeted(level: u8, task: Task, condition: Condition, share: u32) -> Row {
    Row { is_guaranteed: false, ..guaranteed(level, task, condition, share) }
}

const fn untyped(level: u8, effort: untyped::Effort, share: u32, due_after: u32) -> Row {
    Row { due_after: Some(due_after), ..guaranteed(level, Task::Untyped(effort), Always, share) }
}

/// Level 0 for the properties of a TLC model. They are seldom inductive, and false obligations use up any budget, so
/// each gets little effort at first.
const MODEL: &[Row] = &[
    guaranteed(0, Task::Written, Always, 0),
    guaranteed(0, Task::Derive, Always, 0),
    guaranteed(0, Task::LargeInstances, Ready, 0),
    guaranteed(0, Task::Types(Cheap), Ready, 0),
    guaranteed(0, Task::Predicates(Cheap), LacksInvariant, 0),
    guaranteed(0, Task::Derive, Always, 0),
    guaranteed(0, Task::InferIfRefuted, Ready, 7),
];

/// Level 0 after a first pass over all theorems, whose author has also written the invariants.
const WRITTEN: &[Row] = &[
    guaranteed(0, Task::Retry(Tactic::WithoutLemmas), Always, 0),
    guaranteed(0, Task::Derive, Always, 0),
    guaranteed(0, Task::Retry(Tactic::WithoutLemmas), Always, 0),
    guaranteed(0, Task::Untyped(Stated), Undecided, 50),
    guaranteed(0, Task::Refute, Always, 0),
    guaranteed(0, Task::Retry(Tactic::BreadthFirst), Always, 0),
    guaranteed(0, Task::LargeInstances, Ready, 0),
    guaranteed(0, Task::Types(Cheap), LacksInvariant, 0),
    guaranteed(0, Task::Predicates(Cheap), LacksInvariant, 0),
    guaranteed(0, Task::Derive, Always, 0),
    guaranteed(0, Task::InferIfRefuted, Ready, 7),
];

/// The levels that follow both. A new proof lets the other goals repeat the last.
const SEARCH: &[Row] = &[
    untyped(1, Stated, 50, 0),
    guaranteed(1, Task::Derive, Always, 0),
    budgeted(1, Task::Solve(Moderate), Always, 0),
    budgeted(1, Task::Types(Moderate), Ready, 0),
    budgeted(1, Task::Predicates(Moderate), Ready, 0),
    guaranteed(1, Task::Derive, Always, 0),
    budgeted(1, Task::Infer, Ready, 25),
    guaranteed(1, Task::Liveness, Always, 50),
    untyped(2, Strengthened, 100, 50),
    guaranteed(2, Task::Derive, Always, 0),
    budgeted(2, Task::Solve(Full), Always, 0),
    budgeted(2, Task::Retry(Tactic::BreadthFirst), Always, 0),
    budgeted(2, Task::Infer, Safety, 90),
    untyped(3, Thorough, 50, 150),
    guaranteed(3, Task::NarrowestFamily, Safety, 25),
    budgeted(3, Task::Liveness, Always, 200),
    guaranteed(REPEATED_LEVEL, Task::Derive, Always, 0),
    budgeted(REPEATED_LEVEL, Task::Solve(Full), Always, 0),
    budgeted(REPEATED_LEVEL, Task::Retry(Tactic::DoubleBudget), Always, 0),
];
const REPEATED_LEVEL: u8 = 4;

/// The end of `prove`.
const PROVE: &[Row] = &[
    guaranteed(REPEATED_LEVEL, Task::ModelCheck, Always, 0),
    Row { due_after: Some(100), ..guaranteed(5, Task::Walks, Safety, 30) },
    budgeted(5, Task::DeepViolation, Safety, 10),
];

/// The end of `infer`, whose shares are of `--seconds`.
const INFER: &[Row] = &[
    guaranteed(5, Task::DeepViolation, Safety, 3),
    guaranteed(6, Task::InferThoroughly, Safety, 50),
    guaranteed(7, Task::DeepViolation, Safety, 15),
    guaranteed(8, Task::InferThoroughly, Safety, 400),
    guaranteed(9, Task::ModelCheck, Always, 0),
    guaranteed(10, Task::Lemmas, Safety, 0),
];

/// All of `try`.
const TRY: &[Row] = &[
    guaranteed(0, Task::JudgeAlone, Lemma, 0),
    guaranteed(1, Task::JudgeTogether, Temporal, 400),
    guaranteed(2, Task::JudgeAlone, Temporal, 0),
    guaranteed(3, Task::Untyped(Thorough), Always, UNTYPED_TRY),
];

/// The kernel's share in `try`.
pub(super) const UNTYPED_TRY: u32 = 150;

/// The share of the complete search of a model, also when a stored proof is repeated.
pub(super) const MODEL_CHECK: u32 = 50;

/// All of a shard, which attempts a fixed set of queries.
const SHARD: &[Row] = &[
    guaranteed(0, Task::Refute, Always, 0),
    guaranteed(1, Task::Liveness, Always, 50),
    guaranteed(3, Task::Liveness, Always, 200),
];

/// The work that the search may do in vain, in percent, and the part of it that is reserved for the levels from
/// `RESERVED_LEVEL` on, which try other things than the earlier ones.
const BUDGET: u32 = 150;
const RESERVE: u32 = 30;
const RESERVED_LEVEL: u8 = 3;

/// The share for [`Plan::optional_work`]. A costly module gets half of it, since its sorted proofs seldom fit.
const OPTIONAL: u32 = 20;
/// The number of expression nodes from which a module is large.
const LARGE: u32 = 1_000;
/// The kernel's second search in such a module, where one sorted task may take the whole time.
const EARLY_SEARCH: Row = untyped(2, Strengthened, 150, 0);

impl Row {
    /// Whether it is in vain for a theorem that the kernel has proved.
    pub(super) fn doubts_theorem(&self) -> bool {
        matches!(
            self.task,
            Task::Refute | Task::LargeInstances | Task::Walks | Task::DeepViolation | Task::NarrowestFamily
        )
    }

    /// Whether it also runs after the time limit, because it is short and may still decide a goal.
    pub(super) fn is_last_resort(&self) -> bool {
        matches!(self.task, Task::ModelCheck | Task::Lemmas)
    }
}

impl Plan {
    pub(super) fn choose(
        front: &Front,
        program: &Program,
        selection: &Selection,
        solving: &Solving<'_>,
    ) -> Self {
        let theorems = || program.module.facts.iter().filter(|fact| fact.kind == FactKind::Theorem);
        let is_whole = selection.names_only(&theorems().map(|fact| fact.name.as_str()).collect::<Vec<_>>());
        let has_proofs = theorems().any(|fact| has_written_proof(program, fact));
        let is_searched = is_whole && solving.may_redecompose && solving.rlimit.is_none();

        let written = Self::written(front, selection, is_whole, solving);
        let is_judged = matches!(front.purpose, Purpose::Judge(_));
        let mut plan = if is_judged || (front.model.is_some() && is_searched && !has_proofs) {
            written.for_model()
        } else {
            written
        };

        match &front.purpose {
            Purpose::Prove if selection.is_sharded() => plan.rows = SHARD.to_vec(),
            Purpose::Prove => plan.rows.extend(PROVE),
            Purpose::Judge(judging) => {
                plan = Self {
                    rows: TRY.to_vec(),
                    explanation: None,
                    judging: judging.clone(),
                    proposes_clauses: false,
                    ..plan
                }
            }
            Purpose::Infer(options) => {
                let scaled = |share: u32| {
                    u32::try_from((options.time * share).as_secs() / plan.unit.as_secs()).unwrap_or(u32::MAX)
                };
                let rows: Vec<Row> =
                    INFER.iter().map(|row| Row { share: scaled(row.share), ..*row }).collect();
                plan.rows.extend(rows);
                plan =
                    Self { sampling: Some(*options), explanation: None, limits: Limits::Everything, ..plan };
            }
        }

        // `--recheck` and `certify` validate the sorted encoding.
        plan.may_prove_untyped = solving.may_prove_untyped
            && !solving.cache.is_some_and(Cache::is_enforced)
            && (front.extras.trails || !front.extras.rechecks);
        plan.rows.retain(|row| {
            is_allowed(row.task, solving)
                && ((plan.may_prove_untyped && is_searched) || !matches!(row.task, Task::Untyped(_)))
        });

        // A baseline without written proofs has the obligations of the automatic ones.
        let is_complete = written::has_complete_proofs(front)
            && front.stored.as_ref().is_none_or(StoredProof::has_written_proof);
        plan.written_proofs = if !written::has_proofs(&front.ast, &front.library) {
            WrittenProofs::Never
        } else if solving.steps.is_required
            || (is_complete && is_whole && plan.varies_derivations && plan.may_prove_untyped)
        {
            WrittenProofs::First
        } else if plan.varies_derivations {
            WrittenProofs::Second
        } else {
            WrittenProofs::Never
        };

        plan.is_costly =
            program.module.operators.iter().map(|it| it.body.n_nodes()).fold(0, u32::saturating_add) >= LARGE
                || program.recursive().next().is_some();
        if plan.is_costly {
            plan.optional_work /= 2;
            plan.rows.iter_mut().filter(|it| it.task == EARLY_SEARCH.task).for_each(|it| *it = EARLY_SEARCH);
        }

        if !plan.is_costly && front.stored.is_none() && plan.written_proofs != WrittenProofs::First {
            plan.before_full_round = plan.rows.iter().find(|row| row.condition == Undecided).copied();
        }
        plan
    }

    fn written(front: &Front, selection: &Selection, is_whole: bool, solving: &Solving<'_>) -> Self {
        let is_exact = !is_whole || selection.is_sharded() || solving.rlimit.is_some();
        let unit = solving.learning.unwrap_or_default().max(Duration::from_secs(DEFAULT_SEARCH.into()));
        let may_assume = !solving.is_strict && !selection.is_sharded();
        Self {
            first_pass: FirstPass::All,
            before_full_round: None,
            written_proofs: WrittenProofs::Never,
            rows: [WRITTEN, SEARCH].concat(),
            first_effort: Effort { round: Full, stops_at_failure: solving.stops_at_failure },
            call_times: None,
            explanation: (!solving.stops_at_failure).then_some(Explanation::EachObligation),
            limits: match (is_exact, &front.model) {
                (true, _) => Limits::Nothing,
                (false, Some(_)) => Limits::Everything,
                (false, None) => Limits::Tasks,
            },
            unit,
            strongest: match (may_assume, solving.may_redecompose) {
                (false, _) => Strength::Basic,
                (true, false) => Strength::Relations,
                (true, true) => Strength::Conditions,
            },
            varies_derivations: solving.may_redecompose && !selection.is_sharded(),
            adds_invariants: solving.may_infer,
            sampling: (solving.may_infer && solving.learning.is_some()).then(infer::Options::default),
            proposes_clauses: solving.learning.is_some(),
            is_costly: false,
            extension: Duration::ZERO,
            may_prove_untyped: false,
            // The obligations of a baseline are those that it has recorded.
            optional_work: if front.stored.is_some() { Duration::MAX } else { unit * OPTIONAL / 100 },
            judging: Judging::default(),
        }
    }

    fn for_model(self) -> Self {
        Self {
            first_pass: FirstPass::WithProofs,
            rows: [MODEL, SEARCH].concat(),
            first_effort: Effort::until_failure(Cheap),
            call_times: Some([2, 4, 10].map(Duration::from_secs)),
            explanation: self.explanation.and(Some(Explanation::EachTheorem(20))),
            ..self
        }
    }

    pub(super) fn has(&self, task: Task) -> bool {
        self.rows.iter().any(|row| row.task == task)
    }

    /// The position of the row to which a new proof sets the other goals back.
    pub(super) fn start_of_last_level(&self) -> usize {
        self.rows.partition_point(|row| row.level < REPEATED_LEVEL)
    }

    /// The work that the unproved goals may have had together, up to the end of a level.
    pub(super) fn budget_at(&self, level: u8) -> Duration {
        let percent = if level < RESERVED_LEVEL { BUDGET - RESERVE } else { BUDGET };
        if self.limits == Limits::Nothing { Duration::MAX } else { self.unit * percent / 100 }
    }

    /// The work at which a single task stops, guaranteed or not: the whole budget, beyond its proposer's share.
    pub(super) fn budget_of(&self, row: Row) -> Duration {
        self.budget_at(RESERVED_LEVEL).saturating_add(self.unit * row.share / 100)
    }
}

/// Whether the options permit a task.
fn is_allowed(task: Task, solving: &Solving<'_>) -> bool {
    match task {
        Task::Derive => true,
        _ if solving.stops_at_failure => false,
        Task::Written | Task::Solve(_) | Task::Refute | Task::JudgeTogether | Task::JudgeAlone => true,
        // A budget that the user gave is not raised.
        Task::Retry(tactic) => {
            solving.may_retry && (solving.rlimit.is_none() || tactic == Tactic::BreadthFirst)
        }

        Task::Walks | Task::DeepViolation => {
            solving.may_redecompose && solving.may_infer && solving.search.and(solving.learning).is_some()
        }
        Task::LargeInstances
        | Task::Types(_)
        | Task::Predicates(_)
        | Task::Untyped(_)
        | Task::Infer
        | Task::InferIfRefuted
        | Task::InferThoroughly
        | Task::Lemmas
        | Task::Liveness
        | Task::NarrowestFamily
        | Task::ModelCheck => solving.may_redecompose,
    }
}
