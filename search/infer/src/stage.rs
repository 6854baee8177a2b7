//! One stage of inference: selects conjuncts in one clause language, and runs the prover on them.
//!
//! A *language* is the set of clauses within given size limits, and a *selection* is a set of clauses without a
//! known counterexample to induction. `claim` in names means a property to prove. The *support* of a property
//! is a set of clauses relative to which it is inductive; `Unsupported` means that none was found.

use std::collections::BTreeMap;

use anyhow::Result;
use engine::driver::Run;
use engine::model::assumptions::Strength;
use engine::wording::counted;
use eval::search::conjuncts;
use lang::typed::Expr;

use crate::candidate::Candidate;
use crate::choose::{Chooser, Unsupported};
use crate::counterexamples::{Claims, Goal, Path};
use crate::edit::{EditBuilder, InvariantForm, ModuleEdit};
use crate::justify::{induction_failure, justify_conjunct};
use crate::merge::{Merged, merge_candidates};
use crate::pool::CandidateId;
use crate::pretty::print_candidate;
use crate::proof::{Effort, ProofGaps, Prover, ProverCounterexample, used_conjuncts};
use crate::protocol::is_type_constraint;
use crate::result::{Conjunct, Falsified, InductionFailure, Invariant, PartialResult};
use crate::states::Explorer;
use crate::typing::TypeInvariant;
use crate::vocabulary::Vocabulary;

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

/// The state shared by all stages.
pub(crate) struct StageContext<'a> {
    pub(crate) prover: Prover<'a>,
    pub(crate) explorer: Explorer<'a>,
    pub(crate) report_progress: &'a (dyn Fn(&str) + Sync),
    pub(crate) vocabulary: &'a Vocabulary,
    pub(crate) typing: &'a TypeInvariant,
    /// The properties and the type invariant.
    pub(crate) claims: Claims<'a>,
    pub(crate) chooser: Chooser<'a>,
    /// The best unproved result so far.
    pub(crate) best: PartialResult,
    /// The number of selections that may still be given to the prover.
    pub(crate) n_proofs_left: usize,
    /// The prover's [waste](Prover::waste) before the first of them.
    pub(crate) first_waste: u64,
    pub(crate) has_tried_shortcuts: bool,
    pub(crate) deferred: Option<DeferredProof>,
}

/// A selection without a counterexample that was not proved with the small budget.
pub(crate) struct DeferredProof {
    conjuncts: Vec<Conjunct>,
    form: InvariantForm,
    /// The number of obligations that failed or were not attempted.
    n_open: usize,
}

/// The outcome of a stage.
#[derive(Debug)]
pub(crate) enum StageOutcome {
    /// The prover proved an invariant.
    Proved(Box<Invariant>),
    /// No invariant was found; a later stage may find one.
    NotFound,
    /// No other conjuncts would help: the proof is vacuous, or a property fails in the initial states.
    Hopeless,
}

/// The text of each conjunct, and the candidates that were merged into it.
pub(crate) struct PrintedConjuncts {
    pub(crate) texts: Vec<String>,
    pub(crate) groups: Vec<Vec<CandidateId>>,
}

impl PrintedConjuncts {
    fn conjuncts(&self) -> Vec<Conjunct> {
        self.texts.iter().map(|text| Conjunct { text: text.clone(), justification: None }).collect()
    }

