//! Checks the leaves of written proofs, which the resolver has elaborated. A search chooses what each leaf
//! uses.
//!
//! Invariant: a leaf is closed only from claims that it may use. A claim is proved if its leaf is closed and
//! the claims that this has used are proved; that is a least fixed point, so a cycle proves nothing.

mod diagram;
mod obligation;
mod propositional;
mod recursion;
mod schema;
mod selections;
mod splitting;
mod temporal;

use std::collections::{BTreeMap, BTreeSet};

use indexmap::IndexSet;
use lang::resolved::proofs::{Basis, Claim, ClaimId, LeafId};
use lang::resolved::{DefId, Expr, Module};

pub use self::obligation::{Antecedent, Obligation, Subgoal};
pub use self::propositional::unprimed;
pub use self::recursion::RecursiveOperator;
pub use self::schema::Lambda;
pub use self::selections::Selection;
use self::temporal::Sequent;
use crate::Result;
use crate::certificate::Attempt;
use crate::discharge::{Answer, Discharger, Solver};
use crate::logic::{and, not, unary};
use crate::rules::Hypothesis;
use crate::smt::TriggerPolicy;
use crate::term::{Op, Term};
use crate::translate::Translator;

/// The choices that keep a tableau small. No result depends on them.
pub trait TableauGuide {
    /// The sets of hypotheses from which a goal is tried, by their positions.
    fn selections(&self, hypotheses: &[Term], goal: &Term) -> Vec<Vec<usize>>;

    /// The atoms of a formula, in the order of their variables.
    fn atoms(&self, formula: &Term) -> IndexSet<Term>;
}

