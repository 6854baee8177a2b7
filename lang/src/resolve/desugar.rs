//! Desugaring of bounds, tuple patterns, multi-argument functions, `EXCEPT`, `CASE` and `LET`.
//!
//! - `<<x, y>> \in S` binds one fresh local, of which `x` and `y` are the components;
//! - `[x \in S, y \in T |-> e]` is a function on `S \X T`, and `f[a, b]` is `f[<<a, b>>]`;
//! - `[f EXCEPT ![a].b = e, ...]` is a sequence of nested single-step updates;
//! - `CASE` is a nested `IF` if its guards are mutually exclusive. Otherwise it is defined as in *Specifying
//!   Systems*, `CHOOSE v : (p /\ v = a) \/ (q /\ v = b)`, which leaves the choice of arm unspecified.
//!   If its arms are actions, that choice is written as a disjunction.

use super::errors::ResolveError;
use super::exclusive::are_exclusive;
use super::extract::MAX_COPIED;
use super::prime::{error, unsupported};
use super::scope::Meaning;
use super::{Purpose, Resolver};
use crate::ast;
use crate::ids::Id;
use crate::resolved::{Binder, Expr, ExprKind, Level, LocalId};
use crate::source::{FileId, Span};
use crate::typed::Time;

impl<'a> Resolver<'a> {
    /// Binds the variables of a list of bounds. The domains are resolved first, so they cannot see these
    /// variables.
    pub(super) fn bounds(&mut self, bounds: &'a [ast::Bound]) -> Vec<Binder> {
        let bound = bounds.iter().flat_map(|bound| match &bound.pattern {
            ast::Pattern::Names(names) | ast::Pattern::Tuple(names) => names,
        });
        let outer =
            std::mem::replace(&mut self.sibling_binders, bound.map(|name| name.text.as_str()).collect());
        let domains: Vec<Option<Expr>> =
            bounds.iter().map(|bound| bound.domain.as_ref().map(|domain| self.expr(domain))).collect();
        self.sibling_binders = outer;
        let mut binders = Vec::new();
        for (bound, domain) in bounds.iter().zip(domains) {
            match &bound.pattern {
                ast::Pattern::Names(names) => {
                    for name in names {
                        let local = self.fresh(name, false);
                        self.bind(name, Meaning::Local(local));
                        binders.push(Binder { local, domain: domain.clone(), arity: None });
                    }
                }
                ast::Pattern::Tuple(names) => {
                    let local = self.tuple_local(names);
                    for (index, name) in names.iter().enumerate() {
                        self.bind(name, Meaning::Component { local, index, arity: names.len() });
                    }
                    binders.push(Binder { local, domain, arity: Some(names.len()) });
                }
            }
        }
        binders
    }

    /// Creates the fresh local for a tuple pattern, named after its components.
    fn tuple_local(&mut self, names: &[ast::Name]) -> LocalId {
        let text: Vec<&str> = names.iter().map(|name| name.text.as_str()).collect();
        let span = match (names.first(), names.last()) {
            (Some(first), Some(last)) => first.span.to(last.span),
            _ => dummy_span(),
        };
        self.fresh(&ast::Name { text: text.join("_"), span }, false)
    }

    /// Resolves a single bound and its body. The parser accepts several names here, but they are unsupported.
    pub(super) fn bound_body(
        &mut self,
        bound: &'a ast::Bound,
        body: &'a ast::Expr,
        span: Span,
    ) -> (Binder, Expr) {
        let mark = self.scope.enter();
        let mut binders = self.bounds(std::slice::from_ref(bound));
        let several = binders.len() > 1;
        let mut body = self.expr(body);
        if several {
            body = unsupported("more than one bound variable", span, "bind one name, or a tuple `<<x, y>>`");
        }
        self.scope.leave(mark);
        if binders.is_empty() {
            let local = self.tuple_local(&[]);
            binders.push(Binder { local, domain: None, arity: None });
        }
        (binders.swap_remove(0), body)
    }

