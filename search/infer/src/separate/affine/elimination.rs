//! Gaussian elimination over the integers.

use indexmap::IndexSet;

use super::{Sum, Term};

/// Combines the equations with each other where that cancels summands.
pub(super) fn shortened(mut all: Vec<Sum>) -> Vec<Sum> {
    for at in 0..all.len() {
        for other in (0..all.len()).filter(|other| *other != at) {
            let terms: IndexSet<Term> = all[at].iter().chain(&all[other]).map(|(_, term)| *term).collect();
            let [vector, by] = [at, other].map(|it| -> Vec<i64> {
                let coefficient =
                    |term: &Term| all[it].iter().find(|(_, it)| it == term).map_or(0, |it| it.0);
                terms.iter().map(coefficient).collect()
            });
            let pivots = (0..terms.len()).filter(|pivot| vector[*pivot] != 0 && by[*pivot] != 0);
            for combined in pivots.filter_map(|pivot| eliminate(&vector, &by, pivot)) {
                let sum: Sum =
                    combined.into_iter().zip(terms.iter().copied()).filter(|it| it.0 != 0).collect();
                if (1..all[at].len()).contains(&sum.len()) {
                    all[at] = sum;
                }
            }
        }
    }
    all
}

/// For each column that depends on the earlier ones, coprime coefficients with which the columns add up to zero.
pub(super) fn dependencies(columns: &[&[i64]]) -> Vec<Vec<i64>> {
    let (mut basis, mut found) = (Vec::<(usize, Vec<i64>)>::new(), Vec::new());
    for (position, column) in columns.iter().enumerate() {
        // The entries after the values record which combination of the columns this is.
        let unit = (0..columns.len()).map(|other| i64::from(other == position));
        let extended: Vec<i64> = column.iter().copied().chain(unit).collect();
        let reduced = basis.iter().try_fold(extended, |it, (pivot, by)| eliminate(&it, by, *pivot));
        let Some(mut reduced) = reduced else { continue };
        match reduced[..column.len()].iter().position(|value| *value != 0) {
            Some(pivot) => basis.push((pivot, reduced)),
            None => found.push(reduced.split_off(column.len())),
        }
    }
    found
}

/// The primitive combination of two vectors that is zero at `pivot`, unless it overflows.
fn eliminate(vector: &[i64], by: &[i64], pivot: usize) -> Option<Vec<i64>> {
    let entry = |(one, other): (&i64, &i64)| {
        one.checked_mul(by[pivot])?.checked_sub(other.checked_mul(vector[pivot])?)
    };
    let combined: Vec<i64> = vector.iter().zip(by).map(entry).collect::<Option<_>>()?;
    let divisor = combined.iter().try_fold(0, |divisor, value| Some(gcd(divisor, value.checked_abs()?)))?;
    Some(combined.into_iter().map(|value| value / divisor.max(1)).collect())
}

fn gcd(one: i64, other: i64) -> i64 {
    if other == 0 { one } else { gcd(other, one % other) }
}

#[cfg(test)]
mod tests {
    use super::dependencies;

    #[test]
    fn only_dependent_columns_give_equations() {
        let (one, x, y) = ([1, 1, 1, 1], [0, 1, 2, 5], [3, 0, 0, 1]);
        assert_eq!(dependencies(&[&one, &x, &y]), Vec::<Vec<i64>>::new());
        // 2x + y + 1
        let found = dependencies(&[&one, &x, &y, &[4, 3, 5, 12]]);
        assert!(found == [[1, 2, 1, -1]] || found == [[-1, -2, -1, 1]], "{found:?}");
    }
}
