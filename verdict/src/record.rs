//! What a run has established about one module, as plain data.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::time::Duration;

use lang::diag::{Code, Diagnostic, Severity};
use lang::source::{SourceMap, Span};

use crate::conclusion::{Caveat, Clause, Conclusion};
use crate::confirmation::Confirmation;
use crate::exit::ExitStatus;
use crate::family::Family;
use crate::finding::Finding;
use crate::model::Model;
use crate::obligation::{Obligation, Totals, VacuityCheck};
use crate::theorem::{Theorem, TheoremStatus};
use crate::times::StageTimes;
use crate::unnamed::UnnamedFacts;

/// The results of one run, before they are judged.
#[derive(Debug)]
pub struct Record {
    /// The file, as the user named it.
    pub file: PathBuf,
    /// The name of the module.
    pub name: String,
    /// The place of that name.
    pub span: Span,
    /// All sources that were read.
    pub sources: SourceMap,
    /// The unnamed assumptions and theorems, for messages.
    pub unnamed: UnnamedFacts,
    /// The errors and warnings about the module's text, in display order.
    pub diagnostics: Vec<Diagnostic>,
    /// How the searches and the side checks have ended. The kernel's result is no part of it.
    pub search_status: ExitStatus,
    /// The result for the configured model, if there is one.
    pub model: Option<Model>,
    /// The results of the proof, unless errors or the model check have prevented it.
    pub proof: Option<Proof>,
    /// The findings of the model check, and then those of the proofs.
    pub findings: Vec<Finding>,
    /// The models that the proofs cover.
    pub family: Family,
    /// The assumptions that were added.
    pub added: Vec<AddedAssumption>,
    /// What the run has left out, although the user takes it to be checked.
    pub omission: Option<String>,
    /// What qualifies its verdict.
    pub caveats: Caveats,
    /// The leaves of the written proofs, if they were checked.
    pub steps: Vec<WrittenStep>,
    /// How long each stage took.
    pub times: StageTimes,
}

/// The results of a proof.
#[derive(Debug)]
pub struct Proof {
    /// The theorems, with those of libraries, in order.
    pub theorems: Vec<Theorem>,
    /// The attempted obligations other than vacuity checks, by their numbers.
    pub obligations: BTreeMap<usize, Obligation>,
    /// The vacuity checks.
    pub vacuity: Vec<VacuityCheck>,
    /// The side checks, in the order in which they were applied.
    pub checks: Vec<Check>,
    /// The kernel's result, unless it was not asked.
    pub kernel: Option<Confirmation>,
    /// The status of the theorems and the vacuity checks alone.
    pub status: ExitStatus,
    /// How much of the module is selected.
    pub extent: Extent,
    /// Whether a limit has kept some obligations from being attempted.
    pub is_unfinished: bool,
    /// Whether the search was allowed to infer invariants.
    pub may_infer: bool,
    /// Why theorems are vacuous, if any are.
    pub emptiness: Emptiness,
    /// The problems of the run as a whole, which have no source location.
    pub problems: Vec<String>,
    /// What else the search has to say.
    pub notes: Vec<Note>,
    /// The names of the module's assumptions and axioms.
    pub assumptions: Vec<String>,
    /// The implicit assumptions and type premises that theorems use.
    pub implicit: Vec<ImplicitAssumption>,
    /// Those that they need, and that were not added.
    pub withheld: Vec<ImplicitAssumption>,
    /// The imported modules whose theorems are used.
    pub imports: Vec<Import>,
    /// The numbers and the cost of the needed obligations.
    pub totals: Totals,
    /// The number of lines of written proofs.
    pub n_proof_lines: usize,
    /// The result of rechecking decomposition, if that was requested.
    pub recheck: Option<Recheck>,
}

/// How much of a module a run is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Extent {
    /// All of it.
    Whole,
    /// What `--only` selects.
    Selection,
    /// The obligations of some shards, but not all.
    Shards,
    /// Nothing, since it has no theorem.
    Nothing,
}

