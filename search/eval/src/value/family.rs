//! Infinite sets of tuples and records: finitely many individual members, plus families. A family is a set of
//! values that differ only in one integer component, which takes all values from a lower bound on.
//!
//! Invariants, which make the representation canonical: there is at least one family, and no two families
//! have the same pattern and the same varying component. Each family's lower bound is minimal: the value just
//! below it is not in the set. The individual members are sorted, and none belongs to a family.
//!
//! This is canonical because two families that differ in the varying component or in the pattern share at
//! most one value. So the infinite part of the set determines the families, and the set then determines the
//! rest.

use std::sync::Arc;

use super::Value;

/// The maximum number of members that a removal may split off from a family as individual values.
const MAX_SPLIT_OFF: u64 = 1 << 12;

/// A family: values that differ only in one integer component, which takes all values from a lower bound on,
/// as in `{<<a, n>> : n \in Nat}`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Family {
    /// The common pattern of the members, with 0 in the varying component.
    pattern: Value,
    /// The path to the varying component, as indices into nested tuples and records.
    path: Arc<[usize]>,
    /// The lower bound.
    least: i64,
}

/// An infinite set: families, plus finitely many individual members.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Families {
    others: Arc<[Value]>,
    families: Arc<[Family]>,
}

impl Family {
    /// The family of values that agree with `value` except at `component_path`, where they have any integer
    /// from `least` on. Returns `None` if the path is empty or does not lead to an integer.
    pub fn new(value: &Value, component_path: &[usize], least: i64) -> Option<Self> {
        if component_path.is_empty() || !matches!(at(value, component_path)?, Value::Int(_)) {
            return None;
        }
        Some(Self {
            pattern: with(value, component_path, &Value::Int(0)),
            path: component_path.into(),
            least,
        })
    }

    /// The pattern with `number` in the varying component.
    pub fn member(&self, number: i64) -> Value {
        self.with(&Value::Int(number))
    }

    /// The pattern with `item` in the varying component.
    pub(crate) fn with(&self, item: &Value) -> Value {
        with(&self.pattern, &self.path, item)
    }

    /// The integer in the varying component of `value`, if the rest of it matches the pattern.
    fn number(&self, value: &Value) -> Option<i64> {
        let Value::Int(number) = at(value, &self.path)? else { return None };
        (with(value, &self.path, &Value::Int(0)) == self.pattern).then_some(*number)
    }

    /// Whether the family contains a value.
    pub fn contains(&self, value: &Value) -> bool {
        self.number(value).is_some_and(|number| number >= self.least)
    }

    /// The common pattern of the members.
    pub fn pattern(&self) -> &Value {
        &self.pattern
    }

    /// The path to the varying component.
    pub fn path(&self) -> &[usize] {
        &self.path
    }

    /// The lower bound.
    pub fn least(&self) -> i64 {
        self.least
    }

    /// Transforms the pattern, keeping the varying component and the lower bound.
    pub(crate) fn map(&self, change: impl FnOnce(&Value) -> Value) -> Self {
        Self { pattern: change(&self.pattern), ..self.clone() }
    }
}

impl Families {
    /// The members that are in no family, ascending.
    pub fn others(&self) -> &[Value] {
        &self.others
    }

    /// The families, ascending.
    pub fn families(&self) -> &[Family] {
        &self.families
    }

    /// Whether a value is in the set.
    pub fn contains(&self, value: &Value) -> bool {
        contains(&self.others, &self.families, value)
    }

    /// Whether this set is a subset of `other`. Infinitely many members of one family can only lie in the
    /// same family of `other`, whose lower bound is minimal.
    pub fn is_subset_of(&self, other: &Self) -> bool {
        let same =
            |family: &Family, others: &Family| family.pattern == others.pattern && family.path == others.path;
        self.others.iter().all(|value| other.contains(value))
            && self.families.iter().all(|family| {
                other.families.iter().any(|others| same(family, others) && others.least <= family.least)
            })
    }

    /// The union of this set with more values and families.
    pub fn union_with(&self, values: &[Value], families: &[Family]) -> Value {
        let others = self.others.iter().chain(values).cloned();
        of_families(others, self.families.iter().chain(families).cloned())
    }

    /// This set minus some values. Returns `None` if that would split off too many members of a family.
    pub fn without(&self, values: &[Value]) -> Option<Value> {
        let mut others: Vec<Value> = self.others.to_vec();
        let mut families = self.families.to_vec();
        for family in &mut families {
            let gone: Vec<i64> = values.iter().filter_map(|value| family.number(value)).collect();
            let Some(last) = gone.into_iter().filter(|number| *number >= family.least).max() else {
                continue;
            };
            if family.least.abs_diff(last) > MAX_SPLIT_OFF {
                return None;
            }
            others.extend((family.least..last).map(|number| family.member(number)));
            family.least = last.checked_add(1)?;
        }
        others.retain(|value| !values.contains(value));
        Some(of_families(others, families))
    }
}

