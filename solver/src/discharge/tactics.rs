//! The solver calls for one verification condition in each round: its stages, and cheaper probes before them.
//!
//! Soundness: every call asserts a subset of the condition's hypotheses, or their [focused](focus) form, so an
//! unsat result proves it.
//!
//! A *stage* is one solver call on a verification condition, with its own hypotheses and budget. Hypotheses
//! are ranked in *tiers*, the most relevant in tier 0, and a stage asserts those up to some tier. A
//! hypothesis is *close* if it mentions only symbols of the goal, its premises and the guards of its action.
//! A *hint* is the unsat core of a similar condition.

use std::borrow::Cow;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use budget::Work;
use vcgen::lower::{EXTRA, focus};
use vcgen::vc::{LabeledHypothesis, Origin, Stage, Vc};

use super::{CallCache, Discharged, Job, NotProved, Outcome, Round, SatResultKind, StageReport};
use crate::backend::{Answer, Backend, Check, Limits, SolverError, UnknownReason};
use crate::canonical::Key;

/// The largest budget of a solver call in the first round.
pub const CHEAP_BUDGET: u32 = 200_000;
/// The largest budget of a solver call in the second round.
const MODERATE_BUDGET: u32 = 1_500_000;
/// The budgets of two probes in the second round: with the focused condition, and with breadth-first
/// quantifier instantiation.
const FOCUSED_BUDGET: u32 = 500_000;
const BREADTH_FIRST_BUDGET: u32 = 1_000_000;
/// The budget for the attempt with the hinted hypotheses.
const HINT_BUDGET: u32 = 100_000;

/// A further restriction on the hypotheses of a stage.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Premises {
    /// None.
    All,
    /// Premise selection: beyond tier 0, only hypotheses that mention no other symbols than the goal.
    Selected,
    /// The unsat core of a similar condition.
    Hinted,
    /// Those that remain after [`focus`].
    Focused,
}

/// A way to call the solver. `stage.rlimit` is its budget.
#[derive(Clone)]
struct Tactic {
    stage: Stage,
    premises: Premises,
    /// Whether the call is discarded, with its cost, if it exhausts the budget. The solver is deterministic,
    /// so a probe that ends early has the result and the cost that any larger budget would give.
    is_probe: bool,
}

impl Tactic {
    fn probe(stage: Stage, premises: Premises) -> Self {
        Self { stage, premises, is_probe: true }
    }

    fn of_stage(stage: &Stage) -> Self {
        Self { stage: stage.clone(), premises: Premises::All, is_probe: false }
    }

    /// Whether the two differ at most in their budgets.
    fn is_like(&self, other: &Self) -> bool {
        self.premises == other.premises && self.stage == Stage { rlimit: self.stage.rlimit, ..other.stage }
    }

    fn asserts(&self, job: &Job, hypothesis: &LabeledHypothesis) -> bool {
        self.stage.asserts(hypothesis)
            && match self.premises {
                Premises::All | Premises::Focused => true,
                Premises::Selected => hypothesis.tier == 0 || hypothesis.is_close(),
                Premises::Hinted => hypothesis.origin == Origin::Goal || job.hint.contains(&hypothesis.label),
            }
    }

    fn n_asserted(&self, job: &Job) -> usize {
        job.vc.hypotheses.iter().filter(|it| self.asserts(job, it)).count()
    }
}

/// How a solver call ended without a proof.
#[derive(Clone, Copy, PartialEq, Eq)]
enum End {
    /// A larger budget would not change the result.
    Finished,
    Exhausted,
}

/// A job in progress.
pub(super) struct InProgress {
    pub(super) so_far: Discharged,
    tried: Vec<(Tactic, End)>,
    is_settled: bool,
}

/// The solver of a worker thread.
pub(super) struct Solver<'a> {
    pub(super) backend: &'a mut dyn Backend,
    pub(super) limits: Limits,
    pub(super) stop: &'a AtomicBool,
    pub(super) calls: Option<&'a CallCache>,
    /// The work of its calls, including discarded probes, except those that an earlier batch made.
    pub(super) work: Duration,
}

impl Solver<'_> {
    /// Makes a call that asserts all hypotheses of a condition.
    fn check(&mut self, vc: &Vc, stage: &Stage) -> Result<Check, SolverError> {
        let cached = self.calls.map(|calls| (calls, Key::of_call(vc, stage, self.limits.seed)));
        if let Some(hit) = cached.and_then(|(calls, key)| calls.look_up(key, vc, stage)) {
            if !hit.is_from_earlier_batch {
                self.charge(&hit.check);
            }
            return Ok(hit.check);
        }

        let check = self.backend.check(vc, stage, self.limits)?;
        if let Some((calls, key)) = cached {
            calls.insert(key, vc, stage, &check);
        }
        self.charge(&check);
        Ok(check)
    }

    fn charge(&mut self, check: &Check) {
        self.work += if check.answer == Answer::Unknown(UnknownReason::Timeout) {
            self.limits.timeout
        } else {
            Work::SolverCall.times(1) + Work::ResourceUnit.times(check.rlimit)
        };
    }
}

