//! Substituting and priming typed expressions, with the builders and traversals of `lang::typed`.
//!
//! Invariant: substitution renames every binder that it passes, so no variable is captured. A caller that
//! extends the scope of a binder must rename it first.
//!
//! A *local* is a bound variable, an operator's parameter or a Skolem constant.

use std::collections::{BTreeMap, BTreeSet};

use lang::sort::Sort;
use lang::typed::{Binder, BuiltinSet, Expr, ExprKind, Form, LocalId, Time, VariableId};

use crate::program::Program;

pub use lang::typed::build::*;
pub use lang::typed::walk::*;

/// The same node with other ids for the variables that it binds. Their occurrences are left to the caller.
pub fn with_bound_locals(expr: &Expr, rename: &mut dyn FnMut(LocalId) -> LocalId) -> Expr {
    let mut kind = expr.kind.clone();
    let binders = match &mut kind {
        ExprKind::Quantifier(_, binders, _) | ExprKind::SetMap(_, binders) => binders.as_mut_slice(),
        ExprKind::Choose(binder, _) | ExprKind::SetFilter(binder, _) | ExprKind::Function(binder, _) => {
            std::slice::from_mut(binder)
        }
        _ => return expr.clone(),
    };

    for binder in binders {
        binder.local = rename(binder.local);
    }
    Expr::new(kind, expr.sort.clone(), expr.span)
}

/// Replaces free locals; every binder on the way is renamed to a fresh one.
pub fn substitute(program: &Program, expr: &Expr, map: &BTreeMap<LocalId, Expr>) -> Expr {
    replace_locals(program, expr, map, Expr::local_mask(map.keys().copied()))
}

fn replace_locals(program: &Program, expr: &Expr, map: &BTreeMap<LocalId, Expr>, names: u64) -> Expr {
    use ExprKind as K;
    if let K::Local(id) = &expr.kind {
        return map.get(id).cloned().unwrap_or_else(|| expr.clone());
    }
    if !expr.has(Form::Binder) && !expr.may_mention_any(names) {
        return expr.clone();
    }
    let bound = expr.binders();
    if bound.is_empty() {
        return map_children(expr, &mut |child| replace_locals(program, child, map, names));
    }
    let mut inner = map.clone();
    let renamed: Vec<Binder> = bound
        .iter()
        .map(|b| {
            let domain = b.domain.as_ref().map(|domain| replace_locals(program, domain, map, names));
            let fresh = program.fresh_like(b.local);
            inner.insert(b.local, program.local_expr(fresh));
            Binder { local: fresh, domain }
        })
        .collect();
    let within = |body: &Expr| replace_locals(program, body, &inner, Expr::local_mask(inner.keys().copied()));
    let kind = match &expr.kind {
        K::Quantifier(q, _, body) => K::Quantifier(*q, renamed, within(body)),
        K::SetMap(element, _) => K::SetMap(within(element), renamed),
        K::Choose(_, body) => K::Choose(renamed[0].clone(), within(body)),
        K::SetFilter(_, body) => K::SetFilter(renamed[0].clone(), within(body)),
        K::Function(_, body) => K::Function(renamed[0].clone(), within(body)),
        _ => unreachable!("only these bind names"),
    };
    Expr::new(kind, expr.sort.clone(), expr.span)
}

/// [`substitute`] for one local.
pub fn substitute_one(program: &Program, expr: &Expr, id: LocalId, value: &Expr) -> Expr {
    substitute(program, expr, &BTreeMap::from([(id, value.clone())]))
}

/// Replaces each occurrence of a term. No binder of `expr` may capture a variable of either term.
pub fn replace(expr: &Expr, term: &Expr, replacement: &Expr) -> Expr {
    if expr.sort == term.sort && lang::typed::alpha::is_alpha_equivalent(expr, term) {
        return replacement.clone();
    }
    map_children(expr, &mut |child| replace(child, term, replacement))
}

/// Collects the operands of a nested union, in order.
pub(crate) fn flatten_union(set: &Expr, parts: &mut Vec<Expr>) {
    if let ExprKind::Union(left, right) = &set.kind {
        flatten_union(left, parts);
        flatten_union(right, parts);
    } else {
        parts.push(set.clone());
    }
}

