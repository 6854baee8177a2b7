//! One stage of inference: selects conjuncts in one clause language, and submits them to the judge.
//!
//! A *language* is the set of clauses within given size limits, and a *selection* is a set of clauses without a
//! known counterexample to induction. `claim` in names means a property to prove. The *support* of a property
//! is a set of clauses relative to which it is inductive; `Unsupported` means that none was found.

use anyhow::Result;

use crate::candidate::Candidate;
use crate::choose::{Chooser, Unsupported};
use crate::counterexamples::Goal;
use crate::judge::{Effort, Formula, Gaps, InvariantForm, Judge, Proposal, ProverCounterexample};
use crate::merge::{Merged, merge_candidates};
use crate::pool::CandidateId;
use crate::pretty::readable_formula;
use crate::session::{STAGES, Session};

/// A stage ends after this many selections that are neither proved nor refuted.
const N_ATTEMPTS: usize = 10;
/// A stage other than the last ends after the prover has refuted this many selections. Its language probably lacks
/// the clause that excludes their common cause.
const N_REFUTED: usize = 10;
/// A proof attempt that leaves more obligations open is not repeated with a larger budget.
const MAX_OPEN_FOR_FULL_EFFORT: usize = 4;
/// The number of counterexamples that the search for another selection may take, before an unproved one gets the
/// larger budget. A selection whose proof needs a separate induction would use all of it in vain.
const MAX_DETOUR: usize = 15;
/// The number of mutated states to sample after an unsuccessful proof attempt.
const MUTANTS_AFTER_FAILED_PROOF: usize = 6_000;

/// A stage, which a later search for the same theorem may continue.
#[derive(Debug, Default)]
pub(crate) struct Stage {
    /// The position of its language.
    pub(crate) index: usize,
    /// The candidates that the judge has failed to prove.
    unproved: Vec<CandidateId>,
}

impl Stage {
    /// The stage with the next language, if there is one.
    pub(crate) fn next(&self) -> Option<Self> {
        (self.index + 1 < STAGES.len()).then(|| Self { index: self.index + 1, unproved: Vec::new() })
    }
}

/// The state that the stages of one search share.
pub(crate) struct StageContext<'s, 'a> {
    pub(crate) session: &'s mut Session<'a>,
    pub(crate) judge: &'s mut dyn Judge,
    has_tried_shortcuts: bool,
    deferred: Option<DeferredProof>,
}

/// A selection without a counterexample that was not proved with the small budget.
struct DeferredProof {
    selection: Selection,

    form: InvariantForm,
    /// The number of obligations that failed or were not attempted.
    n_open: usize,
}

/// The outcome of a stage.
#[derive(Debug)]
pub(crate) enum StageOutcome {
    /// The judge has proved an invariant.
    Proved,
    /// No invariant was found; a later stage may find one.
    NotFound,
    /// No other conjuncts would help: a property fails in the initial states.
    Hopeless,
}

/// The unproved conjuncts of a selection, and the candidates that were merged into each.
#[derive(Clone)]
pub(crate) struct Selection {
    pub(crate) formulas: Vec<Formula>,
    pub(crate) groups: Vec<Vec<CandidateId>>,
}

impl Selection {
    fn unproved_candidates(&self, gaps: &Gaps) -> Vec<CandidateId> {
        gaps.conjuncts.iter().flat_map(|at| &self.groups[*at]).copied().collect()
    }
}

/// Whether the properties are part of the invariant that a stage gives to the prover. A stage goes through these
/// in order, as proofs fail.
#[derive(Clone, Copy, PartialEq, Eq)]
enum ClaimHandling {
    /// Properties that the conjuncts imply only slow the solver down.
    OmitIfImplied,
    /// The instance of the circuit may be too small to show that the conjuncts rely on the properties.
    Include,
    /// Only the properties were not proved, so the conjuncts must imply them on their own.
    MustBeImplied,
}

impl<'s, 'a> StageContext<'s, 'a> {
    pub(crate) fn new(session: &'s mut Session<'a>, judge: &'s mut dyn Judge) -> Self {
        Self { session, judge, has_tried_shortcuts: false, deferred: None }
    }

