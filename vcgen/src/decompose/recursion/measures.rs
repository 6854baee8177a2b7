//! Termination measures (ranking functions) for recursive definitions. The supported measures are:
//!
//! - An integer that is nonnegative in the caller and smaller in the callee. It is `n - b` for a decreasing
//!   argument `n`, or `b - n` for an increasing one. The bound `b` comes from the domain or the path
//!   conditions.
//! - A lexicographic pair of such integers.
//! - A finite set that loses elements.
//! - The length of a sequence, or the total length of several that take turns to shrink.
//!
//! Each order is well founded. The measure is guessed from the syntax of the calls, and the termination
//! obligations check the guess.

use std::collections::BTreeSet;

use lang::sort::Sort;
use lang::source::Span;
use lang::typed::alpha::is_alpha_equivalent;
use lang::typed::{Arithmetic, BuiltinSet, Expr, ExprKind, LocalId, Quantifier};

use super::calls::RecursiveCall;
use super::{RecursiveDefinition, argument, is_integer};
use crate::expr;
use crate::program::Program;
use crate::rewrite::rewrite_closed;

/// A measure over the arguments of a recursive definition.
#[derive(Clone, Debug)]
pub(super) struct Measure {
    order: Order,
    /// The conditions under which the equation of an operator holds.
    pub(super) guards: Vec<Expr>,
}

#[derive(Clone, Debug)]
enum Order {
    /// Integers in lexicographic order.
    Numbers(Vec<Expr>),
    /// A set ordered by strict inclusion. For a function, also the formula that states finiteness.
    Set(Expr, Option<Expr>),
}

impl Measure {
    /// Returns the guards that must be proved for the callee. A set measure has none, because a subset of a
    /// finite set is finite.
    pub(super) fn guards_to_keep(&self) -> impl Iterator<Item = &Expr> {
        let needed = matches!(self.order, Order::Numbers(_));
        self.guards.iter().filter(move |_| needed)
    }

    /// Returns the finiteness condition of a function over subsets, if it depends on the operator's
    /// parameters. It cannot be proved for all parameter values, so it becomes a premise of the equation.
    pub(super) fn premise(&self, params: &[LocalId]) -> Option<&Expr> {
        let Order::Set(_, Some(finite)) = &self.order else { return None };
        let free = expr::free_locals(finite);
        (!free.is_empty() && free.iter().all(|local| params.contains(local))).then_some(finite)
    }

    /// The measure as one integer, unless it is lexicographic. That of a set is its size.
    pub(super) fn number(&self) -> Option<Expr> {
        match &self.order {
            Order::Numbers(numbers) => numbers.first().filter(|_| numbers.len() == 1).cloned(),
            Order::Set(set, _) => Some(Expr::new(ExprKind::Cardinality(set.clone()), Sort::Int, set.span)),
        }
    }

    /// Whether an integer argument is replaced by a value from the state, as in a walk along pointers. Such a
    /// recursion can terminate only in some states.
    pub(super) fn follows_pointers(&self, definition: &RecursiveDefinition) -> bool {
        let measured = self.positions(&definition.arguments);
        let is_pointer = |call: &RecursiveCall, position: &usize| {
            pointer_table(&call.args[*position], definition.arguments[*position]).is_some()
        };
        definition.domain.is_none()
            && matches!(self.order, Order::Numbers(_))
            && definition.calls.iter().any(|call| measured.iter().any(|position| is_pointer(call, position)))
    }

    /// Returns the positions of the arguments that the measure mentions.
    pub(super) fn positions(&self, arguments: &[LocalId]) -> Vec<usize> {
        let parts: Vec<&Expr> = match &self.order {
            Order::Numbers(numbers) => numbers.iter().collect(),
            Order::Set(set, _) => vec![set],
        };
        let free: BTreeSet<LocalId> = parts.into_iter().flat_map(expr::free_locals).collect();
        (0..arguments.len()).filter(|position| free.contains(&arguments[*position])).collect()
    }

    /// Builds the formula that the measure is at most its initial value. `at_first` substitutes the initial
    /// arguments.
    pub(super) fn at_most(&self, at_first: &dyn Fn(&Expr) -> Expr) -> Option<Expr> {
        Some(match &self.order {
            Order::Numbers(numbers) => {
                let first = numbers.first()?;
                expr::at_most(first, &at_first(first))
            }
            Order::Set(set, _) => expr::formula(ExprKind::SubsetEq(set.clone(), at_first(set)), set.span),
        })
    }

