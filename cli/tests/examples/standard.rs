//! Each spec outside `specs/broken` passes `--strict --kernel`: it needs no implicit assumption, and the kernel confirms
//! all its theorems. `PAXPROVE_SEED` selects another seed for the solver.

use std::path::{Path, PathBuf};

use harness::examples::Example;

use crate::{baselines, program, test_name};

pub(crate) fn all() -> Vec<Example> {
    let example = |spec: PathBuf| Example::new(test_name("standard", &spec), move || check(&spec));
    baselines::specs()
        .into_iter()
        .map(|spec| example(spec).ignore("large: the kernel has no budget"))
        .collect()
}

fn check(spec: &Path) {
    // Without the cache, no result depends on the order of the tests. The kept answers still spare the solver.
    let mut command = program::command(&["prove", "--strict", "--kernel"]);
    if let Ok(seed) = std::env::var("PAXPROVE_SEED") {
        command.args(["--seed", &seed]);
    }
    let output = command.arg(spec).current_dir(program::root()).output().expect("the program runs");
    let report = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();

    assert!(output.status.success(), "{report}");
}
