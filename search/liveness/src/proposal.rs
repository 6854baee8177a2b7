//! Turns the result of the search into a proof, or into an account of where it got stuck.
//!
//! The search yields a *plan*: rule applications (*moves*) and case splits. They are replayed on the `Board`
//! to build the rules of the proof; a *tail* holds the sampled states and steps that remain after each (see
//! `moves.rs`). To *ban* a move is to exclude it from later searches, because the prover could not handle its
//! term.

use eval::show::Names;
use eval::successors::Stepper;
use indexmap::IndexSet;
use lang::sort::Sort;
use lang::typed::{Arithmetic, Expr, ExprKind as K};
use vcgen::decompose::liveness::{Argument, Goal, Order, Proof, Rank, Rule, derive};
use vcgen::program::Program;
use vcgen::{expr, print};

use crate::candidates::{Literal, Measure};
use crate::moves::{Board, Move, Tail};
use crate::planner::{Exclusion, Plan, Stuck};
use crate::samples;

/// The number of remaining steps whose actions are looked up.
const MAX_LABELED: usize = 200;

/// The start of the text that bans a rank.
pub(crate) const SETTLE: &str = "settle";

/// A proof whose premises hold of all samples.
pub struct Proposal {
    /// The proof.
    pub proof: Proof,
    /// Whether samples suggested it, and not just hints.
    pub is_sampled: bool,
    /// Whether it has a `keep` rule only to exclude states that may be unreachable.
    pub guesses_invariant: bool,
    /// Whether its contradiction is known to need an invariant that the module does not state.
    pub needs_invariant: bool,
    /// For each rule, the text by which it can be banned.
    pub(crate) terms: Vec<Option<String>>,
}

/// The state of a search that found no proof. It describes the samples; nothing in it is proved.
#[derive(Clone, Debug, Default)]
pub struct Impasse {
    /// The assumption of a violating behavior, and the rules that apply.
    pub lines: Vec<String>,
    /// The actions that may still be taken forever.
    pub actions: Vec<String>,
    /// A state that remains, as an equation for each variable.
    pub state: Vec<String>,
}

impl Proposal {
    pub(crate) fn new(board: &Board<'_>, plan: &Plan) -> Self {
        let mut terms = Vec::new();
        let argument = argument(board, plan, board.first_tail(), &mut terms);
        Self {
            proof: proof_of(board.table.program, board.goal, argument),
            is_sampled: true,
            guesses_invariant: plan.unreachable == Exclusion::Guess
                && plan.moves.iter().any(|it| matches!(it, Move::Keep(_))),
            needs_invariant: plan.unreachable == Exclusion::Invariant,
            terms,
        }
    }
}

/// An argument about the terms of a program, as the proof of a goal.
pub(crate) fn proof_of(program: &Program, goal: &Goal, argument: Argument) -> Proof {
    let fixed = goal.violation.fixed.iter().map(|binder| binder.local).collect();
    Proof { locals: program.all_locals(), fixed, argument }
}

impl Impasse {
    pub(crate) fn new(board: &Board<'_>, stuck: &Stuck) -> Self {
        let Board { table, goal, .. } = *board;
        let proof = Proposal::new(board, &Plan { moves: stuck.moves.clone(), ..Plan::default() }).proof;
        let mut lines = derive(table.program, &goal.violation, &proof, goal.span).unwrap_or_default().lines;
        // The last line claims a contradiction.
        lines.pop();
        let (graph, plan) = (table.graph, samples::plan(table.module, goal));
        let instance = |node: usize| &graph.worlds[graph.frame(node).world].instance;
        let mut edges: Vec<_> = stuck.rest.edges.iter().map(|position| graph.edges[*position]).collect();
        edges.retain(|edge| edge.from != edge.to);
        let label = |edge: &crate::graph::Edge| {
            let step = Stepper::new(&plan, instance(edge.from))
                .step_to(graph.state(edge.from), graph.state(edge.to));
            Some(plan.label(&step?).action)
        };
        let actions: IndexSet<String> =
            edges.iter().step_by(edges.len() / MAX_LABELED + 1).filter_map(label).collect();
        let state = stuck
            .rest
            .nodes
            .first()
            .map(|it| Names::new(table.module, instance(*it)).state(graph.state(*it)));
        Self { lines, actions: actions.into_iter().collect(), state: state.unwrap_or_default() }
    }
}

