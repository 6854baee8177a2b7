//! Assumptions that express the meaning of a model value (an *atom*): it is no value of another kind, and as
//! a tag it differs from the other tags.
//!
//! A *tag* is a field value that tells records of different *shapes* (sets of fields) apart. The *union sort*
//! holds values of mixed kinds, and has one *variant* for each sort among them.

use std::collections::{BTreeMap, BTreeSet};

use instances::ConfiguredModel;
use instances::backend::Value;
use lang::sort::{RecordId, Sort};
use lang::typed::build::{self, is_in, not};
use lang::typed::walk::visit_reachable;
use lang::typed::{Expr, ExprKind, FactKind, ImplicitAssumption, ImplicitAssumptionKind, Module};

use crate::assumptions::{CandidateGenerator, GeneralizedConstant, MAX_PAIRWISE, Strength};
use crate::sizes::statements;

/// The ways in which TLA+ can say that a value lies outside a variant of the union sort.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Exclusion {
    /// It is not in the set of all values of the sort.
    Set(String),
    /// It is no function, and so no record and no tuple.
    Function,
}

impl CandidateGenerator<'_> {
    /// Proposes that a model value, or each member of a set of them, lies in no other variant of the union.
    pub(super) fn outside_variants(
        &mut self,
        constant: &GeneralizedConstant<'_>,
        constants: &[GeneralizedConstant<'_>],
        model: &ConfiguredModel,
    ) {
        let Some(union) = self.module.sorts.union() else { return };
        let is_model_value = |value: &Value| matches!(value, Value::Model(_));
        let (binder, atom) = match (constant.value, constant.element_sort()) {
            (Value::Model(_), _) => (None, constant.expr.clone()),
            (Value::Set(items), Some(element)) if items.iter().all(is_model_value) => {
                let (binder, member) = self.bind("e", element, &constant.expr);
                (Some(binder), member)
            }
            _ => return,
        };
        let Some(own) = self.variant(union, &atom.sort) else { return };
        let injected = atom.injected(union, own);
        let mut by_exclusion: BTreeMap<Exclusion, Vec<Expr>> = BTreeMap::new();
        for (variant, field) in self.module.sorts.records[union].fields.iter().enumerate() {
            if let Some(exclusion) =
                exclusion(&field.sort).filter(|_| variant != own && !is_open(self.module, &field.sort))
            {
                let outside = not(&injected.has_variant(&self.module.sorts, union, variant));
                by_exclusion.entry(exclusion).or_default().push(outside);
            }
        }
        for set in constants.iter().filter(|it| it.element_sort().is_some()) {
            let Some(variant) = self.variant(union, &set.expr.sort) else { continue };
            let subsets =
                self.make(ExprKind::Powerset(set.expr.clone()), Sort::Set(set.expr.sort.clone().into()));
            let outside = not(&is_in(&injected, &subsets.members_injected(union, variant)));
            by_exclusion.entry(Exclusion::Set(format!("SUBSET {}", set.name))).or_default().push(outside);
        }
        let name = binder.as_ref().map_or(&constant.name, |it| &self.module.locals[it.local].name).clone();
        let argument = self.unused_name("x");
        for (exclusion, parts) in by_exclusion {
            let text = match (exclusion, &binder) {
                (Exclusion::Set(set), None) => format!("{name} \\notin {set}"),
                (Exclusion::Set(set), Some(_)) => {
                    format!("\\A {name} \\in {} : {name} \\notin {set}", constant.name)
                }
                (Exclusion::Function, _) => {
                    let scope = binder.as_ref().map(|_| format!("\\A {name} \\in {} : ", constant.name));
                    let function = format!("[{argument} \\in DOMAIN {name} |-> {name}[{argument}]]");
                    let text = format!("{}{name} # {function}", scope.unwrap_or_default());
                    model.record_truth(&text);
                    text
                }
            };
            let formula = build::for_all(binder.as_slice(), build::and(parts, self.span));
            self.propose_as(Strength::Basic, constant, text, formula);
        }
    }

    fn variant(&self, union: RecordId, sort: &Sort) -> Option<usize> {
        self.module.sorts.records[union].fields.iter().position(|field| field.sort == *sort)
    }
}

