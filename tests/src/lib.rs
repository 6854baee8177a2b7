//! The test harness: runs modules in this process, the way the command line does, with any backend.
//!
//! Each suite is a file next to this crate's `src`, with its data in a folder of the same name. The suites in
//! `examples/` make a test of each file or block of such data.

pub mod browser;
pub mod campaign;
pub mod confirmation;
pub mod cross_check;
pub mod edits;
pub mod expectations;
pub mod inference;
pub mod kernel;
pub mod random_specs;
pub mod scale;
mod solvers;
pub mod stripped;
pub mod twin_budget;
pub mod twin_models;
pub mod untyped;

use sorted_prover::solving::Techniques;
use std::path::{Path, PathBuf};
use std::time::Duration;

use audit::run::{Run, search_status};
use budget::stop::{Reason, Stop};
use cache::Cache;
use describe::Request;
use describe::vacuity::VacuityRun;
use engine::driver;
use lang::diag::Diagnostic;
use problem::Problem;
use problem::select::Selection;
use project::load::load_text;
use report::text::Style;
use resources::Resources;
use resources::solvers::Backends;
use solver::backend::Limits;
use solver::discharge::CallCache;
use sorted_prover::decomposed::{Decomposed, PLAIN, decompose};
use sorted_prover::solving::Solving;
use studies::vacuity;
use verdict::exit::ExitStatus;
use verdict::{Policy, Verdict};

pub use crate::solvers::{fresh_z3, z3};
use crate::untyped::Untyped;

/// Prover options for a test.
#[expect(clippy::struct_excessive_bools, reason = "the settings are independent")]
pub struct Setup<'a> {
    /// `--only`.
    pub only: &'a [&'a str],
    /// `--rlimit`.
    pub rlimit: Option<u32>,
    /// `--timeout`.
    pub timeout: Option<Duration>,
    /// `-j`.
    pub n_workers: usize,
    /// Creates the solver backends.
    pub make_backend: &'a dyn Backends,
    /// Whether the run starts out interrupted.
    pub is_stopped: bool,
    /// `--search`.
    pub search: Option<Duration>,
    /// Whether queries that hit the resource limit are retried with other solver settings.
    pub may_retry: bool,
    /// Whether strategies that decompose the module again are tried: Houdini (invariant inference) and
    /// written proofs.
    pub may_redecompose: bool,
    /// Whether the kernel may prove what the sorted prover does not.
    pub may_prove_untyped: bool,
    /// The time for invariant inference beyond its default; `None` turns it off.
    pub learning: Option<Duration>,
    /// The solver calls that several runs share, if any.
    pub calls: Option<&'a CallCache>,
    /// The cache of solver results, if any.
    pub cache: Option<&'a Cache>,
}

impl Default for Setup<'_> {
    fn default() -> Self {
        Self {
            only: &[],
            rlimit: None,
            timeout: None,
            n_workers: 2,
            make_backend: &|_: usize| z3(),
            is_stopped: false,
            search: None,
            may_retry: true,
            may_redecompose: true,
            may_prove_untyped: false,
            learning: None,
            calls: None,
            cache: None,
        }
    }
}

/// Limits under which only budgets decide results.
pub fn local_limits() -> Limits {
    Limits { timeout: Duration::from_secs(600), ..Limits::default() }
}

/// Default solver settings, with two workers.
pub fn local_solving(stop: &Stop) -> Solving<'_> {
    solvers::keep_processes();
    Solving::new(Resources {
        n_workers: 2,
        limits: local_limits(),
        build: engine::identity::STAGES,
        ..Resources::new(&|_: usize| z3(), stop)
    })
}

/// The root of the workspace.
pub fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("..")
}

/// Loads and decomposes a module from source text, searching `folders` for its imports.
///
/// # Panics
/// If a file cannot be read.
pub fn read(name: &str, text: &str, folders: &[PathBuf]) -> Decomposed {
    let loaded = load_text(name, text.to_owned(), folders).expect("readable files");
    decompose(problem::pose(Path::new(name), loaded), PLAIN)
}

/// Loads a module for untyped evaluation, with the sort assumptions that its report lists.
pub fn load_untyped(text: &str, folders: &[PathBuf]) -> Untyped {
    let decomposed = read("Example.pax", text, folders);
    match &decomposed.problem.typed {
        Some(typed) => Untyped::with_sorts(text, typed, folders),
        None => Untyped::new(&decomposed.problem.ast, &decomposed.problem.library),
    }
}

/// Proves a module.
///
/// # Panics
/// If `only` contains an invalid glob.
pub fn prove(problem: impl Into<driver::Request>, setup: &Setup<'_>) -> Run {
    solving(setup, |selection, solving| driver::prove(problem, selection, solving).expect("no I/O errors"))
}

