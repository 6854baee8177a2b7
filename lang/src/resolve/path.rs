//! Resolves paths (names with `!`): definitions of instances, and subexpressions of definitions.

use std::rc::Rc;

use super::Resolver;
use super::errors::ResolveError;
use super::prime::{error, meaning_of, unsupported};
use super::scope::{Meaning, Values};
use crate::ast;
use crate::near::near;
use crate::resolved::{Expr, Level};
use crate::source::Span;

/// The target of a path.
enum PathTarget<'a> {
    /// A whole definition or declaration, to be applied to `args`.
    Whole { meaning: Meaning, name: &'a ast::Name, args: &'a [ast::Expr], declared: Option<Span> },
    /// The subexpression that `steps` select from a definition applied to `args`.
    Part { meaning: Meaning, values: Values, args: &'a [ast::Expr], steps: &'a [ast::PathStep] },
    /// Nothing; the error has been reported.
    Broken,
}

impl<'a> Resolver<'a> {
    /// The value of a path.
    pub(super) fn path(&mut self, steps: &'a [ast::PathStep], span: Span) -> Expr {
        match self.target(steps, span) {
            PathTarget::Whole { meaning, name, args, declared } => {
                let args: Vec<&ast::Expr> = args.iter().collect();
                self.apply_meaning(&meaning, name, &args, declared, span)
            }
            PathTarget::Part { meaning, values, args, steps } => {
                self.resolve_subexpression(&meaning, &values, args, steps, span)
            }
            PathTarget::Broken => error(span),
        }
    }

    /// The operator that a path names, ignoring the arguments of its last component.
    pub(super) fn path_head(&mut self, steps: &'a [ast::PathStep]) -> Option<Meaning> {
        let span = steps.first()?.span.to(steps.last()?.span);
        match self.target(steps, span) {
            PathTarget::Whole { meaning, .. } => Some(meaning),
            PathTarget::Part { .. } => {
                let refused = unsupported(
                    "a subexpression of a definition used as an operator",
                    span,
                    "write it as a `LAMBDA` or give it a name",
                );
                Some(meaning_of(&refused))
            }
            PathTarget::Broken => None,
        }
    }

    fn target(&mut self, steps: &'a [ast::PathStep], span: Span) -> PathTarget<'a> {
        let Some((first, rest)) = steps.split_first() else { return PathTarget::Broken };
        let ast::Selector::Name(begin) = &first.selector else {
            self.errors.push(ResolveError::Unsupported {
                what: "a path that does not begin with a name".to_owned(),
                at: first.span,
                help: Some("begin it with the name of a definition or an instance".to_owned()),
            });
            return PathTarget::Broken;
        };
        let mut name = begin;
        // The parts of a step with an `ASSUME` have names of their own.
        let part = rest.first().and_then(|it| {
            if let ast::Selector::Operand(number) = it.selector {
                self.scope.get(&format!("{}!{number}", name.text))
            } else {
                None
            }
        });
        let rest = &rest[usize::from(part.is_some())..];
        let Some(entry) = part.or_else(|| self.scope.get(&name.text)) else {
            let stand_in = self.report_unknown_name(name, span);
            let meaning = meaning_of(&stand_in);
            return PathTarget::Whole { meaning, name, args: &[], declared: None };
        };
        let (mut meaning, mut declared) = (entry.meaning.clone(), entry.span);
        let mut args = first.args.as_slice();
        let mut values = Values::new();
        for (position, step) in rest.iter().enumerate() {
            let is_whole = matches!(step.selector, ast::Selector::Body) && position + 1 == rest.len();
            if is_whole && !matches!(meaning, Meaning::Instance(_)) {
                break;
            }
            let instance = match &meaning {
                Meaning::Instance(instance) => Rc::clone(instance),
                Meaning::Broken => return PathTarget::Broken,
                Meaning::Unsupported(_) => return PathTarget::Whole { meaning, name, args: &[], declared },
                Meaning::Local(_)
                | Meaning::Component { .. }
                | Meaning::Constant { .. }
                | Meaning::Variable(_)
                | Meaning::Value(_)
                | Meaning::Def { .. }
                | Meaning::Template { .. }
                | Meaning::Primitive { .. }
                | Meaning::Symbol { .. }
                | Meaning::Opaque { .. }
                | Meaning::Fact(_)
                | Meaning::Pragma { .. } => {
                    return PathTarget::Part { meaning, values, args, steps: &rest[position..] };
                }
            };
            if instance.params.len() != args.len() {
                self.wrong_arity(&name.text, instance.params.len(), args.len(), first.span, declared);
                return PathTarget::Broken;
            }
            for ((param, rigid), arg) in instance.params.iter().zip(&instance.rigid).zip(args) {
                let value = self.expr(arg);
                if *rigid && value.level > Level::Constant {
                    self.at_most(&value, Level::Constant, "the substitute for a constant");
                    return PathTarget::Broken;
                }
                values.insert(*param, value);
            }
            let ast::Selector::Name(inside) = &step.selector else {
                self.errors.push(ResolveError::InstanceMisplaced { name: name.text.clone(), at: span });
                return PathTarget::Broken;
            };
            let Some(entry) = instance.exports.get(&inside.text) else {
                if !(instance.open || self.lost.any || self.lost.names.contains(&inside.text)) {
                    let names = instance.exports.keys();
                    self.errors.push(ResolveError::UnknownInInstance {
                        name: inside.text.clone(),
                        instance: name.text.clone(),
                        at: inside.span,
                        similar: near(&inside.text, names).cloned(),
                    });
                }
                return PathTarget::Broken;
            };
            (meaning, declared) = (entry.meaning.clone(), entry.span);
            (name, args) = (inside, step.args.as_slice());
        }
        let meaning = self.with_values(&meaning, &values);
        PathTarget::Whole { meaning, name, args, declared }
    }

    /// Substitutes `values` for the instance's parameters in a definition or other entity that the instance
    /// exports.
    fn with_values(&mut self, meaning: &Meaning, values: &Values) -> Meaning {
        if values.is_empty() {
            return meaning.clone();
        }
        match meaning {
            Meaning::Def { id, captured, arity } => Meaning::Def {
                id: *id,
                captured: captured.iter().map(|value| self.substitute(value, values)).collect(),
                arity: *arity,
            },
            Meaning::Template { template, arity, values: before } => {
                let mut all: Values =
                    before.iter().map(|(local, value)| (*local, self.substitute(value, values))).collect();
                all.extend(values.iter().map(|(local, value)| (*local, value.clone())));
                Meaning::Template { template: *template, arity: *arity, values: all }
            }
            Meaning::Value(value) => Meaning::Value(Rc::new(self.substitute(value, values))),
            Meaning::Local(_)
            | Meaning::Component { .. }
            | Meaning::Constant { .. }
            | Meaning::Variable(_)
            | Meaning::Primitive { .. }
            | Meaning::Symbol { .. }
            | Meaning::Opaque { .. }
            | Meaning::Instance(_)
            | Meaning::Pragma { .. }
            | Meaning::Fact(_)
            | Meaning::Unsupported(_)
            | Meaning::Broken => meaning.clone(),
        }
    }
}
