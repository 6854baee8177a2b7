//! The on-disk cache: one small file for each solver result, each hint (a previous unsat core) and each
//! module memo (a text about one module, such as its stored proof).
//!
//! Invariants: files are written atomically, under a temporary name first, so concurrent or killed runs never
//! leave a partial file under its final name. Any failure here costs at most a cache hit.

use std::fs::{self, File};
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Once};
use std::time::{Duration, SystemTime};

use platform::files::create_private_folder;
use solver::canonical::Key;

use crate::entry::{Entry, decode_hint, encode_hint};

/// The name of the folder for this format version.
pub const VERSION: &str = "answers-1";
/// The maximum size of a cache file. A larger one counts as damaged.
pub const MAX_BYTES: u64 = 16 << 20;
/// The name prefix of temporary files.
const TEMP_PREFIX: &str = ".new-";
/// The minimum interval between updates of an entry's last-use time, so that most hits write nothing.
const TOUCH_INTERVAL: Duration = Duration::from_hours(24);
/// The age at which a temporary file counts as abandoned.
const ABANDONED_AFTER: Duration = Duration::from_hours(1);

/// The subfolders for results, hints and module memos.
const KINDS: [&str; 3] = ["a", "h", "m"];

/// A cache folder.
#[derive(Clone, Debug)]
pub struct CacheFolder {
    root: PathBuf,
    closing: Arc<Once>,
}

/// The statistics of a cache folder.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct CacheStatistics {
    /// The number of solver results.
    pub n_answers: usize,
    /// The number of hints.
    pub n_hints: usize,
    /// The number of module memos.
    pub n_memos: usize,
    /// The total size in bytes.
    pub n_bytes: u64,
}

/// The summary of an eviction pass.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct EvictionSummary {
    /// Files removed.
    pub n_removed: usize,
    /// Bytes removed.
    pub n_bytes: u64,
    /// The remaining contents.
    pub remaining: CacheStatistics,
}

/// A file in the cache folder, with its size and last-use time.
#[derive(Clone, Debug)]
struct CacheFile {
    path: PathBuf,
    n_bytes: u64,
    used: SystemTime,
}

impl CacheFolder {
    /// The cache folder for this format version under `root`. It is created on the first write.
    pub fn new(root: &Path) -> Self {
        Self { root: root.join(VERSION), closing: Arc::new(Once::new()) }
    }

    /// The path of the folder.
    pub fn path(&self) -> &Path {
        &self.root
    }

    /// Looks up an entry. Returns an error if its file exists but is unusable.
    pub fn load_entry(&self, key: Key) -> Result<Option<Entry>, String> {
        let path = self.entry_path(key);
        let found = read(&path).and_then(|text| text.map(|text| Entry::from_bytes(&text, key)).transpose());
        found.map_err(|problem| format!("{}: {problem}", path.display()))
    }

    /// Writes an entry.
    pub fn store_entry(&self, entry: &Entry) -> io::Result<()> {
        let text = entry.to_bytes().map_err(io::Error::other)?;
        self.write(&self.entry_path(entry.key), &text)
    }

    /// Removes the entries that came from a shared cache and have not been solved locally since.
    pub fn remove_shared(&self) -> io::Result<()> {
        let mut shared = self.entries().flatten().filter(|entry| entry.is_shared);
        shared.try_for_each(|entry| fs::remove_file(self.entry_path(entry.key)))
    }

    /// Updates an entry's last-use time, which delays its eviction.
    pub fn touch(&self, key: Key) {
        let path = self.entry_path(key);
        let is_old = |file: &File| {
            file.metadata().and_then(|it| it.modified()).is_ok_and(|time| age(time) > TOUCH_INTERVAL)
        };
        if let Ok(file) = File::options().append(true).open(path)
            && is_old(&file)
        {
            // If this fails, the entry is at worst evicted early and solved again.
            let _ = file.set_modified(SystemTime::now());
        }
    }

    /// The labels of the unsat core stored under `name`; empty if it is missing or unusable.
    pub fn hint(&self, name: &str) -> Vec<String> {
        let text = read(&self.named_path("h", name)).ok().flatten();
        text.and_then(|text| decode_hint(&text).ok()).unwrap_or_default()
    }

    /// Stores the labels of an unsat core under `name`.
    pub fn store_hint(&self, name: &str, labels: &[String]) -> io::Result<()> {
        self.write(&self.named_path("h", name), &encode_hint(labels).map_err(io::Error::other)?)
    }

    /// Reads the memo stored under `name`.
    pub fn memo(&self, name: &str) -> Result<Option<Vec<u8>>, String> {
        let path = self.named_path("m", name);
        read(&path).map_err(|problem| format!("{}: {problem}", path.display()))
    }

    /// Stores a memo under `name`.
    pub fn store_memo(&self, name: &str, text: &[u8]) -> io::Result<()> {
        self.write(&self.named_path("m", name), text)
    }

    /// Iterates over all entries, yielding an error for each damaged one.
    pub fn entries(&self) -> impl Iterator<Item = Result<Entry, String>> {
        self.files("a").into_iter().map(|file| {
            let entry =
                read(&file.path).and_then(|text| Entry::from_bytes_any_key(&text.unwrap_or_default()));
            let entry = entry.and_then(|entry| {
                let has_matching_path = self.entry_path(entry.key) == file.path;
                if has_matching_path { Ok(entry) } else { Err("it belongs to a different query".to_owned()) }
            });
            entry.map_err(|problem| format!("{}: {problem}", file.path.display()))
        })
    }

