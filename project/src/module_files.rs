//! The files that a module reads and writes while it is model checked, and the record of those that a result
//! depends on.
//!
//! A module computes its paths, so they cannot be part of a cache key. A stored result has a list of [`FileReads`]
//! instead, and is used only if those files are unchanged.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File};
use std::io::{self, ErrorKind, Read as _};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError, Weak};

use serde::{Deserialize, Serialize};

use crate::files::{self, InputKind, WriteMode};
use crate::grants;

/// The megabytes of memory that limit the size of a file, if the caller names no other number.
const DEFAULT_MEMORY_MB: u32 = 2048;

/// A file may have one byte for this many bytes of memory, because its value is far larger than its text.
const MEMORY_PER_BYTE: u64 = 128;

/// The recordings of this process.
static RECORDINGS: Mutex<Vec<Weak<Mutex<FileReads>>>> = Mutex::new(Vec::new());

/// The file system, as a module sees it.
#[derive(Debug)]
pub struct ModuleFiles {
    /// The folder of the module, where a file is read that the working directory lacks.
    folder: PathBuf,
    may_write: bool,
    /// The canonical paths of the files that the module has replaced, and so may read.
    written: Mutex<BTreeSet<PathBuf>>,
    memory_mb: u32,
}

impl ModuleFiles {
    /// The files for the module at this path.
    pub fn new(module: &Path, may_write: bool) -> Self {
        let folder = module.parent().unwrap_or(Path::new("")).to_owned();
        Self { folder, may_write, written: Mutex::default(), memory_mb: DEFAULT_MEMORY_MB }
    }

    /// Sets the memory that limits the size of a file.
    #[must_use]
    pub fn with_memory(self, memory_mb: u32) -> Self {
        Self { memory_mb, ..self }
    }

    fn open(&self, path: &str) -> io::Result<File> {
        let path = if Path::new(path).exists() { PathBuf::from(path) } else { self.folder.join(path) };
        let path = fs::canonicalize(path)?;
        let is_own = self.written.lock().unwrap_or_else(PoisonError::into_inner).contains(&path);
        if !is_own && !grants::has_file(&path, &fs::canonicalize(self.folder.join("."))?) {
            let refusal =
                "it is hidden or outside the folder of the module; `--allow-read FOLDER` allows that";
            return Err(io::Error::new(ErrorKind::PermissionDenied, refusal));
        }
        // A device or a pipe may never end.
        if !fs::metadata(&path)?.is_file() {
            return Err(io::Error::other("it is no regular file"));
        }
        files::open(&path, InputKind::Data)
    }

    fn read_bytes(&self, path: &str) -> io::Result<Vec<u8>> {
        let (mut bytes, limit) = (Vec::new(), (u64::from(self.memory_mb) << 20) / MEMORY_PER_BYTE);
        if self.open(path)?.take(limit + 1).read_to_end(&mut bytes)? as u64 > limit {
            return Err(io::Error::other(format!(
                "it has more than {} KB; `model-check` reads up to 1/{MEMORY_PER_BYTE} of its `--memory`",
                limit >> 10
            )));
        }
        Ok(bytes)
    }

    fn current_content(&self, path: &str) -> Content {
        let hash = self.open(path).and_then(|file| Ok(blake3::Hasher::new().update_reader(file)?.finalize()));
        Content::of(hash.as_ref().copied())
    }
}

impl checker::Files for ModuleFiles {
    fn read(&self, path: &str) -> io::Result<String> {
        let bytes = self.read_bytes(path);
        record(path, &Content::of(bytes.as_deref().map(blake3::hash)));
        lang::decode::data(&bytes?)
    }

    fn write(&self, path: &str, text: &str, appends: bool) -> io::Result<()> {
        if !self.may_write {
            return Err(io::Error::other(
                "only `model-check --allow-writes` and `tlc -allowWrites` write files",
            ));
        }

        let mode = if appends { WriteMode::Append } else { WriteMode::Update };
        let is_own = !appends || !Path::new(path).exists();
        files::write_with(Path::new(path), mode, text.as_bytes())?;
        let mut written = self.written.lock().unwrap_or_else(PoisonError::into_inner);
        written.extend(is_own.then(|| fs::canonicalize(path).ok()).flatten());
        record(path, &Content::Written);
        Ok(())
    }
}

/// The content of a file that a module has read.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
enum Content {
    Hash(String),
    Missing,
    /// It could not be read, or it changed between two reads. This matches no file.
    Unknown,
    /// The module has also written it, so it is an output. This matches every file.
    Written,
}

impl Content {
    fn of(hash: Result<blake3::Hash, &io::Error>) -> Self {
        match hash {
            Ok(hash) => Self::Hash(hash.to_string()),
            Err(error) if error.kind() == ErrorKind::NotFound => Self::Missing,
            Err(_) => Self::Unknown,
        }
    }
}

/// The files that a result depends on, by the paths that the module gives.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct FileReads(BTreeMap<String, Content>);

impl FileReads {
    /// Whether no file was read.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The first file that the module at this path would now find changed. If there is none, the files count as
    /// read, because the caller goes on to use the result.
    pub fn first_changed(&self, module: &Path) -> Option<&str> {
        let files = ModuleFiles::new(module, false);
        let changed = self.0.iter().find(|(path, content)| match content {
            Content::Hash(_) | Content::Missing => files.current_content(path) != **content,
            Content::Unknown => true,
            Content::Written => false,
        });

        if changed.is_none() {
            self.0.iter().for_each(|(path, content)| record(path, content));
        }
        changed.map(|(path, _)| path.as_str())
    }

    fn add(&mut self, path: &str, content: &Content) {
        let merged = match (self.0.get(path), content) {
            (None, Content::Written) | (Some(Content::Written), _) => return,
            (Some(known), Content::Hash(_) | Content::Missing) if known != content => Content::Unknown,
            _ => content.clone(),
        };
        self.0.insert(path.to_owned(), merged);
    }
}

/// Collects the reads of all modules in this process while it exists. Those of an unrelated, concurrent check can
/// only cost a cache hit.
#[derive(Debug)]
pub struct ReadRecording(Arc<Mutex<FileReads>>);

impl ReadRecording {
    /// Starts a recording.
    pub fn start() -> Self {
        let reads = Arc::default();
        let mut recordings = RECORDINGS.lock().unwrap_or_else(PoisonError::into_inner);
        recordings.retain(|it| it.strong_count() > 0);
        recordings.push(Arc::downgrade(&reads));
        Self(reads)
    }

    /// The reads so far.
    pub fn reads(&self) -> FileReads {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }
}

fn record(path: &str, content: &Content) {
    for reads in RECORDINGS.lock().unwrap_or_else(PoisonError::into_inner).iter().filter_map(Weak::upgrade) {
        reads.lock().unwrap_or_else(PoisonError::into_inner).add(path, content);
    }
}
