//! The cache of solver results. An unchanged verification condition is not solved again, and a changed one is
//! first tried with its previous unsat core, called a hint.
//!
//! Invariants: a result is looked up by the [`Key`] of its query, which covers everything that the result may
//! depend on. An unreadable or incomplete entry is a cache miss. If two results for one query conflict, the
//! run ends with an internal error, and no result from a shared cache is kept.
//!
//! NOTE(final failures): a failure is cached if it is deterministic ([`Entry::into_cacheable`]). At worst such
//! an entry hides a proof; it never proves anything. A shared cache holds only the failures of speculative
//! obligations and vacuity checks, so that it cannot withhold a proof that a theorem needs.

pub mod archive;
pub mod entry;
pub mod folder;
pub mod lookup;
pub mod spot_check;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use anyhow::Result;
use solver::canonical::Key;
use solver::discharge::{Discharged, Job, NotProved, Outcome};
use verdict::wording::counted;

use entry::Entry;
use folder::CacheFolder;
use spot_check::{Origin, SpotChecker};

/// How the cache is used.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mode {
    /// Results are neither read nor written.
    Off,
    /// Results are read but not written.
    Read,
    /// Results are read and written.
    Rw,
    /// Results are read and the solver is never run: a cache miss is a failure.
    Enforce,
    /// Results are read and written, and a sample of the cache hits is solved again.
    Verify,
}

/// A cache that is shared with other users and machines. The crate `shared-cache` implements it, so that this
/// crate needs no network client.
pub trait SharedCache: std::fmt::Debug + Send + Sync {
    /// Whether results may be uploaded.
    fn may_write(&self) -> bool;

    /// Fetches the given keys. Each object that exists yields an entry, or the reason why it is unusable.
    fn fetch(&self, keys: &BTreeSet<Key>) -> BTreeMap<Key, Result<Entry, String>>;

    /// Uploads entries, and returns the number stored.
    fn upload(&self, entries: &[Entry]) -> usize;

    /// Stops using the shared cache for the rest of the run.
    fn disable(&self);

    /// Describes the failures, if there were any.
    fn failure_summary(&self) -> Option<String>;
}

/// How a shared cache is used.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SharedMode {
    /// Results are read.
    Read,
    /// Results are read, and locally solved results are uploaded.
    Rw,
}

/// The magic word of a stored report; the digit is the format version.
const REPORT: &str = "paxprove-report-1";

/// The default time after which an unused entry is evicted.
pub const MAX_AGE: Duration = Duration::from_hours(30 * 24);
/// The default size limit of the cache, in bytes.
pub const MAX_BYTES: u64 = 512 << 20;
/// The default percentage of cache hits that are solved again for verification.
pub const SAMPLE: u8 = 10;

/// A cache of solver results, with the statistics and problems of the current run.
#[derive(Debug)]
pub struct Cache {
    steps: Option<Mutex<String>>,
    mode: Mode,
    folder: CacheFolder,
    /// The cache shared with other users and machines, if any.
    shared: Option<Box<dyn SharedCache>>,
    spot_checker: SpotChecker,
    /// The percentage of cache hits that are solved again in [`Mode::Verify`].
    sample: u8,
    /// Whether previous unsat cores are tried first, and results obtained that way are accepted. False when
    /// costs are compared.
    has_hints: bool,
    /// Results loaded from saved runs, which take precedence over the cache folder.
    runs: BTreeMap<Key, Entry>,
    /// All results of this run, if recording is on.
    record: Option<Mutex<BTreeMap<Key, Entry>>>,
    /// The results fetched from the shared cache. They are written to the local folder at the end of the run,
    /// unless one of them proved wrong.
    fetched: Mutex<BTreeMap<Key, Entry>>,
    n_hits: AtomicUsize,
    /// The results that [`Mode::Enforce`] has not found.
    n_missing: AtomicUsize,
    n_solved: AtomicUsize,
    n_confirmed: AtomicUsize,
    n_uploaded: AtomicUsize,
    has_written: AtomicBool,
    is_shared_distrusted: AtomicBool,
    problems: Mutex<CacheProblems>,
}

/// Descriptions of the problems that the cache encountered.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CacheProblems {
    /// Entries that could not be used.
    pub damaged: Vec<String>,
    /// The first write error, if any.
    pub unwritable: Option<String>,
    /// Cached results that the solver contradicted.
    pub disagreements: Vec<String>,
}

