//! The literals over the terms of a scope, with the rows in which each is true and false.

use std::collections::BTreeSet;

use fixedbitset::FixedBitSet;

use super::scopes::{Column, Scope};
use super::values::{Id, Values};
use crate::types::shape::Variant;

/// The greatest cost of the two terms of a literal, and the most such literals.
const MAX_COST: usize = 6;
const MAX_LITERALS: usize = 2_000;

/// A set of rows.
#[derive(Clone, PartialEq, Eq)]
pub(super) struct Rows(FixedBitSet);

impl Rows {
    pub(super) fn of(n_rows: usize, test: impl Fn(usize) -> bool) -> Self {
        let mut rows = FixedBitSet::with_capacity(n_rows);
        rows.extend((0..n_rows).filter(|row| test(*row)));
        Self(rows)
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_clear()
    }

    pub(super) fn contains(&self, row: usize) -> bool {
        self.0.contains(row)
    }

    pub(super) fn is_subset(&self, other: &Self) -> bool {
        self.0.is_subset(&other.0)
    }

    pub(super) fn without(&self, other: &Self) -> Self {
        let mut rest = self.0.clone();
        rest.difference_with(&other.0);
        Self(rest)
    }
}

/// An atomic formula or its negation.
#[derive(Clone)]
pub(super) struct Literal {
    pub(super) text: String,
    /// The positions of its terms in the scope.
    pub(super) terms: Vec<usize>,
    pub(super) is_true: Rows,
    pub(super) is_false: Rows,
    /// Whether it tells a phase, and so may be a premise.
    pub(super) is_test: bool,
    /// The constant of its type that it equates its term with.
    pub(super) value: Option<String>,
    /// Whether it is an equation or a strict comparison, which implies other literals about its terms.
    pub(super) is_strong: bool,
    /// The constant that it says its term differs from.
    pub(super) excluded: Option<String>,
}

/// All literals. Those about the same terms are adjacent.
pub(super) fn literals(scope: &Scope, values: &Values) -> Vec<Literal> {
    let mut builder = Builder { scope, values, literals: Vec::new() };
    let ranges: Vec<[BTreeSet<Id>; 2]> = scope.terms.iter().map(|it| ranges(it, values)).collect();
    for at in (0..scope.terms.len()).filter(|at| scope.terms[*at].cost > 0) {
        builder.tests(at);
    }

    let cost = |(a, b): &(usize, usize)| scope.terms[*a].cost + scope.terms[*b].cost;
    let mut pairs: Vec<(usize, usize)> =
        (0..scope.terms.len()).flat_map(|b| (0..b).map(move |a| (a, b))).collect();
    pairs.retain(|pair| (1..=MAX_COST).contains(&cost(pair)));
    pairs.sort_by_key(|pair @ (a, b)| (scope.terms[*a].bound | scope.terms[*b].bound == 0, cost(pair)));
    for (a, b) in pairs {
        if builder.literals.len() < MAX_LITERALS {
            builder.relations([a, b], &ranges);
        }
    }
    builder.literals
}

/// The values of a term, without a constant that stands for none, and the members or keys of these.
fn ranges(term: &Column, values: &Values) -> [BTreeSet<Id>; 2] {
    let mut all = BTreeSet::new();
    for run in term.values.chunk_by(|a, b| a == b) {
        all.extend(run[0]);
    }

    let is_phase = !term.has(|it| it.value().is_none());
    for (text, id) in term.of.variants().keys().filter_map(|it| values.constants.get_key_value(&it.value()?))
    {
        if values.number(*id).is_none() && (!is_phase || ["TRUE", "FALSE"].contains(&text.as_str())) {
            all.remove(id);
        }
    }
    let members = all.iter().filter_map(|it| values.members(*it)).flatten().copied().collect();
    [all, members]
}

struct Builder<'a> {
    scope: &'a Scope,
    values: &'a Values,
    literals: Vec<Literal>,
}

