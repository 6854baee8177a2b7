//! Judges the theorems about a specification together: each is false, is not inductive
//! even with the others, or has no counterexample; the largest inductive part of the rest is proved.
//!
//! Only types are proposed. The answers are evidence for the user, and make no verdict.

mod obstacles;
mod support;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use anyhow::Result;
use budget::Budget;
use eval::evaluate::{Bounds, Evaluator, Moment};
use eval::replay::Counterexample;
use eval::specification::SafetySpec;
use eval::successors::formulas;
use indexmap::IndexMap;
use lang::typed::Expr;
use lang::typed::alpha::{Key, key};
use problem::ledger::Ledger;
use problem::ledger::reported::KernelProofs;
use solver::discharge::Round;
use untyped::inductive_subset;
use vcgen::decompose::{DerivationId, Leaf};
use vcgen::obligation::{ObligationIdx, ObligationKind};

use self::obstacles::obstacle;
use self::support::{kernel_support, support};
use super::Search;
use super::goal_sets::Goals;
use super::pool::{GoalId, Origin, Status};
use super::proposers::invariants::Invariants;
use super::prover::Prover;
use super::prover::inductive::{Target, Trial};
use super::prover::solve::Effort;
use super::tasks::candidates::prove_types;
use super::tasks::definedness::correct_remedies;
use super::tasks::inference::{open_session, sampled_types};
use crate::answers::{Answer, Judged, N_SHOWN_STEPS, Obstacle, PASS};
use crate::evidence::ViolatingTrace;
use crate::evidence::search::SearchEffort;

/// What is known of the theorems about each specification, and of the lemmas.
#[derive(Default)]
pub(super) struct Answers {
    panels: BTreeMap<Option<Key>, Panel>,
    /// Whether a panel has been dropped, because its assumptions are no longer those of its goals.
    is_outdated: bool,
}

fn specification(prover: &mut Prover<'_>, goal: GoalId) -> Option<Key> {
    prover.pool.subjects(goal).into_iter().next().map(|it| it.key)
}

impl Search<'_, '_> {
    /// Whether the user wants no proof to be attempted any more.
    pub fn is_closed(&self) -> bool {
        self.answers.are_closed(&self.prover)
    }

    /// Whether nothing is left to judge. A search for liveness proofs needs sorted proofs of the invariants.
    pub fn is_settled_by_kernel(&mut self, ledger: &Ledger) -> bool {
        self.heed(ledger);
        let prover = &mut self.prover;
        let open = [Goals::Open, Goals::Violated].map(|it| prover.members(it)).concat();
        !prover.plan.searches_liveness && open.into_iter().all(|goal| is_liveness(prover, goal))
    }

    /// Whether a violation with other constants has narrowed the family, so that some conjuncts must be judged again.
    pub fn must_judge_again(&mut self) -> bool {
        std::mem::take(&mut self.answers.is_outdated)
    }

    /// The goals about each specification, or about none.
    fn groups(&mut self, is_temporal: bool) -> IndexMap<Option<Key>, Vec<GoalId>> {
        let mut groups = IndexMap::<_, Vec<_>>::new();
        for goal in self.prover.pool.goals.ids() {
            groups.entry(specification(&mut self.prover, goal)).or_default().push(goal);
        }
        groups.retain(|specification, _| specification.is_some() == is_temporal);
        groups
    }

    fn is_due(&self, goal: GoalId) -> bool {
        self.prover.pool.is_open(goal) && !self.prover.stop.is_set()
    }

    pub(super) fn judge_lemmas(&mut self) -> Result<()> {
        for goal in self.groups(false).into_values().flatten() {
            if self.is_due(goal) {
                self.answers.judge_alone(&mut self.prover, goal)?;
                self.prover.draw_consequences(goal)?;
            }
        }
        Ok(())
    }

    /// Searches without sorts for counterexamples to the unproved goals, and passes each on.
    pub(super) fn judge_by_samples(&mut self) -> Result<()> {
        let mut goals = self.prover.members(Goals::Unproved);
        goals.retain(|goal| !self.answers.has_counterexample_to(&self.prover, *goal));
        search_samples(&mut self.prover, &mut self.invariants, &goals, self.step_budget.left())
    }

