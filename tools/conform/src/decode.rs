//! Decodes JSON values: those of the Informal Trace Format (ITF), and plain ones by the [`Shape`] of their
//! position.

use checker::{Program, Shape, Value, ValueKind};
use serde_json::{Map, Value as Json};

use crate::entry::{Problem, excerpt};
use crate::literal;

/// Decodes the values of one line.
pub(crate) struct Decoder<'p> {
    program: &'p Program,
    /// The JSON value that is read in place of `null`.
    null: Option<&'p Json>,
    /// The first value that has another reading too, as text.
    pub(crate) ambiguous: Option<String>,
}

impl<'p> Decoder<'p> {
    pub(crate) fn new(program: &'p Program, null: Option<&'p Json>) -> Self {
        Self { program, null, ambiguous: None }
    }

    /// The TLA+ value of a JSON value, at a position where the specification has values of this shape.
    pub(crate) fn value(&mut self, json: Json, shape: &Shape<'_>) -> Result<Value, Problem> {
        match json {
            Json::Null => match self.null {
                Some(null) => Self::new(self.program, None).value(null.clone(), shape),
                None => Err(Problem::from("`null` is not a TLA+ value")
                    .help("name the value that the specification has for it, as in `--null NULL`")),
            },
            Json::Bool(truth) => Ok(Value::Bool(truth)),
            Json::Number(number) => number.as_i64().map(Value::Int).ok_or_else(|| not_an_integer(&number)),
            Json::String(text) => {
                let is_string = || shape.may_be(ValueKind::String) && !shape.may_be(ValueKind::ModelValue);
                let is_model_value = self.program.has_model_value(&text) && !is_string();
                Ok(if is_model_value { Value::Model(text) } else { Value::Str(text) })
            }
            Json::Array(items) => self.array(items, shape),
            Json::Object(fields) => self.object(fields, shape),
        }
    }

    /// A sequence, or a set where the specification has no sequence.
    fn array(&mut self, items: Vec<Json>, shape: &Shape<'_>) -> Result<Value, Problem> {
        if !shape.may_be(ValueKind::Set) {
            return self.sequence(items, shape);
        }
        let may_be_sequence = if items.is_empty() {
            shape.may_be(ValueKind::Function)
        } else {
            shape.keys(None).may_be(ValueKind::Int)
        };
        if !may_be_sequence {
            return self.set(items, shape);
        }

        let sequence = self.sequence(items, shape)?;
        self.ambiguous.get_or_insert_with(|| format!("{} may be a set too", sequence.abbreviated()));
        Ok(sequence)
    }

    fn sequence(&mut self, items: Vec<Json>, shape: &Shape<'_>) -> Result<Value, Problem> {
        let mut pairs = Vec::with_capacity(items.len());
        for (key, item) in (1..).map(Value::Int).zip(items) {
            let value = self.value(item, &shape.values(Some(&key)))?;
            pairs.push((key, value));
        }
        Ok(Value::Function(pairs))
    }

    fn set(&mut self, items: Vec<Json>, shape: &Shape<'_>) -> Result<Value, Problem> {
        let (of_elements, mut elements) = (shape.elements(), Vec::with_capacity(items.len()));
        for item in items {
            elements.push(self.value(item, &of_elements)?);
        }
        Ok(set(elements))
    }

    fn object(&mut self, mut fields: Map<String, Json>, shape: &Shape<'_>) -> Result<Value, Problem> {
        // ITF writes a variant as a record with two fields. In TLA+, its tag is the one key of a function.
        if self.program.has_variants
            && !shape.has_field("tag")
            && fields.len() == 2
            && let Some(Json::String(tag)) = fields.get("tag").cloned()
            && let Some(content) = fields.remove("value")
        {
            let tag = Value::Str(tag);
            let content = self.value(content, &shape.values(Some(&tag)))?;
            return Ok(Value::Function(vec![(tag, content)]));
        }

        let (mut pairs, is_single) = (Vec::with_capacity(fields.len()), fields.len() == 1);
        for (name, value) in fields {
            match (name.starts_with('#'), is_single) {
                (true, true) => return self.tagged(&name, value, shape),
                (true, false) => return Err(format!("`{name}` must be the only key of its object").into()),
                (false, _) => {
                    let key = self.key(name, shape)?;
                    let value = self.value(value, &shape.values(Some(&key)))?;
                    pairs.push((key, value));
                }
            }
        }
        function(pairs)
    }

