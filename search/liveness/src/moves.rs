//! The liveness rules on sampled states and steps (nodes and edges): whether the premises of a rule hold of a
//! tail, and what is left of it.
//!
//! A proof refutes a hypothetical behavior that violates the theorem (`goal.violation`). A *tail* is a suffix
//! of that behavior, represented by the samples that may still occur in it. A *move* applies a rule, which
//! removes samples; the proof is complete when none is left. `vcgen/src/decompose/liveness/rules.rs`
//! justifies the rules.
//!
//! A *usage* is a fairness condition with arguments, and a *rank* or *measure* is a ranking function. A
//! *scope* is a list of variables that range over constant sets, a *slot* selects one assignment to them, and
//! a *code* is a value encoded as a number.
//!
//! Invariant: premises only get easier as a tail shrinks, so a move that applies stays applicable.

use std::cell::Cell;
use std::cmp::Ordering;

use vcgen::decompose::liveness::{ConditionKind, Direction, Goal};

use crate::candidates::{Candidates, Column, Literal, Measure};
use crate::graph::Edge;
use crate::table::{Code, Memo, Table, UNDEFINED};
use crate::vocabulary::{UNSCOPED, Vocabulary};

/// The greatest number that is added to an integer rank to make it natural.
const MAX_OFFSET: i64 = 2;

/// The application of a rule. Numbers are positions in the vocabulary and the candidates.
#[derive(Clone, PartialEq, Eq)]
pub(crate) enum Move {
    /// Assumes the facts of this suffix of the violating behavior.
    Enter(usize),
    /// The conjunction of these literals, each for all assignments of its scope, is inductive in the tail.
    Keep(Vec<Literal>),
    /// A rank never increases, so it is eventually constant. With a direction, its values for the assignments
    /// of its scope are compared lexicographically.
    Settle(usize, Option<Direction>),
    /// The states in which a fairness condition is enabled and the literal holds never occur: a behavior
    /// would stay in them forever without taking the action.
    Trap(usize, Option<Literal>),
    /// The action of a strong fairness condition is never taken, so it is eventually never enabled. With a
    /// direction, that holds for one assignment of its scope after the other.
    Strong(usize, Option<Direction>),
}

/// The samples that satisfy the facts about a violating behavior.
#[derive(Clone)]
pub(crate) struct Tail {
    pub(crate) nodes: Vec<usize>,
    pub(crate) edges: Vec<usize>,
    has_node: Vec<bool>,
    has_edge: Vec<bool>,
    /// The suffix whose first state is that of the tail, if any.
    start: Option<usize>,
    suffixes: Vec<usize>,
}

/// The reason why a move does not apply.
#[derive(Clone, Copy)]
pub(crate) enum Obstacle {
    Node(usize),
    Edge(usize),
    /// The rule is not available.
    Rule,
}

impl Tail {
    /// Whether the tail still has this obstacle.
    pub(crate) fn has(&self, obstacle: Obstacle) -> bool {
        match obstacle {
            Obstacle::Node(node) => self.has_node[node],
            Obstacle::Edge(edge) => self.has_edge[edge],
            Obstacle::Rule => false,
        }
    }
}

/// The context in which moves are applied: the samples, the goal, and the candidate terms with their values.
pub(crate) struct Board<'a> {
    pub(crate) table: &'a Table<'a>,
    pub(crate) goal: &'a Goal,
    pub(crate) vocabulary: &'a Vocabulary,
    pub(crate) candidates: &'a Candidates,
    /// For each suffix of the violating behavior, whether it may start at each node.
    may_start: Vec<Vec<bool>>,
    /// The number of nodes and edges that have been visited.
    pub(crate) n_steps: Cell<usize>,
}

impl<'a> Board<'a> {
    pub(crate) fn new(
        table: &'a Table<'a>,
        goal: &'a Goal,
        vocabulary: &'a Vocabulary,
        candidates: &'a Candidates,
    ) -> Self {
        let starts =
            vocabulary.suffixes.iter().map(|it| table.column(&it.start, &vocabulary.scopes[UNSCOPED]));
        let may_start = starts.map(|codes| codes.iter().map(|code| *code != 0).collect()).collect();
        Self { table, goal, vocabulary, candidates, may_start, n_steps: Cell::new(0) }
    }

