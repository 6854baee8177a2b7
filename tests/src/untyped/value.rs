//! Values of TLA+, which have no sorts: a set may hold a number, a string and a function.
//!
//! Booleans, numbers, strings, sets and functions are distinct, and some values are none of these. TLA+ does
//! not specify whether `1 = "a"` or which members `1` has. Here they differ, and a non-set has members that
//! nothing else has, which is one consistent interpretation. Infinite and very large sets are represented
//! symbolically and cannot be elements of other values.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::Arc;

use lang::typed::BuiltinSet;

/// Larger sets are represented symbolically.
const WRITTEN_OUT: usize = 300;

/// The reason why an expression cannot be evaluated.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Undecided(pub &'static str);

/// The result of an evaluation.
pub type EvalResult<T> = Result<T, Undecided>;

/// A value.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Value {
    /// `TRUE`, `FALSE`
    Truth(bool),
    /// A number.
    Number(i64),
    /// A string.
    Text(Arc<str>),
    /// An opaque value, distinct from all other kinds.
    Other(u8),
    /// A function; records are functions on strings, and tuples on `1..n`.
    Function(Arc<BTreeMap<Value, Value>>),
    /// A set with these members.
    Set(Arc<BTreeSet<Value>>),
    /// A set that is infinite or large.
    Large(Arc<Large>),
}

/// A symbolically represented set.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Large {
    /// `Nat`, `Int`, `STRING`
    Builtin(BuiltinSet),
    /// `Seq(S)`
    Sequences(Value),
    /// `[S -> T]`
    Functions(Value, Value),
    /// Functions that map each key into its associated set: `S \X T`, `[a : S, b : T]`.
    Fields(BTreeMap<Value, Value>),
    /// `SUBSET S`
    Subsets(Value),
    /// `S \cup T`
    Union(Value, Value),
    /// `S \cap T`
    Common(Value, Value),
    /// `S \ T`
    Without(Value, Value),
}

/// Some or all members of a set.
#[derive(Clone, Debug)]
pub struct Members {
    /// The members.
    pub items: Vec<Value>,
    /// Whether the list is complete.
    pub is_complete: bool,
}

impl Value {
    /// A string.
    pub fn text(text: &str) -> Self {
        Self::Text(Arc::from(text))
    }

    /// Builds a set from its members.
    pub fn set(items: impl IntoIterator<Item = Self>) -> EvalResult<Self> {
        let items: BTreeSet<Self> = items.into_iter().collect();
        if items.iter().any(|item| matches!(item, Self::Large(_))) {
            return Err(Undecided("a set that holds an infinite one"));
        }
        Ok(Self::Set(Arc::new(items)))
    }

    /// The function with these values.
    pub fn function(pairs: impl IntoIterator<Item = (Self, Self)>) -> EvalResult<Self> {
        let pairs: BTreeMap<Self, Self> = pairs.into_iter().collect();
        if pairs.iter().any(|(key, value)| matches!(key, Self::Large(_)) || matches!(value, Self::Large(_))) {
            return Err(Undecided("a function that holds an infinite set"));
        }
        Ok(Self::Function(Arc::new(pairs)))
    }

    /// `<<a, b>>`
    pub fn tuple(items: impl IntoIterator<Item = Self>) -> EvalResult<Self> {
        Self::function((1..).map(Self::Number).zip(items))
    }

    fn large(large: Large) -> Self {
        Self::Large(Arc::new(large))
    }

    /// `Nat`, `Int`, `BOOLEAN`, `STRING`
    pub fn builtin(set: BuiltinSet) -> Self {
        match set {
            BuiltinSet::Boolean => Self::Set(Arc::new([false, true].map(Self::Truth).into())),
            BuiltinSet::Nat | BuiltinSet::Int | BuiltinSet::String => Self::large(Large::Builtin(set)),
        }
    }

    /// `Seq(S)`
    pub fn sequences(set: Self) -> EvalResult<Self> {
        set.must_be_set()?;
        if set.is_empty_set() {
            Self::set([Self::tuple([])?])
        } else {
            Ok(Self::large(Large::Sequences(set)))
        }
    }

    /// `SUBSET S`
    pub fn subsets(set: Self) -> EvalResult<Self> {
        set.must_be_set()?;
        let Self::Set(items) = &set else { return Ok(Self::large(Large::Subsets(set))) };
        if items.len() > 8 {
            return Ok(Self::large(Large::Subsets(set)));
        }
        let mut found = vec![BTreeSet::new()];
        for item in items.iter() {
            let with: Vec<BTreeSet<Self>> =
                found.iter().map(|part| part.iter().chain([item]).cloned().collect()).collect();
            found.extend(with);
        }
        Self::set(found.into_iter().map(|part| Self::Set(Arc::new(part))))
    }

