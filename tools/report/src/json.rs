//! The JSON report. These structs define its schema, so that internal types can change without affecting it.
//!
//! The solver attempts an obligation in stages, each with its own hypotheses and budget.
//!
//! Invariant: `verified` is true only if `complete` is, and then only if every theorem is proved.

use std::time::Duration;

use indexmap::IndexMap;
use lang::diag::Diagnostic;
use lang::source::SourceMap;
use schemars::JsonSchema;
use serde::Serialize;
use verdict::exit::ExitStatus;
use verdict::wording::severity_name;
use verdict::{Verdict, combined_status};

pub use self::model::Model;
use self::steps::Step;
use crate::schema_enums;

mod checks;
mod collect;
mod model;
mod steps;

/// The version of the JSON format. It changes whenever an existing reader would misread a new report.
pub const SCHEMA_VERSION: u32 = 1;

/// What a report says about the program and its options.
pub struct Header<'a> {
    /// The version of the program.
    pub version: &'static str,
    /// That of the solver.
    pub solver_version: String,
    /// The globs of `--only`.
    pub only: &'a [String],
    /// The limits of the solver.
    pub limits: Limits,
    /// The peak memory so far.
    pub memory: Memory,
    /// Whether counterexamples are shown with all variables.
    pub show_all: bool,
}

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
#[derive(Clone, Copy, Serialize, JsonSchema)]
pub struct Limits {
    /// The maximum budget of a stage, in Z3's resource units; null for the default.
    pub rlimit: Option<u32>,
    #[expect(missing_docs, reason = "a comment would change the schema")]
    pub timeout_s: u32,
    #[expect(missing_docs, reason = "a comment would change the schema")]
    pub memory_mb: u32,
    #[expect(missing_docs, reason = "a comment would change the schema")]
    pub seed: u32,
}

/// Peak memory use in kilobytes, if the operating system reports it.
#[derive(Clone, Copy, Serialize, JsonSchema)]
pub struct Memory {
    /// The peak of the main process.
    pub process: Option<u64>,
    /// The largest peak of any solver process that has exited.
    pub worker: Option<u64>,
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
    model: Option<Model<'a>>,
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
    steps: Vec<Step<'a>>,
    wall_ms: Wall,
}

/// An implicit assumption: one that paxprove adds, and the module does not state.
#[derive(Serialize, JsonSchema)]
pub struct AssumedSort<'a> {
    /// The constant, or the variable in the states that a lemma mentions.
    name: &'a str,
    /// As it would be written in TLA+: `N \in Int`.
    statement: &'a str,
    /// The theorems that need it.
    theorems: Vec<&'a str>,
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
    model: Option<Model<'a>>,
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
pub fn render(verdicts: &[Verdict], header: &Header<'_>) -> serde_json::Result<String> {
    with_modules(verdicts, header.show_all, |modules| {
        let summary = summary(verdicts, header, &modules);
        let report = Report { summary, modules, peak_memory_kb: header.memory };
        Ok(serde_json::to_string_pretty(&report)? + "\n")
    })
}

/// Builds the per-file results and passes them to `write`. They borrow from findings that live only during
/// the call.
pub fn with_modules<T>(verdicts: &[Verdict], show_all: bool, write: impl FnOnce(Vec<Module<'_>>) -> T) -> T {
    let found: Vec<Vec<Diagnostic>> = verdicts.iter().map(|it| it.proof_diagnostics(show_all)).collect();
    write(verdicts.iter().zip(&found).map(|(verdict, found)| collect::module(verdict, found)).collect())
}

/// Builds the settings and overall result of the report.
pub fn summary<'a>(verdicts: &[Verdict], header: &Header<'a>, modules: &[Module<'_>]) -> Summary<'a> {
    let status = combined_status(verdicts);
    Summary {
        schema_version: SCHEMA_VERSION,
        tool: Identity { name: "paxprove", version: header.version.to_owned() },
        solver: Identity { name: "Z3", version: header.solver_version.clone() },
        selected: Selected {
            files: verdicts.iter().map(|it| it.file.display().to_string()).collect(),
            only: header.only,
        },
        limits: header.limits,
        complete: modules.iter().all(|module| module.head.complete),
        verified: status == ExitStatus::Proved && modules.iter().all(|module| module.head.verified),
        exit_code: status.code(),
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

/// Milliseconds, rounded to a hundredth.
pub fn millis(time: Duration) -> f64 {
    (time.as_secs_f64() * 100_000.0).round() / 100.0
}
