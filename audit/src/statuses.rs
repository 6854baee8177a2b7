//! Computes the verdicts on obligations, theorems and the module from the results of the proof attempts.
//!
//! Invariants: a theorem counts as proved only if the kernel has accepted a proof of it, or every obligation that one of its
//! alternatives needs is proved; and everything that those proofs use is proved or an assumption, transitively. There is no other
//! path to [`TheoremStatus::Proved`]. Dependencies are traced through hypothesis labels, and an unknown label
//! ends the run as an internal error. Other modules can read a status, and can change it only by recording a
//! [side check](checks), or by adopting the finished verdict of another family.
//!
//! A *claim* is a node of the dependency graph: a fact, an imported theorem or an obligation.

pub mod checks;
mod read_only;

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};

use eval::replay::Counterexample;
use lang::typed::FactKind;
use problem::ledger::{GoalId, KernelProofs, ReportedGoal};
use problem::proof::{GoalKind, Proof, UNTYPED};
use solver::backend::{SolverError, UnknownReason};
use sorted_prover::imported::unproved_theorems;
use sorted_prover::search::Results;
use sorted_prover::selected::{
    AlternativeChoices, ChosenAlternative, is_fully_selected, required_obligations, selected_obligations,
};
use vcgen::decompose::Decomposition;
use vcgen::graph::{ProofGraph, ProofNode};
use vcgen::obligation::{
    ClosingMethod, Hypothesis, ObligationIdx, ProofTree, Source, TheoremPlan, VacuityCheck, VacuitySubject,
};
use verdict::obligation::VacuityVerdict;
use verdict::theorem::TheoremStatus;

use self::checks::SideCheck;
pub use self::read_only::ReadOnly;
use crate::unfinished::Unfinished;
use problem::select::Selection;
use sorted_prover::attempt::{Attempt, Finding};
use sorted_prover::evidence::{CounterexampleSearch, Evidence, Refutation, SearchFinding, UnevaluatedPart};
use verdict::exit::ExitStatus;

/// The verdicts for a module.
#[derive(Clone, Debug, Default)]
pub struct Verdicts {
    /// The verdict on each attempted obligation.
    pub obligations: BTreeMap<ObligationIdx, ObligationVerdict>,
    /// The verdict on each theorem, in the order of the proof tree.
    pub theorems: ReadOnly<TheoremVerdict>,
    /// The proofs of the theorems that have no sorted one.
    pub kernel: KernelProofs,
    /// For each of those that uses something unproved, the names of these premises.
    blocked_proofs: BTreeMap<usize, Vec<String>>,
    /// The verdict on each vacuity check, in the order of the proof tree.
    pub vacuity: ReadOnly<VacuityVerdict>,
    /// The side checks, in the order in which they were applied.
    pub checks: ReadOnly<SideCheck>,
    /// The indices of the vacuity checks whose contradiction is only a warning (`--allow dead-action`).
    pub allowed_checks: BTreeSet<usize>,
    /// Internal errors.
    pub internal: Vec<String>,
    /// The obligations that were not attempted because the run was stopped.
    pub unfinished: Option<Unfinished>,
    /// Whether `--only` left something out.
    pub is_partial: bool,
    /// The theorems and obligations that are not selected, and that a fully selected theorem rests on.
    pub unselected_premises: BTreeSet<String>,
    /// Whether shards are selected. They may be empty, since there may be more shards than obligations.
    pub is_sharded: bool,
    /// The number of theorems and vacuity checks that are selected, in full or in part.
    pub n_selected: usize,
    /// Whether the module itself states a theorem.
    pub has_theorem: bool,
}

/// The verdict on an obligation.
#[derive(Clone, Debug, PartialEq)]
pub enum ObligationVerdict {
    /// It is proved, and so are all its dependencies.
    Proved(ClosingMethod),
    /// Its proof depends on something that is not proved.
    Blocked {
        /// The names of its direct dependencies that are unproved or blocked.
        on: Vec<String>,
    },
    /// The evaluator confirmed a counterexample. The theorem may still be true.
    Refuted(Box<Refutation>),
    /// The solver or the search found a counterexample that the evaluator could not confirm.
    PossibleCounterexample(UnconfirmedCounterexample),
    /// Neither a proof nor a counterexample was found.
    Undecided(UnknownReason),
    /// The solver could not be queried.
    Failed(SolverError),
}

