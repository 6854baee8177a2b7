//! The Rust type of each sort.
//!
//! Strings are the enum `Symbol`, and each uninterpreted sort is a type of names. A record sort is a struct,
//! or an enum with a variant for each shape and tag that the specification constructs.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;
use std::sync::Arc;

use lang::sort::{RecordId, Sort};
use lang::source::Span;
use lang::typed::{ConstantId, Expr, ExprKind};

use super::names::{Names, camel_case, snake_case};
use crate::inline::{element_sort, visit};
use crate::{Outcome, System, not_executable};

const DERIVE: &str = "#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]";

/// The types that the code has used so far.
pub(super) struct Types<'a> {
    system: &'a System<'a>,
    /// All subexpressions of the specification.
    parts: Vec<&'a Expr>,
    /// The names of all types.
    pub(super) names: Names,
    /// The variant of `Symbol` for each string.
    pub(super) symbols: BTreeMap<Arc<str>, String>,
    /// The name of each uninterpreted sort and record sort, with the span of its first use.
    named: BTreeMap<Sort, (String, Span)>,
}

/// The representation of a record sort.
pub(super) struct RecordType {
    /// The Rust name of each field.
    pub(super) fields: Vec<String>,
    /// The field that is a string literal in every constructor, if the type is an enum by that field.
    pub(super) tag: Option<usize>,
    /// The variants; none for a struct.
    pub(super) variants: Vec<Variant>,
}

pub(super) struct Variant {
    pub(super) name: String,
    pub(super) shape: usize,
    pub(super) tag: Option<Arc<str>>,
}

/// Whether values of a sort are passed by value.
pub(super) fn is_copy(sort: &Sort) -> bool {
    matches!(sort, Sort::Bool | Sort::Int | Sort::Str)
}

impl<'a> Types<'a> {
    pub(super) fn new(system: &'a System<'a>) -> Self {
        let spec = &system.specification;
        let domains = spec.disjuncts.iter().flat_map(|it| &it.binders).filter_map(|it| it.domain.as_ref());
        let arguments = spec.disjuncts.iter().flat_map(|it| &it.arguments).map(|it| &it.1);
        let bodies = spec.disjuncts.iter().map(|it| &it.body);
        let mut parts = Vec::new();
        for root in spec.initial.iter().chain(bodies).chain(domains).chain(arguments) {
            visit(root, &mut |part| parts.push(part));
        }
        let (mut symbols, mut variants) = (BTreeMap::new(), Names::default());
        for part in &parts {
            if let ExprKind::Str(text) = &part.kind {
                symbols.entry(text.clone()).or_insert_with(|| variants.unique(&camel_case(text)));
            }
        }
        Self { system, parts, names: Names::default(), symbols, named: BTreeMap::new() }
    }

