//! The rule that gives a recursive definition a signature: for arguments that satisfy a precondition, such as
//! their types, its value satisfies a postcondition.

use super::mentions;
use super::well_founded::for_smaller;
use crate::Result;
use crate::binding::{bind, open, open_fresh, prime, rename};
use crate::logic::{
    and, apply, as_formula, as_value, binary, equal, forall, implies, is_integer, is_natural, less, make,
    member, not, triggered, truth,
};
use crate::term::{Level, Op, Term};

/// The formulas of a signature, in the order in which a step lists them.
#[derive(Clone, Copy)]
pub(crate) enum Clause {
    /// A predicate of the parameters.
    Precondition,
    /// A predicate of the arguments of the measure, followed by the value of the call.
    Postcondition,
    /// A function of the parameters, followed by the argument if the definition is a recursive function.
    Measure,
}

/// The result of [`signature`].
pub(crate) struct Signature {
    /// The formula to prove.
    pub(crate) goal: Term,
    /// That the postcondition holds.
    pub(crate) law: Term,
    /// That the defining equation holds.
    pub(crate) equation: Term,
    /// See [`continuity`].
    pub(crate) continuity: Option<Term>,
}

/// Translates a clause, applied to some arguments.
type Translate<'a> = &'a mut dyn FnMut(Clause, &[Term]) -> Result<Term>;

/// For a recursive definition `call == body`: a formula to prove, and the laws that follow from it.
///
/// Call the parameters *admissible* if they satisfy the precondition. For a function `f[x \in S] == e`, they
/// include `x`, which must be in `S`; the body is then `e`, and a call is an application `f[y]`.
///
/// # Premises
///
/// The [goal](Signature::goal). For admissible parameters, and an arbitrary operator `F` in place of the recursive one:
///
/// - The body terminates: for each call on which it depends, the arguments are admissible, the measure of the
///   parameters is in `Nat`, and that of the arguments is a smaller integer.
/// - The body keeps the postcondition: it satisfies it if all these calls do, each with its own arguments.
///
/// # Side conditions
///
/// 1. The body of a function has the form `[x \in S |-> e]`, and `S` does not mention the function.
/// 2. All calls can be listed. A function is only ever applied, with its own parameters, and no call is in a
///    predicate that is not expanded.
/// 3. Each call is about the current state. One about another, as under `ENABLED`, is not admissible.
/// 4. The precondition and the measure do not mention the definition.
/// 5. No clause mentions the next state.
/// 6. No other recursive definition that the body uses depends on this one. The caller checks this, in
///    `Checker::definition`.
/// 7. No clause primes a parameter, so each depends only on the values of its arguments. Otherwise
///    `ENABLED (n' = 0)` could be true of a variable and false of its value. The caller checks this, in
///    `clause_definition`.
/// 8. The equation is stated only if the body does not mention the next state.
///
/// # Conclusion
///
/// For all admissible parameters, the value of the call satisfies the postcondition, and equals the body. A predicate of the
/// state also gets the law of [`continuity`].
///
/// # Soundness
///
/// Fix a state. For admissible parameters, the body depends only on admissible calls of smaller measure,
/// whatever the operator is. A measure outside `Nat` allows no further call, so the recursion is well-founded,
/// and the defining equation holds for all admissible parameters. The postcondition follows by induction on the
/// measure, with the recursive operator for `F`.
pub(crate) fn signature(
    call: &Term,
    params: &[Term],
    body: &Term,
    is_function: bool,
    translate: Translate<'_>,
) -> Result<Signature> {
    let operator = Term::fresh("F").op.clone();
    let mut variables = params.to_vec();
    let mut value = call.clone();
    let mut body = rename(body, &call.op, &operator);
    let mut premise = as_formula(translate(Clause::Precondition, params)?);

    let mut domain = None;
    if is_function {
        // Side condition 1: the domain is given before the function is.
        if body.op != Op::Function || mentions(&body.args[0], &operator) {
            return Err("not a function with a given domain".to_owned());
        }
        let x = Term::fresh("x");
        premise = and([premise, member(&x, &body.args[0])]);
        value = apply(call, &x);
        domain = Some(body.args[0].clone());
        body = open(&body.args[1], &x);
        variables.push(x);
    }

    let calls = Calls { function: is_function.then(|| rename(call, &call.op, &operator)), operator };
    let measure = as_value(translate(Clause::Measure, &variables)?);
    let descent = Descent { call, params, domain, measure: &measure };
    let terminates = calls.satisfy(&body, &mut |inner| descent.allows(inner, translate))?;

    let mut postcondition = |arguments: &[Term], result: &Term| {
        translate(Clause::Postcondition, &[arguments, std::slice::from_ref(result)].concat()).map(as_formula)
    };
    let of_calls = calls.satisfy(&body, &mut |inner| postcondition(&descent.arguments(inner), inner))?;
    let is_kept = implies(&of_calls, postcondition(&variables, &body)?);
    let goal = implies(&premise, and([terminates, is_kept]));
    let law = forall(&variables, triggered(&value, implies(&premise, postcondition(&variables, &value)?)));

    // Side condition 4: the order of the induction is given before the definition is.
    let is_circular = mentions(&premise, &call.op) || mentions(&measure, &call.op);
    // Side condition 5: the law becomes a lemma about one state.
    let is_about_steps = goal.level.max(law.level) > Level::State;
    if is_circular || is_about_steps {
        return Err("a signature mentions its definition or the next state".to_owned());
    }

    let equation = implies(&premise, equal(&value, &rename(&body, &calls.operator, &call.op)));
    // Side condition 8: the equation becomes a lemma about one state too.
    let equation = if equation.level > Level::State {
        truth(true)
    } else {
        forall(&variables, triggered(&value, equation))
    };
    let is_predicate = body.op == Op::If && body.subterms().iter().any(|it| matches!(it.op, Op::Bool(_)));
    let continuity = (is_predicate && value.level == Level::State)
        .then(|| continuity(&variables, &value, &premise, &measure));
    Ok(Signature { goal, law, equation, continuity })
}