impl Builder<'_> {
    /// Adds an atom and its negation, and returns them.
    fn atom(
        &mut self,
        texts: [String; 2],
        terms: &[usize],
        is_test: bool,
        truth: impl Fn(Id, Id) -> Option<bool>,
    ) -> &mut [Literal] {
        let [first, last] = [terms[0], terms[terms.len() - 1]].map(|at| &self.scope.terms[at].values);
        let truths: Vec<Option<bool>> = first.iter().zip(last).map(|(a, b)| truth((*a)?, (*b)?)).collect();
        let [yes, no] = [true, false].map(|value| Rows::of(truths.len(), |row| truths[row] == Some(value)));

        let (start, mut terms) = (self.literals.len(), terms.to_vec());
        terms.sort_unstable();
        for (text, (is_true, is_false)) in texts.into_iter().zip([(yes.clone(), no.clone()), (no, yes)]) {
            let terms = terms.clone();
            self.literals.push(Literal {
                text,
                terms,
                is_true,
                is_false,
                is_test,
                is_strong: false,
                value: None,
                excluded: None,
            });
        }
        &mut self.literals[start..]
    }

    /// Compares a term with the constants of its type, with zero, and with the empty set.
    fn tests(&mut self, at: usize) {
        let (term, values) = (&self.scope.terms[at], self.values);
        let (text, is_phase) = (&term.text, !term.has(|it| it.value().is_none()));
        let equation = |other: &str| [format!("{text} = {other}"), format!("{text} # {other}")];

        for constant in
            term.of.variants().keys().filter_map(Variant::value).filter(|_| term.of.only_variant().is_none())
        {
            let Some(id) = values.constants.get(&constant) else { continue };
            let both = self.atom(equation(&constant), &[at], true, |value, _| Some(value == *id));
            (both[0].is_strong, both[0].value) = (true, Some(constant.clone()));
            (both[1].is_test, both[1].excluded) = (!is_phase, Some(constant));
        }

        if term.has(|it| matches!(it, Variant::Integer(None | Some(0)) | Variant::Range(_))) {
            // A counter of the whole system that is zero tells little.
            let is_test = term.bound != 0 || text.starts_with("Len(");
            self.atom(equation("0"), &[at], is_test, |value, _| Some(values.number(value)? == 0))[0]
                .is_strong = true;
        }
        if term.has(|it| *it == Variant::Integer(None)) {
            self.atom([format!("{text} >= 0"), format!("{text} < 0")], &[at], false, |value, _| {
                Some(values.number(value)? >= 0)
            });
        }
        if term.has(|it| *it == Variant::Set) {
            self.atom(equation("{}"), &[at], true, |value, _| Some(values.members(value)?.is_empty()));
        }
    }

    /// Relates two terms, as far as their values suggest that they are of one kind.
    fn relations(&mut self, pair: [usize; 2], ranges: &[[BTreeSet<Id>; 2]]) {
        let (terms, values) = (&self.scope.terms, self.values);
        let texts = |[a, b]: [usize; 2], operators: [&str; 2]| {
            operators.map(|it| format!("{} {it} {}", terms[a].text, terms[b].text))
        };
        let are_numbers = pair.iter().all(|at| ranges[*at][0].iter().any(|it| values.number(*it).is_some()));
        let are_sets = pair.iter().all(|at| terms[*at].has(|it| *it == Variant::Set));
        let is_whole = |at: &usize| terms[*at].has(|it| matches!(it, Variant::Function(_)));
        let are_alike = terms[pair[0]].role == terms[pair[1]].role;
        let n_common = ranges[pair[0]][0].intersection(&ranges[pair[1]][0]).filter(|_| are_alike).count();

        if n_common > usize::from(!are_numbers) && !are_sets && !pair.iter().any(is_whole) {
            let is_test = pair.iter().all(|at| terms[*at].has(|it| matches!(it, Variant::Member(_))))
                || pair[0] < self.scope.n_bound;
            self.atom(texts(pair, ["=", "#"]), &pair, is_test, |a, b| Some(a == b))[0].is_strong = true;
            // The tests of each phase tell when two of them differ.
            if pair.iter().all(|at| !terms[*at].has(|it| it.value().is_none())) {
                self.literals.pop();
            }
        }

        for order @ [a, b] in [pair, [pair[1], pair[0]]] {
            if are_numbers && n_common > 0 {
                self.atom(texts(order, ["<", ">="]), &order, false, |a, b| {
                    Some(values.number(a)? < values.number(b)?)
                })[0]
                    .is_strong = true;
            }
            if are_sets && are_alike && !ranges[a][1].is_disjoint(&ranges[b][1]) {
                let [text, _] = texts(order, [r"\subseteq"; 2]);
                let includes = |a, b| {
                    values.members(a).zip(values.members(b)).map(|(a, b)| a.iter().all(|it| b.contains(it)))
                };
                self.atom([text.clone(), format!("~({text})")], &order, false, includes);
                self.literals.pop();
            }

            let is_set = terms[a].role == terms[b].member_role()
                && terms[b].has(|it| matches!(it, Variant::Set | Variant::Map))
                && !ranges[a][0].is_disjoint(&ranges[b][1]);
            if let Some(set) = terms[b].domain().filter(|_| is_set) {
                let texts = [r"\in", r"\notin"].map(|it| format!("{} {it} {set}", terms[a].text));
                self.atom(texts, &order, true, |a, b| Some(values.members(b)?.contains(&a)));
            }
        }
    }
}
