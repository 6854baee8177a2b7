//! Proposes simple conjuncts: clauses of one or two literals about the components of the variables, such as
//! `\A n \in Node : pc[n] = "wait" => ticket[n] < next`. The types give the literals, and the samples select the clauses.
//! [`counts`] adds equations for counters, and [`quorums`] formulas about all members of a quorum.
//!
//! A literal counts only where all its terms are defined, so no clause depends on the value of an undefined term.

mod counts;
mod literals;
mod quorums;
mod roles;
mod scopes;
mod values;

use indexmap::IndexMap;

use self::literals::{Literal, Rows, literals};
pub(crate) use self::quorums::{Family, families};
pub(crate) use self::roles::Roles;
use self::scopes::Scope;
pub(crate) use self::scopes::Vocabulary;
use self::values::Values;
use crate::proposals::{Class, Proposal};
use crate::samples::{Samples, truths};

/// The most clauses of one scope, and in all.
const MAX_OF_SCOPE: usize = 800;
const MAX_CLAUSES: usize = 5_000;

/// The clauses that are true in all samples, and of which no part is, simplest first.
pub(crate) fn propose(vocabulary: &Vocabulary, samples: &[&dyn Samples]) -> Vec<Proposal> {
    let mut values = Values::new(vocabulary, samples);
    let mut clauses = Vec::new();
    let mut untested = Vec::new();
    scopes::visit(vocabulary, &mut values, &mut |scope, values| {
        let mut own = clauses_of(scope, values);
        tracing::debug!(n_terms = scope.terms.len(), n_clauses = own.len(), "scope {}", scope.prefix);
        own.sort_by_key(|(cost, _)| *cost);
        clauses.extend(own.into_iter().take(MAX_OF_SCOPE));
        untested.extend(counts::propose(scope, values));
        untested.extend(quorums::propose(scope, vocabulary, values));
    });

    if !untested.is_empty() {
        let texts: Vec<String> = untested.iter().map(|it| it.text.clone()).collect();
        let mut truths = (0..texts.len()).map(truths(samples, &texts));
        untested.retain(|_| truths.next().flatten() == Some(true));
    }

    clauses.sort_by_key(|(cost, _)| *cost);
    untested.into_iter().chain(clauses.into_iter().take(MAX_CLAUSES).map(|(_, proposal)| proposal)).collect()
}

/// The clauses that mention all variables of a scope, each with its cost.
fn clauses_of(scope: &Scope, values: &Values) -> Vec<(usize, Proposal)> {
    let (literals, all) = (literals(scope, values), Rows::of(scope.n_rows, |_| true));
    let (units, others): (Vec<&Literal>, Vec<&Literal>) = literals.iter().partition(|it| it.is_true == all);
    let mut clauses: Vec<_> = units.iter().filter_map(|it| clause(scope, &it.text, &[it])).collect();

    // The values of one term with the same conclusion make one clause, which is more often inductive by itself.
    let mut implications: IndexMap<(&String, String), (&Literal, Vec<&Literal>)> = IndexMap::new();
    for premise in others.iter().filter(|it| it.is_test && !it.is_true.is_empty()) {
        let subject =
            if premise.value.is_some() { &scope.terms[premise.terms[0]].text } else { &premise.text };
        for (text, literal) in conclusions(scope, premise, &others, &all) {
            implications.entry((subject, text)).or_insert((literal, Vec::new())).1.push(premise);
        }
    }

    for ((subject, conclusion), (literal, premises)) in implications {
        let mut parts = premises.iter().filter_map(|premise| {
            let (cost, mut part) =
                clause(scope, &format!("({} => {conclusion})", premise.text), &[premise, literal])?;
            let string = premise.value.as_ref().and_then(|it| it.strip_circumfix('"', '"'));
            part.words.extend(string.map(str::to_owned));
            Some((cost, part))
        });
        if premises.len() == 1 {
            clauses.extend(parts.next());
            continue;
        }

        let phases: Vec<&str> = premises.iter().filter_map(|it| it.value.as_deref()).collect();
        let text = format!(r"({subject} \in {{{}}} => {conclusion})", phases.join(", "));
        if let Some((cost, whole)) = clause(scope, &text, &[premises[0], literal]) {
            clauses.push((cost, Proposal { parts: parts.map(|(_, it)| it).collect(), ..whole }));
        }
    }
    clauses
}

/// A formula with the terms of some literals as a proposal, and its cost, if it mentions all variables of the scope.
fn clause(scope: &Scope, text: &str, literals: &[&Literal]) -> Option<(usize, Proposal)> {
    let terms = || literals.iter().flat_map(|it| &it.terms).map(|it| &scope.terms[*it]);
    if terms().fold(0, |all, it| all | it.bound) != (1 << scope.n_bound) - 1 {
        return None;
    }

    let is_global =
        |it: &&&Literal| scope.n_bound > 0 && it.terms.iter().all(|at| scope.terms[*at].bound == 0);
    let cost = scope.n_bound
        + 2 * literals.len()
        + literals.iter().filter(is_global).count()
        + terms().map(|it| it.cost).sum::<usize>();

    let words = terms().flat_map(|it| it.fields.clone()).collect();
    Some((cost, Proposal { words, ..Proposal::new(format!("{}{text}", scope.prefix), Class::Clause) }))
}

/// The formulas that a premise implies in the samples, each with a literal that has its terms.
fn conclusions<'l>(
    scope: &Scope,
    premise: &Literal,
    literals: &[&'l Literal],
    all: &Rows,
) -> Vec<(String, &'l Literal)> {
    let rows = all.without(&premise.is_false);
    // Of a clause and its contrapositive, the one whose premise names a value is kept.
    let is_unrelated = |it: &Literal| match (premise.value.is_some(), it.excluded.is_some()) {
        (true, _) => it.terms != premise.terms,
        (false, true) => false,
        (false, false) => it.terms > premise.terms || (it.terms != premise.terms && !it.is_test),
    };
    let implied: Vec<&Literal> =
        literals.iter().copied().filter(|it| rows.is_subset(&it.is_true) && is_unrelated(it)).collect();

    // The literals about the same terms make one conclusion, without those that another implies.
    let mut found = Vec::new();
    for group in implied.chunk_by(|a, b| a.terms == b.terms) {
        let is_weaker = |it: &Literal| {
            !it.is_strong && group.iter().any(|other| other.is_strong && other.is_true.is_subset(&it.is_true))
        };
        let (excluded, rest): (Vec<&Literal>, Vec<&Literal>) =
            group.iter().filter(|it| !is_weaker(it)).partition(|it| it.excluded.is_some());
        found.extend(rest.into_iter().map(|it| (it.text.clone(), it)));

        if let Some(first) = excluded.first() {
            let values: Vec<&str> = excluded.iter().filter_map(|it| it.excluded.as_deref()).collect();
            found.push((
                format!(r"{} \notin {{{}}}", scope.terms[first.terms[0]].text, values.join(", ")),
                *first,
            ));
        }
    }
    found
}