/// Like [`prove`], for tests that do not look at the scope.
pub fn prove_without_last_checks(problem: impl Into<driver::Request>, setup: &Setup<'_>) -> Run {
    solving(setup, |selection, solving| {
        driver::prove_without_last_checks(problem, selection, solving).expect("no I/O errors")
    })
}

/// Proves a module and runs the vacuity checks.
///
/// # Panics
/// If `only` contains an invalid glob.
pub fn prove_and_check_vacuity(problem: impl Into<driver::Request>, setup: &Setup<'_>) -> VacuityRun {
    solving(setup, |selection, solving| {
        let run = driver::prove(problem, selection, solving).expect("no I/O errors");
        let rows = vacuity::check_vacuity(&run, selection, solving);
        VacuityRun { run, rows }
    })
}

fn solving<T>(setup: &Setup<'_>, work: impl FnOnce(&Selection, &Solving<'_>) -> T) -> T {
    let only: Vec<String> = setup.only.iter().map(|glob| (*glob).to_owned()).collect();
    let selection = Selection::new(&only).expect("globs");
    let stop = Stop::default();
    if setup.is_stopped {
        stop.set(Reason::Asked);
    }
    let local = local_solving(&stop);
    let mut techniques = local.techniques;
    techniques.set(Techniques::RETRIES, setup.may_retry);
    techniques.set(Techniques::DERIVATIONS, setup.may_redecompose);
    techniques.set(Techniques::KERNEL, setup.may_prove_untyped);
    let solving = Solving {
        rlimit: setup.rlimit,
        search: setup.search,
        techniques,
        learning: setup.learning,
        calls: setup.calls,
        resources: Resources {
            n_workers: setup.n_workers,
            limits: Limits { timeout: setup.timeout.unwrap_or(local_limits().timeout), ..local_limits() },
            backends: setup.make_backend,
            cache: setup.cache,
            ..local.resources
        },
        ..local
    };
    work(&selection, &solving)
}

/// Diagnostic codes that only `paxprove vacuity` reports.
pub const VACUITY_CODES: [&str; 6] = [
    "dead-alternative",
    "dead-antecedent",
    "empty-domain",
    "redundant-conjunct",
    "unneeded-conjunct",
    "unused-hypothesis",
];

/// Runs the command that reports `code` on an example, and returns its diagnostics and exit status.
pub fn diagnose_example(code: &str, example: &str) -> (Problem, Vec<Diagnostic>, ExitStatus) {
    if ["not-executable", "not-local"].contains(&code) {
        return extract_example(example);
    }
    let problem = read("Example.pax", example, &[]);
    if VACUITY_CODES.contains(&code) {
        let looked = prove_and_check_vacuity(problem, &Setup::default());
        let (found, status) = (looked.findings(), looked.exit());
        return (looked.run.problem, found, status);
    }
    let search =
        ["violated", "false-step", "liveness-premise"].contains(&code).then_some(Duration::from_secs(600));
    let may_prove_untyped =
        code == "missing-citation" || untyped_prover::written::FAILURE_CODES.contains(&code);
    let run = prove(problem, &Setup { search, may_prove_untyped, ..Setup::default() });
    let (found, status) = (all_findings(&run), search_status(&run));
    (run.problem, found, status)
}

/// Extracts a module and proves its locality, and returns the diagnostics and the exit status.
///
/// # Panics
/// If a file cannot be read.
pub fn extract_example(example: &str) -> (Problem, Vec<Diagnostic>, ExitStatus) {
    let loaded = load_text("Example.pax", example.to_owned(), &[]).expect("readable files");
    let options = extract::Options { specification: None, runtime: None };
    let (decomposed, extraction) = extract::extract(Path::new("Example.pax"), loaded.into(), &options);
    let Some(extraction) = extraction.filter(|_| !decomposed.problem.has_errors()) else {
        let found = decomposed.problem.diagnostics.clone();
        return (decomposed.problem, found, ExitStatus::Usage);
    };
    let run = prove(decomposed, &Setup { rlimit: Some(200_000), may_redecompose: false, ..Setup::default() });
    let (found, status) = (extraction.unproved_locality(&run, false), search_status(&run));
    (run.problem, found, status)
}

/// Returns all diagnostics of a run.
pub fn all_findings(run: &Run) -> Vec<Diagnostic> {
    run.problem.diagnostics.iter().cloned().chain(verdict_of(run).proof_diagnostics(false)).collect()
}

/// Renders all diagnostics of a run as plain text.
pub fn render_run(run: &Run) -> String {
    render_diagnostics(&run.problem, &all_findings(run))
}

/// Renders diagnostics as plain text.
pub fn render_diagnostics(problem: &Problem, findings: &[Diagnostic]) -> String {
    report::diagnostics::render_diagnostics(
        &problem.sources,
        findings,
        Style { is_colored: false, detail: 1 },
    )
}

