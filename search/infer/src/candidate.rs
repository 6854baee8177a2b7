//! Candidate invariants: universally quantified clauses over typed expressions.

use lang::source::Span;
use lang::typed::{Binder, Expr, LocalId};
use vcgen::expr::{for_all, mentions_free, not, or};

use crate::vocabulary::roles::Role;

/// A universally quantified variable of a candidate. Its domain may mention earlier bound variables.
#[derive(Clone, Debug)]
pub(crate) struct BoundVariable {
    pub(crate) local: LocalId,
    pub(crate) set: Expr,
    pub(crate) role: Role,
}

/// A universally quantified disjunction of literals that may be an invariant.
#[derive(Clone, Debug)]
pub(crate) struct Candidate {
    pub(crate) bound_variables: Vec<BoundVariable>,
    /// The atoms, each with its sign (`true` for a positive literal).
    pub(crate) literals: Vec<(Expr, bool)>,
    /// A measure of syntactic size; cheaper candidates are preferred.
    pub(crate) cost: u32,
}

impl Candidate {
    /// Builds the formula, moving each literal out of as many quantifiers as possible (miniscoping) to keep
    /// its SAT encoding small.
    pub(crate) fn formula(&self, span: Span) -> Expr {
        let literal = |(atom, sign): &(Expr, bool)| if *sign { atom.clone() } else { not(atom) };
        let mut outer: Vec<Expr> = self.literals.iter().map(literal).collect();
        let mut inner = None;
        for BoundVariable { local, set, .. } in self.bound_variables.iter().rev() {
            let dependent = outer.extract_if(.., |literal| mentions_free(literal, *local));
            let binder = Binder { local: *local, domain: Some(set.clone()) };
            inner = Some(for_all(&[binder], or(dependent.chain(inner), span)));
        }
        or(outer.into_iter().chain(inner), span)
    }
}