impl InProgress {
    pub(super) fn new() -> Self {
        let no_stage = UnknownReason::Incomplete("it is too large to attempt".to_owned());
        let so_far = Discharged {
            outcome: Outcome::NotProved(NotProved::Unknown(no_stage)),
            stages: Vec::new(),
            had_hint: false,
            rlimit_total: 0,
            time_total: Duration::ZERO,
        };
        Self { so_far, tried: Vec::new(), is_settled: false }
    }

    /// Whether the result is final.
    pub(super) fn is_settled(&self) -> bool {
        self.is_settled
    }

    /// Whether every stage has run with its whole budget.
    pub(super) fn is_through(&self, job: &Job) -> bool {
        stages(job).iter().all(|stage| self.known_end(&Tactic::of_stage(stage)).is_some())
    }

    /// Makes the solver calls of a round, until one gives a final result.
    pub(super) fn advance(&mut self, job: &Job, round: Round, solver: &mut Solver<'_>) {
        let stages = stages(job);
        let largest = match round {
            Round::Cheap => CHEAP_BUDGET,
            Round::Moderate => MODERATE_BUDGET,
            Round::Full => u32::MAX,
        };
        if self.tried.is_empty() {
            self.start(job, &stages, solver);
        }
        if round == Round::Moderate
            && self.tried.iter().any(|(_, end)| *end == End::Exhausted)
            && let Some(tactic) = focused_probe(&stages)
        {
            self.run(job, tactic, solver);
        }
        // E-matching with more and more hypotheses. If these already swamp the solver, more will too.
        let is_stuck =
            stages.iter().filter(|it| !it.mbqi && !it.is_close && round != Round::Full).any(|it| {
                let tactic = if it.rlimit <= largest {
                    Tactic::of_stage(it)
                } else {
                    Tactic::probe(Stage { rlimit: CHEAP_BUDGET, ..it.clone() }, Premises::All)
                };
                self.run(job, tactic, solver) == End::Exhausted && it.rlimit > CHEAP_BUDGET
            });
        if round == Round::Cheap {
            // The other tactics exhaust their budgets on most false conditions, so they wait until the caller
            // has searched for a counterexample.
            return;
        }
        if is_stuck {
            if let Some(tactic) = breadth_first_probe(&stages) {
                self.run(job, tactic, solver);
            }
        } else {
            let mut own_models = own_models_probe(&stages);
            for stage in stages.iter().filter(|it| it.rlimit <= largest) {
                if let Some(tactic) = own_models.take_if(|_| stage.mbqi) {
                    self.run(job, tactic, solver);
                }
                self.run(job, Tactic::of_stage(stage), solver);
            }
        }
    }

    /// Tries the hinted hypotheses, and then the selected ones.
    fn start(&mut self, job: &Job, stages: &[Stage], solver: &mut Solver<'_>) {
        if let Some(widest) = job.vc.widest_stage().filter(|_| !job.hint.is_empty()) {
            let stage = Stage { rlimit: widest.rlimit.min(HINT_BUDGET), ..widest.clone() };
            let hinted = Tactic { stage, premises: Premises::Hinted, is_probe: false };
            if hinted.n_asserted(job) < job.vc.hypotheses.len() {
                self.so_far.had_hint = true;
                self.run(job, hinted, solver);
            }
        }
        let [first, second, ..] = stages else { return };
        let selected = Tactic::probe(Stage { rlimit: first.rlimit, ..second.clone() }, Premises::Selected);
        let [n_first, n_second] = [first, second].map(|it| Tactic::of_stage(it).n_asserted(job));
        if first.tier == 0
            && second.tier < EXTRA
            && (n_first + 1..n_second).contains(&selected.n_asserted(job))
            && self.run(job, selected, solver) == End::Finished
        {
            // The first stage has fewer hypotheses, and would fail too.
            self.tried.push((Tactic::of_stage(first), End::Finished));
        }
    }

    /// How a tactic would end, if earlier calls show that.
    fn known_end(&self, tactic: &Tactic) -> Option<End> {
        let mut alike = self.tried.iter().filter(|(known, _)| known.is_like(tactic));
        let covers = |known: &Tactic| {
            known.stage.rlimit >= tactic.stage.rlimit && (tactic.is_probe || !known.is_probe)
        };
        alike.find(|(known, end)| *end == End::Finished || covers(known)).map(|(_, end)| *end)
    }

