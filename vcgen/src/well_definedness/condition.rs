//! A well-definedness condition: a term, its requirement, and the enclosing quantifiers and premises.
//!
//! Invariant: the premises of a condition are true in both readings, untyped TLA+ and many-sorted logic,
//! wherever the term matters. Dropping a premise or an unused bound variable only strengthens the condition.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use indexmap::IndexSet;
use lang::sort::Sort;
use lang::typed::alpha::{AlphaEquivalent, is_alpha_equivalent};
use lang::typed::{Binder, Expr, ExprKind, Form, LocalId, OperatorId, Quantifier, Time, VariableId};

use crate::expr;
use crate::program::Program;

/// The condition under which one term is defined.
#[derive(Clone, Debug)]
pub(crate) struct Condition {
    /// The term.
    pub(crate) term: Expr,
    /// The formula that must hold, such as `x \in DOMAIN f` for `f[x]`; `FALSE` if nothing shows that the
    /// term lies in its sort.
    pub(crate) requirement: Expr,
    /// Whether the term occurs in a premise of a lemma or in an opaque (not unfolded) state predicate.
    pub(crate) is_indirect: bool,
    /// The enclosing quantifiers and premises, innermost first.
    pub(super) scopes: Vec<Scope>,
}

/// Identifies a condition: its formula, the variable or operator that its term is, and whether it is indirect.
pub(crate) type ConditionKey = (AlphaEquivalent, (Option<(VariableId, Time)>, Option<OperatorId>), bool);

/// One level of the context of a term.
#[derive(Clone, Debug)]
pub(super) enum Scope {
    /// For all values of these variables.
    Forall(Rc<[Binder]>),
    /// Where these formulas hold. Quantified ones burden the solver and are mostly left out.
    Assume(Rc<[Expr]>),
    /// Where this formula holds; it is never left out.
    Premise(Expr),
}

impl Condition {
    pub(super) fn new(term: &Expr, requirement: Expr) -> Self {
        Self { term: term.clone(), requirement, is_indirect: false, scopes: Vec::new() }
    }

    /// The condition as a formula.
    pub(crate) fn formula(&self) -> Expr {
        self.close(|premise, inner, is_of_lemma| {
            is_of_lemma || inner.has(Form::Binder) || !premise.has(Form::Binder)
        })
    }

    /// A value that is equal for conditions that repeat each other.
    pub(crate) fn key(&self) -> ConditionKey {
        // Callers ask which variable has no type, and which recursion must terminate.
        let head = match self.term.kind {
            ExprKind::Variable(id, time) => (Some((id, time)), None),
            ExprKind::Apply(operator, ..) => (None, Some(operator)),
            _ => (None, None),
        };
        (AlphaEquivalent(self.formula()), head, self.is_indirect)
    }

    /// The condition without the premises that `keeps` rejects, and with `change` applied to all its formulas.
    pub(crate) fn filter_map(&self, keeps: &dyn Fn(&Expr) -> bool, change: &dyn Fn(&Expr) -> Expr) -> Self {
        let kept = |premises: &[Expr]| -> Vec<Expr> {
            premises.iter().flat_map(expr::conjuncts).filter(|it| keeps(it)).map(|it| change(&it)).collect()
        };
        let binder = |it: &Binder| Binder { local: it.local, domain: it.domain.as_ref().map(change) };
        let scope = |scope: &Scope| match scope {
            Scope::Forall(binders) => Scope::Forall(binders.iter().map(binder).collect()),
            Scope::Assume(premises) => Scope::Assume(kept(premises).into()),
            Scope::Premise(premise) => {
                Scope::Premise(expr::and(kept(&expr::conjuncts(premise)), premise.span))
            }
        };
        Self {
            term: change(&self.term),
            requirement: change(&self.requirement),
            is_indirect: self.is_indirect,
            scopes: self.scopes.iter().map(scope).collect(),
        }
    }

