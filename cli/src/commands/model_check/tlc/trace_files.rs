//! A trace in the formats of TLC's `-dumpTrace`.

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::path::Path;

use anyhow::{Result, bail};
use checker::{Label, Location, Step, Trace, Value, to_json};

use crate::commands::model_check::ModelCheckResult;
use crate::commands::model_check::dump::escaped;
use crate::commands::model_check::notation::Notation;

#[derive(Clone, Copy)]
pub(super) enum TraceFormat {
    Json,
    /// A module that defines the states and the actions between them.
    Counterexample,
    /// A module that defines the sequence of states.
    States,
    /// The same, with a specification whose only behavior is the trace.
    Specification,
    /// A module with an action constraint that allows only the actions of the trace.
    Actions,
    Dot,
    /// Java's serialization, which is not written. The editor always asks for it, so it is no error.
    Binary,
}

impl TraceFormat {
    pub(super) fn named(name: &str) -> Result<Self> {
        Ok(match name.to_lowercase().as_str() {
            "json" => Self::Json,
            "tla" => Self::Counterexample,
            "tlcplain" => Self::States,
            "tlctespec" => Self::Specification,
            "tlcaction" => Self::Actions,
            "dot" => Self::Dot,
            "tlc" => Self::Binary,
            _ => bail!("-dumpTrace has no format {name}; -help lists the formats."),
        })
    }
}

/// The variables of a state, or the fields of its `ALIAS`.
pub(super) fn shown_fields<'a>(checked: &'a ModelCheckResult, step: &'a Step) -> Vec<(&'a str, &'a Value)> {
    match &step.alias {
        Some(fields) => fields.iter().map(|(name, value)| (name.as_str(), value)).collect(),
        None => checked.model.variables().zip(&step.state).collect(),
    }
}

pub(super) struct TraceExport<'a> {
    pub(super) checked: &'a ModelCheckResult,
    pub(super) notation: Notation<'a>,
    pub(super) trace: &'a Trace,
}

/// An action between two states, which are numbered from 0.
struct Transition<'a> {
    from: usize,
    label: &'a Label,
    to: usize,
}

