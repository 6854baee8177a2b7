//! Looks up a term that depends on one slot by the code of that slot, so that it is evaluated once for each
//! value.

use std::ops::Range;

use super::terms::{Support, TermId};
use super::{Batch, Diagram, Lanes, Learned, Retreat};
use crate::heap::Id;

impl Batch<'_, '_> {
    /// The slot by whose code the value of a term is looked up, if it has a table.
    #[inline]
    pub(super) fn table_slot(&self, term: TermId) -> Option<TermId> {
        match self.diagram.terms[term].support {
            Support::Slot(slot) if slot != term && !self.is_tabulating => Some(slot),
            _ => None,
        }
    }

    /// Extends the lanes to all whose codes are in the table.
    pub(super) fn tabulated_truth(
        &mut self,
        term: TermId,
        slot: TermId,
        lanes: &mut Lanes,
    ) -> Learned<Lanes> {
        let codes = self.values(slot, *lanes)?;
        for is_filled in [false, true] {
            let (mut truth, mut unknown, table) = (Lanes::NONE, Lanes::NONE, &self.diagram.terms[term].table);
            for group in &self.diagram.groups[codes.clone()] {
                match table.get(group.value.0 as usize) {
                    Some(&Id::TRUE) => truth |= group.lanes,
                    Some(&Id::FALSE) => {}
                    _ => unknown |= group.lanes,
                }
            }

            if (unknown & *lanes).is_empty() {
                *lanes = self.all - unknown;
                return Ok(truth);
            } else if !is_filled {
                self.fill_table(term, codes.clone(), unknown & *lanes)?;
            }
        }
        Err(Retreat::Undecided)
    }

    pub(super) fn tabulated_values(&mut self, term: TermId, slot: TermId, lanes: Lanes) -> Learned<()> {
        let (codes, mut unknown) = (self.values(slot, lanes)?, Lanes::NONE);
        self.for_each_group(codes.clone(), lanes, |this, group| {
            match this.diagram.terms[term].table.get(group.value.0 as usize) {
                None | Some(&Id::UNSET) => unknown |= group.lanes,
                Some(value) => this.push(*value, group.lanes),
            }
            Ok(())
        })?;
        if unknown.is_empty() { Ok(()) } else { self.fill_table(term, codes, unknown) }
    }

    /// Evaluates a term in some lanes, and stores its values by the codes of its slot.
    #[cold]
    fn fill_table(&mut self, term: TermId, codes: Range<usize>, lanes: Lanes) -> Learned<()> {
        self.is_tabulating = true;
        let values = self.values(term, lanes);
        self.is_tabulating = false;

        let (Diagram { terms, groups, .. }, values) = (&mut *self.diagram, values?);
        let n_before = terms[term].table.len();
        for group in &groups[codes] {
            let Some(lane) = (group.lanes & lanes).first() else { continue };
            let (table, code) = (&mut terms[term].table, group.value.0 as usize);
            table.resize(table.len().max(code + 1), Id::UNSET);
            table[code] = groups[values.clone()]
                .iter()
                .find(|it| it.lanes.contains(lane))
                .expect("each lane has a value")
                .key;
        }
        terms.n_learned_bytes += size_of::<Id>() * (terms[term].table.len() - n_before);
        Ok(())
    }
}
