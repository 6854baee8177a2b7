//! Bidirectional type checking with sets as types: shows that a value is in a set by recursion on the value, from
//! the memberships that the invariants and guards state.
//!
//! Sound: each rule is a theorem of set theory. For example, `[g EXCEPT ![i] = v]` is in `[D -> R]` if `g` is and
//! `v` is in `R`; and `g[i]` is then in `R` if `i` is in `D`. Conditions of `IF` are ignored. Rewriting decides
//! the rest.

use std::collections::BTreeSet;

use indexmap::IndexMap;
use lang::sort::Sort;
use lang::typed::alpha::{AlphaEquivalent, is_alpha_equivalent};
use lang::typed::{Arithmetic, Binder, BuiltinSet, Expr, ExprKind as K, Time};

use crate::expr;
use crate::program::Program;
use crate::rewrite::{Known, rewrite};

/// A term and a set that it is in, if a formula is `t \in S` or `t \subseteq S`.
pub(super) fn as_membership(formula: &Expr) -> Option<(&Expr, Expr)> {
    match &formula.kind {
        K::In(term, set) => Some((term, set.clone())),
        K::SubsetEq(term, set) => Some((term, powerset(set))),
        _ => None,
    }
}

fn powerset(set: &Expr) -> Expr {
    Expr::new(K::Powerset(set.clone()), Sort::Set(set.sort.clone().into()), set.span)
}

/// A type checker for the values of one step.
#[derive(Clone)]
pub(super) struct TypeChecker<'a> {
    program: &'a Program,
    known: Known,
    /// True formulas, of which the memberships are used.
    facts: Vec<Expr>,
    /// The positions of the facts that have been used.
    pub(super) used: BTreeSet<usize>,
    checked: IndexMap<(AlphaEquivalent, AlphaEquivalent), bool>,
    synthesized: IndexMap<AlphaEquivalent, Vec<Expr>>,
}

impl<'a> TypeChecker<'a> {
    pub(super) fn new(program: &'a Program, known: Known, facts: Vec<Expr>) -> Self {
        Self {
            program,
            known,
            facts,
            used: BTreeSet::new(),
            checked: IndexMap::new(),
            synthesized: IndexMap::new(),
        }
    }

    /// Whether the rules show that a value is in a set.
    pub(super) fn check(&mut self, value: &Expr, set: &Expr) -> bool {
        let key = (AlphaEquivalent(value.clone()), AlphaEquivalent(set.clone()));
        if let Some(holds) = self.checked.get(&key) {
            return *holds;
        }
        let holds = self.check_uncached(value, &self.unfold_head(set));
        self.checked.insert(key, holds);
        holds
    }

    fn check_uncached(&mut self, value: &Expr, set: &Expr) -> bool {
        match (&value.kind, &set.kind) {
            (K::If(_, then, otherwise), _) => self.check(then, set) && self.check(otherwise, set),
            (_, K::Union(left, right)) if self.check(value, left) || self.check(value, right) => true,
            (K::Except(base, _, new), K::FunctionSet(_, range) | K::SequenceSet(range)) => {
                self.check(base, set) && self.check(new, range)
            }
            (K::FieldUpdate(base, field, new), _) => self
                .field_set(set, *field)
                .is_some_and(|range| self.check(base, set) && self.check(new, &range)),
            (K::Except(..), _) => false,
            (K::Record(_, shape, values), K::RecordSet(_, wanted, sets)) if shape == wanted => {
                values.iter().zip(sets).all(|(value, set)| self.check(value, set))
            }
            (
                K::Function(binder @ Binder { domain: Some(domain), .. }, body),
                K::FunctionSet(wanted, range),
            ) if is_alpha_equivalent(domain, wanted) => self.check_for_all(binder, domain, body, range),
            (K::SetEnum(items), K::Powerset(of)) => items.iter().all(|item| self.check(item, of)),
            (K::Union(left, right), K::Powerset(_)) => self.check(left, set) && self.check(right, set),
            (K::Minus(whole, _) | K::SetFilter(Binder { domain: Some(whole), .. }, _), K::Powerset(_)) => {
                self.check(whole, set)
            }
            (K::Arithmetic(Arithmetic::Add, left, right), K::Builtin(BuiltinSet::Nat))
                if self.check(left, set) && self.check(right, set) =>
            {
                true
            }
            (K::Apply(_, args, _), _) if args.is_empty() && self.holds(&expr::is_in(value, set)) => true,
            _ => match self.unfold(value) {
                Some(body) => self.check(&body, set),
                None => {
                    self.synthesize(value).iter().any(|known| self.is_subset(known, set))
                        || self.holds(&expr::is_in(value, set))
                }
            },
        }
    }

