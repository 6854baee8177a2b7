//! Temporal formulas in written proofs. No rule assumes that a formula is invariant under stuttering.

use lang::typed::Time;

use crate::Result;
use crate::binding::{map_operands, substitute};
use crate::logic::{binder, implies, not, unary};
use crate::rules::enabled;
use crate::term::{Level, Op, Symbol, Term};
use crate::translate::POSITION;

/// Replaces `<>`, `WF` and `SF` by their definitions.
pub(super) fn with_always(formula: &Term) -> Result<Term> {
    fn visit(term: &Term) -> Term {
        let always = |it: &Term| unary(Op::Always, it);
        let eventually = |it: &Term| not(&always(&not(it)));
        match (&term.op, &term.args[..]) {
            _ if term.level < Level::Temporal => term.clone(),
            (Op::Liveness("<>"), [inner]) => eventually(&visit(inner)),
            (Op::Liveness("WF"), [step, it]) => {
                implies(&eventually(&always(&enabled(it))), always(&eventually(step)))
            }
            (Op::Liveness("SF"), [step, it]) => {
                implies(&always(&eventually(&enabled(it))), always(&eventually(step)))
            }
            _ => map_operands(term, &mut visit),
        }
    }

    let is_known = |it: &Term| {
        it.level < Level::Temporal || !it.subterms().iter().any(|it| matches!(it.op, Op::Liveness(_)))
    };
    Some(visit(formula)).filter(is_known).ok_or_else(|| "a temporal formula is not supported".to_owned())
}

/// Whether a formula that has this truth value keeps it in all suffixes, by its form.
pub(super) fn lasts(formula: &Term, value: bool) -> bool {
    match (&formula.op, &formula.args[..]) {
        _ if formula.level == Level::Constant => true,
        (Op::Not, [inner]) => lasts(inner, !value),
        (Op::Always, [inner]) => value || lasts(inner, false),
        (Op::And | Op::Or | Op::Bind(_), items) => items.iter().all(|it| lasts(it, value)),
        (Op::Forall | Op::Exists, [domain, body]) => domain.level == Level::Constant && lasts(body, value),
        _ => false,
    }
}

/// The meaning of a formula in first-order logic: `[]` is a quantifier over the later positions of a behavior, and a variable
/// under it is a function of the position. Nothing is assumed about positions.
pub(super) fn first_order(formula: &Term) -> Term {
    if formula.level < Level::Temporal {
        return formula.clone();
    }
    let Op::Always = formula.op else { return map_operands(formula, &mut first_order) };

    let at = |name: &str, position: &Term| unary(Op::Symbol(Symbol::Behavior, name.into()), position);
    let inner = first_order(&formula.args[0]);
    binder(Op::Forall, &at("later", &Term::leaf(POSITION)), |position| {
        let value = |it: Term| match it.op {
            Op::Variable(id, Time::Now) => Some((it, at(&id.to_string(), position))),
            Op::Variable(id, Time::Next) => Some((it, at(&id.to_string(), &at("next", position)))),
            _ => None,
        };
        substitute(&inner, &inner.subterms().into_iter().filter_map(value).collect())
    })
}
