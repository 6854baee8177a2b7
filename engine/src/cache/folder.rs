//! The on-disk cache: one small file for each solver result, each hint (a previous unsat core) and each
//! module memo.
//!
//! Invariants: files are written atomically, under a temporary name first, so concurrent or killed runs never
//! leave a partial file under its final name. Any failure here costs at most a cache hit.

use std::fs::{self, File};
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};

use solver::canonical::Key;

use super::entry::{Entry, hint_of_text, hint_text};

/// The name of the folder for this format version.
pub const VERSION: &str = "answers-1";
/// The maximum size of a cache file. A larger one counts as damaged.
pub const MAX_BYTES: u64 = 16 << 20;
/// The name prefix of temporary files.
const NEW: &str = ".new-";
/// The minimum interval between updates of an entry's last-use time, so that most hits write nothing.
const NOTE_AFTER: Duration = Duration::from_secs(24 * 60 * 60);
/// The age at which a temporary file counts as abandoned.
const GIVEN_UP: Duration = Duration::from_secs(60 * 60);

/// The subfolders for results, hints and module memos.
const KINDS: [&str; 3] = ["a", "h", "m"];

/// A cache folder.
#[derive(Clone, Debug)]
pub struct Folder {
    root: PathBuf,
}

/// The statistics of a cache folder.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Contents {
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
pub struct Swept {
    /// Files removed.
    pub n_removed: usize,
    /// Bytes removed.
    pub n_bytes: u64,
    /// The remaining contents.
    pub left: Contents,
}

/// A file in the cache folder, with its size and last-use time.
#[derive(Clone, Debug)]
struct Found {
    path: PathBuf,
    n_bytes: u64,
    used: SystemTime,
}

impl Folder {
    /// The cache folder for this format version under `root`. It is created on the first write.
    pub fn new(root: &Path) -> Self {
        Self { root: root.join(VERSION) }
    }

    /// The path of the folder.
    pub fn path(&self) -> &Path {
        &self.root
    }

    /// Looks up an entry. Returns an error if its file exists but is unusable.
    pub fn answer(&self, key: Key) -> Result<Option<Entry>, String> {
        let path = self.answer_path(key);
        let found = read(&path).and_then(|text| text.map(|text| Entry::of_text(&text, key)).transpose());
        found.map_err(|problem| format!("{}: {problem}", path.display()))
    }

    /// Writes an entry.
    pub fn keep(&self, entry: &Entry) -> io::Result<()> {
        let text = entry.text().map_err(io::Error::other)?;
        write(&self.answer_path(entry.key), &text)
    }

    /// Removes the entries that came from a shared cache and have not been solved locally since.
    pub fn remove_shared(&self) -> io::Result<()> {
        let mut shared = self.answers().flatten().filter(|entry| entry.is_shared);
        shared.try_for_each(|entry| fs::remove_file(self.answer_path(entry.key)))
    }

