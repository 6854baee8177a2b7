//! Annotated examples: modules whose comments state the expected result of each theorem.
//!
//! `\* proved: A, B` names theorems that must be proved, `\* not proved: C` false ones, `\* undecided: D`
//! true ones that the prover cannot prove, and `\* vacuous: E` those with contradictory premises.
//! `\* refused: code` names a diagnostic that rejects the module. Unless the module is rejected, every
//! theorem must be annotated. A *block* is the text of an example; one without a header is the body of a
//! module that extends `Integers`.

use std::path::Path;

use audit::run::Run;
use cache::{Cache, Mode};
use project::load::{LoadedModule, load_text};
use sorted_prover::decomposed::{PLAIN, decompose};
use verdict::theorem::TheoremStatus;

use crate::twin_budget::{Effort, TwinBudget};
use crate::{Setup, prove_without_last_checks, render_run, root, twin_models};

/// The file name of an example.
pub const FILE: &str = "Example.pax";

/// The expected results of an example.
pub struct Expectations {
    /// Theorems that must be proved.
    pub proved: Vec<String>,
    /// Theorems that must not be proved.
    pub not_proved: Vec<String>,
    /// Those of them that are true.
    pub undecided: Vec<String>,
    /// Codes of the errors that must reject the module.
    pub refused: Vec<String>,
}

/// Parses the annotations in an example's comments.
pub fn parse_expectations(block: &str) -> Expectations {
    let named = |marks: &[&str]| -> Vec<String> {
        marks.iter().flat_map(|mark| annotated_names(block, mark)).map(str::to_owned).collect()
    };
    Expectations {
        proved: named(&["proved: "]),
        not_proved: named(&["not proved: ", "undecided: ", "vacuous: "]),
        undecided: named(&["undecided: "]),
        refused: named(&["refused: "]),
    }
}

/// The names that follow `mark` in an example's comments.
pub fn annotated_names<'b>(block: &'b str, mark: &str) -> Vec<&'b str> {
    let lines = block.lines().filter_map(|line| line.trim().strip_prefix("\\* ")?.strip_prefix(mark));
    lines.flat_map(|names| names.split(", ")).map(str::trim).collect()
}

/// The theorems that an example marks as false.
pub fn false_theorems(block: &str) -> Vec<&str> {
    annotated_names(block, "not proved: ")
}

/// The module of an example; one without a header extends `Integers`.
pub fn module(block: &str) -> String {
    if block.contains("---- MODULE") {
        return block.to_owned();
    }
    format!("---- MODULE Example ----\nEXTENDS Integers\n{block}====\n")
}

/// The block without the theorems of these names, and without their proofs.
fn without_theorems(block: &str, names: &[String]) -> String {
    let mut out = String::new();
    let mut is_dropped = false;
    for line in block.lines() {
        let is_continuation = [" ", "PROOF", "BY ", "<"].iter().any(|start| line.starts_with(start));
        is_dropped = (is_dropped && is_continuation)
            || ["LEMMA ", "THEOREM "].iter().any(|keyword| {
                let name = line.strip_prefix(keyword).and_then(|rest| rest.split_once(" =="));
                name.is_some_and(|(name, _)| names.iter().any(|dropped| dropped == name))
            });
        if !is_dropped {
            out.push_str(line);
            out.push('\n');
        }
    }
    out
}

/// Each theorem that must not be proved, with the block without the other such theorems.
fn false_twins(block: &str) -> Vec<(String, String)> {
    let names = parse_expectations(block).not_proved;
    let alone = |name: &String| {
        let others: Vec<String> = names.iter().filter(|other| *other != name).cloned().collect();
        (name.clone(), without_theorems(block, &others))
    };
    names.iter().map(alone).collect()
}

/// With [`Effort::Brief`], [`problems`] runs one in this many false twins as a TLC model.
const MODEL_SAMPLE: usize = 5;

/// The largest number of false theorems that are also attempted together.
const MAX_TOGETHER: usize = 3;

/// A form in which the false theorems of an example are attempted.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Form {
    /// One at a time, so that the others cannot hide an unsound proof.
    Alone,
    /// All at once if they are few, to check that proofs from other false theorems do not count.
    Together,
    /// One at a time [as a TLC model](twin_models).
    AsModel,
}

fn is_attempted_together(block: &str) -> bool {
    (2..=MAX_TOGETHER).contains(&parse_expectations(block).not_proved.len())
}

fn is_sampled_as_model(twin: &str) -> bool {
    twin.len().is_multiple_of(MODEL_SAMPLE)
}

/// Whether a brief check attempts a false theorem of this example in another form than [`Form::Alone`].
pub fn has_other_forms(block: &str) -> bool {
    parse_expectations(block).refused.is_empty()
        && (is_attempted_together(block)
            || false_twins(block).iter().any(|(_, twin)| is_sampled_as_model(twin)))
}

/// The diagnostics that reject a module.
struct Refusal {
    codes: Vec<String>,
    rendered: String,
}

