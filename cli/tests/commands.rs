//! End-to-end tests of the executable: arguments, output streams, exit codes and solver processes.

use std::path::Path;
use std::process::Command;

use crate::program::{COUNTER, SOUND, module, paxprove};

use crate::program;

/// Runs the program on a module.
fn run_on_module(name: &str, text: &str, args: &[&str]) -> (i32, String) {
    let file = module(name, text);
    program::run(&std::iter::once(file.as_str()).chain(args.iter().copied()).collect::<Vec<_>>())
}

#[test]
fn only_a_complete_run_is_reported_as_proved() {
    let (code, text) = run_on_module("whole", SOUND, &[]);
    assert_eq!(code, 0, "{text}");
    assert!(text.ends_with("\nPROVED: 2 theorems for any `N`; confirmed by the kernel\n"), "{text}");
    let (code, text) = run_on_module("part", SOUND, &["--only", "Apart*"]);
    assert_eq!(code, 0, "{text}");
    assert!(text.contains("\nPARTIAL: "), "{text}");
}

#[test]
fn usage_errors_exit_with_2() {
    for args in [&[][..], &["--no-such-option"], &["/no/such/file.pax"], &["check", "/no/such/file.pax"]] {
        assert_eq!(paxprove(args).status.code(), Some(2), "{args:?}");
    }
    assert_eq!(run_on_module("glob", SOUND, &["--only", "a["]).0, 2);
    assert_eq!(run_on_module("syntax", "---- MODULE Example ----\nA == (\n====\n", &[]).0, 2);
    assert_eq!(paxprove(&["explain", "no-such-code"]).status.code(), Some(2));
    assert_eq!(paxprove(&["explain", "Inv.1", "/no/such/file.pax"]).status.code(), Some(2));
    assert_eq!(paxprove(&["explain", "Inv.1", "a.pax", "--only", "x"]).status.code(), Some(2));
    assert_eq!(
        paxprove(&["explain", concat!(env!("CARGO_MANIFEST_DIR"), "/Cargo.toml")]).status.code(),
        Some(2)
    );
}

#[test]
fn an_empty_selection_exits_with_4() {
    assert_eq!(run_on_module("nothing", SOUND, &["--only", "Nothing"]).0, 4);
    assert_eq!(run_on_module("none", "---- MODULE Example ----\nA == 1\n====\n", &[]).0, 4);
}

#[test]
fn too_small_a_budget_proves_nothing() {
    let (code, text) = run_on_module("budget", SOUND, &["--rlimit", "1"]);
    assert_eq!(code, 3, "{text}");
    assert!(text.contains("resource limit reached"), "{text}");
}

#[test]
fn a_small_module_is_proved_with_little_memory() {
    let (code, text) = run_on_module("little-memory", SOUND, &["--memory", "300", "--cache", "off"]);
    assert_eq!(code, 0, "{text}");
}

#[test]
fn too_little_memory_proves_nothing() {
    let (code, text) = run_on_module("memory", SOUND, &["--memory", "1", "--timeout", "1"]);
    assert_eq!(code, 3, "{text}");
}

#[test]
fn the_short_format_has_no_times() {
    let text = SOUND.replace("N > 0", "N > 20");
    let (code, text) = run_on_module("short", &text, &["--format", "short"]);
    assert_eq!(code, 1, "{text}");
    let file = program::folder("short").join("Example.pax");
    let expected = format!(
        "{0}:5:19: error[not-implied]: `Positive.1` is refuted: does not follow from the hypotheses\n\
         {0}: REFUTED: 1 of 2 theorems proved\n",
        file.display()
    );
    assert_eq!(text, expected);
}

#[test]
fn json_reports_whether_the_run_is_complete() {
    for (name, args, complete, verified) in
        [("json-whole", &[][..], true, true), ("json-part", &["--only", "Apart"], false, false)]
    {
        let args: Vec<&str> = ["--format", "json"].iter().chain(args).copied().collect();
        let (code, text) = run_on_module(name, SOUND, &args);
        assert_eq!(code, 0, "{text}");
        let report: serde_json::Value = serde_json::from_str(&text).unwrap();
        assert_eq!(report["schema_version"], 1);
        assert_eq!((&report["complete"], &report["verified"]), (&complete.into(), &verified.into()));
        assert_eq!(report["solver"]["name"], "Z3");
        assert!(report["modules"][0]["wall_ms"]["solve"].is_number());
        assert!(report["peak_memory_kb"]["process"].is_number());
        // If the system reports a solver's memory use, it is at least a few megabytes.
        assert!(report["peak_memory_kb"]["worker"].as_u64().is_none_or(|memory| memory > 1_000));
    }
}

