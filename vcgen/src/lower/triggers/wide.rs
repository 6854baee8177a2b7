//! Clauses with more variables than an ordinary trigger covers.
//!
//! In a lemma about a round, a value, a quorum and a message, each variable may occur in its own guard only. The
//! trigger must then consist of all guards. If the clause has a witness that depends on these variables, that is a
//! matching loop: the witness has a round and a value, which trigger the next instance. Such a clause is first given
//! to the solver at the terms that are known to satisfy its guards, which include the constants of the goal.

use std::collections::BTreeMap;

use super::candidates::{Candidate, Candidates, VarSet, covers};
use super::{MAX_INSTANCES, MAX_TERMS, has};
use crate::lower::clauses::Clause;
use crate::lower::roles::Role;
use crate::lower::subterms::{mentions_variable, replace, variables_of};
use crate::vc::{SymbolId, Term, VarId, Vc};

/// Maximum number of guards in a trigger.
const MAX_GUARDS: usize = 6;

/// For each unary predicate, the ground terms of which a hypothesis asserts it.
pub(super) type Members = BTreeMap<SymbolId, Vec<Term>>;

/// Collects the ground facts `P(t)` among these clauses.
pub(super) fn add_members(clause: &Term, members: &mut Members) {
    if let Term::App(predicate, args) = clause
        && let [member] = &args[..]
        && variables_of(member).is_empty()
    {
        let known = members.entry(*predicate).or_default();
        if !known.contains(member) {
            known.push(member.clone());
        }
    }
}

/// The triggers that consist of more guards than an ordinary trigger has terms.
pub(super) fn guard_triggers(candidates: &[Candidate<'_>], wanted: VarSet) -> Vec<Vec<Term>> {
    let guards: Vec<&Candidate<'_>> = candidates.iter().filter(|it| it.predicate && it.premise).collect();
    let mut by_size = (MAX_TERMS + 1..=MAX_GUARDS).map(|size| covers(&guards, wanted, size));
    by_size.find(|triggers| !triggers.is_empty()).unwrap_or_default()
}

/// The instances of a wide clause in which the variables of its witnesses are known members of their sets. `None` if
/// the clause has an ordinary trigger, or no such variable.
pub(super) fn instances_at_members(vc: &Vc, clause: &Clause, members: &Members) -> Option<Vec<Clause>> {
    if clause.vars.len() <= MAX_TERMS {
        return None;
    }
    let candidates = Candidates::of(vc, &clause.body);
    let wanted = candidates.set(clause.vars.iter().map(|(id, _)| *id))?;
    let all: Vec<&Candidate<'_>> = candidates.all.iter().collect();
    if (1..=MAX_TERMS).any(|size| !covers(&all, wanted, size).is_empty()) {
        return None;
    }
    let has_witness = |id: VarId| {
        has(&clause.body, &|term| {
            matches!(term, Term::App(symbol, _) if vc.symbols[*symbol].is(Role::Skolem))
                && mentions_variable(term, id)
        })
    };
    let mut guards: BTreeMap<VarId, SymbolId> = BTreeMap::new();
    for guard in all.iter().filter(|it| it.predicate && it.premise) {
        if let Term::App(set, args) = guard.term
            && let [Term::Var(id)] = args[..]
            && has_witness(id)
        {
            guards.entry(id).or_insert(*set);
        }
    }
    if guards.is_empty() {
        return None;
    }
    let mut maps = vec![BTreeMap::new()];
    for (id, set) in &guards {
        let extended = |member: &Term, map: &BTreeMap<VarId, Term>| {
            map.clone().into_iter().chain([(*id, member.clone())]).collect()
        };
        let values = members.get(set).into_iter().flatten();
        maps =
            values.flat_map(|it| maps.iter().map(move |map| extended(it, map))).take(MAX_INSTANCES).collect();
    }
    let vars: Vec<_> = clause.vars.iter().copied().filter(|(id, _)| !guards.contains_key(id)).collect();
    Some(maps.iter().map(|map| Clause { vars: vars.clone(), body: replace(&clause.body, map) }).collect())
}
