//! Bounded unfolding of recursive operators, like the *fuel* encoding of Dafny.
//!
//! An equation `\A x : Op(x) = ... Op(x - 1) ...` with the trigger `Op(x)` is a matching loop. It is
//! therefore stated with synonyms of the operator, its *twins*: `Op(x) = ... Op1(x - 1) ...` with
//! `Op(x) = Op1(x)`, and in a later tier `Op1(x) = ... Op0(x - 1) ...` with `Op1(x) = Op0(x)`. Each
//! application in the obligation is thus unfolded once, then twice, and no further. Hypotheses about all
//! `Op(x)` are also stated for the twins, so that they still match after unfolding. This is sound because a
//! model of the module may interpret `Op`, `Op1` and `Op0` as the same operator.
//!
//! For literal arguments the equation is instantiated until the recursion ends, or [`MAX_COMPUTED`] times.
//! These instances follow from the equation.
//!
//! A *tier* is the relevance rank of a hypothesis; the solver gets the lowest tiers first.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use lang::ids::Id;
use lang::sort::Sort;
use lang::typed::alpha::{Key, is_alpha_equivalent, key};
use lang::typed::{Binder, Expr, ExprKind, LocalId, OperatorId, Quantifier, Time};

use crate::decompose::definition_label;
use crate::expr;
use crate::obligation::{Hypothesis, Obligation, ObligationKind};
use crate::program::{Program, Recursion};
use crate::rewrite::rewrite_closed;
use crate::vc::Origin;

/// The suffixes of the names and definition labels of a recursive operator's twins.
pub(super) const TWINS: [&str; 2] = ["(deeper)", "(deepest)"];

/// The tier of the defining equations of sums over sets and of selections, whose laws say more.
const LAST: u8 = 3;

/// Maximum number of equation instances computed for one obligation.
const MAX_COMPUTED: usize = 200;
/// Applications to sets and functions are not instantiated if they first appear after more unfoldings than
/// this.
const MAX_DEPTH: usize = 1;
/// A recursion over a literal set of at most this size is computed, for every order of its choices.
const MAX_LISTED: usize = 4;
/// If an induction mentions at most this many applications, their arguments are compared pairwise.
const MAX_COMPARED: usize = 6;

/// A hypothesis ready for lowering: its label, its tier and its formula.
pub(super) type TieredHypothesis = (Origin, String, u8, Expr);

/// The hypotheses of an obligation in tier order, with the bounded unfolding of recursive operators applied.
pub(super) fn hypotheses_with_unfolding(program: &Program, obligation: &Obligation) -> Vec<TieredHypothesis> {
    let mut order: Vec<&Hypothesis> = obligation.hypotheses.iter().collect();
    order.sort_by_key(|hypothesis| hypothesis.tier);
    let plain = |hypothesis: &Hypothesis| {
        (origin(hypothesis), hypothesis.label.clone(), hypothesis.tier, hypothesis.formula.clone())
    };
    let mut symbols: BTreeMap<String, (OperatorId, Time)> = BTreeMap::new();
    for operator in program.recursive() {
        for time in [Time::Now, Time::Next] {
            symbols.insert(definition_label(program, operator, time), (operator, time));
        }
    }
    if symbols.is_empty() {
        return order.into_iter().map(plain).collect();
    }
    let defined: Vec<(&Hypothesis, OperatorId, Time)> = order
        .iter()
        .filter_map(|hypothesis| {
            symbols.get(&hypothesis.label).map(|(operator, time)| (*hypothesis, *operator, *time))
        })
        .filter(|(_, operator, _)| !is_sum(program, *operator))
        .collect();
    let mut computed = ground_instances(program, obligation, &defined);
    let mut out = Vec::new();
    for hypothesis in order {
        if let Some((operator, time)) = symbols.get(&hypothesis.label) {
            let more = computed.remove(&hypothesis.label).unwrap_or_default();
            out.extend(twin_equations(program, hypothesis, *operator, *time, more));
        } else {
            let formula = of_twins(program, &hypothesis.formula);
            out.push((origin(hypothesis), hypothesis.label.clone(), hypothesis.tier, formula));
        }
    }
    out.sort_by_key(|(_, _, tier, _)| *tier);
    out
}

