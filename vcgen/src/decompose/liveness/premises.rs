//! Turns the premises of a liveness proof into obligations.
//!
//! A premise about states is proved as an invariant that follows from earlier ones, and a premise about steps
//! for each branch of the next-state action and for stuttering. Both get their well-definedness conditions,
//! and so do the steps that they depend on. So each premise is true in untyped TLA+.
//!
//! A *premise* is a formula that a rule of the proof requires. A *branch* is one disjunct of an action, as
//! guards and next values.

use std::collections::BTreeSet;
use std::sync::Arc;

use lang::source::Span;
use lang::typed::{Proof, Time};

use super::rules::Premise;
use crate::action::Step;
use crate::decompose::consecution::{branches_with_stuttering, for_each_initial_branch};
use crate::decompose::facts::{FactLibrary, index_available};
use crate::decompose::implication::{Implication, implication_obligations};
use crate::decompose::property::Property;
use crate::decompose::specification::Specification;
use crate::decompose::step_context::{SharedHypotheses, StepContext, StepGoal, branch_context, tier};
use crate::decompose::tree_builder::TreeBuilder;
use crate::decompose::well_definedness::{Hoisting, StepConditions, add_to_property};
use crate::enabled::extreme_members;
use crate::expr;
use crate::obligation::{
    Alternative, Goal, Hypothesis, NodeId, ObligationIdx, ObligationKind, OriginalFormula, Source,
};
use crate::program::Program;
use crate::rewrite::rewrite_closed;

/// The context in which the premises of one proof are proved.
pub(super) struct PremiseProver<'a> {
    pub(super) program: &'a Program,
    pub(super) library: &'a FactLibrary,
    /// The index of the theorem.
    pub(super) index: usize,
    pub(super) specification: &'a Specification,
    pub(super) node: NodeId,
    pub(super) span: Span,
}

