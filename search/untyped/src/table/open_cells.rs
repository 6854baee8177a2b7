//! Describes the cells that stay open, with the text for a lemma about each.

use std::collections::BTreeSet;

use indexmap::{IndexMap, IndexSet};
use kernel::GoalId;
use kernel::term::Level;

use super::Filler;
use crate::Request;
use crate::candidates::Candidate;
use crate::names::{self, Names};
use crate::proposals::Class;
use crate::search::Conjuncts;
use crate::supports::{exact_text, is_type, whole_text};

/// The start of the id of an open cell.
pub const ID_PREFIX: &str = "open.";

/// A conjunct that a branch is not proved to establish or preserve.
#[derive(Clone, Debug)]
pub struct OpenCell {
    /// Its id, for the user.
    pub id: String,
    /// The name of its branch in the id.
    pub action: String,
    /// The name of its conjunct in the id.
    pub conjunct: String,
    /// As in [`crate::ProvedGoal::path`].
    pub path: [String; 3],
    /// The name of the theorem that states the conjunct.
    pub theorem: String,
    /// The other theorems whose proofs wait for it.
    pub waiting: Vec<String>,
    /// The text of the conjunct, unless it is a step property or too large.
    pub text: Option<String>,
    /// The theorems with the conjuncts that it needs on sampled states, if there are samples.
    pub support: Option<Vec<String>>,
    /// Whether it has had all its stages, before the work ran out.
    pub is_given_up: bool,
}

/// The id of the cell with this path. The parts into which a conjunct is split share it.
pub(super) fn id(path: &[String; 3]) -> String {
    format!("{ID_PREFIX}{}.{}", action(path), conjunct(path))
}

fn conjunct([_, _, part]: &[String; 3]) -> &str {
    part.split('#').next().unwrap_or_default()
}

/// The name of the branch of the cell with this path.
pub(super) fn action([kind, branch, _]: &[String; 3]) -> &str {
    match branch.as_str() {
        "" if kind == "init" => "Init",
        "" => "Next",
        branch => branch,
    }
}

/// The open cells of the stated conjuncts, and the texts of those conjuncts and of the proposed types that are proved.
pub(super) fn describe(
    filler: &mut Filler<'_, '_, '_>,
    request: &Request<'_>,
    theorems: &Conjuncts<'_>,
) -> (Vec<OpenCell>, Vec<String>) {
    let (open, needed) = filler.open_cells(filler.roots.clone());
    if open.is_empty() {
        return Default::default();
    }
    let names = Names::new(request.source, &names::declared(request.source), filler.search.checker);

    let mut cells = IndexMap::new();
    for goal in open.iter().copied().filter(|goal| filler.is_stated(*goal)) {
        let cell = cells.entry((goal.conjunct, goal.case)).or_insert_with(|| cell(filler, goal, &names));
        cell.is_given_up &= filler.next_reach(goal).is_none();
    }
    for (name, conjuncts) in theorems {
        let (_, used) = filler.open_cells(conjuncts.iter().copied());
        for ((conjunct, _), cell) in &mut cells {
            if used.contains(conjunct) && cell.theorem != **name {
                cell.waiting.push((*name).clone());
            }
        }
    }

    let mut invariants = IndexSet::new();
    for position in needed {
        let candidate = &filler.search.candidates.all[position];
        let is_proved_type = is_type(candidate) && open.iter().all(|goal| goal.conjunct != position);
        let induction = &filler.search.induction;
        let is_invariant = (0..induction.cases().len()).any(|case| induction.may_assume(case, position));
        if is_invariant && (candidate.class == Class::Property || is_proved_type) {
            invariants.extend(name_of_whole(candidate, &names).or_else(|| exact_text(candidate, &names)));
        }
    }
    (cells.into_values().collect(), Vec::from_iter(invariants))
}

fn cell(filler: &Filler<'_, '_, '_>, goal: GoalId, names: &Names) -> OpenCell {
    let search = &*filler.search;
    let all = &search.candidates.all;
    let support = search.supports.as_ref().and_then(|it| it.known(goal)).filter(|it| !it.has_counterexample);
    let theorems = |needed: &BTreeSet<usize>| {
        let stated = needed.iter().map(|at| &all[*at]).filter(|it| it.class == Class::Property);
        Vec::from_iter(stated.map(whole_text).collect::<IndexSet<String>>())
    };

    let (candidate, path) = (&all[goal.conjunct], search.induction.path(goal));
    let is_invariant = candidate.formula.level <= Level::State;
    OpenCell {
        id: id(&path),
        action: action(&path).to_owned(),
        conjunct: conjunct(&path).to_owned(),
        path,
        theorem: whole_text(candidate),
        waiting: Vec::new(),
        text: exact_text(candidate, names)
            .or_else(|| name_of_whole(candidate, names))
            .filter(|_| is_invariant),
        support: support.map(|it| theorems(&it.needed)),
        is_given_up: true,
    }
}

/// The name of the state predicate that a candidate is a conjunct of, if the module defines one.
fn name_of_whole(candidate: &Candidate, names: &Names) -> Option<String> {
    let is_predicate =
        |name: &String| names.of_terms.iter().any(|(term, it)| it == name && term.level <= Level::State);
    let innermost = candidate.name.split('.').next().map(str::to_owned);
    [whole_text(candidate)].into_iter().chain(innermost).find(is_predicate)
}
