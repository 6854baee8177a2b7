//! A run: a problem with its findings, the statuses of its theorems, and their side checks.

use std::collections::{BTreeMap, BTreeSet};

use budget::stop::Reason;
use kernel::certificate::Certificate;
use lang::diag::{Code, Diagnostic};
use problem::Problem;
use problem::assumptions::Exclusion;
use problem::ledger::{Ledger, ReportedGoal};
use problem::method::RunLimit;
use problem::written::CheckedLeaf;
use project::omissions;
use sorted_prover::answers::Judging;
use sorted_prover::attempt::{Attempt, Withdrawn};
use sorted_prover::evidence::Evidence;
use sorted_prover::imported::ImportedModules;
use sorted_prover::search::conclusion::Findings;
use sorted_prover::search::stored::StoredProof;
use sorted_prover::vacuity::contradiction::Contradiction;
use vcgen::decompose::{BY_DEFINED_STEPS, Decomposition};
use vcgen::obligation::{ObligationIdx, TheoremPlan};
use verdict::confirmation::Confirmation;
use verdict::exit::ExitStatus;
use verdict::theorem::TheoremStatus;

use crate::assumptions::WithheldAssumption;
use crate::model::outcome::ModelOutcome;
use crate::recheck::RecheckResults;
use crate::statuses::{TheoremVerdict, Verdicts};

/// A module with the results of proving it.
#[derive(Debug)]
pub struct Run {
    /// The problem, with the assumptions that its proofs were offered, and all diagnostics.
    pub problem: Problem,
    /// The obligations of the sorted prover, unless the module has errors.
    pub decomposition: Option<Decomposition>,
    /// What the methods have found.
    pub ledger: Ledger,
    /// The options with which each theorem has been given an answer, if it has.
    pub judging: Option<Judging>,
    /// The results; `None` if the module has errors.
    pub proof: Option<Proof>,
    /// The result for its configured model; none without a configuration, or if that has errors.
    pub model: Option<ModelOutcome>,
}

impl Run {
    /// A run that has attempted no proof.
    pub fn unproved(problem: Problem, model: Option<ModelOutcome>) -> Self {
        Self { problem, decomposition: None, ledger: Ledger::default(), judging: None, proof: None, model }
    }

    /// The name of a fact.
    pub fn name(&self, fact: usize) -> &str {
        &self.problem.facts()[fact].name
    }

    /// The plan and the verdict of each theorem.
    pub fn theorems(&self) -> impl Iterator<Item = (&TheoremPlan, &TheoremVerdict)> {
        let plans = self.decomposition.iter().flat_map(|decomposition| &decomposition.tree.theorems);
        plans.zip(self.proof.iter().flat_map(|proof| &proof.verdicts.theorems))
    }

    /// The facts of the theorems that are proved.
    pub fn proved_theorems(&self) -> impl Iterator<Item = usize> {
        self.theorems()
            .filter(|(_, verdict)| verdict.status == TheoremStatus::Proved)
            .map(|(plan, _)| plan.fact)
    }

    /// The reported proof of a theorem, if it is the kernel's.
    pub fn kernel_proof(&self, theorem: usize) -> Option<&problem::proof::Proof> {
        self.proof.as_ref()?.verdicts.kernel.of(theorem)
    }

    /// The goals of those proofs that a selected theorem needs.
    pub fn kernel_goals(&self) -> impl Iterator<Item = &ReportedGoal> {
        self.proof.iter().flat_map(|proof| proof.verdicts.kernel_goals()).map(|(_, goal)| goal)
    }

    /// The names of the theorems that only the kernel has proved.
    pub fn untyped_theorems(&self) -> Vec<String> {
        let untyped = self.proved_theorems().filter(|theorem| self.kernel_proof(*theorem).is_some());
        untyped.map(|theorem| self.name(theorem).to_owned()).collect()
    }

    /// Those, and the lemmas with written proofs of which the sorted prover has only shown the definedness.
    pub fn kernel_theorems(&self) -> BTreeSet<String> {
        let defined = self.theorems().filter(|(plan, _)| is_defined_lemma(plan));
        defined.map(|(plan, _)| plan.name.clone()).chain(self.untyped_theorems()).collect()
    }

    /// The leaves of the written proofs that have been checked.
    pub fn checked_leaves(&self) -> &[CheckedLeaf] {
        self.ledger.written().map_or(&[], |written| &written.leaves)
    }

    /// The parsed files, as the kernel reads them.
    pub fn kernel_source(&self) -> kernel::Source {
        problem::kernel_source::source(&self.problem, self.ledger.written())
    }

    /// The proofs of some theorems for wider families.
    pub fn wider(&self) -> &[WiderProof] {
        self.proof.as_ref().map_or(&[], |proof| &proof.wider)
    }

    /// The fact index of the theorem with this name.
    pub fn fact_of(&self, theorem: &str) -> Option<usize> {
        self.decomposition
            .as_ref()?
            .tree
            .theorems
            .iter()
            .find(|plan| plan.name == theorem)
            .map(|plan| plan.fact)
    }

