//! The rule behind each liveness tactic: what it requires of the tail, and what it then establishes.
//!
//! A tactic has variables `x`, a predicate `P(x)` or a rank `r(x)`, and perhaps a key `k(x)` that orders the
//! values of `x`. Below, `\A x` and `\E x` range over their domains. Without a key, no value is smaller than
//! another, and nothing is required of keys. A premise is marked `start`, `state` or `step` if it must hold in
//! the first state of the tail, in each of its states, or of each of its steps.

use indexmap::IndexMap;

use super::Translate;
use crate::Result;
use crate::binding::{prime, substitute};
use crate::certificate::{Tactic, TailRule};
use crate::logic::{
    and, as_formula, as_value, at_most, binary, equal, implies, is_integer, is_natural, less, not, truth,
    unary,
};
use crate::rules::violation::{Binder, Condition, ConditionKind, LATER, Scope, Violation};
use crate::term::{Level, Op, Term};

/// The premises and the conclusion of one application of a rule.
pub(super) struct Inference {
    /// What must hold in the first state of the tail.
    pub(super) start: Term,
    /// What must hold in each of its states.
    pub(super) state: Term,
    /// What must hold of each of its steps.
    pub(super) step: Term,
    /// What then holds throughout the new tail.
    pub(super) learned: Term,
    /// The new tail is the suffix at this position, unless the tail is there or beyond already. [`LATER`] stands
    /// for a late enough suffix of the tail, even if the tail has moved to `LATER` before.
    pub(super) suffix: usize,
    /// The constants in `learned` that name a witness, which later tactics may mention.
    pub(super) witnesses: Vec<Term>,
}

impl Default for Inference {
    /// Requires nothing, establishes nothing, and keeps the tail.
    fn default() -> Self {
        Self {
            start: truth(true),
            state: truth(true),
            step: truth(true),
            learned: truth(true),
            suffix: 0,
            witnesses: Vec::new(),
        }
    }
}

/// The formulas of a [`Tactic`], as terms.
pub(super) struct Arguments {
    /// The variables `x`, without guards.
    scope: Scope,
    /// The predicate or the rank, as a value.
    value: Option<Term>,
    /// The arguments of a condition, or the bound of a growing set.
    constants: Vec<Term>,
    /// The key `k(x)`.
    key: Option<Term>,
    /// See [`Tactic::source`].
    source: Option<String>,
}

/// A [`Condition`] for the arguments of a tactic.
struct Instance {
    /// The form of the condition.
    kind: ConditionKind,
    /// Its cause, together with the formula that the arguments are in its scope.
    cause: Term,
    /// The negation of its effect.
    is_idle: Term,
    /// The states that are to be excluded: the tactic's predicate, or by default the cause.
    region: Term,
}

impl Arguments {
    /// Translates the formulas of a tactic, which may mention the `fixed` constants.
    ///
    /// # Side conditions
    ///
    /// These apply to all rules below.
    ///
    /// 1. Domains, constants and keys are constant, so they are the same in all states.
    /// 2. The predicate or rank is a state function, so priming it gives its value in the next state.
    pub(super) fn translate(tactic: &Tactic, fixed: &[Term], translate: Translate<'_>) -> Result<Self> {
        let mut term = |text: &String, names: &[Term], level: Level| {
            let term = translate(text, names)?;
            // Side conditions 1 and 2: each call below gives the highest level that it allows.
            if term.level > level {
                return Err(format!("the level of `{text}` is too high"));
            }
            Ok(as_value(term))
        };

        let mut scope = Scope::default();
        let mut names = fixed.to_vec();
        for [name, domain] in &tactic.variables {
            let variable = Term::fresh(name);
            let set = term(domain, &names, Level::Constant)?;
            scope.binders.push(Binder { variable: variable.clone(), set });
            names.push(variable);
        }
        let value = tactic.formula.as_ref().map(|formula| term(formula, &names, Level::State)).transpose()?;
        let mut constants = Vec::new();
        for constant in &tactic.constants {
            constants.push(term(constant, &names, Level::Constant)?);
        }
        let key = tactic.key.as_ref().map(|key| term(key, &names, Level::Constant)).transpose()?;
        Ok(Self { scope, value, constants, key, source: tactic.source.clone() })
    }

