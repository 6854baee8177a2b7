//! Weakens quorum conditions. "Every member of a quorum has acted in round `r`" becomes "every member has
//! acted in round `r` or is not yet past it". The safety of round-based protocols depends on whether a quorum
//! can still form, and no guard expresses that.
//!
//! A *word* is an expression of the module that clauses may use, with its free variables as parameters. A
//! *role* is a class of values that the module compares with or assigns to each other, such as ballots.
#![allow(clippy::wildcard_enum_match_arm, reason = "few forms are quorum conditions")]

use eval::substitute::substitute;
use lang::ids::IdVec;
use lang::sort::Sort;
use lang::typed::{Comparison, Expr, ExprKind as K, LocalId, Module, Quantifier, Time};
use vcgen::expr::{any, map_children, or};

use super::flow::FlowFacts;
use super::roles::{Part, Role};
use super::{Word, WordId};
use crate::expr::{formula, local_expr};

/// Builds the weakened forms of a quorum condition, with the same parameters.
pub(super) fn weaken_quorum_condition(
    module: &Module,
    notes: &mut FlowFacts,
    word: &Word,
    all: &IdVec<WordId, Word>,
) -> Vec<Expr> {
    let Some((member, predicate)) = member_condition(&word.body).filter(|_| word.body.sort == Sort::Bool)
    else {
        return Vec::new();
    };
    let Some(&(_, role)) = notes.binders.iter().find(|(binder, _)| binder.local == member) else {
        return Vec::new();
    };
    let (numbers, role) = (member_numbers(module, notes, member, role), notes.roles.root(role));
    let mut early = Vec::new();
    for (round, round_role) in word.params.iter().filter(|(param, _)| module.locals[*param].sort == Sort::Int)
    {
        for (number, _) in numbers.iter().filter(|(_, role)| role == round_role) {
            early.push(formula(
                K::Compare(Comparison::LessEqual, number.clone(), local_expr(module, *round)),
                &predicate,
            ));
        }
        // If no variable holds a member's round, use a guard that mentions both a member and a round.
        for guard in all
            .iter()
            .filter(|guard| numbers.is_empty() && guard.body.sort == Sort::Bool && guard.params.len() == 2)
        {
            let value = |(wanted, local): (Role, LocalId)| {
                Some((guard.params.iter().find(|(_, role)| *role == wanted)?.0, local_expr(module, local)))
            };
            let values =
                [(role, member), (*round_role, *round)].into_iter().map(value).collect::<Option<_>>();
            early.extend(
                values.filter(|_| role != *round_role).map(|values| substitute(&guard.body, &values)),
            );
        }
    }
    early
        .into_iter()
        .map(|is_early| {
            replace_node(&word.body, &predicate, &or([predicate.clone(), is_early], predicate.span))
        })
        .collect()
}

/// Extracts `a` and `P` from `\E Q \in Quorums : \A a \in Q : P`, or from a formula that contains
/// `{a \in S : P}`.
fn member_condition(condition: &Expr) -> Option<(LocalId, Expr)> {
    if let K::Quantifier(Quantifier::Exists, quorums, body) = &condition.kind {
        let K::Quantifier(Quantifier::Forall, members, predicate) = &body.kind else { return None };
        let ([quorum], [member]) = (&quorums[..], &members[..]) else { return None };
        let is_of_it = matches!(member.domain.as_ref()?.kind, K::Local(set) if set == quorum.local);
        return is_of_it.then(|| (member.local, predicate.clone()));
    }
    let mut found = None;
    any(condition, &mut |part| {
        if let K::SetFilter(member, predicate) = &part.kind {
            found = Some((member.local, predicate.clone()));
        }
        found.is_some()
    });
    found
}

/// The integer terms `f[a]` and `f[a].n` for a member `a` and a state variable `f`.
fn member_numbers(module: &Module, notes: &mut FlowFacts, member: LocalId, role: Role) -> Vec<(Expr, Role)> {
    let FlowFacts { roles, variables, .. } = notes;
    let mut terms = Vec::new();
    for (id, symbol) in module.variables.iter_enumerated() {
        let Sort::Function(_, to) = &symbol.sort else { continue };
        if roles.part(variables[id], Part::Argument) != roles.root(role) {
            continue;
        }
        let make_expr = |kind, sort: &Sort| Expr::new(kind, sort.clone(), symbol.span);
        let value = make_expr(
            K::Index(make_expr(K::Variable(id, Time::Now), &symbol.sort), local_expr(module, member)),
            to,
        );
        let result_role = roles.part(variables[id], Part::Result);
        if let Sort::Record(record) = **to {
            for (at, field) in module.sorts.records[record].fields.iter().enumerate() {
                terms.push((
                    make_expr(K::Field(value.clone(), at), &field.sort),
                    roles.part(result_role, Part::Field(at)),
                ));
            }
        }
        terms.push((value, result_role));
    }
    terms.retain(|(value, _)| value.sort == Sort::Int);
    terms
}

fn replace_node(e: &Expr, old: &Expr, new: &Expr) -> Expr {
    if e.same_node(old) { new.clone() } else { map_children(e, &mut |child| replace_node(child, old, new)) }
}