/// An unconfirmed counterexample.
#[derive(Clone, Debug, PartialEq)]
pub enum UnconfirmedCounterexample {
    /// The solver's model, rendered as text.
    Model(String),
    /// The states that the search found, and the parts that could not be evaluated.
    States(Box<Counterexample>, Vec<UnevaluatedPart>),
}

/// The verdict on a theorem, with the obligations and facts that it is based on.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TheoremVerdict {
    /// Whether the theorem is proved.
    pub status: TheoremStatus,
    /// The index of the alternative that the verdict is about; `None` if no obligation was attempted.
    pub alternative: Option<usize>,
    /// The index of the chosen candidate proof for each part of that alternative.
    pub candidates: Vec<usize>,
    /// The attempted obligations: those of the alternative, and the helper lemmas that it needs.
    pub tried: Vec<ObligationIdx>,
    /// The attempted obligations that the theorem needs: all except unused helper lemmas.
    pub needed: BTreeSet<ObligationIdx>,
    /// The goals of its proof, if that is the kernel's and the theorem is selected.
    pub goals: Vec<GoalId>,
    /// Names of the facts that its proofs use directly.
    pub uses: BTreeSet<String>,
}

/// The indices of the selected vacuity checks: those that the selection names, and those of theorems with a
/// selected obligation.
fn selected_vacuity(
    decomposition: &Decomposition,
    selection: &Selection,
    kernel: &KernelProofs,
) -> BTreeSet<usize> {
    let tree = &decomposition.tree;
    // Computed once per theorem, not once per check.
    let taken: LazyCell<BTreeSet<&str>, _> = LazyCell::new(|| {
        let is_taken = |plan: &&TheoremPlan| {
            (kernel.of(plan.fact).is_some() && selection.selects_theorem(&plan.name))
                || (0..plan.alternatives.len()).any(|alternative| {
                    let chosen = ChosenAlternative::first_candidates(tree, selection, plan, alternative);
                    !selected_obligations(tree, selection, plan, &chosen).is_empty()
                })
        };
        tree.theorems.iter().filter(is_taken).map(|plan| plan.name.as_str()).collect()
    });
    let is_selected = |(_, check): &(usize, &VacuityCheck)| {
        selection.selects(&tree.obligations[check.obligation].id, None)
            || match &check.subject {
                // Each check is assigned to a shard independently of its theorem.
                _ if selection.is_sharded() => false,
                VacuitySubject::Assumptions => !taken.is_empty(),
                VacuitySubject::Action { theorem, .. } | VacuitySubject::Initial { theorem } => {
                    taken.contains(theorem.as_str())
                }
            }
    };
    tree.vacuity.iter().enumerate().filter(is_selected).map(|(index, _)| index).collect()
}

/// Computes the verdicts from the results of the sorted prover and the proofs of the kernel, with the counterexamples to the
/// obligations that they need.
pub(crate) fn compute(
    decomposition: &Decomposition,
    selection: &Selection,
    results: &Results,
    kernel: KernelProofs,
) -> (Verdicts, Evidence) {
    let unproved_imports = &unproved_theorems(&decomposition.program.module, &results.imports);
    let with = |evidence: &Evidence| {
        let mut builder = VerdictBuilder {
            decomposition,
            selection,
            attempts: &results.attempts,
            evidence,
            choice: &results.choice,
            unproved_imports,
            kernel: &kernel,
            graph: ProofGraph::default(),
            internal: BTreeSet::new(),
        };
        builder.build_graph();
        builder.verdicts()
    };

    let mut verdicts = with(&Evidence::new());
    let needed = verdicts.theorems.iter().flat_map(|verdict| &verdict.needed).copied();
    let failed = needed.filter(|idx| verdicts.obligations.get(idx).is_some_and(has_failed)).collect();
    let evidence = results.searches.evidence(decomposition, &failed);
    if !evidence.is_empty() {
        verdicts = with(&evidence);
    }
    verdicts.kernel = kernel;
    verdicts.separate_encodings(&decomposition.tree);
    (verdicts, evidence)
}

