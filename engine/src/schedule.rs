//! The schedule: the methods of a search in their order, and the share of the work that each may take.
//!
//! A share is a percentage of `--search`. A method takes less if the account has less, and what it leaves goes to the later
//! ones. A method is skipped if it has nothing to work on. `docs/reference/strategies.md` explains the order.

use std::time::Duration;

use anyhow::Result;
use budget::Budget;
use instances::CheckEnd;
use instances::continued_check::ContinuedCheck;
use problem::ledger::Ledger;
use problem::method::Method;
use problem::statement_form::StatementForm;
use solver::discharge::Round;
use sorted_prover::answers::Judging;
use sorted_prover::search::stored::StoredProof;
use sorted_prover::search::strategy::Strategy;
use sorted_prover::search::{self as sorted, Goals, Task};
use sorted_prover::solving::Solving;
use untyped_prover::induction::{Effort, Inductions, KeptProofs, Pass, Reach, TablePass};
use untyped_prover::written::WrittenSteps;

use crate::account::Charge;
use crate::driver::Purpose;
use crate::methods::Methods;
use crate::model_check::RestOfCheck;
use crate::options::DEFAULT_SEARCH;
use crate::search::Terms;
use crate::single_steps::SortedOpinion;
use crate::turns::Turns;

/// The whole account, and what it has more if the author has given conjuncts.
pub(crate) const ACCOUNT: u32 = 340;
pub(crate) const FOR_CONJUNCTS: u32 = 200;
/// The part of it that the proof for one family leaves to each that may follow.
pub(crate) const FURTHER_FAMILY: u32 = 50;

/// The written steps of a TLC model, unless they are required.
const WRITTEN_STEPS: u32 = 120;
/// The author's conjuncts, the long attempts at their table, and the table with what the sorted prover has added.
const CONJUNCTS: u32 = 330;
const LONG_ATTEMPTS: u32 = 180;
const TABLE_AGAIN: u32 = 100;
/// The searches for counterexamples without sorts: at first, for what the short attempts have left open, and at the end of
/// `try`.
const SAMPLES: u32 = 10;
const DIRECTED_SAMPLES: u32 = 60;
const MORE_SAMPLES: u32 = 30;
/// The kernel's stated pass, its search, and its last search.
const KERNEL_STATED: u32 = 30;
const KERNEL_SEARCH: u32 = 90;
const KERNEL_LAST: u32 = 40;
const LARGER_INSTANCES: u32 = 20;
const WALKS: u32 = 30;
/// The inference of the first sorted round. Types and liveness get twice as much, and each round doubles all three.
const FIRST_ROUND: u32 = 20;
/// The last resorts.
const FULL_ROUND: u32 = 60;
const DEEP_SEARCH: u32 = 10;
const NARROWEST_FAMILY: u32 = 25;
/// Sorted proofs of what the kernel has proved, which show that no term is undefined.
pub(crate) const DEFINEDNESS: u32 = 20;

/// The work that a share of 100% stands for: `--search`, but at least its default.
pub(crate) fn unit(solving: &Solving<'_>) -> Duration {
    solving.learning.max(solving.search).unwrap_or_default().max(Duration::from_secs(DEFAULT_SEARCH.into()))
}

/// Whether the stored proof has proved again all that it claims.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Replay {
    Fits,
    Fails,
}

/// The provers of one search, and the turns that they get.
pub(crate) struct Schedule<'a, 's> {
    /// The optional methods that the options and the module leave.
    pub(crate) methods: Methods,
    pub(crate) strategy: &'a Strategy,
    /// Whether the caller has given the proof, as a baseline does. Its obligations are then those that are wanted.
    pub(crate) has_recorded_proof: bool,
    pub(crate) terms: Terms<'a>,
    pub(crate) solving: &'a Solving<'a>,
    pub(crate) turns: Turns<'a>,
    pub(crate) sorted: sorted::Search<'a, 's>,
    pub(crate) inductions: Inductions,
    /// The rest of the model check, until its turn.
    pub(crate) model_check: Option<ContinuedCheck<'a>>,
}

