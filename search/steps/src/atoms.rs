//! Orders the atoms of a temporal formula for the kernel's decision diagrams, which grow exponentially with the number of
//! related atoms that lie far apart.

use indexmap::IndexSet;
use kernel::proofs::unprimed;
use kernel::term::{Op, Term};

/// The atoms of a formula, with each `[]F` next to those of `F`.
pub fn ordered_atoms(formula: &Term) -> IndexSet<Term> {
    let mut atoms = IndexSet::new();
    add_atoms(formula, &mut atoms);
    atoms
}

/// Returns the outermost atoms.
fn add_atoms(formula: &Term, atoms: &mut IndexSet<Term>) -> Vec<Term> {
    if matches!(formula.op, Op::Not | Op::And | Op::Or) {
        return formula.args.iter().flat_map(|it| add_atoms(it, atoms)).collect();
    }
    if let Some(predicate) = unprimed(formula) {
        return add_atoms(&predicate, atoms);
    }

    if !atoms.contains(formula) {
        let inner = if formula.op == Op::Always { add_atoms(&formula.args[0], atoms) } else { Vec::new() };
        let first = inner.iter().filter_map(|it| atoms.get_index_of(it)).min();
        atoms.shift_insert(first.unwrap_or(atoms.len()), formula.clone());
    }
    vec![formula.clone()]
}
