//! Builds the flow graph of a module's formulas.
//!
//! A *place* is a node of the flow graph: an expression, variable, field or other holder of values. Its
//! *kinds* are the sort constructors of those values (number, set, record, ...). An *instance* is one copy of
//! a definition, for particular arguments. A *fact* is an assumption or a theorem. *Emission* is the later
//! walk that builds the typed tree.
//!
//! Invariants: the walk visits the same nodes as emission, in the same order. The place of an expression
//! that builds a value of one kind, and the target of a [`Relation::Use`], are never part of a kind and never
//! the target of a flow, so they keep that one kind.

#![allow(clippy::wildcard_enum_match_arm, reason = "`build` names every form, and passes groups of them on")]

use std::collections::{BTreeMap, BTreeSet};

use indexmap::IndexMap;

use super::graph::{Edge, Graph, Kind, Place, Records, Relation};
use crate::check::errors::SortError;
use crate::check::infer::{InstanceId, MAX_INSTANCES, is_choose_outside};
use crate::ids::{Id, IdVec};
use crate::resolved::{Binder, DefId, Expr, ExprKind, Level, Module, Name, Outline};
use crate::source::Span;
use crate::stack::with_stack_growth;
use crate::typed::{BuiltinSet, Quantifier, TemporalOp, Time};

/// The result of one walk over a body; see [`crate::check::infer::Instance`].
#[derive(Clone, Debug, Default)]
pub(super) struct Body {
    pub(super) params: Vec<Place>,
    pub(super) places: Vec<Place>,
    pub(super) calls: Vec<Option<InstanceId>>,
    /// By position in `places`, the span of an expression and the places that its value is converted to.
    pub(super) conversions: BTreeMap<usize, (Span, Vec<Place>)>,
    /// The recursive definition being walked, and the place of its result.
    recursion: Option<(DefId, Place)>,
}

impl Body {
    /// The place of the expression at a position, after its conversions.
    fn converted(&self, position: usize) -> Place {
        let last = self.conversions.get(&position).and_then(|(_, places)| places.last());
        last.copied().unwrap_or(self.places[position])
    }
}

/// The part of a fact that a formula belongs to. It decides whether `x = e` gives `x` a value or tests it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Context {
    /// An assumption or a constant premise, which describes constants.
    Assumption,
    /// A theorem, outside its premises.
    Conclusion,
    /// A premise of a theorem, which describes variables.
    Premise,
    /// An action, a negated formula or a term.
    Other,
}

/// The contexts in which a formula can give an operand its value.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Assignable {
    Never,
    InAssumptions,
    InPremises,
    Always,
}

/// An expression, or the value of a bound variable or parameter.
#[derive(Clone, Copy, Debug)]
struct Operand {
    place: Place,
    assignable: Assignable,
    /// For a parameter, the argument, at which a misuse is reported.
    argument: Option<Span>,
}

/// `DOMAIN function`, where the operand may be a function or a record.
#[derive(Clone, Copy, Debug)]
pub(super) struct Domain {
    pub(super) operand: Place,
    /// The operand as the one kind that is chosen.
    pub(super) chosen: Place,
    pub(super) keys: Place,
}

/// The two sides of `=`, or the element and the members in `\in`.
#[derive(Clone, Copy, Debug)]
pub(super) struct Comparison {
    pub(super) sides: [Place; 2],
    pub(super) span: Span,
}

/// The operands that determine an instance of a definition.
type InstanceKey = (DefId, Context, Vec<(Place, Assignable)>);

/// The flow graph under construction, and the constraints that it does not express.
#[derive(Clone)]
pub(super) struct Walk<'a> {
    pub(super) module: &'a Module,
    pub(super) graph: Graph,
    /// The places of the arguments and of the value of each constant.
    pub(super) constants: Vec<(Vec<Place>, Place)>,
    pub(super) variables: Vec<Place>,
    pub(super) bodies: IdVec<InstanceId, Body>,
    pub(super) domains: Vec<Domain>,
    /// The operands of `DOMAIN` and of `EXCEPT` on a field.
    pub(super) observed: Vec<Place>,
    /// The arguments of each `<<>>`.
    pub(super) empty_domains: Vec<Place>,
    /// The variable of each tuple pattern.
    pub(super) patterns: Vec<(Place, Span)>,
    /// The variables without a domain that the conclusion of a theorem quantifies over.
    pub(super) arbitrary: Vec<Place>,
    pub(super) comparisons: Vec<Comparison>,
    /// Each field that is read, with the place of its record.
    pub(super) accesses: Vec<(Name, Place)>,
    pub(super) errors: Vec<SortError>,
    shared: IndexMap<InstanceKey, InstanceId>,
    locals: Vec<Option<Operand>>,
    current: Body,
    context: Context,
    boolean: Place,
    number: Place,
    string: Place,
}

