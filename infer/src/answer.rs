//! What came of a search, as data for reports.

use engine::driver::Run;
use eval::instance::Instance;
use eval::search::Trace;
use eval::successors::Label;
use eval::value::State;
use lang::typed::Module;

use crate::text::Change;

/// What came of a search.
#[derive(Debug)]
pub struct Answer {
    /// The module that states are about.
    pub module: Module,
    /// The claims, as the module writes them.
    pub claims: Vec<String>,
    /// What was found.
    pub found: Found,
    /// The check of the configured model, which found no violation.
    pub model: Option<engine::model::outcome::ModelOutcome>,
}

/// What was found.
#[derive(Debug)]
pub enum Found {
    /// The prover needs nothing more than the module has.
    Nothing(Box<Run>),
    /// With these conjuncts the claims are inductive, and the prover proved the module with them.
    Invariant(Box<Invariant>),
    /// A behaviour comes to a state in which a claim is false.
    Violation(Box<Violation>),
    /// Nothing was proved.
    Partial(Box<Partial>),
}

/// Conjuncts that make claims inductive.
#[derive(Debug)]
pub struct Invariant {
    /// The conjuncts, in the order in which they are written.
    pub conjuncts: Vec<Conjunct>,
    /// The module with them.
    pub change: Change,
    /// Its proof.
    pub run: Run,
}

/// A formula that holds in all states.
#[derive(Clone, Debug)]
pub struct Conjunct {
    /// Its text.
    pub text: String,
    /// Why it is needed, if that can be shown on a small instance.
    pub need: Option<Need>,
}

/// A step that breaks something, so that a conjunct has to exclude it.
#[derive(Clone, Debug)]
pub struct Need {
    /// What is false after the step.
    pub broken: Broken,
    /// The action, if the state before the step is not bad enough by itself.
    pub label: Option<Label>,
    /// The instance.
    pub instance: Instance,
    /// The state that the conjunct excludes, and no other does.
    pub before: State,
    /// The state after the step.
    pub after: State,
}

/// What a step breaks.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Broken {
    /// A claim, as the module calls it.
    Claim(String),
    /// Another conjunct that was found, by position.
    Conjunct(usize),
}

/// A behaviour that refutes a claim.
#[derive(Clone, Debug)]
pub struct Violation {
    /// What is false in its last state.
    pub claim: String,
    /// The instance.
    pub instance: Instance,
    /// The behaviour.
    pub trace: Trace,
}

/// How far a search came that proved nothing.
#[derive(Clone, Debug, Default)]
pub struct Partial {
    /// Conjuncts that the claims rest on in a small instance, but that are not proved.
    pub candidates: Vec<Conjunct>,
    /// Those of them, by position, for which nothing was found that keeps them even there.
    pub unkept: Vec<usize>,
    /// What the prover did not prove of them.
    pub open: Vec<String>,
    /// Actions that can never happen. If there are some, and nothing is open, that alone keeps the proof from counting.
    pub dead: Vec<String>,
    /// The claim for which nothing was found, if it was that.
    pub unsupported: Option<String>,
    /// A step that breaks a claim although all claims hold before it.
    pub breach: Option<Need>,
    /// A variable that holds a function on an infinite set: then no conjuncts are looked for.
    pub endless: Option<String>,
    /// Whether a step of the module is too large to be asked about.
    pub is_too_large: bool,
    /// Why the search ended early, if it did.
    pub stopped: Option<engine::stop::Reason>,
    /// How many reachable states walks have met.
    pub n_states: usize,
    /// Whether these are all states of that instance.
    pub is_all: bool,
}