    /// Builds the formula that the measure decreases from the caller to the callee.
    pub(super) fn decrease(
        &self,
        program: &Program,
        call: &RecursiveCall,
        at_call: &dyn Fn(&Expr) -> Expr,
    ) -> Expr {
        let span = call.span;
        match &self.order {
            Order::Numbers(numbers) => {
                let mut disjuncts = Vec::new();
                let mut same = Vec::new();
                for number in numbers {
                    let after = at_call(number);
                    let falls = [at_least_zero(number), expr::less(&after, number)];
                    disjuncts.push(expr::and(same.iter().cloned().chain(falls), span));
                    same.push(expr::equal(&after, number));
                }
                expr::or(disjuncts, span)
            }
            Order::Set(set, finite) => {
                let after = at_call(set);
                let Sort::Set(element) = &set.sort else { return expr::bool(false, span) };
                let local = program.fresh("x", (**element).clone(), span);
                let lost = expr::local(local, (**element).clone(), span);
                let binder = lang::typed::Binder { local, domain: Some(set.clone()) };
                let outside = expr::not(&expr::is_in(&lost, &after));
                let loses = expr::quantifier(Quantifier::Exists, vec![binder], outside);
                let part = expr::formula(ExprKind::SubsetEq(after, set.clone()), span);
                expr::and(finite.iter().cloned().chain([part, loses]), span)
            }
        }
    }
}

/// The function `f` of the state, if an integer is `f[argument]` or one of its fields.
fn pointer_table(value: &Expr, argument: LocalId) -> Option<&Expr> {
    let entry = if let ExprKind::Field(record, _) = &value.kind { record } else { value };
    let ExprKind::Index(table, key) = &entry.kind else { return None };
    let is_pointer = is_integer(value)
        && matches!(key.kind, ExprKind::Local(id) if id == argument)
        && matches!(table.kind, ExprKind::Variable(..));
    is_pointer.then_some(table)
}

fn at_least_zero(number: &Expr) -> Expr {
    expr::at_most(&expr::number(0, number.span), number)
}

fn minus(left: &Expr, right: &Expr) -> Expr {
    if matches!(right.kind, ExprKind::Int(0)) {
        return left.clone();
    }
    expr::arithmetic(Arithmetic::Subtract, left, right)
}

/// How an argument changes in one recursive call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Change {
    Same,
    Down,
    Up,
    Other,
}

/// A candidate for a measure: an argument, or a component of a tuple argument.
struct MeasureCandidate {
    term: Expr,
    changes: Vec<Change>,
    /// The set that it ranges over, if a function is defined.
    domain: Option<Expr>,
}

/// Guesses the most promising measure, or returns the location of the offending call and an explanation.
pub(super) fn guess_measure(
    program: &Program,
    definition: &RecursiveDefinition,
) -> Result<Measure, (Span, &'static str)> {
    if definition.calls.is_empty() {
        return Ok(Measure { order: Order::Numbers(Vec::new()), guards: Vec::new() });
    }
    let slots = measure_candidates(program, definition);
    let numbers: Vec<&MeasureCandidate> = slots.iter().filter(|slot| is_integer(&slot.term)).collect();
    let all = |slot: &MeasureCandidate, allowed: &[Change]| {
        slot.changes.iter().all(|change| allowed.contains(change))
    };
    for slot in &numbers {
        if all(slot, &[Change::Down]) {
            return Ok(decreasing_measure(program, definition, slot));
        }
    }
    for slot in &numbers {
        if all(slot, &[Change::Up])
            && let Some(measure) = increasing_measure(program, definition, slot)
        {
            return Ok(measure);
        }
    }
    for slot in slots.iter().filter(|slot| matches!(slot.term.sort, Sort::Set(_))) {
        if all(slot, &[Change::Down]) {
            return Ok(set_measure(definition, slot));
        }
    }
    for first in &numbers {
        for second in &numbers {
            let is_lexicographic = first.changes.iter().zip(&second.changes).all(|(first, second)| {
                *first == Change::Down || (*first == Change::Same && *second == Change::Down)
            });
            if is_lexicographic && all(first, &[Change::Same, Change::Down]) {
                let (first, second) = (
                    decreasing_measure(program, definition, first),
                    decreasing_measure(program, definition, second),
                );
                if let (Order::Numbers(mut numbers), Order::Numbers(more)) = (first.order, second.order) {
                    numbers.extend(more);
                    let guards = first.guards.into_iter().chain(second.guards).collect();
                    return Ok(Measure { order: Order::Numbers(numbers), guards });
                }
            }
        }
    }
    for slot in &numbers {
        if all(slot, &[Change::Down, Change::Other]) {
            let mut measure = decreasing_measure(program, definition, slot);
            measure.guards.extend(is_in_pointer_tables(definition, &slot.term));
            return Ok(measure);
        }
    }
    for slot in slots.iter().filter(|slot| matches!(slot.term.sort, Sort::Set(_))) {
        if all(slot, &[Change::Down, Change::Other]) {
            return Ok(set_measure(definition, slot));
        }
    }
    for slot in slots.iter().filter(|slot| may_be_sequence(&slot.term.sort)) {
        if all(slot, &[Change::Other]) {
            return Ok(length_measure(program, definition, slot));
        }
    }
    let shrinking = slots.iter().filter(|slot| may_be_sequence(&slot.term.sort));
    let shrinking: Vec<_> = shrinking.filter(|slot| slot.changes.contains(&Change::Other)).collect();
    if let Some(measure) = total_length_measure(&shrinking).filter(|_| definition.domain.is_none()) {
        return Ok(measure);
    }
    let never_decreases =
        |call: &usize| slots.iter().all(|slot| matches!(slot.changes[*call], Change::Same | Change::Up));
    let call = (0..definition.calls.len()).find(never_decreases).unwrap_or(0);
    let at = definition.calls.get(call).map_or(definition.body.span, |call| call.span);
    Err((at, "cannot show that an argument of this call decreases"))
}

