//! Searches for a behavior that fits all lines of a log: depth first, with as few unlogged steps as possible.
//!
//! A *level* holds a line and the states from which it may be taken. The search always works on the last
//! level that has work left, so it follows one behavior until a line does not fit, and only then tries
//! alternatives. The levels form a sliding window: the first is dropped when it has no work left, so a log
//! that leaves nothing open needs one level. The window is bounded, and dropping a level with work is a
//! [`Gap`].
//!
//! A state that violates an invariant, or whose step violates a property, is *set aside*, since another behavior may fit the log and violate
//! none. Only when no other work is left is the search resumed from such a state, to see whether it fits the
//! last line. If so, the search *commits* to that behavior, and follows it to find the other invariants that
//! it violates.

use std::collections::VecDeque;

use checker::{Evaluator, Handle, Limit, Program};
use indexmap::{IndexMap, IndexSet};
use lang::source::SourceMap;

use crate::entry::{Call, Entry, Line, Vocabulary};
use crate::invariants::{Monitor, Violation};
use crate::layout::Layout;
use crate::log::{InvalidLog, LINE_SHARE, Log, Merged};
use crate::mismatch::{Explainer, Mismatch};
use crate::plan::Plan;
use crate::step::{Gap, Goal, Imported, Solver, State};

/// The window's values take at most this fraction of [`Options::memory`], besides those of its current level.
const WINDOW_SHARE: usize = 16;
/// Garbage is collected when there is this much more of it than live values.
const MIN_GARBAGE_BYTES: usize = 4 << 20;
/// A mismatch is explained from at most this many states.
const MAX_EXPLAINED_STATES: usize = 10_000;

/// The options of a validation.
#[derive(Clone, Copy)]
pub struct Options<'a> {
    /// How the lines are laid out.
    pub layout: &'a Layout,
    /// The actions that may be taken without a line; all, if this is empty.
    pub unlogged: &'a [String],
    /// The number of unlogged steps before each line.
    pub max_unlogged: u32,
    /// The number of states that are kept for backtracking, and that are visited to fit one line.
    pub max_states: usize,
    /// Bytes of memory for values. They also bound the length of a line, and of all lines in the window.
    pub memory: usize,
    /// Polled often; this is where time limits and interrupts go.
    pub stop: &'a (dyn Fn() -> Option<Limit> + Sync),
    /// Called with the number of steps that fit so far, every thousand steps.
    pub progress: &'a dyn Fn(u64),
}

/// The result of a validation.
#[derive(Clone, Debug)]
pub struct Report {
    /// The verdict.
    pub outcome: Outcome,
    /// The number of logged steps that fit.
    pub n_steps: u64,
    /// The number of states that the search visited.
    pub n_states: u64,
    /// The number of lines that the [`Layout`] skipped.
    pub n_skipped: u64,
    /// The invariants that one behavior violates, which fits the log up to the last of them.
    pub violations: Vec<Violation>,
    /// The names of the invariants that had no value in some state.
    pub unevaluated_invariants: Vec<String>,
}

/// The verdict on a log.
#[derive(Clone, Debug)]
pub enum Outcome {
    /// A behavior of the specification fits all lines, and violates no invariant.
    Accepted,
    /// Some behaviors fit the log up to a line, and each of them violates an invariant.
    Violated,
    /// The logs have no lines.
    Empty,
    /// No behavior was found.
    Failed(Box<Failure>),
    /// A line cannot be read.
    Invalid(InvalidLog),
}

/// The first line that no behavior was found for.
#[derive(Clone, Debug)]
pub struct Failure {
    /// The line; none if it is the initial state, and the log does not mention that.
    pub line: Option<Line>,
    /// Whether the line is about the initial state.
    pub is_initial: bool,
    /// The number of states from which the line was tried.
    pub n_tried: usize,
    /// The conjunct that does not fit.
    pub mismatch: Option<Mismatch>,
    /// Why the search was incomplete, with the line at which that happened. Without a gap, no behavior
    /// exists.
    pub gap: Option<(Gap, Option<Line>)>,
}

