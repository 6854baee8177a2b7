//! Random walks. As in TLC's simulation mode, every successor is checked and one inside the constraints is
//! taken.

use super::Search;
use super::replay::Waypoint;
use super::worker::{Finding, Worker};
use crate::heap::{Id, mix_pair};
use crate::model::Deadlock;
use crate::options::{Limit, Progress, Walks};
use crate::report::{Report, ViolationKind};

impl Search<'_> {
    pub(super) fn walk(mut self, walks: Walks) -> Report {
        let (mut n_states, mut deadlock, mut end) = (0, None, None);
        let mut path = Vec::new();
        for number in 0..walks.count {
            path.clear();
            self.workers[0].allow_garbage(0);
            let result =
                self.workers[0].walk(mix_pair(walks.seed, number), self.options.limits.depth, &mut path);
            n_states += path.len();
            self.ledger.depth = self.ledger.depth.max(path.len().saturating_sub(1));
            match (result, self.model.task.deadlock) {
                (Err(finding), _) => end = Some(finding),
                (Ok(true), Deadlock::Forbid(_)) => end = Some(Finding::Violated(ViolationKind::Deadlock, 0)),
                (Ok(true), Deadlock::Warn) if deadlock.is_none() => deadlock = Some(self.replay(&path)),
                (Ok(_), _) => {}
            }
            end = end.or((n_states >= self.options.limits.states).then_some(Finding::Limit(Limit::States)));
            if end.is_some() {
                break;
            }
            (self.options.progress)(Progress { n_states, n_queued: 0, depth: self.ledger.depth });
        }
        self.ledger.transitions.clone_from(&self.workers[0].found.transitions);
        let has_trace = matches!(end, Some(Finding::Violated(..) | Finding::Error(_)));
        let trace = self.replay(if has_trace { &path } else { &[] });
        Report { n_states, deadlock, ..self.report(end, trace) }
    }
}

impl Worker<'_> {
    /// Takes one walk, recording it in `path`. Returns whether it ended in a deadlock.
    fn walk(&mut self, seed: u64, depth: usize, path: &mut Vec<Waypoint<'static>>) -> Result<bool, Finding> {
        let n = self.m.n_variables;
        while path.len() <= depth {
            let (is_initial, salt) = (path.is_empty(), mix_pair(seed, path.len() as u64));
            self.collect_garbage();
            self.m.effects.counters.level = path.len().max(1);
            // The initial states are the same in every walk, so they are generated once and kept in
            // `parents`, each with its position.
            self.m.effects.walk = if is_initial { 0 } else { salt };
            let is_known = is_initial && !self.parents.is_empty();
            if !is_known {
                self.generate(is_initial)?;
            }
            let produced: Vec<Id> = if is_known {
                self.parents
                    .chunks_exact(n + 1)
                    .nth(salt as usize % (self.parents.len() / (n + 1)))
                    .unwrap_or_default()
                    .to_vec()
            } else {
                std::mem::take(&mut self.m.produced)
            };
            let mut inside = Vec::new();
            for (position, row) in produced.chunks_exact(n + 1).enumerate().filter(|_| !is_known) {
                self.n_generated += 1;
                let checked = self
                    .check(&row[..n], is_initial, true)
                    .and_then(|()| self.is_in_model(&row[..n], is_initial));
                if checked.inspect_err(|_| path.push(Waypoint::Position(position, self.m.effects.walk)))? {
                    inside.push(position);
                }
            }
            if self.m.effects.wants_exit {
                return Err(Finding::Limit(Limit::Exit));
            }
            let (row, position) = if is_known {
                (&produced[..], produced[n].0 as usize)
            } else {
                if is_initial {
                    let rows = inside
                        .iter()
                        .map(|position| (&produced[position * (n + 1)..][..n], Id(*position as u32)));
                    self.parents =
                        rows.flat_map(|(state, position)| state.iter().copied().chain([position])).collect();
                }
                let Some(position) = inside.get(salt as usize % inside.len().max(1)) else {
                    return Ok(produced.is_empty() && !is_initial);
                };
                (&produced[position * (n + 1)..][..=n], *position)
            };
            path.push(Waypoint::Position(position, self.m.effects.walk));
            if !is_initial {
                self.found.transitions[row[n].0 as usize] += 1;
            }
            self.current = row[..n].to_vec();
            self.m.tick().map_err(|_| self.limit())?;
        }
        Ok(false)
    }
}
