//! Finds the largest inductive subset of some candidate invariants, by dropping those that fail (Houdini). The
//! oracle is the solver or the kernel.

use std::collections::BTreeSet;

/// An oracle's answer for all remaining candidates together.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Answer {
    /// They are inductive.
    Inductive,
    /// Those at these positions fail, although all candidates are assumed.
    Failed(BTreeSet<usize>),
    /// Dropping candidates would not help, or the oracle cannot tell which.
    Unknown,
}

/// The result of [`find`].
#[derive(Debug, PartialEq, Eq)]
pub struct Outcome<C> {
    /// Whether the oracle has accepted the remaining candidates. There is at least one then.
    pub is_inductive: bool,
    /// The candidates that have failed.
    pub dropped: Vec<C>,
}

/// Drops candidates until the oracle accepts the rest, or until one that `is_required` is dropped.
pub fn find<C, E>(
    candidates: &mut Vec<C>,
    is_required: impl Fn(&C) -> bool,
    mut oracle: impl FnMut(&[C]) -> Result<Answer, E>,
) -> Result<Outcome<C>, E> {
    let mut dropped = Vec::new();
    while !candidates.is_empty() && !dropped.iter().any(&is_required) {
        match oracle(candidates)? {
            Answer::Inductive => return Ok(Outcome { is_inductive: true, dropped }),
            Answer::Failed(failed) if !failed.is_empty() => {
                dropped.extend(failed.into_iter().rev().map(|position| candidates.remove(position)));
            }
            Answer::Failed(_) | Answer::Unknown => break,
        }
    }
    Ok(Outcome { is_inductive: false, dropped })
}

#[cfg(test)]
mod tests {
    use std::convert::Infallible;

    use super::*;

    /// Each number but 1 needs its predecessor.
    fn chain(candidates: &[u8]) -> Answer {
        let has_support = |number: u8| number == 1 || candidates.contains(&(number - 1));
        let failed: BTreeSet<usize> =
            (0..candidates.len()).filter(|at| !has_support(candidates[*at])).collect();
        if failed.is_empty() { Answer::Inductive } else { Answer::Failed(failed) }
    }

    #[test]
    fn failures_spread_until_the_rest_is_inductive() {
        let mut candidates = vec![1, 2, 4, 5];
        let Ok(outcome) = find::<_, Infallible>(&mut candidates, |_| false, |it| Ok(chain(it)));
        assert_eq!((candidates, outcome), (vec![1, 2], Outcome { is_inductive: true, dropped: vec![4, 5] }));
    }

    #[test]
    fn the_loss_of_a_required_candidate_ends_the_search() {
        let Ok(outcome) = find::<_, Infallible>(&mut vec![1, 4, 5], |it| *it == 4, |it| Ok(chain(it)));
        assert_eq!(outcome, Outcome { is_inductive: false, dropped: vec![4] });
    }
}
