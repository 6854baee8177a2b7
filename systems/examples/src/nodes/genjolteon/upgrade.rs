//! Converts the logged steps of release 0.1.0, whose messages and decisions held whole logs, to blocks.

use anyhow::Result;
use serde::Deserialize;

use crate::generated::genjolteon_nodes::{Effect, Function, Message, Method, Nid, NidUpdate, Symbol};
use crate::nodes::blocks::{self, Block};

type Log = Function<i64, Method>;

#[derive(Deserialize)]
enum OldUpdate {
    Time(i64),
    Phase(i64),
    Last(i64),
    Decided(Log),
    Round(i64),
}

#[derive(Deserialize)]
struct OldMessage {
    type_: Symbol,
    from: Nid,
    time: i64,
    last: i64,
    log: Log,
}

/// Takes an old effect from the front of `bytes`. The new one is that of the same action, which keeps the
/// block that it votes for; a decision is followed by the steps that settle its ancestors.
pub fn read_effect(bytes: &[u8]) -> Result<(Effect<NidUpdate, Message>, &[u8])> {
    let (old, rest): (Effect<OldUpdate, OldMessage>, _) = postcard::take_from_bytes(bytes)?;

    let mut updates = Vec::new();
    for update in old.updates {
        match update {
            OldUpdate::Time(time) => updates.push(NidUpdate::SetTime(time)),
            OldUpdate::Phase(phase) => updates.push(NidUpdate::SetPhase(phase)),
            OldUpdate::Last(last) => updates.push(NidUpdate::SetLast(last)),
            OldUpdate::Round(round) => updates.push(NidUpdate::SetRound(round)),
            OldUpdate::Decided(log) => {
                updates.push(NidUpdate::SetDecided(last_block(&log)));
                updates.push(NidUpdate::AddSettled(chain(&log).collect()));
            }
        }
    }

    let sent: Vec<Message> = old.sent.into_iter().map(convert_message).collect();
    let votes = sent.iter().filter(|message| message.type_ == Symbol::Invoked);
    updates.extend(votes.map(|vote| NidUpdate::AddKept([vote.log.clone()].into())));
    Ok((Effect { updates, sent }, rest))
}

/// Takes old messages from the front of `bytes`.
pub fn read_messages(bytes: &[u8]) -> Result<(Vec<Message>, &[u8])> {
    let (old, rest): (Vec<OldMessage>, _) = postcard::take_from_bytes(bytes)?;
    Ok((old.into_iter().map(convert_message).collect(), rest))
}

fn convert_message(OldMessage { type_, from, time, last, log }: OldMessage) -> Message {
    Message { type_, from, time, last, log: last_block(&log) }
}

/// A block for each entry of a log.
fn chain(log: &Log) -> impl Iterator<Item = Block> {
    log.values().scan(blocks::genesis(), |block, method| {
        *block = blocks::child(block, method.clone());
        Some(block.clone())
    })
}

fn last_block(log: &Log) -> Block {
    chain(log).last().unwrap_or_else(blocks::genesis)
}
