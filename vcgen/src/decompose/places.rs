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

use super::facts::is_constant;
use super::specification::Specification;
use crate::action::{Branch, branches};
use crate::alpha::Alike;
use crate::expr;
use crate::program::Program;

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
enum Place {
    /// The bottom element: no value has been seen.
    Nothing,
    Anything,
    Naturals,
    Integers,
    /// The union of some constant sets and some listed elements.
    Of {
        sets: Vec<Alike>,
        listed: Vec<Alike>,
    },
    /// Sets whose elements have the given abstract value.
    Sets(Box<Place>),
    /// Functions with the given domain and range.
    Functions(Alike, Box<Place>),
    Sequences(Box<Place>),
    Tuples(Vec<Place>),
    /// Records, with the abstract values of the fields for each shape (set of field names).
    Records(RecordId, BTreeMap<usize, Vec<Place>>),
}

impl Place {
    fn listed(value: &Expr) -> Self {
        Self::Of { sets: Vec::new(), listed: vec![Alike(value.clone())] }
    }

    fn in_set(set: &Expr) -> Self {
        Self::Of { sets: vec![Alike(set.clone())], listed: Vec::new() }
    }

    fn join(self, other: Self) -> Self {
        let both = |own: Vec<Self>, others: Vec<Self>| -> Vec<Self> {
            own.into_iter().zip(others).map(|(own, other)| own.join(other)).collect()
        };
        match (self, other) {
            (Self::Nothing, other) | (other, Self::Nothing) => other,
            (own, other) if own == other => own,
            (Self::Naturals | Self::Integers, Self::Naturals | Self::Integers) => Self::Integers,
            (own @ (Self::Naturals | Self::Integers), other @ Self::Of { .. })
            | (other @ Self::Of { .. }, own @ (Self::Naturals | Self::Integers)) => {
                if own == Self::Naturals && other.is_natural() { own } else { Self::Integers }
            }
            (Self::Of { sets, listed }, Self::Of { sets: new_sets, listed: new }) => {
                let sets = merged(sets, new_sets);
                let listed = merged(listed, new);
                if sets.len() > MAX_SETS || listed.len() > MAX_LISTED {
                    return Self::Anything;
                }
                Self::Of { sets, listed }
            }
            (Self::Sets(own), Self::Sets(other)) => Self::Sets(own.join(*other).into()),
            (Self::Functions(domain, own), Self::Functions(other_domain, other))
                if domain == other_domain =>
            {
                Self::Functions(domain, own.join(*other).into())
            }
            (Self::Sequences(own), Self::Sequences(other)) => Self::Sequences(own.join(*other).into()),
            (Self::Tuples(own), Self::Tuples(others)) => Self::Tuples(both(own, others)),
            (Self::Records(id, mut own), Self::Records(other_id, others)) if id == other_id => {
                for (shape, fields) in others {
                    let joined = match own.remove(&shape) {
                        Some(known) => both(known, fields),
                        None => fields,
                    };
                    own.insert(shape, joined);
                }
                Self::Records(id, own)
            }
            _ => Self::Anything,
        }
    }

    /// Whether all values are certainly natural numbers.
    fn is_natural(&self) -> bool {
        let is_number = |value: &Alike| matches!(value.0.kind, ExprKind::Int(number) if number >= 0);
        let is_set = |set: &Alike| match &set.0.kind {
            ExprKind::Builtin(BuiltinSet::Nat) => true,
            ExprKind::Range(from, _) => is_number(&Alike(from.clone())),
            _ => false,
        };
        match self {
            Self::Naturals => true,
            Self::Of { sets, listed } => sets.iter().all(is_set) && listed.iter().all(is_number),
            _ => false,
        }
    }
}

fn merged(mut own: Vec<Alike>, new: Vec<Alike>) -> Vec<Alike> {
    for item in new {
        if !own.contains(&item) {
            own.push(item);
        }
    }
    own
}

