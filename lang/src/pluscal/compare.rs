//! Compares the declarations of two translations as syntax trees.
//!
//! The comparison ignores layout, comments, parentheses, the spelling of operators, how conjunctions and
//! disjunctions are nested, and two things that differ between versions of `pcal.trans`: the order of the
//! variables in `VARIABLES` and `vars`, and the choice between `UNCHANGED x` and `x' = x`.

use super::source::Source;
use super::translation::parse_units;
use crate::ast::{Expr, ExprKind, Module, Name, Unit, UnitKind};
use crate::print;
use crate::stack::with_stack_growth;

/// Whether what changes no step is compared: the lines and columns in the messages of assertions, and the conjunct
/// `TRUE` of a `skip`.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Details {
    Compared,
    Ignored,
}

/// A declaration in a normal form.
pub(super) struct Normalized {
    /// The defined name, or an empty string.
    pub(super) name: String,
    /// The text of the normal form. If two are equal, the units have the same shape.
    pub(super) key: String,
    pub(super) unit: Unit,
}

/// The declarations of the written translation, with spans in its text.
pub(super) fn written_units(source: &Source<'_>, details: Details) -> Vec<Normalized> {
    let text = source.written.clone().map_or("", |written| &source.text[written]);
    normalize(parse_units(source.file, text).value, details)
}

pub(super) fn normalize(units: Vec<Unit>, details: Details) -> Vec<Normalized> {
    let normalize_unit = |mut unit: Unit| {
        let mut name = String::new();
        if let UnitKind::Variables(names) = &mut unit.kind {
            names.sort_by(|left, right| left.text.cmp(&right.text));
        } else if let UnitKind::Function(definition) = &mut unit.kind {
            name.clone_from(&definition.name.text);
            normalize_expr(&mut definition.body, details);
        } else if let UnitKind::Operator(definition) = &mut unit.kind {
            name.clone_from(&definition.name.text);
            if let ("vars", ExprKind::Tuple(items)) = (name.as_str(), definition.body.kind.as_mut()) {
                items.sort_by_cached_key(print::expr);
            }
            normalize_expr(&mut definition.body, details);
        }

        let span = unit.span;
        let mut module = Module {
            name: Name { text: String::new(), span },
            extends: Vec::new(),
            units: vec![unit],
            standard: false,
            span,
        };
        Normalized { name, key: print::module(&module), unit: module.units.remove(0) }
    };
    with_stack_growth(|| units.into_iter().map(normalize_unit).collect())
}

/// Flattens junctions, and puts each operand in exactly one pair of parentheses, so that the printed text
/// determines the tree.
fn normalize_expr(expr: &mut Expr, details: Details) {
    flatten(expr, details);

    let mut pending = expr.children_mut();
    while let Some(operand) = pending.pop() {
        let inner = take(operand);
        *operand.kind = ExprKind::Paren(inner);
        pending.extend(operand.children_mut().into_iter().flat_map(Expr::children_mut));
    }
}

/// Removes parentheses, and turns nested conjunctions or disjunctions into one list of several items.
#[expect(clippy::wildcard_enum_match_arm, reason = "other expressions keep their form")]
fn flatten(expr: &mut Expr, details: Details) {
    with_stack_growth(|| expr.children_mut().into_iter().for_each(|child| flatten(child, details)));

    let is_conjunction = match expr.kind.as_mut() {
        ExprKind::Paren(inner) => return *expr = take(inner),
        ExprKind::Str(text)
            if details == Details::Ignored && text.starts_with("Failure of assertion at ") =>
        {
            return text.clear();
        }
        ExprKind::Prefix { operator, operand }
            if operator.text == "UNCHANGED" && matches!(*operand.kind, ExprKind::Name(_)) =>
        {
            let symbol = |text: &str| Name { text: text.to_owned(), span: operator.span };
            let primed = ExprKind::Postfix { operator: symbol("'"), operand: operand.clone() };
            let left = Expr { kind: Box::new(primed), span: operand.span };
            return *expr.kind = ExprKind::Infix { operator: symbol("="), left, right: take(operand) };
        }
        ExprKind::Junction { conjunction, .. } => *conjunction,
        ExprKind::Infix { operator, .. } | ExprKind::Chain { operator, .. }
            if matches!(operator.text.as_str(), "/\\" | "\\/") =>
        {
            operator.text == "/\\"
        }
        _ => return,
    };

    let mut items = Vec::new();
    for child in expr.children_mut() {
        match child.kind.as_mut() {
            ExprKind::Junction { conjunction, items: inner } if *conjunction == is_conjunction => {
                items.append(inner);
            }
            _ => items.push(take(child)),
        }
    }
    let is_skip = |item: &mut Expr| item.children_mut().is_empty() && print::expr(item) == "TRUE";
    if is_conjunction && details == Details::Ignored {
        let first_skip = items.extract_if(.., is_skip).reduce(|first, _| first);
        if items.is_empty() {
            items.extend(first_skip);
        }
    }
    match &mut items[..] {
        [only] => *expr = take(only),
        _ => *expr.kind = ExprKind::Junction { conjunction: is_conjunction, items },
    }
}

fn take(expr: &mut Expr) -> Expr {
    let span = expr.span;
    std::mem::replace(expr, Expr { kind: Box::new(ExprKind::Error), span })
}
