//! The results for obligations and vacuity checks, and their totals.

use std::collections::BTreeMap;
use std::time::Duration;

use lang::source::Span;

use crate::counterexample::CounterexampleText;

/// An attempted obligation.
#[derive(Clone, Debug)]
pub struct Obligation {
    /// The id that users see.
    pub id: String,
    /// The name of its kind, such as `consecution`.
    pub kind: &'static str,
    /// The heading that groups it with others: usually the name of the action.
    pub heading: String,
    /// Its conjunct.
    pub span: Span,
    /// Its action, if it has one.
    pub action: Option<Span>,
    /// Its result.
    pub outcome: Outcome,
    /// The reason for that, in words.
    pub detail: Option<String>,
    /// What has closed it, even if it depends on something that is not proved.
    pub means: Option<Means>,
    /// Whether some theorem needs it.
    pub is_needed: bool,
    /// The hypotheses that its proof uses.
    pub core: Vec<String>,
    /// Its cost.
    pub cost: Cost,
    /// The states that falsify it, or may.
    pub counterexample: Option<CounterexampleText>,
    /// Whether those states are reachable, if that was searched.
    pub reach: Option<Reach>,
}

/// The result for an obligation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// It is proved, and so are all its dependencies.
    Proved,
    /// Its proof depends on something that is not proved.
    Blocked,
    /// The evaluator has confirmed a counterexample.
    Refuted {
        /// Whether that shows the theorem to be false too.
        refutes_theorem: bool,
    },
    /// There is a counterexample that the evaluator has not confirmed.
    PossibleCounterexample,
    /// There is neither a proof nor a counterexample, for the reason with this name.
    Undecided(&'static str),
    /// The solver could not be queried.
    Failed,
}

impl Outcome {
    /// The name in machine-readable reports.
    pub fn name(self) -> &'static str {
        match self {
            Self::Proved => "proved",
            Self::Blocked => "blocked",
            Self::Refuted { .. } => "refuted",
            Self::PossibleCounterexample => "possible-counterexample",
            Self::Undecided(_) => "undecided",
            Self::Failed => "failed",
        }
    }

    /// The label in text for people. A counterexample to induction leaves the theorem open.
    pub fn label(self) -> &'static str {
        match self {
            Self::Refuted { refutes_theorem: false } => "not proved",
            Self::Failed => "solver error",
            Self::Refuted { .. }
            | Self::Proved
            | Self::Blocked
            | Self::PossibleCounterexample
            | Self::Undecided(_) => self.name(),
        }
    }
}

/// What closes an obligation, the cheapest first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Means {
    /// The action changes nothing that the goal reads.
    Frame,
    /// The goal is about the existing elements of a growing set.
    Increment,
    /// Rewriting.
    Rewriting,
    /// The solver, in the sorted encoding.
    Z3,
    /// A complete search of the model.
    ModelCheck,
    /// The kernel.
    Kernel,
}

impl Means {
    /// The name in reports.
    pub fn name(self) -> &'static str {
        match self {
            Self::Frame => "frame",
            Self::Increment => "increment",
            Self::Rewriting => "rewriting",
            Self::Z3 => "Z3",
            Self::ModelCheck => "model-check",
            Self::Kernel => "kernel",
        }
    }
}

/// What the solver has spent on a query.
#[derive(Clone, Copy, Debug, Default)]
pub struct Cost {
    /// Resource units.
    pub rlimit: u64,
    /// Time.
    pub time: Duration,
    /// The number of its stages that were attempted.
    pub n_stages: usize,
}

/// The result of a search for a trace to a counterexample.
#[derive(Clone, Copy, Debug)]
pub struct Reach {
    /// Its name, such as `violated` or `never`.
    pub name: &'static str,
    /// The number of states that were searched.
    pub n_states: Option<usize>,
    /// The length of the trace, or the depth of the search.
    pub n_steps: Option<usize>,
}

/// A check for contradictory premises.
#[derive(Clone, Debug)]
pub struct VacuityCheck {
    /// The number of its obligation.
    pub number: usize,
    /// The id of that obligation.
    pub id: String,
    /// The premises, in words.
    pub subject: String,
    /// Its result.
    pub verdict: VacuityVerdict,
    /// Whether a contradiction is only a warning (`--allow dead-action`).
    pub is_allowed: bool,
    /// Its cost.
    pub cost: Cost,
}

/// The verdict on a vacuity check.
#[derive(Clone, Debug)]
pub enum VacuityVerdict {
    /// No contradiction was found within the budget. This is the expected result.
    NoneFound,
    /// The premises contradict each other.
    Contradictory {
        /// The labels of the contradictory hypotheses.
        core: Vec<String>,
    },
    /// The check did not finish, because the solver crashed or the run was stopped.
    NotChecked(String),
    /// It was not selected.
    NotSelected,
}

/// The obligations that the theorems of a module need: all that were attempted, except unused helper lemmas.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Totals {
    /// Their number.
    pub n_needed: usize,
    /// The number that each means has proved.
    pub by_means: BTreeMap<Means, usize>,
    /// Their cost.
    pub rlimit: u64,
    /// The numbers of those that have used the solver, the most expensive first.
    pub costliest: Vec<usize>,
}

impl Totals {
    /// The totals of the needed ones among some obligations, each with its number.
    pub fn of<'a>(obligations: impl IntoIterator<Item = (&'a usize, &'a Obligation)>) -> Self {
        let mut needed: Vec<_> = obligations.into_iter().filter(|(_, it)| it.is_needed).collect();
        needed.sort_by_key(|(_, it)| std::cmp::Reverse(it.cost.rlimit));

        let mut totals = Self { n_needed: needed.len(), ..Self::default() };
        for (number, obligation) in needed {
            if let Some(means) = obligation.means.filter(|_| obligation.outcome == Outcome::Proved) {
                *totals.by_means.entry(means).or_default() += 1;
            }
            totals.rlimit += obligation.cost.rlimit;
            totals.costliest.extend((obligation.cost.rlimit > 0).then_some(number));
        }
        totals
    }

    /// The number that are proved.
    pub fn n_proved(&self) -> usize {
        self.by_means.values().sum()
    }

    /// The count for each means: `3 frame, 2 Z3`.
    pub fn format_methods(&self) -> String {
        if self.by_means.is_empty() {
            return "none".to_owned();
        }
        self.by_means.iter().map(|(means, n)| format!("{n} {}", means.name())).collect::<Vec<_>>().join(", ")
    }
}
