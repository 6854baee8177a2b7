//! Writes a search between two rounds as a stream of bytes, and restores it from one.
//!
//! The stream is a list of records, each after its length: two empty ones, the supplement, the header, the graph, the
//! pieces of the fingerprints, the volumes of the origins, and the queue. Release 0.3.0 wrote neither the second
//! empty record nor the supplement. Queued states are written as parcels, so
//! nothing depends on what was learned. The [`Storage`](crate::Storage) makes sure that a stream is complete,
//! and is for the same model and the same build.

mod first_format;

use std::io::{self, Read, Write};
use std::ops::{ControlFlow, Range};

use lang::source::Span;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use super::Search;
use super::ledger::Totals;
use super::memory::STORED_STATES;
use super::origins::Block;
use super::queue::{Form, Job};
use super::runs::{N_PIECES, decode};
use super::worker::Worker;
use crate::heap::OrbitHash;
use crate::registers::{Exported, Registers};

/// Each thread packs this many parcels before they are written.
const PARCELS_PER_THREAD: usize = 4;
const OTHER_SYMBOLS: &str = "the checkpoint is of a model with other strings or model values";

#[derive(Serialize, Deserialize)]
struct Header {
    /// The names that the ids in the parcels and the fingerprints depend on.
    symbols: Vec<String>,
    /// Present if the fingerprints are additive.
    depths: Option<Vec<usize>>,
    n_states: usize,
    totals: Totals,
    witnessed: Vec<u64>,
    /// The registers of the first worker.
    registers: Exported,
    bounded: Vec<Span>,
}

#[derive(Serialize, Deserialize)]
struct Supplement {
    /// How the fingerprints are computed.
    orbit_hash: OrbitHash,
    fingerprint_seed: u64,
    /// The registers of a new worker, and those of each worker but the first.
    initial_registers: Exported,
    other_registers: Vec<Exported>,
}

impl Supplement {
    /// That of the checkpoints which have none. Their searches had one worker if they used registers.
    fn implied_by(header: &Header) -> Self {
        Self {
            orbit_hash: OrbitHash::Least,
            fingerprint_seed: 0,
            initial_registers: header.registers.clone(),
            other_registers: Vec::new(),
        }
    }
}

/// The model values and then the strings of the search that wrote this stream.
///
/// Another release may order the strings differently. A model that resumes the search must have these as its
/// [`string_order`](crate::Settings::string_order), so that they keep their ids, and `CHOOSE` its values.
pub fn symbols_of_checkpoint(input: &mut dyn Read) -> io::Result<Vec<String>> {
    // Each format has one more empty record at its start, and every header begins with the symbols.
    let mut header = read_record(input)?;
    if header.is_empty() {
        header = read_record(input)?;
    }
    if header.is_empty() {
        read_value::<Supplement>(input)?;
        header = read_record(input)?;
    }
    postcard::from_bytes(&header).map_err(io::Error::other)
}

