//! Evaluates the operations that move or drop the items of sequences, by their entries. The terms have checked that
//! the operands are sequences.

use super::batch::Batch;
use super::diagram::Group;
use super::layout::Collection;
use super::terms::TermId;
use super::{Lanes, Learned};
use crate::heap::Id;

impl Batch<'_, '_> {
    /// Adds the entries of a [`Term::Shift`](super::terms::Term::Shift) to the pending groups.
    pub(super) fn push_shifted(&mut self, sequence: TermId, offset: TermId, lanes: Lanes) -> Learned<()> {
        let entries = self.entries(sequence, Collection::Function, lanes)?;
        self.for_each_value(offset, lanes, |this, offset, lanes| {
            let offset = this.m.int(offset)?;
            this.for_each_group(entries.clone(), lanes, |this, Group { key, value, lanes }| {
                let position = this.m.int(key)? + offset;
                if position > 0 {
                    this.push_entry(Id::count(position as usize), value, lanes);
                }
                Ok(())
            })
        })
    }

    /// Adds those of a [`Term::Prefix`](super::terms::Term::Prefix).
    pub(super) fn push_prefix(&mut self, sequence: TermId, last: TermId, lanes: Lanes) -> Learned<()> {
        let mut ends = Vec::new();
        self.for_each_value(last, lanes, |this, last, lanes| {
            ends.push((this.m.int(last)?, lanes));
            Ok(())
        })?;
        ends.sort_unstable_by_key(|(last, _)| std::cmp::Reverse(*last));

        let mut open = lanes;
        self.for_each_entry(sequence, Collection::Function, lanes, |this, Group { key, value, lanes }| {
            let position = this.m.int(key)?;
            while let Some((_, ended)) = ends.pop_if(|(last, _)| *last < position) {
                open -= ended;
            }
            this.push_entry(key, value, lanes & open);
            Ok(())
        })
    }

    /// Adds those of a `SelectSeq`.
    pub(super) fn push_selected(&mut self, id: TermId, sequence: TermId, lanes: Lanes) -> Learned<()> {
        // For each number of items, the lanes that have kept as many so far.
        let mut by_length = vec![lanes];
        self.for_each_entry(sequence, Collection::Function, lanes, |this, Group { value, lanes, .. }| {
            let mut kept = match this.branch(id, value)? {
                TermId::FALSE => return Ok(()),
                TermId::TRUE => lanes,
                test => this.test(test, lanes)?,
            };
            if !(kept & by_length[by_length.len() - 1]).is_empty() {
                by_length.push(Lanes::NONE);
            }
            for length in 0..by_length.len() - 1 {
                let longer = kept & by_length[length];
                this.push_entry(Id::count(length + 1), value, longer);
                by_length[length] -= longer;
                by_length[length + 1] |= longer;
                kept -= longer;
            }
            Ok(())
        })
    }
}
