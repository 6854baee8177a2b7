//! Prints a clause as a readable conjunct: negative literals become premises, and bound variables are named
//! as in the module.
#![allow(clippy::wildcard_enum_match_arm, reason = "few forms need special treatment")]

mod names;

use std::collections::BTreeMap;
use std::mem::discriminant;
use std::sync::Arc;

use eval::substitute::substitute;
use indexmap::IndexMap;
use lang::print_typed::{expr as print, is_selection};
use lang::typed::{Binder, Comparison, Expr, ExprKind as K, LocalId, Module, Quantifier};
use vcgen::expr::{any, conjuncts, for_all, free_locals, implies, map_children, mentions_free};

use crate::candidate::Candidate;
use crate::expr::{formula, fresh_name, is_literal, local_expr, used_names};
use crate::judge::Formula;
use crate::vocabulary::{Vocabulary, WordKind};
use names::Namer;

/// A candidate in the form that reads best, and whose premises come before the terms that need them.
pub(crate) fn readable_formula(module: &Module, vocabulary: &Vocabulary, candidate: &Candidate) -> Formula {
    let mut module = module.clone();
    let binders = candidate.bound_variables.iter().map(|entry| (entry.local, entry.set.clone())).collect();
    let mut implication = Implication { binders, premises: Vec::new(), conclusions: Vec::new() };
    for (literal, sign) in &candidate.literals {
        if *sign { &mut implication.conclusions } else { &mut implication.premises }
            .push(push_negations(&orient_equation(literal, candidate)));
    }
    implication.lift_existentials(&mut module);
    let is_only_set = |set: &Expr| {
        vocabulary.words_of_kind(WordKind::Domain).filter(|(_, entry)| entry.body.sort == set.sort).count()
            == 1
    };
    implication.narrow_domains(&is_only_set);
    let guards = implication.take_domain_guards();
    let binders = std::mem::take(&mut implication.binders);
    let Some(body) = implication.body(&module).or_else(|| Some(formula(K::Bool(false), &binders.last()?.1)))
    else {
        // The module has the theorem that states a property.
        let expr = vcgen::expr::bool(false, module.facts[0].span);
        return Formula { module: Arc::new(module), expr, text: "FALSE".to_owned() };
    };
    let mut namer = Namer::new(&mut module, vocabulary);
    for (local, set) in &binders {
        namer.assign_name(
            *local,
            set,
            candidate.bound_variables.iter().find(|entry| entry.local == *local).map(|entry| entry.role),
        );
    }
    let binders: Vec<(LocalId, Expr)> =
        binders.iter().map(|(local, set)| (*local, namer.name_binders(set))).collect();
    let body = namer.name_binders(&body);
    let guards: Vec<Option<Expr>> = guards.iter().map(|it| Some(namer.name_binders(it.as_ref()?))).collect();

    // Write `\A x \in S : x \in T` as `S \subseteq T`.
    let (mut binders, mut body) = (&binders[..], body);
    if let ([outer @ .., (name, set)], K::In(element, other)) = (binders, &body.kind)
        && matches!(element.kind, K::Local(local) if local == *name)
        && !mentions_free(other, *name)
        && guards[outer.len()].is_none()
    {
        (binders, body) = (outer, formula(K::SubsetEq(set.clone(), other.clone()), &body));
    }

    let text = quantifier_prefix(&module, binders, &guards) + &with_named_selection(&module, &body);
    Formula { expr: quantified(binders, &guards, body), text, module: Arc::new(module) }
}

/// The text of a formula, with a `LET` for a `SelectSeq` that it repeats. The prover would take each copy of the
/// `LAMBDA` for another operator.
fn with_named_selection(module: &Module, body: &Expr) -> String {
    let free = free_locals(body);
    let mut selection = None;
    any(body, &mut |part| {
        let is_call = matches!(part.kind, K::Apply(id, ..) if is_selection(&module.operators[id]));
        if is_call && free_locals(part).iter().all(|local| free.contains(local)) {
            selection = Some(print(module, part));
        }
        selection.is_some()
    });

    let text = print(module, body);
    let Some(selection) = selection.filter(|it| text.matches(it).count() > 1) else { return text };
    let name = fresh_name(&mut used_names(module), "selected");
    format!("LET {name} == {selection} IN {}", text.replace(&selection, &name))
}

/// The number of leading variables that one quantifier can bind.
fn n_independent(binders: &[(LocalId, Expr)], guards: &[Option<Expr>]) -> usize {
    let is_free = |at: &usize| {
        (*at == 0 || guards[*at].is_none())
            && binders[..*at].iter().all(|(name, _)| !mentions_free(&binders[*at].1, *name))
    };
    (0..binders.len()).take_while(is_free).count()
}

