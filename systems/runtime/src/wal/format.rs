//! The bytes of a log, and the distinction between an unfinished record and damage.
//!
//! A log is [`MAGIC`], the mark, the header's record, the other records, and zeros. The mark is the length of
//! the log that is known to be synced, with a checksum. A record is a prefix and its contents. The prefix is
//! the length and the checksum of the contents, and the checksum of these two and of the record's offset.
//!
//! A log of release 0.1.0 has only the other records and the zeros.

use anyhow::{Result, ensure};

const MAGIC: &[u8] = b"paxprove wal v1\n";
pub(super) const MARK_OFFSET: usize = MAGIC.len();
const MARK_BYTES: usize = 12;
const HEADER_OFFSET: usize = MARK_OFFSET + MARK_BYTES;
const PREFIX_BYTES: usize = 12;

/// The parts of an undamaged log.
pub(super) struct Contents<'a> {
    pub(super) header: Option<&'a [u8]>,
    pub(super) records: Vec<&'a [u8]>,
    /// The offset after the last record.
    pub(super) end: usize,
    /// The bytes from there to the last that is not zero.
    pub(super) unfinished: &'a [u8],
}

/// Splits a log into its parts. It is an error if a crash cannot have left these bytes.
pub(super) fn parse(bytes: &[u8]) -> Result<Contents<'_>> {
    if !bytes.starts_with(MAGIC) {
        return parse_without_header(bytes);
    }

    let mut contents = split(bytes, HEADER_OFFSET)?;
    let (end, synced) = (contents.end, read_mark(bytes)?);
    ensure!(
        end >= synced && !contents.records.is_empty(),
        "the log is damaged: it was synced up to byte {synced}, but has no valid record at byte {end}"
    );
    contents.header = Some(contents.records.remove(0));
    Ok(contents)
}

/// Without a mark, only a valid prefix and the room that was made for the record show that it is unfinished.
fn parse_without_header(bytes: &[u8]) -> Result<Contents<'_>> {
    ensure!(
        bytes.is_empty() || prefix_at(bytes, 0).is_some(),
        "the log is damaged, or is not a log of this release: it begins with neither a header nor a record"
    );

    let contents = split(bytes, 0)?;
    let end = contents.end;
    let has_room =
        prefix_at(bytes, end).is_some_and(|(length, _)| end + PREFIX_BYTES + length <= bytes.len());
    ensure!(
        contents.unfinished.is_empty() || has_room,
        "the log is damaged: no valid record is at byte {end}"
    );
    Ok(contents)
}

/// Reads the records from an offset on, and checks that at most one more was begun.
fn split(bytes: &[u8], mut end: usize) -> Result<Contents<'_>> {
    let mut records = Vec::new();
    while let Some(record) = record_at(bytes, end) {
        records.push(record);
        end += PREFIX_BYTES + record.len();
    }

    let used = bytes.iter().rposition(|byte| *byte != 0).map_or(0, |last| last + 1);
    let is_last = match prefix_at(bytes, end) {
        Some((length, _)) => used <= end + PREFIX_BYTES + length,
        None => (end + 1..used).all(|offset| prefix_at(bytes, offset).is_none()),
    };
    ensure!(is_last, "the log is damaged: the record at byte {end} is not valid, and is not the last one");
    Ok(Contents { header: None, records, end, unfinished: bytes.get(end..used).unwrap_or_default() })
}

/// A whole log, all of which is marked as synced.
pub(super) fn encode_log(header: &[u8], records: &[&[u8]]) -> Result<Vec<u8>> {
    let mut bytes = [MAGIC, &[0; MARK_BYTES]].concat();
    for record in std::iter::once(&header).chain(records) {
        bytes.extend(encode_record(record, bytes.len())?);
    }

    let mark = encode_mark(bytes.len());
    bytes[MARK_OFFSET..HEADER_OFFSET].copy_from_slice(&mark);
    Ok(bytes)
}

pub(super) fn encode_mark(synced: usize) -> Vec<u8> {
    let field = (synced as u64).to_le_bytes();
    [&field[..], &checksum_at(&field, MARK_OFFSET)].concat()
}

pub(super) fn encode_record(record: &[u8], offset: usize) -> Result<Vec<u8>> {
    let fields = [u32::try_from(record.len())?, crc32fast::hash(record)].map(u32::to_le_bytes).concat();
    Ok([&fields[..], &checksum_at(&fields, offset), record].concat())
}

fn checksum_at(fields: &[u8], offset: usize) -> [u8; 4] {
    let mut hasher = crc32fast::Hasher::new();
    hasher.update(fields);
    hasher.update(&(offset as u64).to_le_bytes());
    hasher.finalize().to_le_bytes()
}

/// The eight bytes at this offset, as a number, if their checksum follows them.
fn checked_word_at(bytes: &[u8], offset: usize) -> Option<u64> {
    let (fields, rest) = bytes.get(offset..)?.split_first_chunk()?;
    rest.starts_with(&checksum_at(fields, offset)).then(|| u64::from_le_bytes(*fields))
}

fn read_mark(bytes: &[u8]) -> Result<usize> {
    let mark = checked_word_at(bytes, MARK_OFFSET).and_then(|mark| usize::try_from(mark).ok());
    mark.ok_or_else(|| anyhow::anyhow!("the log is damaged: its length at byte {MARK_OFFSET} is not valid"))
}

/// The length and the checksum of a record, if a valid prefix is at this offset.
fn prefix_at(bytes: &[u8], offset: usize) -> Option<(usize, u32)> {
    let word = checked_word_at(bytes, offset)?;
    let length = usize::try_from(word & u64::from(u32::MAX)).ok().filter(|length| *length > 0)?;
    Some((length, u32::try_from(word >> 32).ok()?))
}

fn record_at(bytes: &[u8], offset: usize) -> Option<&[u8]> {
    let (length, checksum) = prefix_at(bytes, offset)?;
    bytes[offset + PREFIX_BYTES..].get(..length).filter(|record| crc32fast::hash(record) == checksum)
}
