//! `Print` and `ToString` of expressions that contain an infinite set, which has a text but no value.

use lang::source::Span;

use super::Lowering;
use crate::ir::{Infinite, Node, NodeId, Op, Primitive as P};
use crate::value::Value;

impl Lowering<'_> {
    /// `Print(message, value)`, or `PrintT(message)`.
    pub(super) fn print(&mut self, args: &[NodeId], span: Span) -> NodeId {
        let is_text = self.has_infinite_set(args[0]);
        let message = if is_text { self.text_of(args[0], span) } else { args[0] };
        self.primitive(P::Print { is_text }, [&[message], &args[1..]].concat(), span)
    }

    /// `ToString` of a node.
    pub(super) fn text_of(&mut self, id: NodeId, span: Span) -> NodeId {
        let Some(pieces) = self.has_infinite_set(id).then(|| self.notation(id)).flatten() else {
            return self.primitive(P::ToString, [id], span);
        };

        let mut parts = Vec::new();
        for (position, piece) in pieces.iter().enumerate() {
            let piece = self.heap.string(piece);
            parts.push(self.constant(piece, span));
            if let Some(operand) = self.graph[id].args.get(position).copied() {
                parts.push(self.text_of(operand, span));
            }
        }
        parts
            .into_iter()
            .reduce(|a, b| self.primitive(P::Concat, [a, b], span))
            .expect("a notation has a piece")
    }

    fn has_infinite_set(&self, id: NodeId) -> bool {
        let Node { op, args, is_infinite, .. } = &self.graph[id];
        let is_container = matches!(op, Op::Primitive(P::Tuple | P::Set | P::Record(_)));
        *is_infinite || (is_container && args.iter().any(|it| self.has_infinite_set(*it)))
    }

    /// The texts before, between and after the operands of a node.
    fn notation(&self, id: NodeId) -> Option<Vec<String>> {
        let Node { op, args, .. } = &self.graph[id];
        let (first, between, last) = match op {
            Op::Infinite(Infinite::Sequences) => ("Seq(", "", ")"),
            Op::Infinite(set) => return Some(vec![set.name().to_owned()]),
            Op::Primitive(P::Tuple) => ("<<", ", ", ">>"),
            Op::Primitive(P::Set) => ("{", ", ", "}"),
            Op::Primitive(P::Powerset) => ("SUBSET ", "", ""),
            Op::Primitive(P::FunctionSet) => ("[", " -> ", "]"),
            Op::Primitive(P::Union) => ("(", " \\cup ", ")"),
            Op::Primitive(P::Minus) => ("(", " \\ ", ")"),
            Op::Primitive(P::Record(domain)) => return fields(&self.heap.export(*domain), " |-> "),
            Op::Primitive(P::Product(domain)) => match fields(&self.heap.export(*domain), ": ") {
                None => ("(", " \\X ", ")"),
                pieces => return pieces,
            },
            _ => return None,
        };

        let separators = args.iter().skip(1).map(|_| between);
        Some([first].into_iter().chain(separators).chain([last]).map(str::to_owned).collect())
    }
}

/// The notation of a record or a set of records, if the domain has strings.
fn fields(domain: &Value, symbol: &str) -> Option<Vec<String>> {
    let Value::Set(names) = domain else { return None };
    let mut pieces = Vec::new();
    for name in names {
        let Value::Str(name) = name else { return None };
        pieces.push(format!("{}{name}{symbol}", if pieces.is_empty() { "[" } else { ", " }));
    }

    pieces.push("]".to_owned());
    Some(pieces)
}
