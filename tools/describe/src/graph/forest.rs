//! Recognizes relations that are forests: sets of parent-child or ancestor-descendant pairs.

#![allow(clippy::wildcard_enum_match_arm, reason = "only a few kinds of value can be nodes or pairs")]

use std::collections::{BTreeMap, BTreeSet};
use std::mem::discriminant;

use eval::show::OutputValue as Value;

/// Relations with more nodes than this are shown as sets.
const MAX_NODES: usize = 200;

/// A forest, as its roots and each node's children.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Forest<'v> {
    /// The roots, in order.
    pub(super) roots: Vec<&'v Value>,
    /// The children of each node that has some, in order.
    pub(super) children: BTreeMap<&'v Value, Vec<&'v Value>>,
}

impl<'v> Forest<'v> {
    /// The forest that a set of pairs represents. Returns `None` if a node has two parents or lies on a
    /// cycle, or if the pairs are of numbers, which rarely mean a tree.
    pub(super) fn of(pairs: &'v [Value]) -> Option<Self> {
        let pair = |value: &'v Value| match value {
            Value::Tuple(sides) | Value::Sequence(sides) => match &**sides {
                [above, below] if !matches!(above, Value::Int(_) | Value::Bool(_)) => Some((above, below)),
                _ => None,
            },
            _ => None,
        };
        let pairs: BTreeSet<(&Value, &Value)> = pairs.iter().map(pair).collect::<Option<_>>()?;
        let nodes: BTreeSet<&Value> = pairs.iter().flat_map(|(above, below)| [*above, *below]).collect();
        let first = *nodes.first()?;
        if nodes.len() > MAX_NODES || !nodes.iter().all(|node| have_same_sort(node, first)) {
            return None;
        }
        let above =
            |node: &'v Value| pairs.iter().filter(move |(_, below)| *below == node).map(|pair| pair.0);
        // The parent is the ancestor that is not an ancestor of any of the others.
        let mut forest = Self::default();
        for node in &nodes {
            let is_parent = |it: &&Value| !above(node).any(|other| pairs.contains(&(*it, other)));
            let mut parents = above(node).filter(is_parent);
            match (parents.next(), parents.next()) {
                (None, _) if above(node).next().is_none() => forest.roots.push(node),
                (Some(parent), None) => forest.children.entry(parent).or_default().push(node),
                (_, _) => return None,
            }
        }
        (forest.n_reachable() == nodes.len()).then_some(forest)
    }

    /// The number of nodes reachable from the roots, which excludes nodes on a cycle.
    fn n_reachable(&self) -> usize {
        let mut open = self.roots.clone();
        let mut n = 0;
        while let Some(node) = open.pop() {
            n += 1;
            open.extend(self.children.get(node).into_iter().flatten());
        }
        n
    }
}

/// Whether two nodes have the same sort, as far as their values show.
fn have_same_sort(one: &Value, other: &Value) -> bool {
    match (one, other) {
        (Value::Model(_, sort), Value::Model(_, other_sort)) => sort == other_sort,
        _ => discriminant(one) == discriminant(other),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn pairs(of: &[(&str, &str)]) -> Vec<Value> {
        let text = |text: &str| Value::Str(text.into());
        of.iter().map(|(above, below)| Value::Tuple([text(above), text(below)].into())).collect()
    }

    fn shown(of: &[(&str, &str)]) -> Option<String> {
        let pairs = pairs(of);
        let forest = Forest::of(&pairs)?;
        let name = |value: &Value| match value {
            Value::Str(text) => text.clone(),
            _ => String::new(),
        };
        let names = |values: &[&Value]| values.iter().map(|value| name(value)).collect::<String>();
        let children =
            forest.children.iter().map(|(node, below)| format!(" {}>{}", name(node), names(below)));
        Some(names(&forest.roots) + &children.collect::<String>())
    }

    #[test]
    fn parents_and_ancestors_are_the_same_tree() {
        let parents = [("r", "a"), ("a", "b"), ("a", "c"), ("c", "d")];
        let ancestors = [("r", "b"), ("r", "c"), ("r", "d"), ("a", "d")];
        let expected = Some("r a>bc c>d r>a".to_owned());
        assert_eq!(shown(&parents), expected);
        assert_eq!(shown(&[parents, ancestors].concat()), expected);
    }

    #[test]
    fn other_relations_are_rejected() {
        assert_eq!(shown(&[]), None);
        assert_eq!(shown(&[("a", "c"), ("b", "c")]), None, "two parents");
        assert_eq!(shown(&[("a", "b"), ("b", "a")]), None, "a cycle");
        assert_eq!(shown(&[("r", "x"), ("a", "b"), ("b", "a")]), None, "a cycle beside a tree");
        assert_eq!(shown(&[("a", "a")]), None, "a self-loop");
        let numbers = [Value::Tuple([Value::Int(0), Value::Int(1)].into())];
        assert_eq!(Forest::of(&numbers), None);
    }
}
