//! The laws of a selection, such as `SelectSeq`: a [fold](super::folds) that concatenates. Its base is `<<>>`, and each
//! piece is `<<>>` or has one item.
//!
//! Sound: number the elements `1..n`. By induction on `n`, the value is the sequence of the items of the pieces, in
//! that order. So its length counts those pieces, and an increasing bijection maps its positions to their numbers. If
//! the pieces of one selection are the first or the last of another, its value is a prefix or a suffix of the other's.

use super::folds::{Fold, law};
use super::sums::sum_laws;
use crate::logic::{
    and, apply, arithmetic, at_most, binder, cases, equal, forall, iff, implies, int, is_sequence, less,
    make, member, not, or, range, same_number, sequence, triggered, truth, unary,
};
use crate::term::{Op, SetOp, Term};

/// The laws of a fold's items, and those of its length as a sum; `None` if it is no selection.
pub(super) fn selection_laws(fold: &Fold) -> Option<Vec<(&'static str, Vec<Term>)>> {
    let (first, second) = (Selection::of(fold.renamed())?, Selection::of(fold.renamed())?);
    let (own, other) = (&first.fold, &second.fold);
    let laws = vec![
        law(&[own], &own.guard, and([first.size(), first.items()])),
        law(
            &[own, other],
            &and([own.guard.clone(), other.guard.clone()]),
            and([first.extends(&second, false), first.extends(&second, true)]),
        ),
    ];

    let piece = make(Op::If, vec![first.test.clone(), int(1), int(0)]);
    let length = Fold { value: first.length(), base: int(0), piece, ..own.clone() };
    Some([("selection", laws)].into_iter().chain(sum_laws(&length)).collect())
}

struct Selection {
    fold: Fold,
    /// What is added to a number to give its element, unless that is 0.
    offset: Option<Term>,
    count: Term,
    /// When the piece of the fold's element has an item, and which.
    test: Term,
    item: Term,
}

impl Selection {
    fn of(fold: Fold) -> Option<Self> {
        let (Op::Set(SetOp::Range), [low, high]) = (&fold.set.op, &fold.set.args[..]) else { return None };
        let (test, item) = test_and_item(&fold.piece).filter(|_| fold.base == sequence(&[]))?;

        let starts_at_one = [int(1), arithmetic("+", &int(0), &int(1))].contains(low);
        let offset = (!starts_at_one).then(|| arithmetic("-", low, &int(1)));
        let count = offset.as_ref().map_or_else(|| high.clone(), |offset| arithmetic("-", high, offset));
        Some(Self { offset, count, test, item: item?, fold })
    }

    /// The test and the item of a number.
    fn piece(&self, j: &Term) -> [Term; 2] {
        let element = self.offset.as_ref().map_or_else(|| j.clone(), |offset| arithmetic("+", j, offset));
        [&self.test, &self.item].map(|part| self.fold.at(part, &element))
    }

    fn length(&self) -> Term {
        unary(Op::Len, &self.fold.value)
    }

    fn at(&self, position: &Term) -> Term {
        apply(&self.fold.value, position)
    }

    /// It is a sequence, which is shorter than the count by the number of empty pieces. The first two are named.
    fn size(&self) -> Term {
        let is_empty = |j: &Term| not(&self.piece(j)[0]);
        let numbers = up_to(&self.count);
        let has_empty = binder(Op::Exists, &numbers, |j| {
            let has_second = binder(Op::Exists, &numbers, |k| and([less(j, k), is_empty(k)]));
            and([is_empty(j), implies(&less(&successor(&self.length()), &self.count), has_second)])
        });
        and([
            is_sequence(&self.fold.value),
            at_most(&self.length(), &self.count),
            implies(&less(&self.length(), &self.count), has_empty),
        ])
    }

