//! Simplifies a goal with the types that its hypotheses state. The solver is slow to read through updates of
//! nested records, and to show that they keep their types; here most such goals become `TRUE` or a small
//! remainder.
//!
//! Each function states what holds of its result wherever the assumed formulas are true, and these are an
//! implicit premise of every rule. A rule that reads an assumed formula marks it as used. No term may have a
//! temporal operator, because the assumed formulas would not hold under it.

mod bounds;
mod domains;
mod goals;
mod inclusion;
mod integers;
mod last_index;
mod membership;
mod relevance;
mod typing;
mod updates;

use indexmap::{IndexMap, IndexSet};

use self::bounds::Bound;
pub(crate) use self::relevance::relevant_parts;
use self::typing::Typing;
use crate::logic::{equal, not, truth};
use crate::term::{Op, Term};

/// After this many steps, terms are left as they are.
const MAX_STEPS: usize = 60_000;

/// The state while one goal is simplified.
#[derive(Default)]
pub(crate) struct Simplifier {
    /// Whether the last index of a longer sequence is [split off](Self::with_last_apart).
    splits_last: bool,
    /// The formulas that are true where the current term matters.
    assumed: IndexSet<Term>,
    /// The conjuncts of the assumed formulas, each with its formula.
    literals: IndexMap<Term, Term>,
    /// The memberships that those conjuncts state.
    typings: Vec<Typing>,
    /// An assumed formula whose quantifiers are instantiated in step with those of the goal.
    similar: Option<Term>,
    /// The assumed formulas that the results so far depend on.
    pub(crate) used: IndexSet<Term>,
    /// The remembered results that are terms.
    terms: Memo<Term>,
    /// The remembered bounds.
    bounds: Memo<Vec<Bound>>,
    /// The remembered lower bounds of numbers.
    lower_bounds: Memo<Option<integers::Least>>,
    /// The number of results that were not remembered.
    pub(crate) n_steps: usize,
}

/// The latest result of each call.
type Memo<T> = IndexMap<Call, Remembered<T>>;

/// A call of one of the functions whose results are remembered, with its arguments.
#[derive(Clone, PartialEq, Eq, Hash)]
enum Call {
    /// See [`Simplifier::simplified`].
    Simplified(Term),
    /// See [`Simplifier::applied`].
    Applied { function: Term, argument: Term },
    /// See [`Simplifier::sufficient`].
    Sufficient(Term),
    /// See [`Simplifier::belongs`].
    Belongs { value: Term, set: Term },
    /// See [`Simplifier::in_domain`].
    InDomain { key: Term, function: Term },
    /// See [`Simplifier::derived_bounds`].
    DerivedBounds(Term),
    /// See [`Simplifier::least`].
    Least(Term),
    /// See [`Simplifier::superset`].
    Superset(Term),
    /// See [`Simplifier::is_within`].
    IsWithin { part: Term, whole: Term },
}

/// The result of a call.
#[derive(Clone)]
struct Remembered<T> {
    /// The result.
    result: T,
    /// The assumed formulas that it depends on.
    used: IndexSet<Term>,
}

impl Simplifier {
    /// A simplifier without assumptions.
    pub(crate) fn new(splits_last: bool) -> Self {
        Self { splits_last, ..Self::default() }
    }

    /// Assumes a formula from now on, and with it its conjuncts. Those of `~(A \/ B)` are `~A` and `~B`.
    pub(crate) fn assume(&mut self, formula: &Term) {
        if !self.assumed.insert(formula.clone()) {
            return;
        }
        let mut pending = vec![formula.clone()];
        while let Some(conjunct) = pending.pop() {
            let conjunct = conjunct.unlabeled();
            match (&conjunct.op, &conjunct.args[..]) {
                (Op::And, items) => pending.extend_from_slice(items),
                (Op::Not, [inner]) if inner.unlabeled().op == Op::Or => {
                    pending.extend(inner.unlabeled().args.iter().map(not));
                }
                // A literal keeps its oldest source, which is the last to be withdrawn.
                _ if self.literals.contains_key(conjunct) => {}
                _ => {
                    self.literals.insert(conjunct.clone(), formula.clone());
                    self.typings.extend(Typing::stated_by(conjunct, formula));
                }
            }
        }
    }

