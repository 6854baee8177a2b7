//! Reads the attempts of earlier tables, and writes a table as the steps of a certificate.
//!
//! Sound: an earlier table only proposes conjuncts, laws and attempts. The kernel proves each again, from the hypotheses
//! that the request allows.

use std::collections::{BTreeMap, BTreeSet};

use indexmap::IndexSet;
use kernel::certificate::{Attempt, ModuleProof, Origin, Rule, Step};
use kernel::{GoalId, goal_name};

use super::{Filler, Filling};
use crate::Request;
use crate::citations::cite_by_text;
use crate::outcome::Outcome;
use crate::proposals::{Class, Proposal};
use crate::search::{Conjuncts, Search};

/// The largest budget of a kept attempt, which is that of the last stage of a named cell.
const MAX_RLIMIT: u32 = 40_000_000;
/// A core may take this multiple of the budget of its attempt, since the other hypotheses may have had useful terms.
const CORE_FACTOR: u32 = 2;

impl Filling<'_> {
    fn kept_steps(&self) -> impl Iterator<Item = &Step> {
        self.kept.iter().flat_map(|table| &table.steps)
    }

    /// The laws of the earlier tables, without their proofs.
    pub(crate) fn kept_laws(&self) -> Vec<Step> {
        let mut laws = Vec::new();
        for step in self
            .kept_steps()
            .filter(|it| matches!(it.rule, Rule::Law | Rule::Signature | Rule::Sum | Rule::Replay))
        {
            let law = Step::new(&step.subject, step.rule, step.formulas.clone());
            if !laws.contains(&law) {
                laws.push(law);
            }
        }
        laws
    }

    /// The conjuncts of the earlier tables that the module does not state.
    pub(crate) fn kept_conjuncts(&self) -> Vec<Proposal> {
        let origins = self.kept_steps().flat_map(|step| &step.conjuncts).map(|it| &it.of);
        let texts: IndexSet<&String> =
            origins.filter(|it| matches!(it, Origin::Formula(_))).filter_map(Origin::text).collect();
        texts.into_iter().map(|text| Proposal::new(text.clone(), Class::Conjecture)).collect()
    }
}

/// The kept attempts at the cells of one induction.
pub(super) struct Cells<'a> {
    /// By the name of the cell.
    attempts: BTreeMap<&'a str, Vec<&'a Attempt>>,
    /// How many of them each cell has had.
    n_taken: BTreeMap<GoalId, usize>,
}

impl<'a> Cells<'a> {
    /// Finds the tables of the search's specification, and lets the same conjuncts be implied as in the first of them.
    pub(super) fn restore(search: &mut Search<'_, '_>, tables: &[&'a ModuleProof]) -> Self {
        let Search { checker, induction, .. } = search;
        // A table whose theorem is gone may still be about this specification.
        let inductions = tables.iter().flat_map(|it| &it.steps).filter(|step| {
            step.rule == Rule::JointInduction
                && (checker.fits(induction, &step.subject) || checker.induction(&step.subject).is_err())
        });
        let inductions: Vec<&Step> = inductions.collect();

        for conjunct in inductions.iter().rev().flat_map(|step| &step.conjuncts) {
            let position = induction.position(&conjunct.name);
            if let Some(position) = position.filter(|it| search.candidates.all[*it].class == Class::Property)
            {
                induction.set_implied(position, conjunct.implied);
            }
        }

        let mut attempts = BTreeMap::<&str, Vec<&Attempt>>::new();
        for (cell, attempt) in inductions.into_iter().flat_map(|step| &step.hints) {
            let known = attempts.entry(cell).or_default();
            if !known.contains(&attempt) {
                known.push(attempt);
            }
        }
        Self { attempts, n_taken: BTreeMap::new() }
    }

    fn next(&self, search: &Search<'_, '_>, goal: GoalId) -> Option<&'a Attempt> {
        if self.attempts.is_empty() {
            return None;
        }
        let all = self.attempts.get(goal_name(&search.induction.path(goal)).as_str())?;
        all.get(self.n_taken.get(&goal).copied().unwrap_or_default()).copied()
    }

    pub(super) fn has_attempt(&self, search: &Search<'_, '_>, goal: GoalId) -> bool {
        self.next(search, goal).is_some()
    }

    /// The next kept attempt at a cell, with those of its hypotheses that the cell may assume now.
    pub(super) fn take_attempt(&mut self, search: &Search<'_, '_>, goal: GoalId) -> Option<Attempt> {
        let mut attempt = search.checker.with_names(self.next(search, goal)?);
        *self.n_taken.entry(goal).or_default() += 1;

        let facts = search.induction.cases()[goal.case].hypotheses.iter().chain(search.checker.axioms());
        let facts: BTreeSet<&String> = facts.map(|it| &it.name).collect();
        attempt.using.retain(|name| {
            let conjunct = search.induction.position(name);
            !search.withheld.contains(name)
                && conjunct.map_or_else(|| facts.contains(name), |it| !search.candidates.is_dropped(it))
        });
        attempt.rlimit = attempt.rlimit.min(MAX_RLIMIT);
        Some(attempt)
    }
}

/// The proved cells that the theorems need, with their attempts and with their cores.
pub(super) fn certificates(
    filler: &mut Filler<'_, '_, '_>,
    request: &Request<'_>,
    theorems: &Conjuncts<'_>,
    result: &Outcome,
) -> [ModuleProof; 2] {
    let (open, needed) = filler.open_cells(theorems.values().flatten().copied());
    let (open, needed) = (BTreeSet::from_iter(open), BTreeSet::from_iter(needed));
    let Filler { search: Search { checker, induction, candidates, laws, .. }, attempts, .. } = filler;

    // `try` makes a theorem of each stated conjunct, which the module itself lacks.
    let own = || theorems.keys().filter(|name| !request.stated.contains(name));
    let subject = own().chain(theorems.keys()).next().expect("a table has a theorem");
    let mut with_attempts = Step::new(subject, Rule::JointInduction, Vec::new());
    with_attempts.conjuncts =
        needed.iter().map(|it| candidates.all[*it].in_certificate(induction.is_implied(*it))).collect();

    let mut with_cores = with_attempts.clone();
    for conjunct in needed {
        for goal in induction.goals(conjunct).into_iter().filter(|goal| !open.contains(goal)) {
            let Some(((core, _), attempt)) = induction.proof(goal).zip(attempts.get(&goal)) else { continue };
            let name = goal_name(&induction.path(goal));
            let rlimit = CORE_FACTOR.saturating_mul(attempt.rlimit);
            with_cores.hints.insert(name.clone(), Attempt { rlimit, ..core.clone() });
            with_attempts.hints.insert(name, attempt.clone());
        }
    }

    let proved = own().filter(|name| result.proofs.contains_key(**name));
    let deductions: Vec<Step> = proved.map(|name| Step::new(name, Rule::Deduction, Vec::new())).collect();
    [with_attempts, with_cores].map(|step| {
        let mut steps = crate::laws::used(laws, &step);
        steps.push(step);
        steps.extend_from_slice(&deductions);
        let assumptions = cite_by_text(&mut steps, checker);
        ModuleProof { module: request.source.root.name.text.clone(), assumptions, steps }
    })
}
