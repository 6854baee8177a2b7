//! Divides the variables into *places*, by the values that they have in sampled states.
//!
//! A function with a fixed domain is split into a place for each key. A large set, or a function whose domain
//! changes, has a bit for each *fact*: an element, or a key with its value. Any other place is a *slot*,
//! whose values are numbered. A layout affects only the speed of a search. If a value does not fit, the
//! search makes another.

use std::collections::BTreeSet;
use std::ops::Range;
use std::rc::Rc;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use super::Set;
use crate::heap::{Class, Heap, Id, mix, mix_pair};

/// A function with more keys is not split.
pub(super) const MAX_KEYS: usize = 256;
const MAX_PLACES: usize = 4096;
/// A set over at most this many numbers, strings or model values is a slot.
const MAX_SLOT_ELEMENTS: usize = 5;
/// A sequence is a slot unless it has more sampled values than this, and than facts.
const MAX_SLOT_SEQUENCES: usize = 48;

/// The places of a model, which all threads share.
pub(crate) struct Layout {
    /// The variables come first.
    pub(super) places: Arc<[Place]>,
    dictionary: Mutex<Dictionary>,
}

pub(super) struct Place {
    pub(super) shape: Shape,
    pub(super) variable: usize,
    /// The split place above it, and the position of its key.
    pub(super) parent: Option<(usize, usize)>,
    /// Reported if a value does not have the shape.
    pub(super) misfit: Misfit,
}

pub(super) enum Shape {
    /// The domain, in the heap of the dictionary, and the places of the values.
    Split(Id, Range<usize>),
    Slot {
        n_bits: u32,
    },
    Facts(Collection),
}

/// A value that consists of entries.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Collection {
    /// The keys are the elements, and the values are `TRUE`.
    Set,
    Function,
}

/// A hash of a shape together with the places that get it for the same reason, such as all `inbox[p]`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Misfit(u64);

/// The values of slots and the facts, in the order in which any thread met them. That order decides their
/// bits.
pub(super) struct Dictionary {
    pub(super) heap: Heap,
    /// A place, a key and a value. The value of a slot counts as a key.
    pub(super) entries: Set<(usize, Id, Id)>,
}

/// The values that some places have had, and a hash that identifies those places.
#[derive(Clone)]
struct Samples {
    values: Rc<Set<Id>>,
    family: u64,
    n_keys: usize,
}

impl Layout {
    /// The layout for some states, without the shapes that have not fitted before. Only the paths that the
    /// fingerprints follow can be places.
    pub(crate) fn new(heap: &mut Heap, states: &[Id], depths: &[usize], misfits: &BTreeSet<Misfit>) -> Self {
        let n = depths.len();
        let mut dictionary = Dictionary { heap: Heap::new(heap.symbols.clone()), entries: Set::default() };
        let of_variable = |variable: usize| {
            let values: Set<Id> = states.iter().skip(variable).step_by(n).copied().collect();
            (variable, None, Samples { values: values.into(), family: mix(variable as u64 + 1), n_keys: 0 })
        };
        let (mut wanted, mut places): (Vec<_>, Vec<Place>) = ((0..n).map(of_variable).collect(), Vec::new());

        while let Some((variable, parent, samples)) = wanted.get(places.len()).cloned() {
            let [as_split, as_facts] = [0, 1].map(|it| Misfit(samples.family ^ it));
            let is_allowed = |shape| samples.n_keys < depths[variable] && !misfits.contains(&shape);

            let domain =
                samples.common_domain(heap).filter(|_| is_allowed(as_split) && wanted.len() < MAX_PLACES);
            let (shape, misfit) = if let Some(mut domain) = domain {
                let first = wanted.len();
                let children = samples.by_key(heap, domain).into_iter().enumerate();
                wanted.extend(children.map(|(key, it)| (variable, Some((places.len(), key)), it)));
                dictionary.heap.adopt(&heap.arena, [&mut domain]);
                (Shape::Split(domain, first..wanted.len()), as_split)
            } else if let Some(collection) = samples.collection(heap).filter(|_| is_allowed(as_facts)) {
                (Shape::Facts(collection), as_facts)
            } else {
                (Shape::Slot { n_bits: samples.n_bits(heap) }, as_facts)
            };
            places.push(Place { shape, variable, parent, misfit });
        }
        Self { places: places.into(), dictionary: Mutex::new(dictionary) }
    }

