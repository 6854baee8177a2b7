//! Builds typed trees from the result of sort inference, which has an *instance* of each definition for each
//! use at new sorts. Fixes the sorts, and merges instances with equal sorts into one operator.
//!
//! A record *class* is a record sort during unification, and a *shape* is one of the sets of fields that its
//! records can have. The *union sort* holds values of any sort; each sort that it includes is a *variant*.
//!
//! Invariant: this walk visits the same nodes as `Infer::infer`, in the same order.

mod conversions;
mod mappings;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use indexmap::{IndexMap, IndexSet};

use super::infer::{Infer, InstanceId};
use super::sort_assumptions::open_records;
use super::unify::{ClassId, Node, SortVar};
use crate::ids::{Id, IdVec};
use crate::resolved;
use crate::resolved::{DefId, ExprKind as From};
use crate::sort::{FURTHER, RecordField, RecordId, RecordSort, Sort, SortId, SortTable};
use crate::source::Span;
use crate::stack::with_stack_growth;
use crate::typed;
use crate::typed::{Binder, Expr, ExprKind, LocalId, OperatorId, Symbol};

/// The typed trees under construction.
pub(crate) struct Emit<'a> {
    infer: Infer<'a>,
    sorts: SortTable,
    records: IndexMap<ClassId, RecordId>,
    /// The sort shared by all sort variables that remain unconstrained.
    any_sort: Option<SortId>,
    /// The union sort, once it is needed.
    union: Option<RecordId>,
    /// The record classes whose records may have fields that the module does not mention.
    open: BTreeSet<ClassId>,
    operators: IdVec<OperatorId, typed::Operator>,
    locals: IdVec<LocalId, Symbol>,
    /// The typed local for each resolved local that is in scope.
    scope: Vec<Option<LocalId>>,
    by_sorts: IndexMap<(DefId, Vec<Sort>), OperatorId>,
    done: IndexMap<InstanceId, OperatorId>,
    /// See [`Emit::conversion_sorts`].
    conversion_sorts: BTreeMap<InstanceId, BTreeSet<Sort>>,
}

/// The position of the walk in an instance's lists of sorts and calls.
struct Cursor {
    sorts: std::iter::Enumerate<std::vec::IntoIter<SortVar>>,
    conversions: BTreeMap<usize, Vec<SortVar>>,
    calls: std::vec::IntoIter<Option<InstanceId>>,
    /// The operator being emitted, which a recursive call applies.
    current_operator: OperatorId,
}

impl<'a> Emit<'a> {
    /// Names the unknown sorts after constants and variables. No unification happens after this.
    pub(crate) fn new(infer: Infer<'a>, kept: &[usize]) -> Self {
        let scope = vec![None; infer.module.locals.len()];
        let open = open_records(&infer, kept);
        let mut emit = Self {
            infer,
            open,
            sorts: SortTable::default(),
            records: IndexMap::new(),
            any_sort: None,
            union: None,
            conversion_sorts: BTreeMap::new(),
            operators: IdVec::new(),
            locals: IdVec::new(),
            scope,
            by_sorts: IndexMap::new(),
            done: IndexMap::new(),
        };
        emit.name_sorts();
        emit
    }

    fn name_sorts(&mut self) {
        let module = self.infer.module;
        let constants: Vec<(SortVar, String, Span)> = module
            .constants
            .iter()
            .zip(&self.infer.constants)
            .map(|(constant, (_, sort))| (*sort, constant.name.text.clone(), constant.name.span))
            .collect();
        // Sets come first, so that `Acceptors` names the sort of its elements even if `Quorums` is declared
        // earlier.
        for (sort, name, span) in &constants {
            if let Node::Set(element) = *self.infer.store.node(*sort) {
                self.name_if_free(element, name, *span);
            }
        }
        for (sort, name, span) in &constants {
            self.name_if_free(*sort, name, *span);
        }
        let arguments = module.constants.iter().zip(&self.infer.constants);
        let arguments: Vec<(SortVar, String, Span)> = arguments
            .flat_map(|(constant, (args, _))| {
                args.iter().map(|arg| (*arg, constant.name.text.clone(), constant.name.span))
            })
            .collect();
        let variables = module.variables.iter().zip(&self.infer.variables);
        let variables: Vec<(SortVar, String, Span)> =
            variables.map(|(variable, sort)| (*sort, variable.text.clone(), variable.span)).collect();
        for (sort, name, span) in constants.iter().chain(&arguments).chain(&variables) {
            let mut leaves = IndexSet::new();
            self.infer.store.leaves(*sort, &mut leaves);
            leaves.into_iter().for_each(|leaf| self.name_if_free(leaf, name, *span));
        }
    }

