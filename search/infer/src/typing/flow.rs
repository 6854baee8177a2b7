//! Infers candidate type invariants, such as `msgs \subseteq [type : {"ack"}, from : Node]`, by abstract
//! interpretation of the initial predicate and the next-state action.
//!
//! The abstract value of each variable is joined over all branches until a fixed point is reached. An
//! unsupported expression evaluates to the top element, and no candidate is produced for a variable whose
//! abstract value contains it.
//!
//! The analysis need not be sound: its results are only candidates, and are proved before they are used.

use std::collections::BTreeMap;
use std::sync::Arc;

use lang::sort::{RecordId, Sort};
use lang::source::Span;
use lang::typed::{Arithmetic, Binder, BuiltinSet, Expr, ExprKind, LocalId, Time, VariableId};
use vcgen::action::{Branch, branches};
use vcgen::alpha::AlphaEquivalent;
use vcgen::decompose::{Subject, is_constant};
use vcgen::expr;
use vcgen::program::Program;

/// The number of iterations after which a variable that still changes is widened to the top element.
const MAX_ROUNDS: usize = 8;
/// The maximum depth to which nested expressions are evaluated.
const MAX_DEPTH: usize = 8;
/// The maximum numbers of sets and of listed elements in a union. A larger union is widened to the top
/// element.
const MAX_SETS: usize = 4;
const MAX_LISTED: usize = 24;

/// An abstract value: an approximation of the set of values that an expression may have.
#[derive(Clone, Debug, PartialEq)]
enum AbstractValue {
    /// The bottom element: no value has been seen.
    Bottom,
    Top,
    Naturals,
    Integers,
    /// The union of some constant sets and some listed elements.
    Union {
        sets: Vec<AlphaEquivalent>,
        listed: Vec<AlphaEquivalent>,
    },
    /// Sets whose elements have the given abstract value.
    Sets(Box<AbstractValue>),
    /// Functions with the given domain and range.
    Functions(AlphaEquivalent, Box<AbstractValue>),
    Sequences(Box<AbstractValue>),
    Tuples(Vec<AbstractValue>),
    /// Records, with the abstract values of the fields for each shape (set of field names).
    Records(RecordId, BTreeMap<usize, Vec<AbstractValue>>),
}

impl AbstractValue {
    fn listed(value: &Expr) -> Self {
        Self::Union { sets: Vec::new(), listed: vec![AlphaEquivalent(value.clone())] }
    }

    fn in_set(set: &Expr) -> Self {
        Self::Union { sets: vec![AlphaEquivalent(set.clone())], listed: Vec::new() }
    }

    fn join(self, other: Self) -> Self {
        let both = |left: Vec<Self>, others: Vec<Self>| -> Vec<Self> {
            left.into_iter().zip(others).map(|(left, other)| left.join(other)).collect()
        };
        match (self, other) {
            (Self::Bottom, other) | (other, Self::Bottom) => other,
            (left, other) if left == other => left,
            (Self::Naturals | Self::Integers, Self::Naturals | Self::Integers) => Self::Integers,
            (left @ (Self::Naturals | Self::Integers), other @ Self::Union { .. })
            | (other @ Self::Union { .. }, left @ (Self::Naturals | Self::Integers)) => {
                if left == Self::Naturals && other.is_natural() { left } else { Self::Integers }
            }
            (Self::Union { sets, listed }, Self::Union { sets: new_sets, listed: new }) => {
                let sets = merge_distinct(sets, new_sets);
                let listed = merge_distinct(listed, new);
                if sets.len() > MAX_SETS || listed.len() > MAX_LISTED {
                    return Self::Top;
                }
                Self::Union { sets, listed }
            }
            (Self::Sets(left), Self::Sets(other)) => Self::Sets(left.join(*other).into()),
            (Self::Functions(domain, left), Self::Functions(other_domain, other))
                if domain == other_domain =>
            {
                Self::Functions(domain, left.join(*other).into())
            }
            (Self::Sequences(left), Self::Sequences(other)) => Self::Sequences(left.join(*other).into()),
            (Self::Tuples(left), Self::Tuples(others)) => Self::Tuples(both(left, others)),
            (Self::Records(id, mut left), Self::Records(other_id, others)) if id == other_id => {
                for (shape, fields) in others {
                    let joined = match left.remove(&shape) {
                        Some(known) => both(known, fields),
                        None => fields,
                    };
                    left.insert(shape, joined);
                }
                Self::Records(id, left)
            }
            _ => Self::Top,
        }
    }

