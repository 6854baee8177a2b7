//! Decides propositional temporal logic with a symbolic tableau (Clarke, Grumberg and Hamaguchi, 1994).
//!
//! A state of the tableau gives a truth value to each *atom*: a formula that is neither a Boolean combination nor primed as a whole.
//! A formula stands for a set of steps, so that `P'` needs no variable of its own. Sound, for any list of atoms: their truth values
//! along a behavior form a path that satisfies the step relation, and takes a step of each fairness condition again and again.

use indexmap::IndexSet;
use lang::typed::Time;

use super::diagram::{Diagram, Diagrams, FALSE, TRUE};
use super::temporal::lasts;
use crate::binding::substitute;
use crate::term::{Level, Op, Term};

/// Whether such a path starts where the formula is true, unless an atom is missing or the diagrams grow too large.
pub(super) fn is_satisfiable(formula: &Term, atoms: &IndexSet<Term>) -> Option<bool> {
    let mut diagrams = Diagrams::default();
    let start = diagram(&mut diagrams, atoms, formula)?;

    let (mut relations, mut fairness) = (Vec::new(), vec![TRUE]);
    for (index, atom) in atoms.iter().enumerate().rev() {
        let now = diagrams.node(2 * index, FALSE, TRUE)?;
        let next = diagrams.shifted(now)?;
        let equivalent = if atom.op == Op::Always {
            let inner = diagram(&mut diagrams, atoms, &atom.args[0])?;
            fairness.push(diagrams.ite(inner, now, TRUE)?);
            diagrams.and(inner, next)?
        } else {
            let later = |value, otherwise| if lasts(atom, value) { next } else { otherwise };
            diagrams.ite(now, later(true, TRUE), later(false, FALSE))?
        };

        let negation = diagrams.ite(equivalent, FALSE, TRUE)?;
        relations.push((atom, now, diagrams.ite(now, equivalent, negation)?));
    }

    // A lasting atom that must be true at the start is true all along the path. Fixing these first keeps the relation small.
    let (mut step, mut weaker) = (TRUE, FALSE);
    while std::mem::replace(&mut weaker, step) != step {
        let first = diagrams.and(start, step)?;
        for (atom, now, relation) in &relations {
            if lasts(atom, true) && diagrams.ite(*now, FALSE, first)? == FALSE {
                step = diagrams.and(*now, *relation).and_then(|it| diagrams.and(step, it))?;
            }
        }
    }
    let step = relations.iter().try_fold(step, |all, (_, _, it)| diagrams.and(all, *it))?;

    let first = diagrams.and(start, step)?;
    let (mut fair, mut before) = (TRUE, FALSE);
    while std::mem::replace(&mut before, fair) != fair {
        for condition in &fairness {
            let last = diagrams.and(step, *condition).and_then(|it| diagrams.predecessors(it, fair))?;
            let (mut reaching, mut fewer) = (diagrams.and(fair, last)?, FALSE);
            while std::mem::replace(&mut fewer, reaching) != reaching {
                let earlier = diagrams.predecessors(step, reaching)?;
                reaching = diagrams.ite(earlier, fair, reaching)?;
            }

            fair = reaching;
            if diagrams.predecessors(first, fair)? == FALSE {
                return Some(false);
            }
        }
    }
    Some(true)
}

/// Atom `n` is the variable `2n` in the current state, and `2n + 1` in the next.
fn diagram(diagrams: &mut Diagrams, atoms: &IndexSet<Term>, formula: &Term) -> Option<Diagram> {
    let mut operands = formula.args.iter();
    match formula.op {
        Op::Not => diagram(diagrams, atoms, &formula.args[0]).and_then(|it| diagrams.ite(it, FALSE, TRUE)),
        Op::And => operands
            .try_fold(TRUE, |all, it| diagram(diagrams, atoms, it).and_then(|it| diagrams.and(all, it))),
        Op::Or => operands.try_fold(FALSE, |any, it| {
            diagram(diagrams, atoms, it).and_then(|it| diagrams.ite(any, TRUE, it))
        }),
        _ => match unprimed(formula) {
            Some(predicate) => diagram(diagrams, atoms, &predicate).and_then(|it| diagrams.shifted(it)),
            None => diagrams.node(2 * atoms.get_index_of(formula)?, FALSE, TRUE),
        },
    }
}

/// `P`, if the formula is `P'`.
pub fn unprimed(formula: &Term) -> Option<Term> {
    let earlier = |it: Term| match it.op {
        Op::Variable(id, time) => {
            Some((time == Time::Next).then(|| (it, Term::leaf(Op::Variable(id, Time::Now)))))
        }
        _ => None,
    };
    let values = formula.subterms().into_iter().filter_map(earlier).collect::<Option<_>>()?;
    (formula.level == Level::Action).then(|| substitute(formula, &values))
}
