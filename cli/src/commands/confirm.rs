//! The commands that run the kernel, a small independent proof checker. `paxprove confirm` checks a saved
//! certificate (a proof script for the kernel); `paxprove prove --kernel` builds one from a run and checks
//! it.

use std::fmt::Write as _;
use std::fs;
use std::path::Path;

use anyhow::{Context, Result, anyhow, bail, ensure};
use confirm::outline::outlines;
use confirm::pool::Pool;
use engine::confirmation::{Confirmation, TheoremConfirmation};
use engine::driver::{self, Run};
use engine::event::unwatched;
use engine::exit::ExitStatus;
use engine::options::Options;
use engine::session::Session;
use engine::verdict::TheoremStatus;
use engine::wording::listed;
use engine::{load, model};
use kernel::Source;
use kernel::certificate::{Certificate, Rule};
use kernel::check::{Report, check};
use lang::diag::{Code, Diagnostic, Severity};

use super::Output;
use crate::args::{Confirm, TableFormat};
use crate::prover::worker_command;
use crate::supervisor::Supervisor;

/// Checks a saved certificate against a module, without the prover.
pub fn run(args: &Confirm, supervisor: &Supervisor) -> Result<Output> {
    let [file] = &args.input.files[..] else { bail!("`confirm` takes one module") };
    let name = args.certificate.display();
    let bytes = fs::read(&args.certificate).with_context(|| format!("cannot read `{name}`"))?;
    let text = lang::decode::decode(&bytes).with_context(|| format!("`{name}` is not a text file"))?.text;
    let certificate: Certificate =
        serde_json::from_str(&text).with_context(|| format!("`{name}` is not a certificate"))?;
    let main = certificate.modules.last().with_context(|| format!("`{name}` has no module"))?;
    if args.strict {
        let has_premises =
            main.steps.iter().any(|step| step.rule == Rule::Deduction && !step.formulas.is_empty());
        ensure!(!has_premises, "`{name}` adds type premises, which `--strict` forbids");
    }
    let mut loaded = driver::load_main(file, &args.input.wanted(&[]))?;
    if loaded.root.name.text != main.module {
        let others = load::load_all(&load::find_module(file)?, &args.input.include)?;
        loaded = others.into_iter().find(|it| it.root.name.text == main.module).unwrap_or(loaded);
    }
    if let Some(error) = loaded.diagnostics.iter().find(|it| it.severity == Severity::Error) {
        bail!("`{0}` has an error: {1}; `paxprove check {0}` shows where", file.display(), error.message);
    }
    let bindings = model::bindings(loaded.model.as_ref()).to_vec();
    let source = Source { sources: loaded.sources, root: loaded.root, library: loaded.library, bindings };
    supervisor.handle_interrupts()?;
    let pool = pool(&Options { jobs: args.jobs, ..Options::default() }, supervisor)?;
    let confirm = |source: &Source| {
        let report = check(source, &certificate, &pool, &confirm::triggers::Selective);
        let mismatch = |message| anyhow!("`{name}` does not match `{}`: {message}", file.display());
        confirmation(report.map_err(|error| mismatch(error.message))?, &pool)
    };
    let is_confirmed =
        |result: &Result<Confirmation>| result.as_ref().is_ok_and(|it| it.status() == ExitStatus::Proved);
    let (mut result, mut dropped) = (confirm(&source), Vec::new());
    // The certificate does not say whether its proof was made with the bounding overrides.
    if let Some(unbounded) =
        loaded.model.filter(|_| !is_confirmed(&result)).and_then(|it| it.without_bounds())
    {
        let other = confirm(&Source { bindings: model::bindings(Some(&unbounded)).to_vec(), ..source });
        if is_confirmed(&other) {
            (result, dropped) = (other, unbounded.family().dropped.clone());
        }
    }
    let confirmation = result?;
    let is_added = |assumption: &&String| args.strict && assumption.starts_with("ASSUME ");
    if let Some(assumption) = confirmation.assumptions.iter().find(is_added) {
        bail!("`{name}` adds `{assumption}`, which `--strict` forbids");
    }
    let status = confirmation.status();
    let text = match args.format {
        TableFormat::Json => {
            serde_json::to_string_pretty(&report::kernel::Kernel::from(&confirmation))? + "\n"
        }
        TableFormat::Text => {
            let mut text = String::new();
            for theorem in &confirmation.theorems {
                let result = theorem
                    .outcome
                    .as_ref()
                    .map_or_else(|reason| format!("not confirmed: {reason}"), |_| "confirmed".to_owned());
                let _ = writeln!(text, "  {}: {result}", theorem.name);
            }
            if !dropped.is_empty() {
                let _ = writeln!(text, "kernel: without {}", listed(&dropped));
            }
            text + &report::kernel::text(&confirmation)
                + if status == ExitStatus::Proved { "CONFIRMED\n" } else { "NOT CONFIRMED\n" }
        }
    };
    Ok(Output { text, status })
}

