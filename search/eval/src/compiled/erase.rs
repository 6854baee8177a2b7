//! Converts a typed module back to the untyped tree that the model checker compiles, and replaces its
//! constants with the values of a finite instance.

use std::collections::{BTreeMap, BTreeSet};

use checker::{Behavior, Named, Value as Plain};
use lang::ids::{Id, IdVec};
use lang::resolved::{self, Def, DefId, Expr, ExprKind as R, Level, LocalId, Name};
use lang::sort::{RecordId, Sort};
use lang::source::Span;
use lang::typed::{self, BuiltinSet, ConstantId, ExprKind as T, TemporalOp, Time};

use super::convert::field_name;
use super::{Converter, Extras};
use crate::evaluate::{Bounds, Evaluator, Moment};
use crate::instance::Constant;
use crate::search::SearchTask;
use crate::search::symmetry::Symmetry;
use crate::value::{InfiniteSet, Value};

struct Eraser<'a> {
    typed: &'a typed::Module,
    evaluator: Evaluator<'a>,
    converter: &'a Converter<'a>,
    /// The constant for each model value.
    model_values: BTreeMap<String, ConstantId>,
    defs: IdVec<DefId, Def>,
}

/// The module and the task without sorts. Whatever has no finite counterpart becomes an expression that
/// fails.
pub(super) fn erase(
    task: SearchTask<'_>,
    Extras { step_formulas, cell }: Extras<'_>,
    symmetry: &Symmetry,
    converter: &Converter<'_>,
) -> (resolved::Module, checker::Task) {
    let (typed, (init, next)) = (task.steps.module(), task.steps.formulas());
    let name = |text: &str, span| Name { text: text.to_owned(), span };
    let constants: IdVec<ConstantId, _> = converter
        .model_values()
        .iter()
        .map(|text| resolved::Constant { name: name(text, init.span), arity: 0 })
        .collect();
    let mut eraser = Eraser {
        typed,
        evaluator: Evaluator::new(typed, task.instance, Bounds::Strict),
        converter,
        model_values: constants
            .iter_enumerated()
            .map(|(id, constant)| (constant.name.text.clone(), id))
            .collect(),
        defs: IdVec::new(),
    };
    for operator in &typed.operators {
        let params: Vec<LocalId> = operator.params.iter().map(|param| local(*param)).collect();
        eraser.defs.push(Def {
            name: operator.name.clone(),
            owner: None,
            primed: vec![false; params.len()],
            unused: vec![false; params.len()],
            params,
            body: eraser.expr(&operator.body),
            recursive: operator.recursive,
            builtin: None,
            span: operator.span,
        });
    }
    let elements: Vec<Value> = task
        .instance
        .sizes
        .iter_enumerated()
        .flat_map(|(sort, size)| (0..*size).map(move |at| Value::Element(sort, at)))
        .collect();
    // One permutation for each first moved element and its image: transversals of a stabilizer chain generate
    // the group.
    let mut first_moves = BTreeSet::new();
    let generators = symmetry.permutations().iter().filter(|permutation| {
        let mut moves = elements.iter().map(|element| (element, permutation.permute(element)));
        first_moves.insert(moves.find(|(element, image)| *element != image))
    });
    let permutations = generators.map(|permutation| {
        Value::function(elements.iter().map(|element| (element.clone(), permutation.permute(element))))
    });
    let constant = |(symbol, value): (&typed::Symbol, &Constant)| match value {
        Constant::Value(Value::Element(..)) | Constant::Operator { .. } => None,
        Constant::Value(value) => {
            Some(Named { name: symbol.name.clone(), formula: eraser.value(value, symbol.span) })
        }
    };
    let task = checker::Task {
        behavior: Some(Behavior { init: eraser.expr(init), next: eraser.expr(next) }),
        invariants: task
            .predicates
            .iter()
            .map(|it| Named { name: it.name.clone(), formula: eraser.expr(&it.formula) })
            .collect(),
        action_properties: step_formulas
            .iter()
            .map(|it| Named { name: String::new(), formula: eraser.expr(it) })
            .collect(),
        cell: cell.map(|it| eraser.expr(it)),
        constants: typed.constants.iter().zip(&task.instance.constants).filter_map(constant).collect(),
        symmetry: (symmetry.permutations().len() > 1)
            .then(|| eraser.value(&Value::set(permutations), init.span)),
        ..checker::Task::default()
    };
    let module = resolved::Module {
        name: typed.name.clone(),
        model_values: constants.ids().collect(),
        constants,
        variables: typed.variables.iter().map(|symbol| name(&symbol.name, symbol.span)).collect(),
        defs: eraser.defs,
        // The last is the bound variable of function literals.
        locals: typed
            .locals
            .iter()
            .map(|symbol| name(&symbol.name, symbol.span))
            .chain([name("_", init.span)])
            .collect(),
        facts: Vec::new(),
        inherited: Vec::new(),
        proofs: resolved::proofs::WrittenProofs::default(),
        outlines: BTreeMap::new(),
        declared_constants: BTreeSet::new(),
        names: BTreeMap::new(),
        guessing: BTreeMap::new(),
    };
    (module, task)
}

