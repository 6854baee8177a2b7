//! The proposers and acceptors of Disel's Paxos.

use std::sync::Arc;

use anyhow::Result;
use paxprove_runtime::{Config, Node, Reply, Service};

use super::{index_of, name};
use crate::generated::disel_client::{
    Acceptors, AcceptorsNode, Constants, Message, Proposers, ProposersNode, Symbol, Values,
};

/// The acceptors are the first nodes, and the proposers follow.
pub const N_ACCEPTORS: usize = 3;

/// The initial value of each proposer, in the order of their numbers.
const WISHES: [&str; 2] = ["apples", "pears"];

pub async fn run(config: &Config) -> Result<()> {
    let proposers = || (N_ACCEPTORS..N_ACCEPTORS + WISHES.len()).map(|index| Proposers(name(index)));
    let constants = Arc::new(Constants {
        proposers: Box::new(move |id| proposers().any(|proposer| proposer == *id)),
        acceptors: (0..N_ACCEPTORS).map(|index| Acceptors(name(index))).collect(),
        values: Box::new(|_| true),
        zero: Values("".into()),
        number: proposers().zip(1..).collect(),
        wish: proposers().zip(WISHES.map(|wish| Values(wish.into()))).collect(),
    });
    let id = name(config.index);
    if config.index < N_ACCEPTORS {
        paxprove_runtime::run(AcceptorsNode::new(Acceptors(id), constants)?, Acceptor, config).await
    } else {
        paxprove_runtime::run(ProposersNode::new(Proposers(id), constants)?, Proposer, config).await
    }
}

fn addressee(message: &Message) -> Vec<usize> {
    Vec::from_iter(match message {
        Message::Prepare { to, .. } | Message::Accept { to, .. } => index_of(&to.0),
        Message::Promise { to2, .. } | Message::Nack { to2, .. } => index_of(&to2.0),
    })
}

struct Proposer;

impl Service for Proposer {
    type Machine = ProposersNode;
    type Hint = ();
    type Request = ();
    type Response = ();

    fn recipients(&self, message: &Message) -> Vec<usize> {
        addressee(message)
    }

    fn advance(&mut self, node: &mut Node<Self>) -> Result<()> {
        node.take(ProposersNode::check)?;
        for acceptor in node.machine.state().to_send.clone() {
            for action in [ProposersNode::prepare_loop, ProposersNode::accept_loop, ProposersNode::void_loop]
            {
                node.take(|machine| action(machine, &acceptor))?;
            }
        }
        Ok(())
    }
}

/// An acceptor, which tells a client the value that it has accepted, if any.
struct Acceptor;

impl Service for Acceptor {
    type Machine = AcceptorsNode;
    type Hint = ();
    type Request = ();
    type Response = Option<Arc<str>>;

    fn recipients(&self, message: &Message) -> Vec<usize> {
        addressee(message)
    }

    fn on_message(&mut self, node: &mut Node<Self>, message: &Message) -> Result<()> {
        // A repeated request would be refused, and its proposer would give up.
        if !matches!(message, Message::Prepare { no, .. } if *no == node.machine.state().held) {
            node.deliver(message)?;
        }
        self.advance(node)
    }

    fn on_request(&mut self, node: &mut Node<Self>, (): (), reply: Reply) {
        let state = node.machine.state();
        let accepted = (state.astate == Symbol::Accepted).then(|| state.held_val.0.clone());
        node.respond(reply, accepted);
    }

    fn advance(&mut self, node: &mut Node<Self>) -> Result<()> {
        node.take(AcceptorsNode::go_on).map(|_| ())
    }
}
