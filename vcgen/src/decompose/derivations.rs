//! Appends *derivations* to a decomposition. A derivation has the obligations of one attempt at a theorem, or at
//! a group of auxiliary invariants.
//!
//! Sound: a derivation assumes only its [`Premises`], and each hypothesis names the facts and obligations that it
//! depends on. Nothing here checks that the premises are proved, or that they do not lead back to the derivation.
//! The engine's verdict does, on the dependency graph.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use budget::Budget;
use lang::diag::{Checked, Diagnostic};
use lang::ids::{Id, IdVec, define_id};
use lang::typed::{Expr, ExprKind, Fact, FactKind, Form, ImplicitAssumption, Module};

use super::checks_only::{self, ActionChecks};
use super::facts::FactLibrary;
use super::goal::Leaf;
use super::tree_builder::{DraftObligation, TreeBuilder};
use super::well_definedness::{AssumptionConditions, DefinedCone, DefinedGuards};
use super::{
    Decomposition, Extras, auxiliary, liveness, missing_always, recheck, recursion, theorem, tier, vacuity,
};
use crate::expr;
use crate::obligation::{
    Alternative, Closed, ClosingMethod, ObligationIdx, ObligationKind, ProofTree, Source, TheoremPlan,
};
use crate::program::{Importer, Program, Recursion};
use crate::stack::with_large_stack;
use crate::step_limit::StepLimit;

/// The name of the method that [`Decomposition::derive_by_model_check`] reports.
pub const BY_MODEL_CHECK: &str = "model-check";

define_id! {
    /// A derivation of a [`Decomposition`].
    pub struct DerivationId;
}

/// Everything that a derivation may assume, besides the written assumptions that precede its theorem.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Premises {
    /// The implicit assumptions, as indices of facts.
    pub assumptions: BTreeSet<usize>,
    /// The conclusions of these derivations, in this order.
    pub derivations: Vec<DerivationId>,
    /// The statements of these theorems, as indices of facts.
    pub statements: Vec<usize>,
}

/// The choices in a proof of a theorem that decomposition does not make itself.
#[derive(Clone, Debug, Default)]
pub struct Approach {
    /// Whether the steps of a refinement may assume the invariants of the abstract module.
    pub assumes_abstract_invariants: bool,
    /// Whether the steps of an instance are proved to be well defined even if the theorem restates one of its own.
    pub checks_inherited_steps: bool,
    /// The proof of each liveness goal, by its position.
    pub liveness: BTreeMap<usize, Arc<liveness::Proof>>,
    /// If the theorem's written proof has been checked, the facts on which that depends.
    pub written: Option<Vec<usize>>,
}

/// One attempt at a theorem or at auxiliary invariants.
#[derive(Debug)]
pub struct Derivation {
    /// Its alternatives. Auxiliary invariants have one, under the name of the theorem that asked for them.
    pub plan: TheoremPlan,
    /// Whether it proves the theorem itself.
    pub is_theorem: bool,
    /// What it may assume.
    pub premises: Premises,
    /// The parts of the tree that it has added.
    pub extent: Extent,
    conclusions: Conclusions,
}

/// The positions in each list of a [`ProofTree`] that were filled at once.
#[derive(Clone, Debug, Default)]
pub struct Extent {
    pub(super) nodes: Range<usize>,
    obligations: Range<usize>,
    pub(super) continuity: Range<usize>,
    /// The vacuity checks.
    pub vacuity: Range<usize>,
    pub(super) rechecks: Range<usize>,
    pub(super) generated_invariants: Range<usize>,
    pub(super) derived_invariants: Range<usize>,
    /// The liveness goals.
    pub liveness: Range<usize>,
    pub(super) notes: Range<usize>,
}

impl Extent {
    /// The parts of a tree after those of `earlier`.
    fn after(earlier: &Self, tree: &ProofTree) -> Self {
        Self {
            nodes: earlier.nodes.end..tree.nodes.len(),
            obligations: earlier.obligations.end..tree.obligations.len(),
            continuity: earlier.continuity.end..tree.continuity.len(),
            vacuity: earlier.vacuity.end..tree.vacuity.len(),
            rechecks: earlier.rechecks.end..tree.rechecks.len(),
            generated_invariants: earlier.generated_invariants.end..tree.generated_invariants.len(),
            derived_invariants: earlier.derived_invariants.end..tree.derived_invariants.len(),
            liveness: earlier.liveness.end..tree.liveness.len(),
            notes: earlier.notes.end..tree.notes.len(),
        }
    }

