//! Proposes values of another size for a constant, alone or to fit other constants. Callers evaluate the assumptions
//! on each proposal, so nothing here needs to be right.

use std::collections::{BTreeMap, BTreeSet};

use sampling::Twins;

use super::Values;
use crate::backend::Value;

/// The largest set or domain that is built.
const MAX_MEMBERS: usize = 1_000;
/// The largest set whose subsets are enumerated.
const MAX_UNIVERSE: usize = 10;

/// A number, or the cardinality of a set or of the domain of a function.
pub fn size(value: &Value) -> i64 {
    match value {
        Value::Int(number) => *number,
        Value::Set(items) => i64::try_from(items.len()).unwrap_or(i64::MAX),
        Value::Function(pairs) => i64::try_from(pairs.len()).unwrap_or(i64::MAX),
        Value::Bool(_) | Value::Str(_) | Value::Model(_) | Value::Symbolic(_) => 0,
    }
}

/// Whether a value is a scalar or a set of scalars, so that it hardly differs from others of its size.
pub fn is_flat(value: &Value) -> bool {
    if let Value::Set(items) = value { items.iter().all(is_scalar) } else { is_scalar(value) }
}

fn is_scalar(value: &Value) -> bool {
    !matches!(value, Value::Set(_) | Value::Function(_))
}

/// The sizes next to `own`, and those at which a comparison with `other` changes its value.
pub(crate) fn nearby_sizes(own: i64, other: i64) -> impl Iterator<Item = i64> {
    let boundaries = [own.saturating_sub(1), own.saturating_add(1), other, other / 2, other / 3];
    let boundaries = boundaries.into_iter().chain([other.saturating_mul(2), other.saturating_mul(3)]);
    let around = boundaries.flat_map(|size| [size.saturating_sub(1), size, size.saturating_add(1)]);
    around.filter(move |size| *size >= 0 && *size != own)
}

/// The value with another size. New members are named after the greatest one, so that a set and the domain of a
/// function on it stay equal.
pub fn resized(value: &Value, wanted: i64) -> Option<Value> {
    match value {
        Value::Int(_) => Some(Value::Int(wanted)),
        Value::Set(items) => resized_list(items, wanted).map(Value::Set),
        Value::Function(pairs) => {
            let keys: Vec<Value> = pairs.iter().map(|(key, _)| key.clone()).collect();
            extended(pairs, &resized_list(&keys, wanted)?, |last, _| Some(last.clone()))
        }
        Value::Bool(_) | Value::Str(_) | Value::Model(_) | Value::Symbolic(_) => None,
    }
}

/// All values after some constants have grown to these sizes by [twins](Twins) of their greatest elements. A constant
/// without a model value or a string is only [`resized`].
pub fn with_twins(
    values: &Values,
    sizes: &BTreeMap<&String, i64>,
    keeps_smaller_sets: bool,
) -> Option<Values> {
    let mut values = values.clone();
    for (name, wanted) in sizes {
        let value = &values[*name];
        let n_missing = usize::try_from(wanted - size(value)).unwrap_or(0);
        if n_missing == 0 {
            continue;
        }

        let mut own = BTreeSet::new();
        if let Value::Function(pairs) = value {
            for (argument, _) in pairs {
                collect_scalars(argument, &mut own);
            }
        } else {
            collect_scalars(value, &mut own);
        }
        // A number is rarely just a name.
        let Some(original) = own.into_iter().rfind(|it| !matches!(it, Value::Int(_))) else {
            values.insert((*name).clone(), resized(value, *wanted)?);
            continue;
        };

        let mut used = BTreeSet::new();
        for other in values.values() {
            collect_scalars(other, &mut used);
        }
        let fresh = (1..).map_while(|offset| successor(&original, offset)).filter(|it| !used.contains(it));
        let new = fresh.take(n_missing.min(MAX_MEMBERS)).collect();
        let twins = Twins { original, new, keeps_smaller_sets };
        for value in values.values_mut() {
            let extended = twins.extended(value)?;
            if extended != *value {
                *value = sorted(extended);
            }
        }
    }
    sizes.iter().all(|(name, wanted)| size(&values[*name]) >= *wanted).then_some(values)
}

/// The name of the model value that one with this name is a [`successor`] of, if it may be one.
pub fn predecessor(name: &str) -> Option<&str> {
    let (before, offset) = name.rsplit_once('x')?;
    offset.parse::<u32>().is_ok().then_some(before)
}

/// A value with its members and arguments in order, each once.
fn sorted(value: Value) -> Value {
    match value {
        Value::Set(members) => set(members.into_iter().map(sorted)),
        Value::Function(pairs) => {
            let pairs: BTreeMap<_, _> =
                pairs.into_iter().map(|(key, it)| (sorted(key), sorted(it))).collect();
            Value::Function(Vec::from_iter(pairs))
        }
        Value::Bool(_) | Value::Int(_) | Value::Str(_) | Value::Model(_) | Value::Symbolic(_) => value,
    }
}