impl PremiseProver<'_> {
    /// Adds the obligations of each premise to it. Returns the obligations that the specification is well
    /// defined.
    pub(super) fn prove(&self, out: &mut TreeBuilder, premises: &mut [Premise]) -> Vec<ObligationIdx> {
        let Self { program, library, index, specification, node, .. } = *self;
        let mut variables = BTreeSet::new();
        for premise in &*premises {
            expr::reads(program, &premise.formula, Time::Now, &mut variables);
            expr::reads(program, &premise.formula, Time::Next, &mut variables);
        }
        let conditions = StepConditions::new(program, out, index, specification, &variables);
        let mut common = Vec::new();
        for_each_initial_branch(
            program,
            out,
            library,
            index,
            node,
            specification,
            &mut |out, context, node| {
                common.extend(conditions.initial(out, node, context));
            },
        );
        for premise in premises.iter_mut().filter(|it| !it.is_step) {
            self.prove_in_states(out, premise);
        }
        // Later theorems do not reuse these proofs about guards, so that safety never depends on liveness.
        let n_defined_guards = out.defined_guards.len();
        common.extend(self.prove_in_steps(out, &conditions, premises));
        out.defined_guards.truncate(n_defined_guards);
        for obligation in premises.iter().flat_map(|premise| &premise.obligations) {
            out.tree.obligations[*obligation].make_conjecture();
        }
        common
    }

    /// The known invariants. The solver gets those that the theorem cites first.
    fn invariants(&self) -> Vec<Hypothesis> {
        let mut invariants = self.library.invariants_of(self.specification, tier::FACTS);
        if let Proof::By(hints) = &self.program.module.facts[self.index].proof {
            let is_cited =
                |source: &Source| matches!(source, Source::Fact(fact) if hints.facts.contains(fact));
            for invariant in invariants.iter_mut().filter(|it| it.sources.iter().any(is_cited)) {
                invariant.tier = tier::NEAR;
            }
        }
        invariants
    }

    fn prove_in_states(&self, out: &mut TreeBuilder, premise: &mut Premise) {
        let Self { program, library, index, specification, .. } = *self;
        let node = out.fresh_child(self.node, &premise.name, "premise about states", self.span);
        let mut known = self.invariants();
        known.extend(extreme_members(program, &premise.formula).iter().zip(1..).map(|(lemma, number)| {
            Hypothesis::local(format!("extreme.{number}"), rewrite_closed(program, lemma))
        }));
        let (kind, before) =
            (ObligationKind::Implication, library.raw_invariants_of(specification).collect());
        let implication =
            Implication { formula: &premise.formula, premises: &known, kind: &kind, before: &before };
        let obligations = implication_obligations(program, out, library, index, node, implication);
        let mut proof = [Alternative::of("", node, obligations)];
        let invariant =
            Property::Invariant { specification: specification.clone(), invariant: premise.formula.clone() };
        add_to_property(program, out, library, index, node, &invariant, &mut proof);
        [Alternative { obligations: premise.obligations, .. }] = proof;
    }

    fn prove_in_steps(
        &self,
        out: &mut TreeBuilder,
        conditions: &StepConditions<'_>,
        premises: &mut [Premise],
    ) -> Vec<ObligationIdx> {
        let Self { program, library, index, specification, .. } = *self;
        let established = self.invariants();
        let available = index_available(program, &established);
        let shared = SharedHypotheses {
            pre_state: established.clone(),
            established,
            before: library.raw_invariants_of(specification).collect(),
            written: library.labeled_invariants_of(specification).into_iter().collect(),
            constants: library.constant_facts(program, |_| tier::FACTS),
        };
        let mut hoisting = Hoisting::new(program, library, specification, index);
        let with_conditions = |premise: &mut Premise| {
            let mut own =
                premise.is_step.then(|| conditions.of_abstract_action(&[], &[], &premise.formula))?;
            premise.obligations.extend(hoisting.hoist(out, self.node, &premise.name, &mut own));
            Some(own)
        };
        let of_premises: Vec<_> = premises.iter_mut().map(with_conditions).collect();
        let step_node = out.child(self.node, "step", "premises about steps", self.span);
        let next = specification.next.iter();
        let mut common = Vec::new();
        for branch in
            next.flat_map(|(action, subscript)| branches_with_stuttering(program, action, subscript))
        {
            let node = out.child(step_node, &branch.name, "action", branch.span);
            let (known, guards, typing) = branch_context(program, &branch, &shared.pre_state);
            let step = Step::new(program, &branch, &known);
            let facts = library.state_facts(program, Some(&step), &available, |_| tier::FACTS);
            let mut context = StepContext::for_action(&shared, &step, guards, typing, facts, node);
            out.common_dependencies = conditions.earlier_proof(out, &branch);
            common.extend(conditions.step(out, node, &context));
            let mut available_next = context.add_invariants_after(tier::FACTS);
            context.add_facts_after(library, &mut available_next, &mut BTreeSet::new());
            let (kind, taken) =
                (ObligationKind::Simulation { branch: branch.name.clone() }, Arc::new(branch.clone()));
            for (premise, of_premise) in premises.iter_mut().zip(&of_premises) {
                let Some(of_premise) = of_premise.clone() else { continue };
                let forward = step.substitute_next(&premise.formula);
                let goal = Goal::Step(premise.formula.clone());
                let stated = StepGoal {
                    name: &premise.name,
                    raw: &premise.formula,
                    time: Time::Now,
                    trail: step.substitution_move(&premise.formula, &forward).into_iter().collect(),
                    forward,
                    now: None,
                    kind: &kind,
                    claim: Arc::new(OriginalFormula {
                        before: shared.before.clone(),
                        branch: Some(Arc::clone(&taken)),
                        goal,
                    }),
                    span: self.span,
                };
                premise.obligations.extend(context.add_cases(out, node, &stated));
                let name = format!("{}.values", premise.name);
                premise
                    .obligations
                    .extend(conditions.obligations(out, node, &context, &name, of_premise, &kind));
            }
            out.common_dependencies.clear();
        }
        common
    }
}
