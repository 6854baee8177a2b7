//! The visited set of the searches that step through the evaluator: fingerprints with parents, from which a trace is rebuilt.

use indexmap::IndexMap;
use indexmap::map::Entry;

use super::Trace;
use super::confirm::stepping;
use super::fingerprint::{ByFingerprint, Fingerprint, fingerprint};
use super::symmetry::Symmetry;
use crate::successors::Stepper;
use crate::value::State;

/// The visited states, each with the position of its parent.
pub(super) type Seen = IndexMap<Fingerprint, Option<u32>, ByFingerprint>;

/// Adds a state if it is new.
pub(super) fn insert(
    seen: &mut Seen,
    fingerprint: Fingerprint,
    from: Option<u32>,
    state: State,
    frontier: &mut Vec<(u32, State)>,
) {
    // 2^32 states would not fit into memory; the limit on states is far below.
    let Ok(idx) = u32::try_from(seen.len()) else { return };
    if let Entry::Vacant(entry) = seen.entry(fingerprint) {
        entry.insert(from);
        frontier.push((idx, state));
    }
}

/// The way to a state, found again from the initial states. See NOTE(real-states).
pub(super) fn trace(stepper: &Stepper<'_>, seen: &Seen, symmetry: &Symmetry, idx: u32) -> Trace {
    let mut path = Vec::new();
    let mut at = Some(idx);
    while let Some((fingerprint, from)) = at.and_then(|idx| seen.get_index(idx as usize)) {
        path.push(*fingerprint);
        at = *from;
    }
    path.reverse();
    let mut trace = Trace::default();
    for wanted in path {
        if let Some(state) = trace.states.last() {
            let is_wanted = |next: &State| fingerprint(next, symmetry) == wanted;
            let Some(transition) = stepping(stepper, state, is_wanted) else { break };
            trace.labels.push(stepper.steps().label(&transition));
            trace.states.push(transition.state);
        } else {
            let initial = stepper.initial().unwrap_or_default();
            let Some(state) = initial.into_iter().find(|state| fingerprint(state, symmetry) == wanted) else {
                break;
            };
            trace.states.push(state);
        }
    }
    trace
}
