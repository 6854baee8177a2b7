//! Decodes values in the Informal Trace Format (ITF).

use checker::{Program, Value};
use serde_json::Value as Json;

use crate::entry::excerpt;

/// The TLA+ value of a JSON value. A string that names a model value of the program is that model value.
pub(crate) fn decode(json: Json, program: &Program) -> Result<Value, String> {
    match json {
        Json::Null => Err("`null` is not a TLA+ value".to_owned()),
        Json::Bool(truth) => Ok(Value::Bool(truth)),
        Json::Number(number) => number.as_i64().map(Value::Int).ok_or_else(|| not_an_integer(&number)),
        Json::String(text) if program.has_model_value(&text) => Ok(Value::Model(text)),
        Json::String(text) => Ok(Value::Str(text)),
        Json::Array(items) => Ok(Value::sequence(decode_all(items, program)?)),
        Json::Object(fields) => {
            let (mut pairs, is_single) = (Vec::with_capacity(fields.len()), fields.len() == 1);
            for (name, value) in fields {
                match (name.starts_with('#'), is_single) {
                    (true, true) => return decode_tagged(&name, value, program),
                    (true, false) => return Err(format!("`{name}` must be the only key of its object")),
                    (false, _) => pairs.push((Value::Str(name), decode(value, program)?)),
                }
            }
            function(pairs)
        }
    }
}

pub(crate) fn decode_all(items: Vec<Json>, program: &Program) -> Result<Vec<Value>, String> {
    items.into_iter().map(|item| decode(item, program)).collect()
}

fn decode_tagged(tag: &str, content: Json, program: &Program) -> Result<Value, String> {
    match (tag, content) {
        ("#bigint", Json::String(digits)) => {
            digits.parse().map(Value::Int).map_err(|_| not_an_integer(&digits))
        }
        ("#string", Json::String(text)) => Ok(Value::Str(text)),
        ("#tup", Json::Array(items)) => Ok(Value::sequence(decode_all(items, program)?)),
        ("#set", Json::Array(items)) => {
            let mut items = decode_all(items, program)?;
            items.sort_unstable();
            items.dedup();
            Ok(Value::Set(items))
        }
        ("#map", Json::Array(pairs)) => {
            let decode_pair = |pair: Json| {
                let items = if let Json::Array(items) = pair { items } else { Vec::new() };
                let [key, value] =
                    <[Json; 2]>::try_from(items).map_err(|_| "each item of `#map` must be `[key, value]`")?;
                Ok((decode(key, program)?, decode(value, program)?))
            };
            function(pairs.into_iter().map(decode_pair).collect::<Result<_, String>>()?)
        }
        ("#bigint" | "#string", _) => Err(format!("`{tag}` takes a string")),
        ("#tup" | "#set" | "#map", _) => Err(format!("`{tag}` takes an array")),
        _ => {
            Err(format!("`{tag}` is not supported; expected `#set`, `#tup`, `#map`, `#bigint` or `#string`"))
        }
    }
}

/// Sets and functions are sorted, so that equal keys are adjacent however they were written.
fn function(mut pairs: Vec<(Value, Value)>) -> Result<Value, String> {
    pairs.sort_unstable_by(|a, b| a.0.cmp(&b.0));
    match pairs.windows(2).find(|pair| pair[0].0 == pair[1].0) {
        Some(pair) => Err(format!("the key {} occurs twice in a `#map`", pair[0].0.abbreviated())),
        None => Ok(Value::Function(pairs)),
    }
}

fn not_an_integer(number: &impl ToString) -> String {
    format!("`{}` is not an integer of 64 bits", excerpt(&number.to_string()))
}
