//! Finds the variables that an action both assigns and leaves `UNCHANGED`, which usually disables it.
//!
//! The analysis is static, so its result does not depend on which steps the closures evaluate.

use std::collections::BTreeMap;

use lang::diag::{Code, Diagnostic};
use lang::source::Span;

use super::Model;
use crate::compile::{Conjunct, Target};
use crate::ir::{Binder, Graph, NodeId, Op};
use crate::machine::Reg;
use crate::stack::with_stack;

/// What a formula does with a variable.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Update {
    Assigned(Reg),
    Kept(Reg),
}

#[derive(Clone, Copy)]
struct Occurrence {
    span: Span,
    is_in_every_branch: bool,
}

type Updates = BTreeMap<Update, Occurrence>;

struct Analysis<'g> {
    graph: &'g Graph,
    known: BTreeMap<NodeId, Updates>,
    /// For each `UNCHANGED` and variable, an assignment.
    conflicts: BTreeMap<(Span, Reg), Span>,
}

impl Model {
    /// A warning for each variable that a conjunction both assigns and leaves unchanged.
    pub fn unchanged_warnings(&self) -> Vec<Diagnostic> {
        let (graph, Some(next)) = (&self.source.graph, self.source.next) else { return Vec::new() };
        let mut analysis = Analysis { graph, known: BTreeMap::new(), conflicts: BTreeMap::new() };
        analysis.updates(next);

        let warning = |((kept, register), assigned): ((Span, Reg), Span)| {
            let name = &graph.register_names[register - graph.n_variables];
            let message = format!("the variable `{name}` is assigned, and also UNCHANGED");
            Diagnostic::error(
                Code("assigned-and-unchanged"),
                message,
                kept,
                "this disables each step that would change it",
            )
            .because(assigned, "assigned here")
            .help("remove one of the two")
            .warning()
        };
        analysis.conflicts.into_iter().map(warning).collect()
    }
}

impl Analysis<'_> {
    fn updates(&mut self, id: NodeId) -> Updates {
        if let Some(known) = self.known.get(&id) {
            return known.clone();
        }

        let node = &self.graph[id];
        let only =
            |update| Updates::from([(update, Occurrence { span: node.span, is_in_every_branch: true })]);
        let updates = with_stack(|| match (Target::Next.classify(self.graph, id), &node.op) {
            (Conjunct::Assign(register, _), _) => only(Update::Assigned(register)),
            (Conjunct::Keep(register, _), _) if self.graph.is_unchanged(node) => only(Update::Kept(register)),
            (Conjunct::Branching, Op::And) => self.conjunction(&node.args),
            (Conjunct::Branching, Op::Or) => self.alternatives(&node.args),
            (Conjunct::Branching, Op::If | Op::Bind(Binder::Exists | Binder::Let, _)) => {
                self.alternatives(&node.args[1..])
            }
            (Conjunct::Branching, Op::Action(_)) => self.updates(node.args[0]),
            _ => Updates::new(),
        });
        self.known.insert(id, updates.clone());
        updates
    }

    /// Two updates that are both conditional may exclude each other, so they are no conflict.
    fn conjunction(&mut self, conjuncts: &[NodeId]) -> Updates {
        let mut all = Updates::new();
        for conjunct in conjuncts {
            let new = self.updates(*conjunct);
            for (update, found) in &new {
                let (register, pair) = match *update {
                    Update::Assigned(it) => (it, Some(found).zip(all.get(&Update::Kept(it)))),
                    Update::Kept(it) => (it, all.get(&Update::Assigned(it)).zip(Some(found))),
                };
                if let Some((assigned, kept)) =
                    pair.filter(|(a, b)| a.is_in_every_branch || b.is_in_every_branch)
                {
                    self.conflicts.insert((kept.span, register), assigned.span);
                }
            }

            for (update, found) in new {
                all.entry(update).or_insert(found).is_in_every_branch |= found.is_in_every_branch;
            }
        }
        all
    }

    fn alternatives(&mut self, branches: &[NodeId]) -> Updates {
        let branches: Vec<Updates> = branches.iter().map(|it| self.updates(*it)).collect();
        let mut all: Updates = branches.iter().flat_map(Updates::clone).collect();
        for (update, found) in &mut all {
            found.is_in_every_branch =
                branches.iter().all(|it| it.get(update).is_some_and(|it| it.is_in_every_branch));
        }
        all
    }
}
