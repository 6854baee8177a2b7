//! Computes the verdicts on obligations, theorems and the module from the results of the proof attempts.
//!
//! Invariants: a theorem counts as proved only if every obligation that one of its alternatives needs is
//! proved, and everything that those proofs use is proved or an assumption, transitively. There is no other
//! path to [`TheoremStatus::Proved`]. Dependencies are traced through hypothesis labels, and an unknown label
//! ends the run as an internal error. Other modules can read a status, and can change it only by recording a
//! [side check](checks), or by adopting the finished verdict of another family.
//!
//! An *alternative* is one way to prove a theorem, such as induction. In a refinement, an alternative has a
//! *part* for each branch (case) of the action, and each *candidate* proof of a part names an abstract step
//! that the branch may simulate. A *helper lemma* is an obligation that the prover conjectures and offers to
//! others as a hypothesis, such as a *continuity lemma*: that a predicate, once true, stays true across an
//! action. A *fact* is an assumption, axiom or theorem of the module. A `claim` is a node of the dependency
//! graph: a fact, an imported theorem or an obligation.

pub mod checks;
mod read_only;

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};

use eval::replay::Counterexample;
use lang::typed::FactKind;
use solver::backend::{SolverError, UnknownReason};
use vcgen::decompose::Decomposition;
use vcgen::graph::{ProofGraph, ProofNode};
use vcgen::obligation::{
    Alternative, ClosingMethod, Hypothesis, NodeId, ObligationIdx, ObligationKind, Part, ProofTree, Source,
    TheoremPlan, VacuityCheck, VacuitySubject,
};
use verdict::obligation::VacuityVerdict;
use verdict::theorem::TheoremStatus;

use self::checks::SideCheck;
pub use self::read_only::ReadOnly;
use crate::attempt::{Attempt, Finding};
use crate::evidence::{CounterexampleSearch, Evidence, Refutation, SearchFinding, UnevaluatedPart};
use crate::select::Selection;
use crate::unfinished::Unfinished;
use verdict::exit::ExitStatus;

/// The verdicts for a module.
#[derive(Clone, Debug, Default)]
pub struct Verdicts {
    /// The verdict on each attempted obligation.
    pub obligations: BTreeMap<ObligationIdx, ObligationVerdict>,
    /// The verdict on each theorem, in the order of the proof tree.
    pub theorems: ReadOnly<TheoremVerdict>,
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
    /// Names of the facts that its proofs use directly.
    pub uses: BTreeSet<String>,
}

/// The chosen alternative of each theorem.
pub type AlternativeChoices = Vec<ChosenAlternative>;

/// A proof alternative of a theorem, with a candidate proof for each of its parts.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ChosenAlternative {
    /// The index of the alternative.
    pub alternative: usize,
    /// For each part, the index of the candidate proof.
    pub candidates: Vec<usize>,
}

impl ChosenAlternative {
    /// Chooses for each part of an alternative the first candidate proof with a selected obligation, or else
    /// the first one.
    pub fn first_candidates(
        tree: &ProofTree,
        selection: &Selection,
        plan: &TheoremPlan,
        alternative: usize,
    ) -> Self {
        let parts = plan.alternatives.get(alternative).into_iter().flat_map(|chosen| &chosen.parts);
        let first = |part: &Part| next_candidate(tree, selection, plan, part, 0).unwrap_or(0);
        Self { alternative, candidates: parts.map(first).collect() }
    }
}

/// The first candidate proof of a part, starting at index `from`, that has a selected obligation.
pub fn next_candidate(
    tree: &ProofTree,
    selection: &Selection,
    plan: &TheoremPlan,
    part: &Part,
    from: usize,
) -> Option<usize> {
    let is_selected = |idx: &ObligationIdx| selection.selects(&tree.obligations[*idx].id, Some(&plan.name));
    (from..part.candidates.len())
        .find(|candidate| part.candidates[*candidate].obligations.iter().any(is_selected))
}

