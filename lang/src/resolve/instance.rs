//! `EXTENDS`, `INSTANCE` and nested modules.
//!
//! An instance resolves the module's declarations again, in a scope that maps its constants and variables to
//! the substituted expressions. This is sound because it is the definition of `INSTANCE` in TLA+, provided
//! that two conditions hold. First, substitution avoids capture: the substituted expressions are resolved in
//! the scope of the `INSTANCE` and refer to names by id. Second, primes apply to substituted expressions too,
//! since a prime is pushed down to the variables of any expression. `ENABLED` and the operators defined from
//! it do not commute with substitution; unless the variables are replaced by distinct variables, each
//! substitute is wrapped in a *mark*, an identity operator that identifies its variable (see
//! [`SUBSTITUTED_VARIABLE`] and [`super::enabled`]).
//!
//! Nothing is assumed: the assumptions and theorems of an instantiated module become named formulas.
//!
//! A module without constants and variables has nothing to substitute, so all its instances share its
//! definitions.

use std::rc::Rc;

use indexmap::{IndexMap, IndexSet};

use super::errors::ResolveError;
use super::overrides::OverrideSite;
use super::prime::{free_locals, meaning_of, unsupported};
use super::scope::{Entry, Instance, Meaning, NestedModule, ResolutionRole};
use super::{Purpose, Resolver};
use crate::ast;
use crate::ids::Id;
use crate::near::near;
use crate::resolved::{DefId, Expr, ExprKind, Level, LocalId, SUBSTITUTED_VARIABLE};
use crate::source::Span;
use crate::typed::Time;

/// Whether an `ENABLED` of an instance may receive an action from outside the instance. Then even the instances that
/// only rename variables need marks, and the module is resolved again.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum OuterActions {
    /// There is none so far.
    None,
    /// This pass has found one.
    Found,
    /// An earlier pass has found one.
    Expected,
}

/// A module that may be instantiated or extended.
#[derive(Clone, Copy, Debug)]
enum ModuleRef<'a> {
    /// A top-level module.
    Top(&'a ast::Module),
    /// A nested module.
    Within(NestedModule<'a>),
}

impl<'a> ModuleRef<'a> {
    fn module(self) -> &'a ast::Module {
        match self {
            Self::Top(module) => module,
            Self::Within(inner) => inner.module,
        }
    }
}

/// A constant or a variable of a module.
#[derive(Clone, Copy, Debug)]
struct ModuleParameter<'a> {
    name: &'a ast::Name,
    arity: usize,
    variable: bool,
}

