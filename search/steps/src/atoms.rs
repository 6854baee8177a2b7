//! Chooses the hypotheses of a temporal goal, and orders their atoms for the kernel's decision diagrams. Those grow
//! exponentially with the number of related atoms that lie far apart.

use indexmap::IndexSet;
use kernel::proofs::{TableauGuide, unprimed};
use kernel::term::{Op, Term};

/// Tries a goal first from the hypotheses that a chain of common atoms connects with it.
pub struct ConnectedFirst;

impl TableauGuide for ConnectedFirst {
    fn selections(&self, hypotheses: &[Term], goal: &Term) -> Vec<Vec<usize>> {
        let atoms: Vec<IndexSet<Term>> = hypotheses.iter().map(ordered_atoms).collect();
        let mut reached = ordered_atoms(goal);
        let mut connected = IndexSet::new();
        while let Some(position) =
            (0..atoms.len()).find(|at| !connected.contains(at) && !atoms[*at].is_disjoint(&reached))
        {
            connected.insert(position);
            reached.extend(atoms[position].iter().cloned());
        }

        // The others may contradict each other.
        let all: Vec<usize> = (0..atoms.len()).collect();
        let mut selections = vec![all.iter().copied().filter(|at| connected.contains(at)).collect(), all];
        selections.dedup();
        selections
    }

    fn atoms(&self, formula: &Term) -> IndexSet<Term> {
        ordered_atoms(formula)
    }
}

/// The atoms of a formula, with each `[]F` next to those of `F`.
fn ordered_atoms(formula: &Term) -> IndexSet<Term> {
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
