//! Writes a paused search as a stream of bytes, and restores it from one.
//!
//! The stream is a list of records, each after its length: the header, the keys of all fingerprints in
//! increasing order, the blocks of origins, and the parcels of the queue. The [`Storage`](crate::Storage) makes
//! sure that a stream is complete, and is for the same model and the same build.

use std::borrow::Cow;
use std::io::{self, Read, Write};

use lang::source::Span;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use super::exchange::StoredQueue;
use super::ledger::{Ledger, Totals};
use super::origins::BLOCK_STATES;
use super::runs::{BATCH_KEYS, decode};
use super::worker::Worker;
use crate::liveness::StateGraph;
use crate::value::Value;

#[derive(Serialize, Deserialize)]
struct Header<'h> {
    /// The names that the ids in the parcels and the fingerprints depend on.
    symbols: Vec<String>,
    n_states: usize,
    totals: Cow<'h, Totals>,
    graph: Option<Cow<'h, StateGraph>>,
    /// The first state of each parcel.
    parcels: Vec<usize>,
    /// What the workers have noted.
    witnessed: Vec<u64>,
    registers: Vec<(Value, Value)>,
    bounded: Vec<Span>,
}

/// Writes a search whose whole queue is on disk.
pub(super) fn save(
    ledger: &Ledger<'_>,
    queue: &StoredQueue,
    workers: &[Worker<'_>],
    out: &mut dyn Write,
) -> io::Result<()> {
    let first = &workers[0];
    let header = Header {
        symbols: symbols(first),
        n_states: ledger.origins.len(),
        totals: Cow::Borrowed(&ledger.totals),
        graph: ledger.graph.as_ref().map(Cow::Borrowed),
        parcels: queue.keys().copied().collect(),
        witnessed: Worker::witnessed_by(workers),
        registers: first.m.effects.registers.clone().into_iter().collect(),
        bounded: workers.iter().flat_map(|worker| worker.m.effects.bounded.clone()).collect(),
    };
    write_value(out, &header)?;

    let mut keys = ledger.seen.keys();
    for _ in 0..header.n_states.div_ceil(BATCH_KEYS) {
        write_record(out, &keys.by_ref().take(BATCH_KEYS).flat_map(u64::to_le_bytes).collect::<Vec<_>>())?;
    }
    for index in 0..header.n_states.div_ceil(BLOCK_STATES) {
        write_value(out, &ledger.origins.block(index))?;
    }
    for parcel in queue.values() {
        write_record(out, &parcel.read().unwrap_or_default())?;
    }

    // A checkpoint with gaps must not replace the last one.
    ledger.disk.failure().map_or(Ok(()), |error| Err(error.kind().into()))
}

/// Restores a search into a new ledger and its first worker, and returns its queue.
pub(super) fn restore(
    ledger: &mut Ledger<'_>,
    worker: &mut Worker<'_>,
    input: &mut dyn Read,
) -> io::Result<StoredQueue> {
    let header: Header<'_> = read_value(input)?;
    if header.symbols != symbols(worker) {
        return Err(io::Error::other("the checkpoint is of a model with other strings or model values"));
    }
    worker.n_generated = header.totals.n_generated();
    worker.witnessed = header.witnessed;
    worker.m.effects.registers = header.registers.into_iter().collect();
    worker.m.effects.bounded = header.bounded;

    let disk = ledger.disk;
    let batches = (0..header.n_states.div_ceil(BATCH_KEYS)).map_while(|_| disk.checked(read_record(input)));
    ledger.seen.restore(Box::new(batches.flat_map(|bytes| decode(&bytes))), header.n_states, disk);

    for _ in 0..header.n_states.div_ceil(BLOCK_STATES) {
        ledger.origins.push_block(read_value::<Option<_>>(input)?.ok_or(io::ErrorKind::InvalidData)?);
        if ledger.seen.n_spills() > 0 {
            ledger.origins.spill(disk);
        }
    }

    (ledger.totals, ledger.graph) = (header.totals.into_owned(), header.graph.map(Cow::into_owned));
    header.parcels.into_iter().map(|first| Ok((first, disk.enqueue(&read_record(input)?)))).collect()
}

fn symbols(worker: &Worker<'_>) -> Vec<String> {
    let symbols = &worker.m.heap.symbols;
    symbols.model_values.iter().chain(&symbols.strings).cloned().collect()
}

fn write_record(out: &mut dyn Write, bytes: &[u8]) -> io::Result<()> {
    out.write_all(&(bytes.len() as u64).to_le_bytes())?;
    out.write_all(bytes)
}

fn read_record(input: &mut dyn Read) -> io::Result<Vec<u8>> {
    let mut length = [0; 8];
    input.read_exact(&mut length)?;

    let (length, mut bytes) = (u64::from_le_bytes(length), Vec::new());
    if input.take(length).read_to_end(&mut bytes)? as u64 == length {
        Ok(bytes)
    } else {
        Err(io::ErrorKind::UnexpectedEof.into())
    }
}

fn write_value(out: &mut dyn Write, value: &impl Serialize) -> io::Result<()> {
    write_record(out, &postcard::to_stdvec(value).map_err(io::Error::other)?)
}

fn read_value<T: DeserializeOwned>(input: &mut dyn Read) -> io::Result<T> {
    postcard::from_bytes(&read_record(input)?).map_err(io::Error::other)
}
