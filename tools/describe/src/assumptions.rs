//! Renders implicit assumptions for all output formats. These are assumptions about constants, and premises
//! about the types of variables, that a proof needs and the module does not state; paxprove either adds and reports
//! them, or withholds them (with `--strict`, or if they may contradict the module) and reports an error.

use audit::assumptions::{WithheldAssumption, added_assumptions};
use audit::run::Run;
use lang::diag::{Code, Diagnostic, Severity};
use lang::source::Span;
use lang::typed;
use problem::Problem;
use verdict::record::ImplicitAssumption;
use verdict::wording::listed;

use crate::picture::overview::AssumedFact;

/// The implicit assumptions of a run, with the premises about the types of variables that its lemmas need.
pub fn assumed_sorts(run: &Run) -> Vec<ImplicitAssumption> {
    let all = run.decomposition.iter().flat_map(|it| &it.program.module.implicit_assumptions);
    all.map(|assumption| describe(run, assumption)).filter(|it| !it.theorems.is_empty()).collect()
}

/// The assumptions that theorems need and that were not added.
pub fn withheld_assumptions(run: &Run) -> Vec<ImplicitAssumption> {
    run.proof.iter().flat_map(|proof| &proof.withheld).map(|it| describe(run, &it.assumption)).collect()
}

fn describe(run: &Run, assumption: &typed::ImplicitAssumption) -> ImplicitAssumption {
    let theorems = theorems(run, assumption).map(|fact| fact.name.clone()).collect();
    ImplicitAssumption { name: assumption.name.clone(), statement: assumption.statement.clone(), theorems }
}

fn theorems<'a>(
    run: &'a Run,
    assumption: &'a typed::ImplicitAssumption,
) -> impl Iterator<Item = &'a typed::Fact> {
    let facts = run.decomposition.as_ref().map_or(&[][..], |it| &it.program.module.facts);
    let listed = assumption.theorems.iter().filter_map(|idx| facts.get(*idx));
    listed.filter(|fact| fact.kind == typed::FactKind::Theorem)
}

/// The implicit assumptions of a run, for the HTML report.
pub fn assumptions_for_html(run: &Run) -> impl Iterator<Item = AssumedFact> + '_ {
    assumed_sorts(run).into_iter().map(|assumption| AssumedFact {
        kind: "implicit assumption".to_owned(),
        name: assumption.name,
        text: assumption.statement,
        place: format!("needed by {}", assumption.theorems.join(", ")),
        remark: Some("write it in the module if it is intended".to_owned()),
    })
}

/// A note for each assumption that was added. Its message holds the `ASSUME`, so that one line is enough.
pub fn added_notes(run: &Run) -> Vec<Diagnostic> {
    let note = |assumption: &typed::ImplicitAssumption| {
        let message =
            format!("added {} for {}", as_assume(&run.problem, assumption), theorem_names(run, assumption));
        let note = Diagnostic::error(Code("implicit-assumption"), message, span(run, assumption), "")
            .help(format!("{} if it is intended; `--strict` adds none", remedy(assumption)));
        Diagnostic { severity: Severity::Note, ..note }
    };
    added_assumptions(run).map(note).collect()
}

/// The error for an assumption that was not added.
pub fn withheld_error(
    run: &Run,
    WithheldAssumption { assumption, conflict }: &WithheldAssumption,
) -> Diagnostic {
    let needs = format!(
        "a proof of {} needs {}",
        theorem_names(run, assumption),
        as_assume(&run.problem, assumption)
    );
    let error = |message: String| {
        Diagnostic::error(
            Code("missing-assumption"),
            message,
            span(run, assumption),
            "the assumption is not stated",
        )
    };
    match conflict {
        Some(conflict) => error(format!("{needs}, which may contradict the module"))
            .because(*conflict, "cannot show that it is consistent with this")
            .help("write the assumption in the module if both are intended"),
        None => error(needs).help(format!("{}: `--strict` adds none", remedy(assumption))),
    }
}

fn remedy(assumption: &typed::ImplicitAssumption) -> &'static str {
    if assumption.is_type_premise() {
        "add the type invariant to the premises of the lemma"
    } else {
        "write the assumption in the module"
    }
}

fn theorem_names(run: &Run, assumption: &typed::ImplicitAssumption) -> String {
    listed(&theorems(run, assumption).map(|fact| fact.name.clone()).collect::<Vec<_>>())
}

/// The declaration of the constant, variable or definition that an assumption is about, or else the name of the module.
fn span(run: &Run, assumption: &typed::ImplicitAssumption) -> Span {
    let declared = run.problem.typed.iter().flat_map(|module| {
        let symbols = module.constants.iter().chain(&module.variables).map(|it| (&it.name, it.span));
        symbols.chain(module.operators.iter().map(|it| (&it.name, it.span)))
    });
    let mut named = declared.filter(|(name, _)| **name == assumption.name);
    named.next().map_or(run.problem.ast.name.span, |(_, span)| span)
}

/// The assumption as text to paste, with the standard modules that must be extended first.
fn as_assume(problem: &Problem, assumption: &typed::ImplicitAssumption) -> String {
    if assumption.is_type_premise() {
        return format!("the type premise `{}`", assumption.statement);
    }

    let words: Vec<&str> = assumption.statement.split(|c: char| !c.is_alphanumeric() && c != '_').collect();
    let needed = [
        ("Int", &["Integers"][..]),
        ("Nat", &["Naturals", "Integers"]),
        ("IsFiniteSet", &["FiniteSets"]),
        ("Cardinality", &["FiniteSets"]),
    ];
    let extended = extended_modules(problem);
    let is_missing = |(word, modules): &&(&str, &[&str])| {
        words.contains(word) && !modules.iter().any(|module| extended.contains(module))
    };
    let mut missing: Vec<&str> = needed.iter().filter(is_missing).map(|(_, modules)| modules[0]).collect();
    missing.dedup();
    let extends =
        if missing.is_empty() { String::new() } else { format!(" (with `EXTENDS {}`)", missing.join(", ")) };
    format!("`ASSUME {}`{extends}", assumption.statement)
}

/// The names of the modules that the root module extends, directly or not.
fn extended_modules(problem: &Problem) -> Vec<&str> {
    let mut names: Vec<&str> = Vec::new();
    let mut pending = vec![&problem.ast];
    while let Some(module) = pending.pop() {
        for name in &module.extends {
            if !names.contains(&name.text.as_str()) {
                names.push(&name.text);
                pending.extend(problem.library.iter().find(|known| known.name.text == name.text));
            }
        }
    }
    names
}
