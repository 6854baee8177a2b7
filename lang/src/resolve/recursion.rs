//! Recursive definitions: names that may be used before their definition is complete.
//!
//! A forward-declared ("announced") name refers to a *placeholder*, a definition without a body. Once the
//! body is resolved, the definition gets its own id, and every use of the placeholder is redirected to that
//! id, with the captured variables as leading arguments. A definition that mentions the placeholder of
//! another is *open*, and is inlined at its uses. Thus `LET r == f[n - 1] IN r + r` in the body of `f`, and
//! `Even` in the body of `Odd`, both reduce to direct recursion.
//!
//! Two definitions that call both each other and themselves are merged into one, with an extra parameter that
//! selects between them: `F(x)` becomes `F_G(0, x)`, and `G(x)` becomes `F_G(1, x)`.
//!
//! Invariant: after a module has been resolved without errors, no body and no fact (assumption or theorem)
//! mentions a placeholder.

use indexmap::IndexMap;

use super::Resolver;
use super::errors::ResolveError;
use super::prime::{error, free_locals, unsupported};
use super::scope::{Entry, Meaning};
use super::unroll::Unrolling;
use crate::ast;
use crate::resolved::{Def, DefId, Expr, ExprKind, Level, LocalId};
use crate::source::Span;
use crate::typed::Time;

/// A forward-declared name whose definition is not yet complete.
#[derive(Clone, Debug)]
pub(super) struct ForwardDeclaration {
    name: String,
    span: Span,
    /// The number of definitions that enclose the declaration; the definition must be at the same depth.
    depth: usize,
    /// Whether resolution of its definition has begun.
    is_begun: bool,
    /// Whether the placeholder is retained and forwards to the definition. This allows arbitrary mutual
    /// recursion.
    forwards: bool,
}

/// The state of recursion handling: placeholders and open definitions.
#[derive(Clone, Debug, Default)]
pub(super) struct Recursion {
    /// Placeholders.
    pending: IndexMap<DefId, ForwardDeclaration>,
    /// Open definitions, which are inlined at their uses.
    open: IndexMap<DefId, ()>,
    /// The recursive actions, and the state of unrolling one.
    pub(super) actions: Unrolling,
}