    /// `[x \in S, y \in T |-> e]`.
    pub(super) fn function_literal(
        &mut self,
        bounds: &'a [ast::Bound],
        body: &'a ast::Expr,
        span: Span,
    ) -> Expr {
        let single = matches!(bounds, [ast::Bound { pattern: ast::Pattern::Tuple(_), .. }])
            || matches!(bounds, [ast::Bound { pattern: ast::Pattern::Names(names), .. }] if names.len() == 1);
        if let ([bound], true) = (bounds, single) {
            let (binder, body) = self.bound_body(bound, body, span);
            let is_empty =
                |domain: &Expr| matches!(&domain.kind, ExprKind::SetEnum(items) if items.is_empty());
            let kind = if binder.domain.as_ref().is_some_and(is_empty) {
                // The only function with an empty domain is `<<>>`, whatever the body is.
                ExprKind::Tuple(Vec::new())
            } else {
                ExprKind::Function(binder, body)
            };
            return self.make(kind, span);
        }
        let mut names: Vec<&ast::Name> = Vec::new();
        let mut domains = Vec::new();
        for bound in bounds {
            let Some(domain) = &bound.domain else {
                return unsupported("a function without a domain", span, "write `x \\in S`");
            };
            let domain = self.expr(domain);
            match &bound.pattern {
                ast::Pattern::Names(bound_names) => {
                    for name in bound_names {
                        names.push(name);
                        domains.push(domain.clone());
                    }
                }
                ast::Pattern::Tuple(_) => {
                    let help = "bind the tuple as one name";
                    return unsupported("a tuple pattern among other arguments", span, help);
                }
            }
        }
        let owned: Vec<ast::Name> = names.iter().map(|name| (*name).clone()).collect();
        let local = self.tuple_local(&owned);
        let mark = self.scope.enter();
        for (index, name) in owned.iter().enumerate() {
            self.bind(name, Meaning::Component { local, index, arity: owned.len() });
        }
        let body = self.expr(body);
        self.scope.leave(mark);
        let domain = self.make(ExprKind::Product(domains), span);
        self.make(ExprKind::Function(Binder { local, domain: Some(domain), arity: None }, body), span)
    }

    /// The argument of `f[a]`, or of `f[a, b]`, which is a tuple.
    pub(super) fn argument(&mut self, args: &'a [ast::Expr]) -> Expr {
        let mut resolved: Vec<Expr> = args.iter().map(|arg| self.expr(arg)).collect();
        match (resolved.first(), resolved.last()) {
            (Some(first), Some(last)) if resolved.len() > 1 => {
                let span = first.span.to(last.span);
                self.make(ExprKind::Tuple(resolved), span)
            }
            (Some(_), _) => resolved.swap_remove(0),
            (None, _) => error(dummy_span()),
        }
    }

    /// `[f EXCEPT ![a].b = e, ...]`.
    pub(super) fn except(&mut self, base: &'a ast::Expr, updates: &'a [ast::ExceptUpdate]) -> Expr {
        let base = self.expr(base);
        if updates.len() > MAX_COPIED {
            return self.many_updates(&base, updates);
        }
        updates
            .iter()
            .fold(base, |current, update| self.update(&current, &update.path, &update.value, update.span))
    }

    pub(super) fn update(
        &mut self,
        old: &Expr,
        path: &'a [ast::ExceptStep],
        value: &'a ast::Expr,
        span: Span,
    ) -> Expr {
        let Some((step, rest)) = path.split_first() else {
            self.at.push(old.clone());
            let value = self.expr(value);
            self.at.pop();
            return value;
        };
        match step {
            ast::ExceptStep::Index(args) => {
                let argument = self.argument(args);
                let part = self.make(ExprKind::Index(old.clone(), argument.clone()), argument.span);
                let part = self.update(&part, rest, value, span);
                self.make(ExprKind::Except(old.clone(), argument, part), span)
            }
            ast::ExceptStep::Field(field) => {
                let name = super::name(field);
                let part = self.make(ExprKind::Field(old.clone(), name.clone()), field.span);
                let part = self.update(&part, rest, value, span);
                self.make(ExprKind::FieldUpdate(old.clone(), name, part), span)
            }
        }
    }

