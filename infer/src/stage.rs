//! One stage of inference: selects conjuncts in one clause language, and runs the prover on them.

use anyhow::Result;
use engine::driver::Run;
use engine::words::counted;
use eval::search::conjuncts;
use lang::print_typed::expr as print;
use lang::typed::Expr;
use refute::OneStep;

use crate::answer::{Broken, Conjunct, Invariant, Partial};
use crate::candidate::Candidate;
use crate::choose::{Chooser, Goal, Unsupported};
use crate::examples::{breach, need};
use crate::merge::{Merged, merged};
use crate::pool::CandidateId;
use crate::proof::{Effort, Missing, Prover};
use crate::protocol::is_place;
use crate::states::{Explorer, WorldId, Worlds};
use crate::text::{Change, Form, Material};
use crate::typing::Typing;
use crate::vocabulary::Vocabulary;
use crate::wording::wording;

/// The maximum number of sets of conjuncts that a stage submits to the prover.
const N_ATTEMPTS: usize = 10;
/// The number of states to sample after an unsuccessful proof attempt.
const STATES_IN_DOUBT: usize = 800;

/// The state shared by all stages.
pub(crate) struct Bench<'a> {
    pub(crate) prover: Prover<'a>,
    pub(crate) explorer: Explorer<'a>,
    pub(crate) tell: &'a (dyn Fn(&str) + Sync),
    pub(crate) vocabulary: &'a Vocabulary,
    pub(crate) typing: &'a Typing,
    /// The properties and the type invariant.
    pub(crate) claims: &'a [Expr],
    pub(crate) worlds: &'a Worlds,
    /// Builds the one-step circuit of an instance, unless it is too large.
    pub(crate) circuit: &'a dyn Fn(WorldId) -> Option<(WorldId, OneStep<'a>)>,
    pub(crate) chooser: Chooser<'a>,
    /// The best unproved result so far.
    pub(crate) best: Partial,
}

/// The outcome of a stage.
#[derive(Debug)]
pub(crate) enum Ending {
    /// The prover proved an invariant.
    Proved(Box<Invariant>),
    /// No invariant was found; a later stage may find one.
    Nothing,
    /// Everything is proved, but vacuously: an action is never enabled, or a premise is contradictory.
    Hollow,
}

/// The text of each conjunct, and the candidates that were merged into it.
struct Worded {
    texts: Vec<String>,
    groups: Vec<Vec<CandidateId>>,
}

impl Worded {
    fn conjuncts(&self) -> Vec<Conjunct> {
        self.texts.iter().map(|text| Conjunct { text: text.clone(), need: None }).collect()
    }

    fn failed(&self, missing: &Missing) -> Vec<CandidateId> {
        missing.failed.iter().flat_map(|at| &self.groups[*at]).copied().collect()
    }
}

