//! The report of `paxprove try`: an answer for each property and conjunct, with its evidence.

pub mod open_steps;
mod table;

use anyhow::Result;
use audit::run::Run;
use budget::stop::Reason;
use engine::conjuncts::Judgment;
use engine::conjuncts::skeleton::OpenStep;
use indexmap::IndexMap;
use lang::diag::{Code, Diagnostic, Severity};
use lang::source::Span;
use problem::Problem;
use problem::conjuncts::SOURCE;
use report::diagnostics::format_diagnostic;
use report::json::{AssumedSort, SCHEMA_VERSION};
use report::text::{Printed, Style};
use resources::stop_text;
use schemars::JsonSchema;
use serde::Serialize;
use sorted_prover::answers::{Answer, Judged, N_SHOWN_STEPS, Obstacle, Origin, Support};
use verdict::Verdict;
use verdict::conclusion::{Clause, Conclusion};
use verdict::exit::ExitStatus;
use verdict::wording::{counted, cut, listed};

use self::table::TableRow;
use crate::counterexample::brief::{step_lines, trace_lines};
use crate::{Request, module_diagnostics};

/// The most characters of a conjunct that its line repeats.
const MAX_TEXT: usize = 100;

/// The JSON report.
#[derive(Serialize, JsonSchema)]
pub struct Report<'a> {
    /// Incremented on each incompatible change to this format.
    schema_version: u32,
    /// The exit code of the run.
    exit_code: u8,
    /// The last line of the text report.
    summary: String,
    /// The errors that kept the formulas from being judged, each as `file:line:col: error[code]: message`.
    errors: Vec<String>,
    /// The properties, and then the conjuncts.
    answers: Vec<Explained<'a>>,
    /// The steps of the induction that have neither a proof nor a counterexample, if no formula has one.
    open_steps: Vec<ListedStep>,
    /// The table of the induction, with a row for each conjunct that no counterexample has settled before.
    table: Vec<TableRow<'a>>,
    /// The assumptions that the proofs need, and that the module does not state.
    implicit_assumptions: Vec<AssumedSort<'a>>,
    /// The backup of the module, if `--write` has changed it.
    backup: Option<&'a str>,
    /// The proof file, if `--write` has kept the table in it.
    proof_file: Option<&'a str>,
}

/// The files that `--write` or `--skeleton` has written besides the module.
#[derive(Clone, Copy, Debug, Default)]
pub struct Written<'a> {
    /// The backup of the module, if that has changed.
    pub backup: Option<&'a str>,
    /// The proof file.
    pub proof_file: Option<&'a str>,
}

/// A conjunct that an action is not proved to preserve, or the initial predicate to establish.
#[derive(Serialize, JsonSchema)]
struct ListedStep {
    /// Its id, for `explain`.
    id: String,
    /// What it states.
    claim: String,
    /// The file and the line of its action, if that is a definition.
    place: Option<String>,
    /// The other formulas whose proofs wait for it.
    waiting: Vec<String>,
    /// Whether it has had all attempts, before the work ran out.
    is_given_up: bool,
}

/// A formula with its answer.
#[derive(Serialize, JsonSchema)]
pub struct Explained<'a> {
    /// The name of its definition or theorem.
    pub name: &'a str,
    /// Its text, if the module does not define it.
    pub text: Option<&'a str>,
    /// Whether it is a theorem of the module or a property of its configuration.
    pub is_property: bool,
    /// The answer.
    #[schemars(extend("enum" = [
        "false", "not inductive", "inductive on small instances, not proved", "not proved", "proved"
    ]))]
    pub answer: &'static str,
    /// The rest of its line: the action, the obstacle, or what it depends on.
    pub reason: Option<String>,
    /// The trace, the step, or the construct that probably blocks the proof.
    pub evidence: Vec<String>,
    /// The id of the open obligation, for `explain` and `--only`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub obligation: Option<&'a str>,
}

impl<'a> Explained<'a> {
    /// Puts an answer into words.
    pub fn of(run: &Run, judged: &'a Judged) -> Self {
        Self::in_module(&run.problem, judged)
    }

