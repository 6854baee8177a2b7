//! Searches for values of an assumption's bound variables that falsify it, by enumeration with the evaluator.
//!
//! Soundness: only assumptions without constants and state variables are tried, so the result does not depend
//! on their values. An instantiation counts only if the strict evaluator (which never approximates an
//! infinite set) confirms that the values are in their domains and that the body is false. Where TLA+ leaves
//! the result of `CHOOSE` unspecified, an arbitrary value is used. In that case the instantiation is only an
//! illustration, and the solver establishes the contradiction.
#![allow(clippy::wildcard_enum_match_arm, reason = "only a few expression kinds matter here")]

use std::collections::BTreeMap;

use eval::evaluate::{Bounds, Evaluator, Moment};
use eval::instance::{Arbitrary, Choices, Constant, Instance};
use eval::value::Value;
use lang::ids::IdVec;
use lang::print_typed;
use lang::sort::Sort;
use lang::source::Span;
use lang::typed::walk::any_reachable;
use lang::typed::{Binder, BuiltinSet, Expr, ExprKind, LocalId, Module, Quantifier, Time};
use vcgen::program::Program;

/// The maximum number of value combinations that are tried for an assumption.
const MAX_CASES: usize = 200;
/// The integers that the evaluator tries for quantifiers over infinite sets.
const INTEGERS: std::ops::RangeInclusive<i64> = -1..=4;

/// An instantiation of an assumption, rendered for messages.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RenderedInstantiation {
    /// The bound variables with their values.
    pub values: Vec<(String, String)>,
    /// The body of the assumption with the values substituted.
    pub body: String,
    /// Whether the body is false by itself, and not only together with other premises.
    pub is_false: bool,
}

impl std::fmt::Display for RenderedInstantiation {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        for (position, (name, value)) in self.values.iter().enumerate() {
            write!(f, "{}{name} = {value}", if position == 0 { "with " } else { ", " })?;
        }
        let separator = if self.values.is_empty() { "" } else { ": " };
        let verdict = if self.is_false { "is false" } else { "must hold" };
        write!(f, "{separator}`{}` {verdict}", self.body)
    }
}

/// Renders a quantifier instantiation that decomposition made.
pub fn render_instantiation(
    program: &Program,
    instance: &vcgen::obligation::QuantifierInstance,
    is_false: bool,
) -> RenderedInstantiation {
    let values = instance
        .values
        .iter()
        .map(|(local, value)| (program.local(*local).name.clone(), vcgen::print::formula(program, value)));
    RenderedInstantiation {
        values: values.collect(),
        body: vcgen::print::formula(program, &instance.body),
        is_false,
    }
}

/// Finds the smallest instantiation that falsifies a fact (an assumption or theorem), among those that are
/// tried.
pub fn find_false_instantiation(module: &Module, fact_idx: usize) -> Option<RenderedInstantiation> {
    let statement = &module.facts[fact_idx].statement;
    if !is_model_independent(module, statement) {
        return None;
    }
    let instances =
        [Choices::default(), arbitrary_choices(module)].map(|choices| arbitrary_instance(module, choices));
    let mut parts = Vec::new();
    collect_conjuncts(module, statement, &mut parts);
    parts.iter().find_map(|part| {
        let (binders, body) = split_universal_prefix(part);
        instances.iter().find_map(|instance| {
            let evaluator = Evaluator::new(module, instance, Bounds::Strict);
            let mut search = InstantiationSearch { module, evaluator, n_left: MAX_CASES };
            search.enumerate(&binders, &body, &mut Vec::new())
        })
    })
}

/// A finite instance with arbitrary values for the constants, which the fact does not mention.
fn arbitrary_instance(module: &Module, choices: Choices) -> Instance {
    let mut instance = Instance {
        sizes: IdVec::new(),
        constants: IdVec::new(),
        integers: INTEGERS,
        large_integers: Vec::new(),
        choices,
    };
    for _ in module.sorts.uninterpreted.ids() {
        instance.sizes.push(1);
    }
    for _ in module.constants.ids() {
        instance.constants.push(Constant::Value(Value::Bool(false)));
    }
    instance
}

/// Whether a fact contains a `CHOOSE`, directly or through definitions. TLA+ may leave its result
/// unspecified.
pub fn contains_choose(module: &Module, fact_idx: usize) -> bool {
    any_reachable(module, [&module.facts[fact_idx].statement], |node| {
        matches!(node.kind, ExprKind::Choose(..))
    })
}

/// Whether a formula means the same in all models: it mentions no constant, state variable or uninterpreted
/// sort, directly or through definitions.
fn is_model_independent(module: &Module, formula: &Expr) -> bool {
    !any_reachable(module, [formula], |node| match &node.kind {
        ExprKind::Constant(_)
        | ExprKind::ConstantApply(..)
        | ExprKind::Variable(..)
        | ExprKind::Always(_)
        | ExprKind::Temporal(..) => true,
        _ => has_uninterpreted_sort(&node.sort),
    })
}

fn has_uninterpreted_sort(sort: &Sort) -> bool {
    match sort {
        Sort::Uninterpreted(_) => true,
        Sort::Set(inner) => has_uninterpreted_sort(inner),
        Sort::Function(from, to) => has_uninterpreted_sort(from) || has_uninterpreted_sort(to),
        Sort::Tuple(items) => items.iter().any(has_uninterpreted_sort),
        Sort::Bool | Sort::Int | Sort::Str | Sort::Record(_) => false,
    }
}

