//! The state on which compiled code runs: registers, a heap, memo tables and a budget. Each thread has one.
//!
//! A *register* is a slot for the id of one value. With `n` variables, the registers `0..n` hold the current
//! state and `n..2n` the next one; each bound variable has a further register. Compiled code is a closure
//! that takes the [`Machine`], reads and writes registers, and returns an id or a truth value.
//!
//! Code that fails leaves the reason in the machine and returns the empty [`Abort`], so that results fit into
//! a processor register. Loops call [`Machine::tick`], which counts *steps* and enforces the limits.

use std::ops::Range;
use std::sync::{Arc, OnceLock};
use std::time::Instant;

use lang::source::Span;

use crate::compile::{Index, LastTrue};
use crate::heap::{Class, Heap, Id, MAX_WORDS};
use crate::memo::Memo;
use crate::options::Limit;
use crate::registers::{Exported, Registers};
use crate::report::{ErrorKind, EvaluationError};
use crate::value::Value;

/// The position of a register. The variables come first, then the primed variables, then bound variables.
pub(crate) type Reg = usize;

/// Evaluation was abandoned; [`Machine::take_failure`] has the reason.
#[derive(Debug)]
pub(crate) struct Abort;

pub(crate) type Eval<T> = Result<T, Abort>;

/// Compiled code. For an action the result says whether enumeration is to stop.
pub(crate) type Code<T> = Arc<dyn Fn(&mut Machine<'_>) -> Eval<T> + Send + Sync>;

/// The code of a recursive operator.
#[derive(Default)]
pub(crate) struct Routine {
    pub(crate) value: OnceLock<Code<Id>>,
    /// The operator compiled as an initial predicate, and as an action.
    pub(crate) steps: [OnceLock<Code<bool>>; 2],
}

/// Why evaluation was abandoned.
#[derive(Clone, Debug)]
pub(crate) enum Failure {
    Error { kind: ErrorKind, message: String, span: Option<Span> },
    Limit(Limit),
}

impl Failure {
    /// The error, located at `span` unless it has a location.
    pub(crate) fn into_error(self, default: Span) -> Result<EvaluationError, Limit> {
        match self {
            Self::Error { kind, message, span } => {
                Ok(EvaluationError::new(kind, lang::print::on_one_line(&message), span.unwrap_or(default)))
            }
            Self::Limit(limit) => Err(limit),
        }
    }

    /// The error of a constant expression, which may be that it is too costly.
    pub(crate) fn into_constant_error(self, span: Span) -> EvaluationError {
        let message = "this is too costly to evaluate".to_owned();
        self.into_error(span).unwrap_or(EvaluationError::new(ErrorKind::Infinite, message, span))
    }
}

/// The limits that hold inside a single evaluation.
#[derive(Clone, Copy)]
pub(crate) struct Budget<'a> {
    pub(crate) steps: u64,
    pub(crate) bytes: usize,
    pub(crate) stop: &'a (dyn Fn() -> Option<Limit> + Sync),
}

/// The search statistics that `TLCGet` reads.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Counters {
    /// The length of the trace to the current state; 0 before there is one.
    pub(crate) level: usize,
    pub(crate) diameter: usize,
    pub(crate) distinct: usize,
    pub(crate) generated: u64,
    pub(crate) queue: usize,
    pub(crate) initial: usize,
    pub(crate) walks: u64,
}

/// Side effects and inputs of the operators of the module `TLC`.
#[derive(Debug, Default)]
pub(crate) struct Effects {
    pub(crate) counters: Counters,
    /// The registers of `TLCSet`, and after the search those of the other threads.
    pub(crate) registers: Registers,
    pub(crate) other_registers: Vec<Exported>,
    /// The number of the thread.
    pub(crate) worker: usize,
    /// If present, printed lines are collected here, since they may be withdrawn.
    pub(crate) held_lines: Option<Vec<String>>,
    /// The value of `TLCGet("spec")`.
    pub(crate) description: Option<Value>,
    /// Whether a trace is being rebuilt, so that nothing is printed or written again.
    pub(crate) is_repeating: bool,
    pub(crate) wants_exit: bool,
    /// Distinguishes the steps of random walks; 0 in a breadth-first search.
    pub(crate) walk: u64,
    pub(crate) started: Option<Instant>,
    /// Where `Nat` or `Int` was enumerated as a finite range.
    pub(crate) bounded: Vec<Span>,
}