/// The text that bans a move, or the term that it is made of. Nothing could replace the other moves.
pub(crate) fn ban_text(board: &Board<'_>, banned: &Move) -> Option<String> {
    let text = |term: &Expr| print::formula(board.table.program, term);
    let atom = |literal: &Literal| text(&board.candidates.atoms[literal.atom].term);
    match banned {
        Move::Enter(_) | Move::Trap(_, None) | Move::Strong(..) => None,
        Move::Keep(literals) => literals.last().map(atom),
        Move::Trap(usage, Some(literal)) => {
            Some(format!("trap {usage} {} {}", literal.is_true, atom(literal)))
        }
        Move::Settle(measure, precedence) => {
            let (term, order) = rank(board, &board.candidates.measures[*measure].0, 0);
            Some(format!("{SETTLE} {} {} {precedence:?}", text(&term), matches!(order, Order::Shrinking)))
        }
    }
}

fn argument(board: &Board<'_>, plan: &Plan, mut tail: Tail, terms: &mut Vec<Option<String>>) -> Argument {
    let mut rules = Vec::new();
    for next in &plan.moves {
        rules.push(rule(board, next, &tail));
        terms.push(ban_text(board, next));
        tail = board.play(next, tail.clone()).unwrap_or(tail);
    }
    let cases = plan.cases.as_ref().and_then(|cases| Some((cases, board.split(&tail, cases.0)?)));
    let Some((cases, [first, second])) = cases else {
        terms.push(None);
        return Argument { rules, cases: None };
    };
    let predicate = board.candidates.atoms[cases.0].term.clone();
    terms.push(Some(print::formula(board.table.program, &predicate)));
    let arguments = [argument(board, &cases.1[0], first, terms), argument(board, &cases.1[1], second, terms)];
    Argument { rules, cases: Some(Box::new((predicate, arguments))) }
}

fn rule(board: &Board<'_>, played: &Move, tail: &Tail) -> Rule {
    let Board { vocabulary, candidates, goal, .. } = *board;
    let arguments = |usage: &usize| vocabulary.usages[*usage].arguments.clone();
    match played {
        Move::Enter(suffix) => Rule::Enter(*suffix),
        Move::Keep(literals) => {
            let binders =
                |literal: &Literal| &vocabulary.scopes[candidates.atoms[literal.atom].scope].binders;
            let conjuncts = literals.iter().map(|it| expr::for_all(binders(it), candidates.formula(*it)));
            Rule::Keep(expr::and(conjuncts, goal.span))
        }
        Move::Settle(position, precedence) => match &candidates.measures[*position] {
            (Measure::Least(_, local, predicate), _) => Rule::FixLeast(*local, predicate.clone()),
            (measure, scope) => {
                let (term, order) = rank(board, measure, board.offset(tail, *position).unwrap_or(0));
                let binders = vocabulary.scopes[*scope].binders.clone();
                Rule::Settle(Rank { binders, term, order, precedence: *precedence })
            }
        },
        Move::Trap(usage, literal) => {
            let region = literal.map(|literal| {
                let enabled = &candidates.enabled[*usage].term;
                let enabled = (!board.implies_enabled(tail, *usage, literal)).then(|| enabled.clone());
                expr::and(enabled.into_iter().chain([candidates.formula(literal)]), goal.span)
            });
            Rule::Trap(arguments(usage), region)
        }
        Move::Strong(usage, None) => Rule::Strong(arguments(usage)),
        Move::Strong(usage, Some(direction)) => Rule::StrongInOrder(arguments(usage), *direction),
    }
}

/// The term and the order of a rank; `offset` is added to an integer.
fn rank(board: &Board<'_>, measure: &Measure, offset: i64) -> (Expr, Order) {
    let term = |at: &usize| board.candidates.terms[*at].term.clone();
    let number = |kind| Expr::new(kind, Sort::Int, board.goal.span);
    let combine = |operation, left: Expr, right: Expr| {
        if matches!(right.kind, K::Int(0)) { left } else { number(K::Arithmetic(operation, left, right)) }
    };
    let natural = |sum| (combine(Arithmetic::Add, sum, number(K::Int(offset.into()))), Order::Natural);
    match measure {
        Measure::Truth(literal) => (board.candidates.formula(*literal), Order::Truth),
        Measure::Difference(left, right) | Measure::Distance(left, right) => {
            if let K::Int(bound) = term(left).kind {
                let bound = number(K::Int(bound + i128::from(offset)));
                return (combine(Arithmetic::Subtract, bound, term(right)), Order::Natural);
            }
            natural(combine(Arithmetic::Subtract, term(left), term(right)))
        }
        Measure::Sum(left, right) => natural(combine(Arithmetic::Add, term(left), term(right))),
        Measure::Shrinking(set) => (term(set), Order::Shrinking),
        Measure::Growing(set, bound) => (term(set), Order::Growing(bound.clone())),
        Measure::Least(at, ..) => (term(at), Order::Natural),
    }
}
