//! Simplifies a goal with the types that its hypotheses state. The solver is slow to read through updates of nested
//! records, and to show that they keep their types; here most such goals become `TRUE` or a small remainder.
//!
//! Sound: each function states what holds of its result wherever the assumed formulas are true. A rule that reads an
//! assumed formula marks it as used, and a remembered result is reused only where all that it has used is assumed.

mod goals;
mod relevance;
mod typing;
mod updates;

use indexmap::{IndexMap, IndexSet};

pub(crate) use self::relevance::relevant_parts;
use self::typing::{Bound, Typing};
use crate::logic::{equal, not, truth};
use crate::term::{Op, Term};

/// After this many steps, terms are left as they are.
const MAX_STEPS: usize = 60_000;

/// The state while one goal is simplified.
#[derive(Default)]
pub(crate) struct Simplifier {
    assumed: IndexSet<Term>,
    /// The conjuncts of the assumed formulas, each with its formula.
    literals: IndexMap<Term, Term>,
    typings: Vec<Typing>,
    /// An assumed formula whose quantifiers are instantiated in step with those of the goal.
    similar: Option<Term>,
    /// The assumed formulas that the results so far depend on.
    pub(crate) used: IndexSet<Term>,
    terms: Memo<Term>,
    bounds: Memo<Vec<Bound>>,
    pub(crate) n_steps: usize,
}

/// Results by the name of the function and its arguments, with the formulas that each has used.
type Memo<T> = IndexMap<Key, (T, IndexSet<Term>)>;
type Key = (&'static str, [Term; 2]);

impl Simplifier {
    /// Assumes a formula from now on.
    pub(crate) fn assume(&mut self, formula: &Term) {
        let mut pending = Vec::from_iter(self.assumed.insert(formula.clone()).then(|| formula.clone()));
        while let Some(next) = pending.pop() {
            let next = next.unlabeled();
            match (&next.op, &next.args[..]) {
                (Op::And, items) => pending.extend_from_slice(items),
                (Op::Not, [inner]) if inner.unlabeled().op == Op::Or => {
                    pending.extend(inner.unlabeled().args.iter().map(not));
                }
                _ if self.literals.contains_key(next) => {}
                _ => {
                    self.literals.insert(next.clone(), formula.clone());
                    self.typings.extend(Typing::stated_by(next, formula));
                }
            }
        }
    }

    /// A formula that implies the goal. Its parts are compared with those of a `similar` formula, which must be assumed.
    pub(crate) fn remainder(&mut self, goal: &Term, similar: Option<&Term>) -> Term {
        self.used.extend(similar.cloned());
        let similar = similar.map_or_else(|| truth(true), |it| self.simplified(it));
        self.like(&similar, |it| it.sufficient(goal))
    }

    /// Runs a function with a formula that follows from the used ones as the similar formula.
    fn like(&mut self, similar: &Term, run: impl FnOnce(&mut Self) -> Term) -> Term {
        let outer = self.similar.replace(similar.clone());
        let result = self.under(similar, run);
        self.similar = outer;
        result
    }

    /// Runs a function under a further assumption, on which the caller must make the result conditional.
    fn under<T>(&mut self, condition: &Term, run: impl FnOnce(&mut Self) -> T) -> T {
        let sizes = (self.assumed.len(), self.literals.len(), self.typings.len());
        self.assume(condition);
        let result = run(self);

        if self.assumed.len() > sizes.0 {
            self.used.swap_remove(condition);
        }
        self.assumed.truncate(sizes.0);
        self.literals.truncate(sizes.1);
        self.typings.truncate(sizes.2);
        result
    }

    /// Whether a formula is `TRUE` or a conjunct of an assumed one.
    fn is_known(&mut self, formula: &Term) -> bool {
        let source = self.literals.get(formula);
        self.used.extend(source.cloned());
        source.is_some() || *formula == truth(true)
    }

    fn are_different(&mut self, a: &Term, b: &Term) -> bool {
        self.is_known(&not(&equal(a, b))) || self.is_known(&not(&equal(b, a)))
    }

    /// Computes a result once. The `trivial` one holds without assumptions, and ends cycles and long computations.
    fn remembered<T: Clone + PartialEq>(
        &mut self,
        memo: fn(&mut Self) -> &mut Memo<T>,
        key: Key,
        trivial: T,
        compute: impl FnOnce(&mut Self) -> T,
    ) -> T {
        if let Some((result, used)) = memo(self).get(&key).cloned()
            && used.is_subset(&self.assumed)
        {
            self.used.extend(used);
            return result;
        }
        self.n_steps += 1;
        if self.n_steps > MAX_STEPS {
            return trivial;
        }

        memo(self).insert(key.clone(), (trivial.clone(), IndexSet::new()));
        let outer = std::mem::take(&mut self.used);
        let result = compute(self);
        let used = std::mem::replace(&mut self.used, outer);
        if result != trivial {
            self.used.extend(used.iter().cloned());
            memo(self).insert(key, (result.clone(), used));
        }
        result
    }

    fn remembered_term(
        &mut self,
        name: &'static str,
        args: [&Term; 2],
        trivial: Term,
        compute: impl FnOnce(&mut Self) -> Term,
    ) -> Term {
        self.remembered(|it| &mut it.terms, (name, args.map(Term::clone)), trivial, compute)
    }
}