/// Quantifies a body, with the guard of each variable before it.
fn quantified(binders: &[(LocalId, Expr)], guards: &[Option<Expr>], body: Expr) -> Expr {
    let (outer, inner) = binders.split_at(n_independent(binders, guards));
    if outer.is_empty() {
        return body;
    }

    let bound: Vec<Binder> =
        outer.iter().map(|(local, set)| Binder { local: *local, domain: Some(set.clone()) }).collect();
    let rest = for_all(&bound, quantified(inner, &guards[outer.len()..], body));
    guards[0].as_ref().map_or(rest.clone(), |guard| implies(guard, &rest))
}

/// A universally quantified implication from a conjunction of premises to a disjunction of conclusions.
struct Implication {
    binders: Vec<(LocalId, Expr)>,
    premises: Vec<Expr>,
    conclusions: Vec<Expr>,
}

impl Implication {
    /// Rewrites `(\E x \in S : P(x)) => Q` to `\A x \in S : P(x) => Q`.
    fn lift_existentials(&mut self, module: &mut Module) {
        for premise in std::mem::take(&mut self.premises) {
            match &premise.kind {
                K::Quantifier(Quantifier::Exists, existentials, body)
                    if existentials.iter().all(|it| it.domain.is_some()) =>
                {
                    // Two premises may come from the same formula and bind the same variable, so each gets a
                    // fresh copy.
                    let mut values = BTreeMap::new();
                    for Binder { local, domain } in existentials {
                        let fresh = module.locals.push(module.locals[*local].clone());
                        values.insert(*local, local_expr(module, fresh));
                        self.binders.extend(domain.clone().map(|set| (fresh, set)));
                    }
                    self.premises.extend(conjuncts(&substitute(body, &values)));
                }
                _ => self.premises.push(premise),
            }
        }
    }

    /// Rewrites `\A x \in T : x \in S => P(x)` to `\A x \in S : P(x)` if `T` is the only constant set of its
    /// sort, and so presumably contains `S`.
    fn narrow_domains(&mut self, is_only_set: &dyn Fn(&Expr) -> bool) {
        let mut n_parts = self.premises.len() + self.conclusions.len();
        self.premises.retain(|premise| {
            let K::In(element, set) = &premise.kind else { return true };
            let K::Local(name) = element.kind else { return true };
            let is_constant = |domain: &Expr| matches!(domain.kind, K::Constant(_)) && is_only_set(domain);
            let is_variable = |set: &Expr| {
                matches!(
                    if let K::Domain(function) = &set.kind { &function.kind } else { &set.kind },
                    K::Variable(..)
                )
            };
            match self.binders.iter_mut().find(|(it, domain)| *it == name && is_constant(domain)) {
                // At least one literal must remain.
                Some((_, domain)) if is_variable(set) && n_parts > 1 => {
                    *domain = set.clone();
                    n_parts -= 1;
                    false
                }
                Some(_) | None => true,
            }
        });
    }

    /// For each bound variable, removes and conjoins the premises that must precede it: those about the
    /// variables that its domain mentions, since the domain may be undefined without them.
    fn take_domain_guards(&mut self) -> Vec<Option<Expr>> {
        let Self { binders, premises, conclusions } = self;
        let guard = |at: usize| {
            let (earlier, later) = binders.split_at(at);
            let is_guard = |premise: &mut Expr| {
                earlier
                    .iter()
                    .any(|(local, _)| mentions_free(&binders[at].1, *local) && mentions_free(premise, *local))
                    && later.iter().all(|(local, _)| !mentions_free(premise, *local))
            };
            // At least one literal must remain.
            let n_movable = premises.len().saturating_sub(conclusions.is_empty().into());
            join_formulas(premises.extract_if(..n_movable, is_guard).collect(), K::And)
        };
        (0..binders.len()).map(guard).collect()
    }

    /// Puts each test on which the value of an earlier literal depends before all others. TLC evaluates from the left,
    /// so `f[t] = 1 => t = None` must be written `t # None => f[t] # 1`.
    fn move_guards_first(&mut self) {
        let n_premises = self.premises.len();
        let conclusions = std::mem::take(&mut self.conclusions);
        let literals: Vec<Expr> = self.premises.drain(..).chain(conclusions.iter().map(negate)).collect();

        let mut others = Vec::new();
        for (position, literal) in literals.iter().enumerate() {
            if literals[..position].iter().any(|earlier| is_guard_of(literal, earlier)) {
                self.premises.push(literal.clone());
            } else if position < n_premises {
                others.push(literal.clone());
            } else {
                self.conclusions.push(conclusions[position - n_premises].clone());
            }
        }
        self.premises.append(&mut others);
    }