    /// The same for the safety properties, under the weak assumptions.
    pub(super) fn judge_by_directed_samples(&mut self) -> Result<()> {
        let mut goals: Vec<GoalId> = self.groups(true).into_values().flatten().collect();
        let prover = &mut self.prover;
        goals.retain(|goal| {
            prover.is_among(Goals::Unproved, *goal)
                && prover.pool.goals[*goal].sampled.is_none()
                && !prover.is_refuted_goal(*goal)
                && !is_liveness(prover, *goal)
        });
        goals.iter().try_for_each(|goal| prover.grant_relations(*goal))?;
        search_samples(prover, &mut self.invariants, &goals, self.step_budget.left())
    }

    /// Asks the samples and the circuit about the conjuncts of each specification that has no panel.
    pub(super) fn judge_by_circuit(&mut self) -> Result<()> {
        let whole = self.prover.budget;
        for (specification, goals) in self.groups(true) {
            if self.answers.panels.contains_key(&specification)
                || !goals.iter().any(|goal| self.is_due(*goal))
            {
                continue;
            }
            let prover = &mut self.prover;
            prover.budget = whole;
            goals.iter().try_for_each(|goal| prover.grant_relations(*goal))?;
            let Some(target) = common_target(prover, &goals).filter(|_| !prover.is_over()) else { continue };
            let mut panel = Panel::default();
            panel.heed_kernel(prover, &goals);
            let left = drop_not_inductive(prover, &mut self.invariants, &target, &goals, &mut panel)?;
            panel.pending = Some(Pending { target, left });
            self.answers.panels.insert(specification, panel);
        }
        Ok(())
    }

    /// Asks the solver about the conjuncts that those have left.
    pub(super) fn judge_by_solver(&mut self) -> Result<()> {
        let whole = self.prover.budget;
        for (specification, goals) in self.groups(true) {
            let Self { prover, invariants, answers, .. } = self;
            let Some(panel) = answers.panels.get_mut(&specification) else { continue };
            let Some(Pending { target, left }) = panel.pending.take() else { continue };
            prover.budget = whole;
            if let Some((target, mut left)) = left.filter(|_| !panel.is_closed(prover)) {
                panel.heed_kernel(prover, &goals);
                for goal in open_goals(prover, &goals) {
                    prove_types(prover, invariants, goal, Round::Cheap)?;
                }
                prover.retain_new(&target, &mut left);
                prove_inductive_part(prover, &target, left, panel)?;
            }
            let is_narrowed =
                common_target(prover, &goals).is_some_and(|it| it.assumptions != target.assumptions);
            if is_narrowed && !prover.is_over() {
                answers.panels.remove(&specification);
                answers.is_outdated = true;
            }
            goals.iter().try_for_each(|goal| prover.draw_consequences(*goal).map(drop))?;
        }
        Ok(())
    }

    pub(super) fn judge_each_alone(&mut self) -> Result<()> {
        let whole = self.prover.budget;
        let mut goals: Vec<GoalId> = self.groups(true).into_values().flatten().collect();
        goals.sort_unstable();
        for goal in goals {
            if self.is_due(goal) && !is_liveness(&mut self.prover, goal) {
                let Self { prover, answers, .. } = self;
                prover.budget = whole;
                if prover.is_among(Goals::ProvedByKernel, goal) {
                    let panel = answers.panels.entry(specification(prover, goal)).or_default();
                    prover.budget = panel.budget_for_definedness(prover);
                }
                answers.judge_alone(prover, goal)?;
                prover.draw_consequences(goal)?;
            }
        }
        Ok(())
    }
}

fn search_samples(
    prover: &mut Prover<'_>,
    invariants: &mut Invariants<'_>,
    goals: &[GoalId],
    allowance: Duration,
) -> Result<()> {
    let known = invariants.conjectures(prover, false);
    prover.search_samples(goals, &known, allowance)?;
    for goal in goals.iter().copied() {
        if let Some(answer) = sampled_answer(prover, goal) {
            pass_on(prover, goal, &answer);
        }
    }
    Ok(())
}

fn sampled_answer(prover: &Prover<'_>, goal: GoalId) -> Option<Answer> {
    Some(Answer::Sampled(Box::new(prover.pool.goals[goal].sampled.clone()?)))
}