/// What the turns with which every command begins have found.
#[derive(Clone, Copy)]
struct Start {
    /// Whether the kept proofs are of all theorems.
    is_kept: bool,
    /// Whether the kernel has yet to have its turn on the properties of the model.
    is_kernel_due: bool,
}

impl Schedule<'_, '_> {
    /// Runs the turns of a command, unless the stored proof fails.
    pub(crate) fn run(&mut self, purpose: &Purpose, stored: &StoredProof) -> Result<Replay> {
        let trusts_cache = matches!(purpose, Purpose::Judge(_));
        let Some(start) = self.start(stored, trusts_cache)? else { return Ok(Replay::Fails) };
        match purpose {
            Purpose::Prove => self.prove(start, stored)?,
            Purpose::Judge(judging) => self.judge(judging)?,
            Purpose::Infer(options) => self.infer(start, stored, options.time)?,
        }
        Ok(Replay::Fits)
    }

    /// Takes up what the author has written and what earlier runs have kept. Returns `None` if the stored proof fails. The
    /// tables of a proof file may end the search, and so may those of the cache if it `trusts_cache`.
    fn start(&mut self, stored: &StoredProof, trusts_cache: bool) -> Result<Option<Start>> {
        if self.has(Methods::WRITTEN_FIRST) {
            self.written_proofs_first()?;
        }
        let has_file = self.terms.proof_file.table(self.turns.problem).is_some();
        let is_kept = self.replay_kept_proofs()? && (has_file || trusts_cache);
        // The kernel has the first turn on the properties of a model, unless there is something to start from.
        let is_kernel_due =
            !stored.steps.is_empty() || self.has_recorded_proof || self.has(Methods::CONJUNCTS);
        if !is_kernel_due {
            self.give_properties_to_kernel()?;
        }
        if self.prove_as_written(stored)? == Replay::Fails {
            return Ok(None);
        }
        if self.has(Methods::CONJUNCTS) && !is_kept {
            self.judge_conjuncts()?;
            self.fill_with_conjectures()?;
        }
        Ok(Some(Start { is_kept, is_kernel_due }))
    }

    /// The rest of `try`.
    fn judge(&mut self, judging: &Judging) -> Result<()> {
        if !self.sorted.is_closed() {
            self.sorted(Task::Samples, MORE_SAMPLES)?;
        }
        if judging.keeps_proof {
            self.turns.free(self.inductions.keeping(self.terms.proof_file.table(self.turns.problem)))?;
        }
        Ok(())
    }

    /// The rest of `prove`: the search for what the module does not prove as it is written.
    fn prove(&mut self, start: Start, stored: &StoredProof) -> Result<()> {
        if start.is_kept {
            return Ok(());
        }
        self.retry_as_written(start.is_kernel_due)?;
        self.first_round()?;
        if self.has(Methods::LONG_TRACES) {
            self.sorted(Task::Walks, WALKS)?;
        }
        if self.is_model_violated()? {
            return Ok(());
        }
        self.sample_without_sorts()?;
        self.keeping(self.work_for_end(), Self::later_rounds)?;

        self.keeping(self.work_for_report(), |it| {
            it.take_last_resorts()?;
            if it.has(Methods::LONG_TRACES) {
                it.sorted(Task::DeepSearch, DEEP_SEARCH)?;
            }
            it.take_up_violated_theorems()
        })?;
        self.sorted(Task::NarrowestFamily, NARROWEST_FAMILY)?;
        self.prepare_report(stored)
    }

    /// The rest of `infer`, which has this much work. The rounds leave half of it to thorough inference and the end.
    fn infer(&mut self, start: Start, stored: &StoredProof, work: Duration) -> Result<()> {
        self.retry_as_written(start.is_kernel_due)?;
        self.first_round()?;
        if self.is_model_violated()? {
            return Ok(());
        }
        self.sample_without_sorts()?;
        self.keeping(self.work_for_end().max(work / 2), Self::later_rounds)?;
        self.keeping(self.work_for_end(), Self::infer_thoroughly)?;

        self.keeping(self.work_for_report(), |it| {
            it.take_last_resorts()?;
            it.take_up_violated_theorems()
        })?;
        self.sorted(Task::NarrowestFamily, NARROWEST_FAMILY)?;
        self.turns.free(self.sorted.method(Task::PartialInference))?;
        self.prepare_report(stored)
    }

