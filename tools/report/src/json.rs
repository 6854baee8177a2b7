//! The JSON report. These structs define its schema, so that internal types can change without affecting it.
//!
//! The solver attempts an obligation in stages, each with its own hypotheses and budget.
//!
//! Invariant: `verified` is true only if `complete` is, and then only if every theorem is proved.

use std::time::Duration;

use engine::driver::Run;
use engine::exit::ExitStatus;
use engine::identity;
use engine::resources::PeakMemory;
use engine::verdict::TheoremStatus;
use indexmap::IndexMap;
use lang::diag::Diagnostic;
use lang::source::SourceMap;
use schemars::JsonSchema;
use serde::Serialize;

use super::assumptions::AssumedSort;
use super::findings::{proof_diagnostics, severity_name};
use super::{Request, combined_exit_status, schema_enums};

mod checks;
mod collect;

/// The version of the JSON format. It changes whenever an existing reader would misread a new report.
pub const SCHEMA_VERSION: u32 = 1;

/// The results for all input files.
#[derive(Serialize, JsonSchema)]
pub struct Report<'a> {
    #[serde(flatten)]
    summary: Summary<'a>,
    /// One entry per input file.
    modules: Vec<Module<'a>>,
    peak_memory_kb: Memory,
}

/// The settings and the overall result of a run.
#[derive(Serialize, JsonSchema)]
pub struct Summary<'a> {
    /// The version of this format. It changes whenever an existing reader would misread a new report.
    schema_version: u32,
    tool: Identity,
    solver: Identity,
    selected: Selected<'a>,
    limits: Limits,
    /// Whether the selection is not empty and leaves out no obligation.
    complete: bool,
    /// Whether the run is complete and every theorem is proved.
    verified: bool,
    /// The exit code of the process.
    exit_code: u8,
}

/// The name and version of a program.
#[derive(Serialize, JsonSchema)]
struct Identity {
    name: &'static str,
    version: String,
}

/// The files and obligations selected for proof.
#[derive(Serialize, JsonSchema)]
struct Selected<'a> {
    /// The paths as given on the command line.
    files: Vec<String>,
    /// The globs given with `--only`.
    only: &'a [String],
}

/// The solver's limits.
#[derive(Serialize, JsonSchema)]
struct Limits {
    /// The maximum budget of a stage, in Z3's resource units; null for the default.
    rlimit: Option<u32>,
    timeout_s: u32,
    memory_mb: u32,
    seed: u32,
}

/// Peak memory use in kilobytes, if the operating system reports it.
#[derive(Clone, Copy, Serialize, JsonSchema)]
pub struct Memory {
    /// The peak of the main process.
    process: Option<u64>,
    /// The largest peak of any solver process that has exited.
    worker: Option<u64>,
}

/// The results for one file.
#[derive(Serialize, JsonSchema)]
pub struct Module<'a> {
    #[serde(flatten)]
    pub(crate) head: ModuleHead<'a>,
    pub(crate) diagnostics: Vec<Message<'a>>,
    /// The theorems, in source order.
    pub theorems: Vec<Theorem<'a>>,
    /// The obligations that were attempted, in the order of the proof tree.
    pub obligations: Vec<Obligation<'a>>,
    /// The checks for contradictory hypotheses.
    pub vacuity: Vec<Vacuity<'a>>,
    #[serde(flatten)]
    pub(crate) rest: ModuleRest<'a>,
}

/// The overall result for one file.
#[derive(Serialize, JsonSchema)]
pub struct ModuleHead<'a> {
    /// The path as given on the command line.
    pub file: String,
    /// The name of the module.
    pub name: &'a str,
    /// Whether the selection is not empty and leaves out no obligation.
    complete: bool,
    /// Whether the run is complete and every theorem is proved.
    verified: bool,
    /// The exit code for this file alone.
    exit_code: u8,
    /// Problems of the run as a whole, which have no source location.
    remarks: Vec<String>,
}

/// Further results for one file.
#[derive(Serialize, JsonSchema)]
pub struct ModuleRest<'a> {
    /// The model of the module's TLC configuration.
    #[serde(skip_serializing_if = "Option::is_none")]
    model: Option<super::model::Model<'a>>,
    /// The side checks of the theorems.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schemars(default)]
    checks: Vec<checks::Check<'a>>,
    /// The implicit assumptions about constants and variables, inferred from their use.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    assumed_sorts: Vec<AssumedSort<'a>>,
    /// The assumptions that theorems need but that were not added, because of `--strict` or because they may
    /// contradict the module.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schemars(default)]
    missing_assumptions: Vec<AssumedSort<'a>>,
    /// The modules whose theorems are imported; each is proved in a separate run.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    others: Vec<Other<'a>>,
    /// The result of `--recheck`.
    #[serde(skip_serializing_if = "Option::is_none")]
    recheck: Option<Recheck<'a>>,
    /// The result of the kernel, if it has run.
    #[serde(skip_serializing_if = "Option::is_none")]
    kernel: Option<crate::kernel::Kernel<'a>>,
    /// The leaves of the written proofs that were checked.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schemars(default)]
    steps: Vec<crate::steps::Step<'a>>,
    wall_ms: Wall,
}

