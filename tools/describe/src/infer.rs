//! The report of `paxprove infer`: the conjuncts that make an invariant inductive, why each is needed, and
//! where to insert them.

use std::fmt::Write as _;

use annotate::{InferenceOutcome, InferenceResult, Invariant};
use audit::run::Run;
use eval::search::Trace;
use eval::show::Names;
use infer::result::{Conjunct, Falsified, InductionFailure, PartialResult, Violation};
use lang::typed::Module;
use problem::Problem;
use report::text::Style;
use schemars::JsonSchema;
use serde::Serialize;
use verdict::Verdict;
use verdict::conclusion::{Clause, Conclusion};
use verdict::exit::ExitStatus;
use verdict::theorem::TheoremStatus;
use verdict::wording::{counted, listed};

use crate::states::{format_action, format_constants, trace_steps};

/// The result of invariant inference, with the file that it concerns.
#[derive(Clone, Copy, Debug)]
pub struct InferenceReport<'a> {
    /// The path as given on the command line.
    pub file: &'a str,
    /// The result of inference.
    pub answer: &'a InferenceResult,
    /// The verdict on its [proof](InferenceResult::proof_run), if it has one.
    pub verdict: Option<&'a Verdict>,
    /// The path of the backup copy, if the change was written to the file.
    pub written: Option<&'a str>,
}

/// The exit status for a result of inference.
pub fn status(InferenceReport { answer, verdict, .. }: InferenceReport<'_>) -> ExitStatus {
    match answer.outcome {
        InferenceOutcome::AlreadyProved(_) | InferenceOutcome::Invariant(_)
            if unproved_theorems(answer).is_empty() =>
        {
            verdict.map_or(ExitStatus::Undecided, |it| it.status().min(ExitStatus::Undecided))
        }
        InferenceOutcome::Violation(_) if passed_check(answer).is_some() => ExitStatus::Undecided,
        InferenceOutcome::Violation(_) => ExitStatus::Refuted,
        InferenceOutcome::Partial(ref found) if found.open.is_empty() && !found.dead_actions.is_empty() => {
            ExitStatus::Vacuous
        }
        InferenceOutcome::AlreadyProved(_)
        | InferenceOutcome::Invariant(_)
        | InferenceOutcome::Partial(_) => ExitStatus::Undecided,
    }
}

/// The summary of the model check, if a violation that inference finds may not apply to the configured model.
fn passed_check(answer: &InferenceResult) -> Option<String> {
    answer.model.as_ref().filter(|it| it.may_exclude_counterexample()).map(|it| it.check.summary())
}

/// Renders the human-readable report.
pub fn render_text(inference: InferenceReport<'_>, style: Style) -> String {
    let mut out = String::new();
    if style.detail > 0 {
        let InferenceReport { file, answer, written, .. } = inference;
        let _ = writeln!(out, "{file}: module {}\n", answer.module.name);
        match &answer.outcome {
            InferenceOutcome::AlreadyProved(_) => write_notes(&mut out, inference.verdict),
            InferenceOutcome::Invariant(found) => {
                write_invariant(&mut out, answer, found, written);
                write_notes(&mut out, inference.verdict);
            }
            InferenceOutcome::Violation(found) => write_violation(&mut out, &answer.module, found),
            InferenceOutcome::Partial(found) => {
                write_partial(&mut out, answer, found);
                write_next_steps(&mut out, &answer.module, found, written);
            }
        }
    }
    out + &conclusion(inference).lines(str::to_owned)
}

fn format_invariants(answer: &InferenceResult) -> String {
    let claims: Vec<String> = answer.claims.iter().map(|claim| format!("`{claim}`")).collect();
    listed_plain(&claims)
}

fn listed_plain(items: &[String]) -> String {
    match items {
        [] => String::new(),
        [only] => only.clone(),
        [others @ .., last] => format!("{} and {last}", others.join(", ")),
    }
}

/// Writes the implicit assumptions and the other notes of a proof.
fn write_notes(out: &mut String, verdict: Option<&Verdict>) {
    let Some(verdict) = verdict else { return };
    report::text::write_added_assumptions(out, verdict, verdict.status());
    for note in verdict.proof.iter().flat_map(|it| &it.notes) {
        let _ = writeln!(out, "note: {}", note.text);
    }
}

/// What inference has added, as in "2 more conjuncts".
fn format_addition(found: &Invariant) -> String {
    match found.conjuncts.len() {
        0 => "a type invariant".to_owned(),
        n => counted(n, "more conjunct"),
    }
}