/// The law by which a recursive predicate stays true in a step: it does if it does wherever it does for all smaller measures.
///
/// - Premises: none.
/// - Side conditions: none.
/// - Conclusion: the result, which is an action.
/// - Soundness: it is an instance of induction on a natural number, which holds for any formula in any step.
fn continuity(variables: &[Term], value: &Term, premise: &Term, measure: &Term) -> Term {
    let holds = and([premise.clone(), is_natural(measure), as_formula(value.clone())]);
    let stays = implies(&holds, as_formula(prime(value)));
    let is_inductive = forall(variables, implies(&for_smaller(variables, measure, &stays), stays.clone()));
    implies(&is_inductive, forall(variables, stays))
}

/// The call that is being defined, with which each recursive call is compared.
struct Descent<'a> {
    /// The operator, applied to its parameters and then to the state variables that it reads.
    call: &'a Term,
    /// Its parameters.
    params: &'a [Term],
    /// The domain, if it is a function.
    domain: Option<Term>,
    /// Its measure.
    measure: &'a Term,
}

impl Descent<'_> {
    /// The arguments of the measure for a recursive call. That of a function is `f[y]` with the same parameters.
    fn arguments(&self, inner: &Term) -> Vec<Term> {
        if self.domain.is_some() {
            [self.params, &inner.args[1..]].concat()
        } else {
            inner.args[..self.params.len()].to_vec()
        }
    }

    /// The formula that a recursive call has admissible arguments and a smaller measure.
    fn allows(&self, inner: &Term, translate: Translate<'_>) -> Result<Term> {
        let n_params = self.params.len();
        let arguments = self.arguments(inner);
        let is_admissible = if let Some(domain) = &self.domain {
            // The parameters are the same, so the precondition still holds.
            member(&inner.args[1], domain)
        } else if inner.args[n_params..] != self.call.args[n_params..] {
            // Side condition 3: the operands after the parameters are the state that the call is about.
            truth(false)
        } else {
            as_formula(translate(Clause::Precondition, &arguments)?)
        };
        let smaller = as_value(translate(Clause::Measure, &arguments)?);
        Ok(and([is_admissible, is_natural(self.measure), is_integer(&smaller), less(&smaller, self.measure)]))
    }
}

/// The recursive calls of a body: applications of the operator, or of the function.
struct Calls {
    /// The arbitrary operator that stands in for the recursive one.
    operator: Op,
    /// For a recursive function, that operator applied to the parameters.
    function: Option<Term>,
}

impl Calls {
    /// The formula that each call on which the value of a term depends has a property.
    ///
    /// An `IF` depends on its condition and on the branch that this selects. A conjunction or a disjunction depends on each
    /// operand unless one before it has decided it, since formulas are true or false. A construct that binds a variable
    /// depends on its domain, and on its body for each member of that. Any other term depends on all operands.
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
            (Op::And | Op::Or, [first, rest @ ..]) => {
                let goes_on = if term.op == Op::And { first.clone() } else { not(first) };
                let rest = make(term.op.clone(), rest.to_vec());
                and([self.satisfy(first, property)?, implies(&goes_on, self.satisfy(&rest, property)?)])
            }
            (_, [domain, binder]) if matches!(binder.op, Op::Bind(_)) => {
                let (x, body) = open_fresh(binder);
                let of_body = binary(Op::Forall, domain, &bind(&x, &self.satisfy(&body, property)?));
                and([self.satisfy(domain, property)?, of_body])
            }
            // Side condition 2: a binder without a domain is the body of a predicate, and a function that is
            // not applied may be read anywhere.
            (op, _) if matches!(op, Op::Bind(_)) || (*op == self.operator && self.function.is_some()) => {
                return Err("the recursive calls cannot be listed".to_owned());
            }
            (op, operands) => {
                let mut parts = Vec::new();
                for operand in operands {
                    parts.push(self.satisfy(operand, property)?);
                }
                if *op == self.operator {
                    parts.push(property(term)?);
                }
                and(parts)
            }
        })
    }
}
