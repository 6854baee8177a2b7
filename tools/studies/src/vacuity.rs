//! Vacuity detection: finds unsatisfiable premises and unused parts of a spec.
//!
//! Every run checks for contradictions (`sorted_prover::vacuity::contradiction`), because they make "proved"
//! worthless. The other checks belong to `paxprove vacuity`: [`probes`] asks the solver to prove formulas
//! that should not be provable, such as that a guard is always false, and [`usage`] finds unused hypotheses
//! from the run's unsat cores.
//!
//! Invariant: nothing here can make a theorem proved. A finding may be missed when the solver gives up, but
//! every reported finding is backed by an unsat result or by absence from all unsat cores.

pub mod contradictions;
pub mod probes;
pub mod usage;
pub mod witness;

use std::time::Duration;

use audit::run::Run;
use lang::diag::{Diagnostic, Severity};
use lang::typed::Expr;
use problem::select::Selection;
use solver::backend::UnknownReason;
use sorted_prover::attempt::{Attempt, Finding};
use sorted_prover::solving::Solving;
use vcgen::decompose::probes::Entailment;
use vcgen::obligation::VacuitySubject;
use vcgen::program::Program;
use verdict::exit::ExitStatus;
use verdict::obligation::VacuityVerdict;

use crate::vacuity::contradictions::subject_text;

/// The kind of a vacuity check.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum VacuityKind {
    /// Assumptions that contradict each other.
    Assumptions,
    /// Specifications without an initial state.
    Initial,
    /// Actions, or branches of actions, that are never enabled.
    Action,
    /// Disjuncts within an action that are never taken.
    Disjunct,
    /// Premises that are never true.
    Antecedent,
    /// Quantifiers over sets that are always empty.
    Domain,
    /// Conjuncts that follow from the others.
    Redundant,
    /// Assumptions, lemmas and conjuncts that no proof uses.
    Use,
}

impl VacuityKind {
    /// All kinds, in report order.
    pub const ALL: [Self; 8] = [
        Self::Assumptions,
        Self::Initial,
        Self::Action,
        Self::Disjunct,
        Self::Antecedent,
        Self::Domain,
        Self::Redundant,
        Self::Use,
    ];

    /// The title of the check in a table.
    pub fn title(self) -> &'static str {
        match self {
            Self::Assumptions => "contradictory assumptions",
            Self::Initial => "no initial state",
            Self::Action => "dead actions",
            Self::Disjunct => "dead disjuncts in actions",
            Self::Antecedent => "dead antecedents",
            Self::Domain => "empty quantifier domains",
            Self::Redundant => "redundant conjuncts",
            Self::Use => "unused hypotheses",
        }
    }

    /// The name used in machine-readable output.
    pub fn keyword(self) -> &'static str {
        match self {
            Self::Assumptions => "assumptions",
            Self::Initial => "initial",
            Self::Action => "action",
            Self::Disjunct => "disjunct",
            Self::Antecedent => "antecedent",
            Self::Domain => "domain",
            Self::Redundant => "redundant",
            Self::Use => "use",
        }
    }
}

/// The result of a vacuity check.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum VacuityResult {
    /// A witness of non-vacuity was found: a state or step of a finite instance.
    Witnessed,
    /// The solver found a model that shows non-vacuity, or a proof uses the subject.
    NonVacuous,
    /// The solver finished its incomplete search without finding vacuity.
    NoneFound,
    /// The subject is vacuous, as the diagnostic explains.
    Found(Box<Diagnostic>),
    /// The subject is vacuous for a reason that another finding reports.
    AlreadyReported,
    /// The check was inconclusive, for this reason.
    Inconclusive(String),
}

/// A vacuity check with its result.
#[derive(Clone, Debug)]
pub struct VacuityRow {
    /// The kind of check.
    pub kind: VacuityKind,
    /// The subject of the check: an id in the proof tree, or a name.
    pub subject: String,
    /// The result.
    pub result: VacuityResult,
    /// A formula about a step. Any step that satisfies it is a witness of non-vacuity.
    pub witness: Option<Expr>,
    /// The solver query, if it is about a single state.
    pub question: Option<Entailment>,
    /// Resource units.
    pub rlimit: u64,
    /// Wall time of the solver.
    pub time: Duration,
}

impl VacuityRow {
    /// The exit status that this row contributes.
    pub fn exit(&self) -> ExitStatus {
        match &self.result {
            VacuityResult::Witnessed
            | VacuityResult::NonVacuous
            | VacuityResult::NoneFound
            | VacuityResult::AlreadyReported => ExitStatus::Proved,
            VacuityResult::Found(finding) => match finding.severity {
                Severity::Error => ExitStatus::Vacuous,
                Severity::Warning | Severity::Note => ExitStatus::Proved,
            },
            VacuityResult::Inconclusive(_) => ExitStatus::Undecided,
        }
    }
}

