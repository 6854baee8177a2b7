//! Narrows types by guards: tags, comparisons with constants, memberships and lower bounds.

use indexmap::IndexMap;
use kernel::term::{Op, Symbol, Term};
use lang::typed::Time;

use super::Interpreter;
use super::rules::{positions, product};
use super::shape::{Type, Variant};

impl Interpreter<'_> {
    /// Assumes the truth value of a formula for the rest of the scope. Returns whether it can have that value.
    pub(super) fn assume(&mut self, formula: &Term, truth: bool) -> bool {
        self.n_visits += 1;
        match (&formula.op, &formula.args[..], truth) {
            _ if self.n_visits > super::MAX_VISITS => true,
            (Op::Label(_), [inner], _) => self.assume(inner, truth),
            (Op::Not, [inner], _) => self.assume(inner, !truth),
            (Op::And, items, true) | (Op::Or, items, false) => items.iter().all(|it| self.assume(it, truth)),
            (Op::And | Op::Or, items, _) => self.assume_any(items, truth),
            (Op::Exists, [domain, binder], true) => {
                let (members, (variable, body)) = (self.members(domain), self.open(binder));
                self.narrow(&variable, members) && self.assume(&body, true)
            }
            (Op::Equal, [a, b], _) => self.equate(a, b, truth) && self.equate(b, a, truth),
            (Op::In, [element, set], true) => {
                let members = self.members(set);
                self.restrict(element, &members)
            }
            (Op::In, [element, set], false) => {
                let (listed, own) = (self.listed(set), self.type_of(element));
                listed.is_empty() || self.narrow(element, own.filter(|it| !listed.contains(it)))
            }
            (Op::Subset, [part, whole], true) if self.is_unassigned(part) => {
                let members = self.members(whole);
                self.narrow(part, Type::new(Variant::Set, vec![members]))
            }
            (Op::Less, [low, high], true) | (Op::LessEqual, [high, low], false) => self.order(low, high, 1),
            (Op::LessEqual, [low, high], true) | (Op::Less, [high, low], false) => self.order(low, high, 0),
            _ => true,
        }
    }

    /// Assumes that one of some formulas has a truth value, and keeps what all of them agree on.
    fn assume_any(&mut self, items: &[Term], truth: bool) -> bool {
        let narrowed =
            |item| self.scoped(|it| it.assume(item, truth).then(|| std::mem::take(&mut it.scope().assumed)));
        let cases: Vec<IndexMap<Term, Type>> = items.iter().filter_map(narrowed).collect();

        for term in cases.iter().flat_map(IndexMap::keys) {
            let is_assignment = matches!(term.op, Op::Variable(_, Time::Next));
            if is_assignment || cases.iter().all(|it| it.contains_key(term)) {
                self.bind(term, cases.iter().filter_map(|it| it.get(term)).cloned().collect());
            }
        }
        !cases.is_empty()
    }

    fn equate(&mut self, term: &Term, other: &Term, truth: bool) -> bool {
        match self.constant(other) {
            _ if self.names.constant(term).is_some() || self.is_unassigned(other) => true,
            constant if truth && (constant.is_some() || self.is_unassigned(term)) => {
                let value = self.type_of(other);
                self.restrict(term, &value)
            }
            Some(constant) => {
                let rest = self.type_of(term).flat_map(|variant, components| match (variant, &constant) {
                    _ if *variant == constant => Type::default(),
                    (Variant::Integer(Some(0)), Variant::Number(0)) => Type::integer(Some(1)),
                    _ => Type::new(variant.clone(), components.to_vec()),
                });
                self.narrow(term, rest)
            }
            None => true,
        }
    }

    /// Whether a term is a variable that has yet to get its value.
    fn is_unassigned(&mut self, term: &Term) -> bool {
        match term.op {
            Op::Variable(index, Time::Now) => {
                !self.types.variables.contains_key(&index) && self.type_of(term).is_empty()
            }
            Op::Variable(_, Time::Next) | Op::Symbol(Symbol::Fresh(_), _) => self.type_of(term).is_unknown(),
            _ => false,
        }
    }

    /// Assumes that a term has a value of some type. Different constants are taken to have different values.
    fn restrict(&mut self, term: &Term, allowed: &Type) -> bool {
        let own = self.type_of(term);
        let is_listed = |it: &Type| it.variants().keys().all(|it| matches!(it, Variant::Atom(_)));
        let is_scalar = allowed.variants().values().all(Vec::is_empty) && !allowed.is_unknown();
        // A constant set of sets or tuples, such as the edges of a graph, says more than the types of their components.
        let is_in_relation = matches!(
            (own.only_variant(), allowed.only_variant()),
            (Some(Variant::Set | Variant::Tuple(2..)), Some(Variant::Member(_)))
        );

        if self.is_unassigned(term) || own.is_unknown() || is_in_relation {
            self.narrow(term, allowed.clone())
        } else if (is_listed(&own) && is_listed(allowed))
            || own.exact_number().and(allowed.exact_number()).is_some()
        {
            self.narrow(term, own.filter(|it| allowed.variants().contains_key(it)))
        } else if is_scalar && own.only_variant().is_none_or(Variant::is_number) && !own.is_empty() {
            self.narrow(term, allowed.clone())
        } else {
            true
        }
    }

    /// Assumes `low + gap <= high`.
    fn order(&mut self, low: &Term, high: &Term, gap: i128) -> bool {
        let Some(least) = self.type_of(low).least().map(|it| it.saturating_add(gap)) else { return true };
        let own = self.type_of(high);
        let rest = own.flat_map(|variant, components| match variant {
            Variant::Number(value) if *value < least => Type::default(),
            Variant::Integer(known) => Type::integer(Some(least).max(*known)),
            _ => Type::new(variant.clone(), components.to_vec()),
        });
        rest == own || self.narrow(high, rest)
    }

    /// Gives a term a smaller type, and likewise the record that it is a field of. Returns whether it has a value.
    fn narrow(&mut self, term: &Term, value: Type) -> bool {
        if value.is_empty() {
            return false;
        }
        if self.names.constant(term).is_some() {
            return true;
        }

        if let (Op::Apply, [record, field]) = (&term.op, &term.args[..])
            && matches!(field.op, Op::Str(_) | Op::Int(_))
        {
            let (key, all) = (self.type_of(field), self.type_of(term));
            let is_subset = value.variants().keys().all(|it| all.variants().contains_key(it));
            let records = self.type_of(record).flat_map(|variant, components| {
                let mut components = components.to_vec();
                match (variant, &positions(variant, &key)[..]) {
                    (Variant::Record(_) | Variant::Tuple(_), [at]) if is_subset => {
                        let is_kept = |it: &Variant| {
                            !matches!(it, Variant::Atom(_)) || value.variants().contains_key(it)
                        };
                        components[*at] = components[*at].filter(is_kept);
                        product(variant.clone(), components)
                    }
                    (Variant::Record(_), []) => Type::default(),
                    _ => Type::new(variant.clone(), components),
                }
            });
            self.narrow(record, records);
        }
        self.bind(term, value);
        true
    }
}
