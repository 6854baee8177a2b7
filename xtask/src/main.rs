//! `cargo xtask`: what continuous integration runs, and what keeps the code in shape.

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

/// What went wrong, in words.
type Problem = String;

const USAGE: &str = "cargo xtask ci     everything that continuous integration looks at
cargo xtask tidy   rules about the code itself; fast
cargo xtask bless  accept the snapshots, and how the specs are proved, as they are now
cargo xtask large  the specs in folders called `large` against their baselines; takes minutes
cargo xtask bench  the cost of the specs, as a Markdown table
cargo xtask tlc TLA2TOOLS [CFG...] `model-check` against TLC, given as a jar or class path, as a Markdown table
cargo xtask systems the figures in `docs/systems.md`; takes half an hour
cargo xtask scale [N...] the cost of generated modules, of some N obligations each, as a Markdown table
cargo xtask generate A C [T [L]] a module with A actions, C conjuncts, T theorems and L lemmas, as text
cargo xtask package DIR a wheel and a tarball of the program, each with its Z3
cargo xtask install `cargo install --git` of the last commit, and a proof with what that gives; takes minutes
cargo xtask mutants [K/N] changed programs: whether a test notices each of them, or each of part K of N
cargo xtask survivors whether `docs/mutants.md` tells all surviving mutants of the specs; takes minutes
cargo xtask screenshots DIR photographs of the page of `report`, wide and narrow, light and dark; needs Chromium
cargo xtask fuzz N changed specs and small modules, N of them, through the parser and the printer
cargo xtask edits N edits of the specs that change nothing, N of them: whether a baseline raises an alarm
cargo xtask differential N random specs with N obligations, whose proofs are held against the evaluator
cargo xtask infer S what is found within S seconds for protocols without invariants, and specs that lost theirs
cargo xtask untyped N random claims, N of them, whose proofs are held against TLA+ without sorts";

fn main() -> ExitCode {
    let args: Vec<String> = std::env::args().skip(1).collect();
    let args: Vec<&str> = args.iter().map(String::as_str).collect();
    let result = match args.as_slice() {
        ["ci"] => ci(),
        ["tidy"] => tidy::tidy(&root()),
        ["bless"] => bless(),
        ["large"] => baseline("check", true),
        ["bench"] => bench::bench(&root()),
        ["tlc", class_path, configs @ ..] => tlc::compare(&root(), class_path, configs),
        ["systems"] => systems::systems(&root()),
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
            say(&problem);
            ExitCode::FAILURE
        }
    }
}

/// All crates with all that they can do, so that everything is built once for all checks.
const ALL: [&str; 3] = ["--workspace", "--features", "cli/shared-cache"];

/// The checks, cheapest first, so that a slip is told early.
fn ci() -> Result<(), Problem> {
    tidy::tidy(&root())?;
    cargo(&["fmt", "--all", "--check"], &[])?;
    cargo(&[&["clippy"], &ALL[..], &["--all-targets", "--", "-D", "warnings"]].concat(), &[])?;
    // What stands in for the shared cache where that is left out.
    cargo(&["clippy", "-p", "engine", "--lib", "--", "-D", "warnings"], &[])?;
    // All that fails is told by one run.
    let test = [&["test"], &ALL[..], &["--no-fail-fast"]].concat();
    cargo(&test, &[("INSTA_UPDATE", "no"), ("INSTA_FORCE_PASS", "0")])?;
    baseline("check", false)?;
    package::trial()?;
    cargo(
        &[&["doc"], &ALL[..], &["--no-deps", "--document-private-items"]].concat(),
        &[("RUSTDOCFLAGS", "-D warnings")],
    )
}

/// Accepts whatever the snapshot tests produce; read the difference before you commit it.
fn bless() -> Result<(), Problem> {
    cargo(&[&["test"], &ALL[..]].concat(), &[("INSTA_UPDATE", "always"), ("INSTA_FORCE_PASS", "1")])?;
    baseline("write", false)
}

/// Builds the program that the tests use, which stands beside this one. Another selection of crates, or one without
/// tests, would be built with other features, and so once more.
fn build_for_tests() -> Result<(), Problem> {
    cargo(&[&["build"], &ALL[..], &["--tests"]].concat(), &[])
}

/// Where specs lie whose proofs take minutes, too long for each change: they are looked at by a command of their own.
const LARGE: &str = "large";

