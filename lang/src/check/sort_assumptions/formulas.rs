//! Writes the formula, in TLA+, which says that a value lies in a sort.
//!
//! Invariant: the formula implies all that the sorted encoding assumes of the value, unless the sort
//! [is stated in part](is_stated_in_part).

use indexmap::IndexMap;

use super::Infer;
use crate::check::unify::{ClassId, Node, Shape, SortVar, Store};
use crate::resolved::{Module, Outline};

/// The names of the bound variables at each depth, for the members of a set and for the arguments of a function.
const MEMBERS: [&str; 6] = ["x", "y", "z", "u", "v", "w"];
const ARGUMENTS: [&str; 6] = ["i", "j", "k", "l", "m", "n"];

/// The formula that states the sort of a constant; `None` if the sort does not restrict its value.
pub(super) fn constant_sort_formula(
    infer: &Infer<'_>,
    name: &str,
    n_args: usize,
    result: SortVar,
) -> Option<String> {
    if n_args == 0 {
        let mut writer =
            Writer { may_be_record: !has_only_model_values(infer.module, name), ..Writer::new(infer) };
        return writer.formula(name, result, 0);
    }
    let args: Vec<String> =
        (1..=n_args).map(|position| unused_name(infer.module, format!("x{position}"))).collect();
    let args = args.join(", ");
    let stated = sort_formula(infer, &format!("{name}({args})"), result)?;
    Some(format!("\\A {args} : {stated}"))
}

/// Whether the configuration makes a constant a model value, or a set of them.
fn has_only_model_values(module: &Module, name: &str) -> bool {
    let mut outlines = module.outlines.iter().filter(|(id, _)| module.constants[**id].name.text == name);
    outlines.any(|(_, outline)| *outline == Outline::Atom || *outline == Outline::Set([Outline::Atom].into()))
}

/// The formula that states the sort of the value with this text.
pub(super) fn sort_formula(infer: &Infer<'_>, value: &str, sort: SortVar) -> Option<String> {
    Writer::new(infer).formula(value, sort, 0)
}

/// Whether the formula for a sort leaves something out, because a record sort in it is recursive.
pub(super) fn is_stated_in_part(infer: &Infer<'_>, sort: SortVar) -> bool {
    let mut writer = Writer::new(infer);
    writer.formula("", sort, 0);
    writer.has_left_out
}

struct Writer<'i, 'm> {
    infer: &'i Infer<'m>,
    /// The record sorts around the current part.
    enclosing: Vec<ClassId>,
    /// Whether the value may be a record at all.
    may_be_record: bool,
    has_left_out: bool,
}

impl<'i, 'm> Writer<'i, 'm> {
    fn new(infer: &'i Infer<'m>) -> Self {
        Self { infer, enclosing: Vec::new(), may_be_record: true, has_left_out: false }
    }

    fn formula(&mut self, value: &str, sort: SortVar, depth: usize) -> Option<String> {
        let store = &self.infer.store;
        match (store.node(sort), set_of_sort(store, sort)) {
            (Node::Set(element), _) => self.of_set(value, *element, depth),
            (_, Some(set)) => Some(format!("{value} \\in {set}")),
            (Node::Function(from, to), None) => Some(self.of_function(value, *from, *to, depth)),
            (Node::Tuple(parts) | Node::Literal(parts), None) => Some(self.of_tuple(value, parts, depth)),
            (Node::Record(class), None) => self.of_record(value, *class, depth),
            (
                Node::Link(_)
                | Node::Free
                | Node::Error
                | Node::Uninterpreted(_)
                | Node::Union
                | Node::Bool
                | Node::Int
                | Node::Str,
                None,
            ) => None,
        }
    }

    fn of_set(&mut self, value: &str, element: SortVar, depth: usize) -> Option<String> {
        if let Some(set) = set_of_sort(&self.infer.store, element) {
            return Some(format!("{value} \\subseteq {set}"));
        }
        let name = self.bound_name(MEMBERS, depth);
        let quantified = format!("\\A {name} \\in {value} : {}", self.formula(&name, element, depth + 1)?);
        // As a conjunct, the quantifier must not extend over the conjuncts after it.
        Some(if depth == 0 { quantified } else { format!("({quantified})") })
    }

