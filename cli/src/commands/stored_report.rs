//! Caches the report of a failed run, so that unchanged sources are answered without repeating the searches.
//!
//! Invariant: a stored report never has a successful exit code.

use std::io::{self, Write as _};

use audit::run::Run;
use audit::statuses::ObligationVerdict;
use cache::Cache;
use cache::entry::is_deterministic;
use problem::source::ProofRequest;
use project::load;
use project::module_environment::hash_environment;
use project::module_files::{FileReads, ReadRecording};
use project::texts::hash_sources;
use report::text::Style;
use serde::{Deserialize, Serialize};
use verdict::exit::ExitStatus;

use crate::args::{Prove, ReportFormat, version};
use crate::commands::Output;
use crate::commands::mcp::Details;

/// The exit statuses of the reports that are stored.
const FAILURES: [ExitStatus; 3] = [ExitStatus::Refuted, ExitStatus::Undecided, ExitStatus::Vacuous];

/// The cache entry for the report of a command.
pub(super) struct StoredReport {
    wanted: ProofRequest,
    /// Everything else that the output depends on.
    arguments: String,
    name: String,
    recording: ReadRecording,
}

#[derive(Serialize, Deserialize)]
struct StoredOutput {
    exit_code: u8,
    text: String,
    reads: FileReads,
    /// A proof that another command has found since may change the result.
    proofs: Vec<Option<String>>,
    /// Present if the run was a call of `paxprove mcp`.
    #[serde(skip_serializing_if = "Option::is_none")]
    details: Option<Details>,
}

impl StoredReport {
    /// The entry for a command whose only output is the ordinary human-readable report.
    pub(super) fn of(args: &Prove, style: Style) -> Option<Self> {
        let Prove { input, solving, output, save, kernel, .. } = args;
        let files = [save, &kernel.certificate, &output.counterexamples, &solving.dump_smt];
        let is_plain = output.reporting.format == ReportFormat::Human
            && style.detail == 1
            && !args.write
            && output.reporting.emit.is_empty()
            && files.iter().all(|file| file.is_none());
        is_plain.then(|| Self::new(input.wanted(&[]), format!("{args:?} {style:?}")))?
    }

    /// The entry for the output about some modules.
    pub(super) fn new(wanted: ProofRequest, arguments: String) -> Option<Self> {
        // A pipe can be read only once.
        let are_files = wanted.files.iter().chain(&wanted.config).all(|file| file.is_file());
        let name = are_files.then(|| entry_name(&wanted, &arguments))??;
        Some(Self { wanted, arguments, name, recording: ReadRecording::start() })
    }

    fn proofs(&self, cache: &Cache) -> Vec<Option<String>> {
        self.wanted.files.iter().map(|file| engine::cached_proof::last_proof_digest(cache, file)).collect()
    }

    /// The stored output, if there is one.
    pub(super) fn load(&self, cache: &Cache) -> Option<Output> {
        let StoredOutput { exit_code, text, reads, proofs, details } =
            serde_json::from_str(&cache.report(&self.name)?).ok()?;
        let status = FAILURES.into_iter().find(|status| status.code() == exit_code)?;
        if proofs != self.proofs(cache)
            || self.wanted.files.iter().any(|module| reads.first_changed(module).is_some())
        {
            return None;
        }

        if Details::are_wanted() {
            let details = details?;
            Details::send(|| details);
        }

        let _ = writeln!(
            io::stderr(),
            "note: nothing has changed, so this report is cached; `--cache off` runs again"
        );
        Some(Output { text, status })
    }

    /// Stores the output if the run failed, and would fail in the same way again.
    pub(super) fn store(&self, cache: &Cache, runs: &[Run], output: &Output, details: Option<Details>) {
        let is_repeatable = |verdict: &ObligationVerdict| {
            !matches!(verdict, ObligationVerdict::Failed(_))
                && !matches!(verdict, ObligationVerdict::Undecided(reason) if !is_deterministic(reason))
        };
        if FAILURES.contains(&output.status)
            && runs.iter().flat_map(|run| &run.proof).flat_map(|it| it.verdicts.obligations.values()).all(is_repeatable)
            // A source may have been edited during the run.
            && entry_name(&self.wanted, &self.arguments).as_ref() == Some(&self.name)
        {
            let (exit_code, text) = (output.status.code(), output.text.clone());
            if let Ok(stored) = serde_json::to_string(&StoredOutput {
                exit_code,
                text,
                reads: self.recording.reads(),
                proofs: self.proofs(cache),
                details,
            }) {
                cache.store_report(&self.name, &stored);
            }
        }
    }
}

/// Identifies the inputs that are known before a run: the executable, the arguments, the sources and the environment.
fn entry_name(wanted: &ProofRequest, arguments: &str) -> Option<String> {
    let program = std::env::current_exe().and_then(std::fs::metadata).ok()?;
    let mut name =
        format!("report {} {:?} {} {arguments}", program.len(), program.modified().ok()?, version());

    for file in &wanted.files {
        let modules = load::load_all(file, &wanted.include).ok()?;
        for loaded in modules.iter().chain([&problem::source::load_main(file, wanted).ok()?.module]) {
            name.push_str(&hash_sources(&loaded.sources));
            name.push_str(&hash_environment(loaded.sources.files.iter().map(|file| &*file.text)));
            let proof_file = project::proof_file::path(&load::find_module(file).ok()?, &loaded.sources);
            name.push_str(&project::proof_file::digest(&proof_file));
            // Some diagnostics are about the files beside a module.
            name.extend(loaded.diagnostics.iter().map(|it| it.message.as_str()));
        }
    }
    Some(name)
}
