//! Finds the unsupported constructs that facts depend on.
//!
//! An unused definition may contain anything. An unsupported construct is an error only if it is reachable
//! from a fact of the root module or from a fact that its proof cites. It is reported once, with the chain of
//! definitions that leads to it. Any other fact that depends on one is dropped, which is sound because it
//! only removes a hypothesis.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use crate::diag::{Code, Diagnostic};
use crate::ids::Id;
use crate::resolved::{DefId, Expr, ExprKind, Fact, Module, Proof, Unsupported};
use crate::source::Span;

/// The facts of a module that are kept, and the diagnostics about unsupported constructs.
#[derive(Debug, Default)]
pub(super) struct Needs {
    /// Errors, and warnings about dropped facts.
    pub(super) diagnostics: Vec<Diagnostic>,
    /// The positions of the kept facts.
    pub(super) kept: Vec<usize>,
    /// Whether some fact depends on an erroneous or unsupported expression.
    pub(super) broken: bool,
}

/// For each definition, the definition (or `None` for the fact) and the span from which it was first reached.
type Way = BTreeMap<DefId, (Option<DefId>, Span)>;

/// Checks the facts of a module for unsupported constructs.
pub(super) fn needs(module: &Module) -> Needs {
    let mut needs = Needs::default();
    let cited: BTreeSet<usize> = module.facts.iter().filter(|fact| fact.root).flat_map(cited).collect();
    let mut reported: BTreeSet<(Span, &str)> = BTreeSet::new();
    for (position, fact) in module.facts.iter().enumerate() {
        let found = search(module, &fact.statement);
        needs.broken |= found.broken || !found.constructs.is_empty();
        if fact.root || cited.contains(&position) {
            needs.kept.push(position);
            for (why, at, within) in &found.constructs {
                if reported.insert((*at, &why.what)) {
                    needs.diagnostics.push(refused(module, fact, why, *at, *within, &found.way));
                }
            }
        } else if let Some((why, at, _)) = found.constructs.first() {
            needs.diagnostics.push(left_out(fact, why, *at));
        } else {
            needs.kept.push(position);
        }
    }
    needs
}

/// The warning for a conjunct of `fact` that contains an unsupported construct, if it does.
pub(super) fn unsupported_conjunct(module: &Module, fact: &Fact, conjunct: &Expr) -> Option<Diagnostic> {
    search(module, conjunct).constructs.first().map(|(why, at, _)| left_out(fact, why, *at))
}

/// The positions of the facts that a fact's proof cites.
fn cited(fact: &Fact) -> Vec<usize> {
    match &fact.proof {
        Proof::By(hints) => hints.facts.clone(),
        Proof::None | Proof::Omitted(_) | Proof::Structured(_) => Vec::new(),
    }
}

/// The result of searching a statement and its dependencies.
struct Found<'a> {
    /// The unsupported constructs, each with its span and its enclosing definition.
    constructs: Vec<(&'a Unsupported, Span, Option<DefId>)>,
    way: Way,
    broken: bool,
}

/// Searches a statement and the definitions that it depends on, breadth first.
fn search<'a>(module: &'a Module, statement: &'a Expr) -> Found<'a> {
    let mut found = Found { constructs: Vec::new(), way: Way::new(), broken: false };
    let mut waiting: VecDeque<Option<DefId>> = VecDeque::from([None]);
    let mut seen = vec![false; module.defs.len()];
    while let Some(within) = waiting.pop_front() {
        let body = within.map_or(statement, |def| &module.defs[def].body);
        let mut exprs = vec![body];
        while let Some(expr) = exprs.pop() {
            if let ExprKind::Unsupported(why) = &expr.kind {
                found.constructs.push((why, expr.span, within));
            }
            found.broken |= matches!(expr.kind, ExprKind::Error);
            if let ExprKind::Apply(def, _, _) = expr.kind
                && !std::mem::replace(&mut seen[def.index()], true)
            {
                found.way.insert(def, (within, expr.span));
                waiting.push_back(Some(def));
            }
            let mark = exprs.len();
            expr.kind.for_each_child(|child| exprs.push(child));
            exprs[mark..].reverse();
        }
    }
    found
}

/// The error for an unsupported construct that a fact depends on.
fn refused(
    module: &Module,
    fact: &Fact,
    why: &Unsupported,
    at: Span,
    within: Option<DefId>,
    way: &Way,
) -> Diagnostic {
    let error = Diagnostic::error(
        Code("unsupported-construct"),
        format!("{} is not supported here", why.what),
        at,
        "outside the supported fragment",
    );
    let mut steps = Vec::new();
    let mut current = within;
    while let Some(def) = current {
        let Some((from, place)) = way.get(&def) else { break };
        steps.push((def, *place));
        current = *from;
    }
    steps.reverse();
    let names: Vec<String> = steps.iter().map(|(def, _)| format!("`{}`", module.defs[*def].name)).collect();
    let error = error.note(if names.is_empty() {
        format!("needed by `{}`", fact.name)
    } else {
        format!("needed by `{}` through {}", fact.name, names.join(", "))
    });
    let error = steps
        .iter()
        .zip(&names)
        .filter(|((_, place), _)| *place != at)
        .fold(error, |error, ((_, place), name)| error.because(*place, format!("{name} is needed here")));
    error.help(why.help.clone().unwrap_or_else(|| "restate the theorem without this construct".to_owned()))
}

/// The warning for a dropped fact of another module.
fn left_out(fact: &Fact, why: &Unsupported, at: Span) -> Diagnostic {
    Diagnostic::error(
        Code("unsupported-construct"),
        format!("`{}` is ignored: {} is not supported here", fact.name, why.what),
        at,
        "outside the supported fragment",
    )
    .warning()
    .help("no change is needed unless a theorem depends on it")
}
