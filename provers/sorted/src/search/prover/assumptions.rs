//! Offers assumptions about constants: finiteness, and facts read off the configured model.
//!
//! The *family* is the set of models that a proof covers: the configured one, with some constants left free.
//! Each assumption narrows it. A goal that fails is granted the weak ones. It gets a stronger one only if that
//! excludes a trace that violates it, or as its last resort. If only a *condition*, such as a bound on a size,
//! excludes the trace, the goal is not proved, but its report says under which conditions it would be.
//!
//! The audit decides afterwards which of them a verdict may depend on.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::sync::Arc;

use anyhow::Result;
use eval::evaluate::{Bounds, Evaluator, Moment};
use eval::instance::Instance;
use instances::sampled_counterexamples::SampledCounterexample;
use lang::typed::{ConstantId, ExprKind, ImplicitAssumptionKind, Module};
use problem::assumption_texts::implicit_texts;
use problem::assumptions::{Exclusion, Strength, add_ground_facts, add_model_assumptions};
use problem::ledger::{self, Shape};
use vcgen::decompose::{Decomposition, DerivationId, assume_finite, with_finiteness};

use crate::search::pool::{Assumptions, Goal, GoalId};
use crate::search::prover::Prover;

/// The classes of assumptions that may be added, weakest first.
pub(in crate::search) const STRENGTHS: [Strength; 3] =
    [Strength::Relations, Strength::Bounds, Strength::Values];

