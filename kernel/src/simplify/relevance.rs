//! Weakens the types among the hypotheses to the variables and fields that the rest of a query mentions.

use indexmap::IndexSet;

use crate::logic::{make, truth};
use crate::term::{Op, SetOp, Term};

/// For each hypothesis, a formula that it implies.
pub(crate) fn relevant_parts(hypotheses: &[&Term], others: &[Term]) -> Vec<Term> {
    let is_type =
        |it: &Term| matches!(it.op, Op::In | Op::Subset) && matches!(it.args[0].op, Op::Variable(..));
    let rest = hypotheses.iter().copied().filter(|it| !is_type(it)).chain(others);

    let mut mentioned = IndexSet::new();
    for term in Term::new(Op::And, rest.cloned().collect()).subterms() {
        match &term.op {
            Op::Set(SetOp::Records(keys)) => mentioned.extend(keys.iter().cloned()),
            Op::Variable(..) | Op::Str(_) => mentioned.extend([term.clone()]),
            _ => {}
        }
    }
    // A type may be stated in terms of other variables.
    let sets = hypotheses.iter().filter(|it| is_type(it)).map(|it| &it.args[1]);
    mentioned.extend(sets.flat_map(Term::subterms).filter(|it| matches!(it.op, Op::Variable(..))));

    let weakened = |it: &&Term| match &it.args[..] {
        [variable, _] if is_type(it) && !mentioned.contains(variable) => truth(true),
        [variable, set] if is_type(it) => {
            make(it.op.clone(), vec![variable.clone(), widened(set, &mentioned)])
        }
        _ => Term::clone(it),
    };
    hypotheses.iter().map(weakened).collect()
}

/// A superset, whose records have any value in the fields that are not mentioned.
fn widened(set: &Term, mentioned: &IndexSet<Term>) -> Term {
    let part = |(position, part): (usize, &Term)| match &set.op {
        Op::Set(SetOp::Records(keys))
            if matches!(keys[position].op, Op::Str(_)) && !mentioned.contains(&keys[position]) =>
        {
            Term::leaf(Op::Anything)
        }
        Op::Set(SetOp::Records(_) | SetOp::Union | SetOp::Powerset | SetOp::Sequences) => {
            widened(part, mentioned)
        }
        Op::Set(SetOp::Functions) if position == 1 => widened(part, mentioned),
        _ => part.clone(),
    };
    Term::new(set.op.clone(), set.args.iter().enumerate().map(part).collect())
}
