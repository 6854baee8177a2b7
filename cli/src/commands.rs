//! The commands. Each returns its text for standard output and its exit status; only [`run`] writes that
//! text, and only `main` exits.

pub mod baseline;
pub mod cache;
pub mod certify;
pub mod check;
pub mod confirm;
pub mod conform;
pub mod conjuncts;
pub mod doctor;
pub mod eval;
pub mod explain;
pub mod extract;
pub mod graph;
pub mod infer;
pub mod list;
pub mod lsp;
pub mod mcp;
pub mod merge;
pub mod model_check;
pub mod mutate;
mod open_step;
pub mod pages;
pub mod prove;
pub mod report;
pub mod schema;
pub mod show;
pub mod stability;
pub mod table;
pub(crate) mod tlapm;
pub mod translate;
pub mod vacuity;
pub mod worker;

mod sanitize;
mod stored_report;

use std::io::{self, IsTerminal, Write};
use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering};

use ::report::text::Style;
use anyhow::Result;
use lang::ast::Module;
use lang::diag::{Code, Diagnostic};
use lang::source::SourceMap;
use project::{load, omissions};
use tracing_subscriber::fmt::time::uptime;
use tracing_subscriber::prelude::*;
use verdict::exit::ExitStatus;
use verdict::wording::listed;

use crate::args::{Cli, Color, Command, Global};
use crate::supervisor::Supervisor;
use sanitize::sanitize_for_terminal;

static HAS_LOST_OUTPUT: AtomicBool = AtomicBool::new(false);

/// The result of a command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Output {
    /// The text for standard output.
    pub text: String,
    /// The exit status.
    pub status: ExitStatus,
}

/// Runs the requested command on a worker thread, while this thread handles interrupts and limits.
pub fn run(cli: Cli) -> ExitStatus {
    // `SIGUSR1` requests a progress report. It must not terminate any of our processes, including solver
    // workers.
    let _ = platform::terminal::status_request_flag();
    if let Some(Command::SolveWorker) = cli.command {
        return worker::run();
    }
    // An editor or an agent opens modules that the user has never looked at.
    if !matches!(cli.command, Some(Command::Lsp(_) | Command::Mcp)) {
        project::grants::grant(&cli.global.allow_env, &cli.global.allow_read);
    }
    if cli.global.verbose > 1 {
        log_to_stderr();
    }
    let supervisor = Supervisor::new(&cli.global);
    let waiting = supervisor.clone();
    waiting.supervise(move || dispatch(&cli, &supervisor))
}

/// Logs the engine's strategies, searches and decisions, with the seconds since the start. The crates are named, since
/// the libraries of the shared cache would log their requests.
fn log_to_stderr() {
    let ours = tracing_subscriber::filter::Targets::new().with_targets(
        [
            "cli",
            "engine",
            "sorted_prover",
            "untyped_prover",
            "infer",
            "confirm",
            "untyped",
            "sampling",
            "steps",
        ]
        .map(|name| (name, tracing::Level::DEBUG)),
    );
    let log = tracing_subscriber::fmt::layer().with_writer(io::stderr).with_target(false);
    tracing_subscriber::registry().with(log.with_timer(uptime())).with(ours).init();
}

