//! The methods of the sorted prover. They share its pool.

use std::time::Duration;

use anyhow::Result;
use problem::assumptions::Strength;
use problem::ledger::{Finding, Ledger, Offer};
use problem::method::{End, Method, Turn};
use solver::discharge::Round;

use super::Search;
use super::explanation::explain_failures;
use super::goal_sets::Goals;
use super::stored::{self, StoredProof};
use super::tasks::inference::{prove_for_narrowest_family, prove_lemmas};
use super::turns::Division::{Even, Greedy};

/// What the sorted prover may do in a turn.
#[derive(Clone, Copy, Debug)]
pub enum Task<'t> {
    /// Offers the weak implicit assumptions to every method.
    Offer,
    /// Also offers to tables the ground facts, and these, which kept tables have made, as far as the configuration satisfies them.
    OfferToTables(&'t [String]),
    /// Closes the theorems that the written proofs settle.
    Written {
        /// Whether it also closes the unselected theorems that no automatic proof needs.
        closes_unselected: bool,
    },
    /// Does that, and shows the lemmas with written proofs to be well defined, so that later theorems may use them.
    WrittenLemmas,
    /// Derives theorems as they are written, unless this proof has needed more.
    FirstPass(&'t StoredProof),
    /// Repeats the sorted steps of a stored proof, and recalls the assumptions of the others.
    Replay(&'t StoredProof),
    /// Gives the theorems that have failed as written the chances that need no search.
    Retries,
    /// Searches for counterexamples to those.
    Counterexamples,
    /// Retries them with breadth-first instantiation, since a matching loop may be in the way.
    BreadthFirst,
    /// Searches for violations that need many processes or large numbers.
    LargerInstances(Goals),
    /// Searches for violations of all open properties by long walks near the configured model.
    Walks,
    /// Searches for long violating traces.
    DeepSearch,
    /// Searches for counterexamples to the properties that have no sorted obligation.
    SamplesWithoutSorts,
    /// Derives theorems with the solver's rounds up to this one, and again from inferred types.
    Types(Goals, Round),
    /// Strengthens theorems by the module's own predicates, and then by inference.
    Inference(Goals, Round),
    /// Does that from more samples.
    ThoroughInference,
    /// Searches for proofs of liveness.
    Liveness(Goals),
    /// Proves the properties of a model without parameters by a complete model check.
    CompleteSearch,
    /// Gives each open theorem all rounds and retries.
    FullRound,
    /// Infers invariants under the strongest assumptions.
    NarrowestFamily,
    /// Proves the inductive part of what a failed inference has selected.
    PartialInference,
    /// Searches for sorted proofs in place of the kernel's, which show that no term is undefined.
    Definedness,
    /// Searches for the counterexamples that the report shows, with this share for each theorem's first.
    Explanation(Duration),
    /// Searches without sorts for counterexamples to the author's conjuncts.
    Samples,
    /// The same for the conjuncts that a first turn of the kernel has left open.
    DirectedSamples,
    /// Judges the theorems that are about no specification.
    Lemmas,
    /// Searches with a circuit for counterexamples to the induction of all conjuncts of each specification.
    Circuit,
    /// Proves the largest inductive part of the others.
    Induction,
    /// Judges each theorem that is still open on its own.
    EachAlone,
}

struct SortedMethod<'m, 'a, 's> {
    search: &'m mut Search<'a, 's>,
    task: Task<'m>,
}

impl Method for SortedMethod<'_, '_, '_> {
    fn name(&self) -> String {
        let name = match self.task {
            Task::Offer | Task::OfferToTables(_) => "assumptions",
            Task::Written { .. } | Task::WrittenLemmas => "written proofs",
            Task::FirstPass(_) => "first pass",
            Task::Replay(_) => "stored proof",
            Task::Retries => "retries",
            Task::Counterexamples => "counterexamples",
            Task::BreadthFirst => "breadth-first",
            Task::LargerInstances(_) => "larger instances",
            Task::Walks => "walks",
            Task::DeepSearch => "deep search",
            Task::SamplesWithoutSorts | Task::Samples => "samples",
            Task::Types(..) => "types",
            Task::Inference(..) => "inference",
            Task::ThoroughInference => "thorough inference",
            Task::Liveness(_) => "liveness",
            Task::CompleteSearch => "complete search",
            Task::FullRound => "full round",
            Task::NarrowestFamily => "narrowest family",
            Task::PartialInference => "partial inference",
            Task::Definedness => "definedness",
            Task::Explanation(_) => "explanation",
            Task::DirectedSamples => "directed samples",
            Task::Lemmas => "lemmas",
            Task::Circuit => "circuit",
            Task::Induction => "conjuncts",
            Task::EachAlone => "each alone",
        };
        name.to_owned()
    }

    #[expect(clippy::wildcard_enum_match_arm, reason = "the other tasks work on several sets of goals")]
    fn is_due(&mut self, ledger: &Ledger) -> bool {
        self.search.heed(ledger);
        let prover = &self.search.prover;
        match self.task {
            Task::LargerInstances(goals) => !prover.members(goals).is_empty(),
            Task::DeepSearch | Task::ThoroughInference => !prover.members(Goals::Safety).is_empty(),
            _ => {
                prover.pool.goals.ids().any(|goal| prover.pool.is_open(goal) || prover.lacks_any_proof(goal))
            }
        }
    }

    fn run(&mut self, turn: &mut Turn<'_>) -> Result<End> {
        self.search.take_turn(turn, |search, turn| search.perform(self.task, turn))
    }
}

