//! Each spec outside `specs/broken` passes `--strict --kernel`: it needs no implicit assumption, and the kernel confirms
//! all its theorems. `PAXPROVE_SEED` selects another seed for the solver.

use std::path::{Path, PathBuf};

use harness::examples::Example;

use crate::{baselines, program, test_name};

/// The specs that the kernel does not wholly confirm, each with the reason. They must still pass `--strict`.
/// A failing search without a budget is slow, so they run with the default one.
const NOT_CONFIRMED: &[(&str, &str)] = &[(
    "specs/adob/large/genjolteon_commits.pax",
    "its facts about `Working` enter the queries of `genjolteon`, whose instances then use up the budgets",
)];

pub(crate) fn all() -> Vec<Example> {
    let specs = baselines::specs();
    for (listed, _) in NOT_CONFIRMED {
        assert!(specs.iter().any(|spec| spec == Path::new(listed)), "{listed} is no spec");
    }

    let example = |spec: PathBuf| Example::new(test_name("standard", &spec), move || check(&spec));
    specs.into_iter().map(|spec| example(spec).ignore("large: the kernel has no budget")).collect()
}

fn check(spec: &Path) {
    let listed = NOT_CONFIRMED.iter().find(|(listed, _)| spec == Path::new(listed));

    // Without the cache, no result depends on the order of the tests. The kept answers still spare the solver.
    let mut command = program::command(&["prove", "--strict"]);
    command.args(listed.is_none().then_some("--kernel"));
    if let Ok(seed) = std::env::var("PAXPROVE_SEED") {
        command.args(["--seed", &seed]);
    }
    let output = command.arg(spec).current_dir(program::root()).output().expect("the program runs");
    let report = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();

    assert!(output.status.success(), "{report}");
    if let Some((_, reason)) = listed {
        let is_open = report.contains("kernel: not confirmed: ");
        assert!(is_open, "it is confirmed now, so remove it from the list, which says: {reason}");
    }
}
