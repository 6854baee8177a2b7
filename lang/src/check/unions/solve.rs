//! Completes a flow graph: gives kinds to the places that no value flows to.
//!
//! Propagation alternates with defaults, of which the first that applies is used. A default is never
//! unsound: it can only choose a sort at which less is provable.
//!
//! A *place* is a node of the flow graph: an expression, variable, field or other holder of values. Its
//! *kinds* are the sort constructors of those values (number, set, record, ...). An *atom* is a value of
//! unknown structure, such as a model value. A place with several kinds is a *union*, so adding the atom kind
//! to a place of another kind makes it one.

use std::collections::{BTreeMap, BTreeSet};

use indexmap::IndexSet;

use super::graph::{Edge, Family, Graph, Kind, Place, Relation};
use super::walk::{Domain, Walk};
use crate::source::Span;
use crate::stack::with_stack_growth;

impl Walk<'_> {
    /// Gives places the kinds that flow to them, or that their uses show.
    pub(super) fn solve_by_uses(&mut self) {
        loop {
            self.graph.propagate();
            let has_changed = self.choose_domain_kinds(false)
                || adopt_used_kinds(&mut self.graph)
                || fold_records(&mut self.graph)
                || self.choose_domain_kinds(true)
                || widen_unknown_keys(&mut self.graph)
                || self.default_constants();
            if !has_changed {
                return;
            }
        }
    }

    /// Solves the graph. Returns the spans of the values that contain themselves without any other kind.
    pub(super) fn solve(&mut self) -> Vec<Span> {
        let mut cycles = Vec::new();
        loop {
            self.solve_by_uses();
            let has_changed = adopt_target_kinds(&mut self.graph)
                || default_indexed(&mut self.graph)
                || self.default_empty_domains()
                || unify_unknown_ends(&mut self.graph)
                || break_cycles(&mut self.graph, &mut cycles);
            if !has_changed {
                return cycles;
            }
        }
    }

    /// Reads the operand of `DOMAIN` as a record if it can only be one, and otherwise as a function.
    fn choose_domain_kinds(&mut self, is_forced: bool) -> bool {
        let graph = &mut self.graph;
        let n_open = self.domains.len();
        self.domains.retain(|Domain { operand, chosen, keys }| {
            let span = graph.origin(*chosen);
            let (from, to) =
                match (graph.find(*operand, Family::Function), graph.find(*operand, Family::Record)) {
                    (None, Some(records)) if is_forced => {
                        let names = graph.new_kind(Kind::Str);
                        graph.add(*chosen, records);
                        graph.add(*keys, names);
                        return false;
                    }
                    (None, _) if !is_forced => return true,
                    _ => (graph.place(span), graph.place(span)),
                };
            let function = graph.new_kind(Kind::Function(from, to));
            graph.add(*chosen, function);
            graph.connect(Edge { source: *operand, target: *chosen, relation: Relation::Use, span });
            graph.connect(Edge { source: from, target: *keys, relation: Relation::Flow, span });
            false
        });
        self.domains.len() < n_open
    }

    /// The parts of constants that no operation uses are atoms, so that nothing is assumed about them.
    fn default_constants(&mut self) -> bool {
        let mut unknown = with_parts(&self.graph, self.constants.iter().map(|(_, value)| *value).collect());
        unknown.retain(|place| self.graph.is_unknown(*place));
        for place in &unknown {
            add_new(&mut self.graph, *place, Kind::Atom);
        }
        !unknown.is_empty()
    }

    /// The Boolean parts of these constants become unions, unless they are used as formulas.
    pub(super) fn widen_booleans(&mut self, names: &BTreeSet<String>) {
        let constants = self.module.constants.iter().zip(&self.constants);
        let values = constants.filter(|(it, _)| names.contains(&it.name.text)).map(|(_, (_, value))| *value);
        let graph = &mut self.graph;
        for place in with_parts(graph, values.collect()) {
            let is_used = |edge: &Edge| edge.relation == Relation::Use && graph.root(edge.source) == place;
            if graph.find(place, Family::Bool).is_some() && !graph.edges.iter().any(is_used) {
                add_new(graph, place, Kind::Atom);
            }
        }
    }

    /// A record within a universally quantified variable without a domain, which only the reading of its
    /// fields describes, becomes a union, and so do its fields. Nothing could show that they belong to any
    /// other sort.
    pub(super) fn widen_arbitrary_records(&mut self) {
        let graph = &mut self.graph;
        for place in with_parts(graph, self.arbitrary.clone()) {
            let [kind] = graph.kinds(place) else { continue };
            let kind = graph.kind(*kind);
            if matches!(kind, Kind::Record(records) if records.shapes.is_empty()) {
                let is_used = |field: Place| {
                    graph
                        .edges
                        .iter()
                        .any(|it| it.relation == Relation::Use && graph.root(it.source) == graph.root(field))
                };
                let fields = kind.parts();
                if !fields.iter().copied().any(is_used) {
                    fields.into_iter().chain([place]).for_each(|part| add_new(graph, part, Kind::Atom));
                }
            }
        }
    }

    /// `<<>>` is a sequence unless it is used as another function.
    fn default_empty_domains(&mut self) -> bool {
        let mut unknown = std::mem::take(&mut self.empty_domains);
        unknown.retain(|from| self.graph.is_unknown(*from));
        for from in &unknown {
            add_new(&mut self.graph, *from, Kind::Int);
        }
        !unknown.is_empty()
    }
}

