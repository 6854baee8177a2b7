//! Finds the selections from sequences that an obligation mentions, such as those of `SelectSeq`, and gives it their laws.

use std::collections::BTreeSet;

use indexmap::IndexSet;
use kernel::proofs::{Obligation, Proofs};
use kernel::term::{Op, Symbol, Term};
use lang::resolved::{DefId, Module};

/// Adds the laws of each selection in an obligation, whose formulas have these definitions expanded.
pub(crate) fn add_laws(
    obligation: &mut Obligation,
    module: &Module,
    expanded: &BTreeSet<DefId>,
    kernel: &mut Proofs<'_>,
) {
    let goal = &obligation.goals()[0];
    let formulas = goal.hypotheses.iter().map(|it| &it.hypothesis.formula).chain([&goal.formula]);
    let is_function = |part: &Term| part.op == Op::Choose && part.args[0].op == Op::Anything;
    let mut functions: IndexSet<Term> = formulas.flat_map(Term::subterms).filter(is_function).collect();

    for def in &module.proofs.functions {
        if functions.is_empty() {
            return;
        }
        let Ok(selection) = kernel.selection(*def, expanded) else { continue };
        // Each call of an operator with a `LAMBDA` has a copy of its own, and the laws of one serve all that are alike.
        if functions.extract_if(.., |it| is_instance(it, selection.choice())).count() > 0 {
            selection.add_to(obligation);
        }
    }
}

/// Whether a term has the form of a pattern, in which a fresh constant or a variable stands for anything.
fn is_instance(term: &Term, pattern: &Term) -> bool {
    let has_same_operator =
        term.op == pattern.op || matches!((&term.op, &pattern.op), (Op::Bind(_), Op::Bind(_)));
    matches!(pattern.op, Op::Symbol(Symbol::Fresh(_), _) | Op::Variable(..))
        || (has_same_operator
            && term.args.len() == pattern.args.len()
            && term.args.iter().zip(&pattern.args).all(|(part, wanted)| is_instance(part, wanted)))
}
