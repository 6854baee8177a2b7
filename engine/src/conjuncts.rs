//! Judges candidate conjuncts of an invariant together with the properties of a module, for `paxprove try`.
//!
//! ```text
//! module + conjuncts ─model check→ the false ones ─samples, circuit→ those not inductive ─solver→ the proved ones
//! ```
//!
//! Sound: each conjunct becomes a theorem `Spec => []Conjunct`, and counts as proved only by its ordinary verdict.

mod actions;
pub mod skeleton;

use std::collections::BTreeSet;
use std::path::Path;

use anyhow::Result;
use audit::run::Run;
use audit::scope::witnesses;
use infer::{SUM_NAME, sum_definition, used_names};
use lang::ast::{self, Statement, UnitKind};
use lang::diag::{Code, Diagnostic};
use problem::Problem;
use problem::conjuncts::{PREFIX, SOURCE, definitions, is_conjunct_name};
use problem::select::Selection;
use problem::source::Source;
use project::load::{LoadedModule, add_standard};
use sorted_prover::answers::{Answer, Judged, Judging, Obstacle, Origin, PASS, Support};
use sorted_prover::decomposed::{PLAIN, TRAILS};
use sorted_prover::solving::Solving;
use verdict::exit::ExitStatus;
use verdict::theorem::TheoremStatus;
use verdict::wording::listed;

use crate::driver::{self, Purpose, Request};

/// The standard modules that a conjunct may use although the module does not extend them.
const STANDARD: [&str; 3] = ["Integers", "FiniteSets", "Sequences"];

/// The result of judging.
#[derive(Debug)]
pub struct Judgment {
    /// The proof of the properties and of the conjuncts that are not false.
    pub run: Run,
    /// The properties, and then the conjuncts. It is empty if the module, a conjunct or the model has an error.
    pub judged: Vec<Judged>,
    /// What the new conjuncts need.
    pub prelude: Prelude,
}

/// What is added to a module before new conjuncts.
#[derive(Clone, Debug, Default)]
pub struct Prelude {
    /// Standard modules.
    imports: Vec<&'static str>,
    /// The definition of the operator with which inferred conjuncts write sums, or nothing.
    sum: String,
}