    /// The number of samples that stand in the way of a contradiction.
    pub(crate) fn remainder(&self, tail: &Tail) -> usize {
        let cannot_start = self.starts(tail).is_some_and(|starts| starts.is_empty());
        if cannot_start { 0 } else { tail.nodes.len() + tail.edges.len() }
    }

    /// The number of those samples that are known to be reachable. An invariant can exclude the others.
    pub(crate) fn reachable_remainder(&self, tail: &Tail) -> usize {
        let graph = self.table.graph;
        let is_reachable = |node: &usize| graph.worlds[graph.frame(*node).world].is_reachable;
        let cannot_start = self.starts(tail).is_some_and(|starts| !starts.iter().any(is_reachable));
        if cannot_start { 0 } else { self.nodes(tail).filter(is_reachable).count() }
    }

    /// The tail after a move, even if that removes no sample.
    pub(crate) fn play(&self, next: &Move, tail: Tail) -> Option<Tail> {
        let rest = self.apply(next, &tail).ok()?.unwrap_or(tail);
        let is_moved = match next {
            Move::Settle(..) => true,
            Move::Strong(usage, _) => !self.is_response(*usage),
            Move::Enter(_) | Move::Keep(_) | Move::Trap(..) => false,
        };
        Some(Tail { start: rest.start.filter(|_| !is_moved), ..rest })
    }

    /// Whether a fairness condition is of the form `P ~> Q`.
    pub(crate) fn is_response(&self, usage: usize) -> bool {
        let condition = self.vocabulary.usages[usage].arguments.condition;
        self.goal.violation.conditions[condition].kind == ConditionKind::Response
    }

    /// The tail that is the whole behavior.
    pub(crate) fn first_tail(&self) -> Tail {
        let (n_nodes, n_edges) = (self.table.graph.nodes.len(), self.table.graph.edges.len());
        let all = Tail {
            nodes: (0..n_nodes).collect(),
            edges: (0..n_edges).collect(),
            has_node: vec![true; n_nodes],
            has_edge: vec![true; n_edges],
            start: None,
            suffixes: Vec::new(),
        };
        self.enter(&all, 0)
    }

    /// The tail after a move, or `None` if the move changes nothing.
    pub(crate) fn apply(&self, next: &Move, tail: &Tail) -> Result<Option<Tail>, Obstacle> {
        match next {
            Move::Enter(suffix) => Ok(Some(self.enter(tail, *suffix))),
            Move::Keep(literals) => self.keep(tail, literals),
            Move::Settle(measure, precedence) => self.settle(tail, *measure, *precedence),
            Move::Trap(usage, literal) => self.trap(tail, *usage, *literal),
            Move::Strong(usage, precedence) => self.strong(tail, *usage, *precedence),
        }
    }

    fn count_step(&self) {
        budget::Work::SearchStep.charge(1);
        self.n_steps.set(self.n_steps.get() + 1);
    }

    fn nodes<'t>(&'t self, tail: &'t Tail) -> impl Iterator<Item = usize> + 't {
        tail.nodes.iter().copied().inspect(|_| self.count_step())
    }

    fn edges<'t>(&'t self, tail: &'t Tail) -> impl Iterator<Item = (usize, Edge)> + 't {
        let edges = tail.edges.iter().inspect(|_| self.count_step());
        edges.map(|position| (*position, self.table.graph.edges[*position]))
    }

    fn restrict(
        &self,
        tail: &Tail,
        keeps_node: impl Fn(usize) -> bool,
        keeps_edge: impl Fn(Edge) -> bool,
    ) -> Tail {
        let mut rest = tail.clone();
        for node in self.nodes(tail) {
            rest.has_node[node] = keeps_node(node);
        }
        for (position, edge) in self.edges(tail) {
            rest.has_edge[position] = rest.has_node[edge.from] && rest.has_node[edge.to] && keeps_edge(edge);
        }
        rest.nodes.retain(|node| rest.has_node[*node]);
        rest.edges.retain(|edge| rest.has_edge[*edge]);
        rest
    }

