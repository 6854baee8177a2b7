//! Finds the sums of natural numbers that never exceed a constant: conservation laws of systems that may lose a
//! message, a token or a process.

use super::{Columns, MAX_SUMMANDS, Sum, Term};

/// The maximum numbers of sets of summands that are tried, and of sums that are returned, for each limit.
const MAX_TRIES: usize = 2_000;
const MAX_SUMS: usize = 4;

/// A depth-first search for the sets of columns whose sum stays within a limit.
struct Search<'a> {
    columns: &'a [&'a (Term, Vec<i64>)],
    chosen: Vec<usize>,
    /// The sets to which no column can be added.
    maximal: Vec<Vec<usize>>,
    n_tries: usize,
}

impl Columns {
    /// The pairs of numbers of which the first never exceeds the second, but reaches its greatest value.
    pub(super) fn tight_orders(&self, numbers: &[Term]) -> Vec<[Term; 2]> {
        let columns = || self.0.iter().filter(|(term, _)| numbers.contains(term));

        let mut pairs = Vec::new();
        for (low, lows) in columns() {
            for (high, highs) in columns() {
                let is_below = lows != highs && lows.iter().zip(highs).all(|(low, high)| low <= high);
                if is_below && lows.iter().max() == highs.iter().max() {
                    pairs.push([*low, *high]);
                }
            }
        }
        pairs
    }

    /// The maximal sums of `amounts` and `counts` that reach one of `limits` and never exceed it. Each has an amount,
    /// and ends in its negated limit.
    pub(super) fn bounded_sums(&self, amounts: &[Term], counts: &[Term], limits: &[Term]) -> Vec<Sum> {
        let find = |term: &Term| self.0.iter().find(|(other, _)| other == term);
        let is_natural = |(_, values): &&(Term, Vec<i64>)| {
            values.iter().min() == Some(&0) && values.iter().max() > Some(&0)
        };
        let columns: Vec<_> = amounts.iter().chain(counts).filter_map(find).filter(is_natural).collect();
        let mut all = Vec::new();
        for (limit, values) in limits.iter().filter_map(find) {
            let mut search =
                Search { columns: &columns, chosen: Vec::new(), maximal: Vec::new(), n_tries: 0 };
            search.extend(values);
            search.maximal.retain(|set| set.len() > 1 && amounts.contains(&columns[set[0]].0));
            search.maximal.sort_by_key(|set| {
                std::cmp::Reverse(set.iter().filter(|at| amounts.contains(&columns[**at].0)).count())
            });
            for set in search.maximal.into_iter().take(MAX_SUMS) {
                all.push(set.into_iter().map(|at| (1, columns[at].0)).chain([(-1, *limit)]).collect());
            }
        }
        all
    }
}

impl Search<'_> {
    /// Adds later columns to the chosen ones, which leave this much room in each row.
    fn extend(&mut self, room: &[i64]) {
        self.n_tries += 1;
        budget::Work::SearchStep.charge((self.columns.len() + room.len()) as u64);
        let fits = |at: &usize| self.columns[*at].1.iter().zip(room).all(|(value, room)| value <= room);
        let fitting: Vec<usize> =
            (0..self.columns.len()).filter(|at| !self.chosen.contains(at)).filter(fits).collect();
        if fitting.is_empty() && room.contains(&0) {
            self.maximal.push(self.chosen.clone());
        }
        for at in fitting {
            if self.chosen.last() < Some(&at)
                && self.chosen.len() + 1 < MAX_SUMMANDS
                && self.n_tries < MAX_TRIES
            {
                let rest: Vec<i64> =
                    room.iter().zip(&self.columns[at].1).map(|(room, value)| room - value).collect();
                self.chosen.push(at);
                self.extend(&rest);
                self.chosen.pop();
            }
        }
    }
}