    fn in_module(problem: &Problem, judged: &'a Judged) -> Self {
        let place = |span: Span| {
            let (file, (line, _)) = (&problem.sources.files[span.file].name, problem.sources.line_col(span));
            if file == SOURCE { String::new() } else { format!(" ({file}:{line})") }
        };
        let located = problem.typed.as_ref().zip(judged.fact);

        let (reason, evidence) = match &judged.answer {
            Answer::Violated(found) => {
                let prefixes = ["invariant", "theorem"].map(|noun| format!("{noun} `{}` is ", judged.name));
                let message = prefixes.iter().find_map(|prefix| found.message.strip_prefix(prefix));
                let message = message.unwrap_or(&found.message);
                let reason = format!("{message}{}: {}", place(found.primary.span), found.primary.message);
                (Some(reason), found.notes.iter().flat_map(|note| note.lines()).map(str::to_owned).collect())
            }
            Answer::False(run) => {
                let lines = located.map_or_default(|(module, fact)| trace_lines(module, fact, run));
                (Some(format!("violated after {}", counted(run.trace.labels.len(), "step"))), lines)
            }
            Answer::NotInductive(step) => {
                let (action, lines) = located.map_or_default(|(module, fact)| step_lines(module, fact, step));
                (action.map(|action| format!("`{action}` does not preserve it")), lines)
            }
            Answer::Sampled(found) => (Some(found.reason()), found.lines.clone()),
            Answer::NotProved(Obstacle::Needs { names, .. }) => {
                (Some(format!("it needs {}", listed(names))), Vec::new())
            }
            Answer::NotProved(Obstacle::Open { step, span, cause, .. }) => {
                (Some(format!("open: {step}{}", place(*span))), vec![cause.clone()])
            }
            Answer::NotProved(Obstacle::Postponed { .. }) => (None, Vec::new()),
            Answer::NotProved(Obstacle::Other(why)) => (Some(why.clone()), Vec::new()),
            Answer::Proved(Support { names, is_inferred }) => {
                let stated = (!names.is_empty()).then(|| listed(names));
                let all: Vec<String> =
                    stated.into_iter().chain(is_inferred.then(|| "inferred conjuncts".to_owned())).collect();
                ((!all.is_empty()).then(|| format!("from {}", all.join(" and "))), Vec::new())
            }
        };
        let text = if let Origin::New(text) = &judged.origin { Some(text.as_str()) } else { None };
        let (is_property, answer) = (judged.origin == Origin::Property, judged.answer.label());
        let obligation = if let Answer::NotProved(Obstacle::Open { id, .. }) = &judged.answer {
            Some(id.as_str())
        } else {
            None
        };
        Self { name: &judged.name, text, is_property, answer, reason, evidence, obligation }
    }

    /// The answer with its reason.
    pub fn headline(&self) -> String {
        self.reason
            .as_ref()
            .map_or_else(|| self.answer.to_owned(), |reason| format!("{}; {reason}", self.answer))
    }
}

/// The answers that the text report has shown so far.
#[derive(Debug, Default)]
pub struct Shown {
    /// The name and the headline of each.
    answers: Vec<(String, String)>,
    /// The evidence, with the first formula that has had it.
    evidence: IndexMap<(Option<String>, Vec<String>), String>,
    n_steps: usize,
}

impl Shown {
    /// The lines for an answer, without what has been shown before.
    pub fn render(&mut self, problem: &Problem, judged: &Judged, style: Style) -> String {
        let explained = Explained::in_module(problem, judged);
        let answer = (judged.name.clone(), explained.headline());
        if self.answers.contains(&answer) {
            return String::new();
        }
        let text = explained.text.map_or_default(|text| format!(" `{}`", abridged(text)));
        let mut out = format!("{}{text}: {}", judged.name, answer.1);
        self.answers.push(answer);

        let Explained { reason, evidence, obligation, .. } = explained;
        let first = self.evidence.entry((reason, evidence.clone())).or_insert_with(|| judged.name.clone());
        if *first != judged.name && !evidence.is_empty() {
            return problem.unnamed.describe(&format!("{out}, as for `{first}`\n"));
        }

        let is_step = judged.answer.is_not_inductive();
        self.n_steps += usize::from(is_step);
        if !is_step || self.n_steps <= N_SHOWN_STEPS || style.detail > 1 {
            let lines = evidence.into_iter().chain(obligation.map(|id| format!("id: {id}")));
            out.extend(lines.map(|line| format!("\n    {line}")));
        }
        problem.unnamed.describe(&out) + "\n"
    }
}

/// The counterexamples that a run has passed on, for the report of one that a limit ends before it has a judgment.
#[derive(Debug, Default)]
pub struct AnswersSoFar {
    /// Each as in the JSON report, by the name of its formula.
    answers: IndexMap<String, serde_json::Value>,
    has_false: bool,
}

impl AnswersSoFar {
    /// Records an answer.
    pub fn add(&mut self, problem: &Problem, judged: &Judged) {
        let answer = serde_json::json!(Explained::in_module(problem, judged));
        self.answers.insert(judged.name.clone(), answer);
        self.has_false |= judged.answer.is_false();
    }

    /// The exit status.
    pub fn exit(&self) -> ExitStatus {
        if self.has_false { ExitStatus::Refuted } else { ExitStatus::Undecided }
    }