    fn name_if_free(&mut self, var: SortVar, name: &str, span: Span) {
        if *self.infer.store.node(var) != Node::Free {
            return;
        }
        let name = self.unused_name(name);
        let id = self.sorts.uninterpreted.push((name, span));
        self.infer.store.set(var, Node::Uninterpreted(id));
    }

    fn unused_name(&self, name: &str) -> String {
        // Lowering and the solver identify sorts by name, and these names are built in.
        let taken = |name: &str| {
            ["Bool", "Int", "Real", "String"].contains(&name)
                || self.sorts.uninterpreted.iter().any(|(taken, _)| taken == name)
        };
        let candidates = std::iter::once(name.to_owned()).chain((2..).map(|n| format!("{name}.{n}")));
        candidates.into_iter().find(|candidate| !taken(candidate)).unwrap_or_default()
    }

    /// The final sort of a sort variable.
    fn sort(&mut self, var: SortVar) -> Sort {
        match self.infer.store.node(var).clone() {
            Node::Bool => Sort::Bool,
            Node::Int => Sort::Int,
            Node::Str => Sort::Str,
            Node::Uninterpreted(id) => Sort::Uninterpreted(id),
            Node::Set(element) => Sort::Set(Arc::new(self.sort(element))),
            Node::Function(from, to) => Sort::Function(Arc::new(self.sort(from)), Arc::new(self.sort(to))),
            Node::Tuple(parts) | Node::Literal(parts) => {
                Sort::Tuple(parts.into_iter().map(|part| self.sort(part)).collect())
            }
            Node::Record(class) => Sort::Record(self.record(class, var)),
            Node::Union => Sort::Record(self.union(self.infer.store.origin(var))),
            Node::Free | Node::Error | Node::Link(_) => {
                let id = self.any_sort(self.infer.store.origin(var));
                Sort::Uninterpreted(id)
            }
        }
    }

    /// The sort shared by all unconstrained sort variables. The first call supplies its span.
    fn any_sort(&mut self, span: Span) -> SortId {
        if let Some(id) = self.any_sort {
            return id;
        }
        let name = self.unused_name("Any");
        let id = self.sorts.uninterpreted.push((name, span));
        self.any_sort = Some(id);
        id
    }

    fn record(&mut self, class: ClassId, var: SortVar) -> RecordId {
        if let Some(id) = self.records.get(&class) {
            return *id;
        }
        // Registered before its fields, which may be records of the same sort.
        let id = self.sorts.records.push(RecordSort { fields: Vec::new(), shapes: Vec::new() });
        self.records.insert(class, id);
        let mut record = RecordSort { fields: Vec::new(), shapes: Vec::new() };
        for shape in self.infer.store.shapes(class).to_vec() {
            let mut positions = Vec::with_capacity(shape.fields.len());
            for (name, var) in shape.fields {
                let field = RecordField { name: name.text, sort: self.sort(var) };
                let known = record.fields.iter().position(|known| *known == field);
                positions.push(known.unwrap_or(record.fields.len()));
                if known.is_none() {
                    record.fields.push(field);
                }
            }
            positions.sort_unstable();
            if !record.shapes.contains(&positions) {
                record.shapes.push(positions);
            }
        }
        if self.open.contains(&class) {
            self.add_unnamed_field(&mut record, var);
        }
        self.sorts.records[id] = record;
        id
    }

    /// Allows the records of a sort to have more fields than the module mentions: each shape is duplicated
    /// with an extra field that TLA+ cannot name.
    fn add_unnamed_field(&mut self, record: &mut RecordSort, var: SortVar) {
        let further = record.fields.len();
        let sort = Sort::Uninterpreted(self.any_sort(self.infer.store.origin(var)));
        record.fields.push(RecordField { name: FURTHER.to_owned(), sort });
        let with_more = |shape: &Vec<usize>| shape.iter().copied().chain([further]).collect();
        record.shapes.extend(record.shapes.iter().map(with_more).collect::<Vec<Vec<usize>>>());
    }