    /// Counts the files and bytes in the cache.
    pub fn contents(&self) -> CacheStatistics {
        let [answers, hints, memos] = KINDS.map(|kind| self.files(kind));
        let n_bytes = [&answers, &hints, &memos].into_iter().flatten().map(|file| file.n_bytes).sum();
        CacheStatistics { n_answers: answers.len(), n_hints: hints.len(), n_memos: memos.len(), n_bytes }
    }

    /// Evicts files unused for `max_age`, then the least recently used until at most `max_bytes` remain. Also
    /// removes abandoned temporary files.
    pub fn evict(&self, max_age: Duration, max_bytes: u64) -> io::Result<EvictionSummary> {
        let mut swept = EvictionSummary::default();
        let mut remove = |file: &CacheFile| match fs::remove_file(&file.path) {
            Ok(()) => {
                swept.n_removed += 1;
                swept.n_bytes += file.n_bytes;
                Ok(())
            }
            // Another process removed it first.
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
            Err(error) => Err(error),
        };
        for file in self.walk().into_iter().filter(is_temporary) {
            if age(file.used) > ABANDONED_AFTER {
                remove(&file)?;
            }
        }
        let mut files: Vec<CacheFile> = KINDS.iter().flat_map(|kind| self.files(kind)).collect();
        files.sort_by(|one, other| (one.used, &one.path).cmp(&(other.used, &other.path)));
        let mut left: u64 = files.iter().map(|file| file.n_bytes).sum();
        for file in &files {
            if age(file.used) <= max_age && left <= max_bytes {
                break;
            }
            remove(file)?;
            left -= file.n_bytes;
        }
        swept.remaining = self.contents();
        Ok(swept)
    }

    /// Whether the last sweep was more than a day ago. Returning true resets the timer, so the caller is
    /// expected to sweep.
    pub fn is_eviction_due(&self) -> bool {
        let path = self.root.join("swept");
        let is_recent =
            fs::metadata(&path).and_then(|it| it.modified()).is_ok_and(|time| age(time) <= TOUCH_INTERVAL);
        !is_recent && self.write(&path, b"").is_ok()
    }

    /// Writes a file atomically. Only this user can read it, since it may have values that a module has read.
    fn write(&self, path: &Path, text: &[u8]) -> io::Result<()> {
        // An earlier release has left the folder open. That of another user is theirs to close.
        self.closing.call_once(|| drop(create_private_folder(&self.root)));

        let folder = path.parent().ok_or(io::ErrorKind::InvalidInput)?;
        let temporary_file = || tempfile::Builder::new().prefix(TEMP_PREFIX).tempfile_in(folder);
        let mut new =
            temporary_file().or_else(|_| create_private_folder(folder).and_then(|()| temporary_file()))?;
        new.write_all(text)?;
        new.persist(path).map_err(|error| error.error)?;
        Ok(())
    }

    fn entry_path(&self, key: Key) -> PathBuf {
        let name = key.to_string();
        self.root.join("a").join(&name[..2]).join(&name[2..])
    }

    /// The path of the file of the given kind for `name`.
    fn named_path(&self, kind: &str, name: &str) -> PathBuf {
        let name = blake3::hash(name.as_bytes()).to_hex();
        self.root.join(kind).join(&name[..2]).join(&name[2..])
    }

    /// The completely written files of one kind, sorted by name.
    fn files(&self, kind: &str) -> Vec<CacheFile> {
        let folder = self.root.join(kind);
        let mut files: Vec<CacheFile> = self
            .walk()
            .into_iter()
            .filter(|file| file.path.starts_with(&folder) && !is_temporary(file))
            .collect();
        files.sort_by(|one, other| one.path.cmp(&other.path));
        files
    }

    /// All files two levels below the root. Folders that cannot be listed are skipped.
    fn walk(&self) -> Vec<CacheFile> {
        let list =
            |folder: PathBuf| fs::read_dir(folder).into_iter().flatten().flatten().map(|entry| entry.path());
        let kinds = KINDS.into_iter().map(|kind| self.root.join(kind));
        let paths = kinds.flat_map(list).flat_map(list);
        let found = |path: PathBuf| {
            let metadata = fs::metadata(&path).ok().filter(fs::Metadata::is_file)?;
            Some(CacheFile { path, n_bytes: metadata.len(), used: metadata.modified().ok()? })
        };
        paths.filter_map(found).collect()
    }
}

fn is_temporary(file: &CacheFile) -> bool {
    file.path.file_name().is_some_and(|name| name.to_string_lossy().starts_with(TEMP_PREFIX))
}

/// The time elapsed since `time`; zero if it is in the future.
fn age(time: SystemTime) -> Duration {
    time.elapsed().unwrap_or_default()
}

/// Reads a file; `None` if it does not exist.
fn read(path: &Path) -> Result<Option<Vec<u8>>, String> {
    match fs::read(path) {
        Ok(text) if text.len() as u64 > MAX_BYTES => Err("it is too large".to_owned()),
        Ok(text) => Ok(Some(text)),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        Err(error) => Err(format!("it cannot be read: {error}")),
    }
}
