//! One stage: what the claims need in one language, and what the prover says to that.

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

/// How many sets of conjuncts are put to the prover.
const N_ATTEMPTS: usize = 10;
/// How many states are looked at once the prover has doubts.
const STATES_IN_DOUBT: usize = 800;

/// What all stages work with.
pub(crate) struct Bench<'a> {
    pub(crate) prover: Prover<'a>,
    pub(crate) explorer: Explorer<'a>,
    pub(crate) tell: &'a (dyn Fn(&str) + Sync),
    pub(crate) vocabulary: &'a Vocabulary,
    pub(crate) typing: &'a Typing,
    /// What is claimed, and where variables lie.
    pub(crate) claims: &'a [Expr],
    pub(crate) worlds: &'a Worlds,
    /// Makes the circuit of a step, unless that is too large.
    pub(crate) circuit: &'a dyn Fn(WorldId) -> Option<(WorldId, OneStep<'a>)>,
    pub(crate) chooser: Chooser<'a>,
    /// The best that is not proved.
    pub(crate) best: Partial,
}

/// How a stage ends.
#[derive(Debug)]
pub(crate) enum Ending {
    /// With a proof.
    Proved(Box<Invariant>),
    /// With nothing; others may say more.
    Nothing,
    /// All is proved, but something that the module says can never happen, so that it does not count.
    Hollow,
}

/// Conjuncts, and the candidates that each stands for.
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
    /// Looks for an invariant in the language that is spoken.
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
            // Claims that follow anyway are in the way of the solver.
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
            // The prover may do better with something else that says as much.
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

    /// Whether more states, or the steps of another instance, show that the prover was right not to prove something.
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

    /// Keeps a step that shows why the claims need more, in case that nothing is found.
    pub(crate) fn note_breach(&mut self) {
        self.best.breach = self.chooser.claims().enumerate().find_map(|(at, goal)| {
            let broken = Broken::Claim(self.claim_text(at));
            breach(&mut self.chooser, (goal, broken), &[], (self.explorer.steps, self.worlds))
        });
    }

    /// Keeps candidates that the prover has seen, if less is open of them than of any before.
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

    /// Keeps what the claims rest on so far, unless something was inductive before.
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

    /// What a claim is called, or what a step has to be a step of.
    fn claim_text(&self, claim: usize) -> String {
        let Explorer { module, protocol, .. } = self.explorer;
        match self.claims.get(claim) {
            Some(_) if claim < protocol.claims.len() => protocol.claim_text(module, claim),
            Some(claim) => print(module, claim),
            None => protocol.refined[claim - self.claims.len()].0.clone(),
        }
    }

    /// Candidates in as few conjuncts as can be.
    fn worded(&self, chosen: &[CandidateId]) -> Worded {
        let module = self.explorer.module;
        let own: Vec<&Candidate> = chosen.iter().map(|id| self.chooser.pool.candidate(*id)).collect();
        let one = |own: Merged| {
            (wording(module, self.vocabulary, &own.candidate), own.of.iter().map(|at| chosen[*at]).collect())
        };
        let (texts, groups) = merged(module, &own).into_iter().map(one).unzip();
        Worded { texts, groups }
    }

    /// What was proved, with the reason for each conjunct.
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

    /// Puts conjuncts to the prover.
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
