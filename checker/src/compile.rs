//! Compiles the [`Graph`] to closures: each node becomes an [`Operand`], a closure that calls those of its
//! operands. A node without inputs is *folded*, that is, evaluated now. A costly one is memoized.
//!
//! Here a node is compiled for its value. An action that generates states is compiled by [`actions`].
//!
//! Invariant: code restores every register that it binds, also when it fails.

mod actions;
mod alternatives;
mod binders;
mod candidates;
mod conjuncts;
mod enumeration;
mod increments;
mod index;
mod operand;
mod primitives;
mod sampling;
mod temporal;
mod tlc;

use std::sync::Arc;

use indexmap::IndexMap;
use lang::ids::Id as _;
use lang::source::Span;
use lang::typed::Comparison;

pub(crate) use self::alternatives::{Alternative, InstanceFormula};
pub(crate) use self::conjuncts::{Conjunct, Target};
pub(crate) use self::increments::LastTrue;
pub(crate) use self::index::Index;
use self::operand::Form;
pub(crate) use self::operand::Operand;
pub(crate) use self::tlc::{HASH_BITS, salt_of};
use crate::heap::{Heap, Id};
use crate::ir::{Graph, Node, NodeId, Op};
use crate::machine::{Budget, Code, Eval, Failure, Machine, Reg, Routine};
use crate::memo::{Memo, MemoSite, memoize};
use crate::options::Settings;
use crate::report::ErrorKind;
use crate::stack::with_stack;

/// The steps for folding one constant; a costlier one is computed when it is first needed.
const FOLDING_STEPS: u64 = 50_000;
/// The steps for folding all constants.
const ALL_FOLDING_STEPS: u64 = 4_000_000;
/// Cheaper nodes are evaluated faster than they are looked up.
const MIN_MEMO_COST: u32 = 6;
const MAX_MEMO_INPUTS: usize = 16;
/// Deeper recursion is taken for a recursion that does not end.
const MAX_CALL_DEPTH: usize = 100_000;

pub(crate) struct Compiler<'a> {
    graph: &'a Graph,
    settings: &'a Settings,
    /// Folds constants; its heap becomes the initial heap of every thread.
    machine: Machine<'a>,
    /// The code of each node without a memo table of its own, and with one.
    plain: Vec<Option<Operand>>,
    memoized: IndexMap<NodeId, Operand>,
    /// The recursive operators that are compiled as actions, or are being compiled.
    stepped: Vec<(usize, Target)>,
    /// While the next-state action is compiled: its last continuation, and the code of the parts that end in it.
    last_continuation: Option<Code<bool>>,
    tails: IndexMap<NodeId, Code<bool>>,
    /// The number of named actions that have been compiled.
    n_named: usize,
    /// The number of binders that have an [`Index`].
    n_indexes: usize,
    /// The number of those that have a [`LastTrue`].
    n_increments: usize,
    /// The lines that the folded constants have printed.
    pub(crate) printed: Vec<String>,
}

impl<'a> Compiler<'a> {
    /// Compiles the recursive operators into `routines`, which has one entry for each.
    pub(crate) fn new(graph: &'a Graph, settings: &'a Settings, heap: Heap, routines: &'a [Routine]) -> Self {
        let budget = Budget { steps: 0, bytes: 1 << 30, stop: &|| None };
        let mut machine = Machine::new(heap, graph.n_variables, routines, budget);
        machine.registers = vec![Id::UNSET; graph.register_names.len()];
        let (plain, memoized) = (vec![None; graph.nodes.len()], IndexMap::new());
        let mut compiler = Self {
            graph,
            settings,
            machine,
            plain,
            memoized,
            stepped: Vec::new(),
            last_continuation: None,
            tails: IndexMap::new(),
            n_named: 0,
            n_indexes: 0,
            n_increments: 0,
            printed: Vec::new(),
        };
        for (routine, code) in graph.routines.iter().zip(routines) {
            if let Some(body) = routine.body {
                // Without its table a recursive function may take exponential time, so the table is never
                // bypassed.
                let body = compiler.with_memo(body, None);
                code.value.get_or_init(|| body.into_code());
            }
        }
        compiler
    }

