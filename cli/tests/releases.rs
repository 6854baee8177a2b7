//! Compatibility with releases: the files in `tests/releases/`, which they wrote, open whole, and their
//! documented commands and JSON fields still exist.

use std::fs;
use std::path::PathBuf;

use clap::Parser as _;
use cli::args::Cli;
use serde_json::Value;

use crate::program::{command, empty_folder, root, run_in};

/// The commits of the releases, oldest first.
const RELEASES: [&str; 6] = ["18959fb", "b3afc58", "4514686", "0f3b3811", "792cc153", "68341876"];

fn stored(release: &str) -> PathBuf {
    root().join("tests/releases").join(release)
}

fn read(release: &str, file: &str) -> String {
    fs::read_to_string(stored(release).join(file)).expect("a file of the release")
}

/// Runs a command that must succeed in the folder of a release, and returns all that it prints.
fn succeed(release: &str, args: &[&str]) -> String {
    let output = command(args).current_dir(stored(release)).output().expect("the program runs");
    let text = String::from_utf8([output.stdout, output.stderr].concat()).expect("text");
    assert!(output.status.success(), "{release}: {args:?}:\n{text}");
    text
}

/// Runs a command with `--format json`.
fn json_report(release: &str, args: &[&str]) -> Value {
    let text = succeed(release, &[args, &["--format", "json", "--progress", "none"]].concat());
    serde_json::from_str(&text).expect("JSON")
}

/// Lists the fields of an old report that a new one lacks, or has with another type. Lists may have changed
/// in length and order, so an old item is compared with the new one that fits it best.
fn lost_fields(path: &str, old: &Value, new: &Value) -> Vec<String> {
    let mut lost = Vec::new();
    match (old, new) {
        (Value::Object(old), Value::Object(new)) => {
            for (key, old) in old {
                let path = format!("{path}.{key}");
                match new.get(key) {
                    Some(new) => lost.extend(lost_fields(&path, old, new)),
                    None => lost.push(path),
                }
            }
        }
        (Value::Array(old), Value::Array(new)) => {
            let path = format!("{path}[]");
            for old in old {
                let best = new.iter().map(|new| lost_fields(&path, old, new)).min_by_key(Vec::len);
                lost.extend(best.unwrap_or_else(|| vec![path.clone()]));
            }
        }
        _ if std::mem::discriminant(old) == std::mem::discriminant(new) => {}
        _ => lost.push(path.to_owned()),
    }
    lost
}

#[test]
fn saved_runs_are_merged() {
    for release in RELEASES {
        for runs in [&["voting.run"][..], &["voting-1-of-2.run", "voting-2-of-2.run"]] {
            let report = succeed(release, &[&["merge", "--require-complete"], runs].concat());
            assert!(report.contains("\nPROVED: 9 theorems for all sizes"), "{release}: {report}");
        }
    }
}

#[test]
fn the_saved_results_of_another_solver_are_not_used() {
    let report = succeed("68341876", &["merge", "voting.run", "-v"]);
    assert!(report.contains("note: these runs have the results of Z3 4.16.0.0 "), "{report}");
    assert!(report.contains("solver results: 0 cached, "), "{report}");

    let saved = empty_folder("steps").join("steps.run").display().to_string();
    succeed("68341876", &["prove", "specs/SquaresProof.tla", "--require-steps", "--save", &saved]);
    let asks_the_solver =
        |run: &str| succeed("68341876", &["merge", run, "-vv", "--no-kernel"]).contains("kernel query");
    assert!(asks_the_solver("steps.run") && !asks_the_solver(&saved));
}

#[test]
fn the_cached_results_of_another_solver_are_not_used() {
    let cache = empty_folder("other-solver").display().to_string();
    succeed("68341876", &["cache", "import", "cache.archive", "--cache-dir", &cache]);

    let report = succeed("68341876", &["specs/voting.pax", "-v", "--cache", "read", "--cache-dir", &cache]);
    assert!(report.contains("solver results: 0 cached, ") && !report.contains("corrupt"), "{report}");
}

