//! Finds out how the formulas of a search use registers, statistics and files, and what that rules out.
//!
//! Assumptions, the initial predicate and the alias are evaluated by one thread, outside the search, so what they
//! do costs nothing. Within it, each thread has its own registers, as in TLC.

use std::collections::BTreeSet;

use lang::source::Span;

use super::Formulas;
use crate::heap::{Heap, Id};
use crate::ir::{Graph, NodeId, Op, Primitive};
use crate::stack::with_stack;

/// The keys of `TLCGet` whose values change with each state, and those whose values are no registers either.
const STATISTICS: [&str; 6] = ["stats", "diameter", "distinct", "generated", "queue", "traces"];
const OTHER_KEYS: [&str; 7] = ["level", "initial", "worker", "duration", "config", "spec", "revision"];
/// The keys of `TLCGet` for the registers of all threads.
const ALL_REGISTERS: [&str; 2] = ["all", "all:named"];

/// What the formulas of a search do besides computing their values. Each span is the first such place.
#[derive(Default)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub(crate) struct SideEffects {
    written: Vec<Access>,
    /// Whether anything is set, printed or written.
    pub(crate) has_any: bool,
    /// Whether a formula reads a statistic.
    pub(crate) reads_statistics: bool,
    pub(crate) uses_files: bool,
    /// Whether a formula other than a constraint reads the level, which depends on the order of the search.
    pub(crate) reads_level: bool,
    /// Whether a constraint reads it. Only a breadth-first search reaches each state at its least level.
    pub(crate) limits_level: bool,
    /// What makes the result depend on how the states are divided among threads.
    pub(crate) depends_on_threads: Option<Span>,
    /// A write in an invariant or a view. Two threads may evaluate those for the same state.
    pub(crate) needs_one_thread: Option<Span>,
    /// What the diagrams cannot evaluate in the states that reach it.
    pub(crate) needs_closures: Option<Span>,
    /// An effect in a view or a temporal formula, or a view of a register. The diagrams evaluate those in other
    /// states than the closures, or in another order.
    pub(crate) prevents_learning: Option<Span>,
}

/// A use of a register.
#[derive(Clone, Copy)]
struct Access {
    /// `None` stands for any register.
    key: Option<Id>,
    span: Span,
}

impl SideEffects {
    pub(super) fn new(
        graph: &Graph,
        heap: &Heap,
        next: Option<NodeId>,
        formulas: &Formulas<NodeId>,
        temporal: &[NodeId],
    ) -> Self {
        let uses_of = |lists: &[&[NodeId]]| {
            let mut uses = Uses::default();
            for root in lists.concat() {
                uses.visit(graph, heap, root, false);
            }
            uses
        };
        let Formulas { invariants, constraints, action_constraints, action_properties, possible, .. } =
            formulas;
        let next = next.as_slice();
        let view = formulas.view.as_slice();
        let all = uses_of(&[
            next,
            invariants,
            constraints,
            action_constraints,
            action_properties,
            possible,
            view,
            temporal,
        ]);
        let of_new_states = uses_of(&[invariants, view]);
        let afterwards = uses_of(&[&formulas.postconditions, formulas.periodic.as_slice()]);

        let first_changing =
            |reads: &[Access]| reads.iter().find(|it| may_be_among(it.key, &all.written)).map(|it| it.span);
        let deciding = first_changing(&all.read).or(all.of_all_threads.filter(|_| !all.written.is_empty()));
        Self {
            has_any: all.effect.is_some(),
            reads_statistics: all.reads_statistics,
            uses_files: all.file.is_some(),
            reads_level: uses_of(&[next, invariants, action_properties]).reads_level,
            limits_level: uses_of(&[constraints, action_constraints]).reads_level,
            depends_on_threads: deciding.or(all.file).or(first_changing(&afterwards.read)),
            needs_one_thread: of_new_states.written.first().map(|it| it.span).or(of_new_states.file),
            needs_closures: all.file.or(first_changing(&all.read_outside_statements)),
            prevents_learning: uses_of(&[view, temporal]).effect.or(first_changing(&uses_of(&[view]).read)),
            written: all.written,
        }
    }

    pub(crate) fn writes_registers(&self) -> bool {
        !self.written.is_empty()
    }

