//! Warnings about likely mistakes in a solved flow graph: values of different kinds that are compared, a
//! value that is never of the kind it is used as, and a field that no record has.
//!
//! A *place* is a node of the flow graph: an expression, variable, field or other holder of values. Its
//! *kinds* are the sort constructors of those values (number, set, record, ...). An *atom* is a value of
//! unknown structure, such as a model value.

use std::collections::{BTreeMap, BTreeSet};

use super::graph::{Family, Graph, Kind, Place, Relation};
use super::walk::Walk;
use crate::check::errors::SortWarning;
use crate::source::Span;

/// The likely mistakes, in no particular order.
pub(super) fn find_mistakes(walk: &Walk<'_>) -> Vec<SortWarning> {
    let graph = &walk.graph;
    let compared = walk.comparisons.iter().map(|comparison| {
        let [left, right] = comparison.sides;
        let mismatch = mismatch(graph, left, right).filter(|(left, right)| {
            // `<<>>` differs from every record, and often stands for none.
            BTreeSet::from([left.as_str(), right])
                != BTreeSet::from([noun(Family::Function), noun(Family::Record)])
        });
        let warning =
            mismatch.map(|(left, right)| SortWarning::Compared { left, right, at: comparison.span });
        (comparison.span, warning)
    });
    let used = graph.edges.iter().filter(|edge| edge.relation != Relation::Flow).map(|edge| {
        let mismatch = mismatch(graph, edge.source, edge.target);
        (edge.span, mismatch.map(|(found, used)| SortWarning::Misused { found, used, at: edge.span }))
    });
    let read = walk.accesses.iter().map(|(field, record)| {
        let written = graph.kinds(*record).iter().find_map(|kind| {
            let Kind::Record(records) = graph.kind(*kind) else { return None };
            Some(records.shapes.iter().flatten().cloned().collect::<BTreeSet<String>>())
        });
        let written = written.filter(|names| !names.is_empty() && !names.contains(&field.text));
        let warning = |fields: BTreeSet<String>| SortWarning::UnknownField {
            field: field.text.clone(),
            fields: fields.into_iter().collect(),
            at: field.span,
        };
        (field.span, written.map(warning))
    });
    [in_all_instances(compared), in_all_instances(used), in_all_instances(read)].concat()
}

/// The warnings at the spans that have one in every monomorphic copy of their definition, since a definition
/// may test the kind of its argument.
fn in_all_instances(findings: impl Iterator<Item = (Span, Option<SortWarning>)>) -> Vec<SortWarning> {
    let mut by_span: BTreeMap<Span, Option<SortWarning>> = BTreeMap::new();
    for (span, warning) in findings {
        if warning.is_none() || !by_span.contains_key(&span) {
            by_span.insert(span, warning);
        }
    }
    by_span.into_values().flatten().collect()
}

/// The descriptions of two places that share no kind. An atom may be any value, so it is never at fault.
fn mismatch(graph: &Graph, left: Place, right: Place) -> Option<(String, String)> {
    let families = |place| graph.kinds(place).iter().map(|kind| graph.family(*kind)).collect::<BTreeSet<_>>();
    let (left, right) = (families(left), families(right));
    let is_known = |families: &BTreeSet<Family>| families.iter().any(|family| *family != Family::Atom);
    let text =
        |families: &BTreeSet<Family>| families.iter().map(|it| noun(*it)).collect::<Vec<_>>().join(" or ");
    (is_known(&left) && is_known(&right) && left.is_disjoint(&right)).then(|| (text(&left), text(&right)))
}

fn noun(family: Family) -> &'static str {
    match family {
        Family::Bool => "a Boolean",
        Family::Int => "a number",
        Family::Str => "a string",
        Family::Atom => "an atom",
        Family::Set => "a set",
        Family::Function => "a function",
        Family::Record => "a record",
    }
}
