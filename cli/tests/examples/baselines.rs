//! Each spec outside `specs/broken` is proved as its baseline records. Under `cargo xtask bless`, the test writes the
//! baseline instead.

use std::path::{Path, PathBuf};

use harness::examples::Example;

use crate::program::GATE;
use crate::{cached_command, files_below, test_name};

/// The specs that must be proved.
pub(crate) fn specs() -> Vec<PathBuf> {
    let mut specs = files_below(Path::new("specs"), "pax");
    specs.retain(|spec| !spec.starts_with("specs/broken"));
    specs.extend(files_below(Path::new("specs/inferred"), "tla"));
    specs
}

pub(crate) fn all() -> Vec<Example> {
    let mut all = Vec::new();
    for spec in specs() {
        let folder = spec.parent().expect("a folder").to_owned();
        let example = Example::new(test_name("baselines", &spec), move || check(&spec));
        all.push(if folder.ends_with("large") {
            example.ignore("large: takes up to minutes")
        } else {
            example.ignore_if(folder != Path::new("specs"), "ci: a case study beyond the Paxos and ADO specs")
        });
    }
    all
}

fn check(spec: &Path) {
    let mut command = cached_command(&["baseline"]);
    if harness::is_blessing() {
        command.args(["write", "--quiet"]);
    } else {
        command.arg("check").args(GATE);
    }
    let output = command.arg(spec).output().expect("the program runs");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&[output.stdout, output.stderr].concat()));
}
