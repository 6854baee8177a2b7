//! Discharges goals: sends each to the SMT solver with the settings that an untrusted [`Advisor`] proposes.
//!
//! Invariant: a goal is proved only if it equals one of its hypotheses, simplifies to `TRUE`, or the solver
//! answers unsat for its negation.

use std::collections::{BTreeMap, BTreeSet};

use crate::Result;
use crate::certificate::Attempt;
use crate::rules::{Goal, Hypothesis, Role, with_witness};
use crate::smt::{Encoder, Encoding, TriggerPolicy, script};
use crate::term::Term;

/// The maximum number of queries in memory at once.
const BATCH: usize = 64;

/// A script of SMT-LIB declarations and assertions, with the solver's settings.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Query {
    /// The script, without `check-sat`.
    pub script: String,
    /// The budget in resource units.
    pub rlimit: u32,
    /// See [`Attempt::mbqi`].
    pub mbqi: bool,
    /// See [`Attempt::depth`].
    pub depth: [u32; 2],
}

/// An SMT solver. It is trusted.
pub trait Solver: Sync {
    /// For each query, whether its assertions are unsatisfiable.
    fn are_unsat(&self, queries: &[Query]) -> Vec<bool>;

    /// Whether it has given up, so that no further query needs to be encoded.
    fn is_exhausted(&self) -> bool {
        false
    }

    /// The stack size of the thread that encodes the queries, whose terms are deep.
    fn stack_bytes(&self) -> usize {
        512 << 20
    }
}

/// Proposes how to query the solver. It is not trusted.
pub trait Advisor {
    /// The attempts for a goal, in order.
    fn attempts(&self, goal: &GoalView<'_>) -> Vec<Attempt>;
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
    solver: &'a dyn Solver,
    axioms: Vec<Hypothesis>,
    encoders: BTreeMap<Encoding, Encoder>,
    policy: &'a dyn TriggerPolicy,
}

impl<'a> Discharger<'a> {
    pub(crate) fn new(
        solver: &'a dyn Solver,
        policy: &'a dyn TriggerPolicy,
        axioms: Vec<Hypothesis>,
    ) -> Self {
        Self { solver, axioms, encoders: BTreeMap::new(), policy }
    }

    /// Tries the advisor's attempts for each goal, in rounds. `formula` translates the text of a witness.
    pub(crate) fn discharge(
        &mut self,
        goals: &[Goal],
        advisor: &dyn Advisor,
        formula: &mut dyn FnMut(&str, &[Term]) -> Result<Term>,
    ) -> Discharged {
        let mut result = Discharged { n_goals: goals.len(), ..Discharged::default() };
        let (mut pending, mut names) = (Vec::new(), BTreeSet::new());
        for goal in goals {
            let mut name = goal_name(&goal.path);
            while !names.insert(name.clone()) {
                name.push('+');
            }
            if !self.is_hypothesis(goal) {
                let (Goal { path, formula, .. }, is_step) = (goal, goal.claim.is_some());
                let hypotheses = goal.hypotheses.iter().chain(&self.axioms).collect();
                let attempts =
                    advisor.attempts(&GoalView { name: &name, path, is_step, formula, hypotheses });
                pending.push((name, goal, attempts.into_iter()));
            }
        }
        while !pending.is_empty() && !self.solver.is_exhausted() {
            let (mut tried, mut queries) = (Vec::new(), Vec::new());
            for (name, goal, mut attempts) in pending.drain(..pending.len().min(BATCH)) {
                match attempts.find_map(|attempt| Some((self.query(goal, &attempt, formula).ok()?, attempt)))
                {
                    Some((query, attempt)) => {
                        queries.push(query);
                        tried.push((name, goal, attempts, attempt));
                    }
                    None => result.open.push(goal.path.clone()),
                }
            }
            let answers = self.solver.are_unsat(&queries);
            for (position, (name, goal, attempts, attempt)) in tried.into_iter().enumerate() {
                if answers.get(position) == Some(&true) {
                    result.hints.insert(name, attempt);
                } else {
                    pending.push((name, goal, attempts));
                }
            }
        }
        result.open.extend(pending.into_iter().map(|(_, goal, _)| goal.path.clone()));
        result
    }

    /// Whether the goal needs no solver: it equals a hypothesis, before or after encoding, or is encoded as
    /// `true`.
    fn is_hypothesis(&mut self, goal: &Goal) -> bool {
        if goal.hypotheses.iter().any(|it| it.formula == goal.formula) {
            return true;
        }
        let encoder = self.encoders.entry(Encoding::default()).or_default();
        let Ok(claim) = encoder.encode(&goal.formula, false) else { return false };
        let mut same_name = goal.hypotheses.iter().filter(|it| it.name == goal.path[2]);
        claim.formula.operands("and").is_empty()
            || same_name
                .any(|it| encoder.encode(&it.formula, false).is_ok_and(|it| it.formula == claim.formula))
    }

    fn query(
        &mut self,
        goal: &Goal,
        attempt: &Attempt,
        formula: &mut dyn FnMut(&str, &[Term]) -> Result<Term>,
    ) -> Result<Query> {
        let is_used = |it: &&Hypothesis| it.role == Role::Premise || attempt.using.contains(&it.name);
        let hypotheses: Vec<&Term> =
            goal.hypotheses.iter().chain(&self.axioms).filter(is_used).map(|it| &it.formula).collect();
        let claim = match &attempt.witness {
            Some(witness) => with_witness(goal, witness, formula)?,
            None => goal.formula.clone(),
        };
        let encoding =
            Encoding { unfolds: attempt.unfold, has_laws: attempt.laws, has_finiteness: attempt.finiteness };
        let encoder = self.encoders.entry(encoding).or_insert_with(|| Encoder::new(encoding));
        let script = script(encoder, &hypotheses, &claim, attempt, self.policy)?;
        Ok(Query { script, rlimit: attempt.rlimit, mbqi: attempt.mbqi, depth: attempt.depth })
    }
}

pub(crate) fn goal_name(path: &[String; 3]) -> String {
    path.iter().filter(|it| !it.is_empty()).cloned().collect::<Vec<_>>().join(".")
}
