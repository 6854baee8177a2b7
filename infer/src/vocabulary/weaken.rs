//! Weakens quorum conditions. "Every member of a quorum has acted in round `r`" becomes "every member has
//! acted in round `r` or is not yet past it". The safety of round-based protocols depends on whether a quorum
//! can still form, and no guard expresses that.
#![allow(clippy::wildcard_enum_match_arm, reason = "few forms are quorum conditions")]

use eval::substitute::substitute;
use lang::ids::IdVec;
use lang::sort::Sort;
use lang::typed::{Comparison, Expr, ExprKind as K, LocalId, Module, Quantifier, Time};
use vcgen::expr::{any, map_children, or};

use super::flow::Notes;
use super::roles::{Part, Role};
use super::{Word, WordId};
use crate::expr::{formula, name};

/// Builds the weakened forms of a quorum condition, with the same parameters.
pub(super) fn weakened(
    module: &Module,
    notes: &mut Notes,
    word: &Word,
    all: &IdVec<WordId, Word>,
) -> Vec<Expr> {
    let Some((member, deed)) = deed(&word.body).filter(|_| word.body.sort == Sort::Bool) else {
        return Vec::new();
    };
    let Some(&(_, role)) = notes.binders.iter().find(|(binder, _)| binder.local == member) else {
        return Vec::new();
    };
    let (numbers, role) = (numbers_of(module, notes, member, role), notes.roles.root(role));
    let mut early = Vec::new();
    for (round, own) in word.params.iter().filter(|(param, _)| module.locals[*param].sort == Sort::Int) {
        for (number, _) in numbers.iter().filter(|(_, role)| role == own) {
            early.push(formula(
                K::Compare(Comparison::LessEqual, number.clone(), name(module, *round)),
                &deed,
            ));
        }
        // If no variable holds a member's round, use a guard that mentions both a member and a round.
        for guard in all
            .iter()
            .filter(|guard| numbers.is_empty() && guard.body.sort == Sort::Bool && guard.params.len() == 2)
        {
            let value = |(wanted, local): (Role, LocalId)| {
                Some((guard.params.iter().find(|(_, role)| *role == wanted)?.0, name(module, local)))
            };
            let values = [(role, member), (*own, *round)].into_iter().map(value).collect::<Option<_>>();
            early.extend(values.filter(|_| role != *own).map(|values| substitute(&guard.body, &values)));
        }
    }
    early
        .into_iter()
        .map(|is_early| replaced(&word.body, &deed, &or([deed.clone(), is_early], deed.span)))
        .collect()
}

/// Extracts `a` and `P` from `\E Q \in Quorums : \A a \in Q : P`, or from a formula that contains
/// `{a \in S : P}`.
fn deed(condition: &Expr) -> Option<(LocalId, Expr)> {
    if let K::Quantifier(Quantifier::Exists, quorums, body) = &condition.kind {
        let K::Quantifier(Quantifier::Forall, members, deed) = &body.kind else { return None };
        let ([quorum], [member]) = (&quorums[..], &members[..]) else { return None };
        let is_of_it = matches!(member.domain.as_ref()?.kind, K::Local(set) if set == quorum.local);
        return is_of_it.then(|| (member.local, deed.clone()));
    }
    let mut found = None;
    any(condition, &mut |part| {
        if let K::SetFilter(member, deed) = &part.kind {
            found = Some((member.local, deed.clone()));
        }
        found.is_some()
    });
    found
}

/// The integer terms `f[a]` and `f[a].n` for a member `a` and a state variable `f`.
fn numbers_of(module: &Module, notes: &mut Notes, member: LocalId, role: Role) -> Vec<(Expr, Role)> {
    let Notes { roles, variables, .. } = notes;
    let mut found = Vec::new();
    for (id, symbol) in module.variables.iter_enumerated() {
        let Sort::Function(_, to) = &symbol.sort else { continue };
        if roles.part(variables[id], Part::Argument) != roles.root(role) {
            continue;
        }
        let made = |kind, sort: &Sort| Expr::new(kind, sort.clone(), symbol.span);
        let value = made(K::Index(made(K::Variable(id, Time::Now), &symbol.sort), name(module, member)), to);
        let own = roles.part(variables[id], Part::Result);
        if let Sort::Record(record) = **to {
            for (at, field) in module.sorts.records[record].fields.iter().enumerate() {
                found
                    .push((made(K::Field(value.clone(), at), &field.sort), roles.part(own, Part::Field(at))));
            }
        }
        found.push((value, own));
    }
    found.retain(|(value, _)| value.sort == Sort::Int);
    found
}

fn replaced(e: &Expr, old: &Expr, new: &Expr) -> Expr {
    if e.same_node(old) { new.clone() } else { map_children(e, &mut |child| replaced(child, old, new)) }
}
