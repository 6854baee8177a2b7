//! Side checks: the tests around a proof that decide whether it says what the user asked, and their effect on the
//! verdicts.
//!
//! Invariants: recording a check is the only way to change a theorem's status, and it never makes one proved. A check
//! that could not be run is recorded as such, and every report names it.

use std::collections::BTreeSet;

use lang::diag::Diagnostic;
use lang::typed::alpha::Key;
use vcgen::obligation::{ProofTree, SpecificationPart, VacuitySubject};
use verdict::obligation::VacuityVerdict;
use verdict::theorem::TheoremStatus;

use crate::statuses::{ObligationVerdict, Verdicts};

/// A side check of some theorems, with its result.
#[derive(Clone, Debug)]
pub struct SideCheck {
    /// What is checked.
    pub kind: CheckKind,
    /// The fact indices of the theorems.
    pub theorems: BTreeSet<usize>,
    /// For [`CheckKind::LargerSizes`], the constants that are enlarged.
    pub constants: Vec<String>,
    /// The result.
    pub result: CheckResult,
}

/// What a side check establishes if it passes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum CheckKind {
    /// The module's assumptions are true of the configured model.
    Assumptions,
    /// The assumptions that the prover has added fit the module and its configuration.
    ImplicitAssumptions,
    /// No such assumption is the proof of a conjunct about constants.
    ConstantGoals,
    /// The derived invariants hold in sampled reachable states.
    SampledStates,
    /// The configured model has an initial state.
    InitialState,
    /// The specification has a fair behavior, and its next-state action includes the fair actions.
    Fairness,
    /// The model checker agrees with the prover's verdict on a theorem that is not proved.
    Counterexample,
    /// With larger constants the assumptions hold, a state exists, and nothing is violated.
    LargerSizes,
    /// No sorted proof assumes a theorem that has only an untyped one.
    Encodings,
    /// Each action can be taken. Where vacuity checks show that, it is not recorded.
    DeadActions,
}

/// The result of a side check.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CheckResult {
    /// It ran and found nothing wrong.
    Passed,
    /// It found something wrong.
    Failed(Failure),
    /// It could not be run to a result, for this reason.
    NotRun(String),
}

/// What a failed side check has found.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Failure {
    /// The proofs depend on the fact with this name, which they may not use.
    DependsOn(String),
    /// The proofs do not count, as the error explains. They depend on the fact with this name.
    Rejected(String, Box<Diagnostic>),
    /// The theorems hold only vacuously.
    Vacuous(Box<Diagnostic>),
    /// A behavior violates the theorems.
    Violated(Box<Diagnostic>),
    /// The counterexamples may not apply to the configured model.
    OutsideModel,
    /// They may not satisfy a liveness premise.
    Unconfirmed,
    /// The assumptions are contradictory only with the sorts that the prover gave the constants.
    SortMismatch,
    /// The theorems stay proved, but say less than they seem to, for this reason.
    Limited(String),
}

impl SideCheck {
    pub(crate) fn new(
        kind: CheckKind,
        theorems: impl IntoIterator<Item = usize>,
        result: impl Into<CheckResult>,
    ) -> Self {
        Self { kind, theorems: theorems.into_iter().collect(), constants: Vec::new(), result: result.into() }
    }
}

impl CheckKind {
    /// Every kind.
    pub const ALL: [Self; 10] = [
        Self::Assumptions,
        Self::ImplicitAssumptions,
        Self::ConstantGoals,
        Self::SampledStates,
        Self::InitialState,
        Self::Fairness,
        Self::Counterexample,
        Self::LargerSizes,
        Self::Encodings,
        Self::DeadActions,
    ];

