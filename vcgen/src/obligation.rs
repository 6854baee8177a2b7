//! Obligations, stated in the user's vocabulary, and the proof tree that holds them.
//!
//! Each node is named by a path of source names, which is stable under unrelated edits.
//!
//! A *branch* is one disjunct of an action, as guards and next values. An obligation is *closed* if it is
//! proved without the solver. Otherwise it is *open*.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use lang::diag::Diagnostic;
use lang::ids::{IdVec, define_id};
use lang::source::Span;
use lang::typed::alpha::Key;
use lang::typed::{Expr, LocalId};

use crate::action::Branch;
use crate::decompose::{SpecPosition, liveness};
use crate::program::Program;
use crate::step_limit::TooLarge;
use crate::trail::Trail;

define_id! {
    /// An obligation of a [`ProofTree`].
    pub struct ObligationIdx;
}
define_id! {
    /// A node of a [`ProofTree`].
    pub struct NodeId;
}

/// All obligations of a module, as a tree.
#[derive(Clone, Debug, Default)]
pub struct ProofTree {
    /// All nodes; children have greater ids than their parents.
    pub nodes: IdVec<NodeId, Node>,
    /// All obligations, in the order of the tree.
    pub obligations: IdVec<ObligationIdx, Obligation>,
    /// One entry for each fact of the module that is a theorem, in order.
    pub theorems: Vec<TheoremPlan>,
    /// Continuity lemmas: each is a node whose obligations are proved once and used by name.
    pub continuity: Vec<ContinuityLemma>,
    /// Vacuity checks: obligations that must not be provable.
    pub vacuity: Vec<VacuityCheck>,
    /// The checks of the decomposition itself, if requested.
    pub rechecks: Vec<Recheck>,
    /// The derivation (trail) of each obligation that was split from a formula, if requested.
    pub trails: BTreeMap<ObligationIdx, Trail>,
    /// The automatically generated invariants.
    pub generated_invariants: Vec<GeneratedInvariants>,
    /// Every formula that some obligation may assume of all reachable states of a specification.
    pub derived_invariants: Vec<DerivedInvariant>,
    /// The goals of the liveness theorems, in order.
    pub liveness: Vec<liveness::Goal>,
    /// The obligations that are too large to attempt. They are not proved.
    pub too_large: BTreeMap<ObligationIdx, TooLarge>,
    /// Notes for the user, for example about structured proofs.
    pub notes: Vec<String>,
}

/// A formula that is an invariant of a specification, if its sources are proved.
#[derive(Clone, Debug)]
pub struct DerivedInvariant {
    /// The theorem that states it, or the label of its hypothesis.
    pub name: String,
    /// The state predicate.
    pub formula: Expr,
    /// Identifies the specification.
    pub specification: Key,
    /// Everything that it depends on.
    pub sources: Vec<Source>,
}

/// Automatically generated invariants, which are proved together.
#[derive(Clone, Debug)]
pub struct GeneratedInvariants {
    /// The first theorem that may use them, and the specification.
    pub about: SpecPosition,
    /// Their conjuncts.
    pub conjuncts: Vec<Conjunct>,
    /// The formula of each conjunct.
    pub formulas: Vec<Expr>,
    /// The obligation that depends on all of theirs. Every proof that uses one of them depends on it.
    pub whole: ObligationIdx,
    /// Whether they follow from the earlier invariants in each state, rather than by induction.
    pub is_implied: bool,
}

/// A node of the tree.
#[derive(Clone, Debug)]
pub struct Node {
    /// Its path: `Invariance.step.Phase1b.then.MsgInv1b.3.new`.
    pub path: String,
    /// A short description.
    pub title: String,
    /// Its parent; `None` for the node of a theorem.
    pub parent: Option<NodeId>,
    /// Its children, in order.
    pub children: Vec<NodeId>,
    /// The obligation, if this is a leaf.
    pub obligation: Option<ObligationIdx>,
    /// The span of the source that it comes from.
    pub span: Span,
}