/// Evaluates the expressions of one branch of an action to abstract values.
struct Reader<'p> {
    program: &'p Program,
    variables: &'p BTreeMap<VariableId, Place>,
    /// The abstract values of the parameters and bound variables.
    names: BTreeMap<LocalId, Place>,
}

impl Reader<'_> {
    fn is_rigid(&self, e: &Expr) -> bool {
        is_constant(self.program, e) && expr::free_locals(e).is_empty()
    }

    fn with_names<T>(&mut self, binders: &[Binder], depth: usize, work: impl FnOnce(&mut Self) -> T) -> T {
        for binder in binders {
            let place = match &binder.domain {
                Some(domain) => self.elements(domain, depth),
                None => Place::Anything,
            };
            self.names.insert(binder.local, place);
        }
        work(self)
    }

    /// Computes the abstract value of an expression.
    fn value(&mut self, e: &Expr, depth: usize) -> Place {
        use ExprKind as K;
        if depth > MAX_DEPTH {
            return Place::Anything;
        }
        let next = depth + 1;
        match &e.kind {
            K::Bool(_) => Place::in_set(&builtin(BuiltinSet::Boolean, &Sort::Bool, e.span)),
            _ if e.sort == Sort::Bool => Place::in_set(&builtin(BuiltinSet::Boolean, &Sort::Bool, e.span)),
            K::Int(_) | K::Str(_) | K::Constant(_) if !matches!(e.sort, Sort::Set(_)) => Place::listed(e),
            K::Local(id) => self.names.get(id).cloned().unwrap_or(Place::Anything),
            K::Variable(id, Time::Now) => self.variables.get(id).cloned().unwrap_or(Place::Anything),
            K::If(_, then, otherwise) => self.value(then, next).join(self.value(otherwise, next)),
            K::Apply(operator, args, time)
                if !self.program.is_recursive(*operator) && !matches!(e.sort, Sort::Set(_)) =>
            {
                let inner = self.value(&self.program.unfold(*operator, args, *time), next);
                // A constant definition that cannot be analyzed, such as `None == CHOOSE v : v \notin Value`,
                // is listed by name.
                let is_open = matches!(inner, Place::Anything | Place::Nothing);
                if is_open && self.is_rigid(e) { Place::listed(e) } else { inner }
            }
            K::Choose(binder, body) => self.chosen(binder, body, next),
            K::Len(_) | K::Cardinality(_) => Place::Naturals,
            K::Arithmetic(op, left, right) => {
                let grows = matches!(op, Arithmetic::Add | Arithmetic::Multiply);
                let is_natural =
                    grows && self.value(left, next).is_natural() && self.value(right, next).is_natural();
                if is_natural { Place::Naturals } else { Place::Integers }
            }
            K::Negate(_) => Place::Integers,
            K::Tuple(items) => Place::Tuples(items.iter().map(|item| self.value(item, next)).collect()),
            K::Component(of, position) => match self.value(of, next) {
                Place::Tuples(parts) => parts.get(*position).cloned().unwrap_or(Place::Anything),
                Place::Nothing => Place::Nothing,
                _ => Place::Anything,
            },
            K::Record(id, shape, items) => {
                let fields = items.iter().map(|item| self.value(item, next)).collect();
                Place::Records(*id, BTreeMap::from([(*shape, fields)]))
            }
            K::Field(of, field) => match self.value(of, next) {
                Place::Records(id, shapes) => self.fields(id, &shapes, *field),
                Place::Nothing => Place::Nothing,
                _ => Place::Anything,
            },
            K::FieldUpdate(of, field, value) => {
                let (id, mut shapes) = match self.value(of, next) {
                    Place::Records(id, shapes) => (id, shapes),
                    Place::Nothing => return Place::Nothing,
                    _ => return Place::Anything,
                };
                let new = self.value(value, next);
                for (shape, fields) in &mut shapes {
                    let position = self.position(id, *shape, *field);
                    if let Some(own) = position.and_then(|position| fields.get_mut(position)) {
                        *own = new.clone();
                    }
                }
                Place::Records(id, shapes)
            }
            K::Sequence(items) => {
                let items = items.iter().map(|item| self.value(item, next));
                Place::Sequences(items.fold(Place::Nothing, Place::join).into())
            }
            K::Function(binder, body) => {
                let Some(domain) = &binder.domain else { return Place::Anything };
                let binders = std::slice::from_ref(binder);
                let values = self.with_names(binders, next, |own| own.value(body, next)).into();
                match &domain.kind {
                    _ if self.is_rigid(domain) => Place::Functions(Alike(domain.clone()), values),
                    K::Range(from, _) if matches!(from.kind, K::Int(1)) => Place::Sequences(values),
                    _ => Place::Anything,
                }
            }
            K::Index(of, _) => match self.value(of, next) {
                Place::Functions(_, values) | Place::Sequences(values) => *values,
                Place::Nothing => Place::Nothing,
                _ => Place::Anything,
            },
            K::Except(of, _, value) => {
                let new = self.value(value, next);
                match self.value(of, next) {
                    Place::Functions(domain, values) => Place::Functions(domain, values.join(new).into()),
                    Place::Sequences(values) => Place::Sequences(values.join(new).into()),
                    Place::Nothing => Place::Nothing,
                    _ => Place::Anything,
                }
            }
            _ if matches!(e.sort, Sort::Set(_)) => Place::Sets(self.elements(e, next).into()),
            _ => Place::Anything,
        }
    }

    /// Computes the abstract value of the elements of a set.
    fn elements(&mut self, set: &Expr, depth: usize) -> Place {
        use ExprKind as K;
        if depth > MAX_DEPTH {
            return Place::Anything;
        }
        let next = depth + 1;
        match &set.kind {
            K::SetEnum(items) => {
                let items = items.iter().map(|item| self.value(item, next));
                items.fold(Place::Nothing, Place::join)
            }
            K::Union(left, right) | K::If(_, left, right) => {
                self.elements(left, next).join(self.elements(right, next))
            }
            K::Intersect(left, _) | K::Minus(left, _) => self.elements(left, next),
            K::SetFilter(binder, _) => match &binder.domain {
                Some(domain) => self.elements(domain, next),
                None => Place::Anything,
            },
            K::SetMap(image, binders) => self.with_names(binders, next, |own| own.value(image, next)),
            K::Powerset(of) => Place::Sets(self.elements(of, next).into()),
            K::BigUnion(of) => match self.elements(of, next) {
                Place::Sets(inner) => *inner,
                Place::Nothing => Place::Nothing,
                _ => Place::Anything,
            },
            K::RecordSet(id, shape, sets) => {
                let fields = sets.iter().map(|set| self.elements(set, next)).collect();
                Place::Records(*id, BTreeMap::from([(*shape, fields)]))
            }
            K::FunctionSet(domain, range) if self.is_rigid(domain) => {
                Place::Functions(Alike(domain.clone()), self.elements(range, next).into())
            }
            K::SequenceSet(of) => Place::Sequences(self.elements(of, next).into()),
            K::Product(sets) => Place::Tuples(sets.iter().map(|set| self.elements(set, next)).collect()),
            K::Builtin(BuiltinSet::Nat) => Place::Naturals,
            K::Builtin(BuiltinSet::Int) => Place::Integers,
            K::Domain(of) => match self.value(of, next) {
                Place::Functions(domain, _) => Place::in_set(&domain.0),
                Place::Sequences(_) => Place::Naturals,
                Place::Nothing => Place::Nothing,
                _ => Place::Anything,
            },
            K::Apply(operator, args, time) if !self.program.is_recursive(*operator) => {
                // Keep a structured result. Otherwise the name of a constant set is more informative than its
                // definition.
                let inner = self.elements(&self.program.unfold(*operator, args, *time), next);
                match inner {
                    Place::Of { .. } if self.is_rigid(set) => Place::in_set(set),
                    inner => inner,
                }
            }
            _ if self.is_rigid(set) => Place::in_set(set),
            K::Range(from, _) => {
                if self.value(from, next).is_natural() {
                    Place::Naturals
                } else {
                    Place::Integers
                }
            }
            K::Local(_) | K::Variable(..) | K::Index(..) | K::Field(..) | K::Component(..) => {
                match self.value(set, next) {
                    Place::Sets(inner) => *inner,
                    Place::Nothing => Place::Nothing,
                    _ => Place::Anything,
                }
            }
            _ => Place::Anything,
        }
    }

    /// Computes the abstract value of a `CHOOSE` from its domain, or from a conjunct `x \in S` of its body.
    fn chosen(&mut self, binder: &Binder, body: &Expr, depth: usize) -> Place {
        let is_own = |element: &Expr| matches!(element.kind, ExprKind::Local(id) if id == binder.local);
        let said = expr::conjuncts(body).into_iter().find_map(|part| match &part.kind {
            ExprKind::In(element, set) if is_own(element) => Some(set.clone()),
            _ => None,
        });
        match binder.domain.as_ref().or(said.as_ref()) {
            Some(set) => self.elements(set, depth),
            // Typically the value of a `CASE` without a true guard, which is not meant to be reached.
            None => Place::Nothing,
        }
    }

    fn position(&self, record: RecordId, shape: usize, field: usize) -> Option<usize> {
        let shape = self.program.module.sorts.records[record].shapes.get(shape)?;
        shape.iter().position(|own| *own == field)
    }

    /// Joins the abstract values of a field over all record shapes that have it.
    fn fields(&self, record: RecordId, shapes: &BTreeMap<usize, Vec<Place>>, field: usize) -> Place {
        let own = shapes
            .iter()
            .filter_map(|(shape, fields)| fields.get(self.position(record, *shape, field)?).cloned());
        own.fold(Place::Nothing, Place::join)
    }

    /// Converts an abstract value to a TLA+ set expression; `None` if it contains the top element.
    fn set(&self, place: &Place, element: &Sort, span: Span) -> Option<Expr> {
        let make = |kind| Expr::new(kind, Sort::Set(Arc::new(element.clone())), span);
        match (place, element) {
            (Place::Nothing, _) => Some(make(ExprKind::SetEnum(Vec::new()))),
            (Place::Naturals, _) => Some(builtin(BuiltinSet::Nat, element, span)),
            (Place::Integers, _) => Some(builtin(BuiltinSet::Int, element, span)),
            (Place::Of { sets, listed }, _) => {
                let listed = listed.iter().map(|value| value.0.clone()).collect::<Vec<_>>();
                let listed = (!listed.is_empty()).then(|| make(ExprKind::SetEnum(listed)));
                let all = sets.iter().map(|set| set.0.clone()).chain(listed);
                all.reduce(|others, own| make(ExprKind::Union(others, own)))
            }
            (Place::Sets(inner), Sort::Set(of)) => Some(make(ExprKind::Powerset(self.set(inner, of, span)?))),
            (Place::Functions(domain, values), Sort::Function(_, to)) => {
                Some(make(ExprKind::FunctionSet(domain.0.clone(), self.set(values, to, span)?)))
            }
            (Place::Sequences(values), Sort::Function(_, to)) => {
                Some(make(ExprKind::SequenceSet(self.set(values, to, span)?)))
            }
            (Place::Tuples(parts), Sort::Tuple(sorts)) => {
                let sets = parts.iter().zip(sorts.iter()).map(|(part, sort)| self.set(part, sort, span));
                Some(make(ExprKind::Product(sets.collect::<Option<_>>()?)))
            }
            (Place::Records(id, shapes), Sort::Record(_)) => {
                let record = &self.program.module.sorts.records[*id];
                let set = |(shape, fields): (&usize, &Vec<Place>)| {
                    let sorts = record.shapes[*shape].iter().map(|field| &record.fields[*field].sort);
                    let sets = fields.iter().zip(sorts).map(|(own, sort)| self.set(own, sort, span));
                    Some(make(ExprKind::RecordSet(*id, *shape, sets.collect::<Option<_>>()?)))
                };
                let all: Vec<Expr> = shapes.iter().map(set).collect::<Option<_>>()?;
                all.into_iter().reduce(|others, own| make(ExprKind::Union(others, own)))
            }
            _ => None,
        }
    }
}

