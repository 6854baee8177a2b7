//! The prover as other programs call it: an editor, a notebook, the command line.
//!
//! A session keeps solver processes and answers between proofs. Nothing in it belongs to a single proof, so that several
//! run at a time, each with a stop of its own. The root is given as a text, and not by its name: a file need not be
//! called as its module, and an editor has the text at hand. What it refers to is looked for by name.
//!
//! ```text
//! Text, Texts ─analyse→ Front (diagnostics, trees, obligations) ─prove→ Run (verdicts, evidence)
//! ```

use std::path::Path;

use anyhow::Result;
use solver::worker::WorkerCommand;

use crate::attempt::Solving;
use crate::cache::Cache;
use crate::driver::{self, Front, Run, Until};
use crate::event::Tell;
use crate::load::load_from;
use crate::options::Options;
use crate::resources::{StageTimes, timed};
use crate::select::Selection;
use crate::solvers::Solvers;
use crate::stop::Stop;
use crate::texts::{Text, Texts};
use crate::{configuration, model};

/// How to prove, by which solvers, with which answers from before.
#[derive(Debug)]
pub struct Session {
    options: Options,
    solvers: Solvers,
    answers: Option<Cache>,
}

impl Session {
    /// Nothing is started yet. Solvers run in processes that `worker` starts: a program that calls
    /// [`solver::worker::serve`] on its standard input and output.
    pub fn new(options: Options, worker: WorkerCommand, answers: Option<Cache>) -> Self {
        Self { options, solvers: Solvers::new(worker), answers }
    }

    /// Takes a module as far as `until`, without any solver. What is wrong with it is among the diagnostics; an error
    /// means that a text is there and cannot be read. The properties of its configuration count as theorems.
    pub fn analyse(&self, root: Text, others: &dyn Texts, until: Until) -> Result<Front> {
        let mut times = StageTimes::default();
        let name = root.name.clone();
        let mut loaded = timed(&mut times.parse, || load_from(root, others))?;
        configuration::attach(&mut loaded, Path::new(&name), None);
        model::prepare(&mut loaded, &[]);
        Ok(driver::front(Path::new(&name), loaded, times, until))
    }

    /// Proves what is selected of a module, until all is tried or `stop` is set. An error means that a condition could
    /// not be written to a file.
    pub fn prove(&self, front: Front, selection: &Selection, stop: &Stop, tell: Tell<'_>) -> Result<Run> {
        driver::prove(front, selection, &self.solving(stop, tell))
    }

    /// How conditions are solved here, for whoever asks about more than theorems.
    pub fn solving<'a>(&'a self, stop: &'a Stop, tell: Tell<'a>) -> Solving<'a> {
        Solving {
            n_workers: self.options.n_workers(),
            limits: self.options.limits(),
            rlimit: self.options.rlimit,
            backends: &self.solvers,
            stop,
            search: self.options.search_time(),
            depth: None,
            strengthens: true,
            // Who says what may be spent gets just that.
            persists: self.options.rlimit.is_none(),
            is_strict: self.options.is_strict,
            dump_smt: self.options.dump_smt.as_deref(),
            cache: self.answers.as_ref(),
            failures: None,
            triage: None,
            tell,
        }
    }

    /// Starts solver processes ahead of their first use.
    pub fn warm_up(&self) {
        self.solvers.warm_up(self.options.n_workers());
    }

    /// The answers that are kept, if any are.
    pub fn answers(&self) -> Option<&Cache> {
        self.answers.as_ref()
    }
}
