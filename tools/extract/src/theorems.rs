//! Checks that the theorems of a module are about the specification that is extracted.

use engine::driver::Front;
use lang::print_typed;
use lang::typed::{Expr, ExprKind, Fact, FactKind, Module};
use vcgen::expr::any_reachable;

use crate::spec::{HELP, is_fairness};
use crate::{Outcome, not_executable};

/// Fails unless the properties that will be proved are about the specification with this name: those of the
/// configuration if there are any, and in any case some theorem.
pub(crate) fn require_theorems_about(front: &Front, module: &Module, name: &str) -> Outcome<()> {
    let theorems = || module.facts.iter().filter(|fact| fact.kind == FactKind::Theorem);
    let config = front.model.as_ref().map(|model| &model.configuration().config);
    let configured = config.iter().flat_map(|config| config.invariants.iter().chain(&config.properties));
    for property in configured {
        if theorems().any(|fact| fact.name == property.text && !is_about(module, &fact.statement, name)) {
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
        Some(other) if !theorems().any(|fact| is_about(module, &fact.statement, name)) => {
            let message = format!("`{}` is not about `{name}`, and neither is any other theorem", other.name);
            Err(not_executable(message, other.span, HELP))
        }
        _ => Ok(()),
    }
}

/// Whether a theorem has the form `Spec => P`, where `Spec` has the finite behaviors of the named specification.
fn is_about(module: &Module, theorem: &Expr, name: &str) -> bool {
    let ExprKind::Implies(premise, _) = &theorem.kind else { return false };
    let Some(named) = module.operators.iter().find(|it| it.name == name && it.params.is_empty()) else {
        return false;
    };
    let (stated, extracted) = (safety_conjuncts(module, premise), safety_conjuncts(module, &named.body));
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
    has_always(module, premise) && stated.iter().all(is_extracted)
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
