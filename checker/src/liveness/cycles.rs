//! The search for an accepting cycle in the product of the state graph and an automaton.
//!
//! A *node* of the product is a state of the model with a state of the automaton, and an *arc* is an edge of
//! the graph with a transition that its label allows.
//!
//! Each cycle lies in one strongly connected component, and some cycle takes all arcs of the component. If
//! that cycle is not accepted, a smaller one can only be accepted by avoiding a literal. So the arcs with
//! that literal are removed, and the components of the rest are searched in turn. For `SF_v(A)` in a
//! component without an `A` step, this removes the states in which `A` is enabled.

use std::collections::VecDeque;
use std::ops::Range;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

use indexmap::IndexSet;
use rustc_hash::FxBuildHasher;

use super::acceptance::Acceptance;
use super::automaton::{Automaton, Transition};
use super::{Allowance, Case, Literal, StateGraph};
use crate::options::Limit;
use crate::stack::with_stack;

/// No node, or no arc.
const NONE: u32 = u32::MAX;
/// The limits are checked once for this many nodes.
const POLL_NODES: usize = 1 << 14;

/// A lasso, as edges of the graph.
pub(super) struct AcceptedPath {
    pub(super) prefix: Vec<usize>,
    pub(super) cycle: Vec<usize>,
}

/// A lasso that satisfies the case, a disjunct of `Fairness /\ ~Property`. Its prefix is a shortest path to
/// its loop; the loop need not be the shortest. The size of its product is added to `n_explored`.
pub(super) fn find_accepted_path(
    graph: &StateGraph,
    case: &Case,
    allowance: Allowance<'_>,
    n_explored: &AtomicUsize,
) -> Result<Option<AcceptedPath>, Limit> {
    let product = Product::explore(graph, &case.automaton, allowance)?;
    let n_nodes = product.nodes.len();
    n_explored.fetch_add(n_nodes, Relaxed);
    let mut search = CycleSearch::new(&product, allowance);
    let nodes: Vec<u32> = (0..n_nodes as u32).filter(|node| !product.arcs_of(*node).is_empty()).collect();
    let Some(cycle) = search.among(&nodes, &[], &case.acceptance)? else { return Ok(None) };
    let entry = product.nodes[cycle[cycle.len() - 1].target as usize];
    let ancestors =
        std::iter::successors(Some(entry), |node| product.nodes.get(node.parent as usize).copied());
    let mut prefix: Vec<usize> =
        ancestors.filter(|node| node.parent != NONE).map(|node| node.edge as usize).collect();
    prefix.reverse();
    Ok(Some(AcceptedPath { prefix, cycle: cycle.iter().map(|arc| arc.edge as usize).collect() }))
}

/// The labels in each strongly connected component of the state graph. They exclude most cases without a
/// product.
///
/// Soundness: the loop of a lasso lies in one component, so each literal that it needs occurs there.
pub(super) struct ComponentLabels(IndexSet<Summary, FxBuildHasher>);

impl ComponentLabels {
    pub(super) fn of(graph: &StateGraph, allowance: Allowance<'_>) -> Option<Self> {
        let automaton = Automaton::new(Vec::new())?;
        let product = Product::explore(graph, &automaton, allowance).ok()?;
        let (mut search, nodes) = (CycleSearch::new(&product, allowance), 0..product.nodes.len() as u32);
        let (members, ranges) = search.components(&nodes.collect::<Vec<_>>(), &[]);

        let (mut summary, mut distinct) = (Summary::new(graph), IndexSet::default());
        for range in ranges {
            search.summarize(Component { nodes: &members[range], banned: &[] }, &mut summary);
            if !distinct.contains(&summary) {
                distinct.insert(summary.clone());
            }
        }
        Some(Self(distinct))
    }

    /// False only if no lasso satisfies the case.
    pub(super) fn allow(&self, Case { automaton, acceptance }: &Case) -> bool {
        let states = automaton.states.iter().filter(|it| !it.is_transient);
        let transitions = states.flat_map(|it| &automaton.transitions[it.transitions.clone()]);
        self.0.iter().any(|summary| {
            let taken = transitions.clone().filter(|it| it.guard.iter().all(|literal| summary.has(*literal)));
            taken.fold(!0, |postponed, it| postponed & it.postponed) == 0
                && acceptance.holds(&|literal| summary.has(literal), &|_| true)
        })
    }
}

#[derive(Clone, Copy)]
struct Node {
    state: u32,
    automaton_state: u32,
    /// The node from which it was discovered, and by which edge.
    parent: u32,
    edge: u32,
}

