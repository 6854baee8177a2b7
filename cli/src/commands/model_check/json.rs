//! The JSON report of a model check. These structs are the schema.

use std::collections::{BTreeMap, BTreeSet};

use checker::{Confirmation, Limit, Outcome, Value, ViolationKind};
use report::{json, schema_enums};
use resources::usage::peak_memory;
use schemars::JsonSchema;
use serde::Serialize;

use super::{ModelCheckResult, Summary};

/// The report of `model-check --format json`.
#[derive(Serialize, JsonSchema)]
pub(crate) struct Report<'a> {
    /// Incremented on each incompatible change to this format.
    schema_version: u32,
    /// The file as the user named it.
    file: String,
    module: &'a str,
    /// The TLC configuration, if there is one.
    configuration: Option<&'a str>,
    instance: Instance<'a>,
    #[schemars(extend("enum" = schema_enums::SEARCH_ENDS))]
    end: &'static str,
    #[schemars(extend("enum" = schema_enums::nullable_enum(schema_enums::LIMITS)))]
    limit: Option<&'static str>,
    violated: Option<Violated<'a>>,
    states: usize,
    transitions: u64,
    depth: usize,
    /// The order of the symmetry group.
    permutations: usize,
    /// An estimate of the probability that a collision of fingerprints hid a state; none after a violation or walks.
    collision_probability: Option<f64>,
    /// The places in the model that slowed a long search.
    slowdowns: Vec<String>,
    /// Whether a guided search found the trace, so that there may be a shorter one.
    trace_is_guided: bool,
    /// How often each action was fired.
    actions: BTreeMap<&'a str, u64>,
    /// Names of the formulas that were checked.
    checked: Vec<&'a str>,
    /// Names of the predicates that could not be evaluated in some state.
    not_evaluated: Vec<&'a str>,
    /// Lines where an infinite set was replaced by the instance's integer range.
    bounded_at_lines: Vec<usize>,
    /// A trace to a deadlock, in the ITF format, if one was met.
    deadlock: Option<serde_json::Value>,
    /// The trace to the violation or the error, in the ITF format.
    trace: Option<serde_json::Value>,
    /// Names of the properties whose liveness part was not checked in all behaviors.
    liveness_not_checked: Vec<String>,
    /// Whether a constraint kept states or steps from the liveness check.
    constraint_may_hide_loop: bool,
    /// The warnings that something was left out, such as a theorem. With one, the exit code is not 0.
    omissions: Vec<json::Message<'a>>,
    /// Why no violation was possible, if the model has no initial state or no fair behavior.
    vacuous: Option<&'static str>,
    /// The evaluation error that ended the search, if one did.
    error: Option<json::Message<'a>>,
    /// The output of `Print` and `PrintT`.
    printed: &'a [String],
    /// The peak resident memory of the process.
    peak_memory_kb: Option<u64>,
    /// The exit code of the run.
    exit_code: u8,
    wall_ms: u128,
}

/// The model.
#[derive(Serialize, JsonSchema)]
struct Instance<'a> {
    constants: BTreeMap<&'a str, String>,
    /// The least and the largest integer.
    integers: [i64; 2],
    /// The seed of `CHOOSE`.
    choose: u64,
    /// Names of assumptions that could not be evaluated.
    unsettled_assumptions: Vec<&'a str>,
}

/// The violation.
#[derive(Serialize, JsonSchema)]
struct Violated<'a> {
    /// `invariant`, `property`, `assertion`, `deadlock`, `assumption`, `postcondition` or `possible`.
    kind: &'static str,
    /// The name of the formula, or the message of the assertion.
    name: &'a str,
    line: usize,
    /// Whether the reference interpreter confirmed each step.
    confirmed: bool,
    /// The steps of the trace to the violation.
    actions: Vec<String>,
    /// The loop in which the trace ends, if a liveness property is violated.
    #[serde(rename = "loop")]
    cycle: Option<Loop<'a>>,
}

/// The loop of a lasso.
#[derive(Serialize, JsonSchema)]
struct Loop<'a> {
    /// The position in the trace of the state to which its last state returns.
    start: usize,
    /// The action of that step; none if the behavior stutters.
    action: Option<String>,
    /// The values of the variables that `\A` binds around the violated formula.
    bindings: BTreeMap<&'a str, String>,
    /// The `WF` conditions that would exclude the loop if they were `SF`.
    starved: Vec<Starved<'a>>,
}

/// A `WF` condition whose action is enabled in the loop but never taken.
#[derive(Serialize, JsonSchema)]
struct Starved<'a> {
    line: usize,
    /// The values of the variables that `\A` binds around it.
    bindings: BTreeMap<&'a str, String>,
}