/// A cache hit.
#[derive(Clone, Debug)]
struct CacheHit {
    discharged: Discharged,
    origin: Origin,
}

/// The number of results for written proofs that are kept beyond those of the last run.
const MAX_EARLIER_STEPS: usize = 30_000;

impl Cache {
    /// Creates a cache stored under `root`.
    pub fn new(mode: Mode, root: &Path) -> Self {
        Self {
            mode,
            folder: CacheFolder::new(root),
            shared: None,
            spot_checker: SpotChecker::new(spot_check::SAMPLE),
            sample: SAMPLE,
            has_hints: true,
            steps: None,
            runs: BTreeMap::new(),
            record: None,
            fetched: Mutex::default(),
            n_hits: AtomicUsize::new(0),
            n_missing: AtomicUsize::new(0),
            n_solved: AtomicUsize::new(0),
            n_confirmed: AtomicUsize::new(0),
            n_uploaded: AtomicUsize::new(0),
            has_written: AtomicBool::new(false),
            is_shared_distrusted: AtomicBool::new(false),
            problems: Mutex::default(),
        }
    }

    /// Creates a disabled cache, which neither reads nor writes.
    pub fn off() -> Self {
        Self::new(Mode::Off, Path::new(""))
    }

    /// Sets the percentage of cache hits that [`Mode::Verify`] solves again.
    #[must_use]
    pub fn with_sample(self, sample: u8) -> Self {
        Self { sample, ..self }
    }

    /// Sets the percentage of spot checks (solving again locally) on results from a shared cache, whether
    /// fetched in this run or an earlier one.
    #[must_use]
    pub fn with_spot_checks(self, percent: u8) -> Self {
        Self { spot_checker: SpotChecker::new(percent), ..self }
    }

    /// Adds a shared cache. If it is writable, hints are disabled, because other users could not reproduce a
    /// result that depends on one.
    #[must_use]
    pub fn with_shared(self, shared: Box<dyn SharedCache>) -> Self {
        let has_hints = self.has_hints && !shared.may_write();
        Self { shared: Some(shared), has_hints, ..self }
    }

    /// Disables hints, so that each cost is that of solving the query from scratch.
    #[must_use]
    pub fn without_hints(self) -> Self {
        Self { has_hints: false, ..self }
    }

    /// Adds results from saved runs, which are used in every mode.
    #[must_use]
    pub fn with_runs(self, runs: BTreeMap<Key, Entry>) -> Self {
        Self { runs, ..self }
    }

    /// Records all results of the run until [`Cache::take_record`] is called.
    #[must_use]
    pub fn recording(self) -> Self {
        Self { record: Some(Mutex::default()), ..self }
    }

    /// Takes the recorded results.
    pub fn take_record(&self) -> BTreeMap<Key, Entry> {
        self.record.as_ref().map_or_default(|record| std::mem::take(&mut *locked(record)))
    }

    /// The number of results from the cache, and the number from the solver.
    pub fn counts(&self) -> (usize, usize) {
        (self.n_hits.load(Ordering::Relaxed), self.n_solved.load(Ordering::Relaxed))
    }

    /// The problems so far.
    pub fn problems(&self) -> CacheProblems {
        locked(&self.problems).clone()
    }

    /// Renders the text for standard error: warnings and, if `has_counts`, hit statistics.
    pub fn render_summary(&self, has_counts: bool) -> String {
        let CacheProblems { damaged, unwritable, disagreements: _ } = self.problems();
        let mut text = String::new();
        if let Some(first) = damaged.first() {
            let n = damaged.len();
            let _ = writeln!(text, "warning: ignored corrupt cache entries ({n}), such as {first}");
        }
        if let Some(problem) = unwritable {
            let _ = writeln!(text, "warning: cannot write to the cache: {problem}");
        }
        if let Some(problem) = self.shared.as_deref().and_then(SharedCache::failure_summary) {
            let _ = writeln!(text, "warning: {problem}");
        }
        if has_counts {
            let (n_kept, n_solved) = self.counts();
            let _ = writeln!(text, "solver results: {n_kept} cached, {n_solved} solved");
        }
        if has_counts && self.shared.is_some() {
            let [n_confirmed, n_given] =
                [&self.n_confirmed, &self.n_uploaded].map(|it| it.load(Ordering::Relaxed));
            let taken = counted(locked(&self.fetched).len(), "result");
            let _ =
                writeln!(text, "shared cache: {taken} fetched, {n_confirmed} verified, {n_given} uploaded");
        }
        text
    }