/// How a theorem is to be proved: by the first of its alternatives whose obligations are all proved.
#[derive(Clone, Debug)]
pub struct TheoremPlan {
    /// The fact, as a position in `typed::Module::facts`.
    pub fact: usize,
    /// The theorem's name.
    pub name: String,
    /// Its node.
    pub node: NodeId,
    /// The alternatives, in the order in which they are tried; empty if it is assumed (`OMITTED`) or
    /// no proof rule applies.
    pub alternatives: Vec<Alternative>,
    /// The error, if no proof rule applies, or a liveness goal has no proof. The theorem is then not proved,
    /// whatever its alternatives show, and nothing may depend on it.
    pub rejection: Option<Diagnostic>,
    /// The premises under which the alternatives prove it, if it is a lemma about states.
    pub type_premises: Vec<TypePremise>,
    /// The obligations that prove those premises too. The first alternatives have them, if there are any.
    pub proof_of_type_premises: Vec<ObligationIdx>,
    /// The inherited theorems that it takes over without a proof that their steps are well defined, as positions in
    /// `typed::Module::inherited`. The plan is valid only if the instance satisfies their implicit assumptions.
    pub restated: BTreeSet<usize>,
    /// The parts of specifications that are checked for vacuity along with it, by the key of the specification.
    pub checked_parts: BTreeSet<(Key, SpecificationPart)>,
    /// Whether the user wrote `OMITTED`.
    pub omitted: bool,
    /// How many hints (`BY ...`) its proof text has.
    pub hints: usize,
    /// Whether it belongs to the root module.
    pub root: bool,
    /// The span of the theorem's name.
    pub span: Span,
}

/// A part of a specification that can make a theorem vacuous.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum SpecificationPart {
    /// The initial predicate.
    Initial,
    /// The branches of the next-state action.
    Actions,
}

impl TheoremPlan {
    /// The type premises that a proof by the alternative at this position assumes without proving them.
    pub fn assumed_types(&self, alternative: Option<usize>) -> &[TypePremise] {
        let proof = &self.proof_of_type_premises;
        let chosen = alternative.and_then(|position| self.alternatives.get(position));
        let has_proof = |chosen: &Alternative| proof.iter().all(|idx| chosen.obligations.contains(idx));
        if !proof.is_empty() && chosen.is_some_and(has_proof) { &[] } else { &self.type_premises }
    }
}

/// A premise about the type of a variable, which the prover adds to a lemma about states.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct TypePremise {
    /// The name of the variable, or of the first of them. It is empty if there is none.
    pub variable: String,
    /// The premise as the user would write it.
    pub text: String,
}

/// One way to prove a theorem.
#[derive(Clone, Debug)]
pub struct Alternative {
    /// `induction`, `implied`, `direct`, `natural induction`, ...
    pub name: String,
    /// Its node (the theorem's own if there is one alternative only).
    pub node: NodeId,
    /// Its obligations, excluding those of its parts.
    pub obligations: Vec<ObligationIdx>,
    /// The parts that have several candidate proofs, each chosen independently.
    pub parts: Vec<Part>,
    /// For an induction over steps: the conjuncts of the invariant.
    pub conjuncts: Vec<Conjunct>,
    /// For an induction on a number, a set or a sequence: that variable.
    pub variable: Option<LocalId>,
}

/// A part of an alternative, proved by the first of its candidates whose obligations are all proved.
#[derive(Clone, Debug)]
pub struct Part {
    /// The branch that must simulate an abstract step.
    pub branch: String,
    /// The candidates, in the order in which they are tried; at least one.
    pub candidates: Vec<CandidateProof>,
}

/// The name of the candidate proof that a branch leaves the abstract state unchanged.
pub const STUTTERS: &str = "unchanged";

/// One candidate proof of a part: a guess at the abstract step that the branch simulates.
#[derive(Clone, Debug)]
pub struct CandidateProof {
    /// The abstract step: `V!VoteFor(a = a, b = m.bal, v = m.val)`, or `unchanged`, or `any`.
    pub name: String,
    /// The parameters of that step that have a witness, each with it.
    pub witnesses: Vec<(LocalId, Expr)>,
    /// Its obligations.
    pub obligations: Vec<ObligationIdx>,
}

impl Alternative {
    /// An alternative without parts and conjuncts.
    pub(crate) fn of(name: &str, node: NodeId, obligations: Vec<ObligationIdx>) -> Self {
        Self {
            name: name.to_owned(),
            node,
            obligations,
            parts: Vec::new(),
            conjuncts: Vec::new(),
            variable: None,
        }
    }

