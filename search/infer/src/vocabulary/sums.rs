//! The operator with which conjuncts sum a function over a set. The edit defines it, because the standard modules
//! have none, and the community's export names such as `Range` and `Max` that many modules define themselves.

use lang::ids::Id;
use lang::sort::Sort;
use lang::source::Span;
use lang::typed::{Arithmetic, Binder, Expr, ExprKind as K, Module, Operator, OperatorId, Symbol, Time};
use vcgen::expr::{bool, equal};

use crate::expr::{fresh_name, global_names, local_expr};

/// The name of the operator, unless the module uses that.
pub const SUM_NAME: &str = "SumOver";

/// The definition of the operator as TLA+. It has no `LET`, so that it gives the same queries as the operator that
/// inference builds.
pub fn sum_definition(module: &Module, name: &str) -> String {
    let mut taken = global_names(module);
    let [f, set, x] = ["f", "S", "x"].map(|name| fresh_name(&mut taken, name));
    let member = format!(r"CHOOSE {x} \in {set} : TRUE");
    format!(
        "RECURSIVE {name}(_, _)\n{name}({f}, {set}) ==\n  IF {set} = {{}} THEN 0\n  \
         ELSE {f}[{member}] + {name}({f}, {set} \\ {{{member}}})\n\n"
    )
}

/// Adds the instance of the operator for sets of a sort.
pub(super) fn add_sum_operator(module: &mut Module, name: &str, element: &Sort, span: Span) -> OperatorId {
    let set_sort = Sort::Set(element.clone().into());
    let sorts = [Sort::Function(element.clone().into(), Sort::Int.into()), set_sort.clone(), element.clone()];
    let [function, set, member] =
        sorts.map(|sort| module.locals.push(Symbol { name: "x".to_owned(), sort, span }));
    let params = vec![function, set];
    let [function, set] = [function, set].map(|it| local_expr(module, it));
    let (int, of_members) =
        (|kind| Expr::new(kind, Sort::Int, span), |kind| Expr::new(kind, set_sort.clone(), span));
    let choice = K::Choose(Binder { local: member, domain: Some(set.clone()) }, bool(true, span));
    let chosen = Expr::new(choice, element.clone(), span);
    let rest = of_members(K::Minus(set.clone(), of_members(K::SetEnum(vec![chosen.clone()]))));
    let call =
        K::Apply(OperatorId::from_index(module.operators.len()), vec![function.clone(), rest], Time::Now);
    let sum = K::Arithmetic(Arithmetic::Add, int(K::Index(function, chosen)), int(call));
    let body = int(K::If(equal(&set, &of_members(K::SetEnum(Vec::new()))), int(K::Int(0)), int(sum)));
    module.operators.push(Operator {
        name: name.to_owned(),
        definition: None,
        params,
        body,
        recursive: true,
        span,
    })
}
