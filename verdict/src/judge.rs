//! Judges a record: applies the gate and the user's policy, and computes the exit status.
//!
//! Invariants: judging is a pure function. Its status is never less severe than that of the search, unless the user has
//! asked only whether the module has errors.

use std::ops::Deref;

use indexmap::IndexSet;
use lang::diag::{Code, Diagnostic, Severity};

use crate::exit::ExitStatus;
use crate::finding::{Finding, Priority};
use crate::gate::{self, Demand, Passage};
use crate::record::{Extent, Record};
use crate::theorem::{Theorem, TheoremStatus};

/// The value of `--deny` that stands for every warning.
pub const ALL_WARNINGS: &str = "warnings";

/// What the user accepts.
#[derive(Clone, Debug, Default)]
pub struct Policy {
    /// What the kernel must check.
    pub kernel: Demand,
    /// The codes of the warnings that fail the run.
    pub denied: Vec<String>,
    /// Whether a deadlock of the configured model is an error, even if the configuration does not mention deadlock.
    pub rejects_deadlock: bool,
    /// Whether the module was only read, so that only its errors count.
    pub is_check: bool,
}

impl Policy {
    /// That of a command that studies proofs, and does not ask the kernel.
    pub fn without_kernel() -> Self {
        Self { kernel: Demand::Waived, ..Self::default() }
    }
}

/// A judged record, to which it dereferences.
#[derive(Debug)]
pub struct Verdict {
    record: Record,
    policy: Policy,
    status: ExitStatus,
    /// The codes of the denied warnings that the run has.
    pub(crate) denied: Vec<String>,
    /// The message of a deadlock that the policy rejects.
    pub(crate) deadlock: Option<String>,
}

/// Decides what a run has shown.
pub fn judge(mut record: Record, policy: &Policy) -> Verdict {
    let deadlock = policy.rejects_deadlock.then(|| reject_deadlock(&mut record)).flatten();
    let status = record.search_status;
    let mut verdict = Verdict { record, policy: policy.clone(), status, denied: Vec::new(), deadlock };

    let refusals: Vec<Finding> =
        verdict.refused().map(|(theorem, reason)| refusal(theorem, &reason)).collect();
    verdict.record.findings.extend(refusals);
    verdict.denied = verdict.denied_warnings();

    let unless = |is_fine: bool, status| if is_fine { ExitStatus::Proved } else { status };
    verdict.status = if policy.is_check {
        unless(verdict.n_errors() == 0, ExitStatus::Usage)
    } else {
        status
            .and(verdict.status_of_gate())
            .and(unless(verdict.denied.is_empty(), ExitStatus::Undecided))
            .and(unless(verdict.deadlock.is_none(), ExitStatus::Refuted))
    };
    verdict
}

/// Makes the warning of a deadlock an error, and returns its message unless the model check has failed otherwise. The
/// proof has gone on after it, since a deadlock violates no theorem.
fn reject_deadlock(record: &mut Record) -> Option<String> {
    let deadlock =
        record.findings.iter_mut().find(|it| it.is_of_model && it.diagnostic.code.0 == "deadlock")?;
    deadlock.diagnostic.severity = Severity::Error;
    record.model.as_ref()?.has_passed.then(|| deadlock.diagnostic.message.clone())
}

fn refusal(theorem: &Theorem, reason: &str) -> Finding {
    let message = format!("the kernel does not confirm `{}`: {reason}", theorem.name);
    let error = Diagnostic::error(
        Code("not-confirmed"),
        message,
        theorem.span,
        "has a proof, which is not confirmed",
    )
    .help(
        "state the types of the variables in the invariant, or add a lemma; `--no-kernel` accepts the proof",
    );
    Finding { priority: Priority::Consequence, ..Finding::new(&theorem.name, None, error) }
}

impl Deref for Verdict {
    type Target = Record;

    fn deref(&self) -> &Record {
        &self.record
    }
}

impl Verdict {
    /// The exit status for the module.
    pub fn status(&self) -> ExitStatus {
        self.status
    }

    /// The policy by which it was judged.
    pub fn policy(&self) -> &Policy {
        &self.policy
    }

    /// How a theorem passes the gate, if it has a whole proof. A theorem of a library counts only through those of the
    /// user that need it. Shards are checked when they are merged.
    pub fn passage(&self, theorem: &Theorem) -> Option<Passage> {
        let is_exempt = theorem.is_of_library || self.proof.as_ref()?.extent == Extent::Shards;
        let demand = if is_exempt { Demand::Waived } else { self.policy.kernel };
        (theorem.status == TheoremStatus::Proved)
            .then(|| gate::pass(&theorem.name, theorem.prover, self.kernel(), demand))
    }

