//! Tests `\A x \in S : P` only on the elements that `S` has gained since it was last true, in a heap with
//! trees.
//!
//! Soundness: `P` was true of the other elements. It still is if each of its inputs has the same value, or is
//! a set that has grown and occurs only where a larger set makes `P` truer, as on the right of `\in`.

use indexmap::IndexMap;

use super::binders::Domain;
use super::{Compiler, Form, Operand};
use crate::heap::Id;
use crate::ir::{Binder, Graph, Node, NodeId, Op, Primitive};
use crate::machine::{Machine, Reg};
use crate::stack::with_stack;

/// The domain of a quantifier when it was last true, and the inputs of its body. It is valid until the next
/// garbage collection.
#[derive(Clone, Default)]
pub(crate) struct LastTrue {
    set: Id,
    inputs: Vec<Id>,
}

impl Compiler<'_> {
    /// The code of a binder, given that for its whole domain.
    pub(super) fn incremental(&mut self, node: &Node, whole: Form) -> Form {
        let Op::Bind(Binder::Forall, register) = node.op else { return whole };
        let (graph, set, body) = (self.graph, node.args[0], node.args[1]);
        if !self.machine.heap.has_trees() || graph[set].is_lazy || node.is_volatile || node.is_observable {
            return whole;
        }

        let may_grow =
            |input: Reg| Polarity { graph, input, known: IndexMap::new() }.is_monotonic(body, true);
        let inputs: Vec<(Reg, bool)> =
            graph[body].inputs.iter().filter(|it| **it != register).map(|it| (*it, may_grow(*it))).collect();
        let (site, span) = (self.n_increments, node.span);
        self.n_increments += 1;

        let (set, body, whole) = (self.root(set), self.root(body), Operand { form: whole, span });
        Form::test(move |m| {
            let set = set.value(m)?;
            if m.heap.arena.tree(set).is_none() {
                return whole.test(m);
            }
            m.last_true.resize(m.last_true.len().max(site + 1), LastTrue::default());

            let holds = match gained(m, site, set, &inputs) {
                Some(new) => {
                    !Domain::Set(Operand { form: Form::Const(new), span })
                        .any(m, register, |m, _| Ok(!body.test(m)?))?
                }
                None => whole.test(m)?,
            };
            if holds {
                m.last_true[site] =
                    LastTrue { set, inputs: inputs.iter().map(|it| m.registers[it.0]).collect() };
            }
            Ok(holds)
        })
    }
}

/// The new elements of a set, if the body is known to be true of the others.
fn gained(m: &mut Machine<'_>, site: usize, set: Id, inputs: &[(Reg, bool)]) -> Option<Id> {
    let Machine { last_true, registers, heap, .. } = m;
    let changes =
        inputs.iter().zip(&last_true[site].inputs).filter(|((input, _), old)| registers[*input] != **old);
    if changes.clone().any(|((_, may_grow), _)| !may_grow) {
        return None;
    }

    for ((input, _), old) in changes {
        heap.select(*old, registers[*input], false).filter(|lost| *lost == Id::EMPTY_SET)?;
    }
    heap.select(set, last_true[site].set, false)
}

/// How expressions change when the set in one register grows.
struct Polarity<'g> {
    graph: &'g Graph,
    input: Reg,
    known: IndexMap<(NodeId, bool), bool>,
}

impl Polarity<'_> {
    /// Whether a truth value, a set or a size can then only rise, or else only fall.
    fn is_monotonic(&mut self, id: NodeId, rises: bool) -> bool {
        if let Some(known) = self.known.get(&(id, rises)) {
            return *known;
        }
        let result = self.is_fixed(id) || with_stack(|| self.follows_from_operands(id, rises));
        self.known.insert((id, rises), result);
        result
    }

    fn is_fixed(&self, id: NodeId) -> bool {
        !self.graph[id].inputs.contains(&self.input)
    }

    fn follows_from_operands(&mut self, id: NodeId, rises: bool) -> bool {
        use Primitive::{Cardinality, Intersect, SubsetEq, Union};
        let graph = self.graph;
        match (&graph[id].op, &graph[id].args[..]) {
            (Op::Read(_), _) => rises,
            (Op::Not, &[operand]) => self.is_monotonic(operand, !rises),
            (
                Op::And
                | Op::Or
                | Op::Bind(Binder::Exists | Binder::Filter, _)
                | Op::Primitive(Union | Intersect | Cardinality),
                operands,
            ) => operands.iter().all(|it| self.is_monotonic(*it, rises)),
            (Op::Bind(Binder::Forall, _) | Op::Compare(_) | Op::Primitive(SubsetEq), &[left, right]) => {
                self.is_monotonic(left, !rises) && self.is_monotonic(right, rises)
            }
            (Op::If, &[premise, then, otherwise]) if graph[otherwise].op == Op::Const(Id::TRUE) => {
                self.is_monotonic(premise, !rises) && self.is_monotonic(then, rises)
            }
            (Op::If | Op::In { .. } | Op::Bind(Binder::Let, _), [first, rest @ ..]) => {
                self.is_fixed(*first) && rest.iter().all(|it| self.is_monotonic(*it, rises))
            }
            (Op::AssignFrom, &[test, ..]) => self.is_monotonic(test, rises),
            _ => false,
        }
    }
}