    /// The code of each node that was compiled for its value, with its memo table if it has one.
    pub(crate) fn take_closures(&mut self) -> Vec<Option<Operand>> {
        for (id, code) in self.memoized.drain(..) {
            self.plain[id.index()] = Some(code);
        }
        std::mem::take(&mut self.plain)
    }

    /// The heap with the folded constants, and the number of memo tables.
    pub(crate) fn finish(self) -> (Heap, usize) {
        (self.machine.heap, self.machine.memos.len())
    }

    /// Compiles a node, with a memo table if it is costly enough.
    pub(crate) fn root(&mut self, id: NodeId) -> Operand {
        let misses_per_hit = match self.graph[id].cost {
            0..16 => 1,
            16..100 => 2,
            _ => 6,
        };
        self.with_memo(id, Some(misses_per_hit))
    }

    /// Compiles an operand. It gets a separate memo table if that can hit where the parent's table misses.
    fn operand(&mut self, parent: &Node, position: usize) -> Operand {
        let id = parent.args[position];
        let node = &self.graph[id];
        let is_covered = node.inputs == parent.inputs && node.n_uses <= 1 && !parent.is_volatile;
        if is_covered { self.plain(id) } else { self.root(id) }
    }

    fn operands(&mut self, parent: &Node) -> Vec<Operand> {
        (0..parent.args.len()).map(|position| self.operand(parent, position)).collect()
    }

    fn array<const N: usize>(&mut self, parent: &Node) -> [Operand; N] {
        std::array::from_fn(|position| self.operand(parent, position))
    }

    fn with_memo(&mut self, id: NodeId, misses_per_hit: Option<usize>) -> Operand {
        let (plain, node) = (self.plain(id), &self.graph[id]);
        let is_worthwhile = node.cost >= MIN_MEMO_COST && node.inputs.len() <= MAX_MEMO_INPUTS;
        let is_call = matches!(node.op, Op::Call(_)) && !node.inputs.is_empty();
        if !is_worthwhile || is_call || node.is_volatile || plain.constant().is_some() {
            return plain;
        }
        if !self.memoized.contains_key(&id) {
            let memoized = self.memoized_by(&node.inputs, plain, misses_per_hit);
            self.memoized.insert(id, memoized);
        }
        self.memoized[&id].clone()
    }

    /// Gives code a new memo table. Its result must depend on these registers alone.
    fn memoized_by(&mut self, inputs: &[Reg], code: Operand, misses_per_hit: Option<usize>) -> Operand {
        let site = MemoSite { index: self.machine.memos.len(), inputs: inputs.into(), misses_per_hit };
        self.machine.memos.push(Memo::default());
        Operand { span: code.span, form: Form::Value(memoize(site, code.into_code())) }
    }

    /// Compiles a node without a memo table of its own.
    fn plain(&mut self, id: NodeId) -> Operand {
        if let Some(known) = &self.plain[id.index()] {
            return known.clone();
        }
        let node = &self.graph[id];
        let mut operand = Operand { form: with_stack(|| self.form(node)), span: node.span };
        if node.inputs.is_empty() && !node.is_volatile && !node.is_infinite {
            self.machine.budget.steps = (self.machine.n_steps + FOLDING_STEPS).min(ALL_FOLDING_STEPS);
            // An error is no error yet: the expression may never be evaluated.
            self.machine.effects.held_lines = Some(Vec::new());
            match operand.value(&mut self.machine) {
                Ok(value) => {
                    operand.form = Form::Const(value);
                    self.printed.extend(self.machine.effects.held_lines.take().unwrap_or_default());
                }
                Err(_) => drop(self.machine.recover()),
            }
        }
        self.plain[id.index()] = Some(operand.clone());
        operand
    }

