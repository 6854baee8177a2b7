//! Tests that paxprove finds a trace to the known bug in the specs of `specs/broken`.

use std::path::{Path, PathBuf};
use std::process::Output;

use crate::program::{command, root};

fn specs() -> Vec<PathBuf> {
    let entries = std::fs::read_dir(root().join("specs/broken")).expect("specs");
    let mut paths: Vec<PathBuf> = entries.map(|entry| entry.expect("a spec").path()).collect();
    paths.retain(|path| path.extension().is_some_and(|extension| extension == "pax"));
    paths.sort();
    paths
}

fn paxprove(args: &[&str]) -> Output {
    command(args).current_dir(root()).output().expect("the program runs")
}

/// Runs each command `\* KEY: paxprove ...` in the headers of the specs, and returns their number.
fn check_header_commands(key: &str) -> usize {
    let prefix = format!("\\* {key}: paxprove ");
    let mut n_commands = 0;
    for path in specs() {
        let text = std::fs::read_to_string(&path).expect("a spec");
        for line in text.lines().filter_map(|line| line.strip_prefix(&prefix)) {
            let mut args: Vec<&str> = line.split_whitespace().collect();
            let name = path.file_stem().and_then(|name| name.to_str()).expect("a name");
            let own_files =
                [format!("specs/broken/{name}.pax"), format!("specs/broken/models/MC_{name}.tla")];
            assert!(own_files.iter().any(|file| file == args[1]), "{name}: its header runs another spec");
            // A generous limit, so that the search never times out.
            args.extend(["--timeout", "600"]);
            let output = paxprove(&args);
            let report = String::from_utf8(output.stdout).expect("text");
            // `VIOLATED` means that the evaluator has confirmed every step of the trace.
            assert_eq!(output.status.code(), Some(1), "{name}:\n{report}");
            assert!(report.contains("\nVIOLATED: "), "{name}:\n{report}");
            n_commands += 1;
        }
    }
    n_commands
}

#[test]
fn header_commands_find_a_violation() {
    assert!(check_header_commands("run") >= 30);
}

#[test]
fn long_header_commands_find_a_violation() {
    assert!(check_header_commands("long run") >= 4);
}

/// Returns the number of steps to the violation that a search finds, if it finds a confirmed one.
fn steps_to_violation(path: &Path, search: &[&str]) -> Option<usize> {
    let path = path.display().to_string();
    let mut args = vec!["simulate", &path, "-I", "specs", "--integers", "0..1"];
    args.extend(search);
    let report = String::from_utf8(paxprove(&args).stdout).expect("text");
    let (_, rest) = report.split_once("` is violated ")?;
    let n_steps = match rest.strip_prefix("after ") {
        Some(rest) => rest.split_whitespace().next()?.parse().ok(),
        // A lasso has no length to compare.
        None => rest.starts_with("in an initial state").then_some(0),
    };
    n_steps.filter(|_| report.contains("\nVIOLATED: "))
}

#[test]
fn bounded_and_explicit_search_find_traces_of_equal_length() {
    const DEPTH: usize = 7;
    let mut compared = 0;
    for path in specs() {
        // Skip specs on which counterexample search is known to find nothing, since they only cost time.
        let text = std::fs::read_to_string(&path).expect("a spec");
        if text.contains("\n\\* verdict: undecided") {
            continue;
        }
        if let Some(expected) = steps_to_violation(&path, &["--max-states", "20000", "--depth", "7"]) {
            assert!(expected <= DEPTH);
            let unrolled = steps_to_violation(&path, &["--unroll", "7"]);
            // Known limitations: with a sum over a set, or a function on all numbers, the solver proposes no
            // trace that the evaluator confirms.
            let limits = ["transfer_account_at_least_once.pax", "sraft_early_reconfig.pax"];
            if limits.iter().any(|name| path.ends_with(name)) {
                assert_eq!(unrolled, None, "{}", path.display());
                continue;
            }
            assert_eq!(unrolled, Some(expected), "{}", path.display());
            compared += 1;
        }
    }
    assert!(compared >= 9, "{compared}");
}

#[test]
fn an_invariant_is_refuted_even_if_others_are_violated_first() {
    let report = paxprove(&["specs/broken/timeout_lock_slow_clock.pax"]).stdout;
    let report = String::from_utf8(report).expect("text");
    assert!(report.contains("\nExclusion: refuted ("), "{report}");
    assert!(report.contains("`Exclusion` is violated after 4 steps"), "{report}");
}