/// Checks that the merged logs are a behavior of a program. The error is a message about an unknown action in
/// [`Options::unlogged`].
pub fn validate(
    program: &Program,
    sources: &SourceMap,
    logs: Vec<Log<'_>>,
    options: Options<'_>,
) -> Result<Report, String> {
    let (init, next) = (Plan::new(program, true), Plan::new(program, false));
    let mut unlogged = Vec::new();
    for action in options.unlogged {
        unlogged.extend(next.sites_of(action)?.into_iter().map(|site| Call { site, roles: Vec::new() }));
    }
    let logs = logs.into_iter().map(|log| log as Log<'_>).collect();
    let mut search = Search {
        program,
        sources,
        init: &init,
        next: &next,
        unlogged,
        options,
        evaluator: Evaluator::new(program, options.memory, options.stop),
        logs: Merged::new(logs, Vocabulary { program, next: &next, layout: options.layout }, options.memory),
        monitor: Monitor::new(program, sources),
        resumed: None,
        settled: None,
        window: VecDeque::new(),
        cursor: 0,
        held: Held::default(),
        gap: None,
        n_steps: 0,
        n_states: 0,
        n_states_at_progress: 0,
    };
    let outcome = search.run().unwrap_or_else(Outcome::Invalid);
    Ok(Report {
        outcome: search.settled.unwrap_or(outcome),
        n_steps: search.n_steps,
        n_states: search.n_states,
        n_skipped: search.logs.n_skipped(),
        violations: search.monitor.violations,
        unevaluated_invariants: search.monitor.unevaluated.into_iter().collect(),
    })
}

/// A line with the states before it.
struct Level<'a> {
    entry: Entry<'a>,
    /// The values of the entry, until the next garbage collection.
    imported: Option<Imported>,
    /// Each state with the least known number of unlogged steps since the line before.
    states: IndexMap<State, u32>,
    /// The states from this position on have not tried the line.
    n_tried: usize,
    /// The positions of the states whose unlogged steps are not explored.
    unexpanded: VecDeque<usize>,
    /// The steps that violate something, each with the states before and after it.
    set_aside: Vec<([State; 2], Step)>,
}

/// A step from a state of a level.
#[derive(Clone, Copy)]
enum Step {
    /// That of the level's line.
    Logged,
    /// An unlogged one, which has this number since the line before.
    Unlogged(u32),
}

/// The state that was set aside from which the search has resumed.
struct Resumed {
    states: [State; 2],
    step: Step,
    line: Option<Line>,
    /// Why the search for a behavior without a violation was incomplete.
    gap: Option<(Gap, Option<Line>)>,
}

impl Level<'_> {
    fn has_work(&self) -> bool {
        self.n_tried < self.states.len() || !self.unexpanded.is_empty()
    }

    fn is_exhausted(&self) -> bool {
        !self.has_work() && self.set_aside.is_empty()
    }
}

/// The size of the window.
#[derive(Default)]
struct Held {
    states: usize,
    line_bytes: usize,
    /// The memory of the values after the last garbage collection.
    value_bytes: usize,
}

struct Search<'a> {
    program: &'a Program,
    sources: &'a SourceMap,
    init: &'a Plan,
    next: &'a Plan,
    unlogged: Vec<Call<'a>>,
    options: Options<'a>,
    evaluator: Evaluator<'a>,
    logs: Merged<'a>,
    monitor: Monitor<'a>,
    resumed: Option<Resumed>,
    /// The verdict, once the search has committed to a violation.
    settled: Option<Outcome>,
    window: VecDeque<Level<'a>>,
    /// No level after this one has work.
    cursor: usize,
    held: Held,
    gap: Option<(Gap, Option<Line>)>,
    n_steps: u64,
    n_states: u64,
    /// [`Self::n_states`] when the last line was read.
    n_states_at_progress: u64,
}

