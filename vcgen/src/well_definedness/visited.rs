//! Common subexpression elimination for well-definedness: the conditions of a term are generated once, at its
//! dominating occurrence. Otherwise their number would grow exponentially with nested `LET` and `EXCEPT`.
//!
//! Sound: a term stays visited only as long as premises and bound variables are added, so the conditions of its
//! first occurrence imply those of the later ones. A later one yields a *placeholder*, which is trivially true.
//! It keeps the enclosing conjunct from counting as free of conditions, so the first occurrence cannot assume it.

use indexmap::IndexMap;
use lang::sort::Sort;
use lang::typed::alpha::AlphaEquivalent;
use lang::typed::{Expr, ExprKind};

use super::{Condition, Demand, Walk};
use crate::expr;

/// The terms whose conditions hold at the current position of a traversal, and whether each has any.
#[derive(Clone, Default)]
pub(super) struct Visited(IndexMap<(AlphaEquivalent, Demand), bool>);

impl Walk<'_> {
    /// The conditions of a term from `generate`, unless those of an earlier occurrence imply them.
    pub(super) fn visit_once(
        &mut self,
        e: &Expr,
        demand: Demand,
        generate: impl FnOnce(&mut Self) -> Vec<Condition>,
    ) -> Vec<Condition> {
        let Some(Visited(visited)) = &self.visited else {
            return without_placeholders(self.sharing(generate));
        };
        if e.sort == Sort::Bool && !matches!(e.kind, ExprKind::Apply(..)) {
            return generate(self);
        }
        let key = |demand| (AlphaEquivalent(e.clone()), demand);
        if let Some(has_conditions) = visited.get(&key(demand)).or_else(|| visited.get(&key(Demand::Defined)))
        {
            let holds = expr::bool(true, e.span);
            return has_conditions.then(|| Condition::new(&holds, holds.clone())).into_iter().collect();
        }
        let mut conditions = generate(self);
        if let Some(Visited(visited)) = &mut self.visited {
            visited.insert(key(demand), !conditions.is_empty());
        }
        let mut is_first = true;
        conditions.retain(|it| !it.is_placeholder() || std::mem::take(&mut is_first));
        conditions
    }

    /// Runs visits of which each may rely on the conditions of the earlier ones. Outside of this, visits are
    /// independent of each other and return no placeholders.
    pub(super) fn sharing<T>(&mut self, traverse: impl FnOnce(&mut Self) -> T) -> T {
        let outer = self.visited.replace(Visited::default());
        let result = traverse(self);
        self.visited = outer;
        result
    }

    /// Runs a traversal whose conditions get further premises, or may be dropped, so that later visits cannot
    /// rely on them.
    pub(super) fn scoped<T>(&mut self, traverse: impl FnOnce(&mut Self) -> T) -> T {
        let n_visited = self.n_visited();
        let result = traverse(self);
        self.forget_visited(n_visited);
        result
    }

    pub(super) fn n_visited(&self) -> usize {
        self.visited.as_ref().map_or(0, |visited| visited.0.len())
    }

    /// Forgets all but the first `n_kept` visited terms.
    pub(super) fn forget_visited(&mut self, n_kept: usize) {
        if let Some(Visited(visited)) = &mut self.visited {
            visited.truncate(n_kept);
        }
    }
}

pub(super) fn without_placeholders(mut conditions: Vec<Condition>) -> Vec<Condition> {
    conditions.retain(|condition| !condition.is_placeholder());
    conditions
}
