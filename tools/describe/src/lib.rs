//! `describe`: puts the runs of the engine into words and pictures.
//!
//! [`judge`] turns a run into a [`Verdict`], which the crate `report` renders. The other modules show what a verdict does not
//! have: the derivation of an obligation, the graphs and the HTML page of a proof, and the results of the studies.

pub mod assumptions;
pub mod baseline;
pub mod conjuncts;
pub mod counterexample;
pub mod explanation;
pub mod findings;
pub mod graph;
pub mod html;
pub mod infer;
pub mod itf;
pub mod mutate;
pub mod origins;
pub mod palette;
pub mod picture;
pub mod record;
pub mod states;
pub mod vacuity;

use std::fmt::Write as _;
use std::path::{Path, PathBuf};

use anyhow::Result;
use audit::run::Run;
use engine::identity;
use engine::options::Options;
use lang::diag::Diagnostic;
use problem::Problem;
use problem::select::glob_of;
use report::json::{Header, Limits, Memory};
use report::text::{Printed, Style};
use resources::usage::peak_memory;
use vcgen::obligation::{Alternative, ObligationIdx, ProofTree, TheoremPlan};
use verdict::{Policy, Verdict};

/// The command-line settings that reports depend on or repeat.
#[derive(Clone, Debug, Default)]
pub struct Request {
    /// Directories searched for extended modules, besides the directory of the file.
    pub include: Vec<PathBuf>,
    /// State predicates to prove as invariants (`--invariant`).
    pub invariants: Vec<String>,
    /// The definitions that `--init`, `--next`, `--cinit` and `--inv` name.
    pub apalache: project::configuration::ApalacheOptions,
    /// The configuration that `--config` names.
    pub config: Option<PathBuf>,
    /// Globs that select the obligations to prove; empty selects all.
    pub only: Vec<String>,
    /// Solver options.
    pub options: Options,
    /// Whether counterexamples are shown with all variables.
    pub show_all: bool,
    /// What the user accepts.
    pub policy: Policy,
    /// The operator whose value the HTML report draws for each state, instead of the variables.
    pub draw: Option<String>,
}

impl Request {
    /// What a JSON report says about the program and these options.
    pub fn header(&self) -> Header<'_> {
        let Options { rlimit, timeout, memory, seed, .. } = self.options;
        let peak = peak_memory();
        Header {
            version: identity::VERSION,
            solver_version: identity::z3_version(),
            only: &self.only,
            limits: Limits { rlimit, timeout_s: timeout, memory_mb: memory, seed },
            memory: Memory { process: peak.process_kb, worker: peak.worker_kb },
            show_all: self.show_all,
        }
    }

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
    // No argument of a process has a null character, which is all that cannot be quoted.
    shlex::Quoter::new().allow_nul(true).quote(word).expect("any text can be quoted").into_owned()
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

/// The verdict on a run.
pub fn judge(run: &Run, request: &Request) -> Verdict {
    verdict::judge(record::record(run, request), &request.policy)
}

/// The conclusion on one line, for a command that studies a proof and does not ask the kernel.
pub fn line_without_kernel(run: &Run) -> String {
    judge(run, &Request { policy: Policy::without_kernel(), ..Request::default() }).line()
}

/// The verdict on each of some runs.
pub fn judge_all(runs: &[Run], request: &Request) -> Vec<Verdict> {
    runs.iter().map(|run| judge(run, request)).collect()
}

/// Renders the verdicts on some runs. Only the HTML page, which shows the proofs too, reads the runs.
pub fn render(
    form: OutputFormat,
    runs: &[Run],
    verdicts: &[Verdict],
    request: &Request,
    style: Style,
) -> Result<String> {
    let show_all = request.show_all;
    Ok(match form {
        OutputFormat::Human => {
            let texts = verdicts.iter().map(|it| report::text::render(it, &Printed::default(), style));
            texts.collect::<Vec<_>>().join("\n")
        }
        OutputFormat::Short => verdicts.iter().map(report::short::render).collect(),
        OutputFormat::Json => report::json::render(verdicts, &request.header())?,
        OutputFormat::Jsonl => report::jsonl::render(verdicts, &request.header())?,
        OutputFormat::Github => report::github::render(verdicts, show_all),
        OutputFormat::GithubSummary => report::github_summary::render(verdicts, show_all),
        OutputFormat::Sarif => report::sarif::render(verdicts, identity::VERSION, show_all)?,
        OutputFormat::Junit => report::junit::render(verdicts, show_all)?,
        OutputFormat::Html => html::render(runs, request)?,
    })
}

/// Renders diagnostics of a module.
pub fn module_diagnostics(problem: &Problem, diagnostics: &[Diagnostic], style: Style) -> String {
    report::diagnostics::module_diagnostics(&problem.sources, &problem.unnamed, diagnostics, style)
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
