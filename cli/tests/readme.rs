//! Follows the README's examples word for word: Multi-Paxos, and the lock's bug, edit and proof.

use crate::program;

const README: &str = include_str!("../../README.md");
const MODULE: &str = include_str!("../../examples/Lock.tla");
const CONFIGURATION: &str = include_str!("../../examples/Lock.cfg");

/// The contents of the README's fenced blocks in one language.
fn blocks(language: &str) -> Vec<&'static str> {
    let fenced = README.split("```").skip(1).step_by(2);
    fenced.filter_map(|block| block.strip_prefix(language)?.strip_prefix('\n')).collect()
}

/// Proves a version of the example, and checks the exit code and that `excerpt` occurs in the output, in order.
fn check(module: &str, exit_code: i32, excerpt: &str) {
    let folder = program::folder("readme");
    std::fs::write(folder.join("Lock.tla"), module).expect("the folder is writable");
    std::fs::write(folder.join("Lock.cfg"), CONFIGURATION).expect("the folder is writable");
    let (code, output) = program::run(&[&folder.join("Lock.tla").to_string_lossy()]);
    assert_eq!(code, exit_code, "{output}");
    assert_excerpt(&output, excerpt);
}

fn assert_excerpt(output: &str, excerpt: &str) {
    let mut printed = output.lines();
    for line in excerpt.lines() {
        assert!(printed.any(|it| it == line), "missing: {line}\n\n{output}");
    }
}

#[test]
fn the_example_is_violated_and_its_fix_is_proved() {
    assert_eq!(blocks("tla"), [MODULE]);
    assert_eq!(blocks("cfg"), [CONFIGURATION]);
    let outputs = blocks("text");
    check(MODULE, 1, outputs[1]);
    let (old, new) = blocks("diff")[0].trim_end().split_once("\n+").expect("one line is replaced");
    check(&MODULE.replace(&old[1..], new), 0, outputs[2]);
}

#[test]
fn the_first_command_proves_multi_paxos() {
    let spec = README.lines().find_map(|line| line.strip_prefix("    cargo run --release -- "));
    let spec = program::root().join(spec.expect("a command that builds and proves"));

    let (code, output) = program::run(&[&spec.to_string_lossy()]);
    assert_eq!(code, 0, "{output}");
    assert_excerpt(&output, blocks("text")[0]);
}