/// A bound variable or parameter that was bound in producing a step; it appears in the step's label.
#[derive(Clone, Debug)]
pub(crate) struct Witness {
    pub(crate) name: Arc<str>,
    pub(crate) value: Id,
    /// The action of which it is a parameter.
    pub(crate) action: Option<u32>,
}

/// A request for a few successors in a random order.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Sampling {
    /// The state of the random number generator.
    pub(crate) random: u64,
    /// How many more successors are wanted.
    pub(crate) n_wanted: usize,
    /// The only action whose steps are wanted.
    pub(crate) action: Option<u32>,
}

/// Steps between two checks of the budget.
const TICK: u32 = 4096;

/// Everything that compiled code can read or change.
pub(crate) struct Machine<'a> {
    /// [`Id::UNSET`] marks a variable that has no value yet.
    pub(crate) registers: Vec<Id>,
    pub(crate) n_variables: usize,
    pub(crate) heap: Heap,
    pub(crate) memos: Vec<Memo>,
    /// The indexes of the binders that have ranged over a tree.
    pub(crate) indexes: Vec<Index>,
    pub(crate) last_true: Vec<LastTrue>,
    pub(crate) routines: &'a [Routine],
    /// The states that an action has produced: for each, the variables and then the action.
    pub(crate) produced: Vec<Id>,
    /// The innermost named action.
    pub(crate) action: u32,
    /// While a trace is rebuilt: the witnesses in scope, and those of each produced state.
    pub(crate) witnesses: Option<(Vec<Witness>, Vec<Vec<Witness>>)>,
    /// Set if only a few random successors are wanted.
    pub(crate) sampling: Option<Sampling>,
    /// The positions of the initial states that are wanted, and the number of those that were generated.
    pub(crate) wanted_initial: Range<usize>,
    pub(crate) n_initial: usize,
    pub(crate) effects: Effects,
    pub(crate) print: &'a (dyn Fn(&str) + Sync),
    /// Whether some model values cannot be compared, because of their type prefixes.
    has_typed_values: bool,
    /// The depth of recursive calls.
    pub(crate) depth: usize,
    /// The error of the last argument that could not be evaluated; it is raised if the parameter is read.
    pub(crate) deferred: Option<Failure>,
    pub(crate) budget: Budget<'a>,
    /// While a diagram is evaluated: the time after which no steps are left.
    pub(crate) deadline: Option<Instant>,
    /// The steps so far, as of the last check of the budget, and those until the next check.
    pub(crate) n_steps: u64,
    fuel: u32,
    failure: Option<Failure>,
}

impl<'a> Machine<'a> {
    pub(crate) fn new(heap: Heap, n_variables: usize, routines: &'a [Routine], budget: Budget<'a>) -> Self {
        let is_typed = |index| heap.symbols.type_prefix(Id::model_value(index)).is_some();
        Self {
            has_typed_values: (0..heap.symbols.model_values.len()).any(is_typed),
            wanted_initial: 0..usize::MAX,
            n_initial: 0,
            print: &|_| {},
            registers: Vec::new(),
            n_variables,
            heap,
            memos: Vec::new(),
            indexes: Vec::new(),
            last_true: Vec::new(),
            deadline: None,
            routines,
            produced: Vec::new(),
            action: 0,
            witnesses: None,
            sampling: None,
            effects: Effects::default(),
            depth: 0,
            deferred: None,
            budget,
            n_steps: 0,
            fuel: TICK,
            failure: None,
        }
    }

    /// Counts one step of a loop.
    #[inline]
    pub(crate) fn tick(&mut self) -> Eval<()> {
        self.fuel -= 1;
        if self.fuel == 0 { self.refuel() } else { Ok(()) }
    }

    /// The number of steps since the last multiple of [`TICK`].
    pub(crate) fn n_recent_steps(&self) -> u64 {
        (TICK - self.fuel).into()
    }

    pub(crate) fn is_overdue(&self) -> bool {
        self.deadline.is_some_and(|it| Instant::now() > it)
    }

    #[cold]
    fn refuel(&mut self) -> Eval<()> {
        self.fuel = TICK;
        self.n_steps += u64::from(TICK);
        budget::Work::CompiledStep.charge(TICK.into());
        self.reserve(0)?;
        let is_spent = self.n_steps > self.budget.steps || self.is_overdue();
        let limit = if is_spent { Some(Limit::Steps) } else { (self.budget.stop)() };
        limit.map_or(Ok(()), |limit| Err(self.abort(Failure::Limit(limit))))
    }