impl<'a> Search<'a> {
    fn run(&mut self) -> Result<Outcome, InvalidLog> {
        let initial = self.logs.initial()?;
        if initial.line.is_none() && self.logs.is_exhausted() {
            return Ok(Outcome::Empty);
        }
        self.push_level(initial);
        self.window[0].states.insert(State::default(), 0);
        self.held.states = 1;
        loop {
            let level = &self.window[self.cursor];
            let fitting = if let Some(limit) = self.exceeded_limit() {
                Err(limit)
            } else if level.n_tried < level.states.len() {
                self.try_line()
            } else if level.has_work() {
                self.expand().map(|()| Default::default())
            } else if self.cursor > 0 {
                self.cursor -= 1;
                continue;
            } else if let Some(fitting) = self.resume() {
                Ok(fitting)
            } else {
                return Ok(self.fail());
            };

            match fitting.and_then(|(before, found)| self.screen(&before, found, Step::Logged)) {
                Ok(found) if found.is_empty() => {}
                Ok(found) => {
                    if self.cursor + 1 == self.window.len() && !self.read_next_line()? {
                        return Ok(Outcome::Accepted);
                    }
                    self.cursor += 1;
                    self.add_states(found, 0);
                }
                Err(limit) => {
                    self.note_gap(Gap::Limit(limit), self.cursor);
                    return Ok(self.fail());
                }
            }
            self.bound_memory();
        }
    }

    /// Of the states after a step from the current level, sets aside those that violate an invariant.
    fn screen(
        &mut self,
        before: &State,
        found: IndexSet<State>,
        step: Step,
    ) -> Result<IndexSet<State>, Limit> {
        let is_last_line = matches!(step, Step::Logged) && self.cursor + 1 == self.window.len();
        if let Some(resumed) = self.resumed.take_if(|_| is_last_line && !found.is_empty()) {
            self.commit(resumed)?;
        }
        if self.resumed.is_some() || self.monitor.is_idle() {
            return Ok(found);
        }

        let mut kept = IndexSet::new();
        for state in found {
            if self.monitor.violated(&mut self.evaluator, [before, &state])?.is_empty() {
                kept.insert(state);
            } else {
                self.window[self.cursor].set_aside.push(([before.clone(), state], step));
                self.held.states += 1;
                self.n_states += 1;
            }
        }
        Ok(kept)
    }

    /// Goes on from the last state that was set aside, if there is one. Returns it, after the state before it,
    /// if it comes after the line.
    fn resume(&mut self) -> Option<(State, IndexSet<State>)> {
        self.cursor = self.window.iter().rposition(|level| !level.set_aside.is_empty())?;
        let level = &mut self.window[self.cursor];
        let ([before, state], step) = level.set_aside.pop()?;
        self.held.states -= 1;

        // If the line determines the state, then no behavior that was missed avoids it.
        let is_determined = matches!(step, Step::Logged)
            && level.entry.is_complete(self.program.n_variables)
            && self.program.action_properties.is_empty();
        let gap = self.resumed.take().map_or_else(|| self.gap.clone(), |earlier| earlier.gap);
        let (line, gap) = (level.entry.line.clone(), gap.filter(|_| !is_determined));
        self.resumed = Some(Resumed { states: [before.clone(), state.clone()], step, line, gap });

        let found = IndexSet::from([state]);
        let Step::Unlogged(n_unlogged) = step else { return Some((before, found)) };
        self.add_states(found, n_unlogged);
        Some(Default::default())
    }

    /// Reports the violations in a state from which the last line was found to fit, and keeps only that
    /// behavior.
    fn commit(&mut self, Resumed { states: [before, state], step, line, gap }: Resumed) -> Result<(), Limit> {
        let is_unlogged = matches!(step, Step::Unlogged(_));
        self.monitor.record(&mut self.evaluator, [&before, &state], line.as_ref(), is_unlogged)?;
        self.drop_alternatives();

        let Entry { line, is_initial, .. } = &self.window[self.cursor].entry;
        self.settled.get_or_insert_with(|| match gap {
            None => Outcome::Violated,
            Some(_) => Outcome::Failed(Box::new(Failure {
                line: line.clone(),
                is_initial: *is_initial,
                n_tried: 0,
                mismatch: None,
                gap,
            })),
        });
        Ok(())
    }

    fn exceeded_limit(&self) -> Option<Limit> {
        let is_lost = self.n_states - self.n_states_at_progress > self.options.max_states as u64;
        (self.options.stop)().or(is_lost.then_some(Limit::States))
    }

