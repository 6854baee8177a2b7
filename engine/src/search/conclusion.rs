//! Ends a search: explains the failures, chooses the derivation to report for each goal, and has them judged.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;

use anyhow::Result;
use budget::Budget;
use infer::SearchEnd;
use lang::diag::{Code, Diagnostic};
use lang::typed::Module;
use solver::discharge::{POSTPONED, Round};
use vcgen::alpha::key;
use vcgen::decompose::{Decomposition, DerivationId, FOUND};
use vcgen::obligation::{ObligationIdx, VacuitySubject};

use super::Search;
use super::pool::{Assumptions, GoalId, Group, Inference, Origin, Status};
use super::stored::StoredProof;
use crate::attempt::{Attempt, Finding, Withdrawn};
use crate::conjuncts::Answer;
use crate::driver::RunLimit;
use crate::evidence::Evidence;
use crate::evidence::search::{SearchEffort, Searches};
use crate::imported::{self, ImportedModules};
use crate::model::assumptions::{Exclusion, Strength};
use crate::resources::StageTimes;
use crate::select::Selection;
use crate::verdict::{self, AlternativeChoices, Verdicts};
use crate::wording::{counted, listed};

/// The work of the larger searches that explain the failures of a plain TLC model, in percent of `--search`.
const EXPLANATION_PERCENT: u32 = 20;
/// The reason of an obligation that the time limit has cut off.
const OUT_OF_TIME: &str = "not tried with the full budget, because the run was out of time";

/// The start of the note that says why inference has stopped.
pub const INFERENCE: &str = "inference ";

/// The result of a search.
pub(crate) struct Conclusion {
    /// The module, with the assumptions and proof steps that the reported derivations have.
    pub(crate) module: Module,
    /// The strongest class of assumptions that they add.
    pub(crate) strength: Option<Strength>,
    pub(crate) decomposition: Decomposition,
    pub(crate) results: Results,
    /// The derivations of the proved theorems, for a later run.
    pub(crate) stored: StoredProof,
    /// For each theorem that is violated with other constants, what excludes those.
    pub(crate) exclusions: BTreeMap<usize, Exclusion>,
    /// The limit that has ended the search, if a goal is open.
    pub(crate) limit: Option<RunLimit>,
    /// For a run that only judges conjuncts, the answer for each theorem, by its fact.
    pub(crate) answers: BTreeMap<usize, Answer>,
    pub(crate) warnings: Vec<Diagnostic>,
    pub(crate) times: StageTimes,
}

/// The results for the obligations of the reported derivations.
#[derive(Default)]
pub(crate) struct Results {
    pub(crate) attempts: BTreeMap<ObligationIdx, Attempt>,
    pub(crate) withdrawn: Withdrawn,
    /// The proofs of imported modules.
    pub(crate) imports: ImportedModules,
    /// For each theorem, the alternative that is reported.
    choice: AlternativeChoices,
    searches: Searches,
    /// The search results for the obligations of the reported alternatives.
    pub(crate) evidence: Evidence,
    pub(crate) verdicts: Verdicts,
}

impl Results {
    /// Computes the verdicts from the attempts and the searches.
    pub(crate) fn judge(&mut self, decomposition: &Decomposition, selection: &Selection) {
        let unproved_imports = imported::unproved_theorems(&decomposition.program.module, &self.imports);
        let verdicts = |evidence: &Evidence| {
            verdict::compute_verdicts(
                decomposition,
                selection,
                &self.attempts,
                evidence,
                &self.choice,
                &unproved_imports,
            )
        };

        self.verdicts = verdicts(&Evidence::new());
        self.evidence = self.searches.evidence(decomposition, &self.verdicts);
        if !self.evidence.is_empty() {
            self.verdicts = verdicts(&self.evidence);
        }
    }
}

