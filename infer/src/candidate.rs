//! A candidate: a disjunction that may be an invariant, in the expressions of the module.

use lang::source::Span;
use lang::typed::{Binder, Expr, LocalId};
use vcgen::expr::{for_all, mentions_free, not, or};

use crate::vocabulary::roles::Role;

/// A name of which a candidate is said, for all members of a set; that may speak of the names before it.
#[derive(Clone, Debug)]
pub(crate) struct Name {
    pub(crate) local: LocalId,
    pub(crate) set: Expr,
    pub(crate) role: Role,
}

/// A disjunction, for all values of its names.
#[derive(Clone, Debug)]
pub(crate) struct Candidate {
    pub(crate) names: Vec<Name>,
    /// Each with whether it is to be true.
    pub(crate) literals: Vec<(Expr, bool)>,
    /// How much there is to read.
    pub(crate) cost: u32,
}

impl Candidate {
    /// What it says, with each literal as far outside as it can stand, so that its circuit is small.
    pub(crate) fn formula(&self, span: Span) -> Expr {
        let literal = |(atom, sign): &(Expr, bool)| if *sign { atom.clone() } else { not(atom) };
        let mut outer: Vec<Expr> = self.literals.iter().map(literal).collect();
        let mut inner = None;
        for Name { local, set, .. } in self.names.iter().rev() {
            let own = outer.extract_if(.., |literal| mentions_free(literal, *local));
            let binder = Binder { local: *local, domain: Some(set.clone()) };
            inner = Some(for_all(&[binder], or(own.chain(inner), span)));
        }
        or(outer.into_iter().chain(inner), span)
    }
}