#[derive(Clone, Copy)]
struct Arc {
    target: u32,
    edge: u32,
    transition: u32,
}

/// The reachable nodes in breadth-first order, with the arcs that can lie on an accepting cycle.
struct Product<'a> {
    graph: &'a StateGraph,
    transitions: &'a [Transition],
    nodes: Vec<Node>,
    /// The first arc of each node, and then the number of arcs.
    starts: Vec<usize>,
    arcs: Vec<Arc>,
}

impl<'a> Product<'a> {
    fn explore(
        graph: &'a StateGraph,
        automaton: &'a Automaton,
        allowance: Allowance<'_>,
    ) -> Result<Self, Limit> {
        let (n_states, transitions) = (graph.n_expanded(), &automaton.transitions[..]);
        let initial = (0..graph.n_initial.min(n_states) as u32).map(|state| Node {
            state,
            automaton_state: 0,
            parent: NONE,
            edge: NONE,
        });
        let mut product =
            Self { graph, transitions, nodes: initial.collect(), starts: vec![0], arcs: Vec::new() };
        // For each state of the automaton that has occurred: the node of each state of the model.
        let mut numbers: Vec<Vec<u32>> = vec![Vec::new(); automaton.states.len()];
        numbers[0] = (0..product.nodes.len() as u32).chain(std::iter::repeat(NONE)).take(n_states).collect();
        let mut n_table_bytes = 4 * n_states;
        while let Some(&node) = product.nodes.get(product.starts.len() - 1) {
            let parent = product.starts.len() as u32 - 1;
            let from = &automaton.states[node.automaton_state as usize];
            for edge in graph.edges(node.state).filter(|edge| (graph.target(*edge) as usize) < n_states) {
                let (state, label) = (graph.target(edge), graph.label(edge));
                for position in from.transitions.clone() {
                    let Transition { guard, target, .. } = &transitions[position];
                    if !guard.iter().all(|literal| literal.holds(label)) {
                        continue;
                    }
                    if numbers[*target].is_empty() {
                        n_table_bytes += 4 * n_states;
                        product.check_size(n_table_bytes, allowance)?;
                        numbers[*target] = vec![NONE; n_states];
                    }
                    let (number, edge) = (&mut numbers[*target][state as usize], edge as u32);
                    if *number == NONE {
                        *number = product.nodes.len() as u32;
                        product.nodes.push(Node { state, automaton_state: *target as u32, parent, edge });
                    }
                    if !from.is_transient {
                        product.arcs.push(Arc { target: *number, edge, transition: position as u32 });
                    }
                }
            }
            product.starts.push(product.arcs.len());
            if product.starts.len().is_multiple_of(POLL_NODES) {
                product.check_size(n_table_bytes, allowance)?;
                (allowance.stop)().map_or(Ok(()), Err)?;
            }
        }
        Ok(product)
    }

    /// Fails if the product outgrows its memory or its 32-bit numbers. A node also needs room in the search.
    fn check_size(&self, n_table_bytes: usize, allowance: Allowance<'_>) -> Result<(), Limit> {
        let n_bytes = n_table_bytes + 96 * self.nodes.len() + 2 * size_of_val(self.arcs.as_slice());
        let has_numbers = self.nodes.len() < NONE as usize / 2 && self.graph.n_edges() < NONE as usize;
        if n_bytes <= allowance.n_bytes && has_numbers { Ok(()) } else { Err(Limit::Memory) }
    }

    #[inline]
    fn arcs_of(&self, node: u32) -> &[Arc] {
        &self.arcs[self.starts[node as usize]..self.starts[node as usize + 1]]
    }

    /// Whether one of the literals is true on the arc.
    #[inline]
    fn has_any(&self, arc: Arc, literals: &[Literal]) -> bool {
        literals.iter().any(|literal| literal.holds(self.graph.label(arc.edge as usize)))
    }
}

/// The labels of a set of arcs, combined.
#[derive(Clone, PartialEq, Eq, Hash)]
struct Summary {
    /// The atoms that are true on some arc, and those that are true on all.
    some: Vec<u32>,
    all: Vec<u32>,
    /// The `<>F` that all arcs postpone; all bits if there is no arc.
    postponed: u64,
}

impl Summary {
    fn new(graph: &StateGraph) -> Self {
        Self { some: vec![0; graph.label_width], all: vec![!0; graph.label_width], postponed: !0 }
    }

    fn clear(&mut self) {
        self.some.fill(0);
        self.all.fill(!0);
        self.postponed = !0;
    }