impl Judgment {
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

/// Judges conjuncts, each a formula or the name of a definition, with the properties of a module whose configuration
/// is attached. An error means that a query could not be written to a file.
pub fn judge(
    file: &Path,
    loaded: &LoadedModule,
    conjuncts: &[String],
    solving: &Solving<'_>,
) -> Result<Judgment> {
    judge_with(file, loaded, conjuncts, Judging::default(), solving)
}

/// [`judge`] with options. Each counterexample is passed to [`Solving::on_answer`] when it is found.
pub fn judge_with(
    file: &Path,
    loaded: &LoadedModule,
    conjuncts: &[String],
    judging: Judging,
    solving: &Solving<'_>,
) -> Result<Judgment> {
    let candidates = candidates(loaded, conjuncts);
    let (mut problem, prelude) = well_formed(file, loaded, &candidates);
    // An error of sort inference leaves a typed module, and the kernel may still prove the theorems that it concerns.
    if problem.typed.is_none() {
        return Ok(Judgment { run: Run::unproved(problem, None), judged: Vec::new(), prelude });
    }

    let violated = problem.model.as_ref().map_or_default(|model| model.violated_invariants(solving));
    let origin = |name: &str| {
        candidates.iter().find(|(it, _)| it == name).map_or(Origin::Property, |(_, origin)| origin.clone())
    };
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

    let extras = if judging.only.is_some() { TRAILS } else { PLAIN };
    let request = Request { purpose: Purpose::Judge(judging), ..Request::new(problem, extras) };
    let report_answer = solving.on_answer;
    let on_answer = |problem: &Problem, judged: &Judged| {
        // What is false without the bounding overrides is judged again with them.
        if !judged.answer.is_false() || problem.model.iter().all(|model| model.family().dropped.is_empty()) {
            report_answer(problem, &Judged { origin: origin(&judged.name), ..judged.clone() });
        }
    };
    // Only a success is reported with its scope.
    let finish = |run: &mut Run| {
        let mut answers = run.proof.iter().flat_map(|proof| proof.findings.answers.values());
        if violated.is_empty() && answers.all(|it| matches!(it, Answer::Proved(_) | Answer::False(_))) {
            witnesses::check(run, solving.stop);
        }
    };
    let run = driver::prove_with(
        request,
        &Selection::default(),
        &Solving { on_answer: &on_answer, ..*solving },
        &finish,
    )?;

    let mut judged = answers(&run, &origin);
    if run.proof.is_some() {
        judged.extend(violated);
    }
    judged.sort_by_key(|it| candidates.iter().position(|(name, _)| *name == it.name));
    Ok(Judgment { run, judged, prelude })
}

/// The saved conjuncts and the given ones, by name.
fn candidates(loaded: &LoadedModule, conjuncts: &[String]) -> Vec<(String, Origin)> {
    let root = &loaded.root;
    let defined: BTreeSet<&str> = definitions(root).map(|name| name.text.as_str()).collect();
    let saved = definitions(root).filter(|name| is_conjunct_name(&name.text));
    let mut all: Vec<(String, Origin)> = saved.map(|name| (name.text.clone(), Origin::Definition)).collect();

    // The configuration would replace a new conjunct with a name that it binds.
    let is_bound = |name: &str| {
        loaded.configuration.iter().flat_map(|it| &it.config.bindings).any(|it| it.name.text == name)
    };
    let mut fresh = (1..=u32::MAX)
        .map(|number| format!("{PREFIX}{number}"))
        .filter(|it| !defined.contains(&**it) && !is_bound(it));
    for text in conjuncts.iter().map(|text| text.trim()) {
        if !defined.contains(text) {
            all.extend(fresh.next().map(|name| (name, Origin::New(text.to_owned()))));
        } else if all.iter().all(|(name, _)| name != text) {
            all.push((text.to_owned(), Origin::Definition));
        }
    }
    all
}

/// The text that defines new conjuncts, each with its name, after their prelude.
pub fn definitions_text<'c>(
    conjuncts: impl Iterator<Item = (&'c str, &'c str)>,
    prelude: &Prelude,
) -> String {
    let imports = prelude.imports.iter().map(|name| format!("LOCAL INSTANCE {name}\n"));
    let definition = |(name, text): (&str, &str)| {
        // The lines of a list of conjuncts must stay aligned.
        if text.contains('\n') {
            format!("{name} ==\n  {}\n", text.replace('\n', "\n  "))
        } else {
            format!("{name} == {text}\n")
        }
    };
    imports.chain([prelude.sum.clone()]).chain(conjuncts.map(definition)).collect()
}

/// The module with the candidates and the fewest standard modules that they need, or else with its errors.
fn well_formed(file: &Path, loaded: &LoadedModule, candidates: &[(String, Origin)]) -> (Problem, Prelude) {
    let analyze = |loaded: Source| problem::pose(file, loaded);
    let call = format!("{SUM_NAME}(");
    let has_sum = candidates.iter().any(|(_, it)| matches!(it, Origin::New(text) if text.contains(&call)));
    let module = has_sum.then(|| analyze(loaded.clone().into()).typed).flatten();
    let without_sum = module.filter(|it| !used_names(it).contains(SUM_NAME));
    let sum = without_sum.map_or_default(|it| sum_definition(&it, SUM_NAME));

    let with = |imports| {
        let prelude = Prelude { imports, sum: sum.clone() };
        (analyze(with_candidates(loaded.clone(), candidates, &prelude)), prelude)
    };
    let plain = with(Vec::new());
    let has_unknown_name =
        plain.0.diagnostics.iter().any(|it| matches!(it.code.0, "unknown-name" | "unknown-operator"));
    if !has_unknown_name || candidates.iter().all(|(_, origin)| *origin == Origin::Definition) {
        return plain;
    }

    let mut fronts = import_choices().into_iter().skip(1).map(with);
    fronts.find(|(problem, _)| problem.typed.is_some()).unwrap_or(plain)
}