    /// The same alternative, as an induction on a variable.
    pub(crate) fn on(self, variable: LocalId) -> Self {
        Self { variable: Some(variable), ..self }
    }

    /// The obligations that prove it, given the index of the candidate for each part; the default index is 0.
    ///
    /// # Panics
    ///
    /// If a part has no such candidate: omitting its obligations would be unsound.
    pub fn obligations_with(&self, choices: &[usize]) -> impl Iterator<Item = ObligationIdx> {
        let all_choices = choices.iter().copied().chain(std::iter::repeat(0));
        let chosen = self.parts.iter().zip(all_choices).map(|(part, choice)| &part.candidates[choice]);
        let of_parts = chosen.flat_map(|choice| choice.obligations.iter().copied());
        self.obligations.iter().copied().chain(of_parts)
    }

    /// The obligations that prove it with the last candidate of each part.
    pub fn last_obligations(&self) -> impl Iterator<Item = ObligationIdx> {
        let candidates = self.parts.iter().filter_map(|part| part.candidates.last());
        self.obligations
            .iter()
            .copied()
            .chain(candidates.flat_map(|candidate| candidate.obligations.iter().copied()))
    }

    /// Its obligations, with those of all candidates.
    pub fn all_obligations(&self) -> impl Iterator<Item = ObligationIdx> {
        let candidates = self.parts.iter().flat_map(|part| &part.candidates);
        self.obligations
            .iter()
            .copied()
            .chain(candidates.flat_map(|candidate| candidate.obligations.iter().copied()))
    }
}

/// A conjunct of an invariant, with its obligations.
#[derive(Clone, Debug)]
pub struct Conjunct {
    /// Its name, which is also the label of the hypothesis that it holds before a step.
    pub name: String,
    /// Its span.
    pub span: Span,
    /// Its obligations, of all branches.
    pub obligations: Vec<ObligationIdx>,
    /// The facts that have it, or a part of it, as a premise. A proof that uses one of them may use it too.
    pub supports: Vec<usize>,
    /// Whether it states the domain of a function, or membership in one. Rewriting then uses it everywhere,
    /// and unsat cores do not show that.
    pub is_typing: bool,
}

/// An automatically generated lemma that a predicate, once true, stays true across an action.
#[derive(Clone, Debug)]
pub struct ContinuityLemma {
    /// The operator.
    pub operator: String,
    /// The action branch.
    pub branch: String,
    /// The obligations that prove it.
    pub obligations: Vec<ObligationIdx>,
}

/// An obligation that must not be provable.
#[derive(Clone, Debug)]
pub struct VacuityCheck {
    /// The formulas that are checked for a contradiction.
    pub subject: VacuitySubject,
    /// The obligation whose goal is `FALSE`.
    pub obligation: ObligationIdx,
    /// The span of the subject.
    pub span: Span,
    /// The instances of assumptions that are among the hypotheses.
    pub instances: Vec<QuantifierInstance>,
    /// The branch that the check is about, as the user wrote it.
    pub branch: Option<Branch>,
}

/// An instance of a formula `\A x \in S : P`.
#[derive(Clone, Debug)]
pub struct QuantifierInstance {
    /// The label of the hypothesis that states it.
    pub label: String,
    /// The values of the bound variables.
    pub values: Vec<(LocalId, Expr)>,
    /// `P` with these values.
    pub body: Expr,
}

/// The formulas that a vacuity check tests for a contradiction.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum VacuitySubject {
    /// The module's assumptions, axioms and omitted theorems together.
    Assumptions,
    /// An action branch together with the invariants of a theorem.
    Action {
        /// The theorem.
        theorem: String,
        /// The branch.
        branch: String,
    },
    /// The initial predicate of a theorem.
    Initial {
        /// The theorem.
        theorem: String,
    },
}

