//! Constraint generation: the walk that gives every expression a sort variable and unifies them. It only
//! notes that unification fails; [`super::unions`] then takes over.
//!
//! Each definition is first inferred in isolation. If its sorts depend only on those of constants and
//! variables, all its uses share that instance; otherwise each use at new sorts walks the body again. An
//! [`Instance`] lists one sort variable for each expression and binder, and the called instances, in visiting
//! order. Emission relies on that order.
//!
//! An *instance* is a definition, or the statement of a *fact* (an assumption or theorem), at particular
//! sorts. A record *class* is a record sort under construction, and a *shape* is one of its sets of fields. A
//! *tag* is a literal in a field that distinguishes shapes, as in `type |-> "1b"`.

use std::collections::{BTreeMap, BTreeSet};

use indexmap::{IndexMap, IndexSet};

use super::errors::SortError;
use super::tags::{Tag, Tags};
use super::unify::{Node, Shape, SortVar, Store};
use crate::ids::{Id, IdVec, define_id};
use crate::resolved::{Binder, DefId, Expr, ExprKind, LocalId, Module, Name};
use crate::source::Span;
use crate::stack::with_stack_growth;
use crate::typed::{BuiltinSet, TemporalOp};

/// The limit on instances, beyond which inference reports an error.
pub(super) const MAX_INSTANCES: usize = 20_000;

define_id! {
    /// A definition at certain sorts, or the statement of a fact.
    pub(crate) struct InstanceId;
}

/// The result of one walk over a body.
#[derive(Clone, Debug, Default)]
pub(crate) struct Instance {
    /// Sorts of the parameters.
    pub(crate) params: Vec<SortVar>,
    /// Sorts in visiting order.
    pub(crate) sorts: Vec<SortVar>,
    /// The called instances in visiting order; `None` is a recursive call.
    pub(crate) calls: Vec<Option<InstanceId>>,
    /// By position in `sorts`, the sorts that the value of an expression is converted to, in order.
    pub(crate) conversions: BTreeMap<usize, Vec<SortVar>>,
    /// The recursive definition being walked, and the result sort of its recursive calls.
    recursion: Option<(DefId, SortVar)>,
    /// Whether it contains a sort error.
    pub(crate) has_errors: bool,
}

impl Instance {
    /// The sort of the body.
    pub(crate) fn result(&self) -> Option<SortVar> {
        self.conversions.get(&0).and_then(|sorts| sorts.last()).or(self.sorts.first()).copied()
    }
}

/// How uses of a definition get their instance.
#[derive(Clone, Copy, Debug)]
enum Scheme {
    /// All uses share one instance.
    Mono(InstanceId),
    /// Each use at new sorts walks the body again.
    Poly,
}

/// A constraint that can only be solved once more sorts are known.
#[derive(Clone, Debug)]
pub(crate) enum Deferred {
    /// `record.field` has the sort `result`; `tags` are the record's string fields that the context fixes.
    Field { record: SortVar, field: String, tags: Vec<(String, String)>, result: SortVar, at: Span },
    /// `function[n]` with a literal `n`: a function application, or a component of a tuple.
    Index { function: SortVar, index: i128, result: SortVar, at: Span },
    /// `DOMAIN function` has elements of the sort `result`: arguments of a function, or names of fields.
    Domain { function: SortVar, result: SortVar, why: Span },
    /// `<<>>` is a function with the argument sort `from`, which defaults to `Int`.
    Empty { from: SortVar },
    /// `CHOOSE v : v \notin S`. Such a value exists for any `S`, but need not have the sort `elements`.
    ChooseOutside { chosen: SortVar, elements: SortVar },
}

