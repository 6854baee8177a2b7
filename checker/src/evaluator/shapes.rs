//! Infers the kinds of value that each term and register may have, without sorts: a flow analysis by
//! allocation sites, like Andersen's analysis of pointers.
//!
//! A *site* is an expression that builds a value, and a *slot* is a set of sites. Each term and each register
//! has a slot, and so do the parts of a site. Rules copy sites from slot to slot until nothing changes.
//!
//! Invariant: every value that the specification computes at a position comes from a site in its slot.

use std::collections::BTreeSet;

use lang::ids::Id as _;

use crate::heap::Heap;
use crate::ir::{Binder, Graph, Infinite, Node, NodeId, Op, Primitive as P};
use crate::report::ErrorKind;
use crate::value::Value;

/// The position of a slot.
type Slot = usize;

/// The slot without sites. The next ones have the site of the same number, which has no parts.
const NOTHING: Slot = 0;
const UNKNOWN: Slot = 1;
const BOOL: Slot = 2;
const INT: Slot = 3;
const STRING: Slot = 4;
const MODEL_VALUE: Slot = 5;

/// The kinds of value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ValueKind {
    /// `TRUE` or `FALSE`.
    Bool,
    /// An integer.
    Int,
    /// A string.
    String,
    /// A model value.
    ModelValue,
    /// A set.
    Set,
    /// A function, record, tuple or sequence.
    Function,
}

/// The values that may occur at some position of a specification.
#[derive(Clone)]
pub struct Shape<'p> {
    shapes: &'p Shapes,
    sites: Vec<usize>,
}

/// The result of the analysis.
pub(super) struct Shapes {
    sites: Vec<Site>,
    slots: Vec<BTreeSet<usize>>,
    of_terms: Vec<Slot>,
    of_registers: Vec<Slot>,
}

enum Site {
    /// Any value at all.
    Unknown,
    Atom(ValueKind),
    /// A set with elements from this slot.
    Set(Slot),
    /// Some pairs of a function.
    Function(Vec<Pair>),
}

struct Pair {
    /// The key, if it is a constant.
    literal: Option<Value>,
    key: Slot,
    value: Slot,
}

/// A part of a value.
#[derive(Clone, Copy)]
enum Part<'k> {
    Whole,
    Elements,
    /// The keys; given a name, without the fields that have other names.
    Keys(Option<&'k str>),
    /// The values, at this key or at any.
    Values(Option<&'k Value>),
}

impl<'p> Shape<'p> {
    /// Whether a value may be of this kind.
    pub fn may_be(&self, kind: ValueKind) -> bool {
        self.sites.iter().any(|site| match self.shapes.sites[*site] {
            Site::Unknown => true,
            Site::Atom(own) => own == kind,
            Site::Set(_) => kind == ValueKind::Set,
            Site::Function(_) => kind == ValueKind::Function,
        })
    }

    /// Whether a value may be a record with this field.
    pub fn has_field(&self, name: &str) -> bool {
        let is_field = |pair: &Pair| matches!(&pair.literal, Some(Value::Str(key)) if key == name);
        self.sites.iter().any(
            |site| matches!(&self.shapes.sites[*site], Site::Function(pairs) if pairs.iter().any(is_field)),
        )
    }

    /// The elements of the sets.
    #[must_use]
    pub fn elements(&self) -> Self {
        self.part(Part::Elements)
    }

    /// The keys of the functions. With a `name`, the fields of records that have other names are left out.
    #[must_use]
    pub fn keys(&self, name: Option<&str>) -> Self {
        self.part(Part::Keys(name))
    }

    /// The values of the functions, at this key or at any.
    #[must_use]
    pub fn values(&self, key: Option<&Value>) -> Self {
        self.part(Part::Values(key))
    }

    /// The values of either shape.
    #[must_use]
    pub fn or(self, other: Self) -> Self {
        Self::new(self.shapes, self.sites.into_iter().chain(other.sites).collect())
    }

    fn part(&self, part: Part<'_>) -> Self {
        let mut sites = Vec::new();
        self.sites.iter().for_each(|site| self.shapes.push_part(*site, part, &mut sites));
        Self::new(self.shapes, sites)
    }

    fn new(shapes: &'p Shapes, mut sites: Vec<usize>) -> Self {
        sites.sort_unstable();
        sites.dedup();
        Self { shapes, sites }
    }
}

impl std::fmt::Debug for Shape<'_> {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(out, "Shape({:?})", self.sites)
    }
}

