//! Tests that paxprove finds a trace to the known bug in the specs of `specs/broken`.

use std::fs;
use std::path::Path;
use std::process::Output;

use harness::examples::{Coverage, Example, Survey};

use crate::files_below;
use crate::program::{command, root};

/// The number of steps up to which the bounded and the explicit search are compared.
const DEPTH: usize = 7;

/// Known limitations: with a sum over a set, or a function on all numbers, the solver proposes no trace that the
/// evaluator confirms.
const WITHOUT_BOUNDED_TRACE: [&str; 4] = [
    "transfer_account_at_least_once.pax",
    "sraft_early_reconfig.pax",
    "sole_caller_abstains.pax",
    "commit_on_advert_rival.pax",
];

pub(crate) fn all() -> Vec<Example> {
    let mut runs = Vec::new();
    let mut long_runs = Vec::new();
    let mut lengths = Vec::new();
    let mut survey = Survey::default();
    for path in files_below(Path::new("specs/broken"), "pax") {
        let name = path.file_stem().expect("a name").to_string_lossy().into_owned();
        let text = fs::read_to_string(root().join(&path)).expect("a spec");
        runs.extend(header_commands(&name, &text, "run"));
        long_runs.extend(header_commands(&name, &text, "long run"));

        // On the others, counterexample search is known to find nothing.
        if !text.contains("\n\\* verdict: undecided") {
            lengths.push(survey.example(format!("broken::lengths::{name}"), move || compare_lengths(&path)));
        }
    }
    assert!(runs.len() >= 30 && long_runs.len() >= 4, "the headers have lost commands");
    lengths.push(survey.total("broken::lengths::total", |compared| compared.n_decided >= 9));

    let mut all = runs;
    all.extend(long_runs.into_iter().map(|example| example.ignore("long: the violation is deep")));
    all.extend(
        lengths.into_iter().map(|example| example.ignore("ci: repeats the search with another method")),
    );
    all.push(Example::new(
        "broken::an_invariant_is_refuted_even_if_others_are_violated_first",
        an_invariant_is_refuted_even_if_others_are_violated_first,
    ));
    all
}

fn paxprove(args: &[&str]) -> Output {
    command(args).current_dir(root()).output().expect("the program runs")
}

/// A test for each command `\* KEY: paxprove ...` in the header of a spec.
fn header_commands(name: &str, text: &str, key: &str) -> Vec<Example> {
    let prefix = format!("\\* {key}: paxprove ");
    let mut examples = Vec::new();
    for (line_number, line) in (1..).zip(text.lines()) {
        if let Some(arguments) = line.strip_prefix(&prefix).map(str::to_owned) {
            let spec = name.to_owned();
            let check = move || finds_a_violation(&spec, &arguments);
            examples.push(Example::new(format!("broken::run::{name}::line_{line_number}"), check));
        }
    }
    examples
}

fn finds_a_violation(name: &str, arguments: &str) {
    let mut args: Vec<&str> = arguments.split_whitespace().collect();
    let own_files = [format!("specs/broken/{name}.pax"), format!("specs/broken/models/MC_{name}.tla")];
    assert!(own_files.iter().any(|file| file == args[1]), "the header runs another spec");
    // A generous limit, so that the search never times out.
    args.extend(["--timeout", "600"]);

    let output = paxprove(&args);
    let report = String::from_utf8(output.stdout).expect("text");
    // `VIOLATED` means that the evaluator has confirmed every step of the trace.
    assert_eq!(output.status.code(), Some(1), "{report}");
    assert!(report.contains("\nVIOLATED: "), "{report}");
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

/// If the explicit search finds a short trace, the bounded search finds one of the same length.
fn compare_lengths(path: &Path) -> Coverage {
    let depth = DEPTH.to_string();
    let Some(expected) = steps_to_violation(path, &["--max-states", "20000", "--depth", &depth]) else {
        return Coverage { n_decided: 0, n_claims: 1 };
    };
    assert!(expected <= DEPTH);

    let is_found = !WITHOUT_BOUNDED_TRACE.iter().any(|name| path.ends_with(name));
    assert_eq!(steps_to_violation(path, &["--unroll", &depth]), is_found.then_some(expected));
    Coverage { n_decided: usize::from(is_found), n_claims: 1 }
}

fn an_invariant_is_refuted_even_if_others_are_violated_first() {
    let report = paxprove(&["specs/broken/timeout_lock_slow_clock.pax"]).stdout;
    let report = String::from_utf8(report).expect("text");
    assert!(report.contains("\nExclusion: refuted ("), "{report}");
    assert!(report.contains("`Exclusion` is violated after 4 steps"), "{report}");
}
