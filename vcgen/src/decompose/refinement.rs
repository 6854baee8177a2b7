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
//! If rewriting shows that `v` is unchanged, the step is closed. Otherwise several *candidate proofs* are
//! tried in order. Each picks one disjunct of `A`, guesses witnesses for its parameters (see `witness`), and
//! proves its conjuncts one by one. The last one leaves both choices to the solver. Each proves `[A]_v` by
//! itself, so a wrong guess costs only time.

mod witness;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use lang::sort::Sort;
use lang::typed::{Binder, Expr, ExprKind, LocalId, Proof, Quantifier, Time};

use super::claim::variables_of;
use super::consecution::{STUTTER, initial, steps};
use super::facts::{Library, at_hand};
use super::goal::{leaves, opened};
use super::output::Output;
use super::step::{Ground, Stated, StepContext, prepare, tier};
use super::well_definedness::StepConditions;
use super::{Simulated, Specification};
use crate::action::{Branch, Step, branches};
use crate::expr;
use crate::obligation::{
    Alternative, Claim, Goal, Hypothesis, NodeId, ObligationIdx, ObligationKind, Part, Way, Worth,
};
use crate::program::Program;
use crate::rewrite::{Known, rewrite};
use crate::well_definedness::{Condition, terminations};
use witness::Choice;

/// The maximum number of guesses (a disjunct of the abstract action with witnesses) that become candidate
/// proofs.
const MAX_CHOICES: usize = 3;

/// Builds the alternative that proves a refinement: `init` for every initial state, and each of `simulated`
/// for every step. `image` has the abstract invariants that may be assumed in the pre-state.
pub(crate) fn simulation(
    program: &Program,
    out: &mut Output,
    library: &Library,
    (index, node): (usize, NodeId),
    specification: &Specification,
    (init, simulated): (&Expr, &[Simulated]),
    (image, image_written): (Vec<Hypothesis>, Vec<Expr>),
) -> Alternative {
    let fact = &program.module.facts[index];
    let leaves = leaves(program, init);
    let mut obligations = Vec::new();
    let next: Vec<Branch> =
        specification.next.iter().flat_map(|(action, subscript)| steps(program, action, subscript)).collect();
    let conditions =
        StepConditions::new(program, out, index, specification, &variables_of(program, init, simulated));
    initial(program, out, library, index, node, specification, &mut |out, context, node| {
        for leaf in &leaves {
            obligations.extend(context.leaf(out, node, leaf, &ObligationKind::Initiation));
        }
        obligations.extend(conditions.initial(out, node, context));
        obligations.extend(conditions.initial_goal(out, node, context, init));
    });
    let step_node = out.child(node, "step", "simulation", fact.span);
    let written = if out.wholes.is_some() {
        let of_image = image.iter().map(|own| own.label.clone()).zip(image_written.iter().cloned());
        library.written_invariants_of(specification).into_iter().chain(of_image).collect()
    } else {
        BTreeMap::new()
    };
    let throughout = library.invariants_of(specification, tier::FACTS);
    let ground = Ground {
        own: throughout.iter().cloned().chain(image).collect(),
        throughout,
        before: library.raw_invariants_of(specification).chain(image_written).collect(),
        written,
        constants: library.constant_facts(program, |_| tier::FACTS),
    };
    let is_typed = library.has_invariants_of(specification);
    let mut parts = Vec::new();
    for branch in &next {
        let branch_node = out.child(step_node, &branch.name, "action", branch.span);
        let (known, guards, typing) = prepare(program, branch, &ground.own);
        let step = Step::new(program, branch, &known);
        let context = StepContext::across(&ground, &step, (guards, typing), Vec::new(), branch_node);
        out.ground = conditions.earlier_proof(out, branch);
        obligations.extend(conditions.step(out, branch_node, &context));
        for (position, simulated) in simulated.iter().enumerate() {
            let simulation = Simulation {
                program,
                library,
                index,
                ground: &ground,
                branch,
                simulated,
                conditions: &conditions,
            };
            let number = (position + 1).to_string();
            let node = match position {
                0 => branch_node,
                _ => out.child(branch_node, &number, "abstract action", simulated.action.span),
            };
            parts.push(Part { branch: branch.name.clone(), ways: simulation.ways(out, node) });
        }
        out.ground.clear();
        if branch.name != STUTTER && !is_typed {
            let (_, guards, _) = prepare(program, branch, &[]);
            super::vacuity::action(program, out, &fact.name, branch, guards, node);
        }
    }
    for part in &parts {
        let Some((_, before)) = part.ways.split_last() else { continue };
        for obligation in before.iter().flat_map(|way| &way.obligations) {
            let obligation = &mut out.tree.obligations[*obligation];
            if !matches!(obligation.kind, ObligationKind::Termination { .. }) {
                obligation.worth = Worth::Guess;
            }
        }
    }
    Alternative { parts, ..Alternative::of("simulation", node, obligations) }
}

