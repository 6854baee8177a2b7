//! Writes the proof file of a run: what the run has proved, and what the file has had of the other theorems.

use std::path::PathBuf;

use anyhow::Result;
use audit::assumptions::added_assumptions;
use audit::run::Run;
use kernel::certificate::{Certificate, ModuleProof, Origin, Rule, Step};
use lang::ast::UnitKind;
use problem::Problem;
use project::proof_file;

use super::{ProofFile, family, path};

/// Writes the tables that `try` has made ready, or the certificates that the kernel has confirmed. Returns the path of the
/// file, unless the run has nothing to keep.
pub fn write(run: &Run) -> Result<Option<PathBuf>> {
    let runs = [run].into_iter().chain(run.wider().iter().map(|it| &it.run));
    let mut families: Vec<Certificate> = runs.filter_map(certificate).collect();
    if families.is_empty() {
        return Ok(None);
    }

    let path = path(&run.problem);
    // The run has warned of a file that cannot be read.
    let ProofFile(old) = ProofFile::of(proof_file::read(&path).unwrap_or_default().as_ref(), &run.problem);
    for (family, modules) in old {
        carry_over(&mut families, Certificate { family, ..Certificate::new(modules) }, run);
    }
    let wider = families.split_off(1);
    proof_file::write(&path, &Certificate { wider, ..families.remove(0) })?;
    Ok(Some(path))
}

/// What there is to keep of one family.
fn certificate(run: &Run) -> Option<Certificate> {
    let modules = if run.judging.is_some() { vec![tables(run)?] } else { confirmed(run)? };
    Some(Certificate { family: family(run.problem.model.as_ref()), ..Certificate::new(modules) })
}

/// The tables of a run as one proof.
fn tables(run: &Run) -> Option<ModuleProof> {
    let mut tables = run.ledger.replayed_tables();
    let mut whole = tables.next()?.clone();
    for table in tables {
        let steps = table.steps.iter().filter(|it| !whole.steps.contains(it)).cloned().collect();
        append(&mut whole, steps, &table.assumptions);
    }
    Some(whole)
}

/// The proofs that the kernel has confirmed, with the assumptions of each theorem.
fn confirmed(run: &Run) -> Option<Vec<ModuleProof>> {
    // Those of the wider families follow its own, which it lacks if it has proved nothing itself.
    let certificates = &run.proof.as_ref()?.certificates;
    let n_wider: usize =
        run.wider().iter().flat_map(|it| &it.run.proof).map(|it| it.certificates.len()).sum();
    let mut modules = certificates.first().filter(|_| certificates.len() > n_wider)?.modules.clone();
    let own = modules.last_mut().filter(|it| it.steps.iter().any(Step::is_conclusion))?;
    for step in own.steps.iter_mut().filter(|it| it.is_conclusion()) {
        step.assumptions = run.fact_of(&step.subject).map(|theorem| {
            let reported = added_assumptions(run).filter(|it| it.theorems.contains(&theorem));
            let reported: Vec<&String> = reported.map(|it| &it.statement).collect();
            own.assumptions.iter().filter(|it| reported.contains(it)).cloned().collect()
        });
    }
    Some(modules)
}

/// Adds the old proofs of the theorems that have no new one in any family. So `try` keeps a proof of liveness, and `prove`
/// a table with open cells.
fn carry_over(families: &mut Vec<Certificate>, mut old: Certificate, run: &Run) {
    let Some(earlier) = old.modules.pop() else { return };
    let proofs = || families.iter().filter_map(|it| it.modules.last());
    let is_replaced_in = |new: &ModuleProof, step: &Step| {
        let is_proved = |theorem: &str| new.conclusion(theorem).is_some();
        // Only `try` makes another table of the cells that an open theorem has.
        if step.rule == Rule::JointInduction && run.judging.is_none() {
            return step
                .conjuncts
                .iter()
                .all(|it| !matches!(&it.of, Origin::Theorem(name) if !is_proved(name)));
        }
        new.steps.iter().any(|it| it.is_like(step)) || (is_main(step) && is_proved(&step.subject))
    };
    let is_wanted = |step: &Step| {
        (step.assumptions.is_some() || step.rule == Rule::JointInduction)
            && is_defined(&run.problem, &step.subject)
            && !proofs().any(|new| is_replaced_in(new, step))
    };
    if !earlier.steps.iter().any(is_wanted) {
        return;
    }

    let position = families.iter().position(|it| it.family == old.family);
    let new = position.and_then(|it| families[it].modules.last());
    let mut steps = earlier.steps.clone();
    steps.retain(|step| !new.is_some_and(|new| new.steps.contains(step) || is_replaced_in(new, step)));

    let Some(new) = position.map(|it| &mut families[it].modules) else {
        old.modules.push(earlier);
        return families.push(old);
    };
    old.modules.retain(|imported| new.iter().all(|it| it.module != imported.module));
    new.splice(..0, old.modules);
    new.last_mut().into_iter().for_each(|own| append(own, steps.clone(), &earlier.assumptions));
}

/// Whether a step proves its subject, or is the table of that theorem.
fn is_main(step: &Step) -> bool {
    step.is_conclusion() || step.rule == Rule::JointInduction
}

/// Whether a module still has a theorem, or a definition that another selection of its properties would make one.
fn is_defined(problem: &Problem, name: &str) -> bool {
    let mut units = problem.library.iter().chain([&problem.ast]).flat_map(|module| &module.units);
    problem.theorems().any(|it| problem.facts()[it].name == name)
        || units.any(|unit| matches!(&unit.kind, UnitKind::Operator(it) if it.name.text == name))
}

fn append(proof: &mut ModuleProof, steps: Vec<Step>, assumptions: &[String]) {
    let further: Vec<String> =
        assumptions.iter().filter(|it| !proof.assumptions.contains(it)).cloned().collect();
    proof.assumptions.extend(further);
    proof.steps.extend(steps);
}
