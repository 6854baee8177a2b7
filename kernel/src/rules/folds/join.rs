//! Recognizes how the step of a fold joins a piece to the result of its recursive call.

use crate::binding::open;
use crate::logic::{
    apply, arithmetic, at_most, binder, equal, int, is_integer, make, range, sequence, unary,
};
use crate::term::{Op, Term};

/// How a step joins its piece to the result of its call.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Join {
    /// `piece + call` or `call + piece`, or `call - x` for the piece `0 - x`
    Add,
    /// `call \o piece`, or `Append(call, item)` for the piece `<<item>>`
    Append,
    /// `piece \o call`
    Prepend,
}

impl Join {
    /// What `step` joins to `call`; `None` unless each of its cases has the form of this join.
    ///
    /// A case that is the call itself joins the neutral piece, 0 or `<<>>`. That leaves an integer or a sequence
    /// as it is, and the laws apply only where the call is one.
    pub(super) fn piece(self, step: &Term, call: &Term) -> Option<Term> {
        if step == call {
            return Some(if self == Self::Add { int(0) } else { sequence(&[]) });
        }
        match (self, &step.op, &step.args[..]) {
            (_, Op::If, [condition, then, otherwise]) => {
                let then = self.piece(then, call)?;
                let otherwise = self.piece(otherwise, call)?;
                Some(make(Op::If, vec![condition.clone(), then, otherwise]))
            }
            (Self::Add, Op::Arithmetic("+"), [added, rest] | [rest, added]) if rest == call => {
                Some(added.clone())
            }
            (Self::Add, Op::Arithmetic("-"), [rest, taken]) if rest == call => {
                // `0 - x` might be an integer where `x` is none, and `rest - x` then has no known value.
                let negated = arithmetic("-", &int(0), taken);
                Some(make(Op::If, vec![is_integer(taken), negated, taken.clone()]))
            }
            (Self::Append | Self::Prepend, Op::Function, _) => self.concatenated_piece(step, call),
            _ => None,
        }
    }

    /// The piece of a step that constructs a function.
    ///
    /// `Append` and `\o` are expanded in terms. So this tries each closed subterm as the other operand, builds
    /// the expansion, and compares it with the step.
    fn concatenated_piece(self, step: &Term, call: &Term) -> Option<Term> {
        // The two functions are compared at a fresh argument, since their binders may have different names.
        let x = Term::fresh("x");
        let is_step = |function: Term| {
            function.args[0] == step.args[0] && open(&function.args[1], &x) == open(&step.args[1], &x)
        };
        for operand in step.subterms().into_iter().filter(|term| term.n_loose == 0) {
            if self == Self::Append && is_step(appended(call, &operand)) {
                return Some(sequence(&[operand]));
            }
            let joined = if self == Self::Append {
                concatenation(call, &operand)
            } else {
                concatenation(&operand, call)
            };
            if is_step(joined) {
                return Some(operand);
            }
        }
        None
    }
}

/// The value that `step` passes for the `accumulator`; `None` unless each of its cases is `call` with some value in that place.
pub(super) fn updated(step: &Term, call: &Term, accumulator: &Term) -> Option<Term> {
    if let (Op::If, [condition, then, otherwise]) = (&step.op, &step.args[..]) {
        let then = updated(then, call, accumulator)?;
        let otherwise = updated(otherwise, call, accumulator)?;
        return Some(make(Op::If, vec![condition.clone(), then, otherwise]));
    }
    let position = call.args.iter().position(|it| it == accumulator)?;
    let mut expected = call.args.clone();
    expected[position] = step.args.get(position)?.clone();
    (step.op == call.op && step.args[..] == expected[..]).then(|| expected.swap_remove(position))
}

/// The expansion of `Append(front, item)`.
fn appended(front: &Term, item: &Term) -> Term {
    let last = arithmetic("+", &unary(Op::Len, front), &int(1));
    let value = |at: &Term| make(Op::If, vec![equal(at, &last), item.clone(), apply(front, at)]);
    binder(Op::Function, &range(&int(1), &last), value)
}

/// The expansion of `front \o back`.
fn concatenation(front: &Term, back: &Term) -> Term {
    let middle = unary(Op::Len, front);
    binder(Op::Function, &range(&int(1), &arithmetic("+", &middle, &unary(Op::Len, back))), |at| {
        make(Op::If, vec![at_most(at, &middle), apply(front, at), apply(back, &arithmetic("-", at, &middle))])
    })
}