    /// Takes the disagreements between cache and solver, so that each is reported once.
    pub fn take_disagreements(&self) -> Vec<String> {
        std::mem::take(&mut locked(&self.problems).disagreements)
    }

    /// Whether the cache probably holds the results for this file.
    pub fn has_seen(&self, file: &Path) -> bool {
        self.reads() && !self.folder.hint(&file_hint_name(file)).is_empty()
    }

    /// Records that the cache holds the results for this file.
    pub fn mark_seen(&self, file: &Path) {
        let has_new_results = self.has_written.load(Ordering::Relaxed) || !locked(&self.fetched).is_empty();
        if self.writes() && has_new_results && !self.has_seen(file) {
            let noted = self.folder.store_hint(&file_hint_name(file), &[file.display().to_string()]);
            self.record_write(noted);
        }
    }

    /// Whether a result from the shared cache was found to be wrong, in which case none of its results is
    /// trusted.
    pub fn is_shared_distrusted(&self) -> bool {
        self.is_shared_distrusted.load(Ordering::Relaxed)
    }

    /// Finishes a run: stores the results fetched from the shared cache and, if anything was written, evicts
    /// old entries, at most once a day.
    pub fn finish_run(&self) {
        if self.writes() && self.is_shared_distrusted() {
            self.record_write(self.folder.remove_shared());
        } else if self.writes() {
            for entry in locked(&self.fetched).values() {
                self.record_write(self.folder.store_entry(entry));
            }
        }
        if self.writes() && self.has_written.load(Ordering::Relaxed) && self.folder.is_eviction_due() {
            let swept = self.folder.evict(MAX_AGE, MAX_BYTES).map(|_| ());
            self.record_write(swept);
        }
    }

    /// The text stored under `name` by [`Self::store_report`], if the mode allows skipping the solver.
    pub fn report(&self, name: &str) -> Option<String> {
        (self.mode != Mode::Enforce).then(|| self.kernel_results(name)).flatten()
    }

    /// The same for the results of the kernel's check, without which an enforced cache could prove nothing.
    pub fn kernel_results(&self, name: &str) -> Option<String> {
        let is_used = matches!(self.mode, Mode::Read | Mode::Rw | Mode::Enforce) && self.shared.is_none();
        let stored = self.folder.memo(name).ok()?.filter(|_| is_used)?;
        String::from_utf8(entry::verify_checksum(REPORT, &stored).ok()?.to_vec()).ok()
    }

    /// Stores a text, such as the report of a failed run or the results of the kernel's queries. `name` must cover
    /// everything that it depends on.
    pub fn store_report(&self, name: &str, text: &str) {
        if self.mode == Mode::Rw && self.shared.is_none() {
            self.record_write(self.folder.store_memo(name, &entry::add_checksum(REPORT, text.as_bytes())));
        }
    }

    /// The results of the queries for written proofs: those under a name, and those of saved runs.
    pub fn step_results(&self, name: &str) -> String {
        self.report(name).unwrap_or_default() + &self.recorded_steps()
    }

    /// Adds such results. A run that is stopped or selects theorems needs few, so the most recent of the others stay.
    pub fn store_step_results(&self, name: &str, results: &str) {
        let earlier = self.report(name).unwrap_or_default();
        let lines: indexmap::IndexSet<&str> = results
            .split_inclusive('\n')
            .chain(earlier.split_inclusive('\n').take(MAX_EARLIER_STEPS))
            .collect();
        self.store_report(name, &lines.into_iter().collect::<String>());
        if let Some(mut recorded) = self.steps.as_ref().and_then(|it| it.lock().ok()) {
            recorded.push_str(results);
        }
    }

    /// Keeps the results of the queries for written proofs in memory, starting with those of saved runs.
    #[must_use]
    pub fn with_steps(mut self, results: String) -> Self {
        self.steps = Some(Mutex::new(results));
        self
    }

