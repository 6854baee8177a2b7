//! Types as unions of variants, with their join and the types of their components.

use std::collections::BTreeMap;
use std::sync::Arc;

/// Below this depth a type is unknown, so that the types of recursive data converge.
const MAX_DEPTH: usize = 7;
/// With more number literals or more domains than this, a type has any number or any domain.
const MAX_NUMBERS: usize = 6;
const MAX_DOMAINS: usize = 2;

/// A union of variants, each with the types of its components. The empty union is the type of no value.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Type(Arc<BTreeMap<Variant, Vec<Type>>>);

/// One kind of value. Constants are TLA+ text.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Variant {
    Unknown,
    /// This constant.
    Atom(String),
    Number(i128),
    /// A member of this constant set, or of this constant range.
    Member(String),
    Range(String),
    /// An integer with this lower bound: 0, 1 or none. Under a guard it may be 2.
    Integer(Option<i128>),
    /// With the type of its members or items.
    Set,
    Sequence,
    /// With the type of each position or field.
    Tuple(usize),
    Record(Vec<String>),
    /// A function on this constant set, with the type of its values.
    Function(String),
    /// A function whose domain varies, with the types of its keys and of its values.
    Map,
}

impl Variant {
    /// The text of its only value, if it has one.
    pub(crate) fn value(&self) -> Option<String> {
        match self {
            Self::Atom(text) => Some(text.clone()),
            Self::Number(value) => Some(value.to_string()),
            _ => None,
        }
    }

    pub(crate) fn is_string(&self) -> bool {
        matches!(self, Self::Atom(text) if text.starts_with('"'))
    }

    pub(crate) fn is_number(&self) -> bool {
        matches!(self, Self::Number(_) | Self::Range(_) | Self::Integer(_))
    }

    pub(crate) fn is_function(&self) -> bool {
        *self >= Self::Sequence
    }
}

impl Type {
    pub(crate) fn new(variant: Variant, components: Vec<Self>) -> Self {
        Self(Arc::new([(variant, components)].into()))
    }

    pub(crate) fn scalar(variant: Variant) -> Self {
        Self::new(variant, Vec::new())
    }

    pub(crate) fn unknown() -> Self {
        Self::scalar(Variant::Unknown)
    }

    pub(crate) fn integer(least: Option<i128>) -> Self {
        Self::scalar(Variant::Integer(least.filter(|it| *it >= 0).map(|it| it.min(2))))
    }

    pub(crate) fn boolean() -> Self {
        ["FALSE", "TRUE"].map(|it| Self::scalar(Variant::Atom(it.to_owned()))).into_iter().collect()
    }