    /// The next state of the current level, and its successors that fit the line.
    fn try_line(&mut self) -> Result<(State, IndexSet<State>), Limit> {
        let position = self.window[self.cursor].n_tried;
        self.window[self.cursor].n_tried += 1;
        Ok((self.state_at(position), self.successors(self.cursor, position, true, None)?))
    }

    fn state_at(&self, position: usize) -> State {
        self.window[self.cursor].states.get_index(position).expect("the level has this state").0.clone()
    }

    /// Adds the states after an unlogged step from the next state of the current level.
    fn expand(&mut self) -> Result<(), Limit> {
        let level = &mut self.window[self.cursor];
        let Some(position) = level.unexpanded.pop_front() else { return Ok(()) };
        let n_unlogged = level.states[position];
        if n_unlogged < self.options.max_unlogged {
            let found = self.successors(self.cursor, position, false, None)?;
            let found = self.screen(&self.state_at(position), found, Step::Unlogged(n_unlogged + 1))?;
            self.add_states(found, n_unlogged + 1);
        } else if self.gap.is_none() {
            // The bound hides nothing if the steps beyond it lead to no new state.
            let found = self.successors(self.cursor, position, false, None)?;
            if found.iter().any(|state| !self.window[self.cursor].states.contains_key(state)) {
                self.note_gap(Gap::Unlogged, self.cursor);
            }
        }
        Ok(())
    }

    /// The successors of a state of a level, by the level's line or else by an unlogged step.
    fn successors(
        &mut self,
        level_idx: usize,
        position: usize,
        is_logged: bool,
        explainer: Option<&mut Explainer<'a>>,
    ) -> Result<IndexSet<State>, Limit> {
        let Level { entry, imported, states, .. } = &mut self.window[level_idx];
        let nothing = Imported::default();
        let (calls, logged) = if is_logged {
            (&entry.calls, &*imported.get_or_insert_with(|| Imported::new(entry, &mut self.evaluator)))
        } else {
            (&self.unlogged, &nothing)
        };
        let plan = if entry.is_initial { self.init } else { self.next };
        let goal = Goal { plan, calls, logged, entry, max_states: self.options.max_states };
        let is_explaining = explainer.is_some();
        let mut solver = Solver::new(self.program, &mut self.evaluator, goal);
        solver.explainer = explainer;
        solver.run(states.get_index(position).expect("the level has this state").0)?;
        let Solver { found, gap, .. } = solver;
        if let Some(gap) = gap.filter(|_| !is_explaining) {
            self.note_gap(gap, level_idx);
        }
        Ok(found)
    }

    /// Records a gap. The latest one is nearest to the failure, but one that names an expression says more
    /// than one that names a bound.
    fn note_gap(&mut self, gap: Gap, level_idx: usize) {
        if self.gap.is_none() || !matches!(gap, Gap::Unlogged | Gap::Discarded) {
            self.gap = Some((gap, self.window[level_idx].entry.line.clone()));
        }
    }

    /// Moves on after the last line of the window was found to fit; returns whether there is another.
    fn read_next_line(&mut self) -> Result<bool, InvalidLog> {
        let entry = &self.window[self.cursor].entry;
        self.n_steps += u64::from(!entry.is_initial);
        if self.n_steps.is_multiple_of(1000) {
            (self.options.progress)(self.n_steps);
        }
        if entry.is_complete(self.program.n_variables) {
            // Every behavior that fits the line is in the same state after it, so none can have been missed.
            self.gap = None;
            self.drop_alternatives();
        }
        if self.monitor.is_done() {
            return Ok(false);
        }

        let Some(next) = self.logs.next_step()? else { return Ok(false) };
        self.push_level(next);
        self.n_states_at_progress = self.n_states;
        Ok(true)
    }

    fn push_level(&mut self, entry: Entry<'a>) {
        self.held.line_bytes += entry.n_bytes;
        let (ambiguous, (states, unexpanded, set_aside)) = (entry.ambiguous.clone(), Default::default());
        self.window.push_back(Level { entry, imported: None, states, n_tried: 0, unexpanded, set_aside });
        if let Some(value) = ambiguous {
            self.note_gap(Gap::Ambiguous(value), self.window.len() - 1);
        }
    }

