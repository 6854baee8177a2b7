//! Puts texts to the prover, and reads off which conjuncts it did not prove.

use std::collections::BTreeSet;

use anyhow::Result;
use engine::attempt::Solving;
use engine::driver::{self, Front, Run, Until};
use engine::load::{Loaded, add_standard};
use engine::resources::StageTimes;
use engine::select::{Selection, glob_of};
use engine::verdict::{ObligationVerdict, Standing, VacuityVerdict};
use indexmap::IndexSet;
use lang::diag::Severity;
use lang::source::{SourceMap, Span};
use lang::typed::FactKind;
use lang::{ast, parse};
use vcgen::obligation::{ObligationIdx, ObligationKind, VacuitySubject};

use crate::text::Change;

/// The largest budget for what may well fail.
const BRIEF: u32 = 300_000;
/// The same for what no small instance speaks against.
const FULL: u32 = 2_000_000;

/// The words of standard modules that conjuncts may have though the module does not.
const STANDARD: [(&str, &[&str]); 4] = [
    ("Naturals", &["Nat", "..", "+", "<", "=<", ">", ">="]),
    ("Integers", &["Int", "-", "-."]),
    ("Sequences", &["Seq", "Len"]),
    ("FiniteSets", &["Cardinality"]),
];

/// The prover, with the module that is to be changed.
#[derive(Clone, Copy)]
pub(crate) struct Prover<'a> {
    pub(crate) front: &'a Front,
    pub(crate) solving: Solving<'a>,
    /// Whether the module's other theorems are tried, too, once the claims are proved.
    pub(crate) wants_all: bool,
}

/// How hard the prover tries.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Effort {
    Brief,
    Full,
}

/// What the prover did not prove of a change.
#[derive(Debug)]
pub(crate) struct Missing {
    /// The conjuncts that were not proved, by position.
    pub(crate) failed: BTreeSet<usize>,
    /// What was not proved, by the names of obligations.
    pub(crate) open: Vec<String>,
    /// What can never happen, which keeps a proof from counting.
    pub(crate) dead: Vec<String>,
}

impl Missing {
    /// The standard modules of whose words the prover complains.
    pub(crate) fn modules(&self) -> Vec<&'static str> {
        let is_unknown = |word: &&str| self.open.iter().any(|error| error.contains(&format!("`{word}`")));
        STANDARD.iter().filter(|(_, words)| words.iter().any(is_unknown)).map(|(name, _)| *name).collect()
    }

    /// Whether all is proved, and counts for nothing. Other conjuncts would not change that.
    pub(crate) fn is_hollow(&self) -> bool {
        self.open.is_empty() && !self.dead.is_empty()
    }
}

impl Prover<'_> {
    fn trying(&self, effort: Effort) -> Self {
        let rlimit = Some(if effort == Effort::Brief { BRIEF } else { FULL });
        Self { solving: Solving { rlimit, ..self.solving }, ..*self }
    }

    /// Proves the module as it is, with the predicates that it defines.
    pub(crate) fn as_it_is(&self, theorems: &[String], effort: Effort) -> Result<Option<Run>> {
        let Front { sources, ast, .. } = self.front;
        let run = self.trying(effort).prove(sources, ast, theorems, true)?;
        Ok(is_proved(&run, theorems).then_some(run))
    }

    /// Proves the module with a change.
    pub(crate) fn with(&self, change: &Change, effort: Effort) -> Result<Result<Run, Missing>> {
        let Front { sources, ast, .. } = self.front;
        let mut sources = sources.clone();
        let old = &sources.files[ast.span.file];
        let (name, text) = (old.name.clone(), change.applied(&old.text));
        let file = sources.add(name, text.as_str());
        let mut modules = parse::parse_all(file, &text).value;
        let position = modules.iter().position(|module| module.name.text == ast.name.text).unwrap_or(0);
        let mut root = modules.swap_remove(position);
        if let Some(model) = &self.front.model {
            model.add_theorems(&mut root);
        }
        let run = self.trying(effort).prove(&sources, &root, &change.theorems, false)?;
        // A property of the configuration may be refused alone, whatever the change is.
        let is_refused = run.front.has_errors() && (run.proof.is_none() || !self.front.has_errors());
        let open = if is_refused {
            let errors = run.front.diagnostics.iter().filter(|found| found.severity == Severity::Error);
            errors.map(|found| (found.message.clone(), found.primary.span)).collect()
        } else if is_proved(&run, &change.theorems) {
            return Ok(Ok(run));
        } else {
            unproved(&run)
        };
        let of_conjunct = |span: Span| {
            let holds = |place: &std::ops::Range<usize>| place.contains(&(span.start as usize));
            change.places.iter().position(holds).filter(|_| span.file == file)
        };
        let failed = open.iter().filter_map(|(_, span)| of_conjunct(*span)).collect();
        let dead = dead(&run);
        Ok(Err(Missing { failed, open: open.into_iter().map(|(id, _)| id).collect(), dead }))
    }

    /// Proves some theorems, and if that succeeds the others that are wanted.
    fn prove(
        &self,
        sources: &SourceMap,
        root: &ast::Module,
        theorems: &[String],
        strengthens: bool,
    ) -> Result<Run> {
        let run = self.prove_only(sources, root, theorems, strengthens)?;
        let facts = run.front.typed.iter().flat_map(|module| &module.facts);
        let own = facts.filter(|fact| fact.root && fact.kind == FactKind::Theorem);
        let all: Vec<String> = own.map(|fact| fact.name.clone()).collect();
        if !self.wants_all || !is_proved(&run, theorems) || is_proved(&run, &all) {
            return Ok(run);
        }
        let whole = self.prove_only(sources, root, &all, strengthens)?;
        Ok(if is_proved(&whole, theorems) { whole } else { run })
    }

    fn prove_only(
        &self,
        sources: &SourceMap,
        root: &ast::Module,
        theorems: &[String],
        strengthens: bool,
    ) -> Result<Run> {
        let mut wanted = theorems.to_vec();
        let (mut sources, mut library) = (sources.clone(), self.front.library.clone());
        for (name, _) in STANDARD {
            add_standard(name, &mut sources, &mut library);
        }
        loop {
            let (sources, root, library) = (sources.clone(), root.clone(), library.clone());
            let loaded = Loaded::of_parsed(sources, root, library, self.front.model.clone());
            let front = driver::front(&self.front.file, loaded, StageTimes::default(), Until::Obligations);
            let globs: Vec<String> = wanted.iter().map(|name| glob_of(name)).collect();
            let selection = Selection::new(&globs)?;
            let run =
                driver::prove(front, &selection, &Solving { search: None, strengthens, ..self.solving })?;
            let more = left_out(&run, &wanted);
            if more.is_empty() {
                return Ok(run);
            }
            wanted.extend(more);
        }
    }
}