    /// Builds the body, which is an implication if there are several literals.
    fn body(mut self, module: &Module) -> Option<Expr> {
        // Tests of tags and program counters come first, because they give the context for the rest.
        self.premises.sort_by_key(|premise_expr| match &premise_expr.kind {
            K::Equal(_, value) => !is_literal(value),
            K::In(_, set) => !matches!(set.kind, K::SetEnum(_)),
            K::Not(test) => !matches!(&test.kind, K::Equal(value, _) if module.sorts.is_union(&value.sort)),
            _ => true,
        });
        self.move_guards_first();
        if self.conclusions.is_empty() {
            self.conclusions.push(negate(&self.premises.pop()?));
        }
        if self.premises.is_empty() && self.conclusions.len() > 1 {
            self.premises.push(negate(&self.conclusions.remove(0)));
        }
        let conclusion = join_formulas(self.conclusions, K::Or)?;
        Some(match join_formulas(self.premises, K::And) {
            Some(premise) => formula(K::Implies(premise, conclusion.clone()), &conclusion),
            None => conclusion,
        })
    }
}

/// Whether a premise is `t # c` or `t \in S` for a term `t` that a literal applies, selects from, or passes to a function.
fn is_guard_of(premise: &Expr, literal: &Expr) -> bool {
    let tested = match &premise.kind {
        K::In(member, _) => member,
        K::Not(test) => match &test.kind {
            K::Equal(term, value) | K::Equal(value, term)
                if is_literal(value) || matches!(value.kind, K::Constant(_)) =>
            {
                term
            }
            _ => return false,
        },
        _ => return false,
    };
    // A bound variable is in its domain already.
    if matches!(tested.kind, K::Local(_) | K::Constant(_)) {
        return false;
    }
    let tested = lang::typed::alpha::key(tested);
    any(literal, &mut |part| match &part.kind {
        K::Index(function, argument) => {
            [function, argument].iter().any(|it| lang::typed::alpha::key(it) == tested)
        }
        K::Field(record, ..) => lang::typed::alpha::key(record) == tested,
        _ => false,
    })
}

/// Orients an equation so that the variable bound first is on the left: `f[p] = f[q]`.
fn orient_equation(e: &Expr, candidate: &Candidate) -> Expr {
    let K::Equal(left, right) = &e.kind else { return e.clone() };
    let first = |side: &Expr| {
        candidate.bound_variables.iter().position(|variable| mentions_free(side, variable.local))
    };
    let is_turned = discriminant(&left.kind) == discriminant(&right.kind)
        && first(right).is_some()
        && first(right) < first(left);
    if is_turned { formula(K::Equal(right.clone(), left.clone()), e) } else { e.clone() }
}

/// Pushes negations inward where that reads better.
fn push_negations(e: &Expr) -> Expr {
    let e = map_children(e, &mut push_negations);
    if let K::Not(inner) = &e.kind { negate(inner) } else { e }
}

/// Joins formulas into a conjunction or disjunction. Returns `None` if there are none.
fn join_formulas(mut items: Vec<Expr>, join: fn(Vec<Expr>) -> K) -> Option<Expr> {
    let first = items.first()?.clone();
    Some(if items.len() > 1 { formula(join(items), &first) } else { items.remove(0) })
}

/// Negates a formula, simplifying double negations, comparisons and simple quantifiers.
fn negate(e: &Expr) -> Expr {
    match &e.kind {
        K::Not(inner) => inner.clone(),
        K::Compare(Comparison::Less, a, b) => {
            formula(K::Compare(Comparison::LessEqual, b.clone(), a.clone()), e)
        }
        K::Compare(Comparison::LessEqual, a, b) => {
            formula(K::Compare(Comparison::Less, b.clone(), a.clone()), e)
        }
        K::Quantifier(quantifier, binders, body)
            if matches!(body.kind, K::Not(_) | K::In(..) | K::Equal(..) | K::Compare(..)) =>
        {
            let opposite = match quantifier {
                Quantifier::Exists => Quantifier::Forall,
                Quantifier::Forall => Quantifier::Exists,
            };
            formula(K::Quantifier(opposite, binders.clone(), negate(body)), e)
        }
        _ => formula(K::Not(e.clone()), e),
    }
}

/// Prints the quantifier prefix with the guard of each variable, such as
/// `\A p, q \in Proc : up[p] => \A m \in inbox[p] : `.
fn quantifier_prefix(module: &Module, binders: &[(LocalId, Expr)], guards: &[Option<Expr>]) -> String {
    let (outer, inner) = binders.split_at(n_independent(binders, guards));
    if outer.is_empty() {
        return String::new();
    }
    let mut groups: IndexMap<String, Vec<&str>> = IndexMap::new();
    for (name, set) in outer {
        groups.entry(print(module, set)).or_default().push(&module.locals[*name].name);
    }
    let groups: Vec<String> =
        groups.iter().map(|(set, names)| format!("{} \\in {set}", names.join(", "))).collect();
    // Printing an implication gives its premise the parentheses that it needs.
    let implication =
        |it: &Expr| print(module, &formula(K::Implies(it.clone(), formula(K::Bool(true), it)), it));
    let guard = guards[0].as_ref().map_or_default(implication);
    let rest = quantifier_prefix(module, inner, &guards[outer.len()..]);
    format!("{}\\A {} : {rest}", guard.trim_end_matches("TRUE"), groups.join(", "))
}
