//! Values as trees: the form in which they leave the checker, printed as TLA+ or encoded for ITF.

use std::fmt;

use serde_json::Value as Json;

use crate::output::OutputValue;
use crate::stack::with_stack;

/// A TLA+ value. The checker returns sets and functions sorted in TLC's order, without duplicates.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, serde::Serialize, serde::Deserialize)]
pub enum Value {
    /// `TRUE` or `FALSE`.
    Bool(bool),
    /// An integer.
    Int(i64),
    /// A string.
    Str(String),
    /// A model value.
    Model(String),
    /// A finite set.
    Set(Vec<Value>),
    /// A function with a finite domain; records and tuples are functions.
    Function(Vec<(Value, Value)>),
    /// An infinite value, as TLA+ text. Only a [`crate::Fallback`] can compute with it.
    Symbolic(String),
}

impl Value {
    /// The sequence of these values.
    pub fn sequence(items: impl IntoIterator<Item = Self>) -> Self {
        Self::Function((1..).map(Self::Int).zip(items).collect())
    }

    /// The record with these fields.
    pub fn record<'a>(fields: impl IntoIterator<Item = (&'a str, Self)>) -> Self {
        Self::Function(fields.into_iter().map(|(name, value)| (Self::Str(name.to_owned()), value)).collect())
    }

    /// The items of a function on `1..n`.
    pub fn as_sequence(&self) -> Option<Vec<&Self>> {
        let Self::Function(pairs) = self else { return None };
        (1..).zip(pairs).map(|(index, (key, value))| (*key == Self::Int(index)).then_some(value)).collect()
    }

    /// The fields of a nonempty function whose keys are identifiers.
    pub fn as_record(&self) -> Option<Vec<(&str, &Self)>> {
        let Self::Function(pairs) = self else { return None };
        let is_identifier = |name: &str| {
            name.chars().all(|c| c.is_alphanumeric() || c == '_') && name.contains(char::is_alphabetic)
        };
        let fields = pairs.iter().map(|(key, value)| {
            let Self::Str(name) = key else { return None };
            is_identifier(name).then_some((name.as_str(), value))
        });
        fields.collect::<Option<Vec<_>>>().filter(|fields| !fields.is_empty())
    }

    /// The value in the Informal Trace Format of Apalache. A model value is a string there.
    pub fn to_itf(&self) -> Json {
        self.output().to_itf()
    }

    /// The value for output. The domain of a function decides its notation.
    pub fn output(&self) -> OutputValue {
        use OutputValue as O;
        with_stack(|| match self {
            Self::Bool(truth) => O::Bool(*truth),
            Self::Int(number) => O::Int(*number),
            Self::Str(text) => O::Str(text.clone()),
            Self::Model(name) => O::Model(name.clone(), None),
            Self::Symbolic(text) => O::Symbolic(text.clone()),
            Self::Set(items) => O::Set(items.iter().map(Self::output).collect()),
            Self::Function(pairs) => match (self.as_sequence(), self.as_record()) {
                (Some(items), _) => O::Sequence(items.into_iter().map(Self::output).collect()),
                (_, Some(fields)) => {
                    O::Record(fields.iter().map(|it| (it.0.into(), it.1.output())).collect())
                }
                _ => O::Function(pairs.iter().map(|(key, value)| (key.output(), value.output())).collect()),
            },
        })
    }

    /// The value without the records, at any depth, that have one of these fields.
    pub(crate) fn without_fields(self, hidden: &[(String, String)]) -> Self {
        let is_hidden = |pair: &(Self, Self)| matches!(pair, (Self::Str(name), Self::Str(text)) if hidden.iter().any(|it| it.0 == *name && it.1 == *text));
        with_stack(|| match self {
            Self::Set(items) => Self::Set(items.into_iter().map(|it| it.without_fields(hidden)).collect()),
            Self::Function(pairs) if pairs.iter().any(is_hidden) => {
                Self::Symbolic("(a record with fields of `IOEnv`)".to_owned())
            }
            Self::Function(pairs) => Self::Function(
                pairs
                    .into_iter()
                    .map(|(key, it)| (key.without_fields(hidden), it.without_fields(hidden)))
                    .collect(),
            ),
            Self::Bool(_) | Self::Int(_) | Self::Str(_) | Self::Model(_) | Self::Symbolic(_) => self,
        })
    }

    /// The value as text of at most about 200 characters, for messages.
    pub fn abbreviated(&self) -> String {
        let text = self.to_string();
        text.char_indices().nth(200).map_or_else(|| text.clone(), |(end, _)| format!("{}...", &text[..end]))
    }
}

impl fmt::Display for Value {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.output().fmt(out)
    }
}
