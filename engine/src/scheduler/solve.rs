//! The SMT pass over one decomposition, in which proof and refutation take turns.
//!
//! The solver gives every query a small budget first. Queries that stay open get a counterexample search of
//! similar cost before the budget grows, and a query with a confirmed counterexample is not solved further.
//! Neither are the other queries of its theorem, and a theorem that it blocks (whose proof uses it) is not
//! tried another way.
//!
//! An *alternative* is one way to prove a theorem, such as induction. A *round* is a pass of the solver over
//! the open queries, with a larger budget than the last.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use anyhow::Result;
use lang::typed::Module;
use solver::discharge::Round;
use vcgen::decompose::Decomposition;
use vcgen::obligation::{Effort, ObligationIdx};

use super::Prover;
use super::alternatives::{best_choice, first_choice, next_choice};
use super::helpers::{untried_helpers, untried_termination, withdraw_failed};
use crate::attempt::{Attempt, AttemptContext, Solving, Withdrawn, attempt, theorem_name};
use crate::cache::memo::Memo;
use crate::evidence::Evidence;
use crate::evidence::search::{Refuter, SearchEffort, SearchLimits, Searches, has_failed};
use crate::imported::{self, ImportedModules};
use crate::resources::timed;
use crate::select::Selection;
use crate::verdict::{self, AlternativeChoices, TheoremStatus, TheoremVerdict, Verdicts};

/// The results for the obligations of one decomposition.
#[derive(Default)]
pub(crate) struct Results {
    pub(crate) attempts: BTreeMap<ObligationIdx, Attempt>,
    pub(crate) withdrawn: Withdrawn,
    /// The proofs of imported modules.
    pub(crate) imports: ImportedModules,
    /// The imported theorems that are not proved in their own modules.
    pub(super) unproved_imports: BTreeSet<usize>,
    /// For each theorem, the alternative that is reported.
    pub(super) choice: AlternativeChoices,
    pub(super) searches: Searches,
    /// The search results for the obligations of the reported alternatives.
    pub(crate) evidence: Evidence,
    pub(crate) verdicts: Verdicts,
}

impl Results {
    /// The resource units of all attempts.
    pub(super) fn cost(&self) -> u64 {
        self.attempts.values().map(|attempt| attempt.rlimit).sum()
    }

    /// Whether an obligation that some theorem needs has a confirmed counterexample.
    pub(super) fn has_counterexample(&self) -> bool {
        self.verdicts.obligations.values().any(|it| matches!(it, verdict::ObligationVerdict::Refuted(_)))
    }

    /// Recomputes the verdicts from the attempts and the searches.
    pub(crate) fn judge(&mut self, decomposition: &Decomposition, selection: &Selection) {
        let verdicts = |evidence: &Evidence| {
            verdict::compute_verdicts(
                decomposition,
                selection,
                &self.attempts,
                evidence,
                &self.choice,
                &self.unproved_imports,
            )
        };
        self.verdicts = verdicts(&Evidence::new());
        self.evidence = self.searches.evidence(decomposition, &self.verdicts);
        if !self.evidence.is_empty() {
            self.verdicts = verdicts(&self.evidence);
        }
    }
}