fn local(id: typed::LocalId) -> LocalId {
    LocalId::from_index(id.index())
}

impl Eraser<'_> {
    fn value(&self, value: &Value, span: Span) -> Expr {
        let kind = match value {
            Value::Infinite(InfiniteSet::Nat) => R::Builtin(BuiltinSet::Nat),
            Value::Infinite(InfiniteSet::Int) => R::Builtin(BuiltinSet::Int),
            Value::Infinite(InfiniteSet::Str) => R::Builtin(BuiltinSet::String),
            Value::Families(_) | Value::Sparse(_) => R::Error,
            Value::Bool(_)
            | Value::Int(_)
            | Value::Str(_)
            | Value::Element(..)
            | Value::Set(_)
            | Value::Function(_)
            | Value::Tuple(_)
            | Value::Record(..) => {
                return self.literal(&self.converter.plain(value), span);
            }
        };
        Expr::new(kind, Level::Constant, span)
    }

    fn literal(&self, value: &Plain, span: Span) -> Expr {
        let constant = |kind| Expr::new(kind, Level::Constant, span);
        constant(match value {
            Plain::Bool(truth) => R::Bool(*truth),
            Plain::Int(number) => R::Int((*number).into()),
            Plain::Str(text) => R::Str(text.as_str().into()),
            Plain::Model(name) => {
                self.model_values.get(name).map_or(R::Error, |id| R::Constant(*id, Vec::new()))
            }
            Plain::Set(items) => R::SetEnum(items.iter().map(|item| self.literal(item, span)).collect()),
            Plain::Function(pairs) => {
                // `[x \in keys |-> FALSE]`, updated at each key. The body does not read the bound variable.
                let keys =
                    constant(R::SetEnum(pairs.iter().map(|(key, _)| self.literal(key, span)).collect()));
                let binder = resolved::Binder {
                    local: LocalId::from_index(self.typed.locals.len()),
                    domain: Some(keys),
                    arity: None,
                };
                let update = |function, (key, value): &(Plain, Plain)| {
                    R::Except(constant(function), self.literal(key, span), self.literal(value, span))
                };
                pairs.iter().fold(R::Function(binder, constant(R::Bool(false))), update)
            }
            Plain::Symbolic(_) => R::Error,
        })
    }

    fn fields(&self, record: RecordId, shape: usize, items: &[typed::Expr]) -> Vec<(Name, Expr)> {
        let record = &self.typed.sorts.records[record];
        let name =
            |field: &usize, item: &typed::Expr| Name { text: field_name(record, *field), span: item.span };
        record.shapes[shape]
            .iter()
            .zip(items)
            .map(|(field, item)| (name(field, item), self.expr(item)))
            .collect()
    }

    fn field(&self, record: &typed::Expr, position: usize) -> Name {
        let Sort::Record(id) = record.sort else { unreachable!("only a record has fields") };
        Name { text: field_name(&self.typed.sorts.records[id], position), span: record.span }
    }

    fn expr(&self, expr: &typed::Expr) -> Expr {
        let e = |expr: &typed::Expr| self.expr(expr);
        let all = |items: &[typed::Expr]| items.iter().map(e).collect();
        let binder = |it: &typed::Binder| resolved::Binder {
            local: local(it.local),
            domain: it.domain.as_ref().map(e),
            arity: None,
        };
        let binders = |binders: &[typed::Binder]| binders.iter().map(binder).collect();
        let kind = match &expr.kind {
            T::Bool(truth) => R::Bool(*truth),
            T::Int(number) => R::Int(*number),
            T::Str(text) => R::Str(text.clone()),
            T::Local(id) => R::Local(local(*id), Time::Now),
            T::Constant(id) => match &self.evaluator.instance().constants[*id] {
                Constant::Value(value) => return self.value(value, expr.span),
                Constant::Operator { .. } => R::Error,
            },
            T::ConstantApply(id, args) => match &self.evaluator.instance().constants[*id] {
                Constant::Operator { entries, otherwise } => {
                    let value = |value: &Value| self.value(value, expr.span);
                    let arguments = self.node(R::Tuple(all(args)), expr.span);
                    return entries.iter().fold(value(otherwise), |otherwise, (key, result)| {
                        let key = self.node(R::Tuple(key.iter().map(value).collect()), expr.span);
                        let test = self.node(R::Equal(arguments.clone(), key), expr.span);
                        self.node(R::If(test, value(result), otherwise), expr.span)
                    });
                }
                Constant::Value(_) => R::Error,
            },
            T::IsSequence(function) => {
                let node = |kind| self.node(kind, expr.span);
                let domain = node(R::Domain(e(function)));
                R::Equal(domain.clone(), node(R::Range(node(R::Int(1)), node(R::Cardinality(domain)))))
            }
            T::Variable(id, time) => R::Variable(*id, *time),
            T::Apply(id, args, time) => R::Apply(DefId::from_index(id.index()), all(args), *time),
            T::Not(a) => R::Not(e(a)),
            T::And(items) => R::And(all(items)),
            T::Or(items) => R::Or(all(items)),
            T::Implies(a, b) => R::Implies(e(a), e(b)),
            // The typed tree has `<=>` for `=` of Booleans, which may assign a variable.
            T::Iff(a, b) | T::Equal(a, b) => R::Equal(e(a), e(b)),
            T::If(a, b, c) => R::If(e(a), e(b), e(c)),
            T::Quantifier(quantifier, bound, body) => R::Quantifier(*quantifier, binders(bound), e(body)),
            T::Choose(bound, body) => {
                match bound.domain.is_none().then(|| self.evaluator.value(expr, Moment::default())) {
                    Some(Ok(value)) => return self.value(&value, expr.span),
                    _ => R::Choose(binder(bound), e(body)),
                }
            }
            T::In(a, b) => R::In(e(a), e(b)),
            T::SubsetEq(a, b) => R::SubsetEq(e(a), e(b)),
            T::SetEnum(items) => R::SetEnum(all(items)),
            T::SetFilter(bound, body) => R::SetFilter(binder(bound), e(body)),
            T::SetMap(body, bound) => R::SetMap(binders(bound), e(body)),
            T::Union(a, b) => R::Union(e(a), e(b)),
            T::Intersect(a, b) => R::Intersect(e(a), e(b)),
            T::Minus(a, b) => R::Minus(e(a), e(b)),
            T::Powerset(a) => R::Powerset(e(a)),
            T::BigUnion(a) => R::BigUnion(e(a)),
            T::Range(a, b) => R::Range(e(a), e(b)),
            T::Builtin(set) => R::Builtin(*set),
            T::RecordSet(record, shape, items) => R::RecordSet(self.fields(*record, *shape, items)),
            T::FunctionSet(a, b) => R::FunctionSet(e(a), e(b)),
            T::Product(items) => R::Product(all(items)),
            T::Record(record, shape, items) => R::Record(self.fields(*record, *shape, items)),
            T::Field(record, position) => R::Field(e(record), self.field(record, *position)),
            T::FieldUpdate(record, position, value) => {
                R::FieldUpdate(e(record), self.field(record, *position), e(value))
            }
            T::Tuple(items) | T::Sequence(items) => R::Tuple(all(items)),
            T::Component(tuple, position) => R::Component(e(tuple), *position, 0),
            T::Function(bound, body) => R::Function(binder(bound), e(body)),
            T::Index(a, b) => R::Index(e(a), e(b)),
            T::Except(a, b, c) => R::Except(e(a), e(b), e(c)),
            T::Domain(a) => R::Domain(e(a)),
            T::IsFinite(a) => R::IsFinite(e(a)),
            T::Cardinality(a) => R::Cardinality(e(a)),
            T::Len(a) => R::Len(e(a)),
            T::SequenceSet(a) => R::SequenceSet(e(a)),
            T::Arithmetic(operator, a, b) => R::Arithmetic(*operator, e(a), e(b)),
            T::Negate(a) => R::Negate(e(a)),
            T::Compare(comparison, a, b) => R::Compare(*comparison, e(a), e(b)),
            T::Unchanged(a) => R::Unchanged(e(a)),
            T::ActionBox(a, b) => R::ActionBox(e(a), e(b)),
            T::Always(a) => R::Always(e(a)),
            T::Temporal(name, items) => R::Temporal(*name, all(items)),
        };
        self.node(kind, expr.span)
    }

    fn node(&self, kind: R, span: Span) -> Expr {
        let level = self.level(&kind);
        Expr::new(kind, level, span)
    }

    #[expect(clippy::wildcard_enum_match_arm, reason = "most forms have the level of their operands")]
    fn level(&self, kind: &R) -> Level {
        let mut level = match kind {
            R::Temporal(TemporalOp::Enabled, _) => return Level::State,
            R::Variable(_, Time::Now) => Level::State,
            R::Variable(..)
            | R::Apply(_, _, Time::Next)
            | R::Unchanged(_)
            | R::ActionBox(..)
            | R::Temporal(TemporalOp::AngleAction, _) => Level::Action,
            R::Always(_) | R::Temporal(..) => Level::Temporal,
            R::Apply(id, ..) if id.index() < self.defs.len() => self.defs[*id].body.level,
            _ => Level::Constant,
        };
        kind.for_each_child(|child| level = level.max(child.level));
        level
    }
}
