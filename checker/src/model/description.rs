//! The value of `TLCGet("spec")`: the parts of a model, each with its name and location.

use std::path::Path;

use lang::resolved::{Expr, ExprKind};
use lang::source::{SourceMap, Span};

use super::{Model, Named};
use crate::report::Coverage;
use crate::value::Value;

/// The states that were generated, and those among them that were new.
pub(crate) type Counts = (u64, u64);

/// The counts of a search, for the initial predicate and for each action.
pub(crate) struct SearchCounts<'a> {
    pub(crate) initial: Counts,
    pub(crate) actions: &'a [Coverage],
}

/// The first and the last line and column of a span, and its module.
#[derive(Clone, Debug)]
pub struct Location {
    /// The line and the column of the first character.
    pub begin: (usize, usize),
    /// Those of the last character.
    pub end: (usize, usize),
    /// The name of the module.
    pub module: String,
}

impl Location {
    /// The location of a span.
    pub fn new(sources: &SourceMap, span: Span) -> Self {
        let (last_line, column_after) = sources.line_col(Span { start: span.end, ..span });
        let module = Path::new(&sources.files[span.file].name).file_stem().unwrap_or_default();

        Self {
            begin: sources.line_col(span),
            end: (last_line, column_after.saturating_sub(1)),
            module: module.to_string_lossy().into_owned(),
        }
    }

    /// The record with which TLC describes it.
    pub fn to_value(self) -> Value {
        let number = |value: usize| Value::Int(value as i64);
        Value::record([
            ("beginLine", number(self.begin.0)),
            ("beginColumn", number(self.begin.1)),
            ("endLine", number(self.end.0)),
            ("endColumn", number(self.end.1)),
            ("module", Value::Str(self.module)),
        ])
    }
}

impl Model {
    /// The coverage of the actions, from their counts by index. An action that consists of named parts is listed
    /// only if it has steps of its own.
    pub(crate) fn coverage(&self, counts: impl Fn(usize) -> Counts) -> Vec<Coverage> {
        let mut coverage = Vec::new();
        for (index, ((name, span), info)) in self.actions.iter().enumerate() {
            let (n_transitions, n_states) = counts(index);
            if n_transitions > 0 || !info.is_group {
                coverage.push(Coverage { action: name.clone(), span: *span, n_transitions, n_states });
            }
        }
        coverage
    }

    /// The location of the first action with a name.
    pub fn span_of_action(&self, name: &str) -> Option<Span> {
        self.actions.keys().find(|it| it.0 == name).map(|it| it.1)
    }

    /// The body of the definition that an action is, or else the action's own text.
    pub fn body_of_action(&self, name: &str, span: Span) -> Span {
        let definition = self.module.defs.iter().find(|it| it.span == span && it.name == name);
        definition.map_or(span, |it| it.body.span)
    }

    /// The description, if the module can ask for it. Only with `counts` do its actions have the field `coverage`.
    pub(crate) fn describe(&self, counts: Option<&SearchCounts<'_>>) -> Option<Value> {
        let sources = self.sources.as_ref()?;
        let part = |name: &str, span: Span, counts: Option<Counts>| {
            let location = Location::new(sources, span).to_value();
            let fields = [("name", Value::Str(name.to_owned())), ("location", location)];
            Value::record(fields.into_iter().chain(counts.map(|it| ("coverage", coverage(it)))))
        };
        let formulas = |list: &[Named]| {
            Value::Set(list.iter().map(|it| part(&it.name, self.body_of(&it.formula).1, None)).collect())
        };
        let unnamed = |formula: &Expr, counts| {
            let (name, span) = self.body_of(formula);
            part(name, span, counts)
        };

        let unexplored = self.coverage(|_| (0, 0));
        let actions = counts.map_or(&unexplored[..], |it| it.actions).iter().map(|it| {
            let body = self.body_of_action(&it.action, it.span);
            part(&it.action, body, counts.map(|_| (it.n_transitions, it.n_states)))
        });
        let task = &self.task;
        let inits = task.behavior.iter().map(|it| unnamed(&it.init, counts.map(|it| it.initial)));
        let variables = self.module.variables.iter().map(|it| part(&it.text, it.span, None));

        Some(Value::record([
            ("variables", Value::Set(variables.collect())),
            ("inits", Value::Set(inits.collect())),
            ("actions", Value::Set(actions.collect())),
            ("temporals", Value::Set(task.fairness.iter().map(|it| unnamed(it, None)).collect())),
            ("invariants", formulas(&task.invariants)),
            ("impliedinits", formulas(&task.initial_properties)),
            ("impliedactions", formulas(&task.action_properties)),
            ("impliedtemporals", formulas(&task.liveness)),
            ("constraints", formulas(&task.constraints)),
            ("actionconstraints", formulas(&task.action_constraints)),
        ]))
    }

    /// The name and the body of the definition that a formula is, or else TLC's name for any formula.
    pub fn body_of(&self, formula: &Expr) -> (&str, Span) {
        let ExprKind::Apply(id, ..) = formula.kind else { return ("UnnamedAction", formula.span) };
        let definition = &self.module.defs[id];
        (&definition.name, definition.body.span)
    }
}

fn coverage((n_generated, n_distinct): Counts) -> Value {
    let [generated, distinct] = [n_generated, n_distinct].map(|it| Value::Int(it.cast_signed()));
    Value::record([("generated", generated), ("distinct", distinct)])
}

/// Whether some text has the string with which a module asks for the description.
pub(super) fn is_named_in(sources: &SourceMap) -> bool {
    sources.files.iter().any(|file| file.text.contains("\"spec\""))
}