    fn width(&self, scope: usize, node: usize) -> usize {
        self.vocabulary.scopes[scope].slots(node).len()
    }

    /// The code of a column at a node, for the assignment at position `slot`.
    fn code(&self, column: &Column, node: usize, slot: usize) -> Code {
        let is_unscoped = column.scope == UNSCOPED;
        column.codes
            [if is_unscoped { node } else { self.vocabulary.scopes[column.scope].slots(node).start + slot }]
    }

    fn truth(&self, literal: Literal, node: usize, slot: usize) -> Option<bool> {
        let code = self.code(&self.candidates.atoms[literal.atom], node, slot);
        (code != UNDEFINED).then_some((code == 1) == literal.is_true)
    }

    /// Whether a literal is true at a node for all assignments of its scope.
    fn holds(&self, literal: Literal, node: usize) -> bool {
        let width = self.width(self.candidates.atoms[literal.atom].scope, node);
        (0..width).all(|slot| self.truth(literal, node, slot) == Some(true))
    }

    fn may_hold(&self, fact: &Memo, edge: Edge) -> bool {
        self.table.code(fact, &self.vocabulary.scopes[UNSCOPED], edge, 0) != 0
    }

    fn enter(&self, tail: &Tail, suffix: usize) -> Tail {
        let facts = &self.vocabulary.suffixes[suffix];
        let keeps_node = |node| self.may_hold(&facts.states, Edge { from: node, to: node });
        let mut rest = self.restrict(tail, keeps_node, |edge| self.may_hold(&facts.steps, edge));
        rest.start = self.goal.violation.suffixes[suffix].start.as_ref().map(|_| suffix);
        rest.suffixes.push(suffix);
        rest
    }

    fn starts(&self, tail: &Tail) -> Option<Vec<usize>> {
        let may_start = &self.may_start[tail.start?];
        Some(self.nodes(tail).filter(|node| may_start[*node]).collect())
    }

    /// The literals that hold in all samples that a tail reaches from its start, as far as induction shows it.
    pub(crate) fn kept_literals(&self, tail: &Tail) -> Vec<Literal> {
        let Some(mut required) = self.starts(tail) else { return Vec::new() };
        let mut literals: Vec<Literal> = self.candidates.literals().collect();
        loop {
            let n_before = literals.len();
            literals.retain(|literal| required.iter().all(|node| self.holds(*literal, *node)));
            let mut is_inside = vec![false; tail.has_node.len()];
            for node in self.nodes(tail) {
                is_inside[node] = literals.iter().all(|literal| self.holds(*literal, node));
            }
            let leaving = self.edges(tail).filter(|(_, edge)| is_inside[edge.from] && !is_inside[edge.to]);
            required = leaving.map(|(_, edge)| edge.to).collect();
            if required.is_empty() || n_before == 0 {
                literals.retain(|literal| self.nodes(tail).any(|node| !self.holds(*literal, node)));
                return literals;
            }
        }
    }

    fn keep(&self, tail: &Tail, literals: &[Literal]) -> Result<Option<Tail>, Obstacle> {
        let rest =
            self.restrict(tail, |node| literals.iter().all(|literal| self.holds(*literal, node)), |_| true);
        if let Some(node) =
            self.starts(tail).ok_or(Obstacle::Rule)?.into_iter().find(|it| !rest.has_node[*it])
        {
            return Err(Obstacle::Node(node));
        }
        match self.edges(tail).find(|(_, edge)| rest.has_node[edge.from] && !rest.has_node[edge.to]) {
            Some((position, _)) => Err(Obstacle::Edge(position)),
            None => Ok(Some(rest)),
        }
    }

