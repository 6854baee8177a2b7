//! Changes of integer variables that give a clause a trigger: substituting `i + k` for `i` turns `P(f(i - k))` into
//! `P(f(i))`. The argument may be any sum in which the variable occurs once, such as `(i - base) + 1` or `n - i`.
//!
//! Sound: the result is an instance of the clause. It is equally strong, since every integer is some `i + k`.

use crate::lower::clauses::Clause;
use crate::lower::subterms::{each_child, map_children, mentions_variable};
use crate::vc::{ArithOp, Term, VarId, VcSort};

/// Maximum number of shifted copies for one variable of a clause.
const MAX_SHIFTS: usize = 2;

/// A copy of the clause for each sum that is an argument of an application.
pub(crate) fn shift_variables(clause: &Clause) -> Vec<Clause> {
    let mut copies = Vec::new();
    for (id, _) in clause.vars.iter().filter(|(_, sort)| *sort == VcSort::Int) {
        let mut shifts = Vec::new();
        collect_shifts(&clause.body, *id, &mut shifts);

        for (argument, value) in shifts.into_iter().take(MAX_SHIFTS) {
            copies.push(Clause {
                vars: clause.vars.clone(),
                body: shifted(&clause.body, *id, argument, &value),
            });
        }
    }
    copies
}

/// Collects each argument that is a sum, with the term for the variable that makes it equal to the variable.
fn collect_shifts<'t>(term: &'t Term, id: VarId, into: &mut Vec<(&'t Term, Term)>) {
    if let Term::App(_, args) = term {
        for argument in args.iter().filter(|it| matches!(it, Term::Arith(..))) {
            if into.iter().all(|(known, _)| *known != argument) {
                into.extend(solved(argument, id, Term::Var(id)).map(|value| (argument, value)));
            }
        }
    }
    each_child(term, |child| collect_shifts(child, id, into));
}

/// Solves `sum = value` for a variable that is one of the summands.
fn solved(sum: &Term, id: VarId, value: Term) -> Option<Term> {
    let Term::Arith(operation, left, right) = sum else { return (*sum == Term::Var(id)).then_some(value) };
    let with = |operation, other: &Term| Term::Arith(operation, value.clone().into(), other.clone().into());

    match (operation, mentions_variable(left, id), mentions_variable(right, id)) {
        (ArithOp::Add, true, false) => solved(left, id, with(ArithOp::Sub, right)),
        (ArithOp::Add, false, true) => solved(right, id, with(ArithOp::Sub, left)),
        (ArithOp::Sub, true, false) => solved(left, id, with(ArithOp::Add, right)),
        (ArithOp::Sub, false, true) => {
            solved(right, id, Term::Arith(ArithOp::Sub, left.clone(), value.into()))
        }
        _ => None,
    }
}

/// Substitutes `value` for a variable, which turns `argument` into the variable itself.
fn shifted(term: &Term, id: VarId, argument: &Term, value: &Term) -> Term {
    if term == argument {
        Term::Var(id)
    } else if *term == Term::Var(id) {
        value.clone()
    } else {
        map_children(term, &mut |child| shifted(child, id, argument, value))
    }
}
