//! Proposes that a number counts the members of a constant set that are in some phases, as in
//! `issued = Cardinality({n \in Node : pc[n] \in {"wait", "work"}})`.

use std::collections::{BTreeMap, BTreeSet};

use super::scopes::{Column, Scope};
use super::values::{Id, Values};
use crate::proposals::{Class, Proposal};
use crate::types::shape::Variant;

/// The number of members in each phase, and the value of a counter, in one state.
type Equation = (BTreeMap<Id, i64>, i64);

/// The equations that the first instance suggests for a scope with one variable, and the bounds that they imply.
pub(super) fn propose(scope: &Scope, values: &Values) -> Vec<Proposal> {
    if scope.n_bound != 1 || scope.terms[0].cost > 0 {
        return Vec::new();
    }

    let direct = || scope.terms.iter().filter(|it| it.cost == 1);
    let mut proposals = Vec::new();
    for phase in direct().filter(|it| it.bound != 0 && !it.has(|variant| variant.value().is_none())) {
        for counter in direct().filter(|it| it.bound == 0) {
            proposals.extend(relate(scope, counter, phase, values).into_iter().flatten());
        }
    }
    proposals
}

/// The ways to write a counter as its initial value, plus or minus the number of members in some phases.
fn relate(scope: &Scope, counter: &Column, phase: &Column, values: &Values) -> Option<Vec<Proposal>> {
    let mut equations: BTreeMap<usize, Equation> = BTreeMap::new();
    for (row, state) in scope.states.iter().enumerate().filter(|(_, it)| values.instances[**it] == 0) {
        let number = values.number(counter.values[row]?)?;
        let (counts, _) = equations.entry(*state).or_insert((BTreeMap::new(), number));
        *counts.entry(phase.values[row]?).or_default() += 1;
    }

    let equations: Vec<Equation> = equations.into_values().collect();
    let mut weights = solve(&equations)?;
    weights.retain(|_, weight| *weight != 0);
    let (sign, order) = match Vec::from_iter(weights.values().collect::<BTreeSet<_>>())[..] {
        [1] => ('+', '<'),
        [-1] => ('-', '>'),
        _ => return None,
    };

    let mut names: Vec<String> = phase.of.variants().keys().filter_map(Variant::value).collect();
    names.retain(|it| values.constants.get(it).is_some_and(|id| weights.contains_key(id)));
    let is_counted = format!(r"{} \in {{{}}}", phase.text, names.join(", "));
    let (member, domain, counter) = (&scope.terms[0].text, &scope.domains[0], &counter.text);

    let mut proposals = Vec::new();
    for initial in initial_values(scope, &equations[0], values) {
        let equation =
            format!(r"{counter} = {initial} {sign} Cardinality({{{member} \in {domain} : {is_counted}}})");
        let bounds = [
            format!("{}({is_counted} => {initial} {order} {counter})", scope.prefix),
            format!(
                r"{}({is_counted} \/ {counter} {order} {initial} {sign} Cardinality({domain}))",
                scope.prefix
            ),
        ];
        proposals.push(Proposal::new(equation, Class::Count));
        proposals.extend(bounds.map(|it| Proposal::new(it, Class::Bound)));
    }
    Some(proposals)
}

/// What each phase adds to the counter, if those of the first state add nothing. A walk enters one phase at a time, so
/// each equation has at most one unknown in its turn.
fn solve(equations: &[Equation]) -> Option<BTreeMap<Id, i64>> {
    let (first, initial) = equations.first()?;
    let mut weights: BTreeMap<Id, i64> = first.keys().map(|phase| (*phase, 0)).collect();

    for (counts, number) in equations {
        let known: i64 = counts.iter().filter_map(|(phase, n)| Some(weights.get(phase)? * n)).sum();
        let rest = number.checked_sub(*initial)?.checked_sub(known)?;
        let unknown: Vec<_> = counts.iter().filter(|(phase, _)| !weights.contains_key(phase)).collect();

        match unknown[..] {
            [] if rest != 0 => return None,
            [(phase, n)] => weights.extend([(*phase, (-1..=1).find(|weight| weight * n == rest)?)]),
            _ => {}
        }
    }
    Some(weights)
}

/// The constant expressions that have the value of the counter in a state.
fn initial_values(scope: &Scope, (counts, number): &Equation, values: &Values) -> Vec<String> {
    let constants = scope.terms.iter().filter(|it| it.cost == 0 && it.bound == 0);
    let equal = constants.filter(|it| it.values[0].and_then(|id| values.number(id)) == Some(*number));

    let mut texts: Vec<String> = equal.map(|it| it.text.clone()).collect();
    if counts.values().sum::<i64>() == *number {
        texts.push(format!("Cardinality({})", scope.domains[0]));
    }
    texts.push(number.to_string());
    texts
}
