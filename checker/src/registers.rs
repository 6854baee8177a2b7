//! The registers of `TLCSet` in one thread.

use crate::heap::{Heap, Id};
use crate::value::Value;

/// The keys and values of registers outside a heap.
pub(crate) type Exported = Vec<(Value, Value)>;

#[derive(Clone, Debug, Default)]
pub(crate) struct Registers {
    /// Each key with its value.
    pairs: Vec<[Id; 2]>,
    /// The values at the last [`Self::commit`], by position.
    committed: Vec<Id>,
}

impl Registers {
    pub(crate) fn import(heap: &mut Heap, exported: &[(Value, Value)]) -> Self {
        let pairs = exported.iter().map(|(key, value)| [heap.import(key), heap.import(value)]).collect();
        let mut registers = Self { pairs, committed: Vec::new() };
        registers.commit();
        registers
    }

    pub(crate) fn export(&self, heap: &Heap) -> Exported {
        self.pairs.iter().map(|[key, value]| (heap.export(*key), heap.export(*value))).collect()
    }

    #[inline]
    pub(crate) fn get(&self, key: Id) -> Option<Id> {
        self.pairs.iter().find(|it| it[0] == key).map(|it| it[1])
    }

    #[inline]
    pub(crate) fn set(&mut self, key: Id, value: Id) {
        match self.pairs.iter_mut().find(|it| it[0] == key) {
            Some(pair) => pair[1] = value,
            None => self.pairs.push([key, value]),
        }
    }

    /// Records the present values as those of the committed part of the search.
    pub(crate) fn commit(&mut self) {
        self.committed.clear();
        self.committed.extend(self.pairs.iter().map(|it| it[1]));
    }

    /// The registers as they were at the last commit.
    pub(crate) fn committed(&self) -> Self {
        let pairs = self.pairs.iter().zip(&self.committed).map(|([key, _], value)| [*key, *value]).collect();
        Self { pairs, committed: self.committed.clone() }
    }

    /// Its ids, for a garbage collection.
    pub(crate) fn roots(&mut self) -> [&mut [Id]; 2] {
        [self.pairs.as_flattened_mut(), &mut self.committed]
    }
}
