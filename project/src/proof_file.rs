//! The *proof file* of a module: the certificate that `try --write` keeps beside it, with one line for each cell.
//!
//! Nothing in it is trusted. The kernel checks again whatever a run takes from it.

use std::fmt::Write as _;
use std::io::{ErrorKind, Read as _};
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, ensure};
use certificate::{Certificate, FORMAT};
use lang::source::SourceMap;
use serde_json::Value;

use crate::configuration::has_extension;
use crate::files::{self, InputKind, WriteMode};

const EXTENSION: &str = "paxproof";
/// The size of the largest file. A cell takes a few hundred bytes.
const MAX_MB: u64 = 64;
/// The fields of a certificate whose entries take one line each.
const ROWS: [&str; 3] = ["conjuncts", "hints", "liveness"];

/// The proof file of the module in `file`: `M.paxproof`, or `M.Other.paxproof` if its sources include `Other.cfg`.
pub fn path(file: &Path, sources: &SourceMap) -> PathBuf {
    let configuration =
        sources.files.iter().map(|it| Path::new(&it.name)).find(|it| has_extension(it, "cfg"));
    match configuration.and_then(Path::file_stem).filter(|name| Some(*name) != file.file_stem()) {
        Some(name) => file.with_extension(name).with_added_extension(EXTENSION),
        None => file.with_extension(EXTENSION),
    }
}

/// A text that changes with the content of a proof file.
pub fn digest(path: &Path) -> String {
    blake3::hash(format!("{:?}", read_text(path).map_err(|error| error.to_string())).as_bytes()).to_string()
}

/// The text of a proof file, if it exists.
fn read_text(path: &Path) -> Result<Option<String>> {
    let file = match files::open(path, InputKind::Data) {
        Err(error) if matches!(error.kind(), ErrorKind::NotFound | ErrorKind::NotADirectory) => {
            return Ok(None);
        }
        opened => opened?,
    };
    let mut bytes = Vec::new();
    file.take((MAX_MB << 20) + 1).read_to_end(&mut bytes)?;
    ensure!(bytes.len() as u64 <= MAX_MB << 20, "a proof file may have at most {MAX_MB} MB");
    Ok(Some(lang::decode::data(&bytes)?))
}

/// The certificate in a proof file, if it exists.
pub fn read(path: &Path) -> Result<Option<Certificate>> {
    let Some(text) = read_text(path)? else { return Ok(None) };
    let certificate: Certificate = serde_json::from_str(&text)?;
    ensure!(
        certificate.paxprove_certificate == FORMAT,
        "format {} is unknown",
        certificate.paxprove_certificate
    );
    Ok(Some(certificate))
}

/// Replaces a proof file, unless it has this certificate.
pub fn write(path: &Path, certificate: &Certificate) -> Result<()> {
    if read(path).is_ok_and(|old| old.as_ref() == Some(certificate)) {
        return Ok(());
    }
    let text = to_text(certificate)?;
    files::write_with(path, WriteMode::Update, text.as_bytes()).with_context(|| files::write_failure(path))
}

/// A certificate as JSON, in which a changed cell or conjunct is a changed line.
pub fn to_text(certificate: &Certificate) -> Result<String> {
    let mut text = String::new();
    write_value(&mut text, &serde_json::to_value(certificate)?, 0, false);
    Ok(text + "\n")
}

fn write_value(text: &mut String, value: &Value, indent: usize, has_rows: bool) {
    let (brackets, entries): (_, Vec<(Option<&str>, &Value)>) = match value {
        Value::Array(items) if !items.is_empty() => (['[', ']'], items.iter().map(|it| (None, it)).collect()),
        Value::Object(fields) if !fields.is_empty() => {
            (['{', '}'], fields.iter().map(|(name, it)| (Some(name.as_str()), it)).collect())
        }
        Value::Null
        | Value::Bool(_)
        | Value::Number(_)
        | Value::String(_)
        | Value::Array(_)
        | Value::Object(_) => {
            return text.push_str(&value.to_string());
        }
    };

    text.push(brackets[0]);
    for (position, (name, entry)) in entries.into_iter().enumerate() {
        let _ = write!(text, "{}\n{:2$}", if position == 0 { "" } else { "," }, "", indent + 2);
        text.extend(name.map(|name| format!("{}: ", Value::from(name))));
        if has_rows {
            text.push_str(&entry.to_string());
        } else {
            write_value(text, entry, indent + 2, name.is_some_and(|name| ROWS.contains(&name)));
        }
    }
    let _ = write!(text, "\n{:indent$}{}", "", brackets[1]);
}
