//! Restores the stream of a checkpoint of release 0.2.0.
//!
//! Its records are the header, the fingerprints with their bits reversed, the blocks of origins, and the
//! parcels. Its state numbers have 32 bits, and its fingerprints are not additive, so the search goes on with
//! the closures alone.

use std::io::{self, Read};

use lang::source::Span;

use super::{Header, OTHER_SYMBOLS, read_record, read_value};
use crate::heap::{Arena, Heap};
use crate::liveness::StateGraph;
use crate::search::ledger::Totals;
use crate::search::origins::Block;
use crate::search::queue::{Form, Parcel, words_of};
use crate::search::runs::decode;
use crate::search::{NO_PARENT, Search};
use crate::value::Value;

/// The fingerprints in a record, and the states in a block.
const RECORD_FINGERPRINTS: usize = 1 << 14;
const BLOCK_STATES: usize = 4096;

#[derive(serde::Deserialize)]
struct FirstHeader {
    symbols: Vec<String>,
    n_states: usize,
    totals: Totals,
    graph: Option<StateGraph>,
    parcels: Vec<usize>,
    witnessed: Vec<u64>,
    registers: Vec<(Value, Value)>,
    bounded: Vec<Span>,
}

fn widen(parent: &mut usize) {
    if *parent == u32::MAX as usize {
        *parent = NO_PARENT;
    }
}

impl Search<'_> {
    pub(super) fn restore_first_format(&mut self, header: &[u8], input: &mut dyn Read) -> io::Result<()> {
        let FirstHeader { symbols, n_states, mut totals, graph, parcels, witnessed, registers, bounded } =
            postcard::from_bytes(header).map_err(io::Error::other)?;
        totals.passed.iter_mut().for_each(|it| widen(&mut it.parent));

        // The header refuses the model unless its further strings come last.
        let current = super::symbols(&self.workers[0]);
        let new_strings = current.strip_prefix(&*symbols).unwrap_or_default().to_vec();
        let symbols = [&symbols[..], &new_strings].concat();
        self.restore_header(
            Header { symbols, depths: None, n_states, totals, witnessed, registers, bounded },
            None,
        )?;
        self.ledger.graph = graph;

        for _ in 0..n_states.div_ceil(RECORD_FINGERPRINTS) {
            let keys = decode(&read_record(input)?);
            self.ledger.seen.add(&keys.into_iter().map(u64::reverse_bits).collect::<Vec<_>>(), &self.threads);
            self.ledger.make_room(&self.threads);
        }
        for _ in 0..n_states.div_ceil(BLOCK_STATES) {
            let mut block: Block = read_value::<Option<_>>(input)?.ok_or(io::ErrorKind::InvalidData)?;
            widen(&mut block.first_parent);
            self.restore_origins([block]);
        }
        self.restore_parcels(parcels.len(), &new_strings, input)
    }

    /// A parcel has the number of its chunks, each chunk after its four figures, and the arena. The chunks of
    /// different parcels are interleaved.
    ///
    /// No state may have computed one of the `new_strings`, because that string would then have two ids.
    fn restore_parcels(
        &mut self,
        n_parcels: usize,
        new_strings: &[String],
        input: &mut dyn Read,
    ) -> io::Result<()> {
        let mut stored = Vec::new();
        for _ in 0..n_parcels {
            let words = words_of(&read_record(input)?);
            let (mut chunks, mut rest) = (Vec::new(), &words[1..]);
            for _ in 0..words[0].0 {
                let [start, end, level, n_values] = std::array::from_fn(|it| rest[it].0 as usize);
                chunks.push((start..end, level, rest[4..][..n_values].to_vec()));
                rest = &rest[4 + n_values..];
            }

            let arena = Arena::of_words(rest.to_vec());
            for (numbers, level, mut ids) in chunks {
                let mut own = Heap::new(self.model.heap.symbols.clone());
                own.adopt(&arena, &mut ids);
                if own.computed_strings().iter().any(|it| new_strings.contains(it)) {
                    return Err(io::Error::other(OTHER_SYMBOLS));
                }
                stored.push((
                    numbers,
                    level,
                    self.ledger.disk.enqueue(&Parcel { ids, arena: own.arena }.to_bytes()),
                ));
            }
        }

        stored.sort_unstable_by_key(|(numbers, ..)| numbers.start);
        for (numbers, level, extent) in stored {
            self.queue.push_stored(numbers, level, Form::Parcel, extent);
        }
        Ok(())
    }
}