fn origin(hypothesis: &Hypothesis) -> Origin {
    let label = hypothesis.label.clone();
    if hypothesis.belongs_to_goal() { Origin::Premise(label) } else { Origin::Known(label) }
}

/// Whether an operator is a sum over a set. The laws of sums say more, so its defining equations come last.
fn is_sum(program: &Program, operator: OperatorId) -> bool {
    program.recursion(operator).is_some_and(Recursion::is_sum_over_set)
}

/// The equations of an operator in terms of its twins.
fn twin_equations(
    program: &Program,
    hypothesis: &Hypothesis,
    operator: OperatorId,
    time: Time,
    computed: Vec<Expr>,
) -> Vec<TieredHypothesis> {
    let Some([first, second]) = program.twins(operator) else { return Vec::new() };
    let tier = if program.is_selection(operator) || is_sum(program, operator) {
        hypothesis.tier.max(LAST)
    } else {
        hypothesis.tier
    };
    let levels = [(operator, first, String::new(), tier), (first, second, TWINS[0].to_owned(), tier.max(1))];
    let mut more = computed;
    levels
        .into_iter()
        .map(|(above, below, suffix, tier)| {
            let equations = equations_between(&hypothesis.formula, operator, above, below);
            let is_function = program.recursion(operator).is_some_and(|known| known.is_function);
            let same = same_values(program, above, below, time, is_function);
            let parts = [equations, same].into_iter().chain(more.drain(..));
            let formula = expr::and(parts, hypothesis.formula.span);
            (origin(hypothesis), format!("{}{suffix}", hypothesis.label), tier, formula)
        })
        .collect()
}

/// Renames `operator` to `above` on the left sides of its equations, and to `below` on the right sides.
fn equations_between(formula: &Expr, operator: OperatorId, above: OperatorId, below: OperatorId) -> Expr {
    use ExprKind as K;
    let inner = |part: &Expr| equations_between(part, operator, above, below);
    let left = |part: &Expr| rename_operators(part, &BTreeMap::from([(operator, above)]));
    let right = |part: &Expr| rename_operators(part, &BTreeMap::from([(operator, below)]));
    let kind = match &formula.kind {
        K::And(items) => K::And(items.iter().map(inner).collect()),
        K::Quantifier(q, binders, body) => K::Quantifier(*q, binders.clone(), inner(body)),
        K::Implies(guard, equation) => K::Implies(guard.clone(), inner(equation)),
        K::Equal(a, b) => K::Equal(left(a), right(b)),
        K::Iff(a, b) => K::Iff(left(a), right(b)),
        _ => return right(formula),
    };
    Expr::new(kind, Sort::Bool, formula.span)
}

/// `\A x : above(x) = below(x)`; for recursive functions, pointwise equality.
fn same_values(
    program: &Program,
    above: OperatorId,
    below: OperatorId,
    time: Time,
    is_function: bool,
) -> Expr {
    let definition = &program.module.operators[above];
    let mut binders: Vec<Binder> =
        definition.params.iter().map(|local| Binder { local: *local, domain: None }).collect();
    let (mut above, mut below) = (program.applied(above, time), program.applied(below, time));
    if let (Sort::Function(from, to), true) = (&definition.body.sort, is_function) {
        let local = program.fresh("x", (**from).clone(), definition.span);
        let argument = expr::local(local, (**from).clone(), definition.span);
        let value = |of: &Expr| {
            Expr::new(ExprKind::Index(of.clone(), argument.clone()), (**to).clone(), definition.span)
        };
        (above, below) = (value(&above), value(&below));
        binders.push(Binder { local, domain: None });
    }
    expr::quantifier(Quantifier::Forall, binders, expr::equal(&above, &below))
}

