//! The result of a search, and its findings as diagnostics.

use std::collections::BTreeSet;
use std::time::Duration;

use lang::diag::{Code, Diagnostic};
use lang::source::Span;

use crate::model::{Model, Named};
use crate::options::{Limit, Progress};
use crate::reference::confirm;
use crate::stack::with_large_stack;
use crate::trace::{Cycle, Trace};
use crate::value::Value;

const DEADLOCK_HELP: &str = "if the system may stop here, write `CHECK_DEADLOCK FALSE` in its configuration";

/// The code of [`Report::asymmetry`].
pub const ASYMMETRY: Code = Code("asymmetric");

/// The result of a search.
#[derive(Clone, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "the findings are independent")]
pub struct Report {
    /// How the search ended.
    pub outcome: Outcome,
    /// The distinct states, up to symmetry and view; for random walks, the states visited.
    pub n_states: usize,
    /// The steps that were generated, duplicates included.
    pub n_transitions: u64,
    /// The greatest number of steps from an initial state.
    pub depth: usize,
    /// How often each action was taken.
    pub coverage: Vec<Coverage>,
    /// A shortest trace to a deadlock, where that is only a warning.
    pub deadlock: Option<Trace>,
    /// With [`crate::Options::keeps_walks`], beginnings of random walks that together take each action, and
    /// each pair of consecutive actions, that any walk took. The shortest comes first.
    pub walks: Vec<Trace>,
    /// Whether [`crate::Task::liveness`] holds in all behaviors of the model, or in those that the states
    /// and steps of each random walk form.
    pub is_liveness_checked: bool,
    /// Whether a constraint kept states or steps from the liveness check.
    pub may_hide_loops: bool,
    /// Whether the liveness properties hold only because no behavior of the model is fair.
    pub has_no_fair_behavior: bool,
    /// With [`crate::Options::tests_symmetry`], how the model tells apart states that its symmetry identifies.
    pub asymmetry: Option<Diagnostic>,
    /// Whether a guided search has found the trace, so that there may be a shorter one.
    pub is_trace_guided: bool,
    /// The order of the symmetry group.
    pub n_permutations: usize,
    /// The figures at the end of the search.
    pub progress: Progress,
    /// The first of the violations after which the search [went on](crate::Options::continues).
    pub passed: Vec<Violation>,
    /// The number of those violations.
    pub n_passed: usize,
    /// The cause of [`Limit::Disk`].
    pub disk_error: Option<String>,
    /// Where `Nat` or `Int` was read as [`crate::Settings::integers`].
    pub bounded: Vec<Span>,
    /// How the work was done. Unlike the other fields, it varies from run to run.
    pub effort: Effort,
}

/// How the work of a search was done.
#[derive(Clone, Copy, Debug, Default)]
pub struct Effort {
    /// The states that learned diagrams expanded.
    pub n_learned: usize,
    /// Those of them that the closures expanded too, with the same result.
    pub n_audited: usize,
    /// The layouts of states that were tried.
    pub n_layouts: usize,
    /// The elapsed time.
    pub time: Duration,
    /// The part of it that was spent in phases on several threads.
    pub parallel_time: Duration,
    /// The use of a register or a file for which the search took only one of its threads.
    pub needs_one_thread: Option<Span>,
    /// The use of one that the diagrams had to leave to the closures.
    pub needs_closures: Option<Span>,
}

/// How a search ended.
#[derive(Clone, Debug)]
pub enum Outcome {
    /// Every reachable state was checked, or every walk was taken, and nothing is violated.
    Complete,
    /// Nothing is violated in the states that were checked before the limit.
    Stopped(Limit),
    /// Something is violated.
    Violation(Violation),
    /// An expression has no value in the last state of the trace, or in a step from it.
    EvaluationError(EvaluationError, Trace),
}

/// A violated formula with a shortest trace, or with a lasso.
#[derive(Clone, Debug)]
pub struct Violation {
    /// The kind of formula.
    pub kind: ViolationKind,
    /// The position of the formula in its list of the [`crate::Task`].
    pub position: usize,
    /// The name of the formula, or the message of the assertion.
    pub name: String,
    /// The false conjunct, as far as it can be narrowed down.
    pub span: Span,
    /// The trace; it is empty for assumptions and postconditions.
    pub trace: Trace,
    /// The verdict of the reference interpreter on the trace.
    pub confirmation: Confirmation,
    /// The values of the variables that `\A` binds, for which the conjunct is false.
    pub bindings: Vec<(String, Value)>,
    /// For a lasso: the weak fairness conditions that would exclude it if they were strong.
    pub starved: Vec<Starved>,
    /// For an assertion outside the actions: the kind of the formula that has it.
    pub within: Option<ViolationKind>,
}

