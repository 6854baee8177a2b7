//! Finds an inductive set of candidates for each theorem, by following unsat cores.
//!
//! All candidates are hypotheses, but only those in the core of a needed goal have to be proved. One that fails is
//! dropped, and only the goals whose cores name it are repeated. The result is that of dropping failures from all
//! candidates (Houdini), at the cost of those that the theorems need.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use indexmap::{IndexMap, IndexSet};
use kernel::certificate::{Attempt, Origin, Step};
use kernel::check::Checker;
use kernel::{CaseKind, GoalId, Induction, Query, Solver};

use crate::candidates::Candidates;
use crate::names::{self, Names};
use crate::outcome::{self, Outcome};
use crate::pool::Pool;
use crate::proposals::{Class, Proposal};
use crate::selection::{Effort, Selector, Stage};
use crate::supports::{GoalSupports, Support};
use crate::{Request, Samples, laws, preconditions, table};

/// The most goals that are attempted at once. It does not depend on the number of workers, and so neither do the results.
pub(crate) const BATCH: usize = 6;
/// The longest chain of preconditions. That of a queue never ends.
const MAX_DISTANCE: u8 = 8;
/// How often a goal of a property gets preconditions. Each further link of a chain has one round less, but at least one, so
/// that a chain of coincidences is given up before it has taken the whole budget.
const MAX_ROUNDS: u8 = 3;
/// The work of resolving further formulas.
const LOADING: Duration = Duration::from_millis(60);

/// The state of a search.
pub(crate) struct Search<'a, 'k> {
    pub(crate) checker: &'a mut Checker<'k>,
    pub(crate) induction: Induction,
    pub(crate) candidates: Candidates,
    /// The steps that have established the laws of thresholds and of recursive definitions.
    pub(crate) laws: Vec<Step>,
    /// The resource units of the last proof of each goal.
    pub(crate) costs: BTreeMap<GoalId, u64>,
    /// The query of that proof, if it has one.
    pub(crate) queries: BTreeMap<GoalId, Option<Arc<Query>>>,

    pub(crate) pool: &'a Pool,
    /// What preconditions are tested on, and written in.
    samples: Option<(&'a [&'a dyn Samples], Names)>,
    pub(crate) supports: Option<GoalSupports<'a>>,
    /// The names of the assumptions that no proof may use.
    pub(crate) withheld: BTreeSet<String>,
    /// The added assumptions without which a goal has failed.
    pub(crate) needed_assumptions: BTreeSet<(GoalId, String)>,
    /// Whether the stated conjuncts are meant to be inductive, so that a goal that fails is hard rather than false.
    is_complete: bool,
    /// The number of stages at which each goal has failed.
    n_failures: BTreeMap<GoalId, usize>,
    /// For each conjunct that is tried as a consequence of the others, the step that has failed before.
    failed_steps: BTreeMap<usize, GoalId>,
}

/// What a stage means for a goal.
pub(crate) enum Prepared {
    Attempt(Attempt),
    /// It lacks what the stage would select.
    Skipped,
    /// A sampled step violates it, although all candidates hold before.
    False,
}