fn builtin(set: BuiltinSet, element: &Sort, span: Span) -> Expr {
    Expr::new(ExprKind::Builtin(set), Sort::Set(Arc::new(element.clone())), span)
}

/// Computes the abstract value of each variable after a branch.
fn after(
    program: &Program,
    known: &BTreeMap<VariableId, Place>,
    branch: &Branch,
) -> BTreeMap<VariableId, Place> {
    let mut reader = Reader { program, variables: known, names: BTreeMap::new() };
    for guard in &branch.guards {
        if let ExprKind::In(element, set) = &guard.kind
            && let ExprKind::Local(id) = element.kind
            && !reader.names.contains_key(&id)
        {
            let place = reader.elements(set, 0);
            reader.names.insert(id, place);
        }
    }
    let mut found = BTreeMap::new();
    for id in program.module.variables.ids() {
        let place = match branch.next.get(&id) {
            Some(value) => reader.value(value, 0),
            // `x' \in S` is represented as a guard, not as a next value.
            None => branch
                .guards
                .iter()
                .find_map(|guard| match &guard.kind {
                    ExprKind::In(element, set)
                        if matches!(element.kind, ExprKind::Variable(own, Time::Next) if own == id) =>
                    {
                        Some(reader.elements(set, 0))
                    }
                    _ => None,
                })
                .unwrap_or(Place::Anything),
        };
        found.insert(id, place);
    }
    found
}

