//! Determines the fields of a record from its tags: the fields whose strings or model values identify its
//! kind.
//!
//! Every record of a sort comes from a record literal or a set of records in the module, each of which has
//! one shape (set of fields). So if all shapes written with `type |-> "1b"` have a field, then so does any
//! `m` with `m.type = "1b"`. A constant or an unbounded variable may hold any record, so nothing is known
//! about its sort.

use std::collections::BTreeSet;
use std::sync::Arc;

use lang::ids::Id;
use lang::sort::{RecordId, Sort};
use lang::typed::alpha::is_alpha_equivalent;
use lang::typed::{ConstantId, Expr, ExprKind, Module, Quantifier};

use crate::expr;
use crate::program::Program;

/// A value that differs from all others of this type.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
enum Literal {
    Str(Arc<str>),
    /// One of [`Module::distinct_tags`]. Those have uninterpreted sorts, so none meets a string.
    ModelValue(ConstantId),
}

/// The literals that a field may hold; `None` if it may hold any value.
type TagValues = Option<BTreeSet<Literal>>;

/// For each shape of each record sort, the strings that its fields may have.
pub(crate) struct Shapes {
    texts: Vec<Vec<Vec<TagValues>>>,
}

/// The formula that a record has one of the shapes with this field; `None` if all shapes have it.
pub(super) fn has_field(program: &Program, record: &Expr, id: RecordId, field: usize) -> Option<Expr> {
    let sort = &program.module.sorts.records[id];
    let with = |shape: &Vec<usize>| shape.contains(&field);
    if sort.shapes.iter().all(with) && !sort.holds_anything() {
        return None;
    }
    let is_of = |(shape, fields): (usize, &Vec<usize>)| {
        // The set of records of this shape whose fields are those of the record.
        let singletons = fields.iter().map(|field| {
            let of = sort.fields[*field].sort.clone();
            let value = Expr::new(ExprKind::Field(record.clone(), *field), of.clone(), record.span);
            Expr::new(ExprKind::SetEnum(vec![value]), Sort::Set(of.into()), record.span)
        });
        let set = ExprKind::RecordSet(id, shape, singletons.collect());
        expr::is_in(record, &Expr::new(set, Sort::Set(record.sort.clone().into()), record.span))
    };
    let shapes = sort.shapes.iter().enumerate().filter(|(_, shape)| with(shape));
    Some(expr::or(shapes.map(is_of), record.span))
}

/// The record and the shapes in a formula built by [`has_field`].
fn match_has_field(formula: &Expr) -> Option<(&Expr, RecordId, Vec<usize>)> {
    match &formula.kind {
        ExprKind::In(record, set) => match &set.kind {
            ExprKind::RecordSet(id, shape, sets) if !sets.is_empty() => {
                let is_field_singleton = |set: &Expr| match &set.kind {
                    ExprKind::SetEnum(items) => matches!(items.as_slice(),
                        [only] if matches!(&only.kind, ExprKind::Field(of, _) if is_alpha_equivalent(of, record))),
                    _ => false,
                };
                sets.iter().all(is_field_singleton).then(|| (record, *id, vec![*shape]))
            }
            _ => None,
        },
        ExprKind::Or(items) => {
            let mut parts = items.iter().map(match_has_field);
            let (record, id, mut shapes) = parts.next()??;
            for part in parts {
                let (other, _, part_shapes) = part?;
                if !is_alpha_equivalent(record, other) {
                    return None;
                }
                shapes.extend(part_shapes);
            }
            Some((record, id, shapes))
        }
        _ => None,
    }
}

/// The fact that a field of a record is one of some literals.
struct Tag {
    record: Expr,
    field: usize,
    texts: BTreeSet<Literal>,
    /// Whether the field is instead none of them.
    is_negated: bool,
}

impl Shapes {
    /// Collects the tags of all records in the module.
    pub(crate) fn of(program: &Program) -> Self {
        let module = &program.module;
        let none = |fields: &Vec<usize>| vec![Some(BTreeSet::new()); fields.len()];
        let texts = module.sorts.records.iter().map(|sort| sort.shapes.iter().map(none).collect()).collect();
        let mut shapes = Self { texts };
        for operator in &module.operators {
            shapes.read(program, &operator.body);
        }
        for fact in &module.facts {
            shapes.read(program, &fact.statement);
        }
        for constant in &module.constants {
            shapes.open(module, &constant.sort, &mut BTreeSet::new());
        }
        shapes
    }

