//! Judges the theorems of a module together, instead of working through the agenda: each is false, is not inductive
//! even with the others, or has no counterexample; the largest inductive part of the rest is proved.
//!
//! Only types are proposed. The answers are evidence for the user, and make no verdict.

mod obstacles;

use std::collections::{BTreeMap, BTreeSet};

use anyhow::Result;
use eval::evaluate::{Bounds, Evaluator, Moment};
use eval::replay::Counterexample;
use eval::search::Trace;
use eval::specification::SafetySpec;
use eval::successors::formulas;
use lang::typed::Expr;
use solver::discharge::Round;
use vcgen::alpha::{Key, key};
use vcgen::decompose::{DerivationId, FOUND, Leaf};
use vcgen::obligation::{ObligationIdx, ObligationKind};

use super::Search;
use super::inductive::Target;
use super::pool::{GoalId, Origin, Status};
use super::solve::Effort;
use crate::attempt::Finding;
use crate::conjuncts::{Answer, N_SHOWN_STEPS, Obstacle, Support};
use crate::evidence::ViolatingTrace;
use crate::evidence::search::SearchEffort;

/// The conjuncts that the theorems about one specification state, and what is known of these theorems.
#[derive(Default)]
struct Panel {
    /// The conjuncts that were not proved at first, with the theorems that state each.
    conjuncts: Vec<(Leaf, Vec<GoalId>)>,
    answers: BTreeMap<GoalId, Answer>,
    /// Whether the derivation of a single theorem has failed.
    has_failed_alone: bool,
}

impl Panel {
    fn owners(&self, conjunct: &Leaf) -> Vec<GoalId> {
        let found = self.conjuncts.iter().find(|(it, _)| key(&it.formula) == key(&conjunct.formula));
        found.map(|(_, owners)| owners.clone()).unwrap_or_default()
    }

    /// Records an answer for some theorems, unless they have one that is more useful.
    fn record(&mut self, goals: &[GoalId], answer: &Answer) {
        let rank = |answer: &Answer| match answer {
            Answer::Violated(_) | Answer::False(_) => 0,
            Answer::NotInductive(_) => 1,
            Answer::NotProved(Obstacle::Open { .. }) => 2,
            Answer::NotProved(_) | Answer::Proved(_) => 3,
        };
        for goal in goals {
            if self.answers.get(goal).is_none_or(|known| rank(answer) < rank(known)) {
                self.answers.insert(*goal, answer.clone());
            }
        }
    }

