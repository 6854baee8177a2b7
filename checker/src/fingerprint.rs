//! The fingerprint of a state under the model's symmetry and view: a 64-bit hash that is never 0.
//!
//! A search that may learn uses *additive* fingerprints, which come from the sums of [`PathHasher`]. They do
//! not depend on how a state is stored, so the closures and the learned diagrams fill one table. Any other
//! search, unless it sorts the model values of its symmetry, combines the fingerprints that the heap has for the variables.

use std::sync::Arc;

use crate::compile::Operand;
use crate::heap::{GOLDEN, Heap, Id, PathHasher, Sorter, Symmetry, hash_step, mix};
use crate::machine::{Eval, Machine};
use crate::model::Model;

/// The number of slots in [`Fingerprinter::views`].
const N_VIEWS: usize = 1 << 18;
/// The cache of sums has this many rows, unless they would take more than this many words.
const MAX_CACHED_ROWS: usize = 1 << 13;
const MAX_CACHED_WORDS: usize = 1 << 18;

/// Computes fingerprints for one thread.
#[derive(Default)]
pub(crate) struct Fingerprinter {
    pub(crate) symmetry: Option<Arc<Symmetry>>,
    pub(crate) sums: Option<Sums>,
    scratch: Vec<u64>,
    sorter: Sorter,
    /// Under both a symmetry and a view: recent orbits, each with the fingerprint of the view of its least
    /// state.
    views: Vec<(u64, u64)>,
}

/// Computes the sums of states from those of a similar one, the *base*.
///
/// The variables of the view have one sum for each map of the symmetry. TLC applies a view to the least state of an
/// orbit, and the other variables before the last one of the view affect which that is. So under a symmetry
/// they have sums too.
pub(crate) struct Sums {
    pub(crate) hasher: PathHasher,
    /// For each variable, the first of the sums to which it adds.
    pub(crate) offsets: Vec<Option<usize>>,
    base: Vec<Id>,
    /// The share of each variable of the base, and their total.
    shares: Vec<u64>,
    total: Vec<u64>,
    /// A direct-mapped cache. A row is a variable with a value, and then its share.
    cache: Vec<u64>,
    last_row: usize,
}

impl Fingerprinter {
    /// It is additive if it has [`PathHasher::depths`], which may not be set yet.
    pub(crate) fn new(model: &Model, symmetry: Option<Arc<Symmetry>>, depths: Option<Vec<usize>>) -> Self {
        let needs_sums = symmetry.as_ref().is_some_and(|it| it.members.is_some());
        let hasher = depths.or(needs_sums.then(Vec::new)).map(|it| PathHasher::new(symmetry.clone(), it));
        let sums =
            hasher.map(|it| Sums::new(&model.source.viewed_variables(), model.source.graph.n_variables, it));
        Self { symmetry, sums, ..Self::default() }
    }

    /// One for rows of states that need no fingerprints.
    pub(crate) fn without_sums(model: &Model) -> Self {
        let sums = Sums::new(&[], model.source.graph.n_variables, PathHasher::new(None, Vec::new()));
        Self { sums: Some(sums), ..Self::default() }
    }

    /// One for [`Self::of_orbit`].
    pub(crate) fn without_view(n_variables: usize, symmetry: Arc<Symmetry>) -> Self {
        let hasher = symmetry.members.is_some().then(|| PathHasher::new(Some(symmetry.clone()), Vec::new()));
        let sums = hasher.map(|it| Sums::new(&Vec::from_iter(0..n_variables), n_variables, it));
        Self { symmetry: Some(symmetry), sums, ..Self::default() }
    }

    /// The fingerprint that all states of an orbit have, and no others.
    pub(crate) fn of_orbit(&mut self, heap: &mut Heap, state: &[Id]) -> u64 {
        self.additive(heap, state).unwrap_or_else(|| match &self.symmetry {
            Some(symmetry) => heap.orbit_fingerprint(state, symmetry, &mut self.scratch),
            None => heap.state_fingerprint(state),
        })
    }

    pub(crate) fn depths(&self) -> Option<Vec<usize>> {
        self.sums.as_ref().map(|it| it.hasher.depths.clone())
    }