    /// What the check tests, as the end of "It tests that".
    pub fn purpose(self) -> &'static str {
        match self {
            Self::Assumptions => "the assumptions of the module are true of the configured model",
            Self::ImplicitAssumptions => {
                "the assumptions that the prover has added fit the module and its configuration"
            }
            Self::ConstantGoals => "no conjunct about constants is proved merely by assuming it",
            Self::SampledStates => {
                "the proved invariants, also the inferred ones, hold on random walks of the model"
            }
            Self::InitialState => {
                "the specification has an initial state, without which every invariant would hold"
            }
            Self::Fairness => {
                "the specification has a fair behavior, without which every liveness property would hold"
            }
            Self::Counterexample => {
                "the model checker agrees with the verdict on a theorem that is not proved"
            }
            Self::LargerSizes => {
                "the assumptions admit a larger instance, without which no proof is reported for all sizes"
            }
            Self::Encodings => "no proof with sorts assumes a theorem that has only a proof without them",
            Self::DeadActions => "each action of the specification can be taken",
        }
    }

    /// The name in reports.
    pub fn name(self) -> &'static str {
        match self {
            Self::Assumptions => "assumptions",
            Self::ImplicitAssumptions => "implicit-assumptions",
            Self::ConstantGoals => "constant-goals",
            Self::SampledStates => "sampled-states",
            Self::InitialState => "initial-state",
            Self::Fairness => "fairness",
            Self::Counterexample => "counterexample",
            Self::LargerSizes => "larger-sizes",
            Self::Encodings => "encodings",
            Self::DeadActions => "dead-actions",
        }
    }
}

impl From<Failure> for CheckResult {
    fn from(failure: Failure) -> Self {
        Self::Failed(failure)
    }
}

impl CheckResult {
    /// That of a check that needs the sorts of a theorem that has none.
    pub(crate) fn without_sorts() -> Self {
        Self::NotRun("sort inference has rejected the theorem".to_owned())
    }

    /// The name in reports.
    pub fn name(&self) -> &'static str {
        match self {
            Self::Passed => "passed",
            Self::Failed(_) => "failed",
            Self::NotRun(_) => "not-run",
        }
    }

    /// Why the check has not passed.
    pub fn reason(&self) -> Option<String> {
        match self {
            Self::Passed => None,
            Self::Failed(failure) => Some(failure.reason()),
            Self::NotRun(reason) => Some(reason.clone()),
        }
    }
}

impl Failure {
    fn reason(&self) -> String {
        match self {
            Self::DependsOn(fact) => format!("the proof depends on `{fact}`"),
            Self::Rejected(_, error) | Self::Vacuous(error) | Self::Violated(error) => error.message.clone(),
            Self::OutsideModel => "the counterexample may not apply to the configured model".to_owned(),
            Self::Unconfirmed => "a liveness premise may exclude the trace".to_owned(),
            Self::SortMismatch => "the sorts of the constants do not fit the configured model".to_owned(),
            Self::Limited(reason) => reason.clone(),
        }
    }

    /// The error that reports it, unless the check has its own report.
    pub fn diagnostic(&self) -> Option<&Diagnostic> {
        match self {
            Self::Rejected(_, error) | Self::Vacuous(error) | Self::Violated(error) => Some(error),
            Self::DependsOn(_)
            | Self::OutsideModel
            | Self::Unconfirmed
            | Self::SortMismatch
            | Self::Limited(_) => None,
        }
    }
}

impl Verdicts {
    /// Whether the proof of some theorem has had the vacuity checks for a part of the specification with this key. Those
    /// of a theorem that is not proved may have been skipped.
    pub(crate) fn has_vacuity_checks(
        &self,
        tree: &ProofTree,
        specification: &Key,
        part: SpecificationPart,
    ) -> bool {
        let wanted = (specification.clone(), part);
        let mut theorems = tree.theorems.iter().zip(&self.theorems);
        theorems.any(|(plan, verdict)| {
            verdict.status == TheoremStatus::Proved && plan.checked_parts.contains(&wanted)
        })
    }

    /// Blocks the theorems that use one with an untyped proof. Its sorted reading is true only if it is well defined.
    pub(crate) fn separate_encodings(&mut self, tree: &ProofTree) {
        let facts: BTreeSet<usize> = self.kernel.proofs.keys().copied().collect();
        for untyped in tree.theorems.iter().filter(|plan| facts.contains(&plan.fact)) {
            let users = tree
                .theorems
                .iter()
                .zip(&self.theorems)
                .filter(|(plan, _)| !facts.contains(&plan.fact))
                .filter(|(_, it)| it.status.has_proof() && it.uses.contains(&untyped.name));
            let failure = Failure::DependsOn(format!("the well-definedness of {}", untyped.name));
            let check = SideCheck::new(CheckKind::Encodings, users.map(|(plan, _)| plan.fact), failure);
            self.record(tree, [check]);
        }
    }

