//! The sampled states and the constants as interned values, which are cheap to compare and to take apart.

use std::collections::BTreeMap;

use checker::Value;
use indexmap::IndexSet;
use rustc_hash::FxBuildHasher;

use super::Vocabulary;
use crate::proposals::Samples;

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
    pub(super) constants: BTreeMap<String, Id>,
}

impl Values {
    pub(super) fn new(vocabulary: &Vocabulary, samples: &dyn Samples) -> Self {
        let mut this = Self::default();
        this.states =
            samples.states().iter().map(|state| state.iter().map(|it| this.intern(it)).collect()).collect();

        let texts = vocabulary.constants();
        for (text, value) in texts.iter().zip(samples.values(&texts)) {
            let id = value.map(|it| this.intern(&it));
            this.constants.extend(id.map(|id| (text.clone(), id)));
        }
        this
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
