//! A replica of the Multi-Paxos store: leader election, batching, and catching up.
//!
//! A promise reports all votes in the slots that the candidate has not learned. To keep it small, a replica
//! ignores a candidate that lags far behind its votes, and does not vote far ahead of what it has learned. So
//! every replica answers a candidate that has learned as much as itself, and any majority can elect one.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::Result;
use paxprove_runtime::{Config, Node, Reply, Service};
use serde::{Deserialize, Serialize};

use super::spec::{Constants, Message, Replica, ReplicaNode, ReplicaState, Value};
use crate::nodes::progress::{MESSAGE_BYTES, Progress};
use crate::nodes::{MAX_IN_FLIGHT, TRANSFER_BYTES, election_deadline, index_of, name};
use crate::store::{NO_OPERATIONS, Request, Response, Store};

pub async fn run(config: &Config) -> Result<()> {
    let (index, n) = (config.index, config.addresses.len());
    let constants = Constants {
        replica: (0..n).map(|index| Replica(name(index))).collect(),
        quorums: Box::new(move |set| 2 * set.len() > n),
        value: Box::new(|_| true),
        noop: Value(NO_OPERATIONS.into()),
        owner: Box::new(move |ballot| Replica(name(owner(ballot, n)))),
    };
    let machine = ReplicaNode::new(Replica(name(index)), Arc::new(constants))?;
    let service = Driver {
        index,
        store: Store::default(),
        peers: vec![Progress::default(); n],
        postponed: BTreeMap::new(),
        n_learned_at_tick: 0,
        highest: -1,
        started: None,
        is_elected: false,
        leader: None,
        deadline: election_deadline(),
    };
    paxprove_runtime::run(machine, service, config).await
}

fn owner(ballot: i64, n_replicas: usize) -> usize {
    usize::try_from(ballot).unwrap_or_default() % n_replicas
}

/// Whether a promise for the slots after `base` is small, also after a vote for `proposal`. The first of
/// those slots does not count, so that a replica can always vote in the slot that it must learn next.
fn is_promise_small(state: &ReplicaState, base: i64, proposal: Option<(i64, &Value)>) -> Result<bool> {
    let mut n_bytes = 0;
    for slot in base + 2..=proposal.map_or(state.top, |(slot, _)| slot.max(state.top)) {
        let value = proposal.filter(|it| it.0 == slot).map_or(&state.votes.at(&slot)?.val, |it| it.1);
        n_bytes += value.0.len() + MESSAGE_BYTES;
        if n_bytes > TRANSFER_BYTES {
            return Ok(false);
        }
    }
    Ok(true)
}

#[derive(Serialize, Deserialize)]
struct Heartbeat {
    promised: i64,
    is_leading: bool,
    n_learned: i64,
}

struct Driver {
    index: usize,
    store: Store,
    peers: Vec<Progress>,
    /// The last proposals that were too far ahead for a vote, by ballot and slot.
    postponed: BTreeMap<(i64, i64), Message>,
    n_learned_at_tick: i64,
    /// The highest ballot that others have promised.
    highest: i64,
    /// The last ballot that this process has started. It has lost the promises for an earlier process's.
    started: Option<i64>,
    is_elected: bool,
    leader: Option<usize>,
    deadline: Instant,
}

impl Driver {
    fn has_highest_ballot(&self, state: &ReplicaState) -> bool {
        self.started.is_some_and(|ballot| ballot >= state.promised.max(self.highest))
    }

    /// Sends the others the next values that they have not learned.
    fn tell(&mut self, node: &mut Node<Self>) -> Result<()> {
        for (to, peer) in self.peers.iter_mut().enumerate() {
            let log = &node.machine.state().log;
            let size = |slot| Ok(log.at(&slot)?.0.len() + MESSAGE_BYTES);
            for slot in peer.next_positions(log.length()?, size)? {
                node.take(|machine| machine.tell(&Replica(name(to)), slot))?;
            }
        }
        Ok(())
    }

