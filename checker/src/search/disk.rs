//! Scratch files for the parts of a search that exceed its memory.
//!
//! Invariant: no operation returns an error. The first one is recorded, and a search with a recorded error ends
//! with [`Limit::Disk`](crate::Limit::Disk), whatever it has computed since.

use std::fs::File;
use std::io;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use crate::options::Storage;

/// The `n`-th file of the queue takes `n` times this much. So space is freed early, and few files are open.
const QUEUE_FILE_BYTES: u64 = 16 << 20;

/// The storage of one search, if it has any.
pub(super) struct Disk<'a> {
    pub(super) storage: Option<&'a dyn Storage>,
    failure: Arc<OnceLock<io::Error>>,
    /// The file to which queued states are appended, and the number of such files so far.
    queue: Mutex<(Option<Arc<ScratchFile>>, u64)>,
}

/// A file without a name, which only grows. Its space is freed with its last reference.
pub(super) struct ScratchFile {
    file: Option<File>,
    len: AtomicU64,
    failure: Arc<OnceLock<io::Error>>,
}

/// The bytes of one [`ScratchFile::append`].
#[derive(Clone)]
pub(super) struct Extent {
    file: Arc<ScratchFile>,
    offset: u64,
    n_bytes: usize,
}

impl<'a> Disk<'a> {
    pub(super) fn new(storage: Option<&'a dyn Storage>) -> Self {
        Self { storage, failure: Arc::default(), queue: Mutex::default() }
    }

    pub(super) fn failure(&self) -> Option<&io::Error> {
        self.failure.get()
    }

    /// The value of a result, whose error is recorded.
    pub(super) fn checked<T>(&self, result: io::Result<T>) -> Option<T> {
        result.map_err(|error| self.failure.set(error)).ok()
    }

    pub(super) fn create(&self) -> Arc<ScratchFile> {
        let created = self.storage.map_or(Err(io::ErrorKind::Unsupported.into()), Storage::scratch_file);
        let failure = Arc::clone(&self.failure);
        Arc::new(ScratchFile { file: self.checked(created), len: AtomicU64::new(0), failure })
    }

    /// Stores bytes that are read once, in about the order in which they were stored.
    pub(super) fn enqueue(&self, bytes: &[u8]) -> Extent {
        let mut queue = self.queue.lock().unwrap_or_else(PoisonError::into_inner);
        let (current, n_files) = &mut *queue;
        current.take_if(|file| file.len.load(Ordering::Relaxed) > *n_files * QUEUE_FILE_BYTES);
        *n_files += u64::from(current.is_none());
        let file = Arc::clone(current.get_or_insert_with(|| self.create()));

        drop(queue);
        file.append(bytes)
    }
}

impl ScratchFile {
    pub(super) fn append(self: &Arc<Self>, bytes: &[u8]) -> Extent {
        let offset = self.len.fetch_add(bytes.len() as u64, Ordering::Relaxed);
        self.attempt(|file| platform::files::write_all_at(file, bytes, offset));
        Extent { file: Arc::clone(self), offset, n_bytes: bytes.len() }
    }

    /// Fills the buffer; returns whether that succeeded.
    fn read(&self, offset: u64, buffer: &mut [u8]) -> bool {
        self.attempt(|file| platform::files::read_exact_at(file, buffer, offset))
    }

    /// After a failure, a file may have holes, so nothing more is attempted.
    fn attempt(&self, operation: impl FnOnce(&File) -> io::Result<()>) -> bool {
        let file = self.file.as_ref().filter(|_| self.failure.get().is_none());
        file.is_some_and(|file| operation(file).map_err(|error| self.failure.set(error)).is_ok())
    }
}

impl Extent {
    /// Fills as much of a buffer as there is from a position on. After a failure, that is nothing.
    pub(super) fn read_part<'b>(&self, start: usize, buffer: &'b mut [u8]) -> &'b [u8] {
        let len = buffer.len().min(self.n_bytes - start);
        if self.file.read(self.offset + start as u64, &mut buffer[..len]) { &buffer[..len] } else { &[] }
    }

    pub(super) fn read(&self) -> Option<Vec<u8>> {
        let mut bytes = vec![0; self.n_bytes];
        self.file.read(self.offset, &mut bytes).then_some(bytes)
    }
}
