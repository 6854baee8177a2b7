//! The folder in which a model check keeps the states that exceed its memory, and its checkpoint.
//!
//! A checkpoint is one file: a line that names the format, a digest of the model, the checker's bytes, and a CRC-32
//! of all that. It is written under another name, synced and renamed, so a crash leaves the last one intact.

use std::fs::{self, File};
use std::io::{self, BufReader, BufWriter, Read, Seek as _, Write};
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use checker::Storage;

const FIRST_LINE: &[u8] = b"paxprove checkpoint\n";
const HEADER_BYTES: usize = FIRST_LINE.len() + blake3::OUT_LEN;
const CHECKSUM_BYTES: usize = 4;
const BUFFER_BYTES: usize = 1 << 20;

/// A folder for one search. It is created when it is first needed.
pub struct StateFolder<'a> {
    path: PathBuf,
    checkpoints: Option<Checkpoints<'a>>,
    last_checkpoint: Mutex<Instant>,
}

/// How a search uses checkpoints.
pub struct Checkpoints<'a> {
    /// Everything that determines the search, with the version of the program.
    pub identity: String,
    /// The time between two checkpoints, if any are written.
    pub interval: Option<Duration>,
    /// Whether the search starts from the folder's checkpoint.
    pub resumes: bool,
    /// Called after each checkpoint.
    pub on_saved: &'a (dyn Fn() + Sync),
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
    /// Fails if the search would overwrite a checkpoint from which it does not resume.
    pub fn new(path: &Path, checkpoints: Option<Checkpoints<'a>>) -> io::Result<Self> {
        let folder = Self { path: path.to_owned(), checkpoints, last_checkpoint: Mutex::new(Instant::now()) };
        if folder.checkpoints.as_ref().is_some_and(|it| !it.resumes) && folder.checkpoint().exists() {
            return Err(io::Error::other("it has a checkpoint already; resume from that, or delete it"));
        }
        Ok(folder)
    }

    fn checkpoint(&self) -> PathBuf {
        self.path.join("checkpoint")
    }

    fn partial_checkpoint(&self) -> PathBuf {
        self.path.join("checkpoint.partial")
    }

    /// Deletes the checkpoint of a search that has its answer.
    pub fn discard_checkpoint(&self) {
        if self.checkpoints.is_some() {
            // A file that stays only takes space.
            let _ = (fs::remove_file(self.checkpoint()), fs::remove_file(self.partial_checkpoint()));
        }
    }

    fn header(&self) -> Vec<u8> {
        let identity = self.checkpoints.as_ref().map_or("", |it| &it.identity);
        [FIRST_LINE, blake3::hash(identity.as_bytes()).as_bytes()].concat()
    }

    fn write_partial(&self, write: &mut dyn FnMut(&mut dyn Write) -> io::Result<()>) -> io::Result<()> {
        fs::create_dir_all(&self.path)?;
        let file = BufWriter::with_capacity(BUFFER_BYTES, File::create(self.partial_checkpoint())?);
        let mut summing = Summing { out: file, sum: crc32fast::Hasher::new() };
        summing.write_all(&self.header())?;
        write(&mut summing)?;

        let Summing { mut out, sum } = summing;
        out.write_all(&sum.finalize().to_le_bytes())?;
        out.into_inner()?.sync_all()
    }
}

impl Storage for StateFolder<'_> {
    fn scratch_file(&self) -> io::Result<File> {
        fs::create_dir_all(&self.path)?;
        tempfile::tempfile_in(&self.path)
    }

    fn is_checkpoint_due(&self) -> bool {
        let elapsed = || self.last_checkpoint.lock().unwrap_or_else(PoisonError::into_inner).elapsed();
        self.checkpoints.as_ref().and_then(|it| it.interval).is_some_and(|interval| elapsed() >= interval)
    }

    fn save_checkpoint(&self, write: &mut dyn FnMut(&mut dyn Write) -> io::Result<()>) -> io::Result<()> {
        self.write_partial(write).inspect_err(|_| drop(fs::remove_file(self.partial_checkpoint())))?;
        fs::rename(self.partial_checkpoint(), self.checkpoint())?;
        File::open(&self.path)?.sync_all()?;

        *self.last_checkpoint.lock().unwrap_or_else(PoisonError::into_inner) = Instant::now();
        self.checkpoints.iter().for_each(|it| (it.on_saved)());
        Ok(())
    }

    fn checkpoint_to_resume(&self) -> io::Result<Option<Box<dyn Read>>> {
        if !self.checkpoints.as_ref().is_some_and(|it| it.resumes) {
            return Ok(None);
        }
        if !self.checkpoint().exists() {
            return Err(io::Error::other("it has no checkpoint"));
        }

        let mut file = BufReader::with_capacity(BUFFER_BYTES, File::open(self.checkpoint())?);
        if !is_intact(&mut file)? {
            return Err(io::Error::other("its checkpoint is damaged"));
        }

        let mut header = [0; HEADER_BYTES];
        file.rewind()?;
        file.read_exact(&mut header)?;
        if header[..] != self.header() {
            let message = "its checkpoint is of another model, other options or another version of paxprove";
            return Err(io::Error::other(message));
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
