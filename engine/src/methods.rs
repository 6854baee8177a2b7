//! Removes the methods that the options or the module rule out, before a search begins.

use bitflags::bitflags;
use problem::written::{has_complete_proofs, has_proofs};
use sorted_prover::search::stored::StoredProof;
use sorted_prover::search::strategy::Strategy;
use sorted_prover::solving::{Solving, Techniques};

use crate::driver::Request;
use crate::search::Terms;

bitflags! {
    /// The methods of the [schedule](crate::schedule) that not every search has.
    #[derive(Clone, Copy)]
    pub(crate) struct Methods: u8 {
        /// The written proofs, before anything else.
        const WRITTEN_FIRST = 1;
        /// The written proofs of the goals that the first pass leaves open.
        const WRITTEN_SECOND = 1 << 1;
        /// The kernel's search for proofs.
        const KERNEL_SEARCH = 1 << 2;
        /// The tables of the author's conjuncts, and those that were kept.
        const TABLES = 1 << 3;
        /// One induction for the author's conjuncts and the properties.
        const CONJUNCTS = 1 << 4;
        /// The searches for long violating traces.
        const LONG_TRACES = 1 << 5;
        /// The rest of the model check.
        const MODEL_CHECK = 1 << 6;
    }
}

impl Methods {
    /// The methods of a search in which the `sorted` prover has these settings.
    pub(crate) fn of(request: &Request, terms: Terms<'_>, sorted: &Strategy, solving: &Solving<'_>) -> Self {
        let is_searched = terms.is_searched(request.problem(), solving);
        let is_judged = request.purpose.judging().is_some();
        let may_refute = sorted.varies_derivations && solving.search.is_some();
        // A selection asks about particular obligations, whatever the model does.
        let is_about_model = terms.selection.is_everything() && terms.goals.is_none();

        let mut methods = Self::for_written_proofs(request, terms, sorted, solving);
        methods.set(Self::KERNEL_SEARCH, sorted.may_prove_untyped && is_searched);
        methods.set(Self::TABLES, sorted.may_prove_untyped && (is_searched || is_judged));
        methods.set(Self::CONJUNCTS, is_judged || !sorted.saved_conjuncts.is_empty());
        methods.set(
            Self::LONG_TRACES,
            may_refute && solving.has(Techniques::INFERENCE) && solving.learning.is_some(),
        );
        methods.set(Self::MODEL_CHECK, may_refute && is_about_model && !is_judged);
        methods
    }

    fn for_written_proofs(
        request: &Request,
        terms: Terms<'_>,
        sorted: &Strategy,
        solving: &Solving<'_>,
    ) -> Self {
        let problem = request.problem();
        // A baseline without written proofs has the obligations of the automatic ones.
        let is_complete = has_complete_proofs(problem)
            && request.stored.as_ref().is_none_or(StoredProof::has_written_proof);
        if !has_proofs(&problem.ast, &problem.library) {
            Self::empty()
        } else if solving.steps.is_required
            || (is_complete
                && terms.has_whole_theorems(problem)
                && sorted.varies_derivations
                && sorted.may_prove_untyped)
        {
            Self::WRITTEN_FIRST
        } else if sorted.varies_derivations {
            Self::WRITTEN_SECOND
        } else {
            Self::empty()
        }
    }
}