    /// Calls the solver, unless the result is known.
    fn run(&mut self, job: &Job, tactic: Tactic, solver: &mut Solver<'_>) -> End {
        if self.is_settled || solver.stop.load(Ordering::Relaxed) {
            return End::Finished;
        }
        if let Some(end) = self.known_end(&tactic) {
            return end;
        }
        let is_focused = tactic.premises == Premises::Focused;
        let is_whole = !is_focused && tactic.n_asserted(job) == job.vc.hypotheses.len();
        let vc = if is_whole {
            Cow::Borrowed(&job.vc)
        } else if is_focused {
            Cow::Owned(focus(&job.vc.for_stage(&tactic.stage)))
        } else {
            Cow::Owned(job.vc.filter_hypotheses(|it| tactic.asserts(job, it)))
        };
        let mut end = End::Finished;
        match solver.check(&vc, &tactic.stage) {
            Ok(check) => {
                if check.answer == Answer::Unknown(UnknownReason::ResourceLimit) {
                    end = End::Exhausted;
                }
                if end == End::Finished || !tactic.is_probe {
                    self.record(&tactic, &check);
                    (self.so_far.outcome, self.is_settled) = interpret(&vc, is_whole, check.answer);
                }
            }
            Err(error) => {
                (self.so_far.outcome, self.is_settled) = (Outcome::NotProved(NotProved::Failed(error)), true);
            }
        }
        self.tried.push((tactic, end));
        end
    }

    /// Adds the cost of a call to that of the job.
    fn record(&mut self, tactic: &Tactic, check: &Check) {
        let Check { ref answer, rlimit, time } = *check;
        self.so_far.rlimit_total += rlimit;
        self.so_far.time_total += time;
        let said = match answer {
            Answer::Unsat { .. } => SatResultKind::Unsat,
            Answer::Sat(_) => SatResultKind::Sat,
            Answer::Unknown(reason) => SatResultKind::Unknown(reason.clone()),
        };
        if tactic.premises != Premises::Hinted {
            let Stage { tier, mbqi, .. } = tactic.stage;
            self.so_far.stages.push(StageReport { tier, mbqi, said, rlimit, time });
        }
    }
}

/// The stages of a job, within its largest budget.
fn stages(job: &Job) -> Vec<Stage> {
    job.vc.stages.iter().map(|it| Stage { rlimit: it.rlimit.min(job.max_budget), ..it.clone() }).collect()
}

/// The E-matching stage with the most hypotheses among some, unless it is speculative or already has a depth.
fn widest_stage<'s>(stages: impl Iterator<Item = &'s Stage>) -> Option<&'s Stage> {
    let widest = stages.filter(|it| !it.mbqi && !it.is_close).max_by_key(|it| it.tier);
    widest.filter(|it| it.depth.is_none() && it.rlimit > CHEAP_BUDGET)
}

/// A probe against irrelevant hypotheses, the usual reason why a condition exhausts a small budget.
fn focused_probe(stages: &[Stage]) -> Option<Tactic> {
    let widest = widest_stage(stages.iter().filter(|it| it.tier < EXTRA))?;
    let stage = Stage { rlimit: widest.rlimit.min(FOCUSED_BUDGET), ..widest.clone() };
    Some(Tactic::probe(stage, Premises::Focused))
}

/// A probe against matching loops.
fn breadth_first_probe(stages: &[Stage]) -> Option<Tactic> {
    let widest = widest_stage(stages.iter())?;
    Some(Tactic::probe(widest.breadth_first(widest.rlimit.min(BREADTH_FIRST_BUDGET)), Premises::All))
}

/// Model-based instantiation with the first stage's hypotheses, so that earlier lemmas cannot hinder a proof
/// that does not need them.
fn own_models_probe(stages: &[Stage]) -> Option<Tactic> {
    let first = stages.first()?;
    let has_more = stages.iter().any(|it| it.tier > first.tier && it.tier < EXTRA);
    has_more.then(|| Tactic::probe(Stage { mbqi: true, ..first.clone() }, Premises::All))
}

/// The outcome for a solver result on the hypotheses of `asserted`, and whether it is final.
fn interpret(asserted: &Vc, is_whole: bool, answer: Answer) -> (Outcome, bool) {
    match answer {
        Answer::Unsat { core } => {
            match core.iter().find(|label| asserted.hypotheses.iter().all(|it| it.label != **label)) {
                None => (Outcome::Proved { core }, true),
                Some(label) => {
                    let problem =
                        format!("its unsat core contains `{label}`, which is not a hypothesis of the stage");
                    (Outcome::NotProved(NotProved::Failed(SolverError::Internal(problem))), true)
                }
            }
        }
        Answer::Sat(model) if is_whole => (Outcome::NotProved(NotProved::Satisfiable(model)), true),
        Answer::Sat(_) => {
            let reason = UnknownReason::Incomplete("some hypotheses were not looked at".to_owned());
            (Outcome::NotProved(NotProved::Unknown(reason)), false)
        }
        Answer::Unknown(reason) => (Outcome::NotProved(NotProved::Unknown(reason)), false),
    }
}