fn write_invariant(out: &mut String, answer: &InferenceResult, found: &Invariant, written: Option<&str>) {
    let _ = writeln!(out, "{} can be proved with {}:\n", format_invariants(answer), format_addition(found));
    for line in found.change.text.trim_matches('\n').lines() {
        let _ = writeln!(out, "{}", format!("    {line}").trim_end());
    }
    out.push('\n');
    write_reasons(out, &answer.module, &found.conjuncts);
    let _ = match written {
        Some(copy) => writeln!(out, "added this to the module; the original is saved as `{copy}`"),
        None => writeln!(out, "`--write` adds this to the module"),
    };
}

/// Lists the conjuncts, each with the reason why it is needed.
fn write_reasons(out: &mut String, module: &Module, conjuncts: &[Conjunct]) {
    for (position, conjunct) in conjuncts.iter().enumerate() {
        let _ = writeln!(out, "{}. {}", position + 1, conjunct.text);
        if let Some(need) = &conjunct.justification {
            out.push_str("   without it, ");
            write_counterexample(out, module, need);
        }
        out.push('\n');
    }
}

/// Writes a counterexample to induction: the formula that becomes false, and the state.
fn write_counterexample(out: &mut String, module: &Module, need: &InductionFailure) {
    let (names, broken) = (Names::new(module, &need.instance), format_falsified(&need.falsified));
    let _ = match &need.label {
        _ if need.falsified == Falsified::Definedness => {
            writeln!(out, "the next-state action could be undefined in a state such as")
        }
        Some(label) => {
            writeln!(out, "{} could falsify {broken} from a state such as", format_action(&names, label))
        }
        None => writeln!(out, "{broken} could be false in a state such as"),
    };
    for (variable, line) in module.variables.ids().zip(names.state(&need.before)) {
        if need.variables.as_ref().is_none_or(|relevant| relevant.contains(&variable)) {
            let _ = writeln!(out, "     {line}");
        }
    }
}

/// The name of the goal that every step is well defined.
const DEFINEDNESS: &str = "well-definedness";

fn format_falsified(broken: &Falsified) -> String {
    match broken {
        Falsified::Claim(claim) => format!("`{claim}`"),
        Falsified::Conjunct(position) => format!("conjunct {}", position + 1),
        Falsified::Definedness => DEFINEDNESS.to_owned(),
    }
}

fn write_violation(out: &mut String, module: &Module, found: &Violation) {
    let names = Names::new(module, &found.instance);
    let steps = counted(found.trace.labels.len(), "step");
    let _ = writeln!(out, "invariant `{}` is violated after {steps}:\n", found.claim);
    let constants = format_constants(module, &found.instance, &names);
    for line in &constants {
        let _ = writeln!(out, "  {line}");
    }
    if !constants.is_empty() {
        let _ = writeln!(out, "  (if these values are not intended, exclude them with an ASSUME)");
    }
    for line in format_trace(module, &names, &found.trace) {
        let _ = writeln!(out, "{line}");
    }
    out.push('\n');
}

/// Formats a trace: the initial state, then each step with its changes.
fn format_trace(module: &Module, names: &Names<'_>, trace: &Trace) -> Vec<String> {
    let mut lines = Vec::new();
    for (number, (action, changes)) in trace_steps(module, names, trace).into_iter().enumerate() {
        let bullet = if number == 0 { r"/\ " } else { "" };
        lines.push(format!("{number}. {action}"));
        lines.extend(changes.iter().map(|line| format!("     {bullet}{line}")));
    }
    lines
}

