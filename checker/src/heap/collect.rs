//! Garbage collection by marking and sliding (the Lisp 2 algorithm), which needs no second arena.
//!
//! An entry is created after its children, so they lie before it, and sliding keeps that order.

use super::{ARENA, Flattened, HEADER, Heap, Id, Kind, MIN_SLOTS, hash_words};

/// During a collection, the last word of a header has this bit if the entry is live. Its lowest bit says
/// whether the value has model values, and the bits between are the new offset.
const LIVE: u32 = 1 << 31;
/// A smaller buffer just doubles.
const MIN_JUMP_BYTES: usize = 64 << 10;

impl Heap {
    /// Drops the values that the roots do not contain, and replaces the roots by their new ids. The values of
    /// `initial`, of which this heap is a clone, keep their ids. All other ids become invalid.
    pub(crate) fn collect_garbage(&mut self, initial: &Self, roots: &mut [&mut [Id]]) {
        let n_fixed = initial.arena.words.len();
        self.mark(n_fixed, roots);
        let words = &mut self.arena.words;
        let forward = |words: &[Id], id: Id| {
            if id.is_in_arena() { Id(ARENA + ((words[id.offset() + 3].0 & !LIVE) >> 1)) } else { id }
        };
        let (mut offset, mut n_live) = (0, 0);
        while offset < words.len() {
            let (kind, end) = extent(words, offset);
            let status = words[offset + 3].0;
            if offset < n_fixed || status & LIVE != 0 {
                words[offset + 3] = Id(LIVE | (n_live as u32) << 1 | u32::from(status & !LIVE != 0));
                n_live += end - offset;
                for position in (offset + HEADER..end).filter(|_| kind.has_children()) {
                    words[position] = forward(words, words[position]);
                }
            }
            offset = end;
        }
        for root in roots.iter_mut().flat_map(|roots| roots.iter_mut()) {
            *root = forward(words, *root);
        }
        self.slide();
    }

    /// Marks the entries after the first `n_fixed` words that the roots contain.
    fn mark(&mut self, n_fixed: usize, roots: &[&mut [Id]]) {
        let (words, mut waiting) = (&mut self.arena.words, Vec::new());
        for root in roots.iter().flat_map(|roots| roots.iter()) {
            waiting.push(*root);
            while let Some(id) = waiting.pop() {
                if !id.is_in_arena() || id.offset() < n_fixed || words[id.offset() + 3].0 & LIVE != 0 {
                    continue;
                }
                words[id.offset() + 3].0 |= LIVE;
                let (kind, end) = extent(words, id.offset());
                if kind.has_children() {
                    waiting.extend_from_slice(&words[id.offset() + HEADER..end]);
                }
            }
        }
    }

    /// Moves the live entries to their new offsets, and interns them again.
    fn slide(&mut self) {
        self.table.fill(0);
        self.permuted.clear();
        self.images.clear();
        self.arena.flattened = Flattened::default();
        self.n_entries = 0;
        let (mut offset, mut n_live) = (0, 0);
        while offset < self.arena.words.len() {
            let words = &mut self.arena.words;
            let (kind, end) = extent(words, offset);
            if words[offset + 3].0 & LIVE != 0 {
                words[offset + 3].0 &= 1;
                let hash = hash_words(kind, &words[offset + HEADER..end]);
                words.copy_within(offset..end, n_live);
                self.add_to_table(hash << 32 | u64::from(ARENA + n_live as u32));
                if kind == Kind::Tree {
                    self.arena.flattened.register(Id(ARENA + n_live as u32));
                }
                self.n_entries += 1;
                n_live += end - offset;
            }
            offset = end;
        }
        self.arena.words.truncate(n_live);
    }

    /// Returns the memory that a collection has freed.
    pub(crate) fn shrink(&mut self) {
        self.arena.words.shrink_to_fit();
        self.permuted.shrink_to_fit();
        self.images.shrink_to_fit();
        self.resize_table((2 * self.n_entries).next_power_of_two().max(MIN_SLOTS));
    }

    /// Lets the buffers that are filling up jump to the size that the heap may reach. Untouched pages cost
    /// nothing, whereas a buffer that doubles leaves its earlier copies with the allocator.
    pub(crate) fn reserve_bytes(&mut self, n_bytes: usize) {
        jump(&mut self.arena.words, n_bytes);
        jump(&mut self.permuted, n_bytes);
    }
}

fn jump<T: Copy>(buffer: &mut Vec<T>, n_bytes: usize) {
    let capacity = n_bytes / size_of::<T>();
    if size_of_val(&buffer[..]) >= MIN_JUMP_BYTES && buffer.capacity() < capacity.min(2 * buffer.len()) {
        // `reserve` would copy the unused capacity too, and so touch its pages.
        let mut larger = Vec::with_capacity(2 * capacity);
        larger.extend_from_slice(buffer);
        *buffer = larger;
    }
}

/// The kind of the entry at an offset, and the offset after it.
fn extent(words: &[Id], offset: usize) -> (Kind, usize) {
    (Kind::of_header(words[offset]), offset + HEADER + (words[offset].0 >> 3) as usize)
}
