//! The checks of the repository, from `quick` to `large`, and `bless`, which updates what they expect.

use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use crate::{
    ALL, Problem, build_program, cargo, extracted, package, resolver, root, run, systems, target, tidy,
};

/// The tests that `quick` leaves to `ci`, by a part of their names.
const SLOW_TESTS: &[&str] = &[
    "assumptions::",
    "baseline::edits",
    "book::",
    "broken::",
    "browser::",
    "campaign::",
    "cache::shared",
    "cache_faults::",
    "composition::",
    "constructs::the_table",
    "determinism::",
    "differential::",
    "family::",
    "infer::",
    "inferred::",
    "inferred_equations::",
    "kernel::",
    "liveness::random",
    "models::",
    "mutants::",
    "one_search::",
    "picture::",
    "progress::",
    "quorums::",
    "recheck::",
    "releases::",
    "second::",
    "soundness::",
    "specs::",
    "stdlib::",
    "stop::",
    "trails::",
    "untyped::",
    "vacuity::",
];

/// The tests that `ci` leaves to `long`. Each repeats on large specs what a test in `ci` checks on small ones.
const LONG_TESTS: &[&str] = &[
    "trees_match_the_traces",
    "long_header_commands_find_a_violation",
    "broken_specs_get_traces",
    "obligations_are_the_same_with_trails_and_without",
    "each_equation_of_the_specs_holds",
    "closed_obligations_of_the_specs_are_confirmed",
    "unproved_theorems_are_not_inherited",
    "quorums_that_are_too_small_are_not_proved",
    "long_searches_of_the_tutorial_match_the_output",
    "invariants_of_larger_specs_are_inferred_again",
    "kernel::certificates::multipaxos_preemption",
    "kernel::certificates::lamport_paxos",
    "documented_survivors_exist",
    "families_chapter_matches_the_output",
    "reconfiguration_chapter_matches_the_output",
    "a_failed_search_proves_its_lemmas_and_reduces_its_counterexample",
    "all_twins_in_depth",
    "no_false_theorem_of_the_soundness_suite_is_confirmed",
];

/// The name of directories with specs whose proofs take minutes.
const LARGE: &str = "large";

/// Makes a snapshot that differs fail its test, whatever the environment says.
const COMPARE_SNAPSHOTS: [(&str, &str); 2] = [("INSTA_UPDATE", "no"), ("INSTA_FORCE_PASS", "0")];

/// Each solver call creates a Z3 context with large tables. These settings of the C library let the tests that
/// run Z3 in their own process reuse that memory, as the solver processes of `paxprove` do.
const ALLOCATOR_TUNING: (&str, &str) = (
    "GLIBC_TUNABLES",
    "glibc.malloc.trim_threshold=134217728:glibc.malloc.mmap_threshold=33554432:\
     glibc.malloc.top_pad=16777216:glibc.malloc.tcache_count=1000",
);

/// Runs the lints and the fast tests.
pub(crate) fn quick() -> Result<(), Problem> {
    lint()?;
    test(&skipping(&[SLOW_TESTS, LONG_TESTS].concat()), &COMPARE_SNAPSHOTS)
}

/// Runs the checks of continuous integration, cheapest first, so that mistakes are reported early.
pub(crate) fn ci() -> Result<(), Problem> {
    lint()?;

    // The tests reuse the solver's results for the baselines, so that each spec is proved once.
    let cache = baseline("check", false)?;
    let cache = [("PAXPROVE_TEST_CACHE", &*cache.to_string_lossy())];
    test(&skipping(LONG_TESTS), &[&COMPARE_SNAPSHOTS[..], &cache].concat())?;

    resolver::check_recorded()?;
    extracted::check()?;
    systems::check_briefly()?;
    package::trial()
}