/// Collects the state variables that an expression reads at `time`, directly or through operators.
pub fn reads(program: &Program, expr: &Expr, time: Time, into: &mut BTreeSet<VariableId>) {
    if !expr.has(Form::State) {
        return;
    }
    match &expr.kind {
        ExprKind::Variable(id, at) if *at == time => {
            into.insert(*id);
        }
        ExprKind::Apply(operator, _, at) => match (*at, time) {
            (Time::Now, Time::Now) | (Time::Next, Time::Next) => {
                into.extend(program.support(*operator, Time::Now));
            }
            (Time::Now, Time::Next) => into.extend(program.support(*operator, Time::Next)),
            (Time::Next, Time::Now) => {}
        },
        _ => {}
    }
    expr.for_each_child(&mut |child| reads(program, child, time, into));
}

/// Whether the expression mentions the next state.
pub fn mentions_next(program: &Program, expr: &Expr) -> bool {
    expr.has(Form::State)
        && any(expr, &mut |node| match &node.kind {
            ExprKind::Variable(_, Time::Next)
            | ExprKind::Apply(_, _, Time::Next)
            | ExprKind::Unchanged(_)
            | ExprKind::ActionBox(..) => true,
            ExprKind::Apply(operator, _, Time::Now) => program.is_action(*operator),
            _ => false,
        })
}

/// Primes an expression, which must not mention the next state.
pub fn prime(program: &Program, expr: &Expr) -> Expr {
    if !expr.has(Form::State) {
        return expr.clone();
    }
    match &expr.kind {
        ExprKind::Variable(id, _) => {
            Expr::new(ExprKind::Variable(*id, Time::Next), expr.sort.clone(), expr.span)
        }
        ExprKind::Apply(operator, args, _) if !program.support(*operator, Time::Now).is_empty() => {
            let args = args.iter().map(|arg| prime(program, arg)).collect();
            Expr::new(ExprKind::Apply(*operator, args, Time::Next), expr.sort.clone(), expr.span)
        }
        _ => map_children(expr, &mut |child| prime(program, child)),
    }
}

/// Expands `UNCHANGED e` to equations, and `[A]_v` to `A \/ UNCHANGED v`; `None` for any other expression.
pub fn with_primes(program: &Program, expr: &Expr) -> Option<Expr> {
    match &expr.kind {
        ExprKind::Unchanged(of) => Some(unchanged(program, of)),
        ExprKind::ActionBox(action, subscript) => {
            let stutter = unchanged(program, subscript);
            Some(formula(ExprKind::Or(vec![action.clone(), stutter]), expr.span))
        }
        _ => None,
    }
}

/// `UNCHANGED e` as equations; a tuple or sequence is unchanged if its components are.
pub fn unchanged(program: &Program, of: &Expr) -> Expr {
    match &of.kind {
        ExprKind::Tuple(items) | ExprKind::Sequence(items) => {
            and(items.iter().map(|item| unchanged(program, item)), of.span)
        }
        _ => equal(&prime(program, of), of),
    }
}

/// `Len(s) \in Nat` and `DOMAIN s = 1..Len(s)`, which say in TLA+ that a function is a sequence.
pub fn sequence_formulas(function: &Expr) -> [Expr; 2] {
    let (span, numbers) = (function.span, Sort::Set(Sort::Int.into()));
    let length = Expr::new(ExprKind::Len(function.clone()), Sort::Int, span);
    let naturals = Expr::new(ExprKind::Builtin(BuiltinSet::Nat), numbers.clone(), span);
    let indices = range(&Expr::new(ExprKind::Int(1), Sort::Int, span), &length);

    [
        is_in(&length, &naturals),
        equal(&Expr::new(ExprKind::Domain(function.clone()), numbers, span), &indices),
    ]
}

/// The same formula, in which the outermost quantifiers bind new variables.
pub(crate) fn with_fresh_binders(program: &Program, formula: &Expr) -> Expr {
    let ExprKind::Quantifier(kind, binders, body) = &formula.kind else {
        return map_children(formula, &mut |child| with_fresh_binders(program, child));
    };
    let fresh: Vec<Binder> =
        binders.iter().map(|it| Binder { local: program.fresh_like(it.local), ..it.clone() }).collect();
    let map =
        binders.iter().zip(&fresh).map(|(old, new)| (old.local, program.local_expr(new.local))).collect();
    quantifier(*kind, fresh, substitute(program, body, &map))
}
