//! Detects definitions that blow up when unfolded, as in a long `LET` where each definition uses the previous
//! one twice.
//!
//! Such an operator stays opaque: it remains a symbol, and the equation with its body is a hypothesis. The
//! unfolded size is computed without unfolding.

use lang::ids::IdVec;
use lang::typed::{Expr, ExprKind, LocalId, OperatorId};

use crate::expr::flatten_union;

/// An operator with at most this many nodes may always be unfolded.
const MIN_PARTS: u64 = 500;
/// The limit on the ratio of the unfolded size to the total size of the definitions involved.
const MAX_COPIES: u64 = 8;
/// The limit on the depth of an unfolded operator.
const MAX_DEPTH: u32 = 600;

/// The size of an operator when it is fully unfolded.
#[derive(Clone, Debug, Default)]
pub(crate) struct UnfoldedSize {
    /// The number of nodes, excluding its arguments.
    n_nodes: u64,
    /// The nesting depth.
    depth: u32,
    /// How often each parameter occurs.
    uses: Vec<u64>,
    /// The number of nodes in its body as written.
    n_written: u64,
    /// The non-opaque operators that its body mentions.
    mentions: Vec<OperatorId>,
}

/// The sizes of the operators defined so far; `None` for opaque ones.
pub(crate) type UnfoldedSizes = IdVec<OperatorId, Option<UnfoldedSize>>;

impl UnfoldedSize {
    /// The size of an operator with this body.
    pub(crate) fn of(sizes: &UnfoldedSizes, params: &[LocalId], body: &Expr) -> Self {
        let mut size = Self { uses: vec![0; params.len()], ..Self::default() };
        size.add(sizes, params, body, 1, 1);
        size.mentions.sort_unstable();
        size.mentions.dedup();
        size
    }

    /// Adds `times` occurrences of an expression at `depth`.
    fn add(&mut self, sizes: &UnfoldedSizes, params: &[LocalId], expr: &Expr, times: u64, depth: u32) {
        self.n_nodes = self.n_nodes.saturating_add(times);
        self.n_written += 1;
        self.depth = self.depth.max(depth);
        match &expr.kind {
            ExprKind::Local(id) => {
                if let Some(position) = params.iter().position(|param| param == id) {
                    self.uses[position] = self.uses[position].saturating_add(times);
                }
            }
            ExprKind::Apply(operator, args, _) if sizes[*operator].is_some() => {
                let Some(inner) = &sizes[*operator] else { return };
                self.n_nodes = self.n_nodes.saturating_add(times.saturating_mul(inner.n_nodes));
                self.mentions.push(*operator);
                let depth = depth.saturating_add(inner.depth);
                self.depth = self.depth.max(depth);
                for (arg, uses) in args.iter().zip(&inner.uses) {
                    self.add(sizes, params, arg, times.saturating_mul(*uses), depth);
                }
            }
            // A union of many sets counts as one level, although it is parsed as nested pairs.
            ExprKind::Union(..) => {
                let mut parts = Vec::new();
                flatten_union(expr, &mut parts);
                for part in &parts {
                    self.add(sizes, params, part, times, depth.saturating_add(1));
                }
            }
            _ => expr.for_each_child(&mut |child| {
                self.add(sizes, params, child, times, depth.saturating_add(1));
            }),
        }
    }

    /// Whether the unfolded operator is too deep, or too large relative to its definitions.
    pub(crate) fn blows_up(&self, sizes: &UnfoldedSizes) -> bool {
        if self.depth > MAX_DEPTH {
            return true;
        }
        if self.n_nodes <= MIN_PARTS {
            return false;
        }
        // The search can stop once the definitions as written have this many nodes.
        let enough = self.n_nodes / MAX_COPIES;
        let mut n_written = self.n_written;
        let mut waiting = self.mentions.clone();
        let mut seen = std::collections::BTreeSet::new();
        while let Some(operator) = waiting.pop() {
            if n_written >= enough {
                return false;
            }
            if let (true, Some(size)) = (seen.insert(operator), &sizes[operator]) {
                n_written += size.n_written;
                waiting.extend(&size.mentions);
            }
        }
        n_written < enough
    }
}
