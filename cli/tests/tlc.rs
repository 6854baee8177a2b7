//! Tests of `paxprove tlc`, of the stand-in for Java, and of checkpoints and files in `model-check`.
#![allow(clippy::unwrap_used, reason = "test helpers fail by panicking")]

use std::fs;
use std::io::{BufRead as _, BufReader};
use std::path::Path;
use std::process::{Command, Stdio};

use crate::program::{command, project, run_in};

const CLOCK: &str = r#"---- MODULE Clock ----
EXTENDS Integers, TLC, Json
VARIABLES hour, day
Init == hour = 0 /\ day = 0
Tick == hour < 3 /\ hour' = hour + 1 /\ UNCHANGED day
Spec == Init /\ [][Tick]_<<hour, day>>
Early == hour < 2
Valid == hour \in 0..3
Undefined == <<1>>[hour] = 1
Asserted == Assert(hour < 3, "late")
Ends == <>(hour = 3)
Later == <<1>>[hour + 1] = 1
Saved == JsonSerialize("hours.json", <<hour>>)
====
"#;

/// It has `(Max + 1)^4` states.
const GRID: &str = r"---- MODULE Grid ----
EXTENDS Integers
CONSTANT Max
VARIABLE x
Init == x = [i \in 1..4 |-> 0]
Next == \E i \in 1..4 : x' = [x EXCEPT ![i] = (@ + 1) % (Max + 1)]
====
";
const GRID_CONFIG: &str = "CONSTANT Max = 19 INIT Init NEXT Next";

fn clock(name: &str, config: &str) -> std::path::PathBuf {
    project(name, &[("Clock.tla", CLOCK), ("Clock.cfg", &format!("SPECIFICATION Spec {config}"))])
}

fn errors(folder: &Path, args: &[&str]) -> (Option<i32>, String) {
    let output = command(args).current_dir(folder).output().unwrap();
    (output.status.code(), String::from_utf8(output.stderr).unwrap())
}

#[test]
fn each_result_has_the_exit_code_and_the_line_of_tlc() {
    let rows = [
        ("INVARIANT Valid", "-deadlock", 0, "4 states generated, 4 distinct states found, 0 states left"),
        ("INVARIANT Valid CHECK_DEADLOCK FALSE", "-cleanup", 0, "completed. No error has been found."),
        ("INVARIANT Valid", "-XX:+UseParallelGC", 11, "Error: Deadlock reached."),
        ("INVARIANT Early", "-Xmx1g", 12, "Error: Invariant Early is violated."),
        (
            "INVARIANT Early",
            "-simulate",
            12,
            "State 3: <Tick line 5, col 9 to line 5, col 53 of module Clock>",
        ),
        ("INVARIANT Early", "-tool", 12, "@!@!@STARTMSG 2110:1 @!@!@"),
        ("PROPERTY Ends", "-deadlock", 13, "Stuttering"),
        ("INVARIANT Asserted", "-deadlock", 76, "the second argument was"),
        ("CONSTRAINT Asserted", "-deadlock", 14, "The first argument of Assert evaluated to FALSE"),
        ("INVARIANT Undefined", "-deadlock", 75, "0 is not in the domain"),
        ("INVARIANT Later", "-deadlock", 76, "2 is not in the domain"),
        ("INVARIANT Missing", "-deadlock", 151, "`Missing`"),
        ("INVARIANT Valid", "-dfid", 255, "The option -dfid is not supported"),
    ];
    for (config, option, exit_code, line) in rows {
        let folder = clock("results", config);
        let (found, text) = run_in(&folder, &["tlc", option, "-workers", "2", "Clock"]);
        assert!(found == exit_code && text.contains(line), "{config} {option}: {found}\n{text}");
        assert!(!folder.join("states").exists());
    }
}

#[test]
fn the_modules_of_a_trace_reproduce_it() {
    let folder = clock("trace-modules", "INVARIANT Early");
    let tlc = |words: &str| run_in(&folder, &words.split(' ').collect::<Vec<_>>());
    let formats =
        "tla Graph.tla,tlcplain States.tla,tlcTESpec Replay.tla,tlcaction Actions.tla,dot trace.dot";
    assert_eq!(tlc(&format!("tlc -dumpTrace {} Clock", formats.replace(',', " -dumpTrace "))).0, 12);

    let check = "---- MODULE Check ----\nEXTENDS Graph, States\nASSUME <<3, Trace[3]>> \\in CounterExample.state\n====";
    let files = [
        ("Check.tla", check),
        ("Check.cfg", ""),
        ("Replay.cfg", "SPECIFICATION _spec INVARIANT Early"),
        ("Actions.cfg", "SPECIFICATION Spec ACTION_CONSTRAINT _actionConstraint"),
    ];
    for (name, text) in files {
        fs::write(folder.join(name), text).unwrap();
    }
    let rows = [("Check", 0, "No error"), ("Replay", 12, "State 3:"), ("Actions", 0, "3 distinct states")];
    for (module, exit_code, line) in rows {
        let (code, text) = tlc(&format!("tlc {module}"));
        assert!(code == exit_code && text.contains(line), "{module}: {code}\n{text}");
    }
    assert_eq!(fs::read_to_string(folder.join("trace.dot")).unwrap().matches("[label=\"Tick\"]").count(), 2);
}

#[test]
fn messages_are_suppressed_or_made_errors_by_their_codes() {
    let folder = clock("message-codes", "INVARIANT Valid");
    let tlc =
        |option, codes| run_in(&folder, &["tlc", "-deadlock", "-generateSpecTE", option, codes, "Clock"]);

    let (code, text) = tlc("-suppressMessages", "2185, 2189");
    assert!(code == 0 && !text.contains("Starting...") && text.contains("Warning: No trace"), "{text}");
    let (code, text) = tlc("-messagesAsErrors", "1000");
    assert!(code == 255 && text.contains("Starting...") && text.contains("Error: No trace"), "{text}");
}