/// Whether an obligation was attempted to the end and is not proved.
pub fn has_failed(verdict: &ObligationVerdict) -> bool {
    match verdict {
        ObligationVerdict::Proved(_)
        | ObligationVerdict::Blocked { .. }
        | ObligationVerdict::Undecided(UnknownReason::Interrupted) => false,
        ObligationVerdict::Refuted(_)
        | ObligationVerdict::PossibleCounterexample(_)
        | ObligationVerdict::Undecided(_)
        | ObligationVerdict::Failed(_) => true,
    }
}

struct VerdictBuilder<'a> {
    decomposition: &'a Decomposition,
    selection: &'a Selection,
    attempts: &'a BTreeMap<ObligationIdx, Attempt>,
    evidence: &'a Evidence,
    choice: &'a AlternativeChoices,
    /// The imported theorems that are not proved in their modules.
    unproved_imports: &'a BTreeSet<usize>,
    kernel: &'a KernelProofs,
    graph: ProofGraph,
    internal: BTreeSet<String>,
}

/// The dependency graph node for the source of a hypothesis. Definitions need no proof and have none.
fn claim_of(source: &Source) -> Option<ProofNode> {
    match source {
        Source::Fact(fact_idx) => Some(ProofNode::Fact(*fact_idx)),
        Source::Obligation(used) => Some(ProofNode::Obligation(*used)),
        Source::Inherited(position) => Some(ProofNode::Inherited(*position)),
        Source::Definition(_) => None,
    }
}

