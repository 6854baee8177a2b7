//! The nodes of a diagram: expressions over places, in which all bound variables have values. Equal terms are
//! stored once, so a batch evaluates a test once for all actions and invariants that have it.

use std::ops::{Index, Range};

use super::layout::Collection;
use super::{Map, Source};
use crate::heap::Id;
use crate::ir::{Binder, NodeId};
use crate::machine::{Eval, Machine};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct TermId(u32);

impl TermId {
    pub(super) const FALSE: Self = Self(0);
    pub(super) const TRUE: Self = Self(1);
    /// The value of a variable that is not assigned yet.
    pub(super) const UNSET: Self = Self(2);
    pub(super) const RETREAT: Self = Self(3);

    pub(super) fn bool(truth: bool) -> Self {
        Self(truth.into())
    }
}

/// A list of terms, as positions in [`Terms::items`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct List(u32, u32);

impl List {
    #[inline]
    pub(super) fn positions(self) -> Range<usize> {
        self.0 as usize..self.1 as usize
    }
}

/// A node of the graph with a term for each of its inputs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Instance {
    pub(super) node: NodeId,
    pub(super) inputs: List,
}

/// A place of the current or of the next state.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Part {
    pub(super) place: usize,
    pub(super) is_primed: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Term {
    Const(Id),
    /// Only the closures can go on from here.
    Retreat,
    Slot(Part),
    Facts(Part, Collection),
    /// Whether a step leaves a slot, or a place with facts, as it is.
    Unchanged(usize),
    Level {
        is_primed: bool,
    },
    /// The number from which the random choices in the current state are derived.
    Salt,
    /// A statement. It is true, and is recorded for each lane that reaches it.
    Effect(Instance),
    Apply(Operation, List),
    Not(TermId),
    /// A disjunction if the decisive value is true, and otherwise a conjunction.
    Junction(bool, List),
    If(TermId, TermId, TermId),
    /// The item at the position that a key has in a domain.
    Select(TermId, Id, List),
    /// A term that has a value only if the listed ones have.
    After(List, TermId),
    /// The domain of a function that is evaluated by entries.
    Keys(TermId),
    /// The entries of a sequence with a number added to their keys, as far as those stay positive.
    Shift(TermId, TermId),
    /// Those of its entries whose keys are at most a number.
    Prefix(TermId, TermId),
    /// A collection, changed by the entries of another.
    Edit(Edit, Collection, TermId, TermId),
    Contains {
        set: TermId,
        item: TermId,
        is_strict: bool,
    },
    Lookup {
        function: TermId,
        key: TermId,
    },
    /// The sum of the values of a bag, or the size of a set.
    Cardinality(Collection, TermId),
    /// Whether a set is `1..n`.
    IsIndexSet(TermId),
    Subset(TermId, TermId),
    /// Equality of collections. If strict, it fails where they are not comparable.
    SameEntries {
        kind: Collection,
        sides: [TermId; 2],
        is_strict: bool,
    },
    /// A binder over a domain. Its body is specialized for each value that occurs.
    Bind(Binder, TermId, Instance),
    Enabled(Instance),
    /// An expression that is specialized when it is first reached.
    Deferred(Instance),
    /// A term, or the closure of its expression if that is faster.
    Either(TermId, Instance),
}

/// A function of the values of some terms.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Operation {
    /// The closure of a node, on the values of its inputs.
    Closure(NodeId),
    /// The same for a `TLCGet`, whose value is the same only within a batch.
    Reading(NodeId),
    /// The function with this domain.
    Function(Id),
    /// `a :> b`.
    Pair,
    /// `a + 1`, for a length.
    Successor,
    /// From the length of a sequence and the bounds of a `SubSeq`, the shift of its keys. It fails as that does.
    Offset,
    IsSequence,
    /// `b \in DOMAIN a`.
    HasKey,
    /// If strict, it fails on values that are not comparable.
    Equal {
        is_strict: bool,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Edit {
    /// Adds the entries with new keys.
    Add,
    /// Adds all entries, in the place of those with the same keys.
    Override,
    Remove,
    Retain,
}

/// The parts of a state on which a term depends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Support {
    Nothing,
    Slot(TermId),
    More,
}

impl Support {
    pub(super) fn and(self, other: Self) -> Self {
        match (self, other) {
            (Self::Nothing, it) | (it, Self::Nothing) => it,
            _ if self == other => self,
            _ => Self::More,
        }
    }
}

