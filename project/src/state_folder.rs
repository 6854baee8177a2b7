//! The folder in which a model check keeps the states that exceed its memory, and its checkpoint.
//!
//! A checkpoint is one file: a line that names the format, a digest of the model, a line of JSON with the files that
//! the module has read, the checker's bytes, and a CRC-32 of all that. It gets its name only once it is
//! synced, so a crash leaves the last one intact. Format 1 lacks the line of JSON.
//!
//! A search with checkpoints locks the folder. Other searches can share one, because their files have no names.

use std::fs::{self, File};
use std::io::{self, BufRead, BufReader, BufWriter, Read, Seek as _, Write};
use std::path::{Path, PathBuf};
use std::sync::{Mutex, OnceLock, PoisonError};
use std::time::{Duration, Instant};

use checker::Storage;
use platform::files::{FolderLock, sync_folder};

use crate::files::draft::Draft;
use crate::files::{self, InputKind};
use crate::module_files::{FileReads, ReadRecording};

const FIRST_LINE: &[u8] = b"paxprove checkpoint 2\n";
const FORMAT_1_LINE: &[u8] = b"paxprove checkpoint\n";
const HEADER_BYTES: usize = FIRST_LINE.len() + blake3::OUT_LEN;
const CHECKSUM_BYTES: usize = 4;
const BUFFER_BYTES: usize = 1 << 20;

/// A folder for one search. It is created when it is first needed.
pub struct StateFolder<'a> {
    path: PathBuf,
    checkpoints: Option<Checkpoints<'a>>,
    last_checkpoint: Mutex<Instant>,
    lock: OnceLock<FolderLock>,
    recording: ReadRecording,
}

/// How a search uses checkpoints.
pub struct Checkpoints<'a> {
    /// Everything that determines the search, with the version of the program.
    pub identity: String,
    /// The identities of the same search in the earlier releases whose checkpoints are resumed.
    pub earlier_identities: Vec<String>,
    /// The path of the module, beside which it finds its files.
    pub module: PathBuf,
    /// The time between two checkpoints, if any are written before a limit is reached.
    pub interval: Option<Duration>,
    /// Whether the search starts from the folder's checkpoint.
    pub resumes: bool,
    /// Called after each checkpoint.
    pub on_saved: &'a (dyn Fn() + Sync),
}

impl Checkpoints<'_> {
    /// Reads up to the checker's bytes, and fails unless they belong to this search.
    fn read_header(&self, input: &mut impl BufRead) -> io::Result<FileReads> {
        let (mut format, mut digest) = (Vec::new(), [0; blake3::OUT_LEN]);
        input.read_until(b'\n', &mut format)?;
        input.read_exact(&mut digest)?;
        let mut identities = std::iter::once(&self.identity).chain(&self.earlier_identities);
        let is_same_search = identities.any(|identity| blake3::hash(identity.as_bytes()) == digest);

        match &format[..] {
            FIRST_LINE if is_same_search => {
                let mut reads = String::new();
                input.read_line(&mut reads)?;
                Ok(serde_json::from_str(&reads)?)
            }
            FORMAT_1_LINE if is_same_search => Ok(FileReads::default()),
            _ => Err(io::Error::other(
                "its checkpoint is of another model, other options, other environment variables or another \
                 version of paxprove",
            )),
        }
    }
}

/// Passes bytes on, and sums them.
struct Summing<W> {
    out: W,
    sum: crc32fast::Hasher,
}

impl<W: Write> Write for Summing<W> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let n_written = self.out.write(bytes)?;
        self.sum.update(&bytes[..n_written]);
        Ok(n_written)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.out.flush()
    }
}

impl<'a> StateFolder<'a> {
    /// Fails if the folder is in use, or if the search would overwrite a checkpoint from which it does not resume.
    pub fn new(path: &Path, checkpoints: Option<Checkpoints<'a>>) -> io::Result<Self> {
        let folder = Self {
            path: path.to_owned(),
            checkpoints,
            last_checkpoint: Mutex::new(Instant::now()),
            lock: OnceLock::new(),
            recording: ReadRecording::start(),
        };
        if path.is_dir() {
            folder.claim()?;
        }
        Ok(folder)
    }

    /// Locks the existing folder for the checkpoints of this search.
    fn claim(&self) -> io::Result<()> {
        let Some(checkpoints) = self.checkpoints.as_ref().filter(|_| self.lock.get().is_none()) else {
            return Ok(());
        };
        let lock =
            FolderLock::try_new(&self.path)?.ok_or_else(|| io::Error::other("another search is using it"))?;
        if !checkpoints.resumes && self.checkpoint().exists() {
            return Err(io::Error::other("it has a checkpoint already; resume from that, or delete it"));
        }

        self.lock.get_or_init(|| lock);
        Ok(())
    }

