//! Accounts for every premise of the proofs that only the kernel has.
//!
//! The kernel reads the module as it is written, but reports and scopes come from the typed module, which lacks the
//! assumptions that sort inference ignores. A theorem that rests on one of those has no known scope. Any other premise
//! that the typed module lacks is an internal error.

use std::collections::{BTreeMap, BTreeSet};

use lang::typed::{FactKind, Module};
use vcgen::decompose::{BY_DEFINED_STEPS, BY_STEPS, Decomposition, UNTYPED};
use vcgen::obligation::TheoremPlan;

use super::Front;
use crate::search::Findings;
use crate::statuses::Verdicts;
use crate::statuses::checks::{CheckKind, Failure, SideCheck};

/// Bounds the scope of the theorems that rest on an ignored assumption, and reports the unknown premises.
pub(super) fn record(
    front: &Front,
    decomposition: &Decomposition,
    findings: &Findings,
    verdicts: &mut Verdicts,
) {
    let module = &decomposition.program.module;
    let tree = &decomposition.tree;

    // For each ignored assumption, the names of the theorems whose own proofs use it.
    let mut users: BTreeMap<String, BTreeSet<&String>> = BTreeMap::new();
    let mut errors = Vec::new();
    for (plan, _) in
        tree.theorems.iter().zip(&verdicts.theorems).filter(|(_, verdict)| verdict.status.has_proof())
    {
        let premises = Premises::of(front, module, findings, plan);
        for assumption in premises.ignored {
            users.entry(assumption).or_default().insert(&plan.name);
        }
        for premise in premises.unknown {
            errors.push(format!(
                "the kernel's proof of `{}` assumes `{premise}`, which no report lists",
                plan.name
            ));
        }
    }
    verdicts.internal.extend(errors);

    // An assumption may bound any constant, through the others that mention it.
    let constants: Vec<String> = module.constants.iter().map(|constant| constant.name.clone()).collect();
    for (assumption, theorems) in users {
        let reason = format!("the kernel's proof uses {assumption}, which sort inference ignores");
        let theorems = with_dependents(decomposition, verdicts, theorems);
        let check = SideCheck::new(CheckKind::LargerSizes, theorems, Failure::Limited(reason));
        verdicts.record(tree, [SideCheck { constants: constants.clone(), ..check }]);
    }
}

/// The premises of a proof that the typed module does not have.
#[derive(Default)]
struct Premises {
    /// The descriptions of the assumptions that sort inference ignores, wholly or in part.
    ignored: BTreeSet<String>,
    unknown: Vec<String>,
}

impl Premises {
    fn of(front: &Front, module: &Module, findings: &Findings, plan: &TheoremPlan) -> Self {
        let has_method =
            |method: &str| plan.alternatives.iter().any(|alternative| alternative.name == method);
        let mut premises = Self::default();
        if has_method(BY_STEPS) || has_method(BY_DEFINED_STEPS) {
            premises.add_written_proof(front, module, plan.fact);
        }

        let untyped = findings.untyped.get(&plan.name).filter(|_| has_method(UNTYPED));
        for name in untyped.iter().flat_map(|proof| &proof.assumptions) {
            let is_added = module.implicit_assumptions.iter().any(|added| added.statement == *name);
            match module.facts.iter().position(|fact| fact.name == *name) {
                Some(fact) if module.facts[fact].kind == FactKind::Theorem => {
                    premises.add_written_proof(front, module, fact);
                }
                Some(fact) => premises.add_fact(module, fact),
                None if is_added => {}
                None => premises.unknown.push(name.clone()),
            }
        }
        premises
    }

    fn add_written_proof(&mut self, front: &Front, module: &Module, theorem: usize) {
        let Some(proof) = front.written_proof(theorem) else { return };
        self.ignored.extend(proof.ignored.iter().cloned());
        for fact in &proof.facts {
            self.add_fact(module, *fact);
        }
    }

    fn add_fact(&mut self, module: &Module, fact: usize) {
        let name = &module.facts[fact].name;
        if module.left_out.iter().any(|conjunct| conjunct.fact == *name) {
            self.ignored.insert(format!("a part of `{name}`"));
        }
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
