//! Writes a set of generated files into a folder that may also hold the user's.
//!
//! A *manifest* in the folder has a line for each file that was generated: the hash of its text, and its path.
//!
//! Invariant: a file is replaced or deleted only if it has a hash of the manifest. Otherwise nothing is written.

use std::collections::BTreeSet;
use std::fs;
use std::io::ErrorKind;
use std::path::{Component, Path};

use anyhow::{Context as _, Result, bail};

/// Who changes a generated file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Owner {
    /// Only the command.
    Command,
    /// The command, until the user edits it. Then it is kept.
    Shared,
}

/// A file to be generated.
#[derive(Clone, Debug)]
pub struct GeneratedFile {
    /// Its path in the folder.
    pub name: String,
    /// Its contents.
    pub text: String,
    /// Who changes it.
    pub owner: Owner,
}

/// The files that one command generates in a folder.
#[derive(Debug)]
pub struct GeneratedFolder<'a> {
    folder: &'a Path,
    manifest: String,
    /// The path and the hash of each line of the manifest.
    recorded: BTreeSet<(String, String)>,
}

impl<'a> GeneratedFolder<'a> {
    /// Reads the manifest of a command, if there is one.
    pub fn open(folder: &'a Path, command: &str) -> Result<Self> {
        let manifest = format!(".paxprove-{command}");
        let text = String::from_utf8_lossy(&read(&folder.join(&manifest))?.unwrap_or_default()).into_owned();
        let lines = text.lines().filter_map(|line| line.trim_end().split_once(' '));
        // A manifest from someone else must not reach outside the folder.
        let is_inside =
            |name: &str| Path::new(name).components().all(|it| matches!(it, Component::Normal(_)));
        let recorded =
            lines.filter(|it| is_inside(it.1)).map(|(hash, name)| (name.to_owned(), hash.to_owned()));
        Ok(Self { folder, manifest, recorded: recorded.collect() })
    }

    /// Fails if one of these files would replace something of the user's. Returns the shared ones that are kept.
    pub fn check<'f>(&self, files: &'f [GeneratedFile]) -> Result<Vec<&'f str>> {
        let mut kept = Vec::new();
        for GeneratedFile { name, text, owner } in files {
            let Some(found) = self.current_hash(name)? else { continue };
            if found == hash(text.as_bytes()) || self.recorded.contains(&(name.clone(), found)) {
                continue;
            }
            let path = self.folder.join(name).display().to_string();
            match (self.recorded.iter().any(|it| it.0 == *name), owner) {
                (true, Owner::Shared) => kept.push(name.as_str()),
                (true, Owner::Command) => {
                    bail!("`{path}` was edited after it was generated; move or delete it")
                }
                (false, _) => bail!("`{path}` exists, and is not known to be generated; move or delete it"),
            }
        }
        Ok(kept)
    }

    /// Writes the files, and then deletes the unedited ones of earlier runs. Returns those that were kept.
    pub fn write<'f>(&self, files: &'f [GeneratedFile]) -> Result<Vec<&'f str>> {
        let kept = self.check(files)?;
        let current: BTreeSet<_> =
            files.iter().map(|it| (it.name.clone(), hash(it.text.as_bytes()))).collect();

        // If the run ends early, each file has one of its two texts.
        self.write_manifest(&(&self.recorded | &current))?;
        for file in files.iter().filter(|it| !kept.contains(&&*it.name)) {
            super::write_source(&self.folder.join(&file.name), &file.text)?;
        }
        for (name, hash) in self.recorded.iter().filter(|it| files.iter().all(|file| file.name != it.0)) {
            if self.current_hash(name)?.as_ref() == Some(hash) {
                super::remove(&self.folder.join(name))?;
            }
        }
        self.write_manifest(&current)?;
        Ok(kept)
    }

    fn current_hash(&self, name: &str) -> Result<Option<String>> {
        Ok(read(&self.folder.join(name))?.map(|bytes| hash(&bytes)))
    }

    fn write_manifest(&self, lines: &BTreeSet<(String, String)>) -> Result<()> {
        let text: String = lines.iter().flat_map(|(name, hash)| [hash, " ", name, "\n"]).collect();
        super::write(&self.folder.join(&self.manifest), text)
    }
}

fn read(path: &Path) -> Result<Option<Vec<u8>>> {
    match fs::read(path) {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        result => result.map(Some).with_context(|| format!("cannot read `{}`", path.display())),
    }
}

/// Git may change the line endings of a checkout, which is no edit.
fn hash(bytes: &[u8]) -> String {
    let text: Vec<u8> = bytes.iter().copied().filter(|byte| *byte != b'\r').collect();
    blake3::hash(&text).to_hex()[..32].to_owned()
}