    fn checkpoint(&self) -> PathBuf {
        self.path.join("checkpoint")
    }

    /// The symbols that a model must have to resume the checkpoint.
    pub fn symbols_to_resume(&self) -> io::Result<Vec<String>> {
        let stream = if self.checkpoint().exists() { self.checkpoint_to_resume()? } else { None };
        stream.map_or(Ok(Vec::new()), |mut stream| checker::symbols_of_checkpoint(&mut stream))
    }

    /// Deletes the checkpoint of a search that has its answer.
    pub fn discard_checkpoint(&self) {
        if self.lock.get().is_some() {
            // A file that stays only takes space.
            let _ = fs::remove_file(self.checkpoint());
        }
    }

    fn write_checkpoint(&self, write: &mut dyn FnMut(&mut dyn Write) -> io::Result<()>) -> io::Result<()> {
        let identity = self.checkpoints.as_ref().map_or("", |it| &it.identity);
        let (file, draft) = Draft::new(self.checkpoint(), None)?;
        let file = BufWriter::with_capacity(BUFFER_BYTES, file);
        let mut summing = Summing { out: file, sum: crc32fast::Hasher::new() };
        summing.write_all(FIRST_LINE)?;
        summing.write_all(blake3::hash(identity.as_bytes()).as_bytes())?;
        writeln!(summing, "{}", serde_json::to_string(&self.recording.reads())?)?;
        write(&mut summing)?;

        let Summing { mut out, sum } = summing;
        out.write_all(&sum.finalize().to_le_bytes())?;
        let file = out.into_inner()?;
        file.sync_all()?;
        draft.finish(&file)
    }
}

impl Storage for StateFolder<'_> {
    fn scratch_file(&self) -> io::Result<File> {
        fs::create_dir_all(&self.path)?;
        tempfile::tempfile_in(&self.path)
    }

    fn saves_at_limit(&self) -> bool {
        self.checkpoints.is_some()
    }

    fn is_checkpoint_due(&self) -> bool {
        let elapsed = || self.last_checkpoint.lock().unwrap_or_else(PoisonError::into_inner).elapsed();
        self.checkpoints.as_ref().and_then(|it| it.interval).is_some_and(|interval| elapsed() >= interval)
    }

    fn save_checkpoint(&self, write: &mut dyn FnMut(&mut dyn Write) -> io::Result<()>) -> io::Result<()> {
        fs::create_dir_all(&self.path)?;
        self.claim()?;

        self.write_checkpoint(write)?;
        sync_folder(&self.path)?;

        *self.last_checkpoint.lock().unwrap_or_else(PoisonError::into_inner) = Instant::now();
        self.checkpoints.iter().for_each(|it| (it.on_saved)());
        Ok(())
    }

    fn checkpoint_to_resume(&self) -> io::Result<Option<Box<dyn Read>>> {
        let Some(checkpoints) = self.checkpoints.as_ref().filter(|it| it.resumes) else { return Ok(None) };
        if !self.checkpoint().exists() {
            return Err(io::Error::other("it has no checkpoint"));
        }

        let mut file =
            BufReader::with_capacity(BUFFER_BYTES, files::open(&self.checkpoint(), InputKind::Data)?);
        if !is_intact(&mut file)? {
            return Err(io::Error::other("its checkpoint is damaged"));
        }

        file.rewind()?;
        if let Some(path) = checkpoints.read_header(&mut file)?.first_changed(&checkpoints.module) {
            return Err(io::Error::other(format!("`{path}` has changed since its checkpoint was written")));
        }
        Ok(Some(Box::new(file)))
    }
}

fn is_intact(file: &mut BufReader<File>) -> io::Result<bool> {
    let n_bytes = file.get_ref().metadata()?.len();
    if n_bytes < (HEADER_BYTES + CHECKSUM_BYTES) as u64 {
        return Ok(false);
    }

    let mut summing = Summing { out: io::sink(), sum: crc32fast::Hasher::new() };
    io::copy(&mut file.take(n_bytes - CHECKSUM_BYTES as u64), &mut summing)?;
    let mut recorded = [0; CHECKSUM_BYTES];
    file.read_exact(&mut recorded)?;
    Ok(summing.sum.finalize().to_le_bytes() == recorded)
}
