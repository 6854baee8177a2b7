//! Aligns sums over ranges, so that those over a sequence and over its `Tail`, a `SubSeq` or a concatenation have the
//! same summand at each index.
//!
//! Sound: for any integer `d`, the sum of `e(x)` over `a..b` is that of `e(x + d)` over `a - d..b - d`.

use indexmap::IndexSet;
use lang::sort::Sort;
use lang::typed::alpha::{AlphaEquivalent, is_alpha_equivalent};
use lang::typed::{Arithmetic, Expr, ExprKind as K};

use crate::decompose::Sum;
use crate::expr::{self, plus, range};
use crate::program::Program;
use crate::rewrite::rewrite_closed;

/// Where one sum reads `f[x + d]`, a copy of each sum that reads `f[x]`, shifted by `d`. Each has its term.
pub(super) fn shifted_copies(program: &Program, sums: &[(Expr, Sum)]) -> Vec<(Expr, Sum)> {
    let all_reads: IndexSet<_> = sums.iter().flat_map(|(_, sum)| reads(program, sum)).collect();
    let is_unshifted = |offset: &Expr| matches!(offset.kind, K::Int(0));

    let mut copies = Vec::new();
    for (value, sum) in sums {
        let K::Range(low, high) = &sum.set.kind else { continue };
        let own = reads(program, sum);
        let is_read = |function| own.iter().any(|(it, offset)| it == function && is_unshifted(&offset.0));
        let offsets =
            all_reads.iter().filter(|(function, offset)| !is_unshifted(&offset.0) && is_read(function));

        for AlphaEquivalent(offset) in offsets.map(|(_, offset)| offset).collect::<IndexSet<_>>() {
            let moved = |operation, number: &Expr| {
                let moved = Expr::new(
                    K::Arithmetic(operation, number.clone(), offset.clone()),
                    Sort::Int,
                    number.span,
                );
                rewrite_closed(program, &moved)
            };
            let index = moved(Arithmetic::Add, &program.local_expr(sum.element));
            let summand = expr::substitute_one(program, &sum.summand, sum.element, &index);
            let set = range(&moved(Arithmetic::Subtract, low), &moved(Arithmetic::Subtract, high));
            copies.push((value.clone(), Sum { set, summand, ..sum.clone() }));
        }
    }
    copies
}

/// The function `f` and the offset `d` of each `f[x + d]` in the summand of a sum over a range.
fn reads(program: &Program, sum: &Sum) -> Vec<(AlphaEquivalent, AlphaEquivalent)> {
    if !matches!(sum.set.kind, K::Range(..)) {
        return Vec::new();
    }
    let (outer, mut found) = (expr::free_locals(&sum.summand), Vec::new());
    expr::any(&sum.summand, &mut |part| {
        if let K::Index(function, index) = &part.kind
            && matches!(index.kind, K::Local(_) | K::Arithmetic(Arithmetic::Add | Arithmetic::Subtract, ..))
            && expr::mentions_free(index, sum.element)
            && expr::free_locals(index).is_subset(&outer)
        {
            let zero = Expr::new(K::Int(0), Sort::Int, index.span);
            let offset = rewrite_closed(program, &expr::substitute_one(program, index, sum.element, &zero));
            found.push((AlphaEquivalent(function.clone()), AlphaEquivalent(offset)));
        }
        false
    });
    found
}

/// The singletons by which some of these ranges are longer than others.
pub(super) fn end_points(program: &Program, sets: &[Expr]) -> Vec<Expr> {
    let is_same = |left: &Expr, right: &Expr| {
        is_alpha_equivalent(&rewrite_closed(program, left), &rewrite_closed(program, right))
    };

    let mut points = Vec::new();
    for (long, short) in sets.iter().flat_map(|long| sets.iter().map(move |short| (long, short))) {
        let (K::Range(low, high), K::Range(short_low, short_high)) = (&long.kind, &short.kind) else {
            continue;
        };
        let has_lower_end = is_same(high, short_high) && is_same(&plus(low, 1), short_low);
        let has_higher_end = is_same(low, short_low) && is_same(&plus(high, -1), short_high);
        if has_lower_end || has_higher_end {
            let end = if has_lower_end { low } else { high };
            points.push(Expr::new(K::SetEnum(vec![end.clone()]), long.sort.clone(), long.span));
        }
    }
    points
}