/// The selected obligations of a theorem's chosen alternative. If only some of them are selected, the result
/// also includes the theorem's helper lemmas that the selection names. Otherwise helper lemmas, which belong
/// to no alternative, are attempted only where they are used.
pub fn selected_obligations(
    tree: &ProofTree,
    selection: &Selection,
    plan: &TheoremPlan,
    chosen: &ChosenAlternative,
) -> BTreeSet<ObligationIdx> {
    let Some(alternative) = plan.alternatives.get(chosen.alternative) else {
        return BTreeSet::new();
    };
    let id = |obligation_idx: ObligationIdx| &tree.obligations[obligation_idx].id;
    let is_selected = |idx: &ObligationIdx| selection.selects(id(*idx), Some(&plan.name));
    let mut selected: BTreeSet<ObligationIdx> =
        alternative.obligations_with(&chosen.candidates).filter(is_selected).collect();
    if alternative.obligations_with(&chosen.candidates).all(|idx| selected.contains(&idx)) {
        return selected;
    }
    let in_alternatives: BTreeSet<ObligationIdx> =
        plan.alternatives.iter().flat_map(Alternative::all_obligations).collect();
    let helpers = tree.obligations.iter_enumerated().filter(|(idx, obligation)| {
        obligation.kind != ObligationKind::Vacuity
            && !in_alternatives.contains(idx)
            && selection.selects(&obligation.id, None)
            && root_node(tree, obligation.node) == root_node(tree, plan.node)
    });
    selected.extend(helpers.map(|(idx, _)| idx));
    selected
}

/// Whether all obligations of a theorem's chosen alternative are selected.
fn is_fully_selected(
    tree: &ProofTree,
    selection: &Selection,
    plan: &TheoremPlan,
    chosen: &ChosenAlternative,
) -> bool {
    let is_selected = |idx: ObligationIdx| selection.selects(&tree.obligations[idx].id, Some(&plan.name));
    plan.alternatives
        .get(chosen.alternative)
        .is_none_or(|it| it.obligations_with(&chosen.candidates).all(is_selected))
}

/// The obligations that the chosen alternative requires. Continuity lemmas count only where a proof uses them,
/// unless individual obligations were selected, in which case all selected ones count.
pub(crate) fn required_obligations(
    tree: &ProofTree,
    selection: &Selection,
    plan: &TheoremPlan,
    chosen: &ChosenAlternative,
) -> BTreeSet<ObligationIdx> {
    let mut required = selected_obligations(tree, selection, plan, chosen);
    if is_fully_selected(tree, selection, plan, chosen) {
        required.retain(|idx| !matches!(tree.obligations[*idx].kind, ObligationKind::Continuity { .. }));
    }
    required
}

/// Whether an obligation that a proof uses may be attempted, because it or its whole theorem is selected.
/// Continuity lemmas, lemmas about recursions and auxiliary invariants are conjectured by the prover and may be false,
/// so they are always attempted when used.
pub fn is_selected_with_owner(
    decomposition: &Decomposition,
    selection: &Selection,
    obligation_idx: ObligationIdx,
) -> bool {
    let tree = &decomposition.tree;
    let root = root_node(tree, tree.obligations[obligation_idx].node);
    let owner = tree.theorems.iter().find(|plan| root_node(tree, plan.node) == root);
    is_selected_in(tree, selection, owner, obligation_idx)
}

