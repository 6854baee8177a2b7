//! Enlarges values by giving one element *twins*, which occur wherever it does.
//!
//! A formula that does not count or compare elements cannot tell them from the original. So subsets stay subsets, quorums
//! go on meeting, and functions keep their types, however many constants depend on each other.

use crate::mutation::is_sequence;
use crate::{Compound, Parts};

/// The most copies of one value.
const MAX_COPIES: usize = 1_000;

/// An element and its twins.
#[derive(Debug)]
pub struct Twins<V> {
    /// The element.
    pub original: V,
    /// The new elements.
    pub new: Vec<V>,
    /// Whether a set that is a member also stays with fewer twins, so that a set of sets gains members.
    pub keeps_smaller_sets: bool,
}

impl<V: Compound> Twins<V> {
    /// A value with the twins in its sets and domains, unless it grows too much.
    pub fn extended(&self, value: &V) -> Option<V> {
        let mut value = value.clone();
        value.with_parts(|parts| {
            match parts {
                Parts::None => {}
                Parts::Members(members) => {
                    for member in std::mem::take(members) {
                        members.extend(self.copies(&member)?);
                    }
                }
                Parts::Results(pairs) => {
                    for (argument, result) in std::mem::take(pairs) {
                        let result = self.extended(&result)?;
                        pairs.extend(self.copies(&argument)?.into_iter().map(|it| (it, result.clone())));
                    }
                }
                Parts::Fields(_, fields) => {
                    for field in fields {
                        *field = self.extended(field)?;
                    }
                }
            }
            Some(())
        })?;
        Some(value)
    }

    /// The values that take the place of a member or an argument. Some may be equal.
    pub fn copies(&self, value: &V) -> Option<Vec<V>> {
        if *value == self.original {
            return Some([value].into_iter().chain(&self.new).cloned().collect());
        }
        let (is_set, components) = value.clone().with_parts(|parts| match parts {
            Parts::Members(_) => (true, Vec::new()),
            Parts::Results(pairs) if !is_sequence(pairs) => (false, Vec::new()),
            Parts::None | Parts::Results(_) | Parts::Fields(..) => {
                (false, parts.values().into_iter().map(|it| it.clone()).collect())
            }
        });
        if components.is_empty() {
            let fewest = if is_set && self.keeps_smaller_sets { 0 } else { self.new.len() };
            let with_first =
                |n: usize| Self { original: self.original.clone(), new: self.new[..n].to_vec(), ..*self };
            let mut all: Vec<V> =
                (fewest..=self.new.len()).map(|n| with_first(n).extended(value)).collect::<Option<_>>()?;
            all.dedup();
            return Some(all);
        }

        // A tuple or a record has each combination.
        let mut all = vec![value.clone()];
        for (position, component) in components.iter().enumerate() {
            let copies = self.copies(component)?;
            if all.len() * copies.len() > MAX_COPIES {
                return None;
            }
            for whole in std::mem::take(&mut all) {
                for copy in &copies {
                    let mut whole = whole.clone();
                    whole.with_parts(|parts| parts.values()[position].clone_from(copy));
                    all.push(whole);
                }
            }
        }
        Some(all)
    }
}

#[cfg(test)]
mod tests {
    use checker::Value;

    use super::*;

    fn set<const N: usize>(members: [Value; N]) -> Value {
        Value::Set(members.into())
    }

    #[test]
    fn a_twin_joins_each_set_relation_and_domain_of_its_original() {
        let [a, b, c] = ["a", "b", "c"].map(|name| move || Value::Model(name.to_owned()));
        let exact = Twins { original: b(), new: vec![c()], keeps_smaller_sets: false };
        let quorums = set([set([a()]), set([a(), b()])]);
        assert_eq!(exact.extended(&quorums), Some(set([set([a()]), set([a(), b(), c()])])));

        let edge = |to| Value::sequence([a(), to]);
        assert_eq!(exact.extended(&set([edge(b())])), Some(set([edge(b()), edge(c())])));
        let owner = Value::Function(vec![(b(), b())]);
        assert_eq!(exact.extended(&owner), Some(Value::Function(vec![(b(), b()), (c(), b())])));

        let growing = Twins { keeps_smaller_sets: true, ..exact };
        assert_eq!(
            growing.extended(&quorums),
            Some(set([set([a()]), set([a(), b()]), set([a(), b(), c()])]))
        );
    }
}
