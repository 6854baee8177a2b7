//! Finds a sequence of moves that leaves no sample, and drops the moves that it does not need.
//!
//! A *move* applies a liveness rule to a *tail*: the sampled states and steps that may still occur in a
//! suffix of a hypothetical violating behavior. It removes some of them, or fails at an *obstacle*, a sample
//! that falsifies a premise. `moves.rs` defines the moves, and `Board` applies them. An *atom* is a candidate
//! state predicate.
//!
//! The search is greedy. It needs no backtracking, since no move keeps another from being applied.

use std::cell::Cell;
use std::collections::BTreeSet;

use lang::sort::Sort;
use lang::typed::ExprKind;
use vcgen::decompose::liveness::{ConditionKind, Direction};

use crate::candidates::Measure;
use crate::moves::{Board, Move, Obstacle, Tail};
use crate::proposal::ban_text;
use crate::vocabulary::UNSCOPED;

/// The number of nodes and edges that the search may visit, and then the removal of moves.
const MAX_STEPS: usize = 150_000_000;
/// The maximum nesting of case splits in the last search and in an earlier one, and the number of predicates
/// that are compared for one.
const MAX_DEPTH: usize = 5;
const FIRST_DEPTH: usize = 2;
const MAX_SPLITS: usize = 12;
/// The number of the cheapest literals that may restrict the set of states that a `Move::Trap` excludes.
const MAX_TRAP_LITERALS: usize = 400;

/// Moves, followed by a case split on an atom or else by nothing.
#[derive(Clone, Default)]
pub(crate) struct Plan {
    pub(crate) moves: Vec<Move>,
    pub(crate) cases: Option<Cases>,
    pub(crate) unreachable: Exclusion,
}

/// What excludes the samples that come from counterexamples, and may be unreachable.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Exclusion {
    /// The moves that the reachable samples need too.
    #[default]
    Argument,
    /// A `Move::Keep`, which guesses an invariant.
    Guess,
    /// Nothing yet: the premises about steps hold of them, but the contradiction needs an invariant.
    Invariant,
}

/// The settings of one search.
#[derive(Clone, Copy)]
pub(crate) struct Latitude {
    /// Whether no search with more terms follows.
    pub(crate) is_last: bool,
    /// Whether a plan may end in [`Exclusion::Guess`].
    pub(crate) may_guess: bool,
}

/// An atom, with the plans for the cases in which it is true and false.
type Cases = Box<(usize, [Plan; 2])>;

/// The moves that apply in a case, and their result.
type Saturated = (Vec<Move>, Position);

/// The moves that apply before any case split, and the samples that remain in a case without a plan.
pub(crate) struct Stuck {
    pub(crate) moves: Vec<Move>,
    pub(crate) rest: Box<Tail>,
}

pub(crate) struct Planner<'a> {
    board: &'a Board<'a>,
    /// The moves in order of preference, each with the obstacle that it last met.
    moves: Vec<(Move, Cell<Obstacle>)>,
    /// The number of steps after which the current phase ends.
    limit: Cell<usize>,
    /// The texts of the moves in refuted proposals.
    refuted: &'a BTreeSet<String>,
}

/// A tail, and for each move whether it cannot change that tail.
#[derive(Clone)]
struct Position {
    tail: Tail,
    is_spent: Vec<bool>,
}

