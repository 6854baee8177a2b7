//! Decides propositional temporal logic with a symbolic tableau (Clarke, Grumberg and Hamaguchi, 1994).
//!
//! A state of the tableau gives a truth value to each *atom*: a formula that is neither a Boolean combination nor primed as a whole.
//! A formula stands for a set of steps, so that `P'` needs no variable of its own. Sound: the truth values along any behavior form
//! a path that satisfies the step relation, and takes a step of each fairness condition again and again.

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
    /// The positions of the atoms that have their entry in `steps`.
    defined: IndexSet<usize>,
    steps: Vec<Diagram>,
    /// Each atom that stays true once it is, with its entry in `steps`.
    lasting: Vec<(Diagram, Diagram)>,
    fairness: Vec<Diagram>,
}

/// Whether such a path starts where the formula is true, unless the diagrams grow too large.
pub(super) fn is_satisfiable(formula: &Term) -> Option<bool> {
    let mut tableau = Tableau::default();
    tableau.add_atoms(formula);
    let start = tableau.diagram(formula)?;
    let Tableau { mut diagrams, steps, mut lasting, fairness, .. } = tableau;

    // A lasting atom that must be true at the start is true all along the path. Fixing these first keeps the relation small.
    let (mut step, mut weaker) = (TRUE, FALSE);
    while std::mem::replace(&mut weaker, step) != step {
        let first = diagrams.and(start, step)?;
        for (atom, relation) in std::mem::take(&mut lasting) {
            if diagrams.ite(atom, FALSE, first)? == FALSE {
                step = diagrams.and(atom, relation).and_then(|it| diagrams.and(step, it))?;
            } else {
                lasting.push((atom, relation));
            }
        }
    }
    let step = steps.into_iter().try_fold(step, |all, it| diagrams.and(all, it))?;

    let first = diagrams.and(start, step)?;
    let fair_steps: Vec<Diagram> =
        fairness.iter().chain(&[TRUE]).map(|it| diagrams.and(step, *it)).collect::<Option<_>>()?;

    let (mut fair, mut before) = (TRUE, FALSE);
    while std::mem::replace(&mut before, fair) != fair {
        for last in &fair_steps {
            let (mut reaching, mut fewer) = (diagrams.predecessors(*last, fair)?, FALSE);
            reaching = diagrams.and(fair, reaching)?;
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

impl Tableau {
    /// Returns the outermost atoms of a formula. `[]F` goes next to the atoms of `F`, because a diagram grows exponentially with
    /// the number of related variables that lie far apart.
    fn add_atoms(&mut self, formula: &Term) -> Vec<Term> {
        if matches!(formula.op, Op::Not | Op::And | Op::Or) {
            return formula.args.iter().flat_map(|it| self.add_atoms(it)).collect();
        }
        if let Some(predicate) = unprimed(formula) {
            return self.add_atoms(&predicate);
        }

        if !self.atoms.contains(formula) {
            let inner = if formula.op == Op::Always { self.add_atoms(&formula.args[0]) } else { Vec::new() };
            let first = inner.iter().filter_map(|it| self.atoms.get_index_of(it)).min();
            self.atoms.shift_insert(first.unwrap_or(self.atoms.len()), formula.clone());
        }
        vec![formula.clone()]
    }

    fn diagram(&mut self, formula: &Term) -> Option<Diagram> {
        let mut operands = formula.args.iter();
        match formula.op {
            Op::Not => self.diagram(&formula.args[0]).and_then(|it| self.diagrams.ite(it, FALSE, TRUE)),
            Op::And => {
                operands.try_fold(TRUE, |all, it| self.diagram(it).and_then(|it| self.diagrams.and(all, it)))
            }
            Op::Or => operands
                .try_fold(FALSE, |any, it| self.diagram(it).and_then(|it| self.diagrams.ite(any, TRUE, it))),
            _ => match unprimed(formula) {
                Some(predicate) => self.diagram(&predicate).and_then(|it| self.diagrams.shifted(it)),
                None => self.atom(formula),
            },
        }
    }

    fn atom(&mut self, atom: &Term) -> Option<Diagram> {
        let index = self.atoms.get_index_of(atom)?;
        let (now, next) =
            (self.diagrams.node(2 * index, FALSE, TRUE)?, self.diagrams.node(2 * index + 1, FALSE, TRUE)?);
        let equivalent = if !self.defined.insert(index) {
            return Some(now);
        } else if atom.op == Op::Always {
            let inner = self.diagram(&atom.args[0])?;
            self.fairness.push(self.diagrams.ite(inner, now, TRUE)?);
            self.diagrams.and(inner, next)?
        } else {
            self.diagrams.ite(
                now,
                if lasts(atom, true) { next } else { TRUE },
                if lasts(atom, false) { next } else { FALSE },
            )?
        };

        let negation = self.diagrams.ite(equivalent, FALSE, TRUE)?;
        let relation = self.diagrams.ite(now, equivalent, negation)?;
        self.steps.push(relation);
        self.lasting.extend(lasts(atom, true).then_some((now, relation)));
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
