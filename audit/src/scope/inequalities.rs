//! Homogeneous linear inequalities over unknowns that are not negative, solved by Fourier-Motzkin elimination.

use std::collections::{BTreeMap, BTreeSet};

use lang::typed::ConstantId;

/// The rate at which something grows.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Unknown {
    Constant(ConstantId),
    /// All values, fields and components of a constant.
    Parts(ConstantId),
    /// One field of a constant that is a record, or of its values if it is a function to records.
    Field(ConstantId, usize),
    /// The expression that is asked about.
    Query,
}

/// With more inequalities than this, the elimination gives up.
const MAX_INEQUALITIES: usize = 2_000;

/// A sum of multiples of unknowns. No coefficient is zero.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Linear(BTreeMap<Unknown, i128>);

impl Linear {
    /// The coefficient of a single unknown. It has many divisors, so that most quotients are exact.
    const UNIT: i128 = 5_040;

    pub(super) fn unknown(id: Unknown) -> Self {
        Self([(id, Self::UNIT)].into())
    }

    pub(super) fn is_zero(&self) -> bool {
        self.0.is_empty()
    }

    /// `self + factor * other`, unless that overflows.
    pub(super) fn plus(&self, factor: i128, other: &Self) -> Option<Self> {
        let mut sum = self.0.clone();
        for (id, coefficient) in &other.0 {
            let entry = sum.entry(*id).or_default();
            *entry = entry.checked_add(factor.checked_mul(*coefficient)?)?;
        }
        sum.retain(|_, coefficient| *coefficient != 0);
        Some(Self(sum))
    }

    /// `self / divisor`, if that is exact.
    pub(super) fn divided(&self, divisor: i128) -> Option<Self> {
        let quotient = |(id, coefficient): (&Unknown, &i128)| {
            (coefficient.checked_rem(divisor)? == 0).then(|| (*id, coefficient / divisor))
        };
        self.0.iter().map(quotient).collect::<Option<_>>().map(Self)
    }

    /// The unknowns that have a positive coefficient.
    fn increasing(&self) -> impl Iterator<Item = Unknown> {
        self.0.iter().filter(|(_, coefficient)| **coefficient > 0).map(|(id, _)| *id)
    }

    pub(super) fn coefficient(&self, id: Unknown) -> i128 {
        self.0.get(&id).copied().unwrap_or(0)
    }

    /// The multiple whose coefficients have no common divisor.
    fn reduced(&self) -> Self {
        let gcd = |mut a: i128, mut b: i128| {
            while b != 0 {
                (a, b) = (b, a % b);
            }
            a.abs()
        };
        self.divided(self.0.values().copied().fold(0, gcd)).unwrap_or_else(|| self.clone())
    }
}

/// Whether `wanted` is positive in some solution of `sum =< 0` for all `sums`; `None` if that is too hard.
pub(super) fn may_be_positive(sums: &[Linear], wanted: Unknown) -> Option<bool> {
    let mut sums: BTreeSet<Linear> = sums.iter().map(Linear::reduced).collect();
    let others: BTreeSet<Unknown> = sums.iter().flat_map(|sum| sum.0.keys().copied()).collect();
    for id in others.into_iter().filter(|id| *id != wanted) {
        sums.insert(Linear([(id, -1)].into()));
        let with_sign = |sign| sums.iter().filter(move |sum| sum.coefficient(id).signum() == sign);

        let mut eliminated: BTreeSet<Linear> = with_sign(0).cloned().collect();
        for upper in with_sign(1) {
            for lower in with_sign(-1) {
                let scaled = Linear::default().plus(-lower.coefficient(id), upper)?;
                eliminated.insert(scaled.plus(upper.coefficient(id), lower)?.reduced());
            }
        }

        // A sum without a positive coefficient is never positive.
        eliminated.retain(|sum| sum.increasing().next().is_some());
        sums = Some(eliminated).filter(|it| it.len() <= MAX_INEQUALITIES)?;
    }
    Some(sums.iter().all(|sum| sum.coefficient(wanted) <= 0))
}