    /// The results that are kept since [`Self::with_steps`].
    pub fn recorded_steps(&self) -> String {
        self.steps.as_ref().and_then(|it| Some(it.lock().ok()?.clone())).unwrap_or_default()
    }

    /// Whether the mode forbids running the solver.
    pub fn is_enforced(&self) -> bool {
        self.mode == Mode::Enforce
    }

    /// Whether it is enforced, and has lacked a result.
    pub fn has_missed(&self) -> bool {
        self.n_missing.load(Ordering::Relaxed) > 0
    }

    /// Whether it is enforced, and has lacked every result that it was asked for. No search can succeed then.
    pub fn has_only_missed(&self) -> bool {
        self.has_missed() && self.n_hits.load(Ordering::Relaxed) == 0
    }

    /// Whether results may have been obtained with a previous unsat core as a hint.
    pub fn has_hints(&self) -> bool {
        self.has_hints
    }

    fn reads(&self) -> bool {
        match self.mode {
            Mode::Off => false,
            Mode::Read | Mode::Rw | Mode::Enforce | Mode::Verify => true,
        }
    }

    fn writes(&self) -> bool {
        match self.mode {
            Mode::Off | Mode::Read | Mode::Enforce => false,
            Mode::Rw | Mode::Verify => true,
        }
    }

    /// Looks up a job in the saved runs and the local folder.
    fn look_up(&self, key: Key, job: &Job) -> Option<CacheHit> {
        if let Some(entry) = self.runs.get(&key) {
            let discharged = entry.clone().into_discharged(&job.vc).ok()?;
            return Some(CacheHit { discharged, origin: Origin::Local });
        }
        if !self.reads() {
            return None;
        }
        let found = self.folder.load_entry(key).and_then(|found| {
            let usable = found.filter(|entry| self.has_hints || !entry.had_hint);
            let known = |entry: Entry| {
                let origin = if entry.is_shared { Origin::SharedBefore } else { Origin::Local };
                entry.into_discharged(&job.vc).map(|discharged| CacheHit { discharged, origin })
            };
            usable.map(known).transpose()
        });
        match found {
            Ok(Some(known)) => {
                if self.writes() {
                    self.folder.touch(key);
                }
                Some(known)
            }
            Ok(None) => None,
            Err(problem) => {
                locked(&self.problems).damaged.push(problem);
                None
            }
        }
    }

    /// Looks up in the shared cache the jobs that missed locally.
    fn look_up_shared(
        &self,
        jobs: &[Job],
        is_failure_final: &(dyn Fn(usize) -> bool + Sync),
        known: &mut [(Key, Option<CacheHit>)],
    ) {
        let Some(shared) = self.shared.as_ref().filter(|_| self.reads() && !self.is_shared_distrusted())
        else {
            return;
        };
        let missing = known.iter().filter(|(_, known)| known.is_none()).map(|(key, _)| *key);
        let found = shared.fetch(&missing.collect::<BTreeSet<Key>>());
        for (position, (key, known)) in known.iter_mut().enumerate() {
            let Some(Ok(entry)) = found.get(key).filter(|_| known.is_none()) else { continue };
            // Skip results that depend on a hint, which cannot be verified, and results that should never
            // have been cached.
            let is_shareable = |it: &Entry| !it.had_hint && (it.is_proved() || is_failure_final(position));
            let entry = entry.clone().into_cacheable(true).filter(is_shareable);
            let Some(entry) = entry.map(|entry| Entry { is_shared: true, ..entry }) else { continue };
            match entry.clone().into_discharged(&jobs[position].vc) {
                Ok(discharged) => {
                    locked(&self.fetched).insert(*key, entry);
                    *known = Some(CacheHit { discharged, origin: Origin::SharedNow });
                }
                Err(problem) => {
                    locked(&self.problems).damaged.push(format!("shared cache entry {key}: {problem}"));
                }
            }
        }
        locked(&self.problems).damaged.extend(found.into_values().filter_map(Result::err));
    }

