//! Proposes simple conjuncts: clauses of one or two literals about the components of the variables, such as
//! `\A n \in Node : pc[n] = "wait" => ticket[n] < next`. The types give the literals, and the samples select the clauses.
//!
//! A literal counts only where all its terms are defined, so no clause depends on the value of an undefined term.

mod literals;
mod roles;
mod scopes;
mod values;

use std::collections::BTreeSet;

use self::literals::{Literal, Rows, literals};
pub(crate) use self::roles::Roles;
use self::scopes::Scope;
pub(crate) use self::scopes::Vocabulary;
use self::values::Values;
use crate::proposals::{Class, Proposal, Samples};

/// The most clauses of one scope, and in all.
const MAX_OF_SCOPE: usize = 800;
const MAX_CLAUSES: usize = 5_000;

/// The clauses that are true in all samples, and of which no part is, simplest first.
pub(crate) fn propose(vocabulary: &Vocabulary, samples: &dyn Samples) -> Vec<Proposal> {
    let mut values = Values::new(vocabulary, samples);
    let mut clauses = Vec::new();
    scopes::visit(vocabulary, &mut values, &mut |scope, values| {
        let mut own = clauses_of(scope, values);
        tracing::debug!(n_terms = scope.terms.len(), n_clauses = own.len(), "scope {}", scope.prefix);
        own.sort_by_key(|(cost, _)| *cost);
        clauses.extend(own.into_iter().take(MAX_OF_SCOPE));
    });

    clauses.sort_by_key(|(cost, _)| *cost);
    clauses.into_iter().take(MAX_CLAUSES).map(|(_, proposal)| proposal).collect()
}

/// The clauses that mention all variables of a scope, each with its cost.
fn clauses_of(scope: &Scope, values: &Values) -> Vec<(usize, Proposal)> {
    let (literals, all) = (literals(scope, values), Rows::of(scope.n_rows, |_| true));
    let mut clauses = Vec::new();
    let mut add = |text: String, parts: &[&Literal], premise: Option<&String>| {
        let terms = || parts.iter().flat_map(|it| &it.terms).map(|it| &scope.terms[*it]);
        if terms().fold(0, |all, it| all | it.bound) == (1 << scope.n_bound) - 1 {
            let words: BTreeSet<String> =
                terms().flat_map(|it| it.fields.clone()).chain(premise.cloned()).collect();
            let is_global =
                |it: &&&Literal| scope.n_bound > 0 && it.terms.iter().all(|at| scope.terms[*at].bound == 0);
            let cost = scope.n_bound
                + 2 * parts.len()
                + parts.iter().filter(is_global).count()
                + terms().map(|it| it.cost).sum::<usize>();
            clauses.push((
                cost,
                Proposal { text: format!("{}{text}", scope.prefix), class: Class::Clause, words },
            ));
        }
    };

    let (units, others): (Vec<&Literal>, Vec<&Literal>) = literals.iter().partition(|it| it.is_true == all);
    for unit in units {
        add(unit.text.clone(), &[unit], None);
    }

    for premise in others.iter().filter(|it| it.is_test && !it.is_true.is_empty()) {
        let rows = all.without(&premise.is_false);
        // Of a clause and its contrapositive, the one whose premise names a value is kept.
        let is_unrelated = |it: &Literal| match (premise.is_value, it.excluded.is_some()) {
            (true, _) => it.terms != premise.terms,
            (false, true) => false,
            (false, false) => it.terms > premise.terms || (it.terms != premise.terms && !it.is_test),
        };
        let implied: Vec<&Literal> =
            others.iter().copied().filter(|it| rows.is_subset(&it.is_true) && is_unrelated(it)).collect();

        // The literals about the same terms make one conclusion, without those that another implies.
        for group in implied.chunk_by(|a, b| a.terms == b.terms) {
            let is_weaker = |at: usize| {
                let entails = |a: usize, b: usize| group[a].is_true.is_subset(&group[b].is_true);
                (0..group.len())
                    .any(|other| group[other].is_strong && !group[at].is_strong && entails(other, at))
            };
            let (excluded, rest): (Vec<&Literal>, Vec<&Literal>) = (0..group.len())
                .filter(|at| !is_weaker(*at))
                .map(|at| group[at])
                .partition(|it| it.excluded.is_some());

            let excluded: Vec<&str> = excluded.iter().filter_map(|it| it.excluded.as_deref()).collect();
            let outside =
                format!(r"{} \notin {{{}}}", scope.terms[group[0].terms[0]].text, excluded.join(", "));
            for conclusion in rest.iter().map(|it| &it.text).chain((!excluded.is_empty()).then_some(&outside))
            {
                add(
                    format!("({} => {conclusion})", premise.text),
                    &[premise, group[0]],
                    premise.string.as_ref(),
                );
            }
        }
    }
    clauses
}