/// Like [`is_selected_with_owner`], given the plan that the obligation belongs to.
pub(crate) fn is_selected_in(
    tree: &ProofTree,
    selection: &Selection,
    owner: Option<&TheoremPlan>,
    obligation_idx: ObligationIdx,
) -> bool {
    let obligation = &tree.obligations[obligation_idx];
    let is_auxiliary = tree.generated_invariants.iter().any(|found| {
        found.whole == obligation_idx
            || found.conjuncts.iter().any(|it| it.obligations.contains(&obligation_idx))
    });
    if is_auxiliary
        || matches!(
            obligation.kind,
            ObligationKind::Termination { .. }
                | ObligationKind::Postcondition { .. }
                | ObligationKind::Continuity { .. }
        )
    {
        return true;
    }
    // The well-definedness of an assumption belongs to every theorem that uses the assumption.
    if owner.is_none() && obligation.undefined.is_some() {
        return true;
    }
    let name = owner.map(|plan| plan.name.as_str());
    let is_helper = || {
        !owner
            .iter()
            .flat_map(|plan| &plan.alternatives)
            .any(|it| it.all_obligations().any(|idx| idx == obligation_idx))
    };
    selection.selects(&obligation.id, name) || (selection.may_use(&obligation.id, name) && is_helper())
}

/// The root of the subtree that contains `node`.
pub fn root_node(tree: &ProofTree, mut node: NodeId) -> NodeId {
    while let Some(parent) = tree.nodes[node].parent {
        node = parent;
    }
    node
}

/// The indices of the selected vacuity checks: those that the selection names, and those of theorems with a
/// selected obligation.
pub fn selected_vacuity(decomposition: &Decomposition, selection: &Selection) -> BTreeSet<usize> {
    let tree = &decomposition.tree;
    // Computed once per theorem, not once per check.
    let taken: LazyCell<BTreeSet<&str>, _> = LazyCell::new(|| {
        let is_taken = |plan: &&TheoremPlan| {
            (0..plan.alternatives.len()).any(|alternative| {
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

/// Computes the verdicts for a module from the attempts at its obligations, the chosen alternatives, and the
/// set of imported theorems that are not proved.
pub fn compute_verdicts(
    decomposition: &Decomposition,
    selection: &Selection,
    attempts: &BTreeMap<ObligationIdx, Attempt>,
    evidence: &Evidence,
    choice: &AlternativeChoices,
    unproved_elsewhere: &BTreeSet<usize>,
) -> Verdicts {
    let mut judge = VerdictBuilder {
        decomposition,
        selection,
        attempts,
        evidence,
        choice,
        unproved_imports: unproved_elsewhere,
        graph: ProofGraph::default(),
        internal: BTreeSet::new(),
    };
    judge.build_graph();
    judge.verdicts()
}

struct VerdictBuilder<'a> {
    decomposition: &'a Decomposition,
    selection: &'a Selection,
    attempts: &'a BTreeMap<ObligationIdx, Attempt>,
    evidence: &'a Evidence,
    choice: &'a AlternativeChoices,
    /// The imported theorems that are not proved in their modules.
    unproved_imports: &'a BTreeSet<usize>,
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
        }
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
        is_fully_selected(tree, self.selection, &tree.theorems[theorem_idx], &self.choice[theorem_idx])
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
            let has_no_proof =
                plan.alternatives.iter().all(|alternative| alternative.all_obligations().next().is_none());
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
        let selected = selected_vacuity(self.decomposition, self.selection);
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
            let theorem_status = if tried.is_empty() && !self.selection.selects_theorem(&plan.name) {
                TheoremStatus::NotSelected
            } else if plan.omitted {
                TheoremStatus::Assumed
            } else if unproved.contains(&claim) && n_failed == 0 && on.is_empty() {
                TheoremStatus::NoProof
            } else if tried.is_empty() {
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
            let uses = self.uses(&needed);
            theorems.push(TheoremVerdict {
                status: theorem_status,
                alternative: (!tried.is_empty()).then_some(self.choice[theorem_idx].alternative),
                candidates: self.choice[theorem_idx].candidates.clone(),
                tried: tried.union(&needed).copied().collect(),
                needed,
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
    pub(crate) fn adopt(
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
                let (alternative, candidates, tried, needed, uses) = Default::default();
                *verdict = TheoremVerdict {
                    status: proved.status.clone(),
                    alternative,
                    candidates,
                    tried,
                    needed,
                    uses,
                };
                adopted.insert(plan.name.clone());
            }
        }
        adopted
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