#[test]
fn a_report_is_one_page() {
    let page = Path::new(env!("CARGO_TARGET_TMPDIR")).join("report.html");
    let refuted = SOUND.replace("N > 0", "N > 20");
    for (name, text, code, verdict) in
        [("page", SOUND, 0, "PROVED: 2 theorems"), ("page-refuted", &refuted, 1, "REFUTED: 1 of 2")]
    {
        let (file, page) = (module(name, text), page.to_str().unwrap());
        let output = paxprove(&["report", &file, "--html", page]);
        assert_eq!(output.status.code(), Some(code));
        let stdout = String::from_utf8(output.stdout).unwrap();
        assert!(
            stdout.contains(verdict) && stdout.ends_with(&format!("the report is in {page}\n")),
            "{stdout}"
        );
        let written = std::fs::read_to_string(page).unwrap();
        assert!(written.starts_with("<!DOCTYPE html>") && written.ends_with("</html>\n"), "{written}");
        assert!(written.contains(verdict) && written.contains("id=\"Apart.1\""));
    }
    let file = module("page-lost", SOUND);
    assert_eq!(paxprove(&["report", &file]).status.code(), Some(2), "`--html` is required");
    let below_a_file = format!("{file}/a.html");
    assert_eq!(paxprove(&["report", &file, "--html", &below_a_file]).status.code(), Some(2));
}

#[test]
fn graphs_have_three_formats() {
    let file = module("drawings", SOUND);
    for of in ["proof", "helps", "matrix"] {
        for format in ["svg", "dot", "json"] {
            let output = paxprove(&["graph", &file, "--of", of, "--format", format]);
            assert_eq!(output.status.code(), Some(0));
            let text = String::from_utf8(output.stdout).unwrap();
            match format {
                "svg" => assert!(text.starts_with("<svg xmlns=") && text.ends_with("</svg>\n"), "{text}"),
                "json" => {
                    let report: serde_json::Value = serde_json::from_str(&text).unwrap();
                    assert_eq!((&report["schema_version"], &report["of"]), (&1.into(), &of.into()));
                    assert_eq!(report["modules"][0]["name"], "Example");
                }
                _ => assert_eq!(text.contains("digraph"), of == "proof", "{text}"),
            }
        }
    }
}

#[test]
fn dump_smt_writes_verification_conditions() {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("smt");
    let (code, _) = run_on_module("dump", SOUND, &["--dump-smt", folder.to_str().unwrap()]);
    assert_eq!(code, 0);
    let text = std::fs::read_to_string(folder.join("Apart.1.smt2")).unwrap();
    assert!(text.contains("(check-sat)"), "{text}");
}

#[test]
fn version_and_doctor_succeed() {
    let version = String::from_utf8(paxprove(&["--version"]).stdout).unwrap();
    assert!(version.contains(&format!("(Z3 {})", solver::z3::z3_version())), "{version}");
    let doctor = paxprove(&["doctor"]);
    assert_eq!(doctor.status.code(), Some(0), "{}", String::from_utf8_lossy(&doctor.stdout));
}

