//! Splits a temporal formula into its safety conjuncts and the rest, as TLC's `SpecProcessor` does.
//!
//! Soundness: the formula is equivalent to the conjunction of its parts, since `[]` distributes over `/\` and
//! over a `\A` whose set is constant. A conjunct of any other form is kept whole, as [`Form::Liveness`].

use lang::resolved::{Def, Expr, ExprKind, Level, LocalId, Module};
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
    /// For [`Form::Box`]: `A`, or `\E x \in S : A` if the conjunct is under `\A x \in S`.
    pub(super) action: Option<Expr>,
    /// Whether it is under a quantifier.
    pub(super) is_quantified: bool,
}

/// The parts of a formula. A part of a definition with parameters becomes a new definition of the module.
#[expect(clippy::wildcard_enum_match_arm, reason = "other temporal formulas are not split")]
pub(super) fn split(module: &mut Module, formula: &Expr) -> Vec<Part> {
    let whole = |form, formula: &Expr| {
        vec![Part { form, formula: formula.clone(), action: None, is_quantified: false }]
    };
    let is_constant = |expr: &Expr| expr.level == Level::Constant;
    match &formula.kind {
        _ if formula.level <= Level::State => whole(Form::Initial, formula),
        _ if formula.level == Level::Action => whole(Form::BareAction, formula),
        ExprKind::And(items) => items.iter().flat_map(|item| split(module, item)).collect(),
        ExprKind::Always(inner) if inner.level <= Level::State => whole(Form::Invariant, inner),
        ExprKind::Always(inner) => match &inner.kind {
            ExprKind::ActionBox(action, _) => {
                vec![Part {
                    form: Form::Box,
                    formula: inner.clone(),
                    action: Some(action.clone()),
                    is_quantified: false,
                }]
            }
            _ => whole(Form::Liveness, formula),
        },
        ExprKind::Quantifier(Quantifier::Forall, binders, body)
            if binders.iter().all(|binder| binder.domain.as_ref().is_some_and(is_constant)) =>
        {
            let under = |quantifier, body: &Expr| {
                Expr::new(
                    ExprKind::Quantifier(quantifier, binders.clone(), body.clone()),
                    body.level,
                    body.span,
                )
            };
            let quantify = |part: Part| Part {
                form: part.form,
                formula: under(Quantifier::Forall, &part.formula),
                action: part.action.map(|action| under(Quantifier::Exists, &action)),
                is_quantified: true,
            };
            split(module, body).into_iter().map(quantify).collect()
        }
        ExprKind::Apply(id, args, Time::Now) => {
            let def = module.defs[*id].clone();
            // The body is hidden meanwhile, so that a recursive definition is not split for ever.
            module.defs[*id].body = Expr::new(ExprKind::Error, Level::Temporal, def.span);
            let parts = split_call(module, &def, &def.body, args);
            module.defs[*id].body = def.body;
            parts
        }
        _ => whole(Form::Liveness, formula),
    }
}

/// The parts of a conjunct of a definition that is applied to arguments.
fn split_call(module: &mut Module, def: &Def, conjunct: &Expr, args: &[Expr]) -> Vec<Part> {
    let temporal = || def.params.iter().zip(args).filter(|(_, arg)| arg.level == Level::Temporal);
    if temporal().any(|(param, _)| mentions(conjunct, *param)) {
        if let ExprKind::And(items) = &conjunct.kind {
            return items.iter().flat_map(|item| split_call(module, def, item, args)).collect();
        }
        let is_whole =
            |param: &LocalId| matches!(conjunct.kind, ExprKind::Local(it, Time::Now) if it == *param);
        return match temporal().find(|(param, _)| is_whole(param)) {
            Some((_, arg)) => split(module, arg),
            None => vec![Part {
                form: Form::Liveness,
                formula: applied(module, def, conjunct.clone(), args),
                action: None,
                is_quantified: false,
            }],
        };
    }

    // The temporal arguments are unused here, and must not raise the level of a part.
    let unused = |arg: &Expr| Expr::new(ExprKind::Bool(true), Level::Constant, arg.span);
    let args: Vec<Expr> =
        args.iter().map(|it| if it.level == Level::Temporal { unused(it) } else { it.clone() }).collect();
    let mut parts = split(module, conjunct);
    for part in parts.iter_mut().filter(|_| !args.is_empty()) {
        part.formula = applied(module, def, part.formula.clone(), &args);
        part.action = part.action.take().map(|action| applied(module, def, action, &args));
    }
    parts
}

/// A new definition with the parameters of `def` and another body, applied to arguments.
fn applied(module: &mut Module, def: &Def, body: Expr, args: &[Expr]) -> Expr {
    let (level, span) = (args.iter().fold(body.level, |level, arg| level.max(arg.level)), body.span);
    let id = module.defs.push(Def { body, recursive: false, builtin: None, ..def.clone() });
    Expr::new(ExprKind::Apply(id, args.to_vec(), Time::Now), level, span)
}

fn mentions(expr: &Expr, local: LocalId) -> bool {
    expr.parts().any(|part| matches!(part.kind, ExprKind::Local(it, _) if it == local))
}
