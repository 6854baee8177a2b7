//! Reduced ordered binary decision diagrams. An operation returns `None` once too much work is done.

use indexmap::{IndexMap, IndexSet};
use rustc_hash::FxBuildHasher;

/// The position of a node, or one of the two constants.
pub(super) type Diagram = usize;
pub(super) const FALSE: Diagram = usize::MAX - 1;
pub(super) const TRUE: Diagram = usize::MAX;

const MAX_RESULTS: usize = 2_000_000;

#[derive(Default)]
pub(super) struct Diagrams {
    /// A variable, and the diagrams for its two values.
    nodes: IndexSet<(usize, [Diagram; 2]), FxBuildHasher>,
    results: IndexMap<(Operation, [Diagram; 3]), Diagram, FxBuildHasher>,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum Operation {
    Ite,
    Shift,
    Preimage,
}

impl Diagrams {
    pub(super) fn node(&mut self, variable: usize, low: Diagram, high: Diagram) -> Option<Diagram> {
        let node = if low == high { low } else { self.nodes.insert_full((variable, [low, high])).0 };
        (self.results.len() < MAX_RESULTS).then_some(node)
    }

    pub(super) fn ite(&mut self, condition: Diagram, yes: Diagram, no: Diagram) -> Option<Diagram> {
        self.apply(Operation::Ite, [condition, yes, no])
    }

    pub(super) fn and(&mut self, left: Diagram, right: Diagram) -> Option<Diagram> {
        self.ite(left, right, FALSE)
    }

    /// Replaces each variable by its successor.
    pub(super) fn shifted(&mut self, diagram: Diagram) -> Option<Diagram> {
        self.apply(Operation::Shift, [diagram, TRUE, FALSE])
    }

    /// The states with a step to one of `states`. A step has the odd variables for its second state.
    pub(super) fn predecessors(&mut self, step: Diagram, states: Diagram) -> Option<Diagram> {
        let next = self.shifted(states)?;
        self.apply(Operation::Preimage, [step, next, FALSE])
    }

    /// Each operation computes `IF a THEN b ELSE c`, and differs in how it joins the two cases of a variable.
    fn apply(&mut self, operation: Operation, operands: [Diagram; 3]) -> Option<Diagram> {
        let known = match operands {
            [TRUE, yes, _] if operation == Operation::Ite || yes >= FALSE => Some(yes),
            [condition, yes, no] if condition == FALSE || yes == no => Some(no),
            _ => self.results.get(&(operation, operands)).copied(),
        };
        known.or_else(|| {
            let variable = operands.iter().filter_map(|it| Some(self.nodes.get_index(*it)?.0)).min()?;
            let cases = operands
                .map(|it| self.nodes.get_index(it).filter(|it| it.0 == variable).map_or([it; 2], |it| it.1));
            let [low, high] = [
                self.apply(operation, cases.map(|it| it[0]))?,
                self.apply(operation, cases.map(|it| it[1]))?,
            ];

            let result = match operation {
                Operation::Preimage if variable % 2 == 1 => self.ite(low, TRUE, high)?,
                _ => self.node(variable + usize::from(operation == Operation::Shift), low, high)?,
            };
            self.results.insert((operation, operands), result);
            Some(result)
        })
    }
}
