//! Findings (errors, warnings and notes) prepared for the HTML report, with source excerpts and
//! counterexamples.

use audit::run::Run;
use eval::show::Names;
use instances::TRACE;
use lang::diag::{Diagnostic, Label};
use lang::ids::Id;
use lang::source::{SourceMap, Span};
use serde::Serialize;
use vcgen::obligation::ObligationIdx;
use verdict::Verdict;
use verdict::counterexample::{CounterexampleText, VariableValue};
use verdict::wording::severity_name;

use crate::Request;
use crate::findings::counterexample_states;
use crate::graph::state::StateDrawer;

/// Source excerpts with more lines than this are truncated.
const MAX_LINES: usize = 12;

/// An error, warning or note.
#[derive(Clone, Debug, Serialize)]
pub struct FindingView {
    /// `error`, `warning` or `note`.
    pub severity: &'static str,
    /// The diagnostic code; `None` for remarks about the whole run.
    pub code: Option<&'static str>,
    /// The message.
    pub message: String,
    /// The id of the obligation that the finding is about.
    pub obligation: Option<String>,
    /// Source excerpts: the primary label first, then the secondary ones.
    pub places: Vec<Excerpt>,
    /// Additional notes.
    pub notes: Vec<String>,
    /// A suggested fix.
    pub help: Option<String>,
    /// The steps that lead to a violation, an error or a deadlock.
    pub trace: Vec<TraceStep>,
    /// The counterexample, if there is one.
    pub counterexample: Option<Counterexample>,
}

/// The initial state or a step of a trace.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct TraceStep {
    /// The action with its arguments.
    pub title: String,
    /// Values of the state after it, each with whether the step has changed it.
    pub values: Vec<(String, bool)>,
}

/// A labeled source excerpt.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Excerpt {
    /// The file.
    pub file: String,
    /// The line, from 1.
    pub line: usize,
    /// The column, from 1.
    pub column: usize,
    /// The text of the label.
    pub message: String,
    /// The lines.
    pub lines: Vec<ExcerptLine>,
}

/// A source line, split around its highlighted part.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ExcerptLine {
    /// The line number.
    pub number: usize,
    /// The text before the highlight.
    pub before: String,
    /// The highlighted text.
    pub marked: String,
    /// The text after the highlight.
    pub after: String,
}

