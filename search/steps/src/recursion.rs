//! Finds the measures by which the kernel shows that the recursive operators after `DEF` terminate.

use std::collections::BTreeMap;

use indexmap::IndexSet;
use kernel::proofs::{Proofs, RecursiveOperator};
use kernel::term::{Level, Op, SetOp, Term};
use kernel::{is_sequence, make};
use lang::resolved::DefId;

use crate::portfolio::{self, TERMINATION};

/// The most measures that are tried for one operator.
const MAX_MEASURES: usize = 16;

/// For each operator that has been cited, its proof of termination, or why it has none.
#[derive(Default)]
pub(crate) struct Terminations(BTreeMap<DefId, Result<RecursiveOperator, String>>);

impl Terminations {
    /// The operator with its proof. The first call for it adds the cost of the search to `rlimit`.
    pub(crate) fn of(
        &mut self,
        def: DefId,
        kernel: &mut Proofs<'_>,
        rlimit: &mut u64,
    ) -> Result<&RecursiveOperator, String> {
        self.0.entry(def).or_insert_with(|| search(def, kernel, rlimit)).as_ref().map_err(Clone::clone)
    }
}

fn search(def: DefId, kernel: &mut Proofs<'_>, rlimit: &mut u64) -> Result<RecursiveOperator, String> {
    let mut operator = kernel.recursive_operator(def)?;
    for measure in measures(operator.params(), operator.body()).into_iter().take(MAX_MEASURES) {
        let answer = kernel.attempt_termination(&mut operator, &measure, &|goal, axioms| {
            portfolio::attempt(TERMINATION, goal, &|_| true, axioms)
        })?;
        *rlimit += answer.rlimit;
        if answer.core.is_some() {
            return Ok(operator);
        }
    }
    Err("no measure shows that it terminates".to_owned())
}

/// The value, length and size of each parameter, and the distance between the sides of each comparison. The equation
/// holds only where the measure is natural, so a wider measure comes before a narrower one.
fn measures(params: &[Term], body: &Term) -> IndexSet<Term> {
    let only_if = |condition: Term, measure: Term| {
        make(Op::If, vec![condition, measure, make(Op::Int(-1), Vec::new())])
    };
    let mut all = IndexSet::new();
    for param in params {
        let applied = |op| make(op, vec![param.clone()]);
        all.insert(param.clone());
        all.insert(only_if(is_sequence(param), applied(Op::Len)));
        all.insert(only_if(applied(Op::IsFinite), applied(Op::Cardinality)));
    }

    let is_integer = |side: &Term| make(Op::In, vec![side.clone(), make(Op::Set(SetOp::Int), Vec::new())]);
    let arithmetic = |operator, left: &Term, right: &Term| {
        make(Op::Arithmetic(operator), vec![left.clone(), right.clone()])
    };
    let one = make(Op::Int(1), Vec::new());
    for part in body.subterms() {
        let is_test = part.n_loose == 0 && part.level <= Level::State;
        if let (true, Op::Less | Op::LessEqual | Op::Equal, [left, right]) =
            (is_test, &part.op, &part.args[..])
        {
            for distance in [arithmetic("-", right, left), arithmetic("-", left, right)] {
                let are_integers = || make(Op::And, vec![is_integer(left), is_integer(right)]);
                all.extend(
                    [arithmetic("+", &distance, &one), distance].map(|it| only_if(are_integers(), it)),
                );
            }
        }
    }
    all
}
