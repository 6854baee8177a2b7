//! Conversion between typed values and the checker's. An element of a sort is the model value with its name.
//!
//! The *union sort* is a tagged union for expressions that hold values of several kinds. A value of it stays
//! a record for the checker, because `{}` alone does not show its variant.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::sync::{Arc, Mutex, PoisonError};

use checker::Value as Plain;
use lang::ids::IdVec;
use lang::sort::{RecordSort, Sort, SortId, VARIANT};
use lang::typed::Module;
use sampling::Twins;

use crate::instance::{Choices, Constant, Instance};
use crate::search::Trace;
use crate::show::Names;
use crate::successors::Label;
use crate::value::{State, Value};

/// Converts the values of one instance.
#[derive(Debug)]
pub struct Converter<'m> {
    names: Names<'m>,
    /// The infinite values that went to the checker, by their text.
    infinite: Mutex<BTreeMap<String, Value>>,
}

impl<'m> Converter<'m> {
    /// A converter for elements with these names.
    pub fn new(names: Names<'m>) -> Self {
        Self { names, infinite: Mutex::default() }
    }

    /// The names of the elements.
    pub fn names(&self) -> &Names<'m> {
        &self.names
    }

    pub(super) fn model_values(&self) -> Vec<String> {
        self.names.elements().iter().flatten().cloned().collect()
    }

    pub(super) fn has_infinite_values(&self) -> bool {
        !self.infinite.lock().unwrap_or_else(PoisonError::into_inner).is_empty()
    }

    /// The value without its sort.
    pub fn plain(&self, value: &Value) -> Plain {
        budget::Work::Conversion.charge(1);
        match value {
            Value::Bool(truth) => Plain::Bool(*truth),
            Value::Int(number) => Plain::Int(*number),
            Value::Str(text) => Plain::Str(text.to_string()),
            Value::Element(sort, element) => Plain::Model(self.names.element(*sort, *element)),
            Value::Set(items) => Plain::Set(items.iter().map(|item| self.plain(item)).collect()),
            Value::Function(pairs) => Plain::Function(
                pairs.iter().map(|(key, value)| (self.plain(key), self.plain(value))).collect(),
            ),
            Value::Tuple(items) => Plain::sequence(items.iter().map(|item| self.plain(item))),
            Value::Record(sort, shape, items) => {
                let record = &self.names.module().sorts.records[*sort];
                let names: Vec<String> =
                    record.shapes[*shape].iter().map(|field| field_name(record, *field)).collect();
                Plain::record(names.iter().map(String::as_str).zip(items.iter().map(|item| self.plain(item))))
            }
            Value::Infinite(_) | Value::Families(_) | Value::Sparse(_) => {
                let text = self.names.value(value);
                self.infinite
                    .lock()
                    .unwrap_or_else(PoisonError::into_inner)
                    .insert(text.clone(), value.clone());
                Plain::Symbolic(text)
            }
        }
    }

    /// A state with its action; without one, an initial state.
    pub fn step(&self, label: Option<&Label>, state: &State) -> checker::Step {
        let pairs = |pairs: &[(String, Value)]| {
            pairs.iter().map(|(name, value)| (name.clone(), self.plain(value))).collect()
        };
        let label = label.map_or_else(
            || checker::Label { action: "Init".to_owned(), ..checker::Label::default() },
            |label| checker::Label {
                action: label.action.clone(),
                args: pairs(&label.args),
                witnesses: pairs(&label.taken),
            },
        );
        checker::Step { label, state: state.iter().map(|value| self.plain(value)).collect(), alias: None }
    }

    /// The trace without sorts.
    pub fn plain_trace(&self, trace: &Trace) -> checker::Trace {
        let labels = std::iter::once(None).chain(trace.labels.iter().map(Some));
        checker::Trace {
            steps: labels.zip(&trace.states).map(|(label, state)| self.step(label, state)).collect(),
            cycle: None,
        }
    }

    /// The state with the sorts of the variables, if it has them.
    pub fn typed_state(&self, state: &[Plain]) -> Option<State> {
        let variables = self.names.module().variables.iter();
        let values = variables.zip(state).map(|(variable, value)| self.typed(value, &variable.sort));
        values.collect::<Option<IdVec<_, _>>>().map(Arc::new)
    }

    /// The value at a sort, if it has that sort.
    pub(super) fn typed(&self, value: &Plain, sort: &Sort) -> Option<Value> {
        let mut atom = |value: &Plain, sort: &Sort| match (value, sort) {
            (Plain::Model(name), Sort::Uninterpreted(id)) => {
                let element = self.names.elements()[*id].iter().position(|known| known == name)?;
                Some(Value::Element(*id, element.try_into().ok()?))
            }
            (Plain::Symbolic(text), _) => {
                self.infinite.lock().unwrap_or_else(PoisonError::into_inner).get(text).cloned()
            }
            _ => None,
        };
        typed(self.names.module(), value, sort, &mut atom)
    }

    /// An instance with other values of some constants, and the names of its elements. A new model value becomes a new
    /// element. To the operators and infinite values, that is a [twin](Twins) of the one that `predecessor` leads to.
    pub fn with_constants(
        &self,
        instance: &Instance,
        changed: &BTreeMap<String, Plain>,
        predecessor: fn(&str) -> Option<&str>,
    ) -> Option<(Instance, Names<'m>)> {
        let module = self.names.module();
        let mut elements = self.names.elements().clone();
        let mut instance = instance.clone();
        for (id, symbol) in module.constants.iter_enumerated() {
            if let Some(value) = changed.get(&symbol.name) {
                let value =
                    typed(module, value, &symbol.sort, &mut |it, sort| element(&mut elements, it, sort))?;
                instance.constants[id] = Constant::Value(value);
            }
        }

        for (sort, old) in self.names.elements().iter_enumerated() {
            let mut by_original: BTreeMap<u32, Vec<Value>> = BTreeMap::new();
            for (number, name) in (0..).zip(&elements[sort]).skip(old.len()) {
                let mut earlier = std::iter::successors(predecessor(name), |it| predecessor(it));
                if let Some(original) = earlier.find_map(|name| old.iter().position(|it| it == name)) {
                    by_original
                        .entry(original.try_into().ok()?)
                        .or_default()
                        .push(Value::Element(sort, number));
                }
            }
            for (original, new) in by_original {
                let twins =
                    Twins { original: Value::Element(sort, original), new, keeps_smaller_sets: false };
                for id in module.constants.ids() {
                    instance.constants[id] = with_twins(&instance.constants[id], &twins)?;
                }
            }
        }
        instance.sizes = sizes(&elements);
        Some((instance, Names::with_element_names(module, elements)))
    }

    /// The states of a trace with their sorts.
    pub fn typed_states(&self, trace: &checker::Trace) -> Option<Vec<State>> {
        trace.steps.iter().map(|step| self.typed_state(&step.state)).collect()
    }
}

