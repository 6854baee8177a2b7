//! Assembles a query as SMT-LIB text: the common axioms of `prelude.smt2`, the axioms of the symbols in use,
//! the hypotheses and the negated goal.

use std::rc::Rc;

use indexmap::{IndexMap, IndexSet};

use super::TriggerPolicy;
use super::encode::{Encoded, Encoder};
use super::printer::Printer;
use super::tree::Smt;
use crate::Result;
use crate::certificate::{Attempt, Extensionality};
use crate::term::Term;

/// The symbols and axioms of every query.
///
/// - Premises: none.
/// - Side conditions:
///   1. The value of an update is stated only for arguments in the domain.
///   2. Extensionality by arguments is stated only for two functions.
/// - Conclusion: `TRUE # FALSE`; an integer is determined by its number; the definition of `EXCEPT`; and two
///   values that are `apart` differ in a member, and as functions in their domain or at an argument.
/// - Soundness: interpret `apart` as `#`, and `someMember` and `someArgument` as choices of a witness. Every
///   value is a set in TLA+, so extensionality holds of all values. Nothing says that values of different
///   kinds differ. `isset`, `seen` and `touch` are interpreted as true.
const PRELUDE: &str = include_str!("prelude.smt2");
/// The limit on the axioms of one query.
const MAX_AXIOMS: usize = 20_000;

/// A hypothesis of a query.
pub(crate) struct Assertion<'a> {
    /// The formula.
    pub(crate) formula: &'a Term,
    /// If this is `n`, the formula is asserted only under the assumption `hn`.
    pub(crate) assumption: Option<usize>,
}

/// The query for a goal.
///
/// - Premises: the query is unsatisfiable with some of its assumptions.
/// - Side conditions:
///   1. The goal is negated, and there is no query if it cannot be encoded.
/// - Conclusion: the goal follows from the hypotheses of those assumptions, and from those without one.
/// - Soundness: all other assertions are true under the interpretation of [`super`], so a counterexample to
///   the conclusion would be a model. Leaving out a hypothesis or an axiom can only lose proofs.
pub(crate) fn script(
    encoder: &mut Encoder,
    hypotheses: &[Assertion<'_>],
    goal: &Term,
    attempt: &Attempt,
    policy: &dyn TriggerPolicy,
) -> Result<String> {
    // Side condition 1 is checked here.
    let mut formulas = vec![encoder.encode(goal, true)?];
    // Hypotheses with the same encoding are equivalent, so the assumption of the first serves for all.
    let mut stated: IndexMap<Smt, Option<usize>> = IndexMap::new();
    for hypothesis in hypotheses {
        if let Ok(encoded) = encoder.encode(hypothesis.formula, false) {
            stated.entry(encoded.formula.clone()).or_insert(hypothesis.assumption);
            formulas.push(encoded);
        }
    }
    add_axioms(encoder, &mut formulas);

    let mut printer = Printer::new(policy, attempt.triggers);
    let distinct: IndexSet<&Smt> = formulas.iter().rev().map(|encoded| &encoded.formula).collect();
    for formula in distinct {
        match stated.get(formula) {
            Some(assumption) => printer.assert_hypothesis(formula, *assumption),
            None => printer.assert_other(formula),
        }
    }
    Ok([
        PRELUDE,
        &neighbors(attempt),
        extensionality(attempt.extensionality),
        &printer.finish(attempt.operands),
    ]
    .concat())
}

/// Appends the defining axioms of the symbols in some formulas, and in those axioms.
fn add_axioms(encoder: &mut Encoder, formulas: &mut Vec<Rc<Encoded>>) {
    let mut axioms = IndexSet::new();
    for position in 0..MAX_AXIOMS {
        let Some(formula) = formulas.get(position).cloned() else { break };
        for named in &formula.named {
            let axiom = encoder.axiom(named);
            if axioms.insert(axiom.clone())
                && let Ok(encoded) = encoder.encode(&axiom, false)
            {
                formulas.push(encoded);
            }
        }
    }
}

/// If an attempt asks for them, the axioms that zero and the successors or predecessors are integers. They
/// produce terms for the triggers of quantifiers over integers, and are true since `ofint(n)` is the integer
/// `n`.
fn neighbors(attempt: &Attempt) -> String {
    let operator = if attempt.successors {
        '+'
    } else if attempt.predecessors {
        '-'
    } else {
        return String::new();
    };
    format!(
        "(define-fun exists_int ((n Int)) Bool (and (isint (ofint n)) (= (toint (ofint n)) n)))
(assert (exists_int 0))
(assert (forall ((x U)) (! (exists_int ({operator} (toint x) 1)) :pattern ((isint x)) :weight 10)))\n"
    )
}

/// Defines `unequal` as inequality, with more or fewer instances of extensionality. All forms are true if
/// `apart` is `#`.
fn extensionality(level: Extensionality) -> &'static str {
    match level {
        Extensionality::Goal => "(define-fun unequal ((a U) (b U)) Bool (not (= a b)))\n",
        Extensionality::Equations => "(define-fun unequal ((a U) (b U)) Bool (differ a b))\n",
        Extensionality::Pairs => {
            "(define-fun unequal ((a U) (b U)) Bool (differ a b))
(assert (forall ((a U) (b U)) (! (or (= a b) (apart a b)) :pattern ((isset a) (isset b)) :weight 3)))\n"
        }
    }
}