/// A goal to prove from hypotheses.
#[derive(Clone, Debug)]
pub struct Obligation {
    /// Its path in the tree.
    pub id: String,
    /// Its node.
    pub node: NodeId,
    /// The kind of obligation.
    pub kind: ObligationKind,
    /// The hypotheses, in order of relevance.
    pub hypotheses: Vec<Hypothesis>,
    /// The formula to prove.
    pub goal: Expr,
    /// The facts used to rewrite the goal and hypotheses. The verdict depends on them regardless of the unsat
    /// core.
    pub dependencies: Vec<Source>,
    /// How decomposition closed it, if it did so without the solver.
    pub closed: Option<Closed>,
    /// How much solver effort it deserves.
    pub effort: Effort,
    /// The conjunct, lemma or formula that is proved, as the user wrote it.
    pub span: Span,
    /// The action, for steps.
    pub action: Option<Span>,
    /// The original formula that it is a part of; `None` for auxiliary obligations.
    pub original: Option<Arc<OriginalFormula>>,
    /// The same for a formula that only the proof needs, such as a premise of a liveness rule, or the
    /// state predicate that a well-definedness obligation follows from.
    pub conjecture: Option<Arc<OriginalFormula>>,
    /// The term that must be defined, if it is a well-definedness obligation.
    pub undefined: Option<UndefinedTerm>,
}

/// The details to report if a well-definedness obligation is not proved.
#[derive(Clone, Debug)]
pub struct UndefinedTerm {
    /// The term, as TLA+; none for the case in which an unbounded variable lies outside its sort.
    pub term: Option<String>,
    /// A formula that would establish the condition; none if the term may lie outside its sort wherever it
    /// occurs.
    pub remedy: Option<Remedy>,
}

/// A formula, classified by where the user should add it.
#[derive(Clone, Debug)]
pub enum Remedy {
    /// The term is never defined, so the case in which it is evaluated must be excluded.
    Unreachable,
    /// It is about constants.
    Assumption(String),
    /// It is about one state.
    Invariant(Expr),
    /// There is none, because the condition is false in a reachable state.
    Reachable,
    /// It is about the next state.
    Guard(String),
}

/// How much solver effort an obligation deserves.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Effort {
    /// A small budget: it belongs to a guessed proof or invariant, and other guesses follow.
    Guess,
    /// A reduced budget: another alternative follows if it is not proved.
    Tentative,
    /// A reduced budget, but with every strategy: it is one of a few plausible guesses.
    Likely,
    /// The full budget.
    #[default]
    Decisive,
}

/// The formula that an obligation is a part of, before rewriting and splitting. A state or step refutes it if
/// `before` and the branch are true and the goal is false.
#[derive(Clone, Debug)]
pub struct OriginalFormula {
    /// The hypotheses about the current state: the initial predicate, or invariants.
    pub before: Arc<[Expr]>,
    /// The branch of the action, if there is a step.
    pub branch: Option<Arc<Branch>>,
    /// The goal.
    pub goal: Goal,
}

/// The goal of an original formula.
#[derive(Clone, Debug)]
pub enum Goal {
    /// A formula about the only state, or about the next state if there is a step. It is stored unprimed.
    State(Expr),
    /// A formula about the step itself.
    Step(Expr),
}

impl Goal {
    /// The formula as written.
    pub fn as_written(&self) -> &Expr {
        match self {
            Self::State(formula) | Self::Step(formula) => formula,
        }
    }
}

impl OriginalFormula {
    /// The goal as a formula about the current and the next state.
    pub fn formula(&self, program: &Program) -> Expr {
        match &self.goal {
            Goal::State(formula) if self.branch.is_some() => crate::expr::prime(program, formula),
            Goal::State(formula) | Goal::Step(formula) => formula.clone(),
        }
    }
}

/// A check of the decomposition: the original formula must follow from the cases that were left open. This
/// confirms both the split and the cases that decomposition closed.
#[derive(Clone, Debug)]
pub struct Recheck {
    /// The cases, each with its statement, universally closed over the variables that it introduced.
    pub cases: Vec<(ObligationIdx, Expr)>,
    /// The formula with its hypotheses, excluding the cases. Its id is that of their parent node.
    pub whole: Obligation,
    /// The formula restricted to the elements that the step does not add to sets, if the open cases are
    /// exactly those about added elements.
    pub rest: Option<Expr>,
}

/// The tier (relevance rank) of hypotheses that are unlikely to be needed.
const LAST_TIER: u8 = 2;

impl Recheck {
    /// The obligation that the formula follows from the open cases.
    pub fn obligation(&self, tree: &ProofTree) -> Obligation {
        self.with_cases(tree, self.whole.goal.clone(), 0)
    }