    fn field_position(&self, record: RecordId, name: &str, sort: &Sort) -> usize {
        let fields = &self.sorts.records[record].fields;
        let position = fields.iter().position(|field| field.name == name && field.sort == *sort);
        position.expect("inference has given each access the sort of its field")
    }

    /// The shape with these fields, and the values in the order of its fields.
    fn order_fields(
        &self,
        record: RecordId,
        names: &[(resolved::Name, resolved::Expr)],
        values: Vec<Expr>,
        sorts: &[Sort],
    ) -> (usize, Vec<Expr>) {
        let positions =
            names.iter().zip(sorts).map(|((name, _), sort)| self.field_position(record, &name.text, sort));
        let mut by_position: Vec<(usize, Expr)> = positions.zip(values).collect();
        by_position.sort_by_key(|(position, _)| *position);
        let positions: Vec<usize> = by_position.iter().map(|(position, _)| *position).collect();
        let shapes = &self.sorts.records[record].shapes;
        let shape = shapes.iter().position(|shape| *shape == positions);
        let shape = shape.expect("inference has recorded the shape of each record");
        (shape, by_position.into_iter().map(|(_, value)| value).collect())
    }

    /// The operator of an instance.
    pub(crate) fn operator(&mut self, def: DefId, id: InstanceId) -> OperatorId {
        if let Some(operator) = self.done.get(&id) {
            return *operator;
        }
        let instance = self.infer.instances[id].clone();
        let mut key: Vec<Sort> = instance.params.iter().map(|param| self.sort(*param)).collect();
        let result = instance.result().map_or(Sort::Bool, |result| self.sort(result));
        key.push(result);
        // Instances with the same union in their signature may use it at different variants.
        if key.iter().any(|sort| self.contains_union(sort)) {
            key.extend(self.conversion_sorts(id));
        }
        if let Some(operator) = self.by_sorts.get(&(def, key.clone())) {
            self.done.insert(id, *operator);
            return *operator;
        }
        let module = self.infer.module;
        let definition = &module.defs[def];
        let params = definition.params.iter().zip(&key);
        let params = params.map(|(param, sort)| self.bind(*param, sort.clone())).collect();
        let mut body = with_stack_growth(|| self.body(&definition.body, id));
        if definition.recursive {
            // The first walk has emitted all that the body needs; now the operator's own id is known.
            body = self.body(&definition.body, id);
        }
        let (name, recursive, span) = (definition.name.clone(), definition.recursive, definition.span);
        let operator = typed::Operator { name, definition: Some(def), params, body, recursive, span };
        let operator = self.operators.push(operator);
        self.by_sorts.insert((def, key), operator);
        self.done.insert(id, operator);
        operator
    }

    fn bind(&mut self, local: resolved::LocalId, sort: Sort) -> LocalId {
        let name = &self.infer.module.locals[local];
        let id = self.locals.push(Symbol { name: name.text.clone(), sort, span: name.span });
        self.scope[local.index()] = Some(id);
        id
    }

    /// The typed tree of `body`, with the sorts recorded in the instance `id`.
    pub(crate) fn body(&mut self, body: &resolved::Expr, id: InstanceId) -> Expr {
        let instance = &self.infer.instances[id];
        let mut cursor = Cursor {
            sorts: instance.sorts.clone().into_iter().enumerate(),
            conversions: instance.conversions.clone(),
            calls: instance.calls.clone().into_iter(),
            current_operator: OperatorId::from_index(self.operators.len()),
        };
        self.expr(body, &mut cursor)
    }

    fn next_sort(&mut self, cursor: &mut Cursor) -> Sort {
        cursor.sorts.next().map_or(Sort::Bool, |(_, var)| self.sort(var))
    }

    fn exprs(&mut self, exprs: &[resolved::Expr], cursor: &mut Cursor) -> Vec<Expr> {
        exprs.iter().map(|expr| self.expr(expr, cursor)).collect()
    }

    fn values(&mut self, fields: &[(resolved::Name, resolved::Expr)], cursor: &mut Cursor) -> Vec<Expr> {
        fields.iter().map(|(_, value)| self.expr(value, cursor)).collect()
    }

