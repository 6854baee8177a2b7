//! Finds an inductive set of candidates for each theorem, by following unsat cores.
//!
//! All candidates are hypotheses, but only those in the core of a needed goal have to be proved. One that fails is
//! dropped, and only the goals whose cores name it are repeated. The result is that of dropping failures from all
//! candidates (Houdini), at the cost of those that the theorems need.

use std::collections::{BTreeMap, BTreeSet};

use indexmap::{IndexMap, IndexSet};
use kernel::certificate::{Origin, Rule, Step};
use kernel::check::Checker;
use kernel::{CaseKind, GoalId, Induction, Solver};

use crate::Request;
use crate::candidates::Candidates;
use crate::outcome::{self, Outcome};
use crate::pool::Pool;
use crate::proposals::{Class, Proposal};
use crate::selection::{Effort, Selector, Stage};
use crate::symbols::symbols;

/// The most goals that are attempted at once. It does not depend on the number of workers, and so neither do the results.
const BATCH: usize = 6;

/// The state of a search.
pub(crate) struct Search<'a, 'k> {
    pub(crate) checker: &'a mut Checker<'k>,
    pub(crate) induction: Induction,
    pub(crate) candidates: Candidates,
    /// The steps that have established the laws of recursive definitions.
    pub(crate) laws: Vec<Step>,
    /// The resource units of the last proof of each goal.
    pub(crate) costs: BTreeMap<GoalId, u64>,

    withheld: BTreeSet<String>,
    /// The number of stages at which each goal has failed.
    n_failures: BTreeMap<GoalId, usize>,
    /// For each conjunct that is tried as a consequence of the others, the step that has failed before.
    failed_steps: BTreeMap<usize, GoalId>,
}

pub(crate) fn run(
    checker: &mut Checker<'_>,
    request: &Request<'_>,
    proposals: &[Proposal],
    pool: &Pool,
) -> Result<Outcome, String> {
    if checker.is_vacuous(&request.theorems[0]) {
        return Err("the premises are contradictory".to_owned());
    }
    let laws = establish_laws(checker, request)?;
    let (mut induction, mut candidates) = (checker.induction(&request.theorems[0])?, Candidates::default());

    let mut theorems = IndexMap::new();
    for name in request.related {
        if checker.fits(&induction, name) {
            let origin = Origin::Theorem(name.clone());
            theorems.insert(
                name,
                candidates.add(checker, &mut induction, &origin, Class::Property, &BTreeSet::new())?,
            );
        }
    }
    theorems.retain(|name, _| request.theorems.contains(name));

    for Proposal { text, class, words } in proposals {
        let origin = if *class == Class::Predicate { Origin::Conjunction } else { Origin::Formula };
        // A proposal that the kernel cannot read is left out.
        let _ = candidates.add(checker, &mut induction, &origin(text.clone()), *class, words);
    }
    request.lemmas.iter().for_each(|it| candidates.restore(&mut induction, it));
    tracing::debug!(n_cases = induction.cases().len(), n_candidates = candidates.all.len(), "untyped search");

    let withheld =
        checker.assumed().filter(|(name, added)| added.is_none() && !request.facts.contains(*name));
    let withheld = withheld.map(|(name, _)| name.to_owned()).collect();
    let (costs, n_failures, failed_steps) = Default::default();
    let mut search =
        Search { checker, induction, candidates, laws, costs, withheld, n_failures, failed_steps };

    let mut result = Outcome::default();
    let is_run = |it: &Effort| *it == request.effort || (*it < request.effort && request.lemmas.is_empty());
    for effort in [Effort::Stated, Effort::Proposed, Effort::Thorough].into_iter().filter(is_run) {
        search.revive();

        // The theorem that has cost least goes next, so that a hard one does not keep the budget from the others.
        let open = theorems.iter().enumerate().filter(|(_, (name, _))| !result.proofs.contains_key(**name));
        let mut waiting: BTreeSet<_> = open.map(|theorem| (0, theorem)).collect();
        while let Some((cost, theorem @ (_, (name, conjuncts)))) = waiting.pop_first() {
            let (before, goals) = (pool.spent(), search.next_goals(conjuncts));
            if goals.is_empty() || conjuncts.iter().any(|it| search.candidates.is_dropped(*it)) {
                outcome::record(&mut search, name, conjuncts, &mut result);
            } else if !pool.is_exhausted() {
                search.attempt(goals, effort);
                waiting.insert((cost + pool.spent() - before, theorem));
            }
        }
    }

    Ok(result)
}

