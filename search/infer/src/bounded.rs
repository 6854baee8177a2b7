//! Approximates properties for sampling: their quantifiers over `Nat` and `Int` get a finite range.
//!
//! Compiled code cannot evaluate a quantifier over an infinite set, and the interpreter is about twenty times
//! slower. The callers confirm with the interpreter that a property is false.
#![allow(clippy::wildcard_enum_match_arm, reason = "few forms are infinite sets of numbers")]

use std::collections::BTreeMap;

use eval::search::Predicate;
use lang::sort::Sort;
use lang::typed::{Binder, BuiltinSet, Expr, ExprKind as K, Module, Operator, OperatorId};
use vcgen::expr::map_children;

use crate::expr::unfold_call;
use crate::protocol::Protocol;

/// The ends of the range, which includes the integers of all instances.
const LOWEST: i128 = -1;
const HIGHEST: i128 = 5;

/// The approximations of the properties of a protocol, in the same order.
#[derive(Clone, Debug)]
pub(crate) struct BoundedClaims {
    pub(crate) of_states: Vec<Predicate>,
    pub(crate) of_steps: Vec<Expr>,
}

impl BoundedClaims {
    /// Approximates the properties, and adds to the module the copies of definitions that this needs.
    pub(crate) fn new(module: &mut Module, protocol: &Protocol) -> Self {
        let mut bounder = Bounder { module, copies: BTreeMap::new() };
        let of_state =
            |claim: &Predicate| Predicate { formula: bounder.bound(&claim.formula), ..claim.clone() };
        let of_states = protocol.claims.iter().map(of_state).collect();
        Self {
            of_states,
            of_steps: protocol.step_claims.iter().map(|(_, step)| bounder.bound(step)).collect(),
        }
    }
}

struct Bounder<'m> {
    module: &'m mut Module,
    /// The approximation of each definition so far, which is often the definition itself.
    copies: BTreeMap<OperatorId, OperatorId>,
}

impl Bounder<'_> {
    fn bound(&mut self, e: &Expr) -> Expr {
        let e = map_children(e, &mut |child| self.bound(child));
        let kind = match &e.kind {
            K::Quantifier(quantifier, binders, body) if binders.iter().any(|it| self.range(it).is_some()) => {
                let bounded =
                    |it: &Binder| Binder { domain: self.range(it).or(it.domain.clone()), ..it.clone() };
                K::Quantifier(*quantifier, binders.iter().map(bounded).collect(), body.clone())
            }
            K::Apply(id, args, time) => match self.copy(*id) {
                copy if copy == *id => return e,
                copy => K::Apply(copy, args.clone(), *time),
            },
            _ => return e,
        };
        Expr::new(kind, e.sort.clone(), e.span)
    }

    fn copy(&mut self, id: OperatorId) -> OperatorId {
        if let Some(copy) = self.copies.get(&id) {
            return *copy;
        }
        let original = self.module.operators[id].clone();
        let body = if original.recursive { original.body.clone() } else { self.bound(&original.body) };
        let is_same = body.same_node(&original.body);
        let copy = if is_same {
            id
        } else {
            self.module.operators.push(Operator { body, definition: None, ..original })
        };
        self.copies.insert(id, copy);
        copy
    }

    /// The finite range for a variable that ranges over `Nat` or `Int`.
    fn range(&self, binder: &Binder) -> Option<Expr> {
        let mut set = binder.domain.clone()?;
        while let Some(body) = Some(unfold_call(self.module, &set)).filter(|body| !body.same_node(&set)) {
            set = body;
        }
        let lowest = match set.kind {
            K::Builtin(BuiltinSet::Nat) => 0,
            K::Builtin(BuiltinSet::Int) => LOWEST,
            _ => return None,
        };
        let [low, high] = [lowest, HIGHEST].map(|end| Expr::new(K::Int(end), Sort::Int, set.span));
        Some(Expr::new(K::Range(low, high), set.sort.clone(), set.span))
    }
}
