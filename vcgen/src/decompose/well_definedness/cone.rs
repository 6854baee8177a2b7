//! The cone of influence of a property, which exempts unrelated actions from well-definedness obligations.
//!
//! The cone contains the variables of the property. If a branch may change one of them, the cone also
//! contains the variables that its guards and that next value read. Only those guards and next values must be
//! well defined.
//!
//! Sound: given a TLA+ behavior, let the sorted behavior, in which every value has its inferred sort, take
//! the same branch wherever the cone changes, and stutter elsewhere. It is a behavior of the sorted
//! specification, and it agrees with the given one on the cone.
//!
//! A *branch* is one disjunct of an action, as guards and next values. `leaves` are the conjuncts of an
//! invariant.

use std::collections::BTreeSet;

use lang::typed::{Expr, Time, VariableId};

use crate::action::Branch;
use crate::decompose::goal::Leaf;
use crate::decompose::specification::Specification;
use crate::expr;
use crate::program::Program;
use crate::well_definedness::{Analysis, Demand};

/// A set of variables that is closed under influence.
#[derive(Clone, Debug)]
pub(crate) struct Cone(pub(super) BTreeSet<VariableId>);

impl Cone {
    pub(super) fn of(program: &Program, variables: &BTreeSet<VariableId>, steps: &[&Branch]) -> Self {
        let mut cone = Self(variables.clone());
        loop {
            let n_before = cone.0.len();
            for branch in steps {
                if !cone.is_changed_by(branch) {
                    continue;
                }
                let values = branch.next.iter().filter(|(id, _)| cone.0.contains(id)).map(|(_, value)| value);
                for part in values.chain(&branch.guards).collect::<Vec<&Expr>>() {
                    cone.add_reads(program, branch, part);
                }
            }
            if cone.0.len() == n_before {
                return cone;
            }
        }
    }

    /// Adds the variables that an expression reads, directly or through an assigned next value.
    fn add_reads(&mut self, program: &Program, branch: &Branch, e: &Expr) {
        expr::reads(program, e, Time::Now, &mut self.0);
        let mut next = BTreeSet::new();
        expr::reads(program, e, Time::Next, &mut next);
        for value in next.iter().filter_map(|id| branch.next.get(id)) {
            expr::reads(program, value, Time::Now, &mut self.0);
        }
    }

    pub(super) fn is_changed_by(&self, branch: &Branch) -> bool {
        self.0.iter().any(|id| !branch.keeps(*id))
    }
}

/// Whether an invariant is true for arbitrary, even untyped, values of the variables, so that no step
/// matters.
pub(in crate::decompose) fn is_tautology(program: &Program, leaves: &[Leaf]) -> bool {
    let untyped = program.module.variables.ids().collect();
    leaves.iter().all(|leaf| expr::is_bool(&leaf.formula, true)) && {
        let analysis = Analysis::new(program, untyped, &[]);
        leaves.iter().all(|leaf| analysis.conditions(&leaf.raw, Demand::Goal).is_empty())
    }
}

/// Returns a branch with an extra guard `P'` for each conjunct `[]P` of the specification, since proofs
/// assume these, too.
pub(super) fn with_always(program: &Program, specification: &Specification, branch: &Branch) -> Branch {
    let always = specification.always.iter().flat_map(|state| expr::conjuncts(&expr::prime(program, state)));
    Branch { guards: branch.guards.iter().cloned().chain(always).collect(), ..branch.clone() }
}
