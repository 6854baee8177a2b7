//! Moving values out of a heap and into one: as trees ([`Value`]), or from arena to arena.

use indexmap::IndexMap;
use rustc_hash::FxBuildHasher;

use super::{Arena, Heap, Id, Kind, characters};
use crate::stack::with_stack;
use crate::value::Value;

impl Heap {
    /// Copies values into a new arena, for another heap to adopt, and replaces their ids by those there.
    pub(crate) fn extract<'r>(&self, roots: impl IntoIterator<Item = &'r mut Id>) -> Arena {
        let mut copy = Self::new(self.symbols.clone());
        copy.adopt(&self.arena, roots);
        copy.arena
    }

    /// Copies values from another arena, and replaces their ids by those in this heap.
    pub(crate) fn adopt<'r>(&mut self, from: &Arena, roots: impl IntoIterator<Item = &'r mut Id>) {
        let mut copied = Copied::default();
        roots.into_iter().for_each(|root| *root = self.copy(from, *root, &mut copied));
    }

    fn copy(&mut self, from: &Arena, id: Id, copied: &mut Copied) -> Id {
        let Some((kind, words)) = from.entry(id) else { return id };
        if let Some(known) = copied.get(&id) {
            return *known;
        }
        let mark = self.stack.len();
        for word in words {
            let is_child = kind.has_children() && word.is_in_arena();
            let word = if is_child { with_stack(|| self.copy(from, *word, copied)) } else { *word };
            self.stack.push(word);
        }
        let copy = self.finish(kind, mark);
        copied.insert(id, copy);
        copy
    }

    /// The value as a tree.
    pub(crate) fn export(&self, id: Id) -> Value {
        if let Some(number) = self.arena.int(id) {
            return Value::Int(number);
        }
        if let Some(text) = self.text(id) {
            return Value::Str(text);
        }
        if let Some(index) = id.as_model_value() {
            return Value::Model(self.symbols.model_values[index].clone());
        }
        if let Some(items) = self.arena.set(id) {
            return with_stack(|| Value::Set(items.iter().map(|item| self.export(*item)).collect()));
        }
        with_stack(|| match self.arena.entry(id) {
            Some((Kind::Symbolic, words)) => Value::Symbolic(characters(words)),
            Some(_) => {
                let pairs = self.arena.pairs(id).into_iter();
                Value::Function(pairs.map(|(key, value)| (self.export(key), self.export(value))).collect())
            }
            None if id == Id::UNSET => Value::Symbolic("(no value)".to_owned()),
            None => Value::Bool(id == Id::TRUE),
        })
    }

    /// Interns a tree, whose sets and functions may be in any order. An unknown model value becomes symbolic.
    pub(crate) fn import(&mut self, value: &Value) -> Id {
        match value {
            Value::Bool(truth) => Id::bool(*truth),
            Value::Int(number) => self.int(*number),
            Value::Str(text) => self.string(text),
            Value::Model(name) => match self.symbols.model_values.get_index_of(name) {
                Some(index) => Id::model_value(index),
                None => self.import(&Value::Symbolic(name.clone())),
            },
            Value::Symbolic(text) => self.intern(Kind::Symbolic, text.chars().map(|c| Id(c.into()))),
            Value::Set(items) => {
                let items: Vec<Id> = items.iter().map(|item| self.import(item)).collect();
                self.set_of(items)
            }
            Value::Function(pairs) => {
                let pairs = pairs.iter().map(|(key, value)| (self.import(key), self.import(value))).collect();
                self.function_of(pairs)
            }
        }
    }
}

/// The copy of each entry so far.
type Copied = IndexMap<Id, Id, FxBuildHasher>;
