//! The open steps of an induction, and the *skeleton*: a lemma for each, which the author finishes with written steps.
//!
//! A skeleton is only text. The lemmas count once the kernel has checked their proofs, like any others.

use std::collections::BTreeSet;

use anyhow::{Result, bail};
use indexmap::{IndexMap, IndexSet};
use lang::ast::{Unit, UnitKind};
use lang::config::{Binding, Replacement, Value};
use lang::parse::parse;
use lang::resolve::{UnparsedNames, resolve};
use lang::resolved::Module;
use lang::source::Span;
use problem::Problem;
use problem::ledger::FilledTable;
use project::load::add_standard;
use serde::{Deserialize, Serialize};
use sorted_prover::answers::Answer;
pub use untyped::table::ID_PREFIX;
use untyped::table::OpenCell;
use verdict::wording::{cut, listed};

use crate::conjuncts::{Judgment, actions, import_choices, theorem_name};

/// The start of the name of the definition that the lemmas assume.
const HYPOTHESES: &str = "Hypotheses";
/// The most characters of a line that an error repeats.
const MAX_LINE: usize = 100;

/// A conjunct that an action is not proved to preserve, or the initial predicate to establish, although all formulas
/// are assumed.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct OpenStep {
    /// Its id, for `explain`.
    pub id: String,
    /// What it states, in words.
    pub claim: String,
    /// The file and the line of its action, if that is a definition.
    pub place: Option<String>,
    /// The other formulas whose proofs wait for it.
    pub waiting: Vec<String>,
    /// Whether it has had all attempts, before the work ran out.
    pub is_given_up: bool,
    /// The formulas that it needs on sampled states besides types, if there are samples.
    pub support: Option<Vec<String>>,
    /// The definition of what its lemma assumes of the state and of the constants.
    pub hypotheses: String,
    /// The lemma that closes it, with a proof to fill in. A step property has none.
    pub lemma: Option<String>,
}

impl Judgment {
    /// The steps that are open, unless a formula has a counterexample.
    pub fn open_steps(&self) -> Vec<OpenStep> {
        let is_open = self.judged.iter().any(|it| matches!(it.answer, Answer::NotProved(_)));
        if !is_open || self.judged.iter().any(|it| it.answer.is_counterexample()) {
            return Vec::new();
        }

        let problem = &self.run.problem;
        let module = resolve(&problem.ast, &problem.library, UnparsedNames::default()).value;
        let defined = module.defs.iter().map(|it| &it.name).chain(module.facts.iter().map(|it| &it.name));
        let mut writer = Writer { problem, module: &module, names: defined.cloned().collect() };
        let mut steps: Vec<OpenStep> =
            self.run.ledger.tables().flat_map(|it| writer.steps(it, self)).collect();
        for step in &mut steps {
            step.waiting.retain(|name| !self.is_proved(name));
        }
        steps
    }

    /// The sorted prover may have proved a formula whose cells are open.
    fn is_proved(&self, name: &str) -> bool {
        self.judged.iter().any(|it| it.name == name && matches!(it.answer, Answer::Proved(_)))
    }

    /// The text of the module with the new conjuncts and the skeleton. The theorems that need the lemmas move behind
    /// them.
    pub fn with_skeleton(&self, steps: &[OpenStep]) -> Result<String> {
        let problem = &self.run.problem;
        let file = problem.ast.span.file;
        let written = parse(file, &problem.sources.files[file].text).value.units;
        let has_variables =
            |units: &[Unit]| units.iter().any(|unit| matches!(unit.kind, UnitKind::Variables(_)));
        if has_variables(&problem.ast.units) && !has_variables(&written) {
            bail!(
                "a skeleton needs the translation of the algorithm in the file; run `paxprove translate` first"
            );
        }

        let conjuncts = self.new_definitions();

        let with_lemma = steps.iter().filter_map(|step| Some([&step.hypotheses, step.lemma.as_ref()?]));
        let units: IndexSet<&str> = with_lemma.flatten().map(String::as_str).collect();
        if units.is_empty() {
            bail!("no open step has a lemma, so there is no skeleton to write");
        }
        let n_new = units.len();
        let skeleton = Vec::from_iter(units).join("\n\n");

        let ModuleParts { start, theorems, end } = self.parts(&written);
        let mut first_error = None;
        for imports in import_choices() {
            let lines: Vec<String> = imports.iter().map(|name| format!("LOCAL INSTANCE {name}\n")).collect();
            let parts = [&start, &conjuncts, &lines.concat(), &skeleton, &theorems];
            let parts: Vec<&str> = parts.iter().map(|it| it.trim_end()).filter(|it| !it.is_empty()).collect();
            let text = format!("{}\n{end}", parts.join("\n\n"));
            match error_of(problem, &text, &imports, &written, n_new) {
                Some(error) => drop(first_error.get_or_insert(error)),
                None => return Ok(text),
            }
        }
        bail!("the skeleton is not written, since it has an error: {}", first_error.unwrap_or_default())
    }