    fn of_function(&mut self, value: &str, from: SortVar, to: SortVar, depth: usize) -> String {
        let store = &self.infer.store;
        let name = self.bound_name(ARGUMENTS, depth);
        let for_each_argument = |stated: String| format!("(\\A {name} \\in DOMAIN {value} : {stated})");

        let mut conjuncts = Vec::new();
        if let Some(set) = set_of_sort(store, to) {
            conjuncts.push(format!("{value} \\in [DOMAIN {value} -> {set}]"));
        } else {
            conjuncts.push(format!("{value} = [{name} \\in DOMAIN {value} |-> {value}[{name}]]"));
            conjuncts.extend(self.formula(&format!("{value}[{name}]"), to, depth + 1).map(for_each_argument));
        }
        match set_of_sort(store, from) {
            Some(set) => conjuncts.push(format!("DOMAIN {value} \\subseteq {set}")),
            None => conjuncts.extend(self.formula(&name, from, depth + 1).map(for_each_argument)),
        }
        conjuncts.join(" /\\ ")
    }

    fn of_tuple(&mut self, value: &str, parts: &[SortVar], depth: usize) -> String {
        let names: Vec<String> = (1..=parts.len()).map(|position| format!("{value}[{position}]")).collect();
        let mut conjuncts = vec![format!("{value} = <<{}>>", names.join(", "))];
        for (name, part) in names.iter().zip(parts) {
            conjuncts.extend(self.formula(name, *part, depth + 1));
        }
        conjuncts.join(" /\\ ")
    }

    /// A value of a sort with several shapes need not be a record, unless `DOMAIN` or `EXCEPT` is applied to that sort.
    fn of_record(&mut self, value: &str, class: ClassId, depth: usize) -> Option<String> {
        let store = &self.infer.store;
        let is_this_sort = |sort: &SortVar| *store.node(*sort) == Node::Record(class);
        let must_be_record =
            store.shapes(class).len() == 1 || self.infer.observed_records.iter().any(is_this_sort);
        if !must_be_record && !self.may_be_record {
            return None;
        }
        if self.enclosing.contains(&class) {
            self.has_left_out = true;
            return None;
        }

        self.enclosing.push(class);
        let shapes = store.shapes(class);
        let mut conjuncts = Vec::new();
        if must_be_record {
            conjuncts.extend(self.is_record(value, shapes, depth));
        }
        if shapes.len() > 1 {
            conjuncts.extend(self.if_record(value, shapes, depth));
        }
        self.enclosing.pop();
        (!conjuncts.is_empty()).then(|| conjuncts.join(" /\\ "))
    }

    /// That the fields of a value have their sorts if it is a record with one of these shapes.
    fn if_record(&mut self, value: &str, shapes: &[Shape], depth: usize) -> Option<String> {
        // Shapes with the same fields may differ in their sorts. One without a formula allows any values.
        let mut by_fields: IndexMap<String, Vec<Option<String>>> = IndexMap::new();
        for shape in shapes {
            let mut fields = Vec::new();
            let mut conjuncts = Vec::new();
            for (name, sort) in &shape.fields {
                let field = format!("{value}.{}", name.text);
                conjuncts.extend(self.formula(&field, *sort, depth + 1));
                fields.push(format!("{} |-> {field}", name.text));
            }
            let stated = (!conjuncts.is_empty()).then(|| conjuncts.join(" /\\ "));
            let alternatives = by_fields.entry(fields.join(", ")).or_default();
            if !alternatives.contains(&stated) {
                alternatives.push(stated);
            }
        }

        let implication = |(fields, alternatives): (String, Vec<Option<String>>)| {
            let stated: Vec<String> = alternatives.into_iter().collect::<Option<_>>()?;
            Some(format!("({value} = [{fields}] => ({}))", stated.join(") \\/ (")))
        };
        let conjuncts: Vec<String> = by_fields.into_iter().filter_map(implication).collect();
        (!conjuncts.is_empty()).then(|| conjuncts.join(" /\\ "))
    }

