//! Runs the prover on the original or edited module, and maps unproved obligations back to conjuncts.

use std::collections::BTreeSet;
use std::time::Duration;

use anyhow::Result;
use engine::attempt::{Attempt, Finding, Solving};
use engine::driver::{self, Front, Run, Until};
use engine::evidence::SearchFinding;
use engine::evidence::search::{Refuter, SearchEffort, SearchLimits, Searches};
use engine::load::{LoadedModule, add_standard};
use engine::resources::StageTimes;
use engine::select::{Selection, glob_of};
use engine::verdict::{ObligationVerdict, TheoremStatus, VacuityVerdict};
use indexmap::IndexSet;
use infer::{Effort, Gaps, ProverCounterexample};
use lang::diag::Severity;
use lang::source::{SourceMap, Span};
use lang::typed::{FactKind, Module, Proof};
use lang::{ast, pluscal};
use solver::backend::Limits;
use vcgen::expr::any;
use vcgen::lower::hypothesis_of;
use vcgen::obligation::{Conjunct, Obligation, ObligationIdx, ObligationKind, VacuitySubject};

use crate::edit::ModuleEdit;

/// The budget, in resource units, for an attempt that is likely to fail.
const BRIEF_RLIMIT: u32 = 300_000;
/// The budget for conjuncts that have no counterexample on any small instance.
const FULL_RLIMIT: u32 = 1_500_000;
/// The time limits of one solver call with these budgets. A matching loop is slow to use up resource units.
const BRIEF_TIMEOUT: Duration = Duration::from_secs(1);
const FULL_TIMEOUT: Duration = Duration::from_secs(5);
/// The number of unproved obligations for which counterexamples are searched, and the time limit of a full
/// search, of which each gets a small share.
const MAX_SUSPECTS: usize = 12;
const SEARCH_TIME: Duration = Duration::from_secs(10);

/// The standard modules whose operators a conjunct may use although the user's module does not import them.
pub(crate) const STANDARD_MODULES: [&str; 4] = ["Naturals", "Integers", "Sequences", "FiniteSets"];

/// The prover, bound to the module to be edited.
#[derive(Clone, Copy)]
pub(crate) struct Prover<'a> {
    pub(crate) front: &'a Front,
    pub(crate) solving: Solving<'a>,
    /// The theorems that are left out, because the edit restates them after their own failed proofs.
    pub(crate) restated: &'a [String],
}

