//! `cargo xtask`: the continuous integration checks, and tools for developers.

mod bench;
mod mutants;
mod package;
mod scale;
mod survivors;
mod systems;
mod tidy;
mod tlc;

use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode};

/// An error message.
type Problem = String;

const USAGE: &str = "cargo xtask ci     run all continuous integration checks
cargo xtask tidy   check the repository's conventions; fast
cargo xtask bless  accept the current snapshots and rewrite the baselines of the specs
cargo xtask large  check the specs in directories named `large` against their baselines; takes minutes
cargo xtask systems [COMMAND...] test all extracted systems, or run one command of them; takes minutes
cargo xtask bench  measure the proof cost of the specs, as a Markdown table
cargo xtask tlc TLA2TOOLS [CFG...] compare `model-check` with TLC (a jar or class path), as a Markdown table
cargo xtask scale [N...] measure generated modules of about N obligations each, as a Markdown table
cargo xtask long run the tests that take too long for `ci`
cargo xtask generate A C [T [L]] print a module with A actions, C conjuncts, T theorems and L lemmas
cargo xtask package DIR build a wheel and a tarball of paxprove, each including Z3
cargo xtask install test `cargo install --git` of the last commit by running a proof; takes minutes
cargo xtask mutants [K/N] check that the tests detect each mutant of paxprove, or those in shard K of N
cargo xtask survivors check that `docs/mutants.md` lists all surviving mutants of the specs; takes minutes
cargo xtask screenshots DIR capture the HTML report, wide and narrow, light and dark; needs Chromium
cargo xtask fuzz N run N mutated specs and small modules through the parser and the printer
cargo xtask edits N check that N meaning-preserving edits of the specs cause no baseline regression
cargo xtask differential N compare the prover with the evaluator on random specs with N obligations
cargo xtask infer S run inference for S seconds each on protocols with missing or removed invariants
cargo xtask untyped N compare the prover with untyped TLA+ semantics on N random theorems";

