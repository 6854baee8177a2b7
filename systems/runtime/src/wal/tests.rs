//! Tests of recovery: damage at each offset, crashes, foreign logs, and logs without a header.

use std::path::PathBuf;

use super::folder::LOCK_FILE;
use super::*;

/// The zeros after the last record that the tests keep.
const PADDING_BYTES: usize = 40;

/// A directory that is deleted after a test.
struct Scratch(PathBuf);

/// What a node sees when it starts.
struct Recovery {
    wal: Wal,
    records: Vec<Vec<u8>>,
    warnings: Vec<String>,
}

impl Scratch {
    fn new(name: &str) -> Self {
        Self(std::env::temp_dir().join(format!("paxprove-wal-{name}-{}", std::process::id())))
    }

    fn open(&self) -> Result<Recovery> {
        self.open_as(&header(0, "role: enum {Candidate}"))
    }

    fn open_as(&self, header: &Header) -> Result<Recovery> {
        let (mut records, mut warnings) = (Vec::new(), Vec::new());
        let replay = |record: &[u8]| {
            records.push(record.to_vec());
            Ok(())
        };
        let wal = Wal::open(
            &self.0,
            header,
            |record| Ok(record.to_vec()),
            replay,
            |warning| warnings.push(warning),
        )?;
        Ok(Recovery { wal, records, warnings })
    }

    /// Appends records, and returns the log with a few of its final zeros.
    fn append(&self, records: &[Vec<u8>]) -> Vec<u8> {
        let mut wal = self.open().unwrap().wal;
        for record in records {
            wal.append(record).unwrap();
        }
        self.read(WAL_FILE)[..wal.end + PADDING_BYTES].to_vec()
    }

    fn read(&self, name: &str) -> Vec<u8> {
        fs::read(self.0.join(name)).unwrap()
    }

    /// Replaces the log, and deletes the copies from earlier recoveries.
    fn put(&self, bytes: &[u8]) {
        fs::create_dir_all(&self.0).unwrap();
        for entry in fs::read_dir(&self.0).unwrap().map(Result::unwrap) {
            if entry.file_name() != LOCK_FILE {
                fs::remove_file(entry.path()).unwrap();
            }
        }
        fs::write(self.0.join(WAL_FILE), bytes).unwrap();
    }

    fn refusal(&self) -> String {
        self.open().err().expect("the log is refused").to_string()
    }

    /// Recovers from these bytes. If they are refused, they must be called damaged and be left as they are.
    fn recover(&self, bytes: &[u8], case: &str) -> Option<Recovery> {
        self.put(bytes);
        let recovery = self.open().inspect_err(|error| {
            assert!(error.to_string().contains("the log is damaged"), "{case}: {error}");
            assert_eq!(self.read(WAL_FILE), bytes, "{case}");
        });
        recovery.ok()
    }

    /// Checks that the bytes from `end` on were reported and kept, unless they are all zero.
    fn expect_kept(&self, recovery: &Recovery, bytes: &[u8], end: usize, case: &str) {
        let dropped = bytes.get(end..).unwrap_or_default();
        if let Some(last) = dropped.iter().rposition(|byte| *byte != 0) {
            assert!(recovery.warnings[0].contains("wal.unfinished-1"), "{case}");
            assert_eq!(self.read("wal.unfinished-1"), dropped[..=last], "{case}");
        }
    }
}

impl Drop for Scratch {
    fn drop(&mut self) {
        let _ = fs::remove_dir_all(&self.0);
    }
}

fn header(node: usize, schema: &str) -> Header {
    Header { node, machine: "Replica".to_owned(), schema: vec![schema.to_owned()] }
}

/// Records of different lengths, in which a quarter of the bytes are zero.
fn random_records(rng: &mut fastrand::Rng, n: usize) -> Vec<Vec<u8>> {
    let byte = |rng: &mut fastrand::Rng| if rng.u8(..4) == 0 { 0 } else { rng.u8(..) };
    (0..n).map(|_| (0..rng.usize(1..40)).map(|_| byte(rng)).collect()).collect()
}

/// Each kind of damage at each offset, with its description.
fn damaged_copies(log: &[u8], rng: &mut fastrand::Rng) -> Vec<(String, Vec<u8>)> {
    let mut copies = Vec::new();
    for offset in 0..log.len() {
        let block = offset..log.len().min(offset + rng.usize(1..64));
        let mut add = |kind: &str, removed: std::ops::Range<usize>, inserted: Vec<u8>| {
            let mut copy = log.to_vec();
            copy.splice(removed, inserted);
            copies.push((format!("{kind} at byte {offset}"), copy));
        };
        let rest = offset..log.len();
        add("cut", rest.clone(), Vec::new());
        add("flipped bit", offset..offset + 1, vec![log[offset] ^ (1 << rng.u8(..8))]);
        add("zeroed block", block.clone(), vec![0; block.len()]);
        add("zeroed rest", rest.clone(), vec![0; rest.len()]);
        add("overwritten rest", rest.clone(), rest.map(|_| rng.u8(..)).collect());
        add("shift to the left", offset..offset + 1, Vec::new());
        add("shift to the right", offset..offset, vec![rng.u8(..)]);
    }
    copies
}

#[test]
fn damage_is_refused_or_loses_no_record() {
    let (folder, rng) = (Scratch::new("damage"), &mut fastrand::Rng::with_seed(1));
    let records = random_records(rng, 8);
    let log = folder.append(&records);
    let end = log.len() - PADDING_BYTES;

    for (case, bytes) in damaged_copies(&log, rng) {
        let recovery = folder.recover(&bytes, &case);
        assert_eq!(recovery.is_some(), bytes.starts_with(&log[..end]), "{case}");
        if let Some(recovery) = recovery {
            assert_eq!(recovery.records, records, "{case}");
            folder.expect_kept(&recovery, &bytes, end, &case);
        }
    }
}

