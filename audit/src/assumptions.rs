//! Decides which implicit assumptions the verdicts of a run depend on, and withholds those that may not be
//! added. An *implicit assumption* is one that the prover adds to the module, such as that a set is finite.
//!
//! Invariant: after a proof, `implicit_assumptions` of the decomposed module lists every implicit assumption
//! that a proved theorem depends on, directly or through the listed theorems. None of them may conflict with
//! the module, and a strict run (`--strict`) has none.

pub(crate) mod implied;

use std::collections::BTreeSet;

use indexmap::IndexMap;
use lang::source::Span;
use lang::typed::{FactKind, ImplicitAssumption, ImplicitAssumptionKind};
use problem::Problem;
use problem::assumption_texts::StatedAssumptions;
use problem::ledger::reported::{KernelProofs, ReportedProof};
use vcgen::decompose::Decomposition;
use vcgen::obligation::TypePremise;
use verdict::theorem::TheoremStatus;

use crate::run::Run;
use crate::statuses::Verdicts;
use crate::statuses::checks::{CheckKind, Failure, SideCheck};

/// An implicit assumption that some theorems need, and that was not added.
#[derive(Clone, Debug)]
pub struct WithheldAssumption {
    /// The assumption, with the theorems that need it.
    pub assumption: ImplicitAssumption,
    /// The formula of the module that it may contradict; `None` if it is withheld because the run is strict.
    pub conflict: Option<Span>,
}

impl WithheldAssumption {
    /// The name under which it is listed among the causes of a [`TheoremStatus::Blocked`].
    pub fn name(&self) -> String {
        declaration(&self.assumption)
    }
}

/// The implicit assumptions that a run has added: those about constants, and the type premises of lemmas.
pub fn added_assumptions(run: &Run) -> impl Iterator<Item = &ImplicitAssumption> {
    let decomposition = run.decomposition.as_ref().filter(|_| run.proof.is_some());
    decomposition.into_iter().flat_map(|it| &it.program.module.implicit_assumptions)
}

/// An implicit assumption as a TLA+ declaration, or as a premise of a lemma.
pub fn declaration(assumption: &ImplicitAssumption) -> String {
    if assumption.is_type_premise() {
        format!("the type premise {}", assumption.statement)
    } else {
        format!("ASSUME {}", assumption.statement)
    }
}

/// Records which theorems depend on each implicit assumption. Drops the assumptions that none depends on, and
/// those that the module states word for word.
pub(crate) fn retain_used_assumptions(
    decomposition: &mut Decomposition,
    verdicts: &Verdicts,
    problem: &Problem,
) {
    follow_kernel_proofs(&mut decomposition.program.module.implicit_assumptions, &verdicts.kernel, problem);
    let module = &decomposition.program.module;
    let stated = StatedAssumptions::of(module, problem);
    let mut assumed = module.implicit_assumptions.clone();
    // Sort inference lists the type of every variable in a lemma, but its proof may need few of them.
    assumed.retain(|it| !it.is_type_premise());
    for assumption in &mut assumed {
        assumption.theorems = if stated.contains(&assumption.statement) {
            Vec::new()
        } else {
            dependents(decomposition, verdicts, assumption).into_iter().collect()
        };
    }
    assumed.retain(|it| !it.theorems.is_empty());
    // That tags (model values that tell kinds of record apart) differ is assumed for all theorems, and may be
    // a fact for the solver as well.
    let of_sorts = assumed.iter().filter(|it| it.about == ImplicitAssumptionKind::Constant);
    let of_sorts: BTreeSet<String> = of_sorts.map(|it| it.statement.clone()).collect();
    assumed.retain(|it| it.about != ImplicitAssumptionKind::Value || !of_sorts.contains(&it.statement));
    assumed.extend(type_premises(decomposition, verdicts));
    decomposition.program.module.implicit_assumptions = assumed;
}

/// An assumption about a sort is no fact, but lists the theorems that depend on it. A proof of the kernel does so only if it
/// assumes it, or uses a theorem that does.
fn follow_kernel_proofs(assumptions: &mut [ImplicitAssumption], kernel: &KernelProofs, problem: &Problem) {
    for assumption in assumptions.iter_mut().filter(|it| it.about == ImplicitAssumptionKind::Constant) {
        assumption.theorems.retain(|fact| !kernel.proofs.contains_key(fact));
        for (theorem, ReportedProof { proof, .. }) in &kernel.proofs {
            let is_inherited =
                proof.uses.iter().any(|it| problem.is_theorem(*it) && assumption.theorems.contains(it));
            if is_inherited || proof.sorts.contains(&assumption.statement) {
                assumption.theorems.push(*theorem);
            }
        }
    }
}

/// The type premises of the proved lemmas. A theorem that uses such a lemma does not depend on them.
fn type_premises(decomposition: &Decomposition, verdicts: &Verdicts) -> Vec<ImplicitAssumption> {
    let mut lemmas: IndexMap<&TypePremise, Vec<usize>> = IndexMap::new();
    for (plan, verdict) in decomposition.tree.theorems.iter().zip(&verdicts.theorems) {
        for premise in plan.assumed_types(verdict.alternative).iter().filter(|_| verdict.status.has_proof()) {
            lemmas.entry(premise).or_default().push(plan.fact);
        }
    }

    let as_assumption = |(premise, theorems): (&TypePremise, Vec<usize>)| ImplicitAssumption {
        name: premise.variable.clone(),
        about: ImplicitAssumptionKind::Variable,
        statement: premise.text.clone(),
        theorems,
    };
    lemmas.into_iter().map(as_assumption).collect()
}

