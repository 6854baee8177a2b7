//! The pool: the goals of a module, all their derivations, and the results of their obligations.
//!
//! Invariant: nothing is removed. A goal is proved once a derivation of it is complete and uses only proved
//! goals, so the proved goals are a least fixed point, and a cycle proves nothing.

use std::collections::{BTreeMap, BTreeSet};

use infer::SearchEnd;
use instances::sampled_counterexamples::SampledCounterexample;
use lang::ids::{IdVec, define_id};
use lang::typed::alpha::{Key, key};
use lang::typed::{FactKind, Time, VariableId};
use solver::discharge::Round;
use vcgen::decompose::liveness::Goal as Case;
use vcgen::decompose::{Approach, Decomposition, Derivation, DerivationId, Leaf, Premises, Subject};
use vcgen::obligation::ObligationIdx;

use super::prover::solve::Tactic;
use crate::attempt::{Attempt, Withdrawn};
use crate::evidence::ViolatingTrace;
use crate::evidence::search::Searches;
use crate::imported::ImportedModules;
use crate::selected::ChosenAlternative;

define_id! {
    /// A theorem of the module, in the order of the source.
    pub(super) struct GoalId;
}

/// A set of implicit assumptions, as indices of facts.
pub(super) type Assumptions = BTreeSet<usize>;

/// A theorem, with what the search knows about it.
pub(super) struct Goal {
    pub(super) fact: usize,
    /// Its derivations, oldest first.
    pub(super) derivations: Vec<DerivationId>,
    /// The derivation from the earlier theorems and nothing else, if there is one.
    pub(super) written: Option<DerivationId>,
    /// The derivation that has proved it.
    pub(super) proof: Option<DerivationId>,
    /// Its vacuity checks, if the kernel's proof of it is reported. That is decided when the search is over.
    pub(super) checks: Option<DerivationId>,
    /// The implicit assumptions that its next derivation may make.
    pub(super) assumptions: Assumptions,
    pub(super) approach: Approach,
    /// The first derivation with a trace that violates it, and the assumptions that such a trace satisfies.
    pub(super) violated: Option<(DerivationId, Assumptions)>,
    /// Whether no assumption excludes its violation.
    pub(super) is_false: bool,
    /// Whether the search neither attempts nor assumes it.
    pub(super) is_skipped: bool,
    /// For each trace that violates it, the weakest of its assumptions that excludes the trace.
    pub(super) excluding: Assumptions,
    /// The conditions under which it has a proof, although it is violated without them.
    pub(super) proved_if: Assumptions,
    /// Whether inference knows a counterexample to its induction.
    pub(super) is_not_inductive: bool,
    /// How the last inference for it has ended, if it has had one.
    pub(super) inference: Option<Inference>,
    /// The last trace that violates it.
    pub(super) trace: Option<ViolatingTrace>,
    /// The same from the search without sorts.
    pub(super) sampled_violation: Option<SampledCounterexample>,
    /// What that search has against it under its assumptions: a violation, or a counterexample to induction.
    pub(super) sampled: Option<SampledCounterexample>,
    /// Its specifications, once they are needed.
    pub(super) subjects: Option<Vec<Subject>>,
}

impl Goal {
    /// Whether later goals may assume it before it is proved.
    fn may_be_assumed(&self) -> bool {
        self.violated.is_none() && !self.is_skipped
    }
}

/// The first part of the names of conjuncts that are conditions of well-definedness.
pub(super) const CONDITION: &str = "defined.";

/// The end of inference for a goal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Inference {
    /// No reachable states could be generated.
    WithoutSamples,
    /// It has searched, and its session has this many candidates.
    Searched { end: SearchEnd, n_candidates: usize },
}

/// How far a derivation has come.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Status {
    /// Some obligation of its own is not proved.
    #[default]
    Open,
    /// Its obligations are proved, but use one that is not.
    Blocked,
    /// Its obligations are proved, and so are those that they use.
    Complete,
    /// So are the goals that they use.
    Proved,
}