    /// A formula that implies the goal. Its parts are compared with those of a `similar` formula, which must
    /// be assumed.
    pub(crate) fn remainder(&mut self, goal: &Term, similar: Option<&Term>) -> Term {
        let similar = match similar {
            Some(formula) => {
                self.used.insert(formula.clone());
                self.simplified(formula)
            }
            None => truth(true),
        };
        self.like(&similar, |this| this.sufficient(goal))
    }

    /// Runs a function with a formula that follows from the used ones as the similar formula.
    fn like(&mut self, similar: &Term, run: impl FnOnce(&mut Self) -> Term) -> Term {
        let outer = self.similar.replace(similar.clone());
        let result = self.under(similar, run);
        self.similar = outer;
        result
    }

    /// Runs a function under a further assumption.
    ///
    /// - Premises: what the function guarantees of its result holds wherever the condition is true too.
    /// - Side conditions:
    ///   1. The condition, its conjuncts and its typings are withdrawn afterwards.
    ///   2. The condition stays marked as used if it was assumed before.
    /// - Conclusion: the condition implies that guarantee. The caller must make the result conditional on it.
    /// - Soundness: this is the introduction of an implication.
    fn under<T>(&mut self, condition: &Term, run: impl FnOnce(&mut Self) -> T) -> T {
        let n_assumed = self.assumed.len();
        let n_literals = self.literals.len();
        let n_typings = self.typings.len();
        self.assume(condition);
        let result = run(self);

        // Side condition 2 is needed because an earlier result may depend on the same formula.
        if self.assumed.len() > n_assumed {
            self.used.swap_remove(condition);
        }
        // Side condition 1 holds because `assume` only appends.
        self.assumed.truncate(n_assumed);
        self.literals.truncate(n_literals);
        self.typings.truncate(n_typings);
        result
    }

    /// Whether a formula is `TRUE` or a conjunct of an assumed one.
    fn is_known(&mut self, formula: &Term) -> bool {
        let Some(source) = self.literals.get(formula) else { return *formula == truth(true) };
        self.used.insert(source.clone());
        true
    }

    /// Whether two values are known to be unequal.
    fn are_different(&mut self, left: &Term, right: &Term) -> bool {
        self.is_known(&not(&equal(left, right))) || self.is_known(&not(&equal(right, left)))
    }

    /// Computes the result of a call once.
    ///
    /// - Premises: the formulas that an earlier result of the same call has used.
    /// - Side conditions:
    ///   1. All of them are still assumed.
    ///   2. They are marked as used again.
    /// - Conclusion: that result is correct here too.
    /// - Soundness: a result depends only on the formulas that it has used. The `trivial` result must be
    ///   correct without any; it ends cycles and long computations.
    fn remembered<T: Clone + PartialEq>(
        &mut self,
        memo: fn(&mut Self) -> &mut Memo<T>,
        call: Call,
        trivial: T,
        compute: impl FnOnce(&mut Self) -> T,
    ) -> T {
        // Side condition 1 keeps a result from leaving the branch in which it was computed.
        if let Some(earlier) = memo(self).get(&call).cloned()
            && earlier.used.is_subset(&self.assumed)
        {
            // Side condition 2 passes the dependencies on to the caller's result.
            self.used.extend(earlier.used);
            return earlier.result;
        }
        self.n_steps += 1;
        if self.n_steps > MAX_STEPS {
            return trivial;
        }

        // The same call gets the trivial result while this one runs.
        memo(self).insert(call.clone(), Remembered { result: trivial.clone(), used: IndexSet::new() });
        let outer = std::mem::take(&mut self.used);
        let result = compute(self);
        let used = std::mem::replace(&mut self.used, outer);
        if result != trivial {
            self.used.extend(used.iter().cloned());
            memo(self).insert(call, Remembered { result: result.clone(), used });
        }
        result
    }

    /// [`Self::remembered`] for a result that is a term.
    fn remembered_term(
        &mut self,
        call: Call,
        trivial: Term,
        compute: impl FnOnce(&mut Self) -> Term,
    ) -> Term {
        self.remembered(|this| &mut this.terms, call, trivial, compute)
    }
}
