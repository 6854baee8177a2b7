//! Classifies the conjuncts of an action by TLC's rules: which of them test, assign or branch.

use std::ops::Range;

use crate::ir::{Binder, Graph, NodeId, Op};
use crate::machine::Reg;

/// The variables that a formula assigns.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Target {
    Initial,
    Next,
    /// The next values of the variables of an instantiated module, under its `ENABLED`: a range of registers.
    Instance(Reg, Reg),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Conjunct {
    Guard,
    /// Assigns a register if that has no value yet, and tests it otherwise.
    Assign(Reg, NodeId),
    /// `UNCHANGED x`: the primed register and the unprimed one.
    Keep(Reg, Reg),
    /// A formula whose parts are conjuncts in turn.
    Branching,
}

impl Target {
    /// The target of an `ENABLED` that quantifies over these registers.
    pub(crate) fn of(graph: &Graph, registers: &Range<Reg>) -> Self {
        if *registers == Self::Next.registers(graph) {
            Self::Next
        } else {
            Self::Instance(registers.start, registers.end)
        }
    }

    pub(crate) fn registers(self, graph: &Graph) -> Range<Reg> {
        let n = graph.n_variables;
        match self {
            Self::Initial => 0..n,
            Self::Next => n..2 * n,
            Self::Instance(start, end) => start..end,
        }
    }

    /// The variable that a node is, if it is one of those to be assigned.
    pub(crate) fn assignee(self, graph: &Graph, id: NodeId) -> Option<Reg> {
        let Op::Read(register) = graph[id].op else { return None };
        self.registers(graph).contains(&register).then_some(register)
    }

    pub(super) fn occurs_in(self, graph: &Graph, id: NodeId) -> bool {
        graph[id].inputs.iter().any(|input| self.registers(graph).contains(input))
    }

    #[expect(clippy::wildcard_enum_match_arm, reason = "every other formula is a guard")]
    pub(crate) fn classify(self, graph: &Graph, id: NodeId) -> Conjunct {
        let node = &graph[id];
        let may_branch = match node.op {
            Op::Equal => return self.equation(graph, node.args[0], node.args[1]),
            Op::AssignFrom => self.assignee(graph, node.args[1]).is_some(),
            Op::Compose => self == Self::Next,
            Op::Call(_) => !matches!(self, Self::Instance(..)) && self.occurs_in(graph, id),
            Op::And | Op::Or | Op::If | Op::Action(_) => true,
            Op::Bind(binder, _) => matches!(binder, Binder::Exists | Binder::Forall | Binder::Let),
            _ => false,
        };

        // TLC takes every branch of any formula, which matters only if that assigns, asserts or prints.
        if may_branch && (self.occurs_in(graph, id) || node.is_observable) {
            Conjunct::Branching
        } else {
            Conjunct::Guard
        }
    }

    fn equation(self, graph: &Graph, left: NodeId, right: NodeId) -> Conjunct {
        let swapped = || self.assignee(graph, right).filter(|_| !self.occurs_in(graph, left)).zip(Some(left));
        let Some((register, value)) = self.assignee(graph, left).zip(Some(right)).or_else(swapped) else {
            return Conjunct::Guard;
        };

        let unprimed = register.wrapping_sub(graph.n_variables);
        if graph[value].op == Op::Read(unprimed) {
            Conjunct::Keep(register, unprimed)
        } else {
            Conjunct::Assign(register, value)
        }
    }
}