/// Runs the tests that `ci` skips, builds all example systems, and checks the documentation comments and their examples.
pub(crate) fn long() -> Result<(), Problem> {
    test(LONG_TESTS, &COMPARE_SNAPSHOTS)?;
    systems::build_all()?;

    cargo(&[&["test", "--doc"], &ALL[..]].concat(), &[])?;
    let doc = [&["doc"], &ALL[..], &["--no-deps", "--document-private-items"]].concat();
    cargo(&doc, &[("RUSTDOCFLAGS", "-D warnings")])
}

/// Checks the large specs against their baselines.
pub(crate) fn large() -> Result<(), Problem> {
    baseline("check", true).map(drop)
}

/// Accepts the current snapshots, and rewrites the baselines and the generated files.
pub(crate) fn bless() -> Result<(), Problem> {
    // A test generates a table of figures from the baselines.
    let cache = baseline("write", false)?;
    let cache = cache.to_string_lossy();
    let accept = [("INSTA_UPDATE", "always"), ("INSTA_FORCE_PASS", "1"), ("PAXPROVE_TEST_CACHE", &cache)];
    test(&skipping(LONG_TESTS), &accept)
}

/// Runs the tests whose names contain one of the filters. A filter may also be an option of the test harness.
pub(crate) fn test(filters: &[&str], environment: &[(&str, &str)]) -> Result<(), Problem> {
    let options = ["--tests", "--no-fail-fast", "--"];
    cargo(&[&["test"], &ALL[..], &options, filters].concat(), &[environment, &[ALLOCATOR_TUNING]].concat())
}

fn skipping<'a>(tests: &[&'a str]) -> Vec<&'a str> {
    tests.iter().flat_map(|name| ["--skip", name]).collect()
}

fn lint() -> Result<(), Problem> {
    tidy::tidy(&root())?;
    cargo(&["fmt", "--all", "--check"], &[])?;
    cargo(&[&["clippy"], &ALL[..], &["--all-targets", "--", "-D", "warnings"]].concat(), &[])
}

/// Runs `paxprove baseline ACTION` on the large specs, or on all others. Returns the cache with their results.
fn baseline(action: &str, is_large: bool) -> Result<PathBuf, Problem> {
    let mut specs = proved_specs(Path::new("specs"))?;
    specs.retain(|path| path.parent().is_some_and(|folder| folder.ends_with(LARGE)) == is_large);
    let specs: Vec<&str> = specs.iter().filter_map(|path| path.to_str()).collect();
    let program = build_program()?;

    // Start with an empty cache, to verify that the costs are reproducible. Queries that several specs share
    // are solved only once.
    let cache = target()?.join("baseline-cache");
    if let Err(error) = std::fs::remove_dir_all(&cache)
        && error.kind() != ErrorKind::NotFound
    {
        return Err(format!("`{}`: {error}", cache.display()));
    }

    let folder = cache.to_string_lossy();
    let environment =
        [("PAXPROVE_CACHE", "rw"), ("PAXPROVE_CACHE_DIR", &folder), ("PAXPROVE_SHARED_CACHE", "")];
    run(&program, &[&["baseline", action, "--quiet"], specs.as_slice()].concat(), &environment)?;
    Ok(cache)
}

/// Lists the specs under a directory in sorted order, except those in `broken`, which must not be proved.
fn proved_specs(folder: &Path) -> Result<Vec<PathBuf>, Problem> {
    let entries =
        std::fs::read_dir(root().join(folder)).map_err(|error| format!("`{}`: {error}", folder.display()))?;
    let mut specs = Vec::new();
    for entry in entries.flatten() {
        let path = folder.join(entry.file_name());
        if entry.path().is_dir() && entry.file_name() != "broken" {
            specs.append(&mut proved_specs(&path)?);
        } else if path
            .extension()
            .is_some_and(|it| it == "pax" || (it == "tla" && folder.ends_with("inferred")))
        {
            specs.push(path);
        }
    }
    specs.sort_unstable();
    Ok(specs)
}
