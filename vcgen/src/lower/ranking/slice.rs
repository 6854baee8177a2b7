//! Premise selection by variables: drops the hypotheses about unrelated parts of a composed system.
//!
//! The *slice* of an obligation has the state variables of its goal, premises and guards, and of every
//! hypothesis that mentions one of these. Omitting hypotheses is sound. Those outside the slice could only
//! imply facts about constants, as `x \in S` implies that `S` is not empty, so they are kept unless
//! they are most of a large obligation.

use std::borrow::Cow;
use std::collections::BTreeSet;

use lang::typed::{Expr, Time, VariableId};

use crate::expr;
use crate::obligation::Obligation;
use crate::program::Program;

/// An obligation with at most this many hypotheses keeps all of them.
const FEW_HYPOTHESES: usize = 40;

/// The obligation without the hypotheses whose variables all lie outside its slice.
pub(super) fn restrict<'o>(program: &Program, obligation: &'o Obligation) -> Cow<'o, Obligation> {
    if obligation.hypotheses.len() <= FEW_HYPOTHESES {
        return Cow::Borrowed(obligation);
    }
    let mut slice = variables(program, &obligation.goal);
    let mut outside = Vec::new();
    for (position, hypothesis) in obligation.hypotheses.iter().enumerate() {
        let read = variables(program, &hypothesis.formula);
        if hypothesis.belongs_to_goal() {
            slice.extend(read);
        } else if !read.is_empty() {
            outside.push((position, read));
        }
    }
    loop {
        let inside: Vec<_> = outside.extract_if(.., |(_, read)| !read.is_disjoint(&slice)).collect();
        if inside.is_empty() {
            break;
        }
        slice.extend(inside.into_iter().flat_map(|(_, read)| read));
    }
    if slice.is_empty() || 2 * outside.len() < obligation.hypotheses.len() {
        return Cow::Borrowed(obligation);
    }
    let outside: BTreeSet<usize> = outside.into_iter().map(|(position, _)| position).collect();
    let mut restricted = obligation.clone();
    let mut positions = 0..;
    restricted.hypotheses.retain(|_| positions.next().is_some_and(|it| !outside.contains(&it)));
    Cow::Owned(restricted)
}

fn variables(program: &Program, formula: &Expr) -> BTreeSet<VariableId> {
    let mut read = BTreeSet::new();
    expr::reads(program, formula, Time::Now, &mut read);
    expr::reads(program, formula, Time::Next, &mut read);
    read
}