pub(crate) fn run(
    checker: &mut Checker<'_>,
    request: &Request<'_>,
    proposals: &[Proposal],
    laws: &[Step],
    pool: &Pool,
) -> Result<Outcome, String> {
    if checker.is_vacuous(&request.theorems[0]) {
        return Err("the premises are contradictory".to_owned());
    }

    let withheld =
        checker.assumed().filter(|(name, added)| added.is_none() && !request.facts.contains(*name));
    let withheld = withheld.map(|(name, _)| name.to_owned()).collect();
    let laws = laws::establish(checker, laws, &withheld);
    let (mut induction, mut candidates) = (checker.induction(&request.theorems[0])?, Candidates::default());

    // The author's conjuncts take their turns as theorems would, so the search is the same whether or not they are.
    let mut stated = IndexMap::new();
    for name in request.stated {
        match candidates.add(checker, &mut induction, &Origin::Conjunction(name.clone()), Class::Property) {
            Ok(conjuncts) => drop(stated.insert(name, conjuncts)),
            Err(reason) => tracing::debug!("left out `{name}`: {reason}"),
        }
    }

    let mut theorems = IndexMap::new();
    for name in request.related {
        if checker.fits(&induction, name) {
            let origin = Origin::Theorem(name.clone());
            theorems.insert(name, candidates.add(checker, &mut induction, &origin, Class::Property)?);
        }
    }
    theorems.retain(|name, _| request.theorems.contains(name));

    let samples = Some(request.samples)
        .filter(|it| !it.is_empty())
        .map(|it| (it, Names::new(request.source, &names::declared(request.source), checker)));
    if let Some((samples, names)) = &samples {
        candidates.mark_false(samples, names);
    }
    // Of a false theorem, only the step that violates it is of interest.
    for conjuncts in theorems.values_mut() {
        if let Some(violated) = conjuncts.iter().find(|it| candidates.all[**it].is_false) {
            *conjuncts = vec![*violated];
        }
    }

    for proposal in proposals {
        candidates.add_proposal(checker, &mut induction, proposal);
    }
    request.lemmas.iter().for_each(|it| candidates.restore(&mut induction, it));
    tracing::debug!(n_cases = induction.cases().len(), n_candidates = candidates.all.len(), "untyped search");

    let supports = request.supports.map(|it| {
        GoalSupports::new(it, Names::new(request.source, &names::declared(request.source), checker))
    });
    let (costs, n_failures, failed_steps) = Default::default();
    let mut search = Search {
        checker,
        induction,
        candidates,
        laws,
        costs,
        queries: BTreeMap::new(),
        pool,
        samples,
        supports,
        withheld,
        needed_assumptions: BTreeSet::new(),
        is_complete: request.table.is_some() || !request.lemmas.is_empty(),
        n_failures,
        failed_steps,
    };

    let ignored = request.theorems.iter().filter(|it| !theorems.contains_key(it)).cloned().collect();
    let mut result = Outcome { ignored, ..Outcome::default() };
    if let Some(filling) = request.table {
        table::fill(&mut search, request, filling, &theorems, &mut result);
    } else {
        run_passes(&mut search, request, &stated, &theorems, &mut result);
    }
    Ok(result)
}

/// The positions of the conjuncts of each of some theorems or formulas.
pub(crate) type Conjuncts<'r> = IndexMap<&'r String, Vec<usize>>;

/// Gives the theorems and the stated conjuncts their turns, in one pass for each effort.
fn run_passes(
    search: &mut Search<'_, '_>,
    request: &Request<'_>,
    stated: &Conjuncts<'_>,
    theorems: &Conjuncts<'_>,
    result: &mut Outcome,
) {
    let pool = search.pool;
    // An earlier pass would drop the hard conjuncts, and then attempt the others without them.
    let has_one_pass = search.is_complete;
    let is_run = |it: &Effort| *it == request.effort || (*it < request.effort && !has_one_pass);
    for effort in
        [Effort::Stated, Effort::Proposed, Effort::Strengthened, Effort::Thorough].into_iter().filter(is_run)
    {
        search.revive();

        // The theorem that has cost least goes next, so that a hard one does not keep the budget from the others.
        let all = stated.iter().chain(theorems).enumerate();
        let open = all.filter(|(_, (name, _))| !result.proofs.contains_key(**name));
        let mut waiting: BTreeSet<_> = open.map(|theorem| (0, theorem)).collect();
        while let Some((cost, theorem @ (_, (name, conjuncts)))) = waiting.pop_first() {
            if result.proofs.len() == theorems.len() {
                break;
            }
            let (before, goals) = (pool.spent(), search.next_goals(conjuncts));
            let is_finished =
                goals.is_empty() || conjuncts.iter().any(|it| search.candidates.is_dropped(*it));
            if !theorems.contains_key(name) && (is_finished || pool.is_exhausted()) {
                continue;
            }
            if is_finished {
                outcome::record(search, name, conjuncts, result);
                if result.proofs.contains_key(*name) {
                    (request.on_proof)(name);
                }
            } else if !pool.is_exhausted() {
                search.attempt(goals, effort);
                waiting.insert((cost + pool.spent() - before, theorem));
            } else if (conjuncts.contains(&goals[0].conjunct)
                || search.candidates.all[goals[0].conjunct].is_stated())
                && search.n_failures(goals[0]) > 0
            {
                let open = search.reported_failure(goals[0]);
                result.failures.entry((*name).clone()).or_insert_with(|| outcome::failure(search, open));
            }
        }
    }
}