#[test]
fn every_stage_can_be_shown() {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("stages");
    std::fs::create_dir_all(&folder).unwrap();
    let file = folder.join("Example.pax");
    std::fs::write(&file, SOUND).unwrap();
    for stage in ["ast", "typed", "tree", "obligations", "vc", "smt2"] {
        let output = paxprove(&["show", "--stage", stage, file.to_str().unwrap()]);
        assert_eq!(output.status.code(), Some(0), "{stage}");
        assert!(String::from_utf8(output.stdout).unwrap().contains("Apart"), "{stage}");
    }
    let list = paxprove(&["list", file.to_str().unwrap()]);
    assert!(String::from_utf8(list.stdout).unwrap().contains("Apart.1  open"));
    let table = paxprove(&["table", file.to_str().unwrap()]);
    assert_eq!(table.status.code(), Some(0));
    assert_eq!(paxprove(&["check", file.to_str().unwrap()]).status.code(), Some(0));
    assert_eq!(paxprove(&["explain", "sort-mismatch"]).status.code(), Some(0));
    let file = file.to_str().unwrap();
    let explained = paxprove(&["explain", "Apart.1", file]);
    assert_eq!(explained.status.code(), Some(0));
    assert!(String::from_utf8(explained.stdout).unwrap().starts_with("Apart.1: implication\nproved: "));
    assert_eq!(paxprove(&["explain", "Nothing.like.it", file]).status.code(), Some(4));
}

#[test]
fn mutant_outcomes_are_logged_and_resumed() {
    let file = module("mutants", COUNTER);
    let log = Path::new(&file).with_file_name("kept.jsonl");
    // Remove the log of an earlier test run.
    let _ = std::fs::remove_file(&log);
    let path = log.to_string_lossy().into_owned();
    let mutate = |options: &[&str]| {
        let output = paxprove(&[&["mutate", &file, "--search", "0"], options].concat());
        let text = String::from_utf8(output.stdout).expect("a report is text");
        (output.status.code().expect("an exit code"), text)
    };
    let (code, first) = mutate(&["--resume", &path]);
    assert_eq!(code, 0, "{first}");
    assert!(first.contains("Example.pax:5:19: Next.2.drop (action): without `x # 5`\n"), "{first}");
    assert!(!first.contains("Next.1.drop"), "{first}");
    let lines = std::fs::read_to_string(&log).expect("the mutant log");
    assert_eq!(lines.lines().count(), mutate(&["--list"]).1.lines().count() - 1);
    assert_eq!(mutate(&["--resume", &path]), (0, first.clone()));
    assert_eq!(std::fs::read_to_string(&log).expect("the mutant log"), lines, "no mutant is rechecked");
    // A truncated line is reported, and its mutant is checked again.
    std::fs::write(&log, &lines[..lines.len() - 20]).expect("a file");
    let (code, text) = mutate(&["--resume", &path]);
    assert_eq!(code, 0);
    assert_eq!(text, format!("{path}:{}: skipped a malformed line\n{first}", lines.lines().count()));
    let repaired = std::fs::read_to_string(&log).expect("the mutant log");
    assert_eq!(repaired.lines().count(), lines.lines().count() + 1);
    assert_eq!(mutate(&["--out", &path]).0, 2, "an existing log should not be overwritten");
    assert_eq!(mutate(&["--min-score", "100"]).0, 6);
    assert_eq!(mutate(&["--only", "Next.1.drop", "--min-score", "100"]).0, 0);
    assert_eq!(mutate(&["--only", "Nothing"]).0, 4);
    let (code, text) = mutate(&["--only", "Init.*", "--format", "json"]);
    assert_eq!(code, 0);
    assert!(text.contains("\"fate\": \"undecided\""), "{text}");
}

#[test]
fn a_spec_that_is_not_proved_has_no_mutants() {
    let text = COUNTER.replace("0 .. 10", "0 .. 9");
    let output = paxprove(&["mutate", &module("unproved", &text), "--search", "0"]);
    assert_eq!(output.status.code(), Some(3));
    assert!(String::from_utf8_lossy(&output.stdout).contains("mutation testing needs a proved spec"));
}

/// A spec that chooses an unused number; in a counterexample to induction, every number is taken.
const TICKETS: &str = "---- MODULE Example ----
EXTENDS Integers
CONSTANT P
VARIABLES taken, mine
Init == taken = {} /\\ mine = [p \\in P |-> 0]
Fresh == CHOOSE n \\in Nat : ~ \\E t \\in taken : t[1] = n
Take(p) == mine' = [mine EXCEPT ![p] = Fresh] /\\ taken' = taken \\cup {<<mine[p], p>>}
Next == \\E p \\in P : Take(p)
Typing == taken \\in SUBSET (Nat \\X P) /\\ mine \\in [P -> Nat]
THEOREM Typed == Init /\\ [][Next]_<<taken, mine>> => []Typing
====
";

