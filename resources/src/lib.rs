//! What a run lends to every method: solver processes, the cache, the flag that cancels, and the observers.

pub mod event;
pub mod solvers;
pub mod usage;

use std::path::PathBuf;

use budget::stop::{Reason, Stop};
use cache::Cache;
use solver::backend::{Backend, Limits};

use crate::event::{Tell, unwatched};
use crate::solvers::Backends;

/// The shared resources of one run.
#[derive(Clone, Copy)]
pub struct Resources<'a> {
    /// How many solvers run at a time.
    pub n_workers: usize,
    /// The time and memory limits of each query.
    pub limits: Limits,
    /// The source of solver backends.
    pub backends: &'a dyn Backends,
    /// Set when the work is canceled.
    pub stop: &'a Stop,
    /// The cache, if it is enabled.
    pub cache: Option<&'a Cache>,
    /// Names the build of the program, in the keys of those cached results that depend on it.
    pub build: &'static str,
    /// Receives progress events.
    pub on_event: Tell<'a>,
    /// Receives the name of each theorem as soon as it has a proof.
    pub on_proof: &'a (dyn Fn(&str) + Sync),
}

impl<'a> Resources<'a> {
    /// One solver with the default limits, and no cache or observers.
    pub fn new(backends: &'a dyn Backends, stop: &'a Stop) -> Self {
        Self {
            n_workers: 1,
            limits: Limits::default(),
            backends,
            stop,
            cache: None,
            build: "",
            on_event: &unwatched,
            on_proof: &|_| {},
        }
    }

    /// A backend for each worker.
    pub fn workers(&self) -> impl Iterator<Item = Box<dyn Backend + Send>> {
        (0..self.n_workers.max(1)).map(|worker| self.backends.backend(worker, self.stop))
    }
}

/// The limit that has stopped a run, with its option.
pub fn stop_text(reason: Reason) -> &'static str {
    match reason {
        Reason::Asked => "interrupted",
        Reason::Deadline => "out of time (`--time-limit`)",
        Reason::Time => "out of time (`--timeout`)",
        Reason::Memory => "out of memory (`--memory`)",
    }
}

/// The name of the file for the query with an id: that id, with unsafe characters replaced.
pub fn query_file_name(id: &str) -> PathBuf {
    let fit = |c: char| c.is_alphanumeric() || matches!(c, '.' | '_' | '-' | '@');
    let name: String = id.chars().map(|c| if fit(c) { c } else { '_' }).collect();
    PathBuf::from(format!("{name}.smt2"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn file_names_stay_in_their_folder() {
        assert_eq!(query_file_name("Inv.step.A.1"), PathBuf::from("Inv.step.A.1.smt2"));
        assert_eq!(query_file_name("../x/y"), PathBuf::from(".._x_y.smt2"));
    }
}