impl Search<'_, '_> {
    /// Lets the dropped candidates have the stages of another pass.
    fn revive(&mut self) {
        for (position, candidate) in self.candidates.all.iter_mut().enumerate() {
            // A clause has had all its stages.
            if candidate.class != Class::Clause && !candidate.is_false && candidate.failure.take().is_some() {
                self.induction.set_implied(position, candidate.class == Class::Bound);
                self.failed_steps.remove(&position);
            }
        }
    }

    /// Gives each goal its next stage, unless one has none left.
    fn attempt(&mut self, goals: Vec<GoalId>, effort: Effort) {
        let mut attempts = Vec::new();
        for goal in goals {
            let Some(stage) = self.next_stage(goal).filter(|it| it.is_in_pass(effort)) else {
                return self.give_up(goal);
            };
            match self.prepare(goal, stage) {
                Prepared::Attempt(attempt) => attempts.push((goal, attempt)),
                Prepared::False if self.is_complete => return self.give_up(goal),
                // A clause may exclude the counterexample.
                Prepared::False | Prepared::Skipped => return self.record_failure(goal),
            }
        }
        for goal in self.submit(attempts) {
            self.record_failure(goal);
        }
    }

    /// The first stage at which a goal has not failed.
    pub(crate) fn next_stage(&self, goal: GoalId) -> Option<Stage> {
        let (class, case) = (self.candidates.all[goal.conjunct].class, &self.induction.cases()[goal.case]);
        Stage::at(self.n_failures(goal), class, case, &self.candidates, self.is_complete)
    }

    pub(crate) fn record_failure(&mut self, goal: GoalId) {
        *self.n_failures.entry(goal).or_default() += 1;
    }

    /// Selects the hypotheses of a stage.
    pub(crate) fn prepare(&mut self, goal: GoalId, stage: Stage) -> Prepared {
        if stage.needs_preconditions() && !self.has_preconditions(goal, stage) {
            return Prepared::Skipped;
        }
        let mut needed = BTreeSet::new();
        if stage.needs_support() {
            let Self { supports, induction, candidates, pool, .. } = self;
            match supports.as_mut().and_then(|it| it.of(goal, induction, candidates, pool)) {
                Some(Support { has_counterexample: false, needed: found }) => needed.clone_from(found),
                Some(_) => return Prepared::False,
                None => return Prepared::Skipped,
            }
        }
        let mut attempt = Selector { needed: &needed, ..self.selector() }.attempt(goal, stage);
        if stage.is_lean() {
            let used = self.used_beside(goal);
            attempt.using.retain(|name| used.contains(name) || self.induction.position(name).is_some());
        }
        Prepared::Attempt(attempt)
    }

    /// The hypotheses in the cores of the goals with the same branch or the same conjunct.
    fn used_beside(&self, goal: GoalId) -> BTreeSet<&String> {
        let neighbors = self.costs.keys().filter(|it| it.case == goal.case || it.conjunct == goal.conjunct);
        neighbors.filter_map(|it| self.induction.proof(*it)).flat_map(|(core, _)| &core.using).collect()
    }

    /// Has the kernel make some attempts, and returns the goals at which they fail.
    pub(crate) fn submit(&mut self, attempts: Vec<(GoalId, Attempt)>) -> Vec<GoalId> {
        let goals: Vec<GoalId> = attempts.iter().map(|(goal, _)| *goal).collect();
        let mut failed = Vec::new();
        for (goal, (answer, query)) in
            goals.into_iter().zip(self.checker.attempt(&mut self.induction, attempts))
        {
            tracing::debug!(
                stage = self.n_failures(goal),
                is_proved = answer.core.is_some(),
                answer.rlimit,
                "goal {}",
                self.induction.path(goal).join(" ")
            );
            if answer.core.is_some() {
                self.costs.insert(goal, answer.rlimit);
                self.queries.insert(goal, query.map(Arc::new));
                let used = self.induction.proof(goal).into_iter().flat_map(|(_, used)| used);
                self.candidates.all[goal.conjunct].used.extend(used);
            } else {
                failed.push(goal);
            }
        }
        failed
    }

