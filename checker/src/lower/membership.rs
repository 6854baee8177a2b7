//! Membership tests that follow the structure of the set, so that large and infinite sets are never built.
//! Such a set, like `Nat` or `SUBSET S`, is called *lazy*.

use lang::source::Span;
use lang::typed::Comparison;

use super::Lowering;
use crate::heap::Id;
use crate::ir::{Binder, Infinite, Node, NodeId, Op, Primitive as P};
use crate::report::ErrorKind;
use crate::stack::with_stack;

impl Lowering<'_> {
    /// `item \in set` as written. If `item` is a variable, the node can also assign it: see
    /// [`Self::assigning`].
    pub(super) fn membership(&mut self, item: NodeId, set: NodeId, span: Span) -> NodeId {
        let test = self.member_test(item, set, true, span);
        self.assigning(test, item, set, span)
    }

    /// `left \subseteq right`.
    pub(super) fn subset(&mut self, left: NodeId, right: NodeId, span: Span) -> NodeId {
        let test = self.subset_test(left, right, span);
        let subsets = self.primitive(P::Powerset, [right], span);
        self.assigning(test, left, subsets, span)
    }

    fn assigning(&mut self, test: NodeId, item: NodeId, set: NodeId, span: Span) -> NodeId {
        if matches!(self.graph[item].op, Op::Read(register) if self.graph.is_assignable(register)) {
            let node = self.add(Op::AssignFrom, [test, item, set], span);
            self.graph.nodes[node].cost = self.graph[test].cost;
            return node;
        }
        test
    }

    fn subset_test(&mut self, left: NodeId, right: NodeId, span: Span) -> NodeId {
        // `SUBSET A \subseteq SUBSET B` holds exactly if `A \subseteq B`.
        if [left, right].iter().all(|it| matches!(self.graph[*it].op, Op::Primitive(P::Powerset))) {
            return self.subset_test(self.graph[left].args[0], self.graph[right].args[0], span);
        }
        if self.graph[right].is_lazy {
            return self.bind(Binder::Forall, left, span, |this, item| this.member(item, right, span));
        }
        self.primitive(P::SubsetEq, [left, right], span)
    }

    /// For a node `\E x \in S : P`, the test `x \in S` of the bound variable's register.
    pub(crate) fn witness_test(&mut self, exists: NodeId) -> Option<NodeId> {
        let Node { op: Op::Bind(Binder::Exists, register), ref args, span, .. } = self.graph[exists] else {
            return None;
        };
        let domain = args[0];
        if matches!(self.graph[domain].op, Op::Fail(ErrorKind::Infinite, _)) {
            // `\E x : P` has no domain.
            return Some(self.constant(Id::TRUE, span));
        }
        let (item, domain) = (self.add(Op::Read(register), [], span), self.with_lazy_filters(domain));
        Some(self.member(item, domain, span))
    }

    /// The same set, in which `{x \in S : P}` is tested and not built.
    fn with_lazy_filters(&mut self, set: NodeId) -> NodeId {
        let Node { op, mut args, span, .. } = self.graph[set].clone();
        if !matches!(op, Op::Bind(Binder::Filter, _) | Op::Primitive(P::Powerset)) {
            return set;
        }
        args[0] = self.with_lazy_filters(args[0]);
        let copy = self.add(op, args, span);
        self.graph.nodes[copy].is_lazy = true;
        copy
    }

    /// `item \in set`, false for an item of another kind.
    pub(super) fn member(&mut self, item: NodeId, set: NodeId, span: Span) -> NodeId {
        with_stack(|| self.member_test(item, set, false, span))
    }

    fn member_test(&mut self, item: NodeId, set: NodeId, is_strict: bool, span: Span) -> NodeId {
        let Node { op, args, inputs, is_lazy, .. } = self.graph[set].clone();
        let is_structural = is_lazy
            || (!inputs.is_empty() && matches!(op, Op::Primitive(P::Union | P::Minus | P::Intersect)));
        if !is_structural {
            return self.add(Op::In { is_strict }, [item, set], span);
        }
        if self.graph[item].cost > 2 {
            return self
                .bind(Binder::Let, item, span, |this, item| this.member_test(item, set, is_strict, span));
        }
        let conjuncts = match (op, &args[..]) {
            (Op::Infinite(Infinite::Any), _) => Vec::new(),
            (Op::Infinite(Infinite::String), _) => vec![self.primitive(P::IsString, [item], span)],
            (Op::Infinite(Infinite::Int), _) => vec![self.primitive(P::IsInt, [item], span)],
            (Op::Infinite(Infinite::Nat), _) => {
                let zero = self.int(0, span);
                vec![self.primitive(P::IsInt, [item], span), self.at_most(zero, item, span)]
            }
            (Op::Primitive(P::Range), &[low, high]) => {
                vec![
                    self.primitive(P::IsInt, [item], span),
                    self.at_most(low, item, span),
                    self.at_most(item, high, span),
                ]
            }
            (Op::Infinite(Infinite::Sequences), &[range]) => {
                vec![self.primitive(P::IsSequence, [item], span), self.values_in(item, range, span)]
            }
            (Op::Primitive(P::FunctionSet), &[domain, range]) => {
                vec![self.primitive(P::HasDomain, [item, domain], span), self.values_in(item, range, span)]
            }
            (Op::Primitive(P::Powerset), &[base]) => {
                vec![self.primitive(P::IsSet, [item], span), self.subset_test(item, base, span)]
            }
            (Op::Primitive(P::Product(domain)), sets) => {
                let keys = self.heap.arena.set(domain).unwrap_or_default().to_vec();
                let domain = self.constant(domain, span);
                let mut conjuncts = vec![self.primitive(P::HasDomain, [item, domain], span)];
                for (key, set) in keys.into_iter().zip(sets) {
                    let key = self.constant(key, span);
                    let component = self.add(Op::Index, [item, key], span);
                    conjuncts.push(self.member(component, *set, span));
                }
                conjuncts
            }
            (Op::Primitive(P::Union), sets) => return self.member_of_any(item, sets, span),
            (Op::Primitive(P::Intersect), &[a, b]) => {
                vec![self.member(item, a, span), self.member(item, b, span)]
            }
            (Op::Primitive(P::Minus), &[a, b]) => {
                vec![self.member(item, a, span), self.non_member(item, b, span)]
            }
            (Op::Bind(Binder::Filter, register), &[base, condition]) => {
                vec![
                    self.member(item, base, span),
                    self.add(Op::Bind(Binder::Let, register), [item, condition], span),
                ]
            }
            (Op::Bind(Binder::Let, register), &[value, body])
                if !self.graph[item].inputs.contains(&register) =>
            {
                let test = self.member(item, body, span);
                return self.add(Op::Bind(Binder::Let, register), [value, test], span);
            }
            (Op::If, &[condition, then, otherwise]) => {
                let tests = [condition, self.member(item, then, span), self.member(item, otherwise, span)];
                return self.add(Op::If, tests, span);
            }
            (Op::Primitive(P::Flatten), &[family]) => {
                let test = self.member_of_family(item, family, span);
                return test.unwrap_or_else(|| self.add(Op::In { is_strict }, [item, set], span));
            }
            _ => return self.add(Op::In { is_strict }, [item, set], span),
        };
        self.add(Op::And, conjuncts, span)
    }

    /// `item \in UNION family`, if the family is written out.
    fn member_of_family(&mut self, item: NodeId, family: NodeId, span: Span) -> Option<NodeId> {
        let Node { op, args, .. } = self.graph[family].clone();
        match op {
            Op::Primitive(P::Set) => Some(self.member_of_any(item, &args, span)),
            Op::Bind(Binder::Map, register) if !self.graph[item].inputs.contains(&register) => {
                let test = self.member(item, args[1], span);
                Some(self.add(Op::Bind(Binder::Exists, register), [args[0], test], span))
            }
            _ => None,
        }
    }

    fn member_of_any(&mut self, item: NodeId, sets: &[NodeId], span: Span) -> NodeId {
        let tests: Vec<NodeId> = sets.iter().map(|set| self.member(item, *set, span)).collect();
        self.add(Op::Or, tests, span)
    }

    fn non_member(&mut self, item: NodeId, set: NodeId, span: Span) -> NodeId {
        let test = self.member(item, set, span);
        self.add(Op::Not, [test], span)
    }

    fn values_in(&mut self, function: NodeId, set: NodeId, span: Span) -> NodeId {
        self.bind(Binder::ForallValues, function, span, |this, value| this.member(value, set, span))
    }

    fn at_most(&mut self, a: NodeId, b: NodeId, span: Span) -> NodeId {
        self.add(Op::Compare(Comparison::LessEqual), [a, b], span)
    }

    /// `a \cap b`; a lazy operand is only tested.
    pub(super) fn intersection(&mut self, a: NodeId, b: NodeId, span: Span) -> NodeId {
        let size = |node: &Node| (node.is_infinite, node.is_lazy);
        let (small, large) = if size(&self.graph[a]) <= size(&self.graph[b]) { (a, b) } else { (b, a) };
        if self.graph[large].is_lazy {
            return self.bind(Binder::Filter, small, span, |this, item| this.member(item, large, span));
        }
        self.primitive(P::Intersect, [a, b], span)
    }

    /// `a \ b`; a lazy `b` is only tested.
    pub(super) fn difference(&mut self, a: NodeId, b: NodeId, span: Span) -> NodeId {
        if self.graph[b].is_lazy {
            return self.bind(Binder::Filter, a, span, |this, item| this.non_member(item, b, span));
        }
        self.primitive(P::Minus, [a, b], span)
    }

    /// `IsFiniteSet(set)`: every set that can be counted is finite.
    pub(super) fn is_finite(&mut self, set: NodeId, span: Span) -> NodeId {
        let Node { op, args, is_infinite, .. } = self.graph[set].clone();
        match op {
            Op::Infinite(Infinite::Nat | Infinite::Int | Infinite::String) => self.constant(Id::FALSE, span),
            Op::Primitive(P::Powerset | P::Union) => {
                let parts: Vec<NodeId> = args.iter().map(|part| self.is_finite(*part, span)).collect();
                self.add(Op::And, parts, span)
            }
            _ if is_infinite => {
                self.fail(ErrorKind::Infinite, "cannot decide whether this set is finite", span)
            }
            // An operand may turn out to be infinite only when it is evaluated.
            _ => {
                let (size, zero) = (self.size(set, span), self.int(0, span));
                self.at_most(zero, size, span)
            }
        }
    }
}