impl VerdictBuilder<'_> {
    /// Builds the dependency graph: a proof depends on its unsat core, and a theorem on its required
    /// obligations.
    fn build_graph(&mut self) {
        for (obligation_idx, attempt) in self.attempts {
            let Finding::Proved { used: labels, .. } = &attempt.finding else {
                continue;
            };
            let obligation = &self.decomposition.tree.obligations[*obligation_idx];
            for used in obligation.dependencies.iter().filter_map(claim_of) {
                self.graph.add_use(ProofNode::Obligation(*obligation_idx), used);
            }
            for label in labels {
                for used in self.claims_of(*obligation_idx, label) {
                    self.graph.add_use(ProofNode::Obligation(*obligation_idx), used);
                }
            }
        }
        for (theorem_idx, plan) in self.decomposition.tree.theorems.iter().enumerate() {
            for obligation_idx in self.required(theorem_idx) {
                self.graph.add_use(ProofNode::Fact(plan.fact), ProofNode::Obligation(obligation_idx));
            }
            for used in self.kernel_premises(plan.fact) {
                self.graph.add_use(ProofNode::Fact(plan.fact), ProofNode::Fact(used));
            }
        }
    }

    /// The facts that the kernel's proof of a theorem uses.
    fn kernel_premises(&self, theorem: usize) -> BTreeSet<usize> {
        self.kernel.of(theorem).map_or_default(Proof::premises)
    }

    /// The dependencies of the hypothesis with this label.
    fn claims_of(&mut self, obligation_idx: ObligationIdx, label: &str) -> Vec<ProofNode> {
        let obligation = &self.decomposition.tree.obligations[obligation_idx];
        let named: Vec<&Hypothesis> = obligation.hypotheses_named(label).collect();
        if !named.is_empty() {
            return named.iter().flat_map(|hypothesis| &hypothesis.sources).filter_map(claim_of).collect();
        }
        self.internal.insert(format!(
            "the proof of `{}` uses `{label}`, which is not one of its hypotheses",
            obligation.id
        ));
        Vec::new()
    }

    fn selected(&self, theorem_idx: usize) -> BTreeSet<ObligationIdx> {
        let tree = &self.decomposition.tree;
        selected_obligations(tree, self.selection, &tree.theorems[theorem_idx], &self.choice[theorem_idx])
    }

    fn is_fully_selected(&self, theorem_idx: usize) -> bool {
        let tree = &self.decomposition.tree;
        let plan = &tree.theorems[theorem_idx];
        if self.kernel.of(plan.fact).is_some() {
            return self.selection.selects_theorem(&plan.name);
        }
        is_fully_selected(tree, self.selection, plan, &self.choice[theorem_idx])
    }

    fn required(&self, theorem_idx: usize) -> BTreeSet<ObligationIdx> {
        let tree = &self.decomposition.tree;
        required_obligations(tree, self.selection, &tree.theorems[theorem_idx], &self.choice[theorem_idx])
    }

    fn has_proof(&self, obligation_idx: ObligationIdx) -> bool {
        self.attempts.get(&obligation_idx).is_some_and(Attempt::is_proved)
    }

    /// Whether a counterexample to an obligation shows that its theorem is false.
    fn refutes_theorem(&self, obligation_idx: ObligationIdx) -> bool {
        let found = self.evidence.get(&obligation_idx).map(|search| &search.finding);
        !self.has_proof(obligation_idx)
            && matches!(found, Some(SearchFinding::Refuted(refutation)) if refutation.refutes_theorem)
    }

    /// The graph nodes that are known to be unproved: unsuccessful attempts, and theorems without a proof.
    fn unproved(&self) -> BTreeSet<ProofNode> {
        let tree = &self.decomposition.tree;
        let failed = self.attempts.keys().filter(|obligation_idx| !self.has_proof(**obligation_idx));
        let mut unproved: BTreeSet<ProofNode> = failed.map(|failed| ProofNode::Obligation(*failed)).collect();
        unproved.extend(self.unproved_imports.iter().map(|position| ProofNode::Inherited(*position)));
        let planned: BTreeSet<usize> = tree.theorems.iter().map(|plan| plan.fact).collect();
        for (fact_idx, fact) in self.decomposition.program.module.facts.iter().enumerate() {
            match fact.kind {
                FactKind::Assumption | FactKind::Axiom => {}
                FactKind::Theorem if planned.contains(&fact_idx) => {}
                FactKind::Theorem => {
                    unproved.insert(ProofNode::Fact(fact_idx));
                }
            }
        }
        for plan in &tree.theorems {
            let has_no_proof = self.kernel.of(plan.fact).is_none()
                && plan.alternatives.iter().all(|alternative| alternative.all_obligations().next().is_none());
            // A rejected theorem has alternatives if only its liveness part lacks a proof.
            if plan.omitted || has_no_proof || plan.rejection.is_some() {
                unproved.insert(ProofNode::Fact(plan.fact));
            }
        }
        if self.selection.is_everything() {
            // The user excluded nothing, so an obligation that was not attempted must count as unproved.
            unproved.extend(self.untried());
        }
        unproved
    }

    fn untried(&self) -> impl Iterator<Item = ProofNode> {
        let all = self.decomposition.tree.obligations.ids();
        all.filter(|obligation_idx| !self.attempts.contains_key(obligation_idx)).map(ProofNode::Obligation)
    }

    /// The obligations that were not attempted, and the partly selected theorems that are not in `unproved`.
    fn unchecked(&self, unproved: &BTreeSet<ProofNode>) -> BTreeSet<ProofNode> {
        let tree = &self.decomposition.tree;
        let mut unchecked: BTreeSet<ProofNode> = self.untried().collect();
        for (theorem_idx, plan) in tree.theorems.iter().enumerate() {
            let claim = ProofNode::Fact(plan.fact);
            if !unproved.contains(&claim) && !self.is_fully_selected(theorem_idx) {
                unchecked.insert(claim);
            }
        }
        unchecked
    }

    /// The theorems with contradictory premises. Contradictory assumptions make all theorems vacuous: the
    /// module has no model, and the assumptions in an unsat core are only one of the solver's possible
    /// choices.
    fn vacuous(&self, vacuity: &[VacuityVerdict]) -> BTreeSet<ProofNode> {
        let tree = &self.decomposition.tree;
        let mut vacuous = BTreeSet::new();
        for (check, verdict) in tree.vacuity.iter().zip(vacuity) {
            match verdict {
                VacuityVerdict::Contradictory { .. } => {}
                VacuityVerdict::NoneFound | VacuityVerdict::NotChecked(_) | VacuityVerdict::NotSelected => {
                    continue;
                }
            }
            let is_concerned = |plan: &&TheoremPlan| match &check.subject {
                VacuitySubject::Assumptions => true,
                VacuitySubject::Initial { theorem } => plan.name == *theorem,
                // The theorem still says something about the other actions.
                VacuitySubject::Action { .. } => false,
            };
            vacuous.extend(tree.theorems.iter().filter(is_concerned).map(|plan| ProofNode::Fact(plan.fact)));
        }
        vacuous
    }

    /// Whether a check is about a combination of cases that each occur in a live branch of the same theorem, as in
    /// `(x' = 1 \/ x' = 2) /\ (x' = 1 /\ A \/ x' = 2 /\ B)`. Then no written action is dead.
    fn is_excluded_combination(&self, check: &VacuityCheck) -> bool {
        let VacuitySubject::Action { theorem, .. } = &check.subject else { return false };
        let is_live = |other: &&VacuityCheck| {
            matches!(&other.subject, VacuitySubject::Action { theorem: of, .. } if of == theorem)
                && self.attempts.get(&other.obligation).is_some_and(|it| !it.is_proved())
        };
        let live = || self.decomposition.tree.vacuity.iter().filter(is_live).flat_map(|it| &it.branch);
        let cases = check.branch.as_ref().map_or(&[][..], |branch| &branch.combined);
        !cases.is_empty() && cases.iter().all(|case| live().any(|branch| branch.combined.contains(case)))
    }

    fn vacuity(&self) -> Vec<VacuityVerdict> {
        let selected = selected_vacuity(self.decomposition, self.selection, self.kernel);
        let checks = self.decomposition.tree.vacuity.iter().enumerate();
        checks
            .map(|(check_idx, check)| {
                if !selected.contains(&check_idx) {
                    return VacuityVerdict::NotSelected;
                }
                let Some(attempt) = self.attempts.get(&check.obligation) else {
                    return VacuityVerdict::NotChecked("it was not attempted".to_owned());
                };
                match &attempt.finding {
                    Finding::Proved { .. } if self.is_excluded_combination(check) => {
                        VacuityVerdict::NoneFound
                    }
                    Finding::Proved { core, .. } => VacuityVerdict::Contradictory { core: core.clone() },
                    Finding::PossibleCounterexample { .. } => VacuityVerdict::NoneFound,
                    Finding::Unknown(reason) => match reason {
                        UnknownReason::ResourceLimit
                        | UnknownReason::Timeout
                        | UnknownReason::Incomplete(_) => VacuityVerdict::NoneFound,
                        UnknownReason::Memory | UnknownReason::Interrupted | UnknownReason::SolverDied(_) => {
                            VacuityVerdict::NotChecked(reason.to_string())
                        }
                    },
                    Finding::Failed(error) => VacuityVerdict::NotChecked(error.to_string()),
                }
            })
            .collect()
    }

    fn name(&self, claim: ProofNode) -> String {
        match claim {
            ProofNode::Fact(fact_idx) => self.decomposition.program.module.facts[fact_idx].name.clone(),
            ProofNode::Inherited(position) => self.decomposition.program.module.inherited[position].name(),
            ProofNode::Obligation(obligation_idx) => {
                self.decomposition.tree.obligations[obligation_idx].id.clone()
            }
        }
    }

    fn names<'c>(&self, claims: impl IntoIterator<Item = &'c ProofNode>) -> Vec<String> {
        claims.into_iter().map(|claim| self.name(*claim)).collect()
    }

    fn verdicts(mut self) -> Verdicts {
        let unproved = self.unproved();
        let blocked = self.graph.blocked(&unproved);
        let unchecked = self.unchecked(&unproved);
        let partial = self.graph.blocked(&unchecked);
        let vacuity = self.vacuity();
        let vacuous_roots = self.vacuous(&vacuity);
        let vacuous = self.graph.blocked(&vacuous_roots);
        let mut obligations = BTreeMap::new();
        for (obligation_idx, attempt) in self.attempts {
            let on = blocked.get(&ProofNode::Obligation(*obligation_idx)).map(|on| self.names(on));
            if let Finding::Failed(error) = &attempt.finding
                && is_internal_error(error)
            {
                let id = &self.decomposition.tree.obligations[*obligation_idx].id;
                self.internal.insert(format!("`{id}`: {error}"));
            }
            let search = self.evidence.get(obligation_idx);
            obligations.insert(*obligation_idx, obligation_verdict(attempt, search, on));
        }
        let mut theorems = Vec::new();
        for (theorem_idx, plan) in self.decomposition.tree.theorems.iter().enumerate() {
            let claim = ProofNode::Fact(plan.fact);
            let tried = self.selected(theorem_idx);
            let required = self.required(theorem_idx);
            let n_failed = required.iter().filter(|idx| !self.has_proof(**idx)).count();
            let n_refuted = required.iter().filter(|idx| self.refutes_theorem(**idx)).count();
            let mut on: BTreeSet<String> = BTreeSet::new();
            for obligation_idx in &required {
                if let Some(claims) = blocked.get(&ProofNode::Obligation(*obligation_idx)) {
                    on.extend(self.names(claims));
                }
            }
            let is_selected = self.selection.selects_theorem(&plan.name);
            let kernel_proof = self.kernel.proofs.get(&plan.fact).filter(|_| is_selected);
            if kernel_proof.is_some() {
                on.extend(blocked.get(&claim).into_iter().flat_map(|claims| self.names(claims)));
            }
            let theorem_status = if tried.is_empty() && !is_selected {
                TheoremStatus::NotSelected
            } else if plan.omitted {
                TheoremStatus::Assumed
            } else if unproved.contains(&claim) && n_failed == 0 && on.is_empty() {
                TheoremStatus::NoProof
            } else if tried.is_empty() && kernel_proof.is_none() {
                TheoremStatus::NotSelected
            } else if n_refuted > 0 {
                TheoremStatus::Refuted(n_refuted)
            } else if n_failed > 0 {
                TheoremStatus::NotProved(n_failed)
            } else if !on.is_empty() || blocked.contains_key(&claim) {
                TheoremStatus::Blocked { on: on.into_iter().collect() }
            } else if vacuous_roots.contains(&claim) || vacuous.contains_key(&claim) {
                TheoremStatus::Vacuous
            } else if unchecked.contains(&claim) || partial.contains_key(&claim) {
                TheoremStatus::Partial
            } else {
                TheoremStatus::Proved
            };
            let needed = self.needed(required);
            let mut uses = self.uses(&needed);
            let premises = self.kernel_premises(plan.fact).into_iter().filter(|_| is_selected);
            uses.extend(premises.map(|fact| self.name(ProofNode::Fact(fact))));
            theorems.push(TheoremVerdict {
                status: theorem_status,
                alternative: (!tried.is_empty()).then_some(self.choice[theorem_idx].alternative),
                candidates: self.choice[theorem_idx].candidates.clone(),
                tried: tried.union(&needed).copied().collect(),
                needed,
                goals: kernel_proof.map_or_default(|proof| proof.goals.clone()),
                uses,
            });
        }
        let tree = &self.decomposition.tree;
        let n_selected_vacuity =
            vacuity.iter().filter(|verdict| !matches!(verdict, VacuityVerdict::NotSelected)).count();
        let n_selected_theorems = theorems
            .iter()
            .zip(&tree.theorems)
            .filter(|(verdict, plan)| {
                !verdict.tried.is_empty()
                    || ((plan.alternatives.is_empty() || plan.rejection.is_some())
                        && self.selection.selects_theorem(&plan.name))
            })
            .count();
        let is_partial = !self.selection.is_everything()
            && (n_selected_vacuity < vacuity.len()
                || (0..theorems.len()).any(|theorem_idx| {
                    theorems[theorem_idx].status == TheoremStatus::NotSelected
                        || !self.is_fully_selected(theorem_idx)
                }));
        Verdicts {
            unselected_premises: self.unselected_premises(&unchecked, &partial),
            is_sharded: self.selection.is_sharded(),
            n_selected: n_selected_theorems + n_selected_vacuity,
            has_theorem: tree.theorems.iter().any(|plan| plan.root),
            obligations,
            theorems: ReadOnly(theorems),
            kernel: KernelProofs::default(),
            blocked_proofs: self
                .kernel
                .proofs
                .keys()
                .filter_map(|fact| Some((*fact, self.names(blocked.get(&ProofNode::Fact(*fact))?))))
                .collect(),
            vacuity: ReadOnly(vacuity),
            checks: ReadOnly::default(),
            allowed_checks: BTreeSet::new(),
            unfinished: Unfinished::from_attempts(tree, self.attempts),
            internal: self.internal.into_iter().collect(),
            is_partial,
        }
    }

    /// The names of the `unchecked` nodes that the fully selected theorems reach by the edges of `partial`.
    fn unselected_premises(
        &self,
        unchecked: &BTreeSet<ProofNode>,
        partial: &BTreeMap<ProofNode, BTreeSet<ProofNode>>,
    ) -> BTreeSet<String> {
        let theorems = self.decomposition.tree.theorems.iter().map(|plan| ProofNode::Fact(plan.fact));
        let mut pending: Vec<ProofNode> = theorems.filter(|claim| !unchecked.contains(claim)).collect();
        let mut reached = BTreeSet::new();
        while let Some(claim) = pending.pop() {
            if reached.insert(claim) {
                pending.extend(partial.get(&claim).into_iter().flatten());
            }
        }
        reached.intersection(unchecked).map(|claim| self.name(*claim)).collect()
    }

    /// The closure of `required` under the obligations that their proofs use, restricted to attempted ones.
    fn needed(&mut self, required: BTreeSet<ObligationIdx>) -> BTreeSet<ObligationIdx> {
        let mut needed = BTreeSet::new();
        let mut todo: Vec<ObligationIdx> = required.into_iter().collect();
        while let Some(obligation_idx) = todo.pop() {
            if !self.attempts.contains_key(&obligation_idx) || !needed.insert(obligation_idx) {
                continue;
            }
            for claim in self.used_by(obligation_idx) {
                match claim {
                    ProofNode::Obligation(used) => todo.push(used),
                    ProofNode::Fact(_) | ProofNode::Inherited(_) => {}
                }
            }
        }
        needed
    }

    fn uses(&mut self, needed: &BTreeSet<ObligationIdx>) -> BTreeSet<String> {
        let claims: BTreeSet<ProofNode> = needed.iter().flat_map(|idx| self.used_by(*idx)).collect();
        let facts = claims.into_iter().filter(|claim| match claim {
            ProofNode::Fact(_) | ProofNode::Inherited(_) => true,
            ProofNode::Obligation(_) => false,
        });
        facts.map(|claim| self.name(claim)).collect()
    }

    fn used_by(&mut self, obligation_idx: ObligationIdx) -> Vec<ProofNode> {
        let labels = match self.attempts.get(&obligation_idx).map(|attempt| &attempt.finding) {
            Some(Finding::Proved { used, .. }) => used,
            Some(Finding::PossibleCounterexample { .. } | Finding::Unknown(_) | Finding::Failed(_))
            | None => {
                return Vec::new();
            }
        };
        let rests_on = &self.decomposition.tree.obligations[obligation_idx].dependencies;
        let mut used: Vec<ProofNode> = rests_on.iter().filter_map(claim_of).collect();
        used.extend(labels.iter().flat_map(|label| self.claims_of(obligation_idx, label)));
        used
    }
}

