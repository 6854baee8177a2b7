//! The interfaces through which goals are discharged: the trusted [`Solver`] and the untrusted [`Advisor`].

use std::collections::{BTreeMap, VecDeque};

use crate::certificate::Attempt;
use crate::rules::Hypothesis;
use crate::term::Term;

/// A script of SMT-LIB declarations and assertions, with the solver's settings.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Query {
    /// The script, without `check-sat`.
    pub script: String,
    /// The budget in resource units.
    pub rlimit: u32,
    /// See [`Attempt::mbqi`].
    pub mbqi: bool,
    /// See [`Attempt::guided`].
    pub is_guided: bool,
    /// See [`Attempt::shallow`].
    pub is_shallow: bool,
    /// See [`Attempt::depth`].
    pub depth: [u32; 2],
    /// The number of Boolean constants `h0`, `h1`, ... that the solver assumes. Each enables one hypothesis.
    pub n_assumptions: usize,
}

/// The solver's answer to a [`Query`].
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Answer {
    /// If the query is unsatisfiable, the numbers of some assumptions with which it is.
    pub core: Option<Vec<usize>>,
    /// The resource units that it took.
    pub rlimit: u64,
}

/// An SMT solver. It is trusted.
pub trait Solver: Sync {
    /// The answer to each query.
    fn solve(&self, queries: &[Query]) -> Vec<Answer>;

    /// Whether it has given up, so that no further query needs to be encoded.
    fn is_exhausted(&self) -> bool {
        false
    }

    /// Counts steps of simplification, for a solver with a budget.
    fn count_steps(&self, _n_steps: usize) {}

    /// The stack size of the thread that encodes the queries, whose terms are deep.
    fn stack_bytes(&self) -> usize {
        512 << 20
    }
}

/// Proposes how to query the solver. It is not trusted.
pub trait Advisor {
    /// The attempts for a goal, in order.
    fn attempts(&self, goal: &GoalView<'_>) -> Vec<Attempt>;

    /// Receives the solver's answer to an attempt at the goal with this name, and may change the attempts that remain.
    fn revise(&self, _goal: &str, _attempt: &Attempt, _answer: &Answer, _remaining: &mut VecDeque<Attempt>) {}
}

/// The hints of a certificate give one attempt for each goal.
impl Advisor for BTreeMap<String, Attempt> {
    fn attempts(&self, goal: &GoalView<'_>) -> Vec<Attempt> {
        self.get(goal.name).cloned().into_iter().collect()
    }
}

/// The description of a goal that an [`Advisor`] receives.
#[derive(Debug)]
pub struct GoalView<'a> {
    /// Its name, which is unique in its step.
    pub name: &'a str,
    /// The components of its name: `init`, `step` or `state`; the branch of the action; the conjunct to
    /// prove.
    pub path: &'a [String; 3],
    /// Whether it is of the form `[A]_v`, so that [`Attempt::witness`] applies.
    pub is_step: bool,
    /// The formula to prove.
    pub formula: &'a Term,
    /// The hypotheses to choose from. The conjuncts of a lemma share a name.
    pub hypotheses: Vec<&'a Hypothesis>,
}

/// The name of a goal with this [path](GoalView::path).
pub fn goal_name(path: &[String; 3]) -> String {
    let components: Vec<&str> = path.iter().map(String::as_str).filter(|name| !name.is_empty()).collect();
    components.join(".")
}