    /// Whether all values are certainly natural numbers.
    fn is_natural(&self) -> bool {
        let is_number =
            |value: &AlphaEquivalent| matches!(value.0.kind, ExprKind::Int(number) if number >= 0);
        let is_set = |set: &AlphaEquivalent| match &set.0.kind {
            ExprKind::Builtin(BuiltinSet::Nat) => true,
            ExprKind::Range(from, _) => is_number(&AlphaEquivalent(from.clone())),
            _ => false,
        };
        match self {
            Self::Naturals => true,
            Self::Union { sets, listed } => sets.iter().all(is_set) && listed.iter().all(is_number),
            _ => false,
        }
    }
}

fn merge_distinct(mut items: Vec<AlphaEquivalent>, new: Vec<AlphaEquivalent>) -> Vec<AlphaEquivalent> {
    for item in new {
        if !items.contains(&item) {
            items.push(item);
        }
    }
    items
}

/// Evaluates the expressions of one branch of an action to abstract values.
struct AbstractEvaluator<'p> {
    program: &'p Program,
    variables: &'p BTreeMap<VariableId, AbstractValue>,
    /// The abstract values of the parameters and bound variables.
    locals: BTreeMap<LocalId, AbstractValue>,
}

impl AbstractEvaluator<'_> {
    fn is_closed_constant(&self, e: &Expr) -> bool {
        is_constant(self.program, e) && expr::free_locals(e).is_empty()
    }

    fn with_binders<T>(&mut self, binders: &[Binder], depth: usize, work: impl FnOnce(&mut Self) -> T) -> T {
        for binder in binders {
            let abstract_value = match &binder.domain {
                Some(domain) => self.evaluate_elements(domain, depth),
                None => AbstractValue::Top,
            };
            self.locals.insert(binder.local, abstract_value);
        }
        work(self)
    }

    /// Computes the abstract value of an expression.
    fn evaluate(&mut self, e: &Expr, depth: usize) -> AbstractValue {
        use ExprKind as K;
        if depth > MAX_DEPTH {
            return AbstractValue::Top;
        }
        let next = depth + usize::from(e.as_conversion(&self.program.module.sorts).is_none());
        match &e.kind {
            K::Bool(_) => AbstractValue::in_set(&builtin(BuiltinSet::Boolean, &Sort::Bool, e.span)),
            _ if e.sort == Sort::Bool => {
                AbstractValue::in_set(&builtin(BuiltinSet::Boolean, &Sort::Bool, e.span))
            }
            K::Int(_) | K::Str(_) | K::Constant(_) if !matches!(e.sort, Sort::Set(_)) => {
                AbstractValue::listed(e)
            }
            K::Local(id) => self.locals.get(id).cloned().unwrap_or(AbstractValue::Top),
            K::Variable(id, Time::Now) => self.variables.get(id).cloned().unwrap_or(AbstractValue::Top),
            K::If(_, then, otherwise) => self.evaluate(then, next).join(self.evaluate(otherwise, next)),
            K::Apply(operator, args, time)
                if !self.program.is_recursive(*operator) && !matches!(e.sort, Sort::Set(_)) =>
            {
                let inner = self.evaluate(&self.program.unfold(*operator, args, *time), next);
                // A constant definition that cannot be analyzed, such as `None == CHOOSE v : v \notin Value`,
                // is listed by name.
                let is_open = matches!(inner, AbstractValue::Top | AbstractValue::Bottom);
                if is_open && self.is_closed_constant(e) { AbstractValue::listed(e) } else { inner }
            }
            K::Choose(binder, body) => self.evaluate_choose(binder, body, next),
            K::Len(_) | K::Cardinality(_) => AbstractValue::Naturals,
            K::Arithmetic(op, left, right) => {
                let grows = matches!(op, Arithmetic::Add | Arithmetic::Multiply);
                let is_natural = grows
                    && self.evaluate(left, next).is_natural()
                    && self.evaluate(right, next).is_natural();
                if is_natural { AbstractValue::Naturals } else { AbstractValue::Integers }
            }
            K::Negate(_) => AbstractValue::Integers,
            K::Tuple(items) => {
                AbstractValue::Tuples(items.iter().map(|item| self.evaluate(item, next)).collect())
            }
            K::Component(of, position) => match self.evaluate(of, next) {
                AbstractValue::Tuples(parts) => parts.get(*position).cloned().unwrap_or(AbstractValue::Top),
                AbstractValue::Bottom => AbstractValue::Bottom,
                _ => AbstractValue::Top,
            },
            K::Record(id, shape, items) => {
                let fields = items.iter().map(|item| self.evaluate(item, next)).collect();
                AbstractValue::Records(*id, BTreeMap::from([(*shape, fields)]))
            }
            K::Field(of, field) => match self.evaluate(of, next) {
                AbstractValue::Records(id, shapes) => self.join_field(id, &shapes, *field),
                AbstractValue::Bottom => AbstractValue::Bottom,
                _ => AbstractValue::Top,
            },
            K::FieldUpdate(of, field, value) => {
                let (id, mut shapes) = match self.evaluate(of, next) {
                    AbstractValue::Records(id, shapes) => (id, shapes),
                    AbstractValue::Bottom => return AbstractValue::Bottom,
                    _ => return AbstractValue::Top,
                };
                let new = self.evaluate(value, next);
                for (shape, fields) in &mut shapes {
                    let position = self.field_position(id, *shape, *field);
                    if let Some(current) = position.and_then(|position| fields.get_mut(position)) {
                        *current = new.clone();
                    }
                }
                AbstractValue::Records(id, shapes)
            }
            K::Sequence(items) => {
                let items = items.iter().map(|item| self.evaluate(item, next));
                AbstractValue::Sequences(items.fold(AbstractValue::Bottom, AbstractValue::join).into())
            }
            K::Function(binder, body) => {
                let Some(domain) = &binder.domain else { return AbstractValue::Top };
                let binders = std::slice::from_ref(binder);
                let values = self.with_binders(binders, next, |current| current.evaluate(body, next)).into();
                match &domain.kind {
                    _ if self.is_closed_constant(domain) => {
                        AbstractValue::Functions(AlphaEquivalent(domain.clone()), values)
                    }
                    K::Range(from, _) if matches!(from.kind, K::Int(1)) => AbstractValue::Sequences(values),
                    _ => AbstractValue::Top,
                }
            }
            K::Index(of, _) => match self.evaluate(of, next) {
                AbstractValue::Functions(_, values) | AbstractValue::Sequences(values) => *values,
                AbstractValue::Bottom => AbstractValue::Bottom,
                _ => AbstractValue::Top,
            },
            K::Except(of, _, value) => {
                let new = self.evaluate(value, next);
                match self.evaluate(of, next) {
                    AbstractValue::Functions(domain, values) => {
                        AbstractValue::Functions(domain, values.join(new).into())
                    }
                    AbstractValue::Sequences(values) => AbstractValue::Sequences(values.join(new).into()),
                    AbstractValue::Bottom => AbstractValue::Bottom,
                    _ => AbstractValue::Top,
                }
            }
            _ if matches!(e.sort, Sort::Set(_)) => {
                AbstractValue::Sets(self.evaluate_elements(e, next).into())
            }
            _ => AbstractValue::Top,
        }
    }

    /// Computes the abstract value of the elements of a set.
    fn evaluate_elements(&mut self, set: &Expr, depth: usize) -> AbstractValue {
        use ExprKind as K;
        if depth > MAX_DEPTH {
            return AbstractValue::Top;
        }
        let next = depth + usize::from(set.as_conversion(&self.program.module.sorts).is_none());
        match &set.kind {
            K::SetEnum(items) => {
                let items = items.iter().map(|item| self.evaluate(item, next));
                items.fold(AbstractValue::Bottom, AbstractValue::join)
            }
            K::Union(left, right) | K::If(_, left, right) => {
                self.evaluate_elements(left, next).join(self.evaluate_elements(right, next))
            }
            K::Intersect(left, _) | K::Minus(left, _) => self.evaluate_elements(left, next),
            K::SetFilter(binder, _) => match &binder.domain {
                Some(domain) => self.evaluate_elements(domain, next),
                None => AbstractValue::Top,
            },
            K::SetMap(image, binders) => {
                self.with_binders(binders, next, |evaluator| evaluator.evaluate(image, next))
            }
            K::Powerset(of) => AbstractValue::Sets(self.evaluate_elements(of, next).into()),
            K::BigUnion(of) => match self.evaluate_elements(of, next) {
                AbstractValue::Sets(inner) => *inner,
                AbstractValue::Bottom => AbstractValue::Bottom,
                _ => AbstractValue::Top,
            },
            K::RecordSet(id, shape, sets) => {
                let fields = sets.iter().map(|set| self.evaluate_elements(set, next)).collect();
                AbstractValue::Records(*id, BTreeMap::from([(*shape, fields)]))
            }
            K::FunctionSet(domain, range) if self.is_closed_constant(domain) => AbstractValue::Functions(
                AlphaEquivalent(domain.clone()),
                self.evaluate_elements(range, next).into(),
            ),
            K::SequenceSet(of) => AbstractValue::Sequences(self.evaluate_elements(of, next).into()),
            K::Product(sets) => {
                AbstractValue::Tuples(sets.iter().map(|set| self.evaluate_elements(set, next)).collect())
            }
            K::Builtin(BuiltinSet::Nat) => AbstractValue::Naturals,
            K::Builtin(BuiltinSet::Int) => AbstractValue::Integers,
            K::Domain(of) => match self.evaluate(of, next) {
                AbstractValue::Functions(domain, _) => AbstractValue::in_set(&domain.0),
                AbstractValue::Sequences(_) => AbstractValue::Naturals,
                AbstractValue::Bottom => AbstractValue::Bottom,
                _ => AbstractValue::Top,
            },
            K::Apply(operator, args, time) if !self.program.is_recursive(*operator) => {
                // Keep a structured result. Otherwise the name of a constant set is more informative than its
                // definition.
                let inner = self.evaluate_elements(&self.program.unfold(*operator, args, *time), next);
                match inner {
                    AbstractValue::Union { .. } if self.is_closed_constant(set) => AbstractValue::in_set(set),
                    inner => inner,
                }
            }
            _ if self.is_closed_constant(set) => AbstractValue::in_set(set),
            K::Range(from, _) => {
                if self.evaluate(from, next).is_natural() {
                    AbstractValue::Naturals
                } else {
                    AbstractValue::Integers
                }
            }
            K::Local(_) | K::Variable(..) | K::Index(..) | K::Field(..) | K::Component(..) => {
                match self.evaluate(set, next) {
                    AbstractValue::Sets(inner) => *inner,
                    AbstractValue::Bottom => AbstractValue::Bottom,
                    _ => AbstractValue::Top,
                }
            }
            _ => AbstractValue::Top,
        }
    }

    /// Computes the abstract value of a `CHOOSE` from its domain, or from a conjunct `x \in S` of its body.
    fn evaluate_choose(&mut self, binder: &Binder, body: &Expr, depth: usize) -> AbstractValue {
        let is_bound_variable =
            |element: &Expr| matches!(element.kind, ExprKind::Local(id) if id == binder.local);
        let stated_set = expr::conjuncts(body).into_iter().find_map(|part| match &part.kind {
            ExprKind::In(element, set) if is_bound_variable(element) => Some(set.clone()),
            _ => None,
        });
        match binder.domain.as_ref().or(stated_set.as_ref()) {
            Some(set) => self.evaluate_elements(set, depth),
            // Typically the value of a `CASE` without a true guard, which is not meant to be reached.
            None => AbstractValue::Bottom,
        }
    }

    fn field_position(&self, record: RecordId, shape: usize, field: usize) -> Option<usize> {
        let shape = self.program.module.sorts.records[record].shapes.get(shape)?;
        shape.iter().position(|candidate| *candidate == field)
    }

    /// Joins the abstract values of a field over all record shapes that have it.
    fn join_field(
        &self,
        record: RecordId,
        shapes: &BTreeMap<usize, Vec<AbstractValue>>,
        field: usize,
    ) -> AbstractValue {
        let values = shapes
            .iter()
            .filter_map(|(shape, fields)| fields.get(self.field_position(record, *shape, field)?).cloned());
        values.fold(AbstractValue::Bottom, AbstractValue::join)
    }

    /// Converts an abstract value to a TLA+ set expression; `None` if it contains the top element.
    fn to_set_expr(&self, abstract_value: &AbstractValue, element: &Sort, span: Span) -> Option<Expr> {
        let make = |kind| Expr::new(kind, Sort::Set(Arc::new(element.clone())), span);
        match (abstract_value, element) {
            (AbstractValue::Bottom, _) => Some(make(ExprKind::SetEnum(Vec::new()))),
            (AbstractValue::Naturals, _) => Some(builtin(BuiltinSet::Nat, element, span)),
            (AbstractValue::Integers, _) => Some(builtin(BuiltinSet::Int, element, span)),
            (AbstractValue::Union { sets, listed }, _) => {
                let listed = listed.iter().map(|value| value.0.clone()).collect::<Vec<_>>();
                let listed = (!listed.is_empty()).then(|| make(ExprKind::SetEnum(listed)));
                let all = sets.iter().map(|set| set.0.clone()).chain(listed);
                all.reduce(|others, component| make(ExprKind::Union(others, component)))
            }
            (AbstractValue::Sets(inner), Sort::Set(of)) => {
                Some(make(ExprKind::Powerset(self.to_set_expr(inner, of, span)?)))
            }
            (AbstractValue::Functions(domain, values), Sort::Function(_, to)) => {
                Some(make(ExprKind::FunctionSet(domain.0.clone(), self.to_set_expr(values, to, span)?)))
            }
            (AbstractValue::Sequences(values), Sort::Function(_, to)) => {
                Some(make(ExprKind::SequenceSet(self.to_set_expr(values, to, span)?)))
            }
            (AbstractValue::Tuples(parts), Sort::Tuple(sorts)) => {
                let sets =
                    parts.iter().zip(sorts.iter()).map(|(part, sort)| self.to_set_expr(part, sort, span));
                Some(make(ExprKind::Product(sets.collect::<Option<_>>()?)))
            }
            (AbstractValue::Records(id, shapes), Sort::Record(_)) => {
                let record = &self.program.module.sorts.records[*id];
                let set = |(shape, fields): (&usize, &Vec<AbstractValue>)| {
                    let sorts = record.shapes[*shape].iter().map(|field| &record.fields[*field].sort);
                    let sets = fields
                        .iter()
                        .zip(sorts)
                        .map(|(component, sort)| self.to_set_expr(component, sort, span));
                    Some(make(ExprKind::RecordSet(*id, *shape, sets.collect::<Option<_>>()?)))
                };
                let all: Vec<Expr> = shapes.iter().map(set).collect::<Option<_>>()?;
                all.into_iter().reduce(|others, component| make(ExprKind::Union(others, component)))
            }
            _ => None,
        }
    }
}

