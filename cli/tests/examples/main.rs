//! The tests of the `paxprove` executable in which each spec, model or command of the book is a test of its own.

mod baselines;
mod book;
mod broken;
mod false_successes;
mod falsehoods;
mod models;
#[expect(dead_code, reason = "the other test program of this crate needs more of the helpers")]
#[path = "../program.rs"]
mod program;
mod standard;

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode};
use std::sync::LazyLock;

use tempfile::TempDir;

/// A cache for this run, so that a module that several tests use is proved once. That of an earlier run could hold
/// the reports of another build.
static CACHE: LazyLock<TempDir> = LazyLock::new(|| TempDir::new().expect("a folder for the cache"));

fn main() -> ExitCode {
    let suites = [
        baselines::all(),
        book::all(),
        broken::all(),
        false_successes::all(),
        falsehoods::all(),
        models::all(),
        standard::all(),
    ];
    let times_file = Path::new(env!("CARGO_TARGET_TMPDIR")).join("cli-example-times.txt");
    let code = harness::examples::run(suites.into_iter().flatten().collect(), &times_file);
    // A static value is never dropped.
    let _ = fs::remove_dir_all(CACHE.path());
    code
}

/// A command that runs in the root of the workspace, with the cache on, as users run it.
fn cached_command(args: &[&str]) -> Command {
    let mut command = program::command(args);
    command.env("PAXPROVE_CACHE", "rw").env("PAXPROVE_CACHE_DIR", CACHE.path()).current_dir(program::root());
    command
}

/// The files with this extension in and below a folder, sorted. All paths are relative to the root of the workspace.
fn files_below(folder: &Path, extension: &str) -> Vec<PathBuf> {
    let mut found = Vec::new();
    for entry in fs::read_dir(program::root().join(folder)).expect("a folder") {
        let entry = entry.expect("an entry");
        let path = folder.join(entry.file_name());
        if entry.path().is_dir() {
            found.extend(files_below(&path, extension));
        } else if path.extension().is_some_and(|found| found == extension) {
            found.push(path);
        }
    }
    found.sort();
    found
}

/// The name of the test of a file below `specs`, such as `models::adore::models::MC_sraft`.
fn test_name(suite: &str, path: &Path) -> String {
    let name = path.strip_prefix("specs").expect("a file below `specs`").with_extension("");
    format!("{suite}::{}", name.to_string_lossy().replace('/', "::"))
}