    /// Applies a rule to the tail, which is the suffix at `position`.
    pub(super) fn infer(&self, rule: TailRule, tail: &Violation, position: usize) -> Result<Inference> {
        Ok(match rule {
            TailRule::Enter(suffix) => enter(suffix),
            TailRule::End => end(),
            TailRule::Keep => self.keep(),
            TailRule::Cases => self.cases(),
            TailRule::Fix => self.fix(),
            TailRule::SettleNumber => self.settle_number(self.rank()?),
            TailRule::SettleSet => self.settle_set(self.rank()?),
            TailRule::SettleTruth => self.settle_truth(&as_formula(self.rank()?.clone())),
            TailRule::Trap(index) => self.trap(&self.instance(tail, index, position)?),
            TailRule::Strong(index) => {
                let instance = self.instance(tail, index, position)?;
                // A stronger rule needs a condition that promises more than weak fairness does.
                match instance.kind {
                    ConditionKind::WeakFairness => self.trap(&instance),
                    ConditionKind::StrongFairness => self.never_taken(&instance),
                    ConditionKind::LeadsTo => self.never_answered(&instance),
                }
            }
        })
    }

    /// [`TailRule::Keep`]: an invariant of the tail.
    ///
    /// # Premises
    ///
    /// - `start`: `\A x : P(x)`.
    /// - `step`: if that holds, it holds in the next state.
    ///
    /// # Side conditions
    ///
    /// Only those of [`Self::translate`].
    ///
    /// # Conclusion
    ///
    /// `\A x : P(x)` holds throughout the tail.
    ///
    /// # Soundness
    ///
    /// By induction over the states of the tail.
    fn keep(&self) -> Inference {
        let invariant = self.scope.all(self.predicate());
        Inference {
            start: invariant.clone(),
            step: stays(&invariant),
            learned: invariant,
            ..Inference::default()
        }
    }

    /// [`TailRule::Cases`]: a case distinction on a predicate that does not change.
    ///
    /// # Premises
    ///
    /// - `step`: `\A x : P(x)` stays true if it is true, and stays false if it is false.
    ///
    /// # Side conditions
    ///
    /// Only those of [`Self::translate`].
    ///
    /// # Conclusion
    ///
    /// `\A x : P(x)` holds throughout the tail, or its negation does. The result has the first case, and the
    /// caller refutes both.
    ///
    /// # Soundness
    ///
    /// By induction, the formula keeps the truth value that it has in the first state of the tail.
    fn cases(&self) -> Inference {
        let case = self.scope.all(self.predicate());
        Inference { step: and([stays(&case), stays(&not(&case))]), learned: case, ..Inference::default() }
    }

    /// [`TailRule::Fix`]: names a lasting witness with the least key.
    ///
    /// Let `Least(x)` say that no `y` with a smaller key than `x` has `P(y)`.
    ///
    /// # Premises
    ///
    /// - `state`: `\E x : P(x)`, and all keys are in `Nat`.
    /// - `step`: `\A x : P(x) => (Least(x) => P(x))'`.
    ///
    /// # Side conditions
    ///
    /// Only those of [`Self::translate`], which also makes the variables fresh constants.
    ///
    /// # Conclusion
    ///
    /// For some `x` in the domains, `P(x)` and `Least(x)` hold throughout a later tail.
    ///
    /// # Soundness
    ///
    /// After a step, a witness is still one, or there is one with a smaller key. So the least key of a witness
    /// never grows, and since it is a natural number, it is constant from some state on. Take a witness with that
    /// key in that state. `Least` holds of it from then on, so it stays a witness.
    fn fix(&self) -> Inference {
        let predicate = self.predicate();
        let is_least = self.for_smaller_keys(not(&predicate));
        let has_witness = not(&self.scope.all(not(&predicate)));
        let has_natural_keys = self.scope.all(and(self.key.iter().map(is_natural)));
        let stays_if_least = implies(&predicate, prime(&implies(&is_least, predicate.clone())));
        Inference {
            state: and([has_witness, has_natural_keys]),
            step: self.scope.all(stays_if_least),
            learned: and(self.scope.bounds().into_iter().chain([predicate, is_least])),
            suffix: LATER,
            witnesses: self.scope.binders.iter().map(|binder| binder.variable.clone()).collect(),
            ..Inference::default()
        }
    }

    /// [`TailRule::SettleNumber`]: [`Self::settle`] for a natural number that never grows.
    fn settle_number(&self, rank: &Term) -> Inference {
        self.settle(rank, is_natural(rank), at_most(&prime(rank), rank))
    }

