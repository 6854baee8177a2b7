//! The event loop of a node: recovery, steps, and group commit.
//!
//! All steps of a batch of events form one record of the log. Steps that send nothing wait for the next
//! record: if a crash loses them, no other node can tell that they happened.

use std::collections::VecDeque;
use std::fs;
use std::net::{Ipv4Addr, SocketAddr};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use serde::{Deserialize, Serialize};
use tokio::net::TcpListener;
use tokio::sync::{mpsc, oneshot};
use tokio::time::{MissedTickBehavior, interval};

use crate::frame::{self, Frame};
use crate::link::{Command, Link, WINDOW};
use crate::server::{self, Event};
use crate::wal::{self, Header, Wal};
use crate::{Attempt, Config, Machine, MessageOf, Service, schema};

/// The period of [`Service::on_tick`].
pub const TICK: Duration = Duration::from_millis(50);

/// The most events in one batch.
const BATCH: usize = 1024;

/// The right to answer one request.
pub struct Reply(oneshot::Sender<Vec<u8>>);

/// One record of the log. It includes the trace, so that the trace has exactly the steps that survive a crash.
#[derive(Serialize, Deserialize)]
struct Record<E> {
    clock: u64,
    trace: String,
    effects: Vec<E>,
}

/// A record of release 0.1.0, with today's effects.
fn convert_record<S: Service>(bytes: &[u8]) -> Result<Vec<u8>> {
    let ((clock, trace, n_effects), mut rest): ((u64, String, usize), _) = postcard::take_from_bytes(bytes)?;
    let mut record = Record { clock, trace, effects: Vec::new() };
    for _ in 0..n_effects {
        let (effect, after) = S::read_old_effect(rest)?;
        record.effects.push(effect);
        rest = after;
    }

    ensure!(rest.is_empty(), "it has {} bytes more than this specification reads", rest.len());
    Ok(postcard::to_vec(&record)?)
}

/// A state machine, with the steps and outputs that are not yet durable.
pub struct Node<S: Service> {
    /// The state machine. Call its actions and `forget`, and leave `apply` and `remember` to the node.
    pub machine: S::Machine,
    index: usize,
    /// The link to each other node.
    links: Vec<Option<Link>>,
    /// The next record, whose clock is the node's Lamport clock.
    record: Record<<S::Machine as Machine>::Effect>,
    is_traced: bool,
    /// The messages that are not yet routed.
    sent: VecDeque<MessageOf<S>>,
    responses: Vec<(Reply, S::Response)>,
    /// Whether an output depends on the record.
    must_sync: bool,
    next_number: u64,
}

impl<S: Service> Node<S> {
    /// Tries an action of the machine, and takes its step. Returns whether it was enabled.
    pub fn take(&mut self, action: impl FnOnce(&S::Machine) -> Attempt<S::Machine>) -> Result<bool> {
        let Some(step) = action(&self.machine)? else { return Ok(false) };
        self.record.clock = self.record.clock.saturating_add(1);
        if self.is_traced {
            let mut line = self.machine.trace(&step);
            // A machine that removes messages has a clock of its own, which orders its steps.
            if line.get("clock").is_none() {
                line["clock"] = self.record.clock.into();
            }
            self.record.trace += &(line.to_string() + "\n");
        }
        let effect = S::Machine::effect(step);
        self.machine.apply(&effect)?;
        let sent = S::Machine::sent(&effect);
        self.must_sync |= !sent.is_empty();
        self.sent.extend(sent.iter().cloned());
        self.record.effects.push(effect);
        Ok(true)
    }

    /// Remembers a message, and takes the first action that can receive it.
    pub fn deliver(&mut self, message: &MessageOf<S>) -> Result<()> {
        self.machine.remember(message);
        for receiver in S::Machine::RECEIVERS {
            if self.take(|machine| receiver(machine, message))? {
                break;
            }
        }
        Ok(())
    }

    /// Answers a client once all steps so far are durable.
    pub fn respond(&mut self, reply: Reply, response: S::Response) {
        self.must_sync = true;
        self.responses.push((reply, response));
    }

    /// Answers a client without waiting for the steps that sent nothing. Use it for a fact that stays true if
    /// this node loses them, such as that a quorum has voted.
    pub fn respond_early(&mut self, reply: Reply, response: S::Response) {
        self.responses.push((reply, response));
    }

    /// Sends a hint to all other nodes, at once and unreliably.
    pub fn broadcast(&self, hint: &S::Hint) -> Result<()> {
        let hint = Frame::Hint { from: self.index, encoded: &postcard::to_vec(hint)? };
        let frame: Arc<[u8]> = frame::encode(&hint)?.into();
        for link in self.links.iter().flatten() {
            link.send(Command::Hint(frame.clone()));
        }
        Ok(())
    }

    /// Replays the log, and queues the most recent messages again.
    fn recover(&mut self, config: &Config) -> Result<Wal> {
        let header = Header {
            node: config.index,
            machine: std::any::type_name::<S::Machine>().to_owned(),
            schema: schema::of::<<S::Machine as Machine>::Effect>(),
        };
        let replay = |bytes: &[u8]| {
            let (record, rest): (Record<<S::Machine as Machine>::Effect>, _) =
                postcard::take_from_bytes(bytes)?;
            ensure!(rest.is_empty(), "it has {} bytes more than this specification reads", rest.len());
            self.record.clock = record.clock;
            for effect in &record.effects {
                self.machine.apply(effect)?;
                self.sent.extend(S::Machine::sent(effect).iter().cloned());
            }
            self.sent.drain(..self.sent.len().saturating_sub(WINDOW));
            Ok(())
        };
        let warn = |warning| eprintln!("warning: {warning}");
        let wal = Wal::open(&config.directory, &header, convert_record::<S>, replay, warn);
        wal.with_context(|| format!("cannot recover from `{}`", config.directory.display()))
    }