/// A fairness condition `WF_v(A)` of the specification whose action is enabled somewhere in a loop, but never
/// taken.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Starved {
    /// The condition.
    pub span: Span,
    /// The values of the variables that `\A` binds around it.
    pub bindings: Vec<(String, Value)>,
}

/// The kinds of violation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub enum ViolationKind {
    /// An `ASSUME` is false.
    Assumption,
    /// An invariant, or a property `[]P`, is false in the last state.
    Invariant,
    /// A property is false in the initial state.
    InitialProperty,
    /// A property `[][A]_v` is false of the last step.
    ActionProperty,
    /// A temporal property is false of the fair behavior that the lasso describes.
    Liveness,
    /// An `Assert` fails in the last state, or in a step from it.
    Assertion,
    /// The last state has no successor.
    Deadlock,
    /// A `POSTCONDITION` is false.
    Postcondition,
    /// Nothing satisfies a predicate under `_POSSIBLE`.
    Impossible,
}

/// The verdict of the reference interpreter on a trace.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Confirmation {
    /// Every step, and the violation, hold by the module's formulas.
    Confirmed,
    /// Nothing is contradicted, but this could not be evaluated: a random choice or `TLCGet`, for example.
    Partial(Span),
    /// This formula contradicts the trace. That is a bug in the checker.
    Denied(Span),
}

/// The steps of one named action.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Coverage {
    /// The name of the action.
    pub action: String,
    /// Its definition.
    pub span: Span,
    /// The steps that it generated.
    pub n_transitions: u64,
    /// The states that it discovered.
    pub n_states: u64,
}

/// An expression without a value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EvaluationError {
    /// The kind of problem.
    pub kind: ErrorKind,
    /// The problem, with the values involved.
    pub message: String,
    /// The expression.
    pub span: Span,
    /// The kind of the checked formula that has the expression, if it is in one.
    pub formula: Option<ViolationKind>,
}

impl EvaluationError {
    /// An error outside the checked formulas.
    pub fn new(kind: ErrorKind, message: String, span: Span) -> Self {
        Self { kind, message, span, formula: None }
    }
}

/// Why an expression has no value.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum ErrorKind {
    /// TLA+ leaves its value unspecified.
    Undefined,
    /// It takes enumerating an infinite set.
    Infinite,
    /// A variable has no value.
    Unassigned,
    /// The checker does not implement it.
    Unsupported,
    /// It is an `Assert` whose condition is false. A search reports this as a [`Violation`].
    Assertion,
    /// The checker has found a fault of its own.
    Internal,
}

impl EvaluationError {
    /// The error as a diagnostic.
    pub fn diagnostic(&self) -> Diagnostic {
        let error = |code, label| Diagnostic::error(code, self.message.clone(), self.span, label);
        match self.kind {
            ErrorKind::Unassigned => error(Code("not-assigned"), "")
                .help("assign every variable before it is read, with `x' = e`, `x' \\in S` or `UNCHANGED x`"),
            ErrorKind::Infinite => error(Code("not-evaluated"), "cannot be evaluated").help(
                "bound it with a finite set, or replace it in the configuration, as in `Nat <- SmallNat`",
            ),
            ErrorKind::Internal => error(Code("not-evaluated"), "")
                .help("please report this; `PAXPROVE_LEARNING=never` searches without the diagrams"),
            ErrorKind::Undefined | ErrorKind::Unsupported | ErrorKind::Assertion => {
                error(Code("not-evaluated"), "cannot be evaluated")
            }
        }
    }
}

impl Violation {
    /// An unconfirmed violation of the first formula of its kind.
    pub fn new(kind: ViolationKind, name: String, span: Span, trace: Trace) -> Self {
        let (confirmation, bindings, starved) = (Confirmation::Partial(span), Vec::new(), Vec::new());
        Self { kind, position: 0, name, span, trace, confirmation, bindings, starved, within: None }
    }

    /// A short name for the violated formula.
    pub fn subject(&self) -> String {
        if self.kind == ViolationKind::Assertion {
            format!("the assertion \"{}\"", self.name)
        } else {
            self.name.clone()
        }
    }