    /// The theorems whose proofs do not count, each with the reason.
    pub fn refused(&self) -> impl Iterator<Item = (&Theorem, String)> {
        self.theorems().iter().filter_map(|theorem| match self.passage(theorem)? {
            Passage::Refused(reason) => Some((theorem, reason)),
            Passage::Confirmed | Passage::Searched | Passage::Waived => None,
        })
    }

    /// The contribution of the gate to the exit status.
    pub fn status_of_gate(&self) -> ExitStatus {
        let passages = self.theorems().iter().filter_map(|it| self.passage(it));
        passages.map(|it| it.status()).fold(ExitStatus::Proved, ExitStatus::and)
    }

    /// Whether a theorem has a proof or a check that counts.
    pub fn counts(&self, theorem: &Theorem) -> bool {
        self.passage(theorem).is_some_and(|it| it.status() == ExitStatus::Proved)
    }

    /// The result for a theorem in machine-readable reports.
    pub fn name_of(&self, theorem: &Theorem) -> &'static str {
        if matches!(self.passage(theorem), Some(Passage::Refused(_))) {
            "unconfirmed"
        } else {
            theorem.status.name()
        }
    }

    /// The result for a theorem in text for people.
    pub fn label_of(&self, theorem: &Theorem) -> &'static str {
        match self.passage(theorem) {
            Some(Passage::Refused(_)) => "not confirmed",
            Some(Passage::Searched) => "checked",
            Some(Passage::Confirmed | Passage::Waived) | None => theorem.status.label(),
        }
    }

    /// Whether the selection covers the whole module.
    pub fn is_complete(&self) -> bool {
        self.proof.as_ref().is_some_and(|it| it.extent == Extent::Whole)
    }

    /// Whether the run succeeds, and every theorem of the module counts.
    pub fn is_verified(&self) -> bool {
        self.status == ExitStatus::Proved
            && self.is_complete()
            && self.theorems().iter().all(|it| self.counts(it))
    }

    /// All findings, each with its counterexample among its notes: the diagnostics and notes about the module first, then
    /// those of the model check and the proofs.
    pub fn all_findings(&self, show_all: bool) -> Vec<Finding> {
        let notes = self.family_note().into_iter().chain(self.added.iter().map(|it| it.note.clone()));
        let leading = self.diagnostics.iter().cloned().chain(notes);
        let leading = leading.map(|it| Finding::new(&it.message.clone(), None, it));

        let flatten = |it: Finding| Finding {
            diagnostic: self.unnamed.describe_diagnostic(&it.flattened(show_all)),
            counterexample: None,
            trailing_notes: Vec::new(),
            ..it
        };
        leading.chain(self.findings.iter().cloned()).map(flatten).collect()
    }

    /// The diagnostics of the model check and the proofs.
    pub fn proof_diagnostics(&self, show_all: bool) -> Vec<Diagnostic> {
        self.findings.iter().map(|it| it.flattened(show_all)).collect()
    }

    /// All warnings.
    pub fn warnings(&self) -> Vec<Diagnostic> {
        let all = self.all_findings(false).into_iter().map(|it| it.diagnostic);
        all.filter(|it| it.severity == Severity::Warning).collect()
    }

    fn denied_warnings(&self) -> Vec<String> {
        let denied = &self.policy.denied;
        if denied.is_empty() || self.proof.is_none() {
            return Vec::new();
        }
        let codes = self.warnings().into_iter().map(|it| it.code.0.to_owned());
        let codes = codes.filter(|code| denied.iter().any(|it| it == ALL_WARNINGS || it == code));
        Vec::from_iter(codes.collect::<IndexSet<_>>())
    }
}

/// The exit status for all modules.
pub fn combined_status(verdicts: &[Verdict]) -> ExitStatus {
    verdicts.iter().map(Verdict::status).fold(ExitStatus::Proved, ExitStatus::and)
}

/// All findings of several modules, sorted by priority.
pub fn ranked_findings(verdicts: &[Verdict], show_all: bool) -> Vec<(&Verdict, Finding)> {
    let of_each =
        verdicts.iter().map(|verdict| std::iter::repeat(verdict).zip(verdict.all_findings(show_all)));
    let mut found: Vec<(&Verdict, Finding)> = of_each.flatten().collect();
    found.sort_by_key(|(_, finding)| finding.priority);
    found
}
