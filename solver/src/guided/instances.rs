//! The instances of quantifiers that have been asserted.

use indexmap::{IndexMap, IndexSet};
use rustc_hash::FxBuildHasher;

use super::terms::{Head, Sort, SymbolId, TermId, Terms};

/// A quantifier with its parameters, and a term for each of its variables.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(super) struct Instance {
    pub(super) atom: TermId,
    pub(super) values: Vec<TermId>,
}

/// What is kept of an asserted instance. It matters to a model only if its *causes* do, which are its atom and its values.
pub(super) struct Asserted {
    pub(super) atom: TermId,
    pub(super) body: TermId,
    pub(super) n_causes: usize,
    pub(super) generation: u32,
}

#[derive(Default)]
pub(super) struct Instances {
    known: IndexSet<Instance, FxBuildHasher>,
    pub(super) asserted: Vec<Asserted>,
    /// The positions of the instances that a term is a cause of.
    caused_by: IndexMap<TermId, Vec<usize>, FxBuildHasher>,
    /// The number of instances of each quantifier, by its predicate.
    counts: IndexMap<SymbolId, u32, FxBuildHasher>,
}

impl Instances {
    /// Records an instance, and returns the formula that its atom implies it.
    ///
    /// Sound: the atom means its quantifier, which implies its body for any values of the right sort.
    pub(super) fn add(
        &mut self,
        terms: &mut Terms,
        instance: Instance,
        generation: u32,
    ) -> Result<TermId, String> {
        let Instance { atom, ref values } = instance;
        let quantifier = terms.quantifier(atom).ok_or("an instance has no quantifier")?;
        if values.len() != quantifier.n_bound || values.iter().any(|it| terms.sort(*it) != Sort::Value) {
            return Err("an instance does not fit its quantifier".to_owned());
        }
        let body = terms.substitute(quantifier.body, &[&terms.node(atom).args[..], values].concat());

        let causes: IndexSet<TermId> = values.iter().copied().chain([atom]).collect();
        for cause in &causes {
            self.caused_by.entry(*cause).or_default().push(self.asserted.len());
        }
        self.asserted.push(Asserted { atom, body, n_causes: causes.len(), generation });
        self.known.insert(instance);
        if let Head::Symbol(predicate) = terms.node(atom).head {
            *self.counts.entry(predicate).or_default() += 1;
        }

        let unless = terms.make(Head::Not, vec![atom]);
        Ok(terms.make(Head::Or, vec![unless, body]))
    }

    /// The number of instances of the quantifier that a predicate stands for, with any parameters.
    pub(super) fn count(&self, predicate: SymbolId) -> u32 {
        self.counts.get(&predicate).copied().unwrap_or_default()
    }

    pub(super) fn contains(&self, instance: &Instance) -> bool {
        self.known.contains(instance)
    }

    /// The positions of the asserted instances that a term is a cause of.
    pub(super) fn caused_by(&self, term: TermId) -> &[usize] {
        self.caused_by.get(&term).map_or(&[], Vec::as_slice)
    }
}