/// The state of sort inference. Callers clone it to backtrack.
#[derive(Clone)]
pub(crate) struct Infer<'a> {
    pub(crate) module: &'a Module,
    pub(crate) store: Store,
    /// Argument sorts and the result sort of each constant.
    pub(crate) constants: Vec<(Vec<SortVar>, SortVar)>,
    pub(crate) variables: Vec<SortVar>,
    pub(crate) instances: IdVec<InstanceId, Instance>,
    pub(crate) deferred: Vec<Deferred>,
    pub(crate) errors: Vec<SortError>,
    /// How often unification has failed.
    n_conflicts: usize,
    /// The sort of each `CHOOSE v : v \notin S`.
    pub(super) chosen_outside: Vec<SortVar>,
    /// If the sorts come from [`super::unions`], the expressions whose values are converted.
    pub(super) converted: Option<BTreeSet<Span>>,
    schemes: Vec<Option<Scheme>>,
    shared: IndexMap<(DefId, Vec<usize>), InstanceId>,
    locals: Vec<Option<SortVar>>,
    tags: Tags<'a>,
    /// The sort of the model values in each field that they are the tags of.
    tag_sorts: BTreeMap<String, SortVar>,
    /// The record and the field of each `EXCEPT` on a field.
    pub(super) updates: Vec<(SortVar, String)>,
    /// The operands of `DOMAIN` and of `EXCEPT` on a field, which show whether a value is a record, and of what sort.
    pub(super) observed_records: Vec<SortVar>,
    /// The tags that the enclosing formulas fix, such as `m.type = "1b"`.
    tags_in_scope: Vec<Tag>,
    /// The instance being walked.
    current: Instance,
    gave_up: bool,
    /// The variable `v`, while the body of `CHOOSE v : v \notin S` is walked.
    outside_variable: Option<LocalId>,
    /// Whether the module has errors, in which case unknown sorts get no defaults.
    pub(super) is_partial: bool,
}

impl<'a> Infer<'a> {
    pub(crate) fn new(module: &'a Module, is_partial: bool) -> Self {
        let mut store = Store::default();
        let mut constants = Vec::with_capacity(module.constants.len());
        for constant in &module.constants {
            let args = (0..constant.arity).map(|_| store.free(constant.name.span)).collect();
            constants.push((args, store.free(constant.name.span)));
        }
        let variables = module.variables.iter().map(|variable| store.free(variable.span)).collect();
        Self {
            module,
            store,
            constants,
            variables,
            instances: IdVec::new(),
            deferred: Vec::new(),
            errors: Vec::new(),
            n_conflicts: 0,
            chosen_outside: Vec::new(),
            converted: None,
            schemes: vec![None; module.defs.len()],
            shared: IndexMap::new(),
            locals: vec![None; module.locals.len()],
            tags: Tags::of(module),
            tag_sorts: BTreeMap::new(),
            updates: Vec::new(),
            observed_records: Vec::new(),
            tags_in_scope: Vec::new(),
            current: Instance::default(),
            gave_up: false,
            outside_variable: None,
            is_partial,
        }
    }

    /// The shared instance of a monomorphic definition, or a fresh instance of a polymorphic one.
    pub(crate) fn root_instance(&mut self, def: DefId) -> InstanceId {
        match self.schemes[def.index()] {
            Some(Scheme::Mono(id)) => id,
            Some(Scheme::Poly) | None => {
                let instance = self.walk_def(def);
                self.instances.push(instance)
            }
        }
    }

    /// Walks the statement of a fact.
    pub(crate) fn fact(&mut self, statement: &Expr) -> InstanceId {
        let instance = self.walk(|infer| {
            let bool_sort = infer.store.add(Node::Bool, statement.span);
            infer.expect(statement, bool_sort);
        });
        self.instances.push(instance)
    }

    /// Whether there is a sort error or an erroneous expression.
    pub(crate) fn has_errors(&self) -> bool {
        !self.errors.is_empty()
            || self.has_conflicts()
            || self.instances.iter().any(|instance| instance.has_errors)
    }

    /// Whether unification has failed.
    pub(crate) fn has_conflicts(&self) -> bool {
        self.n_conflicts > 0
    }

