//! States, actions and locations as TLC writes them.

use std::borrow::Cow;

use checker::{Label, Location, Model, Value};
use eval::compiled::without_variants;
use lang::source::{SourceMap, Span};

#[derive(Clone, Copy)]
pub(super) struct Notation<'a> {
    pub(super) model: &'a Model,
    pub(super) sources: &'a SourceMap,
    /// Whether the model was compiled from sorts, and so tags the values of the union sort.
    pub(super) has_variants: bool,
}

impl Notation<'_> {
    /// The name of an action, and its text.
    pub(super) fn definition(self, action: &str) -> (&str, Span) {
        let next = self.model.task().behavior.as_ref().map(|it| it.next.span);
        let span = self.model.span_of_action(action).or(next).expect("a step has an action");
        (action_name(action), self.model.body_of_action(action, span))
    }

    pub(super) fn action(self, label: &Label) -> String {
        format!("<{} {}>", self.call(label), self.location(self.definition(&label.action).1))
    }

    /// A location, in either of TLC's wordings.
    pub(super) fn place(self, span: Span, first_word: &str, column: &str, before_module: &str) -> String {
        let Location { begin: (a, b), end: (c, d), module } = Location::new(self.sources, span);
        format!("{first_word} {a}, {column} {b} to line {c}, {column} {d} {before_module} {module}")
    }

    pub(super) fn location(self, span: Span) -> String {
        self.place(span, "line", "col", "of module")
    }

    pub(super) fn state(self, values: &[Value]) -> String {
        conjunction(self.model.variables().zip(self.as_written(values).iter()), values.len())
    }

    /// An action with its arguments.
    pub(super) fn call(self, Label { action, args, .. }: &Label) -> String {
        let name = action_name(action);
        let values: Vec<Value> = args.iter().map(|(_, value)| value.clone()).collect();
        let texts: Vec<String> = self.as_written(&values).iter().map(Value::to_string).collect();
        if texts.is_empty() { name.to_owned() } else { format!("{name}({})", texts.join(",")) }
    }

    fn as_written(self, values: &[Value]) -> Cow<'_, [Value]> {
        if self.has_variants { values.iter().map(without_variants).collect() } else { values.into() }
    }
}

/// A disjunct of an action has the name of that action.
pub(super) fn action_name(action: &str) -> &str {
    action.split('.').next().unwrap_or(action)
}

/// Some of the `n_all` variables of a state, as TLC writes them.
pub(super) fn conjunction<'v>(fields: impl Iterator<Item = (&'v str, &'v Value)>, n_all: usize) -> String {
    let bullet = if n_all > 1 { "/\\ " } else { "" };
    fields.map(|(name, value)| format!("{bullet}{name} = {value}")).collect::<Vec<_>>().join("\n")
}