impl Search<'_, '_> {
    /// The method that does a task.
    pub fn method<'m>(&'m mut self, task: Task<'m>) -> impl Method {
        SortedMethod { search: self, task }
    }

    fn perform(&mut self, task: Task<'_>, turn: &mut Turn<'_>) -> Result<()> {
        match task {
            Task::Offer => {
                self.prover.offer(Strength::Relations)?;
                self.publish_offer(turn)
            }
            Task::OfferToTables(statements) => self.offer_to_tables(statements, turn),
            Task::Written { closes_unselected } => {
                self.prover.heed_written_proofs(closes_unselected);
                Ok(())
            }
            Task::WrittenLemmas => self.prover.derive_written_lemmas(),
            Task::FirstPass(stored) => self.prover.first_pass(stored),
            Task::Replay(stored) => self.replay(stored, turn),
            Task::Retries => self.for_each(Goals::Failed, Greedy, Self::retry_as_written),
            Task::Counterexamples => self.for_each(Goals::Failed, Greedy, Self::refute_as_written),
            Task::BreadthFirst => self.for_each(Goals::Failed, Greedy, Self::retry_breadth_first),
            Task::LargerInstances(goals) => self.for_each(goals, Even, Self::search_larger_instances),
            Task::Walks => self.walk_near_model(),
            Task::DeepSearch => self.for_each(Goals::Safety, Even, Self::search_deep_violation),
            Task::SamplesWithoutSorts => self.search_without_sorts(),
            Task::Types(goals, round) => {
                self.for_each(goals.with_assumed(), Greedy, |it, goal, _| it.derive_with_types(goal, round))
            }
            Task::Inference(goals, round) => self.for_each_where(
                goals.with_assumed(),
                Self::needs_invariant,
                Even,
                |it, goal, allowance| it.strengthen(goal, round, allowance),
            ),
            Task::ThoroughInference => self.for_each(Goals::Safety, Even, Self::infer_from_more_samples),
            Task::Liveness(goals) => self.search_liveness(goals),
            Task::CompleteSearch => {
                self.for_each(Goals::Open, Greedy, |it, goal, _| it.prover.prove_by_model_check(goal))
            }
            Task::FullRound => self.solve_with_full_budget(),
            Task::NarrowestFamily => [Goals::Open, Goals::Violated].into_iter().try_for_each(|goals| {
                self.for_each_where(goals, Self::needs_invariant, Even, |it, goal, allowance| {
                    prove_for_narrowest_family(&mut it.prover, &mut it.invariants, goal, allowance)
                })
            }),
            Task::PartialInference => self.for_each(Goals::Safety, Greedy, |it, goal, _| {
                prove_lemmas(&mut it.prover, &mut it.invariants, goal)
            }),
            Task::Definedness => self.show_definedness(),
            Task::Explanation(share) => explain_failures(&mut self.prover, &self.liveness, share),
            Task::Samples => self.judge_by_samples(),
            Task::DirectedSamples => self.judge_by_directed_samples(),
            Task::Lemmas => self.judge_lemmas(),
            Task::Circuit => self.judge_by_circuit(),
            Task::Induction => self.judge_by_solver(),
            Task::EachAlone => self.judge_each_alone(),
        }
    }

    fn publish_offer(&mut self, turn: &mut Turn<'_>) -> Result<()> {
        let offer = self.prover.public_offer()?;
        if offer != *turn.ledger().offer() {
            turn.add(Finding::Offered(offer));
        }
        Ok(())
    }

    fn offer_to_tables(&mut self, statements: &[String], turn: &mut Turn<'_>) -> Result<()> {
        let ground = self.prover.offer_ground_facts()?;
        self.publish_offer(turn)?;

        let Offer { sorts, granted, .. } = turn.ledger().offer();
        let mut kept = self.prover.named_assumptions(&ground);
        for statement in
            statements.iter().filter(|it| !sorts.contains(it) && granted.values().all(|own| own != *it))
        {
            let found =
                self.prover.offer_named(std::slice::from_ref(statement), self.prover.plan.strongest)?;
            kept.extend(found.iter().flat_map(|facts| self.prover.named_assumptions(facts)));
        }
        kept.retain(|fact, _| !self.prover.assumptions.conditions().contains(fact));
        turn.add(Finding::ForTables(kept));
        Ok(())
    }

    fn replay(&mut self, stored: &StoredProof, turn: &mut Turn<'_>) -> Result<()> {
        let Some(recalled) = stored::replay(&mut self.prover, stored)? else {
            self.has_failed_replay = !self.prover.stop.is_set();
            return Ok(());
        };
        if !recalled.is_empty() {
            self.publish_offer(turn)?;
        }
        for (theorem, assumptions) in recalled {
            turn.add(Finding::Recalled(theorem, self.prover.named_assumptions(&assumptions)));
        }
        Ok(())
    }

    fn search_liveness(&mut self, goals: Goals) -> Result<()> {
        // A hard goal may use up each share, so those that have had no turn go first.
        let mut earlier = self.prover.members(goals);
        earlier.retain(|goal| self.liveness.has_searched(*goal));
        let is_new = |it: &Self, goal| it.needs_liveness_proof(goal) && !it.liveness.has_searched(goal);
        self.for_each_where(goals, is_new, Even, Self::prove_liveness)?;
        let is_old = |it: &Self, goal| it.needs_liveness_proof(goal) && earlier.contains(&goal);
        self.for_each_where(goals, is_old, Even, Self::prove_liveness)
    }
}