    fn selector(&self) -> Selector<'_> {
        let Self { induction, candidates, withheld, .. } = self;
        Selector {
            induction,
            candidates,
            axioms: self.checker.axioms(),
            withheld,
            needed: const { &BTreeSet::new() },
        }
    }

    /// Whether a goal has a precondition that is not dropped. The samples may lack the states that refute one, so weaker
    /// ones replace those that are dropped.
    fn has_preconditions(&mut self, goal: GoalId, stage: Stage) -> bool {
        let distance =
            if let Class::Precondition(it) = self.candidates.all[goal.conjunct].class { it + 1 } else { 1 };
        let is_wanted = distance <= MAX_DISTANCE && self.induction.cases()[goal.case].kind == CaseKind::Step;
        let Some((samples, names)) = self.samples.as_ref().filter(|_| is_wanted) else { return false };

        let (n_rounds, known) = self.candidates.preconditions.get(&goal).cloned().unwrap_or_default();
        let has_rounds = n_rounds + distance <= MAX_ROUNDS;
        if n_rounds == 0 || (has_rounds && known.iter().any(|it| self.candidates.is_dropped(*it))) {
            let dropped = self
                .candidates
                .all
                .iter()
                .filter(|it| it.failure.is_some())
                .filter_map(|it| it.origin.text())
                .collect();
            let (guards, rest) =
                self.checker.remainder(&self.induction, goal, &self.selector().attempt(goal, stage));
            let (texts, work) =
                budget::measure(|| preconditions::propose(&guards, &rest, &dropped, names, samples));
            self.pool.charge(work + LOADING);
            tracing::debug!(
                ?work,
                "preconditions of {}: {}",
                self.induction.path(goal).join(" "),
                texts.join("; ")
            );

            self.checker.add_formulas(&texts);
            let class = Class::Precondition(distance);
            let mut add =
                |text| self.candidates.add(self.checker, &mut self.induction, &Origin::Formula(text), class);
            let added = texts.into_iter().flat_map(|it| add(it).unwrap_or_default()).collect();
            self.candidates.preconditions.insert(goal, (n_rounds + 1, added));
        }
        self.candidates.preconditions[&goal]
            .1
            .iter()
            .any(|it| *it != goal.conjunct && !self.candidates.is_dropped(*it))
    }

    pub(crate) fn n_failures(&self, goal: GoalId) -> usize {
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

    /// What to report for a failed goal. If its property was not preserved before, that step says more.
    fn reported_failure(&self, goal: GoalId) -> GoalId {
        let is_state = self.induction.cases()[goal.case].kind == CaseKind::State;
        self.failed_steps.get(&goal.conjunct).copied().filter(|_| is_state).unwrap_or(goal)
    }

    /// Drops the conjunct of a goal, unless it is a property that may yet follow from the others.
    pub(crate) fn give_up(&mut self, goal: GoalId) {
        let is_step = self.induction.cases()[goal.case].kind == CaseKind::Step;
        let is_property = self.candidates.all[goal.conjunct].class == Class::Property;
        if is_step && is_property {
            self.induction.set_implied(goal.conjunct, true);
            if self.induction.is_implied(goal.conjunct) {
                self.failed_steps.insert(goal.conjunct, goal);
                return;
            }
        }

        let failure = self.reported_failure(goal);
        let candidate = &mut self.candidates.all[goal.conjunct];
        tracing::debug!(?candidate.origin, "dropped at {}", self.induction.path(failure).join(" "));
        candidate.failure = Some(failure);

        let parts = candidate.clause.as_mut().map(|it| std::mem::take(&mut it.parts));
        if let Some(parts) = parts.filter(|it| !it.is_empty()) {
            self.add_clauses(&parts);
        }
    }

    fn add_clauses(&mut self, clauses: &[Proposal]) {
        self.pool.charge(LOADING);
        self.checker.add_formulas(&clauses.iter().map(|it| it.text.clone()).collect::<Vec<_>>());
        for clause in clauses {
            self.candidates.add_proposal(self.checker, &mut self.induction, clause);
        }
    }
}
