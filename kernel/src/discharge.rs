//! Discharges goals: sends each to the SMT solver with the settings that an untrusted [`Advisor`] proposes.
//!
//! Invariant: a goal is proved only if it equals one of its hypotheses, simplifies to `TRUE`, or the solver
//! answers unsat for its negation.

mod interfaces;
mod preparation;

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::rc::Rc;

pub use self::interfaces::{Advisor, Answer, GoalView, Query, Solver, goal_name};
pub(crate) use self::preparation::Claim;
use self::preparation::Prepared;
use crate::Result;
use crate::certificate::Attempt;
use crate::rules::{Goal, Hypothesis, split_by_witness, with_witness};
use crate::smt::{Encoder, Encoding, TriggerPolicy};
use crate::term::Term;

/// The maximum number of queries in memory at once.
const BATCH: usize = 64;

/// Translates the text of a witness, whose parameters are among the given constants.
type Translate<'a> = dyn FnMut(&str, &[Term]) -> Result<Term> + 'a;

/// The result for the goals of one step.
#[derive(Clone, Debug, Default)]
pub struct Discharged {
    /// The number of goals.
    pub n_goals: usize,
    /// The attempt that succeeded for each goal that needed the solver.
    pub hints: BTreeMap<String, Attempt>,
    /// The [paths](GoalView::path) of the goals that are not proved.
    pub open: Vec<[String; 3]>,
}

/// Encodes goals and queries the solver.
pub(crate) struct Discharger<'a> {
    /// The solver, which is trusted.
    solver: &'a dyn Solver,
    /// The definitions of [`crate::AXIOMS`], which every goal may assume.
    pub(crate) axioms: Vec<Hypothesis>,
    /// An encoder for each encoding so far, with its cached formulas.
    encoders: BTreeMap<Encoding, Encoder>,
    /// The choice of triggers, which is not trusted.
    policy: &'a dyn TriggerPolicy,
}

/// A goal that is not proved yet.
struct Pending<'a> {
    /// Its name, which is unique in its step.
    name: String,
    /// The goal.
    goal: &'a Goal,
    /// The attempts that remain.
    attempts: VecDeque<Attempt>,
}

impl<'a> Discharger<'a> {
    /// A discharger that has encoded nothing yet.
    pub(crate) fn new(solver: &'a dyn Solver, policy: &'a dyn TriggerPolicy) -> Self {
        Self { solver, axioms: crate::check::axioms(), encoders: BTreeMap::new(), policy }
    }

    /// Tries the advisor's attempts for each goal, in rounds. `formula` translates the text of a witness.
    ///
    /// - Premises: a goal, with its hypotheses.
    /// - Side conditions:
    ///   1. The goal is [trivial](Self::is_trivial), or an attempt simplifies it to `TRUE`, or the solver
    ///      answers unsat for the query of an attempt, or an attempt splits it and all parts are proved.
    ///   2. Every other goal is reported as open, even if the solver gives up before it is tried.
    /// - Conclusion: the hypotheses imply each goal that is not in [`Discharged::open`].
    /// - Soundness: see [`Self::prepare`]. A witness only strengthens a goal.
    pub(crate) fn discharge(
        &mut self,
        goals: &[Goal],
        advisor: &dyn Advisor,
        formula: &mut Translate<'_>,
    ) -> Discharged {
        let mut result = Discharged { n_goals: goals.len(), ..Discharged::default() };
        let mut pending = self.pending_goals(goals, advisor);
        while !pending.is_empty() && !self.solver.is_exhausted() {
            let batch = pending.drain(..pending.len().min(BATCH)).collect();
            pending.extend(self.attempt_each(batch, advisor, formula, &mut result));
        }
        // Side condition 2 covers the goals that an exhausted solver has left.
        result.open.extend(pending.into_iter().map(|untried| untried.goal.path.clone()));
        result
    }