    /// Updates an entry's last-use time, which delays its eviction.
    pub fn note_use(&self, key: Key) {
        let path = self.answer_path(key);
        let is_old = |file: &File| {
            file.metadata().and_then(|it| it.modified()).is_ok_and(|time| age(time) > NOTE_AFTER)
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
        text.and_then(|text| hint_of_text(&text).ok()).unwrap_or_default()
    }

    /// Stores the labels of an unsat core under `name`.
    pub fn keep_hint(&self, name: &str, labels: &[String]) -> io::Result<()> {
        write(&self.named_path("h", name), &hint_text(labels).map_err(io::Error::other)?)
    }

    /// Reads the memo stored under `name`.
    pub fn memo(&self, name: &str) -> Result<Option<Vec<u8>>, String> {
        let path = self.named_path("m", name);
        read(&path).map_err(|problem| format!("{}: {problem}", path.display()))
    }

    /// Stores a memo under `name`.
    pub fn keep_memo(&self, name: &str, text: &[u8]) -> io::Result<()> {
        write(&self.named_path("m", name), text)
    }

    /// Iterates over all entries, yielding an error for each damaged one.
    pub fn answers(&self) -> impl Iterator<Item = Result<Entry, String>> {
        self.files("a").into_iter().map(|found| {
            let entry = read(&found.path).and_then(|text| Entry::of_any(&text.unwrap_or_default()));
            let entry = entry.and_then(|entry| {
                let is_own = self.answer_path(entry.key) == found.path;
                if is_own { Ok(entry) } else { Err("it belongs to a different query".to_owned()) }
            });
            entry.map_err(|problem| format!("{}: {problem}", found.path.display()))
        })
    }

    /// Counts the files and bytes in the cache.
    pub fn contents(&self) -> Contents {
        let [answers, hints, memos] = KINDS.map(|kind| self.files(kind));
        let n_bytes = [&answers, &hints, &memos].into_iter().flatten().map(|found| found.n_bytes).sum();
        Contents { n_answers: answers.len(), n_hints: hints.len(), n_memos: memos.len(), n_bytes }
    }

    /// Evicts files unused for `max_age`, then the least recently used until at most `max_bytes` remain. Also
    /// removes abandoned temporary files.
    pub fn sweep(&self, max_age: Duration, max_bytes: u64) -> io::Result<Swept> {
        let mut swept = Swept::default();
        let mut remove = |found: &Found| match fs::remove_file(&found.path) {
            Ok(()) => {
                swept.n_removed += 1;
                swept.n_bytes += found.n_bytes;
                Ok(())
            }
            // Another process removed it first.
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
            Err(error) => Err(error),
        };
        for found in self.walk().into_iter().filter(is_new) {
            if age(found.used) > GIVEN_UP {
                remove(&found)?;
            }
        }
        let mut files: Vec<Found> = KINDS.iter().flat_map(|kind| self.files(kind)).collect();
        files.sort_by(|one, other| (one.used, &one.path).cmp(&(other.used, &other.path)));
        let mut left: u64 = files.iter().map(|found| found.n_bytes).sum();
        for found in &files {
            if age(found.used) <= max_age && left <= max_bytes {
                break;
            }
            remove(found)?;
            left -= found.n_bytes;
        }
        swept.left = self.contents();
        Ok(swept)
    }

    /// Whether the last sweep was more than a day ago. Returning true resets the timer, so the caller is
    /// expected to sweep.
    pub fn is_due(&self) -> bool {
        let path = self.root.join("swept");
        let is_recent =
            fs::metadata(&path).and_then(|it| it.modified()).is_ok_and(|time| age(time) <= NOTE_AFTER);
        !is_recent && write(&path, b"").is_ok()
    }

    fn answer_path(&self, key: Key) -> PathBuf {
        let name = key.to_string();
        self.root.join("a").join(&name[..2]).join(&name[2..])
    }

    /// The path of the file of the given kind for `name`.
    fn named_path(&self, kind: &str, name: &str) -> PathBuf {
        let name = blake3::hash(name.as_bytes()).to_hex();
        self.root.join(kind).join(&name[..2]).join(&name[2..])
    }

    /// The completely written files of one kind, sorted by name.
    fn files(&self, kind: &str) -> Vec<Found> {
        let folder = self.root.join(kind);
        let mut files: Vec<Found> = self
            .walk()
            .into_iter()
            .filter(|found| found.path.starts_with(&folder) && !is_new(found))
            .collect();
        files.sort_by(|one, other| one.path.cmp(&other.path));
        files
    }

    /// All files two levels below the root. Folders that cannot be listed are skipped.
    fn walk(&self) -> Vec<Found> {
        let list =
            |folder: PathBuf| fs::read_dir(folder).into_iter().flatten().flatten().map(|entry| entry.path());
        let kinds = KINDS.into_iter().map(|kind| self.root.join(kind));
        let paths = kinds.flat_map(list).flat_map(list);
        let found = |path: PathBuf| {
            let about = fs::metadata(&path).ok().filter(fs::Metadata::is_file)?;
            Some(Found { path, n_bytes: about.len(), used: about.modified().ok()? })
        };
        paths.filter_map(found).collect()
    }
}

fn is_new(found: &Found) -> bool {
    found.path.file_name().is_some_and(|name| name.to_string_lossy().starts_with(NEW))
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

/// Writes a file atomically.
pub fn write(path: &Path, text: &[u8]) -> io::Result<()> {
    in_place(path, |file| file.write_all(text))
}

/// Creates a file atomically, with the content that `write` produces.
pub fn in_place(path: &Path, write: impl FnOnce(&mut File) -> io::Result<()>) -> io::Result<()> {
    let folder = path.parent().ok_or(io::ErrorKind::InvalidInput)?;
    let folder = if folder.as_os_str().is_empty() { Path::new(".") } else { folder };
    let mut new = new_file(folder).or_else(|_| {
        fs::create_dir_all(folder)?;
        new_file(folder)
    })?;
    write(new.as_file_mut())?;
    new.persist(path).map_err(|error| error.error)?;
    Ok(())
}

fn new_file(folder: &Path) -> io::Result<tempfile::NamedTempFile> {
    let mut builder = tempfile::Builder::new();
    builder.prefix(NEW);
    #[cfg(unix)]
    // Use ordinary permissions, limited only by the umask, so that the folder can be shared.
    builder.permissions(std::os::unix::fs::PermissionsExt::from_mode(0o666));
    builder.tempfile_in(folder)
}
