//! The refinement rule for `Spec => M!Spec`: every initial state satisfies the abstract initial predicate,
//! and every step is an abstract step or leaves the abstract state unchanged.
//!
//! `[]` distributes over conjunction and over quantifiers with constant domains, so each step must satisfy
//! `[A]_v` for each `[][A]_v` in the conclusion. The user supplies the mapping (Abadi and Lamport, *The
//! existence of refinement mappings*, 1991). Established invariants may be assumed before and after the step.
//!
//! NOTE(changes): `[A]_v` is equivalent to `v' # v => A`, so the proof of `A` may assume that `v` changes. If
//! a set changes, some element is added or removed. That element gets a Skolem constant, which is often the
//! argument of the abstract action.
//!
//! If rewriting shows that `v` is unchanged, the step is proved. Otherwise several *candidate proofs* are
//! tried in order. Each picks one disjunct of `A`, guesses witnesses for its parameters (see `witness`), and
//! proves its conjuncts one by one. The last one leaves both choices to the solver. Each proves `[A]_v` by
//! itself, so a wrong guess costs only time.
//!
//! A *branch* is one disjunct of an action, as guards and next values. The `alternatives` of an abstract
//! action are its disjuncts; an `Alternative` is one way to prove the theorem. A *typing conjunct* is a
//! conjunct of an invariant that states the domain of a function, or membership in it.

mod witness;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use lang::sort::Sort;
use lang::typed::{Binder, Expr, ExprKind, LocalId, Proof, Quantifier, Time};

use super::consecution::{branches_with_stuttering, for_each_initial_branch};
use super::facts::{FactLibrary, index_available};
use super::goal::{skolemize, split_into_leaves};
use super::inheritance::AbstractInvariants;
use super::property::variables_of;
use super::step_context::{SharedHypotheses, StepContext, StepGoal, branch_context, tier};
use super::tree_builder::TreeBuilder;
use super::well_definedness::StepConditions;
use super::{AbstractAction, Specification};
use crate::action::{Branch, Step, branches};
use crate::expr;
use crate::obligation::{
    Alternative, CandidateProof, Effort, Goal, Hypothesis, NodeId, ObligationIdx, ObligationKind,
    OriginalFormula, Part, STUTTERS, Source, SpecificationPart,
};
use crate::program::Program;
use crate::rewrite::{Known, rewrite};
use crate::well_definedness::{Condition, terminations};
use witness::WitnessGuess;

/// The maximum number of guesses (a disjunct of the abstract action with witnesses) that become candidate
/// proofs.
const MAX_GUESSES: usize = 3;

/// The two sides of a refinement to be proved.
#[derive(Clone, Copy)]
pub(crate) struct RefinementGoal<'a> {
    /// The concrete specification.
    pub(super) specification: &'a Specification,
    /// The abstract initial predicate.
    pub(super) init: &'a Expr,
    /// The abstract actions that every step must satisfy.
    pub(super) simulated: &'a [AbstractAction],
}

