//! Judges candidate conjuncts of an invariant together with the properties of a module, for `paxprove try`.
//!
//! ```text
//! module + conjuncts ─model check→ the false ones ─samples, circuit→ those not inductive ─solver→ the proved ones
//! ```
//!
//! Sound: each conjunct becomes a theorem `Spec => []Conjunct`, and counts as proved only by its ordinary verdict.

mod actions;
mod given;
pub mod skeleton;

use std::path::Path;

use anyhow::Result;
use audit::run::Run;
use audit::statuses::checks::Failure;
use lang::ast::{self, UnitKind};
use problem::Problem;
use problem::conjuncts::is_conjunct_name;
use problem::select::Selection;
use problem::source::Source;
use project::load::LoadedModule;
use sorted_prover::answers::{Answer, Judged, Judging, Obstacle, Origin, PASS, Support};
use sorted_prover::decomposed::{PLAIN, TRAILS};
use sorted_prover::solving::Solving;
pub use untyped::table::{Cell, Row, Status};
use verdict::exit::ExitStatus;
use verdict::gate::Demand;
use verdict::theorem::TheoremStatus;
use verdict::wording::listed;

use self::given::Given;
pub use self::given::import_choices;
use crate::driver::{self, LastChecks, Purpose, Request};

/// The result of judging.
#[derive(Debug)]
pub struct Judgment {
    /// The proof of the properties and of the conjuncts that are not false.
    pub run: Run,
    /// The properties, and then the conjuncts. It is empty if the module, a conjunct or the model has an error.
    pub judged: Vec<Judged>,
    given: Given,
}

impl Judgment {
    /// The text that saves the new conjuncts that are not false in the module; empty if there are none.
    pub fn new_definitions(&self) -> String {
        self.given.saving_text(&|name| self.judged.iter().any(|it| it.name == name && !it.answer.is_false()))
    }

    /// The rows of its tables. A formula with a counterexample has none, unless a table has found that.
    pub fn rows(&self) -> impl Iterator<Item = &Row> {
        self.run.ledger.tables().flat_map(|it| &it.table.rows)
    }

    /// How the search has ended: with success if everything has a proof, and with a refutation only for the configured
    /// model. The exit code also depends on the kernel.
    pub fn search_status(&self) -> ExitStatus {
        let of_run = audit::run::search_status(&self.run);
        if self.judged.is_empty() || matches!(of_run, ExitStatus::Internal | ExitStatus::Vacuous) {
            return of_run.and(ExitStatus::NothingSelected);
        }

        let status = |judged: &Judged| {
            if judged.answer.is_false() {
                ExitStatus::Refuted
            } else if matches!(judged.answer, Answer::Proved(_)) {
                ExitStatus::Proved
            } else {
                ExitStatus::Undecided
            }
        };
        let of_verdicts =
            self.run.proof.as_ref().map_or(ExitStatus::Undecided, |proof| proof.verdicts.exit());
        // The theorems of an inner module are not among those that are judged.
        let is_stale =
            self.run.problem.diagnostics.iter().any(|it| it.code == project::omissions::STALE_TRANSLATION);
        let of_source = if is_stale { ExitStatus::Undecided } else { ExitStatus::Proved };
        self.judged.iter().map(status).fold(of_verdicts.and(of_source), ExitStatus::and)
    }
}

/// Whether an id has the form of one that only judging creates.
pub fn is_obstacle_id(id: &str) -> bool {
    let is_pass = |part: &str| part.strip_prefix(PASS).is_some_and(|number| number.parse::<u32>().is_ok());
    id.split('.').any(|part| is_conjunct_name(part) || is_pass(part))
}

/// Judges conjuncts, each a formula, a definition or the name of one, with the properties of a module whose configuration
/// is attached. An error means that a query could not be written to a file.
pub fn judge(
    file: &Path,
    loaded: &LoadedModule,
    conjuncts: &[String],
    solving: &Solving<'_>,
) -> Result<Judgment> {
    judge_with(file, loaded, conjuncts, Judging::default(), Demand::Waived, solving)
}