    pub(super) fn dictionary(&self) -> MutexGuard<'_, Dictionary> {
        self.dictionary.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(crate) fn n_entries(&self) -> usize {
        self.dictionary().entries.len()
    }

    /// The memory of the dictionary, whose vectors double.
    pub(crate) fn n_bytes(&self) -> usize {
        let dictionary = self.dictionary();
        2 * (dictionary.heap.n_bytes() + 32 * dictionary.entries.len())
    }
}

impl Samples {
    fn common_domain(&self, heap: &mut Heap) -> Option<Id> {
        let domain = heap.domain(*self.values.first()?)?;
        let is_common = self.values.iter().all(|it| heap.arena.has_domain(*it, domain));
        (is_common && (1..=MAX_KEYS).contains(&heap.arena.size(domain))).then_some(domain)
    }

    /// The samples for each key of the common domain. Keys are treated alike unless they are fields.
    fn by_key(&self, heap: &Heap, domain: Id) -> Vec<Self> {
        let (arena, n_keys) = (&heap.arena, self.n_keys + 1);
        let (keys, rows) =
            (arena.set(domain).unwrap_or_default(), self.values.iter().map(|it| arena.item_positions(*it)));
        let column = |key: usize| rows.clone().map(|it| arena.word(it.start + key)).collect::<Set<Id>>();
        let columns: Vec<Set<Id>> = (0..keys.len()).map(column).collect();

        let is_like_first = |column: &Set<Id>| !column.is_disjoint(&columns[0]);
        if arena.class(keys[0]) == Class::ModelValue || columns.iter().all(is_like_first) {
            let values: Set<Id> = columns.into_iter().flatten().collect();
            return vec![Self { values: values.into(), family: mix(self.family), n_keys }; keys.len()];
        }
        let of_key = |(key, values): (u64, Set<Id>)| Self {
            values: values.into(),
            family: mix_pair(self.family, key),
            n_keys,
        };
        (1..).zip(columns).map(of_key).collect()
    }

    fn collection(&self, heap: &mut Heap) -> Option<Collection> {
        let sets: Option<Vec<&[Id]>> = self.values.iter().map(|it| heap.arena.set(*it)).collect();
        if let Some(sets) = sets {
            let elements: Set<Id> = sets.into_iter().flatten().copied().collect();
            let is_small = (1..=MAX_SLOT_ELEMENTS).contains(&elements.len())
                && !elements.iter().any(|it| it.is_in_arena());
            return (!is_small).then_some(Collection::Set);
        }

        let domains: Set<Id> = self.values.iter().map(|it| heap.domain(*it)).collect::<Option<_>>()?;
        let arena = &heap.arena;
        let is_record = |domain: Id| {
            arena.set(domain).unwrap_or_default().iter().all(|it| arena.class(*it) == Class::String)
        };
        let is_map = domains.iter().any(|it| !arena.is_index_set(*it) && !is_record(*it));

        let entries: Set<(Id, Id)> = self.values.iter().flat_map(|it| arena.pairs(*it)).collect();
        (is_map || self.values.len() > MAX_SLOT_SEQUENCES.max(entries.len())).then_some(Collection::Function)
    }

    /// The first width of a slot. Values with parts are likely to multiply.
    fn n_bits(&self, heap: &Heap) -> u32 {
        let needed = self.values.len().next_power_of_two().ilog2();
        if self.values.iter().all(|it| heap.arena.class(*it) == Class::Bool) {
            1
        } else if self.values.len() > 8 && self.values.iter().any(|it| it.is_in_arena()) {
            needed + 4
        } else {
            needed + 1
        }
    }
}