impl Shapes {
    /// Analyzes all nodes of a graph.
    pub(super) fn infer(graph: &Graph, heap: &Heap) -> Self {
        let atoms =
            [ValueKind::Bool, ValueKind::Int, ValueKind::String, ValueKind::ModelValue].map(Site::Atom);
        let sites: Vec<Site> = [Site::Unknown, Site::Unknown].into_iter().chain(atoms).collect();
        let slots = (0..sites.len()).map(|site| BTreeSet::from_iter((site != NOTHING).then_some(site)));
        let shapes = Self { slots: slots.collect(), sites, of_terms: Vec::new(), of_registers: Vec::new() };
        let mut flow = Flow { graph, heap, shapes, rules: Vec::new(), results: Vec::new() };

        for register in 0..graph.register_names.len() {
            let unprimed = register.checked_sub(graph.n_variables).filter(|it| *it < graph.n_variables);
            let slot = match unprimed {
                Some(variable) => flow.shapes.of_registers[variable],
                None => flow.new_slot(),
            };
            flow.shapes.of_registers.push(slot);
        }
        flow.results = graph.routines.iter().map(|_| flow.new_slot()).collect();
        for id in 0..graph.nodes.len() {
            let slot = flow.node(&graph[NodeId::from_index(id)]);
            flow.shapes.of_terms.push(slot);
        }
        for (position, routine) in graph.routines.iter().enumerate() {
            let body = routine.body.map_or(UNKNOWN, |body| flow.shapes.of_terms[body.index()]);
            flow.copy(body, flow.results[position]);
        }
        flow.solve()
    }

    pub(super) fn of_term(&self, term: usize) -> Shape<'_> {
        self.shape(self.of_terms.get(term))
    }

    pub(super) fn of_register(&self, register: usize) -> Shape<'_> {
        self.shape(self.of_registers.get(register))
    }

    fn shape(&self, slot: Option<&Slot>) -> Shape<'_> {
        Shape { shapes: self, sites: self.slots[*slot.unwrap_or(&UNKNOWN)].iter().copied().collect() }
    }

    /// Adds the sites of a part of the values from a site.
    fn push_part(&self, site: usize, part: Part<'_>, found: &mut Vec<usize>) {
        match (&self.sites[site], part) {
            (Site::Unknown, _) | (_, Part::Whole) => found.push(site),
            (Site::Set(elements), Part::Elements) => found.extend(&self.slots[*elements]),
            (Site::Function(pairs), Part::Keys(name)) => {
                let is_other_field = |pair: &Pair| match (&pair.literal, name) {
                    (Some(Value::Str(field)), Some(name)) => field != name,
                    _ => false,
                };
                let pairs = pairs.iter().filter(|pair| !is_other_field(pair));
                found.extend(pairs.flat_map(|pair| &self.slots[pair.key]));
            }
            (Site::Function(pairs), Part::Values(key)) => {
                let pairs =
                    pairs.iter().filter(|pair| pair.literal.as_ref().zip(key).is_none_or(|(a, b)| a == b));
                found.extend(pairs.flat_map(|pair| &self.slots[pair.value]));
            }
            (Site::Atom(_) | Site::Set(_) | Site::Function(_), _) => {}
        }
    }
}

/// The analysis while its rules are collected.
struct Flow<'g> {
    graph: &'g Graph,
    heap: &'g Heap,
    shapes: Shapes,
    rules: Vec<Rule>,
    /// The slot of the result of each recursive operator.
    results: Vec<Slot>,
}

/// A part of the values in one slot is in another.
struct Rule {
    from: Slot,
    part: Part<'static>,
    /// For [`Part::Values`], the key if it is a constant.
    key: Option<Value>,
    to: Slot,
}