    fn unproved_candidates(&self, gaps: &ProofGaps) -> Vec<CandidateId> {
        gaps.unproved_conjuncts.iter().flat_map(|at| &self.groups[*at]).copied().collect()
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

impl StageContext<'_> {
    /// Whether the budget allows another selection to be given to the prover.
    pub(crate) fn may_prove(&self) -> bool {
        let waste = self.prover.waste().saturating_sub(self.first_waste);
        self.n_proofs_left > 0 && self.explorer.options.budget.is_none_or(|budget| waste < budget.waste)
    }

    /// Whether the prover has asked for the search, and can ask again with bounds on the constants.
    fn may_narrow(&self) -> bool {
        let model = self.prover.front.model.as_ref().filter(|_| !self.prover.solving.is_strict);
        self.explorer.options.budget.is_some() && model.is_some_and(|it| it.strength < Strength::Bounds)
    }

    /// Searches for an invariant in the current clause language.
    pub(crate) fn run_stage(&mut self, is_last: bool) -> Result<StageOutcome> {
        let mut claims = ClaimHandling::OmitIfImplied;
        self.chooser.set_must_imply_claims(false);
        let (mut n_undecided, mut n_refuted) = (0, 0);
        while n_undecided < N_ATTEMPTS && (is_last || n_refuted < N_REFUTED) && self.may_prove() {
            let chosen = match self.chooser.choose() {
                Ok(chosen) => chosen,
                Err(_) if self.deferred.is_some() => match self.prove_deferred()? {
                    StageOutcome::NotFound => continue,
                    outcome @ (StageOutcome::Proved(_) | StageOutcome::Hopeless) => return Ok(outcome),
                },
                Err(_) if self.chooser.set_must_imply_claims(false) => continue,
                Err(unsupported) => {
                    self.record_unfinished(unsupported);
                    break;
                }
            };
            self.n_proofs_left -= 1;
            let printed = self.print_conjuncts(&chosen);
            let texts = &printed.texts;
            tracing::debug!("proving {texts:#?}");
            (self.report_progress)(&format!("proving with {}", counted(texts.len(), "conjunct")));
            let may_omit = claims != ClaimHandling::Include && !chosen.is_empty();
            let form = if may_omit && self.chooser.implies_claims() {
                InvariantForm::WithoutClaims
            } else {
                InvariantForm::WithClaims
            };
            let gaps = match self.prove_conjuncts(texts, form, Effort::Brief)? {
                Ok((change, run)) => return Ok(self.finish(&printed, change, run)),
                Err(gaps) => gaps,
            };
            self.record_unproved(&printed, &gaps);
            if gaps.is_vacuous() {
                return Ok(StageOutcome::Hopeless);
            }
            if self.explorer.stop.is_set() {
                break;
            }
            if self.has_new_counterexample(&chosen, &gaps) {
                n_refuted += 1;
                continue;
            }
            if gaps.has_open_initiation() && self.may_narrow() {
                self.best.needs_assumptions = true;
                return Ok(StageOutcome::Hopeless);
            }
            n_undecided += 1;
            let mut failed = printed.unproved_candidates(&gaps);
            let goals = self.chooser.claims().into_iter().map(Goal::Claim);
            let supports: Vec<CandidateId> = goals.flat_map(|claim| self.chooser.support_of(claim)).collect();
            let is_close = gaps.open.len() <= MAX_OPEN_FOR_FULL_EFFORT;
            if let Some(word) = self.chooser.pool.inductive_word(&chosen) {
                if is_close {
                    self.defer(&printed, form, gaps.open.len() + gaps.n_skipped);
                }
                self.chooser.pool.ban_word(word);
                continue;
            }
            let may_add_claims =
                form == InvariantForm::WithoutClaims && claims == ClaimHandling::OmitIfImplied;
            // The proof of a computed fact exceeds the smaller budgets, with or without the properties.
            let has_rounds = chosen.iter().any(|id| self.chooser.pool.is_computed_fact(*id));
            if is_close && (!may_add_claims || failed.is_empty() || has_rounds) {
                let effort = if has_rounds { Effort::Brief } else { Effort::Full };
                if let Some(outcome) = self.prove_with_shortcuts(form, effort)? {
                    return Ok(outcome);
                }
                tracing::debug!("proving with the larger budget");
                let effort = if has_rounds { Effort::Unreduced } else { Effort::Full };
                match self.prove_conjuncts(texts, form, effort)? {
                    Ok((change, run)) => return Ok(self.finish(&printed, change, run)),
                    Err(gaps) if self.has_new_counterexample(&chosen, &gaps) => continue,
                    Err(gaps) => failed = printed.unproved_candidates(&gaps),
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
                self.chooser.set_must_imply_claims(true);
                claims = ClaimHandling::MustBeImplied;
                continue;
            }
            if failed.is_empty() {
                let Some(costliest) =
                    supports.into_iter().max_by_key(|id| self.chooser.pool.candidate(*id).cost)
                else {
                    break;
                };
                failed.push(costliest);
            }
            for id in failed {
                self.chooser.pool.ban(id);
            }
        }
        self.prove_deferred()
    }

    /// Proves the properties with nothing but the inferred types, if there are any.
    pub(crate) fn prove_with_types(&self) -> Result<Option<Box<Invariant>>> {
        if self.typing.added.is_empty() {
            return Ok(None);
        }
        let proof = self.prove_conjuncts(&[], InvariantForm::WithClaims, Effort::Full)?.ok();
        Ok(proof.map(|(change, run)| Box::new(Invariant { conjuncts: Vec::new(), change, run })))
    }

    /// Keeps a selection for the larger budget, unless one with fewer open obligations is waiting.
    fn defer(&mut self, printed: &PrintedConjuncts, form: InvariantForm, n_open: usize) {
        if self.deferred.is_none() {
            self.chooser.pool.pause_after(Some(MAX_DETOUR));
        }
        if self.deferred.as_ref().is_none_or(|waiting| n_open < waiting.n_open) {
            self.deferred = Some(DeferredProof { conjuncts: self.justify(printed), form, n_open });
        }
    }

    /// Gives the waiting selection the larger budget.
    fn prove_deferred(&mut self) -> Result<StageOutcome> {
        self.chooser.pool.pause_after(None);
        let Some(DeferredProof { conjuncts, form, .. }) = self.deferred.take() else {
            return Ok(StageOutcome::NotFound);
        };
        let texts: Vec<String> = conjuncts.iter().map(|conjunct| conjunct.text.clone()).collect();
        tracing::debug!("proving {texts:#?} with the larger budget");
        Ok(match self.prove_conjuncts(&texts, form, Effort::Full)? {
            Ok((change, run)) => StageOutcome::Proved(Box::new(Invariant { conjuncts, change, run })),
            Err(gaps) if gaps.is_vacuous() => StageOutcome::Hopeless,
            Err(_) => StageOutcome::NotFound,
        })
    }

    /// Tries the proof once more with [shortcuts](Chooser::add_shortcuts), and keeps those that it uses.
    fn prove_with_shortcuts(&mut self, form: InvariantForm, effort: Effort) -> Result<Option<StageOutcome>> {
        if std::mem::replace(&mut self.has_tried_shortcuts, true) {
            return Ok(None);
        }
        let mut outcome = None;
        if let Some(Ok(chosen)) = self.chooser.add_shortcuts().then(|| self.chooser.choose()) {
            let texts: Vec<String> = chosen.iter().map(|id| self.chooser.pool.text(*id)).collect();
            tracing::debug!("proving {texts:#?}");
            if let Ok((change, run)) = self.prove_conjuncts(&texts, form, effort)? {
                let used: Vec<CandidateId> =
                    used_conjuncts(&run, &change).into_iter().map(|at| chosen[at]).collect();
                self.chooser.retain_shortcuts(&used);
                let printed = self.print_conjuncts(&self.chooser.proof_graph().0);
                let pruned = self.prove_conjuncts(&printed.texts, form, Effort::Full)?;
                outcome = Some(if let Ok((change, run)) = pruned {
                    self.finish(&printed, change, run)
                } else {
                    let groups = chosen.into_iter().map(|id| vec![id]).collect();
                    self.finish(&PrintedConjuncts { texts, groups }, change, run)
                });
            }
        }
        self.chooser.retain_shortcuts(&[]);
        Ok(outcome)
    }

    /// Whether the prover's counterexamples, or more states, show that the selection is not an inductive
    /// invariant.
    pub(crate) fn has_new_counterexample(&mut self, chosen: &[CandidateId], gaps: &ProofGaps) -> bool {
        tracing::debug!("not proved: {:?}", gaps.open);
        let is_falsified = |chooser: &Chooser<'_>| chosen.iter().any(|id| !chooser.pool.alive().contains(id));
        let chooser = &mut self.chooser;
        chooser.pool.grow_once();
        let mut is_found = is_falsified(chooser);
        let mut without_initial_state = Vec::new();
        for ProverCounterexample { states, is_initial } in
            self.prover.counterexamples(gaps, self.explorer.module)
        {
            let Some((before, instance)) = states.before.zip(chooser.pool.adopt_instance(&states.instance))
            else {
                continue;
            };
            if is_initial {
                chooser.pool.presume_reachable(instance, before);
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

    /// Records a counterexample to induction, to report if no invariant is found.
    pub(crate) fn record_induction_failure(&mut self, path: Path) {
        let (falsified, variables) = (self.describe(path.falsified), self.chooser.relevant_variables(&path));
        if let Some(failure) = induction_failure(self.explorer, &self.chooser, path, falsified) {
            self.best.induction_failure = Some(InductionFailure { variables, ..failure });
        }
    }

    /// Names a goal in a report.
    fn describe(&self, goal: Goal) -> Falsified {
        match goal {
            Goal::Claim(claim) => Falsified::Claim(self.claim_text(claim)),
            Goal::Defined => Falsified::Definedness,
            Goal::Candidate(id) => Falsified::Claim(self.chooser.pool.text(id)),
        }
    }

    /// Records these conjuncts as the best result if they leave fewer obligations unproved than any earlier
    /// attempt.
    fn record_unproved(&mut self, printed: &PrintedConjuncts, gaps: &ProofGaps) {
        let is_first = self.best.open.is_empty();
        if is_first || !self.explorer.stop.is_set() && gaps.open.len() < self.best.open.len() {
            self.best.candidates = printed.conjuncts();
            self.best.open.clone_from(&gaps.open);
            self.best.dead_actions.clone_from(&gaps.dead_actions);
            self.best.unpreserved.clear();
            self.best.unsupported = None;
        }
    }

    /// Records the open counterexample, and the incomplete selection as the best result unless an earlier
    /// selection reached the prover.
    fn record_unfinished(&mut self, unsupported: Unsupported) {
        if let Some(path) = self.chooser.open_counterexample() {
            self.record_induction_failure(path);
        }
        if !self.best.open.is_empty() {
            return;
        }
        if let Unsupported::Claim(claim) = unsupported {
            self.best.unsupported = Some(self.claim_text(claim));
        }
        let (chosen, mut open) = self.chooser.proof_graph();
        open.retain(|goal| self.chooser.is_open(*goal));
        if !chosen.is_empty() {
            let printed = self.print_conjuncts(&chosen);
            let is_open =
                |at: &usize| printed.groups[*at].iter().any(|id| open.contains(&Goal::Candidate(*id)));
            self.best.candidates = printed.conjuncts();
            self.best.unpreserved = (0..printed.groups.len()).filter(is_open).collect();
        }
    }

    /// The name or text of a property. For a step property, that of its refinement.
    pub(crate) fn claim_text(&self, claim: usize) -> String {
        let Explorer { module, protocol, .. } = self.explorer;
        match claim.checked_sub(self.claims.of_states.len()) {
            None if claim < protocol.claims.len() => protocol.claim_text(module, claim),
            None => self.claims.of_states[claim].name.clone(),
            Some(step_claim) => protocol.step_claims[step_claim].0.clone(),
        }
    }

    /// Merges candidates into as few conjuncts as possible, and prints them.
    pub(crate) fn print_conjuncts(&self, chosen: &[CandidateId]) -> PrintedConjuncts {
        let module = self.explorer.module;
        let selection: Vec<&Candidate> = chosen.iter().map(|id| self.chooser.pool.candidate(*id)).collect();
        let one = |selection: Merged| {
            (
                print_candidate(module, self.vocabulary, &selection.candidate),
                selection.sources.iter().map(|at| chosen[*at]).collect(),
            )
        };
        let (texts, groups) = merge_candidates(module, &selection).into_iter().map(one).unzip();
        PrintedConjuncts { texts, groups }
    }

    /// Builds the successful outcome.
    fn finish(&mut self, printed: &PrintedConjuncts, change: ModuleEdit, run: Run) -> StageOutcome {
        StageOutcome::Proved(Box::new(Invariant { conjuncts: self.justify(printed), change, run }))
    }

    /// The conjuncts of the current selection, each with a counterexample that only it excludes.
    fn justify(&mut self, PrintedConjuncts { texts, groups }: &PrintedConjuncts) -> Vec<Conjunct> {
        let goals =
            self.chooser.proof_graph().1.into_iter().filter(|goal| !matches!(goal, Goal::Candidate(_)));
        let names: BTreeMap<Goal, Falsified> = goals.map(|goal| (goal, self.describe(goal))).collect();
        let describe = |goal| names[&goal].clone();
        let with_reason = |(position, text)| Conjunct {
            text,
            justification: justify_conjunct(self.explorer, &mut self.chooser, groups, position, &describe),
        };
        texts.iter().cloned().enumerate().map(with_reason).collect()
    }

    /// Runs the prover on the module with these conjuncts, importing standard modules if they are needed.
    pub(crate) fn prove_conjuncts(
        &self,
        texts: &[String],
        form: InvariantForm,
        effort: Effort,
    ) -> Result<Result<(ModuleEdit, Run), ProofGaps>> {
        let Explorer { module, protocol, .. } = self.explorer;
        let added = if form == InvariantForm::Lemmas { &[] } else { &self.typing.texts[..] };
        let is_typing = |written: &Expr| {
            conjuncts(module, "claim", written).iter().all(|part| is_type_constraint(&part.formula))
        };
        let is_typing: Vec<bool> = protocol.written.iter().map(is_typing).collect();
        let builder = EditBuilder {
            front: self.prover.front,
            module,
            protocol,
            typing: added,
            sum_name: &self.vocabulary.sum_name,
            is_typing: &is_typing,
            is_appended: self.explorer.options.budget.is_some(),
        };
        let with = |modules: &[&'static str]| {
            let change = builder.build(texts, form, modules);
            Ok(self.prover.prove_edited(&change, effort)?.map(|run| (change, run)))
        };
        match with(&[])? {
            Err(gaps) if !gaps.missing_modules().is_empty() => with(&gaps.missing_modules()),
            result => Ok(result),
        }
    }
}
