//! Tells the kernel how each theorem of a run has been proved.

use anyhow::Result;
use audit::run::Run;
use confirm::cores::Core;
use confirm::outline::{Method, Origin, Outline, TheoremOutline};
use problem::assumption_texts::is_about_module;
use problem::ledger::ReportedGoal;
use problem::proof::GoalKind;
use problem::select::Selection;
use problem::written::WrittenProofs;
use project::load::LoadedModule;
use sorted_prover::outline::{ProvedTheorem, SortedProofs, outline};
use sorted_prover::solving::Solving;
use sorted_prover::solving::Techniques;
use verdict::theorem::TheoremStatus;

use super::known::confirmed_by_construction;
use crate::driver;

/// The outlines of the modules whose theorems a run imports, followed by that of its own module. The imported modules are
/// proved again to obtain their unsat cores.
pub fn outlines(run: &Run, solving: &Solving<'_>) -> Result<Vec<Outline>> {
    let mut all = Vec::new();
    collect(run, solving, &mut all)?;
    // The untyped kernel rarely needs an implicit assumption about sorts, and each `INSTANCE` would have to prove it. So
    // imported modules keep only their finiteness assumptions.
    for instantiated in all.iter_mut().rev().skip(1) {
        instantiated.assumptions.retain(|assumption| assumption.starts_with("IsFiniteSet"));
    }
    Ok(all)
}

fn collect(run: &Run, solving: &Solving<'_>, all: &mut Vec<Outline>) -> Result<()> {
    let problem = &run.problem;
    let is_imported =
        |name: &String| run.proof.as_ref().is_some_and(|proof| proof.imports.contains_key(name));
    for module in problem.library.iter().filter(|module| is_imported(&module.name.text)) {
        if all.iter().all(|known| known.module != module.name.text) {
            let loaded =
                LoadedModule::from_parsed(problem.sources.clone(), module.clone(), problem.library.clone());
            let quiet = Solving { search: None, ..solving.without(Techniques::KERNEL).unannounced() };
            let imported = driver::prove_without_witnesses(
                problem::pose(&problem.file, loaded),
                Selection::everything(),
                &quiet,
            )?;
            collect(&imported, solving, all)?;
        }
    }
    all.push(own_outline(run));
    Ok(())
}

fn own_outline(run: &Run) -> Outline {
    let problem = &run.problem;
    let empty = Outline {
        module: problem.ast.name.text.clone(),
        written: run.ledger.written().map_or_default(WrittenProofs::confirmed_theorems),
        ..Outline::default()
    };
    let (Some(proof), Some(decomposition)) = (&run.proof, &run.decomposition) else { return empty };
    let proved = run
        .theorems()
        .filter(|(_, verdict)| matches!(verdict.status, TheoremStatus::Proved | TheoremStatus::Vacuous));
    let proved = proved.map(|(plan, verdict)| ProvedTheorem {
        plan,
        alternative: verdict.alternative,
        candidates: &verdict.candidates,
        needed: &verdict.needed,
        uses: &verdict.uses,
    });
    let sorted = SortedProofs { decomposition, attempts: &proof.attempts, stored: &proof.stored };
    let mut outline = outline(sorted, proved.collect(), empty);
    outline.assumptions.retain(|text| is_about_module(problem, &decomposition.program.module, text));

    let confirmed = confirmed_by_construction(run);
    for theorem in &mut outline.theorems {
        if let Some(fact) = run.fact_of(&theorem.name) {
            add_kernel_proof(run, fact, theorem);
        }
        theorem.needs_repetition = !theorem.untyped.is_empty() && !confirmed.contains_key(&theorem.name);
    }
    outline
}

/// Adds what the kernel has found for a theorem.
fn add_kernel_proof(run: &Run, fact: usize, theorem: &mut TheoremOutline) {
    if run.problem.is_standard(fact) {
        theorem.origin = Origin::Standard;
    }
    if let Some((_, induction)) = run.ledger.inductions().find(|(proved, _)| *proved == fact) {
        theorem.untyped.clone_from(&induction.steps);
    }
    if let Some(proof) = run.kernel_proof(fact) {
        theorem.method = if proof.induction.is_some() { Method::Untyped } else { Method::Steps };
        let goals = run.proof.iter().flat_map(|proof| proof.verdicts.kernel.goals_of(fact));
        let cited = if let lang::typed::Proof::By(hints) = &run.problem.facts()[fact].proof {
            &hints.facts[..]
        } else {
            &[]
        };
        let core = |ReportedGoal { id, goal, .. }: &ReportedGoal| Core {
            id: id.clone(),
            branch: if let GoalKind::Step(branch) = &goal.kind { branch.clone() } else { String::new() },
            labels: goal
                .core
                .iter()
                .cloned()
                .chain(cited.iter().map(|fact| run.name(*fact).to_owned()))
                .collect(),
        };
        theorem.cores = goals.map(core).collect();
    }
}