    /// Fails unless there is room for this many more words. Vectors double, so each byte counts twice.
    pub(crate) fn reserve(&mut self, n_words: usize) -> Eval<()> {
        let bytes = self.n_bytes().saturating_add(n_words.saturating_mul(4));
        if bytes > self.budget.bytes / 2 || self.heap.n_words().saturating_add(n_words) >= MAX_WORDS {
            return Err(self.abort(Failure::Limit(Limit::Memory)));
        }
        Ok(())
    }

    pub(crate) fn n_bytes(&self) -> usize {
        self.heap.n_bytes() + 4 * self.produced.len() + self.indexes.iter().map(Index::n_bytes).sum::<usize>()
    }

    #[cold]
    pub(crate) fn abort(&mut self, failure: Failure) -> Abort {
        self.failure = Some(failure);
        Abort
    }

    /// An evaluation error; the innermost expression that calls [`Machine::locate`] is its location.
    #[cold]
    pub(crate) fn fail(&mut self, message: String) -> Abort {
        self.abort(Failure::Error { kind: ErrorKind::Undefined, message, span: None })
    }

    #[cold]
    pub(crate) fn expected(&mut self, wanted: &str, found: Id) -> Abort {
        self.fail(format!("expected {wanted}, found {}", self.show(found)))
    }

    #[cold]
    pub(crate) fn locate(&mut self, at: Span) -> Abort {
        if let Some(Failure::Error { span, .. }) = &mut self.failure {
            span.get_or_insert(at);
        }
        Abort
    }

    pub(crate) fn take_failure(&mut self) -> Failure {
        self.failure.take().expect("an abort records its failure")
    }

    /// Takes the failure and discards the partial results of the evaluation.
    pub(crate) fn recover(&mut self) -> Failure {
        self.discard_partial_results();
        self.take_failure()
    }

    pub(crate) fn discard_partial_results(&mut self) {
        self.heap.stack.clear();
        self.depth = 0;
    }

    /// A value for a message. Logs are often public, so it lacks the variables of the environment.
    pub(crate) fn show(&self, id: Id) -> String {
        self.heap.export(id).without_fields(&self.heap.symbols.environment).abbreviated()
    }

    #[inline]
    pub(crate) fn int(&mut self, id: Id) -> Eval<i64> {
        self.heap.arena.int(id).ok_or_else(|| self.expected("an integer", id))
    }

    #[inline]
    pub(crate) fn bool(&mut self, id: Id) -> Eval<bool> {
        if id == Id::TRUE || id == Id::FALSE {
            Ok(id == Id::TRUE)
        } else {
            Err(self.expected("a Boolean", id))
        }
    }

    /// The arena positions of the elements of a set.
    #[inline]
    pub(crate) fn elements(&mut self, set: Id) -> Eval<Range<usize>> {
        self.heap.arena.flat_set_positions(set).map_or_else(|| self.elements_of_tree(set), Ok)
    }

    #[cold]
    #[inline(never)]
    fn elements_of_tree(&mut self, set: Id) -> Eval<Range<usize>> {
        if !self.heap.arena.is_set(set) {
            return Err(self.expected("a set", set));
        }
        Ok(self.heap.arena.item_positions(set))
    }

    /// `a = b`. As in TLC, values of different kinds cannot be compared unless one is a model value.
    #[inline]
    pub(crate) fn equal(&mut self, a: Id, b: Id) -> Eval<bool> {
        let are_alike = (a.0 ^ b.0) >> 28 == 0 && !a.is_in_arena() && !self.has_typed_values;
        if a == b || are_alike || self.are_comparable(a, b) {
            return Ok(a == b);
        }
        Err(self.incomparable(a, b))
    }

    /// Whether two different values may be compared.
    #[inline]
    pub(crate) fn are_comparable(&self, a: Id, b: Id) -> bool {
        let Heap { arena, symbols, .. } = &self.heap;
        let (a, b) = if symbols.compares_parts { arena.first_difference(a, b) } else { (a, b) };
        match (arena.class(a), arena.class(b)) {
            (Class::ModelValue, _) | (_, Class::ModelValue) => {
                let is_untyped = |id: Id| id.as_model_value().is_some() && symbols.type_prefix(id).is_none();
                !self.has_typed_values
                    || is_untyped(a)
                    || is_untyped(b)
                    || symbols.type_prefix(a) == symbols.type_prefix(b)
            }
            (left, right) => left == right && left != Class::Symbolic,
        }
    }

    #[cold]
    pub(crate) fn incomparable(&mut self, a: Id, b: Id) -> Abort {
        self.fail(format!("cannot compare {} with {}", self.show(a), self.show(b)))
    }
}