    /// What is open may be false. The first round of the sorted prover comes before the costly searches for a violation,
    /// since it proves most of what that prover can.
    fn first_round(&mut self) -> Result<()> {
        self.sorted(Task::LargerInstances(Goals::Safety), LARGER_INSTANCES)?;
        self.keeping(self.work_for_end(), |it| it.sorted_round(Goals::Open, FIRST_ROUND, Round::Cheap))
    }

    fn sample_without_sorts(&mut self) -> Result<()> {
        let share = self.share(SAMPLES).min(self.turns.work_left());
        self.turns.run(self.sorted.method(Task::SamplesWithoutSorts), share, self.turns.charges.search)
    }

    /// Shows what the kernel has proved to be well defined, and explains the failures.
    fn prepare_report(&mut self, stored: &StoredProof) -> Result<()> {
        if !stored.has_untyped_proof() {
            // Otherwise the run that has stored the kernel's proofs has tried this. A baseline without any wants none.
            let share =
                if self.has_recorded_proof { self.turns.work_left() } else { self.share(DEFINEDNESS) };
            self.turns.offer(self.sorted.method(Task::Definedness), share)?;
        }

        self.turns.reserve = Duration::ZERO;
        let share = self.terms.account.for_explanation();
        let allowed = self.turns.work_left().max(share);
        self.turns.run(self.sorted.method(Task::Explanation(share)), allowed, self.turns.charges.search)
    }

    /// The work that the rounds leave to the last resorts and the report.
    fn work_for_end(&self) -> Duration {
        self.turns.allowance / 4
    }

    /// The work that the last resorts leave.
    fn work_for_report(&self) -> Duration {
        self.terms.account.for_explanation() + self.share(NARROWEST_FAMILY)
    }

    fn has(&self, methods: Methods) -> bool {
        self.methods.contains(methods)
    }

    /// A percentage of `--search`.
    fn share(&self, percent: u32) -> Duration {
        unit(self.solving) * percent / 100
    }

    /// Checks the written proofs before anything else. Their share applies if they are charged, and not required.
    fn written_proofs_first(&mut self) -> Result<()> {
        let charges = self.turns.charges;
        let opinion = SortedOpinion(*self.solving);
        let steps = written_steps(self.terms, &opinion);
        if charges.written == Charge::Nothing || self.solving.steps.is_required {
            self.turns.free(steps)?;
        } else {
            self.turns.run(steps, self.share(WRITTEN_STEPS).min(self.turns.work_left()), charges.written)?;
        }
        self.turns.free(
            self.sorted.method(Task::Written { closes_unselected: charges.search == Charge::WorkAndTime }),
        )
    }

    fn give_properties_to_kernel(&mut self) -> Result<()> {
        self.kernel(self.properties(), Effort::Stated, KERNEL_STATED)?;
        self.kernel(self.properties(), Effort::Strengthened, KERNEL_SEARCH)
    }

    /// Derives the module's own theorems, and repeats the stored proof.
    fn prove_as_written(&mut self, stored: &StoredProof) -> Result<Replay> {
        self.turns.as_written(self.sorted.method(Task::FirstPass(stored)))?;
        if self.has(Methods::WRITTEN_SECOND) {
            self.turns.as_written(written_steps(self.terms, &SortedOpinion(*self.solving)))?;
            self.turns.as_written(self.sorted.method(Task::WrittenLemmas))?;
        }
        self.turns.as_written(self.sorted.method(Task::Replay(stored)))?;
        if self.sorted.has_failed_replay() {
            return Ok(Replay::Fails);
        }
        let n_cancellations = self.turns.n_cancellations;
        self.turns.as_written(self.inductions.replaying(&stored.lemmas().cloned().collect::<Vec<_>>()))?;

        // A run without a search has nothing better than the stored proof.
        let ledger = &self.turns.ledger;
        let has_failed = self.strategy.varies_derivations
            && ledger.recalled().keys().any(|theorem| ledger.lacks_proof(*theorem))
            && !self.solving.stop.is_set()
            && self.turns.n_cancellations == n_cancellations;
        Ok(if has_failed { Replay::Fails } else { Replay::Fits })
    }

