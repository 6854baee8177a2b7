//! Specializes a lemma about steps to one branch of an action.
//!
//! Sound: the lemma holds for all pairs of states, and implies each of its instances.

use indexmap::IndexMap;

use super::statement::{Part, cases};
use crate::binding::{name_of, open, substitute};
use crate::logic::{and, implies, member, not};
use crate::term::{Op, Term};

/// A consequence of a lemma, in a branch with these variables and next values. Its premises are split like an
/// invariant and its conclusion like a goal, so that they match.
pub(crate) fn in_branch(
    lemma: &Term,
    variables: &[Term],
    values: &IndexMap<Term, Term>,
    split: fn(&str, &Term) -> Vec<Part>,
) -> Term {
    let lemma = lemma.unlabeled();
    let name = |it: &Term| name_of(it).trim_end_matches('_').to_owned();

    if let (Op::Forall, [domain, body]) = (&lemma.op, &lemma.args[..])
        && let Some(position) = variables.iter().position(|it| name(it) == name(body))
    {
        let mut others = variables.to_vec();
        let variable = others.remove(position);
        let instance = implies(&member(&variable, domain), open(body, &variable));
        return in_branch(&instance, &others, values, split);
    }

    match (&lemma.op, &lemma.args[..]) {
        (Op::Or, [unless, conclusion]) if unless.op == Op::Not => {
            // After the action comes the invariant, whose variables stay bound.
            let variables = if unless.level == lemma.level { &[] } else { variables };
            let premises = split("", &substitute(&not(unless), values)).into_iter().map(|it| it.formula);
            implies(&and(premises), in_branch(conclusion, variables, values, split))
        }
        _ => and(cases(&substitute(lemma, values))),
    }
}