    fn form(&mut self, node: &'a Node) -> Form {
        let span = node.span;
        match &node.op {
            Op::Const(value) => Form::Const(*value),
            Op::Read(register) => Form::Read(*register, self.graph.register_names[*register].clone()),
            &Op::Param(register) => Form::value(move |m| match (m.registers[register], &m.deferred) {
                (Id::UNSET, Some(failure)) => Err(m.abort(failure.clone())),
                (value, _) => Ok(value),
            }),
            Op::Fail(kind, message) => Form::failure(*kind, message.to_string(), span),
            Op::Infinite(set) => {
                let name = set.name();
                Form::failure(
                    ErrorKind::Infinite,
                    format!("`{name}` is infinite, so it cannot be enumerated"),
                    span,
                )
            }
            Op::Not => {
                let [operand] = self.array(node);
                Form::test(move |m| Ok(!operand.test(m)?))
            }
            Op::And | Op::Or => self.junction(node),
            Op::If => self.conditional(node),
            // A variable may change the kind of its value.
            Op::Equal if self.graph.is_unchanged(node) && self.settings.compares_parts => {
                let [a, b] = self.array(node);
                Form::test(move |m| Ok(a.value(m)? == b.value(m)?))
            }
            Op::Equal => {
                let [a, b] = self.array(node);
                Form::test(move |m| {
                    let (a, b) = (a.value(m)?, b.value(m)?);
                    m.equal(a, b).map_err(|_| m.locate(span))
                })
            }
            &Op::Compare(comparison) => {
                let ([a, b], gap) = (self.array(node), i128::from(comparison == Comparison::Less));
                Form::test(move |m| Ok(i128::from(a.int(m)?) + gap <= i128::from(b.int(m)?)))
            }
            &Op::In { is_strict } => {
                let [item, set] = self.array(node);
                Form::test(move |m| {
                    let (item, set) = (item.value(m)?, set.value(m)?);
                    contains(m, set, item, is_strict).map_err(|_| m.locate(span))
                })
            }
            Op::AssignFrom | Op::Action(_) => self.plain(node.args[0]).form,
            Op::Index => {
                let [function, key] = self.array(node);
                Form::value(move |m| {
                    let (function, key) = (function.value(m)?, key.value(m)?);
                    m.heap
                        .arena
                        .lookup(function, key)
                        .map(|found| found.1)
                        .ok_or_else(|| not_in_domain(m, function, key, span))
                })
            }
            Op::Except => self.except(node),
            &Op::Bind(binder, register) => {
                let whole = self.binder(node, binder, register);
                self.incremental(node, whole)
            }
            &Op::Primitive(primitive) => self.primitive(node, primitive),
            &Op::Call(routine) => {
                let call = self.call_site(node, routine);
                Form::value(move |m| {
                    let code = m.routines[routine].value.get();
                    call.run(m, code)
                })
            }
            Op::Primed => {
                let (operand, n) = (self.root(node.args[0]), self.graph.n_variables);
                Form::value(move |m| {
                    let current = m.registers[..n].to_vec();
                    m.registers.copy_within(n..2 * n, 0);
                    let value = operand.value(m);
                    m.registers[..n].copy_from_slice(&current);
                    value
                })
            }
            Op::Enabled(primed) => self.enabled(node.args[0], primed.clone()),
            Op::Temporal(_) => {
                let message = "a temporal formula cannot be evaluated in a state or a step";
                Form::failure(ErrorKind::Unsupported, message.to_owned(), span)
            }
            Op::Compose => self.composition_test(node),
        }
    }

    /// `[f EXCEPT ![a][b] = v]` is a chain of updates, `[f EXCEPT ![a] = [f[a] EXCEPT ![b] = v]]`. It is
    /// compiled as one, which evaluates `f` and `a` once.
    fn except(&mut self, mut node: &'a Node) -> Form {
        let (graph, function, mut path) = (self.graph, self.operand(node, 0), Vec::new());
        loop {
            path.push((self.operand(node, 1), node.span));
            let Some(inner) = graph.inner_update(node) else { break };
            node = inner;
        }

        let value = self.root(node.args[2]);
        Form::value(move |m| {
            let function = function.value(m)?;
            update(m, function, &path, &value)
        })
    }

    fn junction(&mut self, node: &Node) -> Form {
        let decisive = node.op == Op::Or;
        let mut operands = self.operands(node);
        operands.retain(|operand| operand.constant() != Some(Id::bool(!decisive)));
        match &operands[..] {
            [Operand { form: Form::Test(code), .. }] => Form::Test(Arc::clone(code)),
            _ => Form::test(move |m| {
                for operand in &operands {
                    if operand.test(m)? == decisive {
                        return Ok(decisive);
                    }
                }
                Ok(!decisive)
            }),
        }
    }

