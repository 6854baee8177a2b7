//! Merges conjuncts that differ in a single value: `x = "a" => P` and `x = "b" => P` become
//! `x \in {"a", "b"} => P`.
#![allow(clippy::wildcard_enum_match_arm, reason = "few forms can be merged")]

use std::sync::Arc;

use lang::print_typed::expr as print;
use lang::sort::Sort;
use lang::typed::{Expr, ExprKind as K, Module};

use crate::candidate::{BoundVariable, Candidate};
use crate::expr::{formula, is_literal};

/// A candidate that replaces one or more of the selected candidates.
#[derive(Clone, Debug)]
pub(crate) struct Merged {
    pub(crate) candidate: Candidate,
    /// The indices of the candidates that it replaces.
    pub(crate) sources: Vec<usize>,
}

/// Merges candidates until no two can be merged, preserving their order.
pub(crate) fn merge_candidates(module: &Module, chosen: &[&Candidate]) -> Vec<Merged> {
    let single = |(position, entry): (usize, &&Candidate)| Merged {
        candidate: (*entry).clone(),
        sources: vec![position],
    };
    let mut all: Vec<Merged> = chosen.iter().enumerate().map(single).collect();
    // A merged candidate may in turn be mergeable with another one.
    loop {
        let n_before = all.len();
        for entry in std::mem::take(&mut all) {
            match all
                .iter_mut()
                .find_map(|known| Some((merge_pair(module, &known.candidate, &entry.candidate)?, known)))
            {
                Some((both, known)) => {
                    known.candidate = both;
                    known.sources.extend(entry.sources);
                }
                None => all.push(entry),
            }
        }
        if all.len() == n_before {
            return all;
        }
    }
}

/// Merges two candidates if they differ only in the value that one term is compared with.
fn merge_pair(module: &Module, one: &Candidate, other: &Candidate) -> Option<Candidate> {
    let head = |name: &BoundVariable| (name.local, print(module, &name.set));
    if one.bound_variables.iter().map(head).ne(other.bound_variables.iter().map(head))
        || one.literals.len() != other.literals.len()
    {
        return None;
    }
    let text = |(literal, sign): &(Expr, bool)| (print(module, literal), *sign);
    let others: Vec<_> = other.literals.iter().map(text).collect();
    let literals: Vec<_> = one.literals.iter().map(text).collect();
    let [left] = (0..literals.len()).filter(|at| !others.contains(&literals[*at])).collect::<Vec<_>>()[..]
    else {
        return None;
    };
    let [right] = (0..literals.len()).filter(|at| !literals.contains(&others[*at])).collect::<Vec<_>>()[..]
    else {
        return None;
    };
    let ((left_is, left_sign), (right_is, right_sign)) = (&one.literals[left], &other.literals[right]);
    if *left_sign || *right_sign {
        return None;
    }
    let mut combined = one.clone();
    combined.literals[left].0 = merge_values(module, left_is, right_is)?;
    Some(combined)
}

/// Combines `x = "a"` and `x = "b"` into `x \in {"a", "b"}`.
fn merge_values(module: &Module, one: &Expr, other: &Expr) -> Option<Expr> {
    let parts = |literal: &Expr| match &literal.kind {
        K::Equal(term, value) if is_literal(value) => Some((term.clone(), vec![value.clone()])),
        K::In(term, set) => {
            if let K::SetEnum(items) = &set.kind {
                Some((term.clone(), items.clone()))
            } else {
                None
            }
        }
        _ => None,
    };
    let ((term, mut all), (same, more)) = (parts(one)?, parts(other)?);
    if print(module, &term) != print(module, &same) {
        return None;
    }
    all.extend(more);
    all.sort_by_cached_key(|value| print(module, value));
    all.dedup_by_key(|value| print(module, value));
    let set = Expr::new(K::SetEnum(all), Sort::Set(Arc::new(term.sort.clone())), term.span);
    Some(formula(K::In(term.clone(), set), &term))
}
