//! The normal form by which an existential formula is named, and the formula that it was before a step.
//!
//! A step that adds `e` to a set `S` turns `\E x \in S : P(x)` into `(\E x \in S : P(x)) \/ P(e)`. So a formula keeps its
//! name if `P(e)` is false, and otherwise follows from the old formula wherever it is positive in the quantifier.

use indexmap::IndexMap;

use super::definitions::{called_body, strings};
use crate::binding::open;
use crate::logic::{binder, cases, make, not, or, truth};
use crate::term::{Level, Op, SetOp, Term};

/// How a result is related to the formula that it is made from.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum Relation {
    /// It is equivalent.
    Equivalent,
    /// It implies the formula.
    Stronger,
    /// It follows from the formula.
    Weaker,
}

impl Relation {
    /// The relation that the operand of a negation needs.
    fn negated(self) -> Self {
        match self {
            Self::Equivalent => Self::Equivalent,
            Self::Stronger => Self::Weaker,
            Self::Weaker => Self::Stronger,
        }
    }
}

/// Computes normal forms, and remembers them.
#[derive(Default)]
pub(super) struct NormalForms(IndexMap<(Term, Relation), Term>);

impl NormalForms {
    /// A closed formula without labels and calls, and with its quantifiers over unions split. Unless it is to be equivalent,
    /// it leaves out the members that are added to a set, wherever the relation allows that.
    ///
    /// - Premises: none.
    /// - Side conditions:
    ///   1. The relation is reversed under a negation, and under no other operator.
    ///   2. The condition of a conditional set is kept equivalent, since it occurs with both signs.
    ///   3. Members are left out only from an `\E` that may become stronger, or from an `\A` that may become weaker.
    /// - Conclusion: the result has that relation to the formula.
    /// - Soundness: `/\`, `\/` and the bodies of both quantifiers are monotone, and `~` is antitone. The operands of all other
    ///   operators stay as they are. Over a smaller set, `\E` says more and `\A` says less.
    pub(super) fn of(&mut self, formula: &Term, relation: Relation) -> Term {
        let key = (formula.clone(), relation);
        if let Some(known) = self.0.get(&key) {
            return known.clone();
        }
        let result = match (&formula.op, &formula.args[..]) {
            (Op::Label(_), [inner]) => self.of(inner, relation),
            (Op::Call(_), _) => self.of(&called_body(formula), relation),
            // Side condition 1 holds by construction.
            (Op::Not, [inner]) => not(&self.of(inner, relation.negated())),
            (Op::And | Op::Or, items) => {
                make(formula.op.clone(), items.iter().map(|item| self.of(item, relation)).collect())
            }
            (Op::Forall | Op::Exists, [set, body]) => self.quantifier(&formula.op, set, body, relation),
            (Op::In, [item, set]) => is_listed(item, set).map_or_else(|| formula.clone(), truth),
            _ => formula.clone(),
        };
        self.0.insert(key, result.clone());
        result
    }

    /// [`Self::of`] a quantifier.
    fn quantifier(&mut self, op: &Op, set: &Term, body: &Term, relation: Relation) -> Term {
        let is_existential = *op == Op::Exists;
        // Side condition 3 of `of` is checked here.
        let may_shrink = relation == if is_existential { Relation::Stronger } else { Relation::Weaker };
        match (&set.op, &set.args[..]) {
            (Op::Set(SetOp::Union), [old, _]) if may_shrink && old.level > Level::Constant => {
                self.quantifier(op, old, body, relation)
            }
            (Op::Set(SetOp::Union), parts) if set.level > Level::Constant => {
                let parts = parts.iter().map(|part| self.quantifier(op, part, body, relation)).collect();
                make(if is_existential { Op::Or } else { Op::And }, parts)
            }
            (Op::Set(SetOp::Singleton), [item]) => self.of(&open(body, item), relation),
            (Op::If, [condition, yes, no]) => {
                let [yes, no] = [yes, no].map(|part| self.quantifier(op, part, body, relation));
                // Side condition 2 of `of` holds by construction.
                if yes == no { yes } else { cases(&self.of(condition, Relation::Equivalent), yes, no) }
            }
            _ => binder(op.clone(), set, |x| self.of(&open(body, x), relation)),
        }
    }
}

/// An equivalent of `\E x \in set : body` with a quantifier for each part of a union or a conditional; `None` for other sets.
pub(super) fn by_parts(set: &Term, body: &Term) -> Option<Term> {
    let over = |part: &Term| make(Op::Exists, vec![part.clone(), body.clone()]);
    match (&set.op, &set.args[..]) {
        (Op::Set(SetOp::Union), parts) if set.level > Level::Constant => Some(or(parts.iter().map(over))),
        (Op::Set(SetOp::Singleton), [item]) => Some(open(body, item)),
        (Op::If, [condition, yes, no]) => Some(cases(condition, over(yes), over(no))),
        _ => None,
    }
}

/// Whether a string is in a list of strings; `None` for other values. Different string literals are different values.
fn is_listed(item: &Term, set: &Term) -> Option<bool> {
    matches!(item.op, Op::Str(_)).then(|| strings(set))?.map(|items| items.contains(item))
}
