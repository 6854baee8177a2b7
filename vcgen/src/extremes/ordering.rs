//! The rule for least and greatest witnesses of `\E x \in S : A(x) /\ U(x)`, where `U` compares `x` with its rivals.
//!
//! A *candidate* is a member of `S` that satisfies `A`, and a *key* is an integer term in `x`. If there are candidates
//! and their keys are bounded, one of them has the greatest key. It is a witness if every such candidate satisfies
//! `U`, which is a first-order formula. Likewise for the least key.
//!
//! Sound for any key, direction and division into `A` and `U`. So these are only guessed, and the spelling of `U` does
//! not matter.

use lang::sort::Sort;
use lang::typed::alpha::is_alpha_equivalent;
use lang::typed::{Binder, Comparison, Expr, ExprKind as K, LocalId, Quantifier};

use crate::expr;
use crate::program::Program;
use crate::rewrite::rewrite_closed;

/// An existential that appears to ask for the candidate with the greatest or least key.
pub(crate) struct Extreme {
    pub(super) set: Expr,
    pub(crate) is_least: bool,
    /// The variable that ranges over the set, and which `is_candidate` and `key` mention.
    element: Binder,
    is_candidate: Expr,
    key: Expr,
    /// That every extreme candidate is a witness; `None` if the existential says just that it is extreme.
    suffices: Option<Expr>,
    /// Whether the rivals are restricted as the witness is, or by a relation to it.
    pub(crate) has_selected_rivals: bool,
}

impl Extreme {
    pub(super) fn of(program: &Program, binder: &Binder, body: &Expr) -> Option<Self> {
        let (witness, span) = (program.local_expr(binder.local), body.span);
        let mut parts = expr::conjuncts(body);
        let set = binder.domain.clone().or_else(|| take_domain(&mut parts, &witness))?;
        if expr::mentions_free(&set, binder.local) {
            return None;
        }

        let guess = |part: &Expr| Guess { program, witness: &witness, rivals: Vec::new() }.order(part, true);
        let Order { key, is_least, rivals } = parts.iter().find_map(guess)?;
        let element = Binder { local: program.fresh_like(binder.local), domain: Some(set.clone()) };
        let at = |term: &Expr, local| {
            expr::substitute_one(program, term, binder.local, &program.local_expr(local))
        };
        let mut extreme = Self {
            set: set.clone(),
            is_least,
            is_candidate: expr::bool(true, span),
            key: at(&key, element.local),
            element,
            suffices: None,
            has_selected_rivals: false,
        };

        let (whole, is_extreme) = (expr::and(parts.iter().cloned(), span), extreme.is_bounded_by(&key));
        if is_alpha_equivalent(&whole, &is_extreme)
            || is_alpha_equivalent(&whole, &rewrite_closed(program, &is_extreme))
        {
            return Some(extreme);
        }

        let (rivalry, wanted): (Vec<Expr>, Vec<Expr>) = parts.into_iter().partition(|it| guess(it).is_some());
        let rivalry = expr::and(rivalry, span);
        let is_repeated = |rival: &LocalId| {
            let occurs = |part: &Expr| expr::any(&rivalry, &mut |it| is_alpha_equivalent(it, part));
            !wanted.is_empty() && wanted.iter().all(|part| occurs(&at(part, *rival)))
        };
        let without_key = expr::replace(&rivalry, &key, &Expr::new(K::Int(0), Sort::Int, span));
        extreme.has_selected_rivals =
            rivals.iter().any(is_repeated) || expr::mentions_free(&without_key, binder.local);

        let wanted = expr::and(wanted, span);
        extreme.is_candidate = at(&wanted, extreme.element.local);
        let is_best = expr::and([wanted, extreme.is_bounded_by(&key)], span);
        let best = Binder { local: program.fresh_like(binder.local), domain: Some(set) };
        let suffices = at(&expr::implies(&is_best, &rivalry), best.local);
        extreme.suffices = Some(expr::for_all(&[best], suffices));
        Some(extreme)
    }

    /// Whether the existential is equivalent to the rule's conditions.
    pub(crate) fn is_exact(&self) -> bool {
        self.suffices.is_none()
    }

    /// The conditions of the rule, other than that the keys are bounded.
    pub(super) fn has_witness_if_bounded(&self) -> Expr {
        let has_some =
            expr::quantifier(Quantifier::Exists, vec![self.element.clone()], self.is_candidate.clone());
        expr::and([has_some].into_iter().chain(self.suffices.clone()), self.key.span)
    }

