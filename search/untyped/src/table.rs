//! Fills the *table* of an induction whose conjuncts the author has stated. A *cell* is a goal of one conjunct in one branch.
//!
//! Each cell may assume all stated conjuncts, and none of these is ever dropped; only a proposed one is. A cell first gets
//! the attempts that earlier tables have kept for it, and then its stages. Each attempt has its own budget.

mod kept;
mod open_cells;
mod rows;

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use indexmap::IndexSet;
use kernel::certificate::{Attempt, ModuleProof};
use kernel::{CaseKind, GoalId, Solver as _, goal_name};

pub use self::open_cells::{ID_PREFIX, OpenCell};
pub use self::rows::{Cell, Row, Status};
use crate::Request;
use crate::outcome::{self, Outcome};
use crate::proposals::Class;
use crate::search::{BATCH, Conjuncts, Prepared, Search};
use crate::selection::Stage;
use crate::supports::is_type;

/// The most kept or quick attempts that are made at once.
const LARGE_BATCH: usize = 24;
/// A cell that the user names gets this multiple of each budget.
const NAMED_FACTOR: u32 = 4;

/// The attempts that a cell may get. Each level includes those before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Reach {
    /// Those that were kept. Nothing is proposed.
    Kept,
    /// The stages that take milliseconds.
    Quick,
    /// Those that take less than a second.
    Short,
    /// All stages.
    Long,
}

/// How a table is filled.
#[derive(Clone, Copy)]
pub struct Filling<'a> {
    /// The attempts that each cell may get.
    pub reach: Reach,
    /// Earlier tables, whose attempts are repeated in this order. They are not trusted.
    pub kept: &'a [&'a ModuleProof],
    /// Whether it ends at the first cell that a sampled step violates.
    pub stops_at_counterexample: bool,
    /// Whether the user has named the cell with this id. Such a cell gets all stages, with larger budgets.
    pub is_named: &'a (dyn Fn(&str) -> bool + Sync),
    /// Is told how far the table has got.
    pub on_progress: &'a (dyn Fn(Progress<'_>) + Sync),
}

/// A change in the number of cells that wait for an answer.
#[derive(Clone, Copy, Debug)]
pub enum Progress<'a> {
    /// The cells with these names need a proof.
    Expected(&'a [String]),
    /// This one is proved at some cost, or stays open.
    Done(&'a str, Option<u64>),
}

/// What is known of the cells that some theorems need.
#[derive(Clone, Debug)]
pub struct Table {
    /// The proved cells, each with the attempt that has proved it. Repeating that asks the same query again.
    pub attempts: ModuleProof,
    /// The same with only the hypotheses that each proof has used.
    pub cores: ModuleProof,
    /// The other cells.
    pub open: Vec<OpenCell>,
    /// The texts of the invariants that a lemma about an open cell may assume.
    pub invariants: Vec<String>,
    /// All cells, for reports.
    pub rows: Vec<Row>,
}

/// A table while it is filled.
struct Filler<'f, 'a, 'k> {
    search: &'f mut Search<'a, 'k>,
    filling: Filling<'f>,
    kept: kept::Cells<'f>,
    /// The conjuncts whose cells are wanted, besides those that their proofs use.
    roots: IndexSet<usize>,
    /// The last attempt that has proved each cell.
    attempts: BTreeMap<GoalId, Attempt>,
    /// The cells that a sampled step violates.
    violated: BTreeSet<GoalId>,
    /// For each cell that has been announced, whether its answer has been too.
    announced: BTreeMap<GoalId, bool>,
}

/// Fills the table of some theorems, and records the result for each.
pub(crate) fn fill(
    search: &mut Search<'_, '_>,
    request: &Request<'_>,
    filling: Filling<'_>,
    theorems: &Conjuncts<'_>,
    result: &mut Outcome,
) {
    let kept = kept::Cells::restore(search, filling.kept);
    let roots = theorems.values().flatten().copied().collect();
    let (attempts, violated, announced) = Default::default();
    let mut filler = Filler { search, filling, kept, roots, attempts, violated, announced };

    filler.fill(Reach::Kept);
    let has_repeated_all = !filler.search.pool.is_exhausted();
    // A named cell may need any level, whatever the others get.
    for reach in [Reach::Quick, Reach::Short, Reach::Long] {
        if reach == Reach::Long && filling.reach == Reach::Long {
            filler.prove_types();
        }
        filler.fill(reach);
    }
    if filling.reach == Reach::Long {
        filler.attempt_waiting_consequences();
    }
    // A step says more than the failed attempt to do without steps.
    let (open, _) = filler.open_cells(filler.roots.clone());
    for conjunct in filler.stated_with(&open, CaseKind::State) {
        filler.search.induction.set_implied(conjunct, false);
    }
    filler.announce_rest();

    for (name, conjuncts) in theorems {
        outcome::record(filler.search, name, conjuncts, result);
        if result.proofs.contains_key(*name) {
            (request.on_proof)(name);
            continue;
        }
        let (open, _) = filler.open_cells(conjuncts.iter().copied());
        let failed = open.into_iter().max_by_key(|goal| (filler.search.n_failures(*goal), Reverse(*goal)));
        if let Some(goal) = failed.filter(|goal| filler.search.n_failures(*goal) > 0) {
            result.failures.insert((*name).clone(), outcome::failure(filler.search, goal));
        }
    }
    if has_repeated_all && !theorems.is_empty() {
        let (open, invariants) = open_cells::describe(&mut filler, request, theorems);
        let [attempts, cores] = kept::certificates(&mut filler, request, theorems, result);
        result.table = Some(Table { attempts, cores, open, invariants, rows: rows::rows(&mut filler) });
    }
}

