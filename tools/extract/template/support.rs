//! The values and helper functions that every crate from `paxprove extract` shares.

use std::collections::BTreeMap;
pub use std::collections::BTreeSet;
use std::fmt;
pub use std::sync::Arc;

pub use serde::{Deserialize, Serialize};
pub use serde_json::{Value as Json, json};

/// The reason why a node must stop.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Error {
    /// An integer does not fit in 64 bits.
    Overflow,
    /// An expression has no value in TLA+.
    Undefined(&'static str),
}

impl fmt::Display for Error {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Overflow => write!(out, "an integer does not fit in 64 bits"),
            Self::Undefined(reason) => write!(out, "an expression is undefined: {reason}"),
        }
    }
}

impl std::error::Error for Error {}

/// A value, or the reason why the node must stop.
pub type Result<T> = std::result::Result<T, Error>;

/// A step that a node may take.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Step<A, U, M> {
    /// The action, with its arguments.
    pub action: A,
    /// Its changes.
    pub effect: Effect<U, M>,
}

/// The changes of a step. They must be durable before a message is sent.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Effect<U, M> {
    /// The changes to the node's state.
    pub updates: Vec<U>,
    /// The messages to send.
    pub sent: Vec<M>,
}

/// A TLA+ function. A sequence is a function from `1..n`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(bound(deserialize = "K: Ord + Deserialize<'de>, V: Deserialize<'de>"))]
pub struct Function<K, V> {
    entries: BTreeMap<K, V>,
    /// For an infinite domain: its least member if any, and the value wherever there is no entry.
    #[serde(skip)]
    rest: Option<(Option<K>, V)>,
}

impl<K: Ord, V> FromIterator<(K, V)> for Function<K, V> {
    fn from_iter<I: IntoIterator<Item = (K, V)>>(entries: I) -> Self {
        Self { entries: entries.into_iter().collect(), rest: None }
    }
}

impl<K: Ord + Clone, V: PartialEq> Function<K, V> {
    /// The constant function on all keys from `least` on.
    pub fn constant(least: Option<K>, value: V) -> Self {
        Self { entries: BTreeMap::new(), rest: Some((least, value)) }
    }

    fn default_at(&self, key: &K) -> Option<&V> {
        let (least, value) = self.rest.as_ref()?;
        least.as_ref().is_none_or(|least| least <= key).then_some(value)
    }

    /// `f[key]`
    pub fn at(&self, key: &K) -> Result<&V> {
        let value = self.entries.get(key).or_else(|| self.default_at(key));
        value.ok_or(Error::Undefined("a function is applied outside its domain"))
    }

    /// Replaces `f` by `[f EXCEPT ![key] = value]`.
    pub fn put(&mut self, key: K, value: V) {
        if self.default_at(&key) == Some(&value) {
            self.entries.remove(&key);
        } else if self.at(&key).is_ok() {
            self.entries.insert(key, value);
        }
    }

    /// `[f EXCEPT ![key] = value]`
    #[must_use]
    pub fn except(mut self, key: K, value: V) -> Self {
        self.put(key, value);
        self
    }

    /// `DOMAIN f`
    pub fn domain(&self) -> Result<BTreeSet<K>> {
        match self.rest {
            None => Ok(self.entries.keys().cloned().collect()),
            Some(_) => Err(Error::Undefined("an infinite domain is listed")),
        }
    }

    /// The values of the entries, in the order of their keys.
    pub fn values(&self) -> impl DoubleEndedIterator<Item = &V> {
        self.entries.values()
    }
}

impl<V: Clone + PartialEq> Function<i64, V> {
    /// `<<a, b, ...>>`
    pub fn sequence(items: impl IntoIterator<Item = V>) -> Self {
        (1..).zip(items).collect()
    }

    /// Whether the domain is `1..n`.
    pub fn is_sequence(&self) -> bool {
        self.length().is_ok()
    }

    /// `Len(s)`
    pub fn length(&self) -> Result<i64> {
        let length = count(self.entries.len())?;
        let ends = self.entries.keys().next().zip(self.entries.keys().next_back());
        if self.rest.is_none() && ends.is_none_or(|ends| ends == (&1, &length)) {
            Ok(length)
        } else {
            Err(Error::Undefined("a function is not a sequence"))
        }
    }

    /// Replaces `s` by `Append(s, item)`.
    pub fn push(&mut self, item: V) -> Result<()> {
        self.entries.insert(add(self.length()?, 1)?, item);
        Ok(())
    }

    /// Replaces `s` by `SubSeq(s, 1, kept) \o suffix`.
    pub fn splice(&mut self, kept: i64, suffix: &Self) -> Result<()> {
        if kept > self.length()? || !suffix.is_sequence() {
            return Err(Error::Undefined("a sequence is cut beyond its end"));
        }
        self.entries.split_off(&add(kept, 1)?);
        suffix.values().try_for_each(|item| self.push(item.clone()))
    }

    /// `Append(s, item)`
    pub fn append(mut self, item: V) -> Result<Self> {
        self.push(item)?;
        Ok(self)
    }

    /// `s \o suffix`
    pub fn concat(mut self, suffix: &Self) -> Result<Self> {
        self.splice(self.length()?, suffix)?;
        Ok(self)
    }

    /// `SubSeq(s, first, last)`
    pub fn slice(&self, first: i64, last: i64) -> Result<Self> {
        (1..).zip(first..=last).map(|(new, old)| Ok((new, self.at(&old)?.clone()))).collect()
    }

    /// `Tail(s)`
    pub fn tail(&self) -> Result<Self> {
        self.at(&1)?;
        self.slice(2, self.length()?)
    }
}