    fn propose(&mut self, node: &mut Node<Self>) -> Result<()> {
        loop {
            while node.take(ReplicaNode::repropose)? {}
            let is_full = node.machine.state().next > self.store.n_applied + MAX_IN_FLIGHT;
            if self.is_elected && is_full {
                return Ok(());
            }
            // The first proposal that is enabled shows that a quorum has promised.
            let batch = self.store.next_batch().or_else(|| (!self.is_elected).then(|| NO_OPERATIONS.into()));
            let Some(batch) = batch else { return Ok(()) };
            if !node.take(|machine| machine.propose(&Value(batch)))? {
                return Ok(());
            }
            self.store.mark_proposed();
            self.is_elected = true;
        }
    }
}

impl Service for Driver {
    type Machine = ReplicaNode;
    type Hint = Heartbeat;
    type Request = Request;
    type Response = Response;

    fn recipients(&self, message: &Message) -> Vec<usize> {
        match message {
            Message::Prepare { .. } | Message::Accept { .. } => (0..self.peers.len()).collect(),
            Message::Promise { bal, .. } | Message::Voted { bal, .. } => vec![owner(*bal, self.peers.len())],
            Message::Chosen { to, .. } => Vec::from_iter(index_of(&to.0)),
        }
    }

    fn on_message(&mut self, node: &mut Node<Self>, message: &Message) -> Result<()> {
        let state = node.machine.state();
        let n_learned = state.log.length()?;
        match message {
            Message::Prepare { base, .. } if !is_promise_small(state, *base, None)? => Ok(()),
            Message::Accept { bal, slot, val, .. }
                if *slot > n_learned + 1 && !is_promise_small(state, n_learned, Some((*slot, val)))? =>
            {
                self.postponed.insert((*bal, *slot), message.clone());
                if i64::try_from(self.postponed.len())? > MAX_IN_FLIGHT {
                    self.postponed.pop_first();
                }
                Ok(())
            }
            _ => node.deliver(message),
        }
    }

    fn on_hint(&mut self, _node: &mut Node<Self>, from: usize, heartbeat: Heartbeat) {
        self.highest = self.highest.max(heartbeat.promised);
        self.peers[from].report(heartbeat.n_learned);
        if heartbeat.is_leading {
            (self.leader, self.deadline) = (Some(from), election_deadline());
        } else if heartbeat.n_learned > self.store.n_applied {
            // The replica that has learned most should stand for election.
            self.deadline = self.deadline.max(Instant::now() + Duration::from_millis(300));
        }
    }

    fn on_request(&mut self, node: &mut Node<Self>, request: Request, reply: Reply) {
        self.store.submit(node, request, reply);
    }

    fn on_tick(&mut self, node: &mut Node<Self>) -> Result<()> {
        let state = node.machine.state();
        let (promised, ballot, n_learned) = (state.promised, state.ballot, self.store.n_applied);
        let is_leading = self.is_elected && self.has_highest_ballot(state);
        node.broadcast(&Heartbeat { promised, is_leading, n_learned })?;
        if self.has_highest_ballot(state) {
            self.tell(node)?;
        }

        // A proposal is sent only once, so a leader whose proposals are not decided starts another ballot.
        let is_idle = node.machine.state().next <= n_learned + 1;
        let has_learned = std::mem::replace(&mut self.n_learned_at_tick, n_learned) < n_learned;
        if is_leading && (is_idle || has_learned) {
            self.deadline = election_deadline();
        } else if Instant::now() >= self.deadline {
            let mut next = promised.max(ballot).max(self.highest) + 1;
            while owner(next, self.peers.len()) != self.index {
                next += 1;
            }
            node.take(|machine| machine.prepare(next))?;
            (self.started, self.is_elected) = (Some(next), false);
            (self.leader, self.deadline) = (None, election_deadline());
        }
        node.machine.forget(|message| match message {
            Message::Promise { bal, .. } => *bal < ballot,
            _ => message.slot().is_ok_and(|slot| slot <= n_learned),
        });
        Ok(())
    }

    fn advance(&mut self, node: &mut Node<Self>) -> Result<()> {
        while node.take(ReplicaNode::decide)? || node.take(ReplicaNode::learn)? {}
        while let Ok(entry) = node.machine.state().log.at(&(self.store.n_applied + 1)).cloned() {
            self.store.apply(node, &entry.0);
        }
        for message in std::mem::take(&mut self.postponed).into_values() {
            self.on_message(node, &message)?;
        }
        if self.has_highest_ballot(node.machine.state()) {
            return self.propose(node);
        }
        self.store.redirect(node, self.leader);
        Ok(())
    }
}
