//! Writes values in ITF as Apalache does for their types.
//!
//! A value of TLA+ does not say whether it is a map, a sequence, a tuple, a record or a variant, but the readers of
//! ITF tell these apart. The `@type` annotation of a variable decides. Without one, the value does, and a function
//! whose only key is a tag of the module is a variant.

mod annotations;

use std::collections::{BTreeMap, BTreeSet};

use lang::resolved::{Def, Expr, ExprKind, Module};
use lang::source::SourceMap;
use serde_json::{Value as Json, json};

use crate::stack::with_stack;
use crate::value::Value;

/// As much of one of Apalache's types as matters for ITF.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Type {
    /// A type without parts, or one that is not known.
    Other,
    Set(Box<Self>),
    Sequence(Box<Self>),
    Map(Box<Self>, Box<Self>),
    Tuple(Vec<Self>),
    Record(BTreeMap<String, Self>),
    Variant(BTreeMap<String, Self>),
}

/// What a module says of the types of its variables.
#[derive(Clone, Debug, Default)]
pub struct ItfTypes {
    variables: BTreeMap<String, Type>,
    tags: BTreeSet<String>,
}

impl ItfTypes {
    /// Reads the annotations of a module, and finds the tags of its variants.
    pub fn of(module: &Module, sources: &SourceMap) -> Self {
        Self { variables: annotations::variable_types(module, sources), tags: variant_tags(module) }
    }

    /// Whether they can change the notation of any value.
    pub fn is_empty(&self) -> bool {
        self.variables.is_empty() && self.tags.is_empty()
    }

    /// The value of a variable in ITF.
    pub fn write(&self, variable: &str, value: &Value) -> Json {
        self.write_as(value, self.variables.get(variable).unwrap_or(&Type::Other))
    }

    /// A value that does not have its type is written as if it had none.
    fn write_as(&self, value: &Value, expected: &Type) -> Json {
        let pairs = match (value, expected) {
            (Value::Set(items), Type::Set(of_items)) => {
                return json!({ "#set": self.write_all(items, of_items) });
            }
            (Value::Set(items), _) => return json!({ "#set": self.write_all(items, &Type::Other) }),
            (Value::Function(pairs), _) => pairs,
            (Value::Bool(_) | Value::Int(_) | Value::Str(_) | Value::Model(_) | Value::Symbolic(_), _) => {
                return value.to_itf();
            }
        };
        let map = |keys: &Type, values: &Type| {
            let pair = |(key, value): &(Value, Value)| {
                json!([self.write_as(key, keys), self.write_as(value, values)])
            };
            json!({ "#map": pairs.iter().map(pair).collect::<Json>() })
        };
        let field = |name: &str, value: &Value| {
            let (Type::Record(fields) | Type::Variant(fields)) = expected else {
                return self.write_as(value, &Type::Other);
            };
            self.write_as(value, fields.get(name).unwrap_or(&Type::Other))
        };
        let is_variant = |tag: &str| {
            matches!(expected, Type::Variant(_)) || (*expected == Type::Other && self.tags.contains(tag))
        };

        with_stack(|| match (expected, value.as_sequence(), value.as_record().as_deref()) {
            (Type::Map(keys, values), ..) => map(keys, values),
            (Type::Tuple(types), Some(items), _) if types.len() == items.len() => {
                json!({ "#tup": items.iter().zip(types).map(|(item, of_item)| self.write_as(item, of_item)).collect::<Json>() })
            }
            (Type::Sequence(of_items), Some(items), _) => self.write_all(items, of_items),
            (_, Some(items), _) => self.write_all(items, &Type::Other),
            (_, _, Some([(tag, content)])) if is_variant(tag) => {
                json!({ "tag": tag, "value": field(tag, content) })
            }
            (_, _, Some(fields)) => fields.iter().map(|(name, value)| (*name, field(name, value))).collect(),
            (_, None, None) => map(&Type::Other, &Type::Other),
        })
    }

    fn write_all<'v>(&self, items: impl IntoIterator<Item = &'v Value>, expected: &Type) -> Json {
        with_stack(|| items.into_iter().map(|item| self.write_as(item, expected)).collect())
    }
}

fn is_variant_constructor(definition: &Def) -> bool {
    definition.builtin.as_deref() == Some("Variants!Variant")
}

/// Whether a module has the operator that builds variants.
pub(crate) fn has_variants(module: &Module) -> bool {
    module.defs.iter().any(is_variant_constructor)
}

/// The literal tags with which a module builds variants.
fn variant_tags(module: &Module) -> BTreeSet<String> {
    let mut tags = BTreeSet::new();
    let mut pending: Vec<&Expr> = Vec::new();
    if has_variants(module) {
        pending.extend(module.defs.iter().map(|definition| &definition.body));
    }
    while let Some(expr) = pending.pop() {
        if let ExprKind::Apply(id, args, _) = &expr.kind
            && is_variant_constructor(&module.defs[*id])
            && let ExprKind::Str(tag) = &args[0].kind
        {
            tags.insert(tag.to_string());
        }
        expr.kind.for_each_child(|child| pending.push(child));
    }
    tags
}
