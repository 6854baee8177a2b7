//! Decides propositional temporal logic with a symbolic tableau (Clarke, Grumberg and Hamaguchi, 1994).
//!
//! A state of the tableau gives a truth value to each *atom*: a formula that is no Boolean combination. Sound: the truth values
//! along any behavior form a path that satisfies the step relation and visits each fairness condition again and again.

use indexmap::IndexSet;
use lang::typed::Time;

use super::diagram::{Diagram, Diagrams, FALSE, TRUE};
use super::temporal::lasts;
use crate::binding::substitute;
use crate::term::{Level, Op, Term};

/// Atom `n` is the variable `2n` in the current state, and `2n + 1` in the next.
#[derive(Default)]
struct Tableau {
    diagrams: Diagrams,
    atoms: IndexSet<Term>,
    steps: Vec<Diagram>,
    fairness: Vec<Diagram>,
}

/// Whether such a path starts where the formula is true, unless the diagrams grow too large.
pub(super) fn is_satisfiable(formula: &Term) -> Option<bool> {
    let mut tableau = Tableau::default();
    let start = tableau.states(formula)?;
    let Tableau { mut diagrams, atoms, steps, fairness } = tableau;

    // The conjuncts `[]F` hold all along the path.
    let mut step = TRUE;
    for always in formula.args.iter().filter(|it| formula.op == Op::And && it.op == Op::Always) {
        step = diagrams
            .node(2 * atoms.get_index_of(always)?, FALSE, TRUE)
            .and_then(|it| diagrams.and(step, it))?;
    }
    let step = steps.into_iter().try_fold(step, |all, it| diagrams.and(all, it))?;

    let (mut fair, mut before) = (TRUE, FALSE);
    while std::mem::replace(&mut before, fair) != fair && diagrams.and(start, fair)? != FALSE {
        for condition in fairness.iter().chain(&[TRUE]) {
            let (target, mut reaching, mut fewer) = (diagrams.and(fair, *condition)?, FALSE, TRUE);
            while std::mem::replace(&mut fewer, reaching) != reaching {
                let next = diagrams.ite(target, TRUE, reaching).and_then(|it| diagrams.shifted(it))?;
                reaching = diagrams.preimage(step, next).and_then(|it| diagrams.and(fair, it))?;
            }
            fair = reaching;
        }
    }
    Some(diagrams.and(start, fair)? != FALSE)
}

impl Tableau {
    fn states(&mut self, formula: &Term) -> Option<Diagram> {
        let mut operands = formula.args.iter();
        match formula.op {
            Op::Not => self.states(&formula.args[0]).and_then(|it| self.diagrams.ite(it, FALSE, TRUE)),
            Op::And => {
                operands.try_fold(TRUE, |all, it| self.states(it).and_then(|it| self.diagrams.and(all, it)))
            }
            Op::Or => operands
                .try_fold(FALSE, |any, it| self.states(it).and_then(|it| self.diagrams.ite(any, TRUE, it))),
            _ => self.atom(formula),
        }
    }

    fn atom(&mut self, atom: &Term) -> Option<Diagram> {
        let (index, is_new) = self.atoms.insert_full(atom.clone());
        let (now, next) =
            (self.diagrams.node(2 * index, FALSE, TRUE)?, self.diagrams.node(2 * index + 1, FALSE, TRUE)?);
        let equivalent = if !is_new {
            return Some(now);
        } else if atom.op == Op::Always {
            let inner = self.states(&atom.args[0])?;
            self.fairness.push(self.diagrams.ite(inner, now, TRUE)?);
            self.diagrams.and(inner, next)?
        } else if let Some(predicate) = unprimed(atom) {
            self.states(&predicate).and_then(|it| self.diagrams.shifted(it))?
        } else {
            self.diagrams.ite(
                now,
                if lasts(atom, true) { next } else { TRUE },
                if lasts(atom, false) { next } else { FALSE },
            )?
        };

        let negation = self.diagrams.ite(equivalent, FALSE, TRUE)?;
        self.steps.push(self.diagrams.ite(now, equivalent, negation)?);
        Some(now)
    }
}

/// `P`, if the formula is `P'`.
fn unprimed(formula: &Term) -> Option<Term> {
    let earlier = |it: Term| match it.op {
        Op::Variable(id, time) => {
            Some((time == Time::Next).then(|| (it, Term::leaf(Op::Variable(id, Time::Now)))))
        }
        _ => None,
    };
    let values = formula.subterms().into_iter().filter_map(earlier).collect::<Option<_>>()?;
    (formula.level == Level::Action).then(|| substitute(formula, &values))
}