impl<'a> Planner<'a> {
    /// The cheapest ranks come first, since they give the most general proof. Once a proposal has been refuted,
    /// those that are bounded by construction do: cheap predicates often fit a few more samples by accident.
    pub(crate) fn new(board: &'a Board<'a>, refuted: &'a BTreeSet<String>) -> Self {
        let Board { vocabulary, candidates, goal, .. } = *board;
        let usages = || vocabulary.usages.iter().enumerate();
        let mut moves: Vec<Move> = usages().map(|(at, _)| Move::Trap(at, None)).collect();
        let strong = usages().filter(|(at, usage)| {
            goal.violation.conditions[usage.arguments.condition].kind.is_strong()
                && (vocabulary.scopes[usage.scope].is_finite || board.is_response(*at))
        });
        moves.extend(strong.clone().map(|(at, _)| Move::Strong(at, None)));
        // A lemma `P ~> Q` saves the work of proving it again.
        moves.sort_by_key(|it| !matches!(it, Move::Strong(usage, _) if board.is_response(*usage)));
        let mut measures: Vec<usize> = (0..candidates.measures.len()).collect();
        measures.sort_by_key(|at| !refuted.is_empty() && !candidates.measures[*at].0.is_bounded());
        moves.extend(measures.into_iter().map(|at| Move::Settle(at, None)));
        for literal in candidates.literals().take(MAX_TRAP_LITERALS) {
            let scope = candidates.atoms[literal.atom].scope;
            let fitting = usages().filter(|(_, usage)| scope == UNSCOPED || scope == usage.scope);
            moves.extend(fitting.map(|(at, _)| Move::Trap(at, Some(literal))));
        }

        let directions = |scope: usize| {
            let binders = vocabulary.scopes[scope].binders.as_slice();
            let is_ordered = matches!(binders, [it] if board.table.program.sort_of(it.local) == Sort::Int);
            [Direction::Ascending, Direction::Descending].into_iter().filter(move |_| is_ordered)
        };
        for (at, (measure, scope)) in candidates.measures.iter().enumerate() {
            if !matches!(measure, Measure::Sum(..)) {
                moves.extend(directions(*scope).map(|it| Move::Settle(at, Some(it))));
            }
        }
        for (at, usage) in strong {
            if goal.violation.conditions[usage.arguments.condition].kind == ConditionKind::Strong {
                moves.extend(directions(usage.scope).map(|it| Move::Strong(at, Some(it))));
            }
        }

        let moves = moves.into_iter().map(|it| (it, Cell::new(Obstacle::Rule))).collect();
        Self { board, moves, limit: Cell::new(MAX_STEPS), refuted }
    }

    /// Prefers a plan without `Keep`, then one without cases, and last one that needs an invariant. Only the last
    /// search explains a failure.
    pub(crate) fn find(&self, Latitude { is_last, may_guess }: Latitude) -> Result<Plan, Stuck> {
        let first = self.board.first_tail();
        let saturated = |may_keep| {
            let (mut moves, mut position) = self.open(&first, may_keep);
            moves.extend(self.saturate(&mut position));
            (moves, position)
        };
        let leaves_reachable = |position: &Position| self.board.reachable_remainder(&position.tail) > 0;
        let (mut moves, mut position) = saturated(false);
        let mut unreachable = Exclusion::Argument;
        let mut for_invariant = (!leaves_reachable(&position)).then(|| moves.clone());
        if self.board.remainder(&position.tail) > 0 && (may_guess || for_invariant.is_none()) {
            unreachable = if for_invariant.is_some() { Exclusion::Guess } else { Exclusion::Argument };
            (moves, position) = saturated(true);
            for_invariant = for_invariant.or_else(|| (!leaves_reachable(&position)).then(|| moves.clone()));
        }
        let depth = match &for_invariant {
            Some(_) if !may_guess => 0,
            None if is_last => MAX_DEPTH,
            Some(_) | None => FIRST_DEPTH,
        };
        let cases = self.split(&position, depth);
        self.limit.set(self.board.n_steps.get() + MAX_STEPS);
        let plan_of = |moves| Plan { moves, ..Plan::default() };
        match (cases, for_invariant) {
            (Ok(cases), _) => {
                let plan = self.shrink(Plan { moves, cases, unreachable }, &first, 0);
                Ok(self.shrink(self.settle_variables_first(plan, &first), &first, 0))
            }
            (Err(_), Some(moves)) if is_last || !may_guess => {
                Ok(self.shrink(Plan { unreachable: Exclusion::Invariant, ..plan_of(moves) }, &first, 0))
            }
            (Err(rest), _) if !is_last => Err(Stuck { moves, rest }),
            (Err(rest), _) => {
                let plan = self.shrink(plan_of(moves), &first, self.board.remainder(&position.tail));
                Err(Stuck { moves: plan.moves, rest })
            }
        }
    }

    fn is_over(&self) -> bool {
        self.board.n_steps.get() > self.limit.get() || (self.board.table.is_over)()
    }