/// Returns a candidate `x \in S` or `x \subseteq S` for each variable `x` whose values could be bounded.
pub(super) fn places(program: &Program, specification: &Specification) -> Vec<(VariableId, Expr)> {
    let Some(span) = specification.init.first().map(|state| state.span) else { return Vec::new() };
    let init = expr::prime(program, &expr::and(specification.init.iter().cloned(), span));
    let starts = branches(program, &init);
    let steps: Vec<Branch> =
        specification.next.iter().take(1).flat_map(|(action, _)| branches(program, action)).collect();
    let mut known: BTreeMap<VariableId, Place> =
        program.module.variables.ids().map(|id| (id, Place::Nothing)).collect();
    for round in 0.. {
        let mut new = known.clone();
        for branch in starts.iter().chain(&steps) {
            for (id, place) in after(program, &known, branch) {
                let own = new.remove(&id).unwrap_or(Place::Nothing);
                new.insert(id, own.join(place));
            }
        }
        if new == known {
            break;
        }
        if round >= MAX_ROUNDS {
            for (id, place) in &mut new {
                if known.get(id) != Some(place) {
                    *place = Place::Anything;
                }
            }
        }
        known = new;
    }
    let reader = Reader { program, variables: &known, names: BTreeMap::new() };
    let formula = |(id, place): (&VariableId, &Place)| {
        let symbol = &program.module.variables[*id];
        let own = Expr::new(ExprKind::Variable(*id, Time::Now), symbol.sort.clone(), symbol.span);
        let set = reader.set(place, &symbol.sort, symbol.span)?;
        let lies = match &set.kind {
            ExprKind::Powerset(whole) => ExprKind::SubsetEq(own, whole.clone()),
            _ => ExprKind::In(own, set),
        };
        Some((*id, expr::formula(lies, symbol.span)))
    };
    known.iter().filter_map(formula).collect()
}