    /// Gives the theorems that have failed as written the chances that need no search.
    fn retry_as_written(&mut self, is_kernel_due: bool) -> Result<()> {
        self.turns.as_written(self.sorted.method(Task::Retries))?;
        if is_kernel_due {
            self.give_properties_to_kernel()?;
        }
        self.turns.as_written(self.sorted.method(Task::Counterexamples))?;
        if !self.has_recorded_proof {
            let undecided = self.sorted.theorems(Goals::Undecided, &self.turns.ledger);
            self.kernel(undecided, Effort::Stated, KERNEL_STATED)?;
        }
        self.turns.as_written(self.sorted.method(Task::BreadthFirst))
    }

    /// Has the kernel replay the tables of earlier runs and the other proofs of the proof file, free of charge. Returns whether that proves all theorems.
    fn replay_kept_proofs(&mut self) -> Result<bool> {
        let Some(assumptions) = self.inductions.kept_assumptions().filter(|_| self.has(Methods::TABLES))
        else {
            return Ok(false);
        };
        self.turns.free(self.sorted.method(Task::OfferToTables(&assumptions)))?;
        self.turns.free(self.inductions.filling(self.unproved(), TablePass::new(Reach::Kept)))?;
        self.turns.free(KeptProofs(self.terms.proof_file.modules(self.turns.problem)))?;
        Ok(self.turns.ledger.unproved().next().is_none())
    }

    /// Judges the lemmas, then the conjuncts of each specification together, and then each open theorem alone. `try` and
    /// `prove` both do this, so they agree.
    fn judge_conjuncts(&mut self) -> Result<()> {
        let strategy = self.strategy;
        let problem = self.turns.problem;
        let charge = self.turns.charges.search;
        let all = Budget::new(self.share(CONJUNCTS).min(self.turns.work_left()));
        let judge = |it: &mut Self, task, share| it.turns.run(it.sorted.method(task), share, charge);
        let is_over =
            |it: &mut Self| it.sorted.is_closed() || it.sorted.is_settled_by_kernel(&it.turns.ledger);

        let share = self.share(SAMPLES).min(all.left());
        self.turns.offer(self.sorted.method(Task::Samples), share)?;
        if self.sorted.is_closed() {
            return Ok(());
        }
        judge(self, Task::Lemmas, all.left())?;
        loop {
            if problem.model.is_none() {
                // There are no samples, so the circuit has the first search for counterexamples.
                judge(self, Task::Circuit, all.left())?;
            }
            let stops_at_counterexample = strategy.judging.stops_at_counterexample;
            self.fill(
                TablePass { stops_at_counterexample, ..TablePass::new(Reach::Short) },
                Some(all.left()),
            )?;
            if problem.model.is_some() {
                let share = self.share(DIRECTED_SAMPLES).min(self.turns.work_left());
                judge(self, Task::DirectedSamples, share)?;
            }
            if let Some(named) = &strategy.judging.only {
                self.fill(TablePass { named: Some(named), ..TablePass::new(Reach::Short) }, None)?;
            }
            if is_over(self) {
                return Ok(());
            }

            judge(self, Task::Circuit, all.left())?;
            self.fill(TablePass::new(Reach::Long), Some(self.share(LONG_ATTEMPTS)))?;
            if is_over(self) {
                return Ok(());
            }
            judge(self, Task::Induction, all.left())?;
            if !self.sorted.must_judge_again() {
                break;
            }
        }
        if self.sorted.is_settled_by_kernel(&self.turns.ledger) {
            Ok(())
        } else {
            judge(self, Task::EachAlone, all.left())
        }
    }

