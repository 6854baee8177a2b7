//! Describes the type of a value part by part, if no set of the module's vocabulary contains its observed values:
//! a function whose domain varies, such as a bag of messages, has no type `[S -> T]`.
//!
//! A *role* is a class of values that the module compares with or assigns to each other, such as ballots.
#![allow(clippy::wildcard_enum_match_arm, reason = "other values have no parts")]

use lang::sort::Sort;
use lang::typed::{Expr, ExprKind as K};
use vcgen::expr::{equal, is_in, sequence_formulas};

use super::guess::{Observed, TypeGuesser, are_sequences};
use crate::candidate::{BoundVariable, Candidate};
use crate::expr::{formula, local_expr, may_be_infinite, part_sorts, project};
use crate::vocabulary::roles::{Part, Role};

/// The maximum number of nested quantifiers.
const MAX_DEPTH: usize = 4;

impl TypeGuesser<'_> {
    /// Clauses that give the types of the parts of `term`, which may mention the variables in `scope`.
    pub(super) fn describe_parts(
        &mut self,
        term: &Expr,
        role: Role,
        observed: &Observed<'_>,
        scope: &[BoundVariable],
    ) -> Vec<Candidate> {
        match &term.sort {
            _ if scope.len() == MAX_DEPTH => Vec::new(),
            Sort::Function(from, to) => {
                let (key_role, keys) =
                    (self.roles.part(role, Part::Argument), self.parts(observed, Part::Argument));
                let domain = self.set(K::Domain(term.clone()), from);
                let constant = self.constant_domain(from, role, observed);
                let is_sequence = self.vocabulary.sequences.contains(&role) && are_sequences(observed);
                let bound = match &constant {
                    Some(set) => vec![equal(&domain, set)],
                    None if is_sequence => sequence_formulas(term).into(),
                    None => {
                        let keys = self.guess_type(from, key_role, &keys);
                        Vec::from_iter(keys.map(|set| formula(K::SubsetEq(domain.clone(), set), term)))
                    }
                };
                let (key, inner) = self.bind(constant.unwrap_or(domain), from, key_role, scope);
                let result = Expr::new(K::Index(term.clone(), key), (**to).clone(), term.span);
                let results = self.describe(&result, role, Part::Result, observed, &inner);
                bound.into_iter().map(|it| clause(it, scope)).chain(results).collect()
            }
            Sort::Set(of) => {
                let element_role = self.roles.part(role, Part::Element);
                let (element, inner) = self.bind(term.clone(), of, element_role, scope);
                self.describe(&element, role, Part::Element, observed, &inner)
            }
            Sort::Record(_) | Sort::Tuple(_) => {
                let fields = self.common_fields(&term.sort);
                let describe = |at| {
                    self.describe(&project(self.module, term, at), role, Part::Field(at), observed, scope)
                };
                fields.into_iter().flat_map(describe).collect()
            }
            _ => Vec::new(),
        }
    }

    /// Clauses that give the type of `term`, which is this part of the observed values of the role `whole`.
    fn describe(
        &mut self,
        term: &Expr,
        whole: Role,
        part: Part,
        observed: &Observed<'_>,
        scope: &[BoundVariable],
    ) -> Vec<Candidate> {
        let (role, observed) = (self.roles.part(whole, part), self.parts(observed, part));
        match self.guess_type(&term.sort, role, &observed) {
            Some(set) => vec![clause(is_in(term, &set), scope)],
            None => self.describe_parts(term, role, &observed, scope),
        }
    }

    /// Clauses that say that the sets in `term` are finite, if the module needs that of sets with such members.
    pub(super) fn describe_finite(
        &mut self,
        term: &Expr,
        role: Role,
        scope: &[BoundVariable],
    ) -> Vec<Candidate> {
        match &term.sort {
            _ if scope.len() == MAX_DEPTH => Vec::new(),
            Sort::Function(from, to) => {
                let [key_role, result_role] =
                    [Part::Argument, Part::Result].map(|it| self.roles.part(role, it));
                let (key, inner) = self.bind(self.set(K::Domain(term.clone()), from), from, key_role, scope);
                let result = Expr::new(K::Index(term.clone(), key), (**to).clone(), term.span);
                self.describe_finite(&result, result_role, &inner)
            }
            Sort::Set(of) => {
                let element_role = self.roles.part(role, Part::Element);
                let is_needed = self.vocabulary.measured.contains(&element_role)
                    && may_be_infinite(self.module, &term.sort);
                let own = is_needed.then(|| clause(formula(K::IsFinite(term.clone()), term), scope));

                let (element, inner) = self.bind(term.clone(), of, element_role, scope);
                own.into_iter().chain(self.describe_finite(&element, element_role, &inner)).collect()
            }
            Sort::Record(_) | Sort::Tuple(_) => {
                let mut clauses = Vec::new();
                for at in self.common_fields(&term.sort) {
                    let field_role = self.roles.part(role, Part::Field(at));
                    clauses.extend(self.describe_finite(&project(self.module, term, at), field_role, scope));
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