    /// Searches for an invariant in the clause language of a stage.
    pub(crate) fn run_stage(&mut self, stage: &mut Stage) -> Result<StageOutcome> {
        tracing::debug!(stage = stage.index, "inference");
        self.session.chooser.pool.set_language(self.session.explorer.options.language(stage.index));
        for id in &stage.unproved {
            self.session.chooser.pool.ban(*id);
        }

        let mut claims = ClaimHandling::OmitIfImplied;
        self.session.chooser.set_must_imply_claims(false);
        let (mut n_undecided, mut n_refuted) = (0, 0);
        while n_undecided < N_ATTEMPTS && (stage.next().is_none() || n_refuted < N_REFUTED) {
            let chosen = match self.session.chooser.choose() {
                Ok(chosen) => chosen,
                Err(_) if self.deferred.is_some() => match self.prove_deferred()? {
                    StageOutcome::NotFound => continue,
                    outcome @ (StageOutcome::Proved | StageOutcome::Hopeless) => return Ok(outcome),
                },
                Err(_) if self.session.chooser.set_must_imply_claims(false) => continue,
                Err(unsupported) => {
                    self.session.unsupported =
                        if let Unsupported::Claim(claim) = unsupported { Some(claim) } else { None };
                    break;
                }
            };
            let selection = self.session.selection(&chosen);
            let may_omit = claims != ClaimHandling::Include && !chosen.is_empty();
            let form = if may_omit && self.session.chooser.implies_claims() {
                InvariantForm::WithoutClaims
            } else {
                InvariantForm::WithClaims
            };
            let Some(mut gaps) = self.prove(&selection, form, Effort::Brief)? else {
                return Ok(StageOutcome::Proved);
            };
            if self.session.explorer.stop.is_set() {
                break;
            }
            if self.has_new_counterexample(&chosen, &gaps) {
                n_refuted += 1;
                continue;
            }
            if gaps.is_hopeless {
                return Ok(StageOutcome::Hopeless);
            }
            n_undecided += 1;
            let mut failed = selection.unproved_candidates(&gaps);
            let goals = self.session.chooser.claims().into_iter().map(Goal::Claim);
            let mut supports: Vec<CandidateId> =
                goals.flat_map(|claim| self.session.chooser.support_of(claim)).collect();
            supports.retain(|id| !self.session.chooser.is_proved(Goal::Candidate(*id)));
            let is_close = gaps.open.len() <= MAX_OPEN_FOR_FULL_EFFORT;
            if let Some(word) = self.session.chooser.pool.inductive_word(&chosen) {
                if is_close {
                    self.defer(&selection, form, gaps.open.len() + gaps.n_skipped);
                }
                self.session.chooser.pool.ban_word(word);
                continue;
            }
            // A hard property that only helps is left to its own search, before it takes the larger budget.
            let failed_claims = self.failed_claims(form, &gaps);
            if self.session.chooser.give_up_helpers(&failed_claims) {
                continue;
            }

            let may_add_claims =
                form == InvariantForm::WithoutClaims && claims == ClaimHandling::OmitIfImplied;
            // The proof of a computed fact exceeds the smaller budgets, with or without the properties.
            let has_rounds = chosen.iter().any(|id| self.session.chooser.pool.is_computed_fact(*id));
            if is_close && (!may_add_claims || failed.is_empty() || has_rounds) {
                let effort = if has_rounds { Effort::Brief } else { Effort::Full };
                if let Some(outcome) = self.prove_with_shortcuts(form, effort)? {
                    return Ok(outcome);
                }
                tracing::debug!("proving with the larger budget");
                let effort = if has_rounds { Effort::Unreduced } else { Effort::Full };
                match self.prove(&selection, form, effort)? {
                    None => return Ok(StageOutcome::Proved),
                    Some(gaps) if self.has_new_counterexample(&chosen, &gaps) => continue,
                    Some(gaps) if gaps.is_hopeless => return Ok(StageOutcome::Hopeless),
                    Some(still_open) => gaps = still_open,
                }
                failed = selection.unproved_candidates(&gaps);

                let suspects = self.suspect_claims(form, &gaps);
                if self.session.chooser.add_preconditions(&suspects) {
                    continue;
                }
            }
            if may_add_claims {
                claims = ClaimHandling::Include;
                continue;
            }
            if failed.is_empty()
                && form == InvariantForm::WithClaims
                && claims != ClaimHandling::MustBeImplied
            {
                self.session.chooser.set_must_imply_claims(true);
                claims = ClaimHandling::MustBeImplied;
                continue;
            }
            // No counterexample is known, so the selection stays open while others are tried.
            if !is_close {
                self.defer(&selection, form, gaps.open.len() + gaps.n_skipped);
            }
            if failed.is_empty() {
                let Some(costliest) =
                    supports.into_iter().max_by_key(|id| self.session.chooser.pool.candidate(*id).cost)
                else {
                    break;
                };
                failed.push(costliest);
            }
            for id in failed {
                self.session.chooser.pool.ban(id);
                stage.unproved.push(id);
            }
        }
        self.prove_deferred()
    }

