//! Judges the proposals of inference by proving the module with each written into it.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use anyhow::Result;
use engine::attempt::Solving;
use engine::driver::Run;
use eval::search::conjuncts;
use infer::{
    Effort, Formula, Gaps, InvariantForm, Judge, ModuleJudge, Proposal, ProverCounterexample,
    is_type_constraint,
};
use lang::typed::{Expr, Module};

use crate::edit::{EditBuilder, ModuleEdit};
use crate::proof::{Prover, STANDARD_MODULES, used_conjuncts};

pub(crate) struct EditJudge<'a> {
    prover: Prover<'a>,
    /// The theorems that state the properties.
    theorems: Vec<String>,
    report_progress: &'a (dyn Fn(&str) + Sync),
    /// The last edit that is proved.
    edited: Option<(ModuleEdit, Run)>,
    /// The proof of the unedited module.
    unchanged: Option<Run>,
    /// The last run that has failed, with the module whose states inference knows.
    failed: Option<(Run, Module)>,
}

impl<'a> EditJudge<'a> {
    pub(crate) fn new(
        prover: Prover<'a>,
        theorems: Vec<String>,
        report_progress: &'a (dyn Fn(&str) + Sync),
    ) -> Self {
        Self { prover, theorems, report_progress, edited: None, unchanged: None, failed: None }
    }

    /// The last proof of an edited module, and that of the unedited one.
    pub(crate) fn into_proofs(self) -> (Option<(ModuleEdit, Run)>, Option<Run>) {
        (self.edited, self.unchanged)
    }

    /// The edit for a proposal, with the fewest standard modules that define its operators.
    fn edit(&self, proposal: &Proposal<'_>) -> ModuleEdit {
        let Proposal { module, protocol, sum_name, form, .. } = *proposal;
        let texts = |formulas: &[Formula]| formulas.iter().map(|it| it.text.clone()).collect::<Vec<_>>();
        let typing = if form == InvariantForm::Lemmas { Vec::new() } else { texts(proposal.types) };
        let is_typing = |written: &Expr| {
            conjuncts(module, "claim", written).iter().all(|it| is_type_constraint(&it.formula))
        };
        let is_typing: Vec<bool> = protocol.written.iter().map(is_typing).collect();
        let builder = EditBuilder {
            front: self.prover.front,
            module,
            protocol,
            typing: &typing,
            sum_name,
            is_typing: &is_typing,
        };

        let mut subsets = vec![Vec::new()];
        for name in STANDARD_MODULES {
            subsets.extend(subsets.clone().into_iter().map(|subset| [subset, vec![name]].concat()));
        }
        subsets.sort_by_key(Vec::len);

        let build = |modules: &[&str]| builder.build(&texts(proposal.conjuncts), form, modules);
        let mut edits = subsets.iter().map(|modules| build(modules));
        edits.find(|edit| self.prover.is_well_formed(edit)).unwrap_or_else(|| build(&[]))
    }
}

impl Judge for EditJudge<'_> {
    fn is_proved(&mut self, _: &Formula) -> bool {
        false
    }

    fn prove(&mut self, proposal: &Proposal<'_>, effort: Effort) -> Result<Option<Gaps>> {
        let edit = self.edit(proposal);
        let (run, gaps) = self.prover.prove_edited(&edit, effort)?;
        if gaps.is_some() {
            self.failed = Some((run, proposal.module.clone()));
        } else {
            self.edited = Some((edit, run));
        }
        Ok(gaps)
    }

    fn counterexamples(&mut self) -> Vec<ProverCounterexample> {
        self.failed.as_ref().map(|(run, module)| self.prover.counterexamples(run, module)).unwrap_or_default()
    }

    fn used_conjuncts(&self) -> BTreeSet<usize> {
        self.edited.as_ref().map(|(edit, run)| used_conjuncts(run, edit)).unwrap_or_default()
    }

    fn report_progress(&self, activity: &str) {
        (self.report_progress)(activity);
    }
}

impl ModuleJudge for EditJudge<'_> {
    fn prove_unchanged(&mut self, effort: Effort, time: Duration) -> Result<bool> {
        let (prover, end) = (self.prover, Instant::now() + time);
        self.unchanged = prover.solving.stop.with_limit(
            || Instant::now() >= end,
            |stop| {
                let prover = Prover { solving: Solving { stop, ..prover.solving }, restated: &[], ..prover };
                prover.prove_unchanged(&self.theorems, effort)
            },
        )?;
        Ok(self.unchanged.is_some())
    }
}
