//! Describes a behavior that satisfies some temporal formulas, as facts about its suffixes.
//!
//! Sound: each step pushes a negation inwards, splits a disjunction, names a witness, or drops a conjunct.

use super::enabled;
use super::statement::top_conjuncts;
use crate::binding::{bind, open_fresh};
use crate::logic::{and, binary, eventually, implies, member, not, or, truth, unary};
use crate::term::{Level, Op, Term};

/// The position of a suffix that starts later than all others so far, at an unknown time.
pub(super) const LATER: usize = usize::MAX;

/// Variables with constant domains, and constant formulas that restrict them.
#[derive(Clone, Default)]
pub(super) struct Scope {
    pub(super) binders: Vec<[Term; 2]>,
    pub(super) guards: Vec<Term>,
}

impl Scope {
    /// The formula for all values of the variables.
    pub(super) fn all(&self, formula: Term) -> Term {
        let body = implies(&and(self.guards.clone()), formula);
        self.binders.iter().rfold(body, |body, [x, set]| binary(Op::Forall, set, &bind(x, &body)))
    }

    /// The formula that the variables have finitely many values.
    pub(super) fn is_finite(&self) -> Term {
        let outer = |inner, [x, set]: &[Term; 2]| {
            and([unary(Op::IsFinite, set), binary(Op::Forall, set, &bind(x, &inner))])
        };
        self.binders.iter().rfold(truth(true), outer)
    }
}

/// A formula that holds of the suffix at position `from`, for all values in `scope`.
#[derive(Clone)]
pub(super) struct Fact {
    pub(super) formula: Term,
    pub(super) scope: Scope,
    pub(super) from: usize,
    /// Whether it also holds of all later suffixes.
    pub(super) is_always: bool,
}

/// One case of a behavior. Its suffixes are numbered in the order in which they start; 0 is all of it.
#[derive(Clone, Default)]
pub(super) struct Violation {
    /// Constants for the witnesses of `\E`.
    pub(super) fixed: Vec<Term>,
    /// The facts without temporal operators.
    pub(super) facts: Vec<Fact>,
    /// `WF`, `SF` or `~>`, with two formulas: if the first holds forever, the second holds at some point.
    pub(super) conditions: Vec<(&'static str, [Term; 2], Fact)>,
    /// A formula of the next suffix. Two such suffixes could start in either order, so only one is kept.
    pub(super) eventuality: Option<Fact>,
}

impl Violation {
    /// Adds the `open` facts, last first, and returns the cases. The `premises` hold of the whole behavior.
    pub(super) fn cases(mut self, mut open: Vec<Fact>, premises: &[Term]) -> Vec<Self> {
        while let Some(mut fact) = open.pop().or_else(|| self.eventuality.take()) {
            let formula = pushed(&fact.formula);
            let is_plain = !fact.is_always && fact.scope.binders.is_empty() && fact.scope.guards.is_empty();
            let is_premise = |it: &Term| top_conjuncts(it).iter().all(|it| premises.contains(it));
            match (&formula.op, &formula.args[..]) {
                (Op::And, items) => open.extend(items.iter().rev().map(|it| fact.with(it))),
                _ if formula.level < Level::Temporal => self.facts.push(fact),
                (Op::Always, [inner]) => open.push(Fact { is_always: true, ..fact.with(inner) }),
                (Op::Forall, [set, body]) if set.level == Level::Constant => {
                    let (variable, body) = open_fresh(body);
                    fact.scope.binders.push([variable, set.clone()]);
                    open.push(fact.with(&body));
                }
                (Op::Exists, [set, body]) if is_plain => {
                    let (variable, body) = open_fresh(body);
                    open.extend([fact.with(&body), fact.with(&member(&variable, set))]);
                    self.fixed.push(variable);
                }
                (Op::Or, [unless, inner]) if unless.level == Level::Constant => {
                    fact.scope.guards.push(not(unless));
                    open.push(fact.with(inner));
                }
                (Op::Or, [unless, inner])
                    if fact.from == 0 && !fact.is_always && is_premise(&not(unless)) =>
                {
                    open.push(fact.with(inner));
                }
                (Op::Or, items) if is_plain => {
                    let case = |it| self.clone().cases([&open[..], &[fact.with(it)]].concat(), premises);
                    return items.iter().flat_map(case).collect();
                }
                (Op::Or, [unless, effect]) if fact.is_always && unless.level <= Level::State => {
                    let effect = pushed(effect);
                    if effect.op == Op::Liveness("<>") && effect.args[0].level < Level::Temporal {
                        self.conditions.push(("~>", [not(unless), effect.args[0].clone()], fact));
                    }
                }
                (Op::Liveness(kind @ ("WF" | "SF")), [step, possible]) => {
                    self.conditions.push((kind, [enabled(possible), step.clone()], fact));
                }
                // Each value of the variables has a time of its own; finitely many times have a latest one.
                (Op::Liveness("<>"), [inner]) if pushed(inner).op == Op::Always => {
                    fact.scope.guards.push(fact.scope.is_finite());
                    open.push(Fact { from: LATER, ..fact.with(inner) });
                }
                (Op::Liveness("<>"), [inner]) if fact.is_always && inner.level < Level::Temporal => {
                    self.conditions.push(("~>", [truth(true), inner.clone()], fact));
                }
                (Op::Liveness("<>"), [inner]) if is_plain => {
                    self.eventuality = Some(Fact { from: fact.from + 1, ..fact.with(inner) });
                }
                _ => {}
            }
        }
        vec![self]
    }
}

impl Fact {
    pub(super) fn new(formula: &Term) -> Self {
        Self { formula: formula.clone(), scope: Scope::default(), from: 0, is_always: false }
    }

    fn with(&self, formula: &Term) -> Self {
        Self { formula: formula.clone(), ..self.clone() }
    }
}

/// An equivalent formula, in which a negation is pushed past the top operator.
fn pushed(formula: &Term) -> Term {
    let (formula, always) = (formula.unlabeled(), |it: &Term| unary(Op::Always, it));
    let Some(inner) = formula.args.first().filter(|_| formula.op == Op::Not) else { return formula.clone() };
    match (&inner.unlabeled().op, &inner.unlabeled().args[..]) {
        _ if inner.level < Level::Temporal => formula.clone(),
        (Op::Not, [operand]) => pushed(operand),
        (Op::And, items) => or(items.iter().map(not)),
        (Op::Or, items) => and(items.iter().map(not)),
        (op @ (Op::Forall | Op::Exists), [set, body]) => {
            let (variable, body) = open_fresh(body);
            binary(
                if *op == Op::Forall { Op::Exists } else { Op::Forall },
                set,
                &bind(&variable, &not(&body)),
            )
        }
        (Op::Always, [operand]) => eventually(&not(operand)),
        (Op::Liveness("<>"), [operand]) => always(&not(operand)),
        (Op::Liveness("WF"), [step, possible]) => eventually(&always(&and([enabled(possible), not(step)]))),
        (Op::Liveness("SF"), [step, possible]) => {
            and([always(&eventually(&enabled(possible))), eventually(&always(&not(step)))])
        }
        _ => formula.clone(),
    }
}
