//! Symbolic values: guarded unions of concrete values. A *guard* is the literal under which a case applies. A
//! *shape* of a record sort is one of the sets of fields that its records may have.
//!
//! Invariants: values are interned, so structurally equal values have equal ids. The guards of the cases of a
//! scalar, and of the shapes of a record, are mutually exclusive. A guarded part (a field of a shape, an
//! element of a set, the value at a key) is meaningful only when its guard holds.
#![allow(clippy::wildcard_enum_match_arm, reason = "an operation is about few kinds of value")]

use eval::hash::FastHash;
use indexmap::IndexSet;
use lang::sort::{RecordId, SortId};

use crate::circuit::{Lit, Truth};

/// A symbolic value, by its position in [`Values`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct V(u32);

/// A concrete non-Boolean scalar.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Atom {
    /// An integer.
    Int(i64),
    /// A string, by its index in the builder's string table.
    Str(u32),
    /// An element of an uninterpreted sort.
    Element(SortId, u32),
}

/// The structure of a symbolic value.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Node {
    /// A value that TLA+ leaves unspecified.
    Undefined,
    /// A truth value.
    Truth(Truth),
    /// Guarded atoms, ascending. If the flag is set, one of the guards holds.
    Scalar(Box<[(Atom, Lit)]>, bool),
    /// A tuple.
    Tuple(Box<[V]>),
    /// A record: the guards of its shapes, whether one of them holds, and its field values, indexed like the
    /// sort's fields.
    Record(RecordId, Box<[(usize, Lit)]>, bool, Box<[Option<V>]>),
    /// A function, as entries of key, domain membership and value. Equal keys that are present have equal
    /// values.
    Function(Box<[(V, Truth, V)]>),
    /// An explicit set: elements with their presence conditions. Duplicates are allowed, except among
    /// scalars, which are constants in ascending order.
    Listed(Box<[(V, Truth)]>),
    /// `Nat`
    Naturals,
    /// `Int`
    Integers,
    /// `STRING`
    Strings,
    /// `SUBSET S`
    Powerset(V),
    /// `[S -> T]`
    Functions(V, V),
    /// `[a : S, b : T]`
    Records(RecordId, usize, Box<[V]>),
    /// `S \X T`
    Product(Box<[V]>),
    /// `Seq(S)`
    Sequences(V),
    /// `S \cup T`
    Join(V, V),
    /// `S \cap T` or, if the flag is set, `S \ T`.
    Within(V, V, bool),
    /// `{x \in S : p}`, with `p` by its position among the closures.
    Filter(V, usize),
    /// The set whose guard holds.
    Cases(Box<[(Lit, V)]>),
}

/// The table of interned values.
#[derive(Debug, Default)]
pub(crate) struct Values {
    nodes: IndexSet<Node, FastHash>,
}

impl Values {
    /// Interns a node and returns its id.
    pub(crate) fn intern(&mut self, node: Node) -> V {
        let (position, _) = self.nodes.insert_full(node);
        V(u32::try_from(position).unwrap_or(u32::MAX))
    }

    /// The node of a value.
    pub(crate) fn get(&self, value: V) -> &Node {
        &self.nodes[value.0 as usize]
    }

    /// The number of interned values.
    pub(crate) fn len(&self) -> usize {
        self.nodes.len()
    }

    /// The value's atom, if it is a constant scalar.
    pub(crate) fn constant(&self, value: V) -> Option<Atom> {
        match self.get(value) {
            Node::Scalar(cases, true) if cases.len() == 1 => Some(cases[0].0),
            _ => None,
        }
    }
}
