//! The diagram of an action: a tree of tests and choices, whose leaves say which places change.
//!
//! It follows the rules of `compile::actions`, so it yields the same successors in the same order.

use std::ops::Range;

use super::layout::Shape;
use super::specialize::Specializer;
use super::terms::{Instance, TermId};
use super::{Codec, Map};
use crate::compile::{Conjunct, Target};
use crate::heap::Id;
use crate::ir::{Binder, NodeId, Op, Recursive};
use crate::machine::Reg;

/// A position in [`Steps::nodes`].
pub(crate) type StepId = usize;

/// The position of a [`Step::Disabled`].
pub(super) const DISABLED: StepId = 0;

pub(super) enum Step {
    /// No state has reached it yet.
    Unknown(Box<Branch>),
    Disabled,
    If(TermId, StepId, StepId),
    /// Goes on if the term has a value.
    Require(TermId, StepId),
    /// Takes all these steps.
    Fork(Range<StepId>),
    /// Takes a step for each element of a set.
    Each(TermId, Box<Choices>),
    /// Takes a step for the value of a term.
    Switch(TermId, Box<Choices>),
    /// Yields a successor, with the name of its action and some of [`Steps::writes`].
    Yield(u32, Range<usize>),
}

/// A recursive action that is unfolded more often in one step is left to the closures.
const MAX_CALLS: usize = 200;

/// Something that a branch has yet to do.
#[derive(Clone, Copy)]
enum Pending {
    Conjunct(Instance),
    /// The second action of a `\cdot`, which reads what the first has assigned.
    Second(Instance),
}

/// The rest of an action.
#[derive(Clone)]
pub(super) struct Branch {
    /// The conjuncts, last to first.
    conjuncts: Vec<Pending>,
    /// For each open `\cdot`, the terms of the target's registers before it.
    outer: Vec<Vec<TermId>>,
    /// The recursive actions that were unfolded.
    n_calls: usize,
    /// Whether the second action of a `\cdot` reads a variable that the first has not assigned.
    is_undefined: bool,
    target: Target,
    /// The term of each of the target's registers.
    assigned: Vec<TermId>,
    /// The innermost named action; absent under `ENABLED`.
    action: Option<u32>,
}

/// The steps for the values that have occurred. The next conjunct of the branch is the one that needs the
/// value.
pub(super) struct Choices {
    pub(super) branch: Branch,
    pub(super) steps: Map<Id, StepId>,
}

pub(super) struct Steps {
    pub(super) nodes: Vec<Step>,
    /// A place with its new value.
    pub(super) writes: Vec<(usize, TermId)>,
}

impl Branch {
    pub(super) fn new(action: Instance, target: Target, n_targets: usize, name: Option<u32>) -> Self {
        Self {
            conjuncts: vec![Pending::Conjunct(action)],
            outer: Vec::new(),
            n_calls: 0,
            is_undefined: false,
            target,
            assigned: vec![TermId::UNSET; n_targets],
            action: name,
        }
    }

    fn push(&mut self, conjunct: Instance) {
        self.conjuncts.push(Pending::Conjunct(conjunct));
    }

    fn then(&self, conjunct: Instance) -> Self {
        let mut branch = self.clone();
        branch.push(conjunct);
        branch
    }
}

impl Steps {
    pub(super) fn new() -> Self {
        Self { nodes: vec![Step::Disabled], writes: Vec::new() }
    }

    pub(super) fn n_bytes(&self) -> usize {
        192 * self.nodes.len() + size_of_val(&self.writes[..])
    }

    #[inline]
    pub(super) fn choices(&mut self, step: StepId) -> &mut Choices {
        match &mut self.nodes[step] {
            Step::Each(_, choices) | Step::Switch(_, choices) => choices,
            _ => unreachable!("other steps have no choices"),
        }
    }

    pub(super) fn add(&mut self, branch: Branch) -> StepId {
        self.nodes.push(Step::Unknown(Box::new(branch)));
        self.nodes.len() - 1
    }
}

/// Learns the steps of branches.
pub(super) struct StepLearner<'s, 'm> {
    pub(super) specializer: Specializer<'s, 'm>,
    pub(super) steps: &'s mut Steps,
    pub(super) codec: &'s Codec,
    /// The term of each place of the current state.
    pub(super) places: &'s [TermId],
}