/// The cause of vacuous theorems.
#[derive(Clone, Debug)]
pub enum Emptiness {
    /// These actions are never enabled, and nothing else is contradictory.
    DeadActions(Vec<String>),
    /// There is no initial state.
    NoInitialState,
    /// No behavior is fair.
    NoFairBehavior,
    /// Any other.
    Contradiction,
}

/// A remark of the search.
#[derive(Clone, Debug)]
pub struct Note {
    /// What it is about.
    pub kind: NoteKind,
    /// Its text, which may have several lines.
    pub text: String,
}

/// The subject of a [`Note`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NoteKind {
    /// The files that the theorems come from.
    Origin,
    /// Why inference has stopped.
    Inference,
    /// After a heading, a line for each step at which the kernel's search has stopped.
    OpenSteps,
    /// Anything else.
    Other,
}

/// The facts that a reader of the verdict alone would miss.
#[derive(Debug, Default)]
pub struct Caveats {
    /// Those that matter only if everything is proved.
    pub of_success: Vec<Caveat>,
    /// Those that always do.
    pub of_any: Vec<Caveat>,
    /// The limit that has ended the run, with its option.
    pub limit: Option<String>,
    /// What is no caveat, but explains the verdict: why the scope is bounded, and how the written steps have fared.
    pub remarks: Vec<String>,
    /// The remarks and the details that a summary of one line leaves out.
    pub notes: Vec<String>,
    /// Whether a side check was not run, in any family.
    pub has_checks_not_run: bool,
}

/// An assumption that the prover has added.
#[derive(Clone, Debug)]
pub struct AddedAssumption {
    /// The text that would state it.
    pub declaration: String,
    /// Whether it is a premise of a lemma about the type of a variable, and not about a constant.
    pub is_type_premise: bool,
    /// The note that reports it.
    pub note: Diagnostic,
}

/// An assumption that the module does not state, with its users.
#[derive(Clone, Debug)]
pub struct ImplicitAssumption {
    /// The constant or variable that it is about.
    pub name: String,
    /// Its formula.
    pub statement: String,
    /// The theorems that need it.
    pub theorems: Vec<String>,
}

/// A side check with its result.
#[derive(Clone, Debug)]
pub struct Check {
    /// Its name, such as `fairness`.
    pub kind: &'static str,
    /// The theorems that it is about.
    pub theorems: Vec<String>,
    /// The constants that it enlarges.
    pub constants: Vec<String>,
    /// `passed`, `failed` or `not-run`.
    pub result: &'static str,
    /// Why it has not passed.
    pub reason: Option<String>,
}

/// The proof of an imported module.
#[derive(Clone, Debug)]
pub struct Import {
    /// The module's name.
    pub module: String,
    /// Its proved theorems.
    pub proved: Vec<String>,
    /// Those that are used, under the names that they have here.
    pub used: Vec<String>,
    /// The number of its obligations.
    pub n_obligations: usize,
    /// Their cost.
    pub rlimit: u64,
}

/// A leaf of a written proof.
#[derive(Clone, Debug)]
pub struct WrittenStep {
    /// The name of its theorem.
    pub theorem: String,
    /// The names of the steps around it.
    pub path: String,
    /// Its statement.
    pub span: Span,
    /// Whether it is a formula after `BY`, `USE`, `HAVE`, `TAKE` or `WITNESS`.
    pub is_condition: bool,
    /// One of [`STEP_ANSWERS`].
    pub answer: &'static str,
    /// What it needs and does not cite.
    pub missing: Option<String>,
    /// The values of a counterexample.
    pub values: Option<Vec<String>>,
    /// Its cost.
    pub rlimit: u64,
}

/// The answers for a written step, each with its words in a summary.
pub const STEP_ANSWERS: [(&str, &str); 6] = [
    ("proved", "proved"),
    ("lacks-citation", "proved with further citations"),
    ("unconfirmed", "proved without the kernel"),
    ("false", "false"),
    ("undecided", "undecided"),
    ("omitted", "omitted"),
];

