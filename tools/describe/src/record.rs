//! Turns a run into a [`Record`]: the plain data that the verdict and all output formats need.

mod caveats;
pub mod model;
mod next_step;
pub mod obligations;
mod steps;
pub mod theorems;

use audit::assumptions::{added_assumptions, declaration};
use audit::run::{Run, search_status};
use lang::typed::{Fact, FactKind, Inherited};
use problem::ORIGIN_NOTE;
use sorted_prover::imported::used_theorems;
use sorted_prover::search::{INFERENCE, OPEN_STEPS};
use vcgen::decompose::Decomposition;
use verdict::Record;
use verdict::finding::Finding;
use verdict::obligation::Totals;
use verdict::record::{AddedAssumption, Check, Extent, Import, Note, NoteKind, Proof};

use crate::Request;
use crate::assumptions::{added_notes, assumed_sorts, withheld_assumptions};
use crate::findings::detailed_findings;

/// The record of a run.
pub(crate) fn record(run: &Run, request: &Request) -> Record {
    let problem = &run.problem;
    let added = added_assumptions(run).zip(added_notes(run)).map(|(assumption, note)| AddedAssumption {
        declaration: declaration(assumption),
        is_type_premise: assumption.is_type_premise(),
        note,
    });
    let with_next_step = |it: Finding| Finding { next_step: next_step::of(run, request, &it), ..it };
    Record {
        file: problem.file.clone(),
        name: problem.ast.name.text.clone(),
        span: problem.ast.name.span,
        sources: problem.sources.clone(),
        unnamed: problem.unnamed.clone(),
        diagnostics: problem.diagnostics.clone(),
        search_status: search_status(run),
        model: run.model.as_ref().map(|outcome| model::model(problem, outcome)),
        proof: run.proof.as_ref().zip(run.decomposition.as_ref()).map(|(it, of)| proof(run, it, of, request)),
        findings: detailed_findings(run, request).into_iter().map(with_next_step).collect(),
        family: model::family(run),
        added: added.collect(),
        omission: run.omission(),
        caveats: caveats::of(run),
        steps: run.checked_leaves().iter().map(steps::step).collect(),
        times: problem.times,
    }
}

fn proof(run: &Run, proof: &audit::run::Proof, decomposition: &Decomposition, request: &Request) -> Proof {
    let (tree, facts, verdicts) = (&decomposition.tree, &decomposition.program.module.facts, &proof.verdicts);
    let checks = verdicts.checks.iter().map(|check| Check {
        kind: check.kind.name(),
        theorems: check.theorems.iter().map(|fact| facts[*fact].name.clone()).collect(),
        constants: check.constants.clone(),
        result: check.result.name(),
        reason: check.result.reason(),
    });
    // Implicit assumptions are named by their statements; notes list those that are used.
    let is_written =
        |fact: &&Fact| fact.kind != FactKind::Theorem && (fact.root || !fact.name.contains([' ', '(']));

    let obligations = obligations::attempted(run, proof, decomposition);
    Proof {
        theorems: theorems::all(run, proof, decomposition),
        totals: Totals::of(&obligations),
        obligations,
        vacuity: obligations::vacuity(proof, tree),
        checks: checks.collect(),
        kernel: proof.kernel.clone(),
        status: verdicts.exit(),
        extent: match (verdicts.is_partial, verdicts.is_sharded) {
            (true, true) => Extent::Shards,
            (true, false) => Extent::Selection,
            (false, _) if verdicts.is_complete() => Extent::Whole,
            (false, _) => Extent::Nothing,
        },
        is_unfinished: verdicts.unfinished.is_some(),
        may_infer: request.options.may_infer,
        emptiness: theorems::emptiness(run, proof),
        problems: run_level_problems(proof),
        notes: tree.notes.iter().map(|text| note(text)).collect(),
        assumptions: facts.iter().filter(is_written).map(|fact| fact.name.clone()).collect(),
        implicit: assumed_sorts(run),
        withheld: withheld_assumptions(run),
        imports: imports(proof, decomposition),
        n_proof_lines: studies::size::size(&run.problem).proof,
        recheck: proof.recheck.as_ref().map(|results| obligations::recheck(results, tree)),
    }
}

fn note(text: &str) -> Note {
    let kinds = [
        (ORIGIN_NOTE, NoteKind::Origin),
        (INFERENCE, NoteKind::Inference),
        (OPEN_STEPS, NoteKind::OpenSteps),
    ];
    let kind = kinds
        .into_iter()
        .find(|(start, _)| text.starts_with(start))
        .map_or(NoteKind::Other, |(_, kind)| kind);
    Note { kind, text: text.to_owned() }
}

fn imports(proof: &audit::run::Proof, decomposition: &Decomposition) -> Vec<Import> {
    let used = used_theorems(decomposition, &proof.attempts);
    let used = used.iter().map(|position| &decomposition.program.module.inherited[*position]);
    let imports = proof.imports.iter().map(|(module, other)| Import {
        module: module.clone(),
        proved: other.proved.iter().cloned().collect(),
        used: used.clone().filter(|theorem| theorem.module == *module).map(Inherited::name).collect(),
        n_obligations: other.n_obligations,
        rlimit: other.rlimit,
    });
    imports.collect()
}

/// Problems of the run as a whole, which have no source location.
fn run_level_problems(proof: &audit::run::Proof) -> Vec<String> {
    let mut remarks: Vec<String> =
        proof.verdicts.internal.iter().map(|problem| format!("internal error: {problem}")).collect();
    remarks.extend(proof.verdicts.unfinished.iter().map(ToString::to_string));
    if !proof.verdicts.has_theorem {
        remarks.push(
            "the module states no theorem, so nothing was checked: write `THEOREM Spec => []Inv`, or pass \
             `--invariant Inv`"
                .to_owned(),
        );
    } else if proof.verdicts.n_selected == 0 {
        remarks.push("the selection matches nothing, so nothing was checked".to_owned());
    }
    remarks
}
