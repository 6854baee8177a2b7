//! Selects the specification to extract, and checks that the theorems of the module are about it.

use lang::print_typed;
use lang::sort::Sort;
use lang::typed::{Expr, ExprKind, Fact, FactKind, Module, Time};
use problem::Problem;
use vcgen::expr::any_reachable;

use crate::spec::{HELP, is_fairness};
use crate::{Outcome, not_executable};

/// The name of the specification if the user gives none.
pub(crate) const DEFAULT_NAME: &str = "Spec";

/// The specification with this name. Without one it is `Spec`, unless the configuration's properties are about
/// another, such as its `INIT` and `NEXT`; or else that of the first theorem that has one.
pub(crate) fn select_specification(problem: &Problem, module: &Module, name: Option<&str>) -> Outcome<Expr> {
    let wanted = name.unwrap_or(DEFAULT_NAME);
    let mut operators = module.operators.iter_enumerated();
    let named = operators.find(|(_, it)| it.name == wanted && it.params.is_empty());
    let named =
        named.map(|(id, it)| Expr::new(ExprKind::Apply(id, Vec::new(), Time::Now), Sort::Bool, it.span));

    let config = problem.model.as_ref().map(|model| &model.configuration().config);
    let properties = || config.iter().flat_map(|config| config.invariants.iter().chain(&config.properties));
    let theorems = || module.facts.iter().filter(|fact| fact.root && fact.kind == FactKind::Theorem);
    let is_configured = |fact: &&Fact| properties().any(|property| property.text == fact.name);
    let configured = theorems().filter(is_configured).find_map(|fact| premise(module, fact));

    let selected = match (named, configured) {
        (named, _) if name.is_some() => named,
        (Some(named), Some(configured)) if !includes(module, &named, configured) => Some(configured.clone()),
        (Some(named), _) => Some(named),
        (None, configured) => configured.or_else(|| theorems().find_map(|it| premise(module, it))).cloned(),
    };
    let selected = selected.ok_or_else(|| {
        not_executable(format!("no theorem mentions `{wanted}`"), problem.ast.name.span, HELP)
    })?;
    require_theorems_about(problem, module, &selected)?;
    Ok(selected)
}

/// Fails unless the properties that will be proved are about this specification: those of the configuration if
/// there are any, and in any case some theorem.
fn require_theorems_about(problem: &Problem, module: &Module, specification: &Expr) -> Outcome<()> {
    let name = print_typed::expr(module, specification);
    let is_about = |fact: &Fact| premise(module, fact).is_some_and(|it| includes(module, specification, it));
    let theorems = || module.facts.iter().filter(|fact| fact.kind == FactKind::Theorem);
    let config = problem.model.as_ref().map(|model| &model.configuration().config);
    let configured = config.iter().flat_map(|config| config.invariants.iter().chain(&config.properties));
    for property in configured {
        if theorems().any(|fact| fact.name == property.text && !is_about(fact)) {
            let message = format!(
                "the configuration states `{}` of another specification than `{name}`",
                property.text
            );
            let help = "name the same specification after `SPECIFICATION` and `--spec`";
            return Err(not_executable(message, property.span, help));
        }
    }

    let is_temporal = |fact: &&Fact| matches!(&fact.statement.kind, ExprKind::Implies(..) if has_always(module, &fact.statement));
    match theorems().find(is_temporal) {
        Some(other) if !theorems().any(is_about) => {
            let message = format!("`{}` is not about `{name}`, and neither is any other theorem", other.name);
            Err(not_executable(message, other.span, HELP))
        }
        _ => Ok(()),
    }
}

/// The specification of a theorem `Spec => P`.
fn premise<'f>(module: &Module, theorem: &'f Fact) -> Option<&'f Expr> {
    let ExprKind::Implies(premise, _) = &theorem.statement.kind else { return None };
    has_always(module, premise).then_some(premise)
}

/// Whether the specification that is extracted has each conjunct of another, except for fairness.
fn includes(module: &Module, extracted: &Expr, stated: &Expr) -> bool {
    let (stated, extracted) = (safety_conjuncts(module, stated), safety_conjuncts(module, extracted));
    let is_extracted = |conjunct: &Expr| {
        extracted.iter().any(|known| match (&conjunct.kind, &known.kind) {
            // A configuration with `INIT` and `NEXT` has all variables as its subscript.
            (ExprKind::Always(left), ExprKind::Always(right)) => match (&left.kind, &right.kind) {
                (ExprKind::ActionBox(left, _), ExprKind::ActionBox(right, _)) => is_same(module, left, right),
                _ => is_same(module, left, right),
            },
            _ => is_same(module, conjunct, known),
        })
    };
    stated.iter().all(is_extracted)
}

fn is_same(module: &Module, left: &Expr, right: &Expr) -> bool {
    print_typed::expr(module, left) == print_typed::expr(module, right)
}

fn has_always(module: &Module, formula: &Expr) -> bool {
    any_reachable(module, [formula], |expr| matches!(expr.kind, ExprKind::Always(_)))
}

/// The conjuncts of a specification, except its fairness conditions.
fn safety_conjuncts(module: &Module, formula: &Expr) -> Vec<Expr> {
    match &formula.kind {
        ExprKind::And(items) => items.iter().flat_map(|item| safety_conjuncts(module, item)).collect(),
        ExprKind::Apply(id, args, _) if args.is_empty() && !module.operators[*id].recursive => {
            safety_conjuncts(module, &module.operators[*id].body)
        }
        _ if is_fairness(module, formula) => Vec::new(),
        _ => vec![formula.clone()],
    }
}