fn measure_candidates(program: &Program, definition: &RecursiveDefinition) -> Vec<MeasureCandidate> {
    let span = definition.body.span;
    let mut slots = Vec::new();
    for (position, local) in definition.arguments.iter().enumerate() {
        let term = argument(program, *local, span);
        let values: Vec<Expr> = definition.calls.iter().map(|call| call.args[position].clone()).collect();
        let domain = definition.domain.as_ref();
        let Sort::Tuple(parts) = &term.sort else {
            slots.push(measure_candidate(term, &values, domain.cloned()));
            continue;
        };
        for (index, sort) in parts.iter().enumerate() {
            let part = |of: &Expr| Expr::new(ExprKind::Component(of.clone(), index), sort.clone(), of.span);
            let values: Vec<Expr> =
                values.iter().map(|value| rewrite_closed(program, &part(value))).collect();
            let domain = domain.and_then(|domain| match &domain.kind {
                ExprKind::Product(sets) => sets.get(index).cloned(),
                _ => None,
            });
            slots.push(measure_candidate(part(&term), &values, domain));
        }
    }
    slots
}

fn measure_candidate(term: Expr, values: &[Expr], domain: Option<Expr>) -> MeasureCandidate {
    let changes = values.iter().map(|value| classify_change(&term, value)).collect();
    MeasureCandidate { term, changes, domain }
}

fn classify_change(term: &Expr, value: &Expr) -> Change {
    use Arithmetic as A;
    let is_term = |part: &Expr| is_alpha_equivalent(part, term);
    if is_term(value) {
        return Change::Same;
    }
    let is_negative = |part: &Expr| match &part.kind {
        ExprKind::Int(value) => *value < 0,
        ExprKind::Negate(_) => true,
        _ => false,
    };
    match &value.kind {
        ExprKind::Arithmetic(A::Subtract, left, right) if is_term(left) => {
            if is_negative(right) {
                Change::Up
            } else {
                Change::Down
            }
        }
        ExprKind::Arithmetic(A::Add, left, right) if is_term(left) => {
            if is_negative(right) {
                Change::Down
            } else {
                Change::Up
            }
        }
        ExprKind::Arithmetic(A::Add, left, right) if is_term(right) => {
            if is_negative(left) {
                Change::Down
            } else {
                Change::Up
            }
        }
        ExprKind::Arithmetic(A::Divide, left, _) if is_term(left) => Change::Down,
        ExprKind::Arithmetic(A::Modulo, _, right) if is_term(right) => Change::Down,
        ExprKind::Minus(left, _) if is_term(left) => Change::Down,
        ExprKind::SetFilter(binder, _) if binder.domain.as_ref().is_some_and(is_term) => Change::Down,
        ExprKind::Intersect(left, right) if is_term(left) || is_term(right) => Change::Down,
        ExprKind::Arithmetic(A::Multiply, ..) | ExprKind::Union(..) => Change::Up,
        _ => Change::Other,
    }
}

/// The bounds on an integer that the path condition of a call mentions.
struct Bounds {
    /// Lower bounds.
    low: Vec<Expr>,
    /// Upper bounds.
    high: Vec<Expr>,
    /// Excluded values, as in `n # 0`.
    excluded: Vec<Expr>,
}

