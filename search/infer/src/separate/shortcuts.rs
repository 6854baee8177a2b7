//! Finds *shortcuts*: simple facts that hold in all good states, and that may spare the solver an induction or a
//! counting argument. They follow from the other conjuncts, so no counterexample asks for them.

use super::terms::{Clause, Literal, Op, Term};
use super::{LITERAL_COST, Separator, affine};
use crate::candidate::Candidate;

impl Separator<'_> {
    /// The equations, the comparisons of two related numbers, and the statements that a sequence has no duplicates,
    /// cheapest first.
    pub(crate) fn shortcuts(&mut self) -> Vec<(Clause, Candidate)> {
        let mut facts: Vec<(Clause, u32)> = Vec::new();
        for scope in 0..self.scopes.len() {
            let (names, scope_cost) = (self.scopes[scope].bound_variables.clone(), self.scopes[scope].cost);
            let alternatives = match names[..] {
                [] | [_] => [self.equations(&names), self.orders(&names)].concat(),
                [first, second] => self.distinctness(first, second),
                _ => continue,
            };
            for choices in alternatives {
                let clauses =
                    choices.into_iter().map(|literals| Clause { bound_variables: names.clone(), literals });
                let found = clauses.into_iter().find(|clause| self.holds_since(clause, 0));
                if let Some(clause) = found.filter(|it| !self.banned.contains(it)) {
                    let (atom, _) = clause.literals[0];
                    facts.push((clause, scope_cost + LITERAL_COST + self.grammar.terms[atom].cost));
                }
            }
        }
        facts.sort_by_key(|(_, cost)| *cost);
        let with_candidate = |(clause, cost)| {
            let candidate = self.grammar.terms.to_candidate(&clause, cost);
            (clause, candidate)
        };
        facts.into_iter().map(with_candidate).collect()
    }

    fn equations(&mut self, names: &[Term]) -> Vec<Alternatives> {
        let states = self.order.iter().map(|position| &self.good[*position].0);
        let equations = affine::find_equations(&mut self.grammar, &mut self.evaluator, names, states);
        equations.simple.into_iter().chain(equations.short).map(|atom| vec![vec![(atom, true)]]).collect()
    }

    /// For two numbers of one role, the strict comparison, or else the weak one.
    fn orders(&mut self, names: &[Term]) -> Vec<Alternatives> {
        let mut numbers = self.grammar.enumerate_terms(names);
        numbers.retain(|term| self.grammar.terms[*term].cost <= 1 && !self.grammar.is_fixed_value(*term));
        let atoms = self.grammar.comparisons(&numbers);
        let terms = &self.grammar.terms;
        let is_index_of = |index: Term, length: Term| match (terms.node(index), terms.node(length)) {
            ((Op::Bound { .. }, [set]), (Op::Size, of)) => terms.node(*set) == (Op::Domain, of),
            _ => false,
        };
        let sides = |atom: &Term| match terms.node(*atom) {
            (Op::Less, &[low, high]) if terms[low].role == terms[high].role => Some([low, high]),
            _ => None,
        };
        let order = |atom: &Term| {
            let [low, high] = sides(atom).filter(|[low, high]| !is_index_of(*low, *high))?;
            let converse = atoms.iter().find(|other| sides(other) == Some([high, low]));
            Some([vec![(*atom, true)]].into_iter().chain(converse.map(|it| vec![(*it, false)])).collect())
        };
        let is_relevant = |atom: &&Term| terms[**atom].depth() == names.len() && terms[**atom].reads_state();
        atoms.iter().filter(is_relevant).filter_map(order).collect()
    }

    /// For two indices of one sequence, that the items differ if the first index is smaller.
    fn distinctness(&mut self, first: Term, second: Term) -> Vec<Alternatives> {
        let terms = &self.grammar.terms;
        let indices = terms.node(first).1[0];
        let (Op::Domain, &[sequence]) = terms.node(indices) else { return Vec::new() };
        if terms.node(second).1[0] != indices {
            return Vec::new();
        }
        let mut items = self.grammar.enumerate_terms(&[first, second]);
        items.retain(|item| {
            matches!(self.grammar.terms.node(*item), (Op::Index, &[of, at]) if of == sequence && [first, second].contains(&at))
        });
        let [one, other] = items[..] else { return Vec::new() };
        let is_before = self.grammar.atom(Op::Less, &[first, second], 0);
        vec![vec![vec![(is_before, false), (self.grammar.atom(Op::Equal, &[other, one], 0), false)]]]
    }
}

/// Disjunctions of literals, of which the first true one is a shortcut.
type Alternatives = Vec<Vec<Literal>>;
