//! The sampled states and steps as one graph.
//!
//! A *world* holds the samples of one finite instance. The graph has a copy of it, a *frame*, for each
//! assignment to the Skolem constants of the goal (`fixed`), such as the process that is assumed to starve.

use std::ops::Range;

use eval::evaluate::{Bounds, Evaluator, Moment};
use eval::value::{InfiniteSet, State, Value};
use lang::sort::Sort;
use lang::typed::{Binder, LocalId, Module};

use crate::samples::World;

/// The maximum number of copies of a world of reachable states, and of one around a counterexample.
const MAX_FRAMES: usize = 4;
const MAX_COUNTEREXAMPLE_FRAMES: usize = 32;
/// The maximum number of assignments to the variables of a scope.
const MAX_WIDTH: usize = 32;

/// Values of bound variables.
pub(crate) type Assignment = Vec<(LocalId, Value)>;

/// A world with values for the Skolem constants.
pub(crate) struct Frame {
    pub(crate) world: usize,
    pub(crate) names: Assignment,
}

/// A state in a frame.
#[derive(Clone, Copy)]
pub(crate) struct Node {
    pub(crate) frame: usize,
    pub(crate) state: usize,
}

/// A step between two nodes of one frame.
#[derive(Clone, Copy)]
pub(crate) struct Edge {
    pub(crate) from: usize,
    pub(crate) to: usize,
}

pub(crate) struct Graph<'a> {
    pub(crate) worlds: &'a [World],
    pub(crate) frames: Vec<Frame>,
    pub(crate) nodes: Vec<Node>,
    pub(crate) edges: Vec<Edge>,
}

/// A *scope*: a list of variables that range over constant sets. A term in a scope has a *slot* for each
/// assignment in each node.
pub(crate) struct Scope {
    pub(crate) binders: Vec<Binder>,
    /// Whether the domains of all variables are finite.
    pub(crate) is_finite: bool,
    /// The assignments in each frame, ascending.
    pub(crate) assignments: Vec<Vec<Assignment>>,
    /// The position of the first slot of each node, and the number of all slots.
    offsets: Vec<usize>,
}

impl<'a> Graph<'a> {
    pub(crate) fn new(module: &Module, worlds: &'a [World], fixed: &[Binder]) -> Self {
        let mut graph = Self { worlds, frames: Vec::new(), nodes: Vec::new(), edges: Vec::new() };
        for (position, world) in worlds.iter().enumerate().filter(|(_, world)| !world.states.is_empty()) {
            let evaluator = Evaluator::new(module, &world.instance, Bounds::Bounded);
            let all = assignments(module, &evaluator, &[], fixed).map_or_default(|(all, _)| all);
            let limit = if world.is_reachable { MAX_FRAMES } else { MAX_COUNTEREXAMPLE_FRAMES };
            for names in spread(all, limit) {
                let (frame, first) = (graph.frames.len(), graph.nodes.len());
                graph.frames.push(Frame { world: position, names });
                graph.nodes.extend((0..world.states.len()).map(|state| Node { frame, state }));
                graph
                    .edges
                    .extend(world.steps.iter().map(|step| Edge { from: first + step.0, to: first + step.1 }));
            }
        }
        graph
    }

    pub(crate) fn frame(&self, node: usize) -> &Frame {
        &self.frames[self.nodes[node].frame]
    }

    pub(crate) fn state(&self, node: usize) -> &'a State {
        &self.worlds[self.frame(node).world].states[self.nodes[node].state]
    }

    /// The scope of these variables, unless a domain cannot be evaluated.
    pub(crate) fn scope(&self, module: &Module, binders: Vec<Binder>) -> Option<Scope> {
        let mut scope = Scope { binders, is_finite: true, assignments: Vec::new(), offsets: vec![0] };
        for frame in &self.frames {
            let evaluator = Evaluator::new(module, &self.worlds[frame.world].instance, Bounds::Bounded);
            let (all, is_finite) = assignments(module, &evaluator, &frame.names, &scope.binders)?;
            scope.is_finite &= is_finite;
            scope.assignments.push(spread(all, MAX_WIDTH));
        }
        for (position, node) in self.nodes.iter().enumerate() {
            scope.offsets.push(scope.offsets[position] + scope.assignments[node.frame].len());
        }
        Some(scope)
    }
}

impl Scope {
    /// The positions of the slots of a node.
    pub(crate) fn slots(&self, node: usize) -> Range<usize> {
        self.offsets[node]..self.offsets[node + 1]
    }
}

/// The assignments to some variables, and whether they are complete. Infinite sets are cut to the instance's
/// integers.
fn assignments(
    module: &Module,
    evaluator: &Evaluator<'_>,
    names: &[(LocalId, Value)],
    binders: &[Binder],
) -> Option<(Vec<Assignment>, bool)> {
    let (mut all, mut is_finite): (Vec<Assignment>, bool) = (vec![Vec::new()], true);
    for binder in binders {
        let mut longer = Vec::new();
        for known in &all {
            let domain = match (&binder.domain, &module.locals[binder.local].sort) {
                (Some(domain), _) => {
                    evaluator.value_with(domain, &[names, known].concat(), Moment::default()).ok()?
                }
                (None, Sort::Int) => Value::Infinite(InfiniteSet::Int),
                (None, _) => return None,
            };
            let members: Vec<Value> = if let Value::Set(members) = &domain {
                members.to_vec()
            } else {
                let Value::Infinite(set) = domain else { return None };
                is_finite = false;
                evaluator.instance().integers.clone().map(Value::Int).filter(|it| set.contains(it)).collect()
            };
            longer.extend(members.into_iter().map(|it| [known.clone(), vec![(binder.local, it)]].concat()));
        }
        all = spread(longer, MAX_WIDTH * MAX_WIDTH);
    }
    Some((all, is_finite))
}

/// At most `limit` of the items, evenly spaced and including the first and the last.
fn spread<T: Clone>(items: Vec<T>, limit: usize) -> Vec<T> {
    if items.len() <= limit {
        return items;
    }
    (0..limit).map(|position| items[position * (items.len() - 1) / (limit - 1)].clone()).collect()
}