/// Builds the alternative that proves a refinement: `init` for every initial state, and each of `simulated`
/// for every step. `image` has the abstract invariants that may be assumed in the pre-state.
pub(crate) fn prove_by_simulation(
    program: &Program,
    out: &mut TreeBuilder,
    library: &FactLibrary,
    index: usize,
    node: NodeId,
    goal: RefinementGoal<'_>,
    image: AbstractInvariants,
) -> Alternative {
    let RefinementGoal { specification, init, simulated } = goal;
    let AbstractInvariants { hypotheses: image, written: image_written } = image;
    let fact = &program.module.facts[index];
    let leaves = split_into_leaves(program, init);
    let mut obligations = Vec::new();
    let next: Vec<Branch> = specification
        .next
        .iter()
        .flat_map(|(action, subscript)| branches_with_stuttering(program, action, subscript))
        .collect();
    let conditions =
        StepConditions::new(program, out, index, specification, &variables_of(program, init, simulated));
    for_each_initial_branch(program, out, library, index, node, specification, &mut |out, context, node| {
        for leaf in &leaves {
            obligations.extend(context.add_conjunct(out, node, leaf, &ObligationKind::Initiation));
        }
        obligations.extend(conditions.initial(out, node, context));
        obligations.extend(conditions.initial_goal(out, node, context, init));
    });
    let step_node = out.child(node, "step", "simulation", fact.span);
    let written = if out.split_formulas.is_some() {
        let of_image =
            image.iter().map(|hypothesis| hypothesis.label.clone()).zip(image_written.iter().cloned());
        library.labeled_invariants_of(specification).into_iter().chain(of_image).collect()
    } else {
        BTreeMap::new()
    };
    let established = library.invariants_of(specification, tier::FACTS);
    let shared = SharedHypotheses {
        pre_state: established.iter().cloned().chain(image).collect(),
        established,
        before: library.raw_invariants_of(specification).chain(image_written).collect(),
        written,
        constants: library.constant_facts(program, |_| tier::FACTS),
    };
    // The proof of a theorem about an invariant checks the actions with more hypotheses.
    let is_theorem = |sources: &[Source]| sources.iter().any(|it| matches!(it, Source::Fact(_)));
    let checks_actions = !library.stated_invariants(specification).any(|(_, sources)| is_theorem(sources));
    if checks_actions {
        out.record_check(specification, SpecificationPart::Actions);
    }
    let mut parts = Vec::new();
    for branch in &next {
        let branch_node = out.child(step_node, &branch.name, "action", branch.span);
        let (known, guards, typing) = branch_context(program, branch, &shared.pre_state);
        let step = Step::new(program, branch, &known);
        let context = StepContext::for_action(&shared, &step, guards, typing, Vec::new(), branch_node);
        out.common_dependencies = conditions.earlier_proof(out, branch);
        obligations.extend(conditions.step(out, branch_node, &context));
        for (position, simulated) in simulated.iter().enumerate() {
            let simulation = Simulation {
                program,
                library,
                index,
                shared: &shared,
                branch,
                simulated,
                conditions: &conditions,
            };
            let number = (position + 1).to_string();
            let node = match position {
                0 => branch_node,
                _ => out.child(branch_node, &number, "abstract action", simulated.action.span),
            };
            parts.push(Part {
                branch: branch.name.clone(),
                candidates: simulation.candidate_proofs(out, node),
            });
        }
        out.common_dependencies.clear();
        if !branch.is_stuttering_step && checks_actions {
            let (_, guards, _) = branch_context(program, branch, &[]);
            super::vacuity::check_action(program, out, &fact.name, branch, guards, node);
        }
    }
    for part in &parts {
        let Some((_, before)) = part.candidates.split_last() else { continue };
        for obligation in before.iter().flat_map(|candidate| &candidate.obligations) {
            let obligation = &mut out.tree.obligations[*obligation];
            if !matches!(obligation.kind, ObligationKind::Termination { .. }) {
                obligation.effort = Effort::Guess;
            }
        }
    }
    Alternative { parts, ..Alternative::of("simulation", node, obligations) }
}

/// The proof that one branch of the specification simulates one abstract action.
struct Simulation<'a> {
    program: &'a Program,
    library: &'a FactLibrary,
    /// The index of the theorem.
    index: usize,
    shared: &'a SharedHypotheses,
    branch: &'a Branch,
    simulated: &'a AbstractAction,
    conditions: &'a StepConditions<'a>,
}

/// A premise of a simulation, in source form.
#[derive(Clone)]
struct Premise {
    label: String,
    formula: Expr,
}

