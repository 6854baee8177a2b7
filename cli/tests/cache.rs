//! End-to-end tests of the solver result cache and of sharded proofs.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};

use cache::entry::{Answer, Entry};
use cache::folder::CacheFolder;
use engine::saved::SavedRun;

use crate::program::program;

mod shared;

/// Three consecutive lemmas that need the solver.
const SOUND: &str = "---- MODULE Example ----
EXTENDS Integers
CONSTANTS M, N
ASSUME Large == N > 10 /\\ M > 20
LEMMA One == N + 1 > 5
LEMMA Two == M + 1 > 5
LEMMA Three == M + N > 25
====
";

/// The working directory of one test, with a module and a cache.
struct Fixture {
    folder: PathBuf,
}

/// The exit code and output of a run.
#[derive(Debug)]
struct RunOutput {
    code: i32,
    out: String,
    err: String,
}

impl RunOutput {
    fn from_output(output: &Output) -> Self {
        let text = |bytes: &[u8]| String::from_utf8(bytes.to_vec()).expect("text");
        let code = output.status.code().expect("an exit code");
        Self { code, out: text(&output.stdout), err: text(&output.stderr) }
    }

    /// Returns the number of cache hits and the number of queries solved.
    fn counts(&self) -> (usize, usize) {
        let line = self.err.lines().find_map(|line| line.strip_prefix("solver results: ")).expect("counts");
        let (cached, solved) = line.split_once(" cached, ").expect("counts");
        let solved = solved.split_once(" solved").expect("counts").0;
        (cached.parse().expect("a number"), solved.parse().expect("a number"))
    }
}

impl Fixture {
    fn new(name: &str) -> Self {
        let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("cache").join(name);
        let _ = fs::remove_dir_all(&folder);
        fs::create_dir_all(&folder).expect("a folder for tests");
        let fixture = Self { folder };
        fixture.write_module(SOUND);
        fixture
    }

    fn write_module(&self, text: &str) {
        fs::write(self.folder.join("Example.pax"), text).expect("a module");
    }

    fn cache(&self) -> CacheFolder {
        CacheFolder::new(&self.folder.join("answers"))
    }

    fn command(&self, args: &[&str]) -> Command {
        let mut command = program();
        command
            .env_remove("PAXPROVE_CACHE")
            .env_remove("PAXPROVE_SHARED_CACHE")
            .env("PAXPROVE_CACHE_DIR", self.folder.join("answers"));
        command.current_dir(&self.folder).args(args).stdin(Stdio::null());
        command
    }

    fn run(&self, args: &[&str]) -> RunOutput {
        RunOutput::from_output(&self.command(args).output().expect("the program runs"))
    }

    fn prove(&self, args: &[&str]) -> RunOutput {
        let all: Vec<&str> = ["Example.pax", "-v", "--search", "1"].iter().chain(args).copied().collect();
        self.run(&all)
    }

    /// Removes the cached results of whole modules, so that the next run looks up each query.
    fn remove_module_results(&self) {
        fs::remove_dir_all(self.cache().path().join("m")).expect("module results are cached");
    }

    /// Lists the files of all cached solver results.
    fn files(&self) -> Vec<PathBuf> {
        files(&self.cache())
    }
}

/// Lists the files of all solver results in a cache, sorted by name.
fn files(folder: &CacheFolder) -> Vec<PathBuf> {
    let list = |folder: &Path| -> Vec<PathBuf> {
        fs::read_dir(folder).into_iter().flatten().flatten().map(|entry| entry.path()).collect()
    };
    let mut files: Vec<PathBuf> =
        list(&folder.path().join("a")).iter().flat_map(|folder| list(folder)).collect();
    files.sort();
    files
}

/// Replaces each duration in a text report with `TIME`.
fn mask_times(text: &str) -> String {
    let is_time = |word: &str| word.parse::<f64>().is_ok();
    let line = |line: &str| {
        let words: Vec<&str> = line.split([' ', ',', ']', '[']).collect();
        let timed = words.windows(2).filter(|pair| ["s", "ms"].contains(&pair[1]) && is_time(pair[0]));
        timed
            .fold(line.to_owned(), |line, pair| line.replacen(&format!("{} {}", pair[0], pair[1]), "TIME", 1))
    };
    text.lines().map(line).collect::<Vec<_>>().join("\n")
}

#[test]
fn a_warm_run_solves_nothing_and_prints_the_same_report() {
    let fixture = Fixture::new("warm");
    let cold = fixture.prove(&[]);
    let (cached, solved) = cold.counts();
    assert!(cold.code == 0 && cached == 0 && solved >= 3, "{cold:?}");
    let warm = fixture.prove(&[]);
    assert_eq!((warm.code, warm.counts()), (0, (solved, 0)));
    assert_eq!(mask_times(&warm.out), mask_times(&cold.out));
}

#[test]
fn an_edit_invalidates_only_affected_queries() {
    let fixture = Fixture::new("edit");
    let (_, all) = fixture.prove(&[]).counts();
    fixture.write_module(&SOUND.replace("M + N > 25", "M + N > 26"));
    assert_eq!(fixture.prove(&[]).counts(), (all - 1, 1), "no later lemma can depend on the edited one");
    fixture.write_module(&SOUND.replace("LEMMA One", "\\* Comment.\nLEMMA Uno"));
    assert_eq!(fixture.prove(&[]).counts(), (all, 0), "names and comments are not part of the cache key");
}