    /// The bijection `source` from positions to numbers, and its inverse `target`.
    fn items(&self) -> Term {
        let mappings = ["source", "target"].map(Term::fresh);
        let (source, target) = (|k: &Term| apply(&mappings[0], k), |j: &Term| apply(&mappings[1], j));
        let (positions, numbers) = (up_to(&self.length()), up_to(&self.count));
        let is_shorter = less(&self.length(), &self.count);

        let only_selected = all_at(&positions, &self.fold.value, |k| {
            let (j, [test, item]) = (source(k), self.piece(&source(k)));
            let is_in_place = or([is_shorter.clone(), equal(&j, k)]);
            and([member(&j, &numbers), test, equal(&self.at(k), &item), equal(&target(&j), k), is_in_place])
        });
        let is_increasing = all_at(&positions, &mappings[0], |k| {
            all_at(&positions, &mappings[0], |l| implies(&less(k, l), less(&source(k), &source(l))))
        });
        let all_selected = binder(Op::Forall, &numbers, |j| {
            let (k, [test, item]) = (target(j), self.piece(j));
            let is_kept = and([member(&k, &positions), equal(&self.at(&k), &item), equal(&source(&k), j)]);
            cases(&test, is_kept, is_shorter.clone())
        });
        not(&forall(&mappings, not(&and([only_selected, is_increasing, all_selected]))))
    }

    /// What holds if the pieces of `part` are the first of this selection's, or the last of more.
    fn extends(&self, part: &Self, is_last: bool) -> Term {
        let aligned = |at: &Term, own: &Term, others: &Term| {
            if is_last { arithmetic("+", at, &arithmetic("-", own, others)) } else { at.clone() }
        };
        let has_pieces = binder(Op::Forall, &up_to(&part.count), |j| {
            let ([own_test, own_item], [test, item]) =
                (self.piece(&aligned(j, &self.count, &part.count)), part.piece(j));
            and([iff(&own_test, &test), implies(&test, equal(&own_item, &item))])
        });
        let has_items = all_at(&up_to(&part.length()), &part.fold.value, |k| {
            equal(&part.at(k), &self.at(&aligned(k, &self.length(), &part.length())))
        });

        let one_more = successor(&part.count);
        let (fewest, remaining, place) = if is_last {
            (&one_more, int(1), int(1))
        } else {
            (&part.count, self.count.clone(), self.length())
        };
        let [is_selected, added] = self.piece(&remaining);
        let has_same_length = equal(&self.length(), &part.length());
        let is_longer = same_number(&self.length(), &successor(&part.length()));
        let rest =
            cases(&is_selected, and([is_longer, equal(&self.at(&place), &added)]), has_same_length.clone());

        let conclusions = [
            at_most(&part.length(), &self.length()),
            has_items,
            self.has_only_items_of(part, is_last),
            implies(&same_number(&self.count, &part.count), has_same_length),
            implies(&same_number(&self.count, &one_more), rest),
        ];
        implies(&and([at_most(fewest, &self.count), has_pieces]), and(conclusions))
    }

    /// The same items, found from a position in this selection.
    fn has_only_items_of(&self, part: &Self, is_last: bool) -> Term {
        let n_before = arithmetic("-", &self.length(), &part.length());
        all_at(&up_to(&self.length()), &self.fold.value, |k| {
            let other = if is_last { arithmetic("-", k, &n_before) } else { k.clone() };
            implies(&member(&other, &up_to(&part.length())), equal(&self.at(k), &part.at(&other)))
        })
    }
}

/// When a piece has an item, and which; `None` if it may have several.
fn test_and_item(piece: &Term) -> Option<(Term, Option<Term>)> {
    if piece.args.len() <= 1 && *piece == sequence(&piece.args) {
        return Some((truth(piece.args.len() == 1), piece.args.first().cloned()));
    }

    let (Op::If, [condition, then, otherwise]) = (&piece.op, &piece.args[..]) else { return None };
    let ((first_test, first), (second_test, second)) = (test_and_item(then)?, test_and_item(otherwise)?);
    let item = match (first, second) {
        (Some(first), Some(second)) => Some(make(Op::If, vec![condition.clone(), first, second])),
        (first, second) => first.or(second),
    };
    Some((or([and([condition.clone(), first_test]), and([not(condition), second_test])]), item))
}

/// `\A k \in set : body(k)`, for the arguments at which a function is applied.
fn all_at(set: &Term, function: &Term, body: impl Fn(&Term) -> Term) -> Term {
    let k = Term::fresh("k");
    let formula = triggered(&apply(function, &k), implies(&member(&k, set), body(&k)));
    forall(&[k], formula)
}

fn up_to(last: &Term) -> Term {
    range(&int(1), last)
}

fn successor(number: &Term) -> Term {
    arithmetic("+", number, &int(1))
}