fn builtin(set: BuiltinSet, element: &Sort, span: Span) -> Expr {
    Expr::new(ExprKind::Builtin(set), Sort::Set(Arc::new(element.clone())), span)
}

/// Computes the abstract value of each variable after a branch.
fn values_after(
    program: &Program,
    known: &BTreeMap<VariableId, AbstractValue>,
    branch: &Branch,
) -> BTreeMap<VariableId, AbstractValue> {
    let mut evaluator = AbstractEvaluator { program, variables: known, locals: BTreeMap::new() };
    for guard in &branch.guards {
        if let ExprKind::In(element, set) = &guard.kind
            && let ExprKind::Local(id) = element.kind
            && !evaluator.locals.contains_key(&id)
        {
            let abstract_value = evaluator.evaluate_elements(set, 0);
            evaluator.locals.insert(id, abstract_value);
        }
    }
    let mut found = BTreeMap::new();
    for id in program.module.variables.ids() {
        let abstract_value = match branch.next.get(&id) {
            Some(value) => evaluator.evaluate(value, 0),
            // `x' \in S` is represented as a guard, not as a next value.
            None => branch
                .guards
                .iter()
                .find_map(|guard| match &guard.kind {
                    ExprKind::In(element, set)
                        if matches!(element.kind, ExprKind::Variable(variable, Time::Next) if variable == id) =>
                    {
                        Some(evaluator.evaluate_elements(set, 0))
                    }
                    _ => None,
                })
                .unwrap_or(AbstractValue::Top),
        };
        found.insert(id, abstract_value);
    }
    found
}