/// A term with its attributes and what has been learned about it.
pub(super) struct TermInfo {
    pub(super) term: Term,
    pub(super) support: Support,
    /// Whether it has a value in every state.
    pub(super) is_total: bool,
    /// Whether it has a statement. It is then evaluated each time, and only for its truth.
    pub(super) has_effect: bool,
    /// Present if it derives from a place with facts, so that it has too many values to tell them apart.
    pub(super) collection: Option<Collection>,
    /// For each kind of question, where a batch has put its answer.
    pub(super) answers: [u32; 5],
    /// If it depends on one slot: its value for each code, or [`Id::UNSET`].
    pub(super) table: Vec<Id>,
    /// The body of a binder for each value, or the result of a deferred term for [`Id::UNSET`].
    pub(super) branches: Option<Box<Map<Id, TermId>>>,
}

pub(super) struct Terms {
    infos: Vec<TermInfo>,
    ids: Map<Term, TermId>,
    pub(super) items: Vec<TermId>,
    lists: Map<Box<[TermId]>, List>,
    /// The results for the nodes that have several uses.
    pub(super) specialized: Map<Instance, TermId>,
    /// The memory of the tables and branches.
    pub(super) n_learned_bytes: usize,
}

impl Index<TermId> for Terms {
    type Output = TermInfo;

    #[inline]
    fn index(&self, id: TermId) -> &TermInfo {
        &self.infos[id.0 as usize]
    }
}

impl std::ops::IndexMut<TermId> for Terms {
    #[inline]
    fn index_mut(&mut self, id: TermId) -> &mut TermInfo {
        &mut self.infos[id.0 as usize]
    }
}

impl Index<List> for Terms {
    type Output = [TermId];

    #[inline]
    fn index(&self, list: List) -> &[TermId] {
        &self.items[list.positions()]
    }
}

impl Terms {
    pub(super) fn new() -> Self {
        let (infos, ids, items, lists, specialized) = Default::default();
        let mut terms = Self { infos, ids, items, lists, specialized, n_learned_bytes: 0 };
        for term in [Term::Const(Id::FALSE), Term::Const(Id::TRUE), Term::Const(Id::UNSET), Term::Retreat] {
            terms.add(term);
        }
        terms
    }

    pub(super) fn n_bytes(&self) -> usize {
        let n_keys = self.ids.len() + self.lists.len() + self.specialized.len();
        size_of_val(&self.infos[..]) + 48 * n_keys + 8 * self.items.len() + self.n_learned_bytes
    }

    #[inline]
    pub(super) fn constant(&self, id: TermId) -> Option<Id> {
        if let Term::Const(value) = self[id].term { Some(value) } else { None }
    }

    pub(super) fn without_requirements(&self, id: TermId) -> TermId {
        if let Term::After(_, inner) = self[id].term { inner } else { id }
    }

    pub(super) fn list(&mut self, items: &[TermId]) -> List {
        if let Some(known) = self.lists.get(items) {
            return *known;
        }
        let list = List(self.items.len() as u32, (self.items.len() + items.len()) as u32);
        self.items.extend_from_slice(items);
        self.lists.insert(items.into(), list);
        list
    }

    pub(super) fn support(&self, terms: &[TermId]) -> Support {
        terms.iter().fold(Support::Nothing, |all, it| all.and(self[*it].support))
    }

    pub(super) fn add(&mut self, term: Term) -> TermId {
        let new = TermId(self.infos.len() as u32);
        let id = *self.ids.entry(term).or_insert(new);
        if id != new {
            return id;
        }

        let support = match term {
            Term::Const(_) | Term::Retreat => Support::Nothing,
            Term::Slot(_) => Support::Slot(id),
            Term::Apply(Operation::Reading(_), _) => Support::More,
            Term::Apply(_, list) | Term::Junction(_, list) => self.support(&self[list]),
            Term::Not(it) | Term::Cardinality(_, it) | Term::Either(it, _) => self[it].support,
            Term::If(condition, then, otherwise) => self.support(&[condition, then, otherwise]),
            Term::Select(it, _, list) | Term::After(list, it) => {
                self.support(&self[list]).and(self[it].support)
            }
            _ => Support::More,
        };
        let is_total = match term {
            Term::Const(_) | Term::Slot(_) | Term::Facts(..) | Term::Unchanged(_) | Term::Level { .. } => {
                true
            }
            Term::Keys(it) => self[it].is_total,
            Term::Apply(
                Operation::Function(_) | Operation::Pair | Operation::Equal { is_strict: false },
                list,
            ) => self[list].iter().all(|it| self[*it].is_total),
            _ => false,
        };

        let has_effect = match term {
            Term::Effect(_) => true,
            Term::Not(it) | Term::After(_, it) => self[it].has_effect,
            Term::If(_, then, otherwise) => self[then].has_effect || self[otherwise].has_effect,
            Term::Junction(_, list) => self[list].iter().any(|it| self[*it].has_effect),
            _ => false,
        };

        let (collection, table) = (self.collection(term), Vec::new());
        self.infos.push(TermInfo {
            term,
            support,
            is_total,
            has_effect,
            collection,
            answers: [0; 5],
            table,
            branches: None,
        });
        id
    }

