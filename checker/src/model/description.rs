//! The value of `TLCGet("spec")`: the parts of a model, each with its name and location.

use std::path::Path;

use lang::resolved::{Expr, ExprKind};
use lang::source::{SourceMap, Span};

use super::{Model, Named};
use crate::value::Value;

/// The states that were generated, and those among them that were new.
pub(crate) type Counts = (u64, u64);

/// The counts of a search: of the initial predicate, and of an action by its index.
pub(crate) struct SearchCounts<'a> {
    pub(crate) initial: Counts,
    pub(crate) of_action: &'a dyn Fn(usize) -> Counts,
}

impl Model {
    /// The description, if the module can ask for it. Only with `counts` do its actions have the field `coverage`.
    pub(crate) fn describe(&self, counts: Option<&SearchCounts<'_>>) -> Option<Value> {
        let sources = self.sources.as_ref()?;
        let part = |name: &str, span: Span, counts: Option<Counts>| {
            let fields = [("name", Value::Str(name.to_owned())), ("location", location(sources, span))];
            Value::record(fields.into_iter().chain(counts.map(|it| ("coverage", coverage(it)))))
        };
        let formulas = |list: &[Named]| {
            Value::Set(list.iter().map(|it| part(&it.name, self.body_of(&it.formula).1, None)).collect())
        };
        let unnamed = |formula: &Expr, counts| {
            let (name, span) = self.body_of(formula);
            part(name, span, counts)
        };

        let actions = self.actions.iter().enumerate().filter(|(_, (_, info))| !info.is_group);
        let actions = actions.map(|(index, ((name, span), _))| {
            let definition = self.module.defs.iter().find(|it| it.span == *span);
            part(name, definition.map_or(*span, |it| it.body.span), counts.map(|it| (it.of_action)(index)))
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

fn location(sources: &SourceMap, span: Span) -> Value {
    let (begin_line, begin_column) = sources.line_col(span);
    let (end_line, column_after) = sources.line_col(Span { start: span.end, ..span });
    let module = Path::new(&sources.files[span.file].name).file_stem().unwrap_or_default();

    let number = |value: usize| Value::Int(value as i64);
    Value::record([
        ("beginLine", number(begin_line)),
        ("beginColumn", number(begin_column)),
        ("endLine", number(end_line)),
        ("endColumn", number(column_after - 1)),
        ("module", Value::Str(module.to_string_lossy().into_owned())),
    ])
}