#[test]
fn a_baseline_of_another_solver_guards_its_theorems_but_not_its_costs() {
    let report = succeed("68341876", &["baseline", "check", "specs/voting.pax"]);
    assert!(report.contains("recorded with Z3 4.16.0.0 ") && report.contains("costs are not"), "{report}");

    let folder = empty_folder("lost-theorem");
    for file in ["consensus.pax", "voting.baseline"] {
        fs::copy(stored("68341876").join("specs").join(file), folder.join(file)).expect("a copy");
    }
    let renamed = read("68341876", "specs/voting.pax").replace("THEOREM Consistent", "THEOREM Other");
    fs::write(folder.join("voting.pax"), renamed).expect("a module");
    let (code, report) = run_in(&folder, &["baseline", "check", "voting.pax"]);
    assert!(code == 6 && report.contains("Consistent"), "{report}");
}

#[test]
fn a_run_that_was_saved_with_older_standard_modules_is_merged() {
    let (code, text) =
        run_in(&root().join("cli/tests/data/old-library"), &["merge", "sum.run", "--require-complete"]);
    assert!(code == 0 && text.contains("\nPROVED: 1 theorem"), "{text}");
}

#[test]
fn baselines_are_compared() {
    for release in RELEASES {
        let report = succeed(release, &["baseline", "check", "specs/voting.pax"]);
        assert!(report.contains("\nAS RECORDED: "), "{release}: {report}");
    }
}

#[test]
fn cache_archives_are_imported_whole() {
    for (release, n_results) in RELEASES.into_iter().zip([36, 37, 52, 69, 280, 280]) {
        let cache = empty_folder(release).display().to_string();
        let report = succeed(release, &["cache", "import", "cache.archive", "--cache-dir", &cache]);
        assert_eq!(report, format!("imported {n_results} results: cache.archive\n"), "{release}");
    }
}

#[test]
fn a_certificate_is_confirmed() {
    for release in &RELEASES[2..] {
        let report =
            succeed(release, &["confirm", "specs/voting.pax", "--certificate", "voting.certificate"]);
        assert!(report.ends_with("kernel: confirmed 9 of 9 theorems\nCONFIRMED\n"), "{release}: {report}");
    }
}

/// One of its queries needs more than its budget from Z3 5.5.
#[test]
fn a_certificate_outlasts_its_solver() {
    let report =
        succeed("68341876", &["confirm", "specs/multipaxos.pax", "--certificate", "multipaxos.certificate"]);
    assert!(report.ends_with("kernel: confirmed 6 of 6 theorems\nCONFIRMED\n"), "{report}");
}

#[test]
fn a_baseline_with_a_stored_proof_is_compared() {
    for release in &RELEASES[3..] {
        let report = succeed(release, &["baseline", "check", "specs/Vote.tla"]);
        assert!(report.contains("AS RECORDED: "), "{report}");
    }
}

#[test]
fn the_proofs_of_the_kernel_are_compared_and_confirmed() {
    for (release, module) in RELEASES[4..].iter().flat_map(|it| [(it, "Fees"), (it, "SquaresProof")]) {
        let spec = format!("specs/{module}.tla");
        let report = succeed(release, &["baseline", "check", &spec]);
        assert!(report.contains("AS RECORDED: "), "{report}");

        let report = succeed(release, &["confirm", &spec, "--certificate", &format!("{module}.certificate")]);
        assert!(report.ends_with("\nCONFIRMED\n"), "{report}");

        let old: Value = serde_json::from_str(&read(release, &format!("{module}.json"))).expect("JSON");
        assert_eq!(lost_fields("", &old, &json_report(release, &["prove", &spec])), [""; 0], "{module}");
    }
}

/// The report of a model check that goes on from a copy of a stored checkpoint.
fn resume(release: &str, states: &str, module: &str) -> String {
    let folder = empty_folder(&format!("{states}-{release}"));
    fs::copy(stored(release).join(states).join("checkpoint"), folder.join("checkpoint")).expect("a copy");

    let folder = folder.display().to_string();
    succeed(release, &["model-check", module, "--state-dir", &folder, "--resume", "--timeout", "600"])
}

#[test]
fn a_checkpoint_is_resumed() {
    for release in &RELEASES[3..] {
        let report = resume(release, "slow.states", "specs/Slow.tla");
        assert!(report.contains("3600 distinct states"), "{report}");
    }
}