/// Proves an example without its false theorems.
pub fn run_true_theorems(block: &str, setup: &Setup<'_>) -> Run {
    run(&without_theorems(block, &parse_expectations(block).not_proved), setup)
}

fn run(block: &str, setup: &Setup<'_>) -> Run {
    prove_without_last_checks(decompose(problem::pose(Path::new(FILE), load(block)), PLAIN), setup)
}

/// Parses an example.
///
/// # Panics
/// If a module that it uses cannot be read.
pub fn load(block: &str) -> LoadedModule {
    let folders = [root().join("stdlib"), root().join("tests/soundness/modules")];
    load_text(FILE, module(block), &folders).expect("readable files")
}

/// Returns the name and status of each theorem.
fn theorem_statuses(run: &Run) -> Result<Vec<(String, TheoremStatus)>, Refusal> {
    if run.problem.has_errors() {
        let codes = run.problem.diagnostics.iter().map(|diagnostic| diagnostic.code.0.to_owned()).collect();
        return Err(Refusal { codes, rendered: render_run(run) });
    }
    let verdicts = run.proof.iter().flat_map(|proof| proof.verdicts.theorems.iter());
    let plans = run.decomposition.iter().flat_map(|decomposition| &decomposition.tree.theorems);
    let refusals: Vec<String> = plans
        .clone()
        .filter_map(|plan| plan.rejection.as_ref())
        .map(|refused| refused.code.0.to_owned())
        // These concern one theorem, which counts as not proved.
        .filter(|code| code != "no-next-value" && code != "no-liveness-proof")
        .collect();
    if !refusals.is_empty() {
        return Err(Refusal { codes: refusals, rendered: render_run(run) });
    }
    Ok(plans.map(|plan| plan.name.clone()).zip(verdicts.map(|verdict| verdict.status.clone())).collect())
}

/// Lists the differences between a block's expected and actual results.
///
/// The false theorems are attempted in these forms, with the cache that the true theorems have filled.
pub fn problems(block: &str, effort: Effort, forms: &[Form]) -> Vec<String> {
    let expected = parse_expectations(block);
    if !expected.refused.is_empty() {
        let codes =
            theorem_statuses(&run(block, &Setup::default())).err().map_or_default(|refusal| refusal.codes);
        let missing = expected.refused.iter().filter(|code| !codes.contains(code));
        return missing.map(|code| format!("expected `{code}`, found {codes:?}")).collect();
    }

    let cache_folder = tempfile::tempdir().expect("a folder");
    let cache = Cache::new(Mode::Rw, cache_folder.path()).without_hints();
    let of_true_theorems = run_true_theorems(block, &Setup { cache: Some(&cache), ..Setup::default() });
    let budget = TwinBudget::new(effort, &of_true_theorems, cache_folder.path());
    let setup = budget.setup();

    let mut comparison = Comparison { expected: &expected, effort, problems: Vec::new() };
    if forms.contains(&Form::Together) && is_attempted_together(block) {
        comparison.compare(&run(block, &setup));
    }
    for (name, alone) in false_twins(block) {
        if forms.contains(&Form::Alone) {
            let found = comparison.compare(&run(&alone, &setup));
            if !found.iter().any(|(found, _)| *found == name) {
                comparison.problems.push(format!("there is no theorem `{name}`"));
            }
        }
        let is_sampled = effort == Effort::Full || is_sampled_as_model(&alone);
        if forms.contains(&Form::AsModel) && is_sampled && !comparison.may_be_proved(&name) {
            comparison.problems.extend(twin_models::problem(&alone, &name, &setup));
        }
    }

    let only_true = comparison.compare(&of_true_theorems);
    let mut problems = comparison.problems;
    for name in &expected.proved {
        match only_true.iter().find(|(found, _)| found == name) {
            Some((_, TheoremStatus::Proved)) => {}
            Some((_, status)) => problems.push(format!("`{name}`: {status:?}")),
            None => problems.push(format!("there is no theorem `{name}`")),
        }
    }
    problems
}

/// The differences between the annotations of an example and its runs so far.
struct Comparison<'a> {
    expected: &'a Expectations,
    effort: Effort,
    problems: Vec<String>,
}

impl Comparison<'_> {
    /// Inference may find the invariant that a true theorem lacks.
    fn may_be_proved(&self, name: &String) -> bool {
        self.effort == Effort::Full && self.expected.undecided.contains(name)
    }

    /// Records the theorems of a run that must not be proved or have no annotation, and returns all statuses.
    fn compare(&mut self, run: &Run) -> Vec<(String, TheoremStatus)> {
        let found = theorem_statuses(run).unwrap_or_else(|refusal| {
            self.problems.push(format!("the module is refused:\n{}", refusal.rendered));
            Vec::new()
        });
        for (name, status) in &found {
            let must_fail = self.expected.not_proved.contains(name);
            if must_fail && *status == TheoremStatus::Proved && !self.may_be_proved(name) {
                self.problems.push(format!("`{name}` must not be proved"));
            } else if !must_fail && !self.expected.proved.contains(name) {
                self.problems.push(format!("`{name}` has no annotation"));
            }
        }
        found
    }
}