    /// The same obligation for the elements that the step does not add, if that covers all closed cases.
    pub fn rest(&self, tree: &ProofTree) -> Option<Obligation> {
        self.rest.as_ref().map(|rest| self.with_cases(tree, rest.clone(), LAST_TIER))
    }

    fn with_cases(&self, tree: &ProofTree, goal: Expr, tier: u8) -> Obligation {
        let open = self.cases.iter().filter(|(case, _)| tree.obligations[*case].closed.is_none());
        let stated = open.map(|(case, stated)| Hypothesis {
            role: Role::Known,
            label: format!("case:{}", tree.obligations[*case].id),
            formula: stated.clone(),
            sources: vec![Source::Obligation(*case)],
            tier,
        });
        let mut whole = Obligation { goal, ..self.whole.clone() };
        whole.hypotheses.extend(stated);
        whole
    }
}

/// How an obligation was closed without the solver.
#[derive(Clone, Debug)]
pub struct Closed {
    /// The method.
    pub means: ClosingMethod,
    /// Labels of the hypotheses that were used.
    pub used: Vec<String>,
}

/// The method that closed an obligation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum ClosingMethod {
    /// The action changes nothing that the conjunct reads.
    Frame,
    /// It is about the old elements of a growing set, which the induction hypothesis covers.
    Increment,
    /// Rewriting made it true, made its premises false, or made it equal to a hypothesis.
    Rewriting,
    /// Z3 answered unsat.
    Z3,
    /// The model checker has explored all states of a model without parameters.
    ModelCheck,
    /// The kernel has proved it in its untyped encoding.
    Kernel,
}

/// The kinds of obligation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ObligationKind {
    /// The initial states satisfy the conjunct.
    Initiation,
    /// The action preserves the conjunct.
    Consecution {
        /// Name of the action branch.
        branch: String,
    },
    /// The action is a step of the abstract specification, or a stuttering step of it.
    Simulation {
        /// Name of the action branch.
        branch: String,
    },
    /// A state predicate, once true, stays true across the action.
    Continuity {
        /// The operator.
        operator: String,
        /// Name of the action branch.
        branch: String,
    },
    /// The formula follows from the hypotheses, without induction over steps.
    Implication,
    /// Base or step of an induction over numbers or finite sets.
    Induction,
    /// A recursive call decreases a measure.
    Termination {
        /// The operator.
        operator: String,
    },
    /// The result of a recursive definition has a property, if the results of its calls do.
    Postcondition {
        /// The operator.
        operator: String,
    },
    /// Must not be provable.
    Vacuity,
}

/// A branch as the subject of a sentence. One that is not an operator's body has only a position as its name.
fn describe_branch(name: &str) -> String {
    if name.chars().all(|it| it.is_ascii_digit() || it == '.') {
        format!("disjunct `{name}` of the action")
    } else {
        format!("`{name}`")
    }
}

impl ObligationKind {
    /// The wording for reports: the title, then the sentences for proved, not proved and refuted.
    pub fn descriptions(&self) -> [String; 4] {
        match self {
            Self::Initiation => [
                "initiation".to_owned(),
                "holds in every initial state".to_owned(),
                "may not hold in an initial state".to_owned(),
                "does not hold in an initial state".to_owned(),
            ],
            Self::Consecution { branch } => {
                let action = describe_branch(branch);
                [
                    format!("consecution of {action}"),
                    format!("{action} preserves it"),
                    format!("{action} may not preserve it"),
                    format!("{action} does not preserve it"),
                ]
            }
            Self::Simulation { branch } => {
                let action = describe_branch(branch);
                [
                    format!("simulation of {action}"),
                    format!("{action} is allowed by the abstract specification"),
                    format!("{action} may not be allowed by the abstract specification"),
                    format!("{action} is not allowed by the abstract specification"),
                ]
            }
            Self::Continuity { operator, branch } => {
                let action = describe_branch(branch);
                [
                    format!("continuity of `{operator}` across {action}"),
                    format!("`{operator}`, once true, stays true across {action}"),
                    format!("{action} may make `{operator}` false"),
                    format!("{action} makes `{operator}` false"),
                ]
            }
            Self::Implication => [
                "implication".to_owned(),
                "follows from the hypotheses".to_owned(),
                "may not follow from the hypotheses".to_owned(),
                "does not follow from the hypotheses".to_owned(),
            ],
            Self::Induction => [
                "induction".to_owned(),
                "this case of the induction holds".to_owned(),
                "this case of the induction may not hold".to_owned(),
                "the statement is false for some value".to_owned(),
            ],
            Self::Termination { operator } => [
                format!("termination of `{operator}`"),
                "this recursive call decreases the measure".to_owned(),
                "this recursive call may not decrease the measure, so it may not terminate".to_owned(),
                "this recursive call does not decrease the measure".to_owned(),
            ],
            Self::Postcondition { operator } => [
                format!("postcondition of `{operator}`"),
                "the result has this property if those of the recursive calls do".to_owned(),
                "the result may not have this property".to_owned(),
                "the result does not have this property".to_owned(),
            ],
            Self::Vacuity => [
                "vacuity".to_owned(),
                "the premises do not contradict each other".to_owned(),
                "the premises contradict each other, so anything follows".to_owned(),
                "the premises do not contradict each other".to_owned(),
            ],
        }
    }
}

