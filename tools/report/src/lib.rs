//! `report`: renders the results of the prover's runs. Each output format has its own module; shared helpers
//! are here and in [`findings`].

pub mod assumptions;
pub mod baseline;
pub mod caveats;
mod conclusion;
pub mod conjuncts;
pub mod counterexample;
pub mod digest;
pub mod explanation;
pub mod findings;
mod first_failure;
pub mod folder;
pub mod github;
pub mod github_summary;
pub mod graph;
pub mod html;
pub mod infer;
pub mod itf;
pub mod json;
pub mod jsonl;
pub mod junit;
pub mod kernel;
pub mod location;
pub mod model;
pub mod mutate;
pub mod origins;
pub mod palette;
pub mod picture;
mod rows;
pub mod sarif;
pub mod schema_enums;
pub mod short;
pub mod states;
mod steps;
pub mod text;
pub mod totals;
pub mod vacuity;

use std::fmt::Write as _;
use std::path::{Path, PathBuf};

use anyhow::Result;
use engine::driver::{Run, exit};
use engine::exit::ExitStatus;
use engine::options::Options;
use engine::resources::peak_memory;
use engine::select::glob_of;
use engine::verdict::{ObligationVerdict, UnconfirmedCounterexample};
use engine::wording::{listed, reason_text};
use vcgen::obligation::{Alternative, ObligationIdx, ProofTree, TheoremPlan};

use crate::text::Style;

/// The command-line settings that reports depend on or repeat.
#[derive(Clone, Debug, Default)]
pub struct Request {
    /// Directories searched for extended modules, besides the directory of the file.
    pub include: Vec<PathBuf>,
    /// State predicates to prove as invariants (`--invariant`).
    pub invariants: Vec<String>,
    /// The definitions that `--init`, `--next`, `--cinit` and `--inv` name.
    pub apalache: engine::configuration::ApalacheOptions,
    /// The configuration that `--config` names.
    pub config: Option<PathBuf>,
    /// Globs that select the obligations to prove; empty selects all.
    pub only: Vec<String>,
    /// Solver options.
    pub options: Options,
    /// Whether counterexamples are shown with all variables.
    pub show_all: bool,
    /// Whether files were only parsed and type checked, without proving anything.
    pub is_check: bool,
    /// The operator whose value the HTML report draws for each state, instead of the variables.
    pub draw: Option<String>,
    /// The violations that were printed during the run, which the human-readable report does not repeat.
    pub printed: Vec<PrintedViolation>,
    /// The files whose model check has been reported already.
    pub printed_models: Vec<PathBuf>,
}

/// A violation that has been printed.
#[derive(Clone, Debug)]
pub struct PrintedViolation {
    /// The file that was being proved.
    pub file: PathBuf,
    /// Its diagnostic.
    pub diagnostic: lang::diag::Diagnostic,
}

impl Request {
    /// The command line that runs a subcommand on the same input. `prefix` is empty or ends with a space.
    pub(crate) fn command(&self, prefix: &str, file: &Path) -> String {
        let mut command = format!("paxprove {prefix}{}", shell_quote(&file.display().to_string()));
        for folder in &self.include {
            let _ = write!(command, " -I {}", shell_quote(&folder.display().to_string()));
        }
        if let Some(config) = &self.config {
            let _ = write!(command, " --config {}", shell_quote(&config.display().to_string()));
        }
        for word in self.apalache.arguments() {
            let _ = write!(command, " {word}");
        }
        for invariant in &self.invariants {
            let _ = write!(command, " --invariant {}", shell_quote(invariant));
        }
        command
    }

    /// The command line that reruns one obligation with the same options.
    pub fn reproduce_command(&self, file: &Path, obligation: &str) -> String {
        let mut command = format!("{} --only {}", self.command("", file), shell_quote(&glob_of(obligation)));
        let Options {
            jobs: _,
            rlimit,
            timeout,
            memory,
            seed,
            search,
            dump_smt: _,
            is_strict,
            may_infer,
            allows_dead_actions,
            allows_deadlock,
        } = &self.options;
        if let Some(rlimit) = rlimit {
            let _ = write!(command, " --rlimit {rlimit}");
        }
        let flags = [
            (" --strict", *is_strict),
            (" --no-infer", !may_infer),
            (" --allow dead-action", *allows_dead_actions),
            (" --allow deadlock", *allows_deadlock),
        ];
        command.extend(flags.iter().filter(|(_, is_given)| *is_given).map(|(flag, _)| *flag));
        let usual = Options::default();
        for (option, value, usual) in [
            ("timeout", *timeout, usual.timeout),
            ("memory", *memory, usual.memory),
            ("seed", *seed, usual.seed),
            ("search", *search, usual.search),
        ] {
            if value != usual {
                let _ = write!(command, " --{option} {value}");
            }
        }
        command
    }
}

