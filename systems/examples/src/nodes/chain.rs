//! The replicas and the master of the chain-replication store. Replica `i` of the specification is node
//! `i - 1`, and the master is the last node.

use std::collections::BTreeSet;
use std::sync::Arc;

use anyhow::Result;
use paxprove_runtime::{Config, Node, Reply, Service};

use super::progress::{MESSAGE_BYTES, Progress};
use crate::generated::chain_nodes::{Command, Constants, MasterNode, Message, ReplicaNode};
use crate::store::{Request, Response, Store};

/// The number of ticks without a heartbeat after which the master removes a replica.
const MAX_SILENT_TICKS: u32 = 60;

pub async fn run(config: &Config) -> Result<()> {
    let n = config.addresses.len() - 1;
    let constants = Arc::new(Constants { command: Box::new(|_| true), n: i64::try_from(n)? });
    if config.index == n {
        return paxprove_runtime::run(MasterNode::new(constants)?, Master { n_silent: vec![0; n] }, config)
            .await;
    }
    let machine = ReplicaNode::new(i64::try_from(config.index)? + 1, constants)?;
    let replica =
        Replica { store: Store::default(), peers: vec![Progress::default(); n], view: BTreeSet::new() };
    paxprove_runtime::run(machine, replica, config).await
}

fn node_of(replica: i64) -> usize {
    usize::try_from(replica - 1).expect("replicas are counted from 1")
}

struct Master {
    n_silent: Vec<u32>,
}

impl Service for Master {
    type Machine = MasterNode;
    type Hint = i64;
    type Request = Request;
    type Response = Response;

    fn recipients(&self, _message: &Message) -> Vec<usize> {
        (0..self.n_silent.len()).collect()
    }

    fn on_hint(&mut self, _node: &mut Node<Self>, from: usize, _length: i64) {
        self.n_silent[from] = 0;
    }

    fn on_request(&mut self, node: &mut Node<Self>, _request: Request, reply: Reply) {
        node.respond_early(
            reply,
            Response::Redirect(node.machine.state().live.first().copied().map(node_of)),
        );
    }

    fn on_tick(&mut self, node: &mut Node<Self>) -> Result<()> {
        for replica in node.machine.state().live.clone() {
            let n_silent = &mut self.n_silent[node_of(replica)];
            *n_silent = n_silent.saturating_add(1);
            if *n_silent > MAX_SILENT_TICKS && !node.take(|machine| machine.remove(replica))? {
                let before = node.machine.state().live.range(..replica).next_back().copied();
                node.take(|machine| before.map_or(Ok(None), |before| machine.remove_tail(before)))?;
            }
        }
        Ok(())
    }
}

/// A replica, whose heartbeat is the length of its log.
struct Replica {
    store: Store,
    peers: Vec<Progress>,
    /// The chain for which entries were forwarded.
    view: BTreeSet<i64>,
}

impl Service for Replica {
    type Machine = ReplicaNode;
    type Hint = i64;
    type Request = Request;
    type Response = Response;

    fn recipients(&self, message: &Message) -> Vec<usize> {
        match message {
            Message::Entry { to, .. } => vec![node_of(*to)],
            Message::Ack { chain, .. } | Message::Chain { chain } => {
                chain.iter().copied().map(node_of).collect()
            }
        }
    }

    fn on_hint(&mut self, _node: &mut Node<Self>, from: usize, length: i64) {
        self.peers[from].report(length);
    }

    fn on_request(&mut self, node: &mut Node<Self>, request: Request, reply: Reply) {
        self.store.submit(node, request, reply);
    }

    fn on_tick(&mut self, node: &mut Node<Self>) -> Result<()> {
        let length = node.machine.state().log.length()?;
        node.machine.forget(|message| message.index().is_ok_and(|index| index <= length));
        node.broadcast(&length)
    }

    fn advance(&mut self, node: &mut Node<Self>) -> Result<()> {
        let id = *node.machine.id();
        if self.view != node.machine.state().view {
            self.view.clone_from(&node.machine.state().view);
            self.peers.fill(Progress::default());
        }
        while node.take(ReplicaNode::extend)? {}
        while let Some(batch) = self.store.next_batch() {
            if node.take(|machine| machine.receive(&Command(batch)))? {
                self.store.mark_proposed();
            } else {
                self.store.redirect(node, self.view.first().copied().map(node_of));
            }
        }
        if let Some(&next) = self.view.range(id + 1..).next() {
            let log = &node.machine.state().log;
            let size = |position| Ok(log.at(&position)?.0.len() + MESSAGE_BYTES);
            for position in self.peers[node_of(next)].next_positions(log.length()?, size)? {
                node.take(|machine| machine.forward(next, position))?;
            }
        }
        while node.take(ReplicaNode::acknowledge)? {}
        while self.store.n_applied < node.machine.state().done {
            let entry = node.machine.state().log.at(&(self.store.n_applied + 1))?.clone();
            self.store.apply(node, &entry.0);
        }
        Ok(())
    }
}