#[test]
fn the_seed_is_part_of_the_cache_key() {
    let fixture = Fixture::new("seed");
    let (_, all) = fixture.prove(&[]).counts();
    assert_eq!(fixture.prove(&["--seed", "1"]).counts(), (0, all));
    assert_eq!(fixture.prove(&["--seed", "1"]).counts(), (all, 0));
}

#[test]
fn an_exhausted_budget_is_cached_but_does_not_hide_a_proof() {
    let fixture = Fixture::new("undecided");
    let first = fixture.prove(&["--rlimit", "1", "--only", "One"]);
    assert_eq!(first.code, 3, "{first:?}");
    let second = fixture.prove(&["--rlimit", "1", "--only", "One"]);
    assert_eq!((second.code, second.counts().1), (3, 0), "{second:?}");
    assert_eq!(fixture.prove(&["--only", "One"]).code, 0);
}

#[test]
fn cache_modes_control_reads_and_writes() {
    let fixture = Fixture::new("modes");
    let off = fixture.prove(&["--cache", "off"]);
    assert!(off.code == 0 && !off.err.contains("solver results:"), "{off:?}");
    let read = fixture.prove(&["--cache", "read"]);
    assert_eq!((read.code, read.counts().0), (0, 0));
    assert_eq!(fixture.files().len(), 0, "`--cache read` should write nothing");
    let enforced = fixture.prove(&["--cache", "enforce"]);
    assert_eq!(enforced.code, 3, "{enforced:?}");
    assert!(enforced.out.contains("the result is not cached"), "{enforced:?}");
    assert_eq!(fixture.prove(&[]).code, 0);
    let n_files = fixture.files().len();
    let enforced = fixture.prove(&["--cache", "enforce"]);
    assert_eq!((enforced.code, enforced.counts().1), (0, 0));
    let verified = fixture.prove(&["--cache", "verify", "--cache-sample", "100"]);
    assert_eq!((verified.code, verified.counts().1), (0, 0), "{verified:?}");
    assert_eq!(fixture.files().len(), n_files);
    assert_eq!(fixture.prove(&["--cache", "sometimes"]).code, 2);
}

#[test]
fn corrupt_entries_are_ignored_reported_and_repaired() {
    let fixture = Fixture::new("damage");
    fixture.prove(&[]);
    let files = fixture.files();
    fs::write(&files[0], b"").expect("a file");
    let mut text = fs::read(&files[1]).expect("a file");
    let middle = text.len() / 2;
    text[middle] ^= 4;
    fs::write(&files[1], &text).expect("a file");
    fs::copy(&files[3], &files[2]).expect("a file");
    fixture.remove_module_results();
    let stats = fixture.run(&["cache", "stats"]);
    assert_eq!(stats.out.lines().filter(|line| line.starts_with("corrupt: ")).count(), 3, "{stats:?}");
    let run = fixture.prove(&[]);
    assert_eq!((run.code, run.counts().1), (0, 3), "{run:?}");
    assert!(run.err.contains("warning: ignored corrupt cache entries (3)"), "{run:?}");
    let run = fixture.prove(&[]);
    assert_eq!((run.code, run.counts().1), (0, 0), "{run:?}");
    assert!(!run.err.contains("warning"), "{run:?}");
}

#[test]
fn an_unwritable_cache_is_only_a_warning() {
    let fixture = Fixture::new("unwritable");
    fs::write(fixture.folder.join("answers"), "a file, not a folder").expect("a file");
    let run = fixture.prove(&[]);
    assert_eq!(run.code, 0, "{run:?}");
    assert!(run.err.contains("warning: cannot write to the cache"), "{run:?}");
}

#[test]
fn verify_mode_detects_forged_results() {
    let fixture = Fixture::new("verify");
    fixture.write_module(&SOUND.replace("N + 1 > 5", "N + 1 > 500"));
    let run = fixture.prove(&["--save", "run"]);
    assert_ne!(run.code, 0, "{run:?}");
    let saved = SavedRun::read(&fixture.folder.join("run")).expect("a run");
    let mut n_forged = 0;
    for entry in saved.answers.into_iter().filter(|entry| !matches!(entry.answer, Answer::Proved { .. })) {
        fixture
            .cache()
            .store_entry(&Entry { answer: Answer::Proved { core: vec![0] }, ..entry })
            .expect("stored");
        n_forged += 1;
    }
    assert!(n_forged > 0);
    let run = fixture.prove(&["--cache", "verify", "--cache-sample", "100", "--bug-dir", "bugs"]);
    assert_eq!(run.code, 70, "{run:?}");
    assert!(
        run.out.contains("the cache reports it as proved, but the solver reports it as not proved"),
        "{run:?}"
    );
}