impl Prover<'_> {
    fn with_effort(&self, effort: Effort) -> Self {
        let (rlimit, timeout) = match effort {
            Effort::Brief => (BRIEF_RLIMIT, BRIEF_TIMEOUT),
            Effort::Full => (FULL_RLIMIT, FULL_TIMEOUT),
            Effort::Unreduced => return *self,
        };
        let limits = Limits { timeout: self.solving.limits.timeout.min(timeout), ..self.solving.limits };
        let solving = Solving { rlimit: Some(rlimit), limits, stops_at_failure: true, ..self.solving };
        Self { solving, ..*self }
    }

    /// Proves the unedited module, strengthening it with the predicates that it defines.
    pub(crate) fn prove_unchanged(&self, theorems: &[String], effort: Effort) -> Result<Option<Run>> {
        let Front { sources, ast, .. } = self.front;
        let run = self.with_effort(effort).prove(sources, ast, theorems, true)?;
        Ok(is_proved(&run, theorems).then_some(run))
    }

    /// The sources and the module with an edit applied.
    fn edited(&self, change: &ModuleEdit) -> (SourceMap, ast::Module) {
        let Front { sources, ast, .. } = self.front;
        let mut sources = sources.clone();
        let old = &sources.files[ast.span.file];
        let (name, text) = (old.name.clone(), change.apply(&old.text));
        let file = sources.add(name, text.as_str());
        let mut modules = pluscal::parse_modules(file, &text).value;
        let position = modules.iter().position(|module| module.name.text == ast.name.text).unwrap_or(0);
        let mut root = modules.swap_remove(position);
        if let Some(model) = &self.front.model {
            model.add_theorems(&mut root);
        }
        (sources, root)
    }

    /// Whether the module has sorts with an edit applied.
    pub(crate) fn is_well_formed(&self, change: &ModuleEdit) -> bool {
        let (sources, root) = self.edited(change);
        self.analyze(&sources, &root).typed.is_some()
    }

    /// Proves the module with an edit applied. Also returns what is not proved, if anything.
    pub(crate) fn prove_edited(&self, change: &ModuleEdit, effort: Effort) -> Result<(Run, Option<Gaps>)> {
        let (sources, root) = self.edited(change);
        let run = self.with_effort(effort).prove(&sources, &root, &change.theorems, false)?;
        let of_conjunct = |span: Span| change.conjunct_at(span).filter(|_| span.file == root.span.file);
        // A single property of the TLC configuration may be rejected regardless of the edit.
        let is_refused = run.front.has_errors() && (run.proof.is_none() || !self.front.has_errors());
        let open: Vec<(String, Span)> = if is_refused {
            let errors =
                run.front.diagnostics.iter().filter(|diagnostic| diagnostic.severity == Severity::Error);
            errors.map(|diagnostic| (diagnostic.message.clone(), diagnostic.primary.span)).collect()
        } else if is_proved(&run, &change.theorems) {
            return Ok((run, None));
        } else {
            let locate = |(idx, it): (ObligationIdx, &Obligation)| {
                let mut span = conjunct_span(&run, idx).unwrap_or(it.span);
                // A conjunct that ends in a call is split inside the definition, but the arguments are its own.
                any(&it.goal, &mut |part| {
                    let is_located = of_conjunct(span).is_some();
                    if !is_located && of_conjunct(part.span).is_some() {
                        span = part.span;
                    }
                    is_located
                });
                (it.id.clone(), span)
            };
            failed_obligations(&run).map(locate).collect()
        };
        let failed = open
            .iter()
            .filter_map(|(id, span)| of_conjunct(*span).or_else(|| change.conjunct_named_in(id)))
            .collect();
        let attempts = run.proof.iter().flat_map(|proof| proof.attempts.values());
        let gaps = Gaps {
            conjuncts: failed,
            open: open.into_iter().map(|(id, _)| id).collect(),
            n_skipped: attempts.filter(|it| it.is_postponed()).count(),
            dead_actions: contradictory_premises(&run),
            ..Gaps::default()
        };
        Ok((run, Some(gaps)))
    }

    /// Searches for counterexamples to the unproved obligations, on instances that the search chooses. There
    /// are none if the edit has changed the sorts of `module`, whose values they must be.
    pub(crate) fn counterexamples(&self, run: &Run, module: &Module) -> Vec<ProverCounterexample> {
        let Run { front, proof: Some(proof), .. } = run else { return Vec::new() };
        let (Some(edited), Some(decomposition)) = (&front.typed, &front.decomposition) else {
            return Vec::new();
        };
        if !has_same_values(module, edited) {
            tracing::debug!("the edit has changed the sorts");
            return Vec::new();
        }
        let Solving { n_workers, stop, .. } = self.solving;
        let refuter = Refuter {
            module: edited,
            decomposition,
            plans: decomposition.tree.theorems.iter().collect(),
            limits: SearchLimits { time: SEARCH_TIME, n_workers, stop: stop.flag() },
            is_exhaustive: false,
            wants_traces: false,
            front,
            on_counterexample: &|_| {},
        };
        let suspects: Vec<ObligationIdx> =
            failed_obligations(run).map(|(idx, _)| idx).take(MAX_SUSPECTS).collect();
        let (mut searches, mut found) = (Searches::default(), Vec::<ProverCounterexample>::new());
        for effort in [SearchEffort::Brief, SearchEffort::Moderate] {
            refuter.refute_suspects(&mut searches, &suspects, effort);
            for (idx, search) in searches.evidence(decomposition, &proof.verdicts) {
                if let SearchFinding::Refuted(refutation) = search.finding
                    && found.iter().all(|it| it.states != refutation.counterexample)
                {
                    let is_initial = decomposition.tree.obligations[idx].kind == ObligationKind::Initiation;
                    found.push(ProverCounterexample { states: refutation.counterexample, is_initial });
                }
            }
            if !found.is_empty() {
                break;
            }
        }
        found
    }

    /// Proves `theorems` and, if that succeeds, the module's other theorems.
    fn prove(
        &self,
        sources: &SourceMap,
        root: &ast::Module,
        theorems: &[String],
        strengthens: bool,
    ) -> Result<Run> {
        let run = self.prove_only(sources, root, theorems, strengthens)?;
        let facts = run.front.typed.iter().flat_map(|module| &module.facts);
        let root_theorems = facts.filter(|fact| fact.root && fact.kind == FactKind::Theorem);
        let all: Vec<String> = root_theorems.map(|fact| fact.name.clone()).collect();
        if !is_proved(&run, theorems) || is_proved(&run, &all) {
            return Ok(run);
        }
        let whole = self.prove_only(sources, root, &all, strengthens)?;
        Ok(if is_proved(&whole, theorems) { whole } else { run })
    }

    /// Gives a module its sorts, with `TRUE` for each restated theorem.
    fn analyze(&self, sources: &SourceMap, root: &ast::Module) -> Front {
        let (mut sources, mut library) = (sources.clone(), self.front.library.clone());
        for name in STANDARD_MODULES {
            add_standard(name, &mut sources, &mut library);
        }

        let loaded = LoadedModule::from_parsed(sources, root.clone(), library, self.front.model.clone());
        let mut front = driver::front(&self.front.file, loaded, StageTimes::default(), Until::Typed);
        let facts = front.typed.iter_mut().flat_map(|module| &mut module.facts);
        for fact in facts.filter(|fact| self.restated.contains(&fact.name)) {
            (fact.statement, fact.proof) = (vcgen::expr::bool(true, fact.span), Proof::None);
        }
        front
    }

    fn prove_only(
        &self,
        sources: &SourceMap,
        root: &ast::Module,
        theorems: &[String],
        strengthens: bool,
    ) -> Result<Run> {
        let mut wanted = theorems.to_vec();
        loop {
            let front = self.analyze(sources, root);
            let globs: Vec<String> = wanted.iter().map(|name| glob_of(name)).collect();
            let selection = Selection::new(&globs)?;
            let run = driver::prove(
                front,
                &selection,
                &Solving {
                    search: None,
                    may_redecompose: strengthens,
                    stops_at_failure: self.solving.stops_at_failure && !strengthens,
                    ..self.solving
                },
            )?;
            let more = missing_dependencies(&run, &wanted);
            if more.is_empty() {
                return Ok(run);
            }
            wanted.extend(more);
        }
    }
}

