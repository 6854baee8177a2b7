//! Temporal formulas in written proofs. No rule assumes that a formula is invariant under stuttering.

use indexmap::IndexMap;
use lang::typed::Time;

use crate::Result;
use crate::binding::{map_operands, substitute};
use crate::logic::{binder, implies, not, unary};
use crate::rules::enabled;
use crate::term::{Level, Op, Symbol, Term};
use crate::translate::POSITION;

/// Replaces `<>`, `WF` and `SF` by their definitions.
///
/// - Premises: none.
/// - Side conditions:
///   1. No other temporal operator than `[]` remains.
/// - Conclusion: `<>F` is `~[]~F`, `WF_v(A)` is `<>[]ENABLED <<A>>_v => []<><<A>>_v`, and `SF_v(A)` is the
///   same with `[]<>ENABLED`.
/// - Soundness: these are the definitions of TLA+, up to propositional logic.
pub(super) fn with_always(formula: &Term) -> Result<Term> {
    let expanded = expand_liveness(formula);
    // Side condition 1 lets all later rules assume that `[]` is the only temporal operator.
    if expanded.level == Level::Temporal
        && expanded.subterms().iter().any(|term| matches!(term.op, Op::Liveness(_)))
    {
        return Err("a temporal formula is not supported".to_owned());
    }
    Ok(expanded)
}

/// The rewriting of [`with_always`].
fn expand_liveness(term: &Term) -> Term {
    if term.level < Level::Temporal {
        return term.clone();
    }
    match (&term.op, &term.args[..]) {
        (Op::Liveness("<>"), [operand]) => eventually(&expand_liveness(operand)),
        (Op::Liveness("WF"), [step, action]) => {
            implies(&eventually(&always(&enabled(action))), always(&eventually(step)))
        }
        (Op::Liveness("SF"), [step, action]) => {
            implies(&always(&eventually(&enabled(action))), always(&eventually(step)))
        }
        _ => map_operands(term, &mut expand_liveness),
    }
}

/// A goal with its hypotheses.
pub(super) struct Sequent {
    pub(super) hypotheses: Vec<Term>,
    pub(super) goal: Term,
}

/// Splits the claim that some premises imply a goal by the conjuncts of both.
///
/// - Premises: each of the sequents is valid.
/// - Side conditions:
///   1. The premise of an implication is a hypothesis only for its own conclusion.
/// - Conclusion: the premises imply the goal.
/// - Soundness: this is the introduction of `/\` and `=>`, and `[]` distributes over `/\`.
pub(super) fn sequents(premises: &[Term], goal: &Term) -> Vec<Sequent> {
    match (&goal.op, &goal.args[..]) {
        (Op::And, conjuncts) => conjuncts.iter().flat_map(|conjunct| sequents(premises, conjunct)).collect(),
        // Side condition 1 holds because the list is copied.
        (Op::Or, [unless, conclusion]) if unless.op == Op::Not => {
            sequents(&[premises, &[not(unless)]].concat(), conclusion)
        }
        _ => vec![Sequent { hypotheses: premises.iter().flat_map(conjuncts).collect(), goal: goal.clone() }],
    }
}

/// The conjuncts of a formula, also those under `[]`.
fn conjuncts(formula: &Term) -> Vec<Term> {
    match formula.op {
        Op::And => formula.args.iter().flat_map(conjuncts).collect(),
        Op::Always => conjuncts(&formula.args[0]).iter().map(always).collect(),
        _ => vec![formula.clone()],
    }
}

/// `[]formula`
fn always(formula: &Term) -> Term {
    unary(Op::Always, formula)
}

/// `<>formula`, as `~[]~formula`.
fn eventually(formula: &Term) -> Term {
    not(&always(&not(formula)))
}

/// Whether a formula that has this truth value keeps it in all suffixes, by its form.
///
/// - Premises: the formula has the truth value on a behavior.
/// - Side conditions:
///   1. A formula without a rule below is constant.
///   2. The operand of `~` lasts with the opposite value.
///   3. `[]F` is true, or `F` lasts if it is false.
///   4. All operands of `/\` or `\/` last with the value.
///   5. The domain of a quantifier is constant, and its body lasts with the value.
/// - Conclusion: the formula has the truth value on each suffix.
/// - Soundness: by induction on the formula. If `[]F` is false, `F` is false at some position and from then
///   on. The operands or instances that decide a junction or a quantifier keep their values, and so keep
///   deciding it.
pub(super) fn lasts(formula: &Term, value: bool) -> bool {
    // Side condition 1 is checked here, and the last arm rejects every other formula without a rule.
    if formula.level == Level::Constant {
        return true;
    }
    match (&formula.op, &formula.args[..]) {
        // Side condition 2 reverses the value.
        (Op::Not, [operand]) => lasts(operand, !value),
        // Side condition 3 is needed because a violation of `F` may lie behind a suffix.
        (Op::Always, [operand]) => value || lasts(operand, false),
        // Side condition 4 is checked here, and a binder passes the question to its body.
        (Op::And | Op::Or | Op::Bind(_), operands) => operands.iter().all(|operand| lasts(operand, value)),
        // Side condition 5 is needed because a changing domain gains or loses instances.
        (Op::Forall | Op::Exists, [domain, body]) => domain.level == Level::Constant && lasts(body, value),
        _ => false,
    }
}

/// The meaning of a formula in first-order logic.
///
/// - Premises: none.
/// - Side conditions:
///   1. Each variable under `[]` is replaced, and so is [`POSITION`].
/// - Conclusion: `[]F(x, x')` is equivalent to `\A p \in later(POSITION) : F(x(p), x(next(p)))`.
/// - Soundness: fix a behavior. Interpret `x(p)` as the value of `x` at the position `p`, `next` as the
///   successor, and `later(p)` as the positions from `p` on. Nothing is assumed about these symbols. The
///   result has no temporal operator, so equals may be substituted for equals in it, and any value for a
///   bound variable.
pub(super) fn first_order(formula: &Term) -> Term {
    if formula.level < Level::Temporal {
        return formula.clone();
    }
    if formula.op != Op::Always {
        return map_operands(formula, &mut first_order);
    }

    let operand = first_order(&formula.args[0]);
    let later = of_behavior("later", &Term::leaf(POSITION));
    binder(Op::Forall, &later, |position| at_position(&operand, position))
}

/// A first-order formula at another position of the behavior.
fn at_position(formula: &Term, position: &Term) -> Term {
    // Side condition 1 of `first_order` covers `POSITION` because that is a variable.
    let mut values = IndexMap::new();
    for term in formula.subterms() {
        let Op::Variable(id, time) = term.op else { continue };
        let state = match time {
            Time::Now => position.clone(),
            Time::Next => of_behavior("next", position),
        };
        // The function of a variable is named by its number, and so differs from `later` and `next`.
        values.insert(term, of_behavior(&id.to_string(), &state));
    }
    substitute(formula, &values)
}

/// The application of an uninterpreted function of the behavior to a position.
fn of_behavior(name: &str, position: &Term) -> Term {
    unary(Op::Symbol(Symbol::Behavior, name.into()), position)
}
