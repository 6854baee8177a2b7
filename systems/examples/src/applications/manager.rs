//! A replica of a resource manager: extracted Multi-Paxos whose ballots are started by a client's `pull`.
//!
//! As in figure 4.11, the coordinator is the only leader, so no timer starts a ballot. The replica that it
//! calls proposes and learns for it, and the others only vote.

use std::sync::Arc;

use anyhow::Result;
use paxprove_runtime::{Config, Node, Reply, Service};
use serde::{Deserialize, Serialize};

use crate::generated::multipaxos_replicas::{Constants, Message, Replica, ReplicaNode, Value};
use crate::store::{NO_OPERATIONS, Operation, Request, Response, Store};

/// The replica that starts all ballots.
pub const PROPOSER: usize = 0;

#[derive(Serialize, Deserialize)]
pub enum Call {
    /// Starts a ballot. It is answered when a quorum has promised.
    Pull,
    /// Invokes a method and pushes it, in the ballot of the last `pull`.
    Push(Operation),
}

pub async fn run(config: &Config) -> Result<()> {
    let (n_replicas, name) = (config.addresses.len(), |index| Replica(format!("n{index}").into()));
    let constants = Constants {
        replica: (0..n_replicas).map(name).collect(),
        quorums: Box::new(move |set| 2 * set.len() > n_replicas),
        value: Box::new(|_| true),
        noop: Value(NO_OPERATIONS.into()),
        owner: Box::new(move |ballot| name(usize::try_from(ballot).unwrap_or_default() % n_replicas)),
    };
    let machine = ReplicaNode::new(name(config.index), Arc::new(constants))?;
    let manager = Manager { n_replicas, store: Store::default(), pull: Pull::Never };
    paxprove_runtime::run(machine, manager, config).await
}

/// The state of the last `pull` since this process started.
enum Pull {
    Never,
    Requested(Reply),
    Started(Reply),
    Done,
}

struct Manager {
    n_replicas: usize,
    store: Store,
    pull: Pull,
}

impl Manager {
    fn advance_pull(&mut self, node: &mut Node<Self>) -> Result<()> {
        self.pull = match std::mem::replace(&mut self.pull, Pull::Never) {
            Pull::Requested(reply) => {
                let (last, n) = (node.machine.state().ballot, i64::try_from(self.n_replicas)?);
                let ballot = (last.div_euclid(n) + 1) * n + i64::try_from(PROPOSER)?;
                node.take(|machine| machine.prepare(ballot))?;
                Pull::Started(reply)
            }
            Pull::Started(reply) => {
                while node.take(ReplicaNode::repropose)? {}
                // A proposal is enabled once a quorum has promised. This one is not made.
                if node.machine.propose(&Value(NO_OPERATIONS.into()))?.is_some() {
                    node.respond_early(reply, Response::Done(None));
                    Pull::Done
                } else {
                    Pull::Started(reply)
                }
            }
            other => other,
        };
        Ok(())
    }
}

impl Service for Manager {
    type Machine = ReplicaNode;
    type Hint = ();
    type Request = Call;
    type Response = Response;

    fn recipients(&self, message: &Message) -> Vec<usize> {
        match message {
            Message::Prepare { .. } | Message::Accept { .. } => (0..self.n_replicas).collect(),
            _ => vec![PROPOSER],
        }
    }

    fn on_request(&mut self, node: &mut Node<Self>, call: Call, reply: Reply) {
        match (call, &self.pull) {
            (Call::Pull, _) => self.pull = Pull::Requested(reply),
            (Call::Push(operation), Pull::Done) => self.store.submit(node, Request::Access(operation), reply),
            (Call::Push(_), _) => node.respond_early(reply, Response::Refused("pull first".to_owned())),
        }
    }

    fn on_tick(&mut self, node: &mut Node<Self>) -> Result<()> {
        let (ballot, n_learned) = (node.machine.state().ballot, self.store.n_applied);
        node.machine.forget(|message| match message {
            Message::Promise { bal, .. } => *bal < ballot,
            _ => message.slot().is_ok_and(|slot| slot <= n_learned),
        });
        Ok(())
    }

    fn advance(&mut self, node: &mut Node<Self>) -> Result<()> {
        while node.take(ReplicaNode::decide)? {}
        while let Ok(entry) = node.machine.state().log.at(&(self.store.n_applied + 1)).cloned() {
            self.store.apply(node, &entry.0);
        }

        self.advance_pull(node)?;
        while matches!(self.pull, Pull::Done)
            && let Some(batch) = self.store.next_batch()
        {
            while node.take(ReplicaNode::repropose)? {}
            if !node.take(|machine| machine.propose(&Value(batch)))? {
                break;
            }
            self.store.mark_proposed();
        }
        Ok(())
    }
}