fn obligation_verdict(
    attempt: &Attempt,
    search: Option<&CounterexampleSearch>,
    on: Option<Vec<String>>,
) -> ObligationVerdict {
    match (&attempt.finding, on, search.map(|search| &search.finding)) {
        (Finding::Proved { means, .. }, None, _) => ObligationVerdict::Proved(*means),
        (Finding::Proved { .. }, Some(on), _) => ObligationVerdict::Blocked { on },
        (_, _, Some(SearchFinding::Refuted(refutation))) => ObligationVerdict::Refuted(refutation.clone()),
        (_, _, Some(SearchFinding::Possible { counterexample, open })) => {
            let states = UnconfirmedCounterexample::States(counterexample.clone(), open.clone());
            ObligationVerdict::PossibleCounterexample(states)
        }
        (Finding::PossibleCounterexample { model }, _, Some(SearchFinding::NotFound) | None) => {
            ObligationVerdict::PossibleCounterexample(UnconfirmedCounterexample::Model(model.clone()))
        }
        (Finding::Unknown(reason), _, Some(SearchFinding::NotFound) | None) => {
            ObligationVerdict::Undecided(reason.clone())
        }
        (Finding::Failed(error), _, Some(SearchFinding::NotFound) | None) => {
            ObligationVerdict::Failed(error.clone())
        }
    }
}

