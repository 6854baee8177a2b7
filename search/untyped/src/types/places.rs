//! Lists the components of a variable, such as `log[n][i].term`, each with the quantifiers and tests that lead to it.

use std::collections::{BTreeMap, BTreeSet};

use super::formulas::{as_set, has_outline, membership};
use super::shape::{Type, Variant};
use crate::names::Names;

/// A component of a variable.
pub(crate) struct Place {
    /// The quantifiers and premises before it.
    scope: String,
    value: String,
    of: Type,
    n_bound: usize,
}

impl Place {
    /// Its type without those of its own components, and the same with any integers. They are weaker than the type of
    /// the variable, so that a component with a wrong type does not affect the others.
    pub(crate) fn outlines(&self, names: &Names) -> impl Iterator<Item = String> {
        let has_numbers = self.of.variants().keys().any(Variant::is_number);
        let wider = Some(self.of.join(&Type::integer(None))).filter(|it| *it != self.of && has_numbers);
        let types = [self.of.clone()].into_iter().chain(wider);
        types.filter_map(|it| Some(self.closed(&has_outline(&self.value, &it, names, self.n_bound)?)))
    }

    /// Its domain, or its type if it has no components. Unlike an outline, that is well defined given those of the places around it.
    pub(crate) fn well_defined(&self) -> Option<String> {
        let value = &self.value;
        let formula = match self.of.only_variant() {
            Some(Variant::Function(domain)) => format!("DOMAIN {value} = {domain}"),
            Some(Variant::Sequence) => format!(r"Len({value}) \in Nat /\ DOMAIN {value} = 1..Len({value})"),
            _ if self.of.variants().values().all(Vec::is_empty) => membership(value, &self.of)?,
            _ => return None,
        };
        Some(self.closed(&formula))
    }

    /// That it is finite, if it is a set or has a varying domain.
    pub(crate) fn finiteness(&self) -> Option<String> {
        match self.of.only_variant()? {
            Variant::Set => Some(self.closed(&format!("IsFiniteSet({})", self.value))),
            Variant::Map => Some(self.closed(&format!("IsFiniteSet(DOMAIN {})", self.value))),
            _ => None,
        }
    }

    fn closed(&self, formula: &str) -> String {
        format!("{}{formula}{}", self.scope, ")".repeat(self.scope.matches("=> (").count()))
    }
}

/// A variable and all its components.
pub(crate) fn of(variable: &str, of: &Type, names: &Names) -> Vec<Place> {
    let mut places = Vec::new();
    collect("", variable, of, names, 0, &mut places);
    places
}

fn collect(scope: &str, value: &str, of: &Type, names: &Names, n_bound: usize, out: &mut Vec<Place>) {
    let tagged = tags(&of.filter(|it| it.value().is_none()));
    if tagged.is_none() || of.variants().keys().any(|it| it.value().is_some()) {
        out.push(Place { scope: scope.to_owned(), value: value.to_owned(), of: of.clone(), n_bound });
    }

    let constants: Vec<String> = of.variants().keys().filter_map(Variant::value).collect();
    let scope = match &constants[..] {
        [] => scope.to_owned(),
        all => format!(r"{scope}{value} \notin {{{}}} => (", all.join(", ")),
    };
    if let Some((field, variants)) = tagged {
        let tag = format!("{value}.{field}");
        collect(&scope, &tag, &variants.iter().map(|it| it.0.clone()).collect(), names, n_bound, out);
        for (tags, variant) in variants {
            let scope = format!(r"{scope}{tag} \in {} => (", as_set(&tags).unwrap_or_default());
            collect(&scope, value, &variant, names, n_bound, out);
        }
        return;
    }

    let (compound, key) = (of.filter(|it| it.value().is_none()), names.bound(n_bound + 1));
    let mut each = |domain: &str, part: &str, of: &Type| {
        collect(&format!(r"{scope}\A {key} \in {domain} : "), part, of, names, n_bound + 1, out);
    };

    let item = format!("{value}[{key}]");
    match compound.only_variant().map(|it| (it, &compound.variants()[it][..])) {
        Some((Variant::Set, [members])) => each(value, &key, members),
        Some((Variant::Sequence, [items])) => each(&format!("1..Len({value})"), &item, items),
        Some((Variant::Function(domain), [values])) => each(domain, &item, values),
        Some((Variant::Map, [keys, values])) => {
            each(&format!("DOMAIN {value}"), &key, keys);
            each(&format!("DOMAIN {value}"), &item, values);
        }
        _ => {
            for (key, (part, types)) in fields(value, &compound) {
                let is_common = types.len() == compound.variants().len();
                let test = if is_common { String::new() } else { format!(r"{key} \in DOMAIN {value} => (") };
                collect(&format!("{scope}{test}"), &part, &types.into_iter().collect(), names, n_bound, out);
            }
        }
    }
}

/// For each key of the records and tuples of a type, the text of that component and its type in each of them.
fn fields(value: &str, of: &Type) -> BTreeMap<String, (String, Vec<Type>)> {
    let mut fields: BTreeMap<String, (String, Vec<Type>)> = BTreeMap::new();
    for (variant, components) in of.variants() {
        for (at, component) in components.iter().enumerate() {
            let (key, part) = match variant {
                Variant::Record(names) => (format!("{:?}", names[at]), format!("{value}.{}", names[at])),
                Variant::Tuple(_) => ((at + 1).to_string(), format!("{value}[{}]", at + 1)),
                _ => continue,
            };
            fields.entry(key).or_insert((part, Vec::new())).1.push(component.clone());
        }
    }
    fields
}

/// The field whose constant values tell the records of a union apart, and its values with each record.
fn tags(of: &Type) -> Option<(String, Vec<(Type, Type)>)> {
    let Some(Variant::Record(fields)) = of.variants().keys().nth(1) else { return None };
    fields.iter().find_map(|field| {
        let (mut seen, mut variants) = (BTreeSet::new(), Vec::new());
        for (variant, components) in of.variants() {
            let Variant::Record(names) = variant else { return None };
            let tags = &components[names.iter().position(|it| it == field)?];
            if !tags.variants().keys().all(|it| it.value().is_some() && seen.insert(it)) {
                return None;
            }
            variants.push((tags.clone(), Type::new(variant.clone(), components.clone())));
        }
        Some((field.clone(), variants))
    })
}
