//! Describes a behavior that satisfies some temporal formulas, as facts about its suffixes.
//!
//! The [liveness rules](mod@super::liveness) apply this to the premises of a theorem and the negation of a
//! conclusion, and then refute each case.

use super::enabled;
use super::statement::top_conjuncts;
use crate::binding::{bind, open_fresh};
use crate::logic::{and, binary, eventually, implies, member, not, or, truth, unary};
use crate::term::{Level, Op, Term};

/// The position of a suffix that starts later than all others so far, at an unknown time.
pub(super) const LATER: usize = usize::MAX;

/// One case of a behavior. Its suffixes are numbered in the order in which they start; 0 is all of it.
#[derive(Clone, Default)]
pub(super) struct Violation {
    /// Constants for the witnesses of `\E`.
    pub(super) fixed: Vec<Term>,
    /// The facts without temporal operators.
    pub(super) facts: Vec<Fact>,
    /// The facts that promise progress. A tactic refers to one by its position.
    pub(super) conditions: Vec<Condition>,
    /// A formula of the next suffix. Two such suffixes could start in either order, so only one is kept.
    pub(super) eventuality: Option<Fact>,
}

/// A formula that holds of the suffix at position `from`, for all values in `scope`. A state predicate holds
/// of a suffix if it holds in its first state, and an action if it holds of its first step.
#[derive(Clone)]
pub(super) struct Fact {
    /// The formula, which may mention the variables of the scope.
    pub(super) formula: Term,
    /// The values for which it holds.
    pub(super) scope: Scope,
    /// The position of the suffix.
    pub(super) from: usize,
    /// Whether it also holds of all later suffixes.
    pub(super) is_always: bool,
    /// The name of the lemma that it comes from, or none. It only helps tactics to refer to conditions.
    pub(super) source: String,
}

/// Variables with constant domains, and constant formulas that restrict them.
#[derive(Clone, Default)]
pub(super) struct Scope {
    /// The variables, outermost first. A domain may mention the variables before it.
    pub(super) binders: Vec<Binder>,
    /// The restrictions.
    pub(super) guards: Vec<Term>,
}

/// `variable \in set`
#[derive(Clone)]
pub(super) struct Binder {
    /// The fresh constant that stands for the variable.
    pub(super) variable: Term,
    /// Its domain, which is constant.
    pub(super) set: Term,
}

/// A promise of progress: if the cause holds forever from some state on, the effect holds then or later.
#[derive(Clone)]
pub(super) struct Condition {
    /// The form of its formula, which may promise more.
    pub(super) kind: ConditionKind,
    /// A state predicate.
    pub(super) cause: Term,
    /// A state predicate or an action.
    pub(super) effect: Term,
    /// The values for which it holds.
    pub(super) scope: Scope,
    /// The position of the suffix from which on it holds.
    pub(super) from: usize,
    /// See [`Fact::source`].
    pub(super) source: String,
}

/// The form of a [`Condition`].
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum ConditionKind {
    /// `WF_v(A)`, with the cause `ENABLED <<A>>_v` and the effect `<<A>>_v`.
    WeakFairness,
    /// `SF_v(A)`, with the same. It is enough that the cause holds infinitely often.
    StrongFairness,
    /// `cause ~> effect`. It is enough that the cause holds once.
    LeadsTo,
}

