//! Describes an obligation that has no counterexample, and that the solver leaves open.
#![allow(clippy::wildcard_enum_match_arm, reason = "few constructs are hard for a solver")]

use lang::typed::{Arithmetic, Expr, ExprKind as K, Form, Quantifier};
use vcgen::obligation::{ObligationIdx, Remedy, UndefinedTerm};
use vcgen::program::Program;
use vcgen::{expr, print};

use crate::answers::Obstacle;
use crate::attempt::Finding;
use crate::search::prover::Prover;

/// The most characters of a term that a message shows.
const MAX_TERM: usize = 80;

/// An open obligation, with the hardest construct of its goal. If it has none and the solver has run out of its
/// budget, that of the first hypotheses about the state is taken.
pub(super) fn obstacle(prover: &Prover<'_>, idx: ObligationIdx) -> Obstacle {
    let program = &prover.pool.decomposition.program;
    let obligation = &prover.pool.decomposition.tree.obligations[idx];
    let finding = prover.pool.attempts.get(&idx).map(|it| &it.finding);
    let has_model = matches!(finding, Some(Finding::PossibleCounterexample { .. }));

    let premises = obligation.hypotheses.iter().filter(|it| it.tier == 0 && !has_model).map(|it| &it.formula);
    let hardest = hardest_construct(program, [&obligation.goal], true)
        .or_else(|| hardest_construct(program, premises.filter(|it| it.has(Form::State)), false));
    let cause = match (&obligation.undefined, hardest) {
        (Some(undefined), _) => undefined_cause(program, undefined),
        (None, Some((term, kind))) => format!("it has {kind}: `{}`", as_written(prover, &term)),
        (None, None) if has_model => {
            "the solver has a counterexample that the evaluator does not confirm".to_owned()
        }
        (None, None) => "the solver has found neither a proof nor a counterexample".to_owned(),
    };

    let [step, ..] = obligation.kind.descriptions();
    Obstacle::Open {
        id: obligation.id.clone(),
        step,
        span: obligation.span,
        cause,
        holds_if_small: !has_model,
    }
}

/// The start of the source text of a term, on one line.
fn as_written(prover: &Prover<'_>, term: &Expr) -> String {
    let mut text = prover.problem.sources.text(term.span).split_whitespace().collect::<Vec<_>>().join(" ");
    if !text.contains([' ', '(']) || text.contains('@') {
        // Rewriting has made the term from a name, or from the parts of an `EXCEPT`.
        text = print::formula(&prover.pool.decomposition.program, term);
    }
    if let Some((cut, _)) = text.char_indices().nth(MAX_TERM) {
        text.replace_range(cut.., "...");
    }
    text
}

fn undefined_cause(program: &Program, UndefinedTerm { term, remedy }: &UndefinedTerm) -> String {
    let problem = term.as_ref().map_or_else(
        || "an unbounded variable may lie outside its inferred type".to_owned(),
        |term| format!("`{term}` may be undefined"),
    );
    match remedy {
        Some(Remedy::Invariant(formula)) => {
            format!("{problem}; add the conjunct `{}`", print::source_formula(program, formula))
        }
        Some(Remedy::Assumption(formula)) => format!("{problem}; add `ASSUME {formula}`"),
        Some(Remedy::Guard(formula)) => format!("{problem}; add the guard `{formula}`"),
        Some(Remedy::Reachable) => format!("{problem}, and is so in a reachable state of a small instance"),
        Some(Remedy::Unreachable) => format!("{problem}; add a conjunct that excludes this case"),
        None => format!("{problem}; add a conjunct that gives its type"),
    }
}

/// The construct of some formulas that solvers are weakest on, with its kind.
fn hardest_construct<'e>(
    program: &Program,
    formulas: impl IntoIterator<Item = &'e Expr>,
    is_goal: bool,
) -> Option<(Expr, &'static str)> {
    let mut hardest: Option<(usize, &str, Expr)> = None;
    for formula in formulas {
        expr::any(formula, &mut |part| {
            if let Some((rank, kind)) = difficulty(program, part, is_goal)
                && hardest.as_ref().is_none_or(|(best, ..)| rank < *best)
            {
                hardest = Some((rank, kind, part.clone()));
            }
            false
        });
    }

    hardest.map(|(_, kind, term)| (term, kind))
}

/// The rank of a hard construct, the hardest first, and its kind.
fn difficulty(program: &Program, e: &Expr, is_goal: bool) -> Option<(usize, &'static str)> {
    let is_variable = |side: &Expr| !matches!(side.kind, K::Int(_));
    Some(match &e.kind {
        K::Apply(operator, ..) if program.is_recursive(*operator) => (0, "a recursion"),
        K::Arithmetic(Arithmetic::Multiply, a, b) if is_variable(a) && is_variable(b) => {
            (1, "nonlinear arithmetic")
        }
        K::Arithmetic(Arithmetic::Divide | Arithmetic::Modulo | Arithmetic::Power, _, b)
            if is_variable(b) =>
        {
            (1, "nonlinear arithmetic")
        }
        K::Cardinality(_) | K::IsFinite(_) => (2, "the size of a set"),
        K::Choose(..) => (3, "a choice"),
        K::Quantifier(Quantifier::Exists, ..) if is_goal => (4, "a witness to find"),
        _ => return None,
    })
}
