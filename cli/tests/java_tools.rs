//! Tests of the stand-ins for the Java tools: the links, `pcal` and `sany`, and the forms that editors read.
#![allow(clippy::unwrap_used, reason = "test helpers fail by panicking")]

use std::fs;
use std::path::Path;
use std::process::Command;

use crate::program::{project, run_in};

const COUNTER: &str = "---- MODULE Counter ----
EXTENDS Integers
(* --algorithm Counter { variables x = 0, y; {
  Step: x := x + 1;
} } *)
====
";

/// Runs one of the links, with nothing else on the path.
fn run_link(folder: &Path, line: &str) -> (i32, String) {
    let (name, arguments) = line.split_once(' ').unwrap();
    let links = folder.join("bin");
    let output = Command::new(links.join(name))
        .args(arguments.split(' '))
        .env("PATH", links)
        .current_dir(folder)
        .output()
        .unwrap();
    (output.status.code().unwrap(), String::from_utf8(output.stdout).unwrap())
}

#[test]
fn each_link_runs_its_tool_without_java() {
    let folder = project("links", &[("Counter.tla", COUNTER)]);
    for _ in 0..2 {
        let (code, text) = run_in(&folder, &["link", "bin"]);
        assert!(code == 0 && text.contains("tlaplus.java.home"), "{text}");
    }

    let rows = [
        ("pcal -termination Counter", 0, "New file Counter.cfg written."),
        ("sany Counter.tla", 0, "Semantic processing of module Counter"),
        ("tlc Counter", 0, "2 distinct states"),
        ("java -Xmx1g -jar lib/tla2tools.jar Counter", 0, "2 distinct states"),
        ("java -cp tla2tools.jar tla2sany.SANY Counter.tla", 0, "Parsing file"),
        ("java -cp tla2tools.jar pcal.trans -termination Counter.tla", 0, "Translation completed."),
        ("java -jar other.jar Counter", 255, "there is none on the PATH"),
    ];
    for (line, exit_code, expected) in rows {
        let (code, text) = run_link(&folder, line);
        assert!(code == exit_code && text.contains(expected), "{line}: {code}\n{text}");
    }
    assert_eq!(fs::read_to_string(folder.join("Counter.old")).unwrap(), COUNTER);
}

/// So a signal for the stand-in reaches Java.
#[test]
fn the_real_java_runs_in_the_process_of_the_stand_in() {
    let folder = project("real-java", &[("real/java", "#!/bin/sh\necho $$\n")]);
    fs::set_permissions(folder.join("real/java"), std::os::unix::fs::PermissionsExt::from_mode(0o755))
        .unwrap();
    assert_eq!(run_in(&folder, &["link", "bin"]).0, 0);

    let stand_in = Command::new(folder.join("bin/java"))
        .args(["-jar", "other.jar"])
        .env("PATH", folder.join("real"))
        .stdout(std::process::Stdio::piped())
        .spawn()
        .unwrap();
    let id = stand_in.id();

    assert_eq!(String::from_utf8(stand_in.wait_with_output().unwrap().stdout).unwrap(), format!("{id}\n"));
}

#[test]
fn a_link_replaces_no_file() {
    let folder = project("taken-link", &[("bin/java", "mine")]);
    assert_eq!(run_in(&folder, &["link", "bin"]).0, 2);
    assert!(!folder.join("bin/tlc").exists());

    assert_eq!(run_in(&folder, &["link", "bin", "tlc"]).0, 0);
    assert_eq!(fs::read_to_string(folder.join("bin/java")).unwrap(), "mine");
}

#[test]
fn a_configuration_only_gains_lines() {
    let own = "SPECIFICATION Spec\r\nCONSTANT defaultInitValue = 0\r\n";
    let folder = project("completed", &[("Counter.tla", COUNTER), ("Counter.cfg", own)]);
    assert_eq!(run_in(&folder, &["pcal", "-termination", "-noold", "Counter"]).0, 0);

    let new = fs::read_to_string(folder.join("Counter.cfg")).unwrap();
    assert_eq!(new.strip_suffix(own).unwrap().trim(), "PROPERTY Termination");
    assert!(!folder.join("Counter.old").exists());
}

#[test]
fn a_pluscal_error_has_the_form_that_editors_read() {
    let folder = project("pcal-error", &[("Counter.tla", &COUNTER.replace("x := x + 1", "goto Nowhere"))]);
    let (code, text) = run_in(&folder, &["pcal", "Counter"]);
    let error = text.split_once("Unrecoverable error:\n -- ").unwrap().1.lines().next().unwrap();
    assert!(code == 255 && error.ends_with(" at line 4, column 14."), "{text}");
}

#[test]
fn an_unknown_name_is_reported_under_its_module() {
    let folder = project(
        "sany-error",
        &[
            ("Top.tla", "---- MODULE Top ----\nEXTENDS Base\n====\n"),
            ("Top.cfg", ""),
            ("Base.tla", "---- MODULE Base ----\nA == missing\n====\n"),
        ],
    );
    let block = "of module Base\nSemantic errors:\n\n*** Errors: 1\n\nline 2, col 6 to line 2, col 12 of module Base\n";
    for (words, exit_code) in [("sany Top", 0), ("sany -error-codes Top", 4), ("tlc -tool Top", 150)] {
        let (code, text) = run_in(&folder, &words.split(' ').collect::<Vec<_>>());
        assert!(
            code == exit_code && text.split("SANY finished").next().unwrap().contains(block),
            "{code}\n{text}"
        );
    }

    fs::remove_file(folder.join("Base.tla")).unwrap();
    assert_eq!(run_in(&folder, &["sany", "Top"]).0, 255);
}

#[test]
fn an_edited_translation_is_signalled_and_kept() {
    for command in [&["pcal", "-noold", "Counter"][..], &["translate", "Counter"]] {
        let folder = project("edited", &[("Counter.tla", COUNTER)]);
        let read = |name| fs::read_to_string(folder.join(name)).unwrap();
        run_in(&folder, command);
        assert!(!run_in(&folder, &["sany", "Counter"]).1.contains("Warnings"));

        let edited = read("Counter.tla").replace("x' = x + 1", "x' = x + 2");
        fs::write(folder.join("Counter.tla"), &edited).unwrap();
        assert!(
            run_in(&folder, &["sany", "Counter"])
                .1
                .contains("The TLA+ translation in module Counter has changed")
        );

        assert!(run_in(&folder, command).1.contains("the edits are in `Counter.old`"));
        run_in(&folder, command);
        assert_eq!(read("Counter.old"), edited);
    }
}
