//! The flow graph of a module: places that hold values of some kinds, and the edges between them.
//!
//! A *place* is a node: an expression, variable, field or other holder of values. A *kind* is a sort
//! constructor (number, set, record, ...) whose arguments are places. A *family* groups the kinds that are
//! unified with each other, such as tuples and functions.
//!
//! Invariant: after [`Graph::propagate`], a place has at most one kind of each family, the target of a flow
//! has every kind of its source, and kinds of one family at the two ends of any edge are unified.

use std::collections::{BTreeMap, BTreeSet};

use indexmap::IndexMap;

use crate::ids::{IdVec, define_id};
use crate::resolved::Name;
use crate::source::Span;

define_id! {
    /// A holder of values: an expression, a variable, the elements of a set, a field.
    pub(super) struct Place;
}
define_id! {
    /// A node of the union-find structure over kinds.
    pub(super) struct KindId;
}

/// One way in which the values of a place are built.
#[derive(Clone, Debug)]
pub(super) enum Kind {
    Bool,
    Int,
    Str,
    /// Values without a known structure, such as model values.
    Atom,
    Set(Place),
    Function(Place, Place),
    Tuple(Vec<Place>),
    /// A tuple or a function, of which only some applications to numerals are known.
    Indexed(BTreeMap<i128, Place>),
    Record(Records),
}

/// The records of a kind. Fields of one name share a place, whatever the other fields of their record.
#[derive(Clone, Debug, Default)]
pub(super) struct Records {
    /// The fields that are written or read.
    pub(super) fields: IndexMap<String, (Name, Place)>,
    /// The sets of fields that are written.
    pub(super) shapes: BTreeSet<BTreeSet<String>>,
}

/// The classes of kinds that are unified where they meet.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Family {
    Bool,
    Int,
    Str,
    Atom,
    Set,
    Function,
    Record,
}

impl Kind {
    fn family(&self) -> Family {
        match self {
            Self::Bool => Family::Bool,
            Self::Int => Family::Int,
            Self::Str => Family::Str,
            Self::Atom => Family::Atom,
            Self::Set(_) => Family::Set,
            Self::Function(..) | Self::Tuple(_) | Self::Indexed(_) => Family::Function,
            Self::Record(_) => Family::Record,
        }
    }

    /// The places of the values that a value of this kind is built from.
    pub(super) fn parts(&self) -> Vec<Place> {
        match self {
            Self::Bool | Self::Int | Self::Str | Self::Atom => Vec::new(),
            Self::Set(element) => vec![*element],
            Self::Function(from, to) => vec![*from, *to],
            Self::Tuple(parts) => parts.clone(),
            Self::Indexed(parts) => parts.values().copied().collect(),
            Self::Record(records) => records.fields.values().map(|(_, place)| *place).collect(),
        }
    }
}

/// How the two ends of an edge are related.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Relation {
    /// The target holds the values of the source.
    Flow,
    /// An operation uses the source as a value of the target's only kind.
    Use,
    /// The source is an argument of a function whose domain is the target.
    Key,
}

/// A relation between two places.
#[derive(Clone, Copy, Debug)]
pub(super) struct Edge {
    pub(super) source: Place,
    pub(super) target: Place,
    pub(super) relation: Relation,
    /// The expression of the source.
    pub(super) span: Span,
}

#[derive(Clone, Debug)]
struct PlaceEntry {
    parent: Option<Place>,
    kinds: Vec<KindId>,
    /// The positions of the edges at this place.
    edges: Vec<usize>,
    origin: Span,
}

#[derive(Clone, Debug)]
struct KindEntry {
    parent: Option<KindId>,
    kind: Kind,
}

/// A step of propagation that is still to be made.
#[derive(Clone, Copy, Debug)]
enum Task {
    Places(Place, Place),
    Kinds(KindId, KindId),
    Edge(usize),
}

/// Places, kinds and edges, with the pending steps of propagation.
#[derive(Clone, Debug, Default)]
pub(super) struct Graph {
    places: IdVec<Place, PlaceEntry>,
    kinds: IdVec<KindId, KindEntry>,
    pub(super) edges: Vec<Edge>,
    tasks: Vec<Task>,
}

