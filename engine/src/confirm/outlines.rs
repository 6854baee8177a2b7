//! Tells the kernel how each theorem of a run has been proved.

use audit::run::Run;
use confirm::cores::Core;
use confirm::outline::{Method, Origin, Outline, TheoremOutline};
use instances::theorems::extended_modules;
use kernel::certificate::{ModuleProof, Rule};
use problem::Problem;
use problem::assumption_texts::is_about_module;
use problem::ledger::ReportedGoal;
use problem::proof::GoalKind;
use problem::written::WrittenProofs;
use sorted_prover::outline::{ProvedTheorem, SortedProofs, outline};
use verdict::theorem::TheoremStatus;

use super::known::confirmed_by_construction;

/// The outlines of the modules whose theorems a run imports, each after those that it imports itself, and then that of the
/// run's own module.
pub fn outlines(run: &Run) -> Vec<Outline> {
    let imports = run.proof.iter().flat_map(|proof| proof.imports.values());
    let mut all = Vec::<Outline>::new();
    for outline in imports.flat_map(|it| &it.outlines) {
        // Each importer has had a module proved up to the last theorem that it uses.
        match all.iter_mut().find(|known| known.module == outline.module) {
            Some(known) if known.theorems.len() < outline.theorems.len() => known.clone_from(outline),
            Some(_) => {}
            None => all.push(outline.clone()),
        }
    }
    all.push(own_outline(run));
    all
}

/// The same for the run of an imported module. The untyped kernel rarely needs an implicit assumption about sorts, and each
/// `INSTANCE` would have to prove it, so only those of finiteness are kept.
pub(crate) fn of_import(run: &Run) -> Vec<Outline> {
    let mut all = outlines(run);
    for outline in &mut all {
        outline.assumptions.retain(|assumption| assumption.starts_with("IsFiniteSet"));
    }
    all
}

/// Gives the outlines of a run the proofs of its proof file. A run that has replayed those has imported no module itself.
pub(super) fn add_kept(outlines: &mut Vec<Outline>, kept: &[ModuleProof], problem: &Problem) {
    // An assumption for an extended module would be one of the run's own, which the report does not list.
    let extended = extended_modules(&problem.ast, &problem.library);
    let is_imported = |name: &String| {
        problem.library.iter().any(|it| it.name.text == *name)
            && extended.iter().all(|it| it.name.text != *name)
    };
    for proof in kept {
        let mut kept = proof.clone();
        // Only the outline says which type premises a lemma may have.
        kept.steps.retain(|step| step.rule != Rule::Deduction || step.formulas.is_empty());
        if let Some(outline) = outlines.iter_mut().find(|it| it.module == proof.module) {
            outline.kept = kept;
        } else if is_imported(&proof.module) {
            let module = proof.module.clone();
            let imported =
                Outline { module, assumptions: proof.assumptions.clone(), kept, ..Outline::default() };
            outlines.insert(outlines.len() - 1, imported);
        }
    }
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