/// Extends a formula that quantifies over the arguments of recursive operators with copies for their twins.
fn of_twins(program: &Program, formula: &Expr) -> Expr {
    let mut found = BTreeSet::new();
    below_binders(program, formula, &mut Vec::new(), &mut found);
    found.retain(|operator| !program.is_selection(*operator));
    if found.is_empty() {
        return formula.clone();
    }
    let at = |level: usize| {
        let map = found.iter().filter_map(|id| program.twins(*id).map(|twins| (*id, twins[level]))).collect();
        rename_operators(formula, &map)
    };
    expr::and([formula.clone(), at(0), at(1)], formula.span)
}

/// Collects the recursive operators that are applied to bound variables.
fn below_binders(program: &Program, e: &Expr, bound: &mut Vec<LocalId>, found: &mut BTreeSet<OperatorId>) {
    let mentions = |e: &Expr, bound: &[LocalId]| {
        !bound.is_empty() && expr::free_locals(e).iter().any(|local| bound.contains(local))
    };
    match &e.kind {
        ExprKind::Apply(id, _, _) if program.is_recursive(*id) && mentions(e, bound) => {
            found.insert(*id);
        }
        ExprKind::Index(function, argument) => {
            if let ExprKind::Apply(id, _, _) = &function.kind
                && program.is_recursive(*id)
                && mentions(argument, bound)
            {
                found.insert(*id);
            }
        }
        _ => {}
    }
    let depth = bound.len();
    bound.extend(e.binders().iter().map(|binder| binder.local));
    e.for_each_child(&mut |child| below_binders(program, child, bound, found));
    bound.truncate(depth);
}

/// Renames operators in an expression.
fn rename_operators(e: &Expr, names: &BTreeMap<OperatorId, OperatorId>) -> Expr {
    let mapped = expr::map_children(e, &mut |child| rename_operators(child, names));
    match &mapped.kind {
        ExprKind::Apply(id, args, time) if names.contains_key(id) => {
            Expr::new(ExprKind::Apply(names[id], args.clone(), *time), mapped.sort.clone(), mapped.span)
        }
        _ => mapped,
    }
}

/// Ground instances of the defining equations, keyed by the label of the definition. Applications to literal
/// numbers are unfolded transitively; applications to sets or functions are unfolded once and one step
/// further. The instances are rewritten, and since rewriting knows the set constructors, it decides more than
/// the solver would.
fn ground_instances(
    program: &Program,
    obligation: &Obligation,
    defined: &[(&Hypothesis, OperatorId, Time)],
) -> BTreeMap<String, Vec<Expr>> {
    let mut todo: VecDeque<Application> = VecDeque::new();
    let mut seen: BTreeSet<Key> = BTreeSet::new();
    let formulas = obligation.hypotheses.iter().map(|hypothesis| &hypothesis.formula);
    for formula in formulas.chain([&obligation.goal]) {
        collect_applications(program, formula, 0, &mut seen, &mut todo);
    }
    let mut out: BTreeMap<String, Vec<Expr>> = BTreeMap::new();
    let compares = obligation.kind == ObligationKind::Induction && todo.len() <= MAX_COMPARED;
    let mut mentioned: Vec<Expr> = Vec::new();
    let mut n_computed = 0;
    while let Some(Application { value, depth }) = todo.pop_front() {
        if n_computed >= MAX_COMPUTED {
            break;
        }
        for (hypothesis, operator, time) in defined {
            for equation in expr::conjuncts(&hypothesis.formula) {
                let Some(instance) = instance(program, &equation, &value, *operator, *time) else { continue };
                let instance = split_by_choice(program, instance);
                n_computed += 1;
                collect_applications(program, &instance, depth + 1, &mut seen, &mut todo);
                let same = mentioned.iter().filter_map(|other| same_if_equal(&value, other));
                out.entry(hypothesis.label.clone())
                    .or_default()
                    .extend(std::iter::once(instance).chain(same));
            }
        }
        mentioned.extend((compares && depth == 0).then_some(value));
    }
    out
}

