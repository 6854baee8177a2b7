//! A replica of the Raft store, with the scheme of `single_node`: quorums are majorities, and one replica joins
//! or leaves at a time. A configuration is the names of its members, in order, separated by commas.

mod pieces;

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Instant;

use anyhow::Result;
use paxprove_runtime::{Node, Reply, Service};
use serde::{Deserialize, Serialize};

use self::pieces::Pieces;
use super::progress::Progress;
use super::{MAX_IN_FLIGHT, election_deadline, index_of, name};
use crate::generated::raft_nodes::{Command, Config, Constants, Key, Message, Nid, NidNode, Symbol};
use crate::store::{NO_OPERATIONS, Request, Response, Store};

/// A bound on the size of an entry without its command, with a share of the rest of its message.
const ENTRY_OVERHEAD_BYTES: usize = 256;

pub async fn run(config: &paxprove_runtime::Config) -> Result<()> {
    let (index, n) = (config.index, config.addresses.len());
    let constants = Constants {
        nid: (0..n).map(|index| Nid(name(index))).collect(),
        command: Box::new(|_| true),
        config: Box::new(move |conf| {
            *conf == configuration(&members(conf)) && members(conf).iter().all(|it| *it < n)
        }),
        conf0: configuration(&(0..n).collect()),
        members: Box::new(is_member),
        quorums: Box::new(move |conf, set| {
            2 * set.iter().filter(|id| is_member(conf, id)).count() > members(conf).len()
        }),
        r1: Box::new(|old, new| members(old).symmetric_difference(&members(new)).count() <= 1),
    };
    let machine = NidNode::new(Nid(name(index)), Arc::new(constants))?;
    let service = Driver {
        index,
        store: Store::default(),
        peers: vec![Progress::default(); n],
        pieces: Pieces::default(),
        times: vec![0; n],
        announced: None,
        resize: None,
        leader: None,
        deadline: election_deadline(),
    };
    paxprove_runtime::run(machine, service, config).await
}

fn is_member(conf: &Config, id: &Nid) -> bool {
    conf.0.split(',').any(|member| member == &*id.0)
}

fn members(conf: &Config) -> BTreeSet<usize> {
    conf.0.split(',').filter_map(index_of).collect()
}

fn configuration(members: &BTreeSet<usize>) -> Config {
    Config(members.iter().map(|index| name(*index)).collect::<Vec<_>>().join(",").into())
}

fn current_members(machine: &NidNode) -> BTreeSet<usize> {
    members(machine.state().log.values().next_back().map_or(&machine.constants().conf0, |entry| &entry.conf))
}

#[derive(Serialize, Deserialize)]
struct Heartbeat {
    time: i64,
    is_leading: bool,
    /// The positions and keys of some entries, by which a leader finds a common prefix: the last of those
    /// that have arrived in pieces, and then those of the log at growing distances from its end.
    probes: Vec<(i64, Key)>,
}

struct Driver {
    index: usize,
    store: Store,
    peers: Vec<Progress>,
    pieces: Pieces,
    /// The time that each node has reported.
    times: Vec<i64>,
    /// The last time at which this process has added an empty entry, which commits the earlier ones.
    announced: Option<i64>,
    /// The number of replicas that a client has asked for.
    resize: Option<(usize, Reply)>,
    leader: Option<usize>,
    deadline: Instant,
}

impl Driver {
    fn is_leading(&self, machine: &NidNode) -> bool {
        let state = machine.state();
        state.role == Symbol::Leads && current_members(machine).iter().all(|it| self.times[*it] <= state.time)
    }

    fn commit(&mut self, node: &mut Node<Self>) -> Result<()> {
        let state = node.machine.state();
        let is_recent = |position: &i64| state.log.at(position).is_ok_and(|entry| entry.time == state.time);
        let open: Vec<i64> = (state.done + 1..=state.log.length()?).rev().take_while(is_recent).collect();
        for position in open {
            node.take(|machine| machine.commit(position))?;
        }
        while self.store.n_applied < node.machine.state().done {
            let entry = node.machine.state().log.at(&(self.store.n_applied + 1))?.id.cmd.clone();
            self.store.apply(node, &entry.0);
        }
        Ok(())
    }

    /// Sends a replica the next entries that it lacks.
    ///
    /// It can accept a log only if the last entry is of this leader's time and has it as a member. The
    /// entries before such an entry go out as pieces of that entry's request.
    fn replicate(&mut self, node: &mut Node<Self>, to: usize) -> Result<()> {
        let (log, id) = (&node.machine.state().log, Nid(name(to)));
        let length = log.length()?;
        let size = |position| Ok(log.at(&position)?.id.cmd.0.len() + ENTRY_OVERHEAD_BYTES);
        let positions = self.peers[to].next_positions(length, size)?;

        let (mut base, last) = (positions.start - 1, positions.end - 1);
        while base < last {
            let state = node.machine.state();
            let can_end = |position: &i64| {
                state.log.at(position).is_ok_and(|it| it.time == state.time && is_member(&it.conf, &id))
            };
            let run = (base..=last).take_while(can_end).last().filter(|end| *end > base);
            let Some(request) = run.or_else(|| (base + 1..=length).find(can_end)) else { break };
            let end = request.min(last);
            node.take(|machine| machine.replicate(base, &id, end, request))?;
            base = end;
        }
        Ok(())
    }