/// The state of the written proofs of one module. It belongs to one thread, like its terms.
pub struct Proofs<'a> {
    /// The module, with its claims and leaves.
    module: &'a Module,
    /// The translator of their formulas.
    translator: Translator<'a>,
    /// The connection to the solver.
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

    /// Names the goals of split obligations after the definitions that they come from. Fewer formulas match
    /// then.
    #[must_use]
    pub fn with_names(self) -> Self {
        Self { translator: Translator::for_proofs(self.module, true), ..self }
    }

    /// A formula with some opaque definitions expanded, and without other temporal operators than `[]`.
    pub fn formula(&mut self, formula: &Expr, expanded: &BTreeSet<DefId>) -> Result<Term> {
        let translated = self.translator.expanding(expanded, |translator| translator.closed(formula))?;
        temporal::with_always(&translated)
    }

    /// Citation: the formulas of those of the claims that a leaf may use, and that can be translated.
    ///
    /// - Premises: the claim.
    /// - Side conditions:
    ///   1. The claim is outside all proofs, or in the context of the leaf.
    /// - Conclusion: its formula is a hypothesis of the leaf.
    /// - Soundness: the resolver guarantees that a claim follows from the assumptions before it, and those
    ///   before a claim of the context are assumptions of the leaf. [`Self::proved`] checks the premise.
    fn hypotheses(
        &mut self,
        leaf: LeafId,
        claims: &BTreeSet<ClaimId>,
        expanded: &BTreeSet<DefId>,
    ) -> Vec<(ClaimId, Term)> {
        let proofs = &self.module.proofs;
        let context: BTreeSet<ClaimId> = proofs.context(proofs.leaves[leaf].context).collect();
        let mut hypotheses = Vec::new();
        for &id in claims {
            let claim = &proofs.claims[id];
            // Side condition 1 keeps the assumptions of a step inside its proof.
            let is_in_scope = claim.is_global() || context.contains(&id);
            if is_in_scope && let Ok(formula) = self.formula(&claim.formula, expanded) {
                hypotheses.push((id, formula));
            }
        }
        hypotheses
    }

    /// The first-order obligation that some claims imply the goal of a leaf.
    pub fn obligation(
        &mut self,
        leaf: LeafId,
        claims: &BTreeSet<ClaimId>,
        expanded: &BTreeSet<DefId>,
    ) -> Result<Obligation> {
        let goal = self.formula(&self.module.proofs.leaves[leaf].goal, expanded)?;
        let hypotheses = self.hypotheses(leaf, claims, expanded);

        let goal = temporal::first_order(&goal);
        let hypotheses = hypotheses.into_iter().map(|(id, formula)| (id, temporal::first_order(&formula)));
        Ok(Obligation::new(leaf, hypotheses, goal))
    }

    /// Makes attempts at goals, each given by the position of its obligation and its own. Closes the leaves
    /// without open goals.
    ///
    /// - Premises: the claims that an obligation has used.
    /// - Side conditions:
    ///   1. A goal is closed only if its answer has a core.
    ///   2. A leaf is closed only with the last of its goals.
    /// - Conclusion: the goal of the leaf.
    /// - Soundness: the goals of an [`Obligation`] together imply its leaf.
    pub fn attempt(
        &mut self,
        obligations: &mut [Obligation],
        attempts: &[(usize, usize, Attempt)],
    ) -> Vec<Answer> {
        let claims: Vec<_> = attempts
            .iter()
            .map(|(position, goal, attempt)| (obligations[*position].claim(*goal), attempt))
            .collect();
        let results = self.discharger.cores(&claims);

        let mut answers = Vec::new();
        for ((position, goal, _), (answer, core, _)) in attempts.iter().zip(results) {
            // Side condition 1 accepts only unsat, or simplification to `TRUE`.
            if answer.core.is_some() {
                let obligation = &mut obligations[*position];
                obligation.close(*goal, &core);
                // Side condition 2 is checked by `is_closed`.
                if obligation.is_closed() {
                    self.closed.insert(obligation.leaf, obligation.used.clone());
                }
            }
            answers.push(answer);
        }
        answers
    }

    /// Closes a leaf if propositional temporal logic derives each conjunct of its goal from some claims. The
    /// `guide` is not trusted.
    ///
    /// - Premises: the claims `F` that the leaf may use.
    /// - Side conditions:
    ///   1. A claim is strengthened to `[]F` only if it [holds always](Self::holds_always).
    ///   2. For each conjunct, the tableau shows that some hypotheses and its negation are unsatisfiable.
    /// - Conclusion: the goal of the leaf.
    /// - Soundness: a behavior that violated the goal would violate one of its `temporal::sequents`, and
    ///   give a path of that tableau. All claims count as used.
    pub fn decide(
        &mut self,
        leaf: LeafId,
        claims: &BTreeSet<ClaimId>,
        expanded: &BTreeSet<DefId>,
        guide: &dyn TableauGuide,
    ) -> Result<bool> {
        let goal = self.formula(&self.module.proofs.leaves[leaf].goal, expanded)?;
        let mut premises = Vec::new();
        let mut used = BTreeSet::new();
        for (id, formula) in self.hypotheses(leaf, claims, expanded) {
            // Side condition 1 is the rule of necessitation.
            premises.push(if self.holds_always(id) { unary(Op::Always, &formula) } else { formula });
            used.insert(id);
        }

        let follows = |Sequent { hypotheses, goal }: Sequent| {
            guide.selections(&hypotheses, &goal).into_iter().any(|selected| {
                let chosen = selected.iter().filter_map(|position| hypotheses.get(*position)).cloned();
                let negation = and([not(&goal)].into_iter().chain(chosen));
                // Side condition 2 fails if the tableau has no result.
                propositional::is_satisfiable(&negation, &guide.atoms(&negation)) == Some(false)
            })
        };
        let is_valid = temporal::sequents(&premises, &goal).into_iter().all(follows);
        if is_valid {
            self.closed.insert(leaf, used);
        }
        Ok(is_valid)
    }

    /// Necessitation: whether a claim holds of every suffix of a behavior.
    ///
    /// - Premises: the claim `F`, and the assumptions up to it in its proof, which may include `F` itself.
    /// - Side conditions:
    ///   1. Each of those assumptions, once true, stays true in all suffixes.
    /// - Conclusion: `[]F`.
    /// - Soundness: `F` holds of every behavior that satisfies the assumptions, and each suffix is such a
    ///   behavior. The formula of a `PICK` counts as an assumption, since the picked value may suit only the
    ///   current state. The assumptions of the module are constant formulas, which the resolver checks.
    pub fn holds_always(&mut self, claim: ClaimId) -> bool {
        let proofs = &self.module.proofs;
        let context = proofs.context(Some(claim)).map(|id| &proofs.claims[id]);
        context.filter(|earlier| earlier.is_assumption()).all(|assumption| {
            // Side condition 1 is checked with all definitions expanded, so that their `[]` is visible.
            let formula = self.formula(&assumption.formula, &proofs.opaque);
            formula.is_ok_and(|formula| temporal::lasts(&formula, true))
        })
    }

    /// The claims on which a leaf rests, if it is closed: those that it has used, and those that the
    /// `WITNESS` steps before it need.
    pub fn used(&self, leaf: LeafId) -> Option<impl Iterator<Item = &ClaimId>> {
        Some(self.closed.get(&leaf)?.iter().chain(&self.module.proofs.leaves[leaf].required))
    }

    /// The claims that follow from the assumptions.
    ///
    /// - Premises: the assumptions, and the theorems of the standard modules.
    /// - Side conditions:
    ///   1. The leaf of the claim is closed.
    ///   2. Each claim on which that leaf rests was proved before.
    /// - Conclusion: the claim.
    /// - Soundness: by induction on the order in which the claims are added.
    pub fn proved(&self) -> BTreeSet<ClaimId> {
        let mut proved = BTreeSet::new();
        loop {
            let n_before = proved.len();
            for (id, claim) in self.module.proofs.claims.iter_enumerated() {
                if matches!(claim.basis, Basis::Assumed | Basis::Library) || self.follows(claim, &proved) {
                    proved.insert(id);
                }
            }
            if proved.len() == n_before {
                return proved;
            }
        }
    }

    /// Whether a claim meets the side conditions of [`Self::proved`], given the claims that are proved so
    /// far.
    fn follows(&self, claim: &Claim, proved: &BTreeSet<ClaimId>) -> bool {
        // Side condition 1 fails for a claim without a leaf, too.
        let Some(mut used) = claim.leaf().and_then(|leaf| self.used(leaf)) else { return false };
        // Side condition 2 rejects cycles, and proofs from open steps.
        used.all(|id| proved.contains(id))
    }

    /// The definitions of [`crate::AXIOMS`].
    pub fn axioms(&self) -> &[Hypothesis] {
        &self.discharger.axioms
    }
}
