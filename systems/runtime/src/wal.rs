//! The write-ahead log: checksummed records, each written and synced as a whole.
//!
//! A record is begun only after the previous one is synced, so a crash can tear only the last. After each
//! sync, the log's length is noted at the start of the file. An invalid record before that mark is therefore
//! damage, even if nothing follows it. The file is extended with zeros in advance, so that a sync need not
//! write its size.
//!
//! Invariant: a log that is refused is not changed, and bytes that are dropped are first copied to a file.

mod folder;
mod format;
#[cfg(test)]
mod tests;

use std::fs::{self, File};
use std::os::unix::fs::FileExt;
use std::path::Path;

use anyhow::{Context, Result, ensure};
use serde::{Deserialize, Serialize};

use folder::{Folder, WAL_FILE};
use format::Contents;

/// The number of zeros by which the file is extended.
const EXTENSION_BYTES: usize = 1 << 20;

/// The node that writes a log. It is the log's first record, as JSON.
#[derive(Serialize, Deserialize)]
pub(crate) struct Header {
    pub(crate) node: usize,
    /// The path of the machine's type, which names the specification's crate and the role. It is not
    /// compared, because moving a module changes it.
    pub(crate) machine: String,
    /// The [`schema`](crate::schema) of the records.
    pub(crate) schema: Vec<String>,
}

impl Header {
    /// Checks that this node can continue the log with the header `found`.
    fn check(&self, found: &Self) -> Result<()> {
        ensure!(found.node == self.node, "the log is that of node {}, not of node {}", found.node, self.node);
        ensure!(
            found.schema == self.schema,
            "the log was written by `{}` from another specification, whose records are encoded differently\
             {}{}",
            found.machine,
            found.first_difference(self, "the log"),
            self.first_difference(found, "this program"),
        );
        Ok(())
    }

    /// A note on the first line of this schema that the other lacks, if there is one.
    fn first_difference(&self, other: &Self, name: &str) -> String {
        let line = self.schema.iter().find(|line| !other.schema.contains(line));
        line.map_or_default(|line| format!("\nonly {name} has `{line}`"))
    }
}

pub(crate) struct Wal {
    file: File,
    /// The offset of the next record.
    end: usize,
    size: usize,
    _lock: Folder,
}

impl Wal {
    /// Locks a directory, opens or creates its log, and passes each record to `replay`. The records of a
    /// log without a header go through `convert` first. What the operator should know goes to `warn`.
    pub(crate) fn open(
        directory: &Path,
        header: &Header,
        convert: impl Fn(&[u8]) -> Result<Vec<u8>>,
        replay: impl FnMut(&[u8]) -> Result<()>,
        mut warn: impl FnMut(String),
    ) -> Result<Self> {
        let folder = Folder::lock(directory)?;
        let bytes = folder.read_log()?;
        let mut converted = Vec::new();
        let mut contents = format::parse(&bytes)?;
        if let Some(found) = contents.header {
            header.check(&serde_json::from_slice(found)?)?;
        } else {
            replay_all(&contents, |record| convert(record).map(|record| converted.push(record)))?;
            contents.records = converted.iter().map(Vec::as_slice).collect();
        }
        replay_all(&contents, replay)?;

        if !contents.unfinished.is_empty() {
            let copy = folder.keep("unfinished", contents.unfinished)?;
            warn(format!(
                "dropped an unfinished last record, {} bytes from byte {} of the log; they are kept in `{}`",
                contents.unfinished.len(),
                contents.end,
                copy.display()
            ));
        }

        let end = if contents.header.is_some() {
            contents.end
        } else {
            if !contents.records.is_empty() {
                let copy = folder.keep("original", &bytes[..contents.end])?;
                warn(format!(
                    "the log has no header, and is assumed to be that of this node and this specification; \
                     a header is added, and the original is kept in `{}`",
                    copy.display()
                ));
            }
            let log = format::encode_log(&serde_json::to_vec(header)?, &contents.records)?;
            folder.replace_log(&log)?;
            log.len()
        };

        let file = File::options().write(true).open(directory.join(WAL_FILE))?;
        // The last record may have been written but never synced.
        file.set_len(end as u64)?;
        file.sync_all()?;
        folder.mark_used()?;
        let wal = Self { file, end, size: end, _lock: folder };
        wal.write_mark()?;
        Ok(wal)
    }

    /// Appends a nonempty record, and waits until it is on the disk.
    pub(crate) fn append(&mut self, record: &[u8]) -> Result<()> {
        let mut bytes = format::encode_record(record, self.end)?;
        let end = self.end + bytes.len();
        if end > self.size {
            self.size = end + EXTENSION_BYTES;
            bytes.resize(self.size - self.end, 0);
        }
        self.file.write_all_at(&bytes, self.end as u64)?;
        self.file.sync_data()?;

        self.end = end;
        self.write_mark()
    }

    /// Notes that all records are synced. The mark itself reaches the disk with the next sync at the latest,
    /// so after a loss of power it may be one record behind, but it is never ahead.
    fn write_mark(&self) -> Result<()> {
        Ok(self.file.write_all_at(&format::encode_mark(self.end), format::MARK_OFFSET as u64)?)
    }
}

/// Passes each record of a directory's log to `replay`, and changes nothing.
pub(crate) fn read(directory: &Path, replay: impl FnMut(&[u8]) -> Result<()>) -> Result<()> {
    replay_all(&format::parse(&fs::read(directory.join(WAL_FILE))?)?, replay)
}

fn replay_all(contents: &Contents, mut replay: impl FnMut(&[u8]) -> Result<()>) -> Result<()> {
    let mut numbered = contents.records.iter().zip(1_u64..);
    numbered.try_for_each(|(record, n)| replay(record).with_context(|| format!("cannot replay record {n}")))
}