/// Tells the caller of a counterexample as soon as it is found.
fn pass_on(prover: &Prover<'_>, goal: GoalId, answer: &Answer) {
    let fact = prover.pool.goals[goal].fact;
    let theorem = &prover.pool.decomposition.program.module.facts[fact];
    let judged = Judged {
        name: theorem.name.clone(),
        span: theorem.span,
        fact: Some(fact),
        origin: crate::answers::Origin::Property,
        answer: answer.clone(),
    };
    (prover.settings.on_answer)(prover.problem, &judged);
}

impl Answers {
    /// Derives a goal on its own, and records its answer. That covers its step properties and well-definedness, and a
    /// goal whose induction is undecided may simply follow from what is proved.
    fn judge_alone(&mut self, prover: &mut Prover<'_>, goal: GoalId) -> Result<()> {
        let panel = self.panels.entry(specification(prover, goal)).or_default();
        let is_explained = prover.pool.goals[goal].sampled.is_some()
            || (panel.answers.contains_key(&goal) && panel.has_counterexample());
        if is_explained
            || panel.is_closed(prover)
            || prover.is_refuted_goal(goal)
            || is_liveness(prover, goal)
        {
            return Ok(());
        }

        prover.grant_relations(goal)?;
        let (assumptions, round) = (prover.pool.goals[goal].assumptions.clone(), panel.round(goal));
        let premises = prover.pool.premises(goal, &assumptions, true);
        let Some(id) = prover.derive(goal, premises) else { return Ok(()) };
        prover.solve(&[id], Effort::until_failure(round))?;
        if prover.pool.status(id) != Status::Open || panel.answers.contains_key(&goal) {
            return Ok(());
        }

        let Some(idx) = first_failure(prover, id, &prover.required_obligations(id), round)? else {
            return prover.judge(id, round).map(drop);
        };
        correct_remedies(prover, goal, id);
        let answer = answer_for_obligation(prover, id, idx, &[goal], panel)?;
        panel.record(prover, &[goal], &answer);
        panel.has_failed_alone = true;
        Ok(())
    }

    pub(super) fn has_counterexample_to(&self, prover: &Prover<'_>, goal: GoalId) -> bool {
        prover.pool.goals[goal].sampled.is_some()
            || self.panels.values().any(|panel| panel.has_counterexample_to(goal))
    }

    /// Whether the user wants no proof to be attempted any more.
    pub(super) fn are_closed(&self, prover: &Prover<'_>) -> bool {
        let has_counterexample = |goal| self.has_counterexample_to(prover, goal);
        prover.plan.judging.stops_at_counterexample && prover.pool.goals.ids().any(has_counterexample)
    }

    /// The groups with an obligation that is an obstacle.
    pub(super) fn failed_groups(&self) -> impl Iterator<Item = DerivationId> {
        self.panels.values().flat_map(|panel| &panel.failed).copied()
    }

    /// The answer for a goal, if it has one.
    pub(super) fn of(&self, prover: &mut Prover<'_>, goal: GoalId, kernel: &KernelProofs) -> Option<Answer> {
        if let Some(reported) = kernel.proofs.get(&prover.pool.goals[goal].fact).filter(|it| !it.is_blocked) {
            return Some(Answer::Proved(kernel_support(prover.pool.name(goal), &reported.proof)));
        }
        if let Some(proof) = prover.pool.goals[goal].proof {
            return Some(Answer::Proved(support(prover, goal, proof)));
        }
        if is_liveness(prover, goal) {
            let why = "only `paxprove prove` searches for a liveness proof";
            return Some(Answer::NotProved(Obstacle::Other(why.to_owned())));
        }

        let without_answers = Panel::default();
        let panel = self.panels.get(&specification(prover, goal)).unwrap_or(&without_answers);
        let postponed = self
            .are_closed(prover)
            .then_some(Answer::NotProved(Obstacle::Postponed { holds_if_small: true }));
        let of_kernel = prover.open_step(goal).map(|step| Answer::NotProved(Obstacle::Other(step)));
        let mut answer = violation(prover, goal)
            .or_else(|| sampled_answer(prover, goal))
            .or_else(|| panel.answers.get(&goal).cloned())
            .or(postponed)
            .or(of_kernel)?;
        if let Answer::NotProved(
            Obstacle::Needs { holds_if_small, .. }
            | Obstacle::Open { holds_if_small, .. }
            | Obstacle::Postponed { holds_if_small },
        ) = &mut answer
        {
            let is_invariant = matches!(&prover.pool.subjects(goal)[..], [only] if !only.has_step_property);
            *holds_if_small &= panel.is_checked && is_invariant;
        }
        Some(answer)
    }
}

