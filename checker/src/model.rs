//! A model: a module with the formulas to check, compiled.

mod configured;
pub(crate) mod description;
mod fair_actions;
pub(crate) mod side_effects;
mod symmetry;
mod temporal;
mod unchanged;

use std::sync::Arc;

use indexmap::IndexSet;
use lang::ids::Id as _;
use lang::resolved::{Expr, ExprKind, Module};
use lang::source::{SourceMap, Span};

pub use self::fair_actions::FairAction;
use self::side_effects::SideEffects;
use crate::compile::{Alternative, Compiler, Operand, Target};
use crate::heap::{Heap, Id, Symbols};
use crate::ir::{NodeId, Op};
use crate::learned::{Source, add_operations};
use crate::liveness::Liveness;
use crate::lower::{ActionTable, Lowering};
use crate::machine::{Budget, Code, Machine, Routine};
use crate::memo::Memo;
use crate::options::{Choice, Settings};
use crate::report::EvaluationError;
use crate::value::Value;

/// A formula with the name under which it is reported.
#[derive(Clone, Debug)]
pub struct Named {
    /// The name.
    pub name: String,
    /// The formula.
    pub formula: Expr,
}

/// The transition system of a specification.
#[derive(Clone, Debug)]
pub struct Behavior {
    /// The initial predicate.
    pub init: Expr,
    /// The next-state action.
    pub next: Expr,
}

/// How a state without successors is treated.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Deadlock {
    /// It is a warning.
    #[default]
    Warn,
    /// It is a violation; the span is that of the request.
    Forbid(Span),
    /// It is fine.
    Allow,
}

/// The formulas of a model, all closed expressions of one module.
#[derive(Clone, Debug, Default)]
pub struct Task {
    /// The transition system; a module with only assumptions has none.
    pub behavior: Option<Behavior>,
    /// Constant formulas that must be true.
    pub assumptions: Vec<Named>,
    /// Predicates of every reachable state.
    pub invariants: Vec<Named>,
    /// Predicates of every initial state.
    pub initial_properties: Vec<Named>,
    /// Formulas `[A]_v` of every step.
    pub action_properties: Vec<Named>,
    /// The other conjuncts of the properties: temporal formulas that every fair behavior must satisfy.
    pub liveness: Vec<Named>,
    /// The conjuncts of the specification besides `Init` and `[][Next]_vars`. They define the fair behaviors.
    pub fairness: Vec<Expr>,
    /// A specification of the module with one of its fairness conditions, if `INIT` and `NEXT` are used instead.
    pub unused_fairness: Option<Named>,
    /// A state that violates one of these is checked, but not counted or expanded.
    pub constraints: Vec<Named>,
    /// A state reached by a step that violates one of these is checked, but not counted or expanded.
    pub action_constraints: Vec<Named>,
    /// Formulas that must be true after the search.
    pub postconditions: Vec<Named>,
    /// Predicates that some state or step must satisfy.
    pub possible: Vec<Named>,
    /// A formula that is evaluated every [`crate::Options::period`], and ends the search if it is false.
    pub periodic: Option<Named>,
    /// Constant expressions whose values are reported.
    pub constants: Vec<Named>,
    /// A set of permutations of model values.
    pub symmetry: Option<Expr>,
    /// States with the same value of this are identified.
    pub view: Option<Expr>,
    /// A guided search takes states with the same value of this to be of one kind. By default it chooses itself.
    pub cell: Option<Expr>,
    /// A record that traces show instead of the variables.
    pub alias: Option<Expr>,
    /// How deadlock is treated.
    pub deadlock: Deadlock,
    /// The theorems that [`Self::add_theorems`] has left out.
    pub skipped_theorems: Vec<(String, Span)>,
}

impl Task {
    /// Removes the invariants and all parts of the properties.
    pub fn clear_properties(&mut self) {
        self.invariants.clear();
        self.initial_properties.clear();
        self.action_properties.clear();
        self.liveness.clear();
    }

    /// The names of the properties that have a part in [`Self::liveness`], each once.
    pub fn liveness_names(&self) -> Vec<String> {
        let names: IndexSet<&String> = self.liveness.iter().map(|part| &part.name).collect();
        names.into_iter().cloned().collect()
    }
}

/// The formulas of a [`Task`] that have a value in a state or a step, as nodes or as code.
#[derive(Clone)]
pub(crate) struct Formulas<T> {
    pub(crate) assumptions: Vec<T>,
    pub(crate) invariants: Vec<T>,
    pub(crate) initial_properties: Vec<T>,
    pub(crate) action_properties: Vec<T>,
    pub(crate) constraints: Vec<T>,
    pub(crate) action_constraints: Vec<T>,
    pub(crate) postconditions: Vec<T>,
    pub(crate) possible: Vec<T>,
    pub(crate) periodic: Option<T>,
    pub(crate) constants: Vec<T>,
    pub(crate) symmetry: Option<T>,
    pub(crate) view: Option<T>,
    pub(crate) cell: Option<T>,
    pub(crate) alias: Option<T>,
}

