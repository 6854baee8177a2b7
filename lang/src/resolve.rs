//! Name resolution: replaces names by ids, removes syntactic sugar, pushes primes to the leaves, and expands
//! instances and higher-order operators into first-order definitions.
//!
//! A *local* is a bound variable or a parameter. A name is *announced* if `RECURSIVE` declares it before its
//! definition. A *primitive* is a built-in operator of a standard module, and a *template* is a higher-order
//! definition.
//!
//! Invariant: every problem is reported once, and the faulty expression becomes [`ExprKind::Error`], which
//! causes no follow-up errors. Legal TLA+ that the prover does not support becomes [`ExprKind::Unsupported`],
//! which is reported only if a fact (an assumption or theorem) depends on it.

mod bound;
mod case_of_actions;
mod desugar;
mod draws;
mod enabled;
mod errors;
mod exclusive;
mod expr;
mod extract;
mod facts;
mod instance;
mod modules;
mod names;
mod overrides;
mod path;
mod prime;
mod priming_overrides;
mod proofs;
mod ranks;
mod recursion;
mod reorder;
mod scope;
mod select;
mod sequent;
mod template;
mod total;
mod unroll;

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use indexmap::{IndexMap, IndexSet};

use self::bound::Bound;
use self::errors::ResolveError;
use self::instance::OuterActions;
pub use self::modules::{is_built_in_name, trusted_files};
pub use self::names::UnparsedNames;
use self::overrides::Overrides;
use self::prime::unsupported;
use self::recursion::Recursion;
use self::scope::{Entry, Meaning, ResolutionRole, Scope};
use self::template::Templates;
use crate::ast;
use crate::config::Binding;
use crate::diag::{Checked, Diagnostic, Severity};
use crate::ids::{Id, IdVec};
use crate::resolved::proofs::WrittenProofs;
use crate::resolved::{Constant, Def, DefId, Expr, ExprKind, Level, LocalId, Module, Name};
use crate::source::{FileId, Span};
use crate::typed::Time;

/// Resolves a module together with all modules that it extends or instantiates. These are looked up in
/// `library`; `lost` lists the names that unparsable declarations may have declared.
pub fn resolve(root: &ast::Module, library: &[ast::Module], lost: UnparsedNames) -> Checked<Module> {
    resolve_with(root, library, lost, &Options::default())
}

/// The consumer of the resolved module.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Purpose {
    /// Sort inference and proofs.
    #[default]
    Proof,
    /// Checking written proofs: theorems become [`Module::proofs`] instead of facts. No name may be replaced.
    Steps,
    /// Evaluation as in TLC: `CASE` takes its first true arm, unused arguments are kept, recursion is
    /// unrestricted, and the definitions of standard modules are marked as [`Def::builtin`].
    ModelChecking,
    /// The same, without the readings in which TLC departs from TLA+: a `CASE` with several true guards and a negative
    /// divisor are undefined, and an instance whose substitution may reach an `ENABLED` is an error.
    Exhaustion,
}

/// How to resolve a module.
#[derive(Clone, Debug, Default)]
pub struct Options<'a> {
    /// The consumer of the result.
    pub purpose: Purpose,

    /// The constants and definitions to replace.
    pub bindings: &'a [Binding],

    /// The files with assumptions that the prover has written. There, the name of a built-in operator such as `Nat`
    /// means that operator, even if the module defines the name, does not import it, or has it replaced.
    pub generated_files: &'a [FileId],
}

