//! Puts a verdict into words: its first word, its scope, the kernel's result and the caveats.

use lang::diag::{Code, Diagnostic, Severity};

use crate::Verdict;
use crate::conclusion::{Caveat, Clause, Conclusion};
use crate::exit::ExitStatus;
use crate::gate::Passage;
use crate::model::{Model, ModelEnd};
use crate::record::{Emptiness, Extent, Proof};
use crate::theorem::{Prover, TheoremStatus};
use crate::wording::{counted, listed, listed_up_to};

/// The most unconfirmed theorems that the conclusion names.
const MAX_NAMES: usize = 3;

/// The warnings that a proof may not be about what the user meant.
const MISLEADING: [&str; 6] =
    ["deadlock", "checksum-mismatch", "java-override", "initial-claim", "impossible-string", "vacuous"];

impl Verdict {
    /// The whole conclusion on one line.
    pub fn line(&self) -> String {
        self.unnamed.describe(&self.conclusion().sentence())
    }

    /// The end of a report.
    pub fn conclusion(&self) -> Conclusion {
        self.verdict_with_scope().and(self.clauses(self.status() == ExitStatus::Proved))
    }

    /// What follows the scope in the conclusion of every command that proves: the number of added assumptions, the
    /// kernel's result, what the checks have left out, the warnings and the limit.
    pub fn clauses(&self, is_success: bool) -> Vec<Clause> {
        // With a configuration, the scope of a success lists the assumptions about constants.
        let is_listed = is_success && self.model.is_some();
        let n_added = self.added.iter().filter(|it| it.is_type_premise || !is_listed).count();
        let mut briefs =
            Vec::from_iter((n_added > 0).then(|| format!("{} added", counted(n_added, "assumption"))));

        let mut caveats = Vec::new();
        if is_success {
            briefs.extend(self.kernel_clause());
            caveats.extend(self.caveats.of_success.clone());
        }
        caveats.extend(self.caveats.of_any.clone());
        caveats.extend(self.misleading_warnings().chain(self.caveats.limit.clone()).map(Caveat::new));
        briefs.into_iter().map(Clause::Brief).chain(caveats.into_iter().map(Clause::Caveat)).collect()
    }

    /// Whether only a complete search has shown some theorem.
    pub fn has_searched(&self) -> bool {
        self.theorems().iter().any(|it| self.passage(it) == Some(Passage::Searched))
    }

