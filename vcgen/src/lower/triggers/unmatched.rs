//! Triggers for a goal that asks for a witness of an opaque predicate.
//!
//! The negation of `\E x \in S : P(x)` is triggered by `P(x)`. If only its own definition mentions `P` besides, no
//! such term ever arises, so the clause gets its other guards, here `x \in S`, as a further trigger.

use super::candidates::{Candidate, Candidates, covers};
use super::{MAX_TERMS, mentions};
use crate::lower::clauses::{INTEGERS, defined_symbol};
use crate::lower::roles::Role;
use crate::vc::{LabeledHypothesis, Origin, Quant, SymbolId, Term, Vc, VcSort};

/// Adds a trigger to each clause of the goal whose triggers can match no term.
pub(crate) fn add_guard_triggers(vc: &Vc, hypotheses: &mut [LabeledHypothesis]) {
    let Some(goal) = hypotheses.iter().position(|it| it.origin == Origin::Goal) else { return };

    let mut added = Vec::new();
    for (position, clause) in clauses(&hypotheses[goal].formula).iter().enumerate() {
        let Term::Quant(quant) = clause else { continue };
        let is_unmatched = |term: &Term| {
            opaque_predicate(vc, term).is_some_and(|symbol| !occurs_elsewhere(vc, hypotheses, clause, symbol))
        };

        if quant.triggers.iter().all(|trigger| trigger.iter().any(is_unmatched)) {
            added.extend(guard_trigger(vc, quant).map(|trigger| (position, trigger)));
        }
    }

    let clauses = match &mut hypotheses[goal].formula {
        Term::And(clauses) => clauses.as_mut_slice(),
        single => std::slice::from_mut(single),
    };
    for (position, trigger) in added {
        if let Term::Quant(quant) = &mut clauses[position] {
            quant.triggers.push(trigger);
        }
    }
}

fn clauses(formula: &Term) -> &[Term] {
    match formula {
        Term::And(clauses) => clauses,
        single => std::slice::from_ref(single),
    }
}

/// The symbol, if a term applies an opaque predicate.
fn opaque_predicate(vc: &Vc, term: &Term) -> Option<SymbolId> {
    let Term::App(id, _) = term else { return None };
    let symbol = &vc.symbols[*id];
    (symbol.result == VcSort::Bool && symbol.is(Role::Operator)).then_some(*id)
}

/// Whether a symbol occurs outside its definition and one clause.
fn occurs_elsewhere(vc: &Vc, hypotheses: &[LabeledHypothesis], clause: &Term, symbol: SymbolId) -> bool {
    hypotheses.iter().any(|hypothesis| {
        let mut others = clauses(&hypothesis.formula).iter().filter(|it| !std::ptr::eq(*it, clause));
        others.any(|it| mentions(it, symbol))
            && defined_symbol(vc, hypothesis.label.trim_end_matches(INTEGERS)) != Some(symbol)
    })
}

/// The best trigger among the premises that are not opaque. A clause that has no trigger is left to the solver.
fn guard_trigger(vc: &Vc, quant: &Quant) -> Option<Vec<Term>> {
    if quant.triggers.is_empty() {
        return None;
    }

    let candidates = Candidates::of(vc, &quant.body);
    let wanted = candidates.set(quant.vars.iter().map(|(id, _)| *id))?;
    let is_guard =
        |it: &&Candidate<'_>| it.predicate && it.premise && opaque_predicate(vc, it.term).is_none();
    let guards: Vec<&Candidate<'_>> = candidates.all.iter().filter(is_guard).collect();

    (1..=MAX_TERMS).find_map(|size| covers(&guards, wanted, size).into_iter().next())
}