/// The conjuncts that the theorems about one specification state, and what is known of these theorems.
#[derive(Default)]
struct Panel {
    /// The conjuncts that were not proved at first, with the theorems that state each.
    conjuncts: Vec<(Leaf, Vec<GoalId>)>,
    answers: BTreeMap<GoalId, Answer>,
    /// Whether the derivation of a single theorem has failed.
    has_failed_alone: bool,
    /// Whether a circuit has shown that the conjuncts without a counterexample are preserved in a small instance.
    is_checked: bool,
    /// The derivations that have an obstacle.
    failed: BTreeSet<DerivationId>,
    /// The work for sorted proofs of what the kernel has proved, once they have begun.
    definedness: Option<Budget>,
    pending: Option<Pending>,
}

/// What the circuit leaves to the solver.
struct Pending {
    /// The target with which the circuit has begun.
    target: Target,
    /// The conjuncts without a counterexample, with their target, unless a violation has changed the assumptions.
    left: Option<(Target, Vec<Leaf>)>,
}

impl Panel {
    fn budget_for_definedness(&mut self, prover: &Prover<'_>) -> Budget {
        *self
            .definedness
            .get_or_insert_with(|| Budget::new(prover.plan.definedness_work.min(prover.budget.left())))
    }

    /// If the kernel has proved all goals without a counterexample, the sorted prover has only the share for definedness.
    fn heed_kernel(&mut self, prover: &mut Prover<'_>, goals: &[GoalId]) {
        let mut goals = open_goals(prover, goals);
        goals.retain(|goal| {
            !self.has_counterexample_to(*goal)
                && prover.pool.goals[*goal].sampled.is_none()
                && !is_liveness(prover, *goal)
        });
        if !goals.is_empty() && goals.iter().all(|goal| prover.has_found_proof(*goal)) {
            prover.budget = self.budget_for_definedness(prover);
        }
    }

    fn owners(&self, conjunct: &Leaf) -> Vec<GoalId> {
        let found = self.conjuncts.iter().find(|(it, _)| key(&it.formula) == key(&conjunct.formula));
        found.map_or_default(|(_, owners)| owners.clone())
    }

    /// Records an answer for some theorems, unless they have one that is more useful. Passes on each counterexample.
    fn record(&mut self, prover: &Prover<'_>, goals: &[GoalId], answer: &Answer) {
        let rank = |answer: &Answer| match answer {
            Answer::Violated(_) | Answer::False(_) => 0,
            Answer::NotInductive(_) | Answer::Sampled(_) => 1,
            Answer::NotProved(Obstacle::Open { .. }) => 2,
            Answer::NotProved(_) | Answer::Proved(_) => 3,
        };
        // The kernel may have inferred a type that excludes a counterexample of the sorted prover.
        let is_open =
            |goal: &&GoalId| prover.pool.goals[**goal].sampled.is_none() && !prover.has_kernel_proof(**goal);
        for goal in goals.iter().filter(is_open) {
            if self.answers.get(goal).is_none_or(|known| rank(answer) < rank(known)) {
                self.answers.insert(*goal, answer.clone());
                if answer.is_counterexample() {
                    pass_on(prover, *goal, answer);
                }
            }
        }
    }

    fn has_counterexample(&self) -> bool {
        self.answers.values().any(Answer::is_counterexample)
    }

    fn has_counterexample_to(&self, goal: GoalId) -> bool {
        self.answers.get(&goal).is_some_and(Answer::is_counterexample)
    }

    /// Whether the user wants no proof to be attempted any more.
    fn is_closed(&self, prover: &Prover<'_>) -> bool {
        let is_sampled = |goal| prover.pool.goals[goal].sampled.is_some();
        prover.plan.judging.stops_at_counterexample
            && (self.has_counterexample() || prover.pool.goals.ids().any(is_sampled))
    }