    /// The strings that the module writes at a position of a shape; `None` if it may hold any.
    pub(super) fn tags(
        &self,
        id: RecordId,
        shape: usize,
        position: usize,
    ) -> Option<impl Iterator<Item = &str>> {
        Some(self.texts[id.index()][shape][position].as_ref()?.iter().filter_map(|literal| match literal {
            Literal::Str(text) => Some(&**text),
            Literal::ModelValue(_) => None,
        }))
    }

    fn read(&mut self, program: &Program, e: &Expr) {
        let module = &program.module;
        match &e.kind {
            ExprKind::Record(id, shape, values) => {
                for (position, value) in values.iter().enumerate() {
                    self.add(*id, *shape, position, text(module, value));
                }
            }
            ExprKind::RecordSet(id, shape, sets) => {
                for (position, set) in sets.iter().enumerate() {
                    self.add(*id, *shape, position, texts(module, set));
                }
            }
            ExprKind::FieldUpdate(record, field, value) => {
                if let Sort::Record(id) = record.sort {
                    for (shape, fields) in module.sorts.records[id].shapes.iter().enumerate() {
                        if let Some(position) = fields.iter().position(|shape_field| shape_field == field) {
                            self.add(id, shape, position, text(module, value));
                        }
                    }
                }
            }
            _ => {}
        }
        if let ExprKind::Quantifier(_, binders, _) = &e.kind {
            for binder in binders.iter().filter(|binder| binder.domain.is_none()) {
                self.open(module, &program.sort_of(binder.local), &mut BTreeSet::new());
            }
        }
        if let ExprKind::Choose(binder, _) = &e.kind
            && binder.domain.is_none()
        {
            self.open(module, &program.sort_of(binder.local), &mut BTreeSet::new());
        }
        e.for_each_child(&mut |child| self.read(program, child));
    }

    fn add(&mut self, id: RecordId, shape: usize, position: usize, texts: TagValues) {
        let known = &mut self.texts[id.index()][shape][position];
        *known = match (known.take(), texts) {
            (Some(mut known), Some(texts)) => {
                known.extend(texts);
                Some(known)
            }
            (None, _) | (_, None) => None,
        };
    }

    /// Allows the records in a sort to hold any strings.
    fn open(&mut self, module: &Module, sort: &Sort, seen: &mut BTreeSet<RecordId>) {
        match sort {
            Sort::Record(id) => {
                if !seen.insert(*id) {
                    return;
                }
                self.texts[id.index()].iter_mut().flatten().for_each(|texts| *texts = None);
                for field in &module.sorts.records[*id].fields {
                    self.open(module, &field.sort, seen);
                }
            }
            Sort::Set(element) => self.open(module, element, seen),
            Sort::Function(from, to) => {
                self.open(module, from, seen);
                self.open(module, to, seen);
            }
            Sort::Tuple(parts) => parts.iter().for_each(|part| self.open(module, part, seen)),
            Sort::Bool | Sort::Int | Sort::Str | Sort::Uninterpreted(_) => {}
        }
    }

    /// Simplifies a well-definedness condition with the tags that the formulas in `holds` imply.
    pub(crate) fn simplify_requirement(&self, program: &Program, need: &Expr, holds: &[Expr]) -> Expr {
        let mut tags = Vec::new();
        for formula in holds {
            collect_tags(program, formula, &mut tags);
        }
        self.answer(program, need, &mut tags)
    }

    fn answer(&self, program: &Program, need: &Expr, tags: &mut Vec<Tag>) -> Expr {
        if let Some((record, id, shapes)) = match_has_field(need) {
            let sort = &program.module.sorts.records[id];
            let is_answered = !sort.holds_anything()
                && !sort.is_union()
                && (0..sort.shapes.len())
                    .all(|shape| shapes.contains(&shape) || !self.may_have(program, record, id, shape, tags));
            return if is_answered { expr::bool(true, need.span) } else { need.clone() };
        }
        match &need.kind {
            ExprKind::Implies(premise, conclusion) => {
                let n_tags = tags.len();
                collect_tags(program, premise, tags);
                let conclusion = self.answer(program, conclusion, tags);
                tags.truncate(n_tags);
                expr::implies(premise, &conclusion)
            }
            ExprKind::And(items) => {
                expr::and(items.iter().map(|item| self.answer(program, item, tags)), need.span)
            }
            ExprKind::Quantifier(quantifier, binders, body) => {
                let n_tags = tags.len();
                for binder in binders {
                    if let Some(domain) = &binder.domain {
                        let name = expr::local(binder.local, program.sort_of(binder.local), domain.span);
                        collect_member_tags(program, &name, domain, tags);
                    }
                }
                let body = self.answer(program, body, tags);
                tags.truncate(n_tags);
                // `\E x \in S : TRUE` says that `S` is not empty.
                if *quantifier == Quantifier::Forall && expr::is_bool(&body, true) {
                    body
                } else {
                    expr::quantifier(*quantifier, binders.clone(), body)
                }
            }
            _ => need.clone(),
        }
    }