    /// Infers a definition in isolation. Its dependencies must already be inferred.
    pub(crate) fn define(&mut self, def: DefId) {
        if self.schemes[def.index()].is_some() {
            return;
        }
        let n_constraints = self.deferred.len();
        let n_instances = self.instances.len();
        let instance = self.walk_def(def);
        let scheme = if instance.has_errors || self.is_fixed(&instance) {
            Scheme::Mono(self.instances.push(instance))
        } else {
            // This walk is discarded. The instances that it has made lose their constraints, so none may be reused.
            self.deferred.truncate(n_constraints);
            self.shared.retain(|_, id| id.index() < n_instances);
            Scheme::Poly
        };
        self.schemes[def.index()] = Some(scheme);
    }

    fn walk_def(&mut self, def: DefId) -> Instance {
        let module = self.module;
        let definition = &module.defs[def];
        self.walk(|infer| {
            for param in &definition.params {
                let sort = infer.store.free(module.locals[*param].span);
                infer.locals[param.index()] = Some(sort);
                infer.current.params.push(sort);
            }
            if definition.recursive {
                let result = infer.store.free(definition.span);
                infer.current.recursion = Some((def, result));
                infer.expect(&definition.body, result);
            } else {
                infer.infer(&definition.body);
            }
        })
    }

    fn walk(&mut self, body: impl FnOnce(&mut Self)) -> Instance {
        let outer = std::mem::take(&mut self.current);

        body(self);
        std::mem::replace(&mut self.current, outer)
    }

    /// Whether the sorts of an instance depend on constants and variables alone.
    fn is_fixed(&self, instance: &Instance) -> bool {
        let mut leaves = IndexSet::new();
        for sort in instance.params.iter().copied().chain(instance.result()) {
            self.store.leaves(sort, &mut leaves);
        }
        if leaves.is_empty() {
            return true;
        }
        let global = self.global_leaves();
        leaves.iter().all(|leaf| global.contains(leaf))
    }

    /// The unknown sorts and record classes in constants and variables.
    fn global_leaves(&self) -> IndexSet<SortVar> {
        let mut leaves = self.constant_leaves(Store::leaves);
        self.variables.iter().for_each(|variable| self.store.leaves(*variable, &mut leaves));
        leaves
    }

    /// The unknown sorts and record classes in constants.
    pub(crate) fn constant_leaves(
        &self,
        leaves_of: fn(&Store, SortVar, &mut IndexSet<SortVar>),
    ) -> IndexSet<SortVar> {
        let mut leaves = IndexSet::new();
        for (args, result) in &self.constants {
            for arg in args {
                leaves_of(&self.store, *arg, &mut leaves);
            }
            leaves_of(&self.store, *result, &mut leaves);
        }
        leaves
    }

    // ---- reports ----

    pub(crate) fn report(&mut self, error: SortError) {
        if !self.errors.contains(&error) {
            self.errors.push(error);
        }
        self.current.has_errors = true;
    }

    /// Notes that the module needs more than unification.
    pub(crate) fn conflict(&mut self) {
        self.n_conflicts += 1;
        self.current.has_errors = true;
    }

    /// Unifies two sorts, and notes a failure.
    pub(crate) fn require(&mut self, expected: SortVar, found: SortVar) {
        if self.store.unify(expected, found).is_err() {
            self.conflict();
        }
    }

    // ---- the walk ----

    fn reserve(&mut self, span: Span) -> usize {
        let sort = self.store.free(span);
        self.current.sorts.push(sort);
        self.current.sorts.len() - 1
    }

    /// Walks an expression that must have a certain sort.
    fn expect(&mut self, expr: &Expr, expected: SortVar) {
        if let ExprKind::If(condition, then, otherwise) = &expr.kind {
            self.current.sorts.push(expected);
            self.expect_bool(condition);
            self.with_tags_of(condition, |infer| infer.expect(then, expected));
            self.expect(otherwise, expected);
        } else {
            let found = self.infer(expr);
            self.require(expected, found);
        }
    }

    fn expect_bool(&mut self, expr: &Expr) {
        let sort = self.store.add(Node::Bool, expr.span);
        self.expect(expr, sort);
    }

