//! The cache of solver results. An unchanged verification condition is not solved again, and a changed one is
//! first tried with its previous unsat core, called a hint.
//!
//! Invariants: a result is looked up by the [`Key`] of its query, which covers everything that the result may
//! depend on. An unreadable or incomplete entry is a cache miss. An undecided result is never cached for an
//! obligation that a proof needs. If two results for one query conflict, the run ends with an internal error,
//! and no result from a shared cache is kept.
//!
//! NOTE(final failures): a speculative obligation that fails costs time in every run, and so does a vacuity
//! check that finds no contradiction. Their failures are cached if they are deterministic
//! ([`Entry::into_cacheable`]). At worst such an entry hides a proof that the speculative obligation would
//! have enabled; it never proves anything.

pub mod archive;
pub mod asking;
pub mod entry;
pub mod failures;
pub mod folder;
pub mod memo;
#[cfg(feature = "shared-cache")]
pub mod shared;
pub mod spot;
#[cfg(any(test, not(feature = "shared-cache")))]
pub mod unshared;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use anyhow::Result;
use solver::canonical::Key;
use solver::discharge::{Discharged, Job, NotProved, Outcome};

use crate::words::counted;
use entry::Entry;
use folder::Folder;
use memo::{Identity, Memo};
#[cfg(feature = "shared-cache")]
use shared::Shared;
use spot::{Origin, Spot};
#[cfg(not(feature = "shared-cache"))]
use unshared::Shared;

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

/// How a shared cache is used.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SharedMode {
    /// Results are read.
    Read,
    /// Results are read, and locally solved results are uploaded.
    Rw,
}

/// The default time after which an unused entry is evicted.
pub const MAX_AGE: Duration = Duration::from_secs(30 * 24 * 60 * 60);
/// The default size limit of the cache, in bytes.
pub const MAX_BYTES: u64 = 512 << 20;
/// The default percentage of cache hits that are solved again for verification.
pub const SAMPLE: u8 = 10;

/// A cache of solver results, with the statistics and problems of the current run.
#[derive(Debug)]
pub struct Cache {
    mode: Mode,
    folder: Folder,
    /// The cache shared with other users and machines, if any.
    shared: Option<Shared>,
    spot: Spot,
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
    taken: Mutex<BTreeMap<Key, Entry>>,
    n_kept: AtomicUsize,
    n_solved: AtomicUsize,
    n_confirmed: AtomicUsize,
    n_given: AtomicUsize,
    has_written: AtomicBool,
    is_deceived: AtomicBool,
    troubles: Mutex<Troubles>,
}

/// Descriptions of the problems that the cache encountered.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Troubles {
    /// Entries that could not be used.
    pub damaged: Vec<String>,
    /// The first write error, if any.
    pub unwritable: Option<String>,
    /// Cached results that the solver contradicted.
    pub disagreements: Vec<String>,
}

/// A cache hit.
#[derive(Clone, Debug)]
struct Known {
    discharged: Discharged,
    origin: Origin,
}