/// Whether a solver error indicates a bug in this program, as opposed to an unavailable solver or result.
fn is_internal_error(error: &SolverError) -> bool {
    match error {
        SolverError::IllFormed(_) | SolverError::WrongVersion { .. } | SolverError::Internal(_) => true,
        SolverError::Spawn { .. } | SolverError::NotKept => false,
    }
}

impl TheoremVerdict {
    /// Whether the safety part of the theorem is proved, and its liveness part has no proof.
    pub fn awaits_liveness(&self) -> bool {
        self.status == TheoremStatus::NoProof && self.alternative.is_some()
    }
}

impl Verdicts {
    /// The exit status of the run for this module.
    pub fn exit(&self) -> ExitStatus {
        let internal = if self.internal.is_empty() { ExitStatus::Proved } else { ExitStatus::Internal };
        let is_empty = (self.n_selected == 0 && !self.is_sharded) || !self.has_theorem;
        let selection = if is_empty { ExitStatus::NothingSelected } else { ExitStatus::Proved };
        let theorems = self.theorems.iter().map(|verdict| verdict.status.exit());
        let vacuity = self.vacuity.iter().enumerate().map(|(check_idx, verdict)| match verdict {
            VacuityVerdict::NoneFound | VacuityVerdict::NotSelected => ExitStatus::Proved,
            VacuityVerdict::Contradictory { .. } if self.allowed_checks.contains(&check_idx) => {
                ExitStatus::Proved
            }
            VacuityVerdict::Contradictory { .. } => ExitStatus::Vacuous,
            VacuityVerdict::NotChecked(_) => ExitStatus::Undecided,
        });
        theorems.chain(vacuity).fold(internal.and(selection), ExitStatus::and)
    }