    #[inline]
    fn add(&mut self, product: &Product<'_>, arc: Arc) {
        let label = product.graph.label(arc.edge as usize);
        for ((some, all), word) in self.some.iter_mut().zip(&mut self.all).zip(label) {
            *some |= word;
            *all &= word;
        }
        self.postponed &= product.transitions[arc.transition as usize].postponed;
    }

    /// Whether the literal is true on some arc.
    #[inline]
    fn has(&self, literal: Literal) -> bool {
        literal.holds(if literal.is_positive { &self.some } else { &self.all })
    }
}

/// A strongly connected component of the arcs on which no `banned` literal is true.
#[derive(Clone, Copy)]
struct Component<'a> {
    nodes: &'a [u32],
    banned: &'a [Literal],
}

struct CycleSearch<'a> {
    product: &'a Product<'a>,
    allowance: Allowance<'a>,
    /// For Tarjan's algorithm: 0 for an unvisited node, and `NONE` for one that is finished or not searched.
    low_links: Vec<u32>,
    /// Marks the nodes of one component; all false between uses.
    is_inside: Vec<bool>,
    /// The nodes that were visited since the last check of the limits.
    n_unpolled: usize,
}

impl<'a> CycleSearch<'a> {
    fn new(product: &'a Product<'a>, allowance: Allowance<'a>) -> Self {
        let n_nodes = product.nodes.len();
        Self {
            product,
            allowance,
            low_links: vec![NONE; n_nodes],
            is_inside: vec![false; n_nodes],
            n_unpolled: 0,
        }
    }

    /// An accepting cycle through these nodes, by arcs without `banned` literals.
    fn among(
        &mut self,
        nodes: &[u32],
        banned: &[Literal],
        acceptance: &Acceptance,
    ) -> Result<Option<Vec<Arc>>, Limit> {
        self.n_unpolled += nodes.len();
        if self.n_unpolled >= POLL_NODES {
            self.n_unpolled = 0;
            (self.allowance.stop)().map_or(Ok(()), Err)?;
        }
        let (members, ranges) = self.components(nodes, banned);
        let mut summary = Summary::new(self.product.graph);
        let mut candidates: Vec<Component<'_>> = Vec::new();
        for range in ranges {
            let component = Component { nodes: &members[range], banned };
            self.summarize(component, &mut summary);
            if summary.postponed == 0 && acceptance.holds(&|literal| summary.has(literal), &|_| true) {
                candidates.push(component);
            }
        }
        // The nearest to an initial state comes first.
        candidates.sort_by_cached_key(|component| component.nodes.iter().min().copied());
        for component in candidates {
            self.summarize(component, &mut summary);
            let if_absent = |literal, truth| (!summary.has(literal)).then_some(truth);
            let rest = acceptance.simplify(&|it| if_absent(it, false), &|it| if_absent(it, true));
            if let Some(cycle) = with_stack(|| self.within(component, &rest))? {
                return Ok(Some(cycle));
            }
        }
        Ok(None)
    }

    /// An accepting cycle in a component in which each literal of the acceptance condition occurs.
    fn within(
        &mut self,
        component: Component<'_>,
        acceptance: &Acceptance,
    ) -> Result<Option<Vec<Arc>>, Limit> {
        if acceptance.holds(&|_| true, &|_| false) {
            return Ok(Some(self.tour(component, acceptance.simplify(&|_| None, &|_| Some(false)))));
        }
        if let Acceptance::Any(alternatives) = acceptance {
            return alternatives.iter().find_map(|it| self.within(component, it).transpose()).transpose();
        }
        let Component { nodes, banned } = component;
        let avoided = acceptance.always_avoided();
        if !avoided.is_empty() {
            return self.among(nodes, &[banned, &avoided].concat(), acceptance);
        }
        // The cycle either avoids this literal or does not.
        let Some(literal) = acceptance.first_avoided() else { return Ok(None) };
        match self.among(nodes, &[banned, &[literal]].concat(), acceptance)? {
            None => self
                .within(component, &acceptance.simplify(&|_| None, &|it| (it == literal).then_some(false))),
            found => Ok(found),
        }
    }

