//! One stage of inference: selects conjuncts in one clause language, and runs the prover on them.
//!
//! A *language* is the set of clauses within given size limits, and a *selection* is a set of clauses that is
//! inductive on small instances. A *circuit* is the SAT encoding of one step of a finite instance. `claim` in
//! names means a property to prove. The *support* of a property is a set of clauses relative to which it is
//! inductive; `Unsupported` means that none was found.

use anyhow::Result;
use engine::driver::Run;
use engine::wording::counted;
use eval::search::conjuncts;
use lang::print_typed::expr as print;
use lang::typed::Expr;
use refute::StepSolver;

use crate::candidate::Candidate;
use crate::choose::{Chooser, Goal, Unsupported};
use crate::edit::{EditBuilder, InvariantForm, ModuleEdit};
use crate::justify::{find_induction_failure, justify_conjunct};
use crate::merge::{Merged, merge_candidates};
use crate::pool::CandidateId;
use crate::pretty::print_candidate;
use crate::proof::{Effort, ProofGaps, Prover};
use crate::protocol::is_type_constraint;
use crate::result::{Conjunct, Falsified, Invariant, PartialResult};
use crate::states::{Explorer, InstanceId, InstanceSet};
use crate::typing::TypeInvariant;
use crate::vocabulary::Vocabulary;

/// The maximum number of sets of conjuncts that a stage submits to the prover.
const N_ATTEMPTS: usize = 10;
/// The number of states to sample after an unsuccessful proof attempt.
const STATES_AFTER_FAILED_PROOF: usize = 800;

/// The state shared by all stages.
pub(crate) struct StageContext<'a> {
    pub(crate) prover: Prover<'a>,
    pub(crate) explorer: Explorer<'a>,
    pub(crate) report_progress: &'a (dyn Fn(&str) + Sync),
    pub(crate) vocabulary: &'a Vocabulary,
    pub(crate) typing: &'a TypeInvariant,
    /// The properties and the type invariant.
    pub(crate) claims: &'a [Expr],
    pub(crate) instance_set: &'a InstanceSet,
    /// Builds the one-step circuit of an instance, unless it is too large.
    pub(crate) circuit: &'a dyn Fn(InstanceId) -> Option<(InstanceId, StepSolver<'a>)>,
    pub(crate) chooser: Chooser<'a>,
    /// The best unproved result so far.
    pub(crate) best: PartialResult,
    /// The number of selections that may still be given to the prover.
    pub(crate) n_proofs_left: usize,
}

/// The outcome of a stage.
#[derive(Debug)]
pub(crate) enum StageOutcome {
    /// The prover proved an invariant.
    Proved(Box<Invariant>),
    /// No invariant was found; a later stage may find one.
    NotFound,
    /// Everything is proved, but vacuously: an action is never enabled, or a premise is contradictory.
    Vacuous,
}

/// The text of each conjunct, and the candidates that were merged into it.
struct PrintedConjuncts {
    texts: Vec<String>,
    groups: Vec<Vec<CandidateId>>,
}

impl PrintedConjuncts {
    fn conjuncts(&self) -> Vec<Conjunct> {
        self.texts.iter().map(|text| Conjunct { text: text.clone(), justification: None }).collect()
    }

    fn unproved_candidates(&self, gaps: &ProofGaps) -> Vec<CandidateId> {
        gaps.unproved_conjuncts.iter().flat_map(|at| &self.groups[*at]).copied().collect()
    }
}