/// Splits an instance by the value of a choice from a literal set: `c = a => P(a)` for each item `a`. In each
/// case the rest `S \ {c}` is a literal set again, so a recursion over it can be computed.
fn split_by_choice(program: &Program, instance: Expr) -> Expr {
    let mut found = None;
    expr::any(&instance, &mut |node| {
        if let ExprKind::Minus(whole, removed) = &node.kind
            && let (ExprKind::SetEnum(items), ExprKind::SetEnum(removed)) = (&whole.kind, &removed.kind)
            && let [chosen] = removed.as_slice()
            && is_literal(whole)
            && !is_literal_member(chosen)
            && is_closed(&instance, chosen)
        {
            found = Some((node.clone(), items.clone(), chosen.clone()));
        }
        found.is_some()
    });
    let Some((rest, items, chosen)) = found else { return instance };
    let case = |item: &Expr| {
        let differs =
            |other: &&Expr| expr::is_bool(&rewrite_closed(program, &expr::equal(other, item)), false);
        let others: Vec<Expr> = items.iter().filter(differs).cloned().collect();
        (others.len() + 1 == items.len()).then(|| {
            let others = Expr::new(ExprKind::SetEnum(others), rest.sort.clone(), rest.span);
            let body = expr::replace(&expr::replace(&instance, &rest, &others), &chosen, item);
            expr::implies(&expr::equal(&chosen, item), &rewrite_closed(program, &body))
        })
    };
    let cases: Option<Vec<Expr>> = items.iter().map(case).collect();
    cases.filter(|cases| !cases.is_empty()).map_or(instance, |cases| expr::and(cases, rest.span))
}

/// The congruence `s = t => Op(s) = Op(t)`. It is valid anyway, but makes the solver compare two sequences
/// item by item, such as `Tail(Append(s, x))` in a goal and `Append(Tail(s), x)` in an induction hypothesis.
fn same_if_equal(one: &Expr, other: &Expr) -> Option<Expr> {
    let (ExprKind::Apply(callee, args, time), ExprKind::Apply(its, others, when)) = (&one.kind, &other.kind)
    else {
        return None;
    };
    if (callee, time) != (its, when) {
        return None;
    }
    let different: Vec<_> =
        args.iter().zip(others).filter(|(left, right)| !is_alpha_equivalent(left, right)).collect();
    let [(left, right)] = different[..] else { return None };
    matches!(left.sort, Sort::Function(..))
        .then(|| expr::implies(&expr::equal(left, right), &expr::equal(one, other)))
}

/// An application of a recursive operator, and the number of unfoldings after which it appeared.
struct Application {
    value: Expr,
    depth: usize,
}

/// Queues the applications of recursive operators in `e` that should be instantiated.
fn collect_applications(
    program: &Program,
    e: &Expr,
    depth: usize,
    seen: &mut BTreeSet<Key>,
    out: &mut VecDeque<Application>,
) {
    expr::any(e, &mut |node| {
        let args = match &node.kind {
            ExprKind::Apply(id, args, _) if program.is_recursive(*id) => args.as_slice(),
            ExprKind::Index(function, argument) if matches!(function.kind, ExprKind::Apply(id, _, _) if program.is_recursive(id)) => {
                std::slice::from_ref(argument)
            }
            _ => return false,
        };
        let structured = args.iter().any(|arg| matches!(arg.sort, Sort::Set(_) | Sort::Function(..)));
        let wanted = at_literals(program, node, args) || (structured && depth <= MAX_DEPTH);
        if wanted && is_closed(e, node) && seen.insert(key(node)) {
            out.push_back(Application { value: node.clone(), depth });
        }
        false
    });
}