/// The state of a derivation.
#[derive(Clone, Debug, Default)]
pub(super) struct Progress {
    pub(super) status: Status,
    /// The alternative that is proved, or that came closest.
    pub(super) choice: ChosenAlternative,
    /// The last solver round that it has had.
    pub(super) round: Option<Round>,
    /// The facts that its proof uses directly. Once it is proved, all implicit assumptions that it depends on.
    pub(super) uses: BTreeSet<usize>,
    /// Whether all its obligations have been attempted, also after a failure.
    pub(super) is_fully_attempted: bool,
    /// Whether the work ran out before its last round had ended.
    pub(super) is_cut_off: bool,
    pub(super) approach: Approach,
}

/// Where auxiliary invariants come from.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Origin {
    /// The module's own predicates.
    Stated,
    /// Inference.
    Inferred,
}

/// Auxiliary invariants that are proved together.
pub(super) struct Group {
    pub(super) derivation: DerivationId,
    pub(super) name: String,
    pub(super) origin: Origin,
    /// The position of the specification in the theorem that asked for the group.
    pub(super) position: usize,
    pub(super) specification: Key,
    pub(super) conjuncts: Vec<Leaf>,
    variables: BTreeSet<VariableId>,
}

/// The goals and derivations of a module.
pub(super) struct Pool {
    pub(super) decomposition: Decomposition,
    pub(super) goals: IdVec<GoalId, Goal>,
    goal_of_fact: BTreeMap<usize, GoalId>,
    pub(super) progress: BTreeMap<DerivationId, Progress>,
    /// The proved groups, and all proved derivations, in the order of their proofs.
    pub(super) groups: Vec<Group>,
    pub(super) proofs: Vec<DerivationId>,
    pub(super) attempts: BTreeMap<ObligationIdx, Attempt>,
    /// The last round that each postponed obligation has had.
    pub(super) postponed: BTreeMap<ObligationIdx, Round>,
    /// The tactics with which obligations have been retried.
    pub(super) retried: BTreeSet<(ObligationIdx, Tactic)>,
    /// The implicit assumptions without which an obligation has failed.
    pub(super) needed_assumptions: BTreeSet<(ObligationIdx, usize)>,
    pub(super) withdrawn: Withdrawn,
    pub(super) searches: Searches,
    pub(super) imports: ImportedModules,
    /// The name of each conjunct that a group has had, by its key.
    names: BTreeMap<Key, String>,
    /// For each inferred conjunct, the text of the formula that it is part of, as inference has written it.
    pub(super) readable: BTreeMap<Key, String>,
    /// The conjuncts that the module has saved and that no sample falsifies, for each specification.
    pub(super) saved_conjuncts: BTreeMap<Key, Vec<Leaf>>,
    /// The types by rule of each specification that has needed them.
    pub(super) types: BTreeMap<Key, BTreeMap<VariableId, infer::ProposedType>>,
}

impl Pool {
    /// A pool with a goal for each theorem, and with the derivations that the decomposition has.
    pub(super) fn new(decomposition: Decomposition) -> Self {
        let facts = decomposition.program.module.facts.iter().enumerate();
        let theorems = facts.filter(|(_, fact)| fact.kind == FactKind::Theorem);
        let assumptions: Assumptions = decomposition.implicit_facts().collect();
        let goal = |(fact, _)| Goal {
            fact,
            derivations: Vec::new(),
            written: None,
            proof: None,
            checks: None,
            assumptions: assumptions.clone(),
            approach: Approach::default(),
            violated: None,
            is_false: false,
            is_skipped: false,
            excluding: Assumptions::new(),
            proved_if: Assumptions::new(),
            is_not_inductive: false,
            inference: None,
            trace: None,
            sampled_violation: None,
            sampled: None,
            subjects: None,
        };
        let mut goals: IdVec<GoalId, Goal> = theorems.map(goal).collect();
        let goal_of_fact: BTreeMap<usize, GoalId> =
            goals.iter_enumerated().map(|(id, it)| (it.fact, id)).collect();

        let mut progress = BTreeMap::new();
        for (id, derivation) in decomposition.derivations().iter_enumerated() {
            let goal = &mut goals[goal_of_fact[&derivation.plan.fact]];
            goal.derivations.push(id);
            goal.written = Some(id);
            progress.insert(id, Progress::default());
        }

        Self {
            decomposition,
            goals,
            goal_of_fact,
            progress,
            groups: Vec::new(),
            proofs: Vec::new(),
            attempts: BTreeMap::new(),
            postponed: BTreeMap::new(),
            retried: BTreeSet::new(),
            needed_assumptions: BTreeSet::new(),
            withdrawn: Withdrawn::default(),
            searches: Searches::default(),
            imports: ImportedModules::new(),
            names: BTreeMap::new(),
            readable: BTreeMap::new(),
            saved_conjuncts: BTreeMap::new(),
            types: BTreeMap::new(),
        }
    }