/// The representatives of some places and, recursively, of their parts.
fn with_parts(graph: &Graph, mut pending: Vec<Place>) -> Vec<Place> {
    let mut found = IndexSet::new();
    while let Some(place) = pending.pop() {
        if found.insert(graph.root(place)) {
            pending.extend(graph.kinds(place).iter().flat_map(|kind| graph.kind(*kind).parts()));
        }
    }
    found.into_iter().collect()
}

fn add_new(graph: &mut Graph, place: Place, kind: Kind) {
    let kind = graph.new_kind(kind);
    graph.add(place, kind);
}

fn copy_kinds(graph: &mut Graph, from: Place, to: Place) {
    graph.kinds(from).to_vec().into_iter().for_each(|kind| graph.add(to, kind));
}

/// A value of unknown kind has the kind that it is used as, and so have the unknown values that flow to it.
fn adopt_used_kinds(graph: &mut Graph) -> bool {
    let mut sources: BTreeMap<Place, Vec<Place>> = BTreeMap::new();
    let mut pending = Vec::new();
    for edge in graph.edges.iter().filter(|edge| graph.is_unknown(edge.source)) {
        if edge.relation == Relation::Flow {
            sources.entry(graph.root(edge.target)).or_default().push(edge.source);
        } else if let [kind] = graph.kinds(edge.target) {
            pending.push((edge.source, *kind));
        }
    }
    // An argument shows less about a value than an operation does.
    let is_used = |edge: &Edge| edge.relation == Relation::Use && graph.is_unknown(edge.source);
    let used: BTreeSet<Place> =
        graph.edges.iter().filter(|edge| is_used(edge)).map(|edge| edge.source).collect();
    if !used.is_empty() {
        pending.retain(|(place, _)| used.contains(place));
    }
    let has_changed = !pending.is_empty();
    pending.reverse();
    while let Some((place, kind)) = pending.pop() {
        if graph.is_unknown(place) {
            graph.add(place, kind);
            let before = sources.remove(&graph.root(place)).unwrap_or_default();
            pending.extend(before.into_iter().map(|source| (source, kind)));
        }
    }
    has_changed
}

/// Records that meet a function on strings become such functions.
fn fold_records(graph: &mut Graph) -> bool {
    let find = |edge: &Edge, family| graph.find(edge.source, family).or(graph.find(edge.target, family));
    let pair = |edge: &Edge| {
        let (records, function) = (find(edge, Family::Record)?, find(edge, Family::Function)?);
        let Kind::Function(from, _) = graph.kind(function) else { return None };
        graph.find(*from, Family::Str).map(|_| (records, function))
    };
    let pairs: Vec<_> = graph.edges.iter().filter_map(pair).collect();
    if pairs.is_empty() {
        return false;
    }
    for (records, function) in pairs {
        graph.unify_kinds(records, function);
    }
    graph.regroup();
    true
}