fn resized_list(items: &[Value], wanted: i64) -> Option<Vec<Value>> {
    let wanted = usize::try_from(wanted).ok().filter(|wanted| *wanted <= MAX_MEMBERS.max(items.len() * 2))?;
    let of_empty_set = Value::Model("member".to_owned());
    let greatest = items.iter().max().unwrap_or(&of_empty_set);

    let new = (1..).map(|offset| successor(greatest, offset));
    items.iter().cloned().map(Some).chain(new).take(wanted).collect()
}

/// A value that resembles this one, and is another for each positive offset.
fn successor(value: &Value, offset: i64) -> Option<Value> {
    Some(match value {
        Value::Int(number) => Value::Int(number.checked_add(offset)?),
        // An underscore could give a model value a type.
        Value::Model(name) => Value::Model(format!("{name}x{offset}")),
        Value::Str(text) => Value::Str(format!("{text}x{offset}")),
        Value::Set(items) => Value::Set([items, &[successor(items.iter().max()?, offset)?][..]].concat()),
        Value::Function(pairs) => {
            // A string is likely to be a tag.
            let position = pairs.iter().position(|(_, it)| !matches!(it, Value::Str(_) | Value::Bool(_)))?;
            let mut pairs = pairs.clone();
            pairs[position].1 = successor(&pairs[position].1, offset)?;
            Value::Function(pairs)
        }
        Value::Bool(_) | Value::Symbolic(_) => return None,
    })
}

/// A function on another domain. `new` makes the value for the n-th new argument from the greatest old value.
fn extended(
    pairs: &[(Value, Value)],
    domain: &[Value],
    new: impl Fn(&Value, i64) -> Option<Value>,
) -> Option<Value> {
    let greatest = pairs.iter().map(|(_, value)| value).max()?;
    let (mut result, mut n_new) = (Vec::new(), 0);
    for key in domain {
        if let Some(pair) = pairs.iter().find(|(known, _)| known == key) {
            result.push(pair.clone());
        } else {
            n_new += 1;
            result.push((key.clone(), new(greatest, n_new)?));
        }
    }
    Some(Value::Function(result))
}

/// Other values for a constant that may restore a relation with some `others`, the likely ones first.
pub fn fitting(configured: &Value, current: &Value, others: &[&Value]) -> Vec<Value> {
    let mut found = Vec::new();
    if let Some(domain) = product_domain(configured, others) {
        found.extend(built_from(configured, current, &domain));
    }
    for other in others {
        if let Value::Set(members) = other {
            found.extend(built_from(configured, current, members));
        }
    }

    match (configured, current) {
        (Value::Set(old), Value::Set(items)) if is_flat(current) => {
            // It may have to include the others, or to avoid them.
            let mut theirs = BTreeSet::new();
            for other in others {
                collect_scalars(other, &mut theirs);
            }
            let is_new = |it: &&Value| old.iter().any(|member| resembles(it, member)) && !old.contains(it);
            found.push(set(items.iter().chain(theirs.iter().filter(is_new)).cloned()));
            found.push(set(old.iter().chain(&theirs).cloned()));

            let fresh = (1..).map_while(|offset| successor(old.iter().max()?, offset));
            found.push(set(old
                .iter()
                .cloned()
                .chain(fresh.filter(|it| !theirs.contains(it)))
                .take(items.len())));
        }
        (_, Value::Function(pairs)) => {
            let domain: Vec<Value> = pairs.iter().map(|(key, _)| key.clone()).collect();
            found.extend(built_from(configured, current, &domain));
        }
        _ => {}
    }

    let sizes = fitting_sizes(size(configured), size(current), others);
    found.extend(sizes.into_iter().filter_map(|wanted| resized(configured, wanted)));

    let mut seen = BTreeSet::from([current.clone()]);
    found.retain(|value| seen.insert(value.clone()));
    found
}

/// For a function of several arguments, the product of the largest sets among `others` that include its arguments.
fn product_domain(function: &Value, others: &[&Value]) -> Option<Vec<Value>> {
    let Value::Function(pairs) = function else { return None };
    let mut arguments: BTreeMap<&Value, BTreeSet<&Value>> = BTreeMap::new();
    for (key, _) in pairs {
        let Value::Function(components) = key else { return None };
        for (position, argument) in components {
            arguments.entry(position).or_default().insert(argument);
        }
    }

    let mut tuples = vec![Vec::new()];
    for (position, used) in arguments {
        let sets =
            others.iter().filter_map(|other| if let Value::Set(items) = other { Some(items) } else { None });
        let including =
            sets.filter(|items| used.iter().all(|it| items.contains(it))).max_by_key(|items| items.len());
        let factor = including.map_or(used, |items| items.iter().collect());
        if tuples.len() * factor.len() > MAX_MEMBERS {
            return None;
        }

        for tuple in std::mem::take(&mut tuples) {
            let longer =
                |argument: &&Value| [&tuple[..], &[(position.clone(), (*argument).clone())]].concat();
            tuples.extend(factor.iter().map(longer));
        }
    }
    Some(tuples.into_iter().map(Value::Function).collect())
}