    fn conditional(&mut self, node: &Node) -> Form {
        let condition = self.operand(node, 0);
        match condition.constant() {
            Some(Id::TRUE) => self.operand(node, 1).form,
            Some(Id::FALSE) => self.operand(node, 2).form,
            _ => {
                let (then, otherwise) = (self.operand(node, 1), self.operand(node, 2));
                Form::value(move |m| if condition.test(m)? { then.value(m) } else { otherwise.value(m) })
            }
        }
    }

    fn call_site(&mut self, node: &Node, routine: usize) -> CallSite {
        let params = self.graph.routines[routine].params.iter().copied();
        CallSite { args: params.zip(node.args.iter().map(|arg| self.root(*arg))).collect(), span: node.span }
    }
}

/// A call of a recursive operator. Arguments are passed by value; an error in one is raised only if it is
/// read.
struct CallSite {
    args: Vec<(usize, Operand)>,
    span: Span,
}

impl CallSite {
    fn run<T>(&self, m: &mut Machine<'_>, code: Option<&Code<T>>) -> Eval<T> {
        m.tick()?;
        let Some(code) = code.filter(|_| m.depth < MAX_CALL_DEPTH) else {
            m.fail(format!("the recursion does not end within {MAX_CALL_DEPTH} calls"));
            return Err(m.locate(self.span));
        };
        let mark = m.heap.stack.len();
        for (position, (_, arg)) in self.args.iter().enumerate() {
            let value = match arg.value(m).map_err(|_| m.take_failure()) {
                Ok(value) => value,
                Err(failure @ Failure::Limit(_)) => return Err(m.abort(failure)),
                Err(failure @ Failure::Error { .. }) => {
                    m.deferred = Some(failure);
                    m.heap.stack.truncate(mark + position);
                    Id::UNSET
                }
            };
            m.heap.stack.push(value);
        }
        let swap = |m: &mut Machine<'_>| {
            for ((register, _), saved) in self.args.iter().zip(&mut m.heap.stack[mark..]) {
                std::mem::swap(&mut m.registers[*register], saved);
            }
        };
        swap(m);
        m.depth += 1;
        let result = with_stack(|| code(m));
        m.depth -= 1;
        swap(m);
        m.heap.stack.truncate(mark);
        result
    }
}

/// The function with the value at the end of a path of keys.
fn update(m: &mut Machine<'_>, function: Id, path: &[(Operand, Span)], value: &Operand) -> Eval<Id> {
    let [(key, span), rest @ ..] = path else { return value.value(m) };
    let key = key.value(m)?;
    let Some((position, old)) = m.heap.arena.lookup(function, key) else {
        // Outside its domain a function is left as it is.
        return m
            .heap
            .domain(function)
            .map(|_| function)
            .ok_or_else(|| not_in_domain(m, function, key, *span));
    };

    let new = if rest.is_empty() { value.value(m)? } else { update(m, old, rest, value)? };
    Ok(if new == old { function } else { m.heap.replace(function, position, new) })
}

#[inline]
fn contains(m: &mut Machine<'_>, set: Id, item: Id, is_strict: bool) -> Eval<bool> {
    let Some(items) = m.heap.arena.flat_set(set) else { return tree_contains(m, set, item, is_strict) };
    if m.heap.arena.position(items, item).is_some() {
        return Ok(true);
    }
    match items.last() {
        Some(&last) if is_strict && !items.iter().any(|known| m.are_comparable(*known, item)) => {
            Err(m.incomparable(item, last))
        }
        _ => Ok(false),
    }
}

#[cold]
fn tree_contains(m: &mut Machine<'_>, set: Id, item: Id, is_strict: bool) -> Eval<bool> {
    let arena = &m.heap.arena;
    let Some(pivot) = arena.pivot(set) else { return Err(m.expected("a set", set)) };
    if arena.rank(set, item).is_some() {
        return Ok(true);
    }

    let is_comparable = |known: &Id| m.are_comparable(*known, item);
    if !is_strict || is_comparable(&pivot) || arena.set(set).unwrap_or_default().iter().any(is_comparable) {
        return Ok(false);
    }
    Err(m.incomparable(item, pivot))
}

#[cold]
fn not_in_domain(m: &mut Machine<'_>, function: Id, key: Id, span: Span) -> crate::machine::Abort {
    if m.heap.domain(function).is_some() {
        m.fail(format!("{} is not in the domain of {}", m.show(key), m.show(function)));
    } else {
        m.expected("a function, a record or a sequence", function);
    }
    m.locate(span)
}
