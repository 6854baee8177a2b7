//! `paxprove lsp`: answers an editor on standard input and output.

use anyhow::{Context, Result};
use engine::exit::ExitStatus;
use engine::options::Options;
use engine::session::Session;
use server::{Connection, Ending};

use super::Output;
use crate::args::Lsp;
use crate::prover::worker;

/// Answers until the editor has had enough.
pub fn run(args: &Lsp) -> Result<Output> {
    let options = Options { jobs: args.jobs, search: args.search, ..Options::default() };
    let session = Session::new(options, worker()?, args.caching.open()?);
    let (connection, threads) = Connection::stdio();
    let ending = server::serve(&connection, session, args.include.clone())?;
    // The threads end when nobody sends any more.
    drop(connection);
    threads.join().context("cannot read or write messages")?;
    let status = match ending {
        Ending::Orderly => ExitStatus::Proved,
        // The status whose exit code is 1.
        Ending::ExitWithoutShutdown => ExitStatus::Refuted,
    };
    Ok(Output { text: String::new(), status })
}
