//! Tags: the literals in record fields that distinguish the shapes (variants) of a record sort. A tag is a
//! string, or a model value in a field that the module fills with several model values and nothing else.

use std::collections::{BTreeMap, BTreeSet};

use crate::resolved::{Expr, ExprKind, LocalId, Module, Name, Outline};
use crate::typed::ConstantId;

/// An equation `local.field = value` that holds in the subformula being walked.
#[derive(Clone, Debug)]
pub(super) struct Tag {
    pub(super) local: LocalId,
    pub(super) field: String,
    pub(super) value: String,
}

/// Recognizes the tags of a module.
#[derive(Clone, Debug)]
pub(super) struct Tags<'a> {
    module: &'a Module,
    /// The fields whose tags are model values.
    of_model_values: BTreeSet<&'a str>,
}

impl<'a> Tags<'a> {
    pub(super) fn of(module: &'a Module) -> Self {
        // For each field, its model values; `None` once it has another value.
        let mut fields: BTreeMap<&str, Option<BTreeSet<ConstantId>>> = BTreeMap::new();
        let formulas =
            module.defs.iter().map(|def| &def.body).chain(module.facts.iter().map(|fact| &fact.statement));
        let mut pending: Vec<&Expr> = formulas.filter(|_| !module.outlines.is_empty()).collect();
        while let Some(expr) = pending.pop() {
            if let ExprKind::Record(written) = &expr.kind {
                for (name, value) in written {
                    let known = fields.entry(&name.text).or_insert(Some(BTreeSet::new()));
                    *known =
                        known.take().zip(model_value(module, value)).map(|(all, new)| &all | &[new].into());
                }
            }
            expr.kind.for_each_child(|child| pending.push(child));
        }
        fields.retain(|_, values| values.as_ref().is_some_and(|values| values.len() > 1));
        Self { module, of_model_values: fields.into_keys().collect() }
    }

    /// Whether the tags of a field are model values.
    pub(super) fn has_model_values(&self, field: &Name) -> bool {
        self.of_model_values.contains(field.text.as_str())
    }

    /// A text that identifies a value, if that is a tag of the field.
    fn text(&self, field: &Name, value: &Expr) -> Option<String> {
        if let ExprKind::Str(text) = &value.kind {
            return Some(format!("\"{text}\""));
        }
        let id = model_value(self.module, value).filter(|_| self.has_model_values(field))?;
        Some(self.module.constants[id].name.text.clone())
    }

    /// The tag of a field in a record literal, if its value is one.
    pub(super) fn of_value(&self, field: &Name, value: &Expr) -> Option<Vec<String>> {
        self.text(field, value).map(|text| vec![text])
    }

    /// The tags of a field in a set of records, if its set lists only tags.
    pub(super) fn of_set(&self, field: &Name, set: &Expr) -> Option<Vec<String>> {
        let ExprKind::SetEnum(items) = &set.kind else { return None };
        let tags: Option<Vec<String>> = items.iter().map(|item| self.text(field, item)).collect();
        tags.filter(|tags| !tags.is_empty())
    }

    /// Collects the tags that a formula fixes.
    pub(super) fn collect(&self, condition: &Expr, known: &mut Vec<Tag>) {
        if let ExprKind::And(items) = &condition.kind {
            for item in items {
                self.collect(item, known);
            }
        }
        let ExprKind::Equal(left, right) = &condition.kind else { return };
        let ExprKind::Field(record, field) = &left.kind else { return };
        if let (ExprKind::Local(local, _), Some(value)) = (&record.kind, self.text(field, right)) {
            known.push(Tag { local: *local, field: field.text.clone(), value });
        }
    }
}

fn model_value(module: &Module, value: &Expr) -> Option<ConstantId> {
    let ExprKind::Constant(id, _) = value.kind else { return None };
    (module.outlines.get(&id) == Some(&Outline::Atom)).then_some(id)
}
