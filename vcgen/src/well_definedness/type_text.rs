//! Renders the TLA+ formula which states that a value lies in a sort. The report prints it as a type premise:
//! an extra premise under which a lemma about states is proved.

use lang::sort::{RecordId, Sort};

use super::{Shapes, is_plain};
use crate::program::Program;

/// Bound variables, by depth. A sort that is nested more deeply, such as a recursive one, has no formula.
const NAMES: [&str; 8] = ["e1", "e2", "e3", "e4", "e5", "e6", "e7", "e8"];

/// A formula that implies that a value lies in its sort and has the record tags, such as `type |-> "1b"`,
/// that the module writes.
pub(crate) fn type_text(program: &Program, shapes: &Shapes, value: &str, sort: &Sort) -> Option<String> {
    Some(conjunction(&Printer { program, shapes }.conjuncts(value, sort, 0)?))
}

fn conjunction(conjuncts: &[String]) -> String {
    let enclosed = |it: &String| {
        if it.starts_with("\\A") && conjuncts.len() > 1 { format!("({it})") } else { it.clone() }
    };
    conjuncts.iter().map(enclosed).collect::<Vec<_>>().join(" /\\ ")
}

/// The set of all values of a sort, if TLA+ has one.
fn set_of(sort: &Sort) -> Option<String> {
    match sort {
        Sort::Bool => Some("BOOLEAN".to_owned()),
        Sort::Int => Some("Int".to_owned()),
        Sort::Str => Some("STRING".to_owned()),
        Sort::Set(element) => Some(format!("SUBSET {}", set_of(element)?)),
        Sort::Tuple(parts) if parts.len() > 1 => {
            let sets = parts.iter().map(|part| set_of(part).map(|set| format!("({set})")));
            Some(format!("({})", sets.collect::<Option<Vec<_>>>()?.join(" \\X ")))
        }
        Sort::Uninterpreted(_) | Sort::Function(..) | Sort::Tuple(_) | Sort::Record(_) => None,
    }
}

struct Printer<'a> {
    program: &'a Program,
    shapes: &'a Shapes,
}

impl Printer<'_> {
    fn conjuncts(&self, value: &str, sort: &Sort, depth: usize) -> Option<Vec<String>> {
        if is_plain(self.program, sort) {
            return Some(Vec::new());
        }
        let name = *NAMES.get(depth)?;
        let for_all = |set: &str, value: &str, sort: &Sort| {
            let body = self.conjuncts(value, sort, depth + 1)?;
            Some((!body.is_empty()).then(|| format!("\\A {name} \\in {set} : {}", conjunction(&body))))
        };
        Some(match sort {
            Sort::Bool | Sort::Int | Sort::Str | Sort::Uninterpreted(_) => {
                vec![format!("{value} \\in {}", set_of(sort)?)]
            }
            Sort::Set(element) => match set_of(element) {
                Some(set) => vec![format!("{value} \\subseteq {set}")],
                None => for_all(value, name, element)?.into_iter().collect(),
            },
            Sort::Function(from, to) => {
                let domain = format!("DOMAIN {value}");
                let mut all = match set_of(to) {
                    Some(set) => vec![format!("{value} \\in [{domain} -> {set}]")],
                    None => std::iter::once(format!("{value} = [{name} \\in {domain} |-> {value}[{name}]]"))
                        .chain(for_all(&domain, &format!("{value}[{name}]"), to)?)
                        .collect(),
                };
                all.extend(self.conjuncts(&domain, &Sort::Set(from.clone()), depth)?);
                all
            }
            Sort::Tuple(parts) => {
                let components: Vec<String> =
                    (1..=parts.len()).map(|idx| format!("{value}[{idx}]")).collect();
                let mut all = vec![format!("{value} = <<{}>>", components.join(", "))];
                for (component, sort) in components.iter().zip(parts.iter()) {
                    all.extend(self.conjuncts(component, sort, depth + 1)?);
                }
                all
            }
            Sort::Record(id) => self.record(value, *id, depth)?,
        })
    }

    /// One disjunct for each shape (set of fields). A field whose sort is no set is written `f : {r.f}`, with
    /// further conjuncts.
    fn record(&self, value: &str, id: RecordId, depth: usize) -> Option<Vec<String>> {
        let record = &self.program.module.sorts.records[id];
        let is_closed =
            |fields: &[usize]| record.unnamed_field().is_none_or(|further| !fields.contains(&further));
        let mut disjuncts = Vec::new();
        for (shape, fields) in record.shapes.iter().enumerate().filter(|(_, fields)| is_closed(fields)) {
            let (mut sets, mut nested) = (Vec::new(), Vec::new());
            for (position, field) in fields.iter().map(|field| &record.fields[*field]).enumerate() {
                let selected = format!("{value}.{}", field.name);
                let tags = self.shapes.tags(id, shape, position).filter(|_| field.sort == Sort::Str);
                let tags = tags.map(|tags| {
                    format!("{{{}}}", tags.map(|tag| format!("{tag:?}")).collect::<Vec<_>>().join(", "))
                });
                let set = tags.or_else(|| set_of(&field.sort));
                if set.is_none() {
                    nested.extend(self.conjuncts(&selected, &field.sort, depth + 1)?);
                }
                sets.push(format!("{} : {}", field.name, set.unwrap_or_else(|| format!("{{{selected}}}"))));
            }
            nested.insert(0, format!("{value} \\in [{}]", sets.join(", ")));
            disjuncts.push(nested);
        }
        if disjuncts.len() == 1 {
            return disjuncts.pop();
        }
        let enclosed = |all: &Vec<String>| {
            if all.len() > 1 { format!("({})", conjunction(all)) } else { conjunction(all) }
        };
        Some(vec![format!("({})", disjuncts.iter().map(enclosed).collect::<Vec<_>>().join(" \\/ "))])
    }
}