impl Search<'_, '_> {
    /// Tells the observer that a goal has a proof, unless its premises are contradictory.
    pub(super) fn announce_proof(&mut self, goal: GoalId) -> Result<()> {
        let is_whole = self.selection.is_everything()
            && self.pool.decomposition.program.module.facts[self.pool.goals[goal].fact].root;
        let Some(id) = self.pool.goals[goal].proof.filter(|_| is_whole) else { return Ok(()) };
        self.attempt_checks(&self.vacuity_checks(id).into_iter().collect())?;

        let checks = &self.pool.decomposition.tree.vacuity[self.pool.derivation(id).extent.vacuity.clone()];
        let mut initial = checks.iter().filter(|it| matches!(it.subject, VacuitySubject::Initial { .. }));
        let is_vacuous = initial.any(|check| self.pool.is_proved(check.obligation));
        if !is_vacuous && !self.is_contradictory(&self.assumptions.initial().clone())? && !self.stop.is_set()
        {
            (self.settings.on_proof)(self.pool.name(goal));
        }
        Ok(())
    }

    /// The derivation to report: the proof, or one that shows a violation, or what the goal waits for, or where
    /// it fails although the theorems before it are assumed.
    fn reported(&self, goal: GoalId) -> Option<DerivationId> {
        let known = &self.pool.goals[goal];
        let own = || {
            let is_allowed = |id: &DerivationId| {
                self.pool.derivation(*id).premises.assumptions.is_subset(&known.assumptions)
            };
            known.derivations.iter().copied().filter(is_allowed)
        };
        let tried = || own().filter(|id| self.pool.progress[id].round.is_some());
        let is_dependent = |id: &DerivationId| !self.pool.progress[id].is_independent;

        (known.proof)
            .or(known.violated.as_ref().map(|(id, _)| *id))
            .or(self.liveness.derivation(goal))
            .or_else(|| own().find(|id| self.pool.status(*id) == Status::Complete))
            .or_else(|| own().find(|id| self.pool.status(*id) == Status::Blocked))
            .or_else(|| tried().rfind(|id| self.is_plain_model || is_dependent(id)))
            .or_else(|| own().next())
    }

    /// Gives each unproved goal a derivation to report, and searches for counterexamples to it.
    pub(super) fn explain_failures(&mut self) -> Result<()> {
        let mut failed = Vec::new();
        for goal in
            self.pool.goals.ids().filter(|goal| self.pool.goals[*goal].proof.is_none()).collect::<Vec<_>>()
        {
            if self.reported(goal).is_none_or(|id| self.pool.progress[&id].round.is_none()) {
                self.derive_for_report(goal)?;
            }
            failed.extend(self.reported(goal).filter(|id| self.pool.status(*id) == Status::Open));
        }
        self.settle()?;
        if self.settings.stops_at_failure {
            return Ok(());
        }

        let budget = if self.is_plain_model {
            Budget::new(self.share(EXPLANATION_PERCENT))
        } else {
            Budget::UNLIMITED
        };
        for id in failed.clone() {
            if self.is_plain_model && !budget.is_exhausted() {
                self.attempt_each_conjunct(id)?;
            }
        }
        for id in &failed {
            if let Some(goal) = self.pool.goal_of_fact(self.pool.derivation(*id).plan.fact) {
                self.correct_remedies(goal, *id);
            }
        }
        for effort in [SearchEffort::Brief, SearchEffort::Moderate, SearchEffort::Full] {
            if self.is_plain_model {
                // One counterexample explains a failure, and the model check has looked for a trace.
                failed.retain(|id| {
                    !self.has_counterexample(*id)
                        || (effort == SearchEffort::Moderate && !budget.is_exhausted())
                });
            }
            for ids in failed.chunks(if self.is_plain_model { 1 } else { usize::MAX }) {
                if !budget.is_exhausted() && !self.stop.is_set() {
                    self.refute_derivations(ids, effort, budget.left());
                }
            }
        }
        Ok(())
    }

    /// Derives a goal that no derivation has been tried for.
    fn derive_for_report(&mut self, goal: GoalId) -> Result<()> {
        let derivation = if self.is_plain_model && self.pool.goals[goal].written.is_none() {
            let assumptions = &self.pool.goals[goal].assumptions | self.assumptions.granted();
            let premises = self.pool.premises(goal, &assumptions, false);
            self.pool.goals[goal].assumptions = assumptions;
            self.derive(goal, premises, false)
        } else {
            self.derive_written(goal)
        };
        derivation.map_or(Ok(()), |id| self.solve(&[id], self.first_effort()))
    }

