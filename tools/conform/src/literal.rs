//! Parses a value as TLC prints it. JSON has only strings as keys, so TLC writes the keys of a function in
//! this way.

use checker::{Program, Value, ValueKind};

use crate::decode::{function, set};

/// Values are nested at most this deeply.
const MAX_DEPTH: usize = 64;

/// The value of a text such as `3`, `n1` or `<<n1, "a">>`, with its kind. A string on its own is not one.
pub(crate) fn parse(text: &str, program: &Program) -> Option<(ValueKind, Value)> {
    let mut parser = Parser { rest: text, program };
    let value = parser.value(0).filter(|_| parser.rest.is_empty())?;
    let kind = match value {
        Value::Bool(_) => ValueKind::Bool,
        Value::Int(_) => ValueKind::Int,
        Value::Model(_) => ValueKind::ModelValue,
        Value::Set(_) => ValueKind::Set,
        Value::Function(_) => ValueKind::Function,
        Value::Str(_) | Value::Symbolic(_) => return None,
    };
    Some((kind, value))
}

struct Parser<'a> {
    rest: &'a str,
    program: &'a Program,
}

impl<'a> Parser<'a> {
    fn value(&mut self, depth: usize) -> Option<Value> {
        let inner = |parser: &mut Self| parser.value(depth + 1);
        if depth > MAX_DEPTH {
            None
        } else if self.eat("<<").is_some() {
            self.list(",", ">>", inner).map(Value::sequence)
        } else if self.eat("{").is_some() {
            self.list(",", "}", inner).map(set)
        } else if self.eat("[").is_some() {
            let field = |it: &mut Self| {
                Some((Value::Str(it.word().to_owned()), it.eat("|->").and_then(|()| inner(it))?))
            };
            function(self.list(",", "]", field)?).ok()
        } else if self.eat("(").is_some() {
            let pair = |it: &mut Self| Some((inner(it)?, it.eat(":>").and_then(|()| inner(it))?));
            function(self.list("@@", ")", pair)?).ok()
        } else {
            self.atom()
        }
    }

    fn atom(&mut self) -> Option<Value> {
        if self.rest.trim_start().starts_with('"') {
            // The escapes of TLA+ are among those of JSON.
            let mut strings = serde_json::Deserializer::from_str(self.rest).into_iter();
            let text = strings.next()?.ok()?;
            self.rest = &self.rest[strings.byte_offset()..];
            return Some(Value::Str(text));
        }

        match self.word() {
            name if self.program.has_model_value(name) => Some(Value::Model(name.to_owned())),
            "TRUE" | "true" => Some(Value::Bool(true)),
            "FALSE" | "false" => Some(Value::Bool(false)),
            digits => digits.parse().ok().map(Value::Int),
        }
    }

    /// The items up to a closing token.
    fn list<T>(
        &mut self,
        separator: &str,
        end: &str,
        item: impl Fn(&mut Self) -> Option<T>,
    ) -> Option<Vec<T>> {
        let mut items = Vec::new();
        while self.eat(end).is_none() {
            if !items.is_empty() {
                self.eat(separator)?;
            }
            items.push(item(self)?);
        }
        Some(items)
    }

    fn word(&mut self) -> &'a str {
        let text = self.rest.trim_start();
        let length = text.find(|c: char| !c.is_alphanumeric() && c != '_' && c != '-').unwrap_or(text.len());
        self.rest = &text[length..];
        &text[..length]
    }

    fn eat(&mut self, token: &str) -> Option<()> {
        self.rest = self.rest.trim_start().strip_prefix(token)?;
        Some(())
    }
}
