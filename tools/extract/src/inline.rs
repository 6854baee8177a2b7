//! Inlines definitions, and answers simple questions about the resulting expressions.
//!
//! Invariant: in an inlined expression each binder has its own local, and the only applications are those of
//! [`SEQUENCE_OPERATORS`].

use std::collections::{BTreeMap, BTreeSet};

use lang::sort::Sort;
use lang::source::{SourceMap, Span};
pub(crate) use lang::typed::walk::visit;
use lang::typed::{Binder, Expr, ExprKind, LocalId, Module, OperatorId, Symbol, Time, VariableId};
use vcgen::expr::{any, local, map_children};

use crate::{Outcome, not_executable};

/// The operators of the standard module `Sequences` that the generated code implements directly.
const SEQUENCE_OPERATORS: [&str; 4] = ["Append", "SubSeq", "\\o", "Tail"];

/// The values of the parameters and bound variables in scope.
pub(crate) type Scope = BTreeMap<LocalId, Expr>;

/// A module, to which inlining adds locals.
pub(crate) struct Inliner<'a> {
    pub(crate) module: Module,
    pub(crate) sources: &'a SourceMap,
}

impl Inliner<'_> {
    /// Inlines all definitions in an expression.
    pub(crate) fn inline(&mut self, expr: &Expr, scope: &Scope) -> Outcome<Expr> {
        match &expr.kind {
            ExprKind::Local(id) => return Ok(scope.get(id).unwrap_or(expr).clone()),
            ExprKind::Apply(operator, args, time) if self.sequence_operator(*operator).is_none() => {
                let inner = self.parameters(*operator, args, scope, expr.span)?;
                let body = self.inline(&self.module.operators[*operator].body.clone(), &inner)?;
                if *time == Time::Next && !variables(&body).is_empty() {
                    let help = "prime only variables, as in `x' = e`";
                    return Err(not_executable("a primed definition cannot be executed", expr.span, help));
                }
                // A name says more to the reader than the text of its definition.
                let span = if args.is_empty() { expr.span } else { body.span };
                return Ok(Expr::new(body.kind.clone(), body.sort.clone(), span));
            }
            _ => {}
        }
        let mut inner = scope.clone();
        let renamed: Vec<LocalId> =
            expr.binders().iter().map(|it| self.rename(it.local, &mut inner)).collect();
        let mut error = None;
        let mapped = map_children(expr, &mut |child| {
            self.inline(child, &inner).unwrap_or_else(|found| {
                error.get_or_insert(found);
                child.clone()
            })
        });
        let mut kind = mapped.kind.clone();
        let binders = match &mut kind {
            ExprKind::Quantifier(_, binders, _) | ExprKind::SetMap(_, binders) => binders.as_mut_slice(),
            ExprKind::Choose(one, _) | ExprKind::SetFilter(one, _) | ExprKind::Function(one, _) => {
                std::slice::from_mut(one)
            }
            _ => &mut [],
        };
        for (binder, id) in binders.iter_mut().zip(renamed) {
            binder.local = id;
        }
        error.map_or_else(|| Ok(Expr::new(kind, expr.sort.clone(), expr.span)), Err)
    }

    /// The scope of an operator's body, for an application at `span`.
    pub(crate) fn parameters(
        &mut self,
        operator: OperatorId,
        args: &[Expr],
        scope: &Scope,
        span: Span,
    ) -> Outcome<Scope> {
        let definition = self.module.operators[operator].clone();
        if definition.recursive {
            let message = format!("the recursive operator `{}` cannot be extracted", definition.name);
            return Err(not_executable(message, span, "use a quantifier or a set constructor"));
        }
        definition.params.iter().zip(args).map(|(id, arg)| Ok((*id, self.inline(arg, scope)?))).collect()
    }

    /// Replaces a bound variable by a fresh one in `scope`.
    pub(crate) fn rename(&mut self, id: LocalId, scope: &mut Scope) -> LocalId {
        let fresh = self.module.locals.push(self.module.locals[id].clone());
        scope.insert(id, self.local(fresh));
        fresh
    }

    pub(crate) fn fresh(&mut self, name: &str, sort: Sort, span: Span) -> LocalId {
        self.module.locals.push(Symbol { name: name.to_owned(), sort, span })
    }

    pub(crate) fn local(&self, id: LocalId) -> Expr {
        let symbol = &self.module.locals[id];
        local(id, symbol.sort.clone(), symbol.span)
    }

    /// The formula that a bound variable lies in its domain.
    pub(crate) fn membership(&self, binder: &Binder) -> Option<Expr> {
        let domain = binder.domain.as_ref()?;
        let kind = ExprKind::In(self.local(binder.local), domain.clone());
        Some(Expr::new(kind, Sort::Bool, self.module.locals[binder.local].span.to(domain.span)))
    }

    /// The name of an operator, if it is one of [`SEQUENCE_OPERATORS`].
    pub(crate) fn sequence_operator(&self, id: OperatorId) -> Option<&'static str> {
        let operator = &self.module.operators[id];
        let name = operator.name.rsplit('!').next()?;
        let is_standard = self.sources.files[operator.span.file].name == "stdlib/Sequences.pax";
        SEQUENCE_OPERATORS.into_iter().find(|known| is_standard && *known == name)
    }

    /// Whether two expressions are the same formula. Bound variables must have the same names.
    pub(crate) fn is_same(&self, left: &Expr, right: &Expr) -> bool {
        let text = |expr| lang::print_typed::expr(&self.module, expr);
        left.sort == right.sort
            && vcgen::expr::free_locals(left) == vcgen::expr::free_locals(right)
            && text(left) == text(right)
    }

    /// The name of a field of a record.
    pub(crate) fn field_name(&self, record: &Sort, position: usize) -> &str {
        let Sort::Record(id) = record else { unreachable!("only records have fields") };
        &self.module.sorts.records[*id].fields[position].name
    }

    /// The fields of a record constructor, as positions in its sort, with their values.
    pub(crate) fn fields<'e>(&self, record: &'e Expr) -> Option<Vec<(usize, &'e Expr)>> {
        let ExprKind::Record(id, shape, values) = &record.kind else { return None };
        Some(self.module.sorts.records[*id].shapes[*shape].iter().copied().zip(values).collect())
    }
}