/// Picks an arbitrary value for each `CHOOSE` without a witness.
fn arbitrary_choices(module: &Module) -> Choices {
    let (instance, mut of_nothing) = (arbitrary_instance(module, Choices::default()), BTreeMap::new());
    for operator in &module.operators {
        vcgen::expr::any(&operator.body, &mut |node| {
            if matches!(node.kind, ExprKind::Choose(..))
                && let Some(value) = Arbitrary::First.value(module, &instance, &node.sort)
            {
                of_nothing.insert(node.sort.clone(), value);
            }
            false
        });
    }
    Choices { without_witness: of_nothing, ..Choices::default() }
}

/// The conjuncts of a formula, through operators without parameters.
fn collect_conjuncts(module: &Module, formula: &Expr, into: &mut Vec<Expr>) {
    match &formula.kind {
        ExprKind::And(items) => items.iter().for_each(|item| collect_conjuncts(module, item, into)),
        ExprKind::Apply(operator, args, Time::Now)
            if args.is_empty() && !module.operators[*operator].recursive =>
        {
            collect_conjuncts(module, &module.operators[*operator].body, into);
        }
        _ => into.push(formula.clone()),
    }
}

/// Splits a formula into the binders of its leading universal quantifiers and their body.
fn split_universal_prefix(formula: &Expr) -> (Vec<Binder>, Expr) {
    let (mut binders, mut body) = (Vec::new(), formula.clone());
    while let ExprKind::Quantifier(Quantifier::Forall, outer_binders, inner) = &body.kind {
        binders.extend(outer_binders.iter().cloned());
        let inner = inner.clone();
        body = inner;
    }
    (binders, body)
}

struct InstantiationSearch<'m> {
    module: &'m Module,
    evaluator: Evaluator<'m>,
    n_left: usize,
}

impl InstantiationSearch<'_> {
    fn enumerate(
        &mut self,
        binders: &[Binder],
        body: &Expr,
        values: &mut Vec<(LocalId, Expr)>,
    ) -> Option<RenderedInstantiation> {
        let Some((binder, rest)) = binders.split_first() else {
            return self.check_instantiation(body, values);
        };
        let symbol = &self.module.locals[binder.local];
        let domain = binder.domain.as_ref().map(|domain| substitute_values(domain, values));
        for value in candidate_values(&symbol.sort, domain.as_ref(), symbol.span) {
            let is_in = domain.as_ref().is_none_or(|domain| {
                let kind = ExprKind::In(value.clone(), domain.clone());
                let member = Expr::new(kind, Sort::Bool, domain.span);
                self.evaluator.formula(&member, Moment::default()) == Ok(true)
            });
            if !is_in {
                continue;
            }
            values.push((binder.local, value));
            let found = self.enumerate(rest, body, values);
            values.pop();
            if found.is_some() || self.n_left == 0 {
                return found;
            }
        }
        None
    }

    fn check_instantiation(
        &mut self,
        body: &Expr,
        values: &[(LocalId, Expr)],
    ) -> Option<RenderedInstantiation> {
        self.n_left = self.n_left.checked_sub(1)?;
        let claim = substitute_values(body, values);
        if self.evaluator.formula(&claim, Moment::default()) != Ok(false) {
            return None;
        }
        let print = |expr: &Expr| print_typed::expr(self.module, expr);
        let values = values.iter();
        let values = values.map(|(local, value)| (self.module.locals[*local].name.clone(), print(value)));
        Some(RenderedInstantiation { values: values.collect(), body: print(&claim), is_false: true })
    }
}

/// Substitutes values for bound variables. The values are closed, so no variable can be captured.
fn substitute_values(expr: &Expr, values: &[(LocalId, Expr)]) -> Expr {
    if let ExprKind::Local(id) = &expr.kind
        && let Some((_, value)) = values.iter().find(|(local, _)| local == id)
    {
        return value.clone();
    }
    vcgen::expr::map_children(expr, &mut |child| substitute_values(child, values))
}

/// Values of a sort as expressions, the smallest first; infinite sets come last.
fn candidate_values(sort: &Sort, domain: Option<&Expr>, span: Span) -> Vec<Expr> {
    let new = |kind| Expr::new(kind, sort.clone(), span);
    match sort {
        Sort::Bool => [false, true].map(|value| new(ExprKind::Bool(value))).to_vec(),
        Sort::Int => [0, 1, 2, -1].map(|value| new(ExprKind::Int(value))).to_vec(),
        Sort::Str => ["", "a"].map(|text| new(ExprKind::Str(text.into()))).to_vec(),
        Sort::Set(element) => {
            let members = candidate_values(element, None, span);
            let sizes = 0..=members.len().min(2);
            let mut sets: Vec<Expr> = sizes.map(|n| new(ExprKind::SetEnum(members[..n].to_vec()))).collect();
            if let Some(ExprKind::Powerset(all)) = domain.map(|domain| &domain.kind) {
                sets.push(all.clone());
            }
            if **element == Sort::Int {
                let builtin = [BuiltinSet::Nat, BuiltinSet::Int];
                sets.extend(builtin.map(|set| new(ExprKind::Builtin(set))));
            }
            sets
        }
        Sort::Tuple(items) => {
            let firsts: Option<Vec<Expr>> =
                items.iter().map(|item| candidate_values(item, None, span).into_iter().next()).collect();
            firsts.map(|firsts| new(ExprKind::Tuple(firsts))).into_iter().collect()
        }
        Sort::Function(..) | Sort::Record(_) | Sort::Uninterpreted(_) => Vec::new(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_instantiation_is_rendered_on_one_line() {
        let values = vec![("S".to_owned(), "{}".to_owned()), ("n".to_owned(), "0".to_owned())];
        let shown = RenderedInstantiation { values, body: "n \\in S".to_owned(), is_false: true };
        assert_eq!(shown.to_string(), "with S = {}, n = 0: `n \\in S` is false");
    }
}
