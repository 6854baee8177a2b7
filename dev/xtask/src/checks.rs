//! The checks of the repository, from `quick` to `large`, and `bless`, which updates what they expect.

use std::io::ErrorKind;

use crate::stage::stage;
use crate::tiers::{test, test_tier};
use crate::{
    Problem, build_program, cargo, extracted, one_build, package, resolver, root, systems, target, tidy,
};

/// Makes a snapshot that differs fail its test, whatever the environment says.
const COMPARE_SNAPSHOTS: [(&str, &str); 2] = [("INSTA_UPDATE", "no"), ("INSTA_FORCE_PASS", "0")];
/// Makes a test write its snapshot, baseline or generated file.
const ACCEPT_SNAPSHOTS: [(&str, &str); 2] = [("INSTA_UPDATE", "always"), ("INSTA_FORCE_PASS", "1")];

/// Runs the lints and the README's test command.
pub(crate) fn quick() -> Result<(), Problem> {
    stage("lints", lint)?;
    stage("tests", readme_tests)
}

/// Runs the checks of continuous integration.
pub(crate) fn ci() -> Result<(), Problem> {
    forget_answers()?;
    stage("build", || build_program().map(drop))?;
    stage("tests", readme_tests)?;
    after_tests()
}

/// Runs the checks that continuous integration adds to the README's test command, cheapest first.
pub(crate) fn after_tests() -> Result<(), Problem> {
    stage("one build", one_build::check)?;
    stage("lints", lint)?;
    stage("tests of the tier `ci`", || test_tier("ci", "", &COMPARE_SNAPSHOTS))?;
    stage("resolver", resolver::check_recorded)?;
    stage("extracted code", extracted::check)?;
    stage("systems", systems::check_briefly)?;
    stage("package", package::trial)
}

/// Runs the tests that take too long for `ci`, builds all example systems, and checks the documentation comments.
pub(crate) fn long() -> Result<(), Problem> {
    forget_answers()?;
    stage("tests of the tier `long`", || test_tier("long", "", &COMPARE_SNAPSHOTS))?;
    stage("systems", systems::build_all)?;

    let checked = "profile.release.package.checker.overflow-checks=true";
    stage("model checker with checks for overflow", || {
        cargo(&["test", "--release", "--package", "checker", "--config", checked], &COMPARE_SNAPSHOTS)
    })?;

    let doc = ["doc", "--release", "--features", "cli/shared-cache", "--no-deps", "--document-private-items"];
    stage("documentation", || cargo(&doc, &[("RUSTDOCFLAGS", "-D warnings")]))
}

/// Checks the large specs against their baselines, and all specs with `--strict --kernel`.
pub(crate) fn large() -> Result<(), Problem> {
    forget_answers()?;
    stage("tests of the tier `large`", || test_tier("large", "", &COMPARE_SNAPSHOTS))
}

/// Accepts the current snapshots, and rewrites the baselines and the generated files.
pub(crate) fn bless() -> Result<(), Problem> {
    // The baselines come first, because a test generates a table of figures from them.
    const BASELINES: &str = "baselines::";
    test(&[BASELINES], &ACCEPT_SNAPSHOTS)?;
    test_tier("ci", BASELINES, &ACCEPT_SNAPSHOTS)?;
    test(&["--skip", BASELINES], &ACCEPT_SNAPSHOTS)
}

fn readme_tests() -> Result<(), Problem> {
    cargo(&["test", "--release", "--no-fail-fast"], &COMPARE_SNAPSHOTS)
}

fn lint() -> Result<(), Problem> {
    tidy::tidy(&root())?;
    cargo(&["fmt", "--all", "--check"], &[])?;
    // `--all-targets` would check each library without unit tests a second time, as a benchmark.
    let targets = ["--lib", "--bins", "--tests", "--examples", "--bench", "*"];
    cargo(&[&["clippy", "--release"], &targets[..], &["--", "-D", "warnings"]].concat(), &[])
}

/// Deletes the solver's answers that earlier runs of the tests have kept, to verify that the costs are reproducible.
fn forget_answers() -> Result<(), Problem> {
    let folder = target()?.join("tmp/answers");
    match std::fs::remove_dir_all(&folder) {
        Err(error) if error.kind() != ErrorKind::NotFound => Err(format!("`{}`: {error}", folder.display())),
        _ => Ok(()),
    }
}