    /// The solver's last round for a goal on its own. A larger budget is slow to fail, and is worth the wait only if
    /// nothing else needs attention.
    fn round(&self, goal: GoalId) -> Round {
        match (self.answers.contains_key(&goal), self.has_counterexample() || self.has_failed_alone) {
            (true, true) => Round::Cheap,
            (true, false) | (false, true) => Round::Moderate,
            (false, false) => Round::Full,
        }
    }
}

/// A target with the assumptions of all goals that are open, which each of them then gets.
fn common_target(prover: &mut Prover<'_>, goals: &[GoalId]) -> Option<Target> {
    let open = open_goals(prover, goals);
    let assumptions: BTreeSet<usize> =
        open.iter().flat_map(|goal| &prover.pool.goals[*goal].assumptions).copied().collect();
    for goal in &open {
        prover.pool.goals[*goal].assumptions.clone_from(&assumptions);
    }
    let with_invariant =
        open.iter().find(|goal| prover.pool.subjects(**goal).iter().any(|it| !it.conjuncts.is_empty()));
    prover.targets(*with_invariant.or(open.first())?, Origin::Stated).into_iter().next()
}

/// Those of some goals that are open, and that no trace refutes.
fn open_goals(prover: &Prover<'_>, goals: &[GoalId]) -> Vec<GoalId> {
    goals
        .iter()
        .copied()
        .filter(|goal| prover.pool.is_open(*goal) && !prover.is_refuted_goal(*goal))
        .collect()
}

/// Asks the samples and the circuit about the conjuncts of some goals, and returns [those that are left](Pending::left).
fn drop_not_inductive(
    prover: &mut Prover<'_>,
    invariants: &mut Invariants<'_>,
    target: &Target,
    goals: &[GoalId],
    panel: &mut Panel,
) -> Result<Option<(Target, Vec<Leaf>)>> {
    open_session(prover, invariants, target)?;
    for goal in goals {
        if let Some(answer) = violation(prover, *goal) {
            panel.record(prover, &[*goal], &answer);
        }
    }
    let Some(target) = common_target(prover, goals).filter(|it| it.assumptions == target.assumptions) else {
        return Ok(None);
    };

    let open = open_goals(prover, goals);
    let mut saved = prover.pool.decomposition.conjuncts_of_predicates(&prover.plan.saved_conjuncts);
    prover.retain_new(&target, &mut saved);
    let saved = prover.ask(|it| invariants.true_in_samples(it, &target, saved));
    prover.pool.saved_conjuncts.insert(target.subject.key.clone(), saved.clone());
    panel.conjuncts.extend(saved.into_iter().map(|leaf| (leaf, Vec::new())));
    for goal in open.iter().copied() {
        let mut own: Vec<Leaf> =
            prover.pool.subjects(goal).into_iter().take(1).flat_map(|it| it.conjuncts).collect();
        prover.retain_new(&target, &mut own);
        for leaf in own {
            match panel.conjuncts.iter_mut().find(|(it, _)| key(&it.formula) == key(&leaf.formula)) {
                Some((_, owners)) => owners.push(goal),
                None => panel.conjuncts.push((leaf, vec![goal])),
            }
        }
    }

    // A step may assume the earlier conjuncts after it, so types come first.
    let mut left: Vec<Leaf> = panel.conjuncts.iter().map(|(leaf, _)| leaf.clone()).collect();
    left.sort_by_key(|leaf| !infer::is_type_constraint(&leaf.raw));
    let (types, known) = (sampled_types(prover, invariants, &target)?, prover.proved_conjuncts(&target));
    let known: Vec<Leaf> = known.into_values().collect();
    let held: Vec<Expr> = [&left, &known, &types].into_iter().flatten().map(|it| it.raw.clone()).collect();
    let mut check = prover.ask(|prover| {
        invariants.with_filter(prover, &target, |it| it.drop_not_inductive(&mut left, &known, &types))
    });
    check.dropped.sort_by_key(|(leaf, _)| panel.owners(leaf));
    panel.is_checked = check.is_complete;

    let mut n_shrunk = 0;
    for (leaf, step) in check.dropped {
        let (mut answer, owners) = (answer_for_step(prover, panel, step), panel.owners(&leaf));
        let is_first = prover.plan.gives_answers
            && !owners.iter().any(|it| matches!(panel.answers.get(it), Some(Answer::NotInductive(_))));
        if matches!(answer, Answer::NotInductive(_)) && is_first && n_shrunk < N_SHOWN_STEPS {
            n_shrunk += 1;
            answer = smallest_step(prover, &target, &held, &leaf)
                .map_or(answer, |it| Answer::NotInductive(Box::new(it)));
        }
        panel.record(prover, &owners, &answer);
    }

    Ok(Some((target, left)))
}