impl StageContext<'_> {
    /// Searches for an invariant in the current clause language.
    pub(crate) fn run_stage(&mut self) -> Result<StageOutcome> {
        let mut may_require_implication = true;
        self.chooser.set_must_imply_claims(false);
        for _ in 0..N_ATTEMPTS.min(self.n_proofs_left) {
            let chosen = match self.chooser.choose() {
                Ok(chosen) => chosen,
                Err(_) if self.chooser.set_must_imply_claims(false) => continue,
                Err(unsupported) => {
                    self.record_unfinished(unsupported);
                    break;
                }
            };
            self.n_proofs_left -= 1;
            let printed = self.print_conjuncts(&chosen);
            let texts = &printed.texts;
            (self.report_progress)(&format!("proving with {}", counted(texts.len(), "conjunct")));
            // Properties that the conjuncts imply only slow the solver down if they are part of the
            // invariant.
            let form = if !chosen.is_empty() && self.chooser.implies_claims(&chosen) {
                InvariantForm::WithoutClaims
            } else {
                InvariantForm::WithClaims
            };
            let gaps = match self.prove_conjuncts(texts, form, Effort::Brief)? {
                Ok((change, run)) => return Ok(self.finish(printed, change, run)),
                Err(gaps) => gaps,
            };
            self.record_unproved(&printed, &gaps);
            if gaps.is_vacuous() {
                return Ok(StageOutcome::Vacuous);
            }
            if self.explorer.stop.is_set() {
                break;
            }
            if self.has_new_counterexample(&chosen, &printed.unproved_candidates(&gaps)) {
                continue;
            }
            let gaps = match self.prove_conjuncts(texts, form, Effort::Full)? {
                Ok((change, run)) => return Ok(self.finish(printed, change, run)),
                Err(gaps) => gaps,
            };
            // If only the properties are unproved, retry once with conjuncts that imply them on their own.
            let mut failed = printed.unproved_candidates(&gaps);
            if failed.is_empty()
                && form == InvariantForm::WithClaims
                && std::mem::take(&mut may_require_implication)
            {
                self.chooser.set_must_imply_claims(true);
                continue;
            }
            if failed.is_empty() {
                let used = self.chooser.claims().flat_map(|claim| self.chooser.support_of(claim));
                let Some(costliest) = used.max_by_key(|id| self.chooser.pool.candidate(**id).cost) else {
                    break;
                };
                failed.push(*costliest);
            }
            for id in failed {
                self.chooser.pool.ban(id);
            }
        }
        Ok(StageOutcome::NotFound)
    }

    /// Whether more states, or the circuit of another instance, show that the selection is not an inductive
    /// invariant.
    fn has_new_counterexample(&mut self, chosen: &[CandidateId], failed: &[CandidateId]) -> bool {
        self.chooser.pool.grow_to(STATES_AFTER_FAILED_PROOF);
        if chosen.iter().any(|id| !self.chooser.pool.alive().contains(id)) {
            return true;
        }
        let mut goals: Vec<Goal> = failed.iter().copied().map(Goal::Candidate).collect();
        if goals.is_empty() {
            goals.extend(self.chooser.claims());
        }
        self.instance_set.instances.ids().any(|instance_id| {
            !self.chooser.has_circuit(instance_id)
                && (self.circuit)(instance_id)
                    .is_some_and(|circuit| self.chooser.add_circuit_if_needed(circuit, &goals, chosen))
        })
    }

    /// Records a counterexample to induction for the properties, to report if no invariant is found.
    pub(crate) fn record_induction_failure(&mut self) {
        self.best.induction_failure = self.chooser.claims().enumerate().find_map(|(at, goal)| {
            let falsified = Falsified::Claim(self.claim_text(at));
            find_induction_failure(
                &mut self.chooser,
                goal,
                falsified,
                &[],
                self.explorer.steps,
                self.instance_set,
            )
        });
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

    /// Records the incomplete selection as the best result, unless an earlier selection reached the prover.
    fn record_unfinished(&mut self, unsupported: Unsupported) {
        if !self.best.open.is_empty() {
            return;
        }
        if let Unsupported::Claim(claim) = unsupported {
            self.best.unsupported = Some(self.claim_text(claim));
        }
        let (chosen, open) = self.chooser.dependencies();
        if !chosen.is_empty() {
            let printed = self.print_conjuncts(&chosen);
            let is_open =
                |at: &usize| printed.groups[*at].iter().any(|id| open.contains(&Goal::Candidate(*id)));
            self.best.candidates = printed.conjuncts();
            self.best.unpreserved = (0..printed.groups.len()).filter(is_open).collect();
        }
    }

    /// The name or text of a property. For a step property, that of its refinement.
    fn claim_text(&self, claim: usize) -> String {
        let Explorer { module, protocol, .. } = self.explorer;
        match self.claims.get(claim) {
            Some(_) if claim < protocol.claims.len() => protocol.claim_text(module, claim),
            Some(claim) => print(module, claim),
            None => protocol.step_claims[claim - self.claims.len()].0.clone(),
        }
    }

    /// Merges candidates into as few conjuncts as possible, and prints them.
    fn print_conjuncts(&self, chosen: &[CandidateId]) -> PrintedConjuncts {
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

    /// Builds the successful outcome, with a justification for each conjunct.
    fn finish(
        &mut self,
        PrintedConjuncts { texts, groups }: PrintedConjuncts,
        change: ModuleEdit,
        run: Run,
    ) -> StageOutcome {
        let claims: Vec<String> = (0..self.chooser.claims().count()).map(|at| self.claim_text(at)).collect();
        let with_reason = |(position, text)| Conjunct {
            text,
            justification: justify_conjunct(
                &mut self.chooser,
                &groups,
                position,
                self.explorer.steps,
                self.instance_set,
                &|at| claims[at].clone(),
            ),
        };
        let conjuncts = texts.into_iter().enumerate().map(with_reason).collect();
        StageOutcome::Proved(Box::new(Invariant { conjuncts, change, run }))
    }

    /// Runs the prover on the module with these conjuncts, importing standard modules if they are needed.
    fn prove_conjuncts(
        &self,
        texts: &[String],
        form: InvariantForm,
        effort: Effort,
    ) -> Result<Result<(ModuleEdit, Run), ProofGaps>> {
        let Explorer { module, protocol, .. } = self.explorer;
        let added: Vec<String> = self.typing.added.iter().map(|added| print(module, added)).collect();
        let is_typing = |written: &Expr| {
            conjuncts(module, "claim", written).iter().all(|part| is_type_constraint(&part.formula))
        };
        let is_typing: Vec<bool> = protocol.written.iter().map(is_typing).collect();
        let builder = EditBuilder {
            front: self.prover.front,
            module,
            protocol,
            typing: &added,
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