#[test]
fn an_infinite_state_is_shown_symbolically() {
    let set = "{<<n, p1>> : n \\in Nat}";
    let json_file = program::empty_folder("infinite").join("report.json");
    let emit = format!("--emit=json={}", json_file.display());
    let (code, text) = run_on_module("infinite", TICKETS, &["--no-infer", &emit]);
    assert_eq!(code, 3, "{text}");
    assert!(text.contains(&format!("taken = {set}\n")), "{text}");
    assert!(text.contains("mine[p1]: 0 \u{2192} -1\n"), "{text}");
    let text = std::fs::read_to_string(json_file).expect("a report");
    let report: serde_json::Value = serde_json::from_str(&text).expect("JSON");
    let obligations = report["modules"][0]["obligations"].as_array().expect("a list");
    let of_typing =
        obligations.iter().filter(|one| one["id"].as_str().is_some_and(|id| id.contains("Typing")));
    let counterexamples: Vec<_> =
        of_typing.map(|one| &one["counterexample"]).filter(|one| !one.is_null()).collect();
    assert_eq!(counterexamples.len(), 1, "{text}");
    assert_eq!(counterexamples[0]["confirmed"], true);
    let states = &counterexamples[0]["itf"]["states"];
    for state in [&states[0], &states[1]] {
        assert_eq!(state["taken"], serde_json::json!({ "#unserializable": set }), "{text}");
    }
}

#[test]
fn the_man_page_describes_each_option() {
    let manual = String::from_utf8(paxprove(&["man"]).stdout).unwrap();
    // Each option is followed by a line with its description.
    let lines: Vec<&str> = manual.lines().collect();
    let options =
        lines.windows(2).filter(|pair| pair[0].contains("\\-\\-") && !pair[0].starts_with("\\fBpaxprove"));
    let undocumented: Vec<&str> =
        options.filter(|pair| pair[1].trim().is_empty()).map(|pair| pair[0]).collect();
    assert_eq!(undocumented, Vec::<&str>::new());
    assert!(manual.contains("\\-\\-rlimit"), "{manual}");
}

#[test]
fn no_arguments_prints_help() {
    // Environment variables count as arguments, so clear them.
    let output = Command::new(env!("CARGO_BIN_EXE_paxprove")).env_clear().output().unwrap();
    assert_eq!(output.status.code(), Some(2));
    assert!(String::from_utf8_lossy(&output.stderr).contains("Main commands"));
}

#[test]
fn strategies_are_logged_at_the_second_level_of_verbosity() {
    let file = module("logged", program::WEAK);
    let log = |verbosity: &str| String::from_utf8(paxprove(&[&file, verbosity]).stderr).expect("text");
    assert!(log("-vv").contains("turn: first pass"));
    assert!(!log("-v").contains("task:"));
}

/// The library is another only in its version, which a preloaded one reports in its place.
#[test]
#[cfg(all(target_os = "linux", not(feature = "vendored")))]
fn a_wrong_z3_is_reported_before_any_work() {
    let folder = program::empty_folder("wrong-z3");
    std::fs::write(folder.join("z3.c"), r#"const char *Z3_get_full_version() { return "4.16.0.0"; }"#)
        .unwrap();
    let mut compiler = Command::new("cc");
    assert!(
        compiler.args(["-shared", "-o", "z3.so", "z3.c"]).current_dir(&folder).status().unwrap().success()
    );

    let run = |args: &[&str]| {
        let mut command = program::fresh_command(args);
        command.current_dir(program::root()).env("LD_PRELOAD", folder.join("z3.so")).output().unwrap()
    };
    // The model check of this module would find a violation, and need no solver.
    let lock = "examples/Lock.tla";
    for args in [&[lock][..], &["examples"], &["try", lock, "TRUE"], &["infer", lock], &["doctor"]] {
        let output = run(args);
        let error = String::from_utf8_lossy(&output.stderr);
        assert!(error.contains("but the library loaded at run time is 4.16.0.0"), "{args:?}: {output:?}");
        assert!(output.status.code() == Some(2) && output.stdout.is_empty(), "{args:?}: {output:?}");
    }
    assert_eq!(run(&["model-check", lock]).status.code(), Some(1));
}