/// The positions of the inferred conjuncts that the proof of something else uses, according to its unsat core.
pub(crate) fn used_conjuncts(run: &Run, change: &ModuleEdit) -> BTreeSet<usize> {
    let (Some(proof), Some(decomposition)) = (&run.proof, &run.front.decomposition) else {
        return BTreeSet::new();
    };
    let is_used = |conjunct: &&Conjunct| {
        let mut others = proof.attempts.iter().filter(|(idx, _)| !conjunct.obligations.contains(idx));
        let is_it = |label: &String| hypothesis_of(label).trim_end_matches('\'').ends_with(&conjunct.name);
        others.any(|(_, it)| matches!(&it.finding, Finding::Proved { core, .. } if core.iter().any(is_it)))
    };
    let alternatives = decomposition.tree.theorems.iter().flat_map(|plan| &plan.alternatives);
    let conjuncts =
        alternatives.flat_map(|it| &it.conjuncts).filter(|it| it.span.file == run.front.ast.span.file);
    conjuncts.filter(is_used).filter_map(|it| change.conjunct_at(it.span)).collect()
}

/// The theorems outside `wanted` that the wanted proofs depend on: imported theorems, and theorems about
/// other specifications.
fn missing_dependencies(run: &Run, wanted: &[String]) -> BTreeSet<String> {
    let (Some(proof), Some(decomposition)) = (&run.proof, &run.front.decomposition) else {
        return BTreeSet::new();
    };
    let plans = &decomposition.tree.theorems;
    let partial = proof.verdicts.theorems.iter().filter(|verdict| verdict.status == TheoremStatus::Partial);
    let used = partial.flat_map(|verdict| &verdict.uses);
    let used = used.filter(|name| !wanted.contains(name) && plans.iter().any(|plan| plan.name == **name));
    used.cloned().collect()
}

