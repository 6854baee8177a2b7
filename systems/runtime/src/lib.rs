//! Runs a state machine from `paxprove extract` as a process, with a write-ahead log and TCP links.
//!
//! A [`Service`] supplies what a specification leaves open: when to take which action, and where a message
//! goes. It can change the machine only by [`Node::take`].
//!
//! Invariant: a message leaves only after the step that sent it, and all earlier steps, are synced to the log.

mod client;
mod frame;
mod link;
mod node;
mod schema;
mod server;
mod wal;

use std::net::{IpAddr, SocketAddr};
use std::path::PathBuf;

use anyhow::Result;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

pub use client::Client;
pub use frame::MAX_FRAME_BYTES;
pub use node::{Node, Reply, TICK, run, write_trace};

/// The result of trying an action: a step if it is enabled.
pub type Attempt<M> = Result<Option<<M as Machine>::Step>, <M as Machine>::Error>;

/// An action whose only input is a received message.
pub type Receiver<M> = fn(&M, &<M as Machine>::Message) -> Attempt<M>;

/// A state machine without I/O. `paxprove extract --runtime` implements this for each role.
pub trait Machine: Sized + 'static {
    /// A member of the specification's network.
    type Message: Clone + Serialize + DeserializeOwned;
    /// An action with its arguments and its effect.
    type Step;
    /// The changes and the messages of a step.
    type Effect: Serialize + DeserializeOwned;
    /// A reason to stop, such as an overflow.
    type Error: std::error::Error + Send + Sync + 'static;
    /// The actions that receive a message.
    const RECEIVERS: &'static [Receiver<Self>];

    /// Makes a received message visible to the guards.
    fn remember(&mut self, message: &Self::Message);
    /// Changes the state.
    fn apply(&mut self, effect: &Self::Effect) -> Result<(), Self::Error>;
    /// A step as a line of the trace.
    fn trace(&self, step: &Self::Step) -> serde_json::Value;
    /// The effect of a step.
    fn effect(step: Self::Step) -> Self::Effect;
    /// The messages that a step sends.
    fn sent(effect: &Self::Effect) -> &[Self::Message];
}

/// The messages of a service's machine.
pub type MessageOf<S> = <<S as Service>::Machine as Machine>::Message;

/// The effects of a service's machine.
pub type EffectOf<S> = <<S as Service>::Machine as Machine>::Effect;

/// The hand-written part of a node. Nodes are numbered as in [`Config::addresses`]. An error stops the node.
pub trait Service: Sized {
    /// The extracted state machine.
    type Machine: Machine;
    /// An unreliable message outside the specification, such as a heartbeat.
    type Hint: Serialize + DeserializeOwned;
    /// A client's request.
    type Request: DeserializeOwned;
    /// The answer to it.
    type Response: Serialize;

    /// The nodes that get a message, which may include the sender.
    fn recipients(&self, message: &MessageOf<Self>) -> Vec<usize>;

    /// Handles a message, which may be late or a duplicate.
    fn on_message(&mut self, node: &mut Node<Self>, message: &MessageOf<Self>) -> Result<()> {
        node.deliver(message)
    }

    /// Handles a hint.
    fn on_hint(&mut self, _node: &mut Node<Self>, _from: usize, _hint: Self::Hint) {}

    /// Handles a request. Dropping `reply` closes the client's connection.
    fn on_request(&mut self, _node: &mut Node<Self>, _request: Self::Request, _reply: Reply) {}

    /// Is called once in each [`TICK`].
    fn on_tick(&mut self, _node: &mut Node<Self>) -> Result<()> {
        Ok(())
    }

    /// Takes the actions that have become possible. It is called after each batch of events.
    fn advance(&mut self, _node: &mut Node<Self>) -> Result<()> {
        Ok(())
    }

    /// Takes an effect from the front of a record of release 0.1.0, and returns it with the remaining bytes.
    /// Override this if the specification's types have changed since; the log is converted once.
    fn read_old_effect(bytes: &[u8]) -> Result<(EffectOf<Self>, &[u8])> {
        Ok(postcard::take_from_bytes(bytes)?)
    }

    /// The signature of an outgoing message; by default there is none.
    fn sign(&self, _encoded: &[u8]) -> Vec<u8> {
        Vec::new()
    }

    /// Whether an incoming message is authentic; by default the network is trusted.
    fn verify(&mut self, _message: &MessageOf<Self>, _encoded: &[u8], _signature: &[u8]) -> bool {
        true
    }
}

/// The settings of one node.
#[derive(Clone, Debug, Default)]
pub struct Config {
    /// The address of each node.
    pub addresses: Vec<SocketAddr>,
    /// The position of this node.
    pub index: usize,
    /// The interface to listen on; by default loopback.
    pub interface: Option<IpAddr>,
    /// The directory of its log and trace, which it locks.
    pub directory: PathBuf,
    /// Whether it logs its steps for [`write_trace`]. A trace is complete only if this was set in every run.
    pub is_traced: bool,
    /// The faults to inject into its outgoing links.
    pub faults: Faults,
}

/// The probabilities of the faults of each transmission.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
pub struct Faults {
    /// It is lost.
    pub drop: f64,
    /// It is repeated later.
    pub duplicate: f64,
    /// It is held back, so that others overtake it.
    pub delay: f64,
}
