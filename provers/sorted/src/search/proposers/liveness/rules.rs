//! Proposes rules for the cases of one liveness theorem, which are given by their positions.
//!
//! The counterexample to a premise becomes a sample. A premise that fails without one has its rule banned.

use std::collections::BTreeMap;
use std::sync::Arc;

use eval::instance::{Constant, Instance};
use eval::replay::Counterexample;
use eval::value::Value;
use lang::typed::{ConstantId, Module};
use liveness::{Impasse, Proposal, Search};
use vcgen::decompose::liveness::{Premise, Proof};

use super::Failure;

/// The maximum number of proposals that fail without a counterexample.
const MAX_UNDECIDED: usize = 3;
/// The maximum number of refuted proposals with a `keep` rule. It stands in for a missing invariant, which
/// inference finds more reliably.
const MAX_GUESSES: usize = 1;

/// The state of the search for one theorem.
#[derive(Default)]
pub(in crate::search) struct Rules<'a> {
    /// The searches for the cases that are not proved yet.
    searches: BTreeMap<usize, Search<'a>>,
    /// The proposals that have not been rejected.
    proposals: BTreeMap<usize, Proposal>,
    pub(in crate::search) failure: Failure,
    n_undecided: usize,
    n_guesses: usize,
}

/// The solver's answer to a proposal.
pub(in crate::search) enum Review {
    Proved,
    /// A premise that a set is finite fails.
    NeedsFiniteness,
    Refuted {
        counterexamples: Vec<Counterexample>,
        /// Whether only the final contradiction has failed, which an invariant would supply.
        lacks_invariant: bool,
    },
    /// This premise fails; without one, the specification may be undefined.
    Undecided(Option<Premise>),
}

impl<'a> Rules<'a> {
    pub(in crate::search) fn new(searches: BTreeMap<usize, Search<'a>>) -> Self {
        Self { searches, ..Self::default() }
    }

    pub(in crate::search) fn is_open(&self, case: usize) -> bool {
        self.searches.contains_key(&case)
    }

    pub(in crate::search) fn is_complete(&self) -> bool {
        self.searches.is_empty()
    }

    /// The open cases without a proposal.
    pub(in crate::search) fn waiting(&self) -> Vec<usize> {
        self.searches.keys().copied().filter(|it| !self.proposals.contains_key(it)).collect()
    }

    pub(in crate::search) fn propose(&mut self, case: usize) -> Result<Arc<Proof>, Impasse> {
        let proposal = self.searches.get_mut(&case).expect("the case is open").propose()?;
        let proof = Arc::new(proposal.proof.clone());
        self.proposals.insert(case, proposal);
        Ok(proof)
    }

    /// Drops the samples of some instances. Returns whether there were any.
    pub(in crate::search) fn exclude(
        &mut self,
        case: usize,
        is_excluded: &dyn Fn(&Instance) -> bool,
    ) -> bool {
        self.searches.get_mut(&case).is_some_and(|it| it.exclude(is_excluded))
    }

    /// Whether the proposal for a case comes from samples, so that a counterexample can correct it.
    pub(in crate::search) fn is_sampled(&self, case: usize) -> bool {
        self.proposals[&case].is_sampled
    }

    /// The constant sets of a sampled instance that satisfies the assumptions of a module, which may thus be finite.
    pub(in crate::search) fn finite_sets(&self, case: usize, module: &Module) -> Vec<ConstantId> {
        let mut instances = self.searches[&case].instances();
        let model = instances.find(|it| it.satisfies_assumptions(module, &|| false) == Some(true));
        let constants = model.into_iter().flat_map(|it| it.constants.iter_enumerated());
        constants
            .filter(|(_, value)| matches!(value, Constant::Value(Value::Set(_))))
            .map(|(id, _)| id)
            .collect()
    }

    /// Learns from the answer to the proposal for a case. Returns whether the search goes on.
    pub(in crate::search) fn learn(&mut self, case: usize, review: Review) -> bool {
        let search = self.searches.get_mut(&case).expect("the case is open");
        let proposal = &self.proposals[&case];

        match review {
            Review::Proved => {
                self.failure.best_proposal.insert(case, Arc::new(proposal.proof.clone()));
                self.searches.remove(&case);
            }
            Review::NeedsFiniteness => {}
            Review::Refuted { counterexamples, lacks_invariant } => {
                if lacks_invariant && !proposal.guesses_invariant {
                    self.failure.best_proposal.insert(case, Arc::new(proposal.proof.clone()));
                }
                self.n_guesses += usize::from(proposal.guesses_invariant);
                if lacks_invariant && proposal.needs_invariant {
                    return false;
                }
                search.refute(proposal, &counterexamples, self.n_guesses < MAX_GUESSES);
                self.proposals.remove(&case);
            }
            Review::Undecided(premise) => {
                self.n_undecided += 1;
                if self.n_undecided > MAX_UNDECIDED || !premise.is_some_and(|it| search.ban(proposal, &it)) {
                    return false;
                }
                self.proposals.remove(&case);
            }
        }
        true
    }
}