    /// The last line.
    pub fn summary(&self, reason: Reason) -> String {
        let verdict = if self.has_false { "FALSE" } else { "NOT PROVED" };
        format!("{verdict}: {} so far; {}", counted(self.answers.len(), "counterexample"), stop_text(reason))
    }

    /// Renders the JSON report.
    pub fn render_json(&self, reason: Reason) -> Result<String> {
        let mut report = serde_json::to_value(Report {
            schema_version: SCHEMA_VERSION,
            exit_code: self.exit().code(),
            summary: self.summary(reason),
            errors: Vec::new(),
            answers: Vec::new(),
            open_steps: Vec::new(),
            table: Vec::new(),
            implicit_assumptions: Vec::new(),
            backup: None,
            proof_file: None,
        })?;
        report["answers"] = self.answers.values().cloned().collect();
        Ok(serde_json::to_string_pretty(&report)? + "\n")
    }
}

/// The exit status: that of the search, unless the kernel does not confirm a proof.
pub fn status(judgment: &Judgment, verdict: &Verdict) -> ExitStatus {
    let status = judgment.search_status();
    if status == ExitStatus::Proved { verdict.status_of_gate() } else { status }
}

/// Like [`render_text`], after some answers have been printed.
pub fn render_rest(
    judgment: &Judgment,
    verdict: &Verdict,
    mut shown: Shown,
    request: &Request,
    Written { backup, proof_file }: Written<'_>,
    style: Style,
) -> String {
    let Judgment { run, judged, .. } = judgment;
    if judged.is_empty() {
        return report::text::render(verdict, &Printed::default(), style);
    }

    let mut out = String::new();
    if style.detail > 0 {
        let is_shown = |it: &&Diagnostic| style.detail > 1 || it.code == Code("impossible-string");
        let warnings: Vec<Diagnostic> = run.problem.diagnostics.iter().filter(is_shown).cloned().collect();
        out += &module_diagnostics(&run.problem, &[warnings, errors_of_proof(verdict)].concat(), style);

        let selected: Vec<&Judged> = judged.iter().filter(|it| is_selected(run, it)).collect();
        out.extend(selected.iter().map(|it| shown.render(&run.problem, it, style)));

        let open = judgment.open_steps();
        out += &open_steps::list(&open, style);

        out.push('\n');
        report::text::write_added_assumptions(&mut out, verdict, status(judgment, verdict));
        let is_step_selected = |step: &OpenStep| run.judging.as_ref().is_some_and(|it| it.selects(&step.id));
        if selected.is_empty() && !open.iter().any(is_step_selected) {
            out.push_str("note: no open obligation matches `--only`\n");
        }
        if judged.iter().any(|it| matches!(it.answer, Answer::NotProved(Obstacle::Postponed { .. }))) {
            out.push_str("note: `--all` tries to prove the others despite the counterexamples\n");
        }
        if shown.n_steps > N_SHOWN_STEPS && style.detail == 1 {
            out.push_str("note: `-v` shows the other counterexamples\n");
        }
        out.extend(backup.map(|backup| format!("note: the module is changed; its backup is `{backup}`\n")));
        out.extend(
            proof_file
                .map(|file| format!("note: the proof is kept in `{file}`; commit it with the module\n")),
        );
        let next =
            open_steps::next_step(&open).unwrap_or_else(|| next_step(judgment, request, backup.is_some()));
        out = out + "next: " + &next + "\n";
    }
    let unnamed = &run.problem.unnamed;
    unnamed.describe(&out) + &conclusion(judgment, verdict).lines(|text| unnamed.describe(text))
}

/// Whether `--only` is absent, or names a formula or its obstacle.
fn is_selected(run: &Run, judged: &Judged) -> bool {
    let Some(judging) = &run.judging else { return true };
    let has_obstacle =
        matches!(&judged.answer, Answer::NotProved(Obstacle::Open { id, .. }) if judging.selects(id));
    judging.only.is_none() || judging.selects(&judged.name) || has_obstacle
}

