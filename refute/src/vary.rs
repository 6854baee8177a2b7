//! Other cases for the same reason: models that agree with one in the inputs that make some gates true, and differ from it
//! in the others.

use crate::circuit::{Circuit, Gate, Lit};
use crate::sat::Model;

/// About so many elements that do not matter are put into sets.
const MAX_ADDED: usize = 24;

/// Two models of the first `n_gates` gates: one with as little in its sets as can be, and one with more. `presence` are the
/// guards of the elements of sets.
pub(crate) fn varied(
    circuit: &Circuit,
    model: &Model,
    reasons: &[Lit],
    presence: &[Lit],
    n_gates: usize,
) -> [Model; 2] {
    let matters = justifying(circuit, model, reasons);
    [1, 2].map(|turn| {
        let mut inputs = model.values[..n_gates].to_vec();
        for cases in circuit
            .cases
            .iter()
            .filter(|cases| cases.iter().all(|case| case.gate() < n_gates && !matters[case.gate()]))
        {
            for (position, case) in cases.iter().enumerate() {
                // The next case, and the one before.
                let from = if turn == 1 { position + 1 } else { position + cases.len() - 1 };
                inputs[case.gate()] = model.holds(cases[from % cases.len()]);
            }
        }
        let free = presence.iter().filter(|guard| guard.gate() < n_gates && !matters[guard.gate()]);
        for (position, guard) in free.enumerate() {
            inputs[guard.gate()] = turn == 2 && position % presence.len().div_ceil(MAX_ADDED) == 0;
        }
        Model::of(circuit, n_gates, |input| inputs[input])
    })
}

/// For each gate, whether the values of these rest on it: a conjunction is false by one of its parts.
fn justifying(circuit: &Circuit, model: &Model, reasons: &[Lit]) -> Vec<bool> {
    let mut matters = vec![false; circuit.len()];
    let mut work = reasons.to_vec();
    while let Some(lit) = work.pop() {
        if let (false, Gate::And(inputs)) =
            (std::mem::replace(&mut matters[lit.gate()], true), circuit.gate(lit.gate()))
        {
            let false_ones = inputs.iter().filter(|input| !model.holds(**input));
            // What matters anyway, or else which action is taken, which is decided last.
            let rank =
                |input: &&Lit| (matters[input.gate()], matches!(circuit.gate(input.gate()), Gate::Input(_)));
            match false_ones.max_by_key(rank) {
                Some(input) => work.push(*input),
                None => work.extend(inputs),
            }
        }
    }
    matters
}