    /// `CASE p -> a [] q -> b [] OTHER -> c`.
    pub(super) fn case(
        &mut self,
        arms: &'a [(ast::Expr, ast::Expr)],
        other: Option<&'a ast::Expr>,
        span: Span,
    ) -> Expr {
        let mut arms: Vec<(Expr, Expr)> =
            arms.iter().map(|(guard, value)| (self.expr(guard), self.expr(value))).collect();
        let other = other.map(|other| self.expr(other));
        let exclusive = arms
            .iter()
            .enumerate()
            .all(|(i, (guard, _))| arms[..i].iter().all(|(earlier, _)| are_exclusive(earlier, guard)));
        if !exclusive && !self.is_model_checking() {
            return self.case_by_choice(&arms, other, span);
        }
        if !exclusive && self.purpose == Purpose::Exhaustion {
            for position in 1..arms.len() {
                let is_alone = self.no_guard(&arms[position..], span);
                let (value, unspecified) = (arms[position - 1].1.clone(), self.unspecified(span));
                arms[position - 1].1 = self.make(ExprKind::If(is_alone, value, unspecified), span);
            }
        }

        let last = other.unwrap_or_else(|| self.unspecified(span));
        arms.into_iter().rev().fold(last, |otherwise, (guard, value)| {
            let span = guard.span;
            self.make(ExprKind::If(guard, value, otherwise), span)
        })
    }

    /// `CHOOSE v : FALSE`, the value of a `CASE` in which no guard holds.
    pub(super) fn unspecified(&mut self, span: Span) -> Expr {
        let local = self.fresh(&ast::Name { text: "unspecified".to_owned(), span }, false);
        let never = self.make(ExprKind::Bool(false), span);
        self.make(ExprKind::Choose(Binder { local, domain: None, arity: None }, never), span)
    }

    /// `CHOOSE v : (p /\ v = a) \/ (q /\ v = b)`, with `OTHER` guarded by the negation of all guards.
    fn case_by_choice(&mut self, written: &[(Expr, Expr)], other: Option<Expr>, span: Span) -> Expr {
        let uncovered = other.is_none().then(|| self.no_guard(written, span));
        let mut arms = self.arms_of_both_readings(written, span);
        if let Some(other) = other {
            arms.push((self.no_guard(written, other.span), other));
        }
        if arms.iter().any(|(_, value)| value.level > Level::State && self.may_be_formula(value)) {
            return self.case_of_actions(&arms, uncovered, span);
        }
        let local = self.fresh(&ast::Name { text: "case".to_owned(), span }, false);
        let mut cases = Vec::new();
        for (guard, value) in arms {
            let chosen = Expr::new(ExprKind::Local(local, Time::Now), Level::Constant, value.span);
            let at = guard.span.to(value.span);
            let equal = self.make(ExprKind::Equal(chosen, value), at);
            cases.push(self.junction(true, vec![guard, equal], at));
        }
        let body = self.junction(false, cases, span);
        self.make(ExprKind::Choose(Binder { local, domain: None, arity: None }, body), span)
    }