impl Simulation<'_> {
    fn candidate_proofs(&self, out: &mut TreeBuilder, node: NodeId) -> Vec<CandidateProof> {
        let program = self.program;
        let parameters = self.parameters();
        let (known, guards, typing) = self.context_with_premises(&parameters);
        let components = subscript_components(program, &self.simulated.subscript);
        let step = Step::new(program, self.branch, &known);
        let is_kept: Vec<bool> = components
            .iter()
            .map(|component| {
                let mut read = BTreeSet::new();
                expr::reads(program, component, Time::Now, &mut read);
                if read.iter().all(|variable| self.branch.keeps(*variable)) {
                    return true;
                }
                let same = expr::equal(&expr::prime(program, component), component);
                expr::is_bool(&rewrite(program, &known, &step.substitute_next(&same)), true)
            })
            .collect();
        let plain = StepView { step: &step, guards, typing, premises: &parameters };
        if is_kept.iter().all(|is_kept| *is_kept) {
            return vec![self.prove_unchanged(out, node, &components, &plain)];
        }
        let changed: Vec<&Expr> = components
            .iter()
            .zip(&is_kept)
            .filter(|(_, is_kept)| !**is_kept)
            .map(|(changed_component, _)| changed_component)
            .collect();
        let (change, elements) = self.change_premises(&changed);
        let premises: Vec<Premise> = parameters.iter().cloned().chain(change).collect();
        let (known, guards, typing) = self.context_with_premises(&premises);
        let step = Step::new(program, self.branch, &known);
        let changing = StepView { step: &step, guards, typing, premises: &premises };
        let alternatives = self.abstract_disjuncts();
        let choices = self.best_guesses(&alternatives, &changing, &elements);
        let context = self.context(&changing, node);
        let mut candidates: Vec<CandidateProof> = Vec::new();
        for choice in &choices {
            candidates.push(self.prove_guess(out, node, choice, &alternatives, &context));
        }
        // A branch that assigns a variable of the subscript is meant to change it. A mapping may hide the change.
        let is_mapped = |component: &&Expr| !matches!(component.kind, ExprKind::Variable(..));
        if candidates.is_empty() || changed.iter().all(is_mapped) {
            candidates.push(self.prove_unchanged(out, node, &components, &plain));
        }
        candidates.push(self.prove_any_disjunct(out, node, &alternatives, &context));
        candidates
    }

    /// Returns the named disjuncts of the abstract action.
    fn abstract_disjuncts(&self) -> Vec<Branch> {
        let mut alternatives = branches(self.program, &self.simulated.action);
        if let ([only], ExprKind::Apply(operator, _, _)) =
            (alternatives.as_mut_slice(), &self.simulated.action.kind)
        {
            self.program.module.operators[*operator].name.clone_into(&mut only.name);
        }
        alternatives
    }

    /// Returns the premises `x \in S` for the constant quantifiers that enclose the abstract action.
    fn parameters(&self) -> Vec<Premise> {
        let bounded = self.simulated.binders.iter().filter_map(|binder| {
            let name = self.program.local_expr(binder.local);
            binder
                .domain
                .as_ref()
                .map(|domain| (self.program.local(binder.local).name.clone(), expr::is_in(&name, domain)))
        });
        bounded.map(|(name, formula)| Premise { label: format!("parameter:{name}"), formula }).collect()
    }

    /// Returns the premises that one of the given components changes, and a Skolem constant for an added or
    /// removed element of each set among them. See [NOTE(changes)](self).
    fn change_premises(&self, changed: &[&Expr]) -> (Vec<Premise>, Vec<Expr>) {
        let program = self.program;
        let span = self.simulated.subscript.span;
        let mut premises = Vec::new();
        let mut elements = Vec::new();
        let mut same = Vec::new();
        for component in changed {
            let after = expr::prime(program, component);
            let is_same = expr::equal(&after, component);
            same.push(is_same.clone());
            let Sort::Set(element) = &component.sort else { continue };
            let name = program.fresh("x", element.as_ref().clone(), component.span);
            let name = expr::local(name, element.as_ref().clone(), component.span);
            let both = expr::equal(&expr::is_in(&name, &after), &expr::is_in(&name, component));
            let differs = expr::not(&both);
            elements.push(name);
            // If only one component can change, then it does change.
            let formula = if changed.len() == 1 { differs } else { expr::or([is_same, differs], span) };
            premises.push(Premise { label: format!("changed.{}", premises.len() + 1), formula });
        }
        if premises.is_empty() || changed.len() > 1 {
            let formula = expr::not(&expr::and(same, span));
            premises.push(Premise { label: "changes".to_owned(), formula });
        }
        (premises, elements)
    }

    /// Builds the rewriting context of the branch under additional premises. Returns that context, the guards
    /// and premises as hypotheses, and the labels of the typing conjuncts.
    fn context_with_premises(&self, premises: &[Premise]) -> (Known, Vec<Hypothesis>, Vec<String>) {
        let program = self.program;
        let (mut known, mut guards, typing) = branch_context(program, self.branch, &self.shared.pre_state);
        for premise in premises {
            let forward = Step::new(program, self.branch, &known).substitute_next(&premise.formula);
            let rewritten = rewrite(program, &known, &forward);
            known.assume(&rewritten);
            for (position, part) in skolemize(program, &rewritten).into_iter().enumerate() {
                let label = match position {
                    0 => premise.label.clone(),
                    _ => format!("{}.{}", premise.label, position + 1),
                };
                guards.push(Hypothesis::local(label, part));
            }
        }
        (known, guards, typing)
    }

    /// Returns the most promising guesses, best first.
    fn best_guesses(
        &self,
        alternatives: &[Branch],
        view: &StepView<'_>,
        elements: &[Expr],
    ) -> Vec<WitnessGuess> {
        let program = self.program;
        let hinted: Vec<&str> = match &program.module.facts[self.index].proof {
            Proof::By(hints) => {
                let witnesses = hints.strategies.iter().filter(|strategy| strategy.name == "Witness");
                witnesses.flat_map(|strategy| strategy.args.iter().map(String::as_str)).collect()
            }
            Proof::None | Proof::Omitted(_) | Proof::Structured(_) => Vec::new(),
        };
        let terms = witness::WitnessTerms::of(program, view.step, &view.guards, elements, &hinted);
        let mut choices: Vec<WitnessGuess> = alternatives
            .iter()
            .flat_map(|alternative| witness::best_witnesses(program, view.step, alternative, &terms))
            .collect();
        choices.sort_by_key(WitnessGuess::rank);
        choices.truncate(MAX_GUESSES);
        choices
    }

    fn context<'s>(&'s self, view: &'s StepView<'_>, node: NodeId) -> StepContext<'s> {
        let at_hand = index_available(self.program, &self.shared.pre_state);
        let facts = self.library.state_facts(self.program, Some(view.step), &at_hand, |_| tier::FACTS);
        let (guards, typing) = (view.guards.clone(), view.typing.clone());
        let mut context = StepContext::for_action(self.shared, view.step, guards, typing, facts, node);
        let premises = view.premises.iter();
        context.premises.extend(premises.map(|premise| (premise.label.clone(), premise.formula.clone())));
        let mut available_next = context.add_invariants_after(tier::FACTS);
        context.add_facts_after(self.library, &mut available_next, &mut BTreeSet::new());
        context
    }

    /// Returns the property that every candidate proof proves: `[A]_v`.
    fn original_formula(&self) -> Arc<OriginalFormula> {
        let AbstractAction { binders, action, subscript } = self.simulated;
        let boxed = ExprKind::ActionBox(action.clone(), subscript.clone());
        let boxed = expr::formula(boxed, action.span);
        Arc::new(OriginalFormula {
            before: self.shared.before.clone(),
            branch: Some(Arc::new(self.branch.clone())),
            goal: Goal::Step(expr::for_all(binders, boxed)),
        })
    }

    /// Builds the candidate proof that proves the subscript unchanged.
    fn prove_unchanged(
        &self,
        out: &mut TreeBuilder,
        node: NodeId,
        components: &[Expr],
        view: &StepView<'_>,
    ) -> CandidateProof {
        let context = self.context(view, node);
        let child = out.child(node, STUTTERS, "stuttering step", self.simulated.subscript.span);
        let claim = self.original_formula();
        let mut obligations = Vec::new();
        for (position, component) in components.iter().enumerate() {
            let same = expr::equal(&expr::prime(self.program, component), component);
            let number = (position + 1).to_string();
            obligations.extend(self.add_action_formula(out, child, &number, &same, &claim, &context));
        }
        CandidateProof { name: STUTTERS.to_owned(), witnesses: Vec::new(), obligations }
    }

    /// Builds the candidate proof for one guess, which proves the conjuncts of its disjunct one by one.
    fn prove_guess(
        &self,
        out: &mut TreeBuilder,
        node: NodeId,
        choice: &WitnessGuess,
        alternatives: &[Branch],
        context: &StepContext<'_>,
    ) -> CandidateProof {
        let child = out.fresh_child(node, &choice.alternative, "simulates", choice.span);
        let claim = self.original_formula();
        let mut obligations = Vec::new();
        for (position, conjunct) in choice.conjuncts.iter().enumerate() {
            let number = (position + 1).to_string();
            obligations.extend(self.add_action_formula(out, child, &number, conjunct, &claim, context));
        }
        let chosen = alternatives.iter().filter(|alternative| alternative.name == choice.alternative);
        let conditions = chosen.flat_map(|alternative| self.conditions_of(alternative));
        let conditions = conditions.map(|condition| choice.instantiate(self.program, &condition)).collect();
        let kind = ObligationKind::Simulation { branch: self.branch.name.clone() };
        obligations.extend(self.conditions.obligations(out, child, context, "values", conditions, &kind));
        CandidateProof {
            name: choice.display(self.program),
            witnesses: choice.witnesses().collect(),
            obligations,
        }
    }

    /// Returns the well-definedness conditions of a disjunct of the abstract action, in terms of its
    /// parameters.
    fn conditions_of(&self, alternative: &Branch) -> Vec<Condition> {
        let action = expr::and(witness::conjuncts(self.program, alternative), alternative.span);
        self.conditions.of_abstract_action(&self.simulated.binders, &alternative.params, &action)
    }

    /// Builds the fallback candidate proof, in which the solver must find both the disjunct and its
    /// witnesses.
    fn prove_any_disjunct(
        &self,
        out: &mut TreeBuilder,
        node: NodeId,
        alternatives: &[Branch],
        context: &StepContext<'_>,
    ) -> CandidateProof {
        let mut termination_obligations = BTreeSet::new();
        let exists = |alternative: &Branch| {
            let unbounded = |local: &LocalId| Binder { local: *local, domain: None };
            let binders = alternative.params.iter().map(unbounded).collect();
            // Only the disjunct that is taken must be well defined, and only for the chosen witnesses.
            let conditions = self.conditions_of(alternative);
            termination_obligations.extend(terminations(self.program, &conditions));
            let defined = self.conditions.open(conditions, context.step).formula();
            let conjuncts = witness::conjuncts(self.program, alternative).into_iter().chain(defined);
            let body = expr::and(conjuncts, alternative.span);
            expr::quantifier(Quantifier::Exists, binders, body)
        };
        let one = expr::or(alternatives.iter().map(exists), self.simulated.action.span);
        let mut obligations =
            self.add_action_formula(out, node, "any", &one, &self.original_formula(), context);
        obligations.extend(termination_obligations);
        CandidateProof { name: "any".to_owned(), witnesses: Vec::new(), obligations }
    }

    /// Adds the obligations of an action formula.
    fn add_action_formula(
        &self,
        out: &mut TreeBuilder,
        node: NodeId,
        name: &str,
        formula: &Expr,
        claim: &Arc<OriginalFormula>,
        context: &StepContext<'_>,
    ) -> Vec<ObligationIdx> {
        let kind = ObligationKind::Simulation { branch: self.branch.name.clone() };
        let forward = context.step.substitute_next(formula);
        let rewritten = self.program.recorded(|| rewrite(self.program, context.step.known, &forward));
        let (rewritten, moves) = rewritten;
        let is_closed = expr::is_bool(&rewritten, true);
        let mut trail: Vec<_> = context.step.substitution_move(formula, &forward).into_iter().collect();
        trail.extend(moves.into_iter().filter(|_| is_closed));
        let stated = StepGoal {
            name,
            raw: formula,
            time: Time::Now,
            // A formula that rewriting closes as a whole is not split into cases.
            forward: if is_closed { rewritten } else { forward },
            now: None,
            kind: &kind,
            claim: claim.clone(),
            span: formula.span,
            trail,
        };
        context.add_cases(out, node, &stated)
    }
}

/// A step together with its guards, typing conjuncts and additional premises.
struct StepView<'a> {
    step: &'a Step<'a>,
    guards: Vec<Hypothesis>,
    typing: Vec<String>,
    premises: &'a [Premise],
}

/// Flattens a subscript into its components. The subscript is unchanged if all of them are.
fn subscript_components(program: &Program, subscript: &Expr) -> Vec<Expr> {
    match &subscript.kind {
        ExprKind::Tuple(items) | ExprKind::Sequence(items) => {
            items.iter().flat_map(|item| subscript_components(program, item)).collect()
        }
        ExprKind::Apply(operator, args, Time::Now) if !program.is_opaque(*operator) => {
            let body = program.unfold(*operator, args, Time::Now);
            match body.kind {
                ExprKind::Tuple(_) | ExprKind::Sequence(_) | ExprKind::Apply(..) => {
                    subscript_components(program, &body)
                }
                _ => vec![subscript.clone()],
            }
        }
        _ => vec![subscript.clone()],
    }
}
