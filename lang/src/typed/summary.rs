//! A small summary stored in each expression. It lets walks skip irrelevant subtrees, and detects expressions
//! that are too large to expand.

use super::{Arithmetic, Expr, ExprKind, LocalId};
use crate::ids::Id;
use crate::sort::Sort;

/// Forms of expression that walks look for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Form {
    /// It binds variables.
    Binder,
    /// It may read a state: a variable, an operator application, `UNCHANGED e`, `[A]_v`.
    State,
    /// An operator application.
    Apply,
    /// It involves sequence lengths: `Len(s)`, `IsSequence(s)`, `Seq(S)`.
    Length,
    /// A cardinality is compared with 1 or 2, or offset by it: `Cardinality(S) - 1`.
    SmallCardinality,
    /// A conditional.
    If,
    /// A formula, or a term that rewriting may simplify, unlike a value built from names and literals.
    Reducible,
}

/// The forms that occur in an expression, the locals that may occur, and its size.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Summary {
    /// A bit for each form.
    forms: u8,
    /// A Bloom filter of the locals, with one bit for each.
    names: u64,
    /// The number of nodes; a shared node counts once per occurrence.
    n_parts: u32,
}

impl Summary {
    pub(super) fn of(kind: &ExprKind, sort: &Sort) -> Self {
        let reducible = if *sort == Sort::Bool || is_reducible(kind) { bit(Form::Reducible) } else { 0 };
        let mut summary = Self { forms: top_level_forms(kind) | reducible, names: 0, n_parts: 1 };
        if let ExprKind::Local(id) = kind {
            summary.names = Self::local_bit(*id);
        }
        kind.for_each_child(&mut |child| {
            summary.forms |= child.summary.forms;
            summary.names |= child.summary.names;
            summary.n_parts = summary.n_parts.saturating_add(child.summary.n_parts);
        });
        summary
    }

    pub(super) fn local_bit(local: LocalId) -> u64 {
        1 << (local.index() % 64)
    }

    pub(super) fn may_mention(self, names: u64) -> bool {
        self.names & names != 0
    }

    pub(super) fn n_parts(self) -> u32 {
        self.n_parts
    }

    pub(super) fn has(self, form: Form) -> bool {
        self.forms & bit(form) != 0
    }
}

fn bit(form: Form) -> u8 {
    match form {
        Form::Binder => 1,
        Form::State => 2,
        Form::Apply => 4,
        Form::Length => 8,
        Form::SmallCardinality => 16,
        Form::If => 32,
        Form::Reducible => 64,
    }
}

/// Whether rewriting may simplify a term even if its operands are in normal form.
#[expect(clippy::wildcard_enum_match_arm, reason = "few kinds only build a value")]
fn is_reducible(kind: &ExprKind) -> bool {
    use ExprKind as K;
    match kind {
        K::Int(_)
        | K::Str(_)
        | K::Local(_)
        | K::Constant(_)
        | K::Variable(..)
        | K::Builtin(_)
        | K::SetEnum(_)
        | K::RecordSet(..)
        | K::FunctionSet(..)
        | K::Product(_)
        | K::Range(..)
        | K::Record(..)
        | K::Tuple(_)
        | K::Sequence(_) => false,
        K::Union(left, right) => {
            [left, right].iter().any(|side| matches!(&side.kind, K::SetEnum(items) if items.is_empty()))
        }
        _ => true,
    }
}

/// The forms of the top node of an expression.
#[expect(clippy::wildcard_enum_match_arm, reason = "few kinds are of a form that is looked for")]
fn top_level_forms(kind: &ExprKind) -> u8 {
    match kind {
        ExprKind::Quantifier(..)
        | ExprKind::SetMap(..)
        | ExprKind::Choose(..)
        | ExprKind::SetFilter(..)
        | ExprKind::Function(..) => bit(Form::Binder),
        ExprKind::Apply(..) => bit(Form::Apply) | bit(Form::State),
        ExprKind::Variable(..) | ExprKind::Unchanged(_) | ExprKind::ActionBox(..) => bit(Form::State),
        ExprKind::If(..) => bit(Form::If),
        ExprKind::Len(_) | ExprKind::IsSequence(_) | ExprKind::SequenceSet(_) => bit(Form::Length),
        ExprKind::Equal(left, right)
        | ExprKind::Compare(_, left, right)
        | ExprKind::Arithmetic(Arithmetic::Add | Arithmetic::Subtract, left, right) => {
            let is_size = |side: &Expr| matches!(side.kind, ExprKind::Cardinality(_));
            let is_small = |side: &Expr| matches!(side.kind, ExprKind::Int(1 | 2));
            let is_small_cardinality =
                (is_size(left) && is_small(right)) || (is_small(left) && is_size(right));
            if is_small_cardinality { bit(Form::SmallCardinality) } else { 0 }
        }
        _ => 0,
    }
}

#[cfg(test)]
mod tests {
    use super::super::{Binder, Expr, Quantifier, Time, VariableId};
    use super::*;
    use crate::ids::Id;
    use crate::source::Span;

    fn expr(kind: ExprKind) -> Expr {
        let span = Span { file: Id::from_index(0), start: 0, end: 0 };
        Expr::new(kind, Sort::Bool, span)
    }

    #[test]
    fn summary_includes_subexpressions() {
        let [x, y] = [0, 1].map(LocalId::from_index);
        let variable = expr(ExprKind::Variable(VariableId::from_index(0), Time::Now));
        let body = expr(ExprKind::And(vec![expr(ExprKind::Local(x)), variable]));
        assert!(body.has(Form::State) && !body.has(Form::Binder) && !body.has(Form::Apply));
        let binder = Binder { local: y, domain: Some(expr(ExprKind::Len(expr(ExprKind::Local(y))))) };
        let all = expr(ExprKind::Quantifier(Quantifier::Forall, vec![binder], body));
        assert!(all.has(Form::State) && all.has(Form::Binder) && all.has(Form::Length));
        assert!(all.may_mention(x) && all.may_mention(y) && !all.may_mention(LocalId::from_index(2)));
        assert!(all.may_mention_any(Expr::local_mask([x])) && !all.may_mention_any(Expr::local_mask([])));
    }

    #[test]
    fn shared_parts_count_as_often_as_they_occur() {
        let twice = |part: Expr| expr(ExprKind::Iff(part.clone(), part));
        assert_eq!(twice(twice(expr(ExprKind::Bool(true)))).n_nodes(), 7);
        let many = (0..100).fold(expr(ExprKind::Bool(true)), |part, _| twice(part));
        assert_eq!(many.n_nodes(), u32::MAX);
    }

    #[test]
    fn a_digest_is_computed_once() {
        let it = expr(ExprKind::Bool(true));
        assert_eq!([it.digest(|| 7), it.digest(|| 8)], [7, 7]);
        assert_ne!(expr(ExprKind::Bool(true)).digest(|| 0), 0);
    }
}
