//! Sort inference for modules in which values of different kinds meet, as in `Nat \cup {Nil}`.
//!
//! Unification would give one sort to all expressions that are related. Here values *flow* instead: a
//! variable has the kinds of the values that it is given, and not those of the places that it is copied to. A
//! *place* is any holder of values (an expression, a variable, a field), and a *kind* is a sort constructor
//! (number, set, record, ...). A place of several kinds has the union sort, which holds all values, and a
//! value is converted where it enters or leaves such a place. This is Henglein's *dynamic typing* (1994),
//! with conversions at the top of values and of set members only.
//!
//! No conversion is trusted: see "Unions" in `docs/soundness/sorts.md`.

mod export;
mod graph;
mod mistakes;
mod solve;
mod walk;

use std::collections::BTreeSet;

use self::walk::{Context, Walk};
use super::errors::SortWarning;

use super::{Solution, mark_dependencies, mark_mentioned, sort_assumptions, unused_definitions};
use crate::diag::Diagnostic;
use crate::ids::Id;
use crate::resolved::{Expr, ExprKind, Level, Module};
use crate::source::Span;
use crate::typed::FactKind;

/// Infers the sorts of the assumptions and theorems at the positions `kept`. The constants in `widened` may
/// hold other values where they are only compared with Booleans. `span` is any span of the module.
pub(super) fn infer<'a>(
    module: &'a Module,
    kept: &[usize],
    widened: &BTreeSet<String>,
    span: Span,
) -> Solution<'a> {
    let kept_facts = || kept.iter().map(|position| &module.facts[*position]);
    let context = |kind| if kind == FactKind::Theorem { Context::Conclusion } else { Context::Assumption };
    let mut walk = Walk::new(module, span);
    let facts = kept_facts().map(|fact| walk.statement(&fact.statement, context(fact.kind))).collect();
    // The kinds that only later defaults give are no evidence of a mistake.
    walk.solve_by_uses();
    let mut warnings = mistakes::find_mistakes(&walk);
    walk.widen_booleans(widened);
    walk.widen_arbitrary_records();
    warnings.extend(walk.solve().first().map(|at| SortWarning::Infinite { at: *at }));

    // The constants have their kinds now, so other definitions can only add unions.
    let is_broken = broken_definitions(module);
    let mut reached = vec![false; module.defs.len()];
    kept_facts().for_each(|fact| mark_mentioned(&fact.statement, &mut reached));
    mark_dependencies(module, &mut reached);
    let required = walk.clone();
    let mut extra = Vec::new();
    for def in unused_definitions(module, &reached).filter(|def| !is_broken[def.index()]) {
        let context = match module.inherited.iter().find(|inherited| inherited.def == def) {
            Some(_) => Context::Conclusion,
            None if module.defs[def].body.level == Level::Constant => continue,
            None => Context::Premise,
        };
        extra.extend(walk.definition(def, context).map(|id| (def, id)));
    }
    walk.solve();
    let mut infer = export::export(&walk);
    if !infer.errors.is_empty() {
        (infer, extra) = (export::export(&required), Vec::new());
    }

    let mut diagnostics: Vec<Diagnostic> = warnings.into_iter().map(Diagnostic::from).collect();
    let is_complete =
        infer.errors.is_empty() && !kept_facts().any(|fact| has_error(&fact.statement, &is_broken));
    diagnostics.extend(infer.errors.drain(..).map(Diagnostic::from));
    if !is_complete {
        return Solution::failed(infer, diagnostics);
    }
    let sort_assumptions::AssumedSorts { assumptions, errors, .. } =
        sort_assumptions::implicit_assumptions(&infer, kept);
    diagnostics.extend(errors);
    Solution { infer, facts, extra, assumptions, diagnostics }
}

/// For each definition, whether it depends on an erroneous or unsupported expression.
fn broken_definitions(module: &Module) -> Vec<bool> {
    let mut is_broken = Vec::with_capacity(module.defs.len());
    for def in &module.defs {
        is_broken.push(has_error(&def.body, &is_broken));
    }
    is_broken
}

fn has_error(expr: &Expr, is_broken: &[bool]) -> bool {
    let mut found = matches!(expr.kind, ExprKind::Error | ExprKind::Unsupported(_))
        || matches!(expr.kind, ExprKind::Apply(def, ..) if is_broken.get(def.index()) == Some(&true));
    expr.kind.for_each_child(|child| found = found || has_error(child, is_broken));
    found
}
