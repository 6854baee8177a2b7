//! Finds the largest inductive subset of some candidate invariants, by dropping those that fail (Houdini). The
//! oracle is a circuit, the solver or the kernel.

use std::collections::BTreeMap;

/// An oracle's answer for all remaining candidates together.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Answer<R = ()> {
    /// They are inductive.
    Inductive,
    /// Those at these positions fail for these reasons, although all candidates are assumed.
    Failed(BTreeMap<usize, R>),
    /// Dropping candidates would not help, or the oracle cannot tell which.
    Unknown,
}

impl Answer {
    /// The answer that the candidates at these positions fail.
    pub fn failed(positions: impl IntoIterator<Item = usize>) -> Self {
        Self::Failed(positions.into_iter().map(|position| (position, ())).collect())
    }
}

/// The result of [`find`].
#[derive(Debug, PartialEq, Eq)]
pub struct Outcome<C, R = ()> {
    /// Whether the oracle has accepted the remaining candidates. There is at least one then.
    pub is_inductive: bool,
    /// The candidates that have failed, with the reasons.
    pub dropped: Vec<(C, R)>,
}

/// Drops candidates until the oracle accepts the rest, or until one that `is_required` is dropped.
pub fn find<C, R, E>(
    candidates: &mut Vec<C>,
    is_required: impl Fn(&C) -> bool,
    mut oracle: impl FnMut(&[C]) -> Result<Answer<R>, E>,
) -> Result<Outcome<C, R>, E> {
    let mut dropped = Vec::new();
    while !candidates.is_empty() && !dropped.iter().any(|(candidate, _)| is_required(candidate)) {
        match oracle(candidates)? {
            Answer::Inductive => return Ok(Outcome { is_inductive: true, dropped }),
            Answer::Failed(failed) if !failed.is_empty() => {
                dropped.extend(
                    failed.into_iter().rev().map(|(position, reason)| (candidates.remove(position), reason)),
                );
            }
            Answer::Failed(_) | Answer::Unknown => break,
        }
    }
    Ok(Outcome { is_inductive: false, dropped })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each number but 1 needs its predecessor.
    fn chain(candidates: &[u8]) -> Answer<u8> {
        let has_support = |number: u8| number == 1 || candidates.contains(&(number - 1));
        let failed: BTreeMap<usize, u8> = (0..candidates.len())
            .filter(|at| !has_support(candidates[*at]))
            .map(|at| (at, candidates[at] - 1))
            .collect();
        if failed.is_empty() { Answer::Inductive } else { Answer::Failed(failed) }
    }

    #[test]
    fn failures_spread_until_the_rest_is_inductive() {
        let mut candidates = vec![1, 2, 4, 5];
        let Ok(outcome) = find::<_, _, !>(&mut candidates, |_| false, |it| Ok(chain(it)));
        assert_eq!(
            (candidates, outcome),
            (vec![1, 2], Outcome { is_inductive: true, dropped: vec![(4, 3), (5, 4)] })
        );
    }

    #[test]
    fn the_loss_of_a_required_candidate_ends_the_search() {
        let Ok(outcome) = find::<_, _, !>(&mut vec![1, 4, 5], |it| *it == 4, |it| Ok(chain(it)));
        assert_eq!(outcome, Outcome { is_inductive: false, dropped: vec![(4, 3)] });
    }
}