impl TraceExport<'_> {
    /// The text for `file`, or `None` for the binary format.
    pub(super) fn text(&self, format: TraceFormat, file: &Path) -> Option<String> {
        let name = file.file_stem().unwrap_or_default().to_string_lossy();
        let module = |body: String| format!("---- MODULE {name} ----\n{body}\n====\n");
        let states = || format!("LOCAL INSTANCE TLC\n\nTrace ==\n  {}\n", self.states());
        Some(match format {
            TraceFormat::Json => {
                let variables = self.checked.model.variables().map(|name| Value::Str(name.to_owned()));
                let fields =
                    [("counterexample", self.counterexample()), ("vars", Value::sequence(variables))];
                to_json(&Value::record(fields))
            }
            TraceFormat::Counterexample => {
                let set = |members: Vec<Value>| Value::Set(members.into_iter().collect());
                let fields = [("action", set(self.actions())), ("state", set(self.numbered_states()))];
                module(format!("LOCAL INSTANCE TLC\n\nCounterExample ==\n  {}\n", Value::record(fields)))
            }
            TraceFormat::States => module(states()),
            TraceFormat::Specification => module([self.extends(), states(), self.specification()].join("\n")),
            TraceFormat::Actions => module([self.extends(), self.action_constraint()].join("\n")),
            TraceFormat::Dot => self.dot(),
            TraceFormat::Binary => return None,
        })
    }

    fn transitions(&self) -> Vec<Transition<'_>> {
        let Trace { steps, cycle } = self.trace;
        let mut transitions: Vec<_> =
            (1..steps.len()).map(|to| Transition { from: to - 1, label: &steps[to].label, to }).collect();
        transitions.extend(cycle.as_ref().and_then(|cycle| {
            Some(Transition { from: steps.len() - 1, label: &cycle.closing.as_ref()?.label, to: cycle.start })
        }));
        transitions
    }

    fn state(&self, step: &Step) -> Value {
        Value::record(shown_fields(self.checked, step).into_iter().map(|(name, value)| (name, value.clone())))
    }

    fn states(&self) -> Value {
        Value::sequence(self.trace.steps.iter().map(|step| self.state(step)))
    }

    fn numbered_states(&self) -> Vec<Value> {
        let numbered = (1..).zip(&self.trace.steps);
        numbered.map(|(number, step)| Value::sequence([Value::Int(number), self.state(step)])).collect()
    }

    /// Each transition as a triple: a numbered state, a record on the action, and the next numbered state.
    fn actions(&self) -> Vec<Value> {
        let states = self.numbered_states();
        let triple = |Transition { from, label: Label { action, args, .. }, to }: Transition<'_>| {
            let (name, span) = self.notation.definition(action);
            let location = Location::new(&self.checked.sources, span).to_value();
            let mut fields = vec![("name", Value::Str(name.to_owned())), ("location", location)];
            if !args.is_empty() {
                let context = args.iter().map(|(name, value)| (name.as_str(), value.clone()));
                let parameters = args.iter().map(|(name, _)| Value::Str(name.clone()));
                fields.extend([
                    ("context", Value::record(context)),
                    ("parameters", Value::sequence(parameters)),
                ]);
            }
            Value::sequence([states[from].clone(), Value::record(fields), states[to].clone()])
        };
        self.transitions().into_iter().map(triple).collect()
    }

    fn counterexample(&self) -> Value {
        Value::record([
            ("action", Value::sequence(self.actions())),
            ("state", Value::sequence(self.numbered_states())),
        ])
    }

    /// The line that extends the modules with the initial predicate and the actions.
    fn extends(&self) -> String {
        let ModelCheckResult { model, sources, .. } = self.checked;
        let of_init = model.task().behavior.iter().map(|it| model.body_of(&it.init).1);
        let of_actions =
            self.transitions().into_iter().map(|it| self.notation.definition(&it.label.action).1);
        let modules: BTreeSet<_> =
            of_init.chain(of_actions).map(|span| Location::new(sources, span).module).collect();
        format!("EXTENDS {}\n", Vec::from_iter(modules).join(", "))
    }

    fn specification(&self) -> String {
        let variables: Vec<&str> = self.checked.model.variables().collect();
        let equations = |prime: &str, position: &str| {
            let equation = |name: &&str| format!("  /\\ {name}{prime} = Trace[{position}].{name}");
            variables.iter().map(equation).collect::<Vec<_>>().join("\n")
        };
        let tuple = format!("<<{}>>", variables.join(", "));
        [
            "LOCAL INSTANCE Naturals\n".to_owned(),
            format!("_init ==\n{}\n", equations("", "1")),
            "_next == \\E _i, _j \\in DOMAIN Trace :\n  /\\ _i = TLCGet(\"level\")\n  /\\ _j = _i + 1"
                .to_owned(),
            format!("{}\n{}\n", equations("", "_i"), equations("'", "_j")),
            format!("_terminating == UNCHANGED {tuple}\n"),
            format!("_spec == _init /\\ [][_next \\/ _terminating]_{tuple}\n"),
        ]
        .join("\n")
    }

    fn action_constraint(&self) -> String {
        let transitions = self.transitions();
        let mut text = format!("_length == {}\n\n_next(_idx) ==\n", transitions.len());
        for Transition { from, label, .. } in &transitions {
            let _ = writeln!(text, "  \\/ {} = _idx /\\ {}", from + 1, self.notation.call(label));
        }
        if transitions.is_empty() {
            text.push_str("  FALSE\n");
        }
        text + "\n_actionConstraint == _next(LET _T == INSTANCE TLC IN _T!TLCGet(\"level\"))\n"
    }

    fn dot(&self) -> String {
        let mut text = "digraph Trace {\n".to_owned();
        for (number, step) in self.trace.steps.iter().enumerate() {
            let lines: Vec<String> = shown_fields(self.checked, step)
                .iter()
                .map(|(name, value)| format!("{name} = {value}"))
                .collect();
            let _ = writeln!(text, "  {number} [label=\"{}\"];", escaped(&lines.join("\n")));
        }
        for Transition { from, label, to } in self.transitions() {
            let _ = writeln!(text, "  {from} -> {to} [label=\"{}\"];", escaped(&self.notation.call(label)));
        }
        text + "}\n"
    }
}
