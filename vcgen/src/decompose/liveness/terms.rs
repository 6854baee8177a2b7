//! Checks the terms of a liveness proof, and renames their locals to those of this decomposition.
//!
//! Invariant: a returned term reads no next state, is not temporal, and mentions only names that are in
//! scope.

use std::collections::BTreeMap;

use lang::sort::Sort;
use lang::typed::{Binder, Expr, ExprKind as K, LocalId};

use super::proof::{Order, Proof, Rank};
use crate::decompose::facts::is_constant;
use crate::decompose::property::is_temporal;
use crate::enabled::expand_enabled;
use crate::expr;
use crate::program::Program;

/// The names that are in scope at one point of a proof.
#[derive(Clone)]
pub(super) struct Importer<'p> {
    program: &'p Program,
    proof: &'p Proof,
    /// The local of the program for each local of the proof.
    names: BTreeMap<LocalId, LocalId>,
}

impl<'p> Importer<'p> {
    /// The scope of the Skolem constants `fixed`; `None` if those of the proof differ in number or sort.
    pub(super) fn new(program: &'p Program, proof: &'p Proof, fixed: &[Binder]) -> Option<Self> {
        let names: BTreeMap<_, _> =
            proof.fixed.iter().copied().zip(fixed.iter().map(|it| it.local)).collect();
        let has_sorts = names.iter().all(|(old, new)| proof.locals[*old].sort == program.sort_of(*new));
        (has_sorts && proof.fixed.len() == fixed.len()).then_some(Self { program, proof, names })
    }

    /// Brings a name into scope, as a fresh local.
    pub(super) fn bind(&mut self, name: LocalId) -> LocalId {
        let symbol = &self.proof.locals[name];
        let local = self.program.fresh(&symbol.name, symbol.sort.clone(), symbol.span);
        self.names.insert(name, local);
        local
    }

    /// Brings a variable with a constant domain into scope.
    pub(super) fn binder(&mut self, binder: &Binder) -> Option<Binder> {
        let domain = self.constant(binder.domain.as_ref()?)?;
        let local = self.bind(binder.local);
        let has_sort = domain.sort == Sort::Set(self.program.sort_of(local).into());
        has_sort.then_some(Binder { local, domain: Some(domain) })
    }

    pub(super) fn rank(&self, rank: &Rank) -> Option<Rank> {
        let mut inner = self.clone();
        let binders = rank.binders.iter().map(|it| inner.binder(it)).collect::<Option<_>>()?;
        let order = match &rank.order {
            Order::Growing(bound) => Order::Growing(inner.constant(bound)?),
            other => other.clone(),
        };
        Some(Rank { binders, term: inner.state_function(&rank.term)?, order, precedence: rank.precedence })
    }

    pub(super) fn predicate(&self, term: &Expr) -> Option<Expr> {
        self.state_function(term).filter(|it| it.sort == Sort::Bool)
    }

    pub(super) fn constant(&self, term: &Expr) -> Option<Expr> {
        self.state_function(term).filter(|it| is_constant(self.program, it) && !is_temporal(self.program, it))
    }

    fn state_function(&self, term: &Expr) -> Option<Expr> {
        let is_in_scope = expr::free_locals(term).iter().all(|local| self.names.contains_key(local));
        let term = is_in_scope.then(|| self.rename(term))?;
        let expanded = expand_enabled(self.program, &term);
        (!is_temporal(self.program, &expanded) && !expr::mentions_next(self.program, &expanded))
            .then_some(term)
    }

    fn rename(&self, term: &Expr) -> Expr {
        if let K::Local(local) = term.kind {
            return self.program.local_expr(self.names[&local]);
        }
        if term.binders().is_empty() {
            return expr::map_children(term, &mut |child| self.rename(child));
        }
        let mut inner = self.clone();
        let rename = |binder: &Binder| Binder {
            domain: binder.domain.as_ref().map(|domain| self.rename(domain)),
            local: inner.bind(binder.local),
        };
        let mut binders: Vec<Binder> = term.binders().iter().map(rename).collect();
        let kind = match &term.kind {
            K::Quantifier(quantifier, _, body) => K::Quantifier(*quantifier, binders, inner.rename(body)),
            K::SetMap(element, _) => K::SetMap(inner.rename(element), binders),
            K::Choose(_, body) => K::Choose(binders.remove(0), inner.rename(body)),
            K::SetFilter(_, body) => K::SetFilter(binders.remove(0), inner.rename(body)),
            K::Function(_, body) => K::Function(binders.remove(0), inner.rename(body)),
            _ => unreachable!("only these bind names"),
        };
        Expr::new(kind, term.sort.clone(), term.span)
    }
}
