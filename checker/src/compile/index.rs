//! Narrows a large set to the candidates for a bound variable with a hash index, in a heap with trees.
//!
//! In `\E m \in msgs : m.type = "ack" /\ m.slot = s`, the first conjunct is a *test* of the element, and
//! `m.slot` is a *key*. The index of this binder has the acknowledgments by their slots. It has the elements
//! of all sets that the binder has ranged over, so only the new nodes of a tree are visited, and a lookup
//! tests for membership.
//!
//! Soundness: the body is still evaluated whole on each candidate. For any other element a conjunct is false,
//! which decides the conjunction in TLA+ whatever the others are. A test or a key without a value excludes
//! nothing.

use indexmap::{IndexMap, IndexSet};
use rustc_hash::FxBuildHasher;

use super::{Compiler, Form, Operand};
use crate::heap::{GOLDEN, Id, Tree, hash_step};
use crate::ir::{Binder, Node, NodeId, Op};
use crate::machine::{Eval, Failure, Machine, Reg};

/// The whole set is scanned if more than this fraction of it are candidates.
const MIN_SELECTIVITY: usize = 4;

/// What an element must satisfy to matter to a binder.
struct Query {
    register: Reg,
    /// Formulas that read only the register, with the truth values that they must have.
    tests: Vec<(Operand, bool)>,
    /// Expressions that read only the register, with those that they must equal, which do not read it.
    keys: Vec<(Operand, Operand)>,
}

/// The elements that pass the tests of one [`Query`]. It is valid until the next garbage collection.
#[derive(Default)]
pub(crate) struct Index {
    visited_sets: IndexSet<Id, FxBuildHasher>,
    visited_elements: IndexSet<Id, FxBuildHasher>,
    /// The elements by a hash of their keys.
    buckets: IndexMap<u64, Vec<Id>, FxBuildHasher>,
    /// The elements for which a key has no value.
    unkeyed: Vec<Id>,
    /// For the position of each key, one of its values from each class.
    samples: Vec<(usize, Id)>,
}

impl Compiler<'_> {
    /// The code of a subset of a binder's domain that has all elements that matter to it, if an index can
    /// find one.
    pub(crate) fn indexed_domain(&mut self, node: &Node) -> Option<Operand> {
        let Op::Bind(binder, register) = node.op else { return None };
        let (set, body) = (&self.graph[node.args[0]], &self.graph[node.args[1]]);
        if !self.machine.heap.has_trees() || set.is_lazy || body.is_volatile || body.is_observable {
            return None;
        }

        let decisive = match binder {
            Binder::Exists | Binder::Filter | Binder::Choose => true,
            Binder::Forall => false,
            Binder::ForallValues | Binder::Function | Binder::Let | Binder::Map | Binder::Select => {
                return None;
            }
        };
        let mut query = Query { register, tests: Vec::new(), keys: Vec::new() };
        self.add_conditions(node.args[1], decisive, &mut query);
        if query.tests.is_empty() && query.keys.is_empty() {
            return None;
        }

        let (site, span, set) = (self.n_indexes, set.span, self.root(node.args[0]));
        self.n_indexes += 1;
        let code = Form::value(move |m| {
            let set = set.value(m)?;
            let Some(Tree::Set { .. }) = m.heap.arena.tree(set) else { return Ok(set) };
            query.narrow(m, site, set)
        });
        Some(Operand { form: code, span })
    }

    /// Adds necessary conditions for a formula to have a truth value.
    fn add_conditions(&mut self, id: NodeId, truth: bool, query: &mut Query) {
        let (graph, register) = (self.graph, query.register);
        let node = &graph[id];
        if node.inputs == [register] {
            query.tests.push((self.root(id), truth));
            return;
        }

        match (&node.op, &node.args[..], truth) {
            (Op::And, parts, true) | (Op::Or, parts, false) | (Op::And, parts @ [_], _) => {
                for part in parts {
                    self.add_conditions(*part, truth, query);
                }
            }
            (Op::Action(_), &[body, ..], _) => self.add_conditions(body, truth, query),
            (Op::Not, &[operand], _) => self.add_conditions(operand, !truth, query),
            (Op::If, &[premise, conclusion, otherwise], false)
                if graph[otherwise].op == Op::Const(Id::TRUE) =>
            {
                self.add_conditions(premise, true, query);
                self.add_conditions(conclusion, false, query);
            }
            (Op::Equal, &[a, b], true) => {
                for (key, wanted) in [(a, b), (b, a)] {
                    if graph[key].inputs == [register] && !graph[wanted].inputs.contains(&register) {
                        query.keys.push((self.root(key), self.root(wanted)));
                    }
                }
            }
            _ => {}
        }
    }
}

