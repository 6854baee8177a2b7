//! The interface through which inference learns whether its conjuncts can be proved.

use std::collections::BTreeSet;
use std::sync::Arc;

use anyhow::Result;
use eval::replay::Counterexample;
use lang::typed::{Expr, ExprKind, Module, Operator};

/// A typed state predicate.
#[derive(Clone, Debug)]
pub struct Formula {
    /// Declares its bound variables and operators. It has the sorts of the module that inference was given.
    pub module: Arc<Module>,
    /// The predicate.
    pub expr: Expr,
    /// The predicate as TLA+, for reports and edits.
    pub text: String,
}

impl Formula {
    /// Whether the text can be added to the module. A condition of definedness may have operators without a name.
    pub fn is_source(&self) -> bool {
        !vcgen::expr::any(&self.expr, &mut |part| {
            matches!(part.kind, ExprKind::IsSequence(_))
                || matches!(part.kind, ExprKind::Apply(id, ..) if is_local(&self.module.operators[id]))
        })
    }
}

/// Whether an operator comes from a `LET`.
fn is_local(operator: &Operator) -> bool {
    operator.name.contains('.') && !lang::print_typed::is_selection(operator)
}

/// Formulas that seem to be an inductive invariant together.
#[derive(Clone, Copy, Debug)]
pub struct Proposal<'p> {
    /// The properties and types that are part of the invariant, and that are not proved yet.
    pub claims: &'p [Formula],
    /// The learned conjuncts that are not proved yet.
    pub conjuncts: &'p [Formula],
}

/// Whether the properties are part of a new invariant.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum InvariantForm {
    /// The invariant contains both the properties and the inferred conjuncts.
    WithClaims,
    /// The invariant contains only the type invariant and the inferred conjuncts; the properties follow from
    /// it.
    WithoutClaims,
}

/// The budget of a proof attempt.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Effort {
    /// For an attempt that is likely to fail.
    Brief,
    /// For conjuncts that have no counterexample on any small instance.
    Full,
    /// For conjuncts that are known to have long proofs.
    Unreduced,
}

/// The unproved part of a proposal.
#[derive(Clone, Debug, Default)]
pub struct Gaps {
    /// The positions of the conjuncts that were not proved.
    pub conjuncts: BTreeSet<usize>,
    /// The positions of the claims that were not proved, if the judge tells them apart.
    pub claims: BTreeSet<usize>,
    /// Whether the claims and conjuncts are now known to be invariants, although a theorem is not proved.
    pub is_invariant_proved: bool,
    /// The ids of the unproved obligations, or the error messages if the proposal was rejected.
    pub open: Vec<String>,
    /// The number of obligations that were not attempted after these had failed.
    pub n_skipped: usize,
    /// Whether a property is not proved of the initial states, so that no conjunct would help.
    pub is_hopeless: bool,
}

/// A counterexample of the prover.
#[derive(Debug)]
pub struct ProverCounterexample {
    /// The instance and the states.
    pub states: Counterexample,
    /// Whether its state is an initial state.
    pub is_initial: bool,
}

/// A prover.
pub trait Judge {
    /// Whether a formula is known to be an invariant.
    fn is_proved(&mut self, formula: &Formula) -> bool;

    /// Tries to prove a proposal, and with it the theorems. Returns `None` if that succeeds.
    fn prove(&mut self, proposal: &Proposal<'_>, effort: Effort) -> Result<Option<Gaps>>;

    /// Searches for counterexamples to the obligations that the last attempt left open, on instances that it
    /// chooses.
    fn counterexamples(&mut self) -> Vec<ProverCounterexample>;
}
