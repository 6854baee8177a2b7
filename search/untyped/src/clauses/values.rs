//! The sampled states and the constants as interned values, which are cheap to compare and to take apart.

use std::collections::BTreeMap;

use checker::Value;
use indexmap::IndexSet;
use rustc_hash::FxBuildHasher;

use super::Vocabulary;
use crate::samples::Samples;

/// An interned value.
pub(super) type Id = usize;

#[derive(PartialEq, Eq, Hash)]
enum Node {
    Scalar(Value),
    Set(Vec<Id>),
    /// Its keys and its values.
    Function(Vec<Id>, Vec<Id>),
}

#[derive(Default)]
pub(super) struct Values {
    nodes: IndexSet<Node, FxBuildHasher>,
    /// The value of each variable in each state.
    pub(super) states: Vec<Vec<Id>>,
    /// The instance of each state.
    pub(super) instances: Vec<usize>,
    /// The value of each constant in each instance.
    by_instance: BTreeMap<String, Vec<Option<Id>>>,
    /// The constants that have the same value in all.
    pub(super) constants: BTreeMap<String, Id>,
}

impl Values {
    pub(super) fn new(vocabulary: &Vocabulary, all: &[&dyn Samples]) -> Self {
        let (mut this, texts) = (Self::default(), vocabulary.constants());
        for (instance, samples) in all.iter().enumerate() {
            for state in samples.states() {
                let state = state.iter().map(|it| this.intern(it)).collect();
                this.states.push(state);
                this.instances.push(instance);
            }

            for (text, value) in texts.iter().zip(samples.values(&texts)) {
                let id = value.map(|it| this.intern(&it));
                this.by_instance.entry(text.clone()).or_default().push(id);
            }
        }

        let same = this.by_instance.iter().filter(|(_, ids)| ids.iter().all(|it| *it == ids[0]));
        this.constants = same.filter_map(|(text, ids)| Some((text.clone(), ids[0]?))).collect();
        this
    }

    /// The value of a constant in the instance of a state.
    pub(super) fn constant_in(&self, text: &str, state: usize) -> Option<Id> {
        self.by_instance.get(text)?[self.instances[state]]
    }

    pub(super) fn intern(&mut self, value: &Value) -> Id {
        let node = match value {
            Value::Set(members) => Node::Set(members.iter().map(|it| self.intern(it)).collect()),
            Value::Function(pairs) => {
                let (keys, values) =
                    pairs.iter().map(|(key, value)| (self.intern(key), self.intern(value))).unzip();
                Node::Function(keys, values)
            }
            _ => Node::Scalar(value.clone()),
        };
        self.nodes.insert_full(node).0
    }

    pub(super) fn number(&self, id: Id) -> Option<i64> {
        if let Node::Scalar(Value::Int(number)) = self.nodes[id] { Some(number) } else { None }
    }

    /// The members of a set, or the keys of a function.
    pub(super) fn members(&self, id: Id) -> Option<&[Id]> {
        match &self.nodes[id] {
            Node::Set(all) | Node::Function(all, _) => Some(all),
            Node::Scalar(_) => None,
        }
    }

    pub(super) fn apply(&self, function: Id, key: Id) -> Option<Id> {
        let Node::Function(keys, values) = &self.nodes[function] else { return None };
        Some(values[keys.iter().position(|it| *it == key)?])
    }
}