/// The result of `--recheck`.
#[derive(Serialize, JsonSchema)]
struct Recheck<'a> {
    /// The number of obligations that were closed without the solver.
    closed: usize,
    /// The number of these that the solver confirms.
    confirmed: usize,
    rlimit: u64,
    time_ms: f64,
    conjuncts: Vec<Rechecked<'a>>,
}

/// The result of sending a conjunct to the solver as written.
#[derive(Serialize, JsonSchema)]
struct Rechecked<'a> {
    id: &'a str,
    #[schemars(extend("enum" = schema_enums::RECHECK_RESULTS))]
    opinion: &'static str,
    detail: Option<String>,
    /// The conjunct's obligations that were closed without the solver.
    closed: Vec<&'a str>,
    rlimit: u64,
    time_ms: f64,
}

/// A diagnostic.
#[derive(Serialize, JsonSchema)]
pub struct Message<'a> {
    #[schemars(extend("enum" = schema_enums::SEVERITIES))]
    severity: &'static str,
    /// The diagnostic code, which `paxprove explain` documents.
    code: &'a str,
    file: &'a str,
    /// The line, counted from 1.
    line: usize,
    /// The column in characters, counted from 1.
    column: usize,
    text: &'a str,
    notes: &'a [String],
    /// A suggested fix.
    help: Option<&'a str>,
}

/// The result for a theorem.
#[derive(Serialize, JsonSchema)]
pub struct Theorem<'a> {
    name: &'a str,
    #[schemars(extend("enum" = schema_enums::THEOREM_STATUSES))]
    verdict: &'static str,
    /// For a proved theorem: whether it covers all sizes, only some, or one model.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(extend("enum" = ["all-sizes", "bounded", "model"]))]
    scope: Option<&'static str>,
    /// The family of its proof, if that is wider than the module's `model`.
    #[serde(skip_serializing_if = "Option::is_none")]
    model: Option<crate::model::Model<'a>>,
    /// Whether the kernel has confirmed the proof.
    #[schemars(default)]
    confirmed: bool,
    /// The proof rule that was applied.
    by: Option<&'a str>,
    /// For a refinement, the abstract step that each action simulates.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    simulates: Vec<Simulates<'a>>,
    /// For a liveness theorem, its proof in words, line by line.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    argument: Vec<&'a str>,
    /// The number of obligations that the theorem needs.
    obligations: usize,
    /// The names of the unproved facts that the theorem depends on.
    blocked_on: &'a [String],
    /// Names of the facts that its proofs use directly.
    uses: Vec<&'a str>,
    hints: usize,
    /// The line, counted from 1.
    line: usize,
}

/// An action and the abstract step that it simulates.
#[derive(Serialize, JsonSchema)]
struct Simulates<'a> {
    branch: &'a str,
    step: &'a str,
}

/// A module whose theorems are imported.
#[derive(Serialize, JsonSchema)]
struct Other<'a> {
    module: &'a str,
    /// The module's proved theorems.
    proved: Vec<&'a str>,
    /// The number of obligations that the module needs.
    obligations: usize,
    rlimit: u64,
}

/// The result for an obligation.
#[derive(Serialize, JsonSchema)]
pub struct Obligation<'a> {
    /// The obligation's path in the proof tree, as accepted by `--only`.
    id: &'a str,
    #[schemars(extend("enum" = schema_enums::KINDS))]
    kind: &'static str,
    #[schemars(extend("enum" = schema_enums::VERDICTS))]
    verdict: &'static str,
    /// Why the obligation is undecided.
    #[schemars(extend("enum" = schema_enums::nullable_enum(schema_enums::REASONS)))]
    reason: Option<&'static str>,
    detail: Option<String>,
    /// The method that proves the obligation, regardless of whether its dependencies are proved.
    #[schemars(extend("enum" = schema_enums::nullable_enum(schema_enums::PROOF_METHODS)))]
    means: Option<&'static str>,
    /// Whether its theorem needs it.
    needed: bool,
    /// Z3's resource units, summed over all stages.
    rlimit: u64,
    time_ms: f64,
    /// The number of stages that ran.
    stage: usize,
    /// The labels of the hypotheses in the unsat core.
    core: &'a [String],
    counterexample: Option<Counterexample>,
}

