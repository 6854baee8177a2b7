//! The well-definedness obligations of each branch of an action: its guards, its next values, and the
//! abstract step that it simulates.
//!
//! NOTE(guards): where `f[x]` is undefined, a guard `f[x] \notin Int` may be true in TLA+, and so enable a
//! step that the sorted reading, in which `f[x]` is always an integer, excludes. The conditions of the guards
//! are proved from the invariants and from the guards that have no conditions, once for each specification.
//! Later theorems depend on that proof ([`DefinedGuards`]).
//!
//! A *branch* is one disjunct of an action, as guards and next values. A *condition* is a well-definedness
//! condition. It is *open* if rewriting does not prove it. The *sorted reading* of a formula is its
//! interpretation in many-sorted logic.

use std::cell::OnceCell;
use std::collections::BTreeSet;
use std::sync::Arc;

use lang::typed::alpha::Key;
use lang::typed::{Binder, Expr, LocalId, Time, VariableId};

use super::cone::{Cone, with_always};
use super::open_conditions::OpenConditions;
use super::typed_variables::{VariableTypes, is_never_taken};
use crate::action::{Branch, Step};
use crate::decompose::specification::Specification;
use crate::decompose::step_context::{StepContext, StepGoal, branch_context};
use crate::decompose::tree_builder::TreeBuilder;
use crate::expr;
use crate::obligation::{self, Goal, Hypothesis, NodeId, ObligationIdx, ObligationKind, Source};
use crate::program::Program;
use crate::well_definedness::{Analysis, Condition, Demand, Shapes, terminations};

/// A proof that the guards of a branch are well defined, which later theorems need not repeat.
#[derive(Clone, Debug)]
pub(crate) struct DefinedGuards {
    pub(super) specification: Key,
    branch: String,
    /// The obligations of the proof, and the theorem whose invariant it assumes.
    pub(in crate::decompose) sources: Vec<Source>,
}

/// Generates the well-definedness obligations for the steps of one theorem.
pub(in crate::decompose) struct StepConditions<'p> {
    program: &'p Program,
    /// The index of the theorem.
    index: usize,
    specification: &'p Specification,
    types: Arc<VariableTypes>,
    analysis: Analysis<'p>,
    shapes: OnceCell<Shapes>,
    cone: Cone,
}

impl<'p> StepConditions<'p> {
    /// Creates the generator for a theorem whose property reads the given variables.
    pub(in crate::decompose) fn new(
        program: &'p Program,
        out: &mut TreeBuilder,
        index: usize,
        specification: &'p Specification,
        variables: &BTreeSet<VariableId>,
    ) -> Self {
        let types = out.specifications.types_of(program, specification);
        let cone = Cone::of(program, variables, &types.steps().collect::<Vec<_>>());
        let analysis = types.analysis(program, specification);
        Self { program, index, specification, types, analysis, shapes: OnceCell::new(), cone }
    }

    /// Returns the dependencies of an earlier proof that the guards of a branch are well defined; empty if
    /// there is none.
    pub(in crate::decompose) fn earlier_proof(&self, out: &TreeBuilder, branch: &Branch) -> Vec<Source> {
        // Branches of several actions may have the same name.
        let is_same = |known: &&DefinedGuards| {
            self.specification.next.len() == 1
                && known.specification == self.specification.key
                && known.branch == branch.name
        };
        out.defined_guards.iter().find(is_same).map_or_else(Vec::new, |known| known.sources.clone())
    }

    /// Adds the obligations of a branch of the initial predicate.
    pub(in crate::decompose) fn initial(
        &self,
        out: &mut TreeBuilder,
        node: NodeId,
        context: &StepContext<'_>,
    ) -> Vec<ObligationIdx> {
        let (branch, kind) = (context.step.branch, ObligationKind::Initiation);
        let mut obligations = self.obligations(out, node, context, "values", self.next_values(branch), &kind);
        obligations.extend(self.guards(out, node, context, branch, &kind));
        obligations
    }

    /// Adds the obligations of a formula that must hold in the initial states.
    pub(in crate::decompose) fn initial_goal(
        &self,
        out: &mut TreeBuilder,
        node: NodeId,
        context: &StepContext<'_>,
        goal: &Expr,
    ) -> Vec<ObligationIdx> {
        let conditions = self.analysis.conditions(&expr::prime(self.program, goal), Demand::Goal);
        self.obligations(out, node, context, "parts", conditions, &ObligationKind::Initiation)
    }

    /// Adds the obligations of a branch of the next-state action.
    pub(in crate::decompose) fn step(
        &self,
        out: &mut TreeBuilder,
        node: NodeId,
        context: &StepContext<'_>,
    ) -> Vec<ObligationIdx> {
        if !self.cone.is_changed_by(context.step.branch) {
            return Vec::new();
        }
        let branch = with_always(self.program, self.specification, context.step.branch);
        let kind = ObligationKind::Consecution { branch: branch.name.clone() };
        let mut obligations =
            self.obligations(out, node, context, "values", self.next_values(&branch), &kind);
        if out.common_dependencies.is_empty() {
            let guards = self.guards(out, node, context, &branch, &kind);
            if !guards.is_empty() {
                let sources = guards.iter().copied().map(Source::Obligation);
                out.defined_guards.push(DefinedGuards {
                    specification: self.specification.key.clone(),
                    branch: branch.name.clone(),
                    sources: std::iter::once(Source::Fact(self.index)).chain(sources).collect(),
                });
            }
            obligations.extend(guards);
        }
        obligations
    }

