//! Creates the proof session for a command. Its solver workers are child processes of this executable.

use anyhow::{Context, Result};
use cache::Cache;
use engine::options::Options;
use engine::session::Session;
use solver::worker::WorkerCommand;

use crate::supervisor::Supervisor;

/// Creates a session with the given cache, installs the interrupt handler, and applies the time and memory
/// limits.
pub fn session(supervisor: &Supervisor, options: Options, cache: Option<Cache>) -> Result<Session> {
    supervisor.handle_interrupts()?;
    supervisor.set_limits(&options);
    Ok(Session::new(options, worker_command()?, cache))
}

/// Returns the command that starts a solver worker. It fails if the wrong Z3 is loaded, which a worker would report only
/// at the first query, after the searches that come before it.
pub fn worker_command() -> Result<WorkerCommand> {
    solver::z3::check_version()?;
    let program = std::env::current_exe().context("cannot locate the paxprove executable")?;
    Ok(WorkerCommand { program, args: vec!["solve-worker".to_owned()] })
}