impl<'a> Prover<'a> {
    /// The counterexample search for a decomposition, unless it is disabled.
    pub(super) fn refuter<'r>(
        &self,
        module: &'r Module,
        decomposition: &'r Decomposition,
    ) -> Option<Refuter<'r>>
    where
        'a: 'r,
    {
        let Solving { search, n_workers, stop, .. } = *self.solving;
        let limits = SearchLimits { time: search?, n_workers, stop: stop.flag() };
        // A user who selects obligations wants an answer for each.
        let is_exhaustive = !self.selection.is_everything();
        let (front, on_counterexample) = (self.front, self.solving.on_counterexample);
        Some(Refuter {
            module,
            decomposition,
            limits,
            is_exhaustive,
            wants_traces: true,
            front,
            on_counterexample,
        })
    }

    /// Attempts obligations until none is left: the alternatives of each theorem in turn, and the helper
    /// lemmas (conjectured by the prover) that their proofs use. Continues from `results`.
    pub(super) fn solve(
        &mut self,
        module: &Module,
        decomposition: &Decomposition,
        mut results: Results,
        memo: Option<&Memo>,
    ) -> Result<Results> {
        let selection = &self.selection.for_tree(&decomposition.tree);
        let searches = std::mem::take(&mut results.searches);
        let triage = Triage {
            refuter: self.refuter(module, decomposition),
            by_id: decomposition.tree.obligations.iter_enumerated().map(|(idx, it)| (&*it.id, idx)).collect(),
            state: RefCell::new(TriageState { searches, ..TriageState::default() }),
        };
        let drop_jobs = |round: Option<Round>, ids: &[&str]| triage.jobs_to_drop(round, ids);
        let context = AttemptContext { solving: self.solving, memo, triage: Some(&drop_jobs) };
        let Results { attempts, withdrawn, imports: others, unproved_imports, choice, verdicts, .. } =
            &mut results;
        *choice = first_choice(decomposition, selection);
        let mut wanted: BTreeSet<ObligationIdx> = verdict::selected_vacuity(decomposition, selection)
            .into_iter()
            .map(|check_idx| decomposition.tree.vacuity[check_idx].obligation)
            .collect();
        loop {
            for (theorem_idx, chosen) in choice.iter().enumerate() {
                wanted.extend(verdict::selected_obligations(decomposition, selection, theorem_idx, chosen));
            }
            wanted.extend(untried_termination(decomposition, selection, &wanted, attempts));
            attempt(decomposition, &wanted, withdrawn, context, attempts, self.times)?;
            timed(&mut self.times.imported, || {
                imported::prove_imported_modules(self.front, decomposition, attempts, self.solving, others)
            })?;
            *unproved_imports = imported::unproved_theorems(&decomposition.program.module, others);
            *verdicts = verdict::compute_verdicts(
                decomposition,
                selection,
                attempts,
                &Evidence::new(),
                choice,
                unproved_imports,
            );
            if self.solving.stop.is_set() {
                break;
            }
            wanted = untried_helpers(decomposition, selection, attempts);
            wanted.extend(withdraw_failed(decomposition, attempts, withdrawn));
            if wanted.is_empty() {
                let blocked = if self.solving.stops_at_failure {
                    let theorems = decomposition.tree.theorems.iter().zip(&verdicts.theorems);
                    let blocked =
                        theorems.filter(|(_, it)| matches!(it.status, TheoremStatus::Blocked { .. }));
                    blocked.map(|(plan, _)| plan.name.clone()).collect()
                } else {
                    timed(&mut self.times.search, || triage.blocked_by_counterexample(verdicts))
                };
                if !next_choice(decomposition, selection, attempts, verdicts, &blocked, choice) {
                    break;
                }
            }
        }
        let state = triage.state.into_inner();
        *choice = best_choice(decomposition, selection, attempts, verdicts, choice.clone());
        self.times.solve = self.times.solve.saturating_sub(state.time);
        self.times.search += state.time;
        results.searches = state.searches;
        results.judge(decomposition, selection);
        Ok(results)
    }
}

/// Decides between solver rounds which queries get no larger budget.
struct Triage<'a> {
    refuter: Option<Refuter<'a>>,
    by_id: BTreeMap<&'a str, ObligationIdx>,
    state: RefCell<TriageState>,
}

#[derive(Default)]
struct TriageState {
    searches: Searches,
    /// The theorems that this decomposition cannot prove.
    hopeless: BTreeSet<String>,
    /// The time spent searching between solver rounds.
    time: Duration,
}

