//! Tests that interrupts, time limits and memory limits stop paxprove itself, not only its solvers.
#![cfg(unix)]

use std::fmt::Write as _;
use std::io::{BufRead, BufReader};
use std::process::{Child, Output, Stdio};

use nix::sys::signal::Signal;

use crate::program::{command, folder, paxprove, signal};

/// Writes a module that is slow to decompose: each of 200 actions changes each of 200 variables.
fn write_large_module(name: &str) -> String {
    const N: usize = 200;
    let list = |item: &dyn Fn(usize) -> String, between: &str| {
        (0..N).map(item).collect::<Vec<String>>().join(between)
    };
    let mut text = "---- MODULE Large ----\nEXTENDS Integers\n".to_owned();
    let _ = writeln!(text, "VARIABLES {}", list(&|n| format!("x{n}"), ", "));
    let _ = writeln!(text, "Init == {}", list(&|n| format!("x{n} = 0"), " /\\ "));
    for action in 0..N {
        let steps = list(&|n| format!("x{n}' = x{n} + x{}", (n + action) % N), " /\\ ");
        let _ = writeln!(text, "A{action} == {steps}");
    }
    let _ = writeln!(text, "Next == {}", list(&|n| format!("A{n}"), " \\/ "));
    let _ = writeln!(text, "Inv == {}", list(&|n| format!("x{n} >= 0"), " /\\ "));
    let all = list(&|n| format!("x{n}"), ", ");
    let _ = writeln!(text, "THEOREM Safe == Init /\\ [][Next]_<<{all}>> => []Inv\n====");
    let file = folder(name).join("Large.tla");
    std::fs::write(&file, text).expect("a module");
    file.to_string_lossy().into_owned()
}

/// Starts paxprove and waits for its first progress event.
fn spawn_and_await_progress(args: &[&str]) -> Child {
    let args = [args, &["--progress", "json"]].concat();
    let mut child =
        command(&args).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().expect("the program runs");
    let mut line = String::new();
    let stderr = child.stderr.take().expect("a pipe");
    let mut lines = BufReader::new(stderr);
    lines.read_line(&mut line).expect("text");
    assert!(line.contains("\"phase\""), "{line}");
    // Close the pipe: paxprove must still respond to an interrupt when its progress output has no reader.
    drop(lines);
    child
}

/// Asserts that a run ended during decomposition: it has either reported that, or been abandoned there.
fn assert_stopped_before_proving(output: &Output) {
    let (report, log) = (String::from_utf8_lossy(&output.stdout), String::from_utf8_lossy(&output.stderr));
    assert_eq!(output.status.code(), Some(3), "{report}{log}");
    assert!(
        report.lines().last().is_some_and(|line| line.starts_with("NOT PROVED") && line.contains("stopped")),
        "{report}"
    );
    assert!(!log.contains("\"expect\""), "{log}");
}

#[test]
fn an_interrupt_ends_decomposition() {
    let child = spawn_and_await_progress(&[&write_large_module("interrupted")]);
    signal(&child, Signal::SIGINT);
    assert_stopped_before_proving(&child.wait_with_output().expect("the process exits"));
}

#[test]
fn a_terminated_run_writes_every_format() {
    let file = write_large_module("terminated");
    let json = format!("{file}.json");
    let child = spawn_and_await_progress(&[&file, "--emit", &format!("json={json}")]);
    signal(&child, Signal::SIGTERM);
    assert_stopped_before_proving(&child.wait_with_output().expect("the process exits"));
    assert!(std::fs::read_to_string(json).expect("a report").contains("interrupted"));
}

#[test]
fn time_and_memory_of_the_program_are_bounded() {
    let file = write_large_module("bounded");
    for [option, limit] in [["--timeout", "1"], ["--time-limit", "1"], ["--memory", "60"]] {
        assert_stopped_before_proving(&paxprove(&[&file, option, limit, "--progress", "json"]));
    }
}
