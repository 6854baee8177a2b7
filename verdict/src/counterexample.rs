//! A counterexample as text, and its layout in a diagnostic.

use lang::source::Span;

/// The label of a step whose action is not known.
pub const UNNAMED_STEP: &str = "step";

/// A counterexample as text, in sections that each output format lays out itself.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct CounterexampleText {
    /// The values of the constants, one per line.
    pub instance: Vec<String>,
    /// The state before the step, or the only state if there is no step.
    pub before: Vec<VariableValue>,
    /// The action with its arguments, if there is a step.
    pub action: Option<String>,
    /// The changes that the step makes, one line per changed part of a variable.
    pub changed: Vec<String>,
    /// For a refinement, the step as seen through the refinement mapping, one line per component.
    pub image: Vec<String>,
    /// The false formula, broken down into subformulas and the values of their terms.
    pub evaluation: Vec<String>,
    /// The hypotheses that hold in the state before the step.
    pub hypotheses: Vec<String>,
    /// Whether evaluation was incomplete, so that the counterexample may be spurious.
    pub is_unconfirmed: bool,
    /// The result of the reachability search, as a sentence.
    pub reachability: Option<String>,
    /// The steps of a trace from an initial state to a violation, if one was found.
    pub trace: Vec<String>,
    /// That trace in full, which a diagnostic shows instead of the counterexample to induction.
    pub violation: Option<Violation>,
    /// The states as a trace in Apalache's Informal Trace Format (ITF).
    pub itf: serde_json::Value,
}

/// A trace from an initial state to a state or step that falsifies a theorem.
#[derive(Clone, Debug, PartialEq)]
pub struct Violation {
    /// The first line of the diagnostic.
    pub message: String,
    /// The formula that is false at the end.
    pub span: Span,
    /// The name of the last action, if there is a step.
    pub last_action: Option<String>,
    /// The constants, the initial state, each step with its changes, and the evaluation of the formula.
    pub lines: Vec<String>,
    /// The initial state and each step, as its title with the values that it sets.
    pub steps: Vec<(String, Vec<String>)>,
}

/// A variable with its value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct VariableValue {
    /// The name of the variable.
    pub variable: String,
    /// The value, in TLA+ syntax.
    pub value: String,
    /// Whether the goal or the action reads the variable, or the step changes it.
    pub is_relevant: bool,
}

impl CounterexampleText {
    /// Renders the counterexample as notes of a diagnostic. Shows all variables if `show_all`, otherwise only
    /// the relevant ones.
    pub fn to_notes(&self, show_all: bool) -> Vec<String> {
        if let Some(violation) = &self.violation {
            return vec![violation.lines.join("\n")];
        }
        let heading = if self.is_unconfirmed {
            "possible counterexample"
        } else if self.action.is_some() && self.image.is_empty() && self.reachability.is_some() {
            "counterexample to induction, confirmed by the evaluator"
        } else {
            "counterexample, confirmed by the evaluator"
        };
        let mut lines = vec![heading.to_owned()];
        let mut block = |heading: String, items: &[String]| push_block(&mut lines, &heading, items);
        block("with".to_owned(), &self.instance);
        let (shown, hidden): (Vec<&VariableValue>, Vec<&VariableValue>) =
            self.before.iter().partition(|reading| show_all || reading.is_relevant);
        let mut state: Vec<String> =
            shown.iter().map(|reading| format!("{} = {}", reading.variable, reading.value)).collect();
        if !hidden.is_empty() {
            let hidden: Vec<&str> = hidden.iter().map(|reading| reading.variable.as_str()).collect();
            state.push(format!("(`-v` also shows {})", hidden.join(", ")));
        }
        let heading = if self.action.is_some() { "before" } else { "state" };
        block(heading.to_owned(), &state);
        if let Some(action) = &self.action {
            let nothing = ["nothing changes".to_owned()];
            let items: &[String] = if self.changed.is_empty() { &nothing } else { &self.changed };
            block(if action == UNNAMED_STEP { action.clone() } else { format!("step {action}") }, items);
        }
        block("abstract image".to_owned(), &self.image);
        block("evaluation".to_owned(), &self.evaluation);
        // An unconfirmed counterexample may have no details; then its heading is omitted too.
        let mut notes =
            if lines.len() > 1 || !self.is_unconfirmed { vec![lines.join("\n")] } else { Vec::new() };
        if !self.hypotheses.is_empty() {
            let known: Vec<String> = self.hypotheses.iter().map(|known| format!("`{known}`")).collect();
            notes.push(format!("hypotheses: {}", known.join(", ")));
        }
        notes.extend(self.reachability.clone());
        notes
    }

    /// The constants, the relevant part of the state, the step and its effect.
    pub fn to_brief_lines(&self, max_evaluation: usize) -> Vec<String> {
        let mut lines = Vec::new();
        let constants: Vec<&str> =
            self.instance.iter().map(String::as_str).filter(|it| !it.starts_with("CHOOSE ")).collect();
        if !constants.is_empty() {
            lines.push(format!("with {}", constants.join(", ")));
        }

        if let Some(violation) = &self.violation {
            let steps = violation.steps.iter().enumerate();
            lines.extend(
                steps.map(|(number, (title, values))| format!("{number}. {title}: {}", values.join(", "))),
            );
        } else {
            let state = self.before.iter().filter(|it| it.is_relevant);
            let heading = if self.action.is_some() { "before" } else { "state" };
            lines.extend(state.map(|it| format!("{heading}: {} = {}", it.variable, it.value)));
            lines.extend(self.action.iter().map(|action| format!("{action}: {}", self.changed.join(", "))));
            lines.extend(self.image.iter().map(|line| format!("abstract: {line}")));
        }
        lines.extend(self.evaluation.iter().take(max_evaluation).cloned());
        lines
    }
}

/// Appends a heading with indented items, unless there are none.
pub fn push_block(lines: &mut Vec<String>, heading: &str, items: &[String]) {
    if !items.is_empty() {
        lines.push(format!("  {heading}"));
        lines.extend(items.iter().map(|item| format!("    {item}")));
    }
}
