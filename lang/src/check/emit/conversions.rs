//! Conversions between sorts, through the union sort. That sort holds values of any sort, and is represented
//! as a record sort with one *shape* (set of fields) for each sort that it includes, a *variant*.
//!
//! Invariant: wherever a conversion is well defined, it has the value of its operand.

use std::collections::BTreeSet;

use super::mappings::domain;
use super::{Emit, set_of};
use crate::check::infer::InstanceId;
use crate::sort::{RecordField, RecordId, RecordSort, Sort, VARIANT};
use crate::source::Span;
use crate::stack::with_stack_growth;
use crate::typed::{Binder, Expr, ExprKind, Symbol};

impl Emit<'_> {
    /// The union sort. It starts with two variants, because a record sort of one shape is flattened.
    pub(super) fn union(&mut self, span: Span) -> RecordId {
        if let Some(id) = self.union {
            return id;
        }
        let id = self.sorts.records.push(RecordSort { fields: Vec::new(), shapes: Vec::new() });
        self.union = Some(id);
        let first = self.sorts.uninterpreted.ids().next();
        let atoms = first.unwrap_or_else(|| self.any_sort(span));
        self.variant(id, &Sort::Uninterpreted(atoms));
        self.variant(id, &Sort::Int);
        id
    }

    /// The variant of a sort, which is added if it is new.
    fn variant(&mut self, union: RecordId, sort: &Sort) -> usize {
        let RecordSort { fields, shapes } = &mut self.sorts.records[union];
        fields.iter().position(|field| field.sort == *sort).unwrap_or_else(|| {
            shapes.push(vec![fields.len()]);
            fields.push(RecordField { name: VARIANT.to_owned(), sort: sort.clone() });
            fields.len() - 1
        })
    }

    pub(super) fn contains_union(&self, sort: &Sort) -> bool {
        let mut found = false;
        if self.union.is_some() {
            self.sorts.visit(sort, &mut |part| found |= self.sorts.is_union(part));
        }
        found
    }

    /// The sorts that an instance (a definition at particular sorts), or one that it calls, converts values
    /// from or to.
    pub(super) fn conversion_sorts(&mut self, id: InstanceId) -> BTreeSet<Sort> {
        if let Some(sorts) = self.conversion_sorts.get(&id) {
            return sorts.clone();
        }
        let instance = self.infer.instances[id].clone();
        let mut sorts = BTreeSet::new();
        for (position, targets) in &instance.conversions {
            sorts.extend(targets.iter().chain([&instance.sorts[*position]]).map(|var| self.sort(*var)));
        }
        for callee in instance.calls.into_iter().flatten() {
            sorts.extend(with_stack_growth(|| self.conversion_sorts(callee)));
        }
        self.conversion_sorts.insert(id, sorts.clone());
        sorts
    }

    /// A value at another sort.
    pub(super) fn convert(&mut self, value: Expr, sort: &Sort) -> Expr {
        if value.sort == *sort {
            return value;
        }
        let (span, union) = (value.span, self.union(value.span));
        let all = Sort::Record(union);
        match (&value.sort, sort) {
            (from, to) if *to == all => value.injected(union, self.variant(union, from)),
            (Sort::Set(from), Sort::Set(to)) if **to == all => {
                value.members_injected(union, self.variant(union, from))
            }
            (Sort::Set(_), Sort::Set(to)) => {
                let (binder, member) = self.new_binder(value.clone());
                Expr::new(ExprKind::SetMap(self.convert(member, to), vec![binder]), sort.clone(), span)
            }
            (Sort::Function(from, result), Sort::Function(to, same)) if result == same => {
                let arguments = self.convert(domain(value.clone(), span), &set_of((**to).clone()));
                let (binder, argument) = self.new_binder(arguments);
                let applied = ExprKind::Index(value.clone(), self.convert(argument, from));
                let applied = Expr::new(applied, (**result).clone(), span);
                Expr::new(ExprKind::Function(binder, applied), sort.clone(), span)
            }
            _ => {
                let injected = self.convert(value, &all);
                Expr::new(ExprKind::Field(injected, self.variant(union, sort)), sort.clone(), span)
            }
        }
    }

    /// A new variable that ranges over a set, with its binder.
    pub(super) fn new_binder(&mut self, set: Expr) -> (Binder, Expr) {
        let (sort, span) = (super::element_sort(&set.sort), set.span);
        let local = self.locals.push(Symbol { name: "x".to_owned(), sort: sort.clone(), span });
        (Binder { local, domain: Some(set) }, Expr::new(ExprKind::Local(local), sort, span))
    }
}