    fn binders(&mut self, binders: &[resolved::Binder], cursor: &mut Cursor) -> Vec<Binder> {
        let domains: Vec<Option<Expr>> = binders
            .iter()
            .map(|binder| binder.domain.as_ref().map(|domain| self.expr(domain, cursor)))
            .collect();
        let bound = binders.iter().zip(domains).map(|(binder, domain)| {
            let sort = self.next_sort(cursor);
            Binder { local: self.bind(binder.local, sort), domain }
        });
        bound.collect()
    }

    fn binder(&mut self, binder: &resolved::Binder, cursor: &mut Cursor) -> Binder {
        let domain = binder.domain.as_ref().map(|domain| self.expr(domain, cursor));
        let sort = self.next_sort(cursor);
        Binder { local: self.bind(binder.local, sort), domain }
    }

    fn expr(&mut self, expr: &resolved::Expr, cursor: &mut Cursor) -> Expr {
        let (position, sort) =
            cursor.sorts.next().map_or((usize::MAX, Sort::Bool), |(at, var)| (at, self.sort(var)));
        let built = self.unconverted(expr, sort, cursor);
        cursor.conversions.remove(&position).into_iter().flatten().fold(built, |value, var| {
            let sort = self.sort(var);
            self.convert(value, &sort)
        })
    }