    /// Tarjan's algorithm, without recursion. Returns the nodes, and the range of each component among them.
    fn components(&mut self, nodes: &[u32], banned: &[Literal]) -> (Vec<u32>, Vec<Range<usize>>) {
        let (product, low_links) = (self.product, &mut self.low_links);
        for node in nodes {
            low_links[*node as usize] = 0;
        }
        let (mut members, mut ranges) = (Vec::with_capacity(nodes.len()), Vec::new());
        // The index of a node is its position in `stack`, from 1. A call is a node, its index and its next arc.
        let (mut stack, mut calls): (Vec<u32>, Vec<(u32, u32, usize)>) = Default::default();
        for root in nodes {
            let mut unvisited = (low_links[*root as usize] == 0).then_some(*root);
            loop {
                if let Some(node) = unvisited.take() {
                    stack.push(node);
                    low_links[node as usize] = stack.len() as u32;
                    calls.push((node, stack.len() as u32, 0));
                }
                let Some((node, index, next)) = calls.last_mut() else { break };
                let mut low = low_links[*node as usize];
                for arc in &product.arcs_of(*node)[*next..] {
                    match low_links[arc.target as usize] {
                        other if other >= low || product.has_any(*arc, banned) => {}
                        0 => {
                            // This arc is examined again when the call for its target has returned.
                            unvisited = Some(arc.target);
                            break;
                        }
                        other => low = other,
                    }
                    *next += 1;
                }
                low_links[*node as usize] = low;
                if unvisited.is_some() {
                    continue;
                }
                if low == *index {
                    let start = members.len();
                    members
                        .extend(stack.drain(low as usize - 1..).inspect(|it| low_links[*it as usize] = NONE));
                    ranges.push(start..members.len());
                }
                calls.pop();
            }
        }
        (members, ranges)
    }

    fn mark(&mut self, component: Component<'_>, is_inside: bool) {
        for node in component.nodes {
            self.is_inside[*node as usize] = is_inside;
        }
    }

    /// The arcs from a node that stay in the marked component.
    #[inline]
    fn inner_arcs(&self, node: u32, banned: &[Literal]) -> impl Iterator<Item = Arc> {
        let arcs = self.product.arcs_of(node).iter().copied();
        arcs.filter(|arc| self.is_inside[arc.target as usize] && !self.product.has_any(*arc, banned))
    }

    fn summarize(&mut self, component: Component<'_>, summary: &mut Summary) {
        summary.clear();
        self.mark(component, true);
        for node in component.nodes {
            self.inner_arcs(*node, component.banned).for_each(|arc| summary.add(self.product, arc));
        }
        self.mark(component, false);
    }

    /// A cycle from the component's first node that satisfies an acceptance condition without `Avoid`, and
    /// postpones no `<>F` forever. It goes to the nearest arc that helps, again and again, and then back.
    fn tour(&mut self, component: Component<'_>, mut wanted: Acceptance) -> Vec<Arc> {
        let (product, start) = (self.product, *component.nodes.iter().min().expect("a component has a node"));
        let (mut cycle, mut summary, mut at) = (Vec::new(), Summary::new(product.graph), start);
        self.mark(component, true);
        loop {
            let (literals, postponed) = (wanted.literals(), summary.postponed);
            let is_satisfied = literals.is_empty() && postponed == 0;
            if is_satisfied && at == start {
                break;
            }
            let helps = |arc: Arc| {
                let fulfills = postponed & !product.transitions[arc.transition as usize].postponed != 0;
                if is_satisfied { arc.target == start } else { fulfills || product.has_any(arc, &literals) }
            };
            for arc in self.shortest_path(at, component.banned, helps) {
                summary.add(product, arc);
                cycle.push(arc);
                at = arc.target;
            }
            wanted = wanted.simplify(&|literal| summary.has(literal).then_some(true), &|_| None);
        }
        self.mark(component, false);
        cycle
    }

    /// A shortest path in the marked component whose last arc is a goal.
    fn shortest_path(&self, from: u32, banned: &[Literal], is_goal: impl Fn(Arc) -> bool) -> Vec<Arc> {
        // The arcs of the breadth-first tree, each with the position of the one before it.
        let mut tree: Vec<(Arc, u32)> = Vec::new();
        let mut queue = VecDeque::from([(from, NONE)]);
        let mut is_reached = vec![false; self.is_inside.len()];
        is_reached[from as usize] = true;
        let last = 'search: loop {
            let (node, position) = queue.pop_front().expect("the component has a goal");
            for arc in self.inner_arcs(node, banned) {
                if is_goal(arc) {
                    break 'search (arc, position);
                }
                if !std::mem::replace(&mut is_reached[arc.target as usize], true) {
                    queue.push_back((arc.target, tree.len() as u32));
                    tree.push((arc, position));
                }
            }
        };
        let backwards = std::iter::successors(Some(last), |(_, before)| tree.get(*before as usize).copied());
        let mut path: Vec<Arc> = backwards.map(|(arc, _)| arc).collect();
        path.reverse();
        path
    }
}