    /// The first word of a success. A complete search is a check, and no proof.
    pub fn word_of_success(&self) -> &'static str {
        if self.has_searched() { "CHECKED" } else { "PROVED" }
    }

    /// The clause that names the theorems whose proofs do not count, if there are any.
    pub fn refusal(&self) -> Option<String> {
        let names: Vec<String> = self.refused().map(|(theorem, _)| theorem.name.clone()).collect();
        (!names.is_empty())
            .then(|| format!("the kernel does not confirm {}", listed_up_to(&names, MAX_NAMES)))
    }

    /// How the theorems of a success have passed the gate. One is "confirmed" only if two provers agree on it.
    fn kernel_clause(&self) -> Option<String> {
        let (mut n_alone, mut n_confirmed, mut n_searched, mut n_waived) = (0, 0, 0, 0);
        for theorem in self.theorems().iter().filter(|it| !it.is_of_library) {
            match self.passage(theorem) {
                Some(Passage::Confirmed) if theorem.prover == Prover::Kernel => n_alone += 1,
                Some(Passage::Confirmed) => n_confirmed += 1,
                Some(Passage::Searched) => n_searched += 1,
                Some(Passage::Waived) => n_waived += 1,
                Some(Passage::Refused(_)) | None => {}
            }
        }

        let of_kernel = match (n_alone, n_confirmed) {
            _ if n_waived > 0 => Some("the kernel's check was skipped".to_owned()),
            (0, 0) => None,
            _ if n_searched > 0 => Some("the others by the kernel".to_owned()),
            (_, 0) => Some("proved by the kernel".to_owned()),
            (0, _) => Some("confirmed by the kernel".to_owned()),
            _ => Some(format!(
                "the kernel proved {n_alone} and confirmed {n_confirmed} of {}",
                n_alone + n_confirmed
            )),
        };
        match of_kernel {
            None => (n_searched > 0).then(|| "by a complete search, which is no proof".to_owned()),
            Some(text) if n_searched > 0 => Some(format!("{n_searched} by a complete search, {text}")),
            Some(text) => Some(text),
        }
    }

    fn misleading_warnings(&self) -> impl Iterator<Item = String> {
        MISLEADING.into_iter().filter_map(|code| {
            let all = self.diagnostics.iter().chain(self.model_diagnostics());
            let mut found = all.filter(|it| it.severity == Severity::Warning && it.code.0 == code);
            let first = &found.next()?.message;
            Some(match found.count() {
                0 => format!("warning: {first}"),
                n_more => format!("warning: {first} (and {n_more} more)"),
            })
        })
    }

    /// `2 of 3 theorems proved`
    fn proved_count(&self) -> String {
        let theorems = self.own_theorems();
        let n_proved = theorems.iter().filter(|it| self.counts(it)).count();
        format!("{n_proved} of {} proved", counted(theorems.len(), "theorem"))
    }

    fn verdict_with_scope(&self) -> Conclusion {
        let status = self.status();
        if status == ExitStatus::Proved {
            return self.for_family(self.verdict_on_theorems());
        }
        let of_theorems = self.proof.as_ref().map(|proof| proof.status.and(self.status_of_gate()));
        if !self.denied.is_empty() && of_theorems == Some(ExitStatus::Proved) {
            let codes = listed(&self.denied);
            return self
                .for_family(format!("DENIED: the options reject {codes}, although the theorems are proved"));
        }

        let proved = self.proof.as_ref().map(|_| Clause::Brief(self.proved_count()));
        if let Some(deadlock) = &self.deadlock
            && status == ExitStatus::Refuted
            && of_theorems < Some(ExitStatus::Refuted)
        {
            return Conclusion::new(format!("VIOLATED: {deadlock}")).and(proved);
        }
        let has_no_failure = self.proof.as_ref().is_some_and(|it| it.status <= ExitStatus::NothingSelected)
            && self.model.as_ref().is_none_or(|model| model.status == ExitStatus::Proved)
            && self.n_errors() == 0;
        if let Some(omission) = self.omission.as_ref().filter(|_| has_no_failure) {
            return Conclusion::new(format!("NOT PROVED: {omission}")).and(proved);
        }

        match (&self.model, self.refusal().filter(|_| has_no_failure)) {
            (_, Some(refusal)) if status == ExitStatus::Undecided => {
                Conclusion::new(format!("NOT CONFIRMED: {}", self.proved_count()))
                    .and([Clause::Brief(refusal)])
            }
            (Some(model), _) => self.failure_of_model(model),
            (None, _) => Conclusion::new(self.verdict_on_theorems()),
        }
    }

    /// The verdict on a module with a configuration, if it is no success.
    fn failure_of_model(&self, model: &Model) -> Conclusion {
        let (of_theorems, summary) = (self.verdict_on_theorems(), model.summary.clone());
        let unhonored = self.model_diagnostics().find(|it| it.code.0 == "not-honored");
        let are_properties_proved = model.are_properties_proved
            && unhonored.is_none()
            && model.end != ModelEnd::EvaluationError
            && self.refused().all(|(theorem, _)| !theorem.is_configured);

        match self.status() {
            ExitStatus::Refuted if model.end == ModelEnd::Violated => {
                Conclusion::new(format!("VIOLATED: {summary}"))
            }
            ExitStatus::Internal if model.end == ModelEnd::InternalError => {
                Conclusion::new(format!("NOT PROVED: {summary}"))
            }
            ExitStatus::NothingSelected => {
                Conclusion::new(format!("{of_theorems} by a proof")).and([Clause::Detail(summary)])
            }
            // Only a theorem of the module itself has failed, which TLC would ignore.
            ExitStatus::Refuted | ExitStatus::Undecided if are_properties_proved => {
                self.for_family(format!("{of_theorems}; the configured properties are proved"))
            }
            ExitStatus::Undecided if self.proof.is_none() => {
                let is_cause =
                    |it: &&Diagnostic| it.severity == Severity::Error || it.code == Code("stopped");
                let first = self.diagnostics.iter().chain(self.model_diagnostics()).find(is_cause);
                let reason = first.map_or("stopped before any proof was attempted", |it| &it.message);
                Conclusion::new(format!("NOT PROVED: {summary}"))
                    .and([Clause::Detail(format!("no proof: {reason}"))])
            }
            ExitStatus::Undecided => {
                let of_model = unhonored.map_or(summary, |it| it.message.clone());
                let details = [of_model].into_iter().chain(self.family_note().map(|note| note.message));
                Conclusion::new(of_theorems).and(details.map(Clause::Detail))
            }
            ExitStatus::Proved
            | ExitStatus::Regressed
            | ExitStatus::Vacuous
            | ExitStatus::Refuted
            | ExitStatus::Usage
            | ExitStatus::Internal => Conclusion::new(of_theorems),
        }
    }

    fn verdict_on_theorems(&self) -> String {
        let errors = counted(self.n_errors(), "error");
        let Some(proof) = &self.proof else {
            return match self.n_errors() {
                0 => "NOT PROVED: stopped before any proof was attempted".to_owned(),
                _ => format!("NOT CHECKED: {errors}"),
            };
        };
        let (theorems, proved) = (self.own_theorems(), self.proved_count());
        let count = |is_wanted: fn(&TheoremStatus) -> bool| {
            theorems.iter().filter(|it| is_wanted(&it.status)).count()
        };

        match self.status() {
            ExitStatus::Proved if proof.extent != Extent::Whole => format!(
                "PARTIAL: all selected obligations are proved; {proved}, {} partial, {} not selected",
                count(|it| *it == TheoremStatus::Partial),
                count(|it| *it == TheoremStatus::NotSelected)
            ),
            ExitStatus::Proved => {
                format!("{}: {}", self.word_of_success(), counted(theorems.len(), "theorem"))
            }
            ExitStatus::NothingSelected => "NOTHING CHECKED".to_owned(),
            ExitStatus::Regressed => format!("REGRESSED: {proved}"),
            ExitStatus::Vacuous => self.vacuous(proof, &proved),
            ExitStatus::Undecided if proof.is_unfinished => {
                format!("NOT PROVED: {proved}; stopped before all obligations were attempted")
            }
            ExitStatus::Undecided => {
                let unconfirmed = match self.refused().count() {
                    0 => String::new(),
                    n_refused => format!("{n_refused} not confirmed, "),
                };
                format!(
                    "NOT PROVED: {proved}, {unconfirmed}{} not proved, {} blocked, {} assumed",
                    count(|it| matches!(
                        it,
                        TheoremStatus::Refuted(_) | TheoremStatus::NotProved(_) | TheoremStatus::NoProof
                    )),
                    count(|it| matches!(it, TheoremStatus::Blocked { .. })),
                    count(|it| *it == TheoremStatus::Assumed)
                )
            }
            ExitStatus::Refuted => format!("REFUTED: {proved}"),
            ExitStatus::Usage => format!("NOT PROVED: {proved}, others rejected because of {errors}"),
            ExitStatus::Internal => "INTERNAL ERROR: do not rely on the results above".to_owned(),
        }
    }

    fn vacuous(&self, proof: &Proof, proved: &str) -> String {
        match &proof.emptiness {
            Emptiness::DeadActions(names) => {
                let verb = if names.len() == 1 { "is" } else { "are" };
                format!("VACUOUS: {proved}, but {} {verb} never enabled", listed(names))
            }
            Emptiness::NoInitialState => {
                let subject = if self.model.is_some() { "configured model" } else { "specification" };
                format!("VACUOUS: the {subject} has no initial state; {proved}")
            }
            Emptiness::NoFairBehavior => format!("VACUOUS: the specification has no fair behavior; {proved}"),
            Emptiness::Contradiction => format!("VACUOUS: the hypotheses are contradictory; {proved}"),
        }
    }
}