/// Confirms the proved theorems of a run, records the result in the run, and returns the certificate.
pub fn confirm_run(
    run: &mut Run,
    session: &Session,
    options: &Options,
    supervisor: &Supervisor,
) -> Result<Option<Certificate>> {
    if run.proof.is_none() {
        return Ok(None);
    }
    let pool = pool(options, supervisor)?;
    let outlines = outlines(run, &session.solving(&supervisor.stop, &unwatched))?;
    let (certificate, report) = match confirm::search::search(&confirm::source(&run.front), &outlines, &pool)
    {
        Ok((certificate, report)) => (Some(certificate), Ok(report)),
        Err(error) => (None, Err(error.message)),
    };
    let (Some(proof), Some(decomposition)) = (&mut run.proof, &run.front.decomposition) else {
        return Ok(None);
    };
    let theorems = || decomposition.tree.theorems.iter().zip(&proof.verdicts.theorems);
    let confirmation = match report {
        Ok(report) => confirmation(report, &pool)?,
        Err(reason) => {
            let theorems = theorems().filter(|(plan, _)| plan.root).map(|(plan, _)| TheoremConfirmation {
                name: plan.name.clone(),
                outcome: Err(reason.clone()),
            });
            Confirmation { theorems: theorems.collect(), ..Confirmation::default() }
        }
    };
    for (plan, _) in theorems().filter(|(_, verdict)| verdict.status == TheoremStatus::Proved) {
        if let Some(Err(reason)) =
            confirmation.theorems.iter().find(|it| it.name == plan.name).map(|it| &it.outcome)
        {
            let message = format!("the kernel does not confirm `{}`: {reason}", plan.name);
            let warning =
                Diagnostic::error(Code("not-confirmed"), message, plan.span, "proved, but not confirmed")
                    .warning();
            run.front.diagnostics.push(
                warning.help(
                    "state the types of the variables in the invariant, or split the proof with a lemma",
                ),
            );
        }
    }
    proof.kernel = Some(confirmation);
    Ok(certificate)
}

/// Writes the certificate of the only module.
pub fn write_certificate(path: &Path, certificates: &[Certificate]) -> Result<()> {
    let [certificate] = certificates else {
        bail!(
            "`{}` is not written: a certificate is for one module with a proof, and there are {}",
            path.display(),
            certificates.len()
        );
    };
    let text = serde_json::to_string_pretty(certificate)? + "\n";
    fs::write(path, text).with_context(|| format!("cannot write `{}`", path.display()))
}

fn pool(options: &Options, supervisor: &Supervisor) -> Result<Pool> {
    Ok(Pool::new(&worker_command()?, options.n_workers(), options.limits(), &supervisor.stop))
}

fn confirmation(report: Report, pool: &Pool) -> Result<Confirmation> {
    if let Some(error) = pool.take_error() {
        return Err(error).context("the kernel cannot query the solver");
    }
    let theorems =
        report.theorems.into_iter().map(|it| TheoremConfirmation { name: it.name, outcome: it.outcome });
    Ok(Confirmation {
        theorems: theorems.collect(),
        assumptions: report.assumptions,
        n_goals: report.n_goals,
    })
}