/// Whether all of these theorems are proved.
fn is_proved(run: &Run, theorems: &[String]) -> bool {
    let (Some(proof), Some(decomposition)) = (&run.proof, &run.front.decomposition) else { return false };
    let verdicts = decomposition.tree.theorems.iter().zip(&proof.verdicts.theorems);
    let is_proved = |name: &String| {
        let mut named = verdicts.clone().filter(|(plan, _)| plan.name == *name);
        // Liveness is proved only once the invariants are.
        named.any(|(_, verdict)| verdict.status == TheoremStatus::Proved || verdict.awaits_liveness())
    };
    proof.verdicts.internal.is_empty()
        && contradictory_premises(run).is_empty()
        && theorems.iter().all(is_proved)
}

/// Whether the states and instances of one module are also those of the other.
fn has_same_values(one: &Module, other: &Module) -> bool {
    let sorts = |module: &Module| {
        module.constants.iter().chain(&module.variables).map(|it| it.sort.clone()).collect::<Vec<_>>()
    };
    sorts(one) == sorts(other)
        && one.sorts.uninterpreted.len() == other.sorts.uninterpreted.len()
        && one.sorts.records.iter().zip(&other.sorts.records).all(|(one, other)| {
            // Variants are added to the union sort at the end.
            one == other
                || one.is_union() && one.fields.iter().zip(&other.fields).all(|(one, other)| one == other)
        })
}

/// The needed obligations that are not proved, except those that are merely blocked or were not attempted.
fn failed_obligations(run: &Run) -> impl Iterator<Item = (ObligationIdx, &Obligation)> {
    run.proof.iter().zip(&run.front.decomposition).flat_map(|(proof, decomposition)| {
        let needed = driver::needed(proof);
        let failed = proof.verdicts.obligations.iter().filter(move |(idx, verdict)| {
            needed.contains(idx)
                && !proof.attempts.get(idx).is_some_and(Attempt::is_postponed)
                && !matches!(verdict, ObligationVerdict::Proved(_) | ObligationVerdict::Blocked { .. })
        });
        // A vacuity check is expected to be unprovable.
        failed
            .map(|(idx, _)| (*idx, &decomposition.tree.obligations[*idx]))
            .filter(|(_, it)| it.kind != ObligationKind::Vacuity)
    })
}

/// Describes the actions and other premises that the vacuity checks found contradictory.
fn contradictory_premises(run: &Run) -> Vec<String> {
    let (Some(proof), Some(decomposition)) = (&run.proof, &run.front.decomposition) else {
        return Vec::new();
    };
    let checks = decomposition.tree.vacuity.iter().zip(&proof.verdicts.vacuity);
    let contradictory = checks.enumerate().filter(|(check_idx, (_, verdict))| {
        matches!(verdict, VacuityVerdict::Contradictory { .. })
            && !proof.verdicts.allowed_checks.contains(check_idx)
    });
    let subjects = contradictory.map(|(_, (check, _))| match &check.subject {
        VacuitySubject::Action { branch, .. } => branch.clone(),
        VacuitySubject::Assumptions => "the assumptions".to_owned(),
        VacuitySubject::Initial { .. } => "the initial states".to_owned(),
    });
    subjects.collect::<IndexSet<_>>().into_iter().collect()
}

/// The span of the conjunct that an obligation belongs to.
fn conjunct_span(run: &Run, obligation: ObligationIdx) -> Option<Span> {
    let plans = run.front.decomposition.iter().flat_map(|it| &it.tree.theorems);
    let conjuncts = plans.flat_map(|plan| &plan.alternatives).flat_map(|it| &it.conjuncts);
    conjuncts.filter(|conjunct| conjunct.obligations.contains(&obligation)).map(|it| it.span).next()
}