    /// The obligations.
    pub fn obligations(&self) -> impl Iterator<Item = ObligationIdx> + use<> {
        self.obligations.clone().map(ObligationIdx::from_index)
    }

    /// Whether an obligation is among them.
    pub fn contains(&self, obligation: ObligationIdx) -> bool {
        self.obligations.contains(&obligation.index())
    }
}

/// What other derivations may take from one.
#[derive(Debug, Default)]
struct Conclusions {
    facts: FactLibrary,
    guards: Vec<DefinedGuards>,
    cones: Vec<DefinedCone>,
}

/// The state from which a decomposition is extended.
#[derive(Default)]
pub(super) struct Decomposer {
    /// Its tree is empty between derivations.
    pub(super) builder: TreeBuilder,
    pub(super) derivations: IdVec<DerivationId, Derivation>,
    /// The checks that sets of assumptions are consistent.
    pub(super) consistency_checks: Vec<Extent>,
    /// The assumptions and axioms, rewritten.
    assumptions: FactLibrary,
    assumption_conditions: AssumptionConditions,
    /// The conclusions of the theorems that have been assumed without a derivation.
    statements: BTreeMap<usize, FactLibrary>,
    /// The number of facts before the implicit assumptions.
    n_written: usize,
}

impl std::fmt::Debug for Decomposer {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        out.debug_struct("Decomposer").field("derivations", &self.derivations).finish_non_exhaustive()
    }
}

impl Decomposition {
    /// Prepares a module, and adds the obligations that belong to no theorem.
    pub fn new(module: &Module, limit: StepLimit, extras: Extras) -> Checked<Self> {
        let is_written =
            |fact: &Fact| module.implicit_assumptions.iter().all(|implicit| implicit.statement != fact.name);
        let n_written = module.facts.iter().rposition(is_written).map_or(0, |last| last + 1);

        let mut program = with_large_stack(|| Program::with_step_limit(module, limit));
        if extras.trails {
            program.enable_trails();
        }
        let mut builder = TreeBuilder::default();
        builder.budget = Arc::clone(program.budget());
        builder.split_formulas = extras.rechecks.then(Vec::new);
        let decomposer = Decomposer { builder, n_written, ..Decomposer::default() };
        let mut decomposition = Self { program, tree: ProofTree::default(), decomposer };

        let mut diagnostics = Vec::new();
        decomposition.extend(|program, decomposer| {
            let out = &mut decomposer.builder;
            recursion::add_termination_obligations(program, out, 0, &mut diagnostics);
            decomposer.assumption_conditions.add(program, out, 0);
            for (index, fact) in program.module.facts.iter().enumerate() {
                diagnostics.extend(missing_always::missing_always_warning(program, fact));
                if fact.kind != FactKind::Theorem {
                    decomposer.assumptions.add_formula(program, index);
                }
            }
        });
        Checked { value: decomposition, diagnostics }
    }

    /// Replaces the flag that cancels decomposition.
    pub fn set_stop_flag(&mut self, stop: Arc<AtomicBool>) {
        self.set_step_limit(StepLimit::new(stop));
    }

    /// Runs a function whose derivations are canceled once this work is done.
    pub fn within<T>(&mut self, work: Budget, derive: impl FnOnce(&mut Self) -> T) -> T {
        if !work.is_limited() {
            return derive(self);
        }
        self.set_step_limit(self.program.budget().within(work));
        let result = derive(self);
        self.set_step_limit(self.program.budget().within(Budget::UNLIMITED));
        result
    }

    fn set_step_limit(&mut self, limit: StepLimit) {
        self.program.set_step_limit(limit);
        self.decomposer.builder.budget = Arc::clone(self.program.budget());
    }

    /// The derivations so far.
    pub fn derivations(&self) -> &IdVec<DerivationId, Derivation> {
        &self.decomposer.derivations
    }

    /// The indices of the implicit assumptions among the facts.
    pub fn implicit_facts(&self) -> Range<usize> {
        self.decomposer.n_written..self.program.module.facts.len()
    }

    /// Takes the warnings about specifications that derivations have found.
    pub fn take_warnings(&mut self) -> Vec<Diagnostic> {
        std::mem::take(&mut self.decomposer.builder.specifications.warnings)
    }

    /// Adds a derivation of a theorem. Returns `None` if decomposition was canceled.
    pub fn derive_theorem(
        &mut self,
        fact: usize,
        premises: Premises,
        approach: &Approach,
    ) -> Option<DerivationId> {
        self.derive(fact, true, premises, |program, out, library| {
            Some(theorem::plan_theorem(program, out, library, fact, approach))
        })
    }

