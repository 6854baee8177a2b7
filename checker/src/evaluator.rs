//! Evaluates single terms of a specification, for callers that solve its actions by rules of their own.
//!
//! A [`Program`] shows the lowered initial predicate and next-state action as [`Term`]s, each with its
//! compiled code. An [`Evaluator`] holds the registers that the terms read: with `n` variables, `0..n` are
//! the current state, `n..2n` the next one, and the others are bound variables.

mod shapes;

use std::sync::Arc;

use indexmap::{IndexMap, IndexSet};
use lang::ids::Id as _;
use lang::resolved::Module;
use lang::source::Span;

use self::shapes::Shapes;
pub use self::shapes::{Shape, ValueKind};
use crate::compile::{Compiler, Operand, Target};
use crate::heap::{Heap, Id};
use crate::ir::{Binder, Graph, NodeId, Op, Primitive};
use crate::lower::Lowering;
use crate::machine::{Budget, Code, Eval, Machine, Routine};
use crate::memo::Memo;
use crate::model::{Behavior, Task, symbols};
use crate::options::{Limit, Settings};
use crate::report::EvaluationError;
use crate::stack::with_large_stack;
use crate::stepper::Handle;
use crate::value::Value;

/// An expression with all non-recursive definitions inlined.
#[derive(Clone, Debug)]
pub struct Term {
    /// Its outermost operator.
    pub operator: Operator,
    /// The positions of its operands in [`Program::terms`].
    pub operands: Vec<usize>,
    /// Its location.
    pub span: Span,
    /// The registers that it reads, ascending.
    pub inputs: Vec<usize>,
    /// Whether it is a set that cannot be built.
    pub is_infinite: bool,
}

/// The operators that give an action its structure.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Operator {
    /// The value of a register.
    Register(usize),
    /// A conjunction.
    And,
    /// A disjunction.
    Or,
    /// A negation.
    Not,
    /// `IF`, with a condition and two arms.
    If,
    /// `=`.
    Equal,
    /// `<`, `=<`, `\in` or `\subseteq`.
    Relation,
    /// `x \in S` for a variable `x`. The operands are the test, `x` and `S`.
    AssignFrom,
    /// `\E`, with a domain and a body.
    Exists {
        /// The bound variable.
        register: usize,
        /// The term that tests whether the register's value is in the domain, without enumerating that.
        membership: usize,
    },
    /// `\A` over this register, with a domain and a body.
    Forall(usize),
    /// An application of a definition that is an action. The operands are its body, then its arguments.
    Action {
        /// The name of the definition.
        name: String,
        /// The names of its parameters.
        params: Vec<String>,
    },
    /// `a..b`.
    Range,
    /// `SUBSET S`.
    Powerset,
    /// Any other.
    Other,
}

/// Why a term has no value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Stuck {
    /// It is undefined, or cannot be evaluated.
    Error(EvaluationError),
    /// The evaluator's budget is spent.
    Limit(Limit),
}

/// The compiled terms of a specification.
pub struct Program {
    /// The terms; operands come before the terms that have them.
    pub terms: Vec<Term>,
    /// The initial predicate.
    pub init: usize,
    /// The next-state action.
    pub next: usize,
    /// The assumptions, with their names.
    pub assumptions: Vec<(String, usize)>,
    /// The invariants, with their names.
    pub invariants: Vec<(String, usize)>,
    /// The properties of initial states, with their names.
    pub initial_properties: Vec<(String, usize)>,
    /// The properties of steps, with their names.
    pub action_properties: Vec<(String, usize)>,
    /// The name of each register.
    pub register_names: Vec<Arc<str>>,
    /// The number of variables.
    pub n_variables: usize,
    /// Whether the module builds a variant of Apalache's module `Variants`.
    pub has_variants: bool,
    code: Vec<Operand>,
    /// The code for [`Evaluator::solve`], by term and by whether it is part of the initial predicate.
    generators: IndexMap<(usize, bool), Code<bool>>,
    /// The code for [`Evaluator::candidates`], by term.
    candidates: IndexMap<usize, Operand>,
    shapes: Shapes,
    heap: Heap,
    routines: Vec<Routine>,
    n_memos: usize,
}