    /// Whether the search may change the value of `TLCGet` for a key from one state to the next.
    pub(crate) fn may_change(&self, graph: &Graph, heap: &Heap, key: NodeId) -> bool {
        match Key::of(graph, heap, key) {
            Key::Register(key) => may_be_among(key, &self.written),
            Key::AllRegisters => self.writes_registers(),
            Key::Statistic | Key::Other => false,
        }
    }
}

fn may_be_among(key: Option<Id>, accesses: &[Access]) -> bool {
    accesses.iter().any(|it| key.zip(it.key).is_none_or(|(a, b)| a == b))
}

/// What the first argument of `TLCGet` or `TLCSet` refers to.
enum Key {
    Register(Option<Id>),
    AllRegisters,
    Statistic,
    Other,
}

impl Key {
    fn of(graph: &Graph, heap: &Heap, key: NodeId) -> Self {
        let Op::Const(key) = graph[key].op else { return Self::Register(None) };
        match heap.text(key).as_deref() {
            Some(name) if STATISTICS.contains(&name) => Self::Statistic,
            Some(name) if ALL_REGISTERS.contains(&name) => Self::AllRegisters,
            Some(name) if OTHER_KEYS.contains(&name) || ["exit", "pause"].contains(&name) => Self::Other,
            _ => Self::Register(Some(key)),
        }
    }
}

/// The effects and the reads in some formulas.
#[derive(Default)]
struct Uses {
    visited: BTreeSet<(NodeId, bool)>,
    written: Vec<Access>,
    /// The reads that may decide more than the next value of a register, and those that may decide a formula.
    read: Vec<Access>,
    read_outside_statements: Vec<Access>,
    of_all_threads: Option<Span>,
    reads_statistics: bool,
    reads_level: bool,
    file: Option<Span>,
    effect: Option<Span>,
    /// Whether something is printed, or the search is ended.
    has_output: bool,
}

impl Uses {
    fn visit(&mut self, graph: &Graph, heap: &Heap, id: NodeId, is_in_statement: bool) {
        let node = &graph[id];
        if !node.is_volatile || !self.visited.insert((id, is_in_statement)) {
            return;
        }
        if !is_in_statement && graph.is_statement(id) {
            return self.visit_statement(graph, heap, id);
        }

        if let Op::Primitive(primitive) = node.op {
            self.add(graph, heap, id, primitive);
        }
        let body = if let Op::Call(routine) = node.op { graph.routines[routine].body } else { None };
        for part in node.args.iter().chain(&body) {
            with_stack(|| self.visit(graph, heap, *part, is_in_statement));
        }
    }

    fn visit_statement(&mut self, graph: &Graph, heap: &Heap, id: NodeId) {
        let mut inner = Self::default();
        inner.visit(graph, heap, id, true);

        self.written.extend(inner.written);
        // What is printed or asserted is a result too.
        if inner.has_output || graph[id].is_observable {
            self.read.extend(inner.read);
        }
        self.of_all_threads = self.of_all_threads.or(inner.of_all_threads);
        self.reads_statistics |= inner.reads_statistics;
        self.file = self.file.or(inner.file);
        self.effect = self.effect.or(inner.effect);
    }

    fn add(&mut self, graph: &Graph, heap: &Heap, id: NodeId, primitive: Primitive) {
        let span = graph[id].span;
        let key = || Key::of(graph, heap, graph[id].args[0]);
        self.reads_level |= matches!(primitive, Primitive::Level { .. });
        if primitive == Primitive::GetRegister {
            match key() {
                Key::Register(key) => {
                    self.read.push(Access { key, span });
                    self.read_outside_statements.push(Access { key, span });
                    self.reads_statistics |= key.is_none();
                }
                Key::AllRegisters => self.of_all_threads = self.of_all_threads.or(Some(span)),
                Key::Statistic => self.reads_statistics = true,
                Key::Other => {}
            }
            return;
        }

        if primitive == Primitive::SetRegister {
            match key() {
                Key::Register(key) => self.written.push(Access { key, span }),
                Key::AllRegisters | Key::Statistic | Key::Other => self.has_output = true,
            }
        } else if matches!(primitive, Primitive::Print { .. }) {
            self.has_output = true;
        } else if matches!(primitive, Primitive::Native(native) if native.is_volatile()) {
            self.file = self.file.or(Some(span));
        } else {
            return;
        }
        self.effect = self.effect.or(Some(span));
    }
}
