//! `paxprove DIR`: proves every model under a folder, and ends with a table.

use std::io::{self, Write as _};
use std::path::Path;

use anyhow::{Result, bail};
use engine::configuration::module_path;
use engine::driver::Run;
use engine::exit::ExitStatus;
use engine::folder::{self, Entry, Model};
use engine::options::ProofRequest;
use engine::session::Session;
use report::folder::{Row, exit_status, render_table, summary};
use report::text::{Style, module_diagnostics};

use super::kernel::KernelRun;
use super::{ProveSettings, prove_files, report_request, report_runs};
use crate::args::{Prove, ReportFormat};
use crate::commands::mcp::Details;
use crate::commands::{Output, write_stdout};
use crate::prover::session;
use crate::supervisor::Supervisor;

/// Whether an argument names a folder. `Foo` means `Foo.tla` if that exists too.
pub(super) fn is_folder(argument: &Path) -> bool {
    module_path(argument).is_dir()
}

/// Proves the models of all folders. Each that fails gets its report at once, and each other its warnings.
pub(super) fn run(args: &Prove, style: Style, supervisor: &Supervisor) -> Result<Output> {
    reject_options_of_files(args)?;
    let mut entries = Vec::new();
    for folder in &args.input.files {
        entries.extend(folder::entries(folder, &args.input.include)?);
    }
    let session = session(supervisor, args.solving.options(), args.caching.open()?)?;
    let is_human = args.output.reporting.format == ReportFormat::Human;

    let (mut rows, mut reported) = (Vec::new(), Vec::new());
    for Entry { path, model } in entries {
        let name = path.strip_prefix(".").unwrap_or(&path).display().to_string();
        let proved = model.and_then(|model| Ok((prove_model(args, &model, &session, supervisor)?, model)));
        let (runs, model) = match proved {
            Ok(proved) => proved,
            Err(error) => {
                writeln!(io::stderr(), "error: `{name}`: {error:#}")?;
                rows.push(Row::of_error(name, format!("{error:#}")));
                continue;
            }
        };

        let request = report_request(&wanted(args, &model), &args.solving.options(), style.detail > 1);
        for mut run in runs {
            let property = model.violates.as_ref().filter(|_| run.model.is_some());
            let is_expected = property.is_some_and(|it| folder::expect_violation(&mut run, it));
            let row = Row::of(name.clone(), &run, is_expected);
            if is_human && style.detail > u8::from(row.status == ExitStatus::Proved) {
                write_stdout(&(report::text::render(&run, &request, style) + "\n"))?;
            } else if is_human && style.detail > 0 {
                write_stdout(&module_diagnostics(&run.front, &report::caveats::warnings(&run), style))?;
            }
            rows.push(row);
            reported.extend((!is_expected).then_some(run));
        }
    }

    let request = report_request(&args.input.wanted(&[]), &args.solving.options(), style.detail > 1);
    let Output { text, status } = report_runs(&reported, &request, &args.output, style)?;
    Details::send(|| Details::of_runs(&reported, &request).with_verdict(&summary(&rows)));
    let table = if style.detail > 0 && !rows.is_empty() { render_table(&rows) } else { String::new() };

    // Only a report that could not be written adds to the status of the rows.
    let of_files = if status == ExitStatus::Usage { status } else { ExitStatus::Proved };
    let text = if is_human { table + &summary(&rows) } else { text };
    Ok(Output { text, status: exit_status(&rows).and(of_files) })
}

fn reject_options_of_files(args: &Prove) -> Result<()> {
    if let Some(file) = args.input.files.iter().find(|it| !is_folder(it)) {
        bail!("`{}` is no folder; pass either folders or files", file.display());
    }
    let options = [
        ("--config", args.input.config.is_some()),
        ("--invariant", !args.input.invariants.is_empty()),
        ("--only", !args.solving.only.is_empty()),
        ("--shard", args.shard.is_some()),
        ("--save", args.save.is_some()),
        ("--certificate", args.kernel.certificate.is_some()),
    ];
    if let Some((option, _)) = options.iter().find(|(_, is_given)| *is_given) {
        bail!("`{option}` needs files, not a folder");
    }
    Ok(())
}

fn wanted(args: &Prove, model: &Model) -> ProofRequest {
    ProofRequest { files: vec![model.module.clone()], config: model.config.clone(), ..args.input.wanted(&[]) }
}

/// The runs for the modules of a model's file, with the kernel's results.
fn prove_model(args: &Prove, model: &Model, session: &Session, supervisor: &Supervisor) -> Result<Vec<Run>> {
    let settings = ProveSettings {
        steps: args.step_options(),
        is_rechecked: args.recheck,
        is_unconfigured: model.is_unconfigured,
        ..ProveSettings::default()
    };
    let mut runs = prove_files(session, &wanted(args, model), &settings, supervisor)?;

    let options = args.solving.options();
    let kernel = KernelRun::wanted(args, session, &options, &supervisor.stop);
    for run in &mut runs {
        report::caveats::deny_warnings(run, &args.deny);
        if let Some(kernel) = &kernel {
            kernel.confirm(run)?;
        }
    }
    Ok(runs)
}
