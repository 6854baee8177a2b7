//! Selects the hypotheses of a hard goal by evaluation. With only the few that it needs, most such goals are easy.

use std::collections::{BTreeMap, BTreeSet};

use kernel::certificate::Origin;
use kernel::{CaseKind, GoalId, Induction};

use crate::candidates::{Candidate, Candidates, MAX_TESTED};
use crate::names::Names;
use crate::pool::Pool;
use crate::proposals::Class;
use crate::text::Writer;

/// Finds supports by evaluating state predicates on the steps of a model.
pub trait Supports: Sync {
    /// A function that answers questions about these predicates, unless it cannot evaluate the goal.
    fn among(&self, predicates: &[String]) -> Answerer<'_>;
}

/// Asks with which predicates an action preserves another. Each is given by its position.
#[derive(Debug)]
pub struct SupportQuestion<'a> {
    /// The predicate to preserve.
    pub goal: usize,
    /// The name of the branch of the action, whose parts are separated by dots.
    pub action: &'a str,
    /// The predicates that hold in any case.
    pub given: &'a [usize],
    /// Those to choose from.
    pub offered: &'a [usize],
}

/// The answer to a [`SupportQuestion`].
#[derive(Debug)]
pub struct Support {
    /// The offered predicates that the action seems to need, and those that cannot be evaluated.
    pub needed: BTreeSet<usize>,
    /// Whether even all of them do not suffice.
    pub has_counterexample: bool,
}

/// Answers questions about one list of predicates.
pub type Answerer<'a> = Box<dyn FnMut(&SupportQuestion<'_>) -> Option<Support> + 'a>;

/// The supports of the goals of one search.
pub(crate) struct GoalSupports<'a> {
    source: &'a dyn Supports,
    names: Names,
    /// It is made for the first question, with the candidates of that time as its predicates.
    answerer: Option<Answerer<'a>>,
    /// For each of those, whether its text is all of it and nothing else.
    is_exact: Vec<bool>,
    /// For each case and conjunct, the last answer and the number of candidates that were offered.
    answers: BTreeMap<(usize, usize), (Option<Support>, usize)>,
}

impl<'a> GoalSupports<'a> {
    pub(crate) fn new(source: &'a dyn Supports, names: Names) -> Self {
        Self { source, names, answerer: None, is_exact: Vec::new(), answers: BTreeMap::new() }
    }

    /// The support that was last found for a goal.
    pub(crate) fn known(&self, goal: GoalId) -> Option<&Support> {
        self.answers.get(&(goal.case, goal.conjunct))?.0.as_ref()
    }

    /// The support of a goal among the candidates that are not dropped, if it is about a step.
    pub(crate) fn of(
        &mut self,
        goal: GoalId,
        induction: &Induction,
        candidates: &Candidates,
        pool: &Pool,
    ) -> Option<&Support> {
        let case = &induction.cases()[goal.case];
        if case.kind != CaseKind::Step {
            return None;
        }
        let Self { source, names, answerer, is_exact, answers } = self;
        let (answerer, work) = budget::measure(|| {
            answerer.get_or_insert_with(|| {
                let text =
                    |it| if is_evaluated(it) { exact_text(it, names) } else { Some("TRUE".to_owned()) };
                let exact: Vec<Option<String>> = candidates.all.iter().map(text).collect();
                is_exact.extend(exact.iter().map(Option::is_some));
                let text =
                    |(exact, candidate): (Option<String>, _)| exact.unwrap_or_else(|| whole_text(candidate));
                source.among(&exact.into_iter().zip(&candidates.all).map(text).collect::<Vec<_>>())
            })
        });
        pool.charge(work);
        let is_goal_exact = *is_exact.get(goal.conjunct)?;

        let usable = (0..is_exact.len())
            .filter(|at| is_evaluated(&candidates.all[*at]))
            .filter(|at| candidates.is_offered(*at) && induction.may_assume(goal.case, *at));
        let (given, offered): (Vec<usize>, Vec<usize>) =
            usable.filter(|at| *at != goal.conjunct).partition(|at| is_type(&candidates.all[*at]));

        let key = (goal.case, goal.conjunct);
        let is_valid = |(support, n_offered): &(Option<Support>, usize)| match support {
            Some(Support { needed, has_counterexample: false }) => {
                needed.iter().all(|it| offered.contains(it))
            }
            Some(_) | None => *n_offered >= offered.len(),
        };
        if !answers.get(&key).is_some_and(is_valid) {
            let question =
                SupportQuestion { goal: goal.conjunct, action: &case.name, given: &given, offered: &offered };
            let (mut support, work) = budget::measure(|| answerer(&question));
            pool.charge(work);
            if let Some(support) = &mut support {
                support.has_counterexample &= is_goal_exact;
                let needed: Vec<&String> =
                    support.needed.iter().map(|it| &candidates.all[*it].name).collect();
                tracing::debug!(
                    ?work,
                    ?needed,
                    support.has_counterexample,
                    "support of {}",
                    induction.path(goal).join(" ")
                );
            }
            answers.insert(key, (support, offered.len()));
        }
        answers[&key].0.as_ref()
    }
}

/// Whether a candidate may be in a support. Clauses are too many to evaluate in each state.
fn is_evaluated(candidate: &Candidate) -> bool {
    candidate.class != Class::Clause
}

/// Whether an attempt has a candidate whenever it mentions its variables.
pub(crate) fn is_type(candidate: &Candidate) -> bool {
    matches!(candidate.class, Class::Type(_) | Class::Component(_) | Class::Finiteness)
}

/// The text of a candidate, unless it is a step property or too large.
pub(crate) fn exact_text(candidate: &Candidate, names: &Names) -> Option<String> {
    if let Origin::Formula(text) = &candidate.origin {
        return Some(text.clone());
    }
    let name = names.of_terms.iter().find(|(term, _)| *term.unlabeled() == candidate.formula);
    let is_small = candidate.formula.size <= Some(MAX_TESTED);
    let written = || is_small.then(|| Writer::new(names).bare(&candidate.formula))?;
    name.map(|(_, name)| name.clone()).or_else(written)
}

/// The formula that a candidate is a conjunct of. A property of a configuration has the name of its definition.
pub(crate) fn whole_text(candidate: &Candidate) -> String {
    let (Origin::Theorem(text) | Origin::Conjunction(text) | Origin::Formula(text)) = &candidate.origin;
    text.clone()
}
