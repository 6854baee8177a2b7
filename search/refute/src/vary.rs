//! Generalizes a model: keeps the inputs that justify some gates, and varies the don't-care inputs.

use crate::circuit::{Circuit, Gate, Lit};
use crate::sat::Model;

/// The approximate number of don't-care elements added to sets.
const MAX_ADDED: usize = 24;

/// Returns two variants of the model, over the first `n_gates` gates, that keep `reasons` true: one with
/// minimal sets and one with larger sets. `presence` holds the literals under which set elements are present.
pub(crate) fn vary_model(
    circuit: &Circuit,
    model: &Model,
    reasons: &[Lit],
    presence: &[Lit],
    n_gates: usize,
) -> [Model; 2] {
    let matters = justifying_gates(circuit, model, reasons);
    [1, 2].map(|turn| {
        let mut inputs = model.values[..n_gates].to_vec();
        for cases in circuit
            .cases
            .iter()
            .filter(|cases| cases.iter().all(|case| case.gate() < n_gates && !matters[case.gate()]))
        {
            for (position, case) in cases.iter().enumerate() {
                // The two variants rotate the one-hot group in opposite directions.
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

/// Marks the gates that justify the values of `reasons`. A false conjunction needs only one false input.
fn justifying_gates(circuit: &Circuit, model: &Model, reasons: &[Lit]) -> Vec<bool> {
    let mut matters = vec![false; circuit.len()];
    let mut work = reasons.to_vec();
    while let Some(lit) = work.pop() {
        if let (false, Gate::And(inputs)) =
            (std::mem::replace(&mut matters[lit.gate()], true), circuit.gate(lit.gate()))
        {
            let false_ones = inputs.iter().filter(|input| !model.holds(**input));
            // Prefer a gate that is already marked, and otherwise the latest input, which is the choice of
            // action.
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