    /// Assumes the facts of all suffixes of the violating behavior. If `may_keep`, also adds the literals
    /// that hold by induction from the start of each.
    fn open(&self, first: &Tail, may_keep: bool) -> (Vec<Move>, Position) {
        let suffixes = &self.board.goal.violation.suffixes;
        let mut order: Vec<usize> = (0..suffixes.len()).collect();
        order.sort_by_key(|suffix| suffixes[*suffix].start.is_none());
        let (mut moves, mut tail) = (Vec::new(), first.clone());
        let mut play = |next: Move, tail: &mut Tail| {
            if let Ok(Some(rest)) = self.board.apply(&next, tail) {
                *tail = rest;
                moves.push(next);
            }
        };
        for suffix in order {
            if suffix != 0 {
                play(Move::Enter(suffix), &mut tail);
            }
            let literals = if may_keep { self.board.kept_literals(&tail) } else { Vec::new() };
            if !literals.is_empty() {
                play(Move::Keep(literals), &mut tail);
            }
        }
        (moves, Position { tail, is_spent: vec![false; self.moves.len()] })
    }

    /// Applies the first move that removes a sample, until there is none.
    fn saturate(&self, position: &mut Position) -> Vec<Move> {
        let banned = &self.board.candidates.banned;
        let (mut played, mut at) = (Vec::new(), 0);
        let mut is_open = self.board.remainder(&position.tail) > 0;
        while at < self.moves.len() && is_open {
            let (next, obstacle) = &self.moves[at];
            at += 1;
            if position.is_spent[at - 1] || position.tail.has(obstacle.get()) {
                continue;
            }
            if self.is_over() {
                break;
            }
            match self.board.apply(next, &position.tail) {
                Err(found) => obstacle.set(found),
                Ok(rest) => {
                    position.is_spent[at - 1] = true;
                    let is_allowed = || {
                        banned.is_empty()
                            || !ban_text(self.board, next).is_some_and(|it| banned.contains(&it))
                    };
                    if let Some(rest) = rest.filter(|_| is_allowed()) {
                        is_open = self.board.remainder(&rest) > 0;
                        position.tail = rest;
                        played.push(next.clone());
                        at = 0;
                    }
                }
            }
        }
        played
    }

    /// Splits a saturated tail on the predicate that leaves the fewest samples. Returns the samples of a case
    /// without a plan as the error.
    fn split(&self, position: &Position, depth: usize) -> Result<Option<Cases>, Box<Tail>> {
        if self.board.remainder(&position.tail) == 0 {
            return Ok(None);
        }
        let atoms = self.board.candidates.atoms.iter().enumerate();
        let atoms =
            atoms.filter(|(_, atom)| atom.scope == UNSCOPED).take_while(|_| depth > 0 && !self.is_over());
        let mut seen = BTreeSet::new();
        let splits = atoms.filter_map(|(atom, _)| Some((atom, self.board.split(&position.tail, atom)?)));
        let splits = splits.filter(|(_, tails)| {
            tails.iter().all(|it| !it.nodes.is_empty() && seen.insert(it.nodes.clone()))
        });
        let mut best: Option<(usize, usize, [Saturated; 2])> = None;
        for (atom, tails) in splits.take(MAX_SPLITS) {
            let cases = tails.map(|tail| {
                let mut case = Position { tail, is_spent: position.is_spent.clone() };
                (self.saturate(&mut case), case)
            });
            let size = cases.iter().map(|(_, case)| self.board.remainder(&case.tail)).sum();
            if best.as_ref().is_none_or(|(least, ..)| size < *least) {
                best = Some((size, atom, cases));
            }
            if size == 0 {
                break;
            }
        }
        let (_, atom, [first, second]) = best.ok_or_else(|| Box::new(position.tail.clone()))?;
        let plan = |case: Saturated| {
            Ok::<_, Box<Tail>>(Plan {
                cases: self.split(&case.1, depth - 1)?,
                moves: case.0,
                ..Plan::default()
            })
        };
        Ok(Some(Box::new((atom, [plan(first)?, plan(second)?]))))
    }

