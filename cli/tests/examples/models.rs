//! The small models of the protocols, in the folders named `models` under `specs/`. A protocol that can do
//! nothing is safe too, so each model shows that the protocol's goal is reachable.

use std::fs;
use std::path::Path;

use harness::examples::Example;

use crate::program::{root, run};
use crate::{files_below, test_name};

pub(crate) fn all() -> Vec<Example> {
    let mut configurations = files_below(Path::new("specs"), "cfg");
    // The model in `inferred` is an example of a proof, not of a protocol of its own.
    configurations.retain(|path| !path.ends_with("inferred/Lease.cfg"));
    assert!(configurations.len() >= 60, "{configurations:?}");

    let mut all = vec![Example::new(
        "models::fixed_proposals_agree_even_with_disjoint_quorums",
        fixed_proposals_agree_even_with_disjoint_quorums,
    )];
    for path in configurations {
        all.push(Example::new(test_name("models", &path), move || reaches_its_goal(&root().join(path))));
    }
    all
}

fn reaches_its_goal(configuration: &Path) {
    assert!(configuration.parent().is_some_and(|folder| folder.ends_with("models")), "it is not in `models`");
    let text = fs::read_to_string(configuration).expect("a configuration");
    assert!(text.contains("\n_POSSIBLE"), "it has no goal");

    let module = configuration.with_extension("tla");
    let (code, report) = run(&["model-check", &module.to_string_lossy(), "--timeout", "600"]);
    assert_eq!(code, 0, "{report}");
}

/// The paper's `CHOOSE` hides disjoint quorums, whichever proposals it picks.
fn fixed_proposals_agree_even_with_disjoint_quorums() {
    let check = |variant: &str, choice: &str| {
        let file = root().join(format!("specs/broken/multipaxos_{variant}.pax")).display().to_string();
        let instance = "--size Acceptors=2 --constant Quorums={{a1},{a2}} --size Slots=1 --integers 0..1";
        let mut args = vec!["model-check", &file, "--check", "Consistency", "--timeout", "600"];
        args.extend(instance.split(' ').chain(["--choose", choice]));
        run(&args)
    };

    for choice in ["0", "1", "2", "3"] {
        let (code, report) = check("fixed_proposals", choice);
        assert_eq!(code, 0, "{report}");
    }
    let (code, report) = check("quorums_disjoint", "0");
    assert_eq!(code, 1, "{report}");
}