    /// A formula that implies the condition and is short enough to add to an invariant: it keeps only simple
    /// premises about the variables that the requirement mentions.
    pub(crate) fn conjunct(&self, program: &Program) -> Expr {
        let is_complex = |node: &Expr| match &node.kind {
            ExprKind::Apply(id, args, _) => {
                program.is_opaque(*id) || (args.is_empty() && node.sort == Sort::Bool)
            }
            ExprKind::FunctionSet(..) | ExprKind::SequenceSet(_) | ExprKind::RecordSet(..) => true,
            _ => false,
        };
        let variables = |e: &Expr| {
            let mut read = BTreeSet::new();
            expr::reads(program, e, Time::Now, &mut read);
            read
        };
        let required = variables(&self.requirement);
        let closed = self.close(|premise, inner, _| {
            let locals = expr::free_locals(premise);
            let is_related = if locals.is_empty() {
                !variables(premise).is_disjoint(&required)
            } else {
                locals.is_subset(&expr::free_locals(inner))
            };
            is_related
                && !premise.has(Form::Binder)
                && !expr::any(premise, &mut |node| is_complex(node))
                && !expr::mentions_next(program, premise)
        });
        as_inclusion(&closed).unwrap_or(closed)
    }

    /// The requirement under its scopes, with the premises that `keeps` accepts.
    fn close(&self, keeps: impl Fn(&Expr, &Expr, bool) -> bool) -> Expr {
        self.scopes.iter().fold(self.requirement.clone(), |inner, scope| {
            let assume = |premises: &[Expr], is_of_lemma| {
                let kept = premises.iter().filter(|premise| keeps(premise, &inner, is_of_lemma));
                expr::implies(&expr::and(kept.cloned(), inner.span), &inner)
            };
            match scope {
                Scope::Assume(premises) => assume(premises, false),
                Scope::Premise(premise) => assume(&expr::conjuncts(premise), true),
                Scope::Forall(binders) => {
                    let free = expr::free_locals(&inner);
                    let is_used = |binder: &&Binder| {
                        free.contains(&binder.local)
                            || binder.domain.as_ref().is_some_and(|domain| asks_for_member(&inner, domain))
                    };
                    expr::quantifier(
                        Quantifier::Forall,
                        binders.iter().filter(is_used).cloned().collect(),
                        inner,
                    )
                }
            }
        })
    }

    /// Whether the term must be unreachable, since nothing shows that it lies in its sort.
    pub(crate) fn is_untyped(&self) -> bool {
        expr::is_bool(&self.requirement, false)
    }

    /// Whether it only records that an earlier occurrence of its term has conditions (`visited.rs`). The
    /// requirement does not tell: that of a recursive call may be `TRUE`, and still demands termination.
    pub(super) fn is_placeholder(&self) -> bool {
        expr::is_bool(&self.term, true)
    }

    /// Whether the condition is unconditionally false.
    pub(crate) fn is_impossible(&self) -> bool {
        self.is_untyped() && expr::is_bool(&self.formula(), false)
    }

    /// The state variable that has no known type, if the condition is about one.
    pub(crate) fn untyped_variable(&self) -> Option<(VariableId, Time)> {
        match self.term.kind {
            ExprKind::Variable(id, time) if self.is_untyped() => Some((id, time)),
            _ => None,
        }
    }

    /// The condition read at a time, with values for free variables. Bound variables are renamed.
    pub(crate) fn instantiate(&self, program: &Program, map: &BTreeMap<LocalId, Expr>, time: Time) -> Self {
        let read = |e: &Expr, map: &BTreeMap<LocalId, Expr>| match time {
            Time::Now => expr::substitute(program, e, map),
            Time::Next => expr::substitute(program, &expr::prime(program, e), map),
        };
        let mut map = map.clone();
        let mut scopes = Vec::with_capacity(self.scopes.len());
        for scope in self.scopes.iter().rev() {
            scopes.push(match scope {
                Scope::Assume(premises) => Scope::Assume(premises.iter().map(|it| read(it, &map)).collect()),
                Scope::Premise(premise) => Scope::Premise(read(premise, &map)),
                Scope::Forall(binders) => {
                    let rename = |binder: &Binder| Binder {
                        local: program.fresh_like(binder.local),
                        domain: binder.domain.as_ref().map(|domain| read(domain, &map)),
                    };
                    let renamed: Rc<[Binder]> = binders.iter().map(rename).collect();
                    let pairs = binders.iter().zip(renamed.iter());
                    map.extend(pairs.map(|(old, new)| (old.local, program.local_expr(new.local))));
                    Scope::Forall(renamed)
                }
            });
        }
        scopes.reverse();
        let (term, requirement) = (read(&self.term, &map), read(&self.requirement, &map));
        Self { term, requirement, is_indirect: self.is_indirect, scopes }
    }

