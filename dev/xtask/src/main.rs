//! `cargo xtask`: the continuous integration checks, and tools for developers.

mod bench;
mod checks;
mod conjuncts;
mod extracted;
mod falsehoods;
mod mutants;
mod one_build;
mod package;
mod platforms;
mod resolver;
mod scale;
mod stage;
mod survivors;
mod systems;
mod tidy;
mod tiers;
mod tlc;

use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode, Stdio};

/// An error message.
type Problem = String;

const USAGE: &str = "cargo xtask quick  run the lints and `cargo test --release`; use it before each commit
cargo xtask ci [--after-tests] run all continuous integration checks, or those after `cargo test --release`
cargo xtask long   run the tests that take too long for `ci`
cargo xtask large  check the large specs against their baselines, and all with `--strict --kernel`; takes minutes
cargo xtask test [FILTER...] run the tests whose names contain a filter
cargo xtask build  build `paxprove`, and print its path
cargo xtask tidy   check the repository's conventions; fast
cargo xtask bless  accept the current snapshots, and rewrite the baselines and the generated files
cargo xtask systems [COMMAND...] test all extracted systems, or run one command of them; takes minutes
cargo xtask bench  measure the proof cost of the specs, as a Markdown table
cargo xtask conjuncts CHECKOUTS [NAME...] measure `try` on the invariants of `dev/conjuncts/`, as a Markdown table
cargo xtask tlc TLA2TOOLS [CFG[=TLA]...] compare `model-check` with warm TLC (a jar or class path), as a table and a plot
cargo xtask resolver [TLA2TOOLS N [FIRST_SEED]] compare name resolution with TLC, or with its recorded answers
cargo xtask resolver record TLA2TOOLS record those answers again, after a change of the generator
cargo xtask falsehoods theorems|edits COUNT [FIRST_SEED] look for false proofs and hollow successes
cargo xtask scale [N...] measure generated modules of about N obligations each, as a Markdown table
cargo xtask generate A C [T [L]] print a module with A actions, C conjuncts, T theorems and L lemmas
cargo xtask package DIR build a wheel and an archive of the fully optimized paxprove, each including Z3
cargo xtask platforms try the packages for Windows under Wine, and type-check macOS and arm64; slow
cargo xtask install test `cargo install --git` of the last commit by running a proof; takes minutes
cargo xtask mutants [K/N] check that the tests detect each mutant of paxprove, or those in shard K of N
cargo xtask survivors check that `docs/soundness/survivors.md` lists all surviving mutants of the specs; slow
cargo xtask screenshots DIR capture the HTML report, wide and narrow, light and dark; needs Chromium
cargo xtask fuzz N run N mutated specs and small modules through the parser and the printer
cargo xtask campaign [--mutants N] [--seed S] MODEL... check that no violated mutant of these TLC models is proved
cargo xtask edits N check that N meaning-preserving edits of the specs cause no baseline regression
cargo xtask differential N compare the prover with the evaluator on random specs with N obligations
cargo xtask infer S run inference for S seconds each on protocols with missing or removed invariants
cargo xtask untyped N compare the prover with untyped TLA+ semantics on N random theorems";