    /// The properties that a proof has failed at.
    fn failed_claims(&self, form: InvariantForm, gaps: &Gaps) -> Vec<usize> {
        let stated = self.stated_claims(form);
        gaps.claims.iter().map(|position| stated[*position]).collect()
    }

    /// The failed properties, or all if the proof names neither a property nor a conjunct.
    fn suspect_claims(&self, form: InvariantForm, gaps: &Gaps) -> Vec<usize> {
        if gaps.claims.is_empty() && gaps.conjuncts.is_empty() {
            return self.session.chooser.claims();
        }
        self.failed_claims(form, gaps)
    }

    /// Keeps a selection for the larger budget, unless one with fewer open obligations is waiting.
    fn defer(&mut self, selection: &Selection, form: InvariantForm, n_open: usize) {
        if self.deferred.is_none() {
            self.session.chooser.pool.pause_after(Some(MAX_DETOUR));
        }
        if self.deferred.as_ref().is_none_or(|waiting| n_open < waiting.n_open) {
            self.deferred = Some(DeferredProof { selection: selection.clone(), form, n_open });
        }
    }

    /// Gives the waiting selection the larger budget.
    fn prove_deferred(&mut self) -> Result<StageOutcome> {
        self.session.chooser.pool.pause_after(None);
        let Some(DeferredProof { selection, form, .. }) = self.deferred.take() else {
            return Ok(StageOutcome::NotFound);
        };
        Ok(self
            .prove(&selection, form, Effort::Full)?
            .map_or(StageOutcome::Proved, |_| StageOutcome::NotFound))
    }

    /// Tries the proof once more with [shortcuts](Chooser::add_shortcuts).
    fn prove_with_shortcuts(&mut self, form: InvariantForm, effort: Effort) -> Result<Option<StageOutcome>> {
        if std::mem::replace(&mut self.has_tried_shortcuts, true) {
            return Ok(None);
        }
        let mut outcome = None;
        if let Some(Ok(chosen)) = self.session.chooser.add_shortcuts().then(|| self.session.chooser.choose())
        {
            let unproved =
                chosen.into_iter().filter(|id| !self.session.chooser.is_proved(Goal::Candidate(*id)));
            let unmerged = self
                .session
                .selection_of(unproved.map(|id| (self.session.chooser.pool.candidate(id).clone(), vec![id])));
            outcome = self.prove(&unmerged, form, effort)?.is_none().then_some(StageOutcome::Proved);
        }
        self.session.chooser.drop_shortcuts();
        Ok(outcome)
    }