    /// Prepares for states that are like this one. Returns its fingerprint, if that is known without more
    /// work.
    #[inline]
    pub(crate) fn rebase(&mut self, heap: &mut Heap, state: &[Id]) -> Option<u64> {
        let sums = self.sums.as_mut()?;
        of_sums(sums.rebase(heap, state), self.symmetry.as_deref(), &mut self.sorter)
    }

    /// The fingerprint of a state with these sums, unless the state itself is needed.
    #[inline]
    pub(crate) fn of_sums(&mut self, sums: &[u64]) -> Option<u64> {
        of_sums(sums, self.symmetry.as_deref(), &mut self.sorter)
    }

    /// The fingerprint of the state whose sums have just not sufficed, if the model values are sorted.
    pub(crate) fn of_links(&mut self, heap: &Heap, state: &[Id]) -> Option<u64> {
        let members = self.symmetry.as_ref()?.members.as_ref()?;
        let sums = self.sums.as_ref()?;
        let viewed = (0..state.len()).filter(|variable| sums.offsets[*variable].is_some());
        Some(self.sorter.of_state(members, heap, viewed.map(|it| (it, state[it], sums.hasher.depths[it]))))
    }

    /// Forgets all ids, for a garbage collection.
    pub(crate) fn clear(&mut self) {
        if let Some(Sums { base, shares, total, cache, .. }) = &mut self.sums {
            base.fill(Id::UNSET);
            for words in [shares, total, cache] {
                words.fill(0);
            }
        }
    }

    /// The fingerprint of a state that is one level below the machine's. Only a view can fail.
    #[inline]
    pub(crate) fn of(&mut self, model: &Model, m: &mut Machine<'_>, state: &[Id]) -> Eval<u64> {
        if let Some(fingerprint) = self.additive(&mut m.heap, state) {
            return Ok(fingerprint);
        }
        match (&model.code.view, &self.symmetry) {
            (None, None) => Ok(m.heap.state_fingerprint(state)),
            (None, Some(symmetry)) => Ok(m.heap.orbit_fingerprint(state, symmetry, &mut self.scratch)),
            (Some(view), None) => view_fingerprint(m, view, state),
            (Some(view), Some(symmetry)) => {
                // Finding the least state costs far more than recognizing its orbit.
                let orbit = m.heap.orbit_fingerprint(state, symmetry, &mut self.scratch);
                let slot = orbit as usize % N_VIEWS;
                self.views.resize(N_VIEWS, (0, 0));
                if self.views[slot].0 != orbit || model.source.is_view_volatile() {
                    let least = m.heap.least_of_orbit(state, symmetry);
                    let known = self.of_least_view(&mut m.heap, &least);
                    self.views[slot] = (orbit, known.map_or_else(|| view_fingerprint(m, view, &least), Ok)?);
                }
                Ok(self.views[slot].1)
            }
        }
    }

    #[inline]
    fn additive(&mut self, heap: &mut Heap, state: &[Id]) -> Option<u64> {
        let sums = self.sums.as_mut()?;
        sums.of(heap, state, &mut self.scratch);
        of_sums(&self.scratch, self.symmetry.as_deref(), &mut self.sorter)
            .or_else(|| self.of_links(heap, state))
    }

    /// The additive fingerprint of a view that is the least in its own orbit. Exactly those views are also
    /// found in the states whose sums decide their fingerprint.
    fn of_least_view(&mut self, heap: &mut Heap, state: &[Id]) -> Option<u64> {
        let offsets = &self.sums.as_ref().filter(|it| it.len() > 0)?.offsets;
        let view: Vec<Id> =
            state.iter().zip(offsets).map(|(id, at)| if *at == Some(0) { *id } else { Id::TRUE }).collect();

        if heap.least_of_orbit(&view, self.symmetry.as_ref()?) == view {
            self.additive(heap, &view)
        } else {
            None
        }
    }
}

/// The fingerprint of a state with these sums, unless its view has to be evaluated or its links have to be read.
#[inline]
fn of_sums(sums: &[u64], symmetry: Option<&Symmetry>, sorter: &mut Sorter) -> Option<u64> {
    let Some(symmetry) = symmetry else { return sums.first().map(|sum| mix(*sum).max(1)) };
    if let Some(members) = &symmetry.members {
        return sorter.of_sums(members, sums);
    }

    let (viewed, others) = sums.split_at_checked(symmetry.n_maps())?;
    others.iter().all(|it| *it == others[0]).then(|| mix(symmetry.combine(viewed)).max(1))
}

