//! `paxprove vacuity`: proves modules and checks whether their theorems hold for trivial reasons, such as
//! contradictory assumptions or actions that are never enabled.

use anyhow::{Context, Result};
use describe::vacuity::{VacuityRun, json, render_short, render_text};
use engine::driver;
use problem::select::Selection;
use report::text::Style;
use resources::event::Event;
use sorted_prover::decomposed::{PLAIN, decompose_selected};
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
        for decomposed in decompose_selected(problem::source::read_all(file, wanted)?, &selection, PLAIN) {
            let run = driver::prove_for_study(decomposed, &selection, &solving)?;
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