/// The checker's name for a field. The variants of the union sort get different names.
pub(super) fn field_name(record: &RecordSort, position: usize) -> String {
    if record.is_union() { format!("{VARIANT}{position}") } else { record.fields[position].name.clone() }
}

/// The value that a record of the checker stands for, if it is a value of the union sort.
fn variant_value(value: &Plain) -> Option<&Plain> {
    let Plain::Function(pairs) = value else { return None };
    let (Plain::Str(name), value) = pairs.iter().next()? else { return None };
    (pairs.len() == 1 && name.strip_prefix(VARIANT)?.parse::<usize>().is_ok()).then_some(value)
}

/// A value of the checker as the user writes it, without the variants of the union sort.
pub fn without_variants(value: &Plain) -> Plain {
    match value {
        Plain::Set(items) => Plain::Set(items.iter().map(without_variants).collect()),
        Plain::Function(pairs) => variant_value(value).map_or_else(
            || {
                Plain::Function(
                    pairs
                        .iter()
                        .map(|(key, value)| (without_variants(key), without_variants(value)))
                        .collect(),
                )
            },
            without_variants,
        ),
        Plain::Bool(_) | Plain::Int(_) | Plain::Str(_) | Plain::Model(_) | Plain::Symbolic(_) => {
            value.clone()
        }
    }
}

