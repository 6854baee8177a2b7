//! Quick fixes: edits that apply a diagnostic's suggestion, where there is only one way to do so.

use gen_lsp_types::{Position, Range, TextEdit};
use lang::ast::{self, ExprKind, UnitKind};
use lang::diag::{Checked, Diagnostic};
use lang::source::Span;
use lang::typed::FactKind;
use problem::Problem;
use vcgen::decompose::{Decomposition, Extras};
use vcgen::step_limit::StepLimit;

use crate::positions::{position, range};

/// A quick fix: a title and its edits.
pub(crate) struct Fix {
    pub(crate) title: String,
    pub(crate) edits: Vec<TextEdit>,
}

/// The warnings about the theorems of a module and their specifications. No obligation is derived, since those of a large
/// model take minutes.
pub(crate) fn warnings(problem: &Problem) -> Vec<Diagnostic> {
    let Some(module) = &problem.typed else { return Vec::new() };
    let Checked { value: mut decomposition, mut diagnostics } =
        Decomposition::new(module, StepLimit::default(), Extras::default());

    for fact in (0..module.facts.len()).filter(|it| module.facts[*it].kind == FactKind::Theorem) {
        decomposition.subjects(fact);
    }
    diagnostics.extend(decomposition.take_warnings());
    diagnostics.sort_by_key(Diagnostic::sort_key);
    diagnostics.dedup();
    diagnostics
}

/// The quick fix for a diagnostic, if there is one.
pub(crate) fn fix(problem: &Problem, found: &Diagnostic) -> Option<Fix> {
    match found.code.0 {
        "no-next-value" => add_unchanged_fix(problem, found),
        "initial-claim" => Some(add_always_fix(problem, found.primary.span)),
        _ => None,
    }
}

/// Adds `UNCHANGED x` to an action that leaves `x'` unconstrained.
#[expect(clippy::wildcard_enum_match_arm, reason = "to other forms a conjunct cannot be added at the end")]
fn add_unchanged_fix(problem: &Problem, found: &Diagnostic) -> Option<Fix> {
    let added = found.help.as_ref()?.split('`').nth(1).filter(|text| text.starts_with("UNCHANGED "))?;
    let mut spans = std::iter::once(found.primary.span).chain(found.secondary.iter().map(|label| label.span));
    let action = spans.find_map(|span| enclosing_action(problem, span))?;
    let end = end_of(problem, action.body.span);
    let text = &problem.sources.files[end.file].text;
    let column = match action.body.kind.as_ref() {
        // Align with the other items of the list.
        ExprKind::Junction { conjunction: true, .. } => {
            position(text, action.body.span.start as usize).character
        }
        ExprKind::Name(_) | ExprKind::Apply { .. } => 2,
        ExprKind::Infix { operator, .. } | ExprKind::Chain { operator, .. }
            if ["=", "/\\", "\\in"].contains(&operator.text.as_str()) =>
        {
            2
        }
        _ => return None,
    };
    let at = position(text, end.start as usize);
    let indent = " ".repeat(usize::try_from(column).ok()?);
    let new_text = format!("\n{indent}/\\ {added}");
    let edits = vec![TextEdit { range: Range { start: at, end: at }, new_text }];
    Some(Fix { title: format!("Add `{added}` to `{}`", action.name.text), edits })
}

/// The definition of the action whose name is at a span.
#[expect(clippy::wildcard_enum_match_arm, reason = "other declarations are no actions")]
fn enclosing_action(problem: &Problem, at: Span) -> Option<&ast::OperatorDef> {
    let named = problem.sources.text(at).split('(').next().unwrap_or_default().trim();
    problem.ast.units.iter().find_map(|unit| match &unit.kind {
        UnitKind::Operator(definition)
            if definition.name.text == named && definition.name.span.file == at.file =>
        {
            Some(definition)
        }
        _ => None,
    })
}

/// The end of a span, excluding trailing whitespace.
fn end_of(problem: &Problem, span: Span) -> Span {
    let blank = problem.sources.text(span).len() - problem.sources.text(span).trim_end().len();
    let end = span.end - u32::try_from(blank).unwrap_or_default();
    Span { start: end, end, ..span }
}

/// Inserts `[]` before a property.
fn add_always_fix(problem: &Problem, claim: Span) -> Fix {
    let Range { start, end } = range(&problem.sources, claim);
    let insert = |at: Position, text: &str| TextEdit {
        range: Range { start: at, end: at },
        new_text: text.to_owned(),
    };
    let is_simple = problem.sources.text(claim).chars().all(|it| it.is_alphanumeric() || "_!()".contains(it));
    let edits =
        if is_simple { vec![insert(start, "[]")] } else { vec![insert(start, "[]("), insert(end, ")")] };
    Fix { title: "Add `[]` to state the property as an invariant".to_owned(), edits }
}
