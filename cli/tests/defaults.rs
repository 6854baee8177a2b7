//! Tests that no default loses the user's files, leaks what a module can reach, or passes a weaker theorem.
#![allow(clippy::unwrap_used, reason = "test helpers fail by panicking")]

use std::fs::{self, File};
use std::os::unix::fs::{PermissionsExt as _, symlink};
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::Duration;

use nix::sys::signal::Signal;

use crate::program::{assert_output, command_in, project, root, signal};

const EXTRACTABLE: &str = "specs/classics/two_phase_commit.pax";
const COUNTER: &str = "VARIABLE n\nInit == n = 0\nNext == n' = (n + 1) % 3\nSpec == Init /\\ [][Next]_n\n";

fn module(name: &str, body: &str) -> String {
    format!("---- MODULE {name} ----\nEXTENDS Integers, IOUtils, Json, Sequences, TLC\n{body}\n====\n")
}

#[track_caller]
fn assert_run(folder: &Path, line: &str, code: i32, part: &str) -> String {
    assert_output(&mut command_in(folder, line), code, part)
}

fn names_in(folder: &Path) -> Vec<String> {
    let mut names: Vec<_> = fs::read_dir(folder).unwrap().map(|it| it.unwrap().file_name()).collect();
    names.sort();
    names.into_iter().map(|name| name.into_string().unwrap()).collect()
}

#[test]
fn two_files_for_one_module_are_an_error() {
    let (lower, top) =
        (module("Low", "One == 1"), "---- MODULE Top ----\nEXTENDS Low\nTHEOREM One = 1\n====\n");
    let folder = project("twins", &[("Low.tla", &lower), ("Low.pax", &lower), ("Top.tla", top)]);
    for line in ["Top.tla", "Low.tla", "model-check Low.pax"] {
        assert_run(&folder, line, 2, "two files for one module");
    }
    fs::remove_file(folder.join("Low.pax")).unwrap();
    assert_run(&folder, "Top.tla", 0, "PROVED");
}

#[test]
fn a_folder_run_lists_what_it_skips() {
    let files = [
        ("Top.tla", "---- MODULE Top ----\nEXTENDS Used\nTHEOREM One = 1\n====\n"),
        ("Used.tla", &module("Used", "One == 1")),
        ("Unused.tla", &module("Unused", COUNTER)),
        (".old/Wrong.tla", &module("Wrong", "THEOREM 1 = 2")),
        (".git/config", ""),
    ];
    let text = assert_run(&project("skipped", &files), ".", 0, "skipped: 2\n");
    assert!(text.contains("`.old`: hidden\n") && text.contains("`Unused.tla`: no theorem"), "{text}");
}

#[test]
fn tlapm_looks_beside_the_file_last_and_wants_proofs_of_cited_theorems() {
    let library = |body: &str| format!("---- MODULE Facts ----\n{body}\n====\n");
    let files = [
        ("proofs/Top.tla", "---- MODULE Top ----\nEXTENDS Facts\nTHEOREM Value = 1 BY Second\n====\n"),
        ("proofs/Facts.tla", &library("Value == 1\nTHEOREM Second == Value = 1 BY DEF Value")),
        (
            "bare/Facts.tla",
            &library("Value == 2\nTHEOREM First == Value = 1\nTHEOREM Second == Value = 1 BY First"),
        ),
    ];
    let folder = project("tlapm", &files);
    assert_run(&folder, "tlapm --strict proofs/Top.tla", 0, "All 1 obligation proved");
    assert_run(&folder, "tlapm --strict -I bare proofs/Top.tla", 11, "Second has no complete proof");
    assert_run(&folder, "tlapm -I bare proofs/Top.tla", 0, "bare/Facts.tla");
}

#[test]
fn an_operator_in_a_premise_is_not_moved_out_of_it() {
    let premise = "THEOREM Only == ASSUME NEW S, ASSUME NEW P(_), P({}) PROVE P(S) PROVE S = {}";
    let user = "EXTENDS Facts\nTHEOREM ASSUME NEW T, NEW Q(_), Q({}) => Q(T) PROVE T = {} BY Only";
    let files = [
        ("Facts.tla", &*format!("---- MODULE Facts ----\n{premise}\n====\n")),
        ("Top.tla", &format!("---- MODULE Top ----\n{user}\n====\n")),
    ];
    assert_run(&project("premise", &files), "tlapm Top.tla", 3, "");
}