    /// That a value is a record whose fields have their sorts. It may have further fields.
    fn is_record(&mut self, value: &str, shapes: &[Shape], depth: usize) -> Option<String> {
        // A field may have another sort in each shape.
        let mut fields: IndexMap<&str, Vec<Option<String>>> = IndexMap::new();
        for (name, sort) in shapes.iter().flat_map(|shape| &shape.fields) {
            let stated = self.formula(&format!("{value}.{}", name.text), *sort, depth + 1);
            let alternatives = fields.entry(&name.text).or_default();
            if !alternatives.contains(&stated) {
                alternatives.push(stated);
            }
        }

        // The result of `EXCEPT` is a function. Unlike a function constructor, it has the sort of the record.
        let first = fields.keys().next()?;
        let mut conjuncts = vec![
            format!("{value} = [{value} EXCEPT !.{first} = @]"),
            format!("DOMAIN {value} \\subseteq STRING"),
        ];
        if shapes.len() == 1 {
            let names: Vec<String> = fields.keys().map(|name| format!("\"{name}\"")).collect();
            conjuncts.push(format!("{{{}}} \\subseteq DOMAIN {value}", names.join(", ")));
        }
        for (name, alternatives) in fields {
            match alternatives.into_iter().collect::<Option<Vec<String>>>() {
                Some(stated) if shapes.len() == 1 => conjuncts.extend(stated),
                Some(stated) => {
                    conjuncts
                        .push(format!("(\"{name}\" \\in DOMAIN {value} => ({}))", stated.join(") \\/ (")));
                }
                None => {}
            }
        }
        Some(conjuncts.join(" /\\ "))
    }

    fn bound_name(&self, usual: [&str; 6], depth: usize) -> String {
        let wanted =
            usual.get(depth).map_or_else(|| format!("{}_{depth}", usual[0]), |name| (*name).to_owned());
        unused_name(self.infer.module, wanted)
    }
}

/// A name, extended until the module does not declare it: TLA+ forbids shadowing.
fn unused_name(module: &Module, mut name: String) -> String {
    let is_declared = |name: &str| {
        module.constants.iter().any(|constant| constant.name.text == name)
            || module.variables.iter().any(|variable| variable.text == name)
            || module.defs.iter().any(|def| def.name.split('!').next() == Some(name))
            || module.facts.iter().any(|fact| fact.name == name)
    };
    while is_declared(&name) {
        name.push('_');
    }
    name
}

/// The set of all values of a sort, if it can be written.
fn set_of_sort(store: &Store, sort: SortVar) -> Option<String> {
    match store.node(sort) {
        Node::Bool => Some("BOOLEAN".to_owned()),
        Node::Int => Some("Int".to_owned()),
        Node::Str => Some("STRING".to_owned()),
        Node::Set(element) => set_of_sort(store, *element).map(|set| format!("SUBSET {set}")),
        // TLA+ has no product of one set: `(BOOLEAN)` would be the Booleans themselves.
        Node::Tuple(parts) | Node::Literal(parts) if parts.len() > 1 => {
            let factor = |part: &SortVar| {
                let set = set_of_sort(store, *part)?;
                Some(if matches!(store.node(*part), Node::Set(_)) { format!("({set})") } else { set })
            };
            let sets: Option<Vec<String>> = parts.iter().map(factor).collect();
            sets.map(|sets| format!("({})", sets.join(" \\X ")))
        }
        Node::Link(_)
        | Node::Free
        | Node::Error
        | Node::Uninterpreted(_)
        | Node::Union
        | Node::Function(..)
        | Node::Tuple(_)
        | Node::Literal(_)
        | Node::Record(_) => None,
    }
}
