//! Lists all goals that keep the stated conjuncts from being inductive together, with the text for a lemma about each.

use std::collections::BTreeSet;

use indexmap::IndexSet;
use kernel::term::Level;
use kernel::{GoalId, Solver as _};

use crate::candidates::Candidate;
use crate::names::Names;
use crate::proposals::Class;
use crate::search::{BATCH, Search};
use crate::selection::Effort;
use crate::supports::{exact_text, is_type, whole_text};

/// The goals without a proof, and what a lemma about one may assume.
#[derive(Clone, Debug, Default)]
pub struct OpenGoals {
    /// One for each branch and conjunct.
    pub goals: Vec<OpenGoal>,
    /// The texts of the stated invariants, and of the proposed types that are proved from them.
    pub invariants: Vec<String>,
}

/// A conjunct that a branch is not proved to establish or preserve.
#[derive(Clone, Debug)]
pub struct OpenGoal {
    /// As in [`crate::ProvedGoal::path`].
    pub path: [String; 3],
    /// The name of the theorem that states the conjunct.
    pub theorem: String,
    /// The text of the conjunct, unless it is a step property or too large.
    pub text: Option<String>,
    /// The theorems with the conjuncts that it needs on sampled states, if there are samples.
    pub support: Option<Vec<String>>,
    /// Whether it has had all its stages, before the work ran out.
    pub is_given_up: bool,
}

/// Attempts all goals of the stated conjuncts and of the types, the earlier stages of all before the later ones of any.
pub(crate) fn list(search: &mut Search<'_, '_>, names: &Names) -> OpenGoals {
    loop {
        let (mut waiting, _) = unproved(search);
        waiting.retain(|goal| search.given_up.iter().all(|it| !it.contains(goal)));
        let least = waiting.iter().map(|goal| search.n_failures(*goal)).min();
        waiting.retain(|goal| Some(search.n_failures(*goal)) == least);
        waiting.truncate(BATCH);
        if waiting.is_empty() || search.pool.is_exhausted() {
            break;
        }
        search.attempt(waiting, Effort::Thorough);
    }

    let (open, needed) = unproved(search);
    let mut goals = Vec::new();
    let mut listed = BTreeSet::new();
    for goal in open.iter().map(|goal| search.reported_failure(*goal)) {
        let is_property = search.candidates.all[goal.conjunct].class == Class::Property;
        if is_property && listed.insert((goal.conjunct, goal.case)) {
            goals.push(describe(search, goal, names));
        }
    }

    let mut invariants = IndexSet::new();
    for position in needed {
        let candidate = &search.candidates.all[position];
        let is_proved_type = is_type(candidate) && open.iter().all(|goal| goal.conjunct != position);
        if candidate.formula.level <= Level::State && (candidate.class == Class::Property || is_proved_type) {
            invariants.extend(name_of_whole(candidate, names).or_else(|| exact_text(candidate, names)));
        }
    }
    OpenGoals { goals, invariants: Vec::from_iter(invariants) }
}

/// The goals without a proof among those of the stated conjuncts, of the types, and of what their proofs use; and all these
/// conjuncts. The types are among them because a lemma may need one that no other goal has needed.
fn unproved(search: &mut Search<'_, '_>) -> (Vec<GoalId>, IndexSet<usize>) {
    let Search { induction, candidates, .. } = search;
    let is_root = |at: &usize| {
        let candidate = &candidates.all[*at];
        (candidate.class == Class::Property || is_type(candidate)) && candidates.is_offered(*at)
    };
    let mut needed: IndexSet<usize> = (0..candidates.all.len()).filter(is_root).collect();

    let mut open = Vec::new();
    let mut n_visited = 0;
    while let Some(conjunct) = needed.get_index(n_visited).copied() {
        n_visited += 1;
        for goal in induction.goals(conjunct) {
            match induction.proof(goal) {
                Some((_, used)) if used.iter().all(|it| !candidates.is_dropped(*it)) => needed.extend(used),
                _ => open.push(goal),
            }
        }
    }
    (open, needed)
}

fn describe(search: &Search<'_, '_>, goal: GoalId, names: &Names) -> OpenGoal {
    let all = &search.candidates.all;
    let support = search.supports.as_ref().and_then(|it| it.known(goal)).filter(|it| !it.has_counterexample);
    let theorems = |needed: &BTreeSet<usize>| {
        let stated = needed.iter().map(|at| &all[*at]).filter(|it| it.class == Class::Property);
        Vec::from_iter(stated.map(whole_text).collect::<IndexSet<String>>())
    };

    let candidate = &all[goal.conjunct];
    let is_invariant = candidate.formula.level <= Level::State;
    OpenGoal {
        path: search.induction.path(goal),
        theorem: whole_text(candidate),
        text: exact_text(candidate, names)
            .or_else(|| name_of_whole(candidate, names))
            .filter(|_| is_invariant),
        support: support.map(|it| theorems(&it.needed)),
        is_given_up: search.given_up.iter().any(|it| it.contains(&goal)),
    }
}

/// The name of the state predicate that a candidate is a conjunct of, if the module defines one.
fn name_of_whole(candidate: &Candidate, names: &Names) -> Option<String> {
    let is_predicate =
        |name: &String| names.of_terms.iter().any(|(term, it)| it == name && term.level <= Level::State);
    let innermost = candidate.name.split('.').next().map(str::to_owned);
    [whole_text(candidate)].into_iter().chain(innermost).find(is_predicate)
}
