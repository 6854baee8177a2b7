//! A search on disk, and one that resumes from a checkpoint, have the result of the search in memory.
#![allow(clippy::disallowed_methods, reason = "the tests provide the files")]

use std::fs::File;
use std::io::{self, Cursor, Read, Write};
use std::sync::Mutex;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

use checker::{Learning, Limit, Limits, Model, Options, Outcome, Report, Settings, Storage, check};

use crate::{compile, result_of};

/// It has 22^4 states in wide levels, and steps back to much older states.
const GRID: &str = r"EXTENDS Integers
VARIABLE x
Init == x = [i \in 1..4 |-> 0]
Next == \E i \in 1..4 : \E n \in {x[i] + 1, 0} : n < 22 /\ x' = [x EXCEPT ![i] = n]
Spec == Init /\ [][Next]_x
Inside == \A i \in 1..4 : x[i] < 22
Unfinished == \E i \in 1..4 : x[i] < 21
Uneven == x[1] < 20 \/ \E i \in 2..4 : x[i] # x[1]
Small == \A i \in 1..4 : x[i] < 9
Returns == []<>(x[1] = 0)";
/// The fingerprints of this model do not fit into a third of this.
const LITTLE_MEMORY: usize = 5 << 20;

#[derive(Default)]
struct TestStorage {
    /// A checkpoint is due at every this many polls.
    period: Option<usize>,
    saves_at_limit: bool,
    resumed: Option<Vec<u8>>,
    /// After this many scratch files, the new ones cannot be written.
    max_files: Option<usize>,
    n_polls: AtomicUsize,
    n_files: AtomicUsize,
    checkpoints: Mutex<Vec<Vec<u8>>>,
}

impl Storage for TestStorage {
    fn scratch_file(&self) -> io::Result<File> {
        let n_before = self.n_files.fetch_add(1, Relaxed);
        if self.max_files.is_some_and(|max| n_before >= max) {
            return File::open(tempfile::NamedTempFile::new()?.path());
        }
        tempfile::tempfile()
    }

    fn saves_at_limit(&self) -> bool {
        self.saves_at_limit
    }

    fn is_checkpoint_due(&self) -> bool {
        self.period.is_some_and(|period| (self.n_polls.fetch_add(1, Relaxed) + 1).is_multiple_of(period))
    }

    fn save_checkpoint(&self, write: &mut dyn FnMut(&mut dyn Write) -> io::Result<()>) -> io::Result<()> {
        let mut bytes = Vec::new();
        write(&mut bytes)?;
        self.checkpoints.lock().unwrap().push(bytes);
        Ok(())
    }

    fn checkpoint_to_resume(&self) -> io::Result<Option<Box<dyn Read>>> {
        Ok(self.resumed.clone().map(|bytes| Box::new(Cursor::new(bytes)) as Box<dyn Read>))
    }
}

fn grid(config: &str) -> Model {
    compile(GRID, &format!("SPECIFICATION Spec {config}"), &[], Settings::default())
}

/// A search with a disk learns, unless it has two threads.
fn run(model: &Model, storage: Option<&TestStorage>, memory: usize, threads: usize) -> Report {
    let (limits, storage) = (Limits { memory, ..Limits::default() }, storage.map(|it| it as &dyn Storage));
    let continues = model.task().invariants.iter().any(|it| it.name == "Uneven");
    let learning = if storage.is_some() && threads != 2 { Learning::Always } else { Learning::Never };
    check(model, &Options { limits, threads, storage, learning, continues, ..Options::default() })
}

#[test]
fn the_disk_changes_no_result() {
    // The origins and two runs have files. With two workers, the queue has one too in most schedules.
    for (config, threads) in
        [("INVARIANT Inside", 1), ("INVARIANT Unfinished", 2), ("INVARIANT Unfinished", 3)]
    {
        let (model, storage) = (grid(config), TestStorage::default());
        let expected = run(&model, None, 1 << 30, 1);
        assert_eq!(expected.n_states, 22_usize.pow(4));

        assert!(matches!(run(&model, None, LITTLE_MEMORY, threads).outcome, Outcome::Stopped(Limit::Memory)));
        let found = run(&model, Some(&storage), LITTLE_MEMORY, threads);
        assert_eq!(result_of(&found), result_of(&expected));
        assert!(storage.n_files.into_inner() >= 3);
    }
}