    /// Divides the module, whose text has these units. The theorems of a configuration are not among them.
    fn parts(&self, units: &[Unit]) -> ModuleParts {
        let root = &self.run.problem.ast;
        let text = &self.run.problem.sources.files[root.span.file].text;
        let line_start = |offset: u32| text[..offset as usize].rfind('\n').map_or(0, |end| end + 1);
        let last_line = line_start(root.span.end.saturating_sub(1));

        let is_unproved = |name: Option<&str>| {
            self.judged
                .iter()
                .any(|it| name.is_none_or(|name| it.name == name) && !matches!(it.answer, Answer::Proved(_)))
        };
        let written = units
            .iter()
            .filter(|unit| matches!(unit.kind, UnitKind::Theorem(_)) && unit.span.end as usize <= last_line);

        let mut start = String::new();
        let mut theorems = String::new();
        let mut copied = 0;
        for unit in written.skip_while(|unit| !is_unproved(theorem_name(unit))) {
            let first = unit.span.start as usize;
            let end = unit.span.end as usize;
            let gap = &text[copied..first];
            let is_comment =
                |line: &&str| line.starts_with("\\*") && line.ends_with('\n') && !line.contains("*)");
            let n_comment_bytes: usize =
                gap.split_inclusive('\n').rev().take_while(is_comment).map(str::len).sum();
            let (stays, comments) = gap.split_at(gap.len() - n_comment_bytes);

            // Both the theorem and the rest of its last line keep their columns, on which lists depend.
            let indentation =
                |offset: u32| " ".repeat(text[line_start(offset)..offset as usize].chars().count());
            let is_line_end = text[end..].starts_with('\n');
            start.extend([stays, &if is_line_end { String::new() } else { indentation(unit.span.end) }]);
            theorems.extend([comments, &indentation(unit.span.start), &text[first..end], "\n\n"]);
            copied = end;
        }
        start.push_str(&text[copied..last_line]);
        ModuleParts { start, theorems, end: text[last_line..].to_owned() }
    }
}

/// The text of a module, divided for a skeleton.
struct ModuleParts {
    /// All that comes before it.
    start: String,
    /// The theorems from the first unproved one on, with their comments.
    theorems: String,
    /// The last line of the module, and what follows it.
    end: String,
}

/// The first error in a new text of the module. It must have each old unit unchanged, and at least `n_new` others.
fn error_of(problem: &Problem, text: &str, imports: &[&str], old: &[Unit], n_new: usize) -> Option<String> {
    let mut sources = problem.sources.clone();
    let mut library = problem.library.clone();
    for name in imports {
        add_standard(name, &mut sources, &mut library);
    }
    let parsed = parse(sources.add("skeleton", text), text);
    let resolved = resolve(&parsed.value, &library, UnparsedNames::default());
    let mut all = parsed.diagnostics.into_iter().chain(resolved.diagnostics);
    if let Some(error) = all.find(|it| it.severity == lang::diag::Severity::Error) {
        let Span { file, start, .. } = error.primary.span;
        let line =
            sources.files[file].text.lines().nth(sources.line_col(Span { file, start, end: start }).0 - 1);
        return Some(format!("{}, at `{}`", error.message, cut(line.unwrap_or_default().trim(), MAX_LINE)));
    }

    let new: BTreeSet<&str> = parsed.value.units.iter().map(|unit| sources.text(unit.span)).collect();
    let is_whole = parsed.value.units.len() >= old.len() + n_new
        && old.iter().all(|unit| new.contains(sources.text(unit.span)));
    (!is_whole).then(|| "moving the theorems would change the module; put them at its end".to_owned())
}

/// Writes the lemmas of one module.
struct Writer<'a> {
    problem: &'a Problem,
    module: &'a Module,
    /// The names that are taken.
    names: BTreeSet<String>,
}

