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
use eval::replay::Counterexample;
use infer::{SUM_NAME, sum_definition, used_names};
use lang::ast::{self, Statement, UnitKind};
use lang::diag::{Code, Diagnostic};
use lang::parse;
use lang::source::Span;
use verdict::exit::ExitStatus;
use verdict::theorem::TheoremStatus;
use verdict::times::StageTimes;
use verdict::wording::listed;

use crate::attempt::Solving;
use crate::driver::{self, Front, Purpose, Run, Until};
use crate::evidence::ViolatingTrace;
use crate::load::{LoadedModule, add_standard};
use crate::model;
use crate::model::sampled_counterexamples::SampledCounterexample;
use crate::scope::witnesses;
use crate::select::Selection;

/// The start of the names of conjuncts: `Conjunct1`, `Conjunct2` and so on. Such definitions of a module are always
/// judged.
const PREFIX: &str = "Conjunct";
/// The name of the source that holds the conjuncts of the caller.
pub const SOURCE: &str = "conjuncts";
/// The number of counterexamples to induction that are made small, and that a report shows by default.
pub const N_SHOWN_STEPS: usize = 3;
/// The standard modules that a conjunct may use although the module does not extend them.
const STANDARD: [&str; 3] = ["Integers", "FiniteSets", "Sequences"];

/// The start of the ids of the obligations in which all conjuncts are assumed, before the number of the pass.
pub const PASS: &str = "try";

/// The options of judging.
#[derive(Clone, Debug, Default)]
pub struct Judging {
    /// Whether no proof is attempted once there is a counterexample.
    pub stops_at_counterexample: bool,
    /// The open obligations that get the solver's full budget, and that the run keeps for an explanation.
    pub only: Option<Selection>,
}

impl Judging {
    /// Whether the user has asked about the obligation with this id.
    pub fn selects(&self, id: &str) -> bool {
        self.only.as_ref().is_some_and(|it| it.selects(id, None))
    }
}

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

impl Judgment {
    /// How the search has ended: with success if everything has a proof, and with a refutation only for the configured
    /// model. The exit code also depends on the kernel.
    pub fn search_status(&self) -> ExitStatus {
        let of_run = driver::search_status(&self.run);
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
            self.run.front.diagnostics.iter().any(|it| it.code == crate::omissions::STALE_TRANSLATION);
        let of_source = if is_stale { ExitStatus::Undecided } else { ExitStatus::Proved };
        self.judged.iter().map(status).fold(of_verdicts.and(of_source), ExitStatus::and)
    }
}

/// Whether a module has definitions that are judged without being named.
pub fn has_saved_conjuncts(root: &ast::Module) -> bool {
    !saved_conjuncts(root).is_empty()
}

/// The names of those definitions.
pub(crate) fn saved_conjuncts(root: &ast::Module) -> Vec<String> {
    definitions(root).map(|name| name.text.clone()).filter(|name| is_conjunct_name(name)).collect()
}

/// The place of the name of one of them.
pub(crate) fn definition_span(root: &ast::Module, name: &str) -> Option<Span> {
    definitions(root).find(|it| it.text == name).map(|it| it.span)
}

/// Whether an id has the form of one that only judging creates.
pub fn is_obstacle_id(id: &str) -> bool {
    let is_pass = |part: &str| part.strip_prefix(PASS).is_some_and(|number| number.parse::<u32>().is_ok());
    id.split('.').any(|part| is_conjunct_name(part) || is_pass(part))
}

fn is_conjunct_name(name: &str) -> bool {
    name.strip_prefix(PREFIX).is_some_and(|number| number.parse::<u32>().is_ok())
}

fn definitions(root: &ast::Module) -> impl Iterator<Item = &ast::Name> {
    root.units.iter().filter_map(|unit| {
        let UnitKind::Operator(definition) = &unit.kind else { return None };
        definition.params.is_empty().then_some(&definition.name)
    })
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
    let (mut front, prelude) = well_formed(file, loaded, &candidates);
    // An error of sort inference leaves a typed module, and the kernel may still prove the theorems that it concerns.
    if front.typed.is_none() {
        return Ok(Judgment { run: Run { front, proof: None, model: None }, judged: Vec::new(), prelude });
    }

    let violated = front.model.as_ref().map_or_default(|model| model.violated_invariants(solving));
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
        (solving.on_answer)(&front, judged);
    }

    let is_violated = |name: &str| violated.iter().any(|it| it.name == name);
    if !violated.is_empty() {
        let Front { sources, mut ast, library, model, .. } = front;
        ast.units.retain(|unit| !theorem_name(unit).is_some_and(is_violated));
        let loaded = LoadedModule::from_parsed(sources, ast, library, model);
        front = driver::front(file, loaded, StageTimes::default(), Until::Typed);
    }

    if judging.only.is_some() {
        front.extras = Until::Trails.extras();
    }
    front.purpose = Purpose::Judge(judging);
    let report_answer = solving.on_answer;
    let on_answer = |front: &Front, judged: &Judged| {
        // What is false without the bounding overrides is judged again with them.
        if !judged.answer.is_false() || front.model.iter().all(|model| model.family().dropped.is_empty()) {
            report_answer(front, &Judged { origin: origin(&judged.name), ..judged.clone() });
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
        front,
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
fn well_formed(file: &Path, loaded: &LoadedModule, candidates: &[(String, Origin)]) -> (Front, Prelude) {
    let analyze = |loaded| driver::front(file, loaded, StageTimes::default(), Until::Typed);
    let call = format!("{SUM_NAME}(");
    let has_sum = candidates.iter().any(|(_, it)| matches!(it, Origin::New(text) if text.contains(&call)));
    let module = has_sum.then(|| analyze(loaded.clone()).typed).flatten();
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
    fronts.find(|(front, _)| front.typed.is_some()).unwrap_or(plain)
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
fn with_candidates(
    mut loaded: LoadedModule,
    candidates: &[(String, Origin)],
    prelude: &Prelude,
) -> LoadedModule {
    let new = candidates.iter().filter_map(|(name, origin)| {
        if let Origin::New(text) = origin { Some((name.as_str(), text.as_str())) } else { None }
    });
    let text = format!("---- MODULE Conjuncts ----\n{}====\n", definitions_text(new.clone(), prelude));
    let parsed = parse::parse(loaded.sources.add(SOURCE, text.as_str()), &text);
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

    model::prepare_for(&mut loaded, &config);
    loaded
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
    let (Some(proof), Some(decomposition)) = (&run.proof, &run.front.decomposition) else {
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
