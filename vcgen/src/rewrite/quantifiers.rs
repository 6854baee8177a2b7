//! Rules for quantifiers over set constructors, and the one-point rule.
//!
//! A quantifier over a constructor is reduced to its operands. `\A x \in S \cup T : P` is
//! `(\A x \in S : P) /\ (\A x \in T : P)`. Over `{a, b}` it is `P(a) /\ P(b)`; over a filter, the filter's
//! condition becomes a premise; over an image, it ranges over the arguments; over `1..n + 1`, it splits into
//! `1..n` and `n + 1` if `n` is known to be non-negative. The one-point rule eliminates a variable that an
//! equation fixes: `\E x \in S : x = e /\ P(x)` is `e \in S /\ P(e)`.
//!
//! A *filter* is `{x \in S : P}`, and an *image* is `{e : x \in S}`.

use std::collections::{BTreeMap, BTreeSet};

use lang::source::Span;
use lang::typed::alpha::is_alpha_equivalent;
use lang::typed::{Binder, BuiltinSet, Comparison, Expr, ExprKind, LocalId, Quantifier};

use super::Rewriter;
use super::integers::{Linear, constant_offset, split_upper_bound};
use crate::expr;
use crate::trail::Rule;

/// A range of at most `MAX_NUMBERS + 1` numbers is enumerated; of a longer one, at most this many are split
/// off.
const MAX_NUMBERS: i128 = 2;

/// A quantifier inside an expanded quantifier is expanded too only if the result has at most this many nodes.
const MAX_PARTS: u64 = 5_000;

/// The number of copies of a quantifier's body that expanding its domain makes.
fn n_body_copies(domain: &Expr) -> u64 {
    match &domain.kind {
        ExprKind::SetEnum(items) => u64::try_from(items.len()).unwrap_or(u64::MAX),
        ExprKind::Builtin(BuiltinSet::Boolean) => 2,
        ExprKind::Union(left, right) => n_body_copies(left).saturating_add(n_body_copies(right)),
        ExprKind::If(_, then, otherwise) => n_body_copies(then).saturating_add(n_body_copies(otherwise)),
        _ => 1,
    }
}

/// Replaces an unused variable over `a..b` by the condition `a =< b`, under which that range has a member.
fn without_unused_range(
    q: Quantifier,
    binders: &[Binder],
    free: &BTreeSet<LocalId>,
    body: &Expr,
) -> Option<Expr> {
    binders.iter().enumerate().filter(|(_, it)| !free.contains(&it.local)).find_map(|(position, binder)| {
        let ExprKind::Range(low, high) = &binder.domain.as_ref()?.kind else { return None };
        let has_member =
            expr::formula(ExprKind::Compare(Comparison::LessEqual, low.clone(), high.clone()), body.span);
        let guarded = match q {
            Quantifier::Forall => expr::implies(&has_member, body),
            Quantifier::Exists => expr::and([has_member, body.clone()], body.span),
        };
        Some(expr::quantifier(q, [&binders[..position], &binders[position + 1..]].concat(), guarded))
    })
}