    /// The number of samples that remain after a plan, if all its moves apply.
    fn remainder(&self, plan: &Plan, from: usize, tail: &Tail) -> Option<usize> {
        let tail = self.play(&plan.moves[from..], tail)?;
        if plan.unreachable == Exclusion::Invariant {
            return Some(self.board.reachable_remainder(&tail));
        }
        let Some(cases) = &plan.cases else { return Some(self.board.remainder(&tail)) };
        let tails = self.board.split(&tail, cases.0)?;
        cases.1.iter().zip(&tails).map(|(plan, tail)| self.remainder(plan, 0, tail)).sum()
    }

    fn play(&self, moves: &[Move], tail: &Tail) -> Option<Tail> {
        moves.iter().try_fold(tail.clone(), |tail, next| self.board.play(next, tail))
    }

    /// Settles the variables that are sets before all other ranks, if the plan allows. It then needs no proof
    /// that a formula about them stays true.
    fn settle_variables_first(&self, mut plan: Plan, tail: &Tail) -> Plan {
        let n_opening =
            plan.moves.iter().take_while(|it| matches!(it, Move::Enter(_) | Move::Keep(_))).count();
        let mut first = n_opening;
        for at in n_opening..plan.moves.len() {
            let Move::Settle(measure, None) = plan.moves[at] else { continue };
            let (Measure::Shrinking(set) | Measure::Growing(set, _), UNSCOPED) =
                self.board.candidates.measures[measure]
            else {
                continue;
            };
            if !matches!(self.board.candidates.terms[set].term.kind, ExprKind::Variable(..)) {
                continue;
            }
            let mut earlier = plan.clone();
            earlier.moves[first..=at].rotate_right(1);
            if self.remainder(&earlier, 0, tail) == Some(0) {
                (plan, first) = (earlier, first + 1);
            }
        }
        plan
    }

    /// Whether a move stays in the plan although the samples do not need it. A plan that is as short as the
    /// samples allow tends to rely on unstated invariants, so a refuted one is only extended.
    fn is_retained(&self, played: &Move) -> bool {
        matches!(played, Move::Settle(at, _) if self.board.candidates.measures[*at].0.is_bounded())
            && !self.refuted.is_empty()
            && ban_text(self.board, played).is_some_and(|text| self.refuted.contains(&text))
    }

    /// Drops moves, the last ones first, as long as no more than `allowed` samples remain.
    fn shrink(&self, mut plan: Plan, tail: &Tail, allowed: usize) -> Plan {
        let mut before = vec![tail.clone()];
        for next in &plan.moves {
            before.extend(self.play(std::slice::from_ref(next), &before[before.len() - 1]));
        }
        let suffixes = &self.board.goal.violation.suffixes;
        for at in (0..before.len() - 1).rev().take_while(|_| !self.is_over()) {
            let is_enough =
                |plan: &Plan| self.remainder(plan, at, &before[at]).is_some_and(|size| size <= allowed);
            let dropped = plan.moves.remove(at);
            // The suffixes that have a start must be entered in order.
            let is_required = matches!(dropped, Move::Enter(suffix) if suffixes[suffix].start.is_some());
            if !is_required && !self.is_retained(&dropped) && is_enough(&plan) {
                continue;
            }
            plan.moves.insert(at, dropped.clone());
            let Move::Keep(mut literals) = dropped else { continue };
            let mut n_dropped = literals.len().div_ceil(2);
            while n_dropped > 0 {
                for start in (0..literals.len()).step_by(n_dropped).rev() {
                    let end = literals.len().min(start + n_dropped);
                    let fewer = [&literals[..start], &literals[end..]].concat();
                    plan.moves[at] = Move::Keep(fewer.clone());
                    if !self.is_over() && is_enough(&plan) {
                        literals = fewer;
                    }
                }
                n_dropped /= 2;
            }
            plan.moves[at] = Move::Keep(literals);
        }
        let tail = self.play(&plan.moves, tail);
        if let Some((cases, tail)) = plan.cases.as_mut().zip(tail)
            && let Some(tails) = self.board.split(&tail, cases.0)
        {
            for (case, tail) in cases.1.iter_mut().zip(&tails) {
                *case = self.shrink(std::mem::take(case), tail, 0);
            }
        }
        plan
    }
}