impl Search<'_> {
    /// Saves the search as far as it is committed.
    pub(super) fn save_checkpoint(&mut self) {
        let disk = self.ledger.disk;
        if let Some(storage) = disk.storage {
            disk.checked(storage.save_checkpoint(&mut |out| self.save(out)));
        }
    }

    fn save(&mut self, out: &mut dyn Write) -> io::Result<()> {
        write_record(out, &[])?;
        write_record(out, &[])?;
        write_value(out, &self.supplement())?;
        write_value(out, &self.header())?;
        if let Some(graph) = &mut self.ledger.graph {
            graph.resolve_edges(&self.threads);
        }
        write_value(out, &self.ledger.graph)?;

        (0..N_PIECES).try_for_each(|piece| write_record(out, &self.ledger.seen.piece(piece)))?;
        self.ledger.origins.volumes().try_for_each(|volume| write_record(out, &volume))?;

        let mut start = self.ledger.totals.n_expanded;
        while start < self.ledger.origins.len() {
            let jobs = self
                .queue
                .jobs(start..usize::MAX, STORED_STATES)
                .take(PARCELS_PER_THREAD * self.threads.count);
            let jobs = jobs.map(Job::detached).collect();
            let parcels = self.dispatch(jobs, |worker, job, _| {
                worker.collect_garbage();
                ControlFlow::Continue(((job.numbers.clone(), job.level()), worker.parcel_of(job).to_bytes()))
            });
            for (label, bytes) in parcels {
                write_value(out, &label)?;
                write_record(out, &bytes)?;
                start = label.0.end;
            }
        }

        // A checkpoint with gaps must not replace the last one.
        self.ledger.disk.failure().map_or(Ok(()), |error| Err(error.kind().into()))
    }

    fn supplement(&self) -> Supplement {
        let first = &self.workers[0];
        Supplement {
            orbit_hash: first.fingerprinter.symmetry.as_ref().map_or(OrbitHash::Sorted, |it| it.hash),
            fingerprint_seed: first.m.heap.arena.seed,
            initial_registers: self.initial_registers.clone(),
            other_registers: self.other_registers(),
        }
    }

    fn header(&self) -> Header {
        let first = &self.workers[0];
        Header {
            symbols: symbols(first),
            depths: first.fingerprinter.depths(),
            n_states: self.ledger.origins.len(),
            totals: self.ledger.totals.clone(),
            witnessed: self.ledger.witnessed.clone(),
            registers: first.m.effects.registers.committed().export(&first.m.heap),
            bounded: self.workers.iter().flat_map(|worker| worker.m.effects.bounded.clone()).collect(),
        }
    }

    /// Restores a checkpoint into a new search.
    pub(super) fn restore(&mut self, input: &mut dyn Read) -> io::Result<()> {
        let first = read_record(input)?;
        if !first.is_empty() {
            return self.restore_first_format(&first, input);
        }
        let second = read_record(input)?;
        let (supplement, header): (_, Header) = if second.is_empty() {
            (Some(read_value(input)?), read_value(input)?)
        } else {
            (None, postcard::from_bytes(&second).map_err(io::Error::other)?)
        };
        let (n_states, disk) = (header.n_states, self.ledger.disk);
        self.restore_header(header, supplement)?;
        self.ledger.graph = read_value(input)?;

        let pieces = (0..N_PIECES).map_while(|_| disk.checked(read_record(input))).map(|it| decode(&it));
        self.ledger.seen.restore(pieces, n_states, disk, &self.threads);
        while self.ledger.origins.len() < n_states {
            let volume: Vec<(usize, Block)> = read_value(input)?;
            self.restore_origins(volume.into_iter().map(|(_, block)| block));
        }

        let mut start = self.ledger.totals.n_expanded;
        while start < n_states {
            let (numbers, level): (Range<usize>, usize) = read_value(input)?;
            start = numbers.end;
            self.queue.push_stored(numbers, level, Form::Parcel, disk.enqueue(&read_record(input)?));
        }
        Ok(())
    }

    fn restore_header(&mut self, header: Header, supplement: Option<Supplement>) -> io::Result<()> {
        if header.symbols != symbols(&self.workers[0]) {
            return Err(io::Error::other(OTHER_SYMBOLS));
        }
        let supplement = supplement.unwrap_or_else(|| Supplement::implied_by(&header));
        self.workers[0].m.heap.reseed(supplement.fingerprint_seed);
        self.choose_symmetry(supplement.orbit_hash)
            .map_err(|_| io::Error::other("the symmetry of the checkpoint cannot be computed"))?;
        self.choose_fingerprints(header.depths);
        self.queue.advance(header.totals.n_expanded);
        (self.ledger.totals, self.ledger.witnessed) = (header.totals, header.witnessed);

        // Up to release 0.3.0, a conjunct around all actions made them one. Their own numbers follow that one's.
        let totals = &mut self.ledger.totals;
        totals.transitions.resize(self.model.actions.len(), 0);
        totals.discoveries.resize(self.model.actions.len(), 0);

        let m = &mut self.workers[0].m;
        (m.effects.registers, m.effects.bounded) =
            (Registers::import(&mut m.heap, &header.registers), header.bounded);
        (self.initial_registers, self.resumed_registers) =
            (supplement.initial_registers, supplement.other_registers);
        Ok(())
    }

    fn restore_origins(&mut self, blocks: impl IntoIterator<Item = Block>) {
        blocks.into_iter().for_each(|block| self.ledger.origins.push(block));
        if self.ledger.seen.is_on_disk() {
            self.ledger.origins.spill(self.ledger.disk, &self.threads);
        }
    }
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
    write_record(out, &postcard::to_vec(value).map_err(io::Error::other)?)
}

fn read_value<T: DeserializeOwned>(input: &mut dyn Read) -> io::Result<T> {
    postcard::from_bytes(&read_record(input)?).map_err(io::Error::other)
}
