//! The settings of a run, and how verification conditions are passed to the solver with them.

use bitflags::bitflags;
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

bitflags! {
    /// What a search may do. An option or a caller takes some away before it begins.
    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub struct Techniques: u8 {
        /// Derive a theorem otherwise than from those before it: from auxiliary invariants, written proofs or liveness rules.
        const DERIVATIONS = 1;
        /// Retry an obligation that hits the resource limit with other solver settings.
        const RETRIES = 1 << 1;
        /// Add implicit assumptions.
        const ASSUMPTIONS = 1 << 2;
        /// Strengthen an invariant that is not inductive by inference.
        const INFERENCE = 1 << 3;
        /// Have the kernel prove a theorem, which does not show that its terms are well defined.
        const KERNEL = 1 << 4;
    }
}

/// The solver settings and shared resources of one run.
#[derive(Clone, Copy)]
pub struct Solving<'a> {
    /// The solvers, the cache and the observers. Their fields are also those of the settings.
    pub resources: Resources<'a>,
    /// The largest budget of a stage, if it overrides the budgets chosen by lowering.
    pub rlimit: Option<u32>,
    /// Whether a single stage with breadth-first quantifier instantiation replaces the usual stages.
    pub is_breadth_first: bool,
    /// The time limit of each counterexample search; `None` disables the search.
    pub search: Option<Duration>,
    /// What the search may do.
    pub techniques: Techniques,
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
            techniques: Techniques::all(),
            steps: StepOptions::default(),
            learning: None,
            allows_dead_actions: false,
            dump_smt: None,
            calls: None,
            last_round: Round::Full,
            on_counterexample: &|_| {},
            on_answer: &|_, _| {},
        }
    }

    /// Whether the search has these techniques.
    pub fn has(&self, techniques: Techniques) -> bool {
        self.techniques.contains(techniques)
    }

    /// The same settings without some techniques.
    #[must_use]
    pub fn without(self, techniques: Techniques) -> Self {
        Self { techniques: self.techniques - techniques, ..self }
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