impl<'a> Resolver<'a> {
    fn find(&self, name: &str) -> Option<ModuleRef<'a>> {
        let inner = self.scope.inner(name).map(ModuleRef::Within);
        inner.or_else(|| self.library.get(name).copied().map(ModuleRef::Top))
    }

    /// Imports the names of the modules that `module` extends.
    pub(super) fn inherit(&mut self, module: &'a ast::Module) {
        for extended in &module.extends {
            let Some(found) = self.find(&extended.text) else {
                // Already reported by `modules::dependency_order`, unless this is a nested module.
                self.report_missing_module(extended);
                self.scope.open = true;
                continue;
            };
            if self.is_being_resolved(found.module()) {
                // A cycle, which `modules::dependency_order` has reported.
                self.scope.open = true;
                continue;
            }
            let exporter = self.resolve_extended(found);
            let Some(exporter) = self.finished.get(&exporter).cloned() else { continue };
            self.scope.open |= exporter.open;
            for before in self.scope.inherit(found.module(), &exporter) {
                self.second_module(extended.span, before);
            }
            let hidden = found.module().standard && !module.standard;
            for (name, entry) in exporter.exports() {
                let standard = entry.standard || hidden;
                // A module's own definition hides a standard one throughout the module, even before it.
                if standard && !module.standard && self.defined.contains_key(name) {
                    continue;
                }
                self.import(name, Entry { standard, ..entry.clone() }, extended.span);
            }
        }
    }

    /// Imports a name from another module. Of two conflicting definitions the first wins, as in other tools.
    fn import(&mut self, name: &str, entry: Entry, at: Span) {
        let entry = self.override_import(name, entry);
        let (second, is_defined) = (entry.span, entry.meaning.is_defined());
        let Err(first) = self.scope.declare(name, entry) else { return };
        let are_defined = is_defined && self.scope.get(name).is_some_and(|known| known.meaning.is_defined());
        let name = name.to_owned();
        self.errors.push(if are_defined {
            ResolveError::TwoDefinitions { name, at, first, second }
        } else {
            ResolveError::DuplicateName { name, at, before: first }
        });
    }

    /// Reports a nested module whose name is already taken by another.
    fn second_module(&mut self, at: Span, before: &ast::Module) {
        let (name, before) = (before.name.text.clone(), Some(before.name.span));
        self.errors.push(ResolveError::DuplicateName { name, at, before });
    }

    fn is_being_resolved(&self, module: &ast::Module) -> bool {
        self.open_modules.iter().any(|open| std::ptr::eq(*open, module))
    }

    /// The scope id of a module that the current one extends, resolving it in the current role if necessary.
    fn resolve_extended(&mut self, found: ModuleRef<'a>) -> usize {
        match (found, self.scope.role.clone()) {
            (ModuleRef::Top(module), role) => {
                if matches!(role, ResolutionRole::Instance(_)) && !self.is_closed(found) {
                    if let Some(done) = self.scope.extended(module) {
                        return done;
                    }
                    let mut scope = self.new_scope(role, self.scope.prefix.clone());
                    scope.plain = self.scope.plain;
                    scope.sees_other_substitution = self.scope.sees_other_substitution;
                    scope.extend_like(&self.scope);
                    return self.in_scope(scope, module);
                }
                self.resolve_directly(module)
            }
            (ModuleRef::Within(inner), role) => {
                let mut scope = self.new_scope(role, self.scope.prefix.clone());
                scope.plain = self.scope.plain;
                scope.sees_other_substitution = self.scope.sees_other_substitution;
                scope.surround(self.scope_of(inner.scope), &inner);
                self.in_scope(scope, inner.module)
            }
        }
    }

    /// The scope id of a module resolved directly (not as an instance), resolving it if necessary.
    fn resolve_directly(&mut self, module: &'a ast::Module) -> usize {
        if let Some(done) = self.owned.get(module.name.text.as_str()) {
            return *done;
        }
        let scope = self.new_scope(ResolutionRole::Direct { facts: false }, String::new());
        let id = self.in_scope(scope, module);
        self.owned.insert(module.name.text.as_str(), id);
        id
    }

    /// Reports a module that was not found, once.
    fn report_missing_module(&mut self, name: &ast::Name) {
        let again = |error: &ResolveError| matches!(error, ResolveError::UnknownModule { name: known, .. } if *known == name.text);
        if !self.errors.iter().any(again) {
            self.errors.push(ResolveError::UnknownModule { name: name.text.clone(), at: name.span });
        }
    }

    /// Inside an instance, declares a constant or variable as its substituted expression and returns true.
    /// Outside an instance, returns false.
    pub(super) fn declare_substituted(&mut self, name: &ast::Name) -> bool {
        let ResolutionRole::Instance(substitution) = &self.scope.role else { return false };
        let meaning = substitution.get(&name.text).cloned().unwrap_or(Meaning::Broken);
        self.declare(name, meaning, false);
        true
    }

    /// The constants and variables of a module and of the modules that it extends, except those that its
    /// enclosing module already has.
    fn module_parameters(&self, found: ModuleRef<'a>) -> Vec<ModuleParameter<'a>> {
        let around = match found {
            ModuleRef::Top(_) => None,
            ModuleRef::Within(inner) => Some(self.scope_of(inner.scope)),
        };
        let scope = around.unwrap_or(&self.scope);
        let mut all: IndexMap<&str, ModuleParameter<'a>> = IndexMap::new();
        let mut seen: IndexSet<*const ast::Module> = IndexSet::new();
        let mut waiting = vec![found.module()];
        while let Some(module) = waiting.pop() {
            if !seen.insert(module) || around.is_some_and(|around| around.extended(module).is_some()) {
                continue;
            }
            for unit in &module.units {
                let mut add = |name: &'a ast::Name, arity, variable| {
                    all.entry(name.text.as_str()).or_insert(ModuleParameter { name, arity, variable });
                };
                match &unit.kind {
                    ast::UnitKind::Constants(decls) => {
                        for decl in decls {
                            add(&decl.name, decl.arity, false);
                        }
                    }
                    ast::UnitKind::Variables(names) => names.iter().for_each(|name| add(name, 0, true)),
                    ast::UnitKind::Assume(_)
                    | ast::UnitKind::Operator(_)
                    | ast::UnitKind::Function(_)
                    | ast::UnitKind::Theorem(_)
                    | ast::UnitKind::Recursive(_)
                    | ast::UnitKind::Instance(_)
                    | ast::UnitKind::InstanceDef(_)
                    | ast::UnitKind::Module(_)
                    | ast::UnitKind::Use(_) => {}
                }
            }
            for extended in &module.extends {
                let inner =
                    scope.inner(&extended.text).filter(|_| !self.is_top(module)).map(|inner| inner.module);
                waiting.extend(inner.or_else(|| self.library.get(extended.text.as_str()).copied()));
            }
        }
        all.into_values().collect()
    }

    /// Whether a module is not nested. It then sees none of the nested modules of the one that uses it.
    fn is_top(&self, module: &ast::Module) -> bool {
        self.library.get(module.name.text.as_str()).is_some_and(|it| std::ptr::eq(*it, module))
    }

    /// Whether a module is top-level and declares nothing that could be substituted.
    fn is_closed(&self, found: ModuleRef<'a>) -> bool {
        matches!(found, ModuleRef::Top(_)) && self.module_parameters(found).is_empty()
    }

    /// Whether instances of the current module would share its definitions.
    pub(super) fn is_shared_by_instances(&self) -> bool {
        !self.is_root()
            && self
                .open_modules
                .last()
                .is_some_and(|module| self.is_top(module) && self.is_closed(ModuleRef::Top(module)))
    }

    /// `INSTANCE M WITH ...` at the top of a module.
    pub(super) fn instance(&mut self, instance: &'a ast::Instance, local: bool) {
        let prefix = self.scope.prefix.clone();
        let Some((exports, open)) = self.instantiate(instance, prefix, &mut Vec::new()) else {
            self.scope.open = true;
            return;
        };
        self.scope.open |= open;
        for (name, entry) in exports {
            let entry = if local { self.copied_entry(entry) } else { entry };
            self.import(&name, Entry { local, ..entry }, instance.span);
        }
    }

    /// `INSTANCE M WITH ...` in a `LET`.
    pub(super) fn bound_instance(&mut self, instance: &'a ast::Instance, owner: &str) {
        let prefix = format!("{}{owner}", self.scope.prefix);
        let Some((exports, open)) = self.instantiate(instance, prefix, &mut Vec::new()) else {
            self.scope.open = true;
            return;
        };
        self.scope.open |= open;
        for (name, entry) in exports {
            if let Some(known) = self.scope.get(&name) {
                let before = known.span;
                if !known.meaning.same(&entry.meaning) {
                    self.errors.push(ResolveError::DuplicateName { name, at: instance.span, before });
                }
                continue;
            }
            // This cannot clash: the name was just checked to be undeclared.
            let _ = self.scope.bind(&name, entry.meaning, entry.span.unwrap_or(instance.span));
        }
    }

    /// `V(x) == INSTANCE M WITH ...`.
    pub(super) fn named_instance(&mut self, def: &'a ast::InstanceDef, owner: &str) -> Meaning {
        if let Some(param) = def.params.iter().find(|param| param.arity > 0) {
            let construct = format!("the operator parameter `{}` of an instance", param.name.text);
            let refused = unsupported(
                construct,
                param.name.span,
                "write one instance for each operator that is passed",
            );
            return meaning_of(&refused);
        }
        let mark = self.scope.enter();
        let params: Vec<LocalId> = def.params.iter().map(|param| self.param(&param.name)).collect();
        let mut rigid_locals = Vec::new();
        let prefix = format!("{owner}{}!", def.name.text);
        let site = OverrideSite::Export(prefix.clone());
        let made = self.instantiate(&def.instance, prefix.clone(), &mut rigid_locals);
        self.scope.leave(mark);
        let Some((mut exports, open)) = made else { return Meaning::Broken };
        for (name, entry) in &mut exports {
            *entry = self.copied_entry(entry.clone());
            let original = self.overrides.originals.shift_remove(&(prefix.clone(), name.clone()));
            if let Some(meaning) = self.override_at(&site, name, entry.span).or(original) {
                entry.meaning = meaning;
            }
        }
        let rigid = params.iter().map(|param| rigid_locals.contains(param)).collect();
        Meaning::Instance(Rc::new(Instance { exports, params, rigid, open }))
    }

    /// The exports of an instance, and whether they may be incomplete; `None` if the module is missing or
    /// cyclic. `rigid` collects the locals that may only be bound to constant-level expressions.
    fn instantiate(
        &mut self,
        instance: &'a ast::Instance,
        prefix: String,
        rigid: &mut Vec<LocalId>,
    ) -> Option<(IndexMap<String, Entry>, bool)> {
        let Some(found) = self.find(&instance.module.text) else {
            self.report_missing_module(&instance.module);
            self.resolve_lost(instance);
            return None;
        };
        let module = found.module();
        if let Some(start) = self.open_modules.iter().position(|open| std::ptr::eq(*open, module)) {
            let mut names: Vec<String> =
                self.open_modules[start..].iter().map(|open| open.name.text.clone()).collect();
            names.push(module.name.text.clone());
            self.errors.push(ResolveError::ModuleCycle { names, at: instance.module.span });
            return None;
        }
        let declared = self.module_parameters(found);
        let mut substitution = self.substitution(instance, module, &declared, rigid);
        self.record_changed_levels(&declared, &substitution, &prefix);
        let scope = if self.is_closed(found) {
            self.resolve_directly(module)
        } else {
            // A parameter may receive a state-dependent argument, in which case a constant is no longer
            // replaced by a constant.
            let fixed = rigid.iter().all(|local| !self.is_param[local.index()]);
            let plain = fixed
                && is_renaming(&declared, &substitution)
                && !self.may_capture_variables(found, &substitution);
            if !plain && self.purpose == Purpose::Exhaustion && self.mentions_enabled(found) {
                let what =
                    "a substitution into `ENABLED`, which TLC does not evaluate as TLA+ does,".to_owned();
                self.errors.push(ResolveError::Unsupported { what, at: instance.module.span, help: None });
            }

            let mut marks = Vec::new();
            if !plain && (self.is_model_checking() || self.mentions_enabled(found)) {
                for variable in declared.iter().filter(|declared| declared.variable) {
                    marks.extend(self.mark_substitute(variable.name, &mut substitution[&variable.name.text]));
                }
            }
            let first_def = self.out.defs.len();
            let mut scope = self.new_scope(ResolutionRole::Instance(Rc::new(substitution)), prefix);
            scope.plain = plain;
            if let ModuleRef::Within(inner) = found {
                let outer = self.scope_of(inner.scope);
                scope.sees_other_substitution = !outer.plain;
                scope.surround(outer, &inner);
            }
            let scope = self.in_scope(scope, module);
            if !marks.is_empty() && !self.is_model_checking() {
                self.eliminate_marks(&marks, first_def);
            }
            scope
        };
        let scope = self.finished.get(&scope)?;
        // The substituted constants and variables are not exported.
        let given = |name: &String| !declared.iter().any(|declared| declared.name.text == *name);
        let exports = scope.exports().filter(|(name, _)| given(name));
        Some((exports.map(|(name, entry)| (name.clone(), entry.clone())).collect(), scope.open))
    }

    /// Records the substitutes that let a constant change, or that may be a variable although they look constant. A
    /// prime then has another effect than in the instantiated module.
    #[expect(clippy::wildcard_enum_match_arm, reason = "few substitutes mention a parameter")]
    fn record_changed_levels(
        &mut self,
        declared: &[ModuleParameter<'a>],
        substitution: &IndexMap<String, Meaning>,
        prefix: &str,
    ) {
        for parameter in declared {
            let substitute = &substitution[&parameter.name.text];
            if !parameter.variable && self.may_depend_on_state(substitute) {
                self.with_state_for_constant.insert(prefix.to_owned());
            }
            match substitute {
                Meaning::Local(local) if parameter.variable => self.state_parameters.extend([local]),
                Meaning::Value(value) if parameter.variable && value.level == Level::Constant => {
                    self.state_parameters.extend(free_locals(value, &[]));
                }
                _ => {}
            }
        }
    }

    #[expect(clippy::wildcard_enum_match_arm, reason = "any other substitute may read the state")]
    fn may_depend_on_state(&self, substitute: &Meaning) -> bool {
        match substitute {
            Meaning::Constant { .. }
            | Meaning::Local(_)
            | Meaning::Component { .. }
            | Meaning::Symbol { .. }
            | Meaning::Primitive { .. } => false,
            Meaning::Value(value) => self.may_read_state(value),
            Meaning::Def { id, captured, .. } => {
                captured.iter().chain([&self.out.defs[*id].body]).any(|part| self.may_read_state(part))
            }
            _ => true,
        }
    }

    /// Whether a module, or one that it extends or instantiates, has an `ENABLED` or a fairness condition. A nested
    /// module may also apply the operators of the modules around it.
    fn mentions_enabled(&self, found: ModuleRef<'a>) -> bool {
        let mut modules = vec![found.module()];
        if matches!(found, ModuleRef::Within(_)) {
            modules.extend(&self.open_modules);
        }

        let mut position = 0;
        while let Some(next) = modules.get(position).copied() {
            for name in next.referenced_modules() {
                // The name may be that of both a nested module and a file.
                let nested = self.scope.inner(&name).map(|inner| inner.module);
                for referenced in nested.into_iter().chain(self.library.get(name.as_str()).copied()) {
                    if !modules.iter().any(|known| std::ptr::eq(*known, referenced)) {
                        modules.push(referenced);
                    }
                }
            }
            position += 1;
        }
        modules.into_iter().any(ast::Module::mentions_enabled)
    }

    /// Whether an `ENABLED` of an instance may prime a variable both as the substitute and under its own name.
    /// It quantifies over the next values of the two separately.
    fn may_capture_variables(&self, found: ModuleRef<'a>, substitution: &IndexMap<String, Meaning>) -> bool {
        let is_substituted = |entry: &Entry| {
            matches!(entry.meaning, Meaning::Variable(_))
                && substitution.values().any(|it| it.same(&entry.meaning))
        };
        let is_visible = match found {
            ModuleRef::Top(_) => false,
            ModuleRef::Within(inner) => self
                .scope_of(inner.scope)
                .entries()
                .take(inner.visible)
                .any(|(_, entry)| is_substituted(entry)),
        };
        let is_passed = self.outer_actions == OuterActions::Expected;
        (is_visible || is_passed) && self.mentions_enabled(found)
    }

    /// Notes that an argument that may read the state is passed to an operator with this body, which is defined in
    /// the scope with this id. Under an `ENABLED` of the body, it may be an action or become one by a prime.
    pub(super) fn note_state_argument(&mut self, scope: usize, body: &Expr) {
        let ResolutionRole::Instance(callee) = &self.scope_of(scope).role else { return };
        let is_own =
            matches!(&self.scope.role, ResolutionRole::Instance(current) if Rc::ptr_eq(current, callee));
        // An override may add an `ENABLED` to the body later.
        let may_reach_enabled = || !self.overrides.all.is_empty() || self.reaches_enabled(body);
        if !is_own && self.outer_actions == OuterActions::None && may_reach_enabled() {
            self.outer_actions = OuterActions::Found;
        }
    }

    /// Whether one of these arguments is primed by its operator and may read the state. An argument with a parameter
    /// in it may do so when the enclosing definition is inlined.
    pub(super) fn primes_state_argument(&self, primed: &[bool], args: &[Expr]) -> bool {
        let has_parameter =
            |arg: &Expr| free_locals(arg, &[]).iter().any(|local| self.is_param[local.index()]);
        primed
            .iter()
            .zip(args)
            .any(|(is_primed, arg)| *is_primed && (self.may_read_state(arg) || has_parameter(arg)))
    }

    /// Wraps the substitute for a variable in a new [`SUBSTITUTED_VARIABLE`] definition, and returns that.
    fn mark_substitute(&mut self, variable: &ast::Name, substitute: &mut Meaning) -> Option<DefId> {
        if matches!(substitute, Meaning::Broken | Meaning::Unsupported(_)) {
            return None;
        }
        // For proofs, a prime is recorded only on definitions that are not constant.
        let level = if self.is_model_checking() { Level::Constant } else { Level::State };
        let value = self.with_args(substitute, variable, Vec::new(), variable.span);
        let (id, span) = (self.stub(variable, 1, Level::Constant), value.span);
        let def = &mut self.out.defs[id];
        def.body = Expr::new(ExprKind::Local(def.params[0], Time::Now), level, span);
        def.builtin = Some(SUBSTITUTED_VARIABLE.to_owned());
        *substitute = Meaning::Value(Rc::new(self.make(ExprKind::Apply(id, vec![value], Time::Now), span)));
        Some(id)
    }

    /// `operands`, followed by the marked substitutes for the variables of the module being instantiated.
    pub(super) fn with_substituted_variables(&self, mut operands: Vec<Expr>) -> Vec<Expr> {
        let ResolutionRole::Instance(substitution) = &self.scope.role else { return operands };
        for substitute in substitution.values() {
            if let Meaning::Value(value) = substitute
                && let ExprKind::Apply(id, ..) = value.kind
                && self.out.defs[id].builtin.as_deref() == Some(SUBSTITUTED_VARIABLE)
            {
                operands.push(Expr::clone(value));
            }
        }
        operands
    }

    /// Resolves the substitutions of an instance of a missing module, only to report errors in them.
    fn resolve_lost(&mut self, instance: &'a ast::Instance) {
        for (_, value) in &instance.substitutions {
            if !matches!(value.kind.as_ref(), ast::ExprKind::Lambda { .. } | ast::ExprKind::Name(_)) {
                self.expr(value);
            }
        }
    }

    /// Builds the substitution for all constants and variables of a module.
    fn substitution(
        &mut self,
        instance: &'a ast::Instance,
        module: &ast::Module,
        declared: &[ModuleParameter<'a>],
        rigid: &mut Vec<LocalId>,
    ) -> IndexMap<String, Meaning> {
        let mut substitution: IndexMap<String, Meaning> = IndexMap::new();
        let has_variables = declared.iter().any(|declared| declared.variable);
        for (name, value) in &instance.substitutions {
            let Some(of) = declared.iter().find(|declared| declared.name.text == name.text) else {
                if !self.may_declare_more(module) {
                    let names = declared.iter().map(|declared| &declared.name.text);
                    self.errors.push(ResolveError::UnknownSubstitution {
                        name: name.text.clone(),
                        module: module.name.text.clone(),
                        similar: near(&name.text, names).cloned(),
                        at: name.span,
                    });
                }
                continue;
            };
            if substitution.contains_key(&name.text) {
                self.errors.push(ResolveError::DuplicateName {
                    name: name.text.clone(),
                    at: name.span,
                    before: None,
                });
                continue;
            }
            let meaning = self.explicit_substitution(value, of, has_variables, rigid);
            substitution.insert(name.text.clone(), meaning);
        }
        for of in declared {
            if substitution.contains_key(&of.name.text) {
                continue;
            }
            let meaning = self.implicit_substitution(of, module, instance.module.span, has_variables, rigid);
            substitution.insert(of.name.text.clone(), meaning);
        }
        substitution
    }

    /// Whether a module extends one that was not found.
    fn may_declare_more(&self, module: &ast::Module) -> bool {
        self.lost.any || module.extends.iter().any(|extended| self.find(&extended.text).is_none())
    }

    /// Resolves the explicit substitution `c <- e`.
    fn explicit_substitution(
        &mut self,
        value: &'a ast::Expr,
        of: &ModuleParameter<'a>,
        has_variables: bool,
        rigid: &mut Vec<LocalId>,
    ) -> Meaning {
        if of.arity > 0 {
            let operator = self.operator_argument(value, of.arity);
            return self.constant_operator(operator, value.span, has_variables, rigid);
        }
        let value = self.expr(value);
        if !self.may_substitute(&value, of, has_variables, rigid) {
            return Meaning::Broken;
        }
        if let ExprKind::Variable(id, Time::Now) = value.kind {
            return Meaning::Variable(id);
        }
        Meaning::Value(Rc::new(value))
    }

    /// Checks the level of an operator that is substituted for a constant operator, and that it gives equal results for
    /// equal arguments, as the theorems of the module presume.
    fn constant_operator(
        &mut self,
        operator: Meaning,
        at: Span,
        has_variables: bool,
        rigid: &mut Vec<LocalId>,
    ) -> Meaning {
        if let (Meaning::Def { id, captured, .. }, true) = (&operator, has_variables) {
            let found = self.out.defs[*id].body.level;
            // A configuration may replace a constant operator by an action.
            if found > Level::Constant && !self.is_model_checking() {
                let context = "the substitute for a constant operator";
                self.errors.push(ResolveError::WrongLevel { found, allowed: Level::Constant, context, at });
                return Meaning::Broken;
            }
            rigid.extend(captured.iter().flat_map(|value| free_locals(value, &[])));
        }
        if self.primes_argument(&operator) && !self.is_model_checking() {
            let construct = "a substitute for a constant operator that primes a parameter";
            return meaning_of(&unsupported(construct, at, "pass the next value as a further argument"));
        }
        operator
    }

    /// Resolves the implicit substitution `c <- c` for a constant or variable that `WITH` does not list.
    fn implicit_substitution(
        &mut self,
        of: &ModuleParameter<'a>,
        module: &ast::Module,
        at: Span,
        has_variables: bool,
        rigid: &mut Vec<LocalId>,
    ) -> Meaning {
        let name = &of.name.text;
        let Some(entry) = self.scope.get(name) else {
            if !self.scope.open && !self.lost.any && !self.lost.names.contains(name) {
                self.errors.push(ResolveError::MissingSubstitution {
                    name: name.clone(),
                    module: module.name.text.clone(),
                    at,
                    declared: of.name.span,
                });
            }
            return Meaning::Broken;
        };
        let meaning = entry.meaning.clone();
        if matches!(meaning, Meaning::Broken | Meaning::Unsupported(_)) {
            return meaning;
        }
        if meaning.arity() != of.arity {
            self.wrong_arity(name, meaning.arity(), of.arity, at, Some(of.name.span));
            return Meaning::Broken;
        }
        if of.arity > 0 {
            return self.constant_operator(meaning, at, has_variables, rigid);
        }
        let here = ast::Name { text: name.clone(), span: at };
        let value = self.with_args(&meaning, &here, Vec::new(), at);
        if !self.may_substitute(&value, of, has_variables, rigid) {
            return Meaning::Broken;
        }
        meaning
    }

    /// Whether the level of `value` allows substituting it for `of`; reports an error if not. If `of` is a
    /// constant of a module with variables, the free locals of `value` are added to `rigid`.
    fn may_substitute(
        &mut self,
        value: &Expr,
        of: &ModuleParameter<'a>,
        has_variables: bool,
        rigid: &mut Vec<LocalId>,
    ) -> bool {
        let allowed = max_substitute_level(of, has_variables);
        if value.level > allowed {
            let context =
                if of.variable { "the substitute for a variable" } else { "the substitute for a constant" };
            self.at_most(value, allowed, context);
            return false;
        }
        if !of.variable && has_variables {
            rigid.extend(free_locals(value, &[]));
        }
        true
    }

    /// Declares a nested module, which can then be extended or instantiated. It is also resolved once with
    /// the result discarded, so that its errors are reported even if it is never used.
    pub(super) fn inner_module(&mut self, module: &'a ast::Module) {
        let visible = self.scope.n_declared();
        let place = self.scope.place();
        let inner = NestedModule { module, scope: self.scope.id, visible, place };
        if matches!(self.scope.role, ResolutionRole::Direct { .. }) {
            self.trial(|ctx| {
                let mut scope = ctx.new_scope(ResolutionRole::Direct { facts: false }, String::new());
                scope.surround(&ctx.scope, &inner);
                ctx.in_scope(scope, module);
            });
        }
        if let Err(before) = self.scope.declare_inner(inner) {
            self.second_module(module.name.span, before);
        }
        if let Some((owner, at)) = first_theorem(module).filter(|_| self.has_facts()) {
            self.errors.push(ResolveError::InnerTheorem { module: owner.text.clone(), at });
        }
    }
}

/// The first theorem of a module or of one that is nested in it, with the name of that module.
fn first_theorem(module: &ast::Module) -> Option<(&ast::Name, Span)> {
    module.units.iter().find_map(|unit| {
        if let ast::UnitKind::Module(nested) = &unit.kind {
            return first_theorem(nested);
        }
        matches!(unit.kind, ast::UnitKind::Theorem(_)).then_some((&module.name, unit.span))
    })
}

/// The highest level of an expression that may be substituted for `of`. In a module without variables, a constant
/// may be replaced by anything but a temporal formula. That preserves only the theorems about one state, so no other
/// is inherited.
fn max_substitute_level(of: &ModuleParameter<'_>, has_variables: bool) -> Level {
    match (of.variable, has_variables) {
        (true, _) => Level::State,
        (false, true) => Level::Constant,
        (false, false) => Level::Action,
    }
}

/// Whether the substitution maps the variables to distinct variables.
fn is_renaming(declared: &[ModuleParameter<'_>], substitution: &IndexMap<String, Meaning>) -> bool {
    let mut seen = IndexSet::new();
    declared.iter().filter(|declared| declared.variable).all(|declared| {
        match substitution.get(&declared.name.text) {
            Some(Meaning::Variable(id)) => seen.insert(*id),
            Some(_) | None => false,
        }
    })
}
