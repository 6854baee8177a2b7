//! The definitions in a written proof, which stay opaque unless they are cited.
//!
//! Sound: an opaque definition is a symbol whose arguments are all that its value depends on. These are its own arguments, each
//! variable that it reads in either state, and for a temporal formula the position in the behavior. An operator that may
//! evaluate an argument in another state is expanded, unless its arguments are constants.

use std::collections::{BTreeMap, BTreeSet};

use indexmap::IndexMap;
use lang::ids::Id;
use lang::resolved::{self, DefId, LocalId, Module};
use lang::typed::Time;

use super::{Translator, reach};
use crate::Result;
use crate::binding::substitute;
use crate::logic::{as_formula, binder, equal, unary};
use crate::term::{Level, Op, Symbol, Term};

/// A variable that counts the steps of a behavior.
pub(crate) const POSITION: Op = Op::Variable(usize::MAX, Time::Now);

#[derive(Default)]
pub(super) struct Visibility {
    expanded: BTreeSet<DefId>,
    callees: BTreeMap<DefId, BTreeSet<DefId>>,
    /// The variables that a definition reads, and whether it is a formula.
    signatures: BTreeMap<DefId, (Vec<Term>, bool)>,
    /// A constant for each variable that a step declares.
    pub(super) declared: BTreeMap<LocalId, Term>,
    /// Whether an expanded formula keeps its name as a label.
    has_labels: bool,
}

impl<'a> Translator<'a> {
    pub(crate) fn for_proofs(module: &'a Module, has_labels: bool) -> Self {
        Self { visibility: Some(Visibility { has_labels, ..Visibility::default() }), ..Self::new(module) }
    }

    pub(crate) fn expanding<T>(&mut self, expanded: &BTreeSet<DefId>, run: impl FnOnce(&mut Self) -> T) -> T {
        let outer = std::mem::replace(&mut self.visibility().expanded, expanded.clone());
        let result = run(self);
        self.visibility().expanded = outer;
        result
    }

    fn visibility(&mut self) -> &mut Visibility {
        self.visibility.as_mut().expect("the translator is for written proofs")
    }

    /// The expanded definitions on which the translation of a body depends.
    pub(super) fn expanded_in(&mut self, id: DefId) -> BTreeSet<DefId> {
        let Some(Visibility { expanded, callees, .. }) = &mut self.visibility else { return BTreeSet::new() };
        &*callees.entry(id).or_insert_with(|| reach(self.module, id).0) & &*expanded
    }

    /// An application of a definition in a written proof.
    pub(super) fn cited_call(&mut self, id: DefId, args: Vec<Term>) -> Result<Term> {
        let (def, proofs) = (&self.module.defs[id], &self.module.proofs);
        let is_opaque = proofs.opaque.contains(&id) && !self.visibility().expanded.contains(&id);
        let is_by_value = def.body.level < resolved::Level::Temporal && !def.primed.contains(&true);
        if def.builtin.is_some() {
            return Err(format!("`{}` is random", def.name));
        }

        if def.recursive {
            let call = self.call(id, args.clone())?;
            if is_opaque || !proofs.functions.contains(&id) || !self.open.insert(id) {
                return Ok(call);
            }
            // `f[x \in S] == e` defines `f` as `CHOOSE f : f = [x \in S |-> e]`.
            let body = self.body(id, &args);
            self.open.remove(&id);
            let (body, anything) = (body?, Term::leaf(Op::Anything));
            let choice = binder(Op::Choose, &anything, |f| {
                equal(f, &substitute(&body, &IndexMap::from([(call.clone(), f.clone())])))
            });
            return Ok(if choice.subterms().iter().any(|it| it.op == call.op) { call } else { choice });
        }
        if !(is_opaque && (is_by_value || args.iter().all(|it| it.level == Level::Constant))) {
            let body = self.body(id, &args)?;
            let is_named = self.visibility().has_labels
                && body.is_formula()
                && (args.is_empty() || body.op == Op::And || def.body.level == resolved::Level::Action);
            return Ok(if is_named { unary(Op::Label(def.name.as_str().into()), &body) } else { body });
        }

        if !self.visibility().signatures.contains_key(&id) {
            let body = self.expanding(&proofs.opaque, |it| it.body(id, &it.parameters(id)))?;
            let read = body.subterms().into_iter().filter(|it| matches!(it.op, Op::Variable(..)));
            let read =
                if body.level == Level::Temporal { vec![Term::leaf(POSITION)] } else { read.collect() };
            self.visibility().signatures.insert(id, (read, body.is_formula()));
        }
        let (read, is_formula) = self.visibility().signatures[&id].clone();
        let symbol = Term::new(
            Op::Symbol(Symbol::Recursive(id.index()), def.name.as_str().into()),
            [args, read].concat(),
        );
        Ok(if is_formula { as_formula(symbol) } else { symbol })
    }
}