impl<'a> Walk<'a> {
    /// A graph with the module's constants and variables. `span` is any span of the module.
    pub(super) fn new(module: &'a Module, span: Span) -> Self {
        let mut graph = Graph::default();
        let [boolean, number, string] =
            [Kind::Bool, Kind::Int, Kind::Str].map(|kind| graph.place_of(kind, span));
        let mut constants = Vec::new();
        for (id, constant) in module.constants.iter_enumerated() {
            let span = constant.name.span;
            let args = (0..constant.arity).map(|_| graph.place(span)).collect();
            constants.push((args, outlined(&mut graph, module.outlines.get(&id), span)));
        }
        Self {
            module,
            constants,
            variables: module.variables.iter().map(|variable| graph.place(variable.span)).collect(),
            graph,
            bodies: IdVec::new(),
            domains: Vec::new(),
            observed: Vec::new(),
            empty_domains: Vec::new(),
            patterns: Vec::new(),
            arbitrary: Vec::new(),
            comparisons: Vec::new(),
            accesses: Vec::new(),
            errors: Vec::new(),
            shared: IndexMap::new(),
            locals: vec![None; module.locals.len()],
            current: Body::default(),
            context: Context::Other,
            boolean,
            number,
            string,
        }
    }

    /// Walks the statement of a fact.
    pub(super) fn statement(&mut self, statement: &Expr, context: Context) -> InstanceId {
        self.context = context;
        self.formula(statement);
        self.bodies.push(std::mem::take(&mut self.current))
    }

    /// Walks a definition without parameters.
    pub(super) fn definition(&mut self, def: DefId, context: Context) -> Option<InstanceId> {
        self.context = context;
        self.instance(def, &[], self.module.defs[def].span)
    }

    fn within<R>(&mut self, context: Context, walk: impl FnOnce(&mut Self) -> R) -> R {
        let outer = std::mem::replace(&mut self.context, context);
        let result = walk(self);
        self.context = outer;
        result
    }

    // ---- operands ----

    /// Walks an expression, and returns the place of its value.
    fn value(&mut self, expr: &Expr) -> Place {
        let position = self.current.places.len();
        self.current.places.push(self.boolean);
        let context = match (expr.level, self.context) {
            (Level::Action, _) => Context::Other,
            (Level::Constant, Context::Premise) => Context::Assumption,
            (_, context) => context,
        };
        self.current.places[position] = self.within(context, |walk| walk.build(expr, position));
        self.current.converted(position)
    }

    fn operand(&mut self, expr: &Expr) -> Operand {
        let place = self.within(Context::Other, |walk| walk.value(expr));
        let assignable = match expr.kind {
            ExprKind::Local(local, _) => match self.locals[local.index()] {
                Some(bound) => return bound,
                None => Assignable::Never,
            },
            ExprKind::Variable(_, Time::Next) => Assignable::Always,
            ExprKind::Variable(_, Time::Now) => Assignable::InPremises,
            ExprKind::Constant(id, _) if !self.module.outlines.contains_key(&id) => Assignable::InAssumptions,
            _ => Assignable::Never,
        };
        Operand { place, assignable, argument: None }
    }

    fn is_assigned(&self, operand: Operand) -> bool {
        match operand.assignable {
            Assignable::Never => false,
            Assignable::InAssumptions => self.context == Context::Assumption,
            // A formula about a parameter has constant level, although the argument may be a variable.
            Assignable::InPremises => matches!(self.context, Context::Premise | Context::Assumption),
            Assignable::Always => true,
        }
    }

    /// Converts the value of the expression at `position` to a place.
    fn convert(&mut self, position: usize, span: Span, place: Place) {
        self.current.conversions.entry(position).or_insert((span, Vec::new())).1.push(place);
    }

