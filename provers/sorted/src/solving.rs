//! The settings of a run, and how verification conditions are passed to the solver with them.

use std::borrow::Borrow;
use std::ops::Deref;
use std::path::Path;
use std::time::Duration;

use budget::stop::Stop;
use cache::lookup::{self, JobResult, Solver};
use problem::Problem;
use problem::written::StepOptions;
use resources::Resources;
use resources::event::{Event, QueryDone, unwatched};
use solver::discharge::{CallCache, Discharged, Hooks, Job, Round, discharge};

use crate::answers::Judged;
use crate::attempt::Triage;
use crate::evidence::EarlyCounterexample;

/// The solver settings and shared resources of one run.
#[derive(Clone, Copy)]
#[expect(clippy::struct_excessive_bools, reason = "the settings are independent")]
pub struct Solving<'a> {
    /// The solvers, the cache and the observers. Their fields are also those of the settings.
    pub resources: Resources<'a>,
    /// The largest budget of a stage, if it overrides the budgets chosen by lowering.
    pub rlimit: Option<u32>,
    /// Whether a single stage with breadth-first quantifier instantiation replaces the usual stages.
    pub is_breadth_first: bool,
    /// The time limit of each counterexample search; `None` disables the search.
    pub search: Option<Duration>,
    /// Whether a theorem may get other derivations than the one from the theorems before it: from auxiliary
    /// invariants, written proofs or liveness rules.
    pub may_redecompose: bool,
    /// Whether obligations that hit the resource limit are retried with other solver settings.
    pub may_retry: bool,
    /// Whether no implicit assumption is added.
    pub is_strict: bool,
    /// Whether invariants that are not inductive are strengthened by inference.
    pub may_infer: bool,
    /// Whether the kernel may prove a theorem, which does not show that its terms are well defined.
    pub may_prove_untyped: bool,
    /// How written proofs are checked.
    pub steps: StepOptions,
    /// The scale of the work that the search for invariants may do; `None` if none are learned from samples.
    pub learning: Option<Duration>,
    /// Whether an action that is never enabled is a warning instead of an error.
    pub allows_dead_actions: bool,
    /// The folder to which queries are written as SMT-LIB, if any.
    pub dump_smt: Option<&'a Path>,
    /// The solver calls of this run, which are not repeated.
    pub calls: Option<&'a CallCache>,
    /// The last solver round. A query that it leaves open is postponed.
    pub last_round: Round,
    /// Whether a theorem is given up at its first unproved obligations, by a caller that has other candidates.
    pub stops_at_failure: bool,
    /// Receives each counterexample as soon as it is confirmed.
    pub on_counterexample: &'a (dyn Fn(EarlyCounterexample<'_>) + Sync),
    /// Receives each judged formula as soon as it has a counterexample.
    pub on_answer: &'a (dyn Fn(&Problem, &Judged) + Sync),
}

impl<'a> Deref for Solving<'a> {
    type Target = Resources<'a>;

    fn deref(&self) -> &Resources<'a> {
        &self.resources
    }
}

impl<'a> Solving<'a> {
    /// The default settings, without a search for counterexamples or samples.
    pub fn new(resources: Resources<'a>) -> Self {
        Self {
            resources,
            rlimit: None,
            is_breadth_first: false,
            search: None,
            may_redecompose: true,
            may_retry: true,
            is_strict: false,
            may_infer: true,
            may_prove_untyped: true,
            steps: StepOptions::default(),
            learning: None,
            allows_dead_actions: false,
            dump_smt: None,
            calls: None,
            last_round: Round::Full,
            stops_at_failure: false,
            on_counterexample: &|_| {},
            on_answer: &|_, _| {},
        }
    }

    /// The same settings for a caller that needs the obligations of the sorted encoding, or what they show.
    #[must_use]
    pub fn sorted_only(self) -> Self {
        Self { may_prove_untyped: false, ..self }
    }

    /// The same settings with another flag that cancels.
    #[must_use]
    pub fn stopped_by(self, stop: &'a Stop) -> Self {
        Self { resources: Resources { stop, ..self.resources }, ..self }
    }

    /// The same settings for a run whose proofs and queries the user does not see.
    #[must_use]
    pub fn unannounced(self) -> Self {
        Self { resources: Resources { on_proof: &|_| {}, ..self.resources }, dump_smt: None, ..self }
    }

    /// The same settings without progress events.
    #[must_use]
    pub fn unwatched(self) -> Self {
        Self {
            resources: Resources { on_event: &unwatched, ..self.resources },
            on_counterexample: &|_| {},
            ..self
        }
    }

    /// Discharges verification conditions, and reports progress.
    pub fn discharge<J: Borrow<Job> + Sync>(&self, jobs: &[J]) -> Vec<Option<Discharged>> {
        self.discharge_with(jobs, None)
    }

    /// Like [`Self::discharge`], but drops the jobs that `triage` selects between rounds.
    fn discharge_with<J: Borrow<Job> + Sync>(
        &self,
        jobs: &[J],
        triage: Option<&Triage<'_>>,
    ) -> Vec<Option<Discharged>> {
        let names: Vec<&str> = jobs.iter().map(|job| job.borrow().id.as_str()).collect();
        (self.on_event)(Event::Expected(&names));
        let on_start = |job_idx: usize| (self.on_event)(Event::Started(names[job_idx]));
        let on_done = |job_idx: usize, done: &Discharged| {
            (self.on_event)(Event::Done(names[job_idx], QueryDone::solved(done)));
        };
        let make_backend = |worker_idx: usize| self.backends.backend(worker_idx, self.stop);
        let by_index = |round: Option<Round>, open: &[usize]| -> Vec<usize> {
            let ids: Vec<&str> = open.iter().map(|job_idx| names[*job_idx]).collect();
            let dropped = triage.map_or_default(|triage| triage(round, &ids));
            dropped.into_iter().map(|position| open[position]).collect()
        };
        let triage = triage.map(|_| &by_index as &solver::discharge::Triage<'_>);
        let hooks = Hooks {
            on_start: &on_start,
            on_done: &on_done,
            triage,
            calls: self.calls,
            last_round: self.last_round,
        };
        discharge(jobs, self.n_workers, self.limits, &make_backend, self.stop.flag(), hooks)
    }

    /// Resolves the jobs of the named module from the cache or the solver: see [`lookup::resolve_jobs`].
    pub fn resolve_jobs(
        &self,
        module: &str,
        jobs: &mut [Job],
        is_failure_final: &(dyn Fn(usize) -> bool + Sync),
        triage: Option<&Triage<'_>>,
    ) -> Vec<JobResult> {
        let on_known = |job: &Job, discharged: &Discharged, is_cached| {
            (self.on_event)(Event::Expected(&[&job.id]));
            (self.on_event)(Event::Done(&job.id, QueryDone { is_cached, ..QueryDone::solved(discharged) }));
        };
        let solve = |jobs: &[&Job]| self.discharge_with(jobs, triage);
        let solver =
            Solver { seed: self.limits.seed, n_workers: self.n_workers, solve: &solve, on_known: &on_known };
        lookup::resolve_jobs(self.cache, module, jobs, is_failure_final, &solver)
    }
}