impl Flow<'_> {
    fn solve(mut self) -> Shapes {
        let (mut has_grown, mut found) = (true, Vec::new());
        while std::mem::take(&mut has_grown) {
            for Rule { from, part, key, to } in &self.rules {
                let part = if key.is_some() { Part::Values(key.as_ref()) } else { *part };
                self.shapes.slots[*from]
                    .iter()
                    .for_each(|site| self.shapes.push_part(*site, part, &mut found));
                found.drain(..).for_each(|site| has_grown |= self.shapes.slots[*to].insert(site));
            }
        }
        self.shapes
    }

    /// The slot of a node whose operands have theirs.
    fn node(&mut self, node: &Node) -> Slot {
        let args: Vec<Slot> = node.args.iter().map(|arg| self.shapes.of_terms[arg.index()]).collect();
        match node.op {
            Op::Const(id) => self.constant(&self.heap.export(id)),
            Op::Read(register) | Op::Param(register) => self.shapes.of_registers[register],
            // This is the domain of an unbounded quantifier.
            Op::Fail(ErrorKind::Infinite, _) | Op::Infinite(Infinite::Any) => UNKNOWN,
            Op::Fail(..) => NOTHING,
            Op::Infinite(Infinite::Nat | Infinite::Int) => self.set(INT),
            Op::Infinite(Infinite::String) => self.set(STRING),
            Op::Infinite(Infinite::Sequences) => {
                let items = self.part(args[0], Part::Elements);
                let sequence = self.function(INT, items);
                self.set(sequence)
            }
            Op::Equal => {
                self.assign(node.args[0], args[1]);
                self.assign(node.args[1], args[0]);
                BOOL
            }
            Op::AssignFrom => {
                let elements = self.part(args[2], Part::Elements);
                self.assign(node.args[1], elements);
                BOOL
            }
            Op::If => self.union(&args[1..]),
            Op::Index => {
                let (key, to) = (self.literal(node.args[1]), self.new_slot());
                self.rules.push(Rule { from: args[0], part: Part::Values(None), key, to });
                to
            }
            Op::Except => {
                let pair = Pair { literal: self.literal(node.args[1]), key: NOTHING, value: args[2] };
                let changed = self.site(Site::Function(vec![pair]));
                self.union(&[args[0], changed])
            }
            Op::Bind(binder, register) => self.binder(binder, self.shapes.of_registers[register], &args),
            Op::Primitive(primitive) => self.primitive(primitive, &args),
            Op::Call(routine) => {
                for (arg, param) in args.iter().zip(&self.graph.routines[routine].params) {
                    self.copy(*arg, self.shapes.of_registers[*param]);
                }
                self.results[routine]
            }
            Op::Primed => args[0],
            Op::Not
            | Op::And
            | Op::Or
            | Op::Compare(_)
            | Op::In { .. }
            | Op::Enabled(_)
            | Op::Temporal(_)
            | Op::Compose
            | Op::Action(_) => BOOL,
        }
    }

    fn binder(&mut self, binder: Binder, bound: Slot, args: &[Slot]) -> Slot {
        let (domain, body) = (args[0], args[1]);
        let (part, result) = match binder {
            Binder::Forall | Binder::Exists => (Part::Elements, BOOL),
            Binder::ForallValues => (Part::Values(None), BOOL),
            Binder::Choose => (Part::Elements, bound),
            Binder::Filter => (Part::Elements, domain),
            Binder::Select => (Part::Values(None), domain),
            Binder::Map => (Part::Elements, self.set(body)),
            Binder::Function => (Part::Elements, self.function(bound, body)),
            Binder::Let => (Part::Whole, body),
        };
        self.rules.push(Rule { from: domain, part, key: None, to: bound });
        result
    }

    fn primitive(&mut self, primitive: P, args: &[Slot]) -> Slot {
        let keys =
            |domain| self.heap.arena.set(domain).into_iter().flatten().map(|key| self.heap.export(*key));
        match primitive {
            P::Set => {
                let elements = self.union(args);
                self.set(elements)
            }
            P::Tuple => self.record((1..).map(Value::Int), args),
            P::Record(domain) => self.record(keys(domain).collect::<Vec<_>>(), args),
            P::Product(domain) => {
                let keys: Vec<Value> = keys(domain).collect();
                let fields: Vec<Slot> = args.iter().map(|set| self.part(*set, Part::Elements)).collect();
                let record = self.record(keys, &fields);
                self.set(record)
            }
            P::FunctionSet | P::Permutations => {
                let [keys, values] = [0, args.len() - 1].map(|it| self.part(args[it], Part::Elements));
                let function = self.function(keys, values);
                self.set(function)
            }
            P::Union | P::Merge => self.union(args),
            P::Intersect | P::Minus | P::Once => args[0],
            P::RandomSubset => args[1],
            P::Flatten => self.part(args[0], Part::Elements),
            P::Range => self.set(INT),
            P::Powerset | P::SubsetsOfSize => self.set(args[args.len() - 1]),
            P::Domain => {
                let keys = self.part(args[0], Part::Keys(None));
                self.set(keys)
            }
            P::Head => self.part(args[0], Part::Values(None)),
            P::SetToSeq => {
                let items = self.part(args[0], Part::Elements);
                self.function(INT, items)
            }
            // The operands are part of the result, since these apply to strings too.
            P::Tail | P::SubSeq | P::Concat | P::Append => {
                let whole = self.union(&args[..if primitive == P::Concat { 2 } else { 1 }]);
                let items = self.part(whole, Part::Values(None));
                if primitive == P::Append {
                    self.copy(args[1], items);
                }
                let sequence = self.function(INT, items);
                self.union(&[whole, sequence])
            }
            P::Arithmetic(_)
            | P::Saturating(_)
            | P::Cardinality
            | P::BagCardinality
            | P::Len
            | P::Max
            | P::Min
            | P::ParseInt
            | P::Fingerprint
            | P::Hash
            | P::StateSalt
            | P::Level { .. } => INT,
            P::SubsetEq
            | P::IsSet
            | P::IsSequence
            | P::IsInt
            | P::IsString
            | P::HasDomain
            | P::SetRegister
            | P::Fails => BOOL,
            P::ToString => STRING,
            P::Print { .. } => args.get(1).copied().unwrap_or(BOOL),
            P::OutsideDomain | P::AssertionFailed => NOTHING,
            P::GetRegister | P::Native(_) => UNKNOWN,
        }
    }

    fn constant(&mut self, value: &Value) -> Slot {
        match value {
            Value::Bool(_) => BOOL,
            Value::Int(_) => INT,
            Value::Str(_) => STRING,
            Value::Model(_) => MODEL_VALUE,
            Value::Symbolic(_) => UNKNOWN,
            Value::Set(items) => {
                let items: Vec<Slot> = items.iter().map(|item| self.constant(item)).collect();
                self.primitive(P::Set, &items)
            }
            Value::Function(pairs) => {
                let values: Vec<Slot> = pairs.iter().map(|pair| self.constant(&pair.1)).collect();
                self.record(pairs.iter().map(|pair| pair.0.clone()), &values)
            }
        }
    }

    /// Lets a node take the values of a slot, if it is a variable.
    fn assign(&mut self, node: NodeId, from: Slot) {
        if let Op::Read(register) = self.graph[node].op
            && register < 2 * self.graph.n_variables
        {
            self.copy(from, self.shapes.of_registers[register]);
        }
    }

    fn literal(&self, node: NodeId) -> Option<Value> {
        if let Op::Const(id) = self.graph[node].op { Some(self.heap.export(id)) } else { None }
    }

    fn record(&mut self, keys: impl IntoIterator<Item = Value>, values: &[Slot]) -> Slot {
        let pair = |(key, value): (Value, &Slot)| Pair {
            key: self.constant(&key),
            literal: Some(key),
            value: *value,
        };
        let pairs = keys.into_iter().zip(values).map(pair).collect();
        self.site(Site::Function(pairs))
    }

    fn function(&mut self, key: Slot, value: Slot) -> Slot {
        self.site(Site::Function(vec![Pair { literal: None, key, value }]))
    }

    fn set(&mut self, elements: Slot) -> Slot {
        self.site(Site::Set(elements))
    }

    /// The slot of a new site.
    fn site(&mut self, site: Site) -> Slot {
        let slot = self.new_slot();
        self.shapes.slots[slot].insert(self.shapes.sites.len());
        self.shapes.sites.push(site);
        slot
    }

    fn part(&mut self, from: Slot, part: Part<'static>) -> Slot {
        let to = self.new_slot();
        self.rules.push(Rule { from, part, key: None, to });
        to
    }

    fn union(&mut self, slots: &[Slot]) -> Slot {
        let to = self.new_slot();
        for from in slots {
            self.copy(*from, to);
        }
        to
    }

    fn copy(&mut self, from: Slot, to: Slot) {
        self.rules.push(Rule { from, part: Part::Whole, key: None, to });
    }

    fn new_slot(&mut self) -> Slot {
        self.shapes.slots.push(BTreeSet::new());
        self.shapes.slots.len() - 1
    }
}
