//! Bounds the scope of the proofs that rest on an assumption without sorts.
//!
//! The kernel reads the module as it is written, but reports and scopes come from the typed module, which lacks the
//! assumptions that sort inference ignores. A theorem that rests on one of those has no known scope.

use std::collections::{BTreeMap, BTreeSet};

use problem::ledger::Ledger;
use problem::proof::ignored_assumptions;
use vcgen::decompose::Decomposition;

use crate::run::is_defined_lemma;
use crate::statuses::Verdicts;
use crate::statuses::checks::{CheckKind, Failure, SideCheck};

/// Records a check for each ignored assumption that a proof uses.
pub(crate) fn record(ledger: &Ledger, decomposition: &Decomposition, verdicts: &mut Verdicts) {
    let module = &decomposition.program.module;
    let tree = &decomposition.tree;
    // For each ignored assumption, the names of the theorems whose own proofs use it.
    let mut users: BTreeMap<String, BTreeSet<&String>> = BTreeMap::new();
    for (plan, _) in
        tree.theorems.iter().zip(&verdicts.theorems).filter(|(_, verdict)| verdict.status.has_proof())
    {
        let lemma =
            ledger.written().and_then(|it| it.theorems.get(&plan.fact)).filter(|_| is_defined_lemma(plan));
        let of_lemma = lemma.map_or_default(|proof| ignored_assumptions(module, proof));
        for assumption in verdicts.kernel.of(plan.fact).map_or(of_lemma, |proof| proof.ignored.clone()) {
            users.entry(assumption).or_default().insert(&plan.name);
        }
    }

    // An assumption may bound any constant, through the others that mention it.
    let constants: Vec<String> = module.constants.iter().map(|constant| constant.name.clone()).collect();
    for (assumption, theorems) in users {
        let reason = format!("the kernel's proof uses {assumption}, which sort inference ignores");
        let theorems = with_dependents(decomposition, verdicts, theorems);
        let check = SideCheck::new(CheckKind::LargerSizes, theorems, Failure::Limited(reason));
        verdicts.record(tree, [SideCheck { constants: constants.clone(), ..check }]);
    }
}

/// The facts of the theorems with these names, and of those that use them, directly or not.
fn with_dependents<'d>(
    decomposition: &'d Decomposition,
    verdicts: &Verdicts,
    mut names: BTreeSet<&'d String>,
) -> Vec<usize> {
    let plans = &decomposition.tree.theorems;
    loop {
        let n_before = names.len();
        for (plan, verdict) in plans.iter().zip(&verdicts.theorems) {
            if verdict.uses.iter().any(|used| names.contains(used)) {
                names.insert(&plan.name);
            }
        }
        if names.len() == n_before {
            return plans.iter().filter(|plan| names.contains(&plan.name)).map(|plan| plan.fact).collect();
        }
    }
}