fn main() -> ExitCode {
    let args: Vec<String> = std::env::args().skip(1).collect();
    let args: Vec<&str> = args.iter().map(String::as_str).collect();
    let result = match args.as_slice() {
        ["quick"] => checks::quick(),
        ["ci"] => checks::ci(),
        ["ci", "--after-tests"] => checks::after_tests(),
        ["long"] => checks::long(),
        ["large"] => checks::large(),
        ["test", filters @ ..] => tiers::test(filters, &[]),
        ["build"] => build_program().map(|program| print_message(&program.to_string_lossy())),
        ["tidy"] => tidy::tidy(&root()),
        ["bless"] => checks::bless(),
        ["systems", command @ ..] => systems::systems(command),
        ["bench"] => bench::bench(&root()),
        ["conjuncts", checkouts, names @ ..] => conjuncts::conjuncts(checkouts, names),
        ["tlc", class_path, configs @ ..] => tlc::compare(&root(), class_path, configs),
        ["resolver", args @ ..] => resolver::resolver(args),
        ["falsehoods", args @ ..] => falsehoods::falsehoods(args),
        ["scale", obligations @ ..] => scale::scale(obligations),
        ["generate", sizes @ ..] => scale::generate(sizes),
        ["package", folder] => package::package(folder),
        ["platforms"] => platforms::platforms(),
        ["install"] => package::install(),
        ["mutants"] => mutants::mutants(None),
        ["mutants", shard] => mutants::mutants(Some(shard)),
        ["survivors"] => survivors::survivors(&root()),
        ["screenshots", folder] => screenshots(folder),
        ["fuzz", runs] => fuzz(runs),
        ["campaign", args @ ..] => campaign(args),
        ["edits", n] => run_suite(&["that_change_nothing"], "PAXPROVE_EDITS", n),
        ["differential", n] => run_suite(&["differential::", "random_specs::"], "PAXPROVE_DIFFERENTIAL", n),
        ["infer", seconds] => run_suite(&["_get_", "--test-threads=1"], "PAXPROVE_INFER", seconds),
        ["untyped", n] => run_suite(&["untyped::"], "PAXPROVE_UNTYPED", n),
        _ => Err(USAGE.to_owned()),
    };
    match result {
        Ok(()) => ExitCode::SUCCESS,
        Err(problem) => {
            print_message(&problem);
            ExitCode::FAILURE
        }
    }
}

/// Selects the program of the README's first command. All tasks share that build.
const PROGRAM: [&str; 3] = ["--release", "--bin", "paxprove"];

/// Builds `paxprove`, and returns its path.
fn build_program() -> Result<PathBuf, Problem> {
    cargo(&[&["build"], &PROGRAM[..]].concat(), &[])?;
    program()
}

/// The program that `PAXPROVE_PROGRAM` names, or else a new build.
fn program_under_test() -> Result<PathBuf, Problem> {
    match std::env::var_os("PAXPROVE_PROGRAM") {
        Some(program) => std::path::absolute(program).map_err(|error| format!("PAXPROVE_PROGRAM: {error}")),
        None => build_program(),
    }
}

/// The path of the program that [`build_program`] builds.
fn program() -> Result<PathBuf, Problem> {
    Ok(target()?.join("release/paxprove"))
}

/// Runs one of the test suites with a variable that enlarges it, and shows what it prints.
fn run_suite(filters: &[&str], variable: &str, value: &str) -> Result<(), Problem> {
    let command = [
        "test",
        "--release",
        "--test",
        "suites",
        "--test",
        "examples",
        "--",
        "--nocapture",
        "--include-ignored",
    ];
    cargo(&[&command, filters].concat(), &[(variable, value)])
}

/// Runs the mutation campaign on the given models.
fn campaign(mut args: &[&str]) -> Result<(), Problem> {
    let (mut n_mutants, mut seed) = ("25", "0");
    loop {
        match args {
            ["--mutants", value, rest @ ..] => (n_mutants, args) = (value, rest),
            ["--seed", value, rest @ ..] => (seed, args) = (value, rest),
            [] => return Err(USAGE.to_owned()),
            _ => break,
        }
    }

    let mut lines = vec![n_mutants.to_owned(), seed.to_owned()];
    for model in args {
        let path = std::path::absolute(model).map_err(|error| format!("`{model}`: {error}"))?;
        lines.push(path.to_string_lossy().into_owned());
    }
    run_suite(&["campaign::"], "PAXPROVE_CAMPAIGN", &lines.join("\n"))
}

/// Runs the fuzzer that does not need libFuzzer. `dev/fuzz/` is a separate workspace.
fn fuzz(runs: &str) -> Result<(), Problem> {
    let example = ["run", "--release", "--manifest-path", "dev/fuzz/Cargo.toml", "--no-default-features"];
    cargo(&[&example[..], &["--example", "mutate", "--", runs]].concat(), &[])
}

/// Saves screenshots of the HTML report to a directory.
fn screenshots(folder: &str) -> Result<(), Problem> {
    let folder = std::path::absolute(folder).map_err(|error| format!("`{folder}`: {error}"))?;
    run_suite(&["browser::photographs"], "PAXPROVE_SCREENSHOTS", &folder.to_string_lossy())
}

