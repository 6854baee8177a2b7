//! The proof rules. Each reduces a theorem, in the normal form of a [`Statement`], to goals without temporal
//! operators, which the SMT solver can prove. This file has the types of goals and their hypotheses.
//!
//! | module | what its rules establish |
//! | --- | --- |
//! | [`mod@deduction`] | a theorem without temporal operators |
//! | [`safety`] | invariants and step properties, by induction or from known ones |
//! | [`joint`] | any set of such conjuncts, goal by goal |
//! | [`mod@liveness`], [`violation`] | the other temporal conclusions |
//! | [`mod@well_founded`] | a theorem, by induction on a natural number |
//! | [`mod@recursion`], [`mod@signature`] | the equation or a postcondition of a recursive definition |
//! | [`folds`], [`sums`], [`selections`] | the laws of a recursion that visits each element of a set once |
//! | [`sequent`], [`mod@branches`], [`step_lemmas`], [`witness`] | an implication about one state or step |
//! | [`mod@enabled`] | the meaning of `ENABLED` |
//!
//! # How a rule is documented
//!
//! - *Premises* are what must be valid for the rule to apply. Most become goals for the solver.
//! - *Side conditions* are syntactic. They are numbered, and a comment with the same number marks the code
//!   that checks each. If one fails, the rule is refused, or yields less.
//! - The *conclusion* is what is then valid.
//! - *Soundness* gives the argument.
//!
//! A formula is *valid* if, under the assumptions of the module, it holds of every behavior for all values of
//! its fresh constants. So a valid state predicate holds in all states, reachable or not, and a valid action
//! holds of all pairs of states. The `known` statements that a rule takes must be valid.
//!
//! # The order of evaluation
//!
//! Fresh constants are numbered in the order of their creation, and queries contain these numbers. Creating
//! them in another order, or reordering conjuncts, is sound, but changes the queries on which certificates and
//! caches rely.

mod branches;
mod deduction;
mod enabled;
mod folds;
mod joint;
mod liveness;
mod recursion;
mod safety;
mod selections;
mod sequent;
mod signature;
mod statement;
mod step_lemmas;
mod sums;
mod type_premises;
mod violation;
mod well_founded;
mod witness;

use std::rc::Rc;

use indexmap::IndexMap;

pub(crate) use self::branches::branches;
pub(crate) use self::deduction::deduction;
pub(crate) use self::enabled::enabled;
pub(crate) use self::folds::{fold_laws, replay_laws};
pub use self::joint::{Case, CaseKind, GoalId, Induction};
pub(crate) use self::liveness::liveness;
pub(crate) use self::recursion::recursion;
pub(crate) use self::safety::temporal;
pub(crate) use self::signature::{Clause, Signature, signature};
pub use self::statement::Part;

pub(crate) use self::statement::{Statement, cases, clauses, conjuncts};
pub(crate) use self::step_lemmas::in_branch;
pub(crate) use self::type_premises::{concluded_variables, is_type_premise};
pub(crate) use self::well_founded::well_founded;
pub(crate) use self::witness::{split_by_witness, with_witness};
use crate::term::{Op, Term};

/// A proof obligation: the hypotheses imply the formula.
pub(crate) struct Goal {
    /// The components of its name: `init`, `step` or `state`; the branch of the action; the conjunct to
    /// prove.
    pub(crate) path: [String; 3],
    /// The formulas that its proof may assume.
    pub(crate) hypotheses: Rc<[Hypothesis]>,
    /// The formula to prove.
    pub(crate) formula: Term,
    /// For a goal `[A]_v`: the formula before `values` were substituted.
    pub(crate) claim: Option<Term>,
    /// The fresh constants that replace the existentially bound variables of the branch.
    pub(crate) variables: Vec<Term>,
    /// The values that were substituted for state variables.
    pub(crate) values: Rc<IndexMap<Term, Term>>,
}

/// A formula that a goal may assume.
#[derive(Clone, Debug)]
pub struct Hypothesis {
    /// The name by which a certificate selects it. Hypotheses that share a name are selected together.
    pub name: String,
    /// Where it comes from.
    pub role: Role,
    /// The formula, which has no temporal operators.
    pub formula: Term,
}

/// Where a hypothesis comes from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    /// A conjunct of the action or initial predicate. Every query asserts it.
    Premise,
    /// A conjunct of an invariant or of the theorem's premises. It is about the next state if its name ends
    /// in a prime.
    Fact,
    /// An assumption or lemma about constants.
    Constant,
    /// A lemma about states, all of whose premises are hypotheses of the goal.
    Lemma,
    /// A lemma about states with premises that remain to be shown.
    ConditionalLemma,
    /// One of [`crate::AXIOMS`].
    Axiom,
}

/// A hypothesis with the role [`Role::Premise`]. It needs no name, since every query asserts it.
fn guard(formula: Term) -> Hypothesis {
    Hypothesis { name: String::new(), role: Role::Premise, formula }
}

/// The parts that pass a test, in their order.
fn select(parts: &[Part], test: impl Fn(&Part) -> bool) -> Vec<Part> {
    parts.iter().filter(|part| test(part)).cloned().collect()
}

/// Whether an operator occurs anywhere in a term, including the bodies of predicates that are not expanded.
pub(crate) fn mentions(term: &Term, operator: &Op) -> bool {
    term.subterms().iter().any(|subterm| subterm.op == *operator)
}