    fn connect(&mut self, source: Place, relation: Relation, target: Place, span: Span) {
        if source != target {
            self.graph.connect(Edge { source, target, relation, span });
        }
    }

    /// Walks an expression, and relates its value to a place. The arms of an `IF` are related one by one.
    fn relate(&mut self, expr: &Expr, relation: Relation, target: Place) {
        if let ExprKind::If(condition, then, otherwise) = &expr.kind {
            self.current.places.push(target);
            self.within(Context::Other, |walk| walk.formula(condition));
            self.relate(then, relation, target);
            self.relate(otherwise, relation, target);
            return;
        }
        let position = self.current.places.len();
        let source = self.value(expr);
        if source != target {
            let argument = match expr.kind {
                ExprKind::Local(local, _) => self.locals[local.index()].and_then(|bound| bound.argument),
                _ => None,
            };
            self.connect(source, relation, target, argument.unwrap_or(expr.span));
            self.convert(position, expr.span, target);
        }
    }

    fn formula(&mut self, expr: &Expr) {
        self.relate(expr, Relation::Use, self.boolean);
    }

    fn integer(&mut self, expr: &Expr) {
        self.within(Context::Other, |walk| walk.relate(expr, Relation::Use, walk.number));
    }

    /// Walks an expression that is used as a value of one kind, and returns the place of that value.
    fn used_as(&mut self, expr: &Expr, kind: Kind) -> Place {
        let place = self.graph.place_of(kind, expr.span);
        self.within(Context::Other, |walk| walk.relate(expr, Relation::Use, place));
        place
    }

    fn flow(&mut self, expr: &Expr, target: Place) {
        self.within(Context::Other, |walk| walk.relate(expr, Relation::Flow, target));
    }

    /// Walks an expression that becomes part of another value, and returns the place of that part.
    fn part(&mut self, expr: &Expr) -> Place {
        let place = self.graph.place(expr.span);
        self.flow(expr, place);
        place
    }

    /// Walks a set, and returns the place of its elements.
    fn elements(&mut self, set: &Expr) -> Place {
        let elements = self.graph.place(set.span);
        self.used_as(set, Kind::Set(elements));
        elements
    }

    /// Converts the set at `position`, which has these elements, to a set of the values of `target`.
    fn widen(&mut self, position: usize, span: Span, elements: Place, target: Place) {
        self.connect(elements, Relation::Flow, target, span);
        let widened = self.set_of(target, span);
        self.convert(position, span, widened);
    }

    /// Walks a set whose elements flow to `target`, and returns the place of its own elements.
    fn elements_into(&mut self, set: &Expr, target: Place) -> Place {
        let position = self.current.places.len();
        let elements = self.elements(set);
        self.widen(position, set.span, elements, target);
        elements
    }

    /// Walks a set whose elements become parts of other values, and returns the place of those parts.
    fn element_parts(&mut self, set: &Expr) -> Place {
        let place = self.graph.place(set.span);
        self.elements_into(set, place);
        place
    }

    fn set_of(&mut self, elements: Place, span: Span) -> Place {
        self.graph.place_of(Kind::Set(elements), span)
    }

    /// The place of the set at `position`, whose members are all of one kind although others may join them.
    fn set_of_kind(&mut self, kind: Kind, position: usize, span: Span) -> Place {
        let (elements, widened) = (self.graph.place_of(kind, span), self.graph.place(span));
        self.widen(position, span, elements, widened);
        self.set_of(elements, span)
    }

    fn sequence_of(&mut self, elements: Place, span: Span) -> Kind {
        Kind::Function(self.graph.place_of(Kind::Int, span), elements)
    }

    /// Walks the domains, then binds the variables. If `is_part`, they become parts of the resulting value.
    fn binders(&mut self, binders: &[Binder], is_part: bool) -> Vec<Place> {
        let places: Vec<Place> = binders.iter().map(|binder| self.domain(binder, is_part)).collect();
        for (binder, place) in binders.iter().zip(&places) {
            let is_free = binder.domain.is_none() && binder.arity.is_none();
            self.bind(binder, *place, if is_free { Assignable::Always } else { Assignable::Never });
        }
        places
    }

