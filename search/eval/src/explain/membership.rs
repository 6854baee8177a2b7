//! Explains a false `x \in T` by the entry or field of `x` that lies outside its part of `T`. A set of functions or
//! records is too large to print.

use lang::print_typed;
use lang::typed::{Expr, ExprKind};

use super::{Explainer, Reason, Role, Scope, TermValue};
use crate::value::Value;

/// A part of a value, with the set that it must be in.
struct Part<'m> {
    /// The term that selects it.
    path: String,
    value: Value,
    set: &'m Expr,
}

impl<'m> Explainer<'_, 'm> {
    /// The innermost false membership within `x \in T` or `x \subseteq T`, if `T` is built from other sets.
    pub(super) fn part_outside(&self, e: &Expr, scope: &Scope<'_>) -> Option<Reason> {
        let (ExprKind::In(term, set) | ExprKind::SubsetEq(term, set)) = &e.kind else { return None };
        let value = self.evaluator.value_with(term, &scope.locals, scope.moment).ok()?;
        let whole = Part { path: print_typed::expr(self.module, term), value, set };

        // A member outside a set without parts is explained as the missing element.
        let mut part = match (&e.kind, &set.kind) {
            (ExprKind::In(..), ExprKind::Powerset(set)) | (ExprKind::SubsetEq(_, set), _) => {
                self.inner_part(&self.member_outside(&whole, set, scope)?, scope)?
            }
            _ => self.inner_part(&whole, scope)?,
        };
        while let Some(inner) = self.inner_part(&part, scope) {
            part = inner;
        }

        let value =
            TermValue { text: part.path.clone(), value: Some(self.names.value(&part.value)), before: None };
        Some(Reason {
            role: Role::Instance,
            text: format!("{} \\in {}", part.path, print_typed::expr(self.module, part.set)),
            span: e.span,
            truth: Ok(false),
            bound: Vec::new(),
            term_values: vec![value],
            parts: Vec::new(),
        })
    }

    /// The first entry, field or member of a part that is outside its set.
    fn inner_part<'s>(&self, part: &Part<'s>, scope: &Scope<'_>) -> Option<Part<'s>>
    where
        'm: 's,
    {
        let Part { path, value, set } = part;
        let inner: Vec<Part<'s>> = match (&set.kind, value) {
            (ExprKind::Apply(operator, args, _), _) if args.is_empty() => {
                let set = &self.module.operators[*operator].body;
                return self.inner_part(&Part { path: path.clone(), value: value.clone(), set }, scope);
            }
            (ExprKind::Powerset(base), _) => return self.member_outside(part, base, scope),
            (ExprKind::FunctionSet(_, set) | ExprKind::SequenceSet(set), Value::Function(entries)) => {
                let entry = |(key, value): &(Value, Value)| Part {
                    path: format!("{path}[{}]", self.names.value(key)),
                    value: value.clone(),
                    set,
                };
                entries.iter().map(entry).collect()
            }
            (ExprKind::RecordSet(_, wanted, sets), Value::Record(sort, shape, values)) if wanted == shape => {
                let record = &self.module.sorts.records[*sort];
                let selector = |field: &usize| {
                    if record.is_union() {
                        path.clone()
                    } else {
                        format!("{path}.{}", record.fields[*field].name)
                    }
                };
                let fields = record.shapes.get(*shape)?.iter().zip(values.iter().zip(sets));
                fields
                    .map(|(field, (value, set))| Part { path: selector(field), value: value.clone(), set })
                    .collect()
            }
            _ => return None,
        };
        inner.into_iter().find(|it| self.evaluator.is_outside(&it.value, it.set, &scope.locals, scope.moment))
    }

    fn member_outside<'s>(&self, part: &Part<'_>, set: &'s Expr, scope: &Scope<'_>) -> Option<Part<'s>> {
        let Value::Set(members) = &part.value else { return None };
        let member =
            members.iter().find(|it| self.evaluator.is_outside(it, set, &scope.locals, scope.moment))?;
        Some(Part { path: self.names.value(member), value: member.clone(), set })
    }
}