/// The values of the constants in a counterexample.
#[derive(Clone, Copy)]
pub(in crate::search) enum Constants<'a> {
    Sorted(&'a Instance),
    Sampled(&'a SampledCounterexample),
}

/// The implicit assumptions that have been generated. Their facts have the same indices as in the decomposition.
pub(in crate::search) struct Offer {
    /// The typed module with all of them.
    module: Module,
    /// The number of facts before them.
    n_written: usize,
    /// Those that the module came with.
    initial: Assumptions,
    /// Those that any goal may depend on.
    granted: Assumptions,
    /// Those of these that auxiliary invariants have asked for.
    finiteness: Assumptions,
    /// The conditions, once a goal has asked for them.
    conditions: Assumptions,
    /// The ground facts, once a table has asked for them.
    ground: Option<Assumptions>,
    /// All up to each strength.
    by_strength: BTreeMap<Strength, Assumptions>,
    /// Whether the initial ones may disable an action.
    may_disable_actions: bool,
    modules: RefCell<BTreeMap<Assumptions, Arc<Module>>>,
    /// The position of the consistency check of each set.
    checks: BTreeMap<Assumptions, usize>,
}

impl Offer {
    pub(in crate::search) fn new(module: Module, decomposition: &Decomposition) -> Self {
        let initial: Assumptions = decomposition.implicit_facts().collect();
        let checks =
            (0..decomposition.consistency_checks().len()).map(|position| (initial.clone(), position));
        Self {
            may_disable_actions: module.may_disable_actions,
            module,
            n_written: decomposition.implicit_facts().start,
            granted: initial.clone(),
            finiteness: Assumptions::new(),
            conditions: Assumptions::new(),
            ground: None,
            by_strength: BTreeMap::new(),
            modules: RefCell::default(),
            checks: checks.collect(),
            initial,
        }
    }

    pub(in crate::search) fn initial(&self) -> &Assumptions {
        &self.initial
    }

    pub(in crate::search) fn granted(&self) -> &Assumptions {
        &self.granted
    }

    pub(in crate::search) fn conditions(&self) -> &Assumptions {
        &self.conditions
    }

    pub(in crate::search) fn finiteness(&self) -> &Assumptions {
        &self.finiteness
    }

    /// Whether some of these assumptions may switch off an action, as the values of a configuration do.
    pub(in crate::search) fn may_disable_actions(&self, assumptions: &Assumptions) -> bool {
        let is_value = |fact: &usize| {
            let mut all = self.module.implicit_assumptions.iter();
            all.any(|it| {
                it.about == ImplicitAssumptionKind::Value && it.statement == self.module.facts[*fact].name
            })
        };
        self.may_disable_actions || assumptions.difference(&self.initial).any(is_value)
    }

    /// The weakest strength that includes these assumptions, if they go beyond the initial ones.
    pub(in crate::search) fn strength_of(&self, assumptions: &Assumptions) -> Option<Strength> {
        let offered = self.by_strength.values().next_back()?;
        let mut including = self.by_strength.iter().filter(|(_, all)| (assumptions & offered).is_subset(all));
        including.next().map(|(strength, _)| *strength).filter(|_| *assumptions != self.initial)
    }

    /// The typed module with only these implicit assumptions.
    pub(in crate::search) fn module(&self, assumptions: &Assumptions) -> Arc<Module> {
        let restricted = || Arc::new(self.restricted(self.module.clone(), assumptions));
        Arc::clone(self.modules.borrow_mut().entry(assumptions.clone()).or_insert_with(restricted))
    }

    /// Replaces the other implicit assumptions of a module by `TRUE`, so that no index changes.
    pub(in crate::search) fn restricted(&self, mut module: Module, assumptions: &Assumptions) -> Module {
        for index in (self.n_written..module.facts.len()).filter(|index| !assumptions.contains(index)) {
            let fact = &mut module.facts[index];
            fact.statement = vcgen::expr::bool(true, fact.span);
            module
                .implicit_assumptions
                .iter_mut()
                .filter(|it| it.statement == fact.name)
                .for_each(|it| it.theorems.clear());
        }
        module.may_disable_actions = self.may_disable_actions(assumptions);
        module
    }

    /// Whether one of these assumptions is false of some constants.
    pub(in crate::search) fn excludes(&self, assumptions: &Assumptions, constants: Constants<'_>) -> bool {
        self.weakest_excluding(assumptions, constants).is_some()
    }

    /// The first of these assumptions that is false of some constants.
    fn weakest_excluding(&self, assumptions: &Assumptions, constants: Constants<'_>) -> Option<usize> {
        let facts = &self.module.facts;
        match constants {
            Constants::Sorted(instance) => {
                let evaluator = Evaluator::new(&self.module, instance, Bounds::Bounded);
                let truth = |fact: usize| evaluator.formula(&facts[fact].statement, Moment::default());
                assumptions.iter().copied().find(|fact| truth(*fact) == Ok(false))
            }
            Constants::Sampled(counterexample) => {
                let texts: Vec<String> = assumptions.iter().map(|fact| facts[*fact].name.clone()).collect();
                let mut truths = assumptions.iter().zip(counterexample.satisfies(&texts));
                truths.find(|(_, truth)| *truth == Some(false)).map(|(fact, _)| *fact)
            }
        }
    }

    /// The statements of the assumptions beyond the initial ones.
    pub(in crate::search) fn statements(&self, assumptions: &Assumptions) -> Vec<String> {
        assumptions.difference(&self.initial).map(|fact| self.module.facts[*fact].name.clone()).collect()
    }

    /// The ground facts with these statements, which are not new to the module if a table has asked for them.
    fn ground_among(&self, statements: &[String]) -> Assumptions {
        let found = statements.iter().filter_map(|it| self.find(it));
        found.filter(|fact| self.ground.as_ref().is_some_and(|it| it.contains(fact))).collect()
    }

    fn find(&self, statement: &str) -> Option<usize> {
        let is_implicit = self.module.implicit_assumptions.iter().any(|it| it.statement == statement);
        self.module.facts.iter().rposition(|fact| is_implicit && fact.name == statement)
    }
}

impl Prover<'_> {
    fn may_assume(&self) -> bool {
        self.plan.strongest > Strength::Basic
    }

    /// All assumptions up to a strength, unless they are contradictory.
    pub(in crate::search) fn offer(&mut self, strength: Strength) -> Result<Assumptions> {
        let mut offered = self.assumptions.initial.clone();
        for next in
            STRENGTHS.into_iter().filter(|it| *it <= strength && self.may_assume()).collect::<Vec<_>>()
        {
            if !self.assumptions.by_strength.contains_key(&next) {
                let mut module = self.assumptions.module.clone();
                let model = self.problem.model.as_ref().map(|it| it.stopped_by(&self.stop));
                let texts = model.map_or_default(|it| add_model_assumptions(&mut module, &it, next));
                let module = with_finiteness(&module).unwrap_or(module);

                let mut stronger = &offered | &self.adopt(module);
                stronger.extend(self.assumptions.ground_among(&texts));
                self.assumptions.by_strength.insert(next, stronger.clone());
                if next == Strength::Relations && stronger != offered && self.is_contradictory(&stronger)? {
                    self.assumptions.by_strength.extend(STRENGTHS.map(|it| (it, offered.clone())));
                }
            }
            offered.clone_from(&self.assumptions.by_strength[&next]);
        }

        if let Some(relations) = self.assumptions.by_strength.get(&Strength::Relations) {
            self.assumptions.granted.extend(relations);
        }
        Ok(offered)
    }

    /// The ground facts that a table may assume beyond the weak assumptions.
    pub(in crate::search) fn offer_ground_facts(&mut self) -> Result<Assumptions> {
        let weak = self.offer(Strength::Relations)?;
        if self.assumptions.ground.is_none()
            && let Some(model) =
                self.problem.model.as_ref().filter(|_| self.plan.strongest >= Strength::Bounds)
        {
            let mut module = self.assumptions.module.clone();
            let texts = add_ground_facts(&mut module, &model.stopped_by(&self.stop));
            self.adopt(module);
            let found: Assumptions = texts.iter().filter_map(|it| self.assumptions.find(it)).collect();
            self.assumptions.ground = Some(&found - &weak);
        }
        Ok(self.assumptions.ground.clone().unwrap_or_default())
    }

    /// Some implicit assumptions with their statements.
    pub(in crate::search) fn named_assumptions(&self, assumptions: &Assumptions) -> ledger::Assumptions {
        let facts = &self.pool.decomposition.program.module.facts;
        assumptions.iter().map(|fact| (*fact, facts[*fact].name.clone())).collect()
    }

    /// The statements of the implicit assumptions about the sorts of constants, and of some others, the weakest first.
    pub(super) fn implicit_texts(&self, offered: &Assumptions) -> Vec<String> {
        implicit_texts(self.problem, &self.sort_assumptions(), &self.named_assumptions(offered))
    }

    fn sort_assumptions(&self) -> Vec<String> {
        let all = self.pool.decomposition.program.module.implicit_assumptions.iter();
        all.filter(|it| it.about == ImplicitAssumptionKind::Constant).map(|it| it.statement.clone()).collect()
    }

    /// What every method may assume now.
    pub(in crate::search) fn public_offer(&mut self) -> Result<ledger::Offer> {
        let (mut shapes, mut firsts) = (BTreeMap::new(), BTreeMap::new());
        for goal in self.pool.goals.ids() {
            let (fact, subjects) = (self.pool.goals[goal].fact, self.pool.subjects(goal));
            let shape = Shape {
                specification: subjects.first().map(|it| *firsts.entry(it.key.clone()).or_insert(fact)),
                is_safety: subjects.iter().all(|it| !it.conjuncts.is_empty() || it.has_step_property),
                conjuncts: subjects
                    .into_iter()
                    .flat_map(|it| it.conjuncts)
                    .map(|it| (it.name, it.span))
                    .collect(),
            };
            shapes.insert(fact, shape);
        }
        Ok(ledger::Offer {
            is_contradictory: self.selection.is_everything()
                && self.is_contradictory(&self.assumptions.initial.clone())?,
            sorts: self.sort_assumptions(),
            granted: self.named_assumptions(&self.assumptions.granted),
            shapes,
        })
    }

    /// The assumptions that these constant sets are finite, as far as the module does not state that.
    pub(in crate::search) fn offer_finiteness(&mut self, sets: &[ConstantId]) -> Assumptions {
        if !self.may_assume() {
            return Assumptions::new();
        }
        if let Some(module) = assume_finite(&self.assumptions.module, sets.iter().copied()) {
            self.adopt(module);
        }

        let is_about_sets = |fact: &usize| {
            let ExprKind::IsFinite(set) = &self.assumptions.module.facts[*fact].statement.kind else {
                return false;
            };
            matches!(set.kind, ExprKind::Constant(id) if sets.contains(&id))
        };
        self.pool.decomposition.implicit_facts().filter(is_about_sets).collect()
    }

    /// Lets every goal assume that these constant sets are finite, because an auxiliary invariant counts them.
    pub(in crate::search) fn grant_finiteness(&mut self, sets: &[ConstantId]) {
        if !sets.is_empty() {
            let finite = self.offer_finiteness(sets);
            self.assumptions.finiteness.extend(&finite - &self.assumptions.granted);
            self.assumptions.granted.extend(finite);
        }
    }

    /// The assumptions with these statements, and the initial ones; `None` if some cannot be offered
    /// up to this strength.
    pub(in crate::search) fn offer_named(
        &mut self,
        statements: &[String],
        strongest: Strength,
    ) -> Result<Option<Assumptions>> {
        let find =
            |offer: &Offer| statements.iter().map(|it| offer.find(it)).collect::<Option<Assumptions>>();
        for strength in STRENGTHS.into_iter().filter(|it| *it <= strongest) {
            if find(&self.assumptions).is_none() {
                self.offer(strength)?;
                let constants = self.assumptions.module.constants.iter_enumerated();
                let sets = constants.filter(|(_, it)| matches!(it.sort, lang::sort::Sort::Set(_)));
                let finite = sets.filter(|(_, it)| statements.contains(&format!("IsFiniteSet({})", it.name)));
                self.offer_finiteness(&finite.map(|(id, _)| id).collect::<Vec<_>>());
            }
        }
        Ok(find(&self.assumptions).map(|found| &found | &self.assumptions.initial))
    }

    /// Adds the new implicit assumptions of an extension of the module to the decomposition. Returns them.
    fn adopt(&mut self, module: Module) -> Assumptions {
        let mut added = Assumptions::new();
        for fact in &module.facts[self.assumptions.module.facts.len()..] {
            let assumption = module.implicit_assumptions.iter().rfind(|it| it.statement == fact.name);
            added.extend(
                assumption.and_then(|it| self.pool.decomposition.add_assumption(&module, fact, it.clone())),
            );
        }
        self.assumptions.module = module;
        self.assumptions.modules.get_mut().clear();

        if !added.is_empty() {
            // These have new hypotheses.
            let shared = self.pool.decomposition.shared_obligations();
            self.pool.attempts.retain(|idx, attempt| attempt.is_proved() || !shared.contains(idx));
            self.pool.withdrawn.obligations.retain(|idx| !shared.contains(idx));
        }
        added
    }

    /// The module in which the formulas of obligations can be evaluated, with only these implicit assumptions.
    pub(in crate::search) fn module_with_locals(&self, assumptions: &Assumptions) -> Module {
        self.assumptions.restricted(self.pool.decomposition.program.module_with_locals(), assumptions)
    }

    /// The position of the vacuity check of a set of assumptions.
    pub(in crate::search) fn consistency_check(&mut self, assumptions: &Assumptions) -> usize {
        let check = || self.pool.decomposition.check_consistency(assumptions);
        *self.assumptions.checks.entry(assumptions.clone()).or_insert_with(check)
    }

    /// Whether the solver derives `FALSE` from the written assumptions and these.
    pub(in crate::search) fn is_contradictory(&mut self, assumptions: &Assumptions) -> Result<bool> {
        let position = self.consistency_check(assumptions);
        let Decomposition { tree, .. } = &self.pool.decomposition;
        let checks = &tree.vacuity[self.pool.decomposition.consistency_checks()[position].vacuity.clone()];
        let obligations = checks.iter().map(|check| check.obligation).collect();

        self.attempt_checks(&obligations)?;
        Ok(obligations.iter().any(|idx| self.pool.is_proved(*idx)))
    }

    /// Lets a goal that has failed make the weak assumptions.
    pub(in crate::search) fn grant_relations(&mut self, goal: GoalId) -> Result<()> {
        self.offer(Strength::Relations)?;
        self.pool.goals[goal].assumptions.extend(&self.assumptions.granted);
        Ok(())
    }

    /// Gives a goal the weakest assumptions that exclude the constants with which it is violated, or records that it
    /// is false.
    pub(in crate::search) fn exclude_violation(
        &mut self,
        goal: GoalId,
        id: DerivationId,
        constants: Constants<'_>,
    ) -> Result<()> {
        if self.assumptions.excludes(&self.pool.goals[goal].assumptions, constants) {
            return Ok(());
        }

        let mut satisfied = None;
        for strength in STRENGTHS
            .into_iter()
            .filter(|it| *it == Strength::Relations || *it <= self.plan.strongest)
            .collect::<Vec<_>>()
        {
            let offered = self.offer(strength)?;
            if self.assumptions.excludes(&offered, constants) {
                let known = &mut self.pool.goals[goal];
                known.assumptions.extend(offered);
                known.is_not_inductive = false;
                break;
            }
            satisfied = Some(offered);
        }

        if !self.assumptions.excludes(&self.pool.goals[goal].assumptions, constants)
            && let Some(condition) = self.excluding_condition(constants)
        {
            let weak = self.offer(Strength::Bounds)?;
            let known = &mut self.pool.goals[goal];
            known.assumptions.extend(weak.into_iter().chain([condition]));
            known.is_not_inductive = false;
        }

        let known = &mut self.pool.goals[goal];
        let excluding = self.assumptions.weakest_excluding(&known.assumptions, constants);
        known.is_false = excluding.is_none();
        known.excluding.extend(excluding);
        if let Some(satisfied) = satisfied {
            known.violated = Some((known.violated.as_ref().map_or(id, |(first, _)| *first), satisfied));
        }
        Ok(())
    }

    /// What the report says about the assumptions that exclude the violations of a goal, if some do.
    pub(in crate::search) fn exclusion(&self, goal: &Goal) -> Option<Exclusion> {
        if !goal.proved_if.is_empty() {
            return Some(Exclusion::Proved(self.assumptions.statements(&goal.proved_if)));
        }

        let statements = self.assumptions.statements(&(&goal.excluding - &self.assumptions.granted));
        (!goal.is_false && !statements.is_empty()).then_some(Exclusion::NotProved(statements))
    }

    /// The first ground fact that is false of some constants, or else the weakest such condition.
    fn excluding_condition(&mut self, constants: Constants<'_>) -> Option<usize> {
        let model = self.problem.model.as_ref().filter(|_| self.plan.strongest == Strength::Conditions)?;
        if self.assumptions.conditions.is_empty() {
            let mut module = self.assumptions.module.clone();
            add_model_assumptions(&mut module, &model.stopped_by(&self.stop), Strength::Conditions);
            self.assumptions.conditions = self.adopt(module);
        }
        let offer = &self.assumptions;
        offer.ground.iter().chain([&offer.conditions]).find_map(|it| offer.weakest_excluding(it, constants))
    }
}