    /// The goals that are not trivial, each with the attempts that the advisor proposes.
    fn pending_goals<'g>(&mut self, goals: &'g [Goal], advisor: &dyn Advisor) -> Vec<Pending<'g>> {
        let mut pending = Vec::new();
        let mut names = BTreeSet::new();
        for goal in goals {
            // The cases of one conjunct share a path, but each needs its own hint.
            let mut name = goal_name(&goal.path);
            while !names.insert(name.clone()) {
                name.push('+');
            }
            if self.is_trivial(goal) {
                continue;
            }

            let attempts = advisor.attempts(&GoalView {
                name: &name,
                path: &goal.path,
                is_step: goal.claim.is_some(),
                formula: &goal.formula,
                hypotheses: goal.hypotheses.iter().chain(&self.axioms).collect(),
            });
            pending.push(Pending { name, goal, attempts: attempts.into() });
        }
        pending
    }

    /// Makes the next attempt at each goal, and records those that are proved or have no attempt left.
    /// Returns the others.
    fn attempt_each<'g>(
        &mut self,
        batch: Vec<Pending<'g>>,
        advisor: &dyn Advisor,
        translate: &mut Translate<'_>,
        result: &mut Discharged,
    ) -> Vec<Pending<'g>> {
        let mut queries = Vec::new();
        let mut asked = Vec::new();
        for mut pending in batch {
            let Some((attempt, query)) = self.next_attempt(&mut pending, advisor, translate, result) else {
                // Side condition 2 of `discharge` covers a goal whose attempts have all failed.
                result.open.push(pending.goal.path.clone());
                continue;
            };
            if let Some(query) = query {
                queries.push(query);
                asked.push((pending, attempt));
            } else {
                result.hints.insert(pending.name, attempt);
            }
        }

        let answers = self.solver.solve(&queries);
        let mut failed = Vec::new();
        for (position, (mut pending, attempt)) in asked.into_iter().enumerate() {
            // Side condition 1 of `discharge` accepts only unsat; a missing answer is a failure.
            let answer = answers.get(position).cloned().unwrap_or_default();
            advisor.revise(&pending.name, &attempt, &answer, &mut pending.attempts);
            if answer.core.is_some() {
                result.hints.insert(pending.name, attempt);
            } else {
                failed.push(pending);
            }
        }
        failed
    }

    /// Takes the first remaining attempt at a goal that has a query, or that proves the goal without one.
    fn next_attempt(
        &mut self,
        pending: &mut Pending<'_>,
        advisor: &dyn Advisor,
        translate: &mut Translate<'_>,
        result: &mut Discharged,
    ) -> Option<(Attempt, Option<Query>)> {
        let Pending { name, goal, attempts } = pending;
        std::iter::from_fn(|| attempts.pop_front()).find_map(|attempt| {
            if attempt.split {
                let formulas = split_by_witness(goal, attempt.witness.as_ref()?, translate).ok()?;
                let mut hints = BTreeMap::new();
                // Side condition 1 of `discharge` needs all parts. A wrong witness costs only the first that fails.
                for part in parts(name, goal, formulas) {
                    let discharged = self.discharge(&[part], advisor, translate);
                    if !discharged.open.is_empty() {
                        return None;
                    }
                    hints.extend(discharged.hints);
                }
                result.hints.extend(hints);
                return Some((attempt, None));
            }

            let formula = match &attempt.witness {
                Some(witness) => with_witness(goal, witness, translate).ok()?,
                None => goal.formula.clone(),
            };
            let hypotheses = goal.hypotheses.iter().collect();
            let claim = Claim { hypotheses, conjunct: &goal.path[2], formula: &formula };
            let prepared = self.prepare(&claim, &attempt, false).ok()?;
            Some((attempt, prepared.query))
        })
    }

    /// Whether a goal needs no solver.
    ///
    /// - Premises: the hypotheses of the goal.
    /// - Side conditions:
    ///   1. The goal is a hypothesis, or is encoded as `true`, or is encoded like a hypothesis.
    /// - Conclusion: the goal.
    /// - Soundness: the encoding of a formula is equivalent to it, and one encoder gives each symbol one
    ///   meaning.
    fn is_trivial(&mut self, goal: &Goal) -> bool {
        // Side condition 1 is first checked on the terms, which needs no encoding.
        if goal.hypotheses.iter().any(|hypothesis| hypothesis.formula == goal.formula) {
            return true;
        }
        let encoder = self.encoders.entry(Encoding::default()).or_default();
        let Ok(claim) = encoder.encode(&goal.formula, false) else { return false };
        if claim.formula.operands("and").is_empty() {
            return true;
        }

        // To save time, only the hypotheses with the name of the goal's conjunct are encoded.
        let mut namesakes = goal.hypotheses.iter().filter(|hypothesis| hypothesis.name == goal.path[2]);
        namesakes.any(|hypothesis| {
            encoder.encode(&hypothesis.formula, false).is_ok_and(|stated| stated.formula == claim.formula)
        })
    }

    /// Makes an attempt at each claim. Returns the answers, each with the names of the hypotheses that it has
    /// used, and with its query.
    ///
    /// If an answer has a core, the claim follows from the hypotheses with these names, from those that are
    /// [premises](crate::rules::Role::Premise), and from the axioms.
    pub(crate) fn cores(
        &mut self,
        attempts: &[(Claim<'_>, &Attempt)],
    ) -> Vec<(Answer, Vec<String>, Option<Query>)> {
        let all_prepared: Vec<Option<Prepared>> =
            attempts.iter().map(|(claim, attempt)| self.prepare(claim, attempt, true).ok()).collect();
        let queries: Vec<Query> =
            all_prepared.iter().flatten().filter_map(|prepared| prepared.query.clone()).collect();
        let mut answers = self.solver.solve(&queries).into_iter();

        let mut results = Vec::new();
        for prepared in all_prepared {
            // The default answer has no core, and so proves nothing.
            results.push(prepared.and_then(|prepared| with_core(prepared, &mut answers)).unwrap_or_default());
        }
        results
    }
}

/// A goal for each of the formulas into which the goal with this name is split, with the same hypotheses.
fn parts(name: &str, goal: &Goal, formulas: Vec<Term>) -> Vec<Goal> {
    let [kind, branch, conjunct] = &goal.path;
    // This tells goals with the same path apart.
    let suffix = name.strip_prefix(&goal_name(&goal.path)).unwrap_or_default();
    let part = |(number, formula): (usize, Term)| Goal {
        path: [kind.clone(), branch.clone(), format!("{conjunct}{suffix}#{number}")],
        hypotheses: Rc::clone(&goal.hypotheses),
        formula,
        // A part is not split again.
        claim: None,
        variables: Vec::new(),
        values: Rc::clone(&goal.values),
    };
    (1..).zip(formulas).map(part).collect()
}

/// The answer to an attempt, with the names of the hypotheses that simplification and the solver have used.
/// An attempt with a query takes the next of the `answers`. `None` if that is missing, or names an unknown
/// assumption.
fn with_core(
    prepared: Prepared,
    answers: &mut impl Iterator<Item = Answer>,
) -> Option<(Answer, Vec<String>, Option<Query>)> {
    let Prepared { query, assumed, mut used } = prepared;
    let answer = if query.is_some() { answers.next()? } else { Answer { core: Some(Vec::new()), rlimit: 0 } };
    for number in answer.core.iter().flatten() {
        used.insert(assumed.get(*number)?.clone());
    }
    Some((answer, used.into_iter().collect(), query))
}