/// The proof that one branch of the specification simulates one abstract action.
struct Simulation<'a> {
    program: &'a Program,
    library: &'a Library,
    /// The index of the theorem.
    index: usize,
    ground: &'a Ground,
    branch: &'a Branch,
    simulated: &'a Simulated,
    conditions: &'a StepConditions<'a>,
}

/// A premise of a simulation, in source form.
#[derive(Clone)]
struct Premise {
    label: String,
    formula: Expr,
}

impl Simulation<'_> {
    fn ways(&self, out: &mut Output, node: NodeId) -> Vec<Way> {
        let program = self.program;
        let parameters = self.parameters();
        let (known, guards, typing) = self.prepared(&parameters);
        let components = components(program, &self.simulated.subscript);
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
                expr::is_bool(&rewrite(program, &known, &step.forward(&same)), true)
            })
            .collect();
        let plain = Sight { step: &step, guards, typing, premises: &parameters };
        if is_kept.iter().all(|is_kept| *is_kept) {
            return vec![self.stutter(out, node, &components, &plain)];
        }
        let changed: Vec<&Expr> =
            components.iter().zip(&is_kept).filter(|(_, is_kept)| !**is_kept).map(|(own, _)| own).collect();
        let (change, elements) = self.changes(&changed);
        let premises: Vec<Premise> = parameters.iter().cloned().chain(change).collect();
        let (known, guards, typing) = self.prepared(&premises);
        let step = Step::new(program, self.branch, &known);
        let changing = Sight { step: &step, guards, typing, premises: &premises };
        let alternatives = self.alternatives();
        let choices = self.choices(&alternatives, &changing, &elements);
        let context = self.context(&changing, node);
        let mut ways: Vec<Way> = Vec::new();
        for choice in &choices {
            ways.push(self.simulate(out, node, choice, &alternatives, &context));
        }
        if ways.is_empty() {
            ways.push(self.stutter(out, node, &components, &plain));
        }
        ways.push(self.any(out, node, &alternatives, &context));
        ways
    }

    /// Returns the named disjuncts of the abstract action.
    fn alternatives(&self) -> Vec<Branch> {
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
            let name = self.program.named(binder.local);
            binder
                .domain
                .as_ref()
                .map(|domain| (self.program.local(binder.local).name.clone(), expr::is_in(&name, domain)))
        });
        bounded.map(|(name, formula)| Premise { label: format!("parameter:{name}"), formula }).collect()
    }

    /// Returns the premises that one of the given components changes, and a Skolem constant for an added or
    /// removed element of each set among them. See [NOTE(changes)](self).
    fn changes(&self, changed: &[&Expr]) -> (Vec<Premise>, Vec<Expr>) {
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
    fn prepared(&self, premises: &[Premise]) -> (Known, Vec<Hypothesis>, Vec<String>) {
        let program = self.program;
        let (mut known, mut guards, typing) = prepare(program, self.branch, &self.ground.own);
        for premise in premises {
            let forward = Step::new(program, self.branch, &known).forward(&premise.formula);
            let rewritten = rewrite(program, &known, &forward);
            known.assume(&rewritten);
            for (position, part) in opened(program, &rewritten).into_iter().enumerate() {
                let label = match position {
                    0 => premise.label.clone(),
                    _ => format!("{}.{}", premise.label, position + 1),
                };
                guards.push(Hypothesis::near(label, part));
            }
        }
        (known, guards, typing)
    }

    /// Returns the most promising guesses, best first.
    fn choices(&self, alternatives: &[Branch], sight: &Sight<'_>, elements: &[Expr]) -> Vec<Choice> {
        let program = self.program;
        let hinted: Vec<&str> = match &program.module.facts[self.index].proof {
            Proof::By(hints) => {
                let witnesses = hints.strategies.iter().filter(|strategy| strategy.name == "Witness");
                witnesses.flat_map(|strategy| strategy.args.iter().map(String::as_str)).collect()
            }
            Proof::None | Proof::Omitted(_) | Proof::Structured(_) => Vec::new(),
        };
        let terms = witness::Terms::of(program, sight.step, &sight.guards, elements, &hinted);
        let mut choices: Vec<Choice> = alternatives
            .iter()
            .flat_map(|alternative| witness::choices(program, sight.step, alternative, &terms))
            .collect();
        choices.sort_by_key(Choice::rank);
        choices.truncate(MAX_CHOICES);
        choices
    }

    fn context<'s>(&'s self, sight: &'s Sight<'_>, node: NodeId) -> StepContext<'s> {
        let at_hand = at_hand(self.program, &self.ground.own);
        let facts = self.library.state_facts(self.program, Some(sight.step), &at_hand, |_| tier::FACTS);
        let hypotheses = (sight.guards.clone(), sight.typing.clone());
        let mut context = StepContext::across(self.ground, sight.step, hypotheses, facts, node);
        let premises = sight.premises.iter();
        context.premises.extend(premises.map(|premise| (premise.label.clone(), premise.formula.clone())));
        let mut at_hand_after = context.add_invariants_after(tier::FACTS);
        context.add_facts_after(self.library, &mut at_hand_after, &mut BTreeSet::new());
        context
    }

    /// Returns the property that every candidate proof proves: `[A]_v`.
    fn claim(&self) -> Arc<Claim> {
        let Simulated { binders, action, subscript } = self.simulated;
        let boxed = ExprKind::ActionBox(action.clone(), subscript.clone());
        let boxed = expr::formula(boxed, action.span);
        Arc::new(Claim {
            before: self.ground.before.clone(),
            branch: Some(Arc::new(self.branch.clone())),
            goal: Goal::Step(expr::for_all(binders, boxed)),
        })
    }

    /// Builds the candidate proof that proves the subscript unchanged.
    fn stutter(&self, out: &mut Output, node: NodeId, components: &[Expr], sight: &Sight<'_>) -> Way {
        let context = self.context(sight, node);
        let own = out.child(node, "unchanged", "stuttering step", self.simulated.subscript.span);
        let claim = self.claim();
        let mut obligations = Vec::new();
        for (position, component) in components.iter().enumerate() {
            let same = expr::equal(&expr::prime(self.program, component), component);
            let number = (position + 1).to_string();
            obligations.extend(self.state(out, own, &number, &same, &claim, &context));
        }
        Way { name: "unchanged".to_owned(), obligations }
    }

    /// Builds the candidate proof for one guess, which proves the conjuncts of its disjunct one by one.
    fn simulate(
        &self,
        out: &mut Output,
        node: NodeId,
        choice: &Choice,
        alternatives: &[Branch],
        context: &StepContext<'_>,
    ) -> Way {
        let own = out.fresh_child(node, &choice.alternative, "simulates", choice.span);
        let claim = self.claim();
        let mut obligations = Vec::new();
        for (position, conjunct) in choice.conjuncts.iter().enumerate() {
            let number = (position + 1).to_string();
            obligations.extend(self.state(out, own, &number, conjunct, &claim, context));
        }
        let chosen = alternatives.iter().filter(|alternative| alternative.name == choice.alternative);
        let conditions = chosen.flat_map(|alternative| self.conditions_of(alternative));
        let conditions = conditions.map(|condition| choice.instantiate(self.program, &condition)).collect();
        let kind = ObligationKind::Simulation { branch: self.branch.name.clone() };
        obligations.extend(self.conditions.obligations(out, own, context, "values", conditions, &kind));
        Way { name: choice.display(self.program), obligations }
    }

    /// Returns the well-definedness conditions of a disjunct of the abstract action, in terms of its
    /// parameters.
    fn conditions_of(&self, alternative: &Branch) -> Vec<Condition> {
        let action = expr::and(witness::conjuncts(self.program, alternative), alternative.span);
        self.conditions.of_abstract_action(&self.simulated.binders, &alternative.params, &action)
    }

    /// Builds the fallback candidate proof, in which the solver must find both the disjunct and its
    /// witnesses.
    fn any(&self, out: &mut Output, node: NodeId, alternatives: &[Branch], context: &StepContext<'_>) -> Way {
        let mut ends = BTreeSet::new();
        let exists = |alternative: &Branch| {
            let unbounded = |local: &LocalId| Binder { local: *local, domain: None };
            let binders = alternative.params.iter().map(unbounded).collect();
            // Only the disjunct that is taken must be well defined, and only for the chosen witnesses.
            let conditions = self.conditions_of(alternative);
            ends.extend(terminations(self.program, &conditions));
            let defined = self.conditions.open(conditions, context.step).formula();
            let conjuncts = witness::conjuncts(self.program, alternative).into_iter().chain(defined);
            let body = expr::and(conjuncts, alternative.span);
            expr::quantifier(Quantifier::Exists, binders, body)
        };
        let one = expr::or(alternatives.iter().map(exists), self.simulated.action.span);
        let mut obligations = self.state(out, node, "any", &one, &self.claim(), context);
        obligations.extend(ends);
        Way { name: "any".to_owned(), obligations }
    }

    /// Adds the obligations of an action formula.
    fn state(
        &self,
        out: &mut Output,
        node: NodeId,
        name: &str,
        formula: &Expr,
        claim: &Arc<Claim>,
        context: &StepContext<'_>,
    ) -> Vec<ObligationIdx> {
        let kind = ObligationKind::Simulation { branch: self.branch.name.clone() };
        let forward = context.step.forward(formula);
        let rewritten = self.program.recorded(|| rewrite(self.program, context.step.known, &forward));
        let (rewritten, moves) = rewritten;
        let is_closed = expr::is_bool(&rewritten, true);
        let mut trail: Vec<_> = context.step.told(formula, &forward).into_iter().collect();
        trail.extend(moves.into_iter().filter(|_| is_closed));
        let stated = Stated {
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
        context.split(out, node, &stated)
    }
}

/// A step together with its guards, typing conjuncts and additional premises.
struct Sight<'a> {
    step: &'a Step<'a>,
    guards: Vec<Hypothesis>,
    typing: Vec<String>,
    premises: &'a [Premise],
}

/// Flattens a subscript into its components. The subscript is unchanged if all of them are.
fn components(program: &Program, subscript: &Expr) -> Vec<Expr> {
    match &subscript.kind {
        ExprKind::Tuple(items) | ExprKind::Sequence(items) => {
            items.iter().flat_map(|item| components(program, item)).collect()
        }
        ExprKind::Apply(operator, args, Time::Now) if !program.is_opaque(*operator) => {
            let body = program.unfold(*operator, args, Time::Now);
            match body.kind {
                ExprKind::Tuple(_) | ExprKind::Sequence(_) | ExprKind::Apply(..) => {
                    components(program, &body)
                }
                _ => vec![subscript.clone()],
            }
        }
        _ => vec![subscript.clone()],
    }
}
