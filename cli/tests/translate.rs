//! Tests of `paxprove translate`, and of the other commands on PlusCal.

use std::fs;

use crate::program::{project, run_in};

const COUNT: &str = "---- MODULE Count ----
EXTENDS Integers, TLC
(* --algorithm Count {
  variable x = 0;
  { Step: while (x < 4) { x := x + 2; assert x # 3 } }
} *)
Even == x % 2 = 0
====
";
const CONFIG: &str = "SPECIFICATION Spec INVARIANT Even";

#[test]
fn a_translation_is_written_checked_and_renewed() {
    let folder = project("written", &[("Count.tla", &COUNT.replace('\n', "\r\n")), ("Count.cfg", CONFIG)]);
    let (file, run) = (folder.join("Count.tla"), |args: &[&str]| run_in(&folder, args).0);
    assert_eq!(run(&["translate", "--check", "Count"]), 1);
    assert_eq!((run(&["translate", "Count"]), run(&["translate", "--check", "Count"])), (0, 0));
    let written = fs::read_to_string(&file).unwrap();
    assert!(written.contains("\r\n\\* END TRANSLATION") && !written.replace("\r\n", "").contains('\n'));
    assert_eq!(run(&["Count"]), 0);

    fs::write(&file, written.replace("x := x + 2", "x := x + 3")).unwrap();
    assert_eq!((run(&["translate", "--check", "Count"]), run(&["translate", "Count"])), (1, 0));
    let (code, text) = run_in(&folder, &["model-check", "Count"]);
    assert!(code == 1 && text.contains("translated from this"), "{text}");
}

#[test]
fn an_error_leaves_its_file_alone_and_the_others_are_translated() {
    let broken = COUNT.replace("x := x + 2;", "goto Nowhere; L:");
    let folder = project("error", &[("Broken.tla", &broken), ("Count.tla", COUNT)]);
    assert_eq!(run_in(&folder, &["translate", "Broken.tla", "Missing.tla", "Count.tla"]).0, 2);
    assert_eq!(fs::read_to_string(folder.join("Broken.tla")).unwrap(), broken);
    assert_eq!(run_in(&folder, &["translate", "--check", "Count.tla"]).0, 0);
}

#[test]
fn an_algorithm_without_a_translation_is_proved_or_refuted_at_its_line() {
    let folder = project("memory", &[("Count.tla", COUNT), ("Count.cfg", CONFIG)]);
    let (code, text) = run_in(&folder, &["Count"]);
    assert!(code == 0 && text.contains("note: the algorithm was translated in memory"), "{text}");

    fs::write(folder.join("Count.tla"), COUNT.replace("x + 2", "x + 3")).unwrap();
    let (code, text) = run_in(&folder, &["Count"]);
    assert!(code == 1 && text.contains("Count.tla:5:"), "{text}");
}
