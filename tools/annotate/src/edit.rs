//! Builds the edit that adds an inferred invariant, and a theorem that states it, to a module.
//!
//! Invariant: existing text is never changed. The new text is inserted before the first theorem after all definitions that it uses.

use std::fmt::Write as _;

use anyhow::{Result, bail};
use audit::run::Run;
use engine::conjuncts::import_choices;
use infer::{fresh_name, sum_definition, used_names};
use lang::ast::{self, UnitKind};
use lang::diag::Severity;
use lang::pluscal;
use lang::typed::Module;
use problem::Problem;
use project::load::add_standard;
use sorted_prover::search::auxiliary::AuxiliaryInvariant;

use crate::premises::Premises;

/// The line width at which conjuncts are wrapped.
const WIDTH: usize = 78;

/// An insertion into a module.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ModuleEdit {
    /// The byte offset of the insertion in the module's file, with lines ending in `\n`.
    pub at: usize,
    /// The one-based number of the line before which the text is inserted.
    pub line: usize,
    /// The inserted text, as whole lines.
    pub text: String,
    /// The name of the first invariant.
    pub invariant: String,
    /// The implicit assumption that the edit adds as an `ASSUME`, if any.
    pub assumed: Option<String>,
    /// The names of the theorems that it adds.
    pub theorems: Vec<String>,
}

impl ModuleEdit {
    /// Applies the insertion to the module's text.
    pub fn apply(&self, text: &str) -> String {
        let (before, after) = text.split_at(self.at);
        format!("{before}{}{after}", self.text)
    }
}

/// The edit that adds some premises, and the auxiliary invariants of a run, with the edited module. It has the first
/// place and the fewest standard modules with which that has no error.
pub(crate) fn add(
    problem: &Problem,
    module: &Module,
    Premises { assumed, lemmas }: &Premises,
    run: Option<&Run>,
) -> Result<(ModuleEdit, Problem)> {
    let (body, invariant, theorems) = definitions(module, run);
    let text = &problem.sources.files[problem.ast.span.file].text;
    let edit_at = |start: u32, modules: &[&str]| {
        let at = insertion_offset(text, start);
        let mut new = if text[..at].ends_with("\n\n") { "" } else { "\n" }.to_owned();
        new.extend(modules.iter().map(|name| format!("LOCAL INSTANCE {name}\n\n")));
        new.extend(assumed.iter().map(|formula| format!("ASSUME {formula}\n\n")));
        new += &body;
        new.extend(lemmas.iter().map(|(name, statement)| format!("THEOREM {name} == {statement}\n\n")));
        // A blank line follows only if a theorem does.
        new.truncate(new.len().saturating_sub(usize::from(start + 1 == problem.ast.span.end)));

        let (line, assumed) = (text[..at].matches('\n').count() + 1, assumed.clone());
        let edit = ModuleEdit {
            at,
            line,
            text: new,
            invariant: invariant.clone(),
            assumed,
            theorems: theorems.clone(),
        };
        let edited = analyze(problem, &edit, modules);
        let error = edited.diagnostics.iter().find(|it| it.severity == Severity::Error);
        if let Some(error) = error.filter(|_| edited.typed.is_none()) {
            bail!("the inferred invariant cannot be added to the module: {}\n{}", error.message, edit.text);
        }
        Ok((edit, edited))
    };

    let end = problem.ast.span.end.saturating_sub(1);
    let modules =
        import_choices().into_iter().find(|modules| edit_at(end, modules).is_ok()).unwrap_or_default();
    let declared = problem
        .ast
        .units
        .iter()
        .filter(|it| matches!(it.kind, UnitKind::Theorem(_)) && it.span.file == problem.ast.span.file);
    // The lemmas before the first theorem about a specification may help.
    let is_temporal = |end| {
        module.facts.iter().any(|it| {
            it.span.file == problem.ast.span.file
                && it.span.start <= end
                && eval::specification::is_temporal(module, &it.statement)
        })
    };
    declared
        .filter(|it| is_temporal(it.span.end))
        .find_map(|it| edit_at(it.span.start, &modules).ok())
        .map_or_else(|| edit_at(end, &modules), Ok)
}

/// The auxiliary invariants of a run, after those of the wider families without which a theorem has no proof.
pub(crate) fn invariants(run: &Run) -> Vec<&AuxiliaryInvariant> {
    let mut all: Vec<&AuxiliaryInvariant> = Vec::new();
    for proof in run
        .wider()
        .iter()
        .filter(|it| !it.only_here.is_empty())
        .map(|it| &it.run)
        .chain([run])
        .flat_map(|it| &it.proof)
    {
        for new in &proof.findings.invariants {
            let is_known =
                all.iter().any(|it| it.specification == new.specification && it.conjuncts == new.conjuncts);
            all.extend((!is_known).then_some(new));
        }
    }
    all
}

