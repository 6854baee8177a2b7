//! Drops the directions of definitions that no proof needs, as the Plaisted-Greenbaum encoding does.
//!
//! If a predicate is only ever assumed, the clauses that conclude it are blocked: they cannot take part in a
//! refutation, but their Skolem terms feed matching loops. Likewise for a predicate that is only ever denied.

use std::collections::BTreeSet;

use super::{clauses_of, defined_symbol};
use crate::lower::roles::Role;
use crate::lower::subterms::each_child;
use crate::vc::{SymbolId, Term, Vc};

/// Symbols with the polarities in which they occur; `true` is positive.
type Occurrences = BTreeSet<(SymbolId, bool)>;

struct ClauseUse {
    /// The occurrences that the clause adds, once it is kept.
    occurrences: Occurrences,
    /// The clause is kept if one of these occurs in a kept clause. Empty if it is no part of a definition.
    resolves_with: Occurrences,
    is_kept: bool,
}

/// Removes the clauses of definitions that cannot be resolved with the other clauses.
pub(super) fn drop_blocked_clauses(vc: &mut Vc) {
    let mut uses: Vec<ClauseUse> = Vec::new();
    for hypothesis in &vc.hypotheses {
        let defined = defined_symbol(vc, &hypothesis.label);
        uses.extend(clauses_of(&hypothesis.formula).iter().map(|clause| ClauseUse::new(vc, clause, defined)));
    }
    let mut known = Occurrences::new();
    vc.goal.iter().for_each(|goal| collect(goal, Some(false), &mut known));
    let mut is_done = false;
    while !is_done {
        is_done = true;
        for clause in uses.iter_mut().filter(|clause| !clause.is_kept) {
            if clause.resolves_with.is_empty() || !clause.resolves_with.is_disjoint(&known) {
                known.append(&mut clause.occurrences);
                (clause.is_kept, is_done) = (true, false);
            }
        }
    }
    let mut uses = uses.iter();
    vc.hypotheses.retain_mut(|hypothesis| {
        let clauses = clauses_of(&hypothesis.formula).iter().zip(&mut uses);
        let kept: Vec<Term> =
            clauses.filter(|(_, it)| it.is_kept).map(|(clause, _)| clause.clone()).collect();
        let has_clause = !kept.is_empty();
        hypothesis.formula = Term::And(kept);
        has_clause
    });
}

impl ClauseUse {
    fn new(vc: &Vc, clause: &Term, defined: Option<SymbolId>) -> Self {
        let mut occurrences = Occurrences::new();
        collect(clause, Some(true), &mut occurrences);
        let mut heads: Occurrences = occurrences.iter().copied().filter(|it| Some(it.0) == defined).collect();
        if heads.is_empty() {
            // The clause may define the name of a quantified disjunct.
            let is_part =
                |(symbol, is_positive): &(SymbolId, bool)| !is_positive && vc.symbols[*symbol].is(Role::Part);
            heads = occurrences.iter().copied().filter(is_part).collect();
        }
        // A recursive definition also uses the symbol that it defines.
        if heads.len() == 1 {
            occurrences = &occurrences - &heads;
        }
        let resolves_with = heads.iter().map(|(symbol, is_positive)| (*symbol, !is_positive)).collect();
        Self { occurrences, resolves_with, is_kept: false }
    }
}

/// Collects the occurrences in a term of this polarity, or of both for `None`.
fn collect(term: &Term, polarity: Option<bool>, into: &mut Occurrences) {
    let opposite = polarity.map(|it| !it);
    match term {
        Term::Not(inner) => collect(inner, opposite, into),
        Term::Implies(premise, conclusion) => {
            collect(premise, opposite, into);
            collect(conclusion, polarity, into);
        }
        Term::And(_) | Term::Or(_) | Term::Quant(_) => each_child(term, |it| collect(it, polarity, into)),
        Term::App(symbol, _) => {
            into.extend([true, false].into_iter().filter(|it| Some(*it) != opposite).map(|it| (*symbol, it)));
            each_child(term, |arg| collect(arg, None, into));
        }
        Term::Bool(_)
        | Term::Int(_)
        | Term::Var(_)
        | Term::Eq(..)
        | Term::Distinct(_)
        | Term::Ite(..)
        | Term::Arith(..)
        | Term::Lt(..)
        | Term::Le(..) => each_child(term, |child| collect(child, None, into)),
    }
}