impl Graph {
    /// A new place without kinds.
    pub(super) fn place(&mut self, origin: Span) -> Place {
        self.places.push(PlaceEntry { parent: None, kinds: Vec::new(), edges: Vec::new(), origin })
    }

    /// A new place of one kind.
    pub(super) fn place_of(&mut self, kind: Kind, origin: Span) -> Place {
        let (place, kind) = (self.place(origin), self.new_kind(kind));
        self.places[place].kinds.push(kind);
        place
    }

    pub(super) fn new_kind(&mut self, kind: Kind) -> KindId {
        self.kinds.push(KindEntry { parent: None, kind })
    }

    pub(super) fn connect(&mut self, edge: Edge) {
        let position = self.edges.len();
        self.edges.push(edge);
        for end in [edge.source, edge.target] {
            let root = self.root(end);
            self.places[root].edges.push(position);
        }
        self.tasks.push(Task::Edge(position));
    }

    pub(super) fn root(&self, mut place: Place) -> Place {
        while let Some(parent) = self.places[place].parent {
            place = parent;
        }
        place
    }

    pub(super) fn kind_root(&self, mut kind: KindId) -> KindId {
        while let Some(parent) = self.kinds[kind].parent {
            kind = parent;
        }
        kind
    }

    pub(super) fn kind(&self, kind: KindId) -> &Kind {
        &self.kinds[self.kind_root(kind)].kind
    }

    pub(super) fn family(&self, kind: KindId) -> Family {
        self.kind(kind).family()
    }

    pub(super) fn kinds(&self, place: Place) -> &[KindId] {
        &self.places[self.root(place)].kinds
    }

    pub(super) fn is_unknown(&self, place: Place) -> bool {
        self.kinds(place).is_empty()
    }

    pub(super) fn origin(&self, place: Place) -> Span {
        self.places[self.root(place)].origin
    }

    /// The kind of a place that belongs to a family.
    pub(super) fn find(&self, place: Place, family: Family) -> Option<KindId> {
        self.kinds(place).iter().copied().find(|kind| self.family(*kind) == family)
    }

    /// The representative places.
    pub(super) fn roots(&self) -> Vec<Place> {
        self.places.ids().filter(|place| self.places[*place].parent.is_none()).collect()
    }

    /// The representative kinds.
    pub(super) fn kind_roots(&self) -> Vec<KindId> {
        self.kinds.ids().filter(|kind| self.kinds[*kind].parent.is_none()).collect()
    }

    /// Gives a place a kind.
    pub(super) fn add(&mut self, place: Place, kind: KindId) {
        let root = self.root(place);
        if let Some(known) = self.find(root, self.family(kind)) {
            self.tasks.push(Task::Kinds(known, kind));
        } else {
            self.places[root].kinds.push(kind);
            self.tasks.extend(self.places[root].edges.iter().copied().map(Task::Edge));
        }
    }

    pub(super) fn unify_places(&mut self, a: Place, b: Place) {
        self.tasks.push(Task::Places(a, b));
    }

    /// Unifies two kinds of one family, or records with functions on strings.
    pub(super) fn unify_kinds(&mut self, a: KindId, b: KindId) {
        self.tasks.push(Task::Kinds(a, b));
    }

    /// Restores the invariant after kinds of different families were unified.
    pub(super) fn regroup(&mut self) {
        self.propagate();
        for place in self.roots() {
            if self.places[place].kinds.len() > 1 {
                for kind in std::mem::take(&mut self.places[place].kinds) {
                    self.add(place, kind);
                }
            }
        }
        self.tasks.extend((0..self.edges.len()).map(Task::Edge));
    }

    /// Makes all pending steps.
    pub(super) fn propagate(&mut self) {
        while let Some(task) = self.tasks.pop() {
            match task {
                Task::Places(a, b) => self.merge_places(a, b),
                Task::Kinds(a, b) => self.merge_kinds(a, b),
                Task::Edge(position) => self.follow(self.edges[position]),
            }
        }
    }

