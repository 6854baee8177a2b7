//! Values as JSON and back, as TLC's module `Json` converts them.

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
    from_json(serde_json::from_str(text).map_err(|error| error.to_string())?)
}

fn from_json(json: Json) -> Result<Value, String> {
    Ok(match json {
        Json::Bool(truth) => Value::Bool(truth),
        Json::String(text) => Value::Str(text),
        Json::Number(number) => {
            Value::Int(number.as_i64().ok_or_else(|| format!("{number} is no 64-bit integer"))?)
        }
        Json::Array(items) => {
            Value::sequence(items.into_iter().map(from_json).collect::<Result<Vec<_>, _>>()?)
        }
        Json::Object(members) => {
            let field = |(name, json)| Ok((Value::Str(name), from_json(json)?));
            Value::Function(members.into_iter().map(field).collect::<Result<_, String>>()?)
        }
        Json::Null => return Err("`null` has no value in TLA+".to_owned()),
    })
}
