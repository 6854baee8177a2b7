//! `paxprove solve-worker`: the entry point of a solver process, which reads verification conditions from
//! standard input.

use std::io;

use verdict::exit::ExitStatus;

/// Serves until standard input ends.
pub fn run() -> ExitStatus {
    match solver::worker::serve(io::stdin().lock(), io::stdout()) {
        Ok(()) => ExitStatus::Proved,
        Err(_) => ExitStatus::Internal,
    }
}
