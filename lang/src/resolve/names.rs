//! Binding of local names, and reporting of undeclared names without follow-up errors.
//!
//! An undeclared name is not reported if its declaration may be in a missing module or in unparsable text,
//! since that has been reported already.

use std::collections::BTreeSet;

use super::errors::ResolveError;
use super::expr::belongs_to_language;
use super::prime::error;
use super::scope::Meaning;
use super::{Resolver, modules};
use crate::ast;
use crate::resolved::{Expr, LocalId};
use crate::source::Span;

/// The names that unparsable text may have declared.
#[derive(Clone, Debug, Default)]
pub struct UnparsedNames {
    /// Specific names.
    pub names: BTreeSet<String>,
    /// Any name at all, because an `EXTENDS` or `INSTANCE` could not be parsed.
    pub any: bool,
}

impl Resolver<'_> {
    /// A new local: a bound variable, or a parameter if `param`.
    pub(super) fn fresh(&mut self, name: &ast::Name, param: bool) -> LocalId {
        self.is_param.push(param);
        self.out.locals.push(super::name(name))
    }

    /// A new parameter with the same name as `local`.
    pub(super) fn copy_as_param(&mut self, local: LocalId) -> LocalId {
        self.is_param.push(true);
        let name = self.out.locals[local].clone();
        self.out.locals.push(name)
    }

    /// Binds a name until the scope is left.
    pub(super) fn bind(&mut self, name: &ast::Name, meaning: Meaning) {
        let bound = self.scope.bind(&name.text, meaning, name.span);
        let bound = if belongs_to_language(&name.text) { Err(None) } else { bound };
        if let Err(before) = bound
            && !self.templates.is_repeated_resolution()
        {
            self.errors.push(ResolveError::DuplicateName { name: name.text.clone(), at: name.span, before });
        }
    }

    /// Reports an undeclared name, once, and returns an error expression in its place.
    pub(super) fn report_unknown_name(&mut self, name: &ast::Name, span: Span) -> Expr {
        let last = |full: &String| full.rsplit(['.', '!']).next() == Some(name.text.as_str());
        if self.defining.iter().any(last) {
            if self.reported.insert(name.text.clone()) {
                self.errors.push(ResolveError::Unsupported {
                    what: format!("`{}`, which is not declared to be recursive,", name.text),
                    at: name.span,
                    help: Some(format!("write `RECURSIVE {0}`, or `RECURSIVE {0}(_)`, above it", name.text)),
                });
            }
            return error(span);
        }
        let excused = self.scope.open || self.lost.any || self.lost.names.contains(&name.text);
        if excused || !self.reported.insert(name.text.clone()) {
            return error(span);
        }
        let module = modules::providing_module(&name.text);
        let is_word = name.text.chars().all(|c| c.is_alphanumeric() || c == '_');
        self.errors.push(if is_word {
            ResolveError::UnknownName {
                name: name.text.clone(),
                at: name.span,
                similar: self.scope.closest_name(&name.text, |meaning| !matches!(meaning, Meaning::Broken)),
                later: self.defined.get(&name.text).copied(),
                module,
                is_sibling_binder: self.sibling_binders.contains(&name.text.as_str()),
            }
        } else {
            ResolveError::UnknownOperator { symbol: name.text.clone(), at: name.span, module }
        });
        error(span)
    }

    /// Reports a wrong number of arguments.
    pub(super) fn wrong_arity(
        &mut self,
        name: &str,
        expected: usize,
        found: usize,
        at: Span,
        declared: Option<Span>,
    ) -> Expr {
        self.errors.push(ResolveError::ArityMismatch {
            name: name.to_owned(),
            expected,
            found,
            at,
            declared,
        });
        error(at)
    }
}
