//! The rules for well-founded induction and for recursive definitions. Both use a measure: an expression
//! whose value is a natural number that decreases.

use indexmap::IndexMap;

use super::Statement;
use crate::Result;
use crate::binding::{name_of, open, open_fresh, rename, substitute};
use crate::logic::{
    and, apply, as_value, binary, binder, domain, equal, forall, implies, is_natural, member, triggered,
    unary,
};
use crate::term::{Level, Op, Term};

/// Translates the measure in a scope of variables.
type Measure<'a> = &'a mut dyn FnMut(&[Term]) -> Result<Term>;

/// Well-founded induction. Returns a statement that implies `theorem`: its body, assuming the theorem for all
/// values of smaller measure.
///
/// A counterexample whose measure is in `Nat` leads to one with the least measure, for which the induction
/// hypothesis is true. For any other counterexample the hypothesis is vacuous. So any measure is sound.
pub(crate) fn well_founded(name: &str, theorem: &Term, measure: Measure<'_>) -> Result<Statement> {
    if theorem.level == Level::Temporal {
        return Err("induction on a measure does not apply to a temporal formula".to_owned());
    }
    let (mut variables, mut premises, mut body) = (Vec::new(), Vec::new(), theorem.unlabeled().clone());
    loop {
        body = match (&body.op, &body.args[..]) {
            (Op::Forall, [set, binder]) => {
                let (variable, inner) = open_fresh(binder);
                premises.push(member(&variable, set));
                variables.push(variable);
                inner
            }
            (Op::Or, [premise, conclusion]) if premise.op == Op::Not => {
                premises.push(premise.args[0].clone());
                conclusion.clone()
            }
            _ => break,
        };
    }
    let claim = implies(&and(premises), body);
    let hypothesis = for_smaller(&variables, &as_value(measure(&variables)?), &claim);
    Statement::new(name, &implies(&unary(Op::Label("hypothesis".into()), &hypothesis), claim))
}

/// For a recursive definition `call == body` with these parameters: a statement of termination to prove, and
/// the defining equation that follows from it.
///
/// The statement says that the body depends only on recursive calls of smaller measure: it has the same value
/// for any two operators that agree on those. The equation then has a unique solution wherever the measure is
/// in `Nat`. A recursive function `f[x \in S] == e` is the same with `x` as the only parameter, provided the
/// measure is in `Nat` on all of `S`.
pub(crate) fn recursion(
    call: &Term,
    params: &[Term],
    body: &Term,
    is_function: bool,
    measure: Measure<'_>,
) -> Result<[Statement; 2]> {
    let operators = ["F", "G"].map(|name| Term::fresh(name).op.clone());
    let versions = |term: &Term| operators.each_ref().map(|operator| rename(term, &call.op, operator));
    let agrees = |term: &Term| {
        let [first, second] = versions(term);
        equal(&first, &second)
    };
    let (termination, guard) = if is_function {
        let (Op::Function, [set, value]) = (&body.op, &body.args[..]) else {
            return Err("not a function".to_owned());
        };
        if set.subterms().iter().any(|it| it.op == call.op) {
            return Err("the domain of a recursive function mentions the function".to_owned());
        }
        let x = Term::fresh(name_of(value));
        let measure = as_value(measure(&[params, std::slice::from_ref(&x)].concat())?);
        let smaller = for_smaller(
            std::slice::from_ref(&x),
            &measure,
            &implies(&member(&x, set), agrees(&apply(call, &x))),
        );
        let are_functions = versions(&and([unary(Op::IsFunction, call), equal(&domain(call), set)]));
        let guard = binder(Op::Forall, set, |y| {
            substitute(&is_natural(&measure), &IndexMap::from([(x.clone(), y.clone())]))
        });
        let premises = and([guard.clone(), and(are_functions), member(&x, set), smaller]);
        (implies(&premises, agrees(&open(value, &x))), guard)
    } else {
        let measure = as_value(measure(params)?);
        let premises = and([is_natural(&measure), for_smaller(params, &measure, &agrees(call))]);
        (implies(&premises, agrees(body)), is_natural(&measure))
    };
    if termination.level.max(guard.level) > Level::State {
        return Err("the measure mentions the next state".to_owned());
    }
    let equation = forall(params, triggered(call, implies(&guard, equal(call, body))));
    Ok([Statement::new("termination", &termination)?, Statement::new(name_of(call), &equation)?])
}

/// The induction hypothesis: `claim` for all values of the variables whose measure is less than the current
/// one.
fn for_smaller(variables: &[Term], measure: &Term, claim: &Term) -> Term {
    let others: Vec<Term> = variables.iter().map(|variable| Term::fresh(name_of(variable))).collect();
    let renaming = variables.iter().cloned().zip(others.iter().cloned()).collect();
    let other = substitute(measure, &renaming);
    let is_smaller = and([is_natural(measure), is_natural(&other), binary(Op::Less, &other, measure)]);
    forall(&others, implies(&is_smaller, substitute(claim, &renaming)))
}
