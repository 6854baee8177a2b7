//! Turns a solved flow graph into sorts: a place of one kind has that kind's sort, and a place of several
//! has the union sort.
//!
//! A *place* is a node of the flow graph: an expression, variable, field or other holder of values. Its
//! *kinds* are the sort constructors of those values (number, set, record, ...). An *instance* is a
//! definition at particular sorts.

use std::collections::{BTreeMap, BTreeSet};

use super::graph::{Graph, Kind, KindId, Place, Records};
use super::walk::{Body, Walk};
use crate::check::errors::SortError;
use crate::check::infer::{Infer, Instance};
use crate::check::unify::{Node, Shape, SortVar, Store};
use crate::source::Span;
use crate::stack::with_stack_growth;

/// The sorts and instances of a solved graph, in the form that unification gives them.
pub(super) fn export<'a>(walk: &Walk<'a>) -> Infer<'a> {
    let mut infer = Infer::new(walk.module, false);
    let mut export = Export {
        graph: &walk.graph,
        store: Store::default(),
        of_places: BTreeMap::new(),
        of_kinds: BTreeMap::new(),
        converted: BTreeSet::new(),
    };
    infer.constants =
        walk.constants.iter().map(|(args, value)| (export.all(args), export.place(*value))).collect();
    infer.variables = export.all(&walk.variables);
    infer.instances = walk.bodies.iter().map(|body| export.instance(body)).collect();
    infer.observed_records = export.all(&walk.observed);
    infer.errors.clone_from(&walk.errors);
    for (pattern, at) in &walk.patterns {
        let sort = export.place(*pattern);
        if !matches!(export.store.node(sort), Node::Tuple(_)) {
            infer.errors.push(SortError::Pattern { at: *at });
        }
    }
    let results = infer.instances.iter().filter_map(Instance::result);
    let large = results.chain(infer.variables.iter().copied()).find(|sort| export.store.is_too_large(*sort));
    infer.errors.extend(large.map(|sort| SortError::TooLarge { at: export.store.origin(sort) }));
    if infer.errors.is_empty() {
        export.store.join_same_records();
    }
    infer.converted = Some(export.converted);
    infer.store = export.store;
    infer
}

struct Export<'g> {
    graph: &'g Graph,
    store: Store,
    of_places: BTreeMap<Place, SortVar>,
    of_kinds: BTreeMap<KindId, SortVar>,
    /// The expressions whose values change their sort.
    converted: BTreeSet<Span>,
}

impl Export<'_> {
    fn instance(&mut self, body: &Body) -> Instance {
        let mut instance = Instance::default();
        instance.params = self.all(&body.params);
        instance.sorts = self.all(&body.places);
        instance.calls.clone_from(&body.calls);
        for (position, (span, places)) in &body.conversions {
            let sorts = self.all(places);
            if sorts.iter().any(|sort| !self.store.same(*sort, instance.sorts[*position])) {
                self.converted.insert(*span);
                instance.conversions.insert(*position, sorts);
            }
        }
        instance
    }

    fn all(&mut self, places: &[Place]) -> Vec<SortVar> {
        places.iter().map(|place| self.place(*place)).collect()
    }

    fn place(&mut self, place: Place) -> SortVar {
        let span = self.graph.origin(place);
        let node = match self.graph.kinds(place) {
            [only] => return with_stack_growth(|| self.kind(*only, span)),
            [] => Node::Free,
            _ => Node::Union,
        };
        *self.of_places.entry(self.graph.root(place)).or_insert_with(|| self.store.add(node, span))
    }

    fn kind(&mut self, id: KindId, span: Span) -> SortVar {
        let id = self.graph.kind_root(id);
        if let Some(sort) = self.of_kinds.get(&id) {
            return *sort;
        }
        let kind = self.graph.kind(id);
        let sort = if let Kind::Record(_) = kind {
            self.store.records(Vec::new(), span)
        } else {
            self.store.free(span)
        };
        self.of_kinds.insert(id, sort);
        let node = match kind {
            Kind::Bool => Node::Bool,
            Kind::Int => Node::Int,
            Kind::Str => Node::Str,
            Kind::Atom => Node::Free,
            Kind::Set(element) => Node::Set(self.place(*element)),
            Kind::Function(from, to) => Node::Function(self.place(*from), self.place(*to)),
            Kind::Tuple(parts) => Node::Tuple(self.all(parts)),
            Kind::Indexed(_) => unreachable!("solving has made it a function"),
            Kind::Record(records) => {
                let shapes = self.shapes(records);
                self.store.set_shapes(sort, shapes);
                return sort;
            }
        };
        self.store.set(sort, node);
        sort
    }

    /// The shapes (sets of fields) that the module constructs, and one for the fields that are only read.
    fn shapes(&mut self, records: &Records) -> Vec<Shape> {
        let is_unwritten = |name: &&String| records.shapes.iter().all(|shape| !shape.contains(*name));
        let unwritten: BTreeSet<String> = records.fields.keys().filter(is_unwritten).cloned().collect();
        let all = records.shapes.iter().chain((!unwritten.is_empty()).then_some(&unwritten));
        let shape = |names: &BTreeSet<String>| {
            let fields = records.fields.values().filter(|(name, _)| names.contains(&name.text));
            let fields = fields.map(|(name, place)| (name.clone(), self.place(*place))).collect();
            Shape { fields, tags: BTreeMap::new() }
        };
        all.map(shape).collect()
    }
}