fn write_partial(out: &mut String, answer: &InferenceResult, found: &PartialResult) {
    let states = counted(found.n_states, "reachable state");
    let _ =
        writeln!(out, "random walks through {states} found no violation of {}\n", format_invariants(answer));
    if found.induction_failure.is_none() && found.open.is_empty() && found.dead_actions.is_empty() {
        let _ = writeln!(
            out,
            "`paxprove prove` lists the obligations that are not proved and searches for counterexamples\n"
        );
    }
    if let Some(claim) = &found.unsupported {
        let _ = writeln!(out, "found no conjuncts that make this inductive: {claim}\n");
    }
    if found.open.is_empty() && found.dead_actions.is_empty() {
        if !found.candidates.is_empty() {
            let _ = writeln!(out, "candidates so far, which hold in these states but are not sufficient:\n");
            write_reasons(out, &answer.module, &found.candidates);
        }
        if !found.unpreserved.is_empty() {
            let numbers: Vec<String> = found.unpreserved.iter().map(|at| (at + 1).to_string()).collect();
            let _ = writeln!(out, "found no conjuncts that make {} inductive\n", listed_plain(&numbers));
        }
        return;
    }
    if found.candidates.is_empty() {
        let _ = writeln!(out, "the invariants are already inductive on small finite instances\n");
    } else {
        let _ = writeln!(out, "candidates, which suffice on a small finite instance but are not proved:\n");
    }
    write_reasons(out, &answer.module, &found.candidates);
    if found.open.is_empty() && !found.dead_actions.is_empty() {
        let dead = listed(&found.dead_actions);
        let _ =
            writeln!(out, "all obligations are proved, but the proof is vacuous: {dead} is never enabled\n");
    } else {
        let _ = writeln!(out, "obligations not proved: {}\n", listed(&found.open));
    }
}

/// Writes the proved lemmas of a failed search, its open counterexample, and how to continue.
fn write_next_steps(out: &mut String, module: &Module, found: &PartialResult, written: Option<&str>) {
    if let Some(lemmas) = &found.lemmas {
        let _ = writeln!(out, "these lemmas are proved:\n");
        for text in &lemmas.texts {
            let _ = writeln!(out, "    /\\ {text}");
        }
        let _ = match written {
            Some(copy) => writeln!(out, "\nadded them to the module; the original is saved as `{copy}`\n"),
            None => writeln!(
                out,
                "\n`--write --partial` adds them to the module, and the next run starts from them\n"
            ),
        };
    }
    let Some(need) = &found.induction_failure else { return };
    out.push_str("not inductive: ");
    write_counterexample(out, module, need);
    let variables: Vec<String> =
        need.variables.iter().flatten().map(|id| module.variables[*id].name.clone()).collect();
    let about = if variables.is_empty() { String::new() } else { format!(" about {}", listed(&variables)) };
    let _ = writeln!(
        out,
        "\nhelp: before the theorem, define a predicate{about} that tells why this state is unreachable; \
         inference uses every definition\n"
    );
}

/// The root module's theorems that remain unproved although the invariants are proved.
fn unproved_theorems(answer: &InferenceResult) -> Vec<String> {
    let run = match &answer.outcome {
        InferenceOutcome::AlreadyProved(run) => run,
        InferenceOutcome::Invariant(found) => &found.run,
        InferenceOutcome::Violation(_) | InferenceOutcome::Partial(_) => return Vec::new(),
    };
    let is_in_root = |name: &str| answer.module.facts.iter().any(|fact| fact.root && fact.name == name);
    let plans = run.decomposition.iter().flat_map(|it| &it.tree.theorems);
    let theorems = plans.zip(run.proof.iter().flat_map(|proof| &proof.verdicts.theorems));
    let left =
        theorems.filter(|(plan, verdict)| verdict.status != TheoremStatus::Proved && is_in_root(&plan.name));
    left.map(|(plan, _)| plan.name.clone()).collect()
}

/// The verdict line.
fn verdict_line(inference: InferenceReport<'_>) -> String {
    conclusion(inference).sentence()
}