    /// Adds a derivation that some formulas are together an inductive invariant of one of the specifications
    /// in a theorem. Returns `None` if decomposition was canceled.
    pub fn derive_invariants(
        &mut self,
        group: &auxiliary::InvariantGroup<'_>,
        premises: Premises,
    ) -> Option<DerivationId> {
        self.derive(group.about.0, false, premises, |program, out, library| {
            auxiliary::plan_invariants(program, out, library, group)
        })
    }

    /// Lets later derivations share only those well-definedness proofs of this one that are proved. The others
    /// belong to an alternative that it has not needed, and may lack hypotheses.
    pub fn share_only_proved(&mut self, id: DerivationId, is_proved: impl Fn(ObligationIdx) -> bool) {
        let guards = &mut self.decomposer.derivations[id].conclusions.guards;
        guards.retain(|it| it.sources.iter().filter_map(Source::obligation).all(&is_proved));
    }

    /// Adds a derivation that stands for a theorem that was not attempted. Its only obligation is `FALSE`.
    pub fn derive_nothing(&mut self, fact: usize) -> DerivationId {
        self.derive_whole(fact, "direct", None)
    }

    /// Adds a derivation of a theorem that the caller has established by a complete model check.
    ///
    /// The model checker applies a recursive function only where it needs a value, but the function is defined only if
    /// the recursion terminates on its whole domain. Returns `None` if there is no measure for that.
    pub fn derive_by_model_check(&mut self, fact: usize) -> Option<DerivationId> {
        let module = &self.program.module;
        let mut functions = BTreeSet::new();
        expr::visit_reachable(module, [&module.facts[fact].statement], |node| {
            if let ExprKind::Apply(id, ..) = node.kind
                && module.operators[id].recursive
                && matches!(module.operators[id].body.kind, ExprKind::Function(..))
            {
                functions.insert(id);
            }
        });
        let mut termination = Vec::new();
        for function in functions {
            termination.extend_from_slice(&self.program.recursion(function)?.sources);
        }

        let closed = Closed { means: ClosingMethod::ModelCheck, used: Vec::new() };
        let id = self.derive_whole(fact, BY_MODEL_CHECK, Some(closed));
        for whole in self.decomposer.derivations[id].plan.alternatives.iter().flat_map(|it| &it.obligations) {
            self.tree.obligations[*whole].dependencies.extend_from_slice(&termination);
        }
        Some(id)
    }

    /// Adds only the vacuity checks of a theorem. Returns `None` if the work is canceled.
    pub fn derive_checks(
        &mut self,
        fact: usize,
        premises: Premises,
        actions: &ActionChecks,
    ) -> Option<DerivationId> {
        self.derive(fact, true, premises, |program, out, library| {
            Some(checks_only::plan(program, out, library, fact, actions))
        })
    }

    /// Adds a derivation without obligations, for a theorem whose failure this error explains.
    pub fn derive_rejection(
        &mut self,
        fact: usize,
        premises: Premises,
        error: &Diagnostic,
    ) -> Option<DerivationId> {
        self.derive(fact, true, premises, |program, out, _| {
            Some(TheoremPlan { rejection: Some(error.clone()), ..theorem::empty_plan(program, out, fact) })
        })
    }

    fn derive_whole(&mut self, fact: usize, method: &'static str, closed: Option<Closed>) -> DerivationId {
        let (plan, extent) = self.extend(|program, decomposer| {
            let out = &mut decomposer.builder;
            out.forget_paths();
            let mut plan = theorem::empty_plan(program, out, fact);
            let draft = DraftObligation {
                kind: ObligationKind::Implication,
                hypotheses: Vec::new(),
                goal: expr::bool(closed.is_some(), plan.span),
                dependencies: Vec::new(),
                closed,
                span: plan.span,
                action: None,
                original: None,
            };
            let obligation = out.add_obligation(plan.node, "whole", "the whole theorem", draft);
            plan.alternatives.push(Alternative::of(method, plan.node, vec![obligation]));
            plan
        });
        let (premises, conclusions) = Default::default();
        self.decomposer.derivations.push(Derivation { plan, is_theorem: true, premises, extent, conclusions })
    }