impl<T> Formulas<T> {
    fn map<U>(self, mut map: impl FnMut(T) -> U) -> Formulas<U> {
        let mut all = |list: Vec<T>| list.into_iter().map(&mut map).collect();
        Formulas {
            assumptions: all(self.assumptions),
            invariants: all(self.invariants),
            initial_properties: all(self.initial_properties),
            action_properties: all(self.action_properties),
            constraints: all(self.constraints),
            action_constraints: all(self.action_constraints),
            postconditions: all(self.postconditions),
            possible: all(self.possible),
            constants: all(self.constants),
            periodic: self.periodic.map(&mut map),
            symmetry: self.symmetry.map(&mut map),
            view: self.view.map(&mut map),
            cell: self.cell.map(&mut map),
            alias: self.alias.map(&mut map),
        }
    }
}

/// A compiled model. It is immutable, and shared by the threads of a search.
pub struct Model {
    pub(crate) module: Module,
    pub(crate) task: Task,
    pub(crate) code: Formulas<Operand>,
    pub(crate) source: Source,
    /// The code of the initial predicate and of the next-state action.
    pub(crate) generators: Option<[Code<bool>; 2]>,
    /// The parts of the next-state action, among which a random walk chooses.
    pub(crate) alternatives: Option<Alternative>,
    /// The liveness properties, or the reason why they cannot be checked.
    pub(crate) liveness: Result<Liveness, EvaluationError>,
    pub(crate) actions: ActionTable,
    /// Whether any formula uses a register, a statistic or a file, and so may have another value in a replay.
    pub(crate) has_hidden_state: bool,
    /// The texts that `TLCGet("spec")` refers to, if the module may read that.
    sources: Option<SourceMap>,
    pub(crate) itf_types: crate::ItfTypes,
    /// The lines that the constant definitions print.
    pub(crate) printed: Vec<String>,
    /// The heap with the constants that the code mentions.
    pub(crate) heap: Heap,
    pub(crate) routines: Vec<Routine>,
    n_registers: usize,
    n_memos: usize,
}

impl std::fmt::Debug for Model {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(out, "Model({})", self.module.name)
    }
}

impl Model {
    /// Compiles a task. Whatever cannot be evaluated is an error only when the search reaches it.
    pub fn new(module: Module, task: Task, settings: &Settings) -> Self {
        let first = Self::compile(module, task, settings);
        let computed = first.heap.computed_strings();
        if computed.len() < 2 || settings.choice != Choice::First {
            return first;
        }

        // TLC orders strings by their first use. Those that constants compute are known only now.
        let string_order = first.heap.symbols.strings.iter().cloned().chain(computed).collect();
        Self::compile(first.module, first.task, &Settings { string_order, ..settings.clone() })
    }

    fn compile(module: Module, task: Task, settings: &Settings) -> Self {
        let mut lowering = Lowering::new(&module, settings, Heap::new(Arc::new(symbols(&module, settings))));
        let behavior = task
            .behavior
            .as_ref()
            .map(|it| [lowering.root(&it.init), lowering.next_state_action(&it.next, false)]);
        let exprs = |list: &[Named]| list.iter().map(|named| named.formula.clone()).collect();
        let formulas = Formulas {
            assumptions: exprs(&task.assumptions),
            invariants: exprs(&task.invariants),
            initial_properties: exprs(&task.initial_properties),
            action_properties: exprs(&task.action_properties),
            constraints: exprs(&task.constraints),
            action_constraints: exprs(&task.action_constraints),
            postconditions: exprs(&task.postconditions),
            possible: exprs(&task.possible),
            constants: exprs(&task.constants),
            periodic: task.periodic.as_ref().map(|it| it.formula.clone()),
            symmetry: task.symmetry.clone(),
            view: task.view.clone(),
            cell: task.cell.clone(),
            alias: task.alias.clone(),
        };
        let nodes: Formulas<NodeId> = formulas.map(|expr| lowering.root(&expr));
        let properties: Vec<NodeId> = task.liveness.iter().map(|it| lowering.root(&it.formula)).collect();
        let fairness = task.fairness.iter().filter(|_| !properties.is_empty());
        let fairness: Vec<NodeId> = fairness.map(|formula| lowering.root(formula)).collect();
        let Lowering { mut graph, heap, actions, has_hidden_state, .. } = lowering;
        let next = behavior.map(|it| it[1]);
        let side_effects =
            SideEffects::new(&graph, &heap, next, &nodes, &[&fairness[..], &properties].concat());
        let operations = add_operations(&mut graph);
        let routines: Vec<Routine> = graph.routines.iter().map(|_| Routine::default()).collect();
        let mut compiler = Compiler::new(&graph, settings, heap, &routines);
        let init = behavior.map(|it| compiler.generator(it[0], Target::Initial));
        let alternatives = next.map(|it| compiler.alternatives(it));
        let generators = init.zip(alternatives.as_ref()).map(|(init, next)| [init, next.code()]);
        let code = nodes.clone().map(|node| compiler.root(node));
        let liveness = compiler.liveness(&fairness, &properties);
        for node in operations.values() {
            compiler.root(*node);
        }

        let closures = compiler.take_closures();
        let printed = std::mem::take(&mut compiler.printed);
        let (heap, n_memos) = compiler.finish();
        let n_registers = graph.register_names.len();
        Self {
            module,
            task,
            code,
            source: Source {
                has_composition: graph.nodes.iter().any(|it| it.op == Op::Compose),
                graph,
                next,
                side_effects,
                formulas: nodes,
                closures,
                operations,
                choice: settings.choice,
            },
            generators,
            liveness,
            actions,
            alternatives,
            has_hidden_state,
            itf_types: settings.itf_types.clone(),
            sources: settings
                .sources
                .as_ref()
                .filter(|it| has_hidden_state && description::is_named_in(it))
                .cloned(),
            printed,
            heap,
            routines,
            n_registers,
            n_memos,
        }
    }

