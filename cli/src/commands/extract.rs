//! `paxprove extract`: proves a module and the locality of its actions, and writes it as a Rust crate.

use sorted_prover::solving::Techniques;
use std::fmt::Write as _;

use anyhow::{Result, bail};
use audit::run::search_status;
use describe::{line_without_kernel, module_diagnostics};
use engine::driver;
use extract::{Extraction, MAIN_FILE, Options, Runtime, THEOREM_PREFIX};
use problem::select::Selection;
use project::files;
use project::files::generated::{GeneratedFile, GeneratedFolder, Owner};
use project::omissions::STALE_TRANSLATION;
use report::text::{Printed, Style};
use resources::event::Event;
use verdict::exit::ExitStatus;

use super::Output;
use super::prove::report_request;
use crate::args::Extract;
use crate::progress::ProgressWatcher;
use crate::prover::session;
use crate::supervisor::Supervisor;

/// Extracts one module. Nothing is written unless everything is proved.
pub fn run(args: &Extract, style: Style, supervisor: &Supervisor) -> Result<Output> {
    let [file] = args.input.files.as_slice() else { bail!("`extract` takes one module") };
    let runtime = args.runtime.as_deref().map(std::path::absolute).transpose()?;
    let runtime = runtime.map(|folder| Runtime::At(folder.display().to_string()));
    let runtime = runtime.or(args.with_runtime.then_some(Runtime::Copied));
    let options = Options { specification: args.spec.clone(), runtime };
    let only = Vec::from_iter(args.assume_theorems.then(|| format!("{THEOREM_PREFIX}*")));
    let wanted = args.input.wanted(&only);
    let (decomposed, extraction) =
        extract::extract(file, problem::source::load_main(file, &wanted)?, &options);
    let problem = &decomposed.problem;
    let Some(extraction) = extraction.filter(|_| !problem.has_errors()) else {
        let text = module_diagnostics(problem, &problem.diagnostics, style);
        return Ok(Output { text, status: ExitStatus::Usage });
    };
    super::warn_of_ignored_code(&problem.diagnostics)?;
    // A file in the way is reported before the proof, which may take minutes.
    let files = crate_files(&extraction);
    GeneratedFolder::open(&args.out, "extract")?.check(&files)?;

    let mut text = extraction.summary.clone();
    let n_theorems = extraction.n_theorems();
    if let Some(stale) = problem.diagnostics.iter().find(|it| it.code == STALE_TRANSLATION) {
        return Ok(Output {
            text: format!("NOT EXTRACTED: {}\n", stale.message),
            status: ExitStatus::Undecided,
        });
    }
    if n_theorems > 0 || !args.assume_theorems {
        let session = session(supervisor, args.solving.options(), args.caching.open()?)?;
        let mut watcher = ProgressWatcher::new(supervisor);
        watcher.start_phase(&format!("proving {}", file.display()));
        let on_event = |event: Event<'_>| watcher.on_event(event);
        // The extracted code evaluates every term, so the proof must show that they are defined.
        let stop = supervisor.next_file_stop();
        let run = driver::prove(
            decomposed,
            &Selection::new(&only)?,
            &session.solving(&stop, &on_event).without(Techniques::KERNEL),
        )?;
        if let Some(cache) = session.cache() {
            cache.finish_run();
        }
        watcher.finish();
        let (status, errors) =
            (search_status(&run), extraction.unproved_locality(&run, args.assume_theorems));
        if status != ExitStatus::Proved || !errors.is_empty() {
            if errors.is_empty() || style.detail > 1 {
                let request = report_request(&wanted, &args.solving.options(), false);
                text += &report::text::render(&describe::judge(&run, &request), &Printed::default(), style);
            }
            text += &module_diagnostics(&run.problem, &errors, style);
            let status = if status == ExitStatus::Proved { ExitStatus::Undecided } else { status };
            return Ok(Output { text: text + "NOT EXTRACTED: some theorem is not proved\n", status });
        }
        let _ = writeln!(text, "{}", line_without_kernel(&run));
    }
    // The program is the user's from the start, and a second one would make `cargo run` ambiguous.
    let has_program = args.out.join(MAIN_FILE).exists() || args.out.join("src/bin").exists();
    for name in GeneratedFolder::open(&args.out, "extract")?.write(&files)? {
        let _ = writeln!(text, "note: `{}` was edited, and is kept", args.out.join(name).display());
    }
    if let Some((name, program)) = extraction.files.iter().find(|it| it.0 == MAIN_FILE && !has_program) {
        files::write(&args.out.join(name), program)?;
    }
    let assumed = if args.assume_theorems { ", assuming the module's theorems" } else { "" };
    let locality = match n_theorems {
        0 => "by its form".to_owned(),
        1 => "by 1 theorem".to_owned(),
        _ => format!("by {n_theorems} theorems"),
    };
    let last = format!("EXTRACTED to {}: each action is local {locality}{assumed}\n", args.out.display());
    Ok(Output { text: if style.detail == 0 { last } else { text + &last }, status: ExitStatus::Proved })
}

/// The files of a crate but its program.
fn crate_files(extraction: &Extraction) -> Vec<GeneratedFile> {
    let file = |(name, text): &(String, String)| {
        let owner = if name == "Cargo.toml" { Owner::Shared } else { Owner::Command };
        GeneratedFile { name: name.clone(), text: text.clone(), owner }
    };
    extraction.files.iter().filter(|(name, _)| name != MAIN_FILE).map(file).collect()
}