    /// Adds the vacuity check of the written assumptions, the omitted theorems and these implicit assumptions.
    /// Returns its position in the list of such checks.
    pub fn check_consistency(&mut self, assumptions: &BTreeSet<usize>) -> usize {
        let facts = self.program.module.facts.iter().enumerate();
        let omitted = facts.filter(|(_, fact)| matches!(fact.proof, lang::typed::Proof::Omitted(_)));
        let statements = omitted.map(|(index, _)| index).collect();
        let premises = Premises { assumptions: assumptions.clone(), derivations: Vec::new(), statements };

        let ((), extent) = self.extend(|program, decomposer| {
            let library = decomposer.library(program, usize::MAX, &premises);
            decomposer.builder.forget_paths();
            vacuity::check_assumptions(program, &mut decomposer.builder, &library);
        });
        self.decomposer.consistency_checks.push(extent);
        self.decomposer.consistency_checks.len() - 1
    }

    /// The parts of the tree that each call of [`Self::check_consistency`] has added.
    pub fn consistency_checks(&self) -> &[Extent] {
        &self.decomposer.consistency_checks
    }

    /// Adds an implicit assumption of another analysis of the module, and offers it to the
    /// [shared obligations](Self::shared_obligations). Returns the index of its fact.
    pub fn add_assumption(
        &mut self,
        source: &Module,
        fact: &Fact,
        assumption: ImplicitAssumption,
    ) -> Option<usize> {
        let statement = self.import(source, |importer| importer.formula(&fact.statement))?;
        let index = self.program.module.facts.len();
        self.program.module.facts.push(Fact { statement, ..fact.clone() });
        self.program.module.implicit_assumptions.push(assumption);

        self.extend(|program, decomposer| {
            decomposer.assumption_conditions.add(program, &mut decomposer.builder, index);
            decomposer.assumptions.add_formula(program, index);
        });

        // An assumption with definitions or well-definedness conditions could make its own obligations depend on it.
        let has_definitions = self.program.module.facts[index].statement.has(Form::Apply);
        if !has_definitions && !self.decomposer.assumption_conditions.has_conditions(index) {
            let added = self.decomposer.assumptions.select_formulas(|fact| fact == index);
            let hypotheses = with_large_stack(|| added.constant_facts(&self.program, |_| tier::FACTS));
            for idx in self.shared_obligations() {
                self.tree.obligations[idx].hypotheses.extend(hypotheses.iter().cloned());
            }
        }
        Some(index)
    }