    fn unconverted(&mut self, expr: &resolved::Expr, sort: Sort, cursor: &mut Cursor) -> Expr {
        let span = expr.span;
        let kind = match &expr.kind {
            // Unreachable in practice: only error-free expressions are emitted.
            From::Error | From::Unsupported(_) => ExprKind::Bool(true),
            From::Bool(value) => ExprKind::Bool(*value),
            From::Int(value) => ExprKind::Int(*value),
            From::Str(text) => ExprKind::Str(Arc::clone(text)),
            From::Builtin(set) => ExprKind::Builtin(*set),
            From::Local(local, _) => match self.scope[local.index()] {
                Some(local) => ExprKind::Local(local),
                None => ExprKind::Local(self.bind(*local, sort.clone())),
            },
            From::Constant(id, args) if args.is_empty() => ExprKind::Constant(*id),
            From::Constant(id, args) => ExprKind::ConstantApply(*id, self.exprs(args, cursor)),
            From::Variable(id, time) => ExprKind::Variable(*id, *time),
            From::Apply(def, args, time) => {
                let call = cursor.calls.next();
                let args = self.exprs(args, cursor);
                match call {
                    Some(Some(call)) => ExprKind::Apply(self.operator(*def, call), args, *time),
                    Some(None) => ExprKind::Apply(cursor.current_operator, args, *time),
                    None => ExprKind::Bool(true),
                }
            }
            From::Not(a) => ExprKind::Not(self.expr(a, cursor)),
            From::And(items) => ExprKind::And(self.exprs(items, cursor)),
            From::Or(items) => ExprKind::Or(self.exprs(items, cursor)),
            From::Implies(a, b) => ExprKind::Implies(self.expr(a, cursor), self.expr(b, cursor)),
            From::Iff(a, b) => {
                ExprKind::Iff(as_formula(self.expr(a, cursor)), as_formula(self.expr(b, cursor)))
            }
            From::Equal(a, b) => {
                let a = self.expr(a, cursor);
                let b = self.expr(b, cursor);
                if a.sort == Sort::Bool { ExprKind::Iff(a, b) } else { ExprKind::Equal(a, b) }
            }
            From::If(c, a, b) => {
                ExprKind::If(self.expr(c, cursor), self.expr(a, cursor), self.expr(b, cursor))
            }
            From::Quantifier(quantifier, binders, body) => {
                let binders = self.binders(binders, cursor);
                ExprKind::Quantifier(*quantifier, binders, self.expr(body, cursor))
            }
            From::Choose(binder, body) => {
                let binder = self.binder(binder, cursor);
                ExprKind::Choose(binder, self.expr(body, cursor))
            }
            From::In(a, b) => {
                let a = self.expr(a, cursor);
                let b = self.expr(b, cursor);
                // The sorts can differ only in the body of `CHOOSE v : v \notin S`.
                if element_sort(&b.sort) == a.sort { ExprKind::In(a, b) } else { ExprKind::Bool(false) }
            }
            From::SubsetEq(a, b) => ExprKind::SubsetEq(self.expr(a, cursor), self.expr(b, cursor)),
            From::SetEnum(items) => ExprKind::SetEnum(self.exprs(items, cursor)),
            From::SetFilter(binder, body) => {
                let binder = self.binder(binder, cursor);
                ExprKind::SetFilter(binder, self.expr(body, cursor))
            }
            From::SetMap(binders, body) => {
                let binders = self.binders(binders, cursor);
                ExprKind::SetMap(self.expr(body, cursor), binders)
            }
            From::Union(a, b) => ExprKind::Union(self.expr(a, cursor), self.expr(b, cursor)),
            From::Intersect(a, b) => ExprKind::Intersect(self.expr(a, cursor), self.expr(b, cursor)),
            From::Minus(a, b) => ExprKind::Minus(self.expr(a, cursor), self.expr(b, cursor)),
            From::Powerset(a) => ExprKind::Powerset(self.expr(a, cursor)),
            From::BigUnion(a) => ExprKind::BigUnion(self.expr(a, cursor)),
            From::Range(a, b) => ExprKind::Range(self.expr(a, cursor), self.expr(b, cursor)),
            From::RecordSet(fields) => {
                let values = self.values(fields, cursor);
                let sorts: Vec<Sort> = values.iter().map(|value| element_sort(&value.sort)).collect();
                if let Sort::Record(record) = element_sort(&sort) {
                    let (shape, values) = self.order_fields(record, fields, values, &sorts);
                    ExprKind::RecordSet(record, shape, values)
                } else {
                    return self.record_set_as_functions(fields, values, &sort, span);
                }
            }
            From::Record(fields) => {
                let values = self.values(fields, cursor);
                let sorts: Vec<Sort> = values.iter().map(|value| value.sort.clone()).collect();
                if let Sort::Record(record) = sort {
                    let (shape, values) = self.order_fields(record, fields, values, &sorts);
                    ExprKind::Record(record, shape, values)
                } else {
                    return self.record_as_function(fields, values, &sort, span);
                }
            }
            From::FunctionSet(a, b) => ExprKind::FunctionSet(self.expr(a, cursor), self.expr(b, cursor)),
            From::Product(items) => {
                let sets = self.exprs(items, cursor);
                return self.product(sets, &sort, span);
            }
            From::Field(record, name) => {
                let record = self.expr(record, cursor);
                if let Sort::Record(id) = record.sort {
                    ExprKind::Field(record, self.field_position(id, &name.text, &sort))
                } else {
                    self.index(record, mappings::field_name(name), &sort)
                }
            }
            From::FieldUpdate(record, name, value) => {
                let (record, value) = (self.expr(record, cursor), self.expr(value, cursor));
                if let Sort::Record(id) = record.sort {
                    ExprKind::FieldUpdate(record, self.field_position(id, &name.text, &value.sort), value)
                } else {
                    self.except(record, mappings::field_name(name), value)
                }
            }
            From::Tuple(items) => {
                let items = self.exprs(items, cursor);
                return self.tuple(items, &sort, span);
            }
            From::Component(tuple, index, _) => {
                let tuple = self.expr(tuple, cursor);
                let number = ExprKind::Int(i128::try_from(*index).unwrap_or_default() + 1);
                self.index(tuple, Expr::new(number, Sort::Int, span), &sort)
            }
            From::Function(binder, body) => {
                let binder = self.binder(binder, cursor);
                ExprKind::Function(binder, self.expr(body, cursor))
            }
            From::Index(function, argument) => {
                let function = self.expr(function, cursor);
                let argument = self.expr(argument, cursor);
                self.index(function, argument, &sort)
            }
            From::Except(f, x, e) => {
                let (f, x, e) = (self.expr(f, cursor), self.expr(x, cursor), self.expr(e, cursor));
                self.except(f, x, e)
            }
            From::Domain(function) => {
                let function = self.expr(function, cursor);
                return self.convert(mappings::domain(function, span), &sort);
            }
            From::IsFinite(set) => ExprKind::IsFinite(self.expr(set, cursor)),
            From::Cardinality(set) => ExprKind::Cardinality(self.expr(set, cursor)),
            From::Len(sequence) => {
                let sequence = self.expr(sequence, cursor);
                let sort = mappings::with_arguments(&sequence.sort, Sort::Int);
                ExprKind::Len(self.convert(sequence, &sort))
            }
            From::SequenceSet(set) => {
                let kind = ExprKind::SequenceSet(self.expr(set, cursor));
                let sequences = set_of(mappings::with_arguments(&element_sort(&sort), Sort::Int));
                return self.convert(Expr::new(kind, sequences, span), &sort);
            }
            From::Arithmetic(op, a, b) => {
                ExprKind::Arithmetic(*op, self.expr(a, cursor), self.expr(b, cursor))
            }
            From::Negate(a) => ExprKind::Negate(self.expr(a, cursor)),
            From::Compare(op, a, b) => ExprKind::Compare(*op, self.expr(a, cursor), self.expr(b, cursor)),
            From::Unchanged(a) => ExprKind::Unchanged(self.expr(a, cursor)),
            From::ActionBox(a, v) => ExprKind::ActionBox(self.expr(a, cursor), self.expr(v, cursor)),
            From::Always(a) => ExprKind::Always(self.expr(a, cursor)),
            From::Temporal(name, operands) => ExprKind::Temporal(*name, self.exprs(operands, cursor)),
        };
        Expr::new(kind, sort, span)
    }