    /// `[S -> T]`
    pub fn functions(from: Self, to: Self) -> EvalResult<Self> {
        from.must_be_set()?;
        to.must_be_set()?;
        let Self::Set(keys) = &from else { return Ok(Self::large(Large::Functions(from, to))) };
        Self::fields(keys.iter().map(|key| (key.clone(), to.clone())).collect())
    }

    /// The set of functions that map each key into its associated set.
    pub fn fields(fields: BTreeMap<Self, Self>) -> EvalResult<Self> {
        let mut found: Vec<BTreeMap<Self, Self>> = vec![BTreeMap::new()];
        for (key, set) in &fields {
            set.must_be_set()?;
            let Self::Set(items) = set else { return Ok(Self::large(Large::Fields(fields))) };
            if found.len() * items.len() > WRITTEN_OUT {
                return Ok(Self::large(Large::Fields(fields)));
            }
            let with = |part: &BTreeMap<Self, Self>, item: &Self| {
                let mut part = part.clone();
                part.insert(key.clone(), item.clone());
                part
            };
            found = found.iter().flat_map(|part| items.iter().map(move |item| with(part, item))).collect();
        }
        Self::set(found.into_iter().map(|part| Self::Function(Arc::new(part))))
    }

    /// `S \cup T`
    pub fn union(a: Self, b: Self) -> EvalResult<Self> {
        a.must_be_set()?;
        b.must_be_set()?;
        match (&a, &b) {
            (Self::Set(left), Self::Set(right)) => Self::set(left.union(right).cloned()),
            _ => Ok(Self::large(Large::Union(a, b))),
        }
    }

    /// `S \cap T`
    pub fn intersection(a: Self, b: Self) -> EvalResult<Self> {
        a.must_be_set()?;
        b.must_be_set()?;
        match (&a, &b) {
            (Self::Set(items), other) | (other, Self::Set(items)) => {
                items_where(items, |item| other.has(item))
            }
            _ => Ok(Self::large(Large::Common(a, b))),
        }
    }

    /// `S \ T`
    pub fn difference(a: Self, b: Self) -> EvalResult<Self> {
        a.must_be_set()?;
        b.must_be_set()?;
        let Self::Set(items) = &a else { return Ok(Self::large(Large::Without(a, b))) };
        items_where(items, |item| b.has(item).map(|has| !has))
    }

    fn is_empty_set(&self) -> bool {
        matches!(self, Self::Set(items) if items.is_empty())
    }

    /// Whether this is an explicit or symbolic set.
    pub fn is_set(&self) -> bool {
        matches!(self, Self::Set(_) | Self::Large(_))
    }

    fn must_be_set(&self) -> EvalResult<()> {
        if self.is_set() { Ok(()) } else { Err(Undecided("members of a non-set")) }
    }

    /// `v \in self`
    #[expect(clippy::wildcard_enum_match_arm, reason = "only infinite sets differ from other members")]
    pub fn has(&self, value: &Self) -> EvalResult<bool> {
        match self {
            Self::Set(items) => match value {
                Self::Large(large) if large.is_infinite() => Ok(false),
                Self::Large(_) => Err(Undecided("whether a large set is a member")),
                _ => Ok(items.contains(value)),
            },
            Self::Large(large) => large.has(value),
            // No representable value is a member of a non-set.
            Self::Truth(_) | Self::Number(_) | Self::Text(_) | Self::Other(_) | Self::Function(_) => {
                Ok(false)
            }
        }
    }

    /// `self \subseteq other`
    pub fn is_subset_of(&self, other: &Self) -> EvalResult<bool> {
        match self {
            Self::Set(items) => all(items.iter(), |item| other.has(item)),
            Self::Large(large) => {
                if self == other {
                    return Ok(true);
                }
                let (nat, int) = (Self::builtin(BuiltinSet::Nat), Self::builtin(BuiltinSet::Int));
                if (self, other) == (&nat, &int) {
                    return Ok(true);
                }
                match all(large.some_members()?.iter(), |item| other.has(item)) {
                    Ok(false) => Ok(false),
                    _ => Err(Undecided("whether a large set is within another one")),
                }
            }
            Self::Truth(_) | Self::Number(_) | Self::Text(_) | Self::Other(_) | Self::Function(_) => {
                Ok(self == other)
            }
        }
    }

