//! Written proofs after elaboration: the formulas that a proof may use, and the goals that remain.
//!
//! Invariant: a [`Claim`] follows from the assumptions before it, if the goal of its leaf follows from the claims before
//! that leaf and the leaf's `required` claims hold. A variable that `NEW`, `TAKE` or `PICK` declares is free in the
//! formulas of its scope. Citations only guide the search.

use std::collections::BTreeSet;

use super::{DefId, Expr};
use crate::diag::Diagnostic;
use crate::ids::{IdVec, define_id};
use crate::source::Span;
use crate::typed::ConstantId;

define_id! {
    /// A formula that a proof may use.
    pub struct ClaimId;
}
define_id! {
    /// A goal without further steps.
    pub struct LeafId;
}

/// The proofs of a module, and of those that it extends or instantiates.
#[derive(Clone, Debug, Default)]
pub struct WrittenProofs {
    /// The assumptions, theorems and steps.
    pub claims: IdVec<ClaimId, Claim>,
    /// The goals.
    pub leaves: IdVec<LeafId, Leaf>,
    /// The definitions that stay opaque unless they are cited.
    pub opaque: BTreeSet<DefId>,
    /// The definitions of the form `f[x \in S] == e`.
    pub functions: BTreeSet<DefId>,
    /// The errors in proofs, each with its theorem. They are no errors of the module.
    pub errors: Vec<(ClaimId, Diagnostic)>,
}

/// An assumption, a theorem or a step.
#[derive(Clone, Debug)]
pub struct Claim {
    /// The name by which it is cited, such as `<1>2`; it may be empty.
    pub name: String,
    /// Its name, or else its statement.
    pub span: Span,
    /// The formula. `ASSUME NEW x \in S, P PROVE Q` is `\A x \in S : P => Q`.
    pub formula: Expr,
    /// Why it holds.
    pub basis: Basis,
    /// Where it may be used.
    pub place: Place,
    /// The operators that its `ASSUME` declares. It holds for all their meanings.
    pub operators: Vec<ConstantId>,
    /// The number of definitions before its statement, none of which mentions these operators.
    pub n_earlier_defs: usize,
}

/// Why a claim holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Basis {
    /// It is assumed.
    Assumed,
    /// A standard module proves it.
    Library,
    /// This leaf proves it.
    Proved(LeafId),
    /// It is assumed of the variables of a `PICK`, and this leaf proves that such values exist.
    Picked(LeafId),
    /// Nothing proves it.
    Missing,
}

/// Where a claim may be used.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Place {
    /// Everywhere: it belongs to the root module or to one that it extends.
    Module,
    /// Everywhere: it belongs to an instance.
    Instance,
    /// In a part of a proof, in which this claim and those before it may be used too.
    After(Option<ClaimId>),
}

/// A goal with the citations of its `BY`.
#[derive(Clone, Debug)]
pub struct Leaf {
    /// The names of the steps around it, outermost first.
    pub path: Vec<String>,
    /// Its statement.
    pub span: Span,
    /// Its `BY`, `OBVIOUS` or `OMITTED`, or else its statement.
    pub proof_span: Span,
    /// The theorem, or the assumption of an instance, whose proof it belongs to.
    pub theorem: ClaimId,
    /// How it is written.
    pub kind: LeafKind,
    /// The formula to prove.
    pub goal: Expr,
    /// The last claim of its proof that it may use.
    pub context: Option<ClaimId>,
    /// The claims that the `WITNESS` steps before it need.
    pub required: Vec<ClaimId>,
    /// What it cites, and what needs no citation.
    pub citations: Citations,
}

/// How a leaf is written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LeafKind {
    /// With `BY` or `OBVIOUS`.
    Cited,
    /// Without a proof.
    Bare,
    /// With `OMITTED`.
    Omitted,
    /// As a formula after `BY`, `USE`, `HAVE`, `TAKE` or `WITNESS`.
    Condition,
}

/// What the author expects a leaf to need.
#[derive(Clone, Debug, Default)]
pub struct Citations {
    /// The claims.
    pub claims: BTreeSet<ClaimId>,
    /// The opaque definitions to expand.
    pub defs: BTreeSet<DefId>,
    /// The names of the operators of the module `TLAPS`, such as `PTL`.
    pub pragmas: BTreeSet<String>,
    /// Whether `ONLY` excludes all other claims.
    pub is_only: bool,
}

impl WrittenProofs {
    /// A claim and those before it in its proof, last first.
    pub fn context(&self, last: Option<ClaimId>) -> impl Iterator<Item = ClaimId> {
        std::iter::successors(last, |id| match self.claims[*id].place {
            Place::After(previous) => previous,
            Place::Module | Place::Instance => None,
        })
    }
}

impl Leaf {
    /// Whether it is more than a theorem without a proof.
    pub fn is_written(&self) -> bool {
        !self.path.is_empty() || matches!(self.kind, LeafKind::Cited | LeafKind::Condition)
    }

    /// Whether it is a theorem with neither a proof nor `OMITTED`.
    pub fn is_bare_theorem(&self) -> bool {
        self.path.is_empty() && self.kind == LeafKind::Bare
    }
}

impl Claim {
    /// Whether it is outside all proofs.
    pub fn is_global(&self) -> bool {
        matches!(self.place, Place::Module | Place::Instance)
    }

    /// Whether it restricts the claims after it.
    pub fn is_assumption(&self) -> bool {
        matches!(self.basis, Basis::Assumed | Basis::Picked(_))
    }

    /// The leaf on which it rests.
    pub fn leaf(&self) -> Option<LeafId> {
        match self.basis {
            Basis::Proved(leaf) | Basis::Picked(leaf) => Some(leaf),
            Basis::Assumed | Basis::Library | Basis::Missing => None,
        }
    }
}