    /// Checks the body of a function for an arbitrary argument. The results are not kept, since the domain may be
    /// empty.
    fn check_for_all(&mut self, binder: &Binder, domain: &Expr, body: &Expr, range: &Expr) -> bool {
        let argument = self.program.fresh_constant(binder.local);
        let membership = expr::is_in(&argument, domain);
        let mut inner = self.clone();
        inner.known.assume(&rewrite(self.program, &self.known, &membership));
        inner.facts.push(membership);
        let holds = inner.check(&expr::substitute_one(self.program, body, binder.local, &argument), range);
        self.used.extend(inner.used.range(..self.facts.len()));
        holds
    }

    /// Sets that a value is in.
    fn synthesize(&mut self, value: &Expr) -> Vec<Expr> {
        let key = AlphaEquivalent(value.clone());
        if let Some(sets) = self.synthesized.get(&key) {
            return sets.clone();
        }
        // A fact such as `x \in x.next` must not lead back here.
        self.synthesized.insert(key.clone(), Vec::new());
        let mut sets = self.stated_sets(value);
        sets.extend(self.derived_sets(value));
        let sets: Vec<Expr> = sets.iter().map(|set| self.unfold_head(set)).collect();
        self.synthesized.insert(key, sets.clone());
        sets
    }

    /// The sets into which the facts put a term, and supersets of them.
    fn stated_sets(&mut self, term: &Expr) -> Vec<Expr> {
        let mut sets = Vec::new();
        for position in 0..self.facts.len() {
            let stated = as_membership(&self.facts[position]).filter(|(it, _)| is_alpha_equivalent(it, term));
            let Some((_, set)) = stated else { continue };
            self.used.insert(position);
            for of_set in self.synthesize(&set) {
                if let K::Powerset(superset) = &of_set.kind {
                    sets.push(superset.clone());
                }
            }
            sets.push(set);
        }
        sets
    }

    /// The sets that a value is in because of its form.
    fn derived_sets(&mut self, value: &Expr) -> Vec<Expr> {
        match &value.kind {
            K::Index(function, argument) => {
                let sets = self.synthesize(function);
                let range = |set: &Expr| match &set.kind {
                    K::FunctionSet(domain, range) if self.check(argument, domain) => Some(range.clone()),
                    _ => None,
                };
                sets.iter().filter_map(range).collect()
            }
            K::Field(record, field) => {
                self.synthesize(record).iter().filter_map(|set| self.field_set(set, *field)).collect()
            }
            K::Except(base, ..) | K::FieldUpdate(base, ..) | K::If(_, base, _) => {
                self.synthesize(base).into_iter().filter(|set| self.check(value, set)).collect()
            }
            _ => self.unfold(value).map_or_else(Vec::new, |body| self.synthesize(&body)),
        }
    }

    fn is_subset(&self, left: &Expr, right: &Expr) -> bool {
        is_alpha_equivalent(left, right)
            || self.holds(&expr::formula(K::SubsetEq(left.clone(), right.clone()), left.span))
    }

    /// The set of the values of a field, in a set of records that have it.
    fn field_set(&self, set: &Expr, field: usize) -> Option<Expr> {
        let K::RecordSet(id, shape, sets) = &set.kind else { return None };
        let fields = &self.program.module.sorts.records[*id].shapes[*shape];
        Some(sets[fields.iter().position(|it| *it == field)?].clone())
    }

    fn unfold(&self, e: &Expr) -> Option<Expr> {
        let K::Apply(operator, args, Time::Now) = &e.kind else { return None };
        (!self.program.is_recursive(*operator)).then(|| self.program.unfold(*operator, args, Time::Now))
    }

    fn unfold_head(&self, e: &Expr) -> Expr {
        self.unfold(e).map_or_else(|| e.clone(), |body| self.unfold_head(&body))
    }

    fn holds(&self, formula: &Expr) -> bool {
        expr::is_bool(&rewrite(self.program, &self.known, formula), true)
    }
}