    /// [`TailRule::SettleSet`]: [`Self::settle`] for a finite set that never grows. If the tactic has a constant,
    /// for a subset of that finite set that never shrinks.
    fn settle_set(&self, rank: &Term) -> Inference {
        let after = prime(rank);
        match self.constants.first() {
            None => self.settle(rank, unary(Op::IsFinite, rank), binary(Op::Subset, &after, rank)),
            Some(bound) => {
                let is_bounded = and([unary(Op::IsFinite, bound), binary(Op::Subset, rank, bound)]);
                self.settle(rank, is_bounded, binary(Op::Subset, rank, &after))
            }
        }
    }

    /// [`TailRule::SettleTruth`]: [`Self::settle`] for a predicate that stays false once it is.
    fn settle_truth(&self, predicate: &Term) -> Inference {
        self.settle(&as_value(predicate.clone()), truth(true), stays(&not(predicate)))
    }

    /// Finitely many ranks become constant.
    ///
    /// `is_ordered` says that the rank is in a set with a well-founded partial order, and `never_rises` that the
    /// next rank is the same or lower in that order.
    ///
    /// # Premises
    ///
    /// - `state`: `x` has finitely many values. For each, the key is an integer and `is_ordered` holds.
    /// - `step`: for each `x`, if the ranks of all smaller keys are unchanged, then `never_rises` holds.
    ///
    /// # Side conditions
    ///
    /// Only those of [`Self::translate`].
    ///
    /// # Conclusion
    ///
    /// `\A x : r(x)' = r(x)` holds throughout a later tail.
    ///
    /// # Soundness
    ///
    /// By induction on the finitely many keys. Once the ranks of all smaller keys are constant, `r(x)` never
    /// rises, so it changes only finitely often. The finitely many last changes have a latest one.
    fn settle(&self, rank: &Term, is_ordered: Term, never_rises: Term) -> Inference {
        let is_unchanged = equal(&prime(rank), rank);
        let is_ranked = and(self.key.iter().map(is_integer).chain([is_ordered]));
        let have_smaller_settled = self.for_smaller_keys(is_unchanged.clone());
        Inference {
            state: and([self.scope.is_finite(), self.scope.all(is_ranked)]),
            step: self.scope.all(implies(&have_smaller_settled, never_rises)),
            learned: self.scope.all(is_unchanged),
            suffix: LATER,
            ..Inference::default()
        }
    }

    /// [`TailRule::Trap`]: a region that could never be left is never entered.
    ///
    /// # Premises
    ///
    /// - `state`: for each `x`, the region implies the cause of the condition.
    /// - `step`: for each `x`, a step from the region stays in it, and does not have the effect.
    ///
    /// # Side conditions
    ///
    /// Those of [`Self::translate`] and [`Self::instance`].
    ///
    /// # Conclusion
    ///
    /// For each `x`, no state of the tail is in the region.
    ///
    /// # Soundness
    ///
    /// From a state in the region on, the cause would hold forever and the effect never. Every kind of condition
    /// excludes that.
    fn trap(&self, instance: &Instance) -> Inference {
        let Instance { is_idle, region, .. } = instance;
        let is_trapped = implies(region, and([prime(region), is_idle.clone()]));
        Inference { step: self.scope.all(is_trapped), ..self.excluding(instance) }
    }

    /// [`TailRule::Strong`] for `P ~> Q`: what is never answered is never asked.
    ///
    /// # Premises
    ///
    /// - `state`: for each `x`, the region implies `P`.
    /// - `step`: for each `x`, `Q` is false.
    ///
    /// # Side conditions
    ///
    /// Those of [`Self::translate`] and [`Self::instance`]. [`Self::infer`] checks the kind of the condition.
    ///
    /// # Conclusion
    ///
    /// For each `x`, no state of the tail is in the region.
    ///
    /// # Soundness
    ///
    /// `Q` would hold in such a state or later.
    fn never_answered(&self, instance: &Instance) -> Inference {
        Inference { step: self.scope.all(instance.is_idle.clone()), ..self.excluding(instance) }
    }

    /// [`TailRule::Strong`] for `SF_v(A)`: an action that is never taken is eventually never enabled.
    ///
    /// # Premises
    ///
    /// - `state`: `x` has finitely many values. For each, the key is an integer, and the region implies
    ///   `ENABLED <<A>>_v`.
    /// - `step`: for each `x`, if both states are outside the regions of all smaller keys, `<<A>>_v` is false.
    ///
    /// # Side conditions
    ///
    /// Those of [`Self::translate`] and [`Self::instance`]. [`Self::infer`] checks the kind of the condition.
    ///
    /// # Conclusion
    ///
    /// For each `x`, no state of a later tail is in the region.
    ///
    /// # Soundness
    ///
    /// By induction on the finitely many keys. Once the regions of all smaller keys are left for good, the action
    /// of `x` is never taken, so by strong fairness it is enabled only finitely often. The finitely many last
    /// visits have a latest one.
    fn never_taken(&self, instance: &Instance) -> Inference {
        let Instance { is_idle, region, .. } = instance;
        let Inference { state: implies_cause, learned, .. } = self.excluding(instance);
        let has_integer_keys = and(self.key.iter().map(|key| self.scope.all(is_integer(key))));
        let are_smaller_left = self.for_smaller_keys(and([not(region), not(&prime(region))]));
        Inference {
            state: and([implies_cause, self.scope.is_finite(), has_integer_keys]),
            step: self.scope.all(implies(&are_smaller_left, is_idle.clone())),
            learned,
            suffix: LATER,
            ..Inference::default()
        }
    }