impl Program {
    /// Compiles a specification of a module, with the assumptions and the safety properties of a task.
    pub fn new(module: &Module, behavior: &Behavior, task: &Task, settings: &Settings) -> Self {
        let heap = Heap::with_trees(Arc::new(symbols(module, settings)));
        let mut lowering = Lowering::new(module, settings, heap);
        let (init, next) = (lowering.root(&behavior.init), lowering.next_state_action(&behavior.next, true));
        let shapes = Shapes::infer(&lowering.graph, &lowering.heap);
        let memberships: Vec<Option<NodeId>> =
            (0..lowering.graph.nodes.len()).map(|id| lowering.witness_test(NodeId::from_index(id))).collect();
        let lists = [&task.assumptions, &task.invariants, &task.initial_properties, &task.action_properties];
        let [assumptions, invariants, initial_properties, action_properties] = lists.map(|formulas| {
            formulas.iter().map(|named| (named.name.clone(), lowering.root(&named.formula).index())).collect()
        });
        let Lowering { graph, heap, actions, .. } = lowering;
        let operator = |id: NodeId| match (&graph[id].op, memberships.get(id.index()).copied().flatten()) {
            (&Op::Read(register), _) => Operator::Register(register),
            (Op::And, _) => Operator::And,
            (Op::Or, _) => Operator::Or,
            (Op::Not, _) => Operator::Not,
            (Op::If, _) => Operator::If,
            (Op::Equal, _) => Operator::Equal,
            (Op::Compare(_) | Op::In { .. } | Op::Primitive(Primitive::SubsetEq), _) => Operator::Relation,
            (Op::AssignFrom, _) => Operator::AssignFrom,
            (&Op::Bind(Binder::Exists, register), Some(test)) => {
                Operator::Exists { register, membership: test.index() }
            }
            (&Op::Bind(Binder::Forall, register), _) => Operator::Forall(register),
            (&Op::Action(action), _) => {
                let ((name, _), info) = actions.get_index(action as usize).expect("the action is declared");
                Operator::Action { name: name.clone(), params: info.params.clone() }
            }
            (Op::Primitive(Primitive::Range), _) => Operator::Range,
            (Op::Primitive(Primitive::Powerset), _) => Operator::Powerset,
            _ => Operator::Other,
        };
        let term = |id: NodeId| {
            let node = &graph[id];
            Term {
                operator: operator(id),
                operands: node.args.iter().map(|arg| arg.index()).collect(),
                span: node.span,
                inputs: node.inputs.clone(),
                is_infinite: node.is_infinite,
            }
        };
        let ids = || (0..graph.nodes.len()).map(NodeId::from_index);
        let routines: Vec<Routine> = graph.routines.iter().map(|_| Routine::default()).collect();
        let mut compiler = Compiler::new(&graph, settings, heap, &routines);
        let code = ids().map(|id| compiler.root(id)).collect();
        let mut generators = IndexMap::new();
        for (root, target) in [(init, Target::Initial), (next, Target::Next)] {
            for id in opaque_actions(&graph, root, target) {
                generators.insert((id.index(), target == Target::Initial), compiler.generator(id, target));
            }
        }
        let choices = ids().filter(|id| matches!(operator(*id), Operator::Exists { .. }));
        let candidates =
            choices.filter_map(|id| Some((id.index(), compiler.indexed_domain(&graph[id])?))).collect();
        let (heap, n_memos) = compiler.finish();
        Self {
            terms: ids().map(term).collect(),
            init: init.index(),
            next: next.index(),
            assumptions,
            invariants,
            initial_properties,
            action_properties,
            register_names: graph.register_names.clone(),
            n_variables: graph.n_variables,
            has_variants: crate::itf_types::has_variants(module),
            code,
            generators,
            candidates,
            shapes,
            heap,
            routines,
            n_memos,
        }
    }