/// The theorems that depend on an implicit assumption.
fn dependents(
    decomposition: &Decomposition,
    verdicts: &Verdicts,
    assumption: &ImplicitAssumption,
) -> BTreeSet<usize> {
    let facts = &decomposition.program.module.facts;
    // Sort assumptions are part of the meaning of the facts that they list; the others are facts themselves.
    let (mut theorems, mut names) = (BTreeSet::new(), BTreeSet::new());
    match assumption.about {
        ImplicitAssumptionKind::Size | ImplicitAssumptionKind::Value => {
            names.extend([assumption.statement.as_str()]);
        }
        ImplicitAssumptionKind::Constant | ImplicitAssumptionKind::Variable => {
            for fact_idx in &assumption.theorems {
                match facts[*fact_idx].kind {
                    FactKind::Theorem => theorems.extend([*fact_idx]),
                    FactKind::Assumption | FactKind::Axiom => names.extend([facts[*fact_idx].name.as_str()]),
                }
            }
        }
    }
    loop {
        let n_names = names.len();
        for (plan, verdict) in decomposition.tree.theorems.iter().zip(&verdicts.theorems) {
            let counts = verdict.status.has_proof() || verdict.status == TheoremStatus::Vacuous;
            if counts && verdict.uses.iter().any(|used| names.contains(used.as_str())) {
                theorems.insert(plan.fact);
                names.insert(&plan.name);
            }
        }
        if names.len() == n_names {
            return theorems;
        }
    }
}

/// Withholds the added assumptions that may contradict the module.
pub(crate) fn withhold_conflicting(run: &mut Run) {
    // A configured model that passed its check satisfies the module's assumptions and the added ones.
    if run.model.as_ref().is_some_and(|outcome| outcome.check.has_passed()) {
        return;
    }
    let Some(typed) = &run.problem.typed else { return };
    let conflicting = added_assumptions(run).filter_map(|assumption| {
        let conflict = problem::consistency::find_conflict(typed, assumption)?;
        Some(WithheldAssumption { assumption: assumption.clone(), conflict: Some(conflict) })
    });
    let conflicting = conflicting.collect();
    withhold(run, conflicting);
}

/// Withholds all added assumptions.
pub fn withhold_all(run: &mut Run) {
    let all = added_assumptions(run)
        .map(|it| WithheldAssumption { assumption: it.clone(), conflict: None })
        .collect();
    withhold(run, all);
}

/// Removes assumptions from the list and blocks the proved theorems that depend on them, directly or through
/// other theorems.
fn withhold(run: &mut Run, withheld: Vec<WithheldAssumption>) {
    let (Some(decomposition), Some(proof)) = (&mut run.decomposition, &mut run.proof) else { return };
    let proved = proof.verdicts.proved_facts(&decomposition.tree);
    for entry in &withheld {
        let theorems = entry.assumption.theorems.iter().copied().filter(|fact| proved.contains(fact));
        let check =
            SideCheck::new(CheckKind::ImplicitAssumptions, theorems, Failure::DependsOn(entry.name()));
        proof.verdicts.record(&decomposition.tree, [check]);
    }

    let is_selected = |fact_idx: &usize| {
        let mut theorems = decomposition.tree.theorems.iter().zip(&proof.verdicts.theorems);
        theorems.any(|(plan, verdict)| plan.fact == *fact_idx && verdict.status != TheoremStatus::NotSelected)
    };
    for mut entry in withheld {
        decomposition.program.module.implicit_assumptions.retain(|it| *it != entry.assumption);
        if let Some(outcome) = &mut run.model {
            outcome.assumptions.retain(|statement| *statement != entry.assumption.statement);
        }
        entry.assumption.theorems.retain(is_selected);
        if !entry.assumption.theorems.is_empty() {
            proof.withheld.push(entry);
        }
    }
}

/// Records in a strict run the assumptions with which the `lenient` run of the same module proves more
/// theorems.
pub fn suggest_assumptions(strict: &mut Run, lenient: &Run) {
    let (before, after) = (proved_facts(strict), proved_facts(lenient));
    let Some(proof) = &mut strict.proof else { return };
    for assumption in added_assumptions(lenient) {
        let mut assumption = assumption.clone();
        assumption.theorems.retain(|fact_idx| after.contains(fact_idx) && !before.contains(fact_idx));
        let is_new = proof.withheld.iter().all(|known| known.assumption.statement != assumption.statement);
        if is_new && !assumption.theorems.is_empty() {
            proof.withheld.push(WithheldAssumption { assumption, conflict: None });
        }
    }
}

fn proved_facts(run: &Run) -> BTreeSet<usize> {
    let (Some(decomposition), Some(proof)) = (&run.decomposition, &run.proof) else {
        return BTreeSet::new();
    };
    proof.verdicts.proved_facts(&decomposition.tree)
}
