//! Finds the initial predicate and the actions of a specification.

use lang::source::Span;
use lang::typed::{Binder, Expr, ExprKind, Module, Quantifier, TemporalOp};

use crate::inline::{Inliner, Scope, conjuncts};
use crate::{Outcome, not_executable};

/// A specification, inlined.
pub(crate) struct Specification {
    /// The formula before inlining, and its text.
    pub(crate) formula: Expr,
    pub(crate) text: String,
    /// The conjuncts of the initial predicate.
    pub(crate) initial: Vec<Expr>,
    /// The disjuncts of the next-state action.
    pub(crate) disjuncts: Vec<Disjunct>,
    pub(crate) span: Span,
}

/// A named action, with the existential quantifiers of the next-state action that enclose it.
#[derive(Clone)]
pub(crate) struct Disjunct {
    pub(crate) name: String,
    /// The name in its definition.
    pub(crate) span: Span,
    pub(crate) binders: Vec<Binder>,
    /// The names of its parameters, with their arguments.
    pub(crate) arguments: Vec<(String, Expr)>,
    pub(crate) body: Expr,
}

pub(crate) const HELP: &str =
    "state a theorem `Spec => []Inv`, name an invariant in the configuration, or pass `--spec`";

impl Specification {
    pub(crate) fn new(terms: &mut Inliner<'_>, formula: &Expr) -> Outcome<Self> {
        let text = lang::print_typed::expr(&terms.module, formula);
        let (initial, disjuncts, span) = (Vec::new(), Vec::new(), formula.span);
        let mut specification = Self { formula: formula.clone(), text, initial, disjuncts, span };
        specification.add_conjunct(terms, formula)?;

        if specification.disjuncts.is_empty() {
            let message = format!("`{}` has no next-state action", specification.text);
            return Err(not_executable(message, span, HELP));
        }
        Ok(specification)
    }

    fn add_conjunct(&mut self, terms: &mut Inliner<'_>, expr: &Expr) -> Outcome<()> {
        match &expr.kind {
            ExprKind::And(items) => items.iter().try_for_each(|item| self.add_conjunct(terms, item)),
            ExprKind::Apply(operator, args, _) if args.is_empty() => {
                self.add_conjunct(terms, &terms.module.operators[*operator].body.clone())
            }
            ExprKind::Always(inner) => match &inner.kind {
                ExprKind::ActionBox(next, _) if self.disjuncts.is_empty() => {
                    let (binders, arguments) = (Vec::new(), Vec::new());
                    let name = "Next".to_owned();
                    let whole = Disjunct { name, span: next.span, binders, arguments, body: next.clone() };
                    self.split(terms, whole, &Scope::new())
                }
                _ => {
                    Err(not_executable("only one conjunct `[][Next]_vars` can be executed", expr.span, HELP))
                }
            },
            // Fairness does not restrict finite runs.
            _ if is_fairness(&terms.module, expr) => Ok(()),
            _ => {
                self.initial.extend(conjuncts(&terms.inline(expr, &Scope::new())?));
                Ok(())
            }
        }
    }

    /// Adds the disjuncts of `outer`, whose body is not yet inlined.
    fn split(&mut self, terms: &mut Inliner<'_>, mut outer: Disjunct, scope: &Scope) -> Outcome<()> {
        match &outer.body.clone().kind {
            ExprKind::Or(items) => (items.iter()).try_for_each(|item| {
                self.split(terms, Disjunct { body: item.clone(), ..outer.clone() }, scope)
            }),
            ExprKind::Quantifier(Quantifier::Exists, binders, body) => {
                let mut inner = scope.clone();
                for binder in binders {
                    let domain = binder.domain.as_ref().map(|it| terms.inline(it, scope)).transpose()?;
                    outer.binders.push(Binder { local: terms.rename(binder.local, &mut inner), domain });
                }
                self.split(terms, Disjunct { body: body.clone(), ..outer }, &inner)
            }
            ExprKind::Apply(id, args, _) => {
                let inner = terms.parameters(*id, args, scope, outer.body.span)?;
                let operator = terms.module.operators[*id].clone();
                let argument = |id: &_| (terms.module.locals[*id].name.clone(), inner[id].clone());
                let mut named = Disjunct {
                    name: operator.name,
                    span: operator.span,
                    binders: outer.binders,
                    arguments: operator.params.iter().map(argument).collect(),
                    body: operator.body,
                };
                if args.is_empty() && outer.name == "Next" && has_cases(&named.body, true)
                    || has_cases(&named.body, false)
                {
                    return self.split(terms, named, &inner);
                }
                named.body = terms.inline(&named.body, &inner)?;
                self.disjuncts.push(named);
                Ok(())
            }
            _ => {
                self.disjuncts.push(Disjunct { body: terms.inline(&outer.body, scope)?, ..outer });
                Ok(())
            }
        }
    }
}

/// Whether the body of a definition only selects among other actions. If `is_top`, one action is enough.
fn has_cases(body: &Expr, is_top: bool) -> bool {
    match &body.kind {
        ExprKind::Or(items) => items.iter().any(|item| has_cases(item, true)),
        ExprKind::Quantifier(Quantifier::Exists, _, inner) => has_cases(inner, is_top),
        ExprKind::Apply(..) => is_top,
        _ => false,
    }
}

pub(crate) fn is_fairness(module: &Module, expr: &Expr) -> bool {
    match &expr.kind {
        ExprKind::Temporal(TemporalOp::WeakFair | TemporalOp::StrongFair, _) => true,
        ExprKind::And(items) => items.iter().all(|item| is_fairness(module, item)),
        ExprKind::Quantifier(Quantifier::Forall, _, body) => is_fairness(module, body),
        ExprKind::Apply(operator, ..) => {
            let operator = &module.operators[*operator];
            !operator.recursive && is_fairness(module, &operator.body)
        }
        _ => false,
    }
}
