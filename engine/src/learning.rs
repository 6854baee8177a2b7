//! The interface to clause learning, which proposes conjuncts for an invariant that is not inductive.
//!
//! Invariant: a proposal is not trusted. Its conjuncts become candidates for Houdini, like any others.

use std::collections::BTreeSet;

use lang::typed::{Expr, Module};

use crate::attempt::Solving;
use crate::driver::Front;

/// Learns an inductive invariant for a module, which has sorts but no obligations.
pub type Learner = fn(&Front, &Solving<'_>, &Request) -> Learned;

/// The purpose of the invariant.
#[derive(Clone, Debug)]
pub enum Request {
    /// It should imply the properties that the module's theorems state.
    Properties {
        /// The names of the theorems that follow from the others, so that they need not be part of it.
        implied: BTreeSet<String>,
        /// The names of the theorems that are proved already.
        proved: BTreeSet<String>,
        /// The names of the theorems that are false, which it can neither imply nor use.
        refuted: BTreeSet<String>,
    },
    /// It should imply the premises of liveness proofs.
    Premises(Box<Demand>),
}

/// Formulas that an invariant should imply, although no theorem states them: the premises of the rules in
/// liveness proofs.
#[derive(Clone, Debug)]
pub struct Demand {
    /// The module as decomposition has prepared it, which declares the names in the premises.
    pub module: Module,
    /// The theorem whose specification they are about.
    pub theorem: usize,
    /// The formulas, each about a step or about the state before it.
    pub premises: Vec<Expr>,
    /// The theorems that the invariant need not imply.
    pub unproved: BTreeSet<usize>,
}

/// The result of a [`Learner`].
#[derive(Clone, Debug)]
pub enum Learned {
    /// An invariant that is likely to be inductive.
    Invariant(Proposal),
    /// A property is false for some values of the constants.
    Violation,
    /// The properties have no counterexample to induction. Only the quick sweep and a [`Demand`] get this answer;
    /// otherwise the search goes on with the prover's counterexamples.
    Inductive,
    /// None of these was found.
    Nothing,
}

/// A proposed inductive invariant.
#[derive(Clone, Debug)]
pub struct Proposal {
    /// The name of the invariant.
    pub name: String,
    /// TLA+ units that define it.
    pub definition: String,
    /// The standard modules that the definition instantiates.
    pub modules: Vec<&'static str>,
    /// Its conjuncts other than the properties, as TLA+.
    pub conjuncts: Vec<String>,
    /// The names of the theorems that it is meant to prove.
    pub theorems: Vec<String>,
    /// The constant sets that its proof assumes to be finite.
    pub finite_sets: Vec<String>,
    /// An assumption that it may need and that the module does not state.
    pub assumed: Option<String>,
}