/// Whether a sort of records may be taken to hold values that are no functions.
fn is_open(module: &Module, sort: &Sort) -> bool {
    matches!(sort, Sort::Record(id) if module.sorts.records[*id].unnamed_field().is_some())
}

fn exclusion(sort: &Sort) -> Option<Exclusion> {
    match sort {
        Sort::Bool => Some(Exclusion::Set("BOOLEAN".to_owned())),
        Sort::Int => Some(Exclusion::Set("Int".to_owned())),
        Sort::Str => Some(Exclusion::Set("STRING".to_owned())),
        Sort::Set(element) => match exclusion(element)? {
            Exclusion::Set(set) => Some(Exclusion::Set(format!("SUBSET {set}"))),
            Exclusion::Function => None,
        },
        Sort::Function(..) | Sort::Tuple(_) | Sort::Record(_) => Some(Exclusion::Function),
        Sort::Uninterpreted(_) => None,
    }
}

/// Assumes for all theorems that the model values in the fields of records of several shapes are distinct,
/// and records them in [`Module::distinct_tags`].
pub(super) fn assume_distinct_tags(module: &mut Module, constants: &[GeneralizedConstant<'_>]) {
    if !module.distinct_tags.is_empty() {
        return;
    }
    // For each field, its model values; `None` once it has another value.
    let mut fields: BTreeMap<(RecordId, usize), Option<BTreeSet<usize>>> = BTreeMap::new();
    let position = |value: &Expr| {
        let ExprKind::Constant(id) = value.kind else { return None };
        let is_it =
            |it: &GeneralizedConstant<'_>| matches!(it.expr.kind, ExprKind::Constant(own) if own == id);
        constants
            .iter()
            .position(|it| is_it(it) && it.is_model_value() && matches!(value.sort, Sort::Uninterpreted(_)))
    };
    visit_reachable(module, statements(module), |expr| {
        let ExprKind::Record(id, shape, values) = &expr.kind else { return };
        let record = &module.sorts.records[*id];
        if record.shapes.len() == 1 || record.is_union() {
            return;
        }
        for (field, value) in record.shapes[*shape].iter().zip(values) {
            let known = fields.entry((*id, *field)).or_insert(Some(BTreeSet::new()));
            *known =
                known.take().zip(position(value)).map(|(tags, tag)| tags.into_iter().chain([tag]).collect());
        }
    });
    let positions: BTreeSet<usize> =
        fields.into_values().flatten().filter(|tags| tags.len() > 1).flatten().collect();
    let mut tags: Vec<&GeneralizedConstant<'_>> = Vec::new();
    for tag in positions.into_iter().map(|position| &constants[position]) {
        if tags.iter().all(|known| known.value != tag.value) {
            tags.push(tag);
        }
    }
    let names: Vec<&str> = tags.iter().map(|tag| tag.name.as_str()).collect();
    let statements: Vec<String> = if names.len() > MAX_PAIRWISE {
        vec![format!("Cardinality({{{}}}) = {}", names.join(", "), names.len())]
    } else {
        let pairs = (0..names.len()).flat_map(|right| (0..right).map(move |left| (left, right)));
        pairs.map(|(left, right)| format!("{} # {}", names[left], names[right])).collect()
    };
    let facts = module.facts.iter().enumerate();
    let theorems: Vec<usize> =
        facts.filter(|(_, fact)| fact.kind == FactKind::Theorem).map(|(idx, _)| idx).collect();
    for statement in statements {
        let (name, about) = (names[0].to_owned(), ImplicitAssumptionKind::Constant);
        module.implicit_assumptions.push(ImplicitAssumption {
            name,
            about,
            statement,
            theorems: theorems.clone(),
        });
        let ids = tags
            .iter()
            .filter_map(|tag| if let ExprKind::Constant(id) = tag.expr.kind { Some(id) } else { None });
        module.distinct_tags.extend(ids);
    }
}
