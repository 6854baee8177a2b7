//! Recognizes specifications and the theorems about them, such as `Init /\ [][Next]_vars => []P`, in typed
//! formulas.
#![allow(clippy::wildcard_enum_match_arm, reason = "few forms are temporal")]

use lang::ids::Id;
use lang::typed::walk::any_reachable;
use lang::typed::{Expr, ExprKind, Fact, FactKind, Module, OperatorId, Quantifier, TemporalOp, Time};

/// The safety part of a specification: its initial predicate and next-state relation.
#[derive(Clone, Debug)]
pub struct SafetySpec {
    /// The conjuncts of the initial predicate.
    pub init: Vec<Expr>,
    /// The action and subscript of each conjunct `[][Next]_vars`. Every step satisfies all of them.
    pub next: Vec<(Expr, Expr)>,
}

/// An invariance theorem, `Spec => []P`.
#[derive(Clone, Debug)]
pub struct InvarianceClaim {
    /// The specification.
    pub spec: SafetySpec,
    /// The predicates that must hold in every reachable state.
    pub invariants: Vec<Expr>,
}

/// Recognizes a theorem of the form `Spec => []P`. Fairness is ignored, since an invariant of all behaviors
/// also holds in the fair ones.
pub fn invariance_claim(module: &Module, fact: &Fact) -> Option<InvarianceClaim> {
    let statement = unfold_head(module, &fact.statement);
    let ExprKind::Implies(premise, conclusion) = &statement.kind else { return None };
    let safety_spec = parse_spec(module, premise)?;
    let mut invariants = Vec::new();
    read_invariants(module, conclusion, &mut invariants)?;
    Some(InvarianceClaim { spec: safety_spec, invariants })
}

/// The main specification of a module: that of its last invariance or refinement theorem, or else `Spec`, or
/// else `Init` and `Next`.
pub fn main_spec(module: &Module) -> Option<SafetySpec> {
    let mut theorems = module.facts.iter().rev().filter(|fact| fact.root && fact.kind == FactKind::Theorem);
    let named = |name: &str| {
        module
            .operators
            .iter_enumerated()
            .find(|(_, operator)| operator.name == name && operator.params.is_empty())
    };
    let stated = theorems.find_map(|fact| specification(module, fact));
    stated.or_else(|| named("Spec").and_then(|(_, operator)| parse_spec(module, &operator.body))).or_else(
        || {
            let (_, init) = named("Init")?;
            let (_, next) = named("Next")?;
            let variables = module.variables.iter_enumerated().map(|(id, symbol)| {
                Expr::new(ExprKind::Variable(id, Time::Now), symbol.sort.clone(), next.body.span)
            });
            let sorts = module.variables.iter().map(|symbol| symbol.sort.clone()).collect();
            let all = Expr::new(
                ExprKind::Tuple(variables.collect()),
                lang::sort::Sort::Tuple(sorts),
                next.body.span,
            );
            Some(SafetySpec { init: vec![init.body.clone()], next: vec![(next.body.clone(), all)] })
        },
    )
}

/// Recognizes a formula of the form `Init /\ [][Next]_vars`, unfolding definitions as needed.
pub fn parse_spec(module: &Module, formula: &Expr) -> Option<SafetySpec> {
    let mut found = SafetySpec { init: Vec::new(), next: Vec::new() };
    read_spec(module, formula, &mut found)?;
    (!found.next.is_empty()).then_some(found)
}

fn read_spec(module: &Module, formula: &Expr, into: &mut SafetySpec) -> Option<()> {
    let formula = unfold_head(module, formula);
    match &formula.kind {
        ExprKind::And(items) => items.iter().try_for_each(|item| read_spec(module, item, into)),
        ExprKind::Always(inner) => match &inner.kind {
            ExprKind::ActionBox(action, subscript) => {
                into.next.push((action.clone(), subscript.clone()));
                Some(())
            }
            _ => None,
        },
        _ if is_liveness(module, &formula) => Some(()),
        _ if is_temporal(module, &formula) => None,
        _ => {
            into.init.push(formula);
            Some(())
        }
    }
}

/// Whether a formula is a liveness condition such as fairness, possibly quantified or conditional.
fn is_liveness(module: &Module, formula: &Expr) -> bool {
    match &formula.kind {
        ExprKind::Temporal(name, _) => !matches!(*name, TemporalOp::Enabled | TemporalOp::AngleAction),
        ExprKind::And(items) => items.iter().all(|item| is_liveness(module, item)),
        ExprKind::Always(inner) => {
            matches!(inner.kind, ExprKind::Temporal(TemporalOp::Eventually | TemporalOp::LeadsTo, _))
        }
        ExprKind::Quantifier(_, _, body) => is_liveness(module, body),
        ExprKind::Implies(premise, conclusion) => {
            !is_temporal(module, premise) && is_liveness(module, conclusion)
        }
        ExprKind::Apply(operator, _, Time::Now) => {
            let operator = &module.operators[*operator];
            !operator.recursive && is_liveness(module, &operator.body)
        }
        _ => false,
    }
}