    fn collection(&self, term: Term) -> Option<Collection> {
        let common = |terms: &[TermId]| {
            let kind = terms.iter().find_map(|it| self[*it].collection)?;
            let is_empty_set =
                |it: TermId| kind == Collection::Set && self.constant(it) == Some(Id::EMPTY_SET);
            let fits = |it: &TermId| {
                self[*it].collection == Some(kind) || is_empty_set(*it) || *it == TermId::RETREAT
            };
            terms.iter().all(fits).then_some(kind)
        };
        match term {
            Term::Facts(_, kind) | Term::Edit(_, kind, ..) => Some(kind),
            Term::Keys(_) => Some(Collection::Set),
            Term::Shift(..) | Term::Prefix(..) => Some(Collection::Function),
            Term::Bind(_, domain, _) => self[domain].collection.and(term.entry_kind()),
            Term::After(_, it) => self[it].collection,
            Term::If(_, then, otherwise) => common(&[then, otherwise]),
            Term::Select(_, _, items) => common(&self[items]),
            _ => None,
        }
    }
}

impl Term {
    /// Whether it is evaluated to the lanes in which it is true.
    pub(super) fn is_test(self) -> bool {
        matches!(
            self,
            Self::Unchanged(_)
                | Self::Not(_)
                | Self::Junction(..)
                | Self::Contains { .. }
                | Self::Subset(..)
                | Self::IsIndexSet(_)
                | Self::SameEntries { .. }
                | Self::Enabled(_)
                | Self::Bind(Binder::Forall | Binder::ForallValues | Binder::Exists, ..)
        )
    }

    /// Its kind, if it is evaluated to its entries.
    pub(super) fn entry_kind(self) -> Option<Collection> {
        match self {
            Self::Facts(_, kind) | Self::Edit(_, kind, ..) => Some(kind),
            Self::Keys(_) | Self::Bind(Binder::Filter | Binder::Map, ..) => Some(Collection::Set),
            Self::Shift(..) | Self::Prefix(..) | Self::Bind(Binder::Function | Binder::Select, ..) => {
                Some(Collection::Function)
            }
            _ => None,
        }
    }

    /// Whether it stands for one of some other terms, its *arms*, in each lane.
    pub(super) fn has_arms(self) -> bool {
        matches!(self, Self::If(..) | Self::Select(..) | Self::After(..) | Self::Deferred(_))
    }
}

impl Operation {
    /// Applies it to the values of its operands.
    #[inline]
    pub(super) fn apply(self, source: &Source, m: &mut Machine<'_>, values: &[Id]) -> Eval<Id> {
        match self {
            Self::Closure(node) | Self::Reading(node) => {
                for (register, value) in source.graph[node].inputs.iter().zip(values) {
                    m.registers[*register] = *value;
                }
                source.any_closure(node).expect("only compiled nodes are applied").value(m)
            }
            Self::Function(domain) => Ok(m.heap.function_on(domain, values.iter().copied())),
            Self::Successor => Ok(Id(values[0].0 + 1)),
            Self::Offset => match (m.int(values[0])?, m.int(values[1])?, m.int(values[2])?) {
                (length, first, last) if first > last => Ok(m.heap.int(-length)),
                (length, first, last) if first >= 1 && last <= length => Ok(m.heap.int(1 - first)),
                _ => Err(m.expected("a position in the sequence", values[1])),
            },
            Self::IsSequence => Ok(Id::bool(m.heap.arena.is_sequence(values[0]))),
            Self::Pair => Ok(Collection::Function.build(&mut m.heap, &[(values[0], values[1])])),
            Self::HasKey if !Collection::Function.has(&m.heap, values[0]) => {
                Err(m.expected("a function", values[0]))
            }
            Self::HasKey => Ok(Id::bool(m.heap.arena.lookup(values[0], values[1]).is_some())),
            Self::Equal { is_strict: true } => m.equal(values[0], values[1]).map(Id::bool),
            Self::Equal { is_strict: false } => Ok(Id::bool(values[0] == values[1])),
        }
    }
}
