//! Specialization (monomorphization) of higher-order operators. Later stages are first-order, so each such
//! operator, a *template*, is resolved once for each distinct list of operator arguments.
//!
//! This is sound because TLA+ defines `Map(G, S)` as the body of `Map(F, S)` with `G` substituted for `F`,
//! and `G` is referenced by id, so the body cannot capture a name in it. The variables that `G` captures at
//! the call site (`y` in `LAMBDA x : x + y`) become parameters of the specialization, so that all calls that
//! pass the same definition share it.

use std::rc::Rc;

use indexmap::{IndexMap, IndexSet};

use super::Resolver;
use super::bound::Bound;
use super::enabled::inexpressible_enabled;
use super::errors::ResolveError;
use super::expr::language_operator;
use super::prime::{error, meaning_of, unsupported};
use super::scope::{Meaning, Place, Scope, Values};
use crate::ast;
use crate::ids::Id;
use crate::resolved::{DefId, Expr, ExprKind, Level, LocalId};
use crate::source::Span;
use crate::typed::{ConstantId, Time};

/// Maximum number of specializations; more are assumed to indicate a mistake.
const MAX_SPECIALIZATIONS: usize = 10_000;

/// A definition as written, to be resolved again.
#[derive(Clone, Debug)]
pub(super) struct DefinitionSource<'a> {
    /// Its full name.
    pub(super) name: String,
    /// The span of its name.
    pub(super) span: Span,
    /// Its parameters.
    pub(super) params: &'a [ast::Param],
    /// Its body.
    pub(super) body: &'a ast::Expr,
    /// The scope of its module.
    pub(super) scope: usize,
    /// The bound names in scope at the definition.
    pub(super) bound: Bound,
    /// Its place in that scope.
    place: Place,
}

/// The identity of an operator argument.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum OperatorKey {
    Def(DefId, usize),
    Constant(ConstantId),
    Primitive(Rc<str>, Rc<str>),
    Symbol(Rc<str>),
}

/// The specialization of a template for particular operators; `captured` are its leading arguments.
#[derive(Clone, Debug)]
struct Specialization {
    id: DefId,
    captured: Vec<Expr>,
}

/// All templates of a pass, and their specializations.
#[derive(Clone, Debug, Default)]
pub(super) struct Templates<'a> {
    all: Vec<DefinitionSource<'a>>,
    made: IndexMap<(usize, Vec<OperatorKey>), Specialization>,
    /// Definitions that have no owner, the enclosing definition that a `LET` definition records.
    free_standing: IndexSet<DefId>,
    /// The syntax of each resolved definition.
    sources: IndexMap<DefId, DefinitionSource<'a>>,
    /// The templates that may call themselves with the same operator arguments.
    recursive: IndexSet<usize>,
    /// The templates that are being resolved.
    open: Vec<usize>,
    /// The number of enclosing bodies that are being resolved for a second time.
    is_repeated_resolution: usize,
}

impl<'a> Templates<'a> {
    /// Whether a definition has no owner, although it was created while resolving another definition's body.
    pub(super) fn is_free_standing(&self, def: DefId) -> bool {
        self.free_standing.contains(&def)
    }

    /// Marks the definitions with indices in `first..end` as having no owner.
    pub(super) fn mark_free_standing(&mut self, first: usize, end: usize) {
        self.free_standing.extend((first..end).map(DefId::from_index));
    }

    /// The specializations of a template.
    pub(super) fn made_from(&self, template: usize) -> impl Iterator<Item = DefId> + '_ {
        self.made.iter().filter(move |((from, _), _)| *from == template).map(|(_, made)| made.id)
    }

    /// The syntax of a definition.
    pub(super) fn source(&self, def: DefId) -> Option<&DefinitionSource<'a>> {
        self.sources.get(&def)
    }

    /// Records that the definition `from` now has the id `to`.
    pub(super) fn rename(&mut self, from: DefId, to: DefId) {
        for made in self.made.values_mut().filter(|made| made.id == from) {
            made.id = to;
        }
        if let Some(source) = self.sources.get(&from).cloned() {
            self.sources.insert(to, source);
        }
        if self.free_standing.contains(&from) {
            self.free_standing.insert(to);
        }
    }

    /// Whether the current text has been resolved before, so that any name clash has already been reported.
    pub(super) fn is_repeated_resolution(&self) -> bool {
        self.is_repeated_resolution > 0
    }
}

impl<'a> Resolver<'a> {
    /// Records the syntax of a definition, for subexpression references.
    pub(super) fn record_source(
        &mut self,
        meaning: &Meaning,
        params: &'a [ast::Param],
        body: &'a ast::Expr,
        bound: Bound,
    ) {
        let Meaning::Def { id, .. } = *meaning else { return };
        let def = &self.out.defs[id];
        let (name, span) = (def.name.clone(), def.span);
        let scope = self.scope.id;
        let place = self.scope.place();
        let source = DefinitionSource { name, span, params, body, scope, bound, place };
        self.templates.sources.insert(id, source);
    }