impl Rewriter<'_> {
    /// Fresh variables for `binders`, and the substitution that renames a body accordingly.
    pub(super) fn refresh(&self, binders: &[Binder]) -> (Vec<Binder>, BTreeMap<LocalId, Expr>) {
        let mut map = BTreeMap::new();
        let fresh = binders
            .iter()
            .map(|binder| {
                let name = self.program.fresh_constant(binder.local);
                let ExprKind::Local(local) = name.kind else { unreachable!("a rigid name is a local") };
                map.insert(binder.local, name);
                Binder { local, domain: binder.domain.clone() }
            })
            .collect();
        (fresh, map)
    }

    fn name(&self, local: LocalId, span: Span) -> Expr {
        expr::local(local, self.program.sort_of(local), span)
    }

    /// The memberships that hold in the body of a list of binders.
    fn memberships(&self, binders: &[Binder], span: Span) -> Vec<Expr> {
        binders
            .iter()
            .filter_map(|binder| {
                binder.domain.as_ref().map(|domain| expr::is_in(&self.name(binder.local, span), domain))
            })
            .collect()
    }

    /// Rewrites the children of a `CHOOSE`, a set filter, an image or a function literal.
    pub(super) fn binding(&mut self, expr: &Expr) -> Expr {
        use ExprKind as K;
        let mut binders: Vec<Binder> = expr
            .binders()
            .iter()
            .map(|binder| Binder {
                local: binder.local,
                domain: binder.domain.as_ref().map(|domain| self.rewrite(domain)),
            })
            .collect();
        if let K::SetFilter(_, body) = &expr.kind
            && let Some(set) = binders[0].domain.clone()
        {
            let local = binders[0].local;
            let filter = |domain: &Expr| {
                let binder = Binder { local, domain: Some(domain.clone()) };
                Expr::new(K::SetFilter(binder, body.clone()), expr.sort.clone(), expr.span)
            };
            let (rest, _) = self.capture_moves(|this| this.drop_filtered_elements(&set, local, body));
            if !rest.same_node(&set) {
                self.record_equation(Rule::Filtered, &filter(&set), &filter(&rest));
            }
            binders[0].domain = Some(rest);
        }
        let members = self.memberships(&binders, expr.span);
        let kind = match &expr.kind {
            K::Choose(_, body) => {
                K::Choose(binders[0].clone(), self.under(&members, |this| this.rewrite(body)))
            }
            K::SetFilter(_, body) => {
                let body = self.under(&members, |this| this.rewrite(body));
                match (&body.kind, &binders[0].domain) {
                    (K::Bool(true), Some(domain)) => return domain.clone(),
                    (K::Bool(false), _) => K::SetEnum(Vec::new()),
                    _ => K::SetFilter(binders[0].clone(), body),
                }
            }
            K::Function(_, body) => {
                K::Function(binders[0].clone(), self.under(&members, |this| this.rewrite(body)))
            }
            K::SetMap(element, _) => {
                let element = self.under(&members, |this| this.rewrite(element));
                K::SetMap(element, binders)
            }
            _ => return expr.clone(),
        };
        Expr::new(kind, expr.sort.clone(), expr.span)
    }

    /// Drops from `set` the added elements that a filter rejects: `{x \in S \cup {e} : P(x)}` is
    /// `{x \in S : P(x)}` if `P(e)` is false.
    fn drop_filtered_elements(&mut self, set: &Expr, local: LocalId, condition: &Expr) -> Expr {
        let ExprKind::Union(rest, added) = &set.kind else { return set.clone() };
        let ExprKind::SetEnum(items) = &added.kind else { return set.clone() };
        let rest = self.drop_filtered_elements(rest, local, condition);
        let mut kept = items.clone();
        kept.retain(|item| {
            let holds = expr::substitute_one(self.program, condition, local, item);
            !expr::is_bool(&self.rewrite(&holds), false)
        });
        if kept.is_empty() {
            return rest;
        }
        let added = Expr::new(ExprKind::SetEnum(kept), added.sort.clone(), added.span);
        Expr::new(ExprKind::Union(rest, added), set.sort.clone(), set.span)
    }

    pub(super) fn quantifier(&mut self, q: Quantifier, binders: &[Binder], body: &Expr, span: Span) -> Expr {
        let mut kept: Vec<Binder> = Vec::new();
        for (position, binder) in binders.iter().enumerate() {
            let Some(domain) = &binder.domain else {
                kept.push(binder.clone());
                continue;
            };
            let domain = self.rewrite(domain);
            let rest = &binders[position + 1..];
            let n_copies = self.n_copies.saturating_mul(n_body_copies(&domain));
            if self.n_copies > 1
                && n_copies > self.n_copies
                && n_copies.saturating_mul(u64::from(body.n_nodes())) > MAX_PARTS
            {
                kept.push(Binder { local: binder.local, domain: Some(domain) });
                continue;
            }
            let (split, since) =
                self.capture_moves(|this| this.expand_binder(q, binder, &domain, rest, body, span));
            if let Some(split) = split {
                let whole = expr::quantifier(q, kept.clone(), split);
                let original = || {
                    let local = binder.local;
                    kept.push(Binder { local, domain: Some(domain) });
                    kept.extend_from_slice(rest);
                    expr::formula(ExprKind::Quantifier(q, kept, body.clone()), span)
                };
                let around = std::mem::replace(&mut self.n_copies, n_copies);
                let rewritten = self.rewrite_to_by(Rule::Form, since, original, &whole);
                self.n_copies = around;
                return rewritten;
            }
            kept.push(Binder { local: binder.local, domain: Some(domain) });
        }
        let members = self.memberships(&kept, span);
        let body = self.under(&members, |this| this.rewrite(body));
        match (&body.kind, q) {
            (ExprKind::Bool(true), Quantifier::Forall) | (ExprKind::Bool(false), Quantifier::Exists) => {
                return body;
            }
            _ => {}
        }
        if let Some(reduced) = self.one_point(q, &kept, &body, span) {
            let original = || expr::quantifier(q, kept, body);
            return self.rewrite_to_by(Rule::OnePoint, Vec::new(), original, &reduced);
        }
        // An unused binder can be dropped if its domain is non-empty. That holds if it is unbounded (sorts
        // are non-empty) or ranges over the integers, if the domain has a known member, or if another
        // variable ranges over it.
        let free = expr::free_locals(&body);
        let all = kept.clone();
        kept.retain(|binder| {
            free.contains(&binder.local) || !self.has_elements(q, binder, &all, &free, &body)
        });
        if let Some(reduced) = without_unused_range(q, &kept, &free, &body) {
            let original = || expr::quantifier(q, all, body);
            return self.rewrite_to_by(Rule::Unused, Vec::new(), original, &reduced);
        }
        let is_all = kept.len() == all.len();
        let stated = expr::quantifier(q, kept, body.clone());
        if !is_all {
            self.record_equation(Rule::Unused, &expr::quantifier(q, all, body), &stated);
        }
        self.lookup(stated)
    }

    /// Whether the domain of an unused binder is non-empty wherever `body` matters.
    fn has_elements(
        &self,
        q: Quantifier,
        binder: &Binder,
        siblings: &[Binder],
        free: &BTreeSet<LocalId>,
        body: &Expr,
    ) -> bool {
        let Some(domain) = &binder.domain else { return true };
        if matches!(domain.kind, ExprKind::Builtin(BuiltinSet::Int | BuiltinSet::Nat)) {
            return true;
        }
        let same =
            |other: &Binder| other.domain.as_ref().is_some_and(|other| is_alpha_equivalent(other, domain));
        let below = match &body.kind {
            ExprKind::Quantifier(inner_quantifier, binders, _) if *inner_quantifier == q => {
                binders.as_slice()
            }
            _ => &[],
        };
        let is_member = |formula: &Expr| matches!(&formula.kind, ExprKind::In(_, set) if is_alpha_equivalent(set, domain));
        // Of several unused binders with the same domain, the first is retained.
        let before = siblings.iter().take_while(|other| other.local != binder.local);
        before.chain(siblings.iter().filter(|other| free.contains(&other.local))).any(same)
            || below.iter().any(same)
            || self.known.formulas().any(is_member)
    }

    /// Expands one binder whose domain is a constructor; `None` if no rule applies.
    fn expand_binder(
        &mut self,
        q: Quantifier,
        binder: &Binder,
        domain: &Expr,
        rest: &[Binder],
        body: &Expr,
        span: Span,
    ) -> Option<Expr> {
        use ExprKind as K;
        let range =
            if let K::Range(low, high) = &domain.kind { self.split_range(low, high, domain) } else { None };
        let body = &expr::quantifier(q, rest.to_vec(), body.clone());
        let join = |items: Vec<Expr>| match q {
            Quantifier::Forall => expr::and(items, span),
            Quantifier::Exists => expr::or(items, span),
        };
        let guarded = |guard: Expr, body: Expr| match q {
            Quantifier::Forall => expr::implies(&guard, &body),
            Quantifier::Exists => expr::and([guard, body], span),
        };
        let with = |value: &Expr| expr::substitute_one(self.program, body, binder.local, value);
        let over_set = |set: &Expr, guard: Option<Expr>| {
            let (fresh, map) = self.refresh(&[Binder { local: binder.local, domain: Some(set.clone()) }]);
            let renamed = expr::substitute(self.program, body, &map);
            let renamed = match guard {
                Some(guard) => guarded(expr::substitute(self.program, &guard, &map), renamed),
                None => renamed,
            };
            expr::quantifier(q, fresh, renamed)
        };
        let bound_variable = self.name(binder.local, span);
        if let Some((rest, items)) = range {
            let parts = rest.iter().map(|rest| over_set(rest, None)).chain(items.iter().map(with));
            return Some(join(parts.collect()));
        }
        match &domain.kind {
            K::Range(low, high) => {
                let K::If(condition, then, otherwise) = &high.kind else { return None };
                let up_to = |high: &Expr| {
                    let range = K::Range(low.clone(), high.clone());
                    over_set(&Expr::new(range, domain.sort.clone(), domain.span), None)
                };
                Some(expr::formula(K::If(condition.clone(), up_to(then), up_to(otherwise)), span))
            }
            K::SetEnum(items) => Some(join(items.iter().map(with).collect())),
            K::Builtin(BuiltinSet::Boolean) => {
                Some(join([true, false].map(|it| with(&expr::bool(it, span))).into()))
            }
            K::Union(left, right) => Some(join(vec![over_set(left, None), over_set(right, None)])),
            K::Minus(left, right) => {
                Some(over_set(left, Some(expr::not(&expr::is_in(&bound_variable, right)))))
            }
            K::Intersect(left, right) => Some(over_set(left, Some(expr::is_in(&bound_variable, right)))),
            K::SetFilter(inner, condition) => {
                let condition = expr::substitute_one(self.program, condition, inner.local, &bound_variable);
                Some(over_set(inner.domain.as_ref()?, Some(condition)))
            }
            K::SetMap(image, inner) => {
                let (fresh, map) = self.refresh(inner);
                let image = expr::substitute(self.program, image, &map);
                Some(expr::quantifier(q, fresh, with(&image)))
            }
            K::BigUnion(of) => {
                let member = self.program.fresh("S", domain.sort.clone(), span);
                let set = expr::local(member, domain.sort.clone(), span);
                let inner = over_set(&set, None);
                Some(expr::quantifier(q, vec![Binder { local: member, domain: Some(of.clone()) }], inner))
            }
            K::RecordSet(id, shape, sets) => {
                let sorts = &self.program.module.sorts.records[*id];
                let fields = &sorts.shapes[*shape];
                let mut fresh = Vec::new();
                let mut values = Vec::new();
                for (field, set) in fields.iter().zip(sets) {
                    let field = &sorts.fields[*field];
                    let bound = self.program.local(binder.local);
                    let name = if sorts.is_union() { &bound.name } else { &field.name };
                    let local = self.program.fresh(name, field.sort.clone(), span);
                    values.push(expr::local(local, field.sort.clone(), span));
                    fresh.push(Binder { local, domain: Some(set.clone()) });
                }
                let record = Expr::new(K::Record(*id, *shape, values), bound_variable.sort.clone(), span);
                Some(expr::quantifier(q, fresh, with(&record)))
            }
            K::Product(sets) => {
                let lang::sort::Sort::Tuple(sorts) = &bound_variable.sort else { return None };
                let mut fresh = Vec::new();
                let mut values = Vec::new();
                for (sort, set) in sorts.iter().zip(sets) {
                    let local = self.program.fresh("c", sort.clone(), span);
                    values.push(expr::local(local, sort.clone(), span));
                    fresh.push(Binder { local, domain: Some(set.clone()) });
                }
                let tuple = Expr::new(K::Tuple(values), bound_variable.sort.clone(), span);
                Some(expr::quantifier(q, fresh, with(&tuple)))
            }
            K::If(condition, then, otherwise) => {
                let (then, otherwise) = (over_set(then, None), over_set(otherwise, None));
                Some(expr::formula(K::If(condition.clone(), then, otherwise), span))
            }
            _ => None,
        }
    }

    /// Splits a range into its numbers, if there are few, or into a smaller range and the numbers above it,
    /// as for `1..n + 1` if `n` is known to be non-negative.
    fn split_range(&mut self, low: &Expr, high: &Expr, range: &Expr) -> Option<(Option<Expr>, Vec<Expr>)> {
        let sum = Linear::of(low)?;
        let excess = match Linear::of(high)?.minus(&sum)?.constant() {
            Some(excess) if excess > MAX_NUMBERS => return None,
            Some(excess) if excess < 0 => return Some((None, Vec::new())),
            Some(excess) => {
                let number = |step| Some(sum.plus_constant(step)?.to_expr(low.span));
                return Some((None, (0..=excess).map(number).collect::<Option<_>>()?));
            }
            None => constant_offset(high)?,
        };
        if self.below(high, low) {
            return Some((None, Vec::new()));
        }
        if !(1..=MAX_NUMBERS).contains(&excess) {
            return None;
        }
        let (base, numbers) = split_upper_bound(high, excess)?;
        if !self.at_most(low, numbers.first()?) {
            return None;
        }
        let rest = ExprKind::Range(low.clone(), base);
        Some((Some(Expr::new(rest, range.sort.clone(), range.span)), numbers))
    }

    /// The one-point rule for `\E x : x = e /\ P(x)` and `\A x : x = e => P(x)`, where `x` is not free in
    /// `e`.
    fn one_point(&mut self, q: Quantifier, binders: &[Binder], body: &Expr, span: Span) -> Option<Expr> {
        let candidates = match (q, &body.kind) {
            (Quantifier::Exists, _) => expr::conjuncts(body),
            (Quantifier::Forall, ExprKind::Implies(premise, _)) => expr::conjuncts(premise),
            (Quantifier::Forall, _) => return None,
        };
        for candidate in &candidates {
            let ExprKind::Equal(left, right) = &candidate.kind else { continue };
            for (name, value) in [(left, right), (right, left)] {
                let ExprKind::Local(local) = name.kind else { continue };
                let Some(position) = binders.iter().position(|binder| binder.local == local) else {
                    continue;
                };
                if expr::mentions_free(value, local) {
                    continue;
                }
                let mut rest = binders.to_vec();
                let binder = rest.remove(position);
                let inner = expr::substitute_one(self.program, body, local, value);
                let inner = match (&binder.domain, q) {
                    (None, _) => inner,
                    (Some(domain), Quantifier::Exists) => {
                        expr::and([expr::is_in(value, domain), inner], span)
                    }
                    (Some(domain), Quantifier::Forall) => expr::implies(&expr::is_in(value, domain), &inner),
                };
                return Some(expr::quantifier(q, rest, inner));
            }
        }
        None
    }
}
