//! Rewrites records and products that a module uses as functions, which they are in TLA+. Examples are
//! `[alice |-> 5, bob |-> 0]` used with `[balance EXCEPT ![name] = 0]`, and `Node \X Node` used with `<<>>`.
//!
//! The rewriting is sound for any selection, because each construct is replaced by its definition. A record
//! is a function on strings, `r.a` is `r["a"]`, and `S \X T` is `{<<s, t>> : s \in S, t \in T}`, whose
//! members may be sequences.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::ids::IdVec;
use crate::resolved::{Binder, Expr, ExprKind as K, Level, LocalId, Module, Name};
use crate::source::Span;
use crate::stack::with_stack_growth;
use crate::typed::Time;

/// Rewrites the records whose field names all also occur as string literals, and the products at the given
/// spans. Returns `None` if there are none.
pub(super) fn as_functions(module: &Module, product_spans: &[Span]) -> Option<Module> {
    let mut rewriter = FunctionRewriter {
        fields: fields_used_as_strings(module),
        product_spans,
        locals: module.locals.clone(),
        is_changed: false,
    };
    let mut module = module.map_formulas(&mut |expr| rewriter.rewrite(expr));
    module.locals = rewriter.locals;
    rewriter.is_changed.then_some(module)
}

fn fields_used_as_strings(module: &Module) -> BTreeSet<String> {
    let (mut strings, mut shapes) = (BTreeSet::new(), Vec::new());
    let bodies = module.defs.iter().map(|def| &def.body);
    let mut waiting: Vec<&Expr> = bodies.chain(module.facts.iter().map(|fact| &fact.statement)).collect();
    while let Some(expr) = waiting.pop() {
        if let K::Str(text) = &expr.kind {
            strings.insert(&**text);
        } else if let K::Record(fields) | K::RecordSet(fields) = &expr.kind {
            shapes.push(fields);
        }
        expr.kind.for_each_child(|child| waiting.push(child));
    }
    shapes.retain(|fields| fields.iter().all(|(name, _)| strings.contains(name.text.as_str())));
    shapes.into_iter().flatten().map(|(name, _)| name.text.clone()).collect()
}

struct FunctionRewriter<'a> {
    /// The field names of the records that become functions.
    fields: BTreeSet<String>,
    product_spans: &'a [Span],
    locals: IdVec<LocalId, Name>,
    is_changed: bool,
}

impl FunctionRewriter<'_> {
    #[expect(clippy::wildcard_enum_match_arm, reason = "all other forms stay as they are")]
    fn rewrite(&mut self, expr: &Expr) -> Expr {
        let make = |kind| Expr::new(kind, expr.level, expr.span);
        let is_keyed = |rewriter: &Self, fields: &[(Name, Expr)]| {
            fields.iter().all(|(name, _)| rewriter.fields.contains(&name.text))
        };
        let kind = with_stack_growth(|| expr.kind.map_children(|child| self.rewrite(child)));
        let function = match kind {
            K::Field(record, name) if self.fields.contains(&name.text) => {
                K::Index(record, string_literal(&name))
            }
            K::FieldUpdate(record, name, value) if self.fields.contains(&name.text) => {
                K::Except(record, string_literal(&name), value)
            }
            K::Record(fields) if is_keyed(self, &fields) => self.record_as_function(&fields, &make),
            K::RecordSet(fields) if is_keyed(self, &fields) => self.record_set_as_functions(&fields, &make),
            K::Product(sets) if self.product_spans.contains(&expr.span) => {
                let binders: Vec<Binder> = sets.into_iter().map(|set| self.binder(set)).collect();
                let parts = binders.iter().map(|binder| bound_variable(binder, expr.span)).collect();
                K::SetMap(binders, make(K::Tuple(parts)))
            }
            kind => return make(kind),
        };
        self.is_changed = true;
        make(function)
    }

    /// `[x \in {"a", "b"} |-> IF x = "a" THEN d ELSE e]`
    fn record_as_function(&mut self, fields: &[(Name, Expr)], make: &dyn Fn(K) -> Expr) -> K {
        let binder = self.binder(field_name_set(fields, make));
        let case = |otherwise: Option<Expr>, (name, value): &(Name, Expr)| {
            let is_it = make(K::Equal(bound_variable(&binder, name.span), string_literal(name)));
            Some(
                otherwise
                    .map_or_else(|| value.clone(), |otherwise| make(K::If(is_it, value.clone(), otherwise))),
            )
        };
        fields.iter().rev().fold(None, case).map_or(K::Error, |value| K::Function(binder, value))
    }

    /// `{f \in [{"a", "b"} -> S \cup T] : f["a"] \in S /\ f["b"] \in T}`
    fn record_set_as_functions(&mut self, fields: &[(Name, Expr)], make: &dyn Fn(K) -> Expr) -> K {
        let sets = fields.iter().map(|(_, set)| set.clone());
        let Some(values) = sets.reduce(|some, more| make(K::Union(some, more))) else { return K::Error };
        let all = K::FunctionSet(field_name_set(fields, make), values);
        if fields.len() == 1 {
            return all;
        }
        let binder = self.binder(make(all));
        let membership = |(name, set): &(Name, Expr)| {
            make(K::In(make(K::Index(bound_variable(&binder, name.span), string_literal(name))), set.clone()))
        };
        let membership = make(K::And(fields.iter().map(membership).collect()));
        K::SetFilter(binder, membership)
    }

    fn binder(&mut self, set: Expr) -> Binder {
        let local = self.locals.push(Name { text: "x".to_owned(), span: set.span });
        Binder { local, domain: Some(set), arity: None }
    }
}

fn field_name_set(fields: &[(Name, Expr)], make: &dyn Fn(K) -> Expr) -> Expr {
    make(K::SetEnum(fields.iter().map(|(name, _)| string_literal(name)).collect()))
}

fn string_literal(name: &Name) -> Expr {
    Expr::new(K::Str(Arc::from(name.text.as_str())), Level::Constant, name.span)
}

fn bound_variable(binder: &Binder, span: Span) -> Expr {
    Expr::new(K::Local(binder.local, Time::Now), Level::Constant, span)
}