#[cfg(not(feature = "shared-cache"))]
#[test]
fn a_program_without_shared_caches_says_how_to_get_one() {
    let place = Fixture::new("unshared");
    let run = place.prove(&["--shared-cache", "/somewhere"]);
    assert!(run.code == 2 && run.err.contains("--features shared-cache"), "{run:?}");
    assert_eq!(place.prove(&["--shared-cache", "/somewhere", "--cache", "off"]).code, 0);
}

#[test]
fn results_are_exported_evicted_and_imported() {
    let fixture = Fixture::new("carried");
    fixture.prove(&[]);
    let n_answers = fixture.files().len();
    let exported = fixture.run(&["cache", "export", "archive"]);
    assert!(exported.out.starts_with(&format!("exported {n_answers} results")), "{exported:?}");
    let collected = fixture.run(&["cache", "gc", "--max-size", "0"]);
    assert_eq!((collected.code, fixture.files().len()), (0, 0), "{collected:?}");
    let imported = fixture.run(&["cache", "import", "archive"]);
    assert!(imported.out.starts_with(&format!("imported {n_answers} results")), "{imported:?}");
    assert_eq!(fixture.prove(&["--cache", "enforce", "--no-kernel"]).code, 0);
    assert_eq!(fixture.run(&["cache", "import", "Example.pax"]).code, 2);
}

#[test]
fn cached_cores_are_tried_first_after_an_edit() {
    let fixture = Fixture::new("hints");
    fixture.prove(&[]);
    fixture.write_module(&SOUND.replace("N > 10", "N > 11"));
    let run = fixture.prove(&["--save", "run"]);
    assert_eq!(run.code, 0, "{run:?}");
    let saved = SavedRun::read(&fixture.folder.join("run")).expect("a run");
    assert!(saved.answers.iter().any(|entry| entry.had_hint), "{saved:?}");
    assert_eq!(fixture.prove(&["--cache", "enforce"]).code, 0, "proofs from core hints are cached too");
}

#[test]
fn merged_shards_equal_an_unsharded_run() {
    let fixture = Fixture::new("shards");
    let whole = fixture.prove(&["--cache", "off"]);
    let json = fixture.prove(&["--cache", "off", "--format", "json"]);
    for index in 1..=4 {
        let run = fixture.prove(&[
            "--cache",
            "off",
            "--shard",
            &format!("{index}/4"),
            "--save",
            &format!("run{index}"),
        ]);
        assert!(run.code == 0 && run.out.contains("PARTIAL"), "{run:?}");
    }
    let all = ["merge", "run1", "run2", "run3", "run4", "-v"];
    let merged = fixture.run(&all);
    assert_eq!((merged.code, mask_times(&merged.out)), (0, mask_times(&whole.out)));
    assert_eq!(merged.counts().1, 0, "`merge` should solve nothing");
    let merged: Vec<&str> = all.into_iter().chain(["--format", "json"]).collect();
    assert_eq!(json_without_measurements(&fixture.run(&merged).out), json_without_measurements(&json.out));

    let missing = fixture.run(&["merge", "run1", "run3", "run4"]);
    assert_eq!(missing.code, 3, "{missing:?}");
    assert!(missing.out.contains("\nNOT PROVED: shards are missing (of 4): 2;"), "{missing:?}");

    assert_eq!(fixture.run(&["merge", "run1", "run1"]).code, 2);
    assert_eq!(fixture.run(&["merge", "Example.pax"]).code, 2);
    fixture.write_module(&SOUND.replace("N + 1", "N + 2"));
    let changed = fixture.run(&["merge", "run1", "run2", "run3", "run4"]);
    assert!(changed.code == 2 && changed.err.contains("has changed since these runs"), "{changed:?}");
}

/// Parses a JSON report and removes its time and memory measurements.
fn json_without_measurements(text: &str) -> serde_json::Value {
    fn strip(value: &mut serde_json::Value) {
        use serde_json::Value;
        match value {
            Value::Object(fields) => {
                fields.retain(|name, _| !["time_ms", "wall_ms", "peak_memory_kb"].contains(&name.as_str()));
                fields.values_mut().for_each(strip);
            }
            Value::Array(items) => items.iter_mut().for_each(strip),
            Value::Null | Value::Bool(_) | Value::Number(_) | Value::String(_) => {}
        }
    }
    let mut value = serde_json::from_str(text).expect("JSON");
    strip(&mut value);
    value
}

#[test]
fn merge_reports_an_unproved_obligation_of_one_shard() {
    let fixture = Fixture::new("failing-shard");
    fixture.write_module(&SOUND.replace("N + 1 > 5", "N + 1 > 500"));
    let whole = fixture.prove(&["--cache", "off"]);
    let mut codes = Vec::new();
    for index in 1..=3 {
        let run = fixture.prove(&[
            "--cache",
            "off",
            "--shard",
            &format!("{index}/3"),
            "--save",
            &format!("run{index}"),
        ]);
        codes.push(run.code);
    }
    codes.sort_unstable();
    assert_eq!(codes, [0, 0, whole.code]);
    let merged = fixture.run(&["merge", "run1", "run2", "run3", "-v"]);
    assert_eq!((merged.code, mask_times(&merged.out)), (whole.code, mask_times(&whole.out)));
}
