//! Helpers that run the paxprove executable on modules in per-test directories.

use std::os::unix::process::CommandExt as _;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Output, Stdio};

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;

/// Two lemmas that hold and need the solver.
pub(crate) const SOUND: &str = "---- MODULE Example ----
EXTENDS Integers
CONSTANT N
ASSUME Large == N > 10 /\\ N \\in Int
LEMMA Positive == N > 0
LEMMA Apart == N + 1 > 5
====
";

/// A bounded counter with a guard that its invariant does not need.
pub(crate) const COUNTER: &str = "---- MODULE Example ----
EXTENDS Integers
VARIABLE x
Init == x = 0
Next == x < 10 /\\ x # 5 /\\ x' = x + 1
Spec == Init /\\ [][Next]_x
THEOREM Inv == Spec => [](x \\in 0 .. 10)
====
";

/// A false invariant, preceded on its line by characters that take two UTF-16 code units each.
pub(crate) const WEAK: &str = "---- MODULE Example ----
EXTENDS Integers
VARIABLES n, step
Init == n = 0 /\\ step = 1
Step(d) == n' = n + step /\\ step' = d
Next == \\E d \\in Int : Step(d)
Spec == Init /\\ [][Next]_<<n, step>>
(* \u{1d54f}\u{1d54f} *) Natural == n >= 0
THEOREM Inv == Spec => []Natural
====
";

/// The program that keeps the solver's answers between tests, without any other setting.
pub(crate) fn program() -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_paxprove-for-tests"));
    let answers = Path::new(env!("CARGO_TARGET_TMPDIR")).join(harness::answers::FOLDER);
    command.arg0("paxprove").env("PAXPROVE_TEST_ANSWERS", answers);
    command
}

/// Builds a paxprove command without cache, standard input or GitHub step summary.
pub(crate) fn command(args: &[&str]) -> Command {
    isolated(program(), args)
}

/// Like [`command`], with the program of users, which solves every query anew. A test that the solver's answers are
/// reproducible needs this.
pub(crate) fn fresh_command(args: &[&str]) -> Command {
    isolated(Command::new(env!("CARGO_BIN_EXE_paxprove")), args)
}

fn isolated(mut command: Command, args: &[&str]) -> Command {
    command.env("PAXPROVE_CACHE", "off").env_remove("PAXPROVE_SHARED_CACHE");
    command.args(args).stdin(Stdio::null()).env_remove("GITHUB_STEP_SUMMARY");
    command
}

/// Runs the program.
pub(crate) fn paxprove(args: &[&str]) -> Output {
    command(args).output().expect("the program runs")
}

/// The root of the workspace.
pub(crate) fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("..")
}

/// Creates and returns the directory of a test. Suites run at the same time, so each has its own names: the
/// thread of a test is named `SUITE::TEST`.
pub(crate) fn folder(name: &str) -> PathBuf {
    let thread = std::thread::current();
    let suite = thread.name().and_then(|test| test.split("::").next()).expect("the thread of a test");
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("cli").join(suite).join(name);
    std::fs::create_dir_all(&folder).expect("a folder for tests");
    folder
}

/// Like [`folder`], without the files of an earlier run.
pub(crate) fn empty_folder(name: &str) -> PathBuf {
    std::fs::remove_dir_all(folder(name)).expect("a removable folder");
    folder(name)
}

/// Writes a module into the test's directory and returns its path.
pub(crate) fn module(name: &str, text: &str) -> String {
    let file = folder(name).join("Example.pax");
    std::fs::write(&file, text).expect("a module");
    file.to_string_lossy().into_owned()
}

/// Runs paxprove and returns its exit code and standard output.
pub(crate) fn run(args: &[&str]) -> (i32, String) {
    let output = paxprove(args);
    let code = output.status.code().expect("an exit code");
    (code, String::from_utf8(output.stdout).expect("a report is text"))
}

/// Whether a text report has a caveat with these words, and its last line ends with the number of caveats.
pub(crate) fn has_caveat(report: &str, words: &str) -> bool {
    let caveats: Vec<&str> = report.lines().filter_map(|line| line.strip_prefix("caveat: ")).collect();
    let count = format!("; {} caveat{}\n", caveats.len(), if caveats.len() == 1 { "" } else { "s" });
    report.ends_with(&count) && caveats.iter().any(|caveat| caveat.contains(words))
}

/// The id of a child process.
pub(crate) fn pid(child: &Child) -> Pid {
    Pid::from_raw(child.id().try_into().expect("a valid process id"))
}

/// Sends a signal to a running process.
pub(crate) fn signal(child: &Child, signal: Signal) {
    kill(pid(child), signal).expect("the process is running");
}

/// Installs Python packages in a virtual environment, unless an earlier run has, and returns its interpreter.
pub(crate) fn python_with(name: &str, packages: &[&str]) -> PathBuf {
    let environment = folder(name);
    let (python, marker) = (environment.join("bin/python"), environment.join("installed"));
    if std::fs::read_to_string(&marker).is_ok_and(|installed| installed == packages.join(" ")) {
        return python;
    }

    let succeed = |command: &mut Command| {
        let output = command.output().expect("python3 runs");
        assert!(output.status.success(), "{command:?}: {}", String::from_utf8_lossy(&output.stderr));
    };
    succeed(Command::new("python3").args(["-m", "venv", "--clear"]).arg(&environment));
    succeed(Command::new(&python).args(["-m", "pip", "install", "--quiet", "--no-compile"]).args(packages));
    std::fs::write(marker, packages.join(" ")).expect("a writable folder");
    python
}

/// Writes files, each with its relative path, into an empty folder of the test.
pub(crate) fn project(name: &str, files: &[(&str, &str)]) -> PathBuf {
    let folder = empty_folder(name);
    for (path, text) in files {
        let path = folder.join(path);
        std::fs::create_dir_all(path.parent().expect("a folder")).expect("a writable folder");
        std::fs::write(path, text).expect("a writable folder");
    }
    folder
}

/// Runs paxprove in a folder, and returns its exit code and standard output.
pub(crate) fn run_in(folder: &Path, args: &[&str]) -> (i32, String) {
    let output = command(args).current_dir(folder).output().expect("the program runs");
    (output.status.code().expect("an exit code"), String::from_utf8(output.stdout).expect("a report is text"))
}

/// The options with which the project's own specs are compared with their baselines. The recorded costs are those of
/// the solver's build for Linux on x86-64.
pub(crate) const GATE: &[&str] = if cfg!(all(target_os = "linux", target_arch = "x86_64")) {
    &["--max-growth", "1.2", "--require-confirmed", "--require-comparable"]
} else {
    &["--max-growth", "1.2"]
};

/// A command that runs in a folder, with the words of a line as its arguments.
pub(crate) fn command_in(folder: &Path, line: &str) -> Command {
    let mut command = command(&line.split(' ').collect::<Vec<_>>());
    command.current_dir(folder);
    command
}

/// Asserts the exit code of a command, and a part of its two outputs. Returns both.
#[track_caller]
pub(crate) fn assert_output(command: &mut Command, code: i32, part: &str) -> String {
    let output = command.output().expect("the program runs");
    let text = String::from_utf8([output.stdout, output.stderr].concat()).expect("text");
    assert!(
        output.status.code() == Some(code) && text.contains(part),
        "{command:?}: {}\n{text}",
        output.status
    );
    text
}