impl Resolver<'_> {
    /// Creates a placeholder for a later definition.
    pub(super) fn placeholder(&mut self, name: &ast::Name) -> DefId {
        let id = self.out.defs.push(Def {
            name: name.text.clone(),
            owner: None,
            params: Vec::new(),
            primed: Vec::new(),
            unused: Vec::new(),
            body: error(name.span),
            recursive: false,
            builtin: None,
            span: name.span,
        });
        let (name, span, depth) = (name.text.clone(), name.span, self.defining.len());
        self.recursion
            .pending
            .insert(id, ForwardDeclaration { name, span, depth, is_begun: false, forwards: false });
        id
    }

    /// Declares `RECURSIVE Op(_)` at module level.
    pub(super) fn declare_recursive(&mut self, declared: &ast::Param, local: bool) {
        let id = self.placeholder(&declared.name);
        self.recursion.pending[&id].forwards = self.is_model_checking() && self.captures_nothing();
        let meaning = Meaning::Def { id, captured: Vec::new(), arity: declared.arity };
        self.declare(&declared.name, meaning, local);
    }

    /// Whether no definition made here can capture a bound variable or a parameter of an instance.
    pub(super) fn captures_nothing(&self) -> bool {
        let is_closed = |meaning: &Meaning| {
            !matches!(meaning, Meaning::Local(_) | Meaning::Component { .. })
                && !matches!(meaning, Meaning::Value(value) if !free_locals(value, &[]).is_empty())
                && !matches!(meaning, Meaning::Def { captured, .. } if !captured.is_empty())
        };
        let bound = self.scope.bound().iter().map(|(_, entry)| entry);
        bound.chain(self.scope.entries().map(|(_, entry)| entry)).all(|entry| is_closed(&entry.meaning))
    }

    /// Makes a placeholder forward to the finished definition `id`.
    pub(super) fn forward(&mut self, placeholder: DefId, id: DefId) {
        let def = self.out.defs[id].clone();
        let args = def.params.iter().map(|param| local(*param, def.span)).collect();
        let body = if def.primed.contains(&true) {
            unsupported(format!("`{}`, which is recursive and primes a parameter,", def.name), def.span, "")
        } else {
            self.make(ExprKind::Apply(id, args, Time::Now), def.span)
        };
        self.out.defs[placeholder] = Def { body, ..def };
    }

    /// Declares `RECURSIVE Op(_)` in a `LET`.
    pub(super) fn declare_recursive_local(&mut self, declared: &ast::Param) {
        let id = self.placeholder(&declared.name);
        let meaning = Meaning::Def { id, captured: Vec::new(), arity: declared.arity };
        self.bind(&declared.name, meaning);
    }

    /// The placeholder of `name`, if it was declared `RECURSIVE`. Reports an error if the declared arity
    /// differs.
    pub(super) fn declared_placeholder(&mut self, name: &ast::Name, arity: usize) -> Option<DefId> {
        let entry = self.scope.get(&name.text)?;
        let declared = entry.span;
        let Meaning::Def { id, arity: expected, .. } = entry.meaning else { return None };
        let depth = self.defining.len();
        let pending = self.recursion.pending.get_mut(&id).filter(|pending| pending.depth == depth)?;
        if std::mem::replace(&mut pending.is_begun, true) {
            return None;
        }
        if arity != expected {
            self.errors.push(ResolveError::ArityMismatch {
                name: name.text.clone(),
                expected,
                found: arity,
                at: name.span,
                declared,
            });
        }
        Some(id)
    }

    /// Whether a definition is a placeholder.
    pub(super) fn is_pending(&self, id: DefId) -> bool {
        self.recursion.pending.contains_key(&id)
    }

    /// Whether a definition stays an application although its level is not yet known: it is a placeholder, or it is
    /// recursive and mentions one.
    pub(super) fn is_incomplete(&self, id: DefId) -> bool {
        self.is_pending(id) || (self.is_open(id) && self.out.defs[id].recursive)
    }

    /// Whether an expression applies such a definition.
    pub(super) fn mentions_incomplete(&self, expr: &Expr) -> bool {
        let mut candidates = self.recursion.pending.keys().chain(self.recursion.open.keys());
        candidates.any(|id| self.is_incomplete(*id) && mentions(expr, *id))
    }

    /// Whether a definition is open, and so is inlined at its uses.
    pub(super) fn is_open(&self, id: DefId) -> bool {
        self.recursion.open.contains_key(&id)
    }

    /// Inlines an open definition at a use.
    pub(super) fn inline_open_definition(
        &mut self,
        id: DefId,
        args: Vec<Expr>,
        time: Time,
        span: Span,
    ) -> Expr {
        let def = &self.out.defs[id];
        if def.recursive {
            let other = self.pending_in(&def.body);
            if self.defining.last().is_some_and(|current| *current == format!("{}{other}", self.scope.prefix))
            {
                // The two definitions are merged when the other is complete.
                return self.make(ExprKind::Apply(id, args, time), span);
            }
            let other = if other.is_empty() { "a later definition".to_owned() } else { format!("`{other}`") };
            return unsupported(
                format!("`{}`, which mentions both itself and {other}", def.name),
                span,
                "define one of them without calling itself",
            );
        }
        let body = def.body.clone();
        let map: IndexMap<LocalId, Expr> = def.params.iter().copied().zip(args).collect();
        let body = self.substitute(&body, &map);
        match time {
            Time::Now => body,
            Time::Next => self.prime(&body, span),
        }
    }

    /// Marks a forward-declared definition as unsupported.
    pub(super) fn mark_unsupported(&mut self, placeholder: DefId, why: Expr) {
        self.recursion.pending.shift_remove(&placeholder);
        self.out.defs[placeholder].body = why;
    }

    /// The name of a placeholder that an expression mentions.
    fn pending_in(&self, body: &Expr) -> String {
        let found = self.recursion.pending.iter().find(|(id, _)| mentions(body, **id));
        found.map_or_else(String::new, |(_, pending)| pending.name.clone())
    }

    /// Reports a fact that uses a forward-declared name before its definition.
    pub(super) fn reject_placeholders(&mut self, statement: &Expr) {
        let found = self.recursion.pending.iter().find(|(id, _)| mentions(statement, **id));
        if let Some((_, pending)) = found {
            let (name, later) = (pending.name.clone(), self.defined.get(&pending.name).copied());
            self.undefined(name, statement.span, later);
        }
    }

    fn undefined(&mut self, name: String, at: Span, later: Option<Span>) {
        if self.reported.insert(name.clone()) {
            self.errors.push(ResolveError::UnknownName {
                name,
                at,
                similar: None,
                later,
                module: None,
                is_sibling_binder: false,
            });
        }
    }

    /// Reports the forward declarations, other than those in `before`, that were never defined.
    pub(super) fn all_defined(&mut self, before: &[DefId]) {
        let left: Vec<DefId> =
            self.recursion.pending.keys().filter(|id| !before.contains(id)).copied().collect();
        for id in left {
            if let Some(pending) = self.recursion.pending.shift_remove(&id) {
                self.undefined(pending.name, pending.span, None);
            }
        }
    }

    /// The current placeholders.
    pub(super) fn placeholders(&self) -> Vec<DefId> {
        self.recursion.pending.keys().copied().collect()
    }

    /// Completes the definition `id`, whose body refers to itself as `placeholder` and whose leading
    /// parameters represent the variables in `captured`. Returns its final id.
    pub(super) fn complete(&mut self, id: DefId, placeholder: Option<DefId>, captured: &[LocalId]) -> DefId {
        let pending = placeholder.and_then(|placeholder| self.recursion.pending.shift_remove(&placeholder));
        if let (Some(placeholder), true) = (placeholder, pending.is_some_and(|pending| pending.forwards)) {
            self.forward(placeholder, id);
        } else if let Some(placeholder) = placeholder {
            let partner = self.recursion.open.keys().copied().find(|open| {
                let (this_body, other) = (&self.out.defs[id].body, &self.out.defs[*open]);
                other.recursive && mentions(this_body, *open) && mentions(&other.body, placeholder)
            });
            if let Some(partner) = partner {
                return self.merge(partner, id, placeholder);
            }
            if mentions(&self.out.defs[id].body, placeholder) {
                self.close_itself(id, placeholder, captured.len());
            }
            self.refuse_early_priming(id, placeholder);
            self.open_if_incomplete(id);
            self.close_others(id, placeholder, captured);
            return id;
        }
        self.open_if_incomplete(id);
        id
    }

    /// Makes a definition open if it mentions a placeholder.
    fn open_if_incomplete(&mut self, id: DefId) {
        let body = &self.out.defs[id].body;
        if self.recursion.pending.iter().any(|(id, pending)| !pending.forwards && mentions(body, *id)) {
            self.recursion.open.insert(id, ());
        }
    }

    /// Makes each definition unsupported whose final form the provers would misread:
    /// - It has a variable without a binder. Only an open definition in a `LET` should, which is inlined at all its uses.
    /// - It is recursive, and has become an action, or calls itself under `ENABLED`.
    pub(super) fn refuse_irregular_definitions(&mut self) {
        let allows_actions = self.is_model_checking();
        for id in self.out.defs.ids() {
            let def = &mut self.out.defs[id];
            let is_recursive_action = def.recursive
                && !allows_actions
                && (def.body.level > Level::State || mentions_under_enabled(&def.body, id));
            if is_recursive_action || !free_locals(&def.body, &def.params).is_empty() {
                let construct = format!("the recursion through `{}`", def.name);
                let help = "define each operator before its use, and keep primes and `ENABLED` outside the recursion";
                def.body = unsupported(construct, def.span, help);
                def.recursive = false;
            }
        }
    }

    /// Makes a definition unsupported if it primes a parameter and was applied before it was complete. Such an
    /// application was not inlined, so the prime would not reach its argument.
    fn refuse_early_priming(&mut self, id: DefId, placeholder: DefId) {
        let is_applied =
            self.recursion.open.keys().any(|open| mentions(&self.out.defs[*open].body, placeholder));
        let def = &mut self.out.defs[id];
        if is_applied && def.primed.contains(&true) {
            let construct =
                format!("`{}`, which primes a parameter and is used before its definition,", def.name);
            def.body = unsupported(construct, def.span, "define it before its first use");
        }
    }

    /// Merges two mutually recursive definitions. The merged one replaces `second`, and a wrapper for each of
    /// the two is added after it.
    fn merge(&mut self, first: DefId, second: DefId, placeholder: DefId) -> DefId {
        let (one, two) = (self.out.defs[first].clone(), self.out.defs[second].clone());
        let span = two.span;
        self.recursion.open.shift_remove(&first);
        let is_plain = |def: &Def| def.body.level <= Level::State && !def.primed.contains(&true);
        let is_alone = !self
            .recursion
            .pending
            .keys()
            .any(|other| mentions(&one.body, *other) || mentions(&two.body, *other));
        if one.params.len() != two.params.len() || !is_plain(&one) || !is_plain(&two) || !is_alone {
            let construct =
                format!("`{}` and `{}`, which mention each other and themselves,", one.name, two.name);
            let refused = unsupported(construct, span, "give them the same number of parameters");
            for id in [first, second] {
                self.out.defs[id].recursive = false;
                self.out.defs[id].body = refused.clone();
            }
            return second;
        }
        let number = |which: i128| Expr::new(ExprKind::Int(which), Level::Constant, span);
        let name = |text: &str| ast::Name { text: text.to_owned(), span };
        let which = self.fresh(&name("which"), true);
        let shared_params: Vec<LocalId> = one.params.iter().map(|param| self.copy_as_param(*param)).collect();
        let mut bodies = Vec::new();
        for def in [&one, &two] {
            let calls = [(first, 0), (placeholder, 1)];
            let body = calls.into_iter().fold(def.body.clone(), |body, (from, which)| {
                self.redirect_calls(&body, from, second, &[number(which)])
            });
            let args = shared_params.iter().map(|param| local(*param, span));
            let map = def.params.iter().copied().zip(args).collect();
            bodies.push(self.substitute(&body, &map));
        }
        let [left, right] = [bodies[0].clone(), bodies[1].clone()];
        let is_first = self.make(ExprKind::Equal(local(which, span), number(0)), span);
        let body = self.make(ExprKind::If(is_first, left, right), span);
        let params: Vec<LocalId> = std::iter::once(which).chain(shared_params).collect();
        self.out.defs[second] = Def {
            name: format!("{}_{}", one.name, two.name),
            owner: None,
            primed: vec![false; params.len()],
            unused: Vec::new(),
            params,
            body,
            recursive: true,
            builtin: None,
            span,
        };
        let mut ids = Vec::new();
        for (which, def) in [(0, &one), (1, &two)] {
            let args = def.params.iter().map(|param| local(*param, span));
            let args = std::iter::once(number(which)).chain(args).collect();
            let body = self.make(ExprKind::Apply(second, args, Time::Now), span);
            ids.push(self.out.defs.push(Def { body, unused: Vec::new(), recursive: false, ..def.clone() }));
        }
        self.out.defs[first].body = error(span);
        self.out.defs[first].recursive = false;
        self.rename_entries(first, ids[0]);
        ids[1]
    }

    /// Redirects every name that refers to the definition `from` to `to`.
    fn rename_entries(&mut self, from: DefId, to: DefId) {
        self.templates.rename(from, to);
        self.scope.each_entry(|entry: &mut Entry| {
            if let Meaning::Def { id, .. } = &mut entry.meaning
                && *id == from
            {
                *id = to;
            }
        });
    }

    fn close_itself(&mut self, id: DefId, placeholder: DefId, n_captured: usize) {
        let def = &self.out.defs[id];
        let span = def.span;
        let (body, params) = (def.body.clone(), def.params.clone());
        let is_action = body.level > Level::State && !self.is_model_checking();
        let primes_parameter = def.primed.contains(&true);
        let construct = format!("`{}`, a recursive action whose depth is not a numeral,", def.name);
        let captured_args =
            params[..n_captured].iter().copied().map(|param| local(param, span)).collect::<Vec<Expr>>();
        self.out.defs[id].recursive = !is_action && !primes_parameter;
        let body = self.redirect_calls(&body, placeholder, id, &captured_args);
        if self.out.defs[id].recursive {
            self.out.defs[id].body = body;
            return;
        }
        let help = "define the values recursively, and prime them where the action uses them";
        self.out.defs[id].body = unsupported(construct, span, help);
        if !primes_parameter {
            self.recursion.actions.bodies.insert(id, body);
        }
    }

    /// Updates the open definitions that mention `placeholder`. At module level, where nothing is captured,
    /// they become ordinary definitions once they mention no placeholder; in a `LET` they remain inlined.
    fn close_others(&mut self, id: DefId, placeholder: DefId, captured: &[LocalId]) {
        let waiting: Vec<DefId> = self.recursion.open.keys().copied().collect();
        for open in waiting {
            let body = self.out.defs[open].body.clone();
            if !mentions(&body, placeholder) {
                continue;
            }
            let span = self.out.defs[open].span;
            let outer: Vec<Expr> = captured.iter().map(|name| local(*name, span)).collect();
            let mut body = self.redirect_calls(&body, placeholder, id, &outer);
            if self.is_open(id) {
                // This inlines it, so that the placeholders that it still mentions keep this definition open too.
                body = self.substitute(&body, &IndexMap::new());
            }
            self.out.defs[open].body = body.clone();
            if self.recursion.pending.keys().any(|other| mentions(&body, *other)) {
                continue;
            }
            if !free_locals(&body, &self.out.defs[open].params).is_empty() {
                if self.defining.is_empty() {
                    self.close_with_captures(open);
                }
                continue;
            }
            // A body may only mention definitions with smaller ids, so add the definition again at the end.
            let new = self.out.defs.push(self.out.defs[open].clone());
            if self.out.defs[open].recursive {
                let no_args: Vec<Expr> = Vec::new();
                self.out.defs[new].body = self.redirect_calls(&body, open, new, &no_args);
            }
            self.out.defs[open].body = error(span);
            self.out.defs[open].recursive = false;
            self.recursion.open.shift_remove(&open);
            self.rename_entries(open, new);
        }
    }

    /// Closes an open definition of an instance with parameters. It is used outside the instance, where these are
    /// not in scope, so they become its leading parameters.
    fn close_with_captures(&mut self, open: DefId) {
        self.recursion.open.shift_remove(&open);
        let Def { name, params, body, span, recursive, .. } = self.out.defs[open].clone();
        self.out.defs[open].recursive = false;
        if recursive {
            let construct =
                format!("`{name}`, which uses a later definition in an instance with parameters,");
            self.out.defs[open].body = unsupported(construct, span, "define that one first");
            return;
        }

        self.out.defs[open].body = error(span);
        let closed = self.define(name, params, body, span, self.out.defs.len(), None);
        let Meaning::Def { id: new, captured: first, .. } = closed else { return };
        self.scope.each_entry(|entry: &mut Entry| {
            if let Meaning::Def { id, captured, .. } = &mut entry.meaning
                && *id == open
            {
                *id = new;
                captured.splice(..0, first.iter().cloned());
            }
        });
    }

    /// Replaces applications of `from` in `expr` by applications of `to`, prepending the arguments `first`.
    #[expect(clippy::wildcard_enum_match_arm, reason = "only applications are renamed")]
    fn redirect_calls(&mut self, expr: &Expr, from: DefId, to: DefId, first: &[Expr]) -> Expr {
        if !mentions(expr, from) {
            return expr.clone();
        }
        let kind = expr.kind.map_children(|child| self.redirect_calls(child, from, to, first));
        let kind = match kind {
            ExprKind::Apply(id, args, time) if id == from => {
                ExprKind::Apply(to, first.iter().cloned().chain(args).collect(), time)
            }
            other => other,
        };
        self.make(kind, expr.span)
    }
}

fn local(id: LocalId, span: Span) -> Expr {
    Expr::new(ExprKind::Local(id, Time::Now), Level::Constant, span)
}

/// Whether an expression applies a definition under `ENABLED`.
fn mentions_under_enabled(expr: &Expr, id: DefId) -> bool {
    expr.parts().any(|part| matches!(part.kind, ExprKind::Temporal(..)) && mentions(part, id))
}

/// Whether an expression applies a definition.
fn mentions(expr: &Expr, id: DefId) -> bool {
    expr.parts().any(|part| matches!(part.kind, ExprKind::Apply(callee, ..) if callee == id))
}