/// Runs the command and prints its output. An `Err`, such as an unreadable file or an invalid glob, is a
/// usage error.
fn dispatch(cli: &Cli, supervisor: &Supervisor) -> ExitStatus {
    let style = style(&cli.global);
    let result = match &cli.command {
        None => prove::run(&cli.prove, style, supervisor),
        Some(Command::Prove(args)) => prove::run(args, style, supervisor),
        Some(Command::Merge(args)) => merge::run(args, style, supervisor),
        Some(Command::Translate(args)) => Ok(translate::run(args, style)),
        Some(Command::Check(args)) => check::run(args, style),
        Some(Command::List(args)) => list::run(args, style, supervisor),
        Some(Command::Show(args)) => show::run(args, style),
        Some(Command::Explain(args)) => explain::run(args, style, supervisor),
        Some(Command::Table(args)) => table::run(args, style, supervisor),
        Some(Command::ModelCheck(args)) => model_check::run(args, style, supervisor),
        Some(Command::Tlc) => Err(anyhow::anyhow!("`tlc` must be the first argument")),
        Some(Command::Pcal) => Err(anyhow::anyhow!("`pcal` must be the first argument")),
        Some(Command::Sany) => Err(anyhow::anyhow!("`sany` must be the first argument")),
        Some(Command::Tlapm) => Err(anyhow::anyhow!("`tlapm` must be the first argument")),
        Some(Command::Eval(args)) => eval::run(args, style, supervisor),
        Some(Command::Link) => Err(anyhow::anyhow!("`link` must be the first argument")),
        Some(Command::Infer(args)) => infer::run(args, style, supervisor),
        Some(Command::Try(args)) => conjuncts::run(args, style, supervisor),
        Some(Command::Report(args)) => report::run(args, style, supervisor),
        Some(Command::Graph(args)) => graph::run(args, style, supervisor),
        Some(Command::Vacuity(args)) => vacuity::run(args, style, supervisor),
        Some(Command::Mutate(args)) => mutate::run(args, style, supervisor),
        Some(Command::Stability(args)) => stability::run(args, style, supervisor),
        Some(Command::Certify(args)) => certify::run(args, style, supervisor),
        Some(Command::Confirm(args)) => confirm::run(args, style, supervisor),
        Some(Command::Conform(args)) => conform::run(args, style, supervisor),
        Some(Command::Extract(args)) => extract::run(args, style, supervisor),
        Some(Command::Cache(args)) => cache::run(args),
        Some(Command::Schema(args)) => schema::run(args),
        Some(Command::Baseline(args)) => baseline::run(args, style, supervisor),
        Some(Command::Doctor) => doctor::run(supervisor),
        Some(Command::Lsp(args)) => lsp::run(args),
        Some(Command::Mcp) => Ok(mcp::run()),
        Some(Command::Completions { shell }) => Ok(pages::completions(*shell)),
        Some(Command::Man) => pages::man(),
        Some(Command::SolveWorker) => return worker::run(),
    };
    print_output(result)
}

/// Prints the output of a command, or its error.
pub(crate) fn print_output(result: Result<Output>) -> ExitStatus {
    match result.and_then(|output| write_stdout(&output.text).map(|()| output.status)) {
        Ok(status) => status,
        Err(error) => {
            // If standard error is not writable either, the exit code still reports the error.
            let _ = writeln!(io::stderr(), "error: {error:#}");
            ExitStatus::Usage
        }
    }
}

/// Prints a note that lists the ignored modules, for commands that handle one module per file.
fn note_ignored_modules(file: &Path, sources: &SourceMap, root: &Module) -> io::Result<()> {
    let others = load::sibling_module_names(sources, root);
    if others.is_empty() {
        return Ok(());
    }
    let (file, others, name) = (file.display(), listed(&others), &root.name.text);
    writeln!(io::stderr(), "note: using only module `{name}` of `{file}`, and ignoring {others}")
}

/// Prints the warnings that a Java override, an edited algorithm or a nested theorem is ignored, for output without diagnostics.
fn warn_of_ignored_code(diagnostics: &[Diagnostic]) -> io::Result<()> {
    let codes = [
        load::JAVA_OVERRIDE,
        omissions::STALE_TRANSLATION,
        omissions::INNER_THEOREM,
        Code("checksum-mismatch"),
    ];
    for warning in diagnostics.iter().filter(|it| codes.contains(&it.code)) {
        writeln!(io::stderr(), "warning[{}]: {}", warning.code.0, sanitize_for_terminal(&warning.message))?;
    }
    Ok(())
}

fn style(global: &Global) -> Style {
    let is_colored = match global.color {
        Color::Always => true,
        Color::Never => false,
        Color::Auto => {
            io::stdout().is_terminal()
                && std::env::var_os("NO_COLOR").is_none()
                && !is_dumb_terminal()
                && platform::terminal::enable_colors()
        }
    };
    let detail = if global.quiet { 0 } else { 1 + global.verbose };
    Style { is_colored, detail }
}

/// Whether `TERM` is `dumb`, as in some editors, so that escape codes would be printed literally.
pub(crate) fn is_dumb_terminal() -> bool {
    std::env::var_os("TERM").is_some_and(|terminal| terminal == "dumb")
}

/// Writes to standard output. A closed pipe, as in `paxprove ... | head`, is not an error.
pub(crate) fn write_stdout(text: &str) -> Result<()> {
    let mut out = io::stdout().lock();
    match out.write_all(sanitize_for_terminal(text).as_bytes()).and_then(|()| out.flush()) {
        Err(error) if error.kind() == io::ErrorKind::BrokenPipe => Ok(()),
        result => Ok(result.inspect_err(|_| HAS_LOST_OUTPUT.store(true, Ordering::SeqCst))?),
    }
}

/// Whether [`write_stdout`] has failed.
pub(crate) fn has_lost_output() -> bool {
    HAS_LOST_OUTPUT.load(Ordering::SeqCst)
}