/// [`resolve`] with options.
pub fn resolve_with(
    root: &ast::Module,
    library: &[ast::Module],
    lost: UnparsedNames,
    options: &Options<'_>,
) -> Checked<Module> {
    let run = |lost: UnparsedNames, plan: Option<_>, outer_actions| {
        let mut errors = Vec::new();
        let modules = modules::dependency_order(root, library, &mut errors);
        let mut ctx = Resolver {
            purpose: options.purpose,
            generated_files: options.generated_files.to_vec(),
            outer_actions,
            ..Resolver::new(root, library, lost, errors)
        };
        if let Some(plan) = plan {
            ctx.declare_stubs(plan);
        }
        ctx.number_facts(&modules);
        for module in &modules {
            ctx.resolve_with_facts(module);
        }
        ctx
    };
    let mut first_pass = run(lost.clone(), None, OuterActions::None);
    if first_pass.outer_actions == OuterActions::Found {
        first_pass = run(lost.clone(), None, OuterActions::Expected);
    }
    let has_errors =
        first_pass.errors.iter().any(|error| Diagnostic::from(error.clone()).severity == Severity::Error);
    if options.bindings.is_empty() || has_errors || lost.any {
        return first_pass.finish(Vec::new());
    }
    let plan = match first_pass.plan_overrides(options.bindings) {
        Ok(plan) => plan,
        Err(errors) => return first_pass.finish(errors),
    };
    let mut ctx = run(lost.clone(), Some(plan.clone()), first_pass.outer_actions);
    let mut errors = ctx.fill_stubs();
    // An override that primes a parameter is inlined later, and may then pass an action to an instance.
    let may_pass_action = ctx.outer_actions == OuterActions::None && ctx.priming_override().is_some();
    if ctx.outer_actions == OuterActions::Found || may_pass_action {
        ctx = run(lost, Some(plan), OuterActions::Expected);
        errors = ctx.fill_stubs();
    }
    if let Some(error) = ctx.unsupported_priming_override() {
        return first_pass.finish(vec![error]);
    }
    if options.purpose == Purpose::Proof
        && let Err(cycle) = ctx.reorder_definitions()
    {
        return first_pass.finish(vec![*cycle]);
    }
    ctx.finish(errors)
}

/// The state of one resolution pass.
struct Resolver<'a> {
    out: Module,
    /// For each local, whether it is a parameter.
    is_param: Vec<bool>,
    scope: Scope<'a>,
    /// The scopes of the modules whose resolution the current one interrupted, outermost first.
    suspended: Vec<Scope<'a>>,
    /// The scopes of fully resolved modules, by scope id.
    finished: IndexMap<usize, Scope<'a>>,
    /// The next scope's id.
    next_scope: usize,
    /// All top-level modules, by name.
    library: IndexMap<&'a str, &'a ast::Module>,
    /// The scope id of each module that has been resolved directly (not as an instance).
    owned: IndexMap<&'a str, usize>,
    /// The modules that are being resolved, outermost first.
    open_modules: Vec<&'a ast::Module>,
    templates: Templates<'a>,
    errors: Vec<ResolveError>,
    /// The prefixes of instances with an assumption that mentions the instance's parameters, or whose meaning the
    /// substitution changes. No theorems are imported from these.
    parametrised: IndexSet<String>,
    /// The prefixes of instances in which the substitute for a constant reads the state.
    with_state_for_constant: IndexSet<String>,
    /// The parameters of instances that stand for variables.
    state_parameters: BTreeSet<LocalId>,
    /// The spans of the [`CASE` expressions without a value](case_of_actions).
    cases_without_value: BTreeSet<Span>,
    /// Whether some statement declares a state function with `NEW STATE`.
    has_declared_state: bool,
    /// Whether the variables of some instance have been [eliminated from its `ENABLED`](enabled).
    has_eliminated_marks: bool,
    /// Unresolved names that have already been reported.
    reported: IndexSet<String>,
    /// Names that unparsable text may have declared.
    lost: UnparsedNames,
    /// The index of each named fact, including those declared later.
    fact_names: IndexMap<String, usize>,
    /// The name and span of every definition in the current module.
    defined: IndexMap<String, Span>,
    /// The names of the definitions being resolved, outermost first.
    defining: Vec<String>,
    /// Forward declarations (`RECURSIVE`), and the definitions that mention them.
    recursion: Recursion,
    /// The values of `@` in the enclosing `EXCEPT`s, innermost last.
    at: Vec<Expr>,
    /// The variables bound by the list whose domains are being resolved; they are not in scope in those
    /// domains.
    sibling_binders: Vec<&'a str>,
    /// The nesting depth of the current expression.
    depth: usize,
    elaboration: proofs::Elaboration,
    purpose: Purpose,
    /// See [`Options::generated_files`].
    generated_files: Vec<FileId>,
    overrides: Overrides<'a>,
    outer_actions: OuterActions,
    /// The first scope in which each module was resolved, directly or as an instance.
    first_scopes: IndexMap<&'a str, usize>,
}

