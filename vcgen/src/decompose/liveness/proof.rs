//! A liveness proof as data. It is not trusted: `rules` checks it, and turns it into premises.
//!
//! A *violation* is the set of facts about a hypothetical behavior that violates the theorem. The *tail* is
//! the suffix of that behavior that the proof has reached. A *condition* is a fairness condition, `[]<>Q` or
//! `P ~> Q`; the last two count as *strong*, as *taken* where `Q` holds, and as *enabled* always or where `P`
//! holds.

use lang::ids::IdVec;
use lang::typed::{Binder, Expr, LocalId, Symbol};

/// A proof that no behavior satisfies a [`Violation`](super::Violation).
#[derive(Clone, Debug)]
pub struct Proof {
    /// The names and sorts of the locals in its terms. Each decomposition numbers locals differently.
    pub locals: IdVec<LocalId, Symbol>,
    /// The locals that stand for the Skolem constants of the violation.
    pub fixed: Vec<LocalId>,
    /// The rules.
    pub argument: Argument,
}

/// A sequence of rules, followed by a case split or else by a contradiction.
#[derive(Clone, Debug, Default)]
pub struct Argument {
    /// The rules, each of which may use the facts that those before it establish.
    pub rules: Vec<Rule>,
    /// A predicate that no step changes, with the arguments for the cases in which it is true and false.
    pub cases: Option<Box<(Expr, [Self; 2])>>,
}

/// A way to learn a fact about the tail of a behavior.
#[derive(Clone, Debug)]
pub enum Rule {
    /// Takes the facts of the suffix at this position.
    Enter(usize),
    /// A predicate holds at the start of the tail, and every step keeps it.
    Keep(Expr),
    /// A rank never grows, so it is eventually constant.
    Settle(Rank),
    /// A region of states is never entered, since a behavior would stay in it and violate a condition. By
    /// default, the region is where the condition is enabled.
    Trap(ConditionUse, Option<Expr>),
    /// A strong condition is never taken, so it is eventually never enabled.
    Strong(ConditionUse),
    /// The same for one integer argument after the other: none is taken while those before it are disabled.
    StrongInOrder(ConditionUse, Direction),
    /// Names a value of the binder that satisfies the predicate forever.
    Fix(Binder, Expr),
    /// Names the least natural number that satisfies the predicate, which never grows.
    FixLeast(LocalId, Expr),
}

/// A term with a well-founded order, for each member of some finite constant sets.
#[derive(Clone, Debug)]
pub struct Rank {
    /// The variables that range over those sets.
    pub binders: Vec<Binder>,
    /// The term.
    pub term: Expr,
    /// The order of its values.
    pub order: Order,
    /// For a single integer variable: the members are compared lexicographically, in this direction.
    pub precedence: Option<Direction>,
}

/// A well-founded order.
#[derive(Clone, Debug)]
pub enum Order {
    /// `FALSE` is below `TRUE`.
    Truth,
    /// The natural numbers.
    Natural,
    /// Finite sets, by inclusion.
    Shrinking,
    /// The subsets of this finite constant set, by reverse inclusion.
    Growing(Expr),
}

/// Which integers are the most significant in a lexicographic order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Direction {
    /// The least.
    Ascending,
    /// The greatest.
    Descending,
}

/// A [`Condition`](super::Condition) with arguments.
#[derive(Clone, Debug)]
pub struct ConditionUse {
    /// Its position in the violation.
    pub condition: usize,
    /// An argument for each of its binders.
    pub arguments: Vec<ConditionArgument>,
}

/// The values for which a condition is used.
#[derive(Clone, Debug)]
pub enum ConditionArgument {
    /// All, under this name.
    Every(LocalId),
    /// The value of a constant term.
    One(Expr),
}
