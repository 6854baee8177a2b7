//! `extract`: from a specification to a Rust state machine for each role, and to the theorems that make a
//! distributed run of those machines a behavior of the specification (`docs/soundness/extraction.md`).
//!
//! ```text
//! typed ─inline→ Init, actions ─layout→ roles ─plan→ guarded commands ─locality→ theorems
//!                                                                     ─removal→ one owner for each message
//!                                                                     ─rust→ crate
//! ```
#![allow(clippy::wildcard_enum_match_arm, reason = "each pass handles a few forms, and rejects the others")]

mod inline;
mod layout;
mod locality;
mod plan;
mod removal;
mod runtime;
mod rust;
mod spec;
mod theorems;

use std::fmt::Write as _;
use std::path::Path;

use audit::run::Run;
use lang::diag::{Code, Diagnostic};
use lang::source::Span;
use problem::Problem;
use problem::source::Source;
use sorted_prover::decomposed::{Decomposed, PLAIN, decompose};
use verdict::theorem::TheoremStatus;

use crate::inline::Inliner;
use crate::layout::Layout;
use crate::locality::Locality;
use crate::plan::Action;
use crate::spec::Specification;

/// The prefix of the names of the locality theorems.
pub const THEOREM_PREFIX: &str = "Locality_";

/// The settings of an extraction.
#[derive(Clone, Debug)]
pub struct Options {
    /// The name of the specification, a formula `Init /\ [][Next]_vars`; by default, that of the theorems.
    pub specification: Option<String>,
    /// The runtime crate, if the state machines are to implement its trait.
    pub runtime: Option<Runtime>,
}

/// Where a generated crate finds the runtime crate.
#[derive(Clone, Debug)]
pub enum Runtime {
    /// In this directory.
    At(String),
    /// In a copy among its own files.
    Copied,
}

/// The path of the file that starts the simulation. It is the user's to change, so it is written only once.
pub const MAIN_FILE: &str = "src/main.rs";

/// A generated crate. It is correct only if [`Extraction::unproved_locality`] is empty.
#[derive(Debug)]
pub struct Extraction {
    /// The files, by their paths inside the crate.
    pub files: Vec<(String, String)>,
    /// The roles with their variables and actions, and the parts of the specification that were left out.
    pub summary: String,
    locality: Locality,
}

impl Extraction {
    /// An error for each locality theorem that a run has not proved. If `may_assume`, a proof may depend on
    /// theorems that the run did not select.
    pub fn unproved_locality(&self, run: &Run, may_assume: bool) -> Vec<Diagnostic> {
        let plans = run.decomposition.iter().flat_map(|it| &it.tree.theorems);
        let verdicts = run.proof.iter().flat_map(|proof| &proof.verdicts.theorems);
        let proved: Vec<&str> = (plans.zip(verdicts))
            .filter(|(_, it)| {
                it.status == TheoremStatus::Proved || (may_assume && it.status == TheoremStatus::Partial)
            })
            .map(|(plan, _)| plan.name.as_str())
            .collect();
        let unproved = self.locality.theorems.iter().filter(|it| !proved.contains(&it.name.as_str()));
        let mut errors: Vec<Diagnostic> = unproved.map(|theorem| theorem.failure.clone()).collect();
        errors.dedup_by_key(|error| error.primary.span);
        errors
    }

    /// The number of locality theorems.
    pub fn n_theorems(&self) -> usize {
        self.locality.theorems.len()
    }
}

/// Extracts a module. Returns it with its locality theorems, ready to be proved; or, without an extraction,
/// with the errors that prevent one.
pub fn extract(file: &Path, mut source: Source, options: &Options) -> (Decomposed, Option<Extraction>) {
    let mut problem = problem::pose(file, source.clone());
    if problem.has_errors() {
        return (problem.into(), None);
    }
    let extraction = match translate(&problem, options) {
        Ok(extraction) => extraction,
        Err(error) => {
            problem.diagnostics.push(*error);
            return (problem.into(), None);
        }
    };
    let text = extraction.locality.module();
    let added = source.module.sources.add("the locality theorems", text.as_str());
    let parsed = lang::parse::parse(added, &text);
    source.module.root.units.extend(parsed.value.units);
    source.module.diagnostics.extend(parsed.diagnostics);
    (decompose(problem::pose(file, source), PLAIN), Some(extraction))
}