    /// Whether a record with these tags may have that shape.
    fn may_have(&self, program: &Program, record: &Expr, id: RecordId, shape: usize, tags: &[Tag]) -> bool {
        let fields = &program.module.sorts.records[id].shapes[shape];
        tags.iter().filter(|tag| is_alpha_equivalent(&tag.record, record)).all(|tag| {
            let Some(position) = fields.iter().position(|shape_field| *shape_field == tag.field) else {
                return true;
            };
            let texts = &self.texts[id.index()][shape][position];
            texts
                .as_ref()
                .is_none_or(|texts| texts.iter().any(|text| tag.texts.contains(text) != tag.is_negated))
        })
    }
}

/// Collects the tags that a true formula implies.
fn collect_tags(program: &Program, formula: &Expr, tags: &mut Vec<Tag>) {
    collect_tags_of(program, formula, false, tags);
}

/// Collects the tags that a formula implies, or its negation.
fn collect_tags_of(program: &Program, formula: &Expr, is_negated: bool, tags: &mut Vec<Tag>) {
    let module = &program.module;
    let mut add = |field: &Expr, texts: TagValues| {
        if let (ExprKind::Field(record, field), Some(texts)) = (&field.kind, texts) {
            tags.push(Tag { record: record.clone(), field: *field, texts, is_negated });
        }
    };
    match (&formula.kind, is_negated) {
        (ExprKind::And(items), false) | (ExprKind::Or(items), true) => {
            for item in items {
                collect_tags_of(program, item, is_negated, tags);
            }
        }
        (ExprKind::Not(inner), _) => collect_tags_of(program, inner, !is_negated, tags),
        (ExprKind::Equal(left, right), _) => {
            add(left, text(module, right));
            add(right, text(module, left));
        }
        (ExprKind::In(element, set), _) => {
            add(element, texts(module, set));
            if !is_negated {
                collect_member_tags(program, element, set, tags);
            }
        }
        (ExprKind::Apply(operator, args, time), _)
            if args.iter().any(|arg| matches!(arg.sort, Sort::Record(_)))
                && !program.is_recursive(*operator)
                && !program.blows_up(*operator) =>
        {
            collect_tags_of(program, &program.unfold(*operator, args, *time), is_negated, tags);
        }
        _ => {}
    }
}

/// Collects the tags that membership in a set implies, as in `{m \in msgs : m.type = "1b"}`.
fn collect_member_tags(program: &Program, element: &Expr, set: &Expr, tags: &mut Vec<Tag>) {
    match &set.kind {
        ExprKind::SetFilter(binder, body) => {
            collect_tags(program, &expr::substitute_one(program, body, binder.local, element), tags);
            if let Some(domain) = &binder.domain {
                collect_member_tags(program, element, domain, tags);
            }
        }
        ExprKind::Minus(set, _) => collect_member_tags(program, element, set, tags),
        ExprKind::Apply(operator, args, time) if !program.is_recursive(*operator) => {
            collect_member_tags(program, element, &program.unfold(*operator, args, *time), tags);
        }
        _ => {}
    }
}

/// The value of a literal.
fn text(module: &Module, e: &Expr) -> TagValues {
    let literal = match &e.kind {
        ExprKind::Str(text) => Literal::Str(text.clone()),
        ExprKind::Constant(id) if module.distinct_tags.contains(id) => Literal::ModelValue(*id),
        _ => return None,
    };
    Some(BTreeSet::from([literal]))
}

/// The values in an enumeration of literals.
fn texts(module: &Module, set: &Expr) -> TagValues {
    let ExprKind::SetEnum(items) = &set.kind else { return None };
    let all: Option<Vec<BTreeSet<Literal>>> = items.iter().map(|item| text(module, item)).collect();
    all.map(|all| all.into_iter().flatten().collect())
}
