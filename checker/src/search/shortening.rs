//! Shortens a trace to a violation: it leaves out a step, and repeats those of the later ones that are still enabled.

use super::worker::{Finding, Worker};
use crate::heap::Id;
use crate::report::ViolationKind;

/// The successors of at most this many states are generated for one trace.
const MAX_EXPANSIONS: usize = 10_000;

/// What identifies a step in another state: its action, and the values of its bound variables and parameters.
type Move = (Id, Vec<Id>);

/// A trace with the move that leads to each state but the first.
struct Path {
    states: Vec<Vec<Id>>,
    moves: Vec<Move>,
}

impl Worker<'_> {
    /// A trace that ends with a violation of the same formula, and is no longer.
    pub(super) fn shorten(
        &mut self,
        states: Vec<Vec<Id>>,
        kind: ViolationKind,
        position: usize,
    ) -> Vec<Vec<Id>> {
        if states.len() > MAX_EXPANSIONS / 2 || self.model.source.side_effects.depends_on_threads.is_some() {
            return states;
        }
        let effects = self.suspend_effects();
        let moves = states.windows(2).enumerate().map(|(depth, pair)| {
            self.steps_from(&pair[0], depth).into_iter().find(|(_, state)| *state == pair[1]).map(|it| it.0)
        });
        let Some(moves) = moves.collect() else {
            self.resume_effects(effects);
            return states;
        };

        let mut path = Path { states, moves };
        let mut n_left = MAX_EXPANSIONS;
        let mut omitted = path.moves.len();
        while omitted > 0 && n_left > path.moves.len() {
            omitted -= 1;
            n_left -= path.moves.len() - omitted;
            if let Some(shorter) = self.without_move(&path, omitted, (kind, position)) {
                path = shorter;
                omitted = omitted.min(path.moves.len());
            }
        }
        self.resume_effects(effects);
        path.states
    }

    /// The path up to the violation, if that still occurs without one move.
    fn without_move(
        &mut self,
        path: &Path,
        omitted: usize,
        violated: (ViolationKind, usize),
    ) -> Option<Path> {
        let mut shorter =
            Path { states: path.states[..=omitted].to_vec(), moves: path.moves[..omitted].to_vec() };
        for wanted in &path.moves[omitted + 1..] {
            let steps = self.steps_from(&shorter.states[shorter.moves.len()], shorter.moves.len());
            let Some((taken, state)) = steps.into_iter().find(|it| it.0 == *wanted) else { continue };

            let checked = self.check(&state, false, true).and_then(|()| self.is_in_model(&state, false));
            let is_violated = match checked {
                Ok(true) => false,
                Ok(false) => continue,
                Err(Finding::Violated(kind, position)) if (kind, position) == violated => true,
                Err(_) => return None,
            };
            shorter.states.push(state);
            shorter.moves.push(taken);
            if is_violated {
                return Some(shorter);
            }
        }
        None
    }

    /// Makes a state the current one, and returns the steps from it that can be generated.
    fn steps_from(&mut self, state: &[Id], depth: usize) -> Vec<(Move, Vec<Id>)> {
        (self.current, self.m.effects.counters.level) = (state.to_vec(), depth + 1);
        self.m.witnesses = Some(Default::default());
        let _ = self.generate(false);

        let (_, witnesses) = self.m.witnesses.take().unwrap_or_default();
        let rows = self.m.produced.chunks_exact(state.len() + 1).zip(witnesses);
        rows.map(|(row, witnesses)| {
            let (action, state) = row.split_last().expect("a row ends with its action");
            ((*action, witnesses.iter().map(|it| it.value).collect()), state.to_vec())
        })
        .collect()
    }
}