    /// Assembles the typed module from the constants, variables, emitted operators and `facts`.
    pub(crate) fn finish(mut self, facts: Vec<typed::Fact>) -> typed::Module {
        let module = self.infer.module;
        let constants: Vec<(String, SortVar, Span)> = module
            .constants
            .iter()
            .zip(&self.infer.constants)
            .map(|(constant, (_, sort))| (constant.name.text.clone(), *sort, constant.name.span))
            .collect();
        let variables = module.variables.iter().zip(&self.infer.variables);
        let variables: Vec<(String, SortVar, Span)> =
            variables.map(|(variable, sort)| (variable.text.clone(), *sort, variable.span)).collect();
        let mut out = typed::Module {
            name: module.name.clone(),
            sorts: SortTable::default(),
            constants: IdVec::new(),
            variables: IdVec::new(),
            operators: IdVec::new(),
            locals: IdVec::new(),
            facts,
            inherited: Vec::new(),
            implicit_assumptions: Vec::new(),
            conditionally_typed: BTreeSet::new(),
            left_out: Vec::new(),
            may_disable_actions: false,
            distinct_tags: BTreeSet::new(),
        };
        for (name, sort, span) in constants {
            let sort = self.sort(sort);
            out.constants.push(Symbol { name, sort, span });
        }
        for (name, sort, span) in variables {
            let sort = self.sort(sort);
            out.variables.push(Symbol { name, sort, span });
        }
        out.sorts = self.sorts;
        out.operators = self.operators;
        out.locals = self.locals;
        out
    }

    /// The monomorphic operators that were emitted for a definition.
    pub(crate) fn operators_of(&self, def: DefId) -> impl Iterator<Item = OperatorId> + '_ {
        self.by_sorts.iter().filter(move |((of, _), _)| *of == def).map(|(_, operator)| *operator)
    }
}

fn element_sort(sort: &Sort) -> Sort {
    match sort {
        Sort::Set(element) => element.as_ref().clone(),
        Sort::Bool
        | Sort::Int
        | Sort::Str
        | Sort::Uninterpreted(_)
        | Sort::Function(..)
        | Sort::Tuple(_)
        | Sort::Record(_) => sort.clone(),
    }
}

fn set_of(element: Sort) -> Sort {
    Sort::Set(Arc::new(element))
}

/// An operand of a written `<=>`, as a formula rather than a value.
///
/// `Iff` also represents `=` on Booleans, which assigns a variable or gives it a type. `x <=> FALSE` must do
/// neither, because it may hold for an `x` that is not a Boolean. So a variable, or a part of one, is wrapped
/// in a double negation.
fn as_formula(operand: Expr) -> Expr {
    use ExprKind as K;
    if !matches!(operand.kind, K::Variable(..) | K::Local(_) | K::Index(..) | K::Field(..) | K::Component(..))
    {
        return operand;
    }
    let negate = |inner: Expr| {
        let span = inner.span;
        Expr::new(K::Not(inner), Sort::Bool, span)
    };
    negate(negate(operand))
}
