//! The rule that gives a recursive definition a signature: for arguments that satisfy a precondition, such as their
//! types, its value satisfies a postcondition.
//!
//! Sound: under the precondition, the body depends only on calls that satisfy the precondition and have a smaller
//! measure, whatever the operator is. So the defining equation holds there, and the postcondition follows by induction.

use crate::Result;
use crate::binding::{bind, open, open_fresh, rename};
use crate::logic::{
    and, apply, as_formula, as_value, binary, forall, implies, is_integer, is_natural, less, member, not,
    triggered, truth,
};
use crate::term::{Level, Op, Term};

/// The formulas of a signature, in the order of a step. The postcondition takes the value of a call. The measure of a
/// recursive function takes its argument after the parameters.
#[derive(Clone, Copy)]
pub(crate) enum Clause {
    Precondition,
    Postcondition,
    Measure,
}

type Translate<'a> = &'a mut dyn FnMut(Clause, &[Term]) -> Result<Term>;

/// For a recursive definition `call == body`: a formula to prove, and the law that follows from it.
pub(crate) fn signature(
    call: &Term,
    params: &[Term],
    body: &Term,
    is_function: bool,
    translate: Translate<'_>,
) -> Result<[Term; 2]> {
    let operator = Term::fresh("F").op.clone();
    let (mut variables, mut value, mut body) =
        (params.to_vec(), call.clone(), rename(body, &call.op, &operator));
    let mut premise = as_formula(translate(Clause::Precondition, params)?);

    let mut domain = None;
    if is_function {
        if body.op != Op::Function || mentions(&body.args[0], &operator) {
            return Err("not a function with a given domain".to_owned());
        }
        let x = Term::fresh("x");
        (premise, value) = (and([premise, member(&x, &body.args[0])]), apply(call, &x));
        (domain, body) = (Some(body.args[0].clone()), open(&body.args[1], &x));
        variables.push(x);
    }

    let calls = Calls { function: is_function.then(|| rename(call, &call.op, &operator)), operator };
    let measure = as_value(translate(Clause::Measure, &variables)?);
    let terminates = calls.satisfy(&body, &mut |inner| {
        let (arguments, is_allowed) = match &domain {
            Some(domain) => ([params, &inner.args[1..]].concat(), member(&inner.args[1], domain)),
            // The other operands are the state variables that the definition reads.
            None if inner.args[params.len()..] != call.args[params.len()..] => {
                (params.to_vec(), truth(false))
            }
            None => {
                let arguments = &inner.args[..params.len()];
                (arguments.to_vec(), as_formula(translate(Clause::Precondition, arguments)?))
            }
        };
        let smaller = as_value(translate(Clause::Measure, &arguments)?);
        Ok(and([is_allowed, is_natural(&measure), is_integer(&smaller), less(&smaller, &measure)]))
    })?;

    let mut holds_of =
        |value: &Term| translate(Clause::Postcondition, std::slice::from_ref(value)).map(as_formula);
    let is_kept = implies(&calls.satisfy(&body, &mut holds_of)?, holds_of(&body)?);
    let goal = implies(&premise, and([terminates, is_kept]));
    let law = forall(&variables, triggered(&value, implies(&premise, holds_of(&value)?)));

    let is_circular = [&premise, &measure].iter().any(|it| mentions(it, &call.op));
    if is_circular || goal.level.max(law.level) > Level::State {
        return Err("a signature mentions its definition or the next state".to_owned());
    }
    Ok([goal, law])
}

/// The recursive calls of a body: applications of the operator, or of the function.
struct Calls {
    operator: Op,
    function: Option<Term>,
}

impl Calls {
    /// The formula that each call on which the value of a term depends has a property.
    fn satisfy(&self, term: &Term, property: &mut dyn FnMut(&Term) -> Result<Term>) -> Result<Term> {
        if !mentions(term, &self.operator) {
            return Ok(truth(true));
        }
        Ok(match (&term.op, &term.args[..]) {
            (Op::Apply, [function, key]) if self.function.as_ref() == Some(function) => {
                and([self.satisfy(key, property)?, property(term)?])
            }
            (Op::If, [condition, yes, no]) => and([
                self.satisfy(condition, property)?,
                implies(condition, self.satisfy(yes, property)?),
                implies(&not(condition), self.satisfy(no, property)?),
            ]),
            (_, [domain, binder]) if matches!(binder.op, Op::Bind(_)) => {
                let (x, body) = open_fresh(binder);
                let of_body = binary(Op::Forall, domain, &bind(&x, &self.satisfy(&body, property)?));
                and([self.satisfy(domain, property)?, of_body])
            }
            (op, _) if matches!(op, Op::Bind(_)) || (*op == self.operator && self.function.is_some()) => {
                return Err("the recursive calls cannot be listed".to_owned());
            }
            (op, args) => {
                let mut parts =
                    args.iter().map(|it| self.satisfy(it, property)).collect::<Result<Vec<_>>>()?;
                if *op == self.operator {
                    parts.push(property(term)?);
                }
                and(parts)
            }
        })
    }
}

fn mentions(term: &Term, operator: &Op) -> bool {
    term.subterms().iter().any(|it| it.op == *operator)
}
