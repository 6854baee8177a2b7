//! `paxprove list`: lists the obligations of modules and how each is discharged: as they are written, or in the
//! proof that a search finds.

use std::fmt::Write as _;

use anyhow::Result;
use describe::module_diagnostics;
use engine::driver::{self, Until};
use engine::options::Options;
use engine::select::Selection;
use report::text::Style;
use vcgen::print;
use verdict::exit::ExitStatus;
use verdict::gate::Demand;

use super::Output;
use super::prove::prove_cached;
use crate::args::List;
use crate::supervisor::Supervisor;

/// Lists each file's obligations in the order of its proof tree, vacuity checks last.
pub fn run(args: &List, style: Style, supervisor: &Supervisor) -> Result<Output> {
    let selection = Selection::new(&args.only)?;
    let mut text = String::new();
    let mut status = ExitStatus::Proved;
    let mut n_listed = 0;
    let mut fronts = Vec::new();
    let wanted = args.input.wanted(&[]);
    if args.proof {
        let runs = prove_cached(&wanted, &Options::default(), &args.caching, Demand::Waived, supervisor)?;
        fronts.extend(runs.into_iter().map(|run| run.front));
    } else {
        for file in &args.input.files {
            fronts.extend(driver::read_all(file, &wanted, Until::Obligations)?);
        }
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
