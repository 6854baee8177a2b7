//! The settings with which a model is compiled, and the options of a search.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Debug;
use std::fs::File;
use std::io::{self, Read, Write};
use std::ops::RangeInclusive;
use std::sync::Arc;
use std::time::Duration;

use lang::source::{FileId, SourceMap};
use lang::typed::ConstantId;

use crate::report::EvaluationError;
use crate::trace::{Label, Step, Trace};
use crate::value::Value;

/// Everything besides the module that determines the meaning of a model.
#[derive(Clone, Debug, Default)]
pub struct Settings {
    /// The seed of `RandomElement` and `RandomSubset`.
    pub seed: u64,
    /// The value of `IOEnv`.
    pub environment: Vec<(String, String)>,
    /// Why `IOEnv` has no value, if it has none.
    pub environment_refusal: Option<String>,
    /// The fields of `TLCGet("config")` that differ from those of a default breadth-first search.
    pub configuration: Vec<(&'static str, Value)>,
    /// The texts of the modules, without which `TLCGet("spec")` is an error.
    pub sources: Option<SourceMap>,
    /// The files that the module may read or write.
    pub files: Option<Arc<dyn Files>>,
    /// Whether, as in TLC, it is an error to compare values whose first differing parts have different kinds,
    /// or model values with different type prefixes such as `a_1` and `b_1`.
    pub compares_parts: bool,
    /// The files of standard modules; errors in them are reported at the user's call.
    pub standard_files: BTreeSet<FileId>,
    /// Strings in the order in which `CHOOSE` meets them; the module's other strings follow.
    pub string_order: Vec<String>,
    /// Values for constants that the resolver has not replaced.
    pub constants: BTreeMap<ConstantId, Value>,
    /// Model values besides those of the module, in order.
    pub model_values: Vec<String>,
    /// The range that `\E n \in Nat` and `x' \in Int` enumerate in an action. Without it they are errors, as
    /// in TLC.
    pub integers: Option<RangeInclusive<i64>>,
    /// How `CHOOSE` picks among several candidates.
    pub choice: Choice,
    /// Whether a result that depends on the difference between a string and a sequence is an error. In TLA+ a string
    /// is a sequence, but here the two are of different kinds.
    pub guards_strings: bool,
    /// The types by which traces are written in ITF.
    pub itf_types: crate::ItfTypes,
}

/// The files of the modules `Json`, `CSV` and `IOUtils`, by the paths that a module gives.
pub trait Files: Debug + Send + Sync {
    /// The text of a file.
    fn read(&self, path: &str) -> io::Result<String>;

    /// Replaces the text of a file, or appends to it.
    fn write(&self, path: &str, text: &str, appends: bool) -> io::Result<()>;
}

/// How `CHOOSE` picks among several candidates. A choice that it does not make is left to the [`Fallback`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Choice {
    /// The first in TLC's order.
    #[default]
    First,
    /// The first among numbers, Booleans or model values; none among other values.
    FirstScalar,
    /// None.
    Unique,
}

/// A slower evaluator for the states on which compiled code fails, such as those that need infinite sets.
pub trait Fallback: Sync {
    /// The steps from a state, or the initial states.
    fn steps(&self, from: Option<&[Value]>) -> Result<Vec<Step>, EvaluationError>;

    /// Whether the state violates the invariant at this position of the task.
    fn violates(&self, invariant: usize, state: &[Value]) -> bool;
}

/// The disk of a breadth-first search: for what exceeds [`Limits::memory`], and for checkpoints.
pub trait Storage: Sync {
    /// A new, empty file that vanishes when it is closed.
    fn scratch_file(&self) -> io::Result<File>;

    /// Whether a search that reaches a limit saves a checkpoint.
    fn saves_at_limit(&self) -> bool {
        false
    }

    /// Polled after each round of the search.
    fn is_checkpoint_due(&self) -> bool;

    /// Replaces the last checkpoint by the bytes that `write` gives, if that succeeds.
    fn save_checkpoint(&self, write: &mut dyn FnMut(&mut dyn Write) -> io::Result<()>) -> io::Result<()>;

    /// The bytes of the checkpoint from which the search resumes, if it does. They must be intact, and come
    /// from the same model and the same build.
    fn checkpoint_to_resume(&self) -> io::Result<Option<Box<dyn Read>>>;
}

