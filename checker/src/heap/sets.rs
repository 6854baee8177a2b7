//! Construction of sets in a heap.

use std::cmp::Ordering;

use super::{Heap, Id, Kind};

impl Heap {
    /// Interns the items on the stack from the position `mark` on as a set. They may be in any order and have
    /// duplicates.
    pub(crate) fn finish_set(&mut self, mark: usize) -> Id {
        let Self { arena, stack, .. } = self;
        let items = &mut stack[mark..];
        if items.len() > 1 {
            items.sort_unstable_by(|a, b| arena.compare(*a, *b));
            let mut kept = 1;
            for position in 1..items.len() {
                if items[position] != items[kept - 1] {
                    items[kept] = items[position];
                    kept += 1;
                }
            }
            stack.truncate(mark + kept);
        }
        self.finish(Kind::Set, mark)
    }

    pub(crate) fn set_of(&mut self, items: impl IntoIterator<Item = Id>) -> Id {
        let mark = self.stack.len();
        self.stack.extend(items);
        self.finish_set(mark)
    }

    /// `a \cup b`; `None` unless both are sets.
    pub(crate) fn union(&mut self, a: Id, b: Id) -> Option<Id> {
        let Self { arena, stack, .. } = self;
        let (Some(left), Some(right)) = (arena.flat_set(a), arena.flat_set(b)) else {
            return self.union_of_trees(a, b);
        };
        let (large_id, mut large, mut small) =
            if left.len() < right.len() { (b, right, left) } else { (a, left, right) };
        let mark = stack.len();
        if let [item] = *small {
            if arena.position(large, item).is_some() {
                return Some(large_id);
            }
            let (before, after) =
                large.split_at(large.partition_point(|known| arena.compare(*known, item).is_lt()));
            stack.extend_from_slice(before);
            large = &[];
            stack.push(item);
            small = after;
        }
        while let ([x, rest_large @ ..], [y, rest_small @ ..]) = (large, small) {
            let order = arena.compare(*x, *y);
            stack.push(if order == Ordering::Greater { *y } else { *x });
            large = if order.is_le() { rest_large } else { large };
            small = if order.is_ge() { rest_small } else { small };
        }
        stack.extend_from_slice(large);
        stack.extend_from_slice(small);
        Some(self.finish(Kind::Set, mark))
    }

    /// `a \cap b` if `is_kept`, else `a \ b`; `None` unless both are sets.
    pub(crate) fn select(&mut self, a: Id, b: Id, is_kept: bool) -> Option<Id> {
        let Self { arena, stack, .. } = self;
        let (Some(left), Some(right)) = (arena.flat_set(a), arena.flat_set(b)) else {
            return self.select_in_trees(a, b, is_kept);
        };
        let mark = stack.len();
        stack.extend(left.iter().filter(|item| arena.position(right, **item).is_some() == is_kept));
        Some(self.finish(Kind::Set, mark))
    }

    /// `UNION sets`; `None` unless it is a set of sets.
    pub(crate) fn flatten(&mut self, sets: Id) -> Option<Id> {
        let mark = self.stack.len();
        for set in self.arena.set(sets)? {
            self.stack.extend_from_slice(self.arena.set(*set)?);
        }
        Some(self.finish_set(mark))
    }
}
