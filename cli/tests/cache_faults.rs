//! Fault injection tests of the cache: corrupt files, concurrent runs and killed runs must neither change a
//! verdict nor cause a crash.
//!
//! A few trials run by default; `PAXPROVE_TRIALS=1000 cargo xtask test cache_faults:: --include-ignored`
//! runs more.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Output, Stdio};
use std::thread;
use std::time::Duration;

use rand::{RngExt as _, SeedableRng as _};
use rand_xoshiro::SplitMix64;

use crate::program::empty_folder;

/// True invariants, a false invariant and a lemma: about twenty verification conditions with mixed verdicts.
const MODULE: &str = "---- MODULE Example ----
EXTENDS Integers, FiniteSets
CONSTANTS Node, Limit
ASSUME Bound == Limit \\in Nat /\\ Limit > 0
VARIABLES count, seen, log
Init == count = [n \\in Node |-> 0] /\\ seen = {} /\\ log = 0
Add(n) == count[n] < Limit /\\ count' = [count EXCEPT ![n] = @ + 1] /\\ seen' = seen \\cup {n} /\\ \
  log' = log + 1
Drop(n) == n \\in seen /\\ count' = [count EXCEPT ![n] = 0] /\\ seen' = seen \\ {n} /\\ UNCHANGED log
Next == \\E n \\in Node : Add(n) \\/ Drop(n)
Spec == Init /\\ [][Next]_<<count, seen, log>>
TypeOK == count \\in [Node -> Nat] /\\ seen \\subseteq Node /\\ log \\in Nat
Bounded == \\A n \\in Node : count[n] <= Limit
Seen == \\A n \\in Node : n \\notin seen => count[n] = 0
Wrong == \\A n \\in Node : count[n] < Limit
THEOREM Types == Spec => []TypeOK
THEOREM Bounds == Spec => [](TypeOK /\\ Bounded /\\ Seen)
THEOREM Strict == Spec => [](TypeOK /\\ Wrong)
LEMMA Sum == \\A a, b \\in Nat : a + b >= a
====
";

/// A fault to inject.
#[derive(Clone, Copy, Debug)]
enum Fault {
    Killed,
    ConcurrentRuns,
    Truncated,
    Flipped,
    Swapped,
    ConcurrentEviction,
    FullDisk,
}

const FAULTS: [Fault; 7] = [
    Fault::Killed,
    Fault::ConcurrentRuns,
    Fault::Truncated,
    Fault::Flipped,
    Fault::Swapped,
    Fault::ConcurrentEviction,
    Fault::FullDisk,
];

/// A seeded random number generator.
struct Random(SplitMix64);

impl Random {
    fn below(&mut self, bound: usize) -> usize {
        self.0.random_range(0..bound.max(1))
    }
}

fn spawn_run(folder: &Path, cache_dir: &Path, mode: &str) -> Child {
    spawn(Command::new(env!("CARGO_BIN_EXE_paxprove")), folder, cache_dir, mode)
}

fn spawn(mut command: Command, folder: &Path, cache_dir: &Path, mode: &str) -> Child {
    command.env("PAXPROVE_CACHE", mode).env("PAXPROVE_CACHE_DIR", cache_dir).current_dir(folder);
    command.args(["Example.pax", "--format", "json", "--search", "1", "--bug-dir", "bugs"]);
    command
        .stdin(Stdio::null())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .expect("the program runs")
}

/// Waits for a run and returns its exit code and the verdict of each theorem, obligation and vacuity check.
fn verdicts(run: Child) -> Vec<String> {
    verdicts_of(&run.wait_with_output().expect("the process exits"))
}

fn verdicts_of(output: &Output) -> Vec<String> {
    let mut lines = vec![format!("exit code {:?}", output.status.code())];
    let report: serde_json::Value = serde_json::from_slice(&output.stdout).expect("a report");
    for (list, name) in [("theorems", "name"), ("obligations", "id"), ("vacuity", "id")] {
        for item in report["modules"][0][list].as_array().expect("a list") {
            lines.push(format!("{} {} {}", item[name], item["verdict"], item["means"]));
        }
    }
    lines
}

/// Lists the files of all cached solver results and unsat cores.
fn files(folder: &Path) -> Vec<PathBuf> {
    let list =
        |folder: PathBuf| fs::read_dir(folder).into_iter().flatten().flatten().map(|entry| entry.path());
    let mut files: Vec<PathBuf> = list(folder.join("answers-1")).flat_map(list).flat_map(list).collect();
    files.sort();
    files
}

