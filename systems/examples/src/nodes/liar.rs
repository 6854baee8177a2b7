//! The byzantine replica of the `GenJolteon` store, written by hand.
//!
//! It votes for every log and for a conflicting one, proposes different logs to different replicas, hides its
//! votes when it times out, forges the others' votes to commit, offers false blocks, and answers clients wrongly.

use std::collections::BTreeSet;

use anyhow::Result;
use paxprove_runtime::{Config, Machine, Node, Receiver, Reply, Service};
use serde_json::{Value, json};

use super::blocks::{self, Block};
use super::genjolteon::{Hint, N_REPLICAS, leader, upgrade};
use super::name;
use super::signatures::Keys;
use crate::generated::genjolteon_nodes::{Itf, Message, Method, Nid, Symbol};
use crate::store::{Request, Response};

/// The position of the liar among the nodes.
pub const INDEX: usize = N_REPLICAS - 1;

/// The last entries of its conflicting logs.
const LIES: [&str; 2] = ["one lie", "another lie"];

pub async fn run(config: &Config) -> Result<()> {
    paxprove_runtime::run(Byzantine, Liar { keys: Keys::read(config)?, told: BTreeSet::new() }, config).await
}

/// The action `Byzantine` as a state machine: a step is a message, with any forgeries that go with it.
struct Byzantine;

impl Machine for Byzantine {
    type Message = Message;
    type Step = Vec<Message>;
    type Effect = Vec<Message>;
    type Error = !;
    const RECEIVERS: &'static [Receiver<Self>] = &[];

    fn remember(&mut self, _message: &Message) {}

    fn apply(&mut self, _effect: &Vec<Message>) -> Result<(), !> {
        Ok(())
    }

    /// Forgeries are not in the trace, so it is rejected if an honest replica acts on one.
    fn trace(&self, step: &Vec<Message>) -> Value {
        json!({"action": "Byzantine", "args": {"m": step[0].itf()}})
    }

    fn effect(step: Vec<Message>) -> Vec<Message> {
        step
    }

    fn sent(effect: &Vec<Message>) -> &[Message] {
        effect
    }
}

struct Liar {
    keys: Keys,
    told: BTreeSet<Message>,
}

impl Service for Liar {
    type Machine = Byzantine;
    type Hint = Hint;
    type Request = Request;
    type Response = Response;

    fn read_old_effect(bytes: &[u8]) -> Result<(Vec<Message>, &[u8])> {
        upgrade::read_messages(bytes)
    }

    fn recipients(&self, message: &Message) -> Vec<usize> {
        match message.type_ {
            Symbol::Invoke if *message.log.method.0 == *LIES[0] => vec![0, 1],
            Symbol::Invoke => vec![2],
            _ => (0..INDEX).collect(),
        }
    }

    fn sign(&self, encoded: &[u8]) -> Vec<u8> {
        self.keys.sign(encoded)
    }

    fn on_message(&mut self, node: &mut Node<Self>, message: &Message) -> Result<()> {
        let Message { type_: kind, time, log, .. } = message;
        let says = |type_, time, last, log: &Block| Message {
            type_,
            from: Nid(name(INDEX)),
            time,
            last,
            log: log.clone(),
        };
        let [one, another] = LIES.map(|lie| blocks::child(log, Method(lie.into())));
        let mut lies = vec![says(*kind, *time, 0, log), says(*kind, *time, 0, &another)];
        match kind {
            Symbol::Committed if leader(time + 1) == INDEX => {
                lies.push(says(Symbol::Elect, time + 1, *time, log));
            }
            Symbol::Elected if leader(*time) == INDEX => {
                lies.extend([&one, &another].map(|log| says(Symbol::Invoke, *time, 0, log)));
            }
            Symbol::Invoked if leader(*time) == INDEX => lies.push(says(Symbol::Commit, *time, 0, log)),
            _ => {}
        }
        for lie in lies.into_iter().filter(|lie| self.told.insert(lie.clone())) {
            let victims = (0..INDEX).filter(|_| lie.type_ == Symbol::Committed && lie.log == another);
            let forgeries = victims.map(|victim| Message { from: Nid(name(victim)), ..lie.clone() });
            node.take(|_| Ok(Some([lie.clone()].into_iter().chain(forgeries).collect())))?;
        }
        Ok(())
    }

    /// Offers a block with the wanted digest and another entry.
    fn on_hint(&mut self, node: &mut Node<Self>, _from: usize, hint: Hint) {
        if let Hint::Wanted { height, digest, .. } = hint {
            let block = Block { height, digest, method: Method(LIES[0].into()), ..blocks::genesis() };
            let _ = node.broadcast(&Hint::Blocks(vec![block]));
        }
    }

    fn on_request(&mut self, node: &mut Node<Self>, _request: Request, reply: Reply) {
        node.respond_early(reply, Response::Done(Some(LIES[0].to_owned())));
    }
}