/// The solver's second opinion on the obligations that decomposition has closed.
#[derive(Clone, Debug)]
pub struct Recheck {
    /// The number of those obligations.
    pub n_closed: usize,
    /// The number that it confirms.
    pub n_confirmed: usize,
    /// The whole formulas that it was asked about.
    pub formulas: Vec<RecheckedFormula>,
    /// The time for all.
    pub time: Duration,
}

/// One formula of a [`Recheck`].
#[derive(Clone, Debug)]
pub struct RecheckedFormula {
    /// Its id.
    pub id: String,
    /// The result in one word, such as `confirmed` or `disagreement`.
    pub opinion: &'static str,
    /// Why it is not confirmed.
    pub detail: Option<String>,
    /// The ids of its parts that decomposition has closed.
    pub closed: Vec<String>,
    /// Its cost.
    pub rlimit: u64,
    /// Its time.
    pub time: Duration,
}

impl Recheck {
    /// The cost of all formulas.
    pub fn rlimit(&self) -> u64 {
        self.formulas.iter().map(|it| it.rlimit).sum()
    }
}

impl Record {
    /// The number of errors in the module's text.
    pub fn n_errors(&self) -> usize {
        self.diagnostics.iter().filter(|it| it.severity == Severity::Error).count()
    }

    /// All theorems; none without a proof.
    pub fn theorems(&self) -> &[Theorem] {
        self.proof.as_ref().map_or(&[], |proof| &proof.theorems)
    }

    /// The theorems that a report shows and counts: all but the proved ones of a library that the user has not written.
    pub fn own_theorems(&self) -> Vec<&Theorem> {
        let is_own = |it: &&Theorem| !it.is_of_library || it.status.exit() != ExitStatus::Proved;
        let own: Vec<&Theorem> = self.theorems().iter().filter(is_own).collect();
        // A module that only extends a library asks about that.
        if own.is_empty() { self.theorems().iter().collect() } else { own }
    }

    /// The kernel's result, if it was asked.
    pub fn kernel(&self) -> Option<&Confirmation> {
        self.proof.as_ref()?.kernel.as_ref()
    }

    /// Whether the kernel has checked a proof of a theorem.
    pub fn is_confirmed(&self, theorem: &Theorem) -> bool {
        theorem.status == TheoremStatus::Proved && self.kernel().is_some_and(|it| it.confirms(&theorem.name))
    }

    /// The problems of the run as a whole.
    pub fn problems(&self) -> &[String] {
        self.proof.as_ref().map_or(&[], |proof| &proof.problems)
    }

    /// The diagnostics of the model check, and those that relate the proofs to the model.
    pub fn model_diagnostics(&self) -> impl Iterator<Item = &Diagnostic> {
        self.findings.iter().filter(|it| it.is_of_model).map(|it| &it.diagnostic)
    }

    /// A verdict that holds for the models that the proofs cover, with the checks that they do not cover.
    pub fn for_family(&self, verdict: String) -> Conclusion {
        let model_only = self.model.as_ref().and_then(|it| it.model_only_text.clone());
        Conclusion::new(verdict)
            .for_family(self.family.clone())
            .and(model_only.map(|text| Clause::Caveat(Caveat::new(text))))
    }

    /// A note that names the family of models that the proofs cover, for formats that consist of diagnostics.
    pub fn family_note(&self) -> Option<Diagnostic> {
        let suffix = self.for_family(String::new()).sentence();
        let is_wanted = (self.model.is_some() || !self.caveats.notes.is_empty())
            && !suffix.is_empty()
            && self.theorems().iter().any(|it| it.status == TheoremStatus::Proved);

        let note =
            Diagnostic::error(Code("model-family"), format!("proved theorems hold{suffix}"), self.span, "");
        let notes = self.model.iter().map(|it| &it.summary).chain(&self.caveats.notes);
        is_wanted.then(|| Diagnostic { severity: Severity::Note, ..notes.fold(note, Diagnostic::note) })
    }
}