#[test]
fn a_certificate_cannot_add_an_assumption() {
    let theorem = "THEOREM Grows == N + 1 > N";
    let folder = project("certificate", &[("M.tla", &module("M", &format!("CONSTANT N\n{theorem}")))]);
    assert_run(&folder, "M.tla --certificate m.json", 0, "N \\in Int");
    assert_run(&folder, "confirm M.tla --certificate m.json", 3, "the certificate assumes `N \\in Int`");

    fs::write(folder.join("M.tla"), module("M", &format!("CONSTANT N\nASSUME N \\in Int\n{theorem}")))
        .unwrap();
    assert_run(&folder, "confirm M.tla --certificate m.json", 0, "\nCONFIRMED");
}

#[test]
fn a_log_is_checked_against_the_properties() {
    let body = r"VARIABLE n
Init == n \in {0, 9}
Put(k) == n' = n + k
Next == \E k \in {-5, 5} : Put(k)
Rises == [][n' >= n]_n
StartsLow == n = 0
Grows == <>(n > 99)
Stays == [](n = 5 => [](n = 5))
IsOdd == <<1>>[n] = 1";
    let step = |k: i32| format!("{{\"action\": \"Put\", \"args\": {{\"k\": {k}}}}}\n");
    let (up, down) = (step(5).repeat(2), step(5) + &step(-5));
    let high = "{\"init\": true, \"state\": {\"n\": 9}}\n".to_owned() + &up;
    let folder =
        project("log", &[("M.tla", &module("M", body)), ("up", &up), ("down", &down), ("high", &high)]);

    for (line, log, code, part) in [
        ("PROPERTY Rises", "up", 0, "ACCEPTED"),
        ("PROPERTY Rises", "down", 1, "violates `Rises` at down:2"),
        ("PROPERTY StartsLow", "up", 0, "ACCEPTED"),
        ("PROPERTY StartsLow", "high", 1, "violates `StartsLow`"),
        ("PROPERTY Grows", "up", 0, "no log shows the liveness of `Grows`"),
        ("PROPERTY Stays", "up", 3, "`Stays` cannot be checked on a log"),
        ("INVARIANT IsOdd", "up", 3, "`IsOdd` could not be evaluated"),
    ] {
        fs::write(folder.join("M.cfg"), format!("INIT Init NEXT Next {line}")).unwrap();
        assert_run(&folder, &format!("validate-trace M.tla {log}"), code, part);
    }
}

#[test]
fn the_gate_notices_what_is_proved_but_not_how_it_is_written() {
    let body = r"CONSTANT Node
ASSUME Node # {}
VARIABLES top, low
Steps == Nat \ {0}
Init == top = 0 /\ low = [p \in Node |-> 0]
Raise == \E k \in Steps : top' = top + k /\ UNCHANGED low
Follow(p) == low' = [low EXCEPT ![p] = top] /\ UNCHANGED top
Spec == Init /\ [][Raise \/ \E p \in Node : Follow(p)]_<<top, low>>
Behind == \A q \in Node : low[q] <= top
THEOREM Safe == Spec => [](top \in Nat /\ low \in [Node -> Nat] /\ Behind)";
    let folder = project("gate", &[("M.tla", &module("M", body))]);
    assert_run(&folder, "baseline write M.tla --no-kernel", 0, "WRITTEN");

    for (old, new, code, part) in [
        ("low[q] <= top", "low[q] <= top + 1", 6, "changed: `Safe`"),
        ("Nat \\ {0}", "{1}", 6, "changed: `Steps`"),
        ("Node # {}", "Node # {} /\\ 1 \\notin Node", 6, "assumptions of the module have changed"),
        ("Safe == Spec", "Safe == Spec /\\ [](top < 9)", 6, "changed: `Safe`"),
        ("[Raise \\/", "[Raise \\/ (top' = top + 2 /\\ UNCHANGED low) \\/", 6, "a fifth more"),
        ("top + k", "top + k + 1", 0, "AS RECORDED"),
        ("\\A q \\in Node : low[q]", "\\A r \\in Node : low[r]", 0, "AS RECORDED"),
        (
            "top \\in Nat /\\ low \\in [Node -> Nat]",
            "low \\in [Node -> Nat] /\\ top \\in Nat",
            0,
            "AS RECORDED",
        ),
        ("Steps", "Increments", 0, "AS RECORDED"),
    ] {
        assert!(body.contains(old), "{old}");
        fs::write(folder.join("M.tla"), module("M", &body.replace(old, new))).unwrap();
        assert_run(&folder, "baseline check M.tla", code, part);
    }
}

#[test]
fn extract_replaces_only_what_it_has_generated() {
    let folder = project("extract", &[("own/src/lib.rs", "// mine")]);
    let extract = |out: &str, code, part| {
        let mut command = command_in(&folder, &format!("extract --assume-theorems --out {out}"));
        assert_output(command.arg(root().join(EXTRACTABLE)), code, part)
    };
    extract("own", 2, "is not known to be generated");
    assert_eq!(names_in(&folder.join("own")), ["src"]);

    extract("new", 0, "EXTRACTED");
    let [manifest, library] = ["new/Cargo.toml", "new/src/lib.rs"].map(|name| folder.join(name));
    let edited = fs::read_to_string(&manifest).unwrap() + "# mine\n";
    fs::write(&manifest, &edited).unwrap();
    for _ in 0..2 {
        extract("new", 0, "Cargo.toml` was edited, and is kept");
    }
    assert_eq!(fs::read_to_string(&manifest).unwrap(), edited);

    fs::write(&library, "// mine").unwrap();
    extract("new", 2, "was edited after it was generated");
    assert_eq!(fs::read_to_string(&library).unwrap(), "// mine");
}

#[test]
fn test_cases_replace_only_earlier_ones() {
    let files =
        [("M.tla", &*module("M", COUNTER)), ("M.cfg", "SPECIFICATION Spec"), ("t/test-900.itf.json", "mine")];
    let folder = project("cases", &files);
    let line = "model-check M.tla --walks 3 --tests t";
    assert_run(&folder, line, 0, "1 test case");

    // Both are of an earlier run, but one has been edited since.
    let (tests, manifest) = (folder.join("t"), fs::read_to_string(folder.join("t/.paxprove-tests")).unwrap());
    fs::write(
        tests.join(".paxprove-tests"),
        ["001", "002", "003"].map(|it| manifest.replace("test-001", &format!("test-{it}"))).concat(),
    )
    .unwrap();
    fs::copy(tests.join("test-001.itf.json"), tests.join("test-002.itf.json")).unwrap();
    fs::write(tests.join("test-003.itf.json"), "mine").unwrap();

    assert_run(&folder, line, 0, "1 test case");
    assert_eq!(
        names_in(&tests),
        [".paxprove-tests", "test-001.itf.json", "test-003.itf.json", "test-900.itf.json"]
    );
}

#[test]
fn no_output_replaces_a_module() {
    let files = [("M.tla", &*module("M", COUNTER)), ("M.cfg", "SPECIFICATION Spec"), ("Other.tla", "mine")];
    let folder = project("outputs", &files);
    for line in ["M.tla --emit json=Other.tla", "model-check M.tla --dump Other.tla"] {
        assert_run(&folder, line, 2, "it is a module or a configuration");
    }
    assert_eq!(fs::read_to_string(folder.join("Other.tla")).unwrap(), "mine");
}

#[test]
fn translate_keeps_each_edited_translation() {
    let algorithm = "(* --algorithm A { variable n = 0; { a: n := 1 } } *)\n\\* BEGIN TRANSLATION";
    let folder = project("translate", &[]);
    for (edit, copy) in [("One == 1", "M.old"), ("Two == 2", "M.old2")] {
        let text = module("M", &format!("{algorithm}\n{edit}\n\\* END TRANSLATION"));
        fs::create_dir_all(&folder).and_then(|()| fs::write(folder.join("M.tla"), &text)).unwrap();
        assert_run(&folder, "translate M.tla", 0, &format!("the edits are in `{copy}`"));
        assert_eq!(fs::read_to_string(folder.join(copy)).unwrap(), text);
    }
}

#[test]
#[cfg(target_os = "linux")]
fn a_killed_run_leaves_no_temporary_file() {
    let endless = module("M", "VARIABLE n\nInit == n = 0\nNext == n' = n + 1");
    let folder =
        project("killed", &[("M.tla", &endless), ("M.cfg", "INIT Init NEXT Next"), ("states", "old")]);
    let mut child =
        command_in(&folder, "model-check M.tla --dump states").stdout(Stdio::null()).spawn().unwrap();

    let is_output = |link: PathBuf| {
        link.parent() == fs::canonicalize(&folder).ok().as_deref() && link.extension().is_none()
    };
    let descriptors = format!("/proc/{}/fd", child.id());
    while !fs::read_dir(&descriptors)
        .unwrap()
        .flatten()
        .flat_map(|it| fs::read_link(it.path()))
        .any(is_output)
    {
        assert!(child.try_wait().unwrap().is_none());
        std::thread::sleep(Duration::from_millis(10));
    }
    signal(&child, Signal::SIGKILL);
    child.wait().unwrap();
    assert_eq!(names_in(&folder), ["M.cfg", "M.tla", "states"]);
    assert_eq!(fs::read_to_string(folder.join("states")).unwrap(), "old");
}

#[test]
#[cfg(target_os = "linux")]
fn a_stand_in_that_cannot_write_does_not_succeed() {
    let files =
        [("M.tla", &*module("M", &format!("{COUNTER}ASSUME PrintT(1)"))), ("M.cfg", "SPECIFICATION Spec")];
    let folder = project("full", &files);
    assert_run(&folder, "tlc M.tla -userFile /dev/full", 255, "cannot write");
    for line in ["tlc M.tla", "sany M.tla"] {
        assert_output(command_in(&folder, line).stdout(File::create("/dev/full").unwrap()), 255, "");
    }
}

#[test]
fn a_module_reads_only_the_variables_that_the_user_names() {
    for (read, refusal) in
        [("IOEnv.SECRET", "`--allow-env SECRET`"), ("IOEnv[\"SEC\" \\o \"RET\"]", "`--allow-env NAME`")]
    {
        let files = [("M.tla", &*module("M", &format!("ASSUME PrintT({read})"))), ("M.cfg", "")];
        let folder = project("variables", &files);
        let run =
            |line, code, part| assert_output(command_in(&folder, line).env("SECRET", "hunter2"), code, part);

        assert!(!run("model-check M.tla", 3, refusal).contains("hunter2"));
        assert!(!run("model-check M.tla --allow-env OTHER", 3, "").contains("hunter2"));
        for line in ["model-check M.tla --allow-env SECRET", "model-check M.tla --allow-env *", "tlc M.tla"] {
            run(line, 0, "hunter2");
        }
    }
}

#[test]
fn a_module_reads_only_its_own_folder_and_those_that_the_user_names() {
    let secret = "[\"hunter2\"]";
    let files = [("m/data/own.json", secret), ("m/.env", secret), ("home/key.json", secret), ("m/M.cfg", "")];
    let folder = project("files", &files);
    symlink("../home/key.json", folder.join("m/link.json")).unwrap();

    for (path, grant) in
        [("data/own.json", ""), ("../home/key.json", "home"), ("link.json", "home"), (".env", "m")]
    {
        fs::write(
            folder.join("m/M.tla"),
            module("M", &format!("ASSUME PrintT(JsonDeserialize(\"{path}\"))")),
        )
        .unwrap();
        if grant.is_empty() {
            assert_run(&folder, "model-check m/M.tla", 0, "hunter2");
        } else {
            assert!(
                !assert_run(&folder, "model-check m/M.tla", 3, "`--allow-read FOLDER`").contains("hunter2")
            );
            assert_run(&folder, &format!("model-check m/M.tla --allow-read {grant}"), 0, "hunter2");
        }
    }
}

#[test]
fn the_cache_is_private() {
    let files =
        [("M.tla", &*module("M", "THEOREM \\A n \\in Nat : n + 1 > n")), ("cache/answers-1/swept", "")];
    let folder = project("cache", &files);
    let mut command = command_in(&folder, "M.tla --cache rw --cache-dir cache");
    assert_output(&mut command, 0, "PROVED");
    assert_eq!(fs::metadata(folder.join("cache/answers-1")).unwrap().permissions().mode() & 0o077, 0);
}
