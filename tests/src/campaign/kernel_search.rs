//! The kernel's search on a mutant, with the conjuncts that prove the original. A whole run may be abandoned before the
//! kernel has had its turn.

use std::collections::BTreeSet;

use audit::assumptions::added_assumptions;
use audit::run::Run;
use budget::stop::Stop;
use lang::typed::FactKind;
use problem::Problem;
use solver::backend::Limits;
use untyped::pool::Pool;
use untyped::{Effort, Request};

use crate::{local_limits, z3};

/// The resource units of one search.
const BUDGET: u64 = 10_000_000;

/// What the kernel is given for every mutant of a model.
pub(super) struct KernelSearch {
    /// The properties that it proves for the original.
    pub(super) theorems: Vec<String>,
    related: Vec<String>,
    assumptions: Vec<String>,
    conjectures: Vec<String>,
}

impl KernelSearch {
    /// `base` is the model that is mutated, whose properties are `related`.
    pub(super) fn new(original: &Run, base: &Problem, related: Vec<String>) -> Self {
        let proofs = original.ledger.inductions().map(|(_, proof)| proof);
        let conjectures: BTreeSet<String> =
            proofs.flat_map(|it| &it.lemmas).filter_map(|it| it.of.text().cloned()).collect();
        let assumptions = added_assumptions(original)
            .filter(|it| !it.is_type_premise())
            .map(|it| it.statement.clone())
            .collect();

        let this = Self {
            theorems: related.clone(),
            related,
            assumptions,
            conjectures: Vec::from_iter(conjectures),
        };
        Self { theorems: this.proved(base, &this.theorems), ..this }
    }

    /// Those of some theorems that the kernel proves.
    pub(super) fn proved(&self, problem: &Problem, theorems: &[String]) -> Vec<String> {
        let facts = problem.typed.iter().flat_map(|it| &it.facts).filter(|it| it.kind != FactKind::Theorem);
        let request = Request {
            source: &problem::kernel_source::source(problem, None),
            theorems,
            related: &self.related,
            facts: &facts.map(|it| it.name.clone()).collect(),
            assumptions: &self.assumptions,
            conjectures: &self.conjectures,
            stated: &[],
            lemmas: &[],
            may_propose: true,
            samples: &[],
            effort: Effort::Strengthened,
            table: None,
            supports: None,
            on_proof: &|_| {},
        };

        let stop = Stop::default();
        let limits = Limits { timeout: super::CALL_TIME, ..local_limits() };
        let pool = Pool::new([z3()], limits, &stop).with_budget(BUDGET);
        untyped::prove(&request, &pool).map_or_default(|it| it.proofs.into_keys().collect())
    }
}
