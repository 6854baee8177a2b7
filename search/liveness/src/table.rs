//! Evaluates terms on the graph. Values are encoded as numbers, so that the search compares no structures.
//!
//! The graph has the sampled states of several finite instances (*worlds*). A *scope* is a list of variables
//! that range over constant sets, and a *slot* is a node with an assignment to them (see `graph.rs`).

use std::cell::{Cell, OnceCell, RefCell};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use eval::evaluate::{Bounds, Evaluator, Moment};
use eval::hash::FastHash;
use eval::value::Value;
use indexmap::{IndexMap, IndexSet};
use lang::ids::Id;
use lang::typed::alpha::{Key, key_with};
use lang::typed::{Expr, LocalId, Module, Time};
use vcgen::enabled::expand_enabled;
use vcgen::expr;
use vcgen::program::Program;

use crate::graph::{Edge, Graph, Scope};

/// A truth value as 0 or 1, an integer as itself, and any other value as its position in the table.
pub(crate) type Code = i32;

/// The code of a term that cannot be evaluated.
pub(crate) const UNDEFINED: Code = Code::MIN;

/// The number of times that the evaluator may be called; after that, everything is undefined.
const MAX_EVALUATIONS: usize = 1_000_000;
/// The number of those calls between two polls for cancellation.
const POLL_INTERVAL: usize = 256;

/// How often the evaluator may poll for cancellation while it works on a candidate, and on a formula that the
/// proof cannot do without. It polls only in long evaluations, at a fixed interval of steps.
pub(crate) const CANDIDATE_POLLS: u32 = 8;
pub(crate) const ESSENTIAL_POLLS: u32 = 200;

/// The results of a term.
#[derive(Default)]
struct Results {
    /// The codes, by the world and the values that the term depends on.
    codes: RefCell<IndexMap<Vec<Code>, Code, FastHash>>,
    n_polls: Cell<u32>,
}

/// The codes and the results that the tables of one search share, so that a new sample costs little.
#[derive(Default)]
pub(crate) struct Store {
    values: RefCell<IndexSet<Value, FastHash>>,
    /// The results of each term, by the term with its free variables numbered.
    results: RefCell<BTreeMap<Key, Rc<Results>>>,
    /// The codes of the members of each set, ascending.
    members: RefCell<BTreeMap<Code, Option<Rc<[Code]>>>>,
    /// The polls that are left for the current evaluation.
    n_polls_left: Cell<u32>,
}

impl Store {
    /// Counts a poll of the evaluator. Returns whether it should give up the current term.
    pub(crate) fn poll(&self) -> bool {
        self.n_polls_left.replace(self.n_polls_left.get().saturating_sub(1)) <= 1
    }
}

pub(crate) struct Table<'a> {
    pub(crate) program: &'a Program,
    pub(crate) module: &'a Module,
    pub(crate) graph: &'a Graph<'a>,
    pub(crate) is_over: &'a dyn Fn() -> bool,
    evaluators: Vec<Evaluator<'a>>,
    store: &'a Store,
    /// The code of each variable, in each state of each world.
    variables: Vec<Vec<Vec<Code>>>,
    n_evaluations: Cell<usize>,
}

/// A term with its results so far, by the values that it depends on.
pub(crate) struct Memo {
    term: Expr,
    /// The term without `ENABLED`, in case the evaluator cannot decide that.
    expanded: Expr,
    locals: BTreeSet<LocalId>,
    /// The variables that it reads in the current and in the next state.
    reads: [Vec<usize>; 2],
    results: OnceCell<Rc<Results>>,
    max_polls: u32,
}

impl Memo {
    /// Prepares a term. This may create bound variables, so it precedes the table.
    pub(crate) fn new(program: &Program, term: &Expr, max_polls: u32) -> Self {
        let expanded = expand_enabled(program, term);
        let mut reads = [Time::Now, Time::Next].map(|time| {
            let mut variables = BTreeSet::new();
            expr::reads(program, &expanded, time, &mut variables);
            variables.into_iter().map(Id::index).collect::<Vec<_>>()
        });
        // `UNCHANGED` reads the next state without a prime.
        if expr::mentions_next(program, &expanded) {
            reads[1] = (0..program.module.variables.len()).collect();
        }
        Self {
            term: term.clone(),
            expanded,
            locals: expr::free_locals(term),
            reads,
            results: OnceCell::new(),
            max_polls,
        }
    }

    pub(crate) fn term(&self) -> &Expr {
        &self.term
    }

    /// Whether it has been too costly to evaluate, so that all further results are undefined.
    pub(crate) fn is_abandoned(&self) -> bool {
        self.results.get().is_some_and(|results| results.n_polls.get() >= self.max_polls)
    }

    /// Whether its value depends on the state.
    pub(crate) fn reads_state(&self) -> bool {
        !self.reads[0].is_empty()
    }

    /// Whether it mentions a Skolem constant or a variable of its scope.
    pub(crate) fn has_names(&self) -> bool {
        !self.locals.is_empty()
    }
}