impl<'a> Resolver<'a> {
    fn new(
        root: &'a ast::Module,
        library: &'a [ast::Module],
        lost: UnparsedNames,
        errors: Vec<ResolveError>,
    ) -> Self {
        let mut by_name: IndexMap<&str, &ast::Module> = IndexMap::new();
        for module in library {
            by_name.entry(module.name.text.as_str()).or_insert(module);
        }
        by_name.insert(root.name.text.as_str(), root);
        Self {
            out: Module {
                name: root.name.text.clone(),
                constants: IdVec::new(),
                variables: IdVec::new(),
                defs: IdVec::new(),
                locals: IdVec::new(),
                facts: Vec::new(),
                inherited: Vec::new(),
                proofs: WrittenProofs::default(),
                model_values: BTreeSet::new(),
                outlines: BTreeMap::new(),
                declared_constants: BTreeSet::new(),
                names: BTreeMap::new(),
                guessing: BTreeMap::new(),
            },
            is_param: Vec::new(),
            scope: Scope::new(0, ResolutionRole::Direct { facts: false }, String::new()),
            suspended: Vec::new(),
            finished: IndexMap::new(),
            next_scope: 1,
            library: by_name,
            owned: IndexMap::new(),
            open_modules: Vec::new(),
            templates: Templates::default(),
            errors,
            parametrised: IndexSet::new(),
            with_state_for_constant: IndexSet::new(),
            state_parameters: BTreeSet::new(),
            cases_without_value: BTreeSet::new(),
            has_declared_state: false,
            has_eliminated_marks: false,
            reported: IndexSet::new(),
            lost,
            fact_names: IndexMap::new(),
            defined: IndexMap::new(),
            defining: Vec::new(),
            recursion: Recursion::default(),
            at: Vec::new(),
            sibling_binders: Vec::new(),
            depth: 0,
            elaboration: proofs::Elaboration::default(),
            purpose: Purpose::Proof,
            generated_files: Vec::new(),
            overrides: Overrides::default(),
            outer_actions: OuterActions::None,
            first_scopes: IndexMap::new(),
        }
    }

    fn finish(mut self, mut diagnostics: Vec<Diagnostic>) -> Checked<Module> {
        if self.is_model_checking() {
            self.export_names();
            self.quantify_guesses();
        } else if self.purpose == Purpose::Proof {
            self.quantify_draws();
        }
        self.refuse_irregular_definitions();
        diagnostics.extend(self.errors.into_iter().map(Diagnostic::from));
        diagnostics.sort_by_key(Diagnostic::sort_key);
        diagnostics.dedup();
        self.out.inherited.retain(|inherited| !self.parametrised.contains(&inherited.prefix));
        Checked { value: self.out, diagnostics }
    }

    fn is_model_checking(&self) -> bool {
        matches!(self.purpose, Purpose::ModelChecking | Purpose::Exhaustion)
    }

