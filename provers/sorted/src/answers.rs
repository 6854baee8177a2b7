//! What is known of each formula that `try` judges.

use eval::replay::Counterexample;
use instances::sampled_counterexamples::SampledCounterexample;
use lang::diag::Diagnostic;
use lang::source::Span;
use problem::select::Selection;

use crate::evidence::ViolatingTrace;

/// The number of counterexamples to induction that are made small, and that a report shows by default.
pub const N_SHOWN_STEPS: usize = 3;
/// The start of the ids of the obligations in which all conjuncts are assumed, before the number of the pass.
pub const PASS: &str = "try";

/// The options of judging.
#[derive(Clone, Debug, Default)]
pub struct Judging {
    /// Whether no proof is attempted once there is a counterexample.
    pub stops_at_counterexample: bool,
    /// The open obligations that get the solver's full budget, and that the run keeps for an explanation.
    pub only: Option<Selection>,
    /// Whether the tables are made ready for the proof file.
    pub keeps_proof: bool,
    /// The names of the theorems that are conjuncts of the author, in their order.
    pub conjuncts: Vec<String>,
}

impl Judging {
    /// Whether the user has asked about the obligation with this id.
    pub fn selects(&self, id: &str) -> bool {
        self.only.as_ref().is_some_and(|it| it.selects(id, None))
    }
}

/// A property or a conjunct with its answer.
#[derive(Clone, Debug)]
pub struct Judged {
    /// The name of its definition or theorem.
    pub name: String,
    /// That name in the source.
    pub span: Span,
    /// Its index among the facts of the run's module, unless the model check has refuted it.
    pub fact: Option<usize>,
    /// Where it comes from.
    pub origin: Origin,
    /// What is known of it.
    pub answer: Answer,
}

/// Where a judged formula comes from.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Origin {
    /// A theorem of the module, or a property of its configuration.
    Property,
    /// A definition of the module.
    Definition,
    /// A conjunct that the caller has given, with its text.
    New(String),
}

/// What is known of a formula.
#[derive(Clone, Debug)]
pub enum Answer {
    /// A reachable state of the configured model falsifies it, or leaves it undefined. The diagnostic has the trace.
    Violated(Box<Diagnostic>),
    /// A trace of another small instance falsifies it.
    False(Box<ViolatingTrace>),
    /// A step falsifies it from a state that satisfies all formulas that are not false.
    NotInductive(Box<Counterexample>),
    /// The search without sorts has found a trace or a step that falsifies it.
    Sampled(Box<SampledCounterexample>),
    /// No such step was found, but neither was a proof.
    NotProved(Obstacle),
    /// It is proved.
    Proved(Support),
}

/// What a proof uses directly.
#[derive(Clone, Debug, Default)]
pub struct Support {
    /// The other properties and conjuncts.
    pub names: Vec<String>,
    /// Whether it also uses types or conjuncts that this run or an earlier one has inferred.
    pub is_inferred: bool,
}

/// Why a formula without a counterexample is not proved.
#[derive(Clone, Debug)]
pub enum Obstacle {
    /// Its induction needs these formulas, which are not proved.
    Needs {
        /// Their names.
        names: Vec<String>,
        /// Whether all formulas together preserve it in a small instance.
        holds_if_small: bool,
    },
    /// Its proof waits until no other formula has a counterexample.
    Postponed {
        /// Whether all formulas together preserve it in a small instance.
        holds_if_small: bool,
    },
    /// The solver has left an obligation open.
    Open {
        /// Its id.
        id: String,
        /// The action of the obligation, or its other role.
        step: String,
        /// The conjunct, or the term that may be undefined.
        span: Span,
        /// What probably blocks the proof.
        cause: String,
        /// Whether all formulas together preserve it in a small instance.
        holds_if_small: bool,
    },
    /// It is no invariant or step property, or was not attempted for this reason.
    Other(String),
}

impl Answer {
    /// The answer in words.
    pub fn label(&self) -> &'static str {
        match self {
            Self::Violated(_) | Self::False(_) => "false",
            Self::Sampled(found) if found.is_violation() => "false",
            Self::NotInductive(_) | Self::Sampled(_) => "not inductive",
            Self::NotProved(
                Obstacle::Needs { holds_if_small: true, .. }
                | Obstacle::Postponed { holds_if_small: true }
                | Obstacle::Open { holds_if_small: true, .. },
            ) => "inductive on small instances, not proved",
            Self::NotProved(_) => "not proved",
            Self::Proved(_) => "proved",
        }
    }

    /// Whether it has a trace or a step.
    pub fn is_counterexample(&self) -> bool {
        !matches!(self, Self::NotProved(_) | Self::Proved(_))
    }

    /// Whether it has a counterexample to induction.
    pub fn is_not_inductive(&self) -> bool {
        self.is_counterexample() && !self.is_false()
    }

    /// Whether the formula is no invariant.
    pub fn is_false(&self) -> bool {
        matches!(self, Self::Violated(_) | Self::False(_))
            || matches!(self, Self::Sampled(it) if it.is_violation())
    }
}