    /// The sort of messages.
    pub(super) fn message(&self) -> &'a Sort {
        element_sort(&self.system.terms.module.variables[self.system.layout.network].sort)
    }

    /// The sorts of a constant's parameters and of its value.
    pub(super) fn signature(&self, constant: ConstantId) -> (Vec<Sort>, Sort) {
        let applied = self.parts.iter().find_map(|part| match &part.kind {
            ExprKind::ConstantApply(id, args) if *id == constant => {
                Some((args.iter().map(|arg| arg.sort.clone()).collect(), part.sort.clone()))
            }
            _ => None,
        });
        applied.unwrap_or_else(|| (Vec::new(), self.system.terms.module.constants[constant].sort.clone()))
    }

    /// The type of a parameter.
    pub(super) fn parameter(&mut self, sort: &Sort, span: Span) -> Outcome<String> {
        Ok(format!("{}{}", if is_copy(sort) { "" } else { "&" }, self.name(sort, span)?))
    }

    /// The type of a sort, which the expression at `span` has.
    pub(super) fn name(&mut self, sort: &Sort, span: Span) -> Outcome<String> {
        if let Some((name, _)) = self.named.get(sort) {
            return Ok(name.clone());
        }
        let module = &self.system.terms.module;
        let name = match sort {
            Sort::Bool => return Ok("bool".to_owned()),
            Sort::Int => return Ok("i64".to_owned()),
            Sort::Str => return Ok("Symbol".to_owned()),
            Sort::Set(element) => return Ok(format!("BTreeSet<{}>", self.name(element, span)?)),
            Sort::Function(key, value) => {
                return Ok(format!("Function<{}, {}>", self.name(key, span)?, self.name(value, span)?));
            }
            Sort::Tuple(parts) if parts.len() <= 6 => {
                let parts = parts.iter().map(|part| self.name(part, span));
                return Ok(tuple(&parts.collect::<Outcome<Vec<_>>>()?));
            }
            Sort::Uninterpreted(id) => self.names.unique(&camel_case(&module.sorts.uninterpreted[*id].0)),
            Sort::Record(id) if self.is_plain(*id) && sort == self.message() => "Message".to_owned(),
            Sort::Record(id) if self.is_plain(*id) => {
                let defined = module.operators.iter().find(|it| {
                    it.params.is_empty() && matches!(it.body.kind, ExprKind::RecordSet(of, ..) if of == *id)
                });
                let fields =
                    || module.sorts.records[*id].fields.iter().map(|it| camel_case(&it.name)).collect();
                self.names.unique(&defined.map_or_else(fields, |operator| camel_case(&operator.name)))
            }
            Sort::Tuple(_) | Sort::Record(_) => {
                let help = "give a variable or field values of one kind, such as `-1` for a missing number";
                let message =
                    format!("the sort `{}` has no Rust type", lang::print_typed::sort(&module.sorts, sort));
                return Err(not_executable(message, span, help));
            }
        };
        self.named.insert(sort.clone(), (name.clone(), span));
        Ok(name)
    }

    /// Whether a record sort has known fields, and does not contain itself.
    fn is_plain(&self, id: RecordId) -> bool {
        let sorts = &self.system.terms.module.sorts;
        let record = &sorts.records[id];
        let mut is_recursive = false;
        for field in &record.fields {
            sorts.visit(&field.sort, &mut |part| is_recursive |= *part == Sort::Record(id));
        }
        !record.is_union() && record.unnamed_field().is_none() && !is_recursive
    }

    pub(super) fn record(&self, id: RecordId) -> RecordType {
        let terms = &self.system.terms;
        let sort = &terms.module.sorts.records[id];
        let mut names = Names::default();
        let fields = sort.fields.iter().map(|field| names.unique(&snake_case(&field.name))).collect();
        let built = self.parts.iter().filter(|it| matches!(it.kind, ExprKind::Record(of, ..) if of == id));
        let built: Vec<&Expr> = built.copied().collect();
        if sort.shapes.len() == 1 {
            return RecordType { fields, tag: None, variants: Vec::new() };
        }
        let literal = |record: &Expr, position: usize| match &terms
            .fields(record)?
            .into_iter()
            .find(|(field, _)| *field == position)?
            .1
            .kind
        {
            ExprKind::Str(text) => Some(text.clone()),
            _ => None,
        };
        let is_tag = |position: &usize| built.iter().all(|record| literal(record, *position).is_some());
        let tag = (0..sort.fields.len()).find(is_tag).filter(|_| !built.is_empty());
        let kinds: BTreeSet<(Option<Arc<str>>, usize)> = match tag {
            None => (0..sort.shapes.len()).map(|shape| (None, shape)).collect(),
            Some(tag) => (built.iter())
                .filter_map(|record| match record.kind {
                    ExprKind::Record(_, shape, _) => Some((literal(record, tag), shape)),
                    _ => None,
                })
                .collect(),
        };
        let mut names = Names::default();
        let variants = kinds.into_iter().map(|(tag, shape)| Variant {
            name: names.unique(&camel_case(tag.as_deref().unwrap_or("shape"))),
            shape,
            tag,
        });
        RecordType { fields, tag, variants: variants.collect() }
    }

    /// The definitions of all types that were used, and of those that they contain.
    pub(super) fn definitions(&mut self) -> Outcome<String> {
        let mut text = format!(
            "\n/// The strings of the specification.\n{}\npub enum Symbol {{\n",
            DERIVE.replace("Clone", "Clone, Copy")
        );
        let mut arms = String::new();
        for (string, name) in &self.symbols {
            let literal = format!("\"{}\"", string.escape_default());
            let _ = writeln!(text, "    /// `{}`\n    {name},", literal.replace('`', "\\u{60}"));
            let _ = writeln!(arms, "            Self::{name} => json!({literal}),");
        }
        text += "}\n";
        text += &itf("Symbol", &format!("match *self {{\n{arms}        }}"));
        let mut defined = BTreeSet::new();
        while let Some((sort, (name, span))) =
            self.named.clone().into_iter().find(|it| !defined.contains(&it.0))
        {
            if let Sort::Record(id) = sort {
                text += &self.record_definition(id, &name, span)?;
            } else {
                let _ = writeln!(
                    text,
                    "\n/// An opaque value, identified by its text.\n{DERIVE}\npub struct {name}(pub Arc<str>);"
                );
                text += &itf(&name, "json!(&*self.0)");
            }
            defined.insert(sort);
        }
        Ok(text)
    }

    fn record_definition(&mut self, id: RecordId, name: &str, span: Span) -> Outcome<String> {
        let sort = &self.system.terms.module.sorts.records[id];
        let RecordType { fields, tag, variants } = self.record(id);
        let mut text = format!("\n/// A record.\n{DERIVE}\n");
        if variants.is_empty() {
            let _ = writeln!(text, "pub struct {name} {{");
            let mut entries = Vec::new();
            for (field, rust) in sort.fields.iter().zip(&fields) {
                let _ = writeln!(
                    text,
                    "    /// `{}`\n    pub {rust}: {},",
                    field.name.escape_default(),
                    self.name(&field.sort, span)?
                );
                entries.push(format!("{:?}: self.{rust}.itf()", field.name));
            }
            return Ok(text + "}\n" + &itf(name, &format!("json!({{{}}})", entries.join(", "))));
        }
        let _ = writeln!(text, "pub enum {name} {{");
        let (mut arms, mut accessors) = (String::new(), vec![Vec::new(); fields.len()]);
        for variant in &variants {
            let _ = writeln!(text, "    /// One kind of record.\n    {} {{", variant.name);
            let (mut bound, mut entries) = (Vec::new(), Vec::new());
            for &position in &sort.shapes[variant.shape] {
                let (field, rust) = (&sort.fields[position], &fields[position]);
                if let Some(string) = variant.tag.as_ref().filter(|_| tag == Some(position)) {
                    let symbol = format!("Symbol::{}", self.symbols[string]);
                    entries.push(format!("{:?}: {symbol}.itf()", field.name));
                    accessors[position].push(format!("Self::{} {{ .. }} => Ok({symbol})", variant.name));
                    continue;
                }
                let _ = writeln!(
                    text,
                    "        /// `{}`\n        {rust}: {},",
                    field.name.escape_default(),
                    self.name(&field.sort, span)?
                );
                bound.push(rust.as_str());
                entries.push(format!("{:?}: {rust}.itf()", field.name));
                let star = if is_copy(&field.sort) { "*" } else { "" };
                accessors[position]
                    .push(format!("Self::{} {{ {rust}, .. }} => Ok({star}{rust})", variant.name));
            }
            text += "    },\n";
            let _ = writeln!(
                arms,
                "            Self::{} {{ {} }} => json!({{{}}}),",
                variant.name,
                bound.join(", "),
                entries.join(", ")
            );
        }
        let _ = writeln!(text, "}}\n\nimpl {name} {{");
        for ((field, rust), mut cases) in sort.fields.iter().zip(&fields).zip(accessors) {
            if cases.len() < variants.len() {
                cases.push(format!(
                    "_ => Err(Error::Undefined(\"a record has no field `{}`\"))",
                    field.name.escape_default()
                ));
            }
            let result = self.parameter(&field.sort, span)?;
            let _ = writeln!(
                text,
                "    /// The field `{}`.\n    pub fn {rust}(&self) -> Result<{result}> {{",
                field.name.escape_default()
            );
            let _ = writeln!(
                text,
                "        match self {{\n            {},\n        }}\n    }}",
                cases.join(",\n            ")
            );
        }
        Ok(text + "}\n" + &itf(name, &format!("match self {{\n{arms}        }}")))
    }
}

/// A tuple type or expression.
pub(super) fn tuple(parts: &[String]) -> String {
    format!("({}{})", parts.join(", "), if parts.len() == 1 { "," } else { "" })
}

fn itf(name: &str, body: &str) -> String {
    format!("\nimpl Itf for {name} {{\n    fn itf(&self) -> Json {{\n        {body}\n    }}\n}}\n")
}