    /// `self = other`
    pub fn same(&self, other: &Self) -> EvalResult<bool> {
        match (self, other) {
            (Self::Large(a), Self::Large(b)) => match (&**a, &**b) {
                (a, b) if a == b => Ok(true),
                (Large::Builtin(_), Large::Builtin(_)) => Ok(false),
                _ => Err(Undecided("whether two large sets are equal")),
            },
            (Self::Large(large), Self::Set(_)) | (Self::Set(_), Self::Large(large)) => {
                if large.is_infinite() {
                    Ok(false)
                } else {
                    Err(Undecided("whether a large set is equal to another one"))
                }
            }
            _ => Ok(self == other),
        }
    }

    /// Its members, or some of them.
    pub fn members(&self) -> EvalResult<Members> {
        match self {
            Self::Set(items) => Ok(Members { items: items.iter().cloned().collect(), is_complete: true }),
            Self::Large(large) => Ok(Members { items: large.some_members()?, is_complete: false }),
            Self::Truth(_) | Self::Number(_) | Self::Text(_) | Self::Other(_) | Self::Function(_) => {
                Err(Undecided("members of a non-set"))
            }
        }
    }

    /// How many elements it has, if it is a sequence.
    pub fn length(&self) -> Option<i64> {
        let Self::Function(pairs) = self else { return None };
        let n = i64::try_from(pairs.len()).ok()?;
        pairs.keys().cloned().eq((1..=n).map(Self::Number)).then_some(n)
    }
}

fn items_where(items: &BTreeSet<Value>, is_kept: impl Fn(&Value) -> EvalResult<bool>) -> EvalResult<Value> {
    let mut kept = BTreeSet::new();
    for item in items {
        if is_kept(item)? {
            kept.insert(item.clone());
        }
    }
    Value::set(kept)
}

/// Whether all items satisfy `has`. One false item decides the result, even if others cannot be evaluated.
pub fn all<T>(
    items: impl IntoIterator<Item = T>,
    mut has: impl FnMut(T) -> EvalResult<bool>,
) -> EvalResult<bool> {
    let mut result = Ok(true);
    for item in items {
        match has(item) {
            Ok(true) => {}
            Ok(false) => return Ok(false),
            Err(open) => result = Err(open),
        }
    }
    result
}

impl Large {
    /// Whether it is certainly infinite.
    pub fn is_infinite(&self) -> bool {
        let infinite = |set: &Value| matches!(set, Value::Large(large) if large.is_infinite());
        match self {
            Self::Builtin(_) | Self::Sequences(_) => true,
            Self::Functions(..) | Self::Common(..) => false,
            Self::Fields(fields) => {
                fields.values().any(infinite) && !fields.values().any(Value::is_empty_set)
            }
            Self::Subsets(set) => infinite(set),
            Self::Union(a, b) => infinite(a) || infinite(b),
            Self::Without(a, b) => infinite(a) && matches!(b, Value::Set(_)),
        }
    }

    #[expect(clippy::wildcard_enum_match_arm, reason = "non-functions share one case")]
    fn has(&self, value: &Value) -> EvalResult<bool> {
        let function = |has: &dyn Fn(&BTreeMap<Value, Value>) -> EvalResult<bool>| match value {
            Value::Function(pairs) => has(pairs),
            // A string is a sequence of characters, which are not modeled.
            Value::Text(_) => Err(Undecided("a string as a sequence")),
            _ => Ok(false),
        };
        match self {
            Self::Builtin(BuiltinSet::Nat) => Ok(matches!(value, Value::Number(0..))),
            Self::Builtin(BuiltinSet::Int) => Ok(matches!(value, Value::Number(_))),
            Self::Builtin(BuiltinSet::String) => Ok(matches!(value, Value::Text(_))),
            Self::Builtin(BuiltinSet::Boolean) => Ok(matches!(value, Value::Truth(_))),
            Self::Sequences(set) => function(&|pairs| {
                if value.length().is_none() { Ok(false) } else { all(pairs.values(), |item| set.has(item)) }
            }),
            Self::Functions(from, to) => function(&|pairs| {
                let domain = Value::set(pairs.keys().cloned())?;
                Ok(domain.same(from)? && all(pairs.values(), |item| to.has(item))?)
            }),
            Self::Fields(fields) => function(&|pairs| {
                if !pairs.keys().eq(fields.keys()) {
                    return Ok(false);
                }
                all(pairs.values().zip(fields.values()), |(item, set)| set.has(item))
            }),
            Self::Subsets(set) if value.is_set() => value.is_subset_of(set),
            Self::Subsets(_) => Ok(false),
            Self::Union(a, b) => all([a, b], |part| part.has(value).map(|has| !has)).map(|neither| !neither),
            Self::Common(a, b) => all([a, b], |part| part.has(value)),
            Self::Without(a, b) => {
                all([(a, true), (b, false)], |(part, wanted)| part.has(value).map(|has| has == wanted))
            }
        }
    }