    /// Gives each conjunct of a derivation the cheap round, up to its first failure.
    fn attempt_each_conjunct(&mut self, id: DerivationId) -> Result<()> {
        let alternative =
            self.pool.derivation(id).plan.alternatives.get(self.pool.progress[&id].choice.alternative);
        let conjuncts = alternative.iter().flat_map(|it| it.conjuncts.iter().enumerate());
        let owners: BTreeMap<ObligationIdx, usize> = conjuncts
            .flat_map(|(position, it)| it.obligations.iter().map(move |idx| (*idx, position)))
            .collect();

        let unit = |idx| owners.get(&idx).copied().unwrap_or(usize::MAX);
        self.attempt_until_failure(id, &self.required_obligations(id), Round::Cheap, &unit).map(drop)
    }

    /// Reduces the pool to the reported derivations.
    pub(super) fn conclude(mut self, is_out_of_time: bool) -> Result<Conclusion> {
        let (mut theorems, mut unattempted) = (Vec::new(), Vec::new());
        for goal in self.pool.goals.ids() {
            theorems.push(self.reported(goal).unwrap_or_else(|| {
                unattempted.push(self.pool.name(goal).to_owned());
                let id = self.pool.decomposition.derive_nothing(self.pool.goals[goal].fact);
                self.pool.progress.entry(id).or_default();
                id
            }));
        }
        let reported = self.with_groups(&theorems);

        let mut assumptions = self.assumptions.initial().clone();
        for id in &reported {
            assumptions.extend(&self.pool.derivation(*id).premises.assumptions);
            let uses = self.pool.progress.entry(*id).or_default().uses.iter();
            assumptions.extend(uses.filter(|fact| self.pool.decomposition.implicit_facts().contains(fact)));
        }
        let check = self.consistency_check(&assumptions);
        self.complete_attempts(&theorems, check, is_out_of_time)?;

        let (stored, mut notes) = (self.store(&reported), self.notes());
        notes.extend(self.inference_note());
        let is_spent = is_out_of_time || self.has_spent_budget();
        let limit = self.stop.reason().map(RunLimit::Stopped).or(is_spent.then_some(RunLimit::Search));
        let limit = limit.filter(|_| self.pool.goals.ids().any(|goal| self.is_open(goal)));

        let mut warnings = self.pool.decomposition.take_warnings();
        if is_out_of_time && unattempted.len() == theorems.len() {
            warnings.push(out_of_time_warning(self.front.ast.name.span));
        }
        let mut conclusion = self.into_conclusion(&theorems, &reported, check, &assumptions);
        conclusion.decomposition.tree.notes.extend(notes);
        Ok(Conclusion { stored, limit, warnings, ..conclusion })
    }

    /// These derivations, with the groups that they assume.
    fn with_groups(&self, theorems: &[DerivationId]) -> BTreeSet<DerivationId> {
        let (mut reported, mut pending) = (BTreeSet::new(), theorems.to_vec());
        while let Some(id) = pending.pop() {
            if reported.insert(id) {
                let premises = self.pool.derivation(id).premises.derivations.iter();
                pending.extend(premises.filter(|id| !self.pool.derivation(**id).is_theorem));
            }
        }
        reported
    }

    /// Attempts the remaining vacuity checks, and records why the other obligations have no attempt.
    fn complete_attempts(
        &mut self,
        theorems: &[DerivationId],
        check: usize,
        is_out_of_time: bool,
    ) -> Result<()> {
        let (mut required, mut checks) = (BTreeSet::new(), BTreeSet::new());
        for id in theorems.iter().copied() {
            if self.pool.progress[&id].round.is_none() {
                self.pool.progress.entry(id).or_default().choice = self.alternatives(id).first();
            }
            required.extend(self.required_obligations(id));
            let is_urgent = !is_out_of_time || self.pool.status(id) >= Status::Complete;
            if is_urgent { &mut checks } else { &mut required }.extend(self.vacuity_checks(id));
        }

        let tree = &self.pool.decomposition.tree;
        let is_taken = !self.selection.is_sharded() && !required.is_empty();
        let consistency =
            tree.vacuity[self.pool.decomposition.consistency_checks()[check].vacuity.clone()].iter();
        let is_selected =
            |idx: &ObligationIdx| is_taken || self.selection.selects(&tree.obligations[*idx].id, None);
        checks.extend(consistency.map(|it| it.obligation).filter(is_selected));
        self.attempt_checks(&checks)?;

        let reason = if is_out_of_time { OUT_OF_TIME } else { POSTPONED };
        let skipped =
            if self.stop.is_set() { Attempt::interrupted() } else { Attempt::skipped(reason.to_owned()) };
        for idx in required {
            let closed = self.pool.decomposition.tree.obligations[idx].closed.as_ref().map(Attempt::closed);
            self.pool.attempts.entry(idx).or_insert_with(|| closed.unwrap_or_else(|| skipped.clone()));
        }
        Ok(())
    }