    pub(super) fn derivation(&self, id: DerivationId) -> &Derivation {
        &self.decomposition.derivations()[id]
    }

    pub(super) fn status(&self, id: DerivationId) -> Status {
        self.progress.get(&id).map_or(Status::Open, |progress| progress.status)
    }

    pub(super) fn goal_of_fact(&self, fact: usize) -> Option<GoalId> {
        self.goal_of_fact.get(&fact).copied()
    }

    /// The name of a goal's theorem.
    pub(super) fn name(&self, goal: GoalId) -> &str {
        &self.decomposition.program.module.facts[self.goals[goal].fact].name
    }

    /// The last derivation of a goal that makes no other assumptions than the goal does now.
    pub(super) fn latest(&self, goal: GoalId) -> Option<DerivationId> {
        let Goal { derivations, assumptions, .. } = &self.goals[goal];
        derivations
            .iter()
            .copied()
            .rfind(|id| self.derivation(*id).premises.assumptions.is_subset(assumptions))
    }

    /// The specifications of a goal.
    pub(super) fn subjects(&mut self, goal: GoalId) -> Vec<Subject> {
        let Goal { fact, subjects, .. } = &mut self.goals[goal];
        subjects.get_or_insert_with(|| self.decomposition.subjects(*fact)).clone()
    }

    /// Whether a goal needs a proof, and may have one.
    pub(super) fn is_open(&self, goal: GoalId) -> bool {
        let known = &self.goals[goal];
        known.proof.or(known.checks).is_none()
            && !known.is_false
            && !known.is_skipped
            && !self.has_no_rule(goal)
    }

    /// Whether the sorted prover is known to have no rule for a goal.
    pub(super) fn has_no_rule(&self, goal: GoalId) -> bool {
        self.goals[goal]
            .derivations
            .first()
            .is_some_and(|id| self.derivation(*id).plan.alternatives.is_empty())
    }

    /// The cases of a violation that a derivation must exclude.
    pub(super) fn liveness_cases(&self, id: DerivationId) -> &[Case] {
        &self.decomposition.tree.liveness[self.derivation(id).extent.liveness.clone()]
    }

    /// Whether a goal has a liveness property, and everything else of it is proved.
    pub(super) fn awaits_liveness(&self, goal: GoalId) -> bool {
        let is_waiting = |id: &DerivationId| {
            self.status(*id) == Status::Blocked
                && self.liveness_cases(*id).iter().any(|it| it.derivation.is_none())
        };
        self.goals[goal].derivations.iter().any(is_waiting)
    }

    /// The keys of the conjuncts that theorems state.
    pub(super) fn theorem_conjuncts(&mut self) -> BTreeSet<Key> {
        let subjects = self.goals.ids().flat_map(|goal| self.subjects(goal));
        subjects.flat_map(|subject| subject.conjuncts).map(|leaf| key(&leaf.formula)).collect()
    }

    /// The variables that a formula reads.
    pub(super) fn variables(&self, conjunct: &Leaf) -> BTreeSet<VariableId> {
        let mut read = BTreeSet::new();
        vcgen::expr::reads(&self.decomposition.program, &conjunct.raw, Time::Now, &mut read);
        read
    }

    /// Whether a derivation is proved, and depends on no other implicit assumptions than these.
    fn is_proved_under(&self, id: DerivationId, assumptions: &Assumptions) -> bool {
        self.progress.get(&id).is_some_and(|it| it.status == Status::Proved && it.uses.is_subset(assumptions))
    }