    /// Fills the tables of the unproved theorems, except the lemmas that the sorted prover judges. Without a share, each cell
    /// gets all attempts of the pass.
    fn fill(&mut self, pass: TablePass<'_>, share: Option<Duration>) -> Result<()> {
        let problem = self.turns.problem;
        let is_sorted_lemma = |theorem: &usize| {
            let fact = &problem.facts()[*theorem];
            fact.rejection.is_none()
                && !problem.statement_forms.get(&fact.name).is_some_and(StatementForm::has_actions)
        };
        let theorems = self.turns.ledger.unproved().filter(|theorem| !is_sorted_lemma(theorem)).collect();
        self.fill_tables_of(theorems, pass, share)
    }

    /// Fills the tables of all theorems that are left, such as lemmas, with what the sorted prover has found.
    fn fill_with_conjectures(&mut self) -> Result<()> {
        let pass = TablePass { conjectures: &self.sorted.conjectures(false), ..TablePass::new(Reach::Long) };
        self.fill_tables_of(self.turns.ledger.unproved().collect(), pass, Some(self.share(TABLE_AGAIN)))
    }

    fn fill_tables_of(
        &mut self,
        theorems: Vec<usize>,
        pass: TablePass<'_>,
        share: Option<Duration>,
    ) -> Result<()> {
        let theorems = without_counterexamples(&self.turns.ledger, theorems);
        if !self.has(Methods::TABLES) || theorems.is_empty() || self.sorted.is_closed() {
            return Ok(());
        }
        self.turns.run(self.sorted.method(Task::OfferToTables(&[])), Duration::MAX, Charge::Work)?;
        let method = self.inductions.filling(theorems, pass);
        match share {
            Some(share) => self.turns.offer(method, share),
            None => self.turns.run(method, Duration::MAX, Charge::Work),
        }
    }

    /// Lets the model check go on if it is due. Returns whether it has found a violation.
    fn is_model_violated(&mut self) -> Result<bool> {
        let problem = self.turns.problem;
        let mut rest = RestOfCheck { problem, check: &mut self.model_check };
        if rest.is_due(&self.turns.ledger) {
            self.turns.run(rest, self.strategy.model_check_work, self.turns.charges.search)?;
        }
        self.model_check = None;
        let check = problem.model.as_ref().and_then(|model| model.longer_check());
        Ok(check.is_some_and(|check| matches!(check.end, CheckEnd::Violated(_))))
    }

    /// Doubles the share of a round twice, unless only the reserve is left or more work would be in vain.
    fn later_rounds(&mut self) -> Result<()> {
        let n_findings = |it: &Self| it.sorted.n_proofs() + it.turns.ledger.n_exclusions();
        for percent in [2 * FIRST_ROUND, 4 * FIRST_ROUND] {
            let before = n_findings(self);
            self.turns.is_cut_off = false;
            self.sorted_round(Goals::Open, percent, Round::Moderate)?;
            if self.turns.work_left().is_zero() || (!self.turns.is_cut_off && n_findings(self) == before) {
                break;
            }
        }
        Ok(())
    }

    fn sorted_round(&mut self, goals: Goals, percent: u32, round: Round) -> Result<()> {
        self.sorted(Task::Types(goals, round), 2 * percent)?;
        self.sorted(Task::Inference(goals, round), percent)?;
        self.sorted(Task::Liveness(goals), 2 * percent)
    }

    /// The rest of `infer`: inference from more samples, in two turns with a search for a deep violation before each.
    fn infer_thoroughly(&mut self) -> Result<()> {
        for divisor in [3, 1] {
            let share = self.turns.work_left() / divisor;
            if self.has(Methods::LONG_TRACES) {
                self.turns.offer(self.sorted.method(Task::DeepSearch), share / 8)?;
            }
            self.turns.offer(self.sorted.method(Task::ThoroughInference), share)?;
        }
        Ok(())
    }