    /// Passes an event to the service. One that cannot be decoded or verified is dropped.
    fn handle(&mut self, service: &mut S, event: Event) -> Result<()> {
        match event {
            Event::Message { clock, encoded, signature } => {
                if let Ok(message) = postcard::from_bytes(&encoded)
                    && service.verify(&message, &encoded, &signature)
                {
                    self.record.clock = self.record.clock.max(clock);
                    service.on_message(self, &message)?;
                }
            }
            Event::Hint { from, encoded } => {
                if let Ok(hint) = postcard::from_bytes(&encoded) {
                    service.on_hint(self, from, hint);
                }
            }
            Event::Request { encoded, reply } => {
                if let Ok(request) = postcard::from_bytes(&encoded) {
                    service.on_request(self, request, Reply(reply));
                }
            }
        }
        Ok(())
    }

    /// Ends a batch: lets the service act, delivers the node's messages to itself, syncs, and releases the
    /// outputs.
    fn commit(&mut self, service: &mut S, wal: &mut Wal) -> Result<()> {
        let mut outgoing = Vec::new();
        service.advance(self)?;
        while !self.sent.is_empty() {
            while let Some(message) = self.sent.pop_front() {
                let recipients = service.recipients(&message);
                if recipients.contains(&self.index) {
                    service.on_message(self, &message)?;
                }
                if recipients.iter().any(|recipient| *recipient != self.index) {
                    outgoing.push((recipients, self.encode(service, &message)?));
                }
            }
            service.advance(self)?;
        }
        if std::mem::take(&mut self.must_sync) && !self.record.effects.is_empty() {
            wal.append(&postcard::to_vec(&self.record)?).context("cannot write the log")?;
            self.record.effects.clear();
            self.record.trace.clear();
        }
        for (recipients, (number, frame)) in outgoing {
            for link in recipients.into_iter().filter_map(|recipient| self.links.get(recipient)?.as_ref()) {
                link.send(Command::Message(number, frame.clone()));
            }
        }
        for (reply, response) in self.responses.drain(..) {
            // The client may have given up.
            let _ = reply.0.send(frame::encode(&response)?);
        }
        Ok(())
    }

    /// Numbers and signs a message.
    fn encode(&mut self, service: &S, message: &MessageOf<S>) -> Result<(u64, Arc<[u8]>)> {
        self.next_number += 1;
        let (from, number, clock) = (self.index, self.next_number, self.record.clock);
        let encoded = &postcard::to_vec(message)?;
        let frame = Frame::Message { from, number, clock, encoded, signature: &service.sign(encoded) };
        Ok((number, frame::encode(&frame)?.into()))
    }
}

/// Recovers a node, whose `machine` must be in its initial state, and runs it until an error stops it.
pub async fn run<S: Service>(machine: S::Machine, mut service: S, config: &Config) -> Result<()> {
    let port = config.addresses.get(config.index).context("the node has no address")?.port();
    let address = SocketAddr::new(config.interface.unwrap_or(Ipv4Addr::LOCALHOST.into()), port);
    let listener = TcpListener::bind(address).await.with_context(|| format!("cannot listen on {address}"))?;
    let link = |(to, address): (usize, &SocketAddr)| {
        (to != config.index).then(|| Link::spawn(config.index, *address, config.faults))
    };
    let mut node = Node::<S> {
        machine,
        index: config.index,
        links: config.addresses.iter().enumerate().map(link).collect(),
        record: Record { clock: 0, effects: Vec::new(), trace: String::new() },
        is_traced: config.is_traced,
        sent: VecDeque::new(),
        responses: Vec::new(),
        must_sync: false,
        // Late acknowledgments from before a restart must not match new messages.
        next_number: fastrand::u64(..1 << 62),
    };
    let mut wal = node.recover(config)?;
    let (sender, mut events) = mpsc::channel(BATCH);
    tokio::spawn(server::serve(listener, node.links.clone(), sender));
    let mut timer = interval(TICK);
    timer.set_missed_tick_behavior(MissedTickBehavior::Delay);
    let mut batch = Vec::new();
    loop {
        node.commit(&mut service, &mut wal)?;
        // A sync blocks this thread, so the links write now. Meanwhile the next batch collects in the sockets.
        tokio::task::yield_now().await;
        tokio::select! {
            _ = events.recv_many(&mut batch, BATCH) => {
                batch.drain(..).try_for_each(|event| node.handle(&mut service, event))?;
            }
            _ = timer.tick() => {
                node.must_sync |= node.record.effects.len() >= BATCH;
                service.on_tick(&mut node)?;
            }
        }
    }
}

/// Writes the steps in the log of a stopped node to a file in its directory, for `paxprove conform`, and
/// returns the path of that file.
pub fn write_trace(directory: &Path) -> Result<PathBuf> {
    let (path, mut trace) = (directory.join("trace.ndjson"), String::new());
    let read = wal::read(directory, |record| {
        // These are the first fields of a record.
        let (_clock, lines): (u64, &str) = postcard::from_bytes(record)?;
        trace += lines;
        Ok(())
    });
    read.with_context(|| format!("cannot read the log in `{}`", directory.display()))?;
    fs::write(&path, trace)?;
    Ok(path)
}