    fn into_conclusion(
        mut self,
        theorems: &[DerivationId],
        reported: &BTreeSet<DerivationId>,
        check: usize,
        assumptions: &Assumptions,
    ) -> Conclusion {
        let liveness_notes: Vec<Vec<String>> = (self.pool.goals.ids())
            .map(|goal| if self.wants_liveness_proof(goal) { self.liveness.notes(goal) } else { Vec::new() })
            .collect();
        let choice = theorems.iter().map(|id| self.pool.progress[id].choice.clone()).collect();
        let module = Module::clone(&self.assumptions.module(assumptions));
        let exclusions =
            self.pool.goals.iter().filter_map(|goal| Some((goal.fact, self.exclusion(goal)?))).collect();

        let super::pool::Pool { mut decomposition, attempts, withdrawn, searches, imports, .. } = self.pool;
        let new_indices = decomposition.retain(reported, check);
        decomposition.program.module = self.assumptions.restricted(decomposition.program.module, assumptions);
        for (plan, notes) in decomposition.tree.theorems.iter_mut().zip(liveness_notes) {
            plan.rejection.iter_mut().for_each(|rejection| rejection.notes.extend(notes.clone()));
        }

        let renumbered = |attempts: BTreeMap<ObligationIdx, Attempt>| {
            attempts.into_iter().filter_map(|(idx, it)| Some((*new_indices.get(&idx)?, it))).collect()
        };
        let withdrawn = Withdrawn {
            obligations: withdrawn
                .obligations
                .iter()
                .filter_map(|idx| new_indices.get(idx).copied())
                .collect(),
            waiting: renumbered(withdrawn.waiting),
            facts: withdrawn.facts,
        };
        Conclusion {
            module,
            strength: self.assumptions.strength_of(assumptions),
            decomposition,
            results: Results {
                attempts: renumbered(attempts),
                withdrawn,
                imports,
                choice,
                searches,
                ..Results::default()
            },
            stored: StoredProof::default(),
            exclusions,
            limit: None,
            answers: BTreeMap::new(),
            warnings: Vec::new(),
            times: self.times,
        }
    }

    /// Notes that name the auxiliary invariants of the proofs.
    fn notes(&mut self) -> Vec<String> {
        let stated = if self.pool.groups.is_empty() { BTreeSet::new() } else { self.theorem_conjuncts() };
        let program = &self.pool.decomposition.program;

        let (mut notes, mut users, mut inferred) = (Vec::new(), Vec::new(), Vec::new());
        for goal in self.pool.goals.ids().filter(|_| !self.pool.groups.is_empty()) {
            let Some(proof) = self.pool.goals[goal].proof else { continue };
            let (mut names, name) = (Vec::new(), self.pool.name(goal));
            for (group, conjunct) in self.used_conjuncts(proof) {
                if group.origin == Origin::Stated && !self.is_conjunct_of(goal, conjunct) {
                    let is_named = !conjunct.name.starts_with("inferred.");
                    names.push(if is_named {
                        conjunct.name.clone()
                    } else {
                        vcgen::print::formula(program, &conjunct.raw)
                    });
                } else if group.origin == Origin::Inferred && !stated.contains(&key(&conjunct.formula)) {
                    users.extend((users.last().is_none_or(|last| last != name)).then(|| name.to_owned()));
                    let readable = self.pool.readable.get(&key(&conjunct.formula)).cloned();
                    let text =
                        readable.unwrap_or_else(|| vcgen::print::source_formula(program, &conjunct.raw));
                    inferred.extend((!inferred.contains(&text)).then_some(text));
                }
            }
            if !names.is_empty() {
                let (are, kind) =
                    if names.len() == 1 { ("is", "an invariant") } else { ("are", "invariants") };
                notes.push(format!("`{name}` holds because {} {are} {kind}", listed(&names)));
            }
        }

        if !users.is_empty() {
            let mut note = format!(
                "the proof of {} uses an inferred invariant; `paxprove infer --write` adds it:",
                listed(&users)
            );
            for conjunct in &inferred {
                let _ = write!(note, "\n  /\\ {conjunct}");
            }
            notes.push(note);
        }
        notes
    }