impl Violation {
    /// Adds the `open` facts, last first, and returns the cases.
    ///
    /// A fact is *plain* if it is about one suffix, and has neither variables nor guards.
    ///
    /// # Premises
    ///
    /// A behavior satisfies this case and the `open` facts, and the `premises` hold of the whole behavior.
    ///
    /// # Side conditions
    ///
    /// A temporal fact that fits none of these forms is dropped.
    ///
    /// 1. `\A x \in S : F` adds `x` to the scope only if `S` is constant.
    /// 2. `\E x \in S : F` gets a witness only if it is plain.
    /// 3. `P => F` adds `P` to the guards only if `P` is constant.
    /// 4. `P => F` gives `F` if `P` is among the premises, but only for the whole behavior.
    /// 5. A disjunction is split into cases only if it is plain.
    /// 6. `P => <>Q` is a condition only if it always holds, `P` is a state predicate, and `Q` has no temporal
    ///    operators. The same goes for `<>Q`, with `TRUE` for `P`.
    /// 7. `<>[]F` gives `[]F` at [`LATER`] only under the guard that its scope is finite.
    /// 8. Any other `<>F` starts a suffix only if it is plain, and at most one suffix follows each.
    ///
    /// # Conclusion
    ///
    /// The behavior satisfies one of the cases, for some values of its `fixed` constants and some starting times
    /// of its suffixes that increase weakly with their positions.
    ///
    /// # Soundness
    ///
    /// Each step replaces a fact with facts that follow from it, names a witness or a time, or splits a
    /// disjunction. Constant domains and guards commute with `[]` and `<>`. A witness, a disjunct or a time may
    /// depend on the suffix and on the variables in scope, so it can be named only for a plain fact. The
    /// exception is `<>[]F`, which stays true when its time is postponed: finitely many such times have a latest
    /// one. Fairness of a suffix is fairness of all later ones.
    pub(super) fn cases(mut self, mut open: Vec<Fact>, premises: &[Term]) -> Vec<Self> {
        // The eventuality waits until nothing else is open, so that the facts about one suffix are complete
        // before the next starts.
        while let Some(mut fact) = open.pop().or_else(|| self.eventuality.take()) {
            let formula = pushed(&fact.formula);
            match (&formula.op, &formula.args[..]) {
                (Op::And, conjuncts) => {
                    open.extend(conjuncts.iter().rev().map(|conjunct| fact.with(conjunct)));
                }
                _ if formula.level < Level::Temporal => self.facts.push(fact),
                (Op::Always, [inner]) => open.push(Fact { is_always: true, ..fact.with(inner) }),
                // Side condition 1: the domain is the same in all states.
                (Op::Forall, [set, body]) if set.level == Level::Constant => {
                    let (variable, body) = open_fresh(body);
                    fact.scope.binders.push(Binder { variable, set: set.clone() });
                    open.push(fact.with(&body));
                }
                // Side condition 2: one witness serves.
                (Op::Exists, [set, body]) if fact.is_plain() => {
                    let (variable, body) = open_fresh(body);
                    open.push(fact.with(&body));
                    open.push(fact.with(&member(&variable, set)));
                    self.fixed.push(variable);
                }
                // Side condition 3: the guard is the same in all states.
                (Op::Or, [unless, inner]) if unless.level == Level::Constant => {
                    fact.scope.guards.push(not(unless));
                    open.push(fact.with(inner));
                }
                // Side condition 4: a premise need not hold of a later suffix.
                (Op::Or, [unless, inner]) if fact.is_about_start() && follows(&not(unless), premises) => {
                    open.push(fact.with(inner));
                }
                // Side condition 5: one disjunct serves.
                (Op::Or, disjuncts) if fact.is_plain() => {
                    let mut cases = Vec::new();
                    for disjunct in disjuncts {
                        let mut open = open.clone();
                        open.push(fact.with(disjunct));
                        cases.extend(self.clone().cases(open, premises));
                    }
                    return cases;
                }
                // Side condition 6: this is `P ~> Q`.
                (Op::Or, [unless, inner]) if fact.is_always && unless.level <= Level::State => {
                    let inner = pushed(inner);
                    if inner.op == Op::Liveness("<>") && inner.args[0].level < Level::Temporal {
                        self.add_condition(ConditionKind::LeadsTo, not(unless), &inner.args[0], fact);
                    }
                }
                (Op::Liveness("WF"), [step, possible]) => {
                    self.add_condition(ConditionKind::WeakFairness, enabled(possible), step, fact);
                }
                (Op::Liveness("SF"), [step, possible]) => {
                    self.add_condition(ConditionKind::StrongFairness, enabled(possible), step, fact);
                }
                (Op::Liveness("<>"), [inner]) if pushed(inner).op == Op::Always => {
                    // Side condition 7: each value of the variables has a time of its own.
                    fact.scope.guards.push(fact.scope.is_finite());
                    open.push(Fact { from: LATER, ..fact.with(inner) });
                }
                // Side condition 6: this is `TRUE ~> Q`.
                (Op::Liveness("<>"), [inner]) if fact.is_always && inner.level < Level::Temporal => {
                    self.add_condition(ConditionKind::LeadsTo, truth(true), inner, fact);
                }
                // Side condition 8: this replaces any other eventuality of the same suffix.
                (Op::Liveness("<>"), [inner]) if fact.is_plain() => {
                    self.eventuality = Some(Fact { from: fact.from + 1, ..fact.with(inner) });
                }
                _ => {}
            }
        }
        vec![self]
    }

