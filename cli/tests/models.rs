//! The small models of the protocols, in the folders named `models` under `specs/`. A protocol that can do
//! nothing is safe too, so each model shows that the protocol's goal is reachable.

use std::fs;
use std::path::{Path, PathBuf};

use crate::program::{root, run};

/// Lists the TLC configurations under a folder.
fn configurations(folder: &Path) -> Vec<PathBuf> {
    let mut found = Vec::new();
    for entry in fs::read_dir(folder).expect("a folder") {
        let path = entry.expect("an entry").path();
        if path.is_dir() {
            found.extend(configurations(&path));
        } else if path.extension().is_some_and(|extension| extension == "cfg") {
            found.push(path);
        }
    }
    found
}

#[test]
fn each_protocol_reaches_its_goal() {
    let configurations = configurations(&root().join("specs"));
    assert!(configurations.len() > 60, "{configurations:?}");

    // The model in `inferred` is an example of a proof, not of a protocol of its own.
    for path in configurations.into_iter().filter(|path| !path.ends_with("inferred/Lease.cfg")) {
        let name = path.display();
        assert!(path.parent().is_some_and(|folder| folder.ends_with("models")), "{name} is not in `models`");
        let text = fs::read_to_string(&path).expect("a configuration");
        assert!(text.contains("\n_POSSIBLE"), "{name} has no goal");

        let module = path.with_extension("tla");
        let (code, report) = run(&["model-check", &module.to_string_lossy(), "--timeout", "600"]);
        assert_eq!(code, 0, "{name}:\n{report}");
    }
}

/// The paper's `CHOOSE` hides disjoint quorums, whichever proposals it picks.
#[test]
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