/// A function that is only applied has the arguments that it is applied to.
fn widen_unknown_keys(graph: &mut Graph) -> bool {
    let is_first = |edge: &&Edge| {
        edge.relation == Relation::Key && graph.is_unknown(edge.target) && !graph.is_unknown(edge.source)
    };
    let edges: Vec<Edge> = graph.edges.iter().filter(is_first).copied().collect();
    for edge in &edges {
        copy_kinds(graph, edge.source, edge.target);
    }
    !edges.is_empty()
}

/// A place that gets no value, such as the members of `{}`, has the kinds of a place that it flows to.
fn adopt_target_kinds(graph: &mut Graph) -> bool {
    let mut has_changed = false;
    for position in (0..graph.edges.len()).rev() {
        let Edge { source, target, .. } = graph.edges[position];
        if graph.is_unknown(source) && !graph.is_unknown(target) {
            copy_kinds(graph, target, source);
            graph.propagate();
            has_changed = true;
        }
    }
    has_changed
}

/// A value that is only applied to numerals is a function.
fn default_indexed(graph: &mut Graph) -> bool {
    let mut indexed = graph.kind_roots();
    indexed.retain(|kind| matches!(graph.kind(*kind), Kind::Indexed(_)));
    for kind in &indexed {
        let function = graph.as_function(&graph.kind(*kind).clone());
        let function = graph.new_kind(function);
        graph.unify_kinds(*kind, function);
    }
    !indexed.is_empty()
}

/// Connected places that remain unknown get the same uninterpreted sort.
fn unify_unknown_ends(graph: &mut Graph) -> bool {
    let is_open =
        |edge: &&Edge| graph.is_unknown(edge.source) && graph.root(edge.source) != graph.root(edge.target);
    let edges: Vec<Edge> = graph.edges.iter().filter(is_open).copied().collect();
    for edge in &edges {
        graph.unify_places(edge.source, edge.target);
    }
    !edges.is_empty()
}

/// Makes a union of each place whose sort would be infinite or empty.
fn break_cycles(graph: &mut Graph, spans: &mut Vec<Span>) -> bool {
    // A record sort has a name and may be recursive, unless each of its values would have to contain itself.
    let is_structural = |kind: &Kind| !matches!(kind, Kind::Record(_));
    let is_product = |kind: &Kind| match kind {
        Kind::Record(records) => records.shapes.len() <= 1,
        Kind::Tuple(_) => true,
        Kind::Bool
        | Kind::Int
        | Kind::Str
        | Kind::Atom
        | Kind::Set(_)
        | Kind::Function(..)
        | Kind::Indexed(_) => false,
    };
    let mut cyclic = BTreeSet::new();
    for is_followed in [is_structural, is_product] {
        let mut search = CycleSearch { graph, is_followed, is_done: BTreeMap::new(), cyclic: &mut cyclic };
        graph.roots().into_iter().for_each(|place| search.visit(place));
    }
    for place in &cyclic {
        spans.push(graph.origin(*place));
        add_new(graph, *place, Kind::Atom);
    }
    !cyclic.is_empty()
}

/// A depth-first search through the parts of the places of one kind.
struct CycleSearch<'g> {
    graph: &'g Graph,
    is_followed: fn(&Kind) -> bool,
    /// The places that were entered, and whether each was left.
    is_done: BTreeMap<Place, bool>,
    /// The targets of back edges.
    cyclic: &'g mut BTreeSet<Place>,
}

impl CycleSearch<'_> {
    fn visit(&mut self, place: Place) {
        let place = self.graph.root(place);
        let [kind] = self.graph.kinds(place) else { return };
        let kind = self.graph.kind(*kind);
        match self.is_done.get(&place) {
            Some(false) => {
                self.cyclic.insert(place);
            }
            None if (self.is_followed)(kind) => {
                self.is_done.insert(place, false);
                with_stack_growth(|| kind.parts().into_iter().for_each(|part| self.visit(part)));
                self.is_done.insert(place, true);
            }
            Some(true) | None => {}
        }
    }
}
