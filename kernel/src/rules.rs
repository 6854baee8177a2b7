//! The proof rules. Each reduces a theorem, in the normal form of a [`Statement`], to goals without temporal
//! operators, which the SMT solver can prove.

mod branches;
mod folds;
mod joint;
mod liveness;
mod recursion;
mod selections;
mod sequent;
mod signature;
mod statement;
mod step_lemmas;
mod sums;
mod type_premises;
mod violation;
mod witness;

use std::rc::Rc;

use indexmap::{IndexMap, IndexSet};
use lang::typed::Time;

pub(crate) use self::branches::{branches, enabled};
pub(crate) use self::folds::fold_laws;
pub use self::joint::{Case, CaseKind, GoalId, Induction};
pub(crate) use self::liveness::liveness;
pub(crate) use self::recursion::{recursion, well_founded};
use self::sequent::Sequent;
pub(crate) use self::signature::{Clause, signature};
pub use self::statement::Part;

pub(crate) use self::statement::{Statement, cases, clauses, conjuncts};
pub(crate) use self::step_lemmas::in_branch;
pub(crate) use self::type_premises::is_type_premise;
pub(crate) use self::witness::with_witness;
use crate::logic::{and, truth};
use crate::term::{Level, Term};

/// A proof obligation: the hypotheses imply the formula.
pub(crate) struct Goal {
    /// The components of its name: `init`, `step` or `state`; the branch of the action; the conjunct to
    /// prove.
    pub(crate) path: [String; 3],
    pub(crate) hypotheses: Rc<[Hypothesis]>,
    pub(crate) formula: Term,
    /// For a goal `[A]_v`: the formula before `values` were substituted.
    pub(crate) claim: Option<Term>,
    /// The fresh constants that replace the existentially bound variables of the branch.
    pub(crate) variables: Vec<Term>,
    /// The values that were substituted for state variables.
    pub(crate) values: Rc<IndexMap<Term, Term>>,
}

/// A formula that a goal may assume. A certificate selects it by name.
#[derive(Clone, Debug)]
#[expect(missing_docs, reason = "the names say it all")]
pub struct Hypothesis {
    pub name: String,
    pub role: Role,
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

/// Reduces a statement without temporal operators to goals, which may assume the `known` statements.
pub(crate) fn deduction(statement: &Statement, known: &[Statement]) -> Vec<Goal> {
    let mut facts = statement.premises.clone();
    let action = facts.iter().position(|part| part.formula.level == Level::Action);
    let action = action.map_or_else(|| truth(true), |position| facts.remove(position).formula);
    let time = if statement.level() == Level::Action { Time::Next } else { Time::Now };
    Sequent { name: "state", facts, action, time, conclusions: statement.conclusions.clone() }.goals(known)
}

/// Reduces a temporal statement to goals, which may assume the `known` statements.
///
/// Induction over behaviors: if the conclusions hold up to some state, they hold of the behavior that
/// stutters in that state forever, and so do the premises. Every invariant that is known to follow from them
/// therefore holds in that state, and may be assumed before the next step. If `is_inductive` is false, there
/// is no induction hypothesis, and invariants must follow from known ones.
pub(crate) fn temporal(statement: &Statement, known: &[Statement], is_inductive: bool) -> Vec<Goal> {
    let behavior = consequences(statement.premises.clone(), known);
    let holds = |part: &&Part| {
        behavior.iter().any(|it| it.formula == part.formula && (it.is_always || !part.is_always))
    };
    let open: Vec<Part> = statement.conclusions.iter().filter(|part| !holds(part)).cloned().collect();
    let only = |parts: &[Part], test: &dyn Fn(&Part) -> bool| {
        parts.iter().filter(|it| test(it)).cloned().collect::<Vec<_>>()
    };
    let invariants = only(&behavior, &Part::is_invariant);
    // A constant formula that holds initially holds always.
    let always = only(&behavior, &|it| it.is_invariant() || it.formula.level == Level::Constant);
    let is_inducted = |part: &Part| is_inductive && part.is_invariant();

    let (initial, derived) = behavior.split_at(statement.premises.len());
    let init = Sequent {
        name: "init",
        facts: [invariants.clone(), only(derived, &|it| !it.is_always)].concat(),
        action: and(only(initial, &|it| !it.is_always).into_iter().map(|it| it.formula)),
        time: Time::Now,
        conclusions: only(&open, &|it| !it.is_always || is_inducted(it)),
    };
    let conclusions = only(&open, &|it| it.is_invariant() && !is_inductive);
    let state =
        Sequent { name: "state", facts: always.clone(), action: truth(true), time: Time::Now, conclusions };

    let mut facts = always;
    if is_inductive {
        let so_far = consequences([&behavior[..], &open].concat(), known);
        facts.extend(only(&so_far[behavior.len()..], &Part::is_invariant));
    }
    facts.extend(invariants.iter().filter(|it| it.formula.level == Level::State).map(Part::primed));
    let mut steps = only(&behavior, &Part::is_step);
    let action = if steps.is_empty() { truth(true) } else { steps.remove(0).formula };
    facts.extend(steps);
    let conclusions =
        only(&open, &is_inducted).iter().map(Part::primed).chain(only(&open, &Part::is_step)).collect();
    let step = Sequent { name: "step", facts, action, time: Time::Next, conclusions };

    [init, state, step].into_iter().flat_map(|sequent| sequent.goals(known)).collect()
}

/// Forward chaining: extends `parts` with the conclusions of each known temporal statement whose premises are
/// among them, up to a fixed point.
fn consequences(mut parts: Vec<Part>, known: &[Statement]) -> Vec<Part> {
    let key = |part: &Part| (part.is_always, part.formula.clone());
    let mut holding: IndexSet<(bool, Term)> = parts.iter().map(key).collect();
    loop {
        let n_before = parts.len();
        for statement in known.iter().filter(|it| it.is_temporal) {
            if statement.premises.iter().all(|premise| holding.contains(&key(premise))) {
                parts.extend(statement.conclusions.iter().filter(|it| holding.insert(key(it))).cloned());
            }
        }
        if parts.len() == n_before {
            return parts;
        }
    }
}