    /// The indices of the cache hits that are solved again as a check.
    fn hits_to_verify(&self, known: &[(Key, Option<CacheHit>)]) -> BTreeSet<usize> {
        let all = known.iter().enumerate();
        let all = all.filter_map(|(position, (key, known))| Some((position, *key, known.as_ref()?.origin)));
        let all: Vec<(usize, Key, Origin)> = all.collect();
        let sample =
            all.iter().filter(|(_, key, _)| self.is_in_sample(*key)).map(|(position, _, _)| *position);
        sample.chain(self.spot_checker.choose(&all)).collect()
    }

    /// Writes a cacheable solver result to the local folder, with its hint, if any.
    fn store(&self, entry: &Entry, hint: Option<(&str, &[String])>) {
        let mut written = self.folder.store_entry(entry);
        if let (Ok(()), Some((name, labels))) = (&written, hint) {
            written = self.folder.store_hint(name, labels);
        }
        self.record_write(written);
    }

    /// Uploads solver results to the shared cache.
    fn upload(&self, entries: &[Entry]) {
        let writable =
            self.shared.as_ref().filter(|shared| shared.may_write() && !self.is_shared_distrusted());
        if let Some(shared) = writable {
            self.n_uploaded.fetch_add(shared.upload(entries), Ordering::Relaxed);
        }
    }

    fn record_write(&self, written: std::io::Result<()>) {
        match written {
            Ok(()) => self.has_written.store(true, Ordering::Relaxed),
            Err(error) => {
                let problem = || format!("{}: {error}", self.folder.path().display());
                locked(&self.problems).unwritable.get_or_insert_with(problem);
            }
        }
    }

    /// Whether a result is in the sample that [`Mode::Verify`] solves again.
    fn is_in_sample(&self, key: Key) -> bool {
        self.mode == Mode::Verify && u32::from(key.bytes()[0]) * 100 < u32::from(self.sample) * 256
    }

    /// Checks a cached result against a fresh solver result.
    fn compare(&self, job: &Job, key: Key, hit: &CacheHit, solved: &Discharged) {
        let [is_proved, is_proved_again] =
            [&hit.discharged, solved].map(|it| deterministic_verdict(&Entry::new(key, &job.vc, it)));
        let (Some(is_proved), Some(is_proved_again)) = (is_proved, is_proved_again) else { return };
        if hit.discharged.had_hint && is_proved && !has_model(solved) {
            // Without the same hint the solver may legitimately give up.
            return;
        }
        let is_shared = hit.origin != Origin::Local;
        if is_proved == is_proved_again {
            if is_shared {
                self.confirm(key, &Entry::new(key, &job.vc, &hit.discharged));
            }
            return;
        }
        let word = |is_proved: bool| if is_proved { "proved" } else { "not proved" };
        let cache = if is_shared { "the shared cache" } else { "the cache" };
        let problem = format!(
            "`{}`: {cache} reports it as {}, but the solver reports it as {}",
            job.id,
            word(is_proved),
            word(is_proved_again)
        );
        locked(&self.problems).disagreements.push(problem);
        if is_shared {
            self.is_shared_distrusted.store(true, Ordering::Relaxed);
            if let Some(shared) = &self.shared {
                shared.disable();
            }
        }
    }

    /// Records that the solver confirmed a result from a shared cache.
    fn confirm(&self, key: Key, entry: &Entry) {
        self.n_confirmed.fetch_add(1, Ordering::Relaxed);
        match locked(&self.fetched).get_mut(&key) {
            Some(taken) => taken.is_shared = false,
            None if self.writes() => self.record_write(self.folder.store_entry(entry)),
            None => {}
        }
    }
}

/// Whether an entry proves its verification condition. Returns `None` if the result is not deterministic,
/// such as a timeout.
fn deterministic_verdict(entry: &Entry) -> Option<bool> {
    let is_proved = entry.is_proved();
    entry.clone().into_cacheable(true).map(|_| is_proved)
}

fn has_model(discharged: &Discharged) -> bool {
    matches!(discharged.outcome, Outcome::NotProved(NotProved::Satisfiable(_)))
}

fn locked<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// The name under which a file is recorded among the hints.
fn file_hint_name(file: &Path) -> String {
    let whole = std::fs::canonicalize(file).unwrap_or_else(|_| file.to_owned());
    format!("file {}", whole.display())
}

/// The user's default cache folder. Returns `None` if the environment names neither a cache folder nor a home
/// folder.
pub fn default_folder() -> Option<PathBuf> {
    platform::files::cache_folder("paxprove")
}