    /// The values that a term of the initial predicate or the next-state action may have.
    pub fn shape_of_term(&self, term: usize) -> Shape<'_> {
        self.shapes.of_term(term)
    }

    /// The values that a variable or a bound variable may have.
    pub fn shape_of_register(&self, register: usize) -> Shape<'_> {
        self.shapes.of_register(register)
    }

    /// Whether a model value has this name.
    pub fn has_model_value(&self, name: &str) -> bool {
        self.heap.symbols.model_values.contains(name)
    }

    /// Whether a part of the initial predicate, or else of the next-state action, assigns variables in a way
    /// that only [`Evaluator::solve`] can follow: under `\A`, `\cdot` or a recursive operator.
    pub fn is_opaque(&self, term: usize, is_initial: bool) -> bool {
        self.generators.contains_key(&(term, is_initial))
    }
}

impl std::fmt::Debug for Program {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(out, "Program({} terms)", self.terms.len())
    }
}

/// The parts of a formula for which [`Program::is_opaque`] holds.
#[expect(clippy::wildcard_enum_match_arm, reason = "every other formula is an assignment or a guard")]
fn opaque_actions(graph: &Graph, root: NodeId, target: Target) -> Vec<NodeId> {
    let first = if target == Target::Initial { 0 } else { graph.n_variables };
    let (mut seen, mut waiting, mut found) = (IndexSet::new(), vec![root], Vec::new());
    while let Some(id) = waiting.pop() {
        let node = &graph[id];
        if !seen.insert(id) || !node.inputs.iter().any(|it| (first..first + graph.n_variables).contains(it)) {
            continue;
        }
        match node.op {
            Op::And | Op::Or => waiting.extend(&node.args),
            Op::If | Op::Bind(Binder::Exists, _) => waiting.extend(&node.args[1..]),
            Op::Action(_) => waiting.push(node.args[0]),
            Op::Bind(Binder::Forall | Binder::Let, _) | Op::Call(_) | Op::Compose => found.push(id),
            _ => {}
        }
    }
    found
}

/// The registers and values on which the terms of a [`Program`] are evaluated.
pub struct Evaluator<'a> {
    program: &'a Program,
    machine: Machine<'a>,
}

impl<'a> Evaluator<'a> {
    /// An evaluator with empty registers and this many bytes of memory. It polls `stop` now and then.
    pub fn new(program: &'a Program, bytes: usize, stop: &'a (dyn Fn() -> Option<Limit> + Sync)) -> Self {
        let budget = Budget { steps: 0, bytes, stop };
        let mut machine = Machine::new(program.heap.clone(), program.n_variables, &program.routines, budget);
        machine.registers = vec![Id::UNSET; program.register_names.len()];
        machine.memos = vec![Memo::default(); program.n_memos];
        Self { program, machine }
    }

    /// Allows this many evaluation steps from now on, and discards the output of `Print`.
    pub fn allow_steps(&mut self, n_steps: u64) {
        self.machine.budget.steps = self.machine.n_steps.saturating_add(n_steps);
    }

    /// Counts one evaluation step of the caller, at a term.
    pub fn tick(&mut self, term: usize) -> Result<(), Stuck> {
        self.machine.tick().map_err(|_| self.stuck(term))
    }

    /// The value in a register.
    pub fn register(&self, register: usize) -> Option<Handle> {
        handle(self.machine.registers[register])
    }

    /// Replaces the value in a register, and returns the old one.
    pub fn replace_register(&mut self, register: usize, value: Option<Handle>) -> Option<Handle> {
        handle(std::mem::replace(&mut self.machine.registers[register], value.map_or(Id::UNSET, |it| it.0)))
    }

    /// The value of a term.
    pub fn value(&mut self, term: usize) -> Result<Handle, Stuck> {
        let code = &self.program.code[term];
        self.run(term, |m| code.value(m)).map(Handle)
    }

    /// For a term `\E x \in S : P`, a subset of `S` outside which `P` is false. It is found without scanning
    /// a large `S`, where `P` has equations such as `x.slot = s`.
    pub fn candidates(&mut self, term: usize) -> Result<Handle, Stuck> {
        let domain = self.program.terms[term].operands[0];
        let code = self.program.candidates.get(&term).unwrap_or(&self.program.code[domain]);
        self.run(domain, |m| code.value(m)).map(Handle)
    }

