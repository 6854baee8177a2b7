//! Symmetry breaking within a state: of the states that differ only by renaming elements or reordering the
//! symbolic elements (slots) of a set, one is enough.
//!
//! Invariant: every state has a symmetric one that satisfies the constraints added here, because the slots of
//! a set and the elements of an uninterpreted sort can be permuted freely.

use lang::sort::Sort;

use crate::builder::Builder;
use crate::circuit::{Lit, Truth};
use crate::value::{Node, V};

/// The maximum number of slots that are ordered.
const MAX_ORDERED: usize = 4;

impl Builder<'_> {
    /// Constrains the slots of one set to ascend. `items` are the slots with the literals under which they
    /// are in use; the slots in use form a prefix.
    ///
    /// This speeds up an exhaustive search with few slots, but makes a counterexample with many slots harder
    /// to find.
    pub(crate) fn order_slots(&mut self, items: &[(V, Lit)]) {
        if items.len() > MAX_ORDERED {
            return;
        }
        let keys: Vec<Vec<Vec<Lit>>> = items.iter().map(|(item, _)| self.key_of(*item)).collect();
        for (position, (_, present)) in items.iter().enumerate().skip(1) {
            let (before, after) = (&keys[position - 1], &keys[position]);
            let ascending = self.at_most(before, after);
            self.circuit.clauses.push(vec![!*present, ascending]);
        }
    }

    /// The sort key of a value: its leading scalars, each as the one-hot literals of its cases.
    fn key_of(&self, value: V) -> Vec<Vec<Lit>> {
        match self.node(value) {
            Node::Record(_, shapes, _, fields) => {
                let mut key = vec![shapes.iter().map(|(_, guard)| *guard).collect()];
                for field in fields.iter().flatten() {
                    if let Node::Scalar(cases, _) = self.node(*field) {
                        key.push(cases.iter().map(|(_, guard)| *guard).collect());
                    }
                }
                key
            }
            Node::Tuple(items) => items.iter().flat_map(|item| self.key_of(*item)).collect(),
            Node::Scalar(cases, _) => vec![cases.iter().map(|(_, guard)| *guard).collect()],
            Node::Listed(items) => items.iter().map(|(_, present)| vec![present.no, present.yes]).collect(),
            Node::Undefined
            | Node::Truth(_)
            | Node::Function(_)
            | Node::Naturals
            | Node::Integers
            | Node::Strings
            | Node::Powerset(_)
            | Node::Functions(..)
            | Node::Records(..)
            | Node::Product(_)
            | Node::Sequences(_)
            | Node::Join(..)
            | Node::Within(..)
            | Node::Filter(..)
            | Node::Cases(_) => Vec::new(),
        }
    }

    /// Holds if `before` is lexicographically at most `after`. Parts with different numbers of cases are not
    /// compared.
    fn at_most(&mut self, before: &[Vec<Lit>], after: &[Vec<Lit>]) -> Lit {
        let ([left, before @ ..], [right, after @ ..]) = (before, after) else { return Lit::TRUE };
        if left.len() != right.len() {
            return Lit::TRUE;
        }
        let mut less = Vec::new();
        let mut same = Vec::new();
        for (position, guard) in left.iter().enumerate() {
            let above = self.circuit.or(right[position + 1..].iter().copied());
            less.push(self.circuit.both(*guard, above));
            same.push(self.circuit.both(*guard, right[position]));
        }
        let same = self.circuit.or(same);
        let rest = self.at_most(before, after);
        less.push(self.circuit.both(same, rest));
        self.circuit.or(less)
    }

    /// Constrains the first constant that is a set over an uninterpreted sort to contain a prefix of that
    /// sort's elements.
    pub(crate) fn order_elements(&mut self, sort: &Sort, value: V) {
        let Sort::Set(of) = sort else { return };
        let Sort::Uninterpreted(id) = **of else { return };
        let Node::Listed(items) = self.node(value) else { return };
        let present: Vec<Truth> = items.iter().map(|(_, present)| *present).collect();
        let is_whole = present.len() == self.n_elements(id) as usize && present.iter().all(|t| t.is_total());
        if !is_whole || !self.ordered.insert(id) {
            return;
        }
        for pair in present.windows(2) {
            self.circuit.clauses.push(vec![!pair[1].yes, pair[0].yes]);
        }
    }
}