fn main() -> ExitCode {
    let args: Vec<String> = std::env::args().skip(1).collect();
    let args: Vec<&str> = args.iter().map(String::as_str).collect();
    let result = match args.as_slice() {
        ["ci"] => ci(),
        ["tidy"] => tidy::tidy(&root()),
        ["long"] => cargo(&[&["test"], &ALL[..], &["--no-fail-fast", "--"], &LONG_TESTS[..]].concat(), &[]),
        ["bless"] => bless(),
        ["large"] => baseline("check", true),
        ["systems", command @ ..] => systems::systems(command),
        ["bench"] => bench::bench(&root()),
        ["tlc", class_path, configs @ ..] => tlc::compare(&root(), class_path, configs),
        ["scale", obligations @ ..] => scale::scale(&root(), obligations),
        ["generate", sizes @ ..] => scale::generate(sizes),
        ["package", folder] => package::package(folder),
        ["install"] => package::install(),
        ["mutants"] => mutants::mutants(&root(), None),
        ["mutants", shard] => mutants::mutants(&root(), Some(shard)),
        ["survivors"] => survivors::survivors(&root()),
        ["screenshots", folder] => screenshots(folder),
        ["fuzz", runs] => fuzz(runs),
        ["edits", n] => edits(n),
        ["differential", n] => differential(n),
        ["infer", seconds] => infer(seconds),
        ["untyped", n] => untyped(n),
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

/// Tests that take about a minute each, and repeat on the largest specs what quicker tests check on small ones.
const LONG_TESTS: [&str; 8] = [
    "trees_match_the_traces",
    "header_commands_find_a_violation",
    "broken_specs_get_traces",
    "obligations_are_the_same_with_trails_and_without",
    "each_equation_of_the_specs_holds",
    "closed_obligations_of_the_specs_are_confirmed",
    "unproved_theorems_are_not_inherited",
    "quorums_that_are_too_small_are_not_proved",
];

/// Selects all crates and features, so that one build serves all checks.
const ALL: [&str; 3] = ["--workspace", "--features", "cli/shared-cache"];

/// Runs all checks, cheapest first, so that mistakes are reported early.
fn ci() -> Result<(), Problem> {
    tidy::tidy(&root())?;
    cargo(&["fmt", "--all", "--check"], &[])?;
    cargo(&[&["clippy"], &ALL[..], &["--all-targets", "--", "-D", "warnings"]].concat(), &[])?;
    // Lint the stub that replaces the shared cache when its feature is disabled.
    cargo(&["clippy", "-p", "engine", "--lib", "--", "-D", "warnings"], &[])?;
    // Report all failing tests in one run.
    let skipped = LONG_TESTS.map(|name| ["--skip", name]).concat();
    let test = [&["test"], &ALL[..], &["--no-fail-fast", "--"], &skipped].concat();
    cargo(&test, &[("INSTA_UPDATE", "no"), ("INSTA_FORCE_PASS", "0")])?;
    baseline("check", false)?;
    systems::check_briefly()?;
    package::trial()?;
    cargo(
        &[&["doc"], &ALL[..], &["--no-deps", "--document-private-items"]].concat(),
        &[("RUSTDOCFLAGS", "-D warnings")],
    )
}

/// Accepts the current snapshots and rewrites the baselines. Review the diff before committing it.
fn bless() -> Result<(), Problem> {
    // A test generates a table of figures from the baselines.
    baseline("write", false)?;
    cargo(&[&["test"], &ALL[..]].concat(), &[("INSTA_UPDATE", "always"), ("INSTA_FORCE_PASS", "1")])
}

/// Builds the `paxprove` binary that the tests use, next to this executable. Any other selection of crates or
/// targets would enable different features and cause a rebuild.
fn build_for_tests() -> Result<(), Problem> {
    cargo(&[&["build"], &ALL[..], &["--tests"]].concat(), &[])
}

/// The name of directories with specs whose proofs take minutes. `cargo xtask large` checks them; `ci` does
/// not.
const LARGE: &str = "large";

/// Runs `paxprove baseline ACTION` on the large specs, or on all others.
fn baseline(action: &str, is_large: bool) -> Result<(), Problem> {
    let mut specs = proved_specs(Path::new("specs"))?;
    specs.retain(|path| path.parent().is_some_and(|folder| folder.ends_with(LARGE)) == is_large);
    let specs: Vec<&str> = specs.iter().filter_map(|path| path.to_str()).collect();
    build_for_tests()?;
    let program = std::env::current_exe().map_err(|error| format!("cannot find this program: {error}"))?;
    let args = [&["baseline", action, "--quiet"], specs.as_slice()].concat();
    // Start with an empty cache, to verify that the costs are reproducible. Queries that several specs share
    // are solved only once.
    let cache_dir = program.with_file_name("answers-of-baselines");
    let clear = || match std::fs::remove_dir_all(&cache_dir) {
        Err(error) if error.kind() != ErrorKind::NotFound => {
            Err(format!("`{}`: {error}", cache_dir.display()))
        }
        _ => Ok(()),
    };
    clear()?;
    let folder = cache_dir.to_string_lossy();
    let done = run(
        &program.with_file_name("paxprove"),
        &args,
        &[("PAXPROVE_CACHE", "rw"), ("PAXPROVE_CACHE_DIR", &folder), ("PAXPROVE_SHARED_CACHE", "")],
    );
    clear()?;
    done
}

/// Lists the specs under a directory in sorted order, except those in `broken`, which must not be proved.
fn proved_specs(folder: &Path) -> Result<Vec<PathBuf>, Problem> {
    let entries =
        std::fs::read_dir(root().join(folder)).map_err(|error| format!("`{}`: {error}", folder.display()))?;
    let mut specs = Vec::new();
    for entry in entries.flatten() {
        let path = folder.join(entry.file_name());
        if entry.path().is_dir() && entry.file_name() != "broken" {
            specs.append(&mut proved_specs(&path)?);
        } else if path.extension().is_some_and(|it| it == "pax") {
            specs.push(path);
        }
    }
    specs.sort_unstable();
    Ok(specs)
}

/// Runs the fuzzer that does not need libFuzzer. `dev/fuzz/` is a separate workspace.
fn fuzz(runs: &str) -> Result<(), Problem> {
    let example = ["run", "--release", "--manifest-path", "dev/fuzz/Cargo.toml", "--no-default-features"];
    cargo(&[&example[..], &["--example", "mutate", "--", runs]].concat(), &[])
}

/// Checks that meaning-preserving edits of the specs cause no baseline regression.
fn edits(n: &str) -> Result<(), Problem> {
    let test = ["test", "-p", "tests", "--test", "baseline", "--", "--nocapture", "that_change_nothing"];
    cargo(&test, &[("PAXPROVE_EDITS", n)])
}

/// Saves screenshots of the HTML report to a directory.
fn screenshots(folder: &str) -> Result<(), Problem> {
    let folder = std::path::absolute(folder).map_err(|error| format!("`{folder}`: {error}"))?;
    let folder = folder.to_string_lossy();
    let test = ["test", "-p", "tests", "--test", "browser", "photographs", "--", "--nocapture"];
    cargo(&test, &[("PAXPROVE_SCREENSHOTS", &folder)])
}

/// Tests the prover against the evaluator on random specs.
fn differential(n: &str) -> Result<(), Problem> {
    let test = [
        "test",
        "--release",
        "-p",
        "tests",
        "--test",
        "random_specs",
        "--test",
        "differential",
        "--",
        "--nocapture",
    ];
    cargo(&test, &[("PAXPROVE_DIFFERENTIAL", n)])
}

/// Removes the invariants from the specs, and tries to infer them again.
fn infer(seconds: &str) -> Result<(), Problem> {
    let test = [
        "test",
        "--release",
        "-p",
        "tests",
        "--test",
        "infer",
        "_get_",
        "--",
        "--nocapture",
        "--test-threads=1",
    ];
    cargo(&test, &[("PAXPROVE_INFER", seconds)])
}

/// Tests the prover against untyped TLA+ semantics on random theorems.
fn untyped(n: &str) -> Result<(), Problem> {
    let test = ["test", "--release", "-p", "tests", "--test", "untyped", "--", "--nocapture"];
    cargo(&test, &[("PAXPROVE_UNTYPED", n)])
}

/// Builds the release binary, and returns its path and the target directory.
fn build_release(root: &Path) -> Result<(PathBuf, PathBuf), Problem> {
    cargo(&["build", "--release", "-p", "cli"], &[])?;
    let target: PathBuf =
        std::env::var_os("CARGO_TARGET_DIR").map_or_else(|| root.join("target"), Into::into);
    Ok((target.join("release").join("paxprove"), target))
}

/// Runs the program and parses its output as JSON.
fn run_for_json(program: &Path, root: &Path, args: &[&str]) -> Result<serde_json::Value, Problem> {
    let output = Command::new(program).args(args).current_dir(root).output();
    let output = output.map_err(|error| format!("cannot run `{}`: {error}", program.display()))?;
    serde_json::from_slice(&output.stdout).map_err(|error| format!("{}: bad JSON: {error}", args.join(" ")))
}

/// Runs cargo in the root of the workspace.
fn cargo(args: &[&str], environment: &[(&str, &str)]) -> Result<(), Problem> {
    let program = std::env::var("CARGO").unwrap_or_else(|_| "cargo".to_owned());
    run(Path::new(&program), args, environment)
}

/// Runs a program in the root of the workspace.
fn run(program: &Path, args: &[&str], environment: &[(&str, &str)]) -> Result<(), Problem> {
    let name = program.file_name().unwrap_or_default().to_string_lossy();
    let shown = format!("{name} {}", args.join(" "));
    print_message(&shown);
    let status = Command::new(program)
        .args(args)
        .envs(environment.iter().copied())
        .current_dir(root())
        .status()
        .map_err(|error| format!("cannot run {name}: {error}"))?;
    if status.success() { Ok(()) } else { Err(format!("`{shown}` failed")) }
}

/// Returns the root of the workspace in which cargo runs this program. That can differ from the root at build
/// time, because checkouts may share a target directory.
fn root() -> PathBuf {
    let folder = std::env::var_os("CARGO_MANIFEST_DIR").map(PathBuf::from);
    folder.as_deref().unwrap_or(Path::new(env!("CARGO_MANIFEST_DIR"))).join("../..")
}

/// Prints a message to standard error.
#[expect(clippy::print_stderr, reason = "this is a command-line tool for developers")]
fn print_message(text: &str) {
    eprintln!("{text}");
}