    /// The truth value of a term.
    pub fn test(&mut self, term: usize) -> Result<bool, Stuck> {
        let code = &self.program.code[term];
        self.run(term, |m| code.test(m))
    }

    /// The ways to satisfy a term for which [`Program::is_opaque`] holds, by TLC's rules. Each has the values
    /// of the variables, or of the primed variables, including those that were assigned before.
    pub fn solve(&mut self, term: usize, is_initial: bool) -> Result<Vec<Vec<Option<Handle>>>, Stuck> {
        let (code, n) = (&self.program.generators[&(term, is_initial)], self.program.n_variables);
        self.run(term, |m| code(m))?;
        let produced = std::mem::take(&mut self.machine.produced);
        Ok(produced.chunks_exact(n + 1).map(|row| row[..n].iter().copied().map(handle).collect()).collect())
    }

    /// Interns a value.
    pub fn import(&mut self, value: &Value) -> Handle {
        Handle(self.machine.heap.import(value))
    }

    /// The value of a handle.
    pub fn export(&self, value: Handle) -> Value {
        self.machine.heap.export(value.0)
    }

    /// The number, if the value is one.
    pub fn int(&self, value: Handle) -> Option<i64> {
        self.machine.heap.arena.int(value.0)
    }

    /// The elements, if the value is a set.
    pub fn elements(&self, set: Handle) -> Option<Vec<Handle>> {
        Some(self.machine.heap.arena.set(set.0)?.iter().copied().map(Handle).collect())
    }

    /// `item \in set`, if that is a set.
    pub fn contains(&self, set: Handle, item: Handle) -> Option<bool> {
        let arena = &self.machine.heap.arena;
        arena.is_set(set.0).then(|| arena.rank(set.0, item.0).is_some())
    }

    /// `function[key]`, if that is defined.
    pub fn apply(&self, function: Handle, key: Handle) -> Option<Handle> {
        self.machine.heap.arena.lookup(function.0, key.0).map(|found| Handle(found.1))
    }

    /// The item of a sequence that has this many items after it.
    pub fn item_from_end(&self, sequence: Handle, n_after: usize) -> Option<Handle> {
        let arena = &self.machine.heap.arena;
        arena.item_at(sequence.0, arena.size(sequence.0).checked_sub(n_after + 1)?).map(Handle)
    }

    /// The memory of its values, including garbage.
    pub fn n_bytes(&self) -> usize {
        self.machine.heap.n_used_bytes()
    }

    /// Drops the values that the roots do not contain, and updates the roots. All other handles become
    /// invalid, and the registers are emptied.
    pub fn collect_garbage(&mut self, roots: &mut [Handle]) {
        let mut ids: Vec<Id> = roots.iter().map(|root| root.0).collect();
        let Machine { heap, memos, indexes, last_true, registers, effects, .. } = &mut self.machine;
        last_true.clear();
        indexes.clear();
        registers.fill(Id::UNSET);
        let mut live: Vec<&mut [Id]> = vec![&mut ids];
        live.extend(effects.registers.roots());
        live.extend(memos.iter_mut().filter_map(Memo::clear_unless_constant).map(std::slice::from_mut));
        heap.collect_garbage(&self.program.heap, &mut live);
        roots.iter_mut().zip(ids).for_each(|(root, id)| *root = Handle(id));
    }

    fn run<T>(&mut self, term: usize, code: impl FnOnce(&mut Machine<'a>) -> Eval<T>) -> Result<T, Stuck> {
        with_large_stack(|| code(&mut self.machine)).map_err(|_| self.stuck(term))
    }

    fn stuck(&mut self, term: usize) -> Stuck {
        self.machine.produced.clear();
        self.machine
            .recover()
            .into_error(self.program.terms[term].span)
            .map_or_else(Stuck::Limit, Stuck::Error)
    }
}

impl std::fmt::Debug for Evaluator<'_> {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(out, "Evaluator({:?})", self.program)
    }
}

fn handle(id: Id) -> Option<Handle> {
    (id != Id::UNSET).then_some(Handle(id))
}
