//! Splits a temporal formula into its safety conjuncts and the rest, as TLC's `SpecProcessor` does.
//!
//! Soundness: the formula is equivalent to the conjunction of its parts, since `[]` distributes over `/\` and
//! over a `\A` whose set is constant. A conjunct of any other form is kept whole, as [`Form::Liveness`].

use lang::resolved::{Def, Expr, ExprKind, Level, Module};
use lang::typed::{Quantifier, Time};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Form {
    /// The state predicate `P` of the conjunct `P`.
    Initial,
    /// The state predicate `P` of `[]P`.
    Invariant,
    /// The action `[A]_v` of `[][A]_v`.
    Box,
    /// An action outside `[]`, which is not a temporal formula.
    BareAction,
    /// Any other temporal formula, such as `<>P` or `WF_v(A)`.
    Liveness,
}

#[derive(Clone, Debug)]
pub(super) struct Part {
    pub(super) form: Form,
    pub(super) formula: Expr,
    /// For [`Form::Box`]: `A`, if the conjunct is not under a quantifier.
    pub(super) action: Option<Expr>,
}

/// The parts of a formula. A part of a definition with parameters becomes a new definition of the module.
#[expect(clippy::wildcard_enum_match_arm, reason = "other temporal formulas are not split")]
pub(super) fn split(module: &mut Module, formula: &Expr) -> Vec<Part> {
    let whole = |form, formula: &Expr| vec![Part { form, formula: formula.clone(), action: None }];
    let is_constant = |expr: &Expr| expr.level == Level::Constant;
    match &formula.kind {
        _ if formula.level <= Level::State => whole(Form::Initial, formula),
        _ if formula.level == Level::Action => whole(Form::BareAction, formula),
        ExprKind::And(items) => items.iter().flat_map(|item| split(module, item)).collect(),
        ExprKind::Always(inner) if inner.level <= Level::State => whole(Form::Invariant, inner),
        ExprKind::Always(inner) => match &inner.kind {
            ExprKind::ActionBox(action, _) => {
                vec![Part { form: Form::Box, formula: inner.clone(), action: Some(action.clone()) }]
            }
            _ => whole(Form::Liveness, formula),
        },
        ExprKind::Quantifier(Quantifier::Forall, binders, body)
            if binders.iter().all(|binder| binder.domain.as_ref().is_some_and(is_constant)) =>
        {
            let quantify = |part: Part| {
                let kind = ExprKind::Quantifier(Quantifier::Forall, binders.clone(), part.formula.clone());
                Part {
                    form: part.form,
                    formula: Expr::new(kind, part.formula.level, part.formula.span),
                    action: None,
                }
            };
            split(module, body).into_iter().map(quantify).collect()
        }
        ExprKind::Apply(id, args, Time::Now) if args.iter().all(|arg| arg.level < Level::Temporal) => {
            let def = module.defs[*id].clone();
            // The body is hidden meanwhile, so that a recursive definition is not split for ever.
            module.defs[*id].body = Expr::new(ExprKind::Error, Level::Temporal, def.span);
            let parts = split(module, &def.body);
            module.defs[*id].body = def.body.clone();
            if args.is_empty() {
                return parts;
            }
            let mut apply = |body: Expr| {
                let (level, span) =
                    (args.iter().fold(body.level, |level, arg| level.max(arg.level)), body.span);
                let id = module.defs.push(Def { body, recursive: false, builtin: None, ..def.clone() });
                Expr::new(ExprKind::Apply(id, args.clone(), Time::Now), level, span)
            };
            let wrap = |part: Part| Part {
                form: part.form,
                formula: apply(part.formula),
                action: part.action.map(&mut apply),
            };
            parts.into_iter().map(wrap).collect()
        }
        _ => whole(Form::Liveness, formula),
    }
}