    /// What the rules about conditions share: the premise that the region implies the cause, and the conclusion
    /// that no state is in the region. Each adds a premise about steps.
    fn excluding(&self, instance: &Instance) -> Inference {
        Inference {
            state: self.scope.all(implies(&instance.region, instance.cause.clone())),
            learned: self.scope.all(not(&instance.region)),
            ..Inference::default()
        }
    }

    /// The condition at `index`, with the tactic's constants for its variables.
    ///
    /// # Side conditions
    ///
    /// 1. The condition holds from the tail on, or from an earlier suffix.
    /// 2. There is one constant for each of its variables.
    /// 3. The constants are in its domains and satisfy its guards. This is not checked here, but becomes a part
    ///    of the cause.
    fn instance(&self, tail: &Violation, index: usize, position: usize) -> Result<Instance> {
        // Side conditions 1 and 2: any other condition is refused.
        let fits = |condition: &&Condition| {
            condition.from <= position && condition.scope.binders.len() == self.constants.len()
        };
        let mut counted = tail
            .conditions
            .iter()
            .filter(|it| self.source.as_ref().is_none_or(|source| it.source == *source));
        let Condition { kind, cause, effect, scope, .. } =
            counted.nth(index).filter(fits).ok_or("there is no such condition")?;
        let variables = scope.binders.iter().map(|binder| binder.variable.clone());
        let values = variables.zip(self.constants.iter().cloned()).collect();

        // Side condition 3: outside its scope, the condition promises nothing.
        let mut conjuncts = scope.bounds();
        conjuncts.extend(scope.guards.iter().cloned());
        conjuncts.push(cause.clone());
        let cause = substitute(&and(conjuncts), &values);

        let region = if self.value.is_some() { self.predicate() } else { cause.clone() };
        Ok(Instance { kind: *kind, cause, is_idle: not(&substitute(effect, &values)), region })
    }

    /// The predicate `P(x)`, which is `TRUE` if the tactic has none.
    fn predicate(&self) -> Term {
        self.value.clone().map_or(truth(true), as_formula)
    }

    /// The rank `r(x)`.
    fn rank(&self) -> Result<&Term> {
        self.value.as_ref().ok_or_else(|| "a rank is missing".to_owned())
    }

    /// `\A y : k(y) < k(x) => formula(y)`, in which `x` stays free.
    fn for_smaller_keys(&self, formula: Term) -> Term {
        // The quantifier binds the constants of `x` itself, so a placeholder keeps it from capturing `k(x)`.
        let own_key = Term::fresh("key");
        let Some(key) = &self.key else { return truth(true) };
        let all = self.scope.all(implies(&less(key, &own_key), formula));
        substitute(&all, &IndexMap::from([(own_key, key.clone())]))
    }
}

/// [`TailRule::Enter`]: moves the tail forward to a suffix of the violation.
///
/// # Premises
///
/// None.
///
/// # Side conditions
///
/// 1. The tail does not move back. The caller ensures this for every [`Inference::suffix`].
///
/// # Conclusion
///
/// The tail is that suffix, whose facts become available.
///
/// # Soundness
///
/// Suffixes start in the order of their positions, so what holds throughout the old tail holds throughout the
/// new one.
fn enter(suffix: usize) -> Inference {
    Inference { suffix, ..Inference::default() }
}

/// [`TailRule::End`]: closes a case.
///
/// # Premises
///
/// - `start`: `FALSE`.
///
/// # Side conditions
///
/// None.
///
/// # Conclusion
///
/// No behavior satisfies the case.
///
/// # Soundness
///
/// Every suffix of a behavior has a first state.
fn end() -> Inference {
    Inference { start: truth(false), ..Inference::default() }
}

/// `predicate => predicate'`
fn stays(predicate: &Term) -> Term {
    implies(predicate, prime(predicate))
}