fn path_bounds(program: &Program, term: &Expr, call: &RecursiveCall) -> Bounds {
    let mut bounds = Bounds { low: Vec::new(), high: Vec::new(), excluded: Vec::new() };
    for condition in call.conditions() {
        for part in expr::conjuncts(&rewrite_closed(program, condition)) {
            collect_bounds(term, &part, true, &mut bounds);
        }
    }
    bounds
}

fn collect_bounds(term: &Expr, condition: &Expr, positive: bool, into: &mut Bounds) {
    let is_term = |part: &Expr| is_alpha_equivalent(part, term);
    match &condition.kind {
        ExprKind::Not(inner) => collect_bounds(term, inner, !positive, into),
        ExprKind::Compare(_, left, right) => {
            if is_term(left) {
                if positive { &mut into.high } else { &mut into.low }.push(right.clone());
            } else if is_term(right) {
                if positive { &mut into.low } else { &mut into.high }.push(left.clone());
            }
        }
        ExprKind::Equal(left, right) if !positive => {
            if is_term(left) {
                into.excluded.push(right.clone());
            } else if is_term(right) {
                into.excluded.push(left.clone());
            }
        }
        ExprKind::In(element, set) if positive && is_term(element) => collect_set_bounds(set, into),
        _ => {}
    }
}

/// Collects the bounds on the members of a set of integers.
fn collect_set_bounds(set: &Expr, into: &mut Bounds) {
    match &set.kind {
        ExprKind::Builtin(BuiltinSet::Nat) => into.low.push(expr::number(0, set.span)),
        ExprKind::Range(low, high) => {
            into.low.push(low.clone());
            into.high.push(high.clone());
        }
        ExprKind::Minus(from, _) => collect_set_bounds(from, into),
        ExprKind::SetFilter(binder, _) => {
            binder.domain.iter().for_each(|from| collect_set_bounds(from, into));
        }
        _ => {}
    }
}

fn literal(expr: &Expr) -> Option<i128> {
    match expr.kind {
        ExprKind::Int(value) => Some(value),
        _ => None,
    }
}

/// Finds one bound for all calls: the least or greatest literal, or else an expression that bounds every call
/// and that no call changes.
fn common_bound(
    program: &Program,
    definition: &RecursiveDefinition,
    of_calls: &[Vec<Expr>],
    least: bool,
) -> Option<Expr> {
    let literals: Vec<i128> = of_calls.iter().flatten().filter_map(literal).collect();
    let every = |has: &dyn Fn(&Expr) -> bool| of_calls.iter().all(|bounds| bounds.iter().any(has));
    if every(&|bound| literal(bound).is_some()) {
        let value = if least { literals.iter().min() } else { literals.iter().max() };
        return value.map(|value| expr::number(*value, definition.body.span));
    }
    let steady = |bound: &Expr| is_unchanged_by_calls(program, definition, bound);
    let first = of_calls.first()?;
    first.iter().find(|bound| steady(bound) && every(&|other| is_alpha_equivalent(other, bound))).cloned()
}

/// Whether an expression has the same value in every callee as in the caller.
fn is_unchanged_by_calls(program: &Program, definition: &RecursiveDefinition, bound: &Expr) -> bool {
    let free = expr::free_locals(bound);
    let params = &program.module.operators[definition.operator].params;
    free.iter().all(|local| params.contains(local) || definition.arguments.contains(local))
        && definition.calls.iter().all(|call| {
            let map = definition.arguments.iter().copied().zip(call.args.iter().cloned()).collect();
            is_alpha_equivalent(&rewrite_closed(program, &expr::substitute(program, bound, &map)), bound)
        })
        && !expr::any(
            bound,
            &mut |node| matches!(node.kind, ExprKind::Apply(applied, _, _) if applied == definition.operator),
        )
}

/// Builds the measure `n - b`. If neither the domain nor the path conditions give a lower bound `b`, the
/// equation is guarded by `n - b >= 0`, where `b` is an excluded value or 0.
fn decreasing_measure(
    program: &Program,
    definition: &RecursiveDefinition,
    slot: &MeasureCandidate,
) -> Measure {
    let found: Vec<Bounds> =
        definition.calls.iter().map(|call| path_bounds(program, &slot.term, call)).collect();
    let lows: Vec<Vec<Expr>> = found.iter().map(|bounds| bounds.low.clone()).collect();
    let others: Vec<Vec<Expr>> = found.iter().map(|bounds| bounds.excluded.clone()).collect();
    let of_domain = slot.domain.as_ref().and_then(|domain| {
        let mut bounds = Bounds { low: Vec::new(), high: Vec::new(), excluded: Vec::new() };
        collect_set_bounds(domain, &mut bounds);
        bounds.low.into_iter().next()
    });
    let known = of_domain.or_else(|| common_bound(program, definition, &lows, true));
    let guarded = known.is_none();
    let base = known
        .or_else(|| common_bound(program, definition, &others, true))
        .unwrap_or_else(|| expr::number(0, slot.term.span));
    integer_measure(minus(&slot.term, &base), guarded)
}