    pub(crate) fn variants(&self) -> &BTreeMap<Variant, Vec<Self>> {
        &self.0
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(crate) fn is_unknown(&self) -> bool {
        self.0.contains_key(&Variant::Unknown)
    }

    pub(crate) fn only_variant(&self) -> Option<&Variant> {
        self.0.keys().next().filter(|_| self.0.len() == 1)
    }

    pub(crate) fn exact_number(&self) -> Option<i128> {
        if let Variant::Number(value) = self.only_variant()? { Some(*value) } else { None }
    }

    /// The union of one type for each variant.
    pub(crate) fn flat_map(&self, mut map: impl FnMut(&Variant, &[Self]) -> Self) -> Self {
        self.0.iter().map(|(variant, components)| map(variant, components)).collect()
    }

    pub(crate) fn filter(&self, keep: impl Fn(&Variant) -> bool) -> Self {
        Self(Arc::new(self.0.iter().filter(|it| keep(it.0)).map(|(a, b)| (a.clone(), b.clone())).collect()))
    }

    /// A lower bound of its numbers. Constants are taken to be natural, as they nearly always are.
    pub(crate) fn least(&self) -> Option<i128> {
        let least = |variant: &Variant| match variant {
            Variant::Number(value) => Some(*value),
            Variant::Integer(least) => *least,
            Variant::Unknown => None,
            _ => Some(0),
        };
        self.0.keys().map(least).min().flatten()
    }

    /// The same with `Nat` for `Int` and for the declared constants among integers. The rules cannot tell whether such a
    /// constant is a number, or whether a counter that decreases stays natural.
    pub(crate) fn with_naturals(&self) -> Self {
        let has_integers = self.0.keys().any(|it| matches!(it, Variant::Integer(_)));
        self.flat_map(|variant, components| match variant {
            _ if variant.is_string() => Self::scalar(variant.clone()),
            Variant::Integer(None) | Variant::Atom(_) | Variant::Member(_) if has_integers => {
                Self::integer(Some(0))
            }
            _ => Self::new(variant.clone(), components.iter().map(Self::with_naturals).collect()),
        })
    }

    /// The type of the keys of its functions.
    pub(crate) fn keys(&self) -> Self {
        self.flat_map(|variant, components| match variant {
            Variant::Map => components[0].clone(),
            Variant::Function(domain) => Self::scalar(Variant::Member(domain.clone())),
            Variant::Record(fields) => {
                fields.iter().map(|it| Self::scalar(Variant::Atom(format!("{it:?}")))).collect()
            }
            Variant::Sequence | Variant::Tuple(1..) => Self::integer(Some(1)),
            Variant::Unknown => Self::unknown(),
            _ => Self::default(),
        })
    }

    /// The type of the values of its functions.
    pub(crate) fn values(&self) -> Self {
        self.flat_map(|variant, components| match variant {
            Variant::Map => components[1].clone(),
            Variant::Set => Self::default(),
            _ => components.iter().cloned().collect(),
        })
    }

    pub(crate) fn join(&self, other: &Self) -> Self {
        if other.is_empty() || self.is_unknown() || self == other {
            return self.clone();
        }
        if self.is_empty() || other.is_unknown() {
            return other.clone();
        }

        let mut variants = BTreeMap::clone(&self.0);
        for (variant, components) in other.0.iter() {
            let known = variants.entry(variant.clone()).or_insert_with(|| components.clone());
            known.iter_mut().zip(components).for_each(|(own, other)| *own = own.join(other));
        }
        Self(Arc::new(variants)).merged()
    }

    /// Merges the variants that a more general one includes, or that are too many.
    fn merged(mut self) -> Self {
        let count = |this: &Self, test: fn(&Variant) -> bool| this.0.keys().filter(|it| test(it)).count();
        if count(&self, |it| matches!(it, Variant::Integer(_))) > 0
            || count(&self, Variant::is_number) > MAX_NUMBERS
        {
            // A single negative number usually stands for no value.
            let is_merged = |it: &Variant| it.is_number() && *it != Variant::Number(-1);
            self = self.replace(is_merged, |all| Self::integer(all.least()));
        }
        if self.0.contains_key(&Variant::Sequence)
            || count(&self, |it| matches!(it, Variant::Tuple(_))) > MAX_NUMBERS
        {
            let is_merged = |it: &Variant| matches!(it, Variant::Sequence | Variant::Tuple(_));
            self = self.replace(is_merged, |all| Self::new(Variant::Sequence, vec![all.values()]));
        }
        if self.0.contains_key(&Variant::Map)
            || count(&self, |it| matches!(it, Variant::Function(_))) > MAX_DOMAINS
        {
            self = self
                .replace(Variant::is_function, |all| Self::new(Variant::Map, vec![all.keys(), all.values()]));
        }
        self
    }

    fn replace(&self, is_replaced: impl Fn(&Variant) -> bool, by: impl FnOnce(&Self) -> Self) -> Self {
        let mut variants = BTreeMap::clone(&self.filter(|it| !is_replaced(it)).0);
        variants.extend(BTreeMap::clone(&by(&self.filter(is_replaced)).0));
        Self(Arc::new(variants))
    }

    /// The join, cut off so that only finitely many types can result.
    pub(crate) fn widen(&self, other: &Self) -> Self {
        if self == other { self.clone() } else { self.join(&other.truncated(MAX_DEPTH)) }
    }

    fn truncated(&self, depth: usize) -> Self {
        if depth == 0 {
            return Self::unknown();
        }
        let inner = |components: &[Self]| components.iter().map(|it| it.truncated(depth - 1)).collect();
        Self(Arc::new(
            self.0
                .iter()
                .map(|(variant, components)| {
                    (
                        if *variant == Variant::Integer(Some(2)) {
                            Variant::Integer(Some(1))
                        } else {
                            variant.clone()
                        },
                        inner(components),
                    )
                })
                .collect(),
        ))
    }
}

impl FromIterator<Self> for Type {
    fn from_iter<I: IntoIterator<Item = Self>>(types: I) -> Self {
        types.into_iter().fold(Self::default(), |all, next| all.join(&next))
    }
}