/// Renders the JSON report.
pub fn render_json(
    judgment: &Judgment,
    verdict: &Verdict,
    Written { backup, proof_file }: Written<'_>,
) -> Result<String> {
    let Judgment { run, judged, .. } = judgment;
    let all = run.problem.diagnostics.iter().chain(run.model.iter().flat_map(|it| &it.diagnostics));
    let errors = all.filter(|it| it.severity == Severity::Error && judged.is_empty());

    let listed_step = |OpenStep { id, claim, place, waiting, is_given_up, .. }| ListedStep {
        id,
        claim,
        place,
        waiting,
        is_given_up,
    };
    let report = Report {
        schema_version: SCHEMA_VERSION,
        exit_code: status(judgment, verdict).code(),
        summary: summary(judgment, verdict),
        errors: errors.map(|it| format_diagnostic(&run.problem.sources, it)).collect(),
        answers: judged.iter().map(|it| Explained::of(run, it)).collect(),
        open_steps: judgment.open_steps().into_iter().map(listed_step).collect(),
        table: table::rows(judgment),
        implicit_assumptions: verdict.proof.iter().flat_map(|it| &it.implicit).map(Into::into).collect(),
        backup,
        proof_file,
    };
    Ok(serde_json::to_string_pretty(&report)? + "\n")
}

/// The findings that withhold a verdict: contradictions, and facts that are false of the model.
pub fn errors_of_proof(verdict: &Verdict) -> Vec<Diagnostic> {
    let codes = [
        "contradiction",
        "no-initial-state",
        "dead-action",
        "false-fact",
        "false-assumption",
        "assumed-goal",
        "not-confirmed",
    ];
    let mut found = verdict.proof_diagnostics(false);
    found.retain(|it| it.severity == Severity::Error && codes.contains(&it.code.0));
    found
}

/// A conjunct on one line, without its end if it is long.
fn abridged(text: &str) -> String {
    cut(&text.split_whitespace().collect::<Vec<_>>().join(" "), MAX_TEXT)
}

/// What to do about the most urgent answer.
fn next_step(judgment: &Judgment, request: &Request, is_written: bool) -> String {
    let Judgment { run, judged, .. } = judgment;
    let first = |is_wanted: fn(&Answer) -> bool| judged.iter().find(|it| is_wanted(&it.answer));
    if let Some(Judged { name, origin, .. }) = first(Answer::is_false) {
        let fix = if *origin == Origin::Property {
            "fix the module, or add an `ASSUME`, for"
        } else {
            "weaken or drop"
        };
        return format!("{fix} `{name}`");
    }
    if let Some(Judged { name, .. }) = first(Answer::is_not_inductive) {
        return format!("add a conjunct that excludes the state before the step of `{name}`");
    }
    if let Some(Judged { name, .. }) = first(|it| matches!(it, Answer::NotProved(Obstacle::Open { .. }))) {
        return format!(
            "for the open obligation of `{name}`, `--only ID` tries harder, and `paxprove explain ID` with the same file and conjuncts shows it"
        );
    }

    if !is_written && !judgment.new_definitions().is_empty() {
        "repeat this command with `--write`, which saves the conjuncts and their proof".to_owned()
    } else {
        format!("`{}` checks the whole model, and confirms the proof", request.command("", &run.problem.file))
    }
}

/// The conclusion on one line.
pub fn summary(judgment: &Judgment, verdict: &Verdict) -> String {
    judgment.run.problem.unnamed.describe(&conclusion(judgment, verdict).sentence())
}

fn conclusion(judgment: &Judgment, verdict: &Verdict) -> Conclusion {
    let Judgment { run, judged, .. } = judgment;
    let status = status(judgment, verdict);
    if judged.is_empty() || matches!(status, ExitStatus::Internal | ExitStatus::Vacuous) {
        return verdict.conclusion();
    }

    let n_properties = judged.iter().filter(|it| it.origin == Origin::Property).count();
    let properties =
        if n_properties == 1 { "1 property".to_owned() } else { format!("{n_properties} properties") };
    let all = format!("{properties} and {}", counted(judged.len() - n_properties, "conjunct"));
    if status == ExitStatus::Proved {
        return Conclusion::new(format!("{}: {all}", verdict.word_of_success()))
            .for_family(verdict.family.clone())
            .and(verdict.clauses(true));
    }
    if let Some(refusal) = verdict.refusal().filter(|_| judgment.search_status() == ExitStatus::Proved) {
        return Conclusion::new(format!("NOT CONFIRMED: {all} have proofs, but {refusal}"))
            .and(verdict.clauses(false));
    }

    let mut counts: IndexMap<&str, usize> =
        ["false", "not inductive", "not proved", "proved"].map(|it| (it, 0)).into();
    for it in judged {
        counts[if let Answer::NotProved(_) = it.answer { "not proved" } else { it.answer.label() }] += 1;
    }
    let counts: Vec<String> =
        counts.iter().filter(|(_, n)| **n > 0).map(|(label, n)| format!("{n} {label}")).collect();
    let word = if status == ExitStatus::Refuted { "FALSE" } else { "NOT PROVED" };
    Conclusion::new(format!("{word}: of {all}, {}", counts.join(", ")))
        .and(run.omission().map(Clause::Detail))
        .and(verdict.clauses(false))
}
