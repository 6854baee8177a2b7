//! Formulas that compare the action of each fairness condition with the next-state action.
//!
//! A specification is *machine closed* if each of its finite behaviors extends to a fair one. That holds if every
//! fair action is a *subaction*: wherever it is enabled, some step of the next-state action takes it.

use lang::resolved::{Def, Expr, ExprKind, Level, Module};
use lang::source::Span;
use lang::typed::{Quantifier, TemporalOp, Time};

use super::Task;

/// Formulas about the action `A` of a condition `WF_v(A)` or `SF_v(A)`, for all values of the variables that are
/// bound around it.
#[derive(Clone, Debug)]
pub struct FairAction {
    /// The span of `A`.
    pub span: Span,
    /// The invariant that `<<A>>_v` is a subaction.
    pub is_subaction: Expr,
    /// The action property that no step is an `<<A>>_v` step.
    pub is_never_taken: Expr,
    /// The liveness property that no behavior passes through a state that violates [`Self::is_subaction`].
    pub is_avoided: Expr,
}

impl Task {
    /// The actions of the fairness conditions, except those of instances that substitute expressions for
    /// variables.
    pub fn fair_actions(&self, module: &mut Module) -> Vec<FairAction> {
        let Some(behavior) = &self.behavior else { return Vec::new() };
        let is_missing = |step: Expr| {
            let taken = action(ExprKind::And(vec![behavior.next.clone(), step.clone()]), step.span);
            let parts = vec![enabled(step), not(enabled(taken))];
            Expr::new(ExprKind::And(parts), Level::State, behavior.next.span)
        };

        let mut actions = Vec::new();
        for formula in &self.fairness {
            let missing = for_some_condition(module, formula, &is_missing);
            let taken = for_some_condition(module, formula, &|step| step);
            for ((span, missing), (_, taken)) in missing.into_iter().zip(taken) {
                let never = Expr::new(ExprKind::Bool(false), Level::Constant, span);
                let leads_to = ExprKind::Temporal(TemporalOp::LeadsTo, vec![missing.clone(), never]);
                actions.push(FairAction {
                    span,
                    is_subaction: not(missing),
                    is_never_taken: not(taken),
                    is_avoided: Expr::new(leads_to, Level::Temporal, span),
                });
            }
        }
        actions
    }
}

/// For each fairness condition that a formula asserts, the span of its action `A`, and the formula that
/// `test(<<A>>_v)` holds for some values of the variables that are bound around it.
#[expect(clippy::wildcard_enum_match_arm, reason = "other formulas assert no fairness condition")]
fn for_some_condition(module: &mut Module, formula: &Expr, test: &dyn Fn(Expr) -> Expr) -> Vec<(Span, Expr)> {
    let wrap = |found: Vec<(Span, Expr)>, around: &mut dyn FnMut(Expr) -> ExprKind| {
        let wrap_one = |(span, inner): (Span, Expr)| {
            let level = inner.level;
            (span, Expr::new(around(inner), level, span))
        };
        found.into_iter().map(wrap_one).collect()
    };
    match &formula.kind {
        _ if formula.level < Level::Temporal => Vec::new(),
        ExprKind::Temporal(TemporalOp::WeakFair | TemporalOp::StrongFair, operands)
            if operands.len() == 2 =>
        {
            let span = operands[0].span;
            vec![(span, test(action(ExprKind::Temporal(TemporalOp::AngleAction, operands.clone()), span)))]
        }
        ExprKind::And(items) => {
            items.iter().flat_map(|item| for_some_condition(module, item, test)).collect()
        }
        ExprKind::Implies(premise, conclusion) if premise.level == Level::Constant => {
            let found = for_some_condition(module, conclusion, test);
            wrap(found, &mut |inner| ExprKind::And(vec![premise.clone(), inner]))
        }
        ExprKind::Quantifier(Quantifier::Forall, binders, body) => {
            let found = for_some_condition(module, body, test);
            wrap(found, &mut |inner| ExprKind::Quantifier(Quantifier::Exists, binders.clone(), inner))
        }
        ExprKind::Apply(id, args, Time::Now) => {
            let def = module.defs[*id].clone();
            // The body is hidden meanwhile, so that a recursive definition is not entered for ever.
            module.defs[*id].body = Expr::new(ExprKind::Error, Level::Temporal, def.span);
            let found = for_some_condition(module, &def.body, test);
            module.defs[*id].body = def.body.clone();

            wrap(found, &mut |body| {
                let id = module.defs.push(Def { body, recursive: false, builtin: None, ..def.clone() });
                ExprKind::Apply(id, args.clone(), Time::Now)
            })
        }
        _ => Vec::new(),
    }
}

fn action(kind: ExprKind, span: Span) -> Expr {
    Expr::new(kind, Level::Action, span)
}

fn enabled(action: Expr) -> Expr {
    let span = action.span;
    Expr::new(ExprKind::Temporal(TemporalOp::Enabled, vec![action]), Level::State, span)
}

fn not(formula: Expr) -> Expr {
    let (level, span) = (formula.level, formula.span);
    Expr::new(ExprKind::Not(formula), level, span)
}