/// Runs the program and parses its output as JSON.
fn run_for_json(program: &Path, root: &Path, args: &[&str]) -> Result<serde_json::Value, Problem> {
    let output = Command::new(program).args(args).current_dir(root).output();
    let output = output.map_err(|error| format!("cannot run `{}`: {error}", program.display()))?;
    serde_json::from_slice(&output.stdout).map_err(|error| format!("{}: bad JSON: {error}", args.join(" ")))
}

/// Runs cargo in the root of the workspace.
fn cargo(args: &[&str], environment: &[(&str, &str)]) -> Result<(), Problem> {
    run(&cargo_program(), args, environment)
}

/// Runs cargo in the root of the workspace, and returns its standard output.
fn cargo_output(args: &[&str], environment: &[(&str, &str)]) -> Result<String, Problem> {
    let output = command(&cargo_program(), args, environment).stderr(Stdio::inherit()).output();
    let output = output.map_err(|error| format!("cannot run cargo: {error}"))?;
    let text = String::from_utf8_lossy(&output.stdout).into_owned();
    if output.status.success() { Ok(text) } else { Err(format!("{text}`cargo {}` failed", args.join(" "))) }
}

/// Runs a build, and returns what cargo says about each crate and build script.
fn cargo_messages(args: &[&str], environment: &[(&str, &str)]) -> Result<Vec<serde_json::Value>, Problem> {
    let args = [args, &["--message-format=json-render-diagnostics"]].concat();
    Ok(json_lines(&cargo_output(&args, environment)?))
}

fn json_lines(text: &str) -> Vec<serde_json::Value> {
    text.lines().filter_map(|line| serde_json::from_str(line).ok()).collect()
}

fn cargo_program() -> PathBuf {
    std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into()).into()
}

/// A command that names hundreds of tests is printed in part.
const MAX_SHOWN_ARGUMENTS: usize = 12;

/// Runs a program in the root of the workspace.
fn run(program: &Path, args: &[&str], environment: &[(&str, &str)]) -> Result<(), Problem> {
    let name = program.file_name().unwrap_or_default().to_string_lossy();
    let mut shown = format!("{name} {}", args[..args.len().min(MAX_SHOWN_ARGUMENTS)].join(" "));
    if args.len() > MAX_SHOWN_ARGUMENTS {
        shown.push_str(" ...");
    }
    print_message(&shown);

    let status = command(program, args, environment).status();
    let status = status.map_err(|error| format!("cannot run {name}: {error}"))?;
    if status.success() { Ok(()) } else { Err(format!("`{shown}` failed")) }
}

/// Prepares to run a program in the root of the workspace.
fn command(program: &Path, args: &[&str], environment: &[(&str, &str)]) -> Command {
    // `cargo run` describes this crate in the environment. Some build scripts watch those variables, and would
    // run again whenever a build by this program follows one by a plain `cargo`.
    let mut command = Command::new(program);
    for (variable, _) in std::env::vars_os() {
        if ["CARGO_PKG_", "CARGO_MANIFEST_"].iter().any(|start| variable.to_string_lossy().starts_with(start))
        {
            command.env_remove(variable);
        }
    }

    command.args(args).envs(environment.iter().copied()).current_dir(root());
    command
}

/// Returns the root of the workspace in which cargo runs this program. That can differ from the root at build
/// time, because checkouts may share a target directory.
fn root() -> PathBuf {
    let folder = std::env::var_os("CARGO_MANIFEST_DIR").map(PathBuf::from);
    folder.as_deref().unwrap_or(Path::new(env!("CARGO_MANIFEST_DIR"))).join("../..")
}

/// Cargo's target folder, derived from the path of this executable.
fn target() -> Result<PathBuf, Problem> {
    let executable =
        std::env::current_exe().map_err(|error| format!("cannot find the path of this program: {error}"))?;
    executable
        .ancestors()
        .nth(2)
        .map(Path::to_owned)
        .ok_or_else(|| format!("`{}` has no parent folder", executable.display()))
}

/// Prints a message to standard error.
#[expect(clippy::print_stderr, reason = "this is a command-line tool for developers")]
fn print_message(text: &str) {
    eprintln!("{text}");
}