/// Whether the decreasing arguments of the recursion are literal numbers.
fn at_literals(program: &Program, value: &Expr, args: &[Expr]) -> bool {
    let operator = match &value.kind {
        ExprKind::Apply(id, _, _) => *id,
        ExprKind::Index(function, _) => match function.kind {
            ExprKind::Apply(id, _, _) => id,
            _ => return false,
        },
        _ => return false,
    };
    let Some(known) = program.recursion(operator) else { return false };
    !known.measured.is_empty()
        && known.measured.iter().all(|position| args.get(*position).is_some_and(is_literal))
}

/// Whether `part` mentions no variable that is bound inside `whole`.
fn is_closed(whole: &Expr, part: &Expr) -> bool {
    let free = expr::free_locals(whole);
    expr::free_locals(part).iter().all(|local| free.contains(local))
}

fn is_literal(e: &Expr) -> bool {
    match &e.kind {
        ExprKind::Int(_) => true,
        ExprKind::Tuple(items) => items.iter().all(is_literal),
        ExprKind::SetEnum(items) => items.len() <= MAX_LISTED && items.iter().all(is_literal_member),
        _ => false,
    }
}

fn is_literal_member(e: &Expr) -> bool {
    match &e.kind {
        ExprKind::Bool(_) | ExprKind::Int(_) | ExprKind::Str(_) => true,
        ExprKind::Tuple(items) | ExprKind::Record(_, _, items) => items.iter().all(is_literal_member),
        _ => false,
    }
}

/// Instantiates `\A x : guard => left(x) = right(x)` so that `left(x)` is `value`.
fn instance(
    program: &Program,
    equation: &Expr,
    value: &Expr,
    operator: OperatorId,
    time: Time,
) -> Option<Expr> {
    let mut binders: Vec<Binder> = Vec::new();
    let mut body = equation.clone();
    while let ExprKind::Quantifier(Quantifier::Forall, more, inner) = &body.kind {
        binders.extend(more.iter().cloned());
        body = inner.clone();
    }
    let left = match &body.kind {
        ExprKind::Implies(_, stated) => sides(stated)?.0.clone(),
        _ => sides(&body)?.0.clone(),
    };
    let mut map = BTreeMap::new();
    let (of_left, of_value) = match (&left.kind, &value.kind) {
        (ExprKind::Index(of_left, name), ExprKind::Index(of_value, argument)) => {
            map.insert(local(name)?, argument.clone());
            (of_left, of_value)
        }
        (ExprKind::Apply(..), ExprKind::Apply(..)) => (&left, value),
        _ => return None,
    };
    let (ExprKind::Apply(_, names, _), ExprKind::Apply(callee, args, at)) = (&of_left.kind, &of_value.kind)
    else {
        return None;
    };
    if *callee != operator || *at != time {
        return None;
    }
    for (name, arg) in names.iter().zip(args) {
        map.insert(local(name)?, arg.clone());
    }
    let guards = binders.iter().filter_map(|binder| {
        binder.domain.as_ref().map(|domain| expr::is_in(&program.local_expr(binder.local), domain))
    });
    let whole = expr::implies(&expr::and(guards, body.span), &body);
    Some(rewrite_closed(program, &expr::substitute(program, &whole, &map)))
}

fn sides(stated: &Expr) -> Option<(&Expr, &Expr)> {
    match &stated.kind {
        ExprKind::Equal(left, right) | ExprKind::Iff(left, right) => Some((left, right)),
        _ => None,
    }
}

fn local(name: &Expr) -> Option<LocalId> {
    match name.kind {
        ExprKind::Local(id) => Some(id),
        _ => None,
    }
}

/// The symbol name of an operator: its name and index, which a twin shares with its original, plus a suffix
/// for a twin.
pub(super) fn symbol(program: &Program, operator: OperatorId, time: Time) -> String {
    let prime = if time == Time::Next { "'" } else { "" };
    let (original, suffix) = match program.twin_of(operator) {
        Some((original, position)) => (original, TWINS[position]),
        None => (operator, ""),
    };
    let name = &program.module.operators[original].name;
    format!("{name}@{}{prime}{suffix}", original.index())
}
