//! Known universal facts used as conditional rewrite patterns: `\A x \in S : DOMAIN f[x] = D`,
//! `\A x \in S : f[x] \in Seq(T)`.
//!
//! A fact is instantiated for an expression that matches its subject, provided that the matched values are
//! known to be in the domains of the bound variables. The instance follows from the known formula.

use std::collections::BTreeMap;

use lang::sort::Sort;
use lang::typed::alpha::{AlphaEquivalent, is_alpha_equivalent};
use lang::typed::{Binder, BuiltinSet, Expr, ExprKind, LocalId, Quantifier, Time};

use super::Rewriter;
use super::known::Layers;
use crate::expr;
use crate::program::Program;

/// Maximum nesting of patterns used to check the side conditions of other patterns.
const MAX_DEPTH: usize = 3;

/// Maximum length of a chain of stated domains, each of which mentions the next function.
const MAX_STEPS: usize = 2;

/// A fact about all expressions that match `subject`.
#[derive(Clone, Debug)]
pub(super) struct Pattern {
    binders: Vec<Binder>,
    subject: Expr,
    fact: KnownProperty,
}

/// A known property of a value.
#[derive(Clone, Debug)]
pub(super) enum KnownProperty {
    /// It is a sequence.
    Sequence,
    /// It is a function with this domain.
    Domain(Expr),
    /// It is in this set.
    In(Expr),
}

/// Collects the patterns in an assumed formula: stated domains, and memberships in sets that imply domains.
pub(super) fn collect(formula: &Expr, binders: &[Binder], into: &mut Vec<Pattern>) {
    use ExprKind as K;
    let mut add = |subject: &Expr, fact: KnownProperty| {
        let used = expr::free_locals(subject);
        if binders.iter().all(|binder| used.contains(&binder.local)) {
            into.push(Pattern { binders: binders.to_vec(), subject: subject.clone(), fact });
        }
    };
    match &formula.kind {
        K::IsSequence(function) => add(function, KnownProperty::Sequence),
        K::Equal(left, right) => {
            if let K::Domain(function) = &left.kind
                && !matches!(function.kind, K::Variable(..))
            {
                add(function, KnownProperty::Domain(right.clone()));
            }
        }
        K::In(element, set) => match &set.kind {
            K::SequenceSet(_) => add(element, KnownProperty::Sequence),
            K::RecordSet(..) | K::Builtin(BuiltinSet::Nat) => add(element, KnownProperty::In(set.clone())),
            K::Constant(_) if is_name_or_value(element) => add(element, KnownProperty::In(set.clone())),
            _ => {}
        },
        K::And(items) => items.iter().for_each(|item| collect(item, binders, into)),
        K::Quantifier(Quantifier::Forall, inner_binders, body) => {
            let all: Vec<Binder> = binders.iter().chain(inner_binders).cloned().collect();
            collect(body, &all, into);
        }
        _ => {}
    }
}

/// Whether an expression is a bound variable, or an application of a state variable.
fn is_name_or_value(expr: &Expr) -> bool {
    match &expr.kind {
        ExprKind::Local(_) => true,
        ExprKind::Index(function, _) => matches!(function.kind, ExprKind::Variable(..)),
        _ => false,
    }
}

/// The constant sets in which a formula states membership, for bound variables, applications of state
/// variables, and members of record fields.
pub(super) fn inclusions(formula: &Expr) -> Vec<Expr> {
    let mut found = Vec::new();
    collect(formula, &[], &mut found);
    let of_field = |set: &Expr| match &set.kind {
        ExprKind::Powerset(of) => Some(of.clone()),
        _ => None,
    };
    let sets = |pattern: Pattern| match pattern.fact {
        KnownProperty::In(set) => match &set.kind {
            ExprKind::RecordSet(_, _, sets) => sets.iter().filter_map(of_field).collect(),
            _ => vec![set],
        },
        KnownProperty::Sequence | KnownProperty::Domain(_) => Vec::new(),
    };
    found.into_iter().flat_map(sets).filter(|set| matches!(set.kind, ExprKind::Constant(_))).collect()
}