impl Query {
    /// The candidates in a set that is a tree.
    fn narrow(&self, m: &mut Machine<'_>, site: usize, set: Id) -> Eval<Id> {
        let mut wanted = Vec::new();
        for (_, code) in &self.keys {
            let Some(value) = value_if_defined(m, code)? else { return Ok(set) };
            wanted.push(value);
        }

        if m.indexes.len() <= site {
            m.indexes.resize_with(site + 1, Index::default);
        }
        let (mut index, saved) = (std::mem::take(&mut m.indexes[site]), m.registers[self.register]);
        let added = self.add_set(m, &mut index, set);
        m.registers[self.register] = saved;
        added?;

        let candidates = index.find(m, set, &wanted);
        m.indexes[site] = index;
        Ok(candidates.map_or(set, |candidates| m.heap.set_of(candidates)))
    }

    fn add_set(&self, m: &mut Machine<'_>, index: &mut Index, set: Id) -> Eval<()> {
        if !index.visited_sets.insert(set) {
            return Ok(());
        }
        if let Some(Tree::Set { less, pivot, greater }) = m.heap.arena.tree(set) {
            self.add_set(m, index, less)?;
            self.add_element(m, index, pivot)?;
            return self.add_set(m, index, greater);
        }
        m.elements(set)?.try_for_each(|position| self.add_element(m, index, m.heap.arena.word(position)))
    }

    fn add_element(&self, m: &mut Machine<'_>, index: &mut Index, element: Id) -> Eval<()> {
        if !index.visited_elements.insert(element) {
            return Ok(());
        }
        m.tick()?;
        m.registers[self.register] = element;
        for (test, truth) in &self.tests {
            if value_if_defined(m, test)? == Some(Id::bool(!truth)) {
                return Ok(());
            }
        }

        let mut hash = GOLDEN;
        for (position, (key, _)) in self.keys.iter().enumerate() {
            let Some(value) = value_if_defined(m, key)? else {
                index.unkeyed.push(element);
                return Ok(());
            };
            let class = |value: Id| m.heap.arena.class(value);
            if !index.samples.iter().any(|sample| sample.0 == position && class(sample.1) == class(value)) {
                index.samples.push((position, value));
            }
            hash = hash_step(hash, value);
        }
        index.buckets.entry(hash).or_default().push(element);
        Ok(())
    }
}

impl Index {
    /// The elements of the set that may have these keys; `None` if the set is to be scanned.
    fn find(&self, m: &Machine<'_>, set: Id, keys: &[Id]) -> Option<Vec<Id>> {
        // An equation between values of different classes is not false, but an error.
        if !self.samples.iter().all(|(position, sample)| m.are_comparable(*sample, keys[*position])) {
            return None;
        }

        let bucket = self.buckets.get(&keys.iter().copied().fold(GOLDEN, hash_step)).map_or(&[][..], |it| it);
        let is_selective = (bucket.len() + self.unkeyed.len()) * MIN_SELECTIVITY <= m.heap.arena.size(set);
        let members = bucket.iter().chain(&self.unkeyed).filter(|it| m.heap.arena.rank(set, **it).is_some());
        is_selective.then(|| members.copied().collect())
    }

    /// An estimate of its memory.
    pub(crate) fn n_bytes(&self) -> usize {
        32 * (self.visited_sets.len() + self.visited_elements.len()) + 64 * self.buckets.len()
    }
}

/// The value of an expression; `None` if it has none.
fn value_if_defined(m: &mut Machine<'_>, code: &Operand) -> Eval<Option<Id>> {
    let mark = m.heap.stack.len();
    match code.value(m).map_err(|_| m.take_failure()) {
        Ok(value) => Ok(Some(value)),
        Err(failure @ Failure::Limit(_)) => Err(m.abort(failure)),
        Err(Failure::Error { .. }) => {
            m.heap.stack.truncate(mark);
            Ok(None)
        }
    }
}