/// The sets of standard modules that may be imported for new conjuncts, the smallest first.
pub fn import_choices() -> Vec<Vec<&'static str>> {
    let mut subsets = vec![Vec::new()];
    for name in STANDARD {
        subsets.extend(subsets.clone().into_iter().map(|subset| [subset, vec![name]].concat()));
    }
    subsets.sort_by_key(Vec::len);
    subsets
}

/// Adds the definitions of the new candidates to a module, and a theorem for each candidate and property.
fn with_candidates(mut loaded: LoadedModule, candidates: &[(String, Origin)], prelude: &Prelude) -> Source {
    let new = candidates.iter().filter_map(|(name, origin)| {
        if let Origin::New(text) = origin { Some((name.as_str(), text.as_str())) } else { None }
    });
    let text = definitions_text(new.clone(), prelude);
    let parsed =
        lang::parse::parse_declarations(&mut loaded.sources, SOURCE, "Conjuncts", text.trim_suffix('\n'));
    let text = loaded.sources.files.iter().next_back().map_or_default(|it| it.text.to_string());
    if !parsed.has_errors() {
        let names: Vec<&str> = new.map(|(name, _)| name).collect();
        loaded.diagnostics.extend(extra_unit(&parsed.value, &names, &text));
    }
    loaded.diagnostics.extend(parsed.diagnostics);
    loaded.root.units.extend(parsed.value.units);
    for name in &prelude.imports {
        add_standard(name, &mut loaded.sources, &mut loaded.library);
    }

    let mut config = loaded.configuration.as_ref().map_or_default(|it| it.config.clone());
    if loaded.configuration.is_none() {
        config.specification = specification_of_theorems(&loaded.root);
    }
    let is_new = |name: &&ast::Name| {
        candidates.iter().any(|(it, _)| *it == name.text)
            && config.invariants.iter().all(|it| it.text != name.text)
    };
    let added: Vec<ast::Name> = definitions(&loaded.root).filter(is_new).cloned().collect();
    // The proof of a step may assume the earlier formulas after it, so a property may just follow from the conjuncts.
    config.invariants.splice(0..0, added);

    Source::with_config(loaded, &config)
}

/// An error if the text of a conjunct goes on after its formula: with an `ASSUME`, a definition or the end of the
/// module, for example. `module` is the parse of `text`, which defines the conjuncts with these names last.
fn extra_unit(module: &ast::Module, names: &[&str], text: &str) -> Option<Diagnostic> {
    let defines =
        |unit: &ast::Unit, name: &str| matches!(&unit.kind, UnitKind::Operator(it) if it.name.text == name);
    let first = names.first()?;
    let units: Vec<&ast::Unit> = module.units.iter().skip_while(|unit| !defines(unit, first)).collect();

    let n_expected = units.iter().zip(names).take_while(|(unit, name)| defines(unit, name)).count();
    let ends_early = n_expected < names.len() || (module.span.end as usize) < text.trim_end().len();
    let unit = units.get(n_expected).or(units.last().filter(|_| ends_early))?;

    let error =
        Diagnostic::error(Code("invalid-conjunct"), "a conjunct must be a single formula", unit.span, "");
    Some(error.help("write assumptions and definitions into the module, or use `LET`"))
}

/// The `Spec` of the last theorem `Spec => P`.
fn specification_of_theorems(root: &ast::Module) -> Option<ast::Name> {
    root.units.iter().rev().find_map(|unit| {
        let UnitKind::Theorem(ast::Theorem { statement: Statement::Formula(formula), .. }) = &unit.kind
        else {
            return None;
        };
        let ast::ExprKind::Infix { operator, left, right } = &*formula.kind else { return None };
        let is_temporal =
            matches!(&*right.kind, ast::ExprKind::Prefix { operator, .. } if operator.text == "[]");
        let ast::ExprKind::Name(name) = &*left.kind else { return None };
        (operator.text == "=>" && is_temporal).then(|| name.clone())
    })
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
        let answer = match (&verdict.status, proof.findings.answers.get(&plan.fact).cloned()) {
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
        if plan.root {
            let (name, span, fact) = (plan.name.clone(), plan.span, Some(plan.fact));
            judged.push(Judged { origin: origin(&name), name, span, fact, answer });
        }
    }
    judged
}