impl StepLearner<'_, '_> {
    /// Follows a branch up to its first step that depends on the state.
    pub(super) fn learn(&mut self, mut branch: Branch) -> Step {
        while let Some(conjunct) = self.take_conjunct(&mut branch) {
            if branch.is_undefined || branch.n_calls > MAX_CALLS {
                return Step::Require(TermId::RETREAT, DISABLED);
            }
            if let Some(step) = self.follow(conjunct, &mut branch) {
                return step;
            }
        }

        let first = self.steps.writes.len();
        if branch.action.is_some() {
            for (variable, value) in branch.assigned.iter().enumerate() {
                self.add_writes(variable, if *value == TermId::UNSET { TermId::RETREAT } else { *value });
            }
        }
        Step::Yield(branch.action.unwrap_or(0), first..self.steps.writes.len())
    }

    /// The branch of [`Choices`] for one value.
    pub(super) fn choose(&mut self, mut branch: Branch, value: Id) -> Step {
        let graph = &self.specializer.source.graph;
        let node = &graph[self.take_conjunct(&mut branch).expect("a choice has its conjunct").node];
        match node.op {
            Op::Bind(Binder::Forall, register) => {
                let Some(items) = self.specializer.m.heap.arena.set(value).map(<[Id]>::to_vec) else {
                    return Step::Require(TermId::RETREAT, DISABLED);
                };
                branch.conjuncts.extend(
                    items
                        .into_iter()
                        .rev()
                        .map(|it| Pending::Conjunct(self.body(node.args[1], register, it))),
                );
            }
            Op::Bind(_, register) => branch.push(self.body(node.args[1], register, value)),
            _ => {
                let register = branch.target.assignee(graph, node.args[1]).expect("it is `x' \\in S`");
                branch.assigned[register - branch.target.registers(graph).start] =
                    self.specializer.constant(value);
            }
        }
        self.learn(branch)
    }

    fn body(&mut self, body: NodeId, register: Reg, value: Id) -> Instance {
        let value = self.specializer.constant(value);
        self.specializer.with(register, value, |it| it.instance(body))
    }

    /// Removes the next conjunct, and sets its inputs.
    fn take_conjunct(&mut self, branch: &mut Branch) -> Option<Instance> {
        let specializer = &mut self.specializer;
        let pending = branch.conjuncts.pop()?;
        let (Pending::Conjunct(mut conjunct) | Pending::Second(mut conjunct)) = pending;
        specializer.load(conjunct);
        if let Pending::Second(_) = pending {
            let outer = branch.outer.pop().expect("a composition is open");
            let intermediate = std::mem::replace(&mut branch.assigned, outer);
            for variable in
                specializer.source.graph[conjunct.node].inputs.iter().filter(|it| **it < intermediate.len())
            {
                specializer.env[*variable] = intermediate[*variable];
                branch.is_undefined |= intermediate[*variable] == TermId::UNSET;
            }
            conjunct = specializer.instance(conjunct.node);
        }
        specializer.env[branch.target.registers(&specializer.source.graph)].copy_from_slice(&branch.assigned);
        Some(conjunct)
    }

    /// Applies a conjunct to the branch, or returns the step that does so.
    fn follow(&mut self, conjunct: Instance, branch: &mut Branch) -> Option<Step> {
        let (specializer, id) = (&mut self.specializer, conjunct.node);
        let graph = &specializer.source.graph;
        let (register, value, is_strict) = match branch.target.classify(graph, id) {
            Conjunct::Guard => {
                let guard = specializer.term(id);
                return self.guard(guard, branch);
            }
            Conjunct::Branching => return self.branching(conjunct, branch),
            Conjunct::Keep(register, unprimed) => (register, specializer.env[unprimed], false),
            Conjunct::Assign(register, value) => (register, specializer.term(value), true),
        };

        let old = specializer.env[register];
        if old == TermId::UNSET {
            branch.assigned[register - branch.target.registers(graph).start] =
                self.specializer.terms.without_requirements(value);
            return self.require(value, branch);
        }
        let is_same = specializer.enclosed(|it| {
            let value = it.opened(value);
            it.equal(old, value, is_strict)
        });
        self.guard(is_same, branch)
    }