/// The variables that an expression mentions, primed or not.
pub(crate) fn variables(expr: &Expr) -> BTreeSet<VariableId> {
    let mut found = BTreeSet::new();
    visit(expr, &mut |node| {
        if let ExprKind::Variable(id, _) = node.kind {
            found.insert(id);
        }
    });
    found
}

/// The variables whose next values an expression constrains.
pub(crate) fn constrained(expr: &Expr) -> BTreeSet<VariableId> {
    let mut found = BTreeSet::new();
    visit(expr, &mut |node| match &node.kind {
        ExprKind::Variable(id, Time::Next) => found.extend([*id]),
        ExprKind::Unchanged(inner) => found.extend(variables(inner)),
        _ => {}
    });
    found
}

pub(crate) fn is_variable(expr: &Expr, variable: VariableId) -> bool {
    matches!(expr.kind, ExprKind::Variable(id, Time::Now) if id == variable)
}

pub(crate) fn is_local(expr: &Expr, local: LocalId) -> bool {
    matches!(expr.kind, ExprKind::Local(id) if id == local)
}

pub(crate) fn mentions(expr: &Expr, variable: VariableId) -> bool {
    any(expr, &mut |node| is_variable(node, variable))
}

/// The two sides of an equation, of any sort.
pub(crate) fn equation(expr: &Expr) -> Option<[&Expr; 2]> {
    fn plain(side: &Expr) -> &Expr {
        // Sort inference wraps the operands of `<=>` in a double negation.
        match &side.kind {
            ExprKind::Not(outer) => match &outer.kind {
                ExprKind::Not(inner) => inner,
                _ => side,
            },
            _ => side,
        }
    }
    match &expr.kind {
        ExprKind::Equal(left, right) | ExprKind::Iff(left, right) => Some([plain(left), plain(right)]),
        _ => None,
    }
}

/// The sides of the equations among some formulas, in both orders.
pub(crate) fn equations(formulas: &[Expr]) -> impl Iterator<Item = (&Expr, &Expr)> {
    formulas.iter().filter_map(equation).flat_map(|[left, right]| [(left, right), (right, left)])
}

/// The variable and the value of `x' = e`, where `e` has no primes.
pub(crate) fn assignment(expr: &Expr) -> Option<(VariableId, &Expr)> {
    let [left, right] = equation(expr)?;
    let ExprKind::Variable(id, Time::Next) = left.kind else { return None };
    constrained(right).is_empty().then_some((id, right))
}

/// The conjuncts of a formula, at any depth of nesting.
pub(crate) fn conjuncts(expr: &Expr) -> Vec<Expr> {
    match &expr.kind {
        ExprKind::And(items) => items.iter().flat_map(conjuncts).collect(),
        _ => vec![expr.clone()],
    }
}

/// The sort of the members of a set.
pub(crate) fn element_sort(set: &Sort) -> &Sort {
    let Sort::Set(element) = set else { unreachable!("only sets have members") };
    element
}