impl Bench<'_> {
    /// Searches for an invariant in the current clause language.
    pub(crate) fn stage(&mut self) -> Result<Ending> {
        let mut may_imply = true;
        self.chooser.imply(false);
        for _ in 0..N_ATTEMPTS {
            let chosen = match self.chooser.choose() {
                Ok(chosen) => chosen,
                Err(_) if self.chooser.imply(false) => continue,
                Err(unsupported) => {
                    self.note_unfinished(unsupported);
                    break;
                }
            };
            let worded = self.worded(&chosen);
            let texts = &worded.texts;
            (self.tell)(&format!("proving with {}", counted(texts.len(), "conjunct")));
            // Properties that the conjuncts imply only slow the solver down if they are part of the
            // invariant.
            let form = if !chosen.is_empty() && self.chooser.implies(&chosen) {
                Form::Apart
            } else {
                Form::Together
            };
            let missing = match self.proved(texts, form, Effort::Brief)? {
                Ok(proof) => return Ok(self.finished(worded, proof)),
                Err(missing) => missing,
            };
            self.note_unproved(&worded, &missing);
            if missing.is_hollow() {
                return Ok(Ending::Hollow);
            }
            if self.explorer.stop.is_set() {
                break;
            }
            if self.is_false_elsewhere(&chosen, &worded.failed(&missing)) {
                continue;
            }
            let missing = match self.proved(texts, form, Effort::Full)? {
                Ok(proof) => return Ok(self.finished(worded, proof)),
                Err(missing) => missing,
            };
            // The prover may succeed with a different formulation.
            let mut failed = worded.failed(&missing);
            if failed.is_empty() && form == Form::Together && std::mem::take(&mut may_imply) {
                self.chooser.imply(true);
                continue;
            }
            if failed.is_empty() {
                let used = self.chooser.claims().flat_map(|claim| self.chooser.rests_on(claim));
                let Some(costliest) = used.max_by_key(|id| self.chooser.pool.candidate(**id).cost) else {
                    break;
                };
                failed.push(*costliest);
            }
            for id in failed {
                self.chooser.pool.ban(id);
            }
        }
        Ok(Ending::Nothing)
    }

    /// Whether more states, or the circuit of another instance, show that the selection is not an inductive
    /// invariant.
    fn is_false_elsewhere(&mut self, chosen: &[CandidateId], failed: &[CandidateId]) -> bool {
        self.chooser.pool.grow_to(STATES_IN_DOUBT);
        if chosen.iter().any(|id| !self.chooser.pool.alive().contains(id)) {
            return true;
        }
        let mut goals: Vec<Goal> = failed.iter().copied().map(Goal::Candidate).collect();
        if goals.is_empty() {
            goals.extend(self.chooser.claims());
        }
        self.worlds.instances.ids().any(|world| {
            !self.chooser.asks(world)
                && (self.circuit)(world).is_some_and(|circuit| self.chooser.widen(circuit, &goals, chosen))
        })
    }

    /// Records a counterexample to induction for the properties, to report if no invariant is found.
    pub(crate) fn note_breach(&mut self) {
        self.best.breach = self.chooser.claims().enumerate().find_map(|(at, goal)| {
            let broken = Broken::Claim(self.claim_text(at));
            breach(&mut self.chooser, (goal, broken), &[], (self.explorer.steps, self.worlds))
        });
    }

    /// Records these conjuncts as the best result if they leave fewer obligations unproved than any earlier
    /// attempt.
    fn note_unproved(&mut self, worded: &Worded, missing: &Missing) {
        let is_first = self.best.open.is_empty();
        if is_first || !self.explorer.stop.is_set() && missing.open.len() < self.best.open.len() {
            self.best.candidates = worded.conjuncts();
            self.best.open.clone_from(&missing.open);
            self.best.dead.clone_from(&missing.dead);
            self.best.unkept.clear();
            self.best.unsupported = None;
        }
    }

    /// Records the incomplete selection as the best result, unless an earlier selection reached the prover.
    fn note_unfinished(&mut self, unsupported: Unsupported) {
        if !self.best.open.is_empty() {
            return;
        }
        if let Unsupported::Claim(claim) = unsupported {
            self.best.unsupported = Some(self.claim_text(claim));
        }
        let (chosen, open) = self.chooser.so_far();
        if !chosen.is_empty() {
            let worded = self.worded(&chosen);
            let is_open =
                |at: &usize| worded.groups[*at].iter().any(|id| open.contains(&Goal::Candidate(*id)));
            self.best.candidates = worded.conjuncts();
            self.best.unkept = (0..worded.groups.len()).filter(is_open).collect();
        }
    }

    /// The name or text of a property. For a step property, that of its refinement.
    fn claim_text(&self, claim: usize) -> String {
        let Explorer { module, protocol, .. } = self.explorer;
        match self.claims.get(claim) {
            Some(_) if claim < protocol.claims.len() => protocol.claim_text(module, claim),
            Some(claim) => print(module, claim),
            None => protocol.refined[claim - self.claims.len()].0.clone(),
        }
    }

    /// Merges candidates into as few conjuncts as possible, and prints them.
    fn worded(&self, chosen: &[CandidateId]) -> Worded {
        let module = self.explorer.module;
        let own: Vec<&Candidate> = chosen.iter().map(|id| self.chooser.pool.candidate(*id)).collect();
        let one = |own: Merged| {
            (wording(module, self.vocabulary, &own.candidate), own.of.iter().map(|at| chosen[*at]).collect())
        };
        let (texts, groups) = merged(module, &own).into_iter().map(one).unzip();
        Worded { texts, groups }
    }

    /// Builds the successful outcome, with a justification for each conjunct.
    fn finished(&mut self, Worded { texts, groups }: Worded, (change, run): (Change, Run)) -> Ending {
        let claims: Vec<String> = (0..self.chooser.claims().count()).map(|at| self.claim_text(at)).collect();
        let with_reason = |(position, text)| Conjunct {
            text,
            need: need(&mut self.chooser, (&groups, position), (self.explorer.steps, self.worlds), &|at| {
                claims[at].clone()
            }),
        };
        let conjuncts = texts.into_iter().enumerate().map(with_reason).collect();
        Ending::Proved(Box::new(Invariant { conjuncts, change, run }))
    }

    /// Runs the prover on the module with these conjuncts, importing standard modules if they are needed.
    fn proved(&self, texts: &[String], form: Form, effort: Effort) -> Result<Result<(Change, Run), Missing>> {
        let Explorer { module, protocol, .. } = self.explorer;
        let added: Vec<String> = self.typing.added.iter().map(|added| print(module, added)).collect();
        let is_typing =
            |written: &Expr| conjuncts(module, "claim", written).iter().all(|part| is_place(&part.formula));
        let is_typing: Vec<bool> = protocol.written.iter().map(is_typing).collect();
        let material =
            Material { front: self.prover.front, module, protocol, typing: &added, is_typing: &is_typing };
        let with = |modules: &[&str]| {
            let change = material.change(texts, form, modules);
            Ok(self.prover.with(&change, effort)?.map(|run| (change, run)))
        };
        match with(&[])? {
            Err(missing) if !missing.modules().is_empty() => with(&missing.modules()),
            said => Ok(said),
        }
    }
}
