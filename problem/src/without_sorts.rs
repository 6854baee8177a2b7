//! Keeps the theorems that sort inference rejects, because the kernel needs no sorts to prove them.
//!
//! In the typed module, such a theorem has its [`typed::Fact::rejection`] and a *placeholder* for a statement. That mentions
//! its constants, so that they get the assumptions of the configured model, and are listed in the scope.
//!
//! Sound: the sorted prover derives no rejected theorem, and a placeholder is `TRUE` as a hypothesis.

use std::collections::BTreeSet;

use lang::check::{self, PartiallyChecked};
use lang::diag::Diagnostic;
use lang::resolved::{Binder, Expr, ExprKind, Fact, Level, Module, Name, Outline};
use lang::typed::{self, ConstantId, FactKind, Quantifier, Time};

/// Whether the kernel may be able to read all theorems of a module.
pub(crate) fn is_supported(module: &Module) -> bool {
    let mut is_supported = true;
    visit(module, module.facts.iter().filter(|it| it.kind == FactKind::Theorem), |expr| {
        is_supported &= !matches!(expr.kind, ExprKind::Unsupported(_));
    });
    is_supported
}

/// Infers the sorts of a module, with placeholders for the rejected theorems.
pub(crate) fn check(module: &Module) -> PartiallyChecked {
    check::check_with_placeholders(module, placeholder)
}

/// The errors for which theorems have placeholders.
pub(crate) fn rejections(module: &typed::Module) -> impl Iterator<Item = &Diagnostic> {
    module.facts.iter().flat_map(|it| &it.rejection)
}

/// `\E atom : TRUE \/ C = e \/ ...`, where each `e` has the sort of the configured value of a constant of the theorem.
/// A constant operator is applied to further bound variables.
fn placeholder(module: &mut Module, theorem: &Fact) -> Expr {
    let mut constants: BTreeSet<ConstantId> = BTreeSet::new();
    visit(module, [theorem].into_iter(), |expr| {
        if let ExprKind::Constant(id, _) = &expr.kind {
            constants.insert(*id);
        }
    });

    let make = |kind| Expr::new(kind, Level::Constant, theorem.span);
    let mut binders = Vec::new();
    let mut bind = |module: &mut Module, name: &str| {
        let local = module.locals.push(Name { text: name.to_owned(), span: theorem.span });
        binders.push(Binder { local, domain: None, arity: None });
        make(ExprKind::Local(local, Time::Now))
    };
    let atom = bind(module, "atom");

    let mut disjuncts = vec![make(ExprKind::Bool(true))];
    for id in constants {
        let arguments = (0..module.constants[id].arity).map(|_| bind(module, "argument")).collect();
        let constant = make(ExprKind::Constant(id, arguments));
        let value =
            module.outlines.get(&id).and_then(|it| example(it, &atom)).unwrap_or_else(|| constant.clone());
        disjuncts.push(make(ExprKind::Equal(constant, value)));
    }

    make(ExprKind::Quantifier(Quantifier::Exists, binders, make(ExprKind::Or(disjuncts))))
}

/// An expression with this outline, if it is that of a number, a model value or sets of these.
fn example(outline: &Outline, atom: &Expr) -> Option<Expr> {
    let kind = match outline {
        Outline::Atom => return Some(atom.clone()),
        Outline::Int => ExprKind::Int(0),
        Outline::Set(members) => ExprKind::SetEnum(vec![example(members.first()?, atom)?]),
        Outline::Bool | Outline::Str | Outline::Tuple(_) | Outline::Record(_) | Outline::Function(..) => {
            return None;
        }
    };
    Some(Expr::new(kind, Level::Constant, atom.span))
}

/// Visits the parts of some facts, and of the definitions that they depend on.
fn visit<'m>(module: &'m Module, facts: impl Iterator<Item = &'m Fact>, mut run: impl FnMut(&Expr)) {
    let (mut pending, mut seen): (Vec<&Expr>, _) = (facts.map(|it| &it.statement).collect(), BTreeSet::new());
    while let Some(expr) = pending.pop() {
        run(expr);
        if let ExprKind::Apply(id, ..) = expr.kind {
            pending.extend(seen.insert(id).then_some(&module.defs[id].body));
        }
        expr.kind.for_each_child(|child| pending.push(child));
    }
}
