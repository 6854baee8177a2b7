//! The prover's API for other programs, such as an editor, a notebook or the command line.
//!
//! A session keeps solver processes and cached results between proofs. It has no per-proof state, so several
//! proofs can run concurrently, each with its own [`Stop`]. The root module is passed as source text, because
//! a file need not be named after its module and an editor may have unsaved changes. Referenced modules are
//! looked up by name.

use std::path::Path;

use anyhow::Result;
use budget::stop::Stop;
use cache::Cache;
use problem::Problem;
use problem::source::Source;
use project::configuration;
use project::load::{LoadedModule, load_from};
use project::texts::{SourceProvider, Text};
use resources::Resources;
use resources::event::Tell;
use resources::solvers::SolverPool;
use resources::usage::timed;
use solver::worker::WorkerCommand;
use sorted_prover::solving::Solving;
use verdict::times::StageTimes;

use crate::conjuncts::{self, Judgment};
use crate::identity::STAGES;
use crate::options::Options;

/// The options, solver processes and cache that several proofs share.
#[derive(Debug)]
pub struct Session {
    options: Options,
    solvers: SolverPool,
    cache: Option<Cache>,
}

impl Session {
    /// Creates a session without starting any process. `worker` is the command for a solver process: a
    /// program that calls [`solver::worker::serve`] on its standard input and output.
    pub fn new(options: Options, worker: WorkerCommand, answers: Option<Cache>) -> Self {
        Self { options, solvers: SolverPool::new(worker), cache: answers }
    }

    /// Poses the problem of a module, without a solver. Its errors become diagnostics; an error here means that a source
    /// exists but cannot be read. The properties of its TLC configuration count as theorems.
    pub fn analyse(&self, root: Text, others: &dyn SourceProvider) -> Result<Problem> {
        let mut times = StageTimes::default();
        let name = root.name.clone();
        let mut loaded = timed(&mut times.parse, || load_with_configuration(root, others))?;
        project::load::link_proofs(&mut loaded, others);
        Ok(problem::pose(Path::new(&name), Source { times, ..Source::configured(loaded, &[]) }))
    }

    /// Judges the saved conjuncts of a module with its properties, if it has any.
    pub fn judge_saved_conjuncts(
        &self,
        root: Text,
        others: &dyn SourceProvider,
        stop: &Stop,
    ) -> Result<Option<Judgment>> {
        let name = root.name.clone();
        let loaded = load_with_configuration(root, others)?;
        let judge = || conjuncts::judge(Path::new(&name), &loaded, &[], &self.solving(stop, &|_| {}));
        problem::conjuncts::has_saved_conjuncts(&loaded.root).then(judge).transpose()
    }

    /// The solver context of this session, for callers that make their own queries.
    pub fn solving<'a>(&'a self, stop: &'a Stop, event_sink: Tell<'a>) -> Solving<'a> {
        let resources = Resources {
            n_workers: self.options.n_workers(),
            limits: self.options.limits(),
            cache: self.cache.as_ref(),
            build: STAGES,
            on_event: event_sink,
            ..Resources::new(&self.solvers, stop)
        };
        Solving {
            rlimit: self.options.rlimit,
            search: self.options.search_time(),
            techniques: self.options.techniques(),
            learning: self.options.search_time(),
            allows_dead_actions: self.options.allows_dead_actions,
            dump_smt: self.options.dump_smt.as_deref(),
            ..Solving::new(resources)
        }
    }

    /// Starts solver processes ahead of their first use.
    pub fn warm_up(&self) {
        self.solvers.warm_up(self.options.n_workers());
    }

    /// The cache of solver results, if there is one.
    pub fn cache(&self) -> Option<&Cache> {
        self.cache.as_ref()
    }
}

fn load_with_configuration(root: Text, others: &dyn SourceProvider) -> Result<LoadedModule> {
    let name = root.name.clone();
    let mut loaded = load_from(root, others)?;
    configuration::attach(&mut loaded, Path::new(&name), None);
    Ok(loaded)
}