/// The request of a test that does not ask the kernel.
pub fn request() -> Request {
    Request { policy: Policy::without_kernel(), ..Request::default() }
}

/// The verdict on a run, under [`request`].
pub fn verdict_of(run: &Run) -> Verdict {
    describe::judge(run, &request())
}

/// The files of a folder with this extension, sorted, with their stems.
///
/// # Panics
/// If the folder cannot be read.
pub fn files(folder: &Path, extension: &str) -> Vec<(String, PathBuf)> {
    let entries = std::fs::read_dir(folder).expect("a folder");
    let mut files: Vec<(String, PathBuf)> = entries
        .map(|entry| entry.expect("an entry").path())
        .filter(|path| path.extension().is_some_and(|found| found == extension))
        .map(|path| (path.file_stem().expect("a name").to_string_lossy().into_owned(), path))
        .collect();
    files.sort();
    files
}

/// Lists the specs that are neither broken nor large. The name of a spec in a subfolder includes the subfolder.
///
/// # Panics
/// If a folder cannot be read.
pub fn specs() -> Vec<(String, PathBuf)> {
    let top = root().join("specs");
    let mut found = files(&top, "pax");
    let entries = std::fs::read_dir(&top).expect("a folder").map(|entry| entry.expect("an entry").path());
    let is_left_out = |path: &PathBuf| path.ends_with("broken") || path.ends_with("large");
    let mut folders: Vec<PathBuf> = entries.filter(|path| path.is_dir() && !is_left_out(path)).collect();
    folders.sort();
    for folder in folders {
        let prefix = folder.file_name().expect("a name").to_string_lossy().into_owned();
        found
            .extend(files(&folder, "pax").into_iter().map(|(name, path)| (format!("{prefix}/{name}"), path)));
    }
    found
}

/// The text of a file.
///
/// # Panics
/// If it cannot be read.
pub fn read_file(path: &Path) -> String {
    std::fs::read_to_string(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

/// Extracts the `pax` code blocks of a Markdown page. A `diff` block gives an edited copy of the example before it.
///
/// # Panics
/// If a diff does not apply.
pub fn examples(page: &str) -> Vec<String> {
    let mut examples: Vec<String> = Vec::new();
    for block in page.split("```").skip(1).step_by(2) {
        if let Some(module) = block.strip_prefix("pax\n") {
            examples.push(module.to_owned());
        } else if let Some(diff) = block.strip_prefix("diff\n") {
            examples.push(apply_diff(examples.last().expect("an example before a diff"), diff));
        }
    }
    examples
}

/// An example on a Markdown page.
#[derive(Clone, Debug)]
pub struct Block {
    /// The name of the page and the line of the example, as in `sets::line_12`.
    pub name: String,
    /// The text of the example.
    pub text: String,
}

/// The [`examples`] of a page, with their names.
///
/// # Panics
/// If the page cannot be read, or has no example.
pub fn blocks(path: &Path) -> Vec<Block> {
    let page = read_file(path);
    let stem = path.file_stem().expect("a name").to_string_lossy();
    let texts = examples(&page);
    let starts: Vec<usize> = (1..)
        .zip(page.lines())
        .filter(|(_, line)| ["```pax", "```diff"].contains(line))
        .map(|(number, _)| number)
        .collect();
    assert!(!texts.is_empty() && texts.len() == starts.len(), "{}: an example is missing", path.display());

    starts
        .into_iter()
        .zip(texts)
        .map(|(line, text)| Block { name: format!("{stem}::line_{line}"), text })
        .collect()
}

/// The examples of all pages in `tests/soundness`.
pub fn soundness_blocks() -> Vec<Block> {
    files(&root().join("tests/soundness"), "md").iter().flat_map(|(_, path)| blocks(path)).collect()
}

/// Applies a unified diff without line numbers, whose hunks are separated by empty lines.
fn apply_diff(original: &str, diff: &str) -> String {
    let mut text = original.to_owned();
    for hunk in diff.split("\n\n") {
        let [old, new] = ['-', '+'].map(|sign| {
            let lines = hunk.lines().filter_map(|line| line.strip_prefix([' ', sign]));
            lines.flat_map(|line| [line, "\n"]).collect::<String>()
        });
        assert_eq!(text.matches(&old).count(), 1, "a hunk must match once:\n{hunk}");
        text = text.replace(&old, &new);
    }
    text
}

/// Asserts that a generated file has this text. Under `cargo xtask bless`, writes the text instead.
///
/// # Panics
/// If the file differs, or cannot be written.
pub fn assert_up_to_date(path: &Path, expected: &str) {
    let actual = read_file(path);
    if actual == expected {
        return;
    }

    let difference = actual.lines().zip(expected.lines()).find(|(old, new)| old != new);
    assert!(harness::is_blessing(), "run `cargo xtask bless` to update {}: {difference:?}", path.display());
    std::fs::write(path, expected).expect("a writable file");
}