/// Whether a formula gives a pattern that states that functions are sequences, or states their domains.
pub(super) fn states_domains(formula: &Expr) -> bool {
    let mut found = Vec::new();
    collect(formula, &[], &mut found);
    found.iter().any(|pattern| match &pattern.fact {
        KnownProperty::Sequence | KnownProperty::Domain(_) => true,
        KnownProperty::In(set) => match &set.kind {
            ExprKind::RecordSet(_, _, sets) => {
                sets.iter().any(|set| matches!(set.kind, ExprKind::SequenceSet(_)))
            }
            _ => false,
        },
    })
}

impl Layers<'_> {
    /// Whether repeatedly expanding the stated domains of the functions in `domain` terminates within a few
    /// steps. It does not if they form a cycle.
    pub(super) fn domain_terminates(&self, program: &Program, domain: &Expr) -> bool {
        self.ends_within(program, domain, MAX_STEPS)
    }

    fn ends_within(&self, program: &Program, domain: &Expr, steps: usize) -> bool {
        !expr::any(domain, &mut |node| {
            matches!(node.sort, Sort::Function(..))
                && self
                    .possible_domains(program, node)
                    .iter()
                    .any(|next| steps == 0 || !self.ends_within(program, next, steps - 1))
        })
    }

    /// The stated domains of a function, ignoring the side conditions of the patterns.
    fn possible_domains(&self, program: &Program, function: &Expr) -> Vec<Expr> {
        let of_variable = match &function.kind {
            ExprKind::Variable(id, at) => self.domain(*id, *at == Time::Next).cloned(),
            _ => None,
        };
        let of_patterns = self.patterns().filter_map(|pattern| {
            let KnownProperty::Domain(domain) = &pattern.fact else { return None };
            let mut values = BTreeMap::new();
            matches(&pattern.subject, function, &pattern.binders, &mut values)
                .then(|| expr::substitute(program, domain, &values))
        });
        of_variable.into_iter().chain(of_patterns).collect()
    }
}

