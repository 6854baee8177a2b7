//! Values as JSON and back, as TLC's module `Json` converts them.

use std::collections::BTreeMap;
use std::fmt;

use serde::de::{DeserializeSeed, Deserializer, Error, MapAccess, SeqAccess, Visitor};
use serde_json::Value as Json;

use crate::stack::with_stack;
use crate::value::Value;

/// The JSON text of a value. Sets and sequences are arrays, other functions are objects, and model values are strings.
pub fn to_json(value: &Value) -> String {
    with_stack(|| match value {
        Value::Bool(truth) => truth.to_string(),
        Value::Int(number) => number.to_string(),
        Value::Str(text) | Value::Model(text) | Value::Symbolic(text) => {
            Json::from(text.as_str()).to_string()
        }
        Value::Set(items) => array(items),
        Value::Function(pairs) => value.as_sequence().map_or_else(|| object(pairs), array),
    })
}

pub(super) fn array<'v>(items: impl IntoIterator<Item = &'v Value>) -> String {
    format!("[{}]", items.into_iter().map(to_json).collect::<Vec<_>>().join(","))
}

pub(super) fn object(pairs: &[(Value, Value)]) -> String {
    let member = |(key, value): &(Value, Value)| {
        let name = if let Value::Str(name) = key { name.clone() } else { key.to_string() };
        format!("{}:{}", Json::from(name), to_json(value))
    };
    format!("{{{}}}", pairs.iter().map(member).collect::<Vec<_>>().join(","))
}

/// The value of a JSON text. Arrays are sequences, and objects are records.
pub(super) fn parse(text: &str) -> Result<Value, String> {
    ValueReader::read(text).map_err(|error| error.to_string())
}

/// Builds a value while it is parsed. A JSON tree in between would take several times its memory.
#[derive(Clone, Copy)]
struct ValueReader;

impl ValueReader {
    fn read(text: &str) -> serde_json::Result<Value> {
        let mut parser = serde_json::Deserializer::from_str(text);
        let value = Self.deserialize(&mut parser)?;
        parser.end().map(|()| value)
    }
}

impl<'de> DeserializeSeed<'de> for ValueReader {
    type Value = Value;

    fn deserialize<D: Deserializer<'de>>(self, parser: D) -> Result<Value, D::Error> {
        parser.deserialize_any(self)
    }
}

impl<'de> Visitor<'de> for ValueReader {
    type Value = Value;

    fn expecting(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str("a JSON value")
    }

    fn visit_unit<E: Error>(self) -> Result<Value, E> {
        Err(E::custom("`null` has no value in TLA+"))
    }

    fn visit_bool<E>(self, truth: bool) -> Result<Value, E> {
        Ok(Value::Bool(truth))
    }

    fn visit_i64<E>(self, number: i64) -> Result<Value, E> {
        Ok(Value::Int(number))
    }

    fn visit_u64<E: Error>(self, number: u64) -> Result<Value, E> {
        i64::try_from(number).map(Value::Int).map_err(|_| E::custom(format!("{number} is no 64-bit integer")))
    }

    fn visit_f64<E: Error>(self, number: f64) -> Result<Value, E> {
        Err(E::custom(format!("{number:?} is no 64-bit integer")))
    }

    fn visit_str<E>(self, text: &str) -> Result<Value, E> {
        Ok(Value::Str(text.to_owned()))
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut array: A) -> Result<Value, A::Error> {
        let mut items = Vec::new();
        while let Some(item) = array.next_element_seed(self)? {
            items.push(item);
        }
        Ok(Value::sequence(items))
    }

    fn visit_map<A: MapAccess<'de>>(self, mut object: A) -> Result<Value, A::Error> {
        // Of two members with the same name, the last counts.
        let mut members = BTreeMap::new();
        while let Some((name, value)) = object.next_entry_seed(self, self)? {
            members.insert(name, value);
        }

        let mut fields: Vec<_> = members.into_iter().collect();
        fields.shrink_to_fit();
        Ok(Value::Function(fields))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn json_is_read_as_sequences_and_records() {
        let value = parse(r#"{"b": 0, "a": [-1, true, "x\n"], "b": 2}"#).unwrap();
        assert_eq!(to_json(&value), r#"{"a":[-1,true,"x\n"],"b":2}"#);

        for (text, problem) in [
            ("[null]", "`null`"),
            ("1.0", "1.0 is no"),
            ("9223372036854775808", "64-bit"),
            ("1 2", "trailing"),
        ] {
            assert!(parse(text).unwrap_err().contains(problem), "{text}");
        }
    }
}
