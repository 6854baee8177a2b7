//! An honest replica of the `GenJolteon` store. Leaders rotate, and a round times out only while a client waits.

mod ancestors;
pub mod upgrade;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::Result;
use paxprove_runtime::{Config, EffectOf, Node, Reply, Service};

use self::ancestors::Ancestors;
pub use self::ancestors::Hint;
use super::blocks::{self, Block};
use super::name;
use super::signatures::Keys;
use crate::generated::genjolteon_nodes::{Constants, Message, Method, Nid, NidNode, Symbol};
use crate::store::{Request, Response, Store};

pub const N_REPLICAS: usize = 4;
const QUORUM: usize = 3;
const ROUND_TIME: Duration = Duration::from_millis(700);

pub fn leader(round: i64) -> usize {
    usize::try_from(round).unwrap_or_default() % N_REPLICAS
}

pub async fn run(config: &Config) -> Result<()> {
    let constants = Constants {
        method: Box::new(|_| true),
        digest: Box::new(|_| true),
        nid: (0..N_REPLICAS).map(|index| Nid(name(index))).collect(),
        quorums: Box::new(|set| set.len() >= QUORUM),
        leader: Box::new(|round| Nid(name(leader(round)))),
        noop: blocks::genesis().method,
        origin: blocks::genesis().digest,
        sealed: Box::new(blocks::is_sealed),
    };
    let machine = NidNode::new(Nid(name(config.index)), Arc::new(constants))?;
    let service = Driver {
        index: config.index,
        keys: Keys::read(config)?,
        ancestors: Ancestors::default(),
        store: Store::default(),
        round: 1,
        deadline: Instant::now() + ROUND_TIME,
        requests: BTreeSet::new(),
        voters: BTreeMap::new(),
        invoked: BTreeSet::from([(0, blocks::genesis())]),
        lead: Lead::Idle,
    };
    paxprove_runtime::run(machine, service, config).await
}

/// The last request of the leader in the current round, with its log.
#[derive(Clone)]
enum Lead {
    Idle,
    Electing(Block),
    Invoking(Block),
    Committing,
}

struct Driver {
    index: usize,
    keys: Keys,
    ancestors: Ancestors,
    store: Store,
    round: i64,
    deadline: Instant,
    /// The requests that may still be waiting for their certificates.
    requests: BTreeSet<Message>,
    /// The senders of the votes to commit and of the timeouts, by round.
    voters: BTreeMap<(i64, Symbol), BTreeSet<Nid>>,
    /// The logs that an election might continue, with their rounds.
    invoked: BTreeSet<(i64, Block)>,
    lead: Lead,
}

impl Driver {
    fn enter(&mut self, round: i64) {
        if round > self.round {
            (self.round, self.lead, self.deadline) = (round, Lead::Idle, Instant::now() + ROUND_TIME);
        }
    }

    /// Applies the settled blocks, up to the first gap that this replica cannot fill yet.
    fn apply(&mut self, node: &mut Node<Self>) -> Result<()> {
        loop {
            self.ancestors.settle(node, self.store.n_applied)?;
            let next = blocks::at(&node.machine.state().settled, self.store.n_applied + 1).next();
            let Some(block) = next.cloned() else { return Ok(()) };
            self.store.apply(node, &block.method.0);
        }
    }

    /// Sends the next request of this round, if this replica leads it and has the certificate.
    fn lead(&mut self, node: &mut Node<Self>) -> Result<()> {
        let round = self.round;
        match self.lead.clone() {
            Lead::Idle => {
                for (last, log) in self.invoked.iter().rev() {
                    if node.take(|machine| machine.elect(round, log, *last))? {
                        self.lead = Lead::Electing(log.clone());
                        break;
                    }
                }
            }
            Lead::Electing(log) => {
                self.store.requeue();
                if let Some(batch) = self.store.next_batch() {
                    let longer = blocks::child(&log, Method(batch));
                    if node.take(|machine| machine.invoke(round, &longer, &log))? {
                        self.lead = Lead::Invoking(longer);
                    }
                }
            }
            Lead::Invoking(log) if node.take(|machine| machine.commit(round, &log))? => {
                self.lead = Lead::Committing;
            }
            Lead::Invoking(_) | Lead::Committing => {}
        }
        Ok(())
    }
}

impl Service for Driver {
    type Machine = NidNode;
    type Hint = Hint;
    type Request = Request;
    type Response = Response;

    fn recipients(&self, _message: &Message) -> Vec<usize> {
        (0..N_REPLICAS).collect()
    }

    fn read_old_effect(bytes: &[u8]) -> Result<(EffectOf<Self>, &[u8])> {
        upgrade::read_effect(bytes)
    }

    fn sign(&self, encoded: &[u8]) -> Vec<u8> {
        self.keys.sign(encoded)
    }

    /// Besides the signature, this checks that the message is in the specification's set `Message`.
    fn verify(&mut self, message: &Message, encoded: &[u8], signature: &[u8]) -> bool {
        let is_signed = self.keys.verify(&message.from.0, encoded, signature);
        if !is_signed {
            eprintln!("rejected a message with a wrong signature");
        }
        is_signed
            && blocks::is_sealed(&message.log)
            && (0..i64::MAX / 2).contains(&message.time)
            && message.last >= 0
    }

    fn on_message(&mut self, node: &mut Node<Self>, message: &Message) -> Result<()> {
        let Message { type_: kind, time, .. } = *message;
        if time < node.machine.state().round {
            return Ok(());
        }
        node.deliver(message)?;
        match kind {
            Symbol::Elect | Symbol::Invoke | Symbol::Commit => self.requests.extend([message.clone()]),
            Symbol::Invoked => self.invoked.extend([(time, message.log.clone())]),
            Symbol::Committed | Symbol::Timedout => {
                let voters = self.voters.entry((time, kind)).or_default();
                voters.insert(message.from.clone());
                // If more replicas time out than may lie, this one joins them.
                if kind == Symbol::Timedout && voters.len() > N_REPLICAS - QUORUM {
                    node.take(|machine| machine.timeout(time))?;
                }
                if voters.len() >= QUORUM {
                    self.enter(time + 1);
                }
            }
            Symbol::Elected => {}
        }
        Ok(())
    }

    fn on_hint(&mut self, node: &mut Node<Self>, from: usize, hint: Hint) {
        self.ancestors.on_hint(node.machine.state(), self.index, from, hint);
    }

    fn on_request(&mut self, node: &mut Node<Self>, request: Request, reply: Reply) {
        self.store.submit(node, request, reply);
    }

    fn on_tick(&mut self, node: &mut Node<Self>) -> Result<()> {
        if !self.store.requeue() {
            self.deadline = Instant::now() + ROUND_TIME;
        } else if Instant::now() >= self.deadline {
            node.take(|machine| machine.timeout(self.round))?;
        }
        let (committed, time) = (node.machine.state().round, node.machine.state().time);
        node.machine.forget(|message| message.time < committed);
        self.requests.retain(|request| request.time >= time);
        self.voters.retain(|(round, _), _| *round >= committed);
        self.invoked.retain(|(round, _)| *round >= committed);
        self.ancestors.on_tick(node, self.store.n_applied)
    }

    fn advance(&mut self, node: &mut Node<Self>) -> Result<()> {
        for request in &self.requests {
            node.deliver(request)?;
        }
        self.enter(node.machine.state().time);
        self.apply(node)?;
        self.lead(node)
    }
}