/// A counterexample to an obligation.
#[derive(Clone, Debug, Serialize)]
pub struct Counterexample {
    /// Whether the evaluator confirmed it.
    pub is_confirmed: bool,
    /// The values of the constants.
    pub instance: Vec<String>,
    /// The state before the step, or the only state: each variable's name, value, and whether it is relevant.
    pub before: Vec<(String, String, bool)>,
    /// The action with its arguments, if there is a step.
    pub action: Option<String>,
    /// The changes that the step makes.
    pub changed: Vec<String>,
    /// For a refinement, the step as seen through the refinement mapping.
    pub image: Vec<String>,
    /// The breakdown of the false formula: lines with their nesting depth.
    pub why: Vec<(usize, String)>,
    /// The hypotheses that hold in the state before the step.
    pub known: Vec<String>,
    /// The result of the reachability search, as a sentence.
    pub reach: Option<String>,
    /// The steps of a trace from an initial state to a violation, if one was found.
    pub behaviour: Vec<String>,
    /// SVG drawings of the states, each with its caption.
    pub drawings: Vec<(&'static str, String)>,
}

/// The findings of a run: front-end diagnostics, then the others by priority, then problems of the whole run.
pub fn finding_views(run: &Run, verdict: &Verdict, request: &Request) -> Vec<FindingView> {
    let sources = &run.problem.sources;
    let front_end = run.problem.diagnostics.iter().map(|diagnostic| finding_view(sources, diagnostic));
    let mut stories: Vec<FindingView> = front_end.collect();
    let mut found = verdict.findings.clone();
    found.sort_by_key(|finding| finding.priority);
    for finding in found {
        let mut story = finding_view(sources, &finding.diagnostic);
        story.notes.extend(finding.trailing_notes);
        let tree = run.decomposition.as_ref().map(|decomposition| &decomposition.tree);
        let obligation = finding.obligation.map(ObligationIdx::from_index);
        let id = obligation.zip(tree).map(|(idx, tree)| tree.obligations[idx].id.clone());
        story.obligation = id;
        let steps = finding.counterexample.iter().flat_map(|it| &it.violation).flat_map(|it| &it.steps);
        story.trace.extend(steps.enumerate().map(|(number, (title, values))| TraceStep {
            title: title.clone(),
            values: values.iter().map(|value| (value.clone(), number > 0)).collect(),
        }));
        story.counterexample = finding.counterexample.map(|description| Counterexample {
            drawings: obligation.map_or_default(|idx| drawings(run, idx, request)),
            ..counterexample(description)
        });
        stories.push(story);
    }
    stories.extend(verdict.problems().iter().cloned().map(|remark| FindingView {
        severity: "error",
        code: None,
        message: remark,
        obligation: None,
        places: Vec::new(),
        notes: Vec::new(),
        help: None,
        trace: Vec::new(),
        counterexample: None,
    }));
    stories
}

fn finding_view(sources: &SourceMap, diagnostic: &Diagnostic) -> FindingView {
    let labels = std::iter::once(&diagnostic.primary).chain(&diagnostic.secondary);
    FindingView {
        severity: severity_name(diagnostic.severity),
        code: Some(diagnostic.code.0),
        message: diagnostic.message.clone(),
        obligation: None,
        places: labels.map(|label| excerpt(sources, label)).collect(),
        notes: diagnostic.notes.iter().filter(|note| !note.starts_with(TRACE)).cloned().collect(),
        help: diagnostic.help.clone(),
        trace: diagnostic
            .notes
            .iter()
            .filter_map(|note| note.strip_prefix(TRACE))
            .flat_map(trace_steps)
            .collect(),
        counterexample: None,
    }
}

/// The steps of a trace as the model checker prints it: numbered actions, each with a list of conjuncts.
fn trace_steps(text: &str) -> Vec<TraceStep> {
    let mut steps: Vec<TraceStep> = Vec::new();
    for line in text.lines() {
        if let Some((step, value)) = steps.last_mut().zip(line.trim_start().strip_prefix("/\\ ")) {
            let changed = value.strip_suffix("  \\* changed");
            step.values.push((changed.unwrap_or(value).to_owned(), changed.is_some()));
        } else if let Some((_, title)) = line.split_once(". ") {
            steps.push(TraceStep { title: title.to_owned(), values: Vec::new() });
        }
    }
    steps
}

fn excerpt(sources: &SourceMap, label: &Label) -> Excerpt {
    let (line, column) = sources.line_col(label.span);
    Excerpt {
        file: sources.files[label.span.file].name.clone(),
        line,
        column,
        message: label.message.clone(),
        lines: lines(sources, label.span),
    }
}

/// The lines that a span touches.
fn lines(sources: &SourceMap, span: Span) -> Vec<ExcerptLine> {
    let text = &sources.files[span.file].text;
    let (start, end) = (span.start as usize, span.end as usize);
    let (first, _) = sources.line_col(span);
    let mut at = text[..start].rfind('\n').map_or(0, |newline| newline + 1);
    let mut lines = Vec::new();
    for line in text[at..].split_inclusive('\n') {
        if (at >= end && !lines.is_empty()) || lines.len() == MAX_LINES {
            break;
        }
        let whole = line.trim_end_matches(['\n', '\r']);
        let within = |position: usize| position.clamp(at, at + whole.len()) - at;
        let (from, to) = (within(start), within(end));
        lines.push(ExcerptLine {
            number: first + lines.len(),
            before: whole[..from].to_owned(),
            marked: whole[from..to].to_owned(),
            after: whole[to..].to_owned(),
        });
        at += line.len();
    }
    if lines.is_empty() {
        // The span is at the end of a file that ends with a newline.
        let empty = String::new;
        lines.push(ExcerptLine { number: first, before: empty(), marked: empty(), after: empty() });
    }
    lines
}

fn counterexample(description: CounterexampleText) -> Counterexample {
    let CounterexampleText {
        instance,
        before,
        action,
        changed,
        image,
        evaluation: why,
        hypotheses: known,
        reachability: reach,
        trace: trace_lines,
        violation: _,
        itf: _,
        is_unconfirmed: is_open,
    } = description;
    let reading =
        |VariableValue { variable, value, is_relevant: matters }: VariableValue| (variable, value, matters);
    Counterexample {
        is_confirmed: !is_open,
        instance,
        before: before.into_iter().map(reading).collect(),
        action,
        changed,
        image,
        why: why.iter().map(|line| split_indent(line)).collect(),
        known,
        reach,
        behaviour: trace_lines,
        drawings: Vec::new(),
    }
}

/// Draws the states of a counterexample. Skips a state if text shows it equally well, or if the operator to
/// draw cannot be evaluated in it.
fn drawings(run: &Run, obligation: ObligationIdx, request: &Request) -> Vec<(&'static str, String)> {
    let verdict = run.proof.as_ref().and_then(|proof| proof.verdicts.obligations.get(&obligation));
    let (Some(module), Some(found)) = (&run.problem.typed, verdict.and_then(counterexample_states)) else {
        return Vec::new();
    };
    let names = Names::new(module, &found.instance);
    let Ok(artist) = StateDrawer::new(module, &found.instance, &names, request.draw.as_deref()) else {
        return Vec::new();
    };
    let [before, after] = if found.after.is_some() { ["before", "after"] } else { ["state", ""] };
    let states = [(before, &found.before, &None), (after, &found.after, &found.before)];
    let drawn = states.into_iter().filter_map(|(title, state, earlier)| {
        let state = state.as_ref().filter(|state| artist.is_worth_drawing(state))?;
        Some((title, artist.draw(title, "", state, earlier.as_ref()).ok()?.inline()))
    });
    drawn.collect()
}

/// Splits a line into its nesting depth, at two spaces per level, and its text.
fn split_indent(line: &str) -> (usize, String) {
    let rest = line.trim_start_matches(' ');
    ((line.len() - rest.len()) / 2, rest.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_are_cut_where_the_span_begins_and_ends() {
        let mut sources = SourceMap::default();
        let file = sources.add("a.pax", "one\n  tw\u{f6} three\nfour\n");
        let marked = |start, end| {
            let found = lines(&sources, Span { file, start, end });
            let parts = found.into_iter().map(|it| (it.number, it.before, it.marked, it.after));
            parts.collect::<Vec<_>>()
        };
        let owned = |number, before: &str, marked: &str, after: &str| {
            (number, before.to_owned(), marked.to_owned(), after.to_owned())
        };
        assert_eq!(marked(6, 10), [owned(2, "  ", "tw\u{f6}", " three")]);
        assert_eq!(marked(1, 8), [owned(1, "o", "ne", ""), owned(2, "", "  tw", "\u{f6} three")]);
        assert_eq!(marked(22, 22), [owned(4, "", "", "")]);
    }
}