impl<'a> Table<'a> {
    /// Creates the table. `gives_up` is the evaluator's cancellation check, which must call [`Store::poll`].
    pub(crate) fn new(
        program: &'a Program,
        module: &'a Module,
        graph: &'a Graph<'a>,
        store: &'a Store,
        is_over: &'a dyn Fn() -> bool,
        gives_up: &'a dyn Fn() -> bool,
    ) -> Self {
        let worlds = graph.worlds.iter();
        let evaluators =
            worlds.clone().map(|it| Evaluator::new(module, &it.instance, Bounds::Bounded).until(gives_up));
        let (variables, n_evaluations) = Default::default();
        let mut table = Self {
            program,
            module,
            graph,
            is_over,
            evaluators: evaluators.collect(),
            store,
            variables,
            n_evaluations,
        };
        let encode_all = |state: &eval::value::State| state.iter().map(|value| table.encode(value)).collect();
        table.variables = worlds.map(|world| world.states.iter().map(encode_all).collect()).collect();
        table
    }

    pub(crate) fn encode(&self, value: &Value) -> Code {
        if let Value::Bool(truth) = value {
            return Code::from(*truth);
        }
        if let Value::Int(number) = value {
            return Code::try_from(*number).unwrap_or(UNDEFINED);
        }
        let mut values = self.store.values.borrow_mut();
        let position = values.get_index_of(value).unwrap_or_else(|| values.insert_full(value.clone()).0);
        Code::try_from(position).unwrap_or(UNDEFINED)
    }

    /// The value of a code that is no truth value and no integer.
    pub(crate) fn decode(&self, code: Code) -> Option<Value> {
        self.store.values.borrow().get_index(usize::try_from(code).ok()?).cloned()
    }

    /// The codes of the members of a finite set, ascending.
    pub(crate) fn members(&self, set: Code) -> Option<Rc<[Code]>> {
        let encode_members = || {
            let Value::Set(members) = self.decode(set)? else { return None };
            let codes: BTreeSet<Code> = members.iter().map(|member| self.encode(member)).collect();
            Some(codes.into_iter().collect())
        };
        self.store.members.borrow_mut().entry(set).or_insert_with(encode_members).clone()
    }

    /// Whether one finite set is a subset of another.
    pub(crate) fn is_subset(&self, left: Code, right: Code) -> Option<bool> {
        let (left, right) = (self.members(left)?, self.members(right)?);
        Some(left.iter().all(|member| right.binary_search(member).is_ok()))
    }

    /// The codes of a state function in all slots of a scope.
    pub(crate) fn column(&self, memo: &Memo, scope: &Scope) -> Vec<Code> {
        let of_node = |node: usize| {
            let stutter = Edge { from: node, to: node };
            (0..scope.slots(node).len()).map(move |slot| self.code(memo, scope, stutter, slot))
        };
        (0..self.graph.nodes.len()).flat_map(of_node).collect()
    }

    /// The code of a term on an edge, for the assignment at position `slot` of a scope.
    pub(crate) fn code(&self, memo: &Memo, scope: &Scope, edge: Edge, slot: usize) -> Code {
        let graph = self.graph;
        let (frame, node) = (graph.frame(edge.from), graph.nodes[edge.from]);
        let names = frame.names.iter().chain(&scope.assignments[node.frame][slot]);
        let names = names.filter(|(local, _)| memo.locals.contains(local));
        let mut key = vec![Code::try_from(frame.world).unwrap_or(UNDEFINED)];
        key.extend(names.clone().map(|(_, value)| self.encode(value)));
        for (reads, node) in memo.reads.iter().zip([edge.from, edge.to]) {
            let codes = &self.variables[frame.world][graph.nodes[node].state];
            key.extend(reads.iter().map(|variable| codes[*variable]));
        }
        let results = memo.results.get_or_init(|| {
            let parameters: Vec<LocalId> = names.clone().map(|(local, _)| *local).collect();
            Rc::clone(self.store.results.borrow_mut().entry(key_with(&memo.term, &parameters)).or_default())
        });
        *results.codes.borrow_mut().entry(key).or_insert_with(|| {
            if memo.is_abandoned() || !self.count_evaluation() {
                return UNDEFINED;
            }
            self.store.n_polls_left.set(memo.max_polls - results.n_polls.get());
            let names: Vec<_> = names.cloned().collect();
            let moment = Moment { now: Some(graph.state(edge.from)), next: Some(graph.state(edge.to)) };
            let evaluate = |term: &Expr| self.evaluators[frame.world].value_with(term, &names, moment).ok();
            let has_other_form = !memo.expanded.same_node(&memo.term);
            let value = evaluate(&memo.expanded).or_else(|| evaluate(has_other_form.then_some(&memo.term)?));
            results.n_polls.set(memo.max_polls - self.store.n_polls_left.get());
            value.map_or(UNDEFINED, |value| self.encode(&value))
        })
    }

    /// Counts a call of the evaluator. Returns whether one was left; none is once the search is over.
    fn count_evaluation(&self) -> bool {
        let count = self.n_evaluations.get();
        let is_over = count.is_multiple_of(POLL_INTERVAL) && (self.is_over)();
        self.n_evaluations.set(if is_over { MAX_EVALUATIONS } else { count } + 1);
        count <= MAX_EVALUATIONS && !is_over
    }
}