    /// Some members, a few of each kind.
    fn some_members(&self) -> EvalResult<Vec<Value>> {
        let few = |set: &Value| -> EvalResult<Vec<Value>> {
            Ok(set.members()?.items.into_iter().take(4).collect())
        };
        let kept = |items: Vec<Value>| -> Vec<Value> {
            items.into_iter().filter(|item| self.has(item) == Ok(true)).collect()
        };
        Ok(match self {
            Self::Builtin(BuiltinSet::Nat) => (0..5).map(Value::Number).collect(),
            Self::Builtin(BuiltinSet::Int) => [0, 1, 2, 3, 4, -1, -2].map(Value::Number).to_vec(),
            Self::Builtin(BuiltinSet::String) => ["a", "b", "idle", "x"].map(Value::text).to_vec(),
            Self::Builtin(BuiltinSet::Boolean) => [true, false].map(Value::Truth).to_vec(),
            Self::Sequences(set) => {
                let mut found = vec![Value::tuple([])?];
                for item in few(set)? {
                    found.push(Value::tuple([item.clone()])?);
                    found.push(Value::tuple([item.clone(), item])?);
                }
                found
            }
            Self::Functions(..) => Vec::new(),
            Self::Fields(fields) => {
                let mut found = Vec::new();
                for shift in 0..4 {
                    let mut pairs = Vec::new();
                    for (position, (key, set)) in fields.iter().enumerate() {
                        let items = few(set)?;
                        let Some(item) = items.get((shift * (position + 1)) % items.len().max(1)) else {
                            return Ok(Vec::new());
                        };
                        pairs.push((key.clone(), item.clone()));
                    }
                    found.push(Value::function(pairs)?);
                }
                found
            }
            Self::Subsets(set) => {
                let items = few(set)?;
                let mut found = vec![Value::set([])?, Value::set(items.clone())?];
                for item in items {
                    found.push(Value::set([item])?);
                }
                found
            }
            Self::Union(a, b) => [a.members()?.items, b.members()?.items].concat(),
            Self::Common(a, b) => kept([a.members()?.items, b.members()?.items].concat()),
            Self::Without(a, _) => kept(a.members()?.items),
        })
    }
}

impl fmt::Display for Value {
    #[expect(clippy::wildcard_enum_match_arm, reason = "only strings are names of fields")]
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Truth(truth) => write!(f, "{}", if *truth { "TRUE" } else { "FALSE" }),
            Self::Number(number) => write!(f, "{number}"),
            Self::Text(text) => write!(f, "\"{text}\""),
            Self::Other(number) => write!(f, "other{number}"),
            Self::Set(items) => write!(f, "{{{}}}", listed(items.iter())),
            Self::Function(pairs) if self.length().is_some() => write!(f, "<<{}>>", listed(pairs.values())),
            Self::Function(pairs) => {
                let is_record = pairs.keys().all(|key| matches!(key, Self::Text(_)));
                let one = |(key, value): (&Self, &Self)| match key {
                    Self::Text(name) if is_record => format!("{name} |-> {value}"),
                    _ => format!("{key} :> {value}"),
                };
                let pairs: Vec<String> = pairs.iter().map(one).collect();
                if is_record {
                    write!(f, "[{}]", pairs.join(", "))
                } else {
                    write!(f, "({})", pairs.join(" @@ "))
                }
            }
            Self::Large(large) => match &**large {
                Large::Builtin(set) => write!(f, "{set:?}"),
                Large::Sequences(set) => write!(f, "Seq({set})"),
                Large::Functions(from, to) => write!(f, "[{from} -> {to}]"),
                Large::Fields(fields) => {
                    let fields: Vec<String> =
                        fields.iter().map(|(key, set)| format!("{key} : {set}")).collect();
                    write!(f, "[{}]", fields.join(", "))
                }
                Large::Subsets(set) => write!(f, "SUBSET {set}"),
                Large::Union(a, b) => write!(f, "({a} \\cup {b})"),
                Large::Common(a, b) => write!(f, "({a} \\cap {b})"),
                Large::Without(a, b) => write!(f, "({a} \\ {b})"),
            },
        }
    }
}

fn listed<'v>(items: impl Iterator<Item = &'v Value>) -> String {
    items.map(ToString::to_string).collect::<Vec<_>>().join(", ")
}