    /// The premises of the derivation of a goal from the theorems before it.
    pub(super) fn written_premises(&self, goal: GoalId, assumptions: Assumptions) -> Premises {
        let mut premises = Premises { assumptions, ..Premises::default() };
        for earlier in self.goals.ids().take_while(|id| *id < goal).map(|id| &self.goals[id]) {
            // The well-definedness obligations of a failed derivation would only block this one.
            let untried = earlier.written.filter(|id| self.progress[id].round.is_none());
            match earlier.proof.or(untried) {
                Some(id) => premises.derivations.push(id),
                None if earlier.may_be_assumed() => premises.statements.push(earlier.fact),
                None => {}
            }
        }
        premises
    }

    /// The proved goals and groups that may help a goal under some assumptions. Unless the derivation
    /// `is_independent`, it also assumes the earlier theorems that are open.
    pub(super) fn premises(
        &mut self,
        goal: GoalId,
        assumptions: &Assumptions,
        is_independent: bool,
    ) -> Premises {
        let subjects = self.subjects(goal);
        let is_related = |specification: &Key, variables: &BTreeSet<VariableId>| {
            subjects.iter().any(|it| it.key == *specification && !it.slice.is_disjoint(variables))
        };

        let mut premises = Premises { assumptions: assumptions.clone(), ..Premises::default() };
        let groups = self.groups.iter().filter(|it| is_related(&it.specification, &it.variables));
        premises
            .derivations
            .extend(groups.map(|it| it.derivation).filter(|id| self.is_proved_under(*id, assumptions)));

        for other in self.goals.ids().filter(|id| *id != goal) {
            let Goal { fact, proof, .. } = self.goals[other];
            match proof {
                Some(id) if !self.is_proved_under(id, assumptions) => {}
                Some(id) if other < goal => premises.derivations.push(id),
                // With `--only`, a theorem counts as proved if none of its selected obligations fails.
                Some(id) if self.progress[&id].round.is_none() => {}
                Some(id) => {
                    let may_help = self.subjects(other).iter().any(|it| is_related(&it.key, &it.variables));
                    premises.derivations.extend(may_help.then_some(id));
                }
                None if other < goal && !is_independent && self.goals[other].may_be_assumed() => {
                    premises.statements.push(fact);
                }
                None => {}
            }
        }
        premises
    }

    /// Whether two sets of premises give the same hypotheses.
    pub(super) fn has_same_hypotheses(&self, new: &Premises, old: &Premises) -> bool {
        let hypotheses = |premises: &Premises| {
            let (theorems, groups): (Vec<DerivationId>, Vec<DerivationId>) =
                premises.derivations.iter().partition(|id| self.derivation(**id).is_theorem);
            let theorems = theorems.into_iter().map(|id| self.derivation(id).plan.fact);
            (theorems.chain(premises.statements.iter().copied()).collect::<BTreeSet<usize>>(), groups)
        };
        new.assumptions == old.assumptions && hypotheses(new) == hypotheses(old)
    }

    /// The conjuncts that premises state about a specification, by key.
    pub(super) fn known_conjuncts(
        &mut self,
        premises: &Premises,
        specification: &Key,
    ) -> BTreeMap<Key, Leaf> {
        let groups = self.groups.iter().filter(|it| premises.derivations.contains(&it.derivation));
        let groups = groups.filter(|it| it.specification == *specification);
        let mut known: Vec<Leaf> = groups.flat_map(|it| it.conjuncts.iter().cloned()).collect();

        let theorems = premises.derivations.iter().map(|id| self.derivation(*id)).filter(|it| it.is_theorem);
        let facts: Vec<usize> = theorems.map(|it| it.plan.fact).chain(premises.statements.clone()).collect();
        for fact in facts {
            let subjects = self.subjects(self.goal_of_fact[&fact]).into_iter();
            known.extend(subjects.filter(|it| it.key == *specification).flat_map(|it| it.conjuncts));
        }
        known.into_iter().map(|leaf| (key(&leaf.formula), leaf)).collect()
    }