/// Runs all vacuity checks on a module after a proof attempt.
pub fn check_vacuity(run: &Run, selection: &Selection, solving: &Solving<'_>) -> Vec<VacuityRow> {
    let mut rows = contradiction_rows(run);
    // Under contradictory assumptions, every probe (a formula that should not be provable) would be provable.
    if !rows
        .iter()
        .any(|row| row.kind == VacuityKind::Assumptions && matches!(row.result, VacuityResult::Found(_)))
    {
        rows.extend(probes::run_probes(run, selection, solving));
    }
    rows.extend(usage::check_usage(run));
    rows.sort_by_key(|row| row.kind);
    if let Some(decomposition) = &run.decomposition {
        add_witnesses(&decomposition.program, &mut rows, solving);
    }
    rows
}

/// Searches for witnesses of non-vacuity for the checks that have no finding.
fn add_witnesses(program: &Program, rows: &mut [VacuityRow], solving: &Solving<'_>) {
    let is_open = |row: &VacuityRow| match row.result {
        VacuityResult::NoneFound | VacuityResult::NonVacuous | VacuityResult::Inconclusive(_) => true,
        VacuityResult::Witnessed | VacuityResult::Found(_) | VacuityResult::AlreadyReported => false,
    };
    let open: Vec<usize> =
        (0..rows.len()).filter(|idx| is_open(&rows[*idx]) && rows[*idx].witness.is_some()).collect();
    let formulas: Vec<Expr> = open.iter().filter_map(|idx| rows[*idx].witness.clone()).collect();
    let is_stopped = || solving.stop.is_set();
    let is_witnessed = witness::find_witnesses(program, &formulas, &is_stopped);
    for (idx, is_witnessed) in open.into_iter().zip(is_witnessed) {
        if is_witnessed {
            rows[idx].result = VacuityResult::Witnessed;
        }
    }
    for row in rows {
        if let (VacuityResult::Inconclusive(_), Some(question)) = (&row.result, &row.question)
            && !is_stopped()
            && witness::has_countermodel(program, question, solving.stop.flag())
        {
            row.result = VacuityResult::Witnessed;
        }
    }
}

/// The rows of the contradiction checks that every run performs.
fn contradiction_rows(run: &Run) -> Vec<VacuityRow> {
    let (Some(proof), Some(decomposition)) = (&run.proof, &run.decomposition) else {
        return Vec::new();
    };
    let tree = &decomposition.tree;
    let mut rows = Vec::new();
    for ((check, verdict), diagnostic) in tree
        .vacuity
        .iter()
        .zip(&proof.verdicts.vacuity)
        .zip(contradictions::diagnostics_by_check(decomposition, proof))
    {
        let attempt = proof.attempts.get(&check.obligation);
        let answer = match (verdict, diagnostic) {
            (VacuityVerdict::NotSelected, _) => continue,
            (VacuityVerdict::Contradictory { .. }, Some(finding)) => VacuityResult::Found(Box::new(finding)),
            (VacuityVerdict::Contradictory { .. }, None) => VacuityResult::AlreadyReported,
            (VacuityVerdict::NotChecked(why), _) => VacuityResult::Inconclusive(why.clone()),
            (VacuityVerdict::NoneFound, _) => {
                attempt.map_or(VacuityResult::NoneFound, |it| interpret_non_unsat(&it.finding))
            }
        };
        let kind = match &check.subject {
            VacuitySubject::Assumptions => VacuityKind::Assumptions,
            VacuitySubject::Initial { .. } => VacuityKind::Initial,
            VacuitySubject::Action { .. } => VacuityKind::Action,
        };
        // Any step shows that states exist, including initial ones, and that the assumptions are satisfiable.
        let witness = check.branch.as_ref().filter(|_| kind == VacuityKind::Action).map_or_else(
            || vcgen::expr::bool(true, check.span),
            |branch| branch.formula(&decomposition.program),
        );
        let row = new_row(kind, subject_text(&check.subject), answer, attempt);
        rows.push(VacuityRow { witness: Some(witness), ..row });
    }
    rows
}

fn new_row(
    kind: VacuityKind,
    subject: String,
    answer: VacuityResult,
    attempt: Option<&Attempt>,
) -> VacuityRow {
    let rlimit = attempt.map_or(0, |attempt| attempt.rlimit);
    let time = attempt.map_or(Duration::ZERO, |attempt| attempt.time);
    VacuityRow { kind, subject, result: answer, witness: None, question: None, rlimit, time }
}

/// Interprets a solver result other than unsat.
fn interpret_non_unsat(finding: &Finding) -> VacuityResult {
    match finding {
        Finding::PossibleCounterexample { .. } => VacuityResult::NonVacuous,
        Finding::Unknown(UnknownReason::Incomplete(_)) | Finding::Proved { .. } => VacuityResult::NoneFound,
        Finding::Unknown(reason) => VacuityResult::Inconclusive(sorted_prover::wording::reason_text(reason)),
        Finding::Failed(error) => VacuityResult::Inconclusive(error.to_string()),
    }
}