/// Builds the canonical set that contains `others` and the members of `families`.
pub(super) fn of_families(
    others: impl IntoIterator<Item = Value>,
    families: impl IntoIterator<Item = Family>,
) -> Value {
    let mut others: Vec<Value> = others.into_iter().collect();
    let mut families: Vec<Family> = families.into_iter().collect();
    families.sort_unstable();
    // Among families that differ only in their lower bound, the lowest sorts first and is kept.
    families.dedup_by(|later, earlier| later.pattern == earlier.pattern && later.path == earlier.path);
    if families.is_empty() {
        return Value::set(others);
    }
    others.sort_unstable();
    others.dedup();
    let before = families.clone();
    for family in &mut families {
        while let Some(earlier) = family.least.checked_sub(1)
            && contains(&others, &before, &family.member(earlier))
        {
            family.least = earlier;
        }
    }
    others.retain(|value| !families.iter().any(|family| family.contains(value)));
    Value::Families(Arc::new(Families { others: others.into(), families: families.into() }))
}

fn contains(others: &[Value], families: &[Family], value: &Value) -> bool {
    others.binary_search(value).is_ok() || families.iter().any(|family| family.contains(value))
}

/// The component of a value at a path.
fn at<'v>(value: &'v Value, path: &[usize]) -> Option<&'v Value> {
    let Some((first, rest)) = path.split_first() else { return Some(value) };
    match value {
        Value::Tuple(items) | Value::Record(_, _, items) => at(items.get(*first)?, rest),
        Value::Bool(_)
        | Value::Int(_)
        | Value::Str(_)
        | Value::Element(..)
        | Value::Set(_)
        | Value::Infinite(_)
        | Value::Families(_)
        | Value::Sparse(_)
        | Value::Function(_) => None,
    }
}

/// Replaces the component of a value at a valid path.
fn with(value: &Value, path: &[usize], item: &Value) -> Value {
    let Some((first, rest)) = path.split_first() else { return item.clone() };
    let changed = |items: &Arc<[Value]>| -> Arc<[Value]> {
        let parts = items.iter().enumerate();
        parts.map(|(at, part)| if at == *first { with(part, rest, item) } else { part.clone() }).collect()
    };
    match value {
        Value::Tuple(items) => Value::Tuple(changed(items)),
        Value::Record(sort, shape, items) => Value::Record(*sort, *shape, changed(items)),
        Value::Bool(_)
        | Value::Int(_)
        | Value::Str(_)
        | Value::Element(..)
        | Value::Set(_)
        | Value::Infinite(_)
        | Value::Families(_)
        | Value::Sparse(_)
        | Value::Function(_) => value.clone(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn pair(a: i64, b: i64) -> Value {
        Value::Tuple([Value::Int(a), Value::Int(b)].into())
    }

    /// `{<<a, n>> : n >= least}`
    fn row(a: i64, least: i64) -> Family {
        Family::new(&pair(a, 9), &[1], least).expect("a number")
    }

    /// `{<<n, b>> : n >= least}`
    fn column(b: i64, least: i64) -> Family {
        Family::new(&pair(9, b), &[0], least).expect("a number")
    }

    fn families(set: &Value) -> &Families {
        let Value::Families(families) = set else { panic!("{set:?} is not a union of families") };
        families
    }

    #[test]
    fn equal_sets_are_equal_values() {
        let set = |others: &[(i64, i64)], of: &[Family]| {
            of_families(others.iter().map(|(a, b)| pair(*a, *b)), of.iter().cloned())
        };
        let whole = set(&[], &[row(1, 0)]);
        assert_eq!(set(&[(1, 0), (1, 2)], &[row(1, 1), row(1, 5)]), whole);
        assert_eq!(set(&[(1, 1), (1, 0)], &[row(1, 2)]), whole);
        assert_ne!(set(&[(1, 0)], &[row(1, 2)]), whole);
        assert_ne!(set(&[(2, 0)], &[row(1, 0)]), whole);
        // The value just below a family's lower bound may belong to another family.
        assert_eq!(set(&[], &[row(1, 1), column(0, 0)]), set(&[], &[row(1, 0), column(0, 0)]));
        assert_eq!(set(&[], &[row(1, 0), column(0, 2)]), set(&[(1, 0)], &[row(1, 1), column(0, 2)]));
        assert_eq!(set(&[(1, 1)], &[]), Value::set([pair(1, 1)]));
    }

    #[test]
    fn adds_and_removes_members() {
        let whole = of_families([pair(3, 3)], [row(1, 0)]);
        let set = families(&whole).without(&[pair(1, 2), pair(3, 3), pair(4, 4)]).expect("few");
        assert_eq!(set, of_families([pair(1, 0), pair(1, 1)], [row(1, 3)]));
        assert_eq!(families(&set).union_with(&[pair(1, 2), pair(3, 3)], &[]), whole);
        assert!(families(&set).is_subset_of(families(&whole)));
        assert!(!families(&whole).is_subset_of(families(&set)));
        assert!(families(&set).contains(&pair(1, 1000)) && !families(&set).contains(&pair(1, 2)));
        assert_eq!(families(&whole).without(&[pair(1, 1 << 40)]), None);
        // One value in two families.
        let both = of_families([], [row(0, 0), column(0, 0)]);
        let without = families(&both).without(&[pair(0, 0)]).expect("few");
        assert_eq!(without, of_families([], [row(0, 1), column(0, 1)]));
    }

    #[test]
    fn the_varying_component_is_an_integer() {
        assert_eq!(Family::new(&Value::Int(1), &[], 0), None);
        assert_eq!(Family::new(&pair(1, 2), &[2], 0), None);
        assert_eq!(Family::new(&Value::Tuple([Value::Bool(true)].into()), &[0], 0), None);
    }
}
