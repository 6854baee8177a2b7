//! Searches for violations that need a large integer as the choice of an action, such as an amount above a limit.
//! The other searches try only small integers. Here Z3 solves the specification, unrolled for a few steps, and the
//! evaluator searches with the integers of its model.
//!
//! Soundness: the model is only a hint. The evaluator confirms the assumptions and the whole trace.
#![allow(clippy::wildcard_enum_match_arm, reason = "few forms mention the state or an integer")]

use std::collections::BTreeSet;

use budget::Budget;
use eval::instance::{Constant, Instance};
use eval::specification::{InvarianceClaim, invariance_claim};
use eval::value::Value;
use lang::ids::IdVec;
use lang::sort::Sort;
use lang::typed::walk::any_reachable;
use lang::typed::{
    Arithmetic, BuiltinSet, Expr, ExprKind, Fact, FactKind, Module, Quantifier, Symbol, Time, VariableId,
};
use refute::violation::ViolationSearch;
use solver::discharge::{NotProved, Outcome};
use solver::model::{self, Model};
use vcgen::expr::{self, and, equal, number};
use vcgen::program::Program;

use crate::evidence::ViolatingTrace;
use crate::solving::Solving;
use crate::vacuity::solve::answer_with_model;

/// The least number that the other searches seldom reach.
const LARGE: u64 = 100;
/// The length of the longest trace. Z3 seldom solves a longer one within a small budget.
const MAX_STEPS: usize = 6;

/// An unknown for each variable.
type Unknowns = IdVec<VariableId, Expr>;

/// A short trace that violates an invariant in an instance, if the theorem involves a large number and an action
/// chooses an integer.
pub(crate) fn find_violation(
    module: &Module,
    fact: usize,
    instance: &dyn Fn() -> Option<Instance>,
    program: &Program,
    solving: &Solving<'_>,
    budget: Budget,
) -> Option<ViolatingTrace> {
    let theorem = &module.facts[fact];
    let claim = invariance_claim(module, theorem)?;
    if !chooses_integers(module, &claim) {
        return None;
    }
    let instance = &instance().filter(|instance| has_large_number(module, theorem, instance))?;

    let (n_steps, model) = program.with_temporary_locals(|| {
        let is_over = || budget.is_exhausted() || solving.stop.is_set();
        solve_unrolled(module, &claim, instance, program, solving, &is_over)
    })?;
    let mut large_integers = integers_of(&model);
    large_integers.retain(|it| !instance.integers.contains(it));

    let instance = Instance { large_integers: large_integers.into_iter().collect(), ..instance.clone() };
    let search = ViolationSearch::of_theorem(module, theorem, solving.stop.flag())?;
    search.find_with_large_integers(&instance, n_steps, budget).map(Into::into)
}

/// Whether a specification chooses from `Nat`, `Int` or an interval.
fn chooses_integers(module: &Module, claim: &InvarianceClaim) -> bool {
    let has_integers = |set: &Expr| {
        any_reachable(module, [set], |part| {
            matches!(part.kind, ExprKind::Builtin(BuiltinSet::Nat | BuiltinSet::Int) | ExprKind::Range(..))
        })
    };
    let formulas = claim.spec.init.iter().chain(claim.spec.next.iter().map(|(action, _)| action));
    any_reachable(module, formulas, |part| match &part.kind {
        ExprKind::Quantifier(Quantifier::Exists, binders, _) => {
            binders.iter().filter_map(|binder| binder.domain.as_ref()).any(has_integers)
        }
        ExprKind::In(member, set) => matches!(member.kind, ExprKind::Variable(..)) && has_integers(set),
        _ => false,
    })
}

/// Whether a theorem depends on a large number, or on a power, which may be one.
fn has_large_number(module: &Module, theorem: &Fact, instance: &Instance) -> bool {
    any_reachable(module, [&theorem.statement], |part| match &part.kind {
        ExprKind::Int(number) => number.unsigned_abs() >= LARGE.into(),
        ExprKind::Arithmetic(Arithmetic::Power, ..) => true,
        ExprKind::Constant(id) => {
            matches!(instance.constants[*id], Constant::Value(Value::Int(number)) if number.unsigned_abs() >= LARGE)
        }
        _ => false,
    })
}

