//! Majorities as a predicate, for quorums defined as `{Q \in SUBSET S : 2 * Cardinality(Q) > Cardinality(S)}`.
//!
//! Most proofs need only that two majorities intersect, and the axioms about the sizes of all sets bury that fact.
//! So the comparison for a variable `Q` is lowered to a predicate with this one axiom. The definition of the
//! predicate comes in the last tier, unless other sets of the sort are measured anyway.
//!
//! This is sound because a model can interpret the predicate by its definition, and two subsets of a finite set
//! that each have more than half of its members share one.

use lang::sort::Sort;
use lang::typed::alpha::key;
use lang::typed::{Arithmetic, Comparison, Expr, ExprKind as K};

use super::{LABEL, arith};
use crate::decompose::tier::ALL;
use crate::lower::clauses::Labeled;
use crate::lower::terms::{Lowering, equal, implies};
use crate::vc::{ArithOp, Term};

/// A constant set whose majorities a VC mentions.
#[derive(Clone, Debug)]
pub(super) struct Majorities {
    whole: Expr,
    /// Whether the VC has a particular majority, such as that of an action's guard.
    has_instance: bool,
    has_axiom: bool,
    is_defined: bool,
}

/// `Q` and `S` in the usual ways to write `2 * Cardinality(Q) > Cardinality(S)`.
fn as_majority(formula: &Expr) -> Option<[&Expr; 2]> {
    fn counted(size: &Expr) -> Option<&Expr> {
        if let K::Cardinality(set) = &size.kind { Some(set) } else { None }
    }
    fn operand(e: &Expr, op: Arithmetic, number: i128) -> Option<&Expr> {
        let K::Arithmetic(found, left, right) = &e.kind else { return None };
        match (&left.kind, &right.kind) {
            _ if *found != op => None,
            (_, K::Int(it)) if *it == number => Some(left),
            (K::Int(it), _) if *it == number && op != Arithmetic::Divide => Some(right),
            _ => None,
        }
    }
    let K::Compare(comparison, low, high) = &formula.kind else { return None };
    let low = if *comparison == Comparison::Less { low } else { operand(low, Arithmetic::Add, 1)? };
    match operand(high, Arithmetic::Multiply, 2) {
        Some(size) => Some([counted(size)?, counted(low)?]),
        None => Some([counted(high)?, counted(operand(low, Arithmetic::Divide, 2)?)?]),
    }
}

impl Lowering<'_> {
    /// Lowers the comparison that makes a variable a majority of a constant set.
    pub(in crate::lower::terms) fn majority(&mut self, formula: &Expr) -> Option<Term> {
        let [part, whole] = as_majority(formula)?;
        if !matches!((&part.kind, &whole.kind), (K::Local(_), K::Constant(_))) || part.sort != whole.sort {
            return None;
        }
        self.symbols.cancel_recording();
        let entry =
            Majorities { whole: whole.clone(), has_instance: false, has_axiom: false, is_defined: false };
        let is_particular = self.parameters(part).is_empty();
        self.measured.majorities.entry(key(whole)).or_insert(entry).has_instance |= is_particular;
        let part = self.one(part);
        Some(self.majority_predicate("majority", whole, part))
    }

    fn majority_predicate(&mut self, name: &str, whole: &Expr, part: Term) -> Term {
        // Two constants may have the same name.
        let name =
            format!("{name}:{}", self.measured.majorities.get_index_of(&key(whole)).unwrap_or_default());
        self.predicate(&name, std::slice::from_ref(&whole.sort), vec![part])
    }

    /// Adds the axioms of new predicates, and the definitions that are due.
    pub(in crate::lower) fn state_majorities(&mut self, tier: u8, is_last: bool, into: &mut Vec<Labeled>) {
        for (whole_key, Majorities { whole, has_instance, has_axiom, is_defined }) in
            self.measured.majorities.clone()
        {
            let Sort::Set(inner) = &whole.sort else { continue };
            let sort_name = self.sort_name(&whole.sort);
            let is_due = is_last
                || self.measured.open.contains_key(&sort_name)
                || self.measured.closed.iter().any(|(key, set)| set.sort == whole.sort && *key != whole_key);
            if !has_axiom {
                // With an invariant that gives each process a quorum, intersection is a matching loop.
                let tier = if has_instance { tier } else { tier.max(ALL) };
                let axioms = Term::And(self.intersection_axioms(&whole, inner).into());
                into.push(Labeled::axiom(LABEL, tier, axioms));
            }
            if is_due && !is_defined {
                let (vars, part) = self.set_variable(&whole.sort);
                let double =
                    arith(ArithOp::Mul, Term::Int(2), self.cardinality_of(&whole.sort, part.clone()));
                let is_large = Term::Lt(self.cardinality(&whole).into(), double.into());
                let definition = equal(self.majority_predicate("majority", &whole, part), is_large);
                into.push(Labeled::axiom(LABEL, tier, Self::quant(true, vars, definition)));
                self.measured.open.insert(sort_name, whole.sort.clone());
            }
            let entry = Majorities { whole, has_instance, has_axiom: true, is_defined: is_defined || is_due };
            self.measured.majorities.insert(whole_key, entry);
        }
    }

    /// A *quorum* is a majority that is a subset of the finite set `whole`, and any two quorums intersect.
    fn intersection_axioms(&mut self, whole: &Expr, inner: &Sort) -> [Term; 2] {
        let (vars, part) = self.set_variable(&whole.sort);
        let (element_vars, element) = self.element_variable(inner);
        let is_within =
            implies(self.member(inner, &element, part.clone()), self.in_atom(inner, &element, whole));
        let premises = vec![
            self.majority_predicate("majority", whole, part.clone()),
            self.finite(whole),
            Self::quant(true, element_vars, is_within),
        ];
        let is_quorum = self.majority_predicate("quorum", whole, part);
        let quorums = Self::quant(true, vars, implies(Term::And(premises), is_quorum));
        let [(mut vars, one), (more, other)] = [(); 2].map(|()| self.set_variable(&whole.sort));
        vars.extend(more);
        let (element_vars, element) = self.element_variable(inner);
        let are_quorums = [&one, &other].map(|it| self.majority_predicate("quorum", whole, it.clone()));
        let is_common = [one, other].map(|it| self.member(inner, &element, it));
        let intersect = Self::quant(false, element_vars, Term::And(is_common.into()));
        [quorums, Self::quant(true, vars, implies(Term::And(are_quorums.into()), intersect))]
    }
}
