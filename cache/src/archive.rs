//! Exports and imports a cache as a single file: a header line with the number of entries, then each entry as
//! two lines, in the same format as in the cache.
//!
//! Invariant: a damaged entry is not imported, and a truncated archive is detected.

use std::fs::File;
use std::io::{BufRead, BufReader};
use std::path::Path;

use anyhow::{Context, Result, bail};
use project::files;

use crate::entry::Entry;
use crate::folder::CacheFolder;

/// The magic word of an archive; the digit is the format version.
const ARCHIVE: &str = "paxprove-answers-1";

/// The summary of an export or import.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ArchiveSummary {
    /// The number of entries exported or imported.
    pub n_entries: usize,
    /// The number of entries that were already present.
    pub n_present: usize,
    /// Descriptions of the unusable entries.
    pub damaged: Vec<String>,
}

/// Writes all entries of a cache folder to an archive.
pub fn export(folder: &CacheFolder, path: &Path) -> Result<ArchiveSummary> {
    let mut summary = ArchiveSummary::default();
    let mut text = Vec::new();
    for entry in folder.entries() {
        match entry {
            Ok(entry) => {
                text.extend(entry.to_bytes()?);
                text.push(b'\n');
                summary.n_entries += 1;
            }
            Err(problem) => summary.damaged.push(problem),
        }
    }
    let head = format!("{ARCHIVE} {}\n", summary.n_entries);
    files::write(path, [head.as_bytes(), &text].concat())?;
    Ok(summary)
}

/// Imports the entries of an archive that the folder lacks.
pub fn import(folder: &CacheFolder, path: &Path) -> Result<ArchiveSummary> {
    let readable = || format!("cannot read `{}`", path.display());
    let mut lines = BufReader::new(File::open(path).with_context(readable)?).split(b'\n');
    let head = lines.next().transpose().with_context(readable)?.unwrap_or_default();
    let Some(n_all) = parse_header(&head) else {
        bail!("`{}` is not an archive written by `paxprove cache export`", path.display());
    };
    let mut summary = ArchiveSummary::default();
    let mut n_seen = 0;
    while let (Some(first), Some(second)) = (lines.next(), lines.next()) {
        n_seen += 1;
        let text = [first.with_context(readable)?, second.with_context(readable)?].join(&b'\n');
        let entry = match Entry::from_bytes_any_key(&text) {
            Ok(entry) => entry,
            Err(problem) => {
                summary.damaged.push(format!("{}, entry {n_seen}: {problem}", path.display()));
                continue;
            }
        };
        // Only deterministic results may be cached, regardless of the archive's origin.
        let Some(entry) = entry.into_cacheable(true) else { continue };
        if matches!(folder.load_entry(entry.key), Ok(Some(_))) {
            summary.n_present += 1;
            continue;
        }
        folder
            .store_entry(&entry)
            .with_context(|| format!("cannot write to `{}`", folder.path().display()))?;
        summary.n_entries += 1;
    }
    if n_seen != n_all {
        summary.damaged.push(format!("{} is truncated: it has {n_seen} of {n_all} entries", path.display()));
    }
    Ok(summary)
}

/// Parses the number of entries from the header line.
fn parse_header(head: &[u8]) -> Option<usize> {
    std::str::from_utf8(head).ok()?.strip_prefix(ARCHIVE)?.strip_prefix(' ')?.parse().ok()
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;
    use crate::entry::Answer;
    use solver::canonical::Key;
    use vcgen::vc::Vc;

    fn filled(root: &Path) -> CacheFolder {
        let folder = CacheFolder::new(root);
        for seed in 0..5 {
            let answer = Answer::Proved { core: vec![1] };
            let key = Key::of(&Vc::default(), seed);
            folder.store_entry(&Entry::for_test(key, answer)).unwrap();
        }
        folder
    }

    #[test]
    fn an_archive_round_trips_and_truncation_is_reported() {
        let root = tempfile::tempdir().unwrap();
        let here = filled(&root.path().join("here"));
        let file = root.path().join("archive");
        assert_eq!(
            export(&here, &file).unwrap(),
            ArchiveSummary { n_entries: 5, ..ArchiveSummary::default() }
        );
        let there = CacheFolder::new(&root.path().join("there"));
        assert_eq!(
            import(&there, &file).unwrap(),
            ArchiveSummary { n_entries: 5, ..ArchiveSummary::default() }
        );
        assert_eq!(
            import(&there, &file).unwrap(),
            ArchiveSummary { n_present: 5, ..ArchiveSummary::default() }
        );
        let all = |folder: &CacheFolder| folder.entries().collect::<Result<Vec<_>, _>>().unwrap();
        assert_eq!(all(&here), all(&there));

        let text = fs::read(&file).unwrap();
        fs::write(&file, &text[..text.len() / 2]).unwrap();
        let half = import(&CacheFolder::new(&root.path().join("half")), &file).unwrap();
        assert!(half.n_entries < 5 && !half.damaged.is_empty(), "{half:?}");
        fs::write(&file, b"something else\n").unwrap();
        assert!(import(&there, &file).is_err());
    }

    #[test]
    fn a_corrupt_entry_does_not_affect_the_others() {
        let root = tempfile::tempdir().unwrap();
        let folder = filled(root.path());
        let file = root.path().join("archive");
        export(&folder, &file).unwrap();
        let mut text = fs::read(&file).unwrap();
        let last = text.len() - 20;
        text[last] ^= 1;
        fs::write(&file, &text).unwrap();
        let there = import(&CacheFolder::new(&root.path().join("there")), &file).unwrap();
        assert_eq!((there.n_entries, there.damaged.len()), (4, 1));
    }
}