    /// Whether some step has a condition that does not follow from its guards, so that a type invariant is
    /// needed.
    pub(in crate::decompose) fn needs_invariant(&self) -> bool {
        self.types.steps().filter(|branch| self.cone.is_changed_by(branch)).any(|branch| {
            let mut conditions = self.next_values(branch);
            conditions.extend(self.analysis.branch(branch).guard_conditions().0);
            let (known, _, _) = branch_context(self.program, branch, &[]);
            !self.open(conditions, &Step::new(self.program, branch, &known)).is_empty()
        })
    }

    /// Returns the conditions of an abstract action whose parameters are `witnesses`, for all values of
    /// `binders`.
    pub(in crate::decompose) fn of_abstract_action(
        &self,
        binders: &[Binder],
        witnesses: &[LocalId],
        action: &Expr,
    ) -> Vec<Condition> {
        self.analysis.goal_conditions(binders, witnesses, action)
    }

    /// Returns the conditions of the next values that a branch assigns to the variables in the cone of
    /// influence.
    fn next_values(&self, branch: &Branch) -> Vec<Condition> {
        let mut walk = self.analysis.branch(branch);
        let mut conditions = Vec::new();
        for id in self.cone.0.iter().copied().filter(|id| !branch.keeps(*id)) {
            let defined =
                self.types.is_typed(id).then(|| walk.repeated_value_conditions(id, Demand::Defined));
            // `VariableTypes` found that another `[][A]_v` gives the type, or that the branch is never taken.
            let may_be_untyped = self.specification.next.len() > 1 || is_never_taken(self.program, branch);
            let is_untyped = |it: &Condition| it.is_impossible() || it.untyped_variable().is_some();
            let defined = defined.filter(|defined| !(may_be_untyped && defined.iter().any(is_untyped)));
            conditions
                .extend(defined.unwrap_or_else(|| walk.repeated_value_conditions(id, Demand::Projected)));
        }
        conditions
    }

    /// Adds the obligations of the guards of a branch. They assume only the guards that have no conditions.
    fn guards(
        &self,
        out: &mut TreeBuilder,
        node: NodeId,
        context: &StepContext<'_>,
        branch: &Branch,
        kind: &ObligationKind,
    ) -> Vec<ObligationIdx> {
        let (conditions, is_total) = self.analysis.branch(branch).guard_conditions();
        if conditions.is_empty() {
            return Vec::new();
        }
        let guards = branch.guards.iter().zip(is_total).filter(|(_, is_total)| *is_total);
        let branch = Branch { guards: guards.map(|(guard, _)| guard.clone()).collect(), ..branch.clone() };
        let shared = context.shared;
        let termination_obligations = terminations(self.program, &conditions);
        let (known, _, _) = branch_context(self.program, &branch, &shared.pre_state);
        let open = self.open(conditions, &Step::new(self.program, &branch, &known));
        if open.is_empty() {
            return termination_obligations.into_iter().collect();
        }
        // Include the facts about constants: assumptions often state the set that the members of a quorum
        // belong to.
        let all: Vec<Hypothesis> = shared.pre_state.iter().chain(&shared.constants).cloned().collect();
        let (known, guards, typing) = branch_context(self.program, &branch, &all);
        let step = Step::new(self.program, &branch, &known);
        add_open_conditions(out, node, &context.with_step(&step, guards, typing), "guards", &open, kind)
            .into_iter()
            .chain(termination_obligations)
            .collect()
    }

    /// Adds the obligations for conditions that may assume all hypotheses of a step.
    pub(in crate::decompose) fn obligations(
        &self,
        out: &mut TreeBuilder,
        node: NodeId,
        context: &StepContext<'_>,
        name: &str,
        conditions: Vec<Condition>,
        kind: &ObligationKind,
    ) -> Vec<ObligationIdx> {
        let termination_obligations = terminations(self.program, &conditions);
        let open = self.open(conditions, context.step);
        add_open_conditions(out, node, context, name, &open, kind)
            .into_iter()
            .chain(termination_obligations)
            .collect()
    }

    /// Returns the conditions that rewriting does not close in a step.
    pub(in crate::decompose) fn open(&self, conditions: Vec<Condition>, step: &Step<'_>) -> OpenConditions {
        if conditions.is_empty() {
            return OpenConditions::default();
        }
        OpenConditions::in_step(step, self.shapes.get_or_init(|| Shapes::of(self.program)), conditions)
    }
}

/// Adds one obligation for each case of each open condition.
fn add_open_conditions(
    out: &mut TreeBuilder,
    node: NodeId,
    context: &StepContext<'_>,
    name: &str,
    open: &OpenConditions,
    kind: &ObligationKind,
) -> Vec<ObligationIdx> {
    let Some(formula) = open.formula() else { return Vec::new() };
    let goal = Goal::Step(formula.clone());
    let claim = obligation::OriginalFormula { before: context.shared.before.clone(), branch: None, goal };
    let stated = StepGoal {
        name,
        raw: &formula,
        time: Time::Now,
        forward: context.step.substitute_next(&formula),
        now: None,
        kind,
        claim: Arc::new(claim),
        span: formula.span,
        trail: Vec::new(),
    };
    let obligations = context.add_cases(out, node, &stated);
    let path = format!("{}.{name}", out.tree.nodes[node].path);
    open.annotate_obligations(
        context.step.program,
        out,
        &path,
        &obligations,
        (&context.shared.before, Some(context.step.branch)),
    );
    obligations
}
