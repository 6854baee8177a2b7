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

use super::support::Support;
use super::{Translator, reach};
use crate::Result;
use crate::binding::substitute;
use crate::logic::{as_formula, binder, equal, unary};
use crate::term::{Level, Op, Symbol, Term};

/// A variable that counts the steps of a behavior.
pub(crate) const POSITION: Op = Op::Variable(usize::MAX, Time::Now);

/// Which definitions the current formula of a written proof shows.
#[derive(Default)]
pub(super) struct Visibility {
    /// The cited definitions.
    expanded: BTreeSet<DefId>,
    /// The definitions that each one reaches.
    callees: BTreeMap<DefId, BTreeSet<DefId>>,
    /// The signature of each definition that has been hidden.
    signatures: BTreeMap<DefId, Signature>,
    /// A constant for each variable that a step declares.
    pub(super) declared: BTreeMap<LocalId, Term>,
    /// Whether an expanded formula keeps its name as a label.
    has_labels: bool,
}

/// What the symbol of a hidden definition needs besides its arguments.
#[derive(Clone)]
struct Signature {
    /// The variables that the body reads in either state, or the position if it is a temporal formula.
    reads: Vec<Term>,
    is_formula: bool,
}

impl<'a> Translator<'a> {
    /// A translator for written proofs. With `has_labels`, expanded formulas keep their names.
    pub(crate) fn for_proofs(module: &'a Module, has_labels: bool) -> Self {
        Self {
            support: Support::new(module, true),
            visibility: Some(Visibility { has_labels, ..Visibility::default() }),
            ..Self::new(module)
        }
    }

    /// Runs a translation with these definitions cited.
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
        let reached = callees.entry(id).or_insert_with(|| reach(self.module, id).0);
        reached.intersection(expanded).copied().collect()
    }

    /// An application of a definition in a written proof.
    pub(super) fn cited_call(&mut self, id: DefId, args: Vec<Term>) -> Result<Term> {
        let def = &self.module.defs[id];
        let is_hidden = self.module.proofs.opaque.contains(&id) && !self.visibility().expanded.contains(&id);
        if def.recursive {
            let is_function = self.module.proofs.functions.contains(&id);
            return if is_function && !is_hidden {
                self.recursive_function(id, &args)
            } else {
                self.call(id, args)
            };
        }

        // A symbol gets the values of its arguments in the current state, and so stands only for a body that needs no others.
        let reads_arguments_now = def.body.level < resolved::Level::Temporal && !def.primed.contains(&true);
        if is_hidden && (reads_arguments_now || args.iter().all(|arg| arg.level == Level::Constant)) {
            return self.hidden_call(id, args);
        }

        let body = self.body(id, &args)?;
        let is_named = self.visibility().has_labels
            && body.is_formula()
            && (args.is_empty() || body.op == Op::And || def.body.level == resolved::Level::Action);
        Ok(if is_named { unary(Op::Label(def.name.as_str().into()), &body) } else { body })
    }

    /// Expands `f[x \in S] == e`, which defines `f` as `CHOOSE f : f = [x \in S |-> e]`.
    fn recursive_function(&mut self, id: DefId, args: &[Term]) -> Result<Term> {
        let call = self.call(id, args.to_vec())?;
        // Inside its own body, the function is the symbol.
        if !self.open.insert(id) {
            return Ok(call);
        }
        let body = self.body(id, args);
        self.open.remove(&id);
        let body = body?;

        let choice = binder(Op::Choose, &Term::leaf(Op::Anything), |function| {
            equal(function, &substitute(&body, &IndexMap::from([(call.clone(), function.clone())])))
        });
        // A call with other arguments is not the chosen function, so the equation would not define it.
        let has_other_calls = choice.subterms().iter().any(|part| part.op == call.op);
        Ok(if has_other_calls { call } else { choice })
    }

    /// An application of `f[x \in S] == e` as a written proof sees it, and its body with the symbol for `f`.
    pub(crate) fn function_with_body(&mut self, id: DefId, args: &[Term]) -> Result<[Term; 2]> {
        let function = self.cited_call(id, args.to_vec())?;
        self.open.insert(id);
        let body = self.body(id, args);
        self.open.remove(&id);
        Ok([function, body?])
    }

    /// The symbol of a hidden definition, applied to its arguments and to all else that it reads.
    fn hidden_call(&mut self, id: DefId, args: Vec<Term>) -> Result<Term> {
        let Signature { reads, is_formula } = self.signature_of(id)?;
        let name = self.module.defs[id].name.as_str().into();
        let symbol = Term::new(Op::Symbol(Symbol::Recursive(id.index()), name), [args, reads].concat());
        Ok(if is_formula { as_formula(symbol) } else { symbol })
    }

    fn signature_of(&mut self, id: DefId) -> Result<Signature> {
        if let Some(known) = self.visibility().signatures.get(&id) {
            return Ok(known.clone());
        }

        let all_definitions = &self.module.proofs.opaque;
        let body = self.expanding(all_definitions, |this| this.body(id, &this.parameters(id)))?;
        let reads = if body.level == Level::Temporal {
            vec![Term::leaf(POSITION)]
        } else {
            body.subterms().into_iter().filter(|part| matches!(part.op, Op::Variable(..))).collect()
        };

        let signature = Signature { reads, is_formula: body.is_formula() };
        self.visibility().signatures.insert(id, signature.clone());
        Ok(signature)
    }
}