    /// The condition for all values of free variables.
    pub(crate) fn for_all(mut self, locals: &[LocalId]) -> Self {
        self.scopes
            .push(Scope::Forall(locals.iter().map(|local| Binder { local: *local, domain: None }).collect()));
        self
    }

    /// Leaves out the premises that mention a variable.
    pub(super) fn drop_premises_about(&mut self, local: LocalId) {
        for scope in &mut self.scopes {
            if let Scope::Assume(premises) = scope {
                *premises = premises.iter().filter(|it| !expr::mentions_free(it, local)).cloned().collect();
            }
        }
    }

    /// The condition where the guards of a branch (a disjunct of an action) hold, for all values of its
    /// parameters.
    pub(crate) fn in_branch(mut self, params: &[LocalId], guards: &[Expr]) -> Self {
        let mut guards = guards.to_vec();
        let mut binders = Vec::new();
        for (position, param) in params.iter().enumerate() {
            let domain_in = |guard: &Expr| match &guard.kind {
                ExprKind::In(element, set)
                    if matches!(element.kind, ExprKind::Local(id) if id == *param)
                        && !params[position..].iter().any(|later| expr::mentions_free(set, *later)) =>
                {
                    Some(set.clone())
                }
                _ => None,
            };
            let found = guards.iter().position(|guard| domain_in(guard).is_some());
            binders
                .push(Binder { local: *param, domain: found.and_then(|idx| domain_in(&guards.remove(idx))) });
        }
        self.scopes.push(Scope::Assume(guards.into()));
        self.scopes.extend(binders.into_iter().rev().map(|binder| Scope::Forall([binder].into())));
        self
    }
}

/// `S \subseteq T`, for `\A x \in S : x \in T`.
fn as_inclusion(formula: &Expr) -> Option<Expr> {
    let ExprKind::Quantifier(Quantifier::Forall, binders, body) = &formula.kind else { return None };
    let ([Binder { local, domain: Some(domain) }], ExprKind::In(element, set)) =
        (binders.as_slice(), &body.kind)
    else {
        return None;
    };
    (matches!(element.kind, ExprKind::Local(id) if id == *local) && !expr::mentions_free(set, *local))
        .then(|| expr::formula(ExprKind::SubsetEq(domain.clone(), set.clone()), formula.span))
}

/// Whether a formula asks for a member of a set: an enclosing `\A x \in S` shows that there is one.
fn asks_for_member(formula: &Expr, set: &Expr) -> bool {
    expr::any(formula, &mut |part| match &part.kind {
        ExprKind::Quantifier(Quantifier::Exists, binders, _) => binders
            .iter()
            .filter_map(|binder| binder.domain.as_ref())
            .any(|domain| is_alpha_equivalent(domain, set)),
        _ => false,
    })
}

/// Puts a scope around conditions.
pub(super) fn within(scope: &Scope, mut conditions: Vec<Condition>) -> Vec<Condition> {
    for condition in &mut conditions {
        condition.scopes.push(scope.clone());
    }
    conditions
}

/// Removes repeated conditions.
pub(super) fn distinct(mut conditions: Vec<Condition>) -> Vec<Condition> {
    let mut seen = IndexSet::new();
    conditions.retain(|condition| seen.insert(condition.key()));
    conditions
}
