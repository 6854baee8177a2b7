//! `extract`: from a specification to a Rust state machine for each role, and to the theorems that make a
//! distributed run of those machines a behavior of the specification (`docs/soundness/extraction.md`).
//!
//! ```text
//! typed ─inline→ Init, actions ─layout→ roles ─plan→ guarded commands ─locality→ theorems
//!                                                                     ─rust→ crate
//! ```
#![allow(clippy::wildcard_enum_match_arm, reason = "each pass handles a few forms, and rejects the others")]

mod inline;
mod layout;
mod locality;
mod plan;
mod rust;
mod spec;
mod theorems;

use std::fmt::Write as _;
use std::path::Path;

use engine::driver::{self, Front, Run, Until};
use engine::load::LoadedModule;
use engine::resources::StageTimes;
use engine::verdict::TheoremStatus;
use lang::diag::{Code, Diagnostic};
use lang::source::Span;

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
    /// The name of the specification, a formula `Init /\ [][Next]_vars`.
    pub specification: String,
    /// The directory of the runtime crate, if the state machines are to implement its trait.
    pub runtime: Option<String>,
}

/// A generated crate. It is correct only if [`Extraction::unproved_locality`] is empty.
#[derive(Debug)]
pub struct Extraction {
    /// The files, by their paths inside the crate.
    pub files: Vec<(&'static str, String)>,
    /// The roles with their variables and actions, and the parts of the specification that were left out.
    pub summary: String,
    locality: Locality,
}

impl Extraction {
    /// An error for each locality theorem that a run has not proved. If `may_assume`, a proof may depend on
    /// theorems that the run did not select.
    pub fn unproved_locality(&self, run: &Run, may_assume: bool) -> Vec<Diagnostic> {
        let plans = run.front.decomposition.iter().flat_map(|it| &it.tree.theorems);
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
pub fn extract(file: &Path, mut loaded: LoadedModule, options: &Options) -> (Front, Option<Extraction>) {
    let mut front = driver::front(file, loaded.clone(), StageTimes::default(), Until::Typed);
    if front.has_errors() {
        return (front, None);
    }
    let extraction = match translate(&front, options) {
        Ok(extraction) => extraction,
        Err(error) => {
            front.diagnostics.push(*error);
            return (front, None);
        }
    };
    let text = extraction.locality.module();
    let added = loaded.sources.add("the locality theorems", text.as_str());
    let parsed = lang::parse::parse(added, &text);
    loaded.root.units.extend(parsed.value.units);
    loaded.diagnostics.extend(parsed.diagnostics);
    (driver::front(file, loaded, StageTimes::default(), Until::Obligations), Some(extraction))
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

fn translate(front: &Front, options: &Options) -> Outcome<Extraction> {
    let typed = front.typed.clone().expect("a module without errors has sorts");
    let mut terms = Inliner { module: typed, sources: &front.sources };
    let specification = Specification::find(&mut terms, &options.specification, front.ast.name.span)?;
    theorems::require_theorems_about(front, &terms.module, &options.specification)?;
    let layout = Layout::infer(&terms, &specification, front)?;
    let (mut actions, mut omitted) = (Vec::new(), Vec::new());
    for disjunct in &specification.disjuncts {
        match plan::plan_action(&mut terms, &layout, disjunct)? {
            Some(action) => actions.push(action),
            None => omitted.push(disjunct.name.clone()),
        }
    }
    let mut system = System { terms, specification, layout, actions };
    let locality = locality::state_theorems(&mut system, &options.specification)?;
    let mut files = rust::generate_crate(&system, &locality, options)?;
    files.push(("locality.tla", locality.module()));
    Ok(Extraction { files, summary: summarize(&system, &omitted), locality })
}

fn summarize(system: &System<'_>, omitted: &[String]) -> String {
    let System { terms, layout, actions, .. } = system;
    let name = |variable: &_| terms.module.variables[*variable].name.as_str();
    let mut text = format!("network: {}\n", name(&layout.network));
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
