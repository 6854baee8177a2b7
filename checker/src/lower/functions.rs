//! Application and `DOMAIN` that follow the structure of a function, so that one with an infinite domain or infinite
//! values is never built.

use lang::source::Span;

use super::Lowering;
use crate::heap::Id;
use crate::ir::{Binder, Node, NodeId, Op, Primitive as P};
use crate::stack::with_stack;

impl Lowering<'_> {
    /// `function[key]`. As in TLC, a function constructor is applied without building it.
    pub(super) fn index(&mut self, function: NodeId, key: NodeId, span: Span) -> NodeId {
        let Node { op, args, is_infinite_function, .. } = self.graph[function].clone();
        if let Op::Bind(Binder::Function, register) = op {
            let read = self.add(Op::Read(register), [], span);
            let is_inside = self.member(read, args[0], span);
            let outside = self.primitive(P::OutsideDomain, [read], span);
            let checked = self.add(Op::If, [is_inside, args[1], outside], span);
            return self.add(Op::Bind(Binder::Let, register), [key, checked], span);
        }

        let keys = self.listed_keys(function).unwrap_or_default();
        if let Some(position) = keys.iter().position(|it| self.graph[key].op == Op::Const(*it)) {
            return args[position];
        }
        if !is_infinite_function {
            return self.add(Op::Index, [function, key], span);
        }

        with_stack(|| match (op, &args[..]) {
            (Op::Except, &[old, changed, value]) => {
                let (is_changed, domain) =
                    (self.add(Op::Equal, [key, changed], span), self.domain(old, span));
                let tests = [is_changed, self.member(key, domain, span)];
                let arms = [self.add(Op::And, tests, span), value, self.index(old, key, span)];
                self.add(Op::If, arms, span)
            }
            (Op::Primitive(_), values) => {
                let mut chain = self.primitive(P::OutsideDomain, [key], span);
                for (listed, value) in keys.into_iter().zip(values) {
                    let listed = self.constant(listed, span);
                    let is_it = self.add(Op::Equal, [key, listed], span);
                    chain = self.add(Op::If, [is_it, *value, chain], span);
                }
                chain
            }
            _ => self
                .within(function, Some(key), span, &|this, inner| this.index(inner, key, span))
                .unwrap_or_else(|| self.add(Op::Index, [function, key], span)),
        })
    }

    /// `DOMAIN function`.
    pub(super) fn domain(&mut self, function: NodeId, span: Span) -> NodeId {
        let Node { op, args, is_infinite_function, .. } = self.graph[function].clone();
        match (op, self.listed_keys(function)) {
            (Op::Bind(Binder::Function, _), _) => args[0],
            _ if !is_infinite_function => self.primitive(P::Domain, [function], span),
            (Op::Except, _) => with_stack(|| self.domain(args[0], span)),
            (_, Some(keys)) => {
                let keys = self.heap.set_of(keys);
                self.constant(keys, span)
            }
            (_, None) => self
                .within(function, None, span, &|this, inner| this.domain(inner, span))
                .unwrap_or_else(|| self.primitive(P::Domain, [function], span)),
        }
    }

    /// The keys of a record or a tuple that is written out, in the order of its operands.
    fn listed_keys(&self, function: NodeId) -> Option<Vec<Id>> {
        let node = &self.graph[function];
        match node.op {
            Op::Primitive(P::Record(domain)) => Some(self.heap.arena.set(domain)?.to_vec()),
            Op::Primitive(P::Tuple) if node.is_infinite_function => {
                Some((1..=node.args.len()).map(Id::count).collect())
            }
            _ => None,
        }
    }

    /// Moves an operation into the branches of an `IF`, or into the body of a binding that does not capture its other
    /// `operand`.
    fn within(
        &mut self,
        function: NodeId,
        operand: Option<NodeId>,
        span: Span,
        operation: &dyn Fn(&mut Self, NodeId) -> NodeId,
    ) -> Option<NodeId> {
        let Node { op, args, .. } = self.graph[function].clone();
        let moved = match (&op, &args[..]) {
            (Op::If, &[condition, then, otherwise]) => {
                vec![condition, operation(self, then), operation(self, otherwise)]
            }
            (Op::Bind(Binder::Let, register), &[value, body])
                if operand.is_none_or(|it| !self.graph[it].inputs.contains(register)) =>
            {
                vec![value, operation(self, body)]
            }
            _ => return None,
        };
        Some(self.add(op, moved, span))
    }
}