    /// Registers a higher-order definition. Its body is resolved once with opaque operator arguments, so that
    /// its errors are reported even if it is never used.
    pub(super) fn template(
        &mut self,
        def: &'a ast::OperatorDef,
        name: String,
        announced: Option<DefId>,
    ) -> Meaning {
        let source = DefinitionSource {
            name,
            span: def.name.span,
            params: &def.params,
            body: &def.body,
            scope: self.scope.id,
            bound: self.scope.bound().clone(),
            place: self.scope.place(),
        };
        if let (Some(placeholder), true) = (announced, self.captures_nothing()) {
            self.mark_unsupported(
                placeholder,
                unsupported("an operator that is used before its definition", def.name.span, ""),
            );
            self.templates.all.push(source.clone());
            let template = self.templates.all.len() - 1;
            self.templates.recursive.insert(template);
            let meaning = Meaning::Template { template, arity: def.params.len(), values: Values::new() };
            self.scope.redeclare(&def.name.text, meaning.clone(), def.name.span);
            self.check_template_body(def, &source);
            return meaning;
        }
        if let Some(placeholder) = announced {
            let construct = format!(
                "`{}`, which is recursive, takes an operator and is local to a definition with parameters,",
                def.name.text
            );
            let help = "write a recursive definition for each operator that is passed";
            let refused = unsupported(construct, def.name.span, help);
            let meaning = meaning_of(&refused);
            self.mark_unsupported(placeholder, refused.clone());
            self.scope.redeclare(&def.name.text, meaning.clone(), def.name.span);
            self.check_template_body(def, &source);
            return meaning;
        }
        self.check_template_body(def, &source);
        self.templates.all.push(source);
        let template = self.templates.all.len() - 1;
        Meaning::Template { template, arity: def.params.len(), values: Values::new() }
    }

    /// Resolves a body with opaque operator arguments, only to report its errors.
    fn check_template_body(&mut self, def: &'a ast::OperatorDef, source: &DefinitionSource<'a>) {
        self.trial(|ctx| {
            let mark = ctx.scope.enter();
            for param in &def.params {
                if param.arity > 0 {
                    ctx.bind(&param.name, Meaning::Opaque { arity: param.arity });
                } else {
                    ctx.param(&param.name);
                }
            }
            ctx.defining.push(source.name.clone());
            ctx.expr(&def.body);
            ctx.defining.pop();
            ctx.scope.leave(mark);
        });
    }

    /// Runs `attempt`, then discards the declarations and definitions that it added; its errors remain.
    pub(super) fn trial(&mut self, attempt: impl FnOnce(&mut Self)) {
        let (constants, variables) = (self.out.constants.len(), self.out.variables.len());
        let (defs, locals) = (self.out.defs.len(), self.out.locals.len());
        let (templates, owned) = (self.templates.clone(), self.owned.clone());
        let recursion = self.recursion.clone();
        let inherited = self.out.inherited.len();
        self.elaboration.n_trials += 1;
        attempt(self);
        self.elaboration.n_trials -= 1;
        self.out.inherited.truncate(inherited);
        self.templates = templates;
        self.owned = owned;
        self.recursion = recursion;
        self.out.constants.truncate(constants);
        self.out.variables.truncate(variables);
        self.out.defs.truncate(defs);
        self.out.locals.truncate(locals);
        self.is_param.truncate(locals);
    }

    /// Runs `act` in the scope in which `source` was defined.
    pub(super) fn in_defining_scope<T>(
        &mut self,
        source: &DefinitionSource<'a>,
        act: impl FnOnce(&mut Self) -> T,
    ) -> T {
        let scope = self.scope_of(source.scope).with_bound(source.bound.clone()).at(source.place);
        let outer = std::mem::replace(&mut self.scope, scope);
        let at = std::mem::take(&mut self.at);
        let defining = std::mem::replace(&mut self.defining, vec![source.name.clone()]);
        self.templates.is_repeated_resolution += 1;
        self.suspended.push(outer);
        let result = act(self);
        self.templates.is_repeated_resolution -= 1;
        self.defining = defining;
        self.at = at;
        if let Some(outer) = self.suspended.pop() {
            self.scope = outer;
        }
        result
    }