/// The crash comes while the last record is written, so the mark is still before it.
#[test]
fn damage_after_a_crash_loses_at_most_the_unfinished_record() {
    let (folder, rng) = (Scratch::new("crash"), &mut fastrand::Rng::with_seed(2));
    let records = random_records(rng, 4);
    let end = folder.append(&records[..3]).len() - PADDING_BYTES;
    let mut log = folder.append(&records[3..]);
    let mark = format::encode_mark(end);
    log[format::MARK_OFFSET..][..mark.len()].copy_from_slice(&mark);
    let written = log.len() - PADDING_BYTES;

    for (case, bytes) in damaged_copies(&log, rng) {
        let Some(recovery) = folder.recover(&bytes, &case) else {
            // A crash leaves parts of the record unwritten, and that must never be refused.
            let is_torn = bytes.iter().zip(&log).all(|(found, byte)| found == byte || *found == 0);
            assert!(!(is_torn && bytes.starts_with(&log[..end])), "{case}");
            continue;
        };
        let is_whole = bytes.starts_with(&log[..written]);
        assert_eq!(recovery.records, records[..if is_whole { 4 } else { 3 }], "{case}");
        folder.expect_kept(&recovery, &bytes, if is_whole { written } else { end }, &case);
    }
}

#[test]
fn a_log_goes_on_after_unfinished_records_and_each_is_kept() {
    let folder = Scratch::new("again");
    for n in 1..=2 {
        let mut log = folder.append(&[vec![n]]);
        log.push(n);
        fs::write(folder.0.join(WAL_FILE), log).unwrap();
    }

    assert_eq!(folder.open().unwrap().records, [[1], [2]]);
    assert_eq!(folder.read("wal.unfinished-1").last(), Some(&1));
    assert_eq!(folder.read("wal.unfinished-2").last(), Some(&2));
    assert_eq!(folder.open().unwrap().warnings, [""; 0]);
}

#[test]
fn a_deleted_log_is_refused() {
    let folder = Scratch::new("deleted");
    folder.append(&[vec![1]]);
    fs::remove_file(folder.0.join(WAL_FILE)).unwrap();
    assert!(folder.refusal().contains("missing or empty"));
}

#[test]
fn a_log_of_another_node_or_specification_is_refused() {
    let folder = Scratch::new("foreign");
    folder.append(&[vec![1]]);
    let refusal = |header| folder.open_as(&header).err().expect("the log is refused").to_string();

    assert_eq!(refusal(header(1, "role: enum {Candidate}")), "the log is that of node 0, not of node 1");
    assert!(refusal(header(0, "role: enum {Away, Candidate}")).ends_with(
        "only the log has `role: enum {Candidate}`\nonly this program has `role: enum {Away, Candidate}`"
    ));
    assert_eq!(folder.open().unwrap().records, [[1]]);
}

#[test]
fn a_directory_is_created_and_has_one_user_at_a_time() {
    let outer = Scratch::new("lock");
    let folder = Scratch(outer.0.join("new/folders"));
    let first = folder.open().unwrap();
    assert!(folder.refusal().contains("another node"));
    drop(first);
    folder.open().unwrap();
}

/// The records as release 0.1.0 wrote them, and the offset after each.
fn log_without_header(records: &[Vec<u8>]) -> (Vec<u8>, Vec<usize>) {
    let (mut log, mut ends) = (Vec::new(), vec![0]);
    for record in records {
        log.extend(format::encode_record(record, log.len()).unwrap());
        ends.push(log.len());
    }
    log.extend([0; PADDING_BYTES]);
    (log, ends)
}

#[test]
fn a_log_without_a_header_gets_one_and_the_original_is_kept() {
    let folder = Scratch::new("upgrade");
    let records = random_records(&mut fastrand::Rng::with_seed(3), 4);
    let (log, ends) = log_without_header(&records[..3]);

    let recovery = folder.recover(&log, "upgrade").unwrap();
    assert!(recovery.warnings[0].contains("wal.original-1"));
    assert_eq!(folder.read("wal.original-1"), log[..ends[3]]);
    drop(recovery);

    folder.append(&records[3..]);
    assert_eq!(folder.open().unwrap().records, records);
    assert!(folder.open_as(&header(1, "role: enum {Candidate}")).is_err());
}

#[test]
fn an_empty_log_without_a_header_is_a_new_one() {
    let recovery = Scratch::new("empty").recover(&[], "empty").unwrap();
    assert!(recovery.records.is_empty() && recovery.warnings.is_empty());
}

/// Such a log has no mark, so a cut or zeros up to its end can look as if the node had stopped earlier.
#[test]
fn other_damage_to_a_log_without_a_header_loses_at_most_its_last_record() {
    let (folder, rng) = (Scratch::new("old"), &mut fastrand::Rng::with_seed(4));
    let records = random_records(rng, 4);
    let (log, ends) = log_without_header(&records);

    for (case, bytes) in damaged_copies(&log, rng) {
        let Some(recovery) = folder.recover(&bytes, &case) else { continue };
        let n = recovery.records.len();
        assert_eq!(recovery.records, records[..n], "{case}");
        folder.expect_kept(&recovery, &bytes, ends[n], &case);
        let is_erased = || bytes.iter().skip(ends[n + 1]).all(|byte| *byte == 0);
        assert!(n == records.len() || is_erased(), "{case}");
    }
}