    /// The violation in one line.
    pub fn headline(&self) -> String {
        let (name, when) = (&self.name, after(&self.trace));
        match self.kind {
            ViolationKind::Assumption if name.contains('@') => {
                "an assumption is false in this model".to_owned()
            }
            ViolationKind::Assumption => format!("assumption `{name}` is false in this model"),
            ViolationKind::Invariant => format!("invariant `{name}` is violated {when}"),
            ViolationKind::InitialProperty | ViolationKind::ActionProperty => {
                format!("property `{name}` is violated {when}")
            }
            ViolationKind::Liveness => match &self.trace.cycle {
                Some(Cycle { start, closing: Some(_) }) => {
                    let length = self.trace.steps.len() - start;
                    let steps = if length == 1 { "1 step".to_owned() } else { format!("{length} steps") };
                    format!("property `{name}` is violated by a loop of {steps} that starts {}", at(*start))
                }
                _ => format!("property `{name}` is violated by a behavior that stutters forever {when}"),
            },
            ViolationKind::Assertion => format!("an assertion fails {when}: {name}"),
            ViolationKind::Deadlock => format!("deadlock {when}"),
            ViolationKind::Postcondition => format!("postcondition `{name}` is false"),
            ViolationKind::Impossible => format!("no reachable state or step satisfies `{name}`"),
        }
    }

    /// The violation as a diagnostic, without its trace.
    pub fn diagnostic(&self) -> Diagnostic {
        let (code, label) = match self.kind {
            ViolationKind::Liveness => (Code("violated"), "false of this behavior"),
            ViolationKind::Invariant | ViolationKind::InitialProperty => {
                (Code("violated"), "false in the last state")
            }
            ViolationKind::ActionProperty => (Code("violated"), "false of the last step"),
            ViolationKind::Deadlock => (Code("deadlock"), "no action is enabled in the last state"),
            ViolationKind::Assertion | ViolationKind::Assumption | ViolationKind::Postcondition => {
                (Code("violated"), "false")
            }
            ViolationKind::Impossible => (Code("violated"), "never true"),
        };
        let label = format!("{label}{}", for_values(&self.bindings));
        let mut error = self.explain_fairness(Diagnostic::error(code, self.headline(), self.span, label));
        if self.kind == ViolationKind::Deadlock {
            error = error.help(DEADLOCK_HELP);
        }
        match self.confirmation {
            Confirmation::Confirmed => error,
            Confirmation::Partial(_) if self.trace.steps.is_empty() => error,
            Confirmation::Partial(_) => {
                error.note("the reference interpreter could replay only part of the trace")
            }
            Confirmation::Denied(span) => {
                error.because(span, "the reference interpreter disagrees; please report this bug")
            }
        }
    }

    /// Adds to the diagnostic of a lasso which fairness would exclude it.
    fn explain_fairness(&self, mut error: Diagnostic) -> Diagnostic {
        let Some(cycle) = &self.trace.cycle else { return error };
        let mut spans = BTreeSet::new();
        for Starved { span, bindings } in self.starved.iter().filter(|it| spans.insert(it.span)) {
            let label = format!("enabled in the loop but never taken{}", for_values(bindings));
            error = error.because(*span, label);
        }
        if !self.starved.is_empty() {
            error.help("`SF` in place of the marked `WF` would exclude this loop")
        } else if cycle.closing.is_none() {
            error.help(
                "no fair action is enabled in the last state; if a step must follow, add `WF` for its action",
            )
        } else {
            error.help(
                "the loop satisfies every fairness condition, and would do so with `SF` in place of `WF`",
            )
        }
    }
}

impl Report {
    /// An estimate of the probability that a search of distinct states has missed one, because it had the fingerprint
    /// of another. It is TLC's: any state that was taken for a duplicate may have met any distinct one.
    #[expect(clippy::cast_precision_loss, reason = "it is an estimate")]
    pub fn collision_probability(&self) -> f64 {
        let Progress { n_states, n_generated, .. } = self.progress;
        (n_states as f64 * n_generated.saturating_sub(n_states as u64) as f64 / 2_f64.powi(64)).min(1.0)
    }

