//! The names in expressions.

use std::mem::discriminant;

use lang::ast::{Bound, ExceptStep, Expr, ExprKind, PathStep, Pattern, Selector};

use super::{Indexer, Shape};

impl Indexer<'_> {
    pub(super) fn expression(&mut self, expr: &Expr) {
        if self.scope.is_standard {
            return;
        }
        if let ExprKind::Name(name) = &*expr.kind {
            return self.refer(name);
        }
        self.index.shape.push(Shape::Expression(discriminant(&*expr.kind)));
        self.scoped(|this| this.parts(expr));
        self.index.shape.push(Shape::End);
    }

    #[expect(clippy::wildcard_enum_match_arm, reason = "the other forms have only operands")]
    fn parts(&mut self, expr: &Expr) {
        match &*expr.kind {
            ExprKind::Quantifier { bounds, body, .. }
            | ExprKind::Function { bounds, body }
            | ExprKind::SetMap { element: body, bounds } => return self.binder(bounds, body),
            ExprKind::Choose { bound, body } | ExprKind::SetFilter { bound, body } => {
                return self.binder(std::slice::from_ref(bound), body);
            }
            ExprKind::Let { definitions, body } => {
                self.units(definitions);
                return self.expression(body);
            }
            ExprKind::Lambda { params: names, .. } | ExprKind::TemporalQuantifier { names, .. } => {
                self.bind(names);
            }
            ExprKind::Apply { operator, .. }
            | ExprKind::Chain { operator, .. }
            | ExprKind::Infix { operator, .. }
            | ExprKind::Prefix { operator, .. }
            | ExprKind::Postfix { operator, .. } => self.refer(operator),
            ExprKind::Label { params, .. } => params.iter().for_each(|it| self.refer(it)),
            ExprKind::Path(steps) => self.path(steps),
            ExprKind::Number(text) | ExprKind::Str(text) => self.literal(text),
            ExprKind::Junction { conjunction, .. } => self.literal(if *conjunction { "/\\" } else { "\\/" }),
            ExprKind::Field { field, .. } => self.literal(&field.text),
            ExprKind::Record(fields) | ExprKind::RecordSet(fields) => {
                for (field, _) in fields {
                    self.literal(&field.text);
                }
            }
            ExprKind::Except { updates, .. } => {
                for step in updates.iter().flat_map(|update| &update.path) {
                    if let ExceptStep::Field(field) = step {
                        self.literal(&field.text);
                    }
                }
            }
            _ => {}
        }
        expr.for_each_child(|operand| self.expression(operand));
    }

    fn literal(&mut self, text: &str) {
        self.index.shape.push(Shape::Text(text.to_owned()));
    }

    pub(super) fn binder(&mut self, bounds: &[Bound], body: &Expr) {
        self.bounds(bounds);
        self.expression(body);
    }

    pub(super) fn bounds(&mut self, bounds: &[Bound]) {
        for Bound { pattern: Pattern::Names(names) | Pattern::Tuple(names), domain } in bounds {
            if let Some(domain) = domain {
                self.expression(domain);
            }
            self.bind(names);
        }
    }

    /// Follows a path through instances. The parts of a definition, such as its labels, have no declarations here.
    fn path(&mut self, steps: &[PathStep]) {
        let mut last = None;
        for (position, step) in steps.iter().enumerate() {
            let Selector::Name(name) = &step.selector else {
                last = None;
                continue;
            };
            last = if position == 0 {
                self.lookup(&name.text).cloned()
            } else {
                last.and_then(|it: super::Entry| it.instance?.get(&name.text).cloned())
            };
            self.record(name, last.as_ref());
        }
    }
}