/// Holds the specs against how they were proved, or writes down how they are: the large ones, or all others.
fn baseline(action: &str, is_large: bool) -> Result<(), Problem> {
    let mut specs = proved_specs(Path::new("specs"))?;
    specs.retain(|path| path.parent().is_some_and(|folder| folder.ends_with(LARGE)) == is_large);
    let specs: Vec<&str> = specs.iter().filter_map(|path| path.to_str()).collect();
    build_for_tests()?;
    let program = std::env::current_exe().map_err(|error| format!("cannot find this program: {error}"))?;
    let args = [&["baseline", action, "--quiet"], specs.as_slice()].concat();
    // Nothing from before is taken, so that costs are seen to be the same once more; what several specs share is solved
    // for the first of them.
    let answers = program.with_file_name("answers-of-baselines");
    let clear = || match std::fs::remove_dir_all(&answers) {
        Err(error) if error.kind() != ErrorKind::NotFound => Err(format!("`{}`: {error}", answers.display())),
        _ => Ok(()),
    };
    clear()?;
    let folder = answers.to_string_lossy();
    let done = run(
        &program.with_file_name("paxprove"),
        &args,
        &[("PAXPROVE_CACHE", "rw"), ("PAXPROVE_CACHE_DIR", &folder), ("PAXPROVE_SHARED_CACHE", "")],
    );
    clear()?;
    done
}

/// The specs of a folder and the folders in it, but for those that must fail, in order.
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

/// Runs the fuzzer that needs no libFuzzer; `fuzz/` is a workspace of its own.
fn fuzz(runs: &str) -> Result<(), Problem> {
    let example = ["run", "--release", "--manifest-path", "fuzz/Cargo.toml", "--no-default-features"];
    cargo(&[&example[..], &["--example", "mutate", "--", runs]].concat(), &[])
}

/// Edits the specs in ways that change nothing of what they say.
fn edits(n: &str) -> Result<(), Problem> {
    let test = ["test", "-p", "tests", "--test", "baseline", "--", "--nocapture", "that_change_nothing"];
    cargo(&test, &[("PAXPROVE_EDITS", n)])
}

/// Takes photographs of the page of `report` into a folder.
fn screenshots(folder: &str) -> Result<(), Problem> {
    let folder = std::path::absolute(folder).map_err(|error| format!("`{folder}`: {error}"))?;
    let folder = folder.to_string_lossy();
    let test = ["test", "-p", "tests", "--test", "browser", "photographs", "--", "--nocapture"];
    cargo(&test, &[("PAXPROVE_SCREENSHOTS", &folder)])
}

/// Holds what is proved of random specs against the evaluator.
fn differential(n: &str) -> Result<(), Problem> {
    let test = ["test", "--release", "-p", "tests", "--test", "random_specs", "--", "--nocapture"];
    cargo(&test, &[("PAXPROVE_DIFFERENTIAL", n)])
}

/// Takes the invariants away from the specs, and looks for them.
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

/// Holds what is proved of random claims against TLA+ without sorts.
fn untyped(n: &str) -> Result<(), Problem> {
    let test = ["test", "--release", "-p", "tests", "--test", "untyped", "--", "--nocapture"];
    cargo(&test, &[("PAXPROVE_UNTYPED", n)])
}

/// Builds the release program; where it is, and the folder of all that is built.
fn release(root: &Path) -> Result<(PathBuf, PathBuf), Problem> {
    cargo(&["build", "--release", "-p", "cli"], &[])?;
    let target: PathBuf =
        std::env::var_os("CARGO_TARGET_DIR").map_or_else(|| root.join("target"), Into::into);
    Ok((target.join("release").join("paxprove"), target))
}

/// What the program prints as JSON.
fn report(program: &Path, root: &Path, args: &[&str]) -> Result<serde_json::Value, Problem> {
    let output = Command::new(program).args(args).current_dir(root).output();
    let output = output.map_err(|error| format!("cannot run `{}`: {error}", program.display()))?;
    serde_json::from_slice(&output.stdout).map_err(|error| format!("{}: no JSON: {error}", args.join(" ")))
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
    say(&shown);
    let status = Command::new(program)
        .args(args)
        .envs(environment.iter().copied())
        .current_dir(root())
        .status()
        .map_err(|error| format!("cannot run {name}: {error}"))?;
    if status.success() { Ok(()) } else { Err(format!("`{shown}` failed")) }
}

/// The root of the workspace that cargo runs this in: not that of the build, since checkouts may share a
/// folder for build products.
fn root() -> PathBuf {
    let folder = std::env::var_os("CARGO_MANIFEST_DIR").map(PathBuf::from);
    folder.as_deref().unwrap_or(Path::new(env!("CARGO_MANIFEST_DIR"))).join("..")
}

/// Tells the developer something.
#[expect(clippy::print_stderr, reason = "this program talks to a developer at a terminal")]
fn say(text: &str) {
    eprintln!("{text}");
}