    /// The open obligations that belong to no derivation: that recursions terminate and have their postconditions, and that assumptions are well
    /// defined.
    pub fn shared_obligations(&self) -> BTreeSet<ObligationIdx> {
        let recursions = self.program.recursive().filter_map(|id| self.program.recursion(id));
        let of_results = |it: &'_ Recursion| {
            it.postconditions.iter().flat_map(|it| it.sources.clone()).collect::<Vec<_>>()
        };
        let sources = recursions.flat_map(|it| [it.sources.clone(), of_results(it)].concat());
        let all = sources
            .filter_map(|it| it.obligation())
            .chain(self.decomposer.assumption_conditions.obligations());
        all.filter(|idx| self.tree.obligations[*idx].closed.is_none()).collect()
    }

    /// Translates expressions of another analysis of the module. Returns `None` if that has other sorts, or if
    /// they need a recursive definition without a measure.
    pub fn import<T>(
        &mut self,
        source: &Module,
        translate: impl FnOnce(&mut Importer<'_>) -> T,
    ) -> Option<T> {
        let (translated, _) = self.extend(|program, decomposer| {
            let n_operators = program.module.operators.len();
            let mut importer = Importer::new(program, source)?;
            let (translated, has_failed) = (translate(&mut importer), importer.has_failed);

            let mut errors = Vec::new();
            recursion::add_termination_obligations(
                program,
                &mut decomposer.builder,
                n_operators,
                &mut errors,
            );
            (errors.is_empty() && !has_failed).then_some(translated)
        });
        translated
    }

    /// Splits a formula into conjuncts.
    pub fn conjuncts(&self, formula: &Expr) -> Vec<Leaf> {
        with_large_stack(|| super::goal::split_into_leaves(&self.program, formula))
    }

    fn derive(
        &mut self,
        fact: usize,
        is_theorem: bool,
        premises: Premises,
        plan: impl FnOnce(&Program, &mut TreeBuilder, &mut FactLibrary) -> Option<TheoremPlan>,
    ) -> Option<DerivationId> {
        if self.program.budget().is_stopped() {
            return None;
        }

        let (planned, extent) = self.extend(|program, decomposer| {
            let mut library = decomposer.library(program, fact, &premises);
            let known = || premises.derivations.iter().map(|id| &decomposer.derivations[*id].conclusions);
            let out = &mut decomposer.builder;
            out.defined_guards = known().flat_map(|it| it.guards.iter().cloned()).collect();
            out.defined_cones = known().flat_map(|it| it.cones.iter().cloned()).collect();
            out.forget_paths();

            let (size, n_guards, n_cones) =
                (library.size(), out.defined_guards.len(), out.defined_cones.len());
            let plan = plan(program, out, &mut library);
            let checked_parts = std::mem::take(&mut out.checked_parts);
            let plan = plan.map(|plan| TheoremPlan { checked_parts, ..plan });
            out.tree.derived_invariants.append(&mut library.history);
            let (guards, cones) =
                (out.defined_guards.split_off(n_guards), out.defined_cones.split_off(n_cones));
            (plan, Conclusions { facts: library.split_off(size), guards, cones })
        });

        self.depend_on_typing_assumptions(fact);

        let (plan, conclusions) = planned;
        let is_complete = plan.is_some() && !self.program.budget().is_stopped();
        // An incomplete derivation is recorded too, so that its obligations are known to belong to one.
        let plan = plan.unwrap_or_else(|| theorem::plan_at(&self.program, fact, Id::from_index(0)));
        let derivation = Derivation { plan, is_theorem, premises, extent, conclusions };
        let id = self.decomposer.derivations.push(derivation);
        is_complete.then_some(id)
    }

    /// Makes a theorem depend on the sorts that are assumed for each assumption that has typed a term. Such a use is in
    /// no unsat core. Derivations share well-definedness proofs, so the uses of earlier ones count too.
    fn depend_on_typing_assumptions(&mut self, theorem: usize) {
        let used = self.program.typing_assumptions.borrow();
        for implicit in &mut self.program.module.implicit_assumptions {
            if implicit.theorems.iter().any(|fact| used.contains(fact))
                && !implicit.theorems.contains(&theorem)
            {
                implicit.theorems.push(theorem);
            }
        }
    }

    /// Lets a function add to the tree, and completes what it has added.
    fn extend<T>(&mut self, add: impl FnOnce(&mut Program, &mut Decomposer) -> T) -> (T, Extent) {
        let Self { program, tree, decomposer } = self;
        let before = Extent::after(&Extent::default(), tree);
        decomposer.builder.tree = std::mem::take(tree);

        let result = with_large_stack(|| {
            let result = add(program, decomposer);
            let TreeBuilder { tree, split_formulas, .. } = &mut decomposer.builder;
            let added = Extent::after(&before, tree).obligations();
            decomposer.assumption_conditions.attach(tree, added);
            if let Some(split_formulas) = split_formulas {
                let rechecks = recheck::build_rechecks(program, tree, std::mem::take(split_formulas));
                tree.rechecks.extend(rechecks);
            }
            result
        });

        *tree = std::mem::take(&mut decomposer.builder.tree);
        (result, Extent::after(&before, tree))
    }

    /// Completes the plans of derivations with the facts whose premises their conjuncts support.
    pub(super) fn plans_with_supports(&self, ids: &[DerivationId]) -> Vec<TheoremPlan> {
        let mut library = FactLibrary::default();
        library.extend(&self.decomposer.assumptions);
        let derivations = || ids.iter().map(|id| &self.decomposer.derivations[*id]);
        derivations().for_each(|derivation| library.extend(&derivation.conclusions.facts));
        library.sort_formulas(self.decomposer.n_written);

        let mut plans: Vec<TheoremPlan> = derivations().map(|it| it.plan.clone()).collect();
        for plan in &mut plans {
            for alternative in &mut plan.alternatives {
                for (conjunct, supports) in alternative.conjuncts.iter_mut().zip(library.supports(plan.fact))
                {
                    conjunct.supports = supports;
                }
            }
        }
        plans
    }
}

impl Decomposer {
    /// The hypotheses of a derivation for the theorem with this index.
    fn library(&mut self, program: &Program, fact: usize, premises: &Premises) -> FactLibrary {
        let is_visible =
            |index: usize| index < fact.min(self.n_written) || premises.assumptions.contains(&index);
        let mut library = self.assumptions.select_formulas(is_visible);
        for id in &premises.derivations {
            library.extend(&self.derivations[*id].conclusions.facts);
        }
        for index in &premises.statements {
            library
                .extend(self.statements.entry(*index).or_insert_with(|| theorem::statement(program, *index)));
        }
        library.sort_formulas(self.n_written);
        library
    }
}
