//! Shows that values are integers, and finds lower bounds for them.
//!
//! TLA+ specifies arithmetic and order only on numbers, so every rule here first needs its operands to be
//! integers.

use super::{Call, Simplifier};
use crate::logic::{enumeration, int, truth, unary};
use crate::term::{Op, SetOp, Term};

/// A lower bound of some integers. Where it is optional, `None` means that they may not be integers, and is
/// less than every bound.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Least {
    /// They may be any integers.
    MinusInfinity,
    /// None is smaller than this.
    Number(i128),
}

impl Least {
    /// A lower bound of a sum.
    fn plus(self, other: Self) -> Self {
        match (self, other) {
            (Self::Number(left), Self::Number(right)) => {
                left.checked_add(right).map_or(Self::MinusInfinity, Self::Number)
            }
            _ => Self::MinusInfinity,
        }
    }
}

impl Simplifier {
    /// A lower bound of a simplified value, if that is an integer.
    ///
    /// - Premises: none.
    /// - Side conditions:
    ///   1. Both operands of `+`, `-` or `*` are integers.
    ///   2. The operand of `Len` is a sequence.
    ///   3. A bound of another value has no condition, and all its sets have only integers.
    /// - Conclusion: the value is an integer, and at least the result.
    /// - Soundness: the integers are closed under these operations, `+` is monotone, and a length is a
    ///   natural number.
    pub(super) fn least(&mut self, value: &Term) -> Option<Least> {
        // The operands may share their parts, and a walk would visit those exponentially often.
        if matches!(value.op, Op::Arithmetic(_)) {
            let call = Call::Least(value.clone());
            return self.remembered(
                |this| &mut this.lower_bounds,
                call,
                None,
                |this| this.computed_least(value),
            );
        }
        self.computed_least(value)
    }

    fn computed_least(&mut self, value: &Term) -> Option<Least> {
        match (&value.op, &value.args[..]) {
            (Op::Int(number), _) => Some(Least::Number(*number)),
            // Side condition 1 is checked in this arm and in the next.
            (Op::Arithmetic("+"), [left, right]) => Some(self.least(left)?.plus(self.least(right)?)),
            (Op::Arithmetic("-" | "*"), [left, right]) => {
                let operands = [self.least(left), self.least(right)];
                operands.iter().all(Option::is_some).then_some(Least::MinusInfinity)
            }
            (Op::If, _) => {
                if self.belongs(value, &Term::leaf(Op::Set(SetOp::Nat))) == truth(true) {
                    return Some(Least::Number(0));
                }
                let is_integer = self.belongs(value, &Term::leaf(Op::Set(SetOp::Int))) == truth(true);
                is_integer.then_some(Least::MinusInfinity)
            }
            (Op::Len, [items]) => {
                // Side condition 2 is needed because `Len` is unspecified on other values.
                let sequences = unary(Op::Set(SetOp::Sequences), &Term::leaf(Op::Anything));
                (self.belongs(items, &sequences) == truth(true)).then_some(Least::Number(0))
            }
            _ => {
                // Side condition 3 holds because the minimum is `None` if one set may have other members.
                let certain = self.bounds(value).into_iter().filter(|bound| bound.condition == truth(true));
                certain.filter_map(|bound| bound.sets.iter().map(least_member).min().flatten()).max()
            }
        }
    }

    /// Whether a comparison is true because its right side is its left side, or that plus a number.
    ///
    /// - Premises: none.
    /// - Side conditions:
    ///   1. `a` is an integer.
    ///   2. `d` is an integer, and at least 0 for `=<` or at least 1 for `<`. Without `+ d`, it counts as 0.
    /// - Conclusion: `a =< a + d`, or `a < a + d`.
    /// - Soundness: by the arithmetic of integers.
    pub(super) fn is_ordered(&mut self, comparison: &Term) -> bool {
        let low = self.simplified(&comparison.args[0]);
        let high = self.simplified(&comparison.args[1]);
        let difference = match &high.args[..] {
            _ if high == low => int(0),
            [same, rest] if high.op == Op::Arithmetic("+") && *same == low => rest.clone(),
            _ => return false,
        };
        let needed = Least::Number(i128::from(comparison.op == Op::Less));
        // Side conditions 1 and 2 are checked in this order.
        self.least(&low).is_some() && self.least(&difference) >= Some(needed)
    }

    /// Adds up the literals in a sum or difference.
    ///
    /// - Premises: none.
    /// - Side conditions:
    ///   1. The literals that are added to `e` cancel.
    ///   2. `e` is an integer.
    /// - Conclusion: the sum equals `e`. A sum of literals alone equals its value.
    /// - Soundness: by the arithmetic of integers. A sum that would overflow is left as it is.
    pub(super) fn without_offsets(&mut self, sum: &Term) -> Option<Term> {
        let Offset { base, amount } = as_offset(sum)?;
        let Some(base) = base else { return Some(int(amount)) };
        // Side conditions 1 and 2 are checked in this order.
        (amount == 0 && self.least(base).is_some()).then(|| base.clone())
    }
}

/// The sum `base + amount`.
struct Offset<'a> {
    /// The term that is not a literal, if there is one.
    base: Option<&'a Term>,
    /// The sum of the literals.
    amount: i128,
}

/// Splits a sum into at most one term and a number. They add up to it if that term is an integer.
fn as_offset(sum: &Term) -> Option<Offset<'_>> {
    let operands: Vec<&Op> = sum.args.iter().map(|operand| &operand.op).collect();
    let (rest, number) = match (&sum.op, &operands[..]) {
        (Op::Int(number), _) => return Some(Offset { base: None, amount: *number }),
        (Op::Arithmetic("+"), [Op::Int(number), _]) => (&sum.args[1], *number),
        (Op::Arithmetic("+"), [_, Op::Int(number)]) => (&sum.args[0], *number),
        (Op::Arithmetic("-"), [_, Op::Int(number)]) => (&sum.args[0], number.checked_neg()?),
        _ => return Some(Offset { base: Some(sum), amount: 0 }),
    };
    let Offset { base, amount } = as_offset(rest)?;
    Some(Offset { base, amount: amount.checked_add(number)? })
}

/// The bound from which on a set has all integers, if it has nothing else: for `Int`, `Nat` and `Nat \ {0}`.
pub(super) fn start(set: &Term) -> Option<Least> {
    match (&set.op, &set.args[..]) {
        (Op::Set(SetOp::Int), _) => Some(Least::MinusInfinity),
        (Op::Set(SetOp::Nat), _) => Some(Least::Number(0)),
        (Op::Set(SetOp::Difference), [all, zero]) => {
            (all.op == Op::Set(SetOp::Nat) && *zero == enumeration(&[int(0)])).then_some(Least::Number(1))
        }
        _ => None,
    }
}

/// A lower bound of the members of a set, if all are integers. TLA+ defines `a..b` as a subset of `Int`,
/// whatever `a` and `b` are.
pub(super) fn least_member(set: &Term) -> Option<Least> {
    match (&set.op, set.args.first().map(|first| &first.op)) {
        (Op::Set(SetOp::Range | SetOp::Singleton), Some(Op::Int(low))) => Some(Least::Number(*low)),
        (Op::Set(SetOp::Range), _) => Some(Least::MinusInfinity),
        _ => start(set),
    }
}
