//! `paxprove list`: lists the obligations of modules and how each is discharged: as they are written, or in the
//! proof that a search finds.

use std::fmt::Write as _;

use anyhow::Result;
use audit::run::Run;
use describe::module_diagnostics;
use describe::record::obligations::kind_of;
use engine::options::Options;
use problem::select::Selection;
use report::text::Style;
use sorted_prover::decomposed::{PLAIN, decompose};
use vcgen::print;
use verdict::exit::ExitStatus;
use verdict::gate::Demand;

use super::Output;
use super::prove::prove_cached;
use crate::args::List;
use crate::supervisor::Supervisor;

/// Lists each file's obligations (first the kernel's goals) in the order of its proof tree, vacuity checks last.
pub fn run(args: &List, style: Style, supervisor: &Supervisor) -> Result<Output> {
    let selection = Selection::new(&args.only)?;
    let mut text = String::new();
    let mut status = ExitStatus::Proved;
    let mut n_listed = 0;
    let wanted = args.input.wanted(&[]);
    let mut runs = Vec::new();
    if args.proof {
        runs = prove_cached(&wanted, &Options::default(), &args.caching, Demand::Waived, supervisor)?;
    } else {
        for file in &args.input.files {
            let all = problem::source::read_all(file, &wanted)?
                .into_iter()
                .map(|problem| decompose(problem, PLAIN));
            runs.extend(
                all.map(|it| Run { decomposition: it.decomposition, ..Run::unproved(it.problem, None) }),
            );
        }
    }

    for run in &runs {
        let problem = &run.problem;
        text.push_str(&module_diagnostics(problem, &problem.diagnostics, style));
        let Some(decomposition) = &run.decomposition else {
            status = status.and(ExitStatus::Usage);
            continue;
        };
        for goal in
            run.kernel_goals().filter(|goal| selection.selects(&goal.id, Some(run.name(goal.theorem))))
        {
            let [title, ..] = kind_of(&goal.goal.kind).descriptions();
            let _ = writeln!(text, "{}  kernel  {title}", goal.id);
            n_listed += 1;
        }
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