    fn expect_int(&mut self, expr: &Expr, why: Span) {
        let sort = self.store.add(Node::Int, why);
        self.expect(expr, sort);
    }

    /// Walks a set, and returns the sort of its elements.
    fn elements(&mut self, set: &Expr) -> SortVar {
        let element = self.store.free(set.span);
        let sort = self.store.add(Node::Set(element), set.span);
        self.expect(set, sort);
        element
    }

    fn set_of(&mut self, element: SortVar, why: Span) -> SortVar {
        self.store.add(Node::Set(element), why)
    }

    /// The sort of sequences, which are functions on integers.
    fn sequence_of(&mut self, element: SortVar, why: Span) -> SortVar {
        let from = self.store.add(Node::Int, why);
        self.store.add(Node::Function(from, element), why)
    }

    /// Walks the domains, then gives the bound variables their sorts.
    fn binders(&mut self, binders: &[Binder]) -> Vec<SortVar> {
        let mut sorts = Vec::with_capacity(binders.len());
        for binder in binders {
            let sort = match &binder.domain {
                Some(domain) => self.elements(domain),
                None => self.store.free(self.module.locals[binder.local].span),
            };
            sorts.push(sort);
        }
        for (binder, sort) in binders.iter().zip(&sorts) {
            if let Some(arity) = binder.arity {
                // A tuple pattern fixes the arity, even if its components are unused.
                let span = self.module.locals[binder.local].span;
                let parts = (0..arity).map(|_| self.store.free(span)).collect();
                let tuple = self.store.add(Node::Tuple(parts), span);
                self.require(*sort, tuple);
            }
            self.inherit_tags(binder);
            self.locals[binder.local.index()] = Some(*sort);
            self.current.sorts.push(*sort);
        }
        sorts
    }

    fn local(&mut self, local: LocalId, span: Span) -> SortVar {
        // Resolution binds every name; if it did not, a fresh sort would be harmless.
        self.locals[local.index()].unwrap_or_else(|| self.store.free(span))
    }

    /// Walks an expression and returns its sort.
    pub(crate) fn infer(&mut self, expr: &Expr) -> SortVar {
        let slot = self.reserve(expr.span);
        let sort = self.infer_kind(expr);
        self.current.sorts[slot] = sort;
        sort
    }

