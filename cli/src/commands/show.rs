//! `paxprove show`: prints an intermediate representation, from the syntax tree to SMT-LIB.

use std::fmt::Write as _;

use anyhow::Result;
use describe::module_diagnostics;
use problem::select::Selection;
use problem::source::{read_all, read_main};
use report::text::Style;
use sorted_prover::attempt::verification_condition;
use sorted_prover::decomposed::{Decomposed, PLAIN, decompose_selected};
use sorted_prover::selected::is_selected_with_owner;
use vcgen::decompose::Decomposition;
use vcgen::obligation::ObligationIdx;
use verdict::exit::ExitStatus;

use super::Output;
use crate::args::{Show, Stage};

/// Shows one intermediate representation (a stage) of each file.
pub fn run(args: &Show, style: Style) -> Result<Output> {
    let selection = Selection::new(&args.only)?;
    let mut text = String::new();
    let mut status = ExitStatus::Proved;
    for file in &args.input.files {
        let wanted = &args.input.wanted(&[]);
        let all = match args.stage {
            // The main module is shown even if it has no theorems.
            Stage::Ast | Stage::Typed => vec![read_main(file, wanted)?.into()],
            Stage::Tree | Stage::Obligations | Stage::Vc | Stage::Smt2 => {
                decompose_selected(read_all(file, wanted)?, &selection, PLAIN)
            }
        };
        for decomposed in &all {
            let problem = &decomposed.problem;
            super::warn_of_ignored_code(&problem.diagnostics)?;
            match render_stage(decomposed, args.stage, &selection) {
                Some(shown) if shown.is_empty() => status = status.and(ExitStatus::NothingSelected),
                Some(shown) => text.push_str(&shown),
                None => {
                    text.push_str(&module_diagnostics(problem, &problem.diagnostics, style));
                    status = status.and(ExitStatus::Usage);
                }
            }
        }
    }
    Ok(Output { text, status })
}

/// Renders the stage. Returns `None` if errors prevent reaching it.
fn render_stage(decomposed: &Decomposed, stage: Stage, selection: &Selection) -> Option<String> {
    match stage {
        Stage::Ast => (!decomposed.problem.has_errors() || decomposed.problem.typed.is_some())
            .then(|| lang::print::module(&decomposed.problem.ast)),
        Stage::Typed => Some(lang::print_typed::module(decomposed.problem.typed.as_ref()?)),
        Stage::Tree => Some(vcgen::print::tree(&decomposed.decomposition.as_ref()?.tree)),
        Stage::Obligations => {
            let decomposition = decomposed.decomposition.as_ref()?;
            let selected = selected_obligations(decomposition, selection).into_iter();
            let obligations = selected.map(|idx| &decomposition.tree.obligations[idx]);
            Some(vcgen::print::obligations(&decomposition.program, obligations))
        }
        Stage::Vc => render_each_obligation(decomposed, selection, |decomposition, idx| {
            vcgen::print::vc(&verification_condition(
                &decomposition.program,
                &decomposition.tree.obligations[idx],
                None,
            ))
        }),
        Stage::Smt2 => render_each_obligation(decomposed, selection, |decomposition, idx| {
            let vc =
                verification_condition(&decomposition.program, &decomposition.tree.obligations[idx], None);
            vc.stages.last().map_or_default(|stage| solver::smtlib::print(&vc, stage))
        }),
    }
}

fn render_each_obligation(
    decomposed: &Decomposed,
    selection: &Selection,
    print: impl Fn(&Decomposition, ObligationIdx) -> String,
) -> Option<String> {
    let decomposition = decomposed.decomposition.as_ref()?;
    let mut out = String::new();
    for obligation_idx in selected_obligations(decomposition, selection) {
        let text = print(decomposition, obligation_idx);
        let id = &decomposition.tree.obligations[obligation_idx].id;
        let _ = writeln!(out, "; {id}\n{}\n", text.trim_end());
    }
    Some(out)
}

/// The selected obligations, vacuity checks among them, in the order of the tree.
pub fn selected_obligations(decomposition: &Decomposition, selection: &Selection) -> Vec<ObligationIdx> {
    let all = decomposition.tree.obligations.ids();
    all.filter(|idx| is_selected_with_owner(decomposition, selection, *idx)).collect()
}