fn view_fingerprint(m: &mut Machine<'_>, view: &Operand, state: &[Id]) -> Eval<u64> {
    m.registers[..state.len()].copy_from_slice(state);
    m.effects.counters.level += 1;
    let value = view.value(m);
    m.effects.counters.level -= 1;
    Ok(m.heap.state_fingerprint(&[value?]))
}

impl Sums {
    /// The sums of some of `n` variables.
    fn new(viewed: &[usize], n: usize, hasher: PathHasher) -> Self {
        let n_maps = hasher.n_maps;
        let offset = |variable: usize| match viewed.iter().max() {
            _ if viewed.contains(&variable) => Some(0),
            Some(last) if variable < *last && n_maps > 1 => Some(n_maps),
            _ => None,
        };
        let offsets: Vec<Option<usize>> = (0..n).map(offset).collect();

        let n_rows = (MAX_CACHED_WORDS / n_maps).next_power_of_two().min(MAX_CACHED_ROWS);
        Self {
            total: vec![0; offsets.iter().flatten().max().map_or(0, |last| last + n_maps)],
            base: vec![Id::UNSET; n],
            shares: vec![0; n * n_maps],
            cache: vec![0; n_rows * (n_maps + 1)],
            last_row: n_rows - 1,
            hasher,
            offsets,
        }
    }

    /// The number of sums of a state.
    pub(crate) fn len(&self) -> usize {
        self.total.len()
    }

    /// Makes a state the base, and returns its sums.
    pub(crate) fn rebase(&mut self, heap: &mut Heap, state: &[Id]) -> &[u64] {
        self.hasher.measure(heap, state);
        let n_maps = self.hasher.n_maps;
        for (variable, value) in state.iter().enumerate() {
            if *value != self.base[variable]
                && let Some(offset) = self.offsets[variable]
            {
                let start = self.cached_share(heap, variable, *value);
                let shares = self.shares[variable * n_maps..][..n_maps].iter_mut().zip(&self.cache[start..]);
                for (sum, (old, new)) in self.total[offset..].iter_mut().zip(shares) {
                    (*sum, *old) = (sum.wrapping_sub(*old).wrapping_add(*new), *new);
                }
                self.base[variable] = *value;
            }
        }
        &self.total
    }

    #[inline]
    fn of(&mut self, heap: &mut Heap, state: &[Id], sums: &mut Vec<u64>) {
        self.hasher.measure(heap, state);
        let n_maps = self.hasher.n_maps;
        sums.resize(self.total.len(), 0);
        copy(sums, &self.total);
        for (variable, value) in state.iter().enumerate() {
            if *value != self.base[variable]
                && let Some(offset) = self.offsets[variable]
            {
                let start = self.cached_share(heap, variable, *value);
                exchange(
                    &mut sums[offset..][..n_maps],
                    &self.shares[variable * n_maps..],
                    &self.cache[start..],
                );
            }
        }
    }

    /// The position in the cache of the share of a variable with this value.
    #[inline]
    fn cached_share(&mut self, heap: &mut Heap, variable: usize, value: Id) -> usize {
        let n_maps = self.hasher.n_maps;
        let key = (variable as u64) << 32 | u64::from(value.0);
        let start =
            ((hash_step(GOLDEN + variable as u64, value) >> 40) as usize & self.last_row) * (n_maps + 1) + 1;
        if self.cache[start - 1] != key {
            self.cache[start - 1] = key;
            let share = &mut self.cache[start..][..n_maps];
            copy(share, &self.shares[variable * n_maps..][..n_maps]);
            self.hasher.start(variable);
            self.hasher.replace(heap, self.base[variable], value, share);
        }
        start
    }
}

/// Most models have one sum, which is not worth a call.
#[inline]
fn copy(sums: &mut [u64], from: &[u64]) {
    if let [sum] = sums { *sum = from[0] } else { sums.copy_from_slice(from) }
}

/// Subtracts one term from each sum, and adds another.
#[inline]
pub(crate) fn exchange(sums: &mut [u64], old: &[u64], new: &[u64]) {
    if let [sum] = sums {
        *sum = sum.wrapping_sub(old[0]).wrapping_add(new[0]);
        return;
    }
    for ((sum, old), new) in sums.iter_mut().zip(old).zip(new) {
        *sum = sum.wrapping_sub(*old).wrapping_add(*new);
    }
}