/// The least number of steps after which Z3 finds an invariant false, with its model.
fn solve_unrolled(
    module: &Module,
    claim: &InvarianceClaim,
    instance: &Instance,
    program: &Program,
    solving: &Solving<'_>,
    is_over: &dyn Fn() -> bool,
) -> Option<(usize, Model)> {
    let span = claim.invariants.first()?.span;
    let init = program.translate(&and(claim.spec.init.iter().cloned(), span));
    let next = program.translate(&and(claim.spec.next.iter().map(|(action, _)| action.clone()), span));
    let invariant = program.translate(&and(claim.invariants.iter().cloned(), span));
    let new_state = || -> Unknowns {
        let unknown = |it: &Symbol| program.fresh(&it.name, it.sort.clone(), it.span);
        module.variables.iter().map(|variable| program.local_expr(unknown(variable))).collect()
    };

    let assumptions = module.facts.iter().filter(|fact| fact.kind != FactKind::Theorem);
    let mut premises: Vec<Expr> = assumptions.map(|fact| program.translate(&fact.statement)).collect();
    for (id, symbol) in module.constants.iter_enumerated() {
        let constant = Expr::new(ExprKind::Constant(id), symbol.sort.clone(), symbol.span);
        if let Constant::Value(value) = &instance.constants[id] {
            premises.extend(literal(value, &constant).map(|value| equal(&constant, &value)));
        }
    }

    let mut state = new_state();
    premises.push(in_states(program, &init, [&state, &state])?);
    for n_steps in 0..=MAX_STEPS {
        let goal = in_states(program, &invariant, [&state, &state])?;
        match answer_with_model(program, &premises, &goal, solving)? {
            Outcome::NotProved(NotProved::Satisfiable(model)) => return Some((n_steps, model)),
            Outcome::Proved { .. } if !is_over() => {}
            _ => return None,
        }
        let successor = new_state();
        premises.push(in_states(program, &next, [&state, &successor])?);
        state = successor;
    }
    None
}

/// A number, a string or a set of such values, with the sort and the location of another expression.
fn literal(value: &Value, like: &Expr) -> Option<Expr> {
    let with_kind = |kind| Expr::new(kind, like.sort.clone(), like.span);
    match (value, &like.sort) {
        (Value::Bool(truth), _) => Some(expr::bool(*truth, like.span)),
        (Value::Int(integer), _) => Some(number((*integer).into(), like.span)),
        (Value::Str(text), _) => Some(with_kind(ExprKind::Str(text.clone()))),
        (Value::Set(members), Sort::Set(sort)) => {
            let like = Expr::new(like.kind.clone(), Sort::clone(sort), like.span);
            let members = members.iter().map(|member| literal(member, &like)).collect::<Option<_>>()?;
            Some(with_kind(ExprKind::SetEnum(members)))
        }
        _ => None,
    }
}

/// A formula with unknowns in place of its unprimed and primed variables. `None` if a recursive operator reads one.
fn in_states(program: &Program, formula: &Expr, states @ [now, next]: [&Unknowns; 2]) -> Option<Expr> {
    if let Some(expanded) = expr::with_primes(program, formula) {
        return in_states(program, &expanded, states);
    }
    let reads_state =
        |operator| [Time::Now, Time::Next].iter().any(|time| !program.support(operator, *time).is_empty());
    match &formula.kind {
        ExprKind::Variable(id, Time::Now) => Some(now[*id].clone()),
        ExprKind::Variable(id, Time::Next) => Some(next[*id].clone()),
        ExprKind::Apply(operator, args, time) if reads_state(*operator) => {
            let is_unfolded = !program.is_recursive(*operator);
            in_states(program, &is_unfolded.then(|| program.unfold(*operator, args, *time))?, states)
        }
        _ => {
            let mut is_whole = true;
            let replaced = expr::map_children(formula, &mut |child| {
                let replaced = in_states(program, child, states);
                is_whole &= replaced.is_some();
                replaced.unwrap_or_else(|| child.clone())
            });
            is_whole.then_some(replaced)
        }
    }
}

/// The integers in a model that the evaluator can represent.
fn integers_of(model: &Model) -> BTreeSet<i64> {
    let mut values: Vec<&model::Value> = Vec::new();
    for (_, table) in &model.symbols {
        values.extend(table.entries.iter().flat_map(|(args, result)| args.iter().chain([result])));
        values.extend(&table.default);
    }
    let integer = |value: &model::Value| match value {
        model::Value::Int(number) => i64::try_from(*number).ok(),
        _ => None,
    };
    values.into_iter().filter_map(integer).collect()
}
