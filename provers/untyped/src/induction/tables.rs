//! The methods that fill the [table](untyped::table) of the author's conjuncts, and that make it ready to be kept.

use anyhow::Result;
use kernel::certificate::{ModuleProof, Rule};
use problem::Problem;
use problem::ledger::{Assumptions, FilledTable, Finding, Ledger};
use problem::method::{End, Method, Turn};
use problem::select::Selection;
use resources::Resources;
use resources::event::Event;
use untyped::table::{Filling, Progress, Reach};

use super::{Effort, Inductions, Job, Pass, PassKey, lacks_sorts, related};
use crate::written::report_progress;

/// How far the tables of one turn are filled.
#[derive(Clone, Copy, Debug)]
pub struct TablePass<'a> {
    /// The attempts that each cell may get.
    pub reach: Reach,
    /// Formulas that may be invariants.
    pub conjectures: &'a [String],
    /// Whether a table ends at the first cell that a sampled step violates.
    pub stops_at_counterexample: bool,
    /// The cells that get all attempts, with larger budgets.
    pub named: Option<&'a Selection>,
}

impl TablePass<'_> {
    /// The pass that gives all cells the same attempts.
    pub const fn new(reach: Reach) -> Self {
        Self { reach, conjectures: &[], stops_at_counterexample: false, named: None }
    }
}

impl Inductions {
    /// The method that fills the tables of some theorems. It needs an [offer](Finding::Offered).
    pub fn filling<'a>(&'a mut self, theorems: Vec<usize>, pass: TablePass<'a>) -> impl Method {
        Fill { inductions: self, theorems, pass }
    }

    /// The method that replays each table of the ledger from its cores, as a later run will.
    pub fn keeping<'a>(&'a mut self, in_file: Option<&'a ModuleProof>) -> impl Method {
        Keep { inductions: self, in_file }
    }

    /// The implicit assumptions of the kept tables; `None` if there is no such table.
    pub fn kept_assumptions(&self) -> Option<Vec<String>> {
        let all = self.kept.iter().flat_map(|table| &table.assumptions).cloned();
        (!self.kept.is_empty()).then(|| Vec::from_iter(all.collect::<indexmap::IndexSet<String>>()))
    }

    /// Whether a kept table may be about some theorems.
    fn has_kept_table(&self, problem: &Problem, theorems: &[usize]) -> bool {
        let inductions =
            self.kept.iter().flat_map(|it| &it.steps).filter(|it| it.rule == Rule::JointInduction);
        let mut subjects =
            inductions.map(|step| problem.theorems().find(|it| problem.facts()[*it].name == step.subject));
        subjects.any(|subject| subject.is_none_or(|it| theorems.contains(&it)))
    }
}

struct Fill<'a> {
    inductions: &'a mut Inductions,
    theorems: Vec<usize>,
    pass: TablePass<'a>,
}

impl Method for Fill<'_> {
    fn name(&self) -> String {
        format!("table, {:?}", self.pass.reach).to_lowercase()
    }

    fn is_due(&mut self, _: &Ledger) -> bool {
        !self.theorems.is_empty()
    }

    fn run(&mut self, turn: &mut Turn<'_>) -> Result<End> {
        let Self { inductions, theorems, pass } = self;
        inductions.refresh_source(turn);
        let (problem, resources, budget) = (turn.problem, turn.resources, turn.allowance.share);

        // A table keeps the cells of the theorems that it has proved.
        let ledger = turn.ledger();
        let is_in_table = |theorem: &usize| ledger.tables().any(|it| it.theorems.contains(theorem));
        let mut left: Vec<usize> = problem.theorems().collect();
        left.retain(|theorem| {
            let is_wanted = if ledger.proof(*theorem).is_some() {
                is_in_table(theorem)
            } else {
                theorems.contains(theorem) && ledger.lacks_proof(*theorem)
            };
            is_wanted
                && ledger.violation(*theorem).is_none_or(|it| !it.is_conditional)
                && ledger.offer().shapes.get(theorem).is_some_and(|it| it.is_safety)
        });

        while let Some(first) =
            left.first().copied().filter(|_| !budget.is_exhausted() && !resources.stop.is_set())
        {
            let ledger = turn.ledger().clone();
            let mut together = related(problem, &ledger, first);
            together
                .retain(|it| left.contains(it) && lacks_sorts(problem, *it) == lacks_sorts(problem, first));
            let key = PassKey {
                effort: Effort::Thorough,
                proposes_clauses: false,
                reach: Some(pass.reach),
                conjectures: pass.conjectures.to_vec(),
                excluding: ledger.excluding_assumptions(),
            };
            let is_new =
                |it: &usize| pass.named.is_some() || !inductions.passes.contains(&(*it, key.clone()));
            let is_due = together.iter().any(|it| ledger.lacks_proof(*it) && is_new(it))
                && (pass.reach > Reach::Kept
                    || inductions.has_kept_table(problem, &related(problem, &ledger, first)));

            if is_due {
                let of_earlier_runs = inductions.kept.clone();
                let of_this_run = ledger.tables().map(|it| &it.table.attempts);
                let filling = Filling {
                    reach: pass.reach,
                    kept: &Vec::from_iter(of_this_run.chain(&of_earlier_runs)),
                    stops_at_counterexample: pass.stops_at_counterexample,
                    is_named: &|id| pass.named.is_some_and(|named| named.selects(id, None)),
                    on_progress: &|progress| announce(progress, &resources),
                };
                let conjectures = pass.conjectures;
                let job = Job {
                    pass: Pass { conjectures, ..Job::AS_STATED.pass },
                    lemmas: &[],
                    table: Some(filling),
                };
                let filled;
                (together, filled) =
                    inductions.search(turn, &together, &offered(&ledger), job, budget.left());
                if let Some(filled) = filled {
                    turn.add(Finding::Filled(filled));
                }
                // Otherwise the table goes on in its next turn.
                if !budget.is_exhausted() {
                    inductions.passes.extend(together.iter().map(|theorem| (*theorem, key.clone())));
                }
            }
            left.retain(|theorem| *theorem != first && !together.contains(theorem));
        }
        Ok(End::Done)
    }
}