    /// Adds a condition with the scope and the suffix of the fact that states it.
    fn add_condition(&mut self, kind: ConditionKind, cause: Term, effect: &Term, fact: Fact) {
        let Fact { scope, from, source, .. } = fact;
        self.conditions.push(Condition { kind, cause, effect: effect.clone(), scope, from, source });
    }
}

impl Fact {
    /// A plain fact about the whole behavior.
    pub(super) fn new(formula: &Term) -> Self {
        Self {
            formula: formula.clone(),
            scope: Scope::default(),
            from: 0,
            is_always: false,
            source: String::new(),
        }
    }

    /// Another formula, for the same values and suffixes.
    fn with(&self, formula: &Term) -> Self {
        Self { formula: formula.clone(), ..self.clone() }
    }

    /// Whether it is about one suffix, and has neither variables nor guards.
    fn is_plain(&self) -> bool {
        !self.is_always && self.scope.binders.is_empty() && self.scope.guards.is_empty()
    }

    /// Whether it is about the whole behavior, and no later suffix.
    fn is_about_start(&self) -> bool {
        self.from == 0 && !self.is_always
    }
}

impl Scope {
    /// The formula for all values of the variables that satisfy the guards.
    pub(super) fn all(&self, formula: Term) -> Term {
        let body = implies(&and(self.guards.clone()), formula);
        self.binders.iter().rfold(body, |body, binder| binder.all(&body))
    }

    /// The formula that the variables have finitely many values: each domain is finite, for all values of the
    /// variables before it.
    pub(super) fn is_finite(&self) -> Term {
        let with_outer = |inner, binder: &Binder| and([unary(Op::IsFinite, &binder.set), binder.all(&inner)]);
        self.binders.iter().rfold(truth(true), with_outer)
    }

    /// The formula `variable \in set` of each binder.
    pub(super) fn bounds(&self) -> Vec<Term> {
        self.binders.iter().map(|binder| member(&binder.variable, &binder.set)).collect()
    }
}

impl Binder {
    /// `\A variable \in set : formula`
    fn all(&self, formula: &Term) -> Term {
        binary(Op::Forall, &self.set, &bind(&self.variable, formula))
    }
}

/// Whether each conjunct of a formula is one of the premises.
fn follows(formula: &Term, premises: &[Term]) -> bool {
    top_conjuncts(formula).iter().all(|conjunct| premises.contains(conjunct))
}

/// An equivalent formula, in which the negation of a temporal formula is pushed past its top operator.
fn pushed(formula: &Term) -> Term {
    let formula = formula.unlabeled();
    let (Op::Not, [negated]) = (&formula.op, &formula.args[..]) else { return formula.clone() };
    let negated = negated.unlabeled();
    match (&negated.op, &negated.args[..]) {
        _ if negated.level < Level::Temporal => formula.clone(),
        (Op::Not, [operand]) => pushed(operand),
        (Op::And, conjuncts) => or(conjuncts.iter().map(not)),
        (Op::Or, disjuncts) => and(disjuncts.iter().map(not)),
        (Op::Forall | Op::Exists, [set, body]) => {
            let dual = if negated.op == Op::Forall { Op::Exists } else { Op::Forall };
            let (variable, body) = open_fresh(body);
            binary(dual, set, &bind(&variable, &not(&body)))
        }
        (Op::Always, [operand]) => eventually(&not(operand)),
        (Op::Liveness("<>"), [operand]) => always(&not(operand)),
        // From some time on, the step is always possible and never taken.
        (Op::Liveness("WF"), [step, possible]) => eventually(&always(&and([enabled(possible), not(step)]))),
        // The step is possible infinitely often, and from some time on never taken.
        (Op::Liveness("SF"), [step, possible]) => {
            and([always(&eventually(&enabled(possible))), eventually(&always(&not(step)))])
        }
        _ => formula.clone(),
    }
}

/// `[]formula`
fn always(formula: &Term) -> Term {
    unary(Op::Always, formula)
}
