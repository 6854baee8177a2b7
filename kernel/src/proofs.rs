//! Checks the leaves of written proofs, which the resolver has elaborated. A search chooses what each leaf uses.
//!
//! Invariant: a leaf is closed only from claims that it may use. A claim is proved if its leaf is closed and the claims that
//! this has used are proved; that is a least fixed point, so a cycle proves nothing.

mod diagram;
mod obligation;
mod propositional;
mod temporal;

use std::collections::{BTreeMap, BTreeSet};

use indexmap::IndexSet;
use lang::resolved::proofs::{Basis, ClaimId, LeafId};
use lang::resolved::{DefId, Expr, Module};

pub use self::obligation::{Lambda, Obligation, Subgoal, claim_of};
pub use self::propositional::unprimed;
use crate::Result;
use crate::certificate::Attempt;
use crate::discharge::{Answer, Discharger, Solver};
use crate::logic::{and, not, unary};
use crate::rules::Hypothesis;
use crate::smt::TriggerPolicy;
use crate::term::{Op, Term};
use crate::translate::Translator;

/// The state of the written proofs of one module. It belongs to one thread, like its terms.
pub struct Proofs<'a> {
    module: &'a Module,
    translator: Translator<'a>,
    discharger: Discharger<'a>,
    /// The claims that each closed leaf has used.
    closed: BTreeMap<LeafId, BTreeSet<ClaimId>>,
}

impl<'a> Proofs<'a> {
    /// The module must be resolved for [`lang::resolve::Purpose::Steps`].
    pub fn new(module: &'a Module, solver: &'a dyn Solver, policy: &'a dyn TriggerPolicy) -> Self {
        let translator = Translator::for_proofs(module, false);
        Self { module, translator, discharger: Discharger::new(solver, policy), closed: BTreeMap::new() }
    }

    /// Names the goals of split obligations after the definitions that they come from. Fewer formulas match then.
    #[must_use]
    pub fn with_names(self) -> Self {
        Self { translator: Translator::for_proofs(self.module, true), ..self }
    }

    /// A formula with some opaque definitions expanded, and without other temporal operators than `[]`.
    pub fn formula(&mut self, formula: &Expr, expanded: &BTreeSet<DefId>) -> Result<Term> {
        temporal::with_always(&self.translator.expanding(expanded, |it| it.closed(formula))?)
    }

    /// The formulas of those claims that a leaf may use, and that can be translated.
    fn hypotheses(
        &mut self,
        leaf: LeafId,
        claims: &BTreeSet<ClaimId>,
        expanded: &BTreeSet<DefId>,
    ) -> Vec<(ClaimId, Term)> {
        let proofs = &self.module.proofs;
        let context: BTreeSet<ClaimId> = proofs.context(proofs.leaves[leaf].context).collect();
        let usable = claims.iter().filter(|id| proofs.claims[**id].is_global() || context.contains(id));
        usable
            .filter_map(|id| Some((*id, self.formula(&proofs.claims[*id].formula, expanded).ok()?)))
            .collect()
    }

    /// The first-order obligation that some claims imply the goal of a leaf.
    pub fn obligation(
        &mut self,
        leaf: LeafId,
        claims: &BTreeSet<ClaimId>,
        expanded: &BTreeSet<DefId>,
    ) -> Result<Obligation> {
        let goal = self.formula(&self.module.proofs.leaves[leaf].goal, expanded)?;
        let hypotheses = self
            .hypotheses(leaf, claims, expanded)
            .into_iter()
            .map(|(id, it)| (id, temporal::first_order(&it)));
        Ok(Obligation::new(leaf, hypotheses, temporal::first_order(&goal)))
    }

    /// Makes attempts at goals, each given by the position of its obligation and its own. Closes the leaves without open goals.
    pub fn attempt(
        &mut self,
        obligations: &mut [Obligation],
        attempts: &[(usize, usize, Attempt)],
    ) -> Vec<Answer> {
        let claims: Vec<_> =
            attempts.iter().map(|(at, goal, it)| (obligations[*at].claim(*goal), it)).collect();
        let results = self.discharger.cores(&claims);
        for ((at, goal, _), (_, core)) in attempts.iter().zip(&results).filter(|(_, it)| it.0.core.is_some())
        {
            self.closed.extend(obligations[*at].close(*goal, core));
        }
        results.into_iter().map(|(answer, _)| answer).collect()
    }

    /// Closes a leaf if propositional temporal logic derives its goal from some claims. `atoms_of` is not trusted.
    pub fn decide(
        &mut self,
        leaf: LeafId,
        claims: &BTreeSet<ClaimId>,
        expanded: &BTreeSet<DefId>,
        atoms_of: fn(&Term) -> IndexSet<Term>,
    ) -> Result<bool> {
        let mut conjuncts = vec![not(&self.formula(&self.module.proofs.leaves[leaf].goal, expanded)?)];
        let hypotheses = self.hypotheses(leaf, claims, expanded);
        for (id, formula) in &hypotheses {
            conjuncts.push(if self.holds_always(*id) { unary(Op::Always, formula) } else { formula.clone() });
        }

        let negation = and(conjuncts);
        let is_valid = propositional::is_satisfiable(&negation, &atoms_of(&negation)) == Some(false);
        self.closed.extend(is_valid.then(|| (leaf, hypotheses.iter().map(|it| it.0).collect())));
        Ok(is_valid)
    }

    /// Necessitation: a claim holds of every suffix of a behavior if all assumptions up to it do.
    pub fn holds_always(&mut self, claim: ClaimId) -> bool {
        let proofs = &self.module.proofs;
        let mut assumptions =
            proofs.context(Some(claim)).map(|id| &proofs.claims[id]).filter(|it| it.is_assumption());
        assumptions
            .all(|it| self.formula(&it.formula, &proofs.opaque).is_ok_and(|it| temporal::lasts(&it, true)))
    }

    /// The claims on which a leaf rests, if it is closed.
    pub fn used(&self, leaf: LeafId) -> Option<impl Iterator<Item = &ClaimId>> {
        Some(self.closed.get(&leaf)?.iter().chain(&self.module.proofs.leaves[leaf].required))
    }

    /// The claims that follow from the assumptions.
    pub fn proved(&self) -> BTreeSet<ClaimId> {
        let (mut proved, mut n_before) = (BTreeSet::new(), None);
        while n_before.replace(proved.len()) != Some(proved.len()) {
            for (id, claim) in self.module.proofs.claims.iter_enumerated() {
                let follows = claim
                    .leaf()
                    .and_then(|it| self.used(it))
                    .is_some_and(|mut all| all.all(|it| proved.contains(it)));
                proved.extend(
                    (follows || matches!(claim.basis, Basis::Assumed | Basis::Library)).then_some(id),
                );
            }
        }
        proved
    }

    /// The definitions of [`crate::AXIOMS`].
    pub fn axioms(&self) -> &[Hypothesis] {
        &self.discharger.axioms
    }
}
