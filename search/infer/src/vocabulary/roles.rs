//! Roles: classes of values that a module compares with or assigns to each other, kept in a union-find
//! structure.
//!
//! Roles are finer than sorts. Ballots, indices and processes may all be numbers, but if a module never mixes
//! them, its invariant is unlikely to.
//!
//! Invariant: each part (element, field, argument or result) of a role has a single role.

use petgraph::unionfind::UnionFind;
use std::collections::BTreeMap;

use lang::ids::{Id, IdVec, define_id};

define_id! {
    /// A class of values that flow into each other.
    pub(crate) struct Role;
}

/// A part of a composite value.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Part {
    Element,
    Argument,
    Result,
    /// Of a record or a tuple, by position.
    Field(usize),
}

/// The union-find structure of roles.
#[derive(Clone, Debug, Default)]
pub(crate) struct Roles {
    classes: UnionFind<usize>,
    parts: IdVec<Role, BTreeMap<Part, Role>>,
}

impl Roles {
    pub(crate) fn fresh(&mut self) -> Role {
        self.classes.new_set();
        self.parts.push(BTreeMap::new())
    }

    /// The representative of a role's class.
    pub(crate) fn root(&self, role: Role) -> Role {
        Role::from_index(self.classes.find(role.index()))
    }

    pub(crate) fn part(&mut self, whole: Role, part: Part) -> Role {
        let whole = self.root(whole);
        if let Some(known) = self.parts[whole].get(&part) {
            return self.root(*known);
        }
        let fresh = self.fresh();
        self.parts[whole].insert(part, fresh);
        fresh
    }

    /// Whether any value flows into this part of a role.
    pub(crate) fn has_part(&self, whole: Role, part: Part) -> bool {
        whole.index() < self.parts.len() && self.parts[self.root(whole)].contains_key(&part)
    }

    /// Creates a role with these parts.
    pub(crate) fn with_parts(&mut self, parts: impl IntoIterator<Item = (Part, Role)>) -> Role {
        let whole = self.fresh();
        for (part, role) in parts {
            self.unify_part(whole, part, role);
        }
        whole
    }

    /// Records that values of `role` flow into a part of `whole`.
    pub(crate) fn unify_part(&mut self, whole: Role, part: Part, role: Role) {
        let part_role = self.part(whole, part);
        self.unify(part_role, role);
    }

    pub(crate) fn unify(&mut self, one: Role, other: Role) -> Role {
        let (one, other) = (self.root(one), self.root(other));
        if self.classes.union(one.min(other).index(), one.max(other).index()) {
            let merged = if self.root(one) == one { other } else { one };
            for (part, role) in std::mem::take(&mut self.parts[merged]) {
                let whole = self.root(one);
                let part_role = *self.parts[whole].entry(part).or_insert(role);
                self.unify(part_role, role);
            }
        }
        self.root(one)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unifying_cyclic_roles_unifies_their_parts() {
        let mut roles = Roles::default();
        let [a, b, other] = [(); 3].map(|()| roles.fresh());
        let [one, two] = [a, b].map(|element| roles.with_parts([(Part::Element, element)]));
        roles.unify_part(one, Part::Result, one);
        roles.unify_part(two, Part::Result, two);
        roles.unify(one, two);
        assert_eq!(roles.root(a), roles.root(b));
        assert_ne!(roles.root(a), roles.root(other));
    }
}