    fn drop_alternatives(&mut self) {
        for level in &mut self.window {
            level.n_tried = level.states.len();
            level.unexpanded.clear();
            self.held.states -= std::mem::take(&mut level.set_aside).len();
        }
    }

    /// Adds states to the current level.
    fn add_states(&mut self, states: IndexSet<State>, n_unlogged: u32) {
        let level = &mut self.window[self.cursor];
        for state in states {
            let slot = level.states.entry(state);
            let position = slot.index();
            let least = slot.or_insert_with(|| {
                self.held.states += 1;
                self.n_states += 1;
                u32::MAX
            });
            // A state that is reached with fewer unlogged steps has more of them left.
            if n_unlogged < *least {
                *least = n_unlogged;
                level.unexpanded.extend((self.options.max_unlogged > 0).then_some(position));
            }
        }
    }

    /// Slides the window, and collects garbage.
    fn bound_memory(&mut self) {
        while self.cursor > 0
            && (self.window[0].is_exhausted()
                || self.held.states > self.options.max_states
                || self.held.line_bytes > self.options.memory / LINE_SHARE)
        {
            self.drop_first_level();
        }
        if self.evaluator.n_bytes() <= 2 * self.held.value_bytes + MIN_GARBAGE_BYTES {
            return;
        }
        self.collect_garbage();
        while self.cursor > 0 && self.held.value_bytes > self.options.memory / WINDOW_SHARE {
            (0..self.cursor.div_ceil(2)).for_each(|_| self.drop_first_level());
            self.collect_garbage();
        }
    }

    fn drop_first_level(&mut self) {
        if !self.window[0].is_exhausted() {
            self.note_gap(Gap::Discarded, 0);
        }
        let level = self.window.pop_front().expect("the cursor is after the first level");
        self.held.states -= level.states.len() + level.set_aside.len();
        self.held.line_bytes -= level.entry.n_bytes;
        self.cursor -= 1;
    }

    fn collect_garbage(&mut self) {
        let set_aside = self.window.iter().flat_map(|level| &level.set_aside).flat_map(|it| &it.0);
        let states = self.window.iter().flat_map(|level| level.states.keys());
        let states = states.chain(set_aside).chain(self.resumed.iter().flat_map(|it| &it.states));
        let mut roots: Vec<Handle> = states.flat_map(|state| state.iter().copied()).collect();
        self.evaluator.collect_garbage(&mut roots);

        let mut moved = roots.into_iter();
        let mut relocate = |old: &State| -> State { moved.by_ref().take(old.len()).collect() };
        for level in &mut self.window {
            level.imported = None;
            level.states =
                level.states.iter().map(|(state, n_unlogged)| (relocate(state), *n_unlogged)).collect();
        }
        let set_aside =
            self.window.iter_mut().flat_map(|level| &mut level.set_aside).flat_map(|it| &mut it.0);
        for state in set_aside.chain(self.resumed.iter_mut().flat_map(|it| &mut it.states)) {
            *state = relocate(state);
        }
        self.held.value_bytes = self.evaluator.n_bytes();
    }

    /// Tries the last line again, to explain why it does not fit.
    fn fail(&mut self) -> Outcome {
        let last = self.window.len() - 1;
        let n_tried = self.window[last].n_tried;
        let mut explainer = Explainer::new(self.program, self.sources);
        // After any other limit, the line may not have been tried to the end, and trying again takes as long.
        if !matches!(self.gap, Some((Gap::Limit(limit), _)) if limit != Limit::States) {
            for position in 0..n_tried.min(MAX_EXPLAINED_STATES) {
                if self.successors(last, position, true, Some(&mut explainer)).is_err() {
                    explainer = Explainer::new(self.program, self.sources);
                    break;
                }
            }
        }
        let Entry { line, is_initial, .. } = std::mem::take(&mut self.window[last].entry);
        let (mismatch, gap) = (explainer.finish(), self.gap.take());
        Outcome::Failed(Box::new(Failure { line, is_initial, n_tried, mismatch, gap }))
    }
}

impl std::fmt::Debug for Options<'_> {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(out, "Options({:?}, {} unlogged steps)", self.unlogged, self.max_unlogged)
    }
}