/// The value at a sort; `atom` converts model values and symbolic values.
fn typed(
    module: &Module,
    value: &Plain,
    sort: &Sort,
    atom: &mut dyn FnMut(&Plain, &Sort) -> Option<Value>,
) -> Option<Value> {
    budget::Work::Conversion.charge(1);
    if let Sort::Record(id) = sort
        && module.sorts.is_union(sort)
        && variant_value(value).is_none()
    {
        // A configured value, which takes the first variant that fits.
        let mut variants = module.sorts.records[*id].fields.iter().enumerate();
        return variants.find_map(|(variant, field)| {
            Some(Value::Record(*id, variant, [typed(module, value, &field.sort, atom)?].into()))
        });
    }
    if matches!(value, Plain::Model(_) | Plain::Symbolic(_)) {
        return atom(value, sort);
    }
    let mut part = |value: &Plain, sort: &Sort| typed(module, value, sort, atom);
    Some(match (value, sort) {
        (Plain::Bool(truth), Sort::Bool) => Value::Bool(*truth),
        (Plain::Int(number), Sort::Int) => Value::Int(*number),
        (Plain::Str(text), Sort::Str) => Value::Str(text.as_str().into()),
        (Plain::Set(items), Sort::Set(of)) => {
            Value::set(items.iter().map(|item| part(item, of)).collect::<Option<Vec<_>>>()?)
        }
        (Plain::Function(pairs), Sort::Function(from, to)) => Value::function(
            pairs
                .iter()
                .map(|(key, value)| part(key, from).zip(part(value, to)))
                .collect::<Option<Vec<_>>>()?,
        ),
        (Plain::Function(pairs), Sort::Tuple(sorts)) if pairs.len() == sorts.len() => Value::Tuple(
            value
                .as_sequence()?
                .into_iter()
                .zip(sorts.iter())
                .map(|(item, sort)| part(item, sort))
                .collect::<Option<_>>()?,
        ),
        (Plain::Function(pairs), Sort::Record(id)) => {
            let record = &module.sorts.records[*id];
            let mut field = |position: &usize| {
                let wanted = field_name(record, *position);
                part(
                    &pairs.iter().find(|(key, _)| matches!(key, Plain::Str(name) if *name == wanted))?.1,
                    &record.fields[*position].sort,
                )
            };
            let mut shapes =
                record.shapes.iter().enumerate().filter(|(_, fields)| fields.len() == pairs.len());
            shapes.find_map(|(shape, fields)| {
                Some(Value::Record(*id, shape, fields.iter().map(&mut field).collect::<Option<_>>()?))
            })?
        }
        _ => return None,
    })
}

/// The instance in which the constants have these values, with the names of its elements. The error is the
/// name of a constant whose value is missing or is not of its sort.
pub fn configured_instance<'m>(
    module: &'m Module,
    values: &BTreeMap<String, Plain>,
    integers: RangeInclusive<i64>,
) -> Result<(Instance, Names<'m>), &'m str> {
    let mut elements: IdVec<SortId, Vec<String>> =
        module.sorts.uninterpreted.iter().map(|_| Vec::new()).collect();
    let mut atom = |value: &Plain, sort: &Sort| element(&mut elements, value, sort);
    let constant = |symbol: &'m lang::typed::Symbol| {
        let value = values.get(&symbol.name).and_then(|value| typed(module, value, &symbol.sort, &mut atom));
        value.map(Constant::Value).ok_or(symbol.name.as_str())
    };
    let constants = module.constants.iter().map(constant).collect::<Result<_, _>>()?;
    let sizes = sizes(&elements);
    Ok((
        Instance { sizes, constants, integers, large_integers: Vec::new(), choices: Choices::default() },
        Names::with_element_names(module, elements),
    ))
}

/// A constant with some twins, if it is one that has no finite value.
fn with_twins(constant: &Constant, twins: &Twins<Value>) -> Option<Constant> {
    Some(match constant {
        Constant::Value(value) if value.is_finite() => constant.clone(),
        Constant::Value(value) => Constant::Value(twins.extended(value)?),
        Constant::Operator { entries, otherwise } => {
            let mut all = BTreeMap::new();
            for (arguments, result) in entries {
                let result = twins.extended(result)?;
                for copy in twins.copies(&Value::Tuple(arguments[..].into()))? {
                    let Value::Tuple(arguments) = copy else { return None };
                    all.insert(arguments.to_vec(), result.clone());
                }
            }
            Constant::Operator { entries: all, otherwise: twins.extended(otherwise)? }
        }
    })
}

/// The element that a model value stands for. An unknown one is added to the names of its sort.
fn element(elements: &mut IdVec<SortId, Vec<String>>, value: &Plain, sort: &Sort) -> Option<Value> {
    let (Plain::Model(name), Sort::Uninterpreted(id)) = (value, sort) else { return None };
    let names = &mut elements[*id];
    let element = names.iter().position(|known| known == name).unwrap_or_else(|| {
        names.push(name.clone());
        names.len() - 1
    });
    Some(Value::Element(*id, element.try_into().ok()?))
}

fn sizes(elements: &IdVec<SortId, Vec<String>>) -> IdVec<SortId, u32> {
    elements.iter().map(|names| u32::try_from(names.len().max(1)).unwrap_or(u32::MAX)).collect()
}