/// The text that defines and states the invariants, with the name of the first and those of the theorems.
fn definitions(module: &Module, run: Option<&Run>) -> (String, String, Vec<String>) {
    let (mut taken, mut text, mut first, mut theorems) =
        (used_names(module), String::new(), None, Vec::new());
    for AuxiliaryInvariant { specification, conjuncts } in run.into_iter().flat_map(invariants) {
        let [name, theorem] = ["IndInv", "Inductive"].map(|name| fresh_name(&mut taken, name));
        let _ = writeln!(text, "{name} ==");
        text.extend(conjuncts.iter().map(|(conjunct, _)| format!("  /\\ {}\n", wrap_conjunct(conjunct))));
        let _ = writeln!(text, "\nTHEOREM {theorem} == {specification} => []{name}\n");
        first.get_or_insert(name);
        theorems.push(theorem);
    }

    let sum = fresh_name(&mut taken, infer::SUM_NAME);
    if text.contains(&format!("{sum}(")) {
        text.insert_str(0, &sum_definition(module, &sum));
    }
    (text, first.unwrap_or_default(), theorems)
}

/// Reads the module with an edit applied, which imports some standard `modules`.
fn analyze(problem: &Problem, edit: &ModuleEdit, modules: &[&str]) -> Problem {
    let (mut sources, mut library) = (problem.sources.clone(), problem.library.clone());
    for name in modules {
        add_standard(name, &mut sources, &mut library);
    }

    let old = &problem.sources.files[problem.ast.span.file];
    let text = edit.apply(&old.text);
    let mut parsed = pluscal::parse_modules(sources.add(old.name.clone(), text.as_str()), &text);
    let position = parsed.value.iter().position(|it| it.name.text == problem.ast.name.text).unwrap_or(0);
    let mut root = parsed.value.swap_remove(position);
    add_external_theorems(&problem.ast, &mut root);

    let mut source = problem.with_modules(sources, root, library);
    source.module.diagnostics = parsed.diagnostics;
    problem::pose(&problem.file, source)
}

/// Copies the theorems of a configuration and of `--invariant`. Each has the very name of its definition.
fn add_external_theorems(old: &ast::Module, new: &mut ast::Module) {
    for mut unit in old.units.iter().filter(|it| it.span.file != old.span.file).cloned() {
        let UnitKind::Theorem(ast::Theorem { name: Some(name), .. }) = &mut unit.kind else { continue };
        for other in &new.units {
            if let UnitKind::Operator(definition) = &other.kind
                && definition.name.text == name.text
            {
                name.span = definition.name.span;
            }
        }
        new.units.push(unit);
    }
}

/// The start of the line with a position, or of the comment above it.
fn insertion_offset(text: &str, position: u32) -> usize {
    let line_start = |at: usize| text[..at].rfind('\n').map_or(0, |end| end + 1);
    let mut at = line_start(position as usize);
    // Translating a PlusCal algorithm again would remove what stands before its last marker.
    let is_comment = |line: &str| line.trim_start().starts_with("\\*") && !line.contains("END TRANSLATION");
    while at > 0 && is_comment(&text[line_start(at - 1)..at]) {
        at = line_start(at - 1);
    }
    at
}

/// Wraps a long conjunct, breaking after the quantifier, then after `=>`, `/\` or `\cup`.
fn wrap_conjunct(text: &str) -> String {
    let mut out = String::new();
    let mut indent = 5;
    let mut rest = text;
    while rest.chars().count() + indent > WIDTH {
        let after = |end: &str| rest.find(end).map(|at| at + end.len());
        let head = after(" : ").filter(|_| out.is_empty() && rest.starts_with("\\A "));
        let Some(cut) = head
            .or_else(|| after(" => "))
            .or_else(|| after(" /\\ "))
            .or_else(|| after(" \\cup "))
            .filter(|at| *at > 4)
        else {
            break;
        };
        out.push_str(rest[..cut].trim_end());
        indent = 7;
        let _ = write!(out, "\n{:indent$}", "");
        rest = &rest[cut..];
    }
    out + rest
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn long_conjuncts_are_wrapped_after_connectives() {
        let short = "\\A p \\in Proc : pc[p] = \"cs\" => lock = p";
        assert_eq!(wrap_conjunct(short), short);
        let premise = "a_long_name_of_a_function[p] = \"a long string\"";
        let long = format!("\\A p \\in Proc : {premise} => {premise}");
        let lines = format!("\\A p \\in Proc :\n       {premise} =>\n       {premise}");
        assert_eq!(wrap_conjunct(&long), lines);
    }
}
