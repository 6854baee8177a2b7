//! Evaluates quantifiers.
//!
//! Invariant: a quantifier over a set that was not fully enumerated is decided only by a witness or
//! counterexample, or by the reasoning in `integers` and `narrow` about the remaining members.

use std::rc::Rc;

use lang::ids::Id;
use lang::sort::Sort;
use lang::typed::walk::free_locals;
use lang::typed::{Binder, Expr, ExprKind, LocalId};

use super::enumerate::Enumeration;
use super::integers::has_families;
use super::lazy::{Lazy, LazyValue, MemberList};
use super::{Evaluation, Evaluator, Stuck, StuckReason};
use crate::instance::MAX_SEARCHED_INTEGERS;
use crate::value::Value;

/// The domain of a bound variable.
enum Domain<'x> {
    /// A set.
    Set(LazyValue),
    /// The members of a set that satisfy a formula.
    Filter(Box<Domain<'x>>, LocalId, &'x Expr),
    /// All values of a sort.
    Sort,
    /// A set whose evaluation is stuck, that is, has no result.
    Stuck(Stuck),
}

impl Evaluation<'_> {
    /// Evaluates a quantifier. `decided` is the truth value with which a single instance decides it: true for
    /// `\E`, false for `\A`.
    pub(super) fn quantifier(
        &mut self,
        e: &Expr,
        decided: bool,
        binders: &[Binder],
        body: &Expr,
    ) -> Result<bool, Stuck> {
        let domains: Vec<Domain<'_>> = binders
            .iter()
            .map(|binder| match &binder.domain {
                Some(domain) => self.domain(domain),
                None => Domain::Sort,
            })
            .collect();
        let mut open = None;
        if self.has_deciding_instance(e, decided, binders, &domains, body, &mut open) {
            return Ok(decided);
        }
        match open {
            None => Ok(!decided),
            Some(reason) => {
                let is_vacuous = domains.iter().any(|domain| match domain {
                    Domain::Set(set) => self.is_empty(set, e.span) == Ok(true),
                    Domain::Filter(..) | Domain::Sort | Domain::Stuck(_) => false,
                });
                if is_vacuous { Ok(!decided) } else { Err(reason) }
            }
        }
    }

    fn domain<'x>(&mut self, domain: &'x Expr) -> Domain<'x> {
        if let ExprKind::SetFilter(Binder { local, domain: Some(base) }, body) = &domain.kind {
            return Domain::Filter(Box::new(self.domain(base)), *local, body);
        }
        match self.eval(domain) {
            Ok(set) => Domain::Set(set),
            Err(reason) => Domain::Stuck(reason),
        }
    }

    /// Whether some instance decides the quantifier. The first reason for being stuck is stored in `open`.
    fn has_deciding_instance(
        &mut self,
        e: &Expr,
        decided: bool,
        binders: &[Binder],
        domains: &[Domain<'_>],
        body: &Expr,
        open: &mut Option<Stuck>,
    ) -> bool {
        let all = binders;
        let ([binder, binders @ ..], [domain, domains @ ..]) = (binders, domains) else {
            return match self.truth(body) {
                Ok(truth) => {
                    if truth == decided {
                        self.record_witness(e);
                    }
                    truth == decided
                }
                Err(reason) => {
                    open.get_or_insert(reason);
                    false
                }
            };
        };
        let sort = &self.module.locals[binder.local].sort;
        let mut base = domain;
        let mut conditions: Vec<(LocalId, &Expr)> = Vec::new();
        while let Domain::Filter(inner, local, condition) = base {
            conditions.push((*local, condition));
            base = inner;
        }
        let tried = match base {
            Domain::Set(set) => match self.members_to_try(e, all, body, decided, set, *sort == Sort::Int) {
                Ok(tried) => tried,
                Err(reason) => {
                    open.get_or_insert(reason);
                    return false;
                }
            },
            Domain::Sort => match self.enumerate_sort(sort, e.span) {
                // An unbounded quantifier ranges over values of all sorts: using `p` as a Boolean does not
                // make it one.
                Ok(Enumeration { list, .. }) => Enumeration { list, missing: Some(StuckReason::Infinite) },
                Err(reason) => {
                    open.get_or_insert(reason);
                    return false;
                }
            },
            Domain::Stuck(reason) => {
                open.get_or_insert_with(|| reason.clone());
                return false;
            }
            Domain::Filter(..) => return false,
        };
        let list: &MemberList = &tried.list;
        for position in 0..list.len() {
            let Some(value) = list.get(position) else { break };
            if let Err(reason) = self.step(e.span) {
                open.get_or_insert(reason);
                return false;
            }
            let mut doubt = None;
            match self.satisfies_filters(&conditions, &value) {
                Ok(true) => {}
                Ok(false) => continue,
                Err(reason) => doubt = Some(reason),
            }
            let before = self.bind(binder.local, LazyValue::Plain(value));
            let settled = self.has_deciding_instance(e, decided, binders, domains, body, open);
            self.unbind(binder.local, before);
            match doubt {
                None if settled => return true,
                Some(reason) if settled => {
                    if let Some((_, values)) = &mut self.witness_request {
                        *values = None;
                    }
                    open.get_or_insert(reason);
                }
                None | Some(_) => {}
            }
        }
        if let Err(reason) = self.require_complete(tried.missing, e.span) {
            open.get_or_insert(reason);
        }
        false
    }

    /// Records the values that decide a quantifier, if its witness was requested.
    fn record_witness(&mut self, e: &Expr) {
        if let Some((address, None)) = &self.witness_request
            && *address == e.address()
            && let ExprKind::Quantifier(_, binders, _) = &e.kind
        {
            let values = binders.iter().map(|binder| match self.env.get(binder.local.index()) {
                Some(Some(LazyValue::Plain(value))) => Some(value.clone()),
                _ => None,
            });
            self.witness_request =
                values.collect::<Option<Vec<Value>>>().map(|values| (e.address(), Some(values)));
        }
    }

    /// A member of `S` that falsifies `S \subseteq T` or `S \in SUBSET T`.
    #[expect(clippy::wildcard_enum_match_arm, reason = "only these forms test membership")]
    pub(super) fn missing_element(&mut self, e: &Expr) -> Option<Value> {
        let (a, b) = match &e.kind {
            ExprKind::SubsetEq(a, b) => (a, self.eval(b).ok()?),
            ExprKind::In(a, set) => match self.eval(set).ok()? {
                LazyValue::Lazy(lazy) => match &*lazy {
                    Lazy::Power(base) => (a, base.clone()),
                    _ => return None,
                },
                LazyValue::Plain(_) | LazyValue::Stuck(_) => return None,
            },
            _ => return None,
        };
        let a = self.eval(a).ok()?;
        let list = self.enumerate(&a, e.span).ok()?.list;
        let members = (0..list.len()).filter_map(|position| list.get(position));
        let mut members = members
            .filter(|member| self.is_member(&LazyValue::Plain(member.clone()), &b, e.span) == Ok(false));
        members.next()
    }

    /// Whether a value satisfies the conditions of nested filters, which are listed outermost first.
    fn satisfies_filters(&mut self, conditions: &[(LocalId, &Expr)], value: &Value) -> Result<bool, Stuck> {
        self.all(conditions.iter().rev(), |this, (local, condition)| {
            let before = this.bind(*local, LazyValue::Plain(value.clone()));
            let truth = this.truth(condition);
            this.unbind(*local, before);
            truth
        })
    }

    /// The members of a set that must be tried to decide a quantifier.
    fn members_to_try(
        &mut self,
        e: &Expr,
        binders: &[Binder],
        body: &Expr,
        decided: bool,
        set: &LazyValue,
        of_integers: bool,
    ) -> Result<Enumeration, Stuck> {
        if of_integers
            && !self.instance.large_integers.is_empty()
            && self.is_too_large_to_search(e, binders, body, set)
        {
            let mut members: Vec<Value> = self.instance.integers_to_try().map(Value::Int).collect();
            members.retain(|it| self.is_member(&LazyValue::Plain(it.clone()), set, e.span) == Ok(true));
            return Ok(Enumeration { list: MemberList::Vec(members), missing: Some(StuckReason::TooLarge) });
        }
        if (of_integers || has_families(set))
            && self.is_finite(set, e.span)? != Some(true)
            && let Some((low, high)) = self.deciding_range(e, binders, body)
        {
            let list = self.members_between(set, low, high, e.span)?;
            return Ok(Enumeration { list, missing: None });
        }
        if !of_integers
            && matches!(set, LazyValue::Lazy(_))
            && self.is_finite(set, e.span) == Ok(Some(false))
            && let Some(few) = self.narrow_domain(binders, set, body, decided)
        {
            return Ok(Enumeration { list: MemberList::Vec(few), missing: None });
        }
        self.enumerate(set, e.span)
    }

    /// Whether deciding a quantifier over a set of integers would take many instances.
    fn is_too_large_to_search(&mut self, e: &Expr, binders: &[Binder], body: &Expr, set: &LazyValue) -> bool {
        if self.is_finite(set, e.span) == Ok(Some(true)) {
            return !self.enumerate(set, e.span).is_ok_and(|it| it.list.len() <= MAX_SEARCHED_INTEGERS);
        }
        let range = self.deciding_range(e, binders, body);
        range.is_none_or(|(low, high)| high.abs_diff(low) > MAX_SEARCHED_INTEGERS as u64)
    }
}

impl Evaluator<'_> {
    /// The free locals of an expression, ascending.
    pub(super) fn free_locals(&self, e: &Expr) -> Rc<[LocalId]> {
        if let Some((_, known)) = self.free.borrow().get(&e.address()) {
            return Rc::clone(known);
        }
        let free: Rc<[LocalId]> = free_locals(e).into_iter().collect();
        self.free.borrow_mut().insert(e.address(), (e.clone(), Rc::clone(&free)));
        free
    }
}