fn conclusion(inference: InferenceReport<'_>) -> Conclusion {
    let InferenceReport { answer, verdict, .. } = inference;
    let left = unproved_theorems(answer);
    let run = answer.proof_run();
    let outcome = run.and_then(|run| run.model.as_ref());
    let partial = |how: &str, rest: &str| {
        let verdict = format!("PARTIAL: the invariants are proved ({how}), but {rest}");
        Conclusion::new(verdict).and([Clause::Brief("run `prove` for details".to_owned())])
    };
    let proved = |how: &str| match left[..] {
        [] if let Some(refusal) = verdict.and_then(Verdict::refusal) => {
            Conclusion::new(format!("NOT CONFIRMED: the invariants have proofs ({how}), but {refusal}"))
        }
        [] if status(inference) != ExitStatus::Proved => {
            let errors = run
                .iter()
                .flat_map(|run| &run.problem.diagnostics)
                .chain(outcome.iter().flat_map(|it| &it.diagnostics));
            let first = errors
                .filter(|it| it.severity == lang::diag::Severity::Error)
                .map(|it| it.message.as_str())
                .next();
            partial(how, first.unwrap_or("not the whole configuration"))
        }
        [] => {
            let verdict = verdict.expect("only a verdict is a success");
            let comma = if verdict.family.text().is_empty() { "" } else { "," };
            verdict
                .for_family(format!("{}: {how}{comma}", verdict.word_of_success()))
                .and(verdict.clauses(true))
        }
        _ => partial(how, &format!("not {}", listed(&left))),
    };
    match &answer.outcome {
        InferenceOutcome::AlreadyProved(_) => proved("no more conjuncts are needed"),
        InferenceOutcome::Invariant(found) => {
            let assumed = found
                .change
                .assumed
                .as_ref()
                .map_or_default(|assumption| format!(" and `ASSUME {assumption}`"));
            proved(&format!("with {}{assumed}", format_addition(found)))
        }
        InferenceOutcome::Violation(found) => Conclusion::new(match passed_check(answer) {
            Some(summary) => format!(
                "NOT FOUND: {summary}, but `{}` is violated with other constants or beyond a constraint",
                found.claim
            ),
            None => format!("VIOLATED: {}", found.claim),
        }),
        InferenceOutcome::Partial(found) if found.open.is_empty() && !found.dead_actions.is_empty() => {
            Conclusion::new(format!("VACUOUS: {} is never enabled", listed(&found.dead_actions)))
        }
        InferenceOutcome::Partial(found) => {
            let why = match found.stopped {
                Some(budget::stop::Reason::Time) => "; more time may help (`--seconds`)",
                Some(budget::stop::Reason::Asked) => "; interrupted",
                Some(budget::stop::Reason::Deadline) => "; more time may help (`--time-limit`)",
                Some(budget::stop::Reason::Memory) => "; out of memory",
                None => "",
            };
            Conclusion::new(format!("NOT FOUND: no invariant was proved{why}"))
        }
    }
}

/// Renders the short format: one line per conjunct.
pub fn render_short(inference: InferenceReport<'_>) -> String {
    let file = inference.file;
    let (word, conjuncts) = match &inference.answer.outcome {
        InferenceOutcome::AlreadyProved(_) | InferenceOutcome::Violation(_) => ("", &[][..]),
        InferenceOutcome::Invariant(found) => ("conjunct", found.conjuncts.as_slice()),
        InferenceOutcome::Partial(found) => ("candidate", found.candidates.as_slice()),
    };
    let lines = conjuncts.iter().map(|conjunct| format!("{file}: {word}: {}\n", conjunct.text));
    lines.collect::<String>() + &format!("{file}: {}\n", verdict_line(inference))
}

/// The report of `infer --format json`.
#[derive(Serialize, JsonSchema)]
pub struct Report<'a> {
    /// The version of this format. It changes whenever an existing reader would misread a new report.
    schema_version: u32,
    /// The path as given on the command line.
    file: &'a str,
    module: &'a str,
    /// The exit code of the process.
    exit_code: u8,
    /// The last line of the text report, with the scope, the number of added assumptions and the other caveats.
    summary: String,
    #[schemars(extend("enum" = RESULTS))]
    result: &'static str,
    /// The invariants to prove.
    claims: &'a [String],
    /// The module's other theorems that remain unproved.
    left_out: Vec<String>,
    /// Conjuncts that were found; they are proved only if `result` is `proved`.
    conjuncts: Vec<OneConjunct<'a>>,
    /// The change to the module, if the invariants are proved with it.
    change: Option<Change<'a>>,
    /// Invariants that are proved, if `result` is `not-found`.
    #[serde(skip_serializing_if = "<[_]>::is_empty")]
    lemmas: &'a [String],
    /// The ids of the obligations that are not proved.
    open: &'a [String],
    /// The trace that violates an invariant, one line per step and per change.
    behaviour: Vec<String>,
    /// The invariant that the trace violates.
    violated: Option<&'a str>,
    /// The model of the module's TLC configuration.
    #[serde(skip_serializing_if = "Option::is_none")]
    model: Option<report::json::Model<'a>>,
}

/// The values of the `result` field.
const RESULTS: [&str; 4] = ["nothing-needed", "proved", "violated", "not-found"];

#[derive(Serialize, JsonSchema)]
struct OneConjunct<'a> {
    text: &'a str,
    needed: Option<Reason<'a>>,
}

/// A step that the conjunct excludes.
#[derive(Serialize, JsonSchema)]
struct Reason<'a> {
    /// The invariant or other conjunct that could become false without this conjunct.
    breaks: &'a str,
    /// The action; null if the state itself falsifies the formula.
    action: Option<String>,
    /// A state that only this conjunct excludes, one line per variable.
    state: Vec<String>,
}