    /// The scope of the root module, once it is resolved.
    fn root_scope(&self) -> &Scope<'a> {
        self.owned.get(self.out.name.as_str()).map_or(&self.scope, |id| self.scope_of(*id))
    }

    /// Fills in [`Module::names`].
    fn export_names(&mut self) {
        let scope = self.root_scope().clone();
        for (text, entry) in scope.entries() {
            if let Meaning::Constant { id, .. } = entry.meaning {
                self.out.declared_constants.insert(id);
            }
            let is_value = matches!(
                entry.meaning,
                Meaning::Def { arity: 0, .. }
                    | Meaning::Constant { arity: 0, .. }
                    | Meaning::Variable(_)
                    | Meaning::Fact(_)
            );
            if let (true, Some(span)) = (is_value, entry.span) {
                let value =
                    self.with_args(&entry.meaning, &ast::Name { text: text.clone(), span }, Vec::new(), span);
                self.out.names.insert(text.clone(), value);
            }
        }
    }

    /// Assigns every fact its index in advance, so that a proof may cite any of them.
    fn number_facts(&mut self, modules: &[&ast::Module]) {
        let mut position = 0;
        for unit in modules.iter().flat_map(|module| &module.units) {
            let name = match &unit.kind {
                _ if modules::is_library_theorem(unit, &self.library) => continue,
                ast::UnitKind::Assume(assume) => assume.name.as_ref(),
                ast::UnitKind::Theorem(theorem) => theorem.name.as_ref(),
                ast::UnitKind::Constants(_)
                | ast::UnitKind::Variables(_)
                | ast::UnitKind::Operator(_)
                | ast::UnitKind::Function(_)
                | ast::UnitKind::Recursive(_)
                | ast::UnitKind::Instance(_)
                | ast::UnitKind::InstanceDef(_)
                | ast::UnitKind::Module(_)
                | ast::UnitKind::Use(_) => continue,
            };
            if let Some(name) = name {
                self.fact_names.entry(name.text.clone()).or_insert(position);
            }
            position += 1;
        }
    }

    /// Resolves a module directly (not as an instance), including its facts. Its definitions may have been
    /// resolved already.
    fn resolve_with_facts(&mut self, module: &'a ast::Module) {
        if let Some(done) = self.owned.get(module.name.text.as_str()).copied() {
            let Some(scope) = self.finished.get(&done) else { return };
            let mut scope = scope.with_bound(Bound::default());
            scope.role = ResolutionRole::Direct { facts: true };
            let outer = std::mem::replace(&mut self.scope, scope);
            for unit in &module.units {
                match &unit.kind {
                    ast::UnitKind::Assume(assume) => self.assume(assume, unit),
                    ast::UnitKind::Theorem(theorem) => self.theorem(theorem, unit),
                    ast::UnitKind::Constants(_)
                    | ast::UnitKind::Variables(_)
                    | ast::UnitKind::Operator(_)
                    | ast::UnitKind::Function(_)
                    | ast::UnitKind::Recursive(_)
                    | ast::UnitKind::Instance(_)
                    | ast::UnitKind::InstanceDef(_)
                    | ast::UnitKind::Module(_)
                    | ast::UnitKind::Use(_) => {}
                }
            }
            let scope = std::mem::replace(&mut self.scope, outer);
            self.finished.insert(done, scope);
            return;
        }
        let scope = self.new_scope(ResolutionRole::Direct { facts: true }, String::new());
        let id = self.in_scope(scope, module);
        self.owned.insert(module.name.text.as_str(), id);
    }

    fn new_scope(&mut self, role: ResolutionRole, prefix: String) -> Scope<'a> {
        self.next_scope += 1;
        Scope::new(self.next_scope, role, prefix)
    }

    /// Resolves a module's declarations in `scope`, which may already hold the names of an enclosing module.
    /// Returns the scope's id.
    fn in_scope(&mut self, scope: Scope<'a>, module: &'a ast::Module) -> usize {
        let id = scope.id;
        self.first_scopes.entry(module.name.text.as_str()).or_insert(id);
        let outer = std::mem::replace(&mut self.scope, scope);
        self.suspended.push(outer);
        self.open_modules.push(module);
        let at = std::mem::take(&mut self.at);
        let defining = std::mem::take(&mut self.defining);
        let defined_names = module.units.iter().filter_map(defined_name).collect();
        let defined = std::mem::replace(&mut self.defined, defined_names);
        self.inherit(module);
        self.module(module);
        self.defined = defined;
        self.defining = defining;
        self.at = at;
        self.open_modules.pop();
        if let Some(outer) = self.suspended.pop() {
            let scope = std::mem::replace(&mut self.scope, outer);
            self.finished.insert(id, scope);
        }
        id
    }

    fn module(&mut self, module: &'a ast::Module) {
        for &(operator, arity, primitive) in modules::primitives(module) {
            let (name, module) = (Rc::from(operator), Rc::from(module.name.text.as_str()));
            let meaning = Meaning::Primitive { primitive, name, module, arity };
            // This cannot clash: the scope is fresh, and an inherited primitive is the same entry.
            let _ =
                self.scope.declare(operator, Entry { meaning, span: None, local: false, standard: false });
        }
        let pending = self.placeholders();
        for unit in &module.units {
            self.unit(unit, module);
            if self.is_elaborating() && !modules::is_transparent(module) {
                self.make_opaque(unit);
            }
        }
        self.all_defined(&pending);
    }

    fn unit(&mut self, unit: &'a ast::Unit, module: &ast::Module) {
        match &unit.kind {
            ast::UnitKind::Constants(decls) => {
                for decl in decls {
                    if self.declare_substituted(&decl.name) || self.declare_override(&decl.name, unit.local) {
                        continue;
                    }
                    let name = name(&decl.name);
                    let id = self.out.constants.push(Constant { name, arity: decl.arity });
                    self.declare(&decl.name, Meaning::Constant { id, arity: decl.arity }, unit.local);
                }
            }
            ast::UnitKind::Variables(names) => {
                for declared in names {
                    if self.declare_substituted(declared) {
                        continue;
                    }
                    let id = self.out.variables.push(name(declared));
                    self.declare(declared, Meaning::Variable(id), unit.local);
                }
            }
            ast::UnitKind::Operator(def) if self.override_of_declaration(&def.name).is_some() => {
                self.keep_original(def);
                self.declare_override(&def.name, unit.local);
            }
            ast::UnitKind::Function(def) if self.declare_override(&def.name, unit.local) => {}
            ast::UnitKind::Operator(def) => {
                if modules::primitives(module).iter().any(|(operator, _, _)| *operator == def.name.text) {
                    return;
                }
                if let Some(strategy) = modules::pragma(module, def) {
                    self.declare(&def.name, Meaning::Pragma { strategy }, unit.local);
                    return;
                }
                let is_stub = modules::is_signature_stub(module, def)
                    || (self.is_model_checking() && modules::is_random(module, def));
                if is_stub && (!self.is_model_checking() || def.params.iter().any(|param| param.arity > 0)) {
                    let name = Rc::from(def.name.text.as_str());
                    let (primitive, arity) = (modules::Primitive::Unsupported, def.params.len());
                    let module = Rc::from(module.name.text.as_str());
                    let meaning = Meaning::Primitive { primitive, name, module, arity };
                    self.declare(&def.name, meaning, unit.local);
                    return;
                }
                let prefix = self.scope.prefix.clone();
                let (meaning, announced) = self.operator(def, &prefix);
                if let (Meaning::Def { id, .. }, true) = (
                    &meaning,
                    (module.standard && self.is_model_checking())
                        || modules::has_several_results(module, def),
                ) {
                    let (name, module) = (&def.name.text, module.standard_name());
                    self.out.defs[*id].builtin = Some(format!("{module}!{name}"));
                    if is_stub {
                        let construct = format!("`{name}` of the module `{module}`");
                        self.out.defs[*id].body = unsupported(construct, def.name.span, "");
                    }
                }
                self.declare_definition(&def.name, meaning, announced, unit.local);
            }
            ast::UnitKind::Function(def) => {
                let prefix = self.scope.prefix.clone();
                let (meaning, announced) = self.function(def, &prefix);
                self.declare_definition(&def.name, meaning, announced, unit.local);
            }
            ast::UnitKind::Assume(assume) => self.assume(assume, unit),
            ast::UnitKind::Theorem(theorem) => self.theorem(theorem, unit),
            ast::UnitKind::Instance(instance) => self.instance(instance, unit.local),
            ast::UnitKind::InstanceDef(def) => {
                let prefix = self.scope.prefix.clone();
                let meaning = self.named_instance(def, &prefix);
                self.declare(&def.name, meaning, unit.local);
            }
            ast::UnitKind::Module(inner) => self.inner_module(inner),
            ast::UnitKind::Recursive(announced) => {
                for declared in announced {
                    let definition = ast::Name {
                        span: self.defined.get(&declared.name.text).copied().unwrap_or(declared.name.span),
                        ..declared.name.clone()
                    };
                    if !self.declare_override(&definition, unit.local) {
                        self.declare_recursive(declared, unit.local);
                    }
                }
            }
            ast::UnitKind::Use(used)
                if self.is_elaborating() && !modules::is_trusted(module, &self.library) =>
            {
                self.elaborate_use(used);
            }
            ast::UnitKind::Use(used) => self.check_use_names(&used.citations),
        }
    }

    /// Declares the replacement of a name, if the configuration has one.
    fn declare_override(&mut self, name: &ast::Name, local: bool) -> bool {
        self.override_of_declaration(name).map(|meaning| self.declare(name, meaning, local)).is_some()
    }

    /// Declares a definition, or updates the entry that its `RECURSIVE` declaration created.
    fn declare_definition(&mut self, name: &ast::Name, meaning: Meaning, announced: bool, local: bool) {
        if announced {
            self.scope.redeclare(&name.text, meaning, name.span);
        } else {
            self.declare(name, meaning, local);
        }
    }

    /// Checks that the names after `USE` or `HIDE` are declared; they have no other effect.
    fn check_use_names(&mut self, citations: &ast::Citations) {
        for cited in citations.facts.iter().chain(&citations.defs) {
            if let ast::Cited::Expr(cited) = cited
                && let ast::ExprKind::Name(name) = cited.kind.as_ref()
                && !expr::belongs_to_language(&name.text)
                && self.scope.get(&name.text).is_none()
                && !self.fact_names.contains_key(&name.text)
            {
                self.report_unknown_name(name, name.span);
            }
        }
    }

    fn declare(&mut self, name: &ast::Name, meaning: Meaning, local: bool) {
        if expr::belongs_to_language(&name.text) {
            let (name, at) = (name.text.clone(), name.span);
            self.errors.push(ResolveError::DuplicateName { name, at, before: None });
            return;
        }
        if let Some(replaced) = name.text.strip_suffix(modules::OFFICIAL)
            && self.is_elaborating()
            && self.open_modules.last().is_some_and(|it| it.standard)
            && let Some(span) = self.scope.get(replaced).and_then(|it| it.span)
        {
            self.scope.redeclare(replaced, meaning.clone(), span);
        }
        let entry = Entry { meaning, span: Some(name.span), local, standard: false };
        if let Err(before) = self.scope.declare(&name.text, entry) {
            self.errors.push(ResolveError::DuplicateName { name: name.text.clone(), at: name.span, before });
        }
    }

    /// Resolves `Op(a, b) == body`; `owner` is the prefix of its full name. Also returns whether it was
    /// declared `RECURSIVE`.
    fn operator(&mut self, def: &'a ast::OperatorDef, owner: &str) -> (Meaning, bool) {
        let announced = self.declared_placeholder(&def.name, def.params.len());
        let full_name = format!("{owner}{}", def.name.text);
        if def.params.iter().any(|param| param.arity > 0) {
            return (self.template(def, full_name, announced), announced.is_some());
        }
        let mark = self.scope.enter();
        let bound = self.scope.bound().clone();
        let params: Vec<LocalId> = def.params.iter().map(|param| self.param(&param.name)).collect();
        let inner = self.out.defs.len();
        self.defining.push(full_name.clone());
        let body = self.expr(&def.body);
        self.defining.pop();
        self.scope.leave(mark);
        let meaning = self.define(full_name, params, body, def.name.span, inner, announced);
        self.record_source(&meaning, &def.params, &def.body, bound);
        (meaning, announced.is_some())
    }

    /// Creates a parameter and binds it in the current scope.
    fn param(&mut self, name: &ast::Name) -> LocalId {
        let local = self.fresh(name, true);
        self.bind(name, Meaning::Local(local));
        local
    }

    /// Resolves `f[x \in S] == body` as an operator without parameters. Also returns whether it was declared
    /// `RECURSIVE`.
    fn function(&mut self, def: &'a ast::FunctionDef, owner: &str) -> (Meaning, bool) {
        let announced = self.declared_placeholder(&def.name, 0);
        let full_name = format!("{owner}{}", def.name.text);
        let inner = self.out.defs.len();
        let mark = self.scope.enter();
        let placeholder = announced.unwrap_or_else(|| self.placeholder(&def.name));
        self.scope.shadow(&def.name.text, Meaning::Def { id: placeholder, captured: Vec::new(), arity: 0 });
        self.defining.push(full_name.clone());
        let body = self.function_literal(&def.bounds, &def.body, def.name.span.to(def.body.span));
        self.defining.pop();
        self.scope.leave(mark);
        let meaning = self.define(full_name, Vec::new(), body, def.name.span, inner, Some(placeholder));
        if let (Meaning::Def { id, .. }, true) = (&meaning, self.is_elaborating() && announced.is_none()) {
            self.out.proofs.functions.insert(*id);
        }
        (meaning, announced.is_some())
    }

    /// Adds a definition to the module, with lambda lifting: the bound variables that are free in its body
    /// become leading parameters.
    fn define(
        &mut self,
        name: String,
        declared_params: Vec<LocalId>,
        body: Expr,
        span: Span,
        inner: usize,
        placeholder: Option<DefId>,
    ) -> Meaning {
        let arity = declared_params.len();
        let captured = prime::free_locals(&body, &declared_params);
        let fresh: Vec<LocalId> = captured.iter().map(|&local| self.copy_as_param(local)).collect();
        let renaming = captured
            .iter()
            .zip(&fresh)
            .map(|(&from, &to)| (from, Expr::new(ExprKind::Local(to, Time::Now), Level::Constant, span)));
        let body = if captured.is_empty() { body } else { self.substitute(&body, &renaming.collect()) };
        let params: Vec<LocalId> = fresh.into_iter().chain(declared_params).collect();
        let primed = self.primed_params(&body, &params);
        let mentioned = prime::free_locals(&body, &[]);
        let drops_arguments = placeholder.is_none() && !self.is_model_checking();
        let is_unused = |param: &LocalId| drops_arguments && !mentioned.contains(param);
        let unused = params.iter().map(is_unused).collect();
        let def =
            Def { name, owner: None, params, primed, unused, body, recursive: false, builtin: None, span };
        let id = self.out.defs.push(def);
        for nested in (inner..id.index()).map(DefId::from_index) {
            if !self.templates.is_free_standing(nested) {
                self.out.defs[nested].owner.get_or_insert(id);
            }
        }
        let id = self.complete(id, placeholder, &captured);
        let captured =
            captured.into_iter().map(|l| Expr::new(ExprKind::Local(l, Time::Now), Level::Constant, span));
        Meaning::Def { id, captured: captured.collect(), arity }
    }
}

fn name(name: &ast::Name) -> Name {
    Name { text: name.text.clone(), span: name.span }
}

/// The name that a unit defines for use in expressions, if any.
fn defined_name(unit: &ast::Unit) -> Option<(String, Span)> {
    let name = match &unit.kind {
        ast::UnitKind::Operator(def) => Some(&def.name),
        ast::UnitKind::Function(def) => Some(&def.name),
        ast::UnitKind::InstanceDef(def) => Some(&def.name),
        ast::UnitKind::Constants(_)
        | ast::UnitKind::Variables(_)
        | ast::UnitKind::Assume(_)
        | ast::UnitKind::Theorem(_)
        | ast::UnitKind::Recursive(_)
        | ast::UnitKind::Instance(_)
        | ast::UnitKind::Module(_)
        | ast::UnitKind::Use(_) => None,
    };
    name.map(|name| (name.text.clone(), name.span))
}
