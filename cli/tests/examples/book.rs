//! Runs each command of the tutorial and checks that it prints the lines shown below it, in order.

use std::fs;

use harness::examples::Example;

use crate::cached_command;
use crate::program::root;

/// The pages below `docs` whose commands run.
const PAGES: [&str; 14] = [
    "start",
    "missing-conjuncts",
    "tutorial/first",
    "tutorial/decomposing",
    "tutorial/counterexamples",
    "tutorial/inferring",
    "tutorial/steps",
    "tutorial/refinement",
    "tutorial/liveness",
    "tutorial/liveness-steps",
    "tutorial/families",
    "tutorial/picture",
    "tutorial/reconfiguration",
    "tutorial/byzantine",
];

/// A command of the tutorial with the lines that it should print.
struct Shown {
    line_number: usize,
    args: Vec<String>,
    lines: Vec<String>,
}

pub(crate) fn all() -> Vec<Example> {
    let mut all = Vec::new();
    for page in PAGES {
        let mut commands =
            parse_commands(&fs::read_to_string(root().join(format!("docs/{page}.md"))).expect("a page"));
        // A synopsis has placeholders, and does not run.
        commands.retain(|shown| !shown.args.iter().any(|arg| arg == "FILE"));
        assert!(!commands.is_empty(), "`{page}` has no command");

        for shown in commands {
            let name = format!("book::{}::line_{}", page.replace('/', "::"), shown.line_number);
            let is_search = shown.args.iter().any(|arg| arg == "--timeout");
            let example = Example::new(name, move || check(&shown));
            all.push(
                example
                    .ignore_if(page == "tutorial/byzantine", "ci: proves a case study")
                    .ignore_if(page == "tutorial/families", "long: proves several large specs")
                    .ignore_if(page == "tutorial/reconfiguration", "long: proves a large spec")
                    .ignore_if(is_search, "long: needs more than the default time limit"),
            );
        }
    }
    all
}

/// Extracts the commands of a page. An indented line that begins with `paxprove` is a command, and the fenced blocks
/// after it are its output. An output line that ends in `…` matches as a prefix.
fn parse_commands(page: &str) -> Vec<Shown> {
    let mut parsed: Vec<Shown> = Vec::new();
    let mut is_inside = false;
    for (line_number, line) in (1..).zip(page.lines()) {
        if line.starts_with("```") {
            is_inside = !is_inside;
        } else if is_inside {
            parsed.last_mut().expect("a command precedes its output").lines.push(line.to_owned());
        } else if let Some(args) = line.strip_prefix("    paxprove ") {
            parsed.push(Shown { line_number, args: words(args), lines: Vec::new() });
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

fn check(Shown { args, lines, .. }: &Shown) {
    let output = cached_command(&[]).args(args).output().expect("the program runs");
    let printed = String::from_utf8(output.stdout).expect("the program prints text");
    assert!(!printed.is_empty(), "{args:?} prints nothing:\n{}", String::from_utf8_lossy(&output.stderr));

    let mut rest = printed.lines();
    for line in lines {
        let is_shown = |actual: &str| match line.strip_suffix('…') {
            Some(beginning) => actual.starts_with(beginning),
            None => actual.trim_end() == line,
        };
        assert!(rest.any(is_shown), "{args:?} does not print:\n{line}\n\n{printed}");
    }
}