    fn infer_kind(&mut self, expr: &Expr) -> SortVar {
        let span = expr.span;
        match &expr.kind {
            ExprKind::Error | ExprKind::Unsupported(_) => {
                self.current.has_errors = true;
                self.store.add(Node::Error, span)
            }
            ExprKind::Bool(_) => self.store.add(Node::Bool, span),
            ExprKind::Int(_) => self.store.add(Node::Int, span),
            ExprKind::Str(_) => self.store.add(Node::Str, span),
            ExprKind::Builtin(set) => {
                let element = match set {
                    BuiltinSet::Nat | BuiltinSet::Int => Node::Int,
                    BuiltinSet::Boolean => Node::Bool,
                    BuiltinSet::String => Node::Str,
                };
                let element = self.store.add(element, span);
                self.set_of(element, span)
            }
            ExprKind::Local(local, _) => self.local(*local, span),
            ExprKind::Constant(id, args) => {
                let (params, result) = self.constants[id.index()].clone();
                for (arg, param) in args.iter().zip(params) {
                    self.expect(arg, param);
                }
                result
            }
            ExprKind::Variable(id, _) => self.variables[id.index()],
            ExprKind::Apply(def, args, _) => self.apply(*def, args, span),
            ExprKind::Not(a) | ExprKind::Always(a) => self.bools(&[a], span),
            // Each conjunct matters only where the others hold, so their tags apply to it.
            ExprKind::And(items) => {
                let items: Vec<&Expr> = items.iter().collect();
                self.with_tags_of(expr, |infer| infer.bools(&items, span))
            }
            ExprKind::Or(items) => {
                let items: Vec<&Expr> = items.iter().collect();
                self.bools(&items, span)
            }
            ExprKind::Implies(a, b) => {
                self.bools(&[a], span);
                self.with_tags_of(a, |infer| infer.bools(&[b], span))
            }
            ExprKind::Iff(a, b) => self.bools(&[a, b], span),
            ExprKind::Equal(a, b) => {
                let sort = self.infer(a);
                self.expect(b, sort);
                self.store.add(Node::Bool, span)
            }
            ExprKind::If(condition, then, otherwise) => {
                self.expect_bool(condition);
                let sort = self.with_tags_of(condition, |infer| infer.infer(then));
                self.expect(otherwise, sort);
                sort
            }
            ExprKind::Quantifier(_, binders, body) => {
                self.binders(binders);
                self.bools(&[body], span)
            }
            ExprKind::Choose(binder, body) => {
                let sort = self.one_binder(binder);
                let outside = is_choose_outside(binder, body).then_some(binder.local);
                let outer = std::mem::replace(&mut self.outside_variable, outside);
                self.expect_bool(body);
                self.outside_variable = outer;
                sort
            }
            ExprKind::In(a, set) if matches!(a.kind, ExprKind::Local(id, _) if self.outside_variable == Some(id)) =>
            {
                let chosen = self.infer(a);
                let elements = self.elements(set);
                self.chosen_outside.push(chosen);
                self.deferred.push(Deferred::ChooseOutside { chosen, elements });
                self.store.add(Node::Bool, span)
            }
            ExprKind::In(a, set) => {
                let sort = self.infer(a);
                let expected = self.set_of(sort, a.span);
                self.expect(set, expected);
                self.store.add(Node::Bool, span)
            }
            ExprKind::SubsetEq(a, b) => {
                let element = self.elements(a);
                let expected = self.set_of(element, a.span);
                self.expect(b, expected);
                self.store.add(Node::Bool, span)
            }
            ExprKind::SetEnum(items) => {
                let element = self.store.free(span);
                for item in items {
                    self.expect(item, element);
                }
                self.set_of(element, span)
            }
            ExprKind::SetFilter(binder, body) => {
                let element = self.one_binder(binder);
                self.expect_bool(body);
                self.set_of(element, span)
            }
            ExprKind::SetMap(binders, body) => {
                self.binders(binders);
                let element = self.infer(body);
                self.set_of(element, span)
            }
            ExprKind::Union(a, b) | ExprKind::Intersect(a, b) | ExprKind::Minus(a, b) => {
                let element = self.elements(a);
                let sort = self.set_of(element, a.span);
                self.expect(b, sort);
                sort
            }
            ExprKind::Powerset(a) => {
                let element = self.elements(a);
                let set = self.set_of(element, a.span);
                self.set_of(set, span)
            }
            ExprKind::BigUnion(a) => {
                let set = self.elements(a);
                let element = self.store.free(a.span);
                let expected = self.set_of(element, a.span);
                self.require(expected, set);
                expected
            }
            ExprKind::Range(a, b) => {
                self.expect_int(a, span);
                self.expect_int(b, span);
                let element = self.store.add(Node::Int, span);
                self.set_of(element, span)
            }
            ExprKind::RecordSet(fields) => {
                let record = self.record(fields, Self::elements, Tags::of_set, span);
                self.set_of(record, span)
            }
            ExprKind::Record(fields) => self.record(fields, Self::infer, Tags::of_value, span),
            ExprKind::FunctionSet(a, b) => {
                let from = self.elements(a);
                let to = self.elements(b);
                let function = self.store.add(Node::Function(from, to), span);
                self.set_of(function, span)
            }
            ExprKind::Product(items) => {
                let parts: Vec<SortVar> = items.iter().map(|item| self.elements(item)).collect();
                // The elements of `S \X S` may be used as sequences.
                let is_uniform = parts.iter().all(|part| self.store.same(*part, parts[0]));
                let tuple = if is_uniform { Node::Literal(parts) } else { Node::Tuple(parts) };
                let tuple = self.store.add(tuple, span);
                self.set_of(tuple, span)
            }
            ExprKind::Field(record, field) => {
                let tags = self.known_tags(record);
                let record = self.infer(record);
                let result = self.store.free(span);
                self.defer_field(record, field, tags, result);
                result
            }
            ExprKind::FieldUpdate(record, field, value) => {
                let tags = self.known_tags(record);
                let record = self.infer(record);
                let value = self.infer(value);
                self.observed_records.push(record);
                self.updates.push((record, field.text.clone()));
                self.defer_field(record, field, tags, value);
                record
            }
            ExprKind::Tuple(items) => {
                let parts: Vec<SortVar> = items.iter().map(|item| self.infer(item)).collect();
                if parts.is_empty() {
                    // The empty sequence is the empty function, which can have any argument sort.
                    let (from, to) = (self.store.free(span), self.store.free(span));
                    self.deferred.push(Deferred::Empty { from });
                    return self.store.add(Node::Function(from, to), span);
                }
                self.store.add(Node::Literal(parts), span)
            }
            ExprKind::Component(tuple, index, arity) => {
                let parts: Vec<SortVar> = (0..*arity).map(|_| self.store.free(span)).collect();
                let part = parts.get(*index).copied();
                let expected = self.store.add(Node::Tuple(parts), span);
                self.expect(tuple, expected);
                part.unwrap_or(expected)
            }
            ExprKind::Function(binder, body) => {
                let from = self.one_binder(binder);
                let to = self.infer(body);
                self.store.add(Node::Function(from, to), span)
            }
            ExprKind::Index(function, argument) => self.index(function, argument, span),
            ExprKind::Except(function, argument, value) => {
                let sort = self.infer(function);
                if let ExprKind::Int(index) = argument.kind {
                    self.infer(argument);
                    let result = self.infer(value);
                    let at = function.span;
                    self.deferred.push(Deferred::Index { function: sort, index, result, at });
                    return sort;
                }
                let from = self.store.free(argument.span);
                let to = self.store.free(value.span);
                let expected = self.store.add(Node::Function(from, to), function.span);
                self.require(expected, sort);
                self.expect(argument, from);
                self.expect(value, to);
                sort
            }
            ExprKind::Domain(function) => {
                let sort = self.infer(function);
                let result = self.store.free(span);
                self.deferred.push(Deferred::Domain { function: sort, result, why: span });
                self.set_of(result, span)
            }
            ExprKind::IsFinite(set) => {
                let element = self.store.free(span);
                let expected = self.set_of(element, span);
                self.expect(set, expected);
                self.store.add(Node::Bool, span)
            }
            ExprKind::Cardinality(set) => {
                let element = self.store.free(span);
                let expected = self.set_of(element, span);
                self.expect(set, expected);
                self.store.add(Node::Int, span)
            }
            ExprKind::Len(a) => {
                let element = self.store.free(span);
                let expected = self.sequence_of(element, span);
                self.expect(a, expected);
                self.store.add(Node::Int, span)
            }
            ExprKind::SequenceSet(a) => {
                let element = self.elements(a);
                let sequence = self.sequence_of(element, span);
                self.set_of(sequence, span)
            }
            ExprKind::Arithmetic(_, a, b) => {
                self.expect_int(a, span);
                self.expect_int(b, span);
                self.store.add(Node::Int, span)
            }
            ExprKind::Negate(a) => {
                self.expect_int(a, span);
                self.store.add(Node::Int, span)
            }
            ExprKind::Compare(_, a, b) => {
                self.expect_int(a, span);
                self.expect_int(b, span);
                self.store.add(Node::Bool, span)
            }
            ExprKind::Unchanged(a) => {
                self.infer(a);
                self.store.add(Node::Bool, span)
            }
            ExprKind::ActionBox(action, subscript) => {
                self.expect_bool(action);
                self.infer(subscript);
                self.store.add(Node::Bool, span)
            }
            ExprKind::Temporal(name, operands) => {
                let subscripted =
                    matches!(*name, TemporalOp::WeakFair | TemporalOp::StrongFair | TemporalOp::AngleAction);
                for (position, operand) in operands.iter().enumerate() {
                    if subscripted && position > 0 {
                        self.infer(operand);
                    } else {
                        self.expect_bool(operand);
                    }
                }
                self.store.add(Node::Bool, span)
            }
        }
    }

