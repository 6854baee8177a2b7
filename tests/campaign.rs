//! The mutation campaign (see [`tests::campaign`]), on a few of our models or on those of `cargo xtask campaign`.

use std::path::PathBuf;

use tests::{campaign, root};

const OWN_MODELS: [&str; 3] = [
    "docs/tutorial/first/Vote.cfg",
    "docs/tutorial/inferring/Token.cfg",
    "specs/objects/models/MC_ticket_lock.cfg",
];
const N_MUTANTS: usize = 6;

#[test]
#[ignore = "ci: random false twins, beyond the written ones"]
fn violated_mutants_are_not_proved() {
    // The number of mutants for each model, the seed and the models, one on each line.
    let request = std::env::var("PAXPROVE_CAMPAIGN").unwrap_or_default();
    let (n_mutants, seed, models): (usize, u64, Vec<PathBuf>) = match request.lines().collect::<Vec<_>>()[..]
    {
        [n_mutants, seed, ref models @ ..] => (
            n_mutants.parse().expect("a number of mutants"),
            seed.parse().expect("a seed"),
            models.iter().map(PathBuf::from).collect(),
        ),
        _ => (N_MUTANTS, 0, OWN_MODELS.iter().map(|model| root().join(model)).collect()),
    };

    let (mut n_violated, mut n_only_larger, mut false_proofs) = (0, 0, Vec::new());
    for model in &models {
        let name = model.display();
        match campaign::run(model, n_mutants, seed) {
            Ok(tally) => {
                println!("{name}: {tally:?}");
                n_violated += tally.n_violated;
                n_only_larger += tally.n_only_larger;
                false_proofs.extend(tally.false_proofs.iter().map(|it| format!("{name}: {it}")));
            }
            Err(reason) => println!("{name}: skipped: {reason}"),
        }
    }

    println!(
        "{n_violated} violated mutants, {n_only_larger} only with larger constants; {} false proofs",
        false_proofs.len()
    );
    assert!(false_proofs.is_empty(), "proved, but violated:\n{}", false_proofs.join("\n"));
    let n_expected = if request.is_empty() { n_mutants * models.len() } else { 1 };
    assert!(n_violated >= n_expected, "only {n_violated} mutants violate a property");
}
