//! `paxprove vacuity`: proves modules and checks whether their theorems hold for trivial reasons, such as
//! contradictory assumptions or actions that are never enabled.

use anyhow::{Context, Result};
use describe::vacuity::{VacuityRun, json, render_short, render_text};
use engine::driver::{self, Until};
use engine::event::Event;
use engine::select::Selection;
use report::text::Style;
use studies::vacuity;
use verdict::exit::ExitStatus;

use super::Output;
use crate::args::{Format, Vacuity};
use crate::progress::ProgressWatcher;
use crate::prover::session;
use crate::supervisor::Supervisor;

/// Checks each file and reports on all of them.
pub fn run(args: &Vacuity, style: Style, supervisor: &Supervisor) -> Result<Output> {
    let selection = Selection::new(&args.solving.only).context("invalid glob in `--only`")?;
    let session = session(supervisor, args.solving.options(), None)?;
    session.warm_up();
    let mut watcher = ProgressWatcher::new(supervisor);
    let on_event = |event: Event<'_>| watcher.on_event(event);
    let solving = session.solving(&supervisor.stop, &on_event);
    let mut modules = Vec::new();
    for file in &args.input.files {
        let wanted = &args.input.wanted(&[]);
        for front in driver::read_selected(file, wanted, &selection, Until::Obligations)? {
            let run = driver::prove_for_study(front, &selection, &solving)?;
            let rows = vacuity::check_vacuity(&run, &selection, &solving);
            modules.push(VacuityRun { run, rows });
        }
    }
    watcher.finish();
    let status = modules.iter().map(VacuityRun::exit).fold(ExitStatus::Proved, ExitStatus::and);
    let text = match args.format {
        Format::Human => render_text(&modules, style),
        Format::Short => render_short(&modules),
        Format::Json => json(&modules, status)?,
    };
    Ok(Output { text, status })
}
