//! States that the sets in a variable are finite. No finite instance has a counterexample that asks for that.
//!
//! A *role* is a class of values that the module compares with or assigns to each other, such as ballots.
#![allow(clippy::wildcard_enum_match_arm, reason = "other values have no parts")]

use lang::sort::Sort;
use lang::typed::{Expr, ExprKind as K, Module};

use crate::candidate::{BoundVariable, Candidate};
use crate::expr::{formula, local_expr, may_be_infinite, part_sorts, project};
use crate::vocabulary::Vocabulary;
use crate::vocabulary::roles::{Part, Role, Roles};

/// The maximum number of nested quantifiers.
const MAX_DEPTH: usize = 4;

/// Builds the clauses.
pub(super) struct Finiteness<'m> {
    pub(super) module: &'m Module,
    pub(super) vocabulary: &'m Vocabulary,
    pub(super) roles: Roles,
}

impl Finiteness<'_> {
    /// Clauses that say that the sets in `term` are finite, if the module needs that of sets with such members.
    pub(super) fn clauses(&mut self, term: &Expr, role: Role, scope: &[BoundVariable]) -> Vec<Candidate> {
        match &term.sort {
            _ if scope.len() == MAX_DEPTH => Vec::new(),
            Sort::Function(from, to) => {
                let [key_role, result_role] =
                    [Part::Argument, Part::Result].map(|it| self.roles.part(role, it));
                let domain = Expr::new(K::Domain(term.clone()), Sort::Set(from.clone()), term.span);
                let (key, inner) = self.bind(domain, from, key_role, scope);
                let result = Expr::new(K::Index(term.clone(), key), (**to).clone(), term.span);
                self.clauses(&result, result_role, &inner)
            }
            Sort::Set(of) => {
                let element_role = self.roles.part(role, Part::Element);
                let is_needed = self.vocabulary.measured.contains(&element_role)
                    && may_be_infinite(self.module, &term.sort);
                let own = is_needed.then(|| clause(formula(K::IsFinite(term.clone()), term), scope));

                let (element, inner) = self.bind(term.clone(), of, element_role, scope);
                own.into_iter().chain(self.clauses(&element, element_role, &inner)).collect()
            }
            Sort::Record(_) | Sort::Tuple(_) => {
                let mut clauses = Vec::new();
                for at in self.common_fields(&term.sort) {
                    let field_role = self.roles.part(role, Part::Field(at));
                    clauses.extend(self.clauses(&project(self.module, term, at), field_role, scope));
                }
                clauses
            }
            _ => Vec::new(),
        }
    }

    /// The positions of the fields that all records or tuples of a sort have.
    fn common_fields(&self, sort: &Sort) -> Vec<usize> {
        let is_in_all = |at: &usize| match sort {
            Sort::Record(id) => self.module.sorts.records[*id].shapes.iter().all(|shape| shape.contains(at)),
            _ => true,
        };
        (0..part_sorts(self.module, sort).len()).filter(is_in_all).collect()
    }

    /// A new variable that ranges over a set, and the scope with it.
    fn bind(
        &self,
        set: Expr,
        sort: &Sort,
        role: Role,
        scope: &[BoundVariable],
    ) -> (Expr, Vec<BoundVariable>) {
        let local = self.vocabulary.bound_variables[sort][scope.len()];
        (local_expr(self.module, local), [scope, &[BoundVariable { local, set, role }]].concat())
    }
}

fn clause(atom: Expr, scope: &[BoundVariable]) -> Candidate {
    Candidate { bound_variables: scope.to_vec(), literals: vec![(atom, true)], cost: 0 }
}
