//! `paxprove`: parses the command line, runs the command, and returns its exit code.

use std::process::ExitCode;

use cli::args::Cli;

/// Terms cause many small allocations on several threads, which mimalloc handles well.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> ExitCode {
    let cli = Cli::parse_or_exit();
    cli::commands::run(cli).into()
}