#[test]
fn a_resumed_search_ends_as_an_uninterrupted_one() {
    let rows = [
        ("INVARIANT Uneven", 20, [LITTLE_MEMORY, 1 << 30]),
        ("INVARIANT Unfinished", 30, [1 << 30, LITTLE_MEMORY]),
        ("CONSTRAINT Small PROPERTY Returns", 10, [1 << 30; 2]),
    ];
    for (config, period, [before, after]) in rows {
        let (model, storage) = (grid(config), TestStorage { period: Some(period), ..TestStorage::default() });
        let expected = result_of(&run(&model, None, 1 << 30, 1));
        assert_eq!(result_of(&run(&model, Some(&storage), before, 3)), expected, "{config}");

        let last = storage.checkpoints.into_inner().unwrap().pop().unwrap();
        let storage = TestStorage { resumed: Some(last), ..TestStorage::default() };
        assert_eq!(result_of(&run(&model, Some(&storage), after, 2)), expected, "{config}");
        assert_eq!(result_of(&run(&model, Some(&storage), after, 1)), expected, "{config}");
    }
}

#[test]
fn a_search_resumes_from_each_limit() {
    let none = Limits::default();
    let rows = [
        (Limit::States, Limits { states: 3000, ..none }),
        (Limit::Depth, Limits { depth: 15, ..none }),
        (Limit::Time, none),
    ];
    for (config, threads) in
        [("CONSTRAINT Small INVARIANT Inside", 3), ("CONSTRAINT Small PROPERTY Returns", 1)]
    {
        let model = grid(config);
        let expected = result_of(&run(&model, None, 1 << 30, 1));

        for (limit, limits) in rows {
            let storage = TestStorage { saves_at_limit: true, ..TestStorage::default() };
            let stop = || (limit == Limit::Time && storage.n_polls.load(Relaxed) > 10).then_some(limit);
            let progress = |_: checker::Progress| _ = storage.n_polls.fetch_add(1, Relaxed);
            let options = Options { limits, threads, stop: &stop, progress: &progress, ..Options::default() };
            check(&model, &Options { storage: Some(&storage), ..options });

            let resumed = storage.checkpoints.into_inner().unwrap().pop();
            assert!(resumed.is_some(), "{config}: {limit:?}");
            let storage = TestStorage { resumed, ..TestStorage::default() };
            assert_eq!(result_of(&run(&model, Some(&storage), 1 << 30, 2)), expected, "{config}: {limit:?}");
        }
    }
}

#[test]
fn a_failing_disk_gives_no_verdict() {
    let model = grid("INVARIANT Inside");
    // With one thread, the number of files does not depend on the schedule.
    for max_files in 0..3 {
        let storage = TestStorage { max_files: Some(max_files), ..TestStorage::default() };
        let report = run(&model, Some(&storage), LITTLE_MEMORY, 1);
        assert!(matches!(report.outcome, Outcome::Stopped(Limit::Disk)) && report.disk_error.is_some());
    }
}

#[test]
fn a_checkpoint_that_ends_early_gives_no_verdict() {
    let model = grid("CONSTRAINT Small INVARIANT Inside");
    let storage = TestStorage { period: Some(15), ..TestStorage::default() };
    run(&model, Some(&storage), 1 << 30, 1);

    let whole = storage.checkpoints.into_inner().unwrap().pop().unwrap();
    for length in (0..whole.len()).step_by(997).chain([whole.len() - 1]) {
        let storage = TestStorage { resumed: Some(whole[..length].to_vec()), ..TestStorage::default() };
        assert!(matches!(run(&model, Some(&storage), 1 << 30, 1).outcome, Outcome::Stopped(Limit::Disk)));
    }
}