fn inject_fault(fault: Fault, folder: &Path, cache_dir: &Path, random: &mut Random, expected: &[String]) {
    let some = |random: &mut Random| {
        let all = files(cache_dir);
        let n_some = 1 + random.below(all.len());
        (0..n_some).map(|_| all[random.below(all.len())].clone()).collect::<Vec<_>>()
    };
    match fault {
        Fault::Killed => {
            let mut run = spawn_run(folder, cache_dir, "rw");
            thread::sleep(Duration::from_millis(random.below(150) as u64));
            run.kill().expect("the process is running");
            run.wait().expect("the process exits");
        }
        Fault::ConcurrentRuns => {
            let runs = [
                spawn_run(folder, cache_dir, "rw"),
                spawn_run(folder, cache_dir, "rw"),
                spawn_run(folder, cache_dir, "rw"),
            ];
            let [first, second, third] = runs.map(verdicts);
            assert!(first == second && second == third);
        }
        Fault::Truncated => {
            for file in some(random) {
                let text = fs::read(&file).expect("a file");
                fs::write(&file, &text[..random.below(text.len())]).expect("a file");
            }
        }
        Fault::Flipped => {
            for file in some(random) {
                let mut text = fs::read(&file).expect("a file");
                if text.is_empty() {
                    continue;
                }
                let position = random.below(text.len());
                text[position] ^= 1 << random.below(8);
                fs::write(&file, &text).expect("a file");
            }
        }
        Fault::Swapped => {
            for file in some(random) {
                let other = some(random).remove(0);
                fs::copy(other, file).expect("a file");
            }
        }
        Fault::ConcurrentEviction => {
            let run = spawn_run(folder, cache_dir, "rw");
            thread::sleep(Duration::from_millis(random.below(60) as u64));
            let mut command = Command::new(env!("CARGO_BIN_EXE_paxprove"));
            command.env("PAXPROVE_CACHE_DIR", cache_dir).args(["cache", "gc", "--max-size", "0"]);
            assert!(command.output().expect("the program runs").status.success());
            verdicts(run);
        }
        Fault::FullDisk => {
            // Under a limit on the size of files, a write fails as on a full disk: at once, or after one block.
            for n_blocks in [0, 1] {
                fs::remove_dir_all(cache_dir).expect("the cache exists");
                let mut shell = Command::new("sh");
                let script = format!(r#"trap "" XFSZ; ulimit -f {n_blocks}; exec "$0" "$@""#);
                shell.args(["-c", &script, env!("CARGO_BIN_EXE_paxprove")]);
                let output =
                    spawn(shell, folder, cache_dir, "rw").wait_with_output().expect("the process exits");

                let warnings = String::from_utf8_lossy(&output.stderr);
                assert!(n_blocks > 0 || warnings.contains("cannot write to the cache"), "{warnings}");
                assert_eq!(verdicts_of(&output), expected);
            }
        }
    }
}

#[test]
fn no_fault_changes_a_verdict() {
    run_trials("each", FAULTS.len(), Random(SplitMix64::seed_from_u64(1)));
}

#[test]
#[ignore = "ci: more random trials"]
fn no_further_trial_changes_a_verdict() {
    let wanted = std::env::var("PAXPROVE_TRIALS").ok().and_then(|text| text.parse().ok());
    run_trials("further", wanted.unwrap_or(2 * FAULTS.len()), Random(SplitMix64::seed_from_u64(2)));
}

fn run_trials(name: &str, n_trials: usize, mut random: Random) {
    let folder = empty_folder(name);
    fs::write(folder.join("Example.pax"), MODULE).expect("a module");
    let expected = verdicts(spawn_run(&folder, &folder.join("none"), "off"));
    assert!(expected.iter().any(|line| line.contains("refuted")), "{expected:#?}");
    assert!(expected.iter().filter(|line| line.contains("\"proved\" \"Z3\"")).count() >= 5, "{expected:#?}");

    let cache_dir = folder.join("answers");
    for trial in 0..n_trials {
        let kind = FAULTS[trial % FAULTS.len()];
        if files(&cache_dir).is_empty() {
            assert_eq!(
                verdicts(spawn_run(&folder, &cache_dir, "rw")),
                expected,
                "trial {trial}, {kind:?}: cold"
            );
        }
        inject_fault(kind, &folder, &cache_dir, &mut random, &expected);
        assert_eq!(verdicts(spawn_run(&folder, &cache_dir, "rw")), expected, "trial {trial}, {kind:?}");
        // Start some trials with an empty cache, so that faults also interrupt writes.
        if random.below(3) == 0 {
            fs::remove_dir_all(&cache_dir).expect("the cache exists");
        }
    }
}