    /// Whether the prover's counterexamples, or more states, show that the selection is not an inductive
    /// invariant.
    pub(crate) fn has_new_counterexample(&mut self, chosen: &[CandidateId], gaps: &Gaps) -> bool {
        tracing::debug!("not proved: {:?}", gaps.open);
        let is_falsified = |chooser: &Chooser<'_>| chosen.iter().any(|id| !chooser.pool.alive().contains(id));
        let chooser = &mut self.session.chooser;
        chooser.pool.grow_once();
        let mut is_found = is_falsified(chooser);
        let mut without_initial_state = Vec::new();
        for ProverCounterexample { states, is_initial } in self.judge.counterexamples() {
            let Some((before, instance)) = states.before.zip(chooser.pool.adopt_instance(&states.instance))
            else {
                continue;
            };
            if is_initial {
                chooser.pool.presume_reachable(instance, before, &chooser.claims());
            } else if chooser.pool.n_reached(instance) == 0 {
                without_initial_state.push((instance, before, states.after));
            } else {
                is_found |= chooser.examine(instance, &before, states.after.as_ref());
            }
            tracing::debug!(is_found, "counterexample of the prover");
        }
        // Constants that the initial predicate rules out come last: a clause about the constants alone excludes
        // such a counterexample, and the same failure then returns with other constants.
        is_found
            || is_falsified(chooser)
            || chooser.sample(MUTANTS_AFTER_FAILED_PROOF)
            || (without_initial_state.iter())
                .any(|(instance, before, after)| chooser.examine(*instance, before, after.as_ref()))
    }

    /// The unproved claims of states that are part of an invariant of this form.
    fn stated_claims(&self, form: InvariantForm) -> Vec<usize> {
        let Session { chooser, claims, .. } = &*self.session;
        let is_stated = |claim: &usize| match form {
            InvariantForm::WithClaims => true,
            InvariantForm::WithoutClaims => claims.is_type(*claim),
        };
        chooser
            .claims()
            .into_iter()
            .filter(|claim| *claim < claims.of_states.len())
            .filter(is_stated)
            .collect()
    }

    /// Submits a selection, and records the candidates that are proved.
    fn prove(&mut self, selection: &Selection, form: InvariantForm, effort: Effort) -> Result<Option<Gaps>> {
        let conjuncts = &selection.formulas;
        tracing::debug!(
            ?effort,
            ?form,
            "proving {:#?}",
            conjuncts.iter().map(|it| &it.text).collect::<Vec<_>>()
        );
        let claims: Vec<Formula> =
            self.stated_claims(form).into_iter().map(|it| self.session.claim(it)).collect();
        let gaps = self.judge.prove(&Proposal { claims: &claims, conjuncts }, effort)?;

        self.session.last_rejected = gaps.as_ref().map(|it| (selection.clone(), it.open.clone()));
        if gaps.as_ref().is_none_or(|it| it.is_invariant_proved) {
            let claims = self.stated_claims(form).into_iter().map(Goal::Claim);
            let candidates = selection.groups.iter().flatten().copied().map(Goal::Candidate);
            self.session.chooser.mark_proved(claims.chain(candidates));
        }
        Ok(gaps)
    }
}

impl Session<'_> {
    /// Merges the unproved candidates into as few conjuncts as possible.
    pub(crate) fn selection(&self, chosen: &[CandidateId]) -> Selection {
        let chooser = &self.chooser;
        let unproved: Vec<CandidateId> =
            chosen.iter().copied().filter(|id| !chooser.is_proved(Goal::Candidate(*id))).collect();
        let candidates: Vec<&Candidate> = unproved.iter().map(|id| chooser.pool.candidate(*id)).collect();

        let merged = merge_candidates(self.explorer.module, &candidates).into_iter();
        self.selection_of(merged.map(|Merged { candidate, sources }| {
            (candidate, sources.iter().map(|at| unproved[*at]).collect())
        }))
    }

    fn selection_of(&self, conjuncts: impl Iterator<Item = (Candidate, Vec<CandidateId>)>) -> Selection {
        let Session { explorer, vocabulary, .. } = self;
        let readable =
            |(candidate, group)| (readable_formula(explorer.module, vocabulary, &candidate), group);
        let (formulas, groups) = conjuncts.map(readable).unzip();
        Selection { formulas, groups }
    }
}
