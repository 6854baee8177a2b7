//! The logical times by which a node tells a duplicate of a message that it has removed from a new message.

use super::{BTreeMap, Deserialize, Effect, Error, Index, Itf, Json, Result, Serialize};
/// A message in transit, with the logical time of the step that sent it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Stamped<M> {
    /// The time of the step.
    pub time: u64,
    /// The member of the specification's network.
    pub message: M,
}

impl<M: Itf> Itf for Stamped<M> {
    fn itf(&self) -> Json {
        self.message.itf()
    }
}

/// The logical time of a step, and the messages that the step removes from the network.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Tick<M> {
    /// The time.
    pub time: u64,
    /// The messages.
    pub removed: Vec<M>,
}

/// A node's Lamport clock, with the time at which the node last removed each message. A copy of a message
/// counts only if it was sent after that time, so a duplicate is ignored, and a message that is sent again is not.
#[derive(Clone, Debug)]
pub struct Clock<M> {
    now: u64,
    removed_at: BTreeMap<M, u64>,
}

impl<M> Default for Clock<M> {
    fn default() -> Self {
        Self { now: 0, removed_at: BTreeMap::new() }
    }
}

impl<M: Ord + Clone> Clock<M> {
    /// The effect of the next step. `tick` makes an update of its time and its removals.
    pub fn effect<U>(
        &self,
        tick: fn(Tick<M>) -> U,
        mut updates: Vec<U>,
        mut removed: Vec<M>,
        sent: Vec<M>,
    ) -> Result<Effect<U, Stamped<M>>> {
        let time = self.now.checked_add(1).ok_or(Error::Overflow)?;
        removed.retain(|message| !sent.contains(message));
        updates.push(tick(Tick { time, removed }));

        Ok(Effect { updates, sent: sent.into_iter().map(|message| Stamped { time, message }).collect() })
    }

    /// Records a step.
    pub fn advance(&mut self, tick: &Tick<M>) {
        self.now = self.now.max(tick.time);
        self.removed_at.extend(tick.removed.iter().map(|message| (message.clone(), tick.time)));
    }

    /// Records the arrival of a copy. Returns its message, unless the node has removed that since it was sent.
    pub fn receive<'a>(&mut self, copy: &'a Stamped<M>) -> Option<&'a M> {
        self.now = self.now.max(copy.time);
        self.removed_at.get(&copy.message).is_none_or(|time| *time < copy.time).then_some(&copy.message)
    }
}

impl<K: Ord, M: Ord> Index<K, M> {
    /// Removes a message.
    pub fn remove(&mut self, key: K, message: &M) {
        if let Some(messages) = self.0.get_mut(&key) {
            messages.remove(message);
            if messages.is_empty() {
                self.0.remove(&key);
            }
        }
    }
}
