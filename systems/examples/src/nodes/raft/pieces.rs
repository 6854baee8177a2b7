//! The pieces of Raft's requests that a replica has received and cannot accept yet.

use std::collections::BTreeMap;

use anyhow::Result;

use crate::generated::raft_nodes::{Entry, Function, Key, Message, NidState};

/// The pieces of each request, by its time and version. All are of one time.
#[derive(Default)]
pub struct Pieces(BTreeMap<(i64, i64), Request>);

/// Pieces, by the positions before their first and of their last entries.
#[derive(Default)]
struct Request(BTreeMap<(i64, i64), Message>);

impl Pieces {
    /// Adds a message if it is a piece, and drops the requests that are outdated.
    pub fn add(&mut self, state: &NidState, message: &Message) -> Result<()> {
        if let Message::Append { key, base, entries, .. } = message {
            let request = self.0.entry((key.time, key.vrsn)).or_default();
            request.0.insert((*base, base + entries.length()?), message.clone());
        }

        let time = self.0.keys().next_back().map_or(state.time, |newest| newest.0.max(state.time));
        let last = state.log.values().next_back().map(|entry| (entry.time, entry.vrsn));
        self.0.retain(|key, _| key.0 == time && Some(*key) > last);
        Ok(())
    }

    pub fn has(&self, key: &Key) -> bool {
        self.0.contains_key(&(key.time, key.vrsn))
    }

    /// The position and the key of the last entry to which pieces continue the log.
    pub fn last_entry(&self, state: &NidState) -> Result<Option<(i64, Key)>> {
        for request in self.0.values() {
            if let Some((end, piece)) = request.continuation(state).last() {
                return Ok(last_key(piece)?.map(|key| (*end, key.clone())));
            }
        }
        Ok(None)
    }

    /// Removes a request whose pieces have all arrived, and returns the first piece and the entries of all.
    pub fn take_complete(&mut self, state: &NidState) -> Result<Option<(Message, Function<i64, Entry>)>> {
        for (&key, request) in &self.0 {
            let pieces = request.continuation(state);
            let (Some(&(_, first)), Some(&(_, last))) = (pieces.first(), pieces.last()) else { continue };
            if last_key(last)? != Some(last.key()?) {
                continue;
            }

            let (first, mut entries) = (first.clone(), Function::sequence([]));
            for (_, piece) in pieces {
                entries.splice(piece.base()? - first.base()?, piece.entries()?)?;
            }
            self.0.remove(&key);
            return Ok(Some((first, entries)));
        }
        Ok(None)
    }
}

impl Request {
    /// The pieces that continue the log without a gap, each with the position of its last entry.
    fn continuation(&self, state: &NidState) -> Vec<(i64, &Message)> {
        let mut pieces = Vec::new();
        for (&(base, end), piece) in &self.0 {
            let continues = match pieces.last() {
                Some(&(reached, _)) => base <= reached && reached < end,
                None => base == 0 || state.log.at(&base).is_ok_and(|entry| piece.prev() == Ok(&entry.id.key)),
            };
            if continues {
                pieces.push((end, piece));
            }
        }
        pieces
    }
}

fn last_key(piece: &Message) -> Result<Option<&Key>> {
    Ok(piece.entries()?.values().next_back().map(|entry| &entry.id.key))
}
