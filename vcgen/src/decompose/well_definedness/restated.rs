//! Exempts a property that restates theorems of an instantiated module from the well-definedness of steps.
//!
//! Sound: those theorems are true in TLA+ for any substitution under which the assumptions of their module
//! are true in TLA+. The written ones are proved, with their well-definedness, where the theorems are inherited. An
//! undefined substitute need not satisfy the implicit ones, so the plan lists the theorems, and the engine checks those
//! that their proofs use.

use lang::typed::alpha::is_alpha_equivalent;

use super::add_sources;
use crate::decompose::facts::FactLibrary;
use crate::decompose::goal::split_into_leaves;
use crate::decompose::property::Property;
use crate::decompose::tree_builder::TreeBuilder;
use crate::obligation::{Alternative, Source};
use crate::program::Program;

/// Whether a fact with these sources comes from an instance alone. One that is inherited through a refinement already
/// has a proof that the steps are well defined.
pub(in crate::decompose) fn is_of_instance(sources: &[Source]) -> bool {
    sources.iter().any(|it| matches!(it, Source::Inherited(_)))
        && !sources.iter().any(|it| matches!(it, Source::Fact(_)))
}

/// The sources of the inherited theorems that an invariant restates, if each of its conjuncts occurs in one.
pub(in crate::decompose) fn restated_sources(
    program: &Program,
    library: &FactLibrary,
    property: &Property,
) -> Option<Vec<Source>> {
    let Property::Invariant { specification, invariant } = property else { return None };
    let inherited = library.stated_invariants(specification).filter(|(_, sources)| is_of_instance(sources));
    let inherited: Vec<_> =
        inherited.map(|(statement, sources)| (split_into_leaves(program, statement), sources)).collect();
    if inherited.is_empty() {
        return None;
    }

    let mut sources = Vec::new();
    for leaf in split_into_leaves(program, invariant) {
        let (_, of_leaf) = inherited
            .iter()
            .find(|(known, _)| known.iter().any(|it| is_alpha_equivalent(&it.raw, &leaf.raw)))?;
        sources.extend_from_slice(of_leaf);
    }
    Some(sources)
}

/// Completes the proof of a property that restates the inherited theorems among these sources.
pub(in crate::decompose) fn add_to_restated(out: &mut TreeBuilder, sources: &[Source], proof: &Alternative) {
    for source in sources {
        if let Source::Inherited(position) = source {
            out.restated.insert(*position);
        }
    }
    for idx in &proof.obligations {
        add_sources(out, *idx, sources);
    }
}