impl Writer<'_> {
    fn steps(
        &mut self,
        FilledTable { table, assumptions, .. }: &FilledTable,
        judgment: &Judgment,
    ) -> Vec<OpenStep> {
        let is_needed =
            |cell: &&OpenCell| cell.waiting.iter().chain([&cell.theorem]).any(|it| !judgment.is_proved(it));
        let open: Vec<&OpenCell> = table.open.iter().filter(is_needed).collect();
        if open.is_empty() {
            return Vec::new();
        }

        let name = self.new_name(HYPOTHESES);
        let assumptions = &[&self.configured_values(), &assumptions[..]].concat();
        let conjuncts = assumptions.iter().chain(&table.invariants).map(|text| format!("\n  /\\ {text}"));
        let hypotheses = format!("{name} =={}", conjuncts.collect::<String>());

        // Several branches may have one lemma.
        let mut lemmas = IndexMap::new();
        let mut steps = Vec::new();
        for goal in open {
            let OpenCell { action, conjunct, path: [kind, branch, _], .. } = goal;
            let claim = if kind == "init" {
                format!("`{conjunct}` holds initially")
            } else {
                format!("`{action}` preserves `{conjunct}`")
            };

            let statement = if kind == "init" {
                self.initial_statement(goal, assumptions)
            } else {
                self.step_statement(goal, &name)
            };
            let lemma = statement.map(|statement| {
                let lemma = || self.lemma(&format!("{action}.{conjunct}"), &statement, goal);
                lemmas.entry(statement.clone()).or_insert_with(lemma).clone()
            });
            let OpenCell { id, waiting, is_given_up, support, .. } = goal.clone();
            let (place, hypotheses) = (self.place(branch), hypotheses.clone());
            steps.push(OpenStep { id, claim, place, waiting, is_given_up, support, hypotheses, lemma });
        }
        steps
    }

    /// The file and the line of the definition that a branch is named after.
    fn place(&self, branch: &str) -> Option<String> {
        let name = branch.split(['.', '#']).next()?;
        let span = self.module.defs.iter().find(|it| it.name == name)?.span;
        let sources = &self.problem.sources;
        Some(format!("{}:{}", sources.files[span.file].name, sources.line_col(span).0))
    }

    /// The equations for the constants that keep their configured values. A written proof knows no configuration.
    fn configured_values(&self) -> Vec<String> {
        let equation = |Binding { name, module, to, .. }: &Binding| {
            let is_declared =
                self.module.constants.iter().any(|it| it.name.text == name.text && it.arity == 0);
            let Replacement::Value(value @ (Value::Bool(_) | Value::Int(_) | Value::Str(_))) = to else {
                return None;
            };
            (is_declared && module.is_none()).then(|| format!("{} = {value}", name.text))
        };
        instances::bindings(self.problem.model.as_ref()).iter().filter_map(equation).collect()
    }

    fn step_statement(&self, goal: &OpenCell, hypotheses: &str) -> Option<String> {
        let theorem = self.module.facts.iter().find(|fact| fact.name == goal.theorem)?;
        let action =
            actions::assumptions(self.module, &self.problem.sources, &theorem.statement, &goal.path[1])?;

        let text = goal.text.as_ref()?;
        let is_name = text.chars().all(|it| it.is_alphanumeric() || it == '_');
        let conclusion = if is_name { format!("{text}'") } else { format!("({text})'") };
        Some(sequent(&[&[hypotheses.to_owned()], &action[..]].concat(), &conclusion))
    }

    fn initial_statement(&self, goal: &OpenCell, assumptions: &[String]) -> Option<String> {
        let theorem = self.module.facts.iter().find(|fact| fact.name == goal.theorem)?;
        let predicates = actions::initial_predicates(self.module, &self.problem.sources, &theorem.statement)?;
        Some(sequent(&[assumptions, &predicates].concat(), goal.text.as_ref()?))
    }

    fn lemma(&mut self, title: &str, statement: &str, goal: &OpenCell) -> String {
        let name = self.new_name(&title.replace(|it: char| !it.is_ascii_alphanumeric(), "_"));
        let comment = match goal.support.as_deref() {
            Some([]) | None => String::new(),
            Some(support) => {
                format!("\\* On sampled states, this step needs {}.\n", listed(support).replace('`', ""))
            }
        };
        format!("{comment}LEMMA {name} ==\n{statement}\n<1> QED")
    }

    fn new_name(&mut self, wanted: &str) -> String {
        let wanted =
            if wanted.starts_with(char::is_alphabetic) { wanted.to_owned() } else { format!("Step{wanted}") };
        let mut names =
            [wanted.clone()].into_iter().chain((2..u32::MAX).map(|number| format!("{wanted}_{number}")));
        names.find(|name| self.names.insert(name.clone())).unwrap_or_default()
    }
}

fn sequent(assumptions: &[String], conclusion: &str) -> String {
    format!("  ASSUME {}\n  PROVE  {conclusion}", assumptions.join(",\n         "))
}