    fn bind(&mut self, binder: &Binder, place: Place, assignable: Assignable) {
        self.locals[binder.local.index()] = Some(Operand { place, assignable, argument: None });
        self.current.places.push(place);
    }

    fn domain(&mut self, binder: &Binder, is_part: bool) -> Place {
        let span = self.module.locals[binder.local].span;
        let Some(arity) = binder.arity else {
            return match &binder.domain {
                Some(domain) if is_part => self.element_parts(domain),
                Some(domain) => self.elements(domain),
                None => self.graph.place(span),
            };
        };
        let parts = (0..arity).map(|_| self.graph.place(span)).collect();
        let tuple = self.graph.place_of(Kind::Tuple(parts), span);
        self.patterns.push((tuple, span));
        if let Some(domain) = &binder.domain {
            let position = self.current.places.len();
            let (elements, tuples) = (self.elements(domain), self.set_of(tuple, span));
            self.connect(elements, Relation::Use, tuple, domain.span);
            self.convert(position, domain.span, tuples);
        }
        tuple
    }

    // ---- expressions ----

    /// Walks the operands of the expression at `position`, and returns its place before conversions.
    fn build(&mut self, expr: &Expr, position: usize) -> Place {
        use ExprKind as K;
        let span = expr.span;
        match &expr.kind {
            K::Error | K::Unsupported(_) => self.graph.place(span),
            K::Str(_) => self.string,
            K::Local(local, _) => {
                self.locals[local.index()].map_or_else(|| self.graph.place(span), |bound| bound.place)
            }
            K::Variable(id, _) => self.variables[id.index()],
            K::Constant(id, args) => {
                let (params, result) = self.constants[id.index()].clone();
                args.iter().zip(params).for_each(|(arg, param)| self.flow(arg, param));
                result
            }
            K::Apply(def, args, _) => self.apply(*def, args, span),
            K::If(condition, then, otherwise) => {
                let place = self.graph.place(span);
                self.within(Context::Other, |walk| walk.formula(condition));
                self.relate(then, Relation::Flow, place);
                self.relate(otherwise, Relation::Flow, place);
                place
            }
            K::Choose(binder, body) => {
                let place = if is_choose_outside(binder, body) && binder.arity.is_none() {
                    let atom = self.graph.place_of(Kind::Atom, span);
                    self.bind(binder, atom, Assignable::Never);
                    atom
                } else {
                    self.binders(std::slice::from_ref(binder), false)[0]
                };
                self.within(Context::Other, |walk| walk.formula(body));
                place
            }
            K::Int(_) | K::Arithmetic(..) | K::Negate(_) => {
                expr.kind.for_each_child(|operand| self.integer(operand));
                self.number
            }
            K::Cardinality(set) => {
                self.elements(set);
                self.number
            }
            K::Len(sequence) => {
                let elements = self.graph.place(span);
                let kind = self.sequence_of(elements, span);
                self.used_as(sequence, kind);
                self.number
            }
            K::Bool(_)
            | K::Not(_)
            | K::And(_)
            | K::Or(_)
            | K::Implies(..)
            | K::Iff(..)
            | K::Equal(..)
            | K::Quantifier(..)
            | K::In(..)
            | K::SubsetEq(..)
            | K::IsFinite(_)
            | K::Compare(..)
            | K::Unchanged(_)
            | K::ActionBox(..)
            | K::Always(_)
            | K::Temporal(..) => {
                self.formula_operands(expr);
                self.boolean
            }
            K::Builtin(_)
            | K::SetEnum(_)
            | K::SetFilter(..)
            | K::SetMap(..)
            | K::Union(..)
            | K::Intersect(..)
            | K::Minus(..)
            | K::Powerset(_)
            | K::BigUnion(_)
            | K::Range(..)
            | K::RecordSet(_)
            | K::FunctionSet(..)
            | K::Product(_)
            | K::Domain(_)
            | K::SequenceSet(_) => self.within(Context::Other, |walk| walk.set(expr, position)),
            K::Record(_)
            | K::Field(..)
            | K::FieldUpdate(..)
            | K::Tuple(_)
            | K::Component(..)
            | K::Function(..)
            | K::Index(..)
            | K::Except(..) => self.mapping(expr),
        }
    }

