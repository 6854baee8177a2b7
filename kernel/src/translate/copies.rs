//! Gives equal copies of a recursive definition one symbol.
//!
//! Resolution copies a definition for each operator that is passed to it, so two calls with the same `LAMBDA` apply
//! different definitions. The laws of a recursion compare only calls of one symbol.

use lang::ids::Id;
use lang::resolved::DefId;

use super::{Translator, is_mutually_recursive};
use crate::binding::rename;
use crate::rules::mentions;
use crate::term::{Op, Symbol};

impl Translator<'_> {
    /// The uninterpreted operator of a recursive definition.
    pub(super) fn symbol(&self, id: DefId) -> Op {
        Op::Symbol(Symbol::Recursive(id.index()), self.module.defs[id].name.as_str().into())
    }

    /// The first definition of which this one is an [equal copy](Self::is_copy).
    pub(super) fn original(&mut self, id: DefId) -> DefId {
        let Some(originals) = self.originals.as_mut().filter(|_| self.visibility.is_none()) else {
            return id;
        };
        let module = self.module;
        *originals.entry(id).or_insert_with(|| {
            let mut plain = Self { originals: None, ..Self::new(module) };
            module.defs.ids().take(id.index()).find(|other| plain.is_copy(id, *other)).unwrap_or(id)
        })
    }

    /// Whether two recursive definitions denote the same operator.
    ///
    /// - Side conditions:
    ///   1. They come from the same text, so both are operators or both are functions, and have equally many parameters.
    ///   2. Their bodies are equal if each has the same symbol for itself.
    ///   3. Neither calls the other, directly or not.
    /// - Soundness: the meaning of a recursive definition is a choice among the solutions of its equation, and both
    ///   have the same equation.
    fn is_copy(&mut self, id: DefId, other: DefId) -> bool {
        let [own, its] = [id, other].map(|it| &self.module.defs[it]);
        // Side condition 1.
        if !its.recursive || own.span != its.span || own.params.len() != its.params.len() {
            return false;
        }
        let params = self.parameters(id);
        let (Ok(own), Ok(its)) = (self.body(id, &params), self.body(other, &params)) else { return false };

        // Side condition 2. The result has no call of `other`, so neither has `own`.
        let is_equal = own == rename(&its, &self.symbol(other), &self.symbol(id));
        // Side condition 3. Both call the same further definitions, so one that calls either is mutually recursive with it.
        is_equal
            && !mentions(&its, &self.symbol(id))
            && ![id, other].into_iter().any(|it| is_mutually_recursive(self.module, it))
    }
}