/// A counterexample to an obligation.
#[derive(Serialize, JsonSchema)]
struct Counterexample {
    /// Whether the evaluator confirmed it.
    confirmed: bool,
    /// Whether it shows that the theorem is false, rather than only this obligation.
    refutes_theorem: bool,
    /// The finite instance, one constant or `CHOOSE` value per line.
    constants: Vec<String>,
    /// The action that is taken, with its arguments.
    action: Option<String>,
    /// The value of each variable in the state before the step.
    before: IndexMap<String, String>,
    /// The changes that the step makes.
    changed: Vec<String>,
    /// For a refinement, the step as seen through the refinement mapping.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    image: Vec<String>,
    /// The false formula, broken down line by line into subformulas and values.
    why: Vec<String>,
    /// The hypotheses that hold in the state before the step.
    known: Vec<String>,
    reach: Option<Reach>,
    /// The states as a trace in the ITF format.
    itf: serde_json::Value,
}

/// The result of searching for a trace from an initial state to a violation.
#[derive(Serialize, JsonSchema)]
struct Reach {
    #[schemars(extend("enum" = schema_enums::REACHABILITY_RESULTS))]
    verdict: &'static str,
    steps: Option<usize>,
    states: Option<usize>,
    text: Option<String>,
    behaviour: Vec<String>,
}

/// The result of a check for contradictory hypotheses.
#[derive(Serialize, JsonSchema)]
pub struct Vacuity<'a> {
    id: &'a str,
    /// A description of the hypotheses that are checked.
    subject: String,
    #[schemars(extend("enum" = schema_enums::VACUITY))]
    verdict: &'static str,
    /// The labels of the contradictory hypotheses.
    core: &'a [String],
    rlimit: u64,
    time_ms: f64,
}

/// Wall time in milliseconds, by phase.
#[derive(Serialize, JsonSchema)]
struct Wall {
    parse: f64,
    resolve: f64,
    check: f64,
    decompose: f64,
    lower: f64,
    solve: f64,
    search: f64,
    others: f64,
    total: f64,
}

/// Renders the report of all runs.
pub fn render(runs: &[Run], request: &Request, memory: PeakMemory) -> serde_json::Result<String> {
    with_modules(runs, request, |modules| {
        let summary = summary(runs, request, &modules);
        let report = Report { summary, modules, peak_memory_kb: memory.into() };
        Ok(serde_json::to_string_pretty(&report)? + "\n")
    })
}

/// Builds the per-file results and passes them to `write`. They borrow from findings that live only during
/// the call.
pub fn with_modules<T>(runs: &[Run], request: &Request, write: impl FnOnce(Vec<Module<'_>>) -> T) -> T {
    let found: Vec<Vec<Diagnostic>> = runs.iter().map(|run| proof_diagnostics(run, request)).collect();
    write(runs.iter().zip(&found).map(|(run, found)| collect::module(run, found, request)).collect())
}

/// Builds the settings and overall result of the report.
pub fn summary<'a>(runs: &[Run], request: &'a Request, modules: &[Module<'_>]) -> Summary<'a> {
    let status = combined_exit_status(runs, request);
    Summary {
        schema_version: SCHEMA_VERSION,
        tool: Identity { name: "paxprove", version: identity::VERSION.to_owned() },
        solver: Identity { name: "Z3", version: identity::z3_version() },
        selected: Selected {
            files: runs.iter().map(|run| run.front.file.display().to_string()).collect(),
            only: &request.only,
        },
        limits: Limits {
            rlimit: request.options.rlimit,
            timeout_s: request.options.timeout,
            memory_mb: request.options.memory,
            seed: request.options.seed,
        },
        complete: modules.iter().all(|module| module.head.complete),
        verified: status == ExitStatus::Proved && modules.iter().all(|module| module.head.verified),
        exit_code: status.code(),
    }
}

impl From<PeakMemory> for Memory {
    fn from(memory: PeakMemory) -> Self {
        Self { process: memory.process_kb, worker: memory.worker_kb }
    }
}

/// Converts a diagnostic, resolving its span to a line and column.
pub fn message<'a>(sources: &'a SourceMap, diagnostic: &'a Diagnostic) -> Message<'a> {
    let (line, column) = sources.line_col(diagnostic.primary.span);
    Message {
        severity: severity_name(diagnostic.severity),
        code: diagnostic.code.0,
        file: &sources.files[diagnostic.primary.span.file].name,
        line,
        column,
        text: &diagnostic.message,
        notes: &diagnostic.notes,
        help: diagnostic.help.as_deref(),
    }
}

/// The JSON name of a theorem's status.
pub fn status_name(status: &TheoremStatus) -> &'static str {
    match status {
        TheoremStatus::Proved => "proved",
        TheoremStatus::Partial => "partial",
        TheoremStatus::Refuted(_) => "refuted",
        TheoremStatus::NotProved(_) => "failed",
        TheoremStatus::NoProof => "no-proof",
        TheoremStatus::Blocked { .. } => "blocked",
        TheoremStatus::Assumed => "assumed",
        TheoremStatus::Vacuous => "vacuous",
        TheoremStatus::NotSelected => "not-selected",
    }
}

/// Milliseconds, rounded to a hundredth.
pub fn millis(time: Duration) -> f64 {
    (time.as_secs_f64() * 100_000.0).round() / 100.0
}
