//! `paxprove vacuity`: proves modules and checks whether their proofs are vacuous.

use anyhow::{Context, Result};
use engine::attempt::Solving;
use engine::driver::{self, Until};
use engine::event::Event;
use engine::exit::ExitStatus;
use engine::select::Selection;
use report::text::Style;
use report::vacuity::{Looked, human, json, short};
use studies::vacuity;

use super::Output;
use crate::args::{Format, Vacuity};
use crate::progress::Watcher;
use crate::prover::session;
use crate::user::User;

/// Checks each file and reports on all of them.
pub fn run(args: &Vacuity, style: Style, user: &User) -> Result<Output> {
    let selection = Selection::new(&args.solving.only).context("invalid glob in `--only`")?;
    let session = session(user, args.solving.options(), None)?;
    session.warm_up();
    let mut watcher = Watcher::new(user);
    let tell = |event: Event<'_>| watcher.see(event);
    // Counterexample search is left to `prove`.
    let solving = Solving { search: None, ..session.solving(&user.stop, &tell) };
    let mut looked = Vec::new();
    for file in &args.input.files {
        let wanted = &args.input.wanted(&[]);
        for front in driver::read_selected(file, wanted, &selection, Until::Obligations)? {
            let run = driver::prove(front, &selection, &solving)?;
            let rows = vacuity::look(&run, &selection, &solving);
            looked.push(Looked { run, rows });
        }
    }
    watcher.finish();
    let status = looked.iter().map(Looked::exit).fold(ExitStatus::Proved, ExitStatus::and);
    let text = match args.format {
        Format::Human => human(&looked, style),
        Format::Short => short(&looked),
        Format::Json => json(&looked, status)?,
    };
    Ok(Output { text, status })
}