/// Quotes a word for a POSIX shell, if necessary.
fn shell_quote(word: &str) -> String {
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "._-/@+:,".contains(c);
    if !word.is_empty() && word.chars().all(is_plain) {
        word.to_owned()
    } else {
        format!("'{}'", word.replace('\'', r"'\''"))
    }
}

/// An output format.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OutputFormat {
    /// Human-readable text.
    Human,
    /// One line for each finding: `file:line:col: error[code]: message`.
    Short,
    /// A JSON document.
    Json,
    /// JSON Lines: one object per line.
    Jsonl,
    /// Annotations for GitHub Actions.
    Github,
    /// A job summary for GitHub Actions, in Markdown.
    GithubSummary,
    /// Findings in SARIF 2.1.0, for code scanning and editors.
    Sarif,
    /// JUnit XML, for CI servers.
    Junit,
    /// An HTML page for browsing the proof.
    Html,
}

/// Renders a report in the given format.
pub fn render(form: OutputFormat, runs: &[Run], request: &Request, style: Style) -> Result<String> {
    let text = match form {
        OutputFormat::Human => {
            runs.iter().map(|run| text::render(run, request, style)).collect::<Vec<_>>().join("\n")
        }
        OutputFormat::Short => short::render(runs, request),
        OutputFormat::Json => json::render(runs, request, peak_memory())?,
        OutputFormat::Jsonl => jsonl::render(runs, request, peak_memory())?,
        OutputFormat::Github => github::render(runs, request),
        OutputFormat::GithubSummary => github_summary::render(runs, request),
        OutputFormat::Sarif => sarif::render(runs, request)?,
        OutputFormat::Junit => junit::render(runs, request)?,
        OutputFormat::Html => html::render(runs, request)?,
    };
    Ok(text)
}

/// The exit status for one file. If it was only parsed and type checked, only front-end errors count.
pub fn exit_status(run: &Run, request: &Request) -> ExitStatus {
    match (request.is_check, run.front.has_errors()) {
        (false, _) => exit(run),
        (true, false) => ExitStatus::Proved,
        (true, true) => ExitStatus::Usage,
    }
}

/// The combined exit status for all files.
pub fn combined_exit_status(runs: &[Run], request: &Request) -> ExitStatus {
    runs.iter().map(|run| exit_status(run, request)).fold(ExitStatus::Proved, ExitStatus::and)
}

/// The index among the module's facts (assumptions and theorems) of the theorem whose proof contains an
/// obligation.
pub fn theorem_index_of(tree: &ProofTree, obligation_idx: ObligationIdx) -> Option<usize> {
    let has = |plan: &&TheoremPlan| {
        plan.alternatives
            .iter()
            .flat_map(Alternative::all_obligations)
            .any(|candidate| candidate == obligation_idx)
    };
    tree.theorems.iter().find(has).map(|plan| plan.fact)
}

/// The JSON name of a verdict, and its detail text.
pub fn describe_verdict(verdict: &ObligationVerdict) -> (&'static str, Option<String>) {
    match verdict {
        ObligationVerdict::Proved(_) => ("proved", None),
        ObligationVerdict::Blocked { on } => ("blocked", Some(format!("depends on {}", listed(on)))),
        ObligationVerdict::Refuted(_) => ("refuted", None),
        ObligationVerdict::PossibleCounterexample(UnconfirmedCounterexample::Model(_)) => {
            ("possible-counterexample", Some("reported by the solver, not confirmed".to_owned()))
        }
        ObligationVerdict::PossibleCounterexample(UnconfirmedCounterexample::States(..)) => {
            ("possible-counterexample", Some("could not be fully evaluated".to_owned()))
        }
        ObligationVerdict::Undecided(reason) => ("undecided", Some(reason_text(reason))),
        ObligationVerdict::Failed(error) => ("failed", Some(error.to_string())),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn request(options: Options, include: &[&str]) -> Request {
        let include = include.iter().map(PathBuf::from).collect();
        Request { include, options, ..Request::default() }
    }

    #[test]
    fn a_run_is_reproduced_with_its_options() {
        let id = "Inv.step.A.f[x]";
        assert_eq!(
            request(Options { jobs: Some(3), ..Options::default() }, &[])
                .reproduce_command(Path::new("a b.pax"), id),
            "paxprove 'a b.pax' --only 'Inv.step.A.f[[]x[]]'"
        );
        assert_eq!(
            request(Options { seed: 7, rlimit: Some(9), ..Options::default() }, &["lib"])
                .reproduce_command(Path::new("a.pax"), "Inv.1"),
            "paxprove a.pax -I lib --only Inv.1 --rlimit 9 --seed 7"
        );
    }
}