    /// The arms, each of which also requires that no earlier guard holds, unless an unspecified constant is true.
    ///
    /// TLA+ chooses among the values of the true arms, and TLC takes the first arm, which is no instance of that.
    /// A proof holds for both values of the constant, and so for both readings.
    fn arms_of_both_readings(&mut self, arms: &[(Expr, Expr)], span: Span) -> Vec<(Expr, Expr)> {
        let constant = |kind| Expr::new(kind, Level::Constant, span);
        let negative = |number| constant(ExprKind::Negate(constant(ExprKind::Int(number))));

        let mut restricted = Vec::new();
        for (position, (guard, value)) in arms.iter().enumerate() {
            let rivals: Vec<(Expr, Expr)> = arms[..position]
                .iter()
                .filter(|(earlier, _)| !are_exclusive(earlier, guard))
                .cloned()
                .collect();
            if rivals.is_empty() {
                restricted.push((guard.clone(), value.clone()));
                continue;
            }

            // An evaluator chooses the least number, and so agrees with TLC.
            let local = self.fresh(&ast::Name { text: "reading".to_owned(), span }, false);
            let domain = Some(constant(ExprKind::SetEnum(vec![negative(2), negative(1)])));
            let reading =
                ExprKind::Choose(Binder { local, domain, arity: None }, constant(ExprKind::Bool(true)));
            let allows_any_arm = constant(ExprKind::Equal(constant(reading), negative(1)));

            let is_first = self.no_guard(&rivals, guard.span);
            let is_allowed = self.junction(false, vec![is_first, allows_any_arm], guard.span);
            restricted
                .push((self.junction(true, vec![guard.clone(), is_allowed], guard.span), value.clone()));
        }
        restricted
    }

    /// The formula that no guard of these arms holds.
    fn no_guard(&mut self, arms: &[(Expr, Expr)], span: Span) -> Expr {
        let none =
            arms.iter().map(|(guard, _)| self.make(ExprKind::Not(guard.clone()), guard.span)).collect();
        self.junction(true, none, span)
    }

    /// `LET defs IN body`.
    pub(super) fn let_in(&mut self, definitions: &'a [ast::Unit], body: &'a ast::Expr) -> Expr {
        let mark = self.scope.enter();
        let pending = self.placeholders();
        for unit in definitions {
            self.let_definition(unit);
        }
        self.all_defined(&pending);
        let body = self.expr(body);
        self.scope.leave(mark);
        body
    }

    /// Binds the name of a definition or, if it is `announced`, updates the binding that its `RECURSIVE`
    /// declaration created.
    fn bind_definition(&mut self, name: &ast::Name, meaning: Meaning, announced: bool) {
        if announced {
            self.scope.redeclare(&name.text, meaning, name.span);
        } else {
            self.bind(name, meaning);
        }
    }

    /// Resolves one definition of a `LET` and binds it until the scope is left.
    pub(super) fn let_definition(&mut self, unit: &'a ast::Unit) {
        let owner = self.defining.last().map_or_default(|owner| format!("{owner}."));
        match &unit.kind {
            ast::UnitKind::Operator(def) => {
                let (meaning, announced) = self.operator(def, &owner);
                self.bind_definition(&def.name, meaning, announced);
            }
            ast::UnitKind::Function(def) => {
                let (meaning, announced) = self.function(def, &owner);
                self.bind_definition(&def.name, meaning, announced);
            }
            ast::UnitKind::InstanceDef(def) => {
                let meaning = self.named_instance(def, &owner);
                self.bind(&def.name, meaning);
            }
            ast::UnitKind::Instance(instance) => self.bound_instance(instance, &owner),
            ast::UnitKind::Recursive(announced) => {
                for declared in announced {
                    self.declare_recursive_local(declared);
                }
            }
            // The grammar allows none of these in a `LET`.
            ast::UnitKind::Constants(_)
            | ast::UnitKind::Variables(_)
            | ast::UnitKind::Assume(_)
            | ast::UnitKind::Theorem(_)
            | ast::UnitKind::Module(_)
            | ast::UnitKind::Use(_) => {
                self.errors.push(ResolveError::Unsupported {
                    what: "a declaration inside `LET`".to_owned(),
                    at: unit.span,
                    help: Some("declare it at the top of the module".to_owned()),
                });
            }
        }
    }
}

/// A dummy span for empty lists, which the parser never produces.
fn dummy_span() -> Span {
    Span { file: FileId::from_index(0), start: 0, end: 0 }
}