    /// Moves one replica closer to the requested number, or answers the client once that is committed.
    fn reconfigure(&mut self, node: &mut Node<Self>) -> Result<()> {
        let Some((size, _)) = self.resize else { return Ok(()) };
        let mut next = current_members(&node.machine);
        if next.len() == size {
            let state = node.machine.state();
            let is_committed = state.log.at(&state.done).is_ok_and(|entry| members(&entry.conf) == next);
            if let Some((_, reply)) = self.resize.take_if(|_| is_committed) {
                node.respond_early(reply, Response::Done(None));
            }
            return Ok(());
        } else if next.len() < size {
            next.extend((0..self.peers.len()).find(|index| !next.contains(index)));
        } else if let Some(&last) = next.iter().rfind(|index| **index != self.index) {
            next.remove(&last);
        }
        node.take(|machine| machine.reconfig(&Command(NO_OPERATIONS.into()), &configuration(&next)))?;
        Ok(())
    }
}

impl Service for Driver {
    type Machine = NidNode;
    type Hint = Heartbeat;
    type Request = Request;
    type Response = Response;

    fn recipients(&self, message: &Message) -> Vec<usize> {
        match message {
            Message::Ask { conf, .. } => members(conf).into_iter().collect(),
            Message::Yes { key: Key { nid: to, .. }, .. } | Message::Append { to, .. } => {
                Vec::from_iter(index_of(&to.0))
            }
        }
    }

    fn on_message(&mut self, node: &mut Node<Self>, message: &Message) -> Result<()> {
        node.deliver(message)?;
        self.pieces.add(node.machine.state(), message)?;
        while let Some((first, entries)) = self.pieces.take_complete(node.machine.state())? {
            node.take(|machine| machine.assemble(&first, &entries))?;
        }
        Ok(())
    }

    fn on_hint(&mut self, node: &mut Node<Self>, from: usize, heartbeat: Heartbeat) {
        let log = &node.machine.state().log;
        let common = heartbeat
            .probes
            .iter()
            .find(|(position, key)| log.at(position).is_ok_and(|it| it.id.key == *key));
        self.peers[from].report(common.map_or(0, |probe| probe.0));
        self.times[from] = self.times[from].max(heartbeat.time);
        if heartbeat.is_leading {
            (self.leader, self.deadline) = (Some(from), election_deadline());
        }
    }

    fn on_request(&mut self, node: &mut Node<Self>, request: Request, reply: Reply) {
        match request {
            Request::Resize(size) if (1..=self.peers.len()).contains(&size) => {
                self.resize = Some((size, reply));
            }
            Request::Resize(_) => {
                node.respond_early(reply, Response::Refused("no such number of replicas".to_owned()));
            }
            Request::Access(_) => self.store.submit(node, request, reply),
        }
    }

    fn on_tick(&mut self, node: &mut Node<Self>) -> Result<()> {
        let (state, is_leading) = (node.machine.state(), self.is_leading(&node.machine));
        let (time, length) = (state.time, state.log.length()?);
        let positions = (0..62).map(|exponent| length + 1 - (1 << exponent));
        let probes = positions.map_while(|at| Some((at, state.log.at(&at).ok()?.id.key.clone())));
        let probes = self.pieces.last_entry(state)?.into_iter().chain(probes).collect();
        let done =
            state.log.at(&state.done).map_or((time, -1), |entry| (entry.time, entry.vrsn)).max((time, -1));
        node.broadcast(&Heartbeat { time, is_leading, probes })?;
        node.machine.forget(|message| match message {
            Message::Append { key, .. } => !self.pieces.has(key),
            Message::Ask { key, .. } | Message::Yes { key, .. } => (key.time, key.vrsn) <= done,
        });
        if is_leading {
            self.deadline = election_deadline();
        } else if Instant::now() >= self.deadline {
            node.take(|machine| machine.ask(self.times.iter().fold(time, |a, b| a.max(*b)) + 1))?;
            (self.leader, self.deadline) = (None, election_deadline());
        }
        Ok(())
    }

    fn advance(&mut self, node: &mut Node<Self>) -> Result<()> {
        node.take(NidNode::win)?;
        if !self.is_leading(&node.machine) {
            self.resize = None;
            self.store.redirect(node, self.leader);
            return Ok(());
        }
        let time = Some(node.machine.state().time);
        if self.announced != time {
            self.announced = time;
            self.peers.fill(Progress::default());
            node.take(|machine| machine.invoke(&Command(NO_OPERATIONS.into())))?;
        }
        self.commit(node)?;
        self.reconfigure(node)?;
        while node.machine.state().log.length()? < node.machine.state().done + MAX_IN_FLIGHT
            && let Some(batch) = self.store.next_batch()
            && node.take(|machine| machine.invoke(&Command(batch)))?
        {
            self.store.mark_proposed();
        }
        current_members(&node.machine).into_iter().try_for_each(|to| self.replicate(node, to))
    }
}