    /// Gives a conjunct the name that it has in all groups. One that the module does not define gets a number.
    pub(super) fn named(&mut self, mut conjunct: Leaf) -> Leaf {
        let key = key(&conjunct.formula);
        if !self.names.contains_key(&key) {
            let is_free = |name: &String| !self.names.values().any(|taken| taken == name);
            let prefix = if conjunct.name.starts_with(CONDITION) { CONDITION } else { "inferred." };
            let own = Some(conjunct.name.clone())
                .filter(|name| name.starts_with(char::is_alphabetic) && name != prefix);
            let numbered = (1..=self.names.len() + 1).map(|number| format!("{prefix}{number}"));
            let name = own.into_iter().chain(numbered).find(is_free).unwrap_or_default();
            self.names.insert(key.clone(), name);
        }
        conjunct.name.clone_from(&self.names[&key]);
        conjunct
    }

    /// The path segment for the next group.
    pub(super) fn next_group_name(&self) -> String {
        let numbered = (2..).map(|number: usize| format!("{}{number}", vcgen::decompose::FOUND));
        let mut names = std::iter::once(vcgen::decompose::FOUND.to_owned()).chain(numbered);
        names.find(|name| self.groups.iter().all(|it| it.name != *name)).unwrap_or_default()
    }

    /// Records a group whose derivation is complete. It has only proved premises.
    pub(super) fn add_group(
        &mut self,
        derivation: DerivationId,
        name: String,
        origin: Origin,
        subject: &Subject,
        conjuncts: Vec<Leaf>,
    ) {
        let variables = conjuncts.iter().flat_map(|it| self.variables(it)).collect();
        let (position, specification) = (subject.position.1, subject.key.clone());
        self.groups.push(Group { derivation, name, origin, position, specification, conjuncts, variables });
        self.record_proof(derivation);
    }

    /// Marks the goals as proved that have a complete derivation from proved goals, under their own assumptions
    /// and those that are `granted` to all. Returns them. A derivation that needs some of the `conditions` only
    /// closes its goal.
    pub(super) fn settle(&mut self, granted: &Assumptions, conditions: &Assumptions) -> Vec<GoalId> {
        let mut proved = Vec::new();
        loop {
            let n_proved = proved.len();
            for goal in self.goals.ids().filter(|id| self.goals[*id].proof.is_none()).collect::<Vec<_>>() {
                let Goal { derivations, assumptions, .. } = &self.goals[goal];
                let is_proof = |id: &DerivationId| {
                    let depends_on = (self.status(*id) == Status::Complete).then(|| self.assumptions_of(*id));
                    depends_on.flatten().is_some_and(|it| it.is_subset(&(assumptions | granted)))
                };
                let Some(id) = derivations.iter().copied().find(is_proof) else { continue };

                let needed = &self.assumptions_of(id).unwrap_or_default() & conditions;
                if needed.is_empty() {
                    self.record_proof(id);
                    self.goals[goal].proof = Some(id);
                    proved.push(goal);
                } else {
                    (self.goals[goal].proved_if, self.goals[goal].is_false) = (needed, true);
                }
            }
            if proved.len() == n_proved {
                return proved;
            }
        }
    }

    /// Records that a complete derivation uses only proved goals.
    pub(super) fn record_proof(&mut self, id: DerivationId) {
        let uses = self.assumptions_of(id).unwrap_or_default();
        let progress = self.progress.entry(id).or_default();
        (progress.status, progress.uses) = (Status::Proved, uses);
        self.proofs.push(id);
        self.decomposition
            .share_only_proved(id, |idx| self.attempts.get(&idx).is_some_and(Attempt::is_proved));
    }

    /// The implicit assumptions that a complete derivation depends on; `None` if it uses an unproved goal.
    fn assumptions_of(&self, id: DerivationId) -> Option<Assumptions> {
        let mut assumptions = Assumptions::new();
        for fact in &self.progress[&id].uses {
            if let Some(goal) = self.goal_of_fact(*fact) {
                assumptions.extend(&self.progress[&self.goals[goal].proof?].uses);
            } else if self.decomposition.implicit_facts().contains(fact) {
                assumptions.insert(*fact);
            }
        }
        Some(assumptions)
    }
}