    fn formula_operands(&mut self, expr: &Expr) {
        use ExprKind as K;
        match &expr.kind {
            K::Not(inner) => self.within(Context::Other, |walk| walk.formula(inner)),
            K::Implies(premise, conclusion) => {
                let is_theorem = self.context == Context::Conclusion;
                let context = if is_theorem { Context::Premise } else { Context::Other };
                self.within(context, |walk| walk.formula(premise));
                self.formula(conclusion);
            }
            K::Quantifier(quantifier, binders, body) => {
                let places = self.binders(binders, false);
                if *quantifier == Quantifier::Forall && self.context == Context::Conclusion {
                    let unbounded = binders
                        .iter()
                        .zip(places)
                        .filter(|(it, _)| it.domain.is_none() && it.arity.is_none());
                    self.arbitrary.extend(unbounded.map(|(_, place)| place));
                }
                self.formula(body);
            }
            K::Equal(left, right) => self.equation(left, right, expr.span),
            K::In(element, set) => {
                let position = self.current.places.len();
                let operand = self.operand(element);
                let common = self.common_place(operand, position, element.span);
                let members = self.elements_into(set, common);
                self.comparisons.push(Comparison { sides: [operand.place, members], span: expr.span });
            }
            K::SubsetEq(part, whole) => {
                let is_described =
                    matches!(part.kind, K::Constant(..)) && self.context == Context::Assumption;
                let common = if is_described { self.elements(part) } else { self.element_parts(part) };
                self.elements_into(whole, common);
            }
            K::IsFinite(set) => {
                self.elements(set);
            }
            K::Compare(..) => expr.kind.for_each_child(|operand| self.integer(operand)),
            K::Unchanged(subscript) => {
                self.operand(subscript);
            }
            K::ActionBox(action, subscript) => {
                self.formula(action);
                self.operand(subscript);
            }
            K::Temporal(
                TemporalOp::WeakFair | TemporalOp::StrongFair | TemporalOp::AngleAction,
                operands,
            ) => {
                operands.iter().take(1).for_each(|action| self.formula(action));
                for subscript in operands.iter().skip(1) {
                    self.operand(subscript);
                }
            }
            kind => kind.for_each_child(|operand| self.formula(operand)),
        }
    }

    /// The place at which the operand at `position` is compared: its own, if the formula gives it a value.
    fn common_place(&mut self, operand: Operand, position: usize, span: Span) -> Place {
        if self.is_assigned(operand) {
            return operand.place;
        }
        let common = self.graph.place(span);
        self.connect(operand.place, Relation::Flow, common, span);
        self.convert(position, span, common);
        common
    }

    fn equation(&mut self, left: &Expr, right: &Expr, span: Span) {
        let mut sides = [left, right].map(|side| (self.current.places.len(), side.span, self.operand(side)));
        if !self.is_assigned(sides[0].2) {
            sides.swap(0, 1);
        }
        let [(position, at, operand), (other_position, other_at, other)] = sides;
        let common = self.common_place(operand, position, at);
        self.connect(other.place, Relation::Flow, common, other_at);
        self.convert(other_position, other_at, common);
        let mut sides = [operand.place, other.place];
        sides.rotate_left(usize::from(other_position < position));
        self.comparisons.push(Comparison { sides, span });
    }

    fn set(&mut self, expr: &Expr, position: usize) -> Place {
        use ExprKind as K;
        let span = expr.span;
        let kind = match &expr.kind {
            K::Builtin(BuiltinSet::Boolean) => Kind::Bool,
            K::Builtin(BuiltinSet::String) => Kind::Str,
            K::Builtin(BuiltinSet::Nat | BuiltinSet::Int) | K::Range(..) => {
                expr.kind.for_each_child(|bound| self.integer(bound));
                Kind::Int
            }
            K::Powerset(set) => Kind::Set(self.element_parts(set)),
            K::RecordSet(fields) => self.records(fields, Self::element_parts),
            K::FunctionSet(from, to) => Kind::Function(self.element_parts(from), self.element_parts(to)),
            K::Product(sets) => Kind::Tuple(sets.iter().map(|set| self.element_parts(set)).collect()),
            K::SequenceSet(set) => {
                let elements = self.element_parts(set);
                self.sequence_of(elements, span)
            }
            _ => {
                let elements = self.members(expr);
                return self.set_of(elements, span);
            }
        };
        self.set_of_kind(kind, position, span)
    }