impl Cache {
    /// Creates a cache stored under `root`.
    pub fn new(mode: Mode, root: &Path) -> Self {
        Self {
            mode,
            folder: Folder::new(root),
            shared: None,
            spot: Spot::new(spot::SAMPLE),
            sample: SAMPLE,
            has_hints: true,
            runs: BTreeMap::new(),
            record: None,
            taken: Mutex::default(),
            n_kept: AtomicUsize::new(0),
            n_solved: AtomicUsize::new(0),
            n_confirmed: AtomicUsize::new(0),
            n_given: AtomicUsize::new(0),
            has_written: AtomicBool::new(false),
            is_deceived: AtomicBool::new(false),
            troubles: Mutex::default(),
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

    /// Sets the percentage of spot checks on results from a shared cache, whether fetched in this run or an
    /// earlier one.
    #[must_use]
    pub fn with_spot(self, percent: u8) -> Self {
        Self { spot: Spot::new(percent), ..self }
    }

    /// Adds a shared cache. If it is writable, hints are disabled, because other users could not reproduce a
    /// result that depends on one.
    #[must_use]
    pub fn with_shared(self, shared: Shared) -> Self {
        let has_hints = self.has_hints && !shared.may_write();
        Self { shared: Some(shared), has_hints, ..self }
    }

    /// Opens the shared cache at `url` and adds it.
    pub fn sharing(self, url: &str, mode: SharedMode) -> Result<Self> {
        Ok(self.with_shared(Shared::open(url, mode)?))
    }

    /// Disables hints, so that each cost is that of solving the condition from scratch.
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
        self.record.as_ref().map(|record| std::mem::take(&mut *locked(record))).unwrap_or_default()
    }

    /// The number of results from the cache, and the number from the solver.
    pub fn counts(&self) -> (usize, usize) {
        (self.n_kept.load(Ordering::Relaxed), self.n_solved.load(Ordering::Relaxed))
    }

    /// The problems so far.
    pub fn troubles(&self) -> Troubles {
        locked(&self.troubles).clone()
    }

    /// Renders the text for standard error: warnings and, if `has_counts`, hit statistics.
    pub fn told(&self, has_counts: bool) -> String {
        let Troubles { damaged, unwritable, disagreements: _ } = self.troubles();
        let mut text = String::new();
        if let Some(first) = damaged.first() {
            let n = damaged.len();
            let _ = writeln!(text, "warning: ignored corrupt cache entries ({n}), such as {first}");
        }
        if let Some(problem) = unwritable {
            let _ = writeln!(text, "warning: cannot write to the cache: {problem}");
        }
        if let Some(problem) = self.shared.as_ref().and_then(Shared::trouble) {
            let _ = writeln!(text, "warning: {problem}");
        }
        if has_counts {
            let (n_kept, n_solved) = self.counts();
            let _ = writeln!(text, "solver results: {n_kept} cached, {n_solved} solved");
        }
        if has_counts && self.shared.is_some() {
            let [n_confirmed, n_given] =
                [&self.n_confirmed, &self.n_given].map(|it| it.load(Ordering::Relaxed));
            let taken = counted(locked(&self.taken).len(), "result");
            let _ =
                writeln!(text, "shared cache: {taken} fetched, {n_confirmed} verified, {n_given} uploaded");
        }
        text
    }

    /// Takes the disagreements between cache and solver, so that each is reported once.
    pub fn take_disagreements(&self) -> Vec<String> {
        std::mem::take(&mut locked(&self.troubles).disagreements)
    }

    /// Whether the cache probably holds the results for this file.
    pub fn has_seen(&self, file: &Path) -> bool {
        self.reads() && !self.folder.hint(&of_file(file)).is_empty()
    }

    /// Records that the cache holds the results for this file.
    pub fn note_seen(&self, file: &Path) {
        let is_news = self.has_written.load(Ordering::Relaxed) || !locked(&self.taken).is_empty();
        if self.writes() && is_news && !self.has_seen(file) {
            let noted = self.folder.keep_hint(&of_file(file), &[file.display().to_string()]);
            self.note_write(noted);
        }
    }

    /// Whether a result from the shared cache was found to be wrong, in which case none of its results is
    /// trusted.
    pub fn is_deceived(&self) -> bool {
        self.is_deceived.load(Ordering::Relaxed)
    }

    /// Finishes a run: stores the results fetched from the shared cache and, if anything was written, evicts
    /// old entries, at most once a day.
    pub fn tidy_up(&self) {
        if self.writes() && self.is_deceived() {
            self.note_write(self.folder.remove_shared());
        } else if self.writes() {
            for entry in locked(&self.taken).values() {
                self.note_write(self.folder.keep(entry));
            }
        }
        if self.writes() && self.has_written.load(Ordering::Relaxed) && self.folder.is_due() {
            let swept = self.folder.sweep(MAX_AGE, MAX_BYTES).map(|_| ());
            self.note_write(swept);
        }
    }

    /// Loads the memo of a whole module. Returns `None` if results must be looked up individually.
    pub fn memo(&self, identity: &Identity<'_>) -> Option<Memo> {
        let is_used = match self.mode {
            Mode::Off | Mode::Verify => false,
            Mode::Read | Mode::Rw | Mode::Enforce => self.record.is_none() && self.runs.is_empty(),
        };
        let name = identity.name();
        is_used.then(|| {
            let known = self.folder.memo(&name).and_then(|text| match text {
                Some(text) => Memo::of_text(&text, &name),
                None => Ok(BTreeMap::new()),
            });
            let known = known.unwrap_or_else(|problem| {
                locked(&self.troubles).damaged.push(problem);
                BTreeMap::new()
            });
            Memo::new(name, known)
        })
    }

    /// Writes a module's memo, if it has new results.
    pub fn keep_memo(&self, memo: &Memo) {
        if let (true, Some(text)) = (self.writes() && !self.is_deceived(), memo.text()) {
            let kept = text.map_err(std::io::Error::other);
            self.note_write(kept.and_then(|text| self.folder.keep_memo(memo.name(), &text)));
        }
    }

    /// Whether results may have been obtained with a previous unsat core as a hint.
    pub fn has_hints(&self) -> bool {
        self.has_hints
    }

    /// Adds to the count of cache hits.
    pub fn count_kept(&self, n_answers: usize) {
        self.n_kept.fetch_add(n_answers, Ordering::Relaxed);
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
    fn recall(&self, key: Key, job: &Job) -> Option<Known> {
        if let Some(entry) = self.runs.get(&key) {
            let discharged = entry.clone().discharged(&job.vc).ok()?;
            return Some(Known { discharged, origin: Origin::Here });
        }
        if !self.reads() {
            return None;
        }
        let found = self.folder.answer(key).and_then(|found| {
            let usable = found.filter(|entry| self.has_hints || !entry.had_hint);
            let known = |entry: Entry| {
                let origin = if entry.is_shared { Origin::SharedBefore } else { Origin::Here };
                entry.discharged(&job.vc).map(|discharged| Known { discharged, origin })
            };
            usable.map(known).transpose()
        });
        match found {
            Ok(Some(known)) => {
                if self.writes() {
                    self.folder.note_use(key);
                }
                Some(known)
            }
            Ok(None) => None,
            Err(problem) => {
                locked(&self.troubles).damaged.push(problem);
                None
            }
        }
    }

    /// Looks up in the shared cache the jobs that missed locally.
    fn ask_others(
        &self,
        jobs: &[Job],
        is_failure_final: &(dyn Fn(usize) -> bool + Sync),
        known: &mut [(Key, Option<Known>)],
    ) {
        let Some(shared) = self.shared.as_ref().filter(|_| self.reads() && !self.is_deceived()) else {
            return;
        };
        let missing = known.iter().filter(|(_, known)| known.is_none()).map(|(key, _)| *key);
        let found = shared.answers(&missing.collect::<BTreeSet<Key>>());
        for (position, (key, known)) in known.iter_mut().enumerate() {
            let Some(Ok(entry)) = found.get(key).filter(|_| known.is_none()) else { continue };
            // Skip results that depend on a hint, which cannot be verified, and results that should never
            // have been cached.
            let entry = entry.clone().lasting(is_failure_final(position)).filter(|entry| !entry.had_hint);
            let Some(entry) = entry.map(|entry| Entry { is_shared: true, ..entry }) else { continue };
            match entry.clone().discharged(&jobs[position].vc) {
                Ok(discharged) => {
                    locked(&self.taken).insert(*key, entry);
                    *known = Some(Known { discharged, origin: Origin::SharedNow });
                }
                Err(problem) => {
                    locked(&self.troubles).damaged.push(format!("shared cache entry {key}: {problem}"));
                }
            }
        }
        locked(&self.troubles).damaged.extend(found.into_values().filter_map(Result::err));
    }

    /// The indices of the cache hits that are solved again as a check.
    fn doubted(&self, known: &[(Key, Option<Known>)]) -> BTreeSet<usize> {
        let all = known.iter().enumerate();
        let all = all.filter_map(|(position, (key, known))| Some((position, *key, known.as_ref()?.origin)));
        let all: Vec<(usize, Key, Origin)> = all.collect();
        let sample =
            all.iter().filter(|(_, key, _)| self.is_in_sample(*key)).map(|(position, _, _)| *position);
        sample.chain(self.spot.choose(&all)).collect()
    }

    /// Writes a cacheable solver result to the local folder, with its hint, if any.
    fn keep(&self, entry: &Entry, hint: Option<(&str, &[String])>) {
        let mut kept = self.folder.keep(entry);
        if let (Ok(()), Some((name, labels))) = (&kept, hint) {
            kept = self.folder.keep_hint(name, labels);
        }
        self.note_write(kept);
    }

    /// Uploads solver results to the shared cache.
    fn give(&self, entries: &[Entry]) {
        let writable = self.shared.as_ref().filter(|shared| shared.may_write() && !self.is_deceived());
        if let Some(shared) = writable {
            self.n_given.fetch_add(shared.keep(entries), Ordering::Relaxed);
        }
    }

    fn note_write(&self, written: std::io::Result<()>) {
        match written {
            Ok(()) => self.has_written.store(true, Ordering::Relaxed),
            Err(error) => {
                let problem = || format!("{}: {error}", self.folder.path().display());
                locked(&self.troubles).unwritable.get_or_insert_with(problem);
            }
        }
    }

    /// Whether a result is in the sample that [`Mode::Verify`] solves again.
    fn is_in_sample(&self, key: Key) -> bool {
        self.mode == Mode::Verify && u32::from(key.bytes()[0]) * 100 < u32::from(self.sample) * 256
    }

    /// Checks a cached result against a fresh solver result.
    fn compare(&self, job: &Job, key: Key, known: &Known, solved: &Discharged) {
        let [is_proved, is_proved_again] =
            [&known.discharged, solved].map(|it| says(&Entry::new(key, &job.vc, it)));
        let (Some(is_proved), Some(is_proved_again)) = (is_proved, is_proved_again) else { return };
        if known.discharged.had_hint && is_proved && !has_model(solved) {
            // Without the same hint the solver may legitimately give up.
            return;
        }
        let is_shared = known.origin != Origin::Here;
        if is_proved == is_proved_again {
            if is_shared {
                self.confirm(key, &Entry::new(key, &job.vc, &known.discharged));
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
        locked(&self.troubles).disagreements.push(problem);
        if is_shared {
            self.is_deceived.store(true, Ordering::Relaxed);
            self.shared.iter().for_each(Shared::leave);
        }
    }

    /// Records that the solver confirmed a result from a shared cache.
    fn confirm(&self, key: Key, own: &Entry) {
        self.n_confirmed.fetch_add(1, Ordering::Relaxed);
        match locked(&self.taken).get_mut(&key) {
            Some(taken) => taken.is_shared = false,
            None if self.writes() => self.note_write(self.folder.keep(own)),
            None => {}
        }
    }
}

/// Whether an entry proves its condition. Returns `None` if the result is not deterministic, such as a
/// timeout.
fn says(entry: &Entry) -> Option<bool> {
    let is_proved = entry.is_proved();
    entry.clone().lasting(true).map(|_| is_proved)
}

fn has_model(discharged: &Discharged) -> bool {
    matches!(discharged.outcome, Outcome::NotProved(NotProved::Satisfiable(_)))
}

fn locked<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// The name under which a file is recorded among the hints.
fn of_file(file: &Path) -> String {
    let whole = std::fs::canonicalize(file).unwrap_or_else(|_| file.to_owned());
    format!("file {}", whole.display())
}

/// The user's default cache folder, following the XDG convention. Returns `None` if the environment names
/// neither a cache folder nor a home folder.
pub fn usual_folder() -> Option<PathBuf> {
    let variable = |name: &str| std::env::var_os(name).map(PathBuf::from).filter(|path| path.is_absolute());
    let caches = variable("XDG_CACHE_HOME").or_else(|| Some(variable("HOME")?.join(".cache")));
    caches.map(|folder| folder.join("paxprove"))
}
