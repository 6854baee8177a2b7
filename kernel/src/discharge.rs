//! Discharges goals: sends each to the SMT solver with the settings that an untrusted [`Advisor`] proposes.
//!
//! Invariant: a goal is proved only if it equals one of its hypotheses, simplifies to `TRUE`, or the solver
//! answers unsat for its negation.

use std::collections::{BTreeMap, BTreeSet};

use crate::Result;
use crate::binding::substitute;
use crate::certificate::Attempt;
use crate::logic::truth;
use crate::rules::{Goal, Hypothesis, Role, with_witness};
use crate::simplify::{Simplifier, relevant_parts};
use crate::smt::{Encoder, Encoding, TriggerPolicy, script};
use crate::term::{Op, SetOp, Term};
use crate::translate::STUTTER;

/// The maximum number of queries in memory at once.
const BATCH: usize = 64;
/// The size from which [`Attempt::focus`] leaves out a guard, or the definition of a filter.
const LARGE_GUARD: u32 = 150;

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
    pub(crate) axioms: Vec<Hypothesis>,
    encoders: BTreeMap<Encoding, Encoder>,
    policy: &'a dyn TriggerPolicy,
}

impl<'a> Discharger<'a> {
    pub(crate) fn new(solver: &'a dyn Solver, policy: &'a dyn TriggerPolicy) -> Self {
        Self { solver, axioms: crate::check::axioms(), encoders: BTreeMap::new(), policy }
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
                    Some((None, attempt)) => drop(result.hints.insert(name, attempt)),
                    Some((Some(query), attempt)) => {
                        queries.push(query);
                        tried.push((name, goal, attempts, attempt));
                    }
                    None => result.open.push(goal.path.clone()),
                }
            }
            let answers = self.solver.solve(&queries);
            for (position, (name, goal, attempts, attempt)) in tried.into_iter().enumerate() {
                if answers.get(position).is_some_and(|it| it.core.is_some()) {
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
    ) -> Result<Option<Query>> {
        let claim = match &attempt.witness {
            Some(witness) => with_witness(goal, witness, formula)?,
            None => goal.formula.clone(),
        };
        let claimed =
            Claim { hypotheses: goal.hypotheses.iter().collect(), conjunct: &goal.path[2], formula: &claim };
        Ok(self.prepare(&claimed, attempt, false)?.query)
    }

    /// Makes an attempt at each claim. Returns the answers, each with the names of the hypotheses that it has used.
    pub(crate) fn cores(&mut self, attempts: &[(Claim<'_>, &Attempt)]) -> Vec<(Answer, Vec<String>)> {
        let prepared: Vec<_> =
            attempts.iter().map(|(claimed, attempt)| self.prepare(claimed, attempt, true).ok()).collect();
        let queries: Vec<Query> = prepared.iter().flatten().filter_map(|it| it.query.clone()).collect();
        let mut answers = self.solver.solve(&queries).into_iter();

        let mut result = |Prepared { query, assumed, mut used }| {
            let answer =
                if query.is_some() { answers.next()? } else { Answer { core: Some(Vec::new()), rlimit: 0 } };
            for number in answer.core.iter().flatten() {
                used.insert(assumed.get(*number)?.clone());
            }
            Some((answer, Vec::from_iter(used)))
        };
        prepared.into_iter().map(|it| it.and_then(&mut result).unwrap_or_default()).collect()
    }

    /// Selects the hypotheses of an attempt, and focuses and simplifies the claim if it says so.
    pub(crate) fn reduce<'c>(&self, claimed: &Claim<'c>, attempt: &Attempt) -> Reduced<'c> {
        let using: BTreeSet<&String> = attempt.using.iter().collect();
        let (guards, mut selected): (Vec<&Hypothesis>, Vec<&Hypothesis>) =
            claimed.hypotheses.iter().partition(|it| it.role == Role::Premise);
        selected.retain(|it| using.contains(&it.name));
        let mut guards: Vec<Term> = guards.iter().map(|it| it.formula.clone()).collect();

        let (mut claim, mut used) = (claimed.formula.clone(), BTreeSet::new());
        if attempt.focus {
            guards.retain(|it| it.size < Some(LARGE_GUARD));
            if let (Op::Or, [action, stutter]) = (&claim.op, &claim.args[..])
                && stutter.op == Op::Label(STUTTER.into())
            {
                claim = action.clone();
            }
        }
        if attempt.simplify {
            let mut simplifier = Simplifier::default();
            for it in &selected {
                simplifier.assume(&it.formula);
            }
            for guard in &mut guards {
                *guard = simplifier.simplified(guard);
                simplifier.assume(guard);
            }

            let own = selected.iter().find(|it| claimed.conjunct.split('#').next() == Some(&it.name));
            claim = simplifier.remainder(&claim, own.map(|it| &it.formula));
            self.solver.count_steps(simplifier.n_steps);
            used.extend(
                selected.iter().filter(|it| simplifier.used.contains(&it.formula)).map(|it| it.name.clone()),
            );
        }
        Reduced { guards, selected, claim, used }
    }

    /// If it `wants_core`, each selected hypothesis has an assumption in the query.
    fn prepare(&mut self, claimed: &Claim<'_>, attempt: &Attempt, wants_core: bool) -> Result<Prepared> {
        let Reduced { guards, mut selected, mut claim, used } = self.reduce(claimed, attempt);
        if attempt.focus {
            // What holds for arbitrary sets in place of large filters holds for these too.
            let filters = claim.subterms().into_iter().filter(|it| it.op == Op::Set(SetOp::Filter));
            let large = filters.filter(|it| it.n_loose == 0 && it.size >= Some(LARGE_GUARD));
            claim = substitute(&claim, &large.map(|it| (it, Term::fresh("S"))).collect());
        }
        if attempt.simplify && claim == truth(true) {
            return Ok(Prepared { query: None, assumed: Vec::new(), used });
        }

        selected.extend(self.axioms.iter().filter(|it| attempt.using.contains(&it.name)));
        let formulas: Vec<&Term> = selected.iter().map(|it| &it.formula).collect();
        let formulas = if attempt.simplify {
            relevant_parts(&formulas, &[&guards, std::slice::from_ref(&claim)].concat())
        } else {
            formulas.into_iter().cloned().collect()
        };
        let stated =
            formulas.iter().zip(&selected).filter(|(it, _)| !attempt.simplify || **it != truth(true));
        let numbered = stated.clone().enumerate().map(|(number, (it, _))| (it, wants_core.then_some(number)));
        let hypotheses: Vec<_> = guards.iter().map(|it| (it, None)).chain(numbered).collect();
        let assumed: Vec<String> = stated.filter(|_| wants_core).map(|(_, it)| it.name.clone()).collect();

        let Attempt { rlimit, mbqi, depth, unfold, laws, finiteness, simplify, .. } = *attempt;
        let encoding = Encoding {
            unfolds: unfold || simplify,
            has_laws: laws,
            has_finiteness: finiteness,
            shares: simplify,
            names_quantifiers: attempt.names,
            keeps_sets: attempt.sets,
        };
        let encoder = self.encoders.entry(encoding).or_insert_with(|| Encoder::new(encoding));
        let script = script(encoder, &hypotheses, &claim, attempt, self.policy)?;
        // Reading a query takes about one resource unit for each byte, and the first instances of its axioms two more.
        let rlimit =
            rlimit.saturating_add(if simplify { (3 * script.len()).try_into().unwrap_or(0) } else { 0 });
        let query = Query { script, rlimit, mbqi, depth, n_assumptions: assumed.len() };
        Ok(Prepared { query: Some(query), assumed, used })
    }
}

/// A formula to prove, with the name of its conjunct and the hypotheses to choose from.
pub(crate) struct Claim<'a> {
    pub(crate) hypotheses: Vec<&'a Hypothesis>,
    pub(crate) conjunct: &'a str,
    pub(crate) formula: &'a Term,
}

/// A formula that implies a [`Claim`], given its guards and the `used` ones of the selected hypotheses.
pub(crate) struct Reduced<'a> {
    pub(crate) guards: Vec<Term>,
    selected: Vec<&'a Hypothesis>,
    pub(crate) claim: Term,
    used: BTreeSet<String>,
}

/// An attempt before the solver has seen it.
struct Prepared {
    /// `None` if simplification has proved the goal.
    query: Option<Query>,
    /// The names of the hypotheses that the query's assumptions enable, and of those that simplification has used.
    assumed: Vec<String>,
    used: BTreeSet<String>,
}

/// The name of a goal with this [path](GoalView::path).
pub fn goal_name(path: &[String; 3]) -> String {
    path.iter().filter(|it| !it.is_empty()).cloned().collect::<Vec<_>>().join(".")
}