    /// The methods that seldom succeed, each once.
    fn take_last_resorts(&mut self) -> Result<()> {
        self.kernel(self.unproved(), Effort::Thorough, KERNEL_LAST)?;
        // It repeats a model check that was complete, so its cost is known and it is sure to decide.
        self.turns.free(self.sorted.method(Task::CompleteSearch))?;
        let share = self.share(FULL_ROUND).max(self.turns.work_left() / 2);
        self.turns.offer(self.sorted.method(Task::FullRound), share)
    }

    /// Gives one round to the theorems that are violated with other constants, under the assumptions that exclude those. It
    /// begins again only if another violation has changed them.
    fn take_up_violated_theorems(&mut self) -> Result<()> {
        let n_proofs = self.sorted.n_proofs();
        let mut n_exclusions = 0;
        while n_exclusions < self.turns.ledger.n_exclusions() {
            n_exclusions = self.turns.ledger.n_exclusions();
            self.sorted(Task::LargerInstances(Goals::Violated), LARGER_INSTANCES)?;
            self.kernel(self.violated(), Effort::Strengthened, KERNEL_STATED)?;
            self.sorted_round(Goals::Violated, 2 * FIRST_ROUND, Round::Moderate)?;
        }
        // Other theorems may have waited for these.
        if self.sorted.n_proofs() > n_proofs {
            self.sorted_round(Goals::Open, FIRST_ROUND, Round::Moderate)?;
        }
        Ok(())
    }

    /// Offers the sorted prover a turn.
    fn sorted(&mut self, task: Task<'_>, percent: u32) -> Result<()> {
        let share = self.share(percent);
        self.turns.offer(self.sorted.method(task), share)
    }

    /// Has the kernel search for proofs. Its candidates include what the sorted prover has found, and the invariants of a
    /// narrower family.
    fn kernel(&mut self, mut theorems: Vec<usize>, effort: Effort, percent: u32) -> Result<()> {
        let mut conjectures = self.terms.conjectures.to_vec();
        if effort > Effort::Stated {
            conjectures.extend(self.sorted.conjectures(effort == Effort::Thorough));
        }
        let proposes_clauses = self.solving.learning.is_some();
        if !proposes_clauses {
            theorems = without_counterexamples(&self.turns.ledger, theorems);
        }
        if !self.has(Methods::KERNEL_SEARCH) || theorems.is_empty() {
            return Ok(());
        }
        let pass = Pass { effort, conjectures: &conjectures, proposes_clauses };
        let share = self.share(percent);
        self.turns.offer(self.sorted.method(Task::Offer), share)?;
        self.turns.offer(self.inductions.searching(theorems, pass), share)
    }

    /// Runs turns that leave this much work in the account.
    fn keeping(&mut self, reserve: Duration, turns: impl FnOnce(&mut Self) -> Result<()>) -> Result<()> {
        let before = self.turns.reserve;
        self.turns.reserve = before.max(reserve);
        let result = turns(self);
        self.turns.reserve = before;
        result
    }

    /// The theorems that have no proof, and no violation.
    fn unproved(&self) -> Vec<usize> {
        self.turns.ledger.unproved().filter(|theorem| !self.turns.ledger.is_violated(*theorem)).collect()
    }

    /// The properties of the configuration among those.
    fn properties(&self) -> Vec<usize> {
        self.unproved().into_iter().filter(|theorem| self.turns.problem.is_configured(*theorem)).collect()
    }

    /// The unproved theorems whose assumptions exclude the constants with which they are violated.
    fn violated(&self) -> Vec<usize> {
        self.turns.ledger.unproved().filter(|theorem| self.turns.ledger.is_violated(*theorem)).collect()
    }
}

fn written_steps<'m>(terms: Terms<'m>, opinion: &'m SortedOpinion<'_>) -> WrittenSteps<'m> {
    WrittenSteps {
        checked: terms.written,
        selection: terms.selection,
        steps: opinion.0.steps,
        second_opinion: opinion,
    }
}

fn without_counterexamples(ledger: &Ledger, theorems: impl IntoIterator<Item = usize>) -> Vec<usize> {
    theorems.into_iter().filter(|theorem| !ledger.has_counterexample(*theorem)).collect()
}