impl Rewriter<'_> {
    /// The first result of `wanted` on a known fact about `subject` whose side conditions hold.
    pub(super) fn find_known_fact<T>(
        &mut self,
        subject: &Expr,
        wanted: &mut dyn FnMut(&KnownProperty) -> Option<T>,
    ) -> Option<T> {
        if self.depth >= MAX_DEPTH {
            return None;
        }
        let mut found: Vec<(Pattern, BTreeMap<LocalId, Expr>)> = Vec::new();
        for pattern in self.known.patterns() {
            let mut values = BTreeMap::new();
            if matches(&pattern.subject, subject, &pattern.binders, &mut values) {
                found.push((pattern.clone(), values));
            }
        }
        for (pattern, values) in found {
            let instance = |part: &Expr| {
                if values.is_empty() { part.clone() } else { expr::substitute(self.program, part, &values) }
            };
            let fact = match &pattern.fact {
                KnownProperty::Sequence => KnownProperty::Sequence,
                KnownProperty::Domain(domain) => KnownProperty::Domain(instance(domain)),
                KnownProperty::In(set) => KnownProperty::In(instance(set)),
            };
            let Some(result) = wanted(&fact) else { continue };
            let members: Vec<Expr> = pattern
                .binders
                .iter()
                .filter_map(|binder| {
                    Some(expr::is_in(values.get(&binder.local)?, &instance(binder.domain.as_ref()?)))
                })
                .collect();
            self.depth += 1;
            let holds = members.iter().all(|member| self.is_member(member));
            self.depth -= 1;
            if holds {
                return Some(result);
            }
        }
        None
    }

    /// Whether a membership follows from the known formulas.
    fn is_member(&mut self, member: &Expr) -> bool {
        let memo_key = (self.memo_context(), AlphaEquivalent(member.clone()));
        if let Some(answer) = self.members.get(&memo_key) {
            return *answer;
        }
        let answer = expr::is_bool(&self.rewrite(member), true);
        self.members.insert(memo_key, answer);
        answer
    }

    /// Whether an element is known to be in the constant set `T`, because `\A x \in S : x \in T` is known and
    /// so is its membership in `S`.
    pub(super) fn is_included(&mut self, element: &Expr, constant: &Expr) -> bool {
        let same = |fact: &KnownProperty| match fact {
            KnownProperty::In(set) => is_alpha_equivalent(set, constant).then_some(()),
            KnownProperty::Sequence | KnownProperty::Domain(_) => None,
        };
        self.find_known_fact(element, &mut { same }).is_some() || self.is_in_field_within(element, constant)
    }

    /// Whether an element is known to be in the constant set `T`, because `r \in [f : SUBSET T]` is known and
    /// so is its membership in `r.f`.
    fn is_in_field_within(&mut self, element: &Expr, constant: &Expr) -> bool {
        let field_of = |formula: &Expr| match &formula.kind {
            ExprKind::In(known_member, set) if is_alpha_equivalent(known_member, element) => {
                match &set.kind {
                    ExprKind::Field(record, field) => Some((record.clone(), *field)),
                    _ => None,
                }
            }
            _ => None,
        };
        let fields: Vec<(Expr, usize)> = self.known.formulas().filter_map(field_of).collect();
        let within =
            |set: &Expr| matches!(&set.kind, ExprKind::Powerset(of) if is_alpha_equivalent(of, constant));
        fields.iter().any(|(record, field)| self.is_field_in(record, *field, &within))
    }

    /// Whether an integer in normal form is known to be a natural number.
    pub(super) fn is_natural(&mut self, number: &Expr) -> bool {
        let natural = |fact: &KnownProperty| match fact {
            KnownProperty::In(set) => matches!(set.kind, ExprKind::Builtin(BuiltinSet::Nat)).then_some(()),
            KnownProperty::Sequence | KnownProperty::Domain(_) => None,
        };
        if self.find_known_fact(number, &mut { natural }).is_some() {
            return true;
        }
        let ExprKind::Field(record, field) = &number.kind else { return false };
        self.is_field_in(record, *field, &|set| matches!(set.kind, ExprKind::Builtin(BuiltinSet::Nat)))
    }

    /// Whether a record is known to be in a record set whose set for `field` satisfies `kind`.
    pub(super) fn is_field_in(&mut self, record: &Expr, field: usize, kind: &dyn Fn(&Expr) -> bool) -> bool {
        let program = self.program;
        let in_field = &mut |fact: &KnownProperty| {
            let KnownProperty::In(set) = fact else { return None };
            let ExprKind::RecordSet(id, shape, sets) = &set.kind else { return None };
            let fields = &program.module.sorts.records[*id].shapes[*shape];
            let position = fields.iter().position(|shape_field| *shape_field == field)?;
            kind(&sets[position]).then_some(())
        };
        self.find_known_fact(record, in_field).is_some()
    }
}

/// Matches `subject` against `pattern`, recording in `values` the substitution for the bound variables.
fn matches(pattern: &Expr, subject: &Expr, binders: &[Binder], values: &mut BTreeMap<LocalId, Expr>) -> bool {
    use ExprKind as K;
    if pattern.sort != subject.sort {
        return false;
    }
    if let K::Local(id) = &pattern.kind
        && binders.iter().any(|binder| binder.local == *id)
    {
        if let Some(value) = values.get(id) {
            return is_alpha_equivalent(value, subject);
        }
        values.insert(*id, subject.clone());
        return true;
    }
    match (&pattern.kind, &subject.kind) {
        (K::Index(f, x), K::Index(g, y)) => matches(f, g, binders, values) && matches(x, y, binders, values),
        (K::Field(r, field), K::Field(s, other)) => field == other && matches(r, s, binders, values),
        (K::Component(r, index), K::Component(s, other)) => index == other && matches(r, s, binders, values),
        (K::Tuple(items), K::Tuple(others)) if items.len() == others.len() => {
            items.iter().zip(others).all(|(item, other)| matches(item, other, binders, values))
        }
        _ => {
            let free = expr::free_locals(pattern);
            binders.iter().all(|binder| !free.contains(&binder.local))
                && is_alpha_equivalent(pattern, subject)
        }
    }
}