/// Gives the sums and selections among the recursive definitions their laws.
fn establish_laws(checker: &mut Checker<'_>, request: &Request<'_>) -> Result<Vec<Step>, String> {
    let mut mentioned = BTreeSet::new();
    for case in checker.induction(&request.theorems[0])?.cases() {
        let terms = case.hypotheses.iter().map(|it| &it.formula).chain(case.values.values());
        mentioned.extend(terms.flat_map(|it| BTreeSet::clone(&symbols(it))));
    }

    let names = mentioned.iter().filter_map(|it| it.strip_prefix("recursive "));
    let steps = names.map(|name| Step::new(name, Rule::Sum, Vec::new()));
    Ok(steps.filter(|step| checker.step(step, &step.hints).is_ok()).collect())
}

impl Search<'_, '_> {
    /// Lets the dropped candidates have the stages of another pass.
    fn revive(&mut self) {
        for (position, candidate) in self.candidates.all.iter_mut().enumerate() {
            if candidate.failure.take().is_some() {
                self.induction.set_implied(position, false);
                self.failed_steps.remove(&position);
            }
        }
    }

    /// Gives each goal its next stage, unless one has none left.
    fn attempt(&mut self, goals: Vec<GoalId>, effort: Effort) {
        let stage = |goal: &GoalId| {
            Stage::after(
                self.n_failures(*goal),
                self.candidates.all[goal.conjunct].class,
                self.induction.cases()[goal.case].kind,
                effort,
            )
        };
        if let Some(failed) = goals.iter().find(|goal| stage(goal).is_none()) {
            return self.give_up(*failed);
        }

        let Self { induction, candidates, withheld, .. } = &*self;
        let selector = Selector { induction, candidates, axioms: self.checker.axioms(), withheld };
        let attempts =
            goals.iter().filter_map(|goal| Some((*goal, selector.attempt(*goal, stage(goal)?)))).collect();
        for (goal, answer) in goals.into_iter().zip(self.checker.attempt(&mut self.induction, attempts)) {
            tracing::debug!(
                stage = self.n_failures(goal),
                is_proved = answer.core.is_some(),
                answer.rlimit,
                "goal {}",
                self.induction.path(goal).join(" ")
            );
            if answer.core.is_some() {
                self.costs.insert(goal, answer.rlimit);
            } else {
                *self.n_failures.entry(goal).or_default() += 1;
            }
        }
    }

    fn n_failures(&self, goal: GoalId) -> usize {
        self.n_failures.get(&goal).copied().unwrap_or_default()
    }

    /// Some goals without a proof that these conjuncts need. A goal that has failed goes before the others of its
    /// conjunct, which are in vain if it fails again. For the same reason a batch grows with the proofs so far.
    fn next_goals(&mut self, roots: &[usize]) -> Vec<GoalId> {
        let (mut needed, mut n_visited): (IndexSet<usize>, _) = (roots.iter().copied().collect(), 0);
        while let Some(conjunct) = needed.get_index(n_visited).copied() {
            n_visited += 1;

            let (mut open, mut n_proved) = (Vec::new(), 0);
            for goal in self.induction.goals(conjunct) {
                match self.induction.proof(goal) {
                    Some((_, used)) if used.iter().all(|it| !self.candidates.is_dropped(*it)) => {
                        needed.extend(used);
                        n_proved += usize::from(self.costs[&goal] > 0);
                    }
                    _ => open.push(goal),
                }
            }

            match open.iter().copied().max_by_key(|goal| self.n_failures(*goal)) {
                Some(goal) if self.n_failures(goal) > 0 => return vec![goal],
                Some(_) => return open.into_iter().take(n_proved.clamp(1, BATCH)).collect(),
                None => {}
            }
        }
        Vec::new()
    }

    /// Drops the conjunct of a goal, unless it is a property that may yet follow from the others.
    fn give_up(&mut self, goal: GoalId) {
        let is_step = self.induction.cases()[goal.case].kind == CaseKind::Step;
        let candidate = &mut self.candidates.all[goal.conjunct];
        if is_step && candidate.class == Class::Property {
            self.induction.set_implied(goal.conjunct, true);
            if self.induction.is_implied(goal.conjunct) {
                self.failed_steps.insert(goal.conjunct, goal);
                return;
            }
        }

        let failure = self.failed_steps.get(&goal.conjunct).copied().unwrap_or(goal);
        tracing::debug!(?candidate.origin, "dropped at {}", self.induction.path(failure).join(" "));
        candidate.failure = Some(failure);
    }
}
