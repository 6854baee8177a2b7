//! Describes the type of a value part by part, if no set of the module's vocabulary contains its observed values:
//! a function whose domain varies, such as a bag of messages, has no type `[S -> T]`.
//!
//! A *role* is a class of values that the module compares with or assigns to each other, such as ballots.
#![allow(clippy::wildcard_enum_match_arm, reason = "other values have no parts")]

use lang::sort::Sort;
use lang::typed::{Expr, ExprKind as K};
use vcgen::expr::{equal, is_in};

use super::guess::{Observed, TypeGuesser};
use crate::candidate::{BoundVariable, Candidate};
use crate::expr::{formula, local_expr, part_sorts, project};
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
                let bound = match &constant {
                    Some(set) => Some(equal(&domain, set)),
                    None => self
                        .guess_type(from, key_role, &keys)
                        .map(|set| formula(K::SubsetEq(domain.clone(), set), term)),
                };
                let (key, inner) = self.bind(constant.unwrap_or(domain), from, key_role, scope);
                let result = Expr::new(K::Index(term.clone(), key), (**to).clone(), term.span);
                let results = self.describe(&result, role, Part::Result, observed, &inner);
                bound.map(|it| clause(it, scope)).into_iter().chain(results).collect()
            }
            Sort::Set(of) => {
                let element_role = self.roles.part(role, Part::Element);
                let (element, inner) = self.bind(term.clone(), of, element_role, scope);
                self.describe(&element, role, Part::Element, observed, &inner)
            }
            Sort::Record(_) | Sort::Tuple(_) => {
                let is_in_all = |at: &usize| match term.sort {
                    Sort::Record(id) => {
                        self.module.sorts.records[id].shapes.iter().all(|shape| shape.contains(at))
                    }
                    _ => true,
                };
                let fields: Vec<usize> =
                    (0..part_sorts(self.module, &term.sort).len()).filter(is_in_all).collect();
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