    /// Records side checks, and applies the failed ones to the verdicts. A check of no theorem is left out.
    pub(crate) fn record(&mut self, tree: &ProofTree, checks: impl IntoIterator<Item = SideCheck>) {
        for check in checks.into_iter().filter(|check| !check.theorems.is_empty()) {
            if let CheckResult::Failed(failure) = &check.result {
                self.apply(tree, &check.theorems, failure);
            }
            self.checks.0.push(check);
        }
    }

    /// The fact indices of the theorems whose selected obligations are proved.
    pub(crate) fn proved_facts(&self, tree: &ProofTree) -> BTreeSet<usize> {
        let theorems = tree.theorems.iter().zip(&self.theorems);
        theorems.filter(|(_, verdict)| verdict.status.has_proof()).map(|(plan, _)| plan.fact).collect()
    }

    /// The failed side checks.
    pub fn failures(&self) -> impl Iterator<Item = (&SideCheck, &Failure)> {
        self.checks.iter().filter_map(|check| match &check.result {
            CheckResult::Failed(failure) => Some((check, failure)),
            CheckResult::Passed | CheckResult::NotRun(_) => None,
        })
    }

    fn apply(&mut self, tree: &ProofTree, facts: &BTreeSet<usize>, failure: &Failure) {
        let theorems = tree.theorems.iter().zip(&mut self.theorems.0);
        let concerned = theorems.filter(|(plan, _)| facts.contains(&plan.fact)).map(|(_, verdict)| verdict);

        match failure {
            Failure::DependsOn(cause) | Failure::Rejected(cause, _) => self.block(tree, facts, cause),
            Failure::Vacuous(_) => concerned.for_each(|verdict| verdict.status = TheoremStatus::Vacuous),
            Failure::Violated(_) => concerned.for_each(|verdict| verdict.status = TheoremStatus::Refuted(1)),
            Failure::OutsideModel | Failure::Unconfirmed => {
                for verdict in concerned {
                    if let TheoremStatus::Refuted(n_obligations) = verdict.status {
                        verdict.status = TheoremStatus::NotProved(n_obligations);
                    }
                    for idx in &verdict.needed {
                        if let Some(ObligationVerdict::Refuted(refutation)) = self.obligations.get_mut(idx) {
                            refutation.refutes_theorem = false;
                        }
                    }
                }
            }
            Failure::SortMismatch => {
                for verdict in concerned.filter(|verdict| verdict.status == TheoremStatus::Vacuous) {
                    verdict.status = TheoremStatus::Blocked { on: vec!["assumptions".to_owned()] };
                }
                for (check, verdict) in tree.vacuity.iter().zip(&mut self.vacuity.0) {
                    if check.subject == VacuitySubject::Assumptions {
                        *verdict = VacuityVerdict::NotChecked(failure.reason());
                    }
                }
            }
            Failure::Limited(_) => {}
        }
    }

    /// Blocks some theorems on a cause, and each theorem whose proof uses a blocked one on that.
    fn block(&mut self, tree: &ProofTree, facts: &BTreeSet<usize>, cause: &str) {
        let mut blocked: BTreeSet<&String> = BTreeSet::new();
        loop {
            let n_blocked = blocked.len();
            for (plan, verdict) in tree.theorems.iter().zip(&mut self.theorems.0) {
                let mut causes = Vec::new();
                if facts.contains(&plan.fact) && verdict.status != TheoremStatus::NotSelected {
                    causes.push(cause.to_owned());
                }
                if verdict.status.has_proof() {
                    causes.extend(verdict.uses.iter().filter(|used| blocked.contains(used)).cloned());
                }
                if causes.is_empty() || !blocked.insert(&plan.name) {
                    continue;
                }

                if let TheoremStatus::Blocked { on } = &mut verdict.status {
                    causes.retain(|cause| !on.contains(cause));
                    on.extend(causes);
                } else {
                    verdict.status = TheoremStatus::Blocked { on: causes };
                }
            }
            if blocked.len() == n_blocked {
                return;
            }
        }
    }
}
