//! Writes types as TLA+ formulas.

use super::shape::{Type, Variant};
use crate::names::Names;
use crate::text::bare;

/// The formula that a value has a type, unless that is unknown. Bound variables are numbered from `n_bound + 1`.
pub(crate) fn has_type(value: &str, of: &Type, names: &Names, n_bound: usize) -> Option<String> {
    if let Some(formula) = membership(value, of) {
        return Some(formula);
    }

    let sets = of.filter(|it| variant_as_set(it, &of.variants()[it]).is_some());
    let mut cases = Vec::from_iter(has_type(value, &sets, names, n_bound).filter(|_| !sets.is_empty()));
    for (variant, components) in of.variants().iter().filter(|(it, _)| !sets.variants().contains_key(it)) {
        cases.push(has_variant(value, variant, components, names, n_bound)?);
    }
    Some(joined(&cases, r" \/ "))
}

/// The same, if the values of the type form a set that has a text.
pub(crate) fn membership(value: &str, of: &Type) -> Option<String> {
    membership_by(value, of, variant_as_set)
}

/// The same with two sets for a record in whose fields a string stands for no value, as in `[by : {"none"}] \cup
/// [by : Node]`. Sort inference keeps these records apart.
pub(crate) fn split_membership(value: &str, of: &Type) -> Option<String> {
    membership_by(value, of, split_variant_as_set)
}

/// Writes the set of the values of a variant with these components.
type VariantWriter = fn(&Variant, &[Type]) -> Option<String>;

fn membership_by(value: &str, of: &Type, write: VariantWriter) -> Option<String> {
    Some(match of.only_variant() {
        Some(Variant::Set) => {
            format!(r"{value} \subseteq {}", bare(&union(&of.variants()[&Variant::Set][0], write)?))
        }
        _ => format!(r"{value} \in {}", bare(&union(of, write)?)),
    })
}

/// The formula that a value has a type, whatever its components are.
pub(crate) fn has_outline(value: &str, of: &Type, names: &Names, n_bound: usize) -> Option<String> {
    let outline = of
        .flat_map(|variant, components| Type::new(variant.clone(), vec![Type::unknown(); components.len()]));
    has_type(value, &outline, names, n_bound)
}

fn has_variant(
    value: &str,
    variant: &Variant,
    components: &[Type],
    names: &Names,
    n_bound: usize,
) -> Option<String> {
    let key = names.bound(n_bound + 1);
    let item = format!("{value}[{key}]");
    let each = |domain: &str, part: &str, of: &Type| {
        Some(format!(r"\A {key} \in {domain} : {}", has_type(part, of, names, n_bound + 1)?))
    };
    let function = |domain: &str, values: &Type| {
        vec![Some(format!(r"{value} = [{key} \in {domain} |-> {item}]")), each(domain, &item, values)]
    };
    let product = |whole: String, parts: Vec<String>| {
        let typed = parts.iter().zip(components).map(|(part, of)| has_type(part, of, names, n_bound));
        [Some(format!("{value} = {whole}"))].into_iter().chain(typed).collect()
    };

    let conjuncts: Vec<Option<String>> = match variant {
        Variant::Set => vec![each(value, &key, &components[0])],
        Variant::Function(domain) => function(domain, &components[0]),
        Variant::Sequence => {
            vec![
                Some(format!(r"{value} \in Seq({{{item} : {key} \in DOMAIN {value}}})")),
                each(&format!("1..Len({value})"), &item, &components[0]),
            ]
        }
        Variant::Map => {
            let domain = format!("DOMAIN {value}");
            [function(&domain, &components[1]), vec![each(&domain, &key, &components[0])]].concat()
        }
        Variant::Tuple(length) => {
            let parts: Vec<String> = (1..=*length).map(|at| format!("{value}[{at}]")).collect();
            product(format!("<<{}>>", parts.join(", ")), parts)
        }
        Variant::Record(fields) => {
            let whole: Vec<String> = fields.iter().map(|it| format!("{it} |-> {value}.{it}")).collect();
            product(
                format!("[{}]", whole.join(", ")),
                fields.iter().map(|it| format!("{value}.{it}")).collect(),
            )
        }
        _ => Vec::new(),
    };
    let conjuncts: Vec<String> = conjuncts.into_iter().flatten().collect();
    (!conjuncts.is_empty()).then(|| joined(&conjuncts, r" /\ "))
}

/// The set of all values of a type, as an operand of any operator.
pub(crate) fn as_set(of: &Type) -> Option<String> {
    union(of, variant_as_set)
}

fn union(of: &Type, write: VariantWriter) -> Option<String> {
    let listed: Vec<String> = of.variants().keys().filter_map(Variant::value).collect();
    let others = of.variants().iter().filter(|(it, _)| it.value().is_none());
    let mut sets: Vec<String> =
        others.map(|(it, components)| write(it, components)).collect::<Option<_>>()?;

    if listed == ["FALSE", "TRUE"] {
        sets.push("BOOLEAN".to_owned());
    } else if !listed.is_empty() || sets.is_empty() {
        sets.push(format!("{{{}}}", listed.join(", ")));
    }
    Some(if sets.len() == 1 { sets.concat() } else { format!("({})", sets.join(r" \cup ")) })
}

fn variant_as_set(variant: &Variant, components: &[Type]) -> Option<String> {
    constructed_set(variant, components, variant_as_set)
}

fn split_variant_as_set(variant: &Variant, components: &[Type]) -> Option<String> {
    let [strings, others] = [true, false].map(|is_string| {
        let part =
            |field: &Type| Some(field.filter(|it| it.is_string() == is_string)).filter(|it| !it.is_empty());
        components.iter().map(|it| part(it).unwrap_or_else(|| it.clone())).collect::<Vec<_>>()
    });

    let set = |components: &[Type]| constructed_set(variant, components, split_variant_as_set);
    if matches!(variant, Variant::Record(_)) && strings != others {
        Some(format!(r"({} \cup {})", set(&strings)?, set(&others)?))
    } else {
        set(components)
    }
}

fn constructed_set(variant: &Variant, components: &[Type], write: VariantWriter) -> Option<String> {
    let sets: Vec<String> = components.iter().map(|it| union(it, write)).collect::<Option<_>>()?;
    Some(match variant {
        Variant::Unknown | Variant::Map | Variant::Tuple(1) => return None,
        Variant::Atom(_) | Variant::Number(_) => format!("{{{}}}", variant.value()?),
        Variant::Member(set) | Variant::Range(set) => set.clone(),
        Variant::Integer(None) => "Int".to_owned(),
        Variant::Integer(Some(0)) => "Nat".to_owned(),
        Variant::Integer(Some(_)) => r"(Nat \ {0})".to_owned(),
        Variant::Set => format!("(SUBSET {})", sets[0]),
        Variant::Sequence => format!("Seq({})", bare(&sets[0])),
        Variant::Function(domain) => format!("[{} -> {}]", bare(domain), bare(&sets[0])),
        Variant::Tuple(0) => "{<<>>}".to_owned(),

        Variant::Tuple(_) => format!("({})", sets.join(r" \X ")),
        Variant::Record(fields) => {
            let fields: Vec<String> =
                fields.iter().zip(&sets).map(|(name, set)| format!("{name} : {}", bare(set))).collect();
            format!("[{}]", fields.join(", "))
        }
    })
}

fn joined(formulas: &[String], operator: &str) -> String {
    if formulas.len() == 1 {
        formulas.concat()
    } else {
        format!("({})", formulas.join(&format!("){operator}(")))
    }
}