    /// The value of a rank: a number, or the code of a set.
    fn rank(&self, measure: &Measure, node: usize, slot: usize) -> Option<i64> {
        let term = |at: &usize| {
            Some(self.code(&self.candidates.terms[*at], node, slot))
                .filter(|it| *it != UNDEFINED)
                .map(i64::from)
        };
        match measure {
            Measure::Truth(literal) => self.truth(*literal, node, slot).map(i64::from),
            Measure::Difference(left, right) | Measure::Distance(left, right) => {
                Some(term(left)? - term(right)?)
            }
            Measure::Sum(left, right) => Some(term(left)? + term(right)?),
            Measure::Shrinking(at) | Measure::Growing(at, _) | Measure::Least(at, ..) => term(at),
        }
    }

    /// How a step changes a rank; `None` if the values are not comparable.
    fn change(&self, measure: &Measure, edge: Edge, slot: usize) -> Option<Ordering> {
        let (before, after) = (self.rank(measure, edge.from, slot)?, self.rank(measure, edge.to, slot)?);
        let is_below = |lower: i64, upper: i64| {
            self.table.is_subset(lower.try_into().ok()?, upper.try_into().ok()?)?.then_some(Ordering::Less)
        };
        match measure {
            _ if before == after => Some(Ordering::Equal),
            Measure::Shrinking(_) => is_below(after, before),
            Measure::Growing(..) => is_below(before, after),
            Measure::Truth(_)
            | Measure::Difference(..)
            | Measure::Distance(..)
            | Measure::Sum(..)
            | Measure::Least(..) => Some(after.cmp(&before)),
        }
    }

    /// The number that makes a rank natural throughout a tail.
    pub(crate) fn offset(&self, tail: &Tail, measure: usize) -> Result<i64, Obstacle> {
        let (measure, scope) = &self.candidates.measures[measure];
        let mut offset = 0;
        for node in self.nodes(tail) {
            for slot in 0..self.width(*scope, node) {
                let rank = self.rank(measure, node, slot).filter(|rank| *rank >= -MAX_OFFSET);
                offset = offset.max(-rank.ok_or(Obstacle::Node(node))?);
            }
        }
        Ok(offset)
    }

    fn settle(
        &self,
        tail: &Tail,
        position: usize,
        precedence: Option<Direction>,
    ) -> Result<Option<Tail>, Obstacle> {
        let (measure, scope) = &self.candidates.measures[position];
        let changes = |edge: Edge| {
            let all = (0..self.width(*scope, edge.from)).map(move |slot| self.change(measure, edge, slot));
            all.filter(|change| *change != Some(Ordering::Equal))
        };
        let mut has_fallen = false;
        for (position, edge) in self.edges(tail) {
            let decisive = match precedence {
                None => changes(edge).max_by_key(|change| *change != Some(Ordering::Less)),
                Some(Direction::Ascending) => changes(edge).next(),
                Some(Direction::Descending) => changes(edge).next_back(),
            };
            match decisive {
                None => {}
                Some(Some(Ordering::Less)) => has_fallen = true,
                Some(_) => return Err(Obstacle::Edge(position)),
            }
        }
        self.offset(tail, position)?;
        let rest =
            || Tail { start: None, ..self.restrict(tail, |_| true, |edge| changes(edge).next().is_none()) };
        Ok(has_fallen.then(rest))
    }

    /// Whether a step may fulfill a fairness condition.
    fn is_taken(&self, usage: usize, edge: Edge, slot: usize) -> bool {
        let is_enabled = self.code(&self.candidates.enabled[usage], edge.from, slot) != 0;
        let usage = &self.vocabulary.usages[usage];
        let is_possible = match self.goal.violation.conditions[usage.arguments.condition].kind {
            ConditionKind::Weak | ConditionKind::Strong => is_enabled && edge.from != edge.to,
            ConditionKind::Recurrence | ConditionKind::Response => true,
        };
        is_possible && self.table.code(&usage.taken, &self.vocabulary.scopes[usage.scope], edge, slot) != 0
    }

