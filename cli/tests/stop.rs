//! Tests that interrupts, time limits and memory limits promptly stop paxprove itself, not only its solvers.
#![cfg(unix)]

use std::fmt::Write as _;
use std::io::{BufRead, BufReader};
use std::process::{Child, Stdio};
use std::time::{Duration, Instant};

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;

#[path = "support/program.rs"]
mod program;

use program::{command, folder, run};

/// The deadline for stopping. An idle machine needs at most half a second.
const STOP_DEADLINE: Duration = Duration::from_secs(5);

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
        command(&args).stdout(Stdio::null()).stderr(Stdio::piped()).spawn().expect("the program runs");
    let mut line = String::new();
    let stderr = child.stderr.take().expect("a pipe");
    let mut lines = BufReader::new(stderr);
    lines.read_line(&mut line).expect("text");
    assert!(line.contains("\"phase\""), "{line}");
    // Close the pipe: paxprove must still respond to an interrupt when its progress output has no reader.
    drop(lines);
    child
}

#[test]
fn an_interrupt_ends_decomposition() {
    let mut child = spawn_and_await_progress(&[&write_large_module("interrupted")]);
    std::thread::sleep(Duration::from_millis(500));
    assert!(child.try_wait().expect("a process").is_none(), "paxprove should still be running");
    let start = Instant::now();
    kill(Pid::from_raw(child.id().try_into().expect("a process id")), Signal::SIGINT).expect("a process");
    assert_eq!(child.wait().expect("the process exits").code(), Some(3));
    assert!(start.elapsed() < STOP_DEADLINE, "{:?}", start.elapsed());
}

#[test]
fn time_and_memory_of_the_program_are_bounded() {
    let file = write_large_module("bounded");
    for limits in [["--timeout", "1"], ["--time-limit", "1"], ["--memory", "60"]] {
        let start = Instant::now();
        let (code, _) = run(&[&[file.as_str()], &limits[..]].concat());
        assert_eq!(code, 3, "{limits:?}");
        assert!(
            start.elapsed() < STOP_DEADLINE + Duration::from_secs(1),
            "{limits:?}: {:?}",
            start.elapsed()
        );
    }
}