/// The result of a stage, which stops at the first error.
type Outcome<T> = Result<T, Box<Diagnostic>>;

/// A specification as guarded commands of roles.
struct System<'a> {
    terms: Inliner<'a>,
    specification: Specification,
    layout: Layout,
    actions: Vec<Action>,
}

impl System<'_> {
    /// Whether some action removes messages. Messages in transit then have logical times.
    fn removes_messages(&self) -> bool {
        self.actions.iter().flat_map(|action| action.plan.effects()).any(|effect| !effect.removed.is_empty())
    }
}

fn translate(problem: &Problem, options: &Options) -> Outcome<Extraction> {
    let typed = problem.typed.clone().expect("a module without errors has sorts");
    let mut terms = Inliner { module: typed, sources: &problem.sources };
    let selected = theorems::select_specification(problem, &terms.module, options.specification.as_deref())?;
    let specification = Specification::new(&mut terms, &selected)?;
    let layout = Layout::infer(&terms, &specification, problem)?;
    let (mut actions, mut omitted) = (Vec::new(), Vec::new());
    for disjunct in &specification.disjuncts {
        match plan::plan_action(&mut terms, &layout, disjunct)? {
            Some(action) => actions.push(action),
            None => omitted.push(disjunct.name.clone()),
        }
    }
    let mut system = System { terms, specification, layout, actions };
    let locality = locality::state_theorems(&mut system)?;
    removal::require_one_owner(&system)?;

    let rust::Crate { mut files, obstacle } = rust::generate_crate(&system, &locality, problem, options)?;
    files.push(("locality.tla".to_owned(), locality.module()));
    let mut summary = summarize(&system, &omitted);
    summary.extend(obstacle.map(|reason| format!("no simulation: {reason}\n")));
    Ok(Extraction { files, summary, locality })
}

fn summarize(system: &System<'_>, omitted: &[String]) -> String {
    let System { terms, specification, layout, actions } = system;
    let name = |variable: &_| terms.module.variables[*variable].name.as_str();
    let mut text = String::new();
    if specification.text != theorems::DEFAULT_NAME {
        let _ = writeln!(text, "specification: {}", specification.text);
    }
    let removal = if system.removes_messages() { ", from which nodes remove messages" } else { "" };
    let _ = writeln!(text, "network: {}{removal}", name(&layout.network));
    for (role_idx, role) in layout.roles.iter().enumerate() {
        let variables: Vec<&str> = role.variables.iter().map(|it| name(&it.variable)).collect();
        let own = actions.iter().filter(|action| action.role_idx == role_idx);
        let own: Vec<&str> = own.map(|action| action.name.as_str()).collect();
        let _ = writeln!(text, "role {}: {}; actions {}", role.name, variables.join(", "), own.join(", "));
    }
    if !layout.history.is_empty() {
        let history: Vec<&str> = layout.history.iter().map(name).collect();
        let _ = writeln!(text, "history, not extracted: {}", history.join(", "));
    }
    if !omitted.is_empty() {
        let _ = writeln!(text, "actions of no node, not extracted: {}", omitted.join(", "));
    }
    text
}

/// The error for a construct that has no translation.
fn not_executable(message: impl Into<String>, span: Span, help: &str) -> Box<Diagnostic> {
    Box::new(Diagnostic::error(Code("not-executable"), message, span, "").help(help))
}

/// The error for an expression that a node cannot evaluate alone.
fn not_local(message: impl Into<String>, span: Span, help: &str) -> Box<Diagnostic> {
    Box::new(Diagnostic::error(Code("not-local"), message, span, "").help(help))
}