/// A step that falsifies a conjunct in the smallest instance. The sampled instances are larger, and harder to read.
fn smallest_step(
    prover: &mut Prover<'_>,
    target: &Target,
    held: &[Expr],
    conjunct: &Leaf,
) -> Option<Counterexample> {
    let spec = SafetySpec { init: target.subject.init.clone(), next: target.subject.next.clone() };
    let (_, next) = formulas(&prover.pool.decomposition.program.module_with_locals(), &spec);
    let module = prover.assumptions.module(&target.assumptions);
    prover.refuter(&module, &[])?.smallest_step(held.to_vec(), next, &conjunct.raw)
}

/// The trace that shows a goal to be false.
fn violation(prover: &Prover<'_>, goal: GoalId) -> Option<Answer> {
    let trace = prover.pool.goals[goal].trace.clone().filter(|_| prover.is_refuted_goal(goal))?;
    Some(Answer::False(Box::new(trace)))
}

/// Drops conjuncts until the solver proves the rest, and records why each was dropped.
fn prove_inductive_part(
    prover: &mut Prover<'_>,
    target: &Target,
    mut left: Vec<Leaf>,
    panel: &mut Panel,
) -> Result<()> {
    let (mut n_passes, mut undecided) = (0, BTreeSet::new());
    let ask_solver = |conjuncts: &[Leaf]| -> Result<inductive_subset::Answer> {
        n_passes += 1;
        let target = Target { name: Some(format!("{PASS}{n_passes}")), ..target.clone() };
        let trial = if panel.is_closed(prover) { None } else { prover.derive_group(&target, conjuncts) };
        let Some(trial) = trial else { return Ok(inductive_subset::Answer::Unknown) };

        let (failed, earlier) =
            (failed_conjuncts(prover, &target, &trial, panel)?, Vec::from_iter(undecided.clone()));
        for (position, mut answer) in failed.clone() {
            let owners = panel.owners(&conjuncts[position]);
            // It was proved as long as those were assumed.
            if matches!(answer, Answer::NotProved(_)) && !earlier.is_empty() {
                answer = Answer::NotProved(Obstacle::Needs { names: earlier.clone(), holds_if_small: true });
            }
            if !matches!(answer, Answer::NotProved(Obstacle::Needs { .. })) {
                undecided.extend(owners.iter().map(|goal| prover.pool.name(*goal).to_owned()));
                panel.failed.insert(trial.derivation);
            }
            panel.record(prover, &owners, &answer);
        }
        Ok(inductive_subset::Answer::failed(failed.into_keys()))
    };
    inductive_subset::find(&mut left, |_| false, ask_solver).map(drop)
}