/// Theorems that proofs of the wanted ones use, and that are not wanted themselves: those of other modules, and what the
/// module says of other behaviours.
fn left_out(run: &Run, wanted: &[String]) -> BTreeSet<String> {
    let (Some(proof), Some(decomposition)) = (&run.proof, &run.front.decomposition) else {
        return BTreeSet::new();
    };
    let plans = &decomposition.tree.theorems;
    let partial = proof.verdicts.theorems.iter().filter(|verdict| verdict.standing == Standing::Partial);
    let used = partial.flat_map(|verdict| &verdict.uses);
    let used = used.filter(|name| !wanted.contains(name) && plans.iter().any(|plan| plan.name == **name));
    used.cloned().collect()
}

/// Whether all of these theorems are proved.
fn is_proved(run: &Run, theorems: &[String]) -> bool {
    let (Some(proof), Some(decomposition)) = (&run.proof, &run.front.decomposition) else { return false };
    let verdicts = decomposition.tree.theorems.iter().zip(&proof.verdicts.theorems);
    let is_proved = |name: &String| {
        verdicts.clone().any(|(plan, verdict)| plan.name == *name && verdict.standing == Standing::Proved)
    };
    proof.verdicts.internal.is_empty() && theorems.iter().all(is_proved)
}

/// The obligations that failed by themselves, with what they are about.
fn unproved(run: &Run) -> Vec<(String, Span)> {
    let (Some(proof), Some(decomposition)) = (&run.proof, &run.front.decomposition) else {
        return Vec::new();
    };
    let mut found = Vec::new();
    let needed = driver::needed(proof);
    for (idx, verdict) in &proof.verdicts.obligations {
        let has_failed = match verdict {
            ObligationVerdict::Proved(_) | ObligationVerdict::Blocked { .. } => false,
            ObligationVerdict::Refuted(_)
            | ObligationVerdict::PossibleCounterexample(_)
            | ObligationVerdict::Undecided(_)
            | ObligationVerdict::Failed(_) => true,
        };
        let obligation = &decomposition.tree.obligations[*idx];
        // A vacuity check is one that must not be provable.
        if has_failed && obligation.kind != ObligationKind::Vacuity && needed.contains(idx) {
            found.push((obligation.id.clone(), conjunct_span(run, *idx).unwrap_or(obligation.span)));
        }
    }
    found
}

/// What can never happen, by the vacuity checks.
fn dead(run: &Run) -> Vec<String> {
    let (Some(proof), Some(decomposition)) = (&run.proof, &run.front.decomposition) else {
        return Vec::new();
    };
    let checks = decomposition.tree.vacuity.iter().zip(&proof.verdicts.vacuity);
    let hollow = checks.filter(|(_, verdict)| matches!(verdict, VacuityVerdict::Contradictory { .. }));
    let subjects = hollow.map(|(check, _)| match &check.subject {
        VacuitySubject::Action { branch, .. } => branch.clone(),
        VacuitySubject::Assumptions => "the assumptions".to_owned(),
        VacuitySubject::Initial { .. } => "the initial states".to_owned(),
    });
    subjects.collect::<IndexSet<_>>().into_iter().collect()
}

/// The place of the conjunct that an obligation proves.
fn conjunct_span(run: &Run, obligation: ObligationIdx) -> Option<Span> {
    let plans = run.front.decomposition.iter().flat_map(|it| &it.tree.theorems);
    let conjuncts = plans.flat_map(|plan| &plan.alternatives).flat_map(|it| &it.conjuncts);
    conjuncts.filter(|conjunct| conjunct.obligations.contains(&obligation)).map(|it| it.span).next()
}
