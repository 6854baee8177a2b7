//! `paxprove`: parses the command line, runs the command, and returns its exit code.

use std::process::ExitCode;

use allocator as _;
use cli::args::{Cli, Command};
use platform::memory::allow_huge_pages;

pub(crate) fn main() -> ExitCode {
    // The first allocations would take several huge pages. `model-check` allows them when a search is large.
    let were_allowed = allow_huge_pages(false);
    if let Some(code) = cli::java_tools::run_if_asked() {
        return code.into();
    }

    let cli = Cli::parse_or_exit();
    allow_huge_pages(
        were_allowed && !matches!(cli.command, Some(Command::ModelCheck(_) | Command::Conform(_))),
    );
    cli::commands::run(cli).into()
}