    /// That no candidate has a key beyond `bound`.
    pub(crate) fn is_bounded_by(&self, bound: &Expr) -> Expr {
        let within = self.compare(Comparison::LessEqual, &self.key, bound);
        expr::for_all(std::slice::from_ref(&self.element), expr::implies(&self.is_candidate, &within))
    }

    /// That some candidate has a key beyond `bound`.
    pub(crate) fn exceeds(&self, bound: &Expr) -> Expr {
        let beyond = self.compare(Comparison::Less, bound, &self.key);
        let body = expr::and([self.is_candidate.clone(), beyond], bound.span);
        expr::quantifier(Quantifier::Exists, vec![self.element.clone()], body)
    }

    /// Compares two numbers in the direction of the extreme.
    fn compare(&self, comparison: Comparison, nearer: &Expr, farther: &Expr) -> Expr {
        let (low, high) = if self.is_least { (farther, nearer) } else { (nearer, farther) };
        expr::formula(K::Compare(comparison, low.clone(), high.clone()), self.key.span)
    }
}

/// Removes a conjunct `witness \in S`, and returns `S`.
fn take_domain(parts: &mut Vec<Expr>, witness: &Expr) -> Option<Expr> {
    let (position, set) = parts.iter().enumerate().find_map(|(position, part)| match &part.kind {
        K::In(element, set) if is_alpha_equivalent(element, witness) => Some((position, set.clone())),
        _ => None,
    })?;
    parts.remove(position);
    Some(set)
}

/// A key and a direction, with the variables that may be compared by it.
struct Order {
    key: Expr,
    is_least: bool,
    rivals: Vec<LocalId>,
}

/// Looks for a comparison between the witness and a universally quantified variable.
struct Guess<'a> {
    program: &'a Program,
    witness: &'a Expr,
    /// Those variables that are in scope.
    rivals: Vec<LocalId>,
}

impl Guess<'_> {
    /// The order that a formula suggests, if it has this truth value.
    fn order(&mut self, formula: &Expr, value: bool) -> Option<Order> {
        match &formula.kind {
            K::Not(inner) => self.order(inner, !value),
            K::And(items) | K::Or(items) => items.iter().rev().find_map(|item| self.order(item, value)),
            K::Implies(premise, conclusion) => {
                self.order(conclusion, value).or_else(|| self.order(premise, !value))
            }
            K::Quantifier(quantifier, binders, body) if (*quantifier == Quantifier::Forall) == value => {
                self.rivals.extend(binders.iter().map(|it| it.local));
                let order = self.order(body, value).or_else(|| binders.iter().find_map(|it| self.beside(it)));
                self.rivals.truncate(self.rivals.len() - binders.len());
                order
            }
            K::Compare(_, low, high) => {
                self.keyed(low, high, value).or_else(|| self.keyed(high, low, !value))
            }
            _ => None,
        }
    }

    /// The order by `key`, if `other` is the key of a rival. The key of a number is itself, however the rival is
    /// written: rewriting turns `\A y \in {f[z] : z \in T} : y =< x` into `\A z \in T : f[z] =< x`.
    fn keyed(&self, key: &Expr, other: &Expr, is_least: bool) -> Option<Order> {
        let K::Local(witness) = self.witness.kind else { return None };
        let is_of_rival = |term: &Expr| self.rivals.iter().any(|it| expr::mentions_free(term, *it));
        if !expr::mentions_free(key, witness) || is_of_rival(key) || expr::mentions_free(other, witness) {
            return None;
        }

        let has_same_key = |rival: &LocalId| {
            let rival = self.program.local_expr(*rival);
            rival.sort == self.witness.sort
                && is_alpha_equivalent(&expr::substitute_one(self.program, key, witness, &rival), other)
        };
        let is_key = self.rivals.iter().any(has_same_key)
            || is_alpha_equivalent(key, self.witness) && is_of_rival(other);
        is_key.then(|| self.order_by(key, is_least))
    }

    /// The order of numbers, if a rival ranges over those below or above the witness.
    fn beside(&self, rival: &Binder) -> Option<Order> {
        let (K::Range(low, high), K::Local(witness)) = (&rival.domain.as_ref()?.kind, &self.witness.kind)
        else {
            return None;
        };
        let [is_above, is_below] = [low, high].map(|end| expr::mentions_free(end, *witness));
        (self.witness.sort == Sort::Int && is_above != is_below)
            .then(|| self.order_by(self.witness, is_below))
    }

    fn order_by(&self, key: &Expr, is_least: bool) -> Order {
        let is_alike = |rival: &LocalId| self.program.sort_of(*rival) == self.witness.sort;
        Order { key: key.clone(), is_least, rivals: self.rivals.iter().copied().filter(is_alike).collect() }
    }
}