#[test]
fn states_and_traces_are_written() {
    let folder = clock("written", "INVARIANT Early");
    let words = "tlc -deadlock -continue -difftrace -dump dot graph -dumpTrace json trace.json Clock.tla";
    let (_, text) = run_in(&folder, &words.split(' ').collect::<Vec<_>>());
    assert_eq!(
        (text.matches("Early is violated").count(), text.matches("day = 0").count()),
        (2, 2),
        "{text}"
    );

    let read = |name| fs::read_to_string(folder.join(name)).unwrap();
    assert_eq!(read("graph.dot").matches(" -> ").count(), 3);
    let trace: serde_json::Value = serde_json::from_str(&read("trace.json")).unwrap();
    assert_eq!(trace["counterexample"]["state"][2], serde_json::json!([3, { "hour": 2, "day": 0 }]));
}

#[test]
fn a_module_writes_files_only_with_the_option() {
    let folder = clock("files", "INVARIANT Saved");
    let (code, text) = run_in(&folder, &["model-check", "Clock"]);
    assert!(code == 3 && text.contains("--allow-writes") && !folder.join("hours.json").exists(), "{text}");

    assert_eq!(run_in(&folder, &["model-check", "Clock", "--allow-writes", "--deadlock", "allow"]).0, 0);
    assert_eq!(fs::read_to_string(folder.join("hours.json")).unwrap().trim(), "[3]");
}

#[test]
fn a_link_named_java_takes_the_command_line_of_the_editor() {
    let folder = clock("java", "INVARIANT Early");
    std::os::unix::fs::symlink(env!("CARGO_BIN_EXE_paxprove"), folder.join("java")).unwrap();
    let java =
        |words: &str| Command::new(folder.join("java")).args(words.split(' ')).current_dir(&folder).output();
    assert!(String::from_utf8(java("-version").unwrap().stderr).unwrap().contains("version \"17\""));

    let words = "-cp tools.jar -XX:+UseParallelGC tlc2.TLC Clock.tla -tool -modelcheck -config Clock.cfg -fp 7 \
                 -dumptrace tlc trace.tlc -workers 1 -coverage 1";
    let output = java(words).unwrap();
    let text = String::from_utf8(output.stdout).unwrap();
    assert_eq!(output.status.code(), Some(12));
    for code in [2187, 2220, 2219, 2185, 2189, 2190, 2110, 2217, 2772, 2773, 2200, 2186] {
        assert!(text.contains(&format!("@!@!@ENDMSG {code} @!@!@")), "{code}\n{text}");
    }
}

#[test]
fn a_killed_search_resumes_with_the_exact_count() {
    let folder = project("killed", &[("Grid.tla", GRID), ("Grid.cfg", GRID_CONFIG)]);
    let base = ["model-check", "Grid", "--state-dir", "kept", "--timeout", "600"];
    let with = |options: &[&'static str]| [&base, options].concat();

    // A checkpoint after every chunk makes the search far too slow to end.
    let mut child = command(&with(&["--checkpoint", "0"])).current_dir(&folder).spawn().unwrap();
    while fs::metadata(folder.join("kept/checkpoint")).map_or(true, |it| it.len() < 20_000) {
        assert!(child.try_wait().unwrap().is_none());
        std::thread::sleep(std::time::Duration::from_millis(5));
    }
    child.kill().and_then(|()| child.wait()).unwrap();

    let refusals = [
        (with(&["--checkpoint", "9"]), "it has a checkpoint already"),
        (with(&["--resume", "--constant", "Max=20"]), "of another model"),
    ];
    for (args, reason) in refusals {
        let (code, text) = errors(&folder, &args);
        assert!(code == Some(2) && text.contains(reason), "{text}");
    }

    let intact = fs::read(folder.join("kept/checkpoint")).unwrap();
    let mut damaged = intact.clone();
    damaged[intact.len() / 2] ^= 1;
    fs::write(folder.join("kept/checkpoint"), damaged).unwrap();
    assert!(errors(&folder, &with(&["--resume"])).1.contains("its checkpoint is damaged"));

    fs::write(folder.join("kept/checkpoint"), intact).unwrap();
    let (code, text) = run_in(&folder, &with(&["--resume"]));
    assert!(code == 0 && text.contains("160000 distinct states, 640000 transitions"), "{text}");
    assert!(errors(&folder, &with(&["--resume"])).1.contains("it has no checkpoint"));
}

#[test]
fn a_folder_that_cannot_be_written_is_an_error() {
    let folder = project("unwritable", &[("Grid.tla", GRID), ("Grid.cfg", GRID_CONFIG)]);
    let (code, text) = run_in(&folder, &["tlc", "-Xmx6m", "-metadir", "Grid.cfg", "Grid"]);
    assert!(code == 255 && text.contains("cannot use the state folder `Grid.cfg/"), "{text}");
}

#[test]
fn lines_are_printed_while_the_search_runs() {
    let endless = GRID.replace("Integers", "Integers, TLC").replace("Init == ", "Init == PrintT(42) /\\ ");
    let folder =
        project("printed", &[("Grid.tla", &endless), ("Grid.cfg", &GRID_CONFIG.replace("19", "999"))]);
    let mut child = command(&["tlc", "Grid"]).current_dir(&folder).stdout(Stdio::piped()).spawn().unwrap();

    let is_printed = BufReader::new(child.stdout.take().unwrap()).lines().any(|line| line.unwrap() == "42");
    child.kill().and_then(|()| child.wait()).unwrap();
    assert!(is_printed);
}
