//! Proposes that all members of some quorum satisfy a literal, as in
//! `\A n \in Node : \E Q \in Majorities(config[n]) : \A v \in Q : term[n] =< term[v]`.

use std::collections::BTreeMap;

use indexmap::IndexSet;
use kernel::term::{Op, SetOp, Symbol, Term};

use super::literals::{Literal, literals};
use super::scopes::{Scope, Vocabulary};
use super::values::{Id, Values};
use crate::names::Names;
use crate::proposals::{Class, Proposal};
use crate::text::Writer;

/// The most literals of a scope that are tried.
const MAX_LITERALS: usize = 60;

/// The subsets of some set that pass a test, such as its majorities. The texts may mention the first bound variable.
#[derive(PartialEq, Eq, Hash)]
pub(crate) struct Family {
    text: String,
    /// If that set depends on the first variable, the formula that it is the same for the second.
    agreement: Option<String>,
}

/// The families in some guards that depend on at most one variable of an action.
pub(crate) fn families<'t>(guards: impl Iterator<Item = &'t Term>, names: &Names) -> IndexSet<Family> {
    let is_family = |it: &Term| {
        it.op == Op::Set(SetOp::Filter) && it.args[0].op == Op::Set(SetOp::Powerset) && it.n_loose == 0
    };
    let parts: IndexSet<Term> = guards.flat_map(Term::subterms).filter(is_family).collect();
    parts.iter().filter_map(|it| family(it, names)).collect()
}

fn family(term: &Term, names: &Names) -> Option<Family> {
    let is_variable = |it: &Term| matches!(it.op, Op::Symbol(Symbol::Fresh(_), _));
    let own = term.subterms().into_iter().find(is_variable);
    let first = own.clone().unwrap_or_else(|| Term::fresh("first"));
    let second = Term::fresh("second");
    let mut writer = Writer::new(names);
    writer.declare(&first);
    let text = writer.operand(term)?;

    writer.declare(&second);
    let whole = &term.args[0].args[0];
    let of_second = kernel::substitute(whole, &[(first, second)].into());
    let agreement = format!("{} = {}", writer.operand(whole)?, writer.operand(&of_second)?);
    Some(Family { text, agreement: (of_second != *whole).then_some(agreement) })
}

/// The formulas for a scope with two members of a constant set. They have not been tested on the samples.
pub(super) fn propose(scope: &Scope, vocabulary: &Vocabulary, values: &Values) -> Vec<Proposal> {
    let [domain, other] = &scope.domains[..] else { return Vec::new() };
    if domain != other || vocabulary.families.is_empty() {
        return Vec::new();
    }
    let mut literals = literals(scope, values);
    literals.retain(|it| is_about_some_members(scope, it));
    literals.sort_by_key(|it| it.terms.iter().map(|at| scope.terms[*at].cost).sum::<usize>());
    literals.truncate(MAX_LITERALS);

    let [first, member, quorum] = &vocabulary.bound;
    let mut texts = Vec::new();
    for Family { text, agreement } in &vocabulary.families {
        texts.extend(agreement.iter().map(|it| format!(r"\A {first}, {member} \in {domain} : {it}")));
        let start = format!(r"\A {first} \in {domain} : \E {quorum} \in {text} : \A {member} \in {quorum}");
        texts.extend(literals.iter().map(|it| format!("{start} : {}", it.text)));
    }
    texts.into_iter().map(|text| Proposal::new(text, Class::Quorum)).collect()
}

/// Whether a literal is about the second variable, and is true of some of its values but not of all.
fn is_about_some_members(scope: &Scope, literal: &Literal) -> bool {
    const SECOND: u8 = 0b10;
    let mut are_witnessed: BTreeMap<(usize, Option<Id>), bool> = BTreeMap::new();
    for (row, state) in scope.states.iter().enumerate() {
        *are_witnessed.entry((*state, scope.terms[0].values[row])).or_default() |=
            literal.is_true.contains(row);
    }
    // The first variable may be the only witness, which has no row.
    let n_witnessed = are_witnessed.values().filter(|it| **it).count();
    literal.terms.iter().any(|at| scope.terms[*at].bound & SECOND != 0)
        && !literal.is_false.is_empty()
        && 2 * n_witnessed > are_witnessed.len()
}