    /// Takes over the status of those of some theorems that have a proof only in the verdicts of another family, and
    /// returns their names. No other verdict changes, so a theorem that is blocked on one of them stays blocked.
    pub fn adopt(
        &mut self,
        tree: &ProofTree,
        (other, its_tree): (&Self, &ProofTree),
        names: &BTreeSet<String>,
    ) -> BTreeSet<String> {
        let mut adopted = BTreeSet::new();
        for (plan, verdict) in tree.theorems.iter().zip(&mut self.theorems.0) {
            let same = its_tree
                .theorems
                .iter()
                .zip(&other.theorems)
                .find(|(it, _)| (&it.name, it.span) == (&plan.name, plan.span));
            let Some((_, proved)) =
                same.filter(|(_, it)| it.status.has_proof() && names.contains(&plan.name))
            else {
                continue;
            };
            if !verdict.status.has_proof() {
                let (alternative, candidates, tried, needed, goals, uses) = Default::default();
                *verdict = TheoremVerdict {
                    status: proved.status.clone(),
                    alternative,
                    candidates,
                    tried,
                    needed,
                    goals,
                    uses,
                };
                adopted.insert(plan.name.clone());
            }
        }
        adopted
    }

    /// Whether the proof of a theorem is written or kept, and so may be about a statement of any form.
    pub fn is_given(&self, theorem: usize) -> bool {
        self.kernel.of(theorem).is_some_and(|proof| proof.method != UNTYPED)
    }