/// The received messages of one kind, by the values of some of their fields.
#[derive(Clone, Debug)]
pub struct Index<K, M>(BTreeMap<K, BTreeSet<M>>);

impl<K, M> Default for Index<K, M> {
    fn default() -> Self {
        Self(BTreeMap::new())
    }
}

impl<K: Ord, M: Ord + Clone> Index<K, M> {
    /// Adds a message.
    pub fn insert(&mut self, key: K, message: &M) {
        self.0.entry(key).or_default().insert(message.clone());
    }

    /// The messages with this key.
    pub fn get(&self, key: K) -> impl Iterator<Item = &M> {
        self.0.get(&key).into_iter().flatten()
    }

    /// Whether this message has been added with this key.
    pub fn contains(&self, key: K, message: &M) -> bool {
        self.0.get(&key).is_some_and(|messages| messages.contains(message))
    }

    /// Keeps only the messages that pass a test.
    pub fn retain(&mut self, keep: &dyn Fn(&M) -> bool) {
        self.0.retain(|_, messages| {
            messages.retain(keep);
            !messages.is_empty()
        });
    }
}

/// `a + b`
pub fn add(a: i64, b: i64) -> Result<i64> {
    a.checked_add(b).ok_or(Error::Overflow)
}

/// `a - b`
pub fn subtract(a: i64, b: i64) -> Result<i64> {
    a.checked_sub(b).ok_or(Error::Overflow)
}

/// `a * b`
pub fn multiply(a: i64, b: i64) -> Result<i64> {
    a.checked_mul(b).ok_or(Error::Overflow)
}

/// `a \div b`
pub fn divide(a: i64, b: i64) -> Result<i64> {
    if b > 0 { Ok(a.div_euclid(b)) } else { Err(Error::Undefined("a divisor is not positive")) }
}

/// `a % b`
pub fn modulo(a: i64, b: i64) -> Result<i64> {
    if b > 0 { Ok(a.rem_euclid(b)) } else { Err(Error::Undefined("a divisor is not positive")) }
}

/// `a ^ b`
pub fn power(a: i64, b: i64) -> Result<i64> {
    if b < 0 || (a, b) == (0, 0) {
        return Err(Error::Undefined("an exponent is out of range"));
    }
    u32::try_from(b).ok().and_then(|b| a.checked_pow(b)).ok_or(Error::Overflow)
}

/// A number of members as an integer.
pub fn count(n: usize) -> Result<i64> {
    i64::try_from(n).map_err(|_| Error::Overflow)
}

/// `\E x \in items : test`
pub fn exists<T>(items: impl Iterator<Item = T>, test: impl Fn(T) -> Result<bool>) -> Result<bool> {
    for item in items {
        if test(item)? {
            return Ok(true);
        }
    }
    Ok(false)
}

/// `\A x \in items : test`
pub fn forall<T>(items: impl Iterator<Item = T>, test: impl Fn(T) -> Result<bool>) -> Result<bool> {
    Ok(!exists(items, |item| Ok(!test(item)?))?)
}

/// The union of the values of `part`, each of which is an option or a set.
pub fn gather<T, U: Ord, P: IntoIterator<Item = U>>(
    items: impl Iterator<Item = T>,
    part: impl Fn(T) -> Result<P>,
) -> Result<BTreeSet<U>> {
    let mut all = BTreeSet::new();
    for item in items {
        all.extend(part(item)?);
    }
    Ok(all)
}

/// The function with these entries.
pub fn tabulate<T, K: Ord, V>(
    items: impl Iterator<Item = T>,
    entry: impl Fn(T) -> Result<(K, V)>,
) -> Result<Function<K, V>> {
    items.map(entry).collect()
}

/// `CHOOSE x \in set : TRUE`, which is the least member.
pub fn choose<T: Ord>(mut set: BTreeSet<T>) -> Result<T> {
    set.pop_first().ok_or(Error::Undefined("`CHOOSE` has no witness"))
}

/// A value that can be written to a trace, in the Informal Trace Format.
pub trait Itf {
    /// The value as JSON.
    fn itf(&self) -> Json;
}

impl Itf for bool {
    fn itf(&self) -> Json {
        json!(self)
    }
}

impl Itf for i64 {
    fn itf(&self) -> Json {
        json!(self)
    }
}

impl<T: Itf> Itf for BTreeSet<T> {
    fn itf(&self) -> Json {
        json!({"#set": self.iter().map(Itf::itf).collect::<Vec<_>>()})
    }
}

impl<K: Itf, V: Itf> Itf for Function<K, V> {
    fn itf(&self) -> Json {
        json!({"#map": self.entries.iter().map(|(key, value)| [key.itf(), value.itf()]).collect::<Vec<_>>()})
    }
}

macro_rules! itf_for_tuples {
    ($(($($part:ident $position:tt),*))*) => {$(
        impl<$($part: Itf),*> Itf for ($($part,)*) {
            fn itf(&self) -> Json {
                json!({"#tup": [$(self.$position.itf()),*]})
            }
        }
    )*};
}

itf_for_tuples!((A 0) (A 0, B 1) (A 0, B 1, C 2) (A 0, B 1, C 2, D 3) (A 0, B 1, C 2, D 3, E 4) (A 0, B 1, C 2, D 3, E 4, F 5));

/// One member of the `updates` of a trace line.
pub fn change(variable: &str, path: &[Json], operation: &str, value: &dyn Itf) -> Json {
    json!({"var": variable, "path": path, "op": operation, "value": value.itf()})
}