    /// The scope with the given id, whether it is finished or still being resolved.
    pub(super) fn scope_of(&self, id: usize) -> &Scope<'a> {
        let open = std::iter::once(&self.scope).chain(self.suspended.iter().rev());
        open.chain(self.finished.get(&id)).find(|scope| scope.id == id).unwrap_or(&self.scope)
    }

    /// Applies a template to arguments, whose number must match its arity.
    pub(super) fn specialize(
        &mut self,
        template: usize,
        values: &Values,
        args: &[&'a ast::Expr],
        span: Span,
    ) -> Expr {
        let Some(source) = self.templates.all.get(template).cloned() else { return error(span) };
        let (mut operators, mut rest) = (Vec::new(), Vec::new());
        for (param, arg) in source.params.iter().zip(args) {
            if param.arity > 0 {
                operators.push(self.operator_argument(arg, param.arity));
            } else {
                rest.push(self.expr(arg));
            }
        }
        let reads_state = |operator: &Meaning| {
            self.primes_argument(operator)
                || matches!(operator, Meaning::Def { id, .. } if self.is_incomplete(*id) || self.may_read_state(&self.out.defs[*id].body))
        };
        let has_state_operator = operators.iter().any(reads_state);
        let key: Option<Vec<OperatorKey>> = operators.iter().map(operator_key).collect();
        let is_made = key.is_some_and(|passed| self.templates.made.contains_key(&(template, passed)));
        if self.templates.open.contains(&template) && !is_made {
            let construct = format!("the recursive definition of `{}`", source.name);
            return unsupported(construct, span, "write a definition for each operator that is passed");
        }
        if self.templates.made.len() > MAX_SPECIALIZATIONS {
            return unsupported("specializing operators for this many operator arguments", span, "");
        }
        let Some((id, mut all)) = self.make_from(template, &source, &operators, span) else {
            return match operators.iter().find(|operator| matches!(operator, Meaning::Unsupported(_))) {
                Some(Meaning::Unsupported(why)) => {
                    Expr::new(ExprKind::Unsupported(why.clone()), Level::Constant, span)
                }
                _ => error(span),
            };
        };
        if self.brings_inexpressible_enabled(id) {
            return inexpressible_enabled(span);
        }

        all = all.iter().map(|arg| self.substitute(arg, values)).collect();
        for operator in operators {
            if let Meaning::Def { captured, .. } = operator {
                all.extend(captured);
            }
        }
        all.extend(rest);
        if has_state_operator || self.primes_state_argument(&self.out.defs[id].primed, &all) {
            self.note_state_argument(source.scope, &self.out.defs[id].body.clone());
        }
        self.apply(id, all, Time::Now, span)
    }

    /// Finds or creates the specialization of a template for `operators`, and returns it with its leading
    /// arguments. The variables that the operators capture are passed after these.
    fn make_from(
        &mut self,
        template: usize,
        source: &DefinitionSource<'a>,
        operators: &[Meaning],
        span: Span,
    ) -> Option<(DefId, Vec<Expr>)> {
        let passed: Vec<OperatorKey> = operators.iter().map(operator_key).collect::<Option<_>>()?;
        let key = (template, passed);
        if let Some(Specialization { id, captured }) = self.templates.made.get(&key) {
            return Some((*id, captured.clone()));
        }
        let names: Vec<String> = key.1.iter().map(|passed| self.argument_name(passed)).collect();
        let name = format!("{}[{}]", source.name, names.join(", "));
        let placeholder = self.templates.recursive.contains(&template).then(|| {
            let name = ast::Name { text: name.clone(), span: source.span };
            let id = if self.is_model_checking() {
                self.stub(&name, 0, Level::Constant)
            } else {
                self.placeholder(&name)
            };
            self.templates.made.insert(key.clone(), Specialization { id, captured: Vec::new() });
            id
        });
        let first = self.out.defs.len();
        self.templates.open.push(template);
        let result = DefinitionSource { name: name.clone(), ..source.clone() };
        let meaning = self.in_defining_scope(&result, |ctx| {
            let mut capture_params: Vec<LocalId> = Vec::new();
            let mut stand_ins = Vec::new();
            for operator in operators {
                stand_ins.push(ctx.abstract_captures(operator, &mut capture_params, span));
            }
            let mut stand_ins = stand_ins.into_iter();
            for param in source.params {
                if param.arity > 0 {
                    let meaning = stand_ins.next().unwrap_or(Meaning::Broken);
                    ctx.bind(&param.name, meaning);
                } else {
                    capture_params.push(ctx.param(&param.name));
                }
            }
            let body = ctx.expr(source.body);
            ctx.define(
                name,
                capture_params,
                body,
                source.span,
                first,
                placeholder.filter(|_| !ctx.is_model_checking()),
            )
        });
        self.templates.open.pop();
        let Meaning::Def { id, captured, .. } = meaning else { return None };
        if let Some(placeholder) = placeholder.filter(|_| self.is_model_checking()) {
            self.forward(placeholder, id);
        }
        self.templates.mark_free_standing(id.index(), id.index() + 1);
        self.templates.made.insert(key, Specialization { id, captured: captured.clone() });
        Some((id, captured))
    }

    /// Replaces the captured variables of `operator` by fresh parameters, appended to `capture_params`.
    fn abstract_captures(
        &mut self,
        operator: &Meaning,
        capture_params: &mut Vec<LocalId>,
        span: Span,
    ) -> Meaning {
        let Meaning::Def { id, captured, arity } = operator else { return operator.clone() };
        let mut stand_ins = Vec::with_capacity(captured.len());
        for position in 0..captured.len() {
            let local = self.copy_as_param(self.out.defs[*id].params[position]);
            capture_params.push(local);
            stand_ins.push(Expr::new(ExprKind::Local(local, Time::Now), Level::Constant, span));
        }
        Meaning::Def { id: *id, captured: stand_ins, arity: *arity }
    }

    /// The name of an operator argument, as used in the name of a specialization.
    fn argument_name(&self, passed: &OperatorKey) -> String {
        match passed {
            OperatorKey::Def(id, _) => self.out.defs[*id].name.clone(),
            OperatorKey::Constant(id) => self.out.constants[*id].name.text.clone(),
            OperatorKey::Primitive(name, _) | OperatorKey::Symbol(name) => name.to_string(),
        }
    }

    /// Resolves an argument where an operator of the given arity is expected.
    #[expect(clippy::wildcard_enum_match_arm, reason = "few expressions name an operator")]
    pub(super) fn operator_argument(&mut self, arg: &'a ast::Expr, arity: usize) -> Meaning {
        let (meaning, name) = match arg.kind.as_ref() {
            ast::ExprKind::Error => return Meaning::Broken,
            ast::ExprKind::Paren(inner) => return self.operator_argument(inner, arity),
            ast::ExprKind::Lambda { params, body } => {
                if params.len() != arity {
                    self.wrong_arity("LAMBDA", params.len(), arity, arg.span, None);
                    return Meaning::Broken;
                }
                return self.lambda(params, body, arg.span);
            }
            ast::ExprKind::Name(name) => {
                let symbol = if name.text == "-" && arity == 1 { "-." } else { name.text.as_str() };
                if language_operator(symbol, arity) {
                    return Meaning::Symbol { symbol: Rc::from(symbol), arity };
                }
                let Some(entry) = self.scope.get(symbol) else {
                    let stand_in = self.report_unknown_name(name, arg.span);
                    return meaning_of(&stand_in);
                };
                (entry.meaning.clone(), name.text.clone())
            }
            ast::ExprKind::Path(steps) => match self.path_head(steps) {
                Some(meaning) => (meaning, crate::print::expr(arg)),
                None => return Meaning::Broken,
            },
            _ => {
                self.errors.push(ResolveError::OperatorExpected { arity, at: arg.span });
                return Meaning::Broken;
            }
        };
        match meaning {
            Meaning::Broken | Meaning::Unsupported(_) => meaning,
            Meaning::Template { .. } => {
                self.errors.push(ResolveError::OperatorExpected { arity, at: arg.span });
                Meaning::Broken
            }
            meaning if meaning.arity() == arity => meaning,
            meaning => {
                self.wrong_arity(&name, meaning.arity(), arity, arg.span, None);
                Meaning::Broken
            }
        }
    }

    /// Lifts `LAMBDA x, y : e` to a definition of its own.
    fn lambda(&mut self, params: &'a [ast::Name], body: &'a ast::Expr, span: Span) -> Meaning {
        let owner = self.defining.last().map_or_default(|owner| format!("{owner}."));
        let name = format!("{owner}LAMBDA");
        let mark = self.scope.enter();
        let lambda_params: Vec<LocalId> = params.iter().map(|param| self.param(param)).collect();
        let inner = self.out.defs.len();
        self.defining.push(name.clone());
        let body = self.expr(body);
        self.defining.pop();
        self.scope.leave(mark);
        self.define(name, lambda_params, body, span, inner, None)
    }
}

/// The identity of an operator argument; `None` if it is erroneous or opaque.
fn operator_key(meaning: &Meaning) -> Option<OperatorKey> {
    match meaning {
        Meaning::Def { id, captured, .. } => Some(OperatorKey::Def(*id, captured.len())),
        Meaning::Constant { id, .. } => Some(OperatorKey::Constant(*id)),
        Meaning::Primitive { name, module, .. } => {
            Some(OperatorKey::Primitive(Rc::clone(name), Rc::clone(module)))
        }
        Meaning::Symbol { symbol, .. } => Some(OperatorKey::Symbol(Rc::clone(symbol))),
        Meaning::Local(_)
        | Meaning::Component { .. }
        | Meaning::Variable(_)
        | Meaning::Value(_)
        | Meaning::Template { .. }
        | Meaning::Opaque { .. }
        | Meaning::Instance(_)
        | Meaning::Pragma { .. }
        | Meaning::Fact(_)
        | Meaning::Unsupported(_)
        | Meaning::Broken => None,
    }
}