    /// The scope of a fairness condition that holds in the tail.
    fn scope_of(&self, tail: &Tail, usage: usize) -> Result<usize, Obstacle> {
        let usage = &self.vocabulary.usages[usage];
        let suffix = self.goal.violation.conditions[usage.arguments.condition].suffix;
        tail.suffixes.contains(&suffix).then_some(usage.scope).ok_or(Obstacle::Rule)
    }

    /// Whether a fairness condition is enabled wherever a literal holds.
    pub(crate) fn implies_enabled(&self, tail: &Tail, usage: usize, literal: Literal) -> bool {
        let enabled = &self.candidates.enabled[usage];
        let is_implied = |node, slot| match self.truth(literal, node, slot) {
            Some(truth) => !truth || self.code(enabled, node, slot) == 1,
            None => false,
        };
        self.nodes(tail).all(|node| (0..self.width(enabled.scope, node)).all(|slot| is_implied(node, slot)))
    }

    fn trap(&self, tail: &Tail, usage: usize, literal: Option<Literal>) -> Result<Option<Tail>, Obstacle> {
        let (scope, enabled) = (self.scope_of(tail, usage)?, &self.candidates.enabled[usage]);
        let is_inside = |node, slot| match self.code(enabled, node, slot) {
            0 => Some(false),
            UNDEFINED => None,
            _ => literal.map_or(Some(true), |literal| self.truth(literal, node, slot)),
        };
        let mut is_entered = false;
        for (position, edge) in self.edges(tail) {
            for slot in 0..self.width(scope, edge.from) {
                if !is_inside(edge.from, slot).ok_or(Obstacle::Node(edge.from))? {
                    continue;
                }
                is_entered = true;
                if is_inside(edge.to, slot) != Some(true) || self.is_taken(usage, edge, slot) {
                    return Err(Obstacle::Edge(position));
                }
            }
        }
        let is_outside = |node| (0..self.width(scope, node)).all(|slot| is_inside(node, slot) != Some(true));
        Ok(is_entered.then(|| self.restrict(tail, is_outside, |_| true)))
    }

    fn strong(
        &self,
        tail: &Tail,
        usage: usize,
        precedence: Option<Direction>,
    ) -> Result<Option<Tail>, Obstacle> {
        let (scope, enabled) = (self.scope_of(tail, usage)?, &self.candidates.enabled[usage]);
        let is_taken = |edge: Edge| {
            let width = self.width(scope, edge.from);
            let is_enabled =
                |slot| [edge.from, edge.to].iter().any(|node| self.code(enabled, *node, slot) != 0);
            let has_its_turn = |slot: usize| match precedence {
                None => true,
                Some(Direction::Ascending) => !(0..slot).any(is_enabled),
                Some(Direction::Descending) => !(slot + 1..width).any(is_enabled),
            };
            (0..width).any(|slot| self.is_taken(usage, edge, slot) && has_its_turn(slot))
        };
        if let Some((position, _)) = self.edges(tail).find(|(_, edge)| is_taken(*edge)) {
            return Err(Obstacle::Edge(position));
        }
        let is_disabled = |node| (0..self.width(scope, node)).all(|slot| self.code(enabled, node, slot) != 1);
        let start = tail.start.filter(|_| self.is_response(usage));
        let rest = Tail { start, ..self.restrict(tail, is_disabled, |_| true) };
        Ok((rest.nodes.len() < tail.nodes.len()).then_some(rest))
    }

    /// The tails in which an atom without variables is true and false, if no step changes it.
    pub(crate) fn split(&self, tail: &Tail, atom: usize) -> Option<[Tail; 2]> {
        let codes = &self.candidates.atoms[atom].codes;
        let is_constant = |edge: Edge| codes[edge.from] == codes[edge.to] && codes[edge.from] != UNDEFINED;
        let case = |code: Code| self.restrict(tail, |node| codes[node] == code, |_| true);
        self.edges(tail).all(|(_, edge)| is_constant(edge)).then(|| [1, 0].map(case))
    }
}
