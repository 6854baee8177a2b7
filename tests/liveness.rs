//! Liveness proofs: each rule with a false twin under the same proof, and random systems against the model
//! checker. `tests/soundness/liveness.md` has examples that go through the search.

#[path = "liveness/random.rs"]
mod random;
#[path = "liveness/rules.rs"]
mod rules;

use engine::driver::{Front, Run};
use engine::verdict::TheoremStatus;
use tests::{Setup, prove};
use vcgen::decompose::{Guidance, decompose_with_guidance};

/// Proves a module with the liveness proofs of `guidance` and no others.
fn prove_with(mut front: Front, guidance: &Guidance) -> Run {
    let typed = front.typed.as_ref().expect("a module without errors");
    front.decomposition = Some(decompose_with_guidance(typed, front.extras, guidance).value);
    prove(
        front,
        &Setup { may_redecompose: false, may_retry: false, rlimit: Some(200_000), ..Setup::default() },
    )
}

/// The status of the theorem with this name.
fn status(run: &Run, name: &str) -> TheoremStatus {
    let (Some(decomposition), Some(proof)) = (&run.front.decomposition, &run.proof) else {
        panic!("{}", tests::render_run(run));
    };
    let mut theorems = decomposition.tree.theorems.iter().zip(&proof.verdicts.theorems);
    theorems.find(|(plan, _)| plan.name == name).expect("the theorem").1.status.clone()
}