    /// Makes [`Self::deadlock`] the outcome, unless something else has failed.
    pub fn reject_deadlock(&mut self, model: &Model) {
        if let Some(behavior) = model.task.behavior.as_ref().filter(|_| self.trace().is_none())
            && let Some(trace) = self.deadlock.take()
        {
            let confirmation = with_large_stack(|| confirm(model, &trace, None).0);
            let violation =
                Violation::new(ViolationKind::Deadlock, "deadlock".to_owned(), behavior.next.span, trace);
            self.outcome = Outcome::Violation(Violation { confirmation, ..violation });
        }
    }

    /// The trace of a violation or an evaluation error.
    pub fn trace(&self) -> Option<&Trace> {
        match &self.outcome {
            Outcome::Violation(Violation { trace, .. }) | Outcome::EvaluationError(_, trace) => Some(trace),
            Outcome::Complete | Outcome::Stopped(_) => None,
        }
    }

    /// The findings without their traces: the violation or error, a deadlock warning, and the limits of the
    /// liveness check.
    pub fn diagnostics(&self, model: &Model) -> Vec<Diagnostic> {
        let mut found = Vec::new();
        match &self.outcome {
            Outcome::Violation(violation) if self.is_trace_guided => {
                return vec![
                    violation
                        .diagnostic()
                        .note("a guided search found this trace; there may be a shorter one"),
                ];
            }
            Outcome::Violation(violation) => {
                let unused = model.task.unused_fairness.as_ref().filter(|_| violation.trace.cycle.is_some());
                return vec![unused.map_or(violation.diagnostic(), |Named { name, formula }| {
                    let error =
                        violation.diagnostic().because(formula.span, "the configuration leaves this out");
                    error.help(format!(
                        "`INIT` and `NEXT` have no fairness: write `SPECIFICATION {name}` instead"
                    ))
                })];
            }
            Outcome::EvaluationError(error, trace) if trace.steps.is_empty() => {
                return vec![error.diagnostic()];
            }
            Outcome::EvaluationError(error, trace) => {
                return vec![error.diagnostic().note(format!("this happens {}", after(trace)))];
            }
            Outcome::Complete | Outcome::Stopped(_) => {}
        }
        if let (Some(trace), Some(behavior)) = (&self.deadlock, &model.task.behavior) {
            let label = "not enabled in the last state";
            let warning = Diagnostic::error(
                Code("deadlock"),
                format!("deadlock {}", after(trace)),
                behavior.next.span,
                label,
            );
            found.push(warning.warning().help(DEADLOCK_HELP));
        }
        found.extend(self.asymmetry.clone());
        let task = &model.task;
        let mut names = BTreeSet::new();
        for Named { name, formula } in task.liveness.iter().filter(|part| names.insert(&part.name)) {
            if !self.is_liveness_checked {
                let message =
                    format!("the liveness part of property `{name}` was not checked in all behaviors");
                let label = "needs a complete search";
                found.push(
                    Diagnostic::error(Code("liveness-unchecked"), message, formula.span, label).warning(),
                );
            }
        }
        let mut constraints = task.constraints.iter().chain(&task.action_constraints);
        if let Some(first) = constraints.next().filter(|_| self.is_liveness_checked && self.may_hide_loops) {
            let message = if self.has_no_fair_behavior {
                "a constraint leaves no fair behavior, so no liveness property can be violated"
            } else {
                "a constraint may hide a behavior that violates a liveness property"
            };
            let label = "behaviors that leave this were not checked";
            let warning = Diagnostic::error(Code("liveness-constrained"), message, first.formula.span, label);
            let warning = constraints.fold(warning, |warning, it| warning.because(it.formula.span, label));
            found.push(warning.warning().help("bound the model in the guards of its actions instead"));
        }
        found
    }
}

/// When the last state of a trace is reached.
fn after(trace: &Trace) -> String {
    trace.steps.len().checked_sub(1).map_or_else(|| "before the first state".to_owned(), at)
}

/// When the state at this position of a trace is reached.
fn at(position: usize) -> String {
    match position {
        0 => "in an initial state".to_owned(),
        1 => "after 1 step".to_owned(),
        n => format!("after {n} steps"),
    }
}

/// `, for p = p1`, or nothing.
fn for_values(bindings: &[(String, Value)]) -> String {
    let equations: Vec<String> = bindings.iter().map(|(name, value)| format!("{name} = {value}")).collect();
    if equations.is_empty() { String::new() } else { format!(", for {}", equations.join(", ")) }
}
