//! Tests of how `prove` answers a module that does not go through: early violations, cached reports, dead
//! actions.

use crate::program::{COUNTER, command, folder, module, run};

#[test]
fn a_violation_comes_first_and_only_once() {
    let file = module("answers-first", &COUNTER.replace("0 .. 10", "0 .. 1"));
    let copy = folder("answers-first").join("report.txt");
    let (code, output) = run(&[&file, "--emit", &format!("human={}", copy.display())]);
    assert_eq!(code, 1, "{output}");
    assert!(output.starts_with("error[violated]: invariant "), "{output}");
    assert_eq!(output.matches("error[violated]").count(), 1, "{output}");
    assert_eq!(std::fs::read_to_string(copy).unwrap().matches("error[violated]").count(), 1);
}

#[test]
fn only_an_unchanged_failure_is_answered_from_its_report() {
    let cache = folder("answers-cached").join("cache");
    let _ = std::fs::remove_dir_all(&cache);
    let prove = |text: &str, options: &[&str]| {
        let file = module("answers-cached", text);
        let mut command = command(&[&[file.as_str()], options].concat());
        let output = command.env("PAXPROVE_CACHE", "rw").env("PAXPROVE_CACHE_DIR", &cache).output().unwrap();
        let is_cached = String::from_utf8_lossy(&output.stderr).contains("this report is cached");
        (output.status.code().unwrap(), is_cached, output.stdout)
    };
    let broken = COUNTER.replace("0 .. 10", "0 .. 1");
    let (code, is_cached, report) = prove(&broken, &[]);
    assert_eq!((code, is_cached), (1, false));
    assert_eq!(prove(&broken, &[]), (1, true, report));
    assert!(!prove(&broken, &["--seed", "1"]).1);
    for _ in 0..2 {
        let (code, is_cached, _) = prove(COUNTER, &[]);
        assert_eq!((code, is_cached), (0, false));
    }
}

#[test]
fn a_dead_action_leaves_its_theorem_proved_and_can_be_allowed() {
    let dead = COUNTER
        .replace("Next == ", "Back == x < 0 /\\ x' = 0\nNext == Back \\/ (")
        .replace("+ 1\n", "+ 1)\n");
    let file = module("answers-dead", &dead);
    let (code, output) = run(&[&file]);
    assert_eq!(code, 7, "{output}");
    assert!(output.ends_with("1 of 1 theorem proved, but `Back` is never enabled\n"), "{output}");
    let (code, output) = run(&[&file, "--allow", "dead-action"]);
    assert_eq!(code, 0, "{output}");
    assert!(output.contains("warning[dead-action]"), "{output}");
    // The option does not excuse a specification without behaviors.
    let empty = module("answers-empty", &dead.replace("Init == x = 0", "Init == x = 0 /\\ x = 1"));
    assert_eq!(run(&[&empty, "--allow", "dead-action"]).0, 7);
}