/// The sizes that common equations and inequalities ask for.
fn fitting_sizes(configured: i64, current: i64, others: &[&Value]) -> Vec<i64> {
    let theirs: Vec<i64> = others.iter().map(|other| size(other)).filter(|size| *size > 0).collect();

    let mut sizes = theirs.clone();
    sizes.push(theirs.iter().fold(0, |sum, size| size.saturating_add(sum)));
    sizes.push(theirs.iter().fold(1, |product, size| size.saturating_mul(product)));
    for other in theirs {
        sizes.extend(nearby_sizes(current, other));
        sizes.extend([
            other - other / 3,
            other.saturating_mul(other),
            other.saturating_mul(5).saturating_add(1),
        ]);
    }

    // Remainders, multiples and powers.
    sizes.extend((1..=3).map(|offset| current.saturating_add(offset)));
    sizes.extend(current.checked_div(configured).map(|n| n.saturating_add(1).saturating_mul(configured)));
    sizes.extend(current.unsigned_abs().checked_next_power_of_two().and_then(|it| i64::try_from(it).ok()));
    sizes
}

/// Values that are made of the members of a set: functions on it, its subsets, sets of those, and relations.
fn built_from(configured: &Value, current: &Value, members: &[Value]) -> Vec<Value> {
    if let Value::Function(pairs) = configured {
        let repeated = extended(pairs, members, |last, _| Some(last.clone()));
        let empty = extended(pairs, members, |last, _| matches!(last, Value::Set(_)).then(|| set([])));
        return [repeated, extended(pairs, members, successor), empty].into_iter().flatten().collect();
    }

    let Value::Set(old) = configured else { return Vec::new() };
    match old.first() {
        Some(Value::Set(_)) if members.len() <= MAX_UNIVERSE => {
            (1..=members.len()).map(|n| subsets_of_size(members, n)).collect()
        }
        Some(Value::Function(fields)) if fields.len() == 2 && members.len() <= MAX_UNIVERSE => {
            let pair = |from: &Value, to: &Value| {
                Value::Function(vec![(fields[0].0.clone(), from.clone()), (fields[1].0.clone(), to.clone())])
            };
            let pairs = members.iter().flat_map(|from| members.iter().map(move |to| (from, to)));
            let relation = |holds: fn(&Value, &Value) -> bool| {
                set(pairs.clone().filter(|(from, to)| holds(from, to)).map(|(from, to)| pair(from, to)))
            };
            [Value::ne, Value::lt, Value::le].map(relation).into()
        }
        _ if old.iter().all(|it| members.contains(it)) => {
            let new = members.iter().rev().filter(|it| !old.contains(it));
            vec![set(old.iter().chain(new).cloned().zip(0..size(current)).map(|(member, _)| member))]
        }
        _ => Vec::new(),
    }
}

fn subsets_of_size(members: &[Value], n: usize) -> Value {
    let subset = |bits: usize| {
        set(members.iter().enumerate().filter(|(bit, _)| bits >> bit & 1 == 1).map(|(_, it)| it.clone()))
    };
    set((0..1_usize << members.len()).filter(|bits| bits.count_ones() as usize == n).map(subset))
}

/// Whether a scalar may be a [`successor`] of another.
fn resembles(new: &Value, old: &Value) -> bool {
    match (new, old) {
        (Value::Int(_), Value::Int(_)) => true,
        (Value::Model(new), Value::Model(old)) | (Value::Str(new), Value::Str(old)) => new.starts_with(old),
        _ => false,
    }
}

fn collect_scalars(value: &Value, scalars: &mut BTreeSet<Value>) {
    match value {
        Value::Set(items) => items.iter().for_each(|item| collect_scalars(item, scalars)),
        Value::Function(pairs) => pairs.iter().for_each(|(_, result)| collect_scalars(result, scalars)),
        Value::Int(_) | Value::Str(_) | Value::Model(_) => drop(scalars.insert(value.clone())),
        Value::Bool(_) | Value::Symbolic(_) => {}
    }
}

fn set(members: impl IntoIterator<Item = Value>) -> Value {
    Value::Set(members.into_iter().collect::<BTreeSet<Value>>().into_iter().collect())
}