    /// The place of the members of a set that takes them from its operands.
    fn members(&mut self, expr: &Expr) -> Place {
        use ExprKind as K;
        let members = self.graph.place(expr.span);
        match &expr.kind {
            K::SetEnum(items) => items.iter().for_each(|item| self.flow(item, members)),
            K::SetFilter(binder, body) => {
                let member = self.binders(std::slice::from_ref(binder), true)[0];
                self.formula(body);
                return member;
            }
            K::SetMap(binders, body) => {
                self.binders(binders, false);
                self.flow(body, members);
            }
            K::BigUnion(sets) => {
                let position = self.current.places.len();
                let (elements, set) = (self.elements(sets), self.set_of(members, sets.span));
                self.connect(elements, Relation::Use, set, sets.span);
                let all = self.set_of(set, sets.span);
                self.convert(position, sets.span, all);
            }
            K::Domain(function) => {
                let position = self.current.places.len();
                let (operand, chosen) = (self.operand(function).place, self.graph.place(function.span));
                self.convert(position, function.span, chosen);
                self.observed.extend([operand, chosen]);
                self.domains.push(Domain { operand, chosen, keys: members });
            }
            kind => kind.for_each_child(|set| {
                self.elements_into(set, members);
            }),
        }
        members
    }

    fn records(&mut self, fields: &[(Name, Expr)], part: fn(&mut Self, &Expr) -> Place) -> Kind {
        written_records(fields.iter().map(|(name, value)| (name.clone(), part(self, value))).collect())
    }

    /// Builds, applies or updates a record, a tuple or a function.
    fn mapping(&mut self, expr: &Expr) -> Place {
        use ExprKind as K;
        let span = expr.span;
        let kind = match &expr.kind {
            K::Record(fields) => self.records(fields, Self::part),
            K::Tuple(items) if items.is_empty() => {
                let (from, to) = (self.graph.place(span), self.graph.place(span));
                self.empty_domains.push(from);
                Kind::Function(from, to)
            }
            K::Tuple(items) => Kind::Tuple(items.iter().map(|item| self.part(item)).collect()),
            K::Function(binder, body) => {
                Kind::Function(self.binders(std::slice::from_ref(binder), true)[0], self.part(body))
            }
            K::Component(tuple, index, arity) => {
                let parts: Vec<Place> = (0..*arity).map(|_| self.graph.place(span)).collect();
                let part = parts[*index];
                self.used_as(tuple, Kind::Tuple(parts));
                return part;
            }
            K::Field(record, name) => {
                let (record, field) = self.select_field(record, name);
                self.accesses.push((name.clone(), record));
                return field;
            }
            K::FieldUpdate(record, name, value) => {
                let (record, field) = self.select_field(record, name);
                self.observed.push(record);
                self.flow(value, field);
                return record;
            }
            K::Index(function, argument) => return self.select(function, argument).1,
            K::Except(function, argument, value) => {
                let (function, result) = self.select(function, argument);
                self.flow(value, result);
                return function;
            }
            _ => unreachable!("`build` passes only these forms"),
        };
        self.graph.place_of(kind, span)
    }

    /// The places of a record and of one of its fields.
    fn select_field(&mut self, record: &Expr, name: &Name) -> (Place, Place) {
        let field = self.graph.place(name.span);
        let fields = IndexMap::from([(name.text.clone(), (name.clone(), field))]);
        (self.used_as(record, Kind::Record(Records { fields, shapes: BTreeSet::new() })), field)
    }

    /// The places of a function and of its value at an argument.
    fn select(&mut self, function: &Expr, argument: &Expr) -> (Place, Place) {
        let result = self.graph.place(argument.span);
        if let ExprKind::Int(index) = argument.kind {
            let function = self.used_as(function, Kind::Indexed(BTreeMap::from([(index, result)])));
            self.integer(argument);
            return (function, result);
        }
        let from = self.graph.place(argument.span);
        let function = self.used_as(function, Kind::Function(from, result));
        self.within(Context::Other, |walk| walk.relate(argument, Relation::Key, from));
        (function, result)
    }

