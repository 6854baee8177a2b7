//! The result of a search: for each theorem, a proof that the kernel has accepted, or the goal that stays open.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use indexmap::IndexMap;
use kernel::certificate::{Origin, Rule, Step};
use kernel::{GoalId, Query};
use serde::{Deserialize, Serialize};

use crate::search::Search;
use crate::symbols::variables;
use crate::table::Table;

/// The results by the name of the theorem. One that the budget has not reached is in neither list.
#[derive(Debug, Default)]
pub struct Outcome {
    /// In the order in which they were found.
    pub proofs: IndexMap<String, Proof>,
    /// The theorems with a conjunct that has failed.
    pub failures: BTreeMap<String, Failure>,
    /// Those that state liveness, or have other premises than the first.
    pub ignored: BTreeSet<String>,
    /// The table, if it was [asked for](crate::Request::table), and the work has sufficed for its kept cells.
    pub table: Option<Table>,
}

/// The proof of a theorem.
#[derive(Clone, Debug)]
pub struct Proof {
    /// Its steps in a certificate, unless the proof file has them. The last is the joint induction.
    pub steps: Vec<Step>,
    /// The conjuncts of that induction, from which a later search can repeat it.
    pub lemmas: Vec<Lemma>,
    /// Their goals.
    pub goals: Vec<ProvedGoal>,
    /// The assumptions that it uses: the names of the module's, and the texts of the added ones.
    pub assumptions: BTreeSet<String>,
}

/// A conjunct of a proof.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Lemma {
    /// Its name.
    pub name: String,
    /// What it is a conjunct of.
    pub of: Origin,
    /// Whether it states a type.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_type: bool,
    /// Whether it follows from the others in each state.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_implied: bool,
    /// The names of the conjuncts that its goals use.
    pub uses: BTreeSet<String>,
}

impl Lemma {
    /// Its text, if the module does not state it.
    pub fn inferred(&self) -> Option<&String> {
        if let Origin::Formula(text) = &self.of { Some(text) } else { None }
    }

    /// The theorem or the definition that states it, if there is one.
    pub fn stated_by(&self) -> Option<&String> {
        if let Origin::Theorem(name) | Origin::Conjunction(name) = &self.of { Some(name) } else { None }
    }
}

/// A goal that the kernel has proved.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ProvedGoal {
    /// `init`, `step` or `state`; the branch; the conjunct.
    pub path: [String; 3],
    /// The hypotheses in its unsat core.
    pub core: Vec<String>,
    /// Its cost in resource units.
    pub rlimit: u64,
    /// The query that has proved it, unless simplification has.
    pub query: Option<Arc<Query>>,
}

/// A goal that no attempt has proved.
#[derive(Clone, Debug)]
pub struct Failure {
    /// As in [`ProvedGoal::path`].
    pub path: [String; 3],
    /// The positions of the variables that its formula reads.
    pub variables: BTreeSet<usize>,
    /// The name of the [stated conjunct](crate::Request::stated) that it is about, if it is about one.
    pub stated: Option<String>,
}

/// Records the result for a theorem with these conjuncts.
pub(crate) fn record(search: &mut Search<'_, '_>, theorem: &str, conjuncts: &[usize], outcome: &mut Outcome) {
    if let Some(needed) = search.checker.conclude(&mut search.induction, theorem) {
        crate::assumptions::drop_unneeded(search, &needed);
    }
    if let Some(proof) = proof(search, theorem) {
        tracing::debug!(n_goals = proof.goals.len(), cost = search.pool.spent(), "proved {theorem}");
        outcome.failures.remove(theorem);
        outcome.proofs.insert(theorem.to_owned(), proof);
    } else if let Some(goal) = search.candidates.cause_of_failure(conjuncts) {
        outcome.failures.insert(theorem.to_owned(), failure(search, goal));
    }
}

pub(crate) fn failure(search: &Search<'_, '_>, goal: GoalId) -> Failure {
    let candidate = &search.candidates.all[goal.conjunct];
    Failure {
        path: search.induction.path(goal),
        variables: variables(search.induction.formula(goal)),
        stated: candidate.origin.text().filter(|_| candidate.is_stated()).cloned(),
    }
}

fn proof(search: &mut Search<'_, '_>, theorem: &str) -> Option<Proof> {
    let Search { checker, induction, candidates, laws, costs, queries, .. } = search;
    let needed = checker.conclude(induction, theorem)?;
    let assumed: Vec<(&str, &str)> =
        checker.assumed().map(|(name, text)| (name, text.unwrap_or(name))).collect();
    let shown =
        |name: &String| assumed.iter().find(|it| it.0 == name).map_or(name.as_str(), |it| it.1).to_owned();

    let (mut step, mut goals) = (Step::new(theorem, Rule::JointInduction, Vec::new()), Vec::new());
    let mut lemmas = Vec::new();
    for conjunct in needed {
        let candidate = &candidates.all[conjunct];
        step.conjuncts.push(candidate.in_certificate(induction.is_implied(conjunct)));

        let mut uses = BTreeSet::new();
        for goal in induction.goals(conjunct) {
            let (path, (attempt, core)) = (induction.path(goal), induction.proof(goal)?);
            uses.extend(core.into_iter().map(|it| candidates.all[it].name.clone()));
            step.hints.insert(kernel::goal_name(&path), attempt.clone());
            goals.push(ProvedGoal {
                path,
                core: attempt.using.iter().map(shown).collect(),
                rlimit: costs[&goal],
                query: queries[&goal].clone(),
            });
        }

        let (name, of) = (candidate.name.clone(), candidate.origin.clone());
        lemmas.push(Lemma {
            name,
            of,
            is_type: candidate.is_typing,
            is_implied: induction.is_implied(conjunct),
            uses,
        });
    }

    let used_laws = crate::laws::used(laws, &step);
    let steps: Vec<Step> = used_laws.iter().cloned().chain([step]).collect();
    let of_laws = used_laws.iter().flat_map(|it| it.hints.values()).flat_map(|it| &it.using).map(shown);
    let used: BTreeSet<String> = goals.iter().flat_map(|it| it.core.clone()).chain(of_laws).collect();
    let assumptions = assumed.iter().map(|it| it.1.to_owned()).filter(|it| used.contains(it)).collect();
    Some(Proof { steps, lemmas, goals, assumptions })
}