    fn bools(&mut self, operands: &[&Expr], span: Span) -> SortVar {
        let sort = self.store.add(Node::Bool, span);
        for operand in operands {
            self.expect(operand, sort);
        }
        sort
    }

    fn one_binder(&mut self, binder: &Binder) -> SortVar {
        let sorts = self.binders(std::slice::from_ref(binder));
        sorts[0]
    }

    fn record(
        &mut self,
        fields: &[(Name, Expr)],
        mut walk: impl FnMut(&mut Self, &Expr) -> SortVar,
        tags: fn(&Tags<'a>, &Name, &Expr) -> Option<Vec<String>>,
        span: Span,
    ) -> SortVar {
        let mut shape = Shape { fields: Vec::with_capacity(fields.len()), tags: BTreeMap::new() };
        for (name, value) in fields {
            if let Some(values) = tags(&self.tags, name, value) {
                shape.tags.insert(name.text.clone(), values.into_iter().collect());
            }
            let sort = walk(self, value);
            if self.tags.has_model_values(name) {
                let common = *self.tag_sorts.entry(name.text.clone()).or_insert(sort);
                self.require(common, sort);
            }
            shape.fields.push((name.clone(), sort));
        }
        self.store.record(shape, span)
    }

    fn defer_field(&mut self, record: SortVar, field: &Name, tags: Vec<(String, String)>, result: SortVar) {
        self.deferred.push(Deferred::Field {
            record,
            field: field.text.clone(),
            tags,
            result,
            at: field.span,
        });
    }

    /// Transfers the tags of a set filter to a variable that ranges over the filtered set. They need no
    /// scope, because the variable is bound only once.
    fn inherit_tags(&mut self, binder: &Binder) {
        let Some(domain) = &binder.domain else { return };
        let ExprKind::SetFilter(filtered, condition) = &domain.kind else { return };
        let mark = self.tags_in_scope.len();
        self.tags.collect(condition, &mut self.tags_in_scope);
        let collected = self.tags_in_scope.split_off(mark);
        let about = collected.into_iter().filter(|tag| tag.local == filtered.local);
        self.tags_in_scope.extend(about.map(|tag| Tag { local: binder.local, ..tag }));
    }

    /// The tags that the context fixes for a record.
    fn known_tags(&self, record: &Expr) -> Vec<(String, String)> {
        let ExprKind::Local(local, _) = record.kind else { return Vec::new() };
        let about = self.tags_in_scope.iter().filter(|tag| tag.local == local);
        about.map(|tag| (tag.field.clone(), tag.value.clone())).collect()
    }

    /// Runs `walk` with the tags of `condition` in scope.
    fn with_tags_of<R>(&mut self, condition: &Expr, walk: impl FnOnce(&mut Self) -> R) -> R {
        let mark = self.tags_in_scope.len();
        self.tags.collect(condition, &mut self.tags_in_scope);
        let result = walk(self);
        self.tags_in_scope.truncate(mark);
        result
    }

    fn index(&mut self, function: &Expr, argument: &Expr, span: Span) -> SortVar {
        let sort = self.infer(function);
        let result = self.store.free(span);
        if let ExprKind::Int(index) = argument.kind {
            self.infer(argument);
            self.deferred.push(Deferred::Index { function: sort, index, result, at: span });
            return result;
        }
        if let Node::Record(class) = *self.store.node(sort)
            && let [shape] = self.store.shapes(class)
        {
            // A record is applied as a function on its field names, so all fields must have one sort.
            let fields: Vec<SortVar> = shape.fields.iter().map(|(_, field)| *field).collect();
            for field in fields {
                self.require(result, field);
            }
            let name = self.store.add(Node::Str, span);
            self.expect(argument, name);
            return result;
        }
        let from = self.store.free(argument.span);
        let expected = self.store.add(Node::Function(from, result), span);
        self.require(expected, sort);
        self.expect(argument, from);
        result
    }

    fn apply(&mut self, def: DefId, args: &[Expr], span: Span) -> SortVar {
        let call = self.current.calls.len();
        // Reserve the slot of this call before the calls in its arguments.
        self.current.calls.push(None);
        if let Some((recursive_def, result)) = self.current.recursion
            && recursive_def == def
        {
            // Recursion is monomorphic.
            for (arg, param) in args.iter().zip(self.current.params.clone()) {
                self.expect(arg, param);
            }
            return result;
        }
        if let Some(Scheme::Mono(id)) = self.schemes[def.index()] {
            let params = self.instances[id].params.clone();
            self.current.calls[call] = Some(id);
            for (arg, param) in args.iter().zip(params) {
                self.expect(arg, param);
            }
            if self.instances[id].has_errors {
                self.current.has_errors = true;
                return self.store.add(Node::Error, span);
            }
            return self.instances[id].result().unwrap_or_else(|| self.store.free(span));
        }
        let sorts: Vec<SortVar> = args.iter().map(|arg| self.infer(arg)).collect();
        if sorts.iter().any(|sort| self.is_too_large(*sort, span)) {
            return self.store.add(Node::Error, span);
        }
        let mut key = Vec::new();
        for sort in &sorts {
            self.store.key(*sort, &mut key);
        }
        if let Some(id) = self.shared.get(&(def, key)) {
            // The key may be stale, because its sort variables may have been unified since: compare the sorts
            // again.
            let id = *id;
            let params = self.instances[id].params.clone();
            if params.iter().zip(&sorts).all(|(param, sort)| self.store.same(*param, *sort)) {
                self.current.calls[call] = Some(id);
                return self.instances[id].result().unwrap_or_else(|| self.store.free(span));
            }
        }
        if self.instances.len() >= MAX_INSTANCES {
            if !std::mem::replace(&mut self.gave_up, true) {
                self.report(SortError::TooManyInstances { at: span });
            }
            self.current.has_errors = true;
            return self.store.add(Node::Error, span);
        }
        let instance = with_stack_growth(|| self.walk_def(def));
        for (param, sort) in instance.params.iter().zip(&sorts) {
            self.require(*param, *sort);
        }
        let result = instance.result().unwrap_or_else(|| self.store.free(span));
        let broken = instance.has_errors || self.is_too_large(result, span);
        let id = self.instances.push(instance);
        self.current.calls[call] = Some(id);
        if broken {
            self.current.has_errors = true;
            return self.store.add(Node::Error, span);
        }
        self.cache_instance(def, &sorts, result, id);
        result
    }

    /// Caches an instance for later uses at the same argument sorts, if these determine the result sort.
    fn cache_instance(&mut self, def: DefId, args: &[SortVar], result: SortVar, id: InstanceId) {
        let (mut in_args, mut in_result) = (IndexSet::new(), IndexSet::new());
        for arg in args {
            self.store.leaves(*arg, &mut in_args);
        }
        self.store.leaves(result, &mut in_result);
        if in_result.iter().all(|leaf| in_args.contains(leaf)) {
            let mut key = Vec::new();
            for arg in args {
                self.store.key(*arg, &mut key);
            }
            self.shared.insert((def, key), id);
        }
    }
}

/// Whether a `CHOOSE` has the form `CHOOSE v : v \notin S /\ v \notin T /\ ...`.
pub(super) fn is_choose_outside(binder: &Binder, body: &Expr) -> bool {
    let is_non_membership = |part: &Expr| {
        let ExprKind::Not(inner) = &part.kind else { return false };
        let ExprKind::In(element, _) = &inner.kind else { return false };
        matches!(element.kind, ExprKind::Local(id, _) if id == binder.local)
    };
    let parts =
        if let ExprKind::And(items) = &body.kind { items.as_slice() } else { std::slice::from_ref(body) };
    binder.domain.is_none() && parts.iter().all(is_non_membership)
}