    /// Adds the warning that a limit has ended the run before its proof had a result.
    pub fn record_stop(&mut self, reason: Reason) {
        let message = format!("the proof has no result: {}", resources::stop_text(reason));
        let warning = Diagnostic::error(Code("stopped"), message, self.problem.ast.name.span, "not proved");
        self.problem.add_diagnostics([warning.warning()]);
    }

    /// Whether some theorem is neither proved nor refuted.
    pub fn has_open_theorem(&self) -> bool {
        self.proof.iter().flat_map(|proof| &proof.verdicts.theorems).any(|it| it.status.is_open())
    }

    /// What the run has [left out](omissions), if anything. A selection leaves out other theorems on purpose.
    pub fn omission(&self) -> Option<String> {
        let is_partial = self.proof.as_ref().is_some_and(|proof| proof.verdicts.is_partial);
        let all = self.problem.diagnostics.iter();
        omissions::describe(all.filter(|it| !is_partial || it.code != omissions::INNER_THEOREM))
    }
}

/// The results for a module's obligations.
#[derive(Debug)]
pub struct Proof {
    /// The result of each attempted obligation.
    pub attempts: BTreeMap<ObligationIdx, Attempt>,
    /// The verdicts on obligations and theorems.
    pub verdicts: Verdicts,
    /// The results of the counterexample searches.
    pub evidence: Evidence,
    /// The contradictions that vacuity checks found.
    pub contradictions: BTreeMap<ObligationIdx, Contradiction>,
    /// The helper lemmas that are not proved, so that the last attempts could not use them.
    pub withdrawn: Withdrawn,
    /// The results for the imported modules whose theorems are used.
    pub imports: ImportedModules,
    /// The derivations of the proved theorems, for a later run.
    pub stored: StoredProof,
    /// For each theorem that is violated with other constants, by its fact, what excludes those.
    pub exclusions: BTreeMap<usize, Exclusion>,
    /// The limit that has ended the search before every theorem was proved.
    pub limit: Option<RunLimit>,
    /// What the search has found besides proofs.
    pub findings: Findings,
    /// The proofs of some theorems for wider families than that of this run.
    pub wider: Vec<WiderProof>,
    /// The implicit assumptions that theorems need and that were not added.
    pub withheld: Vec<WithheldAssumption>,
    /// The result of rechecking decomposition, if requested.
    pub recheck: Option<RecheckResults>,
    /// The kernel's result, if it has run.
    pub kernel: Option<Confirmation>,
    /// The certificates that it has checked, that of the reported family first. Only `--kernel` and `--write` are sure to give them.
    pub certificates: Vec<Certificate>,
}

/// Whether the search has proved every theorem of the module, and no side check has failed.
pub fn is_verified(run: &Run) -> bool {
    search_status(run) == ExitStatus::Proved
        && run.proof.as_ref().is_some_and(|proof| proof.verdicts.is_verified())
}

/// How the searches and the side checks have ended. It is no exit code: [`verdict::judge`] adds the kernel's result and
/// the user's policy.
///
/// Unsupported theorems are usage errors, unless the module's model could be checked: then the module is valid TLA+,
/// and they only block the proof.
pub fn search_status(run: &Run) -> ExitStatus {
    let is_model_checked = run.model.as_ref().is_some_and(|it| it.check.has_passed() || it.is_violated());
    let of_errors = match (run.problem.has_errors(), is_model_checked) {
        (false, _) => ExitStatus::Proved,
        (true, true) => ExitStatus::Undecided,
        (true, false) => ExitStatus::Usage,
    };
    let of_proof = run.proof.as_ref().map_or(ExitStatus::Undecided, |proof| proof.verdicts.exit());
    let of_omissions = run.omission().map_or(ExitStatus::Proved, |_| ExitStatus::Undecided);
    let of_model = run.model.as_ref().map_or(ExitStatus::Proved, |it| it.status);
    [of_errors, of_omissions, of_model].into_iter().fold(of_proof, ExitStatus::and)
}

/// The obligations that the theorems of a module need, all together, in the order of the tree.
pub fn needed(proof: &Proof) -> BTreeSet<ObligationIdx> {
    proof.verdicts.theorems.iter().flat_map(|verdict| verdict.needed.iter().copied()).collect()
}

/// The run for a wider family than that of the reported one.
#[derive(Debug)]
pub struct WiderProof {
    /// The names of the theorems for which it is the widest that has a proof.
    pub theorems: BTreeSet<String>,
    /// Those of them that have no proof for the reported family.
    pub only_here: BTreeSet<String>,
    /// The run.
    pub run: Run,
}

/// Whether the kernel has proved a lemma by its written steps, and the sorted prover has shown it to be well defined.
pub(crate) fn is_defined_lemma(plan: &TheoremPlan) -> bool {
    plan.alternatives.iter().any(|alternative| alternative.name == BY_DEFINED_STEPS)
}
