//! `paxprove` with solver processes that keep their answers in the folder `PAXPROVE_TEST_ANSWERS`. Most tests run
//! this program, so that `paxprove` itself has no way to take an answer from there.

#[path = "../main.rs"]
mod paxprove;

use std::path::PathBuf;
use std::process::ExitCode;
use std::{env, io};

use harness::answers::KeptAnswers;
use solver::backend::{Backend, SolverError};
use solver::z3::Z3;

fn main() -> ExitCode {
    if env::args_os().nth(1).is_none_or(|command| command != "solve-worker") {
        return paxprove::main();
    }
    match solver::worker::serve_with(io::stdin().lock(), io::stdout(), backend) {
        Ok(()) => ExitCode::SUCCESS,
        Err(_) => ExitCode::FAILURE,
    }
}

fn backend() -> Result<Box<dyn Backend>, SolverError> {
    let folder = env::var_os("PAXPROVE_TEST_ANSWERS")
        .ok_or_else(|| SolverError::Internal("`PAXPROVE_TEST_ANSWERS` is not set".to_owned()))?;
    Ok(Box::new(KeptAnswers::new(Box::new(Z3::new()?), PathBuf::from(folder))))
}