    fn has_counterexample(&self) -> bool {
        self.answers.values().any(|it| it.is_false() || matches!(it, Answer::NotInductive(_)))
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

impl Search<'_, '_> {
    /// Proves what is inductive, and returns the answer for each theorem that has one, by its fact.
    pub(super) fn judge_theorems(&mut self) -> Result<BTreeMap<usize, Answer>> {
        // Lemmas have no specification, and come first.
        let mut by_specification: BTreeMap<Option<Key>, Vec<GoalId>> = BTreeMap::new();
        for goal in self.pool.goals.ids() {
            self.grant_relations(goal)?;
            let specification = self.pool.subjects(goal).into_iter().next().map(|it| it.key);
            by_specification.entry(specification).or_default().push(goal);
        }

        let mut answers = BTreeMap::new();
        for (specification, goals) in by_specification {
            let mut panel = Panel::default();
            // A violation with other constants may narrow the family, and then everything is judged again.
            while specification.is_some() && !self.stop.is_set() {
                let Some(target) = self.common_target(&goals) else { break };
                panel = self.judge_conjuncts(&target, &goals)?;
                if self.common_target(&goals).is_none_or(|it| it.assumptions == target.assumptions) {
                    break;
                }
            }
            for goal in &goals {
                self.conclude_goal(*goal, &mut panel)?;
            }
            answers.extend(panel.answers.into_iter().map(|(goal, it)| (self.pool.goals[goal].fact, it)));
        }
        Ok(answers)
    }

    /// Whether a trace violates a goal, and no assumption that a proof may make excludes it.
    fn is_refuted_goal(&self, goal: GoalId) -> bool {
        let known = &self.pool.goals[goal];
        known.is_false || !known.assumptions.is_disjoint(self.assumptions.conditions())
    }

    /// A target with the assumptions of all goals that are open, which each of them then gets.
    fn common_target(&mut self, goals: &[GoalId]) -> Option<Target> {
        let is_open = |goal: &GoalId| self.is_open(*goal) && !self.is_refuted_goal(*goal);
        let open: Vec<GoalId> = goals.iter().copied().filter(is_open).collect();

        let assumptions: BTreeSet<usize> =
            open.iter().flat_map(|goal| &self.pool.goals[*goal].assumptions).copied().collect();
        for goal in &open {
            self.pool.goals[*goal].assumptions.clone_from(&assumptions);
        }
        let with_invariant =
            open.iter().find(|goal| self.pool.subjects(**goal).iter().any(|it| !it.conjuncts.is_empty()));
        self.targets(*with_invariant.or(open.first())?, Origin::Stated).into_iter().next()
    }

    /// Asks the samples, the circuit and the solver about the conjuncts of some goals.
    fn judge_conjuncts(&mut self, target: &Target, goals: &[GoalId]) -> Result<Panel> {
        let mut panel = Panel::default();
        self.open_session(target)?;
        let Some(target) = self.common_target(goals).filter(|it| it.assumptions == target.assumptions) else {
            return Ok(panel);
        };

        let open: Vec<GoalId> =
            goals.iter().copied().filter(|it| self.is_open(*it) && !self.is_refuted_goal(*it)).collect();
        for goal in &open {
            self.prove_types(*goal, Round::Cheap)?;
        }
        for goal in open {
            let mut own: Vec<Leaf> =
                self.pool.subjects(goal).into_iter().take(1).flat_map(|it| it.conjuncts).collect();
            self.retain_new(&target, &mut own);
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
        let (types, known) = (self.sampled_types(&target)?, self.proved_conjuncts(&target));
        let known: Vec<Leaf> = known.into_values().collect();
        let held: Vec<Expr> =
            [&left, &known, &types].into_iter().flatten().map(|it| it.raw.clone()).collect();
        let mut n_shrunk = 0;
        for (leaf, step) in self.with_filter(&target, |it| it.drop_not_inductive(&mut left, &known, &types)) {
            let (mut answer, owners) = (self.answer_for_step(&panel, step), panel.owners(&leaf));
            let is_first =
                !owners.iter().any(|it| matches!(panel.answers.get(it), Some(Answer::NotInductive(_))));
            if matches!(answer, Answer::NotInductive(_)) && is_first && n_shrunk < N_SHOWN_STEPS {
                n_shrunk += 1;
                answer = self
                    .smallest_step(&target, &held, &leaf)
                    .map_or(answer, |it| Answer::NotInductive(Box::new(it)));
            }
            panel.record(&owners, &answer);
        }

        self.prove_inductive_part(&target, left, &mut panel)?;
        Ok(panel)
    }

    /// A step that falsifies a conjunct in the smallest instance. The sampled instances are larger, and harder to read.
    fn smallest_step(&mut self, target: &Target, held: &[Expr], conjunct: &Leaf) -> Option<Counterexample> {
        let spec = SafetySpec { init: target.subject.init.clone(), next: target.subject.next.clone() };
        let (_, next) = formulas(&self.pool.decomposition.program.module_with_locals(), &spec);
        let module = self.assumptions.module(&target.assumptions);
        self.refuter(&module, &[])?.smallest_step(held.to_vec(), next, &conjunct.raw)
    }

    /// Drops conjuncts until the solver proves the rest, and records why each was dropped.
    fn prove_inductive_part(
        &mut self,
        target: &Target,
        mut left: Vec<Leaf>,
        panel: &mut Panel,
    ) -> Result<()> {
        let mut undecided: Vec<String> = Vec::new();
        while !left.is_empty() {
            let Some(trial) = self.derive_group(target, &left) else { break };
            let failed = self.solve_group(target, &trial, Round::Moderate, true)?.unwrap_or_default();
            if failed.is_empty() {
                break;
            }

            let (id, earlier) = (trial.derivation, undecided.clone());
            for position in failed.into_iter().rev() {
                let owners = panel.owners(&left.remove(position));
                let conjuncts =
                    self.pool.derivation(id).plan.alternatives.iter().flat_map(|it| &it.conjuncts);
                let own: Vec<ObligationIdx> =
                    conjuncts.skip(position).take(1).flat_map(|it| it.obligations.clone()).collect();

                let idx = self.failed_obligations(id).into_iter().find(|idx| own.contains(idx));
                let mut answer = self.answer_for_obligation(id, idx, &owners, panel)?;
                // It was proved as long as those were assumed.
                if matches!(answer, Answer::NotProved(_)) && !earlier.is_empty() {
                    answer = Answer::NotProved(Obstacle::Needs(earlier.clone()));
                }
                if !matches!(answer, Answer::NotProved(Obstacle::Needs(_))) {
                    undecided.extend(owners.iter().map(|goal| self.pool.name(*goal).to_owned()));
                }
                panel.record(&owners, &answer);
            }
            undecided.sort();
            undecided.dedup();
        }
        Ok(())
    }

    /// The answer for the goals that an unproved obligation belongs to.
    fn answer_for_obligation(
        &mut self,
        id: DerivationId,
        idx: Option<ObligationIdx>,
        goals: &[GoalId],
        panel: &Panel,
    ) -> Result<Answer> {
        let Some(idx) = idx else {
            let why = "it depends on a recursion or an imported theorem that is not proved";
            return Ok(Answer::NotProved(Obstacle::Other(why.to_owned())));
        };
        let obligation = &self.pool.decomposition.tree.obligations[idx];
        let (is_initial, is_defined) =
            (obligation.kind == ObligationKind::Initiation, obligation.undefined.is_none());

        let found = is_defined.then(|| self.counterexample(id, idx, SearchEffort::Moderate)).flatten();
        match found {
            Some(Counterexample { instance, before: Some(state), .. }) if is_initial => {
                let trace = Trace { states: vec![state], labels: Vec::new() };
                let violation = ViolatingTrace { instance, is_other_instance: false, trace };
                for goal in goals {
                    self.record_violation(*goal, &violation)?;
                }
                Ok(Answer::False(Box::new(violation)))
            }
            Some(step) if step.after.is_some() => Ok(self.answer_for_step(panel, step)),
            Some(_) | None => Ok(Answer::NotProved(self.obstacle(idx))),
        }
    }

    /// A step is a counterexample to induction unless a conjunct that has been dropped excludes it.
    fn answer_for_step(&self, panel: &Panel, step: Counterexample) -> Answer {
        let module = self.pool.decomposition.program.module_with_locals();
        let evaluator = Evaluator::new(&module, &step.instance, Bounds::Bounded);
        let before = Moment { now: step.before.as_ref(), next: None };

        let excluding =
            panel.conjuncts.iter().find(|(leaf, _)| evaluator.formula(&leaf.raw, before) == Ok(false));
        match excluding {
            Some((_, owners)) => Answer::NotProved(Obstacle::Needs(
                owners.iter().map(|it| self.pool.name(*it).to_owned()).collect(),
            )),
            None => Answer::NotInductive(Box::new(step)),
        }
    }

    /// Derives a goal on its own, and records its answer. That covers its step properties and well-definedness, and a
    /// goal whose induction is undecided may simply follow from what is proved.
    fn conclude_goal(&mut self, goal: GoalId, panel: &mut Panel) -> Result<()> {
        if let Some(trace) = self.pool.goals[goal].trace.clone().filter(|_| self.is_refuted_goal(goal)) {
            panel.record(&[goal], &Answer::False(Box::new(trace)));
        }
        let known = panel.answers.get(&goal);
        if known.is_some_and(|it| !matches!(it, Answer::NotProved(_)) || panel.has_counterexample()) {
            return Ok(());
        }

        let subjects = self.pool.subjects(goal);
        let is_liveness = !subjects.is_empty()
            && subjects.iter().all(|it| it.conjuncts.is_empty() && !it.has_step_property);
        let mut derived = None;
        if self.is_open(goal) && !is_liveness {
            let assumptions = &self.pool.goals[goal].assumptions | self.assumptions.granted();
            let premises = self.pool.premises(goal, &assumptions, true);
            derived = self.derive(goal, premises, true);
            self.solve(&Vec::from_iter(derived), Effort::until_failure(panel.round(goal)))?;
            self.settle()?;
            panel.has_failed_alone |= self.is_open(goal);
        }

        let answer =
            match (self.pool.goals[goal].proof, derived.filter(|id| self.pool.status(*id) == Status::Open)) {
                (Some(proof), _) => Answer::Proved(self.support(goal, proof)),
                (None, _) if panel.answers.contains_key(&goal) => return Ok(()),
                (None, Some(id)) if !self.failed_obligations(id).is_empty() => {
                    self.correct_remedies(goal, id);
                    self.answer_for_obligation(
                        id,
                        self.failed_obligations(id).first().copied(),
                        &[goal],
                        panel,
                    )?
                }
                (None, _) if is_liveness => Answer::NotProved(Obstacle::Other(
                    "only `paxprove prove` searches for a liveness proof".to_owned(),
                )),
                (None, _) => return Ok(()),
            };
        panel.answers.insert(goal, answer);
        Ok(())
    }

    /// The other theorems whose conjuncts the proof of a goal uses directly.
    fn support(&mut self, goal: GoalId, proof: DerivationId) -> Support {
        let stated: Vec<(GoalId, Key)> = (self.pool.goals.ids())
            .flat_map(|other| {
                self.pool
                    .subjects(other)
                    .into_iter()
                    .flat_map(|it| it.conjuncts)
                    .map(move |it| (other, key(&it.formula)))
            })
            .collect();
        let owners = |leaf: &Leaf| {
            let wanted = key(&leaf.formula);
            stated.iter().filter(move |(_, it)| *it == wanted).map(|(other, _)| *other)
        };

        let mut obligations = self.required_obligations(proof);
        for group in &self.pool.groups {
            let plans =
                self.pool.derivation(group.derivation).plan.alternatives.iter().flat_map(|it| &it.conjuncts);
            let own = group.conjuncts.iter().zip(plans).filter(|(leaf, _)| owners(leaf).any(|it| it == goal));
            obligations.extend(own.flat_map(|(_, plan)| plan.obligations.iter().copied()));
        }

        let (mut used, mut is_inferred) = (BTreeSet::new(), false);
        for attempt in obligations.iter().filter_map(|idx| self.pool.attempts.get(idx)) {
            let Finding::Proved { used: labels, .. } = &attempt.finding else { continue };
            for label in labels.iter().map(|label| label.trim_end_matches('\'')) {
                let (first, rest) = label.split_once('.').unwrap_or((label, ""));
                let name = if first.starts_with(FOUND) { rest } else { label };
                let leaves =
                    self.pool.groups.iter().flat_map(|it| &it.conjuncts).filter(|it| it.name == name);
                is_inferred |= leaves.clone().any(|leaf| owners(leaf).next().is_none());
                used.extend(leaves.flat_map(owners));
                used.extend(self.pool.goals.ids().filter(|other| self.pool.name(*other) == first));
            }
        }
        used.remove(&goal);
        Support {
            names: used.into_iter().map(|other| self.pool.name(other).to_owned()).collect(),
            is_inferred,
        }
    }
}