/// Solves a group conjunct by conjunct, and returns the answers for those that fail, by position. A cheap round
/// comes first, because it leads to most counterexamples.
fn failed_conjuncts(
    prover: &mut Prover<'_>,
    target: &Target,
    trial: &Trial,
    panel: &mut Panel,
) -> Result<BTreeMap<usize, Answer>> {
    let (id, mut failed) = (trial.derivation, BTreeMap::new());
    let required = prover.required_obligations(id);
    let plans = prover.pool.derivation(id).plan.alternatives.iter().flat_map(|it| &it.conjuncts);
    let own: Vec<BTreeSet<_>> =
        plans.map(|it| &required & &it.obligations.iter().copied().collect()).collect();

    for round in [Round::Cheap, Round::Moderate] {
        for (position, obligations) in own.iter().enumerate() {
            if failed.contains_key(&position) || panel.is_closed(prover) {
                continue;
            }
            let Some(idx) = first_failure(prover, id, obligations, round)? else { continue };
            let is_step = prover.pool.decomposition.tree.obligations[idx].undefined.is_none();
            if round == Round::Cheap && !(is_step && prover.is_refuted(id, idx, SearchEffort::Brief)) {
                continue;
            }

            let owners = panel.owners(&trial.conjuncts[position]);
            let answer = answer_for_obligation(prover, id, idx, &owners, panel)?;
            if answer.is_counterexample() {
                panel.record(prover, &owners, &answer);
            }
            failed.insert(position, answer);
        }
    }

    if failed.is_empty() && !prover.is_over() {
        let blocked = prover.solve_group(target, trial, Round::Moderate, true)?.unwrap_or_default();
        let why = Obstacle::Other("it depends on an imported theorem that is not proved".to_owned());
        failed.extend(blocked.into_iter().map(|position| (position, Answer::NotProved(why.clone()))));
    }
    Ok(failed)
}

/// An obligation that a round leaves open, among these and those that their proofs use. One that the user has
/// selected gets all rounds.
fn first_failure(
    prover: &mut Prover<'_>,
    id: DerivationId,
    obligations: &BTreeSet<ObligationIdx>,
    round: Round,
) -> Result<Option<ObligationIdx>> {
    loop {
        prover.attempt_until_failure(id, obligations, round, &|_| 0)?;
        let has_failed = |idx: &ObligationIdx| !prover.is_due(*idx, round) && !prover.pool.is_proved(*idx);
        let used = prover.pool.dependencies(obligations.iter().copied()).obligations;
        let failure = obligations.iter().chain(&used).copied().find(has_failed);
        let Some(idx) = failure.filter(|_| !prover.stop.is_set()) else { return Ok(None) };

        let is_selected = prover.plan.judging.selects(&prover.pool.decomposition.tree.obligations[idx].id);
        if !is_selected || !prover.escalate(id, idx, Round::Full)? {
            return Ok(failure);
        }
    }
}

/// The answer for the goals that an unproved obligation belongs to.
fn answer_for_obligation(
    prover: &mut Prover<'_>,
    id: DerivationId,
    idx: ObligationIdx,
    goals: &[GoalId],
    panel: &Panel,
) -> Result<Answer> {
    let obligation = &prover.pool.decomposition.tree.obligations[idx];
    let (is_initial, is_defined) =
        (obligation.kind == ObligationKind::Initiation, obligation.undefined.is_none());

    let found = is_defined.then(|| prover.counterexample(id, idx, SearchEffort::Moderate)).flatten();
    match found {
        Some(state) if is_initial => {
            let violation = ViolatingTrace::of_initial_state(&state);
            for goal in goals {
                prover.record_violation(*goal, &violation)?;
            }
            Ok(Answer::False(Box::new(violation)))
        }
        Some(step) if step.after.is_some() => Ok(answer_for_step(prover, panel, step)),
        Some(_) | None => Ok(Answer::NotProved(obstacle(prover, idx))),
    }
}

/// A step is a counterexample to induction unless a conjunct that has been dropped excludes it.
fn answer_for_step(prover: &Prover<'_>, panel: &Panel, step: Counterexample) -> Answer {
    let module = prover.pool.decomposition.program.module_with_locals();
    let evaluator = Evaluator::new(&module, &step.instance, Bounds::Bounded);
    let before = Moment { now: step.before.as_ref(), next: None };

    let excluding =
        panel.conjuncts.iter().find(|(leaf, _)| evaluator.formula(&leaf.raw, before) == Ok(false));
    match excluding {
        Some((_, owners)) => Answer::NotProved(Obstacle::Needs {
            names: owners.iter().map(|it| prover.pool.name(*it).to_owned()).collect(),
            holds_if_small: true,
        }),
        None => Answer::NotInductive(Box::new(step)),
    }
}

/// Whether a goal is about a specification, but states neither an invariant nor a step property.
fn is_liveness(prover: &mut Prover<'_>, goal: GoalId) -> bool {
    let subjects = prover.pool.subjects(goal);
    !subjects.is_empty() && subjects.iter().all(|it| it.conjuncts.is_empty() && !it.has_step_property)
}