/// Renders the report.
pub(super) fn render(summary: &Summary<'_>) -> serde_json::Result<String> {
    let Summary { checked, args, .. } = summary;
    let ModelCheckResult { sources, model, report, .. } = checked;
    let line = |span| sources.line_col(span).0;
    let (mut violated, mut limit, mut error) = (None, None, None);
    let end = match &report.outcome {
        Outcome::Complete if args.walks.is_some() => "walked",
        Outcome::Complete => "exhausted",
        Outcome::Stopped(reached) => {
            limit = limit_word(*reached);
            "limited"
        }
        Outcome::Violation(violation) => {
            violated = Some(Violated {
                kind: kind_word(violation.kind),
                name: &violation.name,
                line: line(violation.span),
                confirmed: violation.confirmation == Confirmation::Confirmed,
                actions: violation.trace.steps.iter().skip(1).map(|step| step.label.to_string()).collect(),
                cycle: violation.trace.cycle.as_ref().map(|cycle| Loop {
                    start: cycle.start,
                    action: cycle.closing.as_ref().map(|step| step.label.to_string()),
                    bindings: as_text(&violation.bindings),
                    starved: violation
                        .starved
                        .iter()
                        .map(|it| Starved { line: line(it.span), bindings: as_text(&it.bindings) })
                        .collect(),
                }),
            });
            "violated"
        }
        Outcome::EvaluationError(found, _) => {
            error = Some(found.diagnostic());
            "failed"
        }
    };
    let mut actions = BTreeMap::new();
    for action in &report.coverage {
        *actions.entry(action.action.as_str()).or_default() += action.n_transitions;
    }
    let bounded: BTreeSet<usize> = report.bounded.iter().map(|span| line(*span)).collect();
    let report = Report {
        schema_version: json::SCHEMA_VERSION,
        file: summary.file.clone(),
        module: &model.module().name,
        configuration: checked.configuration.as_deref(),
        instance: Instance {
            constants: checked.constants.iter().map(|(name, value)| (name.as_str(), value.clone())).collect(),
            integers: [*args.instance.integers.start(), *args.instance.integers.end()],
            choose: args.instance.choose,
            unsettled_assumptions: checked.unevaluated_assumptions.iter().map(String::as_str).collect(),
        },
        end,
        limit,
        violated,
        states: report.n_states,
        transitions: report.n_transitions,
        depth: report.depth,
        permutations: report.n_permutations,
        collision_probability: checked.collision_probability(args),
        slowdowns: checked.slowdowns(),
        trace_is_guided: report.is_trace_guided,
        actions,
        checked: checked.checked_names(),
        not_evaluated: checked.not_evaluated.iter().map(String::as_str).collect(),
        bounded_at_lines: bounded.into_iter().collect(),
        deadlock: report.deadlock.as_ref().map(|trace| checked.itf(trace)),
        trace: report.trace().map(|trace| checked.itf(trace)),
        liveness_not_checked: checked.unchecked_liveness(),
        constraint_may_hide_loop: report.may_hide_loops,
        omissions: checked.omissions().map(|it| json::message(sources, it)).collect(),
        vacuous: checked.vacuity(),
        error: error.as_ref().map(|error| json::message(sources, error)),
        printed: &checked.printed,
        peak_memory_kb: peak_memory().process_kb,
        exit_code: summary.status.code(),
        wall_ms: summary.time.as_millis(),
    };
    Ok(serde_json::to_string_pretty(&report)? + "\n")
}

fn as_text(bindings: &[(String, Value)]) -> BTreeMap<&str, String> {
    bindings.iter().map(|(name, value)| (name.as_str(), value.to_string())).collect()
}

/// The option that set the limit; none if the model stopped the search itself.
fn limit_word(limit: Limit) -> Option<&'static str> {
    match limit {
        Limit::States => Some("states"),
        Limit::Depth => Some("depth"),
        Limit::Time | Limit::Steps => Some("time"),
        Limit::Memory | Limit::Disk => Some("memory"),
        Limit::Interrupted => Some("interrupted"),
        Limit::Exit => None,
    }
}

fn kind_word(kind: ViolationKind) -> &'static str {
    match kind {
        ViolationKind::Invariant => "invariant",
        ViolationKind::InitialProperty | ViolationKind::ActionProperty | ViolationKind::Liveness => {
            "property"
        }
        ViolationKind::Assertion => "assertion",
        ViolationKind::Deadlock => "deadlock",
        ViolationKind::Assumption => "assumption",
        ViolationKind::Postcondition => "postcondition",
        ViolationKind::Impossible => "possible",
    }
}