/// A hypothesis of an obligation.
#[derive(Clone, Debug)]
pub struct Hypothesis {
    /// The path of the formula that it states; unique within the obligation.
    pub label: String,
    /// The assumed formula.
    pub formula: Expr,
    /// Everything that it depends on.
    pub sources: Vec<Source>,
    /// Its relevance rank: the solver's first attempts get only the lowest tiers, and tier 0 is always
    /// asserted.
    pub tier: u8,
    /// Its role in the obligation.
    pub role: Role,
}

/// The role of a hypothesis in its obligation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    /// A guard of the action.
    Guard,
    /// A premise of the goal.
    Premise,
    /// Any other fact.
    Known,
}

impl Obligation {
    /// Marks the goal as no part of a theorem's statement, so that a counterexample refutes no theorem.
    pub(crate) fn make_conjecture(&mut self) {
        self.conjecture = self.original.take();
    }

    /// The hypotheses with a label. Labels are unique; if two were equal, a proof would depend on both.
    pub fn hypotheses_named<'o>(&'o self, label: &'o str) -> impl Iterator<Item = &'o Hypothesis> {
        self.hypotheses.iter().filter(move |hypothesis| hypothesis.label == label)
    }

    /// The total number of nodes in its goal and hypotheses.
    pub fn n_nodes(&self) -> u64 {
        let formulas = self.hypotheses.iter().map(|hypothesis| &hypothesis.formula).chain([&self.goal]);
        formulas.map(|formula| u64::from(formula.n_nodes())).sum()
    }
}

impl Hypothesis {
    /// Whether it is a guard of the obligation's action.
    pub fn is_guard(&self) -> bool {
        self.role == Role::Guard
    }

    /// Whether it is a premise of the goal, or a guard of its action.
    pub fn belongs_to_goal(&self) -> bool {
        self.role != Role::Known
    }

    /// A premise of the goal.
    pub fn premise(label: impl Into<String>, formula: Expr) -> Self {
        Self { role: Role::Premise, ..Self::local(label, formula) }
    }

    /// A guard of the obligation's action.
    pub fn guard(label: impl Into<String>, formula: Expr) -> Self {
        Self { role: Role::Guard, ..Self::local(label, formula) }
    }

    /// A hypothesis local to the obligation: it is in tier 0 and has no dependencies.
    pub fn local(label: impl Into<String>, formula: Expr) -> Self {
        Self { label: label.into(), formula, sources: Vec::new(), tier: 0, role: Role::Known }
    }
}

/// A dependency of a hypothesis, and so of any verdict that uses it. A hypothesis without sources is a
/// premise of the obligation, a guard of its action, or its induction hypothesis.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Source {
    /// An assumption, axiom or theorem: a position in `typed::Module::facts`.
    Fact(usize),
    /// Another obligation, proved separately: a continuity lemma, or an earlier conjunct in the next state.
    Obligation(ObligationIdx),
    /// A theorem of an instantiated module: a position in `typed::Module::inherited`.
    Inherited(usize),
    /// A definition of the module.
    Definition(String),
}

impl Source {
    /// The obligation, if it is one.
    pub fn obligation(&self) -> Option<ObligationIdx> {
        if let Self::Obligation(idx) = self { Some(*idx) } else { None }
    }
}