fn read_invariants(module: &Module, formula: &Expr, into: &mut Vec<Expr>) -> Option<()> {
    let formula = unfold_head(module, formula);
    match &formula.kind {
        ExprKind::And(items) => items.iter().try_for_each(|item| read_invariants(module, item, into)),
        ExprKind::Always(inner) if matches!(inner.kind, ExprKind::ActionBox(..)) => None,
        ExprKind::Always(inner) if !is_temporal(module, inner) => {
            into.push(inner.clone());
            Some(())
        }
        _ => None,
    }
}

/// A refinement theorem, `Spec => M!Spec`.
#[derive(Clone, Debug)]
pub struct Refinement {
    /// The concrete specification.
    pub spec: SafetySpec,
    /// The temporal formula that its behaviors must satisfy.
    pub conclusion: Expr,
}

/// The specification `Spec` of a theorem `Spec => []P` or `Spec => M!Spec`.
pub fn specification(module: &Module, fact: &Fact) -> Option<SafetySpec> {
    let claimed = invariance_claim(module, fact).map(|claim| claim.spec);
    claimed.or_else(|| refinement(module, fact).map(|refinement| refinement.spec))
}

/// Recognizes a theorem of the form `Spec => Init /\ [][Next]_vars`, possibly under `\A`.
pub fn refinement(module: &Module, fact: &Fact) -> Option<Refinement> {
    let statement = unfold_head(module, &fact.statement);
    match &statement.kind {
        ExprKind::Quantifier(Quantifier::Forall, binders, body) => {
            let body = unfold_head(module, body);
            let ExprKind::Implies(premise, conclusion) = &body.kind else { return None };
            let all = ExprKind::Quantifier(Quantifier::Forall, binders.clone(), conclusion.clone());
            let conclusion = Expr::new(all, conclusion.sort.clone(), conclusion.span);
            Some(Refinement { spec: parse_spec(module, premise)?, conclusion })
        }
        ExprKind::Implies(premise, conclusion) if is_temporal(module, conclusion) => {
            Some(Refinement { spec: parse_spec(module, premise)?, conclusion: conclusion.clone() })
        }
        _ => None,
    }
}

/// Unfolds temporal operators without parameters at the head of a formula.
fn unfold_head(module: &Module, formula: &Expr) -> Expr {
    match &formula.kind {
        ExprKind::Apply(operator, args, Time::Now) if args.is_empty() && is_temporal(module, formula) => {
            unfold_head(module, &module.operators[*operator].body)
        }
        _ => formula.clone(),
    }
}

/// Whether a formula is temporal, rather than a state predicate or an action.
pub fn is_temporal(module: &Module, formula: &Expr) -> bool {
    fn is_temporal_operator(module: &Module, operator: OperatorId, below: usize) -> bool {
        // This terminates because a body mentions only itself and operators with smaller ids.
        operator.index() < below
            && has_temporal_operator(module, &module.operators[operator].body, operator.index())
    }
    fn has_temporal_operator(module: &Module, expr: &Expr, below: usize) -> bool {
        match &expr.kind {
            // These are a state predicate and an action.
            ExprKind::Temporal(TemporalOp::Enabled | TemporalOp::AngleAction, _) => false,
            ExprKind::Always(_) | ExprKind::Temporal(..) => true,
            ExprKind::Apply(operator, args, _) => {
                is_temporal_operator(module, *operator, below)
                    || args.iter().any(|arg| has_temporal_operator(module, arg, below))
            }
            ExprKind::And(items) | ExprKind::Or(items) => {
                items.iter().any(|item| has_temporal_operator(module, item, below))
            }
            ExprKind::Not(inner) | ExprKind::Quantifier(_, _, inner) => {
                has_temporal_operator(module, inner, below)
            }
            ExprKind::Implies(left, right) | ExprKind::Iff(left, right) => {
                has_temporal_operator(module, left, below) || has_temporal_operator(module, right, below)
            }
            ExprKind::If(condition, then, otherwise) => [condition, then, otherwise]
                .into_iter()
                .any(|part| has_temporal_operator(module, part, below)),
            // No other form has temporal operands.
            _ => false,
        }
    }
    has_temporal_operator(module, formula, module.operators.len())
}

/// Whether an expression contains `ENABLED`, directly or through operators.
pub fn mentions_enabled(module: &Module, expr: &Expr) -> bool {
    any_reachable(module, [expr], |node| matches!(node.kind, ExprKind::Temporal(TemporalOp::Enabled, _)))
}