/// The options of a search.
#[derive(Clone, Copy)]
#[expect(clippy::struct_excessive_bools, reason = "the options are independent")]
pub struct Options<'a> {
    /// When to give up.
    pub limits: Limits,
    /// The most threads. The result does not depend on their number, unless [`Self::allows_races`].
    pub threads: usize,
    /// Whether several threads are used even if a formula depends on a register of its thread, as in TLC.
    pub allows_races: bool,
    /// Selects one of many fingerprint functions. A resumed search keeps that of its checkpoint.
    pub fingerprint_seed: u64,
    /// The time between two evaluations of [`crate::Task::periodic`].
    pub period: Duration,
    /// Random walks instead of a breadth-first search.
    pub walks: Option<Walks>,
    /// Whether [`crate::Report::walks`] is wanted.
    pub keeps_walks: bool,
    /// Called with each random walk, in order.
    pub walk_observer: Option<&'a (dyn Fn(&Trace) + Sync)>,
    /// The successors that a step of a random walk generates and checks.
    pub stepping: Stepping,
    /// The order of a search of all states.
    pub traversal: Traversal,
    /// Polled every few thousand evaluation steps, from any thread; this is where time limits and interrupts
    /// go.
    pub stop: &'a (dyn Fn() -> Option<Limit> + Sync),
    /// Called after most rounds of the search, from any thread.
    pub progress: &'a (dyn Fn(Progress) + Sync),
    /// Takes over where compiled code fails.
    pub fallback: Option<&'a dyn Fallback>,
    /// Called with each line of `Print` and `PrintT`, from any thread.
    pub print: &'a (dyn Fn(&str) + Sync),
    /// Called with each initial state and each step of a breadth-first search, which then takes one thread.
    pub observer: Option<&'a (dyn Fn(Arrival<'_>) + Sync)>,
    /// Whether a breadth-first search goes on after a violation of an invariant or an action property.
    pub continues: bool,
    /// Whether a search that finds no violation then tests its symmetry on sampled states.
    pub tests_symmetry: bool,
    /// Without it, a search stops at [`Limits::memory`].
    pub storage: Option<&'a dyn Storage>,
    /// When a breadth-first search or a random walk uses learned diagrams. The result does not depend on it.
    pub learning: Learning,
}

/// Which of the discovered states is expanded next.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Traversal {
    /// The oldest, so that a trace is a shortest one.
    BreadthFirst,
    /// The newest. That search takes one thread, learns nothing and writes no checkpoints.
    DepthFirst,
    /// One of a kind that is rare so far, which finds deep violations early. That search is limited likewise, and
    /// checks no liveness.
    Guided,
    /// The oldest; but while the search is large and grows, a guided one gets a small share of the work.
    Mixed,
}

/// The successors among which a step of a random walk chooses.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stepping {
    /// All. Each enabled action is equally likely.
    All,
    /// Those of one instance of an action, as in TLC.
    Instance,
    /// One that is generated at random.
    Sampled,
}

/// When a search uses learned diagrams in the place of the closures.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Learning {
    /// Only the closures are trusted, as in a proof.
    Never,
    /// Once the search is large, for as long as they are faster.
    Adaptive,
    /// From the first state on, for tests.
    Always,
    /// Like `Always`, with diagrams that are made wrong, for the test of the audit.
    Corrupted(Corruption),
}

impl Learning {
    /// Whether the diagrams are used whatever they cost.
    pub(crate) fn is_forced(self) -> bool {
        matches!(self, Self::Always | Self::Corrupted(_))
    }
}

/// A fault in a learned diagram, which the audit must find.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Corruption {
    /// The next-state action loses its last successor.
    LostSuccessor,
    /// Every formula becomes true.
    TrueFormulas,
}

/// An initial state, or a step, that satisfies the constraints.
#[derive(Clone, Debug)]
pub struct Arrival<'a> {
    /// The fingerprint of the state before the step, and the name of its action.
    pub from: Option<(u64, &'a str)>,
    /// The action of a step with its arguments.
    pub label: Option<Label>,
    /// The fingerprint of the state.
    pub to: u64,
    /// The values of the variables, if the state is new.
    pub state: Option<Vec<Value>>,
}

impl Default for Options<'_> {
    fn default() -> Self {
        Self {
            limits: Limits::default(),
            threads: 1,
            allows_races: false,
            fingerprint_seed: 0,
            period: Duration::MAX,
            walks: None,
            keeps_walks: false,
            walk_observer: None,
            stepping: Stepping::All,
            traversal: Traversal::BreadthFirst,
            stop: &|| None,
            progress: &|_| {},
            fallback: None,
            print: &|_| {},
            observer: None,
            continues: false,
            tests_symmetry: false,
            storage: None,
            learning: Learning::Never,
        }
    }
}

/// The bounds of a search. Those on steps and memory hold inside a single step too.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limits {
    /// Distinct states.
    pub states: usize,
    /// Steps from an initial state.
    pub depth: usize,
    /// Evaluation steps of one thread: a deterministic measure of time, roughly 10 to 50 million per second.
    pub steps: u64,
    /// Bytes of memory.
    pub memory: usize,
}

impl Default for Limits {
    fn default() -> Self {
        Self { states: usize::MAX, depth: usize::MAX, steps: u64::MAX, memory: 1 << 30 }
    }
}

/// Random walks, each of at most [`Limits::depth`] steps.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Walks {
    /// The number of walks.
    pub count: u64,
    /// The seed of their choices.
    pub seed: u64,
}

/// The limit that ended a search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Limit {
    /// [`Limits::states`].
    States,
    /// [`Limits::depth`].
    Depth,
    /// [`Limits::steps`].
    Steps,
    /// [`Limits::memory`].
    Memory,
    /// A failure of the [`Storage`]; see [`crate::Report::disk_error`].
    Disk,
    /// The caller's time limit.
    Time,
    /// The user's interrupt.
    Interrupted,
    /// An orderly end, by `TLCSet("exit", TRUE)` or by the caller, after which the postconditions are checked.
    Exit,
}

/// The figures of a search so far.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Progress {
    /// Distinct states.
    pub n_states: usize,
    /// Distinct initial states.
    pub n_initial: usize,
    /// Initial states and successors, duplicates included.
    pub n_generated: u64,
    /// Random walks.
    pub n_walks: u64,
    /// States that are not expanded yet.
    pub n_queued: usize,
    /// Steps from an initial state.
    pub depth: usize,
}
