//! `paxprove lsp`: runs the language server on standard input and output.

use anyhow::{Context, Result};
use engine::options::Options;
use engine::session::Session;
use server::{Connection, Ending};
use verdict::exit::ExitStatus;

use super::Output;
use crate::args::Lsp;
use crate::prover::worker_command;

/// Serves requests until the editor shuts the server down.
pub fn run(args: &Lsp) -> Result<Output> {
    let options = Options { jobs: args.jobs, search: args.search, ..Options::default() };
    let session = Session::new(options, worker_command()?, args.caching.open()?);
    let (connection, threads) = Connection::stdio();
    let ending = server::serve(&connection, session, args.include.clone())?;
    // The I/O threads exit once the connection is dropped.
    drop(connection);
    threads.join().context("cannot read or write messages")?;
    let status = match ending {
        Ending::Orderly => ExitStatus::Proved,
        // The status whose exit code is 1.
        Ending::ExitWithoutShutdown => ExitStatus::Refuted,
    };
    Ok(Output { text: String::new(), status })
}
