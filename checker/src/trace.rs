//! Traces: behaviors with the action of each step, as text and in the Informal Trace Format.

use std::fmt::{self, Write as _};

use serde_json::{Value as Json, json};

use crate::heap::{Heap, Id};
use crate::machine::Witness;
use crate::model::Model;
use crate::output::{OutputTrace, action_text};
use crate::value::Value;

/// A finite behavior, or a lasso: an infinite behavior that ends in a loop. The first step leads to an initial
/// state.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Trace {
    /// The steps; none if the trace ends before there is a state.
    pub steps: Vec<Step>,
    /// For a lasso, how it goes on after the last step.
    pub cycle: Option<Cycle>,
}

/// What is claimed of the first state of a trace.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Start {
    /// It is an initial state.
    Initial,
    /// It need not be reachable, as in a counterexample to induction.
    Anywhere,
}

/// The loop of a lasso. It runs from one state of the trace to the last and back, forever.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cycle {
    /// The position of its first state in [`Trace::steps`].
    pub start: usize,
    /// The step from the last state back to that one; none if the behavior stutters in the last state.
    pub closing: Option<Box<Step>>,
}

/// A state with the action that led to it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Step {
    /// The action.
    pub label: Label,
    /// The values of the variables.
    pub state: Vec<Value>,
    /// The fields of the configuration's `ALIAS` in this state.
    pub alias: Option<Vec<(String, Value)>>,
}

impl Step {
    /// What is shown of the state: the fields of the alias, or else the variables.
    pub fn fields<'a>(&'a self, model: &'a Model) -> Vec<(&'a str, &'a Value)> {
        match &self.alias {
            Some(fields) => fields.iter().map(|(name, value)| (name.as_str(), value)).collect(),
            None => model.variables().zip(&self.state).collect(),
        }
    }
}

/// An action with its arguments, such as `Vote(a = a1), m = 2`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Label {
    /// The name of the action.
    pub action: String,
    /// Its parameters with their values.
    pub args: Vec<(String, Value)>,
    /// The other variables bound by `\E`, with their values.
    pub witnesses: Vec<(String, Value)>,
}

impl Label {
    /// The label of a step that the action at this position has produced.
    pub(crate) fn of_step(model: &Model, heap: &Heap, action: u32, witnesses: &[Witness]) -> Self {
        let Some(((name, _), info)) = model.actions.get_index(action as usize) else {
            return Self::default();
        };
        let pair = |name: &str, value: Id| (name.to_owned(), heap.export(value));
        let of_action = witnesses.iter().filter(|witness| witness.action == Some(action));
        let known = info.params.iter().zip(of_action).filter(|(_, witness)| witness.value != Id::UNSET);
        let args: Vec<(String, Value)> = known.map(|(param, witness)| pair(param, witness.value)).collect();
        let bound = witnesses.iter().filter(|witness| witness.action.is_none() && &*witness.name != "_");
        let bound =
            bound.map(|witness| pair(&witness.name, witness.value)).filter(|pair| !args.contains(pair));
        Self { action: name.clone(), witnesses: bound.collect(), args }
    }
}

impl fmt::Display for Label {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(&action_text(&self.action, &self.args, &self.witnesses, Value::output))
    }
}

impl Trace {
    /// The number of steps after the initial state.
    pub fn length(&self) -> usize {
        self.steps.len().saturating_sub(1)
    }

    /// The trace with full states, which can be pasted into a module. A comment marks each value that
    /// changed.
    pub fn render(&self, model: &Model) -> String {
        let mut out = String::new();
        let mut before: Vec<(&str, &Value)> = Vec::new();
        for (number, step) in self.steps.iter().enumerate() {
            let is_start = self.cycle.as_ref().is_some_and(|it| it.start == number && it.closing.is_some());
            let mark = if is_start { "  \\* the loop starts in this state" } else { "" };
            let _ = writeln!(out, "{number}. {}{mark}", step.label);
            let fields = step.fields(model);
            for field @ (name, value) in &fields {
                let mark = if number > 0 && fields.len() > 1 && !before.contains(field) {
                    "  \\* changed"
                } else {
                    ""
                };
                let _ = writeln!(out, "     /\\ {name} = {value}{mark}");
            }
            before = fields;
        }
        if let Some(Cycle { start, closing }) = &self.cycle {
            let number = self.steps.len();
            let _ = match closing {
                Some(step) => writeln!(out, "{number}. {}  \\* back to state {start}, forever", step.label),
                None => writeln!(out, "{number}. stuttering  \\* in state {start}, forever"),
            };
        }
        out
    }

    /// The initial state, and each step with only the variables that it changes, on one line each.
    pub fn render_changes(&self, model: &Model) -> String {
        let mut out = String::new();
        let mut before: &[Value] = &[];
        for (number, step) in self.steps.iter().enumerate() {
            let values = model.variables().zip(&step.state).enumerate();
            let changed = values.filter(|(position, (_, value))| before.get(*position) != Some(value));
            let changed: Vec<String> =
                changed.map(|(_, (name, value))| format!("{name} = {value}")).collect();

            let _ = writeln!(out, "{number}. {}: {}", step.label, changed.join(", "));
            before = &step.state;
        }
        out
    }

    /// The trace in Apalache's Informal Trace Format. The constants are its `params`, with their values in
    /// the first state. A lasso has the field `loop`.
    pub fn to_itf(&self, model: &Model) -> Json {
        let trace = OutputTrace {
            module: &model.module.name,
            constants: Some(model.constants().iter().map(|(name, value)| (*name, value.output())).collect()),
            variables: model.variables().collect(),
            states: self.steps.iter().map(|step| step.state.iter().map(Value::output).collect()).collect(),
            actions: self.steps.iter().map(|step| step.label.to_string()).collect(),
        };
        let mut itf = trace.to_itf();
        for (number, step) in self.steps.iter().enumerate().filter(|_| !model.itf_types.is_empty()) {
            for (name, value) in model.variables().zip(&step.state) {
                itf["states"][number][name] = model.itf_types.write(name, value);
            }
        }
        if let Some(cycle) = &self.cycle {
            itf["loop"] = json!(cycle.start);
            itf["#meta"]["loop-action"] = json!(cycle.closing.as_ref().map(|step| step.label.to_string()));
        }
        itf
    }
}