    // ---- definitions ----

    fn apply(&mut self, def: DefId, args: &[Expr], span: Span) -> Place {
        let call = self.current.calls.len();
        self.current.calls.push(None);
        if let Some((_, result)) = self.current.recursion.filter(|(recursive, _)| *recursive == def) {
            args.iter().zip(self.current.params.clone()).for_each(|(arg, param)| self.flow(arg, param));
            return result;
        }
        let is_recursive = self.module.defs[def].recursive;
        let argument = |arg: &Expr| {
            // The recursive calls may pass values of further kinds.
            let operand = if is_recursive {
                Operand { place: self.part(arg), assignable: Assignable::Never, argument: None }
            } else {
                self.operand(arg)
            };
            Operand { argument: operand.argument.or(Some(arg.span)), ..operand }
        };
        let args: Vec<Operand> = args.iter().map(argument).collect();
        let Some(id) = self.instance(def, &args, span) else { return self.graph.place(span) };
        self.current.calls[call] = Some(id);
        self.bodies[id].converted(0)
    }

    /// The instance of a definition for these arguments; `None` if there are too many instances.
    fn instance(&mut self, def: DefId, args: &[Operand], span: Span) -> Option<InstanceId> {
        let definition = &self.module.defs[def];
        let key = (def, self.context, args.iter().map(|arg| (arg.place, arg.assignable)).collect());
        if let Some(id) = self.shared.get(&key) {
            return Some(*id);
        }
        if self.bodies.len() >= MAX_INSTANCES {
            if self.errors.is_empty() {
                self.errors.push(SortError::TooManyInstances { at: span });
            }
            return None;
        }
        for (param, arg) in definition.params.iter().zip(args) {
            self.locals[param.index()] = Some(*arg);
        }
        let body = Body { params: args.iter().map(|arg| arg.place).collect(), ..Body::default() };
        let outer = std::mem::replace(&mut self.current, body);
        with_stack_growth(|| {
            if definition.recursive {
                let result = self.graph.place(definition.span);
                self.current.recursion = Some((def, result));
                self.flow(&definition.body, result);
            } else {
                self.value(&definition.body);
            }
        });
        let id = self.bodies.push(std::mem::replace(&mut self.current, outer));
        // Each use of a literal such as `{}` has its own kinds.
        if !args.is_empty() || !is_literal(&definition.body) {
            self.shared.insert(key, id);
        }
        Some(id)
    }
}

/// Whether an expression is constant, and neither calls a definition nor chooses.
fn is_literal(expr: &Expr) -> bool {
    let mut is_all = !matches!(expr.kind, ExprKind::Apply(..) | ExprKind::Choose(..));
    expr.kind.for_each_child(|child| is_all = is_all && is_literal(child));
    is_all && expr.level == Level::Constant
}

fn written_records(fields: Vec<(Name, Place)>) -> Kind {
    let shapes = BTreeSet::from([fields.iter().map(|(name, _)| name.text.clone()).collect()]);
    let fields = fields.into_iter().map(|field| (field.0.text.clone(), field)).collect();
    Kind::Record(Records { fields, shapes })
}

/// A new place with the kinds of some values of the TLC configuration, given by their structure.
fn outlined<'o>(graph: &mut Graph, outlines: impl IntoIterator<Item = &'o Outline>, span: Span) -> Place {
    let place = graph.place(span);
    for outline in outlines {
        let mut part = |outline: &Outline| outlined(graph, vec![outline], span);
        let kind = match outline {
            Outline::Atom => Kind::Atom,
            Outline::Bool => Kind::Bool,
            Outline::Int => Kind::Int,
            Outline::Str => Kind::Str,
            Outline::Tuple(parts) => Kind::Tuple(parts.iter().map(part).collect()),
            Outline::Record(fields) => written_records(
                fields.iter().map(|(text, value)| (Name { text: text.clone(), span }, part(value))).collect(),
            ),
            Outline::Set(members) => Kind::Set(outlined(graph, members, span)),
            Outline::Function(from, to) => {
                Kind::Function(outlined(graph, from, span), outlined(graph, to, span))
            }
        };
        let kind = graph.new_kind(kind);
        graph.add(place, kind);
    }
    place
}
