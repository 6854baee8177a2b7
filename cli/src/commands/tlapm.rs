//! `paxprove tlapm`: checks written proofs with the command line, the messages and the exit codes of the TLA+ Proof
//! Manager.
//!
//! Invariant: the exit code is 0 only if every selected obligation holds, or the options ask for no proof.

mod arguments;
mod messages;

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicU8, Ordering};

use anyhow::Result;
use engine::single_steps::SortedOpinion;
use lang::diag::Severity;
use problem::written::StepOptions;
use project::load;
use project::texts::{SearchPath, SourceProvider, Text};
use resources::event::unwatched;
use untyped_prover::written::one_file::FileProofs;
use verdict::exit::ExitStatus;

use self::arguments::Arguments;
use self::messages::Messages;
use crate::prover::session;
use crate::supervisor::Supervisor;

/// How a file has fared, from the best to the worst.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Outcome {
    Passed,
    /// The line range has no obligation.
    NothingSelected,
    /// A step or a cited theorem has no proof, or an omitted one.
    Incomplete,
    /// An obligation is not proved.
    Failed,
    /// A module has an error, or the run was stopped.
    Error,
}

impl Outcome {
    /// Only `--strict` tells the outcomes apart, and objects to gaps.
    fn exit_code(self, is_strict: bool) -> u8 {
        match (self, is_strict) {
            (Self::Passed, _) | (Self::NothingSelected | Self::Incomplete, false) => 0,
            (Self::Error, _) | (Self::Failed, false) => 3,
            (Self::Failed, true) => 10,
            (Self::Incomplete, true) => 11,
            (Self::NothingSelected, true) => 12,
        }
    }
}

/// The modules that come with `tlapm`, and that others often copy.
const LIBRARY: [&str; 9] = [
    "Bags",
    "BagsTheorems",
    "FiniteSetTheorems",
    "FiniteSets",
    "NaturalsInduction",
    "RealTime",
    "SequenceTheorems",
    "TLAPS",
    "WellFoundedInduction",
];

/// Finds modules as `tlapm` does: in the working directory, by `-I`, in its library, and last beside the file.
struct Lookup {
    first: SearchPath,
    last: SearchPath,
}

impl SourceProvider for Lookup {
    fn read(&self, module: &str) -> Result<Option<Text>> {
        match self.first.read(module)? {
            None if !LIBRARY.contains(&module) => self.last.read(module),
            found => Ok(found),
        }
    }

    fn read_from_parent(&self, module: &str) -> Result<Option<Text>> {
        self.last.read_from_parent(module)
    }
}

/// Runs the command on its arguments, and returns the exit code.
pub(crate) fn run(words: &[OsString]) -> u8 {
    let arguments = Arguments::parse_or_exit(words);
    let supervisor = Supervisor::new(&arguments.global());
    let exit_code = Arc::new(AtomicU8::new(Outcome::Error.exit_code(arguments.strict)));

    let result = Arc::clone(&exit_code);
    supervisor.clone().supervise(move || {
        let outcome = check_files(&arguments, &supervisor).unwrap_or_else(|error| {
            messages::print(&format!("Error: {error:#}"));
            Outcome::Error
        });
        result.store(outcome.exit_code(arguments.strict), Ordering::SeqCst);
        ExitStatus::Proved
    });
    exit_code.load(Ordering::SeqCst)
}

fn check_files(arguments: &Arguments, supervisor: &Supervisor) -> Result<Outcome> {
    let session = session(supervisor, arguments.options(), arguments.cache()?)?;
    let mut worst = Outcome::Passed;
    for file in &arguments.files {
        let stop = supervisor.next_file_stop();
        let steps = StepOptions { is_required: true, is_uncached: false };
        let solving = sorted_prover::solving::Solving { steps, ..session.solving(&stop, &unwatched) };
        worst = worst.max(check_file(&project::configuration::module_path(file), arguments, &solving)?);
    }
    if let Some(cache) = session.cache() {
        cache.finish_run();
    }
    Ok(if supervisor.has_stopped() { Outcome::Error } else { worst })
}

fn check_file(
    file: &Path,
    arguments: &Arguments,
    solving: &sorted_prover::solving::Solving<'_>,
) -> Result<Outcome> {
    let first = SearchPath([&[PathBuf::new()], &arguments.include[..]].concat());
    let loaded = load::load_with(file, &Lookup { first, last: load::search_path(file, &[]) });
    let errors: Vec<_> =
        loaded.diagnostics.iter().filter(|found| found.severity == Severity::Error).cloned().collect();

    // A module need not have sorts here, so the other errors of the front end do not count.
    let problem = problem::pose(file, loaded);
    let messages = Messages { problem: &problem, is_toolbox: arguments.is_toolbox() };
    let proofs =
        match if errors.is_empty() { FileProofs::new(&problem, &arguments.lines()) } else { Err(errors) } {
            Ok(proofs) => proofs,
            Err(errors) => {
                messages.errors(&errors);
                return Ok(Outcome::Error);
            }
        };

    let obligations = proofs.obligations();
    let incomplete = proofs.incomplete_theorems();
    messages.announce(&obligations);
    if arguments.summary {
        super::write_stdout(&messages.summary(obligations.len(), &incomplete))?;
    }
    messages.gaps(&incomplete, arguments.strict, !arguments.summary);

    let mut outcome = if incomplete.is_empty() { Outcome::Passed } else { Outcome::Incomplete };
    if obligations.is_empty() && arguments.has_target() {
        messages.nothing_selected(arguments.strict);
        outcome = outcome.max(Outcome::NothingSelected);
    }
    if !arguments.wants_proofs() {
        return Ok(outcome);
    }

    let results = proofs.check(&SortedOpinion(*solving).checking())?;
    messages.results(&obligations, &results, arguments.strict);
    if results.assumed.iter().any(|theorem| theorem.lacks_proof) {
        outcome = outcome.max(Outcome::Incomplete);
    }
    let has_failed =
        results.contradiction.is_some() || results.obligations.iter().any(|result| !result.holds);
    Ok(if has_failed { Outcome::Failed } else { outcome })
}
