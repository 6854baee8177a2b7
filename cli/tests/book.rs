//! Runs each command of the tutorial and checks that it prints the lines shown below it, in order.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::process::Command;
use std::sync::LazyLock;

use crate::program::{empty_folder, root};

/// A command of the tutorial with the lines that it should print.
struct Example {
    args: Vec<String>,
    lines: Vec<String>,
}

impl Example {
    /// Whether the command needs more than the default time limit on a slow machine.
    fn is_long(&self) -> bool {
        self.args.iter().any(|arg| arg == "--timeout")
    }
}

/// Extracts the examples of a chapter. An indented line that begins with `paxprove` is a command, and the
/// fenced blocks after it are its output. An output line that ends in `…` matches as a prefix.
fn parse_examples(chapter: &str) -> Vec<Example> {
    let mut parsed: Vec<Example> = Vec::new();
    let mut is_inside = false;
    for line in chapter.lines() {
        if line.starts_with("```") {
            is_inside = !is_inside;
        } else if is_inside {
            let example = parsed.last_mut().expect("a command precedes its output");
            example.lines.push(line.to_owned());
        } else if let Some(args) = line.strip_prefix("    paxprove ") {
            parsed.push(Example { args: words(args), lines: Vec::new() });
        }
    }
    parsed
}

/// The words of a command line, of which those in single quotes may contain spaces.
fn words(line: &str) -> Vec<String> {
    let mut words = Vec::new();
    for (position, part) in line.split('\'').enumerate() {
        if position % 2 == 1 {
            words.push(part.to_owned());
        } else {
            words.extend(part.split_whitespace().map(str::to_owned));
        }
    }
    words
}

#[test]
fn page_on_missing_conjuncts_matches_the_output() {
    let mut examples = parse_examples(include_str!("../../docs/missing-conjuncts.md"));
    examples.retain(|example| !example.lines.is_empty());
    check_examples(examples);
}

#[test]
fn start_chapter_matches_the_output() {
    check_chapter(include_str!("../../docs/start.md"));
}

#[test]
fn first_chapter_matches_the_output() {
    check_chapter(include_str!("../../docs/tutorial/first.md"));
}

#[test]
fn decomposing_chapter_matches_the_output() {
    check_chapter(include_str!("../../docs/tutorial/decomposing.md"));
}

#[test]
fn counterexamples_chapter_matches_the_output() {
    check_chapter(include_str!("../../docs/tutorial/counterexamples.md"));
}

#[test]
fn inferring_chapter_matches_the_output() {
    check_chapter(include_str!("../../docs/tutorial/inferring.md"));
}

#[test]
fn steps_chapter_matches_the_output() {
    check_chapter(include_str!("../../docs/tutorial/steps.md"));
}

#[test]
fn refinement_chapter_matches_the_output() {
    check_chapter(include_str!("../../docs/tutorial/refinement.md"));
}

#[test]
fn liveness_chapter_matches_the_output() {
    check_chapter(include_str!("../../docs/tutorial/liveness.md"));
}

#[test]
fn families_chapter_matches_the_output() {
    check_chapter(include_str!("../../docs/tutorial/families.md"));
}

#[test]
fn picture_chapter_matches_the_output() {
    check_chapter(include_str!("../../docs/tutorial/picture.md"));
}

#[test]
fn reconfiguration_chapter_matches_the_output() {
    let mut examples = parse_examples(include_str!("../../docs/tutorial/reconfiguration.md"));
    examples.retain(|example| !example.is_long());
    check_examples(examples);
}

#[test]
fn byzantine_chapter_matches_the_output() {
    check_chapter(include_str!("../../docs/tutorial/byzantine.md"));
}

#[test]
fn long_searches_of_the_tutorial_match_the_output() {
    let mut examples = parse_examples(include_str!("../../docs/tutorial/reconfiguration.md"));
    examples.retain(Example::is_long);
    check_examples(examples);
}

fn check_chapter(chapter: &str) {
    check_examples(parse_examples(chapter));
}

fn check_examples(examples: Vec<Example>) {
    assert!(!examples.is_empty());
    let mut reports: BTreeMap<Vec<String>, String> = BTreeMap::new();
    for Example { args, lines } in examples {
        let printed = reports.entry(args.clone()).or_insert_with(|| run_example(&args));
        let mut rest = printed.lines();
        for line in &lines {
            let is_shown = |actual: &str| match line.strip_suffix('…') {
                Some(beginning) => actual.starts_with(beginning),
                None => actual.trim_end() == line,
            };
            assert!(rest.any(is_shown), "{args:?} does not print:\n{line}\n\n{printed}");
        }
    }
}

/// A cache for all chapters, so that a module that several of them use is proved once. `cargo xtask ci` names the
/// one that its baseline check has just filled; an older one could hold the reports of another build.
static CACHE_DIR: LazyLock<PathBuf> = LazyLock::new(|| {
    std::env::var_os("PAXPROVE_TEST_CACHE").map_or_else(|| empty_folder("cache"), PathBuf::from)
});

fn run_example(args: &[String]) -> String {
    let output = Command::new(env!("CARGO_BIN_EXE_paxprove"))
        .env("PAXPROVE_CACHE", "rw")
        .env("PAXPROVE_CACHE_DIR", &*CACHE_DIR)
        .args(args)
        .current_dir(root())
        .output()
        .expect("the program runs");
    String::from_utf8(output.stdout).expect("the program prints text")
}