impl Triage<'_> {
    /// Searches for counterexamples to open queries. Returns the positions of the queries to drop.
    fn jobs_to_drop(&self, round: Option<Round>, ids: &[&str]) -> Vec<usize> {
        let Some(refuter) = &self.refuter else { return Vec::new() };
        let state = &mut *self.state.borrow_mut();
        let tree = &refuter.decomposition.tree;
        let all = &tree.obligations;
        let open: Vec<ObligationIdx> = ids.iter().map(|id| self.by_id[id]).collect();
        let is_hopeless =
            |hopeless: &BTreeSet<String>, idx: ObligationIdx| hopeless.contains(theorem_name(tree, idx));
        if let Some(round) = round {
            let effort = if round == Round::Cheap { SearchEffort::Brief } else { SearchEffort::Moderate };
            let mut searched = open.clone();
            searched.retain(|idx| !is_hopeless(&state.hopeless, *idx));
            timed(&mut state.time, || refuter.refute_suspects(&mut state.searches, &searched, effort));
            Self::mark_refuted(refuter, state);
        }
        let mut dropped = Vec::new();
        for (position, idx) in open.into_iter().enumerate() {
            if state.searches.is_refuted(&all[idx]) || is_hopeless(&state.hopeless, idx) {
                tracing::debug!(obligation = all[idx].id, "dropped after a counterexample");
                state.searches.skipped.insert(idx);
                dropped.push(position);
            }
        }
        dropped
    }

    /// Records as hopeless the theorems whose last alternative has a refuted obligation that no other can
    /// replace.
    fn mark_refuted(refuter: &Refuter<'_>, state: &mut TriageState) {
        let tree = &refuter.decomposition.tree;
        let is_decisive = |idx: ObligationIdx| {
            tree.obligations[idx].effort == Effort::Decisive
                && state.searches.is_refuted(&tree.obligations[idx])
        };
        for plan in tree.theorems.iter().filter(|_| !refuter.is_exhaustive) {
            if plan.alternatives.last().is_some_and(|last| last.all_obligations().any(is_decisive)) {
                state.hopeless.insert(plan.name.clone());
            }
        }
    }

    /// The theorems that are blocked by one with a counterexample, directly or not. They are proved as soon as
    /// that one is.
    fn blocked_by_counterexample(&self, verdicts: &Verdicts) -> BTreeSet<String> {
        let mut blocked = BTreeSet::new();
        let Some(refuter) = self.refuter.as_ref().filter(|it| !it.is_exhaustive) else { return blocked };
        let state = &mut *self.state.borrow_mut();
        let theorems = || refuter.decomposition.tree.theorems.iter().zip(&verdicts.theorems);
        let blockers_of = |verdict: &TheoremVerdict| match &verdict.status {
            TheoremStatus::Blocked { on } => on.clone(),
            TheoremStatus::Proved
            | TheoremStatus::Partial
            | TheoremStatus::Refuted(_)
            | TheoremStatus::NotProved(_)
            | TheoremStatus::NoProof
            | TheoremStatus::Assumed
            | TheoremStatus::Vacuous
            | TheoremStatus::NotSelected => Vec::new(),
        };
        let blockers: BTreeSet<String> = verdicts.theorems.iter().flat_map(blockers_of).collect();
        let unexplained =
            theorems().filter(|(it, _)| blockers.contains(&it.name) && !state.hopeless.contains(&it.name));
        let mut failed: Vec<ObligationIdx> =
            unexplained.flat_map(|(_, it)| it.needed.iter().copied()).collect();
        failed.retain(|idx| verdicts.obligations.get(idx).is_some_and(has_failed));
        if !failed.is_empty() {
            refuter.refute_suspects(&mut state.searches, &failed, SearchEffort::Brief);
            Self::mark_refuted(refuter, state);
        }
        for (plan, verdict) in theorems() {
            if blockers_of(verdict).iter().any(|name| state.hopeless.contains(name) || blocked.contains(name))
            {
                blocked.insert(plan.name.clone());
            }
        }
        blocked
    }
}
