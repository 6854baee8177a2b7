//! Records, tuples and functions, which are all functions in TLA+.
//!
//! Each construct is emitted at the sort that was inferred for it. Where a record or a tuple has the sort of
//! a function, it is replaced by its definition: `r.a` is `r["a"]`, and `S \X T` is
//! `{<<s, t>> : s \in S, t \in T}`.

use std::sync::Arc;

use super::{Emit, element_sort, set_of};
use crate::resolved::{self, Name};
use crate::sort::{FURTHER, RecordId, Sort};
use crate::source::Span;
use crate::typed::{Binder, Expr, ExprKind, Symbol};

/// The fields of a record or of a set of records, as written.
type Fields = [(Name, resolved::Expr)];

impl Emit<'_> {
    /// `function[argument]`, whose value has the given sort.
    pub(super) fn index(&mut self, function: Expr, argument: Expr, sort: &Sort) -> ExprKind {
        match (function.sort.clone(), &argument.kind) {
            (Sort::Tuple(_), ExprKind::Int(index)) => {
                let position =
                    usize::try_from(*index - 1).expect("inference has checked the index of a tuple");
                ExprKind::Component(function, position)
            }
            (Sort::Record(id), _) => self.index_record(&function, id, argument, sort),
            (Sort::Function(from, _), _) => ExprKind::Index(function, self.convert(argument, &from)),
            _ => ExprKind::Index(function, argument),
        }
    }

    /// `[function EXCEPT ![argument] = value]`.
    pub(super) fn except(&mut self, function: Expr, argument: Expr, value: Expr) -> ExprKind {
        match (function.sort.clone(), &argument.kind) {
            (Sort::Tuple(parts), ExprKind::Int(index)) => {
                replace_component(&function, &parts, *index, &value)
            }
            (Sort::Function(from, _), _) => ExprKind::Except(function, self.convert(argument, &from), value),
            _ => ExprKind::Except(function, argument, value),
        }
    }

    /// `<<a, b>>`, as a tuple or as a function.
    pub(super) fn tuple(&mut self, items: Vec<Expr>, sort: &Sort, span: Span) -> Expr {
        let Sort::Function(from, to) = sort else {
            return Expr::new(ExprKind::Tuple(items), sort.clone(), span);
        };
        if items.is_empty() && **from != Sort::Int {
            return Expr::new(self.empty_function(from, to, span), sort.clone(), span);
        }
        self.convert(Expr::new(ExprKind::Sequence(items), with_arguments(sort, Sort::Int), span), sort)
    }

    /// `S \X T`, as a set of tuples or of functions.
    pub(super) fn product(&mut self, sets: Vec<Expr>, sort: &Sort, span: Span) -> Expr {
        let member = element_sort(sort);
        if let Sort::Tuple(_) = member {
            return Expr::new(ExprKind::Product(sets), sort.clone(), span);
        }
        let (binders, items) = sets.into_iter().map(|set| self.new_binder(set)).unzip();
        Expr::new(ExprKind::SetMap(self.tuple(items, &member, span), binders), sort.clone(), span)
    }

    /// `[x \in {"a", "b"} |-> IF x = "a" THEN d ELSE e]`
    pub(super) fn record_as_function(
        &mut self,
        fields: &Fields,
        values: Vec<Expr>,
        sort: &Sort,
        span: Span,
    ) -> Expr {
        let names = fields.iter().map(|(name, _)| field_name(name)).collect();
        let function = self.function_on_names("x", names, values, span);
        self.convert(function, sort)
    }

    /// `{f \in [{"a", "b"} -> S \cup T] : f["a"] \in S /\ f["b"] \in T}`
    pub(super) fn record_set_as_functions(
        &mut self,
        fields: &Fields,
        sets: Vec<Expr>,
        sort: &Sort,
        span: Span,
    ) -> Expr {
        let names: Vec<Expr> = fields.iter().map(|(name, _)| field_name(name)).collect();
        let join =
            |some: Expr, more: Expr| Expr::new(ExprKind::Union(some, more.clone()), more.sort.clone(), span);
        let values = sets.iter().cloned().reduce(join).expect("a set of records has a field");
        let functions = set_of(with_arguments(&element_sort(sort), Sort::Str));
        let all = ExprKind::FunctionSet(
            Expr::new(ExprKind::SetEnum(names.clone()), set_of(Sort::Str), span),
            values,
        );
        let mut all = Expr::new(all, functions.clone(), span);
        if names.len() > 1 {
            let (binder, function) = self.new_binder(all);
            let membership = |(name, set): (Expr, Expr)| {
                let value = Expr::new(ExprKind::Index(function.clone(), name), element_sort(&set.sort), span);
                Expr::new(ExprKind::In(value, set), Sort::Bool, span)
            };
            let body = ExprKind::And(names.into_iter().zip(sets).map(membership).collect());
            all = Expr::new(ExprKind::SetFilter(binder, Expr::new(body, Sort::Bool, span)), functions, span);
        }
        self.convert(all, sort)
    }

    /// The function that has these values at these strings, with a bound variable of the given name.
    fn function_on_names(&mut self, variable: &str, names: Vec<Expr>, values: Vec<Expr>, span: Span) -> Expr {
        let local = self.locals.push(Symbol { name: variable.to_owned(), sort: Sort::Str, span });
        let argument = Expr::new(ExprKind::Local(local), Sort::Str, span);
        let mut cases = names.iter().zip(values).rev();
        let (_, last) = cases.next().expect("a record has a field");
        let body = cases.fold(last, |otherwise, (name, value)| {
            let is_this_field = Expr::new(ExprKind::Equal(argument.clone(), name.clone()), Sort::Bool, span);
            let sort = value.sort.clone();
            Expr::new(ExprKind::If(is_this_field, value, otherwise), sort, span)
        });
        let domain = Expr::new(ExprKind::SetEnum(names), set_of(Sort::Str), span);
        let sort = Sort::Function(Sort::Str.into(), body.sort.clone().into());
        Expr::new(ExprKind::Function(Binder { local, domain: Some(domain) }, body), sort, span)
    }

    /// `<<>>` as a function whose argument sort is not `Int`.
    fn empty_function(&mut self, from: &Sort, to: &Sort, span: Span) -> ExprKind {
        let mut local =
            |sort: &Sort| self.locals.push(Symbol { name: "none".to_owned(), sort: sort.clone(), span });
        let (argument, value) = (local(from), local(to));
        let never = Expr::new(ExprKind::Bool(false), Sort::Bool, span);
        let body = ExprKind::Choose(Binder { local: value, domain: None }, never);
        let domain = Expr::new(ExprKind::SetEnum(Vec::new()), set_of(from.clone()), span);
        let binder = Binder { local: argument, domain: Some(domain) };
        ExprKind::Function(binder, Expr::new(body, to.clone(), span))
    }

    /// `r[name]`: applies the record as a function, whose value is unspecified if `name` is not one of its
    /// fields.
    fn index_record(&mut self, record: &Expr, id: RecordId, name: Expr, sort: &Sort) -> ExprKind {
        let span = record.span;
        let known = self.sorts.records[id].fields.iter().filter(|field| field.name != FURTHER);
        let texts: Vec<Arc<str>> = known.map(|field| field.name.as_str().into()).collect();
        if let ExprKind::Str(text) = &name.kind
            && let Some(position) = texts.iter().position(|argument| argument == text)
        {
            return ExprKind::Field(record.clone(), position);
        }
        let value = |position| Expr::new(ExprKind::Field(record.clone(), position), sort.clone(), span);
        let values = (0..texts.len()).map(value).collect();
        let names = texts.into_iter().map(|text| Expr::new(ExprKind::Str(text), Sort::Str, span)).collect();
        ExprKind::Index(self.function_on_names("field", names, values, span), name)
    }
}