    /// The name of the rule or the method that the verdict on a theorem is about, if one has been tried.
    pub fn method<'a>(&self, plan: &'a TheoremPlan, verdict: &TheoremVerdict) -> Option<&'a str> {
        let of_kernel = self.kernel.of(plan.fact).filter(|_| !verdict.goals.is_empty());
        of_kernel.map(|proof| proof.method).or_else(|| Some(&plan.alternatives[verdict.alternative?].name))
    }

    /// The verdict on a goal of the kernel. The last goal of a proof depends on all that the proof uses.
    pub fn of_goal(&self, goal: &ReportedGoal) -> ObligationVerdict {
        match self.blocked_proofs.get(&goal.theorem).filter(|_| goal.goal.kind == GoalKind::Whole) {
            Some(on) => ObligationVerdict::Blocked { on: on.clone() },
            None => ObligationVerdict::Proved(ClosingMethod::Kernel),
        }
    }

    /// The goals of the kernel's proofs that a selected theorem needs, each once.
    pub fn kernel_goals(&self) -> impl Iterator<Item = (GoalId, &ReportedGoal)> {
        let needed: BTreeSet<GoalId> =
            self.theorems.iter().flat_map(|verdict| &verdict.goals).copied().collect();
        needed.into_iter().map(|id| (id, &self.kernel.goals[id]))
    }

    /// Whether the selection covers the whole module.
    pub fn is_complete(&self) -> bool {
        !self.is_partial && self.n_selected > 0
    }

    /// Whether every theorem of the module is proved.
    pub fn is_verified(&self) -> bool {
        self.is_complete()
            && self.exit() == ExitStatus::Proved
            && self.theorems.iter().all(|verdict| verdict.status == TheoremStatus::Proved)
    }
}