impl Filler<'_, '_, '_> {
    /// Gives the open cells their attempts up to a level. A conjunct with a cell that stays open may yet follow from the
    /// others, which takes only one cell.
    fn fill(&mut self, reach: Reach) {
        let mut tried_as_implied = BTreeSet::new();
        while !self.is_over() {
            let (open, needed) = self.open_cells(self.roots.clone());
            self.announce(&open);
            let batch = self.next_batch(&open, reach);
            if !batch.is_empty() {
                self.attempt(batch);
                continue;
            }

            let searched: Vec<GoalId> =
                open.into_iter().filter(|goal| self.is_reached(*goal, reach)).collect();
            let [not_implied, not_preserved] =
                [CaseKind::State, CaseKind::Step].map(|kind| self.stated_with(&searched, kind));
            if let Some(conjunct) = not_implied.first() {
                self.search.induction.set_implied(*conjunct, false);
                tried_as_implied.insert(*conjunct);
                continue;
            }

            // The properties come after the conjuncts that are written to imply them.
            let premises = self.premises_of_implied(&needed);
            let mut candidates = not_preserved.into_iter().rev().filter(|it| !premises.contains(it));
            let Some(conjunct) = candidates.find(|it| tried_as_implied.insert(*it)) else { return };
            self.search.induction.set_implied(conjunct, true);
        }
    }

    /// Attempts the steps of the conjuncts that follow from an unproved one, since they may be inductive without it.
    fn attempt_waiting_consequences(&mut self) {
        let mut waiting = Vec::from_iter(self.roots.clone());
        waiting.retain(|it| self.search.induction.is_implied(*it) && !self.open_cells([*it]).0.is_empty());
        for conjunct in &waiting {
            self.search.induction.set_implied(*conjunct, false);
        }
        self.fill(Reach::Long);

        let (open, _) = self.open_cells(waiting.clone());
        for conjunct in waiting.into_iter().filter(|it| open.iter().any(|goal| goal.conjunct == *it)) {
            self.search.induction.set_implied(conjunct, true);
        }
    }

    /// The stated conjuncts that have a cell of some kind among these.
    fn stated_with(&self, cells: &[GoalId], kind: CaseKind) -> BTreeSet<usize> {
        let of_kind = cells.iter().filter(|goal| self.search.induction.cases()[goal.case].kind == kind);
        of_kind.filter(|goal| self.is_stated(**goal)).map(|goal| goal.conjunct).collect()
    }

    fn is_over(&self) -> bool {
        self.search.pool.is_exhausted() || (self.filling.stops_at_counterexample && !self.violated.is_empty())
    }

    /// The cells without a proof among those of some conjuncts and of all that their proofs use; and all these conjuncts.
    fn open_cells(&mut self, roots: impl IntoIterator<Item = usize>) -> (Vec<GoalId>, IndexSet<usize>) {
        let Search { induction, candidates, .. } = &mut *self.search;
        let mut needed: IndexSet<usize> =
            roots.into_iter().filter(|it| !candidates.is_dropped(*it)).collect();

        let mut open = Vec::new();
        let mut n_visited = 0;
        while let Some(conjunct) = needed.get_index(n_visited).copied() {
            n_visited += 1;
            for goal in induction.goals(conjunct) {
                match induction.proof(goal) {
                    Some((_, used)) if used.iter().all(|it| !candidates.is_dropped(*it)) => {
                        needed.extend(used);
                    }
                    _ => open.push(goal),
                }
            }
        }
        (open, needed)
    }

    /// The conjuncts from which others follow. An implied conjunct could no longer be a hypothesis of those.
    fn premises_of_implied(&mut self, conjuncts: &IndexSet<usize>) -> BTreeSet<usize> {
        let induction = &mut self.search.induction;
        let mut premises = BTreeSet::new();
        for conjunct in conjuncts.iter().copied() {
            if induction.is_implied(conjunct) {
                for goal in induction.goals(conjunct) {
                    premises.extend(induction.proof(goal).into_iter().flat_map(|(_, used)| used));
                }
            }
        }
        premises
    }

    /// The open cells to attempt next. Kept attempts come first. Then come the proposed conjuncts, since the proofs that use
    /// one are in vain if it fails; and then the earlier stages of all cells, before the later ones of any.
    fn next_batch(&self, open: &[GoalId], reach: Reach) -> Vec<GoalId> {
        let with_kept = open.iter().copied().filter(|goal| self.kept.has_attempt(self.search, *goal));
        let with_kept: Vec<GoalId> = with_kept.take(LARGE_BATCH).collect();
        if !with_kept.is_empty() {
            return with_kept;
        }

        let n_failures = |goal: &GoalId| self.search.n_failures(*goal);
        let searched = open.iter().copied().filter(|goal| self.is_reached(*goal, reach));
        let (mut stated, proposed): (Vec<GoalId>, Vec<GoalId>) =
            searched.partition(|goal| self.is_stated(*goal));
        match proposed.iter().copied().max_by_key(n_failures) {
            Some(goal) if n_failures(&goal) > 0 => return vec![goal],
            Some(_) => return proposed.into_iter().take(BATCH).collect(),
            None => {}
        }

        stated.sort_by_key(n_failures);
        let mut due =
            stated.into_iter().filter(|goal| self.next_reach(*goal).is_some_and(|it| it <= reach)).peekable();
        let least = due.peek().map(n_failures);
        let size = if reach == Reach::Quick { LARGE_BATCH } else { BATCH };
        due.take_while(|goal| Some(n_failures(goal)) == least).take(size).collect()
    }

    /// Gives each cell its next kept attempt, or else its next stage.
    fn attempt(&mut self, batch: Vec<GoalId>) {
        let (mut attempts, mut staged) = (Vec::new(), BTreeSet::new());
        for goal in batch {
            if let Some(attempt) = self.kept.take_attempt(self.search, goal) {
                attempts.push((goal, attempt));
                continue;
            }
            match self.search.next_stage(goal).map(|stage| self.search.prepare(goal, stage)) {
                Some(Prepared::Attempt(mut attempt)) => {
                    attempt.rlimit *= if self.is_named(goal) { NAMED_FACTOR } else { 1 };
                    attempts.push((goal, attempt));
                    staged.insert(goal);
                }
                Some(Prepared::Skipped) => self.search.record_failure(goal),
                Some(Prepared::False) | None if !self.is_stated(goal) => self.search.give_up(goal),
                Some(Prepared::False) | None => self.violated.extend([goal]),
            }
            if self.is_over() {
                return;
            }
        }

        let failed = self.search.submit(attempts.clone());
        for (goal, attempt) in attempts {
            if !failed.contains(&goal) {
                self.attempts.insert(goal, attempt);
                self.announce_answer(goal, Some(self.search.costs[&goal]));
            } else if staged.contains(&goal) && !self.search.pool.is_exhausted() {
                self.search.record_failure(goal);
            }
        }
    }

    /// Proves the proposed types if a cell is open, because a lemma about it may need one that no other cell has needed.
    fn prove_types(&mut self) {
        if self.open_cells(self.roots.clone()).0.is_empty() {
            return;
        }
        let candidates = &self.search.candidates;
        let is_wanted = |at: &usize| is_type(&candidates.all[*at]) && candidates.is_offered(*at);
        self.roots.extend((0..candidates.all.len()).filter(is_wanted));
    }

    fn is_stated(&self, goal: GoalId) -> bool {
        self.search.candidates.all[goal.conjunct].class == Class::Property
    }

    fn is_named(&self, goal: GoalId) -> bool {
        (self.filling.is_named)(&open_cells::id(&self.search.induction.path(goal)))
    }

    /// Whether a cell gets the stages of a level.
    fn is_reached(&self, goal: GoalId, reach: Reach) -> bool {
        reach > Reach::Kept && (reach <= self.filling.reach || self.is_named(goal))
    }

    /// The level of the next stage of a cell, unless it has had all or is false.
    fn next_reach(&self, goal: GoalId) -> Option<Reach> {
        self.search.next_stage(goal).filter(|_| !self.violated.contains(&goal)).map(Stage::reach)
    }

    fn announce(&mut self, open: &[GoalId]) {
        let mut names = Vec::new();
        for goal in open.iter().copied() {
            self.announced.entry(goal).or_insert_with(|| {
                names.push(goal_name(&self.search.induction.path(goal)));
                false
            });
        }
        if !names.is_empty() {
            (self.filling.on_progress)(Progress::Expected(&names));
        }
    }

    fn announce_answer(&mut self, goal: GoalId, cost: Option<u64>) {
        if self.announced.insert(goal, true) == Some(false) {
            (self.filling.on_progress)(Progress::Done(&goal_name(&self.search.induction.path(goal)), cost));
        }
    }

    fn announce_rest(&mut self) {
        for goal in Vec::from_iter(self.announced.keys().copied()) {
            self.announce_answer(goal, None);
        }
    }
}