/// The name of a field as a string.
pub(super) fn field_name(name: &Name) -> Expr {
    Expr::new(ExprKind::Str(name.text.as_str().into()), Sort::Str, name.span)
}

/// `DOMAIN function`, for a function or a record.
pub(super) fn domain(function: Expr, span: Span) -> Expr {
    let element = if let Sort::Function(from, _) = &function.sort { (**from).clone() } else { Sort::Str };
    Expr::new(ExprKind::Domain(function), set_of(element), span)
}

/// A sort of functions with another sort of arguments.
pub(super) fn with_arguments(sort: &Sort, from: Sort) -> Sort {
    if let Sort::Function(_, to) = sort { Sort::Function(from.into(), Arc::clone(to)) } else { sort.clone() }
}

/// `[tuple EXCEPT ![index] = value]`, as a tuple literal with one component replaced.
fn replace_component(tuple: &Expr, parts: &[Sort], index: i128, value: &Expr) -> ExprKind {
    let part = |(position, sort): (usize, &Sort)| {
        if i128::try_from(position + 1) == Ok(index) {
            value.clone()
        } else {
            Expr::new(ExprKind::Component(tuple.clone(), position), sort.clone(), tuple.span)
        }
    };
    ExprKind::Tuple(parts.iter().enumerate().map(part).collect())
}