    /// The module.
    pub fn module(&self) -> &Module {
        &self.module
    }

    /// The formulas that are checked.
    pub fn task(&self) -> &Task {
        &self.task
    }

    /// Whether a guided search can find a violation, and only one that a breadth-first search would find too.
    pub fn suits_guidance(&self) -> bool {
        let task = &self.task;
        let effects = &self.source.side_effects;
        let has_properties = !task.invariants.is_empty()
            || !task.action_properties.is_empty()
            || matches!(task.deadlock, Deadlock::Forbid(_));
        has_properties
            && !(effects.reads_statistics || effects.reads_level)
            && effects.depends_on_threads.or(effects.needs_one_thread).is_none()
    }

    /// Whether a formula reads `TLCGet("level")`. Only a breadth-first search reaches each state at its least level,
    /// so another search may miss states.
    pub fn depends_on_level(&self) -> bool {
        let effects = &self.source.side_effects;
        effects.limits_level || effects.reads_level
    }

    /// The liveness properties, if there are any and they could be compiled.
    pub(crate) fn liveness(&self) -> Option<&Liveness> {
        self.liveness.as_ref().ok().filter(|liveness| !liveness.properties.is_empty())
    }

    /// The names of the variables, in the order of a state's values.
    pub fn variables(&self) -> impl Iterator<Item = &str> {
        self.module.variables.iter().map(|name| name.text.as_str())
    }

    /// Evaluates each of [`Task::constants`] within this many steps.
    pub fn evaluate_constants(&self, max_steps: u64) -> Vec<Result<Value, EvaluationError>> {
        let mut m = self.machine(Budget { steps: 0, bytes: 1 << 30, stop: &|| None });
        let evaluate = |code: &Operand| {
            m.budget.steps = m.n_steps.saturating_add(max_steps);
            let value = code.value(&mut m).map_err(|_| m.recover().into_constant_error(code.span))?;
            Ok(m.heap.export(value))
        };
        self.code.constants.iter().map(evaluate).collect()
    }

    /// The named constants that have a finite value of moderate size.
    pub fn constants(&self) -> Vec<(&str, Value)> {
        let values = self.task.constants.iter().zip(&self.code.constants);
        values
            .filter_map(|(named, code)| Some((named.name.as_str(), self.heap.export(code.constant()?))))
            .collect()
    }

    pub(crate) fn machine<'a>(&'a self, budget: Budget<'a>) -> Machine<'a> {
        let mut machine =
            Machine::new(self.heap.clone(), self.module.variables.len(), &self.routines, budget);
        machine.registers = vec![Id::UNSET; self.n_registers];
        machine.memos = vec![Memo::default(); self.n_memos];
        machine.effects.description = self.describe(None);
        machine
    }
}

/// The model values and strings of a module, in TLC's order.
pub(crate) fn symbols(module: &Module, settings: &Settings) -> Symbols {
    let model_values = module.model_values.iter().map(|id| module.constants[*id].name.text.clone());
    let model_values = model_values.chain(settings.model_values.iter().cloned()).collect();
    let mut symbols = Symbols {
        model_values,
        strings: settings.string_order.iter().cloned().collect(),
        environment: settings.environment.clone(),
        compares_parts: settings.compares_parts,
    };
    let bodies =
        module.defs.iter().map(|def| &def.body).chain(module.facts.iter().map(|fact| &fact.statement));
    let mut waiting: Vec<&Expr> = bodies.collect();
    let mut literals = Vec::new();
    while let Some(expr) = waiting.pop() {
        if let ExprKind::Str(text) = &expr.kind {
            literals.push((expr.span, text.as_ref()));
        } else if let ExprKind::Record(fields) | ExprKind::RecordSet(fields) = &expr.kind {
            literals.extend(fields.iter().map(|(name, _)| (name.span, name.text.as_str())));
        }
        expr.kind.for_each_child(|child| waiting.push(child));
    }
    literals.sort_by_key(|(span, _)| (span.file.index(), span.start));
    symbols.strings.extend(literals.into_iter().map(|(_, text)| text.to_owned()));
    symbols
}
