//! Validates reports against JSON schemas.

use boon::{Compiler, SchemaIndex, Schemas};
use serde_json::Value;

use crate::program::run;

/// A compiled schema.
pub(crate) struct Schema {
    schemas: Schemas,
    root: SchemaIndex,
}

impl Schema {
    /// Compiles a schema of the draft that it names. Formats such as `uri` are checked too.
    pub(crate) fn new(schema: Value) -> Self {
        let (mut compiler, mut schemas) = (Compiler::new(), Schemas::new());
        compiler.enable_format_assertions();
        compiler.add_resource("urn:schema", schema).expect("a schema");
        let root = compiler.compile("urn:schema", &mut schemas).unwrap_or_else(|error| panic!("{error:#}"));
        Self { schemas, root }
    }

    /// The schema that `paxprove schema NAME` prints, which then also rejects unknown properties.
    pub(crate) fn strict(name: &str) -> Self {
        let (code, text) = run(&["schema", name]);
        assert_eq!(code, 0);
        let mut schema: Value = serde_json::from_str(&text).expect("JSON");
        assert_eq!(schema["$schema"], "https://json-schema.org/draft/2020-12/schema");
        forbid_unknown_properties(&mut schema);
        Self::new(schema)
    }

    pub(crate) fn is_valid(&self, value: &Value) -> bool {
        self.schemas.validate(value, self.root).is_ok()
    }

    pub(crate) fn assert_valid(&self, label: &str, value: &Value) {
        if let Err(error) = self.schemas.validate(value, self.root) {
            panic!("{label}: {error:#}\n{value:#}");
        }
    }
}

/// Forbids additional properties in every object of a schema.
fn forbid_unknown_properties(schema: &mut Value) {
    match schema {
        Value::Object(object) => {
            object.values_mut().for_each(forbid_unknown_properties);
            if object.get("properties").is_some_and(Value::is_object) {
                object.entry("additionalProperties").or_insert(Value::Bool(false));
            }
        }
        Value::Array(items) => items.iter_mut().for_each(forbid_unknown_properties),
        Value::Null | Value::Bool(_) | Value::Number(_) | Value::String(_) => {}
    }
}