/// Builds the measure `b - n`, with an upper bound `b` from the domain or the path conditions.
fn increasing_measure(
    program: &Program,
    definition: &RecursiveDefinition,
    slot: &MeasureCandidate,
) -> Option<Measure> {
    let found: Vec<Bounds> =
        definition.calls.iter().map(|call| path_bounds(program, &slot.term, call)).collect();
    let highs: Vec<Vec<Expr>> = found.iter().map(|bounds| bounds.high.clone()).collect();
    let others: Vec<Vec<Expr>> = found.iter().map(|bounds| bounds.excluded.clone()).collect();
    let of_domain = slot.domain.as_ref().and_then(|domain| {
        let mut bounds = Bounds { low: Vec::new(), high: Vec::new(), excluded: Vec::new() };
        collect_set_bounds(domain, &mut bounds);
        bounds.high.into_iter().next()
    });
    let known = of_domain.or_else(|| common_bound(program, definition, &highs, false));
    let guarded = known.is_none();
    let limit = known.or_else(|| common_bound(program, definition, &others, false))?;
    Some(integer_measure(minus(&limit, &slot.term), guarded))
}

fn integer_measure(measure: Expr, guarded: bool) -> Measure {
    let guards = if guarded { vec![at_least_zero(&measure)] } else { Vec::new() };
    Measure { order: Order::Numbers(vec![measure]), guards }
}

/// Whether values of this sort may be sequences.
fn may_be_sequence(sort: &Sort) -> bool {
    matches!(sort, Sort::Function(from, _) if **from == Sort::Int)
}

/// Builds the measure `Len(s)`. The equation of an operator is guarded by `s` being a sequence.
fn length_measure(program: &Program, definition: &RecursiveDefinition, slot: &MeasureCandidate) -> Measure {
    let length = Expr::new(ExprKind::Len(slot.term.clone()), Sort::Int, slot.term.span);
    let is_sequence = expr::formula(ExprKind::IsSequence(slot.term.clone()), slot.term.span);
    let length = MeasureCandidate { term: length, changes: Vec::new(), domain: None };
    let mut measure = decreasing_measure(program, definition, &length);
    if definition.domain.is_some() {
        measure.guards.clear();
    } else {
        measure.guards.insert(0, is_sequence);
    }
    measure
}

/// Builds the measure `Len(s) + Len(t)`, for several sequences.
fn total_length_measure(slots: &[&MeasureCandidate]) -> Option<Measure> {
    let span = slots.get(1)?.term.span;
    let lengths = slots.iter().map(|slot| Expr::new(ExprKind::Len(slot.term.clone()), Sort::Int, span));
    let total =
        lengths.reduce(|a, b| Expr::new(ExprKind::Arithmetic(Arithmetic::Add, a, b), Sort::Int, span))?;

    let guards =
        slots.iter().map(|slot| expr::formula(ExprKind::IsSequence(slot.term.clone()), span)).collect();
    Some(Measure { order: Order::Numbers(vec![total]), guards })
}

/// The guards that an argument is in the domain of each function in which its next value is looked up.
fn is_in_pointer_tables(definition: &RecursiveDefinition, argument: &Expr) -> Vec<Expr> {
    let ExprKind::Local(local) = argument.kind else { return Vec::new() };
    let Some(position) = definition.arguments.iter().position(|it| *it == local) else { return Vec::new() };

    let tables = definition.calls.iter().filter_map(|call| pointer_table(&call.args[position], local));
    tables.filter_map(expr::domain).map(|domain| expr::is_in(argument, &domain)).collect()
}

fn set_measure(definition: &RecursiveDefinition, slot: &MeasureCandidate) -> Measure {
    let span = slot.term.span;
    let finite = |set: &Expr| expr::formula(ExprKind::IsFinite(set.clone()), span);
    if definition.domain.is_none() {
        return Measure { order: Order::Set(slot.term.clone(), None), guards: vec![finite(&slot.term)] };
    }
    // Subsets of a finite set are finite.
    let whole = match slot.domain.as_ref().map(|domain| &domain.kind) {
        Some(ExprKind::Powerset(of)) => of,
        _ => &slot.term,
    };
    Measure { order: Order::Set(slot.term.clone(), Some(finite(whole))), guards: Vec::new() }
}
