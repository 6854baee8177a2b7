//! The graph of a model with the closures of its nodes, from which diagrams are learned.

use lang::ids::Id as _;

use super::Map;
use crate::compile::Operand;
use crate::ir::{Graph, NodeId, Op, Primitive};
use crate::model::Formulas;
use crate::model::side_effects::SideEffects;
use crate::options::Choice;

/// For an operation and a number of operands, a node that applies it to registers of its own.
type Operations = Map<(Op, usize), NodeId>;

pub(crate) struct Source {
    pub(crate) graph: Graph,
    pub(crate) next: Option<NodeId>,
    pub(crate) formulas: Formulas<NodeId>,
    pub(crate) side_effects: SideEffects,
    /// The code of each node that was compiled for its value.
    pub(crate) closures: Vec<Option<Operand>>,
    pub(crate) operations: Operations,
    pub(crate) choice: Choice,
    /// Whether it has a `\cdot`, whose second action starts from another state than the batch has.
    pub(crate) has_composition: bool,
}

/// Adds a node for each operation of the graph that needs only the values of its operands.
pub(crate) fn add_operations(graph: &mut Graph) -> Operations {
    let mut spans = Map::default();
    for node in &graph.nodes {
        let mut add = |op: Op, n_operands: usize| _ = spans.entry((op, n_operands)).or_insert(node.span);
        match &node.op {
            Op::Primitive(it) if it.is_volatile() || *it == Primitive::Fails => {}
            Op::Call(it) if graph.routines[*it].is_volatile => {}
            Op::Primitive(_) | Op::In { .. } | Op::Compare(_) | Op::Index | Op::Call(_)
                if !node.args.is_empty() =>
            {
                add(node.op.clone(), node.args.len());
            }
            Op::Except => {
                add(Op::Except, 3);
                add(Op::Index, 2);
            }
            _ => {}
        }
    }

    let (mut operands, mut operations) = (Vec::new(), Operations::default());
    for ((op, n_operands), span) in spans {
        while operands.len() < n_operands {
            let register = graph.new_register("_");
            operands.push(graph.add(Op::Read(register), Vec::new(), span));
        }
        operations.insert((op.clone(), n_operands), graph.add(op, operands[..n_operands].to_vec(), span));
    }
    operations
}

impl Source {
    /// The code of a node, if it has some and that depends on its inputs alone.
    pub(crate) fn closure(&self, id: NodeId) -> Option<&Operand> {
        self.any_closure(id).filter(|_| !self.graph[id].is_volatile)
    }

    /// The code of a node, if it has some.
    pub(crate) fn any_closure(&self, id: NodeId) -> Option<&Operand> {
        self.closures[id.index()].as_ref()
    }

    /// Whether the `VIEW` depends on more than the state.
    pub(crate) fn is_view_volatile(&self) -> bool {
        self.formulas.view.is_some_and(|view| self.graph[view].is_volatile)
    }

    /// The variables that identify a state; none if the `VIEW` is more than a tuple or a record of variables.
    pub(crate) fn viewed_variables(&self) -> Vec<usize> {
        let Some(view) = self.formulas.view else { return (0..self.graph.n_variables).collect() };
        let (mut variables, mut waiting) = (Vec::new(), vec![view]);
        while let Some(part) = waiting.pop() {
            match self.graph[part].op {
                Op::Read(variable) if variable < self.graph.n_variables => variables.push(variable),
                Op::Primitive(Primitive::Tuple | Primitive::Record(_)) => {
                    waiting.extend(&self.graph[part].args);
                }
                _ => return Vec::new(),
            }
        }
        variables
    }
}