    fn follow(&mut self, edge: Edge) {
        for kind in self.kinds(edge.source).to_vec() {
            if edge.relation == Relation::Flow {
                self.add(edge.target, kind);
            } else if let Some(used) = self.find(edge.target, self.family(kind)) {
                self.unify_kinds(kind, used);
            }
        }
    }

    fn merge_places(&mut self, a: Place, b: Place) {
        let (a, b) = (self.root(a), self.root(b));
        if a == b {
            return;
        }
        let is_first_larger = self.places[a].edges.len() >= self.places[b].edges.len();
        let (kept, gone) = if is_first_larger { (a, b) } else { (b, a) };
        for kind in std::mem::take(&mut self.places[gone].kinds) {
            self.add(kept, kind);
        }
        let edges = std::mem::take(&mut self.places[gone].edges);
        self.tasks.extend(edges.iter().copied().map(Task::Edge));
        self.places[kept].edges.extend(edges);
        self.places[gone].parent = Some(kept);
    }

    fn merge_kinds(&mut self, a: KindId, b: KindId) {
        let (a, b) = (self.kind_root(a), self.kind_root(b));
        if a == b {
            return;
        }
        let (old, young) = (a.min(b), a.max(b));
        let [first, second] = [old, young].map(|id| std::mem::replace(&mut self.kinds[id].kind, Kind::Atom));
        self.kinds[young].parent = Some(old);
        self.kinds[old].kind = self.join(first, second);
    }

    /// The kind that has the values of two others.
    fn join(&mut self, first: Kind, second: Kind) -> Kind {
        let is_within = |index: &i128, parts: &[Place]| {
            usize::try_from(*index).is_ok_and(|index| (1..=parts.len()).contains(&index))
        };
        match (first, second) {
            (scalar @ (Kind::Bool | Kind::Int | Kind::Str | Kind::Atom), _) => scalar,
            (Kind::Set(a), Kind::Set(b)) => {
                self.unify_places(a, b);
                Kind::Set(a)
            }
            (Kind::Function(from, to), Kind::Function(other_from, other_to)) => {
                self.unify_places(from, other_from);
                self.unify_places(to, other_to);
                Kind::Function(from, to)
            }
            (Kind::Tuple(parts), Kind::Tuple(others)) if parts.len() == others.len() => {
                parts.iter().zip(others).for_each(|(part, other)| self.unify_places(*part, other));
                Kind::Tuple(parts)
            }
            (Kind::Tuple(parts), Kind::Indexed(read)) | (Kind::Indexed(read), Kind::Tuple(parts))
                if read.keys().all(|index| is_within(index, &parts)) =>
            {
                for (index, part) in (1..).zip(&parts) {
                    read.get(&index).into_iter().for_each(|other| self.unify_places(*part, *other));
                }
                Kind::Tuple(parts)
            }
            (Kind::Indexed(mut parts), Kind::Indexed(others)) => {
                for (index, other) in others {
                    let part = *parts.entry(index).or_insert(other);
                    self.unify_places(part, other);
                }
                Kind::Indexed(parts)
            }
            (Kind::Record(mut records), Kind::Record(others)) => {
                for (text, (name, other)) in others.fields {
                    let field = records.fields.entry(text).or_insert((name, other)).1;
                    self.unify_places(field, other);
                }
                records.shapes.extend(others.shapes);
                Kind::Record(records)
            }
            // Tuples of different lengths, tuples mixed with sequences, and records mixed with functions.
            (first, second) => {
                let (first, second) = (self.as_function(&first), self.as_function(&second));
                self.join(first, second)
            }
        }
    }

    /// A tuple as a function on numbers, or a record as a function on strings.
    pub(super) fn as_function(&mut self, kind: &Kind) -> Kind {
        if let Kind::Function(..) = kind {
            return kind.clone();
        }
        let parts = kind.parts();
        let to = *parts.first().expect("a tuple has a component, and a record a field");
        for part in parts {
            self.unify_places(to, part);
        }
        let key = if kind.family() == Family::Record { Kind::Str } else { Kind::Int };
        Kind::Function(self.place_of(key, self.origin(to)), to)
    }
}
