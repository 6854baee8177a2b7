//! Queued states with a copy of their values, on their way to another worker or to disk.

use super::queue::Chunk;
use crate::heap::{Arena, Heap, Id};

pub(super) struct Parcel {
    chunks: Vec<Chunk>,
    arena: Arena,
}

impl Parcel {
    /// Copies the values of some chunks, which are in order, out of their heap.
    pub(super) fn new(mut chunks: Vec<Chunk>, heap: &Heap) -> Self {
        let arena = heap.extract(chunks.iter_mut().flat_map(|chunk| &mut chunk.values));
        Self { chunks, arena }
    }

    pub(super) fn into_chunks(mut self, heap: &mut Heap) -> Vec<Chunk> {
        heap.adopt(&self.arena, self.chunks.iter_mut().flat_map(|chunk| &mut chunk.values));
        self.chunks
    }

    pub(super) fn first_state(&self) -> usize {
        self.chunks[0].states.start
    }

    /// The number of chunks, each chunk after its four figures, and the arena: all as 32-bit words.
    pub(super) fn to_bytes(&self) -> Vec<u8> {
        let mut words = vec![Id(self.chunks.len() as u32)];
        for Chunk { states, level, values } in &self.chunks {
            words.extend([states.start, states.end, *level, values.len()].map(|it| Id(it as u32)));
            words.extend(values);
        }

        words.extend(&self.arena.words);
        words.into_iter().flat_map(|word| word.0.to_le_bytes()).collect()
    }

    pub(super) fn from_bytes(bytes: &[u8]) -> Self {
        let words: Vec<Id> = bytes.as_chunks().0.iter().map(|it| Id(u32::from_le_bytes(*it))).collect();
        let (mut chunks, mut rest) = (Vec::new(), &words[1..]);
        for _ in 0..words[0].0 {
            let [start, end, level, n_values] = std::array::from_fn(|it| rest[it].0 as usize);
            chunks.push(Chunk { states: start..end, level, values: rest[4..][..n_values].to_vec() });
            rest = &rest[4 + n_values..];
        }
        Self { chunks, arena: Arena::of_words(rest.to_vec()) }
    }
}