    fn branching(&mut self, conjunct: Instance, branch: &mut Branch) -> Option<Step> {
        let specializer = &mut self.specializer;
        let graph = &specializer.source.graph;
        let args = &graph[conjunct.node].args[..];
        let choices =
            |branch: &Branch| Box::new(Choices { branch: branch.then(conjunct), steps: Map::default() });
        // The closures find all solutions of these before they go on, so their effects come in another order.
        let is_staged = matches!(
            graph[conjunct.node].op,
            Op::Bind(Binder::Let | Binder::Forall, _) | Op::Compose | Op::Call(_)
        );
        let has_effect = |it: &Pending| {
            let (Pending::Conjunct(instance) | Pending::Second(instance)) = it;
            graph[instance.node].has_effect
        };
        match graph[conjunct.node].op {
            Op::Bind(Binder::Let, _) if !branch.conjuncts.iter().any(has_effect) => {
                return self.binding(conjunct, branch);
            }
            _ if is_staged && graph[conjunct.node].has_effect => {
                return Some(Step::Require(TermId::RETREAT, DISABLED));
            }
            Op::Bind(Binder::Let, _) => return self.binding(conjunct, branch),
            Op::Compose => {
                let unassigned = vec![TermId::UNSET; branch.assigned.len()];
                branch.outer.push(std::mem::replace(&mut branch.assigned, unassigned));
                branch.conjuncts.push(Pending::Second(specializer.instance(args[1])));
                branch.push(specializer.instance(args[0]));
            }
            Op::Call(routine) => {
                let Recursive { params, body: Some(body), .. } = &graph.routines[routine] else {
                    return Some(Step::Require(TermId::RETREAT, DISABLED));
                };
                // An undefined argument is an error only if it is read.
                let values: Vec<TermId> = args.iter().map(|it| specializer.term(*it)).collect();
                for (register, value) in params.iter().zip(values) {
                    specializer.env[*register] = value;
                }
                branch.n_calls += 1;
                branch.push(specializer.instance(*body));
            }
            Op::And => branch
                .conjuncts
                .extend(args.iter().rev().map(|it| Pending::Conjunct(specializer.instance(*it)))),
            Op::Action(action) => {
                branch.action = branch.action.map(|_| action);
                branch.push(specializer.instance(args[0]));
            }
            Op::Or => {
                let first = self.steps.nodes.len();
                for arg in args {
                    self.steps.add(branch.then(specializer.instance(*arg)));
                }
                return Some(Step::Fork(first..self.steps.nodes.len()));
            }
            Op::If => match specializer.term(args[0]) {
                TermId::TRUE => branch.push(specializer.instance(args[1])),
                TermId::FALSE => branch.push(specializer.instance(args[2])),
                condition => {
                    let [then, otherwise] =
                        [1, 2].map(|arm| self.steps.add(branch.then(specializer.instance(args[arm]))));
                    return Some(Step::If(condition, then, otherwise));
                }
            },
            Op::Bind(Binder::Exists, _) => {
                return Some(Step::Each(specializer.term(args[0]), choices(branch)));
            }
            Op::Bind(Binder::Forall, _) => {
                return Some(Step::Switch(specializer.term(args[0]), choices(branch)));
            }
            Op::AssignFrom
                if branch
                    .target
                    .assignee(graph, args[1])
                    .is_some_and(|it| specializer.env[it] == TermId::UNSET) =>
            {
                return Some(Step::Each(specializer.term(args[2]), choices(branch)));
            }
            Op::AssignFrom => {
                let guard = specializer.term(args[0]);
                return self.guard(guard, branch);
            }
            _ => return Some(Step::Require(TermId::RETREAT, DISABLED)),
        }
        None
    }

    /// Applies a conjunct that binds a name to a value.
    fn binding(&mut self, conjunct: Instance, branch: &mut Branch) -> Option<Step> {
        let node = &self.specializer.source.graph[conjunct.node];
        let Op::Bind(_, register) = node.op else { unreachable!("only a binder binds") };
        let value = self.specializer.term(node.args[0]);
        let bound = self.specializer.terms.without_requirements(value);
        branch.push(self.specializer.with(register, bound, |it| it.instance(node.args[1])));
        self.require(value, branch)
    }

    fn guard(&mut self, guard: TermId, branch: &Branch) -> Option<Step> {
        match guard {
            TermId::TRUE => None,
            TermId::FALSE => Some(Step::Disabled),
            _ => Some(Step::If(guard, self.steps.add(branch.clone()), DISABLED)),
        }
    }

    fn require(&mut self, term: TermId, branch: &Branch) -> Option<Step> {
        (!self.specializer.terms[term].is_total).then(|| Step::Require(term, self.steps.add(branch.clone())))
    }

    /// Lists the smallest places that a new value may change.
    fn add_writes(&mut self, place: usize, value: TermId) {
        if value == self.places[place] {
            return;
        }
        if let Shape::Split(_, children) = &self.codec.places[place].shape
            && let Some((_, values)) =
                self.specializer.parts(value).filter(|it| it.0 == self.codec.domain(place))
        {
            children.clone().zip(values).for_each(|(child, value)| self.add_writes(child, value));
        } else {
            self.steps.writes.push((place, value));
        }
    }
}
