//! Finds the unsupported constructs that facts (assumptions and theorems) depend on.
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
pub(super) struct FactSelection {
    /// Errors, and warnings about dropped facts.
    pub(super) diagnostics: Vec<Diagnostic>,
    /// The positions of the kept facts.
    pub(super) kept: Vec<usize>,
    /// Whether some fact depends on an erroneous or unsupported expression.
    pub(super) has_errors: bool,
}

/// For each definition, the definition (or `None` for the fact) and the span from which it was first reached.
type Predecessors = BTreeMap<DefId, (Option<DefId>, Span)>;

/// Checks the facts of a module for unsupported constructs.
pub(super) fn select_facts(module: &Module) -> FactSelection {
    let mut selection = FactSelection::default();
    let cited: BTreeSet<usize> = module.facts.iter().filter(|fact| fact.root).flat_map(cited_facts).collect();
    let mut reported: BTreeSet<(Span, &str)> = BTreeSet::new();
    for (position, fact) in module.facts.iter().enumerate() {
        let found = find_unsupported(module, &fact.statement);
        selection.has_errors |= found.has_errors || !found.constructs.is_empty();
        if fact.root || cited.contains(&position) {
            selection.kept.push(position);
            for (construct, at, within) in &found.constructs {
                if reported.insert((*at, &construct.what)) {
                    selection.diagnostics.push(unsupported_error(
                        module,
                        fact,
                        construct,
                        *at,
                        *within,
                        &found.predecessors,
                    ));
                }
            }
        } else if let Some((construct, at, _)) = found.constructs.first() {
            selection.diagnostics.push(dropped_fact_warning(fact, construct, *at));
        } else {
            selection.kept.push(position);
        }
    }
    selection
}

/// The warning for a conjunct of `fact` that contains an unsupported construct, if it does.
pub(super) fn unsupported_conjunct(module: &Module, fact: &Fact, conjunct: &Expr) -> Option<Diagnostic> {
    find_unsupported(module, conjunct)
        .constructs
        .first()
        .map(|(construct, at, _)| dropped_fact_warning(fact, construct, *at))
}

/// The positions of the facts that a fact's proof cites.
fn cited_facts(fact: &Fact) -> Vec<usize> {
    match &fact.proof {
        Proof::By(hints) => hints.facts.clone(),
        Proof::None | Proof::Omitted(_) | Proof::Structured(_) => Vec::new(),
    }
}

/// The result of searching a statement and its dependencies.
struct Reachable<'a> {
    /// The unsupported constructs, each with its span and its enclosing definition.
    constructs: Vec<(&'a Unsupported, Span, Option<DefId>)>,
    predecessors: Predecessors,
    has_errors: bool,
}

/// Searches a statement and the definitions that it depends on, breadth first.
fn find_unsupported<'a>(module: &'a Module, statement: &'a Expr) -> Reachable<'a> {
    let mut found =
        Reachable { constructs: Vec::new(), predecessors: Predecessors::new(), has_errors: false };
    let mut waiting: VecDeque<Option<DefId>> = VecDeque::from([None]);
    let mut seen = vec![false; module.defs.len()];
    while let Some(within) = waiting.pop_front() {
        let body = within.map_or(statement, |def| &module.defs[def].body);
        let mut exprs = vec![body];
        while let Some(expr) = exprs.pop() {
            if let ExprKind::Unsupported(construct) = &expr.kind {
                found.constructs.push((construct, expr.span, within));
            }
            found.has_errors |= matches!(expr.kind, ExprKind::Error);
            if let ExprKind::Apply(def, _, _) = expr.kind
                && !std::mem::replace(&mut seen[def.index()], true)
            {
                found.predecessors.insert(def, (within, expr.span));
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
fn unsupported_error(
    module: &Module,
    fact: &Fact,
    construct: &Unsupported,
    at: Span,
    within: Option<DefId>,
    predecessors: &Predecessors,
) -> Diagnostic {
    let error = Diagnostic::error(
        Code("unsupported-construct"),
        format!("{} is not supported here", construct.what),
        at,
        "outside the supported fragment",
    );
    let mut steps = Vec::new();
    let mut current = within;
    while let Some(def) = current {
        let Some((from, span)) = predecessors.get(&def) else { break };
        steps.push((def, *span));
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
        .filter(|((_, span), _)| *span != at)
        .fold(error, |error, ((_, span), name)| error.because(*span, format!("{name} is needed here")));
    error.help(
        construct.help.clone().unwrap_or_else(|| "restate the theorem without this construct".to_owned()),
    )
}

/// The warning for a dropped fact of another module.
fn dropped_fact_warning(fact: &Fact, construct: &Unsupported, at: Span) -> Diagnostic {
    Diagnostic::error(
        Code("unsupported-construct"),
        format!("`{}` is ignored: {} is not supported here", fact.name, construct.what),
        at,
        "outside the supported fragment",
    )
    .warning()
    .help("no change is needed unless a theorem depends on it")
}