/// [`judge`] with options. Each counterexample is passed to [`Solving::on_answer`] when it is found. The `kernel` is asked
/// only about a success.
pub fn judge_with(
    file: &Path,
    loaded: &LoadedModule,
    conjuncts: &[String],
    mut judging: Judging,
    kernel: Demand,
    solving: &Solving<'_>,
) -> Result<Judgment> {
    let mut given = Given::new(loaded, conjuncts);
    let mut problem = given.pose(file, loaded);
    // An error of sort inference leaves a typed module, and the kernel may still prove the theorems that it concerns.
    if problem.typed.is_none() {
        return Ok(Judgment { run: Run::unproved(problem, None), judged: Vec::new(), given });
    }

    let violated = problem.model.as_ref().map_or_default(|model| model.violated_invariants(solving));
    let origin = |name: &str| given.origin(name);
    let of_violation = |(name, diagnostic): (ast::Name, _)| Judged {
        origin: origin(&name.text),
        name: name.text,
        span: name.span,
        fact: None,
        answer: Answer::Violated(Box::new(diagnostic)),
    };
    let violated: Vec<Judged> = violated.into_iter().map(of_violation).collect();
    for judged in &violated {
        (solving.on_answer)(&problem, judged);
    }

    let is_violated = |name: &str| violated.iter().any(|it| it.name == name);
    if !violated.is_empty() {
        let Problem { sources, mut ast, library, model, .. } = problem;
        ast.units.retain(|unit| !theorem_name(unit).is_some_and(is_violated));
        let loaded = Source::from_parsed(sources, ast, library, model);
        problem = problem::pose(file, loaded);
    }

    judging.conjuncts = given.names().filter(|name| !is_violated(name)).map(str::to_owned).collect();
    let extras = if judging.only.is_some() { TRAILS } else { PLAIN };
    let request = Request { purpose: Purpose::Judge(judging), kernel, ..Request::new(problem, extras) };
    let report_answer = solving.on_answer;
    let on_answer = |problem: &Problem, judged: &Judged| {
        // What is false without the bounding overrides is judged again with them.
        if !judged.answer.is_false() || problem.model.iter().all(|model| !model.family().is_unbounded()) {
            report_answer(problem, &Judged { origin: origin(&judged.name), ..judged.clone() });
        }
    };
    let last_checks = if violated.is_empty() { LastChecks::Due } else { LastChecks::Skipped };
    let solving = Solving { on_answer: &on_answer, ..*solving };
    let run = driver::prove_with(request, &Selection::default(), &solving, last_checks)?;

    let mut judged = answers(&run, &origin);
    if run.proof.is_some() {
        judged.extend(violated);
    }
    judged.sort_by_key(|it| given.names().position(|name| name == it.name));
    Ok(Judgment { run, judged, given })
}

pub(crate) fn theorem_name(unit: &ast::Unit) -> Option<&str> {
    let UnitKind::Theorem(theorem) = &unit.kind else { return None };
    theorem.name.as_ref().map(|name| name.text.as_str())
}

/// The answers for the theorems of a run. Only a verdict can say that one is proved.
fn answers(run: &Run, origin: &dyn Fn(&str) -> Origin) -> Vec<Judged> {
    let (Some(proof), Some(decomposition)) = (&run.proof, &run.decomposition) else {
        return Vec::new();
    };
    let other = |why: &str| Answer::NotProved(Obstacle::Other(why.to_owned()));

    let mut judged = Vec::new();
    for (plan, verdict) in decomposition.tree.theorems.iter().zip(&proof.verdicts.theorems) {
        let violation = proof.verdicts.failures().find_map(|(check, failure)| {
            let Failure::Violated(found) = failure else { return None };
            check.theorems.contains(&plan.fact).then(|| Answer::Violated(found.clone()))
        });
        let found = proof.findings.answers.get(&plan.fact).cloned();
        let found = found.clone().filter(Answer::is_false).or(violation).or(found);
        let answer = match (&verdict.status, found) {
            (TheoremStatus::Proved, Some(proved @ Answer::Proved(_))) => proved,
            (TheoremStatus::Proved, _) => Answer::Proved(Support::default()),
            (TheoremStatus::Vacuous, _) => other("it holds only vacuously"),
            (TheoremStatus::Blocked { on }, Some(Answer::Proved(_)) | None) => {
                other(&format!("it depends on {}", listed(on)))
            }
            (_, Some(Answer::Proved(_)) | None)
                if decomposition.program.module.facts[plan.fact].rejection.is_some() =>
            {
                other("it has no sorts, and the kernel has not finished a proof")
            }
            (_, Some(Answer::Proved(_)) | None) => {
                other(plan.rejection.as_ref().map_or("it was not attempted", |it| &it.message))
            }
            (_, Some(answer)) => answer,
        };
        // A theorem of an extended module is named only if it keeps the run from succeeding.
        let is_obstacle = !matches!(answer, Answer::Proved(_))
            && !run.problem.is_standard(plan.fact)
            && (verdict.status.is_open() || answer.is_false())
            && proof.verdicts.exit() != ExitStatus::Proved;
        if plan.root || is_obstacle {
            let (name, span, fact) = (plan.name.clone(), plan.span, Some(plan.fact));
            judged.push(Judged { origin: origin(&name), name, span, fact, answer });
        }
    }
    judged
}