#[derive(Serialize, JsonSchema)]
struct Change<'a> {
    /// The line, counted from 1, before which to insert the text.
    before_line: usize,
    text: &'a str,
    /// The name of the invariant that the text defines.
    invariant: &'a str,
}

/// Renders the JSON report.
pub fn render_json(inference: InferenceReport<'_>, problem: &Problem) -> serde_json::Result<String> {
    let outcome = inference.answer.proof_run().map_or(&inference.answer.model, |run| &run.model);
    let model = outcome.as_ref().map(|it| crate::record::model::model(problem, it));
    let InferenceReport { file, answer, .. } = inference;
    let module = &answer.module;
    let one = |conjunct: &'_ Conjunct| -> (Option<String>, Vec<String>) {
        let Some(need) = &conjunct.justification else { return (None, Vec::new()) };
        let names = Names::new(module, &need.instance);
        (need.label.as_ref().map(|label| format_action(&names, label)), names.state(&need.before))
    };
    let all = |conjuncts: &'_ [Conjunct]| conjuncts.iter().map(one).collect::<Vec<_>>();
    let (result, found) = match &answer.outcome {
        InferenceOutcome::AlreadyProved(_) => (RESULTS[0], &[][..]),
        InferenceOutcome::Invariant(found) => (RESULTS[1], found.conjuncts.as_slice()),
        InferenceOutcome::Violation(_) => (RESULTS[2], &[][..]),
        InferenceOutcome::Partial(found) => (RESULTS[3], found.candidates.as_slice()),
    };
    let conjuncts = found.iter().zip(all(found)).map(|(conjunct, (action, state))| OneConjunct {
        text: &conjunct.text,
        needed: conjunct.justification.as_ref().map(|need| {
            let breaks = match &need.falsified {
                Falsified::Claim(claim) => claim,
                Falsified::Definedness => DEFINEDNESS,
                Falsified::Conjunct(other) => &found[*other].text,
            };
            Reason { breaks, action, state }
        }),
    });
    let mut report = Report {
        schema_version: 1,
        file,
        module: &module.name,
        summary: verdict_line(inference),
        exit_code: status(inference).code(),
        result,
        claims: &answer.claims,
        left_out: unproved_theorems(answer),
        conjuncts: conjuncts.collect(),
        change: None,
        lemmas: &[],
        open: &[],
        behaviour: Vec::new(),
        violated: None,
        model: model.as_ref().map(Into::into),
    };
    match &answer.outcome {
        InferenceOutcome::AlreadyProved(_) => {}
        InferenceOutcome::Invariant(found) => {
            let annotate::edit::ModuleEdit { line, text, invariant, .. } = &found.change;
            report.change = Some(Change { before_line: *line, text, invariant });
        }
        InferenceOutcome::Violation(found) => {
            let names = Names::new(module, &found.instance);
            report.behaviour = format_trace(module, &names, &found.trace);
            report.violated = Some(&found.claim);
        }
        InferenceOutcome::Partial(found) => {
            report.open = &found.open;
            report.lemmas = found.lemmas.as_ref().map_or(&[], |it| &it.texts);
        }
    }
    Ok(serde_json::to_string_pretty(&report)? + "\n")
}

/// Renders the JSON report of a run that ends after the model check, before inference starts.
pub fn render_model_check_json(file: &str, run: &Run, verdict: &Verdict) -> serde_json::Result<String> {
    let violated = run.model.as_ref().filter(|it| it.is_violated());
    let summary = violated.map(|it| it.check.summary());
    let notes = violated.iter().flat_map(|it| &it.diagnostics).flat_map(|it| &it.notes);
    let report = Report {
        schema_version: 1,
        file,
        module: &run.problem.ast.name.text,
        exit_code: verdict.status().code(),
        summary: verdict.line(),
        result: if violated.is_some() { RESULTS[2] } else { RESULTS[3] },
        claims: &[],
        left_out: Vec::new(),
        conjuncts: Vec::new(),
        change: None,
        lemmas: &[],
        open: &[],
        behaviour: notes.flat_map(|note| note.lines()).map(str::to_owned).collect(),
        violated: summary.as_deref(),
        model: verdict.model.as_ref().map(Into::into),
    };
    Ok(serde_json::to_string_pretty(&report)? + "\n")
}
