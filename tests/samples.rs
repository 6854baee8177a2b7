//! The sampled states on which the kernel's search tests its proposals.

use budget::stop::Stop;
use checker::Value;
use instances::sampled_states::SampledStates;
use problem::source::Source;
use project::configuration;
use project::load::load_text;
use untyped::Samples as _;

/// A commit needs eight votes in a row, and each has three alternatives that begin another round.
const MODULE: &str = r"---- MODULE Votes ----
EXTENDS Naturals
VARIABLES done, votes, round
Vote == votes < 8 /\ votes' = votes + 1 /\ UNCHANGED <<done, round>>
Restart(n) == votes' = 0 /\ round' = (4 * round + n) % 1000003 /\ UNCHANGED done
Commit == votes = 8 /\ done' = TRUE /\ UNCHANGED <<votes, round>>
Init == done = FALSE /\ votes = 0 /\ round = 0
Next == Vote \/ Restart(1) \/ Restart(2) \/ Restart(3) \/ Commit
Inv == votes <= 8
====";

#[test]
fn samples_include_states_after_an_action_that_uniform_walks_miss() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("Votes.tla");
    std::fs::write(file.with_extension("cfg"), "INIT Init NEXT Next INVARIANT Inv").unwrap();
    let mut loaded = load_text("Votes.tla", MODULE.to_owned(), &[]).unwrap();
    configuration::attach(&mut loaded, &file, None);
    let model = Source::configured(loaded, &[]).model.expect("a configuration");

    let samples = SampledStates::of(&model, &[], &Stop::default());

    assert_eq!(samples[0].truths(&["~done".to_owned()])(0), Some(false));
    // The uniform walks give the first states.
    let first_commit = samples[0].states().iter().position(|state| state[0] == Value::Bool(true));
    assert!(first_commit >= Some(4_000), "{first_commit:?}");
}