    /// Says what inference has tried for the first open goal that had it, and why it has stopped.
    fn inference_note(&self) -> Option<String> {
        let mut open = self.pool.goals.ids().filter(|goal| self.is_open(*goal));
        let (goal, inference) = open.find_map(|goal| Some((goal, self.pool.goals[goal].inference?)))?;
        let name = self.pool.name(goal);

        let Inference::Searched { end, n_candidates } = inference else {
            return Some(format!("{INFERENCE}could not generate states of the specification of `{name}`"));
        };
        let why = match end {
            SearchEnd::Unfinished => "its budget ran out",
            SearchEnd::Exhausted => "no other conjunct of its grammar would help",
            SearchEnd::Inductive => "small instances have no counterexample to induction",
            SearchEnd::Proved | SearchEnd::Violated => return None,
        };
        Some(format!(
            "{INFERENCE}tried {} for `{name}`, and stopped: {why}",
            counted(n_candidates, "conjunct")
        ))
    }

    fn is_conjunct_of(&self, goal: GoalId, conjunct: &vcgen::decompose::Leaf) -> bool {
        self.pool.goals[goal]
            .subjects
            .iter()
            .flatten()
            .flat_map(|it| &it.conjuncts)
            .any(|it| key(&it.formula) == key(&conjunct.formula))
    }

    /// The auxiliary invariants that a proof uses, directly or not: all that were inferred with one that it uses,
    /// and the stated ones that its unsat cores name.
    fn used_conjuncts(&self, proof: DerivationId) -> Vec<(&Group, &vcgen::decompose::Leaf)> {
        let conjuncts = |group: &Group| {
            self.pool.derivation(group.derivation).plan.alternatives.iter().flat_map(|it| &it.conjuncts)
        };
        let (mut labels, mut used_groups) = (BTreeSet::new(), BTreeSet::new());
        let mut pending: Vec<BTreeSet<ObligationIdx>> = vec![self.required_obligations(proof)];

        while let Some(roots) = pending.pop() {
            let used = self.pool.dependencies(roots.iter().flat_map(|idx| self.pool.used_by(*idx)));
            used_groups.extend(used.groups);
            for attempt in roots.iter().chain(&used.obligations).filter_map(|idx| self.pool.attempts.get(idx))
            {
                let Finding::Proved { used: core, .. } = &attempt.finding else { continue };
                for label in core.iter().map(|label| label.trim_end_matches('\'')) {
                    let name =
                        label.strip_prefix(FOUND).and_then(|rest| rest.strip_prefix('.')).unwrap_or(label);
                    let groups = self.pool.groups.iter().filter(|it| used_groups.contains(&it.derivation));
                    let named = groups.flat_map(conjuncts).find(|it| it.name == name);
                    pending.extend(
                        named
                            .filter(|_| labels.insert(name))
                            .map(|it| it.obligations.iter().copied().collect()),
                    );
                }
            }
        }

        let groups = self.pool.groups.iter().filter(|it| used_groups.contains(&it.derivation));
        let all = groups.flat_map(|group| group.conjuncts.iter().map(move |conjunct| (group, conjunct)));
        all.filter(|(group, it)| group.origin == Origin::Inferred || labels.contains(it.name.as_str()))
            .collect()
    }
}

fn out_of_time_warning(at: lang::source::Span) -> Diagnostic {
    let error = Diagnostic::error(
        Code("out-of-time"),
        "the obligations were not generated in time",
        at,
        "not proved",
    );
    error.help("raise `--search`, or choose one property with `--invariant`").warning()
}
