//! The write-ahead log: checksummed records, each written and synced as a whole.
//!
//! A record is its length, the checksum of its contents, the checksum of these two and of its offset, and its
//! contents. The file is extended with zeros in advance, so that a sync need not write its size.
//!
//! A record is begun only after the previous one is synced, so a crash can tear only the last. An invalid
//! record is therefore dropped if no later record was begun, and is corruption otherwise.

use std::fs::{File, OpenOptions};
use std::io::Read;
use std::os::unix::fs::FileExt;
use std::path::Path;

use anyhow::{Context, Result, ensure};

const HEADER_BYTES: usize = 12;

/// The number of zeros by which the file is extended.
const EXTENSION_BYTES: usize = 1 << 20;

pub(crate) struct Wal {
    file: File,
    /// The offset of the next record.
    end: usize,
    size: usize,
}

impl Wal {
    /// Opens or creates a log, and passes each of its records to `replay`.
    pub(crate) fn open(path: &Path, replay: impl FnMut(&[u8]) -> Result<()>) -> Result<Self> {
        let mut file = OpenOptions::new().read(true).write(true).create(true).truncate(false).open(path)?;
        let mut bytes = Vec::new();
        file.read_to_end(&mut bytes)?;
        let end = scan(&bytes, replay)?;
        // The last record may have been written but never synced.
        file.set_len(end as u64)?;
        file.sync_all()?;
        for folder in std::path::absolute(path)?.ancestors().skip(1).take(2) {
            File::open(folder)?.sync_all()?;
        }
        Ok(Self { file, end, size: end })
    }

    /// Appends a nonempty record, and waits until it is on the disk.
    pub(crate) fn append(&mut self, record: &[u8]) -> Result<()> {
        let mut bytes =
            [u32::try_from(record.len())?, crc32fast::hash(record)].map(u32::to_le_bytes).concat();
        bytes.extend(header_checksum(&bytes, self.end).to_le_bytes());
        bytes.extend(record);
        let end = self.end + bytes.len();
        if end > self.size {
            self.size = end + EXTENSION_BYTES;
            bytes.resize(self.size - self.end, 0);
        }
        self.file.write_all_at(&bytes, self.end as u64)?;
        self.file.sync_data()?;
        self.end = end;
        Ok(())
    }
}

/// Passes each record of a log to `replay`, and returns the offset after the last.
pub(crate) fn scan(bytes: &[u8], mut replay: impl FnMut(&[u8]) -> Result<()>) -> Result<usize> {
    let mut end = 0;
    while let Some(record) = record_at(bytes, end) {
        replay(record).with_context(|| format!("cannot replay the record at byte {end}"))?;
        end += HEADER_BYTES + record.len();
    }
    let used = bytes.iter().rposition(|byte| *byte != 0).map_or(0, |last| last + 1);
    let is_last = match header_at(bytes, end) {
        Some((length, _)) => used <= end + HEADER_BYTES + length,
        None => (end + 1..used).all(|offset| header_at(bytes, offset).is_none()),
    };
    ensure!(is_last, "the record at byte {end} is corrupt, and is not the last one");
    Ok(end)
}

fn header_checksum(fields: &[u8], offset: usize) -> u32 {
    let mut hasher = crc32fast::Hasher::new();
    hasher.update(fields);
    hasher.update(&(offset as u64).to_le_bytes());
    hasher.finalize()
}

/// The length and the checksum of a record, if a valid header is at this offset.
fn header_at(bytes: &[u8], offset: usize) -> Option<(usize, u32)> {
    let header = bytes.get(offset..offset + HEADER_BYTES)?;
    let word = |at: usize| u32::from_le_bytes([header[at], header[at + 1], header[at + 2], header[at + 3]]);
    (word(0) > 0 && word(8) == header_checksum(&header[..8], offset)).then(|| (word(0) as usize, word(4)))
}

fn record_at(bytes: &[u8], offset: usize) -> Option<&[u8]> {
    let (length, checksum) = header_at(bytes, offset)?;
    bytes[offset + HEADER_BYTES..].get(..length).filter(|record| crc32fast::hash(record) == checksum)
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    fn records(path: &Path) -> Result<(Wal, Vec<String>)> {
        let mut found = Vec::new();
        let wal = Wal::open(path, |record| {
            found.push(String::from_utf8(record.to_vec())?);
            Ok(())
        })?;
        Ok((wal, found))
    }

    #[test]
    fn a_torn_last_record_is_dropped_and_other_damage_is_refused() {
        let path = std::env::temp_dir().join(format!("paxprove-wal-{}", std::process::id()));
        let (mut wal, _) = records(&path).unwrap();
        for record in ["one", "two", "three"] {
            wal.append(record.as_bytes()).unwrap();
        }
        let whole = fs::read(&path).unwrap()[..wal.end + 8].to_vec();
        let last = 2 * (HEADER_BYTES + 3);
        for cut in last..wal.end {
            fs::write(&path, &whole[..cut]).unwrap();
            assert_eq!(records(&path).unwrap().1, ["one", "two"], "cut at {cut}");
        }
        for offset in 0..wal.end {
            let mut damaged = whole.clone();
            damaged[offset] ^= 0x10;
            fs::write(&path, &damaged).unwrap();
            match records(&path) {
                Ok((_, found)) => assert!(offset >= last && found == ["one", "two"], "byte {offset}"),
                Err(error) => {
                    assert!(offset < last && error.to_string().contains("corrupt"), "byte {offset}");
                    assert_eq!(fs::read(&path).unwrap(), damaged);
                }
            }
        }
        records(&path).unwrap().0.append(b"3").unwrap();
        assert_eq!(records(&path).unwrap().1, ["one", "two", "3"]);
        fs::remove_file(path).unwrap();
    }
}