    /// The key of an object: a string, or else the text of a value that the specification has as a key.
    fn key(&mut self, text: String, function: &Shape<'_>) -> Result<Value, Problem> {
        let keys = function.keys(Some(&text));
        let other = literal::parse(&text, self.program).filter(|(kind, _)| keys.may_be(*kind));

        match (other, keys.may_be(ValueKind::String)) {
            (Some((_, value)), false) => return Ok(value),
            (Some((_, value)), true) => {
                self.ambiguous.get_or_insert_with(|| format!("the key `{text}` may be {value} too"));
            }
            (None, false) if keys.may_be(ValueKind::Set) || keys.may_be(ValueKind::Function) => {
                let problem = Problem::from(format!("the key `{}` is not a TLA+ value", excerpt(&text)));
                return Err(problem.help("write the function as `{\"#map\": [[key, value], ...]}`"));
            }
            (None, _) => {}
        }
        Ok(Value::Str(text))
    }

    fn tagged(&mut self, tag: &str, content: Json, shape: &Shape<'_>) -> Result<Value, Problem> {
        let message = match (tag, content) {
            ("#bigint", Json::String(digits)) => {
                return digits.parse().map(Value::Int).map_err(|_| not_an_integer(&digits));
            }
            ("#string", Json::String(text)) => return Ok(Value::Str(text)),
            ("#tup", Json::Array(items)) => return self.sequence(items, shape),
            ("#set", Json::Array(items)) => return self.set(items, shape),
            ("#map", Json::Array(pairs)) => return self.map(pairs, shape),
            ("#bigint" | "#string", _) => format!("`{tag}` takes a string"),
            ("#tup" | "#set" | "#map", _) => format!("`{tag}` takes an array"),
            _ => format!("`{tag}` is not supported; expected `#set`, `#tup`, `#map`, `#bigint` or `#string`"),
        };
        Err(message.into())
    }

    fn map(&mut self, items: Vec<Json>, shape: &Shape<'_>) -> Result<Value, Problem> {
        let mut pairs = Vec::with_capacity(items.len());
        for item in items {
            let pair = if let Json::Array(pair) = item { pair } else { Vec::new() };
            let [key, value] =
                <[Json; 2]>::try_from(pair).map_err(|_| "each item of `#map` must be `[key, value]`")?;

            let key = self.argument(key, shape)?;
            let value = self.value(value, &shape.values(Some(&key)))?;
            pairs.push((key, value));
        }
        function(pairs)
    }

    /// A value to which a function of this shape is applied.
    pub(crate) fn argument(&mut self, json: Json, function: &Shape<'_>) -> Result<Value, Problem> {
        let keys = function.keys(json.as_str());
        self.value(json, &keys)
    }
}

/// Sets and functions are sorted, so that equal keys are adjacent however they were written.
pub(crate) fn set(mut elements: Vec<Value>) -> Value {
    elements.sort_unstable();
    elements.dedup();
    Value::Set(elements)
}

pub(crate) fn function(mut pairs: Vec<(Value, Value)>) -> Result<Value, Problem> {
    pairs.sort_unstable_by(|a, b| a.0.cmp(&b.0));
    match pairs.windows(2).find(|pair| pair[0].0 == pair[1].0) {
        Some(pair) => Err(format!("the key {} occurs twice in a function", pair[0].0.abbreviated()).into()),
        None => Ok(Value::Function(pairs)),
    }
}

fn not_an_integer(number: &impl ToString) -> Problem {
    format!("`{}` is not an integer of 64 bits", excerpt(&number.to_string())).into()
}