struct Keep<'a> {
    inductions: &'a mut Inductions,
    /// The table that the proof file has now.
    in_file: Option<&'a ModuleProof>,
}

impl Method for Keep<'_> {
    fn name(&self) -> String {
        "table, to keep".to_owned()
    }

    fn is_due(&mut self, _: &Ledger) -> bool {
        true
    }

    fn run(&mut self, turn: &mut Turn<'_>) -> Result<End> {
        let (resources, ledger) = (turn.resources, turn.ledger().clone());
        for FilledTable { theorems, table, .. } in ledger.tables() {
            let unchanged = self.in_file.map(|old| with_lines_of(&table.cores, old));
            // A cell may have needed a hypothesis that is neither in its core nor kept. It is then searched again.
            let is_complete = theorems.iter().all(|theorem| ledger.proof(*theorem).is_some());
            let filling = Filling {
                reach: Reach::Kept,
                kept: &Vec::from_iter(unchanged.iter().chain([&table.cores, &table.attempts])),
                stops_at_counterexample: false,
                is_named: &|_| is_complete,
                on_progress: &|progress| announce(progress, &resources),
            };
            let (job, budget) = (Job { table: Some(filling), ..Job::AS_STATED }, turn.allowance.share);
            let (_, filled) = self.inductions.search(turn, theorems, &offered(&ledger), job, budget.left());
            if let Some(filled) = filled {
                turn.add(Finding::Replayed(filled.table.attempts));
            }
        }
        Ok(End::Done)
    }
}

/// A table with the attempts of an older one at the same cells, so that a line of the file changes only if it must.
fn with_lines_of(table: &ModuleProof, old: &ModuleProof) -> ModuleProof {
    let mut table = table.clone();
    for step in table.steps.iter_mut().filter(|it| it.rule == Rule::JointInduction) {
        let same = old.steps.iter().find(|it| (it.rule, &it.subject) == (step.rule, &step.subject));
        for (cell, attempt) in &mut step.hints {
            if let Some(old) = same.and_then(|it| it.hints.get(cell)) {
                attempt.clone_from(old);
            }
        }
    }
    table
}

/// The implicit assumptions that a table may make. A theorem may need a conjunct that holds only with those of another.
pub(super) fn offered(ledger: &Ledger) -> Assumptions {
    let mut offered = ledger.excluding_assumptions();
    offered.extend(ledger.offer().granted.clone());
    offered.extend(ledger.table_assumptions().clone());
    offered
}

fn announce(progress: Progress<'_>, resources: &Resources<'_>) {
    match progress {
        Progress::Expected(cells) => {
            (resources.on_event)(Event::Expected(&Vec::from_iter(cells.iter().map(String::as_str))));
        }
        Progress::Done(cell, cost) => {
            report_progress(cell, cost.is_some(), cost.unwrap_or_default(), resources);
        }
    }
}