#[test]
fn a_checkpoint_is_resumed_although_its_standard_modules_have_changed() {
    for release in &RELEASES[3..] {
        let report = resume(release, "imports.states", "specs/Imports.tla");
        assert!(report.contains("3600 distinct states, 10800 transitions"), "{report}");
    }
}

#[test]
fn a_checkpoint_keeps_the_ids_of_its_strings() {
    let report = resume("0f3b3811", "labels.states", "specs/Labels.tla");
    assert!(report.contains("3600 distinct states, 10800 transitions"), "{report}");
}

#[test]
fn a_checkpoint_that_counts_fewer_actions_is_resumed() {
    let report = resume("792cc153", "around.states", "specs/Around.tla");
    assert!(report.contains("3600 distinct states, 10800 transitions"), "{report}");
}

#[test]
fn the_report_of_try_keeps_its_fields() {
    for release in &RELEASES[3..] {
        let (code, new) =
            run_in(&stored(release), &["try", "specs/Vote.tla", "decided = {}", "--format", "json"]);
        let [old, new]: [Value; 2] =
            [read(release, "try.json"), new].map(|it| serde_json::from_str(&it).expect("JSON"));
        assert_eq!((code, lost_fields("", &old, &new)), (1, Vec::new()));
    }
}

#[test]
fn tlc_keeps_its_options() {
    for release in &RELEASES[3..] {
        let old = read(release, "tlc-help.txt");
        let new = succeed(release, &["tlc", "--help"]);
        for option in old.split_whitespace().filter(|word| word.starts_with('-')) {
            assert!(new.split_whitespace().any(|word| word == option), "`tlc` has lost `{option}`");
        }
    }
}

#[test]
fn json_reports_keep_their_fields() {
    let reports: [(&[&str], &str, &[&str]); 4] = [
        (&RELEASES, "voting.json", &["prove", "specs/voting.pax"]),
        (&RELEASES[1..], "simulate.json", &["simulate", "specs/Vote.tla"]),
        (&RELEASES[1..], "infer.json", &["infer", "specs/Vote.tla"]),
        (&RELEASES[2..], "conform.json", &["conform", "specs/Jobs.tla", "jobs.ndjson"]),
    ];
    for (releases, file, args) in reports {
        for release in releases {
            let old: Value = serde_json::from_str(&read(release, file)).expect("JSON");
            let new = json_report(release, args);

            // This list is empty if all invariants could be tested.
            let mut lost = lost_fields("", &old, &new);
            lost.retain(|path| path != ".model.untested[]");

            assert_eq!(lost, [""; 0], "{release}: {file}");
            for field in ["schema_version", "exit_code", "verified", "result", "verdict", "end"] {
                assert_eq!(old[field], new[field], "{release}: {file}: {field}");
            }
        }
    }
}

#[test]
fn a_constant_that_is_its_own_model_value_is_reported() {
    let old: Value = serde_json::from_str(&read("b3afc58", "simulate.json")).expect("JSON");
    let new = json_report("b3afc58", &["simulate", "specs/Vote.tla"]);

    assert_eq!(new["instance"]["constants"]["None"], "None");
    assert_eq!(new["instance"], old["instance"]);
}

#[test]
fn the_commands_in_the_documents_of_the_last_release_are_accepted() {
    let commands = read("68341876", "commands.txt");
    assert!(commands.lines().count() > 100);
    for line in commands.lines() {
        let words = shlex::split(line).expect("a command line");
        // These have parsers of their own, which only the program calls.
        if ["link", "tlapm", "tlc"].contains(&&*words[1]) {
            let output = command(&[]).args(&words[1..]).current_dir(empty_folder("own-parser")).output();
            let output = output.expect("a run");
            let text = String::from_utf8([output.stdout, output.stderr].concat()).expect("UTF-8");
            assert!(!text.contains("Usage:") && !text.contains("is not supported"), "{line}: {text}");
        } else {
            let parsed = Cli::try_parse_from(words);
            assert!(parsed.as_ref().err().is_none_or(|error| !error.use_stderr()), "{line}: {parsed:?}");
        }
    }
}