/// Returns a candidate `x \in S` or `x \subseteq S` for each variable `x` whose values could be bounded.
pub(super) fn infer_type_invariants(program: &Program, specification: &Subject) -> Vec<(VariableId, Expr)> {
    let Some(span) = specification.init.first().map(|state| state.span) else { return Vec::new() };
    let init = expr::prime(program, &expr::and(specification.init.iter().cloned(), span));
    let starts = branches(program, &init);
    let steps: Vec<Branch> =
        specification.next.iter().take(1).flat_map(|(action, _)| branches(program, action)).collect();
    let mut known: BTreeMap<VariableId, AbstractValue> =
        program.module.variables.ids().map(|id| (id, AbstractValue::Bottom)).collect();
    for round in 0.. {
        let mut new = known.clone();
        for branch in starts.iter().chain(&steps) {
            for (id, abstract_value) in values_after(program, &known, branch) {
                let current = new.remove(&id).unwrap_or(AbstractValue::Bottom);
                new.insert(id, current.join(abstract_value));
            }
        }
        if new == known {
            break;
        }
        if round >= MAX_ROUNDS {
            for (id, abstract_value) in &mut new {
                if known.get(id) != Some(abstract_value) {
                    *abstract_value = AbstractValue::Top;
                }
            }
        }
        known = new;
    }
    let evaluator = AbstractEvaluator { program, variables: &known, locals: BTreeMap::new() };
    let formula = |(id, abstract_value): (&VariableId, &AbstractValue)| {
        let symbol = &program.module.variables[*id];
        let current = Expr::new(ExprKind::Variable(*id, Time::Now), symbol.sort.clone(), symbol.span);
        let set = evaluator.to_set_expr(abstract_value, &symbol.sort, symbol.span)?;
        let membership = match &set.kind {
            ExprKind::Powerset(whole) => ExprKind::SubsetEq(current, whole.clone()),
            _ => ExprKind::In(current, set),
        };
        Some((*id, expr::formula(membership, symbol.span)))
    };
    known.iter().filter_map(formula).collect()
}
