//! Finds a minimum-cost hitting set by branch and bound: a few literals of which at least one is true in each
//! row of a table. Such a set is called a *cover*.

use super::terms::set_bits;

/// The maximum number of branches explored per call.
const MAX_BRANCHES: usize = 3_000;

/// The constraints on a cover.
#[derive(Clone, Copy)]
pub(crate) struct CoverLimits<'a> {
    /// The cost of each literal, ascending.
    pub(crate) costs: &'a [u32],
    pub(crate) cost: u32,
    pub(crate) n_literals: usize,
    /// Whether a set of literals is rejected even if it covers all rows.
    pub(crate) is_banned: &'a dyn Fn(&[usize]) -> bool,
}

/// Why there is no cover.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum NoCover {
    /// Some row contains none of the allowed literals.
    AtAll,
    WithinLimits,
}

/// Finds the cheapest subset of `allowed` that covers all `rows`, as ascending indices. `allowed` and each
/// row are bit sets of literals.
pub(crate) fn cheapest_cover(
    rows: &[Vec<u64>],
    allowed: &[u64],
    limits: CoverLimits<'_>,
) -> Result<Vec<usize>, NoCover> {
    budget::Work::SearchStep.charge((rows.len() * allowed.len()) as u64);
    let mut counted = Vec::with_capacity(rows.len());
    for row in rows.iter().rev() {
        match row.iter().zip(allowed).map(|(bits, allowed)| (bits & allowed).count_ones()).sum::<u32>() {
            0 => return Err(NoCover::AtAll),
            count => counted.push((count, row.as_slice())),
        }
    }
    // Branching on the row with the fewest literals keeps the search tree small.
    counted.sort_by_key(|(count, _)| *count);
    let rows: Vec<&[u64]> = counted.into_iter().map(|(_, row)| row).collect();
    let mut search =
        CoverSearch { limits, cost_bound: limits.cost + 1, chosen: Vec::new(), best: None, n_branches: 0 };
    search.extend(&rows, allowed, 0);
    search.best.ok_or(NoCover::WithinLimits)
}

struct CoverSearch<'a> {
    limits: CoverLimits<'a>,
    /// The exclusive upper bound on the cost of a better cover.
    cost_bound: u32,
    chosen: Vec<usize>,
    best: Option<Vec<usize>>,
    n_branches: usize,
}

impl CoverSearch<'_> {
    /// Extends the chosen literals, which cost `spent` and leave the rows in `open` uncovered.
    fn extend(&mut self, open: &[&[u64]], allowed: &[u64], spent: u32) {
        let CoverLimits { costs, n_literals, .. } = self.limits;
        let Some(first) = open.first() else { return self.record_cover(spent) };
        self.n_branches += 1;
        budget::Work::SearchStep.charge((open.len() + 4 * allowed.len()) as u64);
        let n_affordable = costs.partition_point(|cost| spent + cost < self.cost_bound);
        let allowed = &allowed[..n_affordable.div_ceil(64).min(allowed.len())];
        for (word, bits) in allowed.iter().enumerate() {
            let in_all =
                open.iter().try_fold(*bits, |bits, row| Some(bits & row[word]).filter(|bits| *bits != 0));
            for literal in set_bits(in_all.unwrap_or(0)).map(|bit| 64 * word + bit) {
                self.chosen.push(literal);
                self.record_cover(spent + costs[literal]);
                self.chosen.pop();
            }
        }
        if self.chosen.len() + 2 > n_literals {
            return;
        }
        let (mut untried, mut rest) = (allowed.to_vec(), Vec::new());
        for (word, bits) in allowed.iter().enumerate() {
            for bit in set_bits(bits & first[word]) {
                let spent = spent + costs[64 * word + bit];
                if spent + costs[0] >= self.cost_bound || self.n_branches > MAX_BRANCHES {
                    return;
                }
                untried[word] &= !(1 << bit);
                rest.clear();
                rest.extend(open.iter().filter(|row| row[word] >> bit & 1 == 0));
                self.chosen.push(64 * word + bit);
                self.extend(&rest, &untried, spent);
                self.chosen.pop();
            }
        }
    }

    fn record_cover(&mut self, cost: u32) {
        if cost < self.cost_bound && !(self.limits.is_banned)(&self.chosen) {
            self.cost_bound = cost;
            self.best.insert(self.chosen.clone()).sort_unstable();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ANY: CoverLimits<'_> =
        CoverLimits { costs: &[2, 2, 3, 5], cost: 9, n_literals: 3, is_banned: &|_| false };

    fn covered(allowed: u64, limits: CoverLimits<'_>) -> Result<Vec<usize>, NoCover> {
        cheapest_cover(&[vec![0b1001], vec![0b1110]], &[allowed], limits)
    }

    #[test]
    fn picks_the_cheapest_allowed_cover() {
        assert_eq!(covered(0b1111, ANY), Ok(vec![0, 1]));
        assert_eq!(covered(0b0101, ANY), Ok(vec![0, 2]));
        assert_eq!(covered(0b1111, CoverLimits { n_literals: 1, ..ANY }), Ok(vec![3]));
        assert_eq!(
            covered(0b1111, CoverLimits { is_banned: &|chosen| chosen.contains(&0), ..ANY }),
            Ok(vec![3])
        );
    }

    #[test]
    fn reports_whether_wider_limits_would_help() {
        assert_eq!(covered(0b1111, CoverLimits { cost: 3, ..ANY }), Err(NoCover::WithinLimits));
        assert_eq!(covered(0b0110, ANY), Err(NoCover::AtAll));
    }
}
