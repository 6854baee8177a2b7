//! `paxprove list`: lists the obligations of modules and how each is discharged, without running the solver.

use std::fmt::Write as _;

use anyhow::Result;
use engine::driver::{self, Until};
use engine::exit::ExitStatus;
use engine::select::Selection;
use report::text::{Style, module_diagnostics};
use vcgen::print;

use super::Output;
use crate::args::List;

/// Lists each file's obligations in the order of its proof tree, vacuity checks last.
pub fn run(args: &List, style: Style) -> Result<Output> {
    let selection = Selection::new(&args.only)?;
    let mut text = String::new();
    let mut status = ExitStatus::Proved;
    let mut n_listed = 0;
    let mut fronts = Vec::new();
    for file in &args.input.files {
        fronts.extend(driver::read_all(file, &args.input.wanted(&[]), Until::Obligations)?);
    }
    for front in &fronts {
        text.push_str(&module_diagnostics(front, &front.diagnostics, style));
        let Some(decomposition) = &front.decomposition else {
            status = status.and(ExitStatus::Usage);
            continue;
        };
        for obligation_idx in super::show::selected_obligations(decomposition, &selection) {
            let obligation = &decomposition.tree.obligations[obligation_idx];
            let [title, ..] = obligation.kind.descriptions();
            let means = obligation.closed.as_ref().map_or("open", |closed| print::means(closed.means));
            let _ = writeln!(text, "{}  {means}  {title}", obligation.id);
            n_listed += 1;
        }
    }
    if n_listed == 0 {
        status = status.and(ExitStatus::NothingSelected);
    }
    Ok(Output { text, status })
}
